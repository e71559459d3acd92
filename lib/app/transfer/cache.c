/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The cache of a worker; see cache.h. A file is *prepared* for a user in up to three
 * steps: a look at the cache's own copy, a link to the voter's, and a fetch. The cache
 * itself uses the file meanwhile, so the work is not lost when its users leave.
 */

#include "config.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <event2/event.h>
#include <event2/util.h>

#include "app/files/bounds.h"
#include "app/transfer/cache.h"
#include "app/transfer/core/stock.h"
#include "app/transfer/core/trust.h"
#include "app/transfer/fetch.h"
#include "base/cleanup.h"
#include "base/clock.h"
#include "base/log.h"
#include "base/util.h"

#define FETCHES_MAX 3 /* a worker may get a job before it knows all voters */
#define WHY_MAX	    640

struct entry {
	struct jsl_map_node by_hash;
	struct jsl_stock_item item;
	struct jsl_file_cache *cache;
	struct jsl_disk_file file;
	bool may_have_copy;
	bool is_preparing;
	struct jsl_list waiting, served; /* handles, before and after their answer */
	struct jsl_fetch *fetch;
	unsigned int n_failures;   /* of the fetches of this preparation */
	struct event *retry;	   /* NULL unless it waits for the next fetch */
	uint64_t trusted_until_us; /* 0: the copy is unchecked or bad */
	uint64_t mtime_ns;	   /* of the copy at its last check */
};

struct handle {
	struct jsl_list node;
	struct entry *entry; /* NULL after an error, or after the end of the cache */
	jsl_runner_file_fn done;
	void *tag;
};

struct jsl_file_cache {
	struct jsl_file_cache_opts opts;
	struct jsl_disk *disk;
	struct jsl_stock stock;
	struct jsl_map entries;
	uint64_t seed;
	bool is_listed; /* the entries include all files of earlier processes */
};

/* ---- entries ---- */

static struct entry *find(const struct jsl_file_cache *c, const uint8_t *sha256)
{
	struct jsl_map_node *node =
		jsl_map_get(&c->entries, jsl_files_key(c->seed, 0, sha256));

	return node != NULL ? jsl_container_of(node, struct entry, by_hash) : NULL;
}

/* Returns NULL without memory. */
static struct entry *add(struct jsl_file_cache *c, const uint8_t *sha256, uint64_t size)
{
	struct entry *e = calloc(1, sizeof(*e));

	if (e == NULL || jsl_map_put(&c->entries, jsl_files_key(c->seed, 0, sha256),
				     &e->by_hash) < 0) {
		free(e);
		return NULL;
	}
	e->cache = c;
	memcpy(e->file.sha256, sha256, JSL_SHA256_LEN);
	e->file.size = size;
	e->may_have_copy = !c->is_listed;
	jsl_list_init(&e->waiting);
	jsl_list_init(&e->served);
	jsl_stock_add(&c->stock, &e->item, size);
	return e;
}

static void forget(struct entry *e)
{
	jsl_stock_remove(&e->cache->stock, &e->item);
	jsl_map_remove(&e->cache->entries, &e->by_hash);
	free(e);
}

/* Without memory the file stays until the next start finds it. */
static void evict(struct jsl_stock_item *item)
{
	struct entry *e = jsl_container_of(item, struct entry, item);

	(void)jsl_disk_remove(e->cache->disk, e->file.sha256, NULL, NULL);
	forget(e);
}

static void keep_bound(struct jsl_file_cache *c)
{
	struct jsl_stock_item *victim;

	while ((victim = jsl_stock_victim(&c->stock)) != NULL)
		evict(victim);
}

static void detach(struct handle *h)
{
	struct entry *e = jsl_steal(&h->entry);

	jsl_list_remove(&h->node);
	if (e != NULL)
		jsl_stock_release(&e->cache->stock, &e->item);
}

/* ---- preparing a file ---- */

static void tell(const struct handle *h, const struct entry *e, int err, const char *why)
{
	char text[JSL_DISK_PATH_MAX], name[2 * JSL_SHA256_LEN + 1];

	if (err == 0) {
		h->done(h->tag, 0, jsl_disk_path(e->cache->disk, e->file.sha256, text),
			NULL);
		return;
	}
	jsl_hex(e->file.sha256, JSL_SHA256_LEN, name);
	jsl_log_write(&e->cache->opts.log, JSL_LOG_WARN, "files",
		      "the worker cannot get the file %s: %s", name, why);
	h->done(h->tag, err, NULL, why);
}

static void end_preparing(struct entry *e, int err, const char *why)
{
	struct jsl_list *node;

	e->is_preparing = false;
	while ((node = jsl_list_pop_front(&e->waiting)) != NULL) {
		struct handle *h = jsl_container_of(node, struct handle, node);

		if (err < 0)
			detach(h);
		else
			jsl_list_push_back(&e->served, node);
		tell(h, e, err, why != NULL ? why : strerror(-err));
	}
	jsl_stock_release(&e->cache->stock, &e->item);
	if (err < 0 && e->item.n_users == 0)
		evict(&e->item);
	else
		keep_bound(e->cache);
}

static void trust(struct entry *e)
{
	e->may_have_copy = true;
	e->trusted_until_us = jsl_now_us() + JSL_TRUST_US;
	end_preparing(e, 0, NULL);
}

static void fetch(struct entry *e);

/* Returns false if there is no idle file. */
static bool free_disk(struct jsl_file_cache *c, uint64_t bytes)
{
	uint64_t before = c->stock.bytes;
	struct jsl_stock_item *oldest;

	while (before - c->stock.bytes < bytes &&
	       (oldest = jsl_stock_oldest(&c->stock)) != NULL)
		evict(oldest);
	return c->stock.bytes < before;
}

static void on_measured(void *arg, const struct jsl_disk_result *result)
{
	(void)result;
	fetch(arg);
}

static void on_retry(evutil_socket_t fd, short what, void *arg)
{
	struct entry *e = arg;

	(void)fd;
	(void)what;
	event_free(jsl_steal(&e->retry));
	fetch(e);
}

/* Returns false if no further fetch follows. */
static bool retry(struct entry *e)
{
	const struct jsl_file_cache_opts *opts = &e->cache->opts;

	if (++e->n_failures == FETCHES_MAX)
		return false;
	e->retry = evtimer_new(opts->net->base, on_retry, e);
	if (e->retry != NULL && event_add(e->retry, &opts->pause) < 0)
		event_free(jsl_steal(&e->retry));
	return e->retry != NULL;
}

/* Users see the cause without the paths in the disk's own text. */
static void on_fetched(void *arg, int err, const char *why)
{
	struct entry *e = arg;
	struct jsl_file_cache *c = e->cache;

	e->fetch = NULL;
	if (err == -ENOENT && retry(e))
		return;
	if (err == 0)
		trust(e);
	else if (err != -ENOSPC)
		end_preparing(e, err, err == -ENOENT ? why : NULL);
	else if (!free_disk(c, e->item.cost) ||
		 jsl_disk_measure(c->disk, on_measured, e) < 0)
		end_preparing(e, err, "its disk is full");
}

static void fetch(struct entry *e)
{
	struct jsl_fetch_opts opts = {.net = e->cache->opts.net,
				      .disk = e->cache->disk,
				      .sha256 = e->file.sha256,
				      .size = e->file.size,
				      .done = on_fetched,
				      .arg = e,
				      .ret_mtime_ns = &e->mtime_ns};

	e->fetch = jsl_fetch_start(&opts);
	if (e->fetch == NULL)
		end_preparing(e, -ENOMEM, NULL);
}

static void on_linked(void *arg, const struct jsl_disk_result *result)
{
	struct entry *e = arg;
	const struct jsl_server_place *voter = &e->cache->opts.voter;

	e->mtime_ns = result->mtime_ns;
	if (result->err == -EBADMSG)
		voter->suspect(voter->arg, e->file.sha256);
	if (result->err == 0)
		trust(e);
	else
		fetch(e);
}

static void replace(struct entry *e)
{
	struct jsl_file_cache *c = e->cache;

	e->trusted_until_us = 0;
	if (jsl_disk_link(c->disk, c->opts.voter.disk, &e->file, on_linked, e) < 0)
		fetch(e);
}

static void on_checked(void *arg, const struct jsl_disk_result *result)
{
	struct entry *e = arg;

	e->mtime_ns = result->mtime_ns;
	if (result->err < 0 || result->file.size != e->file.size)
		replace(e);
	else
		trust(e);
}

static void on_looked(void *arg, const struct jsl_disk_result *result)
{
	struct entry *e = arg;

	if (result->err == 0 && result->file.size == e->file.size &&
	    result->mtime_ns == e->mtime_ns)
		end_preparing(e, 0, NULL);
	else if (jsl_disk_check(e->cache->disk, e->file.sha256, on_checked, e) < 0)
		replace(e);
}

/*
 * A read of no bytes shows that nobody has deleted or written to a trusted copy. A new
 * entry does not look at all, because it might see a file whose eviction is under way.
 */
static void prepare(struct entry *e)
{
	struct jsl_disk *disk = e->cache->disk;
	int err = 0;

	e->is_preparing = true;
	e->n_failures = 0;
	jsl_stock_use(&e->item);
	if (jsl_now_us() >= e->trusted_until_us)
		e->trusted_until_us = 0;
	if (!e->may_have_copy)
		replace(e);
	else if (e->trusted_until_us != 0)
		err = jsl_disk_read(disk, e->file.sha256, 0, 0, 0, on_looked, e);
	else
		err = jsl_disk_check(disk, e->file.sha256, on_checked, e);
	if (err < 0)
		end_preparing(e, err, NULL);
}

/* ---- for the runner ---- */

/* A file from an earlier process may be cut, and then has the wrong size. */
static struct entry *entry_for(struct jsl_file_cache *c,
			       const struct jsl_stored_file *file)
{
	struct entry *e = find(c, file->sha256);

	if (e != NULL && e->file.size != file->size && e->item.n_users == 0) {
		evict(&e->item);
		e = NULL;
	}
	return e != NULL ? e : add(c, file->sha256, file->size);
}

int jsl_file_cache_get(struct jsl_file_cache *c, const struct jsl_stored_file *file,
		       jsl_runner_file_fn done, void *tag, void **ret_handle)
{
	struct handle *h = malloc(sizeof(*h));
	struct entry *e = h != NULL ? entry_for(c, file) : NULL;

	if (e == NULL) {
		free(h);
		return -ENOMEM;
	}
	*h = (struct handle){.done = done, .tag = tag};
	jsl_list_init(&h->node);
	*ret_handle = h;
	jsl_stock_use(&e->item);
	keep_bound(c);
	h->entry = e;
	jsl_list_push_back(&e->waiting, &h->node);
	if (!e->is_preparing)
		prepare(e);
	return 0;
}

void jsl_file_cache_release(void *handle)
{
	struct handle *h = handle;
	struct jsl_file_cache *c = h->entry != NULL ? h->entry->cache : NULL;

	detach(h);
	free(h);
	if (c != NULL)
		keep_bound(c);
}

/* ---- the object ---- */

static void suspect(void *arg, const uint8_t *sha256)
{
	struct entry *e = find(arg, sha256);

	if (e != NULL)
		e->trusted_until_us = 0;
}

struct jsl_server_place jsl_file_cache_place(struct jsl_file_cache *c)
{
	return (struct jsl_server_place){c->disk, suspect, c};
}

static void on_listed(void *arg, const struct jsl_disk_result *result)
{
	struct jsl_file_cache *c = arg;

	if (result->err < 0)
		jsl_log_write(&c->opts.log, JSL_LOG_WARN, "files", "%s", result->why);
	for (size_t i = 0; i < result->n_files; i++)
		if (find(c, result->files[i].sha256) == NULL)
			(void)add(c, result->files[i].sha256, result->files[i].size);
	c->is_listed = !result->more;
	keep_bound(c);
}

int jsl_file_cache_start(struct jsl_file_cache *c)
{
	return jsl_disk_list(c->disk, on_listed, c);
}

int jsl_file_cache_new(struct jsl_file_cache **ret_c,
		       const struct jsl_file_cache_opts *opts)
{
	struct jsl_disk_opts disk = {.base = opts->net->base,
				     .dir = opts->dir,
				     .reachable = geteuid() == 0, /* sandbox.md rule 11 */
				     .reserve_bytes = opts->reserve_bytes};
	struct jsl_file_cache *c = calloc(1, sizeof(*c));
	int r;

	if (c == NULL)
		return -ENOMEM;
	r = jsl_disk_new(&c->disk, &disk);
	if (r < 0) {
		free(c);
		return r;
	}
	c->opts = *opts;
	evutil_secure_rng_get_bytes(&c->seed, sizeof(c->seed));
	jsl_stock_init(&c->stock, opts->capacity_bytes);
	jsl_map_init(&c->entries, 0);
	*ret_c = c;
	return 0;
}

static void detach_all(struct jsl_list *handles)
{
	jsl_list_foreach_safe (it, handles)
		detach(jsl_container_of(it, struct handle, node));
}

void jsl_file_cache_free(struct jsl_file_cache *c)
{
	struct jsl_map_node *node, *next;

	if (c == NULL)
		return;
	for (node = jsl_map_next(&c->entries, NULL); node != NULL; node = next) {
		struct entry *e = jsl_container_of(node, struct entry, by_hash);

		next = jsl_map_next(&c->entries, node);
		jsl_fetch_cancel(e->fetch);
		if (e->retry != NULL)
			event_free(e->retry);
		detach_all(&e->waiting);
		detach_all(&e->served);
		if (e->is_preparing)
			jsl_stock_release(&c->stock, &e->item);
		forget(e);
	}
	jsl_map_deinit(&c->entries);
	jsl_disk_free(c->disk);
	free(c);
}

/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Bundles; see bundle.h. Only jsl_runner__bundles_tidy() frees a bundle,
 * when neither a job nor a JVM uses it.
 */

#include "config.h"

#include <assert.h>
#include <errno.h>
#include <event2/buffer.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <jsl/err.h>

#include "base/cleanup.h"
#include "base/format.h"
#include "base/log.h"
#include "base/util.h"
#include "io/hash.h"
#include "runner/box/box_proto.h"
#include "runner/files/bundle.h"

enum {
	USUAL_MB = 1024,
	ARCHIVE_MB_MAX = 1 << 20 /* keeps the limits of an unpacker within 32 bits */
};

static uint32_t option_mb(uint64_t set, uint32_t otherwise, uint32_t max)
{
	return (uint32_t)jsl_min(set != 0 ? set : otherwise, (uint64_t)max);
}

void jsl_runner__bundles_init(struct jsl_runner__bundles *cache,
			      struct jsl_runner__tempdirs *dirs,
			      struct jsl_runner__feeds *feeds,
			      const struct jsl_runner_opts *opts)
{
	uint32_t archive_mb =
		option_mb(opts->archive_mb, JSL_RUNNER__ARCHIVE_MB, ARCHIVE_MB_MAX);

	*cache = (struct jsl_runner__bundles){
		.host = dirs->host, .dirs = dirs, .feeds = feeds};
	jsl_list_init(&cache->all);
	cache->max_bytes = (uint64_t)option_mb(opts->unpack_mb, USUAL_MB, UINT32_MAX)
			   << 20;
	cache->archive_mb_max =
		option_mb(opts->archive_mb_max, archive_mb, ARCHIVE_MB_MAX);
	cache->archive_mb = jsl_min(archive_mb, cache->archive_mb_max);
}

static void drop_dir(struct jsl_runner__bundle *b)
{
	if (b->lock >= 0)
		jsl_runner__tempdir_release(b->cache->dirs, b->lock);
	b->lock = -1;
	b->bytes = 0;
}

static void bundle_free(struct jsl_runner__bundle *b)
{
	assert(b->n_jobs == 0 && b->n_vms == 0);
	jsl_runner__feed_end(&b->check);
	drop_dir(b);
	jsl_list_remove(&b->link);
	if (b->manifest != NULL)
		evbuffer_free(b->manifest);
	for (size_t i = 0; i < b->n_files; i++)
		free((char *)b->files[i].name);
	free(b->files);
	free((void *)b->layout.fields.data);
	free(b->task);
	free(b->jars);
	free(b->newest);
	free(b->message);
	free(b);
}

void jsl_runner__bundles_deinit(struct jsl_runner__bundles *cache)
{
	jsl_list_foreach_safe (it, &cache->all)
		bundle_free(jsl_container_of(it, struct jsl_runner__bundle, link));
}

static int make_key(uint8_t *ret_key, const struct jsl_runner__layout *layout,
		    const struct jsl_stored_file *files, size_t n)
{
	struct jsl_bytes parts[3 + 3 * JSL_RUNNER__BUNDLE_FILES_MAX] = {
		{&layout->has_archive, sizeof(layout->has_archive)},
		{&layout->fields.len, sizeof(layout->fields.len)},
		layout->fields};
	size_t n_parts = 3;

	assert(n <= JSL_RUNNER__BUNDLE_FILES_MAX);
	for (size_t i = 0; i < n; i++) {
		const char *name = files[i].name != NULL ? files[i].name : "";

		parts[n_parts++] = (struct jsl_bytes){files[i].sha256, JSL_SHA256_LEN};
		parts[n_parts++] = (struct jsl_bytes){&files[i].size, sizeof(uint64_t)};
		parts[n_parts++] = (struct jsl_bytes){name, strlen(name) + 1};
	}
	return jsl_io_sha256_parts(parts, n_parts, ret_key);
}

/** @message is taken. */
static void settle(struct jsl_runner__bundle *b, enum jsl_runner__bundle_state state,
		   enum jsl_status status, char *message)
{
	b->state = state;
	b->status = status;
	b->message = message;
	jsl_runner__kick(b->cache->host);
}

static void fail(struct jsl_runner__bundle *b, enum jsl_status status, const char *why)
{
	settle(b, JSL_BUNDLE_FAILED, status,
	       jsl_format("The worker could not open the %s: %s",
			  b->layout.has_archive ? "archive" : "jars", why));
}

static void fail_for_disk(struct jsl_runner__bundle *b, const char *why)
{
	b->cache->disk_failed = true;
	b->cache->host->stats.disk_failures++;
	fail(b, JSL_STATUS_INTERNAL, why);
}

static struct jsl_runner__bundle *find(struct jsl_runner__bundles *cache,
				       const uint8_t *key)
{
	jsl_list_foreach (it, &cache->all) {
		struct jsl_runner__bundle *b =
			jsl_container_of(it, struct jsl_runner__bundle, link);

		if (memcmp(b->key, key, sizeof(b->key)) == 0 &&
		    b->state != JSL_BUNDLE_DAMAGED && b->state != JSL_BUNDLE_FAILED &&
		    b->state != JSL_BUNDLE_EVICTED)
			return b;
	}
	return NULL;
}

static void take_fingerprint(struct jsl_runner__bundle *b, uint64_t fingerprint)
{
	if (b->state == JSL_BUNDLE_OPENING)
		b->fingerprint = fingerprint;
	if (b->fingerprint == JSL_BOX_NO_FINGERPRINT) {
		fail_for_disk(b, "the unpacked files cannot be read");
	} else if (fingerprint == b->fingerprint) {
		settle(b, JSL_BUNDLE_OPEN, JSL_STATUS_OK, NULL);
	} else {
		jsl_log_write(&b->cache->host->log, JSL_LOG_WARN, "runner",
			      "the unpacked files in %s or beside it have changed or "
			      "cannot be read; unpacking them again",
			      b->task);
		settle(b, JSL_BUNDLE_DAMAGED, JSL_STATUS_OK, NULL);
	}
}

static void on_fingerprint(void *arg, const struct jsl_bytes *piece)
{
	struct jsl_runner__bundle *b = arg;
	uint64_t fingerprint = JSL_BOX_NO_FINGERPRINT;

	if (piece != NULL && piece->len == sizeof(fingerprint))
		memcpy(&fingerprint, piece->data, sizeof(fingerprint));
	jsl_runner__feed_end(&b->check);
	take_fingerprint(b, fingerprint);
}

static void ask_for_fingerprint(struct jsl_runner__bundle *b)
{
	const struct jsl_runner__helper helper = {
		.mode = JSL_BOX_FINGERPRINT, .path = b->task, .option = b->jars};
	int err = jsl_runner__feed_of(&b->check, b->cache->feeds, &helper, -1,
				      sizeof(b->fingerprint), on_fingerprint, b);

	if (err == 0)
		jsl_runner__feed_next(b->check);
	else
		fail(b, JSL_STATUS_INTERNAL, jsl_strerror(err));
}

void jsl_runner__bundle_unpacked(struct jsl_runner__bundle *b,
				 const struct jsl_result *result)
{
	switch (result->status) {
	case JSL_STATUS_OK:
		if (b->path_len > 0 && !b->incomplete)
			ask_for_fingerprint(b);
		else
			fail(b, JSL_STATUS_INTERNAL, "the report is incomplete");
		break;
	case JSL_STATUS_COMPILE_ERROR:
		settle(b, JSL_BUNDLE_REFUSED, result->status, strdup(result->message));
		break;
	case JSL_STATUS_INTERNAL:
	case JSL_STATUS_NO_SANDBOX:
		settle(b, JSL_BUNDLE_FAILED, result->status, strdup(result->message));
		break;
	case JSL_STATUS_TIME_LIMIT:
	case JSL_STATUS_MEMORY_LIMIT:
		fail(b, JSL_STATUS_COMPILE_LIMIT, result->message);
		break;
	case JSL_STATUS_EXCEPTION: fail_for_disk(b, result->message); break;
	default: fail(b, JSL_STATUS_INTERNAL, result->message); break;
	}
}

static int copy_files(struct jsl_runner__bundle *b, const struct jsl_stored_file *files,
		      size_t n)
{
	assert(n > 0);
	b->files = calloc(n, sizeof(*files));
	if (b->files == NULL)
		return -ENOMEM;
	b->n_files = n;
	for (size_t i = 0; i < n; i++) {
		b->files[i] = files[i];
		b->files[i].name = strdup(files[i].name != NULL ? files[i].name : "");
		if (b->files[i].name == NULL)
			return -ENOMEM;
	}
	return 0;
}

static int copy_layout(struct jsl_runner__bundle *b,
		       const struct jsl_runner__layout *layout)
{
	void *fields = malloc(layout->fields.len);

	if (fields == NULL)
		return -ENOMEM;
	memcpy(fields, layout->fields.data, layout->fields.len);
	b->layout = *layout;
	b->layout.fields.data = fields;
	return 0;
}

static int bundle_new(struct jsl_runner__bundle **ret_bundle,
		      struct jsl_runner__bundles *cache,
		      const struct jsl_runner__layout *layout,
		      const struct jsl_stored_file *files, size_t n)
{
	struct jsl_runner__bundle *b = malloc(sizeof(*b));
	int err;

	if (b == NULL)
		return -ENOMEM;
	*b = (struct jsl_runner__bundle){
		.cache = cache, .lock = -1, .manifest = evbuffer_new()};
	jsl_list_init(&b->link);
	err = b->manifest != NULL ? copy_files(b, files, n) : -ENOMEM;
	if (err == 0)
		err = copy_layout(b, layout);
	if (err != 0) {
		bundle_free(b);
		return err;
	}
	*ret_bundle = b;
	return 0;
}

int jsl_runner__bundle_get(struct jsl_runner__bundle **ret_bundle,
			   struct jsl_runner__bundles *cache,
			   const struct jsl_runner__layout *layout,
			   const struct jsl_stored_file *files, size_t n)
{
	uint8_t key[JSL_SHA256_LEN];
	int err = make_key(key, layout, files, n);
	struct jsl_runner__bundle *b = err == 0 ? find(cache, key) : NULL;

	if (err == 0 && b == NULL)
		err = bundle_new(&b, cache, layout, files, n);
	if (err != 0)
		return err;
	memcpy(b->key, key, sizeof(key));
	b->n_jobs++;
	jsl_list_remove(&b->link);
	jsl_list_push_front(&cache->all, &b->link);
	*ret_bundle = b;
	return 0;
}

int jsl_runner__bundle_replace(struct jsl_runner__bundle **bundle)
{
	struct jsl_runner__bundle *old = *bundle;
	int err = jsl_runner__bundle_get(bundle, old->cache, &old->layout, old->files,
					 old->n_files);

	if (err == 0)
		old->n_jobs--;
	return err;
}

static int make_dirs(struct jsl_runner__bundle *b)
{
	jsl_autofree char *dir = NULL;
	int lock = jsl_runner__tempdir_create(b->cache->dirs, &dir);

	if (lock < 0)
		return lock;
	b->lock = lock;
	b->task = jsl_format("%s/" JSL_RUNNER__TEMPDIR_TASK, dir);
	b->jars = jsl_format("%s/" JSL_RUNNER__TEMPDIR_JARS, dir);
	return b->task != NULL && b->jars != NULL ? 0 : -ENOMEM;
}

bool jsl_runner__bundle_open(struct jsl_runner__bundle *b)
{
	int err;

	if (b->state == JSL_BUNDLE_OPEN) {
		b->state = JSL_BUNDLE_CHECKING;
		ask_for_fingerprint(b);
	}
	if (b->state != JSL_BUNDLE_NEW)
		return false;
	err = make_dirs(b);
	if (err != 0) {
		fail_for_disk(b, jsl_strerror(err));
		return false;
	}
	b->state = JSL_BUNDLE_OPENING;
	return true;
}

/** True if the bundle, which no job uses, has no value for later jobs. */
static bool is_useless(const struct jsl_runner__bundle *b)
{
	return b->state != JSL_BUNDLE_CHECKING && b->state != JSL_BUNDLE_OPEN &&
	       b->state != JSL_BUNDLE_REFUSED;
}

static void evict(struct jsl_runner__bundle *b)
{
	b->state = JSL_BUNDLE_EVICTED;
	jsl_runner__feed_end(&b->check);
	if (b->n_vms == 0)
		bundle_free(b);
}

void jsl_runner__bundles_tidy(struct jsl_runner__bundles *cache)
{
	uint64_t bytes = 0;
	size_t n = 0;

	jsl_list_foreach_safe (it, &cache->all) {
		struct jsl_runner__bundle *b =
			jsl_container_of(it, struct jsl_runner__bundle, link);

		if (b->state == JSL_BUNDLE_REFUSED && b->n_vms == 0)
			drop_dir(b);
		if (b->n_jobs > 0)
			continue;
		if (is_useless(b) || cache->disk_failed || n == JSL_RUNNER__BUNDLES_MAX ||
		    b->bytes > cache->max_bytes - bytes) {
			evict(b);
			continue;
		}
		bytes += b->bytes;
		n++;
	}
	cache->disk_failed = false;
	jsl_runner__tempdirs_sweep(cache->dirs);
}

/* SPDX-License-Identifier: BSD-2-Clause */
/* The peers and the network of transfer_world.h. Only world_skip() causes timeouts. */

#include "config.h"

#include <check.h>
#include <errno.h>
#include <ftw.h>
#include <glob.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include <event2/event.h>

#include "../lib/fake_clock.h"
#include "app/store/model/features.h"
#include "base/cleanup.h"
#include "base/clock.h"
#include "base/format.h"
#include "base/list.h"
#include "transfer_world.h"

struct letter {
	struct jsl_list node;
	enum { TO_PEER, AT_PEER, TO_ASKER } state;
	uint64_t id, to;
	uint64_t due_us; /* 0: it has no timeout */
	struct jsl_blob *data;
	int err;
	jsl_net_reply_fn done; /* NULL: it was cancelled */
	void *arg;
};

struct world_peer peers[WORKER + 1];
struct jsl_net net;
bool world_is_full;

static struct jsl_list letters; /* the newest first */
static struct event *postman;
static char *top;

static void post(struct letter *l)
{
	static const struct timeval next_pass = {0};

	jsl_list_remove(&l->node);
	jsl_list_push_front(&letters, &l->node);
	event_add(postman, &next_pass);
}

static struct letter *find(uint64_t id)
{
	jsl_list_foreach (it, &letters)
		if (jsl_container_of(it, struct letter, node)->id == id)
			return jsl_container_of(it, struct letter, node);
	return NULL;
}

/* Returns a copy of @part (given) with another last byte. This takes @part. */
static struct jsl_blob *garble(struct jsl_blob *part)
{
	size_t len = jsl_blob_len(part);
	struct jsl_blob *copy = jsl_blob_new(jsl_blob_data(part), len);

	((uint8_t *)jsl_blob_fill(copy))[len - 1] ^= 1;
	jsl_blob_unref(part);
	return copy;
}

static void give_to_peer(struct letter *l)
{
	struct jsl_node_request request = {.id = l->id, .data = l->data};
	struct world_peer *p = &peers[l->to];
	struct jsl_transfer_message m;

	l->state = AT_PEER;
	l->data = NULL;
	if (p->garbles && jsl_blob_len(request.data) > JSL_TRANSFER_HEAD)
		request.data = garble(request.data);
	ck_assert_int_eq(jsl_transfer_decode_request(request.data, &m), 0);
	p->n_reads += m.kind == JSL_TRANSFER_READ;
	if (m.kind == JSL_TRANSFER_UPLOAD || m.kind == JSL_TRANSFER_PART)
		jsl_receiver_take(p->receiver, &request, &m);
	else
		jsl_server_take(p->server, request.id, &m);
	jsl_blob_unref(request.data);
}

static void end_letter(struct letter *l)
{
	struct jsl_node_reply reply = {.err = l->err, .data = l->data, .id = l->id};

	jsl_list_remove(&l->node);
	if (l->done == NULL || l->err < 0)
		jsl_receiver_cancel(peers[l->to].receiver, l->id);
	if (l->done != NULL)
		l->done(l->arg, &reply);
	jsl_blob_unref(l->data);
	free(l);
}

static void deliver(evutil_socket_t fd, short what, void *arg)
{
	(void)fd;
	(void)what;
	(void)arg;
	for (struct jsl_list *it = letters.next; it != &letters;) {
		struct letter *l = jsl_container_of(it, struct letter, node);

		it = it->next;
		if (l->state == AT_PEER)
			continue;
		if (l->state == TO_PEER)
			give_to_peer(l);
		else
			end_letter(l);
		it = letters.next;
	}
}

static int request(void *arg, uint64_t to, struct jsl_blob *data, uint64_t timeout_ms,
		   jsl_net_reply_fn done, void *done_arg, uint64_t *ret_id)
{
	static uint64_t last_id;
	struct letter *l;

	(void)arg;
	if (peers[to].is_down)
		return -EHOSTUNREACH;
	l = calloc(1, sizeof(*l));
	*l = (struct letter){.id = ++last_id, .to = to, .done = done, .arg = done_arg};
	l->data = jsl_blob_ref(data);
	l->due_us = timeout_ms != 0 ? jsl_now_us() + timeout_ms * 1000 : 0;
	jsl_list_init(&l->node);
	post(l);
	*ret_id = l->id;
	return 0;
}

static void cancel_request(void *arg, uint64_t id)
{
	struct letter *l = find(id);

	(void)arg;
	ck_assert_ptr_nonnull(l);
	l->done = NULL;
	l->state = TO_ASKER;
	post(l);
}

static int reply(void *arg, uint64_t id, struct jsl_blob *data)
{
	struct letter *l = find(id);

	(void)arg;
	if (l == NULL || l->state != AT_PEER)
		return -ENOENT;
	l->data = jsl_blob_ref(data);
	l->state = TO_ASKER;
	post(l);
	return 0;
}

void world_kill(uint64_t id)
{
	peers[id].is_down = true;
	jsl_list_foreach_safe (it, &letters) {
		struct letter *l = jsl_container_of(it, struct letter, node);

		if (l->to != id)
			continue;
		l->err = -ECONNRESET;
		l->state = TO_ASKER;
		post(l);
	}
}

void world_skip(int seconds)
{
	fake_clock_skip(seconds);
	jsl_list_foreach_safe (it, &letters) {
		struct letter *l = jsl_container_of(it, struct letter, node);

		if (l->due_us == 0 || l->due_us > jsl_now_us())
			continue;
		l->err = -ETIMEDOUT;
		l->state = TO_ASKER;
		post(l);
	}
}

static size_t infos(void *arg, struct jsl_node_info *ret_infos, size_t max)
{
	(void)arg;
	for (size_t i = 0; i < WORKER && i < max; i++)
		ret_infos[i] = (struct jsl_node_info){.id = i + 1,
						      .features = JSL_FEATURE_FILES};
	return WORKER;
}

static size_t voters(void *arg, uint64_t *ret_ids)
{
	(void)arg;
	for (size_t i = 0; i < VOTERS; i++)
		ret_ids[i] = i + 1;
	return VOTERS;
}

/* ---- in place of the keeper ---- */

static enum jsl_files_verdict admit(void *arg, struct jsl_keeper_upload *u, uint64_t size,
				    uint64_t written,
				    struct jsl_files_refusal *ret_refusal)
{
	struct world_peer *p = arg;

	ck_assert_uint_le(written, size);
	*ret_refusal = (struct jsl_files_refusal){.text = "no room"};
	if (size > p->room)
		return JSL_FILES_QUOTA;
	p->n_admitted += !u->admitted;
	u->admitted = true;
	return JSL_FILES_ADMITTED;
}

static void aborted(void *arg, struct jsl_keeper_upload *u,
		    const struct jsl_disk_result *failure)
{
	(void)failure;
	((struct world_peer *)arg)->n_admitted -= u->admitted;
	u->admitted = false;
}

static void sealed(void *arg, struct jsl_keeper_upload *u,
		   const struct jsl_disk_file *file)
{
	ck_assert(u->admitted && file->size > 0);
	aborted(arg, u, NULL);
}

static void suspect(void *arg, const uint8_t *sha256)
{
	(void)sha256;
	((struct world_peer *)arg)->n_suspects++;
}

/* ---- the peers ---- */

void world_restart_cache(uint64_t id, uint64_t capacity_bytes)
{
	jsl_autofree char *dir = jsl_format("%s/cache-%" PRIu64, top, id);
	struct world_peer *p = &peers[id];
	struct jsl_server_opts server = {&net, {{p->disk, suspect, p}}};
	struct jsl_file_cache_opts cache = {.net = &net,
					    .dir = dir,
					    .capacity_bytes = capacity_bytes,
					    .voter = server.places[0]};

	jsl_server_free(p->server);
	jsl_file_cache_free(p->cache);
	ck_assert_int_eq(jsl_file_cache_new(&p->cache, &cache), 0);
	ck_assert_int_eq(jsl_file_cache_start(p->cache), 0);
	server.places[1] = jsl_file_cache_place(p->cache);
	p->server = jsl_server_new(&server);
}

static void begin_peer(uint64_t id)
{
	jsl_autofree char *dir = jsl_format("%s/files-%" PRIu64, top, id);
	struct jsl_disk_opts disk = {.base = net.base, .dir = dir};
	struct world_peer *p = &peers[id];

	disk.reserve_bytes = world_is_full ? INT64_MAX : 0;
	ck_assert_int_eq(jsl_disk_new(&p->disk, &disk), 0);
	p->room = UINT64_MAX;
	p->receiver = jsl_receiver_new(
		&(struct jsl_receiver_opts){&net, p->disk, admit, sealed, aborted, p});
	world_restart_cache(id, UINT32_MAX);
}

size_t world_count_parts(uint64_t id)
{
	jsl_autofree char *pattern = jsl_format("%s/files-%" PRIu64 "/parts/*", top, id);
	glob_t found = {0};
	size_t n = glob(pattern, 0, NULL, &found) == 0 ? found.gl_pathc : 0;

	globfree(&found);
	return n;
}

/* Some work of the disks ends without a callback, so the wait has a limit. */
void world_step(void)
{
	static const struct timeval limit = {.tv_usec = 10000};

	if (!event_pending(postman, EV_TIMEOUT, NULL))
		event_add(postman, &limit);
	event_base_loop(net.base, EVLOOP_ONCE);
}

void world_begin(void)
{
	const char *tmp = getenv("TMPDIR");

	top = jsl_format("%s/jsl-transfer.XXXXXX", tmp != NULL ? tmp : "/tmp");
	ck_assert_ptr_nonnull(mkdtemp(top));
	net = (struct jsl_net){.base = event_base_new(),
			       .self = WORKER,
			       .infos = infos,
			       .voters = voters,
			       .request = request,
			       .cancel_request = cancel_request,
			       .reply = reply};
	jsl_list_init(&letters);
	postman = evtimer_new(net.base, deliver, NULL);
	for (uint64_t id = 1; id <= WORKER; id++)
		begin_peer(id);
}

static int remove_path(const char *path, const struct stat *st, int type, struct FTW *at)
{
	(void)st;
	(void)type;
	(void)at;
	return remove(path);
}

/* Each request has ended, and no voter holds room for an upload. */
void world_end(void)
{
	while (!jsl_list_empty(&letters))
		world_step();
	for (uint64_t id = 1; id <= WORKER; id++) {
		ck_assert_uint_eq(peers[id].n_admitted, 0);
		jsl_receiver_free(peers[id].receiver);
		jsl_server_free(peers[id].server);
		jsl_file_cache_free(peers[id].cache);
		jsl_disk_free(peers[id].disk);
	}
	event_free(postman);
	event_base_free(net.base);
	fake_clock_reset();
	ck_assert_int_eq(nftw(top, remove_path, 8, FTW_DEPTH | FTW_PHYS), 0);
	free(top);
}

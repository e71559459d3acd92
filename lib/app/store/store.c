/* SPDX-License-Identifier: BSD-2-Clause */
/* The store of a peer: its events, entries and snapshots; see store.h. */

#include <assert.h>

#include <jsl/err.h>

#include "app/store/leader/store_int.h"
#include "app/store/session.h"
#include "app/store/store.h"
#include "app/store/worker.h"

#define LISTINGS_PART 8 /* the listings of files may use an eighth of the capacity */

/* ---- as a worker ---- */

static void send_for_catalog(void *arg, struct jsl_blob *data)
{
	const struct jsl_store *s = arg;

	s->opts.io->send_to_leader(s->opts.arg, data);
}

struct jsl_catalog *jsl_store_catalog(const struct jsl_store *s)
{
	return s->catalog;
}

/* ---- events and time ---- */

static void stop_leading(struct jsl_store *s)
{
	jsl_store__session_close(s);
	jsl_store__outbox_clear(s);
}

/* L29: the new history has epochs of its own, so this voter may lead the same one again.
 */
static void start_over(struct jsl_store *s)
{
	stop_leading(s);
	s->outbox.epoch = 0;
	s->last_command_us = 0;
}

void jsl_store_event(struct jsl_store *s, struct jsl_store_time t,
		     const struct jsl_service_event *ev)
{
	if (s->error != 0)
		return;
	s->time = t;
	jsl_catalog_event(s->catalog, t.now_us, ev->type);
	if (ev->type == JSL_SERVICE_FROM_LEADER)
		jsl_store__from_leader(s, ev);
	else if (ev->type == JSL_SERVICE_LEADER_LOST)
		jsl_keeper_leader_lost(s->keeper);
	else if (ev->type == JSL_SERVICE_NEW_HISTORY && JSL_RULE(S1_HISTORY))
		start_over(s);
	else if (ev->type == JSL_SERVICE_OPEN)
		jsl_store__session_open(s, ev);
	else if (s->session.number != 0)
		jsl_store__session_event(s, ev);
	jsl_store__session_advance(s);
}

uint64_t jsl_store_deadline(const struct jsl_store *s)
{
	uint64_t at = jsl_store__session_due(s);

	return at == UINT64_MAX ? at : (at + s->outbox.zero_ms) * 1000;
}

void jsl_store_timer(struct jsl_store *s, struct jsl_store_time t)
{
	s->time = t;
	jsl_store__session_advance(s);
}

/* ---- as a voter ---- */

void jsl_store_apply(struct jsl_store *s, struct jsl_store_time t,
		     const struct jsl_node_entry *entry)
{
	jsl_autorelease Store__Command *c = jsl_store_unpack(
		&store__command__descriptor, jsl_store_bytes(entry->data));
	struct jsl_store_context context;
	struct jsl_state_effect effect;

	if (c == NULL && JSL_RULE(S3))
		(void)jsl_store__ok(s, JSL_E_CORRUPT);
	if (c == NULL || s->error != 0)
		return;
	s->time = t;
	if (entry->epoch > s->outbox.epoch)
		stop_leading(s);
	/* S1: the journal passes the appends of a deposed leader on to the next one
	 * (L25). Such a command may be very late, and could bring back a deleted API
	 * key. */
	if (c->epoch != entry->epoch && JSL_RULE(S1_EPOCH))
		return;
	if (!JSL_RULE(S17_CONFIG) && c->job != NULL)
		c->job->keep_ms = s->opts.keep_ms;
	if (!jsl_store__ok(s, jsl_state_apply(&s->state, c, &effect)))
		return;
	if (c->has_fence)
		jsl_keeper_take_fence(s->keeper, c->fence);
	context = jsl_store__applied(s, c);
	if (s->session.number != 0)
		jsl_store__session_applied(s, &effect, context);
	jsl_store__session_advance(s);
}

struct jsl_blob *jsl_store_save(struct jsl_store *s)
{
	struct jsl_blob *blob = NULL;

	jsl_state_snapshot_deinit(&s->snapshot);
	if (s->error == 0 && jsl_state_snapshot_begin(&s->snapshot, &s->state) == 0)
		blob = jsl_blob_new(NULL, s->snapshot.size);
	if (blob == NULL)
		jsl_state_snapshot_deinit(&s->snapshot);
	return blob;
}

bool jsl_store_fill(struct jsl_store *s, struct jsl_blob *snapshot, size_t bytes)
{
	uint8_t *to = jsl_blob_fill(snapshot);

	assert(jsl_blob_len(snapshot) == s->snapshot.size);
	(void)jsl_state_snapshot_write(&s->snapshot, to + s->snapshot.written, bytes);
	if (s->snapshot.written < s->snapshot.size)
		return false;
	jsl_state_snapshot_deinit(&s->snapshot);
	return true;
}

void jsl_store_load(struct jsl_store *s, const struct jsl_blob *snapshot)
{
	stop_leading(s);
	jsl_state_snapshot_deinit(&s->snapshot); /* no fill follows a load */
	jsl_state_deinit(&s->state);
	s->last_command_us = 0;
	if (jsl_store__ok(s, jsl_state_init(&s->state, s->opts.seed)))
		(void)jsl_store__ok(s,
				    jsl_state_load(&s->state, jsl_store_bytes(snapshot)));
	if (s->error == 0)
		jsl_store__observe_files(s);
}

const struct jsl_files_health *jsl_store_known_file_health(const struct jsl_store *s)
{
	return &s->file_health;
}

struct jsl_keeper *jsl_store_keeper(const struct jsl_store *s)
{
	return s->keeper;
}

/* ---- the object ---- */

struct jsl_store *jsl_store_new(const struct jsl_store_opts *opts)
{
	struct jsl_store *s = calloc(1, sizeof(*s));

	if (s == NULL)
		return NULL;
	s->opts = *opts;
	if (opts->files.all_files == 0)
		s->opts.files.all_files =
			opts->max_bytes / LISTINGS_PART / JSL_STATE_LISTING_COST;
	if (opts->files.hour_ms == 0)
		s->opts.files.hour_ms = JSL_FILES_HOUR_MS;
	s->keeper = jsl_store__keeper_new(s);
	jsl_list_init(&s->outbox.sent);
	jsl_list_init(&s->outbox.unsent);
	s->catalog = jsl_catalog_new(
		&(struct jsl_catalog_opts){send_for_catalog, s, opts->seed});
	if (jsl_state_init(&s->state, opts->seed) < 0 || s->catalog == NULL ||
	    s->keeper == NULL) {
		jsl_store_free(s);
		return NULL;
	}
	jsl_store__observe_files(s);
	return s;
}

void jsl_store_free(struct jsl_store *s)
{
	if (s == NULL)
		return;
	stop_leading(s);
	jsl_state_deinit(&s->state);
	jsl_state_snapshot_deinit(&s->snapshot);
	jsl_catalog_free(s->catalog);
	jsl_keeper_free(s->keeper);
	jsl_store_release(s->own_problems);
	jsl_store_release(s->own_checks);
	for (size_t i = 0; i < s->own_disks.n; i++)
		jsl_store_release(jsl_order_at(&s->own_disks, i));
	jsl_order_deinit(&s->own_disks);
	jsl_store_release(s->own_machine);
	jsl_store_release(s->own_load);
	free(s);
}

int jsl_store_error(const struct jsl_store *s)
{
	return s->error != 0 ? s->error : jsl_keeper_error(s->keeper);
}

uint32_t jsl_store_format(const struct jsl_store *s)
{
	return s->state.format;
}

struct jsl_store_stats jsl_store_stats(const struct jsl_store *s)
{
	struct jsl_store_stats stats = s->stats;

	stats.jobs = s->state.jobs.by_number.n;
	stats.unfinished = s->state.unfinished.n;
	stats.functions = s->state.listed.n;
	stats.keys = s->state.by_key_name.n;
	stats.bytes = jsl_state_bytes(&s->state);
	stats.max_bytes = s->opts.max_bytes;
	return stats;
}

bool jsl_store_file_health(const struct jsl_store *s, struct jsl_files_health *ret_health)
{
	*ret_health = (struct jsl_files_health){0};
	if (s->session.number == 0)
		return false;
	jsl_store__file_health(s, ret_health);
	return true;
}

void jsl_store_check(const struct jsl_store *s)
{
	jsl_state_check(&s->state);
	jsl_keeper_check(s->keeper);
	if (s->session.number != 0)
		jsl_store__session_check(s);
}

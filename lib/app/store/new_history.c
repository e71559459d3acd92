/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The state of a backup, for a new history; see new_history.h. A file may come from
 * anywhere, so this also checks what a leader takes for granted.
 */

#include <errno.h>

#include <jsl/err.h>

#include "app/store/new_history.h"
#include "app/store/state.h"

/* No cluster counts so far. It leaves room for the sums of times and marks. */
#define COUNT_MAX (UINT64_C(1) << 55)

static bool has_ended(uint32_t status)
{
	return status != JSL_STORE_WAITING && status != JSL_STORE_RUNNING;
}

static bool is_sound(const struct jsl_state_job *job)
{
	const Store__Job *r = job->record;
	jsl_autorelease Store__Request *request = NULL;

	if (has_ended(r->status) != (r->mark != 0) || r->ready_at > COUNT_MAX ||
	    r->id.data[14] != 0 || r->id.data[15] != 0)
		return false;
	for (size_t i = 0; i < r->n_runs; i++)
		if (r->runs[i]->index != i ||
		    has_ended(r->runs[i]->status) != (r->runs[i]->order != 0))
			return false;
	if (r->mark != 0)
		return true;
	request = jsl_store_unpack(&store__request__descriptor,
				   jsl_store_bytes(job->request));
	return request != NULL;
}

/* A leader would wait for the old worker, and count its death (Q2, Q6). */
static int run_again(struct jsl_state *st, struct jsl_state_job *job)
{
	Store__Job *r = job->record;

	for (size_t i = 0; i < r->n_runs; i++) {
		Store__Run *run = r->runs[i];

		if (run->order != 0)
			continue;
		run->status = JSL_STORE_WAITING;
		run->queued_ms = run->start->worker = run->start->boot = 0;
		run->start->epoch = run->start->attempt = run->start->deaths = 0;
	}
	if (r->status == JSL_STORE_RUNNING && job->n_ended == 0) {
		r->status = JSL_STORE_WAITING;
		r->started = 0;
		r->ready_at = st->now_at; /* its queue_wait_ms begins again */
	}
	return jsl_state_changed(st, job, jsl_order_add);
}

static int renew(struct jsl_state *st, uint64_t wall_us)
{
	int r = 0;

	if ((st->now_at | st->number | st->mark | wall_us) >= COUNT_MAX)
		return JSL_E_CORRUPT;
	st->format = JSL_STORE_FORMAT;
	/* S13: all readers may miss jobs that ended after the backup. */
	st->jobs.missed = st->mark = wall_us > st->mark ? wall_us : st->mark + 1;
	for (size_t i = 0; i < st->clients.n; i++)
		((struct jsl_state_client *)jsl_order_at(&st->clients, i))->jobs.missed =
			st->mark;
	for (size_t i = 0; r == 0 && i < st->jobs.by_number.n; i++) {
		struct jsl_state_job *job = jsl_order_at(&st->jobs.by_number, i);

		if (!is_sound(job))
			r = JSL_E_CORRUPT;
		else if (job->record->mark == 0)
			r = run_again(st, job);
	}
	return r;
}

static int save(const struct jsl_state *st, struct jsl_restored *ret_restored)
{
	struct jsl_state_snapshot s = {0};
	struct jsl_blob *blob = NULL;

	if (jsl_state_snapshot_begin(&s, st) == 0)
		blob = jsl_blob_new(NULL, s.size);
	if (blob != NULL)
		(void)jsl_state_snapshot_write(&s, jsl_blob_fill(blob), s.size);
	jsl_state_snapshot_deinit(&s);
	if (blob == NULL)
		return -ENOMEM;
	*ret_restored =
		(struct jsl_restored){.snapshot = blob,
				      .jobs = st->jobs.by_number.n,
				      .unfinished = st->unfinished.n,
				      .functions = jsl_state_count_functions(st),
				      .keys = st->key_names.n,
				      .bytes = st->jobs.bytes + st->catalog_bytes};
	return 0;
}

int jsl_store_restore(ProtobufCBinaryData state, uint64_t wall_us, uint64_t seed,
		      struct jsl_restored *ret_restored)
{
	struct jsl_state st;
	int r = jsl_state_init(&st, seed);

	if (r == 0)
		r = jsl_state_load(&st, state);
	if (r == 0)
		r = renew(&st, wall_us);
	if (r == 0)
		r = save(&st, ret_restored);
	jsl_state_deinit(&st);
	return r;
}

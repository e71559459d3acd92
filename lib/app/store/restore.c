/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Restores the state of a backup; see restore.h. The file may come from anywhere, so this
 * also checks the invariants on which a leader relies.
 */

#include <errno.h>

#include <jsl/err.h>

#include "app/store/objects/rows.h"
#include "app/store/objects/schedule.h"
#include "app/store/restore.h"
#include "base/rule.h"
#include "base/util.h"

/* No real time or counter gets this high. Sums of lower values cannot overflow. */
#define COUNT_MAX (UINT64_C(1) << 55)

static bool is_final(uint32_t status)
{
	return status != JSL_STORE_WAITING && status != JSL_STORE_RUNNING;
}

static bool is_request(const struct jsl_blob *packed)
{
	jsl_autorelease Store__Request *request =
		jsl_store_unpack(&store__request__descriptor, jsl_store_bytes(packed));

	return request != NULL;
}

static bool has_sound_rows(const struct jsl_state *st)
{
	for (size_t i = 0; i < st->rows.n; i++) {
		const struct jsl_state_row *row = jsl_order_at(&st->rows, i);

		if (!is_request(row->request))
			return false;
	}
	return true;
}

static bool is_sound(const struct jsl_state_job *stored)
{
	const Store__Job *job = stored->job;

	if (is_final(job->status) != jsl_state_job_ended(job) ||
	    job->ready_at > COUNT_MAX || !jsl_store_is_job_id(job->id.data))
		return false;
	for (size_t i = 0; i < job->n_runs; i++)
		if (job->runs[i]->index != i ||
		    is_final(job->runs[i]->status) != jsl_state_run_ended(job->runs[i]))
			return false;
	return jsl_state_job_ended(job) || is_request(stored->request);
}

/* Forgets the old workers. A leader would wait for them, and count their deaths (Q2,
 * Q6). */
static int run_again(struct jsl_state *st, struct jsl_state_job *stored)
{
	Store__Job *job = stored->job;

	for (size_t i = 0; i < job->n_runs; i++)
		if (!jsl_state_run_ended(job->runs[i]))
			jsl_state_reset_run(job->runs[i]);
	if (job->status == JSL_STORE_RUNNING && stored->n_ended == 0) {
		job->status = JSL_STORE_WAITING;
		job->started = 0;
		job->ready_at = st->now_at; /* its queue_wait_ms begins again */
	}
	return jsl_state_changed(st, stored, jsl_order_add);
}

static int renew(struct jsl_state *st, uint64_t wall_us)
{
	int r = 0;

	if (jsl_max(st->now_at, wall_us) >= COUNT_MAX ||
	    jsl_max(st->last_number, st->last_end_seq) >= COUNT_MAX ||
	    !has_sound_rows(st))
		return JSL_E_CORRUPT;
	st->format = JSL_STORE_FORMAT;
	st->edition = jsl_max(wall_us, 1); /* no catalog of the old history has it (W1) */
	st->last_end_seq =
		jsl_max(JSL_RULE(S20_END_SEQ) ? wall_us : 0, st->last_end_seq + 1);
	/* S13: each reader may have missed jobs that ended after the backup. */
	st->jobs.missed_seq = st->last_end_seq;
	for (size_t i = 0; i < st->owners.n; i++) {
		struct jsl_state_owner *owner = jsl_order_at(&st->owners, i);

		owner->jobs.missed_seq = st->last_end_seq;
	}
	for (size_t i = 0; r == 0 && i < st->jobs.by_number.n; i++) {
		struct jsl_state_job *stored = jsl_order_at(&st->jobs.by_number, i);

		if (!is_sound(stored))
			r = JSL_E_CORRUPT;
		else if (!jsl_state_job_ended(stored->job) && JSL_RULE(S20_RUNS))
			r = run_again(st, stored);
	}
	/* S30: the ticks since the backup may have had their jobs. */
	if (r == 0 && JSL_RULE(S30_RESTORE))
		r = jsl_schedule_resume_all(st, NULL, wall_us / 1000);
	return r;
}

static int save(const struct jsl_state *st, struct jsl_restored *ret_restored)
{
	struct jsl_blob *blob = jsl_state_save(st);

	if (blob == NULL)
		return -ENOMEM;
	*ret_restored = (struct jsl_restored){.snapshot = blob,
					      .jobs = st->jobs.by_number.n,
					      .unfinished = st->unfinished.n,
					      .functions = jsl_state_count_functions(st),
					      .keys = st->by_key_name.n,
					      .bytes = jsl_state_bytes(st)};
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

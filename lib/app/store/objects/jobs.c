/* SPDX-License-Identifier: BSD-2-Clause */
/* Jobs as stored objects; see jobs.h. */

#include <assert.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include <jsl/err.h>

#include "app/store/model/results.h"
#include "app/store/model/retries.h"
#include "app/store/objects/api_keys.h"
#include "app/store/objects/collected.h"
#include "app/store/objects/holds.h"
#include "app/store/objects/jobs.h"
#include "app/store/objects/rows.h"
#include "app/store/objects/schedule.h"
#include "app/store/objects/versions.h"
#include "app/store/state/volumes.h"
#include "base/cleanup.h"
#include "base/rule.h"
#include "base/util.h"

enum { JOB_COST = 896, RUN_COST = 320, RUN_LIMITS_COST = 64 };

/* ---- lifecycle ---- */

/* The state has each text of a job twice: unpacked and packed. */
static uint64_t text_cost(const char *text)
{
	return text != NULL ? 2 * strlen(text) : 0;
}

uint64_t jsl_state_job_cost(const Store__Job *job, size_t request_len,
			    struct jsl_blob *const *results)
{
	uint64_t cost =
		JOB_COST + request_len + text_cost(job->label) + text_cost(job->function);

	cost += 2 * (results != NULL && jsl_state_job_ended(job) ? job->summary.len
								 : JSL_STATE_SUMMARY_MAX);
	cost += jsl_retries_cost(job);
	for (size_t i = 0; i < job->n_runs; i++) {
		const Store__Run *run = job->runs[i];

		cost += RUN_COST + text_cost(run->name);
		cost += run->limits != NULL ? RUN_LIMITS_COST : 0;
		cost += results != NULL && jsl_state_run_ended(run)
				? jsl_blob_len(results[i])
				: JSL_STATE_RESULT_MIN;
	}
	return cost;
}

static void free_job(struct jsl_state_job *stored)
{
	for (size_t i = 0; i < stored->job->n_runs; i++)
		jsl_blob_unref(stored->results[i]);
	jsl_blob_unref(stored->packed);
	jsl_blob_unref(stored->request);
	jsl_store_release(stored->job);
	jsl_holds_deinit(&stored->holds);
	jsl_holds_deinit(&stored->outputs);
	free(stored);
}

static bool is_valid(const struct jsl_state *st, const struct jsl_state_job *stored)
{
	const Store__Job *job = stored->job;

	return stored->owner != NULL && job->id.len == JSL_STORE_ID_LEN &&
	       job->n_runs > 0 && job->n_runs <= JSL_FIELD_CASES_MAX &&
	       job->priority <= JSL_FIELD_PRIORITY_MAX && job->keep_ms <= UINT32_MAX &&
	       jsl_retries_are_sound(job) &&
	       (!job->has_teacher || job->function != NULL) &&
	       jsl_state_job_ended(job) == (stored->n_ended == job->n_runs) &&
	       (jsl_state_job_ended(job) || job->function_number == 0 ||
		stored->function != NULL) &&
	       jsl_state_job(st, job->id) == NULL &&
	       jsl_state_job_by_idempotency(st, job->owner, job->idempotency) == NULL;
}

/* Most requests name no file, and stay packed. */
static int hold_files(struct jsl_state *st, struct jsl_state_job *stored)
{
	jsl_autorelease Store__Request *request = NULL;

	if (!stored->job->names_files || !JSL_RULE(S26_JOB))
		return 0;
	request = jsl_store_unpack(&store__request__descriptor,
				   jsl_store_bytes(stored->request));
	if (request == NULL)
		return JSL_E_CORRUPT;
	return jsl_holds_take(&stored->holds, st, stored->job->owner, request);
}

/* Takes @job, also on an error, and copies @request. job_changed() must follow. */
static int add_job(struct jsl_state *st, Store__Job *job, ProtobufCBinaryData request,
		   struct jsl_state_job **ret_stored)
{
	struct jsl_state_job *stored =
		calloc(1, sizeof(*stored) + job->n_runs * sizeof(struct jsl_blob *));

	if (stored == NULL ||
	    jsl_order_add(&st->jobs.by_number, job->number, stored) < 0) {
		jsl_store_release(job);
		free(stored);
		return -ENOMEM;
	}
	stored->job = job;
	stored->owner = jsl_order_get(&st->owners, job->owner);
	jsl_state_count_taught(st, job, 1);
	if (!jsl_state_job_ended(job))
		jsl_state_use_version(st, stored);
	for (size_t i = 0; i < job->n_runs; i++)
		stored->n_ended += jsl_state_run_ended(job->runs[i]);
	if (!is_valid(st, stored))
		return JSL_E_CORRUPT;
	jsl_list_push_back(&st->by_prefix[jsl_state_prefix_index(job->id.data)],
			   &stored->by_prefix);
	stored->request = jsl_blob_new(request.data, request.len);
	if (stored->request == NULL ||
	    jsl_map_put(&st->by_id, jsl_key_bytes(job->id.data), &stored->by_id) < 0 ||
	    jsl_order_add(&stored->owner->jobs.by_number, job->number, stored) < 0 ||
	    jsl_order_add(&st->unfinished, job->number, stored) < 0)
		return -ENOMEM;
	*ret_stored = stored;
	if (job->idempotency.len == JSL_STORE_HASH_LEN &&
	    jsl_map_put(&st->by_idempotency,
			jsl_state_idempotency_key(job->owner, job->idempotency),
			&stored->by_idempotency) < 0)
		return -ENOMEM;
	return hold_files(st, stored);
}

/* S32: the size of a student's results would tell what its hidden cases have printed. */
static void update_cost(struct jsl_state *st, struct jsl_state_job *stored)
{
	struct jsl_state_jobs *sums[] = {&st->jobs, &stored->owner->jobs};
	const Store__Job *job = stored->job;
	size_t len = jsl_blob_len(stored->request);
	uint64_t cost = jsl_state_job_cost(job, len, stored->results);
	uint64_t apparent = job->has_teacher && JSL_RULE(S32_BYTES)
				    ? jsl_state_job_cost(job, len, NULL)
				    : cost;

	for (size_t i = 0; i < JSL_COUNT(sums); i++) {
		sums[i]->bytes += cost - stored->cost;
		sums[i]->apparent_bytes += apparent - stored->apparent_cost;
		if (!jsl_state_job_ended(job))
			continue;
		sums[i]->ended_bytes += cost;
		sums[i]->apparent_ended_bytes += apparent;
	}
	stored->cost = cost;
	stored->apparent_cost = apparent;
}

/*
 * Updates the tables after a change of an unfinished job. If the job has ended now, @add
 * puts it into the orders of ended jobs: jsl_order_add(), or jsl_order_push() during a
 * load.
 */
static int job_changed(struct jsl_state *st, struct jsl_state_job *stored,
		       int (*add)(struct jsl_order *o, uint64_t key, void *item))
{
	const Store__Job *job = stored->job;

	update_cost(st, stored);
	if (JSL_RULE(S16))
		jsl_blob_unref(jsl_steal(&stored->packed));
	if (stored->packed == NULL && job->status != JSL_STORE_RUNNING)
		stored->packed = jsl_store_pack(&job->base);
	if (!jsl_state_job_ended(job))
		return 0;
	jsl_order_remove(&st->unfinished, job->number, stored);
	jsl_state_release_version(st, stored);
	if (add(&st->jobs.by_end_seq, job->end_seq, stored) < 0 ||
	    add(&stored->owner->jobs.by_end_seq, job->end_seq, stored) < 0)
		return -ENOMEM;
	return add(&st->expiries, job->ended_at + job->keep_ms, stored);
}

void jsl_state_set_pending_delete(struct jsl_state *st, struct jsl_state_job *stored,
				  bool pending)
{
	if (pending && !stored->pending_delete) {
		st->jobs.pending_delete_bytes += stored->cost;
		stored->owner->jobs.pending_delete_bytes += stored->cost;
	} else if (!pending && stored->pending_delete) {
		st->jobs.pending_delete_bytes -= stored->cost;
		stored->owner->jobs.pending_delete_bytes -= stored->cost;
	}
	stored->pending_delete = pending;
}

static void unlink_job(struct jsl_state_jobs *jobs, const struct jsl_state_job *stored)
{
	jsl_order_remove(&jobs->by_number, stored->job->number, stored);
	jsl_order_remove(&jobs->by_end_seq, stored->job->end_seq, stored);
	jobs->bytes -= stored->cost;
	jobs->ended_bytes -= stored->cost;
	jobs->apparent_bytes -= stored->apparent_cost;
	jobs->apparent_ended_bytes -= stored->apparent_cost;
}

static void remove_job(struct jsl_state *st, struct jsl_state_job *stored)
{
	const Store__Job *job = stored->job;

	assert(jsl_state_job_ended(job));
	jsl_state_set_pending_delete(st, stored, false);
	jsl_state_count_taught(st, job, -1);
	unlink_job(&st->jobs, stored);
	unlink_job(&stored->owner->jobs, stored);
	jsl_order_remove(&st->expiries, job->ended_at + job->keep_ms, stored);
	jsl_map_remove(&st->by_id, &stored->by_id);
	jsl_list_remove(&stored->by_prefix);
	if (job->idempotency.len == JSL_STORE_HASH_LEN)
		jsl_map_remove(&st->by_idempotency, &stored->by_idempotency);
	jsl_holds_release(&stored->holds, st);
	jsl_collected_release(st, stored);
	jsl_state_collect_owner(st, stored->owner);
	free_job(stored);
}

/* ---- commands ---- */

bool jsl_state_is_repeat(const struct jsl_state *st, const Store__Job *job,
			 ProtobufCBinaryData request, struct jsl_state_effect *ret_effect)
{
	struct jsl_state_job *stored = jsl_state_job(st, job->id);

	if (stored == NULL)
		stored = jsl_state_job_by_idempotency(st, job->owner, job->idempotency);
	if (stored == NULL)
		return false;
	if (stored->job->owner == job->owner &&
	    jsl_store_same(jsl_store_bytes(stored->request), request))
		*ret_effect = (struct jsl_state_effect){.stored = stored};
	else
		*ret_effect = (struct jsl_state_effect){.code = STORE__CODE__KEY_REUSED};
	return true;
}

/* S33: the job of a student needs a listed version, because its row ends with the task.
 */
static bool has_its_version(const struct jsl_state *st, const Store__Job *job)
{
	const struct jsl_state_version *v =
		jsl_order_get(&st->versions, job->function_number);

	if (job->has_teacher && JSL_RULE(S33_LISTED))
		return v != NULL && v->meta->listed && job->function != NULL &&
		       strcmp(job->function, v->meta->name) == 0;
	return job->function_number == 0 || (v != NULL && jsl_state_is_usable(v));
}

/* S37: a transfer of the task may have come after the leader admitted @job. */
static void update_teacher(const struct jsl_state *st, Store__Job *job)
{
	const struct jsl_state_version *v =
		jsl_order_get(&st->versions, job->function_number);

	if (job->has_teacher && v != NULL && JSL_RULE(S37_LATE_JOB))
		job->teacher = v->meta->owner;
}

static int submit(struct jsl_state *st, Store__Command *c, struct jsl_state_effect *e)
{
	int r;

	if (c->job == NULL || jsl_state_job_ended(c->job) || c->job->ended_at != 0)
		return JSL_E_CORRUPT;
	if (!jsl_state_may_act(st, c->job->owner))
		return jsl_command_refuse(e, STORE__CODE__NO_KEY);
	if (jsl_state_is_repeat(st, c->job, c->request, e))
		return 0;
	if (!has_its_version(st, c->job))
		return jsl_command_refuse(e, STORE__CODE__NOT_FOUND);
	if (c->job->function != NULL && jsl_state_volume_of(st, c->job->function) != NULL)
		return jsl_command_refuse(e, STORE__CODE__VOLUME_CONFLICT);
	if (c->job->has_scheduled && !jsl_schedule_takes(st, c->job))
		return 0;
	if (c->job->regrades != NULL && !jsl_rows_awaits(st, c->job))
		return 0;
	r = c->job->names_files ? jsl_holds_check_command(st, c, c->job->owner, false, e)
				: 0;
	if (r < 0 || e->code != STORE__CODE__OK)
		return r;
	update_teacher(st, c->job);
	c->job->number = ++st->last_number;
	r = add_job(st, jsl_steal(&c->job), c->request, &e->stored);
	e->created = true;
	if (r == 0 && e->stored->job->has_scheduled)
		r = jsl_schedule_job_added(st, e->stored->job);
	if (r == 0)
		r = jsl_rows_job_added(st, e->stored);
	return r < 0 ? r : job_changed(st, e->stored, jsl_order_add);
}

/* The job of a command about a run. NULL if the job or the run has ended (S1). */
static struct jsl_state_job *find_unfinished(const struct jsl_state *st,
					     const Store__Command *c)
{
	struct jsl_state_job *stored =
		c->n_ids == 1 ? jsl_state_job(st, c->ids[0]) : NULL;

	if (stored == NULL || (c->run != NULL && c->run->index >= stored->job->n_runs))
		return NULL;
	if (!JSL_RULE(S1_END))
		return stored;
	if (c->run != NULL && jsl_state_run_ended(stored->job->runs[c->run->index]))
		return NULL;
	return jsl_state_job_ended(stored->job) ? NULL : stored;
}

/* S11: `started` grows with each execution, so that readers can tell them apart. */
static void note_start(Store__Job *job, const Store__Command *c)
{
	const Store__Start *start = c->run->start;
	Store__Run *run = job->runs[c->run->index];

	run->start->deaths = start->deaths;
	if (jsl_state_same_start(run->start, start))
		return;
	run->start->worker = start->worker;
	run->start->boot = start->boot;
	run->start->epoch = start->epoch;
	run->start->attempt = start->attempt;
	run->queued_ms = c->now_at > job->ready_at ? c->now_at - job->ready_at : 0;
	run->status = job->status = JSL_STORE_RUNNING;
	if (!job->with_cases || job->started == 0)
		job->started = c->wall > job->started ? c->wall : job->started + 1;
}

/* S31: a session may repeat the STARTED and the RETRY that an earlier session has left in
 * the outbox. */
static bool is_retried(const Store__Job *job, const Store__Command *c)
{
	return c->retried != job->n_failures;
}

static int started(struct jsl_state *st, Store__Command *c, struct jsl_state_effect *e)
{
	if (c->run == NULL)
		return JSL_E_CORRUPT;
	e->stored = find_unfinished(st, c);
	if (e->stored == NULL || (is_retried(e->stored->job, c) && JSL_RULE(S31_STARTED)))
		return 0;
	note_start(e->stored->job, c);
	return job_changed(st, e->stored, jsl_order_add);
}

/* Takes the failure out of @c. */
static int add_failure(Store__Job *job, Store__Command *c)
{
	Store__Failure **all =
		reallocarray(job->failures, job->n_failures + 1, sizeof(void *));

	if (all == NULL)
		return -ENOMEM;
	c->failure->worker = c->run->start->worker;
	c->failure->ended = jsl_max(c->wall, job->started);
	all[job->n_failures++] = jsl_steal(&c->failure);
	job->failures = all;
	return jsl_retries_are_sound(job) ? 0 : JSL_E_CORRUPT;
}

static int retry(struct jsl_state *st, Store__Command *c, struct jsl_state_effect *e)
{
	Store__Job *job;
	int r;

	if (c->run == NULL || c->failure == NULL)
		return JSL_E_CORRUPT;
	e->stored = find_unfinished(st, c);
	if (e->stored == NULL || (is_retried(e->stored->job, c) && JSL_RULE(S31_ONCE)))
		return 0;
	job = e->stored->job;
	note_start(job, c);
	r = add_failure(job, c);
	if (r < 0)
		return r;
	/* S11: the further run may have the same worker, epoch and attempt. */
	if (JSL_RULE(S31_START))
		jsl_state_reset_run(job->runs[0]);
	job->status = JSL_STORE_WAITING;
	/* Store time is rounded down, and a pause must not end early. */
	job->ready_at = c->now_at + (JSL_RULE(S31_PAUSE) ? (uint64_t)c->pause_ms + 1 : 0);
	return job_changed(st, e->stored, jsl_order_add);
}

/* Ends the unfinished runs with @from <= index < @to. Takes @result. */
static int end_runs(struct jsl_state_job *stored, size_t from, size_t to, uint32_t status,
		    struct jsl_blob *result)
{
	if (result == NULL)
		return -ENOMEM;
	for (size_t i = from; i < to; i++) {
		Store__Run *run = stored->job->runs[i];

		if (jsl_state_run_ended(run) && JSL_RULE(S1_END))
			continue;
		run->status = status;
		run->order = ++stored->n_ended;
		stored->results[i] = jsl_blob_ref(result);
	}
	jsl_blob_unref(result);
	return 0;
}

/* The status of the first run that has failed. A failed checker comes first, because the
 * owner of the cases must learn of it (S35). */
static uint32_t final_status(const Store__Job *job)
{
	uint32_t status = JSL_STATUS_OK;

	for (size_t i = 0; i < job->n_runs; i++)
		if (status == JSL_STATUS_OK ||
		    job->runs[i]->status == JSL_STATUS_CHECKER_ERROR)
			status = job->runs[i]->status;
	return status;
}

static int end_job(struct jsl_state *st, struct jsl_state_job *stored,
		   const Store__Command *c)
{
	Store__Job *job = stored->job;
	jsl_autounref struct jsl_blob *summary =
		jsl_results_summary(job, stored->results, JSL_STATE_SUMMARY_MAX);
	ProtobufCBinaryData copy = {jsl_blob_len(summary), NULL};
	int r;

	if (summary == NULL || (copy.data = malloc(copy.len + 1)) == NULL)
		return -ENOMEM;
	memcpy(copy.data, jsl_blob_data(summary), copy.len);
	free(job->summary.data);
	JSL_STORE_SET(job, summary, copy);
	job->status = final_status(job);
	job->end_seq = ++st->last_end_seq;
	if (!JSL_RULE(S13_ORDER)) {
		job->end_seq = job->number;
		st->last_end_seq = st->last_number;
	}
	job->ended = jsl_max(c->wall, job->started);
	job->ended_at = c->now_at;
	r = job->has_scheduled ? jsl_schedule_job_ended(st, job, c->wall) : 0;
	return r < 0 ? r : jsl_rows_job_ended(st, stored);
}

static int end(struct jsl_state *st, Store__Command *c, struct jsl_state_effect *e)
{
	struct jsl_state_job *stored = e->stored = find_unfinished(st, c);
	const Store__Run *run = c->run;
	size_t rest = run != NULL ? (size_t)run->index + 1 : 0;
	int r = 0;

	if (stored == NULL)
		return 0;
	if (run != NULL) {
		note_start(stored->job, c);
		stored->job->output_bytes += c->output_bytes;
		r = end_runs(stored, run->index, rest, run->status,
			     jsl_blob_new(run->result.data, run->result.len));
		if (r == 0)
			r = jsl_collected_add(st, stored, run->index);
	}
	if (r == 0 && c->has_rest)
		r = end_runs(stored, rest, stored->job->n_runs, c->rest,
			     jsl_results_encode_status(c->rest));
	if (r == 0 && stored->n_ended >= stored->job->n_runs)
		r = end_job(st, stored, c);
	return r < 0 ? r : job_changed(st, stored, jsl_order_add);
}

static void note_missed(struct jsl_state_jobs *jobs, const struct jsl_state_job *stored)
{
	jobs->missed_seq = jsl_max(jobs->missed_seq, stored->job->end_seq);
}

static int delete_jobs(struct jsl_state *st, Store__Command *c,
		       struct jsl_state_effect *e)
{
	(void)e;
	for (size_t i = 0; i < c->n_ids; i++) {
		struct jsl_state_job *stored = jsl_state_job(st, c->ids[i]);

		if (stored == NULL || !jsl_state_job_ended(stored->job))
			continue;
		if (c->automatic && JSL_RULE(S13_MISSED)) {
			note_missed(&st->jobs, stored);
			note_missed(&stored->owner->jobs, stored);
		}
		remove_job(st, stored);
	}
	return 0;
}

/* ---- snapshots ---- */

static bool save_job(struct jsl_state_snapshot *s, const struct jsl_state_job *stored)
{
	bool ok = stored->packed != NULL
			  ? jsl_snapshot_put(s, stored->packed)
			  : jsl_snapshot_put_message(s, &stored->job->base);

	ok = ok && jsl_snapshot_put(s, stored->request);
	for (size_t i = 0; ok && i < stored->job->n_runs; i++)
		ok = jsl_snapshot_put(s, stored->results[i]);
	return ok;
}

static bool save(const struct jsl_state *st, Store__Snapshot *head,
		 struct jsl_state_snapshot *s)
{
	bool ok = true;

	head->jobs = st->jobs.by_number.n;
	for (size_t i = 0; ok && i < st->jobs.by_number.n; i++)
		ok = save_job(s, jsl_order_at(&st->jobs.by_number, i));
	return ok;
}

static int load_job(struct jsl_state *st, ProtobufCBinaryData *rest)
{
	ProtobufCBinaryData piece = {0};
	Store__Job *job =
		jsl_snapshot_take_message(rest, &store__job__descriptor, &piece);
	struct jsl_state_job *stored;
	int r;

	if (job == NULL || job->number > st->last_number ||
	    job->end_seq > st->last_end_seq || job->ended_at > st->now_at)
		return jsl_snapshot_reject(job);
	r = add_job(st, job, piece, &stored);
	if (r < 0)
		return r;
	for (size_t i = 0; i < job->n_runs; i++) {
		if (!jsl_snapshot_take(rest, &piece))
			return JSL_E_CORRUPT;
		if (!jsl_state_run_ended(job->runs[i]))
			continue;
		stored->results[i] = jsl_blob_new(piece.data, piece.len);
		r = stored->results[i] != NULL ? jsl_collected_load(st, stored, i)
					       : -ENOMEM;
		if (r < 0)
			return r;
	}
	return job_changed(st, stored, jsl_order_push);
}

static void sort_ended(struct jsl_state *st)
{
	jsl_order_sort(&st->expiries);
	jsl_order_sort(&st->jobs.by_end_seq);
	for (size_t i = 0; i < st->owners.n; i++) {
		struct jsl_state_owner *owner = jsl_order_at(&st->owners, i);

		jsl_order_sort(&owner->jobs.by_end_seq);
	}
}

static int load(struct jsl_state *st, const Store__Snapshot *head,
		ProtobufCBinaryData *rest)
{
	int r = 0;

	for (uint64_t i = 0; r == 0 && i < head->jobs; i++)
		r = load_job(st, rest);
	sort_ended(st);
	return r;
}

/* ---- restoring a backup ---- */

static bool is_final(uint32_t status)
{
	return status != JSL_STORE_WAITING && status != JSL_STORE_RUNNING;
}

static bool is_restorable(const struct jsl_state_job *stored)
{
	const Store__Job *job = stored->job;

	if (is_final(job->status) != jsl_state_job_ended(job) ||
	    job->ready_at > JSL_RESTORE_COUNT_MAX || !jsl_store_is_job_id(job->id.data))
		return false;
	for (size_t i = 0; i < job->n_runs; i++)
		if (job->runs[i]->index != i ||
		    is_final(job->runs[i]->status) != jsl_state_run_ended(job->runs[i]))
			return false;
	return jsl_state_job_ended(job) || jsl_snapshot_is_request(stored->request);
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
	return job_changed(st, stored, jsl_order_add);
}

static int restore(struct jsl_state *st, uint64_t wall_us)
{
	int r = 0;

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

		if (!is_restorable(stored))
			r = JSL_E_CORRUPT;
		else if (!jsl_state_job_ended(stored->job) && JSL_RULE(S20_RUNS))
			r = run_again(st, stored);
	}
	return r;
}

/* ---- the table ---- */

static int init(struct jsl_state *st)
{
	jsl_map_init(&st->by_id, st->seed);
	jsl_map_init(&st->by_idempotency, st->seed);
	for (size_t i = 0; i < JSL_STATE_PREFIXES; i++)
		jsl_list_init(&st->by_prefix[i]);
	return 0;
}

static void deinit(struct jsl_state *st)
{
	for (size_t i = 0; i < st->jobs.by_number.n; i++)
		free_job(jsl_order_at(&st->jobs.by_number, i));
	jsl_order_deinit(&st->jobs.by_number);
	jsl_order_deinit(&st->jobs.by_end_seq);
	jsl_order_deinit(&st->unfinished);
	jsl_order_deinit(&st->expiries);
	jsl_map_deinit(&st->by_id);
	jsl_map_deinit(&st->by_idempotency);
}

static uint64_t total_cost(const struct jsl_state *st)
{
	uint64_t bytes = 0;

	for (size_t i = 0; i < st->jobs.by_number.n; i++) {
		const struct jsl_state_job *stored = jsl_order_at(&st->jobs.by_number, i);

		bytes += stored->cost;
	}
	return bytes;
}

static void check_jobs(const struct jsl_state_jobs *jobs)
{
	uint64_t bytes = 0, ended = 0, pending_delete = 0;
	uint64_t apparent = 0, apparent_ended = 0;

	for (size_t i = 0; i < jobs->by_number.n; i++) {
		const struct jsl_state_job *stored = jsl_order_at(&jobs->by_number, i);

		assert(jsl_state_job_ended(stored->job) ==
		       (stored->n_ended == stored->job->n_runs));
		bytes += stored->cost;
		apparent += stored->apparent_cost;
	}
	for (size_t i = 0; i < jobs->by_end_seq.n; i++) {
		const struct jsl_state_job *stored = jsl_order_at(&jobs->by_end_seq, i);

		assert(stored->job->end_seq <= jsl_order_key(&jobs->by_end_seq, i + 1));
		ended += stored->cost;
		apparent_ended += stored->apparent_cost;
		pending_delete += stored->pending_delete ? stored->cost : 0;
	}
	assert(bytes == jobs->bytes && ended == jobs->ended_bytes);
	assert(apparent == jobs->apparent_bytes);
	assert(apparent_ended == jobs->apparent_ended_bytes);
	assert(pending_delete == jobs->pending_delete_bytes);
}

static void check(const struct jsl_state *st)
{
	check_jobs(&st->jobs);
	for (size_t i = 0; i < st->owners.n; i++) {
		const struct jsl_state_owner *owner = jsl_order_at(&st->owners, i);

		check_jobs(&owner->jobs);
	}
	assert(st->by_id.count == st->jobs.by_number.n);
	assert(st->unfinished.n + st->expiries.n == st->by_id.count);
	assert(st->expiries.n == st->jobs.by_end_seq.n);
}

static const struct jsl_command_type commands[] = {
	{JSL_STORE_COMMAND(SUBMIT), JSL_STORE_FORMAT_0_2, submit},
	{JSL_STORE_COMMAND(STARTED), JSL_STORE_FORMAT_0_2, started},
	{JSL_STORE_COMMAND(END), JSL_STORE_FORMAT_0_2, end},
	{JSL_STORE_COMMAND(RETRY), JSL_STORE_FORMAT_0_3, retry},
	{JSL_STORE_COMMAND(DELETE), JSL_STORE_FORMAT_0_2, delete_jobs},
};

const struct jsl_object_kind jsl_job_kind = {
	.commands = commands,
	.n_commands = JSL_COUNT(commands),
	.init = init,
	.deinit = deinit,
	.save = save,
	.load = load,
	.restore = restore,
	.cost = total_cost,
	.check = check,
};

/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The store as a submitter of the work queue (S6, S7). A run is submitted when a slot is
 * free, and stays in the queue until its END is applied. So its worker keeps the result
 * for the next leader until the voters have it.
 *
 * Calls are not in the state. A run that belongs to no task may be the call of a gateway
 * that has not asked again yet, so it is kept for a while as a stray.
 */

#include <stdio.h>

#include "app/store/compare.h"
#include "app/store/results.h"
#include "app/store/store_int.h"
#include "base/util.h"

#define STRAY_MS 10000
/* Bytes of a job's output, and of a result beside its output. An END fits into an entry.
 */
#define OUTPUT_MAX     (6u << 20)
#define TEXTS_MAX      (1u << 20)
#define CASE_TEXTS_MAX 4096

static void send(struct jsl_store *s, enum jsl_queue_kind kind, struct jsl_queue_id id)
{
	struct jsl_queue_message m = {.kind = kind, .job = id};

	s->opts.io->queue(s->opts.arg, s->session.number, &m);
}

static Store__Start start_of(const struct jsl_store_run *run)
{
	Store__Start start = STORE__START__INIT;

	start.worker = run->last.node.id;
	start.boot = run->last.node.boot;
	start.epoch = run->last.epoch;
	start.attempt = run->last.attempt;
	start.deaths = run->last.deaths;
	return start;
}

bool jsl_store__run_is_recorded(const struct jsl_store_run *run)
{
	Store__Start start = start_of(run);

	return jsl_state_same_start(&start, run->task->record->runs[run->index]->start);
}

/* ---- the table of runs ---- */

static void free_slot(struct jsl_store *s, struct jsl_store_run *run)
{
	if (run->task != NULL && !run->ended)
		jsl_store__account_update(s, run->task->account, -1);
	run->ended = true;
}

/* @t: NULL makes it a stray. */
static void set_task(struct jsl_store *s, struct jsl_store_run *run,
		     struct jsl_store_task *t)
{
	free_slot(s, run);
	run->task = t;
	run->ended = false;
	run->since_at = jsl_store__now(s);
	jsl_list_remove(&run->list);
	jsl_list_push_back(t != NULL ? &t->runs : &s->session.strays, &run->list);
	if (t == NULL)
		return;
	jsl_store__account_update(s, t->account, 1);
	jsl_store__task_begin(t);
	jsl_store__task_update(s, t);
}

static uint32_t index_of(struct jsl_queue_id id)
{
	return (uint32_t)id.bytes[14] << 8 | id.bytes[15];
}

static struct jsl_store_run *add_run(struct jsl_store *s, struct jsl_store_task *t,
				     struct jsl_queue_id id)
{
	struct jsl_store_run *run = jsl_store__need(s, calloc(1, sizeof(*run)));

	if (run == NULL ||
	    !jsl_store__ok(s, jsl_map_put(&s->session.runs, jsl_key_bytes(id.bytes),
					  &run->by_id))) {
		free(run);
		return NULL;
	}
	run->last.job = id;
	run->index = index_of(id);
	jsl_list_init(&run->list);
	set_task(s, run, t);
	return run;
}

static void free_run(struct jsl_store *s, struct jsl_store_run *run)
{
	free_slot(s, run);
	jsl_map_remove(&s->session.runs, &run->by_id);
	jsl_list_remove(&run->list);
	jsl_blob_unref(run->last.payload);
	free(run);
}

static void release_run(struct jsl_store *s, struct jsl_store_run *run)
{
	send(s,
	     run->last.kind == JSL_QUEUE_RESULT ? JSL_QUEUE_DELIVERED : JSL_QUEUE_CANCEL,
	     run->last.job);
	free_run(s, run);
}

void jsl_store__drop_task(struct jsl_store *s, struct jsl_store_task *t, bool stop)
{
	jsl_list_foreach_safe (it, &t->runs) {
		struct jsl_store_run *run =
			jsl_container_of(it, struct jsl_store_run, list);

		if (stop)
			release_run(s, run);
		else
			set_task(s, run, NULL);
	}
	jsl_store__task_free(s, t);
}

void jsl_store__job_changed(struct jsl_store *s, struct jsl_store_task *t)
{
	jsl_list_foreach_safe (it, &t->runs) {
		struct jsl_store_run *run =
			jsl_container_of(it, struct jsl_store_run, list);

		if (t->record->runs[run->index]->order != 0)
			release_run(s, run);
	}
	jsl_store__wake(s, &t->waiters);
	if (t->record->mark == 0) {
		jsl_store__task_update(s, t);
		return;
	}
	s->stats.ended++;
	jsl_store__wake(s, &s->session.followers);
	jsl_store__task_free(s, t);
}

void jsl_store__runs_deinit(struct jsl_store *s)
{
	jsl_list_foreach_safe (it, &s->session.tasks)
		jsl_store__drop_task(s, jsl_container_of(it, struct jsl_store_task, list),
				     false);
	jsl_list_foreach_safe (it, &s->session.strays)
		free_run(s, jsl_container_of(it, struct jsl_store_run, list));
}

/* ---- ends ---- */

static bool plan_of(struct jsl_store *s, struct jsl_store_task *t,
		    struct jsl_plan *ret_plan)
{
	const struct jsl_state_version *function = t->job->program;

	if (t->request == NULL)
		t->request = jsl_store_unpack(&store__request__descriptor,
					      jsl_store_bytes(t->job->request));
	if (jsl_store__need(s, t->request) == NULL)
		return false;
	jsl_plan_init(ret_plan, t->request, function != NULL ? function->request : NULL);
	return true;
}

/* The runs from @end on will not start. */
static void close_task(struct jsl_store *s, struct jsl_store_task *t, uint32_t end)
{
	if (end < t->end)
		t->end = end;
	t->cancel_at = 0;
	jsl_store__task_begin(t);
	jsl_store__task_update(s, t);
}

static void end_call(struct jsl_store *s, struct jsl_store_task *t,
		     struct jsl_result result)
{
	t->record->status = t->record->runs[0]->status = result.status;
	t->record->ended = s->time.wall_ms;
	t->result = jsl_store__need(
		s, jsl_results_fit(result, JSL_RESULT_BYTES_MAX - TEXTS_MAX));
	close_task(s, t, 0);
	jsl_store__wake(s, &t->waiters);
}

void jsl_store__end_task(struct jsl_store *s, struct jsl_store_task *t, uint32_t status)
{
	Store__Command c = STORE__COMMAND__INIT;

	if (t->end == 0)
		return;
	if (t->job == NULL) {
		end_call(s, t, jsl_results_verdict(status));
		return;
	}
	c.kind = STORE__COMMAND__KIND__END;
	c.ids = &t->record->id;
	c.n_ids = 1;
	JSL_STORE_SET(&c, rest, status);
	jsl_store__append(s, &c, (struct jsl_store_pending){0});
	close_task(s, t, 0);
}

/* Appends STARTED or END. @result is NULL for STARTED. */
static void record(struct jsl_store *s, const struct jsl_store_run *run, Store__Command c,
		   uint32_t status, const struct jsl_blob *result)
{
	size_t len = jsl_blob_len(result);
	Store__Start start = start_of(run);
	Store__Run what = STORE__RUN__INIT;

	what.index = run->index;
	what.status = status;
	what.start = &start;
	JSL_STORE_SET(&what, result, jsl_store_bytes(result));
	c.kind = result != NULL ? STORE__COMMAND__KIND__END
				: STORE__COMMAND__KIND__STARTED;
	c.ids = &run->task->record->id;
	c.n_ids = 1;
	c.run = &what;
	jsl_store__append(s, &c,
			  (struct jsl_store_pending){
				  .room = len - jsl_min(len, JSL_STATE_RESULT_MIN)});
}

/* Cuts @result to what its job may still keep, and to the room in the store (S3). Outputs
 * that are @as_expected leave half of it to those that somebody will want to read. */
static struct jsl_blob *fit(struct jsl_store *s, struct jsl_store_task *t,
			    struct jsl_result result, bool as_expected, Store__Command *c)
{
	bool is_case =
		t->record->with_cases && !jsl_results_is_compile_failure(result.status);
	uint64_t most = OUTPUT_MAX, room;
	struct jsl_blob *blob;

	if (is_case && t->record->limits->output_kb != 0)
		most = jsl_min(most, (uint64_t)t->record->limits->output_kb << 10);
	if (as_expected)
		most /= 2;
	JSL_STORE_SET(c, output_bytes,
		      jsl_results_cut(&result, most - jsl_min(most, t->output_bytes)));
	t->output_bytes += c->output_bytes;
	blob = jsl_results_fit(result,
			       c->output_bytes + (is_case ? CASE_TEXTS_MAX : TEXTS_MAX));
	if (jsl_blob_len(blob) <= JSL_STATE_RESULT_MIN)
		return blob;
	room = JSL_STATE_RESULT_MIN +
	       jsl_store__room_for(s, jsl_blob_len(blob) - JSL_STATE_RESULT_MIN);
	if (jsl_blob_len(blob) <= room)
		return blob;
	jsl_blob_unref(blob);
	return jsl_results_fit(result, room);
}

static bool is_judged(const struct jsl_plan *plan, uint32_t index, uint32_t status)
{
	const Store__Case *c = jsl_plan_case(plan, index);

	return status == JSL_STATUS_OK && c != NULL && c->has_expected;
}

/* The first line that differs from what the case expects; 0: none does. */
static size_t judge(const struct jsl_plan *plan, uint32_t index,
		    const struct jsl_result *r)
{
	const Store__Case *c = jsl_plan_case(plan, index);

	if (!is_judged(plan, index, r->status))
		return 0;
	return jsl_compare(plan->request.compare, plan->request.tolerance,
			   r->has_returned ? r->returned : r->output,
			   (struct jsl_bytes){c->expected.data, c->expected.len});
}

void jsl_store__end_run(struct jsl_store *s, struct jsl_store_run *run,
			struct jsl_result result)
{
	jsl_autounref struct jsl_blob *kept = NULL;
	Store__Command c = STORE__COMMAND__INIT;
	struct jsl_store_task *t = run->task;
	uint32_t status = result.status;
	struct jsl_plan plan;
	char message[80];
	size_t line;

	free_slot(s, run);
	if (run->index < t->end && t->job == NULL)
		end_call(s, t, result);
	if (run->index >= t->end || t->job == NULL || !plan_of(s, t, &plan))
		return;
	line = judge(&plan, run->index, &result);
	if (line != 0) {
		snprintf(message, sizeof(message),
			 "Line %zu of the output is not as expected", line);
		result.message = message;
		status = JSL_STORE_WRONG_ANSWER;
	}
	/* Each further case of a quarantined program might take down workers, too. */
	if (jsl_results_is_compile_failure(status) || status == JSL_STATUS_QUARANTINED ||
	    (plan.request.stop && status != JSL_STATUS_OK))
		JSL_STORE_SET(&c, rest, JSL_STORE_SKIPPED);
	kept = jsl_store__need(
		s, fit(s, t, result, is_judged(&plan, run->index, status), &c));
	record(s, run, c, status, kept);
	t->compiled = true;
	close_task(s, t, c.has_rest || t->record->n_runs == 1 ? run->index : t->end);
}

/* ---- starts ---- */

/* @old: a worker may run it already, so the queue has to wait for inventories (Q2). */
static void submit(struct jsl_store *s, struct jsl_store_run *run, bool old)
{
	struct jsl_store_task *t = run->task;
	const Store__Limits *limits = t->record->limits;
	jsl_autounref struct jsl_blob *payload = jsl_blob_ref(t->payload);
	struct jsl_queue_message m = run->last;
	struct jsl_plan plan;

	if (payload == NULL && plan_of(s, t, &plan))
		(void)jsl_plan_payload(&plan, jsl_plan_case(&plan, run->index), limits,
				       false, &payload);
	if (payload == NULL) {
		jsl_store__end_run(s, run, jsl_results_verdict(JSL_STATUS_INTERNAL));
		return;
	}
	m.kind = JSL_QUEUE_SUBMIT;
	m.payload = payload;
	if (t->job != NULL && s->state.format >= JSL_STORE_FORMAT_0_3)
		m.deaths |= JSL_SERVICE_DEATHS_APART;
	m.first_epoch = old ? s->outbox.epoch : 0;
	m.limit_ms = (uint64_t)limits->compile_wall_ms + limits->wall_ms;
	s->opts.io->queue(s->opts.arg, s->session.number, &m);
}

static void take_result(struct jsl_store *s, struct jsl_store_run *run)
{
	struct jsl_blob *payload = run->last.payload;
	struct jsl_result *result = NULL;
	uint32_t otherwise = run->last.outcome == JSL_QUEUE_QUARANTINED
				     ? JSL_STATUS_QUARANTINED
				     : JSL_STATUS_INTERNAL;

	if (payload != NULL && jsl_result_decode(&result, jsl_blob_data(payload),
						 jsl_blob_len(payload)) == -ENOMEM)
		(void)jsl_store__ok(s, -ENOMEM);
	jsl_store__end_run(s, run,
			   result != NULL ? *result : jsl_results_verdict(otherwise));
	jsl_result_free(result);
	if (run->task->job == NULL)
		return; /* the gateway may lose the answer, and repeat the call */
	jsl_blob_unref(payload);
	run->last.payload = NULL;
}

/* Acts on run->last. */
static void take_news(struct jsl_store *s, struct jsl_store_run *run)
{
	Store__Job *job = run->task->record;

	if (run->task->job == NULL && !jsl_store__run_is_recorded(run)) {
		*job->runs[0]->start = start_of(run);
		job->runs[0]->queued_ms = jsl_store__now(s) - job->ready_at;
		job->started = s->time.wall_ms;
	}
	if (run->last.kind != JSL_QUEUE_STARTED)
		take_result(s, run);
	else if (!jsl_store__run_is_recorded(run))
		record(s, run, (Store__Command)STORE__COMMAND__INIT, JSL_STORE_RUNNING,
		       NULL);
}

static bool is_over(const struct jsl_store *s, const struct jsl_store_task *t,
		    struct jsl_queue_id id)
{
	uint32_t index = index_of(id);

	if (t != NULL)
		return index >= t->record->n_runs || t->record->runs[index]->order != 0;
	return index != 0 ||
	       jsl_state_job(&s->state, (ProtobufCBinaryData){sizeof(id), id.bytes}) !=
		       NULL;
}

void jsl_store__from_queue(struct jsl_store *s, const struct jsl_queue_message *m)
{
	struct jsl_store_task *t = jsl_store__task(s, m->job.bytes);
	struct jsl_store_run *run = jsl_store__run(s, m->job);
	bool adopted = run == NULL;

	if (m->kind == JSL_QUEUE_PROGRESS)
		return;
	if (is_over(s, t, m->job)) {
		send(s, JSL_QUEUE_CANCEL, m->job);
		return;
	}
	if (adopted)
		run = add_run(s, t, m->job);
	if (run == NULL || run->ended)
		return;
	jsl_blob_unref(run->last.payload);
	run->last = *m;
	jsl_blob_ref(m->payload);
	if (run->task == NULL)
		return;
	take_news(s, run);
	if (adopted && !run->ended)
		submit(s, run, true);
}

static void resume_run(struct jsl_store *s, struct jsl_store_task *t, uint32_t index)
{
	const Store__Start *start = t->record->runs[index]->start;
	struct jsl_store_run *run = add_run(s, t, jsl_store__run_id(t, index));

	if (run == NULL)
		return;
	run->last.node = (struct jsl_queue_node){start->worker, start->boot};
	run->last.epoch = start->epoch;
	run->last.attempt = start->attempt;
	run->last.deaths = start->deaths;
	submit(s, run, true);
}

void jsl_store__resume(struct jsl_store *s, struct jsl_store_task *t)
{
	struct jsl_store_run *stray = jsl_store__run(s, jsl_store__run_id(t, 0));

	if (stray != NULL) {
		set_task(s, stray, t);
		if (stray->last.kind != 0)
			take_news(s, stray);
		if (!stray->ended)
			submit(s, stray, true);
	}
	for (uint32_t i = 0; t->record->status == JSL_STORE_RUNNING && i < t->end; i++)
		if (t->record->runs[i]->status == JSL_STORE_RUNNING)
			resume_run(s, t, i);
	jsl_store__task_update(s, t);
}

/* The queue is asked only when its answer may be new. */
static void fill_slots(struct jsl_store *s)
{
	struct jsl_store_session *x = &s->session;

	while (s->error == 0) {
		uint32_t shares;
		const struct jsl_store_account *a = jsl_store__next_account(s, &shares);
		struct jsl_store_task *t;
		struct jsl_store_run *run;

		if (a == NULL || s->outbox.bytes > JSL_STORE_BACKLOG_MAX)
			shares = 0;
		if (shares == x->claimed && !x->offered)
			return;
		x->claimed = shares;
		x->offered = s->opts.io->claim(s->opts.arg, x->number, shares);
		if (!x->offered || a == NULL)
			return;
		t = jsl_order_at(&a->ready, 0);
		run = add_run(s, t, jsl_store__run_id(t, t->next));
		if (run != NULL)
			submit(s, run, false);
	}
}

/* ---- time ---- */

static uint64_t stray_due(const struct jsl_store *s, const struct jsl_list *stray)
{
	if (stray == NULL)
		return UINT64_MAX;
	return jsl_container_of(stray, struct jsl_store_run, list)->since_at +
	       jsl_store__timeout(s, STRAY_MS);
}

uint64_t jsl_store__runs_due(const struct jsl_store *s)
{
	return jsl_min(jsl_order_key(&s->session.due, 0),
		       stray_due(s, jsl_list_first(&s->session.strays)));
}

void jsl_store__runs_advance(struct jsl_store *s)
{
	uint64_t now = jsl_store__now(s);

	jsl_list_foreach_safe (it, &s->session.strays) {
		if (stray_due(s, it) > now)
			break;
		release_run(s, jsl_container_of(it, struct jsl_store_run, list));
	}
	fill_slots(s); /* a job that finds a free slot at once never expires */
	while (s->error == 0 && jsl_order_key(&s->session.due, 0) <= now) {
		struct jsl_store_task *t = jsl_order_at(&s->session.due, 0);

		if (t->cancel_at != 0)
			jsl_store__end_task(s, t, JSL_STATUS_CANCELLED);
		else if (t->due_at > t->record->ready_at)
			jsl_store__end_task(s, t, JSL_STATUS_EXPIRED);
		else
			jsl_store__task_update(s, t);
		fill_slots(s);
	}
}

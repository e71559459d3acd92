/* SPDX-License-Identifier: BSD-2-Clause */
/* Runs in the work queue, and their results; see runs.h. */

#include <inttypes.h>
#include <stdio.h>

#include "app/store/leader/capacity.h"
#include "app/store/leader/grants.h"
#include "app/store/leader/job_log.h"
#include "app/store/leader/job_views.h"
#include "app/store/leader/store_int.h"
#include "app/store/model/results.h"
#include "app/store/model/retries.h"
#include "app/store/state/assignment.h"
#include "app/store/state/payload.h"
#include "spec/output_file.h"
#include "text/compare.h"

#define ORPHAN_MS  10000
#define OUTPUT_MAX (6u << 20) /* bytes of all outputs of a job */
/* Bytes of a result apart from its outputs: message, detail and diagnostics. */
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

bool jsl_store__start_is_applied(const struct jsl_store_run *run)
{
	Store__Start start = start_of(run);

	return jsl_state_same_start(&start, run->task->job->runs[run->index]->start);
}

/* ---- the table of runs ---- */

static void free_slot(struct jsl_store *s, struct jsl_store_run *run)
{
	if (run->task != NULL && !run->ended)
		jsl_store__account_charge(s, run->task->account, -1);
	run->ended = true;
}

/* Gives @run to @t. If @t is NULL, the run becomes an orphan. */
static void set_task(struct jsl_store *s, struct jsl_store_run *run,
		     struct jsl_store_task *t)
{
	free_slot(s, run);
	run->task = t;
	run->ended = false;
	jsl_list_remove(&run->list);
	if (t == NULL) {
		run->orphaned_at = jsl_store__now(s);
		jsl_list_push_back(&s->session.runs.orphans, &run->list);
		return;
	}
	jsl_list_push_back(&t->runs, &run->list);
	jsl_store__account_charge(s, t->account, 1);
	jsl_store__task_stop_waiting(t);
	jsl_store__task_update(s, t);
}

static struct jsl_store_run *add_run(struct jsl_store *s, struct jsl_store_task *t,
				     struct jsl_queue_id id)
{
	struct jsl_store_run *run = jsl_store__alloc(s, 1, sizeof(*run));
	struct jsl_key key = jsl_key_bytes(id.bytes);

	if (run == NULL ||
	    !jsl_store__ok(s, jsl_map_put(&s->session.runs.by_id, key, &run->by_id))) {
		free(run);
		return NULL;
	}
	run->last.job = id;
	run->index = jsl_store_case_index(id.bytes);
	jsl_list_init(&run->list);
	set_task(s, run, t);
	return run;
}

static void free_run(struct jsl_store *s, struct jsl_store_run *run)
{
	free_slot(s, run);
	jsl_map_remove(&s->session.runs.by_id, &run->by_id);
	jsl_list_remove(&run->list);
	jsl_blob_unref(run->last.payload);
	jsl_store__outputs_free(run->outputs);
	free(run);
}

/* Takes @run out of the queue. Its worker then stops it, or drops its result. */
static void release_run(struct jsl_store *s, struct jsl_store_run *run)
{
	bool has_result = run->last.kind == JSL_QUEUE_RESULT;

	send(s, has_result ? JSL_QUEUE_DELIVERED : JSL_QUEUE_CANCEL, run->last.job);
	free_run(s, run);
}

void jsl_store__drop_task(struct jsl_store *s, struct jsl_store_task *t, bool cancel)
{
	jsl_list_foreach_safe (it, &t->runs) {
		if (cancel)
			release_run(s, jsl_store__run_of(it));
		else
			set_task(s, jsl_store__run_of(it), NULL);
	}
	jsl_store__task_free(s, t);
}

/* True if the run @id has ended, has been replaced, or cannot exist. Without a task @t,
 * it can only be the run of a call. */
static bool is_obsolete(const struct jsl_store *s, const struct jsl_store_task *t,
			struct jsl_queue_id id)
{
	uint32_t index = jsl_store_case_index(id.bytes);
	ProtobufCBinaryData job = {sizeof(id), id.bytes};
	struct jsl_queue_id present;

	if (t == NULL)
		return !jsl_store_is_run_of_call(id.bytes) ||
		       jsl_state_job(&s->state, job) != NULL;
	present = jsl_store__run_id(t, index);
	return index >= t->job->n_runs || jsl_state_run_ended(t->job->runs[index]) ||
	       (memcmp(&id, &present, sizeof(id)) != 0 && JSL_RULE(S31_OLD_RUN));
}

/* The run may have failed while a cancel waited for its output. */
static void after_retry(struct jsl_store *s, struct jsl_store_task *t)
{
	t->retried = t->job->n_failures;
	s->stats.retried++;
	if (t->cancel_at != 0 && JSL_RULE(S31_CANCEL))
		jsl_store__end_task(s, t, JSL_STATUS_CANCELLED);
	else if (t->end_index != 0)
		jsl_store__task_wait_again(t);
}

void jsl_store__job_changed(struct jsl_store *s, struct jsl_store_task *t)
{
	jsl_list_foreach_safe (it, &t->runs)
		if (is_obsolete(s, t, jsl_store__run_of(it)->last.job))
			release_run(s, jsl_store__run_of(it));
	if (t->retried != t->job->n_failures)
		after_retry(s, t);
	jsl_store__wake(s, &t->waiters);
	if (!jsl_state_job_ended(t->job)) {
		jsl_store__task_update(s, t);
		return;
	}
	s->stats.ended++;
	jsl_store__report_end(s, t->job, t->gateway);
	jsl_store__wake(s, &s->session.rpcs.for_ends);
	jsl_store__task_free(s, t);
}

void jsl_store__runs_deinit(struct jsl_store *s)
{
	jsl_order_deinit(&s->session.tasks.timers);
	jsl_list_foreach_safe (it, &s->session.tasks.all)
		jsl_store__drop_task(s, jsl_store__task_of(it), false);
	jsl_list_foreach_safe (it, &s->session.runs.orphans)
		free_run(s, jsl_store__run_of(it));
	jsl_map_deinit(&s->session.tasks.by_id);
	jsl_map_deinit(&s->session.runs.by_id);
}

/* ---- ends ---- */

/* Only for a job. Returns false without memory. */
static bool plan_of(struct jsl_store *s, struct jsl_store_task *t,
		    struct jsl_plan *ret_plan)
{
	if (t->request == NULL)
		t->request = jsl_store_unpack(&store__request__descriptor,
					      jsl_store_bytes(t->stored->request));
	if (jsl_store__need(s, t->request) == NULL)
		return false;
	jsl_plan_init_in(ret_plan, &s->state, t->request, t->stored->function);
	jsl_grant_job(ret_plan, t->request, t->job, t->stored->function);
	jsl_plan_collect(ret_plan, t->job);
	ret_plan->owner = t->account->owner;
	ret_plan->share = t->account->share;
	ret_plan->scheduled_ms = t->job->scheduled;
	return true;
}

/* Updates @t after the end of a run. The runs from @end_index on will not start. */
static void after_end(struct jsl_store *s, struct jsl_store_task *t, uint32_t end_index)
{
	if (end_index < t->end_index)
		t->end_index = end_index;
	t->cancel_at = 0;
	jsl_store__task_stop_waiting(t);
	jsl_store__task_update(s, t);
}

static void end_call(struct jsl_store *s, struct jsl_store_task *t,
		     struct jsl_result result)
{
	t->job->status = t->job->runs[0]->status = result.status;
	t->job->ended = s->time.wall_ms;
	t->result = jsl_store__need(
		s, jsl_results_fit(result, JSL_RESULT_BYTES_MAX - TEXTS_MAX));
	after_end(s, t, 0);
	jsl_store__wake(s, &t->waiters);
}

void jsl_store__end_task(struct jsl_store *s, struct jsl_store_task *t, uint32_t status)
{
	Store__Command c = STORE__COMMAND__INIT;

	if (t->end_index == 0)
		return;
	if (jsl_store__is_call(t)) {
		end_call(s, t, jsl_results_from_status(status));
		return;
	}
	c.kind = STORE__COMMAND__KIND__END;
	c.ids = &t->job->id;
	c.n_ids = 1;
	JSL_STORE_SET(&c, rest, status);
	jsl_store__append(s, &c, NULL);
	after_end(s, t, 0);
}

/* The bytes of the capacity for the listings that the END of @run adds. */
static uint64_t listings_cost(const struct jsl_store_run *run)
{
	return run->outputs != NULL ? run->outputs->added.files * JSL_STATE_LISTING_COST
				    : 0;
}

/* Completes the command @c about @run, and appends it. Only an END has a @result. */
static void append_run(struct jsl_store *s, const struct jsl_store_run *run,
		       Store__Command c, uint32_t status, const struct jsl_blob *result)
{
	const Store__Job *job = run->task->job;
	/* S22: only the result of a case can stay in an unfinished job. A student's key
	 * is not charged for it, because a refusal would tell its size (S32). */
	struct jsl_store_context context = {
		.owner = job->owner, .only_files = !job->with_cases || job->has_teacher};
	Store__Start start = start_of(run);
	Store__Run pb = STORE__RUN__INIT;

	pb.index = run->index;
	pb.status = status;
	pb.start = &start;
	JSL_STORE_SET(&pb, result, jsl_store_bytes(result));
	c.ids = &run->task->job->id;
	c.n_ids = 1;
	c.run = &pb;
	if (job->n_failures > 0)
		JSL_STORE_SET(&c, retried, (uint32_t)job->n_failures);
	if (pb.result.len > JSL_STATE_RESULT_MIN) /* the job has reserved that much */
		context.reserved = pb.result.len - JSL_STATE_RESULT_MIN;
	if (result != NULL && run->outputs != NULL) {
		context.files = run->outputs->added;
		context.reserved += listings_cost(run);
		s->outbox.last_file_ticket = s->outbox.last_ticket + 1;
	}
	jsl_store__append(s, &c, &context);
}

/* Cuts @result to the output that its job may still keep, and to the free capacity.
 * Outputs that are @as_expected may use half of the job's limit. The other half is for
 * outputs that the user will want to read. */
static struct jsl_blob *fit(struct jsl_store *s, const struct jsl_store_run *run,
			    struct jsl_result result, bool as_expected, Store__Command *c)
{
	struct jsl_store_task *t = run->task;
	uint64_t kb = jsl_max(t->job->limits->output_kb,
			      jsl_state_run_limits(t->job, run->index)->output_kb);
	bool is_case =
		t->job->with_cases && !jsl_results_is_compile_failure(result.status);
	uint64_t limit = OUTPUT_MAX, space = JSL_STATE_RESULT_MIN;
	struct jsl_blob *blob;

	if (is_case && kb != 0)
		limit = jsl_min(limit, kb << 10);
	if (is_case)
		result.n_turns = 0; /* a case has no events that could show them */
	if (as_expected)
		limit /= 2;
	limit = jsl_assignment_output_room(t->job, run->index, limit, t->output_bytes);
	JSL_STORE_SET(c, output_bytes, jsl_results_cut(&result, limit));
	t->output_bytes += c->output_bytes;
	blob = jsl_results_fit(result, c->output_bytes + jsl_store__outputs_len(&result) +
					       (is_case ? CASE_TEXTS_MAX : TEXTS_MAX));
	if (jsl_blob_len(blob) > space)
		space += jsl_store__evict_for_result(
				 s, listings_cost(run) + jsl_blob_len(blob) - space) -
			 listings_cost(run);
	if (jsl_blob_len(blob) <= space)
		return blob;
	jsl_blob_unref(blob);
	return jsl_results_fit(result, space);
}

/* True if the worker should have judged the output of @r, and has not. */
static bool lacks_verdict(const struct jsl_plan *plan, const Store__Case *c,
			  const struct jsl_result *r)
{
	if (jsl_plan_has_checker(&plan->request))
		return r->verdict == JSL_VERDICT_NONE;
	return c->has_expected_file && r->compared == 0;
}

/* S10, S35. Returns true if the case @index expects an output and @r has it. If a
 * comparison finds another one, *@ret_line is the first line that differs, and
 * r->difference may be in @room. */
static bool is_as_expected(const struct jsl_plan *plan, uint32_t index,
			   struct jsl_result *r, struct jsl_comparison *room,
			   uint64_t *ret_line)
{
	const Store__Case *c = jsl_plan_case(plan, index);
	struct jsl_compare_rules rules = {(enum jsl_compare)plan->request.compare,
					  plan->request.tolerance,
					  plan->request.ignore_case};

	if (r->status != JSL_STATUS_OK || r->run_threw || c == NULL)
		return false;
	if (lacks_verdict(plan, c, r)) {
		*r = jsl_results_from_status(JSL_STATUS_INTERNAL);
		return false;
	}
	if (jsl_plan_has_checker(&plan->request))
		return r->verdict == JSL_VERDICT_ACCEPTED;
	if (c->has_expected_file) {
		*ret_line = r->wrong_line;
	} else if (c->has_expected) {
		r->difference = jsl_compare(
			room, rules, r->has_returned ? r->returned : r->output,
			(struct jsl_bytes){c->expected.data, c->expected.len});
		*ret_line = r->difference != NULL ? r->difference->actual.line : 0;
	} else {
		return false;
	}
	return *ret_line == 0;
}

/* A difference quotes the expected output (S25), and is new in format 2 (S17). */
static bool may_keep_difference(struct jsl_store *s, const Store__Job *job)
{
	return !job->answer_only && jsl_store__raise_format(s, JSL_STORE_FORMAT_0_3);
}

/* Each further case of a quarantined program might take down workers, too. */
static bool skips_later_cases(const struct jsl_plan *plan, uint32_t status)
{
	return jsl_results_is_compile_failure(status) ||
	       status == JSL_STATUS_QUARANTINED ||
	       (plan->request.stop && status != JSL_STATUS_OK);
}

static void append_retry(struct jsl_store *s, const struct jsl_store_run *run,
			 uint32_t status, const struct jsl_result *result)
{
	Store__Command c = STORE__COMMAND__INIT;
	struct jsl_failure draft;

	c.kind = STORE__COMMAND__KIND__RETRY;
	c.failure = jsl_failure_init(&draft, status, result);
	JSL_STORE_SET(&c, pause_ms, jsl_retries_pause_ms(run->task->job));
	append_run(s, run, c, status, NULL);
}

static void append_end(struct jsl_store *s, const struct jsl_store_run *run,
		       const struct jsl_plan *plan, struct jsl_result result)
{
	jsl_autounref struct jsl_blob *kept = NULL;
	Store__Command c = STORE__COMMAND__INIT;
	struct jsl_store_task *t = run->task;
	struct jsl_comparison room;
	uint64_t wrong_line = 0;
	bool as_expected = is_as_expected(plan, run->index, &result, &room, &wrong_line);
	uint32_t status = result.status;
	char message[80], judged[JSL_RESULTS_MESSAGE_MAX];

	if (wrong_line == 0 || !may_keep_difference(s, t->job))
		result.difference = NULL;
	if (wrong_line != 0) {
		snprintf(message, sizeof(message),
			 "Line %" PRIu64 " of the output is not as expected", wrong_line);
		result.message = message;
		status = JSL_STORE_WRONG_ANSWER;
	}
	if (jsl_results_tried_nothing(t->job, &result))
		result.message = JSL_RESULTS_NO_SAMPLES;
	status = jsl_results_judge(status, &result, judged);
	if (jsl_retries_wanted(t->job, status, &result)) {
		append_retry(s, run, status, &result);
		return;
	}
	c.kind = STORE__COMMAND__KIND__END;
	if (skips_later_cases(plan, status))
		JSL_STORE_SET(&c, rest, JSL_STORE_SKIPPED);
	kept = jsl_store__need(s, fit(s, run, result, as_expected, &c));
	append_run(s, run, c, status, kept);
	t->compiled = true;
	after_end(s, t, c.has_rest || t->job->n_runs == 1 ? run->index : t->end_index);
}

void jsl_store__end_run(struct jsl_store *s, struct jsl_store_run *run,
			struct jsl_result result)
{
	struct jsl_store_task *t = run->task;
	const struct jsl_result whole = result;
	struct jsl_plan plan;

	free_slot(s, run);
	if (run->index >= t->end_index)
		return; /* an earlier END covers this run */
	if (t->job->answer_only && JSL_RULE(S25_RESULT))
		result = jsl_results_answer_only(&result);
	if (jsl_store__is_call(t)) {
		end_call(s, t, result);
	} else if (plan_of(s, t, &plan)) {
		jsl_store__log_run(s, run, &whole);
		append_end(s, run, &plan, result);
	}
}

/* ---- starts ---- */

/* S39: the job had the profile when it was admitted. */
static void end_without_profile(struct jsl_store *s, struct jsl_store_run *run)
{
	struct jsl_result result = jsl_results_from_status(JSL_STATUS_CANCELLED);

	result.message = "The function needs the application profile, but its owner has "
			 "changed or has lost hosting";
	jsl_store__end_run(s, run, result);
}

/* If a worker @may_have the run already, the queue waits for the inventories (Q2). */
static void submit(struct jsl_store *s, struct jsl_store_run *run, bool may_have)
{
	struct jsl_store_task *t = run->task;
	const Store__Limits *limits = jsl_state_run_limits(t->job, run->index);
	jsl_autounref struct jsl_blob *payload = jsl_blob_ref(t->payload);
	struct jsl_queue_message m = run->last;
	struct jsl_plan plan;

	if (payload == NULL && plan_of(s, t, &plan)) {
		const Store__Case *c = jsl_plan_case(&plan, run->index);
		enum jsl_plan_mode mode = jsl_plan_job_mode(&plan);

		if (jsl_grant_missing(&plan, t->stored->function) != NULL) {
			end_without_profile(s, run);
			return;
		}
		(void)jsl_plan_payload(&plan, c, limits, mode, &payload);
		t->extra_ms = jsl_plan_extra_ms(&plan, c);
		t->needs = jsl_plan_needs(&plan, limits, mode);
	}
	if (payload == NULL) {
		jsl_store__end_run(s, run, jsl_results_from_status(JSL_STATUS_INTERNAL));
		return;
	}
	m.kind = JSL_QUEUE_SUBMIT;
	m.payload = payload;
	m.tag = t->needs;
	if (!jsl_store__is_call(t) &&
	    (s->state.format >= JSL_STORE_FORMAT_0_3 || !JSL_RULE(S17_DEATHS)))
		m.deaths |= JSL_SERVICE_DEATHS_APART;
	m.first_epoch = may_have && JSL_RULE(S7_RUNS) ? s->outbox.epoch : 0;
	m.limit_ms = t->extra_ms + limits->compile_wall_ms + limits->wall_ms;
	m.limit_ms += t->job->collects ? JSL_OUTPUT_STORE_MS : 0;
	s->opts.io->queue(s->opts.arg, s->session.number, &m);
}

/* Takes @result. Only a job that collects may have outputs, since it must hold them. */
static void end_or_wait(struct jsl_store *s, struct jsl_store_run *run,
			struct jsl_result *result)
{
	const Store__Job *job = run->task->job;

	if (job->collects && result->n_outputs > 0) {
		free_slot(s, run);
		run->task->compiled = true;
		jsl_store__task_update(s, run->task);
		run->outputs = jsl_store__outputs_new(s, run, job, result);
		return;
	}
	result->n_outputs = 0;
	jsl_store__end_run(s, run, *result);
	jsl_result_free(result);
}

static void end_confirmed(struct jsl_store *s)
{
	struct jsl_store_outputs *o;

	while (s->error == 0 && (o = jsl_store__outputs_next(s)) != NULL) {
		jsl_store__end_run(s, o->run, *o->result);
		jsl_store__outputs_free(jsl_steal(&o->run->outputs));
	}
}

static void take_result(struct jsl_store *s, struct jsl_store_run *run)
{
	struct jsl_blob *payload = run->last.payload;
	struct jsl_result *result = NULL;

	if (payload != NULL && jsl_result_decode(&result, jsl_blob_data(payload),
						 jsl_blob_len(payload)) == -ENOMEM)
		(void)jsl_store__ok(s, -ENOMEM);
	if (result != NULL)
		end_or_wait(s, run, result);
	else if (run->last.outcome == JSL_QUEUE_QUARANTINED)
		jsl_store__end_run(s, run,
				   jsl_results_from_status(JSL_STATUS_QUARANTINED));
	else
		jsl_store__end_run(s, run, jsl_results_from_status(JSL_STATUS_INTERNAL));
	if (jsl_store__is_call(run->task))
		return; /* the gateway may lose the reply and repeat the call */
	jsl_blob_unref(payload);
	run->last.payload = NULL;
	if (!JSL_RULE(S7_DELIVERED))
		send(s, JSL_QUEUE_DELIVERED, run->last.job);
}

/* Acts on run->last. A call has no commands, so its start is noted here. */
static void take_report(struct jsl_store *s, struct jsl_store_run *run)
{
	Store__Command started = STORE__COMMAND__INIT;
	Store__Job *job = run->task->job;

	if (jsl_store__is_call(run->task) && !jsl_store__start_is_applied(run)) {
		*job->runs[0]->start = start_of(run);
		job->runs[0]->queued_ms = jsl_store__now(s) - job->ready_at;
		job->started = jsl_max(s->time.wall_ms, job->started + 1); /* S11 */
	}
	started.kind = STORE__COMMAND__KIND__STARTED;
	if (run->last.kind != JSL_QUEUE_STARTED)
		take_result(s, run);
	else if (!jsl_store__start_is_applied(run))
		append_run(s, run, started, JSL_STORE_RUNNING, NULL);
}

void jsl_store__from_queue(struct jsl_store *s, const struct jsl_queue_message *m)
{
	struct jsl_store_task *t = jsl_store__task(s, m->job.bytes);
	struct jsl_store_run *run = jsl_store__run(s, m->job);
	bool adopted = run == NULL;

	if (m->kind == JSL_QUEUE_PROGRESS)
		return;
	if (is_obsolete(s, t, m->job) || (adopted && !JSL_RULE(S6_ADOPTED))) {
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
	take_report(s, run);
	if (adopted && !run->ended)
		submit(s, run, true);
}

/* Submits a run that has a STARTED in the state. */
static void resume_run(struct jsl_store *s, struct jsl_store_task *t, uint32_t index)
{
	const Store__Start *start = t->job->runs[index]->start;
	struct jsl_store_run *run = add_run(s, t, jsl_store__run_id(t, index));

	if (run == NULL)
		return;
	run->last.node = (struct jsl_queue_node){start->worker, start->boot};
	run->last.epoch = start->epoch;
	run->last.attempt = start->attempt;
	run->last.deaths = JSL_RULE(S7_DEATHS) ? start->deaths : 0;
	submit(s, run, true);
}

void jsl_store__schedule(struct jsl_store *s, struct jsl_store_task *t)
{
	struct jsl_store_run *orphan = jsl_store__run(s, jsl_store__run_id(t, 0));

	if (orphan != NULL) {
		set_task(s, orphan, t);
		if (orphan->last.kind != 0)
			take_report(s, orphan);
		if (!orphan->ended)
			submit(s, orphan, true);
	}
	for (uint32_t i = 0; t->job->status == JSL_STORE_RUNNING && i < t->end_index; i++)
		if (t->job->runs[i]->status == JSL_STORE_RUNNING)
			resume_run(s, t, i);
	jsl_store__task_update(s, t);
}

/* Starts runs while the queue offers slots. A claim is renewed only if it has changed, or
 * if the queue has offered a slot since. */
static void fill_slots(struct jsl_store *s)
{
	struct jsl_store_runs *runs = &s->session.runs;

	while (s->error == 0) {
		uint32_t shares;
		const struct jsl_store_account *a = jsl_store__next_account(s, &shares);
		struct jsl_store_task *t;
		struct jsl_store_run *run;

		if (a == NULL || s->outbox.bytes > JSL_STORE_BACKLOG_MAX)
			shares = 0;
		if (shares == runs->claimed_shares && !runs->slot_offered)
			return;
		runs->claimed_shares = shares;
		runs->slot_offered =
			s->opts.io->claim(s->opts.arg, s->session.number, shares);
		if (!runs->slot_offered || a == NULL)
			return;
		t = jsl_order_at(&a->ready, 0);
		run = add_run(s, t, jsl_store__run_id(t, t->next_index));
		if (run != NULL)
			submit(s, run, false);
	}
}

/* ---- time ---- */

static uint64_t orphan_due(const struct jsl_store *s, const struct jsl_list *orphan)
{
	if (orphan == NULL)
		return UINT64_MAX;
	return jsl_store__run_of(orphan)->orphaned_at +
	       (JSL_RULE(S19_ORPHAN) ? jsl_store__timeout(s, ORPHAN_MS) : ORPHAN_MS);
}

uint64_t jsl_store__runs_due(const struct jsl_store *s)
{
	return jsl_min(jsl_min(jsl_order_key(&s->session.tasks.timers, 0),
			       jsl_store__outputs_due(s)),
		       orphan_due(s, jsl_list_first(&s->session.runs.orphans)));
}

void jsl_store__runs_advance(struct jsl_store *s)
{
	const struct jsl_order *timers = &s->session.tasks.timers;
	uint64_t now = jsl_store__now(s);

	jsl_list_foreach_safe (it, &s->session.runs.orphans) {
		if (orphan_due(s, it) > now)
			break;
		release_run(s, jsl_store__run_of(it));
	}
	end_confirmed(s);
	fill_slots(s); /* first, so that a job never expires beside a free slot */
	while (s->error == 0 && jsl_order_key(timers, 0) <= now) {
		struct jsl_store_task *t = jsl_order_at(timers, 0);

		if (t->cancel_at != 0)
			jsl_store__end_task(s, t, JSL_STATUS_CANCELLED);
		else if (t->timer_at > t->job->ready_at)
			jsl_store__end_task(s, t, JSL_STATUS_EXPIRED);
		else
			jsl_store__task_update(s, t); /* its delay or pause is over */
		fill_slots(s);
	}
}

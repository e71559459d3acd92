/* SPDX-License-Identifier: BSD-2-Clause */
/* The output of runs that have not ended; see live_output.h. */

#include <string.h>

#include "app/store/leader/job_views.h"
#include "app/store/leader/live_output.h"
#include "app/store/leader/redaction.h"
#include "app/store/leader/store_int.h"
#include "app/store/model/results.h"

/* Bytes of output that one Read asks for. */
#define WATCH_MAX  (64u << 10)
#define CANCEL_MAX (6u << 20)

#define CANCEL_MS 1000

/* Returns false if no connected worker executes @run. @run and @from may be NULL. */
static bool send_read(struct jsl_store *s, struct jsl_store_run *run, uint64_t number,
		      const Store__Cursor *from, uint64_t max)
{
	Store__Message m = STORE__MESSAGE__INIT;
	Store__Read read = STORE__READ__INIT;

	if (run == NULL || run->ended ||
	    jsl_order_get(&s->session.nodes.by_id, run->last.node.id) == NULL)
		return false;
	read.run = (ProtobufCBinaryData){sizeof(run->last.job), run->last.job.bytes};
	read.number = number;
	read.output = from != NULL ? from->output : 0;
	read.error_output = from != NULL ? from->error_output : 0;
	read.max = max;
	m.read = &read;
	jsl_store__send(s, run->last.node.id, &m);
	return true;
}

/* The run of a job with live output, if the queue has it. Cases have none. Neither has a
 * private function for another client, because its stdout may be a log (S25). */
static struct jsl_store_run *only_run(const struct jsl_store *s,
				      const struct jsl_store_task *t)
{
	if (t->job->with_cases || (t->job->answer_only && JSL_RULE(S25_LIVE)))
		return NULL;
	return jsl_store__run(s, jsl_store__run_id(t, 0));
}

static void reply_to_watch(struct jsl_store *s, struct jsl_store_waiter *w,
			   const struct jsl_store_task *t, Store__Output *news)
{
	if (jsl_store__is_call(t))
		jsl_store__reply_call(s, w, t->job, NULL, news);
	else
		jsl_store__reply_job(s, w, t->stored, w->rpc->cursor, news);
}

static uint32_t count_ended_cases(const struct jsl_store_task *t, bool is_redacted)
{
	if (!t->job->with_cases)
		return 0;
	return is_redacted ? jsl_redaction_count_ended(t->job) : t->stored->n_ended;
}

void jsl_store__watch(struct jsl_store *s, struct jsl_store_waiter *w,
		      struct jsl_store_task *t)
{
	const Store__Cursor *at = w->rpc->cursor;
	bool is_redacted = jsl_redaction_applies(t->job, w->owner);
	bool has_failed = at->has_retried && t->job->n_failures != at->retried &&
			  JSL_RULE(S31_NEWS);
	bool state_has_news = t->job->started != at->started || has_failed ||
			      count_ended_cases(t, is_redacted) > at->cases;
	bool reads = !state_has_news && (!is_redacted || !JSL_RULE(S32_LIVE)) &&
		     send_read(s, only_run(s, t), w->read_number, at, WATCH_MAX);

	if (reads || (!state_has_news && w->rpc->wait))
		jsl_store__await_news(s, w, &t->waiters);
	else
		reply_to_watch(s, w, t, NULL);
}

void jsl_store__cancel(struct jsl_store *s, struct jsl_store_task *t)
{
	if (t->end_index == 0 || t->cancel_at != 0)
		return;
	if (!send_read(s, only_run(s, t), JSL_STORE_READ_CANCEL, NULL, CANCEL_MAX)) {
		jsl_store__end_task(s, t, JSL_STATUS_CANCELLED);
		return;
	}
	t->cancel_at = jsl_store__now(s) + jsl_store__timeout(s, CANCEL_MS);
	jsl_store__task_update(s, t);
}

void jsl_store__read_again(struct jsl_store *s, struct jsl_queue_id id)
{
	struct jsl_store_run *run = jsl_store__run(s, id);
	struct jsl_store_task *t = run != NULL ? run->task : NULL;

	if (t == NULL)
		return;
	if (!t->job->with_cases)
		jsl_store__wake(s, &t->waiters);
	else if (!t->compiled)
		(void)send_read(s, run, JSL_STORE_READ_COMPILED, NULL, 0);
}

static void end_cancelled(struct jsl_store *s, struct jsl_store_run *run,
			  const Store__Output *o)
{
	struct jsl_result result = jsl_results_from_status(JSL_STATUS_CANCELLED);

	result.output = (struct jsl_bytes){o->output.data, o->output.len};
	result.error_output =
		(struct jsl_bytes){o->error_output.data, o->error_output.len};
	result.turns = o->turns;
	result.n_turns = o->n_turns;
	jsl_store__end_run(s, run, result);
}

/* Replies to the WATCH that has asked for @o. @current: see is_current(). */
static void pass_on(struct jsl_store *s, const struct jsl_store_run *run,
		    Store__Output *o, bool current)
{
	bool visible = current && (jsl_store__start_is_applied(run) || !JSL_RULE(S11));
	bool has_news = visible && o->output.len + o->error_output.len > 0;
	struct jsl_store_task *t = run->task;

	jsl_list_foreach (it, &t->waiters) {
		struct jsl_store_waiter *w =
			jsl_container_of(it, struct jsl_store_waiter, place);

		if (w->read_number != o->number || w->rpc->cursor == NULL)
			continue;
		if (has_news || !w->rpc->wait)
			reply_to_watch(s, w, t, has_news ? o : NULL);
		return;
	}
}

/* True if @o is of the execution that the queue has last reported, and that goes on. */
static bool is_current(const struct jsl_store_run *run, struct jsl_queue_node from,
		       const Store__Output *o)
{
	return !run->ended && from.id == run->last.node.id &&
	       from.boot == run->last.node.boot && o->epoch == run->last.epoch &&
	       o->attempt == run->last.attempt;
}

void jsl_store__take_output(struct jsl_store *s, struct jsl_queue_node from,
			    Store__Output *o)
{
	struct jsl_store_run *run;
	struct jsl_queue_id id;

	if (o->run.len != sizeof(id))
		return;
	memcpy(id.bytes, o->run.data, sizeof(id));
	run = jsl_store__run(s, id);
	if (run == NULL || run->task == NULL)
		return;
	switch (o->number) {
	case JSL_STORE_READ_NOTIFY: jsl_store__read_again(s, id); break;
	case JSL_STORE_READ_COMPILED:
		run->task->compiled |= o->compiled;
		jsl_store__task_update(s, run->task);
		break;
	case JSL_STORE_READ_CANCEL:
		if (is_current(run, from, o) && run->task->cancel_at != 0)
			end_cancelled(s, run, o);
		break;
	default: pass_on(s, run, o, is_current(run, from, o)); break;
	}
}

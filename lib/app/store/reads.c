/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Output of runs that have not ended (S11). The worker has it, and the leader keeps none:
 * it sends a Read for each reader and passes the answer on. After a Read the worker tells
 * once that there is news, and the readers ask again.
 *
 * The leader also reads for itself: all output of a job that is cancelled (S2), and
 * whether the first case of a job has compiled (S10).
 */

#include <string.h>

#include "app/store/results.h"
#include "app/store/store_int.h"
#include "base/util.h"

/* The numbers of Reads. */
enum { NEWS, FOR_CASES, FOR_CANCEL, FOR_WAITERS };

#define PIECE_MAX  (64u << 10)
#define CANCEL_MAX (6u << 20)
#define CANCEL_MS  1000

/* ---- at the worker ---- */

static ProtobufCBinaryData piece(ProtobufCBinaryData all, uint64_t from, uint64_t max)
{
	if (from >= all.len)
		return (ProtobufCBinaryData){0};
	return (ProtobufCBinaryData){jsl_min(all.len - from, max), all.data + from};
}

void jsl_store__serve_read(struct jsl_store *s, const Store__Read *read)
{
	Store__Message m = STORE__MESSAGE__INIT;
	Store__Output o = STORE__OUTPUT__INIT;
	struct jsl_queue_id id;

	if (read->run.len != sizeof(id))
		return;
	memcpy(id.bytes, read->run.data, sizeof(id));
	s->opts.io->output(s->opts.arg, id, &o);
	o.run = read->run;
	o.number = read->number;
	o.output = piece(o.output, read->output, read->max);
	o.error_output = piece(o.error_output, read->error_output, read->max);
	m.output = &o;
	jsl_store__tell_leader(s, &m);
}

void jsl_store_output_changed(struct jsl_store *s, struct jsl_queue_id run)
{
	Store__Message m = STORE__MESSAGE__INIT;
	Store__Output o = STORE__OUTPUT__INIT;

	o.run = (ProtobufCBinaryData){sizeof(run), run.bytes};
	o.number = NEWS;
	m.output = &o;
	jsl_store__tell_leader(s, &m);
}

/* ---- at the leader ---- */

/* Returns false if no worker can answer. @run and @from may be NULL. */
static bool ask_worker(struct jsl_store *s, struct jsl_store_run *run, uint64_t number,
		       const Store__Cursor *from, uint64_t max)
{
	Store__Message m = STORE__MESSAGE__INIT;
	Store__Read read = STORE__READ__INIT;

	if (run == NULL || run->ended ||
	    jsl_order_get(&s->session.nodes, run->last.node.id) == NULL)
		return false;
	read.run = (ProtobufCBinaryData){sizeof(run->last.job), run->last.job.bytes};
	read.number = number;
	read.output = from != NULL ? from->output : 0;
	read.error_output = from != NULL ? from->error_output : 0;
	read.max = max;
	m.read = &read;
	jsl_store__tell(s, run->last.node.id, &m);
	return true;
}

/* The run of a job without cases, if the queue has it. */
static struct jsl_store_run *only_run(const struct jsl_store *s,
				      const struct jsl_store_task *t)
{
	return t->record->with_cases ? NULL : jsl_store__run(s, jsl_store__run_id(t, 0));
}

void jsl_store__watch(struct jsl_store *s, struct jsl_store_waiter *w,
		      struct jsl_store_task *t)
{
	const Store__Cursor *at = w->question->cursor;

	if (t->record->started == at->started && t->job->n_ended <= at->cases &&
	    (ask_worker(s, only_run(s, t), FOR_WAITERS + w->serial, at, PIECE_MAX) ||
	     w->question->wait))
		jsl_store__park(w, &t->waiters);
	else
		jsl_store__answer_news(s, w, t->job, NULL);
}

void jsl_store__cancel(struct jsl_store *s, struct jsl_store_task *t)
{
	if (t->end == 0 || t->cancel_at != 0)
		return;
	if (!ask_worker(s, only_run(s, t), FOR_CANCEL, NULL, CANCEL_MAX)) {
		jsl_store__end_task(s, t, JSL_STATUS_CANCELLED);
		return;
	}
	t->cancel_at = jsl_store__now(s) + jsl_store__timeout(s, CANCEL_MS);
	jsl_store__task_update(s, t);
}

void jsl_store__look_again(struct jsl_store *s, struct jsl_queue_id id)
{
	struct jsl_store_run *run = jsl_store__run(s, id);
	struct jsl_store_task *t = run != NULL ? run->task : NULL;

	if (t == NULL)
		return;
	if (!t->record->with_cases)
		jsl_store__wake(s, &t->waiters);
	else if (!t->compiled)
		(void)ask_worker(s, run, FOR_CASES, NULL, 0);
}

static void end_cancelled(struct jsl_store *s, struct jsl_store_run *run,
			  const Store__Output *o)
{
	struct jsl_result result = jsl_results_verdict(JSL_STATUS_CANCELLED);

	result.output = (struct jsl_bytes){o->output.data, o->output.len};
	result.error_output =
		(struct jsl_bytes){o->error_output.data, o->error_output.len};
	jsl_store__end_run(s, run, result);
}

/* @current: the output is that of the execution which the state has. */
static void pass_on(struct jsl_store *s, struct jsl_store_task *t, Store__Output *o,
		    bool current)
{
	bool has_news = current && o->output.len + o->error_output.len > 0;

	jsl_list_foreach (it, &t->waiters) {
		struct jsl_store_waiter *w =
			jsl_container_of(it, struct jsl_store_waiter, place);

		if (FOR_WAITERS + w->serial != o->number ||
		    w->question->kind != STORE__RPC_REQUEST__KIND__WATCH)
			continue;
		if (has_news || !w->question->wait)
			jsl_store__answer_news(s, w, t->job, has_news ? o : NULL);
		return;
	}
}

void jsl_store__take_output(struct jsl_store *s, struct jsl_queue_node from,
			    Store__Output *o)
{
	struct jsl_store_run *run;
	struct jsl_queue_id id;
	bool runs;

	if (o->run.len != sizeof(id))
		return;
	memcpy(id.bytes, o->run.data, sizeof(id));
	run = jsl_store__run(s, id);
	if (run == NULL || run->task == NULL)
		return;
	runs = !run->ended && from.id == run->last.node.id &&
	       from.boot == run->last.node.boot && o->epoch == run->last.epoch &&
	       o->attempt == run->last.attempt;
	if (o->number == NEWS) {
		jsl_store__look_again(s, id);
	} else if (o->number == FOR_CASES) {
		run->task->compiled |= o->compiled;
		jsl_store__task_update(s, run->task);
	} else if (o->number >= FOR_WAITERS) {
		pass_on(s, run->task, o, runs && jsl_store__run_is_recorded(run));
	} else if (runs && run->task->cancel_at != 0) {
		end_cancelled(s, run, o);
	}
}

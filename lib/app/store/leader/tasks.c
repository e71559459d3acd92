/* SPDX-License-Identifier: BSD-2-Clause */
/* Unfinished jobs and calls; see tasks.h. */

#include <assert.h>

#include "app/store/leader/named_files.h"
#include "app/store/leader/store_int.h"
#include "app/store/state/assignment.h"

#define PRIORITY_SHIFT 56 /* above the number of any job */

static_assert(JSL_FIELD_CASES_MAX <= 1 << JSL_STORE_ID_CASE_BITS &&
		      JSL_FIELD_RETRIES_MAX < 1 << (16 - JSL_STORE_ID_CASE_BITS),
	      "the id of a run has its case and its retry");

struct jsl_store_task *jsl_store__task(const struct jsl_store *s, const uint8_t *id)
{
	struct jsl_queue_id job = jsl_store_job_id(id);
	struct jsl_map_node *n =
		jsl_map_get(&s->session.tasks.by_id, jsl_key_bytes(job.bytes));

	return n != NULL ? jsl_container_of(n, struct jsl_store_task, by_id) : NULL;
}

struct jsl_store_run *jsl_store__run(const struct jsl_store *s, struct jsl_queue_id id)
{
	struct jsl_map_node *n =
		jsl_map_get(&s->session.runs.by_id, jsl_key_bytes(id.bytes));

	return n != NULL ? jsl_container_of(n, struct jsl_store_run, by_id) : NULL;
}

/* Sorts the highest priority first, and then by number. */
static uint64_t ready_key(const struct jsl_store_task *t)
{
	uint64_t rank = JSL_FIELD_PRIORITY_MAX - t->job->priority;

	return rank << PRIORITY_SHIFT | t->job->number;
}

uint64_t jsl_store__task_ahead(const struct jsl_store_task *t)
{
	return jsl_order_rank(&t->account->ready, ready_key(t));
}

static void set_ready(struct jsl_store *s, struct jsl_store_task *t, bool ready)
{
	struct jsl_store_account *a = t->account;

	if (ready == t->ready)
		return;
	t->ready = ready;
	jsl_store__account_charge(s, a, 0);
	if (ready)
		(void)jsl_store__ok(s, jsl_order_add(&a->ready, ready_key(t), t));
	else
		jsl_order_remove(&a->ready, ready_key(t), t);
	jsl_store__account_charge(s, a, 0);
}

static void set_delayed(struct jsl_store *s, struct jsl_store_task *t, bool delayed)
{
	uint64_t at = t->job->ready_at;

	if (delayed == (t->delayed_until != 0))
		return;
	t->delayed_until = delayed ? s->time.wall_ms + (at - jsl_store__now(s)) : 0;
	if (delayed)
		(void)jsl_store__ok(s, jsl_order_add(&t->account->delayed, at, t));
	else
		jsl_order_remove(&t->account->delayed, at, t);
}

static void set_timer(struct jsl_store *s, struct jsl_store_task *t, uint64_t at)
{
	if (at == t->timer_at)
		return;
	jsl_order_remove(&s->session.tasks.timers, t->timer_at, t);
	t->timer_at = at;
	if (at != 0)
		(void)jsl_store__ok(s, jsl_order_add(&s->session.tasks.timers, at, t));
}

static bool has_started(const struct jsl_store *s, const struct jsl_store_task *t,
			uint32_t index)
{
	return jsl_state_run_ended(t->job->runs[index]) ||
	       jsl_store__run(s, jsl_store__run_id(t, index)) != NULL;
}

/* True if the run t->next_index need not wait for an earlier one. */
static bool may_start_next(const struct jsl_store_task *t)
{
	if (!jsl_list_empty(&t->in_trials) && JSL_RULE(S40_TRIALS))
		return jsl_list_first(&t->account->trials) == &t->in_trials;
	if (t->next_index == 0)
		return true;
	if (t->stored != NULL && jsl_assignment_runs_in_turn(t->stored))
		return jsl_state_run_ended(t->job->runs[t->next_index - 1]);
	return t->compiled;
}

void jsl_store__task_update(struct jsl_store *s, struct jsl_store_task *t)
{
	const Store__Job *job = t->job;
	bool delayed = t->waiting && jsl_store__now(s) < job->ready_at;
	bool may_be_running =
		t->inherited && !s->session.has_inventories && JSL_RULE(S7_JOBS);
	bool has_next;

	while (t->next_index < t->end_index && has_started(s, t, t->next_index))
		t->next_index++;
	if (jsl_state_run_ended(job->runs[0]))
		t->compiled = true;
	has_next = t->next_index < t->end_index && may_start_next(t);
	set_ready(s, t, has_next && !delayed && !may_be_running);
	set_delayed(s, t, delayed);
	if (delayed)
		set_timer(s, t, job->ready_at);
	else if (t->waiting && job->limits->queue_wait_ms != 0)
		set_timer(s, t, job->ready_at + job->limits->queue_wait_ms);
	else
		set_timer(s, t, t->cancel_at);
}

void jsl_store__task_stop_waiting(struct jsl_store_task *t)
{
	if (t->waiting)
		t->account->n_waiting--;
	t->waiting = false;
}

void jsl_store__task_wait_again(struct jsl_store_task *t)
{
	if (!t->waiting)
		t->account->n_waiting++;
	t->waiting = true;
	t->next_index = 0;
}

struct jsl_store_task *jsl_store__task_new(struct jsl_store *s,
					   struct jsl_state_job *stored, Store__Job *job,
					   bool inherited)
{
	const struct jsl_state_owner *owner = jsl_order_get(&s->state.owners, job->owner);
	struct jsl_store_account *a = jsl_store__account(s, owner->key);
	struct jsl_store_task *t = jsl_store__alloc(s, 1, sizeof(*t));
	struct jsl_store_tasks *tasks = &s->session.tasks;
	struct jsl_key id = jsl_key_bytes(job->id.data);

	if (a == NULL || t == NULL ||
	    !jsl_store__ok(s, jsl_map_put(&tasks->by_id, id, &t->by_id))) {
		if (stored == NULL)
			jsl_store_release(job);
		free(t);
		return NULL;
	}
	t->job = job;
	t->stored = stored;
	t->account = a;
	t->end_index = (uint32_t)job->n_runs;
	t->output_bytes = job->output_bytes;
	t->retried = job->n_failures;
	t->inherited = inherited;
	t->waiting = true;
	jsl_list_init(&t->runs);
	jsl_list_init(&t->waiters);
	jsl_list_init(&t->in_trials);
	jsl_list_push_back(&tasks->all, &t->list);
	jsl_store__account_add_task(a);
	if (JSL_RULE(S31_LEADER) ? job->status != JSL_STORE_WAITING : job->started != 0)
		jsl_store__task_stop_waiting(t);
	return t;
}

static void leave_trials(struct jsl_store *s, struct jsl_store_task *t)
{
	struct jsl_list *next;

	if (jsl_list_empty(&t->in_trials))
		return;
	jsl_list_remove(&t->in_trials);
	next = jsl_list_first(&t->account->trials);
	if (next != NULL)
		jsl_store__task_update(
			s, jsl_container_of(next, struct jsl_store_task, in_trials));
}

void jsl_store__task_free(struct jsl_store *s, struct jsl_store_task *t)
{
	assert(jsl_list_empty(&t->runs));
	jsl_store__wake(s, &t->waiters);
	jsl_store__task_stop_waiting(t);
	set_ready(s, t, false);
	set_delayed(s, t, false);
	set_timer(s, t, 0);
	leave_trials(s, t);
	t->account->call_bytes -= jsl_blob_len(t->payload);
	t->account->n_tasks--;
	jsl_store__account_collect(s, t->account);
	jsl_map_remove(&s->session.tasks.by_id, &t->by_id);
	jsl_list_remove(&t->list);
	s->session.tasks.call_bytes -= jsl_blob_len(t->payload);
	jsl_store__unpin_files(s, &t->pins);
	jsl_blob_unref(t->payload);
	jsl_blob_unref(t->result);
	jsl_store_release(t->request);
	if (jsl_store__is_call(t))
		jsl_store_release(t->job);
	free(t);
}

/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Unfinished jobs and calls. A task is in the order `ready` of its account while it has a
 * run that may start, and in the order `due` while it waits for a time.
 */

#include <assert.h>
#include <string.h>

#include "app/store/store_int.h"

struct jsl_store_task *jsl_store__task(const struct jsl_store *s, const uint8_t *id)
{
	struct jsl_key key = jsl_key_bytes(id);
	struct jsl_map_node *n;

	key.lo &= ~UINT64_C(0xffff);
	n = jsl_map_get(&s->session.tasks_by_id, key);
	return n != NULL ? jsl_container_of(n, struct jsl_store_task, by_id) : NULL;
}

/* S10 */
struct jsl_queue_id jsl_store__run_id(const struct jsl_store_task *t, uint32_t index)
{
	struct jsl_queue_id id;

	memcpy(id.bytes, t->record->id.data, sizeof(id.bytes));
	id.bytes[14] = (uint8_t)(index >> 8);
	id.bytes[15] = (uint8_t)index;
	return id;
}

struct jsl_store_run *jsl_store__run(const struct jsl_store *s, struct jsl_queue_id id)
{
	struct jsl_map_node *n = jsl_map_get(&s->session.runs, jsl_key_bytes(id.bytes));

	return n != NULL ? jsl_container_of(n, struct jsl_store_run, by_id) : NULL;
}

static uint64_t ready_key(const struct jsl_store_task *t)
{
	return (uint64_t)(JSL_STORE_PRIORITY_MAX - t->record->priority) << 56 |
	       t->record->number;
}

uint64_t jsl_store__task_ahead(const struct jsl_store_task *t)
{
	return jsl_order_rank(&t->account->ready, ready_key(t));
}

static void set_ready(struct jsl_store *s, struct jsl_store_task *t, bool ready)
{
	if (ready == t->ready)
		return;
	t->ready = ready;
	jsl_store__account_update(s, t->account, 0);
	if (ready)
		(void)jsl_store__ok(s,
				    jsl_order_add(&t->account->ready, ready_key(t), t));
	else
		jsl_order_remove(&t->account->ready, ready_key(t), t);
	jsl_store__account_update(s, t->account, 0);
}

static void set_due(struct jsl_store *s, struct jsl_store_task *t, uint64_t at)
{
	if (at == t->due_at)
		return;
	jsl_order_remove(&s->session.due, t->due_at, t);
	t->due_at = at;
	if (at != 0)
		(void)jsl_store__ok(s, jsl_order_add(&s->session.due, at, t));
}

static bool has_started(const struct jsl_store *s, const struct jsl_store_task *t,
			uint32_t index)
{
	return t->record->runs[index]->order != 0 ||
	       jsl_store__run(s, jsl_store__run_id(t, index)) != NULL;
}

void jsl_store__task_update(struct jsl_store *s, struct jsl_store_task *t)
{
	const Store__Job *r = t->record;
	bool delayed = !t->begun && jsl_store__now(s) < r->ready_at;
	bool may_run_already = t->old && !s->session.recovered;
	uint64_t due_at = t->cancel_at;

	while (t->next < t->end && has_started(s, t, t->next))
		t->next++;
	t->compiled |= r->runs[0]->order != 0;
	set_ready(s, t,
		  t->next < t->end && !delayed && !may_run_already &&
			  (t->next == 0 || t->compiled));
	if (delayed)
		due_at = r->ready_at;
	else if (!t->begun && r->limits->queue_wait_ms != 0)
		due_at = r->ready_at + r->limits->queue_wait_ms;
	set_due(s, t, due_at);
}

void jsl_store__task_begin(struct jsl_store_task *t)
{
	t->account->n_waiting -= !t->begun;
	t->begun = true;
}

struct jsl_store_task *jsl_store__task_new(struct jsl_store *s, struct jsl_state_job *job,
					   Store__Job *record, bool old)
{
	const struct jsl_state_client *owner =
		jsl_order_get(&s->state.clients, record->client);
	struct jsl_store_account *a = jsl_store__account(s, owner->key);
	struct jsl_store_task *t = jsl_store__need(s, malloc(sizeof(*t)));

	if (t != NULL)
		*t = (struct jsl_store_task){.record = record,
					     .job = job,
					     .account = a,
					     .end = (uint32_t)record->n_runs,
					     .output_bytes = record->output_bytes,
					     .old = old};
	if (a == NULL || t == NULL ||
	    !jsl_store__ok(s, jsl_map_put(&s->session.tasks_by_id,
					  jsl_key_bytes(record->id.data), &t->by_id))) {
		jsl_store_release(job == NULL ? record : NULL);
		free(t);
		return NULL;
	}
	jsl_list_init(&t->runs);
	jsl_list_init(&t->waiters);
	jsl_list_push_back(&s->session.tasks, &t->list);
	a->n_tasks++;
	a->n_waiting++;
	if (record->started != 0)
		jsl_store__task_begin(t);
	return t;
}

void jsl_store__task_free(struct jsl_store *s, struct jsl_store_task *t)
{
	assert(jsl_list_empty(&t->runs));
	jsl_store__wake(s, &t->waiters);
	jsl_store__task_begin(t);
	set_ready(s, t, false);
	set_due(s, t, 0);
	jsl_store__account_release(s, t->account);
	jsl_map_remove(&s->session.tasks_by_id, &t->by_id);
	jsl_list_remove(&t->list);
	s->session.call_bytes -= jsl_blob_len(t->payload);
	jsl_blob_unref(t->payload);
	jsl_blob_unref(t->result);
	jsl_store_release(t->request);
	jsl_store_release(t->job == NULL ? t->record : NULL);
	free(t);
}

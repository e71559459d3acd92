/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Questions about jobs and calls. The leader decides here what depends on its
 * configuration and its clock, and writes that into the job's record. So applying needs
 * neither.
 */

#include <string.h>

#include "base/cleanup.h"
#include "app/store/store_int.h"

#define CALLS_BYTES_MAX (128u << 20) /* of all calls that wait or run */

/* A new job or call. It points into itself. */
struct draft {
	struct jsl_plan plan;
	const struct jsl_state_version *function;
	Store__Job record;
	Store__Limits limits;
	Store__Start start;
	Store__Run *runs[JSL_STORE_CASES_MAX];
};

static void describe(const struct jsl_store *s, const struct jsl_store_waiter *w,
		     struct draft *d)
{
	const Store__Request *request = &d->plan.request;
	Store__Job *r = &d->record;

	d->limits =
		jsl_plan_limits(&d->plan, w->question->ceiling, w->client->key->limits);
	r->limits = &d->limits;
	r->status = JSL_STORE_WAITING;
	r->label = request->label;
	r->priority = request->priority;
	r->created = s->time.wall_ms;
	/* Store time is rounded down, and a delay must not end early. */
	r->ready_at = jsl_store__now(s) + request->delay_ms + (request->delay_ms > 0);
	r->keep_ms = request->has_keep_ms ? request->keep_ms : s->opts.keep_ms;
	r->with_cases = request->cases != NULL;
	if (d->function == NULL)
		return;
	r->function = d->function->record->name;
	r->version = d->function->record->version;
	r->program = d->function->record->number;
}

/* Returns the memory of the runs (given), or NULL. */
static Store__Run *add_runs(struct draft *d)
{
	const Store__Cases *cases = d->plan.request.cases;
	size_t n = cases != NULL ? cases->n_of : 1;
	Store__Run *runs = calloc(n, sizeof(*runs));

	store__start__init(&d->start);
	for (size_t i = 0; runs != NULL && i < n; i++) {
		store__run__init(&runs[i]);
		runs[i].index = (uint32_t)i;
		runs[i].name = cases != NULL ? cases->of[i]->name : NULL;
		runs[i].status = JSL_STORE_WAITING;
		runs[i].start = &d->start;
		d->runs[i] = &runs[i];
	}
	d->record.runs = d->runs;
	d->record.n_runs = n;
	return runs;
}

static void submit(struct jsl_store *s, struct jsl_store_waiter *w, struct draft *d,
		   struct jsl_store_account *a)
{
	uint64_t cost = jsl_state_job_cost(&d->record, w->question->request.len, NULL);
	Store__Command c = STORE__COMMAND__INIT;

	if (!jsl_store__admit(s, w, cost, false))
		return;
	c.kind = STORE__COMMAND__KIND__SUBMIT;
	c.job = &d->record;
	JSL_STORE_SET(&c, request, w->question->request);
	a->n_tasks++;
	a->n_waiting++;
	jsl_store__append(
		s, &c,
		(struct jsl_store_pending){.waiter = w->by_number.key,
					   .room = cost,
					   .account = a,
					   .job = jsl_key_bytes(d->record.id.data)});
}

static void call(struct jsl_store *s, struct jsl_store_waiter *w, struct draft *d)
{
	jsl_autounref struct jsl_blob *packed = NULL;
	jsl_autounref struct jsl_blob *payload = NULL;
	Store__Job *copy;

	if (s->session.call_bytes > CALLS_BYTES_MAX) {
		jsl_store__refuse(s, w, STORE__CODE__FULL,
				  "too many calls wait for a slot");
		return;
	}
	if (jsl_plan_payload(&d->plan, NULL, &d->limits, w->question->compile_only,
			     &payload) < 0) {
		jsl_store__refuse(s, w, STORE__CODE__BAD_REQUEST,
				  "no worker can take this program");
		return;
	}
	d->record.number = s->state.number; /* its turn is after the jobs so far */
	packed = jsl_store_pack(&d->record.base);
	copy = jsl_store__need(
		s, jsl_store_unpack(&store__job__descriptor, jsl_store_bytes(packed)));
	w->call = copy != NULL ? jsl_store__task_new(s, NULL, copy, w->question->repeated)
			       : NULL;
	if (w->call == NULL)
		return;
	s->session.call_bytes += jsl_blob_len(payload);
	s->stats.calls++;
	w->call->payload = jsl_blob_ref(payload);
	jsl_store__park(w, &w->call->waiters);
	jsl_store__resume(s, w->call);
}

/* S14: a request has passed the quotas if it runs, or is on its way into the journal. */
static bool is_admitted(const struct jsl_store *s, const Store__RpcRequest *q)
{
	struct jsl_queue_id id;

	memcpy(id.bytes, q->id.data, sizeof(id));
	return q->repeated && (jsl_store__run(s, id) != NULL ||
			       jsl_store__is_submitting(s, jsl_key_bytes(id.bytes)));
}

static void begin(struct jsl_store *s, struct jsl_store_waiter *w, struct draft *d)
{
	jsl_autorelease Store__Request *own =
		jsl_store_unpack(&store__request__descriptor, w->question->request);
	bool is_call = w->question->kind == STORE__RPC_REQUEST__KIND__CALL;
	bool admitted = is_admitted(s, w->question);
	struct jsl_store_account *a = jsl_store__account(s, w->client->key);
	Store__Request *request = &d->plan.request;
	jsl_autofree Store__Run *runs = NULL;

	if (a == NULL || !jsl_store__plan(s, w, own, &d->plan, &d->function))
		return;
	if (request->sources == NULL || request->sources->n_of == 0) {
		jsl_store__refuse(s, w, STORE__CODE__BAD_REQUEST,
				  "source: neither the request nor its function has one");
		return;
	}
	if (is_call) {
		request->cases = NULL;
		request->delay_ms = 0;
	}
	describe(s, w, d);
	runs = jsl_store__need(s, add_runs(d));
	if (runs == NULL || (!admitted && !jsl_store__check_quota(s, w, a)))
		return;
	if (is_call)
		call(s, w, d);
	else
		submit(s, w, d, a);
	if (!admitted && !w->answered)
		a->this_minute += d->record.n_runs;
}

void jsl_store__serve_new(struct jsl_store *s, struct jsl_store_waiter *w)
{
	const Store__RpcRequest *q = w->question;
	struct jsl_state_effect old;
	struct draft d;

	store__job__init(&d.record);
	d.record.id = q->id;
	d.record.client = w->client->key->number;
	d.record.has_idempotency = q->has_idempotency;
	d.record.idempotency = q->idempotency;
	if (w->call != NULL && w->call->result != NULL)
		jsl_store__answer_call(s, w);
	else if (w->call != NULL)
		jsl_store__park(w, &w->call->waiters);
	else if (jsl_state_is_repeat(&s->state, &d.record, q->request, &old))
		jsl_store__answer_effect(s, w, &old);
	else if (jsl_store__task(s, q->id.data) != NULL)
		jsl_store__refuse(s, w, STORE__CODE__BAD_REQUEST, "a call has this id");
	else if (q->kind == STORE__RPC_REQUEST__KIND__CALL &&
		 jsl_store__is_submitting(s, jsl_key_bytes(q->id.data)))
		jsl_store__refuse(s, w, STORE__CODE__BAD_REQUEST, "a job has this id");
	else
		begin(s, w, &d);
}

/* ---- a job that exists ---- */

static void delete_job(struct jsl_store *s, struct jsl_store_waiter *w,
		       struct jsl_state_job *job)
{
	Store__Command c = STORE__COMMAND__INIT;

	if (job->record->mark == 0) {
		jsl_store__refuse(s, w, STORE__CODE__NOT_ENDED,
				  "the job has not ended; cancel it first");
		return;
	}
	c.kind = STORE__COMMAND__KIND__DELETE;
	c.ids = &job->record->id;
	c.n_ids = 1;
	jsl_state_set_doomed(&s->state, job, true);
	jsl_store__append(s, &c, (struct jsl_store_pending){.waiter = w->by_number.key});
}

void jsl_store__serve_job(struct jsl_store *s, struct jsl_store_waiter *w)
{
	const Store__RpcRequest *q = w->question;
	struct jsl_state_job *job = jsl_state_job(&s->state, q->id);
	struct jsl_store_task *t = jsl_store__task(s, q->id.data);
	Store__RpcReply a = STORE__RPC_REPLY__INIT;

	if (job != NULL && w->client->key->number != 0 && job->owner != w->client)
		job = NULL;
	if (job == NULL && q->kind == STORE__RPC_REQUEST__KIND__DELETE && q->repeated) {
		jsl_store__answer(s, w, &a);
	} else if (job == NULL) {
		jsl_store__refuse(s, w, STORE__CODE__NOT_FOUND,
				  "there is no such job; it may have been deleted");
	} else if (q->kind == STORE__RPC_REQUEST__KIND__DELETE) {
		delete_job(s, w, job);
	} else if (q->kind == STORE__RPC_REQUEST__KIND__REQUEST) {
		JSL_STORE_SET(&a, request, jsl_store_bytes(job->request));
		jsl_store__answer(s, w, &a);
	} else if (t == NULL || (q->kind == STORE__RPC_REQUEST__KIND__JOB && !q->wait)) {
		jsl_store__answer_job(s, w, job);
	} else if (q->kind == STORE__RPC_REQUEST__KIND__WATCH) {
		jsl_store__watch(s, w, t);
	} else {
		jsl_store__park(w, &t->waiters);
		if (q->kind == STORE__RPC_REQUEST__KIND__CANCEL)
			jsl_store__cancel(s, t);
	}
}

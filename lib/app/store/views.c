/* SPDX-License-Identifier: BSD-2-Clause */
/* Jobs as clients see them: one, its news, or a list (S13). A view borrows from the
 * state. */

#include <string.h>

#include "base/cleanup.h"
#include "app/store/results.h"
#include "app/store/store_int.h"
#include "base/util.h"

#define SCAN_MAX 10000 /* jobs that one question looks at */

struct view {
	Store__JobView view;
	Store__Job job;
	Store__Run whole;
};

static Store__JobView *summarize(const struct jsl_store *s, struct view *v,
				 const Store__Job *job)
{
	const struct jsl_state_client *owner =
		jsl_order_get(&s->state.clients, job->client);

	*v = (struct view){
		.view = STORE__JOB_VIEW__INIT, .job = *job, .whole = *job->runs[0]};
	v->job.n_runs = 0;
	v->job.has_idempotency = v->job.has_summary = false;
	v->whole.name = NULL;
	v->whole.status = job->status;
	v->whole.has_result = job->has_summary;
	v->whole.result = job->summary;
	v->view.job = &v->job;
	v->view.whole = &v->whole;
	v->view.key_name = owner->key->name;
	if (job->status == JSL_STORE_WAITING)
		JSL_STORE_SET(&v->view, ahead,
			      jsl_store__task_ahead(jsl_store__task(s, job->id.data)));
	return &v->view;
}

static void answer_with(struct jsl_store *s, struct jsl_store_waiter *w,
			Store__JobView *view, Store__Output *output)
{
	Store__RpcReply a = STORE__RPC_REPLY__INIT;

	a.jobs = &view;
	a.n_jobs = 1;
	a.output = output;
	jsl_store__answer(s, w, &a);
}

void jsl_store__answer_call(struct jsl_store *s, struct jsl_store_waiter *w)
{
	struct view v;

	summarize(s, &v, w->call->record);
	JSL_STORE_SET(&v.whole, result, jsl_store_bytes(w->call->result));
	answer_with(s, w, &v.view, NULL);
}

static int by_order(const void *a, const void *b)
{
	const Store__Run *x = a, *y = b;

	return x->order < y->order ? -1 : x->order > y->order;
}

/* With @after, only the cases that have ended after that cursor. */
static void answer_one(struct jsl_store *s, struct jsl_store_waiter *w,
		       const struct jsl_state_job *job, const Store__Cursor *after,
		       Store__Output *output)
{
	const Store__Job *r = job->record;
	jsl_autofree Store__Run *cases =
		jsl_store__need(s, calloc(r->n_runs, sizeof(*cases)));
	Store__Run *pointers[JSL_STORE_CASES_MAX];
	struct view v;
	size_t n = 0;

	if (cases == NULL)
		return;
	summarize(s, &v, r);
	if (r->mark != 0 &&
	    (!r->with_cases || jsl_results_is_compile_failure(r->runs[0]->status)))
		v.whole.result = jsl_store_bytes(job->results[0]);
	for (size_t i = 0; r->with_cases && i < r->n_runs; i++) {
		if (after != NULL && r->runs[i]->order <= after->cases)
			continue;
		cases[n] = *r->runs[i];
		cases[n].has_result = job->results[i] != NULL;
		cases[n].result = jsl_store_bytes(job->results[i]);
		pointers[n] = &cases[n];
		n++;
	}
	if (after != NULL)
		qsort(cases, n, sizeof(*cases), by_order);
	v.view.cases = pointers;
	v.view.n_cases = n;
	answer_with(s, w, &v.view, output);
}

void jsl_store__answer_job(struct jsl_store *s, struct jsl_store_waiter *w,
			   const struct jsl_state_job *job)
{
	answer_one(s, w, job, NULL, NULL);
}

void jsl_store__answer_news(struct jsl_store *s, struct jsl_store_waiter *w,
			    const struct jsl_state_job *job, Store__Output *output)
{
	answer_one(s, w, job, w->question->cursor, output);
}

/* ---- lists ---- */

static bool is_like(const char *wanted, const char *text)
{
	return wanted == NULL || (text != NULL && strcmp(wanted, text) == 0);
}

static bool matches(const Store__RpcRequest *q, const Store__Job *job)
{
	bool failed = job->mark != 0 && job->status != JSL_STATUS_OK;

	return (is_like(q->status, jsl_store_status_str(job->status)) ||
		(failed && is_like(q->status, "failed"))) &&
	       is_like(q->label, job->label) && is_like(q->name, job->function) &&
	       (q->version == 0 || q->version == job->version);
}

struct page {
	const Store__Job *jobs[JSL_STORE_LIST_MAX];
	size_t n;
	uint64_t last; /* the number or mark of the last job that was looked at */
	bool more, missed;
};

/* Marks are read upwards, numbers downwards. */
static void scan(const struct jsl_state_jobs *jobs, const Store__RpcRequest *q,
		 struct page *p)
{
	const struct jsl_order *o = q->has_since ? &jobs->by_mark : &jobs->by_number;
	uint64_t limit = jsl_min(q->limit, JSL_STORE_LIST_MAX);
	size_t left = q->has_before ? jsl_order_rank(o, q->before) : o->n;

	if (q->has_since)
		left = o->n - jsl_order_rank(o, q->since + 1);
	p->n = 0;
	p->last = q->since;
	for (size_t seen = 0; left > 0 && p->n < limit && seen < SCAN_MAX;
	     seen++, left--) {
		size_t rank = q->has_since ? o->n - left : left - 1;
		const struct jsl_state_job *job = jsl_order_at(o, rank);

		p->last = jsl_order_key(o, rank);
		if (matches(q, job->record))
			p->jobs[p->n++] = job->record;
	}
	p->more = left > 0;
	p->missed = q->has_since && q->since < jobs->missed;
	if (p->missed && !p->more && p->last < jobs->missed)
		p->last = jobs->missed; /* the next answer need not say it again */
}

void jsl_store__serve_list(struct jsl_store *s, struct jsl_store_waiter *w)
{
	Store__JobView *pointers[JSL_STORE_LIST_MAX];
	jsl_autofree struct view *views = NULL;
	Store__RpcReply a = STORE__RPC_REPLY__INIT;
	Store__RpcRequest *q = w->question;
	struct page p;

	if (q->since > s->state.mark) { /* it would miss jobs without a word */
		jsl_store__refuse(
			s, w, STORE__CODE__BAD_REQUEST,
			"since: this cluster has not given that mark; start with 0");
		return;
	}
	scan(w->client->key->number == 0 ? &s->state.jobs : &w->client->jobs, q, &p);
	if (q->has_since && q->wait && p.n == 0 && !p.more && !p.missed) {
		q->since = p.last;
		jsl_store__park(w, &s->session.followers);
		return;
	}
	views = jsl_store__need(s, calloc(p.n + 1, sizeof(*views)));
	if (views == NULL)
		return;
	for (size_t i = 0; i < p.n; i++)
		pointers[i] = summarize(s, &views[i], p.jobs[i]);
	a.jobs = pointers;
	a.n_jobs = p.n;
	a.has_next = q->has_since || p.more;
	a.next = p.last;
	a.has_missed = q->has_since;
	a.missed = p.missed;
	jsl_store__answer(s, w, &a);
}

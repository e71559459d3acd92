/* SPDX-License-Identifier: BSD-2-Clause */
/* Replies with jobs; see views.h. */

#include <string.h>

#include "app/store/results.h"
#include "app/store/store_int.h"
#include "app/store/views.h"

#define SCAN_MAX       10000 /* jobs that one LIST looks at */
#define REPORTS_WINDOW (4 * JSL_STORE_WINDOW)

struct view {
	Store__JobView view;
	Store__Job job;
	Store__Run whole;
};

/* The view of @job without its cases, and with the summary as its result. */
static Store__JobView *summarize(const struct jsl_store *s, struct view *v,
				 const Store__Job *job)
{
	const struct jsl_state_owner *owner = jsl_order_get(&s->state.owners, job->owner);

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
	/* By S1, a job is shown only after its commit, so a waiting job has a task. */
	if (job->status == JSL_STORE_WAITING && JSL_RULE(S1_COMMIT))
		JSL_STORE_SET(&v->view, ahead,
			      jsl_store__task_ahead(jsl_store__task(s, job->id.data)));
	return &v->view;
}

static void reply_with(struct jsl_store *s, struct jsl_store_waiter *w,
		       Store__JobView *view, Store__Output *output)
{
	Store__RpcReply reply = STORE__RPC_REPLY__INIT;

	reply.jobs = &view;
	reply.n_jobs = 1;
	reply.output = output;
	jsl_store__reply(s, w, &reply);
}

void jsl_store__reply_call(struct jsl_store *s, struct jsl_store_waiter *w,
			   const Store__Job *job, const struct jsl_blob *result,
			   Store__Output *output)
{
	struct view v;

	summarize(s, &v, job);
	JSL_STORE_SET(&v.whole, result, jsl_store_bytes(result));
	reply_with(s, w, &v.view, output);
}

static int by_order(const void *a, const void *b)
{
	const Store__Run *x = a, *y = b;

	return x->order < y->order ? -1 : x->order > y->order;
}

void jsl_store__reply_job(struct jsl_store *s, struct jsl_store_waiter *w,
			  const struct jsl_state_job *stored, const Store__Cursor *after,
			  Store__Output *output)
{
	const Store__Job *job = stored->job;
	jsl_autofree Store__Run *cases = jsl_store__alloc(s, job->n_runs, sizeof(*cases));
	Store__Run *pointers[JSL_STORE_CASES_MAX];
	struct view v;
	size_t n = 0;

	if (cases == NULL)
		return;
	summarize(s, &v, job);
	/* The result of the only run, or of a failed compilation, is shown in full. */
	if (jsl_state_job_ended(job) &&
	    (!job->with_cases || jsl_results_is_compile_failure(job->runs[0]->status)))
		v.whole.result = jsl_store_bytes(stored->results[0]);
	for (size_t i = 0; job->with_cases && i < job->n_runs; i++) {
		if (after != NULL && job->runs[i]->order <= after->cases)
			continue;
		cases[n] = *job->runs[i];
		cases[n].has_result = stored->results[i] != NULL;
		cases[n].result = jsl_store_bytes(stored->results[i]);
		pointers[n] = &cases[n];
		n++;
	}
	if (after != NULL)
		qsort(cases, n, sizeof(*cases), by_order);
	v.view.cases = pointers;
	v.view.n_cases = n;
	reply_with(s, w, &v.view, output);
}

/* Reports wait for no window, so a gateway that stalls must not collect them. */
static bool takes_reports(const struct jsl_store_node *n)
{
	return n != NULL && !n->worker && n->unacked_bytes < REPORTS_WINDOW;
}

void jsl_store__report_end(struct jsl_store *s, const Store__Job *job, uint64_t preferred)
{
	const struct jsl_order *nodes = &s->session.nodes.by_id;
	struct jsl_store_node *to = jsl_order_get(nodes, preferred);
	Store__Message m = STORE__MESSAGE__INIT;
	struct view v;

	for (size_t i = 0; !takes_reports(to) && i < nodes->n; i++)
		to = jsl_order_at(nodes, i);
	if (!takes_reports(to))
		return;
	m.ended = summarize(s, &v, job);
	to->unacked_bytes += store__message__get_packed_size(&m);
	jsl_store__send(s, to->node.id, &m);
}

/* ---- lists ---- */

static bool is_like(const char *wanted, const char *text)
{
	return wanted == NULL || (text != NULL && strcmp(wanted, text) == 0);
}

static bool matches(const Store__RpcRequest *rpc, const Store__Job *job)
{
	bool failed = jsl_state_job_ended(job) && job->status != JSL_STATUS_OK;

	return (is_like(rpc->status, jsl_store_status_str(job->status)) ||
		(failed && is_like(rpc->status, "failed"))) &&
	       is_like(rpc->label, job->label) && is_like(rpc->name, job->function) &&
	       (rpc->version == 0 || rpc->version == job->version);
}

struct page {
	const Store__Job *jobs[JSL_STORE_LIST_MAX];
	size_t n;
	uint64_t last; /* the number or end_seq of the last job that was looked at */
	bool more, missed;
};

/* With `since`, reads upwards by end_seq. Otherwise reads downwards by number. */
static void scan(const struct jsl_state_jobs *jobs, const Store__RpcRequest *rpc,
		 struct page *p)
{
	const struct jsl_order *o = rpc->has_since ? &jobs->by_end_seq : &jobs->by_number;
	uint64_t limit = jsl_min(rpc->limit, JSL_STORE_LIST_MAX);
	size_t left = rpc->has_before ? jsl_order_rank(o, rpc->before) : o->n;

	if (rpc->has_since)
		left = o->n - jsl_order_rank(o, rpc->since + 1);
	p->n = 0;
	p->last = rpc->since;
	for (size_t seen = 0; left > 0 && p->n < limit && seen < SCAN_MAX;
	     seen++, left--) {
		size_t rank = rpc->has_since ? o->n - left : left - 1;
		const struct jsl_state_job *stored = jsl_order_at(o, rank);

		p->last = jsl_order_key(o, rank);
		if (matches(rpc, stored->job))
			p->jobs[p->n++] = stored->job;
	}
	p->more = left > 0;
	p->missed = rpc->has_since && rpc->since < jobs->missed_seq;
	/* Skips the missed jobs at the end, so that they are reported only once. */
	if (p->missed && !p->more)
		p->last = jsl_max(p->last, jobs->missed_seq);
}

void jsl_store__serve_list(struct jsl_store *s, struct jsl_store_waiter *w)
{
	Store__JobView *pointers[JSL_STORE_LIST_MAX];
	jsl_autofree struct view *views = NULL;
	Store__RpcReply reply = STORE__RPC_REPLY__INIT;
	Store__RpcRequest *rpc = w->rpc;
	struct page p;

	/* Such a reader would miss jobs and never learn of it. */
	if (rpc->since > s->state.last_end_seq) {
		jsl_store__refuse(
			s, w, STORE__CODE__BAD_REQUEST,
			"since: this cluster has not given that mark; start with 0");
		return;
	}
	scan(jsl_state_is_admin(w->caller) ? &s->state.jobs : &w->caller->jobs, rpc, &p);
	if (rpc->has_since && rpc->wait && p.n == 0 && !p.more && !p.missed) {
		rpc->since = p.last;
		jsl_store__park(w, &s->session.rpcs.for_ends);
		return;
	}
	views = jsl_store__alloc(s, p.n, sizeof(*views));
	if (views == NULL)
		return;
	for (size_t i = 0; i < p.n; i++)
		pointers[i] = summarize(s, &views[i], p.jobs[i]);
	reply.jobs = pointers;
	reply.n_jobs = p.n;
	reply.has_next = rpc->has_since || p.more;
	reply.next = p.last;
	reply.has_missed = rpc->has_since;
	reply.missed = p.missed;
	jsl_store__reply(s, w, &reply);
}

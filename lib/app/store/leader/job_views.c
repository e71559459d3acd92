/* SPDX-License-Identifier: BSD-2-Clause */
/* Replies with jobs; see job_views.h. */

#include "app/store/leader/job_views.h"
#include "app/store/leader/redaction.h"
#include "app/store/leader/store_int.h"
#include "app/store/model/results.h"
#include "app/store/state/assignment.h"

#define REPORTS_WINDOW (4 * JSL_STORE_WINDOW)

struct view {
	Store__JobView view;
	Store__Job job;
	Store__Run whole;
	struct jsl_blob *redacted; /* the result of `whole` for a student, or NULL */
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
	/* S32: gateways show it as `task`, which promises that all tests have counted. */
	v->job.has_teacher = jsl_assignment_is_attempt(job);
	v->whole.name = NULL;
	v->whole.status = job->status;
	v->whole.has_result = job->has_summary;
	v->whole.result = job->summary;
	v->view.job = &v->job;
	v->view.whole = &v->whole;
	v->view.key_name = owner->key->name;
	/* By S1, a job is shown only after its commit, so a waiting job has a task. */
	if (job->status == JSL_STORE_WAITING && JSL_RULE(S1_COMMIT)) {
		const struct jsl_store_task *t = jsl_store__task(s, job->id.data);

		JSL_STORE_SET(&v->view, ahead, jsl_store__task_ahead(t));
		if (t->delayed_until != 0)
			JSL_STORE_SET(&v->view, delayed_until, t->delayed_until);
	}
	return &v->view;
}

/* Reduces @v to what the caller of @w may see of @job. Returns false without memory. */
static bool redact_for(struct jsl_store *s, const struct jsl_store_waiter *w,
		       struct view *v, const Store__Job *job)
{
	return !jsl_redaction_applies(job, w->owner) ||
	       jsl_store__ok(s, jsl_redact(&v->view, job, &v->redacted));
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
	const Store__Run *x = *(Store__Run *const *)a, *y = *(Store__Run *const *)b;

	return x->order < y->order ? -1 : x->order > y->order;
}

/* Keeps the cases of @view that have ended after the cursor @after, by their order. */
static void select_news(Store__JobView *view, const Store__Cursor *after)
{
	size_t n = 0;

	for (size_t i = 0; i < view->n_cases; i++)
		if (view->cases[i]->order > after->cases)
			view->cases[n++] = view->cases[i];
	view->n_cases = n;
	qsort(view->cases, n, sizeof(void *), by_order);
}

void jsl_store__reply_job(struct jsl_store *s, struct jsl_store_waiter *w,
			  const struct jsl_state_job *stored, const Store__Cursor *after,
			  Store__Output *output)
{
	const Store__Job *job = stored->job;
	jsl_autofree Store__Run *cases = jsl_store__alloc(s, job->n_runs, sizeof(*cases));
	Store__Run *pointers[JSL_FIELD_CASES_MAX];
	struct view v;

	if (cases == NULL)
		return;
	summarize(s, &v, job);
	/* The result of the only run, or of a failed compilation, is shown in full. */
	if (jsl_state_job_ended(job) &&
	    (!job->with_cases || jsl_results_is_compile_failure(job->runs[0]->status)))
		v.whole.result = jsl_store_bytes(stored->results[0]);
	v.view.cases = pointers;
	v.view.n_cases = job->with_cases ? job->n_runs : 0;
	for (size_t i = 0; i < v.view.n_cases; i++) {
		cases[i] = *job->runs[i];
		cases[i].has_result = stored->results[i] != NULL;
		cases[i].result = jsl_store_bytes(stored->results[i]);
		pointers[i] = &cases[i];
	}
	if (!redact_for(s, w, &v, job))
		return;
	if (after != NULL)
		select_news(&v.view, after);
	reply_with(s, w, &v.view, output);
	jsl_blob_unref(v.redacted);
}

void jsl_store__reply_list(struct jsl_store *s, struct jsl_store_waiter *w,
			   const Store__Job *const *jobs, size_t n, Store__RpcReply reply)
{
	jsl_autofree struct view *views = jsl_store__alloc(s, n, sizeof(*views));
	Store__JobView *pointers[JSL_STORE_LIST_MAX];
	bool ok = true;

	if (views == NULL)
		return;
	for (size_t i = 0; ok && i < n; i++) {
		pointers[i] = summarize(s, &views[i], jobs[i]);
		ok = redact_for(s, w, &views[i], jobs[i]);
	}
	reply.jobs = pointers;
	reply.n_jobs = n;
	if (ok)
		jsl_store__reply(s, w, &reply);
	for (size_t i = 0; i < n; i++)
		jsl_blob_unref(views[i].redacted);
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

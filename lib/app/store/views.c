/* SPDX-License-Identifier: BSD-2-Clause */
/* Replies with jobs; see views.h. */

#include "app/store/results.h"
#include "app/store/store_int.h"
#include "app/store/views.h"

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
	if (job->status == JSL_STORE_WAITING && JSL_RULE(S1_COMMIT)) {
		const struct jsl_store_task *t = jsl_store__task(s, job->id.data);

		JSL_STORE_SET(&v->view, ahead, jsl_store__task_ahead(t));
		if (t->delayed_until != 0)
			JSL_STORE_SET(&v->view, delayed_until, t->delayed_until);
	}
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

void jsl_store__reply_list(struct jsl_store *s, struct jsl_store_waiter *w,
			   const Store__Job *const *jobs, size_t n, Store__RpcReply reply)
{
	jsl_autofree struct view *views = jsl_store__alloc(s, n, sizeof(*views));
	Store__JobView *pointers[JSL_STORE_LIST_MAX];

	if (views == NULL)
		return;
	for (size_t i = 0; i < n; i++)
		pointers[i] = summarize(s, &views[i], jobs[i]);
	reply.jobs = pointers;
	reply.n_jobs = n;
	jsl_store__reply(s, w, &reply);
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

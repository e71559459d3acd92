/* SPDX-License-Identifier: BSD-2-Clause */
/* Lists and cancels many jobs; see lists.h. */

#include <string.h>

#include "app/store/api/lists.h"
#include "app/store/api/validation.h"
#include "app/store/leader/job_views.h"
#include "app/store/leader/live_output.h"
#include "app/store/leader/store_int.h"
#include "app/store/state/assignment.h"

#define SCAN_MAX 10000 /* jobs that one RPC looks at */

/* ---- filters ---- */

static bool is_like(const char *wanted, const char *text)
{
	return wanted == NULL || (text != NULL && strcmp(wanted, text) == 0);
}

/* @version: of the function; 0: any. */
static bool matches(const Store__RpcRequest *rpc, uint64_t version, const Store__Job *job)
{
	bool failed = jsl_state_job_ended(job) && job->status != JSL_STATUS_OK;

	return (is_like(rpc->status, jsl_store_status_str(job->status)) ||
		(failed && is_like(rpc->status, "failed"))) &&
	       is_like(rpc->label, job->label) && is_like(rpc->name, job->function) &&
	       (version == 0 || version == job->version);
}

struct page {
	const struct jsl_state_owner *owner; /* NULL: the jobs of all owners */
	/* Not NULL: of all jobs, only its own and those of its students (S32). */
	const struct jsl_state_owner *teacher;
	uint64_t version; /* of the function; 0: any */
	const Store__Job *jobs[JSL_STORE_LIST_MAX];
	size_t n;
	uint64_t last; /* the number or end_seq of the last job that was looked at */
	bool more;
};

/* True if the caller of @w asks for a function, and may have students for it. Their jobs
 * outlast the deletion of an assignment. */
static bool asks_as_teacher(const struct jsl_store *s, const struct jsl_store_waiter *w)
{
	const char *function = w->rpc->name;

	if (function == NULL || jsl_state_is_admin(w->caller))
		return false;
	return w->caller->n_taught > 0 ||
	       (jsl_assignment_is_named(&s->state, function) &&
		jsl_state_function(&s->state, function, 0)->owner == w->caller);
}

/* Chooses the owner of @p. If that fails, refuses @w and returns false. */
static bool choose_owner(struct jsl_store *s, struct jsl_store_waiter *w, struct page *p)
{
	const char *name = w->rpc->key_name;
	bool admin = jsl_state_is_admin(w->caller);

	p->teacher = asks_as_teacher(s, w) ? w->caller : NULL;
	p->owner = admin || p->teacher != NULL ? NULL : w->caller;
	if (name == NULL || p->teacher != NULL)
		return true;
	if (!admin && strcmp(name, w->caller->key->name) != 0)
		jsl_store__refuse(s, w, STORE__CODE__FORBIDDEN,
				  "key: only administrators may name another key");
	else if ((p->owner = jsl_state_key_named(&s->state, name)) == NULL)
		jsl_store__refuse(s, w, STORE__CODE__NOT_FOUND, "there is no key %s",
				  name);
	return !w->replied;
}

/* Likewise for its version. An alias stands for the version that it has now (S29). */
static bool choose_version(struct jsl_store *s, struct jsl_store_waiter *w,
			   struct page *p)
{
	const Store__RpcRequest *rpc = w->rpc;
	const struct jsl_state_version *v = NULL;

	if (rpc->name != NULL && rpc->alias != NULL)
		v = jsl_store__find_version(s, w, rpc->name, 0, rpc->alias);
	p->version = v != NULL ? v->meta->version : rpc->version;
	return !w->replied;
}

/* A teacher selects by the name of a key, so it also finds the jobs of a deleted one. */
static bool has_chosen_owner(const struct page *p, const Store__RpcRequest *rpc,
			     const struct jsl_state_job *stored)
{
	if (p->teacher != NULL)
		return jsl_state_may_read_job(p->teacher, stored) &&
		       is_like(rpc->key_name, stored->owner->key->name);
	return p->owner == NULL || p->owner == stored->owner || !JSL_RULE(S2_OWNER);
}

/* With `since`, reads @o upwards. Otherwise reads it downwards. */
static void scan(const struct jsl_order *o, const Store__RpcRequest *rpc, size_t limit,
		 struct page *p)
{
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
		if (has_chosen_owner(p, rpc, stored) &&
		    matches(rpc, p->version, stored->job))
			p->jobs[p->n++] = stored->job;
	}
	p->more = left > 0;
}

/* ---- lists ---- */

void jsl_store__serve_list(struct jsl_store *s, struct jsl_store_waiter *w)
{
	Store__RpcReply reply = STORE__RPC_REPLY__INIT;
	const struct jsl_state_jobs *jobs;
	Store__RpcRequest *rpc = w->rpc;
	struct page p;

	/* Such a reader would miss jobs and never learn of it. */
	if (rpc->since > s->state.last_end_seq)
		jsl_store__refuse(
			s, w, STORE__CODE__BAD_REQUEST,
			"since: this cluster has not given that mark; start with 0");
	if (w->replied || !choose_owner(s, w, &p) || !choose_version(s, w, &p))
		return;
	jobs = p.owner != NULL ? &p.owner->jobs : &s->state.jobs;
	scan(rpc->has_since ? &jobs->by_end_seq : &jobs->by_number, rpc,
	     jsl_min(rpc->limit, JSL_STORE_LIST_MAX), &p);
	reply.has_missed = rpc->has_since;
	reply.missed = rpc->has_since && rpc->since < jobs->missed_seq;
	if (rpc->has_since && rpc->wait && p.n == 0 && !p.more && !reply.missed) {
		rpc->since = p.last;
		jsl_store__await_news(s, w, &s->session.rpcs.for_ends);
		return;
	}
	reply.has_next = rpc->has_since || p.more;
	/* Skips the missed jobs at the end, so that they are reported only once. */
	reply.next = reply.missed && !p.more ? jsl_max(p.last, jobs->missed_seq) : p.last;
	jsl_store__reply_list(s, w, p.jobs, p.n, reply);
}

/* ---- cancelling ---- */

struct jsl_store_cancels {
	Store__RpcReply reply;
	size_t n, n_ended;
	uint64_t numbers[]; /* of the jobs */
};

static void begin_cancels(struct jsl_store *s, struct jsl_store_waiter *w)
{
	struct jsl_store_cancels *c;
	struct page p;

	if (!choose_owner(s, w, &p) || !choose_version(s, w, &p))
		return;
	scan(&s->state.unfinished, w->rpc, JSL_STORE_LIST_MAX, &p);
	c = w->cancels = jsl_store__alloc(s, 1, sizeof(*c) + p.n * sizeof(c->numbers[0]));
	if (c == NULL)
		return;
	store__rpc_reply__init(&c->reply);
	c->reply.has_cancelled = true;
	c->reply.has_next = p.more;
	c->reply.next = p.last;
	for (; c->n < p.n; c->n++) {
		c->numbers[c->n] = p.jobs[c->n]->number;
		jsl_store__cancel(s, jsl_store__task(s, p.jobs[c->n]->id.data));
	}
}

/* A faster result stays (S2), and a job with cases has the status of its first failure.
 */
static bool was_cancelled(const Store__Job *job)
{
	for (size_t i = 0; i < job->n_runs; i++)
		if (job->runs[i]->status == JSL_STATUS_CANCELLED)
			return true;
	return false;
}

void jsl_store__serve_cancel_many(struct jsl_store *s, struct jsl_store_waiter *w)
{
	struct jsl_store_cancels *c;

	if (w->cancels == NULL)
		begin_cancels(s, w);
	if ((c = w->cancels) == NULL)
		return;
	for (; c->n_ended < c->n; c->n_ended++) {
		const struct jsl_state_job *stored =
			jsl_order_get(&s->state.jobs.by_number, c->numbers[c->n_ended]);

		if (stored != NULL && !jsl_state_job_ended(stored->job)) {
			jsl_store__park(w, &s->session.rpcs.for_ends);
			return;
		}
		c->reply.cancelled += stored == NULL || was_cancelled(stored->job);
	}
	jsl_store__reply(s, w, &c->reply);
}

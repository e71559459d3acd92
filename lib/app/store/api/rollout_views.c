/* SPDX-License-Identifier: BSD-2-Clause */
/* The replies about rollouts; see rollout_views.h. */

#include <inttypes.h>
#include <stdio.h>

#include "app/store/api/rollout_views.h"
#include "app/store/leader/store_int.h"
#include "app/store/model/limits.h"
#include "app/store/state/volumes.h"

/* ---- progress ---- */

/* S37: during a transfer, the previous owner must not read the output. */
static const struct jsl_store_rollout *find_visible(const struct jsl_store *s,
						    const struct jsl_store_waiter *w)
{
	const struct jsl_store_rollout *r;

	for (size_t cursor = 0;
	     (r = jsl_store__next_rollout(s, w->rpc->name, &cursor)) != NULL;)
		if (r->n_candidates > 0 &&
		    (w->owner == r->owner || jsl_state_is_admin(w->caller) ||
		     !JSL_RULE(S40_VIEW)))
			return r;
	return NULL;
}

static Store__RolloutView view_of(const struct jsl_store_rollout *r, uint64_t since)
{
	const struct jsl_store_candidate *first = r->candidates[0];
	Store__RolloutView view = STORE__ROLLOUT_VIEW__INIT;

	view.id = first->id;
	view.output = jsl_store__candidate_output(first, since);
	view.next = first->output.end;
	for (size_t i = 0; i < r->n_candidates; i++)
		view.ready += jsl_rollout_count_ready(&r->candidates[i]->core);
	if (r->ticket != 0)
		view.state = STORE__ROLLOUT_VIEW__STATE__COMMITTING;
	else if (view.ready > 0 ||
		 jsl_store__rollout_find(r, JSL_ROLLOUT_STARTING) != NULL)
		view.state = STORE__ROLLOUT_VIEW__STATE__STARTING;
	return view;
}

void jsl_store__serve_rollout(struct jsl_store *s, struct jsl_store_waiter *w)
{
	const struct jsl_store_rollout *r = find_visible(s, w);
	Store__RpcReply reply = STORE__RPC_REPLY__INIT;
	Store__RolloutView view;

	if (jsl_state_is_foreign(jsl_state_function(&s->state, w->rpc->name, 0),
				 w->owner)) {
		jsl_store__refuse(
			s, w, STORE__CODE__FORBIDDEN,
			"only the owner of the function %s may see its rollouts",
			w->rpc->name);
		return;
	}
	if (r != NULL) {
		view = view_of(r, w->rpc->since);
		reply.rollout = &view;
	}
	jsl_store__reply(s, w, &reply);
}

/* ---- failure ---- */

/* A failed start in the form of a job. It points into itself. */
struct failed_start {
	Store__JobView view;
	Store__Job job;
	Store__Run run;
	Store__Start start;
	Store__Limits limits;
};

static void describe_run(struct failed_start *d, const struct jsl_store_candidate *c)
{
	struct jsl_result *result = NULL;

	store__start__init(&d->start);
	d->start.worker = c->failed_worker;
	d->start.attempt = 1;
	store__run__init(&d->run);
	d->run.start = &d->start;
	d->run.status = JSL_STATUS_INTERNAL;
	if (jsl_result_decode(&result, jsl_blob_data(c->failure),
			      jsl_blob_len(c->failure)) < 0)
		return;
	d->run.status = result->status;
	JSL_STORE_SET(&d->run, result, jsl_store_bytes(c->failure));
	jsl_result_free(result);
}

static Store__JobView *describe_job(struct failed_start *d, const struct jsl_store *s,
				    const struct jsl_store_waiter *w,
				    const struct jsl_store_candidate *c)
{
	static const Store__Request defaults = STORE__REQUEST__INIT;
	Store__Limits ceiling = jsl_limits_of_runner(&s->opts.limits, s->opts.stack_mb);

	describe_run(d, c);
	d->start.epoch = s->outbox.epoch;
	d->limits = jsl_limits_of_endpoint(
		c->endpoint, w->rpc->ceiling != NULL ? w->rpc->ceiling : &ceiling,
		&s->opts.applications);
	d->limits.wall_ms = c->endpoint->start_ms;
	d->limits.cpu_ms = 0;
	store__job__init(&d->job);
	d->job.id = w->rpc->id;
	d->job.owner = w->owner;
	d->job.status = d->run.status;
	d->job.priority = defaults.priority;
	d->job.created = d->job.started = c->created_ms;
	d->job.ended = s->time.wall_ms;
	d->job.limits = &d->limits;
	store__job_view__init(&d->view);
	d->view.job = &d->job;
	d->view.whole = &d->run;
	d->view.key_name = w->caller->key->name;
	return &d->view;
}

static const char *fate_of_volume(const struct jsl_state *st, const Store__Endpoint *e)
{
	if (jsl_state_volume_of(st, e->name) == NULL)
		return "";
	return e->background ? ", but its volume keeps what the start has written"
			     : ", and the data of its volume is put back as it was";
}

void jsl_store__refuse_start(struct jsl_store *s, struct jsl_store_waiter *w,
			     const struct jsl_store_candidate *c)
{
	const Store__Endpoint *e = c->endpoint;
	Store__RpcReply reply = STORE__RPC_REPLY__INIT;
	char detail[JSL_STORE_TEXT_MAX];
	struct failed_start draft;
	Store__JobView *view = describe_job(&draft, s, w, c);
	const char *status = jsl_store_status_str(view->job->status);
	const char *undo = fate_of_volume(&s->state, e);

	if (e->number == 0)
		snprintf(detail, sizeof(detail),
			 "the start of the %s ended with the status %s, so it was not "
			 "stored%s",
			 e->server	 ? "server"
			 : e->background ? "service"
					 : "handler",
			 status, undo);
	else
		snprintf(detail, sizeof(detail),
			 "the start of version %" PRIu64
			 "%s%s ended with the status %s, so nothing was changed%s; force "
			 "(--force) skips this check",
			 e->version, e->n_aliases > 0 ? " for the alias " : "",
			 e->n_aliases > 0 ? e->aliases[0]->name : "", status, undo);
	reply.code = STORE__CODE__DOES_NOT_START;
	reply.detail = detail;
	reply.jobs = &view;
	reply.n_jobs = 1;
	jsl_store__reply(s, w, &reply);
}

/* ---- warnings ---- */

const char *jsl_store__obstacle(const struct jsl_store_candidate *c)
{
	if (c->obstacle[0] != '\0')
		return c->obstacle;
	return c->core.n_workers > 0 ? "no worker has responded"
				     : "no worker with version 0.4 can host it";
}

void jsl_store__add_warnings(Store__RpcReply *reply, const struct jsl_store_rollout *r,
			     struct jsl_store_warnings *room)
{
	reply->warnings = room->of;
	for (size_t i = 0; i < r->n_candidates; i++) {
		const struct jsl_store_candidate *c = r->candidates[i];
		char *text = room->texts[i];

		if (jsl_rollout_outcome(&c->core) == JSL_ROLLOUT_UNPLACED)
			snprintf(text, sizeof(room->texts[i]),
				 "version %" PRIu64
				 " could not be started ahead of this change, so its "
				 "next call starts it: %s",
				 c->endpoint->version, jsl_store__obstacle(c));
		else
			snprintf(text, sizeof(room->texts[i]), "%s", c->warning);
		if (text[0] != '\0')
			room->of[reply->n_warnings++] = text;
	}
}

/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The model of jsl/instance.h, with the handlers of enum handler. An instance works on
 * `concurrency` calls at once. It holds further calls ahead, and gives them back
 * unstarted when it drains or ends, or when they have waited for too long.
 */

#include <inttypes.h>

#include <jsl/instance.h>

#include "world.h"

#define request_of(it) jsl_container_of(it, struct request, running)

static const struct function *function_of(const struct instance *i)
{
	return i->version->function;
}

bool instance_serves(const struct instance *i)
{
	return i->ready && !i->draining && !i->stopping && i->candidate == NULL &&
	       i->phase == AWAKE;
}

bool instance_is_flawed(const struct instance *i)
{
	return i->unhealthy || i->has_old_jdk ||
	       i->revision < i->worker->revisions[i->version->number];
}

static void on_recovered(struct world *w, struct node *n, void *arg)
{
	struct instance *i = arg;

	if (i->pooled == NULL)
		return;
	i->unhealthy = false;
	i->ready_us = i->relieved_us = w->now_us;
	jsl_pool_set_healthy(n->pool, i->pooled, true);
}

void instance_sicken(struct world *w, struct instance *i, uint64_t us)
{
	trace(w, "worker %" PRIu64 " has an unhealthy instance of %" PRIu64,
	      i->worker->id, i->version->number);
	i->unhealthy = true;
	jsl_pool_set_healthy(i->worker->pool, i->pooled, false);
	after(w, us, i->worker, on_recovered, i);
}

static bool has_flawed_instance(const struct node *n, const struct version *v)
{
	jsl_list_foreach (it, &n->instances) {
		const struct instance *i = jsl_container_of(it, struct instance, link);

		if (i->version == v && instance_serves(i) && instance_is_flawed(i) &&
		    (i->unhealthy || i->has_old_jdk || v->revised_softly))
			return true;
	}
	return false;
}

void instance_end(struct world *w, struct instance *i, bool unable)
{
	if (i->pooled == NULL)
		return;
	jsl_pool_ended(i->worker->pool, w->now_us, i->pooled, unable);
	i->pooled = NULL;
	i->version->instances--;
	jsl_list_remove(&i->link);
}

void instance_started(struct world *w, struct node *n, struct instance *i)
{
	jsl_pool_sample_start(n->pool, w->now_us, i->pooled, i->runnable_us);
	if (n->broken || function_of(i)->handler == FAILS ||
	    (i->candidate != NULL && i->candidate->broken)) {
		if (i->candidate == NULL)
			n->failed_us[i->version->number] = w->now_us;
		instance_end(w, i, n->broken);
		return;
	}
	i->ready = true;
	i->ready_us = w->now_us;
	n->failed_us[i->version->number] = 0;
	jsl_pool_ready(n->pool, w->now_us, i->pooled);
}

void instance_start(struct world *w, struct node *n, const struct jsl_pool_action *a)
{
	struct instance *i = world_alloc(w, sizeof(*i));
	const struct rollout *r = rollout_of(w, a->number);
	struct version *v = r != NULL ? r->version : &w->versions[a->number];

	trace(w, "worker %" PRIu64 " starts an instance of %" PRIu64, n->id, a->number);
	*i = (struct instance){.worker = n,
			       .version = v,
			       .candidate = r,
			       .replaces = r != NULL || has_flawed_instance(n, v),
			       .may_borrow = !n->has_peak[v->number],
			       .pooled = a->instance,
			       .revision = r != NULL ? v == r->replaces
						     : n->revisions[v->number],
			       .started_us = w->now_us,
			       .bytes = BASE_BYTES,
			       .measured_bytes = BASE_BYTES};
	jsl_list_init(&i->running);
	jsl_list_init(&i->ahead);
	cores_update(w, n);
	jsl_list_push_back(&n->instances, &i->link);
	jsl_pool_set_arg(a->instance, i);
	i->version->instances++;
	i->version->starts++;
	rules_start(w, i);
	i->needed_cpu_us =
		between(w, function_of(i)->start_us / 2, function_of(i)->start_us);
}

static void on_stopped(struct world *w, struct node *n, void *i)
{
	(void)n;
	instance_end(w, i, false);
}

void instance_stop(struct world *w, struct node *n, const struct jsl_pool_action *a)
{
	struct instance *i = jsl_pool_arg(a->instance);

	trace(w, "worker %" PRIu64 " stops an instance of %" PRIu64 " for reason %d",
	      n->id, a->number, a->stop);
	expect(w, jsl_list_empty(&i->running),
	       "W9: an instance is stopped during a call");
	expect(w, a->discard == (i->phase == ASLEEP && i->is_dropped),
	       "W25: a stop wakes without memory, or skips the shutdown hooks");
	i->stopping = true;
	after(w, between(w, MS, 50 * MS), i->worker, on_stopped, i);
}

/* ---- calls ---- */

static void begin(struct world *w, struct instance *i, struct request *q);

static void conclude(struct world *w, struct request *q)
{
	jsl_list_remove(&q->running);
	q->instance->n_running -= !q->detached;
	q->instance->n_streams -= q->detached || q->call->shape == HANDSHAKE;
	q->instance = NULL;
	jsl_pool_answered(q->worker->pool, w->now_us, &q->pooled,
			  q->answer.result.run_us);
	worker_answer(w, q);
}

static void put_back(struct world *w, struct request *q)
{
	jsl_list_remove(&q->running);
	jsl_pool_put_back(q->worker->pool, w->now_us, &q->pooled);
	if (q->cancelled)
		worker_abandon(w, q);
}

static void drain(struct world *w, struct instance *i)
{
	i->draining = true;
	jsl_pool_draining(i->worker->pool, w->now_us, i->pooled);
	jsl_list_foreach_safe (it, &i->ahead)
		put_back(w, request_of(it));
}

static void crash(struct world *w, struct instance *i)
{
	drain(w, i);
	jsl_list_foreach_safe (it, &i->running) {
		request_of(it)->answer.kind = JSL_ANSWER_FAILED;
		conclude(w, request_of(it));
	}
	instance_end(w, i, false);
}

void instance_run_next(struct world *w, struct instance *i)
{
	if (i->n_running < function_of(i)->settings.concurrency &&
	    !jsl_list_empty(&i->ahead))
		begin(w, i, request_of(jsl_list_pop_front(&i->ahead)));
}

void instance_finish(struct world *w, struct request *q)
{
	struct instance *i = q->instance;

	conclude(w, q);
	instance_run_next(w, i);
}

static void on_done(struct world *w, struct node *n, void *arg)
{
	struct request *q = arg;
	struct instance *i = q->instance;

	(void)n;
	if (i == NULL || q->done)
		return;
	q->done = true;
	if (function_of(i)->handler == LEAKS)
		i->bytes += 4 * MB;
	if (i->bytes > LIMIT_BYTES ||
	    (function_of(i)->handler == EXITS && chance(w, 12))) {
		crash(w, i);
		return;
	}
	if (q->answer.kind == JSL_ANSWER_TIMEOUT)
		drain(w, i);
	if (q->answer.kind == JSL_ANSWER_ANSWERED && q->call->shape != BUFFERED)
		stream_continue(w, q);
	else
		instance_finish(w, q);
}

static void on_service_call(struct world *w, struct node *g, void *arg)
{
	struct request *q = arg;

	gateway_call_as(w, g, q->call->version->function->service, false, BUFFERED, q);
}

void instance_resume(struct world *w, struct request *q)
{
	if (q->worker->boot == q->worker_boot)
		after(w, MS, q->worker, on_done, q);
}

static void begin(struct world *w, struct instance *i, struct request *q)
{
	const struct function *f = function_of(i);
	bool spins = f->handler == SPINS && chance(w, 25);

	q->call->runs++;
	i->version->runs[i->worker->index]++;
	rules_run(w, i, q);
	q->instance = i;
	i->n_running++;
	jsl_list_push_back(&i->running, &q->running);
	q->answer.kind = spins ? JSL_ANSWER_TIMEOUT : JSL_ANSWER_ANSWERED;
	q->answer.result.run_us = spins ? WALL_US : between(w, f->run_us / 2, f->run_us);
	stream_begin(w, q);
	if (f->service != NULL)
		after(w, MS, q->gateway, on_service_call, q);
	after(w, f->service != NULL ? WALL_US : q->answer.result.run_us, i->worker,
	      on_done, q);
}

static void on_ahead_timeout(struct world *w, struct node *n, void *arg)
{
	struct instance *i = arg;

	(void)n;
	jsl_list_foreach_safe (it, &i->ahead)
		if (request_of(it)->ahead_until_us <= w->now_us)
			put_back(w, request_of(it));
}

static void hold_ahead(struct world *w, struct instance *i, struct request *q)
{
	q->ahead_until_us = w->now_us + JSL_INSTANCE_AHEAD_MS * MS;
	jsl_list_push_back(&i->ahead, &q->running);
	after(w, JSL_INSTANCE_AHEAD_MS * MS, i->worker, on_ahead_timeout, i);
}

void instance_run(struct world *w, struct instance *i, struct request *q)
{
	i->called_us = w->now_us;
	if (i->n_running < function_of(i)->settings.concurrency)
		begin(w, i, q);
	else if (expect(w, !q->pooled.has_stream,
			"W20: a call with a stream is sent ahead"))
		hold_ahead(w, i, q);
}

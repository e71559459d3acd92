/* SPDX-License-Identifier: BSD-2-Clause */
/* A gateway around a real router, as lib/app/gateway/invoke/invoker.c is, and its
 * clients. */

#include <assert.h>
#include <inttypes.h>

#include "base/util.h"
#include "world.h"

#define CALLS_MAX 128 /* of one key at one gateway */

static const char *const kinds[] = {"cancelled", "answered", "failed", "timeout",
				    "full",	 "refused",  "gone",   "lost"};

void gateway_start(struct world *w, struct node *g)
{
	g->router = jsl_router_new(jsl_rng_next(&w->rng));
	assert(g->router != NULL);
	jsl_list_init(&g->calls);
	jsl_list_init(&g->requests);
}

/* @kind 0: the client has left. */
static void end(struct world *w, struct call *c, enum jsl_answer_kind kind)
{
	struct function *f = c->version->function;

	trace(w, "call %p: %s after %" PRIu64 " ms", (void *)c, kinds[kind],
	      (w->now_us - c->began_us) / MS);
	rules_end(w, c, kind);
	c->ended = true;
	jsl_list_remove(&c->link);
	stream_release(c);
	if (c->caller != NULL)
		instance_resume(w, c->caller);
	f->streams -= c->has_head;
	f->ends[kind]++;
	f->slowest_us = jsl_max(f->slowest_us, w->now_us - c->began_us);
	w->hash = (w->hash ^ kind) * UINT64_C(0x100000001b3);
}

void gateway_end(struct world *w, struct node *g)
{
	jsl_list_foreach_safe (it, &g->calls) {
		struct call *c = jsl_container_of(it, struct call, link);

		jsl_router_cancel(g->router, &c->routed);
		end(w, c, 0);
	}
	jsl_router_free(g->router);
}

void gateway_members_changed(struct world *w, struct node *g)
{
	struct jsl_node_info infos[WORKERS_MAX];
	size_t n = node_members(w, g, infos);

	expect(w, jsl_router_set_members(g->router, infos, n) == 0, "out of memory");
}

/* ---- the ends of requests ---- */

static void note_loss(struct world *w, struct call *c)
{
	trace(w, "call %p: worker %" PRIu64 " is lost", (void *)c,
	      c->request->worker->id);
	rules_loss(w, c->request);
	c->losses++;
	c->lost_us = w->now_us;
}

static void take_head(struct world *w, struct request *q)
{
	struct call *c = q->call;

	c->answered = c->has_head = true;
	c->version->function->streams++;
	q->head.result.stream = c->stream;
	expect(w,
	       jsl_router_answered(c->gateway->router, w->now_us, &c->routed, &q->head),
	       "W5: the head of a response is dropped");
}

static void end_stream(struct world *w, struct call *c, enum jsl_answer_kind kind)
{
	jsl_router_cancel(c->gateway->router, &c->routed);
	end(w, c, kind);
}

void gateway_replied(struct world *w, struct request *q)
{
	struct jsl_router *router = q->gateway->router;
	struct call *c = q->call;

	if (q->is_probe) {
		jsl_router_probed(router, w->now_us, q->worker->id, q->probe.number,
				  &q->answer);
		return;
	}
	if (c == NULL) {
		jsl_router_pinged(router, q->worker->id, true);
		return;
	}
	if (c->has_head) {
		end_stream(w, c, q->answer.kind);
		return;
	}
	if (q->head.kind != 0) {
		take_head(w, q);
		return;
	}
	c->request = NULL;
	if (q->answer.kind == JSL_ANSWER_REFUSED)
		c->taken--;
	else
		c->answered = true;
	if (jsl_router_answered(router, w->now_us, &c->routed, &q->answer))
		end(w, c, q->answer.kind);
}

void gateway_failed(struct world *w, struct request *q, bool sent)
{
	struct jsl_router *router = q->gateway->router;
	struct call *c = q->call;

	if (q->is_probe) {
		jsl_router_probed(router, w->now_us, q->worker->id, q->probe.number,
				  NULL);
		return;
	}
	if (c == NULL) {
		jsl_router_pinged(router, q->worker->id, false);
		return;
	}
	if (sent)
		note_loss(w, c);
	else
		c->taken--;
	c->request = NULL;
	if (c->has_head)
		end_stream(w, c, JSL_ANSWER_LOST);
	else
		jsl_router_failed(router, w->now_us, &c->routed,
				  sent ? JSL_ROUTER_BROKEN : JSL_ROUTER_UNREACHABLE);
}

/* ---- the actions of the router ---- */

static void send_call(struct world *w, struct call *c, const struct jsl_router_action *a)
{
	struct node *worker = &w->nodes[a->worker - 1];

	trace(w,
	      "call %p: version %" PRIu64 " from %" PRIu64 " to %" PRIu64
	      ", part %u, patience %u",
	      (void *)c, c->version->number, c->gateway->id, worker->id, a->terms.part,
	      a->terms.patience_ms);
	rules_send(w, c, worker);
	if (!a->terms.ready_only)
		rules_cold_send(w, c, worker);
	c->request = request_send(w, c->gateway, worker, c);
	expect(w, c->request != NULL, "W2: a call goes to a node that is no member");
	if (c->request == NULL)
		return;
	c->request->terms = a->terms;
	c->taken++;
	w->repeats += c->losses > 0;
}

static void act_on_call(struct world *w, const struct jsl_router_action *a)
{
	struct call *c = jsl_container_of(a->call, struct call, routed);

	if (a->kind == JSL_ROUTER_SEND) {
		send_call(w, c, a);
	} else if (a->kind == JSL_ROUTER_RECALL) {
		note_loss(w, c);
		request_cancel(w, c->request);
		c->request = NULL;
	} else {
		end(w, c,
		    a->end == JSL_ROUTER_WORKER_LOST ? JSL_ANSWER_LOST : JSL_ANSWER_FULL);
	}
}

static void send_probe(struct world *w, struct node *g, const struct jsl_router_action *a)
{
	struct request *q = request_send(w, g, &w->nodes[a->worker - 1], NULL);

	if (q == NULL) {
		jsl_router_probed(g->router, w->now_us, a->worker, a->probe.number, NULL);
		return;
	}
	q->is_probe = true;
	q->probe = a->probe;
}

void gateway_act(struct world *w, struct node *g)
{
	struct jsl_router_action a;

	while (jsl_router_next(g->router, w->now_us, &a)) {
		if (a.kind == JSL_ROUTER_PROBE)
			send_probe(w, g, &a);
		else if (a.kind != JSL_ROUTER_PING)
			act_on_call(w, &a);
		else if (request_send(w, g, &w->nodes[a.worker - 1], NULL) == NULL)
			jsl_router_pinged(g->router, a.worker, false);
	}
}

/* ---- clients ---- */

static struct version *look_up(const struct node *g, const struct function *f)
{
	struct version *v = f->newest;

	while (v != NULL && v->created > g->edition)
		v = v->older;
	return v != NULL && !has_happened(v->deleted, g->edition) ? v : NULL;
}

static bool is_key_at_bound(const struct node *g, unsigned key)
{
	unsigned n = 0;

	if (jsl_router_stats(g->router).calls < CALLS_MAX)
		return false;
	jsl_list_foreach (it, &g->calls)
		n += jsl_container_of(it, struct call, link)->version->function->key ==
		     key;
	return n >= CALLS_MAX;
}

struct call *gateway_call_as(struct world *w, struct node *g, struct function *f,
			     bool get, enum shape shape, struct request *caller)
{
	struct jsl_version_settings settings = f->settings;
	struct version *v = look_up(g, f);
	struct call *c;

	if (!g->up || g->stopped || v == NULL || is_key_at_bound(g, f->key))
		return NULL;
	c = world_alloc(w, sizeof(*c));
	c->gateway = g;
	c->version = v;
	c->revision = has_happened(v->revised, g->edition);
	c->began_us = w->now_us;
	c->routed.repeatable = c->repeatable = get || f->repeat;
	c->routed.wait_ms = f->wait_ms;
	c->routed.nested = caller != NULL;
	c->caller = caller;
	c->shape = shape;
	if (shape != BUFFERED)
		stream_create(c);
	jsl_list_push_back(&g->calls, &c->link);
	f->calls++;
	settings.number = v->number;
	settings.placement = v->placement;
	settings.rollout = c->rollout = rollout_id(v, g->edition);
	expect(w, jsl_router_call(g->router, w->now_us, &settings, &c->routed) == 0,
	       "out of memory");
	node_act(w, g);
	return c;
}

struct call *gateway_call(struct world *w, struct node *g, struct function *f, bool get)
{
	enum shape shape = BUFFERED;

	if (f->stream_us != 0 && chance(w, 20))
		shape = (enum shape)between(w, DOWNLOAD,
					    f->settings.server ? HANDSHAKE : UPLOAD);
	return gateway_call_as(w, g, f, get, shape, NULL);
}

static void on_client_left(struct world *w, struct node *g, void *arg)
{
	struct call *c = arg;

	if (c->ended)
		return;
	if (c->request != NULL)
		request_cancel(w, c->request);
	jsl_router_cancel(g->router, &c->routed);
	end(w, c, 0);
}

static void on_client(struct world *w, struct node *none, void *arg)
{
	struct node *g = &w->nodes[w->n_workers + between(w, 0, w->n_gateways - 1)];
	struct function *f = arg;
	struct call *c;

	if (!w->calling || f->gap_us == 0)
		return;
	c = gateway_call(w, g, f, chance(w, f->get_percent));
	if (c != NULL && chance(w, f->leave_percent))
		after(w, between(w, 0, 2 * SECONDS), g, on_client_left, c);
	after(w, between(w, 0, 2 * f->gap_us), none, on_client, f);
}

void clients_start(struct world *w, struct function *f)
{
	after(w, between(w, 0, f->gap_us), NULL, on_client, f);
}

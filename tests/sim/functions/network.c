/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The model of jsl/request.h. Messages may overtake each other. A cut holds them until it
 * heals, as TCP does, and tells nobody. A request that fails may claim to have been sent
 * when it was not, and may still arrive after that.
 */

#include <inttypes.h>

#include "world.h"

#define RESEND_US	(200 * MS)
#define PING_TIMEOUT_US (10 * SECONDS)

void link_strike(struct world *w, struct link *l)
{
	if (l->faults++ == 0)
		l->since_us = w->now_us;
	l->struck_us = w->struck_us = w->now_us;
}

void link_heal(struct world *w, struct link *l)
{
	l->faults--;
	l->healed_us = w->struck_us = w->now_us;
}

static void on_mended(struct world *w, struct node *none, void *link)
{
	(void)none;
	((struct link *)link)->cuts--;
	link_heal(w, link);
}

void link_cut(struct world *w, struct node *gateway, struct node *worker, uint64_t us)
{
	struct link *l = &gateway->links[worker->index];

	trace(w, "gateway %" PRIu64 " is cut from worker %" PRIu64 " for %" PRIu64 " ms",
	      gateway->id, worker->id, us / MS);
	l->cuts++;
	link_strike(w, l);
	after(w, us, NULL, on_mended, l);
}

static uint64_t latency(struct world *w)
{
	return between(w, 50, chance(w, 1) ? 20 * MS : 300);
}

/* Returns true if the link of @q is cut. Then the world calls @fn again later. */
static bool is_held(struct world *w, struct request *q, event_fn fn)
{
	bool cut = q->gateway->links[q->worker->index].cuts > 0;

	if (cut)
		after(w, RESEND_US, NULL, fn, q);
	return cut;
}

static void close_request(struct request *q)
{
	q->closed = true;
	jsl_list_remove(&q->link);
}

/* ---- to the worker ---- */

static bool worker_lives(const struct request *q)
{
	return q->worker->up && q->worker->boot == q->worker_boot;
}

static void on_cancel(struct world *w, struct node *worker, void *q)
{
	(void)worker;
	worker_abandon(w, q);
}

static void carry_cancel(struct world *w, struct node *none, void *arg)
{
	struct request *q = arg;

	(void)none;
	if (!is_held(w, q, carry_cancel) && worker_lives(q))
		after(w, latency(w), q->worker, on_cancel, q);
}

void request_cancel(struct world *w, struct request *q)
{
	close_request(q);
	if (q->call != NULL)
		carry_cancel(w, NULL, q);
}

static void fail(struct world *w, struct request *q)
{
	bool sent = q->delivered || chance(w, 50);

	if (q->closed)
		return;
	q->cancelled |= !sent;
	request_cancel(w, q);
	gateway_failed(w, q, sent);
}

static void on_error(struct world *w, struct node *gateway, void *q)
{
	(void)gateway;
	fail(w, q);
}

/* The worker had died before: the connection is refused. */
static void on_refused(struct world *w, struct node *gateway, void *arg)
{
	struct request *q = arg;

	(void)gateway;
	if (q->closed)
		return;
	close_request(q);
	gateway_failed(w, q, false);
}

static void on_request(struct world *w, struct node *worker, void *arg)
{
	struct request *q = arg;

	if (q->cancelled)
		return;
	q->delivered = true;
	if (q->is_probe)
		q->answer = worker_probe(w, worker, &q->probe);
	if (q->call != NULL)
		worker_take(w, q);
	else
		request_reply(w, q);
}

static void carry_request(struct world *w, struct node *none, void *arg)
{
	struct request *q = arg;

	(void)none;
	if (q->cancelled || is_held(w, q, carry_request))
		return;
	if (worker_lives(q))
		after(w, latency(w), q->worker, on_request, q);
	else if (!q->closed)
		after(w, latency(w), q->gateway, on_refused, q);
}

struct request *request_send(struct world *w, struct node *gateway, struct node *worker,
			     struct call *call)
{
	struct request *q;

	if (!gateway->view[worker->index].listed)
		return NULL;
	q = world_alloc(w, sizeof(*q));
	q->gateway = gateway;
	q->worker = worker;
	q->worker_boot = gateway->view[worker->index].boot;
	q->call = call;
	q->sent_us = w->now_us;
	jsl_list_push_back(&gateway->requests, &q->link);
	if (call == NULL)
		after(w, PING_TIMEOUT_US, gateway, on_error, q);
	carry_request(w, NULL, q);
	return q;
}

/* ---- to the gateway ---- */

static void on_reply(struct world *w, struct node *gateway, void *arg)
{
	struct request *q = arg;

	if (q->closed)
		return;
	gateway->links[q->worker->index].heard_us = w->now_us;
	/* A streamed answer has two messages, and the first to arrive is its head. */
	if (q->head.kind == 0 || q->call->has_head)
		close_request(q);
	gateway_replied(w, q);
}

static void carry_reply(struct world *w, struct node *none, void *arg)
{
	struct request *q = arg;

	(void)none;
	if (!q->closed && !is_held(w, q, carry_reply))
		after(w, latency(w), q->gateway, on_reply, q);
}

void request_reply(struct world *w, struct request *q)
{
	carry_reply(w, NULL, q);
}

/* A reset follows the replies that were sent before it. */
static void carry_reset(struct world *w, struct node *none, void *arg)
{
	struct request *q = arg;

	(void)none;
	if (!q->closed && !is_held(w, q, carry_reset))
		after(w, 25 * MS, q->gateway, on_error, q);
}

void requests_fail(struct world *w, struct node *gateway, struct node *worker,
		   uint64_t spared)
{
	jsl_list_foreach_safe (it, &gateway->requests) {
		struct request *q = jsl_container_of(it, struct request, link);

		if (q->worker == worker && q->worker_boot != spared)
			fail(w, q);
	}
}

void requests_reset(struct world *w, struct node *n)
{
	each_gateway (g, w) {
		jsl_list_foreach_safe (it, &g->requests) {
			struct request *q = jsl_container_of(it, struct request, link);

			if (g == n)
				request_cancel(w, q);
			else if (q->worker == n)
				carry_reset(w, NULL, q);
		}
	}
}

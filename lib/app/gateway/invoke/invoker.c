/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The router on the loop; see invoker.h. Each event goes to the router, and pump() then
 * carries out the router's actions. pump() calls no callback, so nothing is reentered. A
 * warm call reads the clock twice, allocates twice, and leaves the timer alone (W11).
 */

#include "config.h"

#include <errno.h>
#include <event2/event.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include <jsl/instance.h>
#include <jsl/stream.h>

#include "app/functions/router/router.h"
#include "app/gateway/invoke/invoker.h"
#include "app/store/model/limits.h"
#include "base/cleanup.h"
#include "base/clock.h"
#include "base/log.h"

#define QUERY_TIMEOUT_MS 10000 /* the router does not wait for this to doubt a worker */
#define SLACK_MS	 60000 /* a worker enforces the limits of a call much sooner */

struct jsl_invoker {
	struct jsl_invoker_opts opts;
	struct jsl_router *router;
	struct event *timer;
	uint64_t armed_us;     /* the deadline that the timer has; UINT64_MAX: none */
	bool woken;	       /* the timer is active */
	bool stale;	       /* the router lacks a change of the members */
	struct jsl_list calls; /* those that the router has */
	struct jsl_list ended; /* calls whose callbacks wait for the loop */
	struct jsl_list queries;
	struct jsl_catalog_observer observer; /* only with opts.store */
};

struct jsl_invocation {
	struct jsl_router_call routed;
	struct jsl_invoker *invoker;
	struct jsl_list list;	   /* in `calls` or `ended` */
	struct jsl_blob *request;  /* encoded */
	struct jsl_blob *refusal;  /* the last one, for its message */
	struct jsl_stream *stream; /* of the request, or NULL */
	uint64_t request_id;	   /* of the node; 0: it is at no worker */
	uint64_t number, revision; /* of its endpoint */
	uint64_t limit_ms;	   /* of its start and its run */
	enum jsl_answer_kind kind; /* not 0: the router has ended it */
	const char *message;	   /* likewise */
	bool no_leader, no_volume; /* likewise */
	bool shared;		   /* the node has got a reference to `request` */
	bool delivering;	   /* its callback runs */
	bool streaming; /* its answer had a stream, so only a cancel frees it */
	jsl_invocation_fn done;
	void *arg;
};

/* An open ping or probe. */
struct query {
	struct jsl_invoker *invoker;
	struct jsl_list list;
	struct jsl_router_action action;
	uint64_t request_id;
};

static void pump(struct jsl_invoker *v, uint64_t now_us);

/* Let on_timer() run in this pass of the loop. */
static void wake(struct jsl_invoker *v)
{
	v->woken = true;
	event_active(v->timer, EV_TIMEOUT, 0);
}

/* ---- the ends of calls ---- */

static struct jsl_invocation *invocation_of(struct jsl_list *list)
{
	return jsl_container_of(list, struct jsl_invocation, list);
}

/* Frees what only a further attempt would need. */
static void release_request(struct jsl_invocation *c)
{
	jsl_blob_unref(jsl_steal(&c->request));
	jsl_blob_unref(jsl_steal(&c->refusal));
	jsl_stream_unref(jsl_steal(&c->stream));
	c->routed.stream = NULL;
}

static void invocation_free(struct jsl_invocation *c)
{
	jsl_list_remove(&c->list);
	release_request(c);
	free(c);
}

static const char *default_message(enum jsl_answer_kind kind)
{
	switch (kind) {
	case JSL_ANSWER_TIMEOUT: return "The call did not end in time";
	case JSL_ANSWER_FULL: return "No instance of the function became free in time";
	case JSL_ANSWER_GONE: return "This version of the function has been deleted";
	default: return "";
	}
}

/* The router has ended @c, or has accepted its streamed answer. */
static void deliver(struct jsl_invocation *c, struct jsl_invocation_end *end)
{
	struct jsl_call_result *result = &end->answer.result;

	if (result->message[0] == '\0')
		result->message = default_message(end->answer.kind);
	end->answer.queue_us += c->routed.waited_us;
	end->worker = c->routed.worker;
	end->repeated = c->routed.repeated;
	if (c->streaming) {
		release_request(c);
		c->done(c->arg, end);
		return;
	}
	c->delivering = true;
	c->done(c->arg, end);
	invocation_free(c);
}

/* The router has ended @c without an answer. Its callback follows from the loop. */
static void end_later(struct jsl_invocation *c, enum jsl_answer_kind kind,
		      const char *message)
{
	c->kind = kind;
	c->message = message;
	jsl_list_remove(&c->list);
	jsl_list_push_back(&c->invoker->ended, &c->list);
	wake(c->invoker);
}

static void end_by_router(struct jsl_invocation *c, enum jsl_router_end end)
{
	struct jsl_message_answer refusal;

	c->no_leader = end == JSL_ROUTER_NO_LEADER;
	c->no_volume = end == JSL_ROUTER_NO_VOLUME;
	if (c->streaming)
		c->kind = JSL_ANSWER_LOST; /* the recall has failed its streams */
	else if (end == JSL_ROUTER_WORKER_LOST)
		end_later(c, JSL_ANSWER_LOST,
			  "The worker was lost during the call, which may have run");
	else if (end == JSL_ROUTER_OLD_WORKERS)
		end_later(c, JSL_ANSWER_FULL,
			  "WebSocket needs a worker of 0.4 for this function; upgrade "
			  "the peers");
	else if (c->no_leader)
		end_later(c, JSL_ANSWER_FULL,
			  "The function cannot start while the cluster has no leader");
	else if (c->no_volume)
		end_later(c, JSL_ANSWER_FULL,
			  "The worker with the function's volume is unavailable");
	else if (jsl_message_answer_decode(c->refusal, &refusal) == 0)
		end_later(c, JSL_ANSWER_FULL, refusal.result.message);
	else
		end_later(c, JSL_ANSWER_FULL,
			  "No worker that can run this handler was available in time");
}

static void deliver_ended(struct jsl_invoker *v)
{
	while (!jsl_list_empty(&v->ended)) {
		struct jsl_invocation *c = invocation_of(v->ended.next);
		struct jsl_invocation_end end = {
			.answer.kind = c->kind,
			.answer.result = {.message = c->message, .detail = ""},
			.no_leader = c->no_leader,
			.no_volume = c->no_volume,
		};

		end.answer.result.status = c->kind == JSL_ANSWER_TIMEOUT
						   ? JSL_STATUS_TIME_LIMIT
						   : JSL_STATUS_INTERNAL;
		deliver(c, &end);
	}
}

/* ---- requests ---- */

static bool is_congestion(int err)
{
	return err == -ENOBUFS || err == -ENOMEM;
}

/* The worker is still there, so @c is not repeated (W5). */
static void give_up(struct jsl_invocation *c, enum jsl_answer_kind kind,
		    const char *message)
{
	jsl_log_write(&c->invoker->opts.log, JSL_LOG_VERBOSE, "gateway",
		      "a call at worker %" PRIu64 " has failed: %s", c->routed.worker,
		      message);
	jsl_router_cancel(c->invoker->router, &c->routed);
	end_later(c, kind, message);
}

static void request_failed(struct jsl_invocation *c, uint64_t now_us, int err, bool sent)
{
	struct jsl_router *router = c->invoker->router;

	if (!sent)
		jsl_router_failed(router, now_us, &c->routed,
				  is_congestion(err) ? JSL_ROUTER_CONGESTED
						     : JSL_ROUTER_UNREACHABLE);
	else if (err == -ETIMEDOUT)
		give_up(c, JSL_ANSWER_TIMEOUT, "The worker did not answer in time");
	else if (is_congestion(err))
		give_up(c, JSL_ANSWER_LOST, "A node had no room for the answer");
	else
		jsl_router_failed(router, now_us, &c->routed, JSL_ROUTER_BROKEN);
}

static int decode_reply(const struct jsl_node_reply *reply,
			struct jsl_message_answer *ret_answer)
{
	int r = jsl_message_answer_decode(reply->data, ret_answer);

	if (r == 0 && ret_answer->kind == JSL_ANSWER_ANSWERED)
		ret_answer->result.stream = reply->stream;
	return r;
}

static void on_reply(void *arg, const struct jsl_node_reply *reply)
{
	struct jsl_invocation *c = arg;
	struct jsl_invoker *v = c->invoker;
	struct jsl_invocation_end end = {.reply = reply->data};
	uint64_t now_us = jsl_now_us();
	bool answered = false;

	if (reply->err != 0) {
		request_failed(c, now_us, reply->err, reply->sent);
	} else if (decode_reply(reply, &end.answer) < 0) {
		give_up(c, JSL_ANSWER_LOST, "The worker sent no valid answer");
	} else if (jsl_router_answered(v->router, now_us, &c->routed, &end.answer)) {
		answered = true;
		end.no_volume = end.answer.kind == JSL_ANSWER_FULL &&
				end.answer.result.status == JSL_ANSWER_NO_VOLUME;
	} else {
		jsl_blob_unref(c->refusal);
		c->refusal = jsl_blob_ref(reply->data);
	}
	c->streaming = answered && end.answer.result.stream != NULL;
	if (!c->streaming)
		c->request_id = 0;
	pump(v, now_us);
	if (answered)
		deliver(c, &end);
}

/* The node may still hold the bytes of an earlier attempt, so a later one gets a copy. */
static int set_terms(struct jsl_invocation *c, const struct jsl_message_terms *terms)
{
	if (c->shared) {
		struct jsl_blob *copy =
			jsl_blob_new(jsl_blob_data(c->request), jsl_blob_len(c->request));

		if (copy == NULL)
			return -ENOMEM;
		jsl_blob_unref(c->request);
		c->request = copy;
		c->shared = false;
	}
	jsl_message_call_set_terms(c->request, terms);
	return 0;
}

/* An upload takes as long as its client needs. The worker limits its pauses (W21). */
static uint64_t timeout_ms(const struct jsl_invocation *c,
			   const struct jsl_message_terms *terms)
{
	if (c->stream != NULL && !c->routed.handshake)
		return 0;
	return terms->queue_wait_ms + c->limit_ms + SLACK_MS;
}

static void send_call(struct jsl_invocation *c, uint64_t now_us,
		      const struct jsl_router_action *a)
{
	const struct jsl_gateway_cluster *cluster = &c->invoker->opts.cluster;
	int r = set_terms(c, &a->terms);

	if (r == 0)
		r = cluster->request_stream(cluster->arg, a->worker, c->request,
					    c->stream, timeout_ms(c, &a->terms), on_reply,
					    c, &c->request_id);
	if (r == 0)
		c->shared = true;
	else
		request_failed(c, now_us, r, false);
}

static void recall(struct jsl_invocation *c)
{
	const struct jsl_gateway_cluster *cluster = &c->invoker->opts.cluster;

	if (c->request_id != 0)
		cluster->cancel_request(cluster->arg, c->request_id);
	c->request_id = 0;
}

/* ---- pings and probes ---- */

static void query_free(struct query *q)
{
	jsl_list_remove(&q->list);
	free(q);
}

static void report_query(struct jsl_invoker *v, uint64_t now_us,
			 const struct jsl_router_action *a,
			 const struct jsl_node_reply *reply)
{
	struct jsl_message_answer answer;

	if (a->kind == JSL_ROUTER_PING)
		jsl_router_pinged(v->router, a->worker, reply->err == 0);
	else if (reply->err == 0 && jsl_message_answer_decode(reply->data, &answer) == 0)
		jsl_router_probed(v->router, now_us, a->worker, a->probe.number, &answer);
	else
		jsl_router_probed(v->router, now_us, a->worker, a->probe.number, NULL);
}

static void on_query_reply(void *arg, const struct jsl_node_reply *reply)
{
	struct query *q = arg;
	struct jsl_invoker *v = q->invoker;
	uint64_t now_us = jsl_now_us();

	report_query(v, now_us, &q->action, reply);
	query_free(q);
	pump(v, now_us);
}

static void send_query(struct jsl_invoker *v, uint64_t now_us,
		       const struct jsl_router_action *a)
{
	const struct jsl_gateway_cluster *cluster = &v->opts.cluster;
	const uint8_t ping = JSL_MESSAGE_PING;
	jsl_autounref struct jsl_blob *request =
		a->kind == JSL_ROUTER_PING ? jsl_blob_new(&ping, sizeof(ping))
					   : jsl_message_probe_encode(&a->probe);
	struct query *q = malloc(sizeof(*q));
	int r = -ENOMEM;

	if (q != NULL && request != NULL)
		r = cluster->request(cluster->arg, a->worker, request, QUERY_TIMEOUT_MS,
				     on_query_reply, q, &q->request_id);
	if (r != 0) {
		free(q);
		report_query(v, now_us, a, &(struct jsl_node_reply){.err = r});
		return;
	}
	q->invoker = v;
	q->action = *a;
	jsl_list_push_back(&v->queries, &q->list);
}

/* ---- the loop ---- */

/* Without memory the members stay stale, and the next event tries again. */
static void refresh(struct jsl_invoker *v)
{
	size_t n;
	jsl_autofree struct jsl_node_info *infos =
		jsl_gateway_cluster_members(&v->opts.cluster, &n);

	v->stale = infos == NULL || jsl_router_set_members(v->router, infos, n) < 0;
}

static void arm(struct jsl_invoker *v, uint64_t now_us)
{
	uint64_t deadline = jsl_router_deadline(v->router);
	uint64_t us = deadline > now_us ? deadline - now_us : 0;
	struct timeval tv = jsl_timeval(us);

	/* event_add() would take back an event_active(). on_timer() arms the timer then.
	 */
	if (deadline == v->armed_us || deadline == UINT64_MAX || v->woken)
		return;
	if (event_add(v->timer, &tv) == 0)
		v->armed_us = deadline;
}

/* W1. A revision shrinks only when the store is restored, and then no worker has it. */
static bool has_lost_revision(const struct jsl_invocation *c)
{
	const struct jsl_store_client *store = c->invoker->opts.store;
	const Store__Endpoint *e =
		store != NULL
			? jsl_catalog_get(jsl_store_client_catalog(store), c->number)
			: NULL;

	return e != NULL && e->revision < c->revision;
}

static void act(struct jsl_invoker *v, uint64_t now_us, const struct jsl_router_action *a)
{
	struct jsl_invocation *c;

	if (a->kind == JSL_ROUTER_PING || a->kind == JSL_ROUTER_PROBE) {
		send_query(v, now_us, a);
		return;
	}
	c = jsl_container_of(a->call, struct jsl_invocation, routed);
	if (a->kind == JSL_ROUTER_SEND && has_lost_revision(c))
		give_up(c, c->routed.repeated ? JSL_ANSWER_LOST : JSL_ANSWER_GONE,
			"The store was restored during the call");
	else if (a->kind == JSL_ROUTER_SEND)
		send_call(c, now_us, a);
	else if (a->kind == JSL_ROUTER_RECALL)
		recall(c);
	else
		end_by_router(c, a->end);
}

static void pump(struct jsl_invoker *v, uint64_t now_us)
{
	struct jsl_router_action action;

	if (v->stale)
		refresh(v);
	if (v->opts.store != NULL)
		jsl_router_set_leaderless(
			v->router, jsl_store_client_is_leaderless(v->opts.store, now_us));
	while (jsl_router_next(v->router, now_us, &action))
		act(v, now_us, &action);
	arm(v, now_us);
}

static void on_timer(evutil_socket_t fd, short what, void *arg)
{
	struct jsl_invoker *v = arg;
	uint64_t now_us = jsl_now_us();

	(void)fd;
	(void)what;
	v->armed_us = UINT64_MAX;
	v->woken = false;
	jsl_router_timer(v->router, now_us);
	pump(v, now_us);
	deliver_ended(v);
}

/* Changes often come in bursts, so the members are read once, by the next event. */
void jsl_invoker_changed(struct jsl_invoker *v)
{
	v->stale = true;
	wake(v);
}

/* V7: the calls that wait for a volume follow it to its new worker. */
static void on_endpoint(void *arg, uint64_t number)
{
	struct jsl_invoker *v = arg;
	const Store__Endpoint *e =
		jsl_catalog_get(jsl_store_client_catalog(v->opts.store), number);
	struct jsl_version_settings version;

	if (e == NULL)
		jsl_router_forget(v->router, number);
	if (e == NULL || e->volume == NULL)
		return;
	version = jsl_version_settings_of(e);
	jsl_router_describe(v->router, &version);
	wake(v);
}

bool jsl_invoker_has_worker(struct jsl_invoker *v)
{
	pump(v, jsl_now_us());
	return jsl_router_stats(v->router).usable > 0;
}

bool jsl_invoker_awaits_start(const struct jsl_invoker *v)
{
	jsl_list_foreach (it, &v->calls)
		if (jsl_router_awaits_start(v->router, &invocation_of(it)->routed))
			return true;
	return false;
}

/* ---- calls ---- */

static bool may_repeat(const Store__Endpoint *endpoint, const struct jsl_call *call)
{
	/* W5: a second run needs the whole body. A handshake has none. */
	if (call->stream != NULL && (call->flags & JSL_CALL_WEBSOCKET) == 0)
		return false;
	return endpoint->repeat || strcmp(call->method, "GET") == 0 ||
	       strcmp(call->method, "HEAD") == 0;
}

static int route(struct jsl_invocation *c, uint64_t now_us, const Store__Endpoint *e)
{
	struct jsl_invoker *v = c->invoker;
	Store__Limits limits =
		jsl_limits_resolve(NULL, e->limits, &v->opts.ceiling, NULL);
	struct jsl_version_settings version = jsl_version_settings_of(e);

	c->routed.wait_ms = limits.queue_wait_ms;
	c->limit_ms = limits.compile_wall_ms +
		      (uint64_t)JSL_INSTANCE_START_FACTOR * e->start_ms + limits.wall_ms;
	return jsl_router_call(v->router, now_us, &version, &c->routed);
}

int jsl_invoker_call(struct jsl_invoker *v, const Store__Endpoint *endpoint,
		     const struct jsl_call *call, bool nested, jsl_invocation_fn done,
		     void *arg, struct jsl_invocation **ret_invocation)
{
	struct jsl_message_call message = {
		.number = endpoint->number,
		.revision = endpoint->revision,
		.rollout = endpoint->rollout,
		.call = *call,
	};
	struct jsl_invocation *c = malloc(sizeof(*c));
	uint64_t now_us = jsl_now_us();
	int r;

	if (c == NULL)
		return -ENOMEM;
	*c = (struct jsl_invocation){.invoker = v, .done = done, .arg = arg};
	c->number = endpoint->number;
	c->revision = endpoint->revision;
	c->routed.repeatable = may_repeat(endpoint, call);
	c->routed.nested = nested;
	c->routed.handshake = (call->flags & JSL_CALL_WEBSOCKET) != 0;
	c->routed.stream = c->stream = jsl_stream_ref(call->stream);
	jsl_list_push_back(&v->calls, &c->list);
	r = jsl_message_call_encode(&message, &c->request);
	if (r == 0)
		r = route(c, now_us, endpoint);
	if (r < 0) {
		invocation_free(c);
		return r;
	}
	pump(v, now_us);
	*ret_invocation = c;
	return 0;
}

void jsl_invoker_cancel(struct jsl_invocation *c)
{
	if (c->delivering)
		return;
	/* Streams end by themselves, and a tunnel's last bytes may still be on their way.
	 */
	if (!c->streaming)
		recall(c);
	if (c->kind == 0)
		jsl_router_cancel(c->invoker->router, &c->routed);
	invocation_free(c);
}

/* ---- the invoker ---- */

int jsl_invoker_new(struct jsl_invoker **ret_invoker, const struct jsl_invoker_opts *opts)
{
	struct jsl_invoker *v = calloc(1, sizeof(*v));

	if (v == NULL)
		return -ENOMEM;
	v->opts = *opts;
	v->armed_us = UINT64_MAX;
	v->stale = true;
	jsl_list_init(&v->calls);
	jsl_list_init(&v->ended);
	jsl_list_init(&v->queries);
	v->observer = (struct jsl_catalog_observer){.on_change = on_endpoint, .arg = v};
	if (opts->store != NULL)
		jsl_catalog_observe(jsl_store_client_catalog(opts->store), &v->observer);
	v->router = jsl_router_new(0); /* no client chooses the keys of its tables */
	v->timer = evtimer_new(opts->base, on_timer, v);
	if (v->router == NULL || v->timer == NULL) {
		jsl_invoker_free(v);
		return -ENOMEM;
	}
	*ret_invoker = v;
	return 0;
}

void jsl_invoker_free(struct jsl_invoker *v)
{
	if (v == NULL)
		return;
	if (v->opts.store != NULL)
		jsl_catalog_unobserve(&v->observer);
	jsl_list_foreach_safe (it, &v->calls)
		jsl_invoker_cancel(invocation_of(it));
	jsl_list_foreach_safe (it, &v->ended)
		invocation_free(invocation_of(it));
	jsl_list_foreach_safe (it, &v->queries) {
		struct query *q = jsl_container_of(it, struct query, list);

		v->opts.cluster.cancel_request(v->opts.cluster.arg, q->request_id);
		query_free(q);
	}
	if (v->timer != NULL)
		event_free(v->timer);
	jsl_router_free(v->router);
	free(v);
}

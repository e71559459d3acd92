/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Runs a request; see run.h. A flight is a job that has not ended, with the exchanges
 * that wait for it. It always has at least one. The first gets the response as a fresh
 * one, the others as a cached one.
 */

#include "config.h"

#include <errno.h>
#include <string.h>

#include "app/gateway/cache/hash.h"
#include "app/gateway/core/auth.h"
#include "app/gateway/jobs/events.h"
#include "app/gateway/jobs/run.h"
#include "app/gateway/jobs/run_events.h"
#include "app/store/model/limits.h"
#include "app/store/model/references.h"
#include "app/store/model/results.h"
#include "app/store/state/payload.h"
#include "base/cleanup.h"

struct jsl_flight {
	struct jsl_map_node node; /* in the gateway's flights, if others may join */
	bool joinable;
	struct jsl_gateway *gateway;
	const struct jsl_run_kind *kind;
	struct jsl_cache_key hash;
	uint64_t generation;	 /* of the cache when the job was submitted */
	struct jsl_list waiters; /* of struct waiter, the first request first */
	struct jsl_list keys;	 /* of struct jsl_idempotency_key, without a response */
	struct jsl_queue_id job;
	struct jsl_store_rpc *call; /* NULL: the job is in the queue */
	struct jsl_charge charge;   /* for the bytes of the call */
	char context[];
};

/* The context of an exchange that has joined a flight. */
struct waiter {
	struct jsl_list node;
	struct jsl_exchange *exchange;
	struct jsl_flight *flight; /* NULL after the flight has ended */
};

/* A request on its way to a response or a flight. */
struct run {
	struct jsl_exchange *x;
	struct jsl_reader *reader;
	const struct jsl_run_kind *kind;
	const Store__Request *request;
	const char *context;
	bool shared;		   /* it may get the response of an identical request */
	bool idempotent;	   /* it has an Idempotency-Key */
	struct jsl_cache_key hash; /* if it is idempotent, or its kind shared */
	struct jsl_cache_key idempotency_key; /* if it is idempotent */
};

/* ---- the end of a flight ---- */

/* Idempotency-Keys get the response @resp. Without one they are forgotten. */
static void settle_keys(struct jsl_gateway *g, struct jsl_list *keys,
			struct jsl_response *resp)
{
	jsl_list_foreach_safe (it, keys)
		jsl_idempotency_settle(
			&g->idempotency,
			jsl_container_of(it, struct jsl_idempotency_key, list), resp);
}

/* Later requests can no longer join the flight. */
static void land(struct jsl_flight *f, struct jsl_response *final)
{
	if (f->joinable)
		jsl_map_remove(&f->gateway->flights, &f->node);
	f->gateway->n_flights--;
	jsl_charge_release(&f->charge);
	settle_keys(f->gateway, &f->keys, final);
}

static struct jsl_exchange *pop_waiter(struct jsl_flight *f)
{
	struct jsl_list *it = jsl_list_pop_front(&f->waiters);
	struct waiter *w;

	if (it == NULL)
		return NULL;
	w = jsl_container_of(it, struct waiter, node);
	w->flight = NULL;
	return w->exchange;
}

static void leave_flight(struct jsl_exchange *x, void *context)
{
	struct waiter *w = context;
	struct jsl_flight *f = w->flight;
	struct jsl_gateway *g = x->gateway;

	if (f == NULL)
		return;
	jsl_list_remove(&w->node);
	if (!jsl_list_empty(&f->waiters))
		return;
	land(f, NULL);
	if (f->call != NULL)
		jsl_store_client_forget(g->store_client, f->call);
	else
		g->cluster.cancel(g->cluster.arg, f->job);
	free(f);
}

static const struct jsl_context_type waiter_context = {
	.size = sizeof(struct waiter),
	.cleanup = leave_flight,
};

/* A shared response adds nothing to a congestion. The server still holds a key to its
 * bound. */
static void deliver(struct jsl_exchange *x, const struct jsl_run_kind *kind,
		    const struct jsl_response *resp, bool cached)
{
	struct jsl_events *e = jsl_events_of(x);

	if (resp == NULL) {
		jsl_exchange_unavailable(x, "Out of memory");
	} else if (e != NULL && (e->begun || resp->code < 500)) {
		if (jsl_exchange_has_room(x, jsl_blob_len(resp->result)))
			jsl_run_events_end(x, resp, cached);
	} else if (kind->shared || jsl_exchange_has_room(x, jsl_blob_len(resp->body))) {
		if (kind->on_cold_start != NULL && resp->ran && !cached)
			kind->on_cold_start(x);
		jsl_response_send(resp, x->req, cached);
		jsl_exchange_free(x);
	}
}

static void finish(struct jsl_flight *f, const struct jsl_outcome *o)
{
	struct jsl_gateway *g = f->gateway;
	bool goes_on = f->kind->then != NULL &&
		       (o->status == JSL_STATUS_OK || f->kind->render == NULL);
	struct jsl_response *resp = goes_on ? NULL : f->kind->render(g, o, f->context);
	struct jsl_account *account = f->charge.account; /* its waiters keep it */
	struct jsl_exchange *x;

	jsl_job_stats_record(&g->ended, &g->log, o,
			     resp != NULL ? resp->code : jsl_outcome_code(o->status));
	land(f, jsl_outcome_is_final(o) ? resp : NULL);
	if (resp != NULL && f->kind->shared && jsl_outcome_is_cacheable(o) &&
	    f->generation == g->cache.generation)
		jsl_cache_put(&g->cache, &f->hash, resp, account);
	for (bool cached = false; (x = pop_waiter(f)) != NULL; cached = true)
		if (goes_on)
			f->kind->then(x, o);
		else
			deliver(x, f->kind, resp, cached);
	jsl_response_unref(resp);
	free(f);
}

/* ---- the two transports ---- */

static void on_queue_end(void *arg, const struct jsl_queue_message *end)
{
	struct jsl_flight *f = arg;
	struct jsl_outcome o;

	f->gateway->full +=
		end->outcome == JSL_QUEUE_REJECTED && end->reason == JSL_QUEUE_FULL;
	jsl_outcome_of_queue(&o, f->job, end);
	finish(f, &o);
	jsl_outcome_deinit(&o);
}

static int submit_to_queue(struct jsl_flight *f, const struct run *run)
{
	struct jsl_node_job_opts opts = JSL_NODE_JOB_OPTS_INIT;
	struct jsl_gateway *g = f->gateway;
	const Store__Limits none = STORE__LIMITS__INIT;
	const Store__Limits *own =
		run->request->limits != NULL ? run->request->limits : &none;
	Store__Limits limits = jsl_limits_resolve(own, NULL, &g->ceiling, NULL);
	struct jsl_plan plan;
	int r;

	/* The worker supplies the limits that the request lacks. */
	jsl_plan_init(&plan, run->request, NULL);
	r = jsl_plan_payload(&plan, NULL, own, JSL_PLAN_LIMIT_ERRORS, &opts.payload);
	opts.wait_ms = g->queue_wait_ms;
	opts.limit_ms = (uint64_t)limits.compile_wall_ms + limits.wall_ms; /* Q13 */
	if (run->shared) /* the leader joins identical jobs of several gateways */
		memcpy(opts.key.bytes, f->hash.bytes, sizeof(opts.key.bytes));
	opts.result = on_queue_end;
	opts.arg = f;
	if (r == 0)
		r = g->cluster.submit(g->cluster.arg, &opts, &f->job);
	jsl_blob_unref(opts.payload);
	return r;
}

static void on_store_reply(void *arg, const Store__RpcReply *reply)
{
	struct jsl_flight *f = arg;
	char message[JSL_RESULTS_MESSAGE_MAX];
	struct jsl_exchange *x;
	struct jsl_outcome o;

	if (reply->code == STORE__CODE__OK) {
		jsl_outcome_of_store(&o, reply->jobs[0], reply->jobs[0]->whole);
		if (!f->kind->lenient)
			o.status = jsl_results_judge(o.status, &o.result, message);
		finish(f, &o);
		jsl_outcome_deinit(&o);
		return;
	}
	f->gateway->full += reply->code == STORE__CODE__FULL;
	land(f, NULL);
	while ((x = pop_waiter(f)) != NULL)
		x->on_refusal(x, reply);
	free(f);
}

static int call_store(struct jsl_flight *f, const struct run *run)
{
	jsl_autounref struct jsl_blob *packed =
		jsl_request_pack(run->reader, run->request);
	Store__RpcRequest q = STORE__RPC_REQUEST__INIT;

	if (packed == NULL)
		return run->reader->status == 413 ? -E2BIG : -ENOMEM;
	if (!jsl_exchange_may_take(run->x, JSL_RESOURCE_REQUESTS, jsl_blob_len(packed)))
		return -EDQUOT;
	jsl_charge_set(&f->charge, f->charge.account, JSL_RESOURCE_REQUESTS,
		       jsl_blob_len(packed));
	q.kind = f->kind->rpc != 0 ? f->kind->rpc : JSL_STORE_RPC(CALL);
	JSL_STORE_SET(&q, request, jsl_store_bytes(packed));
	if (jsl_http_is_stranger(run->x->req))
		q.name = run->request->function; /* its owner pays */
	if (f->kind->prepare != NULL)
		f->kind->prepare(run->x, &q);
	if (f->kind->compile_only)
		JSL_STORE_SET(&q, compile_only, true);
	f->call = jsl_exchange_send(run->x, &q, 0, on_store_reply, f);
	memcpy(f->job.bytes, run->x->id, sizeof(f->job.bytes));
	return f->call != NULL ? 0 : -ENOBUFS;
}

/* ---- the start of a flight ---- */

/* Unless a run is shared, only a repetition with its Idempotency-Key may join. */
static const struct jsl_cache_key *flight_key(const struct run *run)
{
	if (run->shared)
		return &run->hash;
	return run->idempotent ? &run->idempotency_key : NULL;
}

static struct jsl_flight *find(struct jsl_gateway *g, const struct run *run)
{
	const struct jsl_cache_key *key = flight_key(run);
	struct jsl_map_node *n =
		key != NULL ? jsl_map_get(&g->flights, jsl_cache_map_key(key)) : NULL;
	struct jsl_flight *f;

	if (n == NULL)
		return NULL;
	f = jsl_container_of(n, struct jsl_flight, node);
	return memcmp(&f->hash, &run->hash, sizeof(f->hash)) == 0 ? f : NULL;
}

/* Only the leader knows the stored files (S26). A client that wants events gives up the
 * direct way if the store can take its job now. */
static bool goes_direct(const struct jsl_gateway *g, const struct run *run)
{
	if (!run->kind->direct || jsl_http_key(run->x->req) != NULL ||
	    jsl_references_exist(run->request))
		return false;
	return jsl_events_of(run->x) == NULL ||
	       !jsl_store_client_has_leader(g->store_client) ||
	       store__request__get_packed_size(run->request) > JSL_STORE_REQUEST_MAX;
}

static int start(struct jsl_gateway *g, const struct run *run, struct jsl_flight **ret_f)
{
	jsl_autofree struct jsl_flight *f =
		calloc(1, sizeof(*f) + strlen(run->context) + 1);
	const struct jsl_cache_key *key = flight_key(run);
	int r;

	if (f == NULL || (key != NULL &&
			  jsl_map_put(&g->flights, jsl_cache_map_key(key), &f->node) < 0))
		return -ENOMEM;
	f->joinable = key != NULL;
	f->gateway = g;
	f->kind = run->kind;
	f->hash = run->hash;
	f->generation = g->cache.generation;
	jsl_list_init(&f->waiters);
	jsl_list_init(&f->keys);
	strcpy(f->context, run->context);
	jsl_charge_set(&f->charge, jsl_http_account(run->x->req), JSL_RESOURCE_REQUESTS,
		       0);
	g->n_flights++;
	r = goes_direct(g, run) ? submit_to_queue(f, run) : call_store(f, run);
	if (r < 0) {
		land(f, NULL);
		return r;
	}
	g->jobs++;
	*ret_f = jsl_steal(&f);
	return 0;
}

/* Without memory the key is not remembered, and a retry runs the program again. */
static void remember_key(struct jsl_gateway *g, const struct run *run,
			 struct jsl_list *owner)
{
	if (run->idempotent &&
	    jsl_idempotency_get(&g->idempotency, &run->idempotency_key) == NULL)
		(void)jsl_idempotency_add(&g->idempotency, &run->idempotency_key,
					  &run->hash, owner,
					  jsl_http_account(run->x->req));
}

static int serve_by_flight(struct jsl_gateway *g, const struct run *run)
{
	struct waiter *w = jsl_exchange_require(run->x, run->reader, &waiter_context);
	struct jsl_flight *f = find(g, run);
	bool joins = f != NULL;
	int r = 0;

	if (w == NULL)
		return -ENOMEM;
	/* The Idempotency-Key of a request stays with the flight if its client leaves. */
	if (joins && run->idempotent &&
	    !jsl_exchange_may_take(run->x, JSL_RESOURCE_REQUESTS,
				   sizeof(struct jsl_idempotency_key)))
		return -EDQUOT;
	if (joins)
		g->joined++;
	else
		r = start(g, run, &f);
	if (r == -EDQUOT)
		return r;
	if (r < 0) {
		g->full += r == -ENOBUFS;
		jsl_reader_refuse(run->reader, 503, "%s",
				  r == -ENOBUFS ? JSL_GATEWAY__BUSY : "Out of memory");
		return r;
	}
	remember_key(g, run, &f->keys);
	w->exchange = run->x;
	w->flight = f;
	jsl_list_push_back(&f->waiters, &w->node);
	jsl_http_drop_body(run->x->req);
	if (jsl_events_of(run->x) != NULL && f->call != NULL)
		jsl_run_events_watch(run->x, f->job, joins);
	return 0;
}

/* ---- responses without a job ---- */

/* Returns whether the Idempotency-Key led to a response or a refusal. */
static bool serve_replay(struct jsl_gateway *g, const struct run *run)
{
	const struct jsl_idempotency_key *key =
		jsl_idempotency_get(&g->idempotency, &run->idempotency_key);

	if (key == NULL)
		return false;
	if (memcmp(&key->request, &run->hash, sizeof(run->hash)) != 0) {
		jsl_reader_refuse(run->reader, 422,
				  "Idempotency-Key was used for another request");
		return true;
	}
	if (key->response == NULL)
		return false; /* the first request is in flight: join it */
	g->replayed++;
	deliver(run->x, run->kind, key->response, true);
	return true;
}

static bool serve_cached(struct jsl_gateway *g, const struct run *run)
{
	struct jsl_response *resp = jsl_cache_get(&g->cache, &run->hash);
	struct jsl_list keys;

	if (resp == NULL)
		return false;
	jsl_list_init(&keys);
	remember_key(g, run, &keys);
	settle_keys(g, &keys, resp);
	deliver(run->x, run->kind, resp, true);
	return true;
}

static bool hash(struct jsl_gateway *g, struct run *run)
{
	const Store__ApiKey *client = jsl_auth_key(g, run->x->req);
	Store__ApiKey strangers = STORE__API_KEY__INIT;

	/* Callers without a key share no responses with the administrators. */
	if (jsl_http_is_stranger(run->x->req))
		client = &strangers;
	/* The key may have been deleted while the body arrived. */
	if (client == NULL && jsl_http_key(run->x->req) != NULL)
		return jsl_reader_refuse(run->reader, 401, "Unauthorized");
	if (jsl_hash_request(g->hash, client, run->kind->name, run->request,
			     &run->hash) &&
	    (!run->idempotent ||
	     jsl_hash_idempotency_key(g->hash, client, run->x->head.idempotency_key,
				      &run->idempotency_key)))
		return true;
	return jsl_reader_refuse(run->reader, 503, "Out of memory");
}

int jsl_run(struct jsl_exchange *x, struct jsl_reader *r, const struct jsl_run_kind *kind,
	    const Store__Request *request, const char *context)
{
	struct jsl_gateway *g = x->gateway;
	struct run run = {
		.x = x,
		.reader = r,
		.kind = kind,
		.request = request,
		.context = context != NULL ? context : "",
		.shared = kind->shared && !x->head.no_cache,
		.idempotent = x->head.idempotency_key != NULL && kind->then == NULL,
	};

	if ((kind->shared || run.idempotent) && !hash(g, &run))
		return -EINVAL;
	if ((run.idempotent && serve_replay(g, &run)) ||
	    (run.shared && serve_cached(g, &run)))
		return r->status == 0 ? 0 : -EINVAL;
	return serve_by_flight(g, &run);
}

/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The gateway's link to the store: its client with a clock and a timer, and the fields
 * that every request to the store has.
 */

#include "config.h"

#include <errno.h>
#include <event2/event.h>
#include <openssl/rand.h>
#include <time.h>

#include "app/gateway/core/exchange.h"
#include "app/store/model/limits.h"
#include "base/clock.h"
#include "base/log.h"

#define RPC_BYTES_MAX (128u << 20) /* of the requests of open RPCs */
#define US_PER_S      UINT64_C(1000000)

static void arm(struct jsl_gateway *g)
{
	uint64_t deadline = jsl_store_client_deadline(g->store_client),
		 now = jsl_now_us();
	uint64_t us = deadline > now ? deadline - now : 0;
	struct timeval tv = {(time_t)(us / US_PER_S), (suseconds_t)(us % US_PER_S)};

	if (deadline != UINT64_MAX)
		event_add(g->store_timer, &tv);
}

static void on_timer(evutil_socket_t fd, short what, void *arg)
{
	struct jsl_gateway *g = arg;

	(void)fd;
	(void)what;
	jsl_store_client_timer(g->store_client, jsl_now_us());
	arm(g);
}

void jsl_gateway_service(struct jsl_gateway *g, const struct jsl_service_event *event)
{
	/* The store's client drops the keys. */
	if (event->type == JSL_SERVICE_NEW_HISTORY)
		jsl_gateway__clear_cache(g, "the cluster has a new history");
	jsl_store_client_event(g->store_client, jsl_now_us(), event);
	arm(g);
}

static void send_to_leader(void *arg, struct jsl_blob *data)
{
	struct jsl_gateway *g = arg;

	g->cluster.ask(g->cluster.arg, data);
}

static void on_ended(void *arg, const Store__JobView *view)
{
	struct jsl_outcome o;

	jsl_outcome_of_store(&o, view, view->whole);
	jsl_gateway__job_ended(arg, &o, jsl_outcome_code(o.status));
	jsl_outcome_deinit(&o);
}

/* Free all that the secrets hold which are no longer valid. */
static void on_revoked(void *arg)
{
	struct jsl_gateway *g = arg;

	jsl_list_foreach_safe (it, &g->ledger.accounts) {
		struct jsl_account *a = jsl_container_of(it, struct jsl_account, list);
		struct jsl_charge keep = {0};

		if (!a->is_key ||
		    jsl_store_client_api_key(g->store_client, a->key) != NULL)
			continue;
		jsl_charge_set(&keep, a, JSL_RESOURCE_REQUESTS, 0);
		jsl_http_dismiss(g->http, a);
		jsl_exchange_revoke(g, a);
		jsl_cache_forget(&g->cache, a);
		jsl_idempotency_forget(&g->idempotency, a);
		jsl_charge_release(&keep);
	}
}

void jsl_gateway__on_bound(void *arg, const uint8_t hash[JSL_HTTP_KEY_LEN],
			   enum jsl_resource resource)
{
	struct jsl_gateway *g = arg;
	const Store__ApiKey *key = jsl_store_client_api_key(g->store_client, hash);

	if (key != NULL)
		jsl_log_write(&g->log, JSL_LOG_WARN, "gateway",
			      "the key %s is at its bound for %s, and gets 429",
			      key->name, jsl_http_bound_str(resource));
}

int jsl_gateway__store_init(struct jsl_gateway *g)
{
	struct jsl_store_client_opts opts = {.send = send_to_leader,
					     .on_ended = on_ended,
					     .on_revoked = on_revoked,
					     .arg = g,
					     .max_bytes = RPC_BYTES_MAX};

	g->ledger.capacity[JSL_RESOURCE_REQUESTS] = RPC_BYTES_MAX;
	if (RAND_bytes((unsigned char *)&opts.seed, sizeof(opts.seed)) == 1)
		g->store_client = jsl_store_client_new(&opts);
	g->store_timer = evtimer_new(g->base, on_timer, g);
	return g->store_client != NULL && g->store_timer != NULL ? 0 : -ENOMEM;
}

void jsl_gateway__store_deinit(struct jsl_gateway *g)
{
	if (g->store_timer != NULL)
		event_free(g->store_timer);
	jsl_store_client_free(g->store_client);
}

/* ---- RPCs ---- */

const Store__ApiKey *jsl_gateway__key(const struct jsl_gateway *g,
				      const struct jsl_http_req *req)
{
	const uint8_t *hash = jsl_http_key(req);

	return hash != NULL ? jsl_store_client_api_key(g->store_client, hash) : NULL;
}

Store__Limits jsl_gateway__bounds(const struct jsl_gateway *g,
				  const struct jsl_http_req *req)
{
	const Store__ApiKey *key = jsl_gateway__key(g, req);

	return jsl_limits_bounds(&g->ceiling, key != NULL ? key->limits : NULL);
}

struct jsl_store_rpc *jsl_gateway__send(struct jsl_exchange *x,
					const Store__RpcRequest *request, uint32_t wait_s,
					jsl_store_reply_fn fn, void *arg)
{
	ProtobufCBinaryData key = {JSL_STORE_HASH_LEN, (uint8_t *)jsl_http_key(x->req)};
	bool is_call = jsl_store_is_call(request);
	struct jsl_gateway *g = x->gateway;
	Store__Limits ceiling = g->ceiling;
	Store__RpcRequest q = *request;
	struct jsl_store_rpc *rpc;

	if (key.data != NULL)
		JSL_STORE_SET(&q, api_key_hash, key);
	/* Without a hash, a caller without a key would be an administrator. */
	if (jsl_http_is_stranger(x->req))
		JSL_STORE_SET(&q, api_key_hash, ((ProtobufCBinaryData){0}));
	if (q.has_request || q.kind == JSL_STORE_RPC(PUT_ALIAS)) {
		if (RAND_bytes(x->id, JSL_STORE_ID_RANDOM_LEN) != 1)
			return NULL;
		JSL_STORE_SET(&q, id, ((ProtobufCBinaryData){sizeof(x->id), x->id}));
		ceiling.queue_wait_ms =
			is_call ? (uint32_t)g->queue_wait_ms : JSL_STORE_JOB_WAIT_MS;
		q.ceiling = &ceiling;
	}
	rpc = jsl_store_client_send(g->store_client, jsl_now_us(), &q, wait_s * US_PER_S,
				    fn, arg);
	arm(g);
	return rpc;
}

struct jsl_store_rpc *jsl_gateway__ask(struct jsl_gateway *g,
				       const Store__RpcRequest *request,
				       jsl_store_reply_fn fn, void *arg)
{
	struct jsl_store_rpc *rpc =
		jsl_store_client_send(g->store_client, jsl_now_us(), request, 0, fn, arg);

	arm(g);
	return rpc;
}

/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The gateway's link to the store: the asker with its clock and timer, the fields that
 * every question has, and the store's refusals in HTTP.
 */

#include "config.h"

#include <errno.h>
#include <event2/event.h>
#include <openssl/rand.h>
#include <time.h>

#include "app/gateway/parse/fields.h"
#include "app/gateway/gateway_int.h"
#include "base/clock.h"
#include "base/util.h"

#define ASKED_BYTES_MAX (128u << 20) /* of the questions that wait */
#define JOB_WAIT_MS	86400000
#define US_PER_S	UINT64_C(1000000)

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
	/* The asker drops the keys. */
	if (event->type == JSL_SERVICE_NEW_HISTORY)
		jsl_gateway__clear_cache(g, "the cluster has a new history");
	jsl_store_client_event(g->store_client, jsl_now_us(), event);
	arm(g);
}

int jsl_gateway__store_init(struct jsl_gateway *g)
{
	struct jsl_store_client_opts opts = {.send = g->cluster.ask,
					     .arg = g->cluster.arg,
					     .max_bytes = ASKED_BYTES_MAX};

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

/* ---- questions ---- */

const Store__ApiKey *jsl_gateway__key(const struct jsl_gateway *g,
				      const struct jsl_http_req *req)
{
	const uint8_t *hash = jsl_http_key(req);

	return hash != NULL ? jsl_store_client_api_key(g->store_client, hash) : NULL;
}

Store__Limits jsl_gateway__limits(const struct jsl_limits *limits, uint32_t stack_mb)
{
	Store__Limits l = STORE__LIMITS__INIT;

	l.compile_wall_ms = limits->compile_wall_ms;
	l.wall_ms = limits->wall_ms;
	l.cpu_ms = limits->cpu_ms;
	l.memory_mb = limits->memory_mb;
	l.stack_mb = stack_mb;
	l.output_kb = limits->output_kb;
	l.processes = limits->processes;
	return l;
}

Store__Limits jsl_gateway__bounds(const struct jsl_gateway *g,
				  const struct jsl_http_req *req)
{
	Store__Limits bounds = jsl_gateway__limits(&g->limits, g->stack_mb);
	const Store__ApiKey *key = jsl_gateway__key(g, req);

	if (key == NULL || key->limits == NULL)
		return bounds;
	for (const struct jsl_field *f = jsl_fields_limits; f->name != NULL; f++) {
		const uint32_t *own = jsl_field_at(f, &key->limits->base);
		uint32_t *bound = jsl_field_at(f, &bounds.base);

		if (*own != 0 && (*bound == 0 || *own < *bound))
			*bound = *own;
	}
	return bounds;
}

struct jsl_store_rpc *jsl_gateway__ask(struct jsl_gateway *g,
				       const struct jsl_http_req *req,
				       const Store__RpcRequest *question, uint32_t wait_s,
				       jsl_store_reply_fn fn, void *arg)
{
	ProtobufCBinaryData key = {JSL_STORE_HASH_LEN, (uint8_t *)jsl_http_key(req)};
	Store__Limits ceiling = jsl_gateway__limits(&g->limits, g->stack_mb);
	bool is_call = question->kind == STORE__RPC_REQUEST__KIND__CALL;
	uint8_t id[JSL_STORE_ID_LEN] = {0};
	struct jsl_store_rpc *asked;
	Store__RpcRequest q = *question;

	if (key.data != NULL)
		JSL_STORE_SET(&q, api_key_hash, key);
	if (q.has_request) {
		if (RAND_bytes(id, JSL_STORE_ID_RANDOM_LEN) != 1)
			return NULL;
		JSL_STORE_SET(&q, id, ((ProtobufCBinaryData){sizeof(id), id}));
		ceiling.queue_wait_ms =
			is_call ? (uint32_t)g->queue_wait_ms : JOB_WAIT_MS;
		q.ceiling = &ceiling;
	}
	asked = jsl_store_client_send(g->store_client, jsl_now_us(), &q,
				      wait_s * US_PER_S, fn, arg);
	arm(g);
	return asked;
}

/* ---- refusals ---- */

static const struct refusal {
	int status;
	const char *code;
} refusals[] = {
	[STORE__CODE__BAD_REQUEST] = {400, "bad_request"},
	[STORE__CODE__NO_KEY] = {401, "no_key"},
	[STORE__CODE__FORBIDDEN] = {403, "forbidden"},
	[STORE__CODE__NOT_FOUND] = {404, "not_found"},
	[STORE__CODE__NOT_ENDED] = {409, "not_ended"},
	[STORE__CODE__TOO_LARGE] = {413, "too_large"},
	[STORE__CODE__KEY_REUSED] = {422, "key_reused"},
	[STORE__CODE__QUOTA] = {429, "quota"},
	[STORE__CODE__FULL] = {503, "full"},
	[STORE__CODE__NO_LEADER] = {503, "no_leader"},
};

static struct refusal refusal_of(const Store__RpcReply *answer)
{
	if ((size_t)answer->code < JSL_COUNT(refusals))
		return refusals[answer->code];
	return (struct refusal){502, "failed"}; /* from a newer leader */
}

const char *jsl_gateway__code(const Store__RpcReply *answer)
{
	return refusal_of(answer).code;
}

int jsl_gateway__refusal(struct jsl_http_req *req, const Store__RpcReply *answer)
{
	uint32_t retry_s = answer->retry_after_s > 0 ? answer->retry_after_s : 1;
	int status = refusal_of(answer).status;
	char text[64];

	if (status == 401)
		jsl_http_set(req, "WWW-Authenticate", "Bearer");
	if (status == 429 || status == 503) {
		snprintf(text, sizeof(text), "%u", retry_s);
		jsl_http_set(req, "Retry-After", text);
	}
	if (answer->quota != NULL) {
		snprintf(text, sizeof(text), "\"%.32s\";r=0;t=%u", answer->quota,
			 retry_s);
		jsl_http_set(req, "RateLimit", text);
	}
	return status;
}

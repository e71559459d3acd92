/* SPDX-License-Identifier: BSD-2-Clause */
/* The lifetime of an exchange, its contexts, responses and RPCs; see exchange.h. */

#include "config.h"

#include <string.h>

#include "app/gateway/core/auth.h"
#include "app/gateway/core/exchange.h"
#include "app/gateway/core/store_link.h"
#include "app/gateway/render/json.h"
#include "app/http/service.h"
#include "base/cleanup.h"
#include "base/siphash.h"
#include "base/util.h"

#define JSON_GROWTH 8 /* the most bytes of JSON for one of output, with its base64 */

/* ---- contexts ---- */

void *jsl_exchange_context(const struct jsl_exchange *x,
			   const struct jsl_context_type *type)
{
	for (struct jsl_context *c = x->contexts; c != NULL; c = c->older)
		if (c->type == type)
			return c->data;
	return NULL;
}

static struct jsl_context *allocate_context(struct jsl_exchange *x, size_t bytes)
{
	struct jsl_context *c;

	if (bytes > sizeof(x->inline_space) - x->inline_used)
		return calloc(1, bytes);
	c = (void *)(x->inline_space + x->inline_used);
	c->is_inline = true;
	x->inline_used += bytes;
	return c;
}

void *jsl_exchange_attach(struct jsl_exchange *x, const struct jsl_context_type *type)
{
	void *existing = jsl_exchange_context(x, type);
	struct jsl_context *c;

	if (existing != NULL)
		return existing;
	c = allocate_context(x, JSL_CONTEXT_BYTES(type->size));
	if (c == NULL)
		return NULL;
	c->type = type;
	c->older = x->contexts;
	x->contexts = c;
	return c->data;
}

void *jsl_exchange_require(struct jsl_exchange *x, struct jsl_reader *r,
			   const struct jsl_context_type *type)
{
	void *context = jsl_exchange_attach(x, type);

	if (context == NULL)
		jsl_reader_refuse(r, 503, "out of memory");
	return context;
}

static void free_contexts(struct jsl_exchange *x)
{
	while (x->contexts != NULL) {
		struct jsl_context *c = x->contexts;

		x->contexts = c->older;
		if (c->type->cleanup != NULL)
			c->type->cleanup(x, c->data);
		if (!c->is_inline)
			free(c);
	}
}

/* ---- responses ---- */

void jsl_exchange_free(struct jsl_exchange *x)
{
	if (x->rpc != NULL)
		jsl_store_client_forget(x->gateway->store_client, x->rpc);
	free_contexts(x);
	jsl_list_remove(&x->node);
	jsl_charge_release(&x->charge);
	jsl_blob_unref(x->waiting);
	free(x->name);
	free(x);
}

static void no_memory(struct jsl_http_req *req)
{
	static const char text[] = "{\"status\":503,\"title\":\"Service Unavailable\","
				   "\"code\":\"full\",\"detail\":\"out of memory\"}\n";

	jsl_http_set(req, "Retry-After", "1");
	jsl_http_reply(req, 503, JSL_HTTP_PROBLEM, text, sizeof(text) - 1);
}

void jsl_exchange_respond_as(struct jsl_exchange *x, int status, const char *type,
			     json_t *body)
{
	jsl_autounref struct jsl_blob *blob = jsl_json_body(body);

	if (blob == NULL)
		no_memory(x->req);
	else
		jsl_http_reply_blob(x->req, status, type, blob);
	jsl_exchange_free(x);
}

void jsl_exchange_respond(struct jsl_exchange *x, int status, json_t *body)
{
	jsl_exchange_respond_as(x, status, JSL_HTTP_JSON, body);
}

/* After the head, only a broken connection can tell the client of a refusal. */
static void abort_stream(struct jsl_exchange *x, const Store__RpcReply *refusal)
{
	(void)refusal;
	jsl_http_abort(x->req);
	jsl_exchange_free(x);
}

void jsl_exchange_respond_stream(struct jsl_exchange *x, const char *type,
				 const struct jsl_http_call_response *response)
{
	jsl_http_set(x->req, "Content-Type", type);
	/* nginx would otherwise spool the body to its disk. */
	jsl_http_set(x->req, "X-Accel-Buffering", "no");
	x->on_refusal = abort_stream;
	if (!jsl_http_reply_call_stream(x->req, response))
		jsl_exchange_free(x);
}

/* The caller of a function must be able to tell jsl's errors from the function's. */
void jsl_exchange_problem_with(struct jsl_exchange *x, int status, const char *code,
			       const char *detail, json_t *more)
{
	json_t *problem = jsl_json_problem(status, code, detail, more);

	jsl_http_set_error(x->req, code);
	if (jsl_http_is_call(x->req))
		jsl_http_set(x->req, "Cache-Control", "no-store");
	if (x->request_id[0] != '\0')
		jsl_json_set(&problem, "request_id", json_string(x->request_id));
	jsl_exchange_respond_as(x, status, JSL_HTTP_PROBLEM, problem);
}

static void invite_retry(struct jsl_exchange *x, int status, uint32_t retry_s)
{
	char text[JSL_DECIMAL_MAX];

	if (status != 429 && status != 503)
		return;
	(void)jsl_decimal(retry_s, text);
	jsl_http_set(x->req, "Retry-After", text);
}

static void send_error(struct jsl_exchange *x, int status, const char *code,
		       const char *detail)
{
	if (x->route->dialect != NULL)
		x->route->dialect->send_error(x, status, code, detail);
	else
		jsl_exchange_problem_with(x, status, code, detail, NULL);
}

void jsl_exchange_problem(struct jsl_exchange *x, int status, const char *code,
			  const char *detail)
{
	invite_retry(x, status, 1);
	send_error(x, status, code, detail);
}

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
	[STORE__CODE__TOO_OLD] = {501, "too_old"},
	[STORE__CODE__AMBIGUOUS] = {409, "ambiguous"},
	[STORE__CODE__UPGRADING] = {503, "upgrading"},
	[STORE__CODE__NO_FILE] = {404, "no_file"},
	[STORE__CODE__OWNER_CONFLICT] = {409, "owner_conflict"},
	[STORE__CODE__DOMAIN_TAKEN] = {409, "domain_taken"},
	[STORE__CODE__DOMAIN_NOT_GRANTED] = {403, "forbidden"},
	[STORE__CODE__DOES_NOT_START] = {422, "does_not_start"},
	[STORE__CODE__SUPERSEDED] = {409, "superseded"},
	[STORE__CODE__NO_ROLLOUT] = {503, "upgrading"},
	[STORE__CODE__NO_WORKER] = {503, "unavailable"},
	[STORE__CODE__VOLUME_CONFLICT] = {409, "volume_conflict"},
	[STORE__CODE__VOLUME_UNAVAILABLE] = {503, "volume_unavailable"},
	[STORE__CODE__MACHINE_CONFLICT] = {409, "machine_conflict"},
	[STORE__CODE__DISK_CONFLICT] = {409, "disk_conflict"},
	[STORE__CODE__NAME_TAKEN] = {409, "name_taken"},
};

void jsl_exchange_refuse(struct jsl_exchange *x, const Store__RpcReply *reply)
{
	uint32_t retry_s = reply->retry_after_s > 0 ? reply->retry_after_s : 1;
	struct refusal refusal = {502, "failed"}; /* the code of a newer leader */
	char text[64];

	if ((size_t)reply->code < JSL_COUNT(refusals))
		refusal = refusals[reply->code];
	if (refusal.status == 401)
		jsl_http_set(x->req, "WWW-Authenticate", "Bearer");
	invite_retry(x, refusal.status, retry_s);
	if (reply->quota != NULL) {
		snprintf(text, sizeof(text), "\"%.32s\";r=0;t=%u", reply->quota, retry_s);
		jsl_http_set(x->req, "RateLimit", text);
	}
	send_error(x, refusal.status, refusal.code, reply->detail);
}

/* The gateway's own refusals take the same way as those of the store. */
static void refuse_for(struct jsl_exchange *x, int status, const char *quota,
		       const char *detail)
{
	Store__RpcReply reply = STORE__RPC_REPLY__INIT;

	reply.code = STORE__CODE__BAD_REQUEST;
	for (size_t i = JSL_COUNT(refusals); i-- > 0;)
		if (refusals[i].status == status)
			reply.code = (Store__Code)i;
	reply.quota = (char *)quota;
	reply.detail = (char *)detail;
	x->on_refusal(x, &reply);
}

static void refuse_here(struct jsl_exchange *x, int status, const char *detail)
{
	refuse_for(x, status, NULL, detail);
}

void jsl_exchange_no_content(struct jsl_exchange *x, const Store__RpcReply *reply)
{
	(void)reply;
	jsl_http_reply(x->req, 204, NULL, "", 0);
	jsl_exchange_free(x);
}

void jsl_exchange_unavailable(struct jsl_exchange *x, const char *detail)
{
	refuse_here(x, 503, detail);
}

bool jsl_exchange_may_take(struct jsl_exchange *x, enum jsl_resource resource,
			   uint64_t amount)
{
	struct jsl_http_shortage shortage;

	if (jsl_http_may_take(x->req, resource, amount, &shortage))
		return true;
	refuse_for(x, shortage.status, shortage.bound, shortage.detail);
	return false;
}

bool jsl_exchange_has_room(struct jsl_exchange *x, size_t bytes)
{
	if (jsl_http_key(x->req) != NULL)
		return jsl_exchange_may_take(x, JSL_RESOURCE_ANSWERS, bytes);
	if (bytes <= JSL_HTTP_SMALL_BYTES || !jsl_http_is_congested(x->gateway->http))
		return true;
	jsl_exchange_unavailable(
		x, "clients have yet to read over 128 MiB from this gateway");
	return false;
}

/* ---- RPCs ---- */

/* The keyed hash of a counter is cheaper than random bytes, and hides the count, too. */
void jsl_exchange_new_id(struct jsl_gateway *g, size_t len, uint8_t *ret_id)
{
	for (size_t at = 0; at < len; at += sizeof(uint64_t)) {
		uint64_t hash =
			jsl_siphash(g->id_key, &g->id_counter, sizeof(g->id_counter));

		g->id_counter++;
		memcpy(ret_id + at, &hash, jsl_min(len - at, sizeof(hash)));
	}
}

void jsl_exchange_new_request_id(struct jsl_gateway *g,
				 char ret_id[JSL_REQUEST_ID_LEN + 1])
{
	uint8_t id[JSL_REQUEST_ID_LEN / 2];

	jsl_exchange_new_id(g, sizeof(id), id);
	jsl_hex(id, sizeof(id), ret_id);
}

struct jsl_store_rpc *jsl_exchange_send(struct jsl_exchange *x,
					const Store__RpcRequest *request, uint32_t wait_s,
					jsl_store_reply_fn fn, void *arg)
{
	ProtobufCBinaryData key = {JSL_STORE_HASH_LEN, (uint8_t *)jsl_http_key(x->req)};
	bool is_job = request->kind == JSL_STORE_RPC(SUBMIT);
	struct jsl_gateway *g = x->gateway;
	Store__Limits ceiling = g->ceiling;
	Store__RpcRequest q = *request;

	if (key.data != NULL)
		JSL_STORE_SET(&q, api_key_hash, key);
	/* Without a hash, a caller without a key would be an administrator. */
	if (jsl_http_is_stranger(x->req))
		JSL_STORE_SET(&q, api_key_hash, ((ProtobufCBinaryData){0}));
	if (q.has_request || q.kind == JSL_STORE_RPC(PUT_ALIAS) ||
	    jsl_store_is_clone(&q) || q.kind == JSL_STORE_RPC(ROLLBACK) ||
	    q.kind == JSL_STORE_RPC(RESTART) || q.kind == JSL_STORE_RPC(REGRADE)) {
		jsl_exchange_new_id(g, JSL_STORE_ID_RANDOM_LEN, x->id);
		JSL_STORE_SET(&q, id, ((ProtobufCBinaryData){sizeof(x->id), x->id}));
		ceiling.queue_wait_ms =
			is_job ? JSL_STORE_JOB_WAIT_MS : (uint32_t)g->queue_wait_ms;
		q.ceiling = &ceiling;
	}
	return jsl_store_link_send(g, &q, wait_s, fn, arg);
}

/* A large reply counts with its worst size, so that none is rendered in vain. */
static size_t response_bytes(const Store__RpcReply *reply)
{
	size_t bytes = protobuf_c_message_get_packed_size(&reply->base);

	return bytes > JSL_HTTP_SMALL_BYTES ? bytes * JSON_GROWTH : bytes;
}

static void take_reply(void *arg, const Store__RpcReply *reply)
{
	struct jsl_exchange *x = arg;

	if (reply->pending) {
		x->on_pending(x, reply);
		return;
	}
	x->rpc = NULL;
	jsl_charge_release(&x->charge);
	jsl_blob_unref(jsl_steal(&x->waiting));
	if (reply->code != STORE__CODE__OK)
		x->on_refusal(x, reply);
	else if (jsl_exchange_has_room(x, response_bytes(reply)))
		x->on_reply(x, reply);
}

void jsl_exchange_rpc(struct jsl_exchange *x, const Store__RpcRequest *q, uint32_t wait_s,
		      jsl_exchange_fn fn)
{
	/* An RPC without a request is small, so the bound of connections covers it. */
	if (!jsl_exchange_may_take(x, JSL_RESOURCE_REQUESTS, q->request.len))
		return;
	jsl_charge_set(&x->charge, jsl_http_account(x->req), JSL_RESOURCE_REQUESTS,
		       q->request.len);
	if (jsl_http_is_draining(x->req))
		wait_s = 0;
	if (wait_s > 0)
		x->waiting = jsl_store_pack(&q->base);
	x->on_reply = fn;
	x->rpc = jsl_exchange_send(x, q, wait_s, take_reply, x);
	jsl_http_drop_body(x->req);
	if (x->rpc == NULL)
		jsl_exchange_unavailable(x, JSL_GATEWAY__BUSY);
}

static void stop_waiting(struct jsl_exchange *x)
{
	jsl_autorelease Store__RpcRequest *q = jsl_store_unpack(
		&store__rpc_request__descriptor, jsl_store_bytes(x->waiting));

	if (q == NULL)
		return;
	jsl_store_client_forget(x->gateway->store_client, x->rpc);
	jsl_exchange_rpc(x, q, 0, x->on_reply);
}

void jsl_exchange_drain(struct jsl_gateway *g)
{
	g->draining = true;
	jsl_list_foreach_safe (it, &g->exchanges) {
		struct jsl_exchange *x = jsl_container_of(it, struct jsl_exchange, node);

		if (x->is_resumable ||
		    (x->waiting != NULL && !jsl_store_client_has_leader(g->store_client)))
			jsl_exchange_unavailable(x, "this gateway is stopping");
		else if (x->waiting != NULL)
			stop_waiting(x);
	}
}

void jsl_exchange_revoke(struct jsl_gateway *g, const struct jsl_account *account)
{
	jsl_list_foreach_safe (it, &g->exchanges) {
		struct jsl_exchange *x = jsl_container_of(it, struct jsl_exchange, node);

		if (jsl_http_account(x->req) == account &&
		    !jsl_http_is_stranger(x->req) &&
		    jsl_http_service_context(x->req) == NULL)
			refuse_here(x, 401, "the key is unknown or deleted");
	}
}

/* ---- requests ---- */

struct reading {
	struct jsl_reader *reader;
	struct jsl_request_head *head;
};

static void note_header(void *arg, const char *name, const char *value)
{
	struct reading *to = arg;

	jsl_request_note(to->reader, to->head, name, value);
}

bool jsl_exchange_body(struct jsl_exchange *x, struct jsl_reader *r,
		       struct jsl_bytes *ret_body)
{
	struct reading to = {.reader = r, .head = &x->head};

	x->head = (struct jsl_request_head){0};
	jsl_http_headers(x->req, note_header, &to);
	*ret_body = jsl_http_body(x->req);
	if (x->head.compression != NULL)
		jsl_reader_refuse(r, 415,
				  "Content-Encoding: %s: send the body uncompressed",
				  x->head.compression);
	if (ret_body->data == NULL)
		jsl_reader_refuse(r, 503, "out of memory");
	return r->status == 0;
}

bool jsl_exchange_text(struct jsl_exchange *x, struct jsl_reader *r,
		       struct jsl_bytes *ret_text)
{
	return jsl_exchange_body(x, r, ret_text) &&
	       jsl_request_text(r, x->head.type, "the body", ret_text);
}

static void free_parameters(struct jsl_exchange *x, void *context)
{
	void **kept = context;

	(void)x;
	jsl_store_release(*kept);
}

static const struct jsl_context_type parameters_context = {
	.size = sizeof(void *),
	.cleanup = free_parameters,
};

bool jsl_exchange_keep_parameters(struct jsl_exchange *x, struct jsl_reader *r,
				  const ProtobufCMessage *m)
{
	jsl_autounref struct jsl_blob *packed = jsl_store_pack(m);
	void **kept = jsl_exchange_require(x, r, &parameters_context);

	if (kept == NULL)
		return false;
	if (packed != NULL)
		*kept = jsl_store_unpack(m->descriptor, jsl_store_bytes(packed));
	return *kept != NULL || jsl_reader_refuse(r, 503, "out of memory");
}

const void *jsl_exchange_parameters(const struct jsl_exchange *x)
{
	return *(void **)jsl_exchange_context(x, &parameters_context);
}

static void on_gone(void *arg)
{
	jsl_exchange_free(arg);
}

static void refuse_request(struct jsl_exchange *x, const struct jsl_reader *r)
{
	if (r->status != 415) {
		refuse_here(x, r->status, r->why);
		return;
	}
	/* For a lenient reader, 415 always means compression. */
	if (x->head.compression != NULL || r->lenient)
		jsl_http_set(x->req, "Accept-Encoding", "identity");
	jsl_exchange_problem(x, 415, "type", r->why);
}

void jsl_exchange_resume(struct jsl_exchange *x,
			 void (*fn)(struct jsl_exchange *x, struct jsl_reader *r))
{
	struct jsl_reader r = {0};

	fn(x, &r);
	if (r.status != 0)
		refuse_request(x, &r);
	jsl_reader_deinit(&r);
}

static void handle_for_deployer(struct jsl_exchange *x, struct jsl_reader *r)
{
	const Store__ApiKey *key = jsl_auth_key(x->gateway, x->req);

	if (key != NULL && key->submit_only)
		jsl_reader_refuse(r, 403,
				  "the API key %s is submit-only, so it cannot change a "
				  "function or its data; an administrator can lift that "
				  "restriction",
				  key->name);
	else
		x->route->api(x, r);
}

void jsl_exchange_begin(void *arg, struct jsl_http_req *req)
{
	const struct jsl_route_binding *b = arg;
	jsl_autofree char *name = jsl_http_segment(req);
	struct jsl_exchange *x = name != NULL ? calloc(1, sizeof(*x)) : NULL;

	if (x == NULL) {
		no_memory(req);
		return;
	}
	x->gateway = b->gateway;
	x->req = req;
	x->route = b->route;
	x->name = jsl_steal(&name);
	x->on_refusal = jsl_exchange_refuse;
	jsl_list_push_back(&x->gateway->exchanges, &x->node);
	jsl_http_on_gone(req, on_gone, x);
	if (!jsl_route_is_plain(x->route) && !jsl_http_is_call(req))
		jsl_http_set(req, "Cache-Control", "no-store");
	jsl_exchange_resume(x, x->route->needs_deployer ? handle_for_deployer
							: x->route->api);
}

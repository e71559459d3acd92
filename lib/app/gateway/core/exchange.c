/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The life of an exchange, its answers, and the checks of its request; see exchange.h.
 */

#include "config.h"

#include <openssl/crypto.h>
#include <string.h>
#include <strings.h>

#include "app/gateway/aws/service.h"
#include "app/gateway/cluster/worker_jdks.h"
#include "app/gateway/core/audit.h"
#include "app/gateway/core/exchange.h"
#include "app/gateway/files/attachments.h"
#include "app/gateway/files/download.h"
#include "app/gateway/files/upload.h"
#include "app/gateway/functions/worker_query.h"
#include "app/gateway/jobs/run.h"
#include "app/gateway/render/json.h"
#include "app/http/call.h"
#include "app/store/model/limits.h"
#include "base/cleanup.h"
#include "base/util.h"

#define JSON_GROWTH 8 /* the most bytes of JSON for one of output, with its base64 */

/* ---- answers ---- */

void jsl_exchange_free(struct jsl_exchange *x)
{
	if (x->rpc != NULL)
		jsl_store_client_forget(x->gateway->store_client, x->rpc);
	if (x->flight != NULL)
		jsl_run_leave(x);
	jsl_audit_end(x);
	jsl_call_end(x);
	jsl_upload_end(x);
	jsl_download_end(x);
	jsl_backup_end(x);
	free(x->enclosures);
	jsl_worker_query_free(x->survey);
	jsl_store_release(x->parameters);
	json_decref(x->json);
	jsl_list_remove(&x->node);
	jsl_charge_release(&x->charge);
	jsl_blob_unref(x->waiting);
	jsl_blob_unref(x->request);
	jsl_blob_unref(x->accepted);
	jsl_blob_unref(x->invoke.payload);
	OPENSSL_cleanse(x->secret, sizeof(x->secret));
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

/* The caller of a function must be able to tell jsl's errors from the function's. */
void jsl_exchange_problem_with(struct jsl_exchange *x, int status, const char *code,
			       const char *detail, json_t *more)
{
	json_t *problem = jsl_json_problem(status, code, detail, more);

	if (jsl_http_is_call(x->req)) {
		jsl_http_set(x->req, "JSL-Error", code);
		jsl_http_set(x->req, "Cache-Control", "no-store");
	}
	if (x->call.id[0] != '\0')
		jsl_json_set(&problem, "request_id", json_string(x->call.id));
	jsl_exchange_respond_as(x, status, JSL_HTTP_PROBLEM, problem);
}

void jsl_exchange_problem(struct jsl_exchange *x, int status, const char *code,
			  const char *detail)
{
	switch (x->route->errors) {
	case JSL_ERRORS_PROBLEM:
		jsl_exchange_problem_with(x, status, code, detail, NULL);
		break;
	case JSL_ERRORS_PISTON:
		jsl_exchange_respond(
			x, status, json_pack("{s:o}", "message", jsl_json_text(detail)));
		break;
	case JSL_ERRORS_AWS:
		if (jsl_http_is_call(x->req))
			jsl_http_set(x->req, "JSL-Error", code);
		jsl_aws_refuse(x->req, status, detail);
		jsl_exchange_free(x);
		break;
	case JSL_ERRORS_TEXT:
		jsl_http_set(x->req, "Cached-Response", "false");
		jsl_http_reply_text(x->req, status, detail);
		jsl_exchange_free(x);
		break;
	}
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
	if (refusal.status == 429 || refusal.status == 503) {
		snprintf(text, sizeof(text), "%u", retry_s);
		jsl_http_set(x->req, "Retry-After", text);
	}
	if (reply->quota != NULL) {
		snprintf(text, sizeof(text), "\"%.32s\";r=0;t=%u", reply->quota, retry_s);
		jsl_http_set(x->req, "RateLimit", text);
	}
	jsl_exchange_problem(x, refusal.status, refusal.code, reply->detail);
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

/* A large reply counts with its worst size, so that none is rendered in vain. */
static size_t answer_bytes(const Store__RpcReply *reply)
{
	size_t bytes = protobuf_c_message_get_packed_size(&reply->base);

	return bytes > JSL_HTTP_SMALL_BYTES ? bytes * JSON_GROWTH : bytes;
}

static void take_reply(void *arg, const Store__RpcReply *reply)
{
	struct jsl_exchange *x = arg;

	x->rpc = NULL;
	jsl_charge_release(&x->charge);
	jsl_blob_unref(jsl_steal(&x->waiting));
	if (reply->code != STORE__CODE__OK)
		x->on_refusal(x, reply);
	else if (jsl_exchange_has_room(x, answer_bytes(reply)))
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
	if (x->gateway->draining)
		wait_s = 0;
	if (wait_s > 0)
		x->waiting = jsl_store_pack(&q->base);
	x->on_reply = fn;
	x->rpc = jsl_gateway__send(x, q, wait_s, take_reply, x);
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

		if ((x->events.begun && !x->events.of_run) ||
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

		if (jsl_http_account(x->req) == account && !jsl_http_is_stranger(x->req))
			refuse_here(x, 401, "the key is unknown or deleted");
	}
}

/* ---- requests ---- */

struct reading {
	struct jsl_reader *reader;
	struct jsl_request_head *head;
	Store__Request *request;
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

/*
 * A limit at its bound is the same as none, so such requests are identical. A stack is
 * the exception, because its default is below its bound: the worker lowers it.
 */
static void lower_limits(Store__Limits **limits, Store__Limits *bounds)
{
	uint32_t stack_mb = jsl_min((*limits)->stack_mb, JSL_RUNNER_STACK_MB_MAX);
	bool any = stack_mb != 0;

	(*limits)->stack_mb = 0;
	for (const struct jsl_field *f = jsl_fields_limits; f->name != NULL; f++) {
		uint32_t *value = jsl_field_at(f, &(*limits)->base);

		if (*value >= *(const uint32_t *)jsl_field_at(f, &bounds->base))
			*value = 0;
		any |= *value != 0;
	}
	(*limits)->stack_mb = stack_mb;
	if (!any)
		*limits = NULL;
}

/* @path stands before the name of the field in a refusal. */
static bool bound_limits(struct jsl_exchange *x, struct jsl_reader *r, const char *path,
			 Store__Limits **limits)
{
	Store__Limits bounds, configured;

	if (*limits == NULL)
		return true;
	bounds = jsl_gateway__bounds(x->gateway, x->req);
	if (x->route->lowers_limits) {
		lower_limits(limits, &bounds);
		return true;
	}
	configured = jsl_limits_bounds(&x->gateway->ceiling, NULL);
	for (const struct jsl_field *f = jsl_fields_limits; f->name != NULL; f++) {
		const uint32_t *highest = jsl_field_at(f, &configured.base);
		const uint32_t *value = jsl_field_at(f, &(*limits)->base);
		const uint32_t *bound = jsl_field_at(f, &bounds.base);

		if (*bound != 0 && *value > *bound)
			return jsl_reader_refuse(
				r, 400, "%slimits.%s is %u, and %s allows %u at most",
				path, f->name, *value,
				*bound != *highest ? "the key" : "the configuration",
				*bound);
	}
	return true;
}

bool jsl_exchange_bound_limits(struct jsl_exchange *x, struct jsl_reader *r,
			       Store__Limits **limits)
{
	return bound_limits(x, r, "", limits);
}

static bool bound_cases(struct jsl_exchange *x, struct jsl_reader *r,
			const Store__Cases *cases)
{
	for (size_t i = 0; cases != NULL && i < cases->n_of; i++) {
		char path[32];

		if (cases->of[i]->limits == NULL)
			continue;
		snprintf(path, sizeof(path), "cases[%zu].", i);
		if (!bound_limits(x, r, path, &cases->of[i]->limits))
			return false;
	}
	return true;
}

static bool check_jdk(struct jsl_exchange *x, struct jsl_reader *r, const char *name)
{
	char text[JSL_WORKER_JDKS_TEXT_MAX];
	int status = name != NULL ? jsl_gateway__check_jdk(x->gateway, name, text) : 0;

	return status == 0 ||
	       jsl_reader_refuse(r, status, "%s%s", r->lenient ? "" : "jdk: ", text);
}

static void read_header(void *arg, const char *name, const char *value)
{
	struct reading *to = arg;

	if (strncasecmp(name, "JSL-", 4) == 0)
		jsl_reader_header(to->reader, jsl_fields_request, &to->request->base,
				  name, value);
}

bool jsl_exchange_request(struct jsl_exchange *x, struct jsl_reader *r,
			  Store__Request *request)
{
	struct reading to = {.reader = r, .request = request};
	struct jsl_bytes body;

	if (jsl_exchange_body(x, r, &body) &&
	    jsl_request_read(r, x->head.type, body, request))
		jsl_http_headers(x->req, read_header, &to);
	return r->status == 0 && jsl_exchange_bound_limits(x, r, &request->limits) &&
	       bound_cases(x, r, request->cases) && check_jdk(x, r, request->jdk) &&
	       jsl_attachments_store(x, r);
}

bool jsl_exchange_keep(struct jsl_exchange *x, struct jsl_reader *r,
		       const ProtobufCMessage *m)
{
	jsl_autounref struct jsl_blob *packed = jsl_store_pack(m);

	if (packed != NULL)
		x->parameters = jsl_store_unpack(m->descriptor, jsl_store_bytes(packed));
	return x->parameters != NULL || jsl_reader_refuse(r, 503, "out of memory");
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

void jsl_exchange_begin(void *arg, struct jsl_http_req *req)
{
	const struct jsl_gateway__binding *b = arg;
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
	if (x->route->errors != JSL_ERRORS_TEXT && !jsl_http_is_call(req))
		jsl_http_set(req, "Cache-Control", "no-store");
	jsl_exchange_resume(x, x->route->api);
}

/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The life of an exchange, its answers, and the checks of its request; see exchange.h.
 */

#include "config.h"

#include <openssl/crypto.h>
#include <string.h>
#include <strings.h>

#include "base/cleanup.h"
#include "app/gateway/exchange.h"
#include "app/gateway/adapters/job_body.h"
#include "app/gateway/render/json.h"
#include "app/gateway/worker_jdks.h"

#define SMALL_BYTES (16u << 10) /* of an answer that a congested server still sends */

/* ---- answers ---- */

void jsl_exchange_free(struct jsl_exchange *x)
{
	if (x->question != NULL)
		jsl_store_client_forget(x->gateway->store_client, x->question);
	jsl_list_remove(&x->node);
	jsl_blob_unref(x->waiting);
	jsl_blob_unref(x->request);
	jsl_blob_unref(x->accepted);
	jsl_backup_copy_deinit(&x->backup.copy);
	free(x->backup.file);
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

void jsl_exchange_reply_as(struct jsl_exchange *x, int status, const char *type,
			   json_t *body)
{
	jsl_autofree char *text = json_dumps(body, JSL_JSON_FLAGS);

	json_decref(body);
	if (text == NULL) {
		no_memory(x->req);
	} else {
		size_t len = strlen(text);

		text[len] = '\n';
		jsl_http_reply(x->req, status, type, text, len + 1);
	}
	jsl_exchange_free(x);
}

void jsl_exchange_reply(struct jsl_exchange *x, int status, json_t *body)
{
	bool is_problem = status >= 400 && !x->piston;

	jsl_exchange_reply_as(x, status, is_problem ? JSL_HTTP_PROBLEM : JSL_HTTP_JSON,
			      body);
}

void jsl_exchange_problem(struct jsl_exchange *x, int status, const char *code,
			  const char *detail, json_t *more)
{
	json_t *o = x->piston ? json_object()
			      : json_pack("{s:i,s:s,s:s}", "status", status, "title",
					  jsl_http_phrase(status), "code", code);

	jsl_json_set(&o, x->piston ? "message" : "detail", jsl_json_text(detail));
	if (more != NULL)
		jsl_json_merge(&o, more);
	jsl_exchange_reply(x, status, o);
}

void jsl_exchange_refuse(struct jsl_exchange *x, const Store__RpcReply *answer)
{
	jsl_exchange_problem(x, jsl_gateway__refusal(x->req, answer),
			     jsl_gateway__code(answer), answer->detail, NULL);
}

void jsl_exchange_no_content(struct jsl_exchange *x, const Store__RpcReply *answer)
{
	(void)answer;
	jsl_http_reply(x->req, 204, NULL, "", 0);
	jsl_exchange_free(x);
}

void jsl_exchange_unavailable(struct jsl_exchange *x, const char *detail)
{
	Store__RpcReply answer = STORE__RPC_REPLY__INIT;

	answer.code = STORE__CODE__FULL;
	answer.detail = (char *)detail;
	x->refused(x, &answer);
}

/* ---- questions ---- */

static void on_answer(void *arg, const Store__RpcReply *answer)
{
	struct jsl_exchange *x = arg;

	x->question = NULL;
	jsl_blob_unref(jsl_steal(&x->waiting));
	if (answer->code != STORE__CODE__OK)
		x->refused(x, answer);
	else if (jsl_http_is_congested(x->gateway->http) &&
		 protobuf_c_message_get_packed_size(&answer->base) > SMALL_BYTES)
		jsl_exchange_unavailable(
			x, "clients have yet to read over 128 MiB from this gateway");
	else
		x->answered(x, answer);
}

void jsl_exchange_ask(struct jsl_exchange *x, const Store__RpcRequest *q, uint32_t wait_s,
		      jsl_exchange_fn fn)
{
	if (x->gateway->draining)
		wait_s = 0;
	if (wait_s > 0)
		x->waiting = jsl_store_pack(&q->base);
	x->answered = fn;
	x->question = jsl_gateway__ask(x->gateway, x->req, q, wait_s, on_answer, x);
	jsl_http_drop_body(x->req);
	if (x->question == NULL)
		jsl_exchange_unavailable(x, "128 MiB of requests wait at this gateway");
	else if (x->backup.wanted)
		jsl_store_rpc_read_pieces(x->question, jsl_backup_copy_add,
					  &x->backup.copy);
}

void jsl_exchange_call(struct jsl_exchange *x, struct jsl_reader *r,
		       const Store__Request *request, jsl_exchange_fn fn)
{
	jsl_autounref struct jsl_blob *packed = jsl_job_body_pack(r, request);
	Store__RpcRequest q = STORE__RPC_REQUEST__INIT;

	if (packed == NULL)
		return;
	q.kind = STORE__RPC_REQUEST__KIND__CALL;
	JSL_STORE_SET(&q, request, jsl_store_bytes(packed));
	jsl_exchange_ask(x, &q, 0, fn);
}

static void stop_waiting(struct jsl_exchange *x)
{
	jsl_autorelease Store__RpcRequest *q = jsl_store_unpack(
		&store__rpc_request__descriptor, jsl_store_bytes(x->waiting));

	if (q == NULL)
		return;
	jsl_store_client_forget(x->gateway->store_client, x->question);
	jsl_exchange_ask(x, q, 0, x->answered);
}

void jsl_exchange_drain(struct jsl_gateway *g)
{
	g->draining = true;
	jsl_list_foreach_safe (it, &g->exchanges) {
		struct jsl_exchange *x = jsl_container_of(it, struct jsl_exchange, node);

		if (x->events.begun ||
		    (x->waiting != NULL && !jsl_store_client_has_leader(g->store_client)))
			jsl_exchange_unavailable(x, "this gateway is stopping");
		else if (x->waiting != NULL)
			stop_waiting(x);
	}
}

/* ---- requests ---- */

bool jsl_exchange_body(struct jsl_exchange *x, struct jsl_reader *r,
		       struct jsl_request *ret_head, struct jsl_bytes *ret_body)
{
	const char *refusal = jsl_request_read_job(x->req, ret_head);

	*ret_body = jsl_http_body(x->req);
	if (refusal != NULL)
		return jsl_reader_refuse(r, 400, "%s", refusal);
	if (ret_head->compression != NULL) {
		jsl_http_set(x->req, "Accept-Encoding", "identity");
		return jsl_reader_refuse(
			r, 415, "Content-Encoding: %s: send the body uncompressed",
			ret_head->compression);
	}
	return ret_body->data != NULL || jsl_reader_refuse(r, 503, "out of memory");
}

bool jsl_exchange_check_limits(struct jsl_exchange *x, struct jsl_reader *r,
			       const Store__Limits *limits)
{
	Store__Limits bounds;

	if (limits == NULL)
		return true;
	bounds = jsl_gateway__bounds(x->gateway, x->req);
	for (const struct jsl_field *f = jsl_fields_limits; f->name != NULL; f++) {
		const uint32_t *value = jsl_field_at(f, &limits->base);
		const uint32_t *bound = jsl_field_at(f, &bounds.base);

		if (*bound != 0 && *value > *bound)
			return jsl_reader_refuse(
				r, 400, "limits.%s is %u, and %s allows %u at most",
				f->name, *value,
				jsl_http_key(x->req) != NULL ? "the key"
							     : "the configuration",
				*bound);
	}
	return true;
}

static bool check_jdk(struct jsl_exchange *x, struct jsl_reader *r, const char *name)
{
	char text[JSL_WORKER_JDKS_TEXT_MAX];
	int status = name != NULL ? jsl_gateway__check_jdk(x->gateway, name, text) : 0;

	return status == 0 || jsl_reader_refuse(r, status, "jdk: %s", text);
}

struct reading {
	struct jsl_reader *reader;
	Store__Request *request;
};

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
	struct reading to = {r, request};
	struct jsl_request head;
	struct jsl_bytes body;

	if (jsl_exchange_body(x, r, &head, &body) &&
	    jsl_job_body_read(r, &head, body, request))
		jsl_http_headers(x->req, read_header, &to);
	if (r->status == 0 && jsl_exchange_check_limits(x, r, request->limits) &&
	    check_jdk(x, r, request->jdk))
		x->request = jsl_job_body_pack(r, request);
	return r->status == 0;
}

static void on_gone(void *arg)
{
	jsl_exchange_free(arg);
}

static const char *code_of(int status)
{
	switch (status) {
	case 404: return "not_found";
	case 413: return "too_large";
	case 415: return "type";
	default: return "bad_request";
	}
}

void jsl_exchange_begin(void *arg, struct jsl_http_req *req)
{
	const struct jsl_gateway__binding *b = arg;
	jsl_autofree char *name = jsl_http_segment(req);
	struct jsl_exchange *x = name != NULL ? calloc(1, sizeof(*x)) : NULL;
	struct jsl_reader r = {0};

	if (x == NULL) {
		no_memory(req);
		return;
	}
	x->gateway = b->gateway;
	x->req = req;
	x->piston = b->route->piston;
	x->name = jsl_steal(&name);
	x->refused = jsl_exchange_refuse;
	jsl_list_push_back(&x->gateway->exchanges, &x->node);
	jsl_http_on_gone(req, on_gone, x);
	jsl_http_set(req, "Cache-Control", "no-store");
	b->route->api(x, &r);
	if (r.status == 503)
		jsl_exchange_unavailable(x, r.why);
	else if (r.status != 0)
		jsl_exchange_problem(x, r.status, code_of(r.status), r.why, NULL);
	jsl_reader_deinit(&r);
}

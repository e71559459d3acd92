/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Calls of functions over plain HTTP: /fn/NAME, the functions' hosts, and POST
 * /functions/NAME. A handler gets the request, and its answer goes to the client. A
 * program gets the body as its input. Only jsl's own errors have the header JSL-Error.
 */

#include "config.h"

#include <string.h>

#include "app/gateway/invoke/access.h"
#include "app/gateway/invoke/call.h"
#include "app/gateway/invoke/headers.h"
#include "app/gateway/invoke/http_call.h"
#include "app/gateway/invoke/markers.h"
#include "app/gateway/invoke/notes.h"
#include "app/gateway/invoke/streams.h"
#include "app/gateway/jobs/run.h"
#include "app/gateway/render/store.h"
#include "app/http/proxy.h"
#include "base/util.h"

#define DETAIL_MAX 160

/* ---- errors ---- */

struct error {
	int status;
	const char *code;
};

static const struct error failed = {502, "failed"}, lost = {502, "lost"},
			  full = {503, "full"}, no_leader = {503, "no_leader"},
			  no_volume = {503, "volume_unavailable"},
			  timeout = {504, "timeout"};

/* The message of a failure may quote the function, so other clients get only its status.
 */
static const char *plain_detail(uint32_t cause, char ret_text[DETAIL_MAX])
{
	snprintf(ret_text, DETAIL_MAX, "the function ended with the status %s",
		 jsl_store_status_str(cause));
	return ret_text;
}

static void fail(struct jsl_exchange *x, struct error error, const char *detail,
		 json_t *more)
{
	if (error.status == 503)
		jsl_http_set(x->req, "Retry-After", "1");
	jsl_exchange_problem_with(x, error.status, error.code, detail, more);
}

static void fail_by_result(struct jsl_exchange *x, struct error error,
			   const struct jsl_call_result *result)
{
	const struct jsl_call_context *call = jsl_call_of(x);
	json_t *more = json_pack("{s:s}", "cause", jsl_store_status_str(result->status));
	bool tells = call->is_owner && result->message[0] != '\0';
	char detail[DETAIL_MAX];

	if (call->is_owner && result->detail[0] != '\0')
		jsl_json_set(&more, "trace", jsl_json_text(result->detail));
	fail(x, error, tells ? result->message : plain_detail(result->status, detail),
	     more);
}

/* ---- the answer of a handler ---- */

/* W4. Returns NULL, or why the answer is invalid. */
static const char *check_answer(const struct jsl_http_req *req,
				const struct jsl_call_result *result,
				struct jsl_headers_out *ret_headers)
{
	unsigned int flags = (jsl_http_has_own_host(req) ? JSL_HEADERS_OWN_HOST : 0) |
			     (jsl_http_adds_cors(req) ? JSL_HEADERS_NO_CORS : 0);
	bool is_tunnel = result->code == 101 && result->stream != NULL &&
			 jsl_http_is_websocket(req);

	if (!is_tunnel && (result->code < 200 || result->code > 599))
		return "the status of the function's answer is not from 200 to 599";
	if (result->body.len > JSL_ANSWER_BODY_MAX)
		return "the body of the function's answer has more than 6 MiB";
	/* RFC 9110, 15.5.22. A proxy might copy Upgrade to HTTP/2, which forbids it. */
	if (result->code == 426 && !jsl_http_is_from_proxy(req))
		flags |= JSL_HEADERS_UPGRADE;
	return jsl_headers_out(result->headers, flags, ret_headers);
}

static void send_buffered(struct jsl_exchange *x, const struct jsl_call_result *result,
			  const struct jsl_headers_out *headers)
{
	jsl_http_set_lines(x->req, (struct jsl_bytes){headers->lines, headers->len});
	jsl_http_reply_call(x->req, (int)result->code, result->body,
			    result->body.len > 0 ? result->body.len
						 : headers->content_length);
	jsl_exchange_free(x);
}

static void send_streamed(struct jsl_exchange *x, const struct jsl_call_result *result,
			  const struct jsl_headers_out *headers)
{
	const struct jsl_http_call_response response = {
		.code = (int)result->code,
		.len = headers->content_length,
		.stream = result->stream,
		.is_events = headers->is_events,
	};

	jsl_marker_set(x);
	if (!jsl_streams_check_access(x))
		return;
	jsl_http_set_lines(x->req, (struct jsl_bytes){headers->lines, headers->len});
	jsl_streams_respond(x, response);
}

static void pass_answer(struct jsl_exchange *x, const struct jsl_invocation_end *end)
{
	const struct jsl_call_result *result = &end->answer.result;
	struct jsl_headers_out headers;
	const char *why = check_answer(x->req, result, &headers);

	if (why != NULL) {
		fail(x, failed, why, json_pack("{s:s}", "cause", "invalid_answer"));
		return;
	}
	if (headers.n_dropped > 0)
		jsl_notes_dropped_headers(x, end->worker, &headers);
	if (result->stream != NULL)
		send_streamed(x, result, &headers);
	else
		send_buffered(x, result, &headers);
}

static void call_handler(struct jsl_exchange *x, const struct jsl_access *a);

/* W9: the version was dropped before the call began, so its successor gets the call. */
static void call_again(struct jsl_exchange *x)
{
	struct jsl_access a;

	jsl_access_judge(x->gateway, x->req, &a);
	if (jsl_call_may_follow(x, &a))
		call_handler(x, &a);
}

static struct error error_of_full(const struct jsl_invocation_end *end)
{
	if (end->no_volume)
		return no_volume;
	return end->no_leader ? no_leader : full;
}

static void on_end(struct jsl_exchange *x, const struct jsl_invocation_end *end)
{
	const struct jsl_message_answer *a = &end->answer;

	if (a->kind == JSL_ANSWER_GONE || a->kind == JSL_ANSWER_FULL)
		jsl_marker_clear(x);
	if (a->kind == JSL_ANSWER_GONE) {
		call_again(x);
		return;
	}
	jsl_call_set_facts(x, a);
	switch (a->kind) {
	case JSL_ANSWER_ANSWERED: pass_answer(x, end); break;
	case JSL_ANSWER_FAILED: fail_by_result(x, failed, &a->result); break;
	case JSL_ANSWER_TIMEOUT: fail(x, timeout, a->result.message, NULL); break;
	case JSL_ANSWER_FULL: fail(x, error_of_full(end), a->result.message, NULL); break;
	default: fail(x, lost, a->result.message, NULL); break;
	}
}

/* ---- the request of a handler ---- */

/* The prefix has a valid name, perhaps with an escaped "@". */
#define PREFIX_MAX (sizeof("/functions/") + JSL_ACCESS_NAME_MAX + 2)

static void split_path(const struct jsl_http_req *req, char ret_prefix[PREFIX_MAX],
		       char ret_target[JSL_HTTP_HEAD_MAX])
{
	const char *path = jsl_http_path(req), *suffix = jsl_http_suffix(req);
	size_t n = jsl_min(strlen(path) - strlen(suffix), PREFIX_MAX - 1);
	char *end = stpcpy(ret_target, suffix[0] != '\0' ? suffix : "/");

	*(char *)mempcpy(ret_prefix, path, n) = '\0';
	if (jsl_http_has_query(req))
		strcpy(stpcpy(end, "?"), jsl_http_query(req));
}

/* The administrators count as one client, and so do all anonymous callers. */
static uint64_t client_of(const struct jsl_access *a)
{
	if (a->key != NULL)
		return a->key->number;
	return a->pass.is_stranger ? UINT64_MAX : 0;
}

/* W31: a function never sees its password. */
static bool passes_authorization(const struct jsl_access *a)
{
	const Store__Endpoint *e = a->endpoint;

	return !e->has_password_hash &&
	       (jsl_endpoint_is_public(e) || e->server || a->caller != NULL);
}

static void start_call(struct jsl_exchange *x, const Store__Endpoint *e,
		       struct jsl_call *call)
{
	jsl_call_count(x, e);
	if (!jsl_marker_check(x))
		return;
	jsl_streams_prepare(x, e, call);
	/* With `stream`, timing decides whether a body is streamed, so every call counts.
	 */
	if (e->stream || call->stream != NULL)
		jsl_marker_set(x);
	jsl_call_handler(x, e, call, on_end);
}

static void call_handler(struct jsl_exchange *x, const struct jsl_access *a)
{
	char prefix[PREFIX_MAX], target[JSL_HTTP_HEAD_MAX], pairs[JSL_HEADERS_IN_MAX];
	bool is_buffered = jsl_http_call_stream(x->req) == NULL;
	struct jsl_call call = {
		.method = jsl_http_method_name(x->req),
		.target = target,
		.headers.data = pairs,
		.body = is_buffered ? jsl_http_body(x->req) : (struct jsl_bytes){"", 0},
		.request_id = x->request_id,
	};
	const struct jsl_headers_in in = {
		.request_id = x->request_id,
		.key_name = a->key != NULL ? a->key->name : NULL,
		.caller = a->caller,
		.prefix = prefix,
		.with_authorization = passes_authorization(a),
		.is_local = jsl_access_is_local(a, x->req),
		.body_len = is_buffered ? call.body.len : jsl_http_body_len(x->req),
	};

	if (call.body.data == NULL) {
		jsl_exchange_unavailable(x, "out of memory");
		return;
	}
	split_path(x->req, prefix, target);
	call.headers.len = jsl_headers_in(x->req, &in, pairs);
	jsl_call_of(x)->is_owner = a->is_owner;
	jsl_call_of(x)->client = client_of(a);
	start_call(x, a->endpoint, &call);
}

/* ---- programs ---- */

static struct jsl_response *render_failure(const struct jsl_outcome *o,
					   const char *request_id, bool is_owner)
{
	json_t *more = json_pack("{s:s,s:s}", "request_id", request_id, "cause",
				 jsl_store_status_str(o->status));
	struct error error = failed;
	char detail[DETAIL_MAX];
	struct jsl_response *resp;

	if (o->status == JSL_STATUS_TIME_LIMIT)
		error = timeout;
	else if (o->status == JSL_STATUS_EXPIRED)
		error = full;
	if (is_owner)
		jsl_json_set(&more, "job", jsl_render_job(o));
	resp = jsl_response_new(
		o, error.status, JSL_HTTP_PROBLEM,
		jsl_json_body(jsl_json_problem(error.status, error.code,
					       plain_detail(o->status, detail), more)));
	jsl_response_set(resp, "JSL-Error", error.code);
	jsl_response_set(resp, "Cache-Control", "no-store");
	if (error.status == 503)
		jsl_response_set(resp, "Retry-After", "1");
	return resp;
}

static struct jsl_response *render_program(const struct jsl_outcome *o,
					   const char *request_id, bool is_owner)
{
	const struct jsl_result *result = &o->result;
	struct jsl_bytes text = result->has_returned ? result->returned : result->output;
	struct jsl_response *resp =
		o->status == JSL_STATUS_OK
			? jsl_response_new(o, 200, JSL_HTTP_TEXT,
					   jsl_blob_new(text.data, text.len))
			: render_failure(o, request_id, is_owner);

	jsl_response_set_number(resp, "JSL-Version", o->view->job->version);
	jsl_response_set(resp, "JSL-Cold", "true");
	return resp;
}

static struct jsl_response *
render_for_owner(struct jsl_gateway *g, const struct jsl_outcome *o, const char *context)
{
	(void)g;
	return render_program(o, context, true);
}

static struct jsl_response *
render_for_others(struct jsl_gateway *g, const struct jsl_outcome *o, const char *context)
{
	(void)g;
	return render_program(o, context, false);
}

static const struct jsl_run_kind for_owner = {
	.name = "fn",
	.render = render_for_owner,
	.on_cold_start = jsl_call_mark_cold,
};
static const struct jsl_run_kind for_others = {
	.name = "other's fn",
	.render = render_for_others,
	.on_cold_start = jsl_call_mark_cold,
};

static void call_program(struct jsl_exchange *x, struct jsl_reader *r,
			 struct jsl_access *a)
{
	Store__Request request = STORE__REQUEST__INIT;
	struct jsl_bytes body;

	if (!jsl_exchange_body(x, r, &body))
		return;
	if (a->endpoint != NULL)
		jsl_call_count(x, a->endpoint);
	jsl_qualifier_apply(&a->qualifier, a->name, &request);
	JSL_STORE_SET(&request, input, jsl_reader_binary(body));
	jsl_run(x, r, a->is_owner ? &for_owner : &for_others, &request, x->request_id);
}

/* ---- the route ---- */

void jsl_api_fn(struct jsl_exchange *x, struct jsl_reader *r)
{
	struct jsl_access a;

	if (jsl_call_attach(x, r) == NULL)
		return;
	jsl_access_judge(x->gateway, x->req, &a);
	jsl_call_name(x);
	if (a.pass.status == 401)
		jsl_http_set_challenge(x->req, a.pass.realm);
	if (a.pass.status != 0)
		fail(x, (struct error){a.pass.status, a.pass.code}, a.pass.detail, NULL);
	else if (jsl_endpoint_is_handler(a.endpoint))
		call_handler(x, &a);
	else
		call_program(x, r, &a);
}

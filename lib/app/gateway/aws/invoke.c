/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Invoke of Lambda's API. It is a call with the rules of /fn/, and has three types:
 *
 *	RequestResponse  a handler gets POST / with JSL-Invoke, and a program its input
 *	Event            a stored job
 *	DryRun           only the checks
 */

#include "config.h"

#include <string.h>

#include "app/gateway/aws/invoke.h"
#include "app/gateway/aws/invoke_response.h"
#include "app/gateway/aws/service.h"
#include "app/gateway/functions/named_function.h"
#include "app/gateway/invoke/access.h"
#include "app/gateway/invoke/call.h"
#include "app/gateway/invoke/headers.h"
#include "app/gateway/jobs/jobs.h"
#include "app/gateway/jobs/run.h"

#define CONTEXT_HEADER "X-Amz-Client-Context"
#define CONTEXT_MAX    3583 /* bytes of its base64 */
#define TENANT_HEADER  "X-Amz-Tenant-Id"
#define EVENT_RETRIES  2 /* as in Lambda */

/* ---- the request ---- */

static void judge(const struct jsl_gateway *g, const struct jsl_http_req *req,
		  struct jsl_access *ret_access)
{
	struct jsl_aws_name name;
	const struct jsl_http_pass *refusal = jsl_aws_read_name(req, &name);

	if (refusal == NULL)
		jsl_access_judge_name(g, req, name.name, &name.qualifier, ret_access);
	else
		*ret_access = (struct jsl_access){.pass = *refusal};
}

bool jsl_aws_gate_invoke(void *arg, const struct jsl_http_req *req,
			 struct jsl_http_pass *ret_pass)
{
	const struct jsl_route_binding *b = arg;
	struct jsl_access a;

	judge(b->gateway, req, &a);
	jsl_access_admit(b->gateway, req, &a);
	*ret_pass = jsl_access_pass(b->gateway, &a);
	return true;
}

/* The index of the value of @header among @words, or their number. Missing: the first. */
static size_t choice(const struct jsl_http_req *req, const char *header,
		     const char *const *words, size_t n)
{
	const char *value = jsl_http_header(req, header);
	size_t i = 0;

	while (value != NULL && i < n && strcmp(value, words[i]) != 0)
		i++;
	return i;
}

static bool is_context(const char *text)
{
	struct jsl_bytes bytes = {text, strlen(text)};
	struct jsl_reader r = {0};
	json_auto_t *value = NULL;

	if (bytes.len <= CONTEXT_MAX && strpbrk(text, " \t") == NULL &&
	    jsl_reader_base64(&r, &bytes))
		value = json_loadb(bytes.data, bytes.len, JSON_ALLOW_NUL, NULL);
	jsl_reader_deinit(&r);
	return json_is_object(value);
}

/* As in Lambda, a missing payload is an empty object. */
static struct jsl_bytes payload_of(struct jsl_exchange *x)
{
	struct jsl_bytes body = jsl_http_body(x->req);

	return body.len > 0 ? body : (struct jsl_bytes){"{}", strlen("{}")};
}

static Store__Request request_of(struct jsl_exchange *x)
{
	Store__Request request = STORE__REQUEST__INIT;

	jsl_qualifier_apply(&x->qualifier, x->name, &request);
	JSL_STORE_SET(&request, input, jsl_reader_binary(payload_of(x)));
	return request;
}

/* ---- RequestResponse ---- */

static void call_handler(struct jsl_exchange *x, const struct jsl_access *a);

/* W9: after GONE, the successor of the version gets the call. */
static void on_end(struct jsl_exchange *x, const struct jsl_invocation_end *end)
{
	struct jsl_access a;

	if (end->answer.kind != JSL_ANSWER_GONE) {
		jsl_aws_respond_handler(x, end);
		return;
	}
	judge(x->gateway, x->req, &a);
	if (jsl_call_may_follow(x, &a))
		call_handler(x, &a);
}

/* Append the client's header @name, if it has one, to a list of names and values. */
static void pass_header(const struct jsl_http_req *req, const char *name,
			const char **list)
{
	const char *value = jsl_http_header(req, name);

	if (value == NULL)
		return;
	while (*list != NULL)
		list += 2;
	list[0] = name;
	list[1] = value;
}

static void call_handler(struct jsl_exchange *x, const struct jsl_access *a)
{
	enum { HEADERS_MAX = 4 };
	const char *own[2 * HEADERS_MAX + 1] = {"Content-Type", JSL_HTTP_JSON,
						"JSL-Invoke", "1"};
	char pairs[JSL_HEADERS_IN_MAX];
	struct jsl_call call = {
		.method = "POST",
		.target = "/",
		.headers.data = pairs,
		.body = payload_of(x),
		.request_id = x->request_id,
	};
	const struct jsl_headers_in in = {
		.request_id = x->request_id,
		.key_name = a->key != NULL ? a->key->name : NULL,
		.prefix = "",
		.is_local = jsl_access_is_local(a, x->req),
		.body_len = call.body.len,
		.instead = own,
	};

	pass_header(x->req, CONTEXT_HEADER, own);
	pass_header(x->req, TENANT_HEADER, own);
	call.headers.len = jsl_headers_in(x->req, &in, pairs);
	jsl_aws_response_set_caller(x, a->is_owner);
	jsl_call_count(x, a->endpoint);
	jsl_call_handler(x, a->endpoint, &call, on_end);
}

static const struct jsl_run_kind program = {.name = "invoke",
					    .then = jsl_aws_respond_program};

static void call_program(struct jsl_exchange *x, struct jsl_reader *r,
			 const struct jsl_access *a)
{
	Store__Request request = request_of(x);

	if (a->endpoint != NULL)
		jsl_call_count(x, a->endpoint);
	jsl_aws_response_set_caller(x, a->is_owner);
	x->on_refusal = jsl_aws_respond_refused;
	jsl_run(x, r, &program, &request, NULL);
}

static void call_now(struct jsl_exchange *x, struct jsl_reader *r,
		     const struct jsl_access *a)
{
	static const char *const logs[] = {"None", "Tail"};
	size_t log = choice(x->req, "X-Amz-Log-Type", logs, JSL_COUNT(logs));
	const char *context = jsl_http_header(x->req, CONTEXT_HEADER);

	jsl_aws_set_id(x);
	if (!jsl_aws_response_attach(x, r, log == 1))
		return;
	if (log == JSL_COUNT(logs)) {
		jsl_reader_refuse(r, 400, "LogType must be None or Tail");
	} else if (context != NULL && !is_context(context)) {
		jsl_aws_refuse_as(x->req, 400, "InvalidRequestContentException",
				  "ClientContext must be a JSON object in base64, of at "
				  "most 3583 bytes");
		jsl_exchange_free(x);
	} else if (jsl_endpoint_is_handler(a->endpoint)) {
		call_handler(x, a);
	} else {
		call_program(x, r, a);
	}
}

/* ---- Event ---- */

/* The id of the request is that of the job, so that its client can look the job up. */
static void on_stored(struct jsl_exchange *x, const Store__RpcReply *reply)
{
	char id[JSL_OUTCOME_ID_MAX];

	jsl_jobs_note_stored(x, reply->jobs[0]);
	jsl_hex(x->id, sizeof(x->id), id);
	jsl_http_set(x->req, JSL_AWS_ID_HEADER, id);
	jsl_http_reply(x->req, 202, NULL, "", 0);
	jsl_exchange_free(x);
}

/* AWS's clients send one id with all attempts of a request, so they store one job. */
static void store_event(struct jsl_exchange *x, struct jsl_reader *r,
			const struct jsl_access *a)
{
	Store__Request request = request_of(x);

	if (a->pass.is_stranger)
		jsl_reader_refuse(r, 403,
				  "an Event is a stored job, and needs a key as the "
				  "session token, also for a public function");
	else
		jsl_jobs_submit(x, r, &request,
				jsl_http_header(x->req, "amz-sdk-invocation-id"),
				EVENT_RETRIES, on_stored);
}

/* ---- DryRun ---- */

/* A leader of 0.2 sends no endpoints, so only it knows whether the function exists. */
static void check_only(struct jsl_exchange *x, struct jsl_reader *r,
		       const struct jsl_access *a)
{
	(void)r;
	jsl_aws_set_id(x);
	if (a->endpoint != NULL)
		jsl_exchange_no_content(x, NULL);
	else
		jsl_named_function_fetch(x, jsl_exchange_no_content);
}

/* ---- the route ---- */

void jsl_api_aws_invoke(struct jsl_exchange *x, struct jsl_reader *r)
{
	static const char *const types[] = {"RequestResponse", "Event", "DryRun"};
	static void (*const ways[])(struct jsl_exchange *x, struct jsl_reader *r,
				    const struct jsl_access *a) = {call_now, store_event,
								   check_only};
	size_t type = choice(x->req, "X-Amz-Invocation-Type", types, JSL_COUNT(types));
	struct jsl_bytes body;
	struct jsl_access a;

	judge(x->gateway, x->req, &a);
	if (a.pass.status != 0) {
		jsl_reader_refuse(r, a.pass.status, "%s", a.pass.detail);
	} else if (type == JSL_COUNT(types)) {
		jsl_reader_refuse(
			r, 400,
			"InvocationType must be RequestResponse, Event or DryRun");
	} else if (jsl_exchange_body(x, r, &body)) {
		jsl_aws_set_function(x, a.name, &a.qualifier);
		ways[type](x, r, &a);
	}
}

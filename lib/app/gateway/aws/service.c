/* SPDX-License-Identifier: BSD-2-Clause */
/* The names and errors of Lambda's API; see service.h. */

#include "config.h"

#include <assert.h>
#include <string.h>

#include "app/functions/records.h"
#include "app/gateway/aws/service.h"
#include "app/gateway/invoke/call.h"
#include "app/gateway/parse/field_reader.h"
#include "app/gateway/render/json.h"
#include "base/cleanup.h"

/* ---- names ---- */

static const struct jsl_http_pass bad_query = JSL_HTTP_REFUSAL(
	400, "bad_request", "the query of this operation may only have one Qualifier");
static const struct jsl_http_pass no_memory =
	JSL_HTTP_REFUSAL(503, "full", "out of memory");

static bool is_given(const char *text)
{
	return text[0] != '\0';
}

static const struct jsl_field parameters[] = {
	{"Qualifier", .kind = JSL_FIELD_TEXT, .member = "qualifier", .is_ok = is_given,
	 .rule = "a version"},
	{0},
};

const struct jsl_http_pass *jsl_aws_read_name(const struct jsl_http_req *req,
					      struct jsl_aws_name *ret_name)
{
	Functions__AwsParameters asked = FUNCTIONS__AWS_PARAMETERS__INIT;
	jsl_autofree char *text = jsl_http_segment(req);
	const char *query = jsl_http_query(req);
	const struct jsl_http_pass *refusal;
	struct jsl_reader r = {0};

	if (text == NULL)
		return &no_memory;
	if (query[0] != '\0' && !jsl_reader_query(&r, parameters, &asked.base, query))
		refusal = r.status == 503 ? &no_memory : &bad_query;
	else
		refusal = jsl_aws_name_parse(text, asked.qualifier, ret_name);
	jsl_reader_deinit(&r);
	return refusal;
}

void jsl_aws_set_id(struct jsl_exchange *x)
{
	jsl_call_name(x);
	jsl_http_set(x->req, JSL_AWS_ID_HEADER, x->request_id);
}

void jsl_aws_set_function(struct jsl_exchange *x, const char *name,
			  const struct jsl_qualifier *qualifier)
{
	assert(strlen(name) <= strlen(x->name));
	strcpy(x->name, name);
	x->qualifier = *qualifier;
}

/* ---- errors ---- */

/* The last row is for every other status. Clients repeat a request after 429 and 503. */
static const struct error {
	int ours, status;
	const char *type;
} errors[] = {
	{400, 400, "InvalidParameterValueException"},
	{401, 403, "UnrecognizedClientException"},
	{403, 403, "AccessDeniedException"},
	{404, 404, "ResourceNotFoundException"},
	{408, 408, "RequestTimeoutException"},
	{409, 409, "ResourceConflictException"},
	{413, 413, "RequestTooLargeException"},
	{415, 415, "UnsupportedMediaTypeException"},
	{417, 400, "InvalidParameterValueException"},
	{422, 409, "ResourceConflictException"},
	{429, 429, "TooManyRequestsException"},
	{501, 400, "UnsupportedOperationException"},
	{503, 503, "ServiceException"},
};

/* Lambda's model spells the field of the message in two ways. */
void jsl_aws_refuse_as(struct jsl_http_req *req, int status, const char *type,
		       const char *detail)
{
	json_t *o = json_pack("{s:s,s:o}", "Type", status < 500 ? "User" : "Service",
			      status == 404 || status >= 500 ? "Message" : "message",
			      jsl_json_text(detail));
	jsl_autounref struct jsl_blob *body = NULL;

	if (status == 429)
		jsl_json_set(&o, "Reason",
			     json_string("ConcurrentInvocationLimitExceeded"));
	body = jsl_json_body(o);
	jsl_http_set(req, "x-amzn-ErrorType", type);
	if (body != NULL)
		jsl_http_reply_blob(req, status, JSL_HTTP_JSON, body);
	else
		jsl_http_reply(req, status, JSL_HTTP_JSON, "{}", strlen("{}"));
}

/* Sends the AWS error that corresponds to jsl's @status. */
static void refuse(struct jsl_http_req *req, int status, const char *detail)
{
	const struct error *e = errors;

	while (e->ours != status && e < errors + JSL_COUNT(errors) - 1)
		e++;
	if (status == 401)
		detail = "the session token is missing, unknown or deleted: set "
			 "AWS_SESSION_TOKEN to a key or token of jsl";
	jsl_aws_refuse_as(req, e->status, e->type, detail);
}

static void send_error(struct jsl_exchange *x, int status, const char *code,
		       const char *detail)
{
	jsl_http_set_error(x->req, code);
	refuse(x->req, status, detail);
	jsl_exchange_free(x);
}

const struct jsl_dialect jsl_dialect_aws = {
	.send_error = send_error,
	.refuse = refuse,
	.optional_slash = true,
	.bearer_header = JSL_AWS_TOKEN_HEADER,
};

static const struct jsl_http_pass unsupported =
	JSL_HTTP_REFUSAL(501, "unsupported",
			 "jsl has only Invoke, GetFunction, GetFunctionConfiguration, "
			 "ListFunctions and ListVersionsByFunction of Lambda's API. "
			 "Create and change functions with jsl-client deploy");

bool jsl_aws_gate_others(void *arg, const struct jsl_http_req *req,
			 struct jsl_http_pass *ret_pass)
{
	(void)arg;
	(void)req;
	*ret_pass = unsupported;
	return true;
}

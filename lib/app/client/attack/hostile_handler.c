/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Runs a hostile case as a function; see hostile_handler.h.
 */

#include "config.h"

#include <string.h>

#include <jsl/instance.h>

#include "app/client/api/request.h"
#include "app/client/attack/hostile_handler.h"
#include "app/client/base/buffer.h"
#include "app/client/base/json.h"
#include "app/client/cli/options.h"
#include "base/cleanup.h"

static json_t *request_of(const struct hostile_case *it)
{
	struct jsl_bytes texts[2];
	json_t *sources = json_array();
	const char *handler;
	size_t n = hostile_case_as_handler(it, texts, &handler);

	for (size_t i = 0; i < n; i++)
		json_array_append_new(
			sources,
			json_pack("{s:o}", "text",
				  json_stringn_nocheck(texts[i].data, texts[i].len)));
	return json_pack("{s:o,s:s,s:s,s:i,s:o}", "sources", sources, "handler", handler,
			 "access", "owner", "max_instances", 1, "limits",
			 client_limit_fields(it->limits));
}

/* True if a string of JSON can carry the source. */
static bool is_text(const struct hostile_case *it)
{
	json_auto_t *text = json_stringn(it->source, it->len);

	return text != NULL && memchr(it->source, '\0', it->len) == NULL;
}

static json_t *result_of_problem(const struct client *c, const struct client_reply *reply)
{
	json_auto_t *problem = client_reply_json(reply);
	const char *status = client_string(problem, "cause", NULL);
	const char *code = client_string(problem, "code", "");

	if (reply->status == 0) {
		(void)client_reply_complain(c, reply);
		return NULL;
	}
	if (json_is_object(json_object_get(problem, "job")))
		return json_incref(json_object_get(problem, "job"));
	if (strcmp(code, "timeout") == 0)
		status = jsl_status_str(JSL_STATUS_TIME_LIMIT);
	if (strcmp(code, "does_not_compile") == 0)
		status = jsl_status_str(JSL_STATUS_COMPILE_ERROR);
	if (reply->status == 400 && problem != NULL)
		status = "refused";
	if (status == NULL)
		return json_sprintf("HTTP %ld: %s", reply->status,
				    client_string(problem, "detail", ""));
	return json_pack("{s:s,s:s}", "status", status, "message",
			 client_string(problem, "detail", ""));
}

json_t *hostile_handler_deploy(const struct client *c, const char *name,
			       const struct hostile_case *it)
{
	client_autoreply struct client_reply reply = {0};
	jsl_autofree char *path = client_path("/functions/", name, "");
	json_auto_t *body = request_of(it);
	/* A form names no handler. That is enough for bytes that do not compile. */
	struct client_request req = {
		.method = "PUT", .path = path, .form = is_text(it) ? NULL : body};

	client_send(c, req, req.form == NULL ? body : NULL, NULL, &reply);
	if (reply.status == 200 || reply.status == 201)
		return json_pack("{s:s}", "status", "ok");
	return result_of_problem(c, &reply);
}

struct body {
	struct client_buffer kept;
	bool is_streamed;
};

static int keep_body(void *arg, const char *data, size_t len)
{
	struct body *body = arg;

	body->is_streamed = body->kept.len + len > JSL_ANSWER_BODY_MAX;
	return client_buffer_add(&body->kept, data, len, JSL_ANSWER_BODY_MAX);
}

json_t *hostile_handler_call(const struct client *c, const char *name)
{
	client_autoreply struct client_reply reply = {0};
	jsl_autofree char *path = client_path("/fn/", name, "/");
	struct body body = {0};
	struct client_request req = {.path = path,
				     .content_type = "text/plain",
				     .body = "",
				     .sink = keep_body,
				     .arg = &body};
	int err = client_fetch(c, &req, &reply);
	jsl_autofree char *text = body.kept.data;

	if (body.is_streamed)
		return json_pack("{s:s}", "status", HOSTILE_STREAMED);
	if (err != 0 || reply.status != 200)
		return result_of_problem(c, &reply);
	return json_pack("{s:s,s:o}", "status", "ok", "stdout",
			 json_string_nocheck(text != NULL ? text : ""));
}

void hostile_handler_delete(const struct client *c, const char *name)
{
	client_autoreply struct client_reply reply = {0};
	jsl_autofree char *path = client_path("/functions/", name, "");
	struct client_request req = {.method = "DELETE", .path = path};
	struct client_retry retry = {.reached = true};

	client_send(c, req, NULL, &retry, &reply);
	if (reply.status != 204 && reply.status != 404)
		(void)client_problem(c, &reply, name);
}

static bool is_ok(const json_t *result)
{
	return strcmp(client_string(result, "status", ""), "ok") == 0;
}

json_t *hostile_handler_run(const struct client *c, const char *name,
			    const struct hostile_case *it)
{
	json_t *result = hostile_handler_deploy(c, name, it);

	if (!is_ok(result))
		return result;
	for (unsigned long i = 0; i < it->calls && is_ok(result); i++) {
		json_decref(result);
		result = hostile_handler_call(c, name);
	}
	if (result != NULL)
		hostile_handler_delete(c, name);
	return result;
}

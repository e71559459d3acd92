/* SPDX-License-Identifier: BSD-2-Clause */
/* Interprets jsl.json; see project.h. */

#include "config.h"

#include <string.h>

#include "app/functions/records.h"
#include "app/gateway/core/auth.h"
#include "app/gateway/functions/named_function.h"
#include "app/gateway/functions/project.h"
#include "app/gateway/render/store.h"
#include "app/project/effects.h"
#include "app/project/paths.h"
#include "base/cleanup.h"

#define FILE_KB_MAX 64 /* parsed JSON takes many times the memory of its text */

static bool is_any_text(const char *text)
{
	(void)text;
	return true;
}

const struct jsl_field jsl_fields_project[] = {
	{"name", .kind = JSL_FIELD_TEXT, .is_ok = jsl_fields_is_name,
	 .rule = JSL_FIELDS_NAME_RULE},
	{"refusal", .kind = JSL_FIELD_TEXT, .is_ok = is_any_text, .rule = "a message"},
	{0},
};

/* A response that waits for the function. Without memory, its JSON members become NULL.
 */
struct plan {
	struct jsl_project_file file;
	json_t *request, *paths, *messages;
};

static void free_plan(struct jsl_exchange *x, void *context)
{
	struct plan *p = context;

	(void)x;
	jsl_project_file_deinit(&p->file);
	json_decref(p->request);
	json_decref(p->paths);
	json_decref(p->messages);
}

static const struct jsl_context_type plan_context = {
	.size = sizeof(struct plan),
	.cleanup = free_plan,
};

static void add_message(void *messages, const char *text)
{
	jsl_json_append(messages, jsl_json_text(text));
}

/* ---- the file ---- */

/* The other paths are those of tasks, which need the client's readers of test cases. */
static bool is_of_built_code(const struct jsl_project_field *field)
{
	return strcmp(field->name, "artifact") == 0 || strcmp(field->name, "jars") == 0 ||
	       strcmp(field->name, "files") == 0;
}

static bool add_paths(struct plan *p, const struct jsl_project_field *field)
{
	struct jsl_project_path path;

	for (size_t i = 0; jsl_project_path_at(&p->file, field, i, &path); i++) {
		if (!is_of_built_code(field)) {
			(void)jsl_project_file_complain(
				&p->file, field->location,
				"\"%s\" belongs to a task; deploy it with jsl-client, or "
				"use "
				"the Tasks view of the web console",
				field->name);
			return false;
		}
		if (jsl_project_path_check(&p->file, &path) != 0)
			return false;
		jsl_json_append(
			&p->paths,
			json_pack("{s:s,s:s,s:i}", "field", field->name, "path",
				  path.text, "line",
				  jsl_project_file_line(&p->file, path.location)));
	}
	return true;
}

static bool add_field(struct plan *p, const struct jsl_project_field *field)
{
	json_t *value = jsl_project_field_value(field, p->file.json);

	if (jsl_project_field_has_paths(field))
		return add_paths(p, field);
	if (value != NULL && !field->is_limit &&
	    !jsl_project_field_is_off(field, value) && strcmp(field->name, "name") != 0 &&
	    strcmp(field->name, "$schema") != 0)
		jsl_json_set(&p->request, field->name, json_incref(value));
	return true;
}

static bool read_plan(struct plan *p, struct jsl_bytes text)
{
	struct jsl_project_outside outside;
	bool ok = true;

	*p = (struct plan){
		.file = {.on_message = add_message, .arg = (void *)&p->messages},
		.request = json_object(),
		.paths = json_array(),
		.messages = json_array()};
	if (jsl_project_file_parse(&p->file, text) != 0 ||
	    jsl_project_fields_check(&p->file) != 0)
		return false;
	for (const struct jsl_project_field *field = jsl_project_fields;
	     field->name != NULL; field++)
		ok &= add_field(p, field);
	if (!ok || jsl_project_layout_simplify(p->request, &outside))
		return ok;
	(void)jsl_project_file_complain(&p->file, outside.field,
					"%s " JSL_PROJECT_LAYOUT_RULE, outside.path);
	return false;
}

/* ---- the response ---- */

/* The field for the libraries that a jar names in its Class-Path, or NULL. */
static const char *thin_jar_field(const struct jsl_exchange *x, const json_t *request)
{
	const Store__ApiKey *key = jsl_auth_key(x->gateway, x->req);

	if (json_object_get(request, "main_jar") != NULL ||
	    json_object_get(request, "class_path") != NULL)
		return NULL;
	if (!x->gateway->applications.enabled || (key != NULL && !key->hosting) ||
	    json_object_get(request, "main") != NULL ||
	    json_object_get(request, "handler") != NULL ||
	    json_is_false(json_object_get(request, "private")))
		return "jars";
	return "main_jar";
}

static void respond(struct jsl_exchange *x, const json_t *function)
{
	const Functions__ProjectParameters *asked = jsl_exchange_parameters(x);
	const struct plan *p = jsl_exchange_context(x, &plan_context);
	const struct jsl_project_deployment d = {&p->file, x->name, function, NULL};

	if (strcmp(x->name, json_string_value(json_object_get(p->file.json, "name"))) !=
	    0)
		jsl_project_adapt(&d, p->request);
	if (jsl_http_key(x->req) == NULL &&
	    json_is_string(json_object_get(function, "key")))
		jsl_project_warn_of_owner(&d);
	(void)jsl_project_warn_of_access(&d, p->request);
	if (asked->refusal != NULL) {
		(void)json_array_clear(p->messages);
		jsl_project_explain(&d, asked->refusal);
	}
	jsl_exchange_respond(x, 200,
			     json_pack("{s:s,s:O,s:O,s:s?,s:O}", "name", x->name,
				       "request", p->request, "paths", p->paths,
				       "thin_jar", thin_jar_field(x, p->request),
				       "messages", p->messages));
}

static void on_function(struct jsl_exchange *x, const Store__RpcReply *reply)
{
	json_auto_t *function = jsl_render_function(jsl_named_function_view(x, reply));

	if (reply->has_request)
		jsl_json_set(&function, "request", jsl_render_request(reply->request));
	if (function != NULL)
		respond(x, function);
	else
		jsl_exchange_unavailable(x, "out of memory");
}

static void on_refusal(struct jsl_exchange *x, const Store__RpcReply *reply)
{
	if (reply->code == STORE__CODE__NOT_FOUND)
		respond(x, NULL);
	else
		jsl_exchange_refuse(x, reply);
}

static void fetch_function(struct jsl_exchange *x, const char *name)
{
	char *copy = strdup(name);

	if (copy == NULL) {
		jsl_exchange_unavailable(x, "out of memory");
		return;
	}
	free(x->name);
	x->name = copy;
	x->on_refusal = on_refusal;
	jsl_named_function_fetch(x, on_function);
}

void jsl_api_project(struct jsl_exchange *x, struct jsl_reader *r)
{
	Functions__ProjectParameters asked = FUNCTIONS__PROJECT_PARAMETERS__INIT;
	struct plan *p = jsl_exchange_require(x, r, &plan_context);
	struct jsl_bytes text;

	if (p == NULL ||
	    !jsl_reader_query(r, jsl_fields_project, &asked.base,
			      jsl_http_query(x->req)) ||
	    !jsl_exchange_keep_parameters(x, r, &asked.base) ||
	    !jsl_exchange_body(x, r, &text))
		return;
	if (text.len > FILE_KB_MAX << 10)
		jsl_reader_refuse(r, 413, "jsl.json may have at most %d KiB",
				  FILE_KB_MAX);
	else if (read_plan(p, text))
		fetch_function(x, asked.name != NULL ? asked.name
						     : json_string_value(json_object_get(
							       p->file.json, "name")));
	else if (p->messages == NULL)
		jsl_reader_refuse(r, 503, "out of memory");
	else
		jsl_exchange_problem_with(
			x, 400, "bad_request",
			json_string_value(json_array_get(p->messages, 0)),
			json_pack("{s:O}", "messages", p->messages));
}

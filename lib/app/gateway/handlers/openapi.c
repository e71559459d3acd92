/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * GET /openapi.json: the table of routes as OpenAPI 3.1. The document needs no key, so it
 * says nothing about the configuration.
 */

#include "config.h"

#include <string.h>

#include "base/cleanup.h"
#include "app/gateway/exchange.h"
#include "app/gateway/render/json.h"
#include "app/gateway/handlers/schemas.h"
#include "base/util.h"

static bool takes(const struct jsl_route *route, unsigned int any_of)
{
	return (route->takes & any_of) != 0;
}

/* ---- requests ---- */

static json_t *parameter(const char *name, const char *in, const char *meaning,
			 json_t *schema)
{
	return json_pack("{s:s,s:s,s:s,s:o}", "name", name, "in", in, "description",
			 meaning, "schema", schema);
}

static void add_header(json_t **list, const char *name, const char *meaning,
		       const char *example)
{
	json_t *o = parameter(name, "header", meaning, jsl_schemas_type("string"));

	if (example != NULL)
		jsl_json_set(&o, "example", json_string(example));
	jsl_json_append(list, o);
}

static void add_field_headers(json_t **list, const struct jsl_route *route,
			      const struct jsl_field *f)
{
	for (; f->name != NULL; f++) {
		if (f->kind == JSL_FIELD_OBJECT)
			add_field_headers(list, route, f->of);
		else if (f->header != NULL &&
			 (takes(route, JSL_TAKES_JOB) || jsl_request_knows(f->header)))
			jsl_json_append(list, parameter(f->header, "header", f->meaning,
							jsl_schemas_field(f)));
	}
}

static json_t *parameters(const struct jsl_route *route)
{
	const char *brace = strchr(route->path, '{');
	json_t *list = json_array();

	if (brace != NULL)
		jsl_json_append(&list, json_pack("{s:s%,s:s,s:b,s:o,s:s}", "name",
						 brace + 1, strcspn(brace + 1, "}"), "in",
						 "path", "required", 1, "schema",
						 jsl_schemas_type("string"), "example",
						 route->segment));
	if (takes(route, JSL_TAKES_QUERY))
		for (const struct jsl_field *f = jsl_fields_query; f->name != NULL; f++)
			jsl_json_append(&list, parameter(f->name, "query", f->meaning,
							 jsl_schemas_field(f)));
	if (takes(route, JSL_TAKES_WAIT))
		add_header(&list, "Prefer", "Wait 1 to 600 seconds for the end of a job",
			   "wait=120");
	if (takes(route, JSL_TAKES_EVENTS))
		add_header(&list, "Last-Event-ID", "Continue after this event", NULL);
	if (takes(route, JSL_TAKES_IDEMPOTENCY))
		add_header(&list, "Idempotency-Key",
			   "A repeated request gets the same job", NULL);
	if (takes(route, JSL_TAKES_PROGRAM | JSL_TAKES_JOB))
		add_field_headers(&list, route, jsl_fields_request);
	return list;
}

/* Takes @example, which may be NULL. */
static void add_media(json_t **content, const char *media, const char *type,
		      json_t *example)
{
	jsl_json_set(content, media,
		     json_pack("{s:o,s:o*}", "schema", jsl_schemas_type(type), "example",
			       example));
}

static json_t *request_body(const struct jsl_route *route)
{
	bool job = takes(route, JSL_TAKES_JOB);
	json_t *content = json_object();

	if (job || takes(route, JSL_TAKES_KEY))
		add_media(&content, JSL_HTTP_JSON, job ? "Request" : "KeyRequest",
			  json_loads(route->body, 0, NULL));
	if (job || takes(route, JSL_TAKES_PROGRAM)) {
		add_media(&content, "text/x-java-source", "string",
			  json_string(JSL_ROUTES_SOURCE));
		add_media(&content, "multipart/form-data", job ? "JobForm" : "Form",
			  json_pack("{s:[s]}", "source", JSL_ROUTES_SOURCE));
	}
	if (route->piston)
		add_media(&content, JSL_HTTP_JSON, "PistonRequest",
			  json_loads(route->body, 0, NULL));
	if (takes(route, JSL_TAKES_TEXT))
		add_media(&content, "text/plain", "string", json_string(route->body));
	return json_pack("{s:b,s:o}", "required",
			 route->piston || takes(route, JSL_TAKES_JOB | JSL_TAKES_PROGRAM),
			 "content", content);
}

/* ---- answers ---- */

static json_t *success(const struct jsl_route *route, int status, const char *meaning)
{
	json_t *content;

	if (status == 204)
		return json_pack("{s:s}", "description", meaning);
	content = json_object();
	if (route->gives != NULL)
		add_media(&content, JSL_HTTP_JSON, route->gives, NULL);
	if (route->gives_text)
		add_media(&content, "text/plain", "string", NULL);
	if (route->gives_bytes)
		jsl_json_set(&content, JSL_HTTP_BYTES, json_pack("{s:{}}", "schema"));
	if (status >= 400)
		add_media(&content, JSL_HTTP_PROBLEM, "Problem", NULL);
	if (status == 200 && takes(route, JSL_TAKES_EVENTS))
		add_media(&content, JSL_HTTP_EVENTS, "string", NULL);
	return json_pack("{s:s,s:o}", "description", meaning, "content", content);
}

static json_t *failure(const struct jsl_route *route)
{
	json_t *content = json_object();

	if (route->piston)
		add_media(&content, JSL_HTTP_JSON, "PistonError", NULL);
	else if (route->api != NULL)
		add_media(&content, JSL_HTTP_PROBLEM, "Problem", NULL);
	else
		add_media(&content, "text/plain", "string", NULL);
	if (takes(route, JSL_TAKES_PROGRAM))
		add_media(&content, JSL_HTTP_JSON, route->gives, NULL);
	return json_pack("{s:s,s:o}", "description", "A refusal or a failure", "content",
			 content);
}

static json_t *responses(const struct jsl_route *route)
{
	json_t *o = json_object();
	char text[12];

	for (size_t i = 0; i < JSL_COUNT(route->answers); i++) {
		int status = route->answers[i].status;

		snprintf(text, sizeof(text), "%d", status);
		if (status != 0)
			jsl_json_set(&o, text,
				     success(route, status, route->answers[i].meaning));
	}
	if (takes(route, JSL_TAKES_EVENTS))
		jsl_json_set(&o, "204", success(route, 204, "The client has all events"));
	jsl_json_set(&o, "default", failure(route));
	return o;
}

/* ---- the document ---- */

static json_t *operation(const struct jsl_route *route)
{
	json_t *o = json_pack("{s:s,s:s}", "operationId", route->id, "summary",
			      route->summary);

	if (route->access == JSL_HTTP_ADMINS)
		jsl_json_set(&o, "description", json_string("For administrators."));
	if (route->access == JSL_HTTP_PUBLIC)
		jsl_json_set(&o, "security", json_array());
	jsl_json_set(&o, "parameters", parameters(route));
	if (route->body != NULL || takes(route, JSL_TAKES_PROGRAM))
		jsl_json_set(&o, "requestBody", request_body(route));
	jsl_json_set(&o, "responses", responses(route));
	return o;
}

static json_t *paths(void)
{
	static const char *const methods[] = {"get", "post", "put", "delete"};
	json_t *o = json_object();

	for (size_t i = 0; i < jsl_routes_count; i++) {
		const struct jsl_route *route = &jsl_routes[i];
		json_t *item;

		if (route->id == NULL)
			continue;
		item = json_incref(json_object_get(o, route->path));
		if (item == NULL)
			item = json_object();
		jsl_json_set(&item, methods[route->method], operation(route));
		jsl_json_set(&o, route->path, item);
	}
	return o;
}

static struct jsl_blob *document(void)
{
	json_auto_t *o = json_pack("{s:s}", "openapi", "3.1.0");
	jsl_autofree char *text = NULL;

	jsl_json_set(&o, "info",
		     json_pack("{s:s,s:s,s:s}", "title", "jsl", "version",
			       PACKAGE_VERSION, "description",
			       "Compiles and runs Java programs. Clients must ignore "
			       "fields, events and statuses that they do not know."));
	jsl_json_set(&o, "security", json_pack("[{s:[]},{}]", "bearer"));
	jsl_json_set(&o, "paths", paths());
	jsl_json_set(&o, "components",
		     json_pack("{s:o,s:{s:{s:s,s:s}}}", "schemas", jsl_schemas_all(),
			       "securitySchemes", "bearer", "type", "http", "scheme",
			       "bearer"));
	text = json_dumps(o, JSON_COMPACT);
	return text != NULL ? jsl_blob_new(text, strlen(text)) : NULL;
}

void jsl_api_openapi(struct jsl_exchange *x, struct jsl_reader *r)
{
	struct jsl_gateway *g = x->gateway;

	if (g->openapi == NULL)
		g->openapi = document();
	if (g->openapi == NULL) {
		jsl_reader_refuse(r, 503, "out of memory");
		return;
	}
	jsl_http_reply_blob(x->req, 200, JSL_HTTP_JSON, g->openapi);
	jsl_exchange_free(x);
}

/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * openapi.json agrees with the tables of routes and of fields, in both directions.
 * tests/integration/api/routes.py compares it with real answers.
 */

#include "config.h"

#include <jansson.h>
#include <string.h>

#include "../lib/suite.h"
#include "app/gateway/admin/disks.h"
#include "app/gateway/admin/machines.h"
#include "app/gateway/functions/captures.h"
#include "app/gateway/functions/command.h"
#include "app/gateway/functions/function_logs.h"
#include "app/gateway/functions/instances.h"
#include "app/gateway/functions/project.h"
#include "app/gateway/parse/fields.h"
#include "app/gateway/routes.h"
#include "app/gateway/volumes/archives.h"
#include "app/gateway/volumes/clone.h"
#include "app/gateway/volumes/entries.h"
#include "app/gateway/volumes/snapshots.h"
#include "app/gateway/volumes/volumes.h"
#include "app/gateway/web/page.h"
#include "base/util.h"

static json_t *document;

static void load(void)
{
	const struct jsl_page_file *file = jsl_page_files;
	json_error_t error;

	while (strcmp(file->path, "/openapi.json") != 0)
		file++;
	document = json_loadb((const char *)file->data, file->len, JSON_REJECT_DUPLICATES,
			      &error);
	ck_assert_msg(document != NULL, "line %d: %s", error.line, error.text);
}

static const char *text_of(const json_t *object, const char *name)
{
	const char *text = json_string_value(json_object_get(object, name));

	return text != NULL ? text : "";
}

static json_t *component(const char *kind, const char *name)
{
	json_t *all = json_object_get(json_object_get(document, "components"), kind);
	json_t *found = json_object_get(all, name);

	ck_assert_msg(found != NULL, "components/%s lacks %s", kind, name);
	return found;
}

/* The target of a $ref, or else @object itself. */
static json_t *resolve(const char *kind, json_t *object)
{
	const char *slash = strrchr(text_of(object, "$ref"), '/');

	return slash != NULL ? component(kind, slash + 1) : object;
}

/* ---- routes ---- */

static json_t *operation(const char *method, const char *path)
{
	json_t *item = json_object_get(json_object_get(document, "paths"), path);

	return json_object_get(item, method);
}

static size_t count_operations(void)
{
	json_t *paths = json_object_get(document, "paths");
	size_t n = 0;

	for (void *it = json_object_iter(paths); it != NULL;
	     it = json_object_iter_next(paths, it)) {
		const json_t *item = json_object_iter_value(it);

		n += json_object_size(item);
		n -= json_object_get(item, "parameters") != NULL;
	}
	return n;
}

static enum jsl_http_access access_of(const json_t *op)
{
	const json_t *ways = json_object_get(op, "security");

	if (ways == NULL)
		ways = json_object_get(document, "security");
	for (size_t i = 0; i < json_array_size(ways); i++)
		if (json_object_get(json_array_get(ways, i), "key") != NULL)
			return JSL_HTTP_KEYS;
	return json_array_size(ways) > 0 ? JSL_HTTP_ADMINS : JSL_HTTP_PUBLIC;
}

/* Fixed files are no operations, and neither is the refusal of the rest of Lambda's API.
 */
static bool is_operation(const char *path)
{
	return strcmp(path, "/") != 0 && strncmp(path, "/ui", 3) != 0 &&
	       strcmp(path, "/maven*") != 0 && strchr(path, '#') == NULL;
}

/* Returns the number of operations that it has checked. */
static size_t check_route(const struct jsl_route *route, const char *method)
{
	char path[64];
	json_t *op;

	snprintf(path, sizeof(path), "%.*s", (int)strcspn(route->path, "*"), route->path);
	op = operation(method, path);
	ck_assert_msg(op != NULL, "%s %s is missing", method, path);
	ck_assert_msg(access_of(op) == route->access, "%s %s has other clients", method,
		      path);
	return 1;
}

/* OpenAPI has no word for any method or any path, so GET and POST stand for them. */
START_TEST(has_each_route_with_its_access)
{
	static const char *const methods[] = {[JSL_HTTP_GET] = "get",
					      [JSL_HTTP_PATCH] = "patch",
					      [JSL_HTTP_POST] = "post",
					      [JSL_HTTP_PUT] = "put",
					      [JSL_HTTP_DELETE] = "delete"};
	size_t n = 0;

	load();
	for (size_t i = 0; i < jsl_routes_count; i++) {
		const struct jsl_route *route = &jsl_routes[i];

		if (!is_operation(route->path))
			continue;
		if (route->method == JSL_HTTP_ANY)
			n += check_route(route, "get") + check_route(route, "post");
		else
			n += check_route(route, methods[route->method]);
	}
	ck_assert_msg(count_operations() == n, "an operation has no route");
	json_decref(document);
}
END_TEST

START_TEST(has_the_version_of_the_package)
{
	load();
	ck_assert_str_eq(text_of(json_object_get(document, "info"), "version"),
			 PACKAGE_VERSION);
	json_decref(document);
}
END_TEST

/* ---- fields ---- */

static void check_object(const struct jsl_field *fields, const json_t *schema);

static const char *type_of(enum jsl_field_kind kind)
{
	switch (kind) {
	case JSL_FIELD_NUMBER: return "integer";
	case JSL_FIELD_REAL: return "number";
	case JSL_FIELD_BOOL: return "boolean";
	case JSL_FIELD_VARIABLES:
	case JSL_FIELD_OBJECT: return "object";
	case JSL_FIELD_LIST: return "array";
	default: return "string";
	}
}

static void check_text(const struct jsl_field *f, const json_t *schema, const char *name,
		       const char *expected)
{
	ck_assert_msg(strcmp(text_of(schema, name), expected) == 0,
		      "%s: %s must be \"%s\"", f->name, name, expected);
}

/* A missing bound counts as 0. */
static void check_bound(const struct jsl_field *f, const json_t *schema, const char *name,
			uint64_t expected)
{
	ck_assert_msg((uint64_t)json_integer_value(json_object_get(schema, name)) ==
			      expected,
		      "%s: %s must be %llu", f->name, name, (unsigned long long)expected);
}

static void check_words(const struct jsl_field *f, const json_t *words)
{
	ck_assert_ptr_nonnull(f->words);
	ck_assert_uint_eq(json_array_size(words), f->max + 1);
	for (size_t i = 0; i < json_array_size(words); i++)
		ck_assert_pstr_eq(json_string_value(json_array_get(words, i)),
				  f->words[i]);
}

static const char *format_of(const struct jsl_field *f)
{
	if (f->kind == JSL_FIELD_TIME)
		return "date-time";
	return f->max > INT32_MAX ? "int64" : "";
}

static const char *name_of_maximum(const struct jsl_field *f)
{
	if (f->kind == JSL_FIELD_BYTES)
		return "maxLength";
	return f->kind == JSL_FIELD_LIST ? "maxItems" : "maximum";
}

static void check_field(const struct jsl_field *f, json_t *schema_or_ref)
{
	const json_t *schema = resolve("schemas", schema_or_ref);
	const json_t *items = resolve("schemas", json_object_get(schema, "items"));
	const json_t *types = json_object_get(schema, "type");
	bool nullable = f->kind == JSL_FIELD_SCHEDULE || f->kind == JSL_FIELD_TIME ||
			f->kind == JSL_FIELD_ZONE;
	bool list = f->kind == JSL_FIELD_LIST;

	ck_assert_msg(schema != NULL, "the field %s is missing", f->name);
	if (nullable && json_is_array(types))
		ck_assert_pstr_eq(json_string_value(json_array_get(types, 0)), "string");
	else
		check_text(f, schema, "type", type_of(f->kind));
	check_text(f, schema, "format", format_of(f));
	check_text(f, schema, "contentEncoding",
		   f->kind == JSL_FIELD_BASE64 ? "base64" : "");
	check_bound(f, schema, list ? "minItems" : "minimum", f->min);
	/* The format implies this maximum, and JavaScript cannot hold it. */
	check_bound(f, schema, name_of_maximum(f),
		    f->max < INT64_MAX && f->words == NULL ? f->max : 0);
	if (f->kind == JSL_FIELD_WORD)
		check_words(f, json_object_get(schema, "enum"));
	if (f->kind == JSL_FIELD_SHA256)
		ck_assert_ptr_eq(schema, component("schemas", "FileHash"));
	if (f->abbreviates) {
		const json_t *forms = json_object_get(items, "oneOf");

		check_field(f->of, json_array_get(forms, 0));
		items = resolve("schemas", json_array_get(forms, 1));
	}
	if (f->of != NULL)
		check_object(f->of, list ? items : schema);
	else if (list)
		check_text(f, items, "type", "string");
}

static bool is_required(const json_t *schema, const char *name)
{
	const json_t *names = json_object_get(schema, "required");

	for (size_t i = 0; i < json_array_size(names); i++)
		if (strcmp(json_string_value(json_array_get(names, i)), name) == 0)
			return true;
	return false;
}

/* Whether a client may give another field in place of @f. */
static bool has_other_form(const struct jsl_field *fields, const struct jsl_field *f)
{
	for (; fields->name != NULL; fields++)
		if (fields->member != NULL && strcmp(fields->member, f->name) == 0)
			return true;
	return false;
}

static void check_object(const struct jsl_field *fields, const json_t *schema)
{
	const json_t *properties = json_object_get(schema, "properties");
	size_t n = 0;

	for (const struct jsl_field *f = fields; f->name != NULL; f++, n++) {
		check_field(f, json_object_get(properties, f->name));
		ck_assert_msg(is_required(schema, f->name) ==
				      (f->required && !has_other_form(fields, f)),
			      "%s: required differs", f->name);
	}
	ck_assert_msg(json_object_size(properties) == n,
		      "a property beside %s has no field", fields->name);
	ck_assert(json_is_false(json_object_get(schema, "additionalProperties")));
}

START_TEST(has_the_fields_of_bodies)
{
	load();
	check_object(jsl_fields_request, component("schemas", "Request"));
	check_object(jsl_fields_key, component("schemas", "KeyRequest"));
	check_object(jsl_fields_alias, component("schemas", "AliasRequest"));
	check_object(jsl_fields_clone, component("schemas", "CloneRequest"));
	check_object(jsl_fields_restart, component("schemas", "RestartRequest"));
	check_object(jsl_fields_command, component("schemas", "CommandRequest"));
	check_object(jsl_fields_resize_volume,
		     component("schemas", "ResizeVolumeRequest"));
	check_object(jsl_fields_adopt_volume, component("schemas", "AdoptVolumeRequest"));
	check_object(jsl_fields_move_volume, component("schemas", "MoveVolumeRequest"));
	check_object(jsl_fields_move_disk, component("schemas", "MoveDiskRequest"));
	check_object(jsl_fields_resize_disk, component("schemas", "ResizeDiskRequest"));
	check_object(jsl_fields_take_snapshot, component("schemas", "SnapshotRequest"));
	check_object(jsl_fields_restore_volume,
		     component("schemas", "RestoreVolumeRequest"));
	json_decref(document);
}
END_TEST

/* ---- parameters ---- */

/* The schemas of those parameters of @op that are @in and begin with @prefix (given). */
static json_t *parameters(const json_t *op, const char *in, const char *prefix)
{
	const json_t *all = json_object_get(op, "parameters");
	json_t *found = json_object();

	for (size_t i = 0; i < json_array_size(all); i++) {
		const json_t *parameter = resolve("parameters", json_array_get(all, i));
		const char *name = text_of(parameter, "name");

		if (strcmp(text_of(parameter, "in"), in) == 0 &&
		    strncmp(name, prefix, strlen(prefix)) == 0)
			json_object_set(found, name,
					json_object_get(parameter, "schema"));
	}
	return found;
}

/* Check the header of each field, and remove it from @headers. */
static void take_headers(const struct jsl_field *f, json_t *headers, bool of_function)
{
	for (; f->name != NULL; f++) {
		if (f->kind == JSL_FIELD_OBJECT)
			take_headers(f->of, headers, of_function);
		if (f->header == NULL || (f->of_function && !of_function))
			continue;
		check_field(f, json_object_get(headers, f->header));
		json_object_del(headers, f->header);
	}
}

static void check_headers(const json_t *op, bool of_function)
{
	json_auto_t *headers = parameters(op, "header", "JSL-");

	take_headers(jsl_fields_request, headers, of_function);
	ck_assert_msg(json_object_size(headers) == 0, "a header of %s has no field",
		      text_of(op, "operationId"));
}

START_TEST(has_the_headers_of_jobs_and_functions)
{
	load();
	check_headers(operation("post", "/jobs"), false);
	check_headers(operation("put", "/functions/{name}"), true);
	check_headers(operation("patch", "/functions/{name}"), true);
	json_decref(document);
}
END_TEST

static void check_query(const struct jsl_field *fields, json_t *op)
{
	json_t *query = parameters(op, "query", "");

	for (const struct jsl_field *f = fields; f->name != NULL; f++) {
		check_field(f, json_object_get(query, f->name));
		json_object_del(query, f->name);
	}
	ck_assert_msg(json_object_size(query) == 0, "a parameter has no field");
	json_decref(query);
}

START_TEST(has_the_queries)
{
	load();
	check_query(jsl_fields_query, operation("get", "/jobs"));
	check_query(jsl_fields_cancel, operation("post", "/jobs/cancel"));
	check_query(jsl_fields_logs, operation("get", "/functions/{name}/logs"));
	check_query(jsl_fields_project, operation("post", "/project"));
	check_query(jsl_fields_threads, operation("get", "/functions/{name}/threads"));
	check_query(jsl_fields_heap_dump,
		    operation("post", "/functions/{name}/heap-dump"));
	check_query(jsl_fields_profile, operation("post", "/functions/{name}/profile"));
	check_query(jsl_fields_results, operation("get", "/functions/{name}/results"));
	check_query(jsl_fields_rollout, operation("get", "/functions/{name}/rollout"));
	check_query(jsl_fields_export, operation("get", "/volumes/{name}/export"));
	check_query(jsl_fields_read_entry, operation("get", "/volumes/{name}/files"));
	check_query(jsl_fields_read_entry, operation("get", "/volumes/{name}/file"));
	check_query(jsl_fields_put_entry, operation("put", "/volumes/{name}/file"));
	check_query(jsl_fields_remove_entry, operation("delete", "/volumes/{name}/file"));
	check_query(jsl_fields_snapshots, operation("get", "/volumes/{name}/snapshots"));
	check_query(jsl_fields_delete_disk, operation("delete", "/disks/{name}"));
	check_query(jsl_fields_remove_machine, operation("delete", "/machines/{id}"));
	json_decref(document);
}
END_TEST

SUITE_MAIN("openapi", has_each_route_with_its_access, has_the_version_of_the_package,
	   has_the_fields_of_bodies, has_the_headers_of_jobs_and_functions,
	   has_the_queries)

/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The parsers of the routes for jobs. The first line of the input is a Content-Type, and
 * also a query, a header, a range, an origin and the id of an event. The rest is the body
 * of a job, of a key, and for Piston. An accepted request must survive the way to JSON
 * and back, and jansson must accept all JSON that the reader accepts.
 */

#include "config.h"

#include <string.h>

#include "app/gateway/jobs/job_events.h"
#include "app/gateway/piston/semver.h"
#include "app/gateway/render/fields.h"
#include "base/cleanup.h"
#include "fuzz.h"
#include "app/gateway/parse/variables.h"
#include "app/gateway/piston/body.h"
#include "app/http/http_int.h"
#include "app/store/model/plan.h"
#include "app/store/model/references.h"

static void check_round_trip(struct jsl_reader *r, const Store__Request *request)
{
	json_auto_t *json = jsl_fields_json(jsl_fields_request, &request->base);
	jsl_autounref struct jsl_blob *before = jsl_store_pack(&request->base);
	jsl_autounref struct jsl_blob *after = NULL;
	jsl_autofree char *text = json_dumps(json, 0);
	Store__Request again = STORE__REQUEST__INIT;

	MUST(text != NULL);
	MUST(jsl_references_are_sound(request));
	MUST(!jsl_plan_may_be_handler(request) || jsl_plan_owners_field(request) != NULL);
	MUST(jsl_request_read(r, JSL_HTTP_JSON, (struct jsl_bytes){text, strlen(text)},
			      &again));
	after = jsl_store_pack(&again.base);
	MUST(jsl_store_same(jsl_store_bytes(before), jsl_store_bytes(after)));
}

/* JSON shows no value of a variable. */
static void hide_values(const Store__Variables *env)
{
	for (size_t i = 0; env != NULL && i < env->n_of; i++)
		if (env->of[i]->value != NULL)
			env->of[i]->value = (char *)JSL_VARIABLES_HIDDEN;
}

static void finish(struct jsl_reader *r, bool ok)
{
	MUST(ok == (r->status == 0) && ok == (r->why[0] == '\0'));
	jsl_reader_deinit(r);
	*r = (struct jsl_reader){0};
}

static void check_body(const char *type, struct jsl_bytes body)
{
	Store__Request request = STORE__REQUEST__INIT;
	Store__ApiKey key = STORE__API_KEY__INIT;
	struct jsl_reader r = {.of_function = true};
	bool ok = jsl_request_read(&r, type, body, &request);

	if (ok && r.start != NULL) {
		json_t *json = json_loadb(r.start, (size_t)(r.end - r.start),
					  JSON_ALLOW_NUL | JSON_REJECT_DUPLICATES, NULL);

		MUST(json != NULL);
		json_decref(json);
	}
	hide_values(request.env);
	if (ok)
		check_round_trip(&r, &request);
	finish(&r, ok);
	finish(&r, jsl_reader_json(&r, jsl_fields_key, &key.base, body));
}

/* The request of /compileandrun has no field of a stored job or a function. */
static void check_lenient(const char *type, struct jsl_bytes body)
{
	Store__Request request = STORE__REQUEST__INIT;
	struct jsl_reader r = {.lenient = true};
	bool ok = jsl_request_read(&r, type, body, &request);

	for (const struct jsl_field *f = jsl_fields_request; ok && f->name != NULL; f++)
		MUST(!(f->stored || f->of_function) ||
		     !jsl_field_is_set(f, &request.base));
	finish(&r, ok);
}

static void check_piston(struct jsl_bytes body)
{
	Store__Request request = STORE__REQUEST__INIT;
	struct jsl_reader r = {0};
	const char *version;
	bool ok = jsl_piston_body_read(&r, body, &request, &version);

	if (ok) {
		json_error_t error;
		json_auto_t *json =
			json_loadb(body.data, body.len, JSON_ALLOW_NUL, &error);
		json_auto_t *shown = jsl_fields_json(jsl_fields_request, &request.base);

		MUST(json != NULL ||
		     json_error_code(&error) == json_error_null_byte_in_key);
		MUST(shown != NULL && request.input.data[request.input.len - 1] == '\n');
		MUST(request.limits->wall_ms > 0);
	}
	finish(&r, ok);
}

static void check_http(const char *line, size_t size)
{
	struct jsl_http_range part = jsl_http__range(line, size);

	MUST(part.first <= size && part.len <= size - part.first);
	MUST(part.status != 206 || part.len > 0);
	MUST(jsl_http_check_origin(line) != NULL || strpbrk(line, "\r *") == NULL);
}

static void check_results_query(const char *line)
{
	Store__RpcRequest q = STORE__RPC_REQUEST__INIT;
	struct jsl_reader r = {0};
	bool ok = jsl_reader_query(&r, jsl_fields_results, &q.base, line);
	struct jsl_place place;

	MUST(!ok || q.after == NULL || jsl_fields_place(q.after, &place));
	finish(&r, ok);
}

static void check_line(char *line)
{
	Store__Request request = STORE__REQUEST__INIT;
	Store__RpcRequest q = STORE__RPC_REQUEST__INIT;
	struct jsl_events events = {0};
	struct jsl_reader r = {0};
	const char *name;
	bool ok;

	MUST(!jsl_job_events_resume(&events, line) ||
	     events.cases <= JSL_FIELD_CASES_MAX);
	finish(&r, jsl_reader_query(&r, jsl_fields_query, &q.base, line));
	MUST(!jsl_semver_satisfies("17", line) || jsl_semver_satisfies("17.0.0", line));
	MUST(q.limit > 0 && q.limit <= JSL_STORE_LIST_MAX);
	name = strsep(&line, ":");
	ok = jsl_reader_header(&r, jsl_fields_request, &request.base, name,
			       line != NULL ? line : "");
	if (ok)
		check_round_trip(&r, &request);
	finish(&r, ok);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	const uint8_t *eol = size > 0 ? memchr(data, '\n', size) : NULL;
	char line[512] = "";
	size_t len;

	if (eol == NULL || (size_t)(eol - data) >= sizeof(line))
		return 0;
	len = (size_t)(eol - data);
	memcpy(line, data, len);
	check_body(line, (struct jsl_bytes){eol + 1, size - len - 1});
	check_lenient(line, (struct jsl_bytes){eol + 1, size - len - 1});
	check_piston((struct jsl_bytes){eol + 1, size - len - 1});
	check_http(line, size - len - 1);
	check_results_query(line);
	check_line(line);
	return 0;
}

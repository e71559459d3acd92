/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The result of a job as JSON. The output of a program may have any bytes. Invalid UTF-8
 * is replaced, and a second field has the original bytes in base64.
 */

#include "config.h"

#include <jansson.h>
#include <openssl/evp.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/cleanup.h"
#include "spec/run_numbers.h"
#include "app/http/http.h"
#include "app/gateway/render/json.h"
#include "base/utf8.h"
#include "base/util.h"

json_t *jsl_json_integer(uint64_t n)
{
	char text[24];

	if (n <= INT64_MAX)
		return json_integer((json_int_t)n);
	snprintf(text, sizeof(text), "%llu", (unsigned long long)n);
	return json_string(text); /* many JSON parsers cannot hold it */
}

/* Milliseconds with three decimals. */
static json_t *milliseconds(uint64_t us)
{
	return json_real((double)us / 1000.0);
}

/* The times stand in "timing", and the other numbers follow it. */
static void set_numbers(json_t **o, const struct jsl_execution *e,
			const struct jsl_result *r)
{
#define ROW(member, key, kind, ...) {key, kind, r->member},
	const struct {
		const char *key;
		enum jsl_number_kind kind;
		uint64_t value;
	} rows[] = {JSL_RUN_NUMBERS(ROW)};
#undef ROW
	json_t *timing = json_pack("{s:o,s:o}", "queue_ms", milliseconds(e->queued_us),
				   "compile_ms", milliseconds(r->compile_us));

	for (size_t i = 0; i < JSL_COUNT(rows); i++)
		if (rows[i].kind == JSL_NUMBER_TIME)
			jsl_json_set(&timing, rows[i].key, milliseconds(rows[i].value));
	jsl_json_set(o, "timing", timing);
	for (size_t i = 0; i < JSL_COUNT(rows); i++)
		if (rows[i].kind != JSL_NUMBER_TIME)
			jsl_json_set(o, rows[i].key, jsl_json_integer(rows[i].value));
}

json_t *jsl_json_bytes(struct jsl_bytes b)
{
	jsl_autofree char *clean = NULL;
	size_t len;

	if (b.len == 0)
		return json_string("");
	if (jsl_utf8_clean(&b, &clean, &len) < 0)
		return NULL;
	return json_stringn(clean != NULL ? clean : b.data, len);
}

json_t *jsl_json_text(const char *text)
{
	return jsl_json_bytes((struct jsl_bytes){text, text != NULL ? strlen(text) : 0});
}

json_t *jsl_json_texts(char *const *texts, size_t n)
{
	json_t *array = json_array();

	for (size_t i = 0; i < n; i++)
		jsl_json_append(&array, jsl_json_text(texts[i]));
	return array;
}

json_t *jsl_json_base64(struct jsl_bytes bytes)
{
	jsl_autofree char *text = malloc(bytes.len / 3 * 4 + 5);
	int n;

	if (text == NULL)
		return NULL;
	n = EVP_EncodeBlock((unsigned char *)text, bytes.data, (int)bytes.len);
	return json_stringn(text, (size_t)n);
}

void jsl_json_set_bytes(json_t **o, const char *key, struct jsl_bytes bytes)
{
	char name[32];

	jsl_json_set(o, key, jsl_json_bytes(bytes));
	if (jsl_utf8_is_valid(bytes))
		return;
	snprintf(name, sizeof(name), "%s_base64", key);
	jsl_json_set(o, name, jsl_json_base64(bytes));
}

static json_t *names(const char *const *list, size_t n)
{
	json_t *array = json_array();

	for (size_t i = 0; array != NULL && i < n; i++)
		json_array_append_new(array, jsl_json_text(list[i]));
	return array;
}

static json_t *diagnostic(const struct jsl_diagnostic *d)
{
	static const char own[] = "string:///", support[] = "support:///";
	const char *file = d->file != NULL ? d->file : "";
	json_t *o =
		json_pack("{s:i,s:i,s:s,s:o}", "line", (int)d->line, "column",
			  (int)d->column, "severity", d->warning ? "warning" : "error",
			  "message", jsl_json_text(d->message));

	if (strncmp(file, own, strlen(own)) == 0) {
		jsl_json_set(&o, "file", jsl_json_text(file + strlen(own)));
	} else if (strncmp(file, support, strlen(support)) == 0) {
		jsl_json_set(&o, "file", jsl_json_text(file + strlen(support)));
		jsl_json_set(&o, "support", json_true());
	}
	return o;
}

static json_t *diagnostics(const struct jsl_result *r)
{
	json_t *array = json_array();

	for (size_t i = 0; i < r->n_diagnostics; i++)
		jsl_json_append(&array, diagnostic(&r->diagnostics[i]));
	return array;
}

/* The message and the details, as in the text body. */
static json_t *message(const struct jsl_result *r)
{
	jsl_autofree char *text = NULL;
	bool more = r->detail != NULL && r->detail[0] != '\0';

	if (!more)
		return jsl_json_text(r->message);
	if (asprintf(&text, "%s\n%s", r->message != NULL ? r->message : "", r->detail) <
	    0) {
		text = NULL;
		return NULL;
	}
	return jsl_json_text(text);
}

static json_t *integer_or_null(uint64_t n)
{
	return n != 0 ? jsl_json_integer(n) : json_null();
}

static void set_outputs(json_t **o, const struct jsl_result *r)
{
	if (r->has_returned)
		jsl_json_set_bytes(o, "result", r->returned);
	else
		jsl_json_set(o, "result", json_null());
	jsl_json_set_bytes(o, "stdout", r->output);
	jsl_json_set_bytes(o, "stderr", r->error_output);
}

json_t *jsl_json_result(const char *id, uint32_t status, const struct jsl_execution *e,
			const struct jsl_result *r, unsigned int flags)
{
	json_t *o = id != NULL ? json_pack("{s:s}", "id", id) : json_object();

	jsl_json_set(&o, "status", json_string(jsl_store_status_str(status)));
	jsl_json_set(&o, "message", message(r));
	if (flags & JSL_JSON_OUTPUTS)
		set_outputs(&o, r);
	jsl_json_set(&o, "truncated", json_boolean(r->truncated));
	jsl_json_set(&o, "exit_code",
		     r->exit_code >= 0 && e->ran ? json_integer(r->exit_code)
						 : json_null());
	jsl_json_set(&o, "signal",
		     r->signal != 0 ? json_integer(r->signal) : json_null());
	if (id != NULL) {
		jsl_json_set(&o, "diagnostics", diagnostics(r));
		jsl_json_set(&o, "cached", json_boolean(flags & JSL_JSON_CACHED));
	}
	jsl_json_set(&o, "worker", integer_or_null(e->worker));
	if (id != NULL) {
		jsl_json_set(&o, "epoch", integer_or_null(e->epoch));
		jsl_json_set(&o, "attempts", json_integer(e->attempts));
	}
	set_numbers(&o, e, r);
	if (id != NULL) {
		jsl_json_set(&o, "isolation", names(r->isolation, r->n_isolation));
		jsl_json_set(&o, "denied", names(r->denied, r->n_denied));
	}
	return o;
}

json_t *jsl_json_node(const struct jsl_node_info *info)
{
	char addr[JSL_ADDR_STR_MAX];

	return json_pack("{s:o,s:s,s:s}", "id", jsl_json_integer(info->id), "role",
			 jsl_election_role_str(info->role), "address",
			 jsl_addr_str(&info->addr, addr));
}

json_t *jsl_json_problem(int status, const char *code, const char *detail, json_t *more)
{
	json_t *o = json_pack("{s:i,s:s,s:s,s:o}", "status", status, "title",
			      jsl_http_phrase(status), "code", code, "detail",
			      jsl_json_text(detail));

	if (more != NULL)
		jsl_json_merge(&o, more);
	return o;
}

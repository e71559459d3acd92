/* SPDX-License-Identifier: BSD-2-Clause */
/* Reads a request; see request.h. */

#include "config.h"

#include <stdio.h>
#include <string.h>
#include <strings.h>

#include "app/gateway/parse/form.h"
#include "app/gateway/parse/multipart.h"
#include "app/gateway/parse/request.h"
#include "app/http/http.h"
#include "base/utf8.h"
#include "base/util.h"

#define JAVA "text/x-java-source"

const char *const jsl_request_archive_types[] = {"application/zip",
						 "application/java-archive", NULL};

/* ---- headers ---- */

static bool is_archive_type(const char *type)
{
	for (size_t i = 0; jsl_request_archive_types[i] != NULL; i++)
		if (jsl_http_is_type(type, jsl_request_archive_types[i]))
			return true;
	return false;
}

static bool is_printable(const char *text, size_t max)
{
	size_t len = strlen(text);

	for (size_t i = 0; i < len; i++)
		if (text[i] < 0x20 || text[i] > 0x7e)
			return false;
	return len > 0 && len <= max;
}

/* Whether the list @value, whose items are separated by commas, has @word. */
static bool lists(const char *value, const char *word)
{
	for (size_t n; *value != '\0'; value += n) {
		value += strspn(value, ", \t");
		n = strcspn(value, ", \t");
		if (n == strlen(word) && strncasecmp(value, word, n) == 0)
			return true;
	}
	return false;
}

void jsl_request_note(struct jsl_reader *r, struct jsl_request_head *head,
		      const char *name, const char *value)
{
	/* Other values mean nothing here. Some clients send a charset. */
	static const char *const compressions[] = {
		"gzip", "x-gzip", "deflate", "br", "compress", "x-compress", "zstd"};

	if (strcasecmp(name, "Content-Type") == 0) {
		/* The last one counts. But with a form, a proxy could use the other. And
		 * the server streams an archive by the first one. */
		if (head->type != NULL &&
		    (jsl_multipart_is(head->type) || jsl_multipart_is(value) ||
		     is_archive_type(head->type)))
			jsl_reader_refuse(r, 400, "Content-Type must be given once");
		head->type = value;
	} else if (strcasecmp(name, "Content-Encoding") == 0) {
		for (size_t i = 0; i < JSL_COUNT(compressions); i++)
			if (strcasecmp(value, compressions[i]) == 0)
				head->compression = compressions[i];
	} else if (strcasecmp(name, "Cache-Control") == 0) {
		head->no_cache |= lists(value, "no-cache");
	} else if (strcasecmp(name, "Idempotency-Key") == 0) {
		if (head->idempotency_key != NULL)
			jsl_reader_refuse(r, 400, "Idempotency-Key must be given once");
		if (!is_printable(value, JSL_REQUEST_KEY_MAX))
			jsl_reader_refuse(
				r, 400,
				"Idempotency-Key must be 1 to %d printable characters",
				JSL_REQUEST_KEY_MAX);
		head->idempotency_key = value;
	}
}

/* ---- source and JSON ---- */

bool jsl_request_text(struct jsl_reader *r, const char *type, const char *what,
		      struct jsl_bytes *text)
{
	struct jsl_bytes parameters = {type, type != NULL ? strlen(type) : 0};
	struct jsl_encoding e = {0};

	if (jsl_reader_is_zip(*text))
		return jsl_reader_refuse(r, 400,
					 "%s is a jar or zip, which only /compileandrun, "
					 "POST /jobs and PUT /functions/NAME take",
					 what);
	jsl_reader_source(r, &e, parameters, what, text);
	jsl_encoding_deinit(&e);
	return r->status == 0;
}

static bool begins_with_brace(struct jsl_bytes text)
{
	const unsigned char *p = text.data;

	for (size_t i = 0; i < text.len; i++)
		if (p[i] > ' ')
			return p[i] == '{';
	return false;
}

static bool read_lenient(struct jsl_reader *r, const char *type, struct jsl_bytes body,
			 Store__Request *request)
{
	if (jsl_http_is_type(type, JSL_HTTP_JSON) && begins_with_brace(body))
		return jsl_request_text(r, type, "the body", &body) &&
		       jsl_reader_json(r, jsl_fields_request, &request->base, body);
	if (!jsl_http_is_type(type, JAVA))
		return jsl_reader_refuse(
			r, 400, "Content-Type must be " JAVA " or multipart/form-data");
	if (jsl_request_text(r, type, "source", &body))
		request->sources = jsl_reader_files(r, &body, 1);
	return r->status == 0;
}

static bool read_strict(struct jsl_reader *r, const char *type, struct jsl_bytes body,
			Store__Request *request)
{
	bool json = jsl_http_is_type(type, JSL_HTTP_JSON) ||
		    (r->resets != NULL &&
		     jsl_http_is_type(type, "application/merge-patch+json"));
	bool untyped = type[0] == '\0' ||
		       jsl_http_is_type(type, "application/x-www-form-urlencoded");

	if (!json && !untyped && !jsl_http_is_type(type, JAVA))
		return jsl_reader_refuse(r, 415,
					 "Content-Type must be application/json, " JAVA
					 ", application/java-archive, application/zip or "
					 "multipart/form-data");
	if (!jsl_request_text(r, type, "the body", &body))
		return false;
	if (json || (untyped && begins_with_brace(body)))
		return jsl_reader_json(r, jsl_fields_request, &request->base, body);
	if (body.len > 0)
		request->sources = jsl_reader_files(r, &body, 1);
	return r->status == 0;
}

/* ---- the whole request ---- */

/* True if @a is @b, or a folder on the way to it. */
static bool covers(const char *a, const char *b)
{
	size_t n = a != NULL && b != NULL ? strlen(a) : 0;

	return n > 0 && strncmp(a, b, n) == 0 && (b[n] == '\0' || b[n] == '/');
}

bool jsl_request_check_names(struct jsl_reader *r, const char *field,
			     const Store__Files *files)
{
	for (size_t i = 0; files != NULL && i < files->n_of; i++)
		for (size_t k = 0; k < files->n_of; k++)
			if (i != k && covers(files->of[i]->name, files->of[k]->name))
				return jsl_reader_refuse(
					r, 400, "%s[%zu].name collides with '%s'", field,
					k, files->of[i]->name);
	return true;
}

/* A client that reads a file into a JSON string may keep its byte-order mark. */
static void drop_boms(const Store__Files *sources)
{
	for (size_t i = 0; sources != NULL && i < sources->n_of; i++) {
		ProtobufCBinaryData *text = &sources->of[i]->text;
		size_t n;

		while ((n = jsl_utf8_bom_len((struct jsl_bytes){text->data, text->len})) >
		       0) {
			text->data += n;
			text->len -= n;
		}
	}
}

static bool check_cases(struct jsl_reader *r, const Store__Cases *cases)
{
	for (size_t i = 0; cases != NULL && i < cases->n_of; i++) {
		const Store__Case *c = cases->of[i];
		char field[40];

		if (c->limits != NULL && c->limits->queue_wait_ms != 0)
			return jsl_reader_refuse(
				r, 400,
				"cases[%zu].limits.queue_wait_ms is a limit "
				"of the whole job: move it to limits",
				i);
		if (c->files == NULL)
			continue;
		snprintf(field, sizeof(field), "cases[%zu].files", i);
		if (!jsl_request_check_names(r, field, c->files))
			return false;
	}
	return true;
}

/* A zip counts with any type: curl sends a file with that of a form. */
bool jsl_request_read(struct jsl_reader *r, const char *type, struct jsl_bytes body,
		      Store__Request *request)
{
	if (type == NULL)
		type = "";
	if (jsl_multipart_is(type))
		jsl_form_read(r, type, body, request);
	else if (is_archive_type(type) || jsl_reader_is_zip(body))
		JSL_STORE_SET(request, archive, jsl_reader_attach(r, body));
	else if (r->lenient)
		read_lenient(r, type, body, request);
	else
		read_strict(r, type, body, request);
	if (r->status != 0)
		return false;
	drop_boms(request->sources);
	drop_boms(request->support);
	drop_boms(request->checker);
	drop_boms(request->starter);
	return (r->lenient || jsl_request_check_names(r, "sources", request->sources)) &&
	       jsl_request_check_names(r, "support", request->support) &&
	       jsl_request_check_names(r, "checker", request->checker) &&
	       jsl_request_check_names(r, "starter", request->starter) &&
	       jsl_request_check_names(r, "files", request->files) &&
	       check_cases(r, request->cases);
}

struct jsl_blob *jsl_request_pack(struct jsl_reader *r, const Store__Request *request)
{
	size_t size = protobuf_c_message_get_packed_size(&request->base);
	struct jsl_blob *packed;

	if (size > JSL_STORE_REQUEST_MAX) {
		jsl_reader_refuse(
			r, 413,
			"the request has %zu bytes, and the limit is %u: shorten it",
			size, JSL_STORE_REQUEST_MAX);
		return NULL;
	}
	packed = jsl_store_pack(&request->base);
	if (packed == NULL)
		jsl_reader_refuse(r, 503, "out of memory");
	return packed;
}

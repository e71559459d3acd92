/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Reads the body of a job; see job_body.h. Sources and arguments must be UTF-8 after
 * their conversion, so that every stored request can be shown as JSON and sent again.
 */

#include "config.h"

#include <string.h>

#include "base/cleanup.h"
#include "app/gateway/adapters/job_body.h"
#include "app/gateway/parse/multipart.h"
#include "app/gateway/parse/program.h"
#include "base/utf8.h"

#define IN "multipart/form-data: "

/* ---- forms ---- */

static bool is_part(const struct jsl_part *part, const char *name)
{
	return part->name.len == strlen(name) &&
	       memcmp(part->name.data, name, part->name.len) == 0;
}

static bool add_to_cases(struct jsl_reader *r, Store__Cases *cases,
			 const struct jsl_part *part)
{
	ProtobufCBinaryData content = {part->content.len, (uint8_t *)part->content.data};
	Store__Case *c = cases->n_of > 0 ? cases->of[cases->n_of - 1] : NULL;
	char *name;

	if (is_part(part, "expected")) {
		if (c == NULL || c->has_expected)
			return jsl_reader_refuse(
				r, 400,
				IN "each part expected needs a part stdin before it");
		JSL_STORE_SET(c, expected, content);
	}
	if (!is_part(part, "stdin"))
		return true;
	if (cases->n_of == JSL_STORE_CASES_MAX)
		return jsl_reader_refuse(r, 400, IN "more than %d parts stdin",
					 JSL_STORE_CASES_MAX);
	c = jsl_reader_message(r, &store__case__descriptor);
	name = jsl_reader_copy(r, part->filename);
	if (c == NULL || name == NULL)
		return false;
	c->name = jsl_fields_is_label(name) ? name : NULL;
	JSL_STORE_SET(c, input, content);
	cases->of[cases->n_of++] = c;
	return true;
}

static bool read_cases(struct jsl_reader *r, const char *type, struct jsl_bytes body,
		       Store__Request *request)
{
	Store__Cases *cases = jsl_reader_message(r, &store__cases__descriptor);
	Store__Case **of = jsl_reader_alloc(r, JSL_STORE_CASES_MAX * sizeof(void *));
	struct jsl_multipart m;
	struct jsl_part part;
	const char *refusal = jsl_multipart_init(&m, type, body);

	if (cases == NULL || of == NULL)
		return false;
	cases->of = of;
	while (refusal == NULL && jsl_multipart_next(&m, &part, &refusal) > 0)
		if (!add_to_cases(r, cases, &part))
			return false;
	if (cases->n_of == 1 && !of[0]->has_expected)
		JSL_STORE_SET(request, input, of[0]->input);
	else if (cases->n_of > 0)
		request->cases = cases;
	return refusal == NULL || jsl_reader_refuse(r, 400, "%s", refusal);
}

/* The texts are copied, because converted ones end with their struct jsl_program. */
static void take_program(struct jsl_reader *r, struct jsl_form *f,
			 Store__Request *request)
{
	for (size_t i = 0; i < f->n_args; i++) {
		if (!jsl_utf8_is_valid(f->args[i]))
			jsl_reader_refuse(r, 400, "arg %zu is no UTF-8: name its charset",
					  i + 1);
		f->args[i].data = jsl_reader_copy(r, f->args[i]);
	}
	for (size_t i = 0; i < f->n_sources; i++) {
		if (!jsl_utf8_is_valid(f->sources[i]))
			jsl_reader_refuse(r, 400, "source %zu is no Unicode text", i + 1);
		f->sources[i].data = jsl_reader_copy(r, f->sources[i]);
	}
	if (f->n_args > 0)
		request->args = jsl_reader_args(r, f->args, f->n_args);
	if (f->n_sources > 0)
		request->sources = jsl_reader_files(r, f->sources, f->n_sources);
	for (size_t i = 0; request->sources != NULL && i < f->n_sources; i++)
		request->sources->of[i]->name = jsl_reader_copy(r, f->names[i]);
}

static bool read_form(struct jsl_reader *r, const struct jsl_request *head,
		      struct jsl_bytes body, Store__Request *request)
{
	struct jsl_program p;
	int status;

	if (!read_cases(r, head->type, body, request))
		return false;
	status = jsl_program_read(&p, head, body);
	if (p.why[0] != '\0')
		jsl_reader_refuse(r, status != 0 ? status : 400, "%s", p.why);
	else
		take_program(r, &p.form, request);
	jsl_program_deinit(&p);
	return r->status == 0;
}

/* ---- source and JSON ---- */

bool jsl_job_body_text(struct jsl_reader *r, const struct jsl_request *head,
		       struct jsl_bytes *body)
{
	struct jsl_bytes type = {head->type, strlen(head->type)};
	jsl_autofree char *memory = NULL;
	char why[JSL_ENCODING_TEXT_MAX];
	struct jsl_encoding e;
	int status;

	jsl_encoding_init(&e);
	status = jsl_encoding_read(&e, body, jsl_encoding_charset(type), &memory, why);
	jsl_encoding_deinit(&e);
	if (why[0] != '\0')
		return jsl_reader_refuse(r, status != 0 ? status : 400, "the body: %s",
					 why);
	if (memory == NULL)
		return true;
	body->data = jsl_reader_copy(r, *body);
	return body->data != NULL;
}

static bool begins_with_brace(struct jsl_bytes text)
{
	const unsigned char *p = text.data;

	for (size_t i = 0; i < text.len; i++)
		if (p[i] > ' ')
			return p[i] == '{';
	return false;
}

static bool read_text(struct jsl_reader *r, const struct jsl_request *head,
		      struct jsl_bytes body, Store__Request *request)
{
	bool json = jsl_request_type_is(head->type, JSL_HTTP_JSON);
	bool untyped =
		head->type[0] == '\0' ||
		jsl_request_type_is(head->type, "application/x-www-form-urlencoded");

	if (!json && !untyped && !jsl_request_is_java(head->type))
		return jsl_reader_refuse(r, 415,
					 "Content-Type must be application/json, "
					 "text/x-java-source or multipart/form-data");
	if (!jsl_job_body_text(r, head, &body))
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

static bool check_names(struct jsl_reader *r, const char *field,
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
static void drop_marks(ProtobufCBinaryData *text)
{
	while (text->len >= 3 && memcmp(text->data, "\xef\xbb\xbf", 3) == 0) {
		text->data += 3;
		text->len -= 3;
	}
}

bool jsl_job_body_read(struct jsl_reader *r, const struct jsl_request *head,
		       struct jsl_bytes body, Store__Request *request)
{
	if (!(head->is_form ? read_form : read_text)(r, head, body, request))
		return false;
	for (size_t i = 0; request->sources != NULL && i < request->sources->n_of; i++)
		drop_marks(&request->sources->of[i]->text);
	return check_names(r, "sources", request->sources) &&
	       check_names(r, "files", request->files);
}

struct jsl_blob *jsl_job_body_pack(struct jsl_reader *r, const Store__Request *request)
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

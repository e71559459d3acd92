/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Reads the program of a request; see program.h. Input is passed on as it is. So are
 * arguments without a charset.
 */

#include "config.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/cleanup.h"
#include "app/gateway/parse/program.h"

static int refuse(struct jsl_program *p, int code, const char *text)
{
	snprintf(p->why, sizeof(p->why), "%s", text);
	return code;
}

/*
 * Convert *@text, which @what names, from the charset in its Content-Type. Returns 0 or
 * the status of a refusal. The first text that is not right stays in p->why.
 */
static int to_utf8(struct jsl_program *p, struct jsl_encoding *e, struct jsl_bytes *text,
		   struct jsl_bytes type, const char *what)
{
	char why[JSL_ENCODING_TEXT_MAX];
	char *memory;
	int r = jsl_encoding_read(e, text, jsl_encoding_charset(type), &memory, why);

	if (memory != NULL)
		p->owned[p->n_owned++] = memory;
	if (r != 0 || (why[0] != '\0' && p->why[0] == '\0'))
		snprintf(p->why, sizeof(p->why), "%s: %s", what, why);
	return r;
}

static int read_sources(struct jsl_program *p, struct jsl_encoding *e)
{
	struct jsl_form *f = &p->form;
	char what[32] = "source";
	int r = 0;

	for (size_t i = 0; r == 0 && i < f->n_sources; i++) {
		if (f->n_sources > 1)
			snprintf(what, sizeof(what), "source %zu", i + 1);
		r = to_utf8(p, e, &f->sources[i], f->source_types[i], what);
	}
	return r;
}

static int read_args(struct jsl_program *p, struct jsl_encoding *e)
{
	struct jsl_form *f = &p->form;
	char what[32];
	int r = 0;

	for (size_t i = 0; r == 0 && i < f->n_args; i++) {
		if (jsl_encoding_charset(f->arg_types[i]).len == 0)
			continue;
		snprintf(what, sizeof(what), "arg %zu", i + 1);
		r = to_utf8(p, e, &f->args[i], f->arg_types[i], what);
	}
	if (r == 0)
		p->why[0] = '\0'; /* arguments may have any bytes */
	return r;
}

int jsl_program_read(struct jsl_program *p, const struct jsl_request *request,
		     struct jsl_bytes body)
{
	struct jsl_encoding e;
	const char *refusal = NULL;
	int r;

	p->n_owned = 0;
	p->why[0] = '\0';
	if (request->compression != NULL) {
		snprintf(p->why, sizeof(p->why),
			 "Content-Encoding: %s: send the body uncompressed",
			 request->compression);
		return 415;
	}
	if (request->is_form && request->is_job) {
		refusal = jsl_form_read_job(&p->form, request->type, body);
	} else if (request->is_form) {
		refusal = jsl_form_read(&p->form, request->type, body);
	} else {
		p->form.n_sources = 1;
		p->form.n_args = 0;
		p->form.sources[0] = body;
		p->form.source_types[0] = (struct jsl_bytes){
			.data = request->type, .len = strlen(request->type)};
		p->form.input = (struct jsl_bytes){0};
	}
	if (refusal != NULL)
		return refuse(p, 400, refusal);
	jsl_encoding_init(&e);
	r = read_args(p, &e);
	if (r == 0)
		r = read_sources(p, &e);
	jsl_encoding_deinit(&e);
	return r;
}

void jsl_program_deinit(struct jsl_program *p)
{
	while (p->n_owned > 0)
		free(p->owned[--p->n_owned]);
}

struct jsl_blob *jsl_program_explain(struct jsl_blob *payload, const char *why)
{
	jsl_autofree char *detail = NULL;
	struct jsl_result *result = NULL;
	struct jsl_blob *explained = NULL;
	const char *old, *end;

	if (jsl_result_decode(&result, jsl_blob_data(payload), jsl_blob_len(payload)) < 0)
		return NULL;
	old = result->detail;
	end = *old == '\0' || old[strlen(old) - 1] == '\n' ? "" : "\n";
	if (asprintf(&detail, "%s%s%s\n", old, end, why) < 0)
		detail = NULL;
	if (result->status == JSL_STATUS_COMPILE_ERROR && detail != NULL) {
		result->detail = detail;
		if (jsl_result_encode(&explained, result) < 0)
			explained = NULL;
	}
	jsl_result_free(result);
	return explained;
}

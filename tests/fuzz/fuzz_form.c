/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Takes the first line of the input as a Content-Type and the rest as a form. The parts
 * must lie inside the body, in its order and without overlap, and within the limits.
 */

#include "config.h"

#include <string.h>

#include "fuzz.h"
#include "app/gateway/parse/form.h"
#include "app/gateway/parse/multipart.h"

#define TYPE_MAX 256

/* Whether @piece is inside of @body. */
static int lies_in(struct jsl_bytes piece, struct jsl_bytes body)
{
	const char *from = body.data, *at = piece.data;

	return at >= from && piece.len <= body.len &&
	       (size_t)(at - from) <= body.len - piece.len;
}

static void check_request(const Store__Request *request, struct jsl_bytes body)
{
	const Store__Files *sources = request->sources;
	struct jsl_bytes input = {request->input.data, request->input.len};

	MUST(request->has_archive == (sources == NULL));
	MUST(sources == NULL ||
	     (sources->n_of > 0 && sources->n_of <= JSL_SPEC_FILES_MAX));
	MUST(request->jars == NULL || request->jars->n_of <= JSL_SPEC_FILES_MAX);
	MUST(request->args == NULL || request->args->n_of <= JSL_SPEC_ARGS_MAX);
	for (size_t i = 0; sources != NULL && i < sources->n_of; i++) {
		const char *name = sources->of[i]->name;

		MUST(name == NULL || (name[0] != '\0' && name[0] != '/' &&
				      strlen(name) <= JSL_FIELDS_PATH_MAX));
	}
	MUST(request->cases == NULL && (!request->has_input || lies_in(input, body)));
}

static void check_form(const char *type, struct jsl_bytes body)
{
	Store__Request request = STORE__REQUEST__INIT;
	struct jsl_reader r = {.lenient = true};

	if (jsl_form_read(&r, type, body, &request)) {
		MUST(jsl_multipart_is(type));
		check_request(&request, body);
	}
	for (const struct jsl_attachment *e = r.attachments; e != NULL; e = e->next)
		MUST(lies_in(e->bytes, body));
	jsl_reader_deinit(&r);
}

/* The parts one by one: each begins behind the end of the one before it. */
static void check_parts(const char *type, struct jsl_bytes body)
{
	const char *behind = body.data, *refusal;
	struct jsl_multipart m;
	struct jsl_part part;
	int more;

	if (jsl_multipart_init(&m, type, body) != NULL)
		return;
	while ((more = jsl_multipart_next(&m, &part, &refusal)) > 0) {
		MUST(lies_in(part.name, body) && lies_in(part.content, body));
		MUST((const char *)part.name.data >= behind);
		behind = (const char *)part.content.data + part.content.len;
	}
	MUST(more == 0 || refusal != NULL);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	const uint8_t *eol = size > 0 ? memchr(data, '\n', size) : NULL;
	struct jsl_bytes body;
	char type[TYPE_MAX];
	size_t len;

	if (eol == NULL || eol - data >= TYPE_MAX)
		return 0;
	len = (size_t)(eol - data);
	memcpy(type, data, len);
	type[len] = '\0';
	body = (struct jsl_bytes){.data = eol + 1, .len = size - len - 1};
	check_form(type, body);
	check_parts(type, body);
	return 0;
}

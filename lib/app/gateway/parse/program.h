/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_GATEWAY_PARSE_PROGRAM_H
#define JSL_GATEWAY_PARSE_PROGRAM_H

/*
 * The program in the body of a request: its sources and arguments in UTF-8, and its
 * input. A program has the same bytes, whatever the encoding in which a client sends it.
 */

#include "base/encoding.h"
#include "app/gateway/parse/form.h"
#include "app/gateway/request.h"

#define JSL_PROGRAM_TEXT_MAX (JSL_ENCODING_TEXT_MAX + 32)

struct jsl_program {
	struct jsl_form form; /* of a plain source: with this source only */
	/* The memory of converted texts. */
	char *owned[JSL_SPEC_FILES_MAX + JSL_SPEC_ARGS_MAX];
	size_t n_owned;
	/* Why the request is refused. Of an accepted one: what is wrong with the encoding
	 * of a source, which the compiler will refuse; or "". */
	char why[JSL_PROGRAM_TEXT_MAX];
};

/**
 * Read @body (borrowed while @p is used), the body of @request. Call
 * jsl_program_deinit() in any case.
 *
 * Returns 0, or the HTTP status of a refusal with its text in p->why.
 */
int jsl_program_read(struct jsl_program *p, const struct jsl_request *request,
		     struct jsl_bytes body);
void jsl_program_deinit(struct jsl_program *p);

/**
 * Add the line @why to the message of @payload, the encoded result of a program that does
 * not compile.
 *
 * Returns the new result (given), or NULL if @payload is another result or memory is
 * short.
 */
struct jsl_blob *jsl_program_explain(struct jsl_blob *payload, const char *why);

#endif

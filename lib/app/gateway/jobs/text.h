/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_GATEWAY_JOBS_TEXT_H
#define JSL_GATEWAY_JOBS_TEXT_H

/* Renders the outcome of POST /compileandrun; see struct jsl_run_kind. */

#include "app/gateway/cache/response.h"

struct jsl_gateway;

/** A @warning other than "" follows the errors of the compiler. */
struct jsl_response *jsl_render_program(struct jsl_gateway *g,
					const struct jsl_outcome *o, const char *warning);

/** The text (given) of @result, with the bytes of the program unchanged; or NULL. */
struct jsl_blob *jsl_render_text(const struct jsl_result *result);

#endif

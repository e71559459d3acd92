/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_GATEWAY_JOBS_COMPILEANDRUN_H
#define JSL_GATEWAY_JOBS_COMPILEANDRUN_H

/* The route that compiles and runs a program while the client waits. */

#include "app/gateway/core/exchange.h"

/** POST /compileandrun */
void jsl_api_compile_and_run(struct jsl_exchange *x, struct jsl_reader *r);

/** Errors as one line of text, with Cached-Response: false. */
extern const struct jsl_dialect jsl_dialect_text;

#endif

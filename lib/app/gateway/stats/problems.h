/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_GATEWAY_STATS_PROBLEMS_H
#define JSL_GATEWAY_STATS_PROBLEMS_H

/*
 * The problems of functions (W18) in the summary log and the metrics. The lists come from
 * jsl_store_client_problems(), and may be NULL.
 */

#include <jsl/log.h>

#include "app/store/model/problems.h"

struct evbuffer;

/** Logs each problem once when it appears, and once when it has gone. */
void jsl_function_problems_log(const struct jsl_log *log,
			       const Store__FunctionProblems *before,
			       const Store__FunctionProblems *now);

void jsl_function_problems_metrics(const Store__FunctionProblems *list,
				   struct evbuffer *out);

#endif

/* SPDX-License-Identifier: BSD-2-Clause */
/* The problems of functions in the log and the metrics; see problems.h. */

#include "config.h"

#include <event2/buffer.h>

#include "app/daemon/metrics.h"
#include "app/gateway/stats/problems.h"
#include "base/log.h"

static bool contains(const Store__FunctionProblems *list, const Store__FunctionProblem *p)
{
	for (size_t i = 0; i < jsl_function_problems_count(list); i++)
		if (jsl_function_problem_matches(list->of[i], p))
			return true;
	return false;
}

void jsl_function_problems_log(const struct jsl_log *log,
			       const Store__FunctionProblems *before,
			       const Store__FunctionProblems *now)
{
	for (size_t i = 0; i < jsl_function_problems_count(now); i++) {
		const Store__FunctionProblem *p = now->of[i];

		if (!contains(before, p))
			jsl_log_write(log, JSL_LOG_WARN, "health", "%s: %s",
				      jsl_function_problem_str(p->code), p->message);
	}
	/* A problem that has left an incomplete list may still exist. */
	if (jsl_function_problems_omitted(now) > 0)
		return;
	for (size_t i = 0; i < jsl_function_problems_count(before); i++) {
		const Store__FunctionProblem *p = before->of[i];

		if (!contains(now, p))
			jsl_log_write(log, JSL_LOG_INFO, "health", "%s: cleared for %s",
				      jsl_function_problem_str(p->code), p->function);
	}
}

/* Names of functions need no escapes. */
void jsl_function_problems_metrics(const Store__FunctionProblems *list,
				   struct evbuffer *out)
{
	jsl_metrics_describe(out, "function_problems", "1 for each problem of a function",
			     "gauge");
	for (size_t i = 0; i < jsl_function_problems_count(list); i++)
		evbuffer_add_printf(
			out, "jsl_function_problems{code=\"%s\",function=\"%s\"} 1\n",
			jsl_function_problem_str(list->of[i]->code),
			list->of[i]->function);
	jsl_metrics_gauge(out, "function_problems_omitted",
			  "Further problems of functions, which are not listed",
			  jsl_function_problems_omitted(list));
}

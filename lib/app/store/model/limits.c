/* SPDX-License-Identifier: BSD-2-Clause */
/* The limits of a job; see limits.h. */

#include "app/store/model/limits.h"

#define RUNNER_LIMITS(X) \
	X(compile_wall_ms) X(wall_ms) X(cpu_ms) X(memory_mb) X(output_kb) X(processes)

#define COMPLETE(field)    \
	if (l->field == 0) \
		l->field = from->field;
#define LOWER(field)                                        \
	if (bounds->field != 0 && l->field > bounds->field) \
		l->field = bounds->field;
#define COMPARE(field) equal = equal && x.field == y.field;
#define COPY(field)    to.field = limits->field;

static void complete(Store__Limits *l, const Store__Limits *from)
{
	if (from != NULL) {
		JSL_FIELDS_EACH_LIMIT(COMPLETE)
	}
}

static void lower(Store__Limits *l, const Store__Limits *bounds)
{
	if (bounds != NULL) {
		JSL_FIELDS_EACH_LIMIT(LOWER)
	}
}

Store__Limits jsl_limits_bounds(const Store__Limits *ceiling,
				const Store__Limits *api_key)
{
	Store__Limits bounds = *ceiling;

	bounds.queue_wait_ms = 0; /* the ceiling has only a default for it */
	complete(&bounds, api_key);
	lower(&bounds, api_key);
	return bounds;
}

Store__Limits jsl_limits_resolve(const Store__Limits *request,
				 const Store__Limits *function,
				 const Store__Limits *ceiling,
				 const Store__Limits *api_key)
{
	Store__Limits bounds = jsl_limits_bounds(ceiling, api_key);
	Store__Limits l = STORE__LIMITS__INIT, defaults = *ceiling;

	defaults.stack_mb = 0; /* the ceiling has only a bound for it */
	complete(&l, request);
	complete(&l, function);
	complete(&l, &defaults);
	lower(&l, &bounds);
	return l;
}

bool jsl_limits_equal(const Store__Limits *a, const Store__Limits *b)
{
	Store__Limits x = STORE__LIMITS__INIT, y = STORE__LIMITS__INIT;
	bool equal = true;

	complete(&x, a);
	complete(&y, b);
	JSL_FIELDS_EACH_LIMIT(COMPARE)
	return equal;
}

Store__Limits jsl_limits_of_runner(const struct jsl_limits *limits, uint32_t stack_mb)
{
	Store__Limits to = STORE__LIMITS__INIT;

	RUNNER_LIMITS(COPY)
	to.stack_mb = stack_mb;
	return to;
}

struct jsl_limits jsl_limits_for_runner(const Store__Limits *limits)
{
	struct jsl_limits to = {0};

	RUNNER_LIMITS(COPY)
	return to;
}

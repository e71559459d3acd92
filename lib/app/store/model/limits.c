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
	if (from == NULL)
		return;
	/* A mark stays with its value. */
	if (l->memory_mb == 0)
		l->has_higher_memory_mb = l->higher_memory_mb = from->higher_memory_mb;
	if (l->processes == 0)
		l->has_higher_processes = l->higher_processes = from->higher_processes;
	JSL_FIELDS_EACH_LIMIT(COMPLETE)
	l->has_disk_mb = l->disk_mb != 0;
	l->has_archive_mb = l->archive_mb != 0;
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

Store__Limits jsl_limits_merge(const Store__Limits *first, const Store__Limits *second)
{
	Store__Limits l = STORE__LIMITS__INIT;

	complete(&l, first);
	complete(&l, second);
	return l;
}

/* ---- applications ---- */

Store__Limits jsl_limits_with(const Store__Limits *limits,
			      const struct jsl_application_limits *application)
{
	Store__Limits l = *limits;

	l.memory_mb = application->memory_mb;
	l.processes = application->processes;
	l.disk_mb = application->disk_mb;
	l.archive_mb = application->archive_mb;
	l.has_disk_mb = l.disk_mb != 0;
	l.has_archive_mb = l.archive_mb != 0;
	return l;
}

void jsl_limits_for_application(Store__Limits *limits,
				const struct jsl_application_conf *conf,
				const Store__Limits *asked, const Store__Limits *api_key)
{
	Store__Limits defaults = jsl_limits_with(limits, &conf->defaults);
	Store__Limits maxima = jsl_limits_with(limits, &conf->maxima);
	Store__Limits l = jsl_limits_merge(asked, &defaults);

	if (!conf->enabled)
		return;
	lower(&l, &maxima);
	lower(&l, api_key);
	if (asked->disk_mb == 0 && l.disk_mb == defaults.disk_mb)
		l.disk_mb = 0;
	if (asked->archive_mb == 0 && l.archive_mb == defaults.archive_mb)
		l.archive_mb = 0;
	*limits = jsl_limits_with(
		limits, &(struct jsl_application_limits){l.memory_mb, l.processes,
							 l.disk_mb, l.archive_mb});
}

Store__Limits jsl_limits_of_endpoint(const Store__Endpoint *e,
				     const Store__Limits *ceiling,
				     const struct jsl_application_conf *conf)
{
	Store__Limits l = jsl_limits_resolve(NULL, e->limits, ceiling, NULL);

	/* Where the version asks for nothing, e->limits has the bound of its owner. */
	if (e->application != NULL)
		jsl_limits_for_application(&l, conf, e->application, e->limits);
	return l;
}

const char *jsl_limits_of_application(const Store__Limits *limits)
{
	if (limits == NULL)
		return NULL;
	if (limits->higher_memory_mb)
		return "limits.memory_mb above runner.memory-mb";
	if (limits->higher_processes)
		return "limits.processes above runner.processes";
	if (limits->disk_mb != 0)
		return "limits.disk_mb";
	return limits->archive_mb != 0 ? "limits.archive_mb" : NULL;
}

/* ---- comparison and conversions ---- */

bool jsl_limits_equal(const Store__Limits *a, const Store__Limits *b)
{
	Store__Limits x = STORE__LIMITS__INIT, y = STORE__LIMITS__INIT;
	bool equal = true;

	complete(&x, a);
	complete(&y, b);
	JSL_FIELDS_EACH_LIMIT(COMPARE)
	return equal;
}

bool jsl_limits_are_tighter(const Store__Limits *after, const Store__Limits *before)
{
	Store__Limits both = jsl_limits_merge(before, after);

	lower(&both, after);
	return !jsl_limits_equal(&both, before);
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
	struct jsl_limits to = {.disk_mb = limits->disk_mb};

	RUNNER_LIMITS(COPY)
	return to;
}

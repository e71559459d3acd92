/* SPDX-License-Identifier: BSD-2-Clause */
/* Checks the limits in a request; see request_limits.h. */

#include "config.h"

#include <stdio.h>
#include <string.h>

#include "app/gateway/core/auth.h"
#include "app/gateway/jobs/request_limits.h"
#include "app/store/model/limits.h"
#include "app/store/model/plan.h"
#include "base/util.h"

/* The settings in the section `functions` that have the maxima of applications. */
static const struct {
	const char *limit, *setting;
} maxima[] = {
	{"memory_mb", "max-heap-mb"},
	{"processes", "max-threads"},
	{"disk_mb", "max-disk-mb"},
	{"archive_mb", "max-archive-mb"},
};

struct check {
	struct jsl_reader *reader;
	char path[32]; /* stands before the name of the field in a refusal */
	Store__Limits configured, bounds; /* without and with the client's API key */
	bool of_application;
	bool lacks_hosting; /* only that keeps the function from being an application */
};

static uint32_t value_of(const struct jsl_field *f, const Store__Limits *limits)
{
	return *(const uint32_t *)jsl_field_at(f, &limits->base);
}

static const char *maximum_of(const struct jsl_field *f)
{
	for (size_t i = 0; i < JSL_COUNT(maxima); i++)
		if (strcmp(maxima[i].limit, f->name) == 0)
			return maxima[i].setting;
	return NULL;
}

static bool is_bound_by_key(const struct check *c, const struct jsl_field *f)
{
	return value_of(f, &c->bounds) != value_of(f, &c->configured);
}

/* The option of jsl-client and the setting in `runner` are the field's name with hyphens.
 */
static void write_remedy(const struct check *c, const struct jsl_field *f, char *to,
			 size_t size)
{
	const char *maximum = maximum_of(f);

	if (is_bound_by_key(c, f))
		snprintf(to, size,
			 "; lower --%s, or ask an administrator to raise the key's limit",
			 f->name);
	else if (maximum != NULL && c->lacks_hosting)
		snprintf(to, size,
			 "; lower --%s, or ask an administrator to give the key hosting",
			 f->name);
	else if (maximum != NULL && c->of_application)
		snprintf(to, size, "; lower --%s, or raise functions.%s in jsl.conf",
			 f->name, maximum);
	else
		snprintf(to, size, "; lower --%s, or raise runner.%s in jsl.conf",
			 f->name, f->name);
	for (char *p = to; (p = strchr(p, '_')) != NULL;)
		*p = '-';
}

static bool check_limits(const struct check *c, const Store__Limits *limits)
{
	for (const struct jsl_field *f = jsl_fields_limits; f->name != NULL; f++) {
		uint32_t value = value_of(f, limits), bound = value_of(f, &c->bounds);
		char remedy[128] = "";

		if (bound == 0 || value <= bound)
			continue;
		if (c->reader->of_function)
			write_remedy(c, f, remedy, sizeof(remedy));
		return jsl_reader_refuse(
			c->reader, 400, "%slimits.%s is %u, and %s allows %u at most%s",
			c->path, f->name, value,
			is_bound_by_key(c, f) ? "the key" : "the configuration", bound,
			remedy);
	}
	return true;
}

/* The leader decides about the profile, because only it knows the function's owner. */
static struct check begin(struct jsl_exchange *x, struct jsl_reader *r,
			  bool may_be_application)
{
	const struct jsl_gateway *g = x->gateway;
	const Store__ApiKey *key = jsl_auth_key(g, x->req);
	struct check c = {.reader = r,
			  .configured = jsl_limits_bounds(&g->ceiling, NULL)};

	if (may_be_application && g->applications.enabled) {
		c.lacks_hosting = key != NULL && !key->hosting;
		c.of_application = !c.lacks_hosting;
	}
	if (c.of_application)
		c.configured = jsl_limits_with(&c.configured, &g->applications.maxima);
	c.bounds = jsl_limits_bounds(&c.configured, key != NULL ? key->limits : NULL);
	return c;
}

/*
 * A limit at its bound is the same as none, so such requests are identical. A stack is
 * the exception, because its default is below its bound: the worker lowers it.
 */
static void lower_limits(Store__Limits **limits, Store__Limits *bounds)
{
	uint32_t stack_mb = jsl_min((*limits)->stack_mb, JSL_RUNNER_STACK_MB_MAX);
	bool any = stack_mb != 0;

	(*limits)->stack_mb = 0;
	for (const struct jsl_field *f = jsl_fields_limits; f->name != NULL; f++) {
		uint32_t *value = jsl_field_at(f, &(*limits)->base);

		if (*value >= *(const uint32_t *)jsl_field_at(f, &bounds->base))
			*value = 0;
		any |= *value != 0;
	}
	(*limits)->stack_mb = stack_mb;
	if (!any)
		*limits = NULL;
}

static bool check_cases(struct check *c, const Store__Cases *cases)
{
	for (size_t i = 0; cases != NULL && i < cases->n_of; i++) {
		const Store__Limits *limits = cases->of[i]->limits;
		const char *field = jsl_limits_of_application(limits);

		if (limits == NULL)
			continue;
		snprintf(c->path, sizeof(c->path), "cases[%zu].", i);
		if (field != NULL)
			return jsl_reader_refuse(
				c->reader, 400,
				"%s%s: only an application has this limit, and cases run "
				"in the program profile",
				c->path, field);
		if (!check_limits(c, limits))
			return false;
	}
	return true;
}

static void mark_higher(Store__Limits *limits, const Store__Limits *of_programs)
{
	if (limits->memory_mb > of_programs->memory_mb)
		JSL_STORE_SET(limits, higher_memory_mb, true);
	if (limits->processes > of_programs->processes)
		JSL_STORE_SET(limits, higher_processes, true);
}

bool jsl_request_limits_check(struct jsl_exchange *x, struct jsl_reader *r,
			      Store__Request *request)
{
	struct check c;

	if (request->max_body_mb > x->gateway->max_body_mb)
		return jsl_reader_refuse(
			r, 400,
			"max_body_mb is %u, and the configuration allows %u at most; "
			"lower "
			"--max-body-mb, or raise functions.max-body-mb in jsl.conf",
			request->max_body_mb, x->gateway->max_body_mb);
	if (request->limits == NULL && request->cases == NULL)
		return true;
	c = begin(x, r, r->of_function && !jsl_plan_has_tests(request));
	if (request->limits != NULL) {
		if (x->route->lowers_limits)
			lower_limits(&request->limits, &c.bounds);
		else if (!check_limits(&c, request->limits))
			return false;
		else if (c.of_application)
			mark_higher(request->limits, &x->gateway->ceiling);
	}
	return check_cases(&c, request->cases);
}

bool jsl_request_limits_check_key(struct jsl_exchange *x, struct jsl_reader *r,
				  const Store__Limits *limits)
{
	struct check c = begin(x, r, true);

	return limits == NULL || check_limits(&c, limits);
}

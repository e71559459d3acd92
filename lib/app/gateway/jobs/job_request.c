/* SPDX-License-Identifier: BSD-2-Clause */
/* Reads and checks the request of a job; see job_request.h. */

#include "config.h"

#include <stdio.h>
#include <strings.h>

#include "app/gateway/cluster/worker_jdks.h"
#include "app/gateway/core/auth.h"
#include "app/gateway/files/attachments.h"
#include "app/gateway/jobs/job_request.h"
#include "app/store/model/limits.h"
#include "base/util.h"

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

/* @path stands before the name of the field in a refusal. */
static bool bound_limits(struct jsl_exchange *x, struct jsl_reader *r, const char *path,
			 Store__Limits **limits)
{
	Store__Limits bounds, configured;

	if (*limits == NULL)
		return true;
	bounds = jsl_auth_limits(x->gateway, x->req);
	if (x->route->lowers_limits) {
		lower_limits(limits, &bounds);
		return true;
	}
	configured = jsl_limits_bounds(&x->gateway->ceiling, NULL);
	for (const struct jsl_field *f = jsl_fields_limits; f->name != NULL; f++) {
		const uint32_t *highest = jsl_field_at(f, &configured.base);
		const uint32_t *value = jsl_field_at(f, &(*limits)->base);
		const uint32_t *bound = jsl_field_at(f, &bounds.base);

		if (*bound != 0 && *value > *bound)
			return jsl_reader_refuse(
				r, 400, "%slimits.%s is %u, and %s allows %u at most",
				path, f->name, *value,
				*bound != *highest ? "the key" : "the configuration",
				*bound);
	}
	return true;
}

bool jsl_job_request_bound_limits(struct jsl_exchange *x, struct jsl_reader *r,
				  Store__Limits **limits)
{
	return bound_limits(x, r, "", limits);
}

static bool bound_cases(struct jsl_exchange *x, struct jsl_reader *r,
			const Store__Cases *cases)
{
	for (size_t i = 0; cases != NULL && i < cases->n_of; i++) {
		char path[32];

		if (cases->of[i]->limits == NULL)
			continue;
		snprintf(path, sizeof(path), "cases[%zu].", i);
		if (!bound_limits(x, r, path, &cases->of[i]->limits))
			return false;
	}
	return true;
}

static bool check_jdk(struct jsl_exchange *x, struct jsl_reader *r, const char *name)
{
	char text[JSL_WORKER_JDKS_TEXT_MAX];
	int status = name != NULL
			     ? jsl_worker_jdks_check(&x->gateway->cluster, name, text)
			     : 0;

	return status == 0 ||
	       jsl_reader_refuse(r, status, "%s%s", r->lenient ? "" : "jdk: ", text);
}

struct reading {
	struct jsl_reader *reader;
	Store__Request *request;
};

static void read_header(void *arg, const char *name, const char *value)
{
	struct reading *to = arg;

	if (strncasecmp(name, "JSL-", 4) == 0)
		jsl_reader_header(to->reader, jsl_fields_request, &to->request->base,
				  name, value);
}

bool jsl_job_request_read(struct jsl_exchange *x, struct jsl_reader *r,
			  Store__Request *request)
{
	struct reading to = {.reader = r, .request = request};
	struct jsl_bytes body;

	if (jsl_exchange_body(x, r, &body) &&
	    jsl_request_read(r, x->head.type, body, request))
		jsl_http_headers(x->req, read_header, &to);
	return r->status == 0 && jsl_job_request_bound_limits(x, r, &request->limits) &&
	       bound_cases(x, r, request->cases) && check_jdk(x, r, request->jdk) &&
	       jsl_attachments_store(x, r);
}

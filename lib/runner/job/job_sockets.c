/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Refuses a job whose sockets the operator does not allow, and lists the layers of
 * isolation of the others. A gateway checks a request by its own configuration, but only
 * the runner's options count.
 */

#include "config.h"

#include <assert.h>
#include <string.h>

#include "runner/runner_int.h"

/** Returns NULL, or the refusal: a static text or @why. */
static const char *refusal(const struct jsl_runner *r,
			   const struct jsl_runner__sockets *s,
			   char why[JSL_DESTINATION_WHY_MAX])
{
	if (s->loopback && !r->loopback)
		return "This worker allows no loopback. Its operator can add to "
		       "jsl.conf: "
		       "runner { loopback = yes }";
	for (size_t i = 0; i < s->n_to; i++)
		if (!jsl_runner__network_admits(&r->network, &s->to[i], why))
			return why;
	return NULL;
}

void jsl_runner__job_check_sockets(struct jsl_runner_job *job)
{
	char why[JSL_DESTINATION_WHY_MAX];
	const char *text = refusal(job->r, &job->sockets, why);

	if (text != NULL)
		jsl_runner__job_fail(job, JSL_STATUS_SECURITY, text);
}

size_t jsl_runner__job_layers(const struct jsl_runner_job *job,
			      const char *ret_layers[JSL_RUNNER__LAYERS_MAX])
{
	const struct jsl_runner *r = job->r;
	bool has_sockets = jsl_runner__sockets_exist(&job->sockets);
	size_t n = 0;

	assert(r->n_layers < JSL_RUNNER__LAYERS_MAX);
	for (size_t i = 0; i < r->n_layers; i++) {
		if (!has_sockets || strcmp(r->layers[i], JSL_RUNNER__FILTER_LAYER) != 0) {
			ret_layers[n++] = r->layers[i];
			continue;
		}
		ret_layers[n++] = JSL_RUNNER__FILTER_LAYER "-with-sockets";
		if (job->sockets.n_to > 0)
			ret_layers[n++] = "network-relay";
	}
	return n;
}

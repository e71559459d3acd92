/* SPDX-License-Identifier: BSD-2-Clause */
/* JVMs with JUnit; see junit.h. */

#include "config.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "base/clock.h"
#include "base/format.h"
#include "runner/job/job.h"
#include "runner/job/junit.h"

int jsl_runner__junit_begin(struct jsl_runner_job *job, bool only_samples)
{
	struct jsl_runner__jdk *jdk = jsl_runner__jdks_of(job->host, job->jdk);
	int err = jsl_runner__frame_put_text(job->program, JSL_TAG_JUNIT,
					     only_samples ? "samples" : "");

	job->junit = true;
	job->only_samples = only_samples;
	/* A warm compiler may lack a new jar. */
	jsl_runner__pool_refresh_jdk(job->jobs->pool, jdk);
	if (!jsl_runner__junit_is_used(jdk))
		jsl_runner__archives_look_now(job->jobs->pool->archives);
	jdk->junit_until_us = jsl_now_us() + (uint64_t)JSL_RUNNER__JUNIT_MS * 1000;
	/* The compiler skips this field. It makes JUnit a part of the classes' key. */
	return err != 0 ? err
			: jsl_runner__frame_put_text(job->sources, JSL_TAG_JUNIT, "");
}

/* Some clients show only the diagnostics, and others only the message. */
static int add_remedy(struct jsl_runner__result *res, struct jsl_diagnostic *d)
{
	static const char remedy[] =
		"This part of JUnit is missing. Install the package junit5 on the "
		"workers, or add its jars to jars or to runner { classpath }";
	char *text = jsl_format("%s\n  %s", d->message, remedy);

	if (text == NULL)
		return -ENOMEM;
	free((char *)d->message);
	d->message = text;
	return jsl_runner__result_set(res, res->value.status, "%s\n%s",
				      res->value.message, remedy);
}

int jsl_runner__junit_advise(struct jsl_runner_job *job)
{
	static const char missing[] = "package org.junit";
	struct jsl_runner__result *res = &job->result;

	for (size_t i = 0; i < res->value.n_diagnostics; i++) {
		if (strncmp(res->diagnostics[i].message, missing, strlen(missing)) != 0)
			continue;
		job->blames_worker = true;
		return add_remedy(res, &res->diagnostics[i]);
	}
	return 0;
}

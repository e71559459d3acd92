/* SPDX-License-Identifier: BSD-2-Clause */
/* JVMs with JUnit; see junit.h. */

#include "config.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "base/format.h"
#include "runner/runner_int.h"

/* Of the packages junit4 and junit5, and those that they depend on. */
const char *const jsl_runner__junit_jars[] = {
	"/usr/share/java/junit-jupiter-api.jar",
	"/usr/share/java/junit-jupiter-engine.jar",
	"/usr/share/java/junit-jupiter-params.jar",
	"/usr/share/java/junit-platform-commons.jar",
	"/usr/share/java/junit-platform-engine.jar",
	"/usr/share/java/junit-platform-launcher.jar",
	"/usr/share/java/opentest4j.jar",
	"/usr/share/java/apiguardian-api.jar",
	"/usr/share/java/univocity-parsers.jar",
	"/usr/share/java/junit4.jar",
	"/usr/share/java/hamcrest.jar",
};

bool jsl_runner__junit_fits(const struct jsl_spec *spec)
{
	return spec->junit == 0 ||
	       (spec->archive == NULL && !jsl_runner__takes_calls(spec) &&
		(spec->main == NULL || spec->main[0] == '\0') &&
		spec->expected_file == NULL && spec->n_checker == 0);
}

int jsl_runner__junit_begin(struct jsl_runner_job *job)
{
	const struct jsl_runner__profile p = {.jdk = job->jdk};
	struct jsl_runner__jdk *jdk = jsl_runner__jdks_of(job->r, &p);
	int err = jsl_runner__frame_put_text(job->program, JSL_TAG_JUNIT, "");

	job->junit = true;
	jsl_runner__refresh_jdk(job->r, jdk); /* a warm compiler may lack a new jar */
	if (!jsl_runner__junit_is_used(jdk))
		jsl_runner__archives_look_now(job->r);
	jdk->junit_until_us = jsl_now_us() + (uint64_t)JSL_RUNNER__JUNIT_MS * 1000;
	/* The compiler skips this field. It makes JUnit a part of the classes' key. */
	return err != 0 ? err
			: jsl_runner__frame_put_text(job->sources, JSL_TAG_JUNIT, "");
}

bool jsl_runner__junit_is_used(const struct jsl_runner__jdk *jdk)
{
	return jsl_now_us() < jdk->junit_until_us;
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

/* SPDX-License-Identifier: BSD-2-Clause */
/* A job in the application profile; see application.h. */

#include "config.h"

#include <errno.h>
#include <event2/buffer.h>
#include <string.h>

#include "base/cleanup.h"
#include "base/format.h"
#include "base/utf8.h"
#include "runner/job/application.h"
#include "spec/jvm_options.h"
#include "spec/spec.h"

#define OPERATOR "Its operator can add to jsl.conf: "

enum { QUOTE_MAX = 100, REFUSAL_MAX = 512 }; /* bytes */

static int check_option(const char *option, char *why, size_t size)
{
	const char *reason = jsl_jvm_option_refusal(option);
	size_t len = jsl_utf8_cut((struct jsl_bytes){option, strcspn(option, "\n")},
				  QUOTE_MAX);

	if (reason == NULL)
		return 0;
	return jsl_refuse(why, size, -EPERM, "The JVM option %.*s is not allowed: %s",
			  (int)len, option, reason);
}

/** The relay listens inside the sandbox on the port of each destination. */
static int check_port(const struct jsl_runner__sockets *s, uint64_t port,
		      const char *option, char *why, size_t size)
{
	for (size_t i = 0; i < s->n_to; i++)
		if (s->to[i].port == port)
			return jsl_refuse(why, size, -EPERM,
					  "The server cannot listen on the port of "
					  "%s %s:%u. Choose another %s",
					  s->services[i].is_set ? "the service"
								: "--network",
					  s->to[i].host, s->to[i].port, option);
	return 0;
}

/** Returns 0, or -EPERM with a sentence in @why. */
static int check(const struct jsl_runner_job *job, const struct jsl_spec *spec, char *why,
		 size_t size)
{
	const struct jsl_runner__applications *offer = &job->host->applications;
	int err;

	if (!offer->enabled && jsl_spec__needs_application(spec))
		return jsl_refuse(why, size, -EPERM,
				  "This worker runs no applications. " OPERATOR
				  "functions { applications = yes }");
	if (!offer->native && spec->native != 0)
		return jsl_refuse(why, size, -EPERM,
				  "This worker does not allow --native. " OPERATOR
				  "functions { allow-native = yes }");
	err = check_port(&job->sockets, spec->port, "--port", why, size);
	if (err == 0)
		err = check_port(&job->sockets, spec->health_port, "--health-port", why,
				 size);
	for (size_t i = 0; err == 0 && i < spec->n_jvm_options; i++)
		err = check_option(spec->jvm_options[i], why, size);
	return err;
}

/** jsl's agent starts the user's agents, once their files and variables are in place. */
static int put_agents(struct jsl_runner_job *job, const struct jsl_spec *spec)
{
	int err = 0;

	for (size_t i = 0; err == 0 && i < spec->n_jvm_options; i++) {
		size_t len;
		const char *agent = jsl_jvm_option_agent(spec->jvm_options[i], &len);

		if (agent != NULL)
			err = jsl_runner__frame_put_text(job->program, JSL_TAG_JAVA_AGENT,
							 agent);
	}
	return err;
}

int jsl_runner__application_init(struct jsl_runner_job *job, const struct jsl_spec *spec)
{
	char why[REFUSAL_MAX];
	int err;

	if (check(job, spec, why, sizeof(why)) != 0) {
		job->refusal = strdup(why);
		return job->refusal != NULL ? 0 : -ENOMEM;
	}
	if (!jsl_runner__is_application(job->host, spec) || job->compile_only)
		return 0;
	job->sockets.application = true;
	if (job->try_start) /* an instance does not fail by its output either */
		job->cuts = JSL_CUTS_BOTH;
	err = jsl_runner__launch_new(&job->launch, spec, ++job->jobs->last_launch_id);
	return err != 0 || job->checks ? err : put_agents(job, spec);
}

/** Options can run submitted code, so the output may contain secrets (S28). */
static void set_detail(struct jsl_runner_job *job, struct evbuffer *output)
{
	struct jsl_bytes bytes = {evbuffer_pullup(output, -1),
				  evbuffer_get_length(output)};
	struct jsl_runner__mask_cursor cursor = {0};
	jsl_autofree char *text = NULL;

	if (bytes.data == NULL)
		return;
	if (job->mask == NULL || jsl_runner__mask_stream(job->mask, &cursor, &bytes) == 0)
		text = strndup(bytes.data, bytes.len);
	if (text != NULL)
		(void)jsl_runner__result_set_detail(&job->result, text);
	jsl_runner__mask_cursor_deinit(&cursor);
}

void jsl_runner__application_rejected(struct jsl_runner__jobs *jobs,
				      struct jsl_runner__vm *vm)
{
	jsl_list_foreach (it, &jobs->active) {
		struct jsl_runner_job *job = jsl_runner__job_of(it);

		if (job->launch == NULL || job->launch->id != vm->profile.launch_id ||
		    !jsl_runner__job_needs(job, JSL_VM_RUN))
			continue;
		(void)evbuffer_add_buffer(vm->out.buf, vm->err.buf);
		set_detail(job, vm->out.buf);
		jsl_runner__job_fail(job, JSL_STATUS_COMPILE_ERROR,
				     "Java did not start with the function's JVM "
				     "options. Correct or remove the --jvm-option");
		return;
	}
}

/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The first step of a job: it gets its stored files and its bundle. Then the profile of
 * its JVMs is known, and its frame says where the agent finds them. This step counts for
 * no limit of the job.
 */

#include "config.h"

#include <assert.h>
#include <errno.h>
#include <event2/buffer.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <jsl/err.h>

#include "base/cleanup.h"
#include "base/format.h"
#include "runner/job/compile.h"
#include "runner/job/gather.h"
#include "runner/job/unpacker.h"
#include "runner/jvm/command.h"

enum { MESSAGE_MAX = 512 };

/** The rest of a sentence that begins like "app.jar needs Java 21" (given), or NULL. */
static char *describe_jdks(const struct jsl_runner__host *host,
			   const struct jsl_runner__jdk *jdk)
{
	uint32_t feature = jsl_runner__jdk_feature(jdk);
	char *text = NULL;
	size_t size;
	FILE *out = open_memstream(&text, &size);

	if (out == NULL)
		return NULL;
	if (feature != 0)
		fprintf(out, ", but runs on Java %s. Compile it with --release %u",
			jdk->version, feature);
	else
		fputs(", but runs on an older one. Compile it for that Java", out);
	if (host->n_jdks == 0)
		fputs(", or ask the operator to add a newer JDK, and choose it with "
		      "--jdk",
		      out);
	else
		fprintf(out, ", or choose a JDK with --jdk. They are: %s (default)",
			host->jdk.version);
	for (size_t i = 0; i < host->n_jdks; i++)
		fprintf(out, ", %s (\"%s\")", host->jdks[i].version, host->jdks[i].name);
	if (fclose(out) != 0)
		free(jsl_steal(&text));
	return text;
}

/** Returns 0; -ENOMEM; 1: the job has its result, because its JDK is too old. */
static int put_jdks(struct jsl_runner_job *job)
{
	const struct jsl_runner__bundle *b = job->bundle;
	const struct jsl_runner__jdk *jdk = job->jdk != NULL ? job->jdk : &job->host->jdk;
	jsl_autofree char *jdks = describe_jdks(job->host, jdk);
	uint32_t feature = jsl_runner__jdk_feature(jdk);
	int err;

	if (jdks == NULL)
		return -ENOMEM;
	if (feature == 0 || b->java <= feature)
		return jsl_runner__frame_put_text(job->program, JSL_TAG_JDKS, jdks);
	err = jsl_runner__result_set(
		&job->result, JSL_STATUS_COMPILE_ERROR, "%s needs Java %u%s",
		b->newest != NULL ? b->newest : "A jar", b->java, jdks);
	return err != 0 ? err : 1;
}

/** Returns as put_jdks(). */
static int put_bundle(struct jsl_runner_job *job)
{
	const struct jsl_runner__host *host = job->host;
	const struct jsl_runner__bundle *b = job->bundle;
	size_t len = evbuffer_get_length(b->manifest);
	const void *fields = evbuffer_pullup(b->manifest, -1);
	int err = jsl_runner__frame_put_text(job->program, JSL_TAG_JARS,
					     jsl_runner__command_jars(host, b));

	if (err == 0 && b->layout.is_directory && !job->unpacks)
		err = jsl_runner__frame_put_text(job->program, JSL_TAG_DIRECTORY, "");
	else if (err == 0 && b->layout.has_archive)
		err = jsl_runner__frame_put_text(job->program, JSL_TAG_TASK,
						 jsl_runner__command_task(host, b));
	if (err != 0 || job->unpacks)
		return err;
	if (len > 0 && (fields == NULL || evbuffer_add(job->program, fields, len) < 0))
		return -ENOMEM;
	return put_jdks(job);
}

static int put_file(struct jsl_runner_job *job, size_t i)
{
	const char *name = job->files.of[i].id.name;
	jsl_autofree char *place = jsl_runner__command_file(job->host, &job->files, i);
	int err = place != NULL ? 0 : -ENOMEM;

	if (err == 0)
		err = jsl_runner__frame_put_text(job->program, JSL_TAG_STORED_NAME, name);
	if (err == 0)
		err = jsl_runner__frame_put_text(job->program, JSL_TAG_STORED_PATH,
						 place);
	return err;
}

/** All is there. Returns as put_jdks(). */
static int complete(struct jsl_runner_job *job)
{
	const struct jsl_runner__files *files = &job->files;
	size_t next = files->n_shown;
	int err = job->bundle != NULL ? put_bundle(job) : 0;

	for (size_t i = 0; err == 0 && i < files->n_shown; i++)
		err = put_file(job, i);
	if (job->has_input_file)
		job->input_path = files->of[next++].path;
	if (next < files->n)
		job->expected_path = files->of[next].path;
	return err;
}

/** Each job has its bundle unpacked or checked once. Returns 0 or a negative error. */
static int ask_for_bundle(struct jsl_runner_job *job)
{
	if (job->bundle->state == JSL_BUNDLE_DAMAGED) {
		int err = jsl_runner__bundle_replace(&job->bundle);

		if (err != 0)
			return err;
		job->asked_bundle = false;
	}
	if (!job->asked_bundle && jsl_runner__bundle_open(job->bundle))
		jsl_runner__unpack(job);
	job->asked_bundle = true;
	return 0;
}

void jsl_runner__gather(struct jsl_runner_job *job)
{
	bool uses_bundle = job->bundle != NULL && !job->unpacks;
	int rc = uses_bundle ? ask_for_bundle(job) : 0;
	const struct jsl_runner__bundle *b = uses_bundle ? job->bundle : NULL;
	char message[MESSAGE_MAX];

	assert(job->state == JSL_JOB_GATHERING);
	if (rc < 0) {
		jsl_runner__job_fail(job, JSL_STATUS_INTERNAL, jsl_strerror(rc));
		return;
	}
	if (b != NULL && b->state > JSL_BUNDLE_OPEN) {
		jsl_runner__job_fail(job, b->status,
				     b->message != NULL ? b->message
							: jsl_strerror(-ENOMEM));
		return;
	}
	rc = jsl_runner__files_get(&job->files, message, sizeof(message));
	if (rc < 0)
		jsl_runner__job_fail(job, JSL_STATUS_INTERNAL, message);
	if (rc <= 0 || (b != NULL && b->state != JSL_BUNDLE_OPEN))
		return;
	rc = complete(job);
	if (rc < 0)
		jsl_runner__job_fail(job, JSL_STATUS_INTERNAL, jsl_strerror(rc));
	else if (rc > 0)
		jsl_runner__job_finish(job, job->result.value.status);
	else
		jsl_runner__compile_prepare(job);
}

/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The checker of a job; see checker.h. It is called like an output validator of Kattis's
 * problem package format. judgement.c turns its end into the program's result.
 */

#include "config.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include <jsl/err.h>

#include "base/cleanup.h"
#include "base/log.h"
#include "base/utf8.h"
#include "base/util.h"
#include "runner/files/spool.h"
#include "runner/grading/checker.h"
#include "runner/grading/judgement.h"
#include "runner/job/program.h"
#include "runner/job/spec.h"
#include "spec/spec.h"

#define INPUT	 "input"
#define ANSWER	 "answer"
#define FEEDBACK "feedback/"

enum {
	BASE_CPU_MS = 10000,
	BYTES_PER_CPU_MS = 1000, /* java.util.Scanner reads a few times as fast */
	WALL_PER_CPU = 3,
	INODES_MIN = 16
};

struct jsl_runner__checker {
	struct jsl_runner_job *program; /* its owner */
	struct jsl_runner_job *job;	/* owned; NULL: it has ended */
	bool only_checks;		/* compile_only: its JVM just looks for main() */
	uint64_t input_size, answer_size;
	struct jsl_runner__spool *spool; /* NULL: the result has all of stdout */
	uint64_t spooled;		 /* bytes */
	int err;			 /* of the spool */
};

/* ---- the second job ---- */

/** The spec of a checker. It points into itself, and into the program's spec. */
struct draft {
	struct jsl_spec spec;
	struct jsl_file files[3];
	struct jsl_stored_file stored_files[2];
};

/** Put @file, or else @text, into the working directory. Returns its size. */
static uint64_t add_file(struct draft *d, const char *name, struct jsl_bytes text,
			 const struct jsl_stored_file *file)
{
	struct jsl_spec *spec = &d->spec;

	if (file == NULL) {
		d->files[spec->n_files++] = (struct jsl_file){name, text};
		return text.len;
	}
	d->stored_files[spec->n_stored_files] = *file;
	d->stored_files[spec->n_stored_files++].name = name;
	return file->size;
}

/** The checker gets the JDK and the jars of @program, and none of its other fields. */
static void make_spec(struct jsl_runner__checker *c, struct draft *d,
		      const struct jsl_spec *program)
{
	static const char *const feedback[] = {FEEDBACK "judgemessage.txt",
					       FEEDBACK "teammessage.txt"};
	static const struct jsl_bytes args[] = {{INPUT, sizeof(INPUT) - 1},
						{ANSWER, sizeof(ANSWER) - 1},
						{FEEDBACK, sizeof(FEEDBACK) - 1}};

	d->spec = (struct jsl_spec){
		.sources = program->checker,
		.n_sources = program->n_checker,
		.jdk = program->jdk,
		.jars = program->jars,
		.n_jars = program->n_jars,
		.limits.compile_wall_ms = JSL_SPEC__CHECKER_COMPILE_MS_MAX,
		.args = args,
		.n_args = JSL_COUNT(args),
		.files = d->files,
		.stored_files = d->stored_files,
		.collect = feedback,
		.n_collect = JSL_COUNT(feedback),
	};
	if (c->only_checks)
		return;
	c->input_size = add_file(d, INPUT, program->input, program->input_file);
	c->answer_size = add_file(d, ANSWER, program->expected, program->expected_file);
	/* Only a file can make the directory. */
	(void)add_file(d, FEEDBACK ".keep", (struct jsl_bytes){NULL, 0}, NULL);
}

/** Usual cases keep the runner's own limits, for which JVMs have started ahead. */
static void make_room(struct jsl_runner_job *job)
{
	uint32_t mb = (uint32_t)(job->files_len >> 19) + 1; /* twice its files */

	job->limits.disk_mb = jsl_max(job->limits.disk_mb, mb);
	job->limits.inodes = jsl_max(job->limits.inodes, (uint32_t)INODES_MIN);
}

/** A checker that loops shall end soon, and one that reads @bytes shall have time. */
static void limit_time(struct jsl_limits *limits, uint64_t bytes)
{
	uint32_t cpu_ms =
		(uint32_t)jsl_min(BASE_CPU_MS + bytes / BYTES_PER_CPU_MS,
				  (uint64_t)JSL_SPEC__CHECKER_RUN_MS_MAX / WALL_PER_CPU);

	limits->cpu_ms = jsl_min(limits->cpu_ms, cpu_ms);
	limits->wall_ms = jsl_min(limits->wall_ms, WALL_PER_CPU * cpu_ms);
}

static void on_checked(void *arg, const struct jsl_result *result)
{
	struct jsl_runner__checker *c = arg;
	const struct jsl_runner_job *job = jsl_steal(&c->job); /* the schedule frees it */
	struct jsl_runner_job *program = c->program;
	char texts[JSL_RUNNER__FEEDBACK_FILES]
		  [JSL_RUNNER__FEEDBACK_MAX + JSL_UTF8_CHAR_MAX] = {0};
	struct jsl_bytes feedback[JSL_RUNNER__FEEDBACK_FILES];
	int err;

	for (size_t i = 0; i < JSL_COUNT(feedback); i++) {
		feedback[i].len = jsl_runner__collection_read(&job->collection, i,
							      texts[i], sizeof(texts[i]));
		feedback[i].data = texts[i];
	}
	err = c->only_checks ? jsl_runner__judge_compilation(&program->result, result)
			     : jsl_runner__judge_run(&program->result, result, feedback);
	jsl_runner__job_finish(program, err == 0 ? program->result.value.status
						 : JSL_STATUS_INTERNAL);
}

/** The agent ends the job when it has found the entry point. No code of it runs. */
static int ask_for_check(struct jsl_runner_job *job)
{
	const uint8_t finds_handler = 0;

	return jsl_runner__frame_put(job->program, JSL_TAG_CHECK, &finds_handler,
				     sizeof(finds_handler));
}

static void destroy(void *grader)
{
	struct jsl_runner__checker *c = grader;

	if (c->job != NULL)
		jsl_runner__job_cancel(c->job);
	jsl_runner__spool_free(&c->spool);
	free(c);
}

/** Returns 0 or -ENOMEM. */
static int give_output(struct jsl_runner__checker *c, struct jsl_bytes kept)
{
	struct jsl_runner_job *job = c->job;
	char *input = realloc(job->input, job->input_len + kept.len + 1);

	if (input == NULL)
		return -ENOMEM;
	if (kept.len > 0)
		memcpy(input + job->input_len, kept.data, kept.len);
	job->input = input;
	job->input_len += kept.len;
	job->input_path = c->spool != NULL ? jsl_runner__spool_path(c->spool) : NULL;
	job->input_size = c->spooled;
	return 0;
}

static void start(struct jsl_runner__checker *c)
{
	const struct jsl_result *result = &c->program->result.value;
	struct jsl_bytes kept = result->has_returned ? result->returned : result->output;

	if (give_output(c, kept) != 0) {
		jsl_runner__job_fail(c->program, JSL_STATUS_INTERNAL,
				     jsl_strerror(-ENOMEM));
		return;
	}
	limit_time(&c->job->limits,
		   c->input_size + c->answer_size + kept.len + c->spooled);
	jsl_runner__job_admit(c->job);
	jsl_runner__kick(c->job->host);
}

/* ---- the program's output ---- */

static void fail_for_spool(const struct jsl_runner__checker *c)
{
	struct jsl_runner_job *program = c->program;
	const char *dir = program->jobs->dirs->dir;

	(void)jsl_runner__result_set(&program->result, JSL_STATUS_INTERNAL,
				     "The worker could not keep the output for the "
				     "checker: %s",
				     jsl_strerror(c->err));
	jsl_log_write(&program->host->log, JSL_LOG_WARN, "runner",
		      "cannot keep an output for its checker in %s: %s",
		      dir != NULL ? dir : "a file", jsl_strerror(c->err));
	program->host->stats.disk_failures++;
	jsl_runner__job_finish(program, JSL_STATUS_INTERNAL);
}

static void on_spool(void *arg, int state)
{
	struct jsl_runner__checker *c = arg;
	struct jsl_runner__vm *vm = c->program->attempt.vm; /* NULL: it has ended */

	if (state < 0) {
		c->err = state;
		jsl_runner__spool_free(&c->spool);
	}
	if (vm != NULL) {
		jsl_runner__vm_hold(vm, JSL_STDOUT, state == JSL_SPOOL_BEHIND);
		if (state < 0)
			jsl_runner__vm_stop(vm, JSL_STOP_FILE);
	} else if (state < 0) {
		fail_for_spool(c);
	} else if (state == JSL_SPOOL_WRITTEN) {
		start(c);
	}
}

/** As with a comparison. Without an answer, the input tells what size to expect. */
static uint64_t spool_max(const struct jsl_runner__checker *c)
{
	return 2 * (c->answer_size > 0 ? c->answer_size : c->input_size);
}

/** The bytes that do not fit into the result go to the spool. */
static void add(void *grader, struct jsl_bytes all, size_t kept)
{
	const struct jsl_bytes bytes = {(const char *)all.data + kept, all.len - kept};
	struct jsl_runner__checker *c = grader;
	struct jsl_runner__jobs *jobs = c->program->jobs;
	int rc = 0;

	if (bytes.len == 0 || c->err != 0)
		return;
	c->spooled += bytes.len;
	if (c->spooled > spool_max(c)) {
		c->program->output.exceeded = true;
		jsl_runner__spool_free(&c->spool);
		return;
	}
	if (c->spool == NULL)
		rc = jsl_runner__spool_new(&c->spool, jobs->dirs, jobs->feeds, on_spool,
					   c);
	on_spool(c, rc == 0 ? jsl_runner__spool_add(c->spool, bytes) : rc);
}

static void reset(void *grader)
{
	struct jsl_runner__checker *c = grader;

	jsl_runner__spool_free(&c->spool);
	c->spooled = 0;
	c->err = 0;
}

static void grade(void *grader)
{
	struct jsl_runner__checker *c = grader;
	struct jsl_runner_job *program = c->program;
	const struct jsl_result *result = &program->result.value;

	if (result->has_returned) /* this text counts in place of stdout */
		reset(c);
	if (c->err != 0)
		fail_for_spool(c);
	else if (result->status != JSL_STATUS_OK || result->run_threw != 0)
		jsl_runner__job_finish(program, result->status);
	else if (c->spool != NULL)
		jsl_runner__spool_close(c->spool);
	else
		start(c);
}

static const struct jsl_runner__grader_ops checker_ops = {
	.add = add,
	.reset = reset,
	.grade = grade,
	.destroy = destroy,
};

static const struct jsl_runner__job_type checker_type = {
	.frame = JSL_FRAME_RUN,
	.start = jsl_runner__program_start,
};

int jsl_runner__checker_attach(struct jsl_runner_job *job, const struct jsl_spec *spec)
{
	struct jsl_runner__checker *c;
	struct draft d;
	int err;

	if (spec->n_checker == 0)
		return 0;
	if (spec->try_start != 0)
		return -EINVAL;
	c = calloc(1, sizeof(*c));
	if (c == NULL)
		return -ENOMEM;
	job->grader_ops = &checker_ops;
	job->grader = c;
	c->program = job;
	c->only_checks = spec->compile_only != 0;
	make_spec(c, &d, spec);
	d.spec.owner = spec->owner;
	d.spec.share = spec->share;
	err = jsl_runner__job_new(&c->job, job->jobs, &checker_type, &d.spec);
	if (err == 0 && c->only_checks)
		err = ask_for_check(c->job);
	if (err != 0)
		return err;
	make_room(c->job);
	c->job->done = on_checked;
	c->job->arg = c;
	job->cuts = c->job->cuts = JSL_CUTS_BOTH;
	return 0;
}

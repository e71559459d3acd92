/* SPDX-License-Identifier: BSD-2-Clause */
/* A job as the owner of a compiler; see compile.h. */

#include "config.h"

#include <assert.h>
#include <errno.h>
#include <event2/buffer.h>
#include <stdlib.h>
#include <string.h>

#include "base/clock.h"
#include "runner/job/compile.h"
#include "runner/job/junit.h"

static int take_compiled(struct jsl_runner_job *job, struct jsl_runner__reader fields,
			 uint8_t *ret_outcome)
{
	struct jsl_runner__result *res = &job->result;
	struct jsl_runner__field f;
	int err = 0;

	while (err == 0 && jsl_runner__frame_next(&fields, &f)) {
		if (f.tag == JSL_TAG_OUTCOME && f.len == 1) {
			*ret_outcome = f.data[0];
		} else if (f.tag == JSL_TAG_CLASS) {
			err = jsl_runner__frame_put(job->classes, f.tag, f.data, f.len);
		} else if (f.tag == JSL_TAG_TYPE) {
			err = jsl_runner__frame_put(job->program, f.tag, f.data, f.len);
		} else if (f.tag == JSL_TAG_DIAGNOSTIC) {
			err = jsl_runner__result_add_diagnostic(res, &f);
		} else if (f.tag == JSL_TAG_TEXT) {
			err = jsl_runner__field_keep_text(&res->trace, &f);
		} else if (f.tag == JSL_TAG_MESSAGE) {
			err = jsl_runner__field_keep_text(&res->cause, &f);
		} else if (f.tag == JSL_TAG_HANDLER) {
			err = jsl_runner__field_keep_text(&res->handler, &f);
			res->value.handler = res->handler;
		} else if (f.tag == JSL_TAG_WORN && job->attempt.vm != NULL) {
			job->attempt.pooled->retiring = true;
		}
	}
	return err;
}

static void is_compiled(struct jsl_runner_job *job)
{
	free(job->result.trace); /* only warnings */
	job->result.trace = NULL;
	job->compiled = true;
	if (job->compile_only) {
		job->result.value.status = JSL_STATUS_OK;
		jsl_runner__job_conclude(job, 0);
	} else if (job->files_len > (uint64_t)job->limits.disk_mb << 20) {
		jsl_runner__job_conclude(
			job, jsl_runner__result_disk_full(&job->result, &job->limits));
	} else {
		job->state = JSL_JOB_TO_RUN;
		jsl_runner__live_note(job);
		jsl_runner__kick(job->host);
	}
}

void jsl_runner__compile_prepare(struct jsl_runner_job *job)
{
	if (job->has_sources)
		job->state = JSL_JOB_TO_COMPILE;
	else
		is_compiled(job);
}

static bool is_twin(const struct jsl_runner_job *a, const struct jsl_runner_job *b)
{
	return memcmp(&a->key, &b->key, sizeof(a->key)) == 0;
}

/** True if an earlier job will put the classes of @job into the cache. */
static bool can_follow(const struct jsl_runner_job *job)
{
	if (job->followed || job->jobs->classes.max_bytes == 0)
		return false;
	jsl_list_foreach (it, &job->jobs->active) {
		const struct jsl_runner_job *other = jsl_runner__job_of(it);

		if (other == job)
			break;
		if (other->state >= JSL_JOB_TO_COMPILE &&
		    other->state <= JSL_JOB_COMPILING && is_twin(job, other))
			return true;
	}
	return false;
}

/**
 * The compilation of @job has ended. If it left no classes, its followers compile side by
 * side: in a row, they could take the compiler's time limit many times.
 */
static void release_followers(const struct jsl_runner_job *job)
{
	jsl_list_foreach (it, &job->jobs->active) {
		struct jsl_runner_job *other = jsl_runner__job_of(it);

		if (is_twin(job, other))
			other->followed = true;
	}
}

void jsl_runner__compile_lookup(struct jsl_runner_job *job)
{
	struct jsl_bytes compiled;
	uint8_t outcome;
	int err;

	assert(job->state == JSL_JOB_TO_COMPILE && job->attempt.vm == NULL);
	if (!jsl_runner__classes_get(&job->jobs->classes, &job->key, &compiled)) {
		job->follows = can_follow(job);
		return;
	}
	job->host->stats.class_hits++;
	err = take_compiled(job,
			    (struct jsl_runner__reader){compiled.data,
							(const uint8_t *)compiled.data +
								compiled.len},
			    &outcome);
	if (err == 0)
		is_compiled(job);
	else
		jsl_runner__job_conclude(job, err);
}

/** The compiler has answered and is free again. */
static void on_compiled(struct jsl_runner_job *job, struct jsl_runner__reader fields)
{
	const struct jsl_bytes whole = {fields.at, (size_t)(fields.end - fields.at)};
	uint64_t took = jsl_now_us() - job->attempt.vm->owner.since_us;
	uint8_t outcome = JSL_COMPILE_FAILED;
	int err = take_compiled(job, fields, &outcome);

	release_followers(job);
	jsl_runner__job_release(job);
	job->result.value.compile_us = took;
	job->host->stats.compile_us += took;
	if (err == 0 && outcome == JSL_COMPILE_OK) {
		jsl_runner__classes_put(&job->jobs->classes, &job->key, whole);
		is_compiled(job);
		return;
	}
	if (err == 0)
		err = jsl_runner__result_compiled(&job->result, outcome);
	if (err == 0 && job->junit)
		err = jsl_runner__junit_advise(job);
	jsl_runner__job_conclude(job, err);
}

static bool on_frame(void *arg, const struct jsl_runner__frame *frame)
{
	if (frame->type == JSL_FRAME_COMPILED)
		on_compiled(arg, jsl_runner__frame_fields(frame));
	return true;
}

static void on_vm_exit(void *arg)
{
	struct jsl_runner_job *job = arg;
	const struct jsl_runner__facts facts = {.jvm = job->attempt.vm->exit};
	int rc = jsl_runner__result_compiler_ended(&job->result, &facts, &job->limits);

	job->result.value.compile_us = facts.jvm.wall_us;
	release_followers(job);
	jsl_runner__job_vm_ended(job, rc);
}

static const struct jsl_runner__vm_ops compile_ops = {
	.on_frame = on_frame,
	.on_exit = on_vm_exit,
};

int jsl_runner__compile_start(struct jsl_runner_job *job, struct jsl_runner__pooled *jvm)
{
	struct jsl_runner__vm *vm = jvm->vm;
	size_t len = evbuffer_get_length(job->sources);
	const void *fields = evbuffer_pullup(job->sources, -1);

	if (fields == NULL ||
	    jsl_runner__frame_begin(vm->to_vm, JSL_FRAME_COMPILE, len) != 0 ||
	    evbuffer_add(vm->to_vm, fields, len) < 0)
		return -ENOMEM;
	job->state = JSL_JOB_COMPILING;
	job->host->stats.compiles++;
	jsl_runner__job_acquire(job, jvm, &compile_ops, job);
	jsl_runner__vm_set_priority(vm, JSL_PRIORITY_NORMAL);
	/* A compilation has a limit of wall time, but none of CPU time. */
	jsl_runner__vm_go(vm, job->limits.compile_wall_ms, 0);
	jsl_runner__vm_write(vm);
	return 0;
}

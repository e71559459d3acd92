/* SPDX-License-Identifier: BSD-2-Clause */
/* test-tags: ci */
/* A JVM has one owner at a time, and nothing of a former owner stays in effect. */

#include "config.h"

#include <poll.h>
#include <signal.h>

#include "../lib/fake_clock.h"
#include "instance_fixture.h"
#include "processes.h"
#include "runner/runner_int.h"

static const char program[] = MAIN("");
static struct fixture f;

struct owner {
	int frames, exits, releases;
};

static bool on_frame(void *arg, const struct jsl_runner__frame *frame)
{
	struct owner *o = arg;

	(void)frame;
	o->frames++;
	return true;
}

static void on_vm_exit(void *arg)
{
	struct owner *o = arg;

	ck_assert_int_eq(o->releases, 0);
	o->exits++;
}

static void on_release(void *arg)
{
	struct owner *o = arg;

	o->releases++;
}

static const struct jsl_runner__vm_ops ops = {
	.on_frame = on_frame,
	.on_exit = on_vm_exit,
	.on_release = on_release,
};

static struct jsl_runner__vm *start_jvm(struct owner *o)
{
	struct jsl_runner__profile p;
	struct jsl_runner__vm *vm = NULL;

	jsl_runner__profile_make(JSL_VM_RUN, NULL, &f.runner->host.limits, &p);
	ck_assert_int_eq(
		jsl_runner__vm_new(&vm, &f.runner->vms, &p, JSL_PRIORITY_NORMAL, &ops, o),
		0);
	return vm;
}

static void pass(int seconds)
{
	fake_clock_skip(seconds);
	event_base_loop(f.base, EVLOOP_NONBLOCK);
}

static void end(void)
{
	fixture_deinit(&f);
	fake_clock_reset();
}

START_TEST(a_new_owner_inherits_no_deadline_and_no_held_output)
{
	struct owner first = {0}, second = {0};
	struct jsl_runner__vm *vm;

	if (!fixture_init(&f))
		return;
	vm = start_jvm(&first);
	jsl_runner__vm_set_deadline(vm, 600000, JSL_STOP_DISMISSED);
	jsl_runner__vm_hold(vm, JSL_STDOUT, true);
	jsl_runner__vm_set_owner(vm, &ops, &second);
	ck_assert(event_pending(&vm->out.ev, EV_READ, NULL));
	while (second.frames == 0)
		turn(&f);
	pass(601);
	ck_assert(second.exits == 0 && vm->state == JSL_VM_ALIVE);
	jsl_runner__vm_set_deadline(vm, 1, JSL_STOP_WALL);
	while (second.exits == 0)
		turn(&f);
	end();
	ck_assert(first.frames == 0 && first.exits == 0 && first.releases == 1);
	ck_assert(second.exits == 1 && second.releases == 1);
}
END_TEST

START_TEST(freeing_the_runner_releases_the_owner)
{
	struct owner o = {0};

	if (!fixture_init(&f))
		return;
	(void)start_jvm(&o);
	end();
	ck_assert(o.exits == 0 && o.releases == 1);
}
END_TEST

/** Returns a job that owns a compiler. That process is stopped, and is *@ret_java. */
static struct jsl_runner_job *stall_compilation(pid_t *ret_java)
{
	struct jsl_runner__profile p;
	struct jsl_runner__pooled *e;
	struct jsl_runner_job *job;
	pid_t pids[PIDS_MAX] = {0};

	jsl_runner_warm(f.runner, true);
	f.runner->host.limits.compile_wall_ms = 300000;
	jsl_runner__profile_make(JSL_VM_COMPILER, NULL, &f.runner->host.limits, &p);
	while ((e = jsl_runner__pool_find(&f.runner->pool, &p)) == NULL ||
	       e->vm->box_pid == 0)
		turn(&f);
	ck_assert_int_gt(descendants(e->vm->box_pid, pids, 0), 0);
	ck_assert_int_eq(kill(pids[0], SIGSTOP), 0);
	job = submit(&f, program, strlen(program));
	while (job->state != JSL_JOB_COMPILING)
		turn(&f);
	*ret_java = pids[0];
	return job;
}

START_TEST(a_cancelled_compilation_keeps_the_rest_of_its_time)
{
	struct jsl_runner__profile p;
	struct jsl_runner_job *job;
	pid_t java;

	if (!fixture_init(&f))
		return;
	job = stall_compilation(&java);
	p = job->attempt.vm->profile;
	pass(100);
	jsl_runner_cancel(f.runner, job);
	pass(150);
	ck_assert_uint_eq(jsl_runner__pool_count(&f.runner->pool, &p, JSL_POOL_BUSY), 1);
	pass(51);
	ck_assert_uint_eq(jsl_runner__pool_count(&f.runner->pool, &p, JSL_POOL_BUSY), 0);
	end();
}
END_TEST

START_TEST(a_late_response_does_not_revive_a_stopped_compiler)
{
	struct pollfd response = {.events = POLLIN};
	struct jsl_runner_stats stats;
	struct jsl_runner_job *job;
	pid_t java;

	if (!fixture_init(&f))
		return;
	job = stall_compilation(&java);
	response.fd = job->attempt.vm->frames.fd;
	ck_assert_int_eq(kill(java, SIGCONT), 0);
	ck_assert_int_eq(poll(&response, 1, -1), 1);
	jsl_runner__vm_stop(job->attempt.vm, JSL_STOP_WALL);
	jsl_runner__vm_catch_up(job->attempt.vm);
	ck_assert(job->compiled);
	jsl_runner_stats(f.runner, &stats);
	ck_assert_uint_eq(stats.compilers_ready, 0);
	end();
}
END_TEST

/* Without its descriptors, jsl-box cannot carry out JSL_BOX_SERVE. */
START_TEST(a_sandbox_failure_is_reported_while_a_job_owns_the_jvm)
{
	static const char sleeper[] = MAIN("Thread.sleep(600000);");
	struct jsl_runner_stats stats;
	struct jsl_runner_job *job;

	if (!fixture_init(&f))
		return;
	job = submit(&f, sleeper, strlen(sleeper));
	while (job->state != JSL_JOB_RUNNING)
		turn(&f);
	jsl_runner__vm_tell(job->attempt.vm, JSL_BOX_SERVE, 0);
	while (f.n_done == 0 && job->tries == 0)
		turn(&f);
	jsl_runner_stats(f.runner, &stats);
	ck_assert_uint_eq(stats.starts_failed, 1);
	ck_assert_ptr_nonnull(strstr(f.runner->pool.fitness.failure, "gauges"));
	end();
}
END_TEST

SUITE_MAIN("runner_owner", a_sandbox_failure_is_reported_while_a_job_owns_the_jvm,
	   a_new_owner_inherits_no_deadline_and_no_held_output,
	   freeing_the_runner_releases_the_owner,
	   a_cancelled_compilation_keeps_the_rest_of_its_time,
	   a_late_response_does_not_revive_a_stopped_compiler)

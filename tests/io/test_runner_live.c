/* SPDX-License-Identifier: BSD-2-Clause */
/* test-tags: ci */
/* The output of a program while it runs. Its result begins with all that was seen. */

#include "config.h"

#include <event2/buffer.h>
#include <poll.h>
#include <signal.h>

#include "processes.h"
#include "runner/runner_int.h"

/* It prints without a newline, and again at SIGTERM. With input, each run differs. */
static const char program[] =
	MAIN("Runtime.getRuntime().addShutdownHook(new Thread() { public void run() {"
	     " System.out.print(\" end\"); Runtime.getRuntime().halt(0); } });"
	     "System.out.print(System.in.read() < 0 ? \"out\" : System.nanoTime());"
	     "System.err.print('e'); Thread.sleep(600000);");

static int n_changes;

static void count_change(void *arg)
{
	(void)arg;
	n_changes++;
}

static void turn(struct fixture *f)
{
	int n_done = f->n_done;

	ck_assert_int_eq(event_base_loop(f->base, EVLOOP_ONCE), 0);
	ck_assert_msg(f->n_done == n_done, "ended early: %s %s", f->message, f->detail);
}

/** Start the program, and follow it by callbacks until both streams have output. */
static struct jsl_runner_job *watch(struct fixture *f)
{
	struct jsl_runner_job *job = submit(f, program, strlen(program));
	const struct jsl_runner_output *now =
		jsl_runner_output(f->runner, job, count_change);

	ck_assert(!now->compiled);
	while (now->output.len == 0 || now->error_output.len == 0) {
		for (n_changes = 0; n_changes == 0;)
			turn(f);
		ck_assert_int_eq(n_changes, 1);
		now = jsl_runner_output(f->runner, job, count_change);
		ck_assert(now->compiled);
	}
	return job;
}

/** Kill the box of the job, and wait until the second run has printed. */
static void lose_box(struct fixture *f, struct jsl_runner_job *job)
{
	n_changes = 0;
	ck_assert_int_gt(job->attempt.vm->box_pid, 0);
	ck_assert_int_eq(kill(job->attempt.vm->box_pid, SIGKILL), 0);
	while (job->tries == 0 || job->attempt.vm == NULL ||
	       evbuffer_get_length(job->attempt.printed[JSL_STDERR]) == 0)
		turn(f);
}

static void let_end(struct fixture *f, const struct jsl_runner_job *job)
{
	pid_t java[PIDS_MAX];

	ck_assert_int_eq(descendants(job->attempt.vm->box_pid, java, 0), 1);
	ck_assert_int_eq(kill(java[0], SIGTERM), 0);
	wait_done(f, f->n_done + 1);
}

static void second_run_repeats_the_output(struct fixture *f)
{
	struct jsl_runner_job *job = watch(f);

	lose_box(f, job);
	let_end(f, job);
	ck_assert_int_eq(n_changes, 1); /* one request, three prints */
	ck_assert_int_eq(f->status, JSL_STATUS_OK);
	ck_assert_str_eq(f->output, "out end");
	ck_assert_str_eq(f->error_output, "e");
}

static void second_run_differs(struct fixture *f)
{
	struct jsl_runner_job *job = watch(f);
	struct jsl_bytes out = jsl_runner_output(f->runner, job, NULL)->output;
	char seen[32];

	snprintf(seen, sizeof(seen), "%.*s", (int)out.len, (const char *)out.data);
	lose_box(f, job);
	out = jsl_runner_output(f->runner, job, NULL)->output;
	ck_assert_mem_eq(out.data, seen, strlen(seen));
	let_end(f, job);
	ck_assert_int_eq(n_changes, 0);
	ck_assert_int_eq(f->status, JSL_STATUS_INTERNAL);
	ck_assert_str_eq(f->output, seen);
}

/** The loop stands still until both pipes have bytes; those of stderr are the older ones.
 */
static void stdout_comes_first_if_both_are_ready(struct fixture *f)
{
	static const char both[] =
		MAIN("System.err.print('e'); System.out.print(\"out\");"
		     "Thread.sleep(600000);");
	struct jsl_runner_job *job = submit(f, both, strlen(both));
	struct pollfd out = {.events = POLLIN};

	while (job->state != JSL_JOB_RUNNING || job->attempt.vm->stdin_fd >= 0)
		turn(f);
	out.fd = job->attempt.vm->out.fd;
	ck_assert_int_eq(poll(&out, 1, -1), 1);
	while (job->output.kept[JSL_STDERR] == 0)
		turn(f);
	ck_assert_uint_eq(job->output.n_turns, 1);
	ck_assert_uint_eq(job->output.turns[0], 3);
	jsl_runner_cancel(f->runner, job);
}

static void free_runner(void *arg)
{
	struct fixture *f = arg;

	jsl_runner_free(f->runner);
	f->runner = NULL;
}

START_TEST(output_arrives_as_it_is_printed_and_is_never_taken_back)
{
	struct jsl_runner_opts opts = JSL_RUNNER_OPTS_INIT;
	struct fixture f;

	if (!fixture_init_opts(&f, &opts))
		return;
	stdout_comes_first_if_both_are_ready(&f);
	second_run_repeats_the_output(&f);
	f.input = "x";
	second_run_differs(&f);
	jsl_runner_output(f.runner, submit(&f, program, strlen(program)), free_runner);
	while (f.runner != NULL)
		event_base_loop(f.base, EVLOOP_ONCE);
	fixture_deinit(&f);
}
END_TEST

SUITE_MAIN("live output", output_arrives_as_it_is_printed_and_is_never_taken_back)

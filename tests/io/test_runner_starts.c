/* SPDX-License-Identifier: BSD-2-Clause */
/* test-tags: long-runner */
/* Starts that compute, wait, lack a processor, or are suspended (W6). */

#include "config.h"

#include <sched.h>
#include <signal.h>

#include "instance_fixture.h"
#include "processes.h"
#include "runner/instance/instance_int.h"

#define STARTS(code) \
	HANDLER_WITH("public H() throws Exception {" code "}", "Thread.sleep(0);")
#define BEGUN "System.out.println(\"begun\");"

enum { START_MS = 2000, START_US = START_MS * 1000 };

static const char sleeper[] = STARTS(BEGUN "Thread.sleep(1000000);");
static const char spinner[] = STARTS(BEGUN "for (;;);");
static const char crowd[] = STARTS(
	"for (int i = 0; i < 100; i++)"
	"  new Thread(java.util.concurrent.locks.LockSupport::park).start();"
	"Thread t = new Thread(() -> {" BEGUN "for (;;); }); t.start(); t.join();");

static struct fixture f;
static struct instance t;

static void pass_ms(uint32_t ms)
{
	struct timeval tv = jsl_runner__timeval(ms);

	ck_assert_int_eq(event_base_loopexit(f.base, &tv), 0);
	ck_assert_int_eq(event_base_dispatch(f.base), 0);
}

static void begin(const char *source)
{
	instance_begin(&t, &f, source);
	wait_log(&t, "begun");
}

static uint64_t runnable_percent(void)
{
	uint64_t before_us = jsl_instance_runnable_us(t.i), since_us = jsl_now_us();

	pass_ms(500);
	ck_assert_msg(!t.ended, "%s", t.message);
	return 100 * (jsl_instance_runnable_us(t.i) - before_us) /
	       (jsl_now_us() - since_us);
}

START_TEST(w6_a_start_is_runnable_only_while_it_computes)
{
	uint64_t runnable_us;

	if (!instance_init(&t, &f))
		return;
	begin(sleeper);
	ck_assert_uint_gt(jsl_instance_runnable_us(t.i), 0);
	while (runnable_percent() > 10)
		;
	f.application = true;
	begin(crowd);
	while (runnable_percent() < 90)
		;
	ck_assert(jsl_instance_memory(t.i) > 0 && jsl_instance_cpu_us(t.i) > 0);
	runnable_us = jsl_instance_runnable_us(t.i);
	jsl_instance_kill(t.i);
	wait_end(&t);
	ck_assert_uint_ge(jsl_instance_runnable_us(t.i), runnable_us);
	instance_deinit(&t);
}
END_TEST

START_TEST(w6_a_suspended_start_does_not_time_out)
{
	if (!instance_init(&t, &f))
		return;
	t.opts.start_ms = START_MS;
	instance_begin(&t, &f, spinner);
	jsl_instance_suspend_start(t.i);
	wait_until_running(&f, 1);
	pass_ms(JSL_INSTANCE_START_FACTOR * START_MS);
	ck_assert_uint_eq(runnable_percent(), 0);
	ck_assert_int_eq(jsl_instance_threads(t.i, NULL, NULL), -EAGAIN);
	jsl_instance_resume_start(t.i);
	wait_log(&t, "begun");
	wait_end(&t);
	expect_part(t.message, "Start time limit exceeded: 2000 ms. It was mostly ");
	ck_assert_ptr_null(strstr(t.message, "not computing"));
	instance_deinit(&t);
}
END_TEST

START_TEST(w6_a_suspension_ends_with_the_start)
{
	if (!instance_init(&t, &f))
		return;
	begin(spinner);
	jsl_instance_suspend_start(t.i);
	jsl_instance_stop(t.i);
	expect_end(&t, JSL_STATUS_OK, "");
	jsl_instance_resume_start(t.i);
	begin(STARTS(BEGUN "Thread.sleep(500);"));
	while (!t.ready &&
	       !t.ended) { /* a suspension crosses each frame, and so STARTED */
		jsl_instance_resume_start(t.i);
		poll(&(struct pollfd){t.i->vm->frames.fd, POLLIN, 0}, 1, -1);
		jsl_instance_suspend_start(t.i);
		turn(&f);
	}
	ck_assert_int_eq(t.i->cpu.activity, JSL_CPU_ACTIVE);
	jsl_instance_suspend_start(t.i);
	expect_body(&t, "/", "fine");
	instance_deinit(&t);
}
END_TEST

START_TEST(w6_a_start_that_computes_while_suspended_is_terminated)
{
	pid_t pids[PIDS_MAX] = {0};
	int java;

	if (!instance_init(&t, &f))
		return;
	begin(spinner);
	ck_assert_int_eq(descendants(t.i->vm->box_pid, pids, 0), 1);
	java = (int)syscall(SYS_pidfd_open, pids[0], 0);
	jsl_instance_suspend_start(t.i);
	while (!t.ended) {
		(void)syscall(SYS_pidfd_send_signal, java, SIGCONT, NULL, 0);
		pass_ms(10);
	}
	ck_assert_str_eq(t.message, "The instance used CPU time while it was frozen");
	close(java);
	instance_deinit(&t);
}
END_TEST

/** Compete for the only processor until @is_over. Returns the time that has passed. */
static uint64_t compete(bool (*is_over)(void))
{
	uint64_t since_us = jsl_now_us();

	while (!is_over())
		(void)event_base_loop(f.base, EVLOOP_NONBLOCK | EVLOOP_ONCE);
	return jsl_now_us() - since_us;
}

static bool has_instance_ended(void)
{
	return t.ended;
}

static bool has_job_ended(void)
{
	return f.n_done > 0;
}

START_TEST(w6_waiting_for_a_processor_extends_a_start_and_a_startup_check)
{
	cpu_set_t one;

	CPU_ZERO(&one);
	CPU_SET(sched_getcpu(), &one);
	ck_assert_int_eq(sched_setaffinity(0, sizeof(one), &one), 0);
	if (!instance_init(&t, &f))
		return;
	t.opts.start_ms = START_MS;
	instance_begin(&t, &f, spinner);
	wait_until_running(&f, 1);
	ck_assert_uint_gt(compete(has_instance_ended), START_US * 5 / 4);
	f.handler = "H";
	f.try_start = 1;
	f.limits.wall_ms = START_MS;
	submit(&f, spinner, strlen(spinner));
	wait_until_running(&f, 2);
	ck_assert_uint_gt(compete(has_job_ended), START_US * 5 / 4);
	expect_part(f.message, "raise --start-ms");
	instance_deinit(&t);
}
END_TEST

SUITE_MAIN("runner starts", w6_a_start_is_runnable_only_while_it_computes,
	   w6_a_suspended_start_does_not_time_out, w6_a_suspension_ends_with_the_start,
	   w6_a_start_that_computes_while_suspended_is_terminated,
	   w6_waiting_for_a_processor_extends_a_start_and_a_startup_check)

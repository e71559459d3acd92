/* SPDX-License-Identifier: BSD-2-Clause */
/* test-tags: long-runner */
/*
 * What jsl-box checks during a hibernation (W24), with real JVMs. For a misuse, the JVM
 * loads bad_twin.c in place of jsl-twin.so. Images go into the working directory.
 */

#include "config.h"

#include <signal.h>

#include "base/clock.h"
#include "base/format.h"
#include "instance_fixture.h"
#include "processes.h"
#include "runner/instance/instance_int.h"
#include "runner/runner_int.h"

enum { MB = 1 << 20, IMAGE_MAX = 256 * MB };

#define CONTINUED    "A signal continued the instance during its hibernation"
#define NOT_RELEASED "did not release its memory"

/* clang-format off */
static const char handler[] = HANDLER_WITH(
	"int calls; List<byte[]> noise = new ArrayList<>();",
	AT("/select", "new File(x.getRequestURI().getQuery()).createNewFile();")
	AT("/count", "answer = \"\" + ++calls;")
	AT("/fill", "for (int i = 0; i < 600; i++) {"
		    "noise.add(new byte[100000]); new Random().nextBytes(noise.get(i)); }")
	AT("/hang", "Thread.sleep(1000000);")
	AT("/clear", "noise.clear();"));
/* clang-format on */

static struct fixture f;
static struct instance t;

/** Returns false after a skip. */
static bool begin(void)
{
	struct jsl_runner_opts opts = JSL_RUNNER_OPTS_INIT;

	opts.hibernation_dir = ".";
	opts.applications = 1;
	t.opts.hibernate = 1;
	return can_store_images() && fixture_init_opts(&f, &opts);
}

static void start(void)
{
	instance_start(&t, &f, handler);
	expect_body(&t, "/count", "1");
}

static void start_with_misuse(const char *name)
{
	char target[32];

	free(f.runner->host.twin);
	f.runner->host.twin = jsl_format("%s/tests/io/bad_twin.so", getenv("JSL_BUILD"));
	start();
	snprintf(target, sizeof(target), "/select?%s", name);
	expect_body(&t, target, "fine");
}

/** Assert the number of processes below jsl-box, and return java. */
static pid_t expect_processes(int n)
{
	pid_t pids[PIDS_MAX];

	ck_assert_int_eq(descendants(t.i->vm->box_pid, pids, 0), n);
	return pids[0];
}

static void sleep_with_image(void)
{
	fall_asleep(&t, IMAGE_MAX);
	ck_assert_msg(t.image_bytes > 0, "%s", t.why);
	expect_processes(1);
}

static void wake_with_state(void)
{
	wake(&t);
	expect_body(&t, "/count", "2");
}

/** The instance ends instead of sleeping. Returns the time until then, in ms. */
static uint64_t expect_no_sleep(const char *misuse, const char *message)
{
	uint64_t began_us;

	start_with_misuse(misuse);
	began_us = jsl_now_us();
	begin_sleep(&t, IMAGE_MAX);
	while (t.sleep == SLEEP_DUE && !t.ended)
		turn(&f);
	ck_assert_msg(t.sleep == SLEEP_DUE, "it sleeps with a twin that %s", misuse);
	expect_part(t.status == JSL_STATUS_OK ? t.log : t.message, message);
	return (jsl_now_us() - began_us) / 1000;
}

static void expect_failed_wake(void)
{
	ck_assert_int_eq(jsl_instance_wake(t.i), 0);
	wait_end(&t); /* the fixture does not accept on_awake */
	ck_assert_int_eq(t.status, JSL_STATUS_INTERNAL);
}

START_TEST(w24_a_waiting_twin_costs_no_memory_and_is_reused)
{
	if (!begin())
		return;
	start();
	expect_body(&t, "/fill", "fine");
	fall_asleep(&t, 0);
	expect_processes(2);
	ck_assert_uint_lt(jsl_instance_memory(t.i), 120 * MB);
	wake(&t);
	sleep_with_image();
	ck_assert_uint_lt(jsl_instance_memory(t.i), 4 * MB);
	wake_with_state();
	ck_assert_str_eq(t.log, "");
	instance_deinit(&t);
}
END_TEST

static void expect_no_garbage(uint32_t memory_mb, const char *collector)
{
	const struct jsl_spec spec = {
		.sources = &(struct jsl_bytes){handler, strlen(handler)},
		.n_sources = 1,
		.handler = "H",
		.limits.memory_mb = memory_mb,
		.application = collector != NULL,
		.jvm_options = &collector,
		.n_jvm_options = collector != NULL};

	instance_begin_spec(&t, &f, &spec);
	wait_ready(&t);
	expect_body(&t, "/fill", "fine");
	expect_body(&t, "/clear", "fine");
	sleep_with_image();
	ck_assert_msg(t.image_bytes < 40 * MB, "an image of %d MB for a heap of %u MB",
		      (int)(t.image_bytes / MB), memory_mb);
}

START_TEST(w24_garbage_stays_out_of_the_image)
{
	if (!begin())
		return;
	expect_no_garbage(256, NULL);
	expect_no_garbage(96, NULL);
	expect_no_garbage(200, "-XX:+UseSerialGC");
	instance_deinit(&t);
}
END_TEST

START_TEST(w24_unusual_mappings_do_not_prevent_a_sleep)
{
	if (!begin())
		return;
	start_with_misuse("splits");
	sleep_with_image();
	wake_with_state();
	start_with_misuse("protects");
	sleep_with_image();
	wake_with_state();
	instance_deinit(&t);
}
END_TEST

START_TEST(w24_without_a_twin_an_instance_is_frozen)
{
	if (!begin())
		return;
	start_with_misuse("none");
	fall_asleep(&t, IMAGE_MAX);
	expect_part(t.why, "cannot release its memory");
	wake_with_state();
	instance_deinit(&t);
}
END_TEST

START_TEST(w24_no_other_process_passes_as_the_twin)
{
	if (!begin())
		return;
	expect_no_sleep("copies", "child process");
	expect_no_sleep("doubles", "child process");
	instance_deinit(&t);
}
END_TEST

START_TEST(w24_a_drop_leaves_no_memory)
{
	if (!begin())
		return;
	expect_no_sleep("quits", NOT_RELEASED);
	expect_no_sleep("hides", NOT_RELEASED);
	instance_deinit(&t);
}
END_TEST

START_TEST(w24_a_drop_leaves_no_process)
{
	if (!begin())
		return;
	expect_no_sleep("forks", NOT_RELEASED);
	instance_deinit(&t);
}
END_TEST

START_TEST(w24_a_drop_has_limits_of_cpu_and_wall_time)
{
	if (!begin())
		return;
	expect_no_sleep("spins", NOT_RELEASED);
	ck_assert_uint_lt(jsl_instance_cpu_us(t.i), 3000000);
	ck_assert_uint_ge(expect_no_sleep("hangs", NOT_RELEASED), JSL_BOX_DROP_MS);
	instance_deinit(&t);
}
END_TEST

START_TEST(w24_a_jvm_that_has_lost_a_mapping_never_runs)
{
	if (!begin())
		return;
	start_with_misuse("unmaps");
	sleep_with_image();
	expect_failed_wake();
	instance_deinit(&t);
}
END_TEST

START_TEST(w24_a_second_stop_does_not_hide_a_continuation)
{
	if (!begin())
		return;
	expect_no_sleep("continues", CONTINUED);
	instance_deinit(&t);
}
END_TEST

START_TEST(w24_a_stray_sigcont_kills_the_jvm)
{
	if (!begin())
		return;
	start();
	fall_asleep(&t, 0);
	ck_assert_int_eq(kill(expect_processes(2), SIGCONT), 0);
	expect_failed_wake();
	expect_part(t.message, CONTINUED);
	start();
	sleep_with_image();
	ck_assert_int_eq(kill(expect_processes(1), SIGCONT), 0);
	expect_end(&t, JSL_STATUS_INTERNAL, CONTINUED);
	instance_deinit(&t);
}
END_TEST

START_TEST(w24_a_crash_does_not_hide_a_continuation)
{
	pid_t java;

	if (!begin())
		return;
	start();
	sleep_with_image();
	java = expect_processes(1);
	ck_assert_int_eq(kill(t.i->vm->box_pid, SIGSTOP), 0);
	ck_assert_int_eq(kill(java, SIGTERM),
			 0); /* its handler needs the missing pages */
	ck_assert_int_eq(kill(java, SIGCONT), 0);
	expect_gone(&java, 1);
	ck_assert_int_eq(kill(t.i->vm->box_pid, SIGCONT), 0);
	expect_end(&t, JSL_STATUS_INTERNAL, CONTINUED);
	instance_deinit(&t);
}
END_TEST

SUITE_MAIN("runner twin", w24_a_waiting_twin_costs_no_memory_and_is_reused,
	   w24_garbage_stays_out_of_the_image,
	   w24_unusual_mappings_do_not_prevent_a_sleep,
	   w24_without_a_twin_an_instance_is_frozen,
	   w24_no_other_process_passes_as_the_twin, w24_a_drop_leaves_no_memory,
	   w24_a_drop_leaves_no_process, w24_a_drop_has_limits_of_cpu_and_wall_time,
	   w24_a_jvm_that_has_lost_a_mapping_never_runs,
	   w24_a_second_stop_does_not_hide_a_continuation,
	   w24_a_stray_sigcont_kills_the_jvm, w24_a_crash_does_not_hide_a_continuation)

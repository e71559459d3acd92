/* SPDX-License-Identifier: BSD-2-Clause */
/* test-tags: long-runner */
/* Pauses of an instance in each of its states. */

#include "config.h"

#include "volume_fixture.h"

enum { WALL_MS = 2000, LONG_MS = 3500, IMAGE_BYTES = 1 << 30 };

static void wait_growth(const char *name)
{
	for (off_t before = size_of(name); size_of(name) == before && !t.ended;)
		idle(5);
	ck_assert_msg(!t.ended, "%s\n%s", t.message, t.log);
}

static void expect_stillness(long ms)
{
	off_t own = size_of("own"), child = size_of("child");

	idle(ms);
	ck_assert_int_eq(size_of("own"), own);
	ck_assert_int_eq(size_of("child"), child);
}

static void stop_all_writers(void)
{
	START("data", .server = 1, .application = 1);
	expect_body(&t, "/scribble?data/own", "fine");
	expect_body(&t, "/spawn?data/child", "fine");
	for (int n = 0; n < 10; n++) {
		pause_instance();
		ck_assert_int_eq(jsl_instance_pause(t.i, set_flag, NULL), -EALREADY);
		expect_stillness(30);
		jsl_instance_unpause(t.i);
		wait_growth("own");
		wait_growth("child");
	}
	ck_assert_int_eq(jsl_instance_pause(t.i, set_flag, NULL), 0);
	jsl_instance_unpause(t.i); /* so its callback must not come */
	pause_instance();
	expect_stillness(30);
	jsl_instance_kill(t.i);
	expect_end(&t, JSL_STATUS_OK, "");
	ck_assert_int_eq(jsl_instance_pause(t.i, set_flag, NULL), -ESHUTDOWN);
	jsl_instance_unpause(t.i);
	finish();
}

START_TEST(stops_all_processes)
{
	if (begin())
		stop_all_writers();
}
END_TEST

START_TEST(stops_all_processes_without_a_sandbox)
{
	struct jsl_runner_opts opts = JSL_RUNNER_OPTS_INIT;

	opts.isolation = JSL_ISOLATION_NONE;
	if (begin_with(opts))
		stop_all_writers();
}
END_TEST

/* A thread that starts a process waits in vfork, where it cannot stop. */
START_TEST(ends_while_processes_are_being_started)
{
	if (!begin())
		return;
	START("data", .application = 1);
	expect_body(&t, "/storm", "fine");
	for (int n = 0; n < 300; n++) {
		pause_instance();
		jsl_instance_unpause(t.i);
		idle(2);
	}
	finish();
}
END_TEST

START_TEST(counts_against_no_timeout_of_a_call)
{
	if (!begin())
		return;
	t.opts.concurrency = 2;
	for (uint64_t server = 0; server <= 1; server++) {
		struct answer running, held;

		START("data", .server = server, .limits.wall_ms = WALL_MS);
		send_get(&t, "/slow", &running);
		wait_log(&t, "began");
		pause_instance();
		send_get(&t, "/put?data/held", &held);
		idle(LONG_MS);
		ck_assert_int_eq(held.n, 0);
		jsl_instance_unpause(t.i);
		wait_answer(&t, &running);
		wait_answer(&t, &held);
		ck_assert_str_eq(running.body, "fine");
		ck_assert_str_eq(held.body, "fine");
		/* The timeouts work afterwards. */
		ck_assert_int_eq(get(&t, "/hang").result.status, JSL_STATUS_TIME_LIMIT);
	}
	finish();
}
END_TEST

START_TEST(holds_a_start)
{
	struct jsl_runner_stats stats;

	if (!begin())
		return;
	t.opts.start_ms = WALL_MS;
	launch("data", (struct jsl_spec){0});
	pause_instance(); /* while it is compiled */
	wait_for_need();
	give_volume(0);
	idle(100);
	jsl_runner_stats(f.runner, &stats);
	ck_assert_uint_eq(stats.pool_starts, 0);
	jsl_instance_unpause(t.i);
	while (stats.pool_starts == 0) {
		turn(&f);
		jsl_runner_stats(f.runner, &stats);
	}
	pause_instance(); /* while java starts */
	jsl_instance_suspend_start(t.i);
	jsl_instance_resume_start(t.i);
	idle(JSL_INSTANCE_START_FACTOR * WALL_MS + 500);
	ck_assert(!t.ready && !t.ended);
	jsl_instance_suspend_start(t.i);
	jsl_instance_unpause(t.i);
	idle(500);
	ck_assert(!t.ready && !t.ended);
	jsl_instance_resume_start(t.i);
	wait_ready(&t);
	finish();
}
END_TEST

START_TEST(leaves_a_frozen_instance_frozen_and_holds_its_hooks)
{
	if (!begin())
		return;
	START("data", .shutdown_ms = WALL_MS);
	expect_body(&t, "/hook?data/hook", "fine");
	expect_body(&t, "/scribble?data/own", "fine");
	idle(2000);
	pause_instance();
	jsl_instance_unpause(t.i);
	expect_stillness(200);
	pause_instance();
	jsl_instance_stop(t.i);
	expect_stillness(LONG_MS);
	ck_assert(!t.ended && size_of("hook") < 0);
	jsl_instance_unpause(t.i);
	expect_end(&t, JSL_STATUS_OK, "");
	ck_assert_int_ge(size_of("hook"), 0);
	finish();
}
END_TEST

static bool begin_sleeper(void)
{
	struct jsl_runner_opts opts = JSL_RUNNER_OPTS_INIT;

	opts.hibernation_dir = ".";
	if (!can_store_images() || !begin_with(opts))
		return false;
	t.opts.hibernate = 1;
	START("/data", 0);
	expect_body(&t, "/lock?/data/l", "fine");
	expect_body(&t, "/scribble?/data/own", "fine");
	return true;
}

START_TEST(keeps_locks_and_mappings_across_a_sleep)
{
	if (!begin_sleeper())
		return;
	expect_body(&t, "/count", "1");
	fall_asleep(&t, IMAGE_BYTES);
	ck_assert_msg(t.image_bytes > 0, "%s", t.why);
	pause_instance();
	jsl_instance_unpause(t.i);
	expect_stillness(200);
	pause_instance();
	wake(&t);
	expect_stillness(200);
	jsl_instance_unpause(t.i);
	expect_body(&t, "/count", "2");
	expect_body(&t, "/contend?/data/l", "locked");
	finish();
}
END_TEST

START_TEST(works_in_each_step_of_a_hibernation)
{
	if (!begin_sleeper())
		return;
	for (int round = 0; round < 5; round++) {
		begin_sleep(&t, IMAGE_BYTES);
		while (t.sleep != AWAKE && !t.ended) {
			pause_instance();
			expect_stillness(round);
			jsl_instance_unpause(t.i);
			idle(round + 1);
			if (t.sleep != ASLEEP)
				continue;
			ck_assert_msg(t.image_bytes > 0, "%s", t.why);
			ck_assert_int_eq(jsl_instance_wake(t.i), 0);
			t.sleep = WAKE_DUE;
		}
		expect_body(&t, "/nap", "fine");
	}
	finish();
}
END_TEST

SUITE_MAIN("runner_pause", stops_all_processes, stops_all_processes_without_a_sandbox,
	   ends_while_processes_are_being_started, counts_against_no_timeout_of_a_call,
	   holds_a_start, leaves_a_frozen_instance_frozen_and_holds_its_hooks,
	   keeps_locks_and_mappings_across_a_sleep, works_in_each_step_of_a_hibernation)

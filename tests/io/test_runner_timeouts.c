/* SPDX-License-Identifier: BSD-2-Clause */
/* test-tags: ci */
/*
 * The runner's timeouts of a minute or longer. Each test advances the clock to a time
 * before the timeout, where nothing may happen, and then past it. Real time passes too,
 * so the first step leaves a wide margin.
 */

#include "config.h"

#include <signal.h>
#include <sys/wait.h>

#include "../lib/fake_clock.h"
#include "archive_place.h"
#include "fake_bwrap.h"
#include "instance_fixture.h"
#include "processes.h"
#include "remove_dir.h"
#include "runner/files/spool.h"
#include "runner/runner_int.h"

static struct place place;
static struct fixture f;

static const char sleeper[] = MAIN("Thread.sleep(1000000);");
static const char empty_zip[22] = "PK\5\6";
static char megabyte[1 << 20];

/** @bwrap is a script that replaces bubblewrap, or NULL. */
static bool begin_with(const char *bwrap, bool with_archives)
{
	place_init(&place);
	place.opts.files_dir = place.copies.dir;
	place.opts.class_cache_bytes = 0;
	if (!with_archives)
		place.opts.cache_dir = NULL;
	if (bwrap != NULL)
		fake_bwrap_init(&place.copies, bwrap);
	if (fixture_init_opts(&f, &place.opts))
		return true;
	remove_dir(place.copies.dir);
	return false;
}

static bool begin(void)
{
	return begin_with(NULL, false);
}

static void end(void)
{
	fixture_deinit(&f);
	fake_clock_reset();
	remove_dir(place.copies.dir);
}

static void pass(int seconds)
{
	fake_clock_skip(seconds);
	event_base_loop(f.base, EVLOOP_NONBLOCK);
}

/** Returns the oldest JVM in @state that @matches, or NULL. */
static struct jsl_runner__pooled *find(bool (*matches)(const struct jsl_runner__vm *),
				       enum jsl_runner__pool_state state)
{
	jsl_list_foreach (it, &f.runner->pool.entries) {
		struct jsl_runner__pooled *e = jsl_runner__pooled_of(it);

		if (jsl_runner__pooled_state(e) == state && matches(e->vm))
			return e;
	}
	return NULL;
}

static bool is_any(const struct jsl_runner__vm *vm)
{
	(void)vm;
	return true;
}

static bool has_jars(const struct jsl_runner__vm *vm)
{
	return vm->profile.bundle != NULL;
}

static bool has_junit(const struct jsl_runner__vm *vm)
{
	return vm->profile.junit;
}

/** Returns a JVM that works for a job or builds a class archive, or NULL. */
static const struct jsl_runner__vm *busy_jvm(void)
{
	const struct jsl_runner__builder *b = &f.runner->archives.builder;
	const struct jsl_runner__pooled *e = find(is_any, JSL_POOL_BUSY);

	if (e != NULL)
		return e->vm;
	return b->ready && b->vm->state == JSL_VM_ALIVE ? b->vm : NULL;
}

/** Wait until the runner has all the JVMs that it wants. */
static void wait_warm(void)
{
	for (pass(0); find(is_any, JSL_POOL_STARTING) != NULL; pass(0))
		turn(&f);
}

/** Wait for a JVM to become busy, and stop its process so that it never finishes. */
static void stall_busy_jvm(void)
{
	const struct jsl_runner__vm *vm;
	pid_t pids[PIDS_MAX] = {0};

	while ((vm = busy_jvm()) == NULL || vm->box_pid == 0)
		turn(&f);
	ck_assert_int_gt(descendants(vm->box_pid, pids, 0), 0);
	ck_assert_int_eq(kill(pids[0], SIGSTOP), 0);
}

/** Store @size bytes as the file whose hash is all zeros. Returns its path. */
static const char *store(const void *data, size_t size)
{
	static char path[128];
	int fd;

	snprintf(path, sizeof(path), "%s/%064d", place.copies.dir, 0);
	fd = open(path, O_WRONLY | O_CREAT | O_CLOEXEC, 0644);
	ck_assert_int_eq(write(fd, data, size), (ssize_t)size);
	ck_assert(fchmod(fd, 0644) == 0 && close(fd) == 0);
	return path;
}

static void begin_instance_with_jar(struct instance *t)
{
	static const char text[] = HANDLER("");
	const struct jsl_bytes source = {text, sizeof(text) - 1};
	const struct jsl_stored_file jar = {.size = sizeof(empty_zip)};
	const struct jsl_spec spec = {.sources = &source,
				      .n_sources = 1,
				      .jars = &jar,
				      .n_jars = 1,
				      .handler = "H"};

	(void)store(empty_zip, sizeof(empty_zip));
	instance_begin_spec(t, &f, &spec);
}

/* ---- JVMs ---- */

static void expect_start_limit(unsigned limit_s, uint32_t compile_wall_ms)
{
	if (!begin_with("exec /bin/sleep 300", false))
		return;
	f.runner->host.can_background = true;
	f.runner->host.limits.compile_wall_ms = compile_wall_ms;
	jsl_runner_warm(f.runner, true);
	pass(0);
	pass(limit_s - 30);
	ck_assert_ptr_null(find(is_any, JSL_POOL_ENDING));
	pass(31);
	ck_assert_ptr_nonnull(find(is_any, JSL_POOL_ENDING));
	while (stats(&f).starts_failed == 0)
		turn(&f);
	end();
}

START_TEST(a_background_start_may_take_five_minutes_or_as_long_as_a_compilation)
{
	expect_start_limit(300, 10000);
	expect_start_limit(400, 400000);
}
END_TEST

START_TEST(a_compiler_with_jars_stays_ten_minutes_after_each_use)
{
	struct instance t = {0};

	if (!begin())
		return;
	jsl_runner_warm(f.runner, true);
	for (uint32_t uses = 1; uses <= 2; uses++) {
		begin_instance_with_jar(&t);
		wait_ready(&t);
		wait_warm();
		pass(400);
		ck_assert_ptr_nonnull(find(has_jars, JSL_POOL_READY));
		ck_assert_uint_eq(find(has_jars, JSL_POOL_READY)->uses, uses);
	}
	pass(201);
	ck_assert_ptr_null(find(has_jars, JSL_POOL_READY));
	expect_body(&t, "/", "fine");
	jsl_instance_free(t.i);
	end();
}
END_TEST

START_TEST(only_jvms_with_junit_expire_after_ten_minutes)
{
	uint64_t starts;

	if (!begin())
		return;
	jsl_runner_warm(f.runner, true);
	f.junit = true;
	run(&f, "class T {}");
	wait_warm();
	starts = stats(&f).pool_starts + stats(&f).compiler_starts;
	pass(300);
	ck_assert_ptr_nonnull(find(has_junit, JSL_POOL_READY));
	pass(301);
	ck_assert_ptr_null(find(has_junit, JSL_POOL_READY));
	pass(100 * 86400);
	ck_assert_uint_eq(stats(&f).pool_starts + stats(&f).compiler_starts, starts);
	f.junit = false;
	expect_fine(&f);
	end();
}
END_TEST

START_TEST(unpacking_may_take_two_minutes)
{
	struct instance t = {0};

	if (!begin())
		return;
	begin_instance_with_jar(&t);
	stall_busy_jvm();
	pass(100);
	ck_assert_ptr_nonnull(busy_jvm());
	pass(21);
	ck_assert_ptr_null(busy_jvm());
	wait_end(&t);
	ck_assert_int_eq(t.status, JSL_STATUS_COMPILE_LIMIT);
	jsl_instance_free(t.i);
	end();
}
END_TEST

START_TEST(an_instance_may_take_a_minute_to_start)
{
	struct instance t = {0};

	if (!begin())
		return;
	instance_begin(
		&t, &f,
		HANDLER_WITH("public H() throws Exception { Thread.sleep(1000000); }",
			     "Thread.sleep(0);"));
	wait_until_running(&f, 1);
	pass(40);
	ck_assert_ptr_nonnull(busy_jvm());
	pass(21);
	ck_assert_ptr_null(busy_jvm());
	expect_end(&t, JSL_STATUS_TIME_LIMIT,
		   "Start time limit exceeded: 60000 ms. It was mostly waiting, not "
		   "computing; check its dependencies, or raise --start-ms");
	jsl_instance_free(t.i);
	end();
}
END_TEST

START_TEST(a_program_may_run_for_a_minute)
{
	if (!begin())
		return;
	submit(&f, sleeper, strlen(sleeper));
	wait_until_running(&f, 1);
	pass(40);
	ck_assert_ptr_nonnull(busy_jvm());
	pass(21);
	ck_assert_ptr_null(busy_jvm());
	wait_done(&f, 1);
	ck_assert_str_eq(f.message, "Wall time limit exceeded: 60000 ms");
	end();
}
END_TEST

/* ---- class archives ---- */

static void expect_build_to_time_out(void)
{
	ck_assert_ptr_nonnull(f.runner->archives.builder.vm);
	fake_clock_skip(100); /* the start counts for the limit */
	stall_busy_jvm();
	pass(50);
	ck_assert_ptr_nonnull(busy_jvm());
	pass(91);
	ck_assert_ptr_null(busy_jvm());
	while (f.runner->archives.builder.vm != NULL)
		turn(&f);
	ck_assert_msg(strstr(f.log, "not in time") != NULL, "%s", f.log);
}

/** A JVM that starts without an archive makes the runner check a minute later. */
static void run_and_rest(void)
{
	expect_fine(&f);
	wait_warm();
	pass(61);
}

START_TEST(a_stalled_archive_build_is_retried_after_an_hour)
{
	if (!begin_with(NULL, true))
		return;
	jsl_runner_warm(f.runner, true);
	run_and_rest();
	expect_build_to_time_out(); /* for run JVMs */
	pass(40);
	ck_assert_ptr_null(f.runner->archives.builder.vm);
	pass(21);
	expect_build_to_time_out(); /* for compilers */
	pass(2800);
	run_and_rest();
	ck_assert_ptr_null(f.runner->archives.builder.vm);
	pass(500);
	run_and_rest();
	ck_assert_ptr_nonnull(f.runner->archives.builder.vm);
	end();
}
END_TEST

START_TEST(a_busy_runner_builds_an_archive_after_ten_minutes)
{
	if (!begin_with(NULL, true))
		return;
	f.runner->host.limits.wall_ms = 3600000;
	jsl_runner_warm(f.runner, true);
	submit(&f, sleeper, strlen(sleeper));
	wait_until_running(&f, 1);
	wait_warm();
	pass(61);
	pass(400);
	ck_assert_ptr_null(f.runner->archives.builder.vm);
	pass(201);
	ck_assert_ptr_nonnull(f.runner->archives.builder.vm);
	ck_assert_int_eq(f.n_done, 0);
	end();
}
END_TEST

/* ---- a disk that hangs ---- */

static bool disk_failed;

/** Stop the only child, which is the process that uses the disk. */
static void stall_disk(void)
{
	pid_t pids[PIDS_MAX] = {0};
	siginfo_t info;

	ck_assert_int_eq(descendants(getpid(), pids, 0), 1);
	ck_assert_int_eq(kill(pids[0], SIGSTOP), 0);
	ck_assert_int_eq(waitid(P_PID, (id_t)pids[0], &info, WSTOPPED | __WALL), 0);
}

static void expect_disk_to_fail_after_a_minute(void)
{
	pass(0);
	pass(40);
	ck_assert(!disk_failed);
	pass(21);
	ck_assert(disk_failed);
}

static void on_piece(void *arg, const struct jsl_bytes *piece)
{
	struct jsl_runner__feed **feed = arg;

	disk_failed = piece == NULL;
	if (!disk_failed)
		jsl_runner__feed_next(*feed);
}

START_TEST(a_read_fails_after_a_silent_minute)
{
	struct jsl_runner__feed *feed;

	if (!begin())
		return;
	ck_assert_int_eq(jsl_runner__feed_new(&feed, &f.runner->feeds,
					      store(megabyte, sizeof(megabyte)),
					      sizeof(megabyte), on_piece, &feed),
			 0);
	stall_disk();
	pass(3600); /* a program that does not read is no fault of the disk */
	jsl_runner__feed_next(feed);
	expect_disk_to_fail_after_a_minute();
	jsl_runner__feed_end(&feed);
	end();
}
END_TEST

static void on_spool(void *arg, int state)
{
	(void)arg;
	disk_failed = state < 0;
}

START_TEST(a_write_fails_after_a_silent_minute)
{
	const struct jsl_bytes bytes = {megabyte, sizeof(megabyte)};
	struct jsl_runner__spool *spool;

	if (!begin())
		return;
	ck_assert_int_eq(jsl_runner__spool_new(&spool, &f.runner->dirs, &f.runner->feeds,
					       on_spool, NULL),
			 0);
	stall_disk();
	pass(3600); /* a program that does not print is no fault of the disk */
	while (jsl_runner__spool_add(spool, bytes) == JSL_SPOOL_OPEN)
		continue;
	expect_disk_to_fail_after_a_minute();
	jsl_runner__spool_free(&spool);
	end();
}
END_TEST

/* ---- the installation check ---- */

/** The minute passes between the first program of the check and the second. */
static void on_check(void *arg, const char *name, bool ok, bool required,
		     const char *text)
{
	bool *gave_up = arg;

	(void)required;
	if (ok && strcmp(name, "trial") == 0)
		fake_clock_skip(61);
	*gave_up |= strcmp(text, "no result within 60 s") == 0;
}

START_TEST(the_installation_check_gives_up_after_a_minute)
{
	bool gave_up = false;

	if (!begin())
		return;
	ck_assert_int_lt(jsl_runner_check(&place.opts, on_check, &gave_up), 0);
	ck_assert(gave_up);
	end();
}
END_TEST

SUITE_MAIN("runner_timeouts",
	   a_background_start_may_take_five_minutes_or_as_long_as_a_compilation,
	   a_compiler_with_jars_stays_ten_minutes_after_each_use,
	   only_jvms_with_junit_expire_after_ten_minutes, unpacking_may_take_two_minutes,
	   an_instance_may_take_a_minute_to_start, a_program_may_run_for_a_minute,
	   a_stalled_archive_build_is_retried_after_an_hour,
	   a_busy_runner_builds_an_archive_after_ten_minutes,
	   a_read_fails_after_a_silent_minute, a_write_fails_after_a_silent_minute,
	   the_installation_check_gives_up_after_a_minute)

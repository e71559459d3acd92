/* SPDX-License-Identifier: BSD-2-Clause */
/* test-tags: long-runner */
/*
 * Handlers that keep working after their response, run shutdown hooks, become degraded,
 * or are asked for a thread dump (W6, W7).
 */

#include "config.h"

#include "instance_fixture.h"
#include "processes.h"
#include "runner/instance/instance_int.h"

#define SECRET "the-secret-value"

/* clang-format off */
static const char handler[] = HANDLER_WITH(
	"static List<Object> kept = new ArrayList<>();"
	"static java.util.concurrent.Phaser both = new java.util.concurrent.Phaser(2);"
	"static void after(String ms, String text) {"
	"  try { Thread.sleep(Long.valueOf(ms)); } catch (InterruptedException e) {}"
	"  System.out.println(text); }"
	"static Thread lock(Object a, Object b) {"
	"  Thread t = new Thread(() -> { synchronized (a) {"
	"    both.arriveAndAwaitAdvance(); synchronized (b) { b.notify(); } } },"
	"    System.getenv(\"S\"));"
	"  t.start(); return t; }",
	"String query = x.getRequestURI().getQuery();"
	AT("/hang", "System.out.println(\"hangs\"); Thread.sleep(1000000);")
	AT("/linger", "x.sendResponseHeaders(202, -1); after(query, \"booked\"); return;")
	AT("/hook", "Runtime.getRuntime().addShutdownHook("
		    "  new Thread(() -> after(query, \"flushed\")));")
	AT("/deadlock", "for (Thread t : List.of(lock(\"a\", \"b\"), lock(\"b\", \"a\")))"
			"  while (t.getState() != Thread.State.BLOCKED) Thread.sleep(1);")
	"try {"
	AT("/fill", "Files.write(Files.createTempFile(\"f\", \"\"), new byte[9 << 20]);")
	AT("/hoard", "kept.add(new byte[15000000]);")
	AT("/oversized", "kept.add(new byte[1 << 30]);")
	AT("/classes",
	   "byte[] code = H.class.getResourceAsStream(\"H.class\").readAllBytes();"
	   "for (;;) kept.add(new ClassLoader() {"
	   "  { defineClass(null, code, 0, code.length); } });")
	"} catch (IOException | OutOfMemoryError e) { answer = \"caught\"; }");
/* clang-format on */

static void start(struct instance *t, struct jsl_spec spec)
{
	static const struct jsl_bytes source = {handler, sizeof(handler) - 1};

	spec.sources = &source;
	spec.n_sources = 1;
	spec.handler = "H";
	instance_begin_spec(t, t->f, &spec);
	wait_ready(t);
}

static void wait_frozen(struct instance *t)
{
	while (t->i->cpu.activity != JSL_CPU_FROZEN && !t->ended)
		turn(t->f);
	ck_assert_msg(!t->ended, "%s", t->message);
}

static void stop(struct instance *t)
{
	jsl_instance_stop(t->i);
	expect_end(t, JSL_STATUS_OK, "");
}

START_TEST(w7_a_handler_returns_before_it_is_frozen_or_stopped)
{
	struct instance t;
	struct fixture f;

	if (!instance_init(&t, &f))
		return;
	for (t.opts.concurrency = 1; t.opts.concurrency <= 2; t.opts.concurrency++) {
		start(&t, (struct jsl_spec){0});
		expect_body(&t, "/linger?1500", "");
		wait_frozen(&t);
		ck_assert_str_eq(t.log, "1 - booked\n");
		expect_body(&t, "/hook?0", "fine");
		expect_body(&t, "/linger?500", "");
		stop(&t);
		ck_assert_str_eq(t.log, "1 - booked\n1 - booked\n1 - flushed\n");
	}
	start(&t, (struct jsl_spec){.limits.wall_ms = 3000});
	expect_body(&t, "/linger?1000000", "");
	expect_end(&t, JSL_STATUS_TIME_LIMIT, "Wall time limit exceeded: 3000 ms");
	expect_part(t.log, "3 - the handler was cut off");
	instance_deinit(&t);
}
END_TEST

START_TEST(w6_shutdown_hooks_have_shutdown_ms)
{
	struct instance t;
	struct fixture f;

	if (!instance_init(&t, &f))
		return;
	start(&t, (struct jsl_spec){0});
	expect_body(&t, "/hook?2500", "fine");
	wait_frozen(&t);
	stop(&t);
	ck_assert_str_eq(t.log, "1 - flushed\n");
	ck_assert_uint_gt(jsl_instance_cpu_us(t.i), 0);
	start(&t, (struct jsl_spec){.shutdown_ms = 100});
	expect_body(&t, "/hook?1000000", "fine");
	stop(&t);
	expect_part(t.log, "3 - the shutdown hooks were cut off after 100 ms");
	/* Waiting for this long would exceed the time limit of the test. */
	start(&t, (struct jsl_spec){.shutdown_ms = JSL_SPEC_SHUTDOWN_MS_MAX});
	stop(&t);
	ck_assert_str_eq(t.log, "");
	instance_deinit(&t);
}
END_TEST

START_TEST(w6_a_handler_with_a_stuck_thread_serves_while_it_can)
{
	struct instance t;
	struct fixture f;

	if (!instance_init(&t, &f))
		return;
	t.opts.concurrency = 2;
	start(&t, (struct jsl_spec){.limits.wall_ms = 3000});
	ck_assert_int_eq(get(&t, "/hang").result.status, JSL_STATUS_TIME_LIMIT);
	expect_degraded(&t, JSL_RUNNER__STUCK);
	expect_body(&t, "/hook?0", "fine");
	stop(&t);
	expect_part(t.log, "flushed");
	start(&t, (struct jsl_spec){.limits.wall_ms = 100});
	ck_assert(!get(&t, "/hang").after_draining);
	ck_assert(get(&t, "/hang").after_draining);
	expect_end(&t, JSL_STATUS_TIME_LIMIT, "Wall time limit exceeded: 100 ms");
	instance_deinit(&t);
}
END_TEST

static void call_until_degraded(struct instance *t, const char *target, const char *why)
{
	while (t->degraded[0] == '\0') {
		struct answer a = get(t, target);

		ck_assert_msg(a.result.status == JSL_STATUS_OK, "%s: %s\n%s", target,
			      a.message, a.detail);
	}
	ck_assert_str_eq(t->degraded, why);
	expect_body(t, "/", "fine");
}

START_TEST(w6_a_full_disk_or_memory_degrades_it_although_the_error_is_caught)
{
	struct instance t;
	struct fixture f;

	if (!instance_init(&t, &f))
		return;
	start(&t, (struct jsl_spec){0});
	call_until_degraded(&t, "/fill", JSL_RUNNER__DISK_FULL);
	/* These two sizes have different garbage collectors. */
	for (uint32_t mb = 64; mb <= 128; mb *= 2) {
		start(&t, (struct jsl_spec){.limits.memory_mb = mb});
		for (int i = 0; i < 3; i++) {
			expect_body(&t, "/oversized", "caught");
			wait_frozen(&t);
		}
		ck_assert_str_eq(t.degraded, "");
		call_until_degraded(&t, "/hoard", JSL_RUNNER__EXHAUSTED);
	}
	/* Here the first collection is already the one that fails. */
	start(&t, (struct jsl_spec){.limits.memory_mb = 64});
	while (strcmp(get(&t, "/hoard").body, "caught") != 0)
		continue;
	/* Without calls, a slow agent would be frozen before its report (W7). */
	call_until_degraded(&t, "/", JSL_RUNNER__EXHAUSTED);
	start(&t, (struct jsl_spec){0});
	expect_body(&t, "/", "fine");
	call_until_degraded(&t, "/classes", JSL_RUNNER__EXHAUSTED);
	instance_deinit(&t);
}
END_TEST

struct dumps {
	int n, err;
	char text[1 << 16];
};

static void keep_dump(void *arg, int err, struct jsl_bytes dump)
{
	struct dumps *d = arg;

	d->n++;
	d->err = err;
	memset(d->text, 0, sizeof(d->text));
	memcpy(d->text, dump.data, jsl_min(dump.len, sizeof(d->text) - 1));
}

static const char *dump(struct instance *t)
{
	static struct dumps d;

	d.n = 0;
	for (int i = 0; i < JSL_RUNNER__DUMP_REQUESTS_MAX; i++)
		ck_assert_int_eq(jsl_instance_threads(t->i, keep_dump, &d), 0);
	ck_assert_int_eq(jsl_instance_threads(t->i, keep_dump, &d), -EBUSY);
	while (d.n < JSL_RUNNER__DUMP_REQUESTS_MAX)
		turn(t->f);
	ck_assert_int_eq(d.err, 0);
	ck_assert_ptr_null(strstr(d.text, "is missing"));
	return d.text;
}

START_TEST(a_frozen_or_busy_instance_has_a_thread_dump)
{
	struct instance t;
	struct fixture f;
	struct answer a;

	if (!instance_init(&t, &f))
		return;
	start(&t,
	      (struct jsl_spec){.env = &(struct jsl_variable){"S", SECRET}, .n_env = 1});
	expect_body(&t, "/deadlock", "fine");
	wait_frozen(&t);
	expect_part(dump(&t), "Found one Java-level deadlock");
	expect_part(dump(&t), "\"****************\"");
	wait_frozen(&t);
	send_get(&t, "/hang", &a);
	wait_log(&t, "hangs");
	expect_part(dump(&t), "at H.handle(");
	ck_assert_str_eq(t.log, "1 - hangs\n");
	ck_assert_int_eq(jsl_instance_threads(t.i, keep_dump, NULL),
			 0); /* never called */
	instance_deinit(&t);
}
END_TEST

START_TEST(a_starting_instance_has_a_thread_dump)
{
	struct instance t;
	struct fixture f;
	static struct dumps d;

	if (!instance_init(&t, &f))
		return;
	instance_begin(&t, &f,
		       HANDLER_WITH("H() throws Exception { System.out.println(7);"
				    "Thread.sleep(1000000); }",
				    "Thread.sleep(0);"));
	ck_assert_int_eq(jsl_instance_threads(t.i, keep_dump, &d), -EAGAIN);
	wait_log(&t, "7");
	expect_part(dump(&t), "at H.<init>(");
	jsl_instance_stop(t.i);
	ck_assert_int_eq(jsl_instance_threads(t.i, keep_dump, &d), 0);
	wait_end(&t);
	ck_assert(d.n == 1 && d.err == -ESHUTDOWN);
	ck_assert_int_eq(jsl_instance_threads(t.i, keep_dump, &d), -ESHUTDOWN);
	instance_deinit(&t);
}
END_TEST

SUITE_MAIN("runner instance life", w7_a_handler_returns_before_it_is_frozen_or_stopped,
	   w6_shutdown_hooks_have_shutdown_ms,
	   w6_a_handler_with_a_stuck_thread_serves_while_it_can,
	   w6_a_full_disk_or_memory_degrades_it_although_the_error_is_caught,
	   a_frozen_or_busy_instance_has_a_thread_dump,
	   a_starting_instance_has_a_thread_dump)

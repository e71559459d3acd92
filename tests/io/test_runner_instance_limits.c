/* SPDX-License-Identifier: BSD-2-Clause */
/* test-tags: long-runner */
/*
 * Instances whose handlers fail to start, reach limits or misbehave (W4, W6). Each harms
 * only its own calls, and the message names the cause.
 */

#include "config.h"

#include "instance_fixture.h"
#include "processes.h"

#define STARTS(code) \
	HANDLER_WITH("public H() throws Exception {" code "}", "Thread.sleep(0);")
#define FORGED "The handler wrote a malformed frame to descriptor 3"

/* forge() writes a frame of one field with a number, beside those of the agent. */
/* clang-format off */
static const char unruly[] = HANDLER_WITH(
	"static List<Object> kept = new ArrayList<>(); static volatile long spins;"
	"static void forge(int length, int type, int tag, int n) throws IOException {"
	"  try (var o = new FileOutputStream(\"/dev/fd/3\")) {"
	"    o.write(java.nio.ByteBuffer.allocate(14).putInt(length).put((byte)type)"
	"      .put((byte)tag).putInt(4).putInt(n).array()); } }"
	"static void burn(long ms) { long end = System.nanoTime() + ms * 1000000;"
	"  while (System.nanoTime() < end) spins++; }",
	AT("/exit", "System.exit(0);")
	AT("/spin", "burn(1000000);")
	AT("/work", "burn(100);")
	AT("/leak", "while (spins >= 0) kept.add(new byte[1 << 16]);")
	AT("/large", "answer = \"x\".repeat(Integer.valueOf("
		     "  x.getRequestURI().getQuery()));")
	AT("/status", "x.sendResponseHeaders(1000, -1); x.close(); return;")
	AT("/socket", "new java.net.Socket().setSoTimeout(1);")
	AT("/disk", "Files.write(Path.of(\"f\"), new byte[9 << 20]);"
		    "Files.write(Path.of(\"g\"), new byte[9 << 20]);")
	AT("/flood", "var o = new FileOutputStream(FileDescriptor.out);"
		     "byte[] b = \"x\\n\".repeat(1 << 19).getBytes();"
		     "for (int i = 0; i < 20; i++) o.write(b);")
	AT("/unknown", "forge(10, 23, 21, 7);")
	AT("/huge", "forge(8 << 20, 23, 21, 7);")
	AT("/repeat", "forge(10, 23, 21, 1 << 17);")
	"if (path.matches(\"/(hang|unknown|huge|repeat)\")) Thread.sleep(1000000);");
/* clang-format on */

static bool init(struct fixture *f)
{
	struct jsl_runner_opts opts = JSL_RUNNER_OPTS_INIT;

	opts.slots = 1;
	opts.cgroup = JSL_CGROUP_AUTO;
	if (!fixture_init_opts(f, &opts))
		return false;
	jsl_runner_warm(f->runner, true);
	return true;
}

static void deinit(struct instance *t)
{
	jsl_instance_free(t->i);
	expect_fine(t->f);
	fixture_deinit(t->f);
}

static void expect_no_start(struct instance *t, const char *source,
			    enum jsl_status status, const char *message)
{
	instance_begin(t, t->f, source);
	wait_end(t);
	ck_assert_msg(strstr(t->message, message) != NULL, "%s", t->message);
	ck_assert_int_eq(t->status, status);
	ck_assert(!t->ready);
}

START_TEST(a_trial_has_the_time_of_a_start)
{
	struct jsl_runner_opts opts = JSL_RUNNER_OPTS_INIT;
	struct fixture f;

	opts.limits.wall_ms = opts.limits.cpu_ms = 1;
	if (!fixture_init_opts(&f, &opts))
		return;
	f.handler = "H";
	f.try_start = 1;
	run(&f, STARTS("Thread.sleep(50);"));
	ck_assert_msg(f.status == JSL_STATUS_OK, "%s", f.message);
	f.limits.wall_ms = 200;
	run(&f, STARTS("Thread.sleep(1000000);"));
	expect_part(f.message, "Wall time limit exceeded: 200 ms. It was mostly ");
	fixture_deinit(&f);
}
END_TEST

START_TEST(a_failed_start_names_its_cause)
{
	struct fixture f;
	struct instance t = {.f = &f};

	if (!init(&f))
		return;
	instance_begin(&t, &f, unruly);
	ck_assert_int_eq(jsl_instance_call(t.i, &(struct jsl_call){"GET", "/"}, NULL),
			 -EAGAIN);
	turn(&f);
	jsl_instance_stop(t.i);
	expect_end(&t, JSL_STATUS_OK, "");
	expect_no_start(&t, "class H { x }", JSL_STATUS_COMPILE_ERROR,
			"Code did not compile");
	expect_no_start(&t, "public class H {}", JSL_STATUS_EXCEPTION, "HttpHandler");
	expect_no_start(&t,
			STARTS("System.out.println(7); throw new IOException(\"no\");"),
			JSL_STATUS_EXCEPTION, "Uncaught exception: java.io.IOException");
	ck_assert_ptr_nonnull(strstr(t.detail, "IOException: no"));
	ck_assert_ptr_nonnull(strstr(t.log, "1 - 7\n"));
	expect_no_start(&t, STARTS("System.exit(3);"), JSL_STATUS_NONZERO_EXIT,
			"Exited with code 3");
	t.opts.start_ms = 300;
	expect_no_start(&t, STARTS("Thread.sleep(1000000);"), JSL_STATUS_TIME_LIMIT,
			"Start time limit exceeded: 300 ms");
	deinit(&t);
}
END_TEST

/** A call of @target ends a new instance. */
static void expect_fatal(struct instance *t, const char *target, enum jsl_status status,
			 const char *message)
{
	struct answer a;

	instance_start(t, t->f, unruly);
	expect_body(t, "/", "fine");
	a = get(t, target);
	expect_failure(&a, status, message);
	ck_assert(a.after_draining);
	expect_end(t, status, message);
}

START_TEST(w4_a_handler_that_exits_leaks_or_forges_ends_only_itself)
{
	struct fixture f;
	struct instance t = {.f = &f}, neighbour = {0};

	if (!init(&f))
		return;
	instance_start(&neighbour, &f, unruly);
	expect_fatal(&t, "/exit", JSL_STATUS_NONZERO_EXIT, "Exited with code 0");
	expect_fatal(&t, "/unknown", JSL_STATUS_SECURITY, FORGED);
	expect_fatal(&t, "/repeat", JSL_STATUS_SECURITY, FORGED);
	expect_fatal(&t, "/huge", JSL_STATUS_SECURITY, FORGED);
	f.limits.memory_mb = 32;
	expect_fatal(&t, "/leak", JSL_STATUS_MEMORY_LIMIT,
		     "Memory limit exceeded: 32 MB");
	expect_body(&neighbour, "/", "fine");
	jsl_instance_free(neighbour.i);
	deinit(&t);
}
END_TEST

START_TEST(w6_some_failures_leave_the_instance_alive)
{
	struct instance t = {0};
	struct fixture f;
	struct answer a;

	if (!init(&f))
		return;
	instance_start(&t, &f, unruly);
	ck_assert_uint_eq(get(&t, "/large?6291456").result.body.len, JSL_ANSWER_BODY_MAX);
	ck_assert_int_eq(get(&t, "/large?6291457").result.status,
			 JSL_STATUS_OUTPUT_LIMIT);
	a = get(&t, "/status");
	expect_failure(&a, JSL_STATUS_EXCEPTION,
		       "The handler answered with a status outside 100 to 999");
	a = get(&t, "/socket");
	expect_failure(&a, JSL_STATUS_SECURITY, "Denied system call: socket");
	a = get(&t, "/disk");
	expect_failure(&a, JSL_STATUS_DISK_LIMIT,
		       "Disk limit exceeded: 16 MB or 1000 inodes");
	expect_body(&t, "/flood", "fine");
	while (t.n_notes == 0)
		turn(&f);
	expect_body(&t, "/", "fine");
	ck_assert_uint_gt(jsl_instance_memory(t.i), 16 << 20); /* the files count */
	deinit(&t);
}
END_TEST

START_TEST(w6_cpu_time_counts_between_two_ends_of_calls)
{
	struct instance t = {0};
	struct fixture f;
	struct answer a;

	if (!init(&f))
		return;
	f.limits.cpu_ms = 1500;
	instance_start(&t, &f, unruly);
	for (int i = 0; i < 25; i++)
		expect_body(&t, "/work", "fine");
	a = get(&t, "/spin");
	expect_failure(&a, JSL_STATUS_TIME_LIMIT, "CPU time limit exceeded: 1500 ms");
	expect_end(&t, JSL_STATUS_TIME_LIMIT, a.message);
	deinit(&t);
}
END_TEST

START_TEST(w6_after_a_timeout_the_other_calls_finish)
{
	struct instance t = {.opts.concurrency = 2};
	struct answer hangs, other;
	struct fixture f;

	if (!init(&f))
		return;
	f.limits.wall_ms = 3000;
	instance_start(&t, &f, unruly);
	send_get(&t, "/hang", &hangs);
	for (bool first = true; hangs.n == 0; first = false) {
		if (first || other.n > 0)
			send_get(&t, "/work", &other);
		turn(&f);
	}
	expect_failure(&hangs, JSL_STATUS_TIME_LIMIT,
		       "Wall time limit exceeded: 3000 ms");
	expect_end(&t, JSL_STATUS_TIME_LIMIT, hangs.message);
	ck_assert_str_eq(other.body, "fine");
	deinit(&t);
}
END_TEST

#define LIMITS                                                                   \
	"Files.readAllLines(Path.of(\"/proc/self/limits\")).stream()"            \
	".filter(l -> l.matches(\"Max (cpu|processes|open|data).*\"))"           \
	".map(l -> l.substring(26, 68).replaceAll(\" +\", \" \")).reduce(\"\", " \
	"String::concat)"

START_TEST(w6_limits_grow_with_the_concurrency_and_stay_for_jobs)
{
	static struct answer a[JSL_INSTANCE_CONCURRENCY_MAX];
	struct instance t = {.opts.concurrency = JSL_INSTANCE_CONCURRENCY_MAX};
	struct fixture f;

	if (!init(&f))
		return;
	instance_start(
		&t, &f,
		HANDLER_WITH("static java.util.concurrent.CountDownLatch all ="
			     "  new java.util.concurrent.CountDownLatch(256);",
			     AT("/limits", "answer = " LIMITS ";") AT(
				     "/meet",
				     "try (var in = new FileInputStream(\"/dev/null\")) {"
				     "  all.countDown(); all.await(); }")));
	for (size_t i = 0; i < JSL_COUNT(a); i++)
		send_get(&t, "/meet", &a[i]);
	for (size_t i = 0; i < JSL_COUNT(a); i++) {
		wait_answer(&t, &a[i]);
		ck_assert_msg(a[i].result.status == JSL_STATUS_OK, "%s", a[i].message);
	}
	ck_assert_ptr_nonnull(
		strstr(get(&t, "/limits").body,
		       "unlimited unlimited 1348468736 1348468736 366 366 "));
	run(&f, "import java.nio.file.*;" MAIN("System.out.print(" LIMITS ");"));
	ck_assert_msg(strstr(f.output, " 1073741824 1073741824 104 104 256 256 ") != NULL,
		      "%s", f.output);
	deinit(&t);
}
END_TEST

SUITE_MAIN("runner instance limits", a_failed_start_names_its_cause,
	   a_trial_has_the_time_of_a_start,
	   w4_a_handler_that_exits_leaks_or_forges_ends_only_itself,
	   w6_some_failures_leave_the_instance_alive,
	   w6_cpu_time_counts_between_two_ends_of_calls,
	   w6_after_a_timeout_the_other_calls_finish,
	   w6_limits_grow_with_the_concurrency_and_stay_for_jobs)

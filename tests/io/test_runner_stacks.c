/* SPDX-License-Identifier: BSD-2-Clause */
/* test-tags: long-runner */
/* Programs that ask for larger stacks. */

#include "config.h"

#include <errno.h>
#include <string.h>

#include "runner_fixture.h"
#include "../lib/suite.h"

/* Says how many of two threads, main and another one, can nest this many calls. */
#define NEST(calls)                                                                  \
	"public class A { static int ok; static int f(int n) {"                      \
	" return n == 0 ? 0 : 1 + f(n - 1); }"                                       \
	" static void run() { try { f(" calls "); ok++; }"                           \
	" catch (StackOverflowError e) { } }"                                        \
	" public static void main(String[] a) throws Exception { run();"             \
	" Thread t = new Thread(A::run); t.start(); t.join(); System.out.print(ok);" \
	" } }"

static void say(struct fixture *f, const char *source, const char *expected)
{
	run(f, source);
	ck_assert_msg(f->status == JSL_STATUS_OK, "%s %s%s", f->message, f->detail,
		      f->error_output);
	ck_assert_str_eq(f->output, expected);
}

START_TEST(a_job_gets_the_stack_that_it_asks_for_up_to_the_limit)
{
	struct jsl_runner_opts opts = JSL_RUNNER_OPTS_INIT;
	struct fixture f;

	opts.stack_mb = 64;
	if (!fixture_init_opts(&f, &opts))
		return;
	jsl_runner_warm(f.runner, true); /* the JVMs that wait have the usual stacks */
	say(&f, NEST("200000"), "0");
	f.stack_mb = 64;
	say(&f, NEST("200000"), "2");
	say(&f, NEST("20000000"), "0"); /* an overflow is no memory limit */
	f.stack_mb = 4000;
	say(&f,
	    "public class A { public static void main(String[] a) throws Exception {"
	    " System.out.print(java.nio.file.Files.readString("
	    "java.nio.file.Path.of(\"/proc/self/cmdline\")).contains(\"-Xss64m\")); } }",
	    "true");
	f.stack_mb = 1;
	say(&f, NEST("200000"), "0");
	fixture_deinit(&f);
}
END_TEST

START_TEST(the_default_limit_is_that_of_before)
{
	struct jsl_runner_opts opts = JSL_RUNNER_OPTS_INIT;
	struct fixture f;

	if (!fixture_init_opts(&f, &opts))
		return;
	f.stack_mb = 64;
	say(&f, NEST("200000"), "0");
	fixture_deinit(&f);
}
END_TEST

/* Each thread has room for its stack, up to the limit of processes. */
START_TEST(many_threads_have_large_stacks)
{
	struct jsl_runner_opts opts = JSL_RUNNER_OPTS_INIT;
	struct fixture f;

	opts.stack_mb = JSL_RUNNER_STACK_MB_MAX;
	if (!fixture_init_opts(&f, &opts))
		return;
	f.stack_mb = JSL_RUNNER_STACK_MB_MAX;
	say(&f,
	    "public class A { public static void main(String[] a) throws Exception {"
	    " var all = new java.util.concurrent.CountDownLatch(50);"
	    " for (int i = 0; i < 50; i++) new Thread(() -> { all.countDown();"
	    " try { all.await(); } catch (InterruptedException e) { } }).start();"
	    " all.await(); System.out.print(\"all\"); } }",
	    "all");
	fixture_deinit(&f);
}
END_TEST

START_TEST(a_stack_above_the_maximum_is_refused)
{
	struct jsl_runner_opts opts = JSL_RUNNER_OPTS_INIT;
	struct jsl_runner *r;
	char errmsg[256];

	opts.base = event_base_new();
	opts.stack_mb = JSL_RUNNER_STACK_MB_MAX + 1;
	ck_assert_int_eq(jsl_runner_new(&r, &opts, errmsg, sizeof(errmsg)), -EINVAL);
	ck_assert_ptr_nonnull(strstr(errmsg, "stack_mb"));
	event_base_free(opts.base);
}
END_TEST

SUITE_MAIN("stacks of programs", a_job_gets_the_stack_that_it_asks_for_up_to_the_limit,
	   the_default_limit_is_that_of_before, many_threads_have_large_stacks,
	   a_stack_above_the_maximum_is_refused)

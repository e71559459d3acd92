/* SPDX-License-Identifier: BSD-2-Clause */
/* test-tags: ci */
/*
 * The usual life of an instance, and jobs that name a handler. The tests share few
 * runners, because each new one has to start a compiler.
 */

#include "config.h"

#include <jsl/err.h>

#include "instance_fixture.h"
#include "processes.h"

/* clang-format off */
static const char echo[] = HANDLER_WITH("int n;",
	AT("/hang", "Thread.sleep(1000000);")
	AT("/count", "answer = \"\" + ++n;")
	AT("/throw", "throw new IllegalStateException(\"secret\");")
	AT("/print", "System.out.println(\"out\"); System.err.println(\"err\");")
	"if (x.getRequestMethod().equals(\"POST\")) {"
	"  answer = x.getRequestURI() + \" \" + x.getRequestHeaders().getFirst(\"A\")"
	"    + \" \" + new String(x.getRequestBody().readAllBytes());"
	"  x.getResponseHeaders().add(\"B\", \"c\"); }");
/* clang-format on */

static void answers_with_all_parts(struct instance *t)
{
	const struct jsl_call call = {"POST", "/a?b=c", {"A\0z", 4}, {"body", 4}, NULL};
	struct answer a;

	send_call(t, &call, &a);
	wait_answer(t, &a);
	ck_assert_int_eq(a.result.status, JSL_STATUS_OK);
	ck_assert_uint_eq(a.result.code, 200);
	ck_assert_str_eq(a.body, "/a?b=c z body");
	ck_assert_ptr_nonnull(memmem(a.headers, sizeof(a.headers), "B\0c", 4));
}

static void w6_lives_on_after_an_exception(struct instance *t)
{
	struct answer a;

	expect_body(t, "/count", "1");
	a = get(t, "/throw");
	expect_failure(&a, JSL_STATUS_EXCEPTION,
		       "Uncaught exception: java.lang.IllegalStateException");
	ck_assert_ptr_nonnull(strstr(a.detail, "secret"));
	expect_body(t, "/count", "2");
}

static void marks_lines_with_their_request(struct instance *t)
{
	struct answer a;

	send_call(t,
		  &(struct jsl_call){
			  .method = "GET", .target = "/print", .request_id = "r1"},
		  &a);
	while (a.n == 0 || strstr(t->log, "err") == NULL)
		turn(t->f);
	ck_assert_str_eq(t->log, "1 r1 out\n2 r1 err\n");
}

static void refuses_bad_calls(struct instance *t)
{
	struct jsl_call call = {.method = "GET"};

	ck_assert_int_eq(jsl_instance_call(t->i, &call, NULL), -EINVAL);
	call.target = "/";
	call.headers = (struct jsl_bytes){"A", 2};
	ck_assert_int_eq(jsl_instance_call(t->i, &call, NULL), -EINVAL);
	call.headers.len = 0;
	call.body = (struct jsl_bytes){"", JSL_CALL_BYTES_MAX};
	ck_assert_int_eq(jsl_instance_call(t->i, &call, NULL), JSL_E_LIMIT);
}

/** On a slow machine calls come back, so the test counts those that ran. */
static void w5_runs_calls_ahead_once_or_gives_them_back(struct instance *t)
{
	static struct answer a[1 + JSL_INSTANCE_AHEAD_MAX];
	const struct jsl_call more = {.method = "GET", .target = "/"};
	int count = atoi(get(t, "/count").body);

	for (size_t i = 0; i < JSL_COUNT(a); i++)
		send_get(t, "/count", &a[i]);
	ck_assert_int_eq(jsl_instance_call(t->i, &more, NULL), -EAGAIN);
	for (size_t i = 0; i < JSL_COUNT(a); i++) {
		wait_answer(t, &a[i]);
		if (a[i].result.started)
			ck_assert_int_eq(atoi(a[i].body), ++count);
	}
	ck_assert_int_eq(atoi(get(t, "/count").body), count + 1);
}

static void w9_stop_lets_a_call_finish(struct instance *t)
{
	const struct jsl_call call = {.method = "GET", .target = "/"};
	struct answer a;

	send_call(t, &call, &a);
	jsl_instance_stop(t->i);
	ck_assert_int_eq(jsl_instance_call(t->i, &call, NULL), -ESHUTDOWN);
	expect_end(t, JSL_STATUS_OK, "");
	ck_assert_str_eq(a.body, "fine");
	ck_assert(!t->draining);
	ck_assert_uint_eq(jsl_instance_memory(t->i), 0);
	ck_assert_uint_gt(jsl_instance_peak_memory(t->i), 1 << 20);
	jsl_instance_stop(t->i);
}

static void w6_timeout_ends_it_and_gives_back_the_next_call(struct instance *t)
{
	struct answer slow, next;

	t->f->limits.wall_ms = 200;
	instance_start(t, t->f, echo);
	send_get(t, "/hang", &slow);
	send_get(t, "/count", &next);
	expect_end(t, JSL_STATUS_TIME_LIMIT, "Wall time limit exceeded: 200 ms");
	expect_failure(&slow, JSL_STATUS_TIME_LIMIT, t->message);
	ck_assert(slow.after_draining);
	ck_assert_uint_ge(slow.result.run_us, 200000);
	ck_assert(!next.result.started);
	t->f->limits.wall_ms = 0;
}

static void jobs_call_a_handler_once(struct fixture *f)
{
	f->handler = "H";
	f->input = "in";
	run(f, echo);
	ck_assert_msg(f->status == JSL_STATUS_OK, "%s", f->message);
	ck_assert_str_eq(f->returned, "/ null in");
	ck_assert_uint_eq(f->numbers.http_status, 200);
	f->try_start = 1;
	run(f, echo);
	ck_assert_int_eq(f->status, JSL_STATUS_OK);
	ck_assert(!f->has_returned && f->numbers.http_status == 0);
	f->handler = "Missing";
	run(f, echo);
	ck_assert_int_eq(f->status, JSL_STATUS_EXCEPTION);
	ck_assert_ptr_nonnull(strstr(f->message, "Missing"));
	f->try_start = 0;
}

static void the_compiler_finds_handlers(struct fixture *f)
{
	f->compile_only = f->find_handler = 1;
	f->handler = "Missing";
	run(f, echo);
	ck_assert_int_eq(f->status, JSL_STATUS_COMPILE_ERROR);
	ck_assert_ptr_nonnull(strstr(f->message, "Missing"));
	f->handler = NULL;
	for (int cached = 0; cached < 2; cached++) {
		run(f, echo);
		ck_assert_str_eq(f->found_handler, "H");
	}
	run(f, MAIN(""));
	ck_assert_int_eq(f->status, JSL_STATUS_OK);
	ck_assert_str_eq(f->found_handler, "");
	f->compile_only = f->find_handler = 0;
}

static void free_the_runner(struct instance *t)
{
	jsl_runner_free(t->f->runner);
	t->f->runner = NULL;
}

static void a_callback_may_free_the_runner(struct instance *t)
{
	struct answer a, b;
	pid_t pids[PIDS_MAX];
	int n;

	instance_start(t, t->f, echo);
	n = descendants(getpid(), pids, 0);
	t->after_answer = free_the_runner;
	send_get(t, "/", &a);
	send_get(t, "/", &b);
	while (t->f->runner != NULL)
		(void)event_base_loop(t->f->base, EVLOOP_ONCE);
	ck_assert_int_eq(event_base_dispatch(t->f->base), 1); /* no event is left */
	ck_assert(a.n + b.n == 1 && !t->ended);
	expect_gone(pids, n);
}

START_TEST(an_instance_serves_calls)
{
	struct jsl_runner_opts opts = JSL_RUNNER_OPTS_INIT;
	struct instance t = {0};
	struct fixture f;

	opts.slots = 1;
	if (!fixture_init_opts(&f, &opts))
		return;
	jsl_runner_warm(f.runner, true);
	instance_start(&t, &f, echo);
	expect_fine(&f); /* the instance has left the only slot free */
	answers_with_all_parts(&t);
	w6_lives_on_after_an_exception(&t);
	marks_lines_with_their_request(&t);
	refuses_bad_calls(&t);
	w5_runs_calls_ahead_once_or_gives_them_back(&t);
	w9_stop_lets_a_call_finish(&t);
	w6_timeout_ends_it_and_gives_back_the_next_call(&t);
	jobs_call_a_handler_once(&f);
	the_compiler_finds_handlers(&f);
	a_callback_may_free_the_runner(&t);
	fixture_deinit(&f);
	jsl_instance_free(t.i);
}
END_TEST

SUITE_MAIN("runner instance", an_instance_serves_calls)

/* SPDX-License-Identifier: BSD-2-Clause */
/* test-tags: ci */
/*
 * Streamed calls with a real JVM in its sandbox (W19). tests/unit/test_runner_streams.c
 * has the exact deadlines and a dishonest JVM.
 */

#include "config.h"

#include <errno.h>
#include <fcntl.h>
#include <sys/resource.h>

#include "base/util.h"
#include "instance_fixture.h"
#include "processes.h"
#include "runner/instance/instance_int.h"

enum { BULK_BYTES = 20 << 20, SOCKETS = 1000, SOURCE_MAX = 1 << 15, PERIOD = 251 };

struct exchange {
	struct answer answer; /* first, because it is the call's tag */
	struct jsl_stream_writer *request;
	struct jsl_stream *response;
	bool is_detached;
};

/* The bytes of all bodies repeat with PERIOD. */
static uint8_t pattern[JSL_FLOW_DATA_MAX + PERIOD];

static void on_head(void *arg, void *tag, const struct jsl_call_result *head)
{
	struct exchange *x = tag;

	(void)arg;
	ck_assert(x->answer.n == 0 && x->response == NULL);
	x->response = jsl_stream_ref(head->stream);
}

static void on_detach(void *arg, void *tag)
{
	struct exchange *x = tag;

	(void)arg;
	x->is_detached = true;
}

static struct jsl_bytes read_source(const char *name, char text[SOURCE_MAX])
{
	char path[PATH_MAX];
	size_t len;
	FILE *file;

	snprintf(path, sizeof(path), "%s/tests/lib/fixture/%s.java", getenv("JSL_SRC"),
		 name);
	file = fopen(path, "re");
	ck_assert_ptr_nonnull(file);
	len = fread(text, 1, SOURCE_MAX, file);
	fclose(file);
	return (struct jsl_bytes){text, len};
}

static void start(struct instance *t, struct jsl_spec spec)
{
	static char texts[2][SOURCE_MAX];
	const struct jsl_bytes sources[] = {read_source("Streamer", texts[0]),
					    read_source("StreamerServer", texts[1])};

	for (size_t i = 0; i < sizeof(pattern); i++)
		pattern[i] = i % PERIOD;
	spec.sources = sources;
	spec.n_sources = JSL_COUNT(sources);
	spec.handler = spec.server != 0 ? NULL : "Streamer";
	t->opts.on_head = on_head;
	t->opts.on_detach = on_detach;
	instance_begin_spec(t, t->f, &spec);
	wait_ready(t);
}

static void begin(struct instance *t, struct exchange *x, const char *method,
		  const char *target, uint32_t flags)
{
	struct jsl_call call = {.method = method,
				.target = target,
				.flags = flags,
				.stream_idle_ms = 300000};

	*x = (struct exchange){0};
	if (strcmp(method, "POST") == 0 || flags == JSL_CALL_WEBSOCKET)
		ck_assert_int_eq(jsl_stream_new(&call.stream, &x->request, t->f->base),
				 0);
	send_call(t, &call, &x->answer);
	jsl_stream_unref(call.stream);
}

static void leave(struct exchange *x)
{
	jsl_stream_close(x->request, -ECONNRESET);
	jsl_stream_unref(x->response);
}

static void wait_head(struct instance *t, const struct exchange *x)
{
	while (x->response == NULL && x->answer.n == 0)
		turn(t->f);
	ck_assert_msg(x->response != NULL, "%s\n%.1000s", x->answer.message, t->log);
}

static void consume(struct exchange *x)
{
	struct jsl_bytes bytes;

	while (x->response != NULL && jsl_stream_peek(x->response, &bytes) == 1) {
		size_t len = jsl_min(bytes.len, JSL_FLOW_DATA_MAX);

		if (memcmp(bytes.data,
			   pattern + jsl_stream_position(x->response) % PERIOD, len) != 0)
			ck_abort_msg("the response has wrong bytes");
		jsl_stream_consume(x->response, len);
	}
}

/** Send @total bytes and read the response, until the call has succeeded. */
static void transfer(struct instance *t, struct exchange *x, size_t total)
{
	for (size_t sent = 0; x->answer.n == 0; turn(t->f)) {
		while (sent < total &&
		       jsl_stream_write(x->request, pattern + sent % PERIOD,
					JSL_FLOW_DATA_MAX) == 0)
			sent += JSL_FLOW_DATA_MAX;
		if (sent == total) {
			jsl_stream_close(x->request, 0);
			x->request = NULL;
		}
		consume(x);
	}
	ck_assert_str_eq(x->answer.message, "");
}

START_TEST(w19_large_bodies_pass_in_both_directions)
{
	struct exchange x;
	struct instance t;
	struct fixture f;

	if (!instance_init(&t, &f))
		return;
	for (uint64_t is_server = 0; is_server <= 1; is_server++) {
		start(&t, (struct jsl_spec){.server = is_server});
		begin(&t, &x, "POST", "/echo", JSL_CALL_FLUSH);
		transfer(&t, &x, BULK_BYTES);
		ck_assert_uint_eq(jsl_stream_position(x.response), BULK_BYTES);
		ck_assert(x.is_detached == is_server);
		ck_assert_int_gt(fcntl(t.i->vm->frames.fd, F_GETPIPE_SZ),
				 JSL_FLOW_DATA_MAX);
		leave(&x);
		while (t.i->cpu.activity == JSL_CPU_ACTIVE)
			turn(&f);
		ck_assert_ptr_null(t.i->vm->wide);
	}
	instance_deinit(&t);
}
END_TEST

START_TEST(w19_a_stream_outlasts_wall_ms_and_cpu_ms)
{
	const struct jsl_limits limits = {.wall_ms = 2000, .cpu_ms = 500};
	struct exchange x;
	uint64_t cpu_us, until_us;
	struct instance t;
	struct fixture f;

	if (!instance_init(&t, &f))
		return;
	start(&t, (struct jsl_spec){.limits = limits});
	begin(&t, &x, "GET", "/download", JSL_CALL_FLUSH);
	cpu_us = jsl_instance_cpu_us(t.i) + (uint64_t)limits.cpu_ms * 2000;
	until_us = instance_now_us(t.i) + (uint64_t)limits.wall_ms * 1500;
	while (x.answer.n == 0 &&
	       (jsl_instance_cpu_us(t.i) < cpu_us || instance_now_us(t.i) < until_us)) {
		consume(&x);
		turn(&f);
	}
	leave(&x);
	wait_answer(&t, &x.answer);
	expect_failure(&x.answer, JSL_STATUS_CANCELLED,
		       "The client has closed the stream");
	ck_assert_uint_eq(t.i->gauges->streams, 0);
	expect_body(&t, "/count?of=.failed", "1");
	instance_deinit(&t);
}
END_TEST

START_TEST(w19_a_reader_that_stalls_loses_only_its_stream)
{
	struct jsl_call call = {.method = "GET",
				.target = "/download",
				.flags = JSL_CALL_MAY_STREAM,
				.stream_idle_ms = 100};
	struct exchange x = {0};
	struct instance t;
	struct fixture f;

	if (!instance_init(&t, &f))
		return;
	start(&t, (struct jsl_spec){.server = 1});
	send_call(&t, &call, &x.answer);
	wait_answer(&t, &x.answer);
	expect_part(x.answer.message, "The stream was idle for 100 ms");
	ck_assert_int_eq(jsl_stream_error(x.response), -ECONNABORTED);
	expect_body(&t, "/count?of=none", "0");
	leave(&x);
	instance_deinit(&t);
}
END_TEST

START_TEST(w19_a_sandbox_holds_max_streams_until_they_are_aborted)
{
	static struct exchange all[SOCKETS];
	struct instance t;
	struct fixture f;

	if (!instance_init(&t, &f))
		return;
	t.opts.max_streams = SOCKETS;
	for (uint64_t application = 0; application <= 1; application++) {
		start(&t, (struct jsl_spec){.server = 1, .application = application});
		for (int i = 0; i < SOCKETS; i++) {
			begin(&t, &all[i], "GET", "/ws", JSL_CALL_WEBSOCKET);
			wait_head(&t, &all[i]);
		}
		expect_body(&t, "/count?of=none", "0");
		jsl_instance_stop(t.i);
		ck_assert_uint_eq(t.i->hooks_us, 0);
		jsl_instance_abort_streams(t.i, "replaced");
		expect_end(&t, JSL_STATUS_OK, "");
		for (int i = 0; i < SOCKETS; i++) {
			expect_failure(&all[i].answer, JSL_STATUS_CANCELLED, "replaced");
			leave(&all[i]);
		}
	}
	instance_deinit(&t);
}
END_TEST

START_TEST(w19_the_limit_of_open_files_lowers_max_streams)
{
	const struct rlimit low = {512, 512};
	struct instance t;
	struct fixture f;

	if (!instance_init(&t, &f))
		return;
	ck_assert_int_eq(setrlimit(RLIMIT_NOFILE, &low), 0);
	start(&t, (struct jsl_spec){.server = 1, .application = 1});
	ck_assert_uint_eq(jsl_instance_max_streams(t.i), 64);
	expect_part(t.log, "can hold only 64 of the 2048 streams");
	instance_deinit(&t);
}
END_TEST

START_TEST(w19_the_end_of_an_instance_cuts_its_streams)
{
	struct exchange x;
	struct instance t;
	struct fixture f;

	if (!instance_init(&t, &f))
		return;
	t.opts.concurrency = 2;
	for (int halts = 1; halts >= 0; halts--) {
		start(&t, (struct jsl_spec){0});
		begin(&t, &x, "GET", "/events", JSL_CALL_MAY_STREAM);
		wait_head(&t, &x);
		if (halts)
			(void)get(&t, "/?end=halt");
		jsl_instance_free(t.i);
		t.i = NULL;
		ck_assert_int_eq(x.answer.n, halts);
		ck_assert_int_eq(jsl_stream_error(x.response), -ECONNABORTED);
		leave(&x);
	}
	instance_deinit(&t);
}
END_TEST

START_TEST(a_program_for_0_3_gets_no_stream)
{
	const struct jsl_call call = {
		.method = "GET", .target = "/download", .flags = JSL_CALL_FLUSH};
	struct answer a;
	struct instance t;
	struct fixture f;

	if (!instance_init(&t, &f))
		return;
	start(&t, (struct jsl_spec){0});
	t.i->opts.on_head = NULL;
	ck_assert_int_eq(jsl_instance_call(t.i, &call, NULL), -EINVAL);
	t.i->opts.call_size = offsetof(struct jsl_call, stream);
	send_call(&t, &call, &a);
	wait_answer(&t, &a);
	ck_assert_int_eq(a.result.status, JSL_STATUS_OUTPUT_LIMIT);
	instance_deinit(&t);
}
END_TEST

SUITE_MAIN("runner streaming", w19_large_bodies_pass_in_both_directions,
	   w19_a_stream_outlasts_wall_ms_and_cpu_ms,
	   w19_a_reader_that_stalls_loses_only_its_stream,
	   w19_a_sandbox_holds_max_streams_until_they_are_aborted,
	   w19_the_limit_of_open_files_lowers_max_streams,
	   w19_the_end_of_an_instance_cuts_its_streams, a_program_for_0_3_gets_no_stream)

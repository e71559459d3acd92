/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * W22: for the program, a connection to a service behaves like a TCP connection. The test
 * has the other ends of both streams.
 */

#include "config.h"

#include <errno.h>
#include <sys/socket.h>
#include <unistd.h>

#include <jsl/stream.h>

#include "../lib/suite.h"
#include "base/cleanup.h"
#include "relay_fixture.h"

#define BULK_BYTES (8u << 20)

static struct {
	struct sandbox box;
	int program;
	struct jsl_stream *output;
	struct jsl_stream_writer *input;
	jsl_runner_service_fn done;
	void *tag;
	bool cancelled;
} t;

static int open_service(void *arg, struct jsl_bytes ticket, struct jsl_stream *output,
			jsl_runner_service_fn done, void *tag, void **ret_handle)
{
	(void)arg;
	(void)ticket;
	t.output = jsl_stream_ref(output);
	t.done = done;
	t.tag = tag;
	*ret_handle = &t.cancelled;
	return 0;
}

static void cancel_service(void *arg, void *handle)
{
	(void)arg;
	*(bool *)handle = true;
}

static void connect_program(void)
{
	memset(&t, 0, sizeof(t));
	world_init();
	world.net.open_service = open_service;
	world.net.cancel_service = cancel_service;
	t.box = sandbox_new("service.test");
	t.program = enter_backlog(&t.box);
	RUN_UNTIL(world.base, t.output != NULL);
}

static void accept_program(void)
{
	struct jsl_stream *input;

	ck_assert_int_eq(jsl_stream_new(&input, &t.input, world.base), 0);
	t.done(t.tag, input, NULL);
	jsl_stream_unref(input);
	RUN_UNTIL(world.base, jsl_stream_room(t.input) > 0);
}

static void clean_up(void)
{
	if (t.program >= 0)
		close(t.program);
	jsl_stream_close(t.input, 0);
	jsl_stream_unref(t.output);
	sandbox_end(&t.box);
	world_deinit();
}

/* Otherwise a gateway that has not replied in time could still run the request. */
START_TEST(sends_nothing_before_the_service_is_open)
{
	struct jsl_bytes bytes;

	connect_program();
	put(t.program, "a");
	ck_assert_int_eq(jsl_stream_peek(t.output, &bytes), -EAGAIN);
	close_ends(open_ends(&world.box)); /* this takes several passes of the loop */
	ck_assert_int_eq(jsl_stream_peek(t.output, &bytes), -EAGAIN);
	accept_program();
	RUN_UNTIL(world.base, jsl_stream_peek(t.output, &bytes) == 1);
	ck_assert_mem_eq(bytes.data, "a", 1);
	clean_up();
}
END_TEST

START_TEST(explains_a_failure)
{
	connect_program();
	t.done(t.tag, NULL, "no gateway");
	expect_end(t.program, ECONNRESET);
	ck_assert_ptr_nonnull(strstr(world.note, "failed: no gateway"));
	clean_up();
	ck_assert(!t.cancelled);
}
END_TEST

START_TEST(cancels_the_opening_with_the_sandbox)
{
	connect_program();
	clean_up();
	ck_assert(t.cancelled);
}
END_TEST

START_TEST(keeps_a_half_close)
{
	struct jsl_bytes bytes;

	connect_program();
	accept_program();
	ck_assert_int_eq(shutdown(t.program, SHUT_WR), 0);
	RUN_UNTIL(world.base, jsl_stream_peek(t.output, &bytes) == 0);
	ck_assert_int_eq(jsl_stream_write(t.input, "late", 4), 0);
	jsl_stream_close(jsl_steal(&t.input), 0);
	expect(t.program, "late");
	expect_end(t.program, 0);
	ck_assert_uint_eq(world.stats.relay_open, 0);
	clean_up();
}
END_TEST

START_TEST(resets_after_the_last_bytes_of_a_failed_stream)
{
	connect_program();
	accept_program();
	ck_assert_int_eq(jsl_stream_write(t.input, "cut", 3), 0);
	jsl_stream_close(jsl_steal(&t.input), -ECONNABORTED);
	expect(t.program, "cut");
	expect_end(t.program, ECONNRESET);
	clean_up();
}
END_TEST

START_TEST(cancels_the_input_of_a_program_that_has_left)
{
	connect_program();
	accept_program();
	close(jsl_steal_fd(&t.program));
	ck_assert_int_eq(jsl_stream_write(t.input, "a", 1), 0);
	RUN_UNTIL(world.base, jsl_stream_room(t.input) == -EPIPE);
	clean_up();
}
END_TEST

/* Fills the stream, and reads a little. Returns true when the program has all bytes. */
static bool move_bulk(size_t *received)
{
	static uint8_t bytes[JSL_STREAM_WINDOW_MAX];
	ssize_t n = recv(t.program, bytes, 8192, MSG_DONTWAIT);

	*received += n > 0 ? (size_t)n : 0;
	ck_assert_int_eq(
		jsl_stream_write(t.input, bytes, (size_t)jsl_stream_room(t.input)), 0);
	return *received >= BULK_BYTES;
}

START_TEST(a_slow_program_slows_the_service)
{
	size_t received = 0;

	connect_program();
	accept_program();
	while (!move_bulk(&received))
		event_base_loop(world.base, EVLOOP_NONBLOCK);
	ck_assert_uint_le(world.stats.relay_received_bytes, 6 * (uint64_t)BULK_BYTES);
	clean_up();
}
END_TEST

SUITE_MAIN("relay_service", sends_nothing_before_the_service_is_open, explains_a_failure,
	   cancels_the_opening_with_the_sandbox, keeps_a_half_close,
	   resets_after_the_last_bytes_of_a_failed_stream,
	   cancels_the_input_of_a_program_that_has_left, a_slow_program_slows_the_service)

/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * A connection through the relay behaves like one without it: bytes, ends and resets.
 */

#include "config.h"

#include <errno.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include "../lib/suite.h"
#include "io/watch.h"
#include "relay_fixture.h"

#define BULK_BYTES (8u << 20)
#define PERIOD	   251 /* of the bytes of a stream */

/* Bytes whose order can be checked. */
struct stream {
	int from, to;
	size_t sent, received;
};

static const uint8_t *pattern_at(size_t offset)
{
	static uint8_t bytes[JSL_RUNNER__CHUNK_BYTES + PERIOD];

	if (bytes[1] == 0)
		for (size_t i = 0; i < sizeof(bytes); i++)
			bytes[i] = (uint8_t)(i % PERIOD);
	return bytes + offset % PERIOD;
}

/* Returns true if the socket took some. */
static bool send_some(struct stream *s)
{
	ssize_t n = send(s->from, pattern_at(s->sent),
			 jsl_min(JSL_RUNNER__CHUNK_BYTES, BULK_BYTES - s->sent),
			 MSG_NOSIGNAL);

	s->sent += n > 0 ? (size_t)n : 0;
	return n > 0;
}

static void receive_some(struct stream *s)
{
	uint8_t got[JSL_RUNNER__CHUNK_BYTES];
	ssize_t n;

	while ((n = recv(s->to, got, sizeof(got), 0)) > 0) {
		ck_assert(memcmp(got, pattern_at(s->received), (size_t)n) == 0);
		s->received += (size_t)n;
	}
}

/* Returns true when the stream is complete. */
static bool move_some(struct stream *s)
{
	receive_some(s);
	while (send_some(s))
		continue;
	return s->received == BULK_BYTES;
}

/* Sends until the relay has to wait for the reader, which changes epoll. */
static bool is_held(struct stream *s, size_t changes)
{
	(void)send_some(s);
	return world.changes > changes;
}

static void fill(struct stream *s)
{
	size_t changes = world.changes;

	RUN_UNTIL(world.base, is_held(s, changes));
}

static void reset(int fd)
{
	const struct linger at_once = {.l_onoff = 1};

	ck_assert_int_eq(setsockopt(fd, SOL_SOCKET, SO_LINGER, &at_once, sizeof(at_once)),
			 0);
	close(fd);
}

static int find_ready(const struct event_base *base, const struct event *ev, void *arg)
{
	(void)base;
	(void)arg;
	return poll(&(struct pollfd){.fd = event_get_fd(ev), .events = POLLIN}, 1, 0);
}

/* Fails if the relay spins. With @s, also waits until that stream takes no more. */
static void wait_until_idle(struct stream *s)
{
	bool idle;

	LOOP_UNTIL(world.base,
		   (idle = (s == NULL || !send_some(s)) &&
			   event_base_foreach_event(world.base, find_ready, NULL) == 0));
	ck_assert(idle);
}

START_TEST(changes_neither_epoll_nor_a_timer_for_a_message)
{
	struct ends e;
	size_t changes;

	world_init();
	e = open_ends(&world.box);
	changes = world.changes;
	for (int i = 0; i < 100; i++) {
		put(e.program, "query");
		expect(e.server, "query");
		put(e.server, "row");
		expect(e.program, "row");
	}
	ck_assert_uint_eq(world.changes, changes);
	ck_assert(!evtimer_pending(world.timer, NULL));
	ck_assert_uint_eq(world.stats.relay_sent_bytes, 505);
	ck_assert_uint_eq(world.stats.relay_received_bytes, 300);
	ck_assert_uint_eq(world.stats.relay_connected, 1);
	ck_assert_uint_eq(world.notes, 0);
	close_ends(e);
	RUN_UNTIL(world.base, world.stats.relay_open == 0);
	world_deinit();
}
END_TEST

START_TEST(keeps_the_order_for_slow_readers)
{
	struct stream up = {0}, down = {0};
	struct ends e;

	world_init();
	e = open_ends(&world.box);
	up.from = down.to = e.program;
	up.to = down.from = e.server;
	fill(&up);
	fill(&down);
	wait_until_idle(NULL);
	RUN_UNTIL(world.base, move_some(&up) + move_some(&down) == 2);
	close_ends(e);
	world_deinit();
}
END_TEST

static void check_half_close(int first, int second)
{
	put(first, "last");
	ck_assert_int_eq(shutdown(first, SHUT_WR), 0);
	expect(second, "last");
	expect_end(second, 0);
	wait_until_idle(NULL);
	put(second, "answer");
	close(second);
	expect(first, "answer");
	expect_end(first, 0);
	ck_assert_uint_eq(world.stats.relay_open, 0);
	close(first);
}

START_TEST(keeps_a_half_close)
{
	struct ends e;

	world_init();
	e = open_ends(&world.box);
	check_half_close(e.program, e.server);
	e = open_ends(&world.box);
	check_half_close(e.server, e.program);
	world_deinit();
}
END_TEST

/* @second sends @unread into the reset. */
static void check_reset(int first, int second, const char *unread)
{
	put(first, "fatal");
	reset(first);
	put(second, unread);
	expect(second, "fatal");
	expect_end(second, ECONNRESET);
	ck_assert_uint_eq(world.stats.relay_open, 0);
	close(second);
}

START_TEST(passes_a_reset_on_after_the_last_bytes)
{
	struct ends e;

	world_init();
	e = open_ends(&world.box);
	check_reset(e.program, e.server, "");
	e = open_ends(&world.box);
	check_reset(e.server, e.program, "");
	e = open_ends(&world.box);
	check_reset(e.server, e.program, "query");
	/* The server is quicker than the relay. */
	e.program = connect_to(&world.box.gate);
	check_reset(accept_from(world.listener), e.program, "");
	ck_assert_uint_eq(world.notes, 0);
	world_deinit();
}
END_TEST

START_TEST(notices_a_reset_after_a_half_close)
{
	struct ends e;

	world_init();
	e = open_ends(&world.box);
	ck_assert_int_eq(shutdown(e.program, SHUT_WR), 0);
	expect_end(e.server, 0);
	reset(e.program);
	RUN_UNTIL(world.base, world.stats.relay_open == 0);
	close(e.server);
	world_deinit();
}
END_TEST

START_TEST(gives_up_a_reader_that_sleeps_after_a_reset)
{
	struct stream down = {0};
	struct ends e;

	world_init();
	e = open_ends(&world.box);
	down.from = e.server;
	fill(&down);
	/* More than the program's socket can take later. */
	wait_until_idle(&down);
	reset(e.server);
	RUN_UNTIL(world.base, evtimer_pending(world.timer, NULL));
	wait_until_idle(NULL);
	event_active(world.timer, EV_TIMEOUT, 0);
	RUN_UNTIL(world.base, world.stats.relay_open == 0);
	close(e.program);
	world_deinit();
}
END_TEST

START_TEST(serves_a_part_of_the_connections_in_each_pass)
{
	struct ends e[3 * JSL_IO_WATCH_TURN];
	uint64_t sent;

	world_init();
	for (size_t i = 0; i < JSL_COUNT(e); i++)
		e[i] = open_ends(&world.box);
	sent = world.stats.relay_sent_bytes;
	for (size_t i = 0; i < JSL_COUNT(e); i++)
		put(e[i].program, "x");
	event_base_loop(world.base, EVLOOP_ONCE);
	ck_assert_uint_le(world.stats.relay_sent_bytes - sent, JSL_IO_WATCH_TURN);
	for (size_t i = 0; i < JSL_COUNT(e); i++) {
		expect(e[i].server, "x");
		close_ends(e[i]);
	}
	world_deinit();
}
END_TEST

START_TEST(delivers_what_a_program_wrote_before_its_end)
{
	enum { CONNECTIONS = 40 }; /* all are still in the backlog */

	world_init();
	for (int i = 0; i < CONNECTIONS; i++) {
		int program = enter_backlog(&world.box);

		put(program, "event");
		close(program);
	}
	sandbox_end(&world.box);
	for (int i = 0; i < CONNECTIONS; i++) {
		int server = accept_from(world.listener);

		expect(server, "event");
		expect_end(server, 0);
		close(server);
	}
	RUN_UNTIL(world.base, jsl_list_empty(&world.net.relays));
	world_deinit();
}
END_TEST

/* Both ends shut down, and the relay's socket keeps most of the program's bytes. */
static struct stream leave_bytes(void)
{
	const int small = 4096;
	struct stream up = {0};
	struct ends e;

	ck_assert_int_eq(
		setsockopt(world.listener, SOL_SOCKET, SO_RCVBUF, &small, sizeof(small)),
		0);
	e = open_ends(&world.box);
	up.from = e.program;
	up.to = e.server;
	ck_assert_int_eq(shutdown(e.server, SHUT_WR), 0);
	expect_end(e.program, 0);
	RUN_UNTIL(world.base, up.sent >= JSL_RUNNER__CHUNK_BYTES || !send_some(&up));
	close(e.program);
	RUN_UNTIL(world.base,
		  world.stats.relay_open == 0 || evtimer_pending(world.timer, NULL));
	ck_assert_uint_eq(world.stats.relay_open, 1);
	return up;
}

static bool has_received_all(struct stream *s)
{
	receive_some(s);
	return s->received == s->sent;
}

/* Lets the relay look at its last connection again. */
static bool is_released(void)
{
	if (world.stats.relay_open > 0)
		event_active(world.timer, EV_TIMEOUT, 0);
	return world.stats.relay_open == 0;
}

START_TEST(counts_an_ended_connection_until_the_server_has_its_bytes)
{
	struct stream up;

	world_init();
	up = leave_bytes();
	event_active(world.timer, EV_TIMEOUT, 0);
	wait_until_idle(NULL);
	event_base_loop(world.base, EVLOOP_NONBLOCK);
	ck_assert_uint_eq(world.stats.relay_open, 1);
	RUN_UNTIL(world.base, has_received_all(&up));
	expect_end(up.to, 0);
	RUN_UNTIL(world.base, is_released());
	close(up.to);

	up = leave_bytes();
	reset(up.to);
	RUN_UNTIL(world.base, is_released());

	up = leave_bytes();
	sandbox_end(&world.box);
	ck_assert_uint_eq(world.stats.relay_open, 1);
	jsl_runner__relays_end(&world.net);
	close(up.to);
	world_deinit();
}
END_TEST

START_TEST(closes_all_with_the_sandbox)
{
	struct ends half, open;

	world_init();
	half = open_ends(&world.box);
	open = open_ends(&world.box);
	close(half.program);
	expect_end(half.server, 0);
	sandbox_end(&world.box);
	ck_assert_uint_eq(world.stats.relay_open, 1);
	event_active(world.timer, EV_TIMEOUT, 0);
	expect_end(open.server, ECONNRESET);
	ck_assert(jsl_list_empty(&world.net.relays));
	close(half.server);
	close_ends(open);
	world_deinit();
}
END_TEST

START_TEST(w23_delivers_the_last_bytes_before_the_reset)
{
	struct ends open, late;

	world_init();
	open = open_ends(&world.box);
	ck_assert(jsl_runner__relay_flush(world.box.relay));
	late.program = enter_backlog(&world.box);
	world.stats.relay_sent_bytes = 0;
	put(open.program, "open");
	put(late.program, "late");
	RUN_UNTIL(world.base, jsl_runner__relay_flush(world.box.relay));
	jsl_runner__relay_suspend(world.box.relay);
	ck_assert_uint_eq(world.stats.relay_sent_bytes, 8);
	late.server = accept_from(world.listener);
	expect(late.server, "late");
	expect(open.server, "open");
	expect_end(open.server, ECONNRESET);
	expect_end(open.program, ECONNRESET);
	close_ends(open);
	close_ends(late);
	world_deinit();
}
END_TEST

START_TEST(w23_accepts_nothing_while_it_is_suspended)
{
	struct ends e;

	world_init();
	jsl_runner__relay_suspend(world.box.relay);
	e.program = enter_backlog(&world.box);
	event_base_loop(world.base, EVLOOP_NONBLOCK);
	ck_assert_uint_eq(world.stats.relay_open, 0);
	jsl_runner__relay_resume(world.box.relay);
	e.server = accept_from(world.listener);
	close_ends(e);

	jsl_runner__relay_suspend(world.box.relay);
	e.program = enter_backlog(&world.box);
	sandbox_end(&world.box);
	ck_assert_uint_eq(world.stats.relay_open, 0);
	close(e.program);
	world_deinit();
}
END_TEST

SUITE_MAIN("relay_copy", changes_neither_epoll_nor_a_timer_for_a_message,
	   keeps_the_order_for_slow_readers, keeps_a_half_close,
	   passes_a_reset_on_after_the_last_bytes, notices_a_reset_after_a_half_close,
	   gives_up_a_reader_that_sleeps_after_a_reset,
	   serves_a_part_of_the_connections_in_each_pass,
	   delivers_what_a_program_wrote_before_its_end,
	   counts_an_ended_connection_until_the_server_has_its_bytes,
	   closes_all_with_the_sandbox, w23_delivers_the_last_bytes_before_the_reset,
	   w23_accepts_nothing_while_it_is_suspended)

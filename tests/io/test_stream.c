/* SPDX-License-Identifier: BSD-2-Clause */
/* jsl/stream.h on a loop, and a flow that copies one stream into another. */

#include <errno.h>

#include <event2/event.h>

#include "request/flow.h"
#include "../lib/suite.h"

#define BUDGET (100u << 10)

static const char zeros[JSL_STREAM_WINDOW_MAX];
static struct event_base *base;
static struct jsl_stream *reader;
static struct jsl_stream_writer *writer;
static struct jsl_flow_sender sender;
static struct jsl_flow_receiver receiver;
static struct jsl_bytes bytes;
static size_t budget;

static void settle(void)
{
	ck_assert_int_ge(event_base_dispatch(base), 0);
}

static void open_stream(void)
{
	base = event_base_new();
	ck_assert_int_eq(jsl_stream_new(&reader, &writer, base), 0);
}

static void close_writer(int err)
{
	jsl_stream_close(writer, err);
	writer = NULL;
}

static void release_ends(void *arg)
{
	(void)arg;
	close_writer(0);
	jsl_stream_unref(reader);
	reader = NULL;
}

static void finish(void)
{
	release_ends(NULL);
	settle();
	event_base_free(base);
}

/* Consumes all that arrives, and returns the final result of jsl_stream_peek(). */
static int drain(void)
{
	int r;

	(void)jsl_stream_peek(reader, &bytes);
	for (settle(); (r = jsl_stream_peek(reader, &bytes)) == 1; settle())
		jsl_stream_consume(reader, bytes.len);
	return r;
}

/* Writes until no more room comes, and returns the number of bytes. */
static size_t fill(void)
{
	size_t total = 0;

	for (int room; (room = jsl_stream_room(writer)) > 0; settle()) {
		ck_assert_int_eq(jsl_stream_write(writer, zeros, (size_t)room), 0);
		total += (size_t)room;
	}
	return total;
}

START_TEST(room_follows_the_reader)
{
	open_stream();
	jsl_stream_set_window(reader, 1);
	ck_assert_int_eq(jsl_stream_write(writer, "a", 1), -EAGAIN);
	ck_assert_int_eq(jsl_stream_peek(reader, &bytes), -EAGAIN);
	ck_assert_uint_eq(fill(), JSL_STREAM_WINDOW_MIN);
	jsl_stream_consume(reader, 3);
	ck_assert_int_eq(jsl_stream_room(writer), 3);
	finish();
}
END_TEST

START_TEST(a_failure_follows_the_bytes_before_it)
{
	open_stream();
	ck_assert_int_eq(drain(), -EAGAIN);
	ck_assert_int_eq(jsl_stream_write(writer, "ab", 2), 0);
	ck_assert_int_eq(jsl_stream_write(writer, "c", 1), 0);
	close_writer(-EIO);
	ck_assert_int_eq(jsl_stream_error(reader), -EIO);
	ck_assert_int_eq(jsl_stream_peek(reader, &bytes), 1);
	ck_assert_uint_eq(bytes.len, 3);
	ck_assert_mem_eq(bytes.data, "abc", 3);
	ck_assert_int_eq(drain(), -EIO);
	finish();
}
END_TEST

START_TEST(a_callback_may_release_both_ends)
{
	open_stream();
	jsl_stream_on_readable(reader, release_ends, NULL);
	ck_assert_ptr_nonnull(reader);
	settle();
	ck_assert_ptr_null(reader);
	finish();
}
END_TEST

/* ---- flows ---- */

static void to_receiver(void *arg, const struct jsl_flow_frame *frame)
{
	jsl_flow_receiver_deliver(arg, frame);
}

static void to_sender(void *arg, const struct jsl_flow_frame *frame)
{
	jsl_flow_sender_deliver(arg, frame);
}

static void exchange_frames(void *arg)
{
	(void)arg;
	while (jsl_flow_sender_next(&sender, to_receiver, &receiver) ||
	       jsl_flow_receiver_next(&receiver, to_sender, &sender))
		continue;
	if (sender.done)
		jsl_flow_sender_deinit(&sender);
	if (receiver.done)
		jsl_flow_receiver_deinit(&receiver, -ECONNRESET);
}

static void open_flow(void)
{
	struct jsl_stream_writer *copy;

	open_stream();
	jsl_flow_sender_init(&sender, reader, exchange_frames, NULL);
	jsl_stream_unref(reader);
	ck_assert_int_eq(jsl_stream_new(&reader, &copy, base), 0);
	budget = BUDGET;
	jsl_flow_receiver_init(&receiver, copy, &budget, exchange_frames, NULL);
	settle();
	ck_assert_int_eq(jsl_stream_room(writer), 0);
	ck_assert_int_eq(drain(), -EAGAIN);
}

START_TEST(a_window_grows_within_the_budget)
{
	size_t total;

	open_flow();
	total = fill();
	ck_assert_uint_eq(total, JSL_STREAM_WINDOW_MAX + JSL_STREAM_WINDOW_MIN);
	ck_assert_int_eq(drain(), -EAGAIN);
	ck_assert_uint_eq(receiver.window, 64u << 10);
	total += fill();
	close_writer(0);
	ck_assert_int_eq(drain(), 0);
	ck_assert_uint_eq(jsl_stream_position(reader), total);
	ck_assert_uint_eq(budget, BUDGET);
	finish();
}
END_TEST

START_TEST(a_failure_passes_a_stalled_reader)
{
	open_flow();
	(void)fill();
	close_writer(-EIO);
	settle();
	ck_assert_int_eq(jsl_stream_error(reader), -ECONNABORTED);
	finish();
}
END_TEST

START_TEST(data_beyond_the_credit_fails_both_ends)
{
	const struct jsl_flow_frame flood = {.kind = JSL_FLOW_DATA,
					     .data = {zeros, JSL_STREAM_WINDOW_MIN + 1}};

	open_flow();
	jsl_flow_receiver_deliver(&receiver, &flood);
	jsl_flow_receiver_deliver(&receiver,
				  &(struct jsl_flow_frame){.kind = JSL_FLOW_END});
	exchange_frames(NULL);
	ck_assert_int_eq(drain(), -EPROTO);
	ck_assert_int_eq(jsl_stream_room(writer), -EPIPE);
	finish();
}
END_TEST

SUITE_MAIN("stream", room_follows_the_reader, a_failure_follows_the_bytes_before_it,
	   a_callback_may_release_both_ends, a_window_grows_within_the_budget,
	   a_failure_passes_a_stalled_reader, data_beyond_the_credit_fails_both_ends)

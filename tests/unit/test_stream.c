/* SPDX-License-Identifier: BSD-2-Clause */
/* The buffer of jsl/stream.h: room, copies and callbacks. */

#include "../lib/stream_loop.h"
#include "../lib/suite.h"

static const uint8_t zeros[JSL_STREAM_WINDOW_MAX];
static struct stream_loop loop;
static struct jsl_stream *stream;
static struct jsl_stream_writer *writer;
static struct jsl_bytes bytes;

static void open_stream(void)
{
	stream_loop_init(&loop);
	ck_assert_int_eq(stream_loop_new(&loop, &stream, &writer), 0);
	ck_assert_int_eq(jsl_stream_room(writer), 0);
	ck_assert_int_eq(jsl_stream_peek(stream, &bytes), -EAGAIN);
}

static void release_both_ends(void *arg)
{
	(void)arg;
	jsl_stream_unref(stream);
	ck_assert_int_eq(jsl_stream_write(writer, "x", 1), -EPIPE);
	jsl_stream_close(writer, 0);
}

/* Returns the number of pieces. */
static unsigned consume_all(void)
{
	unsigned n = 0;

	for (; jsl_stream_peek(stream, &bytes) == 1; n++)
		jsl_stream_consume(stream, bytes.len);
	return n;
}

START_TEST(a_smaller_window_takes_no_room_away)
{
	open_stream();
	jsl_stream_set_window(stream, 0);
	ck_assert_int_eq(jsl_stream_write(writer, zeros, sizeof(zeros)), 0);
	ck_assert_int_eq(jsl_stream_write(writer, zeros, 1), -EAGAIN);
	(void)consume_all();
	ck_assert_int_eq(jsl_stream_room(writer), JSL_STREAM_WINDOW_MIN);
	ck_assert_uint_eq(jsl_stream_position(stream), sizeof(zeros));
	release_both_ends(NULL);
}
END_TEST

START_TEST(a_backlog_of_small_writes_has_few_pieces)
{
	open_stream();
	while (jsl_stream_write(writer, zeros, 100) == 0)
		;
	ck_assert_uint_le(jsl_blob_len(jsl_stream_blob(stream)), 1024);
	ck_assert_uint_le(consume_all(), 16);
	ck_assert_ptr_null(jsl_stream_blob(stream));
	release_both_ends(NULL);
}
END_TEST

static bool is_shared(size_t blob_len, size_t len)
{
	struct jsl_blob *blob = jsl_blob_new(zeros, blob_len);
	bool shared;

	ck_assert_int_eq(jsl_stream_write_blob(writer, blob, jsl_blob_data(blob), len),
			 0);
	ck_assert_int_eq(jsl_stream_write(writer, "x", 1), 0);
	ck_assert_mem_eq(jsl_blob_data(blob), zeros, blob_len);
	shared = jsl_stream_blob(stream) == blob;
	jsl_blob_unref(blob);
	(void)consume_all();
	return shared;
}

START_TEST(only_a_large_part_of_a_blob_is_shared)
{
	open_stream();
	ck_assert(is_shared(65536, 32768));
	ck_assert(!is_shared(65536, 32767));
	ck_assert(!is_shared(100, 100));
	release_both_ends(NULL);
}
END_TEST

START_TEST(a_failure_follows_the_bytes)
{
	open_stream();
	ck_assert_int_eq(jsl_stream_write(writer, "x", 1), 0);
	jsl_stream_close(writer, -EAGAIN);
	ck_assert_int_eq(jsl_stream_error(stream), -ECONNABORTED);
	ck_assert_uint_eq(consume_all(), 1);
	ck_assert_int_eq(jsl_stream_peek(stream, &bytes), -ECONNABORTED);
	jsl_stream_unref(stream);
	ck_assert_uint_eq(loop.streams, 0);
}
END_TEST

START_TEST(a_callback_may_release_both_ends)
{
	open_stream();
	jsl_stream_on_readable(stream, release_both_ends, NULL);
	jsl_stream_on_writable(writer, release_both_ends, NULL);
	ck_assert_uint_eq(loop.streams, 1);
	ck_assert(stream_loop_step(&loop, 0));
	ck_assert(!stream_loop_step(&loop, 0));
	ck_assert_uint_eq(loop.streams, 0);
}
END_TEST

SUITE_MAIN("stream", a_smaller_window_takes_no_room_away,
	   a_backlog_of_small_writes_has_few_pieces,
	   only_a_large_part_of_a_blob_is_shared, a_failure_follows_the_bytes,
	   a_callback_may_release_both_ends)

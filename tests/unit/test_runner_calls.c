/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The parts of an instance that need no process: its calls, their frames, and its lines.
 */

#include "config.h"

#include <stdio.h>
#include <string.h>

#include "../lib/suite.h"
#include "base/big_endian.h"
#include "runner/instance/call_frame.h"
#include "runner/instance/lines.h"

enum { WALL_MS = 100, WALL_US = WALL_MS * 1000, AHEAD_US = JSL_INSTANCE_AHEAD_MS * 1000 };

static const struct jsl_call_result ok = {.status = JSL_STATUS_OK};
static const struct jsl_call_result late = {.status = JSL_STATUS_TIME_LIMIT};

static void answer(struct jsl_runner__calls *c, struct jsl_runner__call *call,
		   uint64_t now_us)
{
	jsl_runner__calls_settle(c, call, &ok, NULL, now_us);
	jsl_runner__calls_leave(c, call, now_us);
}

static struct jsl_call_result pop(struct jsl_runner__calls *c)
{
	struct jsl_runner__call call;

	ck_assert(jsl_runner__calls_pop(c, &call));
	return call.result;
}

START_TEST(w4_an_id_is_good_for_one_answer)
{
	struct jsl_runner__calls c;
	struct jsl_runner__call *call;
	uint32_t id;

	ck_assert_int_eq(jsl_runner__calls_init(&c, 1, WALL_MS), 0);
	ck_assert_ptr_null(jsl_runner__calls_find(&c, 0));
	ck_assert_ptr_null(jsl_runner__calls_find(&c, UINT32_MAX));
	call = jsl_runner__calls_open(&c, NULL, 1);
	id = call->id;
	ck_assert_ptr_eq(jsl_runner__calls_find(&c, id), call);
	answer(&c, call, 8);
	ck_assert_ptr_null(jsl_runner__calls_find(&c, id));
	ck_assert_uint_eq(pop(&c).run_us, 7);
	ck_assert_ptr_eq(jsl_runner__calls_open(&c, NULL, 9), call);
	ck_assert_ptr_null(jsl_runner__calls_find(&c, id));
	jsl_runner__calls_deinit(&c);
}
END_TEST

START_TEST(w6_wall_time_counts_from_the_real_start)
{
	struct jsl_runner__call *first, *second;
	struct jsl_runner__calls c;

	ck_assert_int_eq(jsl_runner__calls_init(&c, 1, WALL_MS), 0);
	first = jsl_runner__calls_open(&c, NULL, 0);
	second = jsl_runner__calls_open(&c, NULL, 0);
	answer(&c, first, 5000);
	ck_assert_int_eq(pop(&c).status, JSL_STATUS_OK);
	ck_assert_uint_eq(jsl_runner__calls_deadline(&c), 5000 + WALL_US);
	ck_assert(!jsl_runner__calls_expire(&c, &late, 4999 + WALL_US));
	ck_assert(jsl_runner__calls_expire(&c, &late, 5000 + WALL_US));
	ck_assert_int_eq(pop(&c).status, JSL_STATUS_TIME_LIMIT);
	/* It keeps its place, and its late answer is no forgery. */
	ck_assert_ptr_eq(jsl_runner__calls_find(&c, second->id), second);
	ck_assert_int_eq(jsl_runner__calls_open(&c, NULL, 0)->place, JSL_PLACE_AHEAD);
	jsl_runner__calls_deinit(&c);
}
END_TEST

START_TEST(w5_calls_behind_a_slow_one_come_back_but_keep_their_room)
{
	struct jsl_runner__call *last = NULL;
	struct jsl_runner__calls c;

	ck_assert_int_eq(jsl_runner__calls_init(&c, 1, WALL_MS), 0);
	for (int i = 0; i <= JSL_INSTANCE_AHEAD_MAX; i++)
		last = jsl_runner__calls_open(&c, NULL, 0);
	ck_assert(!jsl_runner__calls_expire(&c, &late, AHEAD_US));
	ck_assert(jsl_list_empty(&c.due));
	ck_assert(!jsl_runner__calls_expire(&c, &late, jsl_runner__calls_deadline(&c)));
	for (int i = 0; i < JSL_INSTANCE_AHEAD_MAX; i++)
		ck_assert(!pop(&c).started);
	ck_assert_ptr_null(jsl_runner__calls_open(&c, NULL, AHEAD_US));
	jsl_runner__calls_leave(&c, last, AHEAD_US);
	ck_assert_ptr_nonnull(jsl_runner__calls_open(&c, NULL, AHEAD_US));
	jsl_runner__calls_deinit(&c);
}
END_TEST

/** Of four calls two have a place. Returns a digit for each: 1 if it counts as started.
 */
static int abort_after(uint64_t calls_read, bool blind)
{
	struct jsl_runner__calls c;
	int started = 0;

	ck_assert_int_eq(jsl_runner__calls_init(&c, 2, WALL_MS), 0);
	for (uint64_t i = 0; i < 4; i++)
		jsl_runner__calls_open(&c, NULL, 0)->offset = i;
	c.blind = blind;
	jsl_runner__calls_abort(&c, &late, calls_read, 1);
	for (int i = 0; i < 4; i++)
		started = 10 * started + pop(&c).started;
	jsl_runner__calls_deinit(&c);
	return started;
}

START_TEST(w5_the_end_gives_back_only_calls_that_surely_never_ran)
{
	ck_assert_int_eq(abort_after(0, false), 0);
	ck_assert_int_eq(abort_after(1, false), 1000);
	ck_assert_int_eq(abort_after(4, false), 1100);
	ck_assert_int_eq(abort_after(3, true), 1110);
}
END_TEST

/** True if a frame of @type with one field is accepted. */
static bool accepts(uint8_t type, uint8_t tag, const void *data, uint32_t len)
{
	uint8_t *field = calloc(1, JSL_RUNNER__FIELD_HEAD + len);
	struct jsl_runner__report report;
	bool accepted;

	field[0] = tag;
	jsl_put_be32(field + 1, len);
	if (data != NULL)
		memcpy(field + JSL_RUNNER__FIELD_HEAD, data, len);
	accepted = jsl_runner__report_read(
		type,
		(struct jsl_runner__reader){field, field + JSL_RUNNER__FIELD_HEAD + len},
		&report);
	free(field);
	return accepted;
}

START_TEST(w4_frames_are_checked)
{
	ck_assert(accepts(JSL_FRAME_ANSWER, JSL_TAG_BODY, NULL, JSL_ANSWER_BODY_MAX));
	ck_assert(
		!accepts(JSL_FRAME_ANSWER, JSL_TAG_BODY, NULL, JSL_ANSWER_BODY_MAX + 1));
	ck_assert(
		accepts(JSL_FRAME_ANSWER, JSL_TAG_HEADERS, NULL, JSL_ANSWER_HEADERS_MAX));
	ck_assert(!accepts(JSL_FRAME_ANSWER, JSL_TAG_HEADERS, NULL,
			   JSL_ANSWER_HEADERS_MAX + 2));
	ck_assert(!accepts(JSL_FRAME_ANSWER, JSL_TAG_HEADERS, "a\0b", 3));
	ck_assert(!accepts(JSL_FRAME_ANSWER, JSL_TAG_HEADERS, "a", 2));
	ck_assert(!accepts(JSL_FRAME_ANSWER, JSL_TAG_ID, NULL, 3));
	ck_assert(!accepts(JSL_FRAME_FAILED, JSL_TAG_OUTCOME, NULL, 1));
	ck_assert(!accepts(JSL_FRAME_FAILED, JSL_TAG_OUTCOME, "\xff", 1));
	ck_assert(!accepts(JSL_FRAME_LOG, JSL_TAG_STREAM, "\3", 1));
	ck_assert(!accepts(JSL_FRAME_LOG, JSL_TAG_TEXT, NULL, JSL_INSTANCE_LINE_MAX + 1));
	ck_assert(accepts(JSL_FRAME_LOG, 200, NULL, 1));
}
END_TEST

static void print(struct jsl_runner__lines *l, const char *text, uint64_t now_us)
{
	jsl_runner__lines_split(l, JSL_INSTANCE_STDOUT,
				(struct jsl_bytes){text, strlen(text)}, now_us);
}

static void expect_line(struct jsl_runner__lines *l, const char *text, size_t len)
{
	struct jsl_runner__line *line = jsl_runner__lines_pop(l);

	ck_assert_ptr_nonnull(line);
	ck_assert_uint_eq(line->len, len);
	ck_assert_mem_eq(line->text, text, len);
	ck_assert_str_eq(line->request_id, "");
	free(line);
}

START_TEST(output_becomes_lines)
{
	static char longest[JSL_INSTANCE_LINE_MAX + 1];
	struct jsl_runner__lines l;

	memset(longest, 'x', JSL_INSTANCE_LINE_MAX);
	jsl_runner__lines_init(&l);
	print(&l, "a", 0);
	print(&l, "b\n\n", 0);
	print(&l, longest, 0);
	print(&l, "\n", 0);
	print(&l, longest, 0);
	print(&l, "c", 0);
	jsl_runner__lines_add(&l, JSL_INSTANCE_STDERR, (struct jsl_bytes){"r\n1", 3},
			      (struct jsl_bytes){"d", 1}, 0);
	jsl_runner__lines_flush(&l);
	expect_line(&l, "ab", 2);
	expect_line(&l, "", 0);
	expect_line(&l, longest, JSL_INSTANCE_LINE_MAX);
	expect_line(&l, longest, JSL_INSTANCE_LINE_MAX);
	expect_line(&l, "d", 1);
	expect_line(&l, "c", 1);
	ck_assert_ptr_null(jsl_runner__lines_pop(&l));
}
END_TEST

START_TEST(w6_a_flood_is_dropped_with_a_note)
{
	static const char note[] =
		"dropped 5 bytes of output: the handler prints too fast";
	enum { FIT = JSL_RUNNER__LINES_BUDGET / JSL_RUNNER__LINE_COST };
	struct jsl_runner__lines l;

	jsl_runner__lines_init(&l);
	for (int i = 0; i < FIT + 5; i++)
		print(&l, "\n", 0);
	print(&l, "next\n", 1000000);
	for (int i = 0; i < FIT; i++)
		free(jsl_runner__lines_pop(&l));
	expect_line(&l, note, strlen(note));
	expect_line(&l, "next", 4);
}
END_TEST

SUITE_MAIN("calls of instances", w4_an_id_is_good_for_one_answer,
	   w6_wall_time_counts_from_the_real_start,
	   w5_calls_behind_a_slow_one_come_back_but_keep_their_room,
	   w5_the_end_gives_back_only_calls_that_surely_never_ran, w4_frames_are_checked,
	   output_becomes_lines, w6_a_flood_is_dropped_with_a_note)

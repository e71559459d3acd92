/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The logs and counts of functions at a worker.
 */

#include "config.h"

#include <stdio.h>
#include <string.h>

#include "app/functions/records.h"
#include "app/store/model/codec.h"
#include "../lib/suite.h"

#define WORKER	   7
#define FIRST_SEQ  1000
#define TAIL_BYTES (64u << 10)
#define NO_CURSOR  UINT64_MAX

static struct jsl_records *all;

static void begin(void)
{
	struct jsl_records_opts opts = {.worker = WORKER,
					.first_seq = FIRST_SEQ,
					.tail_bytes = TAIL_BYTES,
					.total_bytes = 2 * TAIL_BYTES,
					.closed = 2};

	all = jsl_records_new(&opts);
}

static void print(struct jsl_record *r, int lines)
{
	for (int i = 0; i < lines; i++) {
		char text[16];
		struct jsl_record_line line = {
			.time_us = 5,
			.version = 2,
			.instance = 3,
			.stream = FUNCTIONS__STREAM__STDERR,
			.request_id = i % 2 == 0 ? "id" : NULL,
			.text = {text, (size_t)sprintf(text, "%d", i)}};

		jsl_record_log(all, r, &line);
	}
}

/* The reply is valid until the next one. */
static const void *
ask(struct jsl_blob *(*answer)(const struct jsl_records *, struct jsl_bytes),
    const ProtobufCMessage *query, const ProtobufCMessageDescriptor *type)
{
	static void *last;
	struct jsl_blob *bytes = jsl_store_pack(query);
	struct jsl_blob *reply = answer(
		all, (struct jsl_bytes){jsl_blob_data(bytes), jsl_blob_len(bytes)});

	ck_assert_ptr_nonnull(reply);
	jsl_store_release(last);
	last = jsl_store_unpack(type, jsl_store_bytes(reply));
	jsl_blob_unref(bytes);
	jsl_blob_unref(reply);
	return last;
}

static const Functions__Logs *logs(const char *name, uint64_t owner, uint64_t after,
				   uint32_t most)
{
	Functions__LogsQuery q = FUNCTIONS__LOGS_QUERY__INIT;
	Functions__Cursor other = FUNCTIONS__CURSOR__INIT, own = other;
	Functions__Cursor *cursors[] = {&other, &own};

	own.worker = WORKER;
	own.after = after;
	q.name = (char *)name;
	q.owner = owner;
	q.cursors = cursors;
	q.n_cursors = after == NO_CURSOR ? 1 : 2;
	JSL_STORE_SET(&q, max_lines, most);
	return ask(jsl_records_logs, &q.base, &functions__logs__descriptor);
}

static const Functions__Counts *counts(const char *name)
{
	Functions__CountsQuery q = FUNCTIONS__COUNTS_QUERY__INIT;

	q.name = (char *)name;
	return ask(jsl_records_counts, &q.base, &functions__counts__descriptor);
}

START_TEST(a_call_gets_its_own_last_lines)
{
	Functions__LogsQuery q = FUNCTIONS__LOGS_QUERY__INIT;
	const Functions__Logs *l;

	begin();
	print(jsl_record_open(all, "a", 1), 10);
	q.name = (char *)"a";
	q.owner = 1;
	q.request_id = (char *)"id";
	JSL_STORE_SET(&q, max_bytes, 3);
	l = ask(jsl_records_logs, &q.base, &functions__logs__descriptor);
	ck_assert_uint_eq(l->n_lines, 2);
	ck_assert_mem_eq(l->lines[0]->text.data, "6", 1);
	ck_assert_mem_eq(l->lines[1]->text.data, "8", 1);
	q.request_id = (char *)"other";
	l = ask(jsl_records_logs, &q.base, &functions__logs__descriptor);
	ck_assert_uint_eq(l->n_lines, 0);
	jsl_records_free(all);
}
END_TEST

START_TEST(a_new_reader_gets_the_last_lines)
{
	const Functions__Logs *l;

	begin();
	print(jsl_record_open(all, "a", 1), 10);
	l = logs("a", 1, NO_CURSOR, 2);
	ck_assert_uint_eq(l->n_lines, 2);
	ck_assert_mem_eq(l->lines[0]->text.data, "8", 1);
	ck_assert_str_eq(l->lines[0]->request_id, "id");
	ck_assert_ptr_null(l->lines[1]->request_id);
	ck_assert_uint_eq(l->lines[1]->time_us, 5);
	ck_assert_uint_eq(l->lines[1]->version, 2);
	ck_assert_uint_eq(l->lines[1]->instance, 3);
	ck_assert(!l->more && !l->missed);
	jsl_records_free(all);
}
END_TEST

START_TEST(a_follower_gets_each_line_once)
{
	const Functions__Logs *l;
	uint64_t seq = FIRST_SEQ;

	begin();
	l = logs("a", 1, NO_CURSOR, 0);
	print(jsl_record_open(all, "a", 1), 10);
	do {
		l = logs("a", 1, l->after, 3);
		for (size_t i = 0; i < l->n_lines; i++)
			ck_assert_uint_eq(l->lines[i]->seq, ++seq);
	} while (l->more);
	ck_assert_uint_eq(seq, FIRST_SEQ + 10);
	ck_assert_uint_eq(logs("a", 1, l->after, 3)->n_lines, 0);
	ck_assert_uint_eq(logs("a", 1, 2 * FIRST_SEQ, 0)->n_lines, 10);
	jsl_records_free(all);
}
END_TEST

START_TEST(another_owner_of_the_name_reads_nothing)
{
	begin();
	print(jsl_record_open(all, "a", 1), 10);
	ck_assert_uint_eq(logs("a", 2, NO_CURSOR, 0)->n_lines, 0);
	jsl_records_free(all);
}
END_TEST

START_TEST(floods_push_out_only_their_own_lines)
{
	static const char *const names[] = {"b", "c", "d", "e"};

	begin();
	print(jsl_record_open(all, "a", 1), 10);
	for (size_t i = 0; i < JSL_COUNT(names); i++) {
		print(jsl_record_open(all, names[i], 2), 5000);
		ck_assert_uint_le(jsl_records_bytes(all),
				  jsl_min(i + 1, 2) * TAIL_BYTES + 2000);
	}
	ck_assert_uint_eq(logs("a", 1, FIRST_SEQ, 0)->n_lines, 10);
	ck_assert(!logs("a", 1, FIRST_SEQ, 0)->missed);
	ck_assert(logs("e", 2, FIRST_SEQ, 0)->missed);
	ck_assert_mem_eq(logs("e", 2, NO_CURSOR, 1)->lines[0]->text.data, "4999", 4);
	jsl_records_free(all);
}
END_TEST

START_TEST(a_cursor_from_before_a_restart_has_missed_lines)
{
	begin();
	for (int lines = 0; lines < 2; lines++) {
		const Functions__Logs *l = logs("a", 1, FIRST_SEQ - 1, 0);

		ck_assert(l->missed);
		ck_assert(!logs("a", 1, l->after, 0)->missed);
		ck_assert(
			logs("a", 1, 2 * FIRST_SEQ, 0)->missed); /* the clock went back */
		ck_assert(!logs("a", 1, 0, 0)->missed);
		print(jsl_record_open(all, "a", 1), 1);
	}
	jsl_records_free(all);
}
END_TEST

START_TEST(unread_lines_of_a_dropped_record_are_missed)
{
	static const char *const names[] = {"a", "b", "c"};

	begin();
	for (size_t i = 0; i < JSL_COUNT(names); i++) {
		struct jsl_record *r = jsl_record_open(all, names[i], 1);

		print(r, 2);
		jsl_record_close(all, r);
	}
	ck_assert(logs("a", 1, FIRST_SEQ + 1, 0)->missed);
	ck_assert(!logs("a", 1, FIRST_SEQ + 2, 0)->missed);
	ck_assert(!logs("other", 1, FIRST_SEQ, 0)->missed);
	print(jsl_record_open(all, "a", 1), 1);
	ck_assert(logs("a", 1, FIRST_SEQ + 1, 0)->missed);
	jsl_records_free(all);
}
END_TEST

START_TEST(a_long_line_is_cut)
{
	static const char text[2 * TAIL_BYTES];
	struct jsl_record_line line = {.stream = FUNCTIONS__STREAM__FAILED,
				       .text = {text, sizeof(text)}};

	begin();
	jsl_record_log(all, jsl_record_open(all, "a", 1), &line);
	ck_assert_uint_eq(logs("a", 1, 0, 0)->lines[0]->text.len, JSL_RECORDS_TEXT_MAX);
	jsl_records_free(all);
}
END_TEST

START_TEST(open_records_and_the_last_closed_ones_stay)
{
	static const char *const names[] = {"b", "c", "b", "d"};

	begin();
	jsl_record_count(jsl_record_open(all, "a", 1))->starts = 4;
	for (size_t i = 0; i < JSL_COUNT(names); i++)
		jsl_record_close(all, jsl_record_open(all, names[i], 1));
	ck_assert_uint_eq(counts(NULL)->n_of, 3);
	ck_assert_uint_eq(counts("c")->n_of, 0);
	ck_assert_uint_eq(counts("a")->of[0]->starts, 4);
	jsl_records_free(all);
}
END_TEST

START_TEST(a_malformed_query_has_no_reply)
{
	struct jsl_bytes bad = {"\x0a\x7f", 2};

	begin();
	ck_assert_ptr_null(jsl_records_logs(all, bad));
	ck_assert_ptr_null(jsl_records_counts(all, bad));
	jsl_records_free(all);
}
END_TEST

SUITE_MAIN("records", a_call_gets_its_own_last_lines, a_new_reader_gets_the_last_lines,
	   a_follower_gets_each_line_once, another_owner_of_the_name_reads_nothing,
	   floods_push_out_only_their_own_lines,
	   a_cursor_from_before_a_restart_has_missed_lines,
	   unread_lines_of_a_dropped_record_are_missed, a_long_line_is_cut,
	   open_records_and_the_last_closed_ones_stay, a_malformed_query_has_no_reply)

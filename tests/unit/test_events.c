/* SPDX-License-Identifier: BSD-2-Clause */
/* The parser of Server-Sent Events gives the same events however a stream is split. */

#include "config.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "../lib/suite.h"
#include "app/client/api/events.h"

#define MAX_BYTES 300

static char trace[1000];

static int record(void *arg, const char *name, const char *data, size_t len)
{
	const struct client_events *e = arg;
	size_t at = strlen(trace);

	snprintf(trace + at, sizeof(trace) - at, "[%s|%s|%.*s]", e->last_id, name,
		 (int)len, data);
	return strcmp(name, "stop") == 0 ? 7 : 0;
}

static struct client_events parser;

static void begin(void)
{
	client_events_reset(&parser);
	parser = (struct client_events){
		.on_event = record, .arg = &parser, .max_bytes = MAX_BYTES};
	trace[0] = '\0';
}

static int feed(const char *text)
{
	return client_events_feed(&parser, text, strlen(text));
}

static const char stream[] = ": comment\n\n"
			     "id: 1\nevent: job\ndata: {\"a\": 1}\n\n"
			     "event:out\r\ndata:  \xc3\xa4\r\ndata\r\nid:2\r\n\r\n"
			     "retry: 5\rdatas: no\rdata: b\r\r"
			     "event: empty\nid: 3\n\n"
			     "id: 4\0\ndata:\n\n"
			     "id: 5\ndata: incomplete\n";
static const char events[] =
	"[1|job|{\"a\": 1}][2|out| \xc3\xa4\n][2|message|b][3|message|]";

#define LEN (sizeof(stream) - 1)

START_TEST(any_three_pieces_give_the_same_events)
{
	for (size_t i = 0; i <= LEN; i++) {
		for (size_t j = i; j <= LEN; j++) {
			begin();
			if (client_events_feed(&parser, stream, i) != 0 ||
			    client_events_feed(&parser, stream + i, j - i) != 0 ||
			    client_events_feed(&parser, stream + j, LEN - j) != 0 ||
			    strcmp(trace, events) != 0)
				ck_abort_msg("split at %zu and %zu: %s", i, j, trace);
		}
	}
}
END_TEST

START_TEST(pieces_of_any_size_give_the_same_events)
{
	for (size_t size = 1; size <= LEN; size++) {
		begin();
		for (size_t at = 0; at < LEN; at += size)
			ck_assert_int_eq(
				client_events_feed(&parser, stream + at,
						   size < LEN - at ? size : LEN - at),
				0);
		ck_assert_str_eq(trace, events);
	}
}
END_TEST

START_TEST(an_incomplete_event_leaves_nothing)
{
	static const char cut[] = "id: 2\nevent: lost\ndata: b\n";

	for (size_t len = 0; len < sizeof(cut); len++) {
		begin();
		ck_assert_int_eq(feed("id: 1\ndata: a\n\n"), 0);
		ck_assert_int_eq(client_events_feed(&parser, cut, len), 0);
		client_events_reset(&parser);
		ck_assert_str_eq(parser.last_id, "1");
		ck_assert_int_eq(feed("data: c\n\n"), 0);
		ck_assert_str_eq(trace, "[1|message|a][1|message|c]");
	}
}
END_TEST

START_TEST(the_reader_stops_the_parser)
{
	begin();
	ck_assert_int_eq(feed("event: stop\ndata: a\n\ndata: b\n\n"), 7);
	ck_assert_str_eq(trace, "[|stop|a]");
}
END_TEST

static void repeat(const char *text, size_t n)
{
	for (size_t i = 0; i < n; i++)
		ck_assert_int_eq(feed(text), 0);
}

START_TEST(lines_data_and_ids_are_bounded)
{
	begin();
	repeat("x", MAX_BYTES);
	ck_assert_int_eq(feed("x"), -EMSGSIZE);
	begin();
	repeat("data: x\n", MAX_BYTES / 2);
	ck_assert_int_eq(feed("data: x\n"), -EMSGSIZE);
	for (size_t over = 0; over <= 1; over++) {
		begin();
		repeat("id: ", 1);
		repeat("1", CLIENT_EVENT_WORD_MAX + over);
		ck_assert_int_eq(feed("\n"), over ? -EMSGSIZE : 0);
	}
}
END_TEST

SUITE_MAIN("events", any_three_pieces_give_the_same_events,
	   pieces_of_any_size_give_the_same_events, an_incomplete_event_leaves_nothing,
	   the_reader_stops_the_parser, lines_data_and_ids_are_bounded)

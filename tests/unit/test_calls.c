/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The pure parts of calls at a gateway: the headers of answers, the merge of logs, and
 * the counts. tests/integration/api/calls.py uses them with a real handler.
 */

#include "config.h"

#include <event2/buffer.h>
#include <stdio.h>
#include <string.h>

#include "../lib/suite.h"
#include "app/gateway/functions/log_merge.h"
#include "app/gateway/invoke/headers.h"
#include "app/gateway/stats/counts.h"
#include "base/util.h"

/* ---- headers ---- */

#define PAIRS(text) ((struct jsl_bytes){text, sizeof(text) - 1})

static struct jsl_headers_out out;

/* Returns NULL for an invalid answer. */
static const char *lines(struct jsl_bytes pairs, unsigned int flags)
{
	if (jsl_headers_out(pairs, flags, &out) != NULL)
		return NULL;
	out.lines[out.len] = '\0';
	return out.lines;
}

START_TEST(refuses_headers_that_would_split_an_answer)
{
	const struct jsl_bytes rows[] = {
		PAIRS("X-A\0b\r\nC: d\0"), PAIRS("X-A\0b\n\0"), PAIRS("X-A\0\x7f\0"),
		PAIRS("X-A: b\0c\0"),	   PAIRS(" X-A\0b\0"),	PAIRS("\0b\0"),
		PAIRS("X-A\0b"),	   PAIRS("X-A\0"),	PAIRS("Date\0\r\0"),
	};

	for (size_t i = 0; i < JSL_COUNT(rows); i++)
		ck_assert_msg(lines(rows[i], JSL_HEADERS_OWN_HOST) == NULL, "row %zu", i);
	ck_assert_str_eq(lines(PAIRS("X-A\0b\t\xfc\0X-B\0\0"), 0),
			 "X-A: b\t\xfc\r\nX-B: \r\n");
}
END_TEST

START_TEST(has_room_for_the_most_headers)
{
	static char pairs[JSL_ANSWER_HEADERS_MAX + 2];
	size_t n = JSL_ANSWER_HEADERS_MAX / 3;

	for (size_t i = 0; i <= n; i++)
		pairs[3 * i] = 'a';
	ck_assert_uint_eq(
		strlen(lines((struct jsl_bytes){pairs, 3 * n}, JSL_HEADERS_OWN_HOST)),
		5 * n);
	ck_assert_ptr_null(
		lines((struct jsl_bytes){pairs, 3 * n + 3}, JSL_HEADERS_OWN_HOST));
}
END_TEST

START_TEST(takes_only_a_number_for_a_length)
{
	ck_assert_str_eq(lines(PAIRS("content-length\0"
				     "12\0"),
			       0),
			 "");
	ck_assert_uint_eq(out.content_length, 12);
	ck_assert_str_eq(lines(PAIRS("Content-Length\0"
				     "12, 3\0"),
			       0),
			 "");
	ck_assert_uint_eq(out.content_length, JSL_HTTP_UNKNOWN_LEN);
}
END_TEST

START_TEST(removes_only_the_domain_of_a_cookie)
{
	ck_assert_str_eq(
		lines(PAIRS("set-cookie\0domain=\"a;\tDOMAIN\t=b\"; Domains=c;Domain;\0"),
		      JSL_HEADERS_OWN_HOST),
		"set-cookie: domain=\"a; Domains=c;\r\n");
}
END_TEST

START_TEST(passes_only_harmless_links_and_challenges_on_the_gateways_host)
{
	static const struct {
		const char *name, *value;
		bool passes;
	} rows[] = {
		{"Link", "<?page=2>; rel=next", true},
		{"link", "</a?rel=x>; REL=\"prev first\" , </b>; rel=last", true},
		{"Link", "</barrel=1>; rel=\"https://example.org/order\"", true},
		{"Link", "</keys>; rel=preload; as=fetch", false},
		{"Link", "</a>; rel=next, </b>;Rel = prefetch", false},
		{"Link", "</a>; rel=\"alternate\tstylesheet\"", false},
		{"Link", "</a>; rel=\"next, preload\"", false},
		{"Link", "</a>; rel=\"a:\\\" preload\"", false},
		{"Link", "</a>; rel*=UTF-8''preload", false},
		{"Link", "</a>; rel=\"next", false},
		{"WWW-Authenticate", "Bearer", true},
		{"WWW-Authenticate", "bearer realm=\"a, \\\"b\\\"\", error=c", true},
		{"WWW-Authenticate", "Basic realm=\"Bearer\"", false},
		{"WWW-Authenticate", "Bearer realm=a, Basic realm=b", false},
		{"WWW-Authenticate", "Bearer realm=\"a\",Negotiate", false},
		{"WWW-Authenticate", "Bearer realm=\"a\\", false},
		{"WWW-Authenticate", "Bearers", false},
	};

	for (size_t i = 0; i < JSL_COUNT(rows); i++) {
		char text[100];
		const char *end =
			stpcpy(stpcpy(text, rows[i].name) + 1, rows[i].value) + 1;
		struct jsl_bytes pair = {text, (size_t)(end - text)};

		ck_assert_str_ne(lines(pair, JSL_HEADERS_OWN_HOST), "");
		ck_assert_ptr_nonnull(lines(pair, 0));
		ck_assert_msg((out.len > 0) == rows[i].passes, "%s", rows[i].value);
		ck_assert_uint_eq(out.n_dropped, !rows[i].passes);
	}
}
END_TEST

START_TEST(removes_the_headers_that_connection_names)
{
	ck_assert_str_eq(lines(PAIRS("X-A\0a\0Connection\0close, x-a\0Connection\0X-B\0"
				     "X-B\0b\0X-C\0c\0Date\0d\0"),
			       0),
			 "X-C: c\r\n");
	ck_assert_uint_eq(out.n_dropped, 0);
}
END_TEST

/* ---- logs ---- */

#define LINES 3

struct worker {
	Functions__Logs logs;
	Functions__Line lines[LINES], *pointers[LINES];
};

/* The reply to @after, of a worker whose lines 1 to 3 have @times. Their version is odd
 * or even. */
static const Functions__Logs *reply(struct worker *w, const uint64_t times[LINES],
				    uint64_t after)
{
	w->logs = (Functions__Logs){.lines = w->pointers, .after = LINES};
	for (uint64_t i = after; i < LINES; i++) {
		w->lines[i] = (Functions__Line){
			.seq = i + 1, .time_us = times[i], .version = 1 + i % 2};
		w->pointers[w->logs.n_lines++] = &w->lines[i];
	}
	return &w->logs;
}

/* Returns the times of a page, and advances @cursor. The clock of worker 11 has jumped
 * back. */
static const char *page(char *cursor, size_t limit, bool newest, uint64_t version)
{
	static const uint64_t times[2][LINES] = {{1, 4, 8}, {2, 6, 3}};
	static char text[2 * LINES + 1];
	struct jsl_log_merge m = {.version = version};
	struct jsl_log_line taken[2 * LINES];
	struct worker workers[2];
	size_t n;

	ck_assert(jsl_log_cursor_parse(cursor, &m.cursor));
	for (uint64_t i = 0; i < 2; i++)
		ck_assert(jsl_log_merge_add(
			&m, 10 + i,
			reply(&workers[i], times[i],
			      jsl_log_cursor_after(&m.cursor, 10 + i))));
	n = jsl_log_merge_take(&m, limit, newest, taken);
	for (size_t i = 0; i < n; i++)
		text[i] = (char)('0' + taken[i].line->time_us);
	text[n] = '\0';
	jsl_log_cursor_format(&m.cursor, cursor);
	return text;
}

START_TEST(gives_each_line_once_in_the_order_of_its_worker)
{
	char cursor[JSL_LOG_CURSOR_MAX] = "ff.9";

	ck_assert_str_eq(page(cursor, 1, false, 0), "1");
	ck_assert_str_eq(page(cursor, 3, false, 0), "246");
	ck_assert_str_eq(cursor, "ff.9-a.2-b.2");
	ck_assert_str_eq(page(cursor, 3, false, 0), "38");
	ck_assert_str_eq(page(cursor, 3, false, 0), "");
}
END_TEST

START_TEST(passes_all_older_lines_after_the_newest)
{
	char cursor[JSL_LOG_CURSOR_MAX] = "";

	ck_assert_str_eq(page(cursor, 2, true, 0), "48");
	ck_assert_str_eq(cursor, "a.3-b.3");
	cursor[0] = '\0';
	ck_assert_str_eq(page(cursor, 6, false, 2), "46");
	ck_assert_str_eq(cursor, "a.3-b.3");
}
END_TEST

START_TEST(ends_a_page_where_a_worker_has_ended_its_own)
{
	static const uint64_t times[2][LINES] = {{1, 2, 3}, {4, 5, 6}};
	struct jsl_log_merge m = {.from_us = 2};
	struct jsl_log_line taken[2 * LINES];
	struct worker workers[2];
	Functions__Logs cut = *reply(&workers[0], times[0], 0);

	cut.more = true;
	ck_assert(jsl_log_merge_add(&m, 10, &cut));
	ck_assert(jsl_log_merge_add(&m, 11, reply(&workers[1], times[1], 0)));
	ck_assert_uint_eq(jsl_log_merge_take(&m, JSL_COUNT(taken), false, taken), 2);
	ck_assert_uint_eq(jsl_log_cursor_after(&m.cursor, 11), 0);
	ck_assert(m.more);
}
END_TEST

START_TEST(refuses_what_is_no_cursor)
{
	static const char *const rows[] = {"1",	    "1.",   ".1",
					   "1.2-",  "-1.2", "1.2-1.3",
					   "1.0x2", "1.A",  "1.10000000000000000"};
	char text[JSL_LOG_CURSOR_MAX];
	struct jsl_log_cursor c;

	for (size_t i = 0; i < JSL_COUNT(rows); i++)
		ck_assert_msg(!jsl_log_cursor_parse(rows[i], &c), "%s", rows[i]);
	for (c.n = 0; c.n < JSL_LOG_WORKERS_MAX; c.n++)
		c.of[c.n] = (struct jsl_log_position){UINT64_MAX - c.n, UINT64_MAX};
	jsl_log_cursor_format(&c, text);
	ck_assert(jsl_log_cursor_parse(text, &c) && c.n == JSL_LOG_WORKERS_MAX);
}
END_TEST

/* ---- counts ---- */

static struct jsl_catalog *catalog;
static struct jsl_history *history;
static struct jsl_counts counts;

static void begin_counts(void)
{
	static const uint8_t seed[16];

	catalog = jsl_catalog_new(&(struct jsl_catalog_opts){0});
	history = jsl_history_new(0);
	jsl_counts_init(&counts, catalog, history, seed);
}

static void end_counts(void)
{
	jsl_counts_deinit(&counts);
	jsl_history_free(history);
	jsl_catalog_free(catalog);
}

START_TEST(bounds_the_labels_of_metrics)
{
	struct evbuffer *buf = evbuffer_new();
	char name[16];
	const Store__Endpoint e = {.name = name};
	const char *text;

	begin_counts();
	for (int i = 0; i < JSL_COUNTS_LABELS + 7; i++) {
		snprintf(name, sizeof(name), "f%d", i);
		jsl_counts_add(&counts, jsl_counts_open(&counts, &e), 200, false, 1);
		jsl_counts_add_event(&counts, jsl_counts_open(&counts, &e),
				     JSL_CALL_WOKEN);
	}
	jsl_counts_metrics(&counts, buf);
	evbuffer_add(buf, "", 1);
	text = (const char *)evbuffer_pullup(buf, -1);
	ck_assert(strstr(text, "calls_total{function=\"f99\"} 1\n") != NULL);
	ck_assert(strstr(text, "calls_total{function=\"_other\"} 7\n") != NULL);
	ck_assert(strstr(text, "wakes_total{function=\"f99\"} 1\n") != NULL);
	ck_assert(strstr(text, "wakes_total{function=\"_other\"} 7\n") != NULL);
	ck_assert(strstr(text, "f100") == NULL);
	evbuffer_free(buf);
	end_counts();
}
END_TEST

static void expect_counts(const Store__Endpoint *e, const char *expected)
{
	json_t *o = jsl_counts_json(&counts, e, 2);
	char *text = json_dumps(o, JSON_COMPACT | JSON_REAL_PRECISION(15));

	ck_assert_str_eq(text, expected);
	free(text);
	json_decref(o);
}

START_TEST(counts_calls_for_their_owner)
{
	Store__Endpoint e = {.name = (char *)"f", .owner = 1};

	begin_counts();
	for (int i = 0; i < 10; i++)
		jsl_counts_add(&counts, jsl_counts_open(&counts, &e), i < 8 ? 499 : 500,
			       i == 9, i < 9 ? 200 : 7000);
	expect_counts(
		&e,
		"{\"calls\":10,\"errors\":2,\"cold_starts\":1,\"latency_ms\":{\"mean\":0."
		"88,\"p50\":0.25,\"p90\":0.25,\"p99\":7.0},\"instances\":2}");
	e.owner = 2;
	expect_counts(&e, "{\"calls\":0,\"errors\":0,\"cold_starts\":0,\"latency_ms\":"
			  "null,\"instances\":2}");
	end_counts();
}
END_TEST

static uint64_t end_step(void)
{
	uint64_t calls = jsl_counts_end_step(&counts);

	jsl_history_advance(history, jsl_history_deadline(history));
	jsl_history_publish(history);
	return calls;
}

START_TEST(passes_each_step_to_the_history_and_keeps_the_total)
{
	const Store__Endpoint e = {.name = (char *)"f", .owner = 1};
	struct jsl_history_use first, second;
	struct jsl_key id;

	begin_counts();
	id = jsl_counts_open(&counts, &e);
	jsl_counts_add(&counts, id, 200, false, 200);
	jsl_counts_add(&counts, id, 500, true, 7000);
	ck_assert_uint_eq(end_step(), 2);
	jsl_counts_add(&counts, id, 200, false, 120);
	ck_assert_uint_eq(end_step(), 1);
	first = jsl_history_use(history, id, 0);
	second = jsl_history_use(history, id, 1);
	ck_assert(first.calls == 2 && first.errors == 1 && first.cold_starts == 1);
	ck_assert(first.p50_us == 250 && first.p99_us == 7000);
	ck_assert(second.calls == 1 && second.errors == 0 && second.cold_starts == 0);
	ck_assert(second.p50_us == 120 && second.p99_us == 120);

	jsl_counts_add(&counts, id, 200, false, 680);
	expect_counts(
		&e,
		"{\"calls\":4,\"errors\":1,\"cold_starts\":1,\"latency_ms\":{\"mean\":"
		"2.0,\"p50\":0.25,\"p90\":7.0,\"p99\":7.0},\"instances\":2}");
	end_counts();
}
END_TEST

START_TEST(forgets_the_history_of_a_deleted_function)
{
	const Store__Endpoint e = {.name = (char *)"f", .owner = 1};
	struct jsl_key id;

	begin_counts();
	id = jsl_counts_open(&counts, &e);
	ck_assert_uint_eq(end_step(), 0);
	ck_assert_uint_eq(jsl_history_watched(history), 0);
	jsl_counts_add(&counts, id, 200, false, 1);
	ck_assert_uint_eq(end_step(), 1);
	jsl_counts_add(&counts, id, 200, false, 1);
	counts.observer.on_change(&counts, 1); /* the catalog lacks the function */
	ck_assert_uint_eq(jsl_history_use(history, id, 1).calls, 0);
	ck_assert_uint_eq(end_step(), 1);
	ck_assert_uint_eq(end_step(), 0);
	ck_assert_uint_eq(jsl_history_watched(history), 0);
	end_counts();
}
END_TEST

SUITE_MAIN("calls", refuses_headers_that_would_split_an_answer,
	   has_room_for_the_most_headers, takes_only_a_number_for_a_length,
	   removes_only_the_domain_of_a_cookie,
	   passes_only_harmless_links_and_challenges_on_the_gateways_host,
	   removes_the_headers_that_connection_names,
	   gives_each_line_once_in_the_order_of_its_worker,
	   passes_all_older_lines_after_the_newest,
	   ends_a_page_where_a_worker_has_ended_its_own, refuses_what_is_no_cursor,
	   bounds_the_labels_of_metrics, counts_calls_for_their_owner,
	   passes_each_step_to_the_history_and_keeps_the_total,
	   forgets_the_history_of_a_deleted_function)

/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The logs of functions at a worker (W17), on a real file system. The linker wraps the
 * writes and the measurement of free space, so that a test can fill or stall the disk.
 */

#include "config.h"

#include <errno.h>
#include <glob.h>
#include <limits.h>
#include <semaphore.h>
#include <stdatomic.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "../lib/suite.h"
#include "app/logs/logs_int.h"
#include "app/store/model/codec.h"
#include "loop.h"
#include "remove_dir.h"

#define MB	  (UINT64_C(1) << 20)
#define WORKER	  7
#define START_US  UINT64_C(1767225600000000) /* the start of 2026 */
#define NO_CURSOR UINT64_MAX
#define LONG_LINE 8000

/* ---- the disk ---- */

static _Atomic uint64_t free_bytes = UINT64_MAX, writable_bytes = UINT64_MAX;
static atomic_bool should_stall, is_stalled;
static sem_t released;

ssize_t __real_write(int fd, const void *data, size_t len);
ssize_t __wrap_write(int fd, const void *data, size_t len);
uint64_t __wrap_jsl_disk_measure_dir(const char *path);

ssize_t __wrap_write(int fd, const void *data, size_t len)
{
	if (atomic_exchange(&should_stall, false)) {
		is_stalled = true;
		sem_wait(&released);
	}
	if (writable_bytes == 0) {
		errno = ENOSPC;
		return -1;
	}
	len = jsl_min(len, writable_bytes);
	writable_bytes -= len;
	return __real_write(fd, data, len);
}

uint64_t __wrap_jsl_disk_measure_dir(const char *path)
{
	(void)path;
	return free_bytes;
}

/* ---- the worker ---- */

enum function { A, B, C, FUNCTIONS };

static struct jsl_logs_key keys[FUNCTIONS] = {{"a", 1, 1}, {"b", 2, 2}, {"c", 2, 3}};
static unsigned printed[FUNCTIONS]; /* each line begins with its index */
static uint64_t now_us = START_US, version = 1;
static char dir[] = "/tmp/jsl-test.XXXXXX";
static struct jsl_logs_opts opts;
static struct jsl_logs *logs;
static Functions__Logs *reply;
static unsigned replies, warnings;

static bool identify(void *arg, const char *name, struct jsl_logs_key *ret_key)
{
	(void)arg;
	*ret_key = keys[name[0] - 'a'];
	return true;
}

static void on_reply(void *arg, uint64_t id, struct jsl_blob *data)
{
	(void)arg;
	(void)id;
	jsl_store_release(reply);
	reply = jsl_store_unpack(&functions__logs__descriptor, jsl_store_bytes(data));
	replies++;
}

static void on_message(void *arg, enum jsl_log_level level, const char *module,
		       const char *text)
{
	(void)arg;
	(void)module;
	warnings += level == JSL_LOG_WARN && strstr(text, "the disk is full") != NULL;
}

/* Waits until the thread has only failed writes left. */
static void settle(void)
{
	RUN_UNTIL(opts.base, logs->turn.kind == JSL_LOGS__IDLE &&
				     jsl_list_empty(&logs->fresh.waiting));
}

static void start(void)
{
	opts.wall_us = ++now_us;
	ck_assert_int_eq(jsl_logs_new(&logs, &opts), 0);
	jsl_logs_sweep(logs);
}

static void restart(void)
{
	jsl_logs_free(logs);
	start();
}

static void begin(uint64_t owner_mb, uint64_t total_mb)
{
	static const struct jsl_log node_log = {.fn = on_message, .level = JSL_LOG_INFO};

	ck_assert_ptr_nonnull(mkdtemp(dir));
	ck_assert_int_eq(chdir(dir), 0);
	sem_init(&released, 0, 0);
	opts = (struct jsl_logs_opts){.base = event_base_new(),
				      .node_log = &node_log,
				      .worker = WORKER,
				      .files = {total_mb > 0 ? "logs" : NULL,
						owner_mb * MB, total_mb * MB, 100 * MB},
				      .identify = identify,
				      .reply = on_reply};
	start();
}

static void end(void)
{
	jsl_logs_free(logs);
	event_base_free(opts.base);
	remove_dir(dir);
}

static void crash(void)
{
	jsl_logs_free(logs);
	ck_assert_int_eq(unlink("logs/stopped"), 0);
}

static void print(enum function f, unsigned lines, int width)
{
	struct jsl_function_log *log = jsl_logs_open(logs, &keys[f]);
	static char text[2 * JSL_LOGS_TEXT_MAX];

	while (lines-- > 0) {
		struct jsl_logs_entry e = {.time_us = ++now_us,
					   .version = version,
					   .worker = WORKER,
					   .instance = 3,
					   .stream = FUNCTIONS__STREAM__STDERR,
					   .request_id =
						   printed[f] % 2 == 0 ? "id" : NULL,
					   .text.data = text};

		e.text.len = (size_t)snprintf(text, sizeof(text), "%-*u.", width,
					      printed[f]++);
		jsl_logs_append(log, e);
	}
	jsl_logs_close(log);
}

/* The path of match @i, valid until the next call; NULL if there are fewer. */
static const char *find(const char *pattern, size_t i)
{
	static glob_t found;

	globfree(&found);
	return glob(pattern, 0, NULL, &found) == 0 && i < found.gl_pathc
		       ? found.gl_pathv[i]
		       : NULL;
}

static struct stat stat_of(const char *path)
{
	struct stat st;

	ck_assert(path != NULL && stat(path, &st) == 0);
	return st;
}

static uint64_t bytes_of(const char *pattern)
{
	uint64_t bytes = 0;
	const char *path;

	for (size_t i = 0; (path = find(pattern, i)) != NULL; i++)
		bytes += (uint64_t)stat_of(path).st_size;
	return bytes;
}

/* ---- the reader ---- */

static Functions__LogsQuery filter = FUNCTIONS__LOGS_QUERY__INIT;

static void send_query(enum function f, uint64_t after, uint32_t most)
{
	Functions__Cursor cursor = FUNCTIONS__CURSOR__INIT, *cursors[] = {&cursor};
	jsl_autounref struct jsl_blob *data = NULL;
	Functions__LogsQuery q = filter;

	cursor.worker = after != NO_CURSOR ? WORKER : WORKER + 1;
	cursor.after = after;
	q.name = keys[f].name;
	q.owner = filter.owner != 0 ? filter.owner : keys[f].owner;
	q.cursors = cursors;
	q.n_cursors = 1;
	JSL_STORE_SET(&q, max_lines, most);
	data = jsl_store_pack(&q.base);
	jsl_logs_query(logs, f,
		       (struct jsl_bytes){jsl_blob_data(data), jsl_blob_len(data)});
}

static const Functions__Logs *ask(enum function f, uint64_t after, uint32_t most)
{
	unsigned before = replies;

	send_query(f, after, most);
	RUN_UNTIL(opts.base, replies > before);
	ck_assert_ptr_nonnull(reply);
	return reply;
}

static unsigned number_in(const Functions__Line *line)
{
	return (unsigned)strtoul((const char *)line->text.data, NULL, 10);
}

struct reading {
	unsigned lines, dropped, next_index;
	bool missed;
	uint64_t cursor;
};

/* Reads all pages. Lines must ascend, and a note begins with its number of lost lines. */
static struct reading read_all(enum function f, uint64_t cursor)
{
	struct reading r = {.cursor = cursor};

	do {
		r.cursor = ask(f, r.cursor, 700)->after;
		r.missed |= reply->missed;
		for (size_t i = 0; i < reply->n_lines; i++) {
			unsigned n = number_in(reply->lines[i]);

			if (reply->lines[i]->stream == FUNCTIONS__STREAM__NOTE) {
				r.dropped += n;
				continue;
			}
			ck_assert_uint_ge(n, r.next_index);
			r.next_index = n + 1;
			r.lines++;
		}
	} while (reply->more);
	return r;
}

static void expect_whole(enum function f)
{
	struct reading r = read_all(f, 0);

	ck_assert_uint_eq(r.lines, printed[f]);
	ck_assert(!r.missed && r.dropped == 0);
}

static void expect_counted_gap(enum function f)
{
	struct reading r = read_all(f, 0);

	ck_assert(r.missed && r.dropped > 0);
	ck_assert_uint_eq(r.lines + r.dropped, printed[f]);
	ck_assert_uint_eq(r.next_index, printed[f]);
}

/* ---- reading ---- */

START_TEST(files_have_the_documented_format_and_modes)
{
	const char *path = "logs/a.1.0000000000000001/0000000000000000.jsonl";
	char text[256];
	FILE *file;

	umask(0077);
	begin(1, 1);
	print(A, 1, 0);
	settle();
	file = fopen(path, "re");
	ck_assert(file != NULL && fgets(text, sizeof(text), file) != NULL);
	fclose(file);
	ck_assert_str_eq(text,
			 "{\"time\":\"2026-01-01T00:00:00.000002Z\","
			 "\"seq\":1767225600000002,\"function\":\"a\",\"owner\":1,"
			 "\"version\":1,\"worker\":7,\"instance\":3,"
			 "\"request_id\":\"id\",\"kind\":\"stderr\",\"text\":\"0.\"}\n");
	ck_assert_uint_eq(stat_of(path).st_mode & 0777, 0640);
	ck_assert_uint_eq(stat_of(find("logs/a.*", 0)).st_mode & 0777, 0750);
	ck_assert_uint_eq(stat_of("logs").st_mode & 0777, 0750);
	end();
}
END_TEST

START_TEST(readers_get_each_line_once_from_files_and_memory)
{
	begin(2, 2);
	print(A, 3000, 300);
	settle();
	print(A, 5, 0);
	expect_whole(A);
	ask(A, NO_CURSOR, 0);
	ck_assert_uint_gt(reply->n_lines, 600);
	for (size_t i = 0; i < reply->n_lines; i++)
		ck_assert_uint_eq(number_in(reply->lines[i]), 3005 - reply->n_lines + i);
	print(A, 1, JSL_LOGS_TEXT_MAX + 10);
	ck_assert_uint_eq(read_all(A, reply->after).lines, 1);
	ck_assert_uint_eq(reply->lines[0]->text.len, JSL_LOGS_TEXT_MAX);
	end();
}
END_TEST

START_TEST(a_query_selects_a_time_a_version_or_a_call)
{
	begin(1, 1);
	for (version = 1; version <= 3; version++)
		print(A, 1000, 0);
	restart();
	JSL_STORE_SET(&filter, from_us, START_US + 1502);
	ck_assert_uint_eq(read_all(A, 0).lines, 1500);
	JSL_STORE_SET(&filter, version, 2);
	ck_assert_uint_eq(read_all(A, 0).lines, 500);
	print(A, 10, 0);
	filter.request_id = (char *)"id";
	JSL_STORE_SET(&filter, max_bytes, 7);
	ck_assert_uint_eq(ask(A, 0, 0)->n_lines, 2);
	ck_assert_uint_eq(number_in(reply->lines[0]), 3006);
	end();
}
END_TEST

/* ---- restarts ---- */

START_TEST(only_a_crash_makes_a_cursor_miss_lines)
{
	struct reading r;
	uint64_t old;

	begin(1, 1);
	r = read_all(A, 0);
	print(A, 2, 0);
	restart();
	r = read_all(A, r.cursor);
	ck_assert(r.lines == 2 && !r.missed);
	print(A, 3, 0);
	crash();
	start();
	old = r.cursor;
	r = read_all(A, old);
	ck_assert(r.lines == 3 && r.missed);
	restart();
	ck_assert(read_all(A, old).missed);
	ck_assert(!read_all(A, r.cursor).missed);
	end();
}
END_TEST

START_TEST(lines_ascend_after_the_clock_is_set_back)
{
	begin(1, 1);
	print(A, 3, LONG_LINE);
	crash();
	now_us -= 1000;
	start();
	print(A, 2, 0);
	expect_whole(A);
	ck_assert_uint_eq(ask(A, START_US + 1000, 0)->n_lines, 2);
	ck_assert(reply->missed);
	restart();
	expect_whole(A);
	end();
}
END_TEST

START_TEST(a_torn_line_is_harmless)
{
	begin(1, 1);
	for (unsigned lines = 1; lines <= 2; lines++) {
		const char *path;

		print(A, lines, 0);
		crash();
		path = find("logs/a.*/*", 0);
		ck_assert_int_eq(truncate(path, stat_of(path).st_size - 5), 0);
		printed[A]--;
		start();
	}
	print(A, 2, 0);
	restart();
	expect_whole(A);
	end();
}
END_TEST

START_TEST(lines_of_deleted_files_are_missed)
{
	begin(1, 1);
	print(A, 2000, 0);
	restart();
	settle();
	ck_assert_int_eq(unlink(find("logs/a.*/*", 1)), 0);
	ck_assert(read_all(A, 0).missed);
	restart();
	ck_assert(read_all(A, 0).missed);
	remove_dir("logs");
	print(A, 2, 0);
	restart();
	ck_assert_uint_eq(read_all(A, 0).lines, 2);
	end();
}
END_TEST

/* ---- deletion ---- */

START_TEST(a_log_ends_with_its_function_or_its_owner)
{
	struct jsl_function_log *lingering;

	begin(1, 1);
	for (enum function f = A; f < FUNCTIONS; f++)
		print(f, 1, 0);
	settle();
	lingering = jsl_logs_open(logs, &keys[A]);
	keys[A].identity++;
	jsl_logs_sweep(logs);
	jsl_logs_append(lingering, (struct jsl_logs_entry){0});
	jsl_logs_close(lingering);
	settle();
	ck_assert_ptr_null(find("logs/a.*", 0));
	keys[B].owner++;
	restart();
	ck_assert_uint_eq(read_all(A, 0).lines + read_all(B, 0).lines, 0);
	settle();
	ck_assert_ptr_null(find("logs/b.*", 0));
	expect_whole(C);
	filter.owner = 9;
	ck_assert_uint_eq(read_all(C, 0).lines, 0);
	end();
}
END_TEST

START_TEST(an_open_log_may_be_ahead_of_the_catalog)
{
	const struct jsl_logs_key coming = {"a", 1, 5};
	struct jsl_function_log *log;

	begin(1, 1);
	log = jsl_logs_open(logs, &coming);
	jsl_logs_append(log, (struct jsl_logs_entry){.stream = FUNCTIONS__STREAM__START});
	jsl_logs_sweep(logs);
	keys[A] = coming;
	jsl_logs_close(log);
	ck_assert_uint_eq(ask(A, 0, 0)->n_lines, 1);
	end();
}
END_TEST

/* ---- limits ---- */

static void expect_flood_within(uint64_t mb)
{
	print(A, 10, 0);
	print(B, 10, 0);
	print(C, 500, LONG_LINE);
	restart();
	expect_whole(A);
	expect_whole(B);
	ck_assert(read_all(C, 0).missed);
	ck_assert_uint_eq(read_all(C, 0).next_index, printed[C]);
	ck_assert_uint_le(bytes_of("logs/[bc].*/*"), mb * MB);
	ck_assert_uint_gt(bytes_of("logs/c.*/*"), mb * MB / 2);
	end();
}

START_TEST(a_flood_stays_within_the_quota_of_its_owner)
{
	begin(1, 100);
	expect_flood_within(1);
}
END_TEST

START_TEST(a_flood_stays_within_the_total)
{
	begin(100, 2);
	expect_flood_within(2);
}
END_TEST

START_TEST(a_flood_leaves_as_much_space_as_it_takes)
{
	free_bytes = 102 * MB;
	begin(100, 100);
	expect_flood_within(2);
}
END_TEST

START_TEST(a_log_that_has_lost_its_only_file_says_so)
{
	begin(100, 100);
	print(B, 100, LONG_LINE);
	print(C, 50, LONG_LINE);
	opts.files.owner_bytes = MB;
	restart();
	restart();
	ck_assert(ask(B, 0, 0)->missed && reply->n_lines == 0);
	expect_whole(C);
	end();
}
END_TEST

START_TEST(a_disk_at_its_reserve_drops_lines_and_says_so)
{
	free_bytes = 100 * MB;
	begin(100, 100);
	print(A, 10, 0);
	print(B, 1100, LONG_LINE);
	settle();
	ck_assert_ptr_null(find("logs/*", 0));
	expect_counted_gap(B);
	ck_assert_uint_eq(jsl_logs_stats(logs).dropped_lines, read_all(B, 0).dropped);
	ck_assert_uint_eq(warnings, 1);
	free_bytes = UINT64_MAX;
	restart();
	expect_whole(A);
	expect_counted_gap(B);
	end();
}
END_TEST

START_TEST(a_partial_write_loses_and_repeats_nothing)
{
	writable_bytes = 500;
	begin(1, 1);
	print(A, 10, 0);
	RUN_UNTIL(opts.base, warnings == 1);
	writable_bytes = UINT64_MAX;
	restart();
	expect_whole(A);
	end();
}
END_TEST

START_TEST(a_stalled_disk_holds_up_only_the_readers_of_files)
{
	should_stall = true;
	begin(100, 100);
	print(B, 10, 0);
	RUN_UNTIL(opts.base, is_stalled);
	print(A, 10, 0);
	print(B, 2000, LONG_LINE);
	ck_assert_uint_le(jsl_logs_stats(logs).memory_bytes, 9 * MB);
	expect_whole(A);
	replies = 0;
	for (int i = 0; i < 9; i++)
		send_query(B, 0, 0);
	ck_assert(replies == 1 && reply == NULL);
	jsl_logs_cancel(logs, B);
	sem_post(&released);
	settle();
	ck_assert_uint_eq(replies, 1);
	expect_counted_gap(B);
	end();
}
END_TEST

START_TEST(without_a_directory_the_newest_lines_are_in_memory)
{
	uint64_t cursor;

	begin(0, 0);
	print(A, 100, LONG_LINE);
	expect_counted_gap(A);
	cursor = reply->after;
	restart();
	ck_assert(read_all(A, cursor).missed);
	ck_assert_ptr_null(find("*", 0));
	end();
}
END_TEST

SUITE_MAIN("function_logs", files_have_the_documented_format_and_modes,
	   readers_get_each_line_once_from_files_and_memory,
	   a_query_selects_a_time_a_version_or_a_call,
	   only_a_crash_makes_a_cursor_miss_lines,
	   lines_ascend_after_the_clock_is_set_back, a_torn_line_is_harmless,
	   lines_of_deleted_files_are_missed, a_log_ends_with_its_function_or_its_owner,
	   an_open_log_may_be_ahead_of_the_catalog,
	   a_flood_stays_within_the_quota_of_its_owner, a_flood_stays_within_the_total,
	   a_flood_leaves_as_much_space_as_it_takes,
	   a_log_that_has_lost_its_only_file_says_so,
	   a_disk_at_its_reserve_drops_lines_and_says_so,
	   a_partial_write_loses_and_repeats_nothing,
	   a_stalled_disk_holds_up_only_the_readers_of_files,
	   without_a_directory_the_newest_lines_are_in_memory)

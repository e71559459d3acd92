/* SPDX-License-Identifier: BSD-2-Clause */
/* Cutting a thread dump out of a JVM's output. */

#include "config.h"

#include <errno.h>
#include <string.h>

#include "../lib/suite.h"
#include "runner/instance/dump.h"

#define HEAD "Full thread dump OpenJDK:\n\n\"main\"\n\n"
#define TAIL "JNI global refs: 4\n\n\nFound 1 deadlock.\n\nHeap\n total 1K\n"
#define CUT  "\njsl: the rest of this section is missing\n\n"

static struct jsl_runner__lines lines;

static struct jsl_runner__dump *begin(void)
{
	jsl_runner__lines_init(&lines);
	return jsl_runner__dump_new(&lines, 0);
}

static bool add(struct jsl_runner__dump *d, const char *text)
{
	return jsl_runner__dump_add(d, (struct jsl_bytes){text, strlen(text)}, 0);
}

static void expect_line(const char *text)
{
	struct jsl_runner__line *line = jsl_runner__lines_pop(&lines);

	ck_assert(line != NULL && line->len == strlen(text));
	ck_assert_mem_eq(line->text, text, line->len);
	free(line);
}

/** Frees @d. */
static void expect_ending(struct jsl_runner__dump *d, const char *text)
{
	ck_assert_int_eq(d->err, 0);
	ck_assert(d->len >= strlen(text) && d->len <= JSL_THREAD_DUMP_BYTES_MAX);
	ck_assert_mem_eq(d->text + d->len - strlen(text), text, strlen(text));
	ck_assert_ptr_null(jsl_runner__lines_pop(&lines));
	free(d);
}

START_TEST(other_output_stays_in_the_log)
{
	struct jsl_runner__dump *d = begin();

	for (const char *c = "before\n2026-12-29 10:00:00\n" HEAD TAIL; *c != '\0'; c++)
		ck_assert(!jsl_runner__dump_add(d, (struct jsl_bytes){c, 1}, 0));
	ck_assert(add(d, "\nafter\n"));
	expect_line("before");
	expect_line("after");
	ck_assert_uint_eq(d->len, strlen(HEAD TAIL));
	expect_ending(d, HEAD TAIL);
}
END_TEST

START_TEST(a_dump_that_is_too_long_keeps_its_deadlocks)
{
	static char flood[2 * JSL_THREAD_DUMP_BYTES_MAX];
	struct jsl_runner__dump *d = begin();

	memset(flood, 'x', sizeof(flood) - 1);
	ck_assert(!add(d, HEAD) && !add(d, flood) && add(d, "\n" TAIL "\n"));
	expect_ending(d, "x" CUT TAIL);
}
END_TEST

START_TEST(only_a_dump_that_has_not_begun_fails)
{
	struct jsl_runner__dump *d = begin();

	jsl_runner__dump_end(d, -ETIMEDOUT, 0);
	ck_assert_int_eq(d->err, -ETIMEDOUT);
	free(d);
	d = begin();
	ck_assert(!add(d, HEAD "half"));
	jsl_runner__dump_end(d, -ETIMEDOUT, 0);
	expect_ending(d, HEAD "half" CUT);
}
END_TEST

SUITE_MAIN("runner dump", other_output_stays_in_the_log,
	   a_dump_that_is_too_long_keeps_its_deadlocks,
	   only_a_dump_that_has_not_begun_fails)

/* SPDX-License-Identifier: BSD-2-Clause */
/* The comparison of outputs: whole, and in pieces beside its plain definition. */

#include <string.h>

#include "../lib/plain_compare.h"
#include "../lib/suite.h"
#include "base/rng.h"
#include "base/util.h"

static const struct {
	enum jsl_compare how;
	double tolerance;
	const char *output, *expected;
	size_t line;
} comparisons[] = {
	{JSL_COMPARE_LINES, 0, "a \nb\t\n\n\n", "a\nb", 0},
	{JSL_COMPARE_LINES, 0, "x\ny\n", "\xef\xbb\xbfx\r\ny\r\n", 0},
	{JSL_COMPARE_LINES, 0, "a\n b\n", "a\nb\n", 2},
	{JSL_COMPARE_LINES, 0, "a\n\nb\n", "a\nb\n", 2},
	{JSL_COMPARE_LINES, 0, "", "a", 1},
	{JSL_COMPARE_LINES, 1, "1.5", "1", 1},
	{JSL_COMPARE_EXACT, 0, "a\n", "a\n", 0},
	{JSL_COMPARE_EXACT, 0, "a\n", "a", 1},
	{JSL_COMPARE_WORDS, 0, " a\n\n b ", "a b", 0},
	{JSL_COMPARE_WORDS, 0, "ab", "a b", 1},
	{JSL_COMPARE_WORDS, 0, "a\nb\nc", "a b", 3},
	{JSL_COMPARE_WORDS, 0, "9007199254740993", "9007199254740992", 1},
	{JSL_COMPARE_WORDS, 1e-3, "0.0005 1.0005E6", "0 1000000", 0},
	{JSL_COMPARE_WORDS, 1e-3, "1.002", "1", 1},
	{JSL_COMPARE_WORDS, 1e-3, "NaN", "1", 1},
	{JSL_COMPARE_WORDS, 1e-3, "5", "1e999", 1},
};

static struct jsl_bytes text(const char *s)
{
	return (struct jsl_bytes){s, strlen(s)};
}

START_TEST(outputs_are_compared_in_three_ways)
{
	for (size_t i = 0; i < JSL_COUNT(comparisons); i++)
		ck_assert_msg(jsl_compare(comparisons[i].how, comparisons[i].tolerance,
					  text(comparisons[i].output),
					  text(comparisons[i].expected)) ==
				      comparisons[i].line,
			      "row %zu", i);
}
END_TEST

#define TEN	"0000000000"
#define HUNDRED TEN TEN TEN TEN TEN TEN TEN TEN TEN TEN
/* With "1." or "1.0" before it, this is the longest number or the shortest other word. */
#define ZEROS HUNDRED HUNDRED HUNDRED TEN TEN TEN TEN TEN TEN TEN TEN TEN "0000000"

static const char *const parts[] = {" ",    "\n",	"\r\n",		"\t", "\n\n", "1",
				    "1.",   "1.0",	"1.0004",	"1e", "-",    "x",
				    "\xef", "\xef\xbb", "\xef\xbb\xbf", ZEROS};

enum { PARTS_MAX = 8 };

struct sample {
	char data[PARTS_MAX * sizeof(ZEROS)];
	size_t len;
};

static void add(struct sample *s, const char *part)
{
	memcpy(s->data + s->len, part, strlen(part));
	s->len += strlen(part);
}

/* Most parts are in both texts, so that many pairs agree or differ late. */
static void make_pair(struct jsl_rng *rng, struct sample *a, struct sample *b)
{
	a->len = b->len = 0;
	for (uint64_t n = jsl_rng_below(rng, PARTS_MAX + 1); n > 0; n--) {
		const char *part = parts[jsl_rng_below(rng, JSL_COUNT(parts))];
		uint64_t where = jsl_rng_below(rng, 8);

		if (where != 0)
			add(a, part);
		if (where != 1)
			add(b, part);
	}
}

START_TEST(no_split_changes_the_verdict)
{
	size_t wrong = 0, agreed = 0, n = 100000;
	struct sample x, y;
	struct jsl_rng rng;

	jsl_rng_init(&rng, 1);
	for (size_t i = 0; i < n; i++) {
		enum jsl_compare how = jsl_min(i % 4, JSL_COMPARE_WORDS);
		double tolerance = i % 4 == 2 ? 0 : 1e-3;
		struct jsl_bytes a, b;
		size_t line;

		make_pair(&rng, &x, &y);
		a = (struct jsl_bytes){x.data, x.len};
		b = (struct jsl_bytes){y.data, y.len};
		line = plain_compare(how, tolerance, a, b);
		agreed += line == 0;
		wrong += jsl_compare(how, tolerance, a, b) != line;
		wrong += compare_in_pieces(how, tolerance, a, b, jsl_rng_next(&rng)) !=
			 line;
	}
	ck_assert_uint_eq(wrong, 0);
	ck_assert(agreed > n / 4 && agreed < n - n / 4);
}
END_TEST

START_TEST(an_endless_word_differs_early)
{
	struct jsl_compare_text a = jsl_compare_text_of(text("a\n1.0" ZEROS), false);
	struct jsl_compare_text b = jsl_compare_text_of(text("a 1 "), false);
	struct jsl_comparison c;

	jsl_compare_begin(&c, JSL_COMPARE_WORDS, 1);
	ck_assert_int_eq(jsl_compare_step(&c, &a, &b), JSL_COMPARE_DIFFERS);
	ck_assert_int_eq(jsl_compare_step(&c, &a, &b), JSL_COMPARE_DIFFERS);
	ck_assert_uint_eq(c.line, 2);
}
END_TEST

SUITE_MAIN("compare", outputs_are_compared_in_three_ways, no_split_changes_the_verdict,
	   an_endless_word_differs_early)

/* SPDX-License-Identifier: BSD-2-Clause */
/* A comparison that has both texts in memory; see plain_compare.h. */

#include <stdlib.h>
#include <string.h>

#include "base/rng.h"
#include "base/utf8.h"
#include "base/util.h"
#include "plain_compare.h"

#define NUMBER_MAX 400 /* characters; printf's %f of the largest double fits */

struct text {
	const char *at, *end;
	size_t line; /* the number of the line at `at` */
};

static bool is_space(char c)
{
	return c == ' ' || (c >= '\t' && c <= '\r');
}

static struct text text_of(struct jsl_bytes b, bool exact)
{
	struct text t = {.at = b.len > 0 ? b.data : "", .line = 1};

	t.end = t.at + b.len;
	if (!exact)
		t.at += jsl_utf8_bom_len(b);
	return t;
}

/* These cut the next line or word off @t. At the end of @t they return an empty one. */

static struct text next_line(struct text *t, bool exact)
{
	const char *newline = memchr(t->at, '\n', (size_t)(t->end - t->at));
	struct text line = {t->at, newline != NULL ? newline + 1 : t->end, t->line};

	t->at = line.end;
	t->line++;
	while (!exact && line.end > line.at && is_space(line.end[-1]))
		line.end--;
	return line;
}

static struct text next_word(struct text *t)
{
	struct text word;

	for (; t->at < t->end && is_space(*t->at); t->at++)
		t->line += *t->at == '\n';
	word = *t;
	while (t->at < t->end && !is_space(*t->at))
		t->at++;
	word.end = t->at;
	return word;
}

/* Only finite decimal numbers count: "NaN", "0x10" and "1e999" are words. */
static bool read_number(struct text word, double *ret_x)
{
	size_t len = (size_t)(word.end - word.at);
	char copy[NUMBER_MAX], *end;

	if (len == 0 || len >= sizeof(copy))
		return false;
	memcpy(copy, word.at, len);
	copy[len] = '\0';
	if (strspn(copy, "0123456789+-.eE") != len)
		return false;
	*ret_x = strtod(copy, &end);
	return end == copy + len && __builtin_isfinite(*ret_x);
}

/* Numbers are read only with a tolerance, because a double cannot hold every long. */
static bool agree(struct text got, struct text wanted, double tolerance)
{
	double x, y, error;

	if (got.end - got.at == wanted.end - wanted.at &&
	    memcmp(got.at, wanted.at, (size_t)(got.end - got.at)) == 0)
		return true;
	if (tolerance <= 0 || !read_number(got, &x) || !read_number(wanted, &y))
		return false;
	error = x > y ? x - y : y - x;
	return error <= tolerance || error <= tolerance * (y < 0 ? -y : y);
}

size_t plain_compare(enum jsl_compare how, double tolerance, struct jsl_bytes output,
		     struct jsl_bytes expected)
{
	bool exact = how == JSL_COMPARE_EXACT, words = how == JSL_COMPARE_WORDS;
	struct text a = text_of(output, exact), b = text_of(expected, exact);

	while (a.at < a.end || b.at < b.end) {
		struct text got = words ? next_word(&a) : next_line(&a, exact);
		struct text wanted = words ? next_word(&b) : next_line(&b, exact);

		if (!agree(got, wanted, words ? tolerance : 0))
			return got.line;
	}
	return 0;
}

static void refill(struct jsl_compare_text *t, struct jsl_bytes all, size_t *given,
		   size_t len)
{
	len = jsl_min(len, all.len - *given);
	t->at = (all.len > 0 ? (const char *)all.data : "") + *given;
	t->end = t->at + len;
	t->ends = *given == all.len;
	*given += len;
}

size_t compare_in_pieces(enum jsl_compare how, double tolerance, struct jsl_bytes output,
			 struct jsl_bytes expected, uint64_t seed)
{
	struct jsl_compare_text a = {0}, b = {0};
	size_t a_given = 0, b_given = 0, piece_max = (size_t)2 << seed % 10;
	struct jsl_comparison c;
	struct jsl_rng rng;

	jsl_rng_init(&rng, seed);
	jsl_compare_begin(&c, how, tolerance);
	for (;;) {
		size_t len = jsl_rng_below(&rng, piece_max);

		switch (jsl_compare_step(&c, &a, &b)) {
		case JSL_COMPARE_NEEDS_OUTPUT: refill(&a, output, &a_given, len); break;
		case JSL_COMPARE_NEEDS_EXPECTED:
			refill(&b, expected, &b_given, len);
			break;
		case JSL_COMPARE_AGREES: return 0;
		case JSL_COMPARE_DIFFERS: return c.line;
		}
	}
}

/* SPDX-License-Identifier: BSD-2-Clause */
/* A comparison that has both texts in memory; see plain_compare.h. */

#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "base/rng.h"
#include "base/util.h"
#include "plain_compare.h"
#include "text/letter_case.h"

#define NUMBER_MAX 400 /* characters; printf's %f of the largest double fits */

struct text {
	const char *at, *end;
	size_t line; /* the number of the line at `at` */
};

struct plain_difference {
	struct jsl_difference value;
	char actual[1024], expected[1024];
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

static size_t char_len(const char *at, const char *end)
{
	return jsl_max(jsl_utf8_char_len((struct jsl_bytes){at, (size_t)(end - at)}), 1);
}

/* Invalid bytes are negative. */
static int64_t next_char(struct text *t, bool ignore_case)
{
	size_t len = char_len(t->at, t->end);
	int64_t c = jsl_utf8_decode(t->at, len);

	t->at += len;
	if (len == 1 && c >= 0x80)
		return -c;
	return ignore_case ? jsl_letter_case_fold((uint32_t)c) : c;
}

/* Returns true if nothing is left of both texts. */
static bool skip_common(struct text *a, struct text *b, bool ignore_case)
{
	struct text x = *a, y = *b;

	while (x.at < x.end && y.at < y.end &&
	       next_char(&x, ignore_case) == next_char(&y, ignore_case)) {
		*a = x;
		*b = y;
	}
	return a->at == a->end && b->at == b->end;
}

/* "0x10", "1e999" and "nan(1)" are words. */
static bool read_number(struct text word, double *ret_x)
{
	size_t len = (size_t)(word.end - word.at);
	char copy[NUMBER_MAX], *end;

	if (len == 0 || len >= sizeof(copy))
		return false;
	memcpy(copy, word.at, len);
	copy[len] = '\0';
	*ret_x = strtod(copy, &end);
	return end == copy + len && strpbrk(copy, "xX(") == NULL &&
	       (isfinite(*ret_x) || strpbrk(copy, "nN") != NULL);
}

/* Numbers are read only with a tolerance, because a double cannot hold every long. */
static bool agree(struct text got, struct text wanted, struct jsl_compare_rules rules)
{
	struct text a = got, b = wanted;
	double x, y;

	if (skip_common(&a, &b, rules.ignore_case))
		return true;
	if (rules.how != JSL_COMPARE_WORDS || rules.tolerance <= 0 ||
	    !read_number(got, &x) || !read_number(wanted, &y))
		return false;
	if (!isfinite(x) || !isfinite(y))
		return x == y || (isnan(x) && isnan(y));
	return fabs(x - y) <= rules.tolerance || fabs(x - y) <= rules.tolerance * fabs(y);
}

/* Writes the characters of @line that are near the one at @at. */
static struct jsl_excerpt show(struct text line, const char *at, char *room)
{
	struct jsl_excerpt e = {.line = line.line, .column = 1};
	char *to = room;

	for (const char *c = line.at; c < at; c += char_len(c, line.end))
		e.column++;
	for (uint64_t column = 1; line.at < line.end; column++) {
		int64_t c = next_char(&line, false);

		if (column + JSL_EXCERPT_REACH + 1 == e.column ||
		    column == e.column + JSL_EXCERPT_REACH)
			to = stpcpy(to, "…");
		else if (column + JSL_EXCERPT_REACH >= e.column &&
			 column < e.column + JSL_EXCERPT_REACH)
			to += jsl_utf8_encode(c < 0 ? 0xfffd : (uint32_t)c, to);
	}
	e.text = (struct jsl_bytes){room, (size_t)(to - room)};
	return e;
}

/* The line of @all that has the byte @at, without its newline. */
static struct text line_at(struct text all, const char *at, size_t number, bool exact)
{
	struct text line = {at, at, number};

	while (line.at > all.at && line.at[-1] != '\n')
		line.at--;
	while (line.end < all.end && *line.end != '\n')
		line.end++;
	if (!exact && line.end > at && line.end[-1] == '\r')
		line.end--;
	return line;
}

/* @got and @wanted are the lines or words of the texts @a and @b that differ. */
static void describe(struct plain_difference *d, struct jsl_compare_rules rules,
		     struct text a, struct text b, struct text got, struct text wanted)
{
	bool exact = rules.how == JSL_COMPARE_EXACT;
	struct text x = {got.at, a.end, 0}, y = {wanted.at, b.end, 0}, x_line, y_line;

	(void)skip_common(&x, &y, rules.ignore_case);
	x_line = line_at(a, x.at, got.line, exact);
	y_line = line_at(b, y.at, wanted.line, exact);
	if (exact && got.at < a.end &&
	    wanted.at < b.end) { /* a last newline is missing */
		x_line.end += y.at == b.end && *x.at == '\n';
		y_line.end += x.at == a.end && *y.at == '\n';
	}
	d->value.actual = show(x_line, x.at, d->actual);
	d->value.expected = show(y_line, y.at, d->expected);
	d->value.actual.ended = got.at == a.end;
	d->value.expected.ended = wanted.at == b.end;
	if (rules.how != JSL_COMPARE_WORDS)
		d->value.actual.column = d->value.expected.column =
			jsl_min(d->value.actual.column, d->value.expected.column);
}

/* The definition: cut both whole texts into lines or words, and compare these. */
static const struct jsl_difference *plain_compare(struct plain_difference *room,
						  struct jsl_compare_rules rules,
						  struct jsl_bytes output,
						  struct jsl_bytes expected)
{
	bool exact = rules.how == JSL_COMPARE_EXACT,
	     words = rules.how == JSL_COMPARE_WORDS;
	struct text a = text_of(output, exact), b = text_of(expected, exact);

	for (struct text x = a, y = b; x.at < x.end || y.at < y.end;) {
		struct text got = words ? next_word(&x) : next_line(&x, exact);
		struct text wanted = words ? next_word(&y) : next_line(&y, exact);

		if (!agree(got, wanted, rules)) {
			describe(room, rules, a, b, got, wanted);
			return &room->value;
		}
	}
	return NULL;
}

/* Each piece overwrites the one before it, as in a reader's buffer. */
struct pieces {
	struct jsl_bytes rest;
	struct jsl_compare_text text;
	char piece[1024];
};

static void refill(struct pieces *p, size_t len)
{
	len = jsl_min(len, p->rest.len);
	memset(p->piece, 0x80, sizeof(p->piece));
	p->text = (struct jsl_compare_text){p->piece, p->piece + len, p->rest.len == 0};
	if (len == 0)
		return;
	memcpy(p->piece, p->rest.data, len);
	p->rest = (struct jsl_bytes){(const char *)p->rest.data + len, p->rest.len - len};
}

static const struct jsl_difference *
compare_in_pieces(struct jsl_comparison *c, struct jsl_compare_rules rules,
		  struct jsl_bytes output, struct jsl_bytes expected, uint64_t seed)
{
	struct pieces a = {.rest = output}, b = {.rest = expected};
	struct jsl_rng rng;

	jsl_rng_init(&rng, seed);
	jsl_compare_begin(c, rules);
	for (;;) {
		size_t len = jsl_rng_below(&rng, (size_t)2 << seed % 10);

		switch (jsl_compare_step(c, &a.text, &b.text)) {
		case JSL_COMPARE_NEEDS_OUTPUT: refill(&a, len); break;
		case JSL_COMPARE_NEEDS_EXPECTED: refill(&b, len); break;
		default: return jsl_compare_difference(c);
		}
	}
}

static bool same_excerpt(const struct jsl_excerpt *a, const struct jsl_excerpt *b)
{
	if (a->line != b->line || a->column != b->column || a->ended != b->ended)
		return false;
	return a->ended || (a->text.len == b->text.len &&
			    memcmp(a->text.data, b->text.data, a->text.len) == 0);
}

static bool same_difference(const struct jsl_difference *a,
			    const struct jsl_difference *b)
{
	if (a == NULL || b == NULL)
		return a == b;
	return same_excerpt(&a->actual, &b->actual) &&
	       same_excerpt(&a->expected, &b->expected);
}

bool comparisons_concur(struct jsl_compare_rules rules, struct jsl_bytes output,
			struct jsl_bytes expected, uint64_t seed)
{
	struct plain_difference room;
	struct jsl_comparison c;
	const struct jsl_difference *d = plain_compare(&room, rules, output, expected);

	return same_difference(d, jsl_compare(&c, rules, output, expected)) &&
	       same_difference(d, compare_in_pieces(&c, rules, output, expected, seed));
}

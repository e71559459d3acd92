/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Compares an output with the expected one; see compare.h. All three ways skip the bytes
 * that both texts have in common. Each way has its own rule for a mismatch.
 *
 * Except in an exact comparison, a carriage return is a space and a byte-order mark is
 * skipped. So a file from Windows works as `expected`.
 */

#include "config.h"

#include <locale.h>
#include <stdlib.h>
#include <string.h>

#include "base/compare.h"
#include "base/utf8.h"
#include "base/util.h"

static bool is_space(char c)
{
	return c == ' ' || (c >= '\t' && c <= '\r');
}

static bool is_empty(const struct jsl_compare_text *t)
{
	return t->at == t->end;
}

static bool needs_more(const struct jsl_compare_text *t)
{
	return is_empty(t) && !t->ends;
}

/* ---- words and numbers ---- */

static void add_to_word(struct jsl_compare_word *w, const char *at, size_t len)
{
	if (w->len + len <= JSL_COMPARE_NUMBER_MAX)
		memcpy(w->text + w->len, at, len);
	w->len += len;
}

/* Only finite decimal numbers count: "NaN", "0x10" and "1e999" are words. The locale of
 * the application may have a decimal comma; glibc allocates nothing for "C". */
static bool read_number(struct jsl_compare_word *w, double *ret_x)
{
	locale_t plain;
	char *end;

	if (w->len == 0 || w->len > JSL_COMPARE_NUMBER_MAX)
		return false;
	w->text[w->len] = '\0';
	if (strspn(w->text, "0123456789+-.eE") != w->len)
		return false;
	plain = newlocale(LC_ALL_MASK, "C", (locale_t)0);
	if (plain == (locale_t)0)
		return false;
	*ret_x = strtod_l(w->text, &end, plain);
	freelocale(plain);
	return end == w->text + w->len && __builtin_isfinite(*ret_x);
}

/* Numbers are read only with a tolerance, because a double cannot hold every long. */
static bool are_near(struct jsl_comparison *c)
{
	double x, y, error;

	if (c->tolerance <= 0 || !read_number(&c->output.word, &x) ||
	    !read_number(&c->expected.word, &y))
		return false;
	error = x > y ? x - y : y - x;
	return error <= c->tolerance || error <= c->tolerance * (y < 0 ? -y : y);
}

/* ---- the phases ---- */

/* Each returns the next phase. It gets texts that have a byte or have ended. */

static size_t common_len(const struct jsl_compare_text *a,
			 const struct jsl_compare_text *b)
{
	size_t max = (size_t)jsl_min(a->end - a->at, b->end - b->at), n = 0;

	while (max - n >= 8 && memcmp(a->at + n, b->at + n, 8) == 0)
		n += 8;
	while (n < max && a->at[n] == b->at[n])
		n++;
	return n;
}

/* Keeps the beginning of the last word, because the rest of it may differ. */
static void note_common(struct jsl_comparison *c, const char *at, size_t len)
{
	size_t start = len;
	uint64_t lines = 0;

	for (size_t i = 0; i < len; i++)
		lines += at[i] == '\n';
	c->line += lines;
	if (c->how != JSL_COMPARE_WORDS)
		return;
	while (start > 0 && !is_space(at[start - 1]))
		start--;
	if (start > 0)
		c->output.word.len = 0;
	add_to_word(&c->output.word, at + start, len - start);
}

static enum jsl_compare_phase begin_words(struct jsl_comparison *c)
{
	c->common_len = c->expected.word.len = c->output.word.len;
	if (c->common_len <= JSL_COMPARE_NUMBER_MAX)
		memcpy(c->expected.word.text, c->output.word.text, c->common_len);
	return JSL_COMPARE_IN_WORD;
}

static enum jsl_compare_phase in_common(struct jsl_comparison *c,
					struct jsl_compare_text *a,
					struct jsl_compare_text *b)
{
	size_t len = common_len(a, b);

	if (len > 0) {
		note_common(c, a->at, len);
		a->at += len;
		b->at += len;
		return JSL_COMPARE_IN_COMMON;
	}
	if (is_empty(a) && is_empty(b))
		return JSL_COMPARE_AGREED;
	if (c->how == JSL_COMPARE_EXACT)
		return JSL_COMPARE_DIFFERED;
	if (c->how == JSL_COMPARE_LINES)
		return JSL_COMPARE_IN_LINE_END;
	return c->output.word.len > 0 ? begin_words(c) : JSL_COMPARE_IN_SPACE;
}

static void skip_blanks(struct jsl_compare_text *t)
{
	while (!is_empty(t) && *t->at != '\n' && is_space(*t->at))
		t->at++;
}

/* A text that has ended goes on with empty lines. */
static bool end_line(struct jsl_compare_text *t)
{
	return is_empty(t) || *t->at++ == '\n';
}

static enum jsl_compare_phase in_line_end(struct jsl_comparison *c,
					  struct jsl_compare_text *a,
					  struct jsl_compare_text *b)
{
	skip_blanks(a);
	skip_blanks(b);
	if (needs_more(a) || needs_more(b))
		return JSL_COMPARE_IN_LINE_END;
	if (!end_line(a) || !end_line(b))
		return JSL_COMPARE_DIFFERED;
	c->line++;
	return JSL_COMPARE_IN_COMMON;
}

/* Returns the number of newlines. */
static size_t skip_spaces(struct jsl_compare_text *t)
{
	size_t lines = 0;

	for (; !is_empty(t) && is_space(*t->at); t->at++)
		lines += *t->at == '\n';
	return lines;
}

static enum jsl_compare_phase
in_space(struct jsl_comparison *c, struct jsl_compare_text *a, struct jsl_compare_text *b)
{
	c->line += skip_spaces(a);
	(void)skip_spaces(b);
	if (needs_more(a) || needs_more(b))
		return JSL_COMPARE_IN_SPACE;
	if (!is_empty(a) && !is_empty(b) && *a->at == *b->at)
		return JSL_COMPARE_IN_COMMON;
	return begin_words(c);
}

static void take_word(struct jsl_compare_word *w, struct jsl_compare_text *t)
{
	const char *start = t->at;

	while (!is_empty(t) && !is_space(*t->at))
		t->at++;
	add_to_word(w, start, (size_t)(t->at - start));
}

/* The words are the same only if both end with their common beginning. */
static enum jsl_compare_phase
in_word(struct jsl_comparison *c, struct jsl_compare_text *a, struct jsl_compare_text *b)
{
	size_t longer;

	take_word(&c->output.word, a);
	take_word(&c->expected.word, b);
	longer = jsl_max(c->output.word.len, c->expected.word.len);
	if (longer > c->common_len && longer > JSL_COMPARE_NUMBER_MAX)
		return JSL_COMPARE_DIFFERED;
	if (needs_more(a) || needs_more(b))
		return JSL_COMPARE_IN_WORD;
	if (longer > c->common_len && !are_near(c))
		return JSL_COMPARE_DIFFERED;
	c->output.word.len = 0;
	return JSL_COMPARE_IN_COMMON;
}

/* ---- the texts ---- */

static void skip_mark(struct jsl_compare_side *side, struct jsl_compare_text *t)
{
	static const char mark[] = JSL_UTF8_BOM;
	const size_t len = sizeof(mark) - 1;

	while (side->mark_len < len && !is_empty(t) && *t->at == mark[side->mark_len]) {
		side->mark_len++;
		t->at++;
	}
	side->begun = side->mark_len == len || !needs_more(t);
	if (side->begun && side->mark_len < len)
		side->held =
			(struct jsl_compare_text){mark, mark + side->mark_len, false};
}

static struct jsl_compare_text *next_bytes(struct jsl_compare_side *side,
					   struct jsl_compare_text *given)
{
	if (!side->begun)
		skip_mark(side, given);
	return is_empty(&side->held) ? given : &side->held;
}

void jsl_compare_begin(struct jsl_comparison *c, enum jsl_compare how, double tolerance)
{
	*c = (struct jsl_comparison){.how = how, .tolerance = tolerance, .line = 1};
	c->output.begun = c->expected.begun = how == JSL_COMPARE_EXACT;
}

enum jsl_compare_outcome jsl_compare_step(struct jsl_comparison *c,
					  struct jsl_compare_text *output,
					  struct jsl_compare_text *expected)
{
	while (c->phase != JSL_COMPARE_AGREED && c->phase != JSL_COMPARE_DIFFERED) {
		struct jsl_compare_text *a = next_bytes(&c->output, output);
		struct jsl_compare_text *b = next_bytes(&c->expected, expected);

		if (needs_more(b))
			return JSL_COMPARE_NEEDS_EXPECTED;
		if (needs_more(a))
			return JSL_COMPARE_NEEDS_OUTPUT;
		if (c->phase == JSL_COMPARE_IN_COMMON)
			c->phase = in_common(c, a, b);
		else if (c->phase == JSL_COMPARE_IN_LINE_END)
			c->phase = in_line_end(c, a, b);
		else if (c->phase == JSL_COMPARE_IN_SPACE)
			c->phase = in_space(c, a, b);
		else
			c->phase = in_word(c, a, b);
	}
	return c->phase == JSL_COMPARE_AGREED ? JSL_COMPARE_AGREES : JSL_COMPARE_DIFFERS;
}

size_t jsl_compare(enum jsl_compare how, double tolerance, struct jsl_bytes output,
		   struct jsl_bytes expected)
{
	struct jsl_compare_text a = jsl_compare_text_of(output, true);
	struct jsl_compare_text b = jsl_compare_text_of(expected, true);
	struct jsl_comparison c;

	jsl_compare_begin(&c, how, tolerance);
	return jsl_compare_step(&c, &a, &b) == JSL_COMPARE_AGREES ? 0 : (size_t)c.line;
}

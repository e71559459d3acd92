/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Compares an output with the expected one; see compare.h. All three ways skip the bytes
 * that both texts have in common. Each way has its own rule for a mismatch.
 *
 * Except in an exact comparison, a carriage return is a space and a byte-order mark is
 * skipped. So a file from Windows works as `expected`.
 *
 * The phases see only whole characters. They mark each mismatch with a pointer, and the
 * trails follow once for each piece. So a mismatch that proves harmless costs little, and
 * the difference is at the last mark.
 */

#include "config.h"

#include <locale.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "base/util.h"
#include "text/compare.h"
#include "text/letter_case.h"

#define INVALID 0x110000 /* plus an invalid byte: a number that no character has */

static bool is_space(char c)
{
	return c == ' ' || (c >= '\t' && c <= '\r');
}

static bool is_empty(const struct jsl_compare_text *t)
{
	return t->at == t->end;
}

static struct jsl_bytes rest_of(const struct jsl_compare_text *t)
{
	return (struct jsl_bytes){t->at, is_empty(t) ? 0 : (size_t)(t->end - t->at)};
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

/* Ignores the case in every locale. @name has small letters. */
static bool is_named(const char *at, size_t len, const char *name)
{
	for (size_t i = 0; i < len; i++)
		if ((at[i] | ('a' - 'A')) != name[i])
			return false;
	return name[len] == '\0';
}

/* Java prints Infinity and NaN. C and Python print inf, nan and -nan. */
static bool read_infinity_or_nan(const struct jsl_compare_word *w, double *ret_x)
{
	size_t sign = w->text[0] == '-' || w->text[0] == '+', len = w->len - sign;
	const char *name = w->text + sign;

	if (is_named(name, len, "nan"))
		*ret_x = NAN;
	else if (is_named(name, len, "inf") || is_named(name, len, "infinity"))
		*ret_x = w->text[0] == '-' ? -INFINITY : INFINITY;
	else
		return false;
	return true;
}

/* Other numbers are decimal and fit a double: "0x10" and "1e999" are words. The locale of
 * the application may have a decimal comma; glibc allocates nothing for "C". */
static bool read_number(struct jsl_compare_word *w, double *ret_x)
{
	locale_t plain;
	char *end;

	if (w->len == 0 || w->len > JSL_COMPARE_NUMBER_MAX)
		return false;
	w->text[w->len] = '\0';
	if (strspn(w->text, "0123456789+-.eE") != w->len)
		return read_infinity_or_nan(w, ret_x);
	plain = newlocale(LC_ALL_MASK, "C", (locale_t)0);
	if (plain == (locale_t)0)
		return false;
	*ret_x = strtod_l(w->text, &end, plain);
	freelocale(plain);
	return end == w->text + w->len && isfinite(*ret_x);
}

/* Numbers are read only with a tolerance, because a double cannot hold every long. */
static bool are_near(struct jsl_comparison *c)
{
	double tolerance = c->rules.tolerance, x, y, error;

	if (tolerance <= 0 || !read_number(&c->output.word, &x) ||
	    !read_number(&c->expected.word, &y))
		return false;
	if (isnan(x) || isnan(y))
		return isnan(x) && isnan(y);
	if (isinf(x) || isinf(y))
		return x == y;
	error = x > y ? x - y : y - x;
	return error <= tolerance || error <= tolerance * (y < 0 ? -y : y);
}

/* ---- characters ---- */

/* The first character of @t, which is not empty. */
static uint32_t first_char(const struct jsl_compare_text *t, size_t *ret_len)
{
	unsigned char byte = (unsigned char)*t->at;
	size_t len = byte < 0x80 ? 1 : jsl_utf8_char_len(rest_of(t));

	*ret_len = len > 0 ? len : 1;
	return len > 0 ? jsl_utf8_decode(t->at, len) : INVALID + (uint32_t)byte;
}

/* The offset of the character of @t that has the byte at the offset @n. */
static size_t start_of_char(const struct jsl_compare_text *t, size_t n)
{
	struct jsl_bytes all = rest_of(t);
	size_t start = jsl_utf8_cut(all, n);

	if (start == n)
		return n;
	all = (struct jsl_bytes){t->at + start, all.len - start};
	return start + jsl_utf8_char_len(all) > n ? start : n;
}

/* The length of the characters with which both texts begin. */
static size_t common_len(const struct jsl_compare_text *a,
			 const struct jsl_compare_text *b)
{
	size_t max = (size_t)jsl_min(a->end - a->at, b->end - b->at), n = 0;

	while (max - n >= 8 && memcmp(a->at + n, b->at + n, 8) == 0)
		n += 8;
	while (n < max && a->at[n] == b->at[n])
		n++;
	return jsl_min(start_of_char(a, n), start_of_char(b, n));
}

/* ---- the phases ---- */

/* Each returns the next phase. It gets texts that have a byte or have ended. */

/* Keeps the beginning of the last word, because the rest of it may differ. */
static void note_common(struct jsl_comparison *c, const char *at, size_t len)
{
	size_t start = len;

	if (c->rules.how != JSL_COMPARE_WORDS)
		return;
	while (start > 0 && !is_space(at[start - 1]))
		start--;
	if (start > 0)
		c->output.word.len = 0;
	add_to_word(&c->output.word, at + start, len - start);
}

/* Skips the first character of both texts if it is the same by the rules. */
static bool skip_alike(struct jsl_comparison *c, struct jsl_compare_text *a,
		       struct jsl_compare_text *b)
{
	size_t a_len, b_len;
	uint32_t x, y;

	if (is_empty(a) || is_empty(b))
		return false;
	x = first_char(a, &a_len);
	y = first_char(b, &b_len);
	if (x != y &&
	    (!c->rules.ignore_case || jsl_letter_case_fold(x) != jsl_letter_case_fold(y)))
		return false;
	note_common(c, a->at, a_len);
	a->at += a_len;
	b->at += b_len;
	return true;
}

static void mark_mismatch(struct jsl_comparison *c)
{
	c->output.mark = c->output.text.at;
	c->expected.mark = c->expected.text.at;
}

static enum jsl_compare_phase begin_words(struct jsl_comparison *c)
{
	mark_mismatch(c);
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
	if (c->rules.ignore_case && skip_alike(c, a, b))
		return JSL_COMPARE_IN_COMMON;
	if (c->rules.how == JSL_COMPARE_WORDS)
		return c->output.word.len > 0 ? begin_words(c) : JSL_COMPARE_IN_SPACE;
	mark_mismatch(c);
	return c->rules.how == JSL_COMPARE_LINES ? JSL_COMPARE_IN_LINE_END
						 : JSL_COMPARE_READING_ON;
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

static enum jsl_compare_phase in_line_end(struct jsl_compare_text *a,
					  struct jsl_compare_text *b)
{
	skip_blanks(a);
	skip_blanks(b);
	if (needs_more(a) || needs_more(b))
		return JSL_COMPARE_IN_LINE_END;
	return end_line(a) && end_line(b) ? JSL_COMPARE_IN_COMMON
					  : JSL_COMPARE_READING_ON;
}

static void skip_spaces(struct jsl_compare_text *t)
{
	while (!is_empty(t) && is_space(*t->at))
		t->at++;
}

static enum jsl_compare_phase
in_space(struct jsl_comparison *c, struct jsl_compare_text *a, struct jsl_compare_text *b)
{
	skip_spaces(a);
	skip_spaces(b);
	if (needs_more(a) || needs_more(b))
		return JSL_COMPARE_IN_SPACE;
	return skip_alike(c, a, b) ? JSL_COMPARE_IN_COMMON : begin_words(c);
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
		return JSL_COMPARE_READING_ON;
	if (needs_more(a) || needs_more(b))
		return JSL_COMPARE_IN_WORD;
	if (longer > c->common_len && !are_near(c))
		return JSL_COMPARE_READING_ON;
	c->output.word.len = 0;
	return JSL_COMPARE_IN_COMMON;
}

/* Goes through the phases until a text is used up, or the verdict is known. */
static void compare_texts(struct jsl_comparison *c)
{
	struct jsl_compare_text *a = &c->output.text, *b = &c->expected.text;

	while (c->phase < JSL_COMPARE_READING_ON && !needs_more(a) && !needs_more(b)) {
		if (c->phase == JSL_COMPARE_IN_COMMON)
			c->phase = in_common(c, a, b);
		else if (c->phase == JSL_COMPARE_IN_LINE_END)
			c->phase = in_line_end(a, b);
		else if (c->phase == JSL_COMPARE_IN_SPACE)
			c->phase = in_space(c, a, b);
		else
			c->phase = in_word(c, a, b);
	}
}

/* ---- the pieces ---- */

static bool holds_a_part(const struct jsl_compare_side *side)
{
	return jsl_utf8_whole((struct jsl_bytes){side->held, side->n_held}) <
	       side->n_held;
}

/* The next whole characters: those of @given, or one that is put together from pieces. */
static struct jsl_compare_text whole_chars(struct jsl_compare_side *side,
					   struct jsl_compare_text *given)
{
	if (side->n_held == 0) {
		size_t len = jsl_utf8_whole(rest_of(given));

		if (given->ends || is_empty(given))
			return *given;
		if (len > 0)
			return (struct jsl_compare_text){given->at, given->at + len,
							 false};
		side->held[side->n_held++] = *given->at++;
	}
	while (holds_a_part(side) && !is_empty(given) &&
	       jsl_utf8_is_tail((unsigned char)*given->at))
		side->held[side->n_held++] = *given->at++;
	if (holds_a_part(side) && needs_more(given))
		return *given;
	return (struct jsl_compare_text){side->held, side->held + side->n_held, false};
}

/* Sets the text of @side. Returns false if that needs another piece. */
static bool open_text(struct jsl_compare_side *side, struct jsl_compare_text *given)
{
	side->text = whole_chars(side, given);
	side->from = side->text.at;
	side->mark = NULL;
	return !needs_more(&side->text);
}

static void skip_bom(struct jsl_compare_side *side)
{
	if (!side->begun)
		side->from = side->text.at += jsl_utf8_bom_len(rest_of(&side->text));
	side->begun = true;
}

/* Gives the compared bytes to the trail, and consumes them. */
static void close_text(struct jsl_compare_side *side, struct jsl_compare_text *given)
{
	if (side->mark != NULL) {
		jsl_trail_pass(&side->trail, side->from,
			       (size_t)(side->mark - side->from));
		jsl_trail_mark(&side->trail);
		side->from = side->mark;
	}
	jsl_trail_pass(&side->trail, side->from, (size_t)(side->text.at - side->from));
	if (side->n_held > 0) {
		side->n_held = rest_of(&side->text).len;
		memmove(side->held, side->text.at, side->n_held);
	} else {
		given->at = side->text.at;
	}
}

/* ---- the difference ---- */

/* Returns false if the excerpt of @side needs another piece. */
static bool read_on(struct jsl_compare_side *side, struct jsl_compare_text *given)
{
	while (!jsl_trail_is_complete(&side->trail)) {
		if (!open_text(side, given))
			return false;
		if (is_empty(&side->text))
			break;
		side->text.at += jsl_min(rest_of(&side->text).len, JSL_TRAIL_AFTER_MAX);
		close_text(side, given);
	}
	return true;
}

/* A newline shows only where the lines would look the same without it. */
static enum jsl_trail_end end_of_line(enum jsl_compare how, const struct jsl_trail *own,
				      const struct jsl_trail *other)
{
	if (how != JSL_COMPARE_EXACT)
		return JSL_TRAIL_BARE;
	return other->after_len == 0 && other->mark.chars > 0 && own->after[0] == '\n'
		       ? JSL_TRAIL_WITH_NEWLINE
		       : JSL_TRAIL_WITH_CR;
}

static struct jsl_excerpt excerpt_of(enum jsl_compare how, struct jsl_compare_side *side,
				     const struct jsl_trail *other)
{
	struct jsl_trail *own = &side->trail;
	struct jsl_excerpt e = jsl_trail_excerpt(own, end_of_line(how, own, other));

	if (how == JSL_COMPARE_WORDS) {
		e.ended = side->word.len == 0;
	} else if (own->mark.lines < other->mark.lines) { /* see end_line() */
		e = (struct jsl_excerpt){other->mark.lines + 1, 1, .ended = true};
	} else {
		e.ended = e.column == 1 && own->after_len == 0;
	}
	if (e.ended)
		e.text = (struct jsl_bytes){0};
	return e;
}

void jsl_compare_begin(struct jsl_comparison *c, struct jsl_compare_rules rules)
{
	*c = (struct jsl_comparison){.rules = rules};
	c->output.begun = c->expected.begun = rules.how == JSL_COMPARE_EXACT;
}

enum jsl_compare_outcome jsl_compare_step(struct jsl_comparison *c,
					  struct jsl_compare_text *output,
					  struct jsl_compare_text *expected)
{
	struct jsl_compare_side *a = &c->output, *b = &c->expected;

	while (c->phase < JSL_COMPARE_READING_ON) {
		if (!open_text(b, expected))
			return JSL_COMPARE_NEEDS_EXPECTED;
		if (!open_text(a, output))
			return JSL_COMPARE_NEEDS_OUTPUT;
		skip_bom(a);
		skip_bom(b);
		compare_texts(c);
		close_text(a, output);
		close_text(b, expected);
	}
	if (c->phase == JSL_COMPARE_READING_ON) {
		if (!read_on(b, expected))
			return JSL_COMPARE_NEEDS_EXPECTED;
		if (!read_on(a, output))
			return JSL_COMPARE_NEEDS_OUTPUT;
		c->difference.actual = excerpt_of(c->rules.how, a, &b->trail);
		c->difference.expected = excerpt_of(c->rules.how, b, &a->trail);
		c->phase = JSL_COMPARE_DIFFERED;
	}
	return c->phase == JSL_COMPARE_AGREED ? JSL_COMPARE_AGREES : JSL_COMPARE_DIFFERS;
}

const struct jsl_difference *jsl_compare_difference(const struct jsl_comparison *c)
{
	return c->phase == JSL_COMPARE_DIFFERED ? &c->difference : NULL;
}

const struct jsl_difference *jsl_compare(struct jsl_comparison *room,
					 struct jsl_compare_rules rules,
					 struct jsl_bytes output,
					 struct jsl_bytes expected)
{
	struct jsl_compare_text a = jsl_compare_text_of(output, true);
	struct jsl_compare_text b = jsl_compare_text_of(expected, true);

	jsl_compare_begin(room, rules);
	(void)jsl_compare_step(room, &a, &b);
	return jsl_compare_difference(room);
}

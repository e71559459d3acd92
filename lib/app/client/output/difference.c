/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Shows a difference; see difference.h. Each line is in quotes, so that spaces at its
 * ends show. Invisible characters are escaped as in Java. Long lines are cut around the
 * column, so that a terminal of 80 columns does not wrap them.
 */

#include "config.h"

#include <locale.h>
#include <wchar.h>

#include "app/client/base/print.h"
#include "app/client/output/difference.h"
#include "base/cleanup.h"
#include "base/utf8.h"
#include "base/util.h"
#include "text/excerpt.h"

#define MARGIN	   11 /* columns of the label and the first quote */
#define WIDTH_MAX  68 /* columns between the quotes */
#define HALF_MAX   (WIDTH_MAX / 2 - 1)
#define GLYPHS_MAX (2 * (JSL_EXCERPT_REACH + 1))

/* A character as it is shown. */
struct glyph {
	uint32_t code;
	char text[sizeof("\\udb40\\udc00")];
	size_t width;
};

struct line {
	bool ended;
	struct glyph glyphs[GLYPHS_MAX];
	size_t n, at;	    /* `at`: the index of the column; at most `n` */
	size_t first, last; /* the glyphs that are shown, without `last` */
};

/* Controls, spaces other than U+0020, and Unicode's Default_Ignorable_Code_Point. */
static bool is_invisible(uint32_t c)
{
	static const uint32_t ranges[][2] = {
		{0, 0x1f},	    {0x7f, 0xa0},	{0xad, 0xad},
		{0x34f, 0x34f},	    {0x61c, 0x61c},	{0x115f, 0x1160},
		{0x1680, 0x1680},   {0x17b4, 0x17b5},	{0x180b, 0x180f},
		{0x2000, 0x200f},   {0x2028, 0x202f},	{0x205f, 0x206f},
		{0x3000, 0x3000},   {0x3164, 0x3164},	{0xfe00, 0xfe0f},
		{0xfeff, 0xfeff},   {0xffa0, 0xffa0},	{0xfff0, 0xfffb},
		{0x1bca0, 0x1bca3}, {0x1d173, 0x1d17a}, {0xe0000, 0xe0fff},
	};

	for (size_t i = 0; i < JSL_COUNT(ranges); i++)
		if (c >= ranges[i][0] && c <= ranges[i][1])
			return true;
	return false;
}

/* The text is UTF-8 in every locale of the user. */
static size_t width_of(uint32_t c)
{
	locale_t utf8 =
		c < 0x80 ? (locale_t)0 : newlocale(LC_CTYPE_MASK, "C.UTF-8", (locale_t)0);
	locale_t before;
	int width;

	if (utf8 == (locale_t)0)
		return 1;
	before = uselocale(utf8);
	width = wcwidth((wchar_t)c);
	uselocale(before);
	freelocale(utf8);
	return width >= 0 ? (size_t)width : 1;
}

static struct glyph glyph_of(uint32_t c)
{
	static const char plain[] = "\t\n\r\\", letters[] = "tnr\\";
	const char *known = c < 0x80 ? memchr(plain, (int)c, strlen(plain)) : NULL;
	struct glyph g = {.code = c};

	if (known == NULL && !is_invisible(c)) {
		(void)jsl_utf8_encode(c, g.text);
		g.width = width_of(c);
		return g;
	}
	if (known != NULL)
		snprintf(g.text, sizeof(g.text), "\\%c", letters[known - plain]);
	else if (c <= 0xffff)
		snprintf(g.text, sizeof(g.text), "\\u%04x", c);
	else /* the surrogates of UTF-16 */
		snprintf(g.text, sizeof(g.text), "\\u%04x\\u%04x",
			 0xd800 | ((c - 0x10000) >> 10 & 0x3ff), 0xdc00 | (c & 0x3ff));
	g.width = strlen(g.text);
	return g;
}

static void read_line(struct line *l, const json_t *string, json_int_t column)
{
	const char *at = json_string_value(string);
	size_t left = json_string_length(string), len;

	*l = (struct line){.ended = at == NULL};
	while (!l->ended && l->n < GLYPHS_MAX &&
	       (len = jsl_utf8_char_len((struct jsl_bytes){at, left})) > 0) {
		l->glyphs[l->n++] = glyph_of(jsl_utf8_decode(at, len));
		at += len;
		left -= len;
	}
	l->at = jsl_min(jsl_excerpt_offset(column > 0 ? (uint64_t)column : 1), l->n);
	l->last = l->n;
}

static size_t width_between(const struct line *l, size_t from, size_t to)
{
	size_t width = 0;

	for (size_t i = from; i < to; i++)
		width += l->glyphs[i].width;
	return width;
}

/* The columns before the glyph @index, with the sign of a cut. */
static size_t indent_of(const struct line *l, size_t index)
{
	return (l->first > 0) + width_between(l, l->first, index);
}

static void cut_line(struct line *l)
{
	while (width_between(l, l->first, l->at) > HALF_MAX)
		l->first++;
	while (indent_of(l, l->last) + (l->last < l->n) > WIDTH_MAX)
		l->last--;
}

static void print_line(FILE *out, const char *label, const struct line *l)
{
	fprintf(out, "%-*s", MARGIN - 1, label);
	if (l->ended) {
		fputs("the end of the output\n", out);
		return;
	}
	fprintf(out, "\"%s", l->first > 0 ? JSL_EXCERPT_CUT : "");
	for (size_t i = l->first; i < l->last; i++)
		fputs(l->glyphs[i].text, out);
	fprintf(out, "%s\"\n", l->last < l->n ? JSL_EXCERPT_CUT : "");
}

/* The number of a character beyond ASCII tells it from one that looks the same. */
static bool needs_number(const struct line *l)
{
	return l->at < l->n && l->glyphs[l->at].code >= 0x80 &&
	       !is_invisible(l->glyphs[l->at].code);
}

static void print_caret(FILE *out, const struct line *l)
{
	fprintf(out, "%*s^", (int)(MARGIN + indent_of(l, l->at)), "");
	if (needs_number(l))
		fprintf(out, " U+%04X", l->glyphs[l->at].code);
	fputc('\n', out);
}

/* One caret serves both lines, unless the expected one has more to say. */
static void print_lines(FILE *out, struct line *expected, struct line *actual)
{
	if (indent_of(expected, expected->n) > WIDTH_MAX ||
	    indent_of(actual, actual->n) > WIDTH_MAX) {
		cut_line(expected);
		cut_line(actual);
	}
	print_line(out, "expected:", expected);
	if (!expected->ended &&
	    (actual->ended || needs_number(expected) ||
	     indent_of(expected, expected->at) != indent_of(actual, actual->at)))
		print_caret(out, expected);
	print_line(out, "actual:", actual);
	if (!actual->ended)
		print_caret(out, actual);
}

static json_int_t number(const json_t *object, const char *key, json_int_t other)
{
	const json_t *value = json_object_get(object, key);

	return json_is_integer(value) ? json_integer_value(value) : other;
}

char *client_difference(const json_t *one)
{
	const json_t *d = json_object_get(one, "difference");
	json_int_t line = number(d, "line", 1), column = number(d, "column", 1);
	json_int_t expected_line = number(d, "expected_line", line);
	struct line expected, actual;
	char *text = NULL;
	size_t len;
	FILE *out;

	if (!json_is_object(d))
		return NULL;
	read_line(&expected, json_object_get(d, "expected"),
		  number(d, "expected_column", column));
	read_line(&actual, json_object_get(d, "actual"), column);
	out = client_memstream(&text, &len);
	fprintf(out, "line %lld, column %lld", (long long)line, (long long)column);
	if (expected_line != line)
		fprintf(out, " (line %lld of the expected output)",
			(long long)expected_line);
	fputc('\n', out);
	print_lines(out, &expected, &actual);
	return client_memstream_close(out, &text);
}

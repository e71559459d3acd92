/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Reads CSV; see csv.h. Such a file names neither its encoding nor its separator, so both
 * are found from its content. A row is an array of its line and its cells.
 */

#include "config.h"

#include <string.h>
#include <strings.h>

#include "app/client/grading/csv.h"
#include "app/client/input/text.h"
#include "base/cleanup.h"
#include "base/encoding.h"
#include "base/utf8.h"
#include "base/util.h"

#define SEPARATORS     "\t;," /* the first one wins a tie: names often have a comma */
#define LEGACY	       "Windows-1252"
#define LEGACY_RUN_MAX 3 /* letters beyond ASCII in a row, as in Süßöl */
#define SAVE_AS	       "save it as CSV in UTF-8"

struct reader {
	char *at;
	size_t line;
	char separator;
};

size_t client_csv_line(const json_t *row)
{
	return (size_t)json_integer_value(json_array_get(row, 0));
}

size_t client_csv_width(const json_t *row)
{
	return row != NULL ? json_array_size(row) - 1 : 0;
}

const char *client_csv_cell(const json_t *row, size_t column)
{
	const char *cell = json_string_value(json_array_get(row, column));

	return cell != NULL ? cell : "";
}

/* ---- the encoding ---- */

static bool begins_with(struct jsl_bytes data, const char *start)
{
	return data.len >= strlen(start) && memcmp(data.data, start, strlen(start)) == 0;
}

/* Other scripts, and UTF-8 with a damaged byte, would be read as wrong Latin letters. */
static bool may_be_legacy(struct jsl_bytes data)
{
	const unsigned char *p = data.data;
	size_t run = 0;

	for (size_t i = 0; i < data.len; i++) {
		run = p[i] < 0x80 ? 0 : run + 1;
		if (run > LEGACY_RUN_MAX ||
		    (p[i] <= 0xc5 &&
		     jsl_utf8_char_len((struct jsl_bytes){p + i, data.len - i}) > 1))
			return false;
	}
	return true;
}

/* Makes *@text UTF-8. It may then lie in *@ret_memory (given, or NULL). */
static const char *decode(struct jsl_bytes *text, char **ret_memory,
			  const char **ret_charset)
{
	char why[JSL_ENCODING_TEXT_MAX];
	struct jsl_encoding e = {0};
	size_t mark;
	bool has_mark = jsl_encoding_mark(*text, &mark) != NULL;

	if (begins_with(*text, "PK\3\4") || begins_with(*text, "\xd0\xcf\x11\xe0"))
		return "the file is a workbook: " SAVE_AS;
	*ret_memory = client_decode(text);
	if (!jsl_utf8_is_valid(*text) && *ret_memory == NULL && !has_mark &&
	    may_be_legacy(*text)) {
		(void)jsl_encoding_read(&e, text,
					(struct jsl_bytes){LEGACY, strlen(LEGACY)},
					ret_memory, why);
		jsl_encoding_deinit(&e);
		*ret_charset = LEGACY;
	}
	if (!jsl_utf8_is_valid(*text))
		return "the file is neither UTF-8, UTF-16 nor " LEGACY ": " SAVE_AS;
	if (text->len > 0 && memchr(text->data, '\0', text->len) != NULL)
		return "the file has NUL bytes: " SAVE_AS;
	return NULL;
}

/* ---- the separator ---- */

/* The number of rows that have @separator outside of quotes. */
static size_t rows_with(const char *text, char separator)
{
	bool quoted = false, counted = false;
	char before = '\n';
	size_t n = 0;

	for (; *text != '\0'; before = *text++) {
		if (*text == '"')
			quoted = !quoted && strchr(SEPARATORS "\n \"", before) != NULL;
		if (quoted)
			continue;
		n += *text == separator && !counted;
		counted = *text != '\n' && (counted || *text == separator);
	}
	return n;
}

/* Excel obeys a first line such as "sep=;", which is no row. */
static void find_separator(struct reader *r)
{
	const char *start = r->at + (*r->at == '"');
	size_t most = 0;

	if (strncasecmp(start, "sep=", 4) == 0 && start[4] != '\n' && start[4] != '"' &&
	    (signed char)start[4] > 0) {
		r->separator = start[4];
		r->at += strcspn(r->at, "\n");
		return;
	}
	r->separator = ',';
	for (const char *s = SEPARATORS; *s != '\0'; s++) {
		size_t n = rows_with(r->at, *s);

		if (n > most)
			r->separator = *s;
		most = jsl_max(most, n);
	}
}

/* ---- cells ---- */

/* The bytes of the white space at @at: also a no-break space or an ideographic one. */
static size_t blank_len(const char *at)
{
	if (strncmp(at, "\u00a0", 2) == 0)
		return 2;
	if (strncmp(at, "\u3000", 3) == 0)
		return 3;
	return *at == ' ' || *at == '\t' || *at == '\n';
}

/* The cell (given) for the text from @start to @end, which it changes. */
static json_t *tidy(char *start, const char *end)
{
	char *to = start;

	for (const char *at = start; at < end;) {
		size_t n = blank_len(at);

		if (n == 0)
			*to++ = *at++;
		else if (to > start && to[-1] != ' ')
			*to++ = ' ';
		at += n;
	}
	return json_stringn(start, (size_t)(to - start) - (to > start && to[-1] == ' '));
}

static bool ends_cell(const struct reader *r)
{
	return *r->at == r->separator || *r->at == '\n' || *r->at == '\0';
}

static void skip_blanks(struct reader *r)
{
	while (*r->at == ' ' && !ends_cell(r))
		r->at++;
}

/* Moves the text between the quotes to @to. Returns its end; NULL if a quote is missing.
 */
static char *read_quoted(struct reader *r, char *to)
{
	size_t first_line = r->line;

	for (r->at++; r->at[0] != '"' || r->at[1] == '"'; r->at++) {
		if (*r->at == '\0')
			return NULL;
		r->line += *r->at == '\n';
		r->at += *r->at == '"';
		*to++ = *r->at;
	}
	r->at++;
	/* Otherwise a stray quote would join all rows up to the next quote. */
	if (r->line > first_line)
		skip_blanks(r);
	return r->line == first_line || ends_cell(r) ? to : NULL;
}

/* NULL if a quote is missing. The cell is given. */
static json_t *read_cell(struct reader *r)
{
	char *start = r->at, *to = start;

	skip_blanks(r);
	if (*r->at == '"')
		to = read_quoted(r, to);
	if (to == NULL)
		return NULL;
	while (!ends_cell(r))
		*to++ = *r->at++;
	return tidy(start, to);
}

static const char *read_row(struct reader *r, json_t *rows)
{
	json_auto_t *row = json_pack("[I]", (json_int_t)r->line);
	bool has_text = false;

	for (;; r->at++) {
		json_t *cell = read_cell(r);

		if (cell == NULL)
			return "the closing quote of a cell is missing";
		has_text |= json_string_length(cell) > 0;
		json_array_append_new(row, cell);
		if (client_csv_width(row) > CLIENT_CSV_COLUMNS_MAX)
			return "the row has more than 1000 cells: put each name into a "
			       "row";
		if (*r->at != r->separator)
			break;
	}
	r->at += *r->at == '\n';
	r->line++;
	if (has_text)
		json_array_append(rows, row);
	return NULL;
}

const char *client_csv_parse(json_t *rows, struct jsl_bytes data,
			     const char **ret_charset, size_t *ret_line)
{
	jsl_autofree char *memory = NULL;
	jsl_autofree char *text = NULL;
	struct reader r = {.line = 1};
	const char *error;

	*ret_charset = NULL;
	*ret_line = 0;
	error = decode(&data, &memory, ret_charset);
	if (error != NULL)
		return error;
	text = client_with_unix_lines(data);
	r.at = text;
	find_separator(&r);
	while (error == NULL && *r.at != '\0') {
		*ret_line = r.line;
		error = read_row(&r, rows);
	}
	return error;
}

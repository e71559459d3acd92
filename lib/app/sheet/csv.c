/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Reads CSV; see csv.h. Such a file names neither its encoding nor its separator, so both
 * are found from its content. Each cell is stored as two consecutive strings: its
 * exact text, and that text with normalised white space.
 */

#include "config.h"

#include <errno.h>
#include <string.h>
#include <strings.h>

#include "app/sheet/csv.h"
#include "base/cleanup.h"
#include "base/utf8.h"
#include "base/util.h"
#include "text/encoding.h"
#include "text/line_ends.h"

#define SEPARATORS     "\t;," /* the first one wins a tie: names often have a comma */
#define LEGACY	       "Windows-1252"
#define LEGACY_RUN_MAX 3 /* letters beyond ASCII in a row, as in Süßöl */
#define SAVE_AS	       "save it as CSV in UTF-8"

struct cell {
	const char *exact, *tidy;
};

struct jsl_csv_row {
	size_t line, width;
	struct cell cells[];
};

struct reader {
	const char *at;
	char *to; /* the next free byte for cells */
	size_t line;
	char separator;
};

void jsl_csv_deinit(struct jsl_csv *csv)
{
	for (size_t i = 0; i < csv->n_rows; i++)
		free(csv->rows[i]);
	free(csv->rows);
	free(csv->cells);
}

const struct jsl_csv_row *jsl_csv_row(const struct jsl_csv *csv, size_t index)
{
	return index < csv->n_rows ? csv->rows[index] : NULL;
}

size_t jsl_csv_line(const struct jsl_csv_row *row)
{
	return row != NULL ? row->line : 0;
}

size_t jsl_csv_width(const struct jsl_csv_row *row)
{
	return row != NULL ? row->width : 0;
}

static struct cell cell_at(const struct jsl_csv_row *row, size_t column)
{
	if (row == NULL || column == 0 || column > row->width)
		return (struct cell){"", ""};
	return row->cells[column - 1];
}

const char *jsl_csv_exact(const struct jsl_csv_row *row, size_t column)
{
	return cell_at(row, column).exact;
}

const char *jsl_csv_cell(const struct jsl_csv_row *row, size_t column)
{
	return cell_at(row, column).tidy;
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

/* A text that cannot be converted stays as it is. */
static void convert(struct jsl_bytes *text, const char *charset, char **ret_memory)
{
	char why[JSL_ENCODING_TEXT_MAX];
	struct jsl_encoding e = {0};

	(void)jsl_encoding_read(&e, text, (struct jsl_bytes){charset, strlen(charset)},
				ret_memory, why);
	jsl_encoding_deinit(&e);
}

/* Makes *@text UTF-8. It may then lie in *@ret_memory (given, or NULL). */
static const char *decode(struct jsl_bytes *text, char **ret_memory,
			  const char **ret_charset)
{
	size_t mark;
	bool has_mark = jsl_encoding_mark(*text, &mark) != NULL;

	if (begins_with(*text, "PK\3\4") || begins_with(*text, "\xd0\xcf\x11\xe0"))
		return "the file is a workbook: " SAVE_AS;
	convert(text, "", ret_memory);
	if (!jsl_utf8_is_valid(*text) && *ret_memory == NULL && !has_mark &&
	    may_be_legacy(*text)) {
		convert(text, LEGACY, ret_memory);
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
	char named = start[strnlen(start, 4)];
	size_t most = 0;

	if (strncasecmp(start, "sep=", 4) == 0 && named != '\n' && named != '"' &&
	    (signed char)named > 0) {
		r->separator = named;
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

/* Copies @text to @start with normalised white space. Returns the end of the copy. */
static char *tidy(char *start, const char *text)
{
	char *to = start;

	for (const char *at = text; *at != '\0';) {
		size_t n = blank_len(at);

		if (n == 0)
			*to++ = *at++;
		else if (to > start && to[-1] != ' ')
			*to++ = ' ';
		at += n;
	}
	return to - (to > start && to[-1] == ' ');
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

/* Copies the text between the quotes to @to. Returns its end; NULL if a quote is missing.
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

/* False if a quote is missing. */
static bool read_cell(struct reader *r, struct cell *ret_cell)
{
	const char *start = r->at;
	char *to = r->to;

	skip_blanks(r);
	if (*r->at == '"')
		to = read_quoted(r, to);
	else
		r->at = start;
	if (to == NULL)
		return false;
	while (!ends_cell(r))
		*to++ = *r->at++;
	*to++ = '\0';
	*ret_cell = (struct cell){.exact = r->to, .tidy = to};
	r->to = tidy(to, ret_cell->exact);
	*r->to++ = '\0';
	return true;
}

static int add_row(struct jsl_csv *csv, size_t line, const struct cell *cells,
		   size_t width)
{
	struct jsl_csv_row *row = malloc(sizeof(*row) + width * sizeof(*cells));

	if (row == NULL)
		return -ENOMEM;
	row->line = line;
	row->width = width;
	memcpy(row->cells, cells, width * sizeof(*cells));
	csv->rows[csv->n_rows++] = row;
	csv->width = jsl_max(csv->width, width);
	return 0;
}

static int read_row(struct reader *r, struct jsl_csv *csv,
		    struct jsl_sheet_report *report)
{
	struct cell cells[JSL_CSV_COLUMNS_MAX];
	size_t line = r->line, width = 0;
	bool has_text = false;

	for (;; r->at++) {
		if (width == JSL_CSV_COLUMNS_MAX)
			return jsl_sheet_refuse(report, line,
						"the row has more than %d cells: put "
						"each name into a row",
						JSL_CSV_COLUMNS_MAX);
		if (!read_cell(r, &cells[width]))
			return jsl_sheet_refuse(report, line,
						"the closing quote of a cell is missing");
		has_text |= *cells[width++].tidy != '\0';
		if (*r->at != r->separator)
			break;
	}
	r->at += *r->at == '\n';
	r->line++;
	if (!has_text)
		return 0;
	if (csv->n_rows == JSL_CSV_ROWS_MAX)
		return jsl_sheet_refuse(report, 0,
					"a list may have at most %d rows: split it",
					JSL_CSV_ROWS_MAX);
	return add_row(csv, line, cells, width);
}

int jsl_csv_parse(struct jsl_csv *csv, struct jsl_bytes data,
		  struct jsl_sheet_report *report)
{
	jsl_autofree char *memory = NULL;
	jsl_autofree char *text = NULL;
	const char *error = decode(&data, &memory, &csv->charset);
	struct reader r;
	int err = 0;

	if (error != NULL)
		return jsl_sheet_refuse(report, 0, "%s", error);
	text = calloc(data.len + 1, 1);
	/* The null byte of a cell takes the place of its separator. */
	csv->cells = calloc(data.len + 1, 2);
	csv->rows = calloc(JSL_CSV_ROWS_MAX, sizeof(struct jsl_csv_row *));
	if (text == NULL || csv->cells == NULL || csv->rows == NULL)
		return -ENOMEM;
	jsl_copy_with_unix_lines(data, text);
	r = (struct reader){.at = text, .to = csv->cells, .line = 1};
	find_separator(&r);
	csv->separator = r.separator;
	while (err == 0 && *r.at != '\0')
		err = read_row(&r, csv, report);
	return err;
}

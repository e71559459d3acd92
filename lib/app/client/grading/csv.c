/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Writes CSV; see csv.h. Students choose some of the texts, and a spreadsheet would run
 * "=..." as a formula. It would also turn 007 into 7, and 3-4 or mar1 into dates. Quotes
 * prevent neither, so such a text gets an apostrophe before it. Names and keys must match
 * the ids of a course system, so they get one only if they could be a formula.
 */

#include "config.h"

#include <ctype.h>
#include <string.h>
#include <strings.h>
#include <unistd.h>

#include "app/client/base/json.h"
#include "app/client/base/print.h"
#include "app/client/grading/csv.h"
#include "base/cleanup.h"
#include "base/utf8.h"
#include "base/util.h"
#include "fields.gen.h"

#define DIGITS "0123456789"

static const char *const truths[] = {JSL_CSV_TRUTHS};
static const uint32_t signs[][2] = {JSL_CSV_SIGNS};

static bool is_number_word(const char *word, size_t len)
{
	for (const char *at = JSL_CSV_NUMBER_WORDS; *at != '\0'; at = strchr(at, ' ') + 1)
		if (strncasecmp(at, word, len) == 0 &&
		    (at[len] == ' ' || len >= JSL_CSV_ABBREVIATION_MIN))
			return true;
	return false;
}

/* Whether @text has a Latin word that no number or date has. */
static bool has_plain_word(const char *text)
{
	const unsigned char *at = (const unsigned char *)text;

	while (*at != '\0') {
		bool is_latin = false;
		size_t len = 0;

		for (; isalpha(at[len]) || at[len] >= 0x80; len++)
			is_latin |= at[len] < 0x80;
		if (is_latin && !is_number_word((const char *)at, len))
			return true;
		at += jsl_max(len, 1);
	}
	return false;
}

static bool begins_with_sign(const char *text)
{
	size_t len = jsl_utf8_char_len((struct jsl_bytes){text, strlen(text)});
	uint32_t c = len > 0 ? jsl_utf8_decode(text, len) : 0;

	for (size_t i = 0; i < JSL_COUNT(signs); i++)
		if (c >= signs[i][0] && c <= signs[i][1])
			return true;
	return false;
}

/* Brightspace writes its ids as #6001. */
static bool is_safe_id(const char *text)
{
	return *text == '#' || !begins_with_sign(text);
}

static bool stays_text(const char *text)
{
	for (size_t i = 0; i < JSL_COUNT(truths); i++)
		if (strcasecmp(text, truths[i]) == 0)
			return false;
	return !begins_with_sign(text) &&
	       (strpbrk(text, DIGITS) == NULL || has_plain_word(text));
}

/* A spreadsheet that expects semicolons begins a cell behind each, despite our quotes. */
static bool begins_formula(const char *text)
{
	text += strspn(text, " \"");
	return *text != '\0' && strchr(JSL_CSV_FORMULA_SIGNS, *text) != NULL;
}

char *client_csv_text(const char *text, bool is_id)
{
	jsl_autofree char *visible = client_inline(text);
	bool quoted = strpbrk(visible, ",;\"") != NULL;
	char *cell = client_alloc(2 * strlen(visible) + sizeof("\"'\"")), *to = cell;

	if (quoted)
		*to++ = '"';
	if (*visible != '\0' && !(is_id ? is_safe_id(visible) : stays_text(visible)))
		*to++ = '\'';
	for (const char *at = visible; *at != '\0'; at++) {
		*to++ = *at;
		if (*at == '"')
			*to++ = '"';
		else if (*at == ';' && begins_formula(at + 1))
			*to++ = '\'';
	}
	if (quoted)
		*to++ = '"';
	*to = '\0';
	return cell;
}

void client_csv_print_mark(void)
{
	if (isatty(STDOUT_FILENO) != 1)
		fputs(JSL_UTF8_BOM, stdout);
}

void client_csv_print_titles(const char *const *fields)
{
	client_csv_print_mark();
	for (; *fields != NULL; fields++)
		printf("%s%c", *fields, fields[1] != NULL ? ',' : '\n');
}

void client_csv_print_row(const char *const *fields, const json_t *row)
{
	for (; *fields != NULL; fields++) {
		const json_t *value = json_object_get(row, *fields);
		bool is_id = strcmp(*fields, "name") == 0 || strcmp(*fields, "key") == 0;
		jsl_autofree char *cell =
			json_is_integer(value)
				? client_format("%lld",
						(long long)json_integer_value(value))
				: client_csv_text(client_string(row, *fields, ""), is_id);

		printf("%s%c", cell, fields[1] != NULL ? ',' : '\n');
	}
}

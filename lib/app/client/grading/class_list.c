/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * A class list; see class_list.h. A key depends only on its own row, so a changed list
 * gives the same keys to the same people. For that reason, two rows with one key are
 * refused and not numbered.
 */

#include "config.h"

#include <string.h>
#include <strings.h>

#include "app/client/base/json.h"
#include "app/client/base/print.h"
#include "app/client/grading/class_list.h"
#include "app/client/grading/csv.h"
#include "app/client/grading/key_name.h"
#include "app/client/grading/layout.h"
#include "base/cleanup.h"
#include "base/utf8.h"
#include "base/util.h"

#define NAME_MAX_CHARS 200
#define DIGITS	       "0123456789"

struct reading {
	struct client_layout layout;
	const char *prefix;
	json_t *people;
	json_t *by_key;
};

void client_class_list_deinit(struct client_class_list *list)
{
	json_decref(list->people);
	free(list->summary);
	free(list->error);
}

/* The cells of @row in @columns (given), with blanks between them. */
static char *join(const json_t *row, const struct client_columns *columns)
{
	char *text = client_format("%s", "");

	for (size_t i = 0; i < columns->n; i++) {
		const char *cell = client_csv_cell(row, columns->at[i]);
		jsl_autofree char *before = text;

		text = client_format("%s%s%s", before,
				     *before != '\0' && *cell != '\0' ? " " : "", cell);
	}
	return text;
}

/* A number that has passed through floating point: 1001.0 or 1.23457E+11. */
static bool is_changed_number(const char *text)
{
	const char *point = text + strspn(text, DIGITS);

	if (point == text || (*point != '.' && *point != ','))
		return false;
	return strcmp(point + 1, "0") == 0 ||
	       strncmp(point + 1 + strspn(point + 1, DIGITS), "E+", 2) == 0;
}

/* The label of a row of figures, which exports of grade books have. */
static bool is_total(const char *text)
{
	static const char *const labels[] = {"total",		"grand total", "average",
					     "points possible", "summe",       "gesamt",
					     "durchschnitt",	"moyenne"};

	for (size_t i = 0; i < JSL_COUNT(labels); i++)
		if (strcasecmp(text, labels[i]) == 0)
			return true;
	return false;
}

/* Why @text cannot name the @key, as the rest of a sentence; NULL if it can. */
static const char *flaw_of(const char *text, const char *key)
{
	for (const char *at = text; *at != '\0'; at++)
		if ((unsigned char)*at < ' ' || *at == 0x7f)
			return "has a control character: remove it";
	if (strchr(text, '?') != NULL || strstr(text, JSL_UTF8_REPLACEMENT) != NULL)
		return "has lost a letter: save the list as CSV in UTF-8";
	if (is_changed_number(text))
		return "is a number that a spreadsheet has changed: format its column as "
		       "text";
	if (*key == '\0' || strpbrk(text, ":<>") != NULL ||
	    client_layout_is_title(text) || is_total(text))
		return "is no name: correct or delete the row";
	return NULL;
}

/* A separator without quotes moves the rest of a name into the next column. */
static bool is_too_wide(const json_t *row, const json_t *titles)
{
	size_t width = client_csv_width(titles);

	for (size_t i = width + 1; width > 1 && i <= client_csv_width(row); i++)
		if (*client_csv_cell(row, i) != '\0')
			return true;
	return false;
}

static char *check_row(const struct reading *r, const json_t *row, const char *text,
		       const char *key)
{
	const json_t *other = json_object_get(r->by_key, key);
	const char *flaw = flaw_of(text, key);

	if (is_too_wide(row, r->layout.titles))
		return client_format(
			"the row has more cells than the titles in line %zu: put "
			"a cell that contains the separator in quotes",
			client_csv_line(r->layout.titles));
	if (*text == '\0')
		return client_format("column %zu is empty: fill it in, or delete the row",
				     r->layout.key.at[0]);
	if (jsl_utf8_count(text) > NAME_MAX_CHARS)
		return client_format(
			"the name has more than %d characters: put each name "
			"into a row",
			NAME_MAX_CHARS);
	if (flaw != NULL)
		return client_format("'%s' %s", text, flaw);
	if (other != NULL)
		return client_format(
			"'%s' would share the key %s with '%s' in line %lld: change one "
			"name, "
			"or choose a column without duplicates with --column",
			text, key, client_string(other, "name", ""),
			(long long)json_integer_value(json_object_get(other, "line")));
	return NULL;
}

/* Returns NULL, or an error message (given). */
static char *add_person(struct reading *r, const json_t *row)
{
	jsl_autofree char *name = join(row, &r->layout.name);
	jsl_autofree char *text = join(row, &r->layout.key);
	jsl_autofree char *titles = join(r->layout.titles, &r->layout.key);
	jsl_autofree char *key = client_key_name(r->prefix, text);
	json_t *person;
	char *error;

	/* A list for printing repeats its titles on each page. */
	if (*text != '\0' && strcmp(text, titles) == 0)
		return NULL;
	error = check_row(r, row, text, key);
	if (error != NULL)
		return error;
	person = json_pack("{s:s,s:s,s:I}", "name", name, "key", key, "line",
			   (json_int_t)client_csv_line(row));
	json_object_set(r->by_key, key, person);
	json_array_append_new(r->people, person);
	return NULL;
}

static char *summarise(const struct reading *r, const char *charset)
{
	const json_t *first = json_array_get(r->people, 0);
	size_t n = json_array_size(r->people);

	return client_format(
		"%zu name%s, the first is '%s' in line %lld%s%s%s", n, n == 1 ? "" : "s",
		client_string(first, "name", ""),
		(long long)json_integer_value(json_object_get(first, "line")),
		r->layout.first > 1 ? "; the rows above the titles are skipped" : "",
		charset != NULL ? "; read as " : "", charset != NULL ? charset : "");
}

struct client_class_list
client_class_list_parse(struct jsl_bytes data, const json_t *columns, const char *prefix)
{
	struct client_class_list list = {.people = json_array()};
	json_auto_t *rows = json_array();
	json_auto_t *by_key = json_object();
	struct reading r = {.prefix = prefix, .people = list.people, .by_key = by_key};
	const char *charset;
	const char *error = client_csv_parse(rows, data, &charset, &list.line);

	if (error != NULL)
		list.error = client_format("%s", error);
	else if (json_array_size(rows) > CLIENT_CLASS_LIST_ROWS_MAX)
		list.error = client_format("a list may have at most %d rows: split it",
					   CLIENT_CLASS_LIST_ROWS_MAX);
	else if (json_array_size(rows) > 0)
		list.error = client_layout_find(rows, columns, &r.layout, &list.line);
	for (size_t i = r.layout.first; list.error == NULL && i < json_array_size(rows);
	     i++) {
		list.line = client_csv_line(json_array_get(rows, i));
		list.error = add_person(&r, json_array_get(rows, i));
	}
	if (list.error == NULL && json_array_size(list.people) == 0) {
		list.line = 0;
		list.error = client_format("the list has no names");
	}
	if (list.error == NULL)
		list.summary = summarise(&r, charset);
	return list;
}

/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * A class list; see class_list.h. A key depends only on its own row, so a changed list
 * gives the same keys to the same people. For that reason, two rows with one key are
 * refused and not numbered.
 */

#include "config.h"

#include <assert.h>
#include <errno.h>
#include <search.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "app/sheet/class_list.h"
#include "app/sheet/csv.h"
#include "app/sheet/key_name.h"
#include "app/sheet/layout.h"
#include "base/utf8.h"
#include "base/util.h"

#define NAME_MAX_CHARS 200
#define DIGITS	       "0123456789"
#define CANVAS_POINTS  "Points Possible"

struct reading {
	struct jsl_class_list *list;
	const char *prefix;
	struct jsl_sheet_report *report;
	bool is_canvas; /* the row CANVAS_POINTS has been read */
	char key_titles[JSL_SHEET_MESSAGE_MAX];
	char skipped[JSL_SHEET_MESSAGE_MAX]; /* the rows without a person, for a note */
};

/* ---- the people ---- */

/* The tree holds the keys of the people, which it does not own. */
static void keep_key(void *key)
{
	(void)key;
}

static int compare_keys(const void *a, const void *b)
{
	return strcmp(a, b);
}

void jsl_class_list_deinit(struct jsl_class_list *list)
{
	tdestroy(list->by_key, keep_key);
	for (size_t i = 0; i < list->n_people; i++)
		free(list->people[i].name);
	free(list->people);
	jsl_csv_deinit(&list->csv);
}

const struct jsl_person *jsl_class_list_find(const struct jsl_class_list *list,
					     const char *key)
{
	void *const *found = tfind(key, &list->by_key, compare_keys);

	static_assert(offsetof(struct jsl_person, key) == 0,
		      "a key points to its person");
	return found != NULL ? *found : NULL;
}

int jsl_class_list_add(struct jsl_class_list *list, const char *key, const char *name,
		       size_t row)
{
	struct jsl_person *person = &list->people[list->n_people++];

	*person = (struct jsl_person){.name = strdup(name), .row = row};
	snprintf(person->key.text, sizeof(person->key.text), "%s", key);
	if (person->name == NULL ||
	    tsearch(&person->key, &list->by_key, compare_keys) == NULL)
		return -ENOMEM;
	return 0;
}

static size_t line_of(const struct jsl_class_list *list, const struct jsl_person *person)
{
	return jsl_csv_line(jsl_csv_row(&list->csv, person->row));
}

/* ---- rows without a person ---- */

/* The label of a row of figures, which exports of grade books have. */
static bool is_total(const char *text)
{
	static const char *const labels[] = {
		CANVAS_POINTS,	 "total",	  "grand total",     "average",
		"class average", "group average", "overall average", "summe",
		"gesamt",	 "durchschnitt",  "moyenne"};

	for (size_t i = 0; i < JSL_COUNT(labels); i++)
		if (strcasecmp(text, labels[i]) == 0)
			return true;
	return false;
}

static bool is_canvas_points(const struct jsl_csv_row *row)
{
	for (size_t i = 1; i <= jsl_csv_width(row); i++)
		if (strcmp(jsl_csv_cell(row, i), CANVAS_POINTS) == 0)
			return true;
	return false;
}

static const char *first_text(const struct jsl_csv_row *row)
{
	size_t i = 1;

	while (i < jsl_csv_width(row) && *jsl_csv_cell(row, i) == '\0')
		i++;
	return jsl_csv_cell(row, i);
}

/*
 * Canvas puts the posting policy, in the teacher's language, above its row of points. It
 * also lists the account that teachers use for the student view.
 */
static bool has_no_person(const struct reading *r, size_t index, const char *name)
{
	const struct jsl_csv *csv = &r->list->csv;

	if (*name == '\0')
		return is_total(first_text(jsl_csv_row(csv, index))) ||
		       is_canvas_points(jsl_csv_row(csv, index + 1));
	if (strcmp(name, "Student, Test") == 0 || strcmp(name, "Test Student") == 0)
		return r->is_canvas;
	return is_total(name);
}

/* ---- rows with a person ---- */

/* Writes the cells of @row in @columns, with blanks between them. */
static void join(const struct jsl_csv_row *row, const struct jsl_columns *columns,
		 char text[JSL_SHEET_MESSAGE_MAX])
{
	*text = '\0';
	for (size_t i = 0; i < columns->n; i++) {
		const char *cell = jsl_csv_cell(row, columns->at[i]);

		jsl_sheet_append(text, "%s%s", *text != '\0' && *cell != '\0' ? " " : "",
				 cell);
	}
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
	if (*key == '\0' || strpbrk(text, ":<>") != NULL || jsl_layout_is_title(text) ||
	    is_total(text))
		return "is no name: correct or delete the row";
	return NULL;
}

/* A separator without quotes moves the rest of a name into the next column. */
static bool is_too_wide(const struct jsl_csv_row *row, const struct jsl_csv_row *titles)
{
	size_t width = jsl_csv_width(titles);

	for (size_t i = width + 1; width > 1 && i <= jsl_csv_width(row); i++)
		if (*jsl_csv_cell(row, i) != '\0')
			return true;
	return false;
}

static int check_row(const struct reading *r, const struct jsl_csv_row *row,
		     const char *text, const char *key)
{
	const struct jsl_person *other = jsl_class_list_find(r->list, key);
	const struct jsl_layout *layout = &r->list->layout;
	const char *flaw = flaw_of(text, key);
	size_t line = jsl_csv_line(row);

	if (is_too_wide(row, layout->titles))
		return jsl_sheet_refuse(
			r->report, line,
			"the row has more cells than the titles in line %zu: put "
			"a cell that contains the separator in quotes",
			jsl_csv_line(layout->titles));
	if (*text == '\0')
		return jsl_sheet_refuse(
			r->report, line,
			"column %zu is empty: fill it in, or delete the row",
			layout->key.at[0]);
	if (jsl_utf8_count(text) > NAME_MAX_CHARS)
		return jsl_sheet_refuse(
			r->report, line,
			"the name has more than %d characters: put each name into a row",
			NAME_MAX_CHARS);
	if (flaw != NULL)
		return jsl_sheet_refuse(r->report, line, "'%s' %s", text, flaw);
	if (other != NULL)
		return jsl_sheet_refuse(
			r->report, line,
			"'%s' would share the key %s with '%s' in line %zu: "
			"change one name, or set %s to a column without duplicates",
			text, key, other->name, line_of(r->list, other),
			r->report->column_setting);
	return 0;
}

/* ---- the whole list ---- */

static int read_row(struct reading *r, size_t index)
{
	const struct jsl_csv_row *row = jsl_csv_row(&r->list->csv, index);
	char name[JSL_SHEET_MESSAGE_MAX], text[JSL_SHEET_MESSAGE_MAX];
	struct jsl_key_name key;
	int err;

	join(row, &r->list->layout.name, name);
	join(row, &r->list->layout.key, text);
	/* A list for printing repeats its titles on each page. */
	if (*text != '\0' && strcmp(text, r->key_titles) == 0)
		return 0;
	r->is_canvas |= is_canvas_points(row);
	if (has_no_person(r, index, name)) {
		jsl_sheet_append(
			r->skipped, "%s'%s' in line %zu", *r->skipped != '\0' ? ", " : "",
			*name != '\0' ? name : first_text(row), jsl_csv_line(row));
		return 0;
	}
	key = jsl_key_name(r->prefix, text);
	err = check_row(r, row, text, key.text);
	return err != 0 ? err : jsl_class_list_add(r->list, key.text, name, index);
}

static void summarise(const struct reading *r)
{
	const struct jsl_class_list *list = r->list;
	const char *charset = list->csv.charset;

	jsl_sheet_note(
		r->report, "%zu name%s, the first is '%s' in line %zu%s%s%s",
		list->n_people, list->n_people == 1 ? "" : "s", list->people[0].name,
		line_of(list, &list->people[0]),
		list->layout.first > 1 ? "; the rows above the titles are skipped" : "",
		charset != NULL ? "; read as " : "", charset != NULL ? charset : "");
	if (*r->skipped != '\0')
		jsl_sheet_note(r->report, "rows without a person are skipped: %s",
			       r->skipped);
}

static int read_people(struct reading *r, const struct jsl_chosen_columns *columns)
{
	struct jsl_class_list *list = r->list;
	int err = jsl_layout_find(&list->csv, columns, r->report, &list->layout);

	if (err != 0)
		return err;
	list->people = calloc(list->csv.n_rows, sizeof(*list->people));
	if (list->people == NULL)
		return -ENOMEM;
	join(list->layout.titles, &list->layout.key, r->key_titles);
	for (size_t i = list->layout.first; err == 0 && i < list->csv.n_rows; i++)
		err = read_row(r, i);
	return err;
}

static int check_prefix(const char *prefix, struct jsl_sheet_report *report)
{
	if (*prefix == '\0' ||
	    (jsl_is_key_name(prefix) && strlen(prefix) <= JSL_KEY_PREFIX_MAX))
		return 0;
	return jsl_sheet_refuse(
		report, 0,
		"%s '%s' must be at most %d letters, digits, '.', '_' or '-', "
		"beginning with a letter or digit",
		report->prefix_setting, prefix, JSL_KEY_PREFIX_MAX);
}

int jsl_class_list_parse(struct jsl_class_list *list, struct jsl_bytes data,
			 const struct jsl_class_list_opts *opts,
			 struct jsl_sheet_report *report)
{
	struct reading r = {.list = list, .prefix = opts->prefix, .report = report};
	int err = check_prefix(opts->prefix, report);

	if (err == 0)
		err = jsl_csv_parse(&list->csv, data, report);
	if (err == 0 && list->csv.n_rows * list->csv.width > opts->cells_max)
		err = -E2BIG;
	if (err == 0 && list->csv.n_rows > 0)
		err = read_people(&r, &opts->columns);
	if (err != 0)
		return err;
	if (list->n_people == 0)
		return jsl_sheet_refuse(report, 0, "the list has no names");
	summarise(&r);
	return 0;
}

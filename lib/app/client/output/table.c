/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Tables; see table.h. An empty cell is "-", so scripts can count the columns. Only the
 * rows with a remark have a cell for it.
 */

#include "config.h"

#include <string.h>

#include "app/client/base/json.h"
#include "app/client/base/print.h"
#include "app/client/output/table.h"
#include "base/cleanup.h"
#include "base/utf8.h"
#include "base/util.h"

#define WIDTH_MAX 40 /* a longer cell moves only the rest of its own row */

static char *numbers(json_t *object)
{
	char *text = NULL;
	const char *name;
	json_t *value;

	json_object_foreach(object, name, value)
	{
		char *before = text;

		if (json_integer_value(value) == 0)
			continue;
		text = client_format("%s%s%s=%lld", before != NULL ? before : "",
				     before != NULL ? "," : "", name,
				     (long long)json_integer_value(value));
		free(before);
	}
	return text;
}

static char *texts(const json_t *array)
{
	char *text = NULL;

	for (size_t i = 0; json_is_string(json_array_get(array, i)); i++) {
		char *before = text;

		text = client_format("%s%s%s", i > 0 ? before : "", i > 0 ? "," : "",
				     json_string_value(json_array_get(array, i)));
		free(before);
	}
	return text;
}

/* A program that has run has both times, even if one is below a millisecond. */
static char *seconds(const json_t *timing, const char *field)
{
	if (json_number_value(json_object_get(timing, "run_ms")) <= 0)
		return NULL;
	return client_format("%.3fs",
			     json_number_value(json_object_get(timing, field)) / 1000);
}

static char *age(long long s)
{
	long long minutes = s / 60, hours = minutes / 60;

	if (minutes == 0)
		return client_format("%llds", s);
	if (hours == 0)
		return client_format("%lldm%llds", minutes, s % 60);
	if (hours < 24)
		return client_format("%lldh%lldm", hours, minutes % 60);
	return client_format("%lldd%lldh", hours / 24, hours % 24);
}

static char *message(const char *text)
{
	const char *crash = strstr(text, "\nException in thread ");
	int len = (int)strcspn(text, "\n");

	if (crash == NULL)
		return client_format("%.*s", len, text);
	return client_format("%.*s; %.*s", len, text, (int)strcspn(crash + 1, "\n"),
			     crash + 1);
}

/* A try always has own_cases, too. */
static const char *grading_remark(const json_t *job)
{
	if (json_is_true(json_object_get(job, "regrade")))
		return " (regrade)";
	if (json_is_true(json_object_get(job, "try")))
		return " (try)";
	return json_is_true(json_object_get(job, "own_cases")) ? " (own cases)" : "";
}

static char *remarks(const json_t *job)
{
	const char *until = client_string(job, "delayed_until", NULL);
	jsl_autofree char *delay = until == NULL ? NULL
						 : client_format(" (delayed until %.*sZ)",
								 CLIENT_DATE_LEN, until);
	long long http_status = json_integer_value(json_object_get(job, "http_status"));
	jsl_autofree char *error =
		http_status >= 500 ? client_format(" (HTTP %lld)", http_status) : NULL;
	jsl_autofree char *all = client_format(
		"%s%s%s%s", delay != NULL ? delay : "", error != NULL ? error : "",
		json_is_true(json_object_get(job, "stored_solution"))
			? " (stored solution)"
			: "",
		grading_remark(job));

	return *all != '\0' ? client_format("%s", all + 1) : NULL;
}

static char *plain_cell(const struct client_column *column, const json_t *row)
{
	json_t *value = json_object_get(row, column->field);
	const char *text = client_string(row, column->field, "");
	double n = json_number_value(value);

	switch (column->kind) {
	case CLIENT_CELL_DATE:
		return *text != '\0' ? client_format("%.*sZ", CLIENT_DATE_LEN, text)
				     : NULL;
	case CLIENT_CELL_AGE:
		return value != NULL ? age(json_integer_value(value) / 1000) : NULL;
	case CLIENT_CELL_REMARKS: return remarks(row);
	case CLIENT_CELL_CPU_TIME: return seconds(value, "cpu_ms");
	case CLIENT_CELL_WALL_TIME: return seconds(value, "run_ms");
	case CLIENT_CELL_MB: return n > 0 ? client_format("%.0fMB", n / (1 << 20)) : NULL;
	case CLIENT_CELL_MESSAGE: return *text != '\0' ? message(text) : NULL;
	case CLIENT_CELL_TEXTS: return texts(value);
	case CLIENT_CELL_NUMBERS: return numbers(value);
	case CLIENT_CELL_PLAIN: break;
	}
	if (json_is_boolean(value))
		return client_format("%s", json_is_true(value) ? "yes" : "no");
	if (json_is_integer(value))
		return client_format("%lld", (long long)json_integer_value(value));
	return *text != '\0' ? client_format("%s", text) : NULL;
}

/* The text of a cell as it is printed (given); NULL if it is empty. */
static char *cell(const struct client_column *column, const json_t *row)
{
	jsl_autofree char *text = plain_cell(column, row);

	return text != NULL ? client_inline(text) : NULL;
}

static void widen(size_t *width, const char *text)
{
	if (text != NULL && jsl_utf8_count(text) <= WIDTH_MAX)
		*width = jsl_max(*width, jsl_utf8_count(text));
}

/* Prints @text after @gap blanks. Returns the gap before the next cell. */
static size_t print_cell(const char *text, size_t gap, size_t width)
{
	size_t len = jsl_utf8_count(text);

	printf("%*s%s", (int)gap, "", text);
	return jsl_max(width, len) - len + 2;
}

void client_table_fit(struct client_table *t, const json_t *rows)
{
	for (struct client_column *col = t->columns; col->title != NULL; col++) {
		col->width = jsl_max(col->width, strlen(col->title));
		for (size_t i = 0; i < json_array_size(rows); i++) {
			jsl_autofree char *text = cell(col, json_array_get(rows, i));

			widen(&col->width, text);
		}
	}
}

/* @row: NULL for the titles. */
static void print_row(const struct client_table *t, const json_t *row)
{
	size_t gap = 0;

	for (const struct client_column *col = t->columns; col->title != NULL; col++) {
		jsl_autofree char *made = cell(col, row);
		const char *text = row == NULL ? col->title : made != NULL ? made : "-";

		if (*col->title == '\0' && made == NULL)
			break;
		gap = print_cell(text, gap, col->width);
	}
	putchar('\n');
}

int client_table_print(const struct client *c, struct client_table *t, const json_t *rows)
{
	client_table_fit(t, rows);
	if (!t->begun && !c->json)
		print_row(t, NULL);
	t->begun = true;
	for (size_t i = 0; i < json_array_size(rows); i++)
		if (c->json)
			client_print_json(c, json_array_get(rows, i));
		else
			print_row(t, json_array_get(rows, i));
	return client_flush();
}

/* The text of a cell as it is printed (given). */
static char *grid_cell(const json_t *rows, size_t row, size_t column)
{
	const json_t *text = json_array_get(json_array_get(rows, row), column);

	return client_inline(json_string_length(text) > 0 ? json_string_value(text)
							  : "-");
}

int client_grid_print(const json_t *rows)
{
	size_t n = json_array_size(json_array_get(rows, 0));
	jsl_autofree size_t *widths = client_alloc(n * sizeof(*widths));

	for (size_t column = 0; column < n; column++) {
		widths[column] = 0;
		for (size_t row = 0; row < json_array_size(rows); row++) {
			jsl_autofree char *text = grid_cell(rows, row, column);

			widen(&widths[column], text);
		}
	}
	for (size_t row = 0; row < json_array_size(rows); row++) {
		for (size_t column = 0, gap = 0; column < n; column++) {
			jsl_autofree char *text = grid_cell(rows, row, column);

			gap = print_cell(text, gap, widths[column]);
		}
		putchar('\n');
	}
	return client_flush();
}

int client_row_print(const struct client_table *t, const json_t *row)
{
	size_t width = 0;

	for (const struct client_column *col = t->columns; col->title != NULL; col++)
		widen(&width, col->title);
	for (const struct client_column *col = t->columns; col->title != NULL; col++) {
		jsl_autofree char *text = cell(col, row);

		if (text != NULL)
			printf("%-*s  %s\n", (int)width, col->title, text);
	}
	return client_flush();
}

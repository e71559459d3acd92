/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Tables; see table.h. An empty cell is "-", so scripts can count the columns.
 */

#include "config.h"

#include <string.h>

#include "app/client/table.h"
#include "base/cleanup.h"
#include "base/utf8.h"
#include "base/util.h"

#define WIDTH_MAX 40 /* a longer cell moves only the rest of its own row */
#define DATE_LEN  19 /* 2026-12-18T02:05:11 */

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

/* The text of a cell (given); NULL if it is empty. */
static char *cell(const struct client_column *column, const json_t *row)
{
	json_t *value = json_object_get(row, column->field);
	const char *text = client_string(row, column->field, "");
	double n = json_number_value(value);

	switch (column->kind) {
	case CLIENT_CELL_DATE:
		return *text != '\0' ? client_format("%.*sZ", DATE_LEN, text) : NULL;
	case CLIENT_CELL_RUN_TIME:
		n = json_number_value(json_object_get(value, "run_ms"));
		return n > 0 ? client_format("%.3fs", n / 1000) : NULL;
	case CLIENT_CELL_MB: return n > 0 ? client_format("%.0fMB", n / (1 << 20)) : NULL;
	case CLIENT_CELL_FIRST_LINE:
		return *text != '\0'
			       ? client_format("%.*s", (int)strcspn(text, "\n"), text)
			       : NULL;
	case CLIENT_CELL_NUMBERS: return numbers(value);
	case CLIENT_CELL_PLAIN: break;
	}
	if (json_is_integer(value))
		return client_format("%lld", (long long)json_integer_value(value));
	return *text != '\0' ? client_format("%s", text) : NULL;
}

void client_table_fit(struct client_table *t, const json_t *rows)
{
	for (struct client_column *col = t->columns; col->title != NULL; col++) {
		col->width = jsl_max(col->width, strlen(col->title));
		for (size_t i = 0; i < json_array_size(rows); i++) {
			jsl_autofree char *text = cell(col, json_array_get(rows, i));
			size_t width = text != NULL ? jsl_utf8_count(text) : 0;

			if (width <= WIDTH_MAX)
				col->width = jsl_max(col->width, width);
		}
	}
}

/* @row: NULL for the titles. */
static void print_row(const struct client_table *t, const json_t *row)
{
	for (const struct client_column *col = t->columns; col->title != NULL; col++) {
		jsl_autofree char *made = cell(col, row);
		const char *text = row == NULL ? col->title : made != NULL ? made : "-";
		size_t width = jsl_utf8_count(text);

		client_print_inline(text, "");
		if (col[1].title != NULL)
			printf("%*s", (int)(jsl_max(col->width, width) - width + 2), "");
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

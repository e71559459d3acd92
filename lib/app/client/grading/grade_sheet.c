/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Prints a grade sheet; see grade_sheet.h. CSV has all rows of the class list, whereas
 * the table and JSON have only the people.
 */

#include "config.h"

#include <errno.h>

#include "app/client/base/json.h"
#include "app/client/base/print.h"
#include "app/client/grading/class_options.h"
#include "app/client/grading/csv.h"
#include "app/client/grading/grade_sheet.h"
#include "app/client/output/table.h"
#include "app/sheet/export.h"
#include "base/cleanup.h"

/* ---- JSON ---- */

/* The cells (given) by their titles. A missing or repeated title gets the column's
 * number. */
static json_t *cells_as_json(const struct jsl_class_list *list, size_t person)
{
	const struct jsl_csv_row *row = jsl_csv_row(&list->csv, list->people[person].row);
	json_t *cells = json_object();

	for (size_t i = 1; i <= list->csv.width; i++) {
		const char *title = jsl_csv_cell(list->layout.titles, i);
		jsl_autofree char *numbered = client_format("%s#%zu", title, i);
		bool is_new = *title != '\0' && json_object_get(cells, title) == NULL;

		json_object_set_new(cells, is_new ? title : numbered,
				    json_string(jsl_csv_exact(row, i)));
	}
	return cells;
}

static int print_json(const struct client *c, const struct jsl_sheet *sheet)
{
	for (size_t i = 0; i < sheet->list.n_people; i++) {
		const struct jsl_person *person = &sheet->list.people[i];
		json_t *marks = json_object(), *outdated = json_array();
		json_auto_t *row = json_pack("{s:s,s:s,s:o,s:o,s:o}", "key",
					     person->key.text, "name", person->name,
					     "list", cells_as_json(&sheet->list, i),
					     "marks", marks, "outdated", outdated);

		for (size_t t = 0; t < sheet->n_tasks; t++) {
			const struct jsl_mark *mark = sheet->tasks[t].by_person[i];
			const char *name = sheet->tasks[t].name;

			json_object_set_new(marks, name,
					    mark != NULL ? json_integer(mark->ok)
							 : json_null());
			if (mark != NULL && mark->outdated)
				json_array_append_new(outdated, json_string(name));
		}
		client_print_json(c, row);
	}
	return client_flush();
}

/* ---- the table ---- */

/* The mark of @person for @task, which may be NULL, or else @text. The cell is given. */
static json_t *table_cell(const struct jsl_sheet_task *task, size_t person,
			  const char *text)
{
	const struct jsl_mark *mark = task != NULL ? task->by_person[person] : NULL;

	if (mark == NULL)
		return json_string(text);
	return json_sprintf("%u%s", mark->ok, mark->outdated ? " (outdated)" : "");
}

static json_t *table_titles(const struct jsl_sheet *sheet)
{
	const struct jsl_class_list *list = &sheet->list;
	json_t *cells = json_array();

	if (!jsl_sheet_has_list(sheet))
		json_array_append_new(cells, json_string("KEY"));
	for (size_t i = 1; i <= list->csv.width; i++)
		json_array_append_new(cells,
				      json_string(jsl_csv_cell(list->layout.titles, i)));
	for (size_t t = 0; t < sheet->n_tasks; t++)
		if (!sheet->tasks[t].has_column)
			json_array_append_new(cells, json_string(sheet->tasks[t].name));
	return cells;
}

static json_t *table_row(const struct jsl_sheet *sheet, size_t person)
{
	const struct jsl_class_list *list = &sheet->list;
	const struct jsl_csv_row *row = jsl_csv_row(&list->csv, list->people[person].row);
	json_t *cells = json_array();

	if (!jsl_sheet_has_list(sheet))
		json_array_append_new(cells, json_string(list->people[person].key.text));
	for (size_t i = 1; i <= list->csv.width; i++)
		json_array_append_new(cells, table_cell(sheet->task_in[i], person,
							jsl_csv_cell(row, i)));
	for (size_t t = 0; t < sheet->n_tasks; t++)
		if (!sheet->tasks[t].has_column)
			json_array_append_new(cells,
					      table_cell(&sheet->tasks[t], person, ""));
	return cells;
}

static int print_table(const struct jsl_sheet *sheet)
{
	json_auto_t *rows = json_pack("[o]", table_titles(sheet));

	for (size_t i = 0; i < sheet->list.n_people; i++)
		json_array_append_new(rows, table_row(sheet, i));
	return client_grid_print(rows);
}

/* ---- the whole sheet ---- */

static int print_csv(const struct client *c, const struct jsl_sheet *sheet,
		     const struct jsl_sheet_report *report)
{
	jsl_autofree char *text = jsl_sheet_export(sheet);
	struct client_out out;

	if (text == NULL)
		return client_sheet_outcome(report, -ENOMEM);
	client_csv_print_mark();
	client_out_init(&out, stdout, c);
	client_out_text(&out, text);
	return client_flush();
}

/* The caller frees the marks of the task. */
static struct jsl_sheet_task task_of(const char *name, const json_t *rows)
{
	struct jsl_sheet_task task = {.name = name, .n_marks = json_array_size(rows)};

	if (task.n_marks > 0)
		task.marks = client_alloc(task.n_marks * sizeof(*task.marks));
	for (size_t i = 0; i < task.n_marks; i++) {
		const json_t *row = json_array_get(rows, i);

		task.marks[i] = (struct jsl_mark){
			.key = client_string(row, "key", ""),
			.ok = (uint32_t)json_integer_value(json_object_get(row, "ok")),
			.key_deleted = json_is_true(json_object_get(row, "key_deleted")),
			.outdated = json_is_true(json_object_get(row, "outdated")),
		};
	}
	return task;
}

int client_grade_sheet(const struct client *c, struct jsl_sheet *sheet, json_t *results,
		       bool as_csv)
{
	struct jsl_sheet_report report = client_sheet_report();
	const char *name;
	const json_t *rows;
	int code;

	json_object_foreach(results, name, rows)
	{
		sheet->tasks[sheet->n_tasks++] = task_of(name, rows);
	}
	code = client_sheet_outcome(&report, jsl_sheet_fill(sheet, &report));
	if (code == 0 && as_csv)
		code = print_csv(c, sheet, &report);
	else if (code == 0)
		code = c->json ? print_json(c, sheet) : print_table(sheet);
	for (size_t t = 0; t < sheet->n_tasks; t++)
		free(sheet->tasks[t].marks);
	return code;
}

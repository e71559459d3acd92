/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Writes a grade sheet; see export.h. A course system must recognise its own rows and
 * ids, so the cells of the class list stay exactly as they are. The only exception is
 * text that a spreadsheet would run as a formula, which gets an apostrophe.
 */

#include "config.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "app/sheet/export.h"
#include "base/util.h"

#define CELL_ENDS	",;\t\n"
#define BRIGHTSPACE_END "End-of-Line Indicator" /* it must remain the last column */

struct writer {
	const struct jsl_sheet *sheet;
	FILE *file;
	char separator;
	bool is_brightspace;
};

/* ---- cells ---- */

/* East Asian spreadsheets also take the wide forms of signs. */
static bool begins_with_sign(const char *text)
{
	static const char *const signs[] = {"=", "+", "-", "@", "＝", "＋", "－", "＠"};

	for (size_t i = 0; i < JSL_COUNT(signs); i++)
		if (strncmp(text, signs[i], strlen(signs[i])) == 0)
			return true;
	return false;
}

/* A number such as -1.5, or the dash that stands for a missing grade. */
static bool is_signed_number(const char *text)
{
	return (*text == '-' || *text == '+') &&
	       text[1 + strspn(text + 1, "0123456789.,")] == '\0';
}

/* A spreadsheet that expects another separator begins a cell there, despite our quotes.
 */
static void write_text(const struct writer *w, const char *text)
{
	const char *quote = strpbrk(text, CELL_ENDS "\"") != NULL ? "\"" : "";
	bool at_start = !is_signed_number(text);

	fputs(quote, w->file);
	for (const char *at = text; *at != '\0'; at++) {
		if (at_start && begins_with_sign(at))
			fputc('\'', w->file);
		fputc(*at, w->file);
		if (*at == '"')
			fputc('"', w->file);
		else if (*at != w->separator && strchr(CELL_ENDS, *at) != NULL)
			at_start = true;
		else if ((unsigned char)*at > ' ')
			at_start = false;
	}
	fputs(quote, w->file);
}

/* Writes the mark of @person for @task, or else @text. Both pointers may be NULL. */
static void write_cell(const struct writer *w, const struct jsl_sheet_task *task,
		       const struct jsl_person *person, const char *text)
{
	const struct jsl_mark *mark = NULL;

	if (task != NULL && person != NULL)
		mark = task->by_person[person - w->sheet->list.people];
	if (mark != NULL)
		fprintf(w->file, "%u", mark->ok);
	else
		write_text(w, text);
}

/* ---- rows ---- */

static void write_new_columns(const struct writer *w, const struct jsl_person *person,
			      bool is_titles)
{
	for (size_t i = 0; i < w->sheet->n_tasks; i++) {
		const struct jsl_sheet_task *task = &w->sheet->tasks[i];

		if (task->has_column)
			continue;
		fputc(w->separator, w->file);
		write_cell(w, task, person, is_titles ? task->name : "");
		if (is_titles && w->is_brightspace)
			fputs(JSL_SHEET_POINTS_GRADE, w->file);
	}
}

static void write_row(const struct writer *w, const struct jsl_csv_row *row,
		      const struct jsl_person *person)
{
	const struct jsl_class_list *list = &w->sheet->list;

	for (size_t i = 1; i <= list->csv.width; i++) {
		write_cell(w, w->sheet->task_in[i], person, jsl_csv_exact(row, i));
		if (i == list->csv.width - w->is_brightspace)
			write_new_columns(w, person, row == list->layout.titles);
		fputc(i < list->csv.width ? w->separator : '\n', w->file);
	}
}

static void write_list(const struct writer *w)
{
	const struct jsl_class_list *list = &w->sheet->list;
	size_t next = 0; /* the next person */

	/* The tasks need a row of titles, even if the list has none. */
	if (list->layout.titles == NULL)
		write_row(w, NULL, NULL);
	for (size_t i = 0; i < list->csv.n_rows; i++) {
		bool has_person = next < list->n_people && list->people[next].row == i;

		write_row(w, jsl_csv_row(&list->csv, i),
			  has_person ? &list->people[next++] : NULL);
	}
}

static void write_keys(const struct writer *w)
{
	const struct jsl_class_list *list = &w->sheet->list;

	write_text(w, "key");
	write_new_columns(w, NULL, true);
	fputc('\n', w->file);
	for (size_t i = 0; i < list->n_people; i++) {
		write_text(w, list->people[i].key.text);
		write_new_columns(w, &list->people[i], false);
		fputc('\n', w->file);
	}
}

char *jsl_sheet_export(const struct jsl_sheet *sheet)
{
	const struct jsl_csv *csv = &sheet->list.csv;
	const char *last_title = jsl_csv_cell(sheet->list.layout.titles, csv->width);
	char *text = NULL;
	size_t len;
	struct writer w = {
		.sheet = sheet,
		.file = open_memstream(&text, &len),
		.separator = csv->separator == ';' ? ';' : ',',
		.is_brightspace =
			csv->width > 1 && strcmp(last_title, BRIGHTSPACE_END) == 0,
	};
	bool failed;

	if (w.file == NULL)
		return NULL;
	if (jsl_sheet_has_list(sheet))
		write_list(&w);
	else
		write_keys(&w);
	failed = ferror(w.file) != 0;
	if (fclose(w.file) == 0 && !failed)
		return text;
	free(text);
	return NULL;
}

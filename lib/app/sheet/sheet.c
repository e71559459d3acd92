/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Joins a class list with results; see sheet.h. The name of a key is the only link
 * between a person and a result. Each result is either in the sheet or counted in a note.
 */

#include "config.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "app/sheet/sheet.h"
#include "base/cleanup.h"
#include "base/util.h"

#define NOTE_MARKS_MAX 10 /* a note only counts further marks */

/* The marks that one note is about. */
struct mention {
	size_t n;
	char text[JSL_SHEET_MESSAGE_MAX];
};

void jsl_sheet_deinit(struct jsl_sheet *sheet)
{
	for (size_t i = 0; i < sheet->n_tasks; i++)
		free(sheet->tasks[i].by_person);
	jsl_class_list_deinit(&sheet->list);
}

/* ---- the people of a sheet without a class list ---- */

static int compare_texts(const void *a, const void *b)
{
	return strcmp(*(const char *const *)a, *(const char *const *)b);
}

static int list_keys(struct jsl_sheet *sheet, size_t n_marks,
		     struct jsl_sheet_report *report)
{
	jsl_autofree const char **keys = calloc(n_marks, sizeof(*keys));
	struct jsl_class_list *list = &sheet->list;
	size_t n = 0;
	int err = 0;

	list->people = calloc(n_marks, sizeof(*list->people));
	if (keys == NULL || list->people == NULL)
		return -ENOMEM;
	for (size_t t = 0; t < sheet->n_tasks; t++)
		for (size_t i = 0; i < sheet->tasks[t].n_marks; i++)
			keys[n++] = sheet->tasks[t].marks[i].key;
	qsort(keys, n, sizeof(*keys), compare_texts);
	for (size_t i = 0; err == 0 && i < n; i++)
		if (jsl_is_key_name(keys[i]) &&
		    jsl_class_list_find(list, keys[i]) == NULL)
			err = jsl_class_list_add(list, keys[i], keys[i], 0);
	if (list->n_people > JSL_CSV_ROWS_MAX)
		return jsl_sheet_refuse(
			report, 0,
			"the results are from more than %d keys: use a class list",
			JSL_CSV_ROWS_MAX);
	return err;
}

/* ---- a class list that fits no result ---- */

/* The length of the key name of @text if @key ends with it, and otherwise 0. */
static size_t matching_end(const char *key, const char *text)
{
	struct jsl_key_name end = jsl_key_name("", text);
	size_t len = strlen(end.text), key_len = strlen(key);

	return len <= key_len && strcmp(key + key_len - len, end.text) == 0 ? len : 0;
}

/* Appends the settings that would give @key to somebody. Column 0 stands for the name. */
static void suggest_settings(const struct jsl_class_list *list, const char *key,
			     struct jsl_sheet_report *report)
{
	size_t best = 0, column = 0, key_len = strlen(key);

	for (size_t c = 0; c <= list->csv.width; c++) {
		for (size_t i = 0; i < list->n_people; i++) {
			const struct jsl_person *p = &list->people[i];
			const char *cell =
				jsl_csv_cell(jsl_csv_row(&list->csv, p->row), c);
			size_t len = matching_end(key, c == 0 ? p->name : cell);

			column = len > best ? c : column;
			best = jsl_max(best, len);
		}
	}
	if (2 * best <= key_len) /* probably a coincidence */
		return;
	if (column > 0)
		jsl_sheet_append(report->error, "; try %s %zu", report->column_setting,
				 column);
	if (best < key_len)
		jsl_sheet_append(report->error, "%s %s %.*s",
				 column > 0 ? " and" : "; try", report->prefix_setting,
				 (int)(key_len - best), key);
}

static int check_fit(const struct jsl_sheet *sheet, struct jsl_sheet_report *report)
{
	const struct jsl_person *first = &sheet->list.people[0];
	const char *key = "";

	for (size_t t = 0; t < sheet->n_tasks; t++) {
		for (size_t i = 0; i < sheet->tasks[t].n_marks; i++) {
			key = sheet->tasks[t].marks[i].key;
			if (jsl_class_list_find(&sheet->list, key) != NULL)
				return 0;
		}
	}
	jsl_sheet_refuse(report, 0,
			 "nobody in the list has a result: '%s' would have the key %s, "
			 "but the results are from keys such as %s; "
			 "set %s and %s as when you created the keys",
			 first->name, first->key.text, key, report->column_setting,
			 report->prefix_setting);
	suggest_settings(&sheet->list, key, report);
	return -EINVAL;
}

/* ---- the column of a task ---- */

/* Course systems add to the name of an assignment, as in Canvas's "sum (4711)". */
static bool is_title_of(const char *title, const char *task)
{
	static const char *const additions[] = {" (", " [", JSL_SHEET_POINTS_GRADE};
	size_t len = strlen(task);

	if (strncasecmp(title, task, len) != 0)
		return false;
	for (size_t i = 0; i < JSL_COUNT(additions); i++)
		if (strncmp(title + len, additions[i], strlen(additions[i])) == 0)
			return true;
	return title[len] == '\0';
}

static bool describes_people(const struct jsl_layout *layout, size_t column)
{
	for (size_t i = 0; i < layout->key.n; i++)
		if (layout->key.at[i] == column)
			return true;
	return jsl_layout_is_title(jsl_csv_cell(layout->titles, column));
}

static void find_column(struct jsl_sheet *sheet, struct jsl_sheet_task *task,
			const struct jsl_sheet_report *report)
{
	const struct jsl_layout *layout = &sheet->list.layout;
	size_t column = 0, n = 0;

	for (size_t i = 1; i <= jsl_csv_width(layout->titles); i++) {
		if (is_title_of(jsl_csv_cell(layout->titles, i), task->name)) {
			column = i;
			n++;
		}
	}
	if (n != 1 || sheet->task_in[column] != NULL || describes_people(layout, column))
		return;
	sheet->task_in[column] = task;
	task->has_column = true;
	jsl_sheet_note(report,
		       "%s: the marks go into the existing column '%s'; "
		       "students without a result keep their value",
		       task->name, jsl_csv_cell(layout->titles, column));
}

/* ---- the marks of a task ---- */

/* Where @mark belongs in by_person; NULL if nobody has its key. */
static const struct jsl_mark **slot_of(const struct jsl_class_list *list,
				       const struct jsl_sheet_task *task,
				       const struct jsl_mark *mark)
{
	const struct jsl_person *person = jsl_class_list_find(list, mark->key);

	return person != NULL ? &task->by_person[person - list->people] : NULL;
}

/* A deleted key may have belonged to a namesake, so the current key takes precedence. */
static bool takes_precedence(const struct jsl_mark *mark, const struct jsl_mark *other)
{
	if (mark->key_deleted != other->key_deleted)
		return other->key_deleted;
	return mark->ok > other->ok;
}

static int assign_marks(const struct jsl_class_list *list, struct jsl_sheet_task *task)
{
	task->by_person = calloc(jsl_max(list->n_people, 1), sizeof(struct jsl_mark *));
	if (task->by_person == NULL)
		return -ENOMEM;
	for (size_t i = 0; i < task->n_marks; i++) {
		const struct jsl_mark *mark = &task->marks[i];
		const struct jsl_mark **slot = slot_of(list, task, mark);

		if (slot != NULL && (*slot == NULL || takes_precedence(mark, *slot)))
			*slot = mark;
	}
	return 0;
}

static void mention(struct mention *m, const struct jsl_mark *mark)
{
	if (m->n < NOTE_MARKS_MAX)
		jsl_sheet_append(m->text, "%s%s (%u ok)", m->n > 0 ? ", " : "", mark->key,
				 mark->ok);
	m->n++;
}

static void note(const struct jsl_sheet_report *report, const struct jsl_sheet_task *task,
		 struct mention *m, const char *what)
{
	if (m->n > NOTE_MARKS_MAX)
		jsl_sheet_append(m->text, " and %zu more", m->n - NOTE_MARKS_MAX);
	if (m->n > 0)
		jsl_sheet_note(report, "%s: %s: %s", task->name, what, m->text);
}

static void note_marks(const struct jsl_class_list *list,
		       const struct jsl_sheet_task *task,
		       const struct jsl_sheet_report *report)
{
	struct mention unlisted = {0}, replaced = {0}, deleted = {0}, outdated = {0};

	for (size_t i = 0; i < task->n_marks; i++) {
		const struct jsl_mark *mark = &task->marks[i];
		const struct jsl_mark **slot = slot_of(list, task, mark);

		if (slot == NULL || *slot != mark) {
			mention(slot == NULL ? &unlisted : &replaced, mark);
			continue;
		}
		if (mark->key_deleted)
			mention(&deleted, mark);
		if (mark->outdated)
			mention(&outdated, mark);
	}
	if (task->n_marks == 0)
		jsl_sheet_note(report, "%s: the task has no results", task->name);
	note(report, task, &unlisted, "left out, because nobody in the list has the key");
	note(report, task, &replaced,
	     "left out, because the key was deleted and created again");
	note(report, task, &deleted, "included, although the key was deleted");
	note(report, task, &outdated, "outdated until you regrade the task");
}

int jsl_sheet_fill(struct jsl_sheet *sheet, struct jsl_sheet_report *report)
{
	size_t n_marks = 0;
	int err = 0;

	for (size_t t = 0; t < sheet->n_tasks; t++)
		n_marks += sheet->tasks[t].n_marks;
	if (n_marks > 0)
		err = jsl_sheet_has_list(sheet) ? check_fit(sheet, report)
						: list_keys(sheet, n_marks, report);
	for (size_t t = 0; err == 0 && t < sheet->n_tasks; t++) {
		find_column(sheet, &sheet->tasks[t], report);
		err = assign_marks(&sheet->list, &sheet->tasks[t]);
		if (err == 0)
			note_marks(&sheet->list, &sheet->tasks[t], report);
	}
	return err;
}

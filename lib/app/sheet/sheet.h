/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_SHEET_SHEET_H
#define JSL_SHEET_SHEET_H

/* A grade sheet: a class list with a column for the results of each task. */

#include "app/sheet/class_list.h"

#define JSL_SHEET_TASKS_MAX 200

/* Brightspace adds this to the title of a column with marks. */
#define JSL_SHEET_POINTS_GRADE " Points Grade"

/** A result of a task. */
struct jsl_mark {
	const char *key;
	uint32_t ok;
	bool key_deleted, outdated;
};

struct jsl_sheet_task {
	const char *name;
	struct jsl_mark *marks;
	size_t n_marks;

	/* Set by jsl_sheet_fill(). */
	bool has_column; /* in the class list; otherwise it gets a new column */
	const struct jsl_mark **by_person; /* NULL for a person without a result */
};

/** The caller reads the list, if there is one, and lends the names and marks of the
 * tasks. */
struct jsl_sheet {
	struct jsl_class_list list;
	struct jsl_sheet_task tasks[JSL_SHEET_TASKS_MAX];
	size_t n_tasks;
	/* For each column of the list, the task that fills it, or NULL. */
	const struct jsl_sheet_task *task_in[JSL_CSV_COLUMNS_MAX + 1];
};

/**
 * Assign the marks to the people. Without a class list, each key with a mark is a person.
 * Notes name the marks that are outdated, come from deleted keys, or are left out.
 *
 * Returns 0; -EINVAL with a message in @report; -ENOMEM.
 */
int jsl_sheet_fill(struct jsl_sheet *sheet, struct jsl_sheet_report *report);
void jsl_sheet_deinit(struct jsl_sheet *sheet);

#define jsl_auto_sheet __attribute__((cleanup(jsl_sheet_deinit)))

static inline bool jsl_sheet_has_list(const struct jsl_sheet *sheet)
{
	return sheet->list.csv.n_rows > 0;
}

#endif

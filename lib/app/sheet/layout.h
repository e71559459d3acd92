/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_SHEET_LAYOUT_H
#define JSL_SHEET_LAYOUT_H

/* Finds the names in the rows of a class list. jsl-client(1) has the rules. */

#include <stdbool.h>

#include "app/sheet/csv.h"

#define JSL_LAYOUT_COLUMNS_MAX 8

/** Columns whose cells are joined. They count from 1. */
struct jsl_columns {
	size_t n;
	size_t at[JSL_LAYOUT_COLUMNS_MAX];
};

struct jsl_layout {
	const struct jsl_csv_row *titles; /* borrowed, or NULL */
	size_t first;			  /* the index of the first row with a person */
	struct jsl_columns name, key;
};

/** The columns that the user has chosen for the names of keys, by title or number. */
struct jsl_chosen_columns {
	size_t n;
	const char *words[JSL_LAYOUT_COLUMNS_MAX];
};

/** Find the layout of @csv, which is not empty. Returns 0, or -EINVAL with a message. */
int jsl_layout_find(const struct jsl_csv *csv, const struct jsl_chosen_columns *chosen,
		    struct jsl_sheet_report *report, struct jsl_layout *ret_layout);

/** Whether @text is a usual title of a column. */
bool jsl_layout_is_title(const char *text);

#endif

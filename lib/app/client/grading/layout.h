/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_CLIENT_GRADING_LAYOUT_H
#define JSL_CLIENT_GRADING_LAYOUT_H

/* Finds the names in the rows of a class list. jsl-client(1) has the rules. */

#include <jansson.h>
#include <stdbool.h>

#define CLIENT_LAYOUT_COLUMNS_MAX 8

/** Columns whose cells are joined. They count from 1. */
struct client_columns {
	size_t n;
	size_t at[CLIENT_LAYOUT_COLUMNS_MAX];
};

struct client_layout {
	const json_t *titles; /* a row (borrowed), or NULL */
	size_t first;	      /* the index of the first row with a person */
	struct client_columns name, key;
};

/**
 * Find the layout of @rows, which come from client_csv_parse() and are not empty. @chosen
 * is an array with the values of --column, or NULL.
 *
 * Returns NULL, or an error message (given) about *@ret_line (0: the whole file).
 */
char *client_layout_find(const json_t *rows, const json_t *chosen,
			 struct client_layout *ret_layout, size_t *ret_line);

/** Whether @text is a usual title of a column. */
bool client_layout_is_title(const char *text);

#endif

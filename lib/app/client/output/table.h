/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_CLIENT_OUTPUT_TABLE_H
#define JSL_CLIENT_OUTPUT_TABLE_H

/*
 * Prints JSON objects as the rows of a table. A row is always one line without control
 * characters, also in a file or a pipe.
 */

#include "app/client/base/client.h"

#define CLIENT_DATE_LEN 19 /* 2026-12-18T02:05:11 */

enum client_cell {
	CLIENT_CELL_PLAIN,
	CLIENT_CELL_DATE,
	CLIENT_CELL_AGE,       /* of a number of milliseconds */
	CLIENT_CELL_REMARKS,   /* about a job */
	CLIENT_CELL_CPU_TIME,  /* of the object "timing" */
	CLIENT_CELL_WALL_TIME, /* likewise */
	CLIENT_CELL_MB,	       /* of a number of bytes */
	CLIENT_CELL_MESSAGE,   /* its first line, and one that names a crashed thread */
	CLIENT_CELL_NUMBERS,   /* of an object, as name=value */
	CLIENT_CELL_TEXTS,     /* of an array */
};

struct client_column {
	const char *title; /* NULL ends the columns; "" is a last one for remarks */
	const char *field;
	enum client_cell kind;
	size_t width; /* in characters; grows with the cells */
};

#define CLIENT_COLUMNS_MAX 20

struct client_table {
	struct client_column columns[CLIENT_COLUMNS_MAX + 1];
	bool begun; /* the titles are printed */
};

/** Widen the columns for @rows, an array, which are printed later. */
void client_table_fit(struct client_table *t, const json_t *rows);

/** Print more @rows, with --json as JSON. Returns like client_flush(). */
int client_table_print(const struct client *c, struct client_table *t,
		       const json_t *rows);

/** Likewise print @rows, which are arrays with the same number of strings, as a table. */
int client_grid_print(const json_t *rows);

/** Print a line with the title and the cell for each column in which @row has a value. */
int client_row_print(const struct client_table *t, const json_t *row);

#endif

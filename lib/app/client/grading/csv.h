/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_CLIENT_GRADING_CSV_H
#define JSL_CLIENT_GRADING_CSV_H

/* Reads tables as spreadsheets save them, and writes tables that they open unchanged. */

#include <jansson.h>

#include <jsl/job.h>

/* ---- csv_read.c ---- */

#define CLIENT_CSV_COLUMNS_MAX 1000

/**
 * Append the rows of the file @data to the array @rows, without the empty ones. A cell is
 * UTF-8 without blanks at its ends, and other white space becomes single blanks.
 * *@ret_charset names the encoding if it had to be guessed, and is NULL otherwise.
 *
 * Returns NULL, or a constant error message about *@ret_line (0: the whole file).
 */
const char *client_csv_parse(json_t *rows, struct jsl_bytes data,
			     const char **ret_charset, size_t *ret_line);

/** The line in which @row begins. */
size_t client_csv_line(const json_t *row);

/** The number of cells of @row. */
size_t client_csv_width(const json_t *row);

/** The cell (borrowed) in @column, which counts from 1; "" if @row is shorter. */
const char *client_csv_cell(const json_t *row, size_t column);

/* ---- csv_write.c ---- */

/** @text as a cell (given) that a spreadsheet takes as text. */
char *client_csv_text(const char *text);

/** Begin a table on stdout with the titles @fields, which end with NULL. */
void client_csv_print_titles(const char *const *fields);

/** Print these @fields of the object @row: its strings as text, its integers as numbers.
 */
void client_csv_print_row(const char *const *fields, const json_t *row);

#endif

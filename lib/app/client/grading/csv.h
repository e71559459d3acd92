/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_CLIENT_GRADING_CSV_H
#define JSL_CLIENT_GRADING_CSV_H

/* Writes tables that spreadsheets open unchanged. */

#include <jansson.h>
#include <stdbool.h>

/** @text as a cell (given) that a spreadsheet takes as text; with @is_id, as anything but
 * a formula. */
char *client_csv_text(const char *text, bool is_id);

/** Print the byte-order mark that Excel needs to read UTF-8, except on a terminal. */
void client_csv_print_mark(void);

/** Begin a table on stdout with the titles @fields, which end with NULL. */
void client_csv_print_titles(const char *const *fields);

/** Print these @fields of the object @row: its strings as text, its integers as numbers.
 */
void client_csv_print_row(const char *const *fields, const json_t *row);

#endif

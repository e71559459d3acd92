/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_SHEET_CSV_H
#define JSL_SHEET_CSV_H

/* Reads tables as spreadsheets and course systems save them. */

#include <jsl/job.h>

#include "app/sheet/report.h"

#define JSL_CSV_ROWS_MAX    10000
#define JSL_CSV_COLUMNS_MAX 1000

struct jsl_csv_row;

/** A table in UTF-8, without its empty rows. */
struct jsl_csv {
	struct jsl_csv_row **rows;
	size_t n_rows;
	size_t width; /* of the widest row */
	char separator;
	const char *charset; /* if the encoding had to be guessed; otherwise NULL */
	char *cells;	     /* the memory of all texts */
};

/**
 * Read the file @data into @csv, which is all zero. Deinitialise it after an error, too.
 *
 * Returns 0; -EINVAL with a message in @report; -ENOMEM.
 */
int jsl_csv_parse(struct jsl_csv *csv, struct jsl_bytes data,
		  struct jsl_sheet_report *report);
void jsl_csv_deinit(struct jsl_csv *csv);

/** The row with this @index (borrowed), or NULL, which the functions below take as empty.
 */
const struct jsl_csv_row *jsl_csv_row(const struct jsl_csv *csv, size_t index);

/** The line in which @row begins. */
size_t jsl_csv_line(const struct jsl_csv_row *row);

/** The number of cells of @row. */
size_t jsl_csv_width(const struct jsl_csv_row *row);

/** The cell (borrowed) in @column, which counts from 1; "" if @row has no such column. */
const char *jsl_csv_exact(const struct jsl_csv_row *row, size_t column);

/** Likewise, without white space at its ends, and with single blanks between its words.
 */
const char *jsl_csv_cell(const struct jsl_csv_row *row, size_t column);

#endif

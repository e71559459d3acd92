/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_CLIENT_GRADING_GRADE_SHEET_H
#define JSL_CLIENT_GRADING_GRADE_SHEET_H

/* Prints the grade sheet of the command `results`. */

#include "app/client/base/client.h"
#include "app/sheet/sheet.h"

/**
 * Fill @sheet, which has only its class list so far, and print it. @results is an object
 * with the rows of at most JSL_SHEET_TASKS_MAX tasks. Returns the exit code.
 */
int client_grade_sheet(const struct client *c, struct jsl_sheet *sheet, json_t *results,
		       bool as_csv);

#endif

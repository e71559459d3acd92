/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_CLIENT_GRADING_CLASS_OPTIONS_H
#define JSL_CLIENT_GRADING_CLASS_OPTIONS_H

/* The options --from, --column and --prefix, which describe a class list. */

#include "app/client/cli/options.h"
#include "app/sheet/class_list.h"

/** A report that prints its notes on stderr. */
struct jsl_sheet_report client_sheet_report(void);

/** Print the error @err of @report, unless it is 0. Returns the exit code. */
int client_sheet_outcome(const struct jsl_sheet_report *report, int err);

/** Read the list as jsl_class_list_parse() does. Returns 0, or an exit code after a
 * message. */
int client_class_list_read(const struct client_line *line, struct jsl_class_list *list);

#endif

/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_SHEET_EXPORT_H
#define JSL_SHEET_EXPORT_H

/* Writes a grade sheet as CSV, for a spreadsheet or for the import into a course system.
 */

#include "app/sheet/sheet.h"

/** The filled @sheet in UTF-8 without a byte-order mark (given); NULL without memory. */
char *jsl_sheet_export(const struct jsl_sheet *sheet);

#endif

/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_GATEWAY_WEB_SHEET_H
#define JSL_GATEWAY_WEB_SHEET_H

/* POST /grade-sheet, which gives the web console the same class lists and sheets as
 * jsl-client. */

#include "app/gateway/core/exchange.h"

void jsl_api_grade_sheet(struct jsl_exchange *x, struct jsl_reader *r);

#endif

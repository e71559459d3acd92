/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_GATEWAY_FUNCTIONS_CAPTURES_H
#define JSL_GATEWAY_FUNCTIONS_CAPTURES_H

/* The routes that take a heap dump or a profile of an instance (W33). */

#include "app/gateway/core/exchange.h"
#include "app/gateway/parse/fields.h"

/** The query parameters, for a Functions__CaptureParameters. */
extern const struct jsl_field jsl_fields_heap_dump[], jsl_fields_profile[];

/** POST /functions/{name}/heap-dump */
void jsl_api_heap_dump(struct jsl_exchange *x, struct jsl_reader *r);

/** POST /functions/{name}/profile */
void jsl_api_profile(struct jsl_exchange *x, struct jsl_reader *r);

#endif

/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_FUNCTIONS_POOL_CONTROL_CONTROL_H
#define JSL_FUNCTIONS_POOL_CONTROL_CONTROL_H

/*
 * The top layer, which takes the events of the caller and runs the decisions in order.
 */

#include "app/functions/pool/state/state.h"

/* events.c */
/** Let the launched instances of @v serve if they have survived for long enough. */
void jsl_pool__promote(struct jsl_pool *p, uint64_t now_us, struct jsl_pool_version *v);

/* plan.c */
void jsl_pool__plan(struct jsl_pool *p, uint64_t now_us);

#endif

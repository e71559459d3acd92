/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_STORE_API_TARGETS_H
#define JSL_STORE_API_TARGETS_H

/*
 * Checks the targets of a deployment's `services` (S47), so that a mistake fails the
 * deployment instead of the calls. Access is still decided for each call (W22). An
 * inherited list is not checked again, because a deleted target must not block a
 * rollback.
 */

#include "app/store/leader/store_int.h"

/** True if a function of @owner could call the services of @r. Otherwise refuses @w. */
bool jsl_store__check_targets(struct jsl_store *s, struct jsl_store_waiter *w,
			      const Store__Request *r,
			      const struct jsl_state_owner *owner);

#endif

/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_STORE_API_FUNCTIONS_H
#define JSL_STORE_API_FUNCTIONS_H

/* The RPCs that deploy, list and delete functions. */

#include "app/store/leader/rpc.h"
#include "app/store/model/plan.h"
#include "app/store/model/settings.h"

/** PUT_FUNCTION, DEPLOY and RELEASE. */
void jsl_store__serve_put_function(struct jsl_store *s, struct jsl_store_waiter *w);
void jsl_store__serve_rollback(struct jsl_store *s, struct jsl_store_waiter *w);
void jsl_store__serve_delete_function(struct jsl_store *s, struct jsl_store_waiter *w);
void jsl_store__serve_functions(struct jsl_store *s, struct jsl_store_waiter *w);

/**
 * Gives @plan, the trial of a new version, what that version will get (S28). @base is the
 * function that it copies, or NULL. The plan points into @ret_settings. If the version
 * cannot be stored, refuses @w and returns false.
 */
bool jsl_store__grant_trial(struct jsl_store *s, struct jsl_store_waiter *w,
			    struct jsl_plan *plan, const struct jsl_state_version *base,
			    struct jsl_settings *ret_settings);

#endif

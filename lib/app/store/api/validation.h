/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_STORE_API_VALIDATION_H
#define JSL_STORE_API_VALIDATION_H

/*
 * Resolves the function that a request names, and checks that the caller may send that
 * request. Jobs, calls and deployments share these checks.
 *
 * S24, S25. Each request that names a function passes jsl_store__plan(), which checks its
 * access and its privacy. It also checks that the caller has the files that it names
 * (S26).
 */

#include "app/store/leader/rpc.h"
#include "app/store/model/plan.h"

/** The version with @alias, which may be NULL, or else @version. NULL: @w is refused. */
const struct jsl_state_version *
jsl_store__find_version(struct jsl_store *s, struct jsl_store_waiter *w, const char *name,
			uint64_t version, const char *alias);

/** Completes @own by its function. If that fails, refuses @w and returns false. */
bool jsl_store__plan(struct jsl_store *s, struct jsl_store_waiter *w,
		     const Store__Request *own, struct jsl_plan *ret_plan,
		     const struct jsl_state_version **ret_function);
/** True if the caller of @w may see no trace and no log of @v (S25). */
bool jsl_store__gets_answer_only(const struct jsl_store *s,
				 const struct jsl_store_waiter *w,
				 const struct jsl_state_version *v);

/** True if @owner has `hosting`, which @field needs. Otherwise refuses @w. */
bool jsl_store__require_hosting(struct jsl_store *s, struct jsl_store_waiter *w,
				const struct jsl_state_owner *owner, const char *field);

#endif

/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_STORE_API_VOLUME_RULES_H
#define JSL_STORE_API_VOLUME_RULES_H

/*
 * Refuses the requests that a volume rules out, and names the alternative (V2, S49). Each
 * function returns true if it has not refused @w.
 */

#include "app/store/api/releases.h"
#include "app/store/state/volumes.h"

/** Checks the deployment @p. If the function will have a volume, names it in @p. */
bool jsl_store__derive_volume(struct jsl_store *s, struct jsl_store_waiter *w,
			      struct jsl_store_proposal *p);

/** Checks that a function with @settings and @code, which may be NULL, can have @next. */
bool jsl_store__check_volume(struct jsl_store *s, struct jsl_store_waiter *w,
			     const Store__Volume *next, const Store__Settings *settings,
			     const Store__Request *code);

/** Checks that the owner of @v may use the replicated disk @name, and returns its record.
 */
const Store__Disk *jsl_store__check_disk(struct jsl_store *s, struct jsl_store_waiter *w,
					 const Store__Volume *v, const char *name);

/** Checks that the volume @now can get the size of @next, apart from the quota. */
bool jsl_store__check_volume_size(struct jsl_store *s, struct jsl_store_waiter *w,
				  const Store__Volume *now, const Store__Volume *next);

/** Checks a job, a call or a trial with the request @r. @function may be NULL. */
bool jsl_store__check_run_without_volume(struct jsl_store *s, struct jsl_store_waiter *w,
					 const Store__Request *r,
					 const struct jsl_state_version *function);

#endif

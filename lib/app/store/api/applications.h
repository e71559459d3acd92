/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_STORE_API_APPLICATIONS_H
#define JSL_STORE_API_APPLICATIONS_H

/*
 * Admits the requests of applications (S39). A request that needs the application profile
 * is refused unless it will get the profile, and some worker can run it. Each function
 * here returns false after it has refused @w.
 */

#include "app/store/leader/rpc.h"
#include "app/store/model/plan.h"

/** Checks the request @r of a version that @owner will have. */
bool jsl_store__check_application(struct jsl_store *s, struct jsl_store_waiter *w,
				  const Store__Request *r,
				  const struct jsl_state_owner *owner);

/**
 * Chooses the profile for a compilation or a check that precedes a deployment. @base is
 * the version that @plan copies, or NULL. *@ret_owner will have the new version.
 */
bool jsl_store__profile_deployment(struct jsl_store *s, struct jsl_store_waiter *w,
				   struct jsl_plan *plan,
				   const struct jsl_state_version *base,
				   const struct jsl_state_owner **ret_owner);

/** Checks the profile that jsl_grant_job() has chosen for a job or a call of @v. */
bool jsl_store__check_profile(struct jsl_store *s, struct jsl_store_waiter *w,
			      const struct jsl_plan *plan,
			      const struct jsl_state_version *v);

/** W29: refuses @w if @r is a background service that cannot run with these @settings. */
bool jsl_store__check_background(struct jsl_store *s, struct jsl_store_waiter *w,
				 const Store__Request *r,
				 const Store__Settings *settings);

#endif

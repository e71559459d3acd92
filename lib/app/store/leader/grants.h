/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_STORE_LEADER_GRANTS_H
#define JSL_STORE_LEADER_GRANTS_H

/*
 * Which runs get the variables, the destinations and the application profile of a
 * function. A plan has none of them until a function of this file grants them.
 *
 * S28. Only the function's own code gets them, and only in a run that other clients can
 * neither steer nor look into. Destinations, which include services, also need the
 * owner's `hosting`. Variables end with their function, so a later function of the same
 * name gives none to the versions of a deleted one.
 *
 * S39. The application profile goes to the same runs, and also needs the owner's
 * `hosting`. A version with a field or a limit that programs lack never runs without it.
 */

#include "app/store/state/payload.h"
#include "app/store/model/settings.h"

/** Returns the spec (given) for the instances of @v with the endpoint @e, or NULL. */
struct jsl_blob *jsl_grant_instance_spec(const struct jsl_state *st,
					 const struct jsl_state_version *v,
					 const Store__Settings *settings,
					 const Store__Endpoint *e);

/** For a run of @job, which has the request @own and the function @v; @v may be NULL. */
void jsl_grant_job(struct jsl_plan *p, const Store__Request *own, const Store__Job *job,
		   const struct jsl_state_version *v);

/** The field of @v that a run of @p would lose for lack of the profile, or NULL. */
const char *jsl_grant_missing(const struct jsl_plan *p,
			      const struct jsl_state_version *v);

/** For the trial of a version that @owner will have, with the function's next @settings.
 */
void jsl_grant_trial(struct jsl_plan *p, const struct jsl_state_owner *owner,
		     const Store__Settings *settings);

#endif

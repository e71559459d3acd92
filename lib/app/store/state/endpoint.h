/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_STORE_STATE_ENDPOINT_H
#define JSL_STORE_STATE_ENDPOINT_H

/*
 * The effective values of a version. They follow from its request, the settings of its
 * function, and the API key of its owner. The leader checks requests by them, and sends
 * them to the catalogs (W1).
 *
 * S24. `public`, min_instances, network and server count only while the owner has
 * `hosting`. They stay stored without it, and count again when it returns.
 */

#include "app/store/state/state.h"

/* An endpoint with its parts. It points into itself and into the state. */
struct jsl_endpoint {
	Store__Endpoint endpoint;
	Store__Limits limits, application;
};

/** Fills @draft for the listed version @v, and returns its endpoint. */
Store__Endpoint *jsl_endpoint_init(struct jsl_endpoint *draft, const struct jsl_state *st,
				   const struct jsl_state_version *v);

/**
 * Likewise for a version, @settings and a @volume, which may be NULL, that need not be
 * stored yet. The fields about access, which workers do not use, still follow the state.
 */
Store__Endpoint *jsl_endpoint_predict(struct jsl_endpoint *draft,
				      const struct jsl_state *st,
				      const struct jsl_state_version *v,
				      const Store__Settings *settings,
				      const Store__Volume *volume);

/** True if the functions of @owner may be public, keep instances and connect. */
bool jsl_endpoint_has_hosting(const struct jsl_state_owner *owner);

/** S39: true if a function of @owner with the request @r runs as an application. */
bool jsl_endpoint_is_application(const struct jsl_state_owner *owner,
				 const Store__Request *r);

/** True if @v is a handler or a server, and its owner has `hosting` if it needs that. */
bool jsl_endpoint_has_instances(const struct jsl_state_version *v);

/** A function with an assignment is never public (S32). */
Store__Access jsl_endpoint_access(const struct jsl_state *st,
				  const struct jsl_state_version *v);

/** W31: a password keeps out all API keys but the owner's, whatever the access is. */
bool jsl_endpoint_has_password(const struct jsl_state *st,
			       const struct jsl_state_version *v);

#endif

/* SPDX-License-Identifier: BSD-2-Clause */
/* The targets of a deployment's services; see targets.h. */

#include <string.h>

#include "app/store/api/targets.h"
#include "app/store/model/features.h"
#include "app/store/objects/aliases.h"
#include "app/store/state/assignment.h"
#include "app/store/state/endpoint.h"
#include "app/store/state/services.h"

static void check_unique(struct jsl_store *s, struct jsl_store_waiter *w,
			 const Store__Services *services, size_t index)
{
	struct jsl_services_target target = jsl_services_target(services->of[index]);

	for (size_t i = 0; i < index && !w->replied; i++) {
		struct jsl_services_target earlier = jsl_services_target(services->of[i]);

		if (strcmp(earlier.name, target.name) == 0)
			jsl_store__refuse(s, w, STORE__CODE__BAD_REQUEST,
					  "services: %s and %s would both be at %s%s; "
					  "remove one (--service)",
					  services->of[i], services->of[index],
					  target.name, JSL_STORE_SERVICE_SUFFIX);
	}
}

static bool may_call(const struct jsl_state *st, const struct jsl_state_owner *owner,
		     const struct jsl_state_version *v)
{
	return jsl_state_may_read(owner, v->owner) ||
	       (jsl_endpoint_access(st, v) != STORE__ACCESS__ACCESS_OWNER &&
		!jsl_assignment_is_named(st, v->meta->name));
}

static void check_target(struct jsl_store *s, struct jsl_store_waiter *w,
			 const char *item, const struct jsl_state_owner *owner)
{
	struct jsl_services_target t = jsl_services_target(item);
	const struct jsl_state_version *v = jsl_state_function(&s->state, t.name, 0);

	if (strcmp(t.name, w->rpc->name) == 0)
		return;
	if (v == NULL)
		jsl_store__refuse(s, w, STORE__CODE__BAD_REQUEST,
				  "services: there is no function %s; deploy it first. "
				  "If two functions call each other, deploy one without "
				  "the service, and add it afterwards (update --service)",
				  t.name);
	else if (t.alias != NULL &&
		 jsl_aliases_version(&s->state, t.name, t.alias) == NULL)
		jsl_store__refuse(s, w, STORE__CODE__BAD_REQUEST,
				  "services: the function %s has no alias %s; create the "
				  "alias first",
				  t.name, t.alias);
	else if (jsl_endpoint_has_password(&s->state, v) &&
		 !jsl_state_may_read(owner, v->owner))
		jsl_store__refuse(s, w, STORE__CODE__FORBIDDEN,
				  "services: the function %s has a password, so only "
				  "functions of the same owner may call it",
				  t.name);
	else if (!may_call(&s->state, owner, v))
		jsl_store__refuse(s, w, STORE__CODE__FORBIDDEN,
				  "services: only its owner may call the function %s; "
				  "ask that owner to change its access (--access keys)",
				  t.name);
}

bool jsl_store__check_targets(struct jsl_store *s, struct jsl_store_waiter *w,
			      const Store__Request *r,
			      const struct jsl_state_owner *owner)
{
	if (!jsl_plan_has_services(r) || jsl_services_are_pinned(r->services))
		return true;
	if (!s->opts.io->has_worker(s->opts.arg, JSL_FEATURE_SERVICES) &&
	    s->opts.io->has_worker(s->opts.arg, 0))
		jsl_store__refuse(s, w, STORE__CODE__UPGRADING,
				  "services need a worker of 0.4; upgrade the peers");
	for (size_t i = 0; i < r->services->n_of && !w->replied; i++) {
		check_target(s, w, r->services->of[i], owner);
		check_unique(s, w, r->services, i);
	}
	return !w->replied;
}

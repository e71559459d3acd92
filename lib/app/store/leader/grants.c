/* SPDX-License-Identifier: BSD-2-Clause */
/* The variables and destinations of a run; see grants.h. */

#include "app/store/leader/grants.h"
#include "app/store/state/endpoint.h"
#include "base/rule.h"

static void grant_network(struct jsl_plan *p, const struct jsl_state_owner *owner)
{
	if (jsl_plan_has_network(&p->request) && jsl_endpoint_has_hosting(owner))
		p->network = p->request.network;
}

static void grant_env(struct jsl_plan *p, const Store__Settings *settings)
{
	p->env = settings->env;
	p->n_env = settings->n_env;
}

void jsl_grant_instance(struct jsl_plan *p, const struct jsl_state_version *v)
{
	const Store__Settings *settings = jsl_state_settings(p->state, v->meta->name);

	grant_network(p, v->owner);
	if (v->meta->number >= settings->env_since || !JSL_RULE(S28_DELETED))
		grant_env(p, settings);
}

/* The job of another client is open to it if the function was not private at that time.
 */
static bool is_shielded(const Store__Job *job, const struct jsl_state_version *v)
{
	return job->answer_only || job->owner == v->meta->owner ||
	       job->owner == JSL_STATE_ADMIN || !JSL_RULE(S28_EARLIER);
}

void jsl_grant_job(struct jsl_plan *p, const Store__Request *own, const Store__Job *job,
		   const struct jsl_state_version *v)
{
	bool brings_code = jsl_plan_has_code(own) || jsl_plan_has_jars(own) ||
			   jsl_plan_has_support(own);

	if (v != NULL && (!brings_code || !JSL_RULE(S28_CODE)) && is_shielded(job, v))
		jsl_grant_instance(p, v);
}

void jsl_grant_trial(struct jsl_plan *p, const struct jsl_state_owner *owner,
		     const Store__Settings *settings)
{
	grant_network(p, owner);
	grant_env(p, settings);
}

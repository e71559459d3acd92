/* SPDX-License-Identifier: BSD-2-Clause */
/* The version that a PATCH or a rollback starts from; see merges.h. */

#include <inttypes.h>

#include "app/store/api/merges.h"
#include "app/store/api/owners.h"
#include "app/store/leader/store_int.h"
#include "app/store/model/merge.h"
#include "app/store/state/payload.h"

/* S37: the copy would get variables that are withheld from the original. */
static bool is_shielded(const struct jsl_state *st, const struct jsl_state_version *v)
{
	const Store__Settings *settings = jsl_state_settings(st, v->meta->name);

	return settings->n_env > 0 && v->meta->number < settings->env_since &&
	       JSL_RULE(S44_SECRETS);
}

static const struct jsl_state_version *
find_rollback(struct jsl_store *s, struct jsl_store_waiter *w,
	      const struct jsl_state_version *newest)
{
	const Store__RpcRequest *rpc = w->rpc;
	const struct jsl_state_version *v =
		rpc->version != 0 ? jsl_state_function(&s->state, rpc->name, rpc->version)
				  : jsl_state_older(&s->state, newest);

	if (v == NULL && rpc->version != 0)
		jsl_store__refuse(
			s, w, STORE__CODE__NOT_FOUND,
			"there is no function %s@%" PRIu64
			"; only the last %d versions and those with an alias are kept",
			rpc->name, rpc->version, JSL_STORE_VERSIONS_MAX);
	else if (v == NULL)
		jsl_store__refuse(s, w, STORE__CODE__NOT_FOUND,
				  "the function %s has no version before %" PRIu64
				  " to roll back to",
				  rpc->name, newest->meta->version);
	else if (is_shielded(&s->state, v))
		jsl_store__refuse(
			s, w, STORE__CODE__FORBIDDEN,
			"%s@%" PRIu64
			" comes from a previous owner, and could read the environment "
			"variables; if you trust its code, deploy it again",
			rpc->name, v->meta->version);
	return w->replied ? NULL : v;
}

static const struct jsl_state_version *find_base(struct jsl_store *s,
						 struct jsl_store_waiter *w)
{
	const struct jsl_state_version *newest =
		jsl_state_function(&s->state, w->rpc->name, 0);

	if (newest == NULL)
		jsl_store__refuse(s, w, STORE__CODE__NOT_FOUND, "there is no function %s",
				  w->rpc->name);
	else if (!jsl_state_may_read(w->caller, newest->owner) && JSL_RULE(S44_OWNER))
		jsl_store__refuse_change(s, w);
	else if (w->rpc->kind == JSL_STORE_RPC(ROLLBACK))
		return find_rollback(s, w, newest);
	return w->replied ? NULL : newest;
}

/* Explains why the merged request @r is no function, or returns NULL. */
static const char *find_conflict(const Store__Request *r)
{
	if (r->function != NULL)
		return "function: an update cannot copy another function; use PUT "
		       "(deploy)";
	if (r->handler != NULL && r->main != NULL)
		return "handler cannot be given together with main";
	if (r->handler != NULL && r->server)
		return "handler cannot be given together with server; name the class of "
		       "a server with main";
	if (!jsl_plan_has_code(r) && !jsl_plan_has_support(r) && r->cases == NULL)
		return "a function needs source, sources, archive, support or cases";
	return NULL;
}

const struct jsl_state_version *jsl_store__plan_merge(struct jsl_store *s,
						      struct jsl_store_waiter *w,
						      const Store__Request *own,
						      struct jsl_plan *ret_plan)
{
	const struct jsl_state_version *base = find_base(s, w);
	const char *bad_reset = jsl_merge_bad_reset(w->rpc), *conflict;

	if (base == NULL)
		return NULL;
	if (!jsl_store_is_call(w->rpc) && jsl_merge_is_only_settings(own, w->rpc)) {
		jsl_plan_init_in(ret_plan, &s->state, own, NULL);
		jsl_merge_reset_settings(&ret_plan->request, w->rpc);
		return base;
	}
	jsl_plan_init_in(ret_plan, &s->state, own, base);
	jsl_merge(ret_plan, own, w->rpc, base->request);
	conflict = find_conflict(&ret_plan->request);
	if (bad_reset != NULL)
		jsl_store__refuse(s, w, STORE__CODE__BAD_REQUEST,
				  "%.64s: a function has no such field", bad_reset);
	else if (conflict != NULL)
		jsl_store__refuse(s, w, STORE__CODE__BAD_REQUEST, "%s", conflict);
	return w->replied ? NULL : base;
}

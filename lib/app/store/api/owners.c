/* SPDX-License-Identifier: BSD-2-Clause */
/* The owners of functions; see owners.h. */

#include <inttypes.h>
#include <string.h>

#include "app/store/api/owners.h"
#include "app/store/leader/store_int.h"
#include "app/store/model/domains.h"
#include "app/store/model/plan.h"
#include "app/store/model/settings.h"

#define HOUR_MS 3600000

/* ---- the owner after a deployment ---- */

const struct jsl_state_owner *jsl_store__owner_named(const struct jsl_state *st,
						     const char *name)
{
	if (strcmp(name, JSL_STORE_ADMIN_NAME) == 0)
		return jsl_order_get(&st->owners, JSL_STATE_ADMIN);
	return jsl_state_key_named(st, name);
}

const struct jsl_state_owner *jsl_store__future_owner(struct jsl_store *s,
						      struct jsl_store_waiter *w,
						      const Store__Request *r)
{
	const struct jsl_state_version *last =
		jsl_state_function(&s->state, w->rpc->name, 0);
	const struct jsl_state_owner *current = last != NULL ? last->owner : w->caller;
	const struct jsl_state_owner *named;

	if (r->owner == NULL)
		return current;
	named = jsl_store__owner_named(&s->state, r->owner);
	if (!jsl_state_is_admin(w->caller)) {
		if (named == w->caller)
			return current;
		jsl_store__refuse(s, w, STORE__CODE__FORBIDDEN,
				  "owner: only administrators may transfer a function");
	} else if (named == NULL) {
		jsl_store__refuse(s, w, STORE__CODE__NOT_FOUND,
				  "owner: there is no API key %s; name an existing key, "
				  "or %s for the administrators",
				  r->owner, JSL_STORE_ADMIN_NAME);
	} else if (named != current && named->key->submit_only) {
		jsl_store__refuse(s, w, STORE__CODE__FORBIDDEN,
				  "owner: the API key %s is submit-only; lift that "
				  "restriction, or name another key",
				  r->owner);
	}
	return w->replied ? NULL : named;
}

/* ---- confidential material ---- */

/* True if other keys cannot print the cases of @code in a function with @settings. */
static bool is_hidden(const Store__Request *code, const Store__Settings *settings)
{
	return jsl_plan_is_private(code) || settings->is_private || settings->n_env > 0 ||
	       settings->access == STORE__ACCESS__ACCESS_OWNER ||
	       settings->has_password_hash;
}

/* True if @copy takes all its code and cases from @base. A plan shares those parts. */
static bool adds_no_material(const Store__Request *copy, const Store__Request *base)
{
	return copy->cases == base->cases && copy->support == base->support &&
	       copy->checker == base->checker && copy->sources == base->sources &&
	       copy->archive.data == base->archive.data && copy->files == base->files &&
	       copy->jars == base->jars;
}

bool jsl_store__is_confidential(const struct jsl_state *st, const Store__Command *c,
				const Store__Request *request,
				const struct jsl_state_version *base)
{
	const struct jsl_state_version *last = jsl_state_function(st, c->name, 0);
	bool asks_for_privacy = c->settings != NULL && c->settings->is_private;
	bool copies_own = base != NULL && last != NULL && base->owner == last->owner;
	struct jsl_settings next;

	if (!c->has_request)
		return asks_for_privacy && last != NULL &&
		       jsl_plan_has_tests(last->request);
	if (copies_own && adds_no_material(request, base->request))
		return false;
	if (base != NULL && !copies_own &&
	    is_hidden(base->request, jsl_state_settings(st, base->meta->name)))
		return true;
	jsl_settings_merge(jsl_state_settings(st, c->name), c->settings, &next);
	return asks_for_privacy ||
	       (jsl_plan_has_tests(request) && is_hidden(request, &next.settings));
}

/* ---- refusals ---- */

void jsl_store__refuse_orphan(struct jsl_store *s, struct jsl_store_waiter *w,
			      const struct jsl_state_owner *owner)
{
	jsl_store__refuse(s, w, STORE__CODE__FORBIDDEN,
			  "the function belongs to the deleted API key %s, and a new key "
			  "with that name does not inherit it; an administrator can "
			  "transfer it by setting its owner",
			  owner->key->name);
}

void jsl_store__refuse_conflict(struct jsl_store *s, struct jsl_store_waiter *w,
				const struct jsl_state_owner *owner)
{
	jsl_store__refuse(s, w, STORE__CODE__OWNER_CONFLICT,
			  "the function belongs to the API key %s, which could read its "
			  "hidden cases and code; name the owner: %s to take the "
			  "function over, or that key to keep it there",
			  owner->key->name, JSL_STORE_ADMIN_NAME);
}

void jsl_store__refuse_domain(struct jsl_store *s, struct jsl_store_waiter *w,
			      const struct jsl_state_effect *e)
{
	const struct jsl_state_claim *claim = &e->claim;
	int len = jsl_domain_host_len(claim->domain);

	if (e->code == STORE__CODE__DOMAIN_TAKEN)
		jsl_store__refuse(s, w, e->code,
				  "the domain %.*s belongs to the function %s; remove it "
				  "from that function first",
				  len, claim->domain, claim->holder);
	else if (jsl_state_is_revoked(claim->claimant))
		jsl_store__refuse_orphan(s, w, claim->claimant);
	else
		jsl_store__refuse(
			s, w, e->code,
			"the API key %s may not use the domain %.*s; an administrator "
			"can add it to the key's domains (jsl-client key --allow-domain)",
			claim->claimant->key->name, len, claim->domain);
}

static void refuse_reserved(struct jsl_store *s, struct jsl_store_waiter *w,
			    const struct jsl_state_version *deleted)
{
	uint64_t left_ms = deleted->meta->reserved_until_at - jsl_store__now(s);
	const char *remedy = "choose another name";

	if (jsl_state_is_revoked(deleted->owner))
		remedy = "that API key is deleted, so ask an administrator to deploy it "
			 "with your key as its owner";
	jsl_store__refuse(
		s, w, STORE__CODE__FORBIDDEN,
		"the name %s is reserved for the owner of a deleted function for %" PRIu64
		" more hours; %s",
		deleted->meta->name, (left_ms + HOUR_MS - 1) / HOUR_MS, remedy);
}

void jsl_store__refuse_change(struct jsl_store *s, struct jsl_store_waiter *w)
{
	const struct jsl_state *st = &s->state;
	const char *name = w->rpc->name != NULL ? w->rpc->name : "";
	const struct jsl_state_owner *caller = jsl_order_get(&st->owners, w->owner);
	const struct jsl_state_version *v = jsl_state_function(st, name, 0);
	const struct jsl_state_version *deleted =
		jsl_state_reservation(st, name, jsl_store__now(s));

	if (caller != NULL && caller->key->submit_only)
		jsl_store__refuse(
			s, w, STORE__CODE__FORBIDDEN,
			"the API key %s is submit-only, so it cannot create, change or "
			"delete functions; an administrator can lift that restriction",
			caller->key->name);
	else if (deleted != NULL)
		refuse_reserved(s, w, deleted);
	else if (v != NULL && jsl_state_is_revoked(v->owner))
		jsl_store__refuse_orphan(s, w, v->owner);
	else
		jsl_store__refuse(s, w, STORE__CODE__FORBIDDEN,
				  "the function belongs to another client");
}

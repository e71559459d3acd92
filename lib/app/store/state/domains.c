/* SPDX-License-Identifier: BSD-2-Clause */
/* The custom domains that a function may have; see domains.h. */

#include <string.h>

#include "app/store/state/domains.h"
#include "base/rule.h"

bool jsl_state_may_use_domain(const struct jsl_state_owner *owner, const char *domain)
{
	return jsl_state_is_admin(owner) ||
	       jsl_domain_is_granted(domain, owner->key->domains);
}

/* The function other than @name that has the host of @domain, or NULL. */
static const char *find_holder(const struct jsl_state *st, const char *name,
			       const char *domain)
{
	const struct jsl_order *o = &st->domains;
	uint64_t key = jsl_domain_hash(st->seed, domain);

	for (size_t i = jsl_order_rank(o, key); jsl_order_key(o, i) == key; i++) {
		const Store__Settings *settings = jsl_order_at(o, i);

		if (strcmp(settings->name, name) != 0 &&
		    jsl_domains_find(settings->domains, domain) != NULL)
			return settings->name;
	}
	return NULL;
}

bool jsl_state_admits_domains(const struct jsl_state *st, const char *name,
			      uint64_t owner, const Store__Texts *domains,
			      struct jsl_state_effect *ret_effect)
{
	struct jsl_state_claim claim = {.claimant = jsl_order_get(&st->owners, owner)};
	Store__Code code = STORE__CODE__OK;

	for (size_t i = 0; code == STORE__CODE__OK && i < jsl_domains_count(domains);
	     i++) {
		claim.domain = domains->of[i];
		claim.holder = find_holder(st, name, claim.domain);
		if (!jsl_state_may_use_domain(claim.claimant, claim.domain) &&
		    JSL_RULE(S45_GRANT))
			code = STORE__CODE__DOMAIN_NOT_GRANTED;
		else if (claim.holder != NULL && JSL_RULE(S45_UNIQUE))
			code = STORE__CODE__DOMAIN_TAKEN;
	}
	if (code != STORE__CODE__OK)
		*ret_effect = (struct jsl_state_effect){.code = code, .claim = claim};
	return code == STORE__CODE__OK;
}

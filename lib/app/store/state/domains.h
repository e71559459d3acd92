/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_STORE_STATE_DOMAINS_H
#define JSL_STORE_STATE_DOMAINS_H

/*
 * Decides which custom domains a function may have.
 *
 * S45. In every state, a host belongs to at most one function, and the owner of that
 * function has a grant for it. The administrators need no grant.
 */

#include "app/store/model/domains.h"
#include "app/store/state/state.h"

bool jsl_state_may_use_domain(const struct jsl_state_owner *owner, const char *domain);

/**
 * True if the function @name may have @domains while it belongs to the owner with the
 * number @owner. Otherwise *@ret_effect is the refusal.
 */
bool jsl_state_admits_domains(const struct jsl_state *st, const char *name,
			      uint64_t owner, const Store__Texts *domains,
			      struct jsl_state_effect *ret_effect);

#endif

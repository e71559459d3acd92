/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_STORE_API_OWNERS_H
#define JSL_STORE_API_OWNERS_H

/*
 * Decides who owns a function after a deployment (S37), and explains the refusals that
 * concern its owner. A new API key may have the name of a deleted one, so each message
 * says if the owner is deleted.
 */

#include "app/store/leader/rpc.h"

/** The API key with @name, or the administrators for "@admin"; or NULL. */
const struct jsl_state_owner *jsl_store__owner_named(const struct jsl_state *st,
						     const char *name);

/** The owner of the function of @w after it has stored @r. NULL: @w is refused. */
const struct jsl_state_owner *jsl_store__future_owner(struct jsl_store *s,
						      struct jsl_store_waiter *w,
						      const Store__Request *r);
/**
 * True if the deployment @c stores or hides material that other keys are not meant to
 * read (S37). @request is its unpacked request, and @base the version that it copies, or
 * NULL.
 */
bool jsl_store__is_confidential(const struct jsl_state *st, const Store__Command *c,
				const Store__Request *request,
				const struct jsl_state_version *base);
/** Refuses such a deployment, because the function belongs to @owner. */
void jsl_store__refuse_conflict(struct jsl_store *s, struct jsl_store_waiter *w,
				const struct jsl_state_owner *owner);
/** Refuses @w, and says why its caller may not change the function that it names. */
void jsl_store__refuse_change(struct jsl_store *s, struct jsl_store_waiter *w);
/** Refuses @w because the API key of its function's @owner is deleted. */
void jsl_store__refuse_orphan(struct jsl_store *s, struct jsl_store_waiter *w,
			      const struct jsl_state_owner *owner);

/** Refuses @w because of the domain in the effect @e (S45). */
void jsl_store__refuse_domain(struct jsl_store *s, struct jsl_store_waiter *w,
			      const struct jsl_state_effect *e);

#endif

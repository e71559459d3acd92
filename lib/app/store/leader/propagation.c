/* SPDX-License-Identifier: BSD-2-Clause */
/* Replies that wait for the gateways; see propagation.h. */

#include "app/store/leader/propagation.h"
#include "app/store/leader/store_int.h"

uint64_t jsl_store__held_deadline(const struct jsl_store *s)
{
	return jsl_store__now(s) + jsl_store__timeout(s, JSL_STORE_KEYS_LEASE_MS);
}

void jsl_store__expect_stale_keys(struct jsl_store *s)
{
	s->session.nodes.stale_keys_until_at = jsl_store__held_deadline(s);
}

bool jsl_store__await_gateways(struct jsl_store *s, struct jsl_store_waiter *w,
			       bool confirmed)
{
	struct jsl_store_nodes *nodes = &s->session.nodes;

	if (nodes->stale_keys_until_at <= jsl_store__now(s))
		nodes->stale_keys_until_at = 0;
	if (jsl_store__now(s) >= w->held_until_at ||
	    (confirmed && (nodes->stale_keys_until_at == 0 || !JSL_RULE(S14_NEW_KEY))))
		return false;
	jsl_store__park(w, &s->session.rpcs.for_gateways);
	return true;
}

uint64_t jsl_store__held_due(const struct jsl_store *s)
{
	const struct jsl_list *first = jsl_list_first(&s->session.rpcs.for_gateways);
	uint64_t at, stale_until_at = s->session.nodes.stale_keys_until_at;

	if (first == NULL)
		return UINT64_MAX;
	at = jsl_container_of(first, struct jsl_store_waiter, place)->held_until_at;
	return stale_until_at != 0 ? jsl_min(at, stale_until_at) : at;
}

void jsl_store__serve_held(struct jsl_store *s, struct jsl_store_waiter *w)
{
	if (!jsl_store__await_gateways(s, w, jsl_store__is_published(s, w, w->held_seq)))
		jsl_store__reply(s, w, w->held);
}

void jsl_store__reply_when_published(struct jsl_store *s, struct jsl_store_waiter *w,
				     const Store__RpcReply *reply)
{
	w->held = jsl_store__need(s, jsl_store_copy(&reply->base));
	w->held_until_at = jsl_store__held_deadline(s);
	w->held_seq = s->session.publisher.seq;
	if (w->held != NULL)
		jsl_store__serve_held(s, w);
}

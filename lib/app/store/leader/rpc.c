/* SPDX-License-Identifier: BSD-2-Clause */
/* Waiters and their replies; see rpc.h. */

#include <stdarg.h>
#include <stdio.h>

#include "app/store/leader/store_int.h"

struct jsl_store_waiter *jsl_store__waiter(const struct jsl_store *s, struct jsl_key key)
{
	struct jsl_map_node *n = jsl_map_get(&s->session.rpcs.by_number, key);

	return n != NULL ? jsl_container_of(n, struct jsl_store_waiter, by_number) : NULL;
}

void jsl_store__park(struct jsl_store_waiter *w, struct jsl_list *place)
{
	jsl_list_remove(&w->place);
	jsl_list_push_back(place, &w->place);
}

void jsl_store__wake(struct jsl_store *s, struct jsl_list *place)
{
	for (struct jsl_list *it; (it = jsl_list_pop_front(place)) != NULL;)
		jsl_list_push_back(&s->session.rpcs.woken, it);
}

void jsl_store__reply_part(struct jsl_store *s, struct jsl_store_waiter *w,
			   Store__RpcReply *reply)
{
	Store__Message m = STORE__MESSAGE__INIT;

	reply->number = w->rpc->number;
	m.rpc_reply = reply;
	if (w->from->unacked_bytes <= JSL_STORE_WINDOW)
		w->from->filled_by = w->owner;
	w->from->unacked_bytes += store__message__get_packed_size(&m);
	jsl_store__send(s, w->from->node.id, &m);
}

void jsl_store__reply(struct jsl_store *s, struct jsl_store_waiter *w,
		      Store__RpcReply *reply)
{
	w->replied = true;
	w->retry_after_s = reply->retry_after_s;
	if (w->refusal != NULL && reply->detail != NULL)
		snprintf(w->refusal, JSL_STORE_TEXT_MAX, "%s%s",
			 reply->code == STORE__CODE__QUOTA ? "quota of the API key: "
							   : "",
			 reply->detail);
	if (w->from == NULL)
		return;
	jsl_store__reply_part(s, w, reply);
	jsl_store__park(w, &s->session.rpcs.woken);
}

void jsl_store__refuse(struct jsl_store *s, struct jsl_store_waiter *w, Store__Code code,
		       const char *fmt, ...)
{
	Store__RpcReply reply = STORE__RPC_REPLY__INIT;
	char detail[2 * JSL_STORE_TEXT_MAX];
	va_list args;

	va_start(args, fmt);
	vsnprintf(detail, sizeof(detail), fmt, args);
	va_end(args);
	reply.code = code;
	reply.detail = detail;
	if (code == STORE__CODE__FULL) {
		JSL_STORE_SET(&reply, retry_after_s, 1);
		s->stats.refused_full++;
	}
	jsl_store__reply(s, w, &reply);
}

void jsl_store__refuse_quota(struct jsl_store *s, struct jsl_store_waiter *w,
			     const char *quota, uint64_t wait_ms, const char *fmt, ...)
{
	Store__RpcReply reply = STORE__RPC_REPLY__INIT;
	char detail[JSL_STORE_TEXT_MAX];
	va_list args;

	va_start(args, fmt);
	vsnprintf(detail, sizeof(detail), fmt, args);
	va_end(args);
	reply.code = STORE__CODE__QUOTA;
	reply.detail = detail;
	reply.quota = (char *)quota;
	JSL_STORE_SET(&reply, retry_after_s, jsl_store__retry_s(wait_ms));
	s->stats.refused_quota++;
	jsl_store__reply(s, w, &reply);
}

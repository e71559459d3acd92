/* SPDX-License-Identifier: BSD-2-Clause */
/* Messages to other nodes, and the places where a question waits for its answer. */

#include <stdarg.h>
#include <stdio.h>

#include "app/store/store_int.h"

void jsl_store__tell(struct jsl_store *s, uint64_t to, const Store__Message *m)
{
	jsl_autounref struct jsl_blob *data =
		jsl_store__need(s, jsl_store_pack(&m->base));

	if (s->error == 0)
		s->opts.io->tell(s->opts.arg, s->session.number, to, data);
}

void jsl_store__tell_gateways(struct jsl_store *s, const Store__Message *m)
{
	for (size_t i = 0; i < s->session.nodes.n; i++) {
		const struct jsl_store_node *n = jsl_order_at(&s->session.nodes, i);

		if (!n->worker)
			jsl_store__tell(s, n->node.id, m);
	}
}

void jsl_store__tell_leader(struct jsl_store *s, const Store__Message *m)
{
	jsl_autounref struct jsl_blob *data =
		jsl_store__need(s, jsl_store_pack(&m->base));

	if (s->error == 0)
		s->opts.io->ask(s->opts.arg, data);
}

void jsl_store__park(struct jsl_store_waiter *w, struct jsl_list *place)
{
	jsl_list_remove(&w->place);
	jsl_list_push_back(place, &w->place);
}

void jsl_store__wake(struct jsl_store *s, struct jsl_list *place)
{
	for (struct jsl_list *it; (it = jsl_list_pop_front(place)) != NULL;)
		jsl_list_push_back(&s->session.woken, it);
}

void jsl_store__send(struct jsl_store *s, struct jsl_store_waiter *w, Store__RpcReply *a)
{
	Store__Message m = STORE__MESSAGE__INIT;

	a->number = w->question->number;
	m.rpc_reply = a;
	w->from->untaken += store__message__get_packed_size(&m);
	jsl_store__tell(s, w->from->node.id, &m);
}

void jsl_store__answer(struct jsl_store *s, struct jsl_store_waiter *w,
		       Store__RpcReply *a)
{
	jsl_store__send(s, w, a);
	w->answered = true;
	jsl_store__park(w, &s->session.woken);
}

void jsl_store__refuse(struct jsl_store *s, struct jsl_store_waiter *w, Store__Code code,
		       const char *fmt, ...)
{
	Store__RpcReply a = STORE__RPC_REPLY__INIT;
	char detail[2 * JSL_STORE_TEXT_MAX];
	va_list args;

	va_start(args, fmt);
	vsnprintf(detail, sizeof(detail), fmt, args);
	va_end(args);
	a.code = code;
	a.detail = detail;
	if (code == STORE__CODE__FULL) {
		JSL_STORE_SET(&a, retry_after_s, 1);
		s->stats.refused_full++;
	}
	jsl_store__answer(s, w, &a);
}

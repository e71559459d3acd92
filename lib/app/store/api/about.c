/* SPDX-License-Identifier: BSD-2-Clause */
/* The RPC about the cluster; see about.h. */

#include "app/store/api/about.h"
#include "app/store/api/views.h"
#include "app/store/leader/store_int.h"

/* S32: @caller must not learn the sizes of the results of hidden cases. */
static void hide_results(const struct jsl_state *st, const struct jsl_state_owner *caller,
			 Store__About *about, Store__ApiKeyView *view)
{
	about->bytes += st->jobs.apparent_bytes - st->jobs.bytes;
	view->bytes += caller->jobs.apparent_bytes - caller->jobs.bytes;
	view->unfinished_bytes = jsl_state_apparent_unfinished_bytes(&caller->jobs);
}

void jsl_store__serve_about(struct jsl_store *s, struct jsl_store_waiter *w)
{
	const struct jsl_store_session *x = &s->session;
	struct jsl_queue_leader_stats queue = s->opts.io->queue_stats(s->opts.arg);
	jsl_autofree Store__Unfit **unfit =
		jsl_store__alloc(s, x->nodes.by_id.n, sizeof(void *));
	Store__ApiKeyView view = jsl_store__key_view(s, w->caller), *key = &view;
	Store__About about = STORE__ABOUT__INIT;
	Store__RpcReply reply = STORE__RPC_REPLY__INIT;

	about.waiting = queue.waiting;
	for (size_t i = 0; i < x->accounts.by_owner.n; i++) {
		const struct jsl_store_account *a =
			jsl_order_at(&x->accounts.by_owner, i);

		about.waiting += a->n_waiting;
	}
	about.running = queue.running;
	about.slots = queue.slots;
	about.jobs = s->state.jobs.by_number.n;
	about.bytes = jsl_state_bytes(&s->state);
	if (!jsl_state_is_admin(w->caller))
		hide_results(&s->state, w->caller, &about, &view);
	about.max_bytes = s->opts.max_bytes;
	about.keep_ms = s->opts.keep_ms;
	about.unfit = unfit;
	for (size_t i = 0; unfit != NULL && i < x->nodes.by_id.n; i++) {
		const struct jsl_store_node *n = jsl_order_at(&x->nodes.by_id, i);

		if (n->unfit != NULL && n->unfit->why[0] != '\0')
			unfit[about.n_unfit++] = n->unfit;
	}
	reply.about = &about;
	reply.keys = &key;
	reply.n_keys = jsl_state_is_admin(w->caller) ? 0 : 1;
	jsl_store__reply(s, w, &reply);
}

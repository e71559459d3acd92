/* SPDX-License-Identifier: BSD-2-Clause */
/* Messages between nodes, and the slack; see nodes.h. */

#include "app/store/leader/store_int.h"

#define USUAL_MS  2000 /* the fixed timeouts allow for such a lease or commit */
#define PERIOD_MS 1000

void jsl_store__send(struct jsl_store *s, uint64_t to, const Store__Message *m)
{
	jsl_autounref struct jsl_blob *data =
		jsl_store__need(s, jsl_store_pack(&m->base));

	if (s->error == 0)
		s->opts.io->send(s->opts.arg, s->session.number, to, data);
}

void jsl_store__send_to_gateways(struct jsl_store *s, const Store__Message *m)
{
	for (size_t i = 0; i < s->session.nodes.by_id.n; i++) {
		const struct jsl_store_node *n = jsl_order_at(&s->session.nodes.by_id, i);

		if (!n->worker)
			jsl_store__send(s, n->node.id, m);
	}
}

void jsl_store__send_to_leader(struct jsl_store *s, const Store__Message *m)
{
	jsl_autounref struct jsl_blob *data =
		jsl_store__need(s, jsl_store_pack(&m->base));

	if (s->error == 0)
		s->opts.io->send_to_leader(s->opts.arg, data);
}

void jsl_store__update_slack(struct jsl_store *s)
{
	struct jsl_store_nodes *nodes = &s->session.nodes;
	Store__Message m = STORE__MESSAGE__INIT;
	uint64_t ms;

	if (jsl_store__now(s) < nodes->slack_at)
		return;
	nodes->slack_at = jsl_store__now(s) + PERIOD_MS;
	ms = s->opts.io->lease_ms(s->opts.arg);
	if (JSL_RULE(S19_COMMIT))
		ms = jsl_max(ms, nodes->commit_ms);
	ms = ms > USUAL_MS ? jsl_min(ms - USUAL_MS, JSL_STORE_SLACK_MAX_MS) : 0;
	if (ms == nodes->slack_ms)
		return;
	nodes->slack_ms = ms;
	JSL_STORE_SET(&m, slack_ms, ms);
	jsl_store__send_to_gateways(s, &m);
}

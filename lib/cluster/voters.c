/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The list of voters inside a node (L20). The journal commits a new list, or a voter that
 * has a newer one tells it. The election adopts it and saves it, and then the journal and
 * the links follow.
 *
 *	journal --committed--> adopt: record, election --> journal, links, worker
 *	election --newer-----> adopt
 */

#include <string.h>

#include "base/rule.h"
#include "cluster/cluster_int.h"
#include "election/election_int.h"
#include "queue/queue_int.h"

static uint64_t number_of(const struct jsl_voter_list *l)
{
	return jsl_voter_list_number(l->config_hash);
}

/* Adds the addresses that the list lacks, from the configuration or from gossip. */
static void complete(const struct jsl_cluster *c, struct jsl_voter_list *l)
{
	static const struct jsl_addr none;

	for (size_t i = 0; i < l->n; i++)
		if (jsl_addr_equal(&l->of[i].addr, &none))
			(void)jsl_cluster__find_addr(c, l->of[i].id, &l->of[i].addr);
}

void jsl_cluster__set_voters(struct jsl_cluster *c, const struct jsl_voter_list *l)
{
	c->voters = *l;
	c->voter = jsl_voter_list_has(l, c->self.id);
	c->histories.changed = true;
	memset(c->heard_us, 0, sizeof(c->heard_us));
}

/* L29: only the single voter of list 0 can have committed list 1. If it hears of a newer
 * list and knows of no entry, it has lost its disk and founded a second cluster. */
static bool has_founded_again(const struct jsl_cluster *c)
{
	return c->voter && c->voters.n == 1 && number_of(&c->voters) == 0 &&
	       !jsl_cluster_stamp(c).bound && !jsl_election__is_fresh(c->election) &&
	       JSL_RULE(L29_OVER);
}

/* @own: this node's journal has committed the list; otherwise another voter told it. */
static void adopt(struct jsl_cluster *c, const struct jsl_voter_list *l, bool own)
{
	struct jsl_election_update up;
	struct jsl_voter_list next = *l;

	if (number_of(l) <= number_of(&c->voters))
		return;
	complete(c, &next);
	if (!own && has_founded_again(c)) {
		c->io->history(c->arg, JSL_CLUSTER_HISTORY_OVER, c->self.id);
		jsl_cluster__start_over(c, &next);
		return;
	}
	jsl_cluster__set_voters(c, &next);
	if (c->worker != NULL && !c->voter)
		jsl_queue_worker__set_voter(c->worker, false);
	c->io->voters(c->arg, &c->voters);
	jsl_election__adopt(c->election, c->now_us, &c->voters, own, &up);
	jsl_cluster__apply_election(c, &up);
	c->list_waits = true;
}

/* The journal tells others that this node has adopted the list, so the record with the
 * list has to be durable (L21). */
static void tell_journal(struct jsl_cluster *c)
{
	struct jsl_journal_event ev = {.type = JSL_JOURNAL_EV_VOTERS,
				       .voters = &c->voters};

	if (!c->list_waits || c->saving)
		return;
	c->list_waits = false;
	(void)jsl_cluster__step_journal(c, &ev);
	jsl_cluster__renew_journal_links(c);
}

void jsl_cluster__voters_advance(struct jsl_cluster *c)
{
	struct jsl_voter_list l = c->committed;

	if (c->saving)
		return;
	c->committed.n = 0;
	if (l.n > 0)
		adopt(c, &l, !c->hearsay);
	tell_journal(c);
}

const struct jsl_voter_list *jsl_cluster_voters(const struct jsl_cluster *c)
{
	return &c->voters;
}

/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Lets a service hold back a change of the voters (L19). The service hears of each list,
 * and of the one that a change leads to. It approves an attempt by its number.
 *
 * The grounds of an approval go stale. So an approval that is not used soon lapses, and
 * the change is announced again with a new number.
 */

#include "cluster/cluster_int.h"

#define LAPSE_US UINT64_C(1000000)

static uint64_t number_of(const struct jsl_voter_list *l)
{
	return l->n > 0 ? jsl_voter_list_number(l->config_hash) : 0;
}

static size_t copy_ids(const struct jsl_voter_list *l, uint64_t *ret_ids)
{
	for (size_t i = 0; i < l->n; i++)
		ret_ids[i] = l->of[i].id;
	return l->n;
}

/* A committed list waits for the record before it is adopted (L20). */
static struct jsl_cluster_attempt attempt_of(const struct jsl_cluster *c)
{
	struct jsl_cluster_attempt a = {.session = c->session.link,
					.list = number_of(&c->voters)};

	if (number_of(&c->committed) > a.list)
		a.committed = number_of(&c->committed);
	else if (c->reconfig.request.change != JSL_NODE_LEAD &&
		 c->reconfig.phase != JSL_CLUSTER_SETTLING)
		a.request = c->reconfig.request.number;
	return a;
}

static bool is_announced(const struct jsl_cluster *c)
{
	const struct jsl_cluster_attempt a = attempt_of(c), *b = &c->approval.attempt;

	return a.session == b->session && a.list == b->list &&
	       a.committed == b->committed && a.request == b->request;
}

static void announce(struct jsl_cluster *c)
{
	struct jsl_cluster_approval *a = &c->approval;
	struct jsl_service_voters v = {0};
	struct jsl_voter_list next;

	a->attempt = attempt_of(c);
	a->number++;
	a->announced_us = c->now_us;
	a->until_us = 0;
	v.n_voters = copy_ids(&c->voters, v.voters);
	if (a->attempt.committed != 0)
		v.n_next = copy_ids(&c->committed, v.next);
	else if (a->attempt.request != 0 &&
		 jsl_cluster__next_list(c, &c->reconfig.request, &next) == 0)
		v.n_next = copy_ids(&next, v.next);
	v.change = v.n_next > 0 ? a->number : 0;
	jsl_cluster__service_report(
		c, (struct jsl_service_event){.type = JSL_SERVICE_VOTERS, .voters = &v});
}

void jsl_cluster__approval_advance(struct jsl_cluster *c)
{
	const struct jsl_cluster_approval *a = &c->approval;

	if (!a->needed || c->session.link == 0)
		return;
	if (!is_announced(c) || (a->until_us != 0 && c->now_us >= a->until_us &&
				 c->reconfig.phase != JSL_CLUSTER_COMMITTING))
		announce(c);
}

void jsl_cluster__approve(struct jsl_cluster *c, uint64_t change)
{
	struct jsl_cluster_approval *a = &c->approval;

	if (change != a->number || a->attempt.request == 0 || a->until_us != 0)
		return;
	a->until_us = c->now_us + LAPSE_US;
	c->reconfig.retry_us = c->now_us;
}

bool jsl_cluster__is_approved(const struct jsl_cluster *c)
{
	return !c->approval.needed ||
	       (c->now_us < c->approval.until_us && is_announced(c));
}

/* A leader whose journal is shut has no session, so its service was never asked. */
bool jsl_cluster__is_held_back(const struct jsl_cluster *c)
{
	const struct jsl_cluster_approval *a = &c->approval;

	return a->needed && c->session.link != 0 && a->until_us == 0 &&
	       c->now_us >= a->announced_us + LAPSE_US;
}

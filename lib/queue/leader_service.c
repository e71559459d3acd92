/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * How the service (jsl/service.h) shares the slots with the other submitters (Q14). The
 * service keeps its waiting jobs itself and only claims a share. While both sides wait,
 * `credit` sums up the time of slots that the service is owed. A free slot is held for
 * the service while that credit, one second ahead, is not negative. Only workers
 * that fit a waiting job of the service count here (Q15).
 */

#include <assert.h>

#include "base/rule.h"
#include "queue/leader_int.h"

#define AHEAD_US 1e6

/* What the credit gains in one microsecond. */
static double rate(const struct jsl_queue_leader *l)
{
	size_t others = l->n_state[JSL_QUEUE_JOB_RUNNING] - l->service.running;

	return (double)others * l->service.share -
	       (double)l->service.running * JSL_SERVICE_OTHERS_SHARE;
}

/* The kinds of waiting jobs of the service that @w fits, as bits. */
static uint32_t kinds_for(const struct jsl_queue_leader *l,
			  const struct jsl_queue_peer *w)
{
	uint32_t kinds = 0;

	for (size_t i = 0; i < l->service.n_kinds; i++)
		if (jsl_queue__fits(w, l->service.needs[i]))
			kinds |= UINT32_C(1) << i;
	return kinds;
}

/* True if both sides wait for the same worker. */
static bool is_contested(const struct jsl_queue_leader *l)
{
	if (l->service.share == 0 || l->n_state[JSL_QUEUE_JOB_WAITING] == 0)
		return false;
	jsl_list_foreach (it, &l->ready_workers) {
		const struct jsl_queue_peer *w =
			jsl_container_of(it, struct jsl_queue_peer, ready_node);

		if (kinds_for(l, w) != 0 && jsl_queue__new_job_fits(l, w))
			return true;
	}
	return false;
}

void jsl_queue__service_charge(struct jsl_queue_leader *l, uint64_t passed_us)
{
	if (is_contested(l))
		l->service.credit += rate(l) * (double)passed_us;
	else
		l->service.credit = 0;
}

bool jsl_queue__service_has_turn(const struct jsl_queue_leader *l,
				 const struct jsl_queue_peer *w)
{
	return kinds_for(l, w) != 0 &&
	       (l->service.credit + rate(l) * AHEAD_US >= 0 || !JSL_RULE(Q14));
}

void jsl_queue_leader__claim(struct jsl_queue_leader *l, uint32_t share,
			     const uint64_t *needs, size_t n_kinds)
{
	assert(n_kinds <= JSL_SERVICE_KINDS_MAX);
	l->service.share = share;
	l->service.n_kinds = share > 0 ? n_kinds : 0;
	for (size_t i = 0; i < l->service.n_kinds; i++)
		l->service.needs[i] = needs[i];
}

uint32_t jsl_queue_leader__held_kinds(const struct jsl_queue_leader *l)
{
	uint32_t all = (uint32_t)((UINT64_C(1) << l->service.n_kinds) - 1), held = 0;

	if (!l->acting)
		return 0;
	jsl_list_foreach (it, &l->free_workers) {
		const struct jsl_queue_peer *w =
			jsl_container_of(it, struct jsl_queue_peer, free_node);

		if (held == all)
			break;
		if (jsl_queue__service_has_turn(l, w) || !jsl_queue__new_job_fits(l, w))
			held |= kinds_for(l, w);
	}
	return held;
}

bool jsl_queue_leader__has_recovered(const struct jsl_queue_leader *l)
{
	return !l->service.recovering;
}

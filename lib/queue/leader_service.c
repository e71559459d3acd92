/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * How the service (jsl/service.h) shares the slots with the other submitters (Q14). The
 * service keeps its waiting jobs itself and only claims a share. While both sides wait,
 * `credit` sums up the time of slots that the service is owed. A free slot is held for
 * the service while that credit, one second ahead, is not negative.
 */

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

void jsl_queue__service_charge(struct jsl_queue_leader *l, uint64_t passed_us)
{
	if (l->service.share == 0 || jsl_list_empty(&l->new_jobs))
		l->service.credit = 0;
	else
		l->service.credit += rate(l) * (double)passed_us;
}

bool jsl_queue__service_has_turn(const struct jsl_queue_leader *l)
{
	return l->service.share > 0 &&
	       (jsl_list_empty(&l->new_jobs) ||
		l->service.credit + rate(l) * AHEAD_US >= 0 || !JSL_RULE(Q14));
}

void jsl_queue_leader__claim(struct jsl_queue_leader *l, uint32_t share)
{
	l->service.share = share;
}

bool jsl_queue_leader__holds_slot(const struct jsl_queue_leader *l)
{
	return l->acting && !jsl_list_empty(&l->free_workers) &&
	       jsl_queue__service_has_turn(l);
}

bool jsl_queue_leader__has_recovered(const struct jsl_queue_leader *l)
{
	return !l->service.recovering;
}

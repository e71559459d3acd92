/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The times of an election, which grow on slow machines (R18). Two things adapt apart:
 *
 *  - The patience with a candidate. It costs time only when a candidate dies, so it grows
 *    at each timeout and with the time that a save takes.
 *  - The lease. It is the time of a failover, so it grows only when leaders that are
 * alive lose it, and shrinks again when the heartbeats show that it may.
 *
 * No safety rests on these times, except that the record always covers the leases that
 * this voter has granted (R5).
 */

#include "base/rule.h"
#include "base/util.h"
#include "election/election_int.h"

#define GROWTH	  4		     /* of one step, up or down */
#define MARGIN	  4		     /* D is at least so many times the delay */
#define QUICK_US  UINT64_C(60000000) /* with four leases: "in quick succession" */
#define REVIEW_US UINT64_C(20000000) /* or two leases: between two steps down */
#define SETTLED	  20 /* heartbeats after which a leadership counts as a success */

bool jsl_election__adapts(const struct jsl_election *e)
{
	return e->pace.lease_max_us > e->lease_us && JSL_RULE(R18);
}

/* The factor that gives at least @lease_us. */
static uint64_t stretch_for(const struct jsl_election *e, uint64_t lease_us)
{
	return (lease_us + e->lease_us - 1) / e->lease_us;
}

static void set_stretch(struct jsl_election *e, uint64_t stretch)
{
	struct jsl_election__pace *p = &e->pace;

	stretch = jsl_min(jsl_max(stretch, 1), stretch_for(e, p->lease_max_us));
	if (stretch == p->stretch || !jsl_election__adapts(e))
		return;
	p->stretch = stretch;
	p->review_us = 0;
}

uint64_t jsl_election__lease(const struct jsl_election *e)
{
	return jsl_min(e->lease_us * e->pace.stretch, e->pace.lease_max_us);
}

uint64_t jsl_election__interval(const struct jsl_election *e, uint64_t lease_us)
{
	return e->heartbeat_us * lease_us / e->lease_us;
}

/* The part of D that a leader may use if clock rates differ by rho and timers are late by
 * g. */
uint64_t jsl_election__lead_lease(const struct jsl_election *e, uint64_t lease_us)
{
	uint64_t lost =
		(2 * lease_us * e->rate_error_ppm + 999999) / 1000000 + e->granularity_us;

	return lost < lease_us ? lease_us - lost : 0;
}

/* ---- patience ---- */

/* A candidate waits for its own save, and then for that of the voters. */
uint64_t jsl_election__patience(const struct jsl_election *e)
{
	const struct jsl_election__pace *p = &e->pace;
	uint64_t us =
		jsl_max(e->prepare_us * p->stretch + 2 * p->save_us, p->patience_us);

	return jsl_election__adapts(e)
		       ? jsl_max(jsl_min(us, p->lease_max_us), e->prepare_us)
		       : e->prepare_us;
}

void jsl_election__timed_out(struct jsl_election *e)
{
	e->pace.patience_us = GROWTH * jsl_election__patience(e);
}

void jsl_election__settled(struct jsl_election *e, uint64_t seq)
{
	e->stalls = 0;
	e->backoff_us = e->prepare_us / 4 + 1;
	if (seq >= SETTLED)
		e->pace.patience_us = 0;
}

void jsl_election__saved(struct jsl_election *e)
{
	e->pace.save_us = jsl_max(e->now_us - e->unsaved_us, e->pace.save_us / 2);
	e->stored = (struct jsl_election_leader){.epoch = e->record.promised_epoch,
						 .id = e->record.promised_to};
	e->stored_lease_us = e->record.lease_max_us;
}

/* ---- a longer lease ---- */

static void expect_next(struct jsl_election *e)
{
	e->pace.quick_until_us = e->now_us + QUICK_US + 4 * jsl_election__lease(e);
}

/* A leader without a single quorum of acks has waited long for its promises, too. That
 * time says more than the next step would. */
void jsl_election__ran_out(struct jsl_election *e)
{
	struct jsl_election__pace *p = &e->pace;

	if (e->lead.lease_end_us == 0)
		set_stretch(e, jsl_max(GROWTH * p->stretch,
				       stretch_for(e, 2 * e->lead.took_us)));
	else if (e->now_us < p->quick_until_us)
		set_stretch(e, GROWTH * stretch_for(e, e->lead.beat_lease_us));
	p->ran_out_epoch = jsl_max(p->ran_out_epoch, e->lead.epoch);
	expect_next(e);
}

void jsl_election__pace_fill(const struct jsl_election *e, struct jsl_election_message *m)
{
	const struct jsl_election__pace *p = &e->pace;

	if (!jsl_election__adapts(e))
		return;
	if (m->kind == JSL_ELECTION_HEARTBEAT) {
		m->round = m->lease_us > e->lease_us ? stretch_for(e, m->lease_us) : 0;
		return;
	}
	m->lease_us = p->stretch > 1 ? jsl_election__lease(e) : 0;
	if (m->kind == JSL_ELECTION_LOOK && e->now_us < p->quick_until_us)
		m->since = p->ran_out_epoch;
}

/* The leader's pace counts. Others may only ask for more, and a notification only with
 * news, or a voter that was away would undo each return. */
void jsl_election__pace_receive(struct jsl_election *e,
				const struct jsl_election_message *m)
{
	struct jsl_election__pace *p = &e->pace;

	if (m->kind == JSL_ELECTION_HEARTBEAT) {
		set_stretch(e, m->round);
		return;
	}
	if (m->kind == JSL_ELECTION_LOOK &&
	    (m->since <= p->ran_out_epoch || m->since > e->max_epoch))
		return;
	set_stretch(e, jsl_max(p->stretch, stretch_for(e, m->lease_us)));
	if (m->kind != JSL_ELECTION_LOOK)
		return;
	p->ran_out_epoch = m->since;
	expect_next(e);
}

/* ---- the way back ---- */

void jsl_election__delayed(struct jsl_election *e, uint64_t delay_us)
{
	e->pace.delay_us = jsl_max(e->pace.delay_us, delay_us);
}

static void review(struct jsl_election *e)
{
	struct jsl_election__pace *p = &e->pace;
	uint64_t enough =
		jsl_max(stretch_for(e, MARGIN * p->delay_us), p->stretch / GROWTH);

	if (p->review_us != 0 && e->now_us < p->review_us)
		return;
	if (p->review_us != 0 && jsl_max(enough, 1) < p->stretch) {
		set_stretch(e, enough);
		expect_next(e); /* one more loss of the lease undoes this step */
	}
	p->delay_us = 0;
	p->review_us = e->now_us + jsl_max(REVIEW_US, 2 * jsl_election__lease(e));
}

/* The D that the record needs for the leases from now on. */
static uint64_t needed_lease(const struct jsl_election *e)
{
	return jsl_max(jsl_election__lease(e), e->granted_us);
}

/* When the stored D may be lowered: no lease of this life or an earlier one then outlasts
 * the lower D. */
uint64_t jsl_election__pace_deadline(const struct jsl_election *e)
{
	uint64_t needed = needed_lease(e);

	if ((e->phase != JSL_ELECTION__LEAD && e->phase != JSL_ELECTION__FOLLOW) ||
	    e->record.lease_max_us <= needed)
		return JSL_ELECTION__NEVER;
	if (!JSL_RULE(R18_LOWER))
		return e->now_us;
	return jsl_max(jsl_max(e->now_us, e->silent_until_us),
		       e->lease_until_us - jsl_min(needed, e->lease_until_us));
}

/* The stored D is lowered in a step without messages, so that no ack waits for that. */
void jsl_election__pace_advance(struct jsl_election *e)
{
	bool longer;

	if (e->phase == JSL_ELECTION__LEAD)
		review(e);
	else
		e->pace.review_us = 0;
	longer = e->phase == JSL_ELECTION__LEAD && JSL_RULE(R18_STORE) &&
		 jsl_election__lease(e) > e->record.lease_max_us;
	if (longer ||
	    (e->n_messages == 0 && e->now_us >= jsl_election__pace_deadline(e))) {
		e->record.lease_max_us = needed_lease(e);
		jsl_election__save(e);
	}
}

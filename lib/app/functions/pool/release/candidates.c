/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Candidates: the instances of a revision that is not committed yet (W14).
 *
 * They belong to a version of their own, which no call can name. A commit moves them to
 * the stored version. Otherwise they end with an abort or by expiry, so no leader can
 * leave any behind.
 */

#include <assert.h>
#include <errno.h>

#include "app/functions/pool/release/release.h"
#include "base/rule.h"
#include "base/util.h"

/* The commit of a lost leader reaches the worker through the next leader. */
#define ORPHAN_US (30 * POOL_SECOND_US)

#define STATE(name) STORE__CANDIDATE_REPORT__STATE__##name

static uint32_t count_busy(uint64_t now_us, const struct jsl_pool_version *v)
{
	uint32_t busy = 0;

	jsl_list_foreach (it, &v->instances) {
		const struct jsl_pool_instance *i = pool_instance_of(it);
		bool was_called = i->calls > 0 && now_us - i->used_us < POOL_GRACE_US;

		busy += i->state == POOL_SERVING && (pool_is_busy(i) || was_called);
	}
	return busy;
}

/* The ready or sleeping instances that the stored version has of this revision. */
static uint32_t count_existing(const struct jsl_pool *p, const struct jsl_pool_version *v)
{
	const struct jsl_pool_version *target = jsl_pool__find(p, v->candidacy.target);

	if (target == NULL || target->revision != v->settings.revision)
		return 0;
	return target->in_condition[POOL_GOOD] + pool_asleep(target);
}

/* ---- offers ---- */

static uint32_t count_wanted(const struct jsl_pool *p, uint64_t now_us,
			     const struct jsl_pool_offer *offer)
{
	const struct jsl_pool_version *old = jsl_pool__find(p, offer->replaces);
	uint64_t busy;

	if (old == NULL || !JSL_RULE(W14_BUSY))
		return offer->instances;
	busy = jsl_min(count_busy(now_us, old), jsl_max(offer->settings.max_here, 1));
	/* Even an idle instance would serve the old variables after the commit. */
	if (offer->replaces == offer->target && old->in_state[POOL_SERVING] > 0)
		busy = jsl_max(busy, 1);
	return (uint32_t)jsl_max(busy, offer->instances);
}

/* Existing instances that count as ready must not be idle for too long at the commit. */
static void keep_existing(const struct jsl_pool *p, uint64_t now_us,
			  const struct jsl_pool_version *v)
{
	struct jsl_pool_version *target = jsl_pool__find(p, v->candidacy.target);

	if (count_existing(p, v) == 0)
		return;
	jsl_list_foreach (it, &target->instances)
		pool_instance_of(it)->used_us = now_us;
}

int jsl_pool_offer(struct jsl_pool *p, uint64_t now_us,
		   const struct jsl_pool_offer *offer)
{
	struct jsl_pool_version *v = jsl_pool__version(p, offer->settings.number);
	bool is_new = v != NULL && (v->gone || v->candidacy.expires_us == 0);
	struct pool_candidacy *c;

	assert(jsl_pool_is_candidate(offer->settings.number));
	if (v == NULL || jsl_pool_describe(p, now_us, &offer->settings) < 0)
		return -ENOMEM;
	if (offer->has_code)
		jsl_pool__load(p, v, &offer->settings);
	v->replaces = offer->replaces;
	c = &v->candidacy;
	c->target = offer->target;
	if (is_new)
		c->failure = 0;
	if (is_new || offer->instances != c->offered)
		c->wanted = count_wanted(p, now_us, offer);
	c->offered = offer->instances;
	c->expires_us = UINT64_MAX;
	keep_existing(p, now_us, v);
	pool_enlist(&p->reports, &c->due);
	return 0;
}

bool jsl_pool__needs_candidate(const struct jsl_pool *p, const struct jsl_pool_version *v)
{
	/* The end of an instance that is stopping may turn out to be a failure. */
	if (v->gone || p->stopping || v->candidacy.failure != 0 ||
	    v->in_state[POOL_STOPPING] > 0)
		return false;
	return pool_live(v) + count_existing(p, v) < v->candidacy.wanted;
}

void jsl_pool__cap_candidate(struct jsl_pool *p, struct jsl_pool_version *v,
			     enum jsl_pool_rejection why)
{
	v->candidacy.wanted = pool_live(v) + count_existing(p, v);
	if (v->candidacy.wanted == 0)
		v->candidacy.failure = why;
}

/* ---- ends ---- */

static bool is_orphan(const struct jsl_pool_version *v)
{
	return pool_is_candidate(v) && v->candidacy.expires_us != UINT64_MAX;
}

static void end_candidate(struct jsl_pool *p, struct jsl_pool_version *v)
{
	v->gone = true;
	jsl_list_remove(&v->candidacy.due);
	jsl_pool__retire_all(p, v, JSL_POOL_STOP_ABORTED);
}

void jsl_pool_abort(struct jsl_pool *p, uint64_t candidate)
{
	struct jsl_pool_version *v = jsl_pool__find(p, candidate);

	if (v == NULL)
		return;
	end_candidate(p, v);
	pool_plan_at(p, 0);
}

void jsl_pool_orphan_candidates(struct jsl_pool *p, uint64_t now_us)
{
	jsl_map_foreach (it, &p->versions) {
		struct pool_candidacy *c = &pool_version_of(it)->candidacy;

		if (!pool_is_candidate(pool_version_of(it)))
			continue;
		c->expires_us = jsl_min(c->expires_us, now_us + ORPHAN_US);
		pool_plan_at(p, c->expires_us);
	}
}

void jsl_pool_abort_orphans(struct jsl_pool *p)
{
	jsl_map_foreach (it, &p->versions) {
		if (is_orphan(pool_version_of(it)) && JSL_RULE(W14_ORPHAN))
			jsl_pool_abort(p, pool_version_of(it)->settings.number);
	}
}

/* ---- reports ---- */

static Store__CandidateReport__State state_of(const struct jsl_pool_version *v,
					      const struct jsl_pool_report *r)
{
	if (r->cause == JSL_POOL_START_FAILED || r->cause == JSL_POOL_WAITED)
		return STATE(FAILED);
	if (r->cause == JSL_POOL_UNABLE || r->cause == JSL_POOL_STOPPING)
		return STATE(UNABLE);
	if (r->cause != 0)
		return STATE(NO_ROOM);
	if (r->ready >= v->candidacy.wanted)
		return r->ready > 0 ? STATE(READY) : STATE(UNNEEDED);
	if (!v->loaded)
		return STATE(NEEDS_CODE);
	return pool_live(v) > 0 ? STATE(STARTING) : STATE(WAITING);
}

void jsl_pool_request_report(struct jsl_pool *p, uint64_t candidate)
{
	struct jsl_pool_version *v = jsl_pool__find(p, candidate);

	if (!v->gone && !is_orphan(v))
		pool_enlist(&p->reports, &v->candidacy.due);
}

void jsl_pool__review_candidate(struct jsl_pool *p, uint64_t now_us,
				struct jsl_pool_version *v)
{
	const struct jsl_pool_version *old = jsl_pool__find(p, v->replaces);
	struct pool_candidacy *c = &v->candidacy;
	struct jsl_pool_report r = {0};

	if (v->gone)
		return;
	if (now_us < c->expires_us)
		pool_plan_at(p, c->expires_us);
	else if (JSL_RULE(W14_EXPIRE))
		end_candidate(p, v);
	r.cause = p->stopping ? JSL_POOL_STOPPING : c->failure;
	r.ready = v->in_state[POOL_SERVING] + count_existing(p, v);
	r.serving = old != NULL ? old->in_state[POOL_SERVING] : 0;
	r.state = state_of(v, &r);
	if (r.state != c->report.state || r.ready != c->report.ready)
		jsl_pool_request_report(p, v->settings.number);
	c->report = r;
}

struct jsl_pool_report jsl_pool_report(const struct jsl_pool *p, uint64_t candidate)
{
	return jsl_pool__find(p, candidate)->candidacy.report;
}

/* ---- adoption ---- */

static bool may_adopt(const struct jsl_pool *p, const struct jsl_pool_version *from,
		      const struct jsl_version_settings *s)
{
	const struct jsl_pool_version *to = jsl_pool__find(p, s->number);

	if (pool_live(from) == 0 || from->settings.owner != s->owner ||
	    from->revision > s->revision)
		return false;
	if (to != NULL && to->loaded && to->revision > from->revision)
		return false;
	return from->hard_revision == s->hard_revision || !JSL_RULE(W14_HARD);
}

/* The instances of @old take the place of the ready candidates @from in the reserve. */
static void relieve(uint64_t now_us, struct jsl_pool_version *old,
		    const struct jsl_pool_version *from)
{
	uint32_t left = from->in_state[POOL_SERVING];

	old->lag_us = now_us + POOL_LAG_US;
	jsl_list_foreach (it, &old->instances) {
		struct jsl_pool_instance *i = pool_instance_of(it);

		if (left > 0 && i->state == POOL_SERVING && pool_was_called(i)) {
			jsl_pool__set_role(i, POOL_PREDECESSOR);
			left--;
		}
	}
}

static void retire_outdated(struct jsl_pool *p, struct jsl_pool_version *v)
{
	jsl_list_foreach (it, &v->instances) {
		if (pool_instance_of(it)->revision < v->revision)
			jsl_pool__retire(p, pool_instance_of(it), JSL_POOL_STOP_REPLACED);
	}
}

static void move_instances(struct jsl_pool *p, uint64_t now_us,
			   struct jsl_pool_version *from, struct jsl_pool_version *to)
{
	const struct jsl_pool_version *old = jsl_pool__find(p, from->replaces);
	bool expects_calls = old != NULL && count_busy(now_us, old) > 0;

	jsl_list_foreach (it, &from->instances) {
		struct jsl_pool_instance *i = pool_instance_of(it);

		i->version = i->start.version = to;
		jsl_pool__set_role(i, i->state == POOL_SERVING ? POOL_REGULAR
							       : POOL_SUCCESSOR);
		i->replaced = !to->settings.current;
		i->used_us = now_us;
		i->unused_us = now_us + (expects_calls ? POOL_LAG_US : 0);
	}
	jsl_list_splice(&to->instances, &from->instances);
	jsl_pool__recount(p, from);
	jsl_pool__recount(p, to);
}

static void adopt(struct jsl_pool *p, uint64_t now_us, struct jsl_pool_version *from,
		  struct jsl_pool_version *to)
{
	struct jsl_pool_version *old = jsl_pool__find(p, from->replaces);

	if (old != NULL && JSL_RULE(W9_LAG))
		relieve(now_us, old, from);
	/* V2. These only wait for the volume, in case the candidate fails. */
	if (to->settings.volume != 0)
		jsl_pool__retire_all(p, to, JSL_POOL_STOP_REPLACED);
	jsl_pool__load(p, to, &from->settings);
	move_instances(p, now_us, from, to);
	if (to->in_condition[POOL_GOOD] > 0)
		retire_outdated(p, to);
	to->replaces = from->replaces;
	to->start_us = from->start_us;
	to->start_work_us = from->start_work_us;
	if (from->peak_bytes != 0)
		to->peak_bytes = from->peak_bytes;
	to->failures = (struct pool_backoff){0};
	/* The leader may have passed the part of another worker to this one. */
	to->lowered_us = now_us;
}

bool jsl_pool_adopt(struct jsl_pool *p, uint64_t now_us, uint64_t candidate,
		    const struct jsl_version_settings *s)
{
	struct jsl_pool_version *from = jsl_pool__find(p, candidate);
	bool adopts = from != NULL && may_adopt(p, from, s) &&
		      jsl_pool_describe(p, now_us, s) == 0;

	if (adopts)
		adopt(p, now_us, from, jsl_pool__find(p, s->number));
	jsl_pool_abort(p, candidate);
	return adopts;
}

/* A predecessor that still serves after the lag counts against the usual limits again. */
void jsl_pool__end_lag(struct jsl_pool *p, uint64_t now_us, struct jsl_pool_version *v)
{
	if (now_us < v->lag_us) {
		pool_plan_at(p, v->lag_us);
		return;
	}
	jsl_list_foreach (it, &v->instances) {
		struct jsl_pool_instance *i = pool_instance_of(it);

		if (i->role == POOL_PREDECESSOR && i->state == POOL_SERVING)
			jsl_pool__set_role(i, POOL_REGULAR);
	}
}

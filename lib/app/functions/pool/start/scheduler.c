/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Which starts have the cores (W3).
 *
 * Each round deals out all cores anew, to the starts that compute and to those that have
 * not begun. A start that computes and gets no core is suspended. A start that waits for
 * something else takes no part. A wake needs no core, but competes for memory (W25).
 */

#include "app/functions/pool/start/start.h"
#include "base/rule.h"

/* The starts that one owner may have open, in addition to one for each core. */
#define OPEN_STARTS 32

#define start_of(it) jsl_container_of(it, struct pool_start, link)

/* ---- the participants ---- */

static void enter_version(struct pool_round *r, struct jsl_pool_version *v)
{
	struct pool_start *s = &v->next_start;
	enum pool_need need = jsl_pool__need_of(r->pool, r->now_us, v);
	bool is_wake = v->sleeper != NULL && JSL_RULE(W25_PARALLEL);

	if (s->need >= NEED_RESTORE) {
		s->needed_us = r->now_us;
		s->is_promised = false;
	}
	s->need = need;
	s->expected_us = jsl_pool__expected_work(v);
	if (need != NEED_NONE)
		jsl_list_push_back(is_wake ? &r->wakes : &r->starts, &s->link);
}

/* A start that has become urgent stays so, because impatient clients come back. */
static void enter_instances(struct pool_round *r, struct jsl_pool_version *v)
{
	bool is_awaited = v->in_state[POOL_SERVING] == 0 && v->waiting.calls > 0;

	jsl_list_foreach (it, &v->instances) {
		struct jsl_pool_instance *i = pool_instance_of(it);

		if (!pool_is(i, POOL_BOOTING))
			continue;
		if (is_awaited && i->start.need > NEED_FIRST)
			i->start.need = NEED_FIRST;
		is_awaited = false;
		if (!i->start.is_waiting)
			jsl_list_push_back(&r->starts, &i->start.link);
	}
}

/* ---- their order ---- */

/* The order in which memory is given out. Nothing overtakes a promise. */
static bool is_earlier(const struct pool_start *a, const struct pool_start *b)
{
	if (a->is_promised != b->is_promised)
		return a->is_promised;
	return a->need != b->need ? a->need < b->need : a->needed_us < b->needed_us;
}

static bool outranks(uint64_t now_us, const struct pool_start *a,
		     const struct pool_start *b)
{
	int64_t lead = jsl_pool__rank(now_us, b) - jsl_pool__rank(now_us, a);

	return lead == 0 || a->is_promised || b->is_promised ? is_earlier(a, b)
							     : lead > 0;
}

/* Returns NULL at the end of the round. */
static struct pool_start *find_next(const struct pool_round *r)
{
	struct pool_start *next = NULL;

	jsl_list_foreach (it, &r->starts) {
		if (r->free_cores > 0 &&
		    (next == NULL || outranks(r->now_us, start_of(it), next)))
			next = start_of(it);
	}
	if (next != NULL && next->instance != NULL)
		return next;
	jsl_list_foreach (it, &r->wakes) {
		if (next == NULL || is_earlier(start_of(it), next))
			next = start_of(it);
	}
	return next;
}

/* ---- their turns ---- */

static void take_core(struct pool_round *r, struct pool_owner *o)
{
	o->turn.cores++;
	if (JSL_RULE(W3_CORES))
		r->free_cores--;
}

static void resume(struct pool_round *r, struct jsl_pool_instance *i)
{
	take_core(r, i->version->owner);
	if (!pool_accepts(i, POOL_ON_RESUME))
		return;
	i->start.paused_us += r->now_us - i->start.suspended_us;
	i->start.window_us = r->now_us;
	jsl_pool__transition(r->pool, i, POOL_ON_RESUME);
}

static void suspend(const struct pool_round *r, struct jsl_pool_instance *i)
{
	if (!pool_accepts(i, POOL_ON_SUSPEND) || !JSL_RULE(W3_SUSPEND))
		return;
	i->start.suspended_us = r->now_us;
	jsl_pool__transition(r->pool, i, POOL_ON_SUSPEND);
}

/* An owner evicts for one start at a time, or for one wake on each core. */
static bool may_try(const struct pool_round *r, const struct jsl_pool_version *v)
{
	const struct pool_owner *o = v->owner;
	uint32_t cores = r->pool->opts.cores;

	if (v->sleeper != NULL && o->turn.pending_wakes > 0 &&
	    o->turn.pending_wakes < cores)
		return true;
	if (v->sleeper == NULL && r->free_cores == 0)
		return false;
	if (v->sleeper == NULL && o->booting >= cores + OPEN_STARTS && JSL_RULE(W3_OPEN))
		return false;
	return v->next_start.need < o->turn.closed_from;
}

static void begin(struct pool_round *r, struct jsl_pool_version *v)
{
	struct pool_start *s = &v->next_start;
	struct pool_turn *turn = &v->owner->turn;
	bool is_wake = v->sleeper != NULL;

	s->is_promised = false;
	/* An eviction in this round may have changed the need, or taken the sleeper. */
	s->need = jsl_pool__need_of(r->pool, r->now_us, v);
	if (s->need == NEED_NONE || !may_try(r, v))
		return;
	switch (jsl_pool__try_start(r, v)) {
	case ATTEMPT_STARTED:
		if (!is_wake)
			take_core(r, v->owner);
		jsl_pool__count(r->pool);
		s->need = NEED_NONE;
		enter_version(r, v);
		break;
	case ATTEMPT_PREPARED:
		s->is_promised = s->need < NEED_MINIMUM && JSL_RULE(W8_PROMISE);
		turn->pending_wakes += is_wake;
		if (s->need < turn->closed_from)
			turn->closed_from = s->need;
		break;
	case ATTEMPT_BLOCKED: break;
	}
}

void jsl_pool__schedule(struct jsl_pool *p, uint64_t now_us)
{
	struct pool_round r = {.pool = p, .now_us = now_us, .free_cores = p->opts.cores};

	jsl_list_init(&r.starts);
	jsl_list_init(&r.wakes);
	jsl_list_foreach (it, &p->owners)
		pool_owner_of(it)->turn = (struct pool_turn){.closed_from = NEED_NONE};
	jsl_map_foreach (it, &p->versions) {
		enter_instances(&r, pool_version_of(it));
		enter_version(&r, pool_version_of(it));
	}
	for (struct pool_start *s; (s = find_next(&r)) != NULL;) {
		jsl_list_remove(&s->link);
		if (s->instance == NULL)
			begin(&r, s->version);
		else if (pool_is(s->instance, POOL_BOOTING))
			resume(&r, s->instance);
	}
	for (struct jsl_list *it; (it = jsl_list_pop_front(&r.starts)) != NULL;) {
		if (start_of(it)->instance != NULL)
			suspend(&r, start_of(it)->instance);
	}
}

/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The measured work of starts, and the order in which they get the cores (W3).
 *
 * The rank of a start is the recent work of its owner's starts plus some handicaps, all
 * in the same unit of time. So urgency decides between owners that have used similar
 * amounts, but no owner can keep the cores by making its starts urgent.
 */

#include "app/functions/pool/start/start.h"
#include "base/rule.h"
#include "base/util.h"

/* A start holds no core if it was runnable for less than half of such a window. */
#define WINDOW_US (POOL_SECOND_US / 5)

/* The work that is assumed until a version has started once. */
#define HANDLER_WORK_US (POOL_SECOND_US / 2)
#define SERVER_WORK_US	(15 * POOL_SECOND_US)
#define SHORT_WORK_US	(3 * POOL_SECOND_US)

#define HALF_LIFE_US (45 * POOL_SECOND_US) /* of the work of an owner */

/* A start gains one second of rank for so many seconds of age, so none waits forever. */
#define AGING 8

/* In seconds of work. */
enum handicap {
	NOT_RUNNING = 5, /* so that similar starts do not suspend each other */
	DEPLOYMENT = 15,
	BACKGROUND = 30, /* no call depends on it */
	SUSPECT = 60,	 /* it repeats a failed start, or has overrun */
	LONG_START = 60,
	EACH_CORE = 30,	   /* that its owner already has */
	RESTORE = 1000000, /* after all other starts */
};

uint64_t jsl_pool__expected_work(const struct jsl_pool_version *v)
{
	if (pool_is_command(v)) /* it is ready as soon as its JVM runs */
		return HANDLER_WORK_US;
	if (v->start_work_us != 0)
		return v->start_work_us;
	return v->settings.server || v->settings.background ? SERVER_WORK_US
							    : HANDLER_WORK_US;
}

static bool is_short(const struct pool_start *s)
{
	return jsl_max(s->expected_us, s->work_us) <= SHORT_WORK_US;
}

static bool has_overrun(const struct pool_start *s)
{
	return s->work_us > 2 * jsl_max(s->expected_us, SERVER_WORK_US) &&
	       JSL_RULE(W3_OVERRUN);
}

/* ---- the work of owners ---- */

static uint64_t recent_work(uint64_t now_us, const struct pool_owner *o)
{
	uint64_t halvings = now_us / HALF_LIFE_US - o->decayed_us / HALF_LIFE_US;

	return halvings < 64 ? o->start_work_us >> halvings : 0;
}

void jsl_pool__charge(uint64_t now_us, struct jsl_pool_instance *i)
{
	struct pool_owner *o = i->version->owner;

	now_us = jsl_max(now_us, o->decayed_us);
	o->start_work_us =
		recent_work(now_us, o) + i->start.work_us - i->start.charged_us;
	o->decayed_us = now_us;
	i->start.charged_us = i->start.work_us;
}

void jsl_pool_sample_start(struct jsl_pool *p, uint64_t now_us,
			   struct jsl_pool_instance *i, uint64_t runnable_us)
{
	struct pool_start *s = &i->start;

	if (!pool_is(i, POOL_BOOTING))
		return;
	s->work_us = jsl_max(s->work_us, runnable_us);
	if (s->work_us > jsl_pool__expected_work(i->version))
		i->version->start_work_us = s->work_us;
	/* Long starts are charged at their end, so that they do not take turns. */
	if (is_short(s) || has_overrun(s))
		jsl_pool__charge(now_us, i);
	if (i->state == POOL_LAUNCHING && now_us >= s->window_us + WINDOW_US) {
		s->is_waiting =
			2 * (s->work_us - s->window_work_us) < now_us - s->window_us &&
			JSL_RULE(W3_DEMAND);
		s->window_us = now_us;
		s->window_work_us = s->work_us;
	}
	pool_plan_at(p, now_us);
}

/* ---- ranks ---- */

static uint64_t urgency_handicap(const struct pool_start *s)
{
	if (has_overrun(s) || (s->version->failures.count > 0 && JSL_RULE(W3_RETRY)))
		return SUSPECT;
	if (s->need <= NEED_FIRST || !JSL_RULE(W3_URGENT))
		return 0;
	return s->need == NEED_CANDIDATE ? DEPLOYMENT : BACKGROUND;
}

/* W28. Those that have begun continue, and the others follow in their turns. */
static int64_t restore_rank(const struct pool_start *s)
{
	uint64_t seconds =
		RESTORE + urgency_handicap(s) + (s->instance == NULL ? NOT_RUNNING : 0);

	return (int64_t)(seconds * POOL_SECOND_US + s->version->restore.turn);
}

int64_t jsl_pool__rank(uint64_t now_us, const struct pool_start *s)
{
	const struct pool_owner *o = s->version->owner;
	uint64_t seconds = urgency_handicap(s), work_us = 0;

	if (s->need == NEED_RESTORE && JSL_RULE(W28_LAST))
		return restore_rank(s);
	if (s->instance == NULL || s->instance->state != POOL_LAUNCHING)
		seconds += NOT_RUNNING;
	if (!is_short(s) && JSL_RULE(W3_SHORT))
		seconds += LONG_START;
	if (JSL_RULE(W3_TURNS)) {
		seconds += (uint64_t)o->turn.cores * EACH_CORE;
		work_us = recent_work(now_us, o);
	}
	return (int64_t)(seconds * POOL_SECOND_US + work_us) -
	       (int64_t)((now_us - s->needed_us) / AGING);
}

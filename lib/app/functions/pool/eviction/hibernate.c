/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * When an instance hibernates, wakes, or is no longer worth keeping (W25).
 *
 * Only the last instance of a version hibernates, and a wake takes the place of the
 * version's next start. So a version has at most one sleeper. The limits that all
 * sleepers share are in sleepers.c.
 */

#include "app/functions/pool/eviction/eviction.h"
#include "base/rule.h"
#include "base/util.h"

/* A function can delay its hibernation, so others wait only for drain_us, or this. */
#define MIN_OVERDUE_US (5 * POOL_SECOND_US)

/* ---- hibernating ---- */

static bool is_up_to_date(const struct jsl_pool_instance *i)
{
	const struct jsl_version_settings *s = &i->version->settings;

	return s->hibernate && i->revision >= s->revision && !i->is_renewed;
}

/* True if @i may hibernate as soon as it is idle. */
bool jsl_pool__is_worth_keeping(const struct jsl_pool *p,
				const struct jsl_pool_instance *i)
{
	const struct jsl_pool_version *v = i->version;

	if (p->opts.max_sleeping == 0 || !is_up_to_date(i) || !v->settings.current ||
	    v->gone || pool_is_candidate(v) || jsl_pool__minimum(p, v) > 0)
		return false;
	return i->state == POOL_SERVING && !i->degraded &&
	       (pool_live(v) == 1 || !JSL_RULE(W25_LAST));
}

bool jsl_pool__may_hibernate(const struct jsl_pool *p, const struct jsl_pool_instance *i)
{
	return jsl_pool__is_worth_keeping(p, i) && i->version->waiting.calls == 0 &&
	       (!pool_is_busy(i) || !JSL_RULE(W25_IDLE));
}

uint32_t jsl_pool__hibernations(const struct jsl_pool *p,
				const struct jsl_pool_version *except)
{
	uint32_t n = 0;

	jsl_map_foreach (it, &p->versions) {
		const struct jsl_pool_version *v = pool_version_of(it);

		n += v != except && v->in_state[POOL_HIBERNATING] > 0 &&
		     !v->sleeper->sleep.overdue;
	}
	return n;
}

void jsl_pool__order_hibernation(struct jsl_pool *p, uint64_t now_us,
				 struct jsl_pool_instance *i)
{
	/* The pause after a failed successor must not delay the wake. */
	i->version->failures = (struct pool_backoff){0};
	i->sleep.overdue = false;
	i->sleep.due_us = now_us + jsl_max(p->opts.drain_us, MIN_OVERDUE_US);
	jsl_pool__transition(p, i, POOL_ON_HIBERNATE);
	pool_plan_at(p, i->sleep.due_us);
}

void jsl_pool__hibernate(struct jsl_pool *p, uint64_t now_us, struct jsl_pool_instance *i,
			 enum jsl_pool_stop instead_of)
{
	i->sleep = (struct pool_sleep){
		.instead_of = instead_of, .since_us = now_us, .awake_bytes = i->bytes};
	i->has_slept = true;
	jsl_pool__set_role(i, POOL_REGULAR);
	i->version->wanted = 0;
	/* The failed start of a further instance must not delay the wake. */
	i->version->failures = (struct pool_backoff){0};
	jsl_pool__order_hibernation(p, now_us, i);
	jsl_pool__reserve_disk(p, i);
}

void jsl_pool__retire_or_hibernate(struct jsl_pool *p, uint64_t now_us,
				   struct jsl_pool_instance *i, enum jsl_pool_stop why)
{
	if (jsl_pool__may_hibernate(p, i))
		jsl_pool__hibernate(p, now_us, i, why);
	else
		jsl_pool__retire(p, i, why);
}

void jsl_pool_saving(struct jsl_pool_instance *i)
{
	if (JSL_RULE(W25_SAVING))
		i->sleep.due_us = UINT64_MAX;
}

void jsl_pool_asleep(struct jsl_pool *p, uint64_t now_us, struct jsl_pool_instance *i,
		     const struct jsl_pool_sleep *sleep)
{
	struct pool_sleep *s = &i->sleep;

	if (!pool_accepts(i, POOL_ON_SAVED))
		return;
	if (sleep->image_bytes == 0 && s->image_bytes > 0) {
		uint64_t pause_us = POOL_SECOND_US << jsl_min(s->failed_saves, 32);

		s->failed_saves++;
		s->retry_us = sleep->may_retry ? now_us + pause_us : UINT64_MAX;
	}
	if (sleep->image_bytes == 0)
		s->awake_bytes = sleep->bytes;
	s->image_bytes = sleep->image_bytes;
	i->bytes = sleep->bytes;
	jsl_pool__transition(p, i, s->image_bytes > 0 ? POOL_ON_SAVED : POOL_ON_FROZEN);
	pool_plan_at(p, 0);
}

void jsl_pool_cannot_hibernate(struct jsl_pool *p, struct jsl_pool_instance *i)
{
	jsl_pool__retire(p, i, i->sleep.instead_of);
	pool_plan_at(p, 0);
}

/* ---- waking ---- */

void jsl_pool__wake(struct jsl_pool *p, uint64_t now_us, struct jsl_pool_instance *i,
		    enum pool_role role, uint64_t bytes)
{
	i->bytes = jsl_max(i->bytes, bytes);
	i->waking_us = now_us;
	jsl_pool__transition(p, i, POOL_ON_WAKE);
	jsl_pool__set_role(i, role);
}

void jsl_pool_awake(struct jsl_pool *p, uint64_t now_us, struct jsl_pool_instance *i)
{
	struct jsl_pool_version *v = i->version;

	if (!pool_accepts(i, POOL_ON_AWAKE))
		return;
	i->wakes++;
	i->last_wake_us = now_us - i->waking_us;
	i->ready_us = i->used_us = now_us;
	i->unused_us = UINT64_MAX;
	i->sleep.image_bytes = 0;
	/* W3. The wait for a wake is no reason for a further instance. */
	v->progress_us = v->sampled_us = now_us;
	v->backlog_us = 0;
	/* W9. If the part has moved during the sleep, the handover begins only now. */
	v->lowered_us = now_us;
	jsl_pool__transition(p, i, POOL_ON_AWAKE);
	pool_plan_at(p, 0);
}

/* ---- the end of a sleep ---- */

/* Stop the sleeper @i at @at_us, or later if calls are waiting for it to wake. */
static void retire_at(struct jsl_pool *p, uint64_t now_us, struct jsl_pool_instance *i,
		      uint64_t at_us, enum jsl_pool_stop why)
{
	if (now_us < at_us)
		pool_plan_at(p, at_us);
	else if (i->version->waiting.calls > 0)
		pool_plan_at(p, now_us + POOL_TICK_US);
	else
		jsl_pool__retire(p, i, why);
}

static void review(struct jsl_pool *p, uint64_t now_us, struct jsl_pool_instance *i)
{
	const struct jsl_pool_version *v = i->version;

	i->sleep.overdue = now_us >= i->sleep.due_us && JSL_RULE(W25_OVERDUE);
	if (i->state == POOL_HIBERNATING && now_us < i->sleep.due_us)
		pool_plan_at(p, i->sleep.due_us);
	if (!is_up_to_date(i) && JSL_RULE(W25_OUTDATED))
		jsl_pool__retire(p, i, JSL_POOL_STOP_REPLACED);
	else if (pool_live(v) > 0) /* it has adopted a candidate */
		jsl_pool__retire(p, i, JSL_POOL_STOP_SURPLUS);
	else if (v->gone)
		retire_at(p, now_us, i, now_us, JSL_POOL_STOP_DELETED);
	else if (!v->settings.current)
		retire_at(p, now_us, i, v->lag_us, JSL_POOL_STOP_REPLACED);
	else if (JSL_RULE(W25_EXPIRE))
		retire_at(p, now_us, i, i->sleep.since_us + p->opts.max_sleep_us,
			  JSL_POOL_STOP_EXPIRED);
}

void jsl_pool__review_sleepers(struct jsl_pool *p, uint64_t now_us)
{
	jsl_map_foreach (it, &p->versions) {
		if (pool_version_of(it)->sleeper != NULL)
			review(p, now_us, pool_version_of(it)->sleeper);
	}
}

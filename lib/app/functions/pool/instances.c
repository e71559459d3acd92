/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The life of an instance: starting, serving, draining, stopping. An instance counts for
 * the limits and for the memory until it has ended. It gets its STOP only after its last
 * call (W9).
 */

#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "app/functions/pool/pool_int.h"
#include "base/rule.h"
#include "base/util.h"

#define FIRST_PAUSE_US	 POOL_SECOND_US
#define LONGEST_PAUSE_US (60 * POOL_SECOND_US)
/* W14: a server may respond before its application has loaded, and then exit. */
#define SURVIVAL_US (2 * POOL_SECOND_US)
/* W3: calls wait for I/O if they use less than this much of a core for this time. */
#define IO_PERCENT   10
#define IO_WINDOW_US (POOL_SECOND_US / 2)

void jsl_pool__recount(struct jsl_pool *p, struct jsl_pool_version *v)
{
	memset(v->in_state, 0, sizeof(v->in_state));
	memset(v->with_flaw, 0, sizeof(v->with_flaw));
	v->sleeper = NULL;
	jsl_list_foreach (it, &v->instances) {
		struct jsl_pool_instance *i = pool_instance_of(it);

		if (pool_is_sleeper(i))
			v->sleeper = i;
		v->in_state[i->state]++;
		v->with_flaw[pool_flaw_of(i)] += i->state == POOL_SERVING;
	}
	pool_enlist(&p->runnable, &v->runnable);
}

void jsl_pool__set_state(struct jsl_pool *p, struct jsl_pool_instance *i,
			 enum pool_state state)
{
	i->state = state;
	jsl_pool__recount(p, i->version);
}

void jsl_pool__order(struct jsl_pool *p, struct jsl_pool_instance *i,
		     enum pool_state state)
{
	jsl_pool__set_state(p, i, state);
	pool_enlist(&p->orders, &i->action);
}

static void back_off(struct pool_backoff *b, uint64_t now_us)
{
	uint64_t pause_us = FIRST_PAUSE_US << jsl_min(b->count, 32);

	b->count++;
	b->until_us = now_us + jsl_min(pause_us, LONGEST_PAUSE_US);
}

bool jsl_pool__start(struct jsl_pool *p, uint64_t now_us, struct jsl_pool_version *v,
		     enum pool_role role, uint64_t bytes)
{
	struct jsl_pool_instance *i = malloc(sizeof(*i));

	if (i == NULL)
		return false;
	*i = (struct jsl_pool_instance){.version = v,
					.state = POOL_STARTING,
					.role = role,
					.revision = v->revision,
					.started_us = now_us,
					.unused_us = UINT64_MAX,
					.cut_us = UINT64_MAX,
					.bytes = bytes};
	jsl_list_init(&i->victim);
	jsl_list_push_back(&v->instances, &i->link);
	jsl_list_push_back(&p->orders, &i->action);
	jsl_pool__recount(p, v);
	v->backlog_us = 0;
	return true;
}

static void stop_if_drained(struct jsl_pool *p, struct jsl_pool_instance *i)
{
	if (i->state != POOL_DRAINING || (pool_is_busy(i) && JSL_RULE(W9_RUNNING)))
		return;
	jsl_pool__order(p, i, POOL_STOPPING);
}

void jsl_pool__retire(struct jsl_pool *p, struct jsl_pool_instance *i,
		      enum jsl_pool_stop why)
{
	if (i->state >= POOL_DRAINING)
		return;
	i->stop = why;
	i->discard = i->state == POOL_SLEEPING && JSL_RULE(W25_DISCARD);
	i->sleep.image_bytes = 0;
	jsl_pool__set_state(p, i, POOL_DRAINING);
	stop_if_drained(p, i);
}

void jsl_pool__retire_all(struct jsl_pool *p, struct jsl_pool_version *v,
			  enum jsl_pool_stop why)
{
	jsl_list_foreach (it, &v->instances)
		jsl_pool__retire(p, pool_instance_of(it), why);
}

uint64_t jsl_pool__idle_end(const struct jsl_pool_instance *i)
{
	const struct jsl_pool_version *v = i->version;
	uint64_t idle_us = v->gone ? 0 : v->settings.idle_ms * UINT64_C(1000);
	bool is_flawed = pool_flaw_of(i) != POOL_FLAWLESS;

	if (i->replaced || (is_flawed && v->with_flaw[POOL_FLAWLESS] > 0))
		idle_us = jsl_min(idle_us, POOL_GRACE_US);
	if (i->replaced && (i->calls == 0 || is_flawed))
		idle_us = jsl_min(idle_us, POOL_LAG_US);
	if (i->replaced && !v->gone && JSL_RULE(W9_LAG))
		return jsl_max(i->used_us + idle_us, v->lag_us);
	return i->used_us + idle_us;
}

void jsl_pool__release(struct jsl_pool *p, uint64_t now_us, struct jsl_pool_instance *i)
{
	i->used_us = now_us;
	stop_if_drained(p, i);
	if (i->version->waiting.calls > 0)
		pool_enlist(&p->runnable, &i->version->runnable);
	if (!pool_is_busy(i))
		pool_plan_at(p, jsl_pool__idle_end(i));
}

void jsl_pool_set_arg(struct jsl_pool_instance *i, void *arg)
{
	i->arg = arg;
}

void *jsl_pool_arg(const struct jsl_pool_instance *i)
{
	return i->arg;
}

/* An instance on which the fate of a working revision depends must prove itself. */
static bool must_survive(const struct jsl_pool_instance *i)
{
	const struct jsl_pool_version *v = i->version;

	return v->settings.server && JSL_RULE(W14_SURVIVE) &&
	       (i->role == POOL_CANDIDATE ||
		(v->with_flaw[POOL_OUTDATED] > 0 && v->with_flaw[POOL_FLAWLESS] == 0));
}

void jsl_pool__promote(struct jsl_pool *p, uint64_t now_us, struct jsl_pool_version *v)
{
	jsl_list_foreach (it, &v->instances) {
		struct jsl_pool_instance *i = pool_instance_of(it);

		if (i->state != POOL_STARTING || !i->launched)
			continue;
		if (now_us < i->ready_us) {
			pool_plan_at(p, i->ready_us);
			continue;
		}
		jsl_pool__set_state(p, i, POOL_SERVING);
		i->used_us = v->progress_us = now_us;
		v->failures = (struct pool_backoff){0};
		if (i->role == POOL_SUCCESSOR)
			jsl_pool__take_over(p, now_us, i);
	}
}

void jsl_pool_ready(struct jsl_pool *p, uint64_t now_us, struct jsl_pool_instance *i)
{
	if (i->state != POOL_STARTING)
		return;
	i->launched = true;
	i->ready_us = now_us + (must_survive(i) ? SURVIVAL_US : 0);
	i->version->start_us = now_us - i->started_us;
	jsl_pool__promote(p, now_us, i->version);
	pool_plan_at(p, 0);
}

void jsl_pool_draining(struct jsl_pool *p, uint64_t now_us, struct jsl_pool_instance *i)
{
	if (i->state == POOL_STARTING)
		i->ready_us = UINT64_MAX; /* its end will be a failed start */
	if (i->state == POOL_STARTING || i->state >= POOL_DRAINING)
		return;
	jsl_pool__retire(p, i, JSL_POOL_STOP_DRAINED);
	pool_plan_at(p, now_us);
}

void jsl_pool_sample_cpu(uint64_t now_us, struct jsl_pool_instance *i, uint64_t cpu_us)
{
	bool was_busy = i->running > 0 && i->cpu_sampled_us != 0;
	uint64_t passed_us = now_us - i->cpu_sampled_us;

	if (was_busy && passed_us < IO_WINDOW_US)
		return;
	i->waits_for_io = was_busy && cpu_us - i->cpu_us < passed_us / 100 * IO_PERCENT;
	i->cpu_us = cpu_us;
	i->cpu_sampled_us = i->running > 0 ? now_us : 0;
}

/* W25. Pages that are missing now may come back, also for the shutdown hooks. */
static bool is_unmeasurable(const struct jsl_pool_instance *i)
{
	return i->has_slept && i->state != POOL_SERVING && i->state != POOL_DRAINING &&
	       JSL_RULE(W25_HOLD);
}

void jsl_pool_measured(struct jsl_pool *p, uint64_t now_us, struct jsl_pool_instance *i,
		       uint64_t bytes)
{
	struct jsl_pool_version *v = i->version;

	if (pool_is_launching(i) || is_unmeasurable(i))
		return;
	i->measured = true;
	if (bytes == i->bytes)
		return;
	i->bytes = bytes;
	i->peak_bytes = jsl_max(i->peak_bytes, bytes);
	v->peak_bytes = 0;
	jsl_list_foreach (it, &v->instances)
		v->peak_bytes = jsl_max(v->peak_bytes, pool_instance_of(it)->peak_bytes);
	pool_plan_at(p, now_us);
}

/* Instances that keep failing or being evicted must not restart again and again. */
static void note_lifetime(struct jsl_pool_instance *i, uint64_t now_us)
{
	struct pool_backoff *relapses = &i->version->relapses;

	if (now_us - i->started_us > LONGEST_PAUSE_US)
		*relapses = (struct pool_backoff){0};
	else if (i->state == POOL_SERVING || i->stop == JSL_POOL_STOP_DRAINED ||
		 pool_is_eviction(i->stop) ||
		 (i->stop == JSL_POOL_STOP_UNHEALTHY && JSL_RULE(W15_PAUSE)))
		back_off(relapses, now_us);
}

/* An instance that exits before its first call would else start again without an end. */
static bool has_failed_to_start(const struct jsl_pool_instance *i)
{
	bool unasked = i->state == POOL_SERVING || i->stop == JSL_POOL_STOP_DRAINED;

	if (i->state == POOL_STARTING)
		return true;
	if (i->has_slept && JSL_RULE(W25_CACHE))
		return false;
	return unasked && i->calls == 0 &&
	       (i->version->waiting.calls > 0 || i->role == POOL_CANDIDATE);
}

void jsl_pool_ended(struct jsl_pool *p, uint64_t now_us, struct jsl_pool_instance *i,
		    bool unable)
{
	struct jsl_pool_version *v = i->version;

	assert(!pool_is_busy(i));
	if (!has_failed_to_start(i)) {
		note_lifetime(i, now_us);
	} else if (i->role == POOL_CANDIDATE) {
		v->candidacy.failure = unable ? JSL_POOL_UNABLE : JSL_POOL_START_FAILED;
		jsl_pool__retire_all(p, v, JSL_POOL_STOP_ABORTED);
	} else if (JSL_RULE(W3_PAUSE)) {
		v->fails_calls =
			v->waiting.calls > 0 || (v->fails_calls && v->failures.count > 0);
		back_off(&v->failures, now_us);
		v->unable = unable;
	}
	v->used_us = now_us;
	jsl_list_remove(&i->link);
	jsl_list_remove(&i->action);
	free(i);
	jsl_pool__recount(p, v);
	pool_plan_at(p, 0);
}

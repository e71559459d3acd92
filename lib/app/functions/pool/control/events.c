/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * What the caller reports about an instance: its readiness, its use of memory and CPU
 * time, and its end.
 */

#include <assert.h>
#include <stdlib.h>

#include "app/functions/pool/control/control.h"
#include "app/functions/pool/release/release.h"
#include "app/functions/pool/start/start.h"
#include "base/rule.h"
#include "base/util.h"

#define FIRST_PAUSE_US	 POOL_SECOND_US
#define LONGEST_PAUSE_US (60 * POOL_SECOND_US)
/* W14: a server may respond before its application has loaded, and then exit. */
#define SURVIVAL_US (2 * POOL_SECOND_US)
/* W3: calls wait for I/O if they use less than this much of a core for this time. */
#define IO_PERCENT   10
#define IO_WINDOW_US (POOL_SECOND_US / 2)

static void back_off(struct pool_backoff *b, uint64_t now_us)
{
	uint64_t pause_us = FIRST_PAUSE_US << jsl_min(b->count, 32);

	b->count++;
	b->until_us = now_us + jsl_min(pause_us, LONGEST_PAUSE_US);
}

/* An instance on which the fate of a working revision depends must prove itself. */
static bool must_survive(const struct jsl_pool_instance *i)
{
	const struct jsl_pool_version *v = i->version;

	return v->settings.server && v->settings.volume == 0 && JSL_RULE(W14_SURVIVE) &&
	       (i->role == POOL_CANDIDATE ||
		(v->in_condition[POOL_OUTDATED] > 0 && v->in_condition[POOL_GOOD] == 0));
}

void jsl_pool__promote(struct jsl_pool *p, uint64_t now_us, struct jsl_pool_version *v)
{
	jsl_list_foreach (it, &v->instances) {
		struct jsl_pool_instance *i = pool_instance_of(it);

		if (i->state != POOL_PROBATION)
			continue;
		if (now_us < i->ready_us) {
			pool_plan_at(p, i->ready_us);
			continue;
		}
		if (i->role == POOL_SUCCESSOR)
			jsl_pool__take_over(p, now_us, i);
		jsl_pool__transition(p, i, POOL_ON_SURVIVED);
		i->used_us = v->progress_us = now_us;
		v->failures = (struct pool_backoff){0};
	}
}

void jsl_pool_ready(struct jsl_pool *p, uint64_t now_us, struct jsl_pool_instance *i)
{
	if (!pool_accepts(i, POOL_ON_READY))
		return;
	i->version->start_us = pool_age(now_us, i);
	i->version->start_work_us = jsl_max(i->start.work_us, 1);
	jsl_pool__charge(now_us, i);
	jsl_pool__transition(p, i, POOL_ON_READY);
	i->ready_us = now_us + (must_survive(i) ? SURVIVAL_US : 0);

	jsl_pool__promote(p, now_us, i->version);
	pool_plan_at(p, 0);
}

void jsl_pool_draining(struct jsl_pool *p, uint64_t now_us, struct jsl_pool_instance *i)
{
	if (pool_is(i, POOL_STARTING))
		i->ready_us = UINT64_MAX; /* its end will be a failed start */
	if (pool_is(i, POOL_STARTING) || pool_is(i, POOL_LEAVING))
		return;
	jsl_pool__retire(p, i, JSL_POOL_STOP_DRAINED);
	pool_plan_at(p, now_us);
}

void jsl_pool_set_inspected(struct jsl_pool *p, uint64_t now_us,
			    struct jsl_pool_instance *i, bool is_inspected)
{
	i->is_inspected = is_inspected;
	i->used_us = now_us;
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
	return i->has_slept && !pool_is(i, POOL_RUNNING) && JSL_RULE(W25_HOLD);
}

void jsl_pool_measured(struct jsl_pool *p, uint64_t now_us, struct jsl_pool_instance *i,
		       uint64_t bytes)
{
	struct jsl_pool_version *v = i->version;

	if (is_unmeasurable(i))
		return;
	if (pool_is(i, POOL_BOOTING)) {
		/* W8. It is still growing, so only a guess may be lowered. */
		i->bytes = i->role == POOL_BORROWER ? bytes : jsl_max(i->bytes, bytes);
		return;
	}
	if (i->measured && bytes == i->bytes)
		return;
	i->measured = true;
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
	struct pool_backoff *crash_loop = &i->version->crash_loop;

	if (now_us - i->started_us > LONGEST_PAUSE_US)
		*crash_loop = (struct pool_backoff){0};
	else if (i->state == POOL_SERVING || i->stop == JSL_POOL_STOP_DRAINED ||
		 pool_is_eviction(i->stop) ||
		 (i->stop == JSL_POOL_STOP_UNHEALTHY && JSL_RULE(W15_PAUSE)))
		back_off(crash_loop, now_us);
}

/* An instance that exits before its first call would else start again without an end. */
static bool has_failed_to_start(const struct jsl_pool_instance *i)
{
	bool unasked = i->state == POOL_SERVING || i->stop == JSL_POOL_STOP_DRAINED;

	if (pool_is(i, POOL_STARTING))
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
	const struct jsl_pool_memo memo = {.number = v->settings.number,
					   .peak_bytes = v->peak_bytes,
					   .start_work_us = v->start_work_us,
					   .asleep = v->restore.was_asleep};
	bool was_renewed = i->is_renewed && i->stop == JSL_POOL_STOP_REPLACED;

	assert(!pool_is_busy(i));
	jsl_pool__charge(now_us, i);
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
	v->gone |= pool_is_command(v) && JSL_RULE(W30_ONCE);
	v->used_us = now_us;
	jsl_list_remove(&i->link);
	jsl_list_remove(&i->action);
	jsl_list_remove(&i->closing);
	free(i);
	jsl_pool__recount(p, v);
	if (was_renewed && JSL_RULE(W34_RESTORE)) /* unless it has a successor */
		jsl_pool_restore(p, now_us, &memo);
	pool_plan_at(p, 0);
}

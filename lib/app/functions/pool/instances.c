/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The life of an instance: starting, serving, draining, stopping. An instance counts for
 * the limits and for the memory until it has ended. It gets its STOP only after its last
 * call (W9).
 */

#include <assert.h>
#include <stdlib.h>

#include "app/functions/pool/pool_int.h"
#include "base/rule.h"
#include "base/util.h"

#define FIRST_PAUSE_US	 POOL_SECOND_US
#define LONGEST_PAUSE_US (60 * POOL_SECOND_US)

static void set_state(struct jsl_pool_instance *i, enum pool_state state)
{
	i->version->in_state[i->state]--;
	i->version->in_state[state]++;
	i->state = state;
}

static void back_off(struct pool_backoff *b, uint64_t now_us)
{
	uint64_t pause_us = jsl_min(FIRST_PAUSE_US << b->count, LONGEST_PAUSE_US);

	if (pause_us < LONGEST_PAUSE_US)
		b->count++;
	b->until_us = now_us + pause_us;
}

bool jsl_pool__start(struct jsl_pool *p, uint64_t now_us, struct jsl_pool_version *v,
		     uint64_t bytes)
{
	struct jsl_pool_instance *i = malloc(sizeof(*i));

	if (i == NULL)
		return false;
	*i = (struct jsl_pool_instance){.version = v,
					.state = POOL_STARTING,
					.revision = v->revision,
					.started_us = now_us,
					.bytes = bytes};
	jsl_list_init(&i->victim);
	jsl_list_push_back(&v->instances, &i->link);
	jsl_list_push_back(&p->orders, &i->action);
	v->in_state[POOL_STARTING]++;
	v->backlog_us = 0;
	return true;
}

static void stop_if_drained(struct jsl_pool *p, struct jsl_pool_instance *i)
{
	if (i->state != POOL_DRAINING || (i->running > 0 && JSL_RULE(W9_RUNNING)))
		return;
	set_state(i, POOL_STOPPING);
	pool_enlist(&p->orders, &i->action);
}

void jsl_pool__retire(struct jsl_pool *p, struct jsl_pool_instance *i,
		      enum jsl_pool_stop why)
{
	if (i->state >= POOL_DRAINING)
		return;
	i->stop = why;
	set_state(i, POOL_DRAINING);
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

	return i->used_us + (i->replaced ? jsl_min(idle_us, POOL_GRACE_US) : idle_us);
}

void jsl_pool__release(struct jsl_pool *p, uint64_t now_us, struct jsl_pool_instance *i)
{
	assert(i->running > 0);
	i->running--;
	i->used_us = now_us;
	stop_if_drained(p, i);
	if (i->version->waiting.calls > 0)
		pool_enlist(&p->runnable, &i->version->runnable);
	if (i->running == 0)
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

void jsl_pool_ready(struct jsl_pool *p, uint64_t now_us, struct jsl_pool_instance *i)
{
	struct jsl_pool_version *v = i->version;

	if (i->state != POOL_STARTING)
		return;
	set_state(i, POOL_SERVING);
	i->ready_us = i->used_us = v->progress_us = now_us;
	v->start_us = now_us - i->started_us;
	v->failures = (struct pool_backoff){0};
	pool_enlist(&p->runnable, &v->runnable);
	pool_plan_at(p, 0);
}

void jsl_pool_draining(struct jsl_pool *p, uint64_t now_us, struct jsl_pool_instance *i)
{
	if (i->state != POOL_SERVING)
		return;
	jsl_pool__retire(p, i, JSL_POOL_STOP_DRAINED);
	pool_plan_at(p, now_us);
}

void jsl_pool_measured(struct jsl_pool *p, uint64_t now_us, struct jsl_pool_instance *i,
		       uint64_t bytes)
{
	struct jsl_pool_version *v = i->version;

	if (i->state == POOL_STARTING || bytes == i->bytes)
		return;
	i->bytes = bytes;
	i->peak_bytes = jsl_max(i->peak_bytes, bytes);
	v->peak_bytes = 0;
	jsl_list_foreach (it, &v->instances)
		v->peak_bytes = jsl_max(v->peak_bytes, pool_instance_of(it)->peak_bytes);
	pool_plan_at(p, now_us);
}

/* A minimum must not restart an instance again and again that exits or is evicted. */
static void note_lifetime(struct jsl_pool_instance *i, uint64_t now_us)
{
	struct pool_backoff *relapses = &i->version->relapses;

	if (now_us - i->started_us > LONGEST_PAUSE_US)
		*relapses = (struct pool_backoff){0};
	else if (i->state == POOL_SERVING || i->stop == JSL_POOL_STOP_DRAINED ||
		 i->stop == JSL_POOL_STOP_EVICTED || i->stop == JSL_POOL_STOP_DISPLACED)
		back_off(relapses, now_us);
}

/* An instance that exits before its first call would else start again without an end. */
static bool has_failed_to_start(const struct jsl_pool_instance *i)
{
	bool unasked = i->state == POOL_SERVING || i->stop == JSL_POOL_STOP_DRAINED;

	return i->state == POOL_STARTING ||
	       (unasked && !i->warm && i->version->waiting.calls > 0);
}

void jsl_pool_ended(struct jsl_pool *p, uint64_t now_us, struct jsl_pool_instance *i,
		    bool unable)
{
	struct jsl_pool_version *v = i->version;

	assert(i->running == 0);
	if (!has_failed_to_start(i)) {
		note_lifetime(i, now_us);
	} else if (JSL_RULE(W3_PAUSE)) {
		back_off(&v->failures, now_us);
		v->unable = unable;
	}
	v->in_state[i->state]--;
	v->used_us = now_us;
	jsl_list_remove(&i->link);
	jsl_list_remove(&i->action);
	free(i);
	pool_plan_at(p, 0);
}

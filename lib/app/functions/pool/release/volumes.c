/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The instances of a function with a volume (V2, V4).
 *
 * The pool starts them as usual, but each one waits within its start until the volume is
 * free. So a release holds calls as any start does: they wait for an instance of the old
 * version, which gets the volume if the candidate fails. After a commit, the calls move
 * to the newest version, because no other one can run.
 */

#include "app/functions/pool/dispatch/dispatch.h"
#include "app/functions/pool/release/release.h"
#include "base/util.h"

/* Calls are held while streams delay the stop, so only a short response may finish. */
#define YIELD_US (2 * POOL_SECOND_US)

/* ---- events ---- */

void jsl_pool_await_volume(struct jsl_pool *p, struct jsl_pool_instance *i)
{
	i->start.is_waiting = true;
	pool_plan_at(p, 0);
}

void jsl_pool_mounted(struct jsl_pool *p, uint64_t now_us, struct jsl_pool_instance *i)
{
	i->is_withheld = true;
	i->start.is_waiting = false;
	i->start.window_us = now_us;
	i->start.paused_us += pool_age(now_us, i);
	pool_plan_at(p, 0);
}

void jsl_pool_admit(struct jsl_pool *p, struct jsl_pool_instance *i)
{
	i->is_withheld = false;
	pool_enlist(&p->runnable, &i->version->runnable);
	pool_plan_at(p, 0);
}

void jsl_pool__yield(struct jsl_pool *p, uint64_t now_us, struct jsl_pool_instance *i,
		     enum jsl_pool_stop why)
{
	jsl_pool__retire(p, i, why);
	jsl_pool__set_deadline(i, now_us + jsl_min(p->opts.drain_us, YIELD_US),
			       JSL_POOL_CUT_VOLUME);
}

void jsl_pool_yield_volume(struct jsl_pool *p, uint64_t now_us,
			   struct jsl_pool_instance *i)
{
	jsl_pool__yield(p, now_us, i, JSL_POOL_STOP_VOLUME);
	pool_plan_at(p, 0);
}

void jsl_pool_retry(struct jsl_pool *p, uint64_t number)
{
	struct jsl_pool_version *v = jsl_pool__find(p, number);

	if (v == NULL)
		return;
	v->failures = v->crash_loop = (struct pool_backoff){0};
	pool_plan_at(p, 0);
}

/* ---- versions that cannot run ---- */

static bool may_run(const struct jsl_pool_version *v)
{
	return v->settings.current && !v->gone;
}

static struct jsl_pool_version *find_newest(const struct jsl_pool *p, uint64_t volume)
{
	jsl_map_foreach (it, &p->versions) {
		struct jsl_pool_version *v = pool_version_of(it);

		if (v->settings.volume == volume && may_run(v) && !pool_is_candidate(v))
			return v;
	}
	return NULL;
}

/* The caller describes a version only when a call names one that the pool lacks. */
bool jsl_pool__is_heir(const struct jsl_pool_version *v)
{
	if (v->settings.volume == 0 || !may_run(v))
		return false;
	jsl_list_foreach (it, &v->owner->versions) {
		const struct jsl_pool_version *old =
			jsl_container_of(it, struct jsl_pool_version, link);

		if (old->settings.volume == v->settings.volume && !old->settings.current)
			return true;
	}
	return false;
}

/* The moved calls are older than those of @to, so they go first. */
static void move_calls(struct jsl_pool *p, uint64_t now_us, struct jsl_pool_version *from,
		       struct jsl_pool_version *to)
{
	struct jsl_list *before = to->queue.next;

	for (struct jsl_pool_call *c; (c = pool_head(from)) != NULL;) {
		while (before != &to->queue &&
		       pool_call_of(before)->since_us <= c->since_us)
			before = before->next;
		jsl_pool__dequeue(p, now_us, c);
		c->number = to->settings.number;
		c->revision = to->settings.revision;
		jsl_pool__enqueue(p, to, c, before);
	}
	to->used_us = now_us;
}

void jsl_pool__forward(struct jsl_pool *p, uint64_t now_us, struct jsl_pool_version *v)
{
	struct jsl_pool_version *newest;

	if (v->settings.volume == 0 || pool_is_candidate(v) || pool_is_command(v) ||
	    may_run(v))
		return;
	v->wanted = 0;
	v->restore.is_due = false;
	jsl_pool__retire_all(p, v,
			     v->gone ? JSL_POOL_STOP_DELETED : JSL_POOL_STOP_REPLACED);
	if (v->waiting.calls == 0)
		return;
	newest = find_newest(p, v->settings.volume);
	if (newest != NULL)
		move_calls(p, now_us, v, newest);
	else
		jsl_pool__reject_all(p, now_us, v,
				     v->gone ? JSL_POOL_GONE : JSL_POOL_UNABLE);
}

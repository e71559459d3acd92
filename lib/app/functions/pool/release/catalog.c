/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * What the catalog tells the pool about a version: its settings, its code and its
 * deletion (W9). The pool fetches missing code, and forgets versions that are not in use.
 */

#include <assert.h>
#include <errno.h>

#include "app/functions/pool/dispatch/dispatch.h"
#include "app/functions/pool/release/release.h"
#include "base/rule.h"
#include "base/util.h"

/* The code and the estimates of a version stay for this time after its last use. */
#define KEEP_US	   (600 * POOL_SECOND_US)
#define REFETCH_US (POOL_SECOND_US / 4)

/* W8. The versions of a function have the same placement. */
static void inherit_estimates(const struct jsl_pool *p, struct jsl_pool_version *v,
			      const struct jsl_version_settings *s)
{
	/* A predecessor that has leaked must not keep its repair out of the reserve. */
	uint64_t most_bytes = jsl_max(s->memory_bytes, p->opts.reserve_bytes / 2);
	uint64_t newest = 0;

	jsl_list_foreach (it, &v->owner->versions) {
		const struct jsl_pool_version *old =
			jsl_container_of(it, struct jsl_pool_version, link);

		if (old->settings.placement != s->placement || old->peak_bytes == 0 ||
		    pool_is_candidate(old) || pool_is_command(old) ||
		    old->settings.number < newest)
			continue;
		newest = old->settings.number;
		v->peak_bytes = jsl_min(old->peak_bytes, most_bytes);
		v->start_work_us = old->start_work_us;
	}
}

int jsl_pool_describe(struct jsl_pool *p, uint64_t now_us,
		      const struct jsl_version_settings *s)
{
	struct jsl_pool_version *v = jsl_pool__version(p, s->number);

	assert(s->concurrency > 0);
	if (v == NULL || jsl_pool__set_owner(p, v, s) < 0)
		return -ENOMEM;
	if (!v->loaded && v->peak_bytes == 0 && JSL_RULE(W8_INHERIT))
		inherit_estimates(p, v, s);
	/* Only a new history brings a number back, and then with other code. */
	if (v->gone) {
		jsl_pool__retire_all(p, v, JSL_POOL_STOP_DELETED);
		v->loaded = false;
	}
	if (v->settings.current != s->current) {
		if (!s->current)
			v->lag_us = now_us + POOL_LAG_US;
		jsl_list_foreach (it, &v->instances)
			pool_instance_of(it)->replaced = !s->current;
	}
	/* The gateway of a waiting call may know of refusals, so its part holds. */
	if (s->max_here != v->settings.max_here &&
	    (s->max_here > v->part || v->waiting.calls == 0))
		jsl_pool__set_part(v, now_us, s->max_here);
	if (s->background && s->min_here < v->settings.min_here)
		v->lowered_us = now_us;
	jsl_pool__describe_streams(p, now_us, v, s);
	v->settings = *s;
	v->gone = false;
	pool_enlist(&p->runnable, &v->runnable);
	pool_plan_at(p, 0);
	return 0;
}

static void end_fetch(struct jsl_pool *p, uint64_t now_us, struct jsl_pool_version *v)
{
	v->fetching = false;
	v->fetch_us = now_us + REFETCH_US;
	pool_plan_at(p, now_us);
}

void jsl_pool_fetch_failed(struct jsl_pool *p, uint64_t now_us, uint64_t number)
{
	struct jsl_pool_version *v = jsl_pool__find(p, number);

	if (v != NULL)
		end_fetch(p, now_us, v);
}

void jsl_pool__load(struct jsl_pool *p, struct jsl_pool_version *v,
		    const struct jsl_version_settings *s)
{
	bool is_hard = s->hard_revision != v->hard_revision && JSL_RULE(W9_REVISION);

	if (v->loaded && s->revision <= v->revision)
		return;
	jsl_list_foreach (it, &v->instances) {
		struct jsl_pool_instance *i = pool_instance_of(it);

		if (is_hard || i->state != POOL_SERVING || !JSL_RULE(W9_SOFT))
			jsl_pool__retire(p, i, JSL_POOL_STOP_REPLACED);
	}
	v->loaded = true;
	v->revision = s->revision;
	v->hard_revision = s->hard_revision;
	v->failures = v->crash_loop = (struct pool_backoff){0};
	jsl_pool__recount(p, v);
}

/*
 * W1. The leader lacks the revision of a call that came before the fetch, as after a
 * restore of the store. Such a call would hold up all calls behind it.
 */
static void refuse_unknown_revisions(struct jsl_pool *p, uint64_t now_us,
				     struct jsl_pool_version *v)
{
	jsl_list_foreach_safe (it, &v->queue) {
		struct jsl_pool_call *c = pool_call_of(it);

		if (!pool_has_code_for(v, c) && c->since_us <= v->asked_us &&
		    JSL_RULE(W1_UNKNOWN))
			jsl_pool__reject(p, now_us, c, JSL_POOL_NO_CODE);
	}
}

int jsl_pool_loaded(struct jsl_pool *p, uint64_t now_us,
		    const struct jsl_version_settings *s)
{
	struct jsl_pool_version *v = jsl_pool__find(p, s->number);

	if (v == NULL)
		return 0;
	end_fetch(p, now_us, v);
	if (jsl_pool_describe(p, now_us, s) < 0)
		return -ENOMEM;
	jsl_pool__load(p, v, s);
	refuse_unknown_revisions(p, now_us, v);
	return 0;
}

/* It is not current, so it is neither restored nor given the calls of older versions. */
int jsl_pool_command(struct jsl_pool *p, uint64_t now_us,
		     const struct jsl_version_settings *s)
{
	struct jsl_version_settings own = *s;

	assert(jsl_pool_is_command(s->number));
	own.background = true;
	own.current = own.hibernate = false;
	own.min_here = own.max_here = 1;
	if (jsl_pool_describe(p, now_us, &own) < 0)
		return -ENOMEM;
	jsl_pool__load(p, jsl_pool__find(p, s->number), &own);
	return 0;
}

void jsl_pool_remove(struct jsl_pool *p, uint64_t now_us, uint64_t number)
{
	struct jsl_pool_version *v = jsl_pool__find(p, number);

	if (v == NULL)
		return;
	v->gone = true;
	v->wanted = 0;
	end_fetch(p, now_us, v);
}

/* ---- fetching and forgetting ---- */

static bool is_in_use(const struct jsl_pool *p, const struct jsl_pool_version *v)
{
	return v->waiting.calls > 0 || v->wanted > 0 || v->restore.is_due ||
	       !jsl_list_empty(&v->instances) || jsl_pool__minimum(p, v) > 0;
}

/* When @v needs a FETCH if it is in use, or else a FORGET. */
static uint64_t upkeep_time(const struct jsl_pool *p, const struct jsl_pool_version *v)
{
	bool ends = v->gone || p->stopping;

	if (pool_is_candidate(v) && !v->gone)
		return UINT64_MAX;
	if (!is_in_use(p, v) && !ends && jsl_pool__is_heir(v))
		return UINT64_MAX;
	if (!is_in_use(p, v))
		return ends || !v->loaded ? 0 : v->used_us + KEEP_US;
	return ends || v->fetching || jsl_pool__has_code(v) ? UINT64_MAX : v->fetch_us;
}

void jsl_pool__review_upkeep(struct jsl_pool *p, uint64_t now_us,
			     struct jsl_pool_version *v)
{
	uint64_t at_us = upkeep_time(p, v);

	if (at_us <= now_us)
		pool_enlist(&p->upkeep, &v->upkeep);
	else
		pool_plan_at(p, at_us);
}

bool jsl_pool__next_upkeep(struct jsl_pool *p, uint64_t now_us,
			   struct jsl_pool_action *ret)
{
	for (struct jsl_list *it; (it = jsl_list_pop_front(&p->upkeep)) != NULL;) {
		struct jsl_pool_version *v =
			jsl_container_of(it, struct jsl_pool_version, upkeep);

		if (upkeep_time(p, v) > now_us)
			continue;
		*ret = (struct jsl_pool_action){.kind = JSL_POOL_FETCH,
						.number = v->settings.number};
		if (is_in_use(p, v)) {
			v->fetching = true;
			v->asked_us = now_us;
		} else {
			ret->kind = JSL_POOL_FORGET;
			jsl_pool__forget(p, v);
		}
		return true;
	}
	return false;
}

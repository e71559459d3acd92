/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The versions of a pool: their owners, their settings and their code.
 *
 * A call may name a version before the catalog of this worker has it. Until the settings
 * come, such a version belongs to an owner that stands for all unknown ones.
 */

#include <assert.h>
#include <errno.h>
#include <stdlib.h>

#include "app/functions/pool/pool_int.h"
#include "base/rule.h"
#include "base/util.h"

/* The code and the estimates of a version stay for this time after its last use. */
#define KEEP_US		 (600 * POOL_SECOND_US)
#define REFETCH_US	 (POOL_SECOND_US / 4)
#define ASSUMED_START_US (POOL_SECOND_US / 2)

static const struct jsl_key unknown_owner = {.hi = 1};

/* ---- owners ---- */

/* Finds or adds an owner. A new one has the next turn. */
static struct pool_owner *owner_with(struct jsl_pool *p, struct jsl_key key)
{
	struct jsl_map_node *node = jsl_map_get(&p->owners_by_id, key);
	struct pool_owner *o;

	if (node != NULL)
		return jsl_container_of(node, struct pool_owner, node);
	o = calloc(1, sizeof(*o));
	if (o == NULL || jsl_map_put(&p->owners_by_id, key, &o->node) < 0) {
		free(o);
		return NULL;
	}
	jsl_list_init(&o->versions);
	jsl_list_push_front(&p->owners, &o->link);
	return o;
}

static void join_owner(struct jsl_pool_version *v, struct pool_owner *o)
{
	v->owner = o;
	jsl_list_push_front(&o->versions, &v->link);
	o->waiting.calls += v->waiting.calls;
	o->waiting.bytes += v->waiting.bytes;
}

static void leave_owner(struct jsl_pool *p, struct jsl_pool_version *v)
{
	struct pool_owner *o = v->owner;

	o->waiting.calls -= v->waiting.calls;
	o->waiting.bytes -= v->waiting.bytes;
	jsl_list_remove(&v->link);
	if (!jsl_list_empty(&o->versions))
		return;
	jsl_list_remove(&o->link);
	jsl_map_remove(&p->owners_by_id, &o->node);
	free(o);
}

/* ---- versions ---- */

struct jsl_pool_version *jsl_pool__find(const struct jsl_pool *p, uint64_t number)
{
	struct jsl_map_node *node = jsl_map_get(&p->versions, jsl_key_u64(number));

	return node != NULL ? pool_version_of(node) : NULL;
}

bool jsl_pool_has(const struct jsl_pool *p, uint64_t number)
{
	return jsl_pool__find(p, number) != NULL;
}

struct jsl_pool_version *jsl_pool__version(struct jsl_pool *p, uint64_t number)
{
	struct jsl_pool_version *v = jsl_pool__find(p, number);
	struct pool_owner *o;

	if (v != NULL)
		return v;
	v = calloc(1, sizeof(*v));
	if (v == NULL || jsl_map_put(&p->versions, jsl_key_u64(number), &v->node) < 0) {
		free(v);
		return NULL;
	}
	o = owner_with(p, unknown_owner);
	if (o == NULL) {
		jsl_map_remove(&p->versions, &v->node);
		free(v);
		return NULL;
	}
	v->settings.number = number;
	v->start_us = ASSUMED_START_US;
	jsl_list_init(&v->runnable);
	jsl_list_init(&v->chore);
	jsl_list_init(&v->candidacy.due);
	jsl_list_init(&v->instances);
	jsl_list_init(&v->queue);
	join_owner(v, o);
	pool_plan_at(p, 0);
	return v;
}

static void forget(struct jsl_pool *p, struct jsl_pool_version *v)
{
	leave_owner(p, v);
	jsl_list_remove(&v->runnable);
	jsl_map_remove(&p->versions, &v->node);
	free(v);
}

uint32_t jsl_pool__minimum(const struct jsl_pool *p, const struct jsl_pool_version *v)
{
	return v->gone || p->stopping || pool_is_candidate(v) ? 0 : v->settings.min_here;
}

uint32_t jsl_pool__maximum(const struct jsl_pool *p, const struct jsl_pool_version *v)
{
	return (uint32_t)jsl_max(v->part, jsl_pool__minimum(p, v));
}

bool jsl_pool__has_code(const struct jsl_pool_version *v)
{
	const struct jsl_pool_call *head = pool_head(v);

	if (!v->loaded || (head != NULL && head->revision > v->revision))
		return false;
	return v->gone || v->settings.revision <= v->revision;
}

void jsl_pool__set_part(struct jsl_pool_version *v, uint64_t now_us, uint32_t part)
{
	if (part < v->part)
		v->lowered_us = now_us;
	v->part = part;
	v->part_us = now_us;
}

static int set_owner(struct jsl_pool *p, struct jsl_pool_version *v,
		     const struct jsl_version_settings *s)
{
	struct pool_owner *o = owner_with(p, jsl_key_u64(s->owner));

	if (o == NULL)
		return -ENOMEM;
	if (o != v->owner) {
		leave_owner(p, v);
		join_owner(v, o);
	}
	o->limit = s->owner_instances != 0 ? s->owner_instances : UINT32_MAX;
	o->max_sleepers = s->owner_sleeping != 0 ? s->owner_sleeping : UINT32_MAX;
	o->share = s->owner_share != 0 ? s->owner_share : 1;
	return 0;
}

int jsl_pool_describe(struct jsl_pool *p, uint64_t now_us,
		      const struct jsl_version_settings *s)
{
	struct jsl_pool_version *v = jsl_pool__version(p, s->number);

	assert(s->concurrency > 0);
	if (v == NULL || set_owner(p, v, s) < 0)
		return -ENOMEM;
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
	v->failures = v->relapses = (struct pool_backoff){0};
	jsl_pool__recount(p, v);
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
	return v->waiting.calls > 0 || v->wanted > 0 || !jsl_list_empty(&v->instances) ||
	       jsl_pool__minimum(p, v) > 0;
}

/* When @v needs a FETCH if it is in use, or else a FORGET. */
static uint64_t chore_time(const struct jsl_pool *p, const struct jsl_pool_version *v)
{
	bool ends = v->gone || p->stopping;

	if (pool_is_candidate(v) && !v->gone)
		return UINT64_MAX;
	if (!is_in_use(p, v))
		return ends || !v->loaded ? 0 : v->used_us + KEEP_US;
	return ends || v->fetching || jsl_pool__has_code(v) ? UINT64_MAX : v->fetch_us;
}

void jsl_pool__find_chore(struct jsl_pool *p, uint64_t now_us, struct jsl_pool_version *v)
{
	uint64_t at_us = chore_time(p, v);

	if (at_us <= now_us)
		pool_enlist(&p->chores, &v->chore);
	else
		pool_plan_at(p, at_us);
}

bool jsl_pool__next_chore(struct jsl_pool *p, uint64_t now_us,
			  struct jsl_pool_action *ret)
{
	for (struct jsl_list *it; (it = jsl_list_pop_front(&p->chores)) != NULL;) {
		struct jsl_pool_version *v =
			jsl_container_of(it, struct jsl_pool_version, chore);

		if (chore_time(p, v) > now_us)
			continue;
		*ret = (struct jsl_pool_action){.kind = JSL_POOL_FETCH,
						.number = v->settings.number};
		if (is_in_use(p, v)) {
			v->fetching = true;
		} else {
			ret->kind = JSL_POOL_FORGET;
			forget(p, v);
		}
		return true;
	}
	return false;
}

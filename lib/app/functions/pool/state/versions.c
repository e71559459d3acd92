/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The versions of a pool, their owners, and how many instances each may have.
 *
 * A call may name a version before the catalog of this worker has it. Until the settings
 * come, such a version belongs to an owner that stands for all unknown ones.
 */

#include <errno.h>
#include <stdlib.h>

#include "app/functions/pool/state/state.h"
#include "base/util.h"

#define ASSUMED_START_US (POOL_SECOND_US / 2)

static const struct jsl_key unknown_owner = {.hi = 1};

/* ---- owners ---- */

/* Finds or adds an owner.  */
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
	v->next_start = (struct pool_start){.version = v, .need = NEED_NONE};
	jsl_list_init(&v->runnable);
	jsl_list_init(&v->upkeep);
	jsl_list_init(&v->candidacy.due);
	jsl_list_init(&v->instances);
	jsl_list_init(&v->queue);
	join_owner(v, o);
	pool_plan_at(p, 0);
	return v;
}

void jsl_pool__forget(struct jsl_pool *p, struct jsl_pool_version *v)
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

int jsl_pool__set_owner(struct jsl_pool *p, struct jsl_pool_version *v,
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

/* The instances of @v in the set @states that count against its part. */
uint32_t jsl_pool__count_regular(const struct jsl_pool_version *v, unsigned states)
{
	uint32_t n = 0;

	jsl_list_foreach (it, &v->instances) {
		const struct jsl_pool_instance *i = pool_instance_of(it);

		n += pool_is(i, states) &&
		     (i->role == POOL_REGULAR || i->role == POOL_BORROWER ||
		      i->state == POOL_SERVING);
	}
	return n;
}

/* ---- instances that are requested without a call ---- */

/* Why the last plan has started no further instance of @v, or 0. */
static enum jsl_refusal obstacle_of(uint64_t now_us, const struct jsl_pool_version *v)
{
	if (now_us < v->failures.until_us)
		return JSL_REFUSAL_UNABLE;
	if (v->obstacle == JSL_POOL_NO_MEMORY || v->obstacle == JSL_POOL_OWNER_LIMIT)
		return JSL_REFUSAL_NO_ROOM;
	return 0;
}

enum jsl_refusal jsl_pool__want(struct jsl_pool *p, uint64_t now_us,
				struct jsl_pool_version *v, uint32_t wanted)
{
	enum jsl_refusal refusal = obstacle_of(now_us, v);

	if (refusal != JSL_REFUSAL_UNABLE) {
		v->wanted = (uint32_t)jsl_max(v->wanted, wanted);
		v->wanted_until_us = now_us + POOL_GRACE_US;
		pool_plan_at(p, 0);
	}
	return refusal;
}

void jsl_pool__review_wanted(struct jsl_pool *p, uint64_t now_us,
			     struct jsl_pool_version *v)
{
	if (pool_live(v) >= v->wanted || now_us >= v->wanted_until_us)
		v->wanted = 0;
	else
		pool_plan_at(p, v->wanted_until_us);
}

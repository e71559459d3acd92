/* SPDX-License-Identifier: BSD-2-Clause */
/* A pool as a whole, and the order of its actions; see pool.h. */

#include <assert.h>
#include <stdlib.h>

#include "app/functions/pool/control/control.h"
#include "app/functions/pool/dispatch/dispatch.h"
#include "app/functions/pool/release/release.h"

struct jsl_pool *jsl_pool_new(const struct jsl_pool_opts *opts)
{
	struct jsl_pool *p = calloc(1, sizeof(*p));

	assert(opts->cores > 0);
	if (p == NULL)
		return NULL;
	p->opts = *opts;
	p->plan_us = UINT64_MAX;
	jsl_map_init(&p->versions, opts->seed);
	jsl_map_init(&p->owners_by_id, opts->seed);
	jsl_list_init(&p->owners);
	jsl_list_init(&p->running);
	jsl_list_init(&p->rejected);
	jsl_list_init(&p->runnable);
	jsl_list_init(&p->orders);
	jsl_list_init(&p->upkeep);
	jsl_list_init(&p->reports);
	jsl_list_init(&p->closing);
	return p;
}

static void free_owner(struct pool_owner *o)
{
	jsl_list_foreach_safe (it, &o->versions) {
		struct jsl_pool_version *v =
			jsl_container_of(it, struct jsl_pool_version, link);

		jsl_list_foreach_safe (instance, &v->instances)
			free(pool_instance_of(instance));
		free(v);
	}
	free(o);
}

void jsl_pool_free(struct jsl_pool *p)
{
	if (p == NULL)
		return;
	jsl_list_foreach_safe (it, &p->owners)
		free_owner(pool_owner_of(it));
	jsl_map_deinit(&p->versions);
	jsl_map_deinit(&p->owners_by_id);
	free(p);
}

void jsl_pool_set_cores_full(struct jsl_pool *p, bool full)
{
	p->cores_full = full;
}

void jsl_pool_stop(struct jsl_pool *p, uint64_t now_us)
{
	p->stopping = true;
	jsl_map_foreach (it, &p->versions) {
		pool_version_of(it)->wanted = 0;
		jsl_pool__reject_all(p, now_us, pool_version_of(it), JSL_POOL_STOPPING);
		jsl_pool__retire_all(p, pool_version_of(it), JSL_POOL_STOP_WORKER);
	}
	pool_plan_at(p, 0);
}

bool jsl_pool_awaits_end(const struct jsl_pool *p)
{
	jsl_map_foreach (node, &p->versions) {
		jsl_list_foreach (it, &pool_version_of(node)->instances) {
			const struct jsl_pool_instance *i = pool_instance_of(it);

			if (pool_is(i, POOL_LEAVING) &&
			    i->running + i->detached == i->streams)
				return true;
		}
	}
	return false;
}

/* ---- actions ---- */

static bool next_order(struct jsl_pool *p, struct jsl_pool_action *ret)
{
	struct jsl_list *it = jsl_list_pop_front(&p->orders);
	struct jsl_pool_instance *i;
	enum jsl_pool_action_kind kind;

	if (it == NULL)
		return jsl_pool__next_cut(p, ret);
	i = jsl_container_of(it, struct jsl_pool_instance, action);
	kind = i->begun ? jsl_pool__states[i->state].action : JSL_POOL_START;
	*ret = (struct jsl_pool_action){.kind = kind,
					.number = i->version->settings.number,
					.instance = i,
					.stop = i->stop,

					.discard = i->discard,
					.image_bytes = i->sleep.image_bytes,
					.early = pool_is_eviction(i->sleep.instead_of)};
	if (!i->begun && i->state != POOL_LAUNCHING)
		jsl_list_push_front(&p->orders, it);
	i->begun = true;
	return true;
}

static bool next_report(struct jsl_pool *p, struct jsl_pool_action *ret)
{
	struct jsl_list *it = jsl_list_pop_front(&p->reports);
	const struct jsl_pool_version *v;

	if (it == NULL)
		return false;
	v = jsl_container_of(it, struct jsl_pool_version, candidacy.due);
	*ret = (struct jsl_pool_action){.kind = JSL_POOL_REPORT,
					.number = v->settings.number};
	return true;
}

bool jsl_pool_next(struct jsl_pool *p, uint64_t now_us, struct jsl_pool_action *ret)
{
	/* Calls come first, so that a plan finds no idle instance with a queue. */
	if (jsl_pool__next_call(p, now_us, ret) || next_order(p, ret))
		return true;
	if (p->plan_us <= now_us) {
		jsl_pool__plan(p, now_us);
		if (jsl_pool__next_call(p, now_us, ret) || next_order(p, ret))
			return true;
	}
	if (p->waiting.calls > 0)
		pool_plan_at(p, now_us + POOL_TICK_US);
	return next_report(p, ret) || jsl_pool__next_upkeep(p, now_us, ret);
}

uint64_t jsl_pool_deadline(const struct jsl_pool *p)
{
	return p->plan_us;
}

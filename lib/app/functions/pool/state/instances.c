/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The beginning and the end of an instance. It counts for the quotas and for the memory
 * until it has ended, and gets its STOP only after its last call (W9).
 */

#include <stdlib.h>

#include "app/functions/pool/state/state.h"
#include "base/rule.h"
#include "base/util.h"

bool jsl_pool__start(struct jsl_pool *p, uint64_t now_us, struct jsl_pool_version *v,
		     enum pool_role role, uint64_t bytes)
{
	struct jsl_pool_instance *i = malloc(sizeof(*i));

	if (i == NULL)
		return false;
	*i = (struct jsl_pool_instance){.version = v,
					.state = POOL_LAUNCHING,
					.role = role,
					.revision = v->revision,
					.started_us = now_us,
					.unused_us = UINT64_MAX,
					.cut_us = UINT64_MAX,
					.bytes = bytes};
	i->start = v->next_start;
	i->start.instance = i;
	i->start.window_us = now_us;

	jsl_list_init(&i->closing);
	jsl_list_init(&i->victim);
	jsl_list_push_back(&v->instances, &i->link);
	jsl_list_push_back(&p->orders, &i->action);
	jsl_pool__recount(p, v);
	v->backlog_us = 0;
	v->restore.is_due = false;
	return true;
}

static void stop_if_drained(struct jsl_pool *p, struct jsl_pool_instance *i)
{
	if (!pool_accepts(i, POOL_ON_DRAINED) ||
	    (pool_is_busy(i) && JSL_RULE(W9_RUNNING)))
		return;
	jsl_pool__transition(p, i, POOL_ON_DRAINED);
}

/* V2. The hooks of a sleeping instance with a volume are worth a wake that fits. */
static bool may_wake_for_hooks(const struct jsl_pool *p,
			       const struct jsl_pool_instance *sleeper)
{
	uint64_t bytes = sleeper->sleep.awake_bytes;

	if (sleeper->version->settings.volume == 0 || pool_is_eviction(sleeper->stop))
		return false;
	jsl_map_foreach (node, &p->versions) {
		jsl_list_foreach (it, &pool_version_of(node)->instances) {
			const struct jsl_pool_instance *i = pool_instance_of(it);

			/* An instance that waits for this volume has no JVM yet. */
			if (i->version->settings.volume !=
			    sleeper->version->settings.volume)
				bytes += i->bytes;
		}
	}
	return bytes <= p->opts.memory_bytes + p->opts.reserve_bytes;
}

void jsl_pool__retire(struct jsl_pool *p, struct jsl_pool_instance *i,
		      enum jsl_pool_stop why)
{
	if (!pool_accepts(i, POOL_ON_RETIRE))
		return;
	i->stop = why;
	i->discard = i->state == POOL_SLEEPING && JSL_RULE(W25_DISCARD);
	if (i->discard && may_wake_for_hooks(p, i)) {
		i->discard = false;
		i->bytes = i->sleep.awake_bytes;
	}
	i->sleep.image_bytes = 0;
	jsl_pool__transition(p, i, POOL_ON_RETIRE);
	stop_if_drained(p, i);
}

void jsl_pool__retire_all(struct jsl_pool *p, struct jsl_pool_version *v,
			  enum jsl_pool_stop why)
{
	jsl_list_foreach (it, &v->instances)
		jsl_pool__retire(p, pool_instance_of(it), why);
}

/* W29. A surplus service stays only until another worker can have taken over. */
static uint64_t service_end(const struct jsl_pool_instance *i)
{
	const struct jsl_pool_version *v = i->version;

	if ((v->gone || v->settings.min_instances == 0) && JSL_RULE(W29_STOP))
		return 0;
	return jsl_max(i->used_us, v->lowered_us) +
	       jsl_max(POOL_GRACE_US, 2 * v->start_us);
}

uint64_t jsl_pool__idle_end(const struct jsl_pool_instance *i)
{
	const struct jsl_pool_version *v = i->version;
	uint64_t idle_us = v->gone ? 0 : v->settings.idle_ms * UINT64_C(1000);
	bool is_impaired = pool_condition_of(i) != POOL_GOOD;

	if (pool_is_portless(v))
		return service_end(i);
	if (pool_is_restored(i) && v->restore.was_asleep && v->settings.hibernate &&
	    i->measured && JSL_RULE(W28_SLEEP))
		idle_us = 0;
	if (i->replaced || (is_impaired && v->in_condition[POOL_GOOD] > 0))
		idle_us = jsl_min(idle_us, POOL_GRACE_US);
	if (i->replaced && (i->calls == 0 || is_impaired))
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
		pool_plan_at(p, i->is_held ? now_us : jsl_pool__idle_end(i));
}

void jsl_pool_set_arg(struct jsl_pool_instance *i, void *arg)
{
	i->arg = arg;
}

void *jsl_pool_arg(const struct jsl_pool_instance *i)
{
	return i->arg;
}

/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The instances of a version that take calls, and their free slots (W3, W15).
 */

#include "app/functions/pool/dispatch/dispatch.h"
#include "base/rule.h"
#include "base/util.h"

bool jsl_pool__takes_calls(const struct jsl_pool_instance *i)
{
	const struct jsl_pool_version *v = i->version;

	if (i->state != POOL_SERVING || i->is_withheld)
		return false;
	if (!(i->unhealthy || i->degraded) || !JSL_RULE(W15_AVOID))
		return true;
	return pool_healthy(v) == 0 &&
	       (!i->unhealthy || v->in_condition[POOL_DEGRADED] == 0);
}

uint32_t jsl_pool__free_slots(const struct jsl_pool_version *v)
{
	uint32_t each = v->settings.concurrency, places = 0;

	jsl_list_foreach (it, &v->instances) {
		const struct jsl_pool_instance *i = pool_instance_of(it);

		if (i->running < each && jsl_pool__takes_calls(i))
			places += each - i->running;
	}
	return places;
}

/* A successor adds no slots while the instance that it will replace serves. */
uint32_t jsl_pool__coming_instances(const struct jsl_pool_version *v)
{
	uint32_t impaired = v->in_state[POOL_SERVING] - v->in_condition[POOL_GOOD];
	uint32_t starting = pool_count(v, POOL_STARTING);

	return starting - (uint32_t)jsl_min(starting, impaired) +
	       v->in_state[POOL_WAKING];
}

struct jsl_pool_room jsl_pool_room(const struct jsl_pool *p, uint64_t number)
{
	const struct jsl_pool_version *v = jsl_pool__find(p, number);
	struct jsl_pool_room room = {0};

	if (v == NULL)
		return room;
	room.ready = v->in_state[POOL_SERVING];
	room.healthy = pool_healthy(v);
	room.sleeping = pool_asleep(v);
	room.startup_ms = (uint32_t)(v->start_us / 1000);
	room.instances = room.ready + jsl_pool__coming_instances(v);
	room.places = jsl_pool__free_slots(v) +
		      jsl_pool__coming_instances(v) * v->settings.concurrency;
	room.places -= (uint32_t)jsl_min(room.places, v->waiting.calls);
	return room;
}

uint32_t jsl_pool__adoptable(const struct jsl_pool *p, uint64_t rollout)
{
	if (rollout == 0 || !JSL_RULE(W2_LAGGING))
		return 0;
	return jsl_pool_room(p, jsl_pool_candidate_number(rollout)).healthy;
}

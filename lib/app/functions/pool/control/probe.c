/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * What other nodes learn about the instances of a version, and the starts that they ask
 * for without a call (W2, W16). Such a start has the rights of a start for waiting calls,
 * because calls will follow.
 */

#include "app/functions/pool/dispatch/dispatch.h"

/* A version is in use for this time after a call. */
#define IN_USE_US (60 * POOL_SECOND_US)

void jsl_pool_fill_answer(const struct jsl_pool *p, uint64_t number,
			  struct jsl_message_answer *answer)
{
	struct jsl_pool_room room = jsl_pool_room(p, number);

	answer->instances = room.instances;
	answer->room = room.places;
	answer->ready = room.ready;
	answer->healthy = room.healthy;
	answer->sleeping = room.sleeping;
	answer->startup_ms = room.startup_ms;
}

static enum jsl_refusal want(struct jsl_pool *p, uint64_t now_us,
			     const struct jsl_message_probe *probe)
{
	struct jsl_pool_version *v;

	if (p->stopping || jsl_pool_is_candidate(probe->number))
		return JSL_REFUSAL_UNABLE;
	v = jsl_pool__version(p, probe->number);
	if (v == NULL || v->gone)
		return JSL_REFUSAL_UNABLE;
	v->used_us = now_us;
	if (probe->part >= v->part)
		jsl_pool__set_part(v, now_us, probe->part);
	if (pool_live(v) >= probe->wanted)
		return 0;
	return jsl_pool__want(p, now_us, v, probe->wanted);
}

struct jsl_message_answer jsl_pool_probe(struct jsl_pool *p, uint64_t now_us,
					 const struct jsl_message_probe *probe)
{
	struct jsl_message_answer answer = {0};

	jsl_pool_fill_answer(p, probe->number, &answer);
	if (answer.healthy == 0 && jsl_pool__adoptable(p, probe->rollout) > 0)
		jsl_pool_fill_answer(p, jsl_pool_candidate_number(probe->rollout),
				     &answer);
	else if (probe->wanted > 0)
		answer.refusal = want(p, now_us, probe);
	answer.kind = answer.refusal != 0 ? JSL_ANSWER_REFUSED : JSL_ANSWER_ANSWERED;
	return answer;
}

static bool expects_reconnects(const struct jsl_pool_version *v)
{
	jsl_list_foreach (it, &v->instances) {
		if (pool_instance_of(it)->streams > 0)
			return v->settings.current;
	}
	return false;
}

/* An unhealthy instance is left out, because its successor would seldom become ready. */
uint32_t jsl_pool_in_use(const struct jsl_pool *p, uint64_t now_us, uint64_t number)
{
	const struct jsl_pool_version *v = jsl_pool__find(p, number);

	if (v == NULL || v->gone || pool_is_candidate(v))
		return 0;
	if (jsl_pool__minimum(p, v) == 0 && !expects_reconnects(v) &&
	    now_us >= v->used_us + (v->settings.current ? IN_USE_US : POOL_LAG_US))
		return 0;
	return v->in_state[POOL_SERVING] - v->in_condition[POOL_UNHEALTHY];
}

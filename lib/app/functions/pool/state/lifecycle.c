/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The state machine of an instance; see lifecycle.h. Only this file changes the state or
 * the role of an instance.
 */

#include <assert.h>
#include <string.h>

#include "app/functions/pool/state/state.h"

#define BIT(role) (1u << (role))

/* clang-format off */
const struct pool_state_row jsl_pool__states[POOL_STATE_END] = {
	/* state              shown as                 action on entry */
	[POOL_LAUNCHING]   = {JSL_POOL_IS_STARTING,    JSL_POOL_RESUME, {
		[POOL_ON_SUSPEND]   = POOL_SUSPENDED,
		[POOL_ON_READY]     = POOL_PROBATION,
		[POOL_ON_RETIRE]    = POOL_DRAINING}},
	[POOL_SUSPENDED]   = {JSL_POOL_IS_STARTING,    JSL_POOL_SUSPEND, {
		[POOL_ON_RESUME]    = POOL_LAUNCHING,
		[POOL_ON_READY]     = POOL_PROBATION,
		[POOL_ON_RETIRE]    = POOL_DRAINING}},
	[POOL_PROBATION]   = {JSL_POOL_IS_STARTING,    0, {
		[POOL_ON_SURVIVED]  = POOL_SERVING,
		[POOL_ON_RETIRE]    = POOL_DRAINING}},
	[POOL_SERVING]     = {JSL_POOL_IS_IDLE,        0, {
		[POOL_ON_HIBERNATE] = POOL_HIBERNATING,
		[POOL_ON_RETIRE]    = POOL_DRAINING}},
	[POOL_HIBERNATING] = {JSL_POOL_IS_HIBERNATING, JSL_POOL_HIBERNATE, {
		[POOL_ON_SAVED]     = POOL_SLEEPING,
		[POOL_ON_FROZEN]    = POOL_FROZEN,
		[POOL_ON_WAKE]      = POOL_WAKING,
		[POOL_ON_RETIRE]    = POOL_DRAINING}},
	[POOL_SLEEPING]    = {JSL_POOL_IS_SLEEPING,    0, {
		[POOL_ON_WAKE]      = POOL_WAKING,
		[POOL_ON_RETIRE]    = POOL_DRAINING}},
	[POOL_FROZEN]      = {JSL_POOL_IS_FROZEN,      0, {
		[POOL_ON_HIBERNATE] = POOL_HIBERNATING,
		[POOL_ON_WAKE]      = POOL_WAKING,
		[POOL_ON_RETIRE]    = POOL_DRAINING}},
	[POOL_WAKING]      = {JSL_POOL_IS_WAKING,      JSL_POOL_WAKE, {
		[POOL_ON_AWAKE]     = POOL_SERVING,
		[POOL_ON_RETIRE]    = POOL_DRAINING}},
	[POOL_DRAINING]    = {JSL_POOL_IS_STOPPING,    0, {
		[POOL_ON_DRAINED]   = POOL_STOPPING}},
	[POOL_STOPPING]    = {JSL_POOL_IS_STOPPING,    JSL_POOL_STOP, {0}},
};

const struct pool_role_row jsl_pool__roles[POOL_ROLE_END] = {
	[POOL_REGULAR]     = {.states = POOL_LIVE | POOL_ASLEEP | POOL_LEAVING,
			      .next = BIT(POOL_PREDECESSOR) | BIT(POOL_GUEST)},
	[POOL_CANDIDATE]   = {.states = POOL_STARTING | POOL_RUNNING | POOL_LEAVING,
			      .next = BIT(POOL_REGULAR) | BIT(POOL_SUCCESSOR)},
	[POOL_SUCCESSOR]   = {.states = POOL_STARTING | POOL_LEAVING,
			      .next = BIT(POOL_REGULAR)},
	[POOL_PREDECESSOR] = {.states = POOL_RUNNING | POOL_LEAVING,
			      .next = BIT(POOL_REGULAR)},
	[POOL_GUEST]       = {.states = POOL_LIVE | POOL_LEAVING,
			      .next = BIT(POOL_REGULAR) | BIT(POOL_PREDECESSOR)},
	[POOL_BORROWER]    = {.states = POOL_STARTING | POOL_RUNNING | POOL_LEAVING,
			      .next = BIT(POOL_REGULAR) | BIT(POOL_PREDECESSOR)},
};
/* clang-format on */

void jsl_pool__recount(struct jsl_pool *p, struct jsl_pool_version *v)
{
	memset(v->in_state, 0, sizeof(v->in_state));
	memset(v->in_condition, 0, sizeof(v->in_condition));
	v->sleeper = NULL;
	jsl_list_foreach (it, &v->instances) {
		struct jsl_pool_instance *i = pool_instance_of(it);

		if (pool_is(i, POOL_ASLEEP))
			v->sleeper = i;
		v->in_state[i->state]++;
		v->in_condition[pool_condition_of(i)] += i->state == POOL_SERVING;
	}
	pool_enlist(&p->runnable, &v->runnable);
}

void jsl_pool__transition(struct jsl_pool *p, struct jsl_pool_instance *i,
			  enum pool_event event)
{
	assert(pool_accepts(i, event));
	i->state = jsl_pool__states[i->state].next[event];
	assert(pool_is(i, jsl_pool__roles[i->role].states));
	if (jsl_pool__states[i->state].action != 0)
		pool_enlist(&p->orders, &i->action);
	else if (i->begun)
		jsl_list_remove(&i->action);
	jsl_pool__recount(p, i->version);
}

void jsl_pool__set_role(struct jsl_pool_instance *i, enum pool_role role)
{
	assert(role == i->role || (jsl_pool__roles[i->role].next & BIT(role)) != 0);
	assert(pool_is(i, jsl_pool__roles[role].states));
	i->role = role;
}

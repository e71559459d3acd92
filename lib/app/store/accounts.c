/* SPDX-License-Identifier: BSD-2-Clause */
/* Shares and quotas; see accounts.h. */

#include <inttypes.h>
#include <stdio.h>

#include "app/store/store_int.h"

#define LOOKAHEAD_US UINT64_C(1000000)
/* While `running` holds an owner back, it saves up at most this much time of one slot. */
#define CREDIT_MAX_US UINT64_C(600000000)
#define MINUTE_MS     60000

/* Runs above the quota of one minute count against the next minutes. */
static void pass_minutes(struct jsl_store_account *a, uint64_t now_at,
			 uint32_t per_minute)
{
	uint64_t minutes = (now_at - a->minute_at) / MINUTE_MS;

	a->this_minute -= jsl_min(a->this_minute, minutes * per_minute);
	a->minute_at = a->this_minute > 0 ? a->minute_at + minutes * MINUTE_MS : now_at;
}

struct jsl_store_account *jsl_store__account(struct jsl_store *s,
					     const Store__ApiKey *key)
{
	struct jsl_order *all = &s->session.accounts.by_owner;
	struct jsl_store_account *a = jsl_order_get(all, key->number);

	if (a == NULL) {
		a = jsl_store__alloc(s, 1, sizeof(*a));
		if (a == NULL || !jsl_store__ok(s, jsl_order_add(all, key->number, a))) {
			free(a);
			return NULL;
		}
		a->owner = key->number;
		jsl_list_init(&a->list);
	}
	a->share = key->share;
	a->max_running = key->running != 0 ? key->running : UINT32_MAX;
	pass_minutes(a, jsl_store__now(s), key->per_minute);
	return a;
}

void jsl_store__account_add_task(struct jsl_store_account *a)
{
	a->n_tasks++;
	a->n_waiting++;
}

void jsl_store__account_collect(struct jsl_store *s, struct jsl_store_account *a)
{
	if (a->n_tasks > 0 || jsl_state_may_act(&s->state, a->owner))
		return;
	jsl_order_remove(&s->session.accounts.by_owner, a->owner, a);
	free(a);
}

/* ---- shares ---- */

/* The virtual time of @a at @at_us, if its runs go on until then. */
static uint64_t vtime_at(const struct jsl_store_account *a, uint64_t at_us)
{
	uint32_t share = JSL_RULE(S9) ? a->share : 1;

	return a->vtime + (at_us - a->vtime_us) * a->n_running / share;
}

void jsl_store__account_charge(struct jsl_store *s, struct jsl_store_account *a,
			       int more_runs)
{
	struct jsl_store_accounts *all = &s->session.accounts;
	bool was_busy = !jsl_list_empty(&a->list);
	uint64_t credit_max = was_busy && a->ready.n > 0 ? CREDIT_MAX_US / a->share : 0;

	a->vtime = vtime_at(a, s->time.now_us);
	a->vtime_us = s->time.now_us;
	if (a->vtime + credit_max < all->vtime)
		a->vtime = all->vtime - credit_max;
	if (more_runs > 0) {
		all->vtime = jsl_max(all->vtime, a->vtime);
		a->n_running++;
	} else if (more_runs < 0) {
		a->n_running--;
	}
	if (a->ready.n == 0 && a->n_running == 0)
		jsl_list_remove(&a->list);
	else if (!was_busy)
		jsl_list_push_back(&all->busy, &a->list);
}

struct jsl_store_account *jsl_store__next_account(struct jsl_store *s,
						  uint32_t *ret_shares)
{
	uint64_t soon = s->time.now_us + LOOKAHEAD_US;
	struct jsl_store_account *best = NULL;

	*ret_shares = 0;
	jsl_list_foreach (it, &s->session.accounts.busy) {
		struct jsl_store_account *a =
			jsl_container_of(it, struct jsl_store_account, list);

		*ret_shares += a->share;
		if (a->ready.n > 0 && a->n_running < a->max_running &&
		    (best == NULL || vtime_at(a, soon) < vtime_at(best, soon)))
			best = a;
	}
	return best;
}

/* ---- quotas ---- */

bool jsl_store__check_quota(struct jsl_store *s, struct jsl_store_waiter *w,
			    struct jsl_store_account *a)
{
	const Store__ApiKey *key = w->caller->key;
	Store__RpcReply reply = STORE__RPC_REPLY__INIT;
	char detail[128];

	if (jsl_state_is_admin(w->caller))
		return true;
	if (a->this_minute >= key->per_minute && key->per_minute > 0) {
		uint64_t free_at =
			a->minute_at + a->this_minute / key->per_minute * MINUTE_MS;

		reply.retry_after_s =
			(uint32_t)((free_at - jsl_store__now(s) + 999) / 1000);
		reply.quota = (char *)"minute";
		snprintf(detail, sizeof(detail),
			 "%" PRIu32 " jobs a minute; try again in %" PRIu32 " s",
			 key->per_minute, reply.retry_after_s);
	} else if (a->n_waiting >= key->waiting) {
		reply.retry_after_s = 1;
		reply.quota = (char *)"waiting";
		snprintf(detail, sizeof(detail),
			 "%" PRIu32 " jobs may wait; try again when one has started",
			 key->waiting);
	} else {
		return true;
	}
	if (w->rpc->kind == JSL_STORE_RPC(CALL) && w->rpc->repeated &&
	    !s->session.has_inventories && JSL_RULE(S14_RUNNING)) {
		jsl_store__park(w, &s->session.rpcs.for_inventories);
		return false;
	}
	reply.code = STORE__CODE__QUOTA;
	reply.has_retry_after_s = true;
	reply.detail = detail;
	s->stats.refused_quota++;
	jsl_store__reply(s, w, &reply);
	return false;
}

/* SPDX-License-Identifier: BSD-2-Clause */
/* Shares and quotas; see accounts.h. */

#include <inttypes.h>

#include "app/store/leader/store_int.h"

#define LOOKAHEAD_US UINT64_C(1000000)
/* While `running` holds an owner back, it saves up at most this much time of one slot. */
#define CREDIT_MAX_US UINT64_C(600000000)
#define MINUTE_MS     60000

/* Bytes of the payloads of calls that wait or run: of all, and the part for one key and
 * for the administrators. */
#define CALLS_MAX  (128u << 20)
#define CALLS_PART (CALLS_MAX / 4)
#define OPEN_MAX   1000 /* RPCs of a key that wait for news, beyond its quota `waiting` */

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
		jsl_list_init(&a->trials);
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

/* The time until fewer than `waiting` jobs of @a are delayed. */
static uint64_t delayed_ms(const struct jsl_store *s, const struct jsl_store_account *a,
			   const Store__ApiKey *key)
{
	uint64_t now = jsl_store__now(s);

	if (a->delayed.n < key->waiting || key->waiting == 0 || !JSL_RULE(S14_DELAYED))
		return 0;
	return jsl_max(jsl_order_key(&a->delayed, a->delayed.n - key->waiting), now) -
	       now;
}

/* The time until @a is below `per_minute`. */
static uint64_t minute_ms(const struct jsl_store *s, const struct jsl_store_account *a,
			  const Store__ApiKey *key)
{
	if (a->this_minute < key->per_minute || key->per_minute == 0)
		return 0;
	return a->minute_at + a->this_minute / key->per_minute * MINUTE_MS -
	       jsl_store__now(s);
}

bool jsl_store__check_quota(struct jsl_store *s, struct jsl_store_waiter *w,
			    struct jsl_store_account *a)
{
	const Store__ApiKey *key = w->caller->key;
	uint64_t minute = minute_ms(s, a, key), delayed = delayed_ms(s, a, key);

	if (jsl_state_is_admin(w->caller) || (minute == 0 && a->n_waiting < key->waiting))
		return true;
	if (jsl_store_is_call(w->rpc) && w->rpc->repeated &&
	    !s->session.has_inventories && JSL_RULE(S14_RUNNING))
		jsl_store__park(w, &s->session.rpcs.for_inventories);
	else if (delayed > minute)
		jsl_store__refuse_quota(s, w, "waiting", delayed,
					"%" PRIu32
					" jobs may wait, and they are delayed; "
					"cancel one, or try again in %" PRIu32 " s",
					key->waiting, jsl_store__retry_s(delayed));
	else if (minute > 0)
		jsl_store__refuse_quota(s, w, "minute", minute,
					"%" PRIu32 " jobs a minute; try again in %" PRIu32
					" s",
					key->per_minute, jsl_store__retry_s(minute));
	else
		jsl_store__refuse_quota(s, w, "waiting", 0,
					"%" PRIu32
					" jobs may wait; try again when one has started",
					key->waiting);
	return false;
}

/* ---- the leader's memory ---- */

bool jsl_store__admit_call(struct jsl_store *s, struct jsl_store_waiter *w,
			   const struct jsl_store_account *a, uint64_t bytes,
			   bool admitted)
{
	uint64_t bound = jsl_max((uint64_t)w->caller->key->jobs_mb << 20, CALLS_PART);
	bool bounded = !jsl_state_is_admin(w->caller) && !admitted && JSL_RULE(S22_CALLS);

	if (bounded && a->call_bytes + bytes > bound)
		jsl_store__refuse_quota(s, w, "calls", 0,
					"the calls of this key may hold %" PRIu64
					" MiB; try again when one has ended, or ask an "
					"administrator to raise jobs_mb",
					bound >> 20);
	else if (s->session.tasks.call_bytes + (bounded ? bytes + CALLS_PART : 0) >
		 CALLS_MAX)
		jsl_store__refuse(s, w, STORE__CODE__FULL,
				  "too many calls wait for a slot");
	return !w->replied;
}

void jsl_store__await_news(struct jsl_store *s, struct jsl_store_waiter *w,
			   struct jsl_list *place)
{
	uint64_t bound = OPEN_MAX + (uint64_t)w->caller->key->waiting;
	struct jsl_store_account *a = jsl_store__account(s, w->caller->key);

	if (a == NULL)
		return;
	if (!w->open && a->n_open >= bound && !jsl_state_is_admin(w->caller) &&
	    JSL_RULE(S22_OPEN)) {
		jsl_store__refuse_quota(s, w, "open", 0,
					"%" PRIu64
					" requests of this key wait for news; close "
					"some, or follow all jobs with GET /jobs?since=",
					bound);
		return;
	}
	a->n_open += !w->open;
	w->open = true;
	jsl_store__park(w, place);
}

void jsl_store__stop_awaiting(struct jsl_store *s, const struct jsl_store_waiter *w)
{
	struct jsl_store_account *a =
		jsl_order_get(&s->session.accounts.by_owner, w->owner);

	if (a != NULL && w->open)
		a->n_open--;
}

/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Shares (S9) and quotas (S14). The virtual time of a client is the time for which its
 * runs have had slots, divided by its share. A free slot goes to the client whose virtual
 * time will be the lowest in one second.
 *
 * Source: Waldspurger, Weihl, "Stride Scheduling", 1995.
 */

#include <inttypes.h>
#include <stdio.h>

#include "app/store/store_int.h"
#include "base/util.h"

#define AHEAD_US UINT64_C(1000000)
/* A client that its `running` holds back saves up no more than this time of one slot. */
#define SAVED_US  UINT64_C(600000000)
#define MINUTE_MS 60000

/* Use above the quota counts in the next minutes. */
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
	struct jsl_store_account *a = jsl_order_get(&s->session.accounts, key->number);

	if (a == NULL) {
		a = jsl_store__need(s, calloc(1, sizeof(*a)));
		if (a == NULL || !jsl_store__ok(s, jsl_order_add(&s->session.accounts,
								 key->number, a))) {
			free(a);
			return NULL;
		}
		a->client = key->number;
		jsl_list_init(&a->busy_node);
	}
	a->share = key->share;
	a->max_running = key->running != 0 ? key->running : UINT32_MAX;
	pass_minutes(a, jsl_store__now(s), key->per_minute);
	return a;
}

void jsl_store__account_release(struct jsl_store *s, struct jsl_store_account *a)
{
	const struct jsl_state_client *c = jsl_order_get(&s->state.clients, a->client);

	if (--a->n_tasks > 0 || (c != NULL && !jsl_state_is_revoked(c)))
		return;
	jsl_order_remove(&s->session.accounts, a->client, a);
	free(a);
}

/* ---- shares ---- */

static uint64_t used_at(const struct jsl_store_account *a, uint64_t at_us)
{
	return a->used + (at_us - a->charged_us) * a->n_running / a->share;
}

void jsl_store__account_update(struct jsl_store *s, struct jsl_store_account *a, int runs)
{
	struct jsl_store_session *x = &s->session;
	/* A client without a job that waits saves up nothing. */
	uint64_t saved = a->ready.n > 0 && !jsl_list_empty(&a->busy_node)
				 ? SAVED_US / a->share
				 : 0;

	a->used = used_at(a, s->time.now_us);
	a->charged_us = s->time.now_us;
	if (a->used + saved < x->served)
		a->used = x->served - saved;
	if (runs > 0 && a->used > x->served)
		x->served = a->used;
	a->n_running += (uint64_t)runs;
	if (a->ready.n == 0 && a->n_running == 0)
		jsl_list_remove(&a->busy_node);
	else if (jsl_list_empty(&a->busy_node))
		jsl_list_push_back(&x->busy, &a->busy_node);
}

struct jsl_store_account *jsl_store__next_account(struct jsl_store *s,
						  uint32_t *ret_shares)
{
	uint64_t soon = s->time.now_us + AHEAD_US;
	struct jsl_store_account *best = NULL;

	*ret_shares = 0;
	jsl_list_foreach (it, &s->session.busy) {
		struct jsl_store_account *a =
			jsl_container_of(it, struct jsl_store_account, busy_node);

		*ret_shares += a->share;
		if (a->ready.n > 0 && a->n_running < a->max_running &&
		    (best == NULL || used_at(a, soon) < used_at(best, soon)))
			best = a;
	}
	return best;
}

/* ---- quotas ---- */

bool jsl_store__check_quota(struct jsl_store *s, struct jsl_store_waiter *w,
			    struct jsl_store_account *a)
{
	const Store__ApiKey *key = w->client->key;
	Store__RpcReply answer = STORE__RPC_REPLY__INIT;
	char detail[128];

	if (key->number == 0)
		return true;
	if (a->this_minute >= key->per_minute && key->per_minute > 0) {
		uint64_t free_at =
			a->minute_at + a->this_minute / key->per_minute * MINUTE_MS;

		answer.retry_after_s =
			(uint32_t)((free_at - jsl_store__now(s) + 999) / 1000);
		answer.quota = (char *)"minute";
		snprintf(detail, sizeof(detail),
			 "%" PRIu32 " jobs a minute; try again in %" PRIu32 " s",
			 key->per_minute, answer.retry_after_s);
	} else if (a->n_waiting >= key->waiting) {
		answer.retry_after_s = 1;
		answer.quota = (char *)"waiting";
		snprintf(detail, sizeof(detail),
			 "%" PRIu32 " jobs may wait; try again when one has started",
			 key->waiting);
	} else {
		return true;
	}
	if (w->question->kind == STORE__RPC_REQUEST__KIND__CALL &&
	    w->question->repeated && !s->session.recovered) {
		jsl_store__park(w, &s->session.undecided);
		return false;
	}
	answer.code = STORE__CODE__QUOTA;
	answer.has_retry_after_s = true;
	answer.detail = detail;
	s->stats.refused_quota++;
	jsl_store__answer(s, w, &answer);
	return false;
}

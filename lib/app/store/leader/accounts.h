/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_STORE_LEADER_ACCOUNTS_H
#define JSL_STORE_LEADER_ACCOUNTS_H

/*
 * An account is the use of slots and quotas by one owner in this session.
 *
 * S9. The virtual time of an owner is the time for which its runs have had slots, divided
 * by its share. A free slot goes to the owner whose virtual time will be the lowest in
 * one second. An idle owner continues from the virtual time of the last start, so it
 * saves up no credit. Source: Waldspurger, Weihl, "Stride Scheduling", 1995.
 *
 * S14. The leader checks the quotas `per_minute` and `waiting` at each submission, and
 * `running` at each start. A repeated call may be running already. If it is over a quota,
 * the leader refuses it only after all workers have reported their runs.
 *
 * S22. The leader also bounds the memory for the calls of a key, and the number of its
 * RPCs that wait for news.
 */

#include "app/store/leader/rpc.h"

struct jsl_store_account {
	uint64_t owner; /* the number of its API key */
	uint32_t share, max_running;
	struct jsl_order ready;	     /* tasks with a run to start, the next one first */
	struct jsl_order delayed;    /* jobs that may not start yet, by ready_at */
	struct jsl_list list;	     /* in `busy`, or in no list */
	struct jsl_list trials;	     /* its TRY_HANDLER tasks; only the first may run */
	uint64_t n_tasks, n_waiting; /* both count jobs whose SUBMIT is not applied yet */
	uint64_t n_running;	     /* runs */
	uint64_t n_open;	     /* RPCs that wait for news */
	uint64_t call_bytes;	     /* the payloads of its calls */
	uint64_t vtime, vtime_us;    /* its virtual time at the time vtime_us */
	uint64_t this_minute;	     /* runs that count against `per_minute` */
	uint64_t minute_at;	     /* when that minute began */
};

struct jsl_store_accounts {
	struct jsl_order by_owner;
	struct jsl_list busy; /* accounts with ready tasks or with runs */
	uint64_t vtime;	      /* the highest virtual time at the start of a run */
};

/**
 * Finds or makes the account of @key, and updates its share and quotas. NULL: no memory.
 */
struct jsl_store_account *jsl_store__account(struct jsl_store *s,
					     const Store__ApiKey *key);

/** Counts a new task, which waits. */
void jsl_store__account_add_task(struct jsl_store_account *a);
/** Frees @a if it has no tasks and its API key is deleted. */
void jsl_store__account_collect(struct jsl_store *s, struct jsl_store_account *a);

/**
 * Charges @a for its runs so far, and then counts @more_runs: -1, 0 or 1. Also call this
 * before and after each change of its ready tasks.
 */
void jsl_store__account_charge(struct jsl_store *s, struct jsl_store_account *a,
			       int more_runs);

/**
 * The account for the next slot, or NULL. *@ret_shares is the sum of all busy accounts.
 */
struct jsl_store_account *jsl_store__next_account(struct jsl_store *s,
						  uint32_t *ret_shares);

/** True if the caller of @w may have one more task. Otherwise refuses or parks @w. */
bool jsl_store__check_quota(struct jsl_store *s, struct jsl_store_waiter *w,
			    struct jsl_store_account *a);

/**
 * True if the leader has memory for a call of @bytes. Otherwise refuses @w. @admitted:
 * the call runs already, so the bound of its key does not count.
 */
bool jsl_store__admit_call(struct jsl_store *s, struct jsl_store_waiter *w,
			   const struct jsl_store_account *a, uint64_t bytes,
			   bool admitted);

/** Parks @w in @place until there is news. Refuses it if its key has too many such RPCs.
 */
void jsl_store__await_news(struct jsl_store *s, struct jsl_store_waiter *w,
			   struct jsl_list *place);
/** Call this before @w is freed. */
void jsl_store__stop_awaiting(struct jsl_store *s, const struct jsl_store_waiter *w);

#endif

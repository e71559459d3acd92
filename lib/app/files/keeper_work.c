/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The actions of a keeper, and their ends; see keeper_int.h. Work for a question has
 * places of its own, so an upload never waits behind the repair of a whole disk.
 */

#include <assert.h>
#include <errno.h>
#include <string.h>

#include "app/files/keeper_int.h"

/* Actions at a time. */
enum { REPAIRS_MAX = 4, FETCHES_MAX = 6, CHECKS_MAX = 4, REMOVALS_MAX = 6 };

static_assert(FETCHES_MAX + CHECKS_MAX + REMOVALS_MAX <= JSL_KEEPER_ACTIONS_MAX,
	      "the peer has room for each action");

/* After a repair that will not succeed soon. Many lost files so cause little work. */
#define REPAIR_PAUSE_US UINT64_C(100000)
/* After a slow check. This allows 8 MB or 100 files a second. */
#define CHECK_BYTES_PER_US 8
#define CHECK_PAUSE_US	   UINT64_C(10000)
#define VOID_PAUSE_US	   UINT64_C(1000000) /* after a check that says nothing */

/* When the first file of a line may begin; UINT64_MAX: not before another event. */
static uint64_t work_deadline(const struct jsl_keeper *k, enum jsl_keeper_work work)
{
	const struct jsl_list *it = jsl_list_first(&k->work[work]);
	uint64_t at =
		it != NULL ? jsl_keeper__entry_of(it, in_work)->work_us : UINT64_MAX;
	bool may_repair = k->n_fetches < REPAIRS_MAX && JSL_RULE(F2_FETCH);
	bool may_check = k->n_checks == 0 && JSL_RULE(F2_CHECK);

	switch (work) {
	case WORK_CHECK_SOON: return k->n_checks < CHECKS_MAX ? at : UINT64_MAX;
	case WORK_FETCH_ASKED: return k->n_fetches < FETCHES_MAX ? at : UINT64_MAX;
	case WORK_FETCH: return may_repair ? at : UINT64_MAX;
	case WORK_FETCH_AGAIN: return may_repair ? jsl_max(at, k->repair_us) : UINT64_MAX;
	default: return may_check ? jsl_max(at, k->check_us) : UINT64_MAX;
	}
}

static bool may_remove(const struct jsl_keeper *k)
{
	return !jsl_list_empty(&k->fate[FATE_DOOMED]) && k->n_removals < REMOVALS_MAX &&
	       !k->lacking && JSL_RULE(F4_DELETE);
}

static uint64_t kept_deadline(const struct jsl_keeper *k)
{
	const struct jsl_list *it = jsl_list_first(&k->fate[FATE_KEPT]);

	return it != NULL ? jsl_keeper__entry_of(it, in_fate)->kept_until_us : UINT64_MAX;
}

uint64_t jsl_keeper_deadline(const struct jsl_keeper *k)
{
	uint64_t at = jsl_min(kept_deadline(k), jsl_keeper__fence_deadline(k));

	if (!k->started || k->error != 0)
		return UINT64_MAX;
	for (enum jsl_keeper_work work = WORK_NONE + 1; work < WORK_KINDS; work++)
		at = jsl_min(at, work_deadline(k, work));
	return at;
}

/* ---- beginnings ---- */

static void begin(struct jsl_keeper *k, struct jsl_keeper_entry *e,
		  enum jsl_keeper_task task, struct jsl_keeper_action *ret_action)
{
	*ret_action = (struct jsl_keeper_action){.task = task, .size = e->size};
	memcpy(ret_action->sha256, e->sha256, sizeof(e->sha256));
	e->task = task;
	e->replaced = false;
	if (task == JSL_KEEPER_FETCH) {
		k->n_fetches++;
		k->fetching_bytes += e->size;
	} else if (task == JSL_KEEPER_CHECK) {
		k->n_checks++;
	} else {
		k->n_removals++;
	}
	jsl_keeper__settle(k, e);
}

static void fail_fetch(struct jsl_keeper *k, struct jsl_keeper_entry *e, int err)
{
	bool no_room = err == -ENOSPC;

	if (e->listed)
		k->stats.no_room = no_room;
	if (!no_room && e->n_failures + 1 < JSL_KEEPER_QUICK_TRIES) {
		e->n_failures++;
		return;
	}
	e->n_failures = JSL_KEEPER_QUICK_TRIES;
	k->repair_us = k->now_us + REPAIR_PAUSE_US;
	if (e->question != 0)
		jsl_keeper__answer(k, e,
				   no_room ? STORE__FILE_ANSWER__KIND__NO_ROOM
					   : STORE__FILE_ANSWER__KIND__MISSING);
}

/* Returns false if the disk has no room for the work of @e. It then waits again. */
static bool begin_work(struct jsl_keeper *k, struct jsl_keeper_entry *e,
		       uint64_t free_bytes, struct jsl_keeper_action *ret_action)
{
	if (e->work == WORK_CHECK || e->work == WORK_CHECK_SOON) {
		begin(k, e, JSL_KEEPER_CHECK, ret_action);
		return true;
	}
	if (jsl_keeper__has_room(k, free_bytes, e->size)) {
		begin(k, e, JSL_KEEPER_FETCH, ret_action);
		return true;
	}
	fail_fetch(k, e, -ENOSPC);
	jsl_list_remove(&e->in_work);
	e->work = WORK_NONE;
	jsl_keeper__settle(k, e);
	return false;
}

static void expire(struct jsl_keeper *k)
{
	jsl_keeper__expire_claims(k);
	while (kept_deadline(k) <= k->now_us) {
		struct jsl_keeper_entry *e =
			jsl_keeper__entry_of(k->fate[FATE_KEPT].next, in_fate);

		jsl_keeper__set_fate(k, e, FATE_NONE);
		jsl_keeper__settle(k, e);
	}
}

bool jsl_keeper_next(struct jsl_keeper *k, const struct jsl_keeper_facts *facts,
		     struct jsl_keeper_action *ret_action)
{
	struct jsl_keeper_entry *e;

	jsl_keeper__set_time(k, facts->now_us);
	k->lacking = facts->lacking;
	k->at_reserve = facts->free_bytes <= k->opts.bounds.reserve_bytes;
	if (!k->started || k->error != 0)
		return false;
	expire(k);
	for (enum jsl_keeper_work work = WORK_NONE + 1; work < WORK_KINDS; work++)
		while (work_deadline(k, work) <= k->now_us)
			if (begin_work(k,
				       jsl_keeper__entry_of(k->work[work].next, in_work),
				       facts->free_bytes, ret_action))
				return true;
	if (!may_remove(k)) {
		jsl_keeper__tell_leader(k);
		return false;
	}
	e = jsl_keeper__entry_of(k->fate[FATE_DOOMED].next, in_fate);
	begin(k, e, e->inherited ? JSL_KEEPER_SET_ASIDE : JSL_KEEPER_DELETE, ret_action);
	return true;
}

/* ---- ends ---- */

static void end_fetch(struct jsl_keeper *k, struct jsl_keeper_entry *e, uint64_t size,
		      int err)
{
	k->n_fetches--;
	k->fetching_bytes -= size;
	if (err < 0) {
		fail_fetch(k, e, err);
		return;
	}
	k->stats.fetched++;
	k->stats.no_room = false;
	jsl_keeper__arrived(k, e, size);
}

/* A damaged file stays until a good copy replaces it, because it may be the last one. */
static void end_check(struct jsl_keeper *k, struct jsl_keeper_entry *e, int err)
{
	bool is_void = jsl_keeper__is_shortage(err);
	uint64_t pause_us = is_void ? VOID_PAUSE_US : CHECK_PAUSE_US;

	k->n_checks--;
	k->check_us = k->now_us + jsl_max(e->size / CHECK_BYTES_PER_US, pause_us);
	k->stats.checked++;
	e->suspect = false;
	if (e->replaced)
		return;
	if (err == 0) {
		e->checked_us = k->now_us;
	} else if (!is_void) {
		k->stats.damaged += !e->damaged; /* a scan may have counted it */
		e->damaged = true;
	} else if (e->question != 0) {
		jsl_keeper__answer(k, e, STORE__FILE_ANSWER__KIND__MISSING);
	}
}

/* After an error the file may be there or not. The keeper tries again in an hour. */
static void end_removal(struct jsl_keeper *k, struct jsl_keeper_entry *e,
			enum jsl_keeper_task task, int err)
{
	k->n_removals--;
	if (err < 0) {
		e->damaged = true;
		jsl_keeper__keep(k, e);
		return;
	}
	e->present = e->inherited = false;
	k->stats.deleted += task == JSL_KEEPER_DELETE;
	k->stats.set_aside += task == JSL_KEEPER_SET_ASIDE;
}

void jsl_keeper_done(struct jsl_keeper *k, uint64_t now_us,
		     const struct jsl_keeper_action *action, int err)
{
	struct jsl_keeper_entry *e = jsl_keeper__find(k, action->sha256);

	assert(e != NULL && e->task == action->task);
	jsl_keeper__set_time(k, now_us);
	e->task = 0;
	if (action->task == JSL_KEEPER_FETCH)
		end_fetch(k, e, action->size, err);
	else if (action->task == JSL_KEEPER_CHECK)
		end_check(k, e, err);
	else
		end_removal(k, e, action->task, err);
	jsl_keeper__settle(k, e);
}

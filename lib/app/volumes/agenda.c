/* SPDX-License-Identifier: BSD-2-Clause */
/* The times of a volume's snapshots and their upkeep; see agenda.h. */

#include <jsl/volume.h>

#include "app/volumes/agenda.h"
#include "base/util.h"

#define FIRST_RETRY_MS UINT64_C(60000)
#define VERIFY_MS      UINT64_C(86400000)

void jsl_agenda_init(struct jsl_agenda *a, uint64_t now_ms, uint64_t interval_ms)
{
	*a = (struct jsl_agenda){.due_ms = now_ms + interval_ms,
				 .verified_ms = now_ms,
				 .digest = JSL_VOLUME_EMPTY_DIGEST,
				 .interval_ms = interval_ms,
				 .may_have_changed = true};
}

void jsl_agenda_review(struct jsl_agenda *a, uint64_t now_ms, bool has_writer)
{
	uint64_t latest_ms = now_ms + a->interval_ms;

	a->may_have_changed |= has_writer;
	if (a->due_ms > latest_ms || (a->due_ms <= now_ms && !a->may_have_changed))
		a->due_ms = latest_ms;
	a->retry_ms = jsl_min(a->retry_ms, latest_ms);
	a->verified_ms = jsl_min(a->verified_ms, now_ms);
	for (size_t i = 0; i < JSL_CHORES; i++)
		a->upkeep_ms[i] = jsl_min(a->upkeep_ms[i], latest_ms);
}

static uint64_t time_of(const struct jsl_agenda *a, enum jsl_chore chore)
{
	if (chore == JSL_CHORE_STORE_UNSAVED)
		return a->retry_ms;
	if (chore == JSL_CHORE_SNAPSHOT)
		return jsl_max(a->due_ms, a->retry_ms);
	return a->upkeep_ms[chore] != 0 ? a->upkeep_ms[chore] : UINT64_MAX;
}

bool jsl_agenda_is_due(const struct jsl_agenda *a, uint64_t now_ms, enum jsl_chore chore)
{
	return time_of(a, chore) <= now_ms;
}

uint64_t jsl_agenda_deadline(const struct jsl_agenda *a, uint64_t now_ms)
{
	uint64_t at_ms = UINT64_MAX;

	for (enum jsl_chore chore = 0; chore < JSL_CHORES; chore++)
		if (time_of(a, chore) > now_ms)
			at_ms = jsl_min(at_ms, time_of(a, chore));
	return at_ms;
}

bool jsl_agenda_is_overdue(const struct jsl_agenda *a, uint64_t now_ms)
{
	return a->may_have_changed && now_ms >= a->due_ms + a->interval_ms;
}

/* ---- events ---- */

void jsl_agenda_invalidate(struct jsl_agenda *a, uint64_t now_ms)
{
	a->due_ms = jsl_min(a->due_ms, now_ms);
	a->digest = 0;
	a->may_have_changed = true;
}

void jsl_agenda_saved(struct jsl_agenda *a, uint64_t copied_ms, uint64_t digest,
		      bool has_writer)
{
	a->due_ms = copied_ms + a->interval_ms;
	a->digest = digest;
	a->may_have_changed = has_writer || digest == 0;
}

void jsl_agenda_added(struct jsl_agenda *a, uint64_t now_ms, enum jsl_chore expiry)
{
	a->retry_ms = a->backoff_ms = 0;
	a->upkeep_ms[expiry] = now_ms;
	if (a->is_suspect || now_ms >= a->verified_ms + VERIFY_MS)
		a->upkeep_ms[JSL_CHORE_VERIFY] = now_ms;
}

/* The next attempt must start restic, or it would not show that the fault is over. */
void jsl_agenda_failed(struct jsl_agenda *a, uint64_t now_ms, bool is_full)
{
	jsl_agenda_invalidate(a, now_ms);
	a->backoff_ms =
		jsl_min(jsl_max(2 * a->backoff_ms, FIRST_RETRY_MS), a->interval_ms);
	a->retry_ms = now_ms + a->backoff_ms;
	if (is_full)
		a->upkeep_ms[JSL_CHORE_PRUNE] = now_ms;
}

void jsl_agenda_suspect(struct jsl_agenda *a, uint64_t now_ms)
{
	a->is_suspect = true;
	a->upkeep_ms[JSL_CHORE_VERIFY] = now_ms;
}

void jsl_agenda_done(struct jsl_agenda *a, uint64_t now_ms, enum jsl_chore chore,
		     bool has_succeeded)
{
	a->upkeep_ms[chore] =
		has_succeeded || chore == JSL_CHORE_PRUNE ? 0 : now_ms + a->interval_ms;
	if (chore != JSL_CHORE_VERIFY || !has_succeeded)
		return;
	a->verified_ms = now_ms;
	a->is_suspect = false;
}

/* Damage does not heal, so only the next snapshot causes another verification. */
void jsl_agenda_damaged(struct jsl_agenda *a)
{
	a->upkeep_ms[JSL_CHORE_VERIFY] = 0;
	a->verified_ms = 0;
	a->is_suspect = true;
}

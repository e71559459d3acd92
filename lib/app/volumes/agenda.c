/* SPDX-License-Identifier: BSD-2-Clause */
/* The times of a volume's snapshots and their upkeep; see agenda.h. */

#include <jsl/volume.h>

#include "app/volumes/agenda.h"
#include "base/rule.h"
#include "base/util.h"

#define FIRST_SNAPSHOT_MS UINT64_C(180000)
#define FIRST_RETRY_MS	  UINT64_C(60000)
#define VERIFY_MS	  UINT64_C(86400000)
#define EXPIRE_MS	  UINT64_C(86400000)

/* V10: an empty volume is looked at more often, so that its first data is soon safe. */
static uint64_t period_of(const struct jsl_agenda *a)
{
	return a->digest == JSL_VOLUME_EMPTY_DIGEST && JSL_RULE(V10_FIRST)
		       ? jsl_min(a->interval_ms, FIRST_SNAPSHOT_MS)
		       : a->interval_ms;
}

void jsl_agenda_init(struct jsl_agenda *a, uint64_t now_ms, uint64_t interval_ms)
{
	*a = (struct jsl_agenda){.verified_ms = now_ms,
				 .digest = JSL_VOLUME_EMPTY_DIGEST,
				 .interval_ms = interval_ms,
				 .may_have_changed = true};
	a->due_ms = now_ms + period_of(a);
}

void jsl_agenda_review(struct jsl_agenda *a, uint64_t now_ms, bool has_writer)
{
	uint64_t latest_ms = now_ms + period_of(a);

	if (a->due_ms > latest_ms || (a->due_ms <= now_ms && !a->may_have_changed))
		a->due_ms = latest_ms;
	a->may_have_changed |= has_writer;
	a->extra_ms = jsl_min(a->extra_ms, now_ms);
	a->retry_ms = jsl_min(a->retry_ms, now_ms + a->interval_ms);
	a->verified_ms = jsl_min(a->verified_ms, now_ms);
	for (size_t i = 0; i < JSL_STEP_KINDS; i++)
		a->upkeep_ms[i] = jsl_min(a->upkeep_ms[i], now_ms + EXPIRE_MS);
}

static uint64_t periodic_time(const struct jsl_agenda *a)
{
	return a->extra_ms != 0 ? jsl_min(a->due_ms, a->extra_ms) : a->due_ms;
}

static uint64_t time_of(const struct jsl_agenda *a, enum jsl_step_kind step)
{
	if (step == JSL_STEP_SNAPSHOT)
		return jsl_max(periodic_time(a), a->retry_ms);
	return a->upkeep_ms[step] != 0 ? a->upkeep_ms[step] : UINT64_MAX;
}

bool jsl_agenda_is_due(const struct jsl_agenda *a, uint64_t now_ms,
		       enum jsl_step_kind step)
{
	return time_of(a, step) <= now_ms;
}

uint64_t jsl_agenda_deadline(const struct jsl_agenda *a, uint64_t now_ms)
{
	uint64_t at_ms = a->retry_ms > now_ms ? a->retry_ms : UINT64_MAX;

	for (enum jsl_step_kind step = JSL_STEP_SNAPSHOT; step < JSL_STEP_KINDS; step++)
		if (time_of(a, step) > now_ms)
			at_ms = jsl_min(at_ms, time_of(a, step));
	return at_ms;
}

bool jsl_agenda_is_overdue(const struct jsl_agenda *a, uint64_t now_ms)
{
	return a->may_have_changed && now_ms >= periodic_time(a) + a->interval_ms;
}

/* ---- events ---- */

void jsl_agenda_invalidate(struct jsl_agenda *a, uint64_t now_ms)
{
	if (a->extra_ms == 0)
		a->extra_ms = now_ms;
	a->digest = 0;
	a->may_have_changed = true;
}

void jsl_agenda_saved(struct jsl_agenda *a, uint64_t copied_ms, uint64_t digest,
		      bool has_writer, bool is_extra)
{
	a->extra_ms = 0;
	a->digest = digest;
	a->may_have_changed = has_writer || digest == 0;
	if (!is_extra)
		a->due_ms = copied_ms + period_of(a);
}

void jsl_agenda_added(struct jsl_agenda *a, uint64_t now_ms)
{
	a->upkeep_ms[JSL_STEP_EXPIRE] = now_ms;
	if (a->is_untidy)
		a->upkeep_ms[JSL_STEP_PRUNE] = now_ms;
	if (a->is_suspect || now_ms >= a->verified_ms + VERIFY_MS)
		a->upkeep_ms[JSL_STEP_VERIFY] = now_ms;
}

/* The next attempt must start restic, or it would not show that the fault is over. */
void jsl_agenda_failed(struct jsl_agenda *a, uint64_t now_ms, bool is_full)
{
	jsl_agenda_invalidate(a, now_ms);
	a->backoff_ms =
		jsl_min(jsl_max(2 * a->backoff_ms, FIRST_RETRY_MS), a->interval_ms);
	a->retry_ms = now_ms + a->backoff_ms;
	a->is_untidy = true;
	if (is_full)
		a->upkeep_ms[JSL_STEP_PRUNE] = now_ms;
}

void jsl_agenda_suspect(struct jsl_agenda *a, uint64_t now_ms)
{
	a->is_suspect = true;
	a->upkeep_ms[JSL_STEP_VERIFY] = now_ms;
}

void jsl_agenda_done(struct jsl_agenda *a, uint64_t now_ms, enum jsl_step_kind step,
		     bool has_succeeded)
{
	a->upkeep_ms[step] =
		has_succeeded || step == JSL_STEP_PRUNE ? 0 : now_ms + a->interval_ms;
	if (!has_succeeded)
		return;
	if (step == JSL_STEP_EXPIRE) {
		a->upkeep_ms[step] = now_ms + EXPIRE_MS;
	} else if (step == JSL_STEP_PRUNE) {
		a->is_untidy = false;
	} else {
		a->verified_ms = now_ms;
		a->is_suspect = false;
	}
}

/* Damage does not heal, so only the next snapshot causes another verification. */
void jsl_agenda_damaged(struct jsl_agenda *a)
{
	a->upkeep_ms[JSL_STEP_VERIFY] = 0;
	a->verified_ms = 0;
	a->is_suspect = true;
}

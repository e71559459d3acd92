/* SPDX-License-Identifier: BSD-2-Clause */
/* Grants the leases of a disk, and chooses its owner; see assigner.h. */

#include "app/ownership/assigner.h"
#include "base/rule.h"
#include "base/util.h"

#define FIRST_PAUSE_US UINT64_C(1000000)
#define DOUBLINGS_MAX  5
#define STABLE_US      UINT64_C(60000000) /* of serving, which ends a row of failures */

/* ---- leases ---- */

/* The clock of the owner may be 0.1 % slower. */
static uint64_t outlasting_us(uint64_t lease_ms)
{
	return lease_ms * (JSL_RULE(O2_DRIFT) ? 1002 : 1000);
}

/* A new owner also gets the time of one lease for its first report. */
static void begin_epoch(struct jsl_assigner *a, uint64_t now_us,
			const struct jsl_disk_record *record)
{
	a->epoch = record->epoch;
	a->status = JSL_DISK_ATTACHING;
	a->status_us = now_us;
	a->lease_end_us = now_us + outlasting_us(record->lease_ms);
}

void jsl_assigner_init(struct jsl_assigner *a, uint64_t now_us,
		       const struct jsl_disk_record *record)
{
	a->n_failures = 0;
	begin_epoch(a, now_us, record);
	if (!JSL_RULE(O2_NEW_LEADER))
		a->lease_end_us = now_us;
}

static void take_status(struct jsl_assigner *a, uint64_t now_us,
			enum jsl_disk_status status)
{
	if (a->status == JSL_DISK_SERVING && now_us >= a->status_us + STABLE_US &&
	    JSL_RULE(O4_STABLE))
		a->n_failures = 0;
	if (status <= a->status || jsl_disk_status_is_final(a->status))
		return;
	a->status = status;
	a->status_us = now_us;
}

/* The next leader finds either the record or the pending one, so both must allow the
 * lease. */
static uint64_t allowed_lease_ms(const struct jsl_assigner_view *view)
{
	const struct jsl_disk_record *next =
		view->pending != NULL ? view->pending : view->record;

	if (view->record->owner.id == 0 || (!view->is_leader && JSL_RULE(O2_LEADER)) ||
	    (next->epoch != view->record->epoch && JSL_RULE(O2_PENDING)))
		return 0;
	if (!JSL_RULE(O2_RECORDED))
		return view->lease_ms;
	return jsl_min(view->lease_ms, jsl_min(view->record->lease_ms, next->lease_ms));
}

bool jsl_assigner_report(struct jsl_assigner *a, uint64_t now_us,
			 const struct jsl_assigner_view *view,
			 const struct jsl_disk_report *report,
			 struct jsl_disk_grant *ret_grant)
{
	uint64_t lease_ms = allowed_lease_ms(view);

	if (a->epoch != view->record->epoch)
		begin_epoch(a, now_us, view->record);
	if (report->epoch != a->epoch && JSL_RULE(O1_REPORT))
		return false;
	take_status(a, now_us, report->status);
	if (lease_ms == 0 || jsl_disk_status_is_final(a->status))
		return false;
	a->lease_end_us = jsl_max(a->lease_end_us, now_us + outlasting_us(lease_ms));
	*ret_grant = (struct jsl_disk_grant){report->epoch, report->sent_us, lease_ms};
	return true;
}

static bool adjust_lease(const struct jsl_assigner *a, uint64_t now_us,
			 const struct jsl_assigner_view *view,
			 struct jsl_disk_record *next)
{
	bool has_longer_lease = a->lease_end_us > now_us + outlasting_us(view->lease_ms);

	if (next->owner.id == 0 || next->lease_ms == view->lease_ms ||
	    (has_longer_lease && JSL_RULE(O2_SHORTEN)))
		return false;
	next->lease_ms = view->lease_ms;
	return true;
}

/* ---- the next owner ---- */

static uint64_t takeover_us(const struct jsl_assigner *a)
{
	if (!jsl_disk_status_is_final(a->status) || !JSL_RULE(O4_AT_ONCE))
		return a->lease_end_us;
	if (a->status == JSL_DISK_RELEASED || a->n_failures == 0 || !JSL_RULE(O4_PAUSE))
		return a->status_us;
	return a->status_us +
	       (FIRST_PAUSE_US << jsl_min(a->n_failures - 1, DOUBLINGS_MAX));
}

/* The last owner has failed or wants to leave, so it is chosen only if it is alone. */
static const struct jsl_assigner_candidate *
best_candidate(const struct jsl_assigner_view *view)
{
	const struct jsl_assigner_candidate *best = NULL;

	for (size_t i = 0; i < view->n_candidates; i++) {
		const struct jsl_assigner_candidate *c = &view->candidates[i];

		if (c->node.id == view->record->successor)
			return c;
		if (!jsl_disk_is_owned_by(view->record, c->node) &&
		    (best == NULL || c->spare_mb > best->spare_mb))
			best = c;
	}
	return best != NULL ? best : view->candidates;
}

uint64_t jsl_assigner_standby(const struct jsl_assigner_view *view)
{
	uint64_t id = view->n_candidates > 0 ? best_candidate(view)->node.id : 0;

	return id != view->record->owner.id ? id : 0;
}

/* Two broken workers with much memory must not keep the disk from a third one. */
static const struct jsl_assigner_candidate *
next_in_turn(const struct jsl_assigner_view *view)
{
	for (size_t i = 0; i < view->n_candidates; i++)
		if (view->candidates[i].node.id > view->record->owner.id)
			return &view->candidates[i];
	return view->candidates;
}

static bool take_over(struct jsl_assigner *a, const struct jsl_assigner_view *view,
		      struct jsl_disk_record *next)
{
	bool has_failed = next->owner.id != 0 && a->status != JSL_DISK_RELEASED;
	bool takes_turns = has_failed && a->n_failures > 0 && next->successor == 0 &&
			   JSL_RULE(O4_TURNS);
	struct jsl_queue_node owner =
		(takes_turns ? next_in_turn(view) : best_candidate(view))->node;

	/* A silent owner without a rival keeps its epoch, and so its instances. */
	if (jsl_disk_is_owned_by(next, owner) && !jsl_disk_status_is_final(a->status))
		return false;
	a->n_failures = has_failed ? a->n_failures + 1 : 0;
	*next = (struct jsl_disk_record){
		.owner = owner,
		.epoch = jsl_max(next->epoch + 1, JSL_RULE(O1_TIME) ? view->unix_s : 0),
		.lease_ms = view->lease_ms,
		.is_deleting = next->is_deleting};
	return true;
}

bool jsl_assigner_next(struct jsl_assigner *a, uint64_t now_us,
		       const struct jsl_assigner_view *view,
		       struct jsl_disk_record *ret_record)
{
	struct jsl_disk_record next = *view->record;
	bool is_free;

	if (a->epoch != next.epoch)
		begin_epoch(a, now_us, &next);
	if (!view->is_leader || view->pending != NULL || a->status == JSL_DISK_DELETED ||
	    (next.awaits_adoption && JSL_RULE(O1_ADOPT)))
		return false;
	is_free = now_us >= takeover_us(a) && view->n_candidates > 0;
	if (!(is_free && take_over(a, view, &next)) &&
	    !adjust_lease(a, now_us, view, &next))
		return false;
	*ret_record = next;
	return true;
}

uint64_t jsl_assigner_deadline(const struct jsl_assigner *a, uint64_t now_us)
{
	return takeover_us(a) > now_us ? takeover_us(a) : UINT64_MAX;
}

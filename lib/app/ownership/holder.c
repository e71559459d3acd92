/* SPDX-License-Identifier: BSD-2-Clause */
/* Follows the record and the lease of a disk on a worker; see holder.h. */

#include <assert.h>

#include "app/ownership/holder.h"
#include "base/rule.h"
#include "base/util.h"

#define DETACH_AGAIN_US	  UINT64_C(10000000)
#define REPORTS_PER_LEASE 5
/* The leader may grant a much shorter lease than the record allows. */
#define REPORT_MAX_US UINT64_C(500000)

void jsl_holder_init(struct jsl_holder *h, struct jsl_queue_node self, uint64_t close_ms)
{
	*h = (struct jsl_holder){.self = self,
				 .close_ms = close_ms,
				 .may_be_attached = JSL_RULE(O3_LEFTOVER),
				 .status = JSL_DISK_RELEASED};
}

static bool is_named(const struct jsl_holder *h)
{
	return JSL_RULE(O1_BOOT) ? jsl_disk_is_owned_by(&h->record, h->self)
				 : h->record.owner.id == h->self.id;
}

static bool is_owner(const struct jsl_holder *h)
{
	return is_named(h) && h->record.epoch == h->epoch;
}

static bool must_decline(const struct jsl_holder *h)
{
	return h->is_leaving || h->record.successor != 0;
}

/* O6. The deletion has an epoch of its own, so it begins after the last instance. */
static bool must_hand_over(const struct jsl_holder *h)
{
	return must_decline(h) || (h->record.is_deleting && JSL_RULE(O6_RELEASE));
}

static bool has_instances(const struct jsl_holder *h)
{
	return h->phase == JSL_HOLDER_OPENED || h->phase == JSL_HOLDER_CLOSING;
}

bool jsl_holder_may_respond(const struct jsl_holder *h, uint64_t now_us)
{
	return has_instances(h) && h->status == JSL_DISK_SERVING &&
	       (JSL_RULE(O2_RESPONSE) ? now_us < h->lease_end_us : !h->is_paused);
}

static void set_status(struct jsl_holder *h, enum jsl_disk_status status)
{
	if (jsl_disk_status_is_final(h->status))
		return;
	h->status = status;
	h->report_us = 0;
}

/* ---- events ---- */

void jsl_holder_set_record(struct jsl_holder *h, const struct jsl_disk_record *record)
{
	h->record = *record;
	h->report_us = 0;
	if (!is_owner(h) && JSL_RULE(O3_KILL))
		jsl_holder_fail(h);
}

void jsl_holder_set_leaving(struct jsl_holder *h, bool is_leaving)
{
	h->is_leaving = is_leaving;
}

void jsl_holder_grant(struct jsl_holder *h, const struct jsl_disk_grant *grant)
{
	if (grant->epoch == h->epoch || !JSL_RULE(O2_EPOCH))
		h->lease_end_us =
			jsl_max(h->lease_end_us, grant->sent_us + grant->lease_ms * 1000);
}

void jsl_holder_fail(struct jsl_holder *h)
{
	set_status(h, JSL_DISK_FAILED);
}

void jsl_holder_done(struct jsl_holder *h, bool has_succeeded)
{
	if (h->phase == JSL_HOLDER_DELETING && (has_succeeded || !JSL_RULE(O6_CONFIRMED)))
		set_status(h, JSL_DISK_DELETED);
	if (!has_succeeded && JSL_RULE(O3_FAILURE))
		jsl_holder_fail(h);
	if (h->phase == JSL_HOLDER_ATTACHING) {
		h->phase = JSL_HOLDER_ATTACHED;
		return;
	}
	assert(h->phase >= JSL_HOLDER_CLOSING);
	if (h->phase >= JSL_HOLDER_DETACHING && (has_succeeded || !JSL_RULE(O3_RETRY)))
		h->may_be_attached = false;
	h->phase = JSL_HOLDER_IDLE;
	/* Only the unmount stores the writes that no application has synced. */
	if (!h->may_be_attached || !JSL_RULE(O3_UNMOUNT))
		set_status(h, JSL_DISK_RELEASED);
}

/* ---- actions ---- */

static enum jsl_holder_action enter(struct jsl_holder *h, enum jsl_holder_phase phase)
{
	static const enum jsl_holder_action actions[] = {
		[JSL_HOLDER_ATTACHING] = JSL_HOLDER_ATTACH,
		[JSL_HOLDER_OPENED] = JSL_HOLDER_OPEN,
		[JSL_HOLDER_CLOSING] = JSL_HOLDER_CLOSE,
		[JSL_HOLDER_KILLING] = JSL_HOLDER_KILL,
		[JSL_HOLDER_DETACHING] = JSL_HOLDER_DETACH,
		[JSL_HOLDER_DELETING] = JSL_HOLDER_DELETE,
	};

	h->phase = phase;
	return actions[phase];
}

static void begin_epoch(struct jsl_holder *h)
{
	h->epoch = h->record.epoch;
	h->status = must_decline(h) ? JSL_DISK_RELEASED : JSL_DISK_ATTACHING;
	h->is_paused = false;
	h->lease_end_us = h->report_us = h->detach_us = 0;
}

static bool must_detach(const struct jsl_holder *h)
{
	return h->phase == JSL_HOLDER_IDLE && h->may_be_attached && h->record.epoch != 0;
}

/* The driver's attach replaces an earlier attachment by itself. */
static enum jsl_holder_action while_idle(struct jsl_holder *h, uint64_t now_us)
{
	if (is_named(h) && h->record.epoch != h->epoch)
		begin_epoch(h);
	if (h->status == JSL_DISK_ATTACHING) {
		h->may_be_attached = true;
		return enter(h, h->record.is_deleting ? JSL_HOLDER_DELETING
						      : JSL_HOLDER_ATTACHING);
	}
	if (!must_detach(h) || now_us < h->detach_us)
		return JSL_HOLDER_NONE;
	h->epoch = jsl_max(h->epoch, h->record.epoch);
	h->detach_us = now_us + DETACH_AGAIN_US;
	return enter(h, JSL_HOLDER_DETACHING);
}

/* A background service acts without a call, so even a start needs the lease. */
static enum jsl_holder_action while_attached(struct jsl_holder *h, uint64_t now_us)
{
	if (h->status == JSL_DISK_FAILED || must_hand_over(h))
		return enter(h, JSL_HOLDER_DETACHING);
	if (now_us >= h->lease_end_us && JSL_RULE(O3_START))
		return JSL_HOLDER_NONE;
	set_status(h, JSL_DISK_SERVING);
	return enter(h, JSL_HOLDER_OPENED);
}

static enum jsl_holder_action with_instances(struct jsl_holder *h, uint64_t now_us)
{
	bool lacks_lease = now_us >= h->lease_end_us;

	if (lacks_lease && !JSL_RULE(O3_RESUME))
		jsl_holder_fail(h);
	if (h->phase == JSL_HOLDER_CLOSING && now_us >= h->close_end_us &&
	    JSL_RULE(O3_LIMIT))
		jsl_holder_fail(h);
	if (h->status == JSL_DISK_FAILED)
		return enter(h, JSL_HOLDER_KILLING);
	if (lacks_lease != h->is_paused && JSL_RULE(O3_PAUSE)) {
		h->is_paused = lacks_lease;
		return lacks_lease ? JSL_HOLDER_PAUSE : JSL_HOLDER_RESUME;
	}
	if (h->phase == JSL_HOLDER_CLOSING || !must_hand_over(h))
		return JSL_HOLDER_NONE;
	h->close_end_us = now_us + h->close_ms * 1000;
	return enter(h, JSL_HOLDER_CLOSING);
}

static enum jsl_holder_action next_step(struct jsl_holder *h, uint64_t now_us)
{
	switch (h->phase) {
	case JSL_HOLDER_IDLE: return while_idle(h, now_us);
	case JSL_HOLDER_ATTACHED: return while_attached(h, now_us);
	case JSL_HOLDER_OPENED:
	case JSL_HOLDER_CLOSING: return with_instances(h, now_us);
	default: return JSL_HOLDER_NONE;
	}
}

enum jsl_holder_action jsl_holder_next(struct jsl_holder *h, uint64_t now_us)
{
	enum jsl_holder_action action = next_step(h, now_us);

	if (action != JSL_HOLDER_NONE || !is_owner(h) || now_us < h->report_us)
		return action;
	h->report_us = now_us +
		       jsl_min(jsl_max(h->record.lease_ms, 1) * 1000 / REPORTS_PER_LEASE,
			       REPORT_MAX_US);
	return JSL_HOLDER_REPORT;
}

struct jsl_disk_report jsl_holder_report(const struct jsl_holder *h, uint64_t now_us)
{
	return (struct jsl_disk_report){h->epoch, now_us, h->status};
}

uint64_t jsl_holder_deadline(const struct jsl_holder *h)
{
	uint64_t at_us = is_owner(h) ? h->report_us : UINT64_MAX;

	if (must_detach(h))
		at_us = jsl_min(at_us, h->detach_us);
	if (has_instances(h) && !h->is_paused && JSL_RULE(O3_PAUSE))
		at_us = jsl_min(at_us, h->lease_end_us);
	if (h->phase == JSL_HOLDER_CLOSING && JSL_RULE(O3_LIMIT))
		at_us = jsl_min(at_us, h->close_end_us);
	return at_us;
}

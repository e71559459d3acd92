/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_OWNERSHIP_HOLDER_H
#define JSL_OWNERSHIP_HOLDER_H

/*
 * A worker's side of one disk: when it attaches, serves, pauses and detaches (O2, O3).
 * This is a core, without I/O or a clock. After each event and at the deadline, the
 * caller takes actions until there is none.
 */

#include "app/ownership/record.h"

/** ATTACH and the actions from CLOSE on end with jsl_holder_done(). */
enum jsl_holder_action {
	JSL_HOLDER_NONE,
	JSL_HOLDER_REPORT, /* send jsl_holder_report() to the leader, if there is one */
	JSL_HOLDER_ATTACH, /* run the driver for `epoch`, with a time limit */
	JSL_HOLDER_OPEN,   /* the disk's volumes and instances */
	JSL_HOLDER_PAUSE,
	JSL_HOLDER_RESUME,
	JSL_HOLDER_CLOSE,  /* stop the instances with their shutdown hooks */
	JSL_HOLDER_KILL,   /* takes the place of a CLOSE that is under way */
	JSL_HOLDER_DETACH, /* like ATTACH */
	JSL_HOLDER_DELETE, /* likewise */
};

enum jsl_holder_phase {
	JSL_HOLDER_IDLE,
	JSL_HOLDER_ATTACHING,
	JSL_HOLDER_ATTACHED,
	JSL_HOLDER_OPENED,
	JSL_HOLDER_CLOSING,
	JSL_HOLDER_KILLING,
	JSL_HOLDER_DETACHING,
	JSL_HOLDER_DELETING,
};

/** The caller may read all members. */
struct jsl_holder {
	struct jsl_queue_node self;
	uint64_t close_ms; /* the time limit of a CLOSE */
	struct jsl_disk_record record;
	bool is_leaving;

	enum jsl_holder_phase phase;
	bool may_be_attached; /* also by an earlier process */
	uint64_t epoch; /* of its last attachment, which the next members describe */
	enum jsl_disk_status status;
	bool is_paused;
	uint64_t lease_end_us, close_end_us, report_us, detach_us;
};

void jsl_holder_init(struct jsl_holder *h, struct jsl_queue_node self, uint64_t close_ms);

/** O2. Check this after a response is complete, and before it is sent. */
bool jsl_holder_may_respond(const struct jsl_holder *h, uint64_t now_us);

enum jsl_holder_action jsl_holder_next(struct jsl_holder *h, uint64_t now_us);
struct jsl_disk_report jsl_holder_report(const struct jsl_holder *h, uint64_t now_us);
uint64_t jsl_holder_deadline(const struct jsl_holder *h);

/* ---- events ---- */

/** Also pass an unchanged record from a new leader, which then gets a report at once. */
void jsl_holder_set_record(struct jsl_holder *h, const struct jsl_disk_record *record);
/** A worker that is drained or stopping hands its disk over. */
void jsl_holder_set_leaving(struct jsl_holder *h, bool is_leaving);
void jsl_holder_grant(struct jsl_holder *h, const struct jsl_disk_grant *grant);
void jsl_holder_done(struct jsl_holder *h, bool has_succeeded);
/** The attachment is unusable, for example because its file system has turned read-only.
 */
void jsl_holder_fail(struct jsl_holder *h);

#endif

/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_OWNERSHIP_ASSIGNER_H
#define JSL_OWNERSHIP_ASSIGNER_H

/*
 * The leader's side of one disk: it grants leases, and chooses the next owner (O1, O2,
 * O4). This is a core, without I/O or a clock. Nothing here is stored, so each leader
 * begins with a new assigner.
 */

#include <stddef.h>

#include "app/ownership/record.h"

/** A connected worker that reaches the storage, and is neither drained nor stopping. */
struct jsl_assigner_candidate {
	struct jsl_queue_node node;
	uint64_t spare_mb; /* of its memory for instances */
};

/** What the leader knows at the moment of a call. All pointers are borrowed. */
struct jsl_assigner_view {
	const struct jsl_disk_record *record;
	const struct jsl_disk_record
		*pending;  /* appended, but not applied yet; or NULL */
	bool is_leader;	   /* its election lease is running (L18) */
	uint64_t lease_ms; /* that the cluster's timing calls for */
	uint64_t unix_s;
	const struct jsl_assigner_candidate *candidates; /* sorted by their ids */
	size_t n_candidates;
};

/** The caller may read all members. It removes the record of a DELETED disk. */
struct jsl_assigner {
	uint64_t epoch; /* that the next three members describe */
	enum jsl_disk_status status;
	uint64_t status_us;    /* since when */
	uint64_t lease_end_us; /* no lease of any leader runs after that */
	unsigned n_failures;   /* of the owners before this one, in a row */
};

void jsl_assigner_init(struct jsl_assigner *a, uint64_t now_us,
		       const struct jsl_disk_record *record);

/** Returns true if the sender of @report gets @ret_grant. */
bool jsl_assigner_report(struct jsl_assigner *a, uint64_t now_us,
			 const struct jsl_assigner_view *view,
			 const struct jsl_disk_report *report,
			 struct jsl_disk_grant *ret_grant);

/**
 * Call this after each report, after each change of the view, and at the deadline.
 * Returns true if the caller must append @ret_record, which is then pending.
 */
bool jsl_assigner_next(struct jsl_assigner *a, uint64_t now_us,
		       const struct jsl_assigner_view *view,
		       struct jsl_disk_record *ret_record);

/** The worker other than the owner that would take the disk over now, or 0. */
uint64_t jsl_assigner_standby(const struct jsl_assigner_view *view);

/** A time after @now_us, or UINT64_MAX. */
uint64_t jsl_assigner_deadline(const struct jsl_assigner *a, uint64_t now_us);

#endif

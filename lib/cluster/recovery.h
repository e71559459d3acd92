/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_CLUSTER_RECOVERY_H
#define JSL_CLUSTER_RECOVERY_H

/*
 * What an operator changes in the record of a voter before it starts. The caller stores
 * the result. These are pure, so that the simulators run them too.
 */

#include "journal/journal.h"

/**
 * L30: accepts the loss of this voter, if it may lack entries. @election is all zero if
 * there is no record. @now_s: the time in seconds. Returns false if it is not recovering.
 */
bool jsl_cluster_accept_loss(struct jsl_election_record *election,
			     struct jsl_journal_flags *flags, uint64_t now_s);

struct jsl_cluster_restore {
	struct jsl_blob *state; /* borrowed by the snapshot */
	uint64_t epoch;		/* the highest epoch of the old cluster */
	uint64_t now_s;		/* the time in seconds */
	uint64_t history;	/* random, not 0 */
	uint64_t boot;
};

/**
 * L33: makes the record and the snapshot of a voter that begins a new history from a
 * backup. @election must be a new record, with its hashes and a random id.
 */
void jsl_cluster_restore(const struct jsl_cluster_restore *from,
			 struct jsl_election_record *election,
			 struct jsl_journal_flags *ret_flags,
			 struct jsl_journal_snapshot *ret_snapshot);

#endif

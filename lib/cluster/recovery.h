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
 * there is no record. @now_s: the time in seconds. Returns false if it lacks nothing.
 */
bool jsl_cluster_accept_loss(struct jsl_election_record *election,
			     struct jsl_journal_flags *journal, uint64_t now_s);

struct jsl_cluster_restore {
	struct jsl_blob *state; /* borrowed by the snapshot */
	uint64_t epoch;		/* the highest one of the state's cluster */
	uint64_t now_s;		/* the time in seconds */
	uint64_t history;	/* random, not 0 */
	uint64_t boot;
};

/**
 * L33: the files of a voter that begins a new history with a state. @election is a new
 * record: it has the hashes and a random id.
 */
void jsl_cluster_restore(const struct jsl_cluster_restore *from,
			 struct jsl_election_record *election,
			 struct jsl_journal_flags *ret_journal,
			 struct jsl_journal_snapshot *ret_snapshot);

#endif

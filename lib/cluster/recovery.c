/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Accepted losses and restores; see recovery.h. Both need an epoch above all that the
 * lost disks or the old cluster have used. No cluster holds an election each second, so
 * the time in seconds is such an epoch.
 */

#include "base/rule.h"
#include "base/util.h"
#include "cluster/recovery.h"
#include "election/election_int.h"

bool jsl_cluster_accept_loss(struct jsl_election_record *election,
			     struct jsl_journal_flags *flags, uint64_t now_s)
{
	bool fresh = election->promised_epoch == 0;

	if (!fresh && !flags->recovering)
		return false;
	flags->recovering = flags->loss_accepted = fresh || JSL_RULE(L30_LACKING);
	if (!fresh && election->promised_epoch < now_s) {
		election->promised_epoch = now_s;
		election->promised_to = 0;
	}
	return true;
}

void jsl_cluster_restore(const struct jsl_cluster_restore *from,
			 struct jsl_election_record *election,
			 struct jsl_journal_flags *ret_flags,
			 struct jsl_journal_snapshot *ret_snapshot)
{
	const struct jsl_election_opts defaults = JSL_ELECTION_OPTS_INIT;
	uint64_t epoch = jsl_max(from->epoch, from->now_s) + 1;

	jsl_election__date_record(election, from->boot);
	election->boot_count = from->boot;
	election->promised_epoch = epoch;
	election->lease_max_us = defaults.lease_us;
	*ret_flags = (struct jsl_journal_flags){
		.used = true, .restored = true, .bound = true, .history = from->history};
	/* The snapshot's epoch must be below that of the first leader, which is at least
	 * the promised one. */
	*ret_snapshot =
		(struct jsl_journal_snapshot){.at = {epoch > 1 ? epoch - 1 : 1, 1},
					      .history = from->history,
					      .data = from->state};
}

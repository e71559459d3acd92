/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_JOURNAL_RECOVERY_H
#define JSL_JOURNAL_RECOVERY_H

/*
 * A voter that may have lost entries that it had acknowledged. Raft assumes that this
 * never happens. Public names and log lines call a recovering voter "lacking".
 *
 * L13: A voter is recovering if its files were damaged, if its record is new, or if its
 * leader says LOST. Its states and acknowledgements do not count then. It has caught up
 * when its disk has all entries that the leader had on learning of the loss.
 *
 * L14: In a new cluster every record is new, so every voter is recovering. If no voter
 * has ever had an entry, the leader says UNUSED, and that ends the recovery.
 *
 * L30: An operator may accept the loss. The voter is still recovering then, but a leader
 * may open the journal without its entries. The acceptance ends with the recovery.
 *
 * takeover.h has the leader's side of these rules.
 */

#include "journal/journal.h"

struct jsl_journal__recovery {
	uint64_t catch_up_index; /* the recovery ends with this entry; 0: not known yet */
	bool accepted_at_start;	 /* the journal was created with flags.loss_accepted */
};

/* True if this node counts for a majority: it is a voter, its promise to its leader is
 * durable, and neither its flags nor its record say that it is recovering. */
bool jsl_journal__counts(const struct jsl_journal *j);

/* This voter may have lost entries. Its next STATE says so. */
void jsl_journal__recovery_begin(struct jsl_journal *j);

/* The program has saved the first promise in a new record. */
void jsl_journal__recovery_new_record(struct jsl_journal *j);

/* Takes what the ENTRIES @m of the leader say about the recovery. */
void jsl_journal__recovery_update(struct jsl_journal *j,
				  const struct jsl_journal_message *m);

/* L26: begins a recovery if the list of voters proves that entries are missing. */
void jsl_journal__recovery_check_list(struct jsl_journal *j);

/* Ends the recovery if this voter has caught up. */
void jsl_journal__recovery_advance(struct jsl_journal *j);

#endif

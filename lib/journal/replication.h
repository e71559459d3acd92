/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_JOURNAL_REPLICATION_H
#define JSL_JOURNAL_REPLICATION_H

/*
 * Sending, receiving and applying entries. A leader that fetches entries (L3) receives
 * them by the same rules as a follower.
 *
 * L6: A voter takes entries only if it has the entry before them, with the same epoch. An
 * entry that it has already stays, so a late copy never shortens the log. A different
 * entry at the same index is replaced, together with all entries after it.
 *
 * L8: A voter applies each committed entry once and in order, and only up to
 * agreed_index. The entries after that index may be left over from a deposed leader.
 */

#include "journal/peers.h"

/* Sends @p the next entries that fit into its window, or a new commit index. */
void jsl_journal__entries_send(struct jsl_journal *j, struct jsl_journal__peer *p);

/* Takes the ENTRIES @m. Returns 0; -ENOMEM; -EINVAL: they do not fit the log. */
int jsl_journal__entries_receive(struct jsl_journal *j,
				 const struct jsl_journal_message *m);

/* The entries up to @index are committed. Applies them as far as L8 allows. */
void jsl_journal__commit(struct jsl_journal *j, uint64_t index);

#endif

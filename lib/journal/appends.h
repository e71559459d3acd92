/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_JOURNAL_APPENDS_H
#define JSL_JOURNAL_APPENDS_H

/*
 * The appends of this voter, from jsl_journal_step() until they are applied.
 *
 * L25: A voter keeps an append until it has applied it, and submits it to each new leader
 * again. So an append may be in the log more than once. The appends of a voter have
 * ascending numbers, and the state has the last number applied for each voter. An entry
 * with no higher number is a duplicate. Raft's client sessions work the same way.
 *
 * L17: A voter refuses new appends while limits.uncommitted bytes of them wait.
 */

#include "journal/journal.h"
#include "protocol/pending.h"

struct jsl_journal__appends {
	struct jsl_pending_queue queue; /* in the order of the numbers */
	uint64_t last_number;
};

void jsl_journal__appends_deinit(struct jsl_journal *j);

/* Queues an append. Returns 0, -EPERM, -EMSGSIZE, -ENOBUFS or -ENOMEM. */
int jsl_journal__appends_push(struct jsl_journal *j, uint64_t number,
			      struct jsl_blob *data);

/* Returns true and the entry of the first unsent append, if it may be sent now. The
 * caller then marks it as sent. */
bool jsl_journal__appends_peek(const struct jsl_journal *j,
			       struct jsl_journal_entry *ret_e);

/* Notes the DATA entry @e in last_applied. Returns false for a duplicate. */
bool jsl_journal__appends_apply(struct jsl_journal *j, const struct jsl_journal_entry *e);

/* Frees the appends that have been applied. */
void jsl_journal__appends_settle(struct jsl_journal *j);

#endif

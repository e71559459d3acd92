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

struct jsl_journal__append {
	struct jsl_journal__append *next;
	uint64_t number;
	struct jsl_blob *data;
};

/* A queue in the order of the numbers. */
struct jsl_journal__appends {
	struct jsl_journal__append *head, **tail;
	struct jsl_journal__append *unsent; /* the first that this leader has not got */
	uint64_t bytes;			    /* of the whole queue */
	uint64_t sent_bytes;		    /* of the appends before `unsent` */
	uint64_t last_number;
};

void jsl_journal__appends_deinit(struct jsl_journal *j);

/* Queues an append. Returns 0, -EPERM, -EMSGSIZE, -ENOBUFS or -ENOMEM. */
int jsl_journal__appends_push(struct jsl_journal *j, uint64_t number,
			      struct jsl_blob *data);

/* Returns true and the entry of the first unsent append, if it may be sent now. */
bool jsl_journal__appends_peek(const struct jsl_journal *j,
			       struct jsl_journal_entry *ret_e);

/* The entry from jsl_journal__appends_peek() has been submitted. */
void jsl_journal__appends_sent(struct jsl_journal *j);

/* The leader or its link is new, so all appends count as unsent. */
void jsl_journal__appends_rewind(struct jsl_journal *j);

/* Notes the DATA entry @e in last_applied. Returns false for a duplicate. */
bool jsl_journal__appends_apply(struct jsl_journal *j, const struct jsl_journal_entry *e);

/* Frees the appends that have been applied. */
void jsl_journal__appends_settle(struct jsl_journal *j);

#endif

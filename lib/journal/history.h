/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_JOURNAL_HISTORY_H
#define JSL_JOURNAL_HISTORY_H

/*
 * The history that a log belongs to. Two clusters that were founded apart may have
 * different entries with the same epoch and index, so each history has a random id (J6).
 *
 * L26: A voter is bound to its history once it knows of a committed entry. From then on
 * it takes no entries of another history. A leader appends other entries only after its
 * OPEN is committed. So a voter that is not bound has only OPEN entries, and may drop
 * them.
 *
 * Each OPEN and each snapshot has the id, so the files show whether a voter is bound. The
 * flags repeat it in case the files are damaged.
 */

#include "journal/journal.h"

struct jsl_journal__history {
	uint64_t id;	   /* of the log; final once the voter is bound */
	uint64_t new_id;   /* for a history that this node begins */
	uint64_t found_id; /* during the start: the last id that the files named */
};

/* Moves the log to the history @id, and drops its entries if they belong to another one.
 * Returns false if this voter is bound to another history. */
bool jsl_journal__history_join(struct jsl_journal *j, uint64_t id);

/* An entry of the log's history is known to be committed. */
void jsl_journal__history_bind(struct jsl_journal *j);

/* Empties the log, and goes on from the end of @s. The caller updates j->storage. */
void jsl_journal__start_at(struct jsl_journal *j, const struct jsl_journal_snapshot *s);

#endif

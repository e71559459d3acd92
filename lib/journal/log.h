/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_JOURNAL_LOG_H
#define JSL_JOURNAL_LOG_H

/*
 * The log in memory: the entries after `base`, without gaps. A snapshot has the entries
 * up to `base`.
 *
 * An epoch has one leader, which appends after all entries that it has. So epochs never
 * decrease along a log. Two logs of one history that have the same epoch at an index are
 * equal up to that index (Raft's log matching property).
 */

#include "journal/journal.h"

/* The bytes that an entry with @data counts for in all limits. */
static inline uint64_t jsl_journal__cost(const struct jsl_blob *data)
{
	return jsl_blob_len(data) + 64;
}

/* Entry i is at slots[first + i - base.index - 1]. */
struct jsl_journal__log {
	struct jsl_journal_position base; /* the position before the first entry */
	uint64_t base_end;		  /* bytes of the log up to there */
	struct jsl_journal_entry *slots;
	size_t first, n, cap;
};

void jsl_journal__log_deinit(struct jsl_journal__log *l);

/* The last entry, or the base of an empty log. */
struct jsl_journal_position jsl_journal__log_last(const struct jsl_journal__log *l);

static inline uint64_t jsl_journal__last_index(const struct jsl_journal__log *l)
{
	return l->base.index + l->n;
}

/* The entry at @index, or NULL. */
const struct jsl_journal_entry *jsl_journal__log_get(const struct jsl_journal__log *l,
						     uint64_t index);

/* The epoch of the entry or the base at @index; 0 if @index is outside the log. */
uint64_t jsl_journal__log_epoch(const struct jsl_journal__log *l, uint64_t index);

/* Bytes of the log up to and including @index. Only differences have a meaning. */
uint64_t jsl_journal__log_end(const struct jsl_journal__log *l, uint64_t index);

/* Bytes of the entries in memory after @after, up to and including @to. */
uint64_t jsl_journal__log_bytes(const struct jsl_journal__log *l, uint64_t after,
				uint64_t to);

/* Bytes of all entries in memory after @after. */
uint64_t jsl_journal__log_tail(const struct jsl_journal__log *l, uint64_t after);

/* Appends a copy of @e. Returns 0 or -ENOMEM. Pointers to entries become invalid. */
int jsl_journal__log_append(struct jsl_journal__log *l,
			    const struct jsl_journal_entry *e);
void jsl_journal__log_set_duplicate(struct jsl_journal__log *l, uint64_t index);

/* Removes all entries after @last. */
void jsl_journal__log_truncate(struct jsl_journal__log *l, uint64_t last);

/* Removes all entries up to and including @index. */
void jsl_journal__log_trim(struct jsl_journal__log *l, uint64_t index);

/* Removes all entries, and makes @at the base. */
void jsl_journal__log_reset(struct jsl_journal__log *l, struct jsl_journal_position at);

/* How many entries from @from to @to fit into @max bytes. The first always fits. */
size_t jsl_journal__log_batch(const struct jsl_journal__log *l, uint64_t from,
			      uint64_t to, uint64_t max);

/* Writes the last position of each epoch up to index @last, newest first. Returns their
 * number. They describe the log well enough for jsl_journal__log_match(). */
size_t
jsl_journal__log_epoch_ends(const struct jsl_journal__log *l, uint64_t last,
			    struct jsl_journal_position ret_ends[JSL_JOURNAL_EPOCHS_MAX]);

/* The last index up to which @l equals the log with the epoch ends @ends; 0: unknown. */
uint64_t jsl_journal__log_match(const struct jsl_journal__log *l,
				const struct jsl_journal_position *ends, size_t n);

#endif

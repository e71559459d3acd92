/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_STORE_LEADER_CAPACITY_H
#define JSL_STORE_LEADER_CAPACITY_H

/*
 * Bounds the size of the state, and deletes ended jobs after their keep_ms.
 *
 * S15. The state never exceeds its capacity, max_bytes. Above 90 % the leader evicts the
 * oldest ended jobs of the owner with the most bytes for its share. Functions and API
 * keys may use 25 %. A job is refused if it would take them and the unfinished jobs above
 * 75 %. The rest is for results, which would otherwise be evicted before anybody reads
 * them.
 *
 * S22. Keys leave 5 of those 25 % and 10 of those 75 % to the administrators. Each key
 * has a room for its functions, and one for its unfinished jobs. Results may fill free
 * space, but owners whose results exceed the room for their jobs lose them first.
 *
 * S33. The rows of private tasks may use 25 %, and count with the unfinished jobs. Each
 * student has a room for its rows. A job that fits into its row needs no such room.
 *
 * The listings of files may use an eighth. They have bounds of their own for each key.
 *
 * The sums include the commands in the outbox. A DELETE is appended before the command
 * that needs its space, so the bound holds after each entry.
 */

#include "app/store/leader/outbox.h"

/* The Retry-After of a request that waiting does not help. */
#define JSL_STORE_FUTILE_MS 3600000

/** The rooms of @key in bytes, in a store of @max_bytes. */
uint64_t jsl_store__jobs_room(const Store__ApiKey *key, uint64_t max_bytes);
uint64_t jsl_store__functions_room(const Store__ApiKey *key, uint64_t max_bytes);
uint64_t jsl_store__rows_room(const Store__ApiKey *key, uint64_t max_bytes);

/**
 * Adds the row of the student's @job to the @context of its SUBMIT, and sets extends_row
 * if the quotas allow it. If the row cannot hold the job, refuses @w and returns false.
 */
bool jsl_store__admit_row(struct jsl_store *s, struct jsl_store_waiter *w,
			  Store__Job *job, struct jsl_store_context *context);

/**
 * Evicts jobs to admit the command that @context describes. If it cannot fit, refuses @w
 * and returns false.
 */
bool jsl_store__admit(struct jsl_store *s, struct jsl_store_waiter *w,
		      const struct jsl_store_context *context);

/** Likewise for a command that may be large, but does not make the state grow. */
bool jsl_store__admit_without_room(struct jsl_store *s, struct jsl_store_waiter *w);

/** Evicts jobs for @wanted bytes of a result. Returns how many of them fit. */
uint64_t jsl_store__evict_for_result(struct jsl_store *s, uint64_t wanted);

/** Deletes the jobs whose keep_ms is over. */
void jsl_store__sweep(struct jsl_store *s);
uint64_t jsl_store__sweep_due(const struct jsl_store *s);

#endif

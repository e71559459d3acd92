/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_STORE_CAPACITY_H
#define JSL_STORE_CAPACITY_H

/*
 * Bounds the size of the state, and deletes ended jobs after their keep_ms.
 *
 * S15. The state never exceeds its capacity, max_bytes. Above 90 % the leader evicts the
 * oldest ended jobs of the owner with the most bytes for its share. Functions and API
 * keys may use 25 %. A job is refused if it would take them and the unfinished jobs above
 * 75 %. The rest is for results, which would otherwise be evicted before anybody reads
 * them.
 *
 * The sums include the commands in the outbox. A DELETE is appended before the command
 * that needs its space, so the bound holds after each entry.
 */

#include "app/store/rpc.h"

/**
 * Evicts jobs to admit @cost more bytes. If those cannot fit, refuses @w and returns
 * false. @catalog: they are for a function or an API key.
 */
bool jsl_store__admit(struct jsl_store *s, struct jsl_store_waiter *w, uint64_t cost,
		      bool catalog);

/** Evicts jobs for @wanted bytes of a result. Returns how many of them fit. */
uint64_t jsl_store__evict_for_result(struct jsl_store *s, uint64_t wanted);

/** Deletes the jobs whose keep_ms is over. */
void jsl_store__sweep(struct jsl_store *s);
uint64_t jsl_store__sweep_due(const struct jsl_store *s);

#endif

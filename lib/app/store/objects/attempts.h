/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_STORE_OBJECTS_ATTEMPTS_H
#define JSL_STORE_OBJECTS_ATTEMPTS_H

/*
 * The attempts that one row keeps, with their sources.
 *
 * S33. The best attempt has the most ok cases, and among those the lowest number. Any
 * version of a task may be wrong, so scores of different versions prove nothing about
 * each other. A row therefore keeps the best and the latest attempt of each version, and
 * every attempt that a regrade has covered, as far as its limits allow.
 */

#include "app/store/model/codec.h"

#define JSL_ATTEMPTS_MAX 6

struct jsl_attempt {
	Store__Attempt *meta;
	struct jsl_blob *request; /* shared with the student's job */
};

/* All zero: empty. */
struct jsl_attempts {
	/* The better ones first. The last slot is used only until the next trim. */
	struct jsl_attempt of[JSL_ATTEMPTS_MAX + 1];
	size_t n;
};

void jsl_attempts_deinit(struct jsl_attempts *kept);

/** The cost of keeping one attempt at @function (S15). @label may be NULL. */
uint64_t jsl_attempt_cost(const char *function, const char *label, size_t request_len);
uint64_t jsl_attempts_cost(const struct jsl_attempts *kept, const char *function);

/* Lookups return NULL if there is no such attempt. */
const struct jsl_attempt *jsl_attempts_find(const struct jsl_attempts *kept,
					    uint64_t number);
const struct jsl_attempt *jsl_attempts_latest(const struct jsl_attempts *kept);
const struct jsl_attempt *jsl_attempts_next_to_regrade(const struct jsl_attempts *kept);

/**
 * Adds an attempt, or replaces the attempt with the same number. Copies @meta and shares
 * @request. Returns 0 or -ENOMEM.
 */
int jsl_attempts_put(struct jsl_attempts *kept, const Store__Attempt *meta,
		     struct jsl_blob *request);

/**
 * Drops the attempts that S33 does not keep, and then the least important ones until at
 * most @max remain and cost at most @max_cost. The best attempt always stays.
 */
void jsl_attempts_trim(struct jsl_attempts *kept, const char *function, size_t max,
		       uint64_t max_cost);

#endif

/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_RUNNER_MASK_H
#define JSL_RUNNER_MASK_H

/*
 * Overwrites the values of a job's variables in its logs and traces with '*' (S28). A log
 * comes in lines, so each line of a value also counts as a value. Shorter values stay,
 * because "true" or "5432" would hide ordinary text.
 *
 * The program chooses both the values and the text. So the search is that of Aho and
 * Corasick (CACM 18(6), 1975), whose time does not grow with the number of values.
 */

#include <jsl/job.h>

#define JSL_RUNNER__MASK_MIN 8 /* bytes of the shortest value that is masked */

struct jsl_runner__mask;

/** How far the last bytes of a stream match a value. All zero at its start. */
struct jsl_runner__mask_cursor {
	uint32_t node;
};

/**
 * Make the mask (given) for the @n variables of @env, which have at most
 * JSL_SPEC_VARIABLES_BYTES_MAX bytes. It is NULL if no value is long enough. Returns 0 or
 * -ENOMEM.
 */
int jsl_runner__mask_new(struct jsl_runner__mask **ret_mask,
			 const struct jsl_variable *env, size_t n);
void jsl_runner__mask_free(struct jsl_runner__mask *mask);

/**
 * Mask the next @len bytes of a stream. Of a value that began in earlier bytes, only the
 * rest is masked. @mask may be NULL.
 */
void jsl_runner__mask_stream(const struct jsl_runner__mask *mask,
			     struct jsl_runner__mask_cursor *cursor, void *bytes,
			     size_t len);

/** Mask the texts in the @len bytes of a frame's @fields. An answer stays as it is. */
void jsl_runner__mask_fields(const struct jsl_runner__mask *mask, uint8_t *fields,
			     size_t len);

#endif

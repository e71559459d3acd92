/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_BASE_UTF8_H
#define JSL_BASE_UTF8_H

/*
 * Checks and repairs UTF-8 (RFC 3629). Overlong forms and surrogates are invalid.
 */

#include <jsl/job.h>

/**
 * Replace invalid bytes in @bytes by U+FFFD. *@ret_text (given) has *@ret_len bytes. It
 * is NULL if all of @bytes is valid.
 *
 * Returns 0 or -ENOMEM.
 */
int jsl_utf8_clean(const struct jsl_bytes *bytes, char **ret_text, size_t *ret_len);

/** The length of the valid UTF-8 at the start of @bytes. */
size_t jsl_utf8_valid(struct jsl_bytes bytes);

/** Whether all of @bytes is valid UTF-8. */
bool jsl_utf8_is_valid(struct jsl_bytes bytes);

/** The length of @bytes without an incomplete character, of up to 3 bytes, at the end. */
size_t jsl_utf8_whole(struct jsl_bytes bytes);

#endif

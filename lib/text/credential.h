/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_TEXT_CREDENTIAL_H
#define JSL_TEXT_CREDENTIAL_H

/*
 * Keeps credentials out of error messages. Users sometimes pass a secret where a file
 * name or another word is expected, and error messages end up in CI logs and bug reports.
 * Only the programs use these functions.
 */

#define JSL_CREDENTIAL_MASK "***"

/**
 * Returns @path if it is evidently a path, because its first component exists or it is
 * absolute and in lower case. Otherwise it may be the credential itself, and the result
 * is @instead.
 */
const char *jsl_credential_path(const char *path, const char *instead);

/** Masks the secret of each API key in the string @text, in place. */
void jsl_credential_mask_keys(char *text);

/** Removes the user name and password from the string @url, in place. */
void jsl_credential_strip_url(char *url);

#endif

/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_BASE_BLOB_H
#define JSL_BASE_BLOB_H

/* Functions for blobs that only the library uses. */

#include <jsl/blob.h>

/** Returns @a (taken) followed by @b (borrowed), or NULL without memory. If @a has no
 * other reference, it grows in place, which does not copy a large blob. */
struct jsl_blob *jsl_blob__join(struct jsl_blob *a, const struct jsl_blob *b);

#endif

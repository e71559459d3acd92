/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_STORE_MODEL_REFERENCES_H
#define JSL_STORE_MODEL_REFERENCES_H

/*
 * A reference is a field of a request that names a stored file. All code that checks or
 * holds the files of a request walks them here, so it misses no field (S26).
 *
 *	for (struct jsl_reference ref = {.request = r}; jsl_reference_next(&ref);)
 */

#include "app/store/model/codec.h"

#define JSL_REFERENCE_FIELD_MAX 64

struct jsl_reference {
	const Store__Request *request;
	const uint8_t *sha256; /* borrowed from the request */
	size_t part;	       /* 0: the request itself; 1: its first case, and so on */
	size_t next;	       /* the next place in that part */
};

/** Moves to the next reference with a valid hash. Returns false after the last one. */
bool jsl_reference_next(struct jsl_reference *ref);

/** The field as a client names it, like "cases[3].stdin_file". Returns @ret_text. */
const char *jsl_reference_field(const struct jsl_reference *ref,
				char ret_text[JSL_REFERENCE_FIELD_MAX]);

/** True if @r names a stored file. Nodes of 0.2 would ignore that field (W10). */
bool jsl_references_exist(const Store__Request *r);

/** True if each hash of @r is valid, and is not given beside the text that it replaces.
 */
bool jsl_references_are_sound(const Store__Request *r);

#endif

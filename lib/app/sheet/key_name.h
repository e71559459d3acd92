/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_SHEET_KEY_NAME_H
#define JSL_SHEET_KEY_NAME_H

/*
 * Derives the name of a key from the name of a person. Users keep their keys for years
 * and repeat the command, so the result for a name must never change between releases.
 */

#include <stdbool.h>

#define JSL_KEY_NAME_MAX   64 /* bytes, as the gateway allows */
#define JSL_KEY_PREFIX_MAX 32

struct jsl_key_name {
	char text[JSL_KEY_NAME_MAX + 1];
};

/** Whether the gateway accepts @text as the name of a key. */
bool jsl_is_key_name(const char *text);

/**
 * The name of the key for @name, which is UTF-8; "" if that has no letter or
 * digit. @prefix is "" or the name of a key, with at most JSL_KEY_PREFIX_MAX bytes.
 */
struct jsl_key_name jsl_key_name(const char *prefix, const char *name);

#endif

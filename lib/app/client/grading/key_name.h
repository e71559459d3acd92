/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_CLIENT_GRADING_KEY_NAME_H
#define JSL_CLIENT_GRADING_KEY_NAME_H

/*
 * Derives the name of a key from the name of a person. Users keep their keys for years
 * and repeat the command, so the result for a name must never change between releases.
 */

#include <stdbool.h>

#define CLIENT_KEY_NAME_MAX   64 /* bytes, as the gateway allows */
#define CLIENT_KEY_PREFIX_MAX 32

/** Whether the gateway accepts @text as the name of a key. */
bool client_is_key_name(const char *text);

/**
 * The name of the key (given) for @name, which is UTF-8; "" if that has no letter or
 * digit. @prefix is "" or the name of a key, with at most CLIENT_KEY_PREFIX_MAX bytes.
 */
char *client_key_name(const char *prefix, const char *name);

#endif

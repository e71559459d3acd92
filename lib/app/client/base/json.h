/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_CLIENT_BASE_JSON_H
#define JSL_CLIENT_BASE_JSON_H

/* Reads JSON values that may be missing or have an unexpected type. */

#include <jansson.h>

#include <jsl/job.h>

/**
 * The string @key of @object, or the exact bytes in @key_base64 if there are any. They
 * lie in @object or in *@ret_memory (given).
 */
struct jsl_bytes client_get_bytes(const json_t *object, const char *key,
				  const char *key_base64, char **ret_memory);

/** The string @key of @object (borrowed), or @other. */
const char *client_string(const json_t *object, const char *key, const char *other);

#define CLIENT_ID_MAX 24

/** The text of @id, which is a string if it has more than 63 bits. May use @text. */
const char *client_id_text(const json_t *id, char text[CLIENT_ID_MAX]);

#endif

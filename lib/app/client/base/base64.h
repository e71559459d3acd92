/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_CLIENT_BASE_BASE64_H
#define JSL_CLIENT_BASE_BASE64_H

/* Base64, for bytes that a JSON string cannot hold. */

#include <stddef.h>

/** Encode @data (of @len). The string is given. */
char *client_base64_encode(const void *data, size_t len);

/** Decode @text (of @len) into *@ret_data (given). Returns 0, or -EINVAL. */
int client_base64_decode(const char *text, size_t len, char **ret_data, size_t *ret_len);

#endif

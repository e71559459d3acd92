/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_CLIENT_BASE_BUFFER_H
#define JSL_CLIENT_BASE_BUFFER_H

/* A buffer that grows up to a limit. */

#include <stddef.h>

/** Start with zeros, and free @data at the end. */
struct client_buffer {
	char *data;
	size_t len, size;
};

/** Append bytes, and a NUL after them. Returns 0; -EMSGSIZE above @max; -ENOMEM. */
int client_buffer_add(struct client_buffer *b, const char *data, size_t len, size_t max);

#endif

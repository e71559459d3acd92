/* SPDX-License-Identifier: BSD-2-Clause */
/* A buffer that grows up to a limit; see buffer.h. */

#include "config.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "app/client/base/buffer.h"

int client_buffer_add(struct client_buffer *b, const char *data, size_t len, size_t max)
{
	if (len > max - b->len)
		return -EMSGSIZE;
	if (b->len + len >= b->size) {
		size_t size = 2 * (b->len + len) + 1;
		char *grown = realloc(b->data, size);

		if (grown == NULL)
			return -ENOMEM;
		b->data = grown;
		b->size = size;
	}
	memcpy(b->data + b->len, data, len);
	b->len += len;
	b->data[b->len] = '\0';
	return 0;
}

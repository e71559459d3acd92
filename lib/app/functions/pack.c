/* SPDX-License-Identifier: BSD-2-Clause */
/* Encodes a direct request; see pack.h. */

#include <stdlib.h>

#include "app/functions/pack.h"
#include "base/cleanup.h"

struct jsl_blob *jsl_message_pack(uint8_t kind, const ProtobufCMessage *message)
{
	size_t len = 1 + protobuf_c_message_get_packed_size(message);
	jsl_autofree uint8_t *bytes = malloc(len);

	if (bytes == NULL)
		return NULL;
	bytes[0] = kind;
	(void)protobuf_c_message_pack(message, bytes + 1);
	return jsl_blob_new(bytes, len);
}

/* SPDX-License-Identifier: BSD-2-Clause */
/* The messages of the store; see codec.h. */

#include <string.h>

#include "app/store/model/codec.h"

#define LETTERS "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz"

const char *jsl_store_status_str(uint32_t status)
{
	switch (status) {
	case JSL_STORE_WAITING: return "waiting";
	case JSL_STORE_RUNNING: return "running";
	case JSL_STORE_WRONG_ANSWER: return "wrong_answer";
	case JSL_STORE_SKIPPED: return "skipped";
	default: return jsl_status_str((enum jsl_status)status);
	}
}

struct jsl_blob *jsl_store_pack(const ProtobufCMessage *message)
{
	struct jsl_blob *blob =
		jsl_blob_new(NULL, protobuf_c_message_get_packed_size(message));

	if (blob != NULL)
		protobuf_c_message_pack(message, jsl_blob_fill(blob));
	return blob;
}

void *jsl_store_unpack(const ProtobufCMessageDescriptor *type, ProtobufCBinaryData bytes)
{
	return protobuf_c_message_unpack(type, NULL, bytes.len, bytes.data);
}

void *jsl_store_copy(const ProtobufCMessage *message)
{
	jsl_autounref struct jsl_blob *packed = jsl_store_pack(message);

	if (packed == NULL)
		return NULL;
	return jsl_store_unpack(message->descriptor, jsl_store_bytes(packed));
}

size_t jsl_store_count_values(const ProtobufCMessage *message,
			      const ProtobufCFieldDescriptor *field)
{
	const char *base = (const char *)message;
	protobuf_c_boolean has = true;
	const void *pointer;
	size_t n;

	if (field->label == PROTOBUF_C_LABEL_REPEATED) {
		memcpy(&n, base + field->quantifier_offset, sizeof(n));
		return n;
	}
	if (field->type == PROTOBUF_C_TYPE_MESSAGE ||
	    field->type == PROTOBUF_C_TYPE_STRING) {
		memcpy(&pointer, base + field->offset, sizeof(pointer));
		return pointer != NULL;
	}
	if (field->label == PROTOBUF_C_LABEL_OPTIONAL)
		memcpy(&has, base + field->quantifier_offset, sizeof(has));
	return has ? 1 : 0;
}

void jsl_store_release(void *message)
{
	if (message != NULL)
		protobuf_c_message_free_unpacked(message, NULL);
}

uint64_t jsl_store_hash(uint64_t seed, const void *data, size_t len)
{
	const uint8_t *bytes = data;
	uint64_t hash = seed;

	for (size_t i = 0; i < len; i++)
		hash = (hash ^ bytes[i]) * UINT64_C(0x100000001b3);
	return hash >> 1;
}

bool jsl_store_same(ProtobufCBinaryData a, ProtobufCBinaryData b)
{
	return a.len == b.len && (a.len == 0 || memcmp(a.data, b.data, a.len) == 0);
}

bool jsl_alias_is_name(const char *text)
{
	size_t len = strspn(text, LETTERS "0123456789._-");

	return strspn(text, LETTERS) > 0 && len <= JSL_STORE_ALIAS_MAX &&
	       text[len] == '\0';
}

const Store__Alias *jsl_alias_find(Store__Alias *const *aliases, size_t n,
				   const char *name)
{
	for (size_t i = 0; i < n; i++)
		if (strcmp(aliases[i]->name, name) == 0)
			return aliases[i];
	return NULL;
}

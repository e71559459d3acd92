/* SPDX-License-Identifier: BSD-2-Clause */
/* Finds the member of a message that a field stands for; see fields.h. */

#include "config.h"

#include <assert.h>

#include "app/gateway/parse/fields.h"

const ProtobufCFieldDescriptor *jsl_field_member(const struct jsl_field *f,
						 const ProtobufCMessage *m)
{
	const ProtobufCFieldDescriptor *d =
		protobuf_c_message_descriptor_get_field_by_name(
			m->descriptor, f->member != NULL ? f->member : f->name);

	assert(d != NULL);
	return d;
}

void *jsl_field_at(const struct jsl_field *f, const ProtobufCMessage *m)
{
	return (char *)m + jsl_field_member(f, m)->offset;
}

bool jsl_field_is_set(const struct jsl_field *f, const ProtobufCMessage *m)
{
	const ProtobufCFieldDescriptor *d = jsl_field_member(f, m);
	const void *at = jsl_field_at(f, m),
		   *has = (const char *)m + d->quantifier_offset;

	if (d->quantifier_offset != 0)
		return *(const protobuf_c_boolean *)has;
	switch (d->type) {
	case PROTOBUF_C_TYPE_MESSAGE: return *(void *const *)at != NULL;
	case PROTOBUF_C_TYPE_STRING:
		return *(char *const *)at != NULL &&
		       (**(char *const *)at != '\0' || f->kind == JSL_FIELD_SCHEDULE);
	case PROTOBUF_C_TYPE_UINT32: return *(const uint32_t *)at != 0;
	default: return true;
	}
}

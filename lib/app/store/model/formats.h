/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_STORE_MODEL_FORMATS_H
#define JSL_STORE_MODEL_FORMATS_H

/*
 * Finds the store format that a request needs.
 *
 * S17. An older node skips the fields that it does not know. So a gateway sends a request
 * only to a leader that knows its format, and the leader accepts it only when all voters
 * do. The number of a field in proto/store.proto tells its format: 300 to 399 are format
 * 3, and so on. A new field therefore needs no code for upgrades.
 *
 * The fields of formats 1 and 2 share the lower numbers. They count as format 1 here, and
 * the code that uses a field of format 2 checks the format itself.
 */

#include "app/store/model/codec.h"

struct jsl_formats_need {
	uint32_t format;
	const char *field; /* a field of that format (static); NULL for format 1 */
};

/** The newest format among the fields that are set in @message, at any depth. */
struct jsl_formats_need jsl_formats_need(const ProtobufCMessage *message);

/** The name by which clients know @field (static). */
const char *jsl_formats_field_name(const ProtobufCFieldDescriptor *field);

/** The release that introduced @format, such as "0.4". */
const char *jsl_formats_release(uint32_t format);

#endif

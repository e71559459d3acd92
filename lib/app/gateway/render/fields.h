/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_GATEWAY_RENDER_FIELDS_H
#define JSL_GATEWAY_RENDER_FIELDS_H

/* Writes messages of store.proto as JSON, by the same tables that the reader uses. */

#include <jansson.h>

#include "app/gateway/parse/fields.h"

/** The members of @m that are set, as the reader takes them (given); or NULL. */
json_t *jsl_fields_json(const struct jsl_field *fields, const ProtobufCMessage *m);

/** The digits of @sha256, or null if it is empty (given); or NULL. */
json_t *jsl_fields_sha256_json(ProtobufCBinaryData sha256);

/** "NAME@3", or "NAME" for version 0 (given); or NULL. */
json_t *jsl_fields_function_json(const char *name, uint64_t version);

/** Adds all @fields to *@o, with defaults. They are numbers, words, booleans or objects.
 */
void jsl_fields_add_json(json_t **o, const struct jsl_field *fields,
			 const ProtobufCMessage *m);

/** The word at @index of the request's field @name, or null (given); or NULL. */
json_t *jsl_fields_word_json(const char *name, uint32_t index);

#endif

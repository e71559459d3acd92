/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_GATEWAY_HANDLERS_SCHEMAS_H
#define JSL_GATEWAY_HANDLERS_SCHEMAS_H

/*
 * The JSON Schemas of /openapi.json. Each result is given, or NULL without memory.
 */

#include "app/gateway/parse/fields.h"

/** All schemas that have names. */
json_t *jsl_schemas_all(void);

/**
 * The schema of @type: a type of JSON, "time", "id" or the name of a schema. "[]" before
 * a type makes an array of it, and "?" also allows null.
 */
json_t *jsl_schemas_type(const char *type);

json_t *jsl_schemas_field(const struct jsl_field *f);

#endif

/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_GATEWAY_RENDER_DUMP_H
#define JSL_GATEWAY_RENDER_DUMP_H

/* Serializes the JSON body of a response. */

#include <jansson.h>

#include <jsl/blob.h>

#define JSL_JSON_FLAGS (JSON_COMPACT | JSON_REAL_PRECISION(15))

/**
 * Returns the text of json_dumps() with JSL_JSON_FLAGS and a newline (given), or NULL
 * without memory. @value (taken) must not contain itself. If it is NULL, so is the
 * result.
 */
struct jsl_blob *jsl_json_body(json_t *value);

#endif

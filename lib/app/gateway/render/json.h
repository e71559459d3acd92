/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_GATEWAY_RENDER_JSON_H
#define JSL_GATEWAY_RENDER_JSON_H

/*
 * The parts of JSON answers. Each json_t that a function returns is given, or NULL
 * without memory.
 */

#include <jansson.h>

#include "app/gateway/answer.h"

#define JSL_JSON_FLAGS (JSON_COMPACT | JSON_REAL_PRECISION(15))

/** An integer; above 2^63 - 1, a string. */
json_t *jsl_json_integer(uint64_t n);

/** Strings in which U+FFFD replaces invalid UTF-8. A @text of NULL is "". */
json_t *jsl_json_bytes(struct jsl_bytes b);
json_t *jsl_json_text(const char *text);

json_t *jsl_json_base64(struct jsl_bytes bytes);

/** Set the fields of an answer of /compileandrun in @o. Returns 0 or -1. */
int jsl_json_result(json_t *o, const struct jsl_answer *a, const struct jsl_result *r,
		    bool cached);

/*
 * These take *@o and @value. A failure frees both and makes *@o NULL, so one check at the
 * end is enough.
 */
static inline void jsl_json__check(json_t **o, int r)
{
	if (r != 0) {
		json_decref(*o);
		*o = NULL;
	}
}

static inline void jsl_json_set(json_t **o, const char *key, json_t *value)
{
	jsl_json__check(o, json_object_set_new(*o, key, value));
}

static inline void jsl_json_append(json_t **o, json_t *value)
{
	jsl_json__check(o, json_array_append_new(*o, value));
}

static inline void jsl_json_merge(json_t **o, json_t *value)
{
	jsl_json__check(o, json_object_update_new(*o, value));
}

#endif

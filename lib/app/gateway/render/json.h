/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_GATEWAY_RENDER_JSON_H
#define JSL_GATEWAY_RENDER_JSON_H

/*
 * The parts of JSON answers. Each json_t that a function returns is given, or NULL
 * without memory.
 */

#include <jansson.h>

#include <jsl/node.h>

#include "app/gateway/render/dump.h"
#include "app/gateway/render/outcome.h"

/** An integer; above 2^63 - 1, a string. */
json_t *jsl_json_integer(uint64_t n);

/** Strings in which U+FFFD replaces invalid UTF-8. A @text of NULL is "". */
json_t *jsl_json_bytes(struct jsl_bytes b);
json_t *jsl_json_text(const char *text);

/** An array of such strings. */
json_t *jsl_json_texts(char *const *texts, size_t n);

json_t *jsl_json_base64(struct jsl_bytes bytes);

/** Sets @key to @bytes as text. If they are not UTF-8, KEY_base64 has them exactly. */
void jsl_json_set_bytes(json_t **o, const char *key, struct jsl_bytes bytes);

/** The id, the role and the address of a node. */
json_t *jsl_json_node(const struct jsl_node_info *info);

enum jsl_json_result_flags {
	JSL_JSON_OUTPUTS = 1, /* with result, stdout and stderr */
	JSL_JSON_CACHED = 2
};

/** The fields that all results have. Without an @id, only those that a case has. */
json_t *jsl_json_result(const char *id, uint32_t status, const struct jsl_execution *e,
			const struct jsl_result *r, unsigned int flags);

/** A problem document (RFC 9457), with the fields of @more (taken) unless it is NULL. */
json_t *jsl_json_problem(int status, const char *code, const char *detail, json_t *more);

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

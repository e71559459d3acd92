/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Serializes JSON; see dump.h. json_dumps() decodes every character of every key, and
 * calls snprintf() for each number, array and object, which is slow for responses with
 * many small fields. So this file writes the structure and the trivial values, and leaves
 * escapes and fractions to jansson.
 */

#include "config.h"

#include <math.h>
#include <stdbool.h>
#include <stdlib.h>
#include <string.h>

#include "app/gateway/render/dump.h"
#include "base/util.h"

#define INITIAL_BYTES 1024

struct text {
	char *data;
	size_t len, capacity;
	bool failed;
};

static bool grow(struct text *t, size_t len)
{
	size_t capacity = jsl_max(2 * t->capacity, t->len + len + INITIAL_BYTES);
	char *data = realloc(t->data, capacity);

	if (data == NULL) {
		t->failed = true;
		return false;
	}
	t->data = data;
	t->capacity = capacity;
	return true;
}

static inline void add(struct text *t, const char *bytes, size_t len)
{
	if (len >= t->capacity - t->len && !grow(t, len))
		return;
	memcpy(t->data + t->len, bytes, len);
	t->len += len;
}

static inline void add_token(struct text *t, const char *token)
{
	add(t, token, strlen(token));
}

static int on_jansson_output(const char *bytes, size_t len, void *arg)
{
	struct text *t = arg;

	add(t, bytes, len);
	return t->failed ? -1 : 0;
}

static void add_with_jansson(struct text *t, const json_t *value)
{
	if (json_dump_callback(value, on_jansson_output, t,
			       JSL_JSON_FLAGS | JSON_ENCODE_ANY) < 0)
		t->failed = true;
}

/* Returns false and adds nothing unless @string is ASCII that needs no escapes. */
static bool add_plain_string(struct text *t, const char *string, size_t len)
{
	for (size_t i = 0; i < len; i++)
		if (string[i] < ' ' || string[i] > '~' || string[i] == '"' ||
		    string[i] == '\\')
			return false;
	add_token(t, "\"");
	add(t, string, len);
	add_token(t, "\"");
	return true;
}

static void add_key(struct text *t, const char *key)
{
	if (!add_plain_string(t, key, strlen(key))) {
		json_auto_t *string = json_string(key);

		add_with_jansson(t, string);
	}
	add_token(t, ":");
}

static void add_number(struct text *t, const json_t *number)
{
	double value = json_number_value(number);
	char digits[JSL_DECIMAL_MAX];

	if (json_is_integer(number) && value >= 0) {
		(void)jsl_decimal((uint64_t)json_integer_value(number), digits);
		add_token(t, digits);
	} else if (fpclassify(value) == FP_ZERO && !signbit(value)) {
		add_token(t, "0.0");
	} else {
		add_with_jansson(t, number);
	}
}

static void add_value(struct text *t, json_t *value);

static void add_object(struct text *t, json_t *object)
{
	void *it = json_object_iter(object);

	add_token(t, "{");
	while (it != NULL) {
		add_key(t, json_object_iter_key(it));
		add_value(t, json_object_iter_value(it));
		it = json_object_iter_next(object, it);
		if (it != NULL)
			add_token(t, ",");
	}
	add_token(t, "}");
}

static void add_array(struct text *t, const json_t *array)
{
	add_token(t, "[");
	for (size_t i = 0; i < json_array_size(array); i++) {
		if (i > 0)
			add_token(t, ",");
		add_value(t, json_array_get(array, i));
	}
	add_token(t, "]");
}

static void add_value(struct text *t, json_t *value)
{
	switch (json_typeof(value)) {
	case JSON_OBJECT: add_object(t, value); break;
	case JSON_ARRAY: add_array(t, value); break;
	case JSON_INTEGER:
	case JSON_REAL: add_number(t, value); break;
	case JSON_TRUE: add_token(t, "true"); break;
	case JSON_FALSE: add_token(t, "false"); break;
	case JSON_NULL: add_token(t, "null"); break;
	case JSON_STRING:
		if (!add_plain_string(t, json_string_value(value),
				      json_string_length(value)))
			add_with_jansson(t, value);
		break;
	}
}

struct jsl_blob *jsl_json_body(json_t *value)
{
	struct text t = {0};
	struct jsl_blob *body;

	if (value == NULL)
		return NULL;
	add_value(&t, value);
	add_token(&t, "\n");
	json_decref(value);
	body = t.failed ? NULL : jsl_blob_new(t.data, t.len);
	free(t.data);
	return body;
}

/* SPDX-License-Identifier: BSD-2-Clause */
/* Messages as JSON; see fields.h. */

#include "config.h"

#include <string.h>

#include "app/gateway/parse/variables.h"
#include "app/gateway/render/fields.h"
#include "app/gateway/render/json.h"
#include "base/utf8.h"
#include "base/util.h"
#include "text/timestamp.h"

static struct jsl_bytes bytes_of(const ProtobufCBinaryData *b)
{
	return (struct jsl_bytes){b->data, b->len};
}

/* Of the rows with one member, the first that can hold the value writes it. */
static bool can_hold(const struct jsl_field *f, const void *at)
{
	if (f->kind == JSL_FIELD_SOURCE) {
		static const struct jsl_field name = {.name = "name"};
		const Store__Files *files = *(void *const *)at;

		return files->n_of == 1 && !jsl_field_is_set(&name, &files->of[0]->base);
	}
	if (f->kind == JSL_FIELD_WORD)
		return *(const uint32_t *)at <= f->max;
	return f->kind != JSL_FIELD_BYTES || jsl_utf8_is_valid(bytes_of(at));
}

static json_t *item_json(const struct jsl_field *f, const ProtobufCMessage *item)
{
	json_auto_t *o = jsl_fields_json(f->of, item);

	if (f->abbreviates && json_object_size(o) == 1)
		return json_incref(json_object_get(o, f->of->name));
	return json_incref(o);
}

static json_t *list_json(const struct jsl_field *f, const ProtobufCMessage *list)
{
	const ProtobufCFieldDescriptor *d = list->descriptor->fields;
	json_t *array = json_array();
	const void *items;
	size_t n;

	memcpy(&n, (const char *)list + d->quantifier_offset, sizeof(n));
	memcpy(&items, (const char *)list + d->offset, sizeof(items));
	for (size_t i = 0; i < n; i++) {
		const ProtobufCBinaryData *strings = items;
		void *const *objects = items;

		if (f->of != NULL)
			jsl_json_append(&array, item_json(f, objects[i]));
		else if (d->type == PROTOBUF_C_TYPE_STRING)
			jsl_json_append(&array, jsl_json_text(objects[i]));
		else
			jsl_json_append(&array, jsl_json_bytes(bytes_of(&strings[i])));
	}
	return array;
}

json_t *jsl_fields_function_json(const char *name, uint64_t version)
{
	return version == 0 ? jsl_json_text(name)
			    : json_sprintf("%s@%llu", name, (unsigned long long)version);
}

json_t *jsl_fields_sha256_json(ProtobufCBinaryData sha256)
{
	char text[2 * JSL_STORE_HASH_LEN + 1];

	if (sha256.len != JSL_STORE_HASH_LEN)
		return json_null();
	jsl_hex(sha256.data, sha256.len, text);
	return json_string(text);
}

static json_t *qualified_json(const char *name, const ProtobufCMessage *m)
{
	static const struct jsl_field version = {.name = "version"},
				      alias = {.name = "alias"};

	if (jsl_field_is_set(&alias, m))
		return json_sprintf("%s@%s", name, *(char **)jsl_field_at(&alias, m));
	return jsl_fields_function_json(name, *(uint64_t *)jsl_field_at(&version, m));
}

/* S28: the values stay hidden. */
static json_t *variables_json(const Store__Variables *env)
{
	json_t *o = json_object();

	for (size_t i = 0; i < env->n_of; i++)
		jsl_json_set(&o, env->of[i]->name,
			     env->of[i]->value != NULL ? json_string(JSL_VARIABLES_HIDDEN)
						       : json_null());
	return o;
}

/* A later release may have more words. */
static json_t *word_json(const struct jsl_field *f, uint32_t index)
{
	return index <= f->max ? json_string(f->words[index]) : json_null();
}

json_t *jsl_fields_word_json(const char *name, uint32_t index)
{
	const struct jsl_field *f = jsl_fields_request;

	while (strcmp(f->name, name) != 0)
		f++;
	return word_json(f, index);
}

static json_t *time_json(uint64_t ms)
{
	char text[JSL_TIMESTAMP_MAX];

	return ms != 0 ? json_string(jsl_timestamp_format_short(ms * 1000, text))
		       : json_null();
}

static json_t *nullable_json(const char *text)
{
	return text[0] != '\0' ? jsl_json_text(text) : json_null();
}

static json_t *value_json(const struct jsl_field *f, const ProtobufCMessage *m)
{
	void *at = jsl_field_at(f, m);

	switch (f->kind) {
	case JSL_FIELD_NUMBER: return json_integer(*(uint32_t *)at);
	case JSL_FIELD_REAL: return json_real(*(double *)at);
	case JSL_FIELD_BOOL: return json_boolean(*(protobuf_c_boolean *)at);
	case JSL_FIELD_TEXT: return jsl_json_text(*(char **)at);
	case JSL_FIELD_SCHEDULE: return nullable_json(*(char **)at);
	case JSL_FIELD_ZONE: return nullable_json((*(Store__TimeZone **)at)->name);
	case JSL_FIELD_TIME: return time_json(*(uint64_t *)at);
	case JSL_FIELD_WORD: return word_json(f, *(uint32_t *)at);
	case JSL_FIELD_FUNCTION: return qualified_json(*(char **)at, m);
	case JSL_FIELD_BYTES: return jsl_json_bytes(bytes_of(at));
	case JSL_FIELD_BASE64: return jsl_json_base64(bytes_of(at));
	case JSL_FIELD_SHA256: return jsl_fields_sha256_json(*(ProtobufCBinaryData *)at);
	case JSL_FIELD_SOURCE:
		return jsl_json_bytes(bytes_of(&(*(Store__Files **)at)->of[0]->text));
	case JSL_FIELD_VARIABLES: return variables_json(*(void **)at);
	case JSL_FIELD_OBJECT: return jsl_fields_json(f->of, *(void **)at);
	case JSL_FIELD_LIST: return list_json(f, *(void **)at);
	}
	return NULL;
}

/* A required member always has a value, also beside a row that stands instead of it. */
static bool is_replaced(const struct jsl_field *f, const ProtobufCMessage *m)
{
	for (const struct jsl_field *by = f + 1; by->name != NULL; by++)
		if (by->instead_of != NULL &&
		    strcmp(by->instead_of, jsl_field_member(f, m)->name) == 0 &&
		    jsl_field_is_set(by, m))
			return true;
	return false;
}

json_t *jsl_fields_json(const struct jsl_field *fields, const ProtobufCMessage *m)
{
	const void *written = NULL;
	json_t *o = json_object();

	for (const struct jsl_field *f = fields; f->name != NULL; f++) {
		const void *at = jsl_field_at(f, m);

		if (at == written || !jsl_field_is_set(f, m) || !can_hold(f, at) ||
		    is_replaced(f, m))
			continue;
		jsl_json_set(&o, f->name, value_json(f, m));
		written = at;
	}
	return o;
}

void jsl_fields_add_json(json_t **o, const struct jsl_field *fields,
			 const ProtobufCMessage *m)
{
	for (const struct jsl_field *f = fields; f->name != NULL; f++) {
		if (f->kind == JSL_FIELD_OBJECT && !jsl_field_is_set(f, m))
			jsl_json_set(o, f->name, json_object());
		else if (f->kind == JSL_FIELD_LIST && !jsl_field_is_set(f, m))
			jsl_json_set(o, f->name, json_array());
		else
			jsl_json_set(o, f->name, value_json(f, m));
	}
}

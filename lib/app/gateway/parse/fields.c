/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The tables of fields, their rules, and messages as JSON; see fields.h.
 */

#include "config.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include <jsl/runner.h>

#include "app/gateway/functions/log_merge.h"
#include "app/gateway/parse/fields.h"
#include "app/gateway/parse/form.h"
#include "app/gateway/parse/variables.h"
#include "app/gateway/render/json.h"
#include "app/store/state/aliases.h"
#include "base/utf8.h"
#include "base/util.h"

#define WEEK_MS	  604800000
#define JOBS_MAX  1000000 /* in a quota */
#define ROOM_MAX  1000	  /* MiB; the highest journal-mb */
#define LABEL_MAX 100	  /* characters */
#define CLASS_MAX 255	  /* bytes */
#define DIGITS	  "0123456789"
#define ALNUM	  DIGITS "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz"

/* ---- rules ---- */

bool jsl_fields_is_name(const char *text)
{
	size_t len = strspn(text, ALNUM "._-");

	return strspn(text, ALNUM) > 0 && len <= JSL_FIELDS_NAME_MAX && text[len] == '\0';
}

bool jsl_fields_is_label(const char *text)
{
	size_t n = jsl_utf8_count(text);

	for (const unsigned char *p = (const unsigned char *)text; *p != '\0'; p++)
		if (*p < 0x20 || *p == 0x7f || (*p == 0xc2 && p[1] < 0xa0))
			return false;
	return n > 0 && n <= LABEL_MAX &&
	       jsl_utf8_is_valid((struct jsl_bytes){text, strlen(text)});
}

static bool is_owner(const char *text)
{
	return jsl_fields_is_name(text) || strcmp(text, JSL_STORE_ADMIN_NAME) == 0;
}

static bool is_path(const char *text)
{
	return jsl_form_is_path((struct jsl_bytes){text, strlen(text)});
}

/* True if the @len bytes of @text are letters, digits and @signs, or beyond ASCII. */
static bool is_java_name(const char *text, size_t len, const char *signs)
{
	for (size_t i = 0; i < len && i < CLASS_MAX; i++)
		if ((unsigned char)text[i] < 0x80 && strchr(ALNUM, text[i]) == NULL &&
		    strchr(signs, text[i]) == NULL)
			return false;
	return len > 0 && len <= CLASS_MAX &&
	       jsl_utf8_is_valid((struct jsl_bytes){text, len});
}

static bool is_class(const char *text)
{
	return is_java_name(text, strlen(text), "._$");
}

static bool is_handler(const char *text)
{
	const char *colons = strstr(text, "::");

	if (colons == NULL)
		return is_class(text);
	return strlen(text) <= CLASS_MAX &&
	       is_java_name(text, (size_t)(colons - text), "._$") &&
	       is_java_name(colons + 2, strlen(colons + 2), "_$");
}

static bool is_status(const char *text)
{
	for (uint32_t i = JSL_STATUS_OK; i <= JSL_STORE_SKIPPED; i++)
		if (strcmp(text, jsl_store_status_str(i)) == 0)
			return true;
	return strcmp(text, "failed") == 0;
}

static bool is_unfinished(const char *text)
{
	return strcmp(text, jsl_store_status_str(JSL_STORE_WAITING)) == 0 ||
	       strcmp(text, jsl_store_status_str(JSL_STORE_RUNNING)) == 0;
}

bool jsl_fields_number(const char *text, uint64_t *ret_n)
{
	*ret_n = strtoull(text, NULL, 10);
	return text[0] != '\0' && text[strspn(text, DIGITS)] == '\0' &&
	       *ret_n <= INT64_MAX;
}

bool jsl_fields_qualifier(const char *text, struct jsl_qualifier *ret_qualifier)
{
	*ret_qualifier = (struct jsl_qualifier){0};
	if (!jsl_alias_is_name(text))
		return jsl_fields_number(text, &ret_qualifier->version) &&
		       ret_qualifier->version != 0;
	strcpy(ret_qualifier->alias, text);
	return true;
}

bool jsl_fields_function(char *text, struct jsl_qualifier *ret_qualifier)
{
	char *at = strchr(text, '@');

	*ret_qualifier = (struct jsl_qualifier){0};
	if (at != NULL) {
		*at = '\0';
		if (!jsl_fields_qualifier(at + 1, ret_qualifier))
			return false;
	}
	return jsl_fields_is_name(text);
}

bool jsl_fields_place(const char *text, struct jsl_place *ret_place)
{
	size_t len = strcspn(text, "~");

	if (text[len] == '\0' || len > JSL_FIELDS_NAME_MAX)
		return false;
	memcpy(ret_place->name, text, len);
	ret_place->name[len] = '\0';
	return jsl_fields_is_name(ret_place->name) &&
	       jsl_fields_number(text + len + 1, &ret_place->number);
}

static bool is_place(const char *text)
{
	struct jsl_place place;

	return jsl_fields_place(text, &place);
}

/* ---- tables ---- */

#define LABEL .is_ok = jsl_fields_is_label, .rule = "1 to 100 printable characters"
#define PATH  .is_ok = is_path, .rule = JSL_FIELDS_PATH_RULE

static const char *const ways_to_compare[] = {"lines", "exact", "words"};
const char *const jsl_fields_access[] = {"keys", "owner", "public"};
const char *const jsl_fields_events[] = {"json", "http-1.0", "http-2.0"};

static const struct jsl_field source_fields[] = {
	{"name", .kind = JSL_FIELD_TEXT, PATH},
	{"text", .kind = JSL_FIELD_BYTES, .required = true},
	{0},
};

static const struct jsl_field file_fields[] = {
	{"name", .kind = JSL_FIELD_TEXT, PATH, .required = true},
	{"text", .kind = JSL_FIELD_BYTES, .required = true},
	{"text_base64", .kind = JSL_FIELD_BASE64, .member = "text"},
	{"file", .kind = JSL_FIELD_SHA256, .instead_of = "text"},
	{0},
};

static const struct jsl_field jar_fields[] = {
	{"file", .kind = JSL_FIELD_SHA256, .required = true},
	{"name", .kind = JSL_FIELD_TEXT, PATH},
	{0},
};

static const struct jsl_field case_fields[] = {
	{"name", .kind = JSL_FIELD_TEXT, LABEL},
	{"args", .kind = JSL_FIELD_LIST, .max = JSL_SPEC_ARGS_MAX},
	{"stdin", .kind = JSL_FIELD_BYTES, .member = "input"},
	{"stdin_base64", .kind = JSL_FIELD_BASE64, .member = "input"},
	{"stdin_file", .kind = JSL_FIELD_SHA256, .member = "input_file",
	 .instead_of = "input"},
	{"expected", .kind = JSL_FIELD_BYTES},
	{"expected_base64", .kind = JSL_FIELD_BASE64, .member = "expected"},
	{"expected_file", .kind = JSL_FIELD_SHA256, .instead_of = "expected"},
	{"sample", .kind = JSL_FIELD_BOOL},
	{"files", .kind = JSL_FIELD_LIST, .max = JSL_SPEC_FILES_MAX, .of = file_fields},
	{"limits", .kind = JSL_FIELD_OBJECT, .of = jsl_fields_limits},
	{0},
};

const struct jsl_field jsl_fields_limits[] = {
	{"compile_wall_ms", .kind = JSL_FIELD_NUMBER, .header = "JSL-Compile-Wall-Ms",
	 .min = 1, .max = UINT32_MAX},
	{"wall_ms", .kind = JSL_FIELD_NUMBER, .header = "JSL-Wall-Ms", .min = 1,
	 .max = UINT32_MAX},
	{"cpu_ms", .kind = JSL_FIELD_NUMBER, .header = "JSL-Cpu-Ms", .min = 1,
	 .max = UINT32_MAX},
	{"memory_mb", .kind = JSL_FIELD_NUMBER, .header = "JSL-Memory-Mb", .min = 1,
	 .max = UINT32_MAX},
	{"stack_mb", .kind = JSL_FIELD_NUMBER, .header = "JSL-Stack-Mb", .min = 1,
	 .max = UINT32_MAX},
	{"output_kb", .kind = JSL_FIELD_NUMBER, .header = "JSL-Output-Kb", .min = 1,
	 .max = UINT32_MAX},
	{"processes", .kind = JSL_FIELD_NUMBER, .header = "JSL-Processes", .min = 1,
	 .max = UINT32_MAX},
	{"queue_wait_ms", .kind = JSL_FIELD_NUMBER, .stored = true,
	 .header = "JSL-Queue-Wait-Ms", .min = 1, .max = WEEK_MS},
	{0},
};

const struct jsl_field jsl_fields_request[] = {
	{"source", .kind = JSL_FIELD_SOURCE, .member = "sources"},
	{"sources", .kind = JSL_FIELD_LIST, .min = 1, .max = JSL_SPEC_FILES_MAX,
	 .of = source_fields},
	{"archive", .kind = JSL_FIELD_SHA256, .instead_of = "sources"},
	{"jars", .kind = JSL_FIELD_LIST, .max = JSL_SPEC_FILES_MAX, .of = jar_fields,
	 .abbreviates = true},
	{"support", .kind = JSL_FIELD_LIST, .stored = true, .max = JSL_SPEC_FILES_MAX,
	 .of = source_fields},
	{"main", .kind = JSL_FIELD_TEXT, .header = "JSL-Main", .is_ok = is_class,
	 .rule = "the name of a class, of at most 255 bytes"},
	{"assertions", .kind = JSL_FIELD_BOOL, .header = "JSL-Assertions"},
	{"loopback", .kind = JSL_FIELD_BOOL, .header = "JSL-Loopback"},
	{"function", .kind = JSL_FIELD_FUNCTION, .stored = true},
	{"args", .kind = JSL_FIELD_LIST, .max = JSL_SPEC_ARGS_MAX},
	{"stdin", .kind = JSL_FIELD_BYTES, .member = "input"},
	{"stdin_base64", .kind = JSL_FIELD_BASE64, .member = "input"},
	{"stdin_file", .kind = JSL_FIELD_SHA256, .member = "input_file",
	 .instead_of = "input"},
	{"files", .kind = JSL_FIELD_LIST, .max = JSL_SPEC_FILES_MAX, .of = file_fields},
	{"collect", .kind = JSL_FIELD_LIST, .stored = true, .header = "JSL-Collect",
	 .max = JSL_SPEC_COLLECT_MAX, PATH},
	{"cases", .kind = JSL_FIELD_LIST, .stored = true, .min = 1,
	 .max = JSL_STORE_CASES_MAX, .of = case_fields},
	{"junit", .kind = JSL_FIELD_BOOL, .stored = true, .header = "JSL-JUnit"},
	{"compare", .kind = JSL_FIELD_WORD, .stored = true, .words = ways_to_compare,
	 .max = STORE__COMPARE__WORDS, .rule = "lines, exact or words"},
	{"tolerance", .kind = JSL_FIELD_REAL, .stored = true},
	{"ignore_case", .kind = JSL_FIELD_BOOL, .stored = true},
	{"checker", .kind = JSL_FIELD_LIST, .stored = true, .max = JSL_SPEC_FILES_MAX,
	 .of = source_fields},
	{"stop", .kind = JSL_FIELD_BOOL, .stored = true},
	{"limits", .kind = JSL_FIELD_OBJECT, .of = jsl_fields_limits},
	{"jdk", .kind = JSL_FIELD_TEXT, .header = "JSL-JDK",
	 .is_ok = jsl_runner_jdk_name_ok, .rule = "the name of a JDK"},
	{"label", .kind = JSL_FIELD_TEXT, .stored = true, .header = "JSL-Label", LABEL},
	{"priority", .kind = JSL_FIELD_NUMBER, .stored = true, .header = "JSL-Priority",
	 .max = JSL_STORE_PRIORITY_MAX},
	{"delay_ms", .kind = JSL_FIELD_NUMBER, .stored = true, .header = "JSL-Delay-Ms",
	 .max = WEEK_MS},
	{"keep_ms", .kind = JSL_FIELD_NUMBER, .stored = true, .header = "JSL-Keep-Ms",
	 .max = WEEK_MS},
	{"retries", .kind = JSL_FIELD_NUMBER, .stored = true, .header = "JSL-Retries",
	 .max = JSL_STORE_RETRIES_MAX},
	{"handler", .kind = JSL_FIELD_TEXT, .of_function = true, .header = "JSL-Handler",
	 .is_ok = is_handler, .rule = "Class or Class::method, of at most 255 bytes"},
	{"server", .kind = JSL_FIELD_BOOL, .of_function = true, .header = "JSL-Server"},
	{"event", .kind = JSL_FIELD_WORD, .of_function = true, .header = "JSL-Event",
	 .words = jsl_fields_events, .max = STORE__EVENT__EVENT_HTTP_2,
	 .rule = "json, http-1.0 or http-2.0"},
	{"access", .kind = JSL_FIELD_WORD, .of_function = true, .header = "JSL-Access",
	 .words = jsl_fields_access, .max = STORE__ACCESS__ACCESS_PUBLIC,
	 .rule = "owner, keys or public"},
	{"private", .kind = JSL_FIELD_BOOL, .of_function = true, .member = "is_private",
	 .header = "JSL-Private"},
	{"concurrency", .kind = JSL_FIELD_NUMBER, .of_function = true,
	 .header = "JSL-Concurrency", .min = 1, .max = JSL_STORE_CONCURRENCY_MAX},
	{"max_instances", .kind = JSL_FIELD_NUMBER, .of_function = true,
	 .header = "JSL-Max-Instances", .min = 1, .max = JSL_STORE_INSTANCES_MAX},
	{"min_instances", .kind = JSL_FIELD_NUMBER, .of_function = true,
	 .header = "JSL-Min-Instances", .max = JSL_STORE_INSTANCES_MAX},
	{"idle_ms", .kind = JSL_FIELD_NUMBER, .of_function = true,
	 .header = "JSL-Idle-Ms", .min = 1, .max = WEEK_MS},
	{"start_ms", .kind = JSL_FIELD_NUMBER, .of_function = true,
	 .header = "JSL-Start-Ms", .min = 1, .max = JSL_STORE_START_MS_MAX},
	{"repeat", .kind = JSL_FIELD_BOOL, .of_function = true, .header = "JSL-Repeat"},
	{"env", .kind = JSL_FIELD_VARIABLES, .of_function = true},
	{"network", .kind = JSL_FIELD_LIST, .of_function = true,
	 .max = JSL_SPEC_DESTINATIONS_MAX},
	{"schedule", .kind = JSL_FIELD_SCHEDULE, .of_function = true,
	 .header = "JSL-Schedule"},
	{"owner", .kind = JSL_FIELD_TEXT, .of_function = true, .header = "JSL-Owner",
	 .is_ok = is_owner, .rule = "the name of an API key, or " JSL_STORE_ADMIN_NAME},
	{0},
};

const struct jsl_field jsl_fields_key[] = {
	{"share", .kind = JSL_FIELD_NUMBER, .min = 1, .max = JSL_STORE_SHARE_MAX},
	{"running", .kind = JSL_FIELD_NUMBER, .max = JOBS_MAX},
	{"waiting", .kind = JSL_FIELD_NUMBER, .min = 1, .max = JOBS_MAX},
	{"per_minute", .kind = JSL_FIELD_NUMBER, .min = 1, .max = 100000},
	{"jobs_mb", .kind = JSL_FIELD_NUMBER, .max = ROOM_MAX},
	{"functions_mb", .kind = JSL_FIELD_NUMBER, .max = ROOM_MAX},
	{"instances", .kind = JSL_FIELD_NUMBER, .max = JOBS_MAX},
	{"calls", .kind = JSL_FIELD_NUMBER, .min = 1, .max = JOBS_MAX},
	{"hosting", .kind = JSL_FIELD_BOOL},
	{"submit_only", .kind = JSL_FIELD_BOOL},
	{"limits", .kind = JSL_FIELD_OBJECT, .of = jsl_fields_limits},
	{0},
};

/* clang-format off */
#define FILTERS                                                                    \
	{"label", .kind = JSL_FIELD_TEXT, LABEL},                                  \
	{"function", .kind = JSL_FIELD_FUNCTION, .member = "name"},                \
	{"key", .kind = JSL_FIELD_TEXT, .member = "key_name",                      \
	 .is_ok = jsl_fields_is_name, .rule = JSL_FIELDS_NAME_RULE}
/* clang-format on */

const struct jsl_field jsl_fields_query[] = {
	{"status", .kind = JSL_FIELD_TEXT, .is_ok = is_status,
	 .rule = "the status of a job, or failed"},
	FILTERS,
	{"limit", .kind = JSL_FIELD_NUMBER, .min = 1, .max = JSL_STORE_LIST_MAX},
	{"before", .kind = JSL_FIELD_NUMBER, .max = INT64_MAX},
	{"since", .kind = JSL_FIELD_NUMBER, .max = INT64_MAX},
	{0},
};

const struct jsl_field jsl_fields_cancel[] = {
	{"status", .kind = JSL_FIELD_TEXT, .is_ok = is_unfinished,
	 .rule = "waiting or running"},
	FILTERS,
	{"before", .kind = JSL_FIELD_NUMBER, .max = INT64_MAX},
	{0},
};

const struct jsl_field jsl_fields_results[] = {
	{"key", .kind = JSL_FIELD_TEXT, .member = "key_name", .is_ok = jsl_fields_is_name,
	 .rule = JSL_FIELDS_NAME_RULE},
	{"after", .kind = JSL_FIELD_TEXT, .is_ok = is_place,
	 .rule = "the field next of an earlier answer"},
	{"limit", .kind = JSL_FIELD_NUMBER, .min = 1, .max = JSL_STORE_LIST_MAX},
	{"sources", .kind = JSL_FIELD_BOOL, .member = "with_sources"},
	{0},
};

const struct jsl_field jsl_fields_alias[] = {
	{"version", .kind = JSL_FIELD_NUMBER, .required = true, .min = 1,
	 .max = INT64_MAX},
	{0},
};

static bool is_cursor(const char *text)
{
	struct jsl_log_cursor cursor;

	return jsl_log_cursor_parse(text, &cursor);
}

const struct jsl_field jsl_fields_logs[] = {
	{"since", .kind = JSL_FIELD_TEXT, .is_ok = is_cursor,
	 .rule = "the field next of an earlier answer"},
	{"limit", .kind = JSL_FIELD_NUMBER, .min = 1, .max = JSL_LOG_LINES_MAX},
	{0},
};

/* ---- members ---- */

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

/* ---- writing ---- */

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

static json_t *value_json(const struct jsl_field *f, const ProtobufCMessage *m)
{
	void *at = jsl_field_at(f, m);

	switch (f->kind) {
	case JSL_FIELD_NUMBER: return json_integer(*(uint32_t *)at);
	case JSL_FIELD_REAL: return json_real(*(double *)at);
	case JSL_FIELD_BOOL: return json_boolean(*(protobuf_c_boolean *)at);
	case JSL_FIELD_TEXT: return jsl_json_text(*(char **)at);
	case JSL_FIELD_SCHEDULE:
		return **(char **)at != '\0' ? jsl_json_text(*(char **)at) : json_null();
	case JSL_FIELD_WORD: return json_string(f->words[*(uint32_t *)at]);
	case JSL_FIELD_FUNCTION: return qualified_json(*(char **)at, m);
	case JSL_FIELD_BYTES: return jsl_json_bytes(bytes_of(at));
	case JSL_FIELD_BASE64: return jsl_json_base64(bytes_of(at));
	case JSL_FIELD_SHA256: return jsl_fields_sha256_json(*(ProtobufCBinaryData *)at);
	case JSL_FIELD_SOURCE:
		return jsl_json_bytes(bytes_of(&(*(Store__Files **)at)->of[0]->text));
	case JSL_FIELD_VARIABLES: return jsl_variables_json(*(void **)at);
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

/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Reads fields; see field_reader.h. jansson decodes single values only: its tree of a
 * body like [{},{},...] would take about 70 times the body's size. Objects and arrays are
 * walked here along the tables, which bound their depth and length. Reading stops at the
 * first value that does not fit.
 */

#include "config.h"

#include <jansson.h>
#include <openssl/crypto.h>
#include <openssl/evp.h>
#include <string.h>
#include <strings.h>

#include "app/gateway/parse/field_reader.h"
#include "app/gateway/parse/time_zone.h"
#include "app/gateway/parse/variables.h"
#include "app/http/http.h"
#include "app/store/model/crontab.h"
#include "base/cleanup.h"
#include "base/utf8.h"
#include "base/util.h"
#include "text/timestamp.h"

#define RESETS_MAX (2 * JSL_FIELDS_ROWS_MAX) /* all rows of two tables */
#define SHOWN_MAX  64			     /* bytes of an unknown name */
#define SCALAR_MAX 64			     /* bytes of a number */
#define VALUES_MAX 4096
#define DEPTH_MAX  16

static bool complain(struct jsl_reader *r, const char *verb, const char *rest)
{
	jsl_reader_refuse(r, 400, "%s %s %s", r->path[0] != '\0' ? r->path : "the body",
			  verb, rest);
	return false;
}

static bool must_be(struct jsl_reader *r, const char *rule)
{
	return complain(r, "must be", rule);
}

static bool out_of_range(struct jsl_reader *r, const struct jsl_field *f)
{
	bool list = f->kind == JSL_FIELD_LIST;

	return jsl_reader_refuse(r, 400, "%s must be %s %llu to %llu%s", r->path,
				 list ? "an array of" : "a whole number from",
				 (unsigned long long)f->min, (unsigned long long)f->max,
				 list ? " items" : "");
}

/* ---- values ---- */

/* Marks the member as set, and returns its address. */
static void *place(const struct jsl_field *f, ProtobufCMessage *m)
{
	unsigned int offset = jsl_field_member(f, m)->quantifier_offset;
	const protobuf_c_boolean yes = true;

	if (offset != 0)
		memcpy((char *)m + offset, &yes, sizeof(yes));
	return jsl_field_at(f, m);
}

/* The message that is the value of @f. It is made at its first use. */
static ProtobufCMessage *inner(struct jsl_reader *r, const struct jsl_field *f,
			       ProtobufCMessage *m)
{
	void **at = jsl_field_at(f, m);

	if (*at == NULL)
		*at = jsl_reader_message(r, jsl_field_member(f, m)->descriptor);
	return *at;
}

static bool check_rule(struct jsl_reader *r, const struct jsl_field *f, const char *text)
{
	const char *why;

	if (f->refusal == NULL)
		return f->is_ok(text) || must_be(r, f->rule);
	why = f->refusal(text);
	return why == NULL ||
	       jsl_reader_refuse(r, 400, "'%.60s' is not %s: %s", text, f->rule, why);
}

static bool set_number(struct jsl_reader *r, const struct jsl_field *f,
		       ProtobufCMessage *m, uint64_t n)
{
	if (n < f->min || n > f->max)
		return out_of_range(r, f);
	if (jsl_field_member(f, m)->type == PROTOBUF_C_TYPE_UINT64)
		*(uint64_t *)place(f, m) = n;
	else
		*(uint32_t *)place(f, m) = (uint32_t)n;
	return true;
}

static bool set_bool(struct jsl_reader *r, protobuf_c_boolean *at, const char *text)
{
	*at = strcmp(text, "true") == 0;
	return *at || strcmp(text, "false") == 0 || must_be(r, "true or false");
}

/* Cuts the qualifier off the name @text, and sets its member in @m. */
static bool set_qualifier(struct jsl_reader *r, ProtobufCMessage *m, char *text)
{
	static const struct jsl_field version = {.name = "version"},
				      alias = {.name = "alias"};
	struct jsl_qualifier q;

	if (!jsl_fields_function(text, &q))
		return must_be(r,
			       "NAME or NAME@VERSION; a name is " JSL_FIELDS_NAME_RULE);
	if (jsl_qualifier_alias(&q) != NULL)
		*(char **)place(&alias, m) = text + strlen(text) + 1;
	else if (q.version != 0)
		*(uint64_t *)place(&version, m) = q.version;
	return true;
}

static bool set_word(struct jsl_reader *r, const struct jsl_field *f, uint32_t *at,
		     const char *text)
{
	for (uint32_t i = 0; i <= f->max; i++) {
		*at = i;
		if (strcmp(text, f->words[i]) == 0)
			return true;
	}
	return must_be(r, f->rule);
}

static bool check_schedule(struct jsl_reader *r, const char *text)
{
	char why[JSL_CRONTAB_WHY_MAX];
	struct jsl_crontab crontab;

	return jsl_crontab_parse(text, &crontab, why) ||
	       jsl_reader_refuse(r, 400, "%s: %s", r->path, why);
}

static bool set_time(struct jsl_reader *r, const struct jsl_field *f, uint64_t *at_ms,
		     const char *text)
{
	uint64_t us;

	if (!jsl_timestamp_parse_zoned(text, &us))
		return jsl_reader_refuse(
			r, 400,
			"%s '%.60s' must be %s; null (update --reset %s) removes it",
			r->path, text, JSL_TIMESTAMP_ZONED_RULE, f->name);
	*at_ms = jsl_max(us / 1000, 1);
	return true;
}

static bool set_text(struct jsl_reader *r, const struct jsl_field *f, ProtobufCMessage *m,
		     struct jsl_bytes value)
{
	char *text = jsl_reader_copy(r, value);
	uint64_t n;

	if (text == NULL)
		return false;
	if (strlen(text) != value.len)
		text[0] = '\0'; /* which every rule refuses */
	if (f->kind == JSL_FIELD_NUMBER)
		return jsl_fields_number(text, &n) ? set_number(r, f, m, n)
						   : out_of_range(r, f);
	if (f->kind == JSL_FIELD_BOOL)
		return set_bool(r, place(f, m), text);
	if (f->kind == JSL_FIELD_WORD)
		return set_word(r, f, place(f, m), text);
	if (f->kind == JSL_FIELD_TIME)
		return set_time(r, f, place(f, m), text);
	if (f->kind == JSL_FIELD_ZONE)
		return jsl_time_zone_load(r, (void *)inner(r, f, m), text);
	*(char **)place(f, m) = text;
	if (f->kind == JSL_FIELD_SCHEDULE)
		return check_schedule(r, text);
	if (f->kind == JSL_FIELD_TEXT)
		return check_rule(r, f, text);
	return set_qualifier(r, m, text);
}

/* Line breaks, as base64(1) writes them, are allowed. */
bool jsl_reader_base64(struct jsl_reader *r, struct jsl_bytes *b)
{
	unsigned char *out = jsl_reader_alloc(r, b->len + 3);
	EVP_ENCODE_CTX *ctx = out != NULL ? EVP_ENCODE_CTX_new() : NULL;
	int n = 0, last = 0;
	bool ok;

	if (ctx == NULL)
		return jsl_reader_refuse(r, 503, "out of memory");
	EVP_DecodeInit(ctx);
	ok = memchr(b->data, '-', b->len) == NULL && /* OpenSSL would stop there */
	     EVP_DecodeUpdate(ctx, out, &n, b->data, (int)b->len) >= 0 &&
	     EVP_DecodeFinal(ctx, out + n, &last) >= 0;
	EVP_ENCODE_CTX_free(ctx);
	*b = (struct jsl_bytes){out, (size_t)n + (size_t)last};
	return ok || must_be(r, "base64 with padding (RFC 4648, section 4)");
}

/* Replaces the digits *@b by their bytes. */
static bool decode_sha256(struct jsl_reader *r, struct jsl_bytes *b)
{
	uint8_t *sha256 = jsl_reader_alloc(r, JSL_STORE_HASH_LEN);
	const char *text = jsl_reader_copy(r, *b);
	size_t len = 0;

	if (sha256 == NULL || text == NULL)
		return false;
	if (b->len != 2 * JSL_STORE_HASH_LEN ||
	    strspn(text, "0123456789abcdefABCDEF") != b->len ||
	    OPENSSL_hexstr2buf_ex(sha256, JSL_STORE_HASH_LEN, &len, text, '\0') != 1)
		return must_be(r, "the SHA-256 of a file from POST /files: 64 "
				  "hexadecimal digits");
	*b = (struct jsl_bytes){sha256, len};
	return true;
}

static bool set_string(struct jsl_reader *r, const struct jsl_field *f,
		       ProtobufCMessage *m, struct jsl_bytes value)
{
	switch (f->kind) {
	case JSL_FIELD_SOURCE:
		*(Store__Files **)place(f, m) = jsl_reader_files(r, &value, 1);
		return r->status == 0;
	case JSL_FIELD_BYTES:
		if (f->max != 0 && value.len > f->max)
			jsl_reader_refuse(
				r, 413,
				"%s has %zu bytes, and the limit is %llu: shorten it",
				r->path, value.len, (unsigned long long)f->max);
		break;
	case JSL_FIELD_BASE64: jsl_reader_base64(r, &value); break;
	case JSL_FIELD_SHA256: decode_sha256(r, &value); break;
	default: return set_text(r, f, m, value);
	}
	*(ProtobufCBinaryData *)place(f, m) = jsl_reader_binary(value);
	return r->status == 0;
}

static bool is_of_function(struct jsl_reader *r)
{
	return complain(r, "is a field of functions:", "use PUT /functions/NAME");
}

/* Appends @name to the path, and returns its row. */
static const struct jsl_field *enter(struct jsl_reader *r, const struct jsl_field *fields,
				     struct jsl_bytes name)
{
	size_t len = strlen(r->path);

	snprintf(r->path + len, sizeof(r->path) - len, "%s%.*s", len > 0 ? "." : "",
		 (int)(name.len < SHOWN_MAX ? name.len : SHOWN_MAX),
		 (const char *)name.data);
	for (const struct jsl_field *f = fields; f->name != NULL; f++)
		if (strlen(f->name) == name.len &&
		    memcmp(f->name, name.data, name.len) == 0)
			return f;
	jsl_reader_refuse(r, 400, "the field '%s' is unknown; there are:", r->path);
	for (const struct jsl_field *f = fields; f->name != NULL; f++) {
		len = strlen(r->why);
		if (!f->of_function || r->of_function)
			snprintf(r->why + len, sizeof(r->why) - len, " %s", f->name);
	}
	return NULL;
}

/* ---- JSON ---- */

static bool malformed(struct jsl_reader *r, const char *why)
{
	jsl_reader_refuse(r, 400, "the JSON is malformed at byte %td%s%s: %s",
			  r->at - r->start, r->path[0] != '\0' ? ", in " : "", r->path,
			  why);
	return false;
}

/* Skips white space. Returns the next byte, or -1. */
static int peek(struct jsl_reader *r)
{
	for (; r->at < r->end; r->at++)
		if (*r->at != ' ' && *r->at != '\n' && *r->at != '\r' && *r->at != '\t')
			return (unsigned char)*r->at;
	return -1;
}

static bool take(struct jsl_reader *r, const char *token)
{
	size_t len = strlen(token);

	if (peek(r) != token[0] || (size_t)(r->end - r->at) < len ||
	    memcmp(r->at, token, len) != 0)
		return false;
	r->at += len;
	return true;
}

/* The next value (given), which is no array or object and has at most @max bytes. */
static json_t *decode(struct jsl_reader *r, size_t max)
{
	size_t left = (size_t)(r->end - r->at);
	json_error_t error;
	json_t *value = json_loadb(
		r->at, left < max ? left : max,
		JSON_DECODE_ANY | JSON_DISABLE_EOF_CHECK | JSON_ALLOW_NUL, &error);

	r->at += error.position;
	if (value == NULL)
		malformed(r, r->in_secret ? "the string is not valid JSON" : error.text);
	return value;
}

bool jsl_reader_string(struct jsl_reader *r, struct jsl_bytes *text)
{
	json_auto_t *value = NULL;
	const char *p;

	if (peek(r) != '"')
		return must_be(r, "a string");
	p = r->at + 1;
	while (p < r->end && *p != '"' && *p != '\\' && (unsigned char)*p >= 0x20)
		p++;
	*text = (struct jsl_bytes){r->at + 1, (size_t)(p - r->at - 1)};
	if (p < r->end && *p == '"' && jsl_utf8_is_valid(*text)) {
		r->at = p + 1; /* without escapes, it needs no copy */
		return true;
	}
	value = decode(r, SIZE_MAX);
	if (value == NULL)
		return false;
	*text = (struct jsl_bytes){json_string_value(value), json_string_length(value)};
	text->data = jsl_reader_copy(r, *text);
	return text->data != NULL;
}

static bool read_number(struct jsl_reader *r, const struct jsl_field *f,
			ProtobufCMessage *m)
{
	int first = peek(r);
	json_auto_t *value = first >= '0' && first <= '9' ? decode(r, SCALAR_MAX) : NULL;
	double n = json_number_value(value);

	if (f->kind == JSL_FIELD_REAL) {
		*(double *)place(f, m) = n;
		return value != NULL || must_be(r, "a number, 0 or more");
	}
	if (value == NULL || n > (double)f->max || n > (double)(uint64_t)n)
		return out_of_range(r, f);
	return set_number(r, f, m, (uint64_t)n);
}

static bool read_object(struct jsl_reader *r, const struct jsl_field *fields,
			ProtobufCMessage *m);

/* With is_ok, item @i of a list must pass it, and differ from those before it. */
static bool check_item(struct jsl_reader *r, const struct jsl_field *f, char **items,
		       size_t i)
{
	for (size_t k = 0; f->is_ok != NULL && k < i; k++)
		if (strcmp(items[k], items[i]) == 0)
			return must_be(r, "different from the other names");
	return f->is_ok == NULL || check_rule(r, f, items[i]);
}

/* Adds @item to the refusal. @why may be NULL. Returns false if the text is full. */
static bool add_refused(struct jsl_reader *r, const char *item, const char *why)
{
	static const char more[] = ". More are refused";
	size_t len = strlen(r->why), size = sizeof(r->why) - len;
	int shown = (int)jsl_utf8_cut((struct jsl_bytes){item, strlen(item)}, SHOWN_MAX);
	int n;

	if (why != NULL)
		n = snprintf(r->why + len, size, ". '%.*s' is also refused: %s", shown,
			     item, why);
	else
		n = snprintf(r->why + len, size, "; likewise '%.*s'", shown, item);
	if ((size_t)n + sizeof(more) <= size)
		return true;
	snprintf(r->why + len, size, "%s", more);
	return false;
}

/* One refusal names all items that fail f->refusal, grouped by their reasons. */
static bool check_items(struct jsl_reader *r, const struct jsl_field *f, char **items,
			size_t n)
{
	const char **reasons;

	if (f->refusal == NULL)
		return true;
	reasons = jsl_reader_alloc(r, n * sizeof(*reasons));
	if (reasons == NULL)
		return false;
	for (size_t i = 0; i < n; i++)
		reasons[i] = f->refusal(items[i]);
	for (size_t i = 0; i < n; i++) {
		if (reasons[i] == NULL)
			continue;
		if (r->status == 0)
			(void)check_rule(r, f, items[i]);
		else if (!add_refused(r, items[i], reasons[i]))
			return false;
		for (size_t k = i + 1; k < n; k++) {
			if (reasons[k] == NULL || strcmp(reasons[k], reasons[i]) != 0)
				continue;
			reasons[k] = NULL;
			if (!add_refused(r, items[k], NULL))
				return false;
		}
	}
	return r->status == 0;
}

static bool read_item(struct jsl_reader *r, const struct jsl_field *f,
		      const ProtobufCFieldDescriptor *d, void *items, size_t i)
{
	ProtobufCBinaryData *strings = items;
	void **objects = items;
	struct jsl_bytes text;

	if (f->of != NULL) {
		objects[i] = jsl_reader_message(r, d->descriptor);
		if (objects[i] != NULL && f->abbreviates && peek(r) != '{')
			return jsl_reader_string(r, &text) &&
			       set_string(r, f->of, objects[i], text);
		return read_object(r, f->of, objects[i]);
	}
	if (d->type == PROTOBUF_C_TYPE_STRING)
		return jsl_reader_word(r, (const char **)items + i) &&
		       check_item(r, f, items, i);
	if (!jsl_reader_string(r, &text))
		return false;
	strings[i] = jsl_reader_binary(text);
	return true;
}

static bool read_list(struct jsl_reader *r, const struct jsl_field *f,
		      ProtobufCMessage *list)
{
	void *items = jsl_reader_alloc(r, f->max * sizeof(ProtobufCBinaryData));
	const ProtobufCFieldDescriptor *d;
	size_t n = 0, len = strlen(r->path);

	if (list == NULL || items == NULL || !take(r, "["))
		return out_of_range(r, f);
	d = list->descriptor->fields;
	for (; !take(r, "]"); n++) {
		if (n > 0 && !take(r, ","))
			return malformed(r, "',' or ']' expected");
		if (n == f->max)
			return out_of_range(r, f);
		snprintf(r->path + len, sizeof(r->path) - len, "[%zu]", n);
		if (!read_item(r, f, d, items, n))
			return false;
		r->path[len] = '\0';
	}
	memcpy((char *)list + d->quantifier_offset, &n, sizeof(n));
	memcpy((char *)list + d->offset, &items, sizeof(items));
	return n >= f->min ? check_items(r, f, items, n) : out_of_range(r, f);
}

static bool read_variable(struct jsl_reader *r, Store__Variables *env)
{
	Store__Variable *variable;
	struct jsl_bytes text;

	if (peek(r) != '"' || !jsl_reader_string(r, &text) || !take(r, ":"))
		return malformed(r, "a name in double quotes and ':' expected");
	variable = jsl_variables_add(r, env, text);
	if (variable == NULL || take(r, "null"))
		return variable != NULL;
	if (peek(r) != '"')
		return jsl_reader_refuse(r, 400,
					 "env.%s must be a string, or null to remove it",
					 variable->name);
	return jsl_reader_string(r, &text) && jsl_variables_set(r, variable, text);
}

static bool read_variables(struct jsl_reader *r, Store__Variables *env)
{
	if (env == NULL || !take(r, "{"))
		return must_be(r, "a JSON object like {\"NAME\": \"value\"}");
	r->in_secret = true;
	while (!take(r, "}")) {
		if (env->n_of > 0 && !take(r, ","))
			return malformed(r, "',' or '}' expected");
		if (!read_variable(r, env))
			return false;
	}
	r->in_secret = false;
	return true;
}

static bool read_bool(struct jsl_reader *r, protobuf_c_boolean *at)
{
	*at = take(r, "true");
	return *at || take(r, "false") || must_be(r, "true or false");
}

static bool read_value(struct jsl_reader *r, const struct jsl_field *f,
		       ProtobufCMessage *m)
{
	struct jsl_bytes text;

	switch (f->kind) {
	case JSL_FIELD_NUMBER:
	case JSL_FIELD_REAL: return read_number(r, f, m);
	case JSL_FIELD_BOOL: return read_bool(r, place(f, m));
	case JSL_FIELD_VARIABLES: return read_variables(r, (void *)inner(r, f, m));
	case JSL_FIELD_OBJECT: return read_object(r, f->of, inner(r, f, m));
	case JSL_FIELD_LIST: return read_list(r, f, inner(r, f, m));
	default: return jsl_reader_string(r, &text) && set_string(r, f, m, text);
	}
}

/* The rows that an object has named, and those with a value. */
struct seen {
	bool rows[JSL_FIELDS_ROWS_MAX], values[JSL_FIELDS_ROWS_MAX];
};

/* Rows with the same role exclude each other. */
static const char *role(const struct jsl_field *f)
{
	if (f->instead_of != NULL)
		return f->instead_of;
	return f->member != NULL ? f->member : f->name;
}

/* The row of @fields that has a value in the role of @f, or NULL. */
static const struct jsl_field *given(const struct jsl_field *fields,
				     const struct seen *seen, const struct jsl_field *f)
{
	for (size_t i = 0; fields[i].name != NULL; i++)
		if (seen->values[i] && strcmp(role(&fields[i]), role(f)) == 0)
			return &fields[i];
	return NULL;
}

bool jsl_reader_expect_resets(struct jsl_reader *r)
{
	r->resets = jsl_reader_message(r, &store__texts__descriptor);
	if (r->resets != NULL)
		r->resets->of = jsl_reader_alloc(r, RESETS_MAX * sizeof(char *));
	return r->status == 0;
}

static bool add_reset(struct jsl_reader *r, const char *member)
{
	if (r->resets->n_of == RESETS_MAX)
		return must_be(r, "given once");
	r->resets->of[r->resets->n_of++] =
		jsl_reader_copy(r, (struct jsl_bytes){member, strlen(member)});
	return r->status == 0;
}

static bool has_default(const struct jsl_field *f)
{
	static const char *const without[] = {"sources", "function", "owner", "force",
					      "try"};

	for (size_t i = 0; i < JSL_COUNT(without); i++)
		if (strcmp(role(f), without[i]) == 0)
			return false;
	return true;
}

/* Outside a PATCH, null is the same as a missing field, except that it removes a
 * schedule, a time or a time zone. */
static bool read_null(struct jsl_reader *r, const struct jsl_field *f,
		      ProtobufCMessage *m)
{
	if (f->kind == JSL_FIELD_SCHEDULE) {
		*(const char **)place(f, m) = "";
		return true;
	}
	if (f->kind == JSL_FIELD_TIME) {
		*(uint64_t *)place(f, m) = 0;
		return true;
	}
	if (f->kind == JSL_FIELD_ZONE) {
		Store__TimeZone *zone = (void *)inner(r, f, m);

		if (zone != NULL)
			zone->name = (char *)"";
		return zone != NULL;
	}
	if (r->resets == NULL)
		return true;
	if (m->descriptor != &store__request__descriptor)
		return strncmp(r->path, "limits.", 7) != 0 || add_reset(r, r->path);
	if (f->kind == JSL_FIELD_VARIABLES)
		return must_be(r, "a JSON object; {\"NAME\": null} removes a variable");
	if (!has_default(f))
		return complain(r, "cannot be reset:", "give it a value, or omit it");
	return add_reset(r, jsl_field_member(f, m)->name);
}

static bool read_field(struct jsl_reader *r, const struct jsl_field *fields,
		       ProtobufCMessage *m, struct seen *seen)
{
	const struct jsl_field *f, *rival;
	struct jsl_bytes name;

	if (peek(r) != '"' || !jsl_reader_string(r, &name) || !take(r, ":"))
		return malformed(r, "a name in double quotes and ':' expected");
	f = enter(r, fields, name);
	if (f == NULL)
		return false;
	if (f->of_function && !r->of_function)
		return is_of_function(r);
	if (f->stored && r->lenient)
		return complain(r, "is a field of stored jobs:", "use POST /jobs");
	if (seen->rows[f - fields])
		return must_be(r, "given once");
	seen->rows[f - fields] = true;
	if (take(r, "null"))
		return read_null(r, f, m);
	rival = given(fields, seen, f);
	if (rival != NULL)
		return complain(r, "cannot be given together with", rival->name);
	seen->values[f - fields] = true;
	return read_value(r, f, m);
}

static bool read_object(struct jsl_reader *r, const struct jsl_field *fields,
			ProtobufCMessage *m)
{
	size_t len = strlen(r->path);
	struct seen seen = {0};

	if (m == NULL || !take(r, "{"))
		return must_be(r, "a JSON object");
	for (size_t n = 0; !take(r, "}"); n++) {
		if (n > 0 && !take(r, ","))
			return malformed(r, "',' or '}' expected");
		if (!read_field(r, fields, m, &seen))
			return false;
		r->path[len] = '\0';
	}
	for (const struct jsl_field *f = fields; f->name != NULL; f++)
		if (f->required && given(fields, &seen, f) == NULL)
			return complain(r, "needs the field", f->name);
	return true;
}

static void begin_json(struct jsl_reader *r, struct jsl_bytes text)
{
	r->start = r->at = text.data;
	r->end = r->at + text.len;
	r->path[0] = '\0';
}

static bool end_json(struct jsl_reader *r)
{
	return peek(r) < 0 || malformed(r, "text follows the object");
}

bool jsl_reader_json(struct jsl_reader *r, const struct jsl_field *fields,
		     ProtobufCMessage *m, struct jsl_bytes text)
{
	begin_json(r, text);
	return read_object(r, fields, m) && end_json(r);
}

/* ---- JSON without a table ---- */

bool jsl_reader_word(struct jsl_reader *r, const char **ret_word)
{
	struct jsl_bytes text;
	const char *word = jsl_reader_string(r, &text) ? jsl_reader_copy(r, text) : NULL;

	if (word == NULL)
		return false;
	*ret_word = strlen(word) == text.len ? word : "";
	return true;
}

bool jsl_reader_real(struct jsl_reader *r, double *ret_n)
{
	json_auto_t *value = NULL;
	int first = peek(r);

	if (first == '-' || (first >= '0' && first <= '9'))
		value = decode(r, SCALAR_MAX);
	if (value == NULL)
		return must_be(r, "a number");
	*ret_n = json_number_value(value);
	return true;
}

bool jsl_reader_scalar(struct jsl_reader *r, struct jsl_bytes *text)
{
	int first = peek(r);
	const char *start = r->at;
	double n;

	if (!take(r, "true") && !take(r, "false")) {
		if (first != '-' && (first < '0' || first > '9'))
			return jsl_reader_string(r, text);
		if (!jsl_reader_real(r, &n))
			return false;
	}
	*text = (struct jsl_bytes){start, (size_t)(r->at - start)};
	return true;
}

bool jsl_reader_skip_empty(struct jsl_reader *r)
{
	return take(r, "\"\"");
}

static bool count_value(struct jsl_reader *r)
{
	return (++r->values <= VALUES_MAX && r->depth <= DEPTH_MAX) ||
	       jsl_reader_refuse(r, 400, "the JSON may have %d values, nested %d deep",
				 VALUES_MAX, DEPTH_MAX);
}

bool jsl_reader_object(struct jsl_reader *r, jsl_reader_fn fn, void *arg)
{
	size_t len = strlen(r->path);
	const char *name;

	if (!take(r, "{"))
		return must_be(r, "a JSON object");
	r->depth++;
	for (size_t n = 0; !take(r, "}"); n++) {
		if (n > 0 && !take(r, ","))
			return malformed(r, "',' or '}' expected");
		if (peek(r) != '"' || !jsl_reader_word(r, &name) || !take(r, ":"))
			return malformed(r, "a name in double quotes and ':' expected");
		snprintf(r->path + len, sizeof(r->path) - len, "%s%.*s",
			 len > 0 ? "." : "", SHOWN_MAX, name);
		if (!count_value(r) || (!take(r, "null") && !fn(r, name, arg)))
			return false;
		r->path[len] = '\0';
	}
	r->depth--;
	return true;
}

bool jsl_reader_array(struct jsl_reader *r, size_t max, jsl_reader_fn fn, void *arg)
{
	size_t len = strlen(r->path);

	if (!take(r, "["))
		return must_be(r, "an array");
	r->depth++;
	for (size_t n = 0; !take(r, "]"); n++) {
		if (n > 0 && !take(r, ","))
			return malformed(r, "',' or ']' expected");
		if (n == max)
			return jsl_reader_refuse(r, 400, "%s may have %zu items at most",
						 r->path, max);
		snprintf(r->path + len, sizeof(r->path) - len, "[%zu]", n);
		if (!count_value(r) || !fn(r, "", arg))
			return false;
		r->path[len] = '\0';
	}
	r->depth--;
	return true;
}

static bool skip_inner(struct jsl_reader *r, const char *name, void *arg)
{
	(void)name;
	(void)arg;
	return jsl_reader_skip(r);
}

bool jsl_reader_skip(struct jsl_reader *r)
{
	struct jsl_bytes text;
	double n;

	switch (peek(r)) {
	case '{': return jsl_reader_object(r, skip_inner, NULL);
	case '[': return jsl_reader_array(r, SIZE_MAX, skip_inner, NULL);
	case '"': return jsl_reader_string(r, &text);
	case '-':
	case '0' ... '9': return jsl_reader_real(r, &n);
	default:
		return take(r, "true") || take(r, "false") || take(r, "null") ||
		       malformed(r, "a value expected");
	}
}

bool jsl_reader_walk(struct jsl_reader *r, struct jsl_bytes text, jsl_reader_fn fn,
		     void *arg)
{
	begin_json(r, text);
	return jsl_reader_object(r, fn, arg) && end_json(r);
}

/* ---- headers and queries ---- */

/* The row with the header @name, or the row of the object that has it. */
static const struct jsl_field *with_header(const struct jsl_field *f, const char *name)
{
	for (; f->name != NULL; f++)
		if ((f->header != NULL && strcasecmp(f->header, name) == 0) ||
		    (f->kind == JSL_FIELD_OBJECT && with_header(f->of, name) != NULL))
			return f;
	return NULL;
}

/* Any number of digits is fine, since the route lowers a limit. The last header counts.
 */
static bool set_lenient_limit(struct jsl_reader *r, const struct jsl_field *f,
			      ProtobufCMessage *m, const char *value)
{
	uint64_t n = strtoull(value, NULL, 10);

	if (n == 0 || value[strspn(value, "0123456789")] != '\0')
		return must_be(r, "a positive whole number");
	return set_number(r, f, m, jsl_min(n, f->max));
}

/* Commas separate the items, as in each list of HTTP. */
static bool set_texts(struct jsl_reader *r, const struct jsl_field *f,
		      ProtobufCMessage *m, const char *value)
{
	Store__Texts *list = (Store__Texts *)inner(r, f, m);
	char *rest = jsl_reader_copy(r, (struct jsl_bytes){value, strlen(value)});

	if (list == NULL ||
	    (list->of = jsl_reader_alloc(r, f->max * sizeof(char *))) == NULL)
		return false;
	for (char *item; (item = strsep(&rest, ",")) != NULL; list->n_of++) {
		if (list->n_of == f->max)
			return jsl_reader_refuse(r, 400, "%s may have at most %u names",
						 f->header, (unsigned)f->max);
		item += strspn(item, " \t");
		for (size_t len = strlen(item);
		     len > 0 && strchr(" \t", item[len - 1]) != NULL;)
			item[--len] = '\0';
		list->of[list->n_of] = item;
		if (!check_item(r, f, list->of, list->n_of))
			return false;
	}
	return r->status == 0 && check_items(r, f, list->of, list->n_of);
}

bool jsl_reader_header(struct jsl_reader *r, const struct jsl_field *fields,
		       ProtobufCMessage *m, const char *name, const char *value)
{
	const struct jsl_field *f = with_header(fields, name);

	if (r->lenient && (f == NULL || f->stored || f->of_function))
		return true;
	if (m == NULL || f == NULL)
		return jsl_reader_refuse(r, 400, "the header %.*s is unknown", SHOWN_MAX,
					 name);
	if (f->kind == JSL_FIELD_OBJECT)
		return jsl_reader_header(r, f->of, inner(r, f, m), name, value);
	snprintf(r->path, sizeof(r->path), "%s", f->header);
	if (f->of_function && !r->of_function)
		return is_of_function(r);
	if (r->lenient && f->kind == JSL_FIELD_NUMBER)
		return set_lenient_limit(r, f, m, value);
	if (r->lenient && jsl_field_is_set(f, m))
		return must_be(r, "given once");
	if (jsl_field_is_set(f, m))
		return complain(r, "must be given once, as a header or as the field",
				f->name);
	if (f->kind == JSL_FIELD_LIST)
		return set_texts(r, f, m, value);
	return set_text(r, f, m, (struct jsl_bytes){value, strlen(value)});
}

static bool read_parameter(struct jsl_reader *r, const struct jsl_field *fields,
			   ProtobufCMessage *m, const char *pair)
{
	size_t n = strcspn(pair, "="), len = 0;
	const char *raw = pair + n + (pair[n] == '=');
	jsl_autofree char *value =
		jsl_http_unescape((struct jsl_bytes){raw, strlen(raw)}, true, &len);
	const struct jsl_field *f;

	if (value == NULL)
		return jsl_reader_refuse(r, 503, "out of memory");
	r->path[0] = '\0';
	f = enter(r, fields, (struct jsl_bytes){pair, n});
	if (f == NULL)
		return false;
	if (jsl_field_is_set(f, m))
		return must_be(r, "given once");
	return set_text(r, f, m, (struct jsl_bytes){value, len});
}

bool jsl_reader_query(struct jsl_reader *r, const struct jsl_field *fields,
		      ProtobufCMessage *m, const char *query)
{
	char *rest = jsl_reader_copy(r, (struct jsl_bytes){query, strlen(query)});

	for (const char *pair; (pair = strsep(&rest, "&")) != NULL;)
		if (*pair != '\0' && !read_parameter(r, fields, m, pair))
			return false;
	return r->status == 0;
}

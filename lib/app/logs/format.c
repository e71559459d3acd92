/* SPDX-License-Identifier: BSD-2-Clause */
/* The JSON of a log line; see format.h. */

#include "config.h"

#include <stdlib.h>

#include "app/logs/format.h"
#include "base/utf8.h"
#include "base/util.h"
#include "text/timestamp.h"

/* The characters with a short escape, and the letters of those escapes. */
static const char escaped[] = "\"\\\n\r\t", letters[] = "\"\\nrt";

/* ---- encoding. Each function returns the end of its output ---- */

/* Escapes more than JSON requires, so that a file is safe to print on a terminal. */
static char *put_character(char *to, const char *from, size_t len)
{
	uint32_t c = jsl_utf8_decode(from, len);
	const char *known = memchr(escaped, *from, sizeof(escaped) - 1);
	const uint8_t code[] = {(uint8_t)(c >> 8), (uint8_t)c};

	if (known != NULL) {
		*to++ = '\\';
		*to++ = letters[known - escaped];
		return to;
	}
	if (c >= 0x20 && (c < 0x7f || c >= 0xa0) && !jsl_utf8_is_layout_control(c))
		return mempcpy(to, from, len);
	to = stpcpy(to, "\\u");
	jsl_hex(code, sizeof(code), to);
	return to + 2 * sizeof(code);
}

static char *put_bytes(char *to, struct jsl_bytes bytes)
{
	const char *from = bytes.data, *end = from + bytes.len;

	*to++ = '"';
	while (from < end) {
		size_t len;

		if (*from >= ' ' && *from <= '~' && *from != '"' && *from != '\\') {
			*to++ = *from++;
			continue;
		}
		len = jsl_utf8_char_len((struct jsl_bytes){from, (size_t)(end - from)});
		to = len > 0 ? put_character(to, from, len)
			     : stpcpy(to, JSL_UTF8_REPLACEMENT);
		from += jsl_max(len, 1);
	}
	*to++ = '"';
	return to;
}

static char *put_text(char *to, const char *prefix, const char *text)
{
	to = stpcpy(to, prefix);
	if (text == NULL)
		return stpcpy(to, "null");
	return put_bytes(to, (struct jsl_bytes){text, strlen(text)});
}

static char *put_number(char *to, const char *prefix, uint64_t n)
{
	return jsl_decimal(n, stpcpy(to, prefix));
}

size_t jsl_logs_encode(const struct jsl_logs_key *key, const struct jsl_logs_line *line,
		       char *ret_json)
{
	const struct jsl_logs_entry *e = &line->entry;
	char time[JSL_TIMESTAMP_MAX], *to = ret_json;

	to = put_text(to, "{\"time\":", jsl_timestamp_format(e->time_us, time));
	to = put_number(to, ",\"seq\":", e->seq);
	to = put_text(to, ",\"function\":", key->name);
	to = put_number(to, ",\"owner\":", key->owner);
	to = put_number(to, ",\"version\":", e->version);
	to = put_number(to, ",\"worker\":", e->worker);
	to = put_number(to, ",\"instance\":", e->instance);
	to = put_text(to, ",\"request_id\":", e->request_id);
	to = put_text(to, ",\"kind\":", jsl_logs_kind_str(e->stream));
	if (e->dropped > 0)
		to = put_number(to, ",\"dropped\":", e->dropped);
	to = put_bytes(stpcpy(to, ",\"text\":"), e->text);
	return (size_t)(stpcpy(to, "}\n") - ret_json);
}

/* ---- decoding. Each function advances *@at over what it reads ---- */

static bool read_literal(char **at, const char *literal)
{
	size_t len = strlen(literal);

	if (strncmp(*at, literal, len) != 0)
		return false;
	*at += len;
	return true;
}

/* Reads what follows a backslash. The character is always shorter than its escape. */
static bool read_escape(char **at, char **to)
{
	const char *known = memchr(letters, **at, sizeof(letters) - 1);
	char digits[5] = "";

	if (known != NULL) {
		*(*to)++ = escaped[known - letters];
		++*at;
		return true;
	}
	if (!read_literal(at, "u") || strspn(*at, "0123456789abcdefABCDEF") < 4)
		return false;
	memcpy(digits, *at, 4);
	*at += 4;
	*to += jsl_utf8_encode((uint32_t)strtoul(digits, NULL, 16), *to);
	return true;
}

/* A null byte follows the result. */
static bool read_string(char **at, struct jsl_bytes *ret_string)
{
	char *begin = *at, *to = begin;

	if (!read_literal(at, "\""))
		return false;
	for (;;) {
		size_t len = strcspn(*at, "\"\\");

		memmove(to, *at, len);
		to += len;
		*at += len;
		if (read_literal(at, "\""))
			break;
		if (!read_literal(at, "\\") || !read_escape(at, &to))
			return false;
	}
	*to = '\0';
	*ret_string = (struct jsl_bytes){begin, (size_t)(to - begin)};
	return true;
}

static void set_number(struct jsl_logs_entry *e, const char *name, uint64_t n)
{
	if (strcmp(name, "seq") == 0)
		e->seq = n;
	else if (strcmp(name, "version") == 0)
		e->version = n;
	else if (strcmp(name, "worker") == 0)
		e->worker = n;
	else if (strcmp(name, "instance") == 0)
		e->instance = n;
	else if (strcmp(name, "dropped") == 0)
		e->dropped = n;
}

static bool set_string(struct jsl_logs_entry *e, const char *name, struct jsl_bytes value)
{
	if (strcmp(name, "time") == 0)
		return jsl_timestamp_parse(value.data, &e->time_us);
	if (strcmp(name, "request_id") == 0)
		e->request_id = value.data;
	else if (strcmp(name, "kind") == 0)
		e->stream = jsl_logs_kind_parse(value.data);
	else if (strcmp(name, "text") == 0)
		e->text = value;
	return true;
}

static bool read_field(char **at, struct jsl_logs_entry *e)
{
	struct jsl_bytes name, value;

	if (!read_string(at, &name) || !read_literal(at, ":"))
		return false;
	if (**at >= '0' && **at <= '9') {
		set_number(e, name.data, strtoull(*at, at, 10));
		return true;
	}
	return read_literal(at, "null") ||
	       (read_string(at, &value) && set_string(e, name.data, value));
}

bool jsl_logs_decode(char *json, struct jsl_logs_entry *ret_entry)
{
	struct jsl_logs_entry e = {.stream = FUNCTIONS__STREAM__NOTE};

	if (!read_literal(&json, "{"))
		return false;
	do {
		if (!read_field(&json, &e))
			return false;
	} while (read_literal(&json, ","));
	if (strcmp(json, "}") != 0 || e.seq == 0 || e.seq > JSL_LOGS_SEQ_MAX)
		return false;
	*ret_entry = e;
	return true;
}

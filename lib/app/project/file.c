/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The text of jsl.json; see file.h. jansson keeps no positions, so a second pass over the
 * valid text records the lines. That pass lets jansson read each name and each scalar.
 */

#include "config.h"

#include <errno.h>
#include <stdarg.h>
#include <string.h>

#include "app/project/file.h"
#include "base/cleanup.h"
#include "base/format.h"
#include "text/encoding.h"
#include "text/line_ends.h"

#define DEPTH_MAX 2 /* of a valid location */
#define LOCATION_MAX \
	100 /* bytes; a longer one is invalid, so its members do not matter */
#define MESSAGE_MAX 1024

struct scanner {
	const char *at;
	int line;
	json_t *lines;
	bool lacks_memory;
};

static void advance(struct scanner *s, size_t len)
{
	for (; len > 0; len--)
		s->line += *s->at++ == '\n';
	for (; *s->at != '\0' && strchr(" \t\n,:", *s->at) != NULL; s->at++)
		s->line += *s->at == '\n';
}

/* The next name or value (given). */
static json_t *take(struct scanner *s)
{
	json_error_t end;
	json_t *value = json_loads(s->at, JSON_DECODE_ANY | JSON_DISABLE_EOF_CHECK, &end);

	if (value != NULL)
		advance(s, (size_t)end.position);
	s->lacks_memory |= value == NULL;
	return value;
}

/* Skips a member's name, and returns its location (given). */
static char *take_name(struct scanner *s, const char *parent, unsigned depth)
{
	json_auto_t *name = take(s);

	if (name == NULL)
		return NULL;
	return jsl_format("%s%s%s", parent, depth > 0 ? "." : "",
			  json_string_value(name));
}

static void scan_value(struct scanner *s, const char *location, unsigned depth)
{
	bool is_object = *s->at == '{';

	if ((!is_object && *s->at != '[') || depth == DEPTH_MAX ||
	    strlen(location) > LOCATION_MAX) {
		json_decref(take(s));
		return;
	}
	advance(s, 1);
	for (size_t i = 0; *s->at != '}' && *s->at != ']'; i++) {
		json_t *line = json_integer(s->line);
		jsl_autofree char *inner = is_object ? take_name(s, location, depth)
						     : jsl_format("%s[%zu]", location, i);

		s->lacks_memory |= json_object_set_new(s->lines, inner, line) != 0;
		if (inner == NULL || s->lacks_memory)
			return;
		scan_value(s, inner, depth + 1);
	}
	advance(s, 1);
}

static const char *advice_for(const json_error_t *error)
{
	static const char *const advice[][2] = {
		{"near '/'", "; JSON has no comments"},
		{"near '#'", "; JSON has no comments"},
		{"near '''", "; use double quotes"},
		{"string or '}' expected near '}'", "; remove the comma before it"},
		{"unexpected token near ']'", "; remove the comma before it"},
		{"'}' expected near '\"", "; add a comma before it"},
		{"']' expected near '\"", "; add a comma before it"},
		{"invalid escape", "; write / in a path, and \\\\ for a backslash"},
		{"unable to decode", "; save the file as UTF-8"},
		{"duplicate", "; remove one of the two fields"},
		{"", ""},
	};
	size_t i = 0;

	while (strstr(error->text, advice[i][0]) == NULL)
		i++;
	return advice[i][1];
}

/* @text in UTF-8 with the line ends of Unix (given), or NULL after a message. */
static char *normalize(const struct jsl_project_file *f, struct jsl_bytes text)
{
	char why[JSL_ENCODING_TEXT_MAX], *unix_text;
	jsl_autofree char *decoded = NULL;
	struct jsl_encoding e = {0};

	(void)jsl_encoding_read(&e, &text, (struct jsl_bytes){.data = ""}, &decoded, why);
	jsl_encoding_deinit(&e);
	if (memchr(text.data, '\0', text.len) != NULL) {
		(void)jsl_project_file_complain(
			f, "", "the file contains a NUL byte; save it as UTF-8");
		return NULL;
	}
	unix_text = calloc(1, text.len + 1);
	if (unix_text != NULL)
		jsl_copy_with_unix_lines(text, unix_text);
	else
		(void)jsl_project_file_complain(f, "", "out of memory");
	return unix_text;
}

int jsl_project_file_parse(struct jsl_project_file *f, struct jsl_bytes text)
{
	jsl_autofree char *normal = NULL;
	struct scanner s = {.line = 1};
	json_error_t error;

	s.lines = f->lines = json_pack("{s:i}", "", 1);
	s.at = normal = normalize(f, text);
	if (normal == NULL)
		return -EINVAL;
	f->json = json_loads(normal, JSON_REJECT_DUPLICATES, &error);
	if (f->json == NULL) {
		jsl_project_file_say(f, JSL_PROJECT_FILE ":%d: %s%s", error.line,
				     error.text, advice_for(&error));
		return -EINVAL;
	}
	if (!json_is_object(f->json))
		return jsl_project_file_complain(
			f, "",
			"the file must be one object with \"name\" and \"artifact\"");
	advance(&s, 0);
	scan_value(&s, "", 0);
	return s.lacks_memory ? jsl_project_file_complain(f, "", "out of memory") : 0;
}

void jsl_project_file_deinit(struct jsl_project_file *f)
{
	json_decref(f->json);
	json_decref(f->lines);
}

int jsl_project_file_line(const struct jsl_project_file *f, const char *location)
{
	return (int)json_integer_value(json_object_get(f->lines, location));
}

void jsl_project_file_say(const struct jsl_project_file *f, const char *fmt, ...)
{
	char text[MESSAGE_MAX];
	va_list ap;

	va_start(ap, fmt);
	(void)vsnprintf(text, sizeof(text), fmt, ap);
	va_end(ap);
	f->on_message(f->arg, text);
}

int jsl_project_file_complain(const struct jsl_project_file *f, const char *location,
			      const char *fmt, ...)
{
	char text[MESSAGE_MAX];
	va_list ap;

	va_start(ap, fmt);
	(void)vsnprintf(text, sizeof(text), fmt, ap);
	va_end(ap);
	jsl_project_file_say(f, JSL_PROJECT_FILE ":%d: %s",
			     jsl_project_file_line(f, location), text);
	return -EINVAL;
}

/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The text of jsl.json; see file.h. jansson keeps no positions, so a second pass over the
 * valid text records the lines. That pass lets jansson read each name and each scalar.
 */

#include "config.h"

#include <stdarg.h>
#include <string.h>

#include "app/client/base/print.h"
#include "app/client/input/text.h"
#include "app/client/project/file.h"
#include "base/cleanup.h"

#define DEPTH_MAX 2 /* of a valid location */
#define LOCATION_MAX \
	100 /* bytes; a longer one is invalid, so its members do not matter */
#define MESSAGE_MAX 1024

struct scanner {
	const char *at;
	int line;
	json_t *lines;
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

	advance(s, (size_t)end.position);
	return value;
}

/* Skips a member's name, and returns its location (given). */
static char *take_name(struct scanner *s, const char *parent, unsigned depth)
{
	json_auto_t *name = take(s);

	return client_format("%s%s%s", parent, depth > 0 ? "." : "",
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
		jsl_autofree char *inner =
			is_object ? take_name(s, location, depth)
				  : client_format("%s[%zu]", location, i);

		json_object_set_new(s->lines, inner, line);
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

/* @text in UTF-8 with the line ends of Unix (given), or NULL if it contains a NUL. */
static char *normalize(struct jsl_bytes text)
{
	char *decoded = client_decode(&text), *unix_text = NULL;

	if (memchr(text.data, '\0', text.len) == NULL)
		unix_text = client_with_unix_lines(text);
	free(decoded);
	return unix_text;
}

int client_project_file_parse(struct client_project_file *f, struct jsl_bytes text)
{
	jsl_autofree char *normal = normalize(text);
	struct scanner s = {.at = normal, .line = 1};
	json_error_t error;

	s.lines = f->lines = json_pack("{s:i}", "", 1);
	if (normal == NULL)
		return client_project_file_complain(
			f, "", "the file contains a NUL byte; save it as UTF-8");
	f->json = json_loads(normal, JSON_REJECT_DUPLICATES, &error);
	if (f->json == NULL) {
		client_complain(CLIENT_PROJECT_FILE ":%d: %s%s", error.line, error.text,
				advice_for(&error));
		return CLIENT_EXIT_USAGE;
	}
	if (!json_is_object(f->json))
		return client_project_file_complain(
			f, "",
			"the file must be one object with \"name\" and \"artifact\"");
	advance(&s, 0);
	scan_value(&s, "", 0);
	return 0;
}

void client_project_file_deinit(struct client_project_file *f)
{
	json_decref(f->json);
	json_decref(f->lines);
}

int client_project_file_complain(const struct client_project_file *f,
				 const char *location, const char *fmt, ...)
{
	char text[MESSAGE_MAX];
	va_list ap;

	va_start(ap, fmt);
	(void)vsnprintf(text, sizeof(text), fmt, ap);
	va_end(ap);
	client_complain(CLIENT_PROJECT_FILE ":%d: %s",
			(int)json_integer_value(json_object_get(f->lines, location)),
			text);
	return CLIENT_EXIT_USAGE;
}

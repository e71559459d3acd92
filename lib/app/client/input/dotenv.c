/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * A file of variables; see dotenv.h. The parser works on a copy with the line ends of
 * Unix, and removes quotes and escapes there in place.
 */

#include "config.h"

#include <string.h>

#include "app/client/base/print.h"
#include "app/client/input/dotenv.h"
#include "app/client/input/text.h"
#include "base/cleanup.h"

#define BLANKS " \t"

struct reader {
	char *at;
	size_t line;
	bool has_reference; /* the current value has a ${ that a shell would expand */
};

static void skip_blanks(struct reader *r)
{
	r->at += strspn(r->at, BLANKS);
}

/* Goes to the next line if only blanks and a comment remain in this one. */
static bool end_line(struct reader *r)
{
	skip_blanks(r);
	if (*r->at == '#')
		r->at += strcspn(r->at, "\n");
	if (*r->at != '\n')
		return *r->at == '\0';
	r->at++;
	r->line++;
	return true;
}

static struct jsl_bytes read_name(struct reader *r)
{
	struct jsl_bytes name = {r->at, strcspn(r->at, BLANKS "=\n")};

	r->at += name.len;
	skip_blanks(r);
	return name;
}

/* A # begins a comment only behind a blank, because passwords and URLs have it too. */
static struct jsl_bytes read_plain(struct reader *r)
{
	const char *start = r->at;

	for (char *next = r->at; *next != '\0' && *next != '\n'; next++) {
		if (*next == '#' && strchr(BLANKS, next[-1]) != NULL)
			break;
		r->has_reference |= next[0] == '$' && next[1] == '{';
		if (strchr(BLANKS, *next) == NULL)
			r->at = next + 1;
	}
	return (struct jsl_bytes){start, (size_t)(r->at - start)};
}

/* The character that a backslash and @c stand for, or 0. */
static char unescape(char c)
{
	switch (c) {
	case 'n': return '\n';
	case 'r': return '\r';
	case 't': return '\t';
	case '"':
	case '$':
	case '\\': return c;
	default: return 0;
	}
}

/* Returns false if the closing quote is missing. */
static bool read_quoted(struct reader *r, struct jsl_bytes *ret_value)
{
	char quote = *r->at++;
	char *start = r->at, *to = start;

	while (*r->at != quote) {
		char c = *r->at++;

		if (c == '\0')
			return false;
		r->line += c == '\n';
		r->has_reference |= quote == '"' && c == '$' && *r->at == '{';
		if (c == '\\' && quote == '"' && unescape(*r->at) != 0)
			c = unescape(*r->at++);
		*to++ = c;
	}
	r->at++;
	*ret_value = (struct jsl_bytes){start, (size_t)(to - start)};
	return true;
}

/* Returns false if the name or the value is not UTF-8. */
static bool set_variable(json_t *env, struct jsl_bytes name, struct jsl_bytes value)
{
	jsl_autofree char *key =
		client_format("%.*s", (int)name.len, (const char *)name.data);

	return json_object_set_new(env, key, json_stringn(value.data, value.len)) == 0;
}

static const char *read_entry(struct reader *r, json_t *env)
{
	struct jsl_bytes name = read_name(r), value;

	if (*r->at != '=' && name.len == strlen("export") &&
	    memcmp(name.data, "export", name.len) == 0)
		name = read_name(r);
	if (name.len == 0 || *r->at != '=')
		return "a line must have the form VAR=VALUE";
	r->at++;
	skip_blanks(r);
	if (*r->at != '"' && *r->at != '\'')
		value = read_plain(r);
	else if (!read_quoted(r, &value))
		return "the closing quote of this value is missing";
	if (!end_line(r))
		return "text follows the closing quote; put the whole value in quotes";
	if (!set_variable(env, name, value))
		return "this variable is not UTF-8: save the file as UTF-8";
	return NULL;
}

const char *client_dotenv_parse(json_t *env, json_t *unexpanded, struct jsl_bytes text,
				size_t *ret_line)
{
	jsl_autofree char *copy = client_with_unix_lines(text);
	struct reader r = {.at = copy, .line = 1};
	const char *error = NULL;

	*ret_line = 1;
	if (text.len > 0 && memchr(text.data, '\0', text.len) != NULL)
		return "the file has NUL bytes: save it as UTF-8";
	while (error == NULL && *r.at != '\0') {
		*ret_line = r.line;
		r.has_reference = false;
		if (!end_line(&r))
			error = read_entry(&r, env);
		if (r.has_reference)
			json_array_append_new(unexpanded,
					      json_integer((json_int_t)*ret_line));
	}
	return error;
}

/* SPDX-License-Identifier: BSD-2-Clause */
/* A file of variables; see dotenv.h. Quotes and escapes are removed in place. */

#include "config.h"

#include <string.h>

#include "text/dotenv.h"

#define BLANKS " \t"

static void skip_blanks(struct jsl_dotenv *r)
{
	r->at += strspn(r->at, BLANKS);
}

/* Goes to the next line if only blanks and a comment remain in this one. */
static bool end_line(struct jsl_dotenv *r)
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

static struct jsl_bytes read_name(struct jsl_dotenv *r)
{
	struct jsl_bytes name = {r->at, strcspn(r->at, BLANKS "=\n")};

	r->at += name.len;
	skip_blanks(r);
	return name;
}

/* A # begins a comment only behind a blank, because passwords and URLs have it too. */
static struct jsl_bytes read_plain(struct jsl_dotenv *r)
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
static bool read_quoted(struct jsl_dotenv *r, struct jsl_bytes *ret_value)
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

static const char *read_entry(struct jsl_dotenv *r, struct jsl_dotenv_entry *ret_entry)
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
	ret_entry->name = name;
	ret_entry->value = value;
	return NULL;
}

bool jsl_dotenv_next(struct jsl_dotenv *r, struct jsl_dotenv_entry *ret_entry)
{
	while (*r->at != '\0' && end_line(r))
		continue;
	if (*r->at == '\0')
		return false;
	r->has_reference = false;
	*ret_entry = (struct jsl_dotenv_entry){.line = r->line};
	ret_entry->error = read_entry(r, ret_entry);
	return true;
}

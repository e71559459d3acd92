/* SPDX-License-Identifier: BSD-2-Clause */
/* The values of Link and WWW-Authenticate; see header_values.h. */

#include "config.h"

#include <ctype.h>
#include <string.h>
#include <strings.h>

#include "app/gateway/invoke/header_values.h"
#include "base/util.h"

#define BLANKS " \t"

/* ---- Link (RFC 8288) ---- */

static bool is_passive_relation(const char *name, size_t len)
{
	static const char *const passive[] = {
		"about",      "alternate",	"author",      "canonical",
		"collection", "deprecation",	"describedby", "edit",
		"first",      "help",		"hub",	       "item",
		"last",	      "latest-version", "license",     "next",
		"prev",	      "previous",	"profile",     "related",
		"self",	      "service-desc",	"service-doc", "successor-version",
		"sunset",     "type",		"up"};

	for (size_t i = 0; i < JSL_COUNT(passive); i++)
		if (strlen(passive[i]) == len && strncasecmp(passive[i], name, len) == 0)
			return true;
	/* An application names its own relations with URIs. */
	return memchr(name, ':', len) != NULL;
}

/* @list is the value of a parameter `rel`, with the rest of the header behind it. */
static bool has_passive_relations(const char *list)
{
	bool is_quoted = *list == '"';
	size_t len;

	for (list += is_quoted;; list += len) {
		list += strspn(list, BLANKS);
		len = strcspn(list, BLANKS "\"\\;,=");
		if (len == 0)
			break;
		if (!is_passive_relation(list, len))
			return false;
	}
	if (is_quoted && *list++ != '"')
		return false;
	return strchr(";,", list[strspn(list, BLANKS)]) != NULL;
}

/* Each `rel=` counts, even in quotes, unless it continues a word or a URL's query. */
bool jsl_header_is_passive_link(const char *value)
{
	for (const char *at = value; (at = strcasestr(at, "rel")) != NULL; at++) {
		const char *next = at + strlen("rel");

		if (at > value &&
		    (isalnum((unsigned char)at[-1]) || strchr("?&", at[-1]) != NULL))
			continue;
		next += strspn(next, BLANKS "*");
		if (*next == '=' &&
		    !has_passive_relations(next + 1 + strspn(next + 1, BLANKS)))
			return false;
	}
	return true;
}

/* ---- WWW-Authenticate (RFC 9110, 11.6.1) ---- */

/* Returns the end of the NAME=VALUE at @text, or NULL if there is none. */
static const char *skip_parameter(const char *text)
{
	text += strcspn(text, BLANKS "\",=");
	if (*text++ != '=')
		return NULL;
	if (*text != '"')
		return text + strcspn(text, BLANKS "\",");
	for (text++; *text != '"'; text++) {
		text += *text == '\\';
		if (*text == '\0')
			return NULL;
	}
	return text + 1;
}

/* A word without a value would begin a further challenge. */
bool jsl_header_is_bearer_challenge(const char *value)
{
	static const char scheme[] = "Bearer";
	size_t len = strcspn(value, BLANKS);

	if (len != strlen(scheme) || strncasecmp(value, scheme, len) != 0)
		return false;
	for (value += len; value != NULL; value = skip_parameter(value)) {
		value += strspn(value, BLANKS ",");
		if (*value == '\0')
			return true;
	}
	return false;
}

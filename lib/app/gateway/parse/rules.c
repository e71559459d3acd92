/* SPDX-License-Identifier: BSD-2-Clause */
/* The rules for texts in requests; see rules.h. */

#include "config.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#include "app/gateway/parse/rules.h"
#include "app/gateway/parse/variables.h"
#include "app/http/call.h"
#include "app/store/model/codec.h"
#include "base/utf8.h"

#define CLASS_MAX 255 /* bytes */
#define DIGITS	  "0123456789"
#define ALNUM	  DIGITS "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz"

/* Each call of a function passes here, and strspn() would first build a table. */
bool jsl_fields_is_name(const char *text)
{
	size_t len = 0;

	while (isalnum((unsigned char)text[len]) ||
	       (len > 0 && text[len] != '\0' && strchr("._-", text[len]) != NULL))
		len++;
	return len > 0 && len <= JSL_FIELDS_NAME_MAX && text[len] == '\0';
}

bool jsl_fields_is_label(const char *text)
{
	size_t n = jsl_utf8_count(text);

	for (const unsigned char *p = (const unsigned char *)text; *p != '\0'; p++)
		if (*p < 0x20 || *p == 0x7f || (*p == 0xc2 && p[1] < 0xa0))
			return false;
	return n > 0 && n <= JSL_LABEL_CHARS_MAX &&
	       jsl_utf8_is_valid((struct jsl_bytes){text, strlen(text)});
}

bool jsl_fields_is_owner(const char *text)
{
	return jsl_fields_is_name(text) || strcmp(text, JSL_STORE_ADMIN_NAME) == 0;
}

/* True for "", "." and "..". */
static bool is_dots(const char *part, size_t len)
{
	return len <= 2 && memcmp(part, "..", len) == 0;
}

bool jsl_fields_is_file_name(struct jsl_bytes name)
{
	const char *at = name.data, *end = at + name.len;

	if (name.len == 0 || name.len > JSL_FIELDS_PATH_MAX || !jsl_utf8_is_valid(name))
		return false;
	for (const char *c = at; c < end; c++)
		if ((unsigned char)*c < 0x20 || *c == 0x7f || *c == '\\')
			return false;
	for (;;) {
		const char *slash = memchr(at, '/', (size_t)(end - at));

		if (is_dots(at, (size_t)((slash != NULL ? slash : end) - at)))
			return false;
		if (slash == NULL)
			return true;
		at = slash + 1;
	}
}

bool jsl_fields_is_path(const char *text)
{
	return jsl_fields_is_file_name((struct jsl_bytes){text, strlen(text)});
}

bool jsl_fields_is_class_path(const char *text)
{
	return strcmp(text, ".") == 0 ||
	       (jsl_fields_is_path(text) && strchr(text, ':') == NULL);
}

bool jsl_fields_is_health_path(const char *text)
{
	for (const unsigned char *p = (const unsigned char *)text; *p != '\0'; p++)
		if (*p <= ' ' || *p >= 0x7f)
			return false;
	return (text[0] == '/' && strlen(text) <= JSL_FIELDS_PATH_MAX) ||
	       strcmp(text, "none") == 0;
}

bool jsl_fields_is_variable(const char *text)
{
	size_t len = strspn(text, ALNUM "_");

	return len > 0 && len <= JSL_VARIABLES_NAME_MAX && text[len] == '\0' &&
	       strspn(text, DIGITS) == 0;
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

bool jsl_fields_is_class(const char *text)
{
	return is_java_name(text, strlen(text), "._$");
}

bool jsl_fields_is_handler(const char *text)
{
	const char *colons = strstr(text, "::");

	if (colons == NULL)
		return jsl_fields_is_class(text);
	return strlen(text) <= CLASS_MAX &&
	       is_java_name(text, (size_t)(colons - text), "._$") &&
	       is_java_name(colons + 2, strlen(colons + 2), "_$");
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

const char *jsl_fields_service_refusal(const char *text)
{
	size_t len = strcspn(text, "@");
	struct jsl_qualifier qualifier = {0};

	if (strchr(text, ',') != NULL)
		return "list each service separately (repeat --service)";
	if (strpbrk(text, ":/=") != NULL ||
	    strstr(text, JSL_STORE_SERVICE_SUFFIX) != NULL)
		return "write only the name of the function, as in stock or stock@prod";
	if (!jsl_http_is_label((struct jsl_bytes){text, len}))
		return "the name becomes part of a host name, so deploy the target under "
		       "a name of 1 to 63 lower-case letters, digits and inner hyphens";
	if (text[len] == '@' && (!jsl_fields_qualifier(text + len + 1, &qualifier) ||
				 qualifier.alias[0] == '\0'))
		return "only an alias may follow the @, as in stock@prod";
	return NULL;
}

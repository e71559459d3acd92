/* SPDX-License-Identifier: BSD-2-Clause */
/* The names of functions in Lambda's API; see names.h. */

#include "config.h"

#include <string.h>

#include "app/gateway/aws/names.h"

#define PARTS_MAX 8 /* of an ARN with a qualifier */
#define ARN_PARTS 5 /* before the word "function" */
#define WORD	  "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz._-$"

static const struct jsl_http_pass malformed = JSL_HTTP_REFUSAL(
	400, "bad_request",
	"FunctionName must be NAME, ACCOUNT:function:NAME or the ARN of a function; "
	":QUALIFIER may follow");
static const struct jsl_http_pass two_qualifiers = JSL_HTTP_REFUSAL(
	400, "bad_request", "FunctionName has another qualifier than Qualifier");
static const struct jsl_http_pass no_name = JSL_HTTP_REFUSAL(
	404, "not_found", "there is no such function: a name is " JSL_FIELDS_NAME_RULE);
static const struct jsl_http_pass no_version =
	JSL_HTTP_REFUSAL(404, "not_found",
			 "there is no such version: a qualifier is " JSL_AWS_LATEST
			 ", a number from 1, or an alias");

static bool read_qualifier(const char *text, struct jsl_qualifier *ret_qualifier)
{
	*ret_qualifier = (struct jsl_qualifier){0};
	return strcmp(text, JSL_AWS_LATEST) == 0 ||
	       strcmp(text, JSL_AWS_LATEST ".PUBLISHED") == 0 ||
	       jsl_fields_qualifier(text, ret_qualifier);
}

/* Cut @text at its colons. Returns the number of parts, or 0 if they are malformed. */
static size_t split(char *text, const char *ret_parts[PARTS_MAX])
{
	size_t n = 0;

	for (const char *part; (part = strsep(&text, ":")) != NULL;) {
		if (n == PARTS_MAX || part[0] == '\0' || part[strspn(part, WORD)] != '\0')
			return 0;
		ret_parts[n++] = part;
	}
	return n;
}

/* The index of the name among @n parts, or @n. A function may be called "function", but
 * in "function:prod" the second part is the name. */
static size_t find_name(const char *const *parts, size_t n)
{
	struct jsl_qualifier second;
	size_t i = 0;

	if (n == 2 && read_qualifier(parts[1], &second) &&
	    jsl_qualifier_alias(&second) == NULL)
		return 0;
	while (i + 1 < n && strcmp(parts[i], "function") != 0)
		i++;
	if (i + 1 >= n)
		return n <= 2 ? 0 : n;
	if (i > 2 && (i != ARN_PARTS || strcmp(parts[0], "arn") != 0 ||
		      strcmp(parts[2], "lambda") != 0))
		return n;
	return i + 1;
}

const struct jsl_http_pass *jsl_aws_name_parse(const char *text, const char *qualifier,
					       struct jsl_aws_name *ret_name)
{
	char copy[JSL_AWS_NAME_MAX + 1];
	const char *parts[PARTS_MAX];
	struct jsl_qualifier found = {0};
	size_t n, at;

	if (strlen(text) > JSL_AWS_NAME_MAX)
		return &malformed;
	n = split(strcpy(copy, text), parts);
	at = find_name(parts, n);
	if (at >= n || n - at > 2)
		return &malformed;
	if (at + 1 < n && qualifier != NULL && strcmp(qualifier, parts[at + 1]) != 0)
		return &two_qualifiers;
	if (at + 1 < n)
		qualifier = parts[at + 1];
	if (!jsl_fields_is_name(parts[at]))
		return &no_name;
	if (qualifier != NULL && !read_qualifier(qualifier, &found))
		return &no_version;
	strcpy(ret_name->name, parts[at]);
	ret_name->qualifier = found;
	return NULL;
}

const char *jsl_aws_qualifier(uint64_t version, char ret_text[JSL_DECIMAL_MAX])
{
	(void)jsl_decimal(version, ret_text);
	return version != 0 ? ret_text : JSL_AWS_LATEST;
}

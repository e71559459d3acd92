/* SPDX-License-Identifier: BSD-2-Clause */
/* The statement of a task; see statement.h. */

#include "config.h"

#include <string.h>

#include "app/client/base/json.h"
#include "app/client/base/print.h"
#include "app/client/input/statement.h"
#include "app/client/input/text.h"
#include "base/cleanup.h"

#define FILE_MAX (1u << 20) /* bytes; the gateway has a lower limit for the text */

/* These formats can consist entirely of printable characters. */
static bool is_formatted(const char *text)
{
	return strstr(text, "%PDF-") == text || strstr(text, "{\\rtf") == text;
}

/* The @content of the file @path as a string (given), or NULL if it is not plain text. */
static json_t *text_of(struct jsl_bytes content, const char *path)
{
	jsl_autofree char *decoded = client_decode(&content);
	jsl_autofree char *lines = client_with_unix_lines(content);
	json_t *converted;

	(void)decoded; /* it only owns the memory of @content */
	if (memchr(content.data, '\0', content.len) != NULL || is_formatted(lines))
		return NULL;
	converted = client_decode_legacy((struct jsl_bytes){lines, strlen(lines)}, path);
	return converted != NULL ? converted : json_string(lines);
}

int client_statement_add(json_t *request, const struct client_line *line)
{
	const char *path = client_string(line->options, "statement", NULL);
	jsl_autofree char *data = NULL;
	json_t *text;
	size_t len = 0;

	if (path == NULL)
		return 0;
	if (client_input_read(path, "the file of a statement", FILE_MAX, &data, &len) !=
	    0)
		return CLIENT_EXIT_USAGE;
	text = text_of((struct jsl_bytes){data, len}, client_input_name(path));
	if (text != NULL)
		return json_object_set_new(request, "statement", text);
	client_complain(
		"--statement %s: the file is not plain text; save it as text or Markdown",
		path);
	return CLIENT_EXIT_USAGE;
}

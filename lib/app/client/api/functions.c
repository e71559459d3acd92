/* SPDX-License-Identifier: BSD-2-Clause */
/* Parts of the requests that change a function; see functions.h. */

#include "config.h"

#include <stdlib.h>
#include <string.h>

#include "app/client/api/functions.h"
#include "app/client/api/request.h"
#include "app/client/base/print.h"

#define VERSION_DIGITS 18 /* fit into a json_int_t */

char *client_function_path(const struct client_line *line, const char *rest)
{
	if (strchr(line->words[1], '@') == NULL)
		return client_path("/functions/", line->words[1], rest);
	client_complain("%s: %s is for the whole function, so name it without a version",
			line->words[1], line->words[0]);
	return NULL;
}

json_t *client_function_version(const struct client_line *line, const char *word)
{
	const char *name = line->words[1];
	size_t len = strlen(name);

	if (strncmp(word, name, len) == 0 && word[len] == '@')
		word += len + 1;
	len = strspn(word, "0123456789");
	if (len == 0 || len > VERSION_DIGITS || word[len] != '\0')
		return NULL;
	return json_integer(strtoll(word, NULL, 10));
}

/* SPDX-License-Identifier: BSD-2-Clause */
/* The layout of the help; see help.h. */

#include "config.h"

#include <string.h>

#include "app/client/base/print.h"
#include "app/client/cli/help.h"
#include "base/cleanup.h"

#define COLUMNS 80
#define INDENT	28 /* of the meaning of an option */
#define GAP	2  /* the fewest spaces between an option and its meaning */

/* The length of the first line of @text. A default value is not split if that is
 * avoidable. */
static size_t line_length(const char *text)
{
	const char *usual = strstr(text, " (default");
	size_t width = COLUMNS - INDENT;
	const char *space;

	if (strlen(text) <= width)
		return strlen(text);
	if (usual != NULL && usual <= text + width)
		return (size_t)(usual - text);
	space = memrchr(text, ' ', width + 1);
	return space != NULL ? (size_t)(space - text) : width;
}

void client_help_print_option(const char *option, const char *meaning)
{
	if (strlen(option) + GAP > INDENT) {
		puts(option);
		option = "";
	}
	while (*meaning != '\0') {
		size_t len = line_length(meaning);

		printf("%-*s%.*s\n", INDENT, option, (int)len, meaning);
		meaning += len + strspn(meaning + len, " ");
		option = "";
	}
}

void client_help_print_examples(const char *examples)
{
	jsl_autofree char *lines = client_format("%s", examples);

	puts(strchr(lines, '\n') != NULL ? "\nExamples:" : "\nExample:");
	for (char *rest = lines; rest != NULL;) {
		const char *example = strsep(&rest, "\n");
		bool is_pipeline = strstr(example, "| jsl-client ") != NULL;

		printf("  %s%s\n", is_pipeline ? "" : "jsl-client ", example);
	}
}

char *client_suggestion(const char *prefix, const char *name)
{
	if (name == NULL)
		return client_format("%s", "");
	return client_format("; did you mean %s%s?", prefix, name);
}

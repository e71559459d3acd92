/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Parses the input as a file of variables, and writes the variables in double quotes.
 * Parsing that text must give the same variables.
 */

#include "config.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "app/client/input/dotenv.h"
#include "fuzz.h"

static void write_entry(FILE *file, const char *name, const char *value)
{
	fprintf(file, "export %s=\"", name);
	for (; *value != '\0'; value++) {
		if (strchr("\"\\\r", *value) != NULL)
			fputc('\\', file);
		fputc(*value == '\r' ? 'r' : *value, file);
	}
	fputs("\"\n", file);
}

static void check_round_trip(json_t *env)
{
	json_auto_t *again = json_object();
	char *text = NULL;
	size_t len = 0, line;
	FILE *file = open_memstream(&text, &len);
	const char *name;
	json_t *value;

	MUST(file != NULL);
	json_object_foreach(env, name, value)
	{
		write_entry(file, name, json_string_value(value));
	}
	MUST(fclose(file) == 0);
	MUST(client_dotenv_parse(again, NULL, (struct jsl_bytes){text, len}, &line) ==
	     NULL);
	MUST(json_equal(env, again));
	free(text);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	json_auto_t *env = json_object();
	size_t line = 0;

	if (client_dotenv_parse(env, NULL, (struct jsl_bytes){data, size}, &line) == NULL)
		check_round_trip(env);
	MUST(line >= 1 && line <= size + 1);
	return 0;
}

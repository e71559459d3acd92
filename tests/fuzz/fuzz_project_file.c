/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Parses the input as jsl.json. Each field of a valid object must have a line, and
 * checking the fields must not crash.
 */

#include "config.h"

#include <stdio.h>

#include "app/client/project/fields.h"
#include "fuzz.h"

static void check_lines(const struct client_project_file *f, size_t size)
{
	for (const struct client_field *field = client_fields; field->name != NULL;
	     field++) {
		json_int_t line =
			json_integer_value(json_object_get(f->lines, field->location));

		if (client_field_value(field, f->json) != NULL)
			MUST(line >= 1 && line <= (json_int_t)size);
	}
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	struct client_project_file f = {0};
	FILE *terminal = stderr;
	bool is_object;

	/* Nearly every input gets an error message. */
	stderr = fopen("/dev/null", "we");
	is_object = client_project_file_parse(&f, (struct jsl_bytes){data, size}) == 0;
	if (is_object)
		(void)client_fields_check(&f);
	(void)fclose(stderr);
	stderr = terminal;
	if (is_object)
		check_lines(&f, size);
	client_project_file_deinit(&f);
	return 0;
}

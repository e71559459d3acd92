/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Parses the input as jsl.json. Each field of a valid object must have a line, and
 * no path that passes the checks may leave the project.
 */

#include "config.h"

#include <string.h>

#include "app/project/effects.h"
#include "app/project/paths.h"
#include "fuzz.h"

static void check_lines(const struct jsl_project_file *f, size_t size)
{
	for (const struct jsl_project_field *field = jsl_project_fields;
	     field->name != NULL; field++) {
		json_int_t line =
			json_integer_value(json_object_get(f->lines, field->location));

		if (jsl_project_field_value(field, f->json) != NULL)
			MUST(line >= 1 && line <= (json_int_t)size);
	}
}

static void check_message(void *arg, const char *text)
{
	(void)arg;
	MUST(strncmp(text, JSL_PROJECT_FILE ":", strlen(JSL_PROJECT_FILE ":")) == 0);
}

/* What the gateway does with a valid file. */
static void use(const struct jsl_project_file *f)
{
	const struct jsl_project_deployment d = {.file = f};
	struct jsl_project_outside outside;
	struct jsl_project_path path;

	for (size_t i = 0;
	     jsl_project_path_at(f, jsl_project_field_find("artifact"), i, &path); i++)
		if (jsl_project_path_check(f, &path) == 0)
			MUST(path.text[0] != '/' && strchr(path.text, '\\') == NULL &&
			     strstr(path.text, "/../") == NULL);
	jsl_project_explain(&d, "jvm_options[1] is refused");
	(void)jsl_project_layout_simplify(f->json, &outside);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	struct jsl_project_file f = {.on_message = check_message};

	if (jsl_project_file_parse(&f, (struct jsl_bytes){data, size}) == 0) {
		check_lines(&f, size);
		if (jsl_project_fields_check(&f) == 0)
			use(&f);
	}
	jsl_project_file_deinit(&f);
	return 0;
}

/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Parses the input as jsl.json. Each field of a valid object must have a line, and
 * no path that passes the checks may leave the project or the deployed archive.
 */

#include "config.h"

#include <string.h>

#include "app/project/effects.h"
#include "app/project/paths.h"
#include "base/cleanup.h"
#include "base/format.h"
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

static void check_inside(const char *path)
{
	jsl_autofree char *framed = jsl_format("/%s/", path);

	MUST(framed != NULL && path[0] != '/' && strstr(framed, "/../") == NULL);
}

/* The paths in the archive also have their shortest spelling. */
static void check_layout(json_t *request)
{
	const char *main_jar = json_string_value(json_object_get(request, "main_jar"));
	const json_t *class_path = json_object_get(request, "class_path");
	json_auto_t *again = json_deep_copy(request);
	struct jsl_project_outside outside;

	if (main_jar != NULL)
		check_inside(main_jar);
	for (size_t i = 0; i < json_array_size(class_path); i++)
		check_inside(json_string_value(json_array_get(class_path, i)));
	MUST(jsl_project_layout_simplify(again, &outside) && json_equal(again, request));
}

/* What the gateway does with a valid file. */
static void use(const struct jsl_project_file *f)
{
	const struct jsl_project_deployment d = {.file = f};
	struct jsl_project_outside outside;
	struct jsl_project_path path;

	for (size_t i = 0;
	     jsl_project_path_at(f, jsl_project_field_find("artifact"), i, &path); i++) {
		if (jsl_project_path_check(f, &path) != 0)
			continue;
		check_inside(path.text);
		MUST(strchr(path.text, '\\') == NULL);
	}
	jsl_project_explain(&d, "jvm_options[1] is refused");
	if (jsl_project_layout_simplify(f->json, &outside))
		check_layout(f->json);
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

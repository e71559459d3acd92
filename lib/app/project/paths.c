/* SPDX-License-Identifier: BSD-2-Clause */
/* The paths of a project; see paths.h. */

#include "config.h"

#include <ctype.h>
#include <string.h>

#include "app/project/paths.h"
#include "base/cleanup.h"

#define WILDCARDS_MAX 4 /* in one path; each multiplies the work of the search */

/* ---- local files ---- */

bool jsl_project_path_at(const struct jsl_project_file *f,
			 const struct jsl_project_field *field, size_t i,
			 struct jsl_project_path *ret_path)
{
	const json_t *value = jsl_project_field_value(field, f->json);

	if (json_is_array(value)) {
		ret_path->text = json_string_value(json_array_get(value, i));
		snprintf(ret_path->location, sizeof(ret_path->location), "%s[%zu]",
			 field->location, i);
	} else {
		ret_path->text = i == 0 ? json_string_value(value) : NULL;
		snprintf(ret_path->location, sizeof(ret_path->location), "%s",
			 field->location);
	}
	return ret_path->text != NULL;
}

static bool leaves_project(const char *path)
{
	if (*path == '/' ||
	    (isalpha((unsigned char)*path) && strncmp(path + 1, ":/", 2) == 0))
		return true;
	for (size_t len; *path != '\0'; path += len + (path[len] == '/')) {
		len = strcspn(path, "/");
		if (len == 2 && strncmp(path, "..", len) == 0)
			return true;
	}
	return false;
}

int jsl_project_path_check(const struct jsl_project_file *f,
			   const struct jsl_project_path *path)
{
	size_t wildcards = 0;

	for (const char *at = path->text; *at != '\0'; at++)
		wildcards += *at == '*';
	if (leaves_project(path->text))
		return jsl_project_file_complain(
			f, path->location,
			"%s must be a relative path inside the project, without \"..\"",
			path->text);
	if (wildcards > WILDCARDS_MAX || strstr(path->text, "**") != NULL)
		return jsl_project_file_complain(
			f, path->location,
			"%s has too many wildcards; name a directory instead",
			path->text);
	return 0;
}

/* ---- paths inside an archive ---- */

bool jsl_project_path_simplify(char *path)
{
	char *rest = path;
	const char *part;
	size_t len = 0;

	while ((part = strsep(&rest, "/")) != NULL) {
		size_t n = strlen(part);

		if (strcmp(part, "..") == 0) {
			const char *slash = memrchr(path, '/', len);

			if (len == 0)
				return false;
			len = slash != NULL ? (size_t)(slash - path) : 0;
		} else if (n > 0 && strcmp(part, ".") != 0) {
			if (len > 0)
				path[len++] = '/';
			memmove(path + len, part, n);
			len += n;
		}
	}
	path[len] = '\0';
	return true;
}

/* @path as the API wants it (given), or NULL. */
static json_t *inner_path(const char *path, struct jsl_project_outside *ret_outside)
{
	jsl_autofree char *name = strdup(path);

	snprintf(ret_outside->path, sizeof(ret_outside->path), "%s", path);
	if (name == NULL || *name == '/' || strchr(name, ':') != NULL ||
	    !jsl_project_path_simplify(name))
		return NULL;
	return json_string(*name != '\0' ? name : ".");
}

/* Splits @paths as `java -cp` does on Unix or Windows, and skips those in @seen. */
static bool add_class_path(json_t *list, json_t *seen, const char *paths,
			   struct jsl_project_outside *ret_outside)
{
	jsl_autofree char *copy = strdup(paths);
	char *rest = copy;
	const char *path;

	while ((path = strsep(&rest, ":;")) != NULL) {
		json_auto_t *name = inner_path(path, ret_outside);

		if (name == NULL)
			return false;
		if (json_object_get(seen, json_string_value(name)) == NULL &&
		    json_array_append(list, name) != 0)
			return false;
		(void)json_object_set(seen, json_string_value(name), name);
	}
	return copy != NULL;
}

bool jsl_project_layout_simplify(json_t *request, struct jsl_project_outside *ret_outside)
{
	const char *main_jar = json_string_value(json_object_get(request, "main_jar"));
	const json_t *given = json_object_get(request, "class_path");
	json_auto_t *list = json_array(), *seen = json_object();

	*ret_outside = (struct jsl_project_outside){.field = "class_path"};
	for (size_t i = 0; json_is_string(json_array_get(given, i)); i++)
		if (!add_class_path(list, seen,
				    json_string_value(json_array_get(given, i)),
				    ret_outside))
			return false;
	if (given != NULL && json_object_set(request, "class_path", list) != 0)
		return false;
	ret_outside->field = "main_jar";
	return main_jar == NULL ||
	       json_object_set_new(request, "main_jar",
				   inner_path(main_jar, ret_outside)) == 0;
}

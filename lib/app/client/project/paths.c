/* SPDX-License-Identifier: BSD-2-Clause */
/* The local files of jsl.json; see paths.h. */

#include "config.h"

#include <glob.h>
#include <string.h>
#include <sys/stat.h>

#include "app/client/base/file.h"
#include "app/client/base/print.h"
#include "app/client/input/walk.h"
#include "app/client/project/build_tool.h"
#include "app/client/project/outputs.h"
#include "app/client/project/paths.h"
#include "app/project/paths.h"
#include "base/cleanup.h"

/* One path of the file. */
struct entry {
	const struct jsl_project_file *file;
	const struct jsl_project_field *field;
	const char *location, *path;
};

/* ---- the project's directory ---- */

bool client_path_is_inside(const char *path)
{
	jsl_autofree char *top = realpath(".", NULL);
	jsl_autofree char *real = realpath(path, NULL);
	struct stat st;

	return top != NULL && real != NULL && client_is_below(top, real) &&
	       stat(real, &st) == 0 && (S_ISREG(st.st_mode) || S_ISDIR(st.st_mode));
}

static int check_inside(const struct entry *e, const char *path)
{
	if (client_path_is_inside(path))
		return 0;
	(void)jsl_project_file_complain(e->file, e->location,
					"%s is not a regular file or directory "
					"inside the project; if it is a link, "
					"replace it with a copy",
					path);
	return CLIENT_EXIT_USAGE;
}

static int check_folder(void *entry, const struct client_folder *f)
{
	int r = check_inside(entry, f->path);

	for (size_t i = 0; r == 0 && i < f->n_files; i++) {
		jsl_autofree char *path = client_format("%s%s", f->path, f->files[i]);

		r = check_inside(entry, path);
	}
	return r;
}

static int check_links(struct entry *e, const char *path)
{
	const struct client_walk walk = {.visit = check_folder, .arg = e};
	/* The libraries of a thin jar are read from this directory. */
	jsl_autofree char *parent =
		client_format("%.*s.", (int)(basename(path) - path), path);
	/* The readers of all other directories skip links that lead out of them. */
	bool follows_links = strcmp(e->field->name, "jars") == 0 ||
			     strcmp(e->field->name, "cases") == 0;

	if (check_inside(e, path) != 0 || check_inside(e, parent) != 0)
		return CLIENT_EXIT_USAGE;
	return follows_links && client_is_directory(path) ? client_walk(&walk, path) : 0;
}

/* ---- wildcards ---- */

/* @path as a pattern (given) in which only "*" is special. */
static char *pattern_of(const char *path)
{
	char *pattern = client_alloc(2 * strlen(path) + 1), *to = pattern;

	for (; *path != '\0'; path++) {
		if (*path == '?' || *path == '[')
			*to++ = '\\';
		*to++ = *path;
	}
	*to = '\0';
	return pattern;
}

/* The list (given) of the files that match @path. */
static json_t *expand(const char *path)
{
	jsl_autofree char *pattern = pattern_of(path);
	json_t *matches = json_array();
	glob_t found = {0};

	(void)glob(pattern, 0, NULL, &found);
	for (size_t i = 0; i < found.gl_pathc; i++)
		if (!client_output_is_by_product(found.gl_pathv[i], path))
			json_array_append_new(matches,
					      json_string_nocheck(found.gl_pathv[i]));
	globfree(&found);
	return matches;
}

/* Two versions of an application must never be deployed together. */
static int check_matches(const struct entry *e, const json_t *matches)
{
	bool is_built = strcmp(e->field->name, "artifact") == 0 &&
			!client_ends_with(e->path, ".java");
	jsl_autofree char *command =
		client_build_command(e->path, json_array_size(matches) > 1);

	if (json_array_size(matches) == 0 && is_built)
		return jsl_project_file_complain(
			e->file, e->location,
			"%s is missing; run %s first, or correct \"%s\"", e->path,
			command, e->field->name);
	if (json_array_size(matches) == 0)
		return jsl_project_file_complain(e->file, e->location,
						 "%s is missing; correct \"%s\"", e->path,
						 e->field->name);
	if (json_array_size(matches) > 1 &&
	    (is_built || e->field->type == JSL_PROJECT_PATH))
		return jsl_project_file_complain(
			e->file, e->location,
			"%s matches both %s and %s; run %s, or make \"%s\" more specific",
			e->path, json_string_value(json_array_get(matches, 0)),
			json_string_value(json_array_get(matches, 1)), command,
			e->field->name);
	return 0;
}

static int add_matches(json_t *paths, struct entry *e)
{
	json_auto_t *matches = expand(e->path);
	int r = check_matches(e, matches);

	for (size_t i = 0; r == 0 && i < json_array_size(matches); i++)
		r = check_links(e, json_string_value(json_array_get(matches, i)));
	json_array_extend(paths, matches);
	return r;
}

/* ---- fields ---- */

json_t *client_paths_find(const struct jsl_project_file *f,
			  const struct jsl_project_field *field)
{
	json_auto_t *paths = json_array();
	struct jsl_project_path path;

	for (size_t i = 0; jsl_project_path_at(f, field, i, &path); i++) {
		struct entry e = {f, field, path.location, path.text};

		if (jsl_project_path_check(f, &path) != 0 || add_matches(paths, &e) != 0)
			return NULL;
	}
	return json_incref(paths);
}

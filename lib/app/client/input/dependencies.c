/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The libraries of //DEPS; see dependencies.h. To Java those lines are comments, and the
 * program may get its libraries in another way, so a failure is only a warning.
 */

#include "config.h"

#include <string.h>

#include "app/client/base/file.h"
#include "app/client/base/json.h"
#include "app/client/base/print.h"
#include "app/client/input/dependencies.h"
#include "app/client/input/directives.h"
#include "app/client/input/maven.h"
#include "app/client/input/text.h"
#include "app/client/input/zip_writer.h"
#include "base/cleanup.h"
#include "spec/jar_pack.h"

#define LIBRARIES_MAX 512 /* the longest class path of a worker */

#define PREFIX "maven/" /* lets an update tell resolved jars from the user's own jars */

static bool starts_with(const char *text, const char *start)
{
	return strncmp(text, start, strlen(start)) == 0;
}

/* ---- the dependencies ---- */

/* @locals has the paths of @sources, unless these are stored in the function. */
static void read_sources(json_t *dependencies, const json_t *sources,
			 const json_t *locals)
{
	for (size_t i = 0; i < json_array_size(sources); i++) {
		const json_t *source = json_array_get(sources, i);
		const char *path = client_string(json_array_get(locals, i), "path",
						 client_string(source, "name", ""));
		struct jsl_bytes text = {
			client_string(source, "text", ""),
			json_string_length(json_object_get(source, "text"))};
		char *converted = client_decode(&text);

		client_directives_read(dependencies, path, text);
		free(converted);
	}
}

/* The value (borrowed) that @field will have, also if an update keeps it. */
static json_t *effective(const json_t *request, const struct client_line *line,
			 const char *field)
{
	json_t *value = json_object_get(request, field);

	return value != NULL ? value : json_object_get(line->kept, field);
}

/* The worker supplies JUnit, and the parts of two versions do not work together. */
static void remove_junit(json_t *dependencies)
{
	const char *coordinate;
	json_t *dependency;
	void *next;

	json_object_foreach_safe(dependencies, next, coordinate, dependency)
	{
		if (starts_with(coordinate, "org.junit."))
			json_object_del(dependencies, coordinate);
	}
}

/* A job of a function, and a change without code, use the stored libraries. */
static bool is_enabled(const struct client_line *line)
{
	bool has_tests = client_option(line, "cases") != NULL ||
			 client_option(line, "support") != NULL;

	if (client_option(line, "no-deps") != NULL ||
	    client_option(line, "function") != NULL)
		return false;
	return !client_command_deploys(line) || line->n_words > 2 ||
	       (client_command_is(line, "deploy") && has_tests);
}

/* ---- the jars ---- */

/* The items (given) of @jars that do not come from //DEPS. */
static json_t *own_jars(const json_t *jars)
{
	json_t *own = json_array();

	for (size_t i = 0; i < json_array_size(jars); i++)
		if (!starts_with(client_string(json_array_get(jars, i), "name", ""),
				 PREFIX))
			json_array_append(own, json_array_get(jars, i));
	return own;
}

static bool has_jar(const json_t *jars, const char *name)
{
	for (size_t i = 0; i < json_array_size(jars); i++)
		if (strcmp(client_string(json_array_get(jars, i), "name", ""), name) == 0)
			return true;
	return false;
}

/* Lists in @paths the libraries that @jars lacks. Returns like client_maven_resolve(). */
static int resolve(json_t *paths, json_t *dependencies, const json_t *jars)
{
	int r = client_maven_resolve(paths, dependencies);
	bool can_pack = json_array_size(jars) < JSL_SPEC_FILES_MAX;
	size_t total, limit = can_pack ? LIBRARIES_MAX : JSL_SPEC_FILES_MAX;

	if (r != 0)
		return r;
	if (json_array_size(paths) == 0)
		client_complain("warning: //DEPS has added no library; a BOM (@pom) only "
				"sets versions, so name the libraries too");
	for (size_t i = json_array_size(paths); i-- > 0;)
		if (has_jar(jars, basename(json_string_value(json_array_get(paths, i)))))
			json_array_remove(paths, i);
	total = json_array_size(jars) + json_array_size(paths);
	if (total <= limit)
		return 0;
	client_complain(
		"with //DEPS the program has %zu libraries, and the limit is %zu; "
		"build one jar instead",
		total, limit);
	return CLIENT_EXIT_USAGE;
}

static int attach(json_t *jars, struct client_attachments *data, const char *path)
{
	jsl_autofree char *name = client_format(PREFIX "%s", basename(path));
	struct client_place place = {.file = "file"};

	place.object = json_pack("{s:o}", "name", client_file_name(name, strlen(name)));
	json_array_append_new(jars, place.object);
	return client_attach_path(data, place, path);
}

/* Attaches @paths from @first on as one item. Two jars may have the same name. */
static int attach_pack(json_t *jars, struct client_attachments *data, const json_t *paths,
		       size_t first)
{
	json_auto_t *files = json_pack("{s:s}", JSL_JAR_PACK_MARKER, client_temp_dir());
	struct client_place place = {.file = "file"};
	FILE *zip;
	int r;

	for (size_t i = first; i < json_array_size(paths); i++) {
		json_t *path = json_array_get(paths, i);
		jsl_autofree char *name =
			client_format("%zu/%s", i, basename(json_string_value(path)));

		json_object_set_nocheck(files, name, path);
	}
	zip = client_zip_write(files, "//DEPS", false);
	if (zip == NULL)
		return CLIENT_EXIT_USAGE;
	place.object = json_pack("{s:s}", "name", JSL_JAR_PACK_NAME);
	json_array_append_new(jars, place.object);
	r = client_attach_copy(data, place, JSL_JAR_PACK_NAME, fileno(zip));
	(void)fclose(zip);
	return r;
}

/* Packs only what does not fit, because programs can share the uploads of single jars. */
static int attach_all(json_t *jars, struct client_attachments *data, const json_t *paths)
{
	size_t n = json_array_size(paths);
	int r = 0;

	for (size_t i = 0; r == 0 && i < n; i++) {
		if (json_array_size(jars) == JSL_SPEC_FILES_MAX - 1 && i < n - 1)
			return attach_pack(jars, data, paths, i);
		r = attach(jars, data, json_string_value(json_array_get(paths, i)));
	}
	return r;
}

static void warn_of_failure(int outcome)
{
	if (outcome == CLIENT_MAVEN_MISSING)
		client_complain(
			"warning: //DEPS is ignored because mvn is not on the PATH; "
			"install Maven, or use --jar and --no-deps");
	else
		client_complain(
			"warning: continuing without //DEPS; --no-deps skips Maven");
}

bool client_dependencies_are_in(const json_t *request)
{
	const json_t *jars = json_object_get(request, "jars");
	json_auto_t *own = own_jars(jars);

	return json_array_size(own) < json_array_size(jars);
}

int client_dependencies_attach(json_t *request, struct client_attachments *data,
			       const struct client_project *project,
			       const struct client_line *line, bool *ret_unresolved)
{
	json_auto_t *jars = own_jars(effective(request, line, "jars"));
	json_auto_t *dependencies = json_object();
	json_auto_t *paths = json_array();
	int r;

	*ret_unresolved = false;
	if (!is_enabled(line))
		return 0;
	read_sources(dependencies, json_object_get(request, "sources"), project->sources);
	read_sources(dependencies, effective(request, line, "support"), project->support);
	read_sources(dependencies, effective(request, line, "checker"), project->checker);
	if (json_is_true(effective(request, line, "junit")))
		remove_junit(dependencies);
	if (json_object_size(dependencies) == 0)
		return 0;
	r = resolve(paths, dependencies, jars);
	if (r != 0) {
		warn_of_failure(r);
		*ret_unresolved = true;
		return 0;
	}
	r = attach_all(jars, data, paths);
	if (json_array_size(jars) > 0)
		json_object_set(request, "jars", jars);
	return r;
}

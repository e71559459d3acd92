/* SPDX-License-Identifier: BSD-2-Clause */
/* The archive of a request; see archive.h. */

#include "config.h"

#include <fnmatch.h>
#include <string.h>

#include "app/client/base/file.h"
#include "app/client/base/json.h"
#include "app/client/base/print.h"
#include "app/client/input/application.h"
#include "app/client/input/archive.h"
#include "app/client/input/manifest.h"
#include "app/client/input/zip_reader.h"
#include "app/client/input/zip_writer.h"
#include "app/project/paths.h"
#include "base/cleanup.h"

/* ---- --main-jar and --class-path ---- */

static int simplify_layout(json_t *request)
{
	struct jsl_project_outside outside;

	if (jsl_project_layout_simplify(request, &outside))
		return 0;
	client_complain("--%s %s: " JSL_PROJECT_LAYOUT_RULE,
			client_option_of_field(outside.field), outside.path);
	return CLIENT_EXIT_USAGE;
}

void client_archive_keep_layout(struct client_line *line, const char *path)
{
	json_t *main_jar = json_object_get(line->kept, "main_jar");
	json_t *class_path = json_object_get(line->kept, "class_path");
	bool is_directory = client_is_directory(path);

	if (client_names_layout(line) || !(is_directory || client_is_archive(path)))
		return;
	/* A jar takes the place of the main jar, and does not contain it. */
	if (main_jar != NULL && (is_directory || !client_has_suffix(path, ".jar")))
		json_object_set(line->options, "main-jar", main_jar);
	if (json_array_size(class_path) > 0)
		json_object_set(line->options, "class-path", class_path);
}

/* ---- attaching ---- */

static struct client_place place_of(const struct client_archive *a)
{
	return (struct client_place){.object = a->request, .file = "archive"};
}

static int attach_packed(struct client_archive *a)
{
	bool is_reproducible = getenv("SOURCE_DATE_EPOCH") != NULL;

	a->zip = client_zip_write(a->files, a->path, !is_reproducible);
	if (a->zip == NULL)
		return CLIENT_EXIT_USAGE;
	return client_attach_fd(a->data, place_of(a), a->path, fileno(a->zip));
}

static int attach_directory(struct client_archive *a)
{
	const char *main_jar = client_string(a->request, "main_jar", NULL);

	if (client_application_list(a->files, a->path) != 0)
		return CLIENT_EXIT_USAGE;
	if (json_object_size(a->files) == 0) {
		client_complain("%s is empty; build the application first", a->path);
		return CLIENT_EXIT_USAGE;
	}
	if (main_jar != NULL && json_object_get(a->files, main_jar) == NULL) {
		jsl_autofree char *advice = client_application_advice(a->path);

		client_complain("there is no %s inside %s; try %s", main_jar, a->path,
				advice);
		return CLIENT_EXIT_USAGE;
	}
	return attach_packed(a);
}

/* True if the libraries of a thin jar can be sent as `jars`. */
static bool fits_jars(const struct client_archive *a)
{
	const char *name;
	json_t *path;

	json_object_foreach(a->files, name, path)
	{
		if (client_ends_with(name, "/"))
			return false;
	}
	return json_object_size(a->files) <= 1 + JSL_SPEC_FILES_MAX;
}

static int attach_libraries(struct client_archive *a)
{
	json_t *jars = json_array(), *path;
	const char *name;

	json_object_set_new(a->request, "jars", jars);
	json_object_del(a->files, basename(a->path));
	json_object_foreach(a->files, name, path)
	{
		struct client_place place = {.file = "file"};

		place.object =
			json_pack("{s:o}", "name", client_file_name(name, strlen(name)));
		json_array_append_new(jars, place.object);
		if (client_attach_path(a->data, place, json_string_value(path)) != 0)
			return CLIENT_EXIT_USAGE;
	}
	return 0;
}

/* The jars in the archive's own lib/ are on the class path anyway. */
static void drop_bundled(struct client_archive *a)
{
	zip_t *zip = client_zip_open(a->path);
	const char *name;
	json_t *path;
	void *next;

	if (zip == NULL)
		return;
	json_object_foreach_safe(a->files, next, name, path)
	{
		if (fnmatch("lib/*.jar", name, FNM_PATHNAME | FNM_PERIOD) == 0 &&
		    zip_name_locate(zip, name, 0) >= 0)
			json_object_del(a->files, name);
	}
	zip_discard(zip);
}

/* The jar may work without its libraries, because a fat jar can have a Class-Path too. */
static int attach_unpacked(struct client_archive *a)
{
	if (client_attach_path(a->data, place_of(a), a->path) != 0)
		return CLIENT_EXIT_USAGE;
	drop_bundled(a);
	if (json_object_size(a->files) <= 1)
		return 0;
	if (fits_jars(a))
		return attach_libraries(a);
	client_complain(
		"%s is sent without its Class-Path, which has directories or more "
		"than %d jars; to include them, deploy the directory with --main-jar",
		a->path, JSL_SPEC_FILES_MAX);
	return 0;
}

/* An update sends a thin jar in the same way as the deployment did. */
static bool is_stored_without_layout(const json_t *kept)
{
	if (json_object_get(kept, "main_jar") != NULL)
		return false;
	return json_object_get(kept, "main") != NULL ||
	       json_object_get(kept, "handler") != NULL ||
	       json_object_get(kept, "cases") != NULL ||
	       json_object_get(kept, "jars") != NULL;
}

/*
 * True if the jar is deployed to run as with `java -jar`. main_jar would make a function
 * private, and is not for tasks or Lambda handlers.
 */
static bool keeps_layout(const struct client_archive *a, const struct client_line *line)
{
	client_automanifest struct client_manifest m = {0};

	if (json_object_size(a->files) <= 1 || !client_command_deploys(line) ||
	    is_stored_without_layout(line->kept) || client_option(line, "main") != NULL ||
	    client_option(line, "handler") != NULL ||
	    client_option(line, "cases") != NULL ||
	    json_is_false(client_option(line, "private")))
		return false;
	m = client_manifest_read(a->path);
	return m.has_main_class;
}

int client_archive_attach(struct client_archive *a, const struct client_project *project,
			  const struct client_line *line)
{
	bool names_libraries =
		client_names_layout(line) || json_array_size(project->jars) > 1;

	if (simplify_layout(a->request) != 0)
		return CLIENT_EXIT_USAGE;
	if (!project->has_archive)
		return 0;
	a->path = client_string(json_array_get(project->jars, 0), "path", "");
	a->files = json_object();
	if (client_is_directory(a->path))
		return attach_directory(a);
	if (!names_libraries && client_application_follow(a->files, a->path) != 0)
		return CLIENT_EXIT_USAGE;
	if (!keeps_layout(a, line))
		return attach_unpacked(a);
	a->is_packed_jar = true;
	json_object_set_new(a->request, "main_jar", json_string(basename(a->path)));
	return attach_packed(a);
}

bool client_archive_fall_back(struct client_archive *a, const char *refusal)
{
	if (!a->is_packed_jar || strstr(refusal, "main_jar") == NULL)
		return false;
	client_complain(
		"the cluster refuses --main-jar, so %s is sent without the layout "
		"of its directory",
		a->path);
	a->is_packed_jar = false;
	json_object_del(a->request, "main_jar");
	return attach_unpacked(a) == 0;
}

bool client_archive_is_extractable(const struct client_archive *a)
{
	client_automanifest struct client_manifest m = {0};

	if (a->path == NULL || json_object_get(a->request, "main_jar") != NULL ||
	    json_object_get(a->request, "class_path") != NULL)
		return false;
	m = client_manifest_read(a->path);
	return m.has_boot_launcher;
}

static bool mentions_any(const char *text, const char *const *words)
{
	while (*words != NULL && strstr(text, *words) == NULL)
		words++;
	return *words != NULL;
}

/* Libraries also log the optional files that they miss, so a known remedy comes first. */
void client_archive_explain(const struct client_archive *a, const char *failure)
{
	static const char *const symptoms[] = {
		"ClassNotFoundException", "FileNotFoundException", "NoSuchFileException",
		"No such file", NULL};
	static const char *const remedies[] = {"--jdk", "--main-jar", "--native",
					       "--port", NULL};

	if (a->is_packed_jar && mentions_any(failure, symptoms) &&
	    !mentions_any(failure, remedies))
		client_complain(
			"only %s and its Class-Path were uploaded; if it needs further "
			"files, deploy its directory with --main-jar %s",
			a->path, basename(a->path));
}

void client_archive_deinit(struct client_archive *a)
{
	json_decref(a->files);
	if (a->zip != NULL)
		(void)fclose(a->zip);
}

/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Compares the time of an archive with other versions of it, and with the sources and
 * build files of its project. Another module counts only if the archive uses it.
 * Less than a second does not count, because a copy writes the files in any order.
 */

#include "config.h"

#include <fnmatch.h>
#include <string.h>

#include "app/client/base/file.h"
#include "app/client/base/json.h"
#include "app/client/base/print.h"
#include "app/client/input/walk.h"
#include "app/client/project/build_tool.h"
#include "app/client/project/modules.h"
#include "app/client/project/outputs.h"
#include "app/client/project/paths.h"
#include "app/client/project/stale.h"
#include "base/cleanup.h"

#define GRADLE_FILES "{{build,settings}.gradle{,.kts},gradle.properties,gradle/*.toml}"

struct staleness {
	const char *built;
	double built_s;
	const char *top; /* the real path of the build's root, which no search leaves */
	char *newer;	 /* the first file that has changed since the build */
};

static void compare(struct staleness *s, const char *path)
{
	if (s->newer == NULL && client_output_time_s(path) >= s->built_s + 1)
		s->newer = client_format("%s", path);
}

static int compare_folder(void *arg, const struct client_folder *f)
{
	struct staleness *s = arg;
	jsl_autofree char *real = realpath(f->path, NULL);

	if (real == NULL || !client_is_below(s->top, real))
		return CLIENT_WALK_SKIP;
	for (size_t i = 0; s->newer == NULL && i < f->n_files; i++) {
		jsl_autofree char *path = client_format("%s%s", f->path, f->files[i]);

		compare(s, path);
	}
	return s->newer != NULL ? CLIENT_WALK_SKIP : 0;
}

/* Here and below, @dir is empty or ends with "/". */
static void compare_build_files(struct staleness *s, const char *dir)
{
	client_autoglob glob_t found = client_find_beside(
		dir, client_is_built_by_gradle(s->built) ? GRADLE_FILES : "pom.xml");

	for (size_t i = 0; i < found.gl_pathc; i++)
		compare(s, found.gl_pathv[i]);
}

static void compare_module(struct staleness *s, const char *dir)
{
	const struct client_walk walk = {.visit = compare_folder, .arg = s};
	jsl_autofree char *sources = client_format("%ssrc/main", dir);

	if (client_is_directory(sources))
		(void)client_walk(&walk, sources);
	compare_build_files(s, dir);
}

static void compare_other_modules(struct staleness *s, const char *root)
{
	json_auto_t *modules = client_modules_used(s->top, s->built);
	const char *module;
	json_t *unused;

	json_object_foreach(modules, module, unused)
	{
		jsl_autofree char *dir =
			client_format("%s%s/", root, module + strlen(s->top));

		compare_module(s, dir);
	}
}

static void compare_versions(struct staleness *s)
{
	client_autoglob glob_t found = client_find_beside(s->built, "*.{jar,war,zip}");
	const char *version = client_output_version(s->built);

	for (size_t i = 0; version != NULL && i < found.gl_pathc; i++) {
		const char *other = found.gl_pathv[i];
		size_t len = (size_t)(version - s->built);

		if (strncmp(other, s->built, len) == 0 &&
		    client_output_version(other) == other + len &&
		    !client_output_is_same_version(other, s->built) &&
		    !client_output_is_by_product(other, s->built))
			compare(s, other);
	}
}

/* In a reproducible build, Spring Boot backdates its jar, but not the original. */
static double build_time_s(const char *built)
{
	jsl_autofree char *original = client_format("%s.original", built);
	double original_s = client_output_time_s(original);
	double built_s = client_output_time_s(built);

	return original_s > built_s ? original_s : built_s;
}

void client_warn_if_stale(const char *built)
{
	const char *root = client_build_root(built);
	jsl_autofree char *top = realpath(root, NULL);
	struct staleness s = {.built = built, .built_s = build_time_s(built), .top = top};

	if (top == NULL || access(built, F_OK) != 0)
		return;
	compare_versions(&s);
	if (s.newer != NULL) {
		client_complain("warning: %s is older than %s; to follow new versions, "
				"write * for the version in the path",
				built, s.newer);
		free(s.newer);
		return;
	}
	compare_module(&s, "");
	compare_other_modules(&s, root);
	if (s.newer != NULL) {
		/* After a change of a build file, the old jar may stay as it is. */
		jsl_autofree char *command =
			client_build_command(built, strstr(s.newer, "src/main/") == NULL);

		client_complain(
			"warning: %s is older than %s; run %s to include the change",
			built, s.newer, command);
	}
	free(s.newer);
}

void client_warn_of_stale_artifact(const struct client_line *line, bool is_from_project)
{
	const char *artifact = line->n_words > 2 ? line->words[2] : "";
	jsl_autofree char *main_jar = client_format(
		"%s/%s", artifact, client_string(line->options, "main-jar", ""));
	const char *built = client_is_directory(artifact) ? main_jar : artifact;
	bool is_output = is_from_project ||
			 fnmatch("?(*/)@(target|build)/*", built, FNM_EXTMATCH) == 0;

	if (is_output && client_path_is_inside(built) && client_is_archive(built))
		client_warn_if_stale(built);
}

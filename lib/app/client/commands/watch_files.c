/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Snapshots for deploy --watch; see watch_files.h. The search is the same as in a
 * deployment, so other files, such as an editor's swap files, never count as a change.
 */

#include "config.h"

#include <sys/stat.h>
#include <unistd.h>

#include "app/client/base/file.h"
#include "app/client/base/json.h"
#include "app/client/base/print.h"
#include "app/client/commands/watch_files.h"
#include "app/client/input/application.h"
#include "app/client/input/manifest.h"
#include "app/client/input/project.h"
#include "app/client/project/resolve.h"

static bool is_open_as(int fd, const struct stat *st)
{
	struct stat own;

	return fstat(fd, &own) == 0 && own.st_dev == st->st_dev &&
	       own.st_ino == st->st_ino;
}

/* If the client's own output counted, each deployment would cause another one. */
static void add_path(json_t *files, const char *path)
{
	struct stat st;

	if (stat(path, &st) != 0 || !S_ISREG(st.st_mode) ||
	    is_open_as(STDOUT_FILENO, &st) || is_open_as(STDERR_FILENO, &st))
		return;
	json_object_set_new_nocheck(
		files, path,
		json_pack("[IIII]", (json_int_t)st.st_ino, (json_int_t)st.st_size,
			  (json_int_t)st.st_ctim.tv_sec, (json_int_t)st.st_ctim.tv_nsec));
}

/* @list has paths, or objects with a "path". */
static void add_list(json_t *files, const json_t *list)
{
	for (size_t i = 0; i < json_array_size(list); i++) {
		const json_t *item = json_array_get(list, i);

		add_path(files, client_string(item, "path", json_string_value(item)));
	}
}

static void add_directory(json_t *files, const char *dir)
{
	json_auto_t *list = json_array();

	(void)client_list_files(list, dir);
	add_list(files, list);
}

static void add_artifact(struct client_snapshot *s, const char *artifact)
{
	json_auto_t *parts = json_object();
	const char *name;
	json_t *path;

	if (client_is_directory(artifact))
		(void)client_application_list(parts, artifact);
	else
		(void)client_application_follow(parts, artifact);
	json_object_foreach(parts, name, path)
	{
		add_path(s->files, json_string_value(path));
	}
	s->build_inputs = json_object();
	add_directory(s->build_inputs, "src/main");
	add_path(s->build_inputs, "pom.xml");
	add_path(s->build_inputs, "build.gradle");
	add_path(s->build_inputs, "build.gradle.kts");
}

static void add_line(struct client_snapshot *s, const struct client_line *line)
{
	struct client_project project;

	if (client_project_init(&project, line, 2) != 0)
		s->error = json_string_nocheck(client_last_complaint());
	s->jars = json_incref(project.jars);
	add_list(s->files, project.sources);
	add_list(s->files, project.support);
	add_list(s->files, project.checker);
	add_list(s->files, project.starter);
	add_path(s->files, client_string(line->options, "statement", ""));
	add_list(s->files, project.files);
	add_list(s->files, project.jars);
	if (project.zip != NULL)
		add_path(s->files, project.zip);
	add_list(s->files, client_option(line, "env-file"));
	if (client_option(line, "cases") != NULL)
		add_directory(s->files, client_string(line->options, "cases", ""));
	if (project.has_archive)
		add_artifact(s,
			     client_string(json_array_get(project.jars, 0), "path", ""));
	client_project_deinit(&project);
}

struct client_snapshot client_snapshot_take(const struct client_line *typed)
{
	client_autoresolved struct client_resolved resolved = {0};
	struct client_snapshot s = {.files = json_object()};

	client_mute_complaints(true);
	if (typed->n_words == 1)
		add_path(s.files, JSL_PROJECT_FILE);
	if (client_resolve_deploy(&resolved, typed) == 0)
		add_line(&s, &resolved.line);
	else
		s.error = json_string_nocheck(client_last_complaint());
	client_mute_complaints(false);
	return s;
}

void client_snapshot_deinit(struct client_snapshot *s)
{
	json_decref(s->files);
	json_decref(s->jars);
	json_decref(s->build_inputs);
	json_decref(s->error);
}

static const char *first_not_in(json_t *files, const json_t *others)
{
	const char *path;
	json_t *state;

	json_object_foreach(files, path, state)
	{
		if (!json_equal(state, json_object_get(others, path)))
			return path;
	}
	return NULL;
}

const char *client_changed_path(json_t *before, json_t *after)
{
	const char *path = first_not_in(after, before);

	return path != NULL ? path : first_not_in(before, after);
}

const char *client_snapshot_incomplete(const struct client_snapshot *s)
{
	for (size_t i = 0; i < json_array_size(s->jars); i++) {
		const char *path = client_string(json_array_get(s->jars, i), "path", "");

		if (json_object_get(s->files, path) != NULL &&
		    !client_jar_is_complete(path))
			return path;
	}
	return NULL;
}

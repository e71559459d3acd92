/* SPDX-License-Identifier: BSD-2-Clause */
/* The volume of an instance's job; see volume.h. */

#include "config.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/cleanup.h"
#include "base/format.h"
#include "runner/job/volume.h"

/** True if one of the two paths is the other, or lies below it. */
static bool overlap(const char *a, const char *b)
{
	return jsl_volume_path_is_in(a, b) || jsl_volume_path_is_in(b, a);
}

/** The part of @path below @dir, or NULL. */
static const char *below(const char *path, const char *dir)
{
	return jsl_volume_path_is_in(path, dir) ? path + strlen(dir) + 1 : NULL;
}

static bool has_archive(const struct jsl_runner_job *job)
{
	return job->bundle != NULL && job->bundle->layout.has_archive;
}

static const char *working_dir(const struct jsl_runner_job *job)
{
	bool has_view = has_archive(job) && job->bundle->layout.is_directory;

	return job->in_task || has_view ? JSL_BOX_TASK : "/tmp";
}

/** The path of the volume below the working directory, or NULL. */
static const char *relative_path(const struct jsl_runner_job *job)
{
	const char *path = job->volume->path;

	return path[0] == '/' ? below(path, working_dir(job)) : path;
}

static int refuse(struct jsl_runner_job *job, const char *why)
{
	if (job->refusal == NULL)
		job->refusal =
			jsl_format("The volume cannot be mounted at %s, because %s",
				   job->volume->path, why);
	return job->refusal != NULL ? 0 : -ENOMEM;
}

static int place_in_sandbox(struct jsl_runner_job *job, const char *clean)
{
	const struct jsl_runner__jdk *jdk = job->jdk != NULL ? job->jdk : &job->host->jdk;
	struct jsl_runner__volume *v = job->volume;

	if (clean[0] != '/')
		snprintf(v->path, sizeof(v->path), "%s/%s", working_dir(job), clean);
	v->is_in_task = has_archive(job) && below(v->path, JSL_BOX_TASK) != NULL;
	for (size_t i = 0; i < jdk->n_paths; i++)
		if (overlap(v->path, jdk->paths[i]))
			return refuse(job, "the worker's JDK has files there. Choose "
					   "another path for --volume");
	return 0;
}

/** The volume becomes a link in the JVM's own directory. The task root is shared. */
static int place_without_sandbox(struct jsl_runner_job *job)
{
	job->in_task = false;
	if (job->volume->path[0] != '/')
		return 0;
	return refuse(job, "this worker has isolation = \"none\". Give --volume a path "
			   "that is relative to the working directory, such as \"data\"");
}

/** The agent leaves these files out, because it would write them into the volume. */
static bool hides_files(const struct jsl_spec *spec, const char *relative)
{
	for (size_t i = 0; i < spec->n_files; i++)
		if (overlap(spec->files[i].name, relative))
			return true;
	for (size_t i = 0; i < spec->n_stored_files; i++)
		if (overlap(spec->stored_files[i].name, relative))
			return true;
	return false;
}

int jsl_runner__job_want_volume(struct jsl_runner_job *job, const struct jsl_spec *spec,
				const char *path)
{
	struct jsl_runner__volume *v = malloc(sizeof(*v));
	char clean[JSL_VOLUME_PATH_SIZE];
	const char *relative;
	int err;

	if (v == NULL)
		return -ENOMEM;
	*v = (struct jsl_runner__volume){.id = ++job->jobs->last_volume_id,
					 .lock_fd = -1};
	job->volume = v;
	jsl_volume_path_clean(path, clean);
	memcpy(v->path, clean, sizeof(clean));
	err = job->host->isolation == JSL_ISOLATION_NONE ? place_without_sandbox(job)
							 : place_in_sandbox(job, clean);
	relative = relative_path(job);
	if (err != 0 || relative == NULL || job->in_task)
		return err;
	v->hides_files = hides_files(spec, relative);
	return jsl_runner__frame_put_text(job->program, JSL_TAG_VOLUME, relative);
}

int jsl_runner__job_give_volume(struct jsl_runner_job *job,
				const struct jsl_instance_volume *given)
{
	struct jsl_runner__volume *v = job->volume;
	jsl_autoclose int lock_fd = -1;

	if (given->lock_fd >= 0) {
		lock_fd = fcntl((int)given->lock_fd, F_DUPFD_CLOEXEC, 0);
		if (lock_fd < 0)
			return -errno;
	}
	v->dir = strdup(given->dir);
	if (v->dir == NULL)
		return -ENOMEM;
	v->lock_fd = jsl_steal_fd(&lock_fd);
	v->reserve_bytes = given->reserve_bytes;
	jsl_runner__kick(job->host);
	return 0;
}

/** @dir is taken. */
static bool has_entries(int dir)
{
	DIR *entries = fdopendir(dir);
	int n = 0;

	if (entries == NULL) {
		(void)close(dir);
		return false;
	}
	while (n <= 2 && readdir(entries) != NULL) /* "." and ".." */
		n++;
	(void)closedir(entries);
	return n > 2;
}

/** True if @top has files at or below @relative, or on its way. It follows no link. */
static bool tree_has(const char *top, const char *relative)
{
	const int flags = O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC;
	char names[JSL_RUNNER__VOLUME_PATH_SIZE], *rest = names;
	int dir = open(top, flags);

	snprintf(names, sizeof(names), "%s", relative);
	while (dir >= 0 && rest != NULL) {
		jsl_autoclose int parent = dir;

		dir = openat(parent, strsep(&rest, "/"), flags);
		if (dir < 0)
			return errno == ENOTDIR || errno == ELOOP;
	}
	return dir >= 0 && has_entries(dir);
}

bool jsl_runner__job_volume_hides(const struct jsl_runner_job *job)
{
	const struct jsl_runner__volume *v = job->volume;
	const char *packed = NULL;

	if (v->hides_files || !has_archive(job))
		return v->hides_files;
	/* A server with a single jar does not see the packed files in its directory. */
	if (v->is_in_task)
		packed = below(v->path, JSL_BOX_TASK);
	else if (job->bundle->layout.is_directory || !job->is_server)
		packed = relative_path(job);
	return packed != NULL && tree_has(job->bundle->task, packed);
}

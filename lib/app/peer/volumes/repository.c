/* SPDX-License-Identifier: BSD-2-Clause */
/* The repositories of a worker; see repository.h. */

#include "config.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include <jsl/err.h>

#include "app/peer/volumes/layout.h"
#include "app/peer/volumes/repository.h"
#include "app/store/model/codec.h"
#include "base/cleanup.h"
#include "base/format.h"
#include "base/which.h"

static char *without_last_slashes(const char *location)
{
	size_t len = strlen(location);

	while (len > 0 && location[len - 1] == '/')
		len--;
	return strndup(location, len);
}

int volume_repositories_init(struct volume_repositories *r, const struct jsl_conf *conf,
			     const char *dir, uint64_t disk)
{
	const char *location = conf->volumes.repository;

	*r = (struct volume_repositories){.conf = conf};
	snprintf(r->host, sizeof(r->host), "jsl-%016" PRIx64, disk);
	r->base = location != NULL ? without_last_slashes(location)
				   : jsl_format("%s/" VOLUME_REPOSITORIES, dir);
	if (r->base == NULL)
		return -ENOMEM;
	if (location != NULL)
		r->hash = jsl_store_hash(0, r->base, strlen(r->base)) | 1;
	r->password_file = conf->volumes.password_file != NULL
				   ? strdup(conf->volumes.password_file)
				   : jsl_format("%s/" VOLUME_PASSWORD, r->base);
	volume_repositories_find_restic(r);
	return r->password_file != NULL ? 0 : -ENOMEM;
}

void volume_repositories_deinit(struct volume_repositories *r)
{
	free(r->base);
	free(r->password_file);
	free(r->restic);
}

void volume_repositories_find_restic(struct volume_repositories *r)
{
	const char *program = r->conf->volumes.restic;

	free(r->restic);
	r->restic = program != NULL ? realpath(program, NULL) : jsl_which("restic");
}

void volume_repositories_describe(const struct volume_repositories *r,
				  Store__DiskReport *report)
{
	if (volume_repositories_are_usable(r))
		JSL_STORE_SET(report, repository, r->hash);
}

/* A base such as b2:BUCKET has no path yet, which follows after another colon. */
static char *location_of(const struct volume_repositories *r, const char *name)
{
	const char *last = strrchr(r->base, ':');
	bool is_bucket = last != NULL && last == strchr(r->base, ':') &&
			 strchr(r->base, '/') == NULL && strncmp(r->base, "s3:", 3) != 0;

	if (last != NULL && last[1] == '\0')
		return jsl_format("%s%s", r->base, name);
	return jsl_format("%s%c%s", r->base, is_bucket ? ':' : '/', name);
}

int volume_repositories_start(const struct volume_repositories *r, const char *name,
			      struct jsl_runner *runner, struct jsl_volume_task_opts opts,
			      struct jsl_volume_task **ret_task)
{
	struct jsl_volume_repository repository = JSL_VOLUME_REPOSITORY_INIT;
	jsl_autofree char *location = location_of(r, name);
	int err = 0;

	if (r->restic == NULL)
		return -ENOEXEC;
	if (location == NULL)
		return -ENOMEM;
	if (location[0] == '/' && opts.kind == JSL_VOLUME_BACKUP)
		err = jsl_volume_make_dir(runner, location);
	if (err < 0 && err != -EEXIST)
		return err == -ENOSPC ? err : -ENOTDIR;
	repository.restic = r->restic;
	repository.location = location;
	repository.password_file = r->password_file;
	repository.environment_file = r->conf->volumes.environment_file;
	repository.credentials_dir = r->conf->volumes.credentials_dir;
	repository.host = r->host;
	repository.timeout_ms = r->conf->volumes.repository_timeout_ms;
	opts.size = sizeof(opts);
	opts.repository = &repository;
	return jsl_volume_task_new(ret_task, runner, &opts);
}

const char *volume_repositories_strerror(int err)
{
	if (err == -ENOEXEC)
		return "restic is not installed";
	if (err == -ENOTDIR)
		return "the directory of the repositories is missing or not writable";
	return jsl_strerror(err);
}

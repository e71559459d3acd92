/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_PEER_VOLUMES_REPOSITORY_H
#define JSL_PEER_VOLUMES_REPOSITORY_H

/* Where a worker keeps the snapshots of its volumes (V6), by its configuration. */

#include <limits.h>

#include <jsl/volume.h>

#include "app/daemon/conf.h"
#include "app/store/model/codec.h"

enum { VOLUME_HOST_MAX = 32 };

struct volume_repositories {
	const struct jsl_conf *conf;
	char *base;	     /* each repository has a name below it */
	char *password_file; /* the tasks open it each time */
	char *restic;	     /* NULL: it is not installed */
	uint64_t hash;	     /* of a configured base, or 0 */
	char host[VOLUME_HOST_MAX];
	/* Of the password of a configured base. */
	uint64_t password_digest; /* shows a change; 0: it cannot be read */
	uint32_t fingerprint;
};

/**
 * @dir and @disk are the directory of the volumes and its id. @conf is borrowed. Returns
 * 0 or -ENOMEM, and needs volume_repositories_deinit() in either case.
 */
int volume_repositories_init(struct volume_repositories *r, const struct jsl_conf *conf,
			     const char *dir, uint64_t disk);
void volume_repositories_deinit(struct volume_repositories *r);

/** Returns @ret_host with the name in the locks of the worker of @disk, or NULL for 0. */
const char *volume_repositories_host(uint64_t disk, char ret_host[VOLUME_HOST_MAX]);

/** The disk of the volumes has got the new id @disk. */
void volume_repositories_set_disk(struct volume_repositories *r, uint64_t disk);

/** Looks for restic and reads the password again, because both may change at any time. */
void volume_repositories_find_restic(struct volume_repositories *r);

static inline bool volume_repositories_are_usable(const struct volume_repositories *r)
{
	return r->conf->volumes.snapshots && r->restic != NULL;
}

/** True if another worker, whose base has @hash, has the same repositories. */
static inline bool volume_repositories_are_shared(const struct volume_repositories *r,
						  uint64_t hash)
{
	return volume_repositories_are_usable(r) && hash != 0 && hash == r->hash;
}

/** Sets the fields of @report that describe the repositories. */
void volume_repositories_describe(const struct volume_repositories *r,
				  Store__DiskReport *report);

/**
 * Starts a task in the repository @name, as jsl_volume_task_new() does. A backup creates
 * the directory of a repository that is a path.
 */
int volume_repositories_start(const struct volume_repositories *r, const char *name,
			      struct jsl_runner *runner, struct jsl_volume_task_opts opts,
			      struct jsl_volume_task **ret_task);

/** The cause of an error of that function (static). */
const char *volume_repositories_strerror(int err);

#endif

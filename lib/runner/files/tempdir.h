/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_RUNNER_FILES_TEMPDIR_H
#define JSL_RUNNER_FILES_TEMPDIR_H

/*
 * Temporary directories for the files of jobs. Each is a new jsl-unpacked-XXXXXX
 * that its runner keeps locked. A child process, the sweeper, removes all that have no
 * lock. So the event loop never waits while a large tree is removed, several runners can
 * share a parent, and the next runner removes what a killed one left.
 */

#include <event2/event_struct.h>
#include <stdbool.h>

#include "runner/host/host.h"

struct jsl_runner__tempdirs {
	struct jsl_runner__host *host;
	uint64_t reserve_bytes; /* of the disk, which writers must leave free */
	char *wanted;		/* jsl_runner_opts.unpack_dir; NULL: /tmp */
	char *dir;		/* without links; NULL: not used yet */
	bool dirty;		/* it may have directories without a lock */
	struct jsl_runner__child sweeper;
	struct event swept;
};

/* The parts of each directory. Only these belong to the user of the sandbox. */
#define JSL_RUNNER__TEMPDIR_TASK "task"
#define JSL_RUNNER__TEMPDIR_JARS "jars"

void jsl_runner__tempdirs_init(struct jsl_runner__tempdirs *dirs,
			       struct jsl_runner__host *host, uint64_t reserve_mb);

/** Create the directories in @dir, which may be NULL. Returns 0 or -ENOMEM. */
int jsl_runner__tempdirs_set(struct jsl_runner__tempdirs *dirs, const char *dir);

/** Remove the directories that have no lock, and wait for that. */
void jsl_runner__tempdirs_deinit(struct jsl_runner__tempdirs *dirs);

/**
 * Make a directory with its parts. Returns the descriptor of its lock, with its path in
 * *@ret_path (given); or -errno.
 */
int jsl_runner__tempdir_create(struct jsl_runner__tempdirs *dirs, char **ret_path);

/** Leave the directory of @lock (taken) to the next sweep. */
void jsl_runner__tempdir_release(struct jsl_runner__tempdirs *dirs, int lock);

/** Start the sweeper, if there is work for it and it does not run. */
void jsl_runner__tempdirs_sweep(struct jsl_runner__tempdirs *dirs);

#endif

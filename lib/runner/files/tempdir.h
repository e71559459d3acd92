/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_RUNNER_FILES_TEMPDIR_H
#define JSL_RUNNER_FILES_TEMPDIR_H

/*
 * The directories of bundles, stages and spools. Each is a new jsl-unpacked-XXXXXX
 * that its runner keeps locked. A child process, the sweeper, removes all that have no
 * lock. So the event loop never waits while a large tree is removed, several runners can
 * share a shelf, and the next runner removes what a killed one left.
 */

#include <event2/event_struct.h>
#include <stdbool.h>

#include "runner/sandbox/child.h"

struct jsl_runner;

struct jsl_runner__shelf {
	char *wanted; /* jsl_runner_opts.unpack_dir; NULL: /tmp */
	char *dir;    /* without links; NULL: not used yet */
	bool dirty;   /* it may have directories without a lock */
	struct jsl_runner__child sweeper;
	struct event swept;
};

/* The parts of each directory. Only these belong to the user of the sandbox. */
#define JSL_RUNNER__SHELF_TASK "task"
#define JSL_RUNNER__SHELF_JARS "jars"

void jsl_runner__shelf_init(struct jsl_runner__shelf *s);

/** Put the shelf into @dir, which may be NULL. Returns 0 or -ENOMEM. */
int jsl_runner__shelf_set(struct jsl_runner__shelf *s, const char *dir);

/** Remove the directories that have no lock, and wait for that. */
void jsl_runner__shelf_deinit(struct jsl_runner *r);

/**
 * Make a directory with its parts. Returns the descriptor of its lock, with its path in
 * *@ret_path (given); or -errno.
 */
int jsl_runner__shelf_take(struct jsl_runner *r, char **ret_path);

/** Leave the directory of @lock (taken) to the next sweep. */
void jsl_runner__shelf_return(struct jsl_runner *r, int lock);

/** Start the sweeper, if there is work for it and it does not run. */
void jsl_runner__shelf_sweep(struct jsl_runner *r);

#endif

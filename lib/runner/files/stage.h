/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_RUNNER_FILES_STAGE_H
#define JSL_RUNNER_FILES_STAGE_H

/*
 * Under root, bubblewrap mounts a stored file as the user who runs programs. A directory
 * above the file may be closed to this user. The job then gets a hard link in a temporary
 * directory, or else a copy, which a child process writes.
 */

#include <stddef.h>

struct jsl_runner__tempdirs;
struct jsl_runner__file;
struct jsl_runner__stage;

/**
 * Make sure that the user can read the @n @files, and change their paths where necessary.
 * *@stage is NULL at first. The end of each copy wakes the schedule.
 *
 * Returns 1; 0: call it again; -errno for the file *@ret_failed.
 */
int jsl_runner__stage(struct jsl_runner__stage **stage, struct jsl_runner__tempdirs *dirs,
		      struct jsl_runner__file *files, size_t n,
		      const struct jsl_runner__file **ret_failed);

/** Remove the links and copies. @stage may be NULL. */
void jsl_runner__stage_free(struct jsl_runner__stage *stage);

#endif

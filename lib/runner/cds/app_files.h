/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_RUNNER_CDS_APP_FILES_H
#define JSL_RUNNER_CDS_APP_FILES_H

/*
 * The directory with the class lists and the archives of applications, and with the
 * modification times of their jars, which an archive records. It is a cache with a size
 * limit, which only this user can enter.
 *
 * A file has no name until it is complete, so a killed writer leaves nothing. Nobody
 * waits for the disk: Java verifies the checksums of an archive when it maps it.
 */

#include <jsl/blob.h>
#include <jsl/job.h>

#include "runner/cds/archive_file.h"

#define JSL_RUNNER__CLASS_LIST_MAX  (8u << 20)
#define JSL_RUNNER__APP_ARCHIVE_MAX (400u << 20)

struct jsl_runner__app_files {
	char *dir; /* NULL: applications have no archives */
	uint64_t max_bytes;
	uint64_t reserve_bytes; /* of the disk, which a writer leaves free */
};

/** The name of a file: KEY.classes, KEY.jsa or KEY.time. */
struct jsl_runner__app_name {
	char text[sizeof(struct jsl_runner__archive_key) + sizeof(".classes")];
};

/** A file that is being written. */
struct jsl_runner__app_writer {
	int fd; /* -1: none */
	uint64_t bytes;
};

/** Returns the path of @name (given), or NULL without memory. */
char *jsl_runner__app_path(const struct jsl_runner__app_files *files,
			   const struct jsl_runner__app_name *name);

/** Mark @name as used now. Returns false if it does not exist. */
bool jsl_runner__app_touch(const struct jsl_runner__app_files *files,
			   const struct jsl_runner__app_name *name);

void jsl_runner__app_remove(const struct jsl_runner__app_files *files,
			    const struct jsl_runner__app_name *name);

/** @name may be any text. Returns 0 with *@ret_list (given); -ENOENT; another -errno. */
int jsl_runner__app_read_list(const struct jsl_runner__app_files *files, const char *name,
			      struct jsl_blob **ret_list);

/** Append to a file, which the first call creates. Returns 0; -EFBIG; -ENOSPC; -errno. */
int jsl_runner__app_write(const struct jsl_runner__app_files *files,
			  struct jsl_runner__app_writer *w, struct jsl_bytes bytes);

/** Give the file of @w its @name, and close it. Returns 0 or -errno. */
int jsl_runner__app_commit(const struct jsl_runner__app_files *files,
			   struct jsl_runner__app_writer *w,
			   const struct jsl_runner__app_name *name);

/** The name of the time of the bundle with the key @bundle. */
struct jsl_runner__app_name jsl_runner__app_time_name(struct jsl_bytes bundle);

/** Returns the time that is stored as @name. Otherwise it stores and returns @now_ms. */
uint64_t jsl_runner__app_keep_time(const struct jsl_runner__app_files *files,
				   const struct jsl_runner__app_name *name,
				   uint64_t now_ms);

/** Remove the least recently used files beyond the limit, and those unused for 30 days.
 */
void jsl_runner__app_prune(const struct jsl_runner__app_files *files);

#endif

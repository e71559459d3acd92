/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_RUNNER_FILES_FILES_H
#define JSL_RUNNER_FILES_FILES_H

/*
 * The stored files of one job. The job asks the application for all of them at once, and
 * holds them until it is freed. The runner reads none of them here.
 */

#include <stdbool.h>

#include <jsl/runner.h>

#include "runner/files/tempdir.h"

struct jsl_runner__stage;

/** Where a runner gets stored files; see jsl_runner_opts. */
struct jsl_runner__source {
	struct jsl_runner__host *host;
	struct jsl_runner__tempdirs *dirs;
	int (*get)(void *arg, const struct jsl_stored_file *file, jsl_runner_file_fn done,
		   void *tag, void **ret_handle);
	void (*release)(void *arg, void *handle);
	void *arg;
	char *dir;	  /* without get; NULL: none */
	uint64_t last_id; /* of struct jsl_runner__files */
};

struct jsl_runner__file {
	struct jsl_runner__source *source;
	struct jsl_stored_file id; /* owns its name, which is never NULL */
	void *handle;
	bool held;  /* the handle must be released */
	int err;    /* of the answer */
	char *path; /* NULL: no answer yet, or an error */
	char *why;  /* of an error; may be NULL */
};

struct jsl_runner__files {
	struct jsl_runner__file *of;
	size_t n;
	size_t n_shown; /* the first ones, which the job's sandbox sees */
	uint64_t id;	/* unique in the runner if n_shown is not 0; otherwise 0 */
	bool asked, complete;
	struct jsl_runner__stage *stage; /* NULL: no file needs one */
};

/** Returns 0, -EINVAL or -ENOMEM. Call _deinit() in each case. */
int jsl_runner__source_init(struct jsl_runner__source *s,
			    struct jsl_runner__tempdirs *dirs,
			    const struct jsl_runner_opts *opts);
void jsl_runner__source_deinit(struct jsl_runner__source *s);

/**
 * Add a copy of @file. The files that are @shown come first. Returns 0 or -ENOMEM.
 */
int jsl_runner__files_add(struct jsl_runner__files *files,
			  struct jsl_runner__source *source,
			  const struct jsl_stored_file *file, bool shown);

/**
 * Ask for the files, unless that was done. Each answer wakes the schedule.
 *
 * Returns 1 if all have their paths; 0 if an answer is due; a negative error, with a
 * sentence in @errmsg.
 */
int jsl_runner__files_get(struct jsl_runner__files *files, char *errmsg, size_t size);

void jsl_runner__files_deinit(struct jsl_runner__files *files);

#endif

/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_RUNNER_FILES_UPLOAD_H
#define JSL_RUNNER_FILES_UPLOAD_H

/*
 * Passes the files that a job has collected to the application's put_file callback, and
 * lists them in the job's result. The job keeps its slot meanwhile, because its files
 * keep the /tmp of its sandbox in memory.
 */

#include <event2/event.h>

#include <jsl/runner.h>

#include "runner/files/collect.h"

struct jsl_runner__upload;

/** Where a runner puts collected files; see jsl_runner_opts. */
struct jsl_runner__sink {
	int (*put)(void *arg, const struct jsl_runner_collected *file,
		   jsl_runner_put_fn done, void *tag, void **ret_handle);
	void (*release)(void *arg, void *handle);
	void *arg;
};

/** All pointers are borrowed for the life of the upload. */
struct jsl_runner__upload_opts {
	struct event_base *base;
	const struct jsl_runner__sink *sink;
	struct jsl_runner__collection *files;
	uint64_t owner;	  /* see jsl_spec.collect_owner */
	uint32_t disk_mb; /* the job's limit, for an error message */
	void (*done)(void *arg);
	void *arg;
};

/** Returns 0 with *@ret_upload (given), or -ENOMEM. */
int jsl_runner__upload_new(struct jsl_runner__upload **ret_upload,
			   const struct jsl_runner__upload_opts *opts);

/**
 * Start the upload. Returns true if the caller must wait for the callback `done` and then
 * call this function again. Otherwise @result lists the files, borrowed from @u.
 */
bool jsl_runner__upload_waits(struct jsl_runner__upload *u, struct jsl_result *result);

/** @u may be NULL. */
void jsl_runner__upload_free(struct jsl_runner__upload *u);

#endif

/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_RUNNER_FILES_HELD_FILE_H
#define JSL_RUNNER_FILES_HELD_FILE_H

/*
 * Holds a heap dump or a profile on the worker's disk, and then sends it as a stream
 * (W33). So the JVM waits only for the disk, and never for a client. The file has no
 * name, and vanishes with its process, `jsl-box hold`.
 */

#include <jsl/stream.h>

#include "runner/files/feed.h"
#include "runner/files/tempdir.h"

struct jsl_runner__held_file;

struct jsl_runner__held_file_opts {
	struct jsl_list *all; /* the held files of the runner */
	struct jsl_runner__tempdirs *dirs;
	struct jsl_runner__feeds *feeds;
	uint64_t owner, max_bytes;
	/**
	 * Follows _finish() once. With a @stream (given) of so many @bytes, the file
	 * frees itself when that has ended or stalled. After an error, the caller frees
	 * the file.
	 */
	void (*done)(void *arg, int err, struct jsl_stream *stream, uint64_t bytes);
	void *arg;
};

/**
 * The pipes to read arrive on @socket (borrowed). Returns 0 with *@ret_file (given);
 * -EUSERS if the owner has JSL_CAPTURES_MAX files; or another -errno.
 */
int jsl_runner__held_file_new(struct jsl_runner__held_file **ret_file,
			      const struct jsl_runner__held_file_opts *opts, int socket);

/** The writer has closed the pipes. */
void jsl_runner__held_file_finish(struct jsl_runner__held_file *f);

/** No callback follows, and its stream fails. NULL is fine. */
void jsl_runner__held_file_free(struct jsl_runner__held_file *f);

void jsl_runner__held_files_deinit(struct jsl_list *all);

#endif

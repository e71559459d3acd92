/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_CLIENT_BASE_FILE_H
#define JSL_CLIENT_BASE_FILE_H

/* Reads and creates local files. Every read has a size limit. */

#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <sys/types.h>

#include "base/file.h"

bool client_ends_with(const char *text, const char *end);

/** Whether @name has the @suffix such as ".in", in any case. */
bool client_has_suffix(const char *name, const char *suffix);

bool client_is_directory(const char *path);

/** Whether @path is a jar or a zip, by its name or its first bytes. */
bool client_is_archive(const char *path);

/** Like jsl_file_read_all(), but a closed descriptor counts as empty. */
int client_fd_read(int fd, size_t max, char **ret_data, size_t *ret_len);

/**
 * Likewise read @path, which is "-" for standard input. A message names @kind, such as
 * "a class list", and @max in MiB. Returns 0, or CLIENT_EXIT_USAGE after a message.
 */
int client_input_read(const char *path, const char *kind, size_t max, char **ret_data,
		      size_t *ret_len);

/** The name (borrowed) of such a @path in messages. */
const char *client_input_name(const char *path);

/** Make the missing directories of @path. Returns 0 or -errno. */
int client_make_parents(const char *path);

/** jsl_draft_commit(), which is as durable as the user's directory allows. */
int client_draft_commit(struct jsl_draft *draft, const char *target);

/** Replace @path in this way, through a draft named @temporary. Returns 0 or -errno. */
int client_file_replace(const char *path, const char *temporary, const char *text,
			mode_t mode);

/** Like fopen(), but first make the missing directories of @path. */
FILE *client_file_create(const char *path, const char *mode);

/** Close @file. Returns 0, or -errno if any write has failed. */
int client_file_close(FILE *file);

/** The directory for temporary files (borrowed), and the message if it fails with @err.
 */
const char *client_temp_dir(void);
void client_complain_of_temp(int err);

/** The size of a range that is read once, in order and up to its end, such as a pipe. */
#define CLIENT_RANGE_TO_END UINT64_MAX

/** A part of a regular file. The descriptor is borrowed. */
struct client_range {
	int fd;
	uint64_t offset, size;
};

/**
 * Read @max bytes of @range from @at on, or fewer at its end or from a pipe.
 *
 * Returns their number; -ENODATA if the file has shrunk; -errno.
 */
ssize_t client_range_read(struct client_range range, uint64_t at, char *ret_data,
			  size_t max);

/** The text for such an error (a constant). */
const char *client_range_error(int err);

/** Whether @text can be sent as a bearer token. */
bool client_is_token(const char *text, size_t len);

/**
 * Copy the token in @text, which has a NUL after @len bytes, to *@ret_token (given),
 * without the space around it. Returns 0, or -1 after a message that names @source.
 */
int client_token_parse(const char *source, const char *text, size_t len,
		       char **ret_token);

/** Likewise, for the token in the file @path. */
int client_token_read(const char *path, char **ret_token);

#endif

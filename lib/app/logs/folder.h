/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_LOGS_FOLDER_H
#define JSL_LOGS_FOLDER_H

/*
 * The files of one log. These calls wait for the disk.
 *
 * A file is named after the number of the line before its first one, and the first file
 * of a log after 0. So the names alone tell where a cursor continues, and whether lines
 * after it were deleted. For the sake of log shippers, a file is never renamed and its
 * whole lines never change. After a torn line, the log continues in a new file.
 */

#include "app/logs/page.h"

#define JSL_LOGS_FILE_BYTES_MAX (1u << 20)

struct jsl_logs_folder {
	const char *root; /* borrowed */
	char *path;
	struct jsl_list files; /* the oldest first */
	uint64_t last_seq;
	uint64_t bytes; /* of the blocks that its files use */
	bool is_torn;	/* the newest file may not end with a whole line */
};

/** Returns false if no folder of a log has the @name. */
bool jsl_logs_folder_parse_name(const char *name, struct jsl_logs_key *ret_key);

/** Make a directory that the group may read, unless it exists. Returns 0 or -errno. */
int jsl_logs_make_dir(const char *path);

/** Find the files of @key below @root. Returns 0 or -errno; deinitialise @f in any case.
 */
int jsl_logs_folder_init(struct jsl_logs_folder *f, const char *root,
			 const struct jsl_logs_key *key);
void jsl_logs_folder_deinit(struct jsl_logs_folder *f);

/**
 * Append whole @lines, in a new file if the newest would exceed @file_bytes. Returns 0 or
 * -errno. In any case *@ret_n lines were written, and the caller has to update last_seq.
 */
int jsl_logs_folder_append(struct jsl_logs_folder *f, struct jsl_bytes lines,
			   uint64_t file_bytes, size_t *ret_n);

/** Offer @p the file that has its next line. Returns 0, or -errno if a retry may help. */
int jsl_logs_folder_read(const struct jsl_logs_folder *f, struct jsl_logs_page *p);

/** Delete the oldest file of a folder whose bytes are not 0. */
void jsl_logs_folder_shrink(struct jsl_logs_folder *f);

/** Delete the files and the directory. Returns 0 or -errno. */
int jsl_logs_folder_remove(struct jsl_logs_folder *f);

#endif

/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_BASE_FILE_H
#define JSL_BASE_FILE_H

/*
 * Reads, writes and replaces whole files. These calls wait for the disk, and continue
 * after a signal or a partial transfer. They return 0 or -errno, unless their comment
 * says otherwise. A @dir is a directory or AT_FDCWD, as for openat(). All descriptors and
 * paths are borrowed.
 */

#include <fcntl.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/stat.h>
#include <sys/types.h>

/* ---- reading ---- */

/**
 * Open @path for reading without waiting, because it may name a FIFO or a device by
 * mistake. Returns the descriptor; -EISDIR; -ENXIO for another special file; -errno.
 */
int jsl_file_open_regular(const char *path, struct stat *ret_st);

/**
 * Read @fd to its end into *@ret_data (given), and add a NUL. A regular file is read into
 * a single buffer, so no copy of a secret stays in freed memory.
 *
 * Returns 0; -EFBIG for more than @max bytes; -errno.
 */
int jsl_file_read_all(int fd, size_t max, char **ret_data, size_t *ret_len);

/** Likewise, for the file at @path. */
int jsl_file_load(const char *path, size_t max, char **ret_data, size_t *ret_len);

/**
 * Read the first @size - 1 bytes of @path, or all of a shorter file, and add a NUL.
 * Returns their number, or -errno with an empty @ret_data.
 */
ssize_t jsl_file_load_start(int dir, const char *path, void *ret_data, size_t size);

/**
 * Read @len bytes at the offset @at, or fewer at the end of the file. *@ret_len has the
 * number of bytes that were read, also after an error.
 */
int jsl_file_read_at(int fd, void *ret_data, size_t len, uint64_t at, size_t *ret_len);

/* ---- writing ---- */

int jsl_file_write_all(int fd, const void *data, size_t len);
int jsl_file_write_at(int fd, const void *data, size_t len, uint64_t at);

/**
 * Make the names in the directory @path durable, or in the directory that contains @path.
 * A file system that cannot sync directories gives -EINVAL.
 */
int jsl_file_sync_dir(int dir, const char *path);
int jsl_file_sync_parent(int dir, const char *path);

/* ---- replacing ---- */

/**
 * A file under a temporary name, which replaces its target in one step. Readers see the
 * old or the new content, and a symbolic link is replaced instead of followed.
 */
struct jsl_draft {
	int dir;
	const char *path; /* NULL unless the temporary name exists */
	int fd;		  /* for reading and writing, or -1 */
};

#define JSL_DRAFT_INIT {.dir = AT_FDCWD, .fd = -1}
#define jsl_autodraft  __attribute__((cleanup(jsl_draft_deinit)))

enum jsl_draft_sync {
	JSL_DRAFT_DURABLE, /* survives a power cut */
	JSL_DRAFT_UNSYNCED /* a power cut may leave the target old, empty or damaged */
};

/**
 * Create the draft at @path, in place of one that a crash has left. @path must outlive
 * @d. Call jsl_draft_deinit() also after an error.
 */
int jsl_draft_init(struct jsl_draft *d, int dir, const char *path, mode_t mode);

/** Close the draft, and delete it unless it has replaced its target. */
void jsl_draft_deinit(struct jsl_draft *d);

/**
 * Rename the draft to @target. After an error the target is unchanged, unless d->path is
 * NULL: then the target has the new content, but a power cut may bring the old one back.
 */
int jsl_draft_commit(struct jsl_draft *d, const char *target, enum jsl_draft_sync sync);

#endif

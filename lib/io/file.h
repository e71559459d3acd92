/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_IO_FILE_H
#define JSL_IO_FILE_H

/* Files and directories, for a node that starts. These calls wait for the disk. */

#include <stddef.h>
#include <stdint.h>

/** Write all @len bytes at the offset @at. Returns 0 or -errno. */
int jsl_io_file_write(int fd, const void *data, size_t len, uint64_t at);

/**
 * Call @fn with each name in the directory @dir_fd, without "." and "..", until it
 * returns other than 0. Returns that value; 0 after the last name; -errno.
 */
int jsl_io_dir_each(int dir_fd, int (*fn)(void *arg, const char *name), void *arg);

#endif

/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_IO_FILE_H
#define JSL_IO_FILE_H

/* Files and directories, for a node that starts. These calls wait for the disk. */

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/**
 * Read @len bytes at the offset @at, or fewer at the end of the file. Returns 0 or
 * -errno. In both cases *@ret_len has the number of bytes that were read.
 */
int jsl_io_file_read(int fd, void *data, size_t len, uint64_t at, size_t *ret_len);

/** True if the error @err of a read means that the disk has lost the data. */
bool jsl_io_file_is_damage(int err);

/** Write all @len bytes at the offset @at. Returns 0 or -errno. */
int jsl_io_file_write(int fd, const void *data, size_t len, uint64_t at);

/**
 * On btrfs each write goes to a new block, so it fails when the disk is full. The first
 * call tells whether that is so for @fd. The second one turns it off for an empty file.
 */
bool jsl_io_file_moves(int fd);
void jsl_io_file_fix_place(int fd);

/**
 * Call @fn with each name in the directory @dir_fd, without "." and "..", until it
 * returns other than 0. Returns that value; 0 after the last name; -errno.
 */
int jsl_io_dir_each(int dir_fd, int (*fn)(void *arg, const char *name), void *arg);

#endif

/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_IO_FILE_H
#define JSL_IO_FILE_H

/* What a node needs beyond base/file.h when it starts. These calls wait for the disk. */

#include <stdbool.h>

/** True if the error @err of a read means that the disk has lost the data. */
bool jsl_io_file_is_damage(int err);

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

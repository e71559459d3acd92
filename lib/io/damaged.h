/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_IO_DAMAGED_H
#define JSL_IO_DAMAGED_H

/*
 * The directories damaged-BOOT, in which a voter keeps a damaged journal as it found it
 * (L32). BOOT is the time of that start in microseconds. The files are hard links, so
 * they need no room of their own. A directory with the file "pinned" is never deleted: it
 * may have the only copy of entries whose loss was accepted.
 */

#include <stdbool.h>

#include "io/writer_proto.h"

/**
 * Link the snapshot and the journal files in @dir_fd into a new directory, and wait until
 * that is durable. Returns 0 with its name, or -errno.
 */
int jsl_io_damaged_keep(int dir_fd, char ret_name[JSL_WRITER_NAME_MAX]);

bool jsl_io_damaged_exist(int dir_fd);
/** Pin all of them. */
void jsl_io_damaged_pin(int dir_fd);
void jsl_io_damaged_each_unpinned(int dir_fd, void (*fn)(void *arg, const char *name),
				  void *arg);

#endif

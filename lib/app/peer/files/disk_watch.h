/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_PEER_FILES_DISK_WATCH_H
#define JSL_PEER_FILES_DISK_WATCH_H

/*
 * Watches the disk on which a worker keeps the files of its jobs, for the log and for the
 * problem worker_disk. The disk is unusable while it is down to its reserve, and for a
 * minute after it has failed a job. This only reports; Q16 moves the jobs.
 */

#include <jsl/runner.h>

#include "app/daemon/daemon.h"
#include "app/disk/disk.h"

struct disk_watch;

/** All arguments are borrowed, and must outlive the watch. Returns NULL without memory.
 */
struct disk_watch *disk_watch_new(struct daemon_node *owner,
				  const struct jsl_runner *runner, struct jsl_disk *disk);

/** NULL is fine. */
void disk_watch_free(struct disk_watch *w);

#endif

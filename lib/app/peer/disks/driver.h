/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_PEER_DISKS_DRIVER_H
#define JSL_PEER_DISKS_DRIVER_H

/*
 * Runs one verb of a disk's driver, with a time limit (doc/reference/disk-drivers.md). No
 * shell is involved, so the names and options of a disk stay text.
 */

#include <sys/types.h>

#include "app/daemon/daemon.h"
#include "app/peer/disks/driver_output.h"

struct driver_pipe {
	struct event *event; /* has the descriptor; NULL after its end */
	struct driver_output output;
};

/** Set the first three members, and zero the others. It can run one verb at a time. */
struct driver {
	struct daemon_node *owner;
	/**
	 * Called from the loop, once for each verb. @error is borrowed. It is NULL after
	 * a success, and then out.output has the standard output.
	 */
	void (*on_end)(void *arg, const char *error);
	void *arg;

	const char *verb;
	pid_t pid;	    /* 0 once it is reaped, which may be long after on_end */
	struct event *exit; /* has the pidfd, and the time limit */
	bool has_timed_out;
	struct driver_pipe out, err;
	char error[JSL_DISK_TEXT_MAX];
};

/**
 * Starts @verb (static) for @disk, with this @epoch and size. Returns NULL, or why it
 * cannot (borrowed), and then on_end is not called.
 */
const char *driver_run(struct driver *d, const char *verb, const Store__Disk *disk,
		       uint64_t epoch, uint32_t size_gb);

/** Kills a running verb. No callback follows. */
void driver_deinit(struct driver *d);

#endif

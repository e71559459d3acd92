/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_PEER_DISKS_DISKS_H
#define JSL_PEER_DISKS_DISKS_H

/*
 * The replicated disks on a worker (O2, O3). This connects the holder of each disk
 * (lib/app/ownership) to its driver, its volumes and the leader. The loop never touches
 * such a disk, because it may stall. Callbacks come from the loop, never from inside a
 * call.
 */

#include "app/peer/volumes/volumes.h"

struct peer_disks;

enum peer_disk_use {
	PEER_DISK_OPEN,	     /* also for each disk that is not replicated */
	PEER_DISK_ATTACHING, /* instances may be prepared, and calls may wait */
	PEER_DISK_PAUSED,    /* it is open, but has no lease */
	PEER_DISK_CLOSED,    /* or closing; its calls belong elsewhere */
};

struct peer_disks_callbacks {
	/** The use of a disk has changed. Its instances have been paused or resumed. */
	void (*on_change)(void *arg);
	/** End the instances on @disk, with their hooks unless @kills. @why is borrowed.
	 */
	void (*on_close)(void *arg, uint64_t disk, bool kills, const char *why);
};

/** All arguments are borrowed. @own is started. Returns NULL without memory. */
struct peer_disks *peer_disks_new(struct daemon_node *owner, struct jsl_store *store,
				  struct peer_volumes *own,
				  const struct peer_disks_callbacks *callbacks,
				  void *arg);
/** Call this after the last claim is dropped. It detaches nothing. NULL is fine. */
void peer_disks_free(struct peer_disks *all);

/* For the other functions, @all may be NULL. */

enum peer_disk_use peer_disks_use(const struct peer_disks *all, uint64_t disk);
/** O2. Check this for each response of an instance whose volume is on @disk. */
bool peer_disks_may_respond(const struct peer_disks *all, uint64_t disk);

/** The worker is stopping, so it hands its disks over. */
void peer_disks_leave(struct peer_disks *all);
/** True when that is done, or has taken too long. */
bool peer_disks_have_left(const struct peer_disks *all, uint64_t now_us);

#endif

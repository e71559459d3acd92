/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_PEER_DISKS_DISKS_INT_H
#define JSL_PEER_DISKS_DISKS_INT_H

/*
 * The parts of a worker's replicated disks. Each event goes to the holder of a disk, and
 * wakes the timer, which carries out the holder's actions.
 */

#include <event2/event.h>

#include "app/disk/threads.h"
#include "app/ownership/holder.h"
#include "app/peer/disks/disks.h"
#include "app/peer/disks/driver.h"
#include "app/store/model/order.h"

/** At most one of them runs for a disk at a time. */
enum disk_job {
	DISK_NO_JOB,
	/* Verbs of the driver. */
	DISK_CREATE,
	DISK_ATTACH,
	DISK_DETACH,
	DISK_DELETE,
	DISK_RESIZE,
	/* In the thread. */
	DISK_LOAD,
	DISK_PROBE,
};

struct peer_disk {
	struct peer_disks *all;
	Store__Disk *record; /* owned; the last one, also if the leader has dropped it */
	bool is_dropped, has_standby;
	struct jsl_holder holder;
	struct peer_volumes *volumes;	 /* from DISK_LOAD until they are closed */
	char failure[JSL_DISK_TEXT_MAX]; /* in the holder's epoch, or "" */
	uint64_t served_us;		 /* when it was last SERVING */

	enum disk_job job, next_job; /* that runs; that the holder waits for */
	bool is_new;		     /* DISK_CREATE has run in this epoch */
	struct driver driver;
	char dir[PATH_MAX];
	uint32_t growing_gb, grown_gb;
	uint64_t resize_us, probe_us; /* the earliest times */
	unsigned probes;

	/* Each disk has its own thread, so that a stalled one delays no other. */
	struct jsl_threads *threads;
	struct jsl_lane lane;
	struct jsl_task task;
	int result;
	uint64_t available_bytes;

	/* The verb check runs beside the jobs. */
	struct driver checker;
	uint64_t checked_us; /* the end of the last one; 0: there was none */
	char problem[JSL_DISK_TEXT_MAX];
};

struct peer_disks {
	struct daemon_node *owner;
	struct jsl_store *store;
	struct peer_volumes *own;
	const struct peer_disks_callbacks *callbacks;
	void *arg;
	struct jsl_catalog_observer observer;
	struct jsl_order by_id;
	struct event *timer;
	bool lacks_view;       /* memory was short for a record */
	uint64_t leave_end_us; /* 0: the worker is not stopping */
};

static inline void disks__wake(const struct peer_disks *all)
{
	event_active(all->timer, EV_TIMEOUT, 0);
}

/* jobs.c */
void disk__init_jobs(struct peer_disk *d);
/** Begins the job and the check that are due. Returns when to call this again. */
uint64_t disk__work(struct peer_disk *d, uint64_t now_us);
/** Returns NULL, or why this worker cannot take @d. */
const char *disk__problem(const struct peer_disk *d);
void disk__deinit_jobs(struct peer_disk *d);

#endif

/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_PEER_VOLUMES_VOLUMES_INT_H
#define JSL_PEER_VOLUMES_VOLUMES_INT_H

/*
 * The parts of a worker's volumes. Each event goes to an arbiter, and wakes the timer.
 * The timer compares the volumes with the catalog, and carries out their actions.
 */

#include "app/disk/threads.h"
#include "app/peer/volumes/layout.h"
#include "app/peer/volumes/volumes.h"
#include "app/store/model/order.h"

#define VOLUME_MB (UINT64_C(1) << 20)

/** The writes of the state file, which run in a thread. */
struct volume_writer {
	struct jsl_lane lane;
	struct jsl_task task;
	struct jsl_blob *bytes; /* of the running write */
	bool is_running, is_dirty;
	bool is_awaited, is_answer; /* by the arbiter; the running write has its state */
	int result;		    /* of the running write; only the thread sets it */
	int err;		    /* of the last write */
	uint64_t retry_us;
};

/** The task that the arbiter has ordered, and the outcome of the last one. */
struct volume_task {
	struct jsl_volume_task *running;
	struct jsl_arbiter_action order;
	int err;
	char message[PEER_VOLUME_TEXT_MAX / 2];
	uint64_t bytes, files;
};

/** The size of a directory (V5). */
struct volume_size {
	uint64_t bytes, files;
	bool is_known, is_due;
};

struct volume_transfer {
	uint64_t request_id;	    /* 0: the reply is sent, or nobody waits for it */
	struct jsl_stream *archive; /* of an import */
	enum jsl_volume_compression compression;
	uint64_t pause_us; /* the limit of the next pause */
};

struct peer_volume {
	struct peer_volumes *all;
	uint64_t id;
	struct jsl_arbiter arbiter;
	struct jsl_list claims;

	/* The state file, as the next write will have it. */
	Store__Volume *record; /* NULL if the file is damaged and the catalog has none */
	struct jsl_arbiter_state state;
	uint64_t discarded_ms, replaced_ms;
	bool exists;
	int damage; /* 0, or why the files are unusable; then they are never written */

	char obstacle[PEER_VOLUME_TEXT_MAX]; /* why it cannot be mounted, or "" */
	bool is_full;			     /* the obstacle is its size, or its disk */

	struct volume_writer writer;
	struct volume_task task;
	struct volume_transfer transfer;
	bool awaits_lock, has_outlived_tasks;
	uint64_t pause_end_us; /* UINT64_MAX: no instance is paused */

	struct volume_size sizes[JSL_ARBITER_ROLES]; /* by the number of the directory */
	uint64_t measured_us, measured_cpu_us, measured_free_bytes;

	/* After DESTROY: the directories that are empty, and whether it is gone. */
	bool is_doomed, is_removed;
	uint32_t cleared;
};

struct peer_volumes {
	struct daemon_node *owner;
	struct jsl_store *store;
	struct jsl_catalog *catalog;
	struct jsl_catalog_observer observer;
	struct jsl_runner *runner;
	const struct peer_volumes_callbacks *callbacks;
	void *arg;

	struct volume_disk disk;
	uint64_t reserve_bytes; /* that stay free on it */
	uint64_t history;	/* of the last complete catalog */
	struct jsl_order by_id;
	struct jsl_threads *threads; /* NULL until the first write */
	struct event *timer;

	/* One directory is measured at a time. */
	struct volume_measurement {
		struct jsl_volume_task *task;
		struct peer_volume *volume;
		uint32_t dir;
		uint64_t began_us, next_us;
	} measurement;
};

#define volume_claim_of(c) jsl_container_of(c, struct peer_claim, core)

static inline uint32_t volume_live_dir(const struct peer_volume *v)
{
	return v->arbiter.state.dirs[JSL_ARBITER_LIVE];
}

/* access.c */
/** Tell the arbiter what the catalog and the disk allow. @record may be NULL. */
void volume__review_access(struct peer_volume *v, const Store__Volume *record);

/* actions.c */
/** Carry out the actions of the arbiter. Returns when to call this again. */
uint64_t volume__act(struct peer_volume *v, uint64_t now_us);

/* notify.c */
/** Let the timer run in this pass of the loop. */
void volumes__wake(struct peer_volumes *all);
/** Add a line to the log of the volume's function, if that exists. */
__attribute__((format(printf, 2, 3))) void volume__note(const struct peer_volume *v,
							const char *fmt, ...);

/* report.c */
void volumes__report(struct peer_volumes *all);

/* tasks.c */
void volume__start_task(struct peer_volume *v, const struct jsl_arbiter_action *a);
/** Empty the next directory of a doomed volume, and finally remove it. */
void volume__destroy(struct peer_volume *v, uint64_t now_us);

/* transfers.c */
/** The archive of the export (borrowed) is ready to be read. */
void volume__send_archive(struct peer_volume *v, struct jsl_stream *archive);
void volume__finish_transfer(struct peer_volume *v, const struct jsl_arbiter_action *a);

/* usage.c */
/** The free space of the disk beyond its reserve. */
uint64_t volumes__free_bytes(const struct peer_volumes *all);
/** Each start may write a little into the reserve, so none is allowed at its half. */
bool volumes__disk_is_full(const struct peer_volumes *all);
/** The bytes that count against the size of @v, as far as they are known. */
uint64_t volume__used_bytes(const struct peer_volume *v);
/** The size of @v, which a candidate may be about to raise. */
uint64_t volume__limit_bytes(const struct peer_volume *v);
/** The contents of @dir have been replaced. */
void volume__forget_size(struct peer_volume *v, uint32_t dir);
/** Begin a measurement that is due. Returns when to call this again. */
uint64_t volumes__measure(struct peer_volumes *all, uint64_t now_us);
void volume__stop_measuring(struct peer_volume *v);

/* writer.c */
/** Begin a write that is due. Returns when to call this again. */
uint64_t volume__write(struct peer_volume *v, uint64_t now_us);

#endif

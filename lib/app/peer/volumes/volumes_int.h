/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_PEER_VOLUMES_VOLUMES_INT_H
#define JSL_PEER_VOLUMES_VOLUMES_INT_H

/*
 * The parts of a worker's volumes. Each event goes to the planner of a volume, and wakes
 * the timer. The timer compares the volumes with the catalog, and carries out the actions
 * of their planners. The decisions are all made there (app/volumes/planner.h).
 */

#include "app/disk/threads.h"
#include "app/peer/volumes/layout.h"
#include "app/peer/volumes/repository.h"
#include "app/peer/volumes/volumes.h"
#include "app/store/model/copies.h"
#include "app/store/model/disks.h"
#include "app/store/model/order.h"
#include "app/volumes/planner.h"
#include "base/clock.h"
#include "functions.pb-c.h"
#include "spec/volume_path.h"

#define VOLUME_MB			(UINT64_C(1) << 20)
#define VOLUME_OTHER_DISK_RESERVE_BYTES (64 * VOLUME_MB) /* where no journal is */
#define VOLUME_REPLY(code)		FUNCTIONS__VOLUME_REPLY__CODE__##code
#define VOLUME_NO_ROOM                                                               \
	"the worker has no room for another copy of the volume, and must keep the "  \
	"earlier data until a snapshot has it; repair the repository, or free some " \
	"space "                                                                     \
	"on the worker's disk"

/** The writes of the state file, which run in a thread. */
struct volume_writer {
	struct jsl_lane lane;
	struct jsl_task task;
	struct jsl_blob *bytes; /* of the running write */
	bool is_running, is_dirty;
	bool is_awaited, is_answer; /* by the arbiter; the running write has its state */
	bool needs_sync, syncs;	    /* the live data comes first; in the running write */
	int result;		    /* of the running write; only the thread sets it */
	int err;		    /* of the last write */
	uint64_t retry_us;
	uint64_t generation, saved_generation; /* of the running write, and on the disk */
	bool is_arriving, saved_is_arriving;   /* likewise */
};

/** The task that the arbiter has ordered, and the outcome of the last one. */
struct volume_task {
	struct jsl_volume_task *running;
	struct jsl_arbiter_action order;
	int err;
	char message[PEER_VOLUME_TEXT_MAX / 2];
	uint64_t bytes, files;
	char snapshot[JSL_SNAPSHOT_ID_MIN + 1];
};

/** The size of a directory (V5). */
struct volume_size {
	uint64_t bytes, files;
	uint64_t apparent_bytes;
	char longest[128]; /* the path of a file */
	bool is_known, is_due;
};

/** A request about one entry of a volume (V13). */
struct volume_entry {
	struct jsl_list link;
	struct peer_volume *volume;
	uint64_t id;			  /* 0: the reply is sent */
	struct jsl_volume_task_opts opts; /* with a reference to its archive */
	char path[JSL_VOLUME_ENTRY_SIZE], snapshot[JSL_SNAPSHOT_ID_MAX + 1];
	struct jsl_volume_task *reader; /* of the live directory */
};

/** What the planner need not know about its request. */
struct volume_request {
	uint64_t id;		    /* 0: the reply is sent, or nobody waits for it */
	struct jsl_stream *archive; /* of an import */
	uint64_t max_bytes;	    /* of the import of a move */
	enum jsl_volume_compression compression;
	bool is_of_old_copy, is_of_move;
	char snapshot[JSL_SNAPSHOT_ID_MAX + 1]; /* to restore or to forget */
	struct volume_entry *entry;		/* of an edit or a fetch */
};

/* Each lane limits how many steps of a worker run restic at once. */
enum volume_lane { VOLUME_BACKGROUND, VOLUME_FOREGROUND, VOLUME_LANES };

/** Likewise about its step. */
struct volume_step {
	enum volume_lane lane;
	uint64_t pause_us; /* the limit of the next pause */
	uint64_t bytes, total_bytes;
	struct jsl_volume_task *upkeep;
	struct jsl_retention_entry *listed; /* by that task */
	size_t n_listed;
	char message[PEER_VOLUME_TEXT_MAX / 2]; /* of its failure */
};

/* Each one lasts until the same step succeeds. The first one is the worst. */
enum volume_fault {
	VOLUME_FAULT_SNAPSHOT,
	VOLUME_FAULT_LOSS,
	VOLUME_FAULT_VERIFY,
	VOLUME_FAULT_EXPIRE,
	VOLUME_FAULTS
};

/** This directory's part in the move of its record. */
struct volume_move {
	bool may_send; /* it is the source of a stream */
	/* As the target of a stream. */
	uint64_t source_disk;
	uint64_t request_id, retry_us; /* 0: none */
	uint64_t prepared_us; /* when it stops waiting for is_preparing; 0: not begun */
	unsigned n_attempts;
	bool is_caught_up, leaves_snapshots;

	bool has_ended;
	char snapshot[JSL_SNAPSHOT_ID_MIN + 1];
	char problem[PEER_VOLUME_TEXT_MAX * 3 / 4];
};

struct peer_volume {
	struct peer_volumes *all;
	uint64_t id;
	struct jsl_planner planner;
	struct jsl_list claims;

	/* The state file, as the next write will have it. */
	Store__Volume *record; /* NULL if the file is damaged and the catalog has none */
	struct jsl_arbiter_state state;
	uint64_t discarded_ms, replaced_ms;
	bool is_running; /* only on a replicated disk: it has an instance */
	bool exists;
	int damage; /* 0, or why the files are unusable; then they are never written */

	enum jsl_arbiter_access access;
	char obstacle[PEER_VOLUME_TEXT_MAX]; /* why it cannot be mounted, or "" */
	bool is_full;			     /* the obstacle is its size, or its disk */
	bool is_unclaimed;		     /* or that no record matches it */
	bool was_unclaimed;		     /* and it has not been usable since */

	struct volume_pins pins; /* they belong to the writer's thread while it runs */
	struct volume_writer writer;
	struct volume_task task;
	struct volume_request request;
	struct jsl_list entries; /* the oldest first */
	struct volume_step step;
	uint64_t turn; /* the number of its last step that ran restic */
	char faults[VOLUME_FAULTS][PEER_VOLUME_TEXT_MAX * 3 / 4]; /* "": none */
	unsigned n_locked; /* steps of the upkeep in a row that have met a foreign lock */
	uint64_t source_disk; /* from the end of a streamed move to a snapshot; or 0 */
	struct volume_move move;
	bool resumes; /* it was running when it was loaded, and has not been open yet */
	bool awaits_lock, has_outlived_tasks;
	uint64_t pause_end_us; /* UINT64_MAX: no instance is paused */

	struct volume_size sizes[JSL_ARBITER_ROLES]; /* by the number of the directory */
	uint64_t measured_us, measured_cpu_us, measured_free_bytes;
	bool was_full;	    /* when its holder got it, which is then a command */
	bool is_recounting; /* such a command or an edit has made the size out of date */

	/* After DESTROY: the directories that are empty, and whether it is gone. */
	bool is_doomed, is_removed;
	bool keeps_repository; /* another directory has the volume's data */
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

	struct peer_volumes *own; /* of the worker's own directory; perhaps itself */
	struct jsl_list link; /* in a ring of that one and the open replicated disks */

	/* Only for a replicated disk. */
	uint64_t epoch;
	char name[JSL_DISK_NAME_MAX + 1];
	uint64_t available_bytes; /* at its last probe */
	bool is_paused, is_closed;
	void (*on_closed)(void *arg); /* set once it is closing */
	void *closed_arg;

	struct volume_disk disk;
	uint64_t reserve_bytes; /* that stay free on it */
	uint64_t history;	/* of the last complete catalog */
	struct jsl_order by_id;
	struct jsl_threads *threads; /* NULL until the first write */
	struct event *timer;

	struct volume_repositories *repositories; /* they belong to `own` */
	uint64_t repository_reserve_bytes;
	uint64_t searched_us;		   /* for restic */
	uint64_t n_turns;		   /* steps that have run restic */
	uint64_t last_owner[VOLUME_LANES]; /* that had a turn */
	struct jsl_list listings;	   /* the first one is running */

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
	return v->planner.arbiter.state.dirs[JSL_ARBITER_LIVE];
}

/** True if this directory is the target of a move, and has not been committed. */
static inline bool volume_is_arriving(const struct peer_volume *v)
{
	return v->record != NULL && v->record->move != NULL &&
	       v->record->move->target->generation == v->record->generation;
}

static inline bool volumes_are_replicated(const struct peer_volumes *all)
{
	return all->own != all;
}

static inline const Store__DiskVolumes *volumes__records(const struct peer_volumes *all)
{
	return volumes_are_replicated(all)
		       ? jsl_catalog_disk_volumes(all->catalog, all->disk.id, all->epoch)
		       : jsl_catalog_volumes(all->catalog);
}

static inline uint64_t volume_now_ms(void)
{
	return jsl_wall_us() / 1000;
}

/* access.c */
enum jsl_copy_role volume__role_of(const struct peer_volume *v,
				   const Store__Volume *record);
/** Also sets the obstacle of @v. @record may be NULL. */
enum jsl_arbiter_access volume__access_of(struct peer_volume *v,
					  const Store__Volume *record,
					  enum jsl_copy_role role);

/* view.c */
/** V8. Writes why a background service stays stopped, and the remedies. Returns
 * @ret_text. */
const char *volume__explain_halt(const struct peer_volume *v,
				 char ret_text[PEER_VOLUME_TEXT_MAX]);
/** Returns NULL, or why the data of @v cannot be read or replaced. A full volume can. */
const char *volume__obstacle_to(const struct peer_volume *v,
				const struct volume_request *request);
/** Tell the planner what the catalog and the disk allow. @record may be NULL. */
void volume__review_access(struct peer_volume *v, const Store__Volume *record);

/* actions.c */
/** Carry out the actions of the planner. Returns when to call this again. */
uint64_t volume__act(struct peer_volume *v, uint64_t now_us);

/* arrivals.c */
/** Ask the source of the move of @record for its stream, unless that is not due. */
void volume__ask_source(struct peer_volume *v, const Store__Volume *record);
/** An attempt has failed. After too many, so has the move. */
void volume__ask_later(struct peer_volume *v, const char *cause);
void volume__stop_asking(struct peer_volume *v);

/* entries.c */
/** Take the @request (borrowed) of the @query, whose kind is READ or a later one. */
void volume__add_entry(struct peer_volume *v, const Functions__VolumeRequest *query,
		       const struct volume_request *request);
/** Begin those that can begin. */
void volume__serve_entries(struct peer_volume *v);
/** End the one for @request_id, or all for 0, unless the planner has it. */
void volume__cancel_entries(struct peer_volume *v, uint64_t request_id);
/** True if a task reads an entry of the live directory. */
bool volume__is_read(const struct peer_volume *v);
void volume__free_entry(struct volume_entry *e);

/* listings.c */
/** Reply to the request @request_id with the snapshots of the volume @id. */
void volumes__list(struct peer_volumes *all, uint64_t request_id, uint64_t id,
		   uint64_t owner);
/** Drop the listing for @request_id, or all listings for 0. */
void volumes__cancel_listing(struct peer_volumes *all, uint64_t request_id);
void volumes__start_listing(struct peer_volumes *all);

/* moves.c */
/** The first record (given) of the directory that @record moves to @disk, or NULL. */
Store__Volume *volume__record_of_arrival(const Store__Volume *record, uint64_t disk);
/** Begin or cancel the request of a move. @record is that of the catalog if it has a
 * move. */
void volume__review_move(struct peer_volume *v, const Store__Volume *record);
/** The record of @v is about to get another move, or none. */
void volume__forget_move(struct peer_volume *v);
/** As in struct jsl_arbiter_view. */
bool volume__is_sealed(const struct peer_volume *v);
/** The request of a streamed move has ended. @problem is NULL after a success. */
void volume__end_stream(struct peer_volume *v, const struct jsl_step *step,
			const char *problem);

/* notify.c */
/** Let the timer run in this pass of the loop. */
void volumes__wake(struct peer_volumes *all);
/** Add a line to the log of the volume's function, if that exists. */
__attribute__((format(printf, 2, 3))) void volume__note(const struct peer_volume *v,
							const char *fmt, ...);
/** This directory's part in a move has ended. @problem is NULL after a success. */
void volume__end_move(struct peer_volume *v, const char *problem);

/* replies.c */
void volumes__reply(const struct peer_volumes *all, uint64_t id,
		    const Functions__VolumeReply *reply, struct jsl_stream *archive);
void volumes__refuse(const struct peer_volumes *all, uint64_t id,
		     Functions__VolumeReply__Code code, const char *message);
/** The archive of the export or the stream of the move (borrowed) is ready to be read. */
void volume__send_archive(struct peer_volume *v, struct jsl_stream *archive);
/** Likewise for the entry that @task has found. */
void volumes__send_entry(const struct peer_volumes *all, uint64_t id,
			 struct jsl_volume_task *task, bool is_directory, uint64_t bytes);
/** The code for the error of a task about an entry, or else @otherwise. */
Functions__VolumeReply__Code
volume__code_of_entry(int err, Functions__VolumeReply__Code otherwise);
void volume__end_request(struct peer_volume *v, const struct jsl_planner_action *end);

/* lookup.c */
/** Continues a walk over the open disks that begins with `own`. NULL ends it. */
struct peer_volumes *volumes__next(const struct peer_volumes *all);
/** The volume @id on the replicated @disk, or else in @own (or NULL); or NULL. */
struct peer_volume *volumes__get(const struct peer_volumes *own, uint64_t disk,
				 uint64_t id);
/** The directory @id on any disk: with @generation, or the most current; or NULL. */
struct peer_volume *volumes__find(const struct peer_volumes *own, uint64_t id,
				  uint64_t generation);

/* replicated.c */
/** Calls on_closed if nothing uses the disk any more. */
void volumes__finish_closing(struct peer_volumes *all);

/* report.c */
/** The word for a step that sets data aside (static), or NULL for NONE. */
char *volume__cause_str(enum jsl_step_kind cause);
void volumes__report(struct peer_volumes *all);

/* snapshots.c */
/** As jsl_volume_task_new(), in the repository of the volume @id. */
int volumes__start_restic(struct peer_volumes *all, uint64_t id,
			  const struct jsl_volume_task_opts *opts,
			  struct jsl_volume_task **ret_task);
/** The id of the core for @text, or 0 unless it begins with 8 hexadecimal digits. */
uint32_t volume__snapshot_id(const char *text);
/** Returns @ret_text with these digits, or NULL for 0. */
char *volume__snapshot_text(uint32_t id, char ret_text[JSL_SNAPSHOT_ID_MIN + 1]);
/** Writes the tags for the snapshot of the step. Returns @ret_tags. */
const char *volume__tags(const struct peer_volume *v,
			 char ret_tags[PEER_VOLUME_TEXT_MAX]);
/** Describes @found for a gateway, in @snapshot, and for the core. */
struct jsl_retention_entry volume__read_tags(const struct jsl_volume_snapshot *found,
					     Store__VolumeSnapshot *snapshot);
/** Note what a step has done, in the function's log and in the faults. */
void volume__end_step(struct peer_volume *v, const struct jsl_step *step);

/* state_file.c */
/** The bytes of the next state file (given), or NULL without memory. */
struct jsl_blob *volume__encode(struct peer_volume *v);
struct jsl_arbiter_state volume__state_of(const Volume__File *file);
void volume__decode_inventory(struct jsl_inventory *inv, const Volume__File *file);
/** Takes the rest of @file, including its record. */
void volume__decode(struct peer_volume *v, Volume__File *file);

/* tasks.c */
void volume__start_task(struct peer_volume *v, const struct jsl_arbiter_action *a);
/** Empty the next directory of a doomed volume, and finally remove it. */
void volume__destroy(struct peer_volume *v, uint64_t now_us);

/* turns.c */
/** Begin the steps whose turn it is. Returns when to call this again. */
uint64_t volumes__take_turns(struct peer_volumes *all, uint64_t now_us);

/* upkeep.c */
void volume__start_upkeep(struct peer_volume *v, enum jsl_planner_action_kind kind);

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
/** The holder of @v has ended. */
void volume__recount(struct peer_volume *v);
/** Begin a measurement that is due. Returns when to call this again. */
uint64_t volumes__measure(struct peer_volumes *all, uint64_t now_us);
void volume__stop_measuring(struct peer_volume *v);

/* volumes.c */
/** Returns an object without a disk, or NULL without memory. */
struct peer_volumes *volumes__new(struct daemon_node *owner);
/** Reads the volumes on the disk. It blocks, and touches nothing but @all. */
int volumes__load(struct peer_volumes *all);

/* writer.c */
/** Let the next write have the present members of @v. */
void volume__mark_dirty(struct peer_volume *v);
/** Begin a write that is due. Returns when to call this again. */
uint64_t volume__write(struct peer_volume *v, uint64_t now_us);

#endif

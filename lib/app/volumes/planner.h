/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_VOLUMES_PLANNER_H
#define JSL_VOLUMES_PLANNER_H

/*
 * The core of one volume on its worker. It has no I/O and no clock. It chooses the next
 * step (step.h), for a request or by the agenda, and keeps these rules:
 *
 *	V9   The last good state always exists: live, as a local copy or as a snapshot.
 *	V10  The kinds of snapshots are independent, and new data soon has one.
 *	V11  An import, a restore or a command costs no earlier snapshot, and the data
 *	     that it replaces stays for seven days.
 *	V12  A repository that has lost snapshots is noticed, and costs no local copy.
 *	     The snapshots of another cluster are left alone.
 *
 * The arbiter gives out the directories, the agenda has the times, the inventory knows
 *the copies, and retention.h chooses those that may go.
 *
 * The caller reports an event, and then takes actions from jsl_planner_next() until there
 * is none. It reports claims, locks and saves directly to the arbiter. A volume has one
 * step at a time beside its trials, so one restic changes its repository at a time.
 */

#include "app/volumes/agenda.h"
#include "app/volumes/inventory.h"

struct jsl_planner_view {
	struct jsl_arbiter_view arbiter; /* the planner sets is_failing and is_stalled */
	bool is_barred;	  /* the volume is unusable for the request, or for the agenda */
	bool has_leader;  /* without one, the volume may have been restored elsewhere */
	bool is_stored;	  /* the state file has all changes that were taken */
	uint64_t version; /* that has last served the data; 0: unknown */
	uint64_t size_bytes;
};

/** What a gateway or a move asks for. */
struct jsl_planner_request {
	enum jsl_step_kind step;      /* that fulfils it; NONE: there is no request */
	enum jsl_arbiter_role source; /* EXPORT; KEPT: the copy from before a halt */
	enum jsl_retention_kind
		makes;		/* SNAPSHOT: MANUAL, MOVE, or PERIODIC if changed */
	uint32_t snapshot;	/* to RESTORE, or for EXPIRE to forget */
	bool is_admin;		/* it may forget any kind */
	bool shares_repository; /* SEND, which makes MOVE: the target has the snapshots */
	bool is_cancelled;	/* private */
};

enum jsl_planner_outcome {
	JSL_PLANNER_DONE,
	JSL_PLANNER_FAILED, /* for the cause of the last task */
	JSL_PLANNER_CANCELLED,
	JSL_PLANNER_BARRED,
	JSL_PLANNER_NO_ROOM, /* it would have cost a copy that must stay */
	JSL_PLANNER_LOST,    /* the repository has lost snapshots, so it takes no copy */
	JSL_PLANNER_NOT_FOUND,
	JSL_PLANNER_FORBIDDEN,	/* only an administrator can forget this snapshot */
	JSL_PLANNER_LAST_GOOD,	/* nobody can, because of a halt */
	JSL_PLANNER_NOT_IN_USE, /* nobody can, until an instance is admitted */
	/* A move would leave this data behind. */
	JSL_PLANNER_KEEPS_LAST_GOOD,
	JSL_PLANNER_KEEPS_REPLACED,
};

struct jsl_step {
	enum jsl_step_kind kind;
	enum jsl_arbiter_role source;
	bool is_for_request; /* its failure ends the request */
	bool ends_request;   /* its success does too */
	bool is_cancelled;
	enum jsl_planner_outcome outcome;
	int err; /* of its last task */

	/* Of a SNAPSHOT. They are complete at its READ. */
	enum jsl_retention_kind makes;
	bool is_extra;
	uint64_t time_ms, version;
	struct jsl_twin twin; /* as the options digest and twin of the task */
	uint32_t witness;     /* likewise */
	uint32_t id;	      /* of the snapshot with the data; 0 if that is empty */
	bool is_new;

	/* Private. */
	bool had_writer, has_progress;
	uint64_t live_digest;
	enum {
		JSL_STEP_BEGINS,
		JSL_STEP_RUNS,
		JSL_STEP_IS_JUDGED,
		JSL_STEP_HAS_ENDED
	} phase;
};

enum jsl_planner_action_kind {
	JSL_PLANNER_ORDER = 1, /* of the arbiter */
	JSL_PLANNER_LIST,      /* then jsl_planner_listed(), or else as the next three */
	/* Tasks in the repository. Each ends with jsl_planner_upkeep_ended(). */
	JSL_PLANNER_FORGET, /* the ids in `doomed` */
	JSL_PLANNER_PRUNE,
	JSL_PLANNER_VERIFY,
	JSL_PLANNER_CANCEL, /* such a task */
	JSL_PLANNER_END,    /* .step has ended, and .request unless that has no step */
};

struct jsl_planner_action {
	enum jsl_planner_action_kind kind;
	struct jsl_arbiter_action order;
	struct jsl_step step;
	struct jsl_planner_request request;
};

/** The part of jsl_volume_result that matters here. */
struct jsl_planner_result {
	int err;
	uint32_t id;
	uint64_t digest;
};

#define JSL_PLANNER_FORGET_MAX 100 /* in one task */

/** The caller may read all members. */
struct jsl_planner {
	struct jsl_arbiter arbiter;
	/* The state file has these. The caller clears `is_dirty` for each change. */
	struct jsl_agenda agenda;
	struct jsl_inventory inventory;
	bool is_dirty;

	struct jsl_planner_view view;
	struct jsl_planner_request request;
	struct jsl_step step;
	uint32_t doomed[JSL_PLANNER_FORGET_MAX];
	size_t n_doomed;

	unsigned n_added;  /* snapshots since the last expiry */
	uint64_t stall_ms; /* when an awaited upload counts as stalled; 0: none is awaited
			    */
	bool has_exported_replaced, owes_cancel;
};

/**
 * As jsl_arbiter_init(). Then replace the stored members of the agenda and the inventory
 * and call jsl_planner_loaded(), unless the volume is new.
 */
void jsl_planner_init(struct jsl_planner *p, uint64_t now_ms, uint64_t interval_ms,
		      const struct jsl_arbiter_state *state);
void jsl_planner_loaded(struct jsl_planner *p, uint64_t now_ms, bool has_same_repository);
/**
 * Another directory has had the volume until now: this one is the target of a move, which
 * restores @snapshot, or it has been adopted, and @snapshot is 0.
 */
void jsl_planner_inherit(struct jsl_planner *p, uint64_t now_ms, uint32_t snapshot);
/**
 * This directory is about to import the stream of a move from a directory with the state
 * @source. @inventory is that of the source, or NULL if it has another repository.
 */
void jsl_planner_take_over(struct jsl_planner *p, uint64_t now_ms,
			   const struct jsl_arbiter_state *source,
			   const struct jsl_inventory *inventory);
/** Call this after each event, before jsl_planner_next(). */
void jsl_planner_set_view(struct jsl_planner *p, uint64_t now_ms,
			  const struct jsl_planner_view *view);
/** Returns false if there is nothing to do. */
bool jsl_planner_next(struct jsl_planner *p, uint64_t now_ms,
		      struct jsl_planner_action *ret);
/** When the time alone changes something, or UINT64_MAX. */
uint64_t jsl_planner_deadline(const struct jsl_planner *p, uint64_t now_ms);

/* ---- turns: the volumes of a worker share the memory and processors for restic ---- */

bool jsl_planner_wants_turn(const struct jsl_planner *p, uint64_t now_ms);
/** True if someone waits for the next step. */
bool jsl_planner_is_awaited(const struct jsl_planner *p);
/** Begins the step that wants a turn. */
void jsl_planner_take_turn(struct jsl_planner *p, uint64_t now_ms);

/* ---- requests. Only one may be open, and it gets one END ---- */

void jsl_planner_request(struct jsl_planner *p, struct jsl_planner_request request);
void jsl_planner_cancel(struct jsl_planner *p);

/* ---- tasks ---- */

/* These replace the functions of the arbiter. */
void jsl_planner_reached(struct jsl_planner *p, uint64_t now_ms,
			 enum jsl_volume_step step);
void jsl_planner_task_ended(struct jsl_planner *p, uint64_t now_ms,
			    const struct jsl_planner_result *result);
/** A backup has read more data. */
void jsl_planner_progress(struct jsl_planner *p, uint64_t now_ms);

/** @list has the newest entry first, and is changed. A missing repository is empty. */
void jsl_planner_listed(struct jsl_planner *p, uint64_t now_ms,
			struct jsl_retention_entry *list, size_t n);
void jsl_planner_upkeep_ended(struct jsl_planner *p, int err);
/** Someone else has listed the repository. An expiry follows if @list is a surprise. */
void jsl_planner_compare(struct jsl_planner *p, uint64_t now_ms,
			 struct jsl_retention_entry *list, size_t n);

#endif

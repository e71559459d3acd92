/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_VOLUMES_ARBITER_H
#define JSL_VOLUMES_ARBITER_H

/*
 * The state machine of one volume on its worker (V2, V4). It grants the volume to one
 * instance at a time, and gives the directories to one step at a time. This is a core: it
 * has no I/O and no clock.
 *
 * The caller reports an event, and then takes actions from jsl_arbiter_next() until there
 * is none. It may report further events between two actions.
 *
 * The first start of a revision is a trial, and the mirror keeps the data from before it:
 *
 *	MIRROR -> EVICT -> CONTINUE -> SAVE (undo) -> GRANT -> SAVE (no undo) -> ADMIT
 *
 * No call reaches an instance before its ADMIT. So if the instance ends or the worker
 * crashes while the undo is pending, the mirror can become the live directory without an
 * agreement with any other node.
 *
 * A command is a trial too, and passes when it exits. The trial of a background service
 * has no undo, and *halts* the previous revision instead (V8).
 *
 * The data from before a trial or an import is *unsaved* until a snapshot has it (V6).
 * retention.h decides what happens to it if a step needs its directory.
 */

#include <stdbool.h>
#include <stdint.h>

#include <jsl/volume.h>

#include "app/volumes/step.h"
#include "base/list.h"

/** A volume has five directories with the numbers 0 to 4, which swap these roles. */
enum jsl_arbiter_role {
	JSL_ARBITER_LIVE,
	JSL_ARBITER_SPARE,     /* the mirror, or the target of an import */
	JSL_ARBITER_DISCARDED, /* the live directory of the last failed trial */
	JSL_ARBITER_REPLACED,  /* the live directory before the last import */
	JSL_ARBITER_KEPT,      /* unsaved data that had to leave the spare directory */
	JSL_ARBITER_ROLES
};

/** Within one history, the pair of these numbers only grows. */
struct jsl_arbiter_revision {
	uint64_t number; /* of the version; 0: none */
	uint64_t revision;
};

/** What survives a crash. */
struct jsl_arbiter_state {
	uint32_t dirs[JSL_ARBITER_ROLES];
	bool has_undo;	/* the spare directory has the data from before a trial */
	bool is_halted; /* the revision `served` must not start without a trial */
	bool is_used; /* the live data is neither empty nor just as a move has brought it
		       */
	uint32_t unsaved; /* a bit for the number of each such directory */
	/* Likewise for the unsaved copies from before unfinished trials without an undo
	 * (V9). */
	uint32_t precious;
	/* By number: the step that has set each directory aside; NONE: unknown. */
	enum jsl_step_kind causes[JSL_ARBITER_ROLES];
	uint64_t history;
	struct jsl_arbiter_revision served; /* the last one that was admitted */
};

#define JSL_ARBITER_STATE_INIT ((struct jsl_arbiter_state){.dirs = {0, 1, 2, 3, 4}})

static inline bool jsl_arbiter_is_unsaved(const struct jsl_arbiter_state *state,
					  enum jsl_arbiter_role role)
{
	return (state->unsaved >> state->dirs[role] & 1) != 0;
}

static inline bool jsl_arbiter_is_precious(const struct jsl_arbiter_state *state,
					   enum jsl_arbiter_role role)
{
	return (state->precious >> state->dirs[role] & 1) != 0;
}

/** The role of the only copy from before the halt, or ROLES. */
enum jsl_arbiter_role jsl_arbiter_previous(const struct jsl_arbiter_state *state);

/** The worker's access to the volume. */
enum jsl_arbiter_access {
	JSL_ARBITER_UNKNOWN, /* there is no complete catalog, so claims wait */
	JSL_ARBITER_OPEN,
	JSL_ARBITER_COMMANDS_ONLY, /* V5: for all other claims, it is closed */
	JSL_ARBITER_NO_STARTS,	   /* claims are refused */
	JSL_ARBITER_CLOSED,	   /* the holder is evicted too */
	JSL_ARBITER_DELETED,	   /* and then the volume is destroyed */
};

/** What the catalog and the worker say. */
struct jsl_arbiter_view {
	enum jsl_arbiter_access access;
	uint64_t history;
	struct jsl_arbiter_revision newest;
	bool takes_snapshots;
	bool has_room;		  /* on the disk, for another copy of the data */
	bool is_mirror_oversized; /* most of its data has been deleted from the volume */
	bool is_failing;	  /* the repository takes no unsaved data */
	bool is_stalled; /* an upload makes no progress, but has not failed yet */
	/* V7. It stays closed until its move is aborted, also after a crash. */
	bool is_sealed;
	bool is_arriving; /* it is the target of a move */
};

/** These flags change the trial of a claim (V8). */
enum {
	JSL_ARBITER_COMMAND = 1,
	JSL_ARBITER_BACKGROUND = 2, /* it may acknowledge work at any moment */
};

/** An instance that needs the volume. The caller embeds this in its own object. */
struct jsl_arbiter_claim {
	/* Set by the caller. A candidate has no revision until jsl_arbiter_adopt(). */
	bool is_candidate;
	unsigned flags;
	struct jsl_arbiter_revision revision;

	/* Private. */
	struct jsl_list link;
	bool is_ready, is_admitted, is_evicted, lacks_room;
};

/** What a SAVE changes. */
enum jsl_arbiter_change {
	JSL_ARBITER_ARMED = 1, /* a trial may begin */
	JSL_ARBITER_SETTLED,   /* the live directory stays as it is */
	JSL_ARBITER_UNDONE,    /* the live directory is discarded */
	JSL_ARBITER_SWITCHED,  /* the live directory is replaced */
	JSL_ARBITER_STORED,    /* a snapshot has an unsaved directory */
	JSL_ARBITER_SET_ASIDE, /* the unsaved spare directory is kept */
	JSL_ARBITER_GIVEN_UP,  /* it will get no snapshot */
};

enum jsl_arbiter_action_kind {
	/* For .claim, which stays with the arbiter until jsl_arbiter_drop(). */
	JSL_ARBITER_GRANT = 1, /* start it on .dir; then jsl_arbiter_ready() */
	JSL_ARBITER_ADMIT,     /* it may take calls, or report the end of its command */
	JSL_ARBITER_REFUSE,    /* end it, for the access, the last task or a flag */
	JSL_ARBITER_EVICT,     /* stop it for .step, or else for the access */
	JSL_ARBITER_PAUSE,     /* then jsl_arbiter_paused() */
	JSL_ARBITER_UNPAUSE,

	/* Call jsl_arbiter_unlocked() when no process of any sandbox or task is left. */
	JSL_ARBITER_AWAIT_LOCK,
	/*
	 * Store .state atomically and durably, however many tries it takes. With
	 * .needs_sync, first make the directory durable that has been live until now.
	 * Then call jsl_arbiter_saved().
	 */
	JSL_ARBITER_SAVE,

	/* Tasks as in jsl/volume.h. Each ends with jsl_arbiter_task_ended(). */
	/* From .dir to .mirror, with jsl_arbiter_reached(). For a SEND, it replicates. */
	JSL_ARBITER_MIRROR,
	JSL_ARBITER_READ,  /* export .dir, or store it as a snapshot */
	JSL_ARBITER_FILL,  /* import into .dir */
	JSL_ARBITER_CLEAR, /* empty .dir */
	JSL_ARBITER_STAGE, /* receive a new entry, or fetch and send one */
	JSL_ARBITER_PLACE, /* put it into .dir, or remove one; this is never cancelled */
	JSL_ARBITER_UNSTAGE, /* delete what these two have left */
	JSL_ARBITER_CONTINUE,
	JSL_ARBITER_CANCEL,

	JSL_ARBITER_FINISH,  /* the opened step has ended, and .has_succeeded or not */
	JSL_ARBITER_DESTROY, /* remove the volume; this is the last action */
};

struct jsl_arbiter_action {
	enum jsl_arbiter_action_kind kind;
	struct jsl_arbiter_claim *claim;
	enum jsl_step_kind step;
	uint32_t dir, mirror;
	struct jsl_arbiter_state state;
	enum jsl_arbiter_change change;
	bool needs_sync, has_succeeded, is_halted;
	bool has_yielded; /* FINISH: another step must come first */
	bool lacks_room;  /* FINISH, REFUSE: it would have cost a copy that must stay */
};

/** The phases of the steps; see arbiter.c. */
enum jsl_arbiter_phase {
	JSL_ARBITER_IDLE,
	JSL_ARBITER_PREPARING,
	JSL_ARBITER_AT_BARRIER,
	JSL_ARBITER_QUIETING,
	JSL_ARBITER_FINISHING,
	JSL_ARBITER_SYNCING,
	JSL_ARBITER_SAVING,
	JSL_ARBITER_ON_TRIAL,
	JSL_ARBITER_READING,
	JSL_ARBITER_EMPTYING,
	JSL_ARBITER_FILLING,
	JSL_ARBITER_FILLED,
	JSL_ARBITER_STAGING,
	JSL_ARBITER_PLACING,
	JSL_ARBITER_CLEANING,
	JSL_ARBITER_DESTROYED,
};

/** The caller may read `state`, `holder`, `running` and `trial`. */
struct jsl_arbiter {
	struct jsl_arbiter_state state; /* as on the disk */
	struct jsl_arbiter_claim *holder;
	enum jsl_step_kind running;
	unsigned trial; /* the flags of the claim for which the last trial was armed */

	struct jsl_arbiter_view view;
	struct jsl_list claims;	  /* that wait, the oldest first */
	struct jsl_list refusals; /* claims that need a REFUSE */
	enum jsl_arbiter_phase phase;
	struct jsl_arbiter_action due; /* the next action of the step, or 0 */
	struct jsl_arbiter_action saving;

	bool is_locked, awaits_lock; /* processes other than the holder's may be left */
	bool is_pause_ordered, is_paused;
	bool is_touched;	       /* a trial may have changed the live directory */
	bool was_halted;	       /* before that trial */
	uint32_t was_precious;	       /* likewise */
	bool is_cancelled, is_retried; /* of the running task */

	/* It runs when no trial does. */
	struct jsl_arbiter_step {
		enum jsl_step_kind kind; /* NONE: no step is open */
		enum jsl_arbiter_role source;
		bool is_abandoned, has_ended, has_succeeded, has_yielded, lacks_room;
	} open;
};

/**
 * @state must be durable, so sync it first: a killed worker may not have done that. @a
 * needs no cleanup, and must not move.
 */
void jsl_arbiter_init(struct jsl_arbiter *a, const struct jsl_arbiter_state *state);
/** Returns false if there is nothing to do. */
bool jsl_arbiter_next(struct jsl_arbiter *a, struct jsl_arbiter_action *ret);
void jsl_arbiter_set_view(struct jsl_arbiter *a, const struct jsl_arbiter_view *view);

/** True if a background service stays stopped after a failed trial (V8). */
bool jsl_arbiter_is_halted(const struct jsl_arbiter *a);

/** The trial that a claim waits for, or NONE. */
enum jsl_step_kind jsl_arbiter_wanted_trial(const struct jsl_arbiter *a);
/** True if that trial cannot begin before unsaved data has a snapshot. */
bool jsl_arbiter_awaits_upload(const struct jsl_arbiter *a);

/* ---- instances ---- */

/** True if @c may get the volume with this @access. */
bool jsl_arbiter_allows(enum jsl_arbiter_access access,
			const struct jsl_arbiter_claim *c);
/** @c is borrowed until jsl_arbiter_drop(). */
void jsl_arbiter_claim(struct jsl_arbiter *a, struct jsl_arbiter_claim *c);
/** The instance of @c has started and could take calls, or its command has exited. */
void jsl_arbiter_ready(struct jsl_arbiter_claim *c);
/** The candidate @c has been committed as @revision. */
void jsl_arbiter_adopt(struct jsl_arbiter_claim *c, struct jsl_arbiter_revision revision);
/** The instance of @c has ended. */
void jsl_arbiter_drop(struct jsl_arbiter *a, struct jsl_arbiter_claim *c);
void jsl_arbiter_paused(struct jsl_arbiter *a);
/** The pause has lasted too long, so the mirror task begins again. */
void jsl_arbiter_abandon_pause(struct jsl_arbiter *a);

/* ---- the steps other than trials. Each gets one FINISH ---- */

/**
 * Only one step may be open. @source is the directory to read; a snapshot needs the live
 * one or an unsaved one. The steps that read no directory have the source LIVE.
 */
void jsl_arbiter_open(struct jsl_arbiter *a, enum jsl_step_kind kind,
		      enum jsl_arbiter_role source);
/** A step that is already switching directories or placing its entry still succeeds. */
void jsl_arbiter_abandon(struct jsl_arbiter *a);

/* ---- the disk ---- */

void jsl_arbiter_unlocked(struct jsl_arbiter *a);
void jsl_arbiter_saved(struct jsl_arbiter *a);
void jsl_arbiter_reached(struct jsl_arbiter *a, enum jsl_volume_step step);
void jsl_arbiter_task_ended(struct jsl_arbiter *a, bool has_succeeded);

#endif

/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_TESTS_COPIES_WORLD_H
#define JSL_TESTS_COPIES_WORLD_H

/*
 * The copies of one volume over months of virtual time (V9 to V12). The planner is the
 * real code. The instances, the disk and the repository are models, in which a directory
 * holds one *state* and is copied at once; tests/sim/volumes has the details of that.
 *
 * The rules compare all copies with a ledger of what the user was promised.
 */

#include "app/volumes/planner.h"
#include "base/rng.h"
#include "base/util.h"

#define SECOND UINT64_C(1000)
#define MINUTE (60 * SECOND)
#define HOUR   (60 * MINUTE)
#define DAY    (24 * HOUR)
#define WEEK   (7 * DAY)

#define STATES	  16384
#define SNAPSHOTS JSL_VOLUME_SNAPSHOTS_MAX
#define PROMISES  4096
#define SIZE	  1000 /* of the volume */

/* The state 0 is an empty directory. */
struct state {
	unsigned parent;
	bool is_ruined; /* it lacks the data of its parent */
	unsigned n_snapshots;
};

struct dir {
	unsigned state, synced;
	uint64_t digest;
	uint32_t saved_as; /* a snapshot that the worker knows to have this digest */
};

struct snapshot {
	struct jsl_retention_entry entry;
	unsigned state;
	bool is_stranger;  /* another cluster has taken it */
	bool is_inherited; /* it is from before a move or a restore of the store */
	bool is_misplaced; /* it is in the directory of a missing mount */
};

enum health { WORKS, IS_SLOW, FAILS, HANGS, IS_FULL, IS_LOCKED };

struct repository {
	struct snapshot of[SNAPSHOTS]; /* in any order */
	size_t n;
	uint32_t last_id, last_lost_id;
	enum health health;
	bool is_unmounted;
	uint64_t changed_ms; /* of its health */
};

enum effect { READS, WRITES, RUINS };

struct instance {
	struct jsl_arbiter_claim claim;
	enum effect effect;
	bool is_claimed, is_on_trial, is_admitted;
	uint64_t claimed_ms;
};

/* What the state file has. */
struct file {
	struct jsl_arbiter_state state;
	struct jsl_agenda agenda;
	struct jsl_inventory inventory;
};

/* The upkeep can run beside the task of a trial. */
enum timer { TASK, UPKEEP, WRITE, TRIAL, TIMERS };

struct task {
	struct jsl_planner_action action;
	uint64_t began_ms;
	unsigned progress_left;
	bool has_progress;
};

struct worker {
	struct jsl_planner planner;
	struct instance instances[2];
	struct jsl_arbiter_state state; /* as the next write has it */
	enum jsl_arbiter_change change;
	struct file writing;
	bool is_dirty, is_awaited, is_answer, needs_sync;
	struct task tasks[UPKEEP + 1];
	uint64_t live_digest;
	uint64_t judged_history; /* at the last list */
	bool was_judged_in_use;	 /* likewise */
	bool is_passing;	 /* the awaited save accepts the live data */
	bool is_moving;		 /* the volume is sealed */
};

/* Until its time, a snapshot or an unsaved directory has the state, or the id exists. */
struct promise {
	unsigned state;
	uint32_t id;
	uint64_t made_ms;
};

struct ledger {
	unsigned good; /* the last state that a user has been told about */
	bool is_halted;
	bool is_in_doubt; /* a trial without an undo has not finished */
	unsigned before_trial, before_halt, exported;
	uint64_t replaced_ms; /* by an import or a command; 0: never */
	struct promise promises[PROMISES];
	size_t n_promises, n_tries;
	uint64_t tries_ms[STATES]; /* of imports, restores and commands */
	uint64_t periodic_by_ms; /* the live data must have a periodic snapshot; 0: it has
				  */
	uint64_t faulty_ms;	 /* the last time at which something was broken */
	bool has_warned;	 /* of lost snapshots */
	bool is_surprised;	 /* the mount has changed since the last list */
};

struct world {
	struct jsl_rng rng;
	uint64_t now_ms, n_events, at_ms[TIMERS]; /* 0: not set */
	bool is_tracing, is_stormy;
	const char *failure;

	bool is_background, takes_snapshots, has_room, has_leader;
	uint64_t interval_ms, history, snapshot_bytes;
	struct jsl_arbiter_revision newest;

	struct state states[STATES];
	unsigned n_states;
	struct dir dirs[JSL_ARBITER_ROLES];
	uint64_t last_digest;
	struct file file;
	struct repository repository;
	struct worker worker;
	struct ledger ledger;
};

extern struct world w;

#define each_snapshot(s)                                                                 \
	for (struct snapshot *s = w.repository.of; s < w.repository.of + w.repository.n; \
	     s++)

static inline struct dir *dir_with(enum jsl_arbiter_role role)
{
	return &w.dirs[w.file.state.dirs[role]];
}

/* test_sim_copies.c */
uint64_t between(uint64_t low, uint64_t high);
bool chance(unsigned percent);
__attribute__((format(printf, 1, 2))) void trace(const char *fmt, ...);
void expect(bool ok, const char *rule);

/* worker.c */
void worker_begin(void);
/** Handles all events up to this time. */
void worker_run(uint64_t until_ms);
/** Returns false if the function is busy. */
bool worker_claim(unsigned flags, bool is_candidate, enum effect effect);
void worker_call(void);
void worker_stop_instance(void);
bool worker_is_busy(void);
void worker_request(struct jsl_planner_request request);
void worker_crash(bool is_power_cut);

/* tasks.c */
unsigned new_state(unsigned parent, bool is_ruined);
void set_state(struct dir *d, unsigned state);
/** Returns the snapshot if restic can see it. */
struct snapshot *repository_find(uint32_t id);
struct snapshot *repository_add(struct jsl_retention_entry entry, unsigned state);
void repository_remove(struct snapshot *s);
void task_begin(const struct jsl_planner_action *a);
void task_continue(void);
void task_cancel(enum timer t);
void task_on_timer(enum timer t);

/* rules.c */
void rules_check(void);
void rules_fault(void);
void rules_try(void);
void rules_cancel(const struct task *k);
void rules_acknowledge(void);
void rules_grant(const struct instance *i);
void rules_admit(const struct instance *i);
void rules_refuse(const struct jsl_arbiter_action *a);
/** The state file gets this state. */
void rules_save(const struct jsl_arbiter_state *next);
void rules_backup(const struct snapshot *s, const struct dir *d);
/** A periodic snapshot has this state. */
void rules_periodic(unsigned state);
void rules_listed(void);
void rules_inherit(void);
void rules_move(void);
/** A stream has brought @state to a target, which begins with @next. */
void rules_send(unsigned state, bool shares_repository,
		const struct jsl_arbiter_state *next);
/** The user has asked for the loss of this snapshot. */
void rules_forgive(const struct snapshot *s);
/** True if @state is the last good one, and a command has ruined it since. */
bool rules_is_before_command(unsigned state);
void rules_give_up_lost_state(void);
bool rules_has_promised(const struct snapshot *s);

/* retention_rules.c */
void rules_forget(const struct snapshot *s);
void rules_expired(void);

#endif

/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_FILES_KEEPER_H
#define JSL_FILES_KEEPER_H

/*
 * The keeper decides what a voter does with the files on its disk. It does no I/O and
 * reads no clock. The store owns it, tells it the listed files, and carries its messages.
 * The peer reports what happens on the disk, in the order in which it takes effect.
 *
 * After each call of the keeper or the store, take actions until none is left. Then set a
 * timer to the deadline.
 *
 * F1. The keeper confirms a file whose hash it has checked in the last ten minutes.
 * Otherwise it checks the file, or fetches it, and answers then.
 *
 * F2. It fetches the listed files that it lacks, and reports them to the leader. It
 * checks each listed file after a start, and then once a day. Frequent scans of the
 * directory find the files that have vanished in between.
 *
 * F4. It keeps a file for an hour after it has found, received or confirmed it. It then
 * deletes an unlisted file, once it has applied a command that it asked for after that.
 * An eviction ends that hour early (F8).
 */

#include "app/files/bounds.h"

struct jsl_keeper;

/* ---- for the peer ---- */

/** The state of the voter at this moment. */
struct jsl_keeper_facts {
	uint64_t now_us;
	uint64_t free_bytes; /* on the disk, with the reserve */
	bool lacking;	     /* the journal may have lost entries (L13) */
};

enum jsl_keeper_task {
	JSL_KEEPER_FETCH = 1, /* from any node, over a file of that name */
	JSL_KEEPER_CHECK,     /* compare its bytes with its hash */
	JSL_KEEPER_DELETE,
	JSL_KEEPER_SET_ASIDE /* move it to damaged-BOOT */
};

struct jsl_keeper_action {
	enum jsl_keeper_task task;
	uint8_t sha256[JSL_FILES_HASH_LEN];
	uint64_t size;
};

/* The most actions that are under way. One file has one at a time. */
#define JSL_KEEPER_ACTIONS_MAX 16

/** Reports a file that was on the disk at the start. Its name must be durable. */
void jsl_keeper_found(struct jsl_keeper *k, uint64_t now_us, const uint8_t *sha256,
		      uint64_t size);
/** All those files are reported. Before that, the keeper neither acts nor answers. */
void jsl_keeper_start(struct jsl_keeper *k, uint64_t now_us);

/** Returns false if there is nothing to do now. It also sends the messages that are due.
 */
bool jsl_keeper_next(struct jsl_keeper *k, const struct jsl_keeper_facts *facts,
		     struct jsl_keeper_action *ret_action);
/**
 * Ends @action, which may be a copy. @err is 0 or a negative errno. A file is damaged
 * if its CHECK fails, unless memory or descriptors were short.
 */
void jsl_keeper_done(struct jsl_keeper *k, uint64_t now_us,
		     const struct jsl_keeper_action *action, int err);
/** When to call jsl_keeper_next() again; UINT64_MAX: never. */
uint64_t jsl_keeper_deadline(const struct jsl_keeper *k);

/** A reader has missed the file, or has got wrong bytes. The keeper checks it soon. */
void jsl_keeper_suspect(struct jsl_keeper *k, uint64_t now_us, const uint8_t *sha256);
/** True if the disk has the file, and no damage is known. */
bool jsl_keeper_has(const struct jsl_keeper *k, const uint8_t *sha256);

/** True if the leader waits for a scan of the directory that has not begun yet (F3). */
bool jsl_keeper_wants_scan(const struct jsl_keeper *k);
/** A scan begins. Scans come after jsl_keeper_start(), and one at a time. */
void jsl_keeper_begin_scan(struct jsl_keeper *k);
/** Reports a file that the scan has found. */
void jsl_keeper_seen(struct jsl_keeper *k, const uint8_t *sha256, uint64_t size);
/**
 * The scan has ended with @err, which is 0 or a negative errno. Files that it has not
 * seen count as damaged, unless memory or descriptors were short. Returns their number.
 */
uint64_t jsl_keeper_end_scan(struct jsl_keeper *k, uint64_t now_us, int err);

/** An unfinished upload. The caller sets the first two fields, and zeros the rest. */
struct jsl_keeper_upload {
	uint64_t owner; /* the number of its API key; JSL_FILES_ADMIN */
	/* The hash that the client has announced (borrowed), or NULL. Uploads of files
	 * that the owner lists may exceed the bounds by file-mb. So a full key can
	 * replace a lost file. */
	const uint8_t *sha256;
	bool admitted;
	uint64_t size, written;
};

/**
 * Admits @u with @size bytes, of which the disk has @written. Call this before the first
 * part, and again for each part. An upload of unknown length has the size so far. After a
 * refusal @u stays as it was.
 */
enum jsl_files_verdict jsl_keeper_admit(struct jsl_keeper *k,
					const struct jsl_keeper_facts *facts,
					struct jsl_keeper_upload *u, uint64_t size,
					uint64_t written,
					struct jsl_files_refusal *ret_refusal);
/** Ends @u: the disk has checked and synced the file. Report each seal. */
void jsl_keeper_sealed(struct jsl_keeper *k, uint64_t now_us, struct jsl_keeper_upload *u,
		       const uint8_t *sha256, uint64_t size);
/** Ends @u without a file. An upload that is not admitted or has ended is fine. */
void jsl_keeper_abort(struct jsl_keeper *k, struct jsl_keeper_upload *u);

struct jsl_keeper_stats {
	struct jsl_files_usage on_disk;
	struct jsl_files_usage lacked; /* listed, and missing or damaged here */
	bool no_room;		       /* for the last repair, or for any further file */
	uint64_t fetched, checked, damaged, deleted, set_aside; /* counters of files */
};

struct jsl_keeper_stats jsl_keeper_stats(const struct jsl_keeper *k);

/* ---- for the store ---- */

struct jsl_keeper_opts {
	struct jsl_files_bounds bounds;
	bool accepted_loss; /* at this start (L30) */
	uint64_t seed;	    /* random at each start */
	/* The callbacks must not call the keeper. */
	void (*send)(void *arg, const Store__FromKeeper *m); /* to the leader */
	bool (*owns)(void *arg, uint64_t owner, const uint8_t *sha256);
	/* The listed files of @owner, and those of all owners. */
	void (*usage)(void *arg, uint64_t owner, struct jsl_files_usage *ret_own,
		      struct jsl_files_usage *ret_all);
	void *arg;
};

/** Returns a keeper (given), or NULL without memory. */
struct jsl_keeper *jsl_keeper_new(const struct jsl_keeper_opts *opts);
void jsl_keeper_free(struct jsl_keeper *k);

/** 0 or -ENOMEM. After an error the keeper does nothing, and the peer must stop. */
int jsl_keeper_error(const struct jsl_keeper *k);

/** The state lists this file, so the claim of @owner on it ends. */
void jsl_keeper_list(struct jsl_keeper *k, uint64_t now_us, uint64_t owner,
		     const uint8_t *sha256, uint64_t size);
/** A command has unlisted the file for its last owner. */
void jsl_keeper_unlist(struct jsl_keeper *k, uint64_t now_us, const uint8_t *sha256);
/** That command was an eviction, so the disk space of the file is needed now. */
void jsl_keeper_evict(struct jsl_keeper *k, const uint8_t *sha256);
/** A snapshot replaces the state. List its files next. */
void jsl_keeper_unlist_all(struct jsl_keeper *k, uint64_t now_us);
/** The keeper was told all listings up to @number. */
void jsl_keeper_set_through(struct jsl_keeper *k, uint64_t number);
/** The state has applied a command with @fence. */
void jsl_keeper_take_fence(struct jsl_keeper *k, uint64_t fence);

void jsl_keeper_take(struct jsl_keeper *k, uint64_t now_us, const Store__ToKeeper *m);
void jsl_keeper_leader_lost(struct jsl_keeper *k);

/** Checks the invariants by assert(), in linear time. */
void jsl_keeper_check(const struct jsl_keeper *k);

#endif

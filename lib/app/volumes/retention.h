/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_VOLUMES_RETENTION_H
#define JSL_VOLUMES_RETENTION_H

/*
 * Which copies of a volume may go (V9 to V11). Nothing else gives up unsaved data or
 * chooses a snapshot to forget. This is a core: it has no I/O and no clock.
 *
 * The id of a snapshot is the number that its first 8 hexadecimal digits spell; 0: none.
 */

#include <stddef.h>

#include "app/volumes/arbiter.h"

#define JSL_RETENTION_UNDO_MS UINT64_C(604800000)
/* The most snapshots that stay only for an undo, and their most bytes in volume sizes. */
#define JSL_RETENTION_UNDOS	 200
#define JSL_RETENTION_UNDO_SIZES 50

/* ---- directories ---- */

/** How a step gets the spare directory. */
enum jsl_room {
	JSL_ROOM_FREE,
	JSL_ROOM_SET_ASIDE,	/* its data becomes the kept directory */
	JSL_ROOM_GIVE_UP_SPARE, /* its data gets no snapshot */
	JSL_ROOM_GIVE_UP_KEPT,	/* its data takes the place of the kept data */
	JSL_ROOM_WAIT,		/* for a snapshot of unsaved data */
	JSL_ROOM_NONE,		/* the step is refused */
};

enum jsl_room jsl_retention_room(const struct jsl_arbiter_state *state,
				 const struct jsl_arbiter_view *view,
				 enum jsl_step_kind step);

/* ---- snapshots ---- */

enum jsl_retention_kind {
	JSL_KIND_FOREIGN, /* only an administrator forgets it */
	JSL_KIND_PERIODIC,
	JSL_KIND_RELEASE,
	JSL_KIND_MANUAL,
	JSL_KIND_REPLACED,
	JSL_KIND_MOVE,
	JSL_KIND_COMMAND,
	JSL_KINDS
};

enum jsl_fate {
	JSL_FATE_KEEP,
	JSL_FATE_SPARE, /* it stays for an undo, within the bounds above */
	JSL_FATE_FORGET,
};

struct jsl_retention_entry {
	uint32_t id;
	enum jsl_retention_kind kind;
	bool is_extra; /* a periodic snapshot outside the schedule */
	uint64_t time_ms, bytes;
	uint64_t lineage_ms; /* of the directory that has taken it */
	enum jsl_fate fate;
};

/**
 * The recent imports, restores and commands, the oldest first. Each one holds the last
 * periodic snapshot before it, and an earlier snapshot that has the data which it
 * replaced.
 */
struct jsl_retention_holds {
	struct jsl_retention_hold {
		uint64_t time_ms;
		uint32_t id; /* of the latter, or 0 */
	} of[JSL_RETENTION_UNDOS];
	size_t n;
};

/** Adds a hold, or replaces the one with this time. */
void jsl_retention_hold(struct jsl_retention_holds *h, uint64_t time_ms, uint32_t id);

struct jsl_retention {
	uint64_t now_ms, size_bytes;
	/*
	 * When the volume came to this directory or to this history, or 0. Snapshots from
	 * before are *inherited*. Later ones of another lineage belong to someone else.
	 */
	uint64_t lineage_ms;
	bool is_in_use; /* an instance has been admitted since */
	const struct jsl_retention_holds *holds;
	uint32_t needed[3]; /* these always stay */
};

/** False for a snapshot that neither goes nor displaces another one. */
bool jsl_retention_covers(const struct jsl_retention *r,
			  const struct jsl_retention_entry *e);
/** Sets the fate of each entry. @list has the newest entry first. */
void jsl_retention_judge(const struct jsl_retention *r, struct jsl_retention_entry *list,
			 size_t n);

#endif

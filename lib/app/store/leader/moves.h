/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_STORE_LEADER_MOVES_H
#define JSL_STORE_LEADER_MOVES_H

/*
 * Drives the move of a volume (S50). Each step follows from the record and the reports of
 * the two workers, so any leader can continue it.
 */

#include "app/store/leader/nodes.h"

/** True if @disk still has a directory of @v that a move has made obsolete. */
bool jsl_store__is_deleting_copy(const Store__Volume *v, const Store__DiskReport *disk);

/**
 * Why the disk @to, which may be NULL, cannot get @v, as the end of a sentence about
 * its worker; NULL if it can. With @is_empty, it needs none of the data.
 */
const char *jsl_store__target_obstacle(struct jsl_store *s, const Store__Volume *v,
				       const Store__DiskReport *to, bool is_empty);

/**
 * Checks that @v can move to the disk @to, after other moves have taken @promised_bytes
 * of it. Returns OK, or a code with a sentence in @why.
 */
Store__Code jsl_store__check_move(struct jsl_store *s, const Store__Volume *v,
				  const Store__DiskReport *to, uint64_t promised_bytes,
				  char why[JSL_STORE_TEXT_MAX]);

/** A command BEGIN_MOVE without an owner, and its parts. */
struct jsl_store_move_command {
	Store__Command command;
	Store__Volume volume;
	Store__VolumeMove move;
	Store__VolumeCopy target;
};

/** @snapshot (borrowed) is the source of a recovery, or NULL. */
void jsl_store__draft_move(struct jsl_store *s, const Store__Volume *v,
			   const Store__DiskReport *to, char *snapshot,
			   struct jsl_store_move_command *ret);

/** Appends the next command that the move of @v needs, if any. */
void jsl_store__advance_move(struct jsl_store *s, const Store__Volume *v);

#endif

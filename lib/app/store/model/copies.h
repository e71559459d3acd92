/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_STORE_MODEL_COPIES_H
#define JSL_STORE_MODEL_COPIES_H

/*
 * Several disks may have a directory with the id of one volume (V7). The leader and the
 * workers tell them apart by their disk and their generation.
 */

#include "app/store/model/codec.h"

#define JSL_SNAPSHOT_ID_MIN 8 /* hexadecimal digits */
#define JSL_SNAPSHOT_ID_MAX 64
/* In place of an id in a recovery: the volume starts again without data. */
#define JSL_SNAPSHOT_EMPTY "empty"
#define JSL_COPY_TEXT_MAX  352 /* bytes */

#define JSL_MOVE_PHASE(name) STORE__VOLUME_MOVE__PHASE__##name

enum jsl_copy_role {
	JSL_COPY_UNKNOWN, /* it stays until an administrator decides */
	JSL_COPY_CURRENT,
	JSL_COPY_TARGET, /* of a move */
	JSL_COPY_OBSOLETE,
};

/** What the record @v says about a directory with its id. */
enum jsl_copy_role jsl_copy_role_of(const Store__Volume *v, uint64_t disk,
				    uint64_t generation);

/** True if no instance may run, because of a move. @v may be NULL. */
static inline bool jsl_volume_is_stopped(const Store__Volume *v)
{
	return v != NULL && v->move != NULL &&
	       (!v->move->has_phase || v->move->phase != JSL_MOVE_PHASE(COPYING));
}

/** Identifies the move of @v; 0: it has none. */
static inline uint64_t jsl_volume_move_id(const Store__Volume *v)
{
	return v->move != NULL ? v->move->target->generation : 0;
}

/** The id by which users name the old @copy. A cloned disk has the same generations. */
static inline uint64_t jsl_copy_id(const Store__Volume *copy)
{
	return copy->generation ^ copy->disk;
}

/** Writes which copy is current, and what to do with the old @copy. Returns @ret_text. */
const char *jsl_copy_explain(const Store__Volume *copy, uint64_t current_worker,
			     char ret_text[JSL_COPY_TEXT_MAX]);

/**
 * V1. True if @worker has a clone of the disk of @records. It must then give its disk a
 * new id, which turns its volumes into old copies that no record follows.
 */
bool jsl_disk_is_clone(const Store__DiskVolumes *records, uint64_t worker);

bool jsl_is_snapshot_id(const char *text);
/** Also accepts JSL_SNAPSHOT_EMPTY. */
bool jsl_is_recovery_source(const char *text);

#endif

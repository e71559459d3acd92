/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_STORE_STATE_VOLUMES_H
#define JSL_STORE_STATE_VOLUMES_H

/*
 * Queries on the records of volumes, and the rules that the leader and the voters both
 * check (S49).
 *
 * A record is pending until a deployment attaches it to its name. A name has at most one
 * attached volume, which the function of that name mounts, and both have the same owner.
 * A pending record and a record that is being deleted do not reserve their name.
 */

#include "app/store/model/copies.h"
#include "app/store/state/state.h"

#define JSL_VOLUME_STATE(state) STORE__VOLUME__STATE__##state

#define JSL_STATE_VOLUME_COST	   2048
#define JSL_STATE_VOLUMES_PER_DISK 1000
#define JSL_STATE_OBSOLETE_MAX	   4 /* directories in a record */

enum jsl_volume_obstacle {
	JSL_VOLUME_NO_OBSTACLE,
	JSL_VOLUME_IS_PROGRAM,
	JSL_VOLUME_HAS_SCHEDULE,
	JSL_VOLUME_HAS_ALIASES,
	JSL_VOLUME_HAS_JOBS,
	JSL_VOLUME_NOT_GRANTED,
	JSL_VOLUME_OVER_QUOTA
};

static inline bool jsl_volume_is_deleting(const Store__Volume *v)
{
	return v->state == JSL_VOLUME_STATE(DELETING);
}

static inline bool jsl_volume_is_attached(const Store__Volume *v)
{
	return v->was_deployed && !jsl_volume_is_deleting(v);
}

static inline bool jsl_volume_is_pending(const Store__Volume *v)
{
	return !v->was_deployed && !jsl_volume_is_deleting(v);
}

/** True if @v is on @disk, or on its way there. */
static inline bool jsl_volume_is_on_disk(const Store__Volume *v, uint64_t disk)
{
	return v->disk == disk || (v->move != NULL && v->move->target->disk == disk);
}

/** True if the worker of @disk needs the record @v. */
bool jsl_volume_names_disk(const Store__Volume *v, uint64_t disk);

/** The record with @id, or NULL. */
Store__Volume *jsl_state_volume(const struct jsl_state *st, uint64_t id);
/** The volume that is attached to @name, or NULL. The function need not exist. */
Store__Volume *jsl_state_volume_of(const struct jsl_state *st, const char *name);

/** The number of records that are on @disk in that sense. */
size_t jsl_state_count_volumes(const struct jsl_state *st, uint64_t disk);
/** True if @disk can take another record. */
bool jsl_state_disk_has_room(const struct jsl_state *st, uint64_t disk);

/** The sum of the sizes of the volumes that the owner of @v has under other names. */
uint64_t jsl_state_other_volumes_mb(const struct jsl_state *st, const Store__Volume *v);
/** True if @next gives its owner more space than it has now and than its quota allows. */
bool jsl_state_volume_exceeds_quota(const struct jsl_state *st,
				    const Store__Volume *next);

/**
 * The reason why a function cannot have the volume @next. The function has @settings, and
 * @code as its newest version. A NULL @code is not checked.
 */
enum jsl_volume_obstacle jsl_state_volume_obstacle(const struct jsl_state *st,
						   const Store__Volume *next,
						   const Store__Settings *settings,
						   const Store__Request *code);

/** True if the name of @v has no volume, and no other owner has a claim to that name. */
bool jsl_state_volume_may_take_name(const struct jsl_state *st, const Store__Volume *v);

/** True if a state may keep @v. */
bool jsl_volume_is_sound(const Store__Volume *v);

#endif

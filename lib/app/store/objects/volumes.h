/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_STORE_OBJECTS_VOLUMES_H
#define JSL_STORE_OBJECTS_VOLUMES_H

/*
 * The records of volumes as stored objects, and the part of a deployment that concerns
 * the volume of its function (S49).
 *
 * Each command names its record by the id. If the state has changed since the leader's
 * checks and no longer allows a command, its code is SUPERSEDED. The leader then serves
 * the RPC again, and explains the refusal.
 */

#include "app/store/objects/kind.h"
#include "app/store/state/volumes.h"

extern const struct jsl_object_kind jsl_volume_kind;

/* In the following functions, @c is a PUT_FUNCTION or a DEPLOY. */

/**
 * Fills @ret_next with the volume that the function has after @c, or returns false if it
 * has none. A new volume is the record @pending; if that is missing, its id is 0, and
 * so is its disk unless @c names a replicated one.
 * @ret_next borrows from @st and @c.
 */
bool jsl_volumes_predict(const struct jsl_state *st, const Store__Command *c,
			 uint64_t pending, Store__Volume *ret_next);

/** True if the settings @by, which may be NULL, attach a volume or change its path. */
bool jsl_volumes_remounts(const struct jsl_state *st, const Store__Settings *by);
/** Likewise, or if they change its size. */
bool jsl_volumes_changes(const struct jsl_state *st, const Store__Settings *by);

/** True if @c would give the data of a deleted function to another API key. */
bool jsl_volumes_gives_data_away(const struct jsl_state *st, const Store__Command *c);

/**
 * True if the function would still get the volume that the leader has named in @c, or
 * none if it has named none. If there is a volume, fills @ret_next as above.
 */
bool jsl_volumes_admits(const struct jsl_state *st, const Store__Command *c,
			Store__Volume *ret_next);

/** Before the function @name is deleted: its volume, if any, keeps its password. */
int jsl_volumes_keep_password(struct jsl_state *st, const char *name);
/** Before @next replaces its record: gives a kept password to a function without one. */
int jsl_volumes_return_password(struct jsl_state *st, const Store__Volume *next);

/** Replaces the record with the id of @next by a copy of @next. */
int jsl_volumes_replace(struct jsl_state *st, const Store__Volume *next,
			struct jsl_state_effect *e);

#endif

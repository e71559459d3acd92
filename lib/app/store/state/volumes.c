/* SPDX-License-Identifier: BSD-2-Clause */
/* Queries and rules for volumes; see volumes.h. */

#include <string.h>

#include "app/store/model/plan.h"
#include "app/store/state/disks.h"
#include "app/store/state/volumes.h"
#include "base/rule.h"

/* ---- lookups ---- */

Store__Volume *jsl_state_volume(const struct jsl_state *st, uint64_t id)
{
	return id < UINT64_MAX ? jsl_order_get(&st->volumes, id) : NULL;
}

Store__Volume *jsl_state_volume_of(const struct jsl_state *st, const char *name)
{
	const struct jsl_order *o = &st->attached;
	uint64_t key = jsl_state_name_key(st, name);

	for (size_t i = jsl_order_rank(o, key); jsl_order_key(o, i) == key; i++) {
		Store__Volume *v = jsl_order_at(o, i);

		if (strcmp(v->name, name) == 0)
			return v;
	}
	return NULL;
}

bool jsl_volume_names_disk(const Store__Volume *v, uint64_t disk)
{
	for (size_t i = 0; i < v->n_obsolete; i++)
		if (v->obsolete[i]->disk == disk)
			return true;
	return jsl_volume_is_on_disk(v, disk);
}

/* ---- limits ---- */

size_t jsl_state_count_volumes(const struct jsl_state *st, uint64_t disk)
{
	size_t n = 0;

	for (size_t i = 0; i < st->volumes.n; i++)
		n += jsl_volume_is_on_disk(jsl_order_at(&st->volumes, i), disk);
	return n;
}

bool jsl_state_disk_has_room(const struct jsl_state *st, uint64_t disk)
{
	const Store__Disk *d = jsl_state_disk(st, disk);

	if (d != NULL && d->state != JSL_DISK_STATE(READY) && JSL_RULE(O6_CLOSED))
		return false;
	return jsl_state_count_volumes(st, disk) < JSL_STATE_VOLUMES_PER_DISK;
}

uint64_t jsl_state_other_volumes_mb(const struct jsl_state *st, const Store__Volume *v)
{
	uint64_t mb = 0;

	for (size_t i = 0; i < st->volumes.n; i++) {
		const Store__Volume *other = jsl_order_at(&st->volumes, i);

		if (other->owner == v->owner && !jsl_volume_is_deleting(other) &&
		    strcmp(other->name, v->name) != 0)
			mb += other->size_mb;
	}
	return mb;
}

/* A lowered quota stops neither deployments nor the shrinking of a volume. */
bool jsl_state_volume_exceeds_quota(const struct jsl_state *st, const Store__Volume *next)
{
	const struct jsl_state_owner *owner = jsl_order_get(&st->owners, next->owner);
	const Store__Volume *now = jsl_state_volume_of(st, next->name);

	if (jsl_state_is_admin(owner) ||
	    (now != NULL && now->owner == next->owner && now->size_mb >= next->size_mb))
		return false;
	return jsl_state_other_volumes_mb(st, next) + next->size_mb >
	       owner->key->volumes_mb;
}

/* ---- functions ---- */

enum jsl_volume_obstacle jsl_state_volume_obstacle(const struct jsl_state *st,
						   const Store__Volume *next,
						   const Store__Settings *settings,
						   const Store__Request *code)
{
	const Store__Volume *now = jsl_state_volume_of(st, next->name);

	if (code != NULL && !jsl_plan_has_instances(code))
		return JSL_VOLUME_IS_PROGRAM;
	if (settings->schedule != NULL)
		return JSL_VOLUME_HAS_SCHEDULE;
	for (const struct jsl_state_version *v = jsl_state_function(st, next->name, 0);
	     v != NULL; v = jsl_state_older(st, v)) {
		if (v->meta->n_aliases > 0)
			return JSL_VOLUME_HAS_ALIASES;
		if (v->n_jobs > 0)
			return JSL_VOLUME_HAS_JOBS;
	}
	if ((now == NULL || now->owner != next->owner) &&
	    !jsl_state_may_use_disk(st, next->owner, next->disk))
		return JSL_VOLUME_NOT_GRANTED;
	return jsl_state_volume_exceeds_quota(st, next) ? JSL_VOLUME_OVER_QUOTA
							: JSL_VOLUME_NO_OBSTACLE;
}

bool jsl_state_volume_may_take_name(const struct jsl_state *st, const Store__Volume *v)
{
	const struct jsl_state_version *holder = jsl_state_function(st, v->name, 0);

	if (jsl_state_volume_of(st, v->name) != NULL)
		return false;
	if (holder != NULL)
		return holder->meta->owner == v->owner;
	holder = jsl_state_reservation(st, v->name, st->now_at);
	return holder == NULL || holder->meta->owner == v->owner ||
	       jsl_state_is_revoked(holder->owner);
}

static bool has_sound_move(const Store__Volume *v)
{
	const Store__VolumeMove *m = v->move;

	if (v->n_obsolete > JSL_STATE_OBSOLETE_MAX ||
	    (v->move_problem != NULL && strlen(v->move_problem) > JSL_STORE_TEXT_MAX) ||
	    jsl_copy_role_of(v, v->disk, v->generation) != JSL_COPY_CURRENT)
		return false;
	if (m == NULL)
		return true;
	return jsl_volume_is_attached(v) && v->state == JSL_VOLUME_STATE(READY) &&
	       jsl_copy_role_of(v, m->target->disk, m->target->generation) ==
		       JSL_COPY_TARGET &&
	       (m->snapshot != NULL ? jsl_is_recovery_source(m->snapshot) && !m->has_phase
				    : !m->accepts_loss);
}

/* The rules for paths are left out, because a later release may tighten them. */
bool jsl_volume_is_sound(const Store__Volume *v)
{
	if (v->id == 0 || v->id == UINT64_MAX || strlen(v->name) > JSL_STORE_TEXT_MAX ||
	    strlen(v->path) > JSL_STORE_TEXT_MAX || !has_sound_move(v))
		return false;
	if (jsl_volume_is_deleting(v))
		return true;
	return v->size_mb > 0 && v->size_mb <= JSL_FIELD_VOLUME_MB_MAX &&
	       (v->state == JSL_VOLUME_STATE(READY) ||
		(v->state == JSL_VOLUME_STATE(CREATING) && !v->was_deployed));
}

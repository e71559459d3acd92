/* SPDX-License-Identifier: BSD-2-Clause */
/* The commands of a move; see moves.h. */

#include "app/store/objects/kind.h"
#include "app/store/objects/moves.h"
#include "app/store/state/disks.h"
#include "base/rule.h"

/* A directory that drops out of the list, because its worker stays away, is unclaimed. */
static void add_obsolete(struct jsl_move_draft *d, Store__VolumeCopy *copy)
{
	Store__Volume *v = &d->volume;
	size_t skipped = v->n_obsolete == JSL_STATE_OBSOLETE_MAX, n = 0;

	for (size_t i = skipped; i < v->n_obsolete; i++)
		d->obsolete[n++] = v->obsolete[i];
	d->obsolete[n++] = copy;
	v->obsolete = d->obsolete;
	v->n_obsolete = n;
}

/* After this, no earlier record matches the source any more. */
static void seal(Store__Volume *v, uint64_t generation)
{
	JSL_STORE_SET(v, former_generation, v->generation);
	v->generation = generation;
}

static bool begin(Store__Volume *v, const struct jsl_state *st, const Store__Command *c)
{
	const Store__Volume *by = c->volume;

	if (by->move == NULL || v->move != NULL ||
	    by->former_generation != v->generation ||
	    !jsl_state_disk_has_room(st, by->move->target->disk) ||
	    (by->move->target->disk != v->disk &&
	     !jsl_state_may_use_disk(st, v->owner, by->move->target->disk)))
		return false;
	v->move = by->move;
	v->move_problem = NULL;
	if (by->move->accepts_loss)
		return c->owner == JSL_STATE_ADMIN;
	if (jsl_volume_is_stopped(v))
		seal(v, by->generation);
	return true;
}

static bool advance(Store__Volume *v, const Store__Volume *by)
{
	bool is_due = v->move->has_phase ? !jsl_volume_is_stopped(v)
					 : v->move->snapshot == NULL;

	if (v->move->has_phase && JSL_RULE(S50_SEAL))
		seal(v, by->generation);
	v->move = by->move;
	return is_due;
}

static bool finish(struct jsl_move_draft *d, const Store__Volume *by)
{
	Store__Volume *v = &d->volume;
	const Store__VolumeMove *m = v->move;
	bool is_due = m->has_phase ? jsl_volume_is_stopped(v) || !JSL_RULE(S50_SERVING)
				   : m->snapshot != NULL;

	store__volume_copy__init(&d->source);
	d->source.disk = v->disk;
	d->source.generation = v->generation;
	if (!m->accepts_loss)
		add_obsolete(d, &d->source);
	v->disk = m->target->disk;
	v->generation = m->target->generation;
	v->has_former_generation = false;
	v->worker = by->worker;
	v->move = NULL;
	return is_due;
}

static bool delete_copy(struct jsl_move_draft *d, const Store__Volume *by)
{
	Store__VolumeCopy *copy = by->n_obsolete == 1 ? by->obsolete[0] : NULL;

	if (copy == NULL || jsl_copy_role_of(&d->volume, copy->disk, copy->generation) !=
				    JSL_COPY_UNKNOWN)
		return false;
	add_obsolete(d, copy);
	return true;
}

/* The directory that was in use stays, as an old copy. */
static bool adopt_copy(Store__Volume *v, const Store__Volume *by)
{
	if (!jsl_volume_is_attached(v) || v->move != NULL ||
	    jsl_copy_role_of(v, by->disk, by->generation) != JSL_COPY_UNKNOWN)
		return false;
	v->disk = by->disk;
	v->generation = by->generation;
	v->has_former_generation = false;
	v->worker = by->worker;
	return true;
}

static bool is_same_move(const Store__VolumeMove *a, const Store__VolumeMove *b)
{
	return a != NULL && b != NULL &&
	       (a->target->generation == b->target->generation || !JSL_RULE(S50_CURRENT));
}

bool jsl_move_draft(struct jsl_move_draft *d, const struct jsl_state *st,
		    const Store__Command *c, const Store__Volume *now)
{
	const Store__Volume *by = c->volume;
	Store__Volume *v = &d->volume;

	*v = *now;
	if (c->kind == JSL_STORE_COMMAND(BEGIN_MOVE))
		return begin(v, st, c);
	if (c->kind == JSL_STORE_COMMAND(DELETE_COPY))
		return c->owner == JSL_STATE_ADMIN && delete_copy(d, by);
	if (c->kind == JSL_STORE_COMMAND(ADOPT_COPY))
		return c->owner == JSL_STATE_ADMIN && adopt_copy(v, by);
	if (!is_same_move(now->move, by->move))
		return false;
	if (c->kind == JSL_STORE_COMMAND(FINISH_MOVE))
		return finish(d, by);
	if (c->kind == JSL_STORE_COMMAND(ADVANCE_MOVE))
		return advance(v, by);
	if (by->n_obsolete > 0)
		add_obsolete(d, now->move->target);
	v->move = NULL;
	v->move_problem = by->move_problem;
	return true;
}

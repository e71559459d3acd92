/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The two parts of a move on the workers (V7). The source takes a last snapshot, and the
 * target restores it. Their outcomes are not stored, because each part can be repeated.
 */

#include "config.h"

#include <stdio.h>
#include <string.h>

#include "app/peer/volumes/volumes_int.h"

Store__Volume *volume__record_of_arrival(const Store__Volume *record, uint64_t disk)
{
	const Store__VolumeMove *move = record->move;
	Store__Volume own = *record;

	if (move == NULL || move->snapshot == NULL || move->target->disk != disk)
		return NULL;
	own.disk = disk;
	own.generation = move->target->generation;
	own.has_former_generation = false;
	return jsl_store_copy(&own.base);
}

/* The snapshot must be the source's last state, also if the source restarts. */
static enum jsl_step_kind step_for(const struct peer_volume *v,
				   const Store__Volume *record)
{
	if (record == NULL || !v->exists || v->move.has_ended)
		return JSL_STEP_NONE;
	if (volume_is_arriving(v))
		return record->move->snapshot != NULL ? JSL_STEP_RESTORE : JSL_STEP_NONE;
	if (record->move->snapshot != NULL || v->planner.arbiter.holder != NULL ||
	    v->writer.saved_generation != record->generation)
		return JSL_STEP_NONE;
	return JSL_STEP_SNAPSHOT;
}

void volume__review_move(struct peer_volume *v, const Store__Volume *record)
{
	enum jsl_step_kind open = v->planner.request.step, wanted;

	if (record != NULL && !v->move.has_ended && v->damage != 0)
		volume__end_move(v, "the files of the volume are damaged");
	else if (record != NULL && !v->move.has_ended && v->writer.err != 0)
		volume__end_move(
			v, "it cannot write the state of the volume; check its disk");
	else if (record != NULL && v->exists && volume_is_arriving(v) &&
		 record->move->snapshot != NULL &&
		 strcmp(record->move->snapshot, JSL_SNAPSHOT_EMPTY) == 0)
		v->move.has_ended = true;
	wanted = step_for(v, record);
	if (v->request.is_of_move ? open != wanted : record != NULL)
		jsl_planner_cancel(&v->planner);
	if (open != JSL_STEP_NONE || wanted == JSL_STEP_NONE)
		return;
	v->request.is_of_move = true;
	if (wanted == JSL_STEP_RESTORE)
		snprintf(v->request.snapshot, sizeof(v->request.snapshot), "%s",
			 record->move->snapshot);
	jsl_planner_request(&v->planner,
			    (struct jsl_planner_request){.step = wanted,
							 .makes = JSL_KIND_MOVE,
							 .snapshot = volume__snapshot_id(
								 v->request.snapshot)});
}

void volume__end_move(struct peer_volume *v, const char *problem)
{
	struct volume_move *m = &v->move;

	m->has_ended = true;
	if (problem != NULL)
		snprintf(m->problem, sizeof(m->problem), "%.*s",
			 (int)sizeof(m->problem) - 1, problem);
	else if (!volume_is_arriving(v))
		snprintf(m->snapshot, sizeof(m->snapshot), "%s", v->task.snapshot);
}

/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The two parts of a move on the workers (V7). The source sends its mirror when the
 * target asks for it (arrivals.c). In a move through the repository, the source takes a
 * last snapshot instead, and the target restores it. The outcomes are not stored, because
 * each part can be repeated.
 */

#include "config.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "app/peer/volumes/volumes_int.h"

Store__Volume *volume__record_of_arrival(const Store__Volume *record, uint64_t disk)
{
	const Store__VolumeMove *move = record->move;
	Store__Volume own = *record;

	if (move == NULL || (move->snapshot == NULL && !move->has_phase) ||
	    move->target->disk != disk)
		return NULL;
	own.disk = disk;
	own.generation = move->target->generation;
	own.has_former_generation = false;
	return jsl_store_copy(&own.base);
}

bool volume__is_sealed(const struct peer_volume *v)
{
	return v->access == JSL_ARBITER_CLOSED && !v->is_unclaimed &&
	       jsl_volume_is_stopped(v->record) &&
	       v->writer.saved_generation == v->record->generation;
}

/* The snapshot must be the source's last state, also if the source restarts. */
static enum jsl_step_kind step_for(const struct peer_volume *v,
				   const Store__Volume *record)
{
	if (record == NULL || !v->exists || v->move.has_ended)
		return JSL_STEP_NONE;
	if (record->move->has_phase)
		return volume_is_arriving(v) ? JSL_STEP_IMPORT : JSL_STEP_SEND;
	if (volume_is_arriving(v))
		return record->move->snapshot != NULL ? JSL_STEP_RESTORE : JSL_STEP_NONE;
	if (record->move->snapshot != NULL || v->planner.arbiter.holder != NULL ||
	    !volume__is_sealed(v))
		return JSL_STEP_NONE;
	return JSL_STEP_SNAPSHOT;
}

static void use_repository(struct peer_volume *v, const Store__Volume *record,
			   enum jsl_step_kind step)
{
	v->request.is_of_move = true;
	if (step == JSL_STEP_RESTORE)
		snprintf(v->request.snapshot, sizeof(v->request.snapshot), "%s",
			 record->move->snapshot);
	jsl_planner_request(&v->planner,
			    (struct jsl_planner_request){.step = step,
							 .makes = JSL_KIND_MOVE,
							 .snapshot = volume__snapshot_id(
								 v->request.snapshot)});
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
	v->move.may_send = wanted == JSL_STEP_SEND;
	if (v->request.is_of_move ? open != wanted : record != NULL)
		jsl_planner_cancel(&v->planner);
	if (wanted != JSL_STEP_IMPORT)
		volume__stop_asking(v);
	if (open != JSL_STEP_NONE)
		return;
	if (wanted == JSL_STEP_IMPORT)
		volume__ask_source(v, record);
	else if (jsl_step_runs_restic(wanted))
		use_repository(v, record, wanted);
}

void volume__forget_move(struct peer_volume *v)
{
	if (v->request.is_of_move)
		jsl_planner_cancel(&v->planner);
	volume__stop_asking(v);
	v->move = (struct volume_move){0};
}

void volume__end_stream(struct peer_volume *v, const struct jsl_step *step,
			const char *problem)
{
	bool is_interrupted =
		step->outcome == JSL_PLANNER_CANCELLED || step->err == -ECANCELED;

	if (is_interrupted && volume_is_arriving(v))
		volume__ask_later(v, "the transfer was interrupted");
	else if (!is_interrupted && (problem != NULL || volume_is_arriving(v)))
		volume__end_move(v, problem);
}

/* SPDX-License-Identifier: BSD-2-Clause */
/* The steps of a move at the leader; see moves.h. */

#include <inttypes.h>
#include <stdio.h>

#include "app/store/leader/disks.h"
#include "app/store/leader/moves.h"
#include "app/store/leader/store_int.h"
#include "app/store/model/copies.h"
#include "base/rule.h"
#include "base/utf8.h"

#define ABSENT_MS 30000 /* a move outlasts the restart of a worker */

static void abort_move(struct jsl_store *s, Store__Volume v, bool deletes_target,
		       uint64_t worker, const char *cause)
{
	char problem[JSL_STORE_TEXT_MAX];

	snprintf(problem, sizeof(problem), "worker %" PRIu64 ": %s", worker, cause);
	jsl_utf8_mask_controls(problem);
	v.move_problem = problem;
	v.obsolete = &v.move->target;
	v.n_obsolete = deletes_target;
	jsl_store__append_volume(s, JSL_STORE_COMMAND(ABORT_MOVE), v);
}

static void await_worker(struct jsl_store *s, const Store__Volume *v, uint64_t disk,
			 uint64_t worker)
{
	uint64_t since_at = jsl_max(jsl_max(v->move->changed_at, s->session.opened_at),
				    s->session.volumes.lost_at);

	if (jsl_store__now(s) < since_at + jsl_store__timeout(s, ABSENT_MS))
		s->session.volumes.looks_again = true;
	else if (jsl_store__disk_worker(s, disk) == NULL)
		abort_move(s, *v, true, worker, "it is down");
	else
		abort_move(s, *v, true, worker,
			   "it cannot use its directory of the volume; check its log");
}

static void await_source(struct jsl_store *s, Store__Volume v)
{
	const Store__VolumeUsage *u = jsl_store__volume_usage(s, &v);
	Store__VolumeMove next = *v.move;

	if (u == NULL || (u->generation != v.generation && JSL_RULE(S50_SEALED))) {
		await_worker(s, &v, v.disk, v.worker);
	} else if (u->move_problem != NULL) {
		abort_move(s, v, true, v.worker, u->move_problem);
	} else if (u->move_snapshot != NULL && jsl_is_snapshot_id(u->move_snapshot)) {
		next.snapshot = u->move_snapshot;
		next.changed_at = jsl_store__now(s);
		v.move = &next;
		jsl_store__append_volume(s, JSL_STORE_COMMAND(ADVANCE_MOVE), v);
	}
}

static void await_target(struct jsl_store *s, Store__Volume v)
{
	const Store__VolumeUsage *u = jsl_store__target_usage(s, &v);
	uint64_t disk = v.move->target->disk;

	if (u == NULL) {
		await_worker(s, &v, disk, v.move->worker);
	} else if (u->move_problem != NULL) {
		abort_move(s, v, true, v.move->worker, u->move_problem);
	} else if (u->has_arrived) {
		v.worker = jsl_store__disk_worker(s, disk)->node.id;
		jsl_store__append_volume(s, JSL_STORE_COMMAND(FINISH_MOVE), v);
	}
}

/* L30: a lost entry may have ended the move either way. */
void jsl_store__advance_move(struct jsl_store *s, const Store__Volume *v)
{
	if (s->opts.accepted_loss && v->move->changed_at <= s->session.opened_at &&
	    JSL_RULE(S50_LOSS))
		abort_move(s, *v, false, v->move->worker,
			   "the cluster has lost a part of its journal");
	else if (v->move->snapshot == NULL)
		await_source(s, *v);
	else
		await_target(s, *v);
}

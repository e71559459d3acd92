/* SPDX-License-Identifier: BSD-2-Clause */
/* The steps of a move at the leader; see moves.h. */

#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>

#include "app/store/leader/disks.h"
#include "app/store/leader/moves.h"
#include "app/store/leader/store_int.h"
#include "app/store/model/copies.h"
#include "app/store/model/machines.h"
#include "app/store/state/endpoint.h"
#include "app/store/state/volumes.h"
#include "base/rule.h"
#include "base/utf8.h"

#define ABSENT_MS 30000 /* a move outlasts the restart of a worker */

#define CONFLICT    STORE__CODE__VOLUME_CONFLICT
#define UNAVAILABLE STORE__CODE__VOLUME_UNAVAILABLE

/* ---- the beginning ---- */

static bool can_run_function(struct jsl_store *s, const Store__Volume *v, uint64_t worker)
{
	const struct jsl_state_version *newest =
		jsl_state_function(&s->state, v->name, 0);
	struct jsl_rollout hosts = {0};
	struct jsl_endpoint draft;
	bool is_host = false;
	Store__Endpoint *e;

	if (newest == NULL || s->opts.io->add_hosts == NULL)
		return true;
	e = jsl_endpoint_init(&draft, &s->state, newest);
	e->volume = NULL;
	(void)jsl_store__ok(s, s->opts.io->add_hosts(s->opts.arg, e, &hosts));
	for (size_t i = 0; i < hosts.n_workers; i++)
		is_host |= hosts.workers[i].id == worker;
	jsl_rollout_deinit(&hosts);
	return is_host;
}

static bool runs_0_6(const struct jsl_store *s, const Store__DiskReport *disk)
{
	const struct jsl_store_node *n =
		jsl_order_get(&s->session.nodes.by_id, disk->worker);

	return n->format >= JSL_STORE_FORMAT_0_6;
}

bool jsl_store__is_deleting_copy(const Store__Volume *v, const Store__DiskReport *disk)
{
	const Store__VolumeUsage *u = jsl_store__directory(disk, v->id);

	return u != NULL &&
	       jsl_copy_role_of(v, disk->disk, u->generation) == JSL_COPY_OBSOLETE;
}

const char *jsl_store__target_obstacle(struct jsl_store *s, const Store__Volume *v,
				       const Store__DiskReport *to, bool is_empty)
{
	if (to == NULL || jsl_store__disk_worker(s, to->disk) != to)
		return "is down, takes no volumes, or does not exist";
	if (jsl_machine_is_leaving(jsl_machine_find(s->state.machines, to->worker)))
		return "has been drained or removed; see jsl-client machines";
	if (is_empty && !runs_0_6(s, to))
		return "needs version 0.6 to start a volume empty; upgrade it";
	if (!is_empty && !to->has_repository)
		return "takes no snapshots; install restic there, and check the section "
		       "volumes of its jsl.conf";
	if (jsl_store__is_deleting_copy(v, to))
		return "is still deleting its data from an earlier move of the volume; "
		       "try again later";
	if (jsl_store__directory(to, v->id) != NULL)
		return "still has an old copy of the volume; if jsl-client volumes lists "
		       "that as unclaimed, an administrator must export and delete it "
		       "first";
	if (!jsl_state_disk_has_room(&s->state, to->disk))
		return "has too many volumes";
	return can_run_function(s, v, to->worker) ? NULL : "cannot run the function";
}

__attribute__((format(printf, 3, 4))) static Store__Code
refuse(char why[JSL_STORE_TEXT_MAX], Store__Code code, const char *fmt, ...)
{
	va_list ap;

	va_start(ap, fmt);
	vsnprintf(why, JSL_STORE_TEXT_MAX, fmt, ap);
	va_end(ap);
	return code;
}

static bool can_stream(const struct jsl_store *s, const Store__DiskReport *from,
		       const Store__DiskReport *to)
{
	return from != NULL && s->state.format >= JSL_STORE_FORMAT_0_6 &&
	       runs_0_6(s, from) && runs_0_6(s, to);
}

/* V12: a volume does not leave a configured repository, which would end its backups. */
static const char *repository_obstacle(const Store__DiskReport *from,
				       const Store__DiskReport *to, bool streams)
{
	if (from->repository != 0 && from->repository != to->repository &&
	    JSL_RULE(S50_REPOSITORY))
		return "otherwise the volume would lose its snapshots";
	if (from->repository == 0 && !streams)
		return "without one, upgrade these workers and all voters to version 0.6";
	return NULL;
}

/* The target needs the space twice, because its first snapshot makes a mirror. */
Store__Code jsl_store__check_move(struct jsl_store *s, const Store__Volume *v,
				  const Store__DiskReport *to, uint64_t promised_bytes,
				  char why[JSL_STORE_TEXT_MAX])
{
	const Store__DiskReport *from = jsl_store__disk_worker(s, v->disk);
	const Store__VolumeUsage *u = jsl_store__volume_usage(s, v);
	bool streams = can_stream(s, from, to);
	const char *obstacle =
		jsl_store__target_obstacle(s, v, to, streams && !from->has_repository);
	uint64_t free_bytes;

	if (obstacle != NULL)
		return refuse(why, CONFLICT, "worker %" PRIu64 " %s", to->worker,
			      obstacle);
	if (from == NULL || u == NULL || u->generation != v->generation)
		return refuse(why, UNAVAILABLE,
			      "the volume is on worker %" PRIu64
			      ", which is down or cannot use it; try again when that "
			      "worker is back, or restore a snapshot with --accept-loss",
			      v->worker);
	obstacle = repository_obstacle(from, to, streams);
	if (obstacle != NULL)
		return refuse(why, CONFLICT,
			      "a move needs the same volumes { repository } on the "
			      "workers %" PRIu64 " and %" PRIu64 "; %s",
			      v->worker, to->worker, obstacle);
	free_bytes = to->free_bytes - jsl_min(promised_bytes, to->free_bytes);
	if (free_bytes / 2 < u->used_bytes)
		return refuse(
			why, CONFLICT,
			"the volume and its mirror need %" PRIu64
			" MB, but %sworker %" PRIu64 " has only %" PRIu64 " MB free",
			(u->used_bytes >> 19) + 1, to->has_epoch ? "the disk on " : "",
			to->worker, free_bytes >> 20);
	return STORE__CODE__OK;
}

void jsl_store__draft_move(struct jsl_store *s, const Store__Volume *v,
			   const Store__DiskReport *to, char *snapshot,
			   struct jsl_store_move_command *ret)
{
	*ret = (struct jsl_store_move_command){STORE__COMMAND__INIT, *v,
					       STORE__VOLUME_MOVE__INIT,
					       STORE__VOLUME_COPY__INIT};
	ret->target.disk = to->disk;
	ret->target.generation = jsl_store__volume_id(s);
	ret->move.target = &ret->target;
	ret->move.worker = to->worker;
	ret->move.accepts_loss = snapshot != NULL;
	ret->move.snapshot = snapshot;
	ret->move.changed_at = jsl_store__now(s);
	if (snapshot == NULL && can_stream(s, jsl_store__disk_worker(s, v->disk), to))
		JSL_STORE_SET(&ret->move, phase, JSL_MOVE_PHASE(COPYING));
	ret->volume.move = &ret->move;
	JSL_STORE_SET(&ret->volume, former_generation, v->generation);
	ret->volume.generation = jsl_store__volume_id(s);
	ret->command.kind = JSL_STORE_COMMAND(BEGIN_MOVE);
	ret->command.volume = &ret->volume;
}

/* ---- the steps ---- */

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

static void finish_move(struct jsl_store *s, Store__Volume v)
{
	v.worker = jsl_store__disk_worker(s, v.move->target->disk)->worker;
	jsl_store__append_volume(s, JSL_STORE_COMMAND(FINISH_MOVE), v);
}

static void await_target(struct jsl_store *s, Store__Volume v)
{
	const Store__VolumeUsage *u = jsl_store__target_usage(s, &v);
	uint64_t disk = v.move->target->disk;

	if (u == NULL)
		await_worker(s, &v, disk, v.move->worker);
	else if (u->move_problem != NULL)
		abort_move(s, v, true, v.move->worker, u->move_problem);
	else if (u->has_arrived)
		finish_move(s, v);
}

static void seal_source(struct jsl_store *s, Store__Volume v)
{
	Store__VolumeMove next = *v.move;

	next.phase = JSL_MOVE_PHASE(SEALED);
	next.changed_at = jsl_store__now(s);
	v.move = &next;
	v.generation = jsl_store__volume_id(s);
	jsl_store__append_volume(s, JSL_STORE_COMMAND(ADVANCE_MOVE), v);
}

/* The stream ends only after the source has stored its seal, so an arrival suffices. */
static void await_stream(struct jsl_store *s, const Store__Volume *v)
{
	const Store__VolumeUsage *from = jsl_store__volume_usage(s, v);
	const Store__VolumeUsage *to = jsl_store__target_usage(s, v);
	bool is_sealed = jsl_volume_is_stopped(v);

	if (is_sealed && to != NULL && to->has_arrived)
		finish_move(s, *v);
	else if (from == NULL || from->generation != v->generation)
		await_worker(s, v, v->disk, v->worker);
	else if (from->move_problem != NULL && from->move_id == jsl_volume_move_id(v))
		abort_move(s, *v, true, v->worker, from->move_problem);
	else if (to == NULL)
		await_worker(s, v, v->move->target->disk, v->move->worker);
	else if (to->move_problem != NULL)
		abort_move(s, *v, true, v->move->worker, to->move_problem);
	else if (!is_sealed && (to->is_caught_up || !JSL_RULE(S50_CAUGHT_UP)))
		seal_source(s, *v);
}

/* L30: a lost entry may have ended the move either way. */
void jsl_store__advance_move(struct jsl_store *s, const Store__Volume *v)
{
	if (s->opts.accepted_loss && v->move->changed_at <= s->session.opened_at &&
	    JSL_RULE(S50_LOSS))
		abort_move(s, *v, false, v->move->worker,
			   "the cluster has lost a part of its journal");
	else if (v->move->has_phase)
		await_stream(s, v);
	else if (v->move->snapshot == NULL)
		await_source(s, *v);
	else
		await_target(s, *v);
}

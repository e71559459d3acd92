/* SPDX-License-Identifier: BSD-2-Clause */
/* The RPCs that begin a move; see volume_moves.h. */

#include <inttypes.h>
#include <string.h>

#include "app/store/api/commands.h"
#include "app/store/api/views.h"
#include "app/store/api/volume_moves.h"
#include "app/store/api/volume_rules.h"
#include "app/store/api/volumes.h"
#include "app/store/leader/disks.h"
#include "app/store/leader/moves.h"
#include "app/store/leader/store_int.h"
#include "app/store/state/volumes.h"
#include "base/rule.h"

#define DELETION_MS 10000 /* for the target to delete what an earlier move has left */

#define CONFLICT    STORE__CODE__VOLUME_CONFLICT
#define UNAVAILABLE STORE__CODE__VOLUME_UNAVAILABLE

/* ---- the target ---- */

/* @disk is a report of @worker, or NULL. Returns false after a refusal. */
static bool check_target(struct jsl_store *s, struct jsl_store_waiter *w,
			 const Store__Volume *v, const Store__DiskReport *disk,
			 uint64_t worker)
{
	const char *obstacle = jsl_store__target_obstacle(s, v, disk, w->rpc->empty);

	if (obstacle != NULL)
		jsl_store__refuse(s, w, CONFLICT, "worker %" PRIu64 " %s", worker,
				  obstacle);
	return obstacle == NULL;
}

/* The volumes of a lost machine spread over the workers that have space for them. */
static bool is_better(const struct jsl_store *s, const Store__Volume *v,
		      const Store__DiskReport *a, const Store__DiskReport *b)
{
	size_t on_a = jsl_state_count_volumes(&s->state, a->disk);
	size_t on_b = jsl_state_count_volumes(&s->state, b->disk);
	bool fits_both = jsl_min(a->free_bytes, b->free_bytes) / 2 >= (uint64_t)v->size_mb
									      << 20;

	return fits_both && on_a != on_b ? on_a < on_b : a->free_bytes > b->free_bytes;
}

/*
 * The volume's replicated disk if that is usable. Otherwise the best usable worker among
 * those that have the same repository as the lister, or among all for an empty volume. If
 * none is usable, one whose obstacle is worth naming; or NULL.
 */
static const Store__DiskReport *
choose_target(struct jsl_store *s, const Store__RpcRequest *rpc, const Store__Volume *v)
{
	const Store__DiskReport *best = jsl_store__lister(s, v);
	bool is_usable = best != NULL &&
			 jsl_store__target_obstacle(s, v, best, rpc->empty) == NULL;
	uint64_t shared = best != NULL ? best->repository : 0;

	if (is_usable && best->has_epoch)
		return best;
	for (size_t i = 0; (shared != 0 || rpc->empty) && i < s->session.nodes.disks.n;
	     i++) {
		const Store__DiskReport *disk = jsl_order_at(&s->session.nodes.disks, i);

		if (disk->has_epoch ||
		    jsl_store__target_obstacle(s, v, disk, rpc->empty) != NULL ||
		    (!rpc->empty && disk->repository != shared) ||
		    (is_usable && !is_better(s, v, disk, best)))
			continue;
		best = disk;
		is_usable = true;
	}
	return best;
}

/* ---- both RPCs ---- */

static void reply_with(struct jsl_store *s, struct jsl_store_waiter *w, Store__Volume v)
{
	Store__VolumeView view = jsl_store__volume_view(s, &v), *list = &view;
	Store__RpcReply reply = STORE__RPC_REPLY__INIT;

	reply.volumes = &list;
	reply.n_volumes = 1;
	jsl_store__reply(s, w, &reply);
}

/* Returns NULL after a reply, or if @w waits for the reports of the workers. */
static const Store__Volume *find_movable(struct jsl_store *s, struct jsl_store_waiter *w)
{
	const Store__Volume *v = jsl_store__find_attached(s, w);

	if (v == NULL)
		return NULL;
	if (v->move != NULL && w->rpc->repeated)
		reply_with(s, w, *v);
	else if (v->move != NULL)
		jsl_store__refuse(
			s, w, CONFLICT,
			"the volume %s is already being moved to worker %" PRIu64,
			v->name, v->move->worker);
	else if (jsl_store__volume_is_rolling_out(s, v))
		jsl_store__refuse(s, w, CONFLICT,
				  "a deployment of %s is starting with this volume; try "
				  "again when it has finished",
				  v->name);
	else if (jsl_store__awaits_disks(s))
		jsl_store__await_news(s, w, &s->session.volumes.waiters);
	else
		return v;
	return NULL;
}

static void begin(struct jsl_store *s, struct jsl_store_waiter *w, const Store__Volume *v,
		  const Store__DiskReport *to, char *snapshot)
{
	struct jsl_store_move_command draft;

	jsl_store__draft_move(s, v, to, snapshot, &draft);
	jsl_store__append_for(s, w, &draft.command, 0);
}

/* ---- a move ---- */

/* Returns NULL after a refusal, or if @w waits for a takeover. */
static const Store__DiskReport *
find_destination(struct jsl_store *s, struct jsl_store_waiter *w, const Store__Volume *v)
{
	const Store__DiskReport *to = jsl_store__own_disk(s, w->rpc->worker);
	const char *name = w->rpc->volume_disk;
	const Store__Disk *d;

	if (name == NULL)
		return to != NULL || check_target(s, w, v, to, w->rpc->worker) ? to
									       : NULL;
	if (strcmp(name, JSL_DISK_LOCAL) == 0) {
		jsl_store__refuse(s, w, STORE__CODE__BAD_REQUEST,
				  "to take a volume off its disk, name a worker instead");
		return NULL;
	}
	d = jsl_store__check_disk(s, w, v, name);
	to = d != NULL ? jsl_store__disk_worker(s, d->id) : NULL;
	if (d != NULL && to == NULL && jsl_store__awaits_takeover(s, w, d))
		jsl_store__await_news(s, w, &s->session.volumes.waiters);
	return to;
}

/* A move ends, or fails, before its obsolete directory is gone. */
static bool awaits_deletion(struct jsl_store *s, struct jsl_store_waiter *w,
			    const Store__Volume *v, const Store__DiskReport *to)
{
	Store__RpcReply pending = STORE__RPC_REPLY__INIT;

	if (!jsl_store__is_deleting_copy(v, to))
		return false;
	if (w->gives_up_at == 0)
		w->gives_up_at = jsl_store__now(s) + jsl_store__timeout(s, DELETION_MS);
	if (jsl_store__now(s) >= w->gives_up_at)
		return false;
	JSL_STORE_SET(&pending, pending, true);
	jsl_store__reply_part(s, w, &pending);
	return true;
}

void jsl_store__serve_move_volume(struct jsl_store *s, struct jsl_store_waiter *w)
{
	const Store__Volume *v = find_movable(s, w);
	const Store__DiskReport *to = v != NULL ? find_destination(s, w, v) : NULL;
	char why[JSL_STORE_TEXT_MAX];
	Store__Code code;

	if (to == NULL)
		return;
	if (v->disk == to->disk && w->rpc->repeated)
		reply_with(s, w, *v);
	else if (v->disk == to->disk && to->has_epoch)
		jsl_store__refuse(s, w, CONFLICT,
				  "the volume %s is already on the disk %s", v->name,
				  w->rpc->volume_disk);
	else if (v->disk == to->disk && v->worker == to->worker)
		jsl_store__refuse(s, w, CONFLICT,
				  "the volume %s is already on worker %" PRIu64, v->name,
				  v->worker);
	else if (awaits_deletion(s, w, v, to))
		jsl_store__await_news(s, w, &s->session.volumes.waiters);
	else if ((code = jsl_store__check_move(s, v, to, 0, why)) != STORE__CODE__OK)
		jsl_store__refuse(s, w, code, "%s", why);
	else
		begin(s, w, v, to, NULL);
}

/* ---- a recovery ---- */

/* S52: a surviving disk wins over its snapshots. */
static bool is_being_taken_over(const struct jsl_store *s, const Store__Volume *v)
{
	const Store__Disk *d = jsl_state_disk(&s->state, v->disk);
	struct jsl_store_disk_view draft;

	return d != NULL && jsl_store__disk_worker(s, d->id) == NULL &&
	       jsl_store__disk_view(s, d, &draft)->problem == NULL &&
	       JSL_RULE(S52_SURVIVES);
}

void jsl_store__serve_recover_volume(struct jsl_store *s, struct jsl_store_waiter *w)
{
	const Store__Volume *v = find_movable(s, w);
	const Store__RpcRequest *rpc = w->rpc;
	const Store__DiskReport *to;

	if (v == NULL)
		return;
	to = rpc->worker != 0 ? jsl_store__own_disk(s, rpc->worker)
			      : choose_target(s, rpc, v);
	if (!rpc->empty && (rpc->snapshot == NULL || !jsl_is_snapshot_id(rpc->snapshot)))
		jsl_store__refuse(s, w, STORE__CODE__BAD_REQUEST,
				  "snapshot must be the id of a snapshot");
	else if (jsl_store__volume_usage(s, v) != NULL && JSL_RULE(S50_LOST))
		jsl_store__refuse(s, w, CONFLICT,
				  "the volume %s is not lost, because worker %" PRIu64
				  " has it; restore a snapshot without --accept-loss, or "
				  "import an archive",
				  v->name, v->worker);
	else if (is_being_taken_over(s, v))
		jsl_store__refuse(
			s, w, CONFLICT,
			"the volume %s is not lost, because another worker is taking "
			"its disk over; see jsl-client disks",
			v->name);
	else if (to == NULL && rpc->worker == 0)
		jsl_store__refuse(
			s, w, UNAVAILABLE, "no worker can %s and takes volumes",
			rpc->empty ? "take the volume; start one that runs version 0.6"
				   : "restore a snapshot; start one that has restic");
	else if (check_target(s, w, v, to, to != NULL ? to->worker : rpc->worker))
		begin(s, w, v, to,
		      rpc->empty ? (char *)JSL_SNAPSHOT_EMPTY : rpc->snapshot);
}

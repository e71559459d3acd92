/* SPDX-License-Identifier: BSD-2-Clause */
/* The RPCs that begin a move; see volume_moves.h. */

#include <inttypes.h>

#include "app/store/api/commands.h"
#include "app/store/api/views.h"
#include "app/store/api/volume_moves.h"
#include "app/store/api/volumes.h"
#include "app/store/leader/disks.h"
#include "app/store/leader/store_int.h"
#include "app/store/state/endpoint.h"
#include "app/store/state/volumes.h"
#include "base/rule.h"

#define CONFLICT    STORE__CODE__VOLUME_CONFLICT
#define UNAVAILABLE STORE__CODE__VOLUME_UNAVAILABLE

/* ---- the target ---- */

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

/* Returns NULL, or the end of a sentence about the worker @n, which may be NULL. */
static const char *obstacle_of(struct jsl_store *s, const Store__RpcRequest *rpc,
			       const Store__Volume *v, const struct jsl_store_node *n)
{
	if (n == NULL || n->disk == NULL || jsl_store__disk_worker(s, n->disk->disk) != n)
		return "is down, takes no volumes, or does not exist";
	if (rpc->empty && n->format < JSL_STORE_FORMAT_0_6)
		return "needs version 0.6 to start a volume empty; upgrade it";
	if (!rpc->empty && !n->disk->has_repository)
		return "takes no snapshots; install restic there, and check the section "
		       "volumes of its jsl.conf";
	if (jsl_store__directory(n, v->id) != NULL)
		return "still has an old copy of the volume; if jsl-client volumes lists "
		       "that as unclaimed, an administrator must export and delete it "
		       "first";
	if (!jsl_state_disk_has_room(&s->state, n->disk->disk))
		return "has too many volumes";
	return can_run_function(s, v, n->node.id) ? NULL : "cannot run the function";
}

/* Returns NULL after a refusal. */
static const struct jsl_store_node *find_target(struct jsl_store *s,
						struct jsl_store_waiter *w,
						const Store__Volume *v, uint64_t worker)
{
	const struct jsl_store_node *n = jsl_order_get(&s->session.nodes.by_id, worker);
	const char *obstacle = obstacle_of(s, w->rpc, v, n);

	if (obstacle == NULL)
		return n;
	jsl_store__refuse(s, w, CONFLICT, "worker %" PRIu64 " %s", worker, obstacle);
	return NULL;
}

/*
 * The roomiest usable worker among those that have the same repository as the lister, or
 * among all for an empty volume. If none is usable, one whose obstacle is worth naming;
 * or 0.
 */
static uint64_t choose_target(struct jsl_store *s, const Store__RpcRequest *rpc,
			      const Store__Volume *v)
{
	const struct jsl_store_node *lister = jsl_store__lister(s, v), *best = lister;
	bool is_usable = obstacle_of(s, rpc, v, best) == NULL;
	uint64_t shared = lister != NULL ? lister->disk->repository : 0;

	for (size_t i = 0; (shared != 0 || rpc->empty) && i < s->session.nodes.by_id.n;
	     i++) {
		const struct jsl_store_node *n = jsl_order_at(&s->session.nodes.by_id, i);

		if (obstacle_of(s, rpc, v, n) != NULL ||
		    (!rpc->empty && n->disk->repository != shared) ||
		    (is_usable && n->disk->free_bytes <= best->disk->free_bytes))
			continue;
		best = n;
		is_usable = true;
	}
	return best != NULL ? best->node.id : 0;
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

static void begin(struct jsl_store *s, struct jsl_store_waiter *w, Store__Volume v,
		  const struct jsl_store_node *to)
{
	Store__VolumeCopy target = STORE__VOLUME_COPY__INIT;
	Store__VolumeMove move = STORE__VOLUME_MOVE__INIT;
	Store__Command c = STORE__COMMAND__INIT;

	target.disk = to->disk->disk;
	target.generation = jsl_store__volume_id(s);
	move.target = &target;
	move.worker = to->node.id;
	move.accepts_loss = w->rpc->kind == JSL_STORE_RPC(RECOVER_VOLUME);
	if (move.accepts_loss)
		move.snapshot =
			w->rpc->empty ? (char *)JSL_SNAPSHOT_EMPTY : w->rpc->snapshot;
	move.changed_at = jsl_store__now(s);
	v.move = &move;
	JSL_STORE_SET(&v, former_generation, v.generation);
	v.generation = jsl_store__volume_id(s);
	c.kind = JSL_STORE_COMMAND(BEGIN_MOVE);
	c.volume = &v;
	jsl_store__append_for(s, w, &c, 0);
}

/* ---- a move ---- */

/* The target needs the space twice, because the first start there makes a mirror. */
static void check_pair(struct jsl_store *s, struct jsl_store_waiter *w,
		       const Store__Volume *v, const struct jsl_store_node *to)
{
	const struct jsl_store_node *from = jsl_store__disk_worker(s, v->disk);
	const Store__VolumeUsage *u = jsl_store__volume_usage(s, v);

	if (from == NULL || u == NULL || u->generation != v->generation)
		jsl_store__refuse(
			s, w, UNAVAILABLE,
			"the volume is on worker %" PRIu64
			", which is down or cannot use it; try again when that "
			"worker is back, or restore a snapshot with --accept-loss",
			v->worker);
	else if (from->disk->repository == 0 ||
		 from->disk->repository != to->disk->repository)
		jsl_store__refuse(
			s, w, CONFLICT,
			"a move needs the same volumes { repository } on the "
			"workers %" PRIu64 " and %" PRIu64
			"; without one, export the volume, delete it, deploy the "
			"function again, and import the archive",
			v->worker, to->node.id);
	else if (to->disk->free_bytes / 2 < u->used_bytes)
		jsl_store__refuse(s, w, CONFLICT,
				  "the volume and its mirror need %" PRIu64
				  " MB, but worker %" PRIu64 " has only %" PRIu64
				  " MB free",
				  (u->used_bytes >> 19) + 1, to->node.id,
				  to->disk->free_bytes >> 20);
}

void jsl_store__serve_move_volume(struct jsl_store *s, struct jsl_store_waiter *w)
{
	const Store__Volume *v = find_movable(s, w);
	const struct jsl_store_node *to;

	if (v == NULL)
		return;
	if (v->worker == w->rpc->worker && w->rpc->repeated)
		reply_with(s, w, *v);
	else if (v->worker == w->rpc->worker)
		jsl_store__refuse(s, w, CONFLICT,
				  "the volume %s is already on worker %" PRIu64, v->name,
				  v->worker);
	else if ((to = find_target(s, w, v, w->rpc->worker)) != NULL) {
		check_pair(s, w, v, to);
		if (!w->replied)
			begin(s, w, *v, to);
	}
}

/* ---- a recovery ---- */

void jsl_store__serve_recover_volume(struct jsl_store *s, struct jsl_store_waiter *w)
{
	const Store__Volume *v = find_movable(s, w);
	const Store__RpcRequest *rpc = w->rpc;
	const struct jsl_store_node *n;
	uint64_t target;

	if (v == NULL)
		return;
	target = rpc->worker != 0 ? rpc->worker : choose_target(s, rpc, v);
	if (!rpc->empty && (rpc->snapshot == NULL || !jsl_is_snapshot_id(rpc->snapshot)))
		jsl_store__refuse(s, w, STORE__CODE__BAD_REQUEST,
				  "snapshot must be the id of a snapshot");
	else if (jsl_store__volume_usage(s, v) != NULL && JSL_RULE(S50_LOST))
		jsl_store__refuse(s, w, CONFLICT,
				  "the volume %s is not lost, because worker %" PRIu64
				  " has it; restore a snapshot without --accept-loss, or "
				  "import an archive",
				  v->name, v->worker);
	else if (target == 0)
		jsl_store__refuse(
			s, w, UNAVAILABLE, "no worker can %s and takes volumes",
			rpc->empty ? "take the volume; start one that runs version 0.6"
				   : "restore a snapshot; start one that has restic");
	else if ((n = find_target(s, w, v, target)) != NULL)
		begin(s, w, *v, n);
}

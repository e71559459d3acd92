/* SPDX-License-Identifier: BSD-2-Clause */
/* The RPCs that begin a move; see volume_moves.h. */

#include <inttypes.h>

#include "app/store/api/commands.h"
#include "app/store/api/views.h"
#include "app/store/api/volume_moves.h"
#include "app/store/api/volumes.h"
#include "app/store/leader/disks.h"
#include "app/store/leader/moves.h"
#include "app/store/leader/store_int.h"
#include "app/store/state/volumes.h"
#include "base/rule.h"

#define CONFLICT    STORE__CODE__VOLUME_CONFLICT
#define UNAVAILABLE STORE__CODE__VOLUME_UNAVAILABLE

/* ---- the target ---- */

/* Returns NULL after a refusal. */
static const struct jsl_store_node *find_target(struct jsl_store *s,
						struct jsl_store_waiter *w,
						const Store__Volume *v, uint64_t worker)
{
	const struct jsl_store_node *n = jsl_order_get(&s->session.nodes.by_id, worker);
	const char *obstacle = jsl_store__target_obstacle(s, v, n, w->rpc->empty);

	if (obstacle == NULL)
		return n;
	jsl_store__refuse(s, w, CONFLICT, "worker %" PRIu64 " %s", worker, obstacle);
	return NULL;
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
 * The best usable worker among those that have the same repository as the lister, or
 * among all for an empty volume. If none is usable, one whose obstacle is worth naming;
 * or 0.
 */
static uint64_t choose_target(struct jsl_store *s, const Store__RpcRequest *rpc,
			      const Store__Volume *v)
{
	const struct jsl_store_node *lister = jsl_store__lister(s, v), *best = lister;
	bool is_usable = best != NULL &&
			 jsl_store__target_obstacle(s, v, best, rpc->empty) == NULL;
	uint64_t shared = lister != NULL ? lister->disk->repository : 0;

	for (size_t i = 0; (shared != 0 || rpc->empty) && i < s->session.nodes.by_id.n;
	     i++) {
		const struct jsl_store_node *n = jsl_order_at(&s->session.nodes.by_id, i);

		if (jsl_store__target_obstacle(s, v, n, rpc->empty) != NULL ||
		    (!rpc->empty && n->disk->repository != shared) ||
		    (is_usable && !is_better(s, v, n->disk, best->disk)))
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

static void begin(struct jsl_store *s, struct jsl_store_waiter *w, const Store__Volume *v,
		  const struct jsl_store_node *to, char *snapshot)
{
	struct jsl_store_move_command draft;

	jsl_store__draft_move(s, v, to, snapshot, &draft);
	jsl_store__append_for(s, w, &draft.command, 0);
}

/* ---- a move ---- */

void jsl_store__serve_move_volume(struct jsl_store *s, struct jsl_store_waiter *w)
{
	const Store__Volume *v = find_movable(s, w);
	uint64_t to = w->rpc->worker;
	char why[JSL_STORE_TEXT_MAX];
	Store__Code code;

	if (v == NULL)
		return;
	if (v->worker == to && w->rpc->repeated)
		reply_with(s, w, *v);
	else if (v->worker == to)
		jsl_store__refuse(s, w, CONFLICT,
				  "the volume %s is already on worker %" PRIu64, v->name,
				  v->worker);
	else if ((code = jsl_store__check_move(s, v, to, 0, why)) != STORE__CODE__OK)
		jsl_store__refuse(s, w, code, "%s", why);
	else
		begin(s, w, v, jsl_order_get(&s->session.nodes.by_id, to), NULL);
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
		begin(s, w, v, n,
		      rpc->empty ? (char *)JSL_SNAPSHOT_EMPTY : rpc->snapshot);
}

/* SPDX-License-Identifier: BSD-2-Clause */
/* The moves of a drain; see drains.h. */

#include <inttypes.h>
#include <stdio.h>

#include "app/store/leader/disks.h"
#include "app/store/leader/moves.h"
#include "app/store/leader/store_int.h"
#include "app/store/model/machines.h"
#include "app/store/state/volumes.h"

#define PAUSE_MS 30000

/* What a worker has, or will have after the moves that are planned so far. */
struct share {
	size_t volumes;
	uint64_t promised_bytes;
};

bool jsl_store__is_on_worker(const struct jsl_store *s, const Store__Volume *v,
			     uint64_t worker)
{
	return v->worker == worker && !jsl_volume_is_deleting(v) &&
	       jsl_state_disk(&s->state, v->disk) == NULL;
}

static bool is_leaving(const struct jsl_store *s, uint64_t worker)
{
	return jsl_machine_is_leaving(jsl_machine_find(s->state.machines, worker));
}

/* ---- targets ---- */

/* One share (given) for each node, or NULL without memory. */
static struct share *present_shares(struct jsl_store *s)
{
	const struct jsl_order *nodes = &s->session.nodes.by_id;
	struct share *shares = jsl_store__alloc(s, nodes->n, sizeof(*shares));

	for (size_t i = 0; shares != NULL && i < s->state.volumes.n; i++) {
		const Store__Volume *v = jsl_order_at(&s->state.volumes, i);
		size_t rank = jsl_order_rank(nodes, v->worker);

		if (rank < nodes->n && jsl_order_key(nodes, rank) == v->worker)
			shares[rank].volumes++;
	}
	return shares;
}

/* Adds @v to the share of the worker with the fewest volumes that can take it. */
static const struct jsl_store_node *place(struct jsl_store *s, const Store__Volume *v,
					  struct share *shares,
					  char why[JSL_STORE_TEXT_MAX])
{
	const struct jsl_order *nodes = &s->session.nodes.by_id;
	char obstacle[JSL_STORE_TEXT_MAX] = "no other worker takes volumes";
	size_t best = nodes->n;

	for (size_t i = 0; i < nodes->n; i++) {
		const struct jsl_store_node *n = jsl_order_at(nodes, i);

		if (n->disk == NULL || n->node.id == v->worker ||
		    is_leaving(s, n->node.id))
			continue;
		if (jsl_store__check_move(s, v, n->disk, shares[i].promised_bytes,
					  obstacle) == STORE__CODE__OK &&
		    (best == nodes->n || shares[i].volumes < shares[best].volumes))
			best = i;
	}
	if (best == nodes->n) {
		snprintf(why, JSL_STORE_TEXT_MAX, "the volume %.64s cannot move: %.300s",
			 v->name, obstacle);
		return NULL;
	}
	shares[best].volumes++;
	shares[best].promised_bytes += 2 * jsl_store__volume_usage(s, v)->used_bytes;
	return jsl_order_at(nodes, best);
}

/* ---- the check before a drain ---- */

static bool has_disk_space(struct jsl_store *s, uint64_t worker,
			   char why[JSL_STORE_TEXT_MAX])
{
	jsl_autofree struct share *shares = present_shares(s);

	for (size_t i = 0; shares != NULL && i < s->state.volumes.n; i++) {
		const Store__Volume *v = jsl_order_at(&s->state.volumes, i);

		if (jsl_store__is_on_worker(s, v, worker) && jsl_volume_is_attached(v) &&
		    v->move == NULL && place(s, v, shares, why) == NULL)
			return false;
	}
	return true;
}

/* A worker of 0.5 reports no load, and so counts as large enough. */
static bool has_memory(const struct jsl_store *s, uint64_t worker,
		       char why[JSL_STORE_TEXT_MAX])
{
	uint64_t needed_mb = 0, spare_mb = 0;
	bool has_other = false, is_known = true;

	for (size_t i = 0; i < s->session.nodes.by_id.n; i++) {
		const struct jsl_store_node *n = jsl_order_at(&s->session.nodes.by_id, i);
		const Store__MachineLoad *load = n->load;

		if (n->node.id == worker) {
			needed_mb = load != NULL ? load->needed_mb : 0;
		} else if (n->worker && !is_leaving(s, n->node.id) &&
			   (n->machine == NULL || n->machine->is_worker)) {
			has_other = true;
			is_known &= load != NULL;
			spare_mb += jsl_store__spare_mb(n);
		}
	}
	if (!has_other)
		snprintf(why, JSL_STORE_TEXT_MAX,
			 "it is the last worker; first add another machine, or start or "
			 "resume one");
	else
		snprintf(why, JSL_STORE_TEXT_MAX,
			 "its functions need %" PRIu64
			 " MB of memory, but the other workers have only %" PRIu64
			 " MB to spare; add a machine, or raise functions { memory-mb }",
			 needed_mb, spare_mb);
	return has_other && (!is_known || needed_mb <= spare_mb);
}

static bool has_standbys(const struct jsl_store *s, uint64_t worker,
			 char why[JSL_STORE_TEXT_MAX])
{
	struct jsl_store_disk_view draft;

	for (size_t i = 0; i < s->state.disks.n; i++) {
		const Store__Disk *d = jsl_order_at(&s->state.disks, i);

		if (d->owner != worker || jsl_store__disk_view(s, d, &draft)->has_standby)
			continue;
		snprintf(why, JSL_STORE_TEXT_MAX,
			 "no other worker can take its disk %s; see jsl-client disks",
			 d->name);
		return false;
	}
	return true;
}

bool jsl_store__can_drain(struct jsl_store *s, uint64_t worker,
			  char why[JSL_STORE_TEXT_MAX])
{
	return has_memory(s, worker, why) &&
	       (jsl_order_get(&s->session.nodes.by_id, worker) == NULL ||
		(has_standbys(s, worker, why) && has_disk_space(s, worker, why)));
}

bool jsl_store__drain_problem(struct jsl_store *s, uint64_t worker,
			      char why[JSL_STORE_TEXT_MAX])
{
	if (!has_standbys(s, worker, why))
		return true;
	if (s->session.drains.again_at == 0)
		return false;
	if (!has_disk_space(s, worker, why))
		return true;
	for (size_t i = 0; i < s->state.volumes.n; i++) {
		const Store__Volume *v = jsl_order_at(&s->state.volumes, i);

		if (!jsl_store__is_on_worker(s, v, worker) || v->move_problem == NULL)
			continue;
		snprintf(why, JSL_STORE_TEXT_MAX,
			 "the volume %.64s has not moved, because of %.280s", v->name,
			 v->move_problem);
		return true;
	}
	return false;
}

/* ---- the moves ---- */

static void try_move(struct jsl_store *s, const Store__Volume *v)
{
	jsl_autofree struct share *shares = present_shares(s);
	const struct jsl_store_node *to;
	struct jsl_store_move_command draft;
	char why[JSL_STORE_TEXT_MAX];

	s->session.drains.tried = v->id;
	to = shares != NULL ? place(s, v, shares, why) : NULL;
	if (to == NULL)
		return;
	jsl_store__draft_move(s, v, to->disk, NULL, &draft);
	JSL_STORE_SET(&draft.command, owner, JSL_STATE_ADMIN);
	jsl_store__append(s, &draft.command, NULL);
	s->session.volumes.ticket = draft.command.ticket;
}

bool jsl_store__drains_advance(struct jsl_store *s)
{
	struct jsl_store_drains *x = &s->session.drains;
	bool waits = jsl_store__awaits_disks(s) ||
		     s->session.volumes.ticket > s->outbox.done_ticket;
	const Store__Volume *next = NULL;
	bool has_volumes = false;

	if (x->again_at != 0 && jsl_store__now(s) >= x->again_at)
		*x = (struct jsl_store_drains){0};
	for (size_t i = 0; i < s->state.volumes.n; i++) {
		const Store__Volume *v = jsl_order_at(&s->state.volumes, i);

		if (!jsl_volume_is_attached(v) || !is_leaving(s, v->worker) ||
		    !jsl_store__is_on_worker(s, v, v->worker) ||
		    jsl_store__disk_worker(s, v->disk) == NULL)
			continue;
		has_volumes = true;
		waits |= v->move != NULL;
		if (next == NULL && v->id > x->tried)
			next = v;
	}
	if (!has_volumes)
		*x = (struct jsl_store_drains){0};
	else if (waits || x->again_at != 0)
		return true;
	else if (next == NULL)
		x->again_at = jsl_store__now(s) + PAUSE_MS;
	else if (!jsl_store__volume_is_rolling_out(s, next))
		try_move(s, next);
	return has_volumes;
}

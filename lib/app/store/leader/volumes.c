/* SPDX-License-Identifier: BSD-2-Clause */
/* The leader's side of volumes; see volumes.h. */

#include <inttypes.h>
#include <stdio.h>

#include "app/store/leader/capacity.h"
#include "app/store/leader/disks.h"
#include "app/store/leader/moves.h"
#include "app/store/leader/propagation.h"
#include "app/store/leader/store_int.h"
#include "app/store/state/volumes.h"
#include "base/siphash.h"

#define TICK_MS	   1000
#define CREATE_MS  30000 /* for a worker to create a directory */
#define RELEASE_MS 30000 /* for a worker to clear the undo after a commit */

static uint64_t size_bytes(const Store__Volume *v)
{
	return (uint64_t)v->size_mb << 20;
}

static void await_news(struct jsl_store *s, struct jsl_store_waiter *w)
{
	jsl_store__await_news(s, w, &s->session.volumes.waiters);
}

/* ---- placement ---- */

/* The free space of the disk of @n if all its volumes were full. It may be negative. */
static double unpromised_bytes(const struct jsl_store *s, const struct jsl_store_node *n)
{
	double bytes = (double)n->disk->free_bytes;

	for (size_t i = 0; i < s->state.volumes.n; i++) {
		const Store__Volume *v = jsl_order_at(&s->state.volumes, i);
		const Store__VolumeUsage *usage;

		if (v->disk != n->disk->disk || jsl_volume_is_deleting(v))
			continue;
		usage = jsl_store__volume_usage(s, v);
		bytes -= (double)size_bytes(v);
		if (usage != NULL)
			bytes += (double)jsl_min(usage->used_bytes, size_bytes(v));
	}
	return bytes;
}

/* The worker with @id if its disk may get another volume, or NULL. */
static const struct jsl_store_node *eligible(const struct jsl_store *s, uint64_t id)
{
	const struct jsl_store_node *n = jsl_order_get(&s->session.nodes.by_id, id);

	if (n == NULL || n->disk == NULL || jsl_store__disk_worker(s, n->disk->disk) != n)
		return NULL;
	return jsl_state_disk_has_room(&s->state, n->disk->disk) ? n : NULL;
}

struct choice {
	const struct jsl_store_node *best;     /* among the workers with enough space */
	const struct jsl_store_node *roomiest; /* among all eligible workers */
};

/* The mirror needs as much space as the data (V3). */
static struct choice choose_worker(struct jsl_store *s,
				   const struct jsl_store_revision *revision)
{
	struct jsl_rollout hosts = {0};
	struct choice c = {0};

	jsl_store__add_hosts(s, revision, &hosts);
	for (size_t i = 0; i < hosts.n_workers; i++) {
		const struct jsl_store_node *n = eligible(s, hosts.workers[i].id);

		if (n == NULL)
			continue;
		if (c.roomiest == NULL ||
		    n->disk->free_bytes > c.roomiest->disk->free_bytes)
			c.roomiest = n;
		if (n->disk->free_bytes >= 2 * size_bytes(revision->volume) &&
		    (c.best == NULL ||
		     unpromised_bytes(s, n) > unpromised_bytes(s, c.best)))
			c.best = n;
	}
	jsl_rollout_deinit(&hosts);
	return c;
}

static void refuse_placement(struct jsl_store *s, struct jsl_store_waiter *w,
			     const Store__Volume *v,
			     const struct jsl_store_node *roomiest)
{
	if (roomiest == NULL)
		jsl_store__refuse(
			s, w, STORE__CODE__VOLUME_UNAVAILABLE,
			"no worker that can run this function accepts a new volume; such "
			"a worker needs version 0.5, and a directory of its own with "
			"fewer than %d volumes (volumes { dir } in jsl.conf)",
			JSL_STATE_VOLUMES_PER_DISK);
	else
		jsl_store__refuse(
			s, w, STORE__CODE__VOLUME_UNAVAILABLE,
			"a volume of %" PRIu32 " MB needs %" PRIu64
			" MB of free disk space for its data and its mirror, and no "
			"worker has more than %" PRIu64
			" MB; lower volume_mb (--volume-mb), or free some disk space",
			v->size_mb, 2 * (uint64_t)v->size_mb,
			roomiest->disk->free_bytes >> 20);
}

/* The store has no source of random bytes, so this is a hash under its random seed. */
uint64_t jsl_store__volume_id(struct jsl_store *s)
{
	const uint64_t unique[] = {++s->session.volumes.n_ids, s->time.now_us};
	const uint64_t key[] = {s->opts.seed, s->session.number};

	return jsl_siphash((const uint8_t *)key, unique, sizeof(unique)) %
		       (UINT64_MAX - 1) +
	       1;
}

static void add_record(struct jsl_store *s, struct jsl_store_waiter *w, Store__Volume v,
		       const struct jsl_store_node *n)
{
	struct jsl_store_context context = {
		.reserved = JSL_STATE_VOLUME_COST, .catalog = true, .owner = w->owner};
	Store__Command c = STORE__COMMAND__INIT;

	if (!jsl_store__admit(s, w, &context))
		return;
	v.id = jsl_store__volume_id(s);
	v.generation = jsl_store__volume_id(s);
	v.disk = n->disk->disk;
	v.worker = n->node.id;
	v.created = s->time.wall_ms;
	JSL_STORE_SET(&v, created_at, jsl_store__now(s));
	v.has_was_deployed = v.was_deployed = false;
	c.kind = STORE__COMMAND__KIND__ADD_VOLUME;
	c.volume = &v;
	jsl_store__append(s, &c, &context);
	w->rollout->volume = v.id;
	w->rollout->volume_ticket = c.ticket;
}

static void place(struct jsl_store *s, struct jsl_store_waiter *w,
		  const struct jsl_store_revision *revision)
{
	struct choice c = choose_worker(s, revision);

	if (c.best != NULL)
		add_record(s, w, *revision->volume, c.best);
	else if (!jsl_store__awaits_disks(s))
		refuse_placement(s, w, revision->volume, c.roomiest);
}

/* ---- rollouts ---- */

static bool is_overdue(const struct jsl_store *s, const Store__Volume *v)
{
	return jsl_store__now(s) >= v->created_at + jsl_store__timeout(s, CREATE_MS);
}

/* Refuses @w unless the worker of @v is there, or may still come. */
static void check_worker(struct jsl_store *s, struct jsl_store_waiter *w,
			 const Store__Volume *v)
{
	const struct jsl_store_node *first = jsl_store__disk_reporter(s, v->disk, NULL);
	const struct jsl_store_node *second = jsl_store__disk_reporter(s, v->disk, first);

	if (v->move != NULL)
		jsl_store__refuse(s, w, STORE__CODE__VOLUME_CONFLICT,
				  "the volume is being moved to worker %" PRIu64
				  "; deploy again when it has arrived",
				  v->move->worker);
	else if (second != NULL)
		jsl_store__refuse(s, w, STORE__CODE__VOLUME_UNAVAILABLE,
				  "the workers %" PRIu64 " and %" PRIu64
				  " both have the disk of the volume, whose current data "
				  "is on worker %" PRIu64
				  "; stop the worker with the copy, and deploy again",
				  first->node.id, second->node.id, v->worker);
	else if (first == NULL && !jsl_store__awaits_disks(s))
		jsl_store__refuse(s, w, STORE__CODE__VOLUME_UNAVAILABLE,
				  "the volume is on worker %" PRIu64
				  ", which is down or no longer has its disk; deploy "
				  "again when that worker is back",
				  v->worker);
	else if (v->state == JSL_VOLUME_STATE(CREATING) && is_overdue(s, v))
		jsl_store__refuse(s, w, STORE__CODE__VOLUME_UNAVAILABLE,
				  "worker %" PRIu64
				  " has not created the volume within %d seconds; check "
				  "its log and its disk, and deploy again",
				  v->worker, CREATE_MS / 1000);
}

bool jsl_store__volume_is_ready(struct jsl_store *s, struct jsl_store_waiter *w,
				const struct jsl_store_revision *revision)
{
	const Store__Volume *v = revision->volume;
	const struct jsl_store_node *n = jsl_store__disk_worker(s, v->disk);

	if (v->id != 0) {
		w->rollout->volume = v->id;
		if (v->state == JSL_VOLUME_STATE(READY) && n != NULL &&
		    n->node.id == v->worker && v->move == NULL)
			return true;
		check_worker(s, w, v);
	} else if (w->rollout->volume_ticket <= s->outbox.done_ticket) {
		place(s, w, revision);
	}
	if (!w->replied)
		await_news(s, w);
	return false;
}

bool jsl_store__volume_is_rolling_out(const struct jsl_store *s, const Store__Volume *v)
{
	const struct jsl_store_rollout *r;

	for (size_t cursor = 0;
	     (r = jsl_store__next_rollout(s, v->name, &cursor)) != NULL;)
		if (r->volume == v->id)
			return true;
	return false;
}

/* ---- the reply to a deployment ---- */

/* The reply was made while the release was in progress. */
static void refresh_usage(struct jsl_store *s, const Store__RpcReply *reply,
			  const Store__VolumeUsage *usage)
{
	Store__VolumeView *view = reply->functions[0]->volume;

	if (view == NULL)
		return;
	jsl_store_release(jsl_steal(&view->usage));
	if (usage != NULL)
		view->usage = jsl_store__need(s, jsl_store_copy(&usage->base));
}

/* A new leader may get the repeated RPC before the report of the worker. */
void jsl_store__serve_release(struct jsl_store *s, struct jsl_store_waiter *w)
{
	const Store__Volume *v = jsl_state_volume(&s->state, w->held_volume);
	const Store__VolumeUsage *usage =
		v != NULL ? jsl_store__volume_usage(s, v) : NULL;
	bool waits = usage != NULL ? usage->is_releasing
				   : w->rpc->repeated && jsl_store__awaits_disks(s);
	Store__RpcReply pending = STORE__RPC_REPLY__INIT;

	if (waits && jsl_store__now(s) < w->held_until_at && JSL_RULE(S49_UNDO)) {
		JSL_STORE_SET(&pending, pending, true);
		jsl_store__reply_part(s, w, &pending);
		jsl_store__park(w, &s->session.volumes.waiters);
		return;
	}
	refresh_usage(s, w->held, usage);
	w->held_volume = 0;
	w->held_until_at = jsl_store__held_deadline(s);
	jsl_store__serve_held(s, w);
}

void jsl_store__reply_when_released(struct jsl_store *s, struct jsl_store_waiter *w,
				    const Store__RpcReply *reply, const Store__Volume *v)
{
	w->held = jsl_store__need(s, jsl_store_copy(&reply->base));
	w->held_until_at = jsl_store__now(s) + RELEASE_MS;
	w->held_seq = s->session.publisher.seq;
	w->held_volume = v->id;
	if (w->held != NULL)
		jsl_store__serve_release(s, w);
}

/* ---- records and reports ---- */

void jsl_store__append_volume(struct jsl_store *s, Store__Command__Kind kind,
			      Store__Volume v)
{
	Store__Command c = STORE__COMMAND__INIT;

	c.kind = kind;
	c.volume = &v;
	jsl_store__append(s, &c, NULL);
	s->session.volumes.ticket = c.ticket;
}

/* The first worker that reports a disk to a new leader may have only a copy of it. */
static void follow(struct jsl_store *s, Store__Volume v, const struct jsl_store_node *to)
{
	char text[2 * JSL_STORE_TEXT_MAX];

	if (jsl_store__awaits_disks(s) && JSL_RULE(S49_GRACE)) {
		s->session.volumes.looks_again = true;
		return;
	}
	snprintf(text, sizeof(text),
		 "the volume %s changes from worker %" PRIu64 " to worker %" PRIu64
		 ", which now has its directory of volumes",
		 v.name, v.worker, to->node.id);
	if (s->opts.io->warn != NULL)
		s->opts.io->warn(s->opts.arg, text);
	v.worker = to->node.id;
	jsl_store__append_volume(s, STORE__COMMAND__KIND__FOLLOW_DISK, v);
}

/*
 * L30: a lost entry may have attached @v, so its directory is left for adoption.
 * Otherwise the deletion waits for a worker that is still creating the directory, because
 * its last report would end the record, and the directory would stay.
 */
static void abandon(struct jsl_store *s, const Store__Volume *v)
{
	if (s->opts.accepted_loss && v->created_at <= s->session.opened_at &&
	    JSL_RULE(S49_LOSS))
		jsl_store__append_volume(s, STORE__COMMAND__KIND__DROP_VOLUME, *v);
	else if (v->state == JSL_VOLUME_STATE(CREATING) && !is_overdue(s, v) &&
		 (jsl_store__awaits_disks(s) ||
		  jsl_store__disk_worker(s, v->disk) != NULL))
		s->session.volumes.looks_again = true;
	else
		jsl_store__append_volume(s, STORE__COMMAND__KIND__ABANDON_VOLUME, *v);
}

/* Appends the next command that @v needs. */
static void reconcile(struct jsl_store *s, const Store__Volume *v)
{
	const struct jsl_store_node *n = jsl_store__disk_worker(s, v->disk);
	bool is_reported = n != NULL && jsl_store__volume_usage(s, v) != NULL;

	if (n != NULL && !is_reported && jsl_volume_is_deleting(v))
		jsl_store__append_volume(s, STORE__COMMAND__KIND__DROP_VOLUME, *v);
	else if (is_reported && v->state == JSL_VOLUME_STATE(CREATING))
		jsl_store__append_volume(s, STORE__COMMAND__KIND__CONFIRM_VOLUME, *v);
	else if (jsl_volume_is_pending(v) && !jsl_store__volume_is_rolling_out(s, v))
		abandon(s, v);
	else if (n != NULL && n->node.id != v->worker)
		follow(s, *v, n);
	else if (v->move != NULL)
		jsl_store__advance_move(s, v);
}

static void note_news(struct jsl_store *s)
{
	s->session.volumes.has_news = true;
	jsl_store__wake(s, &s->session.volumes.waiters);
}

void jsl_store__take_disk(struct jsl_store *s, struct jsl_store_node *n,
			  Store__DiskReport *report)
{
	if (n->disk == NULL && report == NULL)
		return;
	jsl_store__problems_of_volumes_changed(s);
	if (n->disk != NULL && (report == NULL || n->disk->disk != report->disk))
		s->session.volumes.lost_at = jsl_store__now(s);
	jsl_store__set_disk(s, n, report);
	note_news(s);
}

void jsl_store__volumes_applied(struct jsl_store *s, const struct jsl_state_effect *e)
{
	if (!e->has_disk)
		return;
	jsl_store__problems_of_volumes_changed(s);
	note_news(s);
}

void jsl_store__volumes_tick(struct jsl_store *s)
{
	struct jsl_store_volumes *x = &s->session.volumes;

	if (jsl_store__now(s) < x->tick_at)
		return;
	x->tick_at = jsl_store__now(s) + TICK_MS;
	x->has_news |= x->looks_again;
	x->looks_again = false;
	jsl_store__wake(s, &x->waiters);
}

void jsl_store__volumes_advance(struct jsl_store *s)
{
	struct jsl_store_volumes *x = &s->session.volumes;

	if (!x->has_news)
		return;
	jsl_store__send_all_pages(s);
	if (x->ticket > s->outbox.done_ticket)
		return;
	x->has_news = false;
	for (size_t i = 0; i < s->state.volumes.n; i++)
		reconcile(s, jsl_order_at(&s->state.volumes, i));
}

uint64_t jsl_store__volumes_due(const struct jsl_store *s)
{
	const struct jsl_store_volumes *x = &s->session.volumes;

	return x->looks_again || !jsl_list_empty(&x->waiters) ? x->tick_at : UINT64_MAX;
}

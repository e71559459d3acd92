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

/* The free space of @disk if all its volumes were full. It may be negative. */
static double unpromised_bytes(const struct jsl_store *s, const Store__DiskReport *disk)
{
	double bytes = (double)disk->free_bytes;

	for (size_t i = 0; i < s->state.volumes.n; i++) {
		const Store__Volume *v = jsl_order_at(&s->state.volumes, i);
		const Store__VolumeUsage *usage;

		if (v->disk != disk->disk || jsl_volume_is_deleting(v))
			continue;
		usage = jsl_store__volume_usage(s, v);
		bytes -= (double)size_bytes(v);
		if (usage != NULL)
			bytes += (double)jsl_min(usage->used_bytes, size_bytes(v));
	}
	return bytes;
}

/* The own directory of the worker @id if it may get another volume, or NULL. */
static const Store__DiskReport *eligible(const struct jsl_store *s, uint64_t id)
{
	const Store__DiskReport *disk = jsl_store__own_disk(s, id);

	if (disk == NULL || jsl_store__disk_worker(s, disk->disk) != disk)
		return NULL;
	return jsl_state_disk_has_room(&s->state, disk->disk) ? disk : NULL;
}

/* The mirror needs as much space as the data (V3). */
static bool fits(const Store__Volume *v, const Store__DiskReport *disk)
{
	return disk->free_bytes >= 2 * size_bytes(v);
}

struct choice {
	const Store__DiskReport *best;	   /* among the workers with enough space */
	const Store__DiskReport *roomiest; /* among all eligible workers */
};

static struct choice choose_worker(struct jsl_store *s,
				   const struct jsl_store_revision *revision)
{
	struct jsl_rollout hosts = {0};
	struct choice c = {0};

	jsl_store__add_hosts(s, revision, &hosts);
	for (size_t i = 0; i < hosts.n_workers; i++) {
		const Store__DiskReport *disk = eligible(s, hosts.workers[i].id);

		if (disk == NULL)
			continue;
		if (c.roomiest == NULL || disk->free_bytes > c.roomiest->free_bytes)
			c.roomiest = disk;
		if (fits(revision->volume, disk) &&
		    (c.best == NULL ||
		     unpromised_bytes(s, disk) > unpromised_bytes(s, c.best)))
			c.best = disk;
	}
	jsl_rollout_deinit(&hosts);
	return c;
}

static void refuse_placement(struct jsl_store *s, struct jsl_store_waiter *w,
			     const Store__Volume *v, const Store__DiskReport *roomiest)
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
			v->size_mb, 2 * (uint64_t)v->size_mb, roomiest->free_bytes >> 20);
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
		       const Store__DiskReport *disk)
{
	struct jsl_store_context context = {
		.reserved = JSL_STATE_VOLUME_COST, .catalog = true, .owner = w->owner};
	Store__Command c = STORE__COMMAND__INIT;

	if (!jsl_store__admit(s, w, &context))
		return;
	v.id = jsl_store__volume_id(s);
	v.generation = jsl_store__volume_id(s);
	v.disk = disk->disk;
	v.worker = disk->worker;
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

bool jsl_store__awaits_takeover(struct jsl_store *s, struct jsl_store_waiter *w,
				const Store__Disk *d)
{
	struct jsl_store_disk_view draft;

	if (d->state != JSL_DISK_STATE(READY))
		jsl_store__refuse(s, w, STORE__CODE__VOLUME_UNAVAILABLE, "the disk %s %s",
				  d->name, jsl_disk_obstacle(d));
	else if (jsl_store__disk_view(s, d, &draft)->problem != NULL)
		jsl_store__refuse(
			s, w, STORE__CODE__VOLUME_UNAVAILABLE,
			"the disk %s is unavailable; an administrator finds the "
			"cause with jsl-client disks",
			d->name);
	return !w->replied;
}

static void place_on_disk(struct jsl_store *s, struct jsl_store_waiter *w,
			  const Store__Volume *v, const Store__Disk *d)
{
	const Store__DiskReport *report = jsl_store__disk_worker(s, d->id);

	if (report == NULL)
		(void)jsl_store__awaits_takeover(s, w, d);
	else if (!jsl_state_disk_has_room(&s->state, d->id))
		jsl_store__refuse(s, w, STORE__CODE__VOLUME_UNAVAILABLE,
				  "the disk %s has %d volumes; choose another one",
				  d->name, JSL_STATE_VOLUMES_PER_DISK);
	else if (!fits(v, report))
		jsl_store__refuse(
			s, w, STORE__CODE__VOLUME_UNAVAILABLE,
			"a volume of %" PRIu32 " MB needs %" PRIu64
			" MB of free space for its data and its mirror, and the disk "
			"%s has %" PRIu64
			" MB; lower volume_mb (--volume-mb), or resize the disk",
			v->size_mb, 2 * (uint64_t)v->size_mb, d->name,
			report->free_bytes >> 20);
	else
		add_record(s, w, *v, report);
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
	const Store__DiskReport *first = jsl_store__disk_reporter(s, v->disk, NULL);
	const Store__DiskReport *second = jsl_store__disk_reporter(s, v->disk, first);
	const Store__Disk *d = jsl_state_disk(&s->state, v->disk);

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
				  first->worker, second->worker, v->worker);
	else if (first == NULL && d != NULL)
		(void)jsl_store__awaits_takeover(s, w, d);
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
	const Store__DiskReport *report = jsl_store__disk_worker(s, v->disk);
	const Store__Disk *d = jsl_state_disk(&s->state, v->disk);
	bool is_due = w->rollout->volume_ticket <= s->outbox.done_ticket;

	if (v->id != 0) {
		w->rollout->volume = v->id;
		if (v->state == JSL_VOLUME_STATE(READY) && report != NULL &&
		    report->worker == v->worker && v->move == NULL)
			return true;
		check_worker(s, w, v);
	} else if (is_due && d != NULL) {
		place_on_disk(s, w, v, d);
	} else if (is_due) {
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

static void follow(struct jsl_store *s, Store__Volume v, uint64_t worker)
{
	v.worker = worker;
	jsl_store__append_volume(s, STORE__COMMAND__KIND__FOLLOW_DISK, v);
}

/* The first worker that reports a disk to a new leader may have only a copy of it. */
static void follow_directory(struct jsl_store *s, const Store__Volume *v, uint64_t worker)
{
	char text[2 * JSL_STORE_TEXT_MAX];

	if (jsl_store__awaits_disks(s) && JSL_RULE(S49_GRACE)) {
		s->session.volumes.looks_again = true;
		return;
	}
	snprintf(text, sizeof(text),
		 "the volume %s changes from worker %" PRIu64 " to worker %" PRIu64
		 ", which now has its directory of volumes",
		 v->name, v->worker, worker);
	if (s->opts.io->warn != NULL)
		s->opts.io->warn(s->opts.arg, text);
	follow(s, *v, worker);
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

/* Appends the next command that @v needs. A new owner of a replicated disk gets its calls
 * while it attaches, so that it prepares their instances meanwhile. */
static void reconcile(struct jsl_store *s, const Store__Volume *v)
{
	const Store__DiskReport *report = jsl_store__disk_worker(s, v->disk);
	const Store__Disk *d = jsl_state_disk(&s->state, v->disk);
	bool is_reported = report != NULL && jsl_store__volume_usage(s, v) != NULL;

	if (d != NULL && d->owner != 0 && d->owner != v->worker)
		follow(s, *v, d->owner);
	else if (report != NULL && !is_reported && jsl_volume_is_deleting(v))
		jsl_store__append_volume(s, STORE__COMMAND__KIND__DROP_VOLUME, *v);
	else if (is_reported && v->state == JSL_VOLUME_STATE(CREATING))
		jsl_store__append_volume(s, STORE__COMMAND__KIND__CONFIRM_VOLUME, *v);
	else if (jsl_volume_is_pending(v) && !jsl_store__volume_is_rolling_out(s, v))
		abandon(s, v);
	else if (report != NULL && report->worker != v->worker)
		follow_directory(s, v, report->worker);
	else if (v->move != NULL)
		jsl_store__advance_move(s, v);
}

void jsl_store__volumes_have_news(struct jsl_store *s)
{
	jsl_store__problems_of_volumes_changed(s);
	s->session.volumes.has_news = true;
	jsl_store__wake(s, &s->session.volumes.waiters);
}

void jsl_store__take_disk(struct jsl_store *s, struct jsl_store_node *n,
			  Store__DiskReport *report)
{
	if (report->has_epoch && jsl_store__disk_reporter(s, report->disk, NULL) == NULL)
		jsl_store__takeovers_wake(s);
	if (jsl_store__set_disk(s, n, report))
		s->session.volumes.lost_at = jsl_store__now(s);
	jsl_store__volumes_have_news(s);
}

void jsl_store__lose_disk(struct jsl_store *s, const Store__DiskReport *report)
{
	if (report == NULL)
		return;
	jsl_store__drop_disk(s, report);
	s->session.volumes.lost_at = jsl_store__now(s);
	jsl_store__volumes_have_news(s);
}

void jsl_store__lose_disks(struct jsl_store *s, const struct jsl_store_node *n)
{
	const Store__DiskReport *report;

	while ((report = jsl_order_get(&s->session.nodes.disks, n->node.id)) != NULL)
		jsl_store__lose_disk(s, report);
}

static void end_former_report(struct jsl_store *s, uint64_t disk)
{
	const Store__DiskReport *report = jsl_store__disk_reporter(s, disk, NULL);
	const Store__Disk *d = jsl_state_disk(&s->state, disk);

	if (report != NULL && report->has_epoch && JSL_RULE(S52_FORMER) &&
	    (d == NULL || d->epoch != report->epoch))
		jsl_store__lose_disk(s, report);
}

void jsl_store__volumes_applied(struct jsl_store *s, const struct jsl_state_effect *e)
{
	if (e->replicated_disk != 0)
		end_former_report(s, e->replicated_disk);
	if (e->has_disk || e->replicated_disk != 0)
		jsl_store__volumes_have_news(s);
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

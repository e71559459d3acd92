/* SPDX-License-Identifier: BSD-2-Clause */
/* The table of a worker's replicated disks, and the actions of their holders. */

#include "config.h"

#include <inttypes.h>
#include <stdio.h>

#include "app/peer/disks/disks_int.h"
#include "app/store/model/machines.h"
#include "base/cleanup.h"
#include "base/clock.h"
#include "base/log.h"
#include "base/util.h"

#define HOOKS_MS  60000		     /* for the shutdown hooks in a handover */
#define RETRY_US  UINT64_C(1000000)  /* after a lack of memory */
#define DETACH_US UINT64_C(10000000) /* that a stopping worker waits for its drivers */
#define COMMIT_US UINT64_C(1000000)  /* and then for the commit of the next owner */

/* ---- queries ---- */

static const struct peer_disk *find(const struct peer_disks *all, uint64_t id)
{
	return all != NULL && id < UINT64_MAX ? jsl_order_get(&all->by_id, id) : NULL;
}

enum peer_disk_use peer_disks_use(const struct peer_disks *all, uint64_t disk)
{
	const struct peer_disk *d = find(all, disk);

	if (d == NULL)
		return PEER_DISK_OPEN;
	if (d->holder.status == JSL_DISK_ATTACHING)
		return PEER_DISK_ATTACHING;
	if (d->holder.status != JSL_DISK_SERVING || d->holder.phase != JSL_HOLDER_OPENED)
		return PEER_DISK_CLOSED;
	return jsl_holder_may_respond(&d->holder, jsl_now_us()) ? PEER_DISK_OPEN
								: PEER_DISK_PAUSED;
}

bool peer_disks_may_respond(const struct peer_disks *all, uint64_t disk)
{
	const struct peer_disk *d = find(all, disk);

	return d == NULL || jsl_holder_may_respond(&d->holder, jsl_now_us());
}

/* ---- the actions of a holder ---- */

static void report(const struct peer_disk *d, uint64_t now_us)
{
	struct jsl_disk_report r = jsl_holder_report(&d->holder, now_us);
	Store__DiskLease lease = STORE__DISK_LEASE__INIT;

	lease.disk = d->record->id;
	lease.epoch = r.epoch;
	lease.sent_us = r.sent_us;
	lease.status = r.status;
	JSL_STORE_SET(&lease, size_gb, d->grown_gb);
	if (d->failure[0] != '\0' &&
	    (r.status == JSL_DISK_FAILED ||
	     (d->record->has_target_gb && d->record->target_gb == d->growing_gb)))
		lease.failure = (char *)d->failure;
	jsl_store_request_lease(d->all->store, &lease);
}

static void log_action(const struct peer_disk *d, enum jsl_holder_action action)
{
	static const char *const texts[JSL_HOLDER_DELETE + 1] = {
		[JSL_HOLDER_ATTACH] = "attaches it",
		[JSL_HOLDER_OPEN] = "serves it",
		[JSL_HOLDER_PAUSE] = "has no lease for it, and pauses its instances",
		[JSL_HOLDER_RESUME] = "has a lease for it again",
		[JSL_HOLDER_CLOSE] = "hands it over",
		[JSL_HOLDER_KILL] = "has lost it, and kills its instances",
		[JSL_HOLDER_DETACH] = "detaches it",
		[JSL_HOLDER_DELETE] = "deletes it",
	};

	jsl_log_write(&d->all->owner->log, JSL_LOG_INFO, "node",
		      "disk %s, epoch %" PRIu64 ": this worker %s", d->record->name,
		      d->holder.epoch, texts[action]);
}

static void on_closed(void *arg)
{
	struct peer_disk *d = arg;

	jsl_holder_done(&d->holder, true);
	disks__wake(d->all);
}

static void close_volumes(struct peer_disk *d, bool kills)
{
	char why[JSL_DISK_NAME_MAX + 64];

	snprintf(why, sizeof(why),
		 kills ? "the worker has lost the disk %s"
		       : "the worker hands the disk %s over",
		 d->record->name);
	peer_volumes_close(d->volumes, why, on_closed, d);
	d->all->callbacks->on_close(d->all->arg, d->record->id, kills, why);
}

static void begin_epoch(struct peer_disk *d, enum disk_job job)
{
	d->is_new = job == DISK_CREATE;
	d->next_job = job;
	d->failure[0] = '\0';
	d->resize_us = d->grown_gb = 0;
}

static void obey(struct peer_disk *d, enum jsl_holder_action action)
{
	bool is_new = d->record->state == JSL_DISK_STATE(CREATING);

	log_action(d, action);
	switch (action) {
	case JSL_HOLDER_ATTACH: begin_epoch(d, is_new ? DISK_CREATE : DISK_ATTACH); break;
	case JSL_HOLDER_DELETE: begin_epoch(d, DISK_DELETE); break;
	case JSL_HOLDER_DETACH: d->next_job = DISK_DETACH; break;
	case JSL_HOLDER_OPEN: peer_volumes_open(d->volumes); break;
	case JSL_HOLDER_PAUSE: peer_volumes_pause(d->volumes, true); break;
	case JSL_HOLDER_RESUME: peer_volumes_pause(d->volumes, false); break;
	default: close_volumes(d, action == JSL_HOLDER_KILL);
	}
	if (d->next_job != DISK_NO_JOB)
		peer_volumes_free(jsl_steal(&d->volumes));
	d->all->callbacks->on_change(d->all->arg);
}

/* Returns when to call this again. */
static uint64_t act(struct peer_disk *d, uint64_t now_us)
{
	const Store__Machines *machines =
		jsl_catalog_machines(jsl_store_catalog(d->all->store));
	enum jsl_holder_action action;

	jsl_holder_set_leaving(&d->holder,
			       d->all->leave_end_us != 0 ||
				       jsl_machine_is_leaving(jsl_machine_find(
					       machines, d->holder.self.id)));
	while ((action = jsl_holder_next(&d->holder, now_us)) != JSL_HOLDER_NONE) {
		if (action == JSL_HOLDER_REPORT)
			report(d, now_us);
		else
			obey(d, action);
	}
	if (d->holder.status == JSL_DISK_SERVING)
		d->served_us = now_us;
	return jsl_min(disk__work(d, now_us), jsl_holder_deadline(&d->holder));
}

/* ---- the table ---- */

static uint64_t close_ms(const struct peer_disks *all)
{
	return all->owner->daemon->conf->queue.drain_ms + HOOKS_MS;
}

static void free_disk(struct peer_disk *d)
{
	jsl_order_remove(&d->all->by_id, d->record->id, d);
	disk__deinit_jobs(d);
	peer_volumes_free(d->volumes);
	jsl_store_release(d->record);
	free(d);
}

static struct peer_disk *add_disk(struct peer_disks *all, uint64_t id, uint64_t boot)
{
	struct peer_disk *d = calloc(1, sizeof(*d));

	if (d == NULL || jsl_order_add(&all->by_id, id, d) < 0) {
		free(d);
		return NULL;
	}
	d->all = all;
	jsl_holder_init(&d->holder, (struct jsl_queue_node){all->owner->self->id, boot},
			close_ms(all));
	disk__init_jobs(d);
	return d;
}

/* Returns false without memory. */
static bool take_view(struct peer_disks *all, const Store__DiskView *view, uint64_t boot)
{
	jsl_autorelease Store__Disk *copy = jsl_store_copy(&view->disk->base);
	struct peer_disk *d = jsl_order_get(&all->by_id, view->disk->id);
	struct jsl_disk_record record = jsl_disk_record_of(view->disk);

	if (copy == NULL || (d == NULL && (d = add_disk(all, copy->id, boot)) == NULL))
		return false;
	if (d->record != NULL && d->record->state == JSL_DISK_STATE(UNADOPTED) &&
	    copy->state != d->record->state)
		d->checked_us = 0; /* its options may be new */
	jsl_store_release(d->record);
	d->record = jsl_steal(&copy);
	d->is_dropped = false;
	d->has_standby = view->has_standby;
	d->holder.self.boot = boot;
	jsl_holder_set_record(&d->holder, &record);
	return true;
}

static void on_disks(void *arg)
{
	struct peer_disks *all = arg;
	const Store__Disks *views = jsl_catalog_disks(jsl_store_catalog(all->store));

	all->lacks_view = false;
	for (size_t i = 0; views != NULL && i < views->n_of; i++)
		all->lacks_view |= !take_view(all, views->of[i], views->boot);
	for (size_t i = 0; i < all->by_id.n; i++) {
		struct peer_disk *d = jsl_order_at(&all->by_id, i);

		d->is_dropped = jsl_disks_find(views, d->record->id) == NULL;
		if (d->is_dropped)
			jsl_holder_set_record(
				&d->holder,
				&(struct jsl_disk_record){.epoch = d->record->epoch});
	}
	disks__wake(all);
}

static void on_lease(void *arg, const Store__DiskLease *lease)
{
	struct peer_disk *d = (struct peer_disk *)find(arg, lease->disk);

	if (d == NULL)
		return;
	jsl_holder_grant(
		&d->holder,
		&(struct jsl_disk_grant){lease->epoch, lease->sent_us, lease->lease_ms});
	disks__wake(arg);
}

static void on_machines(void *arg)
{
	disks__wake(arg);
}

static void report_checks(const struct peer_disks *all)
{
	Store__DiskCheck checks[JSL_DISKS_MAX], *list[JSL_DISKS_MAX];
	Store__DiskChecks message = STORE__DISK_CHECKS__INIT;

	message.of = list;
	message.is_stopping = all->leave_end_us != 0;
	for (size_t i = 0; i < all->by_id.n && message.n_of < JSL_DISKS_MAX; i++) {
		const struct peer_disk *d = jsl_order_at(&all->by_id, i);
		Store__DiskCheck *check = &checks[message.n_of];

		if (d->checked_us == 0 || d->is_dropped)
			continue;
		store__disk_check__init(check);
		check->disk = d->record->id;
		check->problem = (char *)disk__problem(d);
		list[message.n_of++] = check;
	}
	jsl_store_set_checks(all->store, &message);
}

/* A dropped disk gets one attempt to detach it. */
static bool is_finished(const struct peer_disk *d)
{
	return d->is_dropped && d->holder.phase == JSL_HOLDER_IDLE &&
	       d->job == DISK_NO_JOB && d->driver.pid == 0 && d->checker.pid == 0;
}

static void on_timer(evutil_socket_t fd, short what, void *arg)
{
	struct peer_disks *all = arg;
	uint64_t now_us = jsl_now_us();
	uint64_t at_us = all->lacks_view ? now_us + RETRY_US : UINT64_MAX;
	struct timeval tv;

	(void)fd;
	(void)what;
	if (all->lacks_view)
		on_disks(all);
	for (size_t i = all->by_id.n; i-- > 0;) {
		struct peer_disk *d = jsl_order_at(&all->by_id, i);

		at_us = jsl_min(at_us, act(d, now_us));
		if (is_finished(d))
			free_disk(d);
	}
	report_checks(all);
	/* Adding the timer would cancel a wake by the steps above. */
	if (event_pending(all->timer, EV_TIMEOUT, NULL) || at_us == UINT64_MAX)
		return;
	tv = jsl_timeval(at_us - jsl_min(at_us, now_us));
	(void)event_add(all->timer, &tv);
}

/* ---- the stop of the worker ---- */

void peer_disks_leave(struct peer_disks *all)
{
	if (all == NULL)
		return;
	all->leave_end_us = jsl_now_us() + close_ms(all) * 1000 + DETACH_US;
	disks__wake(all);
}

/* This peer may be the leader, and the next one would wait for the lease. */
bool peer_disks_have_left(const struct peer_disks *all, uint64_t now_us)
{
	for (size_t i = 0; all != NULL && i < all->by_id.n; i++) {
		const struct peer_disk *d = jsl_order_at(&all->by_id, i);
		bool awaits_successor = d->has_standby &&
					d->record->owner == d->holder.self.id &&
					now_us < d->served_us + COMMIT_US;

		if (d->holder.status == JSL_DISK_SERVING || awaits_successor)
			return now_us >= all->leave_end_us;
	}
	return true;
}

/* ---- the object ---- */

struct peer_disks *peer_disks_new(struct daemon_node *owner, struct jsl_store *store,
				  struct peer_volumes *own,
				  const struct peer_disks_callbacks *callbacks, void *arg)
{
	struct peer_disks *all = malloc(sizeof(*all));
	struct event *timer = evtimer_new(owner->daemon->base, on_timer, all);

	if (all == NULL || timer == NULL) {
		if (timer != NULL)
			event_free(timer);
		free(all);
		return NULL;
	}
	*all = (struct peer_disks){.owner = owner,
				   .store = store,
				   .own = own,
				   .callbacks = callbacks,
				   .arg = arg,
				   .observer = {.on_machines = on_machines,
						.on_disks = on_disks,
						.on_disk_lease = on_lease,
						.arg = all},
				   .timer = timer};
	jsl_catalog_observe(jsl_store_catalog(store), &all->observer);
	disks__wake(all);
	return all;
}

void peer_disks_free(struct peer_disks *all)
{
	if (all == NULL)
		return;
	jsl_catalog_unobserve(&all->observer);
	while (all->by_id.n > 0)
		free_disk(jsl_order_at(&all->by_id, all->by_id.n - 1));
	jsl_order_deinit(&all->by_id);
	event_free(all->timer);
	free(all);
}

/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The files of a voter on a real loop; see files.h. The keeper steps once in a pass of
 * the loop, however many events it has got. A tick notices what no event reports: room
 * that an operator has made, files that have vanished, and the end of a recovery.
 */

#include "config.h"

#include <assert.h>
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <event2/event.h>

#include "app/daemon/metrics.h"
#include "app/peer/files/files.h"
#include "app/peer/files/files_log.h"
#include "app/transfer/fetch.h"
#include "base/clock.h"
#include "base/util.h"

/* The pause between two scans grows with the directory, so their load is bounded. */
#define SCAN_PAUSE_US	       UINT64_C(5000000)
#define SCAN_PAUSE_PER_FILE_US 1000

/* An action of the keeper that is under way. */
struct task {
	struct peer_files *files; /* NULL: the place is free */
	struct jsl_keeper_action action;
	struct jsl_fetch *fetch;
};

struct peer_files {
	struct peer_files_opts opts;
	struct jsl_disk *disk;
	struct jsl_net net;
	struct files_log log;
	struct event *step, *timer, *tick;
	uint64_t timer_us; /* when it fires; UINT64_MAX: never */
	uint64_t scan_us;  /* when the next periodic scan is due */
	bool listing, started, measuring, scanning;
	struct task tasks[JSL_KEEPER_ACTIONS_MAX];
	char aside[DAEMON_PATH_MAX]; /* damaged-BOOT */
};

static struct jsl_keeper_facts facts_of(const struct peer_files *f)
{
	struct jsl_node_stats stats;

	jsl_node_stats(f->opts.owner->node, &stats);
	return (struct jsl_keeper_facts){
		.now_us = jsl_now_us(),
		.free_bytes = jsl_disk_free_bytes(f->disk),
		.lacking = (stats.conditions & JSL_NODE_LACKING) != 0,
	};
}

void peer_files_poll(struct peer_files *f)
{
	event_active(f->step, EV_TIMEOUT, 0);
}

/* ---- scans (F2) ---- */

static void plan_scan(struct peer_files *f)
{
	uint64_t n_files = jsl_keeper_stats(f->opts.keeper).on_disk.files;

	f->scan_us = jsl_now_us() + SCAN_PAUSE_US + n_files * SCAN_PAUSE_PER_FILE_US;
}

static void on_scanned(void *arg, const struct jsl_disk_result *result)
{
	struct peer_files *f = arg;
	uint64_t n_lost;

	for (size_t i = 0; i < result->n_files; i++)
		jsl_keeper_seen(f->opts.keeper, result->files[i].sha256,
				result->files[i].size);
	if (result->more)
		return;
	f->scanning = false;
	n_lost = jsl_keeper_end_scan(f->opts.keeper, jsl_now_us(), result->err);
	files_log_scan(&f->log, n_lost, result->why);
	plan_scan(f);
	peer_files_poll(f);
}

static void scan_if_due(struct peer_files *f, uint64_t now_us)
{
	if (!f->started || f->scanning ||
	    (now_us < f->scan_us && !jsl_keeper_wants_scan(f->opts.keeper)))
		return;
	f->scanning = jsl_disk_scan(f->disk, on_scanned, f) == 0;
	if (f->scanning)
		jsl_keeper_begin_scan(f->opts.keeper);
}

/* ---- the actions of the keeper ---- */

static void end_task(void *arg, int err, const char *why)
{
	struct task task = *(struct task *)arg;
	struct peer_files *f = task.files;

	*(struct task *)arg = (struct task){0};
	files_log_action(&f->log, &task.action, err, why);
	jsl_keeper_done(f->opts.keeper, jsl_now_us(), &task.action, err);
	peer_files_poll(f);
}

static void on_disk_done(void *arg, const struct jsl_disk_result *result)
{
	end_task(arg, result->err, result->why);
}

static int start_fetch(struct peer_files *f, struct task *t)
{
	t->fetch = jsl_fetch_start(&(struct jsl_fetch_opts){.net = &f->net,
							    .disk = f->disk,
							    .sha256 = t->action.sha256,
							    .size = t->action.size,
							    .done = end_task,
							    .arg = t});
	return t->fetch != NULL ? 0 : -ENOMEM;
}

static int start_action(struct peer_files *f, struct task *t)
{
	const uint8_t *sha256 = t->action.sha256;

	switch (t->action.task) {
	case JSL_KEEPER_FETCH: return start_fetch(f, t);
	case JSL_KEEPER_CHECK: return jsl_disk_check(f->disk, sha256, on_disk_done, t);
	case JSL_KEEPER_DELETE: return jsl_disk_remove(f->disk, sha256, on_disk_done, t);
	case JSL_KEEPER_SET_ASIDE:
		return jsl_disk_set_aside(f->disk, sha256, f->aside, on_disk_done, t);
	}
	return -EINVAL;
}

static void start_task(struct peer_files *f, const struct jsl_keeper_action *action)
{
	size_t i = 0;
	int r;

	while (i < JSL_COUNT(f->tasks) && f->tasks[i].files != NULL)
		i++;
	assert(i < JSL_COUNT(f->tasks));
	f->tasks[i] = (struct task){.files = f, .action = *action};
	r = start_action(f, &f->tasks[i]);
	if (r < 0)
		end_task(&f->tasks[i], r, strerror(-r));
}

/* A timer that fires too early is set again. */
static int set_timer(struct peer_files *f, uint64_t now_us)
{
	uint64_t at = jsl_keeper_deadline(f->opts.keeper), us = at - jsl_min(at, now_us);
	struct timeval tv = jsl_timeval(us);

	if (at >= f->timer_us)
		return 0;
	f->timer_us = at;
	return event_add(f->timer, &tv) < 0 ? -ENOMEM : 0;
}

static void on_step(evutil_socket_t fd, short what, void *arg)
{
	struct peer_files *f = arg;
	struct jsl_keeper_facts facts = facts_of(f);
	struct jsl_keeper_action action;
	int err;

	(void)fd;
	(void)what;
	scan_if_due(f, facts.now_us);
	while (jsl_keeper_next(f->opts.keeper, &facts, &action))
		start_task(f, &action);
	err = jsl_keeper_error(f->opts.keeper);
	if (err == 0)
		err = set_timer(f, facts.now_us);
	if (err < 0)
		f->opts.on_error(f->opts.arg, err);
}

static void on_timer(evutil_socket_t fd, short what, void *arg)
{
	((struct peer_files *)arg)->timer_us = UINT64_MAX;
	on_step(fd, what, arg);
}

/* ---- the start, and the tick ---- */

static void on_listed(void *arg, const struct jsl_disk_result *result)
{
	struct peer_files *f = arg;
	uint64_t now_us = jsl_now_us();

	for (size_t i = 0; i < result->n_files; i++)
		jsl_keeper_found(f->opts.keeper, now_us, result->files[i].sha256,
				 result->files[i].size);
	if (result->more)
		return;
	f->listing = false;
	f->started = result->err == 0;
	if (f->started)
		jsl_keeper_start(f->opts.keeper, now_us);
	else
		files_log_unlisted(&f->log, result->why);
	plan_scan(f);
	peer_files_poll(f);
}

static void list(struct peer_files *f)
{
	if (!f->started && !f->listing)
		f->listing = jsl_disk_list(f->disk, on_listed, f) == 0;
}

static void on_measured(void *arg, const struct jsl_disk_result *result)
{
	(void)result;
	((struct peer_files *)arg)->measuring = false;
	peer_files_poll(arg);
}

static void on_tick(evutil_socket_t fd, short what, void *arg)
{
	struct peer_files *f = arg;
	struct jsl_keeper_stats stats = jsl_keeper_stats(f->opts.keeper);

	(void)fd;
	(void)what;
	list(f);
	if (!f->measuring)
		f->measuring = jsl_disk_measure(f->disk, on_measured, f) == 0;
	files_log_state(&f->log, &stats);
}

/* ---- uploads and readers ---- */

struct jsl_disk *peer_files_disk(const struct peer_files *f)
{
	return f->disk;
}

void peer_files_suspect(struct peer_files *f, const uint8_t *sha256)
{
	jsl_keeper_suspect(f->opts.keeper, jsl_now_us(), sha256);
	peer_files_poll(f);
}

enum jsl_files_verdict peer_files_admit(struct peer_files *f, struct jsl_keeper_upload *u,
					uint64_t size, uint64_t written,
					struct jsl_files_refusal *ret_refusal)
{
	struct jsl_keeper_facts facts = facts_of(f);

	peer_files_poll(f);
	return jsl_keeper_admit(f->opts.keeper, &facts, u, size, written, ret_refusal);
}

void peer_files_sealed(struct peer_files *f, struct jsl_keeper_upload *u,
		       const struct jsl_disk_file *file)
{
	jsl_keeper_sealed(f->opts.keeper, jsl_now_us(), u, file->sha256, file->size);
	peer_files_poll(f);
}

void peer_files_abort(struct peer_files *f, struct jsl_keeper_upload *u,
		      const struct jsl_disk_result *failure)
{
	if (failure != NULL && failure->err != -EBADMSG)
		files_log_upload(&f->log, failure->why);
	jsl_keeper_abort(f->opts.keeper, u);
	peer_files_poll(f);
}

/* ---- the object ---- */

static int open_disk(struct peer_files *f, const char *data_dir)
{
	const struct daemon_node *owner = f->opts.owner;
	char dir[DAEMON_PATH_MAX];

	if (snprintf(f->aside, sizeof(f->aside), "%s/peer-%" PRIu64 "/damaged-%" PRIu64,
		     data_dir, owner->self->id, jsl_wall_us()) >= DAEMON_PATH_MAX ||
	    snprintf(dir, sizeof(dir), "%s/peer-%" PRIu64 "/" JSL_DISK_VOTER_DIR,
		     data_dir, owner->self->id) >= DAEMON_PATH_MAX)
		return -ENAMETOOLONG;
	return jsl_disk_new(&f->disk, &(struct jsl_disk_opts){
					      .base = owner->daemon->base,
					      .dir = dir,
					      .durable = true,
					      .reserve_bytes = jsl_conf_disk_reserve(
						      owner->daemon->conf),
				      });
}

static int make_events(struct peer_files *f, struct event_base *base)
{
	f->step = evtimer_new(base, on_step, f);
	f->timer = evtimer_new(base, on_timer, f);
	f->tick = event_new(base, -1, EV_PERSIST, on_tick, f);
	if (f->step == NULL || f->timer == NULL || f->tick == NULL ||
	    event_add(f->tick, &(struct timeval){.tv_sec = 1}) < 0)
		return -ENOMEM;
	return 0;
}

int peer_files_new(struct peer_files **ret_f, const struct peer_files_opts *opts,
		   const char *data_dir)
{
	struct daemon_node *owner = opts->owner;
	struct peer_files *f = calloc(1, sizeof(*f));
	int r;

	if (f == NULL)
		return -ENOMEM;
	f->opts = *opts;
	f->net = jsl_net_of_node(owner->daemon->base, owner->node, owner->self->id);
	f->log = (struct files_log){.log = &owner->log, .aside = f->aside};
	f->timer_us = UINT64_MAX;
	r = make_events(f, owner->daemon->base);
	if (r == 0)
		r = open_disk(f, data_dir);
	if (r < 0) {
		peer_files_free(f);
		return r;
	}
	list(f);
	*ret_f = f;
	return 0;
}

static void free_event(struct event *ev)
{
	if (ev != NULL)
		event_free(ev);
}

void peer_files_free(struct peer_files *f)
{
	if (f == NULL)
		return;
	for (size_t i = 0; i < JSL_COUNT(f->tasks); i++)
		jsl_fetch_cancel(f->tasks[i].fetch);
	jsl_disk_free(f->disk);
	free_event(f->step);
	free_event(f->timer);
	free_event(f->tick);
	free(f);
}

void peer_files_metrics(const struct peer_files *f, struct evbuffer *out)
{
	uint64_t max_mb = f->opts.owner->daemon->conf->jobs.files_mb;
	struct jsl_keeper_stats s = jsl_keeper_stats(f->opts.keeper);

	jsl_metrics_gauge(out, "files", "Files on this voter's disk", s.on_disk.files);
	jsl_metrics_gauge(out, "files_bytes", "Size of the files on this voter's disk",
			  s.on_disk.bytes);
	jsl_metrics_gauge(out, "files_max_bytes", "Limit of all files, files-mb",
			  max_mb << 20);
	jsl_metrics_gauge(out, "files_disk_free_bytes",
			  "Free space on the disk with the files",
			  jsl_disk_free_bytes(f->disk));
	jsl_metrics_gauge(out, "files_lacking", "Files that this voter has to fetch",
			  s.lacked.files);
	jsl_metrics_gauge(out, "files_lacking_bytes", "Size of the files to fetch",
			  s.lacked.bytes);
	jsl_metrics_counter(out, "files_fetched_total", "Files fetched from other nodes",
			    s.fetched);
	jsl_metrics_counter(out, "files_checked_total", "Files checked by their hash",
			    s.checked);
	jsl_metrics_counter(out, "files_damaged_total", "Files found damaged or missing",
			    s.damaged);
	jsl_metrics_counter(out, "files_deleted_total", "Unused files that were deleted",
			    s.deleted);
}

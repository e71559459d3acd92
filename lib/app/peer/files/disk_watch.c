/* SPDX-License-Identifier: BSD-2-Clause */
/* The state of a worker's disk; see disk_watch.h. A thread of the disk measures it (F6).
 */

#include <inttypes.h>
#include <stdlib.h>

#include <event2/event.h>

#include "app/peer/files/disk_watch.h"
#include "base/clock.h"
#include "base/log.h"

#define PERIOD_S   2
#define FAILURE_US UINT64_C(60000000) /* for which a failure is reported */

enum state { USABLE, FULL, FAILING };

struct disk_watch {
	struct daemon_node *owner;
	const struct jsl_runner *runner;
	struct jsl_disk *disk;
	struct event *timer;
	bool is_measuring;
	enum state state;
	uint64_t failures; /* of the runner, at the last look */
	uint64_t failing_until_us;
};

/* A full disk explains its failures, so the problem ends as soon as there is room. */
static enum state assess(struct disk_watch *w)
{
	uint64_t now_us = jsl_now_us();
	struct jsl_runner_stats stats;

	jsl_runner_stats(w->runner, &stats);
	if (w->state == FULL)
		w->failing_until_us = 0;
	else if (stats.disk_failures != w->failures)
		w->failing_until_us = now_us + FAILURE_US;
	w->failures = stats.disk_failures;
	if (jsl_disk_free_bytes(w->disk) <= jsl_conf_disk_reserve(w->owner->daemon->conf))
		return FULL;
	return now_us < w->failing_until_us ? FAILING : USABLE;
}

static void log_state(const struct disk_watch *w)
{
	const struct jsl_log *log = &w->owner->log;

	if (w->state == USABLE)
		jsl_log_write(log, JSL_LOG_INFO, "files",
			      "the worker's disk has free space and no recent failure");
	else
		jsl_log_write(log, JSL_LOG_WARN, "files",
			      "the worker's disk %s: %" PRIu64
			      " MB are free, and %" PRIu64 " MB must stay free",
			      w->state == FULL
				      ? "has no space for the files of jobs"
				      : "could not store or read a file of a job",
			      jsl_disk_free_bytes(w->disk) >> 20,
			      jsl_conf_disk_reserve(w->owner->daemon->conf) >> 20);
}

static void report(struct disk_watch *w)
{
	enum state state = assess(w);

	if (state == w->state)
		return;
	w->state = state;
	log_state(w);
	jsl_node_set_worker_disk(w->owner->node, state == USABLE);
}

static void on_measured(void *arg, const struct jsl_disk_result *result)
{
	struct disk_watch *w = arg;

	(void)result;
	w->is_measuring = false;
	report(w);
}

static void on_timer(evutil_socket_t fd, short what, void *arg)
{
	struct disk_watch *w = arg;

	(void)fd;
	(void)what;
	if (w->is_measuring) /* a disk that hangs must not hide its failures */
		report(w);
	else
		w->is_measuring = jsl_disk_measure(w->disk, on_measured, w) == 0;
}

struct disk_watch *disk_watch_new(struct daemon_node *owner,
				  const struct jsl_runner *runner, struct jsl_disk *disk)
{
	const struct timeval period = {.tv_sec = PERIOD_S};
	struct disk_watch *w = malloc(sizeof(*w));

	if (w == NULL)
		return NULL;
	*w = (struct disk_watch){.owner = owner, .runner = runner, .disk = disk};
	w->timer = event_new(owner->daemon->base, -1, EV_PERSIST, on_timer, w);
	if (w->timer != NULL && event_add(w->timer, &period) == 0)
		return w;
	disk_watch_free(w);
	return NULL;
}

void disk_watch_free(struct disk_watch *w)
{
	if (w == NULL)
		return;
	if (w->timer != NULL)
		event_free(w->timer);
	jsl_disk_forget(w->disk, w);
	free(w);
}

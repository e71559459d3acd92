/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * All that may wait for the storage of a disk: the verbs of its driver, and the work of
 * its thread. The holder's ATTACH consists of DISK_CREATE for a new disk, DISK_ATTACH and
 * DISK_LOAD.
 */

#include "config.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>

#include <jsl/err.h>

#include "app/peer/disks/disks_int.h"
#include "base/cleanup.h"
#include "base/clock.h"
#include "base/log.h"
#include "base/utf8.h"
#include "base/util.h"

#define PROBE_US	UINT64_C(1000000)
#define RESIZE_AGAIN_US UINT64_C(10000000)
#define CHECK_SOON_US	UINT64_C(5000000)

/* Some applications never sync, and the kernel would wait for half a minute or more. */
#define PROBES_PER_FLUSH 5

/* A repeated text is not logged again. */
static void note(const struct peer_disk *d, char kept[JSL_DISK_TEXT_MAX],
		 const char *text)
{
	if (text != NULL && strcmp(kept, text) != 0)
		jsl_log_write(&d->all->owner->log, JSL_LOG_WARN, "node",
			      "this worker has a problem with the disk %s: %s",
			      d->record->name, text);
	snprintf(kept, JSL_DISK_TEXT_MAX, "%s", text != NULL ? text : "");
}

/* ---- outcomes ---- */

/* The first failure of an epoch is the cause of the others. */
static void end_job(struct peer_disk *d, const char *error)
{
	enum disk_job job = d->job;

	d->job = DISK_NO_JOB;
	disks__wake(d->all);
	if ((job == DISK_RESIZE || job == DISK_PROBE) &&
	    d->holder.phase != JSL_HOLDER_OPENED)
		return; /* its attachment has ended meanwhile */
	if (job == DISK_RESIZE ||
	    (error != NULL && (job == DISK_PROBE || d->failure[0] == '\0')))
		note(d, d->failure, error);
	if (job == DISK_RESIZE) {
		d->grown_gb = error == NULL ? d->growing_gb : 0;
		d->resize_us = error == NULL ? 0 : jsl_now_us() + RESIZE_AGAIN_US;
		d->probe_us = 0;
	} else if (job == DISK_PROBE) {
		if (error != NULL)
			jsl_holder_fail(&d->holder);
	} else if (error == NULL && job <= DISK_ATTACH) {
		d->next_job = job == DISK_CREATE ? DISK_ATTACH : DISK_LOAD;
	} else {
		jsl_holder_done(&d->holder, error == NULL);
	}
}

static void on_verb_end(void *arg, const char *error)
{
	struct peer_disk *d = arg;

	if (d->job == DISK_ATTACH && error == NULL &&
	    !driver_output_dir(&d->driver.out.output, d->dir))
		error = "the driver's attach must print the absolute path of a "
			"directory, and nothing else";
	end_job(d, error);
}

/* ---- the thread ---- */

static bool run_in_thread(struct jsl_task *task)
{
	struct peer_disk *d = jsl_container_of(task, struct peer_disk, task);

	if (d->job == DISK_PROBE && ++d->probes % PROBES_PER_FLUSH == 0)
		peer_volumes_flush(d->all->own, d->dir);
	d->result = d->job == DISK_LOAD ? peer_volumes_load(d->volumes, d->dir, d->is_new)
					: 0;
	if (d->result == 0)
		d->result = peer_volumes_probe(d->dir, &d->available_bytes);
	return false;
}

static void on_thread_end(struct jsl_task *task)
{
	struct peer_disk *d = jsl_container_of(task, struct peer_disk, task);
	char error[JSL_DISK_TEXT_MAX];

	d->probe_us = jsl_now_us() + PROBE_US;
	if (d->result == 0 && d->volumes != NULL)
		peer_volumes_set_space(d->volumes, d->available_bytes);
	if (d->result == -EMEDIUMTYPE)
		snprintf(error, sizeof(error),
			 "the directory %.200s from the driver is not this disk, as its "
			 "file disk-id shows, and stays as it is; check the driver and "
			 "its options",
			 d->dir);
	else
		snprintf(error, sizeof(error), "it cannot write to %.200s: %s", d->dir,
			 jsl_strerror(d->result));
	jsl_utf8_mask_controls(error);
	end_job(d, d->result < 0 ? error : NULL);
}

/* Returns NULL, or why it cannot. */
static const char *submit(struct peer_disk *d)
{
	if (d->job == DISK_LOAD)
		d->volumes =
			peer_volumes_new_on_disk(d->all->own, d->record, d->holder.epoch);
	if (d->volumes == NULL ||
	    (d->threads == NULL &&
	     jsl_threads_new(&d->threads, d->all->owner->daemon->base) < 0))
		return "it is out of memory";
	jsl_threads_submit(d->threads, &d->lane, &d->task);
	return NULL;
}

/* ---- jobs ---- */

static void begin_job(struct peer_disk *d, enum disk_job job)
{
	static const char *const verbs[] = {[DISK_CREATE] = "create",
					    [DISK_ATTACH] = "attach",
					    [DISK_DETACH] = "detach",
					    [DISK_DELETE] = "delete",
					    [DISK_RESIZE] = "resize"};
	const char *error;

	d->job = job;
	d->next_job = DISK_NO_JOB;
	if (job == DISK_RESIZE && d->growing_gb != d->record->target_gb) {
		d->growing_gb = d->record->target_gb;
		d->failure[0] = '\0'; /* of another size */
	}
	if (job >= DISK_LOAD)
		error = submit(d);
	else
		error = driver_run(&d->driver, verbs[job], d->record, d->holder.epoch,
				   job == DISK_RESIZE ? d->growing_gb
						      : d->record->size_gb);
	if (error != NULL)
		end_job(d, error);
}

/* Returns when to call this again, apart from the end of a job. */
static uint64_t begin_due_job(struct peer_disk *d, uint64_t now_us)
{
	bool is_open = d->holder.phase == JSL_HOLDER_OPENED;
	bool must_grow = d->record->has_target_gb && d->record->target_gb != d->grown_gb;

	if (d->job != DISK_NO_JOB)
		return UINT64_MAX;
	if (d->driver.pid != 0)
		return now_us + PROBE_US;
	if (d->next_job != DISK_NO_JOB)
		begin_job(d, d->next_job);
	else if (is_open && must_grow &&
		 (now_us >= d->resize_us || d->growing_gb != d->record->target_gb))
		begin_job(d, DISK_RESIZE);
	else if (is_open && now_us >= d->probe_us)
		begin_job(d, DISK_PROBE);
	else if (is_open)
		return d->probe_us;
	return UINT64_MAX;
}

/* ---- checks ---- */

static void on_check_end(void *arg, const char *error)
{
	struct peer_disk *d = arg;

	note(d, d->problem, error);
	d->checked_us = jsl_now_us();
	disks__wake(d->all);
}

const char *disk__problem(const struct peer_disk *d)
{
	if (d->holder.phase == JSL_HOLDER_KILLING ||
	    (d->driver.pid != 0 && d->driver.has_timed_out))
		return "its last processes on this disk have not ended yet; if this "
		       "lasts, check the storage, or reboot the machine";
	return d->problem[0] != '\0' ? d->problem : NULL;
}

/* The check also lets a driver end the I/O of a fenced attachment, which blocks kills. */
static uint64_t begin_due_check(struct peer_disk *d, uint64_t now_us)
{
	bool is_stuck = d->holder.status == JSL_DISK_FAILED && d->holder.may_be_attached;
	uint64_t at_us =
		d->checked_us +
		(is_stuck || d->problem[0] != '\0' ? CHECK_SOON_US : JSL_DISK_CHECK_US);
	const char *error;

	if (d->checker.pid != 0 || (d->is_dropped && !is_stuck))
		return now_us + CHECK_SOON_US;
	if (d->checked_us != 0 && now_us < at_us)
		return at_us;
	error = driver_run(&d->checker, "check", d->record, d->record->epoch,
			   d->record->size_gb);
	if (error != NULL)
		on_check_end(d, error);
	return UINT64_MAX;
}

uint64_t disk__work(struct peer_disk *d, uint64_t now_us)
{
	uint64_t at_us = begin_due_job(d, now_us);

	return jsl_min(at_us, begin_due_check(d, now_us));
}

void disk__init_jobs(struct peer_disk *d)
{
	d->driver.owner = d->checker.owner = d->all->owner;
	d->driver.arg = d->checker.arg = d;
	d->driver.on_end = on_verb_end;
	d->checker.on_end = on_check_end;
	d->task = (struct jsl_task){.run = run_in_thread, .end = on_thread_end};
	jsl_lane_init(&d->lane);
}

void disk__deinit_jobs(struct peer_disk *d)
{
	driver_deinit(&d->driver);
	driver_deinit(&d->checker);
	jsl_threads_free(d->threads);
}

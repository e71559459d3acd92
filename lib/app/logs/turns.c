/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Decides what the thread does next. A turn writes one batch or reads one file. Reads and
 * writes alternate, and logs and queries go round, so neither a flood nor a long search
 * holds up the others.
 */

#include "config.h"

#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include <event2/event.h>

#include "app/logs/logs_int.h"
#include "base/clock.h"
#include "base/log.h"

#define GATHER_US 10000 /* so that many calls share one write */
#define RETRY_US  1000000

#define logs_of(it) jsl_container_of(it, struct jsl_logs, turn.task)

/* ---- logs that wait ---- */

static void on_delay(evutil_socket_t fd, short what, void *arg)
{
	struct jsl_logs__delay *d = arg;

	(void)fd;
	(void)what;
	jsl_list_splice(&d->logs->due, &d->waiting);
	if (d->logs->is_loaded)
		jsl_logs__next_turn(d->logs);
}

static void delay(struct jsl_logs__delay *d, struct jsl_function_log *log)
{
	const struct timeval tv = jsl_timeval(d->us);

	jsl_list_remove(&log->waiting);
	jsl_list_push_back(&d->waiting, &log->waiting);
	if (!evtimer_pending(d->timer, NULL))
		(void)evtimer_add(d->timer, &tv);
}

static void make_due(struct jsl_function_log *log)
{
	jsl_list_remove(&log->waiting);
	jsl_list_push_back(&log->logs->due, &log->waiting);
}

/* A removal is due at once, so it precedes all writes of a later log with the same key.
 */
void jsl_logs__schedule(struct jsl_function_log *log)
{
	if (log->is_deleted)
		make_due(log);
	else if (jsl_list_empty(&log->waiting))
		delay(&log->logs->fresh, log);
}

/* ---- the ends of turns ---- */

static void warn_of_failure(const struct jsl_logs *l, int err)
{
	if (err == -ENOSPC)
		jsl_log_write(
			l->opts.node_log, JSL_LOG_WARN, "logs",
			"cannot write function logs to %s: the disk is full, and %" PRIu64
			" MB must stay free",
			l->dir, l->opts.files.reserve_bytes >> 20);
	else
		jsl_log_write(l->opts.node_log, JSL_LOG_WARN, "logs",
			      "cannot write function logs to %s: %s", l->dir,
			      strerror(-err));
}

/* Reports only the beginning and the end of an outage. */
static void note_outcome(struct jsl_logs *l, struct jsl_function_log *log, int err)
{
	if (log->is_failing == (err < 0))
		return;
	log->is_failing = err < 0;
	if (err < 0 && l->n_failing++ == 0)
		warn_of_failure(l, err);
	else if (err == 0 && --l->n_failing == 0)
		jsl_log_write(l->opts.node_log, JSL_LOG_INFO, "logs",
			      "function logs are written again");
}

static void end_write(struct jsl_logs *l, struct jsl_logs__turn *t)
{
	struct jsl_function_log *log = t->log;

	jsl_logs_tail_end_write(&log->tail, &t->batch);
	jsl_logs__limit_memory(log);
	if (log->is_deleted)
		return;
	note_outcome(l, log, t->err);
	if (t->err < 0)
		delay(&l->failed, log);
	else if (t->batch.is_partial)
		make_due(log);
}

/* After a failure, the next process finds the files and tries again. */
static void end_removal(struct jsl_logs *l, const struct jsl_logs__turn *t)
{
	if (t->err < 0)
		jsl_log_write(l->opts.node_log, JSL_LOG_WARN, "logs",
			      "cannot delete the log of the function %s in %s: %s",
			      t->log->key.name, l->dir, strerror(-t->err));
	l->n_failing -= t->log->is_failing;
	jsl_logs_close(t->log);
}

/* This calls no callback of the options, so that jsl_logs_free() can use it. */
static void settle_turn(struct jsl_logs *l)
{
	struct jsl_logs__turn *t = &l->turn;

	if (t->kind == JSL_LOGS__LOAD)
		jsl_logs__adopt_files(l, &t->numbers);
	else if (t->kind == JSL_LOGS__WRITE)
		end_write(l, t);
	else if (t->kind == JSL_LOGS__REMOVE)
		end_removal(l, t);
	l->file_bytes = jsl_logs_files_bytes(l->files);
	l->has_read = t->kind == JSL_LOGS__READ;
	t->kind = JSL_LOGS__IDLE;
	t->has_run = false;
}

static void on_turn_end(struct jsl_task *task)
{
	struct jsl_logs *l = logs_of(task);
	bool was_loaded = l->is_loaded;

	settle_turn(l);
	if (l->has_read)
		jsl_logs__end_read(l, l->turn.query, l->turn.err);
	if (!was_loaded)
		jsl_logs_sweep(l);
	jsl_logs__next_turn(l);
}

/* ---- taking turns ---- */

/* In the thread. */
static bool run_turn(struct jsl_task *task)
{
	struct jsl_logs_files *files = logs_of(task)->files;
	struct jsl_logs__turn *t = &logs_of(task)->turn;

	switch (t->kind) {
	case JSL_LOGS__IDLE: break;
	case JSL_LOGS__LOAD: jsl_logs_files_load(files, &t->numbers); break;
	case JSL_LOGS__WRITE:
		t->err = t->batch.n > 0
				 ? jsl_logs_files_append(files, &t->log->key, &t->batch)
				 : -ENOMEM;
		break;
	case JSL_LOGS__REMOVE: t->err = jsl_logs_files_remove(files, &t->log->key); break;
	case JSL_LOGS__READ:
		t->err = jsl_logs_files_read(files, &t->query->log->key, &t->query->page);
		break;
	}
	t->has_run = true;
	return false;
}

/* Prepares a turn for the next log that is due. Returns false if there is none. */
static bool choose_log(struct jsl_logs *l)
{
	struct jsl_logs__turn *t = &l->turn;

	while (t->kind == JSL_LOGS__IDLE && !jsl_list_empty(&l->due)) {
		t->log = jsl_container_of(jsl_list_pop_front(&l->due),
					  struct jsl_function_log, waiting);
		if (t->log->is_deleted) {
			t->kind = JSL_LOGS__REMOVE;
		} else if (!jsl_logs_tail_is_written(&t->log->tail)) {
			t->kind = JSL_LOGS__WRITE;
			jsl_logs_tail_begin_write(&t->log->tail, &t->batch);
		}
	}
	return t->kind != JSL_LOGS__IDLE;
}

static bool choose_query(struct jsl_logs *l)
{
	l->turn.query = jsl_logs__next_query(l);
	if (l->turn.query == NULL)
		return false;
	l->turn.kind = JSL_LOGS__READ;
	return true;
}

static bool choose(struct jsl_logs *l)
{
	if (!l->is_loaded) {
		l->turn.kind = JSL_LOGS__LOAD;
		return true;
	}
	if (l->has_read && choose_log(l))
		return true;
	return choose_query(l) || choose_log(l);
}

void jsl_logs__next_turn(struct jsl_logs *l)
{
	if (l->turn.kind == JSL_LOGS__IDLE && choose(l))
		jsl_threads_submit(l->threads, &l->lane, &l->turn.task);
}

/* ---- starting and stopping ---- */

static bool init_delay(struct jsl_logs__delay *d, struct jsl_logs *l, uint64_t us)
{
	*d = (struct jsl_logs__delay){
		.logs = l, .timer = evtimer_new(l->opts.base, on_delay, d), .us = us};
	jsl_list_init(&d->waiting);
	return d->timer != NULL;
}

int jsl_logs__turns_init(struct jsl_logs *l)
{
	l->turn.task = (struct jsl_task){.run = run_turn, .end = on_turn_end};
	l->turn.numbers = l->numbers;
	jsl_lane_init(&l->lane);
	jsl_list_init(&l->due);
	l->dir = strdup(l->opts.files.dir);
	l->files = jsl_logs_files_new(&l->opts.files);
	if (l->dir == NULL || l->files == NULL || !init_delay(&l->fresh, l, GATHER_US) ||
	    !init_delay(&l->failed, l, RETRY_US))
		return -ENOMEM;
	return jsl_threads_new(&l->threads, l->opts.base);
}

static void finish_turn_here(struct jsl_logs *l)
{
	if (!l->turn.has_run)
		(void)run_turn(&l->turn.task);
	settle_turn(l);
}

static void flush(struct jsl_logs *l)
{
	finish_turn_here(l);
	if (!l->is_loaded) /* no sweep has allowed the use of the disk */
		return;
	jsl_list_splice(&l->due, &l->fresh.waiting);
	jsl_list_splice(&l->due, &l->failed.waiting);
	while (choose_log(l))
		finish_turn_here(l);
	if (l->n_failing == 0)
		jsl_logs_files_mark_stop(l->files, &l->numbers, l->has_readers);
}

void jsl_logs__turns_deinit(struct jsl_logs *l)
{
	if (l->threads != NULL) {
		jsl_threads_free(l->threads);
		flush(l);
	}
	if (l->fresh.timer != NULL)
		event_free(l->fresh.timer);
	if (l->failed.timer != NULL)
		event_free(l->failed.timer);
	jsl_logs_files_free(l->files);
	free(l->dir);
}

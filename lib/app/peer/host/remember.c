/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Keeps the file of remembered versions up to date (W28). A thread writes it, so that the
 * loop never waits for the disk (F6).
 *
 * The file keeps its old content until restore.c has passed that on to the pool. It is
 * written for the last time when the worker begins to stop.
 */

#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>

#include <jsl/err.h>

#include "app/disk/threads.h"
#include "app/peer/host/host_int.h"
#include "base/format.h"
#include "base/log.h"
#include "base/siphash.h"

#define PAUSE_US   UINT64_C(250000)   /* between two looks at the pool */
#define REORDER_US UINT64_C(30000000) /* before a write that changes only the order */

struct host_remember {
	struct host *host;
	char *path;
	struct jsl_threads *threads;
	struct jsl_lane lane;
	uint64_t look_us, written_us;
	uint64_t digest;       /* of the list that was written last */
	struct memo_list last; /* taken when the worker began to stop */
	bool has_warned;

	/* These belong to the thread while `is_writing`. */
	bool is_writing;
	struct jsl_task task;
	struct memo_list list;
	int err;
};

static bool write_in_thread(struct jsl_task *task)
{
	struct host_remember *r = jsl_container_of(task, struct host_remember, task);

	r->err = memo_file_write(r->path, &r->list);
	return false;
}

static void on_written(struct jsl_task *task)
{
	struct host_remember *r = jsl_container_of(task, struct host_remember, task);

	r->is_writing = false;
	if (r->err < 0 && !r->has_warned)
		jsl_log_write(&r->host->owner->log, JSL_LOG_WARN, "node",
			      "cannot write %s: %s. After a restart, some functions will "
			      "start only when they are called.",
			      r->path, jsl_strerror(r->err));
	r->has_warned = r->err < 0;
}

static int list_memos(const struct host *h, bool with_starting, struct memo_list *list)
{
	struct jsl_node_stats stats;

	free(list->memos);
	list->memos = calloc(jsl_pool_versions(h->pool) + 1, sizeof(*list->memos));
	if (list->memos == NULL)
		return -ENOMEM;
	jsl_node_stats(h->node, &stats);
	list->history = stats.history;
	list->n = jsl_pool_memos(h->pool, with_starting, list->memos);
	return 0;
}

/* Of the versions and their states, in any order. */
static uint64_t digest_of(const struct memo_list *list)
{
	static const uint8_t key[16];
	uint64_t sum = 0;

	for (size_t i = 0; i < list->n; i++) {
		uint64_t words[] = {list->history, list->memos[i].number,
				    list->memos[i].asleep};

		sum += jsl_siphash(key, words, sizeof(words));
	}
	return sum;
}

static bool is_outdated(const struct host_remember *r, uint64_t now_us)
{
	bool was_called = r->list.n > 0 && r->list.memos[0].used_us > r->written_us;

	return digest_of(&r->list) != r->digest ||
	       ((was_called || r->err < 0) && now_us >= r->written_us + REORDER_US);
}

uint64_t host__remember(struct host *h, uint64_t now_us)
{
	struct host_remember *r = h->remember;

	if (r == NULL || h->phase != HOST_SERVING || h->restore.list.memos != NULL)
		return UINT64_MAX;
	if (now_us < r->look_us)
		return r->look_us;
	r->look_us = now_us + PAUSE_US;
	/* A start may be the cause of a crash, so it must not be repeated unasked. */
	if (r->is_writing || list_memos(h, false, &r->list) < 0)
		return r->look_us;
	if (is_outdated(r, now_us)) {
		r->digest = digest_of(&r->list);
		r->written_us = now_us;
		r->is_writing = true;
		jsl_threads_submit(r->threads, &r->lane, &r->task);
	}
	return UINT64_MAX;
}

void host__remember_last(struct host *h)
{
	if (h->remember != NULL && h->restore.list.memos == NULL)
		(void)list_memos(h, true, &h->remember->last);
}

int host_open_memos(struct host *h, const char *data_dir)
{
	struct host_remember *r = h->remember = calloc(1, sizeof(*r));
	int err;

	if (r == NULL)
		return -ENOMEM;
	r->host = h;
	r->task = (struct jsl_task){.run = write_in_thread, .end = on_written};
	jsl_lane_init(&r->lane);
	r->path = jsl_format("%s/instances-%" PRIu64, data_dir, h->owner->self->id);
	if (r->path == NULL)
		return -ENOMEM;
	err = memo_file_read(r->path, &h->restore.list);
	r->digest = digest_of(&h->restore.list);
	if (err < 0 && err != -ENOENT) {
		jsl_log_write(
			&h->owner->log, JSL_LOG_WARN, "node",
			"cannot read %s: %s. Functions will start when they are called.",
			r->path,
			err == -EBADMSG ? "the file is damaged" : jsl_strerror(err));
		r->err = err;
	}
	return jsl_threads_new(&r->threads, h->owner->daemon->base);
}

void host__close_memos(struct host *h)
{
	struct host_remember *r = h->remember;

	if (r == NULL)
		return;
	jsl_threads_free(r->threads);
	if (r->last.memos != NULL && (r->last.n > 0 || r->digest != 0 || r->is_writing))
		(void)memo_file_write(r->path, &r->last);
	free(r->last.memos);
	free(r->list.memos);
	free(r->path);
	free(r);
}

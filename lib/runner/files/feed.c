/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Files in pieces; see feed.h. A process that waits for a disk does not die at once. So
 * an ended feed stays in the list until its process has gone.
 */

#include "config.h"

#include <assert.h>
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdlib.h>
#include <unistd.h>

#include <jsl/err.h>

#include "base/cleanup.h"
#include "base/log.h"
#include "base/util.h"
#include "io/release.h"
#include "runner/box/box_proto.h"
#include "runner/files/feed.h"

enum { PIECE_MAX = 1 << 16 }; /* what a pipe holds */

struct jsl_runner__feed {
	struct jsl_list link; /* in feeds->all */
	struct jsl_runner__feeds *feeds;
	struct jsl_runner__child child;
	int fd;		 /* the pipe; -1: the feed has ended */
	struct event ev; /* of the pipe; after the end, of the pidfd */
	uint64_t size, done;
	jsl_runner__feed_fn fn;
	void *arg;
	char piece[PIECE_MAX];
};

static void on_pipe(evutil_socket_t fd, short what, void *arg)
{
	struct jsl_runner__feed *f = arg;
	size_t max = (size_t)jsl_min(f->size - f->done, PIECE_MAX);
	ssize_t n = max > 0 ? read(fd, f->piece, max) : 0;

	if (n < 0 && (errno == EAGAIN || errno == EINTR) && (what & EV_TIMEOUT) == 0) {
		jsl_runner__feed_next(f);
	} else if (n > 0 || max == 0) {
		f->done += (size_t)n;
		f->fn(f->arg, &(struct jsl_bytes){f->piece, (size_t)n});
	} else {
		jsl_log_write(&f->feeds->host->log, JSL_LOG_WARN, "runner",
			      "cannot read a file of a job: %s after %" PRIu64
			      " of %" PRIu64 " bytes",
			      n == 0 ? "it ends" : "the disk is silent", f->done,
			      f->size);
		f->feeds->host->stats.disk_failures++;
		f->fn(f->arg, NULL);
	}
}

void jsl_runner__feed_extend(struct jsl_runner__feed *f, uint64_t size)
{
	f->size += size;
}

void jsl_runner__feed_next(struct jsl_runner__feed *f)
{
	struct timeval silence = jsl_runner__timeval(JSL_RUNNER__SILENCE_MS);

	if (f->done == f->size)
		event_active(&f->ev, EV_READ, 0);
	else if (!event_pending(&f->ev, EV_READ, NULL))
		(void)event_add(&f->ev, &silence);
}

static int spawn(struct jsl_runner__feed *f, const struct jsl_runner__helper *helper,
		 int in)
{
	int ends[2], err;

	if (pipe2(ends, O_CLOEXEC) < 0)
		return -errno;
	f->fd = ends[0];
	err = fcntl(f->fd, F_SETFL, O_NONBLOCK) < 0
		      ? -errno
		      : jsl_runner__start_helper(f->feeds->host, &f->child, helper, in,
						 ends[1]);
	(void)close(ends[1]);
	return err;
}

int jsl_runner__feed_of(struct jsl_runner__feed **ret_feed,
			struct jsl_runner__feeds *feeds,
			const struct jsl_runner__helper *helper, int in, uint64_t size,
			jsl_runner__feed_fn fn, void *arg)
{
	struct jsl_runner__feed *f = calloc(1, sizeof(*f));
	int err;

	if (f == NULL)
		return -ENOMEM;
	f->feeds = feeds;
	f->fd = -1;
	f->size = size;
	f->fn = fn;
	f->arg = arg;
	err = spawn(f, helper, in);
	if (err != 0) {
		jsl_io_close(&f->fd);
		free(f);
		return err;
	}
	event_assign(&f->ev, feeds->host->base, f->fd, EV_READ, on_pipe, f);
	jsl_list_push_back(&feeds->all, &f->link);
	*ret_feed = f;
	return 0;
}

int jsl_runner__feed_new(struct jsl_runner__feed **ret_feed,
			 struct jsl_runner__feeds *feeds, const char *path, uint64_t size,
			 jsl_runner__feed_fn fn, void *arg)
{
	const struct jsl_runner__helper feed = {.mode = JSL_BOX_FEED, .path = path};
	int err = jsl_runner__feed_of(ret_feed, feeds, &feed, -1, size, fn, arg);

	if (err != 0)
		jsl_log_write(&feeds->host->log, JSL_LOG_WARN, "runner",
			      "cannot read %s: %s", path, jsl_strerror(err));
	return err;
}

static void reap(struct jsl_runner__feed *f, int wait_ms)
{
	assert(f->fd < 0);
	event_del(&f->ev);
	(void)jsl_runner__child_reap(&f->child, wait_ms);
	jsl_io_close(&f->child.pidfd);
	jsl_list_remove(&f->link);
	free(f);
}

static void on_gone(evutil_socket_t fd, short what, void *arg)
{
	(void)fd;
	(void)what;
	reap(arg, 0);
}

void jsl_runner__feed_end(struct jsl_runner__feed **feed)
{
	struct jsl_runner__feed *f = jsl_steal(feed);

	if (f == NULL)
		return;
	event_del(&f->ev);
	jsl_io_close(&f->fd);
	jsl_runner__child_kill(&f->child);
	event_assign(&f->ev, f->feeds->host->base, f->child.pidfd, EV_READ, on_gone, f);
	(void)event_add(&f->ev, NULL);
}

void jsl_runner__feeds_init(struct jsl_runner__feeds *feeds,
			    struct jsl_runner__host *host)
{
	feeds->host = host;
	jsl_list_init(&feeds->all);
}

void jsl_runner__feeds_deinit(struct jsl_runner__feeds *feeds)
{
	jsl_list_foreach_safe (it, &feeds->all)
		reap(jsl_container_of(it, struct jsl_runner__feed, link),
		     JSL_RUNNER__REAP_MS);
}

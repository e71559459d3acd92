/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * A stream in a temporary file; see spool.h. The bytes reach the process through a
 * socket, where a write raises no SIGPIPE. A feed brings its answer.
 */

#include "config.h"

#include <errno.h>
#include <event2/buffer.h>
#include <stdlib.h>
#include <sys/socket.h>

#include "base/cleanup.h"
#include "base/format.h"
#include "base/util.h"
#include "io/release.h"
#include "runner/box/box_proto.h"
#include "runner/files/spool.h"

enum { AHEAD_MAX = 1 << 16 }; /* bytes that wait for the process */

struct jsl_runner__spool {
	struct jsl_runner__tempdirs *dirs;
	int lock; /* see tempdir.h */
	char *path;
	int fd; /* to the process; -1: it gets no more */
	struct event writable;
	struct evbuffer *ahead;
	bool closed;
	struct jsl_runner__feed *answer;
	jsl_runner__spool_fn fn;
	void *arg;
};

static void on_answer(void *arg, const struct jsl_bytes *piece)
{
	struct jsl_runner__spool *s = arg;
	int err = piece != NULL ? -*(const uint8_t *)piece->data : -EIO;

	if (err == 0 && (!s->closed || evbuffer_get_length(s->ahead) > 0))
		err = -EIO;
	jsl_runner__feed_end(&s->answer);
	s->fn(s->arg, err != 0 ? err : JSL_SPOOL_WRITTEN);
}

/** The process has all bytes, or takes no more. Its answer says which. */
static void await_answer(struct jsl_runner__spool *s)
{
	event_del(&s->writable);
	jsl_io_close(&s->fd);
	jsl_runner__feed_next(s->answer);
}

/** Send what the socket takes now. Returns OPEN or BEHIND. */
static int flush(struct jsl_runner__spool *s)
{
	struct timeval silence = jsl_runner__timeval(JSL_RUNNER__SILENCE_MS);
	struct evbuffer_iovec piece;
	ssize_t n = 0;

	if (s->fd < 0)
		return JSL_SPOOL_BEHIND;
	while (n >= 0 && evbuffer_get_length(s->ahead) > 0) {
		(void)evbuffer_peek(s->ahead, -1, NULL, &piece, 1);
		n = send(s->fd, piece.iov_base, piece.iov_len,
			 MSG_DONTWAIT | MSG_NOSIGNAL);
		if (n > 0)
			(void)evbuffer_drain(s->ahead, (size_t)n);
	}
	if (n < 0 && (errno == EAGAIN || errno == EINTR))
		(void)event_add(&s->writable, &silence);
	else if (n < 0 || s->closed)
		await_answer(s);
	return evbuffer_get_length(s->ahead) < AHEAD_MAX ? JSL_SPOOL_OPEN
							 : JSL_SPOOL_BEHIND;
}

static void on_writable(evutil_socket_t fd, short what, void *arg)
{
	struct jsl_runner__spool *s = arg;

	(void)fd;
	s->fn(s->arg, (what & EV_WRITE) != 0 ? flush(s) : -ETIMEDOUT);
}

static int spawn(struct jsl_runner__spool *s, struct jsl_runner__feeds *feeds)
{
	char reserve[JSL_DECIMAL_MAX];
	const struct jsl_runner__helper helper = {
		.mode = JSL_BOX_SPOOL, .path = s->path, .option = reserve};
	int ends[2], err;

	if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends) < 0)
		return -errno;
	s->fd = ends[0];
	event_assign(&s->writable, s->dirs->host->base, s->fd, EV_WRITE, on_writable, s);
	(void)jsl_decimal(s->dirs->reserve_bytes, reserve);
	err = jsl_runner__feed_of(&s->answer, feeds, &helper, ends[1], 1, on_answer, s);
	(void)close(ends[1]);
	return err;
}

int jsl_runner__spool_new(struct jsl_runner__spool **ret_spool,
			  struct jsl_runner__tempdirs *dirs,
			  struct jsl_runner__feeds *feeds, jsl_runner__spool_fn fn,
			  void *arg)
{
	jsl_autofree char *dir = NULL;
	struct jsl_runner__spool *s = malloc(sizeof(*s));
	int err;

	if (s == NULL)
		return -ENOMEM;
	*s = (struct jsl_runner__spool){.dirs = dirs, .fd = -1, .fn = fn, .arg = arg};
	s->lock = jsl_runner__tempdir_create(dirs, &dir);
	err = s->lock < 0 ? s->lock : 0;
	if (err == 0) {
		s->path = jsl_format("%s/spool", dir);
		s->ahead = evbuffer_new();
		err = s->path != NULL && s->ahead != NULL ? spawn(s, feeds) : -ENOMEM;
	}
	if (err != 0)
		jsl_runner__spool_free(&s);
	else
		*ret_spool = s;
	return err;
}

void jsl_runner__spool_free(struct jsl_runner__spool **spool)
{
	struct jsl_runner__spool *s = jsl_steal(spool);

	if (s == NULL)
		return;
	if (s->fd >= 0)
		event_del(&s->writable);
	jsl_runner__feed_end(&s->answer);
	jsl_io_close(&s->fd);
	if (s->ahead != NULL)
		evbuffer_free(s->ahead);
	if (s->lock >= 0)
		jsl_runner__tempdir_release(s->dirs, s->lock);
	jsl_runner__kick(s->dirs->host);
	free(s->path);
	free(s);
}

int jsl_runner__spool_add(struct jsl_runner__spool *s, struct jsl_bytes bytes)
{
	return evbuffer_add(s->ahead, bytes.data, bytes.len) == 0 ? flush(s) : -ENOMEM;
}

void jsl_runner__spool_close(struct jsl_runner__spool *s)
{
	s->closed = true;
	(void)flush(s);
}

const char *jsl_runner__spool_path(const struct jsl_runner__spool *s)
{
	return s->path;
}

/* SPDX-License-Identifier: BSD-2-Clause */
/* Starts jsl-writer and talks to it; see writer.h. */

#include "config.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <event2/buffer.h>
#include <event2/event.h>

#include "io/release.h"
#include "io/sock.h"
#include "io/writer.h"

enum { PARKED_FD = 64, ANSWERS_MAX = 8 /* in one read */ };

struct jsl_io_writer {
	int fd;
	pid_t owner; /* after fork(), the child sends nothing */
	struct event *readable, *writable;
	struct evbuffer *out;
	struct jsl_writer_answer in[ANSWERS_MAX];
	size_t in_len; /* bytes */
	jsl_io_writer_fn fn;
	void *arg;
};

/*
 * Only system calls: the program may have threads. A descriptor of -1 becomes /dev/null.
 * In a tree without one it becomes the directory, to which nothing can be written either.
 */
static void __attribute__((noreturn)) run_child(const char *path,
						const int fds[JSL_WRITER_FDS])
{
	char *const argv[] = {(char *)path, (char *)JSL_WRITER_ARG, NULL}, *const env[] =
										   {NULL};
	int parked[JSL_WRITER_FDS], null = open("/dev/null", O_RDWR | O_CLOEXEC);

	if (null < 0)
		null = fds[JSL_WRITER_FD_DIR];
	for (int i = 0; i < JSL_WRITER_FDS; i++)
		parked[i] =
			fcntl(fds[i] >= 0 ? fds[i] : null, F_DUPFD_CLOEXEC, PARKED_FD);
	for (int i = 0; i < JSL_WRITER_FDS; i++)
		if (dup2(parked[i], i) < 0)
			_exit(127);
	(void)syscall(SYS_close_range, (unsigned int)JSL_WRITER_FDS, ~0U, 0);
	(void)setsid(); /* Ctrl-C in a terminal is not for the writer */
	(void)execve(path, argv, env);
	_exit(127);
}

/*
 * The writer is no child of the program, so the program gets no SIGCHLD, and waitpid(-1)
 * does not see it. Its parent ends at once, without a signal.
 */
static int start(const char *path, const int fds[JSL_WRITER_FDS])
{
	sigset_t all, old;
	long pid;

	sigfillset(&all);
	(void)sigprocmask(SIG_BLOCK, &all, &old); /* handlers are the program's */
	pid = syscall(SYS_clone, 0, NULL, NULL, NULL, NULL);
	if (pid == 0) {
		if (syscall(SYS_clone, SIGCHLD, NULL, NULL, NULL, NULL) != 0)
			_exit(0);
		for (int sig = 1; sig < NSIG; sig++)
			(void)signal(sig, SIG_DFL);
		(void)sigprocmask(SIG_SETMASK, &old, NULL);
		run_child(path, fds);
	}
	(void)sigprocmask(SIG_SETMASK, &old, NULL);
	if (pid < 0)
		return -errno;
	while (waitpid((pid_t)pid, NULL, __WALL) < 0 && errno == EINTR)
		;
	return 0;
}

static void end(struct jsl_io_writer *w)
{
	(void)event_del(w->readable);
	(void)event_del(w->writable);
	w->fn(w->arg, JSL_WRITER_ENDED, -EPIPE);
}

static void on_readable(evutil_socket_t fd, short what, void *arg)
{
	struct jsl_io_writer *w = arg;
	ssize_t n = read(fd, (char *)w->in + w->in_len, sizeof(w->in) - w->in_len);
	size_t whole;

	(void)what;
	if (n < 0 && (errno == EAGAIN || errno == EINTR))
		return;
	if (n <= 0) {
		end(w);
		return;
	}
	w->in_len += (size_t)n;
	whole = w->in_len / sizeof(w->in[0]);
	for (size_t i = 0; i < whole; i++)
		w->fn(w->arg, w->in[i].number, (int)w->in[i].err);
	w->in_len %= sizeof(w->in[0]);
	memmove(w->in, w->in + whole, w->in_len);
}

/* Returns 0 when all commands are sent; -EAGAIN; -EPIPE if the writer has ended. */
static int flush(struct jsl_io_writer *w)
{
	while (evbuffer_get_length(w->out) > 0) {
		ssize_t n = jsl_io__send(w->fd, w->out);

		if (n < 0)
			return (int)n;
		(void)evbuffer_drain(w->out, (size_t)n);
	}
	return 0;
}

static void on_writable(evutil_socket_t fd, short what, void *arg)
{
	struct jsl_io_writer *w = arg;
	int r = flush(w);

	(void)fd;
	(void)what;
	if (r == -EPIPE || r == -ECONNRESET)
		return; /* reading shows the end, after the writer's reason for it */
	if (r < 0 && (r != -EAGAIN || event_add(w->writable, NULL) < 0))
		end(w);
}

static int new_events(struct jsl_io_writer *w, struct event_base *base)
{
	w->out = evbuffer_new();
	w->readable = event_new(base, w->fd, EV_READ | EV_PERSIST, on_readable, w);
	w->writable = event_new(base, w->fd, EV_WRITE, on_writable, w);
	if (w->out == NULL || w->readable == NULL || w->writable == NULL)
		return -ENOMEM;
	return event_add(w->readable, NULL) < 0 ? -ENOMEM : 0;
}

int jsl_io_writer_new(struct jsl_io_writer **ret_w, struct event_base *base,
		      const char *path, int dir_fd, const struct jsl_io_lock *lock,
		      jsl_io_writer_fn fn, void *arg)
{
	struct jsl_io_writer *w = calloc(1, sizeof(*w));
	int ends[2] = {-1, -1}, r = 0;

	if (w == NULL)
		return -ENOMEM;
	*w = (struct jsl_io_writer){.fd = -1, .owner = getpid(), .fn = fn, .arg = arg};
	if (access(path, X_OK) < 0 ||
	    socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends) < 0)
		r = -errno;
	w->fd = ends[0];
	if (r == 0)
		r = start(path, (const int[JSL_WRITER_FDS]){-1, -1, -1, ends[1], dir_fd,
							    lock->fd, lock->record_fd});
	jsl_io_close(&ends[1]);
	if (r == 0 && fcntl(w->fd, F_SETFL, O_NONBLOCK) < 0)
		r = -errno;
	if (r == 0)
		r = new_events(w, base);
	if (r < 0) {
		jsl_io_writer_free(w);
		return r;
	}
	*ret_w = w;
	return 0;
}

void jsl_io_writer_wait(struct jsl_io_writer *w, int ms)
{
	struct pollfd end = {.fd = w->fd, .events = POLLRDHUP};

	if (w->owner != getpid() || flush(w) < 0 || shutdown(w->fd, SHUT_WR) < 0)
		return;
	while (poll(&end, 1, ms) < 0 && errno == EINTR)
		;
}

void jsl_io_writer_free(struct jsl_io_writer *w)
{
	if (w == NULL)
		return;
	jsl_io_event_free(w->readable);
	jsl_io_event_free(w->writable);
	if (w->out != NULL && w->owner == getpid())
		(void)flush(w);
	if (w->out != NULL)
		evbuffer_free(w->out);
	jsl_io_close(&w->fd);
	free(w);
}

int jsl_io_writer_send(struct jsl_io_writer *w, const struct jsl_writer_command *c,
		       const void *data)
{
	if (evbuffer_expand(w->out, sizeof(*c) + (size_t)c->len) < 0)
		return -ENOMEM;
	event_active(w->writable, EV_WRITE, 0); /* at the end of this pass of the loop */
	(void)evbuffer_add(w->out, c, sizeof(*c));
	if (c->len > 0)
		(void)evbuffer_add(w->out, data, (size_t)c->len);
	return 0;
}

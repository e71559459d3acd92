/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Calls from other threads. A call is two pointers, which a thread writes into a pipe.
 * The kernel writes so few bytes in one piece, so this needs no lock, and works in a
 * signal handler as well.
 */

#include "config.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <unistd.h>

#include <event2/event.h>

#include "io/release.h"
#include "node/node_int.h"

#define CALLS 32 /* per wake-up, so that other events get their turn */

struct call {
	void (*fn)(void *arg);
	void *arg;
};

_Static_assert(sizeof(struct call) <= PIPE_BUF, "written in one piece");

static void on_calls(evutil_socket_t fd, short what, void *arg)
{
	struct jsl_node *n = arg;
	struct call calls[CALLS];
	ssize_t len = read(fd, calls, sizeof(calls));
	bool freed = false;

	(void)what;
	jsl_node__watch_free(n, &freed);
	for (size_t i = 0; !freed && (ssize_t)((i + 1) * sizeof(*calls)) <= len; i++)
		calls[i].fn(calls[i].arg);
	if (!freed)
		jsl_node__watch_free(n, NULL);
}

int jsl_node__calls_init(struct jsl_node *n)
{
	if (pipe2(n->call_fds, O_CLOEXEC | O_NONBLOCK) < 0)
		return -errno;
	n->has_pipe = true;
	n->call_event =
		event_new(n->base, n->call_fds[0], EV_READ | EV_PERSIST, on_calls, n);
	return n->call_event != NULL && event_add(n->call_event, NULL) == 0 ? 0 : -ENOMEM;
}

void jsl_node__calls_deinit(struct jsl_node *n)
{
	jsl_io_event_free(n->call_event);
	for (int i = 0; n->has_pipe && i < 2; i++)
		close(n->call_fds[i]);
}

int jsl_node_call(struct jsl_node *n, void (*fn)(void *arg), void *arg)
{
	const struct call call = {fn, arg};
	int before = errno, r = 0;
	ssize_t len;

	if (fn == NULL)
		return -EINVAL;
	do
		len = write(n->call_fds[1], &call, sizeof(call));
	while (len < 0 && errno == EINTR);
	if (len < 0)
		r = -errno;
	errno = before; /* of the code that a signal handler interrupts */
	return r;
}

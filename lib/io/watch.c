/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * A group of descriptors is an epoll instance of its own, which the loop watches; see
 * watch.h. The kernel moves each reported descriptor to the end of its ready list.
 */

#include "config.h"

#include <errno.h>
#include <stdlib.h>

#include "io/release.h"
#include "io/watch.h"

struct jsl_io_watches {
	int fd;
	struct event *ev;
	/* The events of this turn. Closing a watch clears its data.ptr. */
	struct epoll_event turn[JSL_IO_WATCH_TURN];
	int n_turn;
};

static void on_ready(evutil_socket_t fd, short what, void *arg)
{
	struct jsl_io_watches *g = arg;

	(void)what;
	g->n_turn = epoll_wait(fd, g->turn, JSL_IO_WATCH_TURN, 0);
	for (int i = 0; i < g->n_turn; i++) {
		struct jsl_io_watch *w = g->turn[i].data.ptr;

		if (w != NULL)
			w->ready(w, g->turn[i].events);
	}
	g->n_turn = 0;
}

int jsl_io_watches_new(struct jsl_io_watches **ret_g, struct event_base *base)
{
	struct jsl_io_watches *g = calloc(1, sizeof(*g));
	int err = -ENOMEM;

	if (g == NULL)
		return -ENOMEM;
	g->fd = epoll_create1(EPOLL_CLOEXEC);
	if (g->fd < 0) {
		err = -errno;
		goto fail;
	}
	g->ev = event_new(base, g->fd, EV_READ | EV_PERSIST, on_ready, g);
	if (g->ev == NULL || event_add(g->ev, NULL) < 0)
		goto fail;
	*ret_g = g;
	return 0;
fail:
	jsl_io_watches_free(g);
	return err;
}

void jsl_io_watches_free(struct jsl_io_watches *g)
{
	if (g == NULL)
		return;
	jsl_io_event_free(g->ev);
	jsl_io_close(&g->fd);
	free(g);
}

int jsl_io_watch_set(struct jsl_io_watches *g, struct jsl_io_watch *w, uint32_t events)
{
	struct epoll_event e = {.events = events != 0 ? events : EPOLLONESHOT,
				.data.ptr = w};

	if (e.events == w->events)
		return 0;
	if (epoll_ctl(g->fd, w->events != 0 ? EPOLL_CTL_MOD : EPOLL_CTL_ADD, w->fd, &e) <
	    0)
		return -errno;
	w->events = e.events;
	return 0;
}

void jsl_io_watch_close(struct jsl_io_watches *g, struct jsl_io_watch *w)
{
	/* close() alone would leave it in the group while a new child has a copy. */
	if (w->events != 0)
		(void)epoll_ctl(g->fd, EPOLL_CTL_DEL, w->fd, NULL);
	w->events = 0;
	jsl_io_close(&w->fd);
	for (int i = 0; i < g->n_turn; i++)
		if (g->turn[i].data.ptr == w)
			g->turn[i].data.ptr = NULL;
}

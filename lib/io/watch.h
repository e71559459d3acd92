/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_IO_WATCH_H
#define JSL_IO_WATCH_H

/*
 * A group of descriptors that share one turn in the loop. In each pass the group serves
 * at most JSL_IO_WATCH_TURN of those that are ready, round-robin. So a stranger who keeps
 * many descriptors busy delays the other events of the loop only a little.
 */

#include <stdint.h>
#include <sys/epoll.h>

#define JSL_IO_WATCH_TURN 16

struct event_base;
struct jsl_io_watches;

/** A descriptor in a group. Embed it, and set the first two members. */
struct jsl_io_watch {
	int fd; /* -1: none */
	/* Gets the events of epoll(7). It may close any watch, but not free the group. */
	void (*ready)(struct jsl_io_watch *w, uint32_t events);
	uint32_t events; /* as epoll has them; 0: it is not in the group */
};

/** Returns 0 with *@ret_g (given), or -errno. The group needs one descriptor. */
int jsl_io_watches_new(struct jsl_io_watches **ret_g, struct event_base *base);

/** Close the watches first. NULL is fine. */
void jsl_io_watches_free(struct jsl_io_watches *g);

/**
 * Wait for @events, which are EPOLLIN, EPOLLOUT or both. With 0, an error or a hang-up is
 * still reported, but only once. Without a change this makes no system call.
 *
 * Returns 0 or -errno.
 */
int jsl_io_watch_set(struct jsl_io_watches *g, struct jsl_io_watch *w, uint32_t events);

/** Close the descriptor, if there is one. No event of it follows. */
void jsl_io_watch_close(struct jsl_io_watches *g, struct jsl_io_watch *w);

#endif

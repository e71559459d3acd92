/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_IO_LISTENER_H
#define JSL_IO_LISTENER_H

/*
 * Accepts links. There is a limit for the number of links, and a lower one for strangers,
 * those without jsl_io_link_established(). When there are too many strangers, a new one
 * replaces the oldest. So a flood of connections cannot keep other nodes out.
 */

#include <jsl/addr.h>
#include <jsl/api.h>

#include "io/link.h"

struct jsl_io_listener;

/**
 * A link was accepted. @l is given, and has the listener's link options; set its argument
 * with jsl_io_link_set_arg(). The callback may free the listener.
 */
typedef void (*jsl_io_listener_fn)(void *arg, struct jsl_io_link *l);

struct jsl_io_listener_opts {
	size_t size;
	struct jsl_addr addr;	      /* port 0: any */
	struct jsl_io_link_opts link; /* for accepted links; has the event base */
	uint32_t max_links;	      /* must be above max_strangers */
	uint32_t max_strangers;
	jsl_io_listener_fn fn;
	void *arg;
};

#define JSL_IO_LISTENER_OPTS_INIT                            \
	{                                                    \
		.size = sizeof(struct jsl_io_listener_opts), \
		.link = JSL_IO_LINK_OPTS_INIT,               \
		.max_links = 4096,                           \
		.max_strangers = 256,                        \
	}

/**
 * Listen. *@ret_li is given.
 *
 * Returns 0; -EADDRINUSE and other -errno; -ENOMEM.
 */
int jsl_io_listener_new(struct jsl_io_listener **ret_li,
			const struct jsl_io_listener_opts *opts);

/** Stop listening. The links stay. NULL is fine. */
void jsl_io_listener_free(struct jsl_io_listener *li);

/** The address on which it listens, with the actual port. */
struct jsl_addr jsl_io_listener_addr(const struct jsl_io_listener *li);

struct jsl_io_listener_stats {
	uint64_t accepted;
	uint64_t turned_away; /* closed at once, or replaced as the oldest stranger */
	uint64_t full;	      /* closed at once, before they became links */
	uint32_t links;
	uint32_t strangers;
};

void jsl_io_listener_stats(const struct jsl_io_listener *li,
			   struct jsl_io_listener_stats *ret_stats);

#endif

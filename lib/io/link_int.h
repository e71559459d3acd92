/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_IO_LINK_INT_H
#define JSL_IO_LINK_INT_H

/*
 * Internals of a link, for link.c and listener.c. Invariant: fd >= 0 until the link has
 * ended or was freed; after that only the event @defer can be pending, and only closed()
 * can be called.
 */

#include <event2/event.h>

#include "base/list.h"
#include "io/framing.h"
#include "io/link.h"
#include "io/timer.h"
#include "io/tls_int.h"

struct evbuffer;

/** The number of links of a listener. Exists as long as the listener or one of them. */
struct jsl_io__tally {
	unsigned refs;
	uint32_t links;
	uint32_t n_strangers;
	struct jsl_list strangers; /* the oldest first */
};

struct jsl_io_link {
	struct jsl_io_link_opts opts;
	uint64_t stretch;     /* the factor of its timeouts */
	uint64_t distance_us; /* what a far peer gets beyond the timeouts */
	struct jsl_addr peer;
	int fd;
	struct event *readable;
	struct event *writable; /* connecting, or the socket is full */
	struct event *defer;	/* at the end of the pass: write, or call closed() */
	struct jsl_io_timer *timer;
	struct jsl_io_framer framer;
	struct evbuffer *out;
	struct jsl_io__tally *tally;  /* NULL for outgoing links */
	struct jsl_list in_strangers; /* in tally->strangers, until established */
	struct jsl_io__tls_conn tls;
	bool large; /* the last frame had a large payload */
	bool held;  /* @defer waits for its time, or for the next frame */
	bool outgoing;
	bool connecting;
	bool handshaking; /* TLS, after connecting */
	bool open;	  /* established */
	bool clean;
	bool finishing;
	bool shut;	   /* finishing, and everything is written */
	bool write_failed; /* reading will show the cause */
	bool freed;	   /* by its owner, inside a callback */
	unsigned busy;	   /* callbacks that are running */
	enum jsl_io_link_end end;
	int end_err;
	uint64_t phase_us; /* when connecting, being a stranger, or finishing began */
	uint64_t read_us;  /* the last successful read */
	uint64_t write_us; /* the last successful write, or the first queued byte */
};

/** Close the socket now, and call closed() later. Further calls do nothing. */
void jsl_io_link__fail(struct jsl_io_link *l, enum jsl_io_link_end end, int err);

#endif

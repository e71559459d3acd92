/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_REQUEST_REQUESTS_INT_H
#define JSL_REQUEST_REQUESTS_INT_H

/*
 * The state of the requests. A call is one request, at either end of its link:
 *
 *	asker:   SENDING --> AWAITED --> RECEIVING --> ENDED --pop--> freed
 *	server:  RECEIVING --> ARRIVED --pop--> SERVED --reply--> SENDING --> freed
 *	                                          `--> CANCELLED --pop--> freed
 *
 * An asker's call can end in each state. A call belongs to its link, and counts against
 * the bounds, until it is ENDED, CANCELLED or freed.
 *
 * A file calls only files above it:
 *
 *	calls.c     the tables of calls, their bounds, and the notices
 *	lanes.c     sends and receives payloads, whole or in pieces
 *	asking.c    the asker's side
 *	serving.c   the server's side
 *	requests.c  links and events
 */

#include "base/list.h"
#include "base/map.h"
#include "request/deadlines.h"
#include "request/requests.h"

/* D3: the most large payloads of one lane that take turns. */
#define JSL_REQUESTS_TURNS 4

enum jsl_requests_state {
	JSL_REQUESTS_CALL_SENDING = 1, /* data waits in a lane */
	JSL_REQUESTS_CALL_AWAITED,     /* the request is sent, no reply has begun */
	JSL_REQUESTS_CALL_RECEIVING,   /* data is incomplete */
	JSL_REQUESTS_CALL_SERVED,      /* the program has the request */
	/* These wait in the queue of notices. */
	JSL_REQUESTS_CALL_ENDED,
	JSL_REQUESTS_CALL_ARRIVED,
	JSL_REQUESTS_CALL_CANCELLED
};

/* The amounts that count against the bounds (D4). */
struct jsl_requests_load {
	uint32_t calls;
	uint64_t bytes[2]; /* of small and of large payloads */
};

/* The small or the large payloads of a link (D3). */
struct jsl_requests_lane {
	struct jsl_list queue; /* calls that are SENDING */
	uint32_t unconfirmed;  /* bytes that were sent and have no CREDIT yet */
	uint32_t received;     /* bytes that this node has not confirmed yet */
};

struct jsl_requests_link {
	struct jsl_map_node by_id, by_peer;
	uint64_t id;
	struct jsl_queue_node peer;
	bool serving; /* the peer has opened it */
	bool open;    /* false: it is connecting */
	struct jsl_list calls;
	struct jsl_requests_load load;
	struct jsl_requests_lane lanes[2];
	struct jsl_list in_idle;
	uint64_t idle_us; /* since when */
};

struct jsl_requests_call {
	struct jsl_map_node by_id;
	struct jsl_map_node by_number; /* at the server, while it has a link */
	struct jsl_list in_link;
	struct jsl_list in_queue; /* of its lane, or of the notices */
	struct jsl_deadline deadline;
	struct jsl_requests_link *link; /* NULL: ENDED or CANCELLED */
	enum jsl_requests_state state;
	bool serving;
	bool sent; /* D1 */
	int err;
	uint64_t id;
	uint64_t number;       /* the asker's id */
	struct jsl_blob *data; /* owned */
	uint32_t offset;       /* bytes of data that were sent or received */
	uint32_t held;	       /* bytes that count against the bounds */
	struct jsl_requests_caller caller;
};

struct jsl_requests {
	struct jsl_requests_opts opts;
	uint64_t now_us;
	uint64_t last_id;
	struct jsl_map calls;	/* by id */
	struct jsl_map numbers; /* served calls, by link and number */
	struct jsl_map links;	/* by id */
	struct jsl_map peers;	/* links, by side and the id of the peer */
	struct jsl_deadlines deadlines;
	struct jsl_list idle; /* links of the asker without calls, the oldest first */
	struct jsl_list notices;
	uint32_t n_notices, n_replying;
	struct jsl_requests_load loads[2]; /* of asking and of serving */
};

static inline bool jsl_requests__is_large(const struct jsl_requests *r, size_t len)
{
	return len > r->opts.piece_bytes;
}

static inline void jsl_requests__send(const struct jsl_requests *r,
				      const struct jsl_requests_link *l,
				      struct jsl_request_message m)
{
	r->opts.io->send(r->opts.arg, l->id, &m);
}

/* ---- calls.c ---- */

/** Returns a new link that is not open; NULL without memory. */
struct jsl_requests_link *jsl_requests__link_new(struct jsl_requests *r, uint64_t id,
						 struct jsl_queue_node peer,
						 bool serving);
/** @l has no calls. */
void jsl_requests__link_free(struct jsl_requests *r, struct jsl_requests_link *l);
struct jsl_requests_link *jsl_requests__link_of(const struct jsl_requests *r,
						uint64_t peer, bool serving);

/** Adds a call that holds @len bytes. Only a server gives @number. Returns 0, -ENOBUFS or
 * -ENOMEM. */
int jsl_requests__call_new(struct jsl_requests *r, struct jsl_requests_link *l,
			   uint64_t number, size_t len, struct jsl_requests_call **ret_c);
void jsl_requests__call_free(struct jsl_requests *r, struct jsl_requests_call *c);
struct jsl_requests_call *jsl_requests__call_get(const struct jsl_requests *r,
						 uint64_t id, bool serving);
/** The call that the messages on @l name by @number, or NULL. */
struct jsl_requests_call *jsl_requests__call_on(const struct jsl_requests *r,
						const struct jsl_requests_link *l,
						uint64_t number);
/** @c holds @len bytes instead of its last ones. Returns false if a bound forbids that;
 * it holds none then. */
bool jsl_requests__hold(struct jsl_requests *r, struct jsl_requests_call *c, size_t len);
/** Also moves @c to the queue of the new state, and away from its link if that ends. */
void jsl_requests__set_state(struct jsl_requests *r, struct jsl_requests_call *c,
			     enum jsl_requests_state state);
/** Replaces the data of @c with a reference to @data, or with none. */
void jsl_requests__set_data(struct jsl_requests_call *c, struct jsl_blob *data);

/* ---- lanes.c ---- */

/** Sends @data, which @c holds, now or later. Frees a server's call when it is sent. */
void jsl_requests__transmit(struct jsl_requests *r, struct jsl_requests_call *c,
			    struct jsl_blob *data);
/** Sends what the windows of @l allow. */
void jsl_requests__pump(struct jsl_requests *r, struct jsl_requests_link *l);
/** These two return false if @m breaks the protocol. */
bool jsl_requests__take_credit(struct jsl_requests *r, struct jsl_requests_link *l,
			       const struct jsl_request_message *m);
/** Checks and confirms a WHOLE or a PIECE, whether or not its call still exists. */
bool jsl_requests__confirm(struct jsl_requests *r, struct jsl_requests_link *l,
			   const struct jsl_request_message *m);
/** The bytes of the payload that a WHOLE or a PIECE belongs to. */
size_t jsl_requests__size(const struct jsl_request_message *m);
/** Adds a WHOLE or a PIECE to the data of @c, which is RECEIVING. Returns 1: the data is
 * complete; 0; JSL_E_MALFORMED; -ENOMEM. */
int jsl_requests__assemble(struct jsl_requests_call *c,
			   const struct jsl_request_message *m);

/* ---- asking.c, serving.c ---- */

/** Ends an asker's call with an error, and sends nothing. */
void jsl_requests__fail(struct jsl_requests *r, struct jsl_requests_call *c, int err);
/** Ends the calls whose deadlines have passed. */
void jsl_requests__expire(struct jsl_requests *r);
/** The asker of a server's call needs no reply any more. */
void jsl_requests__abandon(struct jsl_requests *r, struct jsl_requests_call *c);
/** A message other than CREDIT. These return false if it breaks the protocol. */
bool jsl_requests__from_server(struct jsl_requests *r, struct jsl_requests_link *l,
			       const struct jsl_request_message *m);
bool jsl_requests__from_asker(struct jsl_requests *r, struct jsl_requests_link *l,
			      const struct jsl_request_message *m);

#endif

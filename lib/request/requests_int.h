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
 * A reply with a stream keeps the call open until its streams are over:
 *
 *	asker:   RECEIVING --> ANSWERED --pop--> STREAMING --> freed
 *	server:  SENDING --> STREAMING --> freed
 *
 * An asker's call can end in each state. A call belongs to its link, and counts against
 * the bounds, until it is ENDED, CANCELLED or freed.
 *
 * A file calls only files above it:
 *
 *	duplex.c    the two streams of a call
 *	calls.c     the tables of calls, their bounds, and the notices
 *	lanes.c     sends and receives payloads, whole or in pieces
 *	streaming.c sends and receives the frames of streams
 *	asking.c    the asker's side
 *	serving.c   the server's side
 *	requests.c  links and events
 */

#include "base/list.h"
#include "base/map.h"
#include "base/rule.h"
#include "request/deadlines.h"
#include "request/requests.h"

/* D3: the most large payloads of one lane that take turns. */
#define JSL_REQUESTS_TURNS 4

enum jsl_requests_state {
	JSL_REQUESTS_CALL_SENDING = 1, /* data waits in a lane */
	JSL_REQUESTS_CALL_AWAITED,     /* the request is sent, no reply has begun */
	JSL_REQUESTS_CALL_RECEIVING,   /* data is incomplete */
	JSL_REQUESTS_CALL_SERVED,      /* the program has the request */
	JSL_REQUESTS_CALL_STREAMING,   /* only its streams are left */
	/* These wait in the queue of notices. */
	JSL_REQUESTS_CALL_ENDED,
	JSL_REQUESTS_CALL_ANSWERED,
	JSL_REQUESTS_CALL_ARRIVED,
	JSL_REQUESTS_CALL_CANCELLED
};

/* The amounts that count against the bounds (D4). */
struct jsl_requests_load {
	uint32_t calls;
	uint32_t streamed; /* those of calls that count as streams */
	uint64_t bytes[2]; /* of small and of large payloads */
};

/* One kind of traffic on a link (D3). */
struct jsl_requests_lane {
	struct jsl_list queue; /* calls that are SENDING, or duplexes with a DATA frame */
	uint32_t unconfirmed;  /* bytes that were sent and have no CREDIT yet */
	uint32_t received;     /* bytes that this node has not confirmed yet */
};

struct jsl_requests_link {
	struct jsl_map_node by_id, by_peer;
	uint64_t id;
	struct jsl_queue_node peer;
	bool serving;	    /* the peer has opened it */
	bool open;	    /* false: it is connecting */
	bool takes_streams; /* D9: known once it is open */
	struct jsl_list calls;
	struct jsl_requests_load load;
	struct jsl_requests_lane lanes[JSL_REQUESTS_LANES];
	struct jsl_list in_idle;
	uint64_t idle_us; /* since when */
};

/* The stream that a call sends and the stream that it receives. Either may be absent. */
struct jsl_requests_duplex {
	struct jsl_requests *core;
	struct jsl_requests_call *call;
	struct jsl_list in_woken, in_lane;
	struct jsl_flow_sender sender;
	struct jsl_flow_receiver receiver;
	bool end_unconfirmed; /* D8: END is sent, and STOP has yet to arrive */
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
	bool sent;     /* D1 */
	bool streamed; /* D4: it counts as a stream */
	int err;
	uint64_t id;
	uint64_t number;       /* the asker's id */
	struct jsl_blob *data; /* owned */
	uint32_t offset;       /* bytes of data that were sent or received */
	uint32_t held;	       /* bytes that count against the bounds */
	struct jsl_requests_caller caller;
	struct jsl_requests_duplex *duplex; /* NULL without streams */
	struct jsl_stream *incoming;	    /* owned until its notice is taken */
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
	struct jsl_list woken; /* duplexes that may have a frame to send */
	uint32_t n_notices, n_replying, n_replied;
	size_t budget_bytes;
	struct jsl_requests_load loads[2]; /* of asking and of serving */
};

static inline bool jsl_requests__is_large(const struct jsl_requests *r, size_t len)
{
	return len > r->opts.piece_bytes;
}

static inline enum jsl_requests_lane_id jsl_requests__lane_of_frame(size_t len)
{
	return len <= JSL_FLOW_SHORT_MAX && JSL_RULE(D3_SHORT) ? JSL_REQUESTS_SHORT
							       : JSL_REQUESTS_BULK;
}

/* True if the peer is known to take no streams. */
static inline bool jsl_requests__is_old(const struct jsl_requests_link *l)
{
	return l->open && !l->takes_streams && JSL_RULE(D9);
}

static inline void jsl_requests__send(const struct jsl_requests *r,
				      const struct jsl_requests_link *l,
				      struct jsl_request_message m)
{
	r->opts.io->send(r->opts.arg, l->id, &m);
}

/* ---- duplex.c ---- */

/** @stream (borrowed) follows the payload that @c sends next. Returns 0 or -ENOMEM. */
int jsl_requests__send_stream(struct jsl_requests *r, struct jsl_requests_call *c,
			      struct jsl_stream *stream);
/** Makes c->incoming. Returns 0 or -ENOMEM. */
int jsl_requests__receive_stream(struct jsl_requests *r, struct jsl_requests_call *c);
/** Frees the duplex of @c, if any. The reader of an incomplete stream gets @err. */
void jsl_requests__end_streams(struct jsl_requests_call *c, int err);
/** Leaves @d for jsl_requests_run_streams(). */
void jsl_requests__wake(struct jsl_requests_duplex *d);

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
			   uint64_t number, size_t len, bool streamed,
			   struct jsl_requests_call **ret_c);
/** From now on @c counts as a stream. Returns false if a bound forbids that. */
bool jsl_requests__count_as_stream(struct jsl_requests *r, struct jsl_requests_call *c);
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
/** Ends @c if it is ANSWERED or STREAMING, and otherwise returns false. */
bool jsl_requests__finish_streaming(struct jsl_requests *r, struct jsl_requests_call *c);
/** Replaces the data of @c with a reference to @data, or with none. */
void jsl_requests__set_data(struct jsl_requests_call *c, struct jsl_blob *data);

/* ---- lanes.c ---- */

/** True if something waits in the lane, and its window has room. */
bool jsl_requests__lane_is_ready(const struct jsl_requests *r,
				 const struct jsl_requests_link *l,
				 enum jsl_requests_lane_id id);
/** Sends a WHOLE, a PIECE or a DATA, which counts against the window of its lane. */
void jsl_requests__send_in_lane(struct jsl_requests *r, struct jsl_requests_link *l,
				const struct jsl_request_message *m);
/** Sends @data, which @c holds, now or later. A reply without a stream then frees @c. */
void jsl_requests__transmit(struct jsl_requests *r, struct jsl_requests_call *c,
			    struct jsl_blob *data);
/** Sends the payloads that the windows of @l allow. */
void jsl_requests__pump(struct jsl_requests *r, struct jsl_requests_link *l);
/** These two return false if @m breaks the protocol. */
bool jsl_requests__take_credit(struct jsl_requests *r, struct jsl_requests_link *l,
			       const struct jsl_request_message *m);
/** Checks and confirms a WHOLE, a PIECE or a DATA, even if its call has ended. */
bool jsl_requests__confirm(struct jsl_requests *r, struct jsl_requests_link *l,
			   const struct jsl_request_message *m);
/** The bytes of the payload that a WHOLE or a PIECE belongs to. */
size_t jsl_requests__size(const struct jsl_request_message *m);
/** Adds a WHOLE or a PIECE to the data of @c, which is RECEIVING. Returns 1: the data is
 * complete; 0; JSL_E_MALFORMED; -ENOMEM. */
int jsl_requests__assemble(struct jsl_requests_call *c,
			   const struct jsl_request_message *m);

/* ---- streaming.c ---- */

/** Sends the DATA frames that the windows of @l allow. */
void jsl_requests__pump_streams(struct jsl_requests *r, struct jsl_requests_link *l);
/** Takes a FLOW. Returns false if it breaks the protocol of the link. */
bool jsl_requests__take_frame(struct jsl_requests *r, struct jsl_requests_link *l,
			      const struct jsl_request_message *m);

/* ---- asking.c, serving.c ---- */

/** Ends an asker's call with an error, and sends nothing. This may free @c. */
void jsl_requests__fail(struct jsl_requests *r, struct jsl_requests_call *c, int err);
/** Ends the calls whose deadlines have passed. */
void jsl_requests__expire(struct jsl_requests *r);
/** The asker of a server's call needs no reply any more. */
void jsl_requests__abandon(struct jsl_requests *r, struct jsl_requests_call *c);
/** A message other than CREDIT or FLOW. False: it breaks the protocol. */
bool jsl_requests__from_server(struct jsl_requests *r, struct jsl_requests_link *l,
			       const struct jsl_request_message *m);
bool jsl_requests__from_asker(struct jsl_requests *r, struct jsl_requests_link *l,
			      const struct jsl_request_message *m);

#endif

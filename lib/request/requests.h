/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_REQUEST_REQUESTS_H
#define JSL_REQUEST_REQUESTS_H

/*
 * The requests that one node sends and serves (jsl/request.h; D1 to D9). This core does
 * no I/O: it calls struct jsl_requests_io. It knows nothing of leaders, so a request
 * costs no step of the cluster.
 *
 * The callbacks of the program wait in a queue of notices. The owner takes them
 * with jsl_requests_pop() when no call of this core is running.
 */

#include <jsl/request.h>

#include "request/message.h"

struct jsl_requests;

/** D3: the lanes of each direction of a link. */
enum jsl_requests_lane_id {
	JSL_REQUESTS_SMALL, /* payloads that travel whole */
	JSL_REQUESTS_LARGE, /* payloads in pieces */
	JSL_REQUESTS_SHORT, /* frames of streams, of up to JSL_FLOW_SHORT_MAX bytes */
	JSL_REQUESTS_BULK,  /* longer frames */
	JSL_REQUESTS_LANES
};

/** These must not call back into the core. The owner numbers the links, from 1. */
struct jsl_requests_io {
	/* Open a link to node @to, then call jsl_requests_connected() or _closed().
	 * Returns 0 or a negative error. */
	int (*connect)(void *arg, uint64_t to, uint64_t *ret_link);
	/* Messages arrive once and in order, until the link is closed. */
	void (*send)(void *arg, uint64_t link, const struct jsl_request_message *m);
	/* Do not call jsl_requests_closed() for it. */
	void (*close)(void *arg, uint64_t link);
	/* Like jsl_stream_new(). */
	int (*new_stream)(void *arg, struct jsl_stream **ret_s,
			  struct jsl_stream_writer **ret_w);
	/* Call jsl_requests_run_streams() soon. This also comes from callbacks of
	 * streams. */
	void (*wake)(void *arg);
};

struct jsl_requests_opts {
	const struct jsl_requests_io *io; /* borrowed; outlives the core */
	void *arg;			  /* for io */
	bool serves;			  /* the program takes requests */
	uint64_t seed;
	/* D4: the bounds hold for asking and for serving, those of bytes for each lane.
	 */
	uint32_t max_calls, max_calls_each;
	uint32_t max_streams, max_streams_each; /* of calls with streams */
	uint64_t max_bytes;			/* half of it for each link */
	size_t budget_bytes; /* D7: for the growth of all windows of streams */
	/* D3: these are part of the protocol. Only simulators change them. */
	uint32_t piece_bytes; /* also the most bytes of a small payload */
	uint32_t window_bytes[JSL_REQUESTS_LANES];
	uint64_t idle_us; /* D2 */
};

#define JSL_REQUESTS_OPTS_INIT                                                  \
	{                                                                       \
		.max_calls = JSL_NODE_REQUESTS_MAX,                             \
		.max_calls_each = JSL_NODE_REQUESTS_EACH_MAX,                   \
		.max_streams = JSL_NODE_STREAMS_MAX,                            \
		.max_streams_each = JSL_NODE_STREAMS_EACH_MAX,                  \
		.max_bytes = UINT64_C(256) << 20,                               \
		.budget_bytes = 64u << 20,                                      \
		.piece_bytes = JSL_REQUEST_PIECE_BYTES,                         \
		.window_bytes = {1u << 20, 512u << 10, 256u << 10, 512u << 10}, \
		.idle_us = UINT64_C(30000000),                                  \
	}

/** The callback of jsl_node_request(). The core only keeps it. */
struct jsl_requests_caller {
	void (*done)(void *arg, const struct jsl_node_reply *reply);
	void *arg;
};

enum jsl_requests_notice_type {
	JSL_REQUESTS_ENDED = 1, /* caller, id, err, sent, data, stream */
	JSL_REQUESTS_ARRIVED,	/* id, from, data, stream */
	JSL_REQUESTS_CANCELLED	/* id */
};

struct jsl_requests_notice {
	enum jsl_requests_notice_type type;
	uint64_t id;
	struct jsl_requests_caller caller;
	struct jsl_queue_node from;
	int err;
	bool sent;
	struct jsl_blob *data;	   /* given */
	struct jsl_stream *stream; /* given */
};

struct jsl_requests_stats {
	uint32_t asked, served; /* requests whose replies have not arrived, or not left */
	uint32_t streams;	/* requests with streams, also after their replies */
	uint32_t replying;	/* those of served whose replies wait for their lanes */
	uint32_t links;
	uint32_t notices;
	uint64_t bytes;	     /* that count against the bounds */
	size_t budget_bytes; /* that are left */
};

/** Returns 0 with *@ret_r (given), or -ENOMEM. */
int jsl_requests_new(struct jsl_requests **ret_r, const struct jsl_requests_opts *opts);
/** Calls no function of io. NULL is fine. */
void jsl_requests_free(struct jsl_requests *r);

/* ---- calls of the program, as in jsl/request.h ---- */

/** @deadline_us: UINT64_MAX for none. Returns 0; -ENOBUFS; -EOPNOTSUPP; -ENOMEM; the
 * error of connect(). */
int jsl_requests_ask(struct jsl_requests *r, uint64_t now_us, struct jsl_queue_node to,
		     struct jsl_blob *data, struct jsl_stream *stream,
		     uint64_t deadline_us, struct jsl_requests_caller caller,
		     uint64_t *ret_id);
void jsl_requests_cancel(struct jsl_requests *r, uint64_t now_us, uint64_t id);
/** Returns 0; -ENOENT; -ENOBUFS; -EOPNOTSUPP. */
int jsl_requests_reply(struct jsl_requests *r, uint64_t id, struct jsl_blob *data,
		       struct jsl_stream *stream);
void jsl_requests_abort(struct jsl_requests *r, uint64_t id);

/** Takes the oldest notice. Returns false if there is none. */
bool jsl_requests_pop(struct jsl_requests *r, struct jsl_requests_notice *ret_notice);

/* ---- events. Those about unknown links do no harm. ---- */

/** Node @peer has answered on a link of connect(). */
void jsl_requests_connected(struct jsl_requests *r, uint64_t link,
			    struct jsl_queue_node peer, bool takes_streams);
/** Node @peer has opened @link. The core closes it if it cannot take it. */
void jsl_requests_accept(struct jsl_requests *r, uint64_t link,
			 struct jsl_queue_node peer, bool takes_streams);
/** Returns 0, or JSL_E_MALFORMED: @m breaks the protocol, and the link was closed. */
int jsl_requests_receive(struct jsl_requests *r, uint64_t now_us, uint64_t link,
			 const struct jsl_request_message *m);
void jsl_requests_closed(struct jsl_requests *r, uint64_t link);
/** D6: the lives of this node up to its boot are over. */
void jsl_requests_failed(struct jsl_requests *r, struct jsl_queue_node node);

/** Sends the frames of the streams that have changed. */
void jsl_requests_run_streams(struct jsl_requests *r, uint64_t now_us);

void jsl_requests_timer(struct jsl_requests *r, uint64_t now_us);
/** When to call jsl_requests_timer(); UINT64_MAX: never. */
uint64_t jsl_requests_deadline(const struct jsl_requests *r);

struct jsl_requests_stats jsl_requests_stats(const struct jsl_requests *r);

/**
 * True if an asker has yet to confirm bytes of replies. If its link closed now, that
 * confirmation would reset the connection, and the rest of the replies would be lost.
 */
bool jsl_requests_awaits_credit(const struct jsl_requests *r);
/** Checks the invariants by assert(), in linear time. */
void jsl_requests_check(const struct jsl_requests *r);

#endif

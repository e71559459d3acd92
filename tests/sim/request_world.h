/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_TESTS_SIM_REQUEST_WORLD_H
#define JSL_TESTS_SIM_REQUEST_WORLD_H

/*
 * A few cores of lib/request that ask each other, in virtual time. Connections stall,
 * break, stay half-open and reach the wrong node. Nodes restart, gossip errs, and memory
 * runs out. Pieces, windows and bounds are tiny, so that each seed reaches them.
 *
 *	request_net.c       connections; checks their windows (D3)
 *	request_programs.c  the programs on the nodes; checks their callbacks (D1, D4, D5)
 *	request_streams.c   their streams; checks bytes, credit and ends (D7, D8)
 *	request_stories.c   streams that compete, stall and cheat after the faults
 *	test_sim_request.c  faults; who passes whom; the end of a seed (D2, D3, D6)
 */

#include "../lib/stream_ends.h"
#include "../lib/stream_loop.h"
#include "base/rng.h"
#include "request/requests.h"

#define NODES	    4
#define ASKS_MAX    620
#define CONNS_MAX   (ASKS_MAX + 1)
#define PIECE	    64
#define WINDOW	    256
#define PAYLOAD_MAX (12 * PIECE)
#define IDLE_US	    UINT64_C(20000)
#define NO_DEADLINE UINT64_MAX
#define BUDGET	    (128u << 10)

struct packet {
	struct packet *next;
	bool hello;
	struct jsl_request_message m; /* owns its data and source */
};

/* One direction of a connection. */
struct pipe {
	struct packet *first, *last;
	size_t bytes[JSL_REQUESTS_LANES];
};

/* Its number is that of its link, at both ends. End 0 has opened it. */
struct conn {
	int node[2];
	uint64_t boot;	     /* of end 0 */
	bool has[2];	     /* the core at this end knows the link */
	bool broken;	     /* nothing arrives any more */
	struct pipe from[2]; /* what this end has sent */
};

/* The stream of a request and the stream of a reply, by the end that sends it. */
enum direction { UP, DOWN };

/* What the world knows of one stream. */
struct flow {
	bool planned;
	struct source source;
	struct sink sink;
	uint64_t granted, sent; /* bytes, by the frames on its link */
	uint64_t window;	/* the most that was granted and not yet read */
	bool cheats;		/* its sender has credit that was never granted */
};

/* What the world knows of one request. */
struct ask {
	int from, to;
	uint64_t id, served_id;
	size_t size, reply_size;
	uint64_t deadline_us;
	bool open;    /* the asker waits */
	bool unsent;  /* the asker was told that it never arrives */
	bool arrived; /* on_request has had it */
	bool served;  /* the server's program owes a reply */
	bool replied;
	int err; /* of its end */
	uint64_t from_boot, to_boot;
	uint64_t link; /* 0: nothing has been sent */
	struct flow flows[2];
};

struct node {
	struct world *w;
	struct jsl_requests *core;
	uint64_t boot;
	bool serves;
	bool old; /* it knows no streams */
	bool woken;
};

struct tally {
	unsigned replies, errors, complete, cut;
};

struct world {
	uint64_t seed, now_us, hash;
	bool healed;
	struct jsl_rng rng;
	struct jsl_requests_opts opts;
	struct node nodes[NODES];
	struct conn conns[CONNS_MAX];
	uint64_t n_conns; /* the last number */
	struct ask asks[ASKS_MAX];
	size_t n_asks;
	struct stream_loop loop;
	struct tally *tally;
};

static inline uint64_t world_rand(struct world *w, uint64_t below)
{
	return jsl_rng_below(&w->rng, below);
}

static inline struct jsl_queue_node world_name(const struct world *w, int node)
{
	return (struct jsl_queue_node){(uint64_t)node + 1, w->nodes[node].boot};
}

__attribute__((format(printf, 2, 3), noreturn)) void world_fail(const struct world *w,
								const char *fmt, ...);

/** While it is on, and until the faults end, some calls of malloc() fail. */
void world_starve(struct world *w, bool on);
/** Never fails. */
void *world_calloc(size_t size);

/** Each connection carries one packet in each direction. False: nothing has moved. */
bool world_round_trip(struct world *w);
void world_settle(struct world *w);
void world_pass_time(struct world *w, uint64_t us);
/** Replies to all requests and finishes all streams, which must then end. */
void world_finish(struct world *w);

/* request_net.c */
extern const struct jsl_requests_io net_io;
/** Delivers one packet, or the news that a connection has ended. False: none waits. */
bool net_step(struct world *w, uint64_t link, int end);
void net_break(struct world *w, uint64_t link);
/** The process of @node has ended. */
void net_forget(struct world *w, int node);

/* request_programs.c */
size_t program_size(struct world *w);
/** Sends the request that @plan describes, and returns its record. */
struct ask *program_ask(struct world *w, struct ask plan);
void program_cancel(struct world *w, struct ask *a);
void program_reply(struct world *w, struct ask *a);
void program_abort(struct world *w, struct ask *a);
/** Takes the notices of @node. */
void program_listen(struct world *w, int node);
void program_check_bounds(const struct world *w, int node);

/* request_streams.c */
struct flow flow_plan(struct world *w);
/** Starts the source. Returns its stream (given), or NULL if none is planned. */
struct jsl_stream *flow_open(struct world *w, struct ask *a, enum direction dir);
/** The program gets @stream, which may be NULL. */
void flow_arrive(struct world *w, struct ask *a, enum direction dir,
		 struct jsl_stream *stream);
/** Makes the sender ignore its credit. */
void flow_cheat(struct world *w, struct ask *a, enum direction dir);
void flow_disturb(struct world *w, struct ask *a);
/** Checks a message that @end sends. */
void streams_observe(struct world *w, uint64_t link, int end,
		     const struct jsl_request_message *m);
/** Runs one callback of a stream or one woken core. False: none is due. */
bool streams_step(struct world *w);
/** Lets all streams run to their ends, and checks them. The network must be at rest. */
void streams_finish(struct world *w);

/* request_stories.c */
void stories_run(struct world *w);

#endif

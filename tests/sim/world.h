/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_TESTS_SIM_WORLD_H
#define JSL_TESTS_SIM_WORLD_H

/*
 * A whole cluster in one process and in virtual time. The nodes are the real lib/cluster;
 * network, disks, clocks and programs are simulated from one seed. The same seed always
 * gives the same run.
 *
 *	world.c    nodes: clocks, timers, crashes, pauses, slowness
 *	events.c   the heap of future events, the trace
 *	net.c      datagrams: delay, loss, duplication, cuts; disks
 *	conn.c     connections: order, stalls, resets
 *	history.c  jobs: submissions, runs and answers
 *	reruns.c   when a job may run again, or two jobs of one key apart
 *	rules.c    the invariants of the election and of each node
 *
 * The nodes have a record and no journal, unless another owner gives them one
 * (operator_world.h).
 */

#include <stdbool.h>
#include <stdint.h>

#include "base/list.h"
#include "base/rng.h"
#include "cluster/cluster.h"

#define WORLD_NODES_MAX 16
#define WORLD_JOBS_MAX	512
#define WORLD_CONNS_MAX 512
#define WORLD_RUNS_MAX	(WORLD_JOBS_MAX * 8)
#define WORLD_CLUSTER	7 /* the first byte of its id */
#define WORLD_NONE	SIZE_MAX
#define MS(n)		((uint64_t)(n) * 1000)

/* Time until the keepalive ends a dead connection that was not reset. */
#define WORLD_KEEPALIVE_US MS(3000)
/* A node without a link to the leader for longer counts as gone (Q3, Q6). */
#define WORLD_RESUME_US MS(2000)
/* A process of this age takes a node for dead if it has never heard of it. */
#define WORLD_UNHEARD_US MS(3000)

enum world_what {
	WORLD_WAKE,	/* a node's timer */
	WORLD_DATAGRAM, /* data: struct world_datagram */
	WORLD_CONNECT,	/* index: connection; a SYN arrives */
	WORLD_REFUSED,	/* index: connection; a RST comes back to the initiator */
	WORLD_STREAM,	/* index: connection, side: deliver the next frame */
	WORLD_EXPIRE, /* index: connection; its keepalive runs out, if it is still cut */
	WORLD_SAVED,  /* the record of a node is durable (L10) */
	WORLD_DONE,   /* index: execution; a run is over */
	WORLD_WORD,   /* index: execution; it sends progress */
	WORLD_CALL,   /* fn: a function of the scenario */
	WORLD_OWN     /* own: a function of the owner, with index */
};

struct world;
struct world_event;
typedef void (*world_fn)(struct world *w);
typedef void (*world_own_fn)(struct world *w, const struct world_event *ev);

/* The program around each lib/cluster. */
struct world_owner {
	const struct jsl_cluster_io *io; /* arg: struct world_node */
	/* Completes @opts and creates the node's cluster. It may refuse to start. */
	void (*create)(struct world *w, int node, struct jsl_cluster_opts *opts);
	/* The process is about to end. */
	void (*ends)(struct world *w, int node);
	/* Makes one step of the node's cluster, and returns its result. */
	int (*step)(struct world *w, int node, const struct jsl_cluster_event *ev);
	/* Checks the invariants across nodes, after each event. */
	world_fn check;
};

struct world_event {
	uint64_t at, seq;
	enum world_what what;
	int node;      /* whose event; -1: the world's */
	uint64_t life; /* dropped if the node has another boot by then; 0: never */
	size_t index;
	uint64_t serial; /* of the connection */
	int side;
	void *data; /* owned */
	world_fn fn;
	world_own_fn own;
};

struct world_frame {
	struct jsl_list link;
	uint64_t sent, not_before;
	enum {
		FRAME_HELLO,
		FRAME_QUEUE,
		FRAME_JOURNAL,
		FRAME_RECONFIG,
		FRAME_OP,
		FRAME_CLOSE
	} kind;
	enum jsl_cluster_close close;
	struct jsl_cluster_hello hello;
	struct jsl_queue_message queue;	     /* owns payload and items */
	struct jsl_journal_message *journal; /* owned, with its entries and its part */
	struct jsl_reconfig reconfig;
	struct jsl_op op; /* owns its data */
};

/* Side 0 connected to side 1. */
struct world_conn {
	bool used;
	uint64_t serial; /* unique: places are used again */
	uint64_t since;
	int node[2];
	uint64_t life[2];
	uint64_t link[2];	   /* 0: not there (yet, or any more) */
	bool greeted;		   /* side 1 leads, and knows side 0 */
	struct jsl_list frames[2]; /* towards side i */
	bool moving[2];		   /* a WORLD_STREAM is on its way */
};

struct world_node {
	uint64_t id;
	struct jsl_cluster *cluster; /* NULL: down */
	uint64_t life;		     /* boots so far */
	uint64_t boot;		     /* its boot number, by its wall clock */
	uint64_t behind;	     /* how far that clock is behind, in boots */
	uint64_t started_at;	     /* by its clock */
	bool voter;
	uint32_t slots;
	int32_t rate_ppm; /* of its clock */
	uint64_t clock_offset;
	uint64_t wake_at;
	uint64_t paused_until;
	uint64_t slow_us;     /* it takes up to this for each event */
	uint64_t starved_us;  /* longest wait for its next turn */
	uint64_t weary_until; /* until then it is slow or starved */
	uint64_t turn_until;
	bool dark;	/* its machine is off: it sends no reset and no refusal */
	bool deaf;	/* deaf to datagrams: only connections reach it */
	bool disk_full; /* its disk fails until it restarts */
	bool dying;	/* it dies while it writes its record, and sends nothing more */
	bool has_record;
	struct jsl_election_record record; /* its disk */
	struct jsl_election_record next;   /* being written; boot_count 0: none */
	bool stopping, left;
	uint64_t excused_at; /* when its jobs last had a reason to run again or to be
				dropped */
	/* As a leader, by its clock: since when each is without a link; 0: it has one. */
	uint64_t away_since[WORLD_NODES_MAX];
	uint64_t last_epoch; /* of an assignment it took, a voter in any life (I3) */
	unsigned leaders;    /* told to its owner */
};

struct world_run {
	size_t job, before; /* the job's run before this one, or WORLD_NONE */
	int node;
	uint64_t life;
	uint64_t ordered_at;		   /* when the order was sent */
	struct jsl_election_leader leader; /* that gave it, or has adopted it */
	uint64_t known_at;		   /* to that leader */
	bool stopped, ended;
	bool surplus; /* the leader has given it up: the job may run again */
};

struct world_job {
	struct jsl_queue_id id;
	int gateway;
	uint64_t gateway_life;
	size_t key, content; /* jobs whose ids those are; key may be WORLD_NONE */
	uint64_t limit_us;   /* 0: none; else its runs may hang */
	uint64_t wait_us;
	bool cancelled;
	unsigned runs, results, words;
	size_t last_run;
	uint64_t silent_at[WORLD_NODES_MAX]; /* when a leader gave it up there (Q13) */
	enum jsl_queue_outcome outcome;
	uint32_t attempt;
};

/* Slow machines (R18). Each time is drawn up to its limit, or is always the limit. */
struct world_slowness {
	uint64_t sync_us, trip_us, wake_us;
	bool constant;
};

struct world {
	const struct world_owner *owner;
	struct jsl_rng rng;
	uint64_t now, seq;
	struct world_event *heap;
	size_t heap_len, heap_size;
	struct world_node nodes[WORLD_NODES_MAX];
	int n_nodes, n_peers, n_voters; /* voters, then other workers, then gateways */
	uint64_t voters[WORLD_NODES_MAX];
	struct jsl_node_peer peers[WORLD_NODES_MAX];

	/* the network */
	uint64_t n_conns; /* so far */
	struct world_conn conns[WORLD_CONNS_MAX];
	bool cut[WORLD_NODES_MAX][WORLD_NODES_MAX]; /* [from][to] */
	struct {
		uint64_t delay_us; /* more than the others */
		uint32_t loss_ppm;
	} links[WORLD_NODES_MAX][WORLD_NODES_MAX];
	uint32_t loss_ppm, dup_ppm, late_ppm; /* of datagrams; late: by up to late_us */
	uint64_t late_us;
	uint32_t again_ppm; /* messages that are repeated on a new connection */
	uint64_t delay_min, delay_max;
	unsigned connects;
	uint64_t frame_sent; /* when what is delivered now was sent; 0: nothing is */

	/* the nodes */
	struct world_slowness slow;
	bool clocks_in_bound; /* of rho: without it I4 is not promised */
	uint64_t timer_late_us;
	uint64_t silence_us; /* Q13 */
	/* A write of a record takes up to so long, and the node goes on meanwhile (L10).
	 * 0: the node waits for it. */
	uint64_t save_us;
	struct jsl_rng disk_rng;
	uint32_t torn_ppm; /* of writes in which the node dies, written or not */
	bool turns_unfit;  /* workers say that they are unfit, or fit again (Q12) */
	uint32_t losers;   /* voters that may lose their records (R12): a minority */
	enum jsl_node_trust trust;

	/* the history */
	uint64_t hangs_in; /* one in so many runs of a job with a limit hangs; 0: none */
	struct world_job jobs[WORLD_JOBS_MAX];
	size_t n_jobs;
	struct world_run runs[WORLD_RUNS_MAX];
	size_t n_runs;
	uint64_t run_min, run_max;
	bool free_reruns; /* a job may run again without a reason */
	struct {
		uint64_t epoch, id;
	} leaders[1024]; /* who was seen leading, by epoch (I1) */
	size_t n_leaders;

	bool trace;
	uint64_t hash; /* of all events */
	uint64_t events;
	char violation[256]; /* first broken invariant, or empty */
};

/* world.c */
void world_init(struct world *w, uint64_t seed, int n_voters, int n_workers,
		int n_gateways);
void world_deinit(struct world *w);
void world_start(struct world *w, int node);
void world_crash(struct world *w, int node);
void world_lose_record(struct world *w, int node);
void world_pause(struct world *w, int node, uint64_t us);
void world_leave(struct world *w, int node);
void world_at(struct world *w, uint64_t at, world_fn fn);
/** Run to @until, or until @done (may be NULL) returns true or an invariant breaks. */
bool world_run(struct world *w, uint64_t until, bool (*done)(struct world *w));
int world_step(struct world *w, int node, struct jsl_cluster_event ev);
bool world_is_up(const struct world *w, int node);
/** The time at which the process can handle an event that comes now. */
uint64_t world_ready_at(struct world *w, int node);
/** Draws one of the times of w->slow. */
uint64_t world_slow_us(struct world *w, uint64_t limit_us);
uint64_t world_clock(const struct world *w, int node);
uint64_t world_clock_at(const struct world *w, int node, uint64_t at);
int world_leader(struct world *w);
void world_dump(struct world *w);

/* events.c */
void world_push(struct world *w, struct world_event ev);
struct world_event world_pop(struct world *w);
void world_note(struct world *w, const char *fmt, ...)
	__attribute__((format(printf, 2, 3)));
void world_violated(struct world *w, const char *fmt, ...)
	__attribute__((format(printf, 2, 3)));

/* net.c */
extern const struct jsl_cluster_io world_io; /* arg: struct world_node */
struct world *net_world(struct world_node *n);
uint64_t net_delay(struct world *w, int from, int to);
void net_datagram(struct world *w, const struct world_event *ev);
/* The record that @node is writing is on its disk. */
void net_save(struct world *w, int node);

/* conn.c */
void conn_connect(void *arg, uint64_t link, const struct jsl_addr *to);
void conn_send_hello(void *arg, uint64_t link, const struct jsl_cluster_hello *hello);
void conn_send_queue(void *arg, const struct jsl_queue_message *m);
void conn_send_journal(void *arg, uint64_t link, const struct jsl_journal_message *m);
void conn_send_reconfig(void *arg, uint64_t link, const struct jsl_reconfig *reconfig);
void conn_send_op(void *arg, uint64_t link, const struct jsl_op *m);
void conn_close(void *arg, uint64_t link, bool goodbye);
void conn_event(struct world *w, const struct world_event *ev);
void conn_crashed(struct world *w, int node);
void conn_cut(struct world *w, int from, int to, bool cut);
void conn_deinit(struct world *w);

#endif

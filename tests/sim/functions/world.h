/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef SIM_FUNCTIONS_WORLD_H
#define SIM_FUNCTIONS_WORLD_H

/*
 * Gateways with real routers and workers with real pools, in virtual time. The rest is a
 * model: instances, requests between nodes, gossip, the leader and its catalog.
 *
 * Each node has its own view of the members and of the catalog, which follows the truth
 * late. A stopped node keeps its events until it goes on. All that a world allocates for
 * its model stays until its end, so that a late event never finds a freed object.
 */

#include "app/functions/pool/pool.h"
#include "app/functions/router/router.h"
#include "base/rng.h"

#define MS	UINT64_C(1000)
#define SECONDS UINT64_C(1000000)
#define MB	(UINT64_C(1) << 20)
#define NEVER	UINT64_MAX

#define WORKERS_MAX   6
#define GATEWAYS_MAX  3
#define NODES_MAX     (WORKERS_MAX + GATEWAYS_MAX)
#define KEYS	      3
#define FUNCTIONS_MAX 12
#define VERSIONS_MAX  128

#define WALL_US		  (3 * SECONDS) /* of a call, unless its function says more */
#define DRAIN_US	  WALL_US /* for the streams of an instance that has to stop */
#define REPLACED_DRAIN_US (8 * SECONDS)
#define WAKE_US		  (150 * MS)
#define BASE_BYTES	  (40 * MB)  /* that an instance uses */
#define LIMIT_BYTES	  (128 * MB) /* that it may use */
#define OTHER_JDK	  "25"

struct world;
struct node;

enum handler {
	SOUND,
	SPINS, /* one call in four runs until its timeout */
	LEAKS, /* each call adds memory, until the limit ends the instance */
	EXITS, /* one call in eight ends the instance, with all its calls */
	FAILS, /* it does not start */
	HANDLERS
};

enum phase { AWAKE, HIBERNATING, ASLEEP, WAKING };

enum shape { BUFFERED, DOWNLOAD, UPLOAD, HANDSHAKE };

struct function {
	struct jsl_version_settings settings; /* without a number */
	unsigned key;
	enum handler handler;
	uint64_t start_us;  /* the most CPU time that a start needs */
	uint64_t outage_us; /* halfway, a start waits until a multiple of this time */
	uint64_t run_us;
	uint32_t wait_ms;
	uint64_t stream_us; /* the longest stream; 0: all calls are buffered */
	struct function
		*service; /* each call waits for a call of it, for up to WALL_US */
	bool is_service;
	bool repeat;
	bool modest; /* its load is light, so each call must find a place */
	/* Its clients, from clients_start() on. */
	uint64_t gap_us; /* the mean time between calls */
	unsigned get_percent, leave_percent;
	struct version *newest;
	unsigned calls, ends[JSL_ANSWER_LOST + 1];
	unsigned streams;    /* that are open at the gateways */
	uint64_t slowest_us; /* of the calls that ended */
};

/* The times are editions of the catalog; 0: it has not happened. */
struct version {
	struct function *function;
	struct version *older;
	uint64_t number, placement;
	uint64_t created, replaced, revised, deleted;
	uint64_t replaced_us;
	bool revised_softly;
	const struct rollout *rollout; /* that its last commit has named, or NULL */
	bool refused;		       /* by a worker that passed its part on */
	uint64_t
		refused_us[WORKERS_MAX]; /* when each last refused, except as NOT_READY */
	uint64_t sleeper_us[WORKERS_MAX]; /* when a probe last found a sleeper there */
	unsigned instances, starts, runs[WORKERS_MAX];
};

struct rollout {
	uint64_t id;
	struct version *version, *replaces; /* the same for a new revision */
	unsigned term;			    /* of its leader */
	bool broken;			    /* its candidates fail */
	uint64_t committed;		    /* an edition */
	uint64_t ended_us;
	Store__CandidateReport__State states[WORKERS_MAX];
};

struct call {
	struct jsl_router_call routed;
	struct node *gateway;
	struct version *version;
	uint64_t revision, rollout;
	struct request *request; /* the open one */
	bool repeatable, ended;
	enum shape shape;
	struct jsl_stream
		*stream; /* stands for both directions; NULL if it is BUFFERED */
	struct jsl_stream_writer *writer;
	bool was_read, has_head;
	struct request *caller; /* that waits for it, or NULL */
	unsigned runs, losses;
	unsigned taken;	 /* requests that a worker may have taken, and did not refuse */
	bool answered;	 /* by a worker, with more than a refusal */
	bool backlogged; /* it was refused while many calls of its version waited */
	uint64_t began_us, lost_us;
	struct jsl_list link; /* in its gateway */
};

struct request {
	struct node *gateway, *worker;
	uint64_t worker_boot;
	struct call *call; /* NULL: a ping or a probe */
	bool is_probe;
	struct jsl_message_probe probe;
	struct jsl_message_terms terms;
	uint64_t sent_us;
	bool delivered;
	bool closed;	      /* at the gateway */
	struct jsl_list link; /* in the gateway's open requests */

	/* At the worker. */
	struct jsl_pool_call pooled;
	bool pooled_now, cancelled;
	struct instance *instance;
	struct jsl_list running; /* in its instance */
	uint64_t ahead_until_us;
	struct jsl_message_answer answer;
	struct jsl_message_answer head; /* if its kind is set, the answer ends a stream */
	bool streaming, detached, done;
};

struct instance {
	struct node *worker;
	struct version *version;
	struct jsl_pool_instance *pooled; /* NULL: it has ended */
	struct jsl_list link;		  /* in its worker */
	uint64_t revision, started_us, ready_us, bytes;
	uint64_t measured_bytes; /* as the pool was last told */
	bool ready, draining, stopping, unhealthy, has_old_jdk;
	const struct rollout *candidate; /* until its adoption, or NULL */
	bool replaces; /* it has started as a candidate, or beside a flawed instance */
	uint64_t relieved_us; /* when another may last have taken over from it, or 0 */
	struct jsl_list running, ahead; /* of requests */
	unsigned n_running;		/* with a place */
	unsigned n_streams;		/* that count against max_streams */
	bool is_cut;
	uint64_t called_us;
	uint64_t retired_us; /* since when it is seen to take no calls, or 0 */

	/* Its start. */
	uint64_t cpu_us, needed_cpu_us, runnable_us, waits_until_us;
	uint64_t computed_us; /* when it last had a core */
	bool is_suspended;
	bool may_borrow; /* its version had no known peak, and it has none itself yet */

	enum phase phase;
	bool is_dropped;      /* its pages are only in its image */
	uint64_t image_bytes; /* on the disk, or allowed */
	uint64_t step_us;     /* when its hibernation or its wake continues */
};

struct member {
	bool listed, fit, draining;
	uint64_t boot;
};

/* The faults between a gateway and a worker. */
struct link {
	unsigned cuts, faults;	       /* that last now; the cuts are among the faults */
	uint64_t since_us;	       /* when `faults` last became 1 */
	uint64_t heard_us;	       /* when the gateway last got a reply */
	uint64_t struck_us, healed_us; /* the last beginning and end of a fault */
};

struct event {
	uint64_t at_us, seq;
	struct node *node; /* NULL: an event of the world */
	uint64_t boot;
	void (*fn)(struct world *w, struct node *n, void *arg);
	void *arg;
};

struct node {
	unsigned index;
	uint64_t id, boot;
	bool is_worker, up, stopped;
	uint64_t stopped_us, resumed_us;
	uint64_t timer_us;
	struct event *held; /* while it is stopped */
	size_t n_held, held_cap;
	struct member view[WORKERS_MAX];
	uint64_t edition; /* of its catalog */

	/* A gateway. */
	struct jsl_router *router;
	struct jsl_list calls, requests;
	struct link links[WORKERS_MAX];
	uint64_t helpless_us[2]; /* when no worker could last serve it, for each JDK */

	/* A worker. */
	struct jsl_pool *pool;
	struct jsl_list instances;
	bool has_jdk, broken; /* broken: its starts fail, and it is to blame */
	bool of_0_3;	      /* it knows no probes, streams or ready_only */
	bool draining, leaving, left;
	uint64_t revisions[VERSIONS_MAX]; /* of the code that it has */
	uint64_t failed_us[VERSIONS_MAX]; /* when a start last failed */
	bool has_peak[VERSIONS_MAX];	  /* a ready instance has been measured */
	uint64_t over_us;		  /* since when it uses too much memory; or 0 */
	uint64_t computed_us; /* the time up to which its starts have got the cores */
	uint64_t compute_us;  /* when they are next looked at */
	uint64_t balanced_us; /* when the cores were last neither overbooked nor wasted */
};

struct world {
	struct jsl_rng rng;
	uint64_t now_us, seq, n_events, hash;
	struct event *heap;
	size_t n_heap, heap_cap;
	void **blocks;
	size_t n_blocks, blocks_cap;
	bool trace;
	char failure[200];

	unsigned n_workers, n_gateways;
	struct node nodes[NODES_MAX]; /* the workers come first */
	struct jsl_pool_opts pool_opts;
	uint32_t key_instances[KEYS], key_sleeping[KEYS];
	unsigned sleep_fault_percent; /* of each step of a hibernation or a wake */
	struct node *leader;	      /* NULL: none */
	uint64_t elected_us;
	unsigned term; /* counts the lost leaders */
	uint64_t edition;
	struct function functions[FUNCTIONS_MAX];
	struct version versions[VERSIONS_MAX];
	struct rollout rollouts[VERSIONS_MAX];
	unsigned n_functions, n_versions, n_rollouts, adoptions;

	bool calling, striking; /* clients call, and faults begin */
	uint64_t struck_us; /* when a fault or a change last ended; 0: there was none */
	unsigned n_faults, repeats, streams, cuts, hibernations, wakes, suspensions;
};

#define each_node(n, w)                   \
	for (struct node *n = (w)->nodes; \
	     n < (w)->nodes + (w)->n_workers + (w)->n_gateways; n++)
#define each_worker(n, w) \
	for (struct node *n = (w)->nodes; n < (w)->nodes + (w)->n_workers; n++)
#define each_gateway(n, w)                                 \
	for (struct node *n = (w)->nodes + (w)->n_workers; \
	     n < (w)->nodes + (w)->n_workers + (w)->n_gateways; n++)

typedef void (*event_fn)(struct world *w, struct node *n, void *arg);

/* world.c */
/** The caller may change the options and the nodes, and then calls cluster_start(). */
struct world *world_new(uint64_t seed, unsigned n_workers, unsigned n_gateways);
void world_free(struct world *w);
/** Returns false after a failure. */
bool world_run(struct world *w, uint64_t for_us);
/** The event is dropped if @n dies before. */
void after(struct world *w, uint64_t us, struct node *n, event_fn fn, void *arg);
void node_resume(struct world *w, struct node *n);
/** Let the core of @n act, and set its timer. */
void node_act(struct world *w, struct node *n);
void *world_alloc(struct world *w, size_t size);
uint64_t between(struct world *w, uint64_t low, uint64_t high);
bool chance(struct world *w, unsigned percent);
__attribute__((format(printf, 2, 3))) void trace(struct world *w, const char *fmt, ...);
/** Returns @ok. The first failure stays. */
__attribute__((format(printf, 3, 4))) bool expect(struct world *w, bool ok,
						  const char *fmt, ...);

/* cluster.c: the members, the leader and the catalog */
void cluster_start(struct world *w);
void node_start(struct world *w, struct node *n);
/** A worker's links break at once, unless they are cut. */
void node_kill(struct world *w, struct node *n);
void node_stop(struct world *w, struct node *n);
void node_continue(struct world *w, struct node *n);
/** @worker tells the cluster that it drains. */
void worker_announce_drain(struct world *w, struct node *worker);
/** @worker tells the cluster that it has left. */
void worker_say_goodbye(struct world *w, struct node *worker);
/** For @us, @gateway wrongly takes @worker for dead. */
void gateway_suspect(struct world *w, struct node *gateway, struct node *worker,
		     uint64_t us);
/** The members as @n sees them. Returns their number. */
size_t node_members(const struct world *w, const struct node *n,
		    struct jsl_node_info *ret);
struct function *function_add(struct world *w, const struct function *f);
void function_deploy(struct world *w, struct function *f);
void function_revise(struct world *w, struct function *f);
/** Likewise, but the old instances serve until their successors are ready. */
void function_revise_softly(struct world *w, struct function *f);
/** A version that is in no catalog before version_publish(), or NULL. */
struct version *version_add(struct world *w, struct function *f);
void version_publish(struct world *w, struct version *v);
void version_delete(struct world *w, struct version *v);
static inline bool has_happened(uint64_t at, uint64_t edition)
{
	return at != 0 && at <= edition;
}

/* network.c */
void link_strike(struct world *w, struct link *l);
void link_heal(struct world *w, struct link *l);
void link_cut(struct world *w, struct node *gateway, struct node *worker, uint64_t us);
/** Returns NULL if @gateway does not list @worker. */
struct request *request_send(struct world *w, struct node *gateway, struct node *worker,
			     struct call *call);
void request_cancel(struct world *w, struct request *q);
void request_reply(struct world *w, struct request *q);
/** End the requests of @gateway to @worker, except those to the boot @spared. */
void requests_fail(struct world *w, struct node *gateway, struct node *worker,
		   uint64_t spared);
/** Reset the connections of @n, which has died. */
void requests_reset(struct world *w, struct node *n);

/* gateway.c */
void gateway_start(struct world *w, struct node *g);
void gateway_end(struct world *w, struct node *g);
void gateway_act(struct world *w, struct node *g);
void gateway_members_changed(struct world *w, struct node *g);
void gateway_replied(struct world *w, struct request *q);
void gateway_failed(struct world *w, struct request *q, bool sent);
/** Returns NULL if @g is down or does not know @f. */
struct call *gateway_call(struct world *w, struct node *g, struct function *f, bool get);
struct call *gateway_call_as(struct world *w, struct node *g, struct function *f,
			     bool get, enum shape shape, struct request *caller);
void clients_start(struct world *w, struct function *f);

/* worker.c */
void worker_start(struct world *w, struct node *n);
void worker_end(struct world *w, struct node *n);
void worker_act(struct world *w, struct node *n);
uint32_t worker_part(const struct world *w, const struct node *n, const struct version *v,
		     uint32_t total);
struct jsl_version_settings worker_settings(const struct world *w, const struct node *n,
					    const struct version *v, uint64_t edition);
/** Tell the pool what the members and the catalog of @n mean for it. */
void worker_survey(struct world *w, struct node *n);
void worker_take(struct world *w, struct request *q);
struct jsl_message_answer worker_probe(struct world *w, struct node *n,
				       const struct jsl_message_probe *probe);
void worker_abandon(struct world *w, struct request *q);
/** @q has left the pool: send q->answer. */
void worker_answer(struct world *w, struct request *q);
/** Send q->head. */
void worker_send_head(struct world *w, struct request *q);
/** An event: the JDK of @n is replaced (W34). */
void worker_update_jdk(struct world *w, struct node *n, void *arg);
/** Refuse new calls, finish the others, and exit (W9). */
void worker_leave(struct world *w, struct node *n);

/* drain.c */
/** Hand the instances over (W16), and then call worker_leave(). */
void worker_drain(struct world *w, struct node *n);

/* rollout.c */
/** Begin a rollout, which may be broken. */
void function_release(struct world *w, struct function *f);
/** NULL unless @number is that of a candidate. */
struct rollout *rollout_of(struct world *w, uint64_t number);
/** The rollout that the endpoint of @v names in @edition, or 0. */
uint64_t rollout_id(const struct version *v, uint64_t edition);
/** Adopt the candidates that the endpoint of @v names in @edition. */
void rollout_adopt(struct world *w, struct node *n, struct version *v, uint64_t edition);

/* instance.c */
bool instance_serves(const struct instance *i);
/** True if it is unhealthy, or has an old revision or JDK. */
bool instance_is_flawed(const struct instance *i);
/** Its health check fails for @us. */
void instance_sicken(struct world *w, struct instance *i, uint64_t us);
void instance_start(struct world *w, struct node *n, const struct jsl_pool_action *a);
/** The start of @i has had all of its CPU time. */
void instance_started(struct world *w, struct node *n, struct instance *i);
void instance_run(struct world *w, struct instance *i, struct request *q);
void instance_stop(struct world *w, struct node *n, const struct jsl_pool_action *a);
void instance_end(struct world *w, struct instance *i, bool unable);
/** The nested call of @q has ended. */
void instance_resume(struct world *w, struct request *q);
/** The running call @q ends. */
void instance_finish(struct world *w, struct request *q);
/** Begin a call that was sent ahead, if there is one and it has a place. */
void instance_run_next(struct world *w, struct instance *i);

/* cores.c */
/** True if the start of @i could use a core now. */
bool start_computes(const struct world *w, const struct instance *i);
/** Give the starts of @n the CPU time up to now. Call this before one changes. */
void cores_update(struct world *w, struct node *n);
void start_set_suspended(struct world *w, struct instance *i, bool suspended);

/* sleep.c */
bool instance_is_sleeper(const struct instance *i);
uint64_t instance_memory(const struct instance *i);
void instance_hibernate(struct world *w, struct instance *i, uint64_t image_bytes);
void instance_wake(struct world *w, struct instance *i);

/* streams.c */
void stream_create(struct call *c);
void stream_release(struct call *c);
/** @q has begun to run. */
void stream_begin(struct world *w, struct request *q);
/** The handler of @q has done its own work, and the rest depends on the client. */
void stream_continue(struct world *w, struct request *q);
/** End @q soon, if it has a stream. */
void stream_abort(struct world *w, struct request *q);
void streams_shed(struct world *w, struct instance *i, unsigned kept);
void streams_cut(struct world *w, struct instance *i);

/* rules.c: each function checks the rules that concern one event */
void rules_send(struct world *w, const struct call *c, const struct node *worker);
/** @c is sent with the permission to wait for a start. */
void rules_cold_send(struct world *w, const struct call *c, const struct node *worker);
void rules_loss(struct world *w, const struct request *q);
void rules_end(struct world *w, const struct call *c, enum jsl_answer_kind kind);
void rules_dispatch(struct world *w, const struct instance *i);
void rules_run(struct world *w, const struct instance *i, const struct request *q);
void rules_cut(struct world *w, const struct instance *i);
void rules_start(struct world *w, const struct instance *i);
void rules_hibernate(struct world *w, const struct instance *i);
void rules_wake(struct world *w, const struct instance *i);
/** Check the state ten times a second, from now on. */
void rules_watch(struct world *w, struct node *n, void *arg);
/** End the calls and the faults, wait, and check that all has come to rest. */
bool rules_settle(struct world *w);

/* faults.c */
/** A world with random nodes, functions, clients and faults. */
struct world *world_draw(uint64_t seed);

/* stories.c */
/** Tell the story @name, or all if it is NULL. */
bool stories(const char *name, bool trace);

#endif

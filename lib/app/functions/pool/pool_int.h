/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_FUNCTIONS_POOL_POOL_INT_H
#define JSL_FUNCTIONS_POOL_POOL_INT_H

/*
 * The state of a pool. An owner has versions, and a version has instances and a queue.
 *
 * A warm call only passes through the queue of its version (calls.c). All decisions
 * about instances are made in a plan, which looks at the whole pool (plan.c and
 * evict.c). A plan follows each rare event, and each tick while calls wait.
 */

#include "app/functions/pool/pool.h"
#include "base/map.h"

#define POOL_SECOND_US UINT64_C(1000000)
#define POOL_TICK_US   UINT64_C(20000)
/* An instance may be evicted after this time without a call (W8). */
#define POOL_GRACE_US (10 * POOL_SECOND_US)

/** Sums over instances. */
struct pool_usage {
	uint32_t instances, starting;
	uint32_t leaving; /* those that drain or stop */
	uint64_t bytes, leaving_bytes;
};

struct pool_queue_size {
	uint32_t calls;
	uint64_t bytes;
};

struct pool_owner {
	struct jsl_map_node node;
	struct jsl_list link;	  /* in the pool's owners */
	struct jsl_list versions; /* in the order of their turns to start */
	uint32_t limit, share;
	struct pool_queue_size waiting;
	struct pool_usage usage; /* valid during a plan */
};

enum pool_state {
	POOL_STARTING,
	POOL_SERVING,
	POOL_DRAINING, /* it takes no calls, and stops after the last one */
	POOL_STOPPING,
	POOL_STATE_END,
};

struct jsl_pool_instance {
	struct jsl_list link;	/* in its version */
	struct jsl_list action; /* in the pool's orders */
	struct jsl_list victim; /* in a choice of evict.c */
	struct jsl_pool_version *version;
	void *arg;
	enum pool_state state;
	enum jsl_pool_stop stop;
	bool begun;    /* the caller has taken its START */
	bool replaced; /* its version was current, and is no longer */
	bool warm;     /* it has answered a call */
	uint32_t running;
	uint64_t revision;
	uint64_t started_us, ready_us, used_us;
	uint64_t bytes, peak_bytes;
};

/** Pauses that double. */
struct pool_backoff {
	uint32_t count;
	uint64_t until_us;
};

struct jsl_pool_version {
	struct jsl_map_node node;
	struct jsl_list link;	  /* in its owner */
	struct jsl_list runnable; /* in the pool's list of that name */
	struct jsl_list chore;	  /* in the pool's chores */
	struct pool_owner *owner;
	struct jsl_version_settings settings;
	bool gone;

	bool loaded, fetching;
	uint64_t revision; /* of the loaded code */
	uint64_t fetch_us; /* no FETCH before */

	struct jsl_list instances; /* the oldest first */
	uint32_t in_state[POOL_STATE_END];
	struct jsl_list queue; /* the oldest first */
	struct pool_queue_size waiting;
	uint64_t used_us;

	/* W2: the most instances, and when that was last confirmed and lowered. */
	uint32_t part;
	uint64_t part_us, lowered_us;

	/* W3: the estimates that decide about a further instance. */
	uint64_t run_us, start_us;
	uint64_t progress_us; /* when a call last left the queue for an instance */
	uint64_t backlog_us;  /* the time with a queue, less the time without one */
	uint64_t sampled_us;  /* of backlog_us */

	uint32_t short_calls; /* in a row; enough of them let calls go ahead */

	/* By the last plan: why no further instance comes, or 0 if one does. */
	enum jsl_pool_rejection obstacle;

	struct pool_backoff failures; /* of starts */
	bool unable;		      /* the worker was to blame for the last one */
	struct pool_backoff relapses; /* early ends of instances; it delays the minimum */
	uint64_t peak_bytes;
};

struct jsl_pool {
	struct jsl_pool_opts opts;
	struct jsl_map versions, owners_by_id;
	struct jsl_list owners; /* in the order of their turns to start */
	struct pool_queue_size waiting;
	struct pool_usage usage; /* valid during a plan */
	uint64_t shares;	 /* of the owners with instances or calls; also */
	bool cores_full, stopping;
	uint64_t plan_us;

	/* The sources of actions. */
	struct jsl_list rejected; /* calls */
	struct jsl_list runnable; /* versions that may have a call and a place for it */
	struct jsl_list orders;	  /* instances to start or to stop */
	struct jsl_list chores;	  /* versions that may need a FETCH or a FORGET */
};

#define pool_owner_of(it)    jsl_container_of(it, struct pool_owner, link)
#define pool_version_of(it)  jsl_container_of(it, struct jsl_pool_version, node)
#define pool_instance_of(it) jsl_container_of(it, struct jsl_pool_instance, link)
#define pool_call_of(it)     jsl_container_of(it, struct jsl_pool_call, link)

static inline void pool_plan_at(struct jsl_pool *p, uint64_t at_us)
{
	if (at_us < p->plan_us)
		p->plan_us = at_us;
}

/** Append @node to @list, unless it is there already. */
static inline void pool_enlist(struct jsl_list *list, struct jsl_list *node)
{
	if (jsl_list_empty(node))
		jsl_list_push_back(list, node);
}

/** The instances that take calls, or will. */
static inline uint32_t pool_live(const struct jsl_pool_version *v)
{
	return v->in_state[POOL_STARTING] + v->in_state[POOL_SERVING];
}

/** The oldest waiting call, or NULL. */
static inline struct jsl_pool_call *pool_head(const struct jsl_pool_version *v)
{
	return jsl_list_empty(&v->queue) ? NULL : pool_call_of(v->queue.next);
}

/* pool.c */
struct jsl_pool_version *jsl_pool__find(const struct jsl_pool *p, uint64_t number);
/** Finds or adds a version. Returns NULL without memory. */
struct jsl_pool_version *jsl_pool__version(struct jsl_pool *p, uint64_t number);
uint32_t jsl_pool__minimum(const struct jsl_pool *p, const struct jsl_pool_version *v);
/** True if the loaded code is as new as the settings and the next call demand. */
bool jsl_pool__has_code(const struct jsl_pool_version *v);
void jsl_pool__set_part(struct jsl_pool_version *v, uint64_t now_us, uint32_t part);
/** Note a FETCH or a FORGET if one is due, or plan for its time. */
void jsl_pool__find_chore(struct jsl_pool *p, uint64_t now_us,
			  struct jsl_pool_version *v);

/* calls.c */
void jsl_pool__reject_all(struct jsl_pool *p, uint64_t now_us, struct jsl_pool_version *v,
			  enum jsl_pool_rejection why);
/** Reject the calls of @v that cannot wait any longer. */
void jsl_pool__expire(struct jsl_pool *p, uint64_t now_us, struct jsl_pool_version *v);
/** Take the next REJECT or RUN. Returns false if there is none. */
bool jsl_pool__next_call(struct jsl_pool *p, uint64_t now_us,
			 struct jsl_pool_action *ret);

/* instances.c */
/** Add an instance that reserves @bytes. Returns false without memory. */
bool jsl_pool__start(struct jsl_pool *p, uint64_t now_us, struct jsl_pool_version *v,
		     uint64_t bytes);
/** @i takes no more calls, and stops after its last one. */
void jsl_pool__retire(struct jsl_pool *p, struct jsl_pool_instance *i,
		      enum jsl_pool_stop why);
void jsl_pool__retire_all(struct jsl_pool *p, struct jsl_pool_version *v,
			  enum jsl_pool_stop why);
/** A call has left @i. */
void jsl_pool__release(struct jsl_pool *p, uint64_t now_us, struct jsl_pool_instance *i);
/** When @i ends if it gets no further call. */
uint64_t jsl_pool__idle_end(const struct jsl_pool_instance *i);

/* plan.c */
void jsl_pool__plan(struct jsl_pool *p, uint64_t now_us);

/* evict.c. All of these work on the usage of a plan. */
/** Count the usage of the pool and of its owners. */
void jsl_pool__count(struct jsl_pool *p);
/** Retire instances while the pool is above its memory, or an owner above its limit. */
void jsl_pool__enforce(struct jsl_pool *p, uint64_t now_us);
/** Retire an instance of @v's owner for the sake of @v. Returns false if none may go. */
bool jsl_pool__displace(struct jsl_pool *p, uint64_t now_us,
			const struct jsl_pool_version *v);
/**
 * Retire instances that hold @missing bytes, so that @v can reserve @bytes. Returns
 * false, and retires none, if too few may go.
 */
bool jsl_pool__evict(struct jsl_pool *p, uint64_t now_us,
		     const struct jsl_pool_version *v, uint64_t bytes, uint64_t missing);

#endif

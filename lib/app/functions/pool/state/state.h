/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_FUNCTIONS_POOL_STATE_STATE_H
#define JSL_FUNCTIONS_POOL_STATE_STATE_H

/*
 * The data of a pool. An owner has versions, and a version has instances and a queue.
 * This layer keeps the data consistent, and makes no decisions.
 */

#include <jsl/instance.h>

#include "app/functions/pool/state/lifecycle.h"
#include "app/store/model/features.h"
#include "base/map.h"

#define POOL_SECOND_US UINT64_C(1000000)
#define POOL_TICK_US   UINT64_C(20000)
/* An instance may be evicted after this time without a call (W8). */
#define POOL_GRACE_US (10 * POOL_SECOND_US)
/* Versions that compete for one slot keep it for this time, so that both get on. */
#define POOL_TURN_US POOL_SECOND_US
/* After a commit, gateways may send calls to the previous version for this time (W9). */
#define POOL_LAG_US (2 * POOL_SECOND_US)

/** Why a version needs a further instance, the most urgent reason first. */
enum pool_need {
	NEED_NESTED, /* it has none, and calls from other functions wait */
	NEED_FIRST,  /* it has none, and calls wait or will come */
	NEED_CANDIDATE,
	NEED_SUCCESSOR,
	NEED_MORE,
	NEED_MINIMUM,
	NEED_RESTORE, /* it had one before the worker restarted (W28) */
	NEED_NONE
};

/** A start or wake that a version needs, or the start of an instance (W3). */
struct pool_start {
	struct jsl_list link; /* in a round of the scheduler */
	struct jsl_pool_version *version;
	struct jsl_pool_instance *instance; /* NULL: it has not begun */
	enum pool_need need;
	uint64_t needed_us; /* since when */
	bool is_promised;   /* instances are leaving to make room for it */

	/* Its work is the time in which one of its threads is runnable. */
	uint64_t expected_us, work_us;
	uint64_t charged_us; /* the work that its owner has been charged for */
	uint64_t window_us, window_work_us; /* the last check whether it waits */
	bool is_waiting;		    /* for something other than a core */
	uint64_t suspended_us;		    /* when it was last suspended */
	uint64_t paused_us; /* the sum of the suspensions that have ended */
};

/** What an owner has got in a round of the scheduler. */
struct pool_turn {
	uint32_t cores;
	enum pool_need closed_from; /* these needs wait until an eviction is complete */
	uint32_t pending_wakes;	    /* that wait for evictions */
	uint64_t pending_bytes;
};

/** Sums over instances. */
struct pool_usage {
	uint32_t instances;	       /* without sleepers */
	uint32_t leaving;	       /* those that drain or stop */
	uint64_t bytes, leaving_bytes; /* a hibernation with an image counts as leaving */
	uint32_t held; /* those that leave, but may be waiting for a nested call */
	uint64_t held_bytes;
};

struct pool_queue_size {
	uint32_t calls;
	uint64_t bytes;
};

struct pool_owner {
	struct jsl_map_node node;
	struct jsl_list link; /* in the pool's owners */
	struct jsl_list versions;
	uint32_t limit, max_sleepers, share;
	uint64_t start_work_us,
		decayed_us; /* the recent work of its starts, as of then */
	struct pool_queue_size waiting;

	/* Valid during a plan. */
	struct pool_usage usage, extra; /* of regular and of extra instances */
	uint32_t booting, booting_replacements;
	struct pool_turn turn;
	uint32_t sleepers;
};

/** The current or last sleep of an instance. */
struct pool_sleep {
	enum jsl_pool_stop instead_of;
	uint64_t since_us;
	uint64_t awake_bytes; /* what a wake reserves */
	uint64_t image_bytes; /* on the disk, or reserved there */
	uint64_t due_us;      /* the hibernation is overdue from then on */
	bool overdue;
	uint32_t failed_saves;
	uint64_t retry_us; /* no further save before */
};

struct jsl_pool_instance {
	struct jsl_list link;	 /* in its version */
	struct jsl_list action;	 /* in the pool's orders */
	struct jsl_list closing; /* in the pool's list of that name */
	struct jsl_list victim;	 /* in a choice of victims */
	struct jsl_pool_version *version;
	void *arg;
	enum pool_state state;
	enum pool_role role;
	enum jsl_pool_stop stop;
	bool begun;    /* the caller has taken its START */
	bool replaced; /* its version was current, and is no longer */
	bool measured; /* `bytes` is no longer the reservation of its start */
	bool is_inspected;
	bool unhealthy, has_recovered, degraded;
	bool has_old_jdk, is_renewed; /* W34: the latter from its turn on */
	bool is_held;	  /* W15: it stays beyond its idle time, and gets no successor */
	bool is_withheld; /* see jsl_pool_mounted() */
	uint32_t running; /* calls that have a slot */
	uint64_t calls;	  /* that have ended */
	uint64_t revision;
	struct pool_start start;
	uint64_t started_us, used_us;
	uint64_t ready_us;  /* the end of its start, or of its last wake */
	uint64_t unused_us; /* without any call it is POOL_UNUSED from then on */
	uint64_t bytes, peak_bytes;

	/* W20: its calls with a stream, and their deadline (UINT64_MAX: none). */
	uint32_t streams;
	uint32_t detached;    /* those that have no slot */
	uint32_t handshakes;  /* those that still have a slot, and will be detached */
	uint32_t max_streams; /* 0: as in its version's settings */
	uint64_t cut_us;
	enum jsl_pool_cut cut;
	bool is_cut;
	uint32_t spread; /* the most streams since they began to be closed one by one */
	uint32_t kept;	 /* by the last SHED */

	/* W3: its CPU time at a moment since which it has had calls (0: it has none). */
	uint64_t cpu_us, cpu_sampled_us;
	bool waits_for_io;

	/* W25 */
	bool has_slept;
	bool discard; /* it was sleeping when it had to stop */
	struct pool_sleep sleep;
	uint64_t waking_us; /* when its last wake began */
	uint64_t wakes, last_wake_us;
};

/** Pauses that double. */
struct pool_backoff {
	uint32_t count;
	uint64_t until_us;
};

/** What a version has seen since its queue was last empty (W3). */
struct pool_overload {
	uint64_t lost;	       /* waiting calls that were abandoned or have expired */
	uint64_t highest;      /* the highest sum of those and the waiting calls */
	uint64_t grown_us;     /* when that sum was reached */
	uint64_t abandoned_us; /* when a client last left, or 0 */
};

/** A version that had an instance before the worker restarted (W28). */
struct pool_restore {
	uint32_t turn; /* from 1; 0: it is no such version */
	bool is_due, was_asleep;
};

/** The state of a version that is a candidate. */
struct pool_candidacy {
	uint64_t target;
	uint32_t offered, wanted;	 /* instances */
	enum jsl_pool_rejection failure; /* or 0 */
	uint64_t expires_us;		 /* UINT64_MAX while its leader is there */
	struct jsl_pool_report report;
	struct jsl_list due; /* in the pool's reports */
};

struct jsl_pool_version {
	struct jsl_map_node node;
	struct jsl_list link;	  /* in its owner */
	struct jsl_list runnable; /* in the pool's list of that name */
	struct jsl_list upkeep;	  /* in the pool's upkeep */
	struct pool_owner *owner;
	struct jsl_version_settings settings;
	bool gone;

	bool loaded, fetching;
	uint64_t revision, hard_revision; /* of the loaded code */
	uint64_t called_revision;	  /* the newest that a call has named */
	uint64_t fetch_us;		  /* no FETCH before */
	uint64_t asked_us;		  /* when the last FETCH began */

	struct jsl_list instances;	   /* the oldest first */
	struct jsl_pool_instance *sleeper; /* one of them, or NULL */
	uint32_t in_state[POOL_STATE_END];
	uint32_t in_condition[POOL_CONDITION_END]; /* of those that serve */
	struct jsl_list queue;			   /* the oldest first */
	struct pool_queue_size waiting;
	uint32_t nested; /* of the waiting calls */
	struct pool_overload overload;
	uint64_t used_us;

	struct pool_candidacy candidacy;
	uint64_t replaces; /* the version that had its calls before its last rollout */
	uint64_t lag_us;   /* the end of POOL_LAG_US after it has lost its own calls */

	/* W2: the most instances, and when that was last confirmed and lowered. */
	uint32_t part;
	uint64_t part_us, lowered_us;

	/* W2: instances that probes or streams need, until they start or this time. */
	uint32_t wanted;
	uint64_t wanted_until_us;

	/* W3: the estimates that decide about a further instance. */
	uint64_t run_us, start_us;
	uint64_t start_work_us; /* of its last start; 0: unknown */
	uint64_t progress_us;	/* when a call last left the queue for an instance */
	uint64_t backlog_us;	/* the time with a queue, less the time without one */
	uint64_t sampled_us;	/* of backlog_us */

	uint32_t short_calls; /* in a row; enough of them let calls go ahead */

	struct pool_start next_start;
	struct pool_restore restore;
	bool is_renewing; /* W34: it has a turn */
	/* By the last plan: why no further instance comes, or 0 if one does. */
	enum jsl_pool_rejection obstacle;

	struct pool_backoff failures; /* of starts */
	bool fails_calls;	      /* calls have waited for one of those starts */
	bool unable;		      /* the worker was to blame for the last one */
	struct pool_backoff
		crash_loop; /* early ends of instances; it delays the minimum */
	uint64_t peak_bytes;
};

struct jsl_pool {
	struct jsl_pool_opts opts;
	struct jsl_map versions, owners_by_id;
	struct jsl_list owners;
	struct pool_queue_size waiting;
	struct jsl_list running; /* calls, the oldest first */
	bool cores_full, stopping;
	uint64_t plan_us;
	uint32_t restore_turns;
	uint64_t restore_end_us;
	uint64_t renewal_us; /* W34: no turn begins before */

	/* W25: the recent wakes that had to wait for memory, as of the last one. */
	uint32_t late_wakes;
	uint64_t late_wake_us;

	/* Valid during a plan. */
	struct pool_usage usage, extra; /* of regular and of extra instances */
	struct pool_usage borrowed;	/* by guests and borrowers; a part of `extra` */
	uint64_t shares;		/* of the owners with instances or calls */
	uint32_t sleepers;
	uint64_t sleeping_bytes; /* a part of `usage` that counts for no owner */

	/* The sources of actions. */
	struct jsl_list rejected; /* calls */
	struct jsl_list runnable; /* versions that may have a call and a slot for it */
	struct jsl_list orders;	  /* instances that need an action */
	struct jsl_list upkeep;	  /* versions that may need a FETCH or a FORGET */
	struct jsl_list closing;  /* instances that have to close streams */
	struct jsl_list reports;  /* candidates that need a REPORT */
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

/** True if the state of @i is in the set @states. */
static inline bool pool_is(const struct jsl_pool_instance *i, unsigned states)
{
	return (states & 1u << i->state) != 0;
}

/** The instances of @v whose state is in the set @states. */
static inline uint32_t pool_count(const struct jsl_pool_version *v, unsigned states)
{
	uint32_t n = 0;

	for (; states != 0; states &= states - 1)
		n += v->in_state[__builtin_ctz(states)];
	return n;
}

static inline bool pool_accepts(const struct jsl_pool_instance *i, enum pool_event event)
{
	return jsl_pool__states[i->state].next[event] != 0;
}

static inline uint32_t pool_live(const struct jsl_pool_version *v)
{
	return pool_count(v, POOL_LIVE);
}

/** The instances that take calls after a wake, which may have begun. */
static inline uint32_t pool_asleep(const struct jsl_pool_version *v)
{
	return (v->sleeper != NULL) + v->in_state[POOL_WAKING];
}

/** True if @i is about to release its memory by hibernating. */
static inline bool pool_is_saving(const struct jsl_pool_instance *i)
{
	return i->state == POOL_HIBERNATING && i->sleep.image_bytes > 0 &&
	       !i->sleep.overdue;
}

/** True if @i is a sleeper that keeps all its memory, as far as the pool can tell. */
static inline bool pool_is_frozen(const struct jsl_pool_instance *i)
{
	return pool_is(i, POOL_ASLEEP) && i->state != POOL_SLEEPING && !pool_is_saving(i);
}

static inline bool pool_is_eviction(enum jsl_pool_stop why)
{
	return why == JSL_POOL_STOP_EVICTED || why == JSL_POOL_STOP_DISPLACED;
}

/** When the last start or wake of @i began. */
static inline uint64_t pool_begin_of(const struct jsl_pool_instance *i)
{
	return i->has_slept ? i->waking_us : i->started_us;
}

/** The time since the start of @i began, without the time in which it was suspended. */
static inline uint64_t pool_age(uint64_t now_us, const struct jsl_pool_instance *i)
{
	return (i->state == POOL_SUSPENDED ? i->start.suspended_us : now_us) -
	       i->started_us - i->start.paused_us;
}

/** How long a start of @v may take on a busy machine. */
static inline uint64_t pool_longest_start(const struct jsl_pool_version *v)
{
	return JSL_INSTANCE_START_FACTOR * UINT64_C(1000) * v->settings.start_ms;
}

static inline bool pool_borrows(const struct jsl_pool_instance *i)
{
	return i->role == POOL_GUEST || i->role == POOL_BORROWER;
}

static inline bool pool_is_candidate(const struct jsl_pool_version *v)
{
	return jsl_pool_is_candidate(v->settings.number);
}

static inline bool pool_is_command(const struct jsl_pool_version *v)
{
	return jsl_pool_is_command(v->settings.number);
}

/** True if the instances of @v work without ever getting a call (W29, W30). */
static inline bool pool_is_portless(const struct jsl_pool_version *v)
{
	return pool_is_command(v) || (v->settings.background && !v->settings.server);
}

/** The serving instances that are neither unhealthy nor degraded. */
static inline uint32_t pool_healthy(const struct jsl_pool_version *v)
{
	return v->in_condition[POOL_GOOD] + v->in_condition[POOL_OUTDATED];
}

static inline bool pool_is_outdated(const struct jsl_pool_instance *i)
{
	return i->revision < i->version->revision || i->is_renewed;
}

static inline enum pool_condition pool_condition_of(const struct jsl_pool_instance *i)
{
	if (i->unhealthy)
		return POOL_UNHEALTHY;
	if (i->degraded)
		return POOL_DEGRADED;
	return pool_is_outdated(i) ? POOL_OUTDATED : POOL_GOOD;
}

static inline bool pool_is_busy(const struct jsl_pool_instance *i)
{
	return i->running + i->detached > 0;
}

static inline bool pool_was_called(const struct jsl_pool_instance *i)
{
	return i->calls > 0 || pool_is_busy(i);
}

/** True if only the restart of the worker has asked for @i so far (W28). */
static inline bool pool_is_restored(const struct jsl_pool_instance *i)
{
	return i->start.need == NEED_RESTORE && !pool_was_called(i) && !i->has_slept;
}

/** True if @i may be waiting for the answer to a nested call. */
static inline bool pool_may_be_calling(const struct jsl_pool_instance *i)
{
	return (i->version->settings.needs & JSL_FEATURE_SERVICES) != 0 &&
	       (pool_is_busy(i) || pool_is(i, POOL_STARTING) ||
		i->version->settings.background);
}

/** True if nested calls wait for the first instance of @v. */
static inline bool pool_blocks_callers(const struct jsl_pool_version *v)
{
	return v->nested > 0 && pool_live(v) == 0;
}

static inline bool pool_has_stream_room(const struct jsl_pool_instance *i)
{
	uint32_t max =
		i->max_streams != 0 ? i->max_streams : i->version->settings.max_streams;

	return i->detached + i->handshakes < max;
}

/** The oldest waiting call, or NULL. */
static inline struct jsl_pool_call *pool_head(const struct jsl_pool_version *v)
{
	return jsl_list_empty(&v->queue) ? NULL : pool_call_of(v->queue.next);
}

static inline bool pool_has_code_for(const struct jsl_pool_version *v,
				     const struct jsl_pool_call *c)
{
	return v->loaded && c->revision <= v->revision;
}

/* instances.c */
/** Begin the next_start of @v, which reserves @bytes. Returns false without memory. */
bool jsl_pool__start(struct jsl_pool *p, uint64_t now_us, struct jsl_pool_version *v,
		     enum pool_role role, uint64_t bytes);
/** @i takes no more calls, and stops after its last one. */
void jsl_pool__retire(struct jsl_pool *p, struct jsl_pool_instance *i,
		      enum jsl_pool_stop why);
void jsl_pool__retire_all(struct jsl_pool *p, struct jsl_pool_version *v,
			  enum jsl_pool_stop why);
/** When @i ends if it gets no further call. */
uint64_t jsl_pool__idle_end(const struct jsl_pool_instance *i);
/** A call has left @i. */
void jsl_pool__release(struct jsl_pool *p, uint64_t now_us, struct jsl_pool_instance *i);

/* lifecycle.c */
/** Call this when an instance of @v has come or gone, or has another condition. */
void jsl_pool__recount(struct jsl_pool *p, struct jsl_pool_version *v);
/** The state of @i must accept @event. Notes the action of the new state. */
void jsl_pool__transition(struct jsl_pool *p, struct jsl_pool_instance *i,
			  enum pool_event event);
void jsl_pool__set_role(struct jsl_pool_instance *i, enum pool_role role);

/* usage.c */
/** Count the usage of the pool and of its owners. */
void jsl_pool__count(struct jsl_pool *p);
bool jsl_pool__is_above_share(const struct jsl_pool *p, const struct pool_owner *o,
			      uint64_t more_bytes);
/** The part of @extra_bytes that does not fit into the reserve. */
uint64_t jsl_pool__overflow(const struct jsl_pool *p, uint64_t extra_bytes);
uint64_t jsl_pool__staying_bytes(const struct jsl_pool *p);
/** The memory of all instances, as it counts against the sum of memory and reserve. */
uint64_t jsl_pool__total_bytes(const struct jsl_pool *p);
/** The limit of @o for regular and extra instances together. */
uint64_t jsl_pool__extended_limit(const struct pool_owner *o);

/* versions.c */
struct jsl_pool_version *jsl_pool__find(const struct jsl_pool *p, uint64_t number);
/** Finds or adds a version. Returns NULL without memory. */
struct jsl_pool_version *jsl_pool__version(struct jsl_pool *p, uint64_t number);
/** Free @v, which has neither instances nor calls. */
void jsl_pool__forget(struct jsl_pool *p, struct jsl_pool_version *v);
uint32_t jsl_pool__minimum(const struct jsl_pool *p, const struct jsl_pool_version *v);
uint32_t jsl_pool__maximum(const struct jsl_pool *p, const struct jsl_pool_version *v);
/** True if the loaded code is as new as the settings and the next call demand. */
bool jsl_pool__has_code(const struct jsl_pool_version *v);
void jsl_pool__set_part(struct jsl_pool_version *v, uint64_t now_us, uint32_t part);
/** Give @v to the owner in @s, and update its quotas. Returns 0; -ENOMEM. */
int jsl_pool__set_owner(struct jsl_pool *p, struct jsl_pool_version *v,
			const struct jsl_version_settings *s);
uint32_t jsl_pool__count_regular(const struct jsl_pool_version *v, unsigned states);
/** Start instances until @v has @wanted. Returns what has prevented that so far, or 0. */
enum jsl_refusal jsl_pool__want(struct jsl_pool *p, uint64_t now_us,
				struct jsl_pool_version *v, uint32_t wanted);
/** Drop the request of a probe for @v if it is met or has expired. */
void jsl_pool__review_wanted(struct jsl_pool *p, uint64_t now_us,
			     struct jsl_pool_version *v);

#endif

/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_RUNNER_POOL_POOL_H
#define JSL_RUNNER_POOL_POOL_H

/*
 * The pool starts compilers and run JVMs, and owns them while they start or are idle. It
 * does not know jobs: the scheduler decides which JVMs are needed.
 *
 * jsl_runner__pool_acquire() passes a ready JVM to a borrower. The borrower must return
 * it with _release() or _abandon(), at the latest in its on_exit callback. A compiler is
 * used many times. A run JVM executes submitted code, so it is never used again.
 */

#include "runner/cds/archives.h"
#include "runner/jvm/vm.h"
#include "runner/pool/fitness.h"

enum jsl_runner__pool_state {
	JSL_POOL_STARTING, /* or warming up */
	JSL_POOL_READY,
	JSL_POOL_BUSY,
	JSL_POOL_ENDING
};

/** The pool's record of one JVM. It is freed when the JVM ends. */
struct jsl_runner__pooled {
	struct jsl_list link; /* in pool->entries */
	struct jsl_runner__pool *pool;
	struct jsl_runner__vm *vm;
	enum jsl_runner__pool_state state; /* read it with jsl_runner__pooled_state() */
	bool start_failed;		   /* the failure has been reported */
	bool was_ready;			   /* at least once */
	bool outdated;			   /* its JDK was replaced after its start */
	bool retiring;			   /* its agent has asked for a replacement */
	bool warmed_up; /* it has loaded what most programs need, or is loading it */
	bool archived;	/* it maps a class archive */
	uint32_t uses;
	uint32_t edition;		  /* of its JDK at its start */
	uint64_t started_us, acquired_us; /* CLOCK_BOOTTIME */
};

/**
 * @vm has ended before a job got it. It may have @rejected its application's archive, or
 * else the user's options, and then its output has the reason. Otherwise pool->fitness
 * has it.
 */
typedef void (*jsl_runner__start_failed_fn)(void *arg, struct jsl_runner__vm *vm,
					    bool rejected);

struct jsl_runner__pool {
	struct jsl_runner__host *host;
	struct jsl_runner__vms *vms;
	struct jsl_runner__archives *archives;
	struct jsl_list entries; /* the oldest first */
	struct jsl_runner__fitness fitness;
	struct event retry; /* the end of the backoff */
	jsl_runner__start_failed_fn start_failed;
	void *arg;
};

static inline struct jsl_runner__pooled *
jsl_runner__pooled_of(const struct jsl_list *link)
{
	return jsl_container_of(link, struct jsl_runner__pooled, link);
}

void jsl_runner__pool_init(struct jsl_runner__pool *pool, struct jsl_runner__vms *vms,
			   struct jsl_runner__archives *archives,
			   jsl_runner__start_failed_fn start_failed, void *arg);

/** Call jsl_runner__vms_deinit() first. */
void jsl_runner__pool_deinit(struct jsl_runner__pool *pool);

/* ---- starting and stopping ---- */

/** Start a JVM that a job waits for. On an error pool->fitness has the reason. */
int jsl_runner__pool_start(struct jsl_runner__pool *pool,
			   const struct jsl_runner__profile *p);

/** Start a JVM in advance. During a backoff this only wakes the scheduler at its end. */
void jsl_runner__pool_start_background(struct jsl_runner__pool *pool,
				       const struct jsl_runner__profile *p);

/** A job waits for the starting JVMs of @p, so give them the normal priority. */
void jsl_runner__pool_boost(struct jsl_runner__pool *pool,
			    const struct jsl_runner__profile *p);

/** Let a ready run JVM load the classes that most programs need. */
void jsl_runner__pool_warm_up(struct jsl_runner__pooled *e);

/** Stop a JVM that is not borrowed. */
void jsl_runner__pool_stop(struct jsl_runner__pooled *e);

/** Stop all idle JVMs. */
void jsl_runner__pool_flush(struct jsl_runner__pool *pool);

/** Stop the JVMs whose bundles were evicted. */
void jsl_runner__pool_stop_evicted(struct jsl_runner__pool *pool);

/**
 * Check whether an upgrade has replaced @jdk or one of its jars. If so, its idle JVMs are
 * stopped, the others are replaced later, and its class archives are dropped.
 */
void jsl_runner__pool_refresh_jdk(struct jsl_runner__pool *pool,
				  struct jsl_runner__jdk *jdk);

/* ---- lookups ---- */

enum jsl_runner__pool_state jsl_runner__pooled_state(const struct jsl_runner__pooled *e);

/** True if a new compiler should replace this one. */
bool jsl_runner__pooled_is_worn(const struct jsl_runner__pooled *e);

uint32_t jsl_runner__pool_count(const struct jsl_runner__pool *pool,
				const struct jsl_runner__profile *p,
				enum jsl_runner__pool_state state);

/** Count the JVMs of @p that can take a job soon. That includes busy compilers. */
uint32_t jsl_runner__pool_supply(const struct jsl_runner__pool *pool,
				 const struct jsl_runner__profile *p);

/** Returns the oldest ready JVM of @p, or NULL. A worn compiler is the last choice. */
struct jsl_runner__pooled *jsl_runner__pool_find(struct jsl_runner__pool *pool,
						 const struct jsl_runner__profile *p);

/** True if no JVM is starting and the pool is not backing off. */
bool jsl_runner__pool_is_settled(const struct jsl_runner__pool *pool);

/* ---- borrowing ---- */

/** Make @arg the owner of a ready JVM. The owner chooses its priority. */
void jsl_runner__pool_acquire(struct jsl_runner__pooled *e,
			      const struct jsl_runner__vm_ops *ops, void *arg);

/** Return a compiler that has responded. */
void jsl_runner__pool_release(struct jsl_runner__pooled *e);

/**
 * Return a JVM in any other state. A run JVM is stopped. A compiler is expensive to
 * replace, so it gets @compile_ms to finish its work.
 */
void jsl_runner__pool_abandon(struct jsl_runner__pooled *e, uint32_t compile_ms);

#endif

/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_GATEWAY_HISTORY_HISTORY_H
#define JSL_GATEWAY_HISTORY_HISTORY_H

/*
 * The last 15 minutes of the cluster and of each function, in steps of 5 s. It does no
 * I/O and reads no clock; sampler.h fills it.
 *
 * A step is open until its deadline, and takes the counts of the gateway. Then it is
 * pending, and takes the answers of the leader and the workers. Readers see it once it is
 * published.
 *
 * A function takes memory only for 15 minutes after its last call or reader. The
 * upper half of its id is its owner. When the history is full, the owner with the most
 * functions loses its least recently used function to an owner with fewer.
 */

#include "base/map.h"

#define JSL_HISTORY_STEP_US   UINT64_C(5000000)
#define JSL_HISTORY_STEPS     180
#define JSL_HISTORY_FUNCTIONS 2000 /* at a time; each takes 4.4 KB */

/* Nobody has measured this value. */
#define JSL_HISTORY_UNKNOWN UINT32_MAX

struct jsl_history;

/** One step of the cluster. Each field may be JSL_HISTORY_UNKNOWN. */
struct jsl_history_load {
	uint32_t running, waiting, slots; /* of the queue, at the end of the step */
	uint32_t calls, jobs;		  /* that have ended at this gateway */
};

/** One step of a function. Each field may be JSL_HISTORY_UNKNOWN. */
struct jsl_history_use {
	uint32_t calls, errors, cold_starts;
	uint32_t p50_us, p99_us;
	uint32_t instances; /* at the end of the step */
};

/** The published steps: from @first up to, but without, @end. */
struct jsl_history_span {
	uint64_t first, end;
	uint64_t end_us; /* when the last one has ended */
};

/** @n as a known value. */
static inline uint32_t jsl_history_value(uint64_t n)
{
	return n < JSL_HISTORY_UNKNOWN ? (uint32_t)n : JSL_HISTORY_UNKNOWN - 1;
}

/** Returns a history (given) whose step 0 opens now, or NULL without memory. */
struct jsl_history *jsl_history_new(uint64_t now_us);
/** NULL is fine. */
void jsl_history_free(struct jsl_history *h);

/* ---- the open step ---- */

/** When it ends. */
uint64_t jsl_history_deadline(const struct jsl_history *h);

void jsl_history_set_ended(struct jsl_history *h, uint64_t calls, uint64_t jobs);

/**
 * The function @id was called. @use is copied, apart from its instances. If there is no
 * room, the step is unknown for all functions of its owner that are not watched.
 */
void jsl_history_set_calls(struct jsl_history *h, struct jsl_key id,
			   const struct jsl_history_use *use);

/**
 * Opens the step of @now_us, which must have reached the deadline. The step before it is
 * pending. Steps that the gateway has slept through are unknown.
 */
void jsl_history_advance(struct jsl_history *h, uint64_t now_us);

/* ---- the pending step ---- */

void jsl_history_set_queue(struct jsl_history *h, uint64_t running, uint64_t waiting,
			   uint64_t slots);

/** Sets the instances of all watched functions to 0, or to unknown. */
void jsl_history_reset_instances(struct jsl_history *h, bool known);
/** This leaves an unknown number unknown. */
void jsl_history_add_instances(struct jsl_history *h, struct jsl_key id, uint64_t n);

void jsl_history_publish(struct jsl_history *h);

/* ---- functions ---- */

/** Records the instances of @id for the next 15 minutes, if there is room. */
void jsl_history_watch(struct jsl_history *h, struct jsl_key id);
/** The function @id is deleted. */
void jsl_history_forget(struct jsl_history *h, struct jsl_key id);
/** The number of functions that take memory. */
size_t jsl_history_watched(const struct jsl_history *h);

/* ---- reading. A @step must be within the span ---- */

struct jsl_history_span jsl_history_span(const struct jsl_history *h);
struct jsl_history_load jsl_history_load(const struct jsl_history *h, uint64_t step);
struct jsl_history_use jsl_history_use(const struct jsl_history *h, struct jsl_key id,
				       uint64_t step);

#endif

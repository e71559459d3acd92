/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_RUNNER_INSTANCE_CALLS_H
#define JSL_RUNNER_INSTANCE_CALLS_H

/*
 * The calls of one instance: which run, which wait in the JVM, and when each is due. It
 * uses no process and no clock. Each call gets exactly one result (W5).
 *
 * The JVM has one place for each call that may run. Further calls wait in its input, and
 * take a place in their order. The agent writes all answers before it starts such a call,
 * and skips the call after its time to start. So a call never starts if the runner has
 * read all answers after that time, and has found no place for it.
 *
 * A streamed call has no deadline here; see streams.h. It can give up its place while it
 * runs, and can stay open after the JVM has ended it.
 */

#include <jsl/instance.h>

#include "base/list.h"

#define JSL_RUNNER__WALL_EXCEEDED "Wall time limit exceeded: %u ms"

extern const struct jsl_call_result jsl_runner__call_no_memory;

/** Where the JVM has a call. */
enum jsl_runner__place {
	JSL_PLACE_NONE,
	JSL_PLACE_AHEAD,
	JSL_PLACE_RUNNING,
	JSL_PLACE_DETACHED
};

/** What the caller knows. The JVM may keep a call that is no longer open. */
enum jsl_runner__call_state {
	JSL_CALL_TOLD,
	JSL_CALL_OPEN,
	JSL_CALL_DUE /* it has a result for the caller */
};

struct jsl_runner__call {
	struct jsl_list link; /* in one of the lists below, or in none */
	uint32_t id;
	enum jsl_runner__place place;
	enum jsl_runner__call_state state;
	void *tag;
	uint64_t since_us;		       /* when it got its place */
	uint64_t start_by_us;		       /* 0: it had a place from the beginning */
	uint64_t offset;		       /* bytes of all frames before this call */
	uint32_t flags, idle_ms;	       /* from struct jsl_call */
	struct jsl_runner__streamed *streamed; /* NULL: it is buffered */
	bool has_begun;			       /* the JVM has used one of its streams */
	bool is_detached;		       /* also after the JVM has ended it */
	bool is_cancelled;		       /* it needs no further CANCEL */
	struct jsl_call_result result;
	void *held; /* owned memory that the result points to; may be NULL */
};

struct jsl_runner__calls {
	struct jsl_runner__call **all; /* it grows with the detached calls */
	uint32_t n_all, capacity, concurrency;
	uint32_t n_attached, n_detached; /* all calls that are not unused */
	uint32_t n_places;		 /* taken, also by calls that have timed out */
	uint32_t serial;		 /* counts the calls */
	uint64_t wall_us;
	bool blind; /* frames were lost, so calls without a place may have started */
	struct jsl_list unused;
	struct jsl_list running, ahead;	      /* open calls, the oldest first */
	struct jsl_list streaming, placeless; /* open streamed calls that have started */
	struct jsl_list due;
};

/** Returns 0 or -ENOMEM; call _deinit() in both cases. */
int jsl_runner__calls_init(struct jsl_runner__calls *c, uint32_t concurrency,
			   uint64_t wall_ms);
void jsl_runner__calls_deinit(struct jsl_runner__calls *c);

/** Open a call. Returns NULL if there is no room. */
struct jsl_runner__call *jsl_runner__calls_open(struct jsl_runner__calls *c, void *tag,
						uint64_t now_us);

/** Find the call @id that the JVM has. Returns NULL for an unknown or a repeated id. */
struct jsl_runner__call *jsl_runner__calls_find(struct jsl_runner__calls *c, uint32_t id);

/** Give the open @call its @result, which may point into @held (taken). */
void jsl_runner__calls_settle(struct jsl_runner__calls *c, struct jsl_runner__call *call,
			      const struct jsl_call_result *result, void *held,
			      uint64_t now_us);

/** Settle the open @call as not started. */
void jsl_runner__calls_give_back(struct jsl_runner__calls *c,
				 struct jsl_runner__call *call);

/** The open @call is streamed from now on. */
void jsl_runner__calls_stream(struct jsl_runner__calls *c, struct jsl_runner__call *call,
			      struct jsl_runner__streamed *streamed);

/** Prepare one _detach(). Returns 0 or -ENOMEM. */
int jsl_runner__calls_reserve(struct jsl_runner__calls *c);

/** Pass the place of the open and streamed @call to the next call. */
void jsl_runner__calls_detach(struct jsl_runner__calls *c, struct jsl_runner__call *call,
			      uint64_t now_us);

/** The JVM has ended the settled or streamed @call. The next call gets its place. */
void jsl_runner__calls_leave(struct jsl_runner__calls *c, struct jsl_runner__call *call,
			     uint64_t now_us);

/** True if a call has started and is still open. */
bool jsl_runner__calls_are_running(const struct jsl_runner__calls *c);

/** True if calls that have timed out hold all places. */
bool jsl_runner__calls_are_stuck(const struct jsl_runner__calls *c);

/** The time at which _expire() has work; UINT64_MAX: never. */
uint64_t jsl_runner__calls_deadline(const struct jsl_runner__calls *c);

/**
 * Give back the calls that are too late to start, and settle with @timeout those that
 * have run for too long. The caller has read all frames that the JVM wrote before
 * @now_us. Returns true if a call has timed out.
 */
bool jsl_runner__calls_expire(struct jsl_runner__calls *c,
			      const struct jsl_call_result *timeout, uint64_t now_us);

/**
 * The JVM has ended after it read @input_read bytes of calls. Settle the calls that may
 * have started with @failure, and give back the others.
 */
void jsl_runner__calls_abort(struct jsl_runner__calls *c,
			     const struct jsl_call_result *failure, uint64_t input_read,
			     uint64_t now_us);

/**
 * Copy the oldest call with a result; its `held` and `streamed` are given. Returns false
 * for none.
 */
bool jsl_runner__calls_pop(struct jsl_runner__calls *c,
			   struct jsl_runner__call *ret_call);

#endif

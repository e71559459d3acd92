/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_RUNNER_INSTANCE_INSTANCE_INT_H
#define JSL_RUNNER_INSTANCE_INSTANCE_INT_H

/*
 * One instance. instance.c connects it to its JVM, tell.c to the application, and life.c
 * moves it through its states, of which start.c has the first. volume.c has its volume
 * and its pauses, background.c the instances that take no calls, inspect.c the
 * functions that look into it, and class_list.c its part in a class archive.
 */

#include "base/clock.h"
#include "runner/instance/calls.h"
#include "runner/instance/capture.h"
#include "runner/instance/dump.h"
#include "runner/instance/health.h"
#include "runner/instance/instance.h"
#include "runner/instance/sleep.h"
#include "runner/instance/streams.h"
#include "runner/job/diagnosis.h"
#include "runner/job/start_clock.h"

enum instance_state { STARTING, READY, DRAINING, ENDED };

struct instance_start {
	struct jsl_runner__start_clock clock; /* it restarts with each JVM */
	uint64_t runnable_us;		      /* until clock.since_us */
	uint64_t counted_us;		      /* the gauge at that time */
	bool awaits_volume;
};

struct instance_pause {
	uint64_t since_us; /* CLOCK_MONOTONIC; 0: the clock of the instance is running */
	uint64_t total_us; /* for which that clock has stood still before */
	bool is_requested;
	uint32_t serial;	 /* of the last message to jsl-box */
	bool is_confirmed;	 /* by the present JVM */
	void (*done)(void *arg); /* NULL: no callback is left */
	void *arg;
};

struct instance_class_list {
	bool has_archive, was_ready, was_called;
	struct evbuffer
		*text;	    /* NULL: the JVM lists no classes, or the list is complete */
	struct event timer; /* only with @text */
};

struct jsl_instance {
	struct jsl_list link;		   /* in set->all */
	struct jsl_runner__instances *set; /* NULL: the runner was freed */
	struct jsl_instance_opts opts;
	uint32_t shutdown_ms;
	bool is_portless;  /* it takes no calls */
	bool has_listened; /* as a command */
	enum instance_state state;
	struct instance_start start;
	struct instance_pause pause;
	struct instance_class_list class_list;
	struct jsl_runner_job *job; /* NULL: its result was delivered */
	/* The next four members are set only while the instance owns a JVM. */
	struct jsl_runner__vm *vm;
	struct jsl_box_gauges *gauges;
	struct jsl_runner__cpu_share cpu;
	struct jsl_runner__sleep sleep;
	uint64_t wake_cpu_us; /* its CPU time at its last wake; 0: it has not slept */
	bool damaged;	      /* the next failure of a call is the reason of the end */
	bool runs_hooks;      /* at its end */
	bool has_synced;      /* in a JVM that has ended */
	bool ready_due, draining_due, needs_volume_due; /* callbacks */
	struct jsl_runner__calls calls;
	struct jsl_runner__streams streams;
	struct jsl_runner__input input;
	struct jsl_runner__lines lines;
	struct jsl_runner__health health;
	struct jsl_runner__dump *dump; /* the one that the JVM is printing, or NULL */
	struct jsl_list dumps_due;
	struct jsl_runner__capture capture;
	bool is_capturing;  /* when it was last settled */
	uint32_t heap_kb;   /* in use, as the agent claims */
	uint64_t rest_us;   /* when it started, or last ended a call */
	uint64_t return_us; /* when the handler must have returned; 0: it has */
	uint64_t sync_us;   /* when SYNCED is overdue; 0: none is expected */
	uint64_t timer_us;  /* when the timer fires; UINT64_MAX: never */
	uint64_t hooks_us;  /* when the time of its shutdown hooks ends; 0: none run */
	uint64_t collection_us; /* the limit of a collection that has outlasted a wake; or
				   0 */
	uint64_t peak_bytes, cpu_us; /* of JVMs that have ended */
	char timeout[48];	     /* the message of a call that reached wall_ms */
	char warning[3 * JSL_RUNNER__NOTE_SIZE]; /* "": none */
	struct event tell, flush, pump, timer;
	bool *gone; /* set if a callback frees the instance or its runner */
};

static inline bool is_paused(const struct jsl_instance *i)
{
	return i->pause.is_requested;
}

static inline bool is_dumping_heap(const struct jsl_instance *i)
{
	return i->is_capturing && i->capture.opts.kind == JSL_CAPTURE_HEAP_DUMP;
}

static inline bool is_clock_stopped(const struct jsl_instance *i)
{
	return i->pause.since_us != 0;
}

/** The clock stands still during a pause and during a heap dump. */
static inline void update_clock(struct jsl_instance *i)
{
	bool must_stop = is_paused(i) || is_dumping_heap(i);

	if (must_stop && !is_clock_stopped(i)) {
		i->pause.since_us = jsl_clock_us(CLOCK_MONOTONIC);
	} else if (!must_stop && is_clock_stopped(i)) {
		i->pause.total_us += jsl_clock_us(CLOCK_MONOTONIC) - i->pause.since_us;
		i->pause.since_us = 0;
	}
}

/** The clock of all deadlines. It is the agent's System.nanoTime() without the pauses. */
static inline uint64_t instance_now_us(const struct jsl_instance *i)
{
	return (is_clock_stopped(i) ? i->pause.since_us : jsl_clock_us(CLOCK_MONOTONIC)) -
	       i->pause.total_us;
}

static inline void tell_soon(struct jsl_instance *i)
{
	event_active(&i->tell, EV_TIMEOUT, 0);
}

static inline bool is_awake(const struct jsl_instance *i)
{
	return i->sleep.sequence.phase == JSL_SLEEP_AWAKE;
}

/** Add up the runnable time. Call this before the instance gets or loses its gauges. */
void jsl_runner__start_count(struct jsl_instance *i, uint64_t now);

/** The instance has got a JVM, so start_ms counts from here. */
void jsl_runner__start_begin(struct jsl_instance *i, uint64_t now);

uint64_t jsl_runner__start_deadline(const struct jsl_instance *i, uint64_t now);

/** End a start that has timed out. */
void jsl_runner__start_check(struct jsl_instance *i, uint64_t now);

/** Give the new job of the instance its archive, if it may have one. */
void jsl_runner__class_list_init(struct jsl_instance *i, const struct jsl_spec *spec);

/** The instance has got its JVM, is ready, has ended a call, or gives up its JVM. */
void jsl_runner__class_list_begin(struct jsl_instance *i);
void jsl_runner__class_list_started(struct jsl_instance *i);
void jsl_runner__class_list_called(struct jsl_instance *i);
void jsl_runner__class_list_end(struct jsl_instance *i);

/** Take a frame CLASS_LIST. */
void jsl_runner__class_list_take(struct jsl_instance *i,
				 const struct jsl_runner__frame *frame);

/** Adapt @spec, before its job is made, if the instance takes no calls. */
void jsl_runner__background_init(struct jsl_instance *i, struct jsl_spec *spec);

/** Tell the agent of a portless instance what to run. Returns 0 or -ENOMEM. */
int jsl_runner__background_configure(struct jsl_instance *i, const struct jsl_spec *spec);

/** Set the result of a JVM that has ended by itself; see jsl_runner__result_ran(). */
int jsl_runner__background_ended(struct jsl_instance *i,
				 const struct jsl_runner__facts *facts);

/** Take any frame of a command but STARTED. */
void jsl_runner__command_frame(struct jsl_instance *i,
			       const struct jsl_runner__frame *frame);

/** Take a reference to the input of a command, and release it. */
void jsl_runner__command_open_input(struct jsl_instance *i);
void jsl_runner__command_close_input(struct jsl_instance *i);

/** Give the JVM of a command more input, if it has taken the earlier bytes. */
void jsl_runner__command_feed(struct jsl_instance *i);

/** Make the callbacks that are due. Returns false if one freed @i or its runner. */
bool jsl_runner__tell_all(struct jsl_instance *i);

/** Returns the oldest dump that has ended (given), or NULL. */
struct jsl_runner__dump *jsl_runner__pop_dump(struct jsl_instance *i);

/** Implements jsl_runner__job_type.on_wait. */
void jsl_runner__instance_on_wait(struct jsl_runner_job *job);

/** Tell the instance's JVM that a pause begins or ends. */
void jsl_runner__pause_apply(struct jsl_instance *i);

/** jsl-box has responded to the PAUSE with this @serial. */
void jsl_runner__pause_confirm(struct jsl_instance *i, uint32_t serial);

/** True if i->pause.done must be called now. */
bool jsl_runner__pause_is_due(const struct jsl_instance *i);

void jsl_runner__life_enter(struct jsl_instance *i, enum instance_state state);

/** Add a remark of the runner to the log. */
__attribute__((format(printf, 2, 3))) void jsl_runner__life_note(struct jsl_instance *i,
								 const char *fmt, ...);

/** Set the reason of the end. Without memory it has only its status. */
void jsl_runner__life_set_reason(struct jsl_instance *i, enum jsl_status status,
				 const char *message);

/** The callback of i->timer. */
void jsl_runner__life_on_timer(evutil_socket_t fd, short what, void *arg);

/** After any change: update the gauge and the timer, or end a drained instance. */
void jsl_runner__life_settle(struct jsl_instance *i, uint64_t now);

void jsl_runner__life_started(struct jsl_instance *i, uint64_t now);
void jsl_runner__life_call_timed_out(struct jsl_instance *i);

/** A call was sent, or its streams have ended. Its handler has wall_ms to return. */
void jsl_runner__life_expect_return(struct jsl_instance *i, uint64_t now);

/** A call or the start has ended. jsl-box counts the CPU time anew from here. */
void jsl_runner__life_rest(struct jsl_instance *i, uint64_t now);

/** The agent has responded to the SYNC with this @id. */
void jsl_runner__life_synced(struct jsl_instance *i, uint32_t id);

/** W6: take no new calls, and end after the others. The first reason counts. */
void jsl_runner__life_drain(struct jsl_instance *i, enum jsl_status status,
			    const char *message);

/** W23: these implement jsl_instance_hibernate() and _wake() for a ready instance. */
int jsl_runner__life_hibernate(struct jsl_instance *i, uint64_t max_image_bytes);
int jsl_runner__life_wake(struct jsl_instance *i, uint64_t now);

/** The agent has responded to the PREPARE with this @id. */
void jsl_runner__life_prepared(struct jsl_instance *i, uint32_t id, uint64_t now);

/** The JVM was killed for its CPU time. Add a note if hibernation may be the cause. */
void jsl_runner__life_explain_cpu(struct jsl_instance *i);

/** Set i->dump, and keep the JVM awake while it prints. Returns 0 or -ENOMEM. */
int jsl_runner__life_begin_dump(struct jsl_instance *i, uint64_t now);

/** Queue i->dump for its callbacks. @err is as for jsl_runner__dump_end(). */
void jsl_runner__life_end_dump(struct jsl_instance *i, int err, uint64_t now);

#endif

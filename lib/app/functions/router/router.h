/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_FUNCTIONS_ROUTER_ROUTER_H
#define JSL_FUNCTIONS_ROUTER_ROUTER_H

/*
 * Chooses the worker for each call of a gateway, and decides whether a call is sent again
 * (W2, W5, W9). This is a core: it has no I/O and no clock.
 *
 * The caller reports an event, and then takes actions from jsl_router_next() until there
 * is none. It may report further events between two actions. A call ends exactly once:
 * by an END, by jsl_router_answered() returning true, or by jsl_router_cancel().
 *
 * An answer with a stream does not end its call, because the router still watches the
 * worker. Call jsl_router_cancel() when the streams have ended. If the worker is lost
 * before that, a RECALL and an END follow.
 */

#include <stdbool.h>
#include <stdint.h>

#include <jsl/node.h>

#include "app/functions/model/message.h"
#include "app/functions/model/settings.h"
#include "base/list.h"

/* The router forgets the versions that were called longest ago, to stay within these. */
#define JSL_ROUTER_VERSIONS_MAX 4096  /* versions */
#define JSL_ROUTER_SEATS_MAX	65536 /* pairs of a version and a worker */

/* A worker that has calls and is silent gets a ping. These times count from that ping. */
#define JSL_ROUTER_DOUBT_US UINT64_C(1000000) /* new calls go to other workers */
#define JSL_ROUTER_LOST_US  UINT64_C(5000000) /* its calls are lost */

struct jsl_router;
struct jsl_seating;
struct jsl_seat;

/** Why a call ends without an answer. */
enum jsl_router_end {
	JSL_ROUTER_NO_WORKER = 1, /* FULL: no worker took it in time */
	JSL_ROUTER_NO_PLACE,	  /* FULL: the workers had no place for it */
	JSL_ROUTER_WORKER_LOST,	  /* LOST: it may have run */
	JSL_ROUTER_NO_LEADER,	  /* FULL: no worker can run it without a leader */
	JSL_ROUTER_OLD_WORKERS,	  /* FULL: its workers do not support its stream */
	JSL_ROUTER_NO_VOLUME,	  /* FULL: the worker with its volume is unavailable */
};

/** The caller embeds this in its own object, and keeps it until the call has ended. */
struct jsl_router_call {
	/* Set by the caller. */
	uint32_t wait_ms; /* for a place; a second run gets this time again */
	bool repeatable;  /* it may run twice (W5) */
	bool handshake;	  /* of a WebSocket (W20) */
	bool nested;	  /* as in its terms */
	/* Of the request (borrowed), or NULL. Once it has been read, no SEND follows. */
	const struct jsl_stream *stream;

	/* Set by the router. */
	uint64_t worker;    /* of the last SEND; 0: none */
	uint64_t waited_us; /* before the last SEND */
	bool repeated;	    /* its first worker was lost */

	/* Private. */
	struct jsl_list link;
	struct jsl_seating *seating;
	struct jsl_seat *seat; /* while it is at a worker */
	uint64_t since_us;
	uint64_t search_us; /* since when it waits for probes; 0: it does not */
	uint64_t request;   /* the roster's number for its last SEND */
	uint64_t lost_at;   /* the roster's count of requests when its worker was lost */
	uint32_t patience_ms;
	uint8_t bounces;  /* refusals after it had waited for busy instances */
	uint8_t repulses; /* refusals by workers that let no more calls wait */
	bool crowded;	  /* a worker has refused it for lack of a place */
	bool recall;	  /* a RECALL is due */
	bool streaming;	  /* it has got an answer with a stream */
	enum jsl_router_end end;
};

enum jsl_router_action_kind {
	/* Send .call to .worker. Then jsl_router_answered() or jsl_router_failed(). */
	JSL_ROUTER_SEND,
	JSL_ROUTER_RECALL, /* cancel the request of .call, and report nothing of it */
	JSL_ROUTER_END,	   /* .call has ended, for .end */
	JSL_ROUTER_PING,   /* send .worker a ping; then jsl_router_pinged() */
	JSL_ROUTER_PROBE,  /* send .probe to .worker; then jsl_router_probed() */
};

struct jsl_router_action {
	enum jsl_router_action_kind kind;
	struct jsl_router_call *call;
	uint64_t worker;
	struct jsl_message_terms terms; /* SEND */
	struct jsl_message_probe probe;
	enum jsl_router_end end;
};

/** How the request of a call has ended without an answer. */
enum jsl_router_failure {
	JSL_ROUTER_CONGESTED,	/* not delivered, for lack of memory or buffers */
	JSL_ROUTER_UNREACHABLE, /* not delivered: the worker cannot be reached */
	JSL_ROUTER_BROKEN,	/* perhaps delivered, and then the worker was lost */
};

struct jsl_router_stats {
	size_t calls, versions, seats;
	size_t workers, doubted, usable;
};

/** @seed is for hash tables. Returns NULL without memory. */
struct jsl_router *jsl_router_new(uint64_t seed);
/** All calls must have ended. NULL is fine. */
void jsl_router_free(struct jsl_router *r);

/** Returns false if there is nothing to do. */
bool jsl_router_next(struct jsl_router *r, uint64_t now_us,
		     struct jsl_router_action *ret);
/** When to call jsl_router_timer(); UINT64_MAX: never. Warm calls leave it as it is. */
uint64_t jsl_router_deadline(const struct jsl_router *r);
/** An early call does no harm. */
void jsl_router_timer(struct jsl_router *r, uint64_t now_us);

/** The @n live members. Returns 0, or -ENOMEM if it has left out new workers. */
int jsl_router_set_members(struct jsl_router *r, const struct jsl_node_info *infos,
			   size_t n);
/** The version @number is deleted. If it still has calls, it is forgotten by its age. */
void jsl_router_forget(struct jsl_router *r, uint64_t number);
/** The ping of @worker has ended, with a reply or an error. */
void jsl_router_pinged(struct jsl_router *r, uint64_t worker, bool replied);
/** The probe of @worker for the version @number has ended. @answer is NULL after an
 * error. */
void jsl_router_probed(struct jsl_router *r, uint64_t now_us, uint64_t worker,
		       uint64_t number, const struct jsl_message_answer *answer);
/**
 * While no leader is expected, a call that all workers refuse ends at once (W1). If there
 * is no worker at all, or the first one has only just returned, the call waits. A call
 * of a version with a volume always waits.
 */
void jsl_router_set_leaderless(struct jsl_router *r, bool leaderless);

/** The calls that wait for @version follow these settings, such as a new worker. */
void jsl_router_describe(struct jsl_router *r,
			 const struct jsl_version_settings *version);

/** Begin @c, which is borrowed until it ends. Returns 0 or -ENOMEM. */
int jsl_router_call(struct jsl_router *r, uint64_t now_us,
		    const struct jsl_version_settings *version,
		    struct jsl_router_call *c);
/**
 * Returns true if @answer is final. Otherwise an action for @c follows. Set
 * answer->result.stream to the stream of the reply first.
 */
bool jsl_router_answered(struct jsl_router *r, uint64_t now_us, struct jsl_router_call *c,
			 const struct jsl_message_answer *answer);
void jsl_router_failed(struct jsl_router *r, uint64_t now_us, struct jsl_router_call *c,
		       enum jsl_router_failure failure);
/** End @c now. The caller cancels its request, if it has one. */
void jsl_router_cancel(struct jsl_router *r, struct jsl_router_call *c);
/** True if @c has no worker that is known to have a ready instance for it. */
bool jsl_router_awaits_start(const struct jsl_router *r, const struct jsl_router_call *c);

struct jsl_router_stats jsl_router_stats(const struct jsl_router *r);
/** Returns NULL, or the text of a broken invariant. */
const char *jsl_router_check(const struct jsl_router *r);

#endif

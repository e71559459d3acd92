/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_PROTOCOL_PENDING_H
#define JSL_PROTOCOL_PENDING_H

/*
 * A queue of requests that wait for their answers. It keeps each request until its owner
 * removes it, hands them out in order, and hands them out again after a rewind. The owner
 * rewinds when the leader or the link changes.
 *
 *	first                 unsent
 *	  | the receiver has them | it has not got them |
 *
 * The owner embeds struct jsl_pending in its request. The queue allocates nothing.
 */

#include <stdint.h>

#include "base/list.h"

struct jsl_pending {
	/* The owner sets these before the push. */
	uint64_t number;
	uint64_t bytes;	   /* its cost in memory */
	uint64_t until_us; /* when it expires; UINT64_MAX: never. It may rise later */

	bool was_sent; /* to any receiver, so it may have been carried out */
	bool is_sent;  /* since the last rewind */
	struct jsl_list list;
};

struct jsl_pending_queue {
	struct jsl_list list;
	struct jsl_pending *unsent; /* NULL: all are sent */
	size_t count;
	uint64_t bytes;
	uint64_t sent_bytes;  /* of the requests before `unsent` */
	uint64_t deadline_us; /* no request expires earlier */
};

void jsl_pending_init(struct jsl_pending_queue *q);
void jsl_pending_push(struct jsl_pending_queue *q, struct jsl_pending *p);
void jsl_pending_remove(struct jsl_pending_queue *q, struct jsl_pending *p);

/** The request after @p, or the first one if @p is NULL. Returns NULL at the end. */
struct jsl_pending *jsl_pending_next(const struct jsl_pending_queue *q,
				     const struct jsl_pending *p);

/** Searches from the first request on, because answers mostly come in order. */
struct jsl_pending *jsl_pending_find(const struct jsl_pending_queue *q, uint64_t number);

/** The receiver gets q->unsent. */
void jsl_pending_mark_sent(struct jsl_pending_queue *q);

/** The receiver is new, so all requests count as unsent. */
void jsl_pending_rewind(struct jsl_pending_queue *q);

/** Removes each request that has expired at @now_us, and passes it to @fn. A request
 * stays if @has_room is given and returns false. */
void jsl_pending_expire_if(struct jsl_pending_queue *q, uint64_t now_us,
			   bool (*has_room)(void *arg),
			   void (*fn)(void *arg, struct jsl_pending *p), void *arg);

static inline void jsl_pending_expire(struct jsl_pending_queue *q, uint64_t now_us,
				      void (*fn)(void *arg, struct jsl_pending *p),
				      void *arg)
{
	jsl_pending_expire_if(q, now_us, NULL, fn, arg);
}

/** Removes all requests, and passes each to @fn. */
static inline void jsl_pending_clear(struct jsl_pending_queue *q,
				     void (*fn)(void *arg, struct jsl_pending *p),
				     void *arg)
{
	jsl_pending_expire(q, UINT64_MAX, fn, arg);
}

#endif

/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_FUNCTIONS_POOL_DISPATCH_DISPATCH_H
#define JSL_FUNCTIONS_POOL_DISPATCH_DISPATCH_H

/*
 * The decision which call is next. A warm call passes only through this layer.
 */

#include "app/functions/pool/state/state.h"

/** The end of the wait_ms of @c. */
static inline uint64_t pool_deadline_of(const struct jsl_pool_call *c)
{
	return c->since_us + c->wait_ms * UINT64_C(1000);
}

/* admission.c */
/** Reject the calls of @v that cannot wait any longer. */
void jsl_pool__expire(struct jsl_pool *p, uint64_t now_us, struct jsl_pool_version *v);

/* deadlines.c */
/** Take the next action that closes streams. Returns false if there is none. */
bool jsl_pool__next_cut(struct jsl_pool *p, struct jsl_pool_action *ret);
/** The streams of @i end at @at_us at the latest. */
void jsl_pool__set_deadline(struct jsl_pool_instance *i, uint64_t at_us,
			    enum jsl_pool_cut why);
/** The streams of @i end replaced_drain_us after @from_us at the latest. */
void jsl_pool__set_replaced_deadline(const struct jsl_pool *p,
				     struct jsl_pool_instance *i, uint64_t from_us);
/** Lift that deadline, unless @i is already draining. */
void jsl_pool__clear_replaced_deadline(struct jsl_pool_instance *i);
/** Set the deadlines of streams when @v gets the settings @s. */
void jsl_pool__describe_streams(const struct jsl_pool *p, uint64_t now_us,
				struct jsl_pool_version *v,
				const struct jsl_version_settings *s);
/** At the end of a plan: note the CUTs of @v that are due, and plan for the others. */
void jsl_pool__review_streams(struct jsl_pool *p, uint64_t now_us,
			      struct jsl_pool_version *v);

/* dispatch.c */
/** Take the next REJECT or RUN. Returns false if there is none. */
bool jsl_pool__next_call(struct jsl_pool *p, uint64_t now_us,
			 struct jsl_pool_action *ret);

/* queue.c */
/** The call of @v that gets the next free slot, or NULL. */
struct jsl_pool_call *jsl_pool__next_in_queue(uint64_t now_us,
					      const struct jsl_pool_version *v);
void jsl_pool__enqueue(struct jsl_pool *p, struct jsl_pool_version *v,
		       struct jsl_pool_call *c, struct jsl_list *before);
void jsl_pool__dequeue(struct jsl_pool *p, uint64_t now_us, struct jsl_pool_call *c);
void jsl_pool__reject(struct jsl_pool *p, uint64_t now_us, struct jsl_pool_call *c,
		      enum jsl_pool_rejection why);
void jsl_pool__reject_all(struct jsl_pool *p, uint64_t now_us, struct jsl_pool_version *v,
			  enum jsl_pool_rejection why);

/* slots.c */
/** W15: true if @i serves, and no healthier instance of its version does. */
bool jsl_pool__takes_calls(const struct jsl_pool_instance *i);
uint32_t jsl_pool__free_slots(const struct jsl_pool_version *v);
uint32_t jsl_pool__coming_instances(const struct jsl_pool_version *v);
/** The ready candidates of @rollout, which the worker adopts after the commit. */
uint32_t jsl_pool__adoptable(const struct jsl_pool *p, uint64_t rollout);

/* streams.c */
/** Returns true if an instance of @v has room for a stream, or if one will start. */
bool jsl_pool__ensure_stream_room(struct jsl_pool *p, uint64_t now_us,
				  struct jsl_pool_version *v);
/** The streams of @c have ended. */
void jsl_pool__end_stream(struct jsl_pool_call *c);

#endif

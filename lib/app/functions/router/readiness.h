/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_FUNCTIONS_ROUTER_READINESS_H
#define JSL_FUNCTIONS_ROUTER_READINESS_H

/*
 * Keeps calls on ready instances (W2). The seating says where a version should run. If
 * that seat has no healthy instance, a probe starts one there, and the calls go to a seat
 * that is ready meanwhile. A gateway that knows no such seat first searches for one.
 * If the search finds only a sleeping instance, the call wakes it (W26).
 *
 * A search uses probes instead of the call itself, because probes run in parallel, have
 * no body, and can be lost without failing a POST (W5).
 */

#include "app/functions/router/seating.h"

struct jsl_choice {
	struct jsl_seat *seat; /* NULL: the call has to wait */
	bool searching;	       /* it waits for the replies to probes */
	bool interim;	       /* a better seat is starting an instance, or should be */
};

/** Choose for @c, which has been searching since @since_us. It may change n_seats. */
struct jsl_choice jsl_readiness_choose(const struct jsl_router_call *c, uint64_t now_us,
				       uint64_t since_us);

/**
 * The seat for a call with a stream (W20): @chosen, unless another one is more likely to
 * take it. Returns NULL if no worker of the version supports streams.
 */
struct jsl_seat *jsl_readiness_for_stream(struct jsl_seat *chosen, bool handshake);

#endif

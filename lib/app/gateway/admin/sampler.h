/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_GATEWAY_ADMIN_SAMPLER_H
#define JSL_GATEWAY_ADMIN_SAMPLER_H

/*
 * Fills the gateway's history (history/history.h) at the end of each step. It reads the
 * gateway's counts, and asks the leader for the queue. It asks the workers for their
 * instances only while the history watches a function, and the cluster has a handler.
 */

struct jsl_gateway;
struct jsl_sampler;

/** Returns a running sampler (given), or NULL without memory. @g is borrowed. */
struct jsl_sampler *jsl_sampler_new(struct jsl_gateway *g);

/** Free it before the invoker and the store's client. NULL is fine. */
void jsl_sampler_free(struct jsl_sampler *s);

#endif

/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_GATEWAY_CLUSTER_FANOUT_H
#define JSL_GATEWAY_CLUSTER_FANOUT_H

/*
 * Sends one request to all workers that run handlers, healthy or not, and reports each
 * reply. Callbacks come from the event loop, never from inside jsl_fanout_start().
 */

#include "app/gateway/cluster/cluster.h"

struct event_base;
struct jsl_fanout;

struct jsl_fanout_opts {
	/* Both are borrowed until the fan-out ends. */
	struct event_base *base;
	const struct jsl_gateway_cluster *cluster;

	struct jsl_blob *request; /* borrowed; its first byte is its kind */
	uint64_t timeout_ms;
	/* Gets a worker's reply (borrowed; NULL if empty). It may cancel the fan-out. */
	void (*each)(void *arg, uint64_t worker, struct jsl_blob *reply);
	/* Called last. @missing is the number of workers that did not reply. */
	void (*done)(void *arg, size_t missing);
	void *arg;
	uint64_t worker;  /* the only one to ask; 0: all */
	uint64_t feature; /* asks the nodes that have it, instead of the workers; or 0 */
};

/**
 * Send the request. *@ret_fanout is valid until opts->done is called, which also happens
 * if there is no worker.
 *
 * Returns 0 or -ENOMEM.
 */
int jsl_fanout_start(const struct jsl_fanout_opts *opts, struct jsl_fanout **ret_fanout);

/** Free @fanout without further callbacks. */
void jsl_fanout_cancel(struct jsl_fanout *fanout);

#endif

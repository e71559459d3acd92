/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_GATEWAY_JOBS_RUN_H
#define JSL_GATEWAY_JOBS_RUN_H

/*
 * The one way of every request whose client waits for a program:
 *
 *	route -> adapter -> request -> run -> outcome -> renderer -> response
 *
 * A request is answered by the first of these that applies:
 *
 *  1. Its Idempotency-Key was used before: it gets the response of that request.
 *  2. The cache has the response of an identical request.
 *  3. An identical request is in flight: both wait for the same job.
 *  4. A new job runs.
 *
 * Steps 2 and 3 are an option, and Cache-Control: no-cache skips them. When the last
 * client of a job leaves, the job is cancelled. Clients with different API keys share no
 * responses and no jobs. A client may take the response as events (run_events.h).
 */

#include "app/gateway/core/exchange.h"

/** How an adapter runs its requests. It is a constant. */
struct jsl_run_kind {
	const char *name; /* requests of different kinds are never identical */
	bool shared;	  /* identical requests share a job and the cache */
	/* An administrator's job goes straight to the work queue. That way needs no
	 * journal, and joins identical jobs of several gateways. Every other job is a
	 * CALL to the store, which applies functions, quotas and shares, and has live
	 * output and stored files. */
	bool direct;
	bool compile_only;
	Store__RpcRequest__Kind rpc; /* of a call to the store; 0: CALL */
	bool lenient; /* the result stays as the worker made it: see jsl_results_judge()
		       */
	/* Optional. Adds fields to the call to the store, which may borrow from @x. */
	void (*prepare)(const struct jsl_exchange *x, Store__RpcRequest *q);
	/* Returns the response (given), or NULL without memory. @context is that of
	 * jsl_run(). */
	struct jsl_response *(*render)(struct jsl_gateway *g, const struct jsl_outcome *o,
				       const char *context);
	/* If this is set, an exchange whose job is ok goes on here, without a response.
	 * Without a renderer, every exchange does. Its Idempotency-Key is ignored. */
	void (*then)(struct jsl_exchange *x, const struct jsl_outcome *o);
	/* Optional. Called before @x gets a response for which it has started a JVM. */
	void (*on_cold_start)(struct jsl_exchange *x);
};

/**
 * Run @request (borrowed) and respond to @x, or leave a refusal in @r. @context (copied)
 * is for the renderer, and may be NULL.
 *
 * Returns 0, or the cause of the refusal: -E2BIG, the request is too large for the store;
 * -ENOBUFS, too many requests wait; -EDQUOT, the key is at a bound and @x has been
 * answered; another negative number.
 */
int jsl_run(struct jsl_exchange *x, struct jsl_reader *r, const struct jsl_run_kind *kind,
	    const Store__Request *request, const char *context);

#endif

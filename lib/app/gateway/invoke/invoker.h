/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_GATEWAY_INVOKE_INVOKER_H
#define JSL_GATEWAY_INVOKE_INVOKER_H

/*
 * Takes the calls of handlers to the workers, and brings their answers back. The invoker
 * runs the router (app/functions/router/router.h) on the loop, with the cluster's members
 * and requests. It knows nothing of HTTP or of access, and its caller bounds the open
 * calls. Callbacks come from the loop, never from inside a function of this header. They
 * may call every function here except jsl_invoker_free().
 */

#include "app/functions/model/message.h"
#include "app/gateway/cluster/cluster.h"
#include "app/store/client/catalog.h"
#include "app/store/client/client.h"

struct jsl_invoker;
struct jsl_invocation;

struct jsl_invoker_opts {
	struct event_base *base; /* borrowed; outlives the invoker */
	struct jsl_log log;
	struct jsl_gateway_cluster cluster;
	Store__Limits ceiling; /* the configured limits, with queue_wait_ms */
	/* Borrowed. NULL: calls always expect a leader. */
	const struct jsl_store_client *store;
};

/** The end of a call. All of it is borrowed during the callback. */
struct jsl_invocation_end {
	/*
	 * Any kind but REFUSED. Each kind but ANSWERED and FAILED has a result.message
	 * that any client may see. After GONE the call has not run: look the function up
	 * again.
	 */
	struct jsl_message_answer answer;
	struct jsl_blob
		*reply;	 /* holds the answer's bytes; take a reference to keep them */
	uint64_t worker; /* the last one that got the call; 0: none */
	bool repeated;	 /* the call was sent again after a worker was lost (W5) */
	bool no_leader;	 /* FULL: the call needs a leader, and there is none (W1) */
	bool no_volume;	 /* FULL: the volume or its worker is unavailable (V2) */
};

typedef void (*jsl_invocation_fn)(void *arg, const struct jsl_invocation_end *end);

/** Make an invoker (given). Returns 0 or -ENOMEM. */
int jsl_invoker_new(struct jsl_invoker **ret_invoker,
		    const struct jsl_invoker_opts *opts);

/** Drop all calls without their callbacks. NULL is fine. */
void jsl_invoker_free(struct jsl_invoker *invoker);

/** A member has changed. */
void jsl_invoker_changed(struct jsl_invoker *invoker);

/** True if a worker that runs handlers is alive, and is not known to be unreachable. */
bool jsl_invoker_has_worker(struct jsl_invoker *invoker);

/** True if a call is probably waiting for the start of a worker or an instance. */
bool jsl_invoker_awaits_start(const struct jsl_invoker *invoker);

/**
 * Call the handler @endpoint. @endpoint and @call are copied. @done gets exactly one end,
 * unless the call is cancelled. *@ret_invocation is valid until then. @nested: a function
 * is waiting for the call (W22).
 *
 * The invoker takes a reference to call->stream. If the answer has a stream, the
 * invocation stays valid, and fails the streams when the worker is lost. Cancel it after
 * their end.
 *
 * Returns 0, -EMSGSIZE or -ENOMEM.
 */
int jsl_invoker_call(struct jsl_invoker *invoker, const Store__Endpoint *endpoint,
		     const struct jsl_call *call, bool nested, jsl_invocation_fn done,
		     void *arg, struct jsl_invocation **ret_invocation);

/**
 * The client has left. The worker drops the call if it has not started (W6). Inside the
 * call's own callback this does nothing, unless the answer has a stream.
 */
void jsl_invoker_cancel(struct jsl_invocation *invocation);

#endif

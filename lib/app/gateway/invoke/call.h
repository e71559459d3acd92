/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_GATEWAY_INVOKE_CALL_H
#define JSL_GATEWAY_INVOKE_CALL_H

/*
 * The call of a function as a part of an exchange: its id, its way to the invoker, and
 * its counts. An adapter makes the struct jsl_call from the request, and renders the end.
 */

#include "app/gateway/core/exchange.h"
#include "app/gateway/invoke/invoker.h"
#include "base/map.h"

struct jsl_access;

/** Must answer @x. After GONE it may call the function's new version instead (W9). */
typedef void (*jsl_call_end_fn)(struct jsl_exchange *x,
				const struct jsl_invocation_end *end);

struct jsl_call_context {
	bool is_owner; /* or an administrator: the caller may see traces */
	bool cold;
	bool has_stream;  /* in either direction */
	bool has_hosting; /* the owner had it when the call began */
	bool has_marker;  /* for its Idempotency-Key */
	bool failed;	  /* it counts as an error, whatever its status */
	uint64_t number, version, revision, owner; /* of the endpoint */
	uint64_t client;   /* to whom the Idempotency-Key belongs */
	uint64_t began_us; /* 0: the call is not counted */
	struct jsl_key counts;
	struct jsl_invocation *invocation;
	jsl_call_end_fn on_end;
};

/** Give @x a request id, and put it into the answer. */
void jsl_call_name(struct jsl_exchange *x);

/**
 * Attach the context that the following functions need. When @x is freed, the call is
 * cancelled or counted. Returns NULL with a refusal in @r.
 */
struct jsl_call_context *jsl_call_attach(struct jsl_exchange *x, struct jsl_reader *r);
struct jsl_call_context *jsl_call_of(const struct jsl_exchange *x);

/** Count the call as a cold start; for struct jsl_run_kind. */
void jsl_call_mark_cold(struct jsl_exchange *x);

/** Count the response of @x for the function of @e. */
void jsl_call_count(struct jsl_exchange *x, const Store__Endpoint *e);

/** Count the call @c of @x now, if its response has begun, instead of at its end. */
void jsl_call_record(struct jsl_exchange *x, struct jsl_call_context *c);

/**
 * Send @call (copied) to the handler @e, after jsl_call_count(). If that fails, this
 * answers and ends @x.
 */
void jsl_call_handler(struct jsl_exchange *x, const Store__Endpoint *e,
		      const struct jsl_call *call, jsl_call_end_fn on_end);

/** After GONE: true if the new verdict @a has a successor (W9). Else this ends @x. */
bool jsl_call_may_follow(struct jsl_exchange *x, const struct jsl_access *a);

/** Put the version and the times of the handler's call into the answer. */
void jsl_call_set_facts(struct jsl_exchange *x, const struct jsl_message_answer *a);

#endif

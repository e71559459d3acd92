/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_GATEWAY_CORE_EXCHANGE_H
#define JSL_GATEWAY_CORE_EXCHANGE_H

/*
 * An exchange is one request to the API, from its arrival until the response has been
 * sent or the client has disconnected.
 *
 * A handler leaves a refusal in its reader, starts an asynchronous operation such as an
 * RPC, or responds. Starting an operation can fail and free the exchange, so a handler
 * must not use the exchange after it has started one or has responded.
 *
 * The exchange has only the state that many routes share. A feature keeps its own state
 * in a context, which it attaches to the exchange together with a cleanup function.
 */

#include <stdalign.h>
#include <stddef.h>
#include <sys/param.h>

#include "app/gateway/core/gateway_int.h"
#include "app/gateway/parse/request.h"
#include "app/http/call.h"

#define JSL_EXCHANGE_BODY_MAX (8u << 20)

/* Contexts up to this total size need no allocation, as a warm call requires (W11). */
#define JSL_CONTEXTS_INLINE_BYTES 256

/* The part of that total which a context of @size bytes uses. */
#define JSL_CONTEXT_BYTES(size) \
	(sizeof(struct jsl_context) + roundup(size, alignof(max_align_t)))

struct jsl_http_call_response;

typedef void (*jsl_exchange_fn)(struct jsl_exchange *x, const Store__RpcReply *reply);

/** A kind of context. It is a constant, and its address identifies it. */
struct jsl_context_type {
	size_t size;
	/*
	 * Releases what @context owns; may be NULL. Contexts are cleaned up in the
	 * reverse order of their attachment, after x->rpc has been cancelled. The
	 * function may read @x and its older contexts, but must not respond or attach a
	 * context.
	 */
	void (*cleanup)(struct jsl_exchange *x, void *context);
};

struct jsl_context {
	const struct jsl_context_type *type;
	struct jsl_context *older;
	bool is_inline;
	max_align_t data[];
};

struct jsl_exchange {
	struct jsl_list node;
	struct jsl_gateway *gateway;
	const struct jsl_route *route;
	struct jsl_http_req *req;
	struct jsl_request_head head;	/* once the body has been read */
	char *name;			/* from the path, or ""; owned */
	struct jsl_qualifier qualifier; /* of that function */
	bool is_resumable;		/* a drain ends it, and the client reconnects */

	/* Problem documents include the request id, unless it is "". */
	char request_id[JSL_REQUEST_ID_LEN + 1];

	/* The current RPC to the store. */
	struct jsl_store_rpc *rpc;
	uint8_t id[JSL_STORE_ID_LEN]; /* of the job */
	struct jsl_charge charge;     /* for the bytes of its request */
	struct jsl_blob *waiting;     /* its request if it waits, for a drain */
	jsl_exchange_fn on_reply;
	jsl_exchange_fn on_pending; /* only for a CLONE */
	jsl_exchange_fn on_refusal; /* by default jsl_exchange_refuse() */

	struct jsl_context *contexts; /* the newest first */
	size_t inline_used;
	alignas(max_align_t) char inline_space[JSL_CONTEXTS_INLINE_BYTES];
};

/**
 * The context of this @type, which is zeroed and attached if @x has none yet. It keeps
 * its address until @x is freed. Returns NULL without memory.
 */
void *jsl_exchange_attach(struct jsl_exchange *x, const struct jsl_context_type *type);

/** Like jsl_exchange_attach(), but a failure also leaves a refusal in @r. */
void *jsl_exchange_require(struct jsl_exchange *x, struct jsl_reader *r,
			   const struct jsl_context_type *type);

/** The context of this @type, or NULL if @x has none. */
void *jsl_exchange_context(const struct jsl_exchange *x,
			   const struct jsl_context_type *type);

/** The jsl_http_fn of these routes; @arg: a struct jsl_route_binding. */
void jsl_exchange_begin(void *arg, struct jsl_http_req *req);

/** End all waits and the streams of jobs, now and from now on. */
void jsl_exchange_drain(struct jsl_gateway *g);

/** Refuse the exchanges of a key that is no longer valid. */
void jsl_exchange_revoke(struct jsl_gateway *g, const struct jsl_account *account);

/** Go on with @x in a later step: call @fn as a handler, with a new reader. */
void jsl_exchange_resume(struct jsl_exchange *x,
			 void (*fn)(struct jsl_exchange *x, struct jsl_reader *r));

/** Send @q (copied) and free the body. @fn gets a reply OK, x->on_refusal any other. */
void jsl_exchange_rpc(struct jsl_exchange *x, const Store__RpcRequest *q, uint32_t wait_s,
		      jsl_exchange_fn fn);

/** Writes an id of @len bytes that clients cannot predict. */
void jsl_exchange_new_id(struct jsl_gateway *g, size_t len, uint8_t *ret_id);
void jsl_exchange_new_request_id(struct jsl_gateway *g,
				 char ret_id[JSL_REQUEST_ID_LEN + 1]);

/**
 * As jsl_store_client_send(), for the client of @x. It adds the client's key and the
 * configured limits. For the kinds that need a new id, it writes one to x->id.
 */
struct jsl_store_rpc *jsl_exchange_send(struct jsl_exchange *x,
					const Store__RpcRequest *request, uint32_t wait_s,
					jsl_store_reply_fn fn, void *arg);

/** Free @x after its request was answered. */
void jsl_exchange_free(struct jsl_exchange *x);

/* These respond and end @x. They take the JSON; a @body of NULL means "out of memory". */
void jsl_exchange_respond(struct jsl_exchange *x, int status, json_t *body);
void jsl_exchange_respond_as(struct jsl_exchange *x, int status, const char *type,
			     json_t *body);
/** An error in the format of the route. With 429 and 503, it sets Retry-After. */
void jsl_exchange_problem(struct jsl_exchange *x, int status, const char *code,
			  const char *detail);
/** A problem document on any route, with the further fields @more, which may be NULL. */
void jsl_exchange_problem_with(struct jsl_exchange *x, int status, const char *code,
			       const char *detail, json_t *more);
void jsl_exchange_refuse(struct jsl_exchange *x, const Store__RpcReply *reply);
void jsl_exchange_unavailable(struct jsl_exchange *x, const char *detail);
void jsl_exchange_no_content(struct jsl_exchange *x, const Store__RpcReply *reply);

/** Respond with a stream from a worker. The on_end of @response has to free @x. */
void jsl_exchange_respond_stream(struct jsl_exchange *x, const char *type,
				 const struct jsl_http_call_response *response);

/** Whether the client may take @amount of @resource. If not, this refuses and ends @x. */
bool jsl_exchange_may_take(struct jsl_exchange *x, enum jsl_resource resource,
			   uint64_t amount);

/** Whether a response of @bytes may be sent now. If not, this refuses and ends @x. */
bool jsl_exchange_has_room(struct jsl_exchange *x, size_t bytes);

/* These read the request, and return false with a refusal in @r. */
bool jsl_exchange_body(struct jsl_exchange *x, struct jsl_reader *r,
		       struct jsl_bytes *ret_body);
/** The body in UTF-8. */
bool jsl_exchange_text(struct jsl_exchange *x, struct jsl_reader *r,
		       struct jsl_bytes *ret_text);
/** Keep a copy of the parsed query @m until @x is freed. Call this at most once. */
bool jsl_exchange_keep_parameters(struct jsl_exchange *x, struct jsl_reader *r,
				  const ProtobufCMessage *m);
/** That copy (borrowed). */
const void *jsl_exchange_parameters(const struct jsl_exchange *x);

#endif

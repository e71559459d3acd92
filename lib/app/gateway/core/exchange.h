/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_GATEWAY_CORE_EXCHANGE_H
#define JSL_GATEWAY_CORE_EXCHANGE_H

/*
 * An exchange is a request to the API, from its arrival to its answer. It waits for a
 * reply of the store or for a run (run.h); for both only while it watches that run. It
 * ends with its answer, or when its client leaves.
 *
 * A handler leaves a refusal in its reader, sends an RPC, or answers. Sending can fail
 * and end the exchange, so nothing may use an exchange after sending or answering.
 */

#include "app/gateway/aws/invoke_response.h"
#include "app/gateway/core/auth.h"
#include "app/gateway/functions/worker_query.h"
#include "app/gateway/invoke/call.h"
#include "app/gateway/jobs/events.h"
#include "app/gateway/parse/request.h"

#define JSL_EXCHANGE_BODY_MAX (8u << 20)

typedef void (*jsl_exchange_fn)(struct jsl_exchange *x, const Store__RpcReply *reply);

struct jsl_exchange_file {
	uint8_t sha256[JSL_SHA256_LEN];
	uint64_t size;
};

struct jsl_exchange {
	struct jsl_list node;
	struct jsl_gateway *gateway;
	const struct jsl_route *route;
	struct jsl_http_req *req;
	struct jsl_request_head head;	       /* once the body has been read */
	char *name;			       /* from the path, or ""; owned */
	struct jsl_qualifier qualifier;	       /* of that function */
	uint8_t id[JSL_STORE_ID_LEN];	       /* of the job */
	uint32_t wait_s;		       /* from Prefer */
	void (*on_id)(struct jsl_exchange *x); /* goes on when a prefix is resolved */
	struct jsl_store_rpc *rpc;
	struct jsl_charge charge;  /* for the bytes of its request */
	struct jsl_blob *waiting;  /* its request if it waits, for a drain */
	struct jsl_flight *flight; /* that it waits for, or NULL */
	struct jsl_list in_flight;
	jsl_exchange_fn on_reply;
	jsl_exchange_fn on_refusal; /* by default jsl_exchange_refuse() */
	struct jsl_blob *request;   /* packed, until it is sent for the last time */
	struct jsl_blob *accepted;  /* the new job, while its client waits */
	char secret[JSL_AUTH_SECRET_LEN + 1];
	struct jsl_audit *audit; /* while it changes a key or a function; owned */
	struct jsl_events events;
	struct jsl_exchange_backup *backup; /* owned; or NULL */
	struct jsl_exchange_file file;	    /* that was uploaded last, or is asked for */
	struct jsl_upload *upload;	    /* owned; or NULL */
	struct jsl_download *download;	    /* likewise */
	struct jsl_attachments *enclosures; /* likewise */
	struct jsl_exchange_call call;
	struct jsl_exchange_invoke invoke;
	struct jsl_worker_query *survey; /* owned; or NULL */
	void *parameters; /* an unpacked message that its end needs; owned */
	json_t *json;	  /* the answer so far, during the survey; owned */
};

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

/**
 * As jsl_store_client_send(), for the client of @x. It adds the client's key and the
 * configured limits. For the kinds that need a new id, it writes one to x->id.
 */
struct jsl_store_rpc *jsl_exchange_send(struct jsl_exchange *x,
					const Store__RpcRequest *request, uint32_t wait_s,
					jsl_store_reply_fn fn, void *arg);

/** Free @x after its request was answered. */
void jsl_exchange_free(struct jsl_exchange *x);

/* These answer and end @x. They take the JSON; a @body of NULL means "out of memory". */
void jsl_exchange_respond(struct jsl_exchange *x, int status, json_t *body);
void jsl_exchange_respond_as(struct jsl_exchange *x, int status, const char *type,
			     json_t *body);
void jsl_exchange_problem(struct jsl_exchange *x, int status, const char *code,
			  const char *detail);
/** A problem document on any route, with the further fields @more, which may be NULL. */
void jsl_exchange_problem_with(struct jsl_exchange *x, int status, const char *code,
			       const char *detail, json_t *more);
void jsl_exchange_refuse(struct jsl_exchange *x, const Store__RpcReply *reply);
void jsl_exchange_unavailable(struct jsl_exchange *x, const char *detail);
void jsl_exchange_no_content(struct jsl_exchange *x, const Store__RpcReply *reply);

/** Whether the client may take @amount of @resource. If not, this refuses and ends @x. */
bool jsl_exchange_may_take(struct jsl_exchange *x, enum jsl_resource resource,
			   uint64_t amount);

/** Whether an answer of @bytes may be sent now. If not, this refuses and ends @x. */
bool jsl_exchange_has_room(struct jsl_exchange *x, size_t bytes);

/* These read the request, and return false with a refusal in @r. */
bool jsl_exchange_body(struct jsl_exchange *x, struct jsl_reader *r,
		       struct jsl_bytes *ret_body);
/** The body in UTF-8. */
bool jsl_exchange_text(struct jsl_exchange *x, struct jsl_reader *r,
		       struct jsl_bytes *ret_text);
/** Copy the message @m to x->parameters. */
bool jsl_exchange_keep(struct jsl_exchange *x, struct jsl_reader *r,
		       const ProtobufCMessage *m);

#endif

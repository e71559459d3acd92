/* SPDX-License-Identifier: BSD-2-Clause */
/* Streamed calls; see streams.h. */

#include "config.h"

#include "app/gateway/invoke/access.h"
#include "app/gateway/invoke/call.h"
#include "app/gateway/invoke/streams.h"

/* ---- requests ---- */

void jsl_streams_prepare(struct jsl_exchange *x, const Store__Endpoint *e,
			 struct jsl_call *call)
{
	struct jsl_call_context *c = jsl_call_of(x);

	call->flags = JSL_CALL_MAY_STREAM | (e->stream ? JSL_CALL_FLUSH : 0);
	call->stream = jsl_http_call_stream(x->req);
	if (jsl_http_is_websocket(x->req)) {
		/* W9: the successor of a server may be a handler. */
		if (e->server)
			call->flags |= JSL_CALL_WEBSOCKET;
		else
			call->stream = NULL;
	}
	c->has_stream = call->stream != NULL;
	c->has_hosting = e->owner_hosting;
}

/* ---- access ---- */

/* Explains why the call of @x cannot continue, or returns NULL. */
static const char *find_obstacle(const struct jsl_exchange *x)
{
	struct jsl_access a;

	jsl_access_judge(x->gateway, x->req, &a);
	/* V4: the worker itself ends the calls of a version that a release replaces. */
	if ((a.pass.status != 0 && !jsl_access_is_superseded(&a)) || a.endpoint == NULL)
		return "the function was deleted during the call, or the client has "
		       "lost its access";
	if (jsl_call_of(x)->has_hosting && a.endpoint->has_owner_hosting &&
	    !a.endpoint->owner_hosting)
		return "the owner of the function has lost the hosting permission "
		       "during the call";
	return NULL;
}

/* The status is not the gate's, whose 503 would claim that the call has not run (W5). */
bool jsl_streams_check_access(struct jsl_exchange *x)
{
	Store__RpcReply refusal = STORE__RPC_REPLY__INIT;

	refusal.code = STORE__CODE__FORBIDDEN;
	refusal.detail = (char *)find_obstacle(x);
	if (refusal.detail == NULL)
		return true;
	x->on_refusal(x, &refusal);
	return false;
}

static void check_all(void *arg)
{
	struct jsl_gateway *g = arg;

	jsl_list_foreach_safe (it, &g->exchanges) {
		struct jsl_exchange *x = jsl_container_of(it, struct jsl_exchange, node);
		const struct jsl_call_context *c = jsl_call_of(x);

		if (c != NULL && c->has_stream)
			(void)jsl_streams_check_access(x);
	}
}

void jsl_streams_init(struct jsl_gateway *g)
{
	g->stream_observer =
		(struct jsl_catalog_observer){.on_complete = check_all, .arg = g};
	jsl_catalog_observe(jsl_store_client_catalog(g->store_client),
			    &g->stream_observer);
}

void jsl_streams_deinit(struct jsl_gateway *g)
{
	if (g->stream_observer.arg != NULL)
		jsl_catalog_unobserve(&g->stream_observer);
}

/* ---- responses ---- */

static void on_end(void *arg, enum jsl_http_end end)
{
	struct jsl_exchange *x = arg;

	jsl_counts_end_stream(&x->gateway->counts, jsl_call_of(x)->counts,
			      end == JSL_HTTP_END_FAILED || end == JSL_HTTP_END_LENGTH);
	jsl_exchange_free(x);
}

/* After the head, only a broken connection can tell the client of a refusal. */
static void abort_response(struct jsl_exchange *x, const Store__RpcReply *refusal)
{
	(void)refusal;
	jsl_http_abort(x->req);
	on_end(x, JSL_HTTP_END_GONE);
}

void jsl_streams_respond(struct jsl_exchange *x, struct jsl_http_call_response response)
{
	struct jsl_call_context *c = jsl_call_of(x);

	response.on_end = on_end;
	/* nginx and similar proxies would hold the events back until a buffer is full. */
	jsl_http_set(x->req, "X-Accel-Buffering", "no");
	if (!jsl_http_reply_call_stream(x->req, &response)) {
		jsl_exchange_free(x);
		return;
	}
	c->has_stream = true;
	x->on_refusal = abort_response;
	jsl_call_record(x, c);
	jsl_counts_begin_stream(&x->gateway->counts, c->counts);
}

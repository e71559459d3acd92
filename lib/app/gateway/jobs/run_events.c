/* SPDX-License-Identifier: BSD-2-Clause */
/* The response of a run as events; see run_events.h. */

#include "config.h"

#include <string.h>

#include "app/gateway/jobs/events.h"
#include "app/gateway/jobs/run_events.h"

static void on_news(void *arg, const Store__RpcReply *reply);

static void watch(void *arg)
{
	struct jsl_exchange *x = arg;
	Store__Cursor cursor = jsl_events_cursor(jsl_events_of(x));
	Store__RpcRequest q = STORE__RPC_REQUEST__INIT;

	q.kind = STORE__RPC_REQUEST__KIND__WATCH_CALL;
	q.cursor = &cursor;
	JSL_STORE_SET(&q, id, ((ProtobufCBinaryData){sizeof(x->id), x->id}));
	x->rpc = jsl_exchange_send(x, &q, JSL_EVENTS_IDLE_S, on_news, x);
}

/* Without the event `end`, the client knows that the run has failed. */
static void close_stream(struct jsl_exchange *x, const Store__RpcReply *reply)
{
	(void)reply;
	jsl_http_stream_end(x->req);
	jsl_exchange_free(x);
}

static void begin(struct jsl_exchange *x)
{
	x->on_refusal = close_stream;
	jsl_http_stream_await(x->req);
	jsl_events_begin(jsl_events_of(x), x->req, watch);
}

/* The output is that of @now from here on. Returns true if that is a new execution. */
static bool follow(struct jsl_batch *b, struct jsl_execution now)
{
	struct jsl_events *e = b->events;
	const struct jsl_execution *was = &e->execution;

	if (!now.ran || (now.worker == was->worker && now.epoch == was->epoch &&
			 now.attempts == was->attempts))
		return false;
	if (e->outputs[JSL_STDOUT].sent + e->outputs[JSL_STDERR].sent > 0)
		jsl_batch_add(b, "restart", json_object());
	memset(e->outputs, 0, sizeof(e->outputs));
	e->execution = now;
	return true;
}

static void send_news(struct jsl_exchange *x, struct jsl_execution now,
		      const Store__Output *news)
{
	struct jsl_events *e = jsl_events_of(x);
	struct jsl_batch b;

	if (!e->begun) {
		jsl_http_set(x->req, "Cached-Response", e->joined ? "true" : "false");
		begin(x);
	}
	b = jsl_batch_begin(e);
	if (!follow(&b, now) && news != NULL)
		jsl_batch_add_news(&b, news);
	if (!jsl_batch_send(&b, x->req))
		close_stream(x, NULL);
}

static void on_news(void *arg, const Store__RpcReply *reply)
{
	struct jsl_exchange *x = arg;
	struct jsl_events *e = jsl_events_of(x);
	struct jsl_execution now;

	x->rpc = NULL;
	if (reply->code == STORE__CODE__NO_LEADER) /* perhaps only the worker stalls */
		watch(x);
	if (reply->code != STORE__CODE__OK)
		return;
	now = jsl_execution_of(reply->jobs[0]->whole);
	e->started = reply->jobs[0]->job->started;
	if (now.ran || e->begun)
		send_news(x, now, reply->output);
	else
		watch(x);
}

void jsl_run_events_watch(struct jsl_exchange *x, struct jsl_queue_id id, bool joined)
{
	memcpy(x->id, id.bytes, sizeof(x->id));
	jsl_events_of(x)->joined = joined;
	watch(x);
}

void jsl_run_events_end(struct jsl_exchange *x, const struct jsl_response *resp,
			bool cached)
{
	struct jsl_events *e = jsl_events_of(x);
	struct jsl_result *result = jsl_response_result(resp);
	struct jsl_batch b;

	if (result == NULL) {
		jsl_exchange_unavailable(x, "Out of memory");
		return;
	}
	if (!e->begun) {
		jsl_response_set_headers(resp, x->req, cached);
		begin(x);
	}
	b = jsl_batch_begin(e);
	(void)follow(&b, resp->execution);
	jsl_batch_add_rest(&b, result);
	jsl_batch_add(&b, JSL_EVENTS_END, jsl_response_json(resp, result, cached));
	jsl_result_free(result);
	(void)jsl_batch_send(&b, x->req);
	close_stream(x, NULL);
}

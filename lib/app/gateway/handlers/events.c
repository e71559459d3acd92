/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * A job as Server-Sent Events (S11). The id of an event is the cursor after it,
 * STARTED.STDOUT.STDERR.CASES, so any gateway can continue from it. The next RPC is
 * sent when the client has taken the last events: a stream holds one reply at most.
 */

#include "config.h"

#include <event2/buffer.h>
#include <inttypes.h>
#include <string.h>

#include "base/cleanup.h"
#include "app/gateway/exchange.h"
#include "app/gateway/render/store.h"
#include "base/utf8.h"
#include "base/util.h"

#define IDLE_S	  15	/* between two comments */
#define PIECE_MAX 16000 /* bytes of the string of an event */
#define ID_MAX	  80
#define END	  "end" /* the name and the id of the last event */

/* The events of one answer. After a failure none of them is sent. */
struct batch {
	struct jsl_events *events;
	struct evbuffer *out;
	bool failed;
};

bool jsl_events_resume(struct jsl_events *e, const char *id)
{
	uint64_t cases = 0;
	uint64_t *parts[] = {&e->started, &e->outputs[0].sent, &e->outputs[1].sent,
			     &cases};
	char text[ID_MAX], *rest = text;

	e->over = strcmp(id, END) == 0;
	if (e->over || id[0] == '\0')
		return true;
	if (strlen(id) >= sizeof(text))
		return false;
	strcpy(text, id);
	for (size_t i = 0; i < JSL_COUNT(parts); i++)
		if (rest == NULL || !jsl_fields_number(strsep(&rest, "."), parts[i]))
			return false;
	e->cases = (uint32_t)cases;
	return rest == NULL && cases <= JSL_STORE_CASES_MAX;
}

/* Takes @data. */
static void add(struct batch *b, const char *name, json_t *data)
{
	jsl_autofree char *text = json_dumps(data, JSL_JSON_FLAGS | JSON_ENCODE_ANY);
	const struct jsl_events *e = b->events;
	char id[ID_MAX] = END;

	json_decref(data);
	if (strcmp(name, END) != 0)
		snprintf(id, sizeof(id), "%" PRIu64 ".%" PRIu64 ".%" PRIu64 ".%u",
			 e->started, e->outputs[0].sent, e->outputs[1].sent, e->cases);
	b->failed |= text == NULL ||
		     evbuffer_add_printf(b->out, "event: %s\nid: %s\ndata: %s\n\n", name,
					 id, text) < 0;
}

/* ---- output; @which is 0 for stdout and 1 for stderr ---- */

static struct jsl_bytes front(const uint8_t *data, size_t len, size_t max)
{
	return (struct jsl_bytes){
		data, len <= max ? len : jsl_utf8_whole((struct jsl_bytes){data, max})};
}

static void add_pieces(struct batch *b, int which, const uint8_t *data, size_t len)
{
	while (len > 0) {
		struct jsl_bytes piece = front(data, len, PIECE_MAX);

		if (!jsl_utf8_is_valid(piece)) /* U+FFFD has three bytes */
			piece = front(data, len, PIECE_MAX / 3);
		b->events->outputs[which].sent += piece.len;
		add(b, which == 0 ? "stdout" : "stderr", jsl_json_bytes(piece));
		data += piece.len;
		len -= piece.len;
	}
}

static void add_live(struct batch *b, int which, ProtobufCBinaryData news)
{
	struct jsl_events_output *o = &b->events->outputs[which];
	size_t len = o->n_held + news.len, whole;
	jsl_autofree uint8_t *all = malloc(len + 1);

	b->failed |= all == NULL;
	if (all == NULL || news.len == 0)
		return;
	memcpy(all, o->held, o->n_held);
	memcpy(all + o->n_held, news.data, news.len);
	whole = jsl_utf8_whole((struct jsl_bytes){all, len});
	add_pieces(b, which, all, whole);
	o->n_held = len - whole;
	memcpy(o->held, all + whole, o->n_held);
}

/* The store may keep less than the client already has. */
static void add_stored(struct batch *b, int which, struct jsl_bytes all)
{
	uint64_t sent = b->events->outputs[which].sent;

	if (sent < all.len)
		add_pieces(b, which, (const uint8_t *)all.data + sent,
			   all.len - (size_t)sent);
}

static void add_end(struct batch *b, const Store__JobView *view)
{
	struct jsl_outcome whole;

	jsl_outcome_of_store(&whole, view, view->whole);
	if (!view->job->with_cases) {
		add_stored(b, 0, whole.result.output);
		add_stored(b, 1, whole.result.error_output);
	}
	add(b, END, jsl_render_job(&whole));
	jsl_outcome_deinit(&whole);
}

/* ---- the events of an answer ---- */

static void add_cases(struct batch *b, const Store__JobView *view)
{
	const Store__Run *by_order[JSL_STORE_CASES_MAX + 1] = {0};

	for (size_t i = 0; i < view->n_cases; i++)
		if (view->cases[i]->order <= JSL_STORE_CASES_MAX)
			by_order[view->cases[i]->order] = view->cases[i];
	for (uint32_t i = b->events->cases + 1; i <= JSL_STORE_CASES_MAX; i++) {
		json_t *o;

		if (by_order[i] == NULL)
			continue;
		o = json_pack("{s:i}", "index", (int)by_order[i]->index);
		jsl_json_merge(&o, jsl_render_case(view, by_order[i]));
		b->events->cases = i;
		add(b, "case", o);
	}
}

static void add_all(struct batch *b, const Store__RpcReply *reply)
{
	const Store__JobView *view = reply->jobs[0];
	struct jsl_events *e = b->events;
	bool anew = view->job->started != e->started;

	if (anew)
		memset(e->outputs, 0, sizeof(e->outputs));
	e->started = view->job->started;
	if (anew || view->job->status != e->status)
		add(b, "job", jsl_render_summary(view));
	e->status = view->job->status;
	e->over = jsl_render_has_ended(view);
	if (view->job->with_cases) {
		add_cases(b, view);
	} else if (!e->over && reply->output != NULL && !anew) {
		add_live(b, 0, reply->output->output);
		add_live(b, 1, reply->output->error_output);
	}
	if (e->over)
		add_end(b, view);
	if (evbuffer_get_length(b->out) == 0)
		b->failed |= evbuffer_add(b->out, ":\n\n", 3) < 0;
}

/* ---- the stream ---- */

/* Without the event `end` the client reconnects, and then gets the problem document. */
static void close_stream(struct jsl_exchange *x, const Store__RpcReply *reply)
{
	(void)reply;
	jsl_http_stream_end(x->req);
	jsl_exchange_free(x);
}

static void on_taken(void *arg)
{
	jsl_events_watch(arg);
}

void jsl_events_send(struct jsl_exchange *x, const Store__RpcReply *reply)
{
	struct batch b = {.events = &x->events};

	if (x->events.over) {
		jsl_exchange_no_content(x, reply);
		return;
	}
	if (!x->events.begun) {
		x->events.begun = true;
		x->on_refusal = close_stream;
		jsl_http_set(x->req, "X-Accel-Buffering", "no"); /* for nginx */
		jsl_http_stream_begin(x->req, JSL_HTTP_EVENTS, on_taken);
	}
	b.out = evbuffer_new();
	b.failed = b.out == NULL;
	if (b.out != NULL) {
		add_all(&b, reply);
		if (!b.failed)
			jsl_http_stream_send(x->req, b.out);
		evbuffer_free(b.out);
	}
	if (b.failed || x->events.over || x->gateway->draining)
		close_stream(x, reply);
}

void jsl_events_watch(struct jsl_exchange *x)
{
	const struct jsl_events *e = &x->events;
	Store__Cursor cursor = STORE__CURSOR__INIT;
	Store__RpcRequest q = STORE__RPC_REQUEST__INIT;

	if (e->over) {
		jsl_exchange_no_content(x, NULL);
		return;
	}
	cursor.started = e->started;
	cursor.output = e->outputs[0].sent + e->outputs[0].n_held;
	cursor.error_output = e->outputs[1].sent + e->outputs[1].n_held;
	cursor.cases = e->cases;
	q.kind = STORE__RPC_REQUEST__KIND__WATCH;
	q.cursor = &cursor;
	JSL_STORE_SET(&q, id, ((ProtobufCBinaryData){sizeof(x->id), x->id}));
	jsl_exchange_rpc(x, &q, e->begun ? IDLE_S : 0, jsl_events_send);
}

/* SPDX-License-Identifier: BSD-2-Clause */
/* Server-Sent Events; see events.h. */

#include "config.h"

#include <event2/buffer.h>
#include <inttypes.h>
#include <string.h>

#include "app/gateway/jobs/events.h"
#include "app/gateway/render/json.h"
#include "base/cleanup.h"
#include "base/utf8.h"

#define PIECE_MAX 16000 /* bytes of the string of an event */

static const struct jsl_context_type events_context = {
	.size = sizeof(struct jsl_events),
};

struct jsl_events *jsl_events_of(const struct jsl_exchange *x)
{
	return jsl_exchange_context(x, &events_context);
}

struct jsl_events *jsl_events_attach(struct jsl_exchange *x, struct jsl_reader *r)
{
	return jsl_exchange_require(x, r, &events_context);
}

void jsl_events_begin(struct jsl_events *e, struct jsl_http_req *req,
		      void (*taken)(void *arg))
{
	e->begun = true;
	jsl_http_set(req, "X-Accel-Buffering", "no"); /* for nginx */
	jsl_http_stream_begin(req, JSL_HTTP_EVENTS, taken);
}

Store__Cursor jsl_events_cursor(const struct jsl_events *e)
{
	Store__Cursor cursor = STORE__CURSOR__INIT;

	cursor.started = e->started;
	cursor.output = e->outputs[JSL_STDOUT].sent + e->outputs[JSL_STDOUT].n_held;
	cursor.error_output = e->outputs[JSL_STDERR].sent + e->outputs[JSL_STDERR].n_held;
	cursor.cases = e->cases;
	return cursor;
}

struct jsl_batch jsl_batch_begin(struct jsl_events *e)
{
	struct evbuffer *out = evbuffer_new();

	return (struct jsl_batch){.events = e, .out = out, .failed = out == NULL};
}

void jsl_batch_add(struct jsl_batch *b, const char *name, json_t *data)
{
	jsl_autofree char *text = json_dumps(data, JSL_JSON_FLAGS | JSON_ENCODE_ANY);
	const struct jsl_events *e = b->events;
	char id[JSL_EVENTS_ID_MAX] = "id: " JSL_EVENTS_END "\n";

	json_decref(data);
	if (e->of_run)
		id[0] = '\0';
	else if (strcmp(name, JSL_EVENTS_END) != 0)
		snprintf(id, sizeof(id), "id: %" PRIu64 ".%" PRIu64 ".%" PRIu64 ".%u\n",
			 e->started, e->outputs[JSL_STDOUT].sent,
			 e->outputs[JSL_STDERR].sent, e->cases);
	b->failed = b->failed || text == NULL ||
		    evbuffer_add_printf(b->out, "event: %s\n%sdata: %s\n\n", name, id,
					text) < 0;
}

bool jsl_batch_send(struct jsl_batch *b, struct jsl_http_req *req)
{
	if (!b->failed && evbuffer_get_length(b->out) == 0)
		b->failed = evbuffer_add(b->out, ":\n\n", 3) < 0;
	if (!b->failed)
		jsl_http_stream_send(req, b->out);
	if (b->out != NULL)
		evbuffer_free(b->out);
	return !b->failed;
}

/* ---- output ---- */

static struct jsl_bytes front(const uint8_t *data, size_t len, size_t max)
{
	return (struct jsl_bytes){
		data, len <= max ? len : jsl_utf8_whole((struct jsl_bytes){data, max})};
}

static json_t *piece_json(const struct jsl_events *e, struct jsl_bytes piece)
{
	if (!e->of_run)
		return jsl_json_bytes(piece);
	if (jsl_utf8_is_valid(piece))
		return json_pack("{s:o}", "text", jsl_json_bytes(piece));
	return json_pack("{s:o}", "base64", jsl_json_base64(piece));
}

void jsl_batch_add_output(struct jsl_batch *b, enum jsl_stdio stream, const uint8_t *data,
			  size_t len)
{
	while (len > 0) {
		struct jsl_bytes piece = front(data, len, PIECE_MAX);

		if (!jsl_utf8_is_valid(piece)) /* U+FFFD has three bytes */
			piece = front(data, len, PIECE_MAX / 3);
		b->events->outputs[stream].sent += piece.len;
		jsl_batch_add(b, stream == JSL_STDOUT ? "stdout" : "stderr",
			      piece_json(b->events, piece));
		data += piece.len;
		len -= piece.len;
	}
}

static void add_live(struct jsl_batch *b, enum jsl_stdio stream, struct jsl_bytes news)
{
	struct jsl_events_output *o = &b->events->outputs[stream];
	size_t len = o->n_held + news.len, whole;
	jsl_autofree uint8_t *all = malloc(len);

	b->failed |= all == NULL;
	if (all == NULL)
		return;
	memcpy(all, o->held, o->n_held);
	memcpy(all + o->n_held, news.data, news.len);
	whole = jsl_utf8_whole((struct jsl_bytes){all, len});
	jsl_batch_add_output(b, stream, all, whole);
	o->n_held = len - whole;
	memcpy(o->held, all + whole, o->n_held);
}

void jsl_batch_add_news(struct jsl_batch *b, const Store__Output *news)
{
	struct jsl_turns turns = jsl_store_turns(news);
	enum jsl_stdio stream;
	struct jsl_bytes turn;

	while (jsl_turns_next(&turns, &stream, &turn))
		add_live(b, stream, turn);
}

void jsl_batch_add_rest(struct jsl_batch *b, const struct jsl_result *result)
{
	struct jsl_turns turns = jsl_turns_of(result);
	enum jsl_stdio stream;
	struct jsl_bytes turn;

	turns.read[JSL_STDOUT] = b->events->outputs[JSL_STDOUT].sent;
	turns.read[JSL_STDERR] = b->events->outputs[JSL_STDERR].sent;
	while (jsl_turns_next(&turns, &stream, &turn))
		jsl_batch_add_output(b, stream, turn.data, turn.len);
}

/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * A response whose body is the stream of a call; see call.h. The pump takes bytes from
 * the stream only as fast as the socket takes them, and reply.c frames them.
 *
 * A body looks complete only after its stream has ended without an error. If it has a
 * length, the pump therefore keeps its last byte until then.
 */

#include "config.h"

#include <assert.h>

#include "app/http/http_int.h"
#include "base/cleanup.h"
#include "base/util.h"

/* Smaller pieces are copied, so that one write sends several of them. */
#define BATCH_BYTES (32u << 10)

/* The call cannot run again, and its response may last for hours. */
static void release_buffered_body(struct jsl_http_req *req)
{
	if (req->upload.is_stream)
		return;
	jsl_http_drop_body(req);
	jsl_charge_release(&req->conn->call_upload);
}

bool jsl_http_reply_call_stream(struct jsl_http_req *req,
				const struct jsl_http_call_response *response)
{
	struct jsl_http__pump *p = &req->pump;
	int code = response->code;

	assert(code != 101 || req->is_websocket);
	if (!response->is_events)
		jsl_http__try_detach(req);
	else if (req->streaming.detaches && !jsl_http__detach_or_refuse(req))
		return false;
	/* The function may read the body later, when it is too late for a 100. */
	if (code < 300)
		jsl_http__invite_body(req);
	jsl_stream_unref(jsl_steal(&req->upload.stream));
	release_buffered_body(req);
	jsl_http_stream_await(req);
	jsl_http_reply_stream(req, code, NULL, code == 205 ? 0 : response->len, NULL);
	*p = (struct jsl_http__pump){
		.on_end = response->on_end,
		.end = JSL_HTTP_END_GONE,
		.is_endless = response->is_events || code == 101,
		.has_length = response->len != JSL_HTTP_UNKNOWN_LEN && code != 101,
		.window.size = JSL_STREAM_WINDOW_MIN,
	};
	if (code == 101)
		req->body = (struct jsl_http__body){.state = JSL_HTTP__IN_CONTENT,
						    .left = UINT64_MAX};
	else if (!req->has_content || code == 205)
		return true;
	/* HttpURLConnection accepts a FIN before the announced length as the end. */
	if (p->has_length)
		jsl_http__reset_on_close(req->conn, true);
	p->stream = jsl_stream_ref(response->stream);
	jsl_stream_set_window(p->stream, p->window.size);
	jsl_stream_on_readable(p->stream, jsl_http__on_stream, req->conn);
	return true;
}

void jsl_http__pump_close(struct jsl_http_req *req)
{
	struct jsl_http__pump *p = &req->pump;

	if (p->stream == NULL)
		return;
	jsl_stream_on_readable(p->stream, NULL, NULL);
	jsl_stream_unref(jsl_steal(&p->stream));
	jsl_charge_release(&p->window.charge);
}

/* The client still gets the earlier bytes, as far as the socket takes them now. */
static void fail(struct jsl_http_req *req, enum jsl_http_end end)
{
	jsl_http__flush(req->conn);
	req->pump.end = end;
	req->conn->closing = true;
}

static void consume(struct jsl_http_req *req, size_t len)
{
	struct jsl_http__pump *p = &req->pump;

	jsl_http__window_advance(req, &p->window, len);
	jsl_stream_set_window(p->stream, p->window.size);
	jsl_stream_consume(p->stream, len);
	req->silent_checks = 0;
}

static void take_piece(struct jsl_http_req *req, struct jsl_bytes piece)
{
	struct jsl_http__pump *p = &req->pump;
	size_t len = piece.len;

	if (p->has_length && len > req->unstreamed - p->holds_last) {
		fail(req, JSL_HTTP_END_LENGTH);
		return;
	}
	if (p->has_length && len == req->unstreamed) {
		p->last = ((const uint8_t *)piece.data)[--piece.len];
		p->holds_last = true;
	}
	jsl_http__add_piece(req, piece, len >= BATCH_BYTES);
	if (len >= BATCH_BYTES)
		p->lent = len;
	else
		consume(req, len);
}

static void take_end(struct jsl_http_req *req)
{
	const struct jsl_http__pump *p = &req->pump;

	if (p->holds_last)
		jsl_http__add_piece(req, (struct jsl_bytes){&p->last, 1}, false);
	if (p->has_length && req->unstreamed > 0)
		fail(req, JSL_HTTP_END_LENGTH);
	jsl_http__pump_close(req);
}

/* Write the output if it is full. Returns false if the socket has not taken all of it. */
static bool make_room(struct jsl_http_req *req)
{
	struct jsl_http__pump *p = &req->pump;
	const struct evbuffer *out = req->conn->out;

	if (p->lent == 0 &&
	    evbuffer_get_length(out) < jsl_min(p->window.size, BATCH_BYTES))
		return true;
	jsl_http__flush(req->conn);
	if (evbuffer_get_length(out) > 0)
		return false;
	consume(req, p->lent);
	p->lent = 0;
	return true;
}

/* The writer does not run meanwhile, so this moves one window at most. */
static void move_pieces(struct jsl_http_req *req)
{
	const struct jsl_http__pump *p = &req->pump;

	while (p->stream != NULL && !req->conn->closing && make_room(req)) {
		struct jsl_bytes piece;
		int r = jsl_stream_peek(p->stream, &piece);

		if (r < 0) {
			jsl_http__flush(req->conn);
			break;
		}
		if (r == 0)
			take_end(req);
		else
			take_piece(req, piece);
	}
	if (p->stream != NULL && jsl_stream_error(p->stream) < 0)
		fail(req, JSL_HTTP_END_FAILED);
}

void jsl_http__pump(struct jsl_http_req *req)
{
	struct jsl_http__pump *p = &req->pump;
	struct jsl_http__conn *c = req->conn;

	move_pieces(req);
	if (p->stream != NULL || c->closing)
		return;
	if (!jsl_http__is_tunnel(req) || req->upload.writer == NULL) {
		jsl_http_stream_end(req);
		p->on_end(req->arg, JSL_HTTP_END_COMPLETE);
		jsl_http__flush(c);
		return;
	}
	/* Only this direction of the tunnel has ended. */
	jsl_http__flush(c);
	if (!p->sent_fin && evbuffer_get_length(c->out) == 0) {
		p->sent_fin = true;
		req->silent_checks = 0;
		jsl_http__shutdown(c);
	}
}

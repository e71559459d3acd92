/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Answers. These functions only fill the output buffer; conn.c writes it. Every body has
 * a type and nosniff, unless it comes from foreign code (call.h). A value with control
 * characters never becomes a header. If memory is short, the connection is closed without
 * the rest of its answer.
 */

#include "config.h"

#include <assert.h>
#include <stdio.h>
#include <string.h>
#include <time.h>

#include "app/http/http_int.h"
#include "base/cleanup.h"
#include "base/util.h"

#define DISCARD_MAX (256u << 10) /* bytes of an unread body; see reads_to_end() */

/* The start of every answer. */
#define PROTOCOL "HTTP/1."

/* Without allow-same-origin, the page has an origin that equals no other. */
#define SANDBOX "Content-Security-Policy: sandbox allow-scripts allow-forms\r\n"

const char *jsl_http_phrase(int status)
{
	switch (status) {
	case 101: return "Switching Protocols";
	case 200: return "OK";
	case 201: return "Created";
	case 202: return "Accepted";
	case 204: return "No Content";
	case 205: return "Reset Content";
	case 206: return "Partial Content";
	case 301: return "Moved Permanently";
	case 302: return "Found";
	case 303: return "See Other";
	case 304: return "Not Modified";
	case 307: return "Temporary Redirect";
	case 308: return "Permanent Redirect";
	case 400: return "Bad Request";
	case 401: return "Unauthorized";
	case 403: return "Forbidden";
	case 404: return "Not Found";
	case 405: return "Method Not Allowed";
	case 406: return "Not Acceptable";
	case 408: return "Request Timeout";
	case 409: return "Conflict";
	case 410: return "Gone";
	case 412: return "Precondition Failed";
	case 413: return "Content Too Large";
	case 415: return "Unsupported Media Type";
	case 416: return "Range Not Satisfiable";
	case 417: return "Expectation Failed";
	case 422: return "Unprocessable Content";
	case 426: return "Upgrade Required";
	case 429: return "Too Many Requests";
	case 431: return "Request Header Fields Too Large";
	case 500: return "Internal Server Error";
	case 501: return "Not Implemented";
	case 502: return "Bad Gateway";
	case 503: return "Service Unavailable";
	case 504: return "Gateway Timeout";
	case 507: return "Insufficient Storage";
	default: return "";
	}
}

/* A handler's answer outside the problem documents keeps the phrases of version 0.1. */
static const char *phrase_of(const struct jsl_http_req *req, int status)
{
	if (req->refused || req->match.problems)
		return jsl_http_phrase(status);
	switch (status) {
	case 413: return "Request Entity Too Large";
	case 416: return "Requested range not satisfiable";
	case 422:
	case 429: return "Client Error";
	case 504: return "Gateway Time-out";
	default: return jsl_http_phrase(status);
	}
}

/* ---- the head ---- */

/* @r: the result of a function of evbuffer. */
static void check(struct jsl_http_req *req, int r)
{
	req->conn->closing |= r < 0;
}

void jsl_http__add(struct jsl_http_req *req, struct evbuffer *to, const char *text)
{
	check(req, evbuffer_add(to, text, strlen(text)));
}

void jsl_http_set(struct jsl_http_req *req, const char *name, const char *value)
{
	struct evbuffer_iovec line;
	size_t len = 0;
	char *end;

	for (; value[len] != '\0'; len++)
		if ((unsigned char)value[len] < 0x20 || value[len] == 0x7f)
			return;
	if (evbuffer_reserve_space(req->conn->headers,
				   (ev_ssize_t)(strlen(name) + len + 4), &line, 1) != 1) {
		check(req, -1);
		return;
	}
	end = mempcpy(stpcpy(line.iov_base, name), ": ", 2);
	end = mempcpy(mempcpy(end, value, len), "\r\n", 2);
	line.iov_len = (size_t)(end - (char *)line.iov_base);
	check(req, evbuffer_commit_space(req->conn->headers, &line, 1));
}

void jsl_http_set_lines(struct jsl_http_req *req, struct jsl_bytes lines)
{
	check(req, evbuffer_add(req->conn->headers, lines.data, lines.len));
}

void jsl_http_set_error(struct jsl_http_req *req, const char *code)
{
	req->error = code;
	if (req->is_call)
		jsl_http_set(req, "JSL-Error", code);
}

void jsl_http_set_challenge(struct jsl_http_req *req, const char *realm)
{
	char value[128] = "Bearer";

	if (realm != NULL)
		snprintf(value, sizeof(value), "Basic realm=\"%.64s\", charset=\"UTF-8\"",
			 realm);
	jsl_http_set(req, "WWW-Authenticate", value);
}

/* RFC 9110, 6.6.1. Formatting is slow, so all answers of a second share the text. */
static const char *date(struct jsl_http *h)
{
	time_t now = time(NULL);
	struct tm tm;

	if (now == h->date_s && h->date[0] != '\0')
		return h->date;
	h->date_s = now;
	gmtime_r(&now, &tm);
	(void)evutil_date_rfc1123(h->date, sizeof(h->date), &tm);
	return h->date;
}

/*
 * True if the rest of the request will be read, although the response begins. A function
 * may read its body while it streams, and a short rest is cheaper than a new connection.
 */
static bool reads_to_end(const struct jsl_http_req *req)
{
	const struct jsl_http__head *head = &req->head;

	if (req->body.state == JSL_HTTP__COMPLETE)
		return true;
	if (!req->upload.is_stream || head->expects_continue || head->close ||
	    head->minor == 0)
		return false;
	return req->streams || (!head->chunked && req->body.left <= DISCARD_MAX);
}

/*
 * A connection serves another request only if the end of this one is beyond doubt. After
 * a refused handshake, a proxy could take it for a tunnel. A server that stops says so,
 * because the next request might cross the closing of the connection (W27).
 */
static void set_connection(struct jsl_http_req *req)
{
	const struct jsl_http__head *head = &req->head;

	req->ends_early = req->refused || req->ends_by_close || req->is_websocket ||
			  req->conn->dismissed || !reads_to_end(req) ||
			  req->conn->http->draining;
	req->keep_alive =
		!req->ends_early && !head->close && (head->minor > 0 || head->keep_alive);
	if (jsl_http__is_tunnel(req)) {
		jsl_http_set(req, "Upgrade", "websocket");
		jsl_http_set(req, "Connection", "Upgrade");
	} else if (req->keep_alive) {
		if (head->minor == 0)
			jsl_http_set(req, "Connection", "keep-alive");
		if (req->conn->service == NULL)
			jsl_http_set(req, "Keep-Alive", req->conn->http->keep_alive);
	} else if (req->ends_early || head->close) {
		jsl_http_set(req, "Connection", "close");
	}
	/* RFC 9110, 7.8. It comes last, because some clients read only the first line. */
	if (req->status == 426)
		jsl_http_set(req, "Connection", "Upgrade");
}

static void set_length(struct jsl_http_req *req, uint64_t len)
{
	char text[JSL_DECIMAL_MAX];

	if (len != JSL_HTTP_UNKNOWN_LEN) {
		(void)jsl_decimal(len, text);
		jsl_http_set(req, "Content-Length", text);
	} else if (req->has_content && req->head.minor > 0) {
		req->chunked = true;
		jsl_http_set(req, "Transfer-Encoding", "chunked");
	} else if (req->has_content) {
		/* A FIN would make a cut body look complete. */
		req->ends_by_close = true;
		jsl_http__reset_on_close(req->conn, true);
	}
}

static void add_status_line(struct jsl_http_req *req, int code)
{
	char line[64];
	char *end = stpcpy(line, req->refused || req->head.minor > 0 ? PROTOCOL "1 "
								     : PROTOCOL "0 ");

	end = stpcpy(jsl_decimal((uint64_t)code, end), " ");
	strcpy(stpcpy(end, phrase_of(req, code)), "\r\n");
	jsl_http__add(req, req->conn->out, line + req->probes);
	req->probes = 0;
}

/* @len is the length of the body, which the answer to a HEAD leaves out. */
static void add_head(struct jsl_http_req *req, int code, const char *type, uint64_t len)
{
	struct jsl_http__conn *c = req->conn;
	bool has_length = code != 101 && code != 204 && code != 304;

	assert(c->phase == JSL_HTTP__HANDLING && (code >= 200 || code == 101) &&
	       code <= 999);
	req->status = code;
	req->has_content = has_length && !req->head.is_head;
	jsl_http_set(req, "Date", date(c->http));
	if (type != NULL)
		jsl_http_set(req, "Content-Type", type);
	if (has_length)
		set_length(req, len);
	if (type != NULL || !req->match.has_own_host)
		jsl_http__add(req, c->headers, "X-Content-Type-Options: nosniff\r\n");
	if (req->is_call && !req->match.has_own_host)
		jsl_http__add(req, c->headers, SANDBOX);
	jsl_http__cors_set(req);
	set_connection(req);
	jsl_http__add(req, c->headers, "\r\n");
	add_status_line(req, code);
	check(req, evbuffer_add_buffer(c->out, c->headers));
}

/* A status line begins with the protocol, and a chunk's size may have leading zeros. */
void jsl_http__add_probe(struct jsl_http_req *req)
{
	if (req->probes == strlen(PROTOCOL) || (req->streams && !req->chunked))
		return;
	check(req, evbuffer_add(req->conn->out,
				req->streams ? "0" : &PROTOCOL[req->probes], 1));
	req->probes++;
	/* Some clients take a zero for the last chunk if a FIN follows it. */
	if (req->pump.on_end != NULL)
		jsl_http__reset_on_close(req->conn, true);
}

/* Public files and small answers are bounded by the number of connections. */
static void count_content(struct jsl_http_req *req, uint64_t len)
{
	struct jsl_http__conn *c = req->conn;

	c->unsent += len;
	req->bytes_out += len;
	if (c->unsent > JSL_HTTP_SMALL_BYTES && req->match.is_known)
		jsl_charge_set(&c->answer, c->place.account, JSL_RESOURCE_ANSWERS,
			       c->unsent);
	if (c->unsent > JSL_HTTP_SMALL_BYTES && req->is_call)
		jsl_charge_set(&c->call_answer, c->place.account,
			       JSL_RESOURCE_CALL_ANSWERS, c->unsent);
	if (!req->refused)
		c->http->stats.bytes_out += len;
}

/* ---- whole answers ---- */

/* The handler has finished: none of its callbacks follows. */
static void finish(struct jsl_http_req *req)
{
	assert(req->conn->phase == JSL_HTTP__HANDLING);
	req->conn->phase = JSL_HTTP__WRITING;
	jsl_http__conn_wake(req->conn);
}

/* Returns false after a refusal. */
static bool has_room(struct jsl_http_req *req, uint64_t len)
{
	if (!req->match.is_known || req->head.is_head)
		return true;
	return jsl_http__take_or_refuse(req, JSL_RESOURCE_ANSWERS, len) &&
	       (!req->is_call ||
		jsl_http__take_or_refuse(req, JSL_RESOURCE_CALL_ANSWERS, len));
}

/* Returns true if the caller has to add the @len bytes of the body to the output. */
static bool answer(struct jsl_http_req *req, int code, const char *type, uint64_t len)
{
	assert(!req->streams);
	if (!has_room(req, len))
		return false;
	add_head(req, code, type, len);
	finish(req);
	if (req->has_content)
		count_content(req, len);
	return req->has_content && len > 0;
}

void jsl_http_reply(struct jsl_http_req *req, int code, const char *type,
		    const void *data, size_t len)
{
	if (answer(req, code, type, len))
		check(req, evbuffer_add(req->conn->out, data, len));
}

void jsl_http_reply_call(struct jsl_http_req *req, int code, struct jsl_bytes body,
			 uint64_t head_len)
{
	assert(req->is_call);
	/* RFC 9110, 15.3.6 */
	if (code == 205)
		body.len = head_len = 0;
	if (answer(req, code, NULL, req->head.is_head ? head_len : body.len))
		check(req, evbuffer_add(req->conn->out, body.data, body.len));
}

void jsl_http_reply_text(struct jsl_http_req *req, int code, const char *text)
{
	if (answer(req, code, JSL_HTTP_TEXT, strlen(text) + 1))
		check(req, evbuffer_add_printf(req->conn->out, "%s\n", text));
}

void jsl_http_reply_buffer(struct jsl_http_req *req, int code, const char *type,
			   struct evbuffer *buf)
{
	if (answer(req, code, type, evbuffer_get_length(buf)))
		check(req, evbuffer_add_buffer(req->conn->out, buf));
	jsl_http__clear(buf);
}

void jsl_http_reply_head(struct jsl_http_req *req, const char *type)
{
	assert(req->head.is_head);
	(void)answer(req, 200, type, JSL_HTTP_UNKNOWN_LEN);
}

static void unref_blob(const void *data, size_t len, void *arg)
{
	(void)data;
	(void)len;
	jsl_blob_unref(arg);
}

void jsl_http_reply_blob(struct jsl_http_req *req, int code, const char *type,
			 struct jsl_blob *blob)
{
	int r;

	if (!answer(req, code, type, jsl_blob_len(blob)))
		return;
	r = evbuffer_add_reference(req->conn->out, jsl_blob_data(blob),
				   jsl_blob_len(blob), unref_blob, blob);
	if (r == 0)
		jsl_blob_ref(blob);
	check(req, r);
}

void jsl_http_reply_file(struct jsl_http_req *req, const char *type, int fd, uint64_t len)
{
	struct jsl_http_range part = jsl_http_range(req, len, NULL);
	jsl_autoclose int file = fd;
	int r;

	jsl_http_set_range(req, part, len);
	if (!answer(req, part.status, type, part.len))
		return;
	r = evbuffer_add_file(req->conn->out, file, (ev_off_t)part.first,
			      (ev_off_t)part.len);
	if (r == 0)
		(void)jsl_steal_fd(&file); /* the buffer has taken it */
	check(req, r);
}

/* ---- streams ---- */

void jsl_http_reply_stream(struct jsl_http_req *req, int code, const char *type,
			   uint64_t len, void (*taken)(void *arg))
{
	assert(req->gone != NULL && !req->streams);
	req->streams = true;
	req->taken = taken;
	req->unstreamed = len;
	add_head(req, code, type, len);
	jsl_http__conn_wake(req->conn);
	jsl_http__check_drain(req->conn->http);
}

void jsl_http_stream_begin(struct jsl_http_req *req, const char *type,
			   void (*taken)(void *arg))
{
	jsl_http_reply_stream(req, 200, type, JSL_HTTP_UNKNOWN_LEN, taken);
}

void jsl_http_stream_await(struct jsl_http_req *req)
{
	req->awaited = true;
}

/* A stream that has lost a piece gets no later one. */
static bool takes_piece(struct jsl_http_req *req, size_t len)
{
	struct jsl_http__conn *c = req->conn;
	struct jsl_http_shortage shortage;

	if (!c->dismissed &&
	    !jsl_http_may_take(req, JSL_RESOURCE_ANSWERS, len, &shortage))
		c->dismissed = true;
	return !c->dismissed;
}

static void begin_piece(struct jsl_http_req *req, size_t len)
{
	req->unstreamed -= len;
	req->probes = 0;
	if (req->chunked)
		check(req, evbuffer_add_printf(req->conn->out, "%zx\r\n", len));
}

static void add_bytes(struct jsl_http_req *req, const void *data, size_t len,
		      bool borrows)
{
	struct evbuffer *out = req->conn->out;

	check(req, borrows ? evbuffer_add_reference(out, data, len, NULL, NULL)
			   : evbuffer_add(out, data, len));
}

void jsl_http__add_piece(struct jsl_http_req *req, struct jsl_bytes piece, bool borrows)
{
	if (piece.len == 0)
		return;
	req->conn->http->stats.bytes_out += piece.len;
	req->bytes_out += piece.len;
	begin_piece(req, piece.len);
	add_bytes(req, piece.data, piece.len, borrows);
	/* A copy behind a borrowed piece would get a buffer of that piece's size. */
	if (req->chunked)
		add_bytes(req, "\r\n", 2, borrows);
}

void jsl_http_stream_send(struct jsl_http_req *req, struct evbuffer *buf)
{
	struct evbuffer *out = req->conn->out;
	size_t len = evbuffer_get_length(buf);

	assert(req->streams && len > 0 && len <= req->unstreamed);
	jsl_http__conn_wake(req->conn);
	if (!takes_piece(req, len)) {
		jsl_http__clear(buf);
		return;
	}
	req->owes_taken = true;
	begin_piece(req, len);
	if (req->has_content) {
		count_content(req, len);
		check(req, evbuffer_add_buffer(out, buf));
	}
	if (req->chunked)
		jsl_http__add(req, out, "\r\n");
	jsl_http__clear(buf);
}

void jsl_http_stream_end(struct jsl_http_req *req)
{
	assert(req->streams);
	if (req->chunked)
		jsl_http__add(req, req->conn->out, "0\r\n\r\n");
	else if (req->has_content && req->unstreamed > 0)
		req->keep_alive = false;
	finish(req);
}

void jsl_http_abort(struct jsl_http_req *req)
{
	req->conn->closing = true;
	finish(req);
}

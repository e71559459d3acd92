/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The functions for handlers: reading a request and answering it. Every body has a
 * type and nosniff. A value with control characters never becomes a header.
 */

#include "config.h"

#include <assert.h>
#include <errno.h>
#include <event2/buffer.h>
#include <event2/keyvalq_struct.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>
#include <sys/queue.h>
#include <sys/socket.h>
#include <unistd.h>

#include "base/cleanup.h"
#include "app/http/http_int.h"

#define LOOK_MS 200

const char *jsl_http_header(const struct jsl_http_req *req, const char *name)
{
	return evhttp_find_header(evhttp_request_get_input_headers(req->ev), name);
}

void jsl_http_headers(const struct jsl_http_req *req,
		      void (*fn)(void *arg, const char *name, const char *value),
		      void *arg)
{
	struct evkeyval *header;

	TAILQ_FOREACH(header, evhttp_request_get_input_headers(req->ev), next)
	fn(arg, header->key, header->value);
}

struct jsl_bytes jsl_http_body(struct jsl_http_req *req)
{
	struct evbuffer *in = evhttp_request_get_input_buffer(req->ev);
	size_t len = evbuffer_get_length(in);

	if (len == 0)
		return (struct jsl_bytes){.data = "", .len = 0};
	return (struct jsl_bytes){.data = evbuffer_pullup(in, -1), .len = len};
}

void jsl_http_drop_body(struct jsl_http_req *req)
{
	struct evbuffer *in = evhttp_request_get_input_buffer(req->ev);

	evbuffer_drain(in, evbuffer_get_length(in));
}

bool jsl_http_is_post(const struct jsl_http_req *req)
{
	return req->conn->is_post;
}

bool jsl_http_is_head(const struct jsl_http_req *req)
{
	return req->conn->is_head;
}

const uint8_t *jsl_http_key(const struct jsl_http_req *req)
{
	return req->conn->verdict.key_status != 0 ? req->conn->verdict.key : NULL;
}

const char *jsl_http_path(const struct jsl_http_req *req)
{
	const char *path = evhttp_uri_get_path(evhttp_request_get_evhttp_uri(req->ev));

	return path != NULL ? path : "";
}

char *jsl_http_segment(const struct jsl_http_req *req)
{
	const char *path = jsl_http_path(req);
	size_t at = strcspn(req->conn->verdict.route->path, "{"), len = 0;
	jsl_autofree char *raw = NULL;
	char *text;

	if (strlen(path) <= at)
		return strdup("");
	raw = strndup(path + at, strcspn(path + at, "/"));
	text = raw != NULL ? evhttp_uridecode(raw, 0, &len) : NULL;
	if (text != NULL && strlen(text) != len)
		text[0] = '\0';
	return text;
}

const char *jsl_http_query(const struct jsl_http_req *req)
{
	const char *query = evhttp_uri_get_query(evhttp_request_get_evhttp_uri(req->ev));

	return query != NULL ? query : "";
}

static bool accepts(const struct jsl_http_req *req, const char *type)
{
	const char *p = jsl_http_header(req, "Accept");

	for (; p != NULL && *p != '\0'; p = strchr(p, ',')) {
		size_t n = strlen(type);

		p += strspn(p, ", \t");
		if (strncasecmp(p, type, n) == 0 && strspn(p + n, ";, \t") > 0)
			return true;
		if (strcasecmp(p, type) == 0)
			return true;
	}
	return false;
}

bool jsl_http_wants_json(const struct jsl_http_req *req)
{
	return accepts(req, JSL_HTTP_JSON);
}

bool jsl_http_wants_events(const struct jsl_http_req *req)
{
	return !req->conn->is_head && accepts(req, JSL_HTTP_EVENTS);
}

static bool is_dead(int fd)
{
	char byte;
	ssize_t n = recv(fd, &byte, 1, MSG_PEEK | MSG_DONTWAIT);

	return n == 0 || (n < 0 && errno != EAGAIN && errno != EINTR);
}

static void watch(struct jsl_http__conn *c, short what);

/*
 * libevent reports a reset as readable, not as EV_CLOSED. If the next request makes the
 * socket readable instead, waiting for EV_READ would keep the loop busy. Then the event
 * waits for EV_CLOSED only, and a timer looks for a reset.
 */
static void on_closed(evutil_socket_t fd, short what, void *arg)
{
	struct jsl_http__conn *c = arg;

	if ((what & EV_CLOSED) != 0 || is_dead(fd))
		evhttp_connection_free(c->evcon);
	else
		watch(c, EV_CLOSED);
}

static void watch(struct jsl_http__conn *c, short what)
{
	struct timeval look = {.tv_usec = LOOK_MS * 1000};

	if (c->req.closed != NULL)
		event_free(c->req.closed);
	c->req.closed =
		event_new(c->http->base, bufferevent_getfd(c->bev), what, on_closed, c);
	if (c->req.closed != NULL)
		event_add(c->req.closed, (what & EV_READ) != 0 ? NULL : &look);
}

void jsl_http_on_gone(struct jsl_http_req *req, jsl_http_gone_fn fn, void *arg)
{
	struct jsl_http__conn *c = req->conn;

	assert(c->phase == JSL_HTTP__PENDING && req->closed == NULL);
	req->gone = fn;
	req->gone_arg = arg;
	watch(c, EV_READ | EV_CLOSED);
}

void jsl_http_set(struct jsl_http_req *req, const char *name, const char *value)
{
	for (const unsigned char *p = (const unsigned char *)value; *p != '\0'; p++)
		if (*p < 0x20 || *p == 0x7f)
			return;
	evhttp_add_header(evhttp_request_get_output_headers(req->ev), name, value);
}

/* @type and @length may be NULL. */
static void set_common(struct jsl_http_req *req, const char *type, const char *length)
{
	/* evhttp adds it for HTTP/1.1 only */
	jsl_http_set(req, "Date", jsl_http__date(req->conn->http));
	if (type != NULL)
		jsl_http_set(req, "Content-Type", type);
	if (length != NULL)
		jsl_http_set(req, "Content-Length", length);
	jsl_http_set(req, "X-Content-Type-Options", "nosniff");
	jsl_http__cors_set(req);
	if (req->conn->close_after)
		jsl_http_set(req, "Connection", "close");
}

/* The handler has finished: none of its callbacks follows. */
static void leave_handler(struct jsl_http_req *req)
{
	assert(req->conn->phase == JSL_HTTP__PENDING);
	if (req->closed != NULL)
		event_free(req->closed);
	*req = (struct jsl_http_req){.conn = req->conn, .ev = req->ev};
	req->conn->phase = JSL_HTTP__ANSWER;
}

/* Send an answer. @len is the length of the body, which the answer to a HEAD leaves out.
 */
static void answer(struct jsl_http_req *req, int code, const char *type,
		   struct evbuffer *body, uint64_t len)
{
	struct jsl_http__conn *c = req->conn;
	bool is_problem = c->verdict.problems && code >= 400;
	char text[24];

	leave_handler(req);
	snprintf(text, sizeof(text), "%llu", (unsigned long long)len);
	set_common(req, type, code != 204 && code != 304 ? text : NULL);
	jsl_http__set_unsent(c, c->is_head ? 0 : len);
	c->http->stats.bytes_out += c->unsent;
	evhttp_send_reply(req->ev, code, is_problem ? jsl_http_phrase(code) : NULL,
			  c->is_head ? NULL : body);
}

void jsl_http_reply_head(struct jsl_http_req *req, const char *type)
{
	struct evhttp_request *ev = req->ev;

	assert(req->conn->is_head);
	leave_handler(req);
	set_common(req, type, NULL);
	evhttp_send_reply(ev, 200, NULL, NULL);
}

void jsl_http_stream_begin(struct jsl_http_req *req, const char *type,
			   void (*taken)(void *arg))
{
	struct jsl_http__conn *c = req->conn;

	assert(req->gone != NULL);
	req->taken = taken;
	c->streams = c->close_after = true;
	/* For keep-alive in HTTP/1.0, evhttp would announce a length of 0. */
	evhttp_remove_header(evhttp_request_get_input_headers(req->ev), "Connection");
	set_common(req, type, NULL);
	evhttp_send_reply_start(req->ev, 200, NULL);
	jsl_http__check_drain(c->http);
}

static void on_written(struct evhttp_connection *evcon, void *arg)
{
	struct jsl_http__conn *c = arg;

	(void)evcon;
	/* With TLS the call is deferred, and may be that of an earlier write. */
	if (c->unsent == 0 || evbuffer_get_length(bufferevent_get_output(c->bev)) > 0)
		return;
	jsl_http__set_unsent(c, 0);
	if (c->req.taken != NULL)
		c->req.taken(c->req.gone_arg);
}

void jsl_http_stream_send(struct jsl_http_req *req, struct evbuffer *buf)
{
	struct jsl_http__conn *c = req->conn;

	c->http->stats.bytes_out += evbuffer_get_length(buf);
	jsl_http__set_unsent(c, c->unsent + evbuffer_get_length(buf));
	evhttp_send_reply_chunk_with_cb(req->ev, buf, on_written, c);
}

void jsl_http_stream_end(struct jsl_http_req *req)
{
	leave_handler(req);
	evhttp_send_reply_end(req->ev);
}

/* Close the connection because there is no memory for an answer. */
static void drop(struct jsl_http_req *req)
{
	req->gone = NULL;
	evhttp_connection_free(req->conn->evcon);
}

void jsl_http_reply_buffer(struct jsl_http_req *req, int code, const char *type,
			   struct evbuffer *buf)
{
	answer(req, code, type, buf, evbuffer_get_length(buf));
}

void jsl_http_reply(struct jsl_http_req *req, int code, const char *type,
		    const void *data, size_t len)
{
	struct evbuffer *buf = evbuffer_new();

	if (buf == NULL || evbuffer_add(buf, data, len) < 0)
		drop(req);
	else
		answer(req, code, type, buf, len);
	if (buf != NULL)
		evbuffer_free(buf);
}

void jsl_http_reply_text(struct jsl_http_req *req, int code, const char *text)
{
	struct evbuffer *buf = evbuffer_new();

	if (buf == NULL || evbuffer_add_printf(buf, "%s\n", text) < 0)
		drop(req);
	else
		jsl_http_reply_buffer(req, code, JSL_HTTP_TEXT, buf);
	if (buf != NULL)
		evbuffer_free(buf);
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
	struct evbuffer *buf = evbuffer_new();
	size_t len = jsl_blob_len(blob);
	int r = buf == NULL ? -1 : 0;

	if (r == 0 && len > 0 && !req->conn->is_head) {
		r = evbuffer_add_reference(buf, jsl_blob_data(blob), len, unref_blob,
					   blob);
		if (r == 0)
			jsl_blob_ref(blob);
	}
	if (r < 0)
		drop(req);
	else
		answer(req, code, type, buf, len);
	if (buf != NULL)
		evbuffer_free(buf);
}

/* Our files have no validator, so no If-Range matches. HEAD has no ranges. */
static struct jsl_http__range select_range(struct jsl_http_req *req, uint64_t size)
{
	bool whole = req->conn->is_head || jsl_http_header(req, "If-Range") != NULL;
	struct jsl_http__range part =
		jsl_http__range(whole ? NULL : jsl_http_header(req, "Range"), size);
	char text[72];

	if (part.status == 200)
		return part;
	if (part.status == 206)
		snprintf(text, sizeof(text), "bytes %" PRIu64 "-%" PRIu64 "/%" PRIu64,
			 part.first, part.first + part.len - 1, size);
	else
		snprintf(text, sizeof(text), "bytes */%" PRIu64, size);
	jsl_http_set(req, "Content-Range", text);
	return part;
}

void jsl_http_reply_file(struct jsl_http_req *req, const char *type, int fd, uint64_t len)
{
	struct jsl_http__range part = select_range(req, len);
	struct evbuffer *buf = evbuffer_new();
	int r = buf == NULL ? -1 : 0;

	if (r == 0 && part.len > 0 && !req->conn->is_head) {
		/* This takes fd on success. */
		r = evbuffer_add_file(buf, fd, (ev_off_t)part.first, (ev_off_t)part.len);
		if (r == 0)
			fd = -1;
	}
	if (fd >= 0)
		close(fd);
	if (r < 0)
		drop(req);
	else
		answer(req, part.status, type, buf, part.len);
	if (buf != NULL)
		evbuffer_free(buf);
}

/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * A connection, and the gate in front of evhttp. evhttp 2.1 has these faults:
 *
 *	- it accepts a space before a colon, bare line feeds and NULs
 *	- it uses the first of two Content-Lengths, also beside chunked
 *	- it accepts "+5" and "0x5" as sizes
 *	- it reads the body of a HEAD as the next request
 *	- it answers an unknown method with status 0
 *
 * So evhttp gets no byte of a head before the whole head has arrived and passed the
 * checks.
 *
 * For this, a callback on the input buffer runs before the read callback of evhttp. It
 * removes that callback until the head is judged (evhttp is "held"). The argument of the
 * callback stays, because evhttp also uses it from a deferred call. The gate itself
 * answers a bad head and closes the connection. Parsers could still disagree about a
 * chunked body, so its connection closes after the answer.
 *
 * EV_READ is never enabled while a request is pending, because evhttp aborts the process
 * when it gets pipelined bytes. A separate event notices a client that leaves.
 */

#include "config.h"

#include <assert.h>
#include <event2/buffer.h>
#include <fcntl.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "base/log.h"
#include "app/http/http_int.h"

#define LINGER_MAX   64		 /* sockets at once; others are closed immediately */
#define LINGER_MS    2000	 /* for each socket */
#define LINGER_BYTES (16u << 20) /* for each socket */
#define READ_BYTES   16384

/*
 * A socket that is closed with unread bytes resets the connection, and the client may
 * lose the last answer. So a copy of the descriptor stays open, and its input is
 * discarded, until the client closes the connection or one of the limits above is
 * reached.
 */
struct drain {
	struct jsl_list node;
	struct jsl_http *http;
	struct event *read, *timer;
	int fd;
	size_t bytes;
};

static void drain_free(struct drain *l)
{
	jsl_list_remove(&l->node);
	l->http->n_lingers--;
	if (l->read != NULL)
		event_free(l->read);
	if (l->timer != NULL)
		event_free(l->timer);
	if (l->fd >= 0)
		close(l->fd);
	free(l);
}

static void on_event(evutil_socket_t fd, short what, void *arg)
{
	struct drain *l = arg;
	char buf[READ_BYTES];
	ssize_t n;

	if ((what & EV_TIMEOUT) == 0) {
		n = recv(fd, buf, sizeof(buf), MSG_DONTWAIT);
		l->bytes += n > 0 ? (size_t)n : 0;
		if (n > 0 && l->bytes < LINGER_BYTES)
			return;
	}
	drain_free(l);
}

static void linger(struct jsl_http *h, int fd)
{
	struct timeval tv = {.tv_sec = LINGER_MS / 1000,
			     .tv_usec = LINGER_MS % 1000 * 1000};
	struct drain *l;

	if (fd < 0 || h->n_lingers >= LINGER_MAX)
		return;
	l = calloc(1, sizeof(*l));
	if (l == NULL)
		return;
	l->http = h;
	jsl_list_push_back(&h->lingers, &l->node);
	h->n_lingers++;
	l->fd = fcntl(fd, F_DUPFD_CLOEXEC, 0);
	if (l->fd >= 0) {
		l->read = event_new(h->base, l->fd, EV_READ | EV_PERSIST, on_event, l);
		l->timer = evtimer_new(h->base, on_event, l);
	}
	if (l->read == NULL || l->timer == NULL || event_add(l->read, NULL) < 0 ||
	    event_add(l->timer, &tv) < 0)
		drain_free(l);
}

void jsl_http__linger_all_free(struct jsl_http *h)
{
	jsl_list_foreach_safe (it, &h->lingers)
		drain_free(jsl_container_of(it, struct drain, node));
}

static struct jsl_key key_of(const struct evhttp_connection *evcon)
{
	return jsl_key_u64((uint64_t)(uintptr_t)evcon);
}

static void hold(struct jsl_http__conn *c)
{
	void *arg = NULL;

	if (c->held)
		return;
	bufferevent_getcb(c->bev, &c->ev_read, &c->ev_write, &c->ev_event, &arg);
	bufferevent_setcb(c->bev, NULL, c->ev_write, c->ev_event, arg);
	c->held = true;
}

static void release(struct jsl_http__conn *c)
{
	if (!c->held)
		return;
	bufferevent_setcb(c->bev, c->ev_read, c->ev_write, c->ev_event, c->evcon);
	c->held = false;
}

static void refuse_later(struct jsl_http__conn *c, int status)
{
	c->status = status;
	hold(c);
	event_active(c->hook, EV_TIMEOUT, 0);
}

/* evhttp refuses a long chunked body in HTML. For a problem document the gate counts. */
static void count_chunks(struct jsl_http__conn *c, size_t bytes)
{
	if (!c->close_after || !c->verdict.problems)
		return;
	evhttp_connection_set_max_body_size(c->evcon, -1);
	c->received += bytes;
	if (c->received > c->verdict.body_max) {
		struct jsl_http__head head = {.chunked = true, .length = c->received};

		jsl_http__explain(c, &head, 413);
		refuse_later(c, 413);
	}
}

static void ignore(evutil_socket_t fd, short what, void *arg)
{
	(void)fd;
	(void)what;
	(void)arg;
}

/*
 * For each request, evhttp takes the socket out of epoll and puts it back, twice. A
 * second reader keeps it there, which saves half of these system calls. It fires at most
 * once.
 */
static void keep_in_epoll(struct jsl_http__conn *c)
{
	if (c->reader == NULL)
		c->reader = event_new(c->http->base, bufferevent_getfd(c->bev), EV_READ,
				      ignore, NULL);
	if (c->reader != NULL && event_del(c->reader) == 0)
		(void)event_add(c->reader, NULL);
}

static void judge(struct jsl_http__conn *c, const char *data, size_t len)
{
	struct jsl_http__head head;
	int status;

	c->verdict.route = NULL;
	c->is_head = c->is_post = false;
	status = jsl_http__head_parse(&head, data, len);
	if (status == 0) {
		c->is_head = head.method == JSL_HTTP__HEAD;
		c->is_post = head.method == JSL_HTTP__POST;
		status = jsl_http__judge(&c->http->rules, &head, &c->verdict);
		if (status == 0 && c->http->draining)
			status = 503;
		if (status != 0)
			jsl_http__explain(c, &head, status);
	}
	if (status != 0) {
		refuse_later(c, status);
		return;
	}
	c->close_after = head.chunked;
	c->phase = JSL_HTTP__BODY;
	keep_in_epoll(c);
	release(c);
	count_chunks(c, evbuffer_get_length(bufferevent_get_input(c->bev)) - len);
}

/*
 * Drop one empty line before a request: some old clients send it behind a body (RFC 9112,
 * 2.2). evhttp would refuse it.
 */
static void skip_line(struct jsl_http__conn *c, struct evbuffer *in)
{
	char start[2];

	if (c->skipped || evbuffer_copyout(in, start, 2) < 2 ||
	    memcmp(start, "\r\n", 2) != 0)
		return;
	c->skipped = true;
	c->scanned = 0;
	(void)evbuffer_drain(in, 2);
}

/* Judge the head if it has arrived in full. */
static void check_head(struct jsl_http__conn *c)
{
	struct evbuffer *in = bufferevent_get_input(c->bev);
	size_t len, max;
	const char *data;
	int n;

	if (evbuffer_get_length(in) == 0 || c->status != 0)
		return;
	skip_line(c, in);
	len = evbuffer_get_length(in);
	if (len == 0) {
		hold(c);
		return;
	}
	max = len < JSL_HTTP_HEAD_MAX ? len : JSL_HTTP_HEAD_MAX;
	data = (const char *)evbuffer_pullup(in, (ev_ssize_t)max);
	n = data == NULL ? -503 : jsl_http__head_end(data, max, c->scanned);
	c->scanned = max;
	if (n < 0)
		refuse_later(c, -n);
	else if (n == 0)
		hold(c);
	else
		judge(c, data, (size_t)n);
}

static void on_input(struct evbuffer *in, const struct evbuffer_cb_info *info, void *arg)
{
	struct jsl_http__conn *c = arg;

	(void)in;
	if (info->n_added > 0 && c->phase == JSL_HTTP__READING)
		check_head(c);
	else if (info->n_added > 0 && c->phase == JSL_HTTP__BODY)
		count_chunks(c, info->n_added);
}

/* All earlier answers have been written, so this one fits into the buffer of the socket.
 */
static void refuse(struct jsl_http__conn *c)
{
	struct jsl_http *h = c->http;
	char buf[JSL_HTTP__REPLY_MAX];
	size_t n = jsl_http__refusal(c, buf, sizeof(buf));

	h->stats.refused++;
	if (c->status == 400 || c->status == 431)
		h->stats.malformed++;
	jsl_log_write(&h->log, JSL_LOG_VERBOSE, "http", "refused: %d", c->status);
	c->linger = jsl_http__send(c, buf, n);
	evhttp_connection_free(c->evcon);
}

/* evhttp is about to free the connection. */
static void on_close(struct evhttp_connection *evcon, void *arg)
{
	struct jsl_http__conn *c = arg;
	struct jsl_http_req req = c->req;
	bool pending = c->phase == JSL_HTTP__PENDING;

	(void)evcon;
	jsl_http__send_end(c);
	if (c->linger || c->phase == JSL_HTTP__BODY)
		linger(c->http, bufferevent_getfd(c->bev));
	if (pending)
		c->http->stats.gone++;
	/* After a failed write, evhttp leaves an unfinished request to its user. */
	if (pending && evhttp_request_get_connection(req.ev) == NULL)
		evhttp_request_free(req.ev);
	jsl_http__conn_free(c);
	if (pending && req.gone != NULL)
		req.gone(req.gone_arg);
}

/* Called after evhttp has made its connection object. */
static void attach(struct jsl_http__conn *c)
{
	struct jsl_http *h = c->http;
	bufferevent_data_cb rd, wr;
	bufferevent_event_cb ev;
	void *arg = NULL;

	bufferevent_getcb(c->bev, &rd, &wr, &ev, &arg);
	if (arg == NULL) { /* evhttp failed and has freed its part */
		jsl_http__conn_free(c);
		return;
	}
	if (jsl_map_put(&h->by_evcon, key_of(arg), &c->by_evcon) < 0) {
		evhttp_connection_free(arg);
		jsl_http__conn_free(c);
		return;
	}
	c->evcon = arg;
	c->phase = JSL_HTTP__READING;
	evhttp_connection_set_closecb(c->evcon, on_close, c);
	h->accept_errors_told = h->stats.accept_errors;
	h->stats.connections++;
	if (h->stats.connections > h->max_conns) {
		c->status = 503;
		refuse(c);
		return;
	}
	event_add(c->timer, &h->request_tv);
}

static void on_hook(evutil_socket_t fd, short what, void *arg)
{
	struct jsl_http__conn *c = arg;

	(void)fd;
	(void)what;
	if (c->phase == JSL_HTTP__NEW)
		attach(c);
	else if (c->status != 0)
		refuse(c);
	else if (c->phase == JSL_HTTP__READING)
		check_head(c);
}

static void on_timer(evutil_socket_t fd, short what, void *arg)
{
	struct jsl_http__conn *c = arg;

	(void)fd;
	(void)what;
	c->http->stats.timeouts++;
	evhttp_connection_free(c->evcon);
}

struct bufferevent *jsl_http__conn_new(struct event_base *base, void *arg)
{
	struct jsl_http *h = arg;
	struct jsl_http__conn *c = calloc(1, sizeof(*c));

	if (c == NULL)
		return NULL;
	c->http = h;
	c->req.conn = c;
	jsl_list_init(&c->node);
	c->bev = h->tls != NULL ? jsl_http__tls_bev(h)
				: bufferevent_socket_new(base, -1, 0);
	c->hook = event_new(base, -1, 0, on_hook, c);
	c->timer = evtimer_new(base, on_timer, c);
	if (c->bev == NULL || c->hook == NULL || c->timer == NULL ||
	    evbuffer_add_cb(bufferevent_get_input(c->bev), on_input, c) == NULL) {
		jsl_http__conn_free(c);
		return NULL;
	}
	bufferevent_incref(c->bev);
	bufferevent_set_timeouts(c->bev, NULL, &h->write_tv);
	jsl_list_push_back(&h->conns, &c->node);
	event_active(c->hook, EV_TIMEOUT, 0);
	return c->bev;
}

void jsl_http__check_drain(struct jsl_http *h)
{
	if (!h->draining || h->drained == NULL)
		return;
	jsl_list_foreach (it, &h->conns) {
		const struct jsl_http__conn *c =
			jsl_container_of(it, struct jsl_http__conn, node);

		if (c->phase >= JSL_HTTP__BODY && !c->streams)
			return;
	}
	event_active(h->idle, EV_TIMEOUT, 0);
}

void jsl_http__conn_free(struct jsl_http__conn *c)
{
	struct jsl_http *h = c->http;

	if (c->evcon != NULL) {
		jsl_map_remove(&h->by_evcon, &c->by_evcon);
		h->stats.connections--;
	}
	jsl_list_remove(&c->node);
	jsl_http__set_unsent(c, 0);
	if (c->hook != NULL)
		event_free(c->hook);
	if (c->timer != NULL)
		event_free(c->timer);
	if (c->reader != NULL)
		event_free(c->reader);
	if (c->req.closed != NULL)
		event_free(c->req.closed);
	if (c->bev != NULL) {
		evbuffer_remove_cb(bufferevent_get_input(c->bev), on_input, c);
		bufferevent_decref(c->bev);
	}
	free(c);
	jsl_http__check_drain(h);
}

void jsl_http__on_request(struct evhttp_request *ev, void *arg)
{
	struct jsl_http *h = arg;
	struct evhttp_connection *evcon = evhttp_request_get_connection(ev);
	struct jsl_map_node *n = jsl_map_get(&h->by_evcon, key_of(evcon));
	struct jsl_http__conn *c;

	/* The connection has no gate because memory was short: refuse the request. */
	if (n == NULL) {
		evhttp_send_error(ev, HTTP_SERVUNAVAIL, NULL);
		return;
	}
	c = jsl_container_of(n, struct jsl_http__conn, by_evcon);
	assert(c->phase == JSL_HTTP__BODY && c->verdict.route != NULL);
	event_del(c->timer);
	c->phase = JSL_HTTP__PENDING;
	c->req.ev = ev;
	evhttp_request_set_on_complete_cb(ev, jsl_http__on_complete, c);
	h->stats.requests++;
	c->verdict.route->fn(c->verdict.route->arg, &c->req);
}

void jsl_http__on_complete(struct evhttp_request *ev, void *arg)
{
	struct jsl_http__conn *c = arg;
	bool more = evbuffer_get_length(bufferevent_get_input(c->bev)) > 0;

	(void)ev;
	c->phase = JSL_HTTP__READING;
	c->held = c->skipped = false;
	c->scanned = 0;
	c->req.ev = NULL;
	c->verdict.problems = false;
	c->verdict.origin = NULL;
	jsl_http__set_unsent(c, 0);
	c->linger = c->close_after || more;
	event_add(c->timer, &c->http->request_tv);
	if (more)
		event_active(c->hook, EV_TIMEOUT, 0); /* before evhttp's deferred read */
	jsl_http__check_drain(c->http);
}

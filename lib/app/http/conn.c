/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * A connection. It reads a head and a body, calls the handler, writes the answer, and
 * resets itself for the next request. Pipelined requests wait in the input buffer.
 *
 * Every event ends in serve(), which does all the work that is possible and then chooses
 * the next events. Only serve() calls handlers, and it frees the connection only as its
 * last step. The socket stays in epoll between requests, and an answer is written at
 * once. So a small request costs one read and one write. The timer stays pending, too,
 * and finds out when it fires whether its time has come.
 */

#include "config.h"

#include <assert.h>
#include <errno.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "app/http/http_int.h"
#include "base/clock.h"
#include "base/util.h"

#define CHECK_MS       200 /* between two checks of a socket that is not read */
#define LINGER_QUIET_S 2   /* without input, after which lingering ends */

static_assert(JSL_HTTP__LINE_MAX <= JSL_HTTP_HEAD_MAX, "the input holds a whole line");

static bool is_in(const struct jsl_http__conn *c, enum jsl_http__phase phase)
{
	return c->phase == phase && !c->closing;
}

static void stop_timer(struct jsl_http__conn *c)
{
	c->running = JSL_HTTP__NO_TIMER;
}

/* The connection stays with its client. */
static void set_place(struct jsl_http__conn *c, enum jsl_resource place)
{
	jsl_charge_set(&c->place, c->place.account, place, 1);
}

/* The connection that has to give up its @place for another one, or NULL. */
static struct jsl_http__conn *victim(struct jsl_http *h, enum jsl_resource place)
{
	struct jsl_charge *charge = jsl_ledger_victim(h->ledger, place);

	return charge != NULL ? jsl_container_of(charge, struct jsl_http__conn, place)
			      : NULL;
}

/* ---- the request ---- */

/* The input as one string. It is empty if memory is short. */
static struct jsl_http__str input(struct jsl_http__conn *c)
{
	size_t len = evbuffer_get_length(c->in);
	const char *data = len > 0 ? (const char *)evbuffer_pullup(c->in, -1) : "";

	c->closing |= data == NULL;
	return data != NULL ? (struct jsl_http__str){data, len}
			    : (struct jsl_http__str){"", 0};
}

static void call_handler(struct jsl_http__conn *c)
{
	const struct jsl_http_route *route = c->req.match.route;

	stop_timer(c);
	c->phase = JSL_HTTP__HANDLING;
	c->http->stats.requests++;
	route->fn(route->arg, &c->req);
}

/* Give the connection to @key, or else to @other. Returns false without memory. */
static bool change_hands(struct jsl_http__conn *c, const uint8_t *key,
			 struct jsl_account *other)
{
	struct jsl_account *a =
		key != NULL ? jsl_ledger_account(c->http->ledger, key) : other;

	if (a != NULL && a != c->place.account)
		jsl_charge_set(&c->place, a, JSL_RESOURCE_SPARE, 1);
	return a != NULL;
}

/* Take a head of @len bytes from the input. Returns 0, or the status of the refusal. */
static int take_head(struct jsl_http__conn *c, size_t len)
{
	struct jsl_http_req *req = &c->req;

	req->text = malloc(len);
	if (req->text == NULL || evbuffer_remove(c->in, req->text, len) != (int)len)
		return 503;
	if (jsl_http__head_parse(&req->head, req->text, len) != 0) {
		req->head = (struct jsl_http__head){0};
		return 400;
	}
	jsl_http__match(&c->http->rules, &req->head, jsl_http_is_from_proxy(req),
			&c->last_key, &req->match);
	req->body = jsl_http__body_start(&req->head, req->match.body_max);
	return 0;
}

/* Returns true if the gate of the route claims the request as a call. */
static bool ask_gate(struct jsl_http_req *req, struct jsl_http_pass *ret_pass)
{
	const struct jsl_http__route_match *m = &req->match;

	return m->host_ok && m->takes_method && m->route->gate != NULL &&
	       m->route->gate(m->route->arg, req, ret_pass);
}

/* Returns 0, or the status of the refusal. */
static int check_request(struct jsl_http__conn *c, const struct jsl_http_pass *pass)
{
	struct jsl_ledger *ledger = c->http->ledger;
	struct jsl_http_req *req = &c->req;
	int status = req->is_call ? jsl_http__check_body(&req->head, &req->match)
				  : jsl_http__check(&req->head, &req->match);

	req->match.is_known |= req->is_call;
	req->is_stranger = pass->is_stranger;
	if (req->is_stranger && !change_hands(c, pass->sponsor, &ledger->strangers))
		return 503;
	if (!req->is_stranger && req->match.is_known &&
	    !change_hands(c, jsl_http_key(req), &ledger->admins))
		return 503;
	return status == 0 && c->http->draining ? 503 : status;
}

/* Returns false after a refusal. */
static bool charge_call(struct jsl_http__conn *c, uint32_t calls_max)
{
	struct jsl_http_shortage shortage;

	if (!jsl_http__may_call(&c->req, calls_max, &shortage)) {
		jsl_http__refuse_shortage(&c->req, &shortage);
		return false;
	}
	jsl_charge_set(&c->call, c->place.account, JSL_RESOURCE_CALLS, 1);
	return true;
}

/* Returns false after a refusal. The connection of a stranger or a probe stays spare. */
static bool charge_request(struct jsl_http__conn *c)
{
	struct jsl_http_req *req = &c->req;

	if (!req->match.is_known ||
	    (req->match.route->is_probe && !jsl_http__has_body(&req->head)))
		return true;
	if (!jsl_http__take_or_refuse(req, JSL_RESOURCE_CONNECTIONS, 1))
		return false;
	set_place(c, JSL_RESOURCE_CONNECTIONS);
	return true;
}

/* Returns false after a refusal. Each chunk announces more of the body. */
static bool charge_upload(struct jsl_http__conn *c, struct jsl_charge *charge,
			  enum jsl_resource resource)
{
	uint64_t announced = c->req.body.announced;

	if (announced == charge->amount)
		return true;
	if (!jsl_http__take_or_refuse(&c->req, resource, announced - charge->amount))
		return false;
	jsl_charge_set(charge, c->place.account, resource, announced);
	return true;
}

static bool charge_body(struct jsl_http__conn *c)
{
	if (c->req.is_call &&
	    !charge_upload(c, &c->call_upload, JSL_RESOURCE_CALL_UPLOADS))
		return false;
	return !c->req.match.is_known ||
	       charge_upload(c, &c->upload, JSL_RESOURCE_UPLOADS);
}

static void release_request(struct jsl_http__conn *c)
{
	jsl_charge_release(&c->upload);
	jsl_charge_release(&c->call_upload);
	jsl_charge_release(&c->call);
}

static void release_answer(struct jsl_http__conn *c)
{
	jsl_charge_release(&c->answer);
	jsl_charge_release(&c->call_answer);
}

static void begin_request(struct jsl_http__conn *c, size_t head_len)
{
	struct jsl_http_pass pass = {0};
	int status = take_head(c, head_len);

	c->req.is_call = status == 0 && ask_gate(&c->req, &pass);
	if (pass.status != 0) {
		jsl_http__refuse_call(&c->req, &pass);
		return;
	}
	if (status == 0)
		status = check_request(c, &pass);
	if (status != 0) {
		jsl_http__refuse(&c->req, status);
		return;
	}
	if (c->req.is_call && !charge_call(c, pass.calls_max))
		return;
	if (!charge_request(c))
		return;
	if (c->req.match.is_streamed)
		call_handler(c);
	else if (charge_body(c))
		c->phase = JSL_HTTP__READING_BODY;
}

static void read_head(struct jsl_http__conn *c)
{
	struct jsl_http_req *req = &c->req;
	struct jsl_http__str in = input(c);
	int len;

	/* Some old clients send an empty line behind a body (RFC 9112, 2.2). */
	if (!req->skipped_line && in.len >= 2 && memcmp(in.p, "\r\n", 2) == 0) {
		req->skipped_line = true;
		req->scanned = 0;
		(void)evbuffer_drain(c->in, 2);
		in = input(c);
	}
	len = jsl_http__head_end(in.p, in.len, req->scanned);
	req->scanned = in.len;
	if (len > 0)
		begin_request(c, (size_t)len);
	else if (len < 0)
		jsl_http__refuse(req, -len);
	else
		c->closing |= c->eof;
}

/* The body is malformed or too large. A handler that has the request loses it. */
static void refuse_body(struct jsl_http__conn *c, int status)
{
	struct jsl_http_req *req = &c->req;

	if (req->streams) {
		c->closing = true;
		return;
	}
	jsl_http__refuse(req, status);
	if (req->gone != NULL)
		req->gone(req->arg);
}

/* A client with Expect waits for this before it sends the body. */
static void invite_body(struct jsl_http__conn *c)
{
	struct jsl_http_req *req = &c->req;

	if (req->head.expects_continue && jsl_http__has_body(&req->head) &&
	    !req->streams && evbuffer_get_length(c->in) == 0)
		jsl_http__add(req, c->out, "HTTP/1.1 100 Continue\r\n\r\n");
	req->head.expects_continue = false;
}

/*
 * Move the body from the input to c->content. Returns true when the body is complete, or
 * c->content has @max bytes.
 */
static bool read_content(struct jsl_http__conn *c, size_t max)
{
	struct jsl_http__body *body = &c->req.body;
	struct jsl_http__str in = input(c), rest = in, content;
	size_t room = max - evbuffer_get_length(c->content);
	int n;

	invite_body(c);
	while ((n = jsl_http__body_next(body, rest, room, &content)) > 0) {
		if (content.len > 0)
			c->closing |=
				evbuffer_add(c->content, content.p, content.len) < 0;
		room -= content.len;
		rest = (struct jsl_http__str){rest.p + n, rest.len - (size_t)n};
	}
	(void)evbuffer_drain(c->in, in.len - rest.len);
	if (n < 0)
		refuse_body(c, -n);
	else if (body->state == JSL_HTTP__COMPLETE || room == 0)
		return !c->closing;
	else
		c->closing |= c->eof;
	return false;
}

static void read_body(struct jsl_http__conn *c)
{
	bool complete = read_content(c, SIZE_MAX);

	if (is_in(c, JSL_HTTP__READING_BODY) && charge_body(c) && complete)
		call_handler(c);
}

static void deliver_piece(struct jsl_http__conn *c)
{
	struct jsl_bytes piece = jsl_http_body(&c->req);
	jsl_http_piece_fn fn = c->req.on_piece;

	stop_timer(c);
	c->req.on_piece = NULL;
	if (piece.data != NULL)
		fn(c->req.arg, piece);
	else
		c->closing = true;
	jsl_http__clear(c->content);
}

static void read_request(struct jsl_http__conn *c)
{
	if (is_in(c, JSL_HTTP__READING_HEAD))
		read_head(c);
	if (is_in(c, JSL_HTTP__READING_BODY))
		read_body(c);
	while (is_in(c, JSL_HTTP__HANDLING) && c->req.on_piece != NULL &&
	       read_content(c, JSL_HTTP_PIECE_BYTES))
		deliver_piece(c);
}

/* ---- the answer ---- */

static void flush(struct jsl_http__conn *c)
{
	size_t before = evbuffer_get_length(c->out);

	if (!c->closing && jsl_http__send(c) < 0)
		c->closing = true;
	/* Progress restarts the writer's timeout. */
	if (evbuffer_get_length(c->out) < before &&
	    event_pending(c->writer, EV_WRITE, NULL))
		event_add(c->writer, &c->http->request_tv);
}

static void reset(struct jsl_http__conn *c)
{
	free(c->req.text);
	c->req = (struct jsl_http_req){.conn = c};
	c->phase = JSL_HTTP__READING_HEAD;
	jsl_http__clear(c->content);
	release_request(c);
	set_place(c, JSL_RESOURCE_SPARE);
	stop_timer(c);
}

/*
 * A socket that is closed with unread bytes resets the connection, and the client may
 * lose the last answer. Many clients read only after they have sent their whole body. So
 * the input is discarded until the client closes or is quiet, for request_ms at most.
 */
static void linger(struct jsl_http__conn *c)
{
	const struct timeval quiet = {.tv_sec = LINGER_QUIET_S};

	if (c->http->ledger->total[JSL_RESOURCE_LINGERING] == JSL_HTTP__LINGERING_MAX)
		jsl_http__conn_free(victim(c->http, JSL_RESOURCE_LINGERING));
	jsl_http__transport_deinit(c, true);
	(void)shutdown(c->fd, SHUT_WR);
	jsl_http__clear(c->in);
	c->phase = JSL_HTTP__LINGERING;
	set_place(c, JSL_RESOURCE_LINGERING);
	c->closing = event_add(c->reader, &quiet) < 0;
}

/* The whole answer is in the socket. */
static void end_request(struct jsl_http__conn *c)
{
	bool keep_alive = c->req.keep_alive && !c->dismissed;
	bool sends_more = c->req.ends_early || evbuffer_get_length(c->in) > 0;

	reset(c);
	if (!keep_alive && sends_more && !c->eof)
		linger(c);
	else if (!keep_alive)
		c->closing = true;
	jsl_http__check_drain(c->http);
}

/* Returns true if the answer is complete, and the next request may be read. */
static bool write_answer(struct jsl_http__conn *c)
{
	struct jsl_http_req *req = &c->req;

	c->woken = false;
	flush(c);
	if (evbuffer_get_length(c->out) > 0)
		return false;
	c->unsent = 0;
	release_answer(c);
	if (is_in(c, JSL_HTTP__WRITING)) {
		end_request(c);
		return is_in(c, JSL_HTTP__READING_HEAD);
	}
	if (is_in(c, JSL_HTTP__HANDLING) && req->owes_taken) {
		req->owes_taken = false;
		if (req->taken != NULL)
			req->taken(req->arg);
	}
	return false;
}

/* ---- a client that leaves ---- */

static short socket_events(const struct jsl_http__conn *c)
{
	struct pollfd p = {.fd = c->fd, .events = POLLRDHUP};

	(void)poll(&p, 1, 0);
	return p.revents;
}

/*
 * A FIN comes from a client that has left, and also from one that only shuts down its
 * sending side. Only the first answers new data with a reset. So the server sends a byte
 * of the answer ahead. It does so again after 1, 2, 4 ... checks, because the client may
 * leave later, and a TCP proxy notices that only when it has passed on a byte.
 */
static void check_client(struct jsl_http__conn *c)
{
	struct jsl_http_req *req = &c->req;

	/* An incomplete request may get no answer, or first a 100 Continue. */
	if (req->body.state == JSL_HTTP__COMPLETE &&
	    (c->eof || (socket_events(c) & POLLRDHUP) != 0)) {
		if ((req->checks & (req->checks - 1)) == 0)
			jsl_http__add_probe(req);
		req->checks++;
		flush(c);
	}
	c->closing |= (socket_events(c) & (POLLERR | POLLHUP)) != 0;
}

/* ---- events ---- */

/* The input buffer is bounded: a full one holds a head, or a line of a chunked body. */
static bool wants_input(const struct jsl_http__conn *c)
{
	return !c->eof && !c->tls_wants_write &&
	       evbuffer_get_length(c->in) < JSL_HTTP_HEAD_MAX;
}

static enum jsl_http__timer timer_of(const struct jsl_http__conn *c)
{
	switch (c->phase) {
	case JSL_HTTP__READING_HEAD:
		/* One byte may be half of an empty line, which begins no request. */
		return evbuffer_get_length(c->in) > 1 ? JSL_HTTP__REQUEST_TIMER
						      : JSL_HTTP__IDLE_TIMER;
	case JSL_HTTP__READING_BODY: return JSL_HTTP__REQUEST_TIMER;
	case JSL_HTTP__HANDLING:
		if (c->req.on_piece != NULL)
			return JSL_HTTP__REQUEST_TIMER;
		return wants_input(c) ? JSL_HTTP__NO_TIMER : JSL_HTTP__CHECK_TIMER;
	case JSL_HTTP__LINGERING: return JSL_HTTP__LINGER_TIMER;
	default: return JSL_HTTP__NO_TIMER;
	}
}

static int arm(struct jsl_http__conn *c, uint64_t now_us)
{
	uint64_t us = c->due_us - now_us;
	const struct timeval tv = {(time_t)(us / 1000000), (suseconds_t)(us % 1000000)};

	c->armed_us = c->due_us;
	return event_add(c->timer, &tv);
}

static int set_timer(struct jsl_http__conn *c, enum jsl_http__timer timer)
{
	uint64_t now_us;

	if (timer == c->running)
		return 0;
	c->running = timer;
	if (timer == JSL_HTTP__NO_TIMER)
		return 0;
	now_us = jsl_now_us();
	c->due_us = now_us + (timer == JSL_HTTP__CHECK_TIMER ? CHECK_MS * 1000
							     : c->http->request_us);
	return c->armed_us != 0 && c->armed_us <= c->due_us ? 0 : arm(c, now_us);
}

static int set_event(struct event *ev, bool wanted, const struct timeval *timeout)
{
	if (wanted == (event_pending(ev, EV_READ | EV_WRITE, NULL) != 0))
		return 0;
	return wanted ? event_add(ev, timeout) : event_del(ev);
}

/* The next piece of a stream waits for the writer, so that other sockets get a turn. */
static int set_events(struct jsl_http__conn *c)
{
	bool writes = evbuffer_get_length(c->out) > 0 || c->woken || c->tls_wants_write;

	if (set_event(c->reader, wants_input(c), NULL) < 0 ||
	    set_event(c->writer, writes, &c->http->request_tv) < 0)
		return -1;
	return set_timer(c, timer_of(c));
}

static void work(struct jsl_http__conn *c)
{
	c->serving = true;
	do
		read_request(c);
	while (write_answer(c));
	if (timer_of(c) == JSL_HTTP__CHECK_TIMER && c->running != JSL_HTTP__CHECK_TIMER)
		check_client(c);
	c->serving = false;
}

static void serve(struct jsl_http__conn *c)
{
	work(c);
	c->closing |= c->dismissed && c->phase != JSL_HTTP__LINGERING;
	if (c->closing || set_events(c) < 0)
		jsl_http__conn_free(c);
}

void jsl_http__conn_wake(struct jsl_http__conn *c)
{
	if (c->serving)
		c->woken = true;
	else
		event_active(c->wake, EV_TIMEOUT, 0);
}

static void receive(struct jsl_http__conn *c)
{
	char buf[JSL_HTTP__READ_BYTES];
	ssize_t n = jsl_http__receive(c, buf);

	if (n == -EAGAIN)
		return;
	if (n < 0 || (n == 0 && c->phase == JSL_HTTP__LINGERING))
		c->closing = true;
	else if (n == 0)
		c->eof = true;
	else if (c->phase != JSL_HTTP__LINGERING)
		c->closing |= evbuffer_add(c->in, buf, (size_t)n) < 0;
}

static void on_socket(evutil_socket_t fd, short what, void *arg)
{
	struct jsl_http__conn *c = arg;

	(void)fd;
	if ((what & (EV_READ | EV_WRITE)) == 0)
		c->closing = true;
	else if ((what & EV_READ) != 0 || c->tls_wants_write)
		receive(c);
	serve(c);
}

static void on_timer(evutil_socket_t fd, short what, void *arg)
{
	struct jsl_http__conn *c = arg;
	uint64_t now_us = jsl_now_us();

	(void)fd;
	(void)what;
	c->armed_us = 0;
	if (c->running == JSL_HTTP__NO_TIMER ||
	    (now_us < c->due_us && arm(c, now_us) == 0))
		return;
	if (c->running == JSL_HTTP__IDLE_TIMER || c->running == JSL_HTTP__REQUEST_TIMER)
		c->http->stats.timeouts++;
	c->closing |= c->running != JSL_HTTP__CHECK_TIMER;
	c->running = JSL_HTTP__NO_TIMER;
	serve(c);
}

/* ---- a full server ---- */

static void turn_away(struct jsl_http__conn *c)
{
	jsl_http__refuse(&c->req, 503);
	c->closing |= c->ssl != NULL; /* the answer might need a handshake */
}

/* Close a spare connection, unless a request that has just arrived makes it busy. */
static void displace(struct jsl_http__conn *c)
{
	if (wants_input(c))
		receive(c);
	work(c);
	if (c->place.resource == JSL_RESOURCE_SPARE && !c->closing) {
		c->http->stats.displaced++;
		c->dismissed = true;
		if (c->phase != JSL_HTTP__READING_HEAD)
			c->closing = true;
		else if (c->place.account == &c->http->ledger->strangers)
			turn_away(c);
	}
	serve(c);
}

static bool is_full(const struct jsl_http *h)
{
	return jsl_http__count_connections(h) >=
	       h->ledger->capacity[JSL_RESOURCE_CONNECTIONS];
}

/* A connection is counted after those that ended in the same pass of the loop. */
static void admit(struct jsl_http__conn *c)
{
	struct jsl_http *h = c->http;
	struct jsl_http__conn *spare;
	bool refused;

	while (is_full(h) && (spare = victim(h, JSL_RESOURCE_SPARE)) != NULL)
		displace(spare);
	refused = is_full(h);
	c->phase = JSL_HTTP__READING_HEAD;
	jsl_charge_set(&c->place, &h->ledger->strangers, JSL_RESOURCE_SPARE, 1);
	if (refused)
		turn_away(c);
}

static void on_wake(evutil_socket_t fd, short what, void *arg)
{
	struct jsl_http__conn *c = arg;

	(void)fd;
	(void)what;
	if (c->phase == JSL_HTTP__ACCEPTED)
		admit(c);
	serve(c);
}

/* ---- the object ---- */

int jsl_http__conn_new(struct jsl_http *h, int fd, struct jsl_addr from)
{
	struct jsl_http__conn *c = calloc(1, sizeof(*c));

	if (c == NULL) {
		close(fd);
		return -ENOMEM;
	}
	c->http = h;
	c->fd = fd;
	c->from = from;
	c->req.conn = c;
	jsl_list_push_back(&h->conns, &c->node);
	c->reader = event_new(h->base, fd, EV_READ | EV_PERSIST, on_socket, c);
	c->writer = event_new(h->base, fd, EV_WRITE | EV_PERSIST, on_socket, c);
	c->timer = evtimer_new(h->base, on_timer, c);
	c->wake = evtimer_new(h->base, on_wake, c);
	c->in = evbuffer_new();
	c->out = evbuffer_new();
	c->content = evbuffer_new();
	c->headers = evbuffer_new();
	if (c->reader == NULL || c->writer == NULL || c->timer == NULL ||
	    c->wake == NULL || c->in == NULL || c->out == NULL || c->content == NULL ||
	    c->headers == NULL || jsl_http__transport_init(c) < 0) {
		jsl_http__conn_free(c);
		return -ENOMEM;
	}
	jsl_http__conn_wake(c);
	return 0;
}

/* If the end of the connection would look like that of the body, it must be a reset. */
static void close_socket(struct jsl_http__conn *c)
{
	const struct linger at_once = {.l_onoff = 1};

	jsl_http__transport_deinit(c, c->phase < JSL_HTTP__HANDLING);
	if (c->req.ends_by_close)
		(void)setsockopt(c->fd, SOL_SOCKET, SO_LINGER, &at_once, sizeof(at_once));
	close(c->fd);
}

void jsl_http__conn_free(struct jsl_http__conn *c)
{
	struct event *events[] = {c->reader, c->writer, c->timer, c->wake};
	struct evbuffer *buffers[] = {c->in, c->out, c->content, c->headers};
	struct jsl_http *h = c->http;

	jsl_list_remove(&c->node);
	if (c->phase == JSL_HTTP__HANDLING) {
		h->stats.gone++;
		if (c->req.gone != NULL)
			c->req.gone(c->req.arg);
	}
	release_request(c);
	release_answer(c);
	jsl_charge_release(&c->place);
	for (size_t i = 0; i < JSL_COUNT(events); i++)
		if (events[i] != NULL)
			event_free(events[i]);
	for (size_t i = 0; i < JSL_COUNT(buffers); i++)
		if (buffers[i] != NULL)
			evbuffer_free(buffers[i]);
	close_socket(c);
	free(c->req.text);
	explicit_bzero(&c->last_key, sizeof(c->last_key));
	free(c);
	jsl_http__check_drain(h);
}

bool jsl_http__conn_is_busy(const struct jsl_http__conn *c)
{
	return c->phase >= JSL_HTTP__READING_BODY && c->phase <= JSL_HTTP__WRITING &&
	       (!c->req.streams || c->req.awaited);
}

void jsl_http_dismiss(struct jsl_http *h, const struct jsl_account *account)
{
	jsl_list_foreach (it, &h->conns) {
		struct jsl_http__conn *c =
			jsl_container_of(it, struct jsl_http__conn, node);

		if (c->place.account != account || c->req.is_stranger)
			continue;
		c->dismissed = true;
		c->closing |= c->phase == JSL_HTTP__READING_HEAD;
		if (c->phase == JSL_HTTP__READING_BODY)
			jsl_http__refuse(&c->req, 401);
		jsl_http__conn_wake(c);
	}
}

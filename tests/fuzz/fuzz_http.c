/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Sends the same bytes twice to a connection of the HTTP server: at once, and in small
 * pieces. Then the client shuts down its sending side. The answers must be the same, and
 * the server must end the connection and every request. Each answer has a checksum of all
 * that its handler saw.
 *
 * The first byte of the input chooses the pieces. A later byte 0xff stands for FILL_BYTES
 * letters, so that short inputs reach the limits.
 */

#include "config.h"

#include <ctype.h>
#include <errno.h>
#include <inttypes.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "app/http/http_int.h"
#include "base/cleanup.h"
#include "base/util.h"
#include "fuzz.h"
#include "http_answers.h"

#define FILL_BYTES 4096
#define INPUT_MAX  (3 * JSL_HTTP_PIECE_BYTES)
#define IDLE_TURNS 2

static struct event_base *base;
static struct jsl_http *http;

/* The request that a handler has. A connection has one at most. */
static struct {
	struct jsl_http_req *req;
	uint64_t sum;
	void (*next)(void);	   /* what the handler does after this turn of the loop */
	struct jsl_stream *upload; /* of a call, until its end */
	struct jsl_stream_writer *response; /* likewise */
} open_request;

/* ---- the handlers ---- */

static void add(const void *data, size_t len)
{
	for (size_t i = 0; i < len; i++)
		open_request.sum = open_request.sum * 31 + ((const uint8_t *)data)[i] + 1;
}

static void add_text(const char *text)
{
	MUST(strpbrk(text, "\r\n") == NULL);
	add(text, strlen(text) + 1);
}

static void add_header(void *arg, const char *name, const char *value)
{
	(void)arg;
	add_text(name);
	add_text(value);
}

static void add_original(const struct jsl_http_req *req)
{
	struct jsl_http_original o;

	jsl_http_original(req, &o);
	MUST(o.ip[0] != '\0' && o.ip[strspn(o.ip, "0123456789abcdef.:")] == '\0');
	MUST(o.prefix.len <= JSL_HTTP_PREFIX_MAX);
	add_text(o.ip);
	add(o.host.data, o.host.len);
	add(o.prefix.data, o.prefix.len);
}

static void drop_upload(void)
{
	if (open_request.upload != NULL)
		jsl_stream_on_readable(open_request.upload, NULL, NULL);
	jsl_stream_unref(jsl_steal(&open_request.upload));
}

static void on_gone(void *arg)
{
	(void)arg;
	MUST(jsl_steal(&open_request.req) != NULL);
	open_request.next = NULL;
	drop_upload();
	jsl_stream_close(jsl_steal(&open_request.response), -EIO);
}

static void begin(struct jsl_http_req *req)
{
	jsl_autofree char *segment = jsl_http_segment(req);

	MUST(open_request.req == NULL && segment != NULL);
	open_request.req = req;
	open_request.sum = jsl_http_wants_json(req) + 2u * jsl_http_wants_events(req);
	jsl_http_on_gone(req, on_gone, NULL);
	add_text(jsl_http_method_name(req));
	add_text(jsl_http_path(req));
	add_text(jsl_http_suffix(req));
	add_text(jsl_http_query(req));
	add(segment, strlen(segment));
	jsl_http_headers(req, add_header, NULL);
	add_original(req);
}

static void reply(void)
{
	char text[32];

	snprintf(text, sizeof(text), "sum %" PRIx64, open_request.sum);
	jsl_http_reply_text(jsl_steal(&open_request.req), 200, text);
}

static void on_now(void *arg, struct jsl_http_req *req)
{
	struct jsl_bytes body = jsl_http_body(req);

	(void)arg;
	begin(req);
	add(body.data, body.len);
	reply();
}

static void on_later(void *arg, struct jsl_http_req *req)
{
	(void)arg;
	begin(req);
	open_request.next = reply;
}

static void read_piece(void);

static void on_piece(void *arg, struct jsl_bytes piece)
{
	(void)arg;
	MUST(piece.len <= JSL_HTTP_PIECE_BYTES);
	add(piece.data, piece.len);
	if (piece.len == 0)
		reply();
	else if (open_request.sum % 2 == 0)
		read_piece();
	else
		open_request.next = read_piece;
}

static void read_piece(void)
{
	jsl_http_read_body(open_request.req, on_piece);
}

static void on_upload(void *arg, struct jsl_http_req *req)
{
	(void)arg;
	begin(req);
	read_piece();
}

static void end_stream(void)
{
	jsl_http_stream_end(jsl_steal(&open_request.req));
}

static void on_taken(void *arg)
{
	(void)arg;
	open_request.next = end_stream;
}

static void on_stream(void *arg, struct jsl_http_req *req)
{
	struct evbuffer *buf = evbuffer_new();

	(void)arg;
	begin(req);
	MUST(buf != NULL &&
	     evbuffer_add_printf(buf, "sum %" PRIx64, open_request.sum) > 0);
	jsl_http_stream_begin(req, JSL_HTTP_EVENTS, on_taken);
	jsl_http_stream_send(req, buf);
	evbuffer_free(buf);
}

/* ---- calls, whose response is a stream ---- */

static bool gate(void *arg, const struct jsl_http_req *req,
		 struct jsl_http_pass *ret_pass)
{
	(void)arg;
	ret_pass->streaming = (struct jsl_http_streaming){
		.body_max = 2 * JSL_HTTP_PIECE_BYTES,
		.is_eager = jsl_http_has_query(req),
		.websocket = true,
		.detaches = true,
	};
	return true;
}

static void on_end(void *arg, enum jsl_http_end end)
{
	MUST(end != JSL_HTTP_END_FAILED);
	on_gone(arg);
}

static void write_sum(void *arg)
{
	char text[32];
	int len = snprintf(text, sizeof(text), "sum %016" PRIx64, open_request.sum);

	(void)arg;
	if (jsl_stream_write(open_request.response, text, (size_t)len) != -EAGAIN)
		jsl_stream_close(jsl_steal(&open_request.response), 0);
}

/* The header Announce has the length of the response, which may be wrong. */
static void begin_response(int code)
{
	const char *len = jsl_http_header(open_request.req, "Announce");
	struct jsl_http_call_response r = {
		.code = code,
		.len = len != NULL ? strtoull(len, NULL, 10) : JSL_HTTP_UNKNOWN_LEN,
		.on_end = on_end,
	};

	MUST(jsl_stream_new(&r.stream, &open_request.response, base) == 0);
	MUST(jsl_http_reply_call_stream(open_request.req, &r));
	jsl_stream_unref(r.stream);
}

static void finish_call(void)
{
	drop_upload();
	if (open_request.response == NULL)
		begin_response(200);
	jsl_stream_on_writable(open_request.response, write_sum, NULL);
}

static void on_readable(void *arg)
{
	struct jsl_bytes bytes;
	int r;

	(void)arg;
	while ((r = jsl_stream_peek(open_request.upload, &bytes)) == 1) {
		add(bytes.data, bytes.len);
		jsl_stream_consume(open_request.upload, bytes.len);
	}
	if (r == 0)
		finish_call();
}

static void on_call(void *arg, struct jsl_http_req *req)
{
	(void)arg;
	begin(req);
	open_request.upload = jsl_stream_ref(jsl_http_call_stream(req));
	if (open_request.upload == NULL) {
		add(jsl_http_body(req).data, jsl_http_body(req).len);
		finish_call();
		return;
	}
	jsl_stream_on_readable(open_request.upload, on_readable, NULL);
	if (jsl_http_is_websocket(req))
		begin_response(101);
}

/* ---- the server ---- */

static void start(void)
{
	static char *origins[] = {(char *)FUZZ_ORIGIN};
	static const struct jsl_http_route routes[] = {
		{.method = JSL_HTTP_GET, .path = "/now", .fn = on_now},
		{.method = JSL_HTTP_POST, .path = "/now", .fn = on_now},
		{.method = JSL_HTTP_PUT,
		 .path = "/later/{name}",
		 .fn = on_later,
		 .problems = true,
		 .optional_slash = true},
		{.method = JSL_HTTP_ANY,
		 .path = "/upload/{name}*",
		 .fn = on_upload,
		 .streams = {2 * JSL_HTTP_PIECE_BYTES}},
		{.method = JSL_HTTP_ANY,
		 .path = "/unread",
		 .fn = on_later,
		 .streams = {2 * FILL_BYTES}},
		{.method = JSL_HTTP_ANY, .path = "/stream", .fn = on_stream},
		{.method = JSL_HTTP_ANY, .path = "/call", .fn = on_call, .gate = gate},
	};
	static char *const proxies[] = {(char *)"::/127"};
	struct jsl_http_opts opts = JSL_HTTP_OPTS_INIT;
	char errmsg[256];

	opts.base = base = event_base_new();
	opts.routes = routes;
	opts.n_routes = JSL_COUNT(routes);
	opts.origins = origins;
	opts.n_origins = JSL_COUNT(origins);
	opts.proxies = proxies;
	opts.n_proxies = JSL_COUNT(proxies);
	opts.body_max = 2 * FILL_BYTES;
	opts.request_ms = 3600000;
	MUST(base != NULL && jsl_addr_parse(&opts.addr, "127.0.0.1:0") == 0);
	MUST(jsl_http_new(&http, &opts, errmsg, sizeof(errmsg)) == 0);
}

/* ---- the client ---- */

static void settle(int fd, struct evbuffer *received)
{
	for (int idle = 0; idle < IDLE_TURNS; idle++) {
		MUST(event_base_loop(base, EVLOOP_NONBLOCK) >= 0);
		if (open_request.next != NULL) {
			jsl_steal (&open_request.next)();
			idle = -1;
		}
		while (evbuffer_read(received, fd, -1) > 0)
			idle = -1;
	}
}

static bool begins(const char *text, const char *start)
{
	return strncmp(text, start, strlen(start)) == 0;
}

/* Leaves out what depends on time: dates, 100 Continue and the zeros before a chunk. */
static char *comparable(const char *text)
{
	static const char invitation[] = "HTTP/1.1 100 Continue\r\n\r\n";
	char *copy = calloc(1, strlen(text) + 1), *to = copy;

	MUST(copy != NULL);
	while (*text != '\0') {
		bool new_line = to == copy || to[-1] == '\n';

		if (begins(text, invitation))
			text += strlen(invitation);
		else if (new_line && begins(text, "Date: "))
			text += strcspn(text, "\r");
		else if (new_line && text[0] == '0' && isxdigit((unsigned char)text[1]))
			text++;
		else
			*to++ = *text++;
	}
	return copy;
}

/* Sends @data in pieces of 1 to @piece_max bytes, or with 0 at once. */
static char *converse(const char *data, size_t len, size_t piece_max)
{
	struct evbuffer *received = evbuffer_new();
	unsigned int seed = (unsigned int)len;
	char *text, *answers;
	int fds[2];

	MUST(socketpair(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0, fds) ==
	     0);
	MUST(received != NULL &&
	     jsl_http__conn_new(http, fds[1], (struct jsl_addr){.port = 1}) == 0);
	for (size_t at = 0; at < len;) {
		size_t n = piece_max > 0 ? 1 + (size_t)rand_r(&seed) % piece_max : len;
		ssize_t sent;

		settle(fds[0], received);
		sent = send(fds[0], data + at, jsl_min(n, len - at), MSG_NOSIGNAL);
		if (sent < 0)
			break; /* the server has closed */
		at += (size_t)sent;
	}
	(void)shutdown(fds[0], SHUT_WR);
	settle(fds[0], received);
	MUST(jsl_list_empty(&http->conns) && open_request.req == NULL);
	for (size_t i = 0; i < JSL_RESOURCES; i++)
		MUST(http->ledger->total[i] == 0);
	close(fds[0]);
	MUST(evbuffer_add(received, "", 1) == 0);
	text = (char *)evbuffer_pullup(received, -1);
	answers = comparable(text);
	check_http_answers(text, strlen(text), memmem(data, len, "HEAD ", 5) == NULL);
	evbuffer_free(received);
	return answers;
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	static char input[INPUT_MAX + FILL_BYTES];
	jsl_autofree char *whole = NULL, *split = NULL;
	size_t len = 0;

	if (size == 0)
		return 0;
	if (http == NULL)
		start();
	for (size_t i = 1; i < size && len < INPUT_MAX; i++) {
		size_t n = data[i] == 0xff ? FILL_BYTES : 1;

		memset(input + len, n > 1 ? 'a' : data[i], n);
		len += n;
	}
	whole = converse(input, len, 0);
	split = converse(input, len, 1 + data[0] % 32 + len / 128);
	MUST(strcmp(whole, split) == 0);
	return 0;
}

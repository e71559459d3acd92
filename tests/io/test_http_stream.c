/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Bodies that arrive and leave as streams. The test is the handler of /held, which takes
 * any method and suffix.
 */

#include "config.h"

#include <event2/buffer.h>

#include "http_server.h"
#include "../lib/suite.h"

#define UPLOAD(headers) "PATCH /held/a HTTP/1.1\r\n" HOST headers "\r\n"
#define CHUNKED		"Transfer-Encoding: chunked\r\n"

static struct server s;
static struct client c;
static uint64_t received, sent;
static unsigned int taken;
static bool ended;

static void begin(const char *request)
{
	server_new(&s, NULL, 100);
	received = sent = taken = 0;
	ended = false;
	c = client_open(s.base, s.port);
	client_say(&c, request);
	ck_assert(client_until(s.base, is_held, &s));
}

static void finish(void)
{
	client_close(&c);
	server_free(&s);
}

static bool is_set(void *arg)
{
	return *(bool *)arg;
}

/* Byte i of a body is i % 251. */
static void on_piece(void *arg, struct jsl_bytes piece)
{
	bool same = true;

	ck_assert_ptr_eq(arg, &s);
	ck_assert_uint_le(piece.len, JSL_HTTP_PIECE_BYTES);
	for (size_t i = 0; i < piece.len; i++)
		same &= ((const uint8_t *)piece.data)[i] == received++ % 251;
	ck_assert(same);
	ended = piece.len == 0;
	if (!ended)
		jsl_http_read_body(s.held, on_piece);
}

/* Returns false if the socket is full. */
static bool send_some(uint64_t total)
{
	uint8_t data[16384];
	size_t len = jsl_min(sizeof(data), total - sent);
	ssize_t n;

	for (size_t i = 0; i < len; i++)
		data[i] = (uint8_t)((sent + i) % 251);
	n = send(c.fd, data, len, MSG_DONTWAIT | MSG_NOSIGNAL);
	ck_assert(n > 0 || errno == EAGAIN);
	sent += n > 0 ? (uint64_t)n : 0;
	event_base_loop(s.base, EVLOOP_NONBLOCK);
	return n > 0;
}

START_TEST(a_handler_gets_any_method_and_the_suffix)
{
	char *segment;

	begin("BREW /held/a%20b+/c/%2e?d=e#f HTTP/1.1\r\n" HOST "\r\n");
	segment = jsl_http_segment(s.held);
	ck_assert_str_eq(segment, "a b+");
	free(segment);
	ck_assert_str_eq(jsl_http_method_name(s.held), "BREW");
	ck_assert_str_eq(jsl_http_suffix(s.held), "/c/%2e");
	ck_assert_str_eq(jsl_http_query(s.held), "d=e");
	jsl_http_reply_text(s.held, 418, "tea");
	ck_assert_ptr_nonnull(strstr(client_hear(&c, 1), "HTTP/1.1 418 \r\n"));
	ck_assert_ptr_null(strstr(c.text, "Connection: close"));
	ck_assert_int_eq(ask(&s, "GET /held/ HTTP/1.1\r\n" HOST "\r\n"), 404);
	ck_assert_int_eq(ask(&s, UPLOAD("Content-Length: 67108865\r\n")), 413);
	finish();
}
END_TEST

/* The body is above the server's limit, and the pause is longer than request_ms. */
START_TEST(a_client_waits_until_the_handler_reads)
{
	begin(UPLOAD("Content-Length: 67108864\r\n"));
	while (send_some(HELD_BODY_MAX))
		ck_assert_uint_lt(sent, HELD_BODY_MAX / 2);
	client_pause(s.base, REQUEST_MS * 3 / 2);
	while (send_some(HELD_BODY_MAX))
		ck_assert_uint_lt(sent, HELD_BODY_MAX / 2);
	jsl_http_read_body(s.held, on_piece);
	while (sent < HELD_BODY_MAX)
		send_some(HELD_BODY_MAX);
	ck_assert(client_until(s.base, is_set, &ended));
	ck_assert_uint_eq(received, HELD_BODY_MAX);
	jsl_http_reply_text(s.held, 201, "stored");
	client_say(&c, "GET /hello HTTP/1.1\r\n" HOST "\r\n");
	ck_assert_ptr_nonnull(strstr(client_hear(&c, 2), "hello"));
	finish();
}
END_TEST

START_TEST(the_first_read_says_continue)
{
	static const char chunks[] = "2\r\n\0\1\r\n1\r\n\2\r\n0\r\n\r\n";

	begin(UPLOAD(CHUNKED "Expect: 100-continue\r\n"));
	client_pause(s.base, 20);
	ck_assert_int_eq(recv(c.fd, c.text, 1, MSG_DONTWAIT), -1);
	jsl_http_read_body(s.held, on_piece);
	ck_assert_str_eq(client_hear(&c, 1), "HTTP/1.1 100 Continue\r\n\r\n");
	client_send(&c, chunks, sizeof(chunks) - 1);
	ck_assert(client_until(s.base, is_set, &ended));
	ck_assert_uint_eq(received, 3);
	finish();
}
END_TEST

START_TEST(an_unread_body_is_no_request)
{
	begin(UPLOAD("Content-Length: 40\r\n") "GET /hello HTTP/1.1\r\n" HOST "\r\n");
	jsl_http_reply_text(s.held, 409, "no");
	ck_assert_ptr_nonnull(strstr(client_hear(&c, 0), "Connection: close\r\n"));
	ck_assert(!c.late && !c.reset);
	ck_assert_uint_eq(s.calls, 1);
	finish();
}
END_TEST

START_TEST(a_bad_body_never_ends)
{
	static const struct {
		const char *request;
		bool cut;
		int status;
	} rows[] = {
		{UPLOAD(CHUNKED) "1\r\nx\r\n+0\r\n\r\n", false, 400},
		{UPLOAD(CHUNKED) "1\r\nx\r\n4000000\r\n", false, 413},
		{UPLOAD(CHUNKED) "1\r\nx\r\n0\r\n", true, 0},
		{UPLOAD("Content-Length: 2\r\n") "x", true, 0},
		{UPLOAD("Content-Length: 2\r\n") "x", false, 408},
	};

	for (size_t i = 0; i < JSL_COUNT(rows); i++) {
		begin(rows[i].request);
		jsl_http_set(s.held, "Location", "/of/the/handler");
		jsl_http_read_body(s.held, on_piece);
		if (rows[i].cut)
			shutdown(c.fd, SHUT_WR);
		ck_assert_ptr_null(strstr(client_hear(&c, 0), "Location"));
		ck_assert_int_eq(client_status(&c), rows[i].status);
		ck_assert(!c.late && !ended && received == 0 && s.gone == 1);
		finish();
	}
}
END_TEST

static void on_taken(void *arg)
{
	ck_assert_ptr_eq(arg, &s);
	taken++;
}

static bool is_taken(void *arg)
{
	(void)arg;
	return taken > 0;
}

static void send_text(const char *text)
{
	struct evbuffer *buf = evbuffer_new();

	evbuffer_add(buf, text, strlen(text));
	taken = 0;
	jsl_http_stream_send(s.held, buf);
	ck_assert(evbuffer_get_length(buf) == 0 && taken == 0);
	evbuffer_free(buf);
	ck_assert(client_until(s.base, is_taken, NULL));
}

#define GET(version) "GET /held/a HTTP/" version "\r\n" HOST "\r\n"
#define UNKNOWN	     JSL_HTTP_UNKNOWN_LEN

static const struct {
	const char *request;
	int status;
	uint64_t len;
	const char *header, *body, *aborted;
} streams[] = {
	{GET("1.1"), 201, UNKNOWN, "Transfer-Encoding: chunked\r\n",
	 "2\r\nab\r\n1\r\nc\r\n0\r\n\r\n", "2\r\nab\r\n"},
	{GET("1.1"), 404, 3, "Content-Length: 3\r\n", "abc", "ab"},
	{GET("1.0"), 200, 3, "Content-Length: 3\r\n", "abc", "ab"},
	{GET("1.0"), 200, UNKNOWN, "Connection: close\r\n", "abc", NULL},
	{GET("1.1"), 204, UNKNOWN, "Keep-Alive: ", "", ""},
	{"HEAD /held/a HTTP/1.1\r\n" HOST "\r\n", 200, 3, "Content-Length: 3\r\n", "",
	 ""},
};

static void begin_stream(size_t i)
{
	begin(streams[i].request);
	jsl_http_reply_stream(s.held, streams[i].status, "text/plain", streams[i].len,
			      on_taken);
	send_text("ab");
}

START_TEST(a_stream_has_a_status_and_perhaps_a_length)
{
	for (size_t i = 0; i < JSL_COUNT(streams); i++) {
		begin_stream(i);
		send_text("c");
		jsl_http_stream_end(s.held);
		shutdown(c.fd, SHUT_WR);
		ck_assert_ptr_nonnull(strstr(client_hear(&c, 0), streams[i].header));
		ck_assert_int_eq(client_status(&c), streams[i].status);
		ck_assert_str_eq(client_body(&c), streams[i].body);
		ck_assert(!c.late && !c.reset && s.gone == 0);
		finish();
	}
}
END_TEST

START_TEST(an_aborted_stream_never_looks_complete)
{
	for (size_t i = 0; i < JSL_COUNT(streams); i++) {
		begin_stream(i);
		jsl_http_abort(s.held);
		client_hear(&c, 0);
		if (streams[i].aborted == NULL)
			ck_assert(c.reset);
		else
			ck_assert_str_eq(client_body(&c), streams[i].aborted);
		ck_assert(!c.late && s.gone == 0);
		finish();
	}
}
END_TEST

static void send_more(void *arg)
{
	static const char zeros[JSL_HTTP_PIECE_BYTES];
	struct evbuffer *buf = evbuffer_new();

	(void)arg;
	sent += sizeof(zeros);
	ck_assert_uint_lt(sent, HELD_BODY_MAX / 2);
	evbuffer_add(buf, zeros, sizeof(zeros));
	jsl_http_stream_send(s.held, buf);
	evbuffer_free(buf);
}

START_TEST(a_handler_waits_until_the_client_reads)
{
	begin(GET("1.1"));
	jsl_http_stream_begin(s.held, JSL_HTTP_BYTES, send_more);
	send_more(NULL);
	ck_assert(client_until(s.base, is_gone, &s));
	ck_assert_uint_gt(sent, JSL_HTTP_PIECE_BYTES);
	finish();
}
END_TEST

START_TEST(an_idle_stream_tells_a_half_close_from_a_close)
{
	begin_stream(0);
	shutdown(c.fd, SHUT_WR);
	client_pause(s.base, 20);
	send_text("c");
	jsl_http_stream_end(s.held);
	ck_assert_ptr_nonnull(strstr(client_hear(&c, 0), "01\r\nc\r\n"));
	finish();
	begin_stream(0);
	client_hear(&c, 1); /* closing with unread bytes would reset the connection */
	client_close(&c);
	ck_assert(client_until(s.base, is_gone, &s));
	finish();
}
END_TEST

SUITE_MAIN("http streams", a_handler_gets_any_method_and_the_suffix,
	   a_client_waits_until_the_handler_reads, the_first_read_says_continue,
	   an_unread_body_is_no_request, a_bad_body_never_ends,
	   a_stream_has_a_status_and_perhaps_a_length,
	   an_aborted_stream_never_looks_complete, a_handler_waits_until_the_client_reads,
	   an_idle_stream_tells_a_half_close_from_a_close)

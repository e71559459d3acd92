/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Malformed requests, among them those whose end two parsers could see at different
 * places. The server refuses each once and closes the connection. It never reads a second
 * request out of the first one.
 */

#include "config.h"

#include <netinet/tcp.h>

#include "http_server.h"
#include "../lib/suite.h"

#include "base/util.h"

#define POST "POST /echo HTTP/1.1\r\n" HOST
static const char *const rows[] = {
	POST "Content-Length: 2\r\nContent-Length: 2\r\n\r\nhi",
	POST "Content-Length: 2\r\nContent-Length: 300\r\n\r\nhi",
	POST "Content-Length: 2, 2\r\n\r\nhi",
	POST "Content-Length: +2\r\n\r\nhi",
	POST "Content-Length: -2\r\n\r\nhi",
	POST "Content-Length: 0x2\r\n\r\nhi",
	POST "Content-Length: 2 2\r\n\r\nhi",
	POST "Content-Length: \r\n\r\nhi",
	POST "Content-Length: 99999999999999999999\r\n\r\nhi",
	POST "Content-Length : 2\r\n\r\nhi",
	POST "Content-Length\t: 2\r\n\r\nhi",
	POST " Content-Length: 2\r\n\r\nhi",
	POST "X: 1\r\n Content-Length: 2\r\n\r\nhi",
	POST "Content-Length: 2\r\nTransfer-Encoding: chunked\r\n\r\n0\r\n\r\n",
	POST "Transfer-Encoding: chunked\r\nContent-Length: 2\r\n\r\n0\r\n\r\n",
	POST "Transfer-Encoding: chunked\r\nTransfer-Encoding: "
	     "chunked\r\n\r\n0\r\n\r\n",
	POST "Transfer-Encoding: gzip, chunked\r\n\r\n0\r\n\r\n",
	POST "Transfer-Encoding: chunked, identity\r\n\r\n0\r\n\r\n",
	POST "Transfer-Encoding: identity\r\n\r\n",
	POST "Transfer-Encoding: xchunked\r\n\r\n0\r\n\r\n",
	POST "Transfer-Encoding : chunked\r\n\r\n0\r\n\r\n",
	POST "Transfer-Encoding:\r\n chunked\r\n\r\n0\r\n\r\n",
	POST "Transfer-Encoding: \x0b"
	     "chunked\r\n\r\n0\r\n\r\n",
	POST "X: a\rContent-Length: 2\r\n\r\nhi",
	POST "X: a\nContent-Length: 2\r\n\r\nhi",
	POST "no colon\r\n\r\n",
	POST ": no name\r\n\r\n",
	POST "b\xc3\xa4\x64: name\r\n\r\n",
	"POST /echo HTTP/1.0\r\nTransfer-Encoding: chunked\r\n\r\n0\r\n\r\n",
	"HEAD /hello HTTP/1.1\r\n" HOST "Content-Length: 2\r\n\r\nhi",
	"GET /hello HTTP/1.1\r\n\r\n",
	"GET /hello HTTP/1.1\r\n" HOST HOST "\r\n",
	"GET /hello HTTP/1.2\r\n" HOST "\r\n",
	"GET /hello HTTP/2.0\r\n" HOST "\r\n",
	"GET /hello HTTP/1.10\r\n" HOST "\r\n",
	"GET /hello http/1.1\r\n" HOST "\r\n",
	"GET /hello\r\n\r\n",
	"GET  /hello HTTP/1.1\r\n" HOST "\r\n",
	"GET /hello HTTP/1.1 \r\n" HOST "\r\n",
	"GET /hel\tlo HTTP/1.1\r\n" HOST "\r\n",
	"GET /hello HTTP/1.1\n" HOST "\n",
	"\r\n\r\nGET /hello HTTP/1.1\r\n" HOST "\r\n",
	"\nGET /hello HTTP/1.1\r\n" HOST "\r\n",
	"\r\n GET /hello HTTP/1.1\r\n" HOST "\r\n",
	"\r\r\nGET /hello HTTP/1.1\r\n" HOST "\r\n",
	"\r\nPOST /echo HTTP/1.1\r\n" HOST
	"Content-Length: 2\r\nTransfer-Encoding: chunked\r\n\r\n0\r\n\r\n",
	"GET http:///hello HTTP/1.1\r\n" HOST "\r\n",
	"GET http://:80/hello HTTP/1.1\r\n" HOST "\r\n",
	"GET http://127.0.0.1:x/hello HTTP/1.1\r\n" HOST "\r\n",
	"GET http://127.0.0.1:80:80/hello HTTP/1.1\r\n" HOST "\r\n",
	"GET http://127.0.0.1@127.0.0.1/hello HTTP/1.1\r\n" HOST "\r\n",
	"GET http://127.0.0.1:80@evil.example/hello HTTP/1.1\r\n" HOST "\r\n",
	"GET http://127.0.0.1\\@evil.example/hello HTTP/1.1\r\n" HOST "\r\n",
	"GET http://127.0.0.1%2f/hello HTTP/1.1\r\n" HOST "\r\n",
	"GET http://[::1/hello HTTP/1.1\r\n" HOST "\r\n",
	"GET http://127.0.0.1/hello HTTP/1.1\r\n\r\n",
	"GET http://127.0.0.1/hello HTTP/1.1\r\n" HOST HOST "\r\n",
	"GET http://127.0.0.1 /hello HTTP/1.1\r\n" HOST "\r\n",
	"POST http://127.0.0.1/echo HTTP/1.1\r\n" HOST
	"Content-Length: 2\r\nContent-Length: 2\r\n\r\nhi",
	"G\x01T /hello HTTP/1.1\r\n" HOST "\r\n",
	"\x16\x03\x01\x02\x05\x01\x01\x0a\r\n\r\n",
};

START_TEST(refuses_heads_that_parsers_read_differently)
{
	struct server s;

	server_new(&s, NULL, 100);
	for (size_t i = 0; i < JSL_COUNT(rows); i++) {
		struct client c = client_open(s.base, s.port);

		client_say(&c, rows[i]);
		client_say(&c, "GET /hello HTTP/1.1\r\n" HOST "\r\n");
		client_hear(&c, 0);
		ck_assert_msg(client_status(&c) == 400, "%s gives %s", rows[i], c.text);
		ck_assert_msg(strstr(c.text, "nosniff") != NULL, "%s lacks nosniff",
			      rows[i]);
		ck_assert_msg(c.eof && !c.late && !c.reset, "%s does not close", rows[i]);
		ck_assert_msg(strstr(c.text, "hello") == NULL, "%s smuggles", rows[i]);
		client_close(&c);
	}
	ck_assert_uint_eq(s.calls, 0);
	server_free(&s);
}
END_TEST

/* Old clients send an empty line behind a body. It belongs to neither request. */
START_TEST(an_empty_line_before_a_request_is_skipped)
{
	static const char requests[] =
		"\r\nPOST /echo HTTP/1.1\r\n" HOST "Content-Length: 2\r\n\r\nhi"
		"\r\nPOST /echo HTTP/1.1\r\n" HOST "Content-Length: 4\r\n\r\n\r\nho"
		"\r\nGET /hello HTTP/1.1\r\n" HOST "\r\n"
		"\r\n\r\nGET /hello HTTP/1.1\r\n" HOST "\r\n";
	struct server s;
	struct client c;

	server_new(&s, NULL, 100);
	for (size_t piece = 1; piece < sizeof(requests); piece *= 3) {
		s.calls = 0;
		c = client_open(s.base, s.port);
		for (size_t i = 0; i < sizeof(requests) - 1; i += piece) {
			size_t left = sizeof(requests) - 1 - i;

			client_send(&c, requests + i, left < piece ? left : piece);
			event_base_loop(s.base, EVLOOP_NONBLOCK);
		}
		client_hear(&c, 0);
		ck_assert_uint_eq(s.calls, 3);
		ck_assert_uint_eq(s.body_len, 4);
		ck_assert_mem_eq(s.body, "\r\nho", 4);
		ck_assert_ptr_nonnull(strstr(c.text, "HTTP/1.1 400"));
		client_close(&c);
	}
	server_free(&s);
}
END_TEST

/* The server reads each of the lines before the next one is sent. */
START_TEST(a_second_empty_line_is_refused)
{
	static const char *lines[] = {"\r\n", "\r\n",
				      "GET /hello HTTP/1.1\r\n" HOST "\r\n"};
	struct server s;
	struct client c;

	server_new(&s, NULL, 100);
	c = client_open(s.base, s.port);
	for (size_t i = 0; i < 3; i++) {
		for (int turn = 0; turn < 10; turn++)
			event_base_loop(s.base, EVLOOP_NONBLOCK);
		client_say(&c, lines[i]);
	}
	client_hear(&c, 0);
	ck_assert_uint_eq(s.calls, 0);
	ck_assert_ptr_nonnull(strstr(c.text, "HTTP/1.1 400"));
	client_close(&c);
	server_free(&s);
}
END_TEST

START_TEST(refuses_nul_in_a_head)
{
	static const char head[] = "GET /hello HTTP/1.1\r\n" HOST "X: a\0b\r\n\r\n";
	struct server s;
	struct client c;

	server_new(&s, NULL, 100);
	c = client_open(s.base, s.port);
	client_send(&c, head, sizeof(head) - 1);
	client_hear(&c, 0);
	ck_assert_int_eq(client_status(&c), 400);
	client_close(&c);
	server_free(&s);
}
END_TEST

/* A bad head is refused, also after a good one. */
START_TEST(refuses_a_bad_request_behind_a_good_one)
{
	struct server s;
	struct client c;

	server_new(&s, NULL, 100);
	c = client_open(s.base, s.port);
	client_say(&c, "GET /hello HTTP/1.1\r\n" HOST "\r\n"
		       "GET /hello HTTP/1.1\r\n" HOST "Bad : 1\r\n\r\n"
		       "GET /hello HTTP/1.1\r\n" HOST "\r\n");
	client_hear(&c, 0);
	ck_assert_uint_eq(s.calls, 1);
	ck_assert_ptr_nonnull(strstr(c.text, "HTTP/1.1 200"));
	ck_assert_ptr_nonnull(strstr(c.text, "HTTP/1.1 400"));
	client_close(&c);
	server_free(&s);
}
END_TEST

START_TEST(a_chunked_body_is_served_and_keeps_the_connection)
{
	struct server s;
	struct client c;

	server_new(&s, NULL, 100);
	c = client_open(s.base, s.port);
	client_say(&c,
		   "POST /echo HTTP/1.1\r\n" HOST "Transfer-Encoding: Chunked\r\n\r\n"
		   "3\r\nabc\r\n2\r\nde\r\n0\r\n\r\nGET /hello HTTP/1.1\r\n" HOST "\r\n");
	client_hear(&c, 2);
	ck_assert_int_eq(client_status(&c), 200);
	ck_assert_uint_eq(s.body_len, 5);
	ck_assert_uint_eq(s.calls, 2);
	ck_assert(!c.eof);
	client_close(&c);
	server_free(&s);
}
END_TEST

#define CHUNKED POST "Transfer-Encoding: chunked\r\n\r\n"
#define HELLO	"GET /hello HTTP/1.1\r\n" HOST "\r\n"
#define LAST	"GET /hello HTTP/1.1\r\n" HOST "Connection: close\r\n\r\n"

/* The content of each good row is "hello". */
static const struct {
	int status;
	const char *chunks;
} chunked[] = {
	{200, "5\r\nhello\r\n0\r\n\r\n"},
	{200, "0000000000000002\r\nhe\r\n03\r\nllo\r\n000\r\n\r\n"},
	{200, "5;a;b=c ; d = \"e;\\\"\"\r\nhello\r\n0;f\r\n\r\n"},
	{200, "5\r\nhello\r\n0\r\nDigest: x\r\nY:\r\n\r\n"},
	{400, "+5\r\nhello\r\n0\r\n\r\n"},
	{400, "0x5\r\nhello\r\n0\r\n\r\n"},
	{400, "-0\r\n\r\n"},
	{400, " 5\r\nhello\r\n0\r\n\r\n"},
	{400, "5 \r\nhello\r\n0\r\n\r\n"},
	{400, "5 5\r\nhello\r\n0\r\n\r\n"},
	{400, "5_0\r\nhello\r\n0\r\n\r\n"},
	{400, "\r\n5\r\nhello\r\n0\r\n\r\n"},
	{400, ";a\r\n\r\n"},
	{400, "10000000000000005\r\nhello\r\n0\r\n\r\n"},
	{400, "5\nhello\r\n0\r\n\r\n"},
	{400, "5\r\r\nhello\r\n0\r\n\r\n"},
	{400, "5\r\nhello\n0\r\n\r\n"},
	{400, "5\r\nhello0\r\n\r\n"},
	{400, "4\r\nhello\r\n0\r\n\r\n"},
	{400, "5\r\nhello\r\n\r\n0\r\n\r\n"},
	{400, "5;\r\nhello\r\n0\r\n\r\n"},
	{400, "5;;a\r\nhello\r\n0\r\n\r\n"},
	{400, "5;a=\r\nhello\r\n0\r\n\r\n"},
	{400, "5;a b\r\nhello\r\n0\r\n\r\n"},
	{400, "5;a=b=c\r\nhello\r\n0\r\n\r\n"},
	{400, "5;a\nhello\r\n0\r\n\r\n"},
	{400, "5;a=\"\r\"\r\nhello\r\n0\r\n\r\n"},
	{400, "5;a=\"b\r\nhello\"\r\n0\r\n\r\n"},
	{400, "5;a=\"b\\\"\r\nhello\r\n0\r\n\r\n"},
	{400, "5;a=\"b\"c\r\nhello\r\n0\r\n\r\n"},
	{400, "0\r\n\n"},
	{400, "0\r\n"}, /* the next request is no trailer */
	{400, "0\r\nX : y\r\n\r\n"},
	{400, "0\r\nX: y\r\n z\r\n\r\n"},
	{400, "0\r\nX: y\n\r\n"},
	{400, "0\r\nContent-Length: 5\r\n\r\n"},
	{400, "0\r\nTransfer-Encoding: chunked\r\n\r\n"},
	{413, "3e9\r\n"},
	{413, "1\r\nx\r\n3E8\r\n"},
	{413, "1\r\nx\r\nffffffffffffffff\r\n"},
};

/* The server reads the first @first bytes by themselves, and the others in @pieces. */
static struct client send_split(struct server *s, const char *text, size_t first,
				size_t pieces)
{
	struct client c = client_open(s->base, s->port);
	size_t len = strlen(text);
	const int on = 1;

	setsockopt(c.fd, IPPROTO_TCP, TCP_NODELAY, &on, sizeof(on));
	s->calls = 0;
	for (size_t at = 0, n = first; at < len; at += n, n = pieces) {
		client_send(&c, text + at, jsl_min(n, len - at));
		event_base_loop(s->base, EVLOOP_NONBLOCK);
	}
	client_hear(&c, 0);
	ck_assert_msg(!c.late && !c.reset, "%s does not close", text);
	return c;
}

START_TEST(chunks_are_strict_however_they_arrive)
{
	struct server s;
	char text[256];

	server_new(&s, NULL, 100);
	for (size_t i = 0; i < 2 * JSL_COUNT(chunked); i++) {
		int status = chunked[i / 2].status;
		struct client c;

		snprintf(text, sizeof(text), CHUNKED "%s" LAST, chunked[i / 2].chunks);
		c = send_split(&s, text, strlen(CHUNKED), i % 2 == 0 ? 1 : sizeof(text));
		ck_assert_msg(client_status(&c) == status, "%s gives %s", text, c.text);
		ck_assert_uint_eq(s.calls, status == 200 ? 2 : 0);
		if (status == 200)
			ck_assert_mem_eq(client_body(&c), "helloHTTP/1.1 200", 17);
		else
			ck_assert_uint_eq(client_answer_len(c.text, c.len), c.len);
		client_close(&c);
	}
	server_free(&s);
}
END_TEST

START_TEST(a_pipeline_may_be_split_at_any_byte)
{
	static const char text[] =
		POST "Content-Length: 40\r\n\r\n" HELLO "\r\n" HELLO CHUNKED
		     "28;a=b\r\n" HELLO "\r\n0\r\nX: y\r\n\r\n" LAST;
	struct server s;

	server_new(&s, NULL, 100);
	for (size_t first = 1; first < sizeof(text); first++) {
		struct client c = send_split(&s, text, first, sizeof(text));

		ck_assert_uint_eq(s.calls, 4);
		ck_assert_mem_eq(client_body(&c), HELLO "HTTP/1.1 200", 52);
		ck_assert_ptr_nonnull(
			strstr(client_body(&c) + 52, "\r\n\r\n" HELLO "HTTP/1.1 200"));
		client_close(&c);
	}
	server_free(&s);
}
END_TEST

/* No body ends here. Each row is a start, and a part that is repeated. */
START_TEST(limits_extensions_and_trailers)
{
	static const char *const endless[][2] = {
		{CHUNKED "1;", "a"},
		{CHUNKED, "1;aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa\r\nx\r\n"},
		{CHUNKED "0\r\n", "X: y\r\n"},
	};
	static char text[2 * JSL_HTTP_HEAD_MAX];
	struct server s;

	server_new(&s, NULL, 100);
	for (size_t i = 0; i < JSL_COUNT(endless); i++) {
		char *end = stpcpy(text, endless[i][0]);

		while (end + strlen(endless[i][1]) < text + sizeof(text))
			end = stpcpy(end, endless[i][1]);
		ck_assert_int_eq(ask(&s, text), 400);
	}
	server_free(&s);
}
END_TEST

START_TEST(limits_the_head)
{
	struct server s;
	struct client c;
	char line[64];

	server_new(&s, NULL, 100);
	c = client_open(s.base, s.port);
	client_say(&c, "GET /hello HTTP/1.1\r\n" HOST);
	for (int i = 0; i < 400; i++) {
		snprintf(line, sizeof(line), "X-%d: %040d\r\n", i, i);
		client_say(&c, line);
	}
	client_hear(&c, 0);
	ck_assert_int_eq(client_status(&c), 431);
	client_close(&c);
	c = client_open(s.base, s.port);
	client_say(&c, "GET /hello HTTP/1.1\r\n" HOST);
	for (int i = 0; i < 200; i++)
		client_say(&c, "X: 1\r\n");
	client_say(&c, "\r\n");
	client_hear(&c, 0);
	ck_assert_int_eq(client_status(&c), 400);
	client_close(&c);
	server_free(&s);
}
END_TEST

/* The client gets the refusal of a large body, and no reset. */
START_TEST(a_refusal_is_readable_while_the_body_comes)
{
	static char body[256 * 1024];
	struct server s;
	struct client c;

	memset(body, 'x', sizeof(body));
	server_new(&s, NULL, 100);
	c = client_open(s.base, s.port);
	client_say(&c, "POST /echo HTTP/1.1\r\n" HOST "Content-Length: 262144\r\n\r\n");
	client_send(&c, body, sizeof(body));
	client_hear(&c, 0);
	ck_assert_int_eq(client_status(&c), 413);
	ck_assert(!c.reset);
	client_close(&c);
	server_free(&s);
}
END_TEST

START_TEST(reads_nothing_into_random_bytes)
{
	unsigned int seed = 42;
	struct server s;

	server_new(&s, NULL, 100);
	for (int i = 0; i < 300; i++) {
		static const char base[] =
			"POST /echo HTTP/1.1\r\n" HOST "Content-Length: 4\r\n\r\nbody";
		struct client c = client_open(s.base, s.port);
		char bytes[sizeof(base)];

		memcpy(bytes, base, sizeof(base));
		for (int k = rand_r(&seed) % 8; k >= 0; k--)
			bytes[(size_t)rand_r(&seed) % (sizeof(base) - 1)] =
				(char)rand_r(&seed);
		client_send(&c, bytes, sizeof(bytes) - 1);
		shutdown(c.fd, SHUT_WR);
		client_hear(&c, 0);
		ck_assert(c.eof && !c.late);
		client_close(&c);
	}
	ck_assert_int_eq(ask(&s, "GET /hello HTTP/1.1\r\n" HOST "\r\n"), 200);
	server_free(&s);
}
END_TEST

SUITE_MAIN("http smuggling", refuses_heads_that_parsers_read_differently,
	   an_empty_line_before_a_request_is_skipped, a_second_empty_line_is_refused,
	   refuses_nul_in_a_head, refuses_a_bad_request_behind_a_good_one,
	   a_chunked_body_is_served_and_keeps_the_connection,
	   chunks_are_strict_however_they_arrive, a_pipeline_may_be_split_at_any_byte,
	   limits_extensions_and_trailers, limits_the_head,
	   a_refusal_is_readable_while_the_body_comes, reads_nothing_into_random_bytes)

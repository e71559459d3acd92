/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Raw requests to the HTTP server: routes, access and statuses.
 */

#include "config.h"

#include <time.h>

#include "http_server.h"
#include "../lib/suite.h"

#include "base/util.h"

static const struct {
	int status;
	const char *request;
} rows[] = {
	{200, "GET /hello HTTP/1.1\r\n" HOST "\r\n"},
	{200, "GET /hello?x=/echo HTTP/1.1\r\n" HOST "\r\n"},
	{200, "GET /hello HTTP/1.0\r\n\r\n"},
	{200, "POST /echo HTTP/1.1\r\n" HOST "Content-Length: 2\r\n\r\nhi"},
	{200, "POST /echo HTTP/1.1\r\n" HOST "content-length:2\r\n\r\nhi"},
	{200, "POST /echo HTTP/1.1\r\n" HOST "\r\n"},
	{404, "GET / HTTP/1.1\r\n" HOST "\r\n"},
	{404, "GET /hello/ HTTP/1.1\r\n" HOST "\r\n"},
	{404, "GET /Hello HTTP/1.1\r\n" HOST "\r\n"},
	{404, "GET /hell%6f HTTP/1.1\r\n" HOST "\r\n"},
	{404, "GET //hello HTTP/1.1\r\n" HOST "\r\n"},
	{200, "GET http://127.0.0.1/hello HTTP/1.1\r\n" HOST "\r\n"},
	{200, "GET HTTP://localhost:80/hello?x HTTP/1.1\r\n" HOST "\r\n"},
	{200, "GET https://[::1]:8888/hello HTTP/1.0\r\n\r\n"},
	{200,
	 "POST http://127.0.0.1/echo HTTP/1.1\r\n" HOST "Content-Length: 2\r\n\r\nhi"},
	{404, "GET http://127.0.0.1 HTTP/1.1\r\n" HOST "\r\n"},
	{404, "GET http://127.0.0.1?/hello HTTP/1.1\r\n" HOST "\r\n"},
	{404, "GET http://127.0.0.1//hello HTTP/1.1\r\n" HOST "\r\n"},
	{404, "GET ftp://127.0.0.1/hello HTTP/1.1\r\n" HOST "\r\n"},
	{404, "GET 127.0.0.1/hello HTTP/1.1\r\n" HOST "\r\n"},
	{404, "OPTIONS * HTTP/1.1\r\n" HOST "\r\n"},
	{404, "CONNECT 127.0.0.1:80 HTTP/1.1\r\n" HOST "\r\n"},
	{404, "POST /nowhere HTTP/1.1\r\n" HOST "Content-Length: 9999999\r\n\r\n"},
	{405, "GET /echo HTTP/1.1\r\n" HOST "\r\n"},
	{405, "HEAD /echo HTTP/1.1\r\n" HOST "\r\n"},
	{405, "PUT /echo HTTP/1.1\r\n" HOST "Content-Length: 9999999\r\n\r\n"},
	{405, "DELETE /echo HTTP/1.1\r\n" HOST "\r\n"},
	{405, "OPTIONS /echo HTTP/1.1\r\n" HOST "\r\n"},
	{405, "TRACE /echo HTTP/1.1\r\n" HOST "\r\n"},
	{405, "PATCH /echo HTTP/1.1\r\n" HOST "\r\n"},
	{405, "BREW /echo HTTP/1.1\r\n" HOST "\r\n"},
	{405, "post /echo HTTP/1.1\r\n" HOST "\r\n"},
	{405, "POST /hello HTTP/1.1\r\n" HOST "\r\n"},
	{413, "POST /echo HTTP/1.1\r\n" HOST "Content-Length: 1001\r\n\r\n"},
	{413,
	 "POST /echo HTTP/1.1\r\n" HOST "Content-Length: 999999999999999999\r\n\r\n"},
};

START_TEST(answers_status_by_path_then_method_then_size)
{
	struct server s;

	server_new(&s, NULL, 100);
	for (size_t i = 0; i < JSL_COUNT(rows); i++) {
		int status = ask(&s, rows[i].request);

		ck_assert_msg(status == rows[i].status, "%d for %s", status,
			      rows[i].request);
	}
	server_free(&s);
}
END_TEST

START_TEST(says_which_method_and_scheme_it_wants)
{
	struct server s;
	struct client c;

	server_new(&s, "secret-token", 100);
	c = client_open(s.base, s.port);
	client_say(&c, "GET /echo HTTP/1.1\r\n" HOST "\r\n");
	client_hear(&c, 0);
	ck_assert_int_eq(client_status(&c), 401);
	ck_assert_ptr_nonnull(strstr(c.text, "WWW-Authenticate: Bearer\r\n"));
	client_close(&c);
	c = client_open(s.base, s.port);
	client_say(&c, "GET /echo HTTP/1.1\r\n" HOST
		       "Authorization: bearer secret-token\r\n\r\n");
	client_hear(&c, 0);
	ck_assert_int_eq(client_status(&c), 405);
	ck_assert_ptr_nonnull(strstr(c.text, "Allow: POST\r\n"));
	ck_assert_ptr_nonnull(strstr(c.text, "X-R: 1\r\n"));
	ck_assert_ptr_nonnull(strstr(c.text, "X-Content-Type-Options: nosniff\r\n"));
	client_close(&c);
	server_free(&s);
}
END_TEST

START_TEST(asks_for_exactly_the_token)
{
#define GET_AUTH(value) "GET /hello HTTP/1.1\r\n" HOST "Authorization: " value "\r\n\r\n"
	struct server s;

	server_new(&s, "secret-token", 100);
	ck_assert_int_eq(ask(&s, GET_AUTH("Bearer secret-token")), 200);
	ck_assert_int_eq(ask(&s, GET_AUTH("Bearer secret-toke")), 401);
	ck_assert_int_eq(ask(&s, GET_AUTH("Bearer secret-tokeN")), 401);
	ck_assert_int_eq(ask(&s, GET_AUTH("Bearer Secret-token")), 401);
	ck_assert_int_eq(ask(&s, GET_AUTH("Bearer secret-tokenx")), 401);
	ck_assert_int_eq(ask(&s, GET_AUTH("Bearer  secret-token")), 401);
	ck_assert_int_eq(ask(&s, GET_AUTH("Basic secret-token")), 401);
	ck_assert_int_eq(ask(&s, GET_AUTH("Bearer")), 401);
	ck_assert_int_eq(
		ask(&s, GET_AUTH("Bearer x\r\nAuthorization: Bearer secret-token")), 401);
	ck_assert_int_eq(ask(&s, "GET /nowhere HTTP/1.1\r\n" HOST "\r\n"), 401);
	server_free(&s);
}
END_TEST

START_TEST(a_token_is_replaced_without_a_stop)
{
	char errmsg[256] = "";
	struct server s;

	server_new(&s, "# the one of May\nsecret-token\n", 100);
	server_tokens(&s, "another-token\nsecret-token\n");
	ck_assert_int_eq(ask(&s, GET_AUTH("Bearer another-token")), 401);
	ck_assert_int_eq(jsl_http_reload(s.http, errmsg, sizeof(errmsg)), 0);
	ck_assert_int_eq(ask(&s, GET_AUTH("Bearer another-token")), 200);
	ck_assert_int_eq(ask(&s, GET_AUTH("Bearer secret-token")), 200);
	ck_assert_int_eq(ask(&s, GET_AUTH("Bearer another-toke")), 401);
	server_tokens(&s, "another-token\n");
	ck_assert_int_eq(jsl_http_reload(s.http, errmsg, sizeof(errmsg)), 0);
	ck_assert_int_eq(ask(&s, GET_AUTH("Bearer secret-token")), 401);
	server_tokens(&s, ""); /* a missing file does not open the server to everybody */
	ck_assert_int_eq(jsl_http_reload(s.http, errmsg, sizeof(errmsg)), -EINVAL);
	ck_assert_ptr_nonnull(strstr(errmsg, "there is no token"));
	ck_assert_int_eq(ask(&s, GET_AUTH("Bearer another-token")), 200);
	ck_assert_int_eq(ask(&s, "GET /hello HTTP/1.1\r\n" HOST "\r\n"), 401);
	server_free(&s);
}
END_TEST

START_TEST(without_its_tokens_it_does_not_start)
{
	struct jsl_http_opts opts = JSL_HTTP_OPTS_INIT;
	struct event_base *base = event_base_new();
	struct jsl_http *http = NULL;
	char errmsg[256] = "";

	opts.base = base;
	opts.token_file = "/nowhere/token";
	opts.read_tokens = jsl_conf_http_tokens;
	ck_assert_int_eq(jsl_addr_parse(&opts.addr, "127.0.0.1:0"), 0);
	ck_assert_int_eq(jsl_http_new(&http, &opts, errmsg, sizeof(errmsg)), -ENOENT);
	ck_assert_ptr_nonnull(strstr(errmsg, "/nowhere/token"));
	ck_assert_ptr_null(http);
	event_base_free(base);
}
END_TEST

START_TEST(refuses_other_origins_and_rebound_names)
{
#define GET_AS(host, more) "GET /hello HTTP/1.1\r\nHost: " host "\r\n" more "\r\n"
	struct server s;

	server_new(&s, NULL, 100);
	ck_assert_int_eq(ask(&s, GET_AS("localhost:8888", "")), 200);
	ck_assert_int_eq(ask(&s, GET_AS("LOCALHOST", "")), 200);
	ck_assert_int_eq(ask(&s, GET_AS("[::1]:80", "")), 200);
	ck_assert_int_eq(ask(&s, GET_AS("127.9.9.9", "")), 200);
	ck_assert_int_eq(ask(&s, GET_AS("evil.example", "")), 403);
	ck_assert_int_eq(ask(&s, GET_AS("127.0.0.1.evil.example", "")), 403);
	ck_assert_int_eq(ask(&s, GET_AS("localhost.evil.example", "")), 403);
	ck_assert_int_eq(ask(&s, GET_AS("10.0.0.1", "")), 403);
	ck_assert_int_eq(ask(&s, GET_AS("", "")), 403);
	ck_assert_int_eq(
		ask(&s, GET_AS("127.0.0.1:8888", "Origin: http://127.0.0.1:8888\r\n")),
		200);
	ck_assert_int_eq(ask(&s, GET_AS("127.0.0.1", "Origin: http://127.0.0.1:80\r\n")),
			 200);
	ck_assert_int_eq(
		ask(&s, GET_AS("127.0.0.1:8888", "Origin: http://127.0.0.1\r\n")), 403);
	ck_assert_int_eq(ask(&s, GET_AS("127.0.0.1", "Origin: http://evil.example\r\n")),
			 403);
	ck_assert_int_eq(ask(&s, GET_AS("127.0.0.1", "Origin: null\r\n")), 403);
	server_free(&s);
}
END_TEST

/* The host in an absolute target counts, and not the header (RFC 9112, 3.2.2). */
START_TEST(an_absolute_target_names_the_host)
{
#define GET_ABSOLUTE(host, more) \
	"GET http://" host "/hello HTTP/1.1\r\nHost: 127.0.0.1:8888\r\n" more "\r\n"
	struct server s;

	server_new(&s, NULL, 100);
	ck_assert_int_eq(ask(&s, GET_ABSOLUTE("evil.example", "")), 403);
	ck_assert_int_eq(
		ask(&s, GET_ABSOLUTE("127.0.0.1:7", "Origin: http://127.0.0.1:8888\r\n")),
		403);
	ck_assert_int_eq(
		ask(&s, GET_ABSOLUTE("127.0.0.1:7", "Origin: http://127.0.0.1:7\r\n")),
		200);
	ck_assert_int_eq(ask(&s, "GET http://127.0.0.1/hello HTTP/1.1\r\n"
				 "Host: evil.example\r\n\r\n"),
			 200);
	ck_assert_int_eq(ask(&s, "GET http://evil.example/hello HTTP/1.0\r\n\r\n"), 403);
	server_free(&s);
}
END_TEST

static const struct {
	const char *request, *body;
} explained[] = {
	{"GET /hello HTTP/1.1\r\nHost: evil.example\r\n\r\n",
	 "Forbidden: the Host 'evil.example' is no name of this server, which listens on "
	 "loopback: use localhost or 127.0.0.1, or add the origin of your proxy to "
	 "origins in the gateway's configuration\n"},
	{"GET /hello HTTP/1.1\r\n" HOST "Origin: http://\xc3.example\r\n\r\n",
	 "Forbidden: the Origin 'http://?.example' is not this server, whose Host is "
	 "'127.0.0.1': web pages of other sites cannot use it. Send the request from a "
	 "program, without Origin\n"},
	{"POST /echo HTTP/1.1\r\n" HOST "Content-Length: 1001\r\n\r\n",
	 "Content Too Large: the body has 1001 bytes, and the limit is 1000: shorten it, "
	 "or raise body-kb in gateway-limits\n"},
	{"GET /nowhere HTTP/1.1\r\n" HOST "\r\n", "Not Found\n"},
};

START_TEST(says_why_it_refuses)
{
	struct server s;

	server_new(&s, NULL, 100);
	for (size_t i = 0; i < JSL_COUNT(explained); i++) {
		struct client c = client_open(s.base, s.port);
		char length[64];

		client_say(&c, explained[i].request);
		client_hear(&c, 0);
		ck_assert_str_eq(strstr(c.text, "\r\n\r\n") + 4, explained[i].body);
		snprintf(length, sizeof(length), "\r\nContent-Length: %zu\r\n",
			 strlen(explained[i].body));
		ck_assert_ptr_nonnull(strstr(c.text, length));
		client_close(&c);
	}
	server_free(&s);
}
END_TEST

START_TEST(every_answer_has_one_date)
{
	static const char *const requests[] = {
		"GET /hello HTTP/1.1\r\n" HOST "Connection: close\r\n\r\n",
		"GET /hello HTTP/1.0\r\n\r\n",
		"HEAD /hello HTTP/1.0\r\n\r\n",
		"GET /nowhere HTTP/1.1\r\n" HOST "\r\n",
		"GET /hello\r\n\r\n",
	};
	struct server s;

	server_new(&s, NULL, 100);
	for (size_t i = 0; i < JSL_COUNT(requests); i++) {
		struct client c = client_open(s.base, s.port);
		const char *date;
		struct tm tm;

		client_say(&c, requests[i]);
		client_hear(&c, 0);
		date = strstr(c.text, "\r\nDate: ");
		ck_assert_msg(date != NULL, "%s: %s", requests[i], c.text);
		ck_assert_ptr_null(strstr(date + 1, "\r\nDate: "));
		date = strptime(date + 8, "%a, %d %b %Y %H:%M:%S GMT\r\n", &tm);
		ck_assert_ptr_nonnull(date);
		ck_assert(llabs((long long)(time(NULL) - timegm(&tm))) < 60);
		client_close(&c);
	}
	server_free(&s);
}
END_TEST

START_TEST(head_has_the_headers_of_get_and_no_body)
{
	struct server s;
	struct client c;

	server_new(&s, NULL, 100);
	c = client_open(s.base, s.port);
	client_say(&c, "HEAD /hello HTTP/1.1\r\n" HOST "Connection: close\r\n\r\n");
	client_hear(&c, 0);
	ck_assert_int_eq(client_status(&c), 200);
	ck_assert_ptr_nonnull(strstr(c.text, "Content-Length: 6\r\n"));
	ck_assert_ptr_null(strstr(c.text, "hello"));
	ck_assert_ptr_null(strstr(c.text, "Injected"));
	client_close(&c);
	server_free(&s);
}
END_TEST

START_TEST(serves_pipelined_requests_in_order)
{
	struct server s;
	struct client c;
	const char *second;

	server_new(&s, NULL, 100);
	c = client_open(s.base, s.port);
	client_say(&c, "POST /echo HTTP/1.1\r\n" HOST "Content-Length: 5\r\n\r\nfirst"
		       "POST /echo HTTP/1.1\r\n" HOST "Content-Length: 6\r\n\r\nsecond"
		       "GET /hello HTTP/1.1\r\n" HOST "\r\nGET /hel");
	client_hear(&c, 3);
	client_say(&c, "lo HTTP/1.1\r\n" HOST "\r\n\0");
	client_hear(&c, 4);
	ck_assert_uint_eq(s.calls, 4);
	ck_assert(!c.late && !c.eof);
	second = strstr(c.text, "second");
	ck_assert(second != NULL && strstr(c.text, "first") < second);
	client_close(&c);
	server_free(&s);
}
END_TEST

START_TEST(takes_a_request_byte_by_byte)
{
	static const char request[] =
		"POST /echo HTTP/1.1\r\n" HOST "Content-Length: 5\r\n\r\nhello";
	struct server s;
	struct client c;

	server_new(&s, NULL, 100);
	c = client_open(s.base, s.port);
	for (size_t i = 0; i < sizeof(request) - 1; i++) {
		client_send(&c, request + i, 1);
		event_base_loop(s.base, EVLOOP_NONBLOCK);
	}
	client_hear(&c, 1);
	ck_assert_int_eq(client_status(&c), 200);
	ck_assert_uint_eq(s.body_len, 5);
	client_close(&c);
	server_free(&s);
}
END_TEST

START_TEST(streams_a_file)
{
	struct server s;
	struct client c;

	server_new(&s, NULL, 100);
	c = client_open(s.base, s.port);
	client_say(&c, "GET /file HTTP/1.1\r\n" HOST "\r\n");
	client_hear(&c, 1);
	ck_assert_ptr_nonnull(strstr(c.text, "Content-Length: 32000\r\n"));
	ck_assert_str_eq(c.text + c.len - 16, "0123456789abcdef");
	client_close(&c);
	server_free(&s);
}
END_TEST

/* curl sends this before a large body. */
START_TEST(says_continue_to_who_asks_for_it)
{
	struct server s;
	struct client c;

	server_new(&s, NULL, 100);
	c = client_open(s.base, s.port);
	client_say(&c, "POST /echo HTTP/1.1\r\n" HOST "Content-Length: 4\r\n"
		       "Expect: 100-continue\r\n\r\n");
	client_hear(&c, 1);
	ck_assert_int_eq(client_status(&c), 100);
	client_say(&c, "body");
	client_hear(&c, 2);
	ck_assert_ptr_nonnull(strstr(c.text, "HTTP/1.1 200 OK\r\n"));
	client_close(&c);
	c = client_open(s.base, s.port);
	client_say(&c, "POST /echo HTTP/1.1\r\n" HOST "Content-Length: 4000\r\n"
		       "Expect: 100-continue\r\n\r\n");
	client_hear(&c, 0);
	ck_assert_int_eq(client_status(&c), 413);
	client_close(&c);
	ck_assert_int_eq(ask(&s, "POST /echo HTTP/1.1\r\n" HOST "Content-Length: 4\r\n"
				 "Expect: magic\r\n\r\nbody"),
			 417);
	server_free(&s);
}
END_TEST

START_TEST(says_whether_and_how_long_it_keeps_the_connection)
{
	static const struct {
		const char *request, *headers;
		bool stays;
	} kept[] = {
		{"GET /hello HTTP/1.1\r\n" HOST "\r\n", "Keep-Alive: timeout=1\r\n",
		 true},
		{"GET /hello HTTP/1.0\r\nConnection: Keep-Alive\r\n\r\n",
		 "Connection: keep-alive\r\nKeep-Alive: timeout=1\r\n", true},
		{"GET /hello HTTP/1.1\r\n" HOST "Connection: TE, close\r\n\r\n",
		 "Connection: close\r\n", false},
		{"GET /hello HTTP/1.0\r\n\r\n", "HTTP/1.0 200 OK\r\n", false},
	};
	struct server s;

	server_new(&s, NULL, 100);
	for (size_t i = 0; i < JSL_COUNT(kept); i++) {
		struct client c = client_open(s.base, s.port);

		s.calls = 0;
		client_say(&c, kept[i].request);
		client_say(&c, kept[i].request);
		ck_assert_ptr_nonnull(strstr(client_hear(&c, 2), kept[i].headers));
		ck_assert((strstr(c.text, "Keep-Alive") != NULL) == kept[i].stays);
		ck_assert_uint_eq(s.calls, kept[i].stays ? 2 : 1);
		client_close(&c);
	}
	server_free(&s);
}
END_TEST

static const struct {
	const char *accept;
	bool json, events; /* before text, and before JSON */
} accepts[] = {
	{"", false, false},
	{"*/*", false, false},
	{"image/png", false, false},
	{"application/jsonx, text/event", false, false},
	{"Application/JSON; charset=utf-8", true, false},
	{"application/*", true, false},
	{"text/event-stream", false, true},
	{"application/json, text/event-stream;q=0", true, false},
	{"application/json, text/event-stream", true, false},
	{"text/event-stream, application/json", true, true},
	{"application/json;q=0.5, text/event-stream ; Q=0.51", true, true},
	{"text/plain, application/json", false, false},
	{"text/plain, application/json;q=0", false, false},
	{"application/json;q=0.000", false, false},
	{"application/json, text/plain, */*", true, false},
	{"*/*, application/json", true, false},
	{"*/*, application/json;q=0.9", false, true},
	{"*/*, text/plain;q=0", true, false},
	{"text/html, *; q=.2, */*; q=.2", false, false},
	{"application/json; q=.3, */*; q=.2", true, false},
	{"text/html;x=\"a,application/json,\"", false, false},
	{"text/plain;q=0.1\r\nAccept: application/json", true, false},
};

START_TEST(accept_counts_order_and_weight)
{
	struct server s;
	char request[256];

	server_new(&s, NULL, 100);
	for (size_t i = 0; i < JSL_COUNT(accepts); i++) {
		struct client c = client_open(s.base, s.port);

		snprintf(request, sizeof(request),
			 "POST /slow HTTP/1.1\r\n" HOST "Accept: %s\r\n\r\n",
			 accepts[i].accept);
		client_say(&c, request);
		ck_assert(client_until(s.base, is_held, &s));
		ck_assert_msg(jsl_http_wants_json(s.held) == accepts[i].json &&
				      jsl_http_wants_events(s.held) == accepts[i].events,
			      "%s", accepts[i].accept);
		jsl_http_reply_text(s.held, 200, "");
		s.held = NULL;
		client_close(&c);
	}
	server_free(&s);
}
END_TEST

START_TEST(unescapes_only_complete_escapes)
{
	static const char text[] = "a+%2b%00%zz%4%41"; /* without its last digit */
	size_t len;
	char *decoded = jsl_http_unescape((struct jsl_bytes){text, 15}, true, &len);

	ck_assert_uint_eq(len, 11);
	ck_assert_mem_eq(decoded, "a +\0%zz%4%4", 12);
	free(decoded);
}
END_TEST

SUITE_MAIN("http", says_whether_and_how_long_it_keeps_the_connection,
	   accept_counts_order_and_weight, unescapes_only_complete_escapes,
	   answers_status_by_path_then_method_then_size,
	   says_which_method_and_scheme_it_wants, asks_for_exactly_the_token,
	   a_token_is_replaced_without_a_stop, without_its_tokens_it_does_not_start,
	   refuses_other_origins_and_rebound_names, an_absolute_target_names_the_host,
	   says_why_it_refuses, every_answer_has_one_date,
	   head_has_the_headers_of_get_and_no_body, serves_pipelined_requests_in_order,
	   takes_a_request_byte_by_byte, says_continue_to_who_asks_for_it, streams_a_file)

/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The answers of the gate: a status, and one line that says what is wrong. The line
 * begins with the phrase of the status. Some routes have problem documents instead.
 */

#include "config.h"

#include <assert.h>
#include <stdio.h>
#include <string.h>
#include <time.h>

#include "app/http/http_int.h"

#define SHOWN_MAX 80 /* bytes of a header's value */
#define ALLOW_MAX 48 /* bytes of the line Allow with all methods */
#define BODY_MAX  (JSL_HTTP__WHY_MAX + 128)

const char *jsl_http_phrase(int status)
{
	switch (status) {
	case 400: return "Bad Request";
	case 401: return "Unauthorized";
	case 403: return "Forbidden";
	case 404: return "Not Found";
	case 405: return "Method Not Allowed";
	case 409: return "Conflict";
	case 413: return "Content Too Large";
	case 415: return "Unsupported Media Type";
	case 422: return "Unprocessable Content";
	case 429: return "Too Many Requests";
	case 431: return "Request Header Fields Too Large";
	case 501: return "Not Implemented";
	case 502: return "Bad Gateway";
	case 504: return "Gateway Timeout";
	default: return "Service Unavailable";
	}
}

/* The beginning of a value, in ASCII. */
static const char *shown(struct jsl_http__str value, char text[SHOWN_MAX + 1])
{
	size_t n = value.len < SHOWN_MAX ? value.len : SHOWN_MAX;

	for (size_t i = 0; i < n; i++)
		text[i] =
			(char)(value.p[i] > 0x20 && value.p[i] < 0x7f ? value.p[i] : '?');
	text[n] = '\0';
	return text;
}

static void explain_403(const struct jsl_http__rules *rules,
			const struct jsl_http__head *head, char why[JSL_HTTP__WHY_MAX])
{
	char host[SHOWN_MAX + 1], origin[SHOWN_MAX + 1];

	shown(head->host, host);
	if (!jsl_http__host_ok(rules, head))
		snprintf(why, JSL_HTTP__WHY_MAX,
			 ": the Host '%s' is no name of this server, which listens on "
			 "loopback: use localhost or 127.0.0.1",
			 host);
	else
		snprintf(why, JSL_HTTP__WHY_MAX,
			 ": the Origin '%s' is not this server, whose Host is '%s': web "
			 "pages of other sites cannot use it. Send the request from a "
			 "program, without Origin",
			 shown(head->origin, origin), host);
}

static const char *reason(const struct jsl_http__verdict *v, int status)
{
	if (status == 403)
		return ": this route is for administrators, and the request has a key";
	if (v->key_status == 503)
		return ": the key cannot be checked without a leader";
	if (!v->problems)
		return "";
	switch (status) {
	case 401:
		return v->key_status != 0
			       ? ": the key is unknown or deleted"
			       : ": send a valid key or token as Authorization: Bearer";
	case 404: return ": there is no such route; /openapi.json lists them";
	case 405: return ": the header Allow lists the methods of this path";
	default: return ": this gateway is stopping";
	}
}

void jsl_http__explain(struct jsl_http__conn *c, const struct jsl_http__head *head,
		       int status)
{
	const struct jsl_http__rules *rules = &c->http->rules;
	const struct jsl_http__verdict *v = &c->verdict;

	if (status == 403 && v->key_status == 0)
		explain_403(rules, head, c->why);
	else if (status == 413)
		snprintf(c->why, sizeof(c->why),
			 ": the body has %s%llu bytes, and the limit is %llu: shorten "
			 "it%s",
			 head->chunked ? "at least " : "",
			 (unsigned long long)head->length,
			 (unsigned long long)v->body_max,
			 v->body_max == rules->body_max
				 ? ", or raise body-kb in gateway-limits"
				 : "");
	else
		snprintf(c->why, sizeof(c->why), "%s", reason(v, status));
}

/* Formatting is slow, so all answers of a second share the text. */
const char *jsl_http__date(struct jsl_http *h)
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

static const char *allow(unsigned int allowed, char line[ALLOW_MAX])
{
	static const char *const names[] = {"GET, HEAD", "POST", "PUT", "DELETE"};
	char *end = line;

	for (int i = JSL_HTTP_GET; i <= JSL_HTTP_DELETE; i++)
		if ((allowed & (1u << i)) != 0)
			end = stpcpy(stpcpy(end, end == line ? "Allow: " : ", "),
				     names[i]);
	strcpy(end, "\r\n");
	return line;
}

static const char *extra_header(const struct jsl_http__conn *c, char line[ALLOW_MAX])
{
	switch (c->status) {
	case 401: return "WWW-Authenticate: Bearer\r\n";
	case 405: return allow(c->verdict.allowed, line);
	case 503: return "Retry-After: 1\r\n";
	default: return "";
	}
}

static const char *problem_code(const struct jsl_http__conn *c)
{
	switch (c->status) {
	case 401: return "no_key";
	case 403: return "forbidden";
	case 404: return "not_found";
	case 405: return "method";
	case 413: return "too_large";
	default: return c->verdict.key_status == 503 ? "no_leader" : "full";
	}
}

static bool is_piston(const struct jsl_http__verdict *v)
{
	return v->route != NULL && v->route->piston;
}

static const char *type_of(const struct jsl_http__verdict *v)
{
	if (!v->problems)
		return JSL_HTTP_TEXT;
	return is_piston(v) ? JSL_HTTP_JSON : JSL_HTTP_PROBLEM;
}

/* c->why is printable ASCII, so JSON minds only two of its characters. */
static void write_problem(const struct jsl_http__conn *c, char body[BODY_MAX])
{
	char detail[JSL_HTTP__WHY_MAX];

	snprintf(detail, sizeof(detail), "%s", c->why + strspn(c->why, ": "));
	for (char *at = detail; (at = strpbrk(at, "\"\\")) != NULL;)
		*at = '?';
	if (is_piston(&c->verdict)) {
		snprintf(body, BODY_MAX, "{\"message\":\"%s\"}\n", detail);
		return;
	}
	snprintf(body, BODY_MAX,
		 "{\"status\":%d,\"title\":\"%s\",\"code\":\"%s\",\"detail\":\"%s\"}\n",
		 c->status, jsl_http_phrase(c->status), problem_code(c), detail);
}

size_t jsl_http__refusal(const struct jsl_http__conn *c, char *buf, size_t size)
{
	const struct jsl_http_route *route = c->verdict.route;
	const char *text = jsl_http_phrase(c->status);
	char line[ALLOW_MAX], body[BODY_MAX];
	char cors[JSL_HTTP__CORS_MAX];
	int n;

	if (c->verdict.problems)
		write_problem(c, body);
	else
		snprintf(body, sizeof(body), "%s%s\n", text, c->why);
	n = snprintf(
		buf, size,
		"HTTP/1.1 %d %s\r\nDate: %s\r\n%s%s%sX-Content-Type-Options: nosniff\r\n"
		"Content-Type: %s\r\nContent-Length: %zu\r\n"
		"Connection: close\r\n\r\n%s",
		c->status, text, jsl_http__date(c->http), extra_header(c, line),
		route != NULL && route->refused != NULL ? route->refused : "",
		jsl_http__cors_lines(c, cors), type_of(&c->verdict), strlen(body),
		c->is_head ? "" : body);
	assert(n > 0 && (size_t)n < size);
	return (size_t)n;
}

/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The server's own answers: a status, and one line that says what is wrong. The line
 * begins with the phrase of the status. Some routes have problem documents instead.
 */

#include "config.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>

#include "app/http/http_int.h"
#include "base/log.h"
#include "base/util.h"

#define SHOWN_MAX 80 /* bytes of a header's value */
#define ALLOW_MAX sizeof("GET, HEAD, POST, PUT, DELETE, PATCH")
#define BODY_MAX  (JSL_HTTP_DETAIL_MAX + 128)

/* The beginning of a value, in ASCII. */
static const char *shown(struct jsl_http__str value, char text[SHOWN_MAX + 1])
{
	size_t n = jsl_min(value.len, SHOWN_MAX);

	for (size_t i = 0; i < n; i++)
		text[i] =
			(char)(value.p[i] > 0x20 && value.p[i] < 0x7f ? value.p[i] : '?');
	text[n] = '\0';
	return text;
}

static void explain_403(const struct jsl_http_req *req, char detail[JSL_HTTP_DETAIL_MAX])
{
	char host[SHOWN_MAX + 1], origin[SHOWN_MAX + 1];

	shown(req->head.host, host);
	if (!req->match.host_ok)
		snprintf(detail, JSL_HTTP_DETAIL_MAX,
			 "the Host '%s' is no name of this server, which listens on "
			 "loopback: use localhost or 127.0.0.1, or add the origin of "
			 "your proxy to origins in the gateway's configuration",
			 host);
	else
		snprintf(detail, JSL_HTTP_DETAIL_MAX,
			 "the Origin '%s' is not this server, whose Host is '%s': web "
			 "pages of other sites cannot use it. Send the request from a "
			 "program, without Origin",
			 shown(req->head.origin, origin), host);
}

/* The setting that raises the limit of the body, or NULL. */
static const char *body_setting(const struct jsl_http_req *req)
{
	if (req->match.is_streamed)
		return req->match.route->streams.setting;
	if (req->streaming.body_setting != NULL)
		return req->streaming.body_setting;
	if (req->body.max == req->conn->http->rules.body_max)
		return "body-kb in gateway-limits";
	return NULL;
}

/* True if the body may be an archive whose client has not named its type. */
static bool may_lack_type(const struct jsl_http_req *req)
{
	const char *type = jsl_http_header(req, "Content-Type");

	if (req->match.is_streamed || req->match.route->streams.types == NULL)
		return false;
	return type == NULL || !(jsl_http_is_type(type, JSL_HTTP_JSON) ||
				 strncasecmp(type, "text/", strlen("text/")) == 0);
}

static void explain_413(const struct jsl_http_req *req, char detail[JSL_HTTP_DETAIL_MAX])
{
	const char *setting = body_setting(req);
	int len = snprintf(detail, JSL_HTTP_DETAIL_MAX,
			   "the body has %s%" PRIu64 " bytes, and the limit is %" PRIu64
			   ": shorten it%s%s",
			   req->body.chunked ? "at least " : "", req->body.announced,
			   req->body.max, setting != NULL ? ", or raise " : "",
			   setting != NULL ? setting : "");

	if (may_lack_type(req))
		snprintf(detail + len, JSL_HTTP_DETAIL_MAX - (size_t)len,
			 ". A body with Content-Type: %s may be larger",
			 req->match.route->streams.types[0]);
}

void jsl_http__report_too_large(const struct jsl_http_req *req)
{
	const struct jsl_http_target *t = &req->target;
	char detail[JSL_HTTP_DETAIL_MAX];

	if (t->on_too_large == NULL)
		return;
	explain_413(req, detail);
	t->on_too_large(t->too_large_arg, t->version, detail);
}

static void explain_431(const struct jsl_http_req *req, char detail[JSL_HTTP_DETAIL_MAX])
{
	size_t max = req->conn->http->rules.head_max;

	snprintf(detail, JSL_HTTP_DETAIL_MAX,
		 "the URL and the headers, including cookies, exceed %zu KB: shorten "
		 "them%s",
		 max >> 10,
		 max < JSL_HTTP_HEAD_MAX ? ", or raise header-kb in gateway-limits" : "");
}

static void explain_408(const struct jsl_http_req *req, char detail[JSL_HTTP_DETAIL_MAX])
{
	snprintf(
		detail, JSL_HTTP_DETAIL_MAX,
		"the body has stalled, or fallen behind %d bytes per second, for %" PRIu64
		" ms: send it faster, or raise request-ms in gateway-limits",
		JSL_HTTP_RATE_MIN, req->conn->http->request_us / 1000);
}

static const char *reason(const struct jsl_http_req *req, int status)
{
	const struct jsl_http__route_match *m = &req->match;

	if (status == 403)
		return "this route is for administrators, and the request has a key";
	if (m->key_status == 503)
		return "the key cannot be checked without a leader";
	if (!m->problems)
		return "";
	switch (status) {
	case 400: return "the chunks of the body are malformed";
	case 401:
		return m->key_status != 0
			       ? "the key is unknown or deleted"
			       : "send a valid key or token as Authorization: Bearer";
	case 404: return "there is no such route; /openapi.json lists them";
	case 405: return "the header Allow lists the methods of this path";
	case 417: return "the header Expect can only be 100-continue";
	default: return "this gateway has too many connections, or too little memory";
	}
}

static void set_allow(struct jsl_http_req *req)
{
	static const char *const names[] = {"GET, HEAD", "POST", "PUT", "DELETE",
					    "PATCH"};
	char list[ALLOW_MAX] = "", *end = list;

	for (size_t i = 0; i < JSL_COUNT(names); i++)
		if ((req->match.allowed & (1u << i)) != 0)
			end = stpcpy(stpcpy(end, end == list ? "" : ", "), names[i]);
	jsl_http_set(req, "Allow", list);
}

static void set_headers(struct jsl_http_req *req, const struct jsl_http_pass *refusal)
{
	const struct jsl_http_route *route = req->match.route;
	char retry_s[JSL_DECIMAL_MAX];
	int status = refusal->status;

	(void)jsl_decimal(jsl_max(refusal->retry_s, 1), retry_s);
	if (status == 401)
		jsl_http_set_challenge(req, refusal->realm);
	else if (status == 405)
		set_allow(req);
	else if (status == 429 || status == 503)
		jsl_http_set(req, "Retry-After", retry_s);
	if (req->observer.request_id[0] != '\0')
		jsl_http_set(req, "JSL-Request-Id", req->observer.request_id);
	/* A browser that shows the refusal would call the function for its icon. */
	if (req->match.has_own_host)
		jsl_http_set(req, "Content-Security-Policy", "default-src 'none'");
	if (route != NULL && route->refused != NULL)
		jsl_http__add(req, req->conn->headers, route->refused);
}

static const char *problem_code(const struct jsl_http_req *req, int status)
{
	switch (status) {
	case 401: return "no_key";
	case 403: return "forbidden";
	case 404: return "not_found";
	case 405: return "method";
	case 408: return "too_slow";
	case 413: return "too_large";
	case 429: return "quota";
	case 503: return req->match.key_status == 503 ? "no_leader" : "full";
	default: return "bad_request";
	}
}

/* @detail is printable ASCII, so JSON minds only two of its characters. */
static void reply_problem(struct jsl_http_req *req, int status, const char *code,
			  char *detail)
{
	const struct jsl_http_route *route = req->match.route;
	char body[BODY_MAX];

	for (char *at = detail; (at = strpbrk(at, "\"\\")) != NULL;)
		*at = '?';
	jsl_http_set_error(req, code);
	if (route != NULL && route->refuse != NULL) {
		route->refuse(req, status, detail);
		return;
	}
	snprintf(body, sizeof(body),
		 "{\"status\":%d,\"title\":\"%s\",\"code\":\"%s\",\"detail\":\"%s\"}\n",
		 status, jsl_http_phrase(status), code, detail);
	jsl_http_reply(req, status, JSL_HTTP_PROBLEM, body, strlen(body));
}

/* @bound may be NULL. The headers that a handler has set are dropped. */
static void refuse(struct jsl_http_req *req, const struct jsl_http_pass *refusal,
		   const char *bound)
{
	struct jsl_http *h = req->conn->http;
	char line[BODY_MAX], detail[JSL_HTTP_DETAIL_MAX];
	int status = refusal->status;

	snprintf(detail, sizeof(detail), "%s", refusal->detail);
	h->stats.refused++;
	h->stats.malformed += status == 400 || status == 431;
	jsl_log_write(&h->log, JSL_LOG_VERBOSE, "http", "refused: %d", status);
	req->conn->phase = JSL_HTTP__HANDLING;
	req->refused = true;
	jsl_http__clear(req->conn->headers);
	set_headers(req, refusal);
	if (bound != NULL) {
		snprintf(line, sizeof(line), "\"%s\";r=0;t=1", bound);
		jsl_http_set(req, "RateLimit", line);
	}
	if (req->match.problems) {
		reply_problem(req, status, refusal->code, detail);
		return;
	}
	snprintf(line, sizeof(line), "%s%s%s", jsl_http_phrase(status),
		 detail[0] != '\0' ? ": " : "", detail);
	jsl_http_reply_text(req, status, line);
}

static void refuse_with(struct jsl_http_req *req, int status, const char *bound,
			const char *detail)
{
	const struct jsl_http_pass refusal =
		JSL_HTTP_REFUSAL(status, problem_code(req, status), detail);

	refuse(req, &refusal, bound);
}

void jsl_http__refuse(struct jsl_http_req *req, int status)
{
	char detail[JSL_HTTP_DETAIL_MAX];

	if (status == 413)
		jsl_http__report_too_large(req);
	if (status == 403 && (!req->match.origin_ok || !req->match.host_ok))
		explain_403(req, detail);
	else if (status == 408)
		explain_408(req, detail);
	else if (status == 413)
		explain_413(req, detail);
	else if (status == 431)
		explain_431(req, detail);
	else
		snprintf(detail, sizeof(detail), "%s", reason(req, status));
	refuse_with(req, status, NULL, detail);
}

void jsl_http__refuse_call(struct jsl_http_req *req, const struct jsl_http_pass *pass)
{
	refuse(req, pass, NULL);
}

void jsl_http__refuse_shortage(struct jsl_http_req *req, struct jsl_http_shortage *s)
{
	refuse_with(req, s->status, s->bound, s->detail);
}

bool jsl_http__take_or_refuse(struct jsl_http_req *req, enum jsl_resource resource,
			      uint64_t amount)
{
	struct jsl_http_shortage shortage;

	if (jsl_http_may_take(req, resource, amount, &shortage))
		return true;
	jsl_http__refuse_shortage(req, &shortage);
	return false;
}

bool jsl_http__detach_or_refuse(struct jsl_http_req *req)
{
	struct jsl_http_shortage shortage;

	if (jsl_http__detach(req, &shortage))
		return true;
	jsl_http__refuse_shortage(req, &shortage);
	return false;
}

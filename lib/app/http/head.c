/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Reads and judges the head of a request, without I/O. It follows RFC 9112 strictly: the
 * answer is 400 if two parsers could disagree about the end of the request.
 *
 * A request may need a bearer token (RFC 6750). Several tokens are valid at once, so that
 * one can be replaced while clients still use the old one.
 */

#include "config.h"

#include <ctype.h>
#include <string.h>
#include <strings.h>

#include "app/http/http_int.h"
#include "base/util.h"

/* The grammar of a token, RFC 9110 5.6.2. */
static bool is_token(const char *p, size_t len)
{
	for (size_t i = 0; i < len; i++)
		if (!isalnum((unsigned char)p[i]) &&
		    (p[i] == '\0' || strchr("!#$%&'*+-.^_`|~", p[i]) == NULL))
			return false;
	return len > 0;
}

static bool str_is(struct jsl_http__str s, const char *text)
{
	return s.len == strlen(text) && strncasecmp(s.p, text, s.len) == 0;
}

int jsl_http__head_end(const char *data, size_t len, size_t scanned)
{
	size_t max = len < JSL_HTTP_HEAD_MAX ? len : JSL_HTTP_HEAD_MAX;

	for (size_t i = scanned; i < max; i++) {
		if (data[i] == '\0')
			return -400;
		if (data[i] != '\n')
			continue;
		if (i == 0 || data[i - 1] != '\r')
			return -400;
		if (i >= 3 && data[i - 2] == '\n')
			return (int)i + 1;
		if (i == 1)
			return -400; /* more than one empty line before the request */
	}
	return len >= JSL_HTTP_HEAD_MAX ? -431 : 0;
}

/* "name", "name:80" or "[::1]:80" without its port. */
static struct jsl_http__str host_name(struct jsl_http__str host)
{
	const char *end = NULL;

	if (host.len > 0 && host.p[0] == '[') {
		end = memchr(host.p, ']', host.len);
		end = end != NULL ? end + 1 : NULL;
	} else {
		end = memchr(host.p, ':', host.len);
	}
	if (end != NULL)
		host.len = (size_t)(end - host.p);
	return host;
}

/* A host with an optional port. User names in a URI are refused (RFC 9110, 4.2.4). */
static bool is_authority(struct jsl_http__str s)
{
	struct jsl_http__str host = host_name(s);
	bool in_brackets = s.len > 0 && s.p[0] == '[';

	for (size_t i = 0; i < host.len; i++)
		if (!isalnum((unsigned char)host.p[i]) &&
		    strchr(in_brackets ? "[]:." : "-._~", host.p[i]) == NULL)
			return false;
	for (size_t i = host.len; i < s.len; i++)
		if (i == host.len ? s.p[i] != ':' : s.p[i] < '0' || s.p[i] > '9')
			return false;
	return host.len > 0 && (!in_brackets || host.p[host.len - 1] == ']');
}

/*
 * The absolute form, as for a proxy: "http://host/path" (RFC 9112, 3.2.2). Its host
 * counts and not the header Host. Returns the number of bytes before the path; 0 for
 * another form; -1 if it is malformed.
 */
static int take_authority(struct jsl_http__head *head, const char *p, size_t len)
{
	static const char *const schemes[] = {"http://", "https://"};

	for (size_t i = 0; i < JSL_COUNT(schemes); i++) {
		size_t n = strlen(schemes[i]), end = n;

		if (len < n || strncasecmp(p, schemes[i], n) != 0)
			continue;
		while (end < len && strchr("/?#", p[end]) == NULL)
			end++;
		head->authority = (struct jsl_http__str){p + n, end - n};
		return is_authority(head->authority) ? (int)end : -1;
	}
	return 0;
}

static int parse_target(struct jsl_http__head *head, const char *p, size_t len)
{
	const char *query;
	int authority;

	for (size_t i = 0; i < len; i++)
		if ((unsigned char)p[i] <= 0x20 || p[i] == 0x7f)
			return 400;
	if (len == 0)
		return 400;
	authority = take_authority(head, p, len);
	if (authority < 0)
		return 400;
	p += authority;
	len -= (size_t)authority;
	if (len == 0 || p[0] != '/')
		return 0; /* no path, or the authority or asterisk form: has no route */
	query = memchr(p, '?', len);
	head->path.p = p;
	head->path.len = query != NULL ? (size_t)(query - p) : len;
	return 0;
}

static enum jsl_http__method method_of(const char *p, size_t len)
{
	if (len == 3 && memcmp(p, "GET", 3) == 0)
		return JSL_HTTP__GET;
	if (len == 4 && memcmp(p, "HEAD", 4) == 0)
		return JSL_HTTP__HEAD;
	if (len == 4 && memcmp(p, "POST", 4) == 0)
		return JSL_HTTP__POST;
	if (len == 3 && memcmp(p, "PUT", 3) == 0)
		return JSL_HTTP__PUT;
	if (len == 6 && memcmp(p, "DELETE", 6) == 0)
		return JSL_HTTP__DELETE;
	if (len == 7 && memcmp(p, "OPTIONS", 7) == 0)
		return JSL_HTTP__OPTIONS;
	return JSL_HTTP__OTHER;
}

static int parse_request_line(struct jsl_http__head *head, const char *p, size_t len)
{
	static const char version[] = "HTTP/1.";
	const char *target = memchr(p, ' ', len), *end;
	size_t rest;

	if (target == NULL || !is_token(p, (size_t)(target - p)))
		return 400;
	head->method = method_of(p, (size_t)(target - p));
	target++;
	rest = len - (size_t)(target - p);
	end = memchr(target, ' ', rest);
	if (end == NULL || (size_t)(p + len - end - 1) != sizeof(version) ||
	    memcmp(end + 1, version, sizeof(version) - 1) != 0)
		return 400;
	if (p[len - 1] != '0' && p[len - 1] != '1')
		return 400;
	head->minor = p[len - 1] - '0';
	return parse_target(head, target, (size_t)(end - target));
}

static int parse_length(struct jsl_http__head *head, struct jsl_http__str v)
{
	if (head->has_length || v.len == 0 || v.len > 18)
		return 400;
	head->has_length = true;
	for (size_t i = 0; i < v.len; i++) {
		if (v.p[i] < '0' || v.p[i] > '9')
			return 400;
		head->length = head->length * 10 + (uint64_t)(v.p[i] - '0');
	}
	return 0;
}

static int take_header(struct jsl_http__head *head, struct jsl_http__str name,
		       struct jsl_http__str value)
{
	if (str_is(name, "Content-Length"))
		return parse_length(head, value);
	if (str_is(name, "Transfer-Encoding")) {
		if (head->chunked || head->minor == 0 || !str_is(value, "chunked"))
			return 400;
		head->chunked = true;
	} else if (str_is(name, "Host")) {
		head->n_host++;
		head->host = value;
	} else if (str_is(name, "Origin")) {
		head->n_origin++;
		head->origin = value;
	} else if (str_is(name, "Authorization")) {
		head->n_auth++;
		head->auth = value;
	} else if (str_is(name, "Sec-Fetch-Site")) {
		head->own_page = str_is(value, "same-origin");
	} else if (str_is(name, "Access-Control-Request-Method")) {
		head->asks_method = true;
	}
	return 0;
}

static int parse_header(struct jsl_http__head *head, const char *p, size_t len)
{
	const char *colon = memchr(p, ':', len), *end = p + len;
	struct jsl_http__str name, value;

	if (colon == NULL || !is_token(p, (size_t)(colon - p)))
		return 400; /* a folded line begins with a space, which is no token */
	name = (struct jsl_http__str){p, (size_t)(colon - p)};
	p = colon + 1;
	while (p < end && (*p == ' ' || *p == '\t'))
		p++;
	while (end > p && (end[-1] == ' ' || end[-1] == '\t'))
		end--;
	for (const char *q = p; q < end; q++)
		if (((unsigned char)*q < 0x20 && *q != '\t') || *q == 0x7f)
			return 400;
	value = (struct jsl_http__str){p, (size_t)(end - p)};
	return take_header(head, name, value);
}

int jsl_http__head_parse(struct jsl_http__head *ret_head, const char *data, size_t len)
{
	struct jsl_http__head *head = ret_head;
	const char *end = data + len - 2; /* the empty line */
	unsigned int n = 0;

	*head = (struct jsl_http__head){0};
	while (data < end) {
		const char *eol = memchr(data, '\n', (size_t)(end - data));
		size_t line =
			(size_t)(eol - data) - 1; /* head_end() made sure of the CRLF */
		int r = n == 0 ? parse_request_line(head, data, line)
			       : parse_header(head, data, line);

		if (r != 0)
			return r;
		if (n++ > JSL_HTTP__HEADERS_MAX)
			return 400;
		data = eol + 1;
	}
	if (head->chunked && head->has_length)
		return 400;
	if (head->n_host > 1 || (head->n_host == 0 && head->minor > 0))
		return 400;
	if (head->authority.len > 0) {
		head->host = head->authority;
		head->n_host = 1;
	}
	/* evhttp would read the body as the next request */
	if (head->method == JSL_HTTP__HEAD && (head->chunked || head->length > 0))
		return 400;
	return 0;
}

static bool is_loopback_host(struct jsl_http__str host)
{
	struct jsl_http__str name = host_name(host);
	struct jsl_addr addr;
	char text[64];

	if (str_is(name, "localhost") || str_is(name, "localhost."))
		return true;
	if (name.len > sizeof(text) - 3)
		return false;
	memcpy(text, name.p, name.len);
	strcpy(text + name.len, ":1");
	return jsl_addr_parse(&addr, text) == 0 && jsl_addr_is_loopback(&addr);
}

/* True if the authority in @origin ("scheme://authority") is that of @host. */
static bool same_origin(struct jsl_http__str origin, struct jsl_http__str host)
{
	static const struct {
		const char *scheme, *port;
	} schemes[] = {{"http://", ":80"}, {"https://", ":443"}};

	for (size_t i = 0; i < JSL_COUNT(schemes); i++) {
		size_t n = strlen(schemes[i].scheme), m = strlen(schemes[i].port);
		struct jsl_http__str *both[] = {&origin, &host};

		if (origin.len <= n || strncasecmp(origin.p, schemes[i].scheme, n) != 0)
			continue;
		origin.p += n;
		origin.len -= n;
		for (int k = 0; k < 2; k++)
			if (both[k]->len > m && memcmp(both[k]->p + both[k]->len - m,
						       schemes[i].port, m) == 0)
				both[k]->len -= m;
		return origin.len == host.len &&
		       strncasecmp(origin.p, host.p, host.len) == 0;
	}
	return false;
}

static bool matches(const struct jsl_http_route *route, struct jsl_http__str path)
{
	const char *pattern = route->path;
	size_t i = 0;

	if (route->piston && path.len > 0 && path.p[path.len - 1] == '/')
		path.len--;
	for (; *pattern != '\0' && i < path.len; pattern++) {
		if (*pattern == '{' && path.p[i] != '/') {
			while (i < path.len && path.p[i] != '/')
				i++;
			pattern += strcspn(pattern, "}");
		} else if (*pattern != path.p[i++]) {
			return false;
		}
	}
	return *pattern == '\0' && i == path.len;
}

static bool is_below(const char *parent, struct jsl_http__str path)
{
	size_t n = strlen(parent);

	return path.len > n && path.p[n] == '/' && memcmp(parent, path.p, n) == 0;
}

static bool takes(const struct jsl_http_route *route, enum jsl_http__method method)
{
	switch (route->method) {
	case JSL_HTTP_POST: return method == JSL_HTTP__POST;
	case JSL_HTTP_PUT: return method == JSL_HTTP__PUT;
	case JSL_HTTP_DELETE: return method == JSL_HTTP__DELETE;
	default: return method == JSL_HTTP__GET || method == JSL_HTTP__HEAD;
	}
}

/* If no route of the path takes the method, v->route is one of the others. */
static void find_route(const struct jsl_http__rules *rules,
		       const struct jsl_http__head *head, struct jsl_http__verdict *v)
{
	for (size_t i = 0; i < rules->n_routes; i++) {
		const struct jsl_http_route *route = &rules->routes[i];

		if (!matches(route, head->path)) {
			v->problems |=
				route->problems && is_below(route->path, head->path);
			continue;
		}
		v->route = route;
		v->problems = route->problems;
		v->allowed |= 1u << route->method;
		if (takes(route, head->method))
			return;
	}
}

/* The time does not depend on the position of the first difference. */
static bool is_same(struct jsl_http__str given, struct jsl_bytes token)
{
	const char *text = token.data;
	volatile unsigned char diff = 0;

	if (given.len != token.len)
		return false;
	for (size_t i = 0; i < token.len; i++)
		diff |= (unsigned char)(given.p[i] ^ text[i]);
	return diff == 0;
}

/* Returns 0 for an administrator or a valid key, or the status of the refusal. */
static int identify(const struct jsl_http__rules *rules,
		    const struct jsl_http__head *head, struct jsl_http__verdict *v)
{
	static const char scheme[] = "Bearer ";
	size_t n = sizeof(scheme) - 1;
	struct jsl_http__str given = head->auth;
	int stranger = rules->tokens->n > 0 ? 401 : 0;
	bool ok = false;

	if (head->n_auth != 1)
		return stranger;
	if (given.len > n && strncasecmp(given.p, scheme, n) == 0)
		given = (struct jsl_http__str){given.p + n, given.len - n};
	else if (v->route == NULL || !v->route->piston)
		return stranger;
	for (size_t i = 0; i < rules->tokens->n; i++)
		ok |= is_same(given, rules->tokens->items[i]);
	if (ok)
		return 0;
	if (rules->judge_key != NULL)
		v->key_status = rules->judge_key(
			rules->key_arg, (struct jsl_bytes){given.p, given.len}, v->key);
	if (v->key_status == 0)
		return stranger;
	return v->key_status == 200 ? 0 : v->key_status;
}

bool jsl_http__host_ok(const struct jsl_http__rules *rules,
		       const struct jsl_http__head *head)
{
	if (!rules->loopback || head->n_host == 0 || is_loopback_host(head->host))
		return true;
	/* A proxy may pass on its own name. */
	for (size_t i = 0; i < rules->n_origins; i++) {
		struct jsl_http__str origin = {rules->origins[i],
					       strlen(rules->origins[i])};

		if (same_origin(origin, head->host))
			return true;
	}
	return false;
}

/*
 * The Origin of our own page differs from the Host behind a proxy that rewrites the Host,
 * and it may be "null" without a referrer. Then Sec-Fetch-Site decides. No script can set
 * it, and browsers send it only to HTTPS and localhost, where DNS rebinding fails.
 */
static bool origin_ok(const struct jsl_http__rules *rules,
		      const struct jsl_http__head *head, struct jsl_http__verdict *v)
{
	if (head->n_origin != 1)
		return head->n_origin == 0;
	for (size_t i = 0; i < rules->n_origins; i++)
		if (str_is(head->origin, rules->origins[i]))
			v->origin = rules->origins[i];
	return v->origin != NULL || head->own_page ||
	       same_origin(head->origin, head->host);
}

static bool is_preflight(const struct jsl_http__head *head)
{
	return head->method == JSL_HTTP__OPTIONS && head->asks_method && !head->chunked &&
	       head->length == 0;
}

int jsl_http__judge(const struct jsl_http__rules *rules,
		    const struct jsl_http__head *head, struct jsl_http__verdict *v)
{
	int status = 0;

	*v = (struct jsl_http__verdict){.body_max = rules->body_max};
	find_route(rules, head, v);
	if (!origin_ok(rules, head, v) || !jsl_http__host_ok(rules, head))
		return 403;
	if (v->origin != NULL && is_preflight(head)) {
		v->route = &jsl_http__preflight;
		return 0;
	}
	if (v->route == NULL || v->route->access != JSL_HTTP_PUBLIC)
		status = identify(rules, head, v);
	if (status != 0)
		return status;
	if (v->route == NULL)
		return 404;
	if (!takes(v->route, head->method))
		return 405;
	if (v->key_status != 0 && v->route->access == JSL_HTTP_ADMINS)
		return 403;
	if (v->route->body_max > 0 && v->route->body_max < v->body_max)
		v->body_max = v->route->body_max;
	return head->has_length && head->length > v->body_max ? 413 : 0;
}

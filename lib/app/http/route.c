/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Finds the route of a request, and checks that the client may use it. This needs only
 * the head, so the server refuses a request before it reads the body.
 *
 * A request may need a bearer token (RFC 6750). Several tokens are valid at once, so that
 * one can be replaced while clients still use the old one.
 */

#include "config.h"

#include <ctype.h>
#include <openssl/crypto.h>
#include <string.h>
#include <strings.h>

#include "app/http/http_int.h"
#include "base/util.h"

/* ---- paths and methods ---- */

/* Sets the segment and the suffix of @m. They count only if the result is true. */
static bool match_path(const struct jsl_http_route *route, const char *path,
		       struct jsl_http__route_match *m)
{
	const char *pattern = route->path;

	m->segment = (struct jsl_http__str){"", 0};
	m->suffix = "";
	for (; *pattern != '\0' && *pattern != '*'; pattern++) {
		if (*pattern == '{' && *path != '/' && *path != '\0') {
			size_t len = strcspn(path, "/");

			if (m->segment.len == 0)
				m->segment = (struct jsl_http__str){path, len};
			path += len;
			pattern += strcspn(pattern, "}");
		} else if (*pattern == '#' ? isdigit((unsigned char)*path)
					   : *pattern == *path) {
			path++;
		} else {
			return false;
		}
	}
	if (*pattern == '*' && *path == '/') {
		m->suffix = path;
		return true;
	}
	return *path == '\0' || (route->optional_slash && strcmp(path, "/") == 0);
}

static bool is_below(const char *parent, const char *path)
{
	size_t n = strlen(parent);

	return strncmp(parent, path, n) == 0 && path[n] == '/';
}

static bool takes(const struct jsl_http_route *route, const struct jsl_http__head *head)
{
	switch (route->method) {
	case JSL_HTTP_GET: return head->is_head || strcmp(head->method, "GET") == 0;
	case JSL_HTTP_POST: return strcmp(head->method, "POST") == 0;
	case JSL_HTTP_PUT: return strcmp(head->method, "PUT") == 0;
	case JSL_HTTP_DELETE: return strcmp(head->method, "DELETE") == 0;
	case JSL_HTTP_PATCH: return strcmp(head->method, "PATCH") == 0;
	default: return true;
	}
}

/* If no route of the path takes the method, m->route is one of the others. */
static void find_route(const struct jsl_http__rules *rules,
		       const struct jsl_http__head *head, struct jsl_http__route_match *m)
{
	for (size_t i = 0; i < rules->n_routes; i++) {
		const struct jsl_http_route *route = &rules->routes[i];

		if (!match_path(route, head->path, m)) {
			m->problems |=
				route->problems && is_below(route->path, head->path);
			continue;
		}
		m->route = route;
		m->problems = route->problems;
		m->allowed |= 1u << route->method;
		if (takes(route, head))
			return;
	}
}

/* A target without a path has no route on such a host either. */
static void route_host(const struct jsl_http__rules *rules,
		       const struct jsl_http__head *head, struct jsl_http__str name,
		       struct jsl_http__route_match *m)
{
	m->segment = name;
	for (size_t i = 0; i < rules->n_routes && m->route == NULL; i++)
		if (rules->routes[i].has_hosts && head->path[0] == '/')
			m->route = &rules->routes[i];
	m->suffix = head->path;
	m->problems = true;
}

static bool find_host(const struct jsl_http__rules *rules,
		      const struct jsl_http__head *head, enum jsl_http_host_hint hint,
		      struct jsl_http__route_match *m)
{
	struct jsl_http__str name;

	if (rules->is_call_host == NULL || head->n_host == 0)
		return false;
	name = jsl_http__host_name(head->host);
	if (name.len > 0 && name.p[name.len - 1] == '.')
		name.len--;
	if (!rules->is_call_host(rules->host_arg, (struct jsl_bytes){name.p, name.len},
				 hint))
		return false;
	*m = (struct jsl_http__route_match){.body_max = rules->body_max,
					    .has_own_host = true};
	route_host(rules, head, name, m);
	return true;
}

/* ---- credentials ---- */

/* The time does not depend on the position of the first difference. */
static bool is_same(struct jsl_http__str given, const char *token)
{
	volatile unsigned char diff = 0;

	if (given.len != strlen(token))
		return false;
	for (size_t i = 0; i < given.len; i++)
		diff |= (unsigned char)(given.p[i] ^ token[i]);
	return diff == 0;
}

/* A proxy sends the keys of many clients over one connection, so the time is constant. */
static int judge_key(const struct jsl_http__rules *rules, struct jsl_http__str given,
		     struct jsl_http__last_key *last, uint8_t ret_hash[JSL_HTTP_KEY_LEN])
{
	int status;

	if (last->len > 0 && given.len == last->len &&
	    CRYPTO_memcmp(given.p, last->bearer, given.len) == 0 &&
	    rules->has_key(rules->key_arg, last->hash)) {
		memcpy(ret_hash, last->hash, JSL_HTTP_KEY_LEN);
		return 200;
	}
	status = rules->judge_key(rules->key_arg, (struct jsl_bytes){given.p, given.len},
				  ret_hash);
	if (status == 200 && rules->has_key != NULL &&
	    given.len <= sizeof(last->bearer)) {
		last->len = given.len;
		memcpy(last->bearer, given.p, given.len);
		memcpy(last->hash, ret_hash, JSL_HTTP_KEY_LEN);
	}
	return status;
}

/* Returns the number of the headers @name, and the last one in *@ret_value. */
static size_t find_header(const struct jsl_http__head *head, const char *name,
			  struct jsl_http__str *ret_value)
{
	size_t n = 0;

	for (size_t i = 0; i < head->n_headers; i++) {
		const char *value = head->headers[i].value;

		if (strcasecmp(head->headers[i].name, name) != 0)
			continue;
		*ret_value = (struct jsl_http__str){value, strlen(value)};
		n++;
	}
	return n;
}

/* Returns false unless the request has exactly one token or key. @route may be NULL. */
static bool find_bearer(const struct jsl_http_route *route,
			const struct jsl_http__head *head,
			struct jsl_http__str *ret_bearer)
{
	static const char scheme[] = "Bearer ";
	size_t n = sizeof(scheme) - 1, others = 0;
	struct jsl_http__str auth = head->auth;

	if (route != NULL && route->bearer_header != NULL)
		others = find_header(head, route->bearer_header, ret_bearer);
	if (others > 0 || head->n_auth != 1)
		return others == 1;
	if (auth.len > n && strncasecmp(auth.p, scheme, n) == 0) {
		*ret_bearer = (struct jsl_http__str){auth.p + n, auth.len - n};
		return true;
	}
	*ret_bearer = auth;
	return route != NULL && route->optional_bearer;
}

/* Returns 0 for an administrator or a valid key, or the status of the refusal. */
static int identify(const struct jsl_http__rules *rules,
		    const struct jsl_http__head *head,
		    struct jsl_http__last_key *last_key, struct jsl_http__route_match *m)
{
	int stranger = rules->tokens.n > 0 ? 401 : 0;
	struct jsl_http__str given;

	if (!find_bearer(m->route, head, &given))
		return stranger;
	for (size_t i = 0; i < rules->tokens.n; i++)
		if (is_same(given, rules->tokens.items[i]))
			m->token = (unsigned int)i + 1;
	if (m->token != 0)
		return 0;
	if (rules->judge_key != NULL)
		m->key_status = judge_key(rules, given, last_key, m->key);
	if (m->key_status == 0)
		return stranger;
	return m->key_status == 200 ? 0 : m->key_status;
}

/* ---- Host and Origin ---- */

static bool is_loopback_host(struct jsl_http__str host)
{
	struct jsl_http__str name = jsl_http__host_name(host);
	struct jsl_addr addr;
	char text[64];

	if (jsl_http__str_is(name, "localhost") || jsl_http__str_is(name, "localhost."))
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

/* False if the server is on loopback and the host is a name outside the origins. */
static bool host_ok(const struct jsl_http__rules *rules,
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
		      const struct jsl_http__head *head, struct jsl_http__route_match *m)
{
	if (head->n_origin != 1)
		return head->n_origin == 0;
	for (size_t i = 0; i < rules->n_origins; i++)
		if (jsl_http__str_is(head->origin, rules->origins[i]))
			m->origin = rules->origins[i];
	return m->origin != NULL || head->own_page ||
	       same_origin(head->origin, head->host);
}

static bool is_preflight(const struct jsl_http__head *head)
{
	return head->asks_method && strcmp(head->method, "OPTIONS") == 0 &&
	       !jsl_http__has_body(head);
}

/* ---- all checks, in their order ---- */

static bool needs_credential(const struct jsl_http__route_match *m)
{
	return m->route == NULL || m->route->access != JSL_HTTP_PUBLIC;
}

static bool is_streamed(const struct jsl_http_streams *streams,
			const struct jsl_http__head *head)
{
	const char *type;

	if (streams->body_max == 0 || streams->types == NULL)
		return streams->body_max > 0;
	type = jsl_http__header(head, "Content-Type");
	for (size_t i = 0; type != NULL && streams->types[i] != NULL; i++)
		if (jsl_http_is_type(type, streams->types[i]))
			return true;
	return false;
}

static void limit_body(const struct jsl_http__head *head, struct jsl_http__route_match *m)
{
	m->is_streamed = m->route != NULL && is_streamed(&m->route->streams, head);
	if (m->is_streamed)
		m->body_max = m->route->streams.body_max;
	else if (m->route != NULL && m->route->body_max > 0)
		m->body_max = jsl_min(m->body_max, m->route->body_max);
}

/* A visitor of foreign code sends no probe, and no credential that the server accepts. */
static bool is_for_server(const struct jsl_http__route_match *m)
{
	if (m->route == NULL || m->route->access == JSL_HTTP_PUBLIC)
		return false;
	return m->route->is_probe || (m->host_ok && m->credential_status != 401);
}

static void match_client(const struct jsl_http__rules *rules,
			 const struct jsl_http__head *head,
			 struct jsl_http__last_key *last_key,
			 struct jsl_http__route_match *m)
{
	m->origin_ok = origin_ok(rules, head, m);
	m->host_ok = m->has_own_host || host_ok(rules, head);
	if (m->host_ok && m->origin != NULL && is_preflight(head))
		m->route = &jsl_http__preflight;
	m->takes_method = m->route != NULL && takes(m->route, head);
	if (needs_credential(m))
		m->credential_status = identify(rules, head, last_key, m);
}

void jsl_http__match(const struct jsl_http__rules *rules,
		     const struct jsl_http__head *head, bool from_proxy,
		     struct jsl_http__last_key *last_key, struct jsl_http__route_match *m)
{
	enum jsl_http_host_hint hint =
		from_proxy ? JSL_HTTP_HOST_FROM_PROXY : JSL_HTTP_HOST_DIRECT;

	*m = (struct jsl_http__route_match){.body_max = rules->body_max};
	if (!find_host(rules, head, hint, m))
		find_route(rules, head, m);
	match_client(rules, head, last_key, m);
	if (!m->has_own_host && !is_for_server(m) &&
	    find_host(rules, head, JSL_HTTP_HOST_UNCLEAR, m))
		match_client(rules, head, last_key, m);
	limit_body(head, m);
}

bool jsl_http__needs_lookup(const struct jsl_http__route_match *m)
{
	if (m->route == NULL || m->route->is_probe)
		return false;
	return m->route->gate != NULL || m->route->looks_up ||
	       (m->key_status == 503 && m->route->access == JSL_HTTP_KEYS);
}

void jsl_http__match_service(const struct jsl_http__rules *rules,
			     struct jsl_http__head *head, const char *host,
			     struct jsl_http__route_match *m)
{
	*m = (struct jsl_http__route_match){
		.body_max = rules->body_max,
		.has_own_host = true,
		.host_ok = true,
		.origin_ok = true,
		.credential_status = 404, /* unless the gate claims the request */
	};
	head->host = (struct jsl_http__str){host, strlen(host)};
	head->n_host = 1;
	route_host(rules, head, head->host, m);
	m->takes_method = m->route != NULL && takes(m->route, head);
	limit_body(head, m);
}

int jsl_http__check_body(const struct jsl_http__head *head,
			 const struct jsl_http__route_match *m)
{
	if (head->length > m->body_max)
		return 413;
	return head->expects_other && jsl_http__has_body(head) ? 417 : 0;
}

int jsl_http__check(const struct jsl_http__head *head, struct jsl_http__route_match *m)
{
	if (!m->origin_ok || !m->host_ok)
		return 403;
	if (m->credential_status != 0)
		return m->credential_status;
	m->is_known = needs_credential(m);
	if (m->route == NULL)
		return 404;
	if (!m->takes_method)
		return 405;
	if (m->key_status != 0 && m->route->access == JSL_HTTP_ADMINS)
		return 403;
	return jsl_http__check_body(head, m);
}

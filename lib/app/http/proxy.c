/* SPDX-License-Identifier: BSD-2-Clause */
/* Trusted proxies and their headers; see proxy.h. */

#include "config.h"

#include <ctype.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "app/http/http_int.h"

#define ADDRESS_BITS 128
#define HOST_MAX     259 /* bytes of a name with its port */

/* ---- addresses ---- */

static bool parse_between(const char *before, struct jsl_http__str text,
			  const char *after, struct jsl_addr *ret_addr)
{
	char whole[JSL_ADDR_STR_MAX];
	int len = snprintf(whole, sizeof(whole), "%s%.*s%s", before, (int)text.len,
			   text.p, after);

	return (size_t)len < sizeof(whole) && jsl_addr_parse(ret_addr, whole) == 0;
}

static bool parse_ip(struct jsl_http__str text, struct jsl_addr *ret_addr)
{
	return parse_between("", text, ":0", ret_addr) ||
	       parse_between("[", text, "]:0", ret_addr);
}

static void format_ip(const struct jsl_addr *addr, char ret_text[JSL_ADDR_STR_MAX])
{
	char text[JSL_ADDR_STR_MAX];

	(void)jsl_addr_str(addr, text);
	text[strcspn(text, text[0] == '[' ? "]" : ":")] = '\0';
	strcpy(ret_text, text[0] == '[' ? text + 1 : text);
}

/* Returns NULL with *@ret_net, or the remedy. */
static const char *parse_subnet(const char *text, struct jsl_subnet *ret_net)
{
	unsigned long shared = strchr(text, ':') == NULL ? JSL_SUBNET_IPV4_BITS : 0;
	unsigned long bits = ADDRESS_BITS - shared;
	size_t len = strcspn(text, "/");
	struct jsl_addr addr;
	char *end;

	if (!parse_ip((struct jsl_http__str){text, len}, &addr))
		return "write an IP address without a port, or a network, as in "
		       "10.0.0.0/8";
	if (text[len] == '/') {
		bits = strtoul(text + len + 1, &end, 10);
		if (!isdigit((unsigned char)text[len + 1]) || *end != '\0' ||
		    bits > ADDRESS_BITS - shared)
			return "write a prefix length of at most 32 for IPv4, or 128 for "
			       "IPv6";
	}
	memcpy(ret_net->prefix, addr.ip, sizeof(addr.ip));
	ret_net->bits = (uint8_t)(shared + bits);
	return NULL;
}

/* ---- trust ---- */

const char *jsl_http_check_proxy(const char *text)
{
	struct jsl_subnet net;

	return parse_subnet(text, &net);
}

int jsl_http__set_proxies(struct jsl_http__rules *rules, const struct jsl_http_opts *opts)
{
	for (size_t i = 0; i < opts->n_proxies; i++)
		if (i == JSL_HTTP_PROXIES_MAX ||
		    parse_subnet(opts->proxies[i], &rules->proxies[i]) != NULL)
			return -EINVAL;
	rules->n_proxies = opts->n_proxies;
	return 0;
}

static bool is_trusted(const struct jsl_http__rules *rules, const struct jsl_addr *addr)
{
	for (size_t i = 0; i < rules->n_proxies; i++)
		if (jsl_subnet_contains(&rules->proxies[i], addr))
			return true;
	return false;
}

/* A connection without a port has not come through the listening socket. */
bool jsl_http_is_from_proxy(const struct jsl_http_req *req)
{
	const struct jsl_http__conn *c = req->conn;

	return c->from.port != 0 && is_trusted(&c->http->rules, &c->from);
}

bool jsl_http_is_forwarded(const struct jsl_http_req *req)
{
	return jsl_http_is_from_proxy(req) &&
	       jsl_http_header(req, "X-Forwarded-For") != NULL;
}

/* ---- the headers that a proxy sets ---- */

static bool is_forwarded_name(const char *name)
{
	return strncasecmp(name, "X-Forwarded-", strlen("X-Forwarded-")) == 0;
}

const char *jsl_http_check_forwarded(const char *text)
{
	if (is_forwarded_name(text) && strchr(text, '*') == NULL &&
	    jsl_http_is_field((struct jsl_bytes){text, strlen(text)},
			      (struct jsl_bytes){"", 0}))
		return NULL;
	return "write the full name of one X-Forwarded- header, as in X-Forwarded-Proto";
}

/* Without X-Forwarded-For, every client would be taken for the proxy itself. */
static bool is_set_by_proxy(const struct jsl_http__rules *rules, const char *name)
{
	for (size_t i = 0; i < rules->n_forwarded; i++)
		if (strcasecmp(name, rules->forwarded[i]) == 0)
			return true;
	return strcasecmp(name, "X-Forwarded-For") == 0;
}

void jsl_http__filter_forwarded(struct jsl_http_req *req)
{
	const struct jsl_http__rules *rules = &req->conn->http->rules;
	struct jsl_http__head *head = &req->head;
	size_t kept = 0;

	if (rules->n_forwarded == 0 || !jsl_http_is_from_proxy(req))
		return;
	for (size_t i = 0; i < head->n_headers; i++) {
		const char *name = head->headers[i].name;

		if (!is_forwarded_name(name) || is_set_by_proxy(rules, name))
			head->headers[kept++] = head->headers[i];
	}
	head->n_headers = kept;
}

/* ---- their values ---- */

/*
 * Reads the items of all headers with one name from the end, because each proxy appends
 * its item, and the client controls the start. For that reason a quote hides no comma.
 */
struct list {
	const struct jsl_http__head *head;
	const char *name;
	size_t n_headers;	   /* that are unread */
	struct jsl_http__str rest; /* of the current header */
};

static struct list list_of(const struct jsl_http_req *req, const char *name)
{
	return (struct list){&req->head, name, req->head.n_headers, {"", 0}};
}

/* The item is empty after the first one has been read. */
static struct jsl_http__str previous_item(struct list *l)
{
	struct jsl_http__str item;
	const char *comma;

	while (l->rest.len == 0 && l->n_headers > 0) {
		const char *value = l->head->headers[--l->n_headers].value;

		if (strcasecmp(l->head->headers[l->n_headers].name, l->name) == 0)
			l->rest = (struct jsl_http__str){value, strlen(value)};
	}
	comma = memrchr(l->rest.p, ',', l->rest.len);
	item.p = comma != NULL ? comma + 1 : l->rest.p;
	item.len = l->rest.len - (size_t)(item.p - l->rest.p);
	l->rest.len -= item.len + (comma != NULL);
	return jsl_http__next_item(&item, ',');
}

static struct jsl_http__str last_item(const struct jsl_http_req *req, const char *name)
{
	struct list l = list_of(req, name);

	return previous_item(&l);
}

/* Some proxies add the port to an item of X-Forwarded-For. */
static bool parse_hop(struct jsl_http__str item, struct jsl_addr *ret_addr)
{
	return parse_ip(item, ret_addr) || parse_between("", item, "", ret_addr);
}

/* Each trusted address vouches for the one before it. */
static struct jsl_addr find_client(const struct jsl_http_req *req)
{
	struct list l = list_of(req, "X-Forwarded-For");
	struct jsl_addr addr = req->conn->from;

	while (is_trusted(&req->conn->http->rules, &addr)) {
		struct jsl_http__str item = previous_item(&l);

		if (!parse_hop(item, &addr))
			break;
	}
	return addr;
}

/* Servers refuse the rest of 127.0.0.0/8 too, and sidecar proxies connect from there. */
static bool is_localhost(const struct jsl_addr *addr)
{
	static const uint8_t end[] = {0, 0, 1};

	return jsl_addr_is_loopback(addr) &&
	       memcmp(addr->ip + sizeof(addr->ip) - sizeof(end), end, sizeof(end)) == 0;
}

static bool has_proxy_header(const struct jsl_http_req *req)
{
	static const char prefix[] = "X-Forwarded-";

	for (size_t i = 0; i < req->head.n_headers; i++) {
		const char *name = req->head.headers[i].name;

		if (strncasecmp(name, prefix, strlen(prefix)) == 0 ||
		    strcasecmp(name, "Forwarded") == 0 || strcasecmp(name, "Via") == 0 ||
		    strcasecmp(name, "X-Real-IP") == 0)
			return true;
	}
	return false;
}

bool jsl_http_is_local(const struct jsl_http_req *req)
{
	struct list l = list_of(req, "X-Forwarded-For");
	struct jsl_addr addr = req->conn->from;
	struct jsl_http__str item;

	if (addr.port == 0 || !is_localhost(&addr))
		return false;
	if (!jsl_http_is_forwarded(req))
		return !has_proxy_header(req);
	item = previous_item(&l);
	do {
		if (!parse_hop(item, &addr) || !is_localhost(&addr))
			return false;
		item = previous_item(&l);
	} while (item.len > 0);
	return true;
}

/* True if @text has 1 to @max letters, digits and @signs. */
static bool consists_of(struct jsl_http__str text, size_t max, const char *signs)
{
	for (size_t i = 0; i < text.len; i++)
		if (!isalnum((unsigned char)text.p[i]) &&
		    strchr(signs, text.p[i]) == NULL)
			return false;
	return text.len > 0 && text.len <= max;
}

/* A redirect to a path that begins with two slashes would leave the site. */
static bool is_prefix(struct jsl_http__str text)
{
	return text.len > 1 && text.p[0] == '/' && text.p[1] != '/' &&
	       consists_of(text, JSL_HTTP_PREFIX_MAX, "/-._~%@");
}

struct jsl_addr jsl_http_original_addr(const struct jsl_http_req *req)
{
	return jsl_http_is_from_proxy(req) ? find_client(req) : req->conn->from;
}

static void apply_headers(const struct jsl_http_req *req, struct jsl_http_original *o)
{
	struct jsl_http__str scheme = last_item(req, "X-Forwarded-Proto");
	struct jsl_http__str host = last_item(req, "X-Forwarded-Host");
	struct jsl_http__str prefix = last_item(req, "X-Forwarded-Prefix");
	struct jsl_addr client = find_client(req);

	format_ip(&client, o->ip);
	if (jsl_http__str_is(scheme, "https") || jsl_http__str_is(scheme, "wss"))
		o->is_https = true;
	else if (jsl_http__str_is(scheme, "http") || jsl_http__str_is(scheme, "ws"))
		o->is_https = false;
	if (consists_of(host, HOST_MAX, "-._:[]"))
		o->host = (struct jsl_bytes){host.p, host.len};
	if (is_prefix(prefix))
		o->prefix = (struct jsl_bytes){
			prefix.p, prefix.len - (prefix.p[prefix.len - 1] == '/')};
}

void jsl_http_original(const struct jsl_http_req *req,
		       struct jsl_http_original *ret_original)
{
	struct jsl_http__conn *c = req->conn;

	if (c->from_ip[0] == '\0')
		format_ip(&c->from, c->from_ip);
	memcpy(ret_original->ip, c->from_ip, sizeof(c->from_ip));
	ret_original->is_https = c->ssl != NULL;
	ret_original->host = jsl_http_host(req);
	ret_original->prefix = (struct jsl_bytes){"", 0};
	if (jsl_http_is_from_proxy(req))
		apply_headers(req, ret_original);
}

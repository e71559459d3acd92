/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The HTTP server: its options and tokens, its start and its end. listener.c has the
 * socket, and conn.c has the connections.
 */

#include "config.h"

#include <assert.h>
#include <errno.h>
#include <openssl/rand.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "app/http/http_int.h"
#include "base/clock.h"
#include "base/log.h"
#include "base/util.h"

static struct jsl_http__conn *conn_of(struct jsl_list *node)
{
	return jsl_container_of(node, struct jsl_http__conn, node);
}

/* ---- the start and the drain ---- */

void jsl_http_release(struct jsl_http *h)
{
	h->holds = false;
	jsl_list_foreach (it, &h->conns)
		if (conn_of(it)->phase == JSL_HTTP__HELD)
			jsl_http__conn_wake(conn_of(it));
}

/* An idle connection counts too, because a request may be on its way. */
static bool delays_drain(const struct jsl_http__conn *c)
{
	if (!c->draining)
		return false;
	return c->service != NULL ||
	       (c->phase != JSL_HTTP__LINGERING && (!c->req.streams || c->req.awaited));
}

static void on_idle(evutil_socket_t fd, short what, void *arg)
{
	struct jsl_http *h = arg;
	void (*drained)(void *) = h->drained;

	(void)fd;
	(void)what;
	jsl_list_foreach (it, &h->conns)
		if (delays_drain(conn_of(it)))
			return;
	h->drained = NULL;
	if (drained != NULL)
		drained(h->drained_arg);
}

void jsl_http_drain(struct jsl_http *h, void (*fn)(void *arg), void *arg)
{
	h->draining = true;
	h->drained = fn;
	h->drained_arg = arg;
	jsl_list_foreach (it, &h->conns) {
		struct jsl_http__conn *c = conn_of(it);

		c->closing |= delays_drain(c);
		c->draining = true;
		jsl_http__conn_wake(c);
	}
	jsl_http__check_drain(h);
}

bool jsl_http_is_draining(const struct jsl_http_req *req)
{
	return req->conn->draining;
}

/* ---- the server ---- */

static int copy(char **ret_copy, const char *text)
{
	*ret_copy = text != NULL ? strdup(text) : NULL;
	return text != NULL && *ret_copy == NULL ? -ENOMEM : 0;
}

static int set_origins(struct jsl_http__rules *rules, const struct jsl_http_opts *opts)
{
	for (size_t i = 0; i < opts->n_origins; i++) {
		if (i == JSL_HTTP_ORIGINS_MAX ||
		    jsl_http_check_origin(opts->origins[i]) != NULL)
			return -EINVAL;
		if (copy(&rules->origins[rules->n_origins++], opts->origins[i]) < 0)
			return -ENOMEM;
	}
	return 0;
}

static int set_forwarded(struct jsl_http__rules *rules, const struct jsl_http_opts *opts)
{
	for (size_t i = 0; i < opts->n_forwarded; i++)
		if (copy(&rules->forwarded[rules->n_forwarded++], opts->forwarded[i]) < 0)
			return -ENOMEM;
	return 0;
}

static void set_capacities(uint64_t *capacity, uint32_t connections, uint32_t streams)
{
	capacity[JSL_RESOURCE_CONNECTIONS] = connections;
	capacity[JSL_RESOURCE_SPARE] = connections;
	capacity[JSL_RESOURCE_LINGERING] = JSL_HTTP__LINGERING_MAX;
	capacity[JSL_RESOURCE_UPLOADS] = JSL_HTTP_UPLOADS_MAX;
	capacity[JSL_RESOURCE_ANSWERS] = JSL_HTTP_UNSENT_MAX;
	capacity[JSL_RESOURCE_DOWNLOADS] = JSL_HTTP_DOWNLOADS_MAX;
	capacity[JSL_RESOURCE_CALLS] = jsl_max(connections / 2, 1);
	capacity[JSL_RESOURCE_CALL_UPLOADS] = JSL_HTTP_UPLOADS_MAX / 2;
	capacity[JSL_RESOURCE_CALL_ANSWERS] = JSL_HTTP_UNSENT_MAX / 2;
	capacity[JSL_RESOURCE_STREAMS] = streams;
	capacity[JSL_RESOURCE_NESTED_CALLS] = capacity[JSL_RESOURCE_CALLS];
	capacity[JSL_RESOURCE_SERVICE_CONNECTIONS] = streams;
	capacity[JSL_RESOURCE_WINDOWS] = JSL_HTTP_WINDOWS_MAX;
}

static int set_rules(struct jsl_http *h, const struct jsl_http_opts *opts)
{
	h->rules = (struct jsl_http__rules){
		.loopback = jsl_addr_is_loopback(&opts->addr),
		.head_max = opts->head_max,
		.body_max = opts->body_max,
		.routes = h->routes,
		.n_routes = opts->n_routes,
		.judge_key = opts->judge_key,
		.has_key = opts->has_key,
		.key_arg = opts->key_arg,
		.is_call_host = opts->is_call_host,
		.host_arg = opts->host_arg,
	};
	if (jsl_http__set_proxies(&h->rules, opts) < 0)
		return -EINVAL;
	if (set_forwarded(&h->rules, opts) < 0)
		return -ENOMEM;
	return set_origins(&h->rules, opts);
}

static int set_options(struct jsl_http *h, const struct jsl_http_opts *opts)
{
	if (opts->n_routes > JSL_HTTP_ROUTES_MAX || opts->request_ms == 0 ||
	    opts->connections == 0 || opts->body_max == 0 ||
	    opts->head_max < JSL_HTTP_HEAD_MIN || opts->head_max > JSL_HTTP_HEAD_MAX ||
	    opts->n_forwarded > JSL_HTTP_FORWARDED_MAX ||
	    (opts->tls_cert == NULL) != (opts->tls_key == NULL) ||
	    (opts->token_file != NULL && opts->read_tokens == NULL))
		return -EINVAL;
	h->base = opts->base;
	h->log = opts->log;
	h->addr = opts->addr;
	set_capacities(h->ledger->capacity, opts->connections, opts->streams);
	h->holds = opts->holds;
	h->on_bound = opts->on_bound;
	h->request_us = opts->request_ms * 1000;
	h->request_tv = jsl_timeval(h->request_us);
	snprintf(h->keep_alive, sizeof(h->keep_alive), "timeout=%llu",
		 (unsigned long long)(opts->request_ms / 1000));
	h->read_tokens = opts->read_tokens;
	if (opts->n_routes > 0)
		memcpy(h->routes, opts->routes, opts->n_routes * sizeof(*opts->routes));
	if (copy(&h->token_file, opts->token_file) < 0 ||
	    copy(&h->tls_cert, opts->tls_cert) < 0 ||
	    copy(&h->tls_key, opts->tls_key) < 0)
		return -ENOMEM;
	return set_rules(h, opts);
}

static int make_events(struct jsl_http *h)
{
	const struct timeval *common;

	h->idle = event_new(h->base, -1, 0, on_idle, h);
	common = event_base_init_common_timeout(h->base, &h->request_tv);
	if (h->idle == NULL)
		return -ENOMEM;
	/* Timers of equal length share a queue, which is cheaper. */
	if (common != NULL)
		h->request_tv = *common;
	return 0;
}

static int load_tokens(struct jsl_http *h, char *errmsg, size_t size)
{
	struct jsl_http_tokens tokens = {0}, *old = &h->rules.tokens;
	int r;

	if (h->token_file == NULL)
		return 0;
	r = h->read_tokens(&tokens, h->token_file, errmsg, size);
	if (r < 0)
		return r;
	assert(tokens.n > 0);
	/* If this fails, the search for tokens is still right. */
	(void)RAND_bytes((unsigned char *)&h->search_base, sizeof(h->search_base));
	h->search_base |= 1;
	if (old->n > 0 && memcmp(old->items, tokens.items, sizeof(tokens.items)) != 0)
		jsl_log_write(&h->log, JSL_LOG_INFO, "http", "%s: %zu tokens now",
			      h->token_file, tokens.n);
	*old = tokens;
	explicit_bzero(&tokens, sizeof(tokens));
	return 0;
}

int jsl_http_new(struct jsl_http **ret_h, const struct jsl_http_opts *opts, char *errmsg,
		 size_t errmsg_size)
{
	struct jsl_http *h = calloc(1, sizeof(*h));
	int r;

	if (h == NULL)
		return -ENOMEM;
	jsl_list_init(&h->conns);
	jsl_ledger_init(&h->own_ledger);
	h->ledger = opts->ledger != NULL ? opts->ledger : &h->own_ledger;
	r = set_options(h, opts);
	if (r == 0)
		r = load_tokens(h, errmsg, errmsg_size);
	if (r == 0)
		r = jsl_http__tls_load(h, errmsg, errmsg_size);
	if (r == 0)
		r = make_events(h);
	if (r == 0)
		r = jsl_http__listen(h, opts->listener, errmsg, errmsg_size);
	if (r < 0) {
		jsl_http_free(h);
		return r;
	}
	*ret_h = h;
	return 0;
}

void jsl_http_free(struct jsl_http *h)
{
	if (h == NULL)
		return;
	h->draining = false;
	jsl_http_close(h);
	jsl_list_foreach_safe (it, &h->conns)
		jsl_http__conn_free(conn_of(it));
	jsl_ledger_deinit(&h->own_ledger);
	if (h->idle != NULL)
		event_free(h->idle);
	jsl_http__tls_drop(h);
	for (size_t i = 0; i < h->rules.n_origins; i++)
		free(h->rules.origins[i]);
	for (size_t i = 0; i < h->rules.n_forwarded; i++)
		free(h->rules.forwarded[i]);
	free(h->tls_cert);
	free(h->tls_key);
	free(h->token_file);
	explicit_bzero(&h->rules.tokens, sizeof(h->rules.tokens));
	free(h);
}

int jsl_http_reload(struct jsl_http *h, char *errmsg, size_t errmsg_size)
{
	int r = jsl_http__tls_load(h, errmsg, errmsg_size);
	int t = load_tokens(h, errmsg, errmsg_size);

	return t < 0 ? t : r; /* @errmsg has the last error */
}

struct jsl_addr jsl_http_addr(const struct jsl_http *h)
{
	return h->addr;
}

void jsl_http_stats(const struct jsl_http *h, struct jsl_http_stats *ret_stats)
{
	*ret_stats = h->stats;
	ret_stats->connections = jsl_http__count_connections(h);
	ret_stats->streams = (uint32_t)h->ledger->total[JSL_RESOURCE_STREAMS];
}

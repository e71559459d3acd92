/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The HTTP server: its options, tokens and socket, and its end. conn.c has the
 * connections.
 */

#include "config.h"

#include <assert.h>
#include <errno.h>
#include <event2/listener.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <openssl/rand.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <jsl/err.h>

#include "base/log.h"
#include "base/util.h"
#include "app/http/http_int.h"

#define ACCEPT_RETRY_MS 100
#define BACKLOG		512

static const uint8_t mapped[12] = {[10] = 0xff, [11] = 0xff};

static socklen_t to_sockaddr(const struct jsl_addr *addr, struct sockaddr_storage *ss)
{
	struct sockaddr_in *in4 = (struct sockaddr_in *)ss;
	struct sockaddr_in6 *in6 = (struct sockaddr_in6 *)ss;

	memset(ss, 0, sizeof(*ss));
	if (memcmp(addr->ip, mapped, sizeof(mapped)) == 0) {
		in4->sin_family = AF_INET;
		in4->sin_port = htons(addr->port);
		memcpy(&in4->sin_addr, addr->ip + sizeof(mapped), 4);
		return sizeof(*in4);
	}
	in6->sin6_family = AF_INET6;
	in6->sin6_port = htons(addr->port);
	memcpy(&in6->sin6_addr, addr->ip, sizeof(addr->ip));
	return sizeof(*in6);
}

static struct jsl_addr from_sockaddr(const struct sockaddr_storage *ss)
{
	const struct sockaddr_in *in4 = (const struct sockaddr_in *)ss;
	const struct sockaddr_in6 *in6 = (const struct sockaddr_in6 *)ss;
	struct jsl_addr addr = {0};

	if (ss->ss_family == AF_INET) {
		addr.port = ntohs(in4->sin_port);
		memcpy(addr.ip, mapped, sizeof(mapped));
		memcpy(addr.ip + sizeof(mapped), &in4->sin_addr, 4);
	} else {
		addr.port = ntohs(in6->sin6_port);
		memcpy(addr.ip, &in6->sin6_addr, sizeof(addr.ip));
	}
	return addr;
}

static void on_accept(struct evconnlistener *listener, evutil_socket_t fd,
		      struct sockaddr *addr, int len, void *arg)
{
	struct sockaddr_storage ss = {0};
	struct jsl_http *h = arg;

	(void)listener;
	memcpy(&ss, addr, (size_t)len);
	if (jsl_http__conn_new(h, fd, from_sockaddr(&ss)) < 0)
		h->stats.accept_errors++;
	h->shortage_logged = false;
}

/*
 * The process has no free descriptors. The listener stays readable, which would keep the
 * loop busy, so it pauses.
 */
static void on_accept_error(struct evconnlistener *listener, void *arg)
{
	const struct timeval pause = {.tv_usec = ACCEPT_RETRY_MS * 1000};
	struct jsl_http *h = arg;

	if (!h->shortage_logged)
		jsl_log_write(&h->log, JSL_LOG_WARN, "http", "accept: %s",
			      strerror(errno));
	h->shortage_logged = true;
	h->stats.accept_errors++;
	evconnlistener_disable(listener);
	event_add(h->retry, &pause);
}

static void on_retry(evutil_socket_t fd, short what, void *arg)
{
	struct jsl_http *h = arg;

	(void)fd;
	(void)what;
	if (!h->draining)
		evconnlistener_enable(h->listener);
}

static void on_idle(evutil_socket_t fd, short what, void *arg)
{
	struct jsl_http *h = arg;
	void (*drained)(void *) = h->drained;

	(void)fd;
	(void)what;
	h->drained = NULL;
	if (drained != NULL)
		drained(h->drained_arg);
}

/* This repeats, because a call that is still open may begin a stream later. */
static void on_deadline(evutil_socket_t fd, short what, void *arg)
{
	struct jsl_http *h = arg;

	(void)fd;
	(void)what;
	jsl_list_foreach_safe (it, &h->conns) {
		struct jsl_http__conn *c =
			jsl_container_of(it, struct jsl_http__conn, node);

		if (c->req.pump.is_endless)
			jsl_http__conn_free(c);
	}
}

void jsl_http_drain(struct jsl_http *h, void (*fn)(void *arg), void *arg)
{
	const struct timeval tv = {(time_t)(h->drain_ms / 1000),
				   (suseconds_t)(h->drain_ms % 1000 * 1000)};

	event_add(h->deadline, &tv);
	h->draining = true;
	h->drained = fn;
	h->drained_arg = arg;
	evconnlistener_disable(h->listener);
	jsl_list_foreach (it, &h->conns) {
		struct jsl_http__conn *c =
			jsl_container_of(it, struct jsl_http__conn, node);

		if (c->service != NULL)
			jsl_http__conn_wake(c); /* to start its idle timer */
	}
	jsl_http__check_drain(h);
}

static int start_listening(struct jsl_http *h, char *errmsg, size_t errmsg_size)
{
	unsigned int flags =
		LEV_OPT_CLOSE_ON_FREE | LEV_OPT_CLOSE_ON_EXEC | LEV_OPT_REUSEABLE;
	char text[JSL_ADDR_STR_MAX];
	struct sockaddr_storage ss;
	socklen_t len = to_sockaddr(&h->addr, &ss);
	int fd, on = 1;

	if (ss.ss_family == AF_INET6)
		flags |= LEV_OPT_BIND_IPV6ONLY;
	h->listener = evconnlistener_new_bind(h->base, on_accept, h, flags, BACKLOG,
					      (struct sockaddr *)&ss, (int)len);
	if (h->listener == NULL) {
		int r = errno != 0 ? -errno : -EINVAL;

		snprintf(errmsg, errmsg_size, "cannot listen for HTTP on %s: %s%s",
			 jsl_addr_str(&h->addr, text), jsl_strerror(r),
			 r == -EADDRINUSE
				 ? ", stop the other program or choose another port"
				 : "");
		return r;
	}
	evconnlistener_set_error_cb(h->listener, on_accept_error);
	fd = evconnlistener_get_fd(h->listener);
	/* Connections inherit this. No write waits for another one to complete it. */
	(void)setsockopt(fd, IPPROTO_TCP, TCP_NODELAY, &on, sizeof(on));
	len = sizeof(ss);
	if (getsockname(fd, (struct sockaddr *)&ss, &len) == 0)
		h->addr.port = from_sockaddr(&ss).port;
	return 0;
}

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
	return set_origins(&h->rules, opts);
}

static int set_options(struct jsl_http *h, const struct jsl_http_opts *opts)
{
	if (opts->n_routes > JSL_HTTP_ROUTES_MAX || opts->request_ms == 0 ||
	    opts->connections == 0 || opts->body_max == 0 ||
	    (opts->tls_cert == NULL) != (opts->tls_key == NULL) ||
	    (opts->token_file != NULL && opts->read_tokens == NULL))
		return -EINVAL;
	h->base = opts->base;
	h->log = opts->log;
	h->addr = opts->addr;
	set_capacities(h->ledger->capacity, opts->connections, opts->streams);
	h->drain_ms = opts->drain_ms;
	h->on_bound = opts->on_bound;
	h->request_us = opts->request_ms * 1000;
	h->request_tv.tv_sec = (time_t)(opts->request_ms / 1000);
	h->request_tv.tv_usec = (suseconds_t)(opts->request_ms % 1000 * 1000);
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

	h->retry = evtimer_new(h->base, on_retry, h);
	h->idle = event_new(h->base, -1, 0, on_idle, h);
	h->deadline = event_new(h->base, -1, EV_PERSIST, on_deadline, h);
	common = event_base_init_common_timeout(h->base, &h->request_tv);
	if (h->retry == NULL || h->idle == NULL || h->deadline == NULL)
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
		r = start_listening(h, errmsg, errmsg_size);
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
	if (h->listener != NULL)
		evconnlistener_free(h->listener);
	jsl_list_foreach_safe (it, &h->conns)
		jsl_http__conn_free(jsl_container_of(it, struct jsl_http__conn, node));
	jsl_ledger_deinit(&h->own_ledger);
	if (h->retry != NULL)
		event_free(h->retry);
	if (h->idle != NULL)
		event_free(h->idle);
	if (h->deadline != NULL)
		event_free(h->deadline);
	jsl_http__tls_drop(h);
	for (size_t i = 0; i < h->rules.n_origins; i++)
		free(h->rules.origins[i]);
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

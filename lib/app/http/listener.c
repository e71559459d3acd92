/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The listening socket of a server. It may come from the previous process, with the
 * clients that have connected during a restart.
 */

#include "config.h"

#include <errno.h>
#include <event2/listener.h>
#include <fcntl.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <stdio.h>
#include <string.h>

#include <jsl/err.h>

#include "app/http/http_int.h"
#include "base/cleanup.h"
#include "base/log.h"

#define ACCEPT_RETRY_MS 100
#define BACKLOG		4096 /* it holds all clients that connect during a restart */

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
	evconnlistener_enable(h->listener);
}

/* The result is all zero unless @fd listens. */
static struct jsl_addr listening_addr(int fd)
{
	struct sockaddr_storage ss;
	int listens = 0;
	socklen_t len = sizeof(ss), flag_len = sizeof(listens);

	memset(&ss, 0, sizeof(ss));
	if (getsockopt(fd, SOL_SOCKET, SO_ACCEPTCONN, &listens, &flag_len) < 0 ||
	    !listens || getsockname(fd, (struct sockaddr *)&ss, &len) < 0)
		return (struct jsl_addr){0};
	return from_sockaddr(&ss);
}

static struct evconnlistener *adopt(struct jsl_http *h, int inherited, unsigned int flags)
{
	jsl_autoclose int fd = fcntl(inherited, F_DUPFD_CLOEXEC, 0);
	struct evconnlistener *listener;

	if (fd < 0 || evutil_make_socket_nonblocking(fd) < 0)
		return NULL;
	listener = evconnlistener_new(h->base, on_accept, h, flags, BACKLOG, fd);
	if (listener != NULL)
		(void)jsl_steal_fd(&fd);
	return listener;
}

/* Returns NULL with errno. */
static struct evconnlistener *new_listener(struct jsl_http *h, int inherited)
{
	unsigned int flags =
		LEV_OPT_CLOSE_ON_FREE | LEV_OPT_CLOSE_ON_EXEC | LEV_OPT_REUSEABLE;
	struct sockaddr_storage ss;
	socklen_t len = to_sockaddr(&h->addr, &ss);

	if (inherited >= 0) {
		struct jsl_addr addr = listening_addr(inherited);

		if (jsl_addr_equal(&addr, &h->addr))
			return adopt(h, inherited, flags);
		/* This frees the port although another process still has the socket. */
		(void)shutdown(inherited, SHUT_RDWR);
	}
	if (ss.ss_family == AF_INET6)
		flags |= LEV_OPT_BIND_IPV6ONLY;
	return evconnlistener_new_bind(h->base, on_accept, h, flags, BACKLOG,
				       (struct sockaddr *)&ss, (int)len);
}

int jsl_http__listen(struct jsl_http *h, int inherited, char *errmsg, size_t errmsg_size)
{
	char text[JSL_ADDR_STR_MAX];
	int on = 1;

	h->retry = evtimer_new(h->base, on_retry, h);
	if (h->retry == NULL)
		return -ENOMEM;
	h->listener = new_listener(h, inherited);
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
	/* Connections inherit this. No write waits for another one to complete it. */
	(void)setsockopt(jsl_http_listener(h), IPPROTO_TCP, TCP_NODELAY, &on, sizeof(on));
	h->addr.port = listening_addr(jsl_http_listener(h)).port;
	return 0;
}

int jsl_http_listener(const struct jsl_http *h)
{
	return evconnlistener_get_fd(h->listener);
}

void jsl_http_close(struct jsl_http *h)
{
	if (h->listener != NULL)
		evconnlistener_free(jsl_steal(&h->listener));
	if (h->retry != NULL)
		event_free(jsl_steal(&h->retry));
}

/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * A UDP socket; see udp.h. Datagrams are received in batches into memory on the
 * stack: an idle socket has no buffers.
 */

#include "config.h"

#include <errno.h>
#include <netinet/in.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>

#include <event2/event.h>

#include "base/cleanup.h"
#include "io/release.h"
#include "io/sock.h"
#include "io/udp.h"

#define BATCH	    16 /* datagrams per system call */
#define BATCHES_MAX 8  /* per wake-up, so that other events get their turn */

struct jsl_io_udp {
	int fd;
	int family;
	struct jsl_addr source; /* port 0: the kernel chooses the source */
	struct event *ev;
	jsl_io_udp_fn fn;
	void *arg;
	bool busy;  /* callbacks are running */
	bool freed; /* by one of them */
	struct jsl_io_udp_stats stats;
};

struct batch {
	struct mmsghdr msgs[BATCH];
	struct iovec iov[BATCH];
	struct sockaddr_storage from[BATCH];
	uint8_t data[BATCH][JSL_IO_UDP_DATA_MAX];
};

static int receive(struct jsl_io_udp *u, struct batch *b)
{
	int n;

	for (size_t i = 0; i < BATCH; i++) {
		b->iov[i] = (struct iovec){b->data[i], sizeof(b->data[i])};
		b->from[i].ss_family = AF_UNSPEC;
		b->msgs[i] =
			(struct mmsghdr){.msg_hdr = {.msg_name = &b->from[i],
						     .msg_namelen = sizeof(b->from[i]),
						     .msg_iov = &b->iov[i],
						     .msg_iovlen = 1}};
	}
	n = recvmmsg(u->fd, b->msgs, BATCH, MSG_DONTWAIT, NULL);
	return n < 0 ? -errno : n;
}

static void deliver(struct jsl_io_udp *u, const struct batch *b, int n)
{
	for (int i = 0; i < n && !u->freed; i++) {
		struct jsl_addr from = jsl_io__from_sockaddr(&b->from[i]);

		if (b->msgs[i].msg_hdr.msg_flags & MSG_TRUNC) {
			u->stats.too_long++;
			continue;
		}
		u->stats.received++;
		u->fn(u->arg, &from, b->data[i], b->msgs[i].msg_len);
	}
}

static void receive_batches(struct jsl_io_udp *u)
{
	struct batch b;

	for (int i = 0; i < BATCHES_MAX && !u->freed; i++) {
		int n = receive(u, &b);

		if (n == -EAGAIN || n == -EINTR)
			return;
		if (n < 0)
			u->stats.receive_failed++; /* this has cleared the error */
		else
			deliver(u, &b, n);
		if (n >= 0 && n < BATCH)
			return;
	}
}

static void on_readable(evutil_socket_t fd, short what, void *arg)
{
	struct jsl_io_udp *u = arg;

	(void)fd;
	(void)what;
	u->busy = true;
	receive_batches(u);
	u->busy = false;
	if (u->freed)
		free(u);
}

int jsl_io_udp_new(struct jsl_io_udp **ret_u, struct event_base *base,
		   const struct jsl_addr *addr, jsl_io_udp_fn fn, void *arg)
{
	jsl_autoclose int fd = -1;
	struct jsl_io_udp *u;
	int r;

	fd = jsl_io__socket(addr, SOCK_DGRAM);
	if (fd < 0)
		return fd;
	r = jsl_io__bind(fd, addr);
	if (r < 0)
		return r;
	u = calloc(1, sizeof(*u));
	if (u == NULL)
		return -ENOMEM;
	u->ev = event_new(base, fd, EV_READ | EV_PERSIST, on_readable, u);
	if (u->ev == NULL || event_add(u->ev, NULL) < 0) {
		jsl_io_event_free(u->ev);
		free(u);
		return -ENOMEM;
	}
	u->fd = jsl_steal_fd(&fd);
	u->family = jsl_io__family(addr);
	u->fn = fn;
	u->arg = arg;
	*ret_u = u;
	return 0;
}

void jsl_io_udp_free(struct jsl_io_udp *u)
{
	if (u == NULL)
		return;
	event_free(u->ev);
	close(u->fd);
	u->freed = true;
	if (!u->busy)
		free(u);
}

struct jsl_addr jsl_io_udp_addr(const struct jsl_io_udp *u)
{
	return jsl_io__bound(u->fd);
}

bool jsl_io_udp_is_local(const struct jsl_addr *addr)
{
	struct jsl_addr any_port = *addr;
	jsl_autoclose int fd = jsl_io__socket(addr, SOCK_DGRAM);

	any_port.port = 0;
	return fd >= 0 && jsl_io__bind(fd, &any_port) == 0;
}

void jsl_io_udp_set_source(struct jsl_io_udp *u, const struct jsl_addr *source)
{
	if (jsl_io_udp_is_local(source))
		u->source = *source;
}

/* Adds the source to @msg, if it can reach @to. An IPv6 socket has the IPv4 addresses,
 * too. */
static void put_source(const struct jsl_io_udp *u, const struct jsl_addr *to,
		       struct msghdr *msg)
{
	struct cmsghdr *c = msg->msg_control;
	struct in6_pktinfo in6 = {0};
	struct in_pktinfo in = {0};
	bool v4 = u->family == AF_INET;

	if (u->source.port == 0 || jsl_io__family(to) != jsl_io__family(&u->source)) {
		msg->msg_control = NULL;
		msg->msg_controllen = 0;
		return;
	}
	memcpy(&in.ipi_spec_dst, u->source.ip + 12, sizeof(in.ipi_spec_dst));
	memcpy(&in6.ipi6_addr, u->source.ip, sizeof(in6.ipi6_addr));
	memset(c, 0, CMSG_SPACE(sizeof(in6)));
	c->cmsg_level = v4 ? IPPROTO_IP : IPPROTO_IPV6;
	c->cmsg_type = v4 ? IP_PKTINFO : IPV6_PKTINFO;
	c->cmsg_len = CMSG_LEN(v4 ? sizeof(in) : sizeof(in6));
	memcpy(CMSG_DATA(c), v4 ? (void *)&in : (void *)&in6,
	       v4 ? sizeof(in) : sizeof(in6));
	msg->msg_controllen = CMSG_SPACE(v4 ? sizeof(in) : sizeof(in6));
}

void jsl_io_udp_send(struct jsl_io_udp *u, const struct jsl_addr *to, const void *data,
		     size_t len)
{
	union {
		struct cmsghdr head;
		uint8_t space[CMSG_SPACE(sizeof(struct in6_pktinfo))];
	} control;
	struct sockaddr_storage ss;
	int ss_len = jsl_io__to_sockaddr(to, u->family, &ss);
	struct iovec iov = {(void *)data, len};
	struct msghdr msg = {.msg_name = &ss,
			     .msg_namelen = (socklen_t)ss_len,
			     .msg_iov = &iov,
			     .msg_iovlen = 1,
			     .msg_control = &control};

	put_source(u, to, &msg);
	if (ss_len < 0 || sendmsg(u->fd, &msg, MSG_DONTWAIT | MSG_NOSIGNAL) < 0)
		u->stats.send_failed++;
	else
		u->stats.sent++;
}

void jsl_io_udp_stats(const struct jsl_io_udp *u, struct jsl_io_udp_stats *ret_stats)
{
	*ret_stats = u->stats;
}

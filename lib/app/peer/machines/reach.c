/* SPDX-License-Identifier: BSD-2-Clause */
/* Tests both directions over TCP and UDP; see reach.h. */

#include "config.h"

#include <string.h>

#include <event2/event.h>

#include <jsl/err.h>

#include "app/daemon/daemon.h"
#include "app/peer/machines/answers.h"
#include "app/peer/machines/reach.h"
#include "base/util.h"
#include "io/listener.h"
#include "io/udp.h"
#include "protocol/echo.h"

#define ROUNDS	 20
#define ROUND_US 200000

/* An address of this machine, or of a member. */
struct path {
	struct jsl_addr addr;
	bool has_tcp, has_udp;
	struct jsl_io_udp *udp;
	struct jsl_io_listener *listener; /* at an own address */
	struct jsl_io_link *link;	  /* to a member */
};

struct check {
	const char *program;
	struct path
		paths[CHANNEL_ADDRESSES + ANSWER_MEMBERS_MAX]; /* the own ones first */
	size_t n;
};

static void on_datagram(void *arg, const struct jsl_addr *from, const void *data,
			size_t len)
{
	(void)from;
	((struct path *)arg)->has_udp |= jsl_echo_is(JSL_ECHO_REPLY, data, len);
}

static void on_accepted(void *arg, struct jsl_io_link *l)
{
	((struct path *)arg)->has_tcp = true;
	jsl_io_link_free(l);
}

static void on_connected(void *arg, struct jsl_io_link *l)
{
	((struct path *)arg)->link = NULL;
	on_accepted(arg, l);
}

static void on_closed(void *arg, struct jsl_io_link *l, enum jsl_io_link_end end, int err)
{
	(void)end;
	(void)err;
	((struct path *)arg)->link = NULL;
	jsl_io_link_free(l);
}

static int open_own(struct check *c, struct event_base *base, const struct jsl_addr *addr)
{
	struct jsl_io_listener_opts opts = JSL_IO_LISTENER_OPTS_INIT;
	struct path *p = &c->paths[c->n++];
	char text[JSL_ADDR_STR_MAX];
	int r;

	p->addr = opts.addr = *addr;
	opts.link.base = base;
	opts.link.callbacks.closed = on_closed;
	opts.fn = on_accepted;
	opts.arg = p;
	r = jsl_io_listener_new(&p->listener, &opts);
	if (r == 0)
		r = jsl_io_udp_new(&p->udp, base, addr, on_datagram, p);
	if (r == 0)
		return 0;
	return daemon_fail(
		c->program,
		"cannot listen at %s: %s. Stop the process that uses this port, "
		"or choose another address of this machine",
		jsl_addr_str(addr, text), jsl_strerror(r));
}

/* A failure here counts as a closed path. */
static void open_member(struct check *c, struct event_base *base, const char *address)
{
	struct jsl_io_link_opts opts = JSL_IO_LINK_OPTS_INIT;
	struct jsl_addr from = c->paths[0].addr;
	struct path *p = &c->paths[c->n];

	if (jsl_addr_parse(&p->addr, address) < 0)
		return;
	c->n++;
	from.port = 0;
	opts.base = base;
	opts.callbacks = (struct jsl_io_link_callbacks){on_connected, NULL, on_closed};
	opts.arg = p;
	(void)jsl_io_link_connect(&p->link, &p->addr, &opts);
	(void)jsl_io_udp_new(&p->udp, base, &from, on_datagram, p);
}

/* Returns true when all paths are open. */
static bool run_round(struct check *c, struct channel *channel, Enroll__Request probe)
{
	const struct timeval pause = {.tv_usec = ROUND_US};
	bool are_open = true;

	for (size_t i = CHANNEL_ADDRESSES; i < c->n; i++)
		if (c->paths[i].udp != NULL)
			jsl_io_udp_send(c->paths[i].udp, &c->paths[i].addr,
					JSL_ECHO_REQUEST, JSL_ECHO_LEN);
	jsl_store_release(channel_ask(channel, probe));
	if (event_base_loopexit(channel->base, &pause) == 0)
		(void)event_base_dispatch(channel->base);
	for (size_t i = 0; i < c->n; i++)
		are_open &= c->paths[i].has_tcp && c->paths[i].has_udp;
	return are_open;
}

static int report(const struct check *c)
{
	char text[JSL_ADDR_STR_MAX];
	int status = 0;

	for (size_t i = 0; i < c->n; i++) {
		const struct path *p = &c->paths[i];

		if (p->has_tcp && p->has_udp)
			continue;
		status = daemon_fail(
			c->program,
			"%s at %s over %s: allow port %u for TCP and UDP between all "
			"machines in the firewalls",
			i < CHANNEL_ADDRESSES ? "the cluster cannot reach this machine"
					      : "this machine cannot reach the peer",
			jsl_addr_str(&p->addr, text),
			p->has_tcp   ? "UDP"
			: p->has_udp ? "TCP"
				     : "TCP or UDP",
			p->addr.port);
	}
	return status;
}

int reach_check(const char *program, struct channel *channel, Enroll__Request probe,
		const struct jsl_addr own[CHANNEL_ADDRESSES], const Enroll__Reply *hello)
{
	char texts[CHANNEL_ADDRESSES][JSL_ADDR_STR_MAX], *addresses[CHANNEL_ADDRESSES];
	struct check c = {.program = program};
	int status = 0;

	probe.kind = ENROLL__REQUEST__KIND__PROBE;
	probe.addresses = addresses;
	probe.n_addresses = CHANNEL_ADDRESSES;
	for (size_t i = 0; status == 0 && i < CHANNEL_ADDRESSES; i++) {
		addresses[i] = (char *)jsl_addr_str(&own[i], texts[i]);
		status = open_own(&c, channel->base, &own[i]);
	}
	for (size_t i = 0;
	     status == 0 && i < jsl_min(hello->n_members, ANSWER_MEMBERS_MAX); i++)
		open_member(&c, channel->base, hello->members[i]);
	for (int i = 0; status == 0 && i < ROUNDS && !run_round(&c, channel, probe); i++)
		continue;
	if (status == 0)
		status = report(&c);
	for (size_t i = 0; i < c.n; i++) {
		jsl_io_udp_free(c.paths[i].udp);
		jsl_io_listener_free(c.paths[i].listener);
		jsl_io_link_free(c.paths[i].link);
	}
	return status;
}

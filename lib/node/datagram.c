/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The datagrams of a node. With a secret they are encrypted. A received datagram is
 * checked as far as possible before a core sees it.
 */

#include <string.h>

#include <jsl/err.h>

#include "gossip/gossip_int.h"
#include "base/clock.h"
#include "node/node_int.h"
#include "protocol/echo.h"

void jsl_node__datagram_send(struct jsl_node *n, const struct jsl_addr *to,
			     struct jsl_wire_datagram *d)
{
	uint8_t clear[JSL_WIRE_DATAGRAM_MAX], sealed[JSL_WIRE_SEAL_MAX], *data = clear;
	size_t len;
	int r;

	if (to->port == 0)
		return; /* its name has not been looked up yet */
	memcpy(d->cluster, n->tag, sizeof(d->cluster));
	r = jsl_wire_datagram_encode(d, clear, sizeof(clear), &len);
	if (r < 0)
		return;
	if (n->seal != NULL) {
		r = jsl_wire_seal_close(n->seal, jsl_now_us(), to, clear, len, sealed,
					&len);
		data = sealed;
	}
	if (r < 0) { /* the node cannot send any more; a restart gives it a new key */
		jsl_node__fatal(n, r, "cannot encrypt datagrams");
		return;
	}
	n->stats.datagrams_out++;
	jsl_io_udp_send(n->udp, to, data, len);
}

static enum jsl_node_cause check_gossip(const struct jsl_gossip_message *m)
{
	if (m->boot > JSL_GOSSIP__BOOT_MAX)
		return JSL_NODE_EPOCH;
	for (size_t i = 0; i < m->n_news; i++)
		if (m->news[i].boot > JSL_GOSSIP__BOOT_MAX)
			return JSL_NODE_EPOCH;
	return JSL_NODE_CAUSES;
}

/* The cause for the error with which a core refused @d. JSL_E_LIMIT is a number out of
 * range. */
static enum jsl_node_cause refusal_cause(const struct jsl_node *n, int err,
					 const struct jsl_wire_datagram *d)
{
	bool election = d->body == JSL_WIRE_ELECTION;

	if (err == JSL_E_LIMIT)
		return election ? JSL_NODE_EPOCH : JSL_NODE_INCARNATION;
	/* The sender has this node's list of voters, and is not in it. */
	if (err == JSL_E_CONFIG && election &&
	    memcmp(d->election.config_hash, n->config_hash, sizeof(n->config_hash)) == 0)
		return JSL_NODE_STRANGER;
	return jsl_node__cause_of(err);
}

static void deliver(struct jsl_node *n, struct jsl_wire_datagram *d,
		    const struct jsl_addr *from)
{
	struct jsl_cluster_event ev = {.type = JSL_CLUSTER_EV_GOSSIP,
				       .gossip = &d->gossip};
	bool election = d->body == JSL_WIRE_ELECTION;
	enum jsl_node_cause cause;
	int r;

	if ((election ? d->election.from : d->gossip.from) == n->id)
		cause = JSL_NODE_DUPLICATE;
	else
		cause = election ? JSL_NODE_CAUSES : check_gossip(&d->gossip);
	if (cause != JSL_NODE_CAUSES) {
		jsl_node__refuse_datagram(n, cause, from);
		/* Gossip decides which of the two nodes with this id must stop. */
		if (cause != JSL_NODE_DUPLICATE || election)
			return;
	}
	jsl_node__log_received(n, d, from);
	if (election) {
		ev.type = JSL_CLUSTER_EV_ELECTION;
		ev.election = &d->election;
		ev.stamp = d->stamp;
	} else {
		d->gossip.from_addr = *from;
	}
	r = jsl_node__step(n, &ev);
	if (r < 0)
		jsl_node__refuse_datagram(n, refusal_cause(n, r, d), from);
}

/* The body repeats the sender's id, so that a node that has the secret cannot speak
 * for another. */
static int check_sender(const struct jsl_wire_datagram *d,
			const struct jsl_wire_opened *o)
{
	uint64_t id = d->body == JSL_WIRE_ELECTION ? d->election.from : d->gossip.from;
	uint64_t boot = d->body == JSL_WIRE_ELECTION ? d->election.boot : d->gossip.boot;

	return id == o->id && boot == o->boot ? 0 : JSL_E_FORGED;
}

/* Returns 0, or the result of opening or decoding the datagram. */
static int open_sealed(struct jsl_node *n, const struct jsl_addr *from, const void *data,
		       size_t len, struct jsl_wire_datagram *d)
{
	struct jsl_wire_opened o;
	int r = jsl_wire_seal_open(n->seal, jsl_now_us(), from, data, len, &o);

	if (o.reply_len > 0) {
		n->stats.datagrams_out++;
		jsl_io_udp_send(n->udp, from, o.reply, o.reply_len);
	}
	if (r == 0) {
		r = jsl_wire_datagram_decode(o.clear, o.len, n->tag, d);
		if (r == 0)
			r = check_sender(d, &o);
	}
	return r;
}

void jsl_node__datagram_receive(void *arg, const struct jsl_addr *from, const void *data,
				size_t len)
{
	struct jsl_node *n = arg;
	struct jsl_wire_datagram d;
	int r;

	n->stats.datagrams_in++;
	if (jsl_echo_is(JSL_ECHO_REQUEST, data, len)) {
		n->stats.datagrams_out++;
		jsl_io_udp_send(n->udp, from, JSL_ECHO_REPLY, JSL_ECHO_LEN);
		return;
	}
	r = n->seal != NULL ? open_sealed(n, from, data, len, &d)
			    : jsl_wire_datagram_decode(data, len, n->tag, &d);
	if (r == 0)
		deliver(n, &d, from);
	else if (r != JSL_WIRE_HELLO_CAME)
		jsl_node__refuse_datagram(n,
					  r == JSL_WIRE_UNKNOWN ? JSL_NODE_UNKNOWN
								: jsl_node__cause_of(r),
					  from);
}

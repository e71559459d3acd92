/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_PEER_MACHINES_CHANNEL_H
#define JSL_PEER_MACHINES_CHANNEL_H

/*
 * Connections to the enrollment port of a peer (M2). They use TLS with a pre-shared key,
 * so both sides have proved that they know the key before a message is sent. An
 * invitation has a key, and so does each secret of the cluster.
 */

#include "app/store/model/codec.h"
#include "enroll.pb-c.h"
#include "io/link.h"
#include "io/tls.h"

#define CHANNEL_ADDRESSES 2 /* of a machine: its peer and its gateway */

/** The enrollment port of the peer at @addr. */
static inline struct jsl_addr channel_port(struct jsl_addr addr)
{
	addr.port++;
	return addr;
}

/** Derives the key for an invitation's key or a secret. Returns 0 or -errno. */
int channel_key(struct jsl_io_tls_key *ret_key, struct jsl_bytes secret);

/** Returns 0 or -errno. */
int channel_send(struct jsl_io_link *l, const ProtobufCMessage *message);

struct channel {
	struct event_base *base;
	struct jsl_addr to;
	struct jsl_io_tls_key key;
	enum jsl_io_link_end end; /* of the last connection without a reply */
};

/** Sends @request, and runs the loop until it has the reply (given). NULL: see c->end. */
Enroll__Reply *channel_ask(struct channel *c, Enroll__Request request);

#endif

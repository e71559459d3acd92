/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_WIRE_DATAGRAM_H
#define JSL_WIRE_DATAGRAM_H

/*
 * Datagrams between nodes: an election or a gossip message, with its sender.
 *
 *	'J' 'S' version key | cluster tag (8) | body: protobuf Datagram
 *
 * @key is 0. A sealed datagram has another key and a longer header; see seal.h. Decoding
 * uses no heap, and the limits below bound its memory for any input.
 */

#include <jsl/api.h>
#include <jsl/election.h>
#include <jsl/gossip.h>

#include "protocol/stamp.h"

/*
 * The versions of datagrams and frames that this node understands. Connections agree on a
 * version by their HELLO. Datagrams are sent in the lowest one, because the receiver may
 * be an older node. A release may raise the maximum; it must keep the minimum, or it
 * could not share a cluster with the previous release.
 */
#define JSL_WIRE_VERSION_MIN 1
#define JSL_WIRE_VERSION_MAX 1

#define JSL_WIRE_CLUSTER_LEN	      8
#define JSL_WIRE_DATAGRAM_HEADER      12
#define JSL_WIRE_DATAGRAM_MAX	      1128 /* sent; 1200 bytes when sealed */
#define JSL_WIRE_DATAGRAM_RECEIVE_MAX 1500 /* accepted */

/**
 * Positive result of decoding: a kind of message that only newer nodes know. Count and
 * drop it.
 */
#define JSL_WIRE_UNKNOWN 1

enum jsl_wire_body {
	JSL_WIRE_ELECTION = 1,
	JSL_WIRE_GOSSIP,
};

/**
 * One datagram. After decoding, gossip.news points to @news in the same object, so do not
 * copy the object.
 */
struct jsl_wire_datagram {
	uint8_t cluster[JSL_WIRE_CLUSTER_LEN]; /* the first bytes of SHA-256(name) */
	enum jsl_wire_body body;
	union {
		struct jsl_election_message election;
		struct jsl_gossip_message gossip;
	};
	struct jsl_stamp stamp;				   /* of an election message */
	struct jsl_gossip_entry news[JSL_GOSSIP_NEWS_MAX]; /* filled in by decoding */
};

/**
 * Encode @d into @buf of @size bytes. The message has the sender and its boot. Gossip's
 * @to and @from_addr are not sent.
 *
 * Returns 0 with *@ret_len; JSL_E_LIMIT: more than min(@size, JSL_WIRE_DATAGRAM_MAX)
 * bytes.
 */
int jsl_wire_datagram_encode(const struct jsl_wire_datagram *d, void *buf, size_t size,
			     size_t *ret_len);

/**
 * Returns how many entries of @m, from the first on, fit into one datagram with the rest
 * of @m. The others need further messages.
 */
size_t jsl_wire_gossip_fit(const struct jsl_gossip_message *m);

/**
 * Decode a received datagram. @cluster is the tag of this node's cluster. The caller
 * fills in gossip's @from_addr.
 *
 * Returns 0 with *@ret_d; JSL_WIRE_UNKNOWN (positive); JSL_E_VERSION: an unknown version;
 * JSL_E_CLUSTER; JSL_E_SEALED; JSL_E_LIMIT: too long, or too many entries;
 * JSL_E_MALFORMED.
 */
int jsl_wire_datagram_decode(const void *data, size_t len,
			     const uint8_t cluster[JSL_WIRE_CLUSTER_LEN],
			     struct jsl_wire_datagram *ret_d);

/* The first bytes, which sealed datagrams share. The check accepts any key. */
void jsl_wire__put_header(uint8_t *buf, uint8_t key, const uint8_t *cluster);
int jsl_wire__check_header(const uint8_t *data, size_t len, const uint8_t *cluster);

#endif

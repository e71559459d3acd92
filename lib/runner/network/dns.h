/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_RUNNER_NETWORK_DNS_H
#define JSL_RUNNER_NETWORK_DNS_H

/*
 * The DNS messages of a sandbox's resolver (RFC 1035): a query with one question, and its
 * response. Every response fits into a plain datagram, so neither TCP nor EDNS is needed.
 * All functions are pure, and allocate nothing.
 */

#include <arpa/nameser.h>
#include <stdbool.h>

#include "io/resolve.h"

struct jsl_runner__dns_query {
	uint8_t wire[NS_HFIXEDSZ + NS_MAXCDNAME + NS_QFIXEDSZ]; /* header and question */
	size_t len;
	int family; /* AF_INET for the type A, AF_INET6 for AAAA, or else AF_UNSPEC */
	/* Printable ASCII with the escapes of zone files, cut to this size. */
	char name[JSL_IO_HOST_MAX];
};

struct jsl_runner__dns_answer {
	ns_rcode code;
	struct jsl_addr addrs[JSL_IO_FOUND_MAX]; /* of both families */
	size_t n;
};

/** Returns false if the @len @bytes are no query, and therefore get no response. */
bool jsl_runner__dns_decode(struct jsl_runner__dns_query *ret_q, const uint8_t *bytes,
			    size_t len);

/**
 * Add to the empty @answer the addresses of @found that "*" allows and the worker can
 * reach. Returns NULL, or the kind of an address that "*" does not allow (static).
 */
const char *jsl_runner__dns_select(struct jsl_runner__dns_answer *answer,
				   const struct jsl_io_found *found);

/** Write the response with the addresses of the family of @q. Returns its length. */
size_t jsl_runner__dns_encode(const struct jsl_runner__dns_query *q,
			      const struct jsl_runner__dns_answer *answer,
			      uint8_t ret_bytes[NS_PACKETSZ]);

#endif

/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_BASE_SUBNET_H
#define JSL_BASE_SUBNET_H

/* A range of IP addresses. As in struct jsl_addr, IPv4 is the range ::ffff:0:0/96. */

#include <string.h>

#include <jsl/addr.h>

#define JSL_SUBNET_IPV4_BITS 96 /* of the prefix that all IPv4 addresses share */

struct jsl_subnet {
	uint8_t prefix[16];
	uint8_t bits;
};

static inline bool jsl_subnet_contains(const struct jsl_subnet *net,
				       const struct jsl_addr *addr)
{
	size_t bytes = net->bits / 8, rest = net->bits % 8;

	return memcmp(addr->ip, net->prefix, bytes) == 0 &&
	       (rest == 0 || (addr->ip[bytes] ^ net->prefix[bytes]) >> (8 - rest) == 0);
}

#endif

/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The check of addresses; see reach.h. An address is public unless it is in one of IANA's
 * special ranges (RFC 6890). A struct jsl_addr has ::ffff:a.b.c.d for a.b.c.d, so the
 * rows of IPv4 also cover that spelling. Ranges of IPv6 that lead to an IPv4 address
 * through a translator or a tunnel are refused as a whole.
 */

#include <string.h>

#include "base/subnet.h"
#include "base/util.h"
#include "spec/reach.h"

#define V4(bits, ...) {{[10] = 0xff, 0xff, __VA_ARGS__}, JSL_SUBNET_IPV4_BITS + (bits)}
#define V6(bits, ...) {{__VA_ARGS__}, (bits)}

static const char loopback[] = "a loopback address";
static const char private[] = "a private address";
static const char link_local[] = "a link-local address";
static const char special[] = "an address for special purposes";

/* The first row that matches decides. */
static const struct range {
	struct jsl_subnet net;
	const char *kind; /* NULL: public */
} ranges[] = {
	{V4(8, 0), special}, /* this network */
	{V4(8, 10), private},
	{V4(10, 100, 64), private}, /* behind a carrier's NAT */
	{V4(8, 127), loopback},
	{V4(32, 168, 63, 129, 16), special}, /* the host of a machine in Azure */
	{V4(16, 169, 254), link_local},
	{V4(12, 172, 16), private},
	{V4(24, 192, 0, 0), special},	/* protocols of the IETF */
	{V4(24, 192, 0, 2), special},	/* documentation */
	{V4(24, 192, 88, 99), special}, /* relays of 6to4 */
	{V4(16, 192, 168), private},
	{V4(15, 198, 18), special},	 /* benchmarks */
	{V4(24, 198, 51, 100), special}, /* documentation */
	{V4(24, 203, 0, 113), special},	 /* documentation */
	{V4(3, 224), special},		 /* multicast, reserved and broadcast */
	{V4(0, 0), NULL},

	{V6(128, [15] = 1), loopback},
	{V6(7, 0xfc), private},
	{V6(10, 0xfe, 0x80), link_local},
	{V6(23, 0x20, 0x01), special}, /* protocols of the IETF, with Teredo */
	{V6(32, 0x20, 0x01, 0x0d, 0xb8), special}, /* documentation */
	{V6(16, 0x20, 0x02), special},		   /* 6to4 */
	{V6(20, 0x3f, 0xff), special},		   /* documentation */
	{V6(3, 0x20), NULL},			   /* global unicast */
};

static const char *kind_of(const struct jsl_addr *addr)
{
	for (size_t i = 0; i < JSL_COUNT(ranges); i++)
		if (jsl_subnet_contains(&ranges[i].net, addr))
			return ranges[i].kind;
	return special; /* such as multicast, and the prefixes of NAT64 */
}

const char *jsl_reach_refusal(const struct jsl_reach *reach)
{
	const char *kind = kind_of(&reach->addr);

	if (reach->reserved)
		return "a port of a node of the cluster";
	if (reach->grant == JSL_GRANT_NAMED)
		return NULL;
	if (reach->grant != JSL_GRANT_PUBLIC)
		return "an address that the operator has not allowed";
	return kind == NULL && reach->own ? "an address of the worker" : kind;
}

bool jsl_reach_is_node(const struct jsl_addr *to, bool own, const struct jsl_addr *addrs,
		       size_t n)
{
	bool has_ip = own || jsl_addr_is_loopback(to) || jsl_addr_is_any(to);
	bool has_port = false;

	for (size_t i = 0; i < n; i++) {
		has_ip = has_ip || memcmp(addrs[i].ip, to->ip, sizeof(to->ip)) == 0;
		has_port = has_port || addrs[i].port == to->port;
	}
	return has_ip && has_port;
}

/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The DNS messages of a sandbox's resolver; see dns.h. The C library parses the name,
 * which is the only part without a fixed size. The bytes after the question are ignored.
 */

#include "config.h"

#include <assert.h>
#include <resolv.h>
#include <string.h>

#include "io/sock.h"
#include "runner/network/dns.h"
#include "spec/reach.h"

#define TTL_S		    30 /* getaddrinfo() hides the real one; this is Java's own default */
#define POINTER_TO_QUESTION (NS_CMPRSFLGS << 8 | NS_HFIXEDSZ)
#define RECORD_MAX	    (NS_INT16SZ + NS_RRFIXEDSZ + NS_IN6ADDRSZ) /* bytes */

_Static_assert(sizeof(HEADER) == NS_HFIXEDSZ, "the struct has the layout of the wire");
_Static_assert(NS_HFIXEDSZ + NS_MAXCDNAME + NS_QFIXEDSZ + JSL_IO_FOUND_MAX * RECORD_MAX <=
		       NS_PACKETSZ,
	       "no response is truncated");

static int family_of(const uint8_t type_and_class[NS_QFIXEDSZ])
{
	static const uint8_t a[] = {0, ns_t_a, 0, ns_c_in};
	static const uint8_t aaaa[] = {0, ns_t_aaaa, 0, ns_c_in};

	if (memcmp(type_and_class, a, sizeof(a)) == 0)
		return AF_INET;
	return memcmp(type_and_class, aaaa, sizeof(aaaa)) == 0 ? AF_INET6 : AF_UNSPEC;
}

bool jsl_runner__dns_decode(struct jsl_runner__dns_query *ret_q, const uint8_t *bytes,
			    size_t len)
{
	char name[NS_MAXDNAME];
	HEADER head;
	size_t end;
	int n;

	if (len <= sizeof(head))
		return false;
	memcpy(&head, bytes, sizeof(head));
	if (head.qr || head.opcode != ns_o_query || ntohs(head.qdcount) != 1)
		return false;
	n = dn_expand(bytes, bytes + len, bytes + sizeof(head), name, sizeof(name));
	if (n < 0)
		return false;
	end = sizeof(head) + (size_t)n + NS_QFIXEDSZ;
	if (end > len || end > sizeof(ret_q->wire))
		return false;
	*ret_q = (struct jsl_runner__dns_query){
		.len = end, .family = family_of(bytes + end - NS_QFIXEDSZ)};
	memcpy(ret_q->wire, bytes, end);
	memcpy(ret_q->name, name, strnlen(name, sizeof(ret_q->name) - 1));
	return true;
}

const char *jsl_runner__dns_select(struct jsl_runner__dns_answer *answer,
				   const struct jsl_io_found *found)
{
	const char *refused = NULL;

	for (size_t i = 0; i < found->n; i++) {
		const char *kind = jsl_reach_refusal(&(struct jsl_reach){
			.addr = found->addrs[i],
			.grant = JSL_GRANT_PUBLIC,
			.own = found->routes[i] == JSL_IO_ROUTE_LOCAL});

		if (kind != NULL)
			refused = kind;
		else if (found->routes[i] == JSL_IO_ROUTE_REMOTE)
			answer->addrs[answer->n++] = found->addrs[i];
	}
	return refused;
}

/* Returns the end of the record. */
static uint8_t *put_record(uint8_t *at, const struct jsl_addr *addr)
{
	bool is_ipv4 = jsl_io__family(addr) == AF_INET;
	uint8_t size = is_ipv4 ? NS_INADDRSZ : NS_IN6ADDRSZ;
	const uint16_t fields[] = {
		htons(POINTER_TO_QUESTION),
		htons(is_ipv4 ? ns_t_a : ns_t_aaaa),
		htons(ns_c_in),
		0, /* the upper half of the TTL */
		htons(TTL_S),
		htons(size),
	};

	at = mempcpy(at, fields, sizeof(fields));
	return mempcpy(at, addr->ip + sizeof(addr->ip) - size, size);
}

size_t jsl_runner__dns_encode(const struct jsl_runner__dns_query *q,
			      const struct jsl_runner__dns_answer *answer,
			      uint8_t ret_bytes[NS_PACKETSZ])
{
	HEADER asked, head = {.qr = 1, .ra = 1, .qdcount = htons(1)};
	uint8_t *at = mempcpy(ret_bytes, q->wire, q->len);
	uint16_t n = 0;

	assert(answer->n <= JSL_IO_FOUND_MAX);
	for (size_t i = 0; i < answer->n; i++) {
		if (jsl_io__family(&answer->addrs[i]) == q->family) {
			at = put_record(at, &answer->addrs[i]);
			n++;
		}
	}
	memcpy(&asked, q->wire, sizeof(asked));
	head.id = asked.id;
	head.rd = asked.rd;
	head.rcode = answer->code & 0xf;
	head.ancount = htons(n);
	memcpy(ret_bytes, &head, sizeof(head));
	return (size_t)(at - ret_bytes);
}

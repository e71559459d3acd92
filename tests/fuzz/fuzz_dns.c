/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Takes the input as a datagram to a sandbox's resolver. The name of a query must be safe
 * in a log, and a host that is looked up must be the one in the question. The largest
 * response must fit into a datagram, and must not be a query.
 *
 * The bytes after the question are the addresses of that host, each with its route. The
 * response must have exactly the selected ones of its family, and no internal one (W12).
 */

#include "config.h"

#include <netinet/in.h>
#include <resolv.h>
#include <string.h>

#include "fuzz.h"
#include "runner/network/dns.h"
#include "spec/destination.h"

static void check_name(const struct jsl_runner__dns_query *q, const uint8_t *data,
		       size_t size)
{
	char asked[NS_MAXDNAME];
	struct jsl_destination d;

	MUST(q->len <= size && memchr(q->name, '\0', sizeof(q->name)) != NULL);
	for (const char *c = q->name; *c != '\0'; c++)
		MUST(*c > ' ' && *c <= '~');
	if (jsl_destination_parse_name(&d, q->name) != NULL)
		return;
	MUST(strpbrk(d.host, "*\\:%") == NULL);
	MUST(dn_expand(data, data + size, data + NS_HFIXEDSZ, asked, sizeof(asked)) > 0);
	MUST(strcasecmp(asked, d.host) == 0);
}

static void check_largest(const struct jsl_runner__dns_query *q, const uint8_t *data)
{
	struct jsl_runner__dns_answer answer = {.n = JSL_IO_FOUND_MAX};
	struct jsl_runner__dns_query again;
	uint8_t response[NS_PACKETSZ];
	size_t len;

	for (size_t i = 0; i < answer.n; i++)
		answer.addrs[i].ip[0] = 0x2a; /* IPv6 */
	len = jsl_runner__dns_encode(q, &answer, response);
	MUST(len <= sizeof(response) && (len > q->len) == (q->family == AF_INET6));
	MUST(memcmp(response, data, NS_INT16SZ) == 0);
	MUST(!jsl_runner__dns_decode(&again, response, len));
}

static bool is_ipv4(const struct jsl_addr *addr)
{
	return memcmp(addr->ip, "\0\0\0\0\0\0\0\0\0\0\xff\xff", 12) == 0;
}

/* The most dangerous ranges, stated without the table of spec/reach.c. */
static bool is_internal(const struct jsl_addr *addr)
{
	const uint8_t *v6 = addr->ip, *v4 = addr->ip + 12;

	if (!is_ipv4(addr)) /* outside 2000::/3, or in a tunnel of 6to4 or Teredo */
		return v6[0] >> 5 != 1 || memcmp(v6, "\x20\x02", 2) == 0 ||
		       memcmp(v6, "\x20\x01\0\0", 4) == 0;
	return v4[0] == 0 || v4[0] == 10 || v4[0] == 127 || v4[0] >= 224 ||
	       (v4[0] == 100 && v4[1] >= 64 && v4[1] < 128) ||
	       (v4[0] == 169 && v4[1] == 254) ||
	       (v4[0] == 172 && v4[1] >= 16 && v4[1] < 32) ||
	       (v4[0] == 192 && v4[1] == 168);
}

static void select_addresses(struct jsl_runner__dns_answer *answer, const uint8_t *at,
			     size_t left)
{
	const size_t row = NS_IN6ADDRSZ + 1;
	struct jsl_io_found found = {0};

	for (; left >= row && found.n < JSL_IO_FOUND_MAX; at += row, left -= row) {
		memcpy(found.addrs[found.n].ip, at, NS_IN6ADDRSZ);
		found.addrs[found.n].port =
			(uint16_t)found.n; /* to find its route again */
		found.routes[found.n++] = at[NS_IN6ADDRSZ] % (JSL_IO_ROUTE_NONE + 1);
	}
	(void)jsl_runner__dns_select(answer, &found);
	MUST(answer->n <= found.n);
	for (size_t i = 0; i < answer->n; i++) {
		MUST(!is_internal(&answer->addrs[i]));
		MUST(found.routes[answer->addrs[i].port] == JSL_IO_ROUTE_REMOTE);
	}
}

static void check_records(const struct jsl_runner__dns_query *q,
			  const struct jsl_runner__dns_answer *answer)
{
	uint8_t response[NS_PACKETSZ];
	size_t len = jsl_runner__dns_encode(q, answer, response), at = q->len, n = 0;
	HEADER head;

	for (size_t i = 0; i < answer->n; i++) {
		const struct jsl_addr *addr = &answer->addrs[i];
		size_t bytes = is_ipv4(addr) ? NS_INADDRSZ : NS_IN6ADDRSZ;

		if (q->family != (is_ipv4(addr) ? AF_INET : AF_INET6))
			continue;
		/* The type and the class follow a pointer to the name. */
		MUST(memcmp(response + at + NS_INT16SZ, q->wire + q->len - NS_QFIXEDSZ,
			    NS_QFIXEDSZ) == 0);
		at += NS_INT16SZ + NS_RRFIXEDSZ;
		MUST(response[at - 1] == bytes);
		MUST(memcmp(response + at, addr->ip + NS_IN6ADDRSZ - bytes, bytes) == 0);
		at += bytes;
		n++;
	}
	memcpy(&head, response, sizeof(head));
	MUST(at == len && ntohs(head.ancount) == n);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	struct jsl_runner__dns_answer answer = {0};
	struct jsl_runner__dns_query q;

	if (!jsl_runner__dns_decode(&q, data, size))
		return 0;
	check_name(&q, data, size);
	check_largest(&q, data);
	select_addresses(&answer, data + q.len, size - q.len);
	check_records(&q, &answer);
	return 0;
}

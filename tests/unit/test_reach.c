/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The check of addresses (W12). It is pure, so no test here opens a socket.
 */

#include "config.h"

#include <stdio.h>
#include <string.h>

#include "spec/reach.h"
#include "../lib/suite.h"

/* Both ends of each range, and their neighbours. */
static const struct {
	const char *kind; /* a part of the refusal; NULL: public */
	const char *ips;
} rows[] = {
	{NULL, "1.0.0.0 9.255.255.255 11.0.0.0 100.63.255.255 100.128.0.0"},
	{NULL, "126.255.255.255 128.0.0.0 168.63.129.15 168.63.129.17"},
	{NULL, "169.253.255.255 169.255.0.0 172.15.255.255 172.32.0.0"},
	{NULL, "191.255.255.255 192.0.1.0 192.0.3.0 192.88.98.255 192.88.100.0"},
	{NULL, "192.167.255.255 192.169.0.0 198.17.255.255 198.20.0.0"},
	{NULL, "198.51.99.255 198.51.101.0 203.0.112.255 203.0.114.0"},
	{NULL, "223.255.255.255 [::ffff:11.0.0.1]"},
	{NULL, "[2000::] [2001:200::] [2001:db7:ffff::] [2001:db9::] [2003::]"},
	{NULL, "[2a00::1] [3ffe:ffff::] [3fff:1000::] [3fff:ffff::]"},
	{"loopback", "127.0.0.0 127.0.0.1 127.255.255.255 [::1] [::ffff:127.0.0.1]"},
	{"private", "10.0.0.0 10.255.255.255 172.16.0.0 172.31.255.255"},
	{"private", "192.168.0.0 192.168.255.255 100.64.0.0 100.127.255.255"},
	{"private", "100.100.100.200 [::ffff:a00:1]"},
	{"private", "[fc00::] [fdff:ffff::] [fd00:ec2::254]"},
	{"link-local", "169.254.0.0 169.254.169.254 169.254.255.255"},
	{"link-local", "[::ffff:169.254.169.254] [fe80::] [febf:ffff::]"},
	{"special", "0.0.0.0 0.255.255.255 168.63.129.16 192.0.0.0 192.0.0.255"},
	{"special", "192.0.2.0 192.0.2.255 192.88.99.0 192.88.99.255"},
	{"special", "198.18.0.0 198.19.255.255 198.51.100.0 198.51.100.255"},
	{"special", "203.0.113.0 203.0.113.255 224.0.0.0 240.0.0.0 255.255.255.255"},
	{"special", "[::] [::2] [100::] [1fff:ffff::] [4000::] [fec0::1] [ff02::1]"},
	{"special", "[2001:db8::] [2001:db8:ffff::] [3fff::] [3fff:fff:ffff::]"},
	/* IPv6 that embeds IPv4 */
	{"special", "[::127.0.0.1] [::11.0.0.1] [::ffff:0:10.0.0.1]"},
	{"special", "[64:ff9b::10.0.0.1] [64:ff9b::11.0.0.1] [64:ff9b:1::a00:1]"},
	{"special", "[2001::] [2001:1ff:ffff::] [2002:a00:1::] [2002:ffff::]"},
};

static struct jsl_addr addr_of(const char *text)
{
	struct jsl_addr addr;

	ck_assert_msg(jsl_addr_parse(&addr, text) == 0, "%s", text);
	return addr;
}

static void check_address(const char *text, const char *kind)
{
	struct jsl_reach reach = {.addr = addr_of(text), .grant = JSL_GRANT_PUBLIC};
	const char *got = jsl_reach_refusal(&reach);

	ck_assert_msg(kind == NULL ? got == NULL
				   : got != NULL && strstr(got, kind) != NULL,
		      "%s is %s", text, got != NULL ? got : "public");
	reach.own = true;
	ck_assert_pstr_eq(jsl_reach_refusal(&reach),
			  kind != NULL ? got : "an address of the worker");
	reach.grant = JSL_GRANT_NAMED;
	ck_assert_pstr_eq(jsl_reach_refusal(&reach), NULL);
	reach.own = false;
	reach.grant = JSL_GRANT_NONE;
	ck_assert_ptr_nonnull(jsl_reach_refusal(&reach));
	reach.reserved = true;
	for (reach.grant = JSL_GRANT_PUBLIC; reach.grant <= JSL_GRANT_NAMED;
	     reach.grant++)
		ck_assert_pstr_eq(jsl_reach_refusal(&reach),
				  "a port of a node of the cluster");
}

START_TEST(allows_only_public_addresses_of_others_by_the_star)
{
	for (size_t i = 0; i < JSL_COUNT(rows); i++)
		for (const char *ip = rows[i].ips; *ip != '\0'; ip += strspn(ip, " ")) {
			int len = (int)strcspn(ip, " ");
			char text[JSL_ADDR_STR_MAX];

			snprintf(text, sizeof(text), "%.*s:443", len, ip);
			check_address(text, rows[i].kind);
			ip += len;
		}
}
END_TEST

START_TEST(finds_each_port_of_a_node_at_each_of_its_addresses)
{
	static const struct {
		const char *to;
		bool own, is_node;
	} cases[] = {
		{"10.0.0.2:8010", false, true},
		{"10.0.0.2:443", false, true},
		{"[::ffff:10.0.0.2]:443", false, true},
		{"[fd00::2]:8010", false, true},
		{"10.0.0.9:443", true, true},
		{"127.8.8.8:8010", false, true},
		{"[::1]:443", false, true},
		{"0.0.0.0:443", false, true},
		{"[::]:8010", false, true},
		{"10.0.0.2:5432", false, false},
		{"127.0.0.1:5432", true, false},
		{"10.0.0.9:443", false, false},
		{"11.0.0.1:443", false, false},
	};
	const struct jsl_addr node[] = {addr_of("10.0.0.2:8010"), addr_of("0.0.0.0:443"),
					addr_of("[fd00::2]:8013")};

	for (size_t i = 0; i < JSL_COUNT(cases); i++) {
		struct jsl_addr to = addr_of(cases[i].to);

		ck_assert_msg(jsl_reach_is_node(&to, cases[i].own, node,
						JSL_COUNT(node)) == cases[i].is_node,
			      "case %zu: %s", i, cases[i].to);
	}
}
END_TEST

SUITE_MAIN("reach", allows_only_public_addresses_of_others_by_the_star,
	   finds_each_port_of_a_node_at_each_of_its_addresses)

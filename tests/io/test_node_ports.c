/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * A peer learns the ports of the cluster (W12) from gossip, and from its
 * configuration. Addresses beyond loopback are only compared; nothing connects to them.
 */

#include "config.h"

#include <errno.h>

#include <jsl/err.h>

#include "../lib/suite.h"
#include "app/daemon/daemon.h"
#include "app/peer/ports.h"
#include "free_addr.h"
#include "loop.h"
#include "node/node_int.h"

static struct jsl_addr addr_of(const char *text)
{
	struct jsl_addr addr;

	ck_assert_int_eq(jsl_addr_parse(&addr, text), 0);
	return addr;
}

static struct jsl_node *new_node(struct event_base *base, uint64_t id,
				 const struct jsl_addr *join)
{
	struct jsl_node_opts opts = JSL_NODE_OPTS_INIT;
	struct jsl_node *node;
	char errmsg[256];

	opts.base = base;
	opts.cluster = "ports";
	opts.id = id;
	opts.addr = addr_of("127.0.0.1:0");
	opts.join = join;
	opts.n_join = join != NULL;
	ck_assert_msg(jsl_node_new(&node, &opts, errmsg, sizeof(errmsg)) == 0, "%s",
		      errmsg);
	return node;
}

static bool is_port(const struct jsl_node *node, const char *text, bool own)
{
	struct jsl_addr addr = addr_of(text);

	return jsl_node__is_port(node, &addr, own);
}

START_TEST(learns_the_ports_of_a_node_that_joins)
{
	struct event_base *base = event_base_new();
	struct jsl_node *first = new_node(base, 1, NULL), *second;
	struct jsl_addr addr = jsl_node_addr(first), http = addr_of("192.0.2.7:443");

	ck_assert(jsl_node__is_port(first, &addr, true));
	second = new_node(base, 2, &addr);
	ck_assert_int_eq(jsl_node_announce(second, &http), 0);
	ck_assert(is_port(second, "192.0.2.7:443", false));
	ck_assert(!is_port(first, "192.0.2.7:443", false));
	RUN_UNTIL(base, is_port(first, "192.0.2.7:443", false));
	addr = jsl_node_addr(second);
	ck_assert(jsl_node__is_port(first, &addr, true));
	ck_assert(is_port(first, "192.0.2.8:443", true));
	ck_assert(!is_port(first, "192.0.2.8:443", false));
	ck_assert(!is_port(first, "192.0.2.7:80", false));
	jsl_node_free(second);
	jsl_node_free(first);
	event_base_free(base);
}
END_TEST

START_TEST(bounds_the_announced_addresses)
{
	struct event_base *base = event_base_new();
	struct jsl_node *node = new_node(base, 1, NULL);
	struct jsl_addr addr = addr_of("0.0.0.0:0");

	ck_assert_int_eq(jsl_node_announce(node, &addr), -EINVAL);
	for (addr.port = 1; addr.port <= JSL_NODE_ANNOUNCED_MAX; addr.port++) {
		ck_assert_int_eq(jsl_node_announce(node, &addr), 0);
		ck_assert_int_eq(jsl_node_announce(node, &addr), 0);
	}
	ck_assert_int_eq(jsl_node_announce(node, &addr), JSL_E_LIMIT);
	jsl_node_free(node);
	event_base_free(base);
}
END_TEST

START_TEST(announces_the_port_at_which_it_listens)
{
	struct jsl_node_opts opts = JSL_NODE_OPTS_INIT;
	struct jsl_addr addrs[2];
	struct jsl_node *node;

	free_addrs(addrs, 2);
	opts.base = event_base_new();
	opts.cluster = "ports";
	opts.id = 1;
	opts.addr = addrs[0];
	opts.listen = &addrs[1];
	ck_assert_int_eq(jsl_node_new(&node, &opts, NULL, 0), 0);
	ck_assert(jsl_node__is_port(node, &addrs[1], true));
	jsl_node_free(node);
	event_base_free(opts.base);
}
END_TEST

static bool is_reserved(struct daemon_node *peer, const char *host, const char *text)
{
	struct jsl_addr addr = addr_of(text);

	return peer_ports_reserved(peer, host, &addr, false);
}

static void check_configured(struct daemon_node *peer)
{
	ck_assert(is_reserved(peer, "any.test", "192.0.2.2:8010"));
	ck_assert(is_reserved(peer, "any.test", "192.0.2.2:8013"));
	ck_assert(is_reserved(peer, "any.test", "127.0.0.1:8011"));
	ck_assert(is_reserved(peer, "gate.test", "192.0.2.3:443"));
	ck_assert(!is_reserved(peer, "gate", "192.0.2.3:443"));
	ck_assert(!is_reserved(peer, "any.test", "192.0.2.2:5432"));
	ck_assert(!is_reserved(peer, "any.test", "192.0.2.2:443"));
}

START_TEST(knows_the_configured_nodes_that_are_no_members)
{
	struct jsl_conf_node nodes[] = {
		{.id = 2,
		 .addr = addr_of("192.0.2.2:8010"),
		 .listen = addr_of("0.0.0.0:8011"),
		 .http = addr_of("127.0.0.1:8013")},
		{.id = 3,
		 .name = (char *)"Gate.test:8020",
		 .addr.port = 8020,
		 .http = addr_of("[::]:443")},
	};
	struct jsl_conf conf = {
		.peers = nodes, .n_peers = 1, .gateways = nodes + 1, .n_gateways = 1};
	struct daemon daemon = {.conf = &conf, .base = event_base_new()};
	struct daemon_node peer = {.daemon = &daemon,
				   .node = new_node(daemon.base, 1, NULL)};

	check_configured(&peer);
	/* as in a peer that has joined */
	conf = (struct jsl_conf){.aside = nodes, .n_aside = JSL_COUNT(nodes)};
	check_configured(&peer);
	jsl_node_free(peer.node);
	event_base_free(daemon.base);
}
END_TEST

SUITE_MAIN("node_ports", learns_the_ports_of_a_node_that_joins,
	   bounds_the_announced_addresses, announces_the_port_at_which_it_listens,
	   knows_the_configured_nodes_that_are_no_members)

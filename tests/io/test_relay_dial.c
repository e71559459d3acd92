/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * How the relay resolves, checks and connects (W12), and its bounds. Names have addresses
 * of loopback only, except in a network namespace that has no way out.
 */

#include "config.h"

#include <errno.h>
#include <net/if.h>
#include <sched.h>
#include <stdio.h>
#include <sys/ioctl.h>
#include <sys/resource.h>
#include <unistd.h>

#include "../lib/suite.h"
#include "io/sock.h"
#include "relay_fixture.h"

/* A new sandbox has had no note yet. */
static void refused_at(const char *host, const char *text)
{
	struct sandbox box = sandbox_new(host);

	expect_refusal(&box, text);
	sandbox_end(&box);
}

static void allow_descriptors(void)
{
	struct rlimit limit;

	ck_assert_int_eq(getrlimit(RLIMIT_NOFILE, &limit), 0);
	limit.rlim_cur = limit.rlim_max;
	ck_assert_int_eq(setrlimit(RLIMIT_NOFILE, &limit), 0);
}

START_TEST(refuses_a_destination_outside_the_list)
{
	struct jsl_runner__route route = {.to.host = "db.test", .listener = -1};
	char why[JSL_DESTINATION_WHY_MAX];

	world_init();
	route.to.port = world.server.port;
	ck_assert(jsl_runner__network_admits(&world.net, &route.to, why));
	route.to.port--;
	ck_assert(!jsl_runner__network_admits(&world.net, &route.to, why));
	ck_assert_ptr_nonnull(strstr(why, "functions { network = {\"db.test:"));
	ck_assert_int_eq(jsl_runner__network_replace(&world.net, NULL, 0, NULL, 0), 0);
	refused_at("db.test", "was refused: the operator no longer allows it");
	ck_assert_uint_eq(world.lookups, 0);
	world_deinit();
}
END_TEST

static int allow_only(const char *host)
{
	char entry[64];
	int err;

	snprintf(entry, sizeof(entry), "%s:%u", host, world.server.port);
	err = jsl_runner__network_replace(&world.net, &(const char *){entry}, 1, NULL, 0);
	jsl_runner__relays_review(&world.net);
	return err;
}

START_TEST(resets_only_the_connections_that_a_new_list_withdraws)
{
	static const char *const others[] = {"other.test", "*"};

	world_init();
	for (size_t i = 0; i < JSL_COUNT(others); i++) {
		struct ends ends = open_ends(&world.box);

		ck_assert_int_eq(allow_only("db.test"), 0);
		ck_assert_int_eq(allow_only("no host"), -EINVAL);
		put(ends.program, "open");
		expect(ends.server, "open");
		ck_assert_int_eq(allow_only(others[i]), 0);
		expect_end(ends.program, ECONNRESET);
		expect_end(ends.server, ECONNRESET);
		ck_assert_ptr_nonnull(strstr(world.note, "was closed: the operator"));
		close_ends(ends);
		ck_assert_int_eq(allow_only("db.test"), 0);
	}
	world_deinit();
}
END_TEST

START_TEST(refuses_options_with_a_malformed_list)
{
	struct jsl_runner_opts opts = JSL_RUNNER_OPTS_INIT;
	const char *const list[] = {"*:443", "db"};
	struct jsl_runner *runner;
	char errmsg[256];

	opts.base = event_base_new();
	opts.n_network = JSL_COUNT(list);
	ck_assert_int_eq(jsl_runner_new(&runner, &opts, errmsg, sizeof(errmsg)), -EINVAL);
	opts.network = list;
	ck_assert_int_eq(jsl_runner_new(&runner, &opts, errmsg, sizeof(errmsg)), -EINVAL);
	ck_assert_ptr_nonnull(strstr(errmsg, "network has \"db\": write a host name"));
	event_base_free(opts.base);
}
END_TEST

START_TEST(checks_the_name_for_each_connection)
{
	world_init();
	close_ends(open_ends(&world.box));
	world.addrs[0] = world.reserved = at_server_port("127.0.0.2");
	expect_refusal(&world.box, "was refused: it is a port of a node of the cluster");
	world.addrs[0] = world.server;
	close_ends(open_ends(&world.box));
	ck_assert_uint_eq(world.lookups, 3);
	refused_at("other.test", "was refused: the name has a loopback address");
	ck_assert_ptr_nonnull(strstr(world.note, "{ network = {\"other.test:"));
	ck_assert_ptr_null(strstr(world.note, "127."));
	ck_assert_uint_eq(world.stats.relay_refused, 2);
	world_deinit();
}
END_TEST

START_TEST(tries_the_allowed_addresses_in_turn)
{
	struct jsl_addr silent;
	int node, full, first, program;

	world_init();
	world.addrs[0] = world.reserved = at_server_port("127.0.0.2");
	world.addrs[1] = silent = at_server_port("127.0.0.3");
	world.addrs[2] = at_server_port("127.0.0.4");
	world.addrs[3] = world.server;
	world.n_addrs = 4;
	node = listen_at(&world.reserved, 1);
	/* With a full backlog the kernel answers no further SYN. */
	full = listen_at(&silent, 0);
	first = connect_to(&silent);
	program = connect_to(&world.box.gate);
	RUN_UNTIL(world.base, world.lookups == 1 && world.net.n_lookups == 0);
	event_active(world.timer, EV_TIMEOUT, 0);
	close(accept_from(world.listener));
	expect_end(program, 0);
	ck_assert_int_lt(accept(node, NULL, NULL), 0);
	ck_assert_uint_eq(world.notes, 0);
	close_ends((struct ends){first, full});
	close_ends((struct ends){program, node});
	world_deinit();
}
END_TEST

START_TEST(says_why_a_connection_failed)
{
	struct sandbox box;
	int program;

	world_init();
	world.addrs[0] = at_server_port("127.0.0.2");
	refused_at("db.test", "failed: Connection refused");
	world.addrs[0] = at_server_port("0.0.0.0");
	refused_at("db.test", "failed: the worker cannot resolve the name");
	world.n_addrs = 0;
	refused_at("db.test", "failed: the worker cannot resolve the name");
	box = sandbox_new("silent.test");
	program = connect_to(&box.gate);
	RUN_UNTIL(world.base, world.net.n_lookups == 1);
	event_active(world.timer, EV_TIMEOUT, 0);
	expect_end(program, ECONNRESET);
	ck_assert_ptr_nonnull(strstr(world.note, "No name server answers"));
	ck_assert_uint_eq(world.stats.relay_failed, 4);
	close(program);
	sandbox_end(&box);
	world_deinit();
}
END_TEST

static void fail_once(void)
{
	int fd = connect_to(&world.box.gate);

	expect_end(fd, ECONNRESET);
	close(fd);
}

START_TEST(writes_one_note_in_a_second)
{
	uint64_t start_us = jsl_now_us();

	world_init();
	world.n_addrs = 0;
	for (int i = 0; i < 50; i++)
		fail_once();
	ck_assert_uint_ge(world.notes, 1);
	ck_assert_uint_le(world.notes, 1 + (jsl_now_us() - start_us) / 1000000);
	world_deinit();
}
END_TEST

START_TEST(bounds_the_connections_of_a_sandbox)
{
	struct ends e[JSL_RUNNER__CONNECTIONS_MAX];

	allow_descriptors();
	world_init();
	for (size_t i = 0; i < JSL_COUNT(e); i++)
		e[i] = open_ends(&world.box);
	expect_refusal(&world.box, "its limit of 256 open connections");
	ck_assert_uint_eq(world.stats.relay_turned_away, 1);
	for (size_t i = 0; i < JSL_COUNT(e); i++)
		close_ends(e[i]);
	RUN_UNTIL(world.base, world.stats.relay_open == 0);
	close_ends(open_ends(&world.box));
	world_deinit();
}
END_TEST

START_TEST(leaves_descriptors_for_other_sandboxes)
{
	struct sandbox other;
	struct ends e[6];

	world_init();
	world.all_fds -= world.net.free_fds - 20;
	world.net.free_fds = 20;
	for (size_t i = 0; i < 5; i++)
		e[i] = open_ends(&world.box);
	expect_refusal(&world.box, "the worker has no room for more than the 5");
	other = sandbox_new("db.test");
	e[5] = open_ends(&other);
	for (size_t i = 0; i < JSL_COUNT(e); i++)
		close_ends(e[i]);
	sandbox_end(&other);
	world_deinit();
}
END_TEST

START_TEST(waits_while_the_process_has_no_descriptor)
{
	struct rlimit limit;
	int program;

	world_init();
	program = connect_to(&world.box.gate);
	ck_assert_int_eq(getrlimit(RLIMIT_NOFILE, &limit), 0);
	ck_assert_int_eq(setrlimit(RLIMIT_NOFILE, &(struct rlimit){1, limit.rlim_max}),
			 0);
	RUN_UNTIL(world.base, strstr(world.note, "has to wait for the worker") != NULL);
	ck_assert_int_eq(setrlimit(RLIMIT_NOFILE, &limit), 0);
	close_ends((struct ends){program, accept_from(world.listener)});
	world_deinit();
}
END_TEST

/* Starts a lookup of @host in a sandbox that ends at once. */
static void abandon_lookup(const char *host)
{
	struct sandbox box = sandbox_new(host);

	close(enter_backlog(&box));
	sandbox_end(&box);
	event_active(world.timer, EV_TIMEOUT, 0);
	RUN_UNTIL(world.base, world.stats.relay_open == 0);
}

START_TEST(keeps_lookups_for_the_hosts_that_the_operator_names)
{
	char host[32];

	world_init();
	for (unsigned i = 0; i < JSL_RUNNER__LOOKUPS_MAX / 2; i++) {
		snprintf(host, sizeof(host), "silent-%u.test", i);
		abandon_lookup(host);
		abandon_lookup(host);
		ck_assert_uint_eq(world.net.n_lookups, i + 1);
	}
	refused_at("other.test", "Too many lookups are running");
	close_ends(open_ends(&world.box));
	world_deinit();
}
END_TEST

/* Enters a network that has only loopback, with @ip as a further address. */
static bool enter_own_network(const char *ip)
{
	struct ifreq up = {.ifr_name = "lo", .ifr_flags = IFF_UP};
	struct ifreq alias = {.ifr_name = "lo:1"};
	struct jsl_addr addr = at_server_port(ip);
	struct sockaddr_storage ss;
	int fd;

	if (unshare(CLONE_NEWNET) < 0 && unshare(CLONE_NEWUSER | CLONE_NEWNET) < 0)
		return false;
	fd = socket(AF_INET, SOCK_DGRAM, 0);
	jsl_io__to_sockaddr(&addr, AF_INET, &ss);
	memcpy(&alias.ifr_addr, &ss, sizeof(alias.ifr_addr));
	/* AppArmor may leave a new user namespace without capabilities. */
	if (ioctl(fd, SIOCSIFFLAGS, &up) < 0) {
		close(fd);
		return false;
	}
	ck_assert_int_eq(ioctl(fd, SIOCSIFADDR, &alias), 0);
	close(fd);
	return true;
}

START_TEST(refuses_the_public_addresses_of_this_machine)
{
	int program, server;

	if (!enter_own_network("11.0.0.1")) {
		skip_test("network namespaces may not be made here");
		return;
	}
	world_init();
	/* The whole network of an address of loopback is local. */
	world.addrs[0] = at_server_port("11.0.0.2");
	server = listen_at(&world.addrs[0], 1);
	refused_at("other.test", "the name has an address of the worker");
	ck_assert_int_lt(accept(server, NULL, NULL), 0);
	program = connect_to(&world.box.gate);
	close_ends((struct ends){program, accept_from(server)});
	close(server);
	/* This one passes the check, and the namespace has no route to it. */
	world.addrs[0] = at_server_port("12.0.0.1");
	refused_at("other.test", "failed: Network is unreachable");
	world_deinit();
}
END_TEST

SUITE_MAIN("relay_dial", refuses_a_destination_outside_the_list,
	   resets_only_the_connections_that_a_new_list_withdraws,
	   refuses_options_with_a_malformed_list, checks_the_name_for_each_connection,
	   tries_the_allowed_addresses_in_turn, says_why_a_connection_failed,
	   writes_one_note_in_a_second, bounds_the_connections_of_a_sandbox,
	   leaves_descriptors_for_other_sandboxes,
	   waits_while_the_process_has_no_descriptor,
	   keeps_lookups_for_the_hosts_that_the_operator_names,
	   refuses_the_public_addresses_of_this_machine)

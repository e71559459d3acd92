/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The addresses of nodes in the configuration file: names, and where a node listens.
 */

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "app/daemon/conf.h"
#include "base/util.h"
#include "../lib/suite.h"

#define SECRET "cluster { secret-file = \"/etc/jsl/secret\" }\n"

static char errmsg[JSL_CONF_ERRMSG_MAX];

static int load(const char *text, struct jsl_conf **ret_conf)
{
	char path[] = "/tmp/jsl-test-conf-XXXXXX";
	int fd = mkstemp(path), r;

	ck_assert_int_ge(fd, 0);
	ck_assert_int_eq(write(fd, text, strlen(text)), (ssize_t)strlen(text));
	close(fd);
	r = jsl_conf_load(ret_conf, path, errmsg, sizeof(errmsg));
	unlink(path);
	return r;
}

static void check_addr(const struct jsl_addr *addr, const char *expected)
{
	char text[JSL_ADDR_STR_MAX];

	ck_assert_str_eq(jsl_addr_str(addr, text), expected);
}

START_TEST(a_node_may_have_a_name)
{
	struct jsl_conf *conf;

	ck_assert_msg(load(SECRET "peer 1 { address = \"node1.example:8010\" }\n"
				  "peer 2 { address = \"node2:8010\" }\n"
				  "gateway 3 { address = \"localhost:8010\" }",
			   &conf) == 0,
		      "%s", errmsg);
	ck_assert_str_eq(conf->peers[0].name, "node1.example:8010");
	check_addr(&conf->peers[0].http, "127.0.0.1:8013");
	ck_assert_str_eq(conf->peers[1].name, "node2:8010");
	check_addr(&conf->peers[1].http, "127.0.0.1:8013"); /* on another host */
	ck_assert_ptr_null(conf->gateways[0].name);	    /* the same on every host */
	check_addr(&conf->gateways[0].addr, "127.0.0.1:8010");
	jsl_conf_free(conf);
}
END_TEST

START_TEST(two_nodes_of_one_name_need_different_ports)
{
	struct jsl_conf *conf;

	ck_assert_int_eq(load(SECRET "peer 1 { address = \"node1:8010\" }\n"
				     "peer 2 { address = \"NODE1:8010\" }",
			      &conf),
			 -EINVAL);
	ck_assert_ptr_nonnull(strstr(errmsg, "is already that of peer 1"));
}
END_TEST

START_TEST(a_node_may_listen_elsewhere)
{
	struct jsl_conf *conf;

	ck_assert_msg(load(SECRET "peer 1 { address = \"127.0.0.1:8010\" }\n"
				  "gateway 2 { address = \"127.0.0.1:8020\"\n"
				  " listen = \"0.0.0.0:9\" }",
			   &conf) == 0,
		      "%s", errmsg);
	ck_assert_uint_eq(conf->peers[0].listen.port, 0);
	check_addr(&conf->gateways[0].listen, "0.0.0.0:9");
	jsl_conf_free(conf);
}
END_TEST

START_TEST(refuses_what_is_neither_address_nor_name)
{
	static const char *const wrong[] = {"node1",	    "node1:0",	    "node1:65536",
					    "10.0.0.256:1", "a b:1",	    ":1",
					    "http://a:1",   "10.0.0.1.2:1", "[node1]:1"};

	for (size_t i = 0; i < JSL_COUNT(wrong); i++) {
		struct jsl_conf *conf;
		char text[128];

		snprintf(text, sizeof(text), SECRET "peer 1 { address = \"%s\" }",
			 wrong[i]);
		ck_assert_int_eq(load(text, &conf), -EINVAL);
		ck_assert_msg(strstr(errmsg, wrong[i]) != NULL, "%s", errmsg);
		ck_assert_msg(strstr(errmsg, "or a name and a port") != NULL, "%s",
			      errmsg);
	}
}
END_TEST

/* Without a secret, all nodes are on one host. */
START_TEST(other_hosts_need_a_secret)
{
	struct jsl_conf *conf;

	ck_assert_int_eq(load("peer 1 { address = \"node1:1\" }", &conf), -EINVAL);
	ck_assert_ptr_nonnull(strstr(errmsg, "node1:1 is not loopback: add a secret"));
	ck_assert_int_eq(load("peer 1 { address = \"127.0.0.1:1\"\n"
			      " listen = \"0.0.0.0:1\" }",
			      &conf),
			 -EINVAL);
	ck_assert_ptr_nonnull(strstr(errmsg, ":2: listen 0.0.0.0:1 is not loopback"));
}
END_TEST

SUITE_MAIN("conf_addr", a_node_may_have_a_name,
	   two_nodes_of_one_name_need_different_ports, a_node_may_listen_elsewhere,
	   refuses_what_is_neither_address_nor_name, other_hosts_need_a_secret)

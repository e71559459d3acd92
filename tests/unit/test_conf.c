/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The configuration file: its effects, and each possible error with its line.
 */

#include "config.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "app/daemon/conf.h"
#include "base/util.h"
#include "../lib/suite.h"

#define PEER "peer 1 { address = \"127.0.0.1:8010\" }\n"

static char path[64];
static char errmsg[JSL_CONF_ERRMSG_MAX];

static struct jsl_conf *load_bytes(const char *text, size_t len, int *ret_r)
{
	struct jsl_conf *conf = NULL;
	int fd;

	strcpy(path, "/tmp/jsl-test-conf-XXXXXX");
	fd = mkstemp(path);
	ck_assert_int_ge(fd, 0);
	ck_assert_int_eq(write(fd, text, len), (ssize_t)len);
	close(fd);
	errmsg[0] = '\0';
	*ret_r = jsl_conf_load(&conf, path, errmsg, sizeof(errmsg));
	unlink(path);
	return conf;
}

static struct jsl_conf *load(const char *text)
{
	int r;
	struct jsl_conf *conf = load_bytes(text, strlen(text), &r);

	ck_assert_msg(r == 0, "%s", errmsg);
	return conf;
}

/* The text is refused with an error in @line that contains @words. */
static void refuse(const char *text, unsigned int line, const char *words)
{
	char start[96];
	int r;

	load_bytes(text, strlen(text), &r);
	snprintf(start, sizeof(start), "%s:%u: ", path, line);
	ck_assert_msg(r == -EINVAL, "%d for %s", r, text);
	ck_assert_msg(strncmp(errmsg, start, strlen(start)) == 0, "%s, not line %u: %s",
		      errmsg, line, text);
	ck_assert_msg(strstr(errmsg, words) != NULL, "%s has no '%s'", errmsg, words);
	ck_assert_msg(strchr(errmsg, '\n') == NULL, "%s", errmsg);
}

START_TEST(every_key_has_a_default)
{
	struct jsl_conf *conf = load(PEER);
	char text[JSL_ADDR_STR_MAX];

	ck_assert_str_eq(conf->cluster.name, "jsl");
	ck_assert_ptr_null(conf->cluster.secret_file);
	ck_assert_uint_eq(conf->n_peers, 1);
	ck_assert_uint_eq(conf->peers[0].id, 1);
	ck_assert(conf->peers[0].vote && !conf->peers[0].open);
	ck_assert_str_eq(jsl_addr_str(&conf->peers[0].http, text), "127.0.0.1:8013");
	ck_assert_uint_eq(conf->election.heartbeat_ms, 100);
	ck_assert_uint_eq(conf->election.lease_ms, 500);
	ck_assert_uint_eq(conf->election.lease_max_ms, 30000);
	ck_assert(conf->cluster.bootstrap);
	ck_assert_uint_eq(conf->election.trust_refused, JSL_CONF_TRUST_AUTO);
	ck_assert_uint_eq(conf->gossip.cleanup_ms, 30000);
	ck_assert_uint_eq(conf->queue.max_jobs, 10000);
	ck_assert_uint_eq(conf->queue.policy, JSL_QUEUE_ROUND_ROBIN);
	ck_assert_uint_eq(conf->runner.slots, 0);
	ck_assert_uint_eq(conf->runner.limits.wall_ms, 60000);
	ck_assert_uint_eq(conf->runner.limits.inodes, 1000);
	ck_assert_uint_eq(conf->runner.stack_mb, 1);
	ck_assert_uint_eq(conf->runner.classpath.n, 0);
	ck_assert_str_eq(conf->runner.user, "nobody");
	ck_assert_uint_eq(conf->runner.isolation, JSL_ISOLATION_SANDBOX);
	ck_assert_uint_eq(conf->runner.cgroup, JSL_CGROUP_AUTO);
	ck_assert(conf->runner.archive);
	ck_assert_uint_eq(conf->gateway.body_kb, 4096);
	ck_assert_uint_eq(conf->gateway.request_ms, 30000);
	ck_assert_uint_eq(conf->log.keep, 4);
	ck_assert_uint_eq(conf->cache.size_mb, 64);
	ck_assert(conf->cache.invalidate_on_leader_change);
	jsl_conf_free(conf);
}
END_TEST

START_TEST(reads_every_section)
{
	static const char text[] =
		"# comment { = \" ${X}\n"
		"cluster { name = \"demo \\\"x\\\"\" secret-file = '/etc/jsl/secret' } "
		"// more\n"
		"/* two\n lines */ peer 1 { address = 10.0.0.1:8010 open = yes\n"
		"  http = \"10.0.0.1:80\" }\n"
		"peer 9 { address = \"[::1]:8090\" vote = false }\r\n"
		"gateway 100 { address = \"127.0.0.1:8100\" http = \"0.0.0.0:8888\"\n"
		"  token-file = \"/etc/jsl/token\" }\n"
		"election { heartbeat-ms = 10 lease-ms = 30 finalize-ms = 1 "
		"trust-refused = no }\n"
		"queue { policy = \"least-loaded\" max-jobs = 1 }\n"
		"runner { isolation = none cgroup = required archive = no user "
		"= \"jsl\"\n"
		"  jdk \"21\" { home = \"/jdk21\" } jdk 17 { home = \"/jdk17\" } slots = "
		"3 }\n"
		"cache { invalidate-on-leader-change = off }";
	struct jsl_conf *conf = load(text);

	ck_assert_str_eq(conf->cluster.name, "demo \"x\"");
	ck_assert_str_eq(conf->cluster.secret_file, "/etc/jsl/secret");
	ck_assert_uint_eq(conf->n_peers, 2);
	ck_assert(conf->peers[0].open && !conf->peers[1].vote);
	ck_assert_uint_eq(conf->peers[1].http.port, 8093);
	ck_assert_uint_eq(conf->n_gateways, 1);
	ck_assert_uint_eq(conf->gateways[0].http.port, 8888);
	ck_assert_str_eq(conf->gateways[0].token_file, "/etc/jsl/token");
	ck_assert_uint_eq(conf->election.finalize_ms, 1);
	ck_assert_uint_eq(conf->election.trust_refused, JSL_CONF_TRUST_NO);
	ck_assert_uint_eq(conf->queue.policy, JSL_QUEUE_LEAST_LOADED);
	ck_assert_uint_eq(conf->runner.slots, 3);
	ck_assert_uint_eq(conf->runner.isolation, JSL_ISOLATION_NONE);
	ck_assert_uint_eq(conf->runner.cgroup, JSL_CGROUP_REQUIRED);
	ck_assert(!conf->runner.archive && conf->runner.n_jdks == 2);
	ck_assert_str_eq(conf->runner.jdks[1].name, "17");
	ck_assert_str_eq(conf->runner.jdks[1].home, "/jdk17");
	ck_assert(!conf->cache.invalidate_on_leader_change);
	jsl_conf_free(conf);
}
END_TEST

START_TEST(reads_lists)
{
	struct jsl_conf *conf =
		load(PEER "runner { classpath = {\"/a b.jar\", '/c.jar' # c\n"
			  " /d.jar,}\n stack-mb = 64\n"
			  " jdk 25 { preview = yes home = /j } }");

	ck_assert_uint_eq(conf->runner.classpath.n, 3);
	ck_assert_str_eq(conf->runner.classpath.items[0], "/a b.jar");
	ck_assert_str_eq(conf->runner.classpath.items[1], "/c.jar");
	ck_assert_str_eq(conf->runner.classpath.items[2], "/d.jar");
	ck_assert_uint_eq(conf->runner.stack_mb, 64);
	ck_assert(conf->runner.jdks[0].preview);
	jsl_conf_free(conf);
	conf = load(PEER "runner { classpath = \"/a.jar\" jdk 25 { home = /j } }");
	ck_assert_uint_eq(conf->runner.classpath.n, 1);
	ck_assert_str_eq(conf->runner.classpath.items[0], "/a.jar");
	ck_assert(!conf->runner.jdks[0].preview);
	jsl_conf_free(conf);
	conf = load(PEER "runner { classpath = { } }");
	ck_assert_uint_eq(conf->runner.classpath.n, 0);
	jsl_conf_free(conf);
}
END_TEST

START_TEST(refuses_bad_lists)
{
	refuse(PEER "runner {\n classpath = {\"/a.jar\"\n", 3,
	       "the list 'classpath' is not closed");
	refuse(PEER "runner = {\n slots = 3 }", 3, "unexpected '=' in the list 'runner'");
	refuse(PEER "runner { classpath = {\n{ } } }", 3, "unexpected '{' in the list");
	refuse(PEER "runner { classpath = {,} }", 2, "unexpected ','");
	refuse(PEER "runner { slots = {3} }", 2, "slots takes one value");
	refuse(PEER "runner { classpath = {\"/a.jar\"} classpath = {} }", 2, "repeated");
	refuse(PEER "runner { stack-mb = 1025 }", 2, "from 1 to 1024");
	refuse(PEER "runner { classpath = {"
		    "1 1 1 1 1 1 1 1 1 1 1 1 1 1 1 1 1 1 1 1 1 1 1 1 1 1 1 1 1 1 1 1 "
		    "1 1 1 1 1 1 1 1 1 1 1 1 1 1 1 1 1 1 1 1 1 1 1 1 1 1 1 1 1 1 1 1 "
		    "1} }",
	       2, "classpath has 65 values: at most 64");
}
END_TEST

START_TEST(reads_the_destinations_of_functions)
{
	struct jsl_conf *conf =
		load(PEER "functions { network = {\"db:5432\", \"*:443\"} }");

	ck_assert_uint_eq(conf->functions.network.n, 2);
	ck_assert_str_eq(conf->functions.network.items[1], "*:443");
	jsl_conf_free(conf);
	refuse(PEER "functions { network = {\"db\"} }", 2,
	       "network has \"db\": write a host name and a port");
}
END_TEST

#define FUNCTIONS_AT(text) PEER "gateway 2 {\n functions-domain = \"" text "\" }"

START_TEST(refuses_domains_that_are_no_names)
{
	refuse(FUNCTIONS_AT("*.example.org"), 3,
	       "functions-domain is \"*.example.org\": write");
	refuse(FUNCTIONS_AT("Fn.example.org"), 3, "lower-case");
	refuse(FUNCTIONS_AT("fn.example.org:443"), 3, "a port");
	refuse(FUNCTIONS_AT("fn.example.org."), 3, "write a name");
	refuse(FUNCTIONS_AT("0.0.1"), 3, "not an address");
}
END_TEST

#define PROXY(text)                                                       \
	PEER "gateway 2 {\n trusted-proxies = {\"::1\", \"10.0.0.0/8\", " \
	     "\"fd00::/128\", \"" text "\"} }"

START_TEST(refuses_proxies_that_are_no_networks)
{
	refuse(PROXY("proxy.example"), 3,
	       "trusted-proxies has \"proxy.example\": write an IP address");
	refuse(PEER "gateway 2 {\n forwarded-headers = {\"User\"} }", 3, "full name");
	refuse(PROXY("10.0.0.1:80"), 3, "without a port");
	refuse(PROXY("10.0.0.0/33"), 3, "\"10.0.0.0/33\": write a prefix length");
	refuse(PROXY("::/129"), 3, "prefix length");
	refuse(PROXY("10.0.0.0/"), 3, "prefix length");
	refuse(PROXY("10.0.0.0/8x"), 3, "prefix length");
}
END_TEST

#define VOLUMES(text) PEER "volumes { password-file = /p//comment\n" text "\n}"

START_TEST(refuses_a_repository_that_a_comment_cuts)
{
	static const char *const whole[] = {VOLUMES("repository = /a // comment"),
					    VOLUMES("repository = /a// comment"),
					    VOLUMES("repository = '/a'//comment")};

	refuse(VOLUMES("repository = s3:https://host/bucket"), 3, "double quotes");
	refuse(VOLUMES("repository = /a//b"), 3, "cuts the value of 'repository'");
	for (size_t i = 0; i < JSL_COUNT(whole); i++) {
		struct jsl_conf *conf = load(whole[i]);

		ck_assert_str_eq(conf->volumes.repository, "/a");
		jsl_conf_free(conf);
	}
}
END_TEST

START_TEST(reads_the_drivers_of_disks)
{
	struct jsl_conf *conf = load(PEER "disk-driver drbd { program = /opt/drbd }\n"
					  "disk-driver ebs-2 { program = /opt/ebs }\n"
					  "volumes { default-disk = safe }");

	ck_assert_uint_eq(conf->n_drivers, 2);
	ck_assert_str_eq(conf->drivers[0].program, "/opt/drbd");
	ck_assert_str_eq(conf->drivers[1].name, "ebs-2");
	ck_assert_str_eq(conf->drivers[1].program, "/opt/ebs");
	ck_assert_str_eq(conf->volumes.default_disk, "safe");
	jsl_conf_free(conf);
	refuse(PEER "disk-driver { program = /a }", 2, "needs a name such as");
	refuse(PEER "disk-driver ../a { program = /a }", 2, "needs a name such as");
	refuse(PEER "disk-driver a { }", 2, "has no program");
	refuse(PEER "disk-driver a { program = bin/a }", 2, "absolute path");
	refuse(VOLUMES("default-disk = Safe"), 3, "the name of a disk");
	refuse(VOLUMES("default-disk = none"), 3, "the name of a disk");
}
END_TEST

#define ORIGIN(text) PEER "gateway 2 {\n origins = {\"http://a:81\", \"" text "\"} }"

START_TEST(refuses_origins_that_no_browser_sends)
{
	refuse(ORIGIN("*"), 3, "wildcards");
	refuse(ORIGIN("https://*.example.org"), 3, "wildcards");
	refuse(ORIGIN("null"), 3, "origins has \"null\": begin it with https://");
	refuse(ORIGIN("https://example.org/"), 3, "remove the path");
	refuse(ORIGIN("https://Example.org"), 3, "lower-case");
	refuse(ORIGIN("https://me@example.org"), 3, "the host");
	refuse(ORIGIN("https://"), 3, "the host");
	refuse(ORIGIN("http://[::1"), 3, "the host");
	refuse(ORIGIN("http://a:"), 3, "1 to 65535");
	refuse(ORIGIN("http://a:65536"), 3, "1 to 65535");
	refuse(ORIGIN("https://a:443"), 3, "default port");
}
END_TEST

START_TEST(refuses_what_could_be_meant_otherwise)
{
	refuse(PEER "queue {\n max-jobs = 5\n", 2, "not closed");
	refuse("runner { jdk \"21\" { home = \"/x\" }\n" PEER, 1, "not closed");
	refuse(PEER "queue { max-jobs = 010 }", 2, "remove the leading zero");
	refuse(PEER "queue { max-jobs = 0x10 }", 2, "must be a whole number from");
	refuse(PEER "queue { max-jobs = \"007\" }", 2, "remove the leading zero");
	refuse(PEER "cluster { name = \"${HOME}\" }", 2, "${");
	refuse(PEER "cluster { name = ${HOME} }", 2, "${");
	refuse(PEER "cluster { secret-file = 'a${b' }", 2, "${");
	refuse(PEER "\nqueue { max-jobs = 5\n max-jobs = 5 }", 4,
	       "repeated (first in line 3)");
	refuse(PEER "queue { max-jobs = 5 }\nqueue { max-mb = 5 }", 3,
	       "'queue' is repeated");
	refuse(PEER PEER, 2, "'peer 1' is repeated");
	refuse(PEER "cluster { name = \"open\n }", 2, "string is not closed");
	refuse(PEER "cluster { name = \"a\\n\" }", 2, "backslash");
	refuse(PEER "cluster { name = \"a\tb\" }", 2, "control character 0x09");
	refuse(PEER "/* no end\n\n", 2, "comment is not closed");
	refuse(PEER "queue { max-jobs += 5 }", 2, "unexpected '+'");
	refuse(PEER "queue { max-jobs = 5; }", 2, "unexpected ';'");
	refuse(PEER "include(\"/etc/passwd\")", 2, "unexpected '('");
	refuse(PEER "queue|max-jobs = 5", 2, "unexpected '|'");
	refuse(PEER "}", 2, "closes no section");
	refuse(PEER "queue {\n max-jobs }", 3, "found 'max-jobs'");
	refuse(PEER "queue { max-jobs =", 2, "found the end of the file");
	refuse(PEER "queue { max-jobs\n =\n }", 2, "'max-jobs' has no value");
	refuse(PEER "queue { max-jobs: 5 }", 2,
	       "'max-jobs' is followed by ':': write max-jobs = VALUE");
	refuse(PEER "queue { \"max-jobs\" : 5 }", 2, "write max-jobs = VALUE");
	refuse("peer 1 {\n address:\"127.0.0.1:8010\" }", 2, "write address = VALUE");
	refuse(PEER "queue: { max-jobs = 5 }", 2, "or queue { for a section");
	refuse(PEER "queue { max-jobs:5 }", 2, "write max-jobs = VALUE");
	refuse(PEER "queue { max-jobs 5 }", 2, "found 'max-jobs 5'");
	refuse(PEER "queue { = 5 }", 2, "'=' has no name before it");
	refuse(PEER "{ }", 2, "'{' has no name before it");
	refuse(PEER "a { a { a { a { a { } } } } }", 2, "nested too deeply");
	refuse(PEER "queue \x01{ }", 2, "byte 0x01");
}
END_TEST

/* The @len bytes at @text are refused with an error that contains @words. */
static void refuse_bytes(const char *text, size_t len, const char *words)
{
	int r;

	load_bytes(text, len, &r);
	ck_assert_int_eq(r, -EINVAL);
	ck_assert_msg(strstr(errmsg, words) != NULL, "%s has no '%s'", errmsg, words);
}

START_TEST(takes_the_text_files_of_windows)
{
	struct jsl_conf *conf = load("\xef\xbb\xbf# 1\r\n" PEER "cluster {\r\n"
				     "name = \"caf\xc3\xa9\"\r\n}\r\n");

	ck_assert_str_eq(conf->cluster.name, "caf\xc3\xa9");
	jsl_conf_free(conf);
	refuse("\xef\xbb\xbf\r\nqueue { }\r\nqueue { }", 3, "'queue' is repeated");
	refuse_bytes("p\0e\0", 4, ":1: unexpected byte 0x00: save the file as text");
}
END_TEST

/* The ASCII text @ascii as UTF-16, with "é😀" in the place of '@'. Returns its length. */
static size_t to_utf16(const char *ascii, bool big, char *to)
{
	static const unsigned int special[] = {0xe9, 0xd83d, 0xde00};
	size_t n = 0;

	to[n++] = (char)(big ? 0xfe : 0xff);
	to[n++] = (char)(big ? 0xff : 0xfe);
	for (; *ascii != '\0'; ascii++) {
		for (size_t i = 0; i < (*ascii == '@' ? 3 : 1); i++) {
			unsigned int c =
				*ascii == '@' ? special[i] : (unsigned int)*ascii;

			to[n++] = (char)(big ? c >> 8 : c);
			to[n++] = (char)(big ? c : c >> 8);
		}
	}
	return n;
}

START_TEST(takes_utf_16)
{
	char text[256];
	int r;

	for (int big = 0; big < 2; big++) {
		size_t len = to_utf16(PEER "cluster { name = \"@\" }\r\n", big, text);
		struct jsl_conf *conf = load_bytes(text, len, &r);

		ck_assert_msg(r == 0, "%s", errmsg);
		ck_assert_str_eq(conf->cluster.name, "\xc3\xa9\xf0\x9f\x98\x80");
		jsl_conf_free(conf);
		refuse_bytes(text, len - 1, ": the file is in UTF-16 and damaged");
	}
	refuse_bytes("\xff\xfe\0\xdc", 4, ": the file is in UTF-16 and damaged");
	refuse_bytes("\xff\xfe\0\xd8p\0", 6, ": the file is in UTF-16 and damaged");
	refuse_bytes("\xff\xfe\0\0", 4, ":1: unexpected byte 0x00");
}
END_TEST

START_TEST(names_the_character_that_is_out_of_place)
{
	refuse(PEER "cluster { name = \"caf\xe9\" }", 2,
	       "unexpected byte 0xe9: save the file as text in UTF-8");
	refuse(PEER "cluster { name = caf\xc3\xa9 }", 2, "unexpected '\xc3\xa9'");
	refuse(PEER "cluster { name = \xe2\x80\x9cx\xe2\x80\x9d }", 2,
	       "unexpected '\xe2\x80\x9c': it is allowed only between double quotes");
	refuse(PEER "cluster { name = caf\xe9 }", 2, "unexpected byte 0xe9");
	refuse(PEER "cluster { name = \xe2\x80", 2, "unexpected byte 0xe2");
	refuse_bytes(PEER "queue { }\n\0queue { }", sizeof(PEER) + 20,
		     ":3: unexpected byte 0x00");
	refuse("peer 1 {\r address = \"127.0.0.1:8010\"\r}\r", 1, "ends with CR alone");
	refuse("# old Mac\rpeer 1 { }\r", 1, "ends with CR alone");
}
END_TEST

START_TEST(refuses_unknown_names)
{
	refuse(PEER "\nqueue {\n  max-job = 5 }", 4,
	       "unknown key 'max-job' in section 'queue': must be one of max-jobs, ");
	refuse(PEER "/* 1\n 2 */\nquue { max-jobs = 5 }", 4,
	       "unknown section 'quue': must be one of cluster, peer, ");
	refuse(PEER "max-jobs = 5", 2, "is outside of a section");
	refuse(PEER "queue 1 { max-jobs = 5 }", 2, "takes no name: remove '1'");
	refuse("peer { address = \"127.0.0.1:1\" }", 1, "needs a name");
	refuse(PEER "runner { jdk { home = \"/x\" } }", 2, "needs a name");
	refuse(PEER "runner { jdk 17 { hom = \"/x\" } }", 2, "unknown key 'hom'");
	refuse(PEER "runner { jdk 17 { } }", 2, "has no home");
	refuse(PEER "runner { jdk \"1 7\" { home = \"/x\" } }", 2, "a name has 1 to 32");
	refuse(PEER "runner { jdk \"a/b\" { home = \"/x\" } }", 2, "a name has 1 to 32");
	refuse(PEER "runner { jdk 012345678901234567890123456789012 { home = \"/x\" } }",
	       2, "a name has 1 to 32");
	refuse(PEER "jdk 17 { home = \"/x\" }", 2, "unknown section 'jdk'");
	refuse(PEER "queue { queue { } }", 2, "unknown section 'queue'");
}
END_TEST

START_TEST(refuses_bad_values)
{
	refuse(PEER "queue { max-jobs = 0 }", 2, "must be a whole number from 1 to");
	refuse(PEER "queue { max-jobs = -1 }", 2, "must be a whole number from");
	refuse(PEER "queue { max-jobs = 1.5 }", 2, "must be a whole number from");
	refuse(PEER "queue { max-jobs = 99999999999999999999999 }", 2,
	       "must be a whole number from 1 to");
	refuse(PEER "election { finalize-ms = 0 }", 2, "from 1 to 60000");
	refuse(PEER "queue { max-jobs = 5000000000 }", 2,
	       "must be a whole number from 1 to");
	refuse(PEER "queue { max-jobs = many }", 2, "must be a whole number from");
	refuse(PEER "queue { max-jobs = \"\" }", 2, "must be a whole number from");
	refuse(PEER "runner {\n wall-ms = 0 }", 3, "wall-ms");
	refuse(PEER "gateway-limits { body-kb = 0 }", 2, "body-kb");
	refuse(PEER "cache { size-mb = 0 }", 2, "size-mb");
	refuse(PEER "queue { policy = \"random\" }", 2, "round-robin, least-loaded");
	refuse(PEER "runner { isolation = \"docker\" }", 2, "sandbox, none");
	refuse(PEER "runner { cgroup = v3 }", 2, "auto, none, required");
	refuse(PEER "runner { archive = 2 }", 2, "true or false");
	refuse(PEER "cache { invalidate-on-leader-change = 2 }", 2, "true or false");
	refuse(PEER "cluster { name = \"\" }", 2, "name has 0 bytes: must have 1 to 64");
	refuse(PEER "election { heartbeat-ms = 100\n lease-ms = 299 }", 3,
	       "3 x heartbeat-ms");
	refuse(PEER "gossip { probe-interval-ms = 500 }", 1,
	       "less than probe-interval-ms");
}
END_TEST

START_TEST(refuses_bad_nodes)
{
	refuse("", 1, "no peer with a vote");
	refuse("peer 1 { address = \"127.0.0.1:1\" vote = false }", 1,
	       "no peer with a vote");
	refuse("peer 0 { address = \"127.0.0.1:1\" }", 1,
	       "an id is a whole number from 1");
	refuse("peer 01 { address = \"127.0.0.1:1\" }", 1,
	       "an id is a whole number from 1");
	refuse("peer one { address = \"127.0.0.1:1\" }", 1,
	       "an id is a whole number from 1");
	refuse("peer 18446744073709551615 { address = \"127.0.0.1:1\" }", 1, "an id is");
	refuse("peer 18446744073709551616 { address = \"127.0.0.1:1\" }", 1, "an id is");
	refuse("\npeer 1 { }", 2, "has no address");
	refuse("peer 1 {\n address = \"10.0.0.256:1\" }", 2,
	       "must be an IP address and a port");
	refuse("peer 1 {\n address = \"node1:0\" }", 2,
	       "must be an IP address and a port");
	refuse("peer 1 {\n address = \"127.0.0.1:0\" }", 2,
	       "must be an IP address and a port");
	refuse("peer 1 {\n address = \"127.0.0.1\" }", 2,
	       "must be an IP address and a port");
	refuse("peer 1 { address = \"127.0.0.1:65533\" }", 1, "needs a key http");
	refuse("peer 1 { address = \"127.0.0.1:5\"\n http = \"127.0.0.1:5\" }", 2,
	       "the same");
	refuse(PEER "\ngateway 1 {\n address = \"127.0.0.1:9\" }", 3,
	       "already that of the peer in line 1");
	refuse(PEER "peer 2 {\n address = \"127.0.0.1:8010\" }", 3,
	       "already that of peer 1");
	refuse(PEER "peer 2 {\n address = \"127.0.0.1:8013\" }", 3,
	       "already that of peer 1");
	refuse(PEER
	       "gateway 2 {\n address = \"127.0.0.1:9\"\n http = \"127.0.0.1:8013\" }",
	       4, "already that of peer 1");
}
END_TEST

#define SECRET "cluster { secret-file = \"/s\" }\n" PEER
#define BEHIND_A_PROXY(id, host) \
	"gateway " id " {\n address = \"" host "\"\n http = \"127.0.0.1:8888\" }\n"

START_TEST(loopback_is_of_each_machine)
{
	jsl_conf_free(load(SECRET BEHIND_A_PROXY("101", "10.0.0.1:1")
				   BEHIND_A_PROXY("102", "10.0.0.2:1")));
	refuse(SECRET BEHIND_A_PROXY("101", "10.0.0.1:1")
		       BEHIND_A_PROXY("102", "10.0.0.1:9"),
	       8, "http 127.0.0.1:8888 of gateway 102 is already that of gateway 101");
}
END_TEST

START_TEST(refuses_to_be_open_by_accident)
{
	refuse("peer 1 {\n address = \"10.0.0.1:1\" }", 2, "secret-file");
	refuse("cluster { secret-file = \"/s\" } peer 1 {\n address = \"10.0.0.1:1\" }",
	       1, "token-file, or open = true");
	refuse("peer 1 { address = \"127.0.0.1:1\"\n http = \"0.0.0.0:4\" }", 2,
	       "token-file");
	refuse(PEER "gateway 2 { address = \"127.0.0.1:1\"\n\n http = \"10.0.0.1:80\" }",
	       4, "token-file");
	refuse(PEER "gateway 2 { address = \"127.0.0.1:1\" http = \"10.0.0.1:80\" open = "
		    "false }",
	       2, "token-file");
	refuse(PEER "gateway 2 { address = \"127.0.0.1:1\"\n tls-cert = \"/c\" }", 3,
	       "needs both of tls-cert and tls-key");
	refuse(PEER "gateway 2 { address = \"127.0.0.1:1\" tls-key = \"/c\" }", 2,
	       "needs both of tls-cert and tls-key");
}
END_TEST

START_TEST(refuses_what_is_no_file)
{
	struct jsl_conf *conf;

	strcpy(path, "/tmp/jsl-test-fifo-XXXXXX");
	ck_assert_ptr_nonnull(mkdtemp(path));
	ck_assert_int_eq(jsl_conf_load(&conf, path, errmsg, sizeof(errmsg)), -EISDIR);
	ck_assert_ptr_nonnull(strstr(errmsg, ": cannot be read: "));
	rmdir(path);
	ck_assert_int_eq(mkfifo(path, 0600), 0);
	ck_assert_int_eq(jsl_conf_load(&conf, path, errmsg, sizeof(errmsg)), -ENXIO);
	ck_assert_ptr_nonnull(strstr(errmsg, "not a regular file"));
	unlink(path);
	ck_assert_int_eq(jsl_conf_load(&conf, path, errmsg, sizeof(errmsg)), -ENOENT);
	ck_assert_ptr_nonnull(strstr(errmsg, path));
	ck_assert_int_lt(jsl_conf_load(&conf, "/dev/zero", errmsg, sizeof(errmsg)), 0);
}
END_TEST

START_TEST(picks_a_node_by_id)
{
	struct jsl_conf *conf = load(PEER "gateway 2 { address = \"127.0.0.1:1\" }");
	const struct jsl_conf_node *node = NULL;

	ck_assert_int_eq(jsl_conf_pick(conf, false, 1, &node, errmsg, sizeof(errmsg)), 0);
	ck_assert_uint_eq(node->addr.port, 8010);
	ck_assert_int_eq(jsl_conf_pick(conf, false, 2, &node, errmsg, sizeof(errmsg)),
			 -ENOENT);
	ck_assert_ptr_nonnull(strstr(errmsg, "node 2 is a gateway"));
	ck_assert_int_eq(jsl_conf_pick(conf, false, 3, &node, errmsg, sizeof(errmsg)),
			 -ENOENT);
	ck_assert_ptr_nonnull(strstr(errmsg, "no peer 3"));
	ck_assert_int_eq(jsl_conf_pick(conf, true, 2, &node, errmsg, sizeof(errmsg)), 0);
	jsl_conf_free(conf);
}
END_TEST

START_TEST(a_chosen_lease_grows_only_with_a_chosen_limit)
{
	struct jsl_conf *conf = load(PEER "election { lease-ms = 500 }");

	ck_assert_uint_eq(conf->election.lease_max_ms, 500);
	jsl_conf_free(conf);
	conf = load(PEER "election { lease-ms = 60000 }");
	ck_assert_uint_eq(conf->election.lease_max_ms, 60000);
	jsl_conf_free(conf);
	conf = load(PEER "election { lease-max-ms = 9000 lease-ms = 700 }");
	ck_assert_uint_eq(conf->election.lease_max_ms, 9000);
	jsl_conf_free(conf);
	refuse(PEER "election {\n lease-max-ms = 499 }", 3, "at least lease-ms");
}
END_TEST

static void expect_heap(const char *text, uint32_t usual_mb, uint32_t max_mb)
{
	struct jsl_conf *conf = load(text);

	ck_assert_uint_eq(conf->functions.applications.defaults.memory_mb, usual_mb);
	ck_assert_uint_eq(conf->functions.applications.maxima.memory_mb, max_mb);
	jsl_conf_free(conf);
}

START_TEST(explicit_limits_of_the_runner_hold_for_applications)
{
	struct jsl_conf *conf =
		load(PEER "runner { processes = 9 disk-mb = 8 inodes = 7 }");

	ck_assert_uint_eq(conf->functions.applications.maxima.processes, 9);
	ck_assert_uint_eq(conf->functions.applications.maxima.disk_mb, 8);
	ck_assert_uint_eq(conf->functions.inodes, 7);
	jsl_conf_free(conf);
	expect_heap(PEER, 256, 2048);
	expect_heap(PEER "runner { memory-mb = 256 }", 256, 256);
	expect_heap(PEER "runner { memory-mb = 4096 }", 4096, 4096);
	expect_heap(PEER "runner { memory-mb = 64 } functions { max-heap-mb = 99 }", 64,
		    99);
	expect_heap(PEER "functions { heap-mb = 3000 }", 3000, 3000);
	refuse(PEER "functions { heap-mb = 900\n max-heap-mb = 800 }", 3,
	       "at least heap-mb");
	refuse(PEER "functions { max-threads = 10 }", 2, "at least runner.processes");
}
END_TEST

START_TEST(applies_the_settings_of_a_command_line)
{
	static const char *const settings[] = {"runner.slots=2",
					       "runner.jdk.25.0.home=/opt/a b",
					       "functions.network={a:1, b:2}",
					       "runner.jdk.25.home=/x",
					       "runner.jdk.25.0.preview=yes",
					       "runner.slots=3",
					       "gateway.page=no"};
	struct jsl_conf *conf = jsl_conf_new();
	int r = jsl_conf_apply(conf, settings, JSL_COUNT(settings), errmsg,
			       sizeof(errmsg));

	ck_assert_msg(r == 0, "%s", errmsg);
	ck_assert_uint_eq(conf->runner.slots, 3);
	ck_assert_uint_eq(conf->runner.n_jdks, 2);
	ck_assert_str_eq(conf->runner.jdks[1].name, "25.0");
	ck_assert_str_eq(conf->runner.jdks[1].home, "/opt/a b");
	ck_assert(conf->runner.jdks[1].preview && !conf->runner.jdks[0].preview);
	ck_assert_uint_eq(conf->functions.network.n, 2);
	ck_assert(conf->n_aside == 1 && !conf->aside[0].page);
	jsl_conf_free(conf);
}
END_TEST

START_TEST(refuses_bad_settings_of_a_command_line)
{
	static const char *const rows[][2] = {
		{"slots=2", "must be SECTION.KEY=VALUE"},
		{"runner.slots", "must be SECTION.KEY=VALUE"},
		{"runner.a.slots=2", "must be SECTION.KEY=VALUE"},
		{"runer.slots=2", "--set: unknown section 'runer'"},
		{"runner.slots=x", "--set: slots = x: must be a whole number"},
		{"runner.jdk.a.preview=yes", "has no home"},
	};

	for (size_t i = 0; i < JSL_COUNT(rows); i++) {
		struct jsl_conf *conf = jsl_conf_new();

		ck_assert_int_eq(jsl_conf_apply(conf, rows[i], 1, errmsg, sizeof(errmsg)),
				 -EINVAL);
		ck_assert_msg(strstr(errmsg, rows[i][1]) != NULL, "%s", errmsg);
		jsl_conf_free(conf);
	}
}
END_TEST

SUITE_MAIN("conf", every_key_has_a_default, a_chosen_lease_grows_only_with_a_chosen_limit,
	   reads_every_section, reads_lists, refuses_bad_lists,
	   reads_the_destinations_of_functions, refuses_domains_that_are_no_names,
	   refuses_proxies_that_are_no_networks, refuses_a_repository_that_a_comment_cuts,
	   reads_the_drivers_of_disks, refuses_origins_that_no_browser_sends,
	   refuses_what_could_be_meant_otherwise, takes_the_text_files_of_windows,
	   takes_utf_16, names_the_character_that_is_out_of_place, refuses_unknown_names,
	   refuses_bad_values, refuses_bad_nodes, loopback_is_of_each_machine,
	   refuses_to_be_open_by_accident, refuses_what_is_no_file, picks_a_node_by_id,
	   explicit_limits_of_the_runner_hold_for_applications,
	   applies_the_settings_of_a_command_line, refuses_bad_settings_of_a_command_line)

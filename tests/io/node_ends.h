/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_TESTS_NODE_ENDS_H
#define JSL_TESTS_NODE_ENDS_H

/*
 * Voters 1 and 2 of a cluster of three are real nodes on loopback. An intruder plays the
 * third voter, or a node of another cluster: it has a socket, and may have the secret.
 */

#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include <jsl/err.h>
#include <jsl/node.h>

#include "../lib/suite.h"
#include "io/hash.h"
#include "io/udp.h"
#include "free_addr.h"
#include "loop.h"
#include "remove_dir.h"
#include "wire/seal.h"

#define NODES	3
#define CLUSTER "nodes"
#define SECRET	"a secret of at least sixteen bytes"

struct nodes {
	struct event_base *base;
	char dir[64];
	struct jsl_node_peer peers[NODES];
	struct jsl_node *node[NODES]; /* [2] stays NULL */
	unsigned warnings[NODES];     /* lines about refusals in the summary */
	char last_warning[256];
};

static unsigned link_lines; /* of all nodes, about connections */

static inline void count_warning(void *arg, enum jsl_log_level level, const char *module,
				 const char *text)
{
	unsigned *warnings = arg;

	link_lines += strcmp(module, "link") == 0;
	if (level <= JSL_LOG_WARN && strstr(text, " more since the last line)") != NULL)
		(*warnings)++;
}

static inline void nodes_start(struct nodes *ns, size_t i, const char *secret)
{
	struct jsl_node_opts opts = JSL_NODE_OPTS_INIT;
	struct jsl_bytes bytes = {secret, secret != NULL ? strlen(secret) : 0};
	char errmsg[256] = "";

	opts.base = ns->base;
	opts.log = (struct jsl_log){count_warning, &ns->warnings[i], JSL_LOG_VERBOSE};
	opts.cluster = CLUSTER;
	opts.id = ns->peers[i].id;
	opts.addr = ns->peers[i].addr;
	opts.peers = ns->peers;
	opts.n_peers = NODES;
	opts.data_dir = ns->dir;
	opts.secrets = &bytes;
	opts.n_secrets = secret != NULL;
	/* The tests check that no message ends this lease. Nothing else may end it, even
	 * a flood that holds up the loop of both nodes. */
	opts.lease_ms = 5000;
	ck_assert_msg(jsl_node_new(&ns->node[i], &opts, errmsg, sizeof(errmsg)) == 0,
		      "%s", errmsg);
}

/* Starts both nodes and waits until node 2 leads. */
static inline void nodes_init(struct nodes *ns, const char *secret)
{
	struct jsl_addr addrs[NODES];

	memset(ns, 0, sizeof(*ns));
	ns->base = event_base_new();
	snprintf(ns->dir, sizeof(ns->dir), "/tmp/jsl-nodes.XXXXXX");
	ck_assert_ptr_nonnull(mkdtemp(ns->dir));
	free_addrs(addrs, NODES);
	for (size_t i = 0; i < NODES; i++)
		ns->peers[i] = (struct jsl_node_peer){
			.id = i + 1, .addr = addrs[i], .vote = true};
	nodes_start(ns, 0, secret);
	nodes_start(ns, 1, secret);
	RUN_UNTIL(ns->base, jsl_node_is_leader(ns->node[1], NULL) &&
				    jsl_node_role(ns->node[0]) == JSL_ELECTION_FOLLOWING);
}

static inline void nodes_deinit(struct nodes *ns)
{
	for (size_t i = 0; i < NODES; i++)
		jsl_node_free(ns->node[i]);
	event_base_free(ns->base);
	remove_dir(ns->dir);
}

/* A sender of datagrams that is no node of this process. */
struct intruder {
	struct nodes *ns;
	struct jsl_io_udp *udp;
	struct jsl_wire_seal *seal;
	uint64_t id, boot;
	unsigned received, hellos, answers; /* answers: authenticated messages */
	size_t bytes;			    /* of all datagrams received */
};

static inline void intruder_receives(void *arg, const struct jsl_addr *from,
				     const void *data, size_t len)
{
	static struct jsl_wire_opened o;
	struct intruder *m = arg;
	int rc;

	m->received++;
	m->bytes += len;
	if (m->seal == NULL)
		return;
	rc = jsl_wire_seal_open(m->seal, jsl_now_us(), from, data, len, &o);
	m->hellos += rc == JSL_WIRE_HELLO_CAME;
	m->answers += rc == 0;
	if (o.reply_len > 0)
		jsl_io_udp_send(m->udp, from, o.reply, o.reply_len);
}

static inline void cluster_tag(const char *name, uint8_t tag[JSL_WIRE_CLUSTER_LEN])
{
	uint8_t hash[32];

	ck_assert_int_eq(jsl_io_sha256(name, strlen(name), hash), 0);
	memcpy(tag, hash, JSL_WIRE_CLUSTER_LEN);
}

/* An intruder that claims to be node @id of @cluster, and has @secret (NULL: none). */
static inline void intruder_init(struct intruder *m, struct nodes *ns, uint64_t id,
				 uint64_t boot, const char *secret, const char *cluster)
{
	struct jsl_wire_keyring keys;
	struct jsl_wire_seal_opts opts = {
		.size = sizeof(opts), .id = id, .boot = boot, .keys = &keys};
	struct jsl_addr any;

	*m = (struct intruder){.ns = ns, .id = id, .boot = boot};
	ck_assert_int_eq(jsl_addr_parse(&any, "127.0.0.1:0"), 0);
	ck_assert_int_eq(jsl_io_udp_new(&m->udp, ns->base, &any, intruder_receives, m),
			 0);
	if (secret == NULL)
		return;
	ck_assert_int_eq(jsl_wire_keyring_init(
				 &keys, &(struct jsl_bytes){secret, strlen(secret)}, 1),
			 0);
	cluster_tag(cluster, opts.cluster);
	memset(opts.random, (int)(id + boot), sizeof(opts.random));
	ck_assert_int_eq(jsl_wire_seal_new(&m->seal, &opts), 0);
}

static inline void intruder_deinit(struct intruder *m)
{
	jsl_io_udp_free(m->udp);
	jsl_wire_seal_free(m->seal);
}

/* How many warnings a node may have logged since @since_us: it repeats one after 10 s. On
 * a busy machine there are two kinds, because nodes that miss heartbeats refuse each
 * other. */
static inline unsigned warnings_max(uint64_t since_us)
{
	return 2 * (1 + (unsigned)((jsl_now_us() - since_us) / 10000000));
}

static inline struct jsl_node_stats stats_of(const struct nodes *ns, size_t i)
{
	struct jsl_node_stats stats;

	jsl_node_stats(ns->node[i], &stats);
	return stats;
}

#endif

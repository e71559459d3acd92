/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Floods of datagrams that a node must refuse. Each kind is counted under its cause and
 * gets one line in the log. Neither the leader nor its epoch changes.
 */

#include "config.h"

#include "base/util.h"
#include "election/election_int.h"
#include "gossip/gossip_int.h"
#include "node/node_int.h"
#include "node_ends.h"

#define FLOOD 1000
#define BURST 20 /* few enough for the socket's buffer */

struct packet {
	uint8_t data[JSL_WIRE_SEAL_MAX];
	size_t len;
};

static size_t encode(const char *cluster, struct jsl_wire_datagram *d, uint8_t *clear)
{
	size_t len;

	cluster_tag(cluster, d->cluster);
	ck_assert_int_eq(jsl_wire_datagram_encode(d, clear, JSL_WIRE_DATAGRAM_MAX, &len),
			 0);
	return len;
}

/* @d from @m to node 2, sealed if it can. */
static struct packet make(struct intruder *m, const char *cluster,
			  struct jsl_wire_datagram *d)
{
	uint8_t clear[JSL_WIRE_DATAGRAM_MAX];
	struct packet p;
	size_t len = encode(cluster, d, clear);

	if (m->seal == NULL) {
		memcpy(p.data, clear, len);
		p.len = len;
		return p;
	}
	ck_assert_int_eq(jsl_wire_seal_close(m->seal, jsl_now_us(), &m->ns->peers[1].addr,
					     clear, len, p.data, &p.len),
			 0);
	return p;
}

static void hash_voters(uint8_t hash[32])
{
	uint8_t ids[NODES * 8] = {[7] = 1, [15] = 2, [23] = 3};
	struct jsl_bytes parts[2] = {{CLUSTER, sizeof(CLUSTER)}, {ids, sizeof(ids)}};

	ck_assert_int_eq(jsl_io_sha256_parts(parts, 2, hash), 0);
}

static struct jsl_wire_datagram ping(const struct intruder *m)
{
	return (struct jsl_wire_datagram){
		.body = JSL_WIRE_GOSSIP,
		.gossip = {.kind = JSL_GOSSIP_PING, .from = m->id, .boot = m->boot}};
}

static struct jsl_wire_datagram prepare(const struct intruder *m, uint64_t epoch)
{
	struct jsl_wire_datagram d = {.body = JSL_WIRE_ELECTION,
				      .election = {.kind = JSL_ELECTION_PREPARE,
						   .from = m->id,
						   .to = 2,
						   .boot = m->boot,
						   .epoch = epoch}};

	hash_voters(d.election.config_hash);
	return d;
}

/* Sends to node 2 and waits until it has received all. */
static void flood(struct intruder *m, const struct packet *packets, size_t n_packets)
{
	for (size_t i = 0; i < FLOOD; i += BURST) {
		uint64_t before = stats_of(m->ns, 1).datagrams_in;

		for (size_t j = i; j < i + BURST; j++) {
			const struct packet *p = &packets[j % n_packets];

			jsl_io_udp_send(m->udp, &m->ns->peers[1].addr, p->data, p->len);
		}
		RUN_UNTIL(m->ns->base, stats_of(m->ns, 1).datagrams_in >= before + BURST);
	}
}

/* Checks that the flood is refused for @cause and has no effect. */
static void refused(struct intruder *m, const struct packet *packets, size_t n_packets,
		    enum jsl_node_cause cause)
{
	struct nodes *ns = m->ns;
	struct jsl_election_leader was, is;
	struct jsl_node_stats before = stats_of(ns, 1), after;
	unsigned warnings = ns->warnings[1];
	uint64_t start = jsl_now_us();

	ck_assert(jsl_node_is_leader(ns->node[1], &was));
	flood(m, packets, n_packets);
	RUN_UNTIL(ns->base, stats_of(ns, 1).datagrams_refused[cause] >=
				    before.datagrams_refused[cause] + FLOOD);
	after = stats_of(ns, 1);
	for (unsigned i = 0; i < JSL_NODE_CAUSES; i++)
		ck_assert_msg(after.datagrams_refused[i] - before.datagrams_refused[i] ==
				      (i == cause ? FLOOD : 0),
			      "%s: %ju of cause %s", jsl_node_cause_str(cause),
			      (uintmax_t)(after.datagrams_refused[i] -
					  before.datagrams_refused[i]),
			      jsl_node_cause_str((enum jsl_node_cause)i));
	ck_assert_uint_le(ns->warnings[1] - warnings, warnings_max(start));
	ck_assert(jsl_node_is_leader(ns->node[1], &is));
	ck_assert_uint_eq(is.epoch, was.epoch);
	ck_assert_uint_eq(jsl_node_leader(ns->node[0]).epoch, was.epoch);
	ck_assert_uint_eq(after.elections, before.elections);
}

/* Sends @p again while the answer is missing: node 2 limits its hellos, and two senders
 * may share a limit. */
static bool is_answered(struct intruder *m, const struct packet *p, unsigned answers,
			uint64_t *sent_us)
{
	uint64_t now_us = jsl_now_us();

	if (m->answers > answers)
		return true;
	if (now_us - *sent_us > JSL_WIRE_SEAL_HELLO_US) {
		jsl_io_udp_send(m->udp, &m->ns->peers[1].addr, p->data, p->len);
		*sent_us = now_us;
	}
	return false;
}

/* Let node 2 and the intruder know each other's tokens. */
static void meet(struct intruder *m)
{
	struct jsl_wire_datagram d = ping(m);
	struct packet p = make(m, CLUSTER, &d);
	unsigned answers = m->answers;
	uint64_t sent_us = 0;

	RUN_UNTIL(m->ns->base, is_answered(m, &p, answers, &sent_us));
}

START_TEST(datagrams_without_the_secret_are_refused)
{
	struct intruder clear, other, foreign;
	struct jsl_wire_datagram d;
	struct packet p;
	struct nodes ns;

	nodes_init(&ns, SECRET);
	intruder_init(&clear, &ns, 3, 30, NULL, NULL);
	d = prepare(&clear, 1000);
	p = make(&clear, CLUSTER, &d);
	refused(&clear, &p, 1, JSL_NODE_CLEAR);
	p.data[2] = 0;
	refused(&clear, &p, 1, JSL_NODE_VERSION);
	memset(&p, 0xa5, sizeof(p));
	p.len = 100;
	refused(&clear, &p, 1, JSL_NODE_MALFORMED);
	p.len = 0;
	refused(&clear, &p, 1, JSL_NODE_MALFORMED);
	intruder_init(&other, &ns, 3, 30, "another secret of some bytes", CLUSTER);
	d = prepare(&other, 1000);
	p = make(&other, CLUSTER, &d);
	refused(&other, &p, 1, JSL_NODE_SECRET);
	intruder_init(&foreign, &ns, 3, 30, SECRET, "elsewhere");
	d = prepare(&foreign, 1000);
	p = make(&foreign, "elsewhere", &d);
	refused(&foreign, &p, 1, JSL_NODE_CLUSTER);
	/* None of them got an answer. */
	ck_assert_uint_eq(clear.received + other.received + foreign.received, 0);
	intruder_deinit(&clear);
	intruder_deinit(&other);
	intruder_deinit(&foreign);
	nodes_deinit(&ns);
}
END_TEST

START_TEST(replayed_datagrams_are_refused)
{
	static struct packet sent[50], bad[50];
	struct jsl_wire_datagram d;
	struct intruder m, attacker;
	struct nodes ns;

	nodes_init(&ns, SECRET);
	intruder_init(&m, &ns, 3, 30, SECRET, CLUSTER);
	intruder_init(&attacker, &ns, 0, 0, NULL, NULL);
	meet(&m);
	d = ping(&m);
	for (size_t i = 0; i < 50; i++) {
		sent[i] = make(&m, CLUSTER, &d);
		jsl_io_udp_send(m.udp, &ns.peers[1].addr, sent[i].data, sent[i].len);
	}
	RUN_UNTIL(ns.base, m.answers >= 51); /* they were accepted once */
	refused(&attacker, sent, 50, JSL_NODE_REPLAYED);
	for (size_t i = 0; i < 50; i++) {
		bad[i] = make(&m, CLUSTER, &d); /* never sent as it is */
		bad[i].data[JSL_WIRE_SEAL_HEADER + i % 8] ^= 1;
	}
	refused(&attacker, bad, 50, JSL_NODE_FORGED);
	for (size_t i = 0; i < 50; i++)
		bad[i].len = i;
	refused(&attacker, bad, 50, JSL_NODE_MALFORMED);
	ck_assert_uint_eq(attacker.received, 0);
	intruder_deinit(&m);
	intruder_deinit(&attacker);
	nodes_deinit(&ns);
}
END_TEST

/* Seals each datagram separately, because a node accepts one only once. */
static void refused_anew(struct intruder *m, struct jsl_wire_datagram *d,
			 enum jsl_node_cause cause)
{
	static struct packet packets[FLOOD];

	for (size_t i = 0; i < FLOOD; i++)
		packets[i] = make(m, CLUSTER, d);
	refused(m, packets, FLOOD, cause);
}

START_TEST(datagrams_from_before_a_restart_are_refused)
{
	struct intruder m, early;
	struct jsl_wire_datagram d;
	struct packet p;
	struct nodes ns;
	unsigned warnings;
	uint64_t received;

	nodes_init(&ns, SECRET);
	intruder_init(&early, &ns, 3, 29, SECRET, CLUSTER);
	d = prepare(&early, 1000);
	p = make(&early, CLUSTER, &d);
	warnings = ns.warnings[1];
	refused(&early, &p, 1, JSL_NODE_UNBOUND); /* it has no token */
	/* A few of these are normal; so many cause a warning. */
	ck_assert_uint_eq(ns.warnings[1], warnings + 1);
	ck_assert_uint_ge(early.hellos, 1);
	/* The answers are few, and no larger than the datagrams. */
	ck_assert_uint_lt(early.received, FLOOD / 2);
	ck_assert_uint_lt(early.bytes, early.received * p.len);
	intruder_init(&m, &ns, 3, 30, SECRET, CLUSTER);
	meet(&m);
	d = prepare(&m, 1);
	p = make(&m, CLUSTER, &d);
	jsl_io_udp_send(m.udp, &ns.peers[1].addr, p.data, p.len);
	received = stats_of(&ns, 1).datagrams_in;
	RUN_UNTIL(ns.base, stats_of(&ns, 1).datagrams_in > received);
	d = prepare(&early, 1000);
	warnings = ns.warnings[1];
	refused_anew(&early, &d, JSL_NODE_STALE);
	ck_assert_uint_eq(ns.warnings[1], warnings + 1);
	intruder_deinit(&m);
	intruder_deinit(&early);
	nodes_deinit(&ns);
}
END_TEST

/* Epochs out of range, and far above the current one. */
static void contradict_the_election(struct intruder *member, struct intruder *stranger)
{
	struct jsl_wire_datagram d = prepare(member, 1000);
	struct jsl_election_leader leader;

	ck_assert(jsl_node_is_leader(member->ns->node[1], &leader));
	d.election.config_hash[0] ^= 1;
	refused_anew(member, &d, JSL_NODE_CONFIG);
	d = prepare(member, UINT64_MAX);
	refused_anew(member, &d, JSL_NODE_EPOCH);
	d = prepare(member, leader.epoch + JSL_ELECTION_JUMP + 1);
	refused_anew(member, &d, JSL_NODE_EPOCH);
	d = prepare(stranger, 1000);
	refused_anew(stranger, &d, JSL_NODE_STRANGER);
	d = prepare(member, 1000);
	d.election.vote.id = 77;
	refused_anew(member, &d, JSL_NODE_MALFORMED);
	d = prepare(member, 1000);
	d.election.lease_us = JSL_ELECTION_LEASE_MAX_US + 1;
	refused_anew(member, &d, JSL_NODE_MALFORMED);
}

static void contradict_the_gossip(struct intruder *member)
{
	struct jsl_gossip_entry news = {.id = 9,
					.boot = 1,
					.incarnation = UINT64_C(1) << 60,
					.state = JSL_GOSSIP_FAILED,
					.accuser = 1};
	struct jsl_wire_datagram d = ping(member);

	d.gossip.news = &news;
	d.gossip.n_news = 1;
	refused_anew(member, &d, JSL_NODE_INCARNATION);
	news.incarnation = 1 + JSL_GOSSIP__INCARNATION_JUMP + 1;
	refused_anew(member, &d, JSL_NODE_INCARNATION);
	news.incarnation = 0;
	refused_anew(member, &d, JSL_NODE_INCARNATION);
	news.incarnation = 1;
	news.accuser = news.id;
	refused_anew(member, &d, JSL_NODE_MALFORMED);
	news.accuser = 0;
	refused_anew(member, &d, JSL_NODE_MALFORMED);
	news.accuser = 1;
	news.boot = JSL_GOSSIP__BOOT_MAX + 1;
	refused_anew(member, &d, JSL_NODE_EPOCH);
	d = ping(member);
	d.gossip.kind = JSL_GOSSIP_PING_REQ;
	refused_anew(member, &d, JSL_NODE_MALFORMED);
}

static void contradict(struct intruder *member, struct intruder *stranger)
{
	contradict_the_election(member, stranger);
	contradict_the_gossip(member);
}

START_TEST(contradictions_of_members_are_refused)
{
	struct intruder m, stranger;
	struct jsl_wire_datagram d;
	struct nodes ns;

	nodes_init(&ns, SECRET);
	intruder_init(&m, &ns, 3, 30, SECRET, CLUSTER);
	intruder_init(&stranger, &ns, 77, 1, SECRET, CLUSTER);
	meet(&m);
	meet(&stranger);
	contradict(&m, &stranger);
	/* One member in the name of another. */
	d = prepare(&stranger, 1000);
	d.election.from = 3;
	refused_anew(&stranger, &d, JSL_NODE_FORGED);
	intruder_deinit(&m);
	intruder_deinit(&stranger);
	nodes_deinit(&ns);
}
END_TEST

START_TEST(a_cluster_without_a_secret_refuses_the_same)
{
	struct intruder m, stranger, sealed;
	struct jsl_wire_datagram d;
	struct nodes ns;

	nodes_init(&ns, NULL);
	intruder_init(&m, &ns, 3, 30, NULL, NULL);
	intruder_init(&stranger, &ns, 77, 1, NULL, NULL);
	intruder_init(&sealed, &ns, 3, 30, SECRET, CLUSTER);
	contradict(&m, &stranger);
	d = prepare(&sealed, 1000);
	refused_anew(&sealed, &d, JSL_NODE_SEALED);
	d = prepare(&m, 1000);
	d.election.from = 2;
	refused_anew(&m, &d, JSL_NODE_DUPLICATE);
	intruder_deinit(&m);
	intruder_deinit(&stranger);
	intruder_deinit(&sealed);
	nodes_deinit(&ns);
}
END_TEST

struct lines {
	bool count,
		name; /* the line that counts refusals, and the one that names the node */
};

static void note_lines(void *arg, enum jsl_log_level level, const char *module,
		       const char *text)
{
	struct lines *seen = arg;

	(void)module;
	if (level > JSL_LOG_WARN)
		return;
	seen->count |= strstr(text, "dropped a datagram from ") == text &&
		       strstr(text, "the sender has another list of voters") != NULL;
	seen->name |= strstr(text, "node 2 has another list of voters") == text;
}

/* Node 1 knows three voters, node 2 a fourth one. */
START_TEST(a_node_with_another_voter_list_is_refused_and_logged)
{
	struct jsl_node_peer peers[4];
	struct jsl_node *node[2];
	struct jsl_addr addrs[4];
	struct jsl_node_stats stats;
	struct lines seen[2] = {0};
	struct event_base *base = event_base_new();
	char dir[] = "/tmp/jsl-nodes.XXXXXX";

	ck_assert_ptr_nonnull(mkdtemp(dir));
	free_addrs(addrs, 4);
	for (size_t i = 0; i < 4; i++)
		peers[i] = (struct jsl_node_peer){
			.id = i + 1, .addr = addrs[i], .vote = true};
	for (size_t i = 0; i < 2; i++) {
		struct jsl_node_opts opts = JSL_NODE_OPTS_INIT;

		opts.base = base;
		opts.log = (struct jsl_log){note_lines, &seen[i], JSL_LOG_WARN};
		opts.cluster = CLUSTER;
		opts.id = peers[i].id;
		opts.addr = peers[i].addr;
		opts.peers = peers;
		opts.n_peers = 3 + i;
		opts.data_dir = dir;
		ck_assert_int_eq(jsl_node_new(&node[i], &opts, NULL, 0), 0);
	}
	RUN_UNTIL(base, seen[0].count && seen[0].name);
	jsl_node_stats(node[0], &stats);
	ck_assert_uint_gt(stats.datagrams_refused[JSL_NODE_CONFIG], 0);
	ck_assert_uint_eq(stats.datagrams_refused[JSL_NODE_MALFORMED], 0);
	ck_assert_int_eq(jsl_node_role(node[0]), JSL_ELECTION_LOOKING);
	jsl_node_free(node[0]);
	jsl_node_free(node[1]);
	event_base_free(base);
	remove_dir(dir);
}
END_TEST

static void keep_level(void *arg, enum jsl_log_level level, const char *module,
		       const char *text)
{
	(void)module;
	(void)text;
	*(enum jsl_log_level *)arg = level;
}

/* One flood must not hide another. */
START_TEST(each_kind_of_alarm_and_note_has_its_own_limit)
{
	static const struct {
		enum jsl_queue_note_type note; /* 0: an alarm */
		enum jsl_election_alarm alarm;
		enum jsl_log_level first;
	} rows[] = {
		{0, JSL_ELECTION_ALARM_CONFIG, JSL_LOG_ERROR},
		{0, JSL_ELECTION_ALARM_IMPOSTOR, JSL_LOG_ERROR},
		{JSL_QUEUE_NOTE_STALE, 0, JSL_LOG_WARN},
		{JSL_QUEUE_NOTE_IMPOSTOR, 0, JSL_LOG_ERROR},
	};
	enum jsl_log_level level;
	struct jsl_node *n = calloc(1, sizeof(*n));
	struct jsl_queue_note note = {0};

	ck_assert_ptr_nonnull(n);
	n->log = (struct jsl_log){keep_level, &level, JSL_LOG_VERBOSE};
	for (size_t i = 0; i < JSL_COUNT(rows); i++) {
		for (int again = 0; again < 2; again++) {
			note.type = rows[i].note;
			if (rows[i].note != 0)
				jsl_node__cluster_io.note(n, &note);
			else
				jsl_node__cluster_io.alarm(n, rows[i].alarm, 7);
			ck_assert_int_eq(level, again ? JSL_LOG_VERBOSE : rows[i].first);
		}
	}
	free(n);
}
END_TEST

SUITE_MAIN("node flood", each_kind_of_alarm_and_note_has_its_own_limit,
	   datagrams_without_the_secret_are_refused, replayed_datagrams_are_refused,
	   datagrams_from_before_a_restart_are_refused,
	   contradictions_of_members_are_refused,
	   a_cluster_without_a_secret_refuses_the_same,
	   a_node_with_another_voter_list_is_refused_and_logged)

/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * R13 inside a node: how a voter checks whether its leader's process has ended. The test
 * plays the leader's port. It records when each connect is made, and checks that each
 * connection is ended exactly once.
 */

#include "../lib/suite.h"
#include "cluster_one.h"

#define LEADER	 3
#define EPOCH	 5
#define LEASE_US (SECOND / 2)
/* A heartbeat is overdue after one and a half of its intervals. */
#define OVERDUE_US 150000
/* As in links.c. */
#define TRIES	 4
#define PAUSE_US 4000
#define LINKS	 16

/* The connects of the node: first the link to the leader, then the checks. */
static struct {
	struct {
		uint64_t id, at_us;
		uint16_t port;
		bool ended;
	} links[LINKS];
	size_t n;
	struct jsl_election_leader leader;
} made;

static size_t find(uint64_t link)
{
	size_t i = 0;

	while (i < made.n && made.links[i].id != link)
		i++;
	ck_assert_uint_lt(i, made.n);
	return i;
}

static void connect_made(void *arg, uint64_t link, const struct jsl_addr *to)
{
	(void)arg;
	ck_assert_uint_lt(made.n, LINKS);
	made.links[made.n].id = link;
	made.links[made.n].at_us = one.now_us;
	made.links[made.n++].port = to->port;
}

static void link_ended(void *arg, uint64_t link, bool goodbye)
{
	size_t i = find(link);

	(void)arg;
	(void)goodbye;
	ck_assert_msg(!made.links[i].ended, "link %zu is ended twice", i);
	made.links[i].ended = true;
}

static void on_leader(void *arg, struct jsl_election_leader l)
{
	(void)arg;
	made.leader = l;
}

/* Link @i ends for the reason @close. */
static void hang_up(size_t i, enum jsl_cluster_close close)
{
	link_ended(NULL, made.links[i].id, false);
	step((struct jsl_cluster_event){.type = JSL_CLUSTER_EV_LINK_CLOSED,
					.link = made.links[i].id,
					.close = close});
}

static void take(size_t i)
{
	step((struct jsl_cluster_event){.type = JSL_CLUSTER_EV_LINK_OPEN,
					.link = made.links[i].id});
}

static void say(enum jsl_election_kind kind, uint64_t from, uint64_t epoch,
		uint64_t since)
{
	struct jsl_election_message m = {.kind = kind,
					 .from = from,
					 .to = 1,
					 .boot = 5,
					 .epoch = epoch,
					 .config_hash = {1}};

	if (kind == JSL_ELECTION_HEARTBEAT) {
		m.since = since;
		m.seq = 1;
		m.lease_us = LEASE_US;
	}
	step((struct jsl_cluster_event){.type = JSL_CLUSTER_EV_ELECTION, .election = &m});
}

/* The functions of cluster_one.h, except the three above. */
static const struct jsl_cluster_io *make_io(void)
{
	static struct jsl_cluster_io world;

	world = io;
	world.connect = connect_made;
	world.close = link_ended;
	world.leader = on_leader;
	return &world;
}

static void make(enum jsl_node_trust trust, const char *ip_of_leader)
{
	static const uint64_t voters[] = {1, 2, 3};
	struct jsl_election_record record = {.record_id = {1},
					     .config_hash = {1},
					     .promised_epoch = EPOCH,
					     .promised_to = LEADER,
					     .lease_max_us = LEASE_US};
	struct jsl_node_peer peers[3] = {{.id = 1, .vote = true},
					 {.id = 2, .vote = true},
					 {.id = 3, .vote = true}};
	struct jsl_cluster_opts opts = {.io = make_io(),
					.self = {.id = 1, .boot = 1},
					.addr = {.port = 1},
					.peers = peers,
					.n_peers = 3,
					.trust_refused = trust,
					.seed = 1,
					.election = JSL_ELECTION_OPTS_INIT,
					.gossip = JSL_GOSSIP_OPTS_INIT,
					.submitter = JSL_QUEUE_SUBMITTER_OPTS_INIT,
					.leader = JSL_QUEUE_LEADER_OPTS_INIT,
					.worker = JSL_QUEUE_WORKER_OPTS_INIT};

	for (size_t i = 0; i < 3; i++) {
		ck_assert_int_eq(jsl_addr_parse(&peers[i].addr, ip_of_leader), 0);
		peers[i].addr.port = (uint16_t)peers[i].id;
	}
	opts.election.voters = voters;
	opts.election.n_voters = 3;
	opts.election.config_hash[0] = 1;
	opts.election.record = &record;
	memset(&one, 0, sizeof(one));
	memset(&made, 0, sizeof(made));
	one.now_us = SECOND;
	ck_assert_int_eq(jsl_cluster_new(&one.c, &opts), 0);
}

/* Voter 1 follows the leader, is connected to it, and then gets no more heartbeats. */
static void suspect(enum jsl_node_trust trust, const char *ip_of_leader)
{
	struct jsl_cluster_hello hello = {.node = {.id = LEADER, .boot = 5},
					  .leading = true,
					  .leader = {EPOCH, LEADER, EPOCH}};

	make(trust, ip_of_leader);
	step((struct jsl_cluster_event){.type = JSL_CLUSTER_EV_START});
	pass(LEASE_US); /* R5 */
	hear_of(LEADER, JSL_GOSSIP_ALIVE);
	say(JSL_ELECTION_HEARTBEAT, LEADER, EPOCH, EPOCH);
	ck_assert_int_eq(one.role, JSL_ELECTION_FOLLOWING);
	ck_assert_uint_eq(made.n, 1);
	take(0);
	step((struct jsl_cluster_event){.type = JSL_CLUSTER_EV_LINK_HELLO,
					.link = made.links[0].id,
					.hello = &hello});
	pass(OVERDUE_US);
	ck_assert_uint_eq(made.n, 2);
	ck_assert_uint_eq(made.links[1].port, LEADER);
}

/* All links except 0, the one to the leader, have ended. */
static void check_ended(void)
{
	for (size_t i = 1; i < made.n; i++)
		ck_assert_msg(made.links[i].ended, "link %zu is left open", i);
	ck_assert(!made.links[0].ended);
	end();
}

static void check_given_up(void)
{
	pass(LEASE_US / 4);
	ck_assert_uint_eq(made.n, 1 + TRIES);
	ck_assert_int_eq(one.role, JSL_ELECTION_FOLLOWING);
	check_ended();
}

START_TEST(r13_an_accepted_connect_is_repeated_a_few_times)
{
	uint64_t pause_us = PAUSE_US;

	suspect(JSL_NODE_TRUST_YES, "127.0.0.1:3");
	for (size_t i = 1; i <= TRIES; i++, pause_us *= 2) {
		take(i);
		pass(pause_us - 1);
		ck_assert_uint_eq(made.n, i + 1);
		ck_assert(!made.links[i].ended);
		pass(1);
	}
	check_given_up();
}
END_TEST

/* A dying process resets what the kernel has accepted for it. */
START_TEST(r13_a_lost_connect_is_repeated_at_once)
{
	suspect(JSL_NODE_TRUST_YES, "127.0.0.1:3");
	take(1);
	for (size_t i = 1; i <= TRIES; i++) {
		ck_assert_uint_eq(made.n, i + 1);
		hang_up(i, JSL_CLUSTER_CLOSE_LOST);
	}
	check_given_up();
}
END_TEST

/* The kernel accepted the first connects for the dying process. */
START_TEST(r13_a_refused_connect_frees_the_lease)
{
	suspect(JSL_NODE_TRUST_YES, "10.0.0.3:3");
	take(1);
	pass(PAUSE_US);
	take(2);
	pass(2 * PAUSE_US);
	ck_assert_uint_eq(made.leader.epoch, EPOCH);
	hang_up(3, JSL_CLUSTER_CLOSE_REFUSED);
	ck_assert_int_eq(one.role, JSL_ELECTION_LOOKING);
	ck_assert_uint_eq(made.leader.epoch, 0);
	pass(LEASE_US / 4);
	ck_assert_uint_eq(made.n, 4);
	check_ended();
}
END_TEST

static void refused_is(enum jsl_node_trust trust, const char *ip, bool trusted)
{
	unsigned pings;

	suspect(trust, ip);
	pings = one.pings;
	hang_up(1, JSL_CLUSTER_CLOSE_REFUSED);
	ck_assert_int_eq(one.role,
			 trusted ? JSL_ELECTION_LOOKING : JSL_ELECTION_FOLLOWING);
	pass(5000);
	ck_assert_uint_gt(one.pings, pings); /* G5: gossip probes the leader too */
	ck_assert_uint_eq(made.n, 2);
	check_ended();
}

START_TEST(r13_a_refusal_is_trusted_as_configured)
{
	refused_is(JSL_NODE_TRUST_YES, "10.0.0.3:3", true);
	refused_is(JSL_NODE_TRUST_AUTO, "127.0.0.1:3", true);
	refused_is(JSL_NODE_TRUST_AUTO, "10.0.0.3:3", false);
	refused_is(JSL_NODE_TRUST_NO, "127.0.0.1:3", false);
}
END_TEST

/* Nothing answers: the connect ends with the lease, and is not repeated. */
START_TEST(r13_a_connect_that_hangs_is_ended)
{
	suspect(JSL_NODE_TRUST_YES, "127.0.0.1:3");
	pass(2 * SECOND);
	ck_assert_int_eq(one.role, JSL_ELECTION_LOOKING);
	ck_assert_uint_eq(made.n, 2);
	check_ended();
}
END_TEST

/* Node 3 releases its lease and node 2 leads: the node connects to 2. */
static void change_leader(void)
{
	say(JSL_ELECTION_RELEASE, LEADER, EPOCH, 0);
	say(JSL_ELECTION_HEARTBEAT, 2, EPOCH + 1, EPOCH + 1);
	ck_assert_int_eq(one.role, JSL_ELECTION_FOLLOWING);
	ck_assert_uint_eq(made.leader.id, 2);
	ck_assert(made.links[0].ended);
	ck_assert_uint_eq(made.n, 3);
	ck_assert_uint_eq(made.links[2].port, 2);
}

START_TEST(r13_stops_when_the_leader_changes)
{
	suspect(JSL_NODE_TRUST_YES, "127.0.0.1:3");
	take(1);
	change_leader();
	pass(8 * PAUSE_US);
	ck_assert_uint_eq(made.n, 3);
	end();
}
END_TEST

START_TEST(r13_a_refusal_by_an_earlier_leader_is_ignored)
{
	suspect(JSL_NODE_TRUST_YES, "127.0.0.1:3");
	change_leader();
	ck_assert(!made.links[1].ended);
	hang_up(1, JSL_CLUSTER_CLOSE_REFUSED);
	pass(8 * PAUSE_US);
	ck_assert_int_eq(one.role, JSL_ELECTION_FOLLOWING);
	ck_assert_uint_eq(made.leader.id, 2);
	ck_assert_uint_eq(made.n, 3);
	end();
}
END_TEST

/* A check of the earlier leader that still hangs does not prevent the new one. */
START_TEST(r13_checks_the_current_leader)
{
	suspect(JSL_NODE_TRUST_YES, "127.0.0.1:3");
	change_leader();
	pass(OVERDUE_US);
	ck_assert(made.links[1].ended);
	ck_assert_uint_eq(made.n, 4);
	ck_assert_uint_eq(made.links[3].port, 2);
	hang_up(3, JSL_CLUSTER_CLOSE_REFUSED);
	ck_assert_int_eq(one.role, JSL_ELECTION_LOOKING);
	end();
}
END_TEST

/* R10: the same process still leads, so the check goes on. */
START_TEST(r13_goes_on_when_the_leader_raises_its_epoch)
{
	suspect(JSL_NODE_TRUST_YES, "127.0.0.1:3");
	say(JSL_ELECTION_HEARTBEAT, LEADER, EPOCH + 1, EPOCH);
	take(1);
	pass(PAUSE_US);
	ck_assert_uint_eq(made.n, 3);
	hang_up(2, JSL_CLUSTER_CLOSE_REFUSED);
	ck_assert_int_eq(one.role, JSL_ELECTION_LOOKING);
	check_ended();
}
END_TEST

SUITE_MAIN("cluster_evidence", r13_an_accepted_connect_is_repeated_a_few_times,
	   r13_a_lost_connect_is_repeated_at_once, r13_a_refused_connect_frees_the_lease,
	   r13_a_refusal_is_trusted_as_configured, r13_a_connect_that_hangs_is_ended,
	   r13_stops_when_the_leader_changes,
	   r13_a_refusal_by_an_earlier_leader_is_ignored, r13_checks_the_current_leader,
	   r13_goes_on_when_the_leader_raises_its_epoch)

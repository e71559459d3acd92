/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * One node of a cluster: a record that cannot be saved, links that are refused, signs of
 * life and of failure, and leaving. Whole clusters are in tests/sim.
 */

#include <errno.h>

#include "cluster/setters.h"
#include "../lib/suite.h"
#include "cluster/meta.h"
#include "cluster_one.h"

static uint64_t say_hello(uint64_t id, uint64_t boot)
{
	struct jsl_cluster_hello hello = {
		.node = {.id = id, .boot = boot}, .worker = true, .submitter = true};
	uint64_t link = jsl_cluster_accept(one.c);

	one.answered = one.closed = 0;
	step((struct jsl_cluster_event){
		.type = JSL_CLUSTER_EV_LINK_HELLO, .link = link, .hello = &hello});
	return link;
}

START_TEST(reports_each_role_once_when_the_record_cannot_be_saved)
{
	begin();
	one.persist = -ENOSPC;
	step((struct jsl_cluster_event){.type = JSL_CLUSTER_EV_START});
	pass(5 * SECOND);
	ck_assert_int_ne(one.role, JSL_ELECTION_LEADING);
	ck_assert_int_eq(one.role, jsl_cluster_role(one.c));
	ck_assert_uint_eq(one.heartbeats, 0);
	end();
}
END_TEST

static uint32_t published_slots(void)
{
	const struct jsl_gossip_entry *self =
		jsl_gossip_member(jsl_cluster_gossip(one.c), 1);
	struct jsl_cluster_meta meta;

	ck_assert_int_eq(jsl_cluster_meta_decode(&meta, self->meta, self->meta_len), 0);
	return meta.slots;
}

/* I3: it cannot promise an epoch any more, and obeys only promised ones. */
START_TEST(offers_no_slots_when_the_record_cannot_be_saved)
{
	lead();
	ck_assert_uint_eq(published_slots(), 1);
	end();
	begin();
	one.persist = -ENOSPC;
	step((struct jsl_cluster_event){.type = JSL_CLUSTER_EV_START});
	ck_assert_uint_eq(published_slots(), 0);
	end();
}
END_TEST

START_TEST(refuses_links_of_a_superseded_process)
{
	uint64_t newer, older;

	lead();
	newer = say_hello(9, 7);
	ck_assert(one.leading && one.closed == 0 && one.answered == newer);
	older = say_hello(9, 6);
	ck_assert(!one.leading && one.answered == older);
	ck_assert_uint_eq(one.closed, older);
	end();
}
END_TEST

START_TEST(refuses_hello_of_its_own_id_and_without_a_boot)
{
	uint64_t link;

	lead();
	link = say_hello(1, 7);
	ck_assert(one.closed == link && one.answered == 0);
	link = say_hello(9, 0);
	ck_assert(one.closed == link && one.answered == 0);
	end();
}
END_TEST

START_TEST(sends_heartbeats_to_an_observer_without_metadata)
{
	lead();
	one.heartbeats = 0;
	pass(SECOND / 4);
	ck_assert_uint_eq(one.heartbeats, 0);
	hear_of(9, JSL_GOSSIP_ALIVE);
	pass(SECOND / 4);
	ck_assert_uint_ge(one.heartbeats, 2);
	end();
}
END_TEST

/* 100 observers: 25 get each heartbeat, with the lease of four. */
START_TEST(many_joined_observers_get_heartbeats_in_turn)
{
	lead();
	for (uint64_t id = 10; id < 110; id++)
		hear_of(id, JSL_GOSSIP_ALIVE);
	pass(SECOND / 20);
	one.heartbeats = 0;
	pass(SECOND);
	ck_assert_uint_ge(one.heartbeats, 225);
	ck_assert_uint_le(one.heartbeats, 275);
	ck_assert_uint_eq(one.lease_us, 4 * SECOND / 2);
	step((struct jsl_cluster_event){.type = JSL_CLUSTER_EV_LEAVE});
	pass(SECOND);
	ck_assert_uint_eq(one.releases, 100); /* a change of leader goes to all */
	end();
}
END_TEST

START_TEST(suspects_a_node_whose_link_is_lost)
{
	uint64_t link;

	lead();
	hear_of(9, JSL_GOSSIP_ALIVE);
	pass(SECOND / 100);
	link = say_hello(9, 5);
	ck_assert(one.leading);
	step((struct jsl_cluster_event){.type = JSL_CLUSTER_EV_LINK_CLOSED,
					.link = link,
					.close = JSL_CLUSTER_CLOSE_LOST});
	ck_assert_int_eq(jsl_gossip_member(jsl_cluster_gossip(one.c), 9)->state,
			 JSL_GOSSIP_SUSPECT);
	end();
}
END_TEST

START_TEST(does_not_suspect_a_node_that_said_goodbye)
{
	uint64_t link;

	lead();
	hear_of(9, JSL_GOSSIP_ALIVE);
	link = say_hello(9, 5);
	step((struct jsl_cluster_event){.type = JSL_CLUSTER_EV_LINK_CLOSED,
					.link = link,
					.close = JSL_CLUSTER_CLOSE_CLEAN});
	ck_assert_int_eq(jsl_gossip_member(jsl_cluster_gossip(one.c), 9)->state,
			 JSL_GOSSIP_ALIVE);
	end();
}
END_TEST

/* Q2: node 9, a worker with one slot, submits a job again that @named ran last. */
static void submit_again(struct jsl_queue_node named)
{
	struct jsl_queue_message m = {
		.kind = JSL_QUEUE_SUBMIT,
		.job = {{1}},
		.first_epoch = 1,
		.attempt = 1,
		.node = named,
		.submitter = {.id = 9, .boot = 5},
		.slots = 1,
		.payload = jsl_blob_new("x", 1),
	};
	const struct jsl_cluster_event ev = {.type = JSL_CLUSTER_EV_LINK_QUEUE,
					     .queue = &m};

	m.link = say_hello(9, 5);
	ck_assert_int_eq(step(ev), 0);
	m.kind = JSL_QUEUE_INVENTORY;
	ck_assert_int_eq(step(ev), 0);
	jsl_blob_unref(m.payload);
}

/* In the first 3 s of its process a node does not take an unknown node for dead. lead()
 * has taken 2 s of them. */
static void check_waits_after_start(void)
{
	struct jsl_queue_leader_stats stats;

	pass(SECOND - 1);
	jsl_queue_leader_stats(jsl_cluster_queue_leader(one.c), &stats);
	ck_assert_uint_eq(stats.waiting, 1);
	pass(2 * SECOND);
	jsl_queue_leader_stats(jsl_cluster_queue_leader(one.c), &stats);
	ck_assert_uint_eq(stats.waiting, 0);
	ck_assert_uint_eq(stats.running, 1);
}

START_TEST(waits_after_its_start_for_the_node_that_ran_a_job)
{
	lead();
	submit_again((struct jsl_queue_node){.id = 77, .boot = 3});
	check_waits_after_start();
	end();
}
END_TEST

START_TEST(waits_after_its_start_for_a_configured_worker)
{
	lead_among(2);
	submit_again((struct jsl_queue_node){0});
	check_waits_after_start();
	end();
}
END_TEST

START_TEST(repeats_its_goodbye_in_gossip)
{
	lead();
	hear_of(9, JSL_GOSSIP_ALIVE);
	pass(SECOND / 100);
	one.gossiped = 0;
	step((struct jsl_cluster_event){.type = JSL_CLUSTER_EV_LEAVE});
	ck_assert_uint_eq(one.left, 0);
	pass(2 * SECOND);
	ck_assert_uint_eq(one.left, 1);
	ck_assert_uint_ge(one.gossiped, 3);
	ck_assert_uint_eq(jsl_cluster_deadline(one.c), UINT64_MAX);
	end();
}
END_TEST

START_TEST(refuses_jobs_after_it_has_left)
{
	struct jsl_blob *payload = jsl_blob_new("x", 1);
	struct jsl_cluster_event submit = {
		.type = JSL_CLUSTER_EV_SUBMIT, .job = {{1}}, .payload = payload};

	lead();
	step((struct jsl_cluster_event){.type = JSL_CLUSTER_EV_LEAVE});
	pass(2 * SECOND);
	ck_assert_uint_eq(one.left, 1);
	ck_assert_int_eq(step(submit), -ESHUTDOWN);
	jsl_blob_unref(payload);
	end();
}
END_TEST

/* By R9 a leaving leader releases its lease at once, but only if another can follow. */
START_TEST(leads_until_drained_without_a_successor)
{
	struct jsl_blob *payload = jsl_blob_new("x", 1);
	struct jsl_queue_id job = {{1}};

	lead();
	ck_assert_int_eq(step((struct jsl_cluster_event){.type = JSL_CLUSTER_EV_SUBMIT,
							 .job = job,
							 .payload = payload}),
			 0);
	pass(SECOND / 10);
	ck_assert_uint_eq(jsl_queue_worker_running(jsl_cluster_queue_worker(one.c)), 1);
	step((struct jsl_cluster_event){.type = JSL_CLUSTER_EV_LEAVE});
	pass(SECOND);
	ck_assert_int_eq(one.role, JSL_ELECTION_LEADING);
	step((struct jsl_cluster_event){
		.type = JSL_CLUSTER_EV_FINISHED, .job = job, .payload = payload});
	ck_assert_uint_eq(jsl_queue_submitter_count(jsl_cluster_queue_submitter(one.c)),
			  0);
	pass(SECOND);
	ck_assert_uint_eq(one.left, 1);
	jsl_blob_unref(payload);
	end();
}
END_TEST

/* Node 9 without a vote, which knows the voter 3. */
static void watch(void)
{
	static const uint64_t voter = 3;
	struct jsl_node_peer peer = {.id = 3, .vote = true, .addr = {.port = 3}};
	struct jsl_cluster_opts opts = {
		.io = &io,
		.self = {.id = 9, .boot = 1},
		.addr = {.port = 9},
		.peers = &peer,
		.n_peers = 1,
		.election = JSL_ELECTION_OPTS_INIT,
		.gossip = JSL_GOSSIP_OPTS_INIT,
		.submitter = JSL_QUEUE_SUBMITTER_OPTS_INIT,
		.leader = JSL_QUEUE_LEADER_OPTS_INIT,
		.worker = JSL_QUEUE_WORKER_OPTS_INIT,
	};

	opts.election.voters = &voter;
	opts.election.n_voters = 1;
	opts.election.config_hash[0] = 1;
	memset(&one, 0, sizeof(one));
	one.now_us = SECOND;
	ck_assert_int_eq(jsl_cluster_new(&one.c, &opts), 0);
	step((struct jsl_cluster_event){.type = JSL_CLUSTER_EV_START});
	hear_of(3, JSL_GOSSIP_ALIVE);
}

static enum jsl_gossip_state state_of(uint64_t id)
{
	return jsl_gossip_member(jsl_cluster_gossip(one.c), id)->state;
}

/* The node receives heartbeats for @ms, and no answers to its pings. */
static void hear_heartbeats(uint64_t ms)
{
	static uint64_t seq;

	for (uint64_t at = 0; at < ms; at += 100) {
		struct jsl_election_message m = {.kind = JSL_ELECTION_HEARTBEAT,
						 .from = 3,
						 .to = JSL_ELECTION_TO_OBSERVERS,
						 .boot = 5,
						 .role = JSL_ELECTION_LEADING,
						 .leader = {.epoch = 1, .id = 3},
						 .epoch = 1,
						 .seq = ++seq,
						 .lease_us = SECOND / 2,
						 .since = 1,
						 .config_hash = {1}};

		step((struct jsl_cluster_event){.type = JSL_CLUSTER_EV_ELECTION,
						.election = &m});
		pass(SECOND / 10);
	}
}

/* G5: while heartbeats come, the leader counts as alive. When they end, it is probed at
 * once. */
START_TEST(counts_heartbeats_as_signs_of_life)
{
	watch();
	hear_heartbeats(10000);
	ck_assert_int_eq(state_of(3), JSL_GOSSIP_ALIVE);
	ck_assert_uint_eq(jsl_cluster_leader(one.c, one.now_us).id, 3);
	pass(2 * SECOND);
	ck_assert_int_eq(state_of(3), JSL_GOSSIP_SUSPECT);
	end();
}
END_TEST

START_TEST(many_configured_observers_take_turns)
{
	lead_among(129);
	for (uint64_t id = 2; id <= 129; id++)
		hear_of(id, JSL_GOSSIP_ALIVE);
	one.heartbeats = 0;
	pass(4 * SECOND / 10);
	ck_assert_uint_eq(one.heartbeats, 128);
	end();
}
END_TEST

/* How often an observer among @n others asks for the leader in a second. */
static unsigned questions_among(uint64_t n)
{
	begin_as(9);
	step((struct jsl_cluster_event){.type = JSL_CLUSTER_EV_START});
	for (uint64_t id = 10; id < 10 + n; id++)
		hear_of(id, JSL_GOSSIP_ALIVE);
	one.looks = 0;
	pass(SECOND);
	end();
	return one.looks;
}

START_TEST(one_of_many_observers_rarely_asks_for_the_leader)
{
	ck_assert_uint_ge(questions_among(5), 3);
	ck_assert_uint_le(questions_among(250), 1);
}
END_TEST

START_TEST(a_worker_is_wanted_without_a_leader_only_on_request)
{
	begin_as(9);
	step((struct jsl_cluster_event){.type = JSL_CLUSTER_EV_START});
	pass(SECOND);
	ck_assert(!one.wanted);
	jsl_cluster_want_early(one.c);
	pass(SECOND);
	ck_assert(one.wanted);
	end();
}
END_TEST

static bool is_wanted_early(uint64_t voter)
{
	begin_with_voters(voter, 3, 3);
	jsl_cluster_want_early(one.c);
	step((struct jsl_cluster_event){.type = JSL_CLUSTER_EV_START});
	pass(SECOND);
	end();
	return one.wanted;
}

START_TEST(the_likely_leader_is_not_wanted_early)
{
	ck_assert(is_wanted_early(2));
	ck_assert(!is_wanted_early(3));
}
END_TEST

SUITE_MAIN("cluster", the_likely_leader_is_not_wanted_early,
	   counts_heartbeats_as_signs_of_life,
	   reports_each_role_once_when_the_record_cannot_be_saved,
	   offers_no_slots_when_the_record_cannot_be_saved,
	   refuses_links_of_a_superseded_process,
	   refuses_hello_of_its_own_id_and_without_a_boot,
	   sends_heartbeats_to_an_observer_without_metadata,
	   many_joined_observers_get_heartbeats_in_turn,
	   suspects_a_node_whose_link_is_lost, does_not_suspect_a_node_that_said_goodbye,
	   waits_after_its_start_for_the_node_that_ran_a_job,
	   waits_after_its_start_for_a_configured_worker, repeats_its_goodbye_in_gossip,
	   refuses_jobs_after_it_has_left, leads_until_drained_without_a_successor,
	   many_configured_observers_take_turns,
	   one_of_many_observers_rarely_asks_for_the_leader,
	   a_worker_is_wanted_without_a_leader_only_on_request)

/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Which workers offer their slots when some cannot run jobs (Q12): node 1, the leader, or
 * node 2, a follower, beside workers that gossip reports. tests/sim checks that the jobs
 * reach the right workers.
 */

#include "../lib/suite.h"
#include "cluster/meta.h"
#include "cluster_one.h"

static uint32_t version;

static void hear_meta(uint64_t id, struct jsl_cluster_meta meta,
		      enum jsl_gossip_state state)
{
	struct jsl_gossip_entry entry = {.id = id,
					 .boot = 5,
					 .incarnation = 1,
					 .state = state,
					 .meta_version = ++version,
					 .addr = {.port = (uint16_t)id}};
	struct jsl_gossip_message m = {.kind = JSL_GOSSIP_NEWS,
				       .from = id,
				       .boot = 5,
				       .from_addr = entry.addr,
				       .news = &entry,
				       .n_news = 1};

	entry.meta_len = (uint16_t)jsl_cluster_meta_encode(&meta, entry.meta);
	step((struct jsl_cluster_event){.type = JSL_CLUSTER_EV_GOSSIP, .gossip = &m});
	pass(SECOND / 100);
}

/* Gossip reports the worker @id with one slot. */
static void hear_worker(uint64_t id, bool fit, enum jsl_gossip_state state)
{
	hear_meta(id, (struct jsl_cluster_meta){.slots = 1, .unfit = !fit}, state);
}

static void be(bool fit)
{
	ck_assert_int_eq(
		step((struct jsl_cluster_event){.type = JSL_CLUSTER_EV_FIT, .fit = fit}),
		0);
	pass(SECOND / 100);
}

/* The slots that the queue leader of this node knows of. */
static size_t slots(void)
{
	struct jsl_queue_leader_stats stats;

	jsl_queue_leader_stats(jsl_cluster_queue_leader(one.c), &stats);
	return stats.slots;
}

START_TEST(a_lone_unfit_worker_accepts_jobs)
{
	lead();
	ck_assert_uint_eq(slots(), 1);
	be(false);
	ck_assert_uint_eq(slots(), 1);
	ck_assert(one.wanted);
	end();
}
END_TEST

START_TEST(a_leader_accepts_jobs_if_all_others_are_unfit)
{
	lead();
	hear_worker(9, true, JSL_GOSSIP_ALIVE);
	ck_assert_uint_eq(slots(), 0);
	hear_worker(9, false, JSL_GOSSIP_ALIVE);
	ck_assert_uint_eq(slots(), 1);
	be(false); /* unfit like the others, but the leader */
	ck_assert_uint_eq(slots(), 0);
	hear_worker(9, false, JSL_GOSSIP_LEFT);
	ck_assert_uint_eq(slots(), 1);
	end();
}
END_TEST

/* Node 2 learns that 1 leads. `wanted` shows whether it offers its slots. */
static void follow(void)
{
	struct jsl_election_message m = {.kind = JSL_ELECTION_HEARTBEAT,
					 .from = 1,
					 .to = 2,
					 .boot = 5,
					 .role = JSL_ELECTION_LEADING,
					 .leader = {.epoch = 1, .id = 1},
					 .epoch = 1,
					 .seq = 1,
					 .lease_us = 5 * SECOND,
					 .since = 1,
					 .config_hash = {1}};

	begin_among(2, 2);
	step((struct jsl_cluster_event){.type = JSL_CLUSTER_EV_START});
	step((struct jsl_cluster_event){.type = JSL_CLUSTER_EV_ELECTION, .election = &m});
	ck_assert(one.wanted);
}

START_TEST(an_unfit_worker_leaves_jobs_to_a_fit_one)
{
	follow();
	hear_worker(9, true, JSL_GOSSIP_ALIVE);
	ck_assert(one.wanted);
	be(false);
	ck_assert(!one.wanted);
	hear_worker(9, false,
		    JSL_GOSSIP_ALIVE); /* no fit worker is left: its results say why */
	ck_assert(one.wanted);
	hear_worker(8, true, JSL_GOSSIP_ALIVE);
	ck_assert(!one.wanted);
	hear_worker(8, true, JSL_GOSSIP_LEFT);
	ck_assert(one.wanted);
	hear_worker(7, true, JSL_GOSSIP_ALIVE);
	ck_assert(!one.wanted);
	be(true);
	ck_assert(one.wanted);
	end();
}
END_TEST

/* The decision does not depend on the slots that others offer: it does not oscillate. */
START_TEST(two_unfit_workers_do_not_oscillate)
{
	unsigned turns;

	follow();
	be(false);
	hear_worker(9, false, JSL_GOSSIP_ALIVE);
	turns = one.turns;
	for (int i = 0; i < 100; i++) {
		be(false);
		hear_worker(9, false, JSL_GOSSIP_ALIVE);
	}
	ck_assert_uint_eq(one.turns, turns);
	ck_assert(one.wanted);
	end();
}
END_TEST

START_TEST(becoming_unfit_is_published_at_once)
{
	const struct jsl_gossip_entry *self;
	struct jsl_node_info infos[2];
	struct jsl_cluster_meta meta;

	follow();
	be(false);
	self = jsl_gossip_member(jsl_cluster_gossip(one.c), 2);
	ck_assert_int_eq(jsl_cluster_meta_decode(&meta, self->meta, self->meta_len), 0);
	ck_assert(meta.unfit && meta.slots == 1);
	ck_assert_uint_eq(
		jsl_cluster_infos(one.c, one.now_us, infos, 2, sizeof(infos[0])), 1);
	ck_assert(infos[0].unfit && infos[0].slots == 1);
	be(true);
	ck_assert_uint_eq(
		jsl_cluster_infos(one.c, one.now_us, infos, 2, sizeof(infos[0])), 1);
	ck_assert(!infos[0].unfit);
	end();
}
END_TEST

/* ---- Q16 ---- */

static bool hands_back(uint32_t attempt, bool back_off)
{
	return step((struct jsl_cluster_event){.type = JSL_CLUSTER_EV_DECLINE,
					       .attempt = attempt,
					       .back_off = back_off}) == 0;
}

START_TEST(a_leader_steps_in_unless_it_backs_off_too)
{
	lead();
	ck_assert(!hands_back(1, false));
	hear_meta(9, (struct jsl_cluster_meta){.slots = 1, .backs_off = true},
		  JSL_GOSSIP_ALIVE);
	ck_assert_uint_eq(slots(), 1);
	ck_assert(hands_back(1, true));
	ck_assert_uint_eq(slots(), 0);
	end();
}
END_TEST

START_TEST(a_worker_does_not_wait_for_a_leader_of_0_3)
{
	follow();
	hear_worker(1, true, JSL_GOSSIP_ALIVE);
	ck_assert(!hands_back(1, true));
	hear_meta(1, (struct jsl_cluster_meta){.slots = 1, .knows_backoff = true},
		  JSL_GOSSIP_ALIVE);
	ck_assert(hands_back(1, true));
	ck_assert(one.wanted);
	end();
}
END_TEST

static bool backs_off(void)
{
	const struct jsl_gossip_entry *self =
		jsl_gossip_member(jsl_cluster_gossip(one.c), 1);
	struct jsl_cluster_meta meta;

	ck_assert_int_eq(jsl_cluster_meta_decode(&meta, self->meta, self->meta_len), 0);
	return meta.backs_off;
}

static void expect_backoff(uint64_t seconds)
{
	(void)hands_back(1, true);
	(void)hands_back(1, true); /* jobs that fail together count once */
	pass((seconds - 1) * SECOND);
	ck_assert(backs_off());
	pass(2 * SECOND);
	ck_assert(!backs_off());
}

START_TEST(a_backoff_grows_while_the_fault_lasts)
{
	lead();
	expect_backoff(10);
	expect_backoff(20);
	expect_backoff(40);
	expect_backoff(60);
	expect_backoff(60);
	pass(60 * SECOND);
	expect_backoff(10);
	end();
}
END_TEST

START_TEST(a_job_that_fails_everywhere_ends)
{
	follow();
	hear_worker(9, true, JSL_GOSSIP_ALIVE);
	ck_assert(hands_back(2, false));
	ck_assert(!hands_back(3, false));
	ck_assert(hands_back(15, true));
	ck_assert(!hands_back(16, true));
	end();
}
END_TEST

SUITE_MAIN("cluster fitness", a_lone_unfit_worker_accepts_jobs,
	   a_leader_accepts_jobs_if_all_others_are_unfit,
	   an_unfit_worker_leaves_jobs_to_a_fit_one, two_unfit_workers_do_not_oscillate,
	   becoming_unfit_is_published_at_once, a_leader_steps_in_unless_it_backs_off_too,
	   a_worker_does_not_wait_for_a_leader_of_0_3,
	   a_backoff_grows_while_the_fault_lasts, a_job_that_fails_everywhere_ends)

/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * How a node finds others through its seeds, and finds failed members again (G2).
 */

#include "gossip/gossip_int.h"
#include "gossip_one.h"
#include "../lib/suite.h"

#define HOUR_S 3600

static bool all_but_2(uint64_t id)
{
	return id != 2;
}

static bool anybody(uint64_t id)
{
	(void)id;
	return true;
}

static struct jsl_gossip_event seed_event(uint64_t id)
{
	return (struct jsl_gossip_event){.type = JSL_GOSSIP_EV_SEED,
					 .addr = one_addr(id)};
}

/* As one_run(), but keep only the messages and changes of the last minute. */
static void run_long(struct one *o, uint64_t seconds)
{
	for (uint64_t s = 0; s < seconds; s += 60) {
		o->n_messages = o->n_changes = 0;
		one_run(o, 60);
	}
}

START_TEST(a_seed_is_pinged_until_a_node_answers)
{
	const struct jsl_gossip_message *ping;
	struct one o;

	one_init(&o);
	one_give(&o, seed_event(2));
	ping = one_last(&o, JSL_GOSSIP_PING, 2);
	ck_assert_uint_eq(ping->target, 0);
	ck_assert_uint_eq(ping->n_news, 1);
	ck_assert_uint_eq(ping->news[0].id, ONE_ID);
	one_run(&o, 60);
	ck_assert_uint_ge(one_sent(&o, JSL_GOSSIP_PING, 2), 10);
	ck_assert_uint_le(one_sent(&o, JSL_GOSSIP_PING, 2), 30);
	/* It never pings itself. */
	one_give(&o, seed_event(ONE_ID));
	one_run(&o, 10);
	ck_assert_uint_eq(one_sent(&o, JSL_GOSSIP_PING, ONE_ID), 0);
	one_deinit(&o);
}
END_TEST

START_TEST(a_seed_with_a_live_member_is_left_alone)
{
	struct one o;

	one_init(&o);
	one_give(&o, seed_event(3));
	one_joins(&o, 3);
	o.answers = all_but_2;
	one_run(&o, 100);
	for (size_t i = 0; i < o.n_messages; i++)
		ck_assert(o.messages[i].kind != JSL_GOSSIP_PING ||
			  o.messages[i].target == 3);
	one_deinit(&o);
}
END_TEST

START_TEST(in_a_large_cluster_gossip_gets_time_to_bring_a_seed)
{
	struct one o;

	one_init(&o);
	o.answers = all_but_2;
	for (uint64_t id = 3; id < 30; id++)
		one_joins(&o, id);
	one_give(&o, seed_event(2));
	ck_assert_uint_eq(one_sent(&o, JSL_GOSSIP_PING, 2), 0);
	one_run(&o, 2);
	ck_assert_uint_ge(one_sent(&o, JSL_GOSSIP_PING, 2), 1);
	one_deinit(&o);
}
END_TEST

START_TEST(a_member_that_missed_a_death_gets_a_suspicion)
{
	struct one o;

	one_init(&o);
	o.answers = all_but_2;
	one_joins(&o, 2);
	one_joins(&o, 3);
	one_fails(&o, 2);
	one_run(&o, 40);
	ck_assert_ptr_null(jsl_gossip_member(o.g, 2));
	one_says(&o, 3, one_entry(2, 1, 1, JSL_GOSSIP_ALIVE));
	ck_assert_ptr_nonnull(one_said(&o, 3, 2));
	ck_assert_int_eq(one_said(&o, 3, 2)->state, JSL_GOSSIP_SUSPECT);
	one_says(&o, 3, one_entry(2, 1, 1, JSL_GOSSIP_SUSPECT));
	ck_assert_ptr_null(one_said(&o, 3, 2));
	one_deinit(&o);
}
END_TEST

/* The number of pings in a minute to @n seeds without a node. */
static size_t pings_to_silent_seeds(uint64_t n)
{
	size_t pings;
	struct one o;

	one_init(&o);
	for (uint64_t id = 2; id < 2 + n; id++)
		one_give(&o, seed_event(id));
	o.n_messages = 0;
	one_run(&o, 60);
	pings = o.n_messages;
	for (uint64_t id = 2; id < 2 + n; id++)
		ck_assert_uint_ge(one_sent(&o, JSL_GOSSIP_PING, id), 1);
	one_deinit(&o);
	return pings;
}

/* Each of many seeds is pinged less often than each of a few. */
START_TEST(the_load_does_not_grow_with_the_silent_seeds)
{
	ck_assert_uint_ge(pings_to_silent_seeds(8), 8 * 12);
	ck_assert_uint_le(pings_to_silent_seeds(240), 240 * 3);
}
END_TEST

/* The number of steps without a message in 20 s, if all @n members are seeds. */
static size_t idle_steps(uint64_t n)
{
	size_t idle = 0;
	struct one o;

	one_init(&o);
	o.answers = anybody;
	for (uint64_t id = 2; id < 2 + n; id++) {
		one_give(&o, seed_event(id));
		one_joins(&o, id);
	}
	for (int s = 0; s < 60; s++) {
		o.n_messages = o.n_changes = 0;
		one_run(&o, 1);
	}
	for (uint64_t end = o.now_us + 20000000; jsl_gossip_deadline(o.g) < end;) {
		o.now_us = jsl_gossip_deadline(o.g);
		one_give(&o, (struct jsl_gossip_event){.type = JSL_GOSSIP_EV_TIMER});
		idle += o.n_messages == 0;
		one_answer(&o, 0);
	}
	one_deinit(&o);
	return idle;
}

START_TEST(seeds_with_a_live_member_share_one_timer)
{
	ck_assert_uint_le(idle_steps(200), 25);
}
END_TEST

START_TEST(a_node_that_pings_a_seed_is_answered_and_synced)
{
	struct jsl_gossip_entry row = one_entry(2, 1, 1, JSL_GOSSIP_ALIVE);
	struct jsl_gossip_message msg = one_message(2, JSL_GOSSIP_PING);
	struct one o;

	one_init(&o);
	one_joins(&o, 3);
	msg.news = &row;
	msg.n_news = 1;
	one_receive(&o, &msg);
	ck_assert(one_changed(&o, JSL_GOSSIP_JOINED, 2));
	ck_assert_ptr_nonnull(one_said(&o, 2, ONE_ID));
	msg = one_message(2, JSL_GOSSIP_ACK);
	msg.seq = one_last(&o, JSL_GOSSIP_PING, 2)->seq;
	one_receive(&o, &msg);
	ck_assert_uint_eq(one_sent(&o, JSL_GOSSIP_SYNC, 2), 1);
	one_deinit(&o);
}
END_TEST

START_TEST(heals_after_long_partition)
{
	struct jsl_gossip_message ping;
	struct one o;

	one_init(&o);
	one_joins(&o, 2);
	one_joins(&o, 3);
	o.answers = all_but_2;
	one_fails(&o, 2);
	run_long(&o, 12 * HOUR_S);
	ck_assert_ptr_null(jsl_gossip_member(o.g, 2));
	ck_assert_uint_ge(one_sent(&o, JSL_GOSSIP_PING, 2), 1);
	ck_assert_uint_le(one_sent(&o, JSL_GOSSIP_PING, 2), 2);
	/* The ping tells the member that it counts as failed, and it refutes that. */
	ping = *one_last(&o, JSL_GOSSIP_PING, 2);
	ck_assert_uint_eq(ping.target, 2);
	ck_assert_uint_eq(ping.news[0].id, 2);
	ck_assert_int_eq(ping.news[0].state, JSL_GOSSIP_FAILED);
	one_says(&o, 2, one_entry(2, 1, 2, JSL_GOSSIP_ALIVE));
	ck_assert(one_changed(&o, JSL_GOSSIP_RECOVERED, 2));
	/* Then the two nodes sync their tables. */
	ping = one_message(2, JSL_GOSSIP_ACK);
	ping.seq = one_last(&o, JSL_GOSSIP_PING, 2)->seq;
	one_receive(&o, &ping);
	ck_assert_uint_eq(one_sent(&o, JSL_GOSSIP_SYNC, 2), 1);
	one_deinit(&o);
}
END_TEST

/* A member reports that 2 and 4 are alive. This is stale, or a partition has healed. */
START_TEST(a_failed_member_reported_alive_is_pinged_at_once)
{
	for (int cleaned = 0; cleaned < 2; cleaned++) {
		struct one o;

		one_init(&o);
		for (uint64_t id = 2; id < 40; id++)
			one_joins(&o, id);
		o.answers = all_but_2;
		one_fails(&o, 4);
		one_fails(&o, 2);
		one_run(&o, cleaned ? 40 : 20);
		for (int again = 0; again < 2; again++) {
			one_says(&o, 3, one_entry(4, 1, 1, JSL_GOSSIP_ALIVE));
			one_says(&o, 3, one_entry(2, 1, 1, JSL_GOSSIP_ALIVE));
			one_run_ms(&o, 100);
			/* Repeated reports cause no more pings. */
			ck_assert_uint_eq(one_sent(&o, JSL_GOSSIP_PING, 2), !again);
			ck_assert_uint_eq(one_sent(&o, JSL_GOSSIP_PING, 4), !again);
		}
		one_deinit(&o);
	}
}
END_TEST

/* The answer to its ping or SYNC has the news of its failure. */
START_TEST(a_removed_member_is_told_that_it_failed)
{
	struct jsl_gossip_entry news[2] = {one_entry(2, 1, 1, JSL_GOSSIP_ALIVE),
					   one_entry(3, 1, 1, JSL_GOSSIP_ALIVE)};

	for (size_t i = 0; i < 3; i++) {
		struct jsl_gossip_message msg =
			one_message(2, i < 2 ? JSL_GOSSIP_PING : JSL_GOSSIP_SYNC);
		struct one o;

		one_init(&o);
		one_joins(&o, 2);
		one_joins(&o, 3);
		o.answers = all_but_2;
		one_fails(&o, 2);
		one_run(&o, 40);
		msg.target = i < 2 ? ONE_ID : 0;
		msg.news = news;
		msg.n_news = i == 0 ? 1 : 2;
		one_receive(&o, &msg);
		ck_assert_ptr_nonnull(one_said(&o, 2, 2));
		ck_assert_int_eq(one_said(&o, 2, 2)->state, JSL_GOSSIP_FAILED);
		one_deinit(&o);
	}
}
END_TEST

START_TEST(failed_members_are_pinged_less_and_less)
{
	size_t minute[3];
	struct one o;

	one_init(&o);
	one_joins(&o, 2);
	one_joins(&o, 3);
	o.answers = all_but_2;
	one_fails(&o, 2);
	for (int i = 0; i < 3; i++) {
		run_long(&o, i == 0 ? 60 : 240);
		minute[i] = one_sent(&o, JSL_GOSSIP_PING, 2);
	}
	ck_assert_uint_ge(minute[0], 9);
	ck_assert_uint_lt(minute[1], minute[0]);
	ck_assert_uint_lt(minute[2], minute[1]);
	ck_assert_uint_ge(minute[2], 1);
	/* This does not delay the pings to a member that has just failed. */
	one_says(&o, 4, one_entry(4, 1, 1, JSL_GOSSIP_ALIVE));
	one_fails(&o, 4);
	o.n_messages = 0;
	o.answers = NULL;
	one_run(&o, 15);
	ck_assert_uint_ge(one_sent(&o, JSL_GOSSIP_PING, 4), 1);
	one_deinit(&o);
}
END_TEST

static const struct jsl_gossip_change *find_change(const struct one *o,
						   enum jsl_gossip_change_type type)
{
	for (size_t i = 0; i < o->n_changes; i++)
		if (o->changes[i].type == type)
			return &o->changes[i];
	return NULL;
}

/* After the last member is back, with or without a row. */
START_TEST(a_healed_partition_is_reported_once)
{
	const struct jsl_gossip_change *healed;
	struct one o;

	one_init(&o);
	for (uint64_t id = 2; id <= 5; id++)
		one_joins(&o, id);
	o.answers = all_but_2;
	one_fails(&o, 4);
	one_run(&o, 40);
	one_fails(&o, 5);
	one_says(&o, 4, one_entry(4, 1, 2, JSL_GOSSIP_ALIVE));
	one_run_ms(&o, 900);
	ck_assert_ptr_null(find_change(&o, JSL_GOSSIP_HEALED));
	one_says(&o, 5, one_entry(5, 1, 2, JSL_GOSSIP_ALIVE));
	one_run(&o, 5);
	healed = find_change(&o, JSL_GOSSIP_HEALED);
	ck_assert_ptr_nonnull(healed);
	ck_assert_uint_eq(healed->n_healed, 2);
	ck_assert_uint_eq(healed->entry.id, 4);
	o.n_changes = 0;
	one_run(&o, 20);
	ck_assert_ptr_null(find_change(&o, JSL_GOSSIP_HEALED));
	/* A restarted member is no healed partition. */
	one_fails(&o, 2);
	one_says(&o, 2, one_entry(2, 2, 1, JSL_GOSSIP_ALIVE));
	one_run(&o, 5);
	ck_assert_ptr_null(find_change(&o, JSL_GOSSIP_HEALED));
	one_deinit(&o);
}
END_TEST

START_TEST(failed_members_are_pinged_for_a_day)
{
	struct one o;

	one_init(&o);
	one_joins(&o, 2);
	one_joins(&o, 3);
	o.answers = all_but_2;
	one_fails(&o, 2);
	run_long(&o, 24 * HOUR_S - 120);
	ck_assert_uint_gt(one_sent(&o, JSL_GOSSIP_PING, 2), 0);
	run_long(&o, 240);
	ck_assert_uint_eq(one_sent(&o, JSL_GOSSIP_PING, 2), 0);
	one_deinit(&o);
}
END_TEST

START_TEST(forgotten_members_are_not_pinged)
{
	struct jsl_gossip_event ev = {.type = JSL_GOSSIP_EV_FORGET, .id = 2};

	for (int cleaned = 0; cleaned < 2; cleaned++) {
		struct one o;

		one_init(&o);
		one_joins(&o, 2);
		one_joins(&o, 3);
		o.answers = all_but_2;
		one_fails(&o, 2);
		if (cleaned)
			one_run(&o, 40);
		one_give(&o, ev);
		one_run(&o, 60);
		ck_assert_uint_eq(one_sent(&o, JSL_GOSSIP_PING, 2), 0);
		one_deinit(&o);
	}
}
END_TEST

START_TEST(a_requested_probe_starts_at_once)
{
	struct one o;

	one_init(&o);
	one_joins(&o, 2);
	one_joins(&o, 3);
	one_give(&o, (struct jsl_gossip_event){.type = JSL_GOSSIP_EV_PROBE, .id = 2});
	ck_assert_uint_eq(one_sent(&o, JSL_GOSSIP_PING, 2), 1);
	ck_assert_uint_eq(one_sent(&o, JSL_GOSSIP_PING, 3), 0);
	one_give(&o, (struct jsl_gossip_event){.type = JSL_GOSSIP_EV_PROBE, .id = 9});
	one_give(&o,
		 (struct jsl_gossip_event){.type = JSL_GOSSIP_EV_PROBE, .id = ONE_ID});
	ck_assert_uint_eq(o.n_messages, 0);
	one_deinit(&o);
}
END_TEST

SUITE_MAIN("gossip_look", a_requested_probe_starts_at_once,
	   a_seed_is_pinged_until_a_node_answers, a_seed_with_a_live_member_is_left_alone,
	   the_load_does_not_grow_with_the_silent_seeds,
	   seeds_with_a_live_member_share_one_timer,
	   a_node_that_pings_a_seed_is_answered_and_synced, heals_after_long_partition,
	   a_failed_member_reported_alive_is_pinged_at_once,
	   a_removed_member_is_told_that_it_failed, failed_members_are_pinged_for_a_day,
	   failed_members_are_pinged_less_and_less, a_healed_partition_is_reported_once,
	   forgotten_members_are_not_pinged,
	   in_a_large_cluster_gossip_gets_time_to_bring_a_seed,
	   a_member_that_missed_a_death_gets_a_suspicion)

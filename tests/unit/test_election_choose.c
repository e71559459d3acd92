/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Phase 1, choose: votes, rounds, and how long a voter waits for others (R6, R7).
 */

#include "test_election.h"

#define ME(f) (UINT32_C(1) << ((f)->opts.id - 1))

START_TEST(votes_for_the_highest_that_hears_it)
{
	struct fixture f;

	fixture_init(&f, 2, 5, 4, 3);
	receive(&f, look(4, 1, 4, 0x1a)); /* stands, hears 2 */
	receive(&f, look(5, 1, 5, 0x19)); /* stands, is deaf to 2 */
	ck_assert_uint_eq(sent(&f, JSL_ELECTION_LOOK, 5)->vote.id, 4);
	receive(&f, look(5, 1, 0, 0x0b)); /* hears 2, does not stand */
	receive(&f, look(3, 1, 5, 0x1f)); /* its word for 5 is not enough */
	ck_assert_uint_eq(sent(&f, JSL_ELECTION_LOOK, 3)->vote.id, 4);
	receive(&f, look(5, 1, 5, 0x1f));
	ck_assert_uint_eq(sent(&f, JSL_ELECTION_LOOK, 1)->vote.id, 5);
	fixture_deinit(&f);
}
END_TEST

START_TEST(answers_once_a_voter_that_has_not_heard_it)
{
	struct fixture f;

	fixture_init(&f, 1, 3, 4, 3);
	receive(&f, look(2, 1, 0, 0));
	ck_assert_ptr_nonnull(sent(&f, JSL_ELECTION_LOOK, 2));
	ck_assert_uint_ne(sent(&f, JSL_ELECTION_LOOK, 2)->heard & 2, 0);
	receive(&f, look(2, 1, 0, 0));
	ck_assert_ptr_nonnull(sent(&f, JSL_ELECTION_LOOK, 2));
	receive(&f, look(2, 1, 0, ME(&f)));
	ck_assert_uint_eq(f.up.n_messages, 0);
	fixture_deinit(&f);
}
END_TEST

START_TEST(adopts_the_higher_round_and_helps_up_the_lower)
{
	struct fixture f;

	fixture_init(&f, 1, 3, 4, 3);
	receive(&f, look(2, 7, 0, 0));
	ck_assert_uint_eq(sent(&f, JSL_ELECTION_LOOK, 3)->round, 7);
	receive(&f, look(3, 2, 0, ME(&f)));
	ck_assert_uint_eq(sent(&f, JSL_ELECTION_LOOK, 3)->round, 7);
	ck_assert_uint_eq(sent(&f, JSL_ELECTION_LOOK, 3)->heard & 4, 0);
	fixture_deinit(&f);
}
END_TEST

START_TEST(overtaken_notifications_are_stale)
{
	struct fixture f;

	fixture_init(&f, 1, 3, 4, 3);
	receive(&f, look(3, 1, 3, 7));
	receive(&f, look(2, 1, 3, 7));
	f.look_seq = 0;
	receive(&f, look(3, 1, 0, 0)); /* older than the first */
	ck_assert_uint_eq(f.up.n_messages, 0);
	receive(&f, look(2, 1, 0, 0));
	ck_assert_uint_eq(f.up.n_messages, 0);
	fixture_deinit(&f);
}
END_TEST

START_TEST(repeats_notifications_with_back_off)
{
	struct fixture f;
	uint64_t last, gap = 0;

	fixture_opts(&f, 1, 3, NULL);
	fixture_start(&f);
	ck_assert_ptr_nonnull(sent(&f, JSL_ELECTION_LOOK, 2));
	give(&f, 0);
	for (int i = 0; i < 6; i++) {
		last = f.now;
		give(&f, jsl_election_deadline(f.e) - f.now);
		ck_assert_ptr_nonnull(sent(&f, JSL_ELECTION_LOOK, 2));
		ck_assert_ptr_nonnull(sent(&f, JSL_ELECTION_LOOK, 3));
		ck_assert_uint_ge(f.now - last + 100 * MS, gap);
		gap = f.now - last;
		ck_assert_uint_le(gap, 500 * MS);
	}
	ck_assert_uint_ge(gap, 400 * MS);
	fixture_deinit(&f);
}
END_TEST

/* 2 of 3 votes; 1 agrees; @up to 3 being known dead or not. */
static uint64_t prepared_after(struct fixture *f)
{
	uint64_t from = f->now;

	while (sent(f, JSL_ELECTION_PREPARE, 1) == NULL) {
		ck_assert_uint_lt(f->now, from + 2000 * MS);
		give(f, jsl_election_deadline(f->e) - f->now);
	}
	return f->now - from;
}

START_TEST(waits_to_finalize_unless_everybody_agrees)
{
	struct fixture f;

	fixture_init(&f, 2, 3, 4, 3);
	receive(&f, look(3, 1, 0, 0)); /* met, in an older boot of it */
	give(&f, 750 * MS);
	receive(&f, look(1, 9, 2, 7));
	ck_assert_uint_eq(prepared_after(&f), f.opts.finalize_us);
	fixture_deinit(&f);

	fixture_init(&f, 2, 3, 4, 3);
	step(&f,
	     (struct jsl_election_event){.type = JSL_ELECTION_EV_VOTER_DOWN, .id = 3});
	receive(&f, look(1, 9, 2, 7));
	ck_assert_uint_eq(prepared_after(&f), 0);
	fixture_deinit(&f);
}
END_TEST

/* Voter 3 votes for 2 only because the notification of voter 1 has not reached it yet. */
START_TEST(waits_for_a_higher_voter_that_has_not_heard_a_quorum)
{
	for (int catches_up = 0; catches_up < 2; catches_up++) {
		struct fixture f;

		fixture_init(&f, 2, 4, 4, 4);
		step(&f, (struct jsl_election_event){.type = JSL_ELECTION_EV_VOTER_DOWN,
						     .id = 4});
		receive(&f, look(1, 9, 2, 0x7));
		receive(&f, look(3, 9, 2, ME(&f)));
		if (catches_up) {
			receive(&f, look(3, 9, 3, 0x7));
			ck_assert_uint_eq(sent(&f, JSL_ELECTION_LOOK, 1)->vote.id, 3);
		} else {
			ck_assert_uint_eq(prepared_after(&f), f.opts.finalize_us);
		}
		fixture_deinit(&f);
	}
}
END_TEST

START_TEST(expired_leader_is_not_waited_for)
{
	struct fixture f;

	fixture_init(&f, 2, 3, 4, 3);
	receive_heartbeat(&f, 3, 4, 1);
	give(&f, D);
	ck_assert_ptr_nonnull(sent(&f, JSL_ELECTION_LOOK, 1));
	receive(&f, look(1, 9, 2, 7));
	ck_assert_uint_eq(prepared_after(&f), 0);
	fixture_deinit(&f);
}
END_TEST

START_TEST(settles_after_the_start_until_all_were_heard)
{
	struct fixture f;

	fixture_init(&f, 2, 3, 4, 3); /* D after the start */
	receive(&f, look(1, 1, 2, 7));
	ck_assert_uint_eq(prepared_after(&f), f.opts.settle_us - D);
	fixture_deinit(&f);
}
END_TEST

START_TEST(gives_up_a_candidate_that_does_not_prepare)
{
	struct fixture f;

	fixture_init(&f, 1, 3, 4, 3);
	receive(&f, look(3, 1, 3, 7));
	receive(&f, look(2, 1, 3, 7));
	ck_assert_ptr_nonnull(sent(&f, JSL_ELECTION_LOOK, 2));
	ck_assert_uint_eq(sent(&f, JSL_ELECTION_LOOK, 2)->vote.id, 3);
	give(&f, f.opts.finalize_us + f.opts.prepare_us - 1);
	ck_assert_ptr_nonnull(sent(&f, JSL_ELECTION_LOOK, 2));
	ck_assert_uint_eq(sent(&f, JSL_ELECTION_LOOK, 2)->round, 1);
	give(&f, 1);
	ck_assert_ptr_nonnull(sent(&f, JSL_ELECTION_LOOK, 2));
	ck_assert_uint_eq(sent(&f, JSL_ELECTION_LOOK, 2)->round, 2);
	receive(&f, look(3, 2, 3, 7));
	receive(&f, look(2, 2, 2, 7));
	ck_assert_uint_eq(sent(&f, JSL_ELECTION_LOOK, 2)->vote.id, 2);
	fixture_deinit(&f);
}
END_TEST

START_TEST(joins_the_round_of_one_that_lost_the_leader_first)
{
	struct fixture f;

	fixture_init(&f, 1, 3, 4, 3);
	receive_heartbeat(&f, 3, 4, 1);
	f.now += D - 10;
	receive(&f, look(2, 8, 0, 2));
	give(&f, 10);
	ck_assert_uint_eq(sent(&f, JSL_ELECTION_LOOK, 2)->round, 8);
	ck_assert_uint_ne(sent(&f, JSL_ELECTION_LOOK, 2)->heard & 2, 0);
	fixture_deinit(&f);
}
END_TEST

START_TEST(answers_look_with_the_live_leader)
{
	struct fixture f;
	const struct jsl_election_message *m;

	fixture_init(&f, 1, 3, 4, 2);
	receive_heartbeat(&f, 2, 4, 1);
	receive(&f, look(3, 9, 3, 5));
	ck_assert(!f.up.persist && !f.up.role_changed);
	m = sent(&f, JSL_ELECTION_LOOK, 3);
	ck_assert_ptr_nonnull(m);
	ck_assert_int_eq(m->role, JSL_ELECTION_FOLLOWING);
	ck_assert_uint_eq(m->leader.epoch, 4);
	ck_assert_uint_eq(m->leader.id, 2);
	fixture_deinit(&f);
}
END_TEST

START_TEST(a_fresh_voter_does_not_stand_among_voters_with_records)
{
	struct fixture f;

	fixture_opts(&f, 3, 3, NULL);
	fixture_start(&f);
	give(&f, 0);
	receive(&f, look(2, 1, 3, 5));
	receive(&f, look(1, 1, 3, 6));
	ck_assert(!f.up.persist);
	ck_assert_uint_eq(sent(&f, JSL_ELECTION_LOOK, 1)->vote.id, 0);
	give(&f, 10 * D);
	ck_assert(!f.up.persist);
	fixture_deinit(&f);
}
END_TEST

START_TEST(the_successor_that_a_leader_names_is_preferred_for_a_while)
{
	struct fixture f;

	fixture_init(&f, 1, 5, 4, 5);
	receive_heartbeat(&f, 5, 4, 1);
	receive(&f, (struct jsl_election_message){.kind = JSL_ELECTION_RELEASE,
						  .from = 5,
						  .epoch = 4,
						  .vote = {.id = 2}});
	for (uint64_t id = 2; id <= 4; id++)
		receive(&f, look(id, f.up.messages[0].round, 2, 0x1f));
	ck_assert_uint_eq(sent(&f, JSL_ELECTION_LOOK, 4)->vote.id, 2);
	give(&f, f.opts.prepare_us + MS);
	ck_assert_uint_ne(sent(&f, JSL_ELECTION_LOOK, 4)->vote.id, 2); /* R7 again */
	fixture_deinit(&f);
}
END_TEST

START_TEST(a_leader_that_is_gone_gets_votes_only_if_it_takes_part)
{
	struct fixture f;
	uint64_t round;

	fixture_init(&f, 1, 5, 4, 5);
	receive_heartbeat(&f, 5, 4, 1);
	receive_kind(&f, JSL_ELECTION_RELEASE, 5, 4, 0);
	ck_assert_ptr_nonnull(sent(&f, JSL_ELECTION_LOOK, 5));
	round = sent(&f, JSL_ELECTION_LOOK, 5)->round;
	receive(&f, look(3, round, 3, 0x1f));
	ck_assert_uint_eq(sent(&f, JSL_ELECTION_LOOK, 2)->vote.id, 3);
	ck_assert_ptr_null(sent(&f, JSL_ELECTION_LOOK, 5));
	receive(&f, look(5, round, 0, 0));
	receive(&f, look(4, round, 4, 0x1f));
	ck_assert_uint_eq(sent(&f, JSL_ELECTION_LOOK, 5)->vote.id, 4);
	fixture_deinit(&f);
}
END_TEST

START_TEST(observers_are_answered_and_never_tallied)
{
	struct fixture f;
	struct jsl_election_message m = look(1, 1, 2, 7);

	fixture_init(&f, 2, 3, 4, 3);
	m.to = 2;
	m.boot = 1; /* no hash: even under a voter's id it has no vote */
	step(&f,
	     (struct jsl_election_event){.type = JSL_ELECTION_EV_RECEIVE, .message = &m});
	ck_assert_ptr_nonnull(sent(&f, JSL_ELECTION_LOOK, 1));
	ck_assert_uint_eq(sent(&f, JSL_ELECTION_LOOK, 1)->heard & 1, 0);
	m.from = 100;
	step(&f,
	     (struct jsl_election_event){.type = JSL_ELECTION_EV_RECEIVE, .message = &m});
	ck_assert_ptr_nonnull(sent(&f, JSL_ELECTION_LOOK, 100));
	give(&f, 5000 * MS);
	ck_assert(!f.up.persist);
	fixture_deinit(&f);
}
END_TEST

SUITE_MAIN("election: choose", votes_for_the_highest_that_hears_it,
	   answers_once_a_voter_that_has_not_heard_it,
	   adopts_the_higher_round_and_helps_up_the_lower,
	   overtaken_notifications_are_stale, repeats_notifications_with_back_off,
	   waits_to_finalize_unless_everybody_agrees,
	   waits_for_a_higher_voter_that_has_not_heard_a_quorum,
	   expired_leader_is_not_waited_for, settles_after_the_start_until_all_were_heard,
	   gives_up_a_candidate_that_does_not_prepare,
	   joins_the_round_of_one_that_lost_the_leader_first,
	   answers_look_with_the_live_leader,
	   a_fresh_voter_does_not_stand_among_voters_with_records,
	   the_successor_that_a_leader_names_is_preferred_for_a_while,
	   a_leader_that_is_gone_gets_votes_only_if_it_takes_part,
	   observers_are_answered_and_never_tallied)

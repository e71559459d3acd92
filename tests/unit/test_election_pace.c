/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Slow machines (R18): when the lease grows and returns, what the record must cover, and
 * what goes on while the record is being saved.
 */

#include "base/util.h"
#include "election/election_int.h"
#include "test_election.h"

#define SECOND (1000 * MS)
#define D_MAX  (30 * SECOND)

/* Voter @id of 3 that has promised epoch 4 to voter 3. */
static void fixture_up_to(struct fixture *f, uint64_t id, uint64_t lease_max_us)
{
	struct jsl_election_record r = promised(4, 3);

	fixture_opts(f, id, 3, &r);
	f->opts.lease_max_us = lease_max_us;
	fixture_start(f);
	give(f, D);
}

static void to_deadline(struct fixture *f)
{
	uint64_t at = jsl_election_deadline(f->e);

	give(f, at > f->now ? at - f->now : 0);
}

/* Voter 3 wins the next election. Returns its first heartbeat. */
static struct jsl_election_message win(struct fixture *f)
{
	const struct jsl_election_message *m = NULL;
	uint64_t round = f->e->round, epoch;

	receive(f, look(1, round, 3, 6));
	receive(f, look(2, round, 3, 5));
	give(f, 0);
	epoch = f->up.record->promised_epoch;
	receive_kind(f, JSL_ELECTION_PROMISE, 1, epoch, 0);
	m = sent(f, JSL_ELECTION_HEARTBEAT, 1);
	ck_assert_ptr_nonnull(m);
	ck_assert_uint_ge(f->up.record->lease_max_us, m->lease_us);
	return *m;
}

/* Voter 3 leads, and then gets no more acks. Returns the lease that it asked for. */
static uint64_t lead_and_run_out(struct fixture *f)
{
	struct jsl_election_message beat = win(f);

	receive_ack(f, 1, beat.epoch, beat.seq);
	ck_assert_int_eq(f->up.role, JSL_ELECTION_LEADING);
	give(f, beat.lease_us);
	ck_assert_int_eq(f->up.role, JSL_ELECTION_LOOKING);
	return beat.lease_us;
}

/* Voter 1 acks each heartbeat at once for @us. Returns the lease of the last one. */
static uint64_t lead_well(struct fixture *f, uint64_t us)
{
	uint64_t end = f->now + us, lease_us = 0;

	while (f->now < end) {
		const struct jsl_election_message *m;

		to_deadline(f);
		m = sent(f, JSL_ELECTION_HEARTBEAT, 1);
		if (m == NULL)
			continue;
		lease_us = m->lease_us;
		receive_ack(f, 1, m->epoch, m->seq);
		ck_assert_int_eq(f->up.role, JSL_ELECTION_LEADING);
	}
	return lease_us;
}

static struct jsl_election_message beat_of(uint64_t seq, uint64_t stretch)
{
	return (struct jsl_election_message){.kind = JSL_ELECTION_HEARTBEAT,
					     .from = 3,
					     .to = 1,
					     .boot = 1,
					     .epoch = 4,
					     .since = 4,
					     .seq = seq,
					     .round = stretch > 1 ? stretch : 0,
					     .lease_us = stretch * D};
}

static void receive_beat(struct fixture *f, uint64_t seq, uint64_t stretch)
{
	receive(f, beat_of(seq, stretch));
}

START_TEST(the_limit_must_not_be_below_the_lease)
{
	struct fixture f;

	fixture_opts(&f, 1, 3, NULL);
	f.opts.lease_max_us = D - 1;
	ck_assert_int_eq(jsl_election_new(&f.e, &f.opts), JSL_E_CONFIG);
}
END_TEST

START_TEST(the_lease_grows_from_the_second_loss_up_to_its_limit)
{
	static const uint64_t leases[] = {D, D, 4 * D, 16 * D, D_MAX, D_MAX};
	struct fixture f;

	fixture_up_to(&f, 3, D_MAX);
	for (size_t i = 0; i < JSL_COUNT(leases); i++)
		ck_assert_uint_eq(lead_and_run_out(&f), leases[i]);
	fixture_deinit(&f);
}
END_TEST

START_TEST(without_a_limit_nothing_grows)
{
	struct fixture f;

	fixture_up_to(&f, 3, 0);
	for (int i = 0; i < 4; i++)
		ck_assert_uint_eq(lead_and_run_out(&f), D);
	fixture_deinit(&f);
}
END_TEST

START_TEST(rare_losses_stretch_nothing)
{
	struct fixture f;

	fixture_up_to(&f, 3, D_MAX);
	for (int i = 0; i < 3; i++) {
		ck_assert_uint_eq(win(&f).lease_us, D);
		ck_assert_uint_eq(lead_well(&f, 70 * SECOND), D);
		give(&f, D);
	}
	fixture_deinit(&f);
}
END_TEST

START_TEST(a_leader_that_never_got_an_ack_asks_for_more_at_once)
{
	struct fixture f;

	fixture_up_to(&f, 3, D_MAX);
	ck_assert_uint_eq(win(&f).lease_us, D);
	give(&f, D);
	ck_assert_uint_eq(win(&f).lease_us, 4 * D);
	fixture_deinit(&f);
}
END_TEST

START_TEST(dead_leaders_stretch_nothing)
{
	struct fixture f;

	fixture_up_to(&f, 1, D_MAX);
	for (uint64_t epoch = 5; epoch < 10; epoch++) {
		receive_heartbeat(&f, 2 + epoch % 2, epoch, 1);
		ck_assert_int_eq(f.up.role, JSL_ELECTION_FOLLOWING);
		give(&f, D);
		ck_assert_uint_eq(sent(&f, JSL_ELECTION_LOOK, 2)->lease_us, 0);
		ck_assert_uint_eq(sent(&f, JSL_ELECTION_LOOK, 2)->since, 0);
	}
	fixture_deinit(&f);
}
END_TEST

START_TEST(the_lease_and_the_record_return_when_acks_are_quick)
{
	struct fixture f;

	fixture_up_to(&f, 3, D_MAX);
	for (int i = 0; i < 3; i++)
		(void)lead_and_run_out(&f);
	ck_assert_uint_eq(win(&f).lease_us, 16 * D);
	ck_assert_uint_eq(lead_well(&f, 15 * SECOND), 16 * D);
	ck_assert_uint_eq(lead_well(&f, 15 * SECOND), 4 * D);
	ck_assert_uint_eq(lead_well(&f, 30 * SECOND), D);
	ck_assert_uint_eq(f.up.record->lease_max_us, D);
	fixture_deinit(&f);
}
END_TEST

START_TEST(the_record_covers_a_long_lease_until_a_short_one_outlasts_it)
{
	struct fixture f;
	uint64_t seq = 1, long_end;

	fixture_up_to(&f, 1, D_MAX);
	receive_beat(&f, seq, 8);
	ck_assert(f.up.persist);
	long_end = f.now + 8 * D;
	while (f.now + H + D < long_end) {
		give(&f, H);
		receive_beat(&f, ++seq, 1);
		ck_assert_uint_eq(f.up.record->lease_max_us, 8 * D);
	}
	give(&f, H);
	ck_assert(f.up.persist);
	ck_assert_uint_eq(f.up.n_messages, 0); /* no ack waits for this save */
	ck_assert_uint_eq(f.up.record->lease_max_us, D);
	fixture_deinit(&f);
}
END_TEST

START_TEST(a_follower_acks_during_a_save_only_what_the_disk_covers)
{
	struct jsl_election_message fresh = look(2, 1, 0, 0), beat = beat_of(2, 1);
	struct jsl_election_update side;
	struct fixture f;

	fixture_up_to(&f, 1, D_MAX);
	receive_beat(&f, 1, 1);
	fresh.fresh = true;
	fresh.record_id[15] = 7;
	receive(&f, fresh);
	ck_assert(f.up.persist);

	memset(beat.config_hash, 0x11, sizeof(beat.config_hash));
	ck_assert(jsl_election__step_unsaved(f.e, f.now + H, &beat, &side));
	ck_assert_uint_eq(side.n_messages, 1);
	ck_assert_int_eq(side.messages[0].kind, JSL_ELECTION_ACK);
	beat.seq++;
	beat.lease_us = 4 * D;
	ck_assert(!jsl_election__step_unsaved(f.e, f.now + H, &beat, &side));
	beat.lease_us = D;
	beat.epoch++;
	ck_assert(!jsl_election__step_unsaved(f.e, f.now + H, &beat, &side));
	fixture_deinit(&f);
}
END_TEST

SUITE_MAIN("election: pace", the_limit_must_not_be_below_the_lease,
	   the_lease_grows_from_the_second_loss_up_to_its_limit,
	   without_a_limit_nothing_grows, rare_losses_stretch_nothing,
	   a_leader_that_never_got_an_ack_asks_for_more_at_once,
	   dead_leaders_stretch_nothing,
	   the_lease_and_the_record_return_when_acks_are_quick,
	   the_record_covers_a_long_lease_until_a_short_one_outlasts_it,
	   a_follower_acks_during_a_save_only_what_the_disk_covers)

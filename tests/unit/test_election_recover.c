/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * A fresh voter that must not found a cluster (L29), or whose loss is accepted (L30), and
 * a lost disk that comes back (R12).
 */

#include "election/election_int.h"
#include "test_election.h"

#define NOW_S 1800000000

static void fixture_recovers(struct fixture *f, uint64_t id, size_t n)
{
	fixture_opts(f, id, n, NULL);
	ck_assert_int_eq(jsl_election_new(&f->e, &f->opts), 0);
	jsl_election__recover(f->e, NOW_S);
	step(f, (struct jsl_election_event){.type = JSL_ELECTION_EV_START});
	give(f, 0);
}

/* Voter @from has stored our record id. It is fresh if @epoch is 0. */
static void answer(struct fixture *f, uint64_t from, uint64_t epoch, uint64_t lease_us)
{
	struct jsl_election_message m = {
		.kind = JSL_ELECTION_ADMIT,
		.from = from,
		.fresh = epoch == 0,
		.epoch = epoch,
		.lease_us = lease_us,
		.leader = {.epoch = epoch, .id = epoch ? from : 0},
		.record_id = {[7] = 1}};

	memcpy(m.known[f->opts.id - 1], f->up.record->record_id, sizeof(m.known[0]));
	receive(f, m);
}

static bool promises(struct fixture *f, uint64_t from, uint64_t epoch)
{
	struct jsl_election_message m = {.kind = JSL_ELECTION_PREPARE,
					 .from = from,
					 .epoch = epoch,
					 .all_fresh = true,
					 .record_id = {[7] = 1}};

	memcpy(m.known[f->opts.id - 1], f->up.record->record_id, sizeof(m.known[0]));
	receive(f, m);
	return sent(f, JSL_ELECTION_PROMISE, from) != NULL;
}

static void pass(struct fixture *f, uint64_t us)
{
	for (uint64_t end = f->now + us; f->now < end;)
		give(f, 10 * MS);
}

START_TEST(without_bootstrap_a_single_voter_founds_nothing)
{
	struct fixture f;

	fixture_opts(&f, 1, 1, NULL);
	ck_assert_int_eq(jsl_election_new(&f.e, &f.opts), 0);
	jsl_election__forbid_bootstrap(f.e);
	step(&f, (struct jsl_election_event){.type = JSL_ELECTION_EV_START});
	pass(&f, 60000 * MS);
	ck_assert_uint_eq(f.up.record->promised_epoch, 0);
	fixture_deinit(&f);
}
END_TEST

START_TEST(an_accepted_loss_waits_for_every_voter_and_the_longest_lease)
{
	struct fixture f;

	fixture_recovers(&f, 1, 5);
	answer(&f, 2, 4, D);
	answer(&f, 3, 7, 4 * D);
	answer(&f, 4, 6, D);
	ck_assert_uint_eq(f.up.record->promised_epoch, 0); /* enough for R12b */
	answer(&f, 5, 0, 0);
	ck_assert_uint_eq(f.up.record->promised_epoch, NOW_S);
	ck_assert_uint_eq(f.up.record->n_known, 4);
	give(&f, 4 * D - 1);
	ck_assert(!promises(&f, 3, NOW_S + 1));
	give(&f, 1);
	ck_assert(promises(&f, 3, NOW_S + 1));
	fixture_deinit(&f);
}
END_TEST

START_TEST(the_answer_of_a_replaced_disk_does_not_count)
{
	struct jsl_election_message successor = look(2, 1, 0, 0);
	struct fixture f;

	fixture_recovers(&f, 1, 3);
	answer(&f, 2, 4, D);
	successor.fresh = true;
	successor.record_id[7] = 2;
	receive(&f, successor);
	answer(&f, 3, 4, D);
	ck_assert_uint_eq(f.up.record->promised_epoch, 0);
	fixture_deinit(&f);
}
END_TEST

START_TEST(an_accepted_loss_goes_above_promises_that_are_above_the_time)
{
	struct fixture f;

	fixture_recovers(&f, 1, 3);
	answer(&f, 2, NOW_S + 9, D);
	answer(&f, 3, 0, 0);
	ck_assert_uint_eq(f.up.record->promised_epoch, NOW_S + 10);
	fixture_deinit(&f);
}
END_TEST

/* The journals may have outlived the records. */
START_TEST(a_first_start_after_an_accepted_loss_has_no_old_epoch)
{
	struct fixture f;

	fixture_recovers(&f, 1, 3);
	answer(&f, 2, 0, 0);
	ck_assert(!promises(&f, 3, NOW_S));
	answer(&f, 3, 0, 0);
	ck_assert(!promises(&f, 3, 1));
	ck_assert(promises(&f, 3, NOW_S + 1));
	fixture_deinit(&f);
}
END_TEST

START_TEST(a_single_voter_with_an_accepted_loss_waits_for_a_newer_list)
{
	struct fixture f;

	fixture_recovers(&f, 1, 1);
	pass(&f, 9900 * MS);
	ck_assert_uint_eq(f.up.record->promised_epoch, 0);
	pass(&f, 1000 * MS);
	ck_assert_int_eq(f.up.role, JSL_ELECTION_LEADING);
	ck_assert_uint_eq(f.up.leader.epoch, NOW_S);
	fixture_deinit(&f);
}
END_TEST

START_TEST(without_bootstrap_an_accepted_loss_needs_entries)
{
	struct fixture f;

	fixture_recovers(&f, 1, 3);
	jsl_election__forbid_bootstrap(f.e);
	answer(&f, 2, 0, 0);
	answer(&f, 3, 0, 0);
	ck_assert(!promises(&f, 3, NOW_S));
	ck_assert_uint_eq(f.up.record->promised_epoch, 0);
	jsl_election__has_entries(f.e);
	give(&f, 0);
	ck_assert_uint_ge(f.up.record->promised_epoch, NOW_S);
	fixture_deinit(&f);
}
END_TEST

START_TEST(a_replaced_record_gets_no_promise_and_is_told_so)
{
	struct jsl_election_message successor = look(3, 1, 0, 0);
	struct fixture f;

	fixture_init(&f, 1, 3, 4, 2);
	successor.fresh = true;
	successor.record_id[7] = 2;
	receive(&f, successor);
	ck_assert(!promises(&f, 3, 9));
	ck_assert_int_eq(f.up.refused, JSL_E_STALE);
	ck_assert_mem_eq(sent(&f, JSL_ELECTION_ADMIT, 3)->known[2], successor.record_id,
			 sizeof(successor.record_id));
	fixture_deinit(&f);
}
END_TEST

START_TEST(a_voter_that_learns_of_its_successor_gives_up_its_vote)
{
	struct jsl_election_message m = {
		.kind = JSL_ELECTION_ADMIT, .from = 2, .epoch = 4, .known = {{[7] = 2}}};
	struct fixture f;

	fixture_init(&f, 1, 3, 4, 2);
	receive(&f, m);
	ck_assert_int_eq(f.up.alarm, JSL_ELECTION_ALARM_REPLACED);
	ck_assert(!promises(&f, 3, 9));
	fixture_deinit(&f);
}
END_TEST

SUITE_MAIN("election: recover", without_bootstrap_a_single_voter_founds_nothing,
	   an_accepted_loss_waits_for_every_voter_and_the_longest_lease,
	   the_answer_of_a_replaced_disk_does_not_count,
	   an_accepted_loss_goes_above_promises_that_are_above_the_time,
	   a_first_start_after_an_accepted_loss_has_no_old_epoch,
	   a_single_voter_with_an_accepted_loss_waits_for_a_newer_list,
	   without_bootstrap_an_accepted_loss_needs_entries,
	   a_replaced_record_gets_no_promise_and_is_told_so,
	   a_voter_that_learns_of_its_successor_gives_up_its_vote)

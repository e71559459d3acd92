/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The interface of the election: options, the record, misuse, and what it believes of a
 * message. No message may break what holds after every step, nor make a step overflow
 * its messages.
 */

#include "base/rng.h"
#include "base/util.h"
#include "election/election_int.h"
#include "test_election.h"

START_TEST(refuses_options_that_make_no_sense)
{
	struct jsl_election_record r = promised(4, 3);
	struct fixture f;

	fixture_opts(&f, 1, 3, NULL);
	f.opts.lease_us = 3 * H - 1;
	ck_assert_int_eq(jsl_election_new(&f.e, &f.opts), JSL_E_CONFIG);
	fixture_opts(&f, 1, 3, &r);
	r.cluster_id[0] ^= 1;
	ck_assert_int_eq(jsl_election_new(&f.e, &f.opts), JSL_E_CLUSTER);
	r = promised(4, 3);
	r.config_hash[0] ^= 1;
	ck_assert_int_eq(jsl_election_new(&f.e, &f.opts), JSL_E_CONFIG);
	fixture_opts(&f, 1, 3, NULL);
	f.voters[2] = 2;
	ck_assert_int_eq(jsl_election_new(&f.e, &f.opts), -EINVAL);
	fixture_opts(&f, 0, 3, NULL);
	ck_assert_int_eq(jsl_election_new(&f.e, &f.opts), -EINVAL);
	fixture_opts(&f, 1, 3, NULL);
	f.opts.n_voters = JSL_ELECTION_VOTERS_MAX + 1;
	ck_assert_int_eq(jsl_election_new(&f.e, &f.opts), -EINVAL);
}
END_TEST

START_TEST(a_list_that_is_empty_has_no_hash)
{
	struct fixture f;

	fixture_opts(&f, 50, 0, NULL);
	ck_assert_int_eq(jsl_election_new(&f.e, &f.opts), -EINVAL);
}
END_TEST

START_TEST(refuses_a_record_that_nobody_saved)
{
	struct jsl_election_record records[] = {promised(4, 3), promised(0, 3),
						promised(4, 3), promised(4, 3),
						promised(4, 3)};
	struct fixture f;

	records[0].lease_max_us = 0;
	records[2].lease_max_us = UINT64_MAX;
	records[3].promised_epoch = UINT64_MAX;
	records[4].n_known = JSL_ELECTION_VOTERS_MAX + 1;
	for (size_t i = 0; i < 5; i++) {
		fixture_opts(&f, 1, 3, &records[i]);
		ck_assert_int_eq(jsl_election_new(&f.e, &f.opts), -EINVAL);
	}
}
END_TEST

START_TEST(saves_the_boot_count_before_anything)
{
	struct jsl_election_record r = promised(4, 3);
	struct fixture f;

	r.boot_count = 41;
	fixture_opts(&f, 1, 3, &r);
	f.opts.boot = 41;
	ck_assert_int_eq(jsl_election_new(&f.e, &f.opts), -EINVAL);
	f.opts.boot = 42;
	fixture_start(&f);
	ck_assert(f.up.persist);
	ck_assert_uint_eq(f.up.record->boot_count, 42);
	ck_assert_uint_eq(f.up.record->promised_epoch, 4);
	fixture_deinit(&f);
}
END_TEST

START_TEST(refuses_misuse)
{
	struct jsl_election_event ev = {.type = JSL_ELECTION_EV_TIMER, .now_us = T0};
	struct fixture f;

	fixture_opts(&f, 1, 3, NULL);
	ck_assert_int_eq(jsl_election_new(&f.e, &f.opts), 0);
	ck_assert_uint_eq(jsl_election_deadline(f.e), UINT64_MAX);
	ck_assert_int_eq(jsl_election_step(f.e, &ev, &f.up), -EINVAL);
	ev.type = JSL_ELECTION_EV_START;
	ck_assert_int_eq(jsl_election_step(f.e, &ev, &f.up), 0);
	ck_assert_int_eq(jsl_election_step(f.e, &ev, &f.up), -EINVAL);
	ev.type = JSL_ELECTION_EV_TIMER;
	ev.now_us--;
	ck_assert_int_eq(jsl_election_step(f.e, &ev, &f.up), -EINVAL);
	fixture_deinit(&f);
}
END_TEST

START_TEST(failed_storage_ends_the_vote)
{
	struct fixture f;

	fixture_init(&f, 1, 3, 4, 3);
	receive_prepare(&f, 2, 5);
	step(&f, (struct jsl_election_event){.type = JSL_ELECTION_EV_PERSIST_FAILED});
	ck_assert_int_eq(f.up.alarm, JSL_ELECTION_ALARM_STORAGE);
	receive_prepare(&f, 3, 6);
	ck_assert(!f.up.persist);
	ck_assert_uint_eq(f.up.n_messages, 0);
	receive_heartbeat(&f, 3, 6, 1); /* it may still know who leads */
	ck_assert_uint_eq(f.up.n_messages, 0);
	ck_assert_uint_eq(f.up.leader.id, 3);
	ck_assert_int_eq(f.up.role, JSL_ELECTION_OBSERVING);
	fixture_deinit(&f);
}
END_TEST

static const struct {
	struct jsl_election_message m;
	int why;
} refusals[] = {
	{{.kind = JSL_ELECTION_ACK, .from = 2, .boot = 7}, 0},
	{{.kind = JSL_ELECTION_ACK, .from = 2, .boot = 6}, JSL_E_STALE},
	{{.kind = 99, .from = 2, .boot = 7}, JSL_E_MALFORMED},
	{{.kind = JSL_ELECTION_ACK, .from = 2, .to = 3, .boot = 7}, JSL_E_UNBOUND},
	{{.kind = JSL_ELECTION_ACK, .from = 4, .boot = 7}, JSL_E_CONFIG},
	{{.kind = JSL_ELECTION_ACK, .from = 2, .boot = 7, .config_hash = {0x22}},
	 JSL_E_CONFIG},
	/* with another voter list, its votes and numbers do not matter */
	{{.kind = JSL_ELECTION_LOOK,
	  .from = 2,
	  .boot = 7,
	  .config_hash = {0x22},
	  .vote = {.id = 9},
	  .epoch = UINT64_MAX},
	 JSL_E_CONFIG},
	{{.kind = JSL_ELECTION_LOOK, .from = 2, .boot = 7, .vote = {.id = 9}},
	 JSL_E_MALFORMED},
	{{.kind = JSL_ELECTION_HEARTBEAT,
	  .from = 2,
	  .boot = 7,
	  .epoch = 8,
	  .since = 8,
	  .seq = 1,
	  .lease_us = JSL_ELECTION_LEASE_MAX_US + 1},
	 JSL_E_MALFORMED},
	{{.kind = JSL_ELECTION_ACK, .from = 2, .boot = JSL_ELECTION_NUMBER_MAX + 1},
	 JSL_E_LIMIT},
};

START_TEST(says_why_a_message_was_refused)
{
	struct fixture f;

	fixture_init(&f, 1, 3, 7, 3);
	for (size_t i = 0; i < JSL_COUNT(refusals); i++) {
		receive(&f, refusals[i].m);
		ck_assert_msg(f.up.refused == refusals[i].why, "row %zu: %d", i,
			      f.up.refused);
	}
	give(&f, 0);
	ck_assert_int_eq(f.up.refused, 0);
	fixture_deinit(&f);
}
END_TEST

START_TEST(another_voter_list_is_refused_and_alarmed_once)
{
	struct fixture f;
	struct jsl_election_message m = {
		.kind = JSL_ELECTION_PREPARE, .from = 3, .epoch = 9};

	memset(m.config_hash, 0x22, sizeof(m.config_hash));
	fixture_init(&f, 1, 3, 4, 3);
	receive(&f, m);
	ck_assert_int_eq(f.up.alarm, JSL_ELECTION_ALARM_CONFIG);
	ck_assert_uint_eq(f.up.alarm_id, 3);
	ck_assert(!f.up.persist && f.up.n_messages == 1);
	ck_assert_uint_eq(sent(&f, JSL_ELECTION_OTHER_VOTERS, 3)->epoch, 4);
	receive(&f, m);
	ck_assert_int_eq(f.up.alarm, JSL_ELECTION_ALARM_NONE);
	fixture_deinit(&f);
}
END_TEST

START_TEST(older_boots_are_stale)
{
	struct fixture f;
	struct jsl_election_message m = {
		.kind = JSL_ELECTION_PREPARE, .from = 3, .epoch = 9, .boot = 6};

	fixture_init(&f, 1, 3, 4, 3);
	m.boot = 7;
	m.epoch = 5;
	receive(&f, m);
	ck_assert_ptr_nonnull(sent(&f, JSL_ELECTION_PROMISE, 3));
	m.boot = 6;
	m.epoch = 9;
	receive(&f, m);
	ck_assert(!f.up.persist && f.up.n_messages == 0);
	fixture_deinit(&f);
}
END_TEST

START_TEST(garbage_changes_nothing)
{
	struct jsl_election_message bad[] = {
		{.kind = 0, .from = 3},
		{.kind = 99, .from = 3},
		{.kind = JSL_ELECTION_PREPARE, .from = 0, .epoch = 9},
		{.kind = JSL_ELECTION_PREPARE, .from = 1, .epoch = 9},
		{.kind = JSL_ELECTION_PREPARE, .from = 3, .epoch = 9, .to = 2},
		{.kind = JSL_ELECTION_PREPARE, .from = 3, .epoch = UINT64_MAX},
		{.kind = JSL_ELECTION_PREPARE, .from = 3, .epoch = 0},
		{.kind = JSL_ELECTION_LOOK, .from = 3, .round = UINT64_MAX},
		{.kind = JSL_ELECTION_LOOK, .from = 3, .vote = {.id = 77}},
		{.kind = JSL_ELECTION_LOOK, .from = 3, .role = 9},
		{.kind = JSL_ELECTION_HEARTBEAT, .from = 3, .epoch = 4, .seq = 1},
		{.kind = JSL_ELECTION_HEARTBEAT, .from = 3, .epoch = 4, .lease_us = D},
		{.kind = JSL_ELECTION_HEARTBEAT,
		 .from = 3,
		 .epoch = 4,
		 .seq = 1,
		 .lease_us = UINT64_MAX},
		{.kind = JSL_ELECTION_HEARTBEAT,
		 .from = 3,
		 .to = JSL_ELECTION_TO_OBSERVERS,
		 .epoch = 4,
		 .seq = 1,
		 .lease_us = D},
	};
	struct fixture f;

	fixture_init(&f, 1, 3, 4, 3);
	for (size_t i = 0; i < JSL_COUNT(bad); i++) {
		receive(&f, bad[i]);
		ck_assert_msg(!f.up.persist && f.up.n_messages == 0 &&
				      f.up.role == JSL_ELECTION_LOOKING,
			      "message %zu", i);
	}
	fixture_deinit(&f);
}
END_TEST

/* One message must not use up the epochs, because no later election could lower them. */
START_TEST(an_epoch_far_above_all_others_is_not_believed)
{
	static const uint64_t rows[][2] = {{JSL_ELECTION_JUMP + 10, 0},
					   {0, JSL_ELECTION_JUMP + 10}};
	struct jsl_election_record r = promised(7, 3);
	struct fixture f;

	fixture_opts(&f, 1, 3, &r);
	fixture_start(&f);
	for (size_t i = 0; i < 2; i++) {
		struct jsl_election_message m = {
			.kind = JSL_ELECTION_NACK,
			.from = 2,
			.to = 1,
			.boot = 1,
			.epoch = rows[i][0],
			.leader = {.epoch = rows[i][1], .id = 3}};

		memset(m.config_hash, 0x11, sizeof(m.config_hash));
		step(&f, (struct jsl_election_event){.type = JSL_ELECTION_EV_RECEIVE,
						     .message = &m});
		ck_assert_int_eq(f.up.refused, JSL_E_LIMIT);
		ck_assert_uint_eq(f.e->max_epoch, 7);
	}
	fixture_deinit(&f);
}
END_TEST

/* One message must not use up the rounds: all nodes would refuse the next one. */
START_TEST(a_round_far_above_this_one_is_not_believed)
{
	struct jsl_election_message m = look(2, JSL_ELECTION_NUMBER_MAX, 2, 3);
	struct fixture f;

	fixture_init(&f, 1, 3, 4, 3);
	receive(&f, m);
	ck_assert_uint_eq(f.e->round, 1);
	m.round = f.e->round + JSL_ELECTION_JUMP + 1;
	receive(&f, m);
	ck_assert_uint_eq(f.e->round, 1);
	m.round--;
	receive(&f, m);
	ck_assert_uint_eq(f.e->round, m.round);
	fixture_deinit(&f);
}
END_TEST

/* One message must not use up the sequence numbers of its sender, or all later ones would
 * be old. */
START_TEST(a_number_far_above_the_last_one_is_not_believed)
{
	struct fixture f;

	fixture_init(&f, 1, 3, 4, 3);
	f.look_seq = JSL_ELECTION_NUMBER_MAX - 1;
	receive(&f, look(2, 1, 2, 3));
	ck_assert(!f.e->voters[1].looking);
	f.look_seq = 7;
	receive(&f, look(2, 1, 2, 3));
	ck_assert(f.e->voters[1].looking);
	receive_heartbeat(&f, 3, 4, JSL_ELECTION_NUMBER_MAX);
	ck_assert_int_eq(f.up.role, JSL_ELECTION_LOOKING);
	receive_heartbeat(&f, 3, 4, 1);
	ck_assert_int_eq(f.up.role, JSL_ELECTION_FOLLOWING);
	receive_heartbeat(&f, 3, 4, JSL_ELECTION_NUMBER_MAX);
	receive_heartbeat(&f, 3, 4, 2);
	ck_assert_ptr_nonnull(sent(&f, JSL_ELECTION_ACK, 3));
	fixture_deinit(&f);
	fixture_opts(&f, 9, 3, NULL); /* an observer */
	fixture_start(&f);
	receive_heartbeat(&f, 3, 4, JSL_ELECTION_NUMBER_MAX);
	ck_assert_int_eq(f.up.role, JSL_ELECTION_LOOKING);
	receive_heartbeat(&f, 3, 4, 1);
	ck_assert_int_eq(f.up.role, JSL_ELECTION_OBSERVING);
	fixture_deinit(&f);
}
END_TEST

#define STEPS 6000

static uint64_t any(struct jsl_rng *r, uint64_t n)
{
	return jsl_rng_below(r, n);
}

static struct jsl_election_message any_message(struct jsl_rng *r,
					       const struct jsl_election *e, uint64_t seq)
{
	uint64_t self = e->id, epoch = e->record.promised_epoch;
	struct jsl_election_message m = {
		.kind = 1 + any(r, JSL_ELECTION_ADMIT),
		.from = 1 + any(r, 8),
		.to = any(r, 10) == 0 ? JSL_ELECTION_TO_OBSERVERS : self,
		.boot = 1 + seq / 500 + any(r, 500) / 499,
		.round = e->round + any(r, 20) / 18,
		.vote = {.id = any(r, 2) ? self : any(r, 8)},
		.heard = (uint32_t)jsl_rng_next(r) | (any(r, 2) ? 0x7f : 0),
		.role = any(r, 8) == 0 ? any(r, 4) : JSL_ELECTION_LOOKING,
		.leader = {.epoch = epoch + any(r, 2), .id = any(r, 8)},
		.epoch = epoch + any(r, 200) / 198,
		.seq = any(r, 2) ? seq : e->lead.seq - any(r, 2),
		.lease_us = any(r, 3) * D / 2,
		.since = epoch - any(r, 2),
		.promised_to = any(r, 8),
		.fresh = any(r, 2),
		.all_fresh = any(r, 2),
	};

	if (m.vote.id > 7)
		m.vote.id = 0;
	if (any(r, 50) == 0)
		m.epoch = UINT64_MAX - any(r, 3);
	m.record_id[7] = (uint8_t)(any(r, 20) == 0 ? any(r, 3) : 200);
	m.known[any(r, 7)][7] = (uint8_t)(any(r, 10) == 0 ? any(r, 256) : 0);
	/* Sometimes the record of this node. An ADMIT with a newer one ends its vote. */
	if (self < 8 &&
	    (any(r, 2) || (m.kind == JSL_ELECTION_ADMIT && seq < STEPS - 100)))
		memcpy(m.known[self - 1], e->record.record_id, sizeof(m.known[0]));
	memset(m.config_hash, any(r, 20) != 0 ? 0x11 : 0, sizeof(m.config_hash));
	return m;
}

/* Random messages hardly ever elect a node, so they support it for a while. */
static void support(struct jsl_rng *r, struct jsl_election_message *m)
{
	static const enum jsl_election_kind kinds[] = {
		JSL_ELECTION_LOOK, JSL_ELECTION_PROMISE, JSL_ELECTION_ACK};

	m->kind = kinds[any(r, 3)];
	m->heard &= ~(UINT32_C(1) << (m->from - 1)); /* the sender does not stand */
	m->vote.id = m->to < 8 ? m->to : 0;
	m->fresh = false;
}

static void run(uint64_t seed, unsigned *seen)
{
	struct jsl_election_record r = promised(2, 3);
	struct jsl_rng rng;
	struct fixture f;

	jsl_rng_init(&rng, seed);
	fixture_opts(&f, 1 + seed % 9, 7, seed % 3 == 0 ? &r : NULL);
	fixture_start(&f);
	for (int i = 0; i < STEPS; i++) {
		struct jsl_election_message m = any_message(&rng, f.e, i);
		uint64_t next = jsl_election_deadline(f.e);

		if (i / 500 % 3 == 1)
			support(&rng, &m);
		f.now += any(&rng, 100) == 0 ? any(&rng, D) : any(&rng, MS);
		if (any(&rng, 20) == 0 && next != UINT64_MAX && next > f.now)
			f.now = next;
		step(&f, (struct jsl_election_event){.type = JSL_ELECTION_EV_RECEIVE,
						     .message = &m});
		ck_assert(jsl_election__check(f.e));
		*seen |= 1U << f.e->phase | (f.up.role == JSL_ELECTION_LEADING) << 8;
		ck_assert_uint_ge(jsl_election_floor(f.e).epoch,
				  f.up.record->promised_epoch);
	}
	fixture_deinit(&f);
}

START_TEST(no_message_breaks_what_always_holds)
{
	unsigned seen = 0;

	for (uint64_t seed = 1; seed <= 18; seed++)
		run(seed, &seen);
	ck_assert_uint_eq(seen, 0x13f); /* every phase, and leading, was reached */
}
END_TEST

SUITE_MAIN("election", refuses_options_that_make_no_sense,
	   a_list_that_is_empty_has_no_hash, refuses_a_record_that_nobody_saved,
	   saves_the_boot_count_before_anything, refuses_misuse,
	   failed_storage_ends_the_vote, says_why_a_message_was_refused,
	   another_voter_list_is_refused_and_alarmed_once, older_boots_are_stale,
	   garbage_changes_nothing, an_epoch_far_above_all_others_is_not_believed,
	   a_round_far_above_this_one_is_not_believed,
	   a_number_far_above_the_last_one_is_not_believed,
	   no_message_breaks_what_always_holds)

/* SPDX-License-Identifier: BSD-2-Clause */
/* The decisions of transfers (F5, F6), in virtual time. */

#include "config.h"

#include <errno.h>
#include <string.h>

#include "../lib/suite.h"
#include "app/store/model/features.h"
#include "app/transfer/core/fanout.h"
#include "app/transfer/core/message.h"
#include "app/transfer/core/sources.h"
#include "app/transfer/core/stock.h"
#include "app/transfer/core/trust.h"

#define PATIENCE JSL_FANOUT_PATIENCE_US
#define MB	 (UINT64_C(1) << 20)

/* ---- messages ---- */

static int decode_as_request(struct jsl_transfer_message m)
{
	struct jsl_blob *blob = jsl_transfer_encode(&m);
	int r = jsl_transfer_decode_request(blob, &m);

	jsl_blob_unref(blob);
	return r;
}

START_TEST(refuses_requests_beyond_their_bounds)
{
	static const char bytes[JSL_TRANSFER_PART_BYTES + 1];
	struct jsl_transfer_message m = {.kind = JSL_TRANSFER_PART,
					 .bytes = {bytes, sizeof(bytes) - 1}};

	ck_assert_int_eq(decode_as_request(m), 0);
	m.bytes.len++;
	ck_assert_int_eq(decode_as_request(m), -EBADMSG);
	m = (struct jsl_transfer_message){.kind = JSL_TRANSFER_READ, .size = 1};
	ck_assert_int_eq(decode_as_request(m), 0);
	m.offset = 1;
	ck_assert_int_eq(decode_as_request(m), -EBADMSG);
	m.size = JSL_TRANSFER_SIZE_UNKNOWN;
	ck_assert_int_eq(decode_as_request(m), -EBADMSG);
	m.kind = JSL_TRANSFER_UPLOAD;
	ck_assert_int_eq(decode_as_request(m), 0);
}
END_TEST

START_TEST(takes_an_empty_reply_for_a_failure)
{
	struct jsl_transfer_message m;

	jsl_transfer_decode_reply(NULL, &m);
	ck_assert_int_eq(m.kind, JSL_TRANSFER_FAILED);
}
END_TEST

/* ---- uploads ---- */

static enum jsl_fanout_verdict step(struct jsl_fanout *f, uint64_t now_us, uint32_t a,
				    uint32_t b, uint32_t c)
{
	f->voters[0].unconfirmed = a;
	f->voters[1].unconfirmed = b;
	f->voters[2].unconfirmed = c;
	return jsl_fanout_step(f, now_us);
}

START_TEST(waits_for_a_majority_without_a_deadline)
{
	struct jsl_fanout f;

	jsl_fanout_init(&f, 3, 0);
	f.window = 2;
	ck_assert_int_eq(step(&f, 0, 1, 1, 1), JSL_FANOUT_SEND);
	ck_assert_int_eq(step(&f, 0, 0, 2, 2), JSL_FANOUT_WAIT);
	ck_assert_uint_eq(jsl_fanout_deadline(&f), UINT64_MAX);
	ck_assert_int_eq(step(&f, 9 * PATIENCE, 0, 2, 2), JSL_FANOUT_WAIT);
	ck_assert_int_eq(step(&f, 9 * PATIENCE, 0, 0, 2), JSL_FANOUT_WAIT);
	ck_assert_uint_eq(jsl_fanout_deadline(&f), 10 * PATIENCE);
}
END_TEST

START_TEST(drops_a_stopped_voter)
{
	struct jsl_fanout f;

	jsl_fanout_init(&f, 3, 0);
	ck_assert_int_eq(step(&f, 5, 0, 1, 0), JSL_FANOUT_WAIT);
	ck_assert_int_eq(step(&f, 4 + PATIENCE, 0, 1, 0), JSL_FANOUT_WAIT);
	ck_assert_int_eq(step(&f, 5 + PATIENCE, 0, 1, 0), JSL_FANOUT_SEND);
	ck_assert_int_eq(f.voters[1].state, JSL_FANOUT_DROPPED);
	ck_assert_int_eq(step(&f, 6 + PATIENCE, 1, 1, 0), JSL_FANOUT_WAIT);
	ck_assert_uint_eq(jsl_fanout_deadline(&f), UINT64_MAX);
}
END_TEST

/* The third voter takes @slow_us for each part, and the others 10 ms. */
static enum jsl_fanout_state pace(uint64_t slow_us)
{
	struct jsl_fanout f;

	jsl_fanout_init(&f, 3, 0);
	for (uint64_t now_us = 0; now_us < 100 * PATIENCE; now_us += slow_us) {
		(void)step(&f, now_us, 1, 1, 1);
		(void)step(&f, now_us + 10000, 0, 0, 1);
		ck_assert_int_eq(step(&f, now_us + slow_us, 0, 0, 0), JSL_FANOUT_SEND);
	}
	return f.voters[2].state;
}

START_TEST(lets_a_voter_at_most_halve_the_rate)
{
	ck_assert_int_eq(pace(19000), JSL_FANOUT_RECEIVING);
	ck_assert_int_eq(pace(25000), JSL_FANOUT_DROPPED);
}
END_TEST

START_TEST(ends_when_all_remaining_voters_have_sealed)
{
	struct jsl_fanout f;

	jsl_fanout_init(&f, 3, 0);
	f.sent_all = true;
	f.voters[0].state = JSL_FANOUT_SEALED;
	ck_assert_int_eq(jsl_fanout_step(&f, 0), JSL_FANOUT_WAIT);
	f.voters[1].state = JSL_FANOUT_SEALED;
	ck_assert_int_eq(jsl_fanout_step(&f, 0), JSL_FANOUT_WAIT);
	ck_assert_int_eq(jsl_fanout_step(&f, PATIENCE), JSL_FANOUT_DONE);
}
END_TEST

START_TEST(fails_without_a_majority)
{
	struct jsl_fanout f;

	jsl_fanout_init(&f, 4, 0);
	f.voters[0].state = JSL_FANOUT_DROPPED;
	ck_assert_int_eq(jsl_fanout_step(&f, 0), JSL_FANOUT_SEND);
	f.voters[3].state = JSL_FANOUT_DROPPED;
	ck_assert_int_eq(jsl_fanout_step(&f, 0), JSL_FANOUT_FAILED);
	jsl_fanout_init(&f, 0, 0);
	ck_assert_int_eq(jsl_fanout_step(&f, 0), JSL_FANOUT_FAILED);
}
END_TEST

START_TEST(shares_the_windows_among_uploads)
{
	ck_assert_uint_eq(jsl_fanout_window(1), JSL_FANOUT_WINDOW_MAX);
	ck_assert_uint_eq(jsl_fanout_window(32), 2);
	ck_assert_uint_eq(jsl_fanout_window(1000), 1);
}
END_TEST

/* ---- sources ---- */

/* Nodes 1 to @n. The voters are 1 to 3, the reader is 2, and node 4 knows no files. */
static void line_up(struct jsl_sources *s, size_t n, uint64_t seed)
{
	static const uint64_t voters[] = {1, 2, 3};
	static struct jsl_node_info members[200];
	struct jsl_sources_cluster cluster = {members, n, voters, 3, 2};

	for (size_t i = 0; i < n; i++)
		members[i] = (struct jsl_node_info){
			.id = i + 1, .features = i + 1 != 4 ? JSL_FEATURE_FILES : 0};
	jsl_sources_init(s, &cluster, seed);
}

/* The line as the digits of a number. */
static uint64_t digits(const struct jsl_sources *s)
{
	uint64_t n = 0;

	for (size_t i = 0; i < s->n; i++)
		n = 10 * n + s->line[i].id;
	return n;
}

START_TEST(asks_voters_then_others_then_itself)
{
	struct jsl_sources s;

	line_up(&s, 6, 0);
	ck_assert_uint_eq(digits(&s), 13562);
	line_up(&s, 6, UINT64_MAX);
	ck_assert_uint_eq(digits(&s), 31652);
}
END_TEST

START_TEST(reaches_each_of_many_peers_with_some_seed)
{
	bool asked[201] = {false};
	struct jsl_sources s;

	for (uint64_t seed = 0; seed < 200; seed += 40) {
		line_up(&s, 200, seed);
		ck_assert_uint_eq(s.n, 3 + JSL_SOURCES_OTHERS_MAX);
		for (size_t i = 0; i < s.n; i++)
			asked[s.line[i].id] = true;
	}
	for (size_t id = 1; id <= 200; id++)
		ck_assert(asked[id] == (id != 4));
}
END_TEST

START_TEST(gives_a_silent_source_more_time_later)
{
	struct jsl_sources s;
	uint64_t first_ms;

	line_up(&s, 3, 0);
	first_ms = jsl_sources_timeout_ms(&s, 0);
	ck_assert_uint_gt(jsl_sources_timeout_ms(&s, 100 * MB), first_ms);
	jsl_sources_failed(&s);
	ck_assert_uint_eq(digits(&s), 321);
	jsl_sources_lacks(&s);
	jsl_sources_lacks(&s);
	ck_assert_uint_gt(jsl_sources_timeout_ms(&s, 0), first_ms);
	jsl_sources_delivered(&s);
	for (int i = 0; i < JSL_SOURCES_TURNS; i++) {
		ck_assert_uint_eq(digits(&s), 1);
		jsl_sources_failed(&s);
	}
	ck_assert_uint_eq(s.n, 0);
}
END_TEST

START_TEST(trusts_a_check_for_ten_minutes)
{
	const struct jsl_key a = {1, 1}, b = {2, 2};
	struct jsl_trust t;

	jsl_trust_init(&t);
	jsl_trust_add(&t, 0, a, 1);
	jsl_trust_add(&t, 1, b, 1);
	jsl_trust_add(&t, 2, a, 2);
	ck_assert_uint_eq(jsl_trust_place(&t, 1 + JSL_TRUST_US, b), 1);
	ck_assert_uint_eq(jsl_trust_place(&t, 2 + JSL_TRUST_US, a), 2);
	ck_assert_uint_eq(jsl_trust_place(&t, 2 + JSL_TRUST_US, b), 0);
	jsl_trust_remove(&t, a);
	ck_assert_uint_eq(t.files.count, 0);
	jsl_trust_deinit(&t);
}
END_TEST

/* ---- the cache ---- */

START_TEST(evicts_the_file_that_was_idle_longest)
{
	struct jsl_stock_item items[4];
	struct jsl_stock s;

	jsl_stock_init(&s, 3 * MB);
	for (size_t i = 0; i < 3; i++)
		jsl_stock_add(&s, &items[i], MB);
	ck_assert_ptr_null(jsl_stock_victim(&s));
	jsl_stock_use(&items[0]);
	jsl_stock_release(&s, &items[0]);
	jsl_stock_add(&s, &items[3], 1);
	ck_assert_ptr_eq(jsl_stock_victim(&s), &items[1]);
	jsl_stock_remove(&s, &items[1]);
	ck_assert_ptr_null(jsl_stock_victim(&s));
	ck_assert_uint_eq(s.bytes, 2 * MB + JSL_STOCK_LEAST_BYTES);
}
END_TEST

START_TEST(keeps_a_file_until_its_last_user_leaves)
{
	struct jsl_stock_item a, b;
	struct jsl_stock s;

	jsl_stock_init(&s, 3 * MB);
	jsl_stock_add(&s, &a, 2 * MB);
	jsl_stock_add(&s, &b, 2 * MB);
	jsl_stock_use(&a);
	jsl_stock_use(&a);
	jsl_stock_release(&s, &a);
	ck_assert_ptr_eq(jsl_stock_victim(&s), &b);
	jsl_stock_use(&b);
	ck_assert_ptr_null(jsl_stock_victim(&s));
	jsl_stock_release(&s, &a);
	ck_assert_ptr_eq(jsl_stock_victim(&s), &a);
}
END_TEST

SUITE_MAIN("transfer", refuses_requests_beyond_their_bounds,
	   takes_an_empty_reply_for_a_failure, waits_for_a_majority_without_a_deadline,
	   drops_a_stopped_voter, lets_a_voter_at_most_halve_the_rate,
	   ends_when_all_remaining_voters_have_sealed, fails_without_a_majority,
	   shares_the_windows_among_uploads, asks_voters_then_others_then_itself,
	   reaches_each_of_many_peers_with_some_seed,
	   gives_a_silent_source_more_time_later, trusts_a_check_for_ten_minutes,
	   evicts_the_file_that_was_idle_longest, keeps_a_file_until_its_last_user_leaves)

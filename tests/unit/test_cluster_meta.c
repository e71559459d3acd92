/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * A member's metadata: how it is encoded and decoded, and when a member publishes a
 * change.
 */

#include <string.h>

#include <jsl/err.h>

#include "cluster/meta.h"
#include "../lib/suite.h"
#include "cluster_one.h"

static const struct jsl_cluster_meta sample = {
	.voter = true,
	.role = JSL_ELECTION_FOLLOWING,
	.slots = 70000,
	.leader = {.epoch = UINT64_C(0x0102030405060708), .id = UINT64_MAX - 1},
	.app_len = 5,
	.app = "17.0.",
};

START_TEST(decodes_what_it_encodes)
{
	uint8_t buf[JSL_GOSSIP_META_MAX];
	struct jsl_cluster_meta m;
	size_t len = jsl_cluster_meta_encode(&sample, buf);

	ck_assert_int_eq(jsl_cluster_meta_decode(&m, buf, len), 0);
	ck_assert(m.voter);
	ck_assert_int_eq(m.role, sample.role);
	ck_assert_uint_eq(m.slots, sample.slots);
	ck_assert_uint_eq(m.leader.epoch, sample.leader.epoch);
	ck_assert_uint_eq(m.leader.id, sample.leader.id);
	ck_assert_uint_eq(m.app_len, 5);
	ck_assert_mem_eq(m.app, "17.0.", 5);
}
END_TEST

START_TEST(has_announced_addresses_before_the_report)
{
	struct jsl_cluster_meta in = sample, out;
	uint8_t buf[JSL_GOSSIP_META_MAX];
	size_t plain = jsl_cluster_meta_encode(&in, buf), len;

	in.n_announced = JSL_NODE_ANNOUNCED_MAX;
	for (uint8_t i = 0; i < in.n_announced; i++)
		in.announced[i] = (struct jsl_addr){.ip = {i, [15] = 1}, .port = 8888};
	len = jsl_cluster_meta_encode(&in, buf);
	for (size_t cut = plain; cut < len; cut++)
		ck_assert_int_eq(jsl_cluster_meta_decode(&out, buf, cut),
				 JSL_E_MALFORMED);
	in.report = (struct jsl_cluster_report){.stamp.knows_ids = true, .list = 7};
	len = jsl_cluster_meta_encode(&in, buf);
	ck_assert_int_eq(jsl_cluster_meta_decode(&out, buf, len), 0);
	ck_assert_uint_eq(out.n_announced, in.n_announced);
	ck_assert_mem_eq(out.announced, in.announced, sizeof(in.announced));
	ck_assert_uint_eq(out.report.list, 7);
	buf[plain]++;
	ck_assert_int_eq(jsl_cluster_meta_decode(&out, buf, len), JSL_E_MALFORMED);
}
END_TEST

/* An older node reads the rest as before, and a later version may use more flags. */
START_TEST(a_flag_marks_an_unfit_worker)
{
	uint8_t buf[JSL_GOSSIP_META_MAX], plain[JSL_GOSSIP_META_MAX];
	struct jsl_cluster_meta m = sample;
	size_t len = jsl_cluster_meta_encode(&sample, plain);

	m.unfit = true;
	ck_assert_uint_eq(jsl_cluster_meta_encode(&m, buf), len);
	ck_assert_uint_eq(buf[1], plain[1] | 2);
	ck_assert_mem_eq(buf + 2, plain + 2, len - 2);
	buf[1] |= 0xe0;
	ck_assert_int_eq(jsl_cluster_meta_decode(&m, buf, len), 0);
	ck_assert(m.unfit && m.voter);
	ck_assert_int_eq(jsl_cluster_meta_decode(&m, plain, len), 0);
	ck_assert(!m.unfit && m.voter);
}
END_TEST

START_TEST(a_report_follows_the_bytes_that_0_2_knows)
{
	uint8_t buf[JSL_GOSSIP_META_MAX], plain[JSL_GOSSIP_META_MAX];
	struct jsl_cluster_meta m = sample;
	size_t plain_len = jsl_cluster_meta_encode(&sample, plain), len;

	m.report = (struct jsl_cluster_report){
		.stamp = {.knows_ids = true, .bound = true, .history = UINT64_MAX - 2},
		.journal = JSL_NODE_JOURNAL_SHUT,
		.conditions = JSL_NODE_LACKING | JSL_NODE_RESTORED,
		.list = 300,
		.n_voters = 5};
	len = jsl_cluster_meta_encode(&m, buf);
	ck_assert_mem_eq(buf, plain, plain_len);
	ck_assert_int_eq(jsl_cluster_meta_decode(&m, plain, plain_len), 0);
	ck_assert(!m.report.stamp.knows_ids);
	ck_assert_int_eq(jsl_cluster_meta_decode(&m, buf, len), 0);
	ck_assert(m.report.stamp.knows_ids && m.report.stamp.bound);
	ck_assert_uint_eq(m.report.stamp.history, UINT64_MAX - 2);
	ck_assert_int_eq(m.report.journal, JSL_NODE_JOURNAL_SHUT);
	ck_assert_uint_eq(m.report.conditions, JSL_NODE_LACKING | JSL_NODE_RESTORED);
	ck_assert_uint_eq(m.report.list, 300);
	ck_assert_uint_eq(m.report.n_voters, 5);
}
END_TEST

START_TEST(skips_what_a_later_version_appends)
{
	uint8_t buf[JSL_GOSSIP_META_MAX];
	struct jsl_cluster_meta m;
	size_t len = jsl_cluster_meta_encode(&sample, buf);

	buf[0]++;
	memset(buf + len, 0xff, 10);
	ck_assert_int_eq(jsl_cluster_meta_decode(&m, buf, len + 10), 0);
	ck_assert_uint_eq(m.app_len, 5);
}
END_TEST

START_TEST(refuses_short_data_and_numbers_out_of_range)
{
	uint8_t buf[JSL_GOSSIP_META_MAX];
	struct jsl_cluster_meta m = {.slots = 7};
	size_t len = jsl_cluster_meta_encode(&sample, buf);

	for (size_t cut = 0; cut < len; cut++)
		ck_assert_int_eq(jsl_cluster_meta_decode(&m, buf, cut), JSL_E_MALFORMED);
	buf[2] = 9; /* no such role */
	ck_assert_int_eq(jsl_cluster_meta_decode(&m, buf, len), JSL_E_MALFORMED);
	buf[2] = 0;
	buf[0] = 0; /* no such version */
	ck_assert_int_eq(jsl_cluster_meta_decode(&m, buf, len), JSL_E_MALFORMED);
	buf[0] = 1;
	buf[24] = 0xff; /* longer than it may be */
	buf[25] = 0xff;
	ck_assert_int_eq(jsl_cluster_meta_decode(&m, buf, sizeof(buf)), JSL_E_MALFORMED);
	ck_assert_uint_eq(m.slots, 7);
}
END_TEST

static uint32_t version_of(uint64_t id)
{
	return jsl_gossip_member(jsl_cluster_gossip(one.c), id)->meta_version;
}

/* An observer among @n others learns who leads. */
static void observe(uint64_t id, uint64_t n)
{
	struct jsl_election_message m = {.kind = JSL_ELECTION_HEARTBEAT,
					 .from = 1,
					 .to = id,
					 .boot = 1,
					 .epoch = 1,
					 .since = 1,
					 .seq = 1,
					 .lease_us = 5 * SECOND,
					 .config_hash = {1}};

	begin_as(id);
	step((struct jsl_cluster_event){.type = JSL_CLUSTER_EV_START});
	for (uint64_t other = 10; other < 10 + n; other++)
		hear_of(other, JSL_GOSSIP_ALIVE);
	ck_assert_uint_eq(version_of(id), 1);
	step((struct jsl_cluster_event){.type = JSL_CLUSTER_EV_ELECTION, .election = &m});
	ck_assert_int_eq(one.role, JSL_ELECTION_OBSERVING);
}

START_TEST(few_observers_publish_their_leader_at_once)
{
	observe(9, 5);
	ck_assert_uint_eq(version_of(9), 2);
	end();
}
END_TEST

/* 101 nodes take turns of 10 ms. */
START_TEST(many_observers_publish_their_leader_in_turn)
{
	observe(9, 100);
	ck_assert_uint_eq(version_of(9), 1);
	pass(SECOND + SECOND / 50);
	ck_assert_uint_eq(version_of(9), 2);
	end();
}
END_TEST

SUITE_MAIN("cluster metadata", decodes_what_it_encodes,
	   has_announced_addresses_before_the_report, a_flag_marks_an_unfit_worker,
	   a_report_follows_the_bytes_that_0_2_knows, skips_what_a_later_version_appends,
	   refuses_short_data_and_numbers_out_of_range,
	   few_observers_publish_their_leader_at_once,
	   many_observers_publish_their_leader_in_turn)

/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Placement, the messages of calls, and the bounds of the router. Its decisions under
 * faults are in tests/sim/functions.
 */

#include <errno.h>
#include <string.h>

#include "../lib/suite.h"
#include "../lib/wrap_malloc.h"
#include "app/functions/model/placement.h"
#include "app/functions/router/router.h"
#include "app/store/model/features.h"

#define NOW_US	UINT64_C(1000000000)
#define WORKERS 100

#define BYTES(text) ((struct jsl_bytes){text, sizeof(text) - 1})

/* ---- placement ---- */

/* Nodes of different releases must agree on the order. */
START_TEST(the_hash_stays_as_it_is)
{
	ck_assert_uint_eq(jsl_placement_score(1, 2), UINT64_C(0xef30b01c2974aeeb));
}
END_TEST

START_TEST(parts_add_up_and_first_places_are_even)
{
	const uint64_t ids[] = {1, 2, 3, 4};
	unsigned firsts[JSL_COUNT(ids)] = {0};

	for (uint32_t number = 0; number < 4000; number++) {
		uint32_t sum = 0;

		for (size_t i = 0; i < JSL_COUNT(ids); i++) {
			sum += jsl_placement_part_of(number % 11, number, ids[i], ids, 4);
			firsts[i] += jsl_placement_part_of(1, number, ids[i], ids, 4);
		}
		ck_assert_uint_eq(sum, number % 11);
	}
	for (size_t i = 0; i < JSL_COUNT(ids); i++)
		ck_assert(firsts[i] > 900 && firsts[i] < 1100);
	ck_assert_uint_eq(jsl_placement_part_of(8, 1, 5, ids, 4), 0);
}
END_TEST

START_TEST(a_host_is_fit_and_has_the_feature_and_the_jdk)
{
	struct jsl_bytes jdks = BYTES("17.0.15 121=21.0.3 25=25.0.1");
	struct jsl_node_info info = {.slots = 1,
				     .features = JSL_FEATURE_HANDLERS,
				     .app_meta = jdks.data,
				     .app_meta_len = jdks.len};

	ck_assert(jsl_placement_can_host(&info, NULL));
	ck_assert(jsl_placement_can_host(&info, "25"));
	ck_assert(!jsl_placement_can_host(&info, "21"));
	ck_assert(!jsl_placement_can_host(&info, "2"));
	info.unfit = true;
	ck_assert(!jsl_placement_can_host(&info, ""));
	info.unfit = false;
	info.features = 0;
	ck_assert(!jsl_placement_can_host(&info, ""));
}
END_TEST

/* ---- messages ---- */

static const struct jsl_message_call sample = {
	.number = 7,
	.revision = 2,
	.call = {.method = "POST",
		 .target = "/a?b",
		 .headers = {"Host\0x", 7},
		 .body = {"hi", 2}},
};

START_TEST(a_call_keeps_its_fields_and_takes_new_terms)
{
	struct jsl_message_terms terms = {3, 60000, 500};
	struct jsl_message_call m;
	struct jsl_blob *blob;

	ck_assert_int_eq(jsl_message_call_encode(&sample, &blob), 0);
	jsl_message_call_set_terms(blob, &terms);
	ck_assert_int_eq(jsl_message_call_decode(blob, &m), 0);
	ck_assert(m.number == 7 && m.revision == 2);
	ck_assert(memcmp(&m.terms, &terms, sizeof(terms)) == 0);
	ck_assert_str_eq(m.call.method, "POST");
	ck_assert_str_eq(m.call.target, "/a?b");
	ck_assert_str_eq(m.call.request_id, "");
	ck_assert(m.call.headers.len == 7 && m.call.body.len == 2);
	ck_assert_mem_eq(m.call.body.data, "hi", 2);
	for (size_t len = 0; len < jsl_blob_len(blob); len++) {
		struct jsl_blob *cut = jsl_blob_new(jsl_blob_data(blob), len);

		ck_assert_int_eq(jsl_message_call_decode(cut, &m), -EBADMSG);
		jsl_blob_unref(cut);
	}
	jsl_blob_unref(blob);
}
END_TEST

START_TEST(half_a_header_and_a_huge_body_are_refused)
{
	const struct jsl_bytes halves[] = {BYTES("Host\0"), BYTES("Host\0x")};
	struct jsl_message_call m = sample;
	struct jsl_blob *blob;

	for (size_t i = 0; i < JSL_COUNT(halves); i++) {
		m.call.headers = halves[i];
		ck_assert_int_eq(jsl_message_call_encode(&m, &blob), 0);
		ck_assert_int_eq(jsl_message_call_decode(blob, &m), -EBADMSG);
		jsl_blob_unref(blob);
	}
	m.call.body.len = SIZE_MAX;
	ck_assert_int_eq(jsl_message_call_encode(&m, &blob), -EMSGSIZE);
}
END_TEST

START_TEST(an_answer_keeps_its_fields)
{
	struct jsl_message_answer in = {
		.kind = JSL_ANSWER_FAILED,
		.cold = true,
		.instances = 2,
		.room = 3,
		.queue_us = 4,
		.start_us = 5,
		.result = {.status = JSL_STATUS_EXCEPTION,
			   .message = "threw",
			   .run_us = 6},
	};
	struct jsl_message_answer m;
	struct jsl_blob *blob;

	ck_assert_int_eq(jsl_message_answer_encode(&in, &blob), 0);
	ck_assert_int_eq(jsl_message_answer_decode(blob, &m), 0);
	ck_assert(m.kind == in.kind && m.cold && m.instances == 2 && m.room == 3);
	ck_assert(m.queue_us == 4 && m.start_us == 5 && m.result.run_us == 6);
	ck_assert_int_eq(m.result.status, JSL_STATUS_EXCEPTION);
	ck_assert_str_eq(m.result.message, "threw");
	ck_assert_str_eq(m.result.detail, "");
	jsl_blob_unref(blob);
	ck_assert_int_eq(jsl_message_answer_decode(NULL, &m), -EBADMSG);
}
END_TEST

/* ---- the router ---- */

static const struct jsl_message_answer answered = {
	.kind = JSL_ANSWER_ANSWERED, .instances = 1, .room = 1, .result.run_us = 100};

static int set_members(struct jsl_router *r, size_t n)
{
	struct jsl_node_info infos[WORKERS];

	for (size_t i = 0; i < n; i++)
		infos[i] = (struct jsl_node_info){
			.id = i + 1, .slots = 2, .features = JSL_FEATURE_HANDLERS};
	return jsl_router_set_members(r, infos, n);
}

/* Returns false if the call was not sent. */
static bool call_once(struct jsl_router *r, uint64_t number, uint32_t max_instances)
{
	struct jsl_version_settings version = {.number = number,
					       .concurrency = 1,
					       .max_instances = max_instances,
					       .idle_ms = 1000};
	struct jsl_router_call c = {.wait_ms = 1000};
	struct jsl_router_action a;

	if (jsl_router_call(r, NOW_US, &version, &c) < 0)
		return false;
	if (!jsl_router_next(r, NOW_US, &a)) {
		jsl_router_cancel(r, &c);
		return false;
	}
	if (a.kind != JSL_ROUTER_SEND || jsl_router_next(r, NOW_US, &a))
		abort();
	return jsl_router_answered(r, NOW_US, &c, &answered);
}

START_TEST(versions_seats_and_former_workers_are_bounded)
{
	struct jsl_router *r = jsl_router_new(1);
	uint64_t number = 0;

	ck_assert_int_eq(set_members(r, 3), 0);
	while (number < JSL_ROUTER_VERSIONS_MAX + 100)
		ck_assert(call_once(r, number++, 1));
	ck_assert_uint_eq(jsl_router_stats(r).versions, JSL_ROUTER_VERSIONS_MAX);
	ck_assert_int_eq(set_members(r, WORKERS), 0);
	for (int i = 0; i < 700; i++)
		ck_assert(call_once(r, number++, WORKERS));
	ck_assert_uint_le(jsl_router_stats(r).seats, JSL_ROUTER_SEATS_MAX);
	ck_assert_int_eq(set_members(r, 1), 0);
	for (int i = 0; i < JSL_ROUTER_VERSIONS_MAX; i++)
		ck_assert(call_once(r, number++, 1));
	ck_assert_uint_eq(jsl_router_stats(r).workers, 1);
	ck_assert_ptr_null(jsl_router_check(r));
	jsl_router_free(r);
}
END_TEST

START_TEST(w10_a_version_goes_to_a_worker_with_its_features)
{
	struct jsl_version_settings version = {.needs = JSL_FEATURE_LOOPBACK,
					       .concurrency = 1,
					       .max_instances = 8,
					       .idle_ms = 1000};
	struct jsl_node_info infos[] = {
		{.id = 1, .slots = 2, .features = JSL_FEATURE_HANDLERS},
		{.id = 2, .slots = 2, .features = JSL_FEATURE_HANDLERS}};

	for (size_t i = 0; i < JSL_COUNT(infos); i++) {
		struct jsl_router *r = jsl_router_new(1);
		struct jsl_router_call c = {.wait_ms = 1000};
		struct jsl_router_action a;

		ck_assert_int_eq(jsl_router_set_members(r, infos, JSL_COUNT(infos)), 0);
		ck_assert_int_eq(jsl_router_call(r, NOW_US, &version, &c), 0);
		ck_assert(!jsl_router_next(r, NOW_US, &a));
		infos[i].features |= JSL_FEATURE_LOOPBACK; /* after a restart */
		ck_assert_int_eq(jsl_router_set_members(r, infos, JSL_COUNT(infos)), 0);
		ck_assert(jsl_router_next(r, NOW_US, &a) && a.kind == JSL_ROUTER_SEND);
		ck_assert_uint_eq(a.worker, infos[i].id);
		ck_assert(jsl_router_answered(r, NOW_US, &c, &answered));
		infos[i].features = JSL_FEATURE_HANDLERS;
		jsl_router_free(r);
	}
}
END_TEST

START_TEST(w10_a_version_moves_when_its_needs_change)
{
	static const uint64_t needs[] = {JSL_FEATURE_LOOPBACK, JSL_FEATURE_VARIABLES};
	struct jsl_version_settings version = {
		.concurrency = 1, .max_instances = 8, .idle_ms = 1000};
	const struct jsl_node_info infos[] = {
		{.id = 1, .slots = 2, .features = JSL_FEATURE_HANDLERS | needs[0]},
		{.id = 2, .slots = 2, .features = JSL_FEATURE_HANDLERS | needs[1]}};
	struct jsl_router *r = jsl_router_new(1);

	ck_assert_int_eq(jsl_router_set_members(r, infos, JSL_COUNT(infos)), 0);
	for (size_t i = 0; i < JSL_COUNT(infos); i++) {
		struct jsl_router_call c = {.wait_ms = 1000};
		struct jsl_router_action a;

		version.needs = needs[i];
		ck_assert_int_eq(jsl_router_call(r, NOW_US, &version, &c), 0);
		ck_assert(jsl_router_next(r, NOW_US, &a) && a.kind == JSL_ROUTER_SEND);
		ck_assert_uint_eq(a.worker, infos[i].id);
		ck_assert(jsl_router_answered(r, NOW_US, &c, &answered));
	}
	jsl_router_free(r);
}
END_TEST

START_TEST(a_warm_call_allocates_nothing_and_leaves_the_timer)
{
	struct jsl_router *r = jsl_router_new(1);
	uint64_t deadline;
	unsigned sent = 0;

	ck_assert_int_eq(set_members(r, WORKERS), 0);
	ck_assert(call_once(r, 1, 8));
	deadline = jsl_router_deadline(r);
	allocs_watch(0);
	for (int i = 0; i < 100; i++)
		sent += call_once(r, 1, 8);
	allocs_stop();
	ck_assert(sent == 100 && allocs.count == 0);
	ck_assert_uint_eq(jsl_router_deadline(r), deadline);
	jsl_router_free(r);
}
END_TEST

START_TEST(each_allocation_may_fail)
{
	bool failed = true;

	for (unsigned k = 1; failed; k++) {
		struct jsl_router *r = jsl_router_new(1);

		allocs_watch(k);
		set_members(r, 3);
		call_once(r, 1, 8);
		allocs_stop();
		failed = allocs.count >= k;
		ck_assert_ptr_null(jsl_router_check(r));
		ck_assert_int_eq(set_members(r, 3), 0);
		ck_assert(call_once(r, 1, 8));
		ck_assert_uint_eq(jsl_router_stats(r).seats, 3);
		jsl_router_free(r);
	}
}
END_TEST

SUITE_MAIN("router", the_hash_stays_as_it_is, parts_add_up_and_first_places_are_even,
	   a_host_is_fit_and_has_the_feature_and_the_jdk,
	   w10_a_version_goes_to_a_worker_with_its_features,
	   w10_a_version_moves_when_its_needs_change,
	   a_call_keeps_its_fields_and_takes_new_terms,
	   half_a_header_and_a_huge_body_are_refused, an_answer_keeps_its_fields,
	   versions_seats_and_former_workers_are_bounded,
	   a_warm_call_allocates_nothing_and_leaves_the_timer, each_allocation_may_fail)

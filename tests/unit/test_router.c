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
#include "app/functions/router/handover.h"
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
	.rollout = 9,
	.call = {.method = "POST",
		 .target = "/a?b",
		 .flags = JSL_CALL_FLUSH,
		 .headers = {"Host\0x", 7},
		 .body = {"hi", 2}},
};

START_TEST(a_call_keeps_its_fields_and_takes_new_terms)
{
	struct jsl_message_terms terms = {3, 60000, 500, true, true};
	struct jsl_message_call m;
	struct jsl_blob *blob;

	ck_assert_int_eq(jsl_message_call_encode(&sample, &blob), 0);
	jsl_message_call_set_terms(blob, &terms);
	ck_assert_int_eq(jsl_message_call_decode(blob, &m), 0);
	ck_assert(m.number == 7 && m.revision == 2 && m.rollout == 9);
	ck_assert(m.terms.part == 3 && m.terms.queue_wait_ms == 60000);
	ck_assert(m.terms.patience_ms == 500 && m.terms.ready_only);
	ck_assert(m.terms.nested && m.call.flags == JSL_CALL_FLUSH);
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
		.ready = 2,
		.healthy = 1,
		.startup_ms = 7,
		.sleeping = 8,
		.woken = true,
		.wake_us = 9,
		.version = 10,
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
	ck_assert(m.ready == 2 && m.healthy == 1 && m.startup_ms == 7);
	ck_assert(m.sleeping == 8 && m.woken && m.wake_us == 9 && m.version == 10);
	ck_assert(m.queue_us == 4 && m.start_us == 5 && m.result.run_us == 6);
	ck_assert_int_eq(m.result.status, JSL_STATUS_EXCEPTION);
	ck_assert_str_eq(m.result.message, "threw");
	ck_assert_str_eq(m.result.detail, "");
	jsl_blob_unref(blob);
	ck_assert_int_eq(jsl_message_answer_decode(NULL, &m), -EBADMSG);
}
END_TEST

/* Takes @message, and returns it with only @head_len bytes of its head. */
static struct jsl_blob *with_short_head(struct jsl_blob *message, uint8_t head_len)
{
	const uint8_t *from = jsl_blob_data(message);
	size_t rest = jsl_blob_len(message) - from[1];
	struct jsl_blob *blob = jsl_blob_new(from, head_len + rest);
	uint8_t *to = jsl_blob_fill(blob);

	memcpy(to + head_len, from + from[1], rest);
	to[1] = head_len;
	jsl_blob_unref(message);
	return blob;
}

START_TEST(the_messages_of_0_3_are_understood)
{
	struct jsl_message_answer answer = {.kind = JSL_ANSWER_ANSWERED, .instances = 2};
	struct jsl_message_call call;
	struct jsl_blob *blob;

	ck_assert_int_eq(jsl_message_call_encode(&sample, &blob), 0);
	blob = with_short_head(blob, 30);
	ck_assert_int_eq(jsl_message_call_decode(blob, &call), 0);
	ck_assert(call.revision == 2 && call.rollout == 0 && !call.terms.ready_only);
	ck_assert_uint_eq(call.call.flags, 0);
	jsl_blob_unref(blob);
	ck_assert_int_eq(jsl_message_answer_encode(&answer, &blob), 0);
	blob = with_short_head(blob, 44);
	ck_assert_int_eq(jsl_message_answer_decode(blob, &answer), 0);
	ck_assert(answer.ready == 2 && answer.healthy == 2 && answer.startup_ms == 0);
	ck_assert(answer.sleeping == 0 && !answer.woken && answer.wake_us == 0);
	jsl_blob_unref(blob);
}
END_TEST

START_TEST(an_answer_of_0_4_names_no_version)
{
	struct jsl_message_answer answer = {
		.kind = JSL_ANSWER_ANSWERED, .wake_us = 9, .version = 3};
	struct jsl_blob *blob;

	ck_assert_int_eq(jsl_message_answer_encode(&answer, &blob), 0);
	blob = with_short_head(blob, 69);
	ck_assert_int_eq(jsl_message_answer_decode(blob, &answer), 0);
	ck_assert(answer.wake_us == 9 && answer.version == 0);
	jsl_blob_unref(blob);
}
END_TEST

START_TEST(a_probe_keeps_its_fields)
{
	struct jsl_message_probe m = {.number = 1, .rollout = 2, .wanted = 3, .part = 4};
	struct jsl_blob *blob = jsl_message_probe_encode(&m);

	memset(&m, 0, sizeof(m));
	ck_assert_int_eq(jsl_message_probe_decode(blob, &m), 0);
	ck_assert(m.number == 1 && m.rollout == 2 && m.wanted == 3 && m.part == 4);
	blob = with_short_head(blob, 25);
	ck_assert_int_eq(jsl_message_probe_decode(blob, &m), -EBADMSG);
	jsl_blob_unref(blob);
}
END_TEST

/* ---- the router ---- */

static const struct jsl_message_answer answered = {.kind = JSL_ANSWER_ANSWERED,
						   .instances = 1,
						   .ready = 1,
						   .healthy = 1,
						   .room = 1,
						   .result.run_us = 100};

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

START_TEST(a_deleted_version_is_forgotten_unless_it_has_calls)
{
	struct jsl_version_settings busy = {
		.number = 2, .concurrency = 1, .max_instances = 1, .idle_ms = 1000};
	struct jsl_router_call c = {.wait_ms = 1000};
	struct jsl_router *r = jsl_router_new(1);

	ck_assert_int_eq(set_members(r, 3), 0);
	ck_assert(call_once(r, 1, 1));
	ck_assert_int_eq(jsl_router_call(r, NOW_US, &busy, &c), 0);
	for (uint64_t number = 1; number <= 3; number++)
		jsl_router_forget(r, number);
	ck_assert_uint_eq(jsl_router_stats(r).versions, 1);
	ck_assert_ptr_null(jsl_router_check(r));
	jsl_router_cancel(r, &c);
	jsl_router_forget(r, busy.number);
	ck_assert_uint_eq(jsl_router_stats(r).versions, 0);
	ck_assert_uint_eq(jsl_router_stats(r).seats, 0);
	ck_assert(call_once(r, 1, 1));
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

/* ---- searches and handovers ---- */

static const struct jsl_version_settings single = {.number = 1,
						   .rollout = 9,
						   .concurrency = 1,
						   .max_instances = 1,
						   .idle_ms = 60000};

static void fill_members(struct jsl_node_info *infos, size_t n)
{
	for (size_t i = 0; i < n; i++)
		infos[i] = (struct jsl_node_info){.id = i + 1,
						  .slots = 2,
						  .features = JSL_FEATURE_HANDLERS |
							      JSL_FEATURE_RELEASES};
}

/* Returns a router whose call @c has probed 16 workers, the last of them *@ret_last. */
static struct jsl_router *begin_search(struct jsl_router_call *c, uint64_t *ret_last)
{
	struct jsl_router *r = jsl_router_new(1);
	struct jsl_node_info infos[WORKERS];
	struct jsl_router_action a;
	unsigned probes = 0;

	fill_members(infos, WORKERS);
	ck_assert_int_eq(jsl_router_set_members(r, infos, WORKERS), 0);
	ck_assert_int_eq(jsl_router_call(r, NOW_US, &single, c), 0);
	for (; jsl_router_next(r, NOW_US, &a); probes++) {
		ck_assert(a.kind == JSL_ROUTER_PROBE && a.probe.wanted == 0 &&
			  a.probe.rollout == 9);
		*ret_last = a.worker;
	}
	ck_assert_uint_eq(probes, 16);
	return r;
}

START_TEST(a_search_ends_with_the_first_free_instance)
{
	struct jsl_router_call c = {.wait_ms = 1000};
	uint64_t last = 0;
	struct jsl_router *r = begin_search(&c, &last);
	struct jsl_router_action a;

	jsl_router_probed(r, NOW_US, last, single.number, &answered);
	ck_assert(jsl_router_next(r, NOW_US, &a) && a.kind == JSL_ROUTER_SEND);
	ck_assert(a.worker == last && a.terms.ready_only && a.terms.part == 0);
	jsl_router_cancel(r, &c);
	jsl_router_free(r);
}
END_TEST

/* Makes two calls at once. Returns true if a probe has asked for an instance. */
static bool call_spreads(struct jsl_router *r, uint64_t now_us,
			 const struct jsl_message_answer *answer)
{
	const struct jsl_message_answer cold = {.kind = JSL_ANSWER_ANSWERED};
	struct jsl_version_settings version = single;
	struct jsl_router_call c[2] = {{.wait_ms = 1000}, {.wait_ms = 1000}};
	struct jsl_router_action a;
	bool spreads = false;

	version.max_instances = 2;
	for (size_t i = 0; i < JSL_COUNT(c); i++)
		ck_assert_int_eq(jsl_router_call(r, now_us, &version, &c[i]), 0);
	while (jsl_router_next(r, now_us, &a)) {
		if (a.kind != JSL_ROUTER_PROBE)
			continue;
		spreads |= a.probe.wanted > 0;
		jsl_router_probed(r, now_us, a.worker, version.number, &cold);
	}
	for (size_t i = 0; i < JSL_COUNT(c); i++)
		ck_assert(jsl_router_answered(r, now_us, &c[i], answer));
	return spreads;
}

START_TEST(w2_only_a_load_that_outlasts_a_start_spreads)
{
	struct jsl_message_answer delayed = answered;
	struct jsl_router *r = jsl_router_new(1);
	struct jsl_node_info infos[2];
	uint64_t seconds = 0;

	delayed.startup_ms = 8000;
	delayed.queue_us = delayed.result.run_us = 600000;
	fill_members(infos, 2);
	ck_assert_int_eq(jsl_router_set_members(r, infos, 2), 0);
	while (seconds < 20 && !call_spreads(r, NOW_US + seconds * 1000000, &delayed))
		seconds++;
	ck_assert_uint_eq(seconds, 8);
	jsl_router_free(r);
}
END_TEST

START_TEST(silent_workers_do_not_use_up_a_short_wait)
{
	struct jsl_router_call c = {.wait_ms = 100};
	uint64_t last = 0, now_us;
	struct jsl_router *r = begin_search(&c, &last);
	struct jsl_router_action a;

	do {
		now_us = jsl_router_deadline(r);
		jsl_router_timer(r, now_us);
	} while (!jsl_router_next(r, now_us, &a));
	ck_assert_uint_eq(now_us - NOW_US, 1000000);
	ck_assert(a.kind == JSL_ROUTER_SEND && !a.terms.ready_only);
	ck_assert_uint_eq(a.terms.queue_wait_ms, 100);
	jsl_router_cancel(r, &c);
	jsl_router_free(r);
}
END_TEST

START_TEST(w1_a_refused_call_ends_only_when_no_leader_is_expected)
{
	const struct jsl_message_answer refusal = {.kind = JSL_ANSWER_REFUSED,
						   .refusal = JSL_REFUSAL_UNKNOWN};
	struct jsl_router_call c = {.wait_ms = 60000};
	struct jsl_router *r = jsl_router_new(1);
	struct jsl_router_action a;
	uint64_t now_us = NOW_US;

	ck_assert_int_eq(set_members(r, 2), 0);
	ck_assert_int_eq(jsl_router_call(r, now_us, &single, &c), 0);
	for (int leaderless = 0; leaderless <= 1; leaderless++) {
		jsl_router_set_leaderless(r, leaderless);
		jsl_router_timer(r, now_us);
		for (int worker = 0; worker < 2; worker++) {
			ck_assert(jsl_router_next(r, now_us, &a) &&
				  a.kind == JSL_ROUTER_SEND);
			ck_assert(!jsl_router_answered(r, now_us, &c, &refusal));
		}
		ck_assert_int_eq(jsl_router_next(r, now_us, &a), leaderless);
		now_us += 1000000;
	}
	ck_assert(a.kind == JSL_ROUTER_END && a.end == JSL_ROUTER_NO_LEADER);
	jsl_router_free(r);
}
END_TEST

/* Lets the workers refuse @c until it ends for lack of a leader. Returns the seconds. */
static uint64_t refuse_until_end(struct jsl_router *r, uint64_t since_us,
				 struct jsl_router_call *c)
{
	const struct jsl_message_answer refusal = {.kind = JSL_ANSWER_REFUSED,
						   .refusal = JSL_REFUSAL_UNKNOWN};
	struct jsl_router_action a = {0};
	uint64_t now_us = since_us;

	while (a.kind != JSL_ROUTER_END) {
		now_us += 1000;
		jsl_router_timer(r, now_us);
		if (jsl_router_next(r, now_us, &a) && a.kind == JSL_ROUTER_SEND)
			ck_assert(!jsl_router_answered(r, now_us, c, &refusal));
	}
	ck_assert_int_eq(a.end, JSL_ROUTER_NO_LEADER);
	return (now_us - since_us) / 1000000;
}

START_TEST(w1_without_a_leader_a_silent_worker_gets_time_to_recover)
{
	for (size_t workers = 1; workers <= 2; workers++) {
		struct jsl_router_call c = {.wait_ms = 60000};
		struct jsl_router *r = jsl_router_new(1);

		ck_assert_int_eq(set_members(r, workers), 0);
		jsl_router_set_leaderless(r, true);
		jsl_router_pinged(r, 1, false);
		ck_assert_int_eq(jsl_router_call(r, NOW_US, &single, &c), 0);
		ck_assert_uint_eq(refuse_until_end(r, NOW_US, &c), workers == 1 ? 60 : 5);
		jsl_router_free(r);
	}
}
END_TEST

START_TEST(w1_the_only_worker_gets_time_to_return_and_to_be_elected)
{
	const uint64_t return_us = NOW_US + 30000000;
	struct jsl_router_call c = {.wait_ms = 60000};
	struct jsl_router *r = jsl_router_new(1);
	struct jsl_router_action a;

	jsl_router_set_leaderless(r, true);
	ck_assert_int_eq(jsl_router_call(r, NOW_US, &single, &c), 0);
	ck_assert(!jsl_router_next(r, NOW_US, &a));
	ck_assert(jsl_router_awaits_start(r, &c));
	ck_assert_int_eq(set_members(r, 1), 0);
	ck_assert(jsl_router_next(r, return_us, &a) && a.kind == JSL_ROUTER_SEND);
	ck_assert(jsl_router_awaits_start(r, &c));
	jsl_router_failed(r, return_us, &c, JSL_ROUTER_CONGESTED);
	ck_assert_uint_eq(refuse_until_end(r, return_us, &c), 10);
	jsl_router_free(r);
}
END_TEST

static void expect_only(struct jsl_router *r, enum jsl_router_action_kind kind)
{
	struct jsl_router_action a;

	ck_assert(jsl_router_next(r, NOW_US, &a));
	ck_assert_int_eq(a.kind, kind);
	ck_assert(!jsl_router_next(r, NOW_US, &a));
}

START_TEST(w5_a_delayed_reply_allows_no_second_run)
{
	struct jsl_router_call c[3];
	struct jsl_router *r = jsl_router_new(1);

	ck_assert_int_eq(set_members(r, 1), 0);
	for (size_t i = 0; i < JSL_COUNT(c); i++) {
		c[i] = (struct jsl_router_call){.wait_ms = 1000, .repeatable = true};
		ck_assert_int_eq(jsl_router_call(r, NOW_US, &single, &c[i]), 0);
		expect_only(r, JSL_ROUTER_SEND);
	}
	jsl_router_failed(r, NOW_US, &c[0], JSL_ROUTER_BROKEN);
	expect_only(r, JSL_ROUTER_PING);
	jsl_router_cancel(r, &c[0]);

	/* That ping and the last call were sent before this loss. */
	jsl_router_failed(r, NOW_US, &c[1], JSL_ROUTER_BROKEN);
	jsl_router_pinged(r, 1, true);
	ck_assert(jsl_router_answered(r, NOW_US, &c[2], &answered));
	expect_only(r, JSL_ROUTER_PING);
	jsl_router_pinged(r, 1, true);
	expect_only(r, JSL_ROUTER_SEND);
	jsl_router_cancel(r, &c[1]);
	jsl_router_free(r);
}
END_TEST

/* Returns how long a handover to @member takes to fail, if it never replies. */
static uint64_t futile_handover_ms(struct jsl_node_info member)
{
	struct jsl_message_probe probe;
	struct jsl_handover h;

	jsl_handover_init(&h, NOW_US, 1);
	for (uint64_t ms = 0; ms < 60000; ms++) {
		if (jsl_handover_next(&h, NOW_US + ms * 1000, &single, &member, 1,
				      &probe) != 0)
			jsl_handover_probed(&h, NULL);
		if (h.state == JSL_HANDOVER_FAILED)
			return ms;
	}
	return UINT64_MAX;
}

START_TEST(w16_only_a_possible_successor_is_waited_for)
{
	struct jsl_node_info members[4];

	fill_members(members, JSL_COUNT(members));
	members[1].features = JSL_FEATURE_HANDLERS;
	members[2].conditions = JSL_NODE_DRAINING;
	members[3].unfit = true;
	ck_assert_uint_eq(futile_handover_ms(members[0]) / 1000, 5);
	for (size_t i = 1; i < JSL_COUNT(members); i++)
		ck_assert_uint_eq(futile_handover_ms(members[i]), 0);
}
END_TEST

/* ---- volumes ---- */

/* Makes a call of a version whose volume is on @worker, and checks that it goes there. */
static void expect_call_at(struct jsl_router *r, uint64_t worker)
{
	struct jsl_version_settings version = single;
	struct jsl_router_call c = {.wait_ms = 60000};
	struct jsl_router_action a;

	version.worker = worker;
	version.max_instances = 8;
	ck_assert_int_eq(jsl_router_call(r, NOW_US, &version, &c), 0);
	while (jsl_router_next(r, NOW_US, &a) && a.kind == JSL_ROUTER_PROBE) {
		ck_assert_uint_eq(a.worker, worker);
		jsl_router_probed(r, NOW_US, worker, version.number, NULL);
	}
	ck_assert(a.kind == JSL_ROUTER_SEND && a.worker == worker);
	ck_assert(a.terms.part == 1 && a.terms.patience_ms == 0);
	ck_assert(jsl_router_answered(r, NOW_US, &c, &answered));
	ck_assert_ptr_null(jsl_router_check(r));
}

START_TEST(v2_calls_follow_the_volume_also_to_a_draining_worker)
{
	struct jsl_router *r = jsl_router_new(1);
	struct jsl_node_info infos[3];

	ck_assert_int_eq(set_members(r, JSL_COUNT(infos)), 0);
	ck_assert(call_once(r, single.number, 1)); /* it has no volume yet */
	for (uint64_t worker = 1; worker <= JSL_COUNT(infos); worker++)
		expect_call_at(r, worker);
	fill_members(infos, JSL_COUNT(infos));
	infos[1].conditions = JSL_NODE_DRAINING;
	ck_assert_int_eq(jsl_router_set_members(r, infos, JSL_COUNT(infos)), 0);
	expect_call_at(r, 2);
	jsl_router_free(r);
}
END_TEST

START_TEST(v2_a_call_waits_for_the_worker_of_its_volume)
{
	for (int leaderless = 0; leaderless <= 1; leaderless++) {
		struct jsl_version_settings version = single;
		struct jsl_router_call c = {.wait_ms = 20000};
		struct jsl_router *r = jsl_router_new(1);
		struct jsl_router_action a;
		uint64_t now_us = NOW_US;

		version.worker = 3;
		ck_assert_int_eq(set_members(r, 2), 0);
		jsl_router_set_leaderless(r, leaderless);
		ck_assert_int_eq(jsl_router_call(r, now_us, &version, &c), 0);
		while (!jsl_router_next(r, now_us, &a)) {
			now_us = jsl_router_deadline(r);
			jsl_router_timer(r, now_us);
		}
		ck_assert(a.kind == JSL_ROUTER_END && a.end == JSL_ROUTER_NO_VOLUME);
		ck_assert_uint_eq((now_us - NOW_US) / 1000, 20000);

		ck_assert_int_eq(jsl_router_call(r, now_us, &version, &c), 0);
		ck_assert(!jsl_router_next(r, now_us, &a));
		ck_assert_int_eq(set_members(r, 3), 0);
		ck_assert(jsl_router_next(r, now_us, &a));
		ck_assert(a.kind == JSL_ROUTER_SEND && a.worker == 3);
		jsl_router_cancel(r, &c);
		jsl_router_free(r);
	}
}
END_TEST

START_TEST(v7_a_held_call_follows_its_volume_without_a_tick)
{
	struct jsl_version_settings version = single;
	struct jsl_router_call c = {.wait_ms = 20000};
	struct jsl_router *r = jsl_router_new(1);
	struct jsl_router_action a;

	version.worker = JSL_NO_WORKER;
	ck_assert_int_eq(set_members(r, 2), 0);
	ck_assert_int_eq(jsl_router_call(r, NOW_US, &version, &c), 0);
	ck_assert(!jsl_router_next(r, NOW_US, &a));
	version.worker = 2;
	jsl_router_describe(r, &version);
	ck_assert(jsl_router_next(r, NOW_US, &a));
	ck_assert(a.kind == JSL_ROUTER_SEND && a.worker == 2);
	jsl_router_cancel(r, &c);
	jsl_router_free(r);
}
END_TEST

START_TEST(v2_the_instance_of_a_volume_gets_no_successor)
{
	struct jsl_version_settings version = single;
	struct jsl_node_info members[2];
	struct jsl_message_probe probe;
	struct jsl_handover h;

	version.worker = 1;
	fill_members(members, JSL_COUNT(members));
	members[0].conditions = JSL_NODE_DRAINING;
	jsl_handover_init(&h, NOW_US, 1);
	ck_assert_uint_eq(jsl_handover_next(&h, NOW_US, &version, members, 2, &probe), 0);
	ck_assert_int_eq(h.state, JSL_HANDOVER_FAILED);
}
END_TEST

SUITE_MAIN("router", v2_calls_follow_the_volume_also_to_a_draining_worker,
	   v2_a_call_waits_for_the_worker_of_its_volume,
	   v7_a_held_call_follows_its_volume_without_a_tick,
	   v2_the_instance_of_a_volume_gets_no_successor,
	   an_answer_of_0_4_names_no_version,
	   w2_only_a_load_that_outlasts_a_start_spreads,
	   a_search_ends_with_the_first_free_instance,
	   silent_workers_do_not_use_up_a_short_wait,
	   w1_a_refused_call_ends_only_when_no_leader_is_expected,
	   w1_the_only_worker_gets_time_to_return_and_to_be_elected,
	   w1_without_a_leader_a_silent_worker_gets_time_to_recover,
	   w5_a_delayed_reply_allows_no_second_run,
	   w16_only_a_possible_successor_is_waited_for,
	   the_messages_of_0_3_are_understood, a_probe_keeps_its_fields,
	   the_hash_stays_as_it_is, parts_add_up_and_first_places_are_even,
	   a_host_is_fit_and_has_the_feature_and_the_jdk,
	   w10_a_version_goes_to_a_worker_with_its_features,
	   w10_a_version_moves_when_its_needs_change,
	   a_call_keeps_its_fields_and_takes_new_terms,
	   half_a_header_and_a_huge_body_are_refused, an_answer_keeps_its_fields,
	   versions_seats_and_former_workers_are_bounded,
	   a_deleted_version_is_forgotten_unless_it_has_calls,
	   a_warm_call_allocates_nothing_and_leaves_the_timer, each_allocation_may_fail)

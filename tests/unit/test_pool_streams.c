/* SPDX-License-Identifier: BSD-2-Clause */
/* Open streams in the pool: their limit, and their deadlines (W20). */

#include "config.h"

#include <string.h>

#include "../lib/suite.h"
#include "pool_world.h"

#define DAY_MS	 86400000
#define STATS(n) jsl_pool_stats(w.pool, n)

/* The running call @c gets its head. */
static struct call *respond(struct call *c, bool detach)
{
	ck_assert_int_eq(c->outcome, RUNS);
	c->streams = true;
	if (detach)
		jsl_pool_detach(w.pool, now_us(), &c->pooled);
	jsl_pool_streaming(w.pool, &c->pooled);
	act();
	return c;
}

static struct call *open_socket(uint64_t number)
{
	warm(number);
	return respond(call_with(number, DAY_MS, HANDSHAKE), true);
}

static void expect_cut(const struct call *c, uint64_t after_ms, enum jsl_pool_cut why)
{
	uint64_t from = w.now;

	finish(c);
	ck_assert_uint_eq(w.now - from, after_ms);
	ck_assert_int_eq(c->cut, why);
}

static void set_current(uint64_t number, bool current)
{
	SETTINGS(number).current = current;
	describe(number);
}

START_TEST(streams_of_a_server_take_no_place)
{
	begin();
	for (int i = 0; i < 50; i++)
		open_socket(1);
	ck_assert(STATS(1).streams == 50 && STATS(1).running == 0 && STATS(1).busy == 1);
	ck_assert_uint_eq(jsl_pool_room(w.pool, 1).places, 1);
	ck_assert_uint_eq(instances(1), 1);
}
END_TEST

START_TEST(the_stream_of_a_handler_keeps_its_place)
{
	begin();
	warm(1);
	respond(call(1, DAY_MS), false);
	ck_assert(STATS(1).streams == 1 && STATS(1).running == 1);
	warm(1);
	ck_assert_uint_eq(instances(1), 2);
}
END_TEST

START_TEST(an_instance_is_in_use_until_its_last_stream_ends)
{
	const struct call *c;

	begin();
	c = open_socket(1);
	pass(DAY_MS - 1);
	ck_assert_int_eq(c->outcome, RUNS);
	ck_assert_uint_eq(jsl_pool_in_use(w.pool, now_us(), 1), 1);
	pass(SETTINGS(1).idle_ms);
	ck_assert_uint_eq(STATS(1).idle, 1);
	pass(1 + END_MS);
	ck_assert_uint_eq(instances(1), 0);
}
END_TEST

START_TEST(a_long_stream_does_not_make_a_short_queue_look_long)
{
	begin();
	warm(1);
	finish(respond(call(1, 100000), true));
	call(1, 100);
	warm(1);
	ck_assert_uint_eq(instances(1), 1);
}
END_TEST

START_TEST(a_handshake_beyond_max_streams_starts_an_instance)
{
	const struct call *first;

	begin();
	SETTINGS(1).concurrency = SETTINGS(1).max_here = 2;
	SETTINGS(1).max_streams = 1;
	warm(1);
	first = call_with(1, DAY_MS, HANDSHAKE);
	ck_assert_int_eq(call_with(1, 1, HANDSHAKE)->outcome, JSL_POOL_STREAMS_SOON);
	ck_assert_int_eq(call(1, 1)->outcome, RUNS);
	pass(1000);
	ck_assert_ptr_ne(open_socket(1)->jvm, first->jvm);
	ck_assert_int_eq(call_with(1, 1, HANDSHAKE)->outcome, JSL_POOL_NO_STREAMS);
	ck_assert_int_eq(call(1, 1)->outcome, RUNS);
}
END_TEST

START_TEST(event_streams_continue_at_a_further_instance)
{
	const struct call *first;

	begin();
	SETTINGS(1).max_streams = 1;
	warm(1);
	first = respond(call(1, DAY_MS), true);
	pass(1000);
	ck_assert_ptr_ne(respond(call(1, DAY_MS), true)->jvm, first->jvm);
}
END_TEST

START_TEST(without_memory_a_handshake_is_refused_for_good)
{
	begin_with_memory(100);
	SETTINGS(1).max_streams = 1;
	open_socket(1);
	ck_assert_int_eq(call_with(1, 1, HANDSHAKE)->outcome, JSL_POOL_NO_STREAMS);
}
END_TEST

START_TEST(no_call_goes_ahead_with_or_behind_a_stream)
{
	struct jsl_pool_opts opts = usual_opts();
	const struct call *upload;

	opts.ahead = 4;
	begin_with(opts);
	for (int i = 0; i < 20; i++)
		warm(1);
	call(1, 1);
	ck_assert_int_eq(call(1, 1)->outcome, RUNS);
	upload = call_with(1, DAY_MS, HAS_STREAM);
	ck_assert_int_eq(upload->outcome, WAITS);
	pass(1);
	ck_assert_int_eq(upload->outcome, RUNS);
	ck_assert_int_eq(call(1, 1)->outcome, WAITS);
}
END_TEST

START_TEST(streams_of_a_replaced_version_have_a_deadline)
{
	const struct call *c;

	begin();
	c = open_socket(1);
	set_current(1, false);
	expect_cut(c, REPLACED_DRAIN_MS, JSL_POOL_CUT_REPLACED);
	ck_assert_uint_eq(w.versions[1].stops[JSL_POOL_STOP_REPLACED], 1);
}
END_TEST

START_TEST(so_does_a_stream_from_a_gateway_that_lags)
{
	begin();
	warm(1);
	set_current(1, false);
	pass(1000);
	expect_cut(respond(call(1, DAY_MS), true), 1000 + REPLACED_DRAIN_MS,
		   JSL_POOL_CUT_REPLACED);
}
END_TEST

START_TEST(a_stream_that_names_an_old_version_stays_open)
{
	const struct call *c;

	begin();
	warm(1);
	c = respond(call(1, 3000), true);
	set_current(1, false);
	finish(c);
	c = open_socket(1);
	pass(DAY_MS / 2);
	ck_assert_int_eq(c->outcome, RUNS);
}
END_TEST

START_TEST(a_new_alias_lifts_the_deadline)
{
	const struct call *c;

	begin();
	c = open_socket(1);
	set_current(1, false);
	pass(5000);
	set_current(1, true);
	pass(DAY_MS / 2);
	ck_assert_int_eq(c->outcome, RUNS);
}
END_TEST

START_TEST(the_deadline_counts_from_the_start_of_a_successor)
{
	const struct call *c;

	begin_with_memory(100);
	c = open_socket(1);
	jsl_pool_degraded(w.pool, c->jvm->instance);
	expect_cut(c, w.versions[1].start_ms + REPLACED_DRAIN_MS, JSL_POOL_CUT_REPLACED);
}
END_TEST

START_TEST(streams_delay_an_eviction_only_until_the_deadline)
{
	const struct call *c, *other;

	begin_with_memory(100);
	c = open_socket(1);
	pass(60000);
	other = call(2, 1);
	while (STATS(1).ending == 0)
		pass(1);
	expect_cut(c, DRAIN_MS, JSL_POOL_CUT_DRAIN);
	ck_assert_int_eq(finish(other), ANSWERED);
}
END_TEST

START_TEST(an_idle_instance_is_evicted_before_one_with_streams)
{
	begin_without_reserve(200);
	open_socket(1);
	warm(2);
	pass(60000);
	warm(3);
	ck_assert(STATS(1).busy == 1 && instances(2) == 0);
}
END_TEST

START_TEST(a_stopping_worker_shortens_the_deadline)
{
	const struct call *c;

	begin();
	c = open_socket(1);
	set_current(1, false);
	jsl_pool_stop(w.pool, now_us());
	ck_assert(jsl_pool_awaits_end(w.pool));
	expect_cut(c, DRAIN_MS, JSL_POOL_CUT_DRAIN);
	pass(END_MS);
	ck_assert(!jsl_pool_awaits_end(w.pool));
}
END_TEST

START_TEST(a_stream_that_begins_after_the_deadline_is_closed)
{
	struct call *c;

	begin();
	warm(1);
	c = call(1, DAY_MS);
	jsl_pool_stop(w.pool, now_us());
	pass(DRAIN_MS + 1);
	ck_assert(!jsl_pool_awaits_end(w.pool));
	expect_cut(respond(c, true), 0, JSL_POOL_CUT_DRAIN);
}
END_TEST

START_TEST(a_deletion_closes_streams_at_once)
{
	const struct call *c;

	begin();
	c = open_socket(1);
	jsl_pool_remove(w.pool, now_us(), 1);
	expect_cut(c, 0, JSL_POOL_CUT_WITHDRAWN);
	ck_assert_uint_eq(w.versions[1].stops[JSL_POOL_STOP_DELETED], 1);
}
END_TEST

START_TEST(so_does_the_loss_of_hosting)
{
	const struct call *c;

	begin();
	SETTINGS(1).stream_idle_ms = 1000;
	warm(1);
	c = respond(call(1, DAY_MS), false);
	SETTINGS(1).stream_idle_ms = 0;
	describe(1);
	expect_cut(c, 0, JSL_POOL_CUT_WITHDRAWN);
}
END_TEST

START_TEST(a_release_closes_streams_one_by_one)
{
	begin();
	for (int n = 0; n < 28; n++)
		open_socket(1);
	set_current(1, false);
	pass(2500);
	for (uint32_t left = 28; left > 0; left--) {
		ck_assert_uint_eq(STATS(1).streams, left);
		pass(1000);
	}
	ck_assert_uint_eq(instances(1), 0);
}
END_TEST

SUITE_MAIN("pool_streams", streams_of_a_server_take_no_place,
	   the_stream_of_a_handler_keeps_its_place,
	   an_instance_is_in_use_until_its_last_stream_ends,
	   a_long_stream_does_not_make_a_short_queue_look_long,
	   a_handshake_beyond_max_streams_starts_an_instance,
	   event_streams_continue_at_a_further_instance,
	   without_memory_a_handshake_is_refused_for_good,
	   no_call_goes_ahead_with_or_behind_a_stream,
	   streams_of_a_replaced_version_have_a_deadline,
	   so_does_a_stream_from_a_gateway_that_lags,
	   a_stream_that_names_an_old_version_stays_open, a_new_alias_lifts_the_deadline,
	   the_deadline_counts_from_the_start_of_a_successor,
	   streams_delay_an_eviction_only_until_the_deadline,
	   an_idle_instance_is_evicted_before_one_with_streams,
	   a_stopping_worker_shortens_the_deadline,
	   a_stream_that_begins_after_the_deadline_is_closed,
	   a_deletion_closes_streams_at_once, so_does_the_loss_of_hosting,
	   a_release_closes_streams_one_by_one)

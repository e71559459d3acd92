/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * W2, W26: where the router sends the calls of a version that hibernates or starts
 * slowly. The workers are models with at most one instance, and the tests name them by
 * their rank in the order of W2.
 */

#include <stdlib.h>
#include <string.h>

#include "../lib/suite.h"
#include "app/functions/model/placement.h"
#include "app/functions/router/router.h"
#include "app/store/model/features.h"

#define SECOND_US UINT64_C(1000000)
#define WORKERS	  20 /* more than a search probes */
#define IDLE_S	  60
#define STARTUP_S 8

enum state { EMPTY, FETCHING_CODE, STARTING, SLEEPING, RUNNING, DEAD, SILENT };

static struct {
	struct jsl_router *router;
	struct jsl_version_settings version;
	struct jsl_node_info members[WORKERS];
	enum state states[WORKERS];
	enum jsl_refusal refusals[WORKERS]; /* of calls */
	uint64_t now_us, queue_us;
	uint32_t startup_ms;
	unsigned starts, wakes, probes;
} w;

static int by_order(const void *a, const void *b)
{
	uint64_t x = jsl_placement_score(0, ((const struct jsl_node_info *)a)->id);
	uint64_t y = jsl_placement_score(0, ((const struct jsl_node_info *)b)->id);

	return (x < y) - (x > y);
}

static size_t rank_of(uint64_t worker)
{
	size_t rank = 0;

	while (w.members[rank].id != worker)
		rank++;
	return rank;
}

static void set_members_from(size_t rank)
{
	ck_assert_int_eq(
		jsl_router_set_members(w.router, w.members + rank, WORKERS - rank), 0);
}

static void begin(uint32_t max_instances)
{
	memset(&w, 0, sizeof(w));
	w.router = jsl_router_new(1);
	w.now_us = 1000 * SECOND_US;
	w.startup_ms = STARTUP_S * 1000;
	w.version = (struct jsl_version_settings){.number = 1,
						  .hibernate = true,
						  .concurrency = 1,
						  .max_instances = max_instances,
						  .idle_ms = IDLE_S * 1000};
	for (size_t i = 0; i < WORKERS; i++)
		w.members[i] = (struct jsl_node_info){.id = i + 1,
						      .slots = 2,
						      .features = JSL_FEATURE_HANDLERS |
								  JSL_FEATURE_RELEASES};
	qsort(w.members, WORKERS, sizeof(*w.members), by_order);
	set_members_from(0);
}

static void end(unsigned starts, unsigned wakes)
{
	ck_assert_uint_eq(w.starts, starts);
	ck_assert_uint_eq(w.wakes, wakes);
	jsl_router_free(w.router);
}

static void run_instance(size_t rank)
{
	w.starts += w.states[rank] == EMPTY;
	w.wakes += w.states[rank] == SLEEPING;
	w.states[rank] = RUNNING;
}

static struct jsl_message_answer answer_of(size_t rank, enum jsl_refusal refusal)
{
	enum state state = w.states[rank];
	bool live = state == RUNNING || state == STARTING;

	return (struct jsl_message_answer){
		.kind = refusal != 0 ? JSL_ANSWER_REFUSED : JSL_ANSWER_ANSWERED,
		.refusal = refusal,
		.instances = live,
		.room = live,
		.ready = state == RUNNING,
		.healthy = state == RUNNING,
		.sleeping = state == SLEEPING,
		.startup_ms = w.startup_ms,
		.queue_us = w.queue_us,
	};
}

static void reply_to_probe(const struct jsl_router_action *a)
{
	enum state state = w.states[rank_of(a->worker)];
	struct jsl_message_answer answer;

	w.probes++;
	if (state == SILENT)
		return;
	if (a->probe.wanted > 0 && state != STARTING && state != FETCHING_CODE)
		run_instance(rank_of(a->worker));
	answer = answer_of(rank_of(a->worker), 0);
	jsl_router_probed(w.router, w.now_us, a->worker, w.version.number,
			  state == DEAD ? NULL : &answer);
}

static void accept_or_refuse(const struct jsl_router_action *a)
{
	size_t rank = rank_of(a->worker);
	bool not_ready = a->terms.ready_only && w.states[rank] != RUNNING;
	struct jsl_message_answer answer =
		answer_of(rank, not_ready ? JSL_REFUSAL_NOT_READY : w.refusals[rank]);

	ck_assert_int_eq(a->kind, JSL_ROUTER_SEND);
	if (answer.refusal != 0)
		ck_assert(!jsl_router_answered(w.router, w.now_us, a->call, &answer));
}

static void take_actions(void)
{
	struct jsl_router_action a;

	while (jsl_router_next(w.router, w.now_us, &a)) {
		if (a.kind == JSL_ROUTER_PROBE)
			reply_to_probe(&a);
		else
			accept_or_refuse(&a);
		ck_assert_pstr_eq(jsl_router_check(w.router), NULL);
	}
}

static void tick(void)
{
	w.now_us = jsl_router_deadline(w.router);
	jsl_router_timer(w.router, w.now_us);
	take_actions();
}

static void begin_call(struct jsl_router_call *c)
{
	*c = (struct jsl_router_call){.wait_ms = 10000};
	ck_assert_int_eq(jsl_router_call(w.router, w.now_us, &w.version, c), 0);
	take_actions();
}

/* Returns the rank of the worker. */
static size_t end_call(struct jsl_router_call *c)
{
	size_t rank = rank_of(c->worker);
	struct jsl_message_answer answer;

	run_instance(rank);
	answer = answer_of(rank, 0);
	ck_assert(jsl_router_answered(w.router, w.now_us, c, &answer));
	return rank;
}

static size_t call_after(unsigned seconds)
{
	struct jsl_router_call c;

	w.now_us += seconds * SECOND_US;
	begin_call(&c);
	return end_call(&c);
}

static void expect_steady_calls_at(size_t rank)
{
	for (int i = 0; i < 2 * IDLE_S; i++)
		ck_assert_uint_eq(call_after(1), rank);
}

/* Calls must go to the fourth worker, whether or not the order gives it a part. */
static void expect_choice(enum state of_first, enum state of_fourth)
{
	static const uint32_t maxima[] = {1, 2, 8};

	for (size_t i = 0; i < JSL_COUNT(maxima); i++) {
		begin(maxima[i]);
		w.states[0] = of_first;
		w.states[3] = of_fourth;
		ck_assert_uint_eq(call_after(0), 3);
		expect_steady_calls_at(3);
		end(0, of_fourth == SLEEPING);
	}
}

START_TEST(a_new_gateway_finds_the_sleeper_and_stays_there)
{
	expect_choice(EMPTY, SLEEPING);
}
END_TEST

START_TEST(a_running_instance_comes_before_a_sleeper)
{
	expect_choice(SLEEPING, RUNNING);
}
END_TEST

START_TEST(a_sleeper_comes_before_a_start_that_has_begun)
{
	begin(8);
	w.states[0] = STARTING;
	w.states[3] = SLEEPING;
	ck_assert_uint_eq(call_after(0), 3);
	end(0, 1);
}
END_TEST

START_TEST(the_start_after_a_failed_wake_keeps_the_part)
{
	expect_choice(EMPTY, STARTING);
}
END_TEST

START_TEST(a_burst_waits_for_one_wake)
{
	struct jsl_router_call calls[30];

	begin(8);
	w.states[3] = w.states[4] = SLEEPING;
	for (size_t i = 0; i < JSL_COUNT(calls); i++)
		begin_call(&calls[i]);
	for (size_t i = 0; i < JSL_COUNT(calls); i++)
		ck_assert_uint_eq(end_call(&calls[i]), 3);
	end(0, 1);
}
END_TEST

START_TEST(a_known_instance_stays_after_many_joins)
{
	const size_t last = WORKERS - 1;

	begin(1);
	set_members_from(last);
	ck_assert_uint_eq(call_after(0), last);
	set_members_from(0);
	w.states[last] = SLEEPING;
	ck_assert_uint_eq(call_after(2 * IDLE_S), last);
	expect_steady_calls_at(last);
	w.states[last] = SLEEPING; /* early, for lack of memory */
	expect_steady_calls_at(last);
	w.states[last] = EMPTY;
	ck_assert_uint_eq(call_after(2 * IDLE_S), 0);
	end(2, 2);
}
END_TEST

START_TEST(a_refused_wake_becomes_a_start_elsewhere)
{
	static const struct {
		uint32_t max_instances;
		enum jsl_refusal refusal;
	} rows[] = {{1, JSL_REFUSAL_NO_ROOM},
		    {8, JSL_REFUSAL_NO_ROOM},
		    {1, JSL_REFUSAL_UNABLE},
		    {8, JSL_REFUSAL_BUSY}};
	struct jsl_router_call c;

	for (size_t i = 0; i < JSL_COUNT(rows); i++) {
		begin(rows[i].max_instances);
		w.states[3] = SLEEPING;
		w.refusals[3] = rows[i].refusal;
		begin_call(&c);
		tick();
		ck_assert_uint_eq(end_call(&c), 0);
		expect_steady_calls_at(0);
		end(1, 0);
	}
}
END_TEST

START_TEST(a_new_sleeper_overrides_an_earlier_refusal)
{
	struct jsl_router_call c;

	begin(1);
	w.refusals[0] = JSL_REFUSAL_NO_ROOM;
	begin_call(&c);
	tick();
	ck_assert_uint_eq(end_call(&c), 1);
	w.refusals[0] = 0;
	w.states[0] = SLEEPING; /* after a call from another gateway */
	w.states[1] = EMPTY;
	ck_assert_uint_eq(call_after(30), 0);
	end(1, 1);
}
END_TEST

START_TEST(a_sleeper_that_does_not_reply_loses_its_claim)
{
	struct jsl_router_call c;

	for (enum state fault = DEAD; fault <= SILENT; fault++) {
		begin(1);
		ck_assert_uint_eq(call_after(0), 0);
		tick();
		w.states[0] = fault;
		w.states[3] = SLEEPING;
		w.now_us += IDLE_S * SECOND_US;
		begin_call(&c);
		while (c.worker == 0)
			tick();
		ck_assert_uint_eq(end_call(&c), 3);
		end(1, 1);
	}
}
END_TEST

START_TEST(a_draining_worker_is_not_woken)
{
	begin(1);
	w.states[3] = SLEEPING;
	w.members[3].conditions = JSL_NODE_DRAINING;
	set_members_from(0);
	expect_steady_calls_at(0);
	end(1, 0);
}
END_TEST

START_TEST(the_part_of_a_minimum_does_not_move)
{
	begin(1);
	w.version.min_instances = 1;
	w.states[3] = SLEEPING;
	ck_assert_uint_eq(call_after(0), 3);
	ck_assert_uint_eq(call_after(1), 3); /* while the minimum starts */
	expect_steady_calls_at(0);
	end(1, 1);
}
END_TEST

START_TEST(a_hot_version_wakes_before_it_starts)
{
	struct jsl_router_call calls[3];

	begin(8);
	w.states[0] = RUNNING;
	w.states[3] = SLEEPING;
	w.queue_us = SECOND_US;
	for (int second = 0; second <= STARTUP_S; second++) {
		for (size_t i = 0; i < JSL_COUNT(calls); i++)
			begin_call(&calls[i]);
		for (size_t i = 0; i < JSL_COUNT(calls); i++)
			end_call(&calls[i]);
		w.now_us += SECOND_US;
	}
	end(0, 1);
}
END_TEST

START_TEST(gateways_agree_on_the_earlier_of_two_instances)
{
	begin(1);
	w.states[3] = RUNNING;
	expect_steady_calls_at(3);
	w.states[1] = RUNNING; /* for another gateway */
	call_after(1);
	expect_steady_calls_at(1);
	end(0, 0);
}
END_TEST

START_TEST(warm_calls_at_the_first_worker_cause_no_probes)
{
	begin(1);
	call_after(0);
	w.probes = 0;
	expect_steady_calls_at(0);
	ck_assert_uint_eq(w.probes, 0);
	end(1, 0);
}
END_TEST

START_TEST(without_hibernation_the_part_returns_to_the_order)
{
	begin(1);
	w.states[3] = RUNNING;
	expect_steady_calls_at(3);
	w.version.hibernate = false;
	ck_assert_uint_eq(call_after(1), 3);
	expect_steady_calls_at(0);
	end(1, 0);
}
END_TEST

/* The only ready instance has taken ten minutes for a call, and now runs @running. */
static void begin_with_slow_instance(struct jsl_router_call *running, enum state other,
				     uint32_t startup_ms)
{
	struct jsl_message_answer slow;

	begin(1);
	w.version.hibernate = false;
	w.startup_ms = startup_ms;
	w.states[0] = other;
	w.states[1] = RUNNING;
	begin_call(running);
	slow = answer_of(1, 0);
	slow.result.run_us = 600 * SECOND_US;
	ck_assert(jsl_router_answered(w.router, w.now_us, running, &slow));
	begin_call(running);
}

/* The time until a call goes to a start, if the ready worker refuses it every @gap_ms. */
static uint32_t ms_until_start(enum state other, uint32_t startup_ms, uint32_t wait_ms,
			       uint32_t gap_ms)
{
	struct jsl_router_call running, c = {.wait_ms = wait_ms};
	struct jsl_message_answer busy;
	uint32_t ms = 0;

	begin_with_slow_instance(&running, other, startup_ms);
	busy = answer_of(1, JSL_REFUSAL_BUSY);
	busy.room = 0;
	ck_assert_int_eq(jsl_router_call(w.router, w.now_us, &w.version, &c), 0);
	for (take_actions(); rank_of(c.worker) == 1; take_actions()) {
		ck_assert_uint_eq(c.patience_ms, 500);
		ms += gap_ms;
		w.now_us += gap_ms * UINT64_C(1000);
		ck_assert(!jsl_router_answered(w.router, w.now_us, &c, &busy));
	}
	jsl_router_cancel(w.router, &c);
	jsl_router_cancel(w.router, &running);
	end(0, 0);
	return ms;
}

START_TEST(w2_an_estimate_alone_binds_no_call_to_a_start)
{
	ck_assert_uint_eq(ms_until_start(STARTING, 8000, 60000, 500), 7500);
	ck_assert_uint_eq(ms_until_start(STARTING, 8000, 4000, 500), 1000);
	ck_assert_uint_eq(ms_until_start(STARTING, 8000, 2000, 500), 500);
	ck_assert_uint_eq(ms_until_start(STARTING, 8000, 60000, 1), 1); /* a full queue */
}
END_TEST

START_TEST(w2_a_call_waits_for_a_slow_start_only_as_its_last_chance)
{
	ck_assert_uint_eq(ms_until_start(STARTING, 50000, 60000, 500), 49500);
	ck_assert_uint_eq(ms_until_start(STARTING, 90000, 60000, 500), 57000);
}
END_TEST

START_TEST(w2_a_call_returns_in_time_for_a_start_that_has_not_begun)
{
	ck_assert_uint_eq(ms_until_start(FETCHING_CODE, 90000, 60000, 500), 57000);
}
END_TEST

/*
 * Worker 1 stops after a handover to worker 2, which was starting at its last probe. The
 * reply to that probe may still be under way. Returns the rank that the next call gets.
 */
static size_t rank_after_handover(bool late_reply)
{
	struct jsl_router_call running, c;
	struct jsl_message_answer starting, stopped;
	size_t rank;

	begin_with_slow_instance(&running, STARTING, 8000);
	starting = answer_of(0, 0);
	w.states[2] = late_reply ? SILENT : STARTING;
	w.now_us += SECOND_US / 5;
	begin_call(&c); /* it searches, because worker 1 is full */
	jsl_router_cancel(w.router, &c);

	w.now_us += SECOND_US / 100;
	w.states[1] = EMPTY;
	w.states[2] = RUNNING;
	stopped = answer_of(1, 0);
	ck_assert(jsl_router_answered(w.router, w.now_us, &running, &stopped));
	begin_call(&c);
	if (late_reply) {
		jsl_router_probed(w.router, w.now_us, w.members[2].id, w.version.number,
				  &starting);
		take_actions();
	}
	rank = end_call(&c);
	end(0, 0);
	return rank;
}

START_TEST(w2_a_recent_probe_does_not_hide_a_successor)
{
	ck_assert_uint_eq(rank_after_handover(false), 2);
}
END_TEST

START_TEST(w2_a_late_reply_does_not_hide_a_successor)
{
	ck_assert_uint_eq(rank_after_handover(true), 2);
}
END_TEST

SUITE_MAIN("router_sleep", w2_a_recent_probe_does_not_hide_a_successor,
	   w2_a_late_reply_does_not_hide_a_successor,
	   w2_an_estimate_alone_binds_no_call_to_a_start,
	   w2_a_call_waits_for_a_slow_start_only_as_its_last_chance,
	   w2_a_call_returns_in_time_for_a_start_that_has_not_begun,
	   a_new_gateway_finds_the_sleeper_and_stays_there,
	   a_running_instance_comes_before_a_sleeper,
	   a_sleeper_comes_before_a_start_that_has_begun,
	   the_start_after_a_failed_wake_keeps_the_part, a_burst_waits_for_one_wake,
	   a_known_instance_stays_after_many_joins,
	   a_refused_wake_becomes_a_start_elsewhere, a_draining_worker_is_not_woken,
	   a_new_sleeper_overrides_an_earlier_refusal,
	   a_sleeper_that_does_not_reply_loses_its_claim,
	   the_part_of_a_minimum_does_not_move, a_hot_version_wakes_before_it_starts,
	   gateways_agree_on_the_earlier_of_two_instances,
	   warm_calls_at_the_first_worker_cause_no_probes,
	   without_hibernation_the_part_returns_to_the_order)

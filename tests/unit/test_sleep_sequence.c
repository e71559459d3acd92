/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Explores every reachable state of the sequence of a hibernation (W23), together with a
 * model of what its steps do to the JVM. Each step may fail, and a request or a callback
 * may come between any two events.
 */

#include "config.h"

#include "../lib/suite.h"
#include "runner/instance/sleep_sequence.h"

enum { WORLDS_MAX = 256 };

struct world {
	struct jsl_runner__sequence q;
	bool is_stopped, is_connected, has_image, is_dropping, lacks_pages;
	bool wants_sleep; /* the last request that was accepted */
	bool awaits_callback;
};

static struct world worlds[WORLDS_MAX];
static size_t n_worlds;

static bool is_same(const struct world *a, const struct world *b)
{
	return a->q.phase == b->q.phase && a->q.is_waking == b->q.is_waking &&
	       a->q.is_untold == b->q.is_untold && a->is_stopped == b->is_stopped &&
	       a->is_connected == b->is_connected && a->has_image == b->has_image &&
	       a->is_dropping == b->is_dropping && a->lacks_pages == b->lacks_pages &&
	       a->wants_sleep == b->wants_sleep &&
	       a->awaits_callback == b->awaits_callback;
}

static void add(struct world w)
{
	for (size_t n = 0; n < n_worlds; n++)
		if (is_same(&worlds[n], &w))
			return;
	ck_assert_uint_lt(n_worlds, WORLDS_MAX);
	worlds[n_worlds++] = w;
}

static bool is_at_rest(const struct world *w)
{
	return w->q.phase == JSL_SLEEP_AWAKE || jsl_runner__sequence_is_asleep(&w->q);
}

static bool has_step(const struct world *w)
{
	return !is_at_rest(w) && w->q.phase != JSL_SLEEP_REFUSED &&
	       w->q.phase != JSL_SLEEP_LOST;
}

static struct world after_step(struct world w, bool ok)
{
	switch (w.q.phase) {
	case JSL_SLEEP_SUSPENDING: w.is_stopped = ok; break;
	case JSL_SLEEP_DISCONNECTING: w.is_connected = false; break;
	case JSL_SLEEP_SAVING: w.has_image = ok; break;
	case JSL_SLEEP_DROPPING: w.is_dropping = !ok; break;
	case JSL_SLEEP_RESTORING: w.lacks_pages = !ok || w.is_dropping; break;
	case JSL_SLEEP_RESUMING:
		w.is_stopped = !ok;
		w.is_connected = ok;
		w.has_image = false;
		break;
	default: break;
	}
	ck_assert_int_eq(
		jsl_runner__sequence_step(&w.q, ok ? JSL_SLEEP_DONE : JSL_SLEEP_FAILED),
		1);
	if (w.q.phase == JSL_SLEEP_DROPPING)
		w.is_dropping = w.lacks_pages = true;
	return w;
}

static struct world after_request(struct world w, enum jsl_sleep_event request)
{
	const struct world before = w;
	int rc = jsl_runner__sequence_step(&w.q, request);

	ck_assert((rc == 1) == (w.q.phase != before.q.phase));
	if (rc < 0) {
		ck_assert(is_same(&w, &before));
		return w;
	}
	/* Only a wake may replace a request whose callback is still due. */
	ck_assert(request == JSL_SLEEP_WAKE ? w.wants_sleep : !w.awaits_callback);
	w.wants_sleep = request == JSL_SLEEP_HIBERNATE;
	w.awaits_callback = true;
	return w;
}

static struct world after_callback(struct world w)
{
	w.q.is_untold = w.awaits_callback = false;
	return w;
}

static void explore(void (*check)(const struct world *w))
{
	unsigned int phases = 0;

	add((struct world){.is_connected = true});
	for (const struct world *w = worlds; w < worlds + n_worlds; w++) {
		check(w);
		phases |= 1u << w->q.phase;
		add(after_request(*w, JSL_SLEEP_HIBERNATE));
		add(after_request(*w, JSL_SLEEP_WAKE));
		if (w->q.is_untold)
			add(after_callback(*w));
		if (has_step(w)) {
			add(after_step(*w, true));
			add(after_step(*w, false));
		}
	}
	ck_assert_uint_eq(phases, (1u << JSL_SLEEP_PHASES) - 1);
}

static void check_pages(const struct world *w)
{
	if (w->lacks_pages)
		ck_assert(w->is_stopped && w->has_image &&
			  w->q.phase != JSL_SLEEP_RESUMING);
}

START_TEST(w23_a_jvm_never_runs_with_missing_pages)
{
	explore(check_pages);
}
END_TEST

static void check_sleeper(const struct world *w)
{
	if (!jsl_runner__sequence_is_asleep(&w->q))
		return;
	ck_assert(w->is_stopped && !w->is_connected && !w->is_dropping);
	ck_assert(w->lacks_pages == (w->q.phase == JSL_SLEEP_SLEEPING));
}

START_TEST(w23_a_sleeper_is_stopped_and_has_no_connections)
{
	explore(check_sleeper);
}
END_TEST

static void check_callback(const struct world *w)
{
	ck_assert(w->q.is_untold == (is_at_rest(w) && w->awaits_callback));
	if (is_at_rest(w))
		ck_assert(w->wants_sleep == jsl_runner__sequence_is_asleep(&w->q));
}

START_TEST(w23_only_the_last_request_gets_a_callback)
{
	explore(check_callback);
}
END_TEST

static void check_wake(const struct world *from)
{
	struct world w = after_request(*from, JSL_SLEEP_WAKE);
	int steps_max = 1 + w.lacks_pages + w.is_dropping;

	if (from->q.phase == JSL_SLEEP_LOST)
		return;
	for (int n = 0; n < steps_max && has_step(&w); n++)
		w = after_step(w, true);
	ck_assert(w.q.phase == JSL_SLEEP_AWAKE && !w.is_stopped && w.is_connected);
}

START_TEST(w23_a_wake_waits_only_for_missing_pages)
{
	explore(check_wake);
}
END_TEST

static void check_failure(const struct world *w)
{
	if (has_step(w) && w->q.phase != JSL_SLEEP_RESUMING)
		ck_assert(w->lacks_pages ==
			  (after_step(*w, false).q.phase == JSL_SLEEP_LOST));
}

START_TEST(w23_a_failure_kills_only_after_the_first_drop)
{
	explore(check_failure);
}
END_TEST

SUITE_MAIN("sleep_sequence", w23_a_jvm_never_runs_with_missing_pages,
	   w23_a_sleeper_is_stopped_and_has_no_connections,
	   w23_only_the_last_request_gets_a_callback,
	   w23_a_wake_waits_only_for_missing_pages,
	   w23_a_failure_kills_only_after_the_first_drop)

/* SPDX-License-Identifier: BSD-2-Clause */
/* A state in a database: batches, restarts (L44), and the databases that are refused
 * (L45). */

#define _GNU_SOURCE

#include <poll.h>
#include <signal.h>

#include <jsl/loop.h>
#include <jsl/service.h>

#include "../lib/fake_clock.h"
#include "remove_dir.h"
#include "state_fixture.h"

static void count_append(void *arg)
{
	++*(unsigned *)arg;
}

static void append(struct member *m, size_t len, unsigned *ended)
{
	struct jsl_blob *data = jsl_blob_new("x", len);

	ck_assert_int_eq(jsl_node_append(m->node, data, count_append, ended), 0);
	jsl_blob_unref(data);
}

START_TEST(three_voters_apply_writes_and_appends)
{
	struct outcome writes[60];
	unsigned appended = 0;

	begin(ON_DISK, 3);
	MEMBER(2)->state.uses_threads = MEMBER(3)->state.uses_threads = true;
	start_voters();
	ck_assert_uint_eq(read_at(MEMBER(1)), 0);
	for (size_t i = 0; i < JSL_COUNT(writes); i++)
		begin_write(MEMBER(2), 1 + i, &writes[i]);
	for (size_t i = 0; i < JSL_COUNT(writes); i++)
		ck_assert(finish(&writes[i]) == 0 && writes[i].count == i + 1);
	append(MEMBER(3), 1, &appended);
	append(MEMBER(3), 0, &appended);
	WAIT_UNTIL(appended == 2);
	ck_assert_uint_eq(fake_image(&MEMBER(3)->state).count, 61);
	ck_assert_uint_eq(read_at(MEMBER(1)), 61);
	expect_equal(61);
	end();
}
END_TEST

/* Starts the only voter with a lease that outlasts a pause of the machine. An election
 * would add an entry of the journal's own, which takes a place in a batch. */
static struct member *start_with_long_lease(void)
{
	struct jsl_node_opts opts = opts_of(MEMBER(1));

	opts.lease_ms = opts.lease_max_ms;
	ck_assert_msg(try_start(MEMBER(1), &opts) == 0, "%s", world.errmsg);
	fake_clock_skip((int64_t)opts.lease_ms / 1000 + 1);
	return leader();
}

START_TEST(entries_and_reads_wait_for_a_slow_batch)
{
	enum { APPENDS = JSL_NODE_BATCH_MAX + 10 };
	struct outcome first, read;
	unsigned appended = 0;
	struct member *m;
	uint64_t before;

	begin(ON_DISK, 1);
	m = start_with_long_lease();
	write_at(m);
	WAIT_UNTIL(jsl_node_is_current(m->node));
	m->state.holds[FAKE_WRITE] = true;
	begin_write(m, 1, &first);
	WAIT_UNTIL(m->state.jobs != NULL);
	before = stats_of(m).journal_committed;
	for (int i = 0; i < APPENDS; i++)
		append(m, 1, &appended);
	begin_read(m, &read);
	WAIT_UNTIL(stats_of(m).journal_committed >= before + APPENDS);
	ck_assert(first.ended + read.ended + appended == 0);
	ck_assert(!jsl_node_is_current(m->node));
	fake_release(&m->state, FAKE_WRITE);
	ck_assert(finish(&first) == 0 && first.count == 2);
	ck_assert(finish(&read) == 0 && read.count >= 2);
	WAIT_UNTIL(appended == APPENDS);
	ck_assert_uint_eq(m->state.largest_batch, JSL_NODE_BATCH_MAX);
	ck_assert_uint_eq(barrier_at(m), 2 + APPENDS);
	WAIT_UNTIL(jsl_node_is_current(m->node));
	end();
}
END_TEST

/* The voter stops after its transaction and before its response. */
START_TEST(l35_a_repeated_write_is_applied_once)
{
	for (int is_lost = 0; is_lost < 2; is_lost++) {
		struct member *m, *caller;
		struct fake_image before;
		struct outcome o;

		begin(ON_DISK, 1);
		m = start_voters();
		caller = start(2);
		write_at(caller);
		before = fake_image(&m->state);
		m->state.holds[FAKE_WRITE] = true;
		begin_write(caller, 1, &o);
		WAIT_UNTIL(m->state.jobs != NULL);
		stop(m);
		if (is_lost)
			m->state.now = before;
		start(1);
		/* L36: only a write that is applied again has its result. */
		ck_assert_int_eq(finish(&o), is_lost ? 0 : JSL_E_UNKNOWN);
		ck_assert(!is_lost || o.count == 2);
		expect_equal(2);
		end();
	}
}
END_TEST

START_TEST(l44_a_restart_applies_only_what_the_database_lacks)
{
	struct fake_image middle;
	struct member *m;

	begin(ON_DISK, 1);
	m = start_voters();
	write_snapshot(m);
	ck_assert_uint_eq(m->state.durable.count, 1);
	write_at(m);
	middle = fake_image(&m->state);
	write_at(m);
	for (unsigned lost = 0; lost <= 2; lost++) {
		stop(m);
		if (lost > 0)
			m->state.now = lost == 1 ? middle : m->state.durable;
		ck_assert_uint_eq(barrier_at(start(1)), 3);
		ck_assert_uint_eq(m->state.applied, lost);
	}
	ck_assert_uint_eq(m->state.calls[FAKE_LOAD], 0);
	end();
}
END_TEST

START_TEST(l44_a_checkpoint_waits_for_the_sync_but_writes_do_not)
{
	struct outcome o;
	struct member *m;

	begin(ON_DISK, 1);
	m = start_voters();
	m->state.holds[FAKE_SYNC] = true;
	begin_large_write(m, &o);
	WAIT_UNTIL(m->state.calls[FAKE_SYNC] == 1);
	for (uint64_t count = 2; count < 6; count++)
		ck_assert_uint_eq(write_at(m), count);
	ck_assert(!has_file(m, "snapshot"));
	fake_release(&m->state, FAKE_SYNC);
	WAIT_UNTIL(has_file(m, "snapshot"));
	end();
}
END_TEST

/* ---- refusals ---- */

static void expect_refused(struct member *m, int err, const char *text)
{
	struct jsl_node_opts opts = opts_of(m);
	uint64_t files = hash_files(m);

	ck_assert_int_eq(try_start(m, &opts), err);
	ASSERT_HAS(world.errmsg, text);
	ck_assert_uint_eq(hash_files(m), files);
	ck_assert_uint_eq(m->state.applied, 0);
}

START_TEST(l45_a_database_that_does_not_fit_the_checkpoint_is_refused)
{
	struct fake_image old, right;
	struct member *m;

	begin(ON_DISK, 1);
	m = start_voters();
	write_at(m);
	old = fake_image(&m->state);
	write_snapshot(m);
	stop(m);
	right = m->state.durable;
	m->state.now = old;
	expect_refused(m, JSL_E_HISTORY, "is older than the journal");
	ASSERT_HAS(world.errmsg, world.dir);
	m->state.now = (struct fake_image){0};
	expect_refused(m, JSL_E_HISTORY, "(at entry 0) is older than the journal");
	m->state.now = right;
	m->state.now.position.history++;
	expect_refused(m, JSL_E_HISTORY, "belongs to another cluster");
	m->state.now = right;
	m->state.now.position.check++;
	expect_refused(m, JSL_E_HISTORY,
		       "has entries that this cluster has not committed");
	m->state.now = right;
	m->state.errors[FAKE_OPEN] = -EACCES;
	expect_refused(m, -EACCES, "cannot open the database: Permission denied");
	m->state.errors[FAKE_OPEN] = 0;
	ck_assert_uint_eq(barrier_at(start(1)), 2);
	end();
}
END_TEST

static void expect_fatal(struct member *m, const char *text)
{
	struct outcome o;

	begin_barrier(start(m->id), LONG_MS, &o);
	ck_assert_int_eq(finish(&o), -ENOTRECOVERABLE);
	WAIT_UNTIL(m->fatal_err != 0);
	ck_assert_int_eq(m->fatal_err, JSL_E_HISTORY);
	ASSERT_HAS(m->fatal, text);
	stop(m);
	ck_assert_uint_eq(m->state.applied, 0);
}

START_TEST(l45_a_database_that_does_not_fit_the_log_fails_the_node)
{
	struct fake_image right;
	struct member *m;

	begin(ON_DISK, 1);
	m = start_voters();
	write_at(m);
	stop(m);
	right = m->state.now;
	m->state.now.position.history++;
	expect_refused(m, JSL_E_HISTORY, "belongs to another cluster");
	m->state.now = right;
	m->state.now.position.check++;
	expect_fatal(m, "has entries that this cluster has not committed");
	m->state.now = right;
	m->state.now.position.index += 100;
	m->state.now.position.epoch += 100;
	expect_fatal(m, "has entries that this cluster has not committed");
	m->state.now = right;
	remove_dir(path_of(m, ""));
	expect_fatal(m, "Put the right database back");
	end();
}
END_TEST

static void the_other_kind_of_state_is_refused_with(enum state_kind kind)
{
	struct member *m;

	begin(kind, 1);
	m = start_voters();
	write_snapshot(m);
	stop(m);
	m->state = (struct fake_state){.on_disk = kind != ON_DISK};
	expect_refused(m, JSL_E_CONFIG,
		       kind == ON_DISK ? "state is in a database" : "state is in memory");
	end();
}

TEST_BOTH_KINDS(the_other_kind_of_state_is_refused)

static void on_service(void *arg, const struct jsl_service_event *event)
{
	(void)arg;
	(void)event;
}

START_TEST(options_that_cannot_work_are_refused)
{
	struct jsl_node_opts opts;
	struct member *m = MEMBER(1);

	begin(ON_DISK, 1);
	opts = opts_of(m);
	m->journal.sync = NULL;
	ck_assert_int_eq(try_start(m, &opts), -EINVAL);
	ASSERT_HAS(world.errmsg, "a database needs open, write_batch, sync");
	opts = opts_of(m);
	opts.on_service = on_service;
	ck_assert_int_eq(try_start(m, &opts), -EINVAL);
	ASSERT_HAS(world.errmsg, "on_service needs a state in memory");
	opts = opts_of(MEMBER(2));
	opts.data_dir = NULL;
	ck_assert_int_eq(try_start(MEMBER(2), &opts), -EINVAL);
	ASSERT_HAS(world.errmsg, "data_dir");
	opts = opts_of(m);
	signal(SIGPIPE, SIG_DFL);
	ck_assert_int_eq(try_start(m, &opts), -EINVAL);
	ASSERT_HAS(world.errmsg, "signal(SIGPIPE, SIG_IGN)");
	ck_assert_uint_eq(m->state.calls[FAKE_OPEN], 0);
	end();
}
END_TEST

START_TEST(a_node_without_a_base_hears_of_tasks_through_its_descriptor)
{
	uint64_t until_us = jsl_now_us() + LOOP_BOUND_US;
	struct member *m = MEMBER(1);
	struct jsl_node_opts opts;
	struct outcome o;

	begin(ON_DISK, 1);
	m->state.uses_threads = true;
	opts = opts_of(m);
	opts.base = NULL;
	ck_assert_int_eq(try_start(m, &opts), 0);
	begin_large_write(m, &o);
	while (o.ended == 0 || !has_file(m, "snapshot")) {
		struct pollfd ready = {.fd = jsl_node_fd(m->node), .events = POLLIN};

		ck_assert_uint_lt(jsl_now_us(), until_us);
		ck_assert_int_eq(poll(&ready, 1, LOOP_BOUND_US / 1000), 1);
		ck_assert_int_eq(jsl_node_dispatch(m->node), 0);
	}
	ck_assert(o.err == 0 && o.count == 1);
	end();
}
END_TEST

SUITE_MAIN("node_database", three_voters_apply_writes_and_appends,
	   entries_and_reads_wait_for_a_slow_batch, l35_a_repeated_write_is_applied_once,
	   l44_a_restart_applies_only_what_the_database_lacks,
	   l44_a_checkpoint_waits_for_the_sync_but_writes_do_not,
	   l45_a_database_that_does_not_fit_the_checkpoint_is_refused,
	   l45_a_database_that_does_not_fit_the_log_fails_the_node,
	   the_other_kind_of_state_is_refused, options_that_cannot_work_are_refused,
	   a_node_without_a_base_hears_of_tasks_through_its_descriptor)

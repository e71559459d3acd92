/* SPDX-License-Identifier: BSD-2-Clause */
/* A state that fails, and a node that is freed in the middle of its program's work. */

#include <sys/wait.h>
#include <unistd.h>

#include "state_fixture.h"

static enum fake_call trigger;

static void fail_node(struct fake_state *s, enum fake_call call)
{
	if (call == trigger)
		jsl_node_fail(((struct member *)s)->node, -EBADMSG, "a bad page");
}

static void free_node(struct fake_state *s, enum fake_call call)
{
	struct member *m = (struct member *)s;

	if (call == trigger) {
		jsl_node_free(m->node);
		m->node = NULL;
	}
}

static void arm(struct member *m, void (*hook)(struct fake_state *, enum fake_call),
		enum fake_call call)
{
	m->state.hook = hook;
	trigger = call;
}

static void expect_failed(struct member *m, int err, const char *text)
{
	struct outcome o;

	WAIT_UNTIL(m->fatal_err != 0 && m->state.told == JSL_NODE_JOURNAL_FAILED);
	ck_assert_int_eq(m->fatal_err, err);
	ASSERT_HAS(m->fatal, text);
	ck_assert(!jsl_node_is_current(m->node));
	begin_barrier(m, 1, &o);
	ck_assert_int_eq(finish(&o), -ENOTRECOVERABLE);
}

/* ---- failures ---- */

static void a_leader_that_fails_hands_over_with(enum state_kind kind)
{
	struct member *failed;
	unsigned calls;

	begin(kind, 3);
	write_at(start_voters());
	expect_equal(1);
	failed = leader();
	calls = failed->state.calls[FAKE_WRITE];
	arm(failed, fail_node, FAKE_WRITE);
	failed->state.now.count = 1000; /* a result from this state would show */
	ck_assert_uint_eq(write_at(failed), 2);
	expect_failed(failed, -EBADMSG, "a bad page");
	ck_assert_uint_eq(write_at(leader()), 3);
	expect_equal(3);
	ck_assert_uint_eq(failed->state.calls[FAKE_WRITE], calls + 1);
	end();
}

TEST_BOTH_KINDS(a_leader_that_fails_hands_over)

static void a_read_that_fails_has_no_result_with(enum state_kind kind)
{
	struct outcome o;
	struct member *m;

	begin(kind, 1);
	m = start_voters();
	write_at(m);
	arm(m, fail_node, FAKE_READ);
	begin_read(m, &o);
	expect_failed(m, -EBADMSG, "a bad page");
	ck_assert(o.ended == 0 || o.err < 0);
	end();
}

TEST_BOTH_KINDS(a_read_that_fails_has_no_result)

START_TEST(a_failed_state_gives_no_snapshot_and_no_backup)
{
	for (int in_fill = 0; in_fill < 2; in_fill++) {
		struct outcome write, backup;
		struct member *m;

		begin(IN_MEMORY, 1);
		m = start_voters();
		arm(m, fail_node, in_fill ? FAKE_FILL : FAKE_SAVE);
		begin_backup(m, &backup);
		ck_assert_int_eq(finish(&backup), -ENOTRECOVERABLE);
		stop(m);
		begin_large_write(start(1), &write);
		expect_failed(m, -EBADMSG, "a bad page");
		stop(m);
		ck_assert(!has_file(m, "snapshot"));
		m->state.hook = NULL;
		ck_assert_uint_eq(barrier_at(start(1)), 1);
		end();
	}
}
END_TEST

START_TEST(an_error_of_a_batch_or_a_sync_fails_the_node)
{
	for (int in_sync = 0; in_sync < 2; in_sync++) {
		enum fake_call call = in_sync ? FAKE_SYNC : FAKE_WRITE;
		struct outcome o;
		struct member *m;

		begin(ON_DISK, 1);
		m = start_voters();
		write_at(m);
		m->state.uses_threads = true;
		m->state.errors[call] = -ENOSPC;
		begin_large_write(m, &o);
		expect_failed(m, -ENOSPC,
			      in_sync ? "failed in sync: No space left on device"
				      : "failed in write_batch: No space left on device");
		ck_assert(in_sync || o.ended == 0 || o.err < 0);
		stop(m);
		ck_assert(!has_file(m, "snapshot"));
		m->state.errors[call] = 0;
		m->state.now = m->state.durable;
		ck_assert_uint_eq(barrier_at(start(1)), 2);
		end();
	}
}
END_TEST

START_TEST(a_failure_needs_no_journal_no_error_and_no_text)
{
	struct jsl_node_opts opts;

	begin(IN_MEMORY, 1);
	opts = opts_of(MEMBER(1));
	opts.journal = NULL;
	ck_assert_int_eq(try_start(MEMBER(1), &opts), 0);
	jsl_node_fail(MEMBER(1)->node, 0, NULL);
	jsl_node_fail(MEMBER(1)->node, -EPERM, "the second");
	WAIT_UNTIL(MEMBER(1)->fatal_err == -EIO);
	ck_assert_str_eq(MEMBER(1)->fatal, jsl_strerror(-EIO));
	end();
}
END_TEST

/* ---- jsl_node_free() ---- */

static void free_in(enum state_kind kind, enum fake_call call)
{
	struct member *m = MEMBER(call == FAKE_LOAD || call == FAKE_OPEN ? 2 : 1);
	struct outcome write, read;

	begin(kind, 1);
	restore_first(7, 1 << 20);
	start(1);
	start(2);
	arm(m, free_node, call);
	if (m->id == 1) {
		begin_large_write(m, &write);
		begin_read(m, &read);
	}
	WAIT_UNTIL(m->node == NULL);
	end();
}

START_TEST(each_callback_may_free_the_node)
{
	for (enum fake_call call = 0; call < FAKE_CALLS; call++)
		free_in(call == FAKE_FILL ? IN_MEMORY : ON_DISK, call);
	free_in(IN_MEMORY, FAKE_ON_STATE);
}
END_TEST

static void free_after_barrier(void *arg, int err)
{
	struct member *m = arg;

	ck_assert_int_eq(err, 0);
	jsl_node_free(m->node);
	m->node = NULL;
}

static void free_after_backup(void *arg, int err, struct jsl_blob *state, uint64_t epoch)
{
	(void)epoch;
	free_after_barrier(arg, err);
	ck_assert(state == NULL || jsl_blob_len(state) == sizeof(struct fake_image));
}

static void a_barrier_or_a_backup_may_free_the_node_with(enum state_kind kind)
{
	FILE *file = tmpfile();
	struct member *m;

	ck_assert_ptr_nonnull(file);
	begin(kind, 1);
	m = start_voters();
	for (int i = 0; i < 2; i++)
		ck_assert_int_eq(
			jsl_node_barrier(m->node, LONG_MS, free_after_barrier, m), 0);
	WAIT_UNTIL(m->node == NULL);
	ck_assert_int_eq(jsl_node_backup(start(1)->node,
					 kind == ON_DISK ? fileno(file) : -1, LONG_MS,
					 free_after_backup, m),
			 0);
	WAIT_UNTIL(m->node == NULL);
	end();
	fclose(file);
}

TEST_BOTH_KINDS(a_barrier_or_a_backup_may_free_the_node)

/* Voter 1 is in a save, a sync and a batch, and replica 2 in a load. */
static void begin_all_tasks(struct outcome writes[2])
{
	struct fake_state *s = &MEMBER(1)->state;

	begin(ON_DISK, 1);
	restore_first(7, 1 << 20);
	start(1);
	s->holds[FAKE_SAVE] = MEMBER(2)->state.holds[FAKE_LOAD] = true;
	start(2);
	WAIT_UNTIL(s->calls[FAKE_SAVE] > 0 && MEMBER(2)->state.calls[FAKE_LOAD] > 0);
	s->holds[FAKE_SYNC] = true;
	begin_large_write(MEMBER(1), &writes[0]);
	WAIT_UNTIL(s->calls[FAKE_SYNC] > s->ended[FAKE_SYNC]);
	s->holds[FAKE_WRITE] = true;
	begin_write(MEMBER(1), 1, &writes[1]);
	WAIT_UNTIL(s->calls[FAKE_WRITE] > s->ended[FAKE_WRITE]);
}

START_TEST(tasks_outlive_their_node)
{
	struct outcome writes[2];

	begin_all_tasks(writes);
	stop(MEMBER(2));
	ck_assert_int_eq(MEMBER(2)->state.last_err[FAKE_LOAD], -ECONNRESET);
	stop(MEMBER(1));
	ck_assert_int_eq(MEMBER(1)->state.last_err[FAKE_SAVE], -EPIPE);
	ck_assert_uint_eq(MEMBER(1)->state.now.count, 9);
	end();
}
END_TEST

START_TEST(a_child_that_frees_the_node_leaves_the_tasks_alone)
{
	struct outcome writes[2];
	int status;
	pid_t pid;

	begin_all_tasks(writes);
	pid = fork();
	ck_assert_int_ge(pid, 0);
	if (pid == 0) {
		jsl_node_free(MEMBER(1)->node);
		jsl_node_free(MEMBER(2)->node);
		_exit(0);
	}
	ck_assert(waitpid(pid, &status, 0) == pid && status == 0);
	MEMBER(1)->awaited = "cannot send a copy";
	for (enum fake_call call = 0; call < FAKE_CALLS; call++) {
		fake_release(&MEMBER(1)->state, call);
		fake_release(&MEMBER(2)->state, call);
	}
	ck_assert_int_eq(finish(&writes[1]), 0);
	expect_equal(9);
	ck_assert_ptr_nonnull(MEMBER(1)->awaited);
	end();
}
END_TEST

SUITE_MAIN("node_fail", a_leader_that_fails_hands_over, a_read_that_fails_has_no_result,
	   a_failed_state_gives_no_snapshot_and_no_backup,
	   an_error_of_a_batch_or_a_sync_fails_the_node,
	   a_failure_needs_no_journal_no_error_and_no_text,
	   each_callback_may_free_the_node, a_barrier_or_a_backup_may_free_the_node,
	   tasks_outlive_their_node, a_child_that_frees_the_node_leaves_the_tasks_alone)

/* SPDX-License-Identifier: BSD-2-Clause */
/* jsl_node_write() and jsl_node_read() at a real voter and at a node without a vote. */

#define _GNU_SOURCE

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include <jsl/err.h>
#include <jsl/journal.h>

#include "../lib/suite.h"
#include "loop.h"
#include "remove_dir.h"

enum { OPEN_MAX = 1024, LONG_MS = 60000 };

static struct {
	struct event_base *base;
	struct jsl_node *voter, *caller;
	struct jsl_node_peer peer;
	struct jsl_node_journal journal;
	char dir[32], writer[512];
	uint64_t count, origin;
	struct jsl_blob *large; /* the result of each operation; NULL: the count */
	bool frees, left;
	unsigned fills_left; /* until fill() frees the voter */
	/* of slow callbacks */
	unsigned slow, in_pass, most_in_pass;
	struct event *pass_event;
	/* of the last callback */
	unsigned ended, refused;
	int err;
	uint64_t result;
} t;

static struct jsl_blob *save(void *arg)
{
	(void)arg;
	return jsl_blob_new(&t.count, sizeof(t.count));
}

static void load(void *arg, struct jsl_blob *state)
{
	(void)arg;
	ck_assert_uint_eq(jsl_blob_len(state), sizeof(t.count));
	memcpy(&t.count, jsl_blob_data(state), sizeof(t.count));
}

static void apply(void *arg, const struct jsl_node_entry *entry)
{
	(void)arg;
	t.origin = entry->origin;
	t.count++;
}

static struct jsl_blob *read_count(void *arg, struct jsl_blob *query)
{
	ck_assert_ptr_nonnull(query);
	if (t.frees) {
		jsl_node_free(t.voter);
		t.voter = NULL;
	}
	return t.large != NULL ? jsl_blob_ref(t.large) : save(arg);
}

static struct jsl_blob *write_count(void *arg, const struct jsl_node_entry *entry)
{
	apply(arg, entry);
	return read_count(arg, entry->data);
}

static void on_done(void *arg, int err, struct jsl_blob *result)
{
	(void)arg;
	ck_assert((err == 0) == (result != NULL));
	t.ended++;
	t.refused += err == -ENOBUFS;
	t.err = err;
	t.result = 0;
	if (jsl_blob_len(result) > 0)
		memcpy(&t.result, jsl_blob_data(result), sizeof(t.result));
}

static void on_left(void *arg)
{
	(void)arg;
	t.left = true;
}

static struct jsl_node *start(uint64_t id, const struct jsl_node_journal *journal)
{
	struct jsl_node_opts opts = JSL_NODE_OPTS_INIT;
	struct jsl_node *node;
	char text[256] = "";

	opts.base = t.base;
	opts.cluster = "write";
	opts.id = id;
	opts.peers = &t.peer;
	opts.n_peers = 1;
	opts.data_dir = id == 1 ? t.dir : NULL;
	opts.journal = journal;
	opts.lease_max_ms = 30000;
	opts.drain_ms = LONG_MS;
	opts.callbacks.left = on_left;
	if (id != 1)
		jsl_addr_parse(&opts.addr, "127.0.0.1:0");
	ck_assert_msg(jsl_node_new(&node, &opts, text, sizeof(text)) == 0, "%s", text);
	return node;
}

static void prepare(void)
{
	memset(&t, 0, sizeof(t));
	strcpy(t.dir, "/tmp/jsl-write-XXXXXX");
	ck_assert_ptr_nonnull(mkdtemp(t.dir));
	snprintf(t.writer, sizeof(t.writer), "%s/lib/io/jsl-writer", getenv("JSL_BUILD"));
	t.base = event_base_new();
	t.peer = (struct jsl_node_peer){.id = 1, .vote = true};
	jsl_addr_parse(&t.peer.addr, "127.0.0.1:0");
	t.journal = (struct jsl_node_journal)JSL_NODE_JOURNAL_INIT;
	t.journal.write = write_count;
	t.journal.read = read_count;
	t.journal.save = save;
	t.journal.load = load;
	t.journal.writer = t.writer;
}

static void begin(const struct jsl_node_journal *journal)
{
	t.voter = start(1, journal);
	t.peer.addr = jsl_node_addr(t.voter);
	t.caller = start(100, NULL);
}

static void end(void)
{
	jsl_node_free(t.caller);
	jsl_node_free(t.voter);
	event_base_free(t.base);
	jsl_blob_unref(t.large);
	remove_dir(t.dir);
}

static struct jsl_blob *zeros(size_t len)
{
	struct jsl_blob *data = jsl_blob_new(NULL, len);

	memset(jsl_blob_fill(data), 0, len);
	return data;
}

static int begin_write(struct jsl_node *n, size_t len, uint64_t timeout_ms)
{
	struct jsl_blob *data = zeros(len);
	int r = jsl_node_write(n, data, timeout_ms, on_done, NULL);

	jsl_blob_unref(data);
	return r;
}

/* Waits for the operation whose call has returned @r. Returns its error. */
static int finish(int r)
{
	unsigned before = t.ended;

	ck_assert_int_eq(r, 0);
	RUN_UNTIL(t.base, t.ended > before);
	return t.err;
}

static int write_at(struct jsl_node *n)
{
	return finish(begin_write(n, 1, LONG_MS));
}

static int read_at(struct jsl_node *n)
{
	return finish(jsl_node_read(n, NULL, LONG_MS, on_done, NULL));
}

START_TEST(any_node_writes_and_reads)
{
	prepare();
	begin(&t.journal);
	ck_assert_int_eq(read_at(t.caller), 0);
	ck_assert_int_eq(write_at(t.caller), 0);
	ck_assert(t.result == 1 && t.origin == 100);
	ck_assert_int_eq(write_at(t.voter), 0);
	ck_assert(t.result == 2 && t.origin == 1);
	ck_assert_int_eq(read_at(t.voter), 0);
	ck_assert_uint_eq(t.result, 2);

	t.large = zeros(JSL_NODE_WRITE_MAX + 1);
	ck_assert_int_eq(read_at(t.caller), -EMSGSIZE);
	ck_assert_int_eq(write_at(t.caller), JSL_E_UNKNOWN);
	end();
}
END_TEST

START_TEST(calls_have_bounds_and_a_leaving_node_waits_for_them)
{
	prepare();
	begin(&t.journal);
	ck_assert_int_eq(begin_write(t.caller, 0, 1), -EINVAL);
	ck_assert_int_eq(begin_write(t.caller, 1, 0), -EINVAL);
	ck_assert_int_eq(begin_write(t.caller, 1, UINT64_MAX), -EINVAL);
	ck_assert_int_eq(begin_write(t.caller, JSL_NODE_WRITE_MAX + 1, 1), -EMSGSIZE);
	ck_assert_int_eq(jsl_node_read(t.caller, NULL, 1, NULL, NULL), -EINVAL);
	for (int i = 0; i < OPEN_MAX; i++)
		ck_assert_int_eq(begin_write(t.caller, 1, LONG_MS), 0);
	ck_assert_int_eq(begin_write(t.caller, 1, LONG_MS), -ENOBUFS);
	jsl_node_leave(t.caller);
	ck_assert_int_eq(begin_write(t.caller, 1, LONG_MS), -ESHUTDOWN);
	RUN_UNTIL(t.base, t.left);
	ck_assert(t.ended == OPEN_MAX && t.result == OPEN_MAX);
	ck_assert_int_eq(begin_write(t.caller, 1, LONG_MS), -ESHUTDOWN);
	end();
}
END_TEST

START_TEST(results_of_reads_do_not_pile_up_at_the_leader)
{
	prepare();
	begin(&t.journal);
	t.large = zeros(JSL_NODE_WRITE_MAX);
	for (int i = 0; i < 100; i++)
		ck_assert_int_eq(jsl_node_read(t.caller, NULL, LONG_MS, on_done, NULL),
				 0);
	RUN_UNTIL(t.base, t.ended == 100);
	ck_assert(t.refused > 0 && t.refused < 100);
	end();
}
END_TEST

START_TEST(errors_say_what_the_leader_lacks)
{
	prepare();
	begin(NULL);
	ck_assert_int_eq(write_at(t.caller), -ENOTSUP);
	jsl_node_free(t.voter);
	RUN_UNTIL(t.base, jsl_node_leader(t.caller).id == 0);
	ck_assert_int_eq(finish(begin_write(t.caller, 1, 1)), -ENOTCONN);

	t.journal.write = NULL;
	t.journal.read = NULL;
	t.journal.apply = apply;
	t.voter = start(1, &t.journal);
	ck_assert_int_eq(read_at(t.caller), -ENOTSUP);
	ck_assert_int_eq(write_at(t.caller), -ENOTSUP);
	ck_assert_int_eq(write_at(t.voter), -ENOTSUP);
	ck_assert_uint_eq(t.count, 0);
	end();
}
END_TEST

/* The leader dies in its callback, and starts from a snapshot and later entries. */
START_TEST(a_write_is_applied_once_if_its_leader_dies)
{
	uint64_t count;
	char path[64];

	prepare();
	begin(&t.journal);
	snprintf(path, sizeof(path), "%s/peer-1/snapshot", t.dir);
	for (int i = 0; i < 5; i++)
		ck_assert_int_eq(
			finish(begin_write(t.caller, JSL_NODE_WRITE_MAX, LONG_MS)), 0);
	RUN_UNTIL(t.base, access(path, F_OK) == 0);
	t.frees = true;
	ck_assert_int_eq(begin_write(t.caller, 1, LONG_MS), 0);
	RUN_UNTIL(t.base, t.voter == NULL);
	count = t.count;
	t.frees = false;
	t.count = 0;
	t.voter = start(1, &t.journal);
	ck_assert_int_eq(finish(0), 0);
	ck_assert(count == 6 && t.result == 6 && t.count == 6);
	end();
}
END_TEST

/* ---- callbacks that free the node ---- */

static void free_voter(void)
{
	jsl_node_free(t.voter);
	t.voter = NULL;
}

static struct jsl_blob *save_and_free(void *arg)
{
	free_voter();
	return save(arg);
}

static bool fill_and_free(void *arg, struct jsl_blob *state)
{
	(void)arg;
	if (--t.fills_left == 0)
		free_voter();
	memset(jsl_blob_fill(state), 0, jsl_blob_len(state));
	return false;
}

static void write_until_freed(void)
{
	begin(&t.journal);
	for (int i = 0; i < 3; i++)
		ck_assert_int_eq(begin_write(t.caller, JSL_NODE_WRITE_MAX, LONG_MS), 0);
	RUN_UNTIL(t.base, t.voter == NULL);
	end();
}

START_TEST(save_and_fill_may_free_the_node)
{
	prepare();
	t.journal.save = save_and_free;
	t.journal.fill = fill_and_free;
	write_until_freed();
	ck_assert_uint_eq(t.fills_left, 0);
	/* The first call of fill() follows save() at once, and later ones use a timer. */
	for (unsigned calls = 1; calls <= 2; calls++) {
		prepare();
		t.journal.fill = fill_and_free;
		t.fills_left = calls;
		write_until_freed();
		ck_assert_uint_eq(t.fills_left, 0);
	}
}
END_TEST

static struct jsl_blob *free_and_read(void *arg, struct jsl_blob *query)
{
	(void)arg;
	free_voter();
	ck_assert_uint_eq(jsl_blob_len(query), 0);
	return NULL;
}

static struct jsl_blob *read_nothing(void *arg, struct jsl_blob *query)
{
	(void)arg, (void)query;
	return NULL;
}

static void free_and_end(void *arg, int err, struct jsl_blob *result)
{
	(void)arg;
	free_voter();
	ck_assert(err == 0 && jsl_blob_len(result) == 0);
}

START_TEST(an_empty_argument_outlives_the_node)
{
	for (int i = 0; i < 2; i++) {
		prepare();
		t.journal.read = i == 0 ? free_and_read : read_nothing;
		begin(&t.journal);
		ck_assert_int_eq(
			jsl_node_read(t.voter, NULL, LONG_MS, free_and_end, NULL), 0);
		RUN_UNTIL(t.base, t.voter == NULL);
		end();
	}
}
END_TEST

/* ---- slices of callbacks ---- */

enum { BURST = 100 };

static void on_pass(evutil_socket_t fd, short what, void *arg)
{
	(void)fd, (void)what, (void)arg;
	t.in_pass = 0;
}

/* Takes 1 ms, and counts how many such calls share a pass of the loop. */
static void be_slow(void *arg)
{
	uint64_t until_us = jsl_now_us() + 1000;

	(void)arg;
	while (jsl_now_us() < until_us)
		continue;
	t.slow++;
	if (++t.in_pass > t.most_in_pass)
		t.most_in_pass = t.in_pass;
	if (t.in_pass == 1)
		event_add(t.pass_event, &(struct timeval){0});
}

static struct jsl_blob *write_slowly(void *arg, const struct jsl_node_entry *entry)
{
	be_slow(arg);
	return write_count(arg, entry);
}

static void end_in_order(void *arg, int err, struct jsl_blob *result)
{
	on_done(arg, err, result);
	ck_assert_uint_eq(t.result, t.ended);
}

static void read_again(void *arg, int err, struct jsl_blob *result)
{
	(void)result;
	ck_assert_int_eq(err, 0);
	be_slow(arg);
	if (t.slow < 3 * BURST)
		ck_assert_int_eq(jsl_node_read(t.voter, NULL, LONG_MS, read_again, NULL),
				 0);
}

/* A slice has five such calls. Two slices may lie between two calls of on_pass(). */
static void expect_slices(unsigned slow)
{
	RUN_UNTIL(t.base, t.slow == slow);
	ck_assert_uint_le(t.most_in_pass, 10);
}

START_TEST(slow_callbacks_let_the_loop_run_and_keep_their_order)
{
	struct jsl_blob *data = zeros(1), *empty = zeros(0);

	prepare();
	t.pass_event = evtimer_new(t.base, on_pass, NULL);
	t.journal.write = write_slowly;
	begin(&t.journal);
	for (int i = 0; i < BURST; i++)
		ck_assert_int_eq(
			jsl_node_write(t.voter, data, LONG_MS, end_in_order, NULL), 0);
	expect_slices(BURST);
	RUN_UNTIL(t.base, t.ended == BURST);
	for (int i = 0; i < BURST; i++)
		ck_assert_int_eq(jsl_node_append(t.voter, empty, be_slow, NULL), 0);
	expect_slices(2 * BURST);
	ck_assert_int_eq(jsl_node_read(t.voter, NULL, LONG_MS, read_again, NULL), 0);
	expect_slices(3 * BURST);
	jsl_blob_unref(data);
	jsl_blob_unref(empty);
	event_free(t.pass_event);
	end();
}
END_TEST

SUITE_MAIN("node_write", any_node_writes_and_reads,
	   calls_have_bounds_and_a_leaving_node_waits_for_them,
	   results_of_reads_do_not_pile_up_at_the_leader,
	   errors_say_what_the_leader_lacks, a_write_is_applied_once_if_its_leader_dies,
	   save_and_fill_may_free_the_node, an_empty_argument_outlives_the_node,
	   slow_callbacks_let_the_loop_run_and_keep_their_order)

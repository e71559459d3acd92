/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * A voter without the memory for a snapshot says so, requests it again, and has the whole
 * state once there is memory. Without the memory for a write, it reports a fatal error.
 * A state near or above state_max_mb is reported, and load() ends the calls of fill().
 */

#define _GNU_SOURCE

#include <errno.h>
#include <stdio.h>
#include <string.h>

#include <event2/event.h>

#include <jsl/journal.h>

#include "../lib/suite.h"
#include "free_addr.h"
#include "loop.h"
#include "remove_dir.h"

enum { VOTERS = 3, ENTRY = 1 << 20, ENTRIES = 40, STATE = 9 << 20 };

struct voter {
	struct jsl_node *node;
	struct event_base *base; /* NULL: the common one */
	unsigned applied;
	unsigned saves, save_warnings;
	bool told;
	size_t loaded; /* bytes */
	int fatal_err;
	bool frees; /* its node in the callback fatal */
	uint64_t state_max_mb;
	unsigned near_warnings, above_warnings;
	bool told_limit;
	bool fills_for_ever, is_filling;
};

static struct event_base *base;
static struct jsl_addr addrs[VOTERS];
static struct jsl_blob *state; /* of all voters: a snapshot of it costs them nothing */
static char dir[32];
static size_t too_large = SIZE_MAX; /* allocations of at least this size fail */

void *__real_malloc(size_t size);
void *__wrap_malloc(size_t size);

void *__wrap_malloc(size_t size)
{
	return size >= too_large ? NULL : __real_malloc(size);
}

static void make_dir(void)
{
	snprintf(dir, sizeof(dir), "/tmp/jsl-snapshot-XXXXXX");
	ck_assert_ptr_nonnull(mkdtemp(dir));
}

static void apply(void *arg, const struct jsl_node_entry *entry)
{
	struct voter *v = arg;

	(void)entry;
	v->applied++;
}

static struct jsl_blob *save(void *arg)
{
	struct voter *v = arg;

	v->saves++;
	v->is_filling = true;
	return jsl_blob_ref(state);
}

static bool fill(void *arg, struct jsl_blob *blob)
{
	const struct voter *v = arg;

	(void)blob;
	ck_assert_msg(v->is_filling, "fill() follows load()");
	return !v->fills_for_ever;
}

static void load(void *arg, struct jsl_blob *from)
{
	struct voter *v = arg;

	v->loaded = jsl_blob_len(from);
	v->is_filling = false;
}

static void print(void *arg, enum jsl_log_level level, const char *module,
		  const char *text)
{
	struct voter *v = arg;

	v->save_warnings += strstr(text, "no memory to save a snapshot") != NULL;
	v->near_warnings += strstr(text, "which is near the limit state_max_mb") != NULL;
	v->above_warnings +=
		strstr(text, "which is above the limit state_max_mb") != NULL;
	v->told_limit |= strstr(text, "state_max_mb = 8. Restart this node") != NULL;
	v->told |= level == JSL_LOG_WARN && strcmp(module, "journal") == 0 &&
		   strstr(text, "cannot take a snapshot of 9437184 bytes from ") != NULL;
}

static void fatal(void *arg, int err, const char *text)
{
	struct voter *v = arg;

	if (v->frees) {
		jsl_node_free(v->node);
		v->node = NULL;
	}
	ck_assert_ptr_nonnull(strstr(text, "cannot write the journal"));
	v->fatal_err = err;
}

static void start(struct voter *v, size_t i, size_t n_voters)
{
	struct jsl_node_journal journal = JSL_NODE_JOURNAL_INIT;
	struct jsl_node_opts opts = JSL_NODE_OPTS_INIT;
	struct jsl_node_peer peers[VOTERS] = {0};
	char text[256] = "", writer[512];

	snprintf(writer, sizeof(writer), "%s/lib/io/jsl-writer", getenv("JSL_BUILD"));
	for (size_t k = 0; k < VOTERS; k++)
		peers[k] = (struct jsl_node_peer){
			.id = k + 1, .vote = true, .addr = addrs[k]};
	journal.arg = v;
	journal.apply = apply;
	journal.save = save;
	journal.load = load;
	journal.fill = fill;
	journal.state_max_mb = v->state_max_mb;
	journal.writer = writer;
	opts.base = v->base != NULL ? v->base : base;
	opts.cluster = "snapshot";
	opts.id = i + 1;
	opts.peers = peers;
	opts.n_peers = n_voters;
	opts.data_dir = dir;
	opts.lease_max_ms = 30000; /* as in the programs */
	opts.journal = &journal;
	opts.callbacks = (struct jsl_node_callbacks){.arg = v, .fatal = fatal};
	opts.log = (struct jsl_log){.fn = print, .arg = v, .level = JSL_LOG_INFO};
	ck_assert_msg(jsl_node_new(&v->node, &opts, text, sizeof(text)) == 0, "%s", text);
}

/* Until both have applied it. */
static void append(const struct voter *a, const struct voter *b, struct jsl_blob *entry)
{
	unsigned n = a->applied + 1;

	ck_assert_int_eq(jsl_node_append(a->node, entry, NULL, NULL), 0);
	RUN_UNTIL(base, a->applied == n && b->applied == n);
}

/* Starts three voters. Returns an entry (given). */
static struct jsl_blob *start_all(struct voter *voters)
{
	make_dir();
	base = event_base_new();
	state = jsl_blob_new(NULL, STATE);
	free_addrs(addrs, VOTERS);
	for (size_t i = 0; i < VOTERS; i++)
		start(&voters[i], i, VOTERS);
	return jsl_blob_new(NULL, ENTRY);
}

/* Stops voter 3, and appends so much that it will need a snapshot. */
static void leave_behind(struct voter *voters, struct jsl_blob *entry)
{
	append(&voters[0], &voters[2], entry); /* the first use needs all voters */
	jsl_node_free(voters[2].node);
	for (unsigned i = 1; i < ENTRIES; i++)
		append(&voters[0], &voters[1], entry);
}

static void stop_all(struct voter *voters, struct jsl_blob *entry)
{
	for (size_t i = 0; i < VOTERS; i++)
		jsl_node_free(voters[i].node);
	jsl_blob_unref(entry);
	jsl_blob_unref(state);
	event_base_free(base);
	remove_dir(dir);
}

START_TEST(a_snapshot_that_cannot_be_taken_is_told_and_sent_again)
{
	struct voter voters[VOTERS] = {0};
	struct jsl_blob *entry = start_all(voters);

	leave_behind(voters, entry);
	too_large = STATE;
	start(&voters[2], 2, VOTERS);
	RUN_UNTIL(base, voters[2].told);
	ck_assert_uint_eq(voters[2].loaded, 0);
	too_large = SIZE_MAX;
	RUN_UNTIL(base, voters[2].loaded == STATE);
	stop_all(voters, entry);
}
END_TEST

START_TEST(a_voter_with_a_low_limit_names_it_and_stops_no_majority)
{
	struct voter voters[VOTERS] = {0};
	struct jsl_blob *entry = start_all(voters);
	bool transferred = false;

	leave_behind(voters, entry);
	voters[2].state_max_mb = 8;
	start(&voters[2], 2, VOTERS);
	RUN_UNTIL(base, voters[2].told_limit);
	RUN_UNTIL(base, transferred = transferred ||
				      jsl_node_transfer(voters[0].node, 3) == 0 ||
				      jsl_node_transfer(voters[1].node, 3) == 0);
	append(&voters[0], &voters[1], entry);
	ck_assert_uint_eq(voters[2].loaded, 0);
	stop_all(voters, entry);
}
END_TEST

/* Runs the loop of voter @v once, without waiting. */
static bool poll_voter(const struct voter *v)
{
	return event_base_loop(v->base, EVLOOP_ONCE | EVLOOP_NONBLOCK) == 0;
}

/* Voter 1 has a loop of its own, so that it can pause while it fills a snapshot. */
START_TEST(load_ends_the_calls_of_fill)
{
	struct voter voters[VOTERS] = {
		{.base = event_base_new(), .fills_for_ever = true}};
	struct jsl_blob *entry = start_all(voters);
	struct voter *v = &voters[0];

	for (unsigned i = 1; i <= ENTRIES && !v->is_filling; i++) {
		ck_assert_int_eq(jsl_node_append(voters[1].node, entry, NULL, NULL), 0);
		RUN_UNTIL(base, poll_voter(v) && v->applied == i &&
					voters[1].applied == i && voters[2].applied == i);
	}
	ck_assert(v->is_filling);
	for (unsigned i = 0; i < 2 * ENTRIES; i++)
		append(&voters[1], &voters[2], entry);
	RUN_UNTIL(base, poll_voter(v) && v->loaded == STATE);
	ck_assert(poll_voter(v));
	stop_all(voters, entry);
	event_base_free(v->base);
}
END_TEST

/* Starts a cluster of one voter, whose save() has no memory. Returns an entry (given). */
static struct jsl_blob *start_alone(struct voter *v)
{
	make_dir();
	base = event_base_new();
	state = NULL;
	too_large = SIZE_MAX;
	free_addrs(addrs, 1);
	start(v, 0, 1);
	return jsl_blob_new(NULL, ENTRY);
}

static void stop_alone(struct voter *v, struct jsl_blob *entry)
{
	jsl_node_free(v->node);
	jsl_blob_unref(entry);
	event_base_free(base);
	remove_dir(dir);
}

START_TEST(a_failed_save_is_retried_while_the_voter_serves)
{
	struct voter voter = {0};
	struct jsl_blob *entry = start_alone(&voter);
	uint64_t begin_us = jsl_now_us();

	append(&voter, &voter, entry);
	RUN_UNTIL(base, voter.saves >= 2);
	ck_assert_uint_ge(jsl_now_us() - begin_us, 1000000);
	ck_assert_uint_eq(voter.save_warnings, 1);
	append(&voter, &voter, entry);
	stop_alone(&voter, entry);
}
END_TEST

START_TEST(a_write_without_memory_is_fatal)
{
	struct voter voter = {.frees = true};
	struct jsl_blob *entry = start_alone(&voter);

	append(&voter, &voter, entry);
	too_large = ENTRY;
	ck_assert_int_eq(jsl_node_append(voter.node, entry, NULL, NULL), 0);
	RUN_UNTIL(base, voter.fatal_err == -ENOMEM);
	ck_assert_uint_eq(voter.applied, 1);
	stop_alone(&voter, entry);
}
END_TEST

static bool is_large(const struct voter *v)
{
	struct jsl_node_stats stats;

	jsl_node_stats(v->node, &stats);
	return (stats.conditions & JSL_NODE_STATE_LARGE) != 0;
}

/* Appends until the voter has saved a state of @bytes. */
static void save_state(struct voter *v, size_t bytes, struct jsl_blob *entry)
{
	unsigned saves = v->saves;

	jsl_blob_unref(state);
	state = jsl_blob_new(NULL, bytes);
	for (int i = 0; i < ENTRIES && v->saves == saves; i++)
		append(v, v, entry);
	ck_assert_uint_gt(v->saves, saves);
}

START_TEST(a_state_near_its_limit_is_reported)
{
	struct voter voter = {.state_max_mb = 1};
	struct jsl_blob *entry = start_alone(&voter);

	save_state(&voter, 900 << 10, entry);
	ck_assert(!is_large(&voter) && voter.near_warnings == 0);
	save_state(&voter, 1024 << 10, entry);
	ck_assert(is_large(&voter) && voter.near_warnings == 1);
	ck_assert_uint_eq(voter.above_warnings, 0);
	save_state(&voter, 1025 << 10, entry);
	save_state(&voter, 1026 << 10, entry);
	ck_assert(is_large(&voter) && voter.above_warnings == 1);
	save_state(&voter, 1, entry);
	ck_assert(!is_large(&voter) && voter.near_warnings == 1);
	jsl_blob_unref(state);
	stop_alone(&voter, entry);
}
END_TEST

SUITE_MAIN("node_snapshot", a_snapshot_that_cannot_be_taken_is_told_and_sent_again,
	   a_failed_save_is_retried_while_the_voter_serves,
	   a_write_without_memory_is_fatal, a_state_near_its_limit_is_reported,
	   a_voter_with_a_low_limit_names_it_and_stops_no_majority,
	   load_ends_the_calls_of_fill)

/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * A voter without the memory for a snapshot says so, requests it again, and has the whole
 * state once there is memory. Without the memory for a write, it reports a fatal error.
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
	unsigned applied;
	unsigned saves, save_warnings;
	bool told;
	size_t loaded; /* bytes */
	int fatal_err;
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
	return jsl_blob_ref(state);
}

static void load(void *arg, struct jsl_blob *from)
{
	struct voter *v = arg;

	v->loaded = jsl_blob_len(from);
}

static void print(void *arg, enum jsl_log_level level, const char *module,
		  const char *text)
{
	struct voter *v = arg;

	v->save_warnings += strstr(text, "no memory to save a snapshot") != NULL;
	v->told |= level == JSL_LOG_WARN && strcmp(module, "journal") == 0 &&
		   strstr(text, "cannot take a snapshot of 9437184 bytes from ") != NULL;
}

static void fatal(void *arg, int err, const char *text)
{
	struct voter *v = arg;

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
	journal.writer = writer;
	opts.base = base;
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

START_TEST(a_snapshot_that_cannot_be_taken_is_told_and_sent_again)
{
	struct voter voters[VOTERS] = {0};
	struct jsl_blob *entry = jsl_blob_new(NULL, ENTRY);

	make_dir();
	base = event_base_new();
	state = jsl_blob_new(NULL, STATE);
	free_addrs(addrs, VOTERS);
	for (size_t i = 0; i < VOTERS; i++)
		start(&voters[i], i, VOTERS);
	append(&voters[0], &voters[2], entry); /* the first use needs all voters */
	jsl_node_free(voters[2].node);
	for (unsigned i = 1; i < ENTRIES; i++)
		append(&voters[0], &voters[1], entry);

	too_large = STATE;
	start(&voters[2], 2, VOTERS);
	RUN_UNTIL(base, voters[2].told);
	ck_assert_uint_eq(voters[2].loaded, 0);
	too_large = SIZE_MAX;
	RUN_UNTIL(base, voters[2].loaded == STATE);

	for (size_t i = 0; i < VOTERS; i++)
		jsl_node_free(voters[i].node);
	jsl_blob_unref(entry);
	jsl_blob_unref(state);
	event_base_free(base);
	remove_dir(dir);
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
	struct voter voter = {0};
	struct jsl_blob *entry = start_alone(&voter);

	append(&voter, &voter, entry);
	too_large = ENTRY;
	ck_assert_int_eq(jsl_node_append(voter.node, entry, NULL, NULL), 0);
	RUN_UNTIL(base, voter.fatal_err == -ENOMEM);
	ck_assert_uint_eq(voter.applied, 1);
	stop_alone(&voter, entry);
}
END_TEST

SUITE_MAIN("node_snapshot", a_snapshot_that_cannot_be_taken_is_told_and_sent_again,
	   a_failed_save_is_retried_while_the_voter_serves,
	   a_write_without_memory_is_fatal)

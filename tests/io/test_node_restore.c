/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * What an embedding program sees of histories: a restored state (L33), the formats of the
 * voters (L34), and the refusal of another history's files (J6).
 */

#define _GNU_SOURCE

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <time.h>

#include <event2/event.h>

#include <jsl/err.h>
#include <jsl/journal.h>

#include "../lib/suite.h"
#include "free_addr.h"
#include "loop.h"
#include "remove_dir.h"

enum { VOTERS = 3 };

static struct voter {
	struct jsl_node *node;
	unsigned applied;
	char state[16];
} voters[VOTERS];

static struct event_base *base;
static struct jsl_node_peer peers[VOTERS];
static char dir[32], errmsg[512];

static void apply(void *arg, const struct jsl_node_entry *entry)
{
	struct voter *v = arg;

	(void)entry;
	v->applied++;
}

static struct jsl_blob *save(void *arg)
{
	struct voter *v = arg;

	return jsl_blob_new(v->state, strlen(v->state));
}

static void load(void *arg, struct jsl_blob *from)
{
	struct voter *v = arg;

	snprintf(v->state, sizeof(v->state), "%.*s", (int)jsl_blob_len(from),
		 (const char *)jsl_blob_data(from));
}

static void begin(void)
{
	struct jsl_addr addrs[VOTERS];

	snprintf(dir, sizeof(dir), "/tmp/jsl-restore-XXXXXX");
	ck_assert_ptr_nonnull(mkdtemp(dir));
	base = event_base_new();
	free_addrs(addrs, VOTERS);
	memset(voters, 0, sizeof(voters));
	for (size_t i = 0; i < VOTERS; i++)
		peers[i] = (struct jsl_node_peer){
			.id = i + 1, .vote = true, .addr = addrs[i]};
}

static void end(void)
{
	for (size_t i = 0; i < VOTERS; i++)
		jsl_node_free(voters[i].node);
	event_base_free(base);
	remove_dir(dir);
}

static struct jsl_node_opts opts_of(uint64_t id)
{
	struct jsl_node_opts opts = JSL_NODE_OPTS_INIT;

	opts.cluster = "restore";
	opts.id = id;
	opts.peers = peers;
	opts.n_peers = VOTERS;
	opts.data_dir = dir;
	opts.lease_max_ms = 30000; /* as in the programs */
	return opts;
}

static int restore(uint64_t id, uint64_t epoch)
{
	struct jsl_node_opts opts = opts_of(id);
	struct jsl_blob *state = jsl_blob_new("saved", 5);
	int r = jsl_node_restore(&opts, state, epoch, errmsg, sizeof(errmsg));

	jsl_blob_unref(state);
	return r;
}

/* Voter @id knows the formats up to 1 + @id. */
static int start(uint64_t id)
{
	struct jsl_node_journal journal = JSL_NODE_JOURNAL_INIT;
	struct jsl_node_opts opts = opts_of(id);
	char writer[512];

	snprintf(writer, sizeof(writer), "%s/lib/io/jsl-writer", getenv("JSL_BUILD"));
	journal.arg = &voters[id - 1];
	journal.apply = apply;
	journal.save = save;
	journal.load = load;
	journal.writer = writer;
	journal.format = 1 + id;
	opts.base = base;
	opts.journal = &journal;
	opts.no_bootstrap = 1;
	return jsl_node_new(&voters[id - 1].node, &opts, errmsg, sizeof(errmsg));
}

static struct jsl_node_stats stats_of(uint64_t id)
{
	struct jsl_node_stats stats;

	jsl_node_stats(voters[id - 1].node, &stats);
	return stats;
}

static bool all_are_open(void)
{
	for (uint64_t id = 1; id <= VOTERS; id++)
		if (stats_of(id).journal != JSL_NODE_JOURNAL_OPEN)
			return false;
	return true;
}

static uint64_t common_format(void)
{
	uint64_t format = 0;

	for (size_t i = 0; i < VOTERS; i++)
		format += jsl_node_common_format(voters[i].node);
	return format;
}

START_TEST(all_voters_get_the_restored_state)
{
	uint64_t now_s = (uint64_t)time(NULL);

	begin();
	ck_assert_int_eq(restore(1, 7), 0);
	ck_assert_int_eq(start(1), 0);
	ck_assert((stats_of(1).conditions & JSL_NODE_RESTORED) != 0);
	ck_assert_int_eq(start(2), 0);
	ck_assert_int_eq(start(3), 0);
	RUN_UNTIL(base, all_are_open() && common_format() != 0);
	for (uint64_t id = 1; id <= VOTERS; id++) {
		ck_assert_str_eq(voters[id - 1].state, "saved");
		ck_assert_uint_eq(voters[id - 1].applied, 0);
		ck_assert_uint_eq(stats_of(id).history, stats_of(1).history);
	}
	ck_assert_uint_ne(stats_of(1).history, 0);
	ck_assert_uint_ge(jsl_node_leader(voters[0].node).epoch, now_s);
	ck_assert_uint_eq(common_format(), 2);
	end();
}
END_TEST

START_TEST(a_restore_that_cannot_work_is_refused)
{
	begin();
	ck_assert_int_eq(restore(1, UINT64_MAX), -EINVAL);
	ck_assert_ptr_nonnull(strstr(errmsg, "epoch"));
	peers[2].vote = false;
	ck_assert_int_eq(restore(3, 7), -EINVAL);
	ck_assert_ptr_nonnull(strstr(errmsg, "has no vote"));
	ck_assert_int_eq(restore(1, 7), 0);
	ck_assert_int_eq(restore(1, 7), -ENOTEMPTY);
	ck_assert_ptr_nonnull(strstr(errmsg, dir));
	ck_assert_int_eq(start(1), 0);
	ck_assert_int_eq(restore(1, 7), JSL_E_BUSY);
	end();
}
END_TEST

START_TEST(the_limit_of_the_state_is_that_of_the_journal)
{
	struct jsl_node_journal journal = JSL_NODE_JOURNAL_INIT;
	struct jsl_blob *state = jsl_blob_new(NULL, 2 << 20);
	struct jsl_node_opts opts;

	begin();
	memset(jsl_blob_fill(state), 0, jsl_blob_len(state));
	opts = opts_of(1);
	opts.journal = &journal;
	journal.state_max_mb = 1;
	ck_assert_int_eq(jsl_node_restore(&opts, state, 7, errmsg, sizeof(errmsg)),
			 -EINVAL);
	ck_assert_ptr_nonnull(strstr(
		errmsg, "2097152 bytes, which is above the limit state_max_mb = 1."));
	journal.state_max_mb = 2;
	ck_assert_int_eq(jsl_node_restore(&opts, state, 7, errmsg, sizeof(errmsg)), 0);
	jsl_blob_unref(state);
	end();
}
END_TEST

static void swap_snapshots(void)
{
	char one[64], two[64];

	snprintf(one, sizeof(one), "%s/peer-1/snapshot", dir);
	snprintf(two, sizeof(two), "%s/peer-2/snapshot", dir);
	ck_assert_int_eq(renameat2(AT_FDCWD, one, AT_FDCWD, two, RENAME_EXCHANGE), 0);
}

START_TEST(the_snapshot_of_another_history_is_refused_and_kept)
{
	begin();
	ck_assert_int_eq(restore(1, 7), 0);
	ck_assert_int_eq(restore(2, 7), 0);
	swap_snapshots();
	ck_assert_int_eq(start(1), JSL_E_HISTORY);
	ck_assert_ptr_nonnull(strstr(errmsg, "another history"));
	swap_snapshots();
	ck_assert_int_eq(start(1), 0);
	ck_assert_int_eq(start(2), 0);
	end();
}
END_TEST

SUITE_MAIN("node_restore", all_voters_get_the_restored_state,
	   a_restore_that_cannot_work_is_refused,
	   the_limit_of_the_state_is_that_of_the_journal,
	   the_snapshot_of_another_history_is_refused_and_kept)

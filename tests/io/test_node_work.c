/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * A worker knows the epoch and the attempt of its job. The other nodes see when the
 * metadata of a worker changes. A node polls for jobs unless its options forbid it.
 */

#define _GNU_SOURCE
#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include <event2/event.h>

#include <jsl/node.h>

#include "../lib/suite.h"
#include "io/busy_poll.h"
#include "loop.h"
#include "remove_dir.h"

#define NODES 3 /* node 1 votes and leads, the others are workers */

static struct {
	struct event_base *base;
	struct jsl_node_peer voter;
	struct jsl_node *nodes[NODES];
	char dir[64];
	struct jsl_node_job_start first, second;
	unsigned starts, ends;
	unsigned polls;
	struct jsl_node_job_end end; /* its pointers are not valid */
} w;
static bool no_busy_poll;

void __wrap_jsl_io_busy_poll_heard(struct jsl_io_busy_poll *p, uint64_t now_us);
void __wrap_jsl_io_busy_poll_heard(struct jsl_io_busy_poll *p, uint64_t now_us)
{
	(void)p;
	(void)now_us;
	w.polls++;
}

/* The first worker that gets the job dies. */
static void start_job(void *arg, const struct jsl_node_job_start *start)
{
	struct jsl_node **n = arg;

	if (w.starts++ == 0) {
		w.first = *start;
		jsl_node_free(*n);
		*n = NULL;
	} else {
		w.second = *start;
		ck_assert_int_eq(jsl_node_finish(*n, start->job, start->payload), 0);
	}
}

static void start(size_t i)
{
	struct jsl_node_opts opts = JSL_NODE_OPTS_INIT;
	char errmsg[256] = "";

	opts.base = w.base;
	opts.cluster = "work";
	opts.id = i + 1;
	ck_assert_int_eq(jsl_addr_parse(&opts.addr, "127.0.0.1:0"), 0);
	opts.peers = &w.voter;
	opts.n_peers = 1;
	opts.no_busy_poll = no_busy_poll;
	opts.lease_max_ms = 30000; /* as in the programs */
	if (i == 0) {
		opts.data_dir = w.dir;
	} else {
		opts.slots = 1;
		opts.features = i; /* 1 and 2 */
		opts.callbacks.work_arg = &w.nodes[i];
		opts.on_start = start_job;
		opts.app_meta = "old";
		opts.app_meta_len = 3;
	}
	ck_assert_msg(jsl_node_new(&w.nodes[i], &opts, errmsg, sizeof(errmsg)) == 0, "%s",
		      errmsg);
	if (i == 0)
		w.voter.addr = jsl_node_addr(w.nodes[0]);
}

static void init(void)
{
	memset(&w, 0, sizeof(w));
	w.base = event_base_new();
	w.voter = (struct jsl_node_peer){.id = 1, .vote = true};
	snprintf(w.dir, sizeof(w.dir), "/tmp/jsl-work.XXXXXX");
	ck_assert_ptr_nonnull(mkdtemp(w.dir));
	for (size_t i = 0; i < NODES; i++)
		start(i);
}

static void deinit(void)
{
	for (size_t i = 0; i < NODES; i++)
		jsl_node_free(w.nodes[i]);
	event_base_free(w.base);
	remove_dir(w.dir);
}

static void on_end(void *arg, const struct jsl_node_job_end *end)
{
	(void)arg;
	ck_assert_int_eq(end->outcome, JSL_QUEUE_DONE);
	ck_assert_uint_eq(end->attempt, w.second.attempt);
	ck_assert_uint_eq(end->epoch, w.second.epoch);
	w.ends++;
}

START_TEST(a_later_run_has_a_higher_epoch_or_attempt)
{
	struct jsl_node_job_opts opts = JSL_NODE_JOB_OPTS_INIT;
	struct jsl_election_leader leader;

	init();
	RUN_UNTIL(w.base, jsl_node_is_leader(w.nodes[0], &leader));
	opts.payload = jsl_blob_new("x", 1);
	opts.on_end = on_end;
	ck_assert_int_eq(jsl_node_submit(w.nodes[0], &opts, NULL), 0);
	jsl_blob_unref(opts.payload);
	RUN_UNTIL(w.base, w.ends == 1);
	ck_assert_uint_eq(w.starts, 2);
	ck_assert_uint_ge(w.first.epoch, leader.epoch);
	ck_assert_uint_eq(w.first.attempt, 1);
	ck_assert_uint_ge(w.second.epoch, w.first.epoch);
	ck_assert_uint_eq(w.second.attempt, 2);
	deinit();
}
END_TEST

static unsigned polls_for_a_job(bool forbidden)
{
	struct jsl_node_job_opts opts = JSL_NODE_JOB_OPTS_INIT;

	no_busy_poll = forbidden;
	init();
	opts.payload = jsl_blob_new("x", 1);
	opts.on_end = on_end;
	ck_assert_int_eq(jsl_node_submit(w.nodes[0], &opts, NULL), 0);
	jsl_blob_unref(opts.payload);
	RUN_UNTIL(w.base, w.ends == 1);
	deinit();
	return w.polls;
}

START_TEST(busy_polling_can_be_turned_off)
{
	ck_assert_uint_eq(polls_for_a_job(true), 0);
	ck_assert_uint_gt(polls_for_a_job(false), 0);
}
END_TEST

/* True if node 1 sees this metadata of node 2. */
static bool sees(const char *meta)
{
	struct jsl_node_info infos[NODES];
	size_t n = jsl_node_infos(w.nodes[0], infos, NODES);

	for (size_t i = 0; i < n && i < NODES; i++)
		if (infos[i].id == 2)
			return infos[i].app_meta_len == strlen(meta) &&
			       memcmp(infos[i].app_meta, meta, strlen(meta)) == 0;
	return false;
}

START_TEST(others_see_new_metadata)
{
	uint64_t hash;
	char large[257] = "";

	init();
	RUN_UNTIL(w.base, sees("old") && jsl_node_app_hash(w.nodes[1]) != 0);
	hash = jsl_node_app_hash(w.nodes[1]);
	ck_assert_int_eq(jsl_node_set_app_meta(w.nodes[1], "newer", 5), 0);
	ck_assert_uint_ne(jsl_node_app_hash(w.nodes[1]), hash);
	RUN_UNTIL(w.base, sees("newer"));
	ck_assert_int_eq(jsl_node_set_app_meta(w.nodes[1], large, 257), -EINVAL);
	ck_assert_int_eq(jsl_node_set_app_meta(w.nodes[1], NULL, 1), -EINVAL);
	ck_assert_int_eq(jsl_node_set_app_meta(w.nodes[1], NULL, 0), 0);
	RUN_UNTIL(w.base, sees(""));
	deinit();
}
END_TEST

static void keep_end(void *arg, const struct jsl_node_job_end *end)
{
	(void)arg;
	w.end = *end;
	w.ends++;
}

static void run_needing(uint64_t needs, uint64_t wait_ms)
{
	struct jsl_node_job_opts opts = JSL_NODE_JOB_OPTS_INIT;
	unsigned before = w.ends;

	opts.payload = jsl_blob_new("x", 1);
	opts.on_end = keep_end;
	opts.needs = needs;
	opts.wait_ms = wait_ms;
	ck_assert_int_eq(jsl_node_submit(w.nodes[1], &opts, NULL), 0);
	jsl_blob_unref(opts.payload);
	RUN_UNTIL(w.base, w.ends > before);
}

START_TEST(a_job_gets_a_worker_with_its_features_or_a_reason)
{
	init();
	w.starts = 1; /* no worker dies */
	for (uint64_t i = 0; i < 6; i++) {
		run_needing(1 + i / 3, 0);
		ck_assert_int_eq(w.end.outcome, JSL_QUEUE_DONE);
		ck_assert_uint_eq(w.end.worker, 2 + i / 3);
	}
	RUN_UNTIL(w.base, jsl_node_has_worker(w.nodes[1], 2));
	ck_assert(!jsl_node_has_worker(w.nodes[1], 3));
	run_needing(3, 20);
	ck_assert_int_eq(w.end.outcome, JSL_QUEUE_EXPIRED);
	ck_assert_int_eq(w.end.reason, JSL_QUEUE_NO_WORKER);
	deinit();
}
END_TEST

SUITE_MAIN("node_work", a_later_run_has_a_higher_epoch_or_attempt,
	   busy_polling_can_be_turned_off, others_see_new_metadata,
	   a_job_gets_a_worker_with_its_features_or_a_reason)

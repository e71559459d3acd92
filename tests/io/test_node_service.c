/* SPDX-License-Identifier: BSD-2-Clause */
/* jsl/service.h and jsl/journal.h at one real node, as a program uses them. */

#define _GNU_SOURCE

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include <event2/event.h>

#include <jsl/journal.h>
#include <jsl/service.h>
#include <jsl/voters.h>

#include "loop.h"
#include "remove_dir.h"
#include "../lib/suite.h"
#include "base/clock.h"

enum { PARTS = 5, LEASE_MS = 600 };

static struct {
	struct event_base *base;
	struct jsl_node *node;
	uint64_t session, epoch, applied;
	unsigned parts, answers;
	bool loaded;
	bool approves_changes, approves_at_once;
	struct jsl_service_voters voters;
	enum jsl_node_change_end change_end;
	char dir[32];
} t;

static void apply(void *arg, const struct jsl_node_entry *entry)
{
	(void)arg;
	t.epoch = entry->epoch;
	t.applied++;
}

static struct jsl_blob *save(void *arg)
{
	(void)arg;
	t.parts = 0;
	return jsl_blob_new(NULL, PARTS);
}

static bool fill(void *arg, struct jsl_blob *state)
{
	(void)arg;
	((char *)jsl_blob_fill(state))[t.parts] = "state"[t.parts];
	return ++t.parts == PARTS;
}

static void load(void *arg, struct jsl_blob *state)
{
	(void)arg;
	ck_assert_mem_eq(jsl_blob_data(state), "state", PARTS);
	t.loaded = true;
}

static void on_start(void *arg, const struct jsl_node_job_start *start)
{
	(void)arg;
	ck_assert_int_eq(jsl_node_finish(t.node, start->job, start->payload), 0);
}

/* Runs each request as a job, and answers with its result. */
static void on_service(void *arg, const struct jsl_service_event *ev)
{
	struct jsl_queue_message m = {
		.kind = JSL_QUEUE_SUBMIT, .job = {{1}}, .payload = ev->data};

	(void)arg;
	if (ev->type == JSL_SERVICE_OPEN)
		t.session = ev->session;
	if (ev->type >= JSL_SERVICE_OPEN && ev->type <= JSL_SERVICE_SLOT) {
		ck_assert(ev->session != 0 && ev->epoch != 0);
		ck_assert_uint_eq(ev->session, t.session);
	}
	if (ev->type == JSL_SERVICE_FROM_NODE) {
		ck_assert(jsl_service_claim(t.node, t.session, 1));
		ck_assert_int_eq(jsl_service_queue(t.node, t.session, &m), 0);
		ck_assert(!jsl_service_claim(t.node, t.session, 1));
	}
	if (ev->type == JSL_SERVICE_QUEUE && ev->message->kind == JSL_QUEUE_RESULT)
		ck_assert_int_eq(
			jsl_service_tell(t.node, t.session, 1, ev->message->payload), 0);
	if (ev->type == JSL_SERVICE_VOTERS) {
		ck_assert(t.approves_changes && ev->session == t.session);
		t.voters = *ev->voters;
		if (t.approves_at_once)
			jsl_service_approve_change(t.node, t.session, t.voters.change);
	}
	t.answers += ev->type == JSL_SERVICE_FROM_LEADER && jsl_blob_len(ev->data) == 4;
}

/* Voter 1 is the only one. Any other node joins it. */
static struct jsl_node *new_node(uint64_t id, uint64_t lease_ms)
{
	struct jsl_node_journal journal = JSL_NODE_JOURNAL_INIT;
	struct jsl_node_peer voter = {.id = 1, .vote = true};
	struct jsl_node_opts opts = JSL_NODE_OPTS_INIT;
	char text[256] = "", writer[512];
	struct jsl_node *node;

	snprintf(writer, sizeof(writer), "%s/lib/io/jsl-writer", getenv("JSL_BUILD"));
	jsl_addr_parse(&voter.addr, "127.0.0.1:0");
	if (id != 1) {
		opts.addr = voter.addr;
		voter.addr = jsl_node_addr(t.node);
	}
	journal.approves_changes = t.approves_changes;
	journal.apply = apply;
	journal.save = save;
	journal.fill = fill;
	journal.load = load;
	journal.writer = writer;
	opts.base = t.base;
	opts.cluster = "service";
	opts.id = id;
	opts.n_peers = opts.slots = 1;
	opts.peers = &voter;
	opts.data_dir = t.dir;
	opts.lease_ms = lease_ms;
	opts.journal = &journal;
	opts.on_start = on_start;
	opts.on_service = on_service;
	ck_assert_msg(jsl_node_new(&node, &opts, text, sizeof(text)) == 0, "%s", text);
	return node;
}

static void begin(uint64_t lease_ms)
{
	strcpy(t.dir, "/tmp/jsl-service-XXXXXX");
	ck_assert_ptr_nonnull(mkdtemp(t.dir));
	t.base = event_base_new();
	t.node = new_node(1, lease_ms);
	RUN_UNTIL(t.base, t.session != 0);
}

static void end(void)
{
	jsl_node_free(t.node);
	event_base_free(t.base);
	remove_dir(t.dir);
}

static void append(size_t len)
{
	struct jsl_blob *entry = jsl_blob_new(NULL, len);
	uint64_t before = t.applied;

	memset(jsl_blob_fill(entry), 0, len);
	ck_assert_int_eq(jsl_node_append(t.node, entry, NULL, NULL), 0);
	jsl_blob_unref(entry);
	RUN_UNTIL(t.base, t.applied > before);
}

START_TEST(a_service_runs_a_job_and_answers_in_its_session)
{
	struct jsl_blob *ping = jsl_blob_new("ping", 4);

	begin(10000);
	ck_assert_int_eq(jsl_service_ask(t.node, ping), 0);
	RUN_UNTIL(t.base, t.answers == 1);
	ck_assert_int_eq(jsl_service_tell(t.node, t.session + 1, 1, ping), -ESTALE);
	ck_assert_int_eq(jsl_service_tell(t.node, t.session, 2, ping), -ENOTCONN);
	append(1);
	ck_assert_uint_eq(t.epoch, jsl_node_leader(t.node).epoch);
	jsl_blob_unref(ping);
	end();
}
END_TEST

START_TEST(a_leader_is_current_before_and_long_after_an_append)
{
	uint64_t later_us;

	begin(LEASE_MS);
	RUN_UNTIL(t.base, jsl_node_is_current(t.node));
	append(1);
	later_us = jsl_now_us() + UINT64_C(1500) * LEASE_MS;
	RUN_UNTIL(t.base, jsl_now_us() > later_us && jsl_node_is_current(t.node));
	end();
}
END_TEST

START_TEST(a_snapshot_in_parts_is_loaded_whole)
{
	char path[64];

	begin(LEASE_MS);
	snprintf(path, sizeof(path), "%s/peer-1/snapshot", t.dir);
	for (int i = 0; i < 17; i++)
		append(1 << 20);
	RUN_UNTIL(t.base, access(path, F_OK) == 0);
	jsl_node_free(t.node);
	t.node = new_node(1, LEASE_MS);
	RUN_UNTIL(t.base, t.loaded);
	end();
}
END_TEST

static void on_change(void *arg, enum jsl_node_change_end change_end)
{
	(void)arg;
	t.change_end = change_end;
}

START_TEST(l14_adding_a_voter_is_a_first_use)
{
	struct jsl_node *learner;

	begin(LEASE_MS);
	learner = new_node(2, LEASE_MS);
	ck_assert_int_eq(
		jsl_node_change(t.node, JSL_NODE_ADD_VOTER, 2, NULL, on_change, NULL), 0);
	RUN_UNTIL(t.base, t.change_end != 0);
	ck_assert_int_eq(t.change_end, JSL_NODE_CHANGE_DONE);
	jsl_node_free(learner);
	end();
}
END_TEST

START_TEST(l19_a_change_waits_for_a_fresh_approval)
{
	struct jsl_node *learner;
	uint64_t lapsed, later_us;

	t.approves_changes = true;
	begin(10000);
	append(1);
	ck_assert(t.voters.n_voters == 1 && t.voters.n_next == 0 && t.voters.change == 0);
	ck_assert_int_eq(
		jsl_node_change(t.node, JSL_NODE_ADD_VOTER, 2, NULL, on_change, NULL), 0);
	RUN_UNTIL(t.base, t.voters.n_next == 2);
	ck_assert(t.voters.next[0] == 1 && t.voters.next[1] == 2);
	lapsed = t.voters.change;
	ck_assert_int_eq(jsl_service_approve_change(t.node, t.session, lapsed), 0);
	RUN_UNTIL(t.base, t.voters.change != lapsed);

	learner = new_node(2, 10000);
	RUN_UNTIL(t.base, t.applied == 2);
	ck_assert_int_eq(jsl_service_approve_change(t.node, t.session, lapsed), 0);
	ck_assert_int_eq(jsl_service_approve_change(t.node, 0, t.voters.change), -ESTALE);
	later_us = jsl_now_us() + 200000;
	RUN_UNTIL(t.base, jsl_now_us() > later_us);
	ck_assert(t.change_end == 0 && t.voters.n_voters == 1);

	t.approves_at_once = true;
	jsl_service_approve_change(t.node, t.session, t.voters.change);
	RUN_UNTIL(t.base, t.change_end == JSL_NODE_CHANGE_DONE && t.voters.n_voters == 2);
	ck_assert_uint_eq(t.voters.n_next, 0);
	jsl_node_free(learner);
	end();
}
END_TEST

static size_t workers_of_leader(void)
{
	struct jsl_node_stats stats;

	jsl_node_stats(t.node, &stats);
	return stats.queue.workers;
}

START_TEST(a_voter_without_a_journal_cannot_serve)
{
	struct jsl_node_peer voter = {.id = 1, .vote = true};
	struct jsl_node_opts opts = JSL_NODE_OPTS_INIT;
	struct jsl_node *other;
	char text[256] = "";

	strcpy(t.dir, "/tmp/jsl-service-XXXXXX");
	jsl_addr_parse(&voter.addr, "127.0.0.1:0");
	opts.addr = voter.addr;
	opts.base = t.base = event_base_new();
	opts.cluster = "service";
	opts.id = opts.n_peers = 1;
	opts.peers = &voter;
	opts.data_dir = mkdtemp(t.dir);
	opts.lease_max_ms = 30000;
	opts.on_service = on_service;
	ck_assert_int_eq(jsl_node_new(&t.node, &opts, text, sizeof(text)), -EINVAL);
	ck_assert_ptr_nonnull(strstr(text, "voter 1 has no journal"));

	opts.headers = 2000; /* such a program still starts */
	ck_assert_int_eq(jsl_node_new(&t.node, &opts, NULL, 0), 0);
	voter.addr = jsl_node_addr(t.node);
	opts.id = 2;
	opts.slots = 1;
	opts.on_start = on_start;
	ck_assert_int_eq(jsl_node_new(&other, &opts, NULL, 0), 0);
	RUN_UNTIL(t.base, workers_of_leader() == 1);
	ck_assert_int_eq(jsl_service_ask(other, NULL), -ENOTCONN);
	jsl_node_free(other);
	end();
}
END_TEST

SUITE_MAIN("node_service", l14_adding_a_voter_is_a_first_use,
	   l19_a_change_waits_for_a_fresh_approval,
	   a_service_runs_a_job_and_answers_in_its_session,
	   a_leader_is_current_before_and_long_after_an_append,
	   a_snapshot_in_parts_is_loaded_whole, a_voter_without_a_journal_cannot_serve)

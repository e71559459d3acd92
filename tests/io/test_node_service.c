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
	t.answers += ev->type == JSL_SERVICE_FROM_LEADER && jsl_blob_len(ev->data) == 4;
}

static void start(uint64_t lease_ms)
{
	struct jsl_node_journal journal = JSL_NODE_JOURNAL_INIT;
	struct jsl_node_peer self = {.id = 1, .vote = true};
	struct jsl_node_opts opts = JSL_NODE_OPTS_INIT;
	char text[256] = "", writer[512];

	snprintf(writer, sizeof(writer), "%s/lib/io/jsl-writer", getenv("JSL_BUILD"));
	jsl_addr_parse(&self.addr, "127.0.0.1:0");
	journal.apply = apply;
	journal.save = save;
	journal.fill = fill;
	journal.load = load;
	journal.writer = writer;
	opts.base = t.base;
	opts.cluster = "service";
	opts.id = opts.n_peers = opts.slots = 1;
	opts.peers = &self;
	opts.data_dir = t.dir;
	opts.lease_ms = lease_ms;
	opts.journal = &journal;
	opts.on_start = on_start;
	opts.on_service = on_service;
	ck_assert_msg(jsl_node_new(&t.node, &opts, text, sizeof(text)) == 0, "%s", text);
}

static void begin(uint64_t lease_ms)
{
	strcpy(t.dir, "/tmp/jsl-service-XXXXXX");
	ck_assert_ptr_nonnull(mkdtemp(t.dir));
	t.base = event_base_new();
	start(lease_ms);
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
	start(LEASE_MS);
	RUN_UNTIL(t.base, t.loaded);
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

SUITE_MAIN("node_service", a_service_runs_a_job_and_answers_in_its_session,
	   a_leader_is_current_before_and_long_after_an_append,
	   a_snapshot_in_parts_is_loaded_whole, a_voter_without_a_journal_cannot_serve)

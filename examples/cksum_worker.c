/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * A worker of a cluster that computes checksums of files, as cksum(1) does.
 *
 *	cksum_worker ID DIR ADDRESS...
 *
 * Start each worker with the same list of addresses, one for each worker. ID is the
 * number of this worker in the list, from 1. The worker keeps its record in DIR. The
 * workers elect a leader among themselves, which assigns the jobs. Run these in three
 * terminals, with 1, 2 and 3 as the ID:
 *
 *	cksum_worker 1 /tmp/c 127.0.0.1:7001 127.0.0.1:7002 127.0.0.1:7003
 *
 * cksum_files.c submits the jobs: run it in a fourth terminal. Kill any worker meanwhile.
 *
 *	cc cksum_worker.c $(pkg-config --cflags --libs libjsl libevent_core)
 */

#include <event2/event.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <jsl/node.h>

#define SLICE_BYTES (1u << 20)

struct worker {
	struct event_base *base;
	struct jsl_node *node;
	struct event *slice;
	struct jsl_queue_id job; /* valid while file is not NULL */
	struct jsl_blob *file;
	size_t done;
	uint32_t crc;
};

static uint32_t add(uint32_t crc, uint8_t byte)
{
	crc ^= (uint32_t)byte << 24;
	for (int bit = 0; bit < 8; bit++)
		crc = crc << 1 ^ (crc >> 31 ? 0x04C11DB7u : 0);
	return crc;
}

static void drop(struct worker *w)
{
	jsl_blob_unref(w->file);
	w->file = NULL;
	event_del(w->slice);
}

/* A timer, and not event_active(): that would run the next part before the loop looks at
 * its sockets. */
static void go_on(struct worker *w)
{
	const struct timeval now = {0};

	event_add(w->slice, &now);
}

/*
 * Computes a part of the checksum. The loop must go on running, or this node misses its
 * heartbeats. So divide long work into parts, as here, or use a thread or a process.
 */
static void work(evutil_socket_t fd, short what, void *arg)
{
	struct worker *w = arg;
	const uint8_t *bytes = jsl_blob_data(w->file);
	size_t size = jsl_blob_len(w->file), end = w->done + SLICE_BYTES;
	struct jsl_blob *text = jsl_blob_new(NULL, 32);

	(void)fd;
	(void)what;
	while (w->done < size && w->done < end)
		w->crc = add(w->crc, bytes[w->done++]);
	if (w->done < size) {
		snprintf(jsl_blob_fill(text), 32, "%zu %%", w->done * 100 / size);
		(void)jsl_node_progress(w->node, w->job, text);
		go_on(w);
	} else {
		for (size_t n = size; n > 0; n >>= 8)
			w->crc = add(w->crc, n & 0xff);
		snprintf(jsl_blob_fill(text), 32, "%" PRIu32 " %zu", ~w->crc, size);
		(void)jsl_node_finish(w->node, w->job, text);
		drop(w);
	}
	jsl_blob_unref(text);
}

/* There is one job at a time, as slots is 1. */
static void start_job(void *arg, struct jsl_queue_id job, struct jsl_blob *payload)
{
	struct worker *w = arg;

	w->job = job;
	w->file = jsl_blob_ref(payload);
	w->done = w->crc = 0;
	go_on(w);
}

/* The job was cancelled, or another worker has it. No result is expected. */
static void stop_job(void *arg, struct jsl_queue_id job)
{
	struct worker *w = arg;

	if (w->file != NULL && memcmp(&w->job, &job, sizeof(job)) == 0)
		drop(w);
}

static int start(struct worker *w, uint64_t id, const char *dir, char **addresses,
		 size_t n)
{
	struct jsl_node_peer peers[JSL_ELECTION_VOTERS_MAX];
	struct jsl_node_opts opts = JSL_NODE_OPTS_INIT;
	char errmsg[256];

	if (n > JSL_ELECTION_VOTERS_MAX || id < 1 || id > n)
		return fprintf(stderr,
			       "cksum_worker: ID is the number of an address, from 1\n"),
		       1;
	for (size_t i = 0; i < n; i++)
		peers[i] = (struct jsl_node_peer){.id = i + 1, .vote = true};
	opts.base = w->base;
	opts.callbacks = (struct jsl_node_callbacks){
		.arg = w, .work_arg = w, .start = start_job, .stop = stop_job};
	opts.cluster = "cksum";
	opts.lease_max_ms = 30000; /* go on when the machines are busy, too */
	opts.id = id;
	opts.peers = peers;
	opts.peer_names = (const char *const *)addresses; /* HOST:PORT */
	opts.n_peers = n;
	opts.data_dir = dir;
	opts.slots = 1;
	if (jsl_node_new(&w->node, &opts, errmsg, sizeof(errmsg)) < 0)
		return fprintf(stderr, "cksum_worker: %s\n", errmsg), 1;
	return 0;
}

int main(int argc, char **argv)
{
	struct worker w = {.base = event_base_new()};
	int exit_code;

	if (argc < 4)
		return fprintf(stderr, "usage: cksum_worker ID DIR ADDRESS...\n"), 2;
	w.slice = evtimer_new(w.base, work, &w);
	exit_code = start(&w, strtoull(argv[1], NULL, 10), argv[2], argv + 3,
			  (size_t)argc - 3);
	if (exit_code == 0)
		event_base_dispatch(w.base);
	drop(&w);
	event_free(w.slice);
	jsl_node_free(w.node);
	event_base_free(w.base);
	return exit_code;
}

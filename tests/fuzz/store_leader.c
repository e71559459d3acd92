/* SPDX-License-Identifier: BSD-2-Clause */
/* A store with its surroundings; see store_leader.h. */

#include <string.h>

#include "store_leader.h"

enum { GATEWAY = 10, WORKER = 11, MAX_BYTES = 40000, KEEP_MS = 60000 };

static void push(struct jsl_order *blobs, struct jsl_blob *data)
{
	MUST(jsl_order_push(blobs, 0, jsl_blob_ref(data)) == 0);
}

struct jsl_blob *leader_pop(struct jsl_order *blobs)
{
	struct jsl_blob *first = blobs->n > 0 ? jsl_order_at(blobs, 0) : NULL;

	if (first != NULL)
		jsl_order_remove(blobs, 0, first);
	return first;
}

static void drop_all(struct jsl_order *blobs)
{
	while (blobs->n > 0)
		jsl_blob_unref(leader_pop(blobs));
	jsl_order_deinit(blobs);
}

/* ---- struct jsl_store_io ---- */

static int append(void *arg, struct jsl_blob *data)
{
	push(&((struct leader *)arg)->commands, data);
	return 0;
}

static void send_to_leader(void *arg, struct jsl_blob *data)
{
	push(&((struct leader *)arg)->outputs, data);
}

static void send_to(void *arg, uint64_t session, uint64_t to, struct jsl_blob *data)
{
	jsl_autorelease Store__Message *m =
		jsl_store_unpack(&store__message__descriptor, jsl_store_bytes(data));
	struct leader *l = arg;

	MUST(m != NULL && session == l->epoch);
	if (m->rpc_reply != NULL)
		MUST((m->rpc_reply->code == STORE__CODE__OK) ==
		     (m->rpc_reply->detail == NULL));
	push(to == GATEWAY ? &l->replies : &l->reads, data);
}

static bool claim(void *arg, uint64_t session, uint32_t share)
{
	(void)session;
	return share > 0 && ((struct leader *)arg)->run.kind == 0;
}

static void queue(void *arg, uint64_t session, const struct jsl_queue_message *m)
{
	struct leader *l = arg;
	struct jsl_spec *spec;

	if (m->kind != JSL_QUEUE_SUBMIT) {
		if (memcmp(&m->job, &l->run.job, sizeof(m->job)) == 0)
			l->run.kind = 0;
		return;
	}
	MUST(jsl_spec_decode(&spec, jsl_blob_data(m->payload),
			     jsl_blob_len(m->payload)) == 0);
	jsl_spec_free(spec);
	l->run = (struct jsl_queue_message){.kind = m->kind,
					    .job = m->job,
					    .node = {WORKER, 1},
					    .epoch = session,
					    .attempt = 1};
}

static struct jsl_queue_leader_stats queue_stats(void *arg)
{
	(void)arg;
	return (struct jsl_queue_leader_stats){.slots = 1};
}

static void output(void *arg, struct jsl_queue_id run, Store__Output *ret_output)
{
	static uint8_t text[] = {'a', '\n', 0xff, 0xe2, 0x82};

	(void)run;
	ret_output->epoch = ((struct leader *)arg)->epoch;
	ret_output->attempt = 1;
	ret_output->compiled = true;
	ret_output->output = (ProtobufCBinaryData){sizeof(text), text};
}

/* The first leader has a voter of 0.2. */
static bool use_format(void *arg, uint32_t format)
{
	(void)format;
	return ((struct leader *)arg)->epoch > 1;
}

static uint64_t lease_ms(void *arg)
{
	return 500 * ((struct leader *)arg)->epoch;
}

static bool has_worker(void *arg, uint64_t needs)
{
	return needs == 0 || use_format(arg, JSL_STORE_FORMAT);
}

/* ---- events ---- */

static void check(const struct jsl_store *s)
{
	MUST(jsl_store_error(s) == 0 && jsl_store_stats(s).bytes <= MAX_BYTES);
	jsl_store_check(s);
}

/* Takes @data. */
static void step(struct leader *l, enum jsl_service_event_type type, uint64_t node,
		 struct jsl_blob *data)
{
	static const struct jsl_service_voters voters = {.voters = {WORKER},
							 .n_voters = 1};
	struct jsl_service_event ev = {.type = type,
				       .session = l->epoch,
				       .epoch = l->epoch,
				       .node = {node, 1},
				       .worker = node == WORKER,
				       .data = data,
				       .voters = &voters};

	jsl_store_event(l->store, l->time, &ev);
	jsl_blob_unref(data);
	check(l->store);
}

/* Reports the start of the run, or its @result. */
static void report(struct leader *l, struct jsl_blob *result)
{
	struct jsl_queue_message m = l->run;
	struct jsl_service_event ev = {.type = JSL_SERVICE_QUEUE, .message = &m};

	if (m.kind != (result != NULL ? JSL_QUEUE_STARTED : JSL_QUEUE_SUBMIT))
		return;
	m.kind = result != NULL ? JSL_QUEUE_RESULT : JSL_QUEUE_STARTED;
	m.payload = result;
	l->run.kind = result != NULL ? 0 : JSL_QUEUE_STARTED;
	jsl_store_event(l->store, l->time, &ev);
}

/* The leader is the only voter, and each action of its keeper succeeds at once. */
static void keep_files(const struct leader *l)
{
	struct jsl_keeper *k = jsl_store_keeper(l->store);
	struct jsl_keeper_facts facts = {.now_us = l->time.now_us,
					 .free_bytes = MAX_BYTES};
	struct jsl_keeper_action action;

	jsl_keeper_start(k, facts.now_us);
	while (jsl_keeper_next(k, &facts, &action))
		jsl_keeper_done(k, facts.now_us, &action, 0);
	MUST(jsl_keeper_deadline(k) > facts.now_us);
}

static void commit(struct leader *l)
{
	step(l, JSL_SERVICE_SLOT, 0, NULL);
	report(l, NULL);
	while (l->reads.n > 0)
		step(l, JSL_SERVICE_FROM_LEADER, 0, leader_pop(&l->reads));
	keep_files(l);
	while (l->outputs.n > 0)
		step(l, JSL_SERVICE_FROM_NODE, WORKER, leader_pop(&l->outputs));
	while (l->commands.n > 0) {
		struct jsl_node_entry e = {.data = leader_pop(&l->commands),
					   .epoch = l->epoch};

		jsl_store_apply(l->store, l->time, &e);
		jsl_store_apply(l->follower, l->time, &e);
		jsl_blob_unref(e.data);
		check(l->store);
		report(l, NULL);
	}
}

static struct jsl_blob *save(struct jsl_store *s)
{
	struct jsl_blob *snapshot = jsl_store_save(s);

	MUST(snapshot != NULL && jsl_store_fill(s, snapshot, SIZE_MAX));
	return snapshot;
}

/* The old leader goes on as the follower, from its snapshot. */
static void change(struct leader *l)
{
	jsl_autounref struct jsl_blob *own = save(l->store), *other = save(l->follower);
	struct jsl_store *old = l->store;

	MUST(jsl_store_same(jsl_store_bytes(own), jsl_store_bytes(other)));
	jsl_store_load(old, own);
	check(old);
	drop_all(&l->commands);
	l->store = l->follower;
	l->follower = old;
	l->run.kind = 0;
	l->epoch++;
	step(l, JSL_SERVICE_OPEN, 0, NULL);
	step(l, JSL_SERVICE_VOTERS, 0, NULL);
	step(l, JSL_SERVICE_NODE_UP, GATEWAY, NULL);
	step(l, JSL_SERVICE_NODE_UP, WORKER, NULL);
	step(l, JSL_SERVICE_RECOVERED, 0, NULL);
}

void leader_act(void *arg, struct fuzz_row row)
{
	jsl_autounref struct jsl_blob *data = jsl_blob_new(row.data, row.len);
	struct leader *l = arg;

	switch (row.operation) {
	case LEADER_FROM_GATEWAY:
		step(l, JSL_SERVICE_FROM_NODE, GATEWAY, jsl_blob_ref(data));
		break;
	case LEADER_FROM_WORKER:
		step(l, JSL_SERVICE_FROM_NODE, WORKER, jsl_blob_ref(data));
		break;
	case LEADER_TO_WORKER:
		step(l, JSL_SERVICE_FROM_LEADER, 0, jsl_blob_ref(data));
		break;
	case LEADER_COMMIT: commit(l); break;
	case LEADER_FINISH: report(l, data); break;
	case LEADER_PASS:
		l->time.now_us += (row.number & UINT32_MAX) * 1000;
		l->time.wall_ms += row.number & UINT32_MAX;
		jsl_store_timer(l->store, l->time);
		MUST(jsl_store_deadline(l->store) > l->time.now_us);
		break;
	case LEADER_RELINK:
		step(l, JSL_SERVICE_NODE_DOWN, GATEWAY, NULL);
		step(l, JSL_SERVICE_NODE_UP, GATEWAY, NULL);
		break;
	case LEADER_CHANGE: change(l); break;
	default: break;
	}
	check(l->store);
}

void leader_init(struct leader *l)
{
	static const struct jsl_store_io io = {
		append, send_to_leader, send_to,  claim,      queue, queue_stats,
		output, use_format,	lease_ms, has_worker, NULL,  NULL};
	struct jsl_store_opts opts = {
		.io = &io,
		.arg = l,
		.max_bytes = MAX_BYTES,
		.keep_ms = KEEP_MS,
		.files = {.file_bytes = MAX_BYTES, .all_bytes = MAX_BYTES}};

	*l = (struct leader){.store = jsl_store_new(&opts), .time = {1000, 1000}};
	opts.seed++;
	l->follower = jsl_store_new(&opts);
	MUST(l->store != NULL && l->follower != NULL);
	change(l);
}

void leader_deinit(struct leader *l)
{
	commit(l);
	change(l);
	jsl_store_free(l->store);
	jsl_store_free(l->follower);
	drop_all(&l->commands);
	drop_all(&l->replies);
	drop_all(&l->reads);
	drop_all(&l->outputs);
}

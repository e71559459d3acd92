/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_TESTS_STORE_STEPS_H
#define JSL_TESTS_STORE_STEPS_H

/* The steps of a test in the cluster of sim.h. Each waits for its reply. */

#include <stdio.h>
#include <string.h>

#include "../../lib/suite.h"
#include "sim.h"

#define CODE(name)	STORE__CODE__##name
#define EXPECT(d, name) ck_assert_int_eq(sim_await(d, 0)->code, CODE(name))
#define PASS(ms)	ck_assert_msg(sim_run_for(MS(ms)), "%s", sim.failure)
#define ALL_SLOTS	((PEERS - 1) * SLOTS)

static inline void start(void)
{
	sim_start_all();
	PASS(3000);
}

static inline void begin(void)
{
	sim_init(1);
	start();
}

static inline struct jsl_queue_id submit(struct sim_draft *d)
{
	const Store__RpcReply *a = sim_await(d, 0);
	struct jsl_queue_id id;

	ck_assert_msg(a->code == CODE(OK), "%s", a->detail);
	memcpy(id.bytes, a->jobs[0]->job->id.data, sizeof(id));
	return id;
}

static inline struct jsl_queue_id run(const char *key, const char *input)
{
	return submit(sim_draft_job(key, "plain", input));
}

static inline struct sim_draft *about(Store__RpcRequest__Kind kind, const char *key,
				      struct jsl_queue_id id)
{
	struct sim_draft *d = sim_draft(kind, key);

	memcpy(d->id, id.bytes, sizeof(id));
	return d;
}

static inline struct sim_draft *named(Store__RpcRequest__Kind kind, const char *key,
				      const char *name)
{
	struct sim_draft *d = sim_draft_job(key, "plain", NULL);

	d->rpc.kind = kind;
	d->rpc.name = (char *)name;
	return d;
}

static inline const Store__JobView *look(struct jsl_queue_id id, uint64_t wait_ms)
{
	const Store__RpcReply *a = sim_await(about(KIND(JOB), NULL, id), MS(wait_ms));

	ck_assert_int_eq(a->code, CODE(OK));
	return a->jobs[0];
}

static inline const Store__JobView *ended(struct jsl_queue_id id)
{
	return look(id, 600000);
}

static inline void make_key(const char *name, uint32_t share)
{
	struct sim_draft *d = sim_draft_key(name);

	JSL_STORE_SET(&d->key, share, share);
	JSL_STORE_SET(&d->key, waiting, 100000);
	JSL_STORE_SET(&d->key, per_minute, 100000);
	EXPECT(d, OK);
}

static inline void set_hosting(const char *key, bool hosting)
{
	struct sim_draft *d = sim_draft_key(key);

	d->rpc.kind = KIND(PUT_KEY_WITH_HOSTING);
	JSL_STORE_SET(&d->key, hosting, hosting);
	EXPECT(d, OK);
}

static inline struct sim_draft *owned_by(const char *owner, struct sim_draft *d)
{
	d->request.owner = (char *)owner;
	return d;
}

static inline void occupy(int slots)
{
	for (int i = 0; i < slots; i++)
		run(NULL, "50000 1 busy");
}

static inline void restart_all(void)
{
	for (size_t i = 0; i < NODES; i++)
		sim_cut_power(&sim.nodes[i]);
	start();
}

/* The first gateway then takes the leader for one whose newest format is @format. */
static inline void welcome_with_format(uint32_t format)
{
	Store__Welcome welcome = STORE__WELCOME__INIT;
	Store__Message m = STORE__MESSAGE__INIT;
	struct jsl_service_event ev = {.type = JSL_SERVICE_FROM_LEADER};
	struct sim_node *gateway = &sim.nodes[PEERS];

	if (format > JSL_STORE_FORMAT_0_2)
		JSL_STORE_SET(&welcome, format, format);
	m.welcome = &welcome;
	ev.data = jsl_store_pack(&m.base);
	jsl_store_client_event(gateway->store_client, sim_time(gateway).now_us, &ev);
	jsl_blob_unref(ev.data);
}

static inline void welcome_as_0_2(void)
{
	welcome_with_format(JSL_STORE_FORMAT_0_2);
}

static inline void ignore(void *arg, const Store__RpcReply *a)
{
	(void)arg;
	(void)a;
}

/* Bytes of the messages that @n has not read yet. */
static inline size_t on_the_way_to(const struct sim_node *n)
{
	size_t bytes = 0;

	for (size_t i = 0; i < sim.n_heap; i++)
		if (sim.heap[i].node == n)
			bytes += jsl_blob_len(sim.heap[i].blob);
	return bytes;
}

#endif

/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_TESTS_STORE_FUNCTION_STEPS_H
#define JSL_TESTS_STORE_FUNCTION_STEPS_H

/* More steps, for tests of functions and of the keys that use them. */

#include "steps.h"

static inline const Store__Endpoint *endpoint(const char *name)
{
	return jsl_catalog_find(sim_catalog(&sim.nodes[PEERS]), name, 0);
}

static inline struct sim_draft *only_settings(const char *key, const char *name)
{
	struct sim_draft *d = sim_draft(KIND(DEPLOY), key);

	d->rpc.name = (char *)name;
	d->request.limits = NULL;
	return d;
}

static inline struct sim_draft *job_of(const char *key, const char *function)
{
	struct sim_draft *d = sim_draft_job(key, NULL, "800 8 answer");

	d->request.function = (char *)function;
	return d;
}

static inline struct sim_draft *copy_of(const char *key, const char *function,
					const char *name)
{
	struct sim_draft *d = job_of(key, function);

	d->rpc.kind = KIND(DEPLOY);
	d->rpc.name = (char *)name;
	return d;
}

static inline struct sim_draft *with_network(struct sim_draft *d)
{
	static char *destinations[] = {(char *)"db:1"};
	static Store__Texts network = STORE__TEXTS__INIT;

	network.of = destinations;
	network.n_of = 1;
	d->request.network = &network;
	return d;
}

static inline struct sim_draft *as(Store__RpcRequest__Kind kind, struct sim_draft *d)
{
	d->rpc.kind = kind;
	return d;
}

static inline struct jsl_queue_id submit_delayed(struct sim_draft *d)
{
	JSL_STORE_SET(&d->request, delay_ms, 20000);
	return submit(d);
}

/* The leader admits the next request before it has applied @d. */
static inline void send_ahead(struct sim_draft *d)
{
	for (size_t i = 0; i < VOTERS; i++)
		sim.nodes[i].disk.idle_at = sim.now + MS(300);
	sim_send(&sim.nodes[PEERS], d, 0, ignore, NULL);
	PASS(50);
}

static inline void begin_with_keys(void)
{
	begin();
	make_key("owner", 10);
	make_key("other", 10);
}

/* So many jobs that each worker would get one. */
static inline void run_everywhere(const char *function)
{
	struct jsl_queue_id ids[2 * ALL_SLOTS];

	for (size_t i = 0; i < 2 * ALL_SLOTS; i++)
		ids[i] = submit(job_of(NULL, function));
	for (size_t i = 0; i < 2 * ALL_SLOTS; i++)
		ck_assert_uint_eq(ended(ids[i])->job->status, JSL_STATUS_OK);
}

#endif

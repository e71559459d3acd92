/* SPDX-License-Identifier: BSD-2-Clause */
/* The field `loopback` of a request needs a worker that allows it, and no node of 0.2. */

#include "../sim/store/steps.h"

#include "app/store/model/features.h"

static struct sim_draft *looping(struct sim_draft *d)
{
	JSL_STORE_SET(&d->request, loopback, true);
	return d;
}

static struct sim_draft *job(void)
{
	return sim_draft_job(NULL, "plain", "1000 1 x");
}

/* Only the peer without a vote allows a loopback. */
static void init_with_one_worker(void)
{
	sim_init(1);
	sim.nodes[VOTERS].more_features = JSL_FEATURE_LOOPBACK;
}

START_TEST(it_is_refused_if_no_worker_allows_it)
{
	const Store__RpcReply *a;

	begin();
	a = sim_await(looping(job()), 0);
	ck_assert_int_eq(a->code, CODE(FORBIDDEN));
	ck_assert_ptr_nonnull(strstr(a->detail, "runner { loopback = yes }"));
	EXPECT(looping(named(KIND(PUT_FUNCTION), NULL, "f")), FORBIDDEN);
	sim_deinit();
}
END_TEST

START_TEST(w10_only_a_worker_that_allows_it_gets_the_run)
{
	init_with_one_worker();
	start();
	EXPECT(looping(named(KIND(PUT_FUNCTION), NULL, "f")), OK);
	for (int i = 0; i < ALL_SLOTS; i++) {
		struct sim_draft *call = sim_draft_job(NULL, NULL, "1000 1 x");

		call->request.function = (char *)"f";
		(void)submit(call);
		(void)submit(looping(job()));
	}
	PASS(20000);
	ck_assert_uint_eq(sim.n_runs, 2 * ALL_SLOTS);
	for (size_t i = 0; i < sim.n_runs; i++)
		ck_assert_ptr_eq(sim.runs[i].node, &sim.nodes[VOTERS]);
	sim_deinit();
}
END_TEST

START_TEST(s17_it_waits_for_the_last_voter_and_the_leader)
{
	init_with_one_worker();
	sim.format = JSL_STORE_FORMAT_0_2;
	start();
	EXPECT(looping(job()), UPGRADING);
	EXPECT(looping(named(KIND(PUT_FUNCTION), NULL, "f")), UPGRADING);
	sim_deinit();

	init_with_one_worker();
	start();
	welcome_as_0_2();
	EXPECT(looping(job()), UPGRADING);
	sim_deinit();
}
END_TEST

SUITE_MAIN("loopback in the store", it_is_refused_if_no_worker_allows_it,
	   w10_only_a_worker_that_allows_it_gets_the_run,
	   s17_it_waits_for_the_last_voter_and_the_leader)

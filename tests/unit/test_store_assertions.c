/* SPDX-License-Identifier: BSD-2-Clause */
/* The field `assertions` of a request: no node of 0.2 gets the chance to ignore it. */

#include "../sim/store/steps.h"

#include "app/store/model/plan.h"

static struct sim_draft *asserting(struct sim_draft *d)
{
	JSL_STORE_SET(&d->request, assertions, true);
	return d;
}

START_TEST(a_function_supplies_assertions)
{
	Store__Request own = STORE__REQUEST__INIT, function = STORE__REQUEST__INIT;
	struct jsl_plan plan;

	JSL_STORE_SET(&function, assertions, true);
	jsl_plan_init(&plan, &own, &function);
	ck_assert(plan.request.assertions);
	JSL_STORE_SET(&own, assertions, false);
	jsl_plan_init(&plan, &own, &function);
	ck_assert(!plan.request.assertions);
}
END_TEST

START_TEST(s17_stored_assertions_wait_for_the_last_voter)
{
	sim_init(1);
	sim.format = JSL_STORE_FORMAT_0_2;
	start();
	EXPECT(asserting(sim_draft_job(NULL, "plain", "1 1 x")), TOO_OLD);
	EXPECT(asserting(named(KIND(PUT_FUNCTION), NULL, "f")), TOO_OLD);
	EXPECT(sim_draft_job(NULL, "plain", "1 1 x"), OK);
	sim_deinit();

	begin();
	EXPECT(asserting(sim_draft_job(NULL, "plain", "1 1 x")), OK);
	sim_deinit();
}
END_TEST

START_TEST(s17_a_leader_of_0_2_gets_no_assertions)
{
	begin();
	welcome_as_0_2();
	EXPECT(asserting(sim_draft_job(NULL, "plain", "1 1 x")), TOO_OLD);
	EXPECT(sim_draft_job(NULL, "plain", "1 1 x"), OK);
	sim_deinit();
}
END_TEST

SUITE_MAIN("assertions in the store", a_function_supplies_assertions,
	   s17_stored_assertions_wait_for_the_last_voter,
	   s17_a_leader_of_0_2_gets_no_assertions)

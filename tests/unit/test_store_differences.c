/* SPDX-License-Identifier: BSD-2-Clause */
/* The leader's comparison: `ignore_case`, and the difference that a wrong answer keeps.
 */

#include "../sim/store/steps.h"

#include "app/store/model/features.h"
#include "app/store/model/results.h"
#include "app/store/state/payload.h"

/* The program prints two lines with an x. */
static struct sim_draft *expecting(const char *expected)
{
	struct sim_draft *d = sim_draft_job(NULL, "plain", NULL);

	sim_add_case(d, "1 2 x", expected);
	return d;
}

static struct sim_draft *ignoring_case(struct sim_draft *d)
{
	JSL_STORE_SET(&d->request, ignore_case, true);
	return d;
}

START_TEST(s3_a_difference_outlasts_the_room_for_output)
{
	const struct jsl_difference *difference;
	const Store__JobView *v;
	struct sim_draft *d;

	begin();
	d = sim_draft_job(NULL, "plain", NULL);
	d->limits.output_kb = 1;
	sim_add_case(d, "1 512 x", "x\ny");
	sim_add_case(d, "1000 2 x", "x\nz");
	v = ended(submit(d));
	ck_assert_uint_eq(sim_result(v->cases[1])->output.len, 0);
	difference = sim_result(v->cases[1])->difference;
	ck_assert(difference != NULL && difference->actual.line == 2);
	ck_assert_mem_eq(difference->expected.text.data, "z", 1);
	ck_assert_ptr_null(sim_result(v->whole)->difference);
	sim_deinit();
}
END_TEST

START_TEST(s3_a_full_store_drops_a_difference_last)
{
	static const char text[400];
	struct jsl_difference d = {.actual.text = {text, sizeof(text)}};
	struct jsl_result r = {
		.status = JSL_STATUS_OK, .output = d.actual.text, .difference = &d};

	for (int both_long = 0; both_long < 2; both_long++) {
		struct jsl_blob *blob = jsl_results_fit(r, JSL_STATE_RESULT_MIN);
		struct jsl_result *kept;

		ck_assert_uint_le(jsl_blob_len(blob), JSL_STATE_RESULT_MIN);
		ck_assert_int_eq(
			jsl_result_decode(&kept, jsl_blob_data(blob), jsl_blob_len(blob)),
			0);
		ck_assert_int_eq(kept->difference == NULL, both_long);
		jsl_result_free(kept);
		jsl_blob_unref(blob);
		d.expected = d.actual;
	}
}
END_TEST

START_TEST(a_function_supplies_ignore_case)
{
	Store__Request own = STORE__REQUEST__INIT, function = STORE__REQUEST__INIT;
	Store__Limits limits = STORE__LIMITS__INIT;
	struct jsl_plan plan;

	JSL_STORE_SET(&function, ignore_case, true);
	jsl_plan_init(&plan, &own, &function);
	ck_assert(plan.request.ignore_case);
	ck_assert_uint_eq(jsl_plan_needs(&plan, &limits, JSL_PLAN_CUT_ERRORS),
			  JSL_FEATURE_GRADING);
}
END_TEST

START_TEST(the_leader_may_ignore_the_case)
{
	begin();
	ck_assert_int_eq(ended(submit(expecting("X\nX")))->job->status,
			 JSL_STORE_WRONG_ANSWER);
	ck_assert_int_eq(ended(submit(ignoring_case(expecting("X\nX"))))->job->status,
			 JSL_STATUS_OK);
	sim_deinit();
}
END_TEST

START_TEST(s17_both_wait_for_the_last_voter)
{
	const Store__JobView *v;

	sim_init(1);
	sim.format = JSL_STORE_FORMAT_0_2;
	start();
	EXPECT(ignoring_case(expecting("X")), UPGRADING);
	v = ended(submit(expecting("y")));
	ck_assert_int_eq(v->job->status, JSL_STORE_WRONG_ANSWER);
	ck_assert_ptr_null(sim_result(v->cases[0])->difference);
	sim_deinit();
}
END_TEST

START_TEST(s17_a_leader_of_0_2_gets_no_ignore_case)
{
	begin();
	welcome_as_0_2();
	EXPECT(ignoring_case(expecting("X")), UPGRADING);
	sim_deinit();
}
END_TEST

SUITE_MAIN("differences in the store", s3_a_difference_outlasts_the_room_for_output,
	   s3_a_full_store_drops_a_difference_last, a_function_supplies_ignore_case,
	   the_leader_may_ignore_the_case, s17_both_wait_for_the_last_voter,
	   s17_a_leader_of_0_2_gets_no_ignore_case)

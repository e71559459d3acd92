/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The leader's part of a checker (S35). The simulated worker reports the number behind
 * "checker" in the input as the verdict. "checker fails" gives checker_error.
 */

#include "../sim/store/steps.h"

#include "spec/spec.h"

/* One case, and the program's source as the checker. */
static struct sim_draft *checked(const char *input)
{
	struct sim_draft *d = sim_draft_job(NULL, "plain", NULL);

	d->request.checker = &d->sources;
	sim_add_case(d, input, "another output");
	return d;
}

START_TEST(s35_the_leader_takes_only_the_verdict)
{
	const Store__JobView *v;
	struct sim_draft *d;

	begin();
	d = checked("1 1 checker 1");
	sim_add_case(d, "1 1 checker 2", "checker 2\n");
	sim_add_case(d, "1 1 checker 2", NULL);
	sim_add_case(d, "1 1 checker 0", "checker 0\n");
	v = ended(submit(d));
	ck_assert_int_eq(v->cases[0]->status, JSL_STATUS_OK);
	ck_assert_int_eq(v->cases[1]->status, JSL_STORE_WRONG_ANSWER);
	ck_assert_str_eq(sim_result(v->cases[1])->message, "feedback");
	ck_assert_int_eq(v->cases[2]->status, JSL_STORE_WRONG_ANSWER);
	ck_assert_int_eq(v->cases[3]->status, JSL_STATUS_INTERNAL);
	sim_deinit();
}
END_TEST

START_TEST(s35_no_wrong_answer_hides_a_failed_checker)
{
	struct sim_draft *d;

	begin();
	d = checked("1 1 checker 2");
	sim_add_case(d, "1 1 checker fails", NULL);
	sim_add_case(d, "1 1 checker 1", NULL);
	ck_assert_int_eq(ended(submit(d))->job->status, JSL_STATUS_CHECKER_ERROR);
	sim_deinit();
}
END_TEST

START_TEST(q13_a_run_has_time_for_its_checker)
{
	struct jsl_queue_id id;
	struct sim_draft *d;
	char input[32];

	begin();
	snprintf(input, sizeof(input), "%d 1 checker 1", JSL_SPEC__CHECKER_RUN_MS_MAX);
	d = checked(input);
	d->limits.wall_ms = 1000;
	id = submit(d);
	PASS(JSL_SPEC__CHECKER_RUN_MS_MAX + 1000);
	ck_assert_uint_eq(sim.n_runs, 1);
	ck_assert_int_eq(look(id, 0)->job->status, JSL_STATUS_OK);
	sim_deinit();
}
END_TEST

START_TEST(w10_an_old_worker_gets_no_checker)
{
	sim_init(1);
	sim.nodes[VOTERS].is_old = true;
	start();
	for (int i = 0; i < 2 * ALL_SLOTS; i++)
		(void)submit(checked("1000 1 checker 1"));
	PASS(10000);
	ck_assert_uint_eq(sim.n_runs, 2 * ALL_SLOTS);
	for (size_t i = 0; i < sim.n_runs; i++)
		ck_assert(!sim.runs[i].node->is_old);
	sim_deinit();
}
END_TEST

SUITE_MAIN("checkers in the store", s35_the_leader_takes_only_the_verdict,
	   s35_no_wrong_answer_hides_a_failed_checker, q13_a_run_has_time_for_its_checker,
	   w10_an_old_worker_gets_no_checker)

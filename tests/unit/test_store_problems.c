/* SPDX-License-Identifier: BSD-2-Clause */
/* The problems of functions, from workers and schedules to gateways and owners (W18). */

#include "../sim/store/function_steps.h"

#include "app/store/leader/store_int.h"

#define SECOND	 UINT64_C(1000)
#define MINUTE	 (60 * SECOND)
#define MIDNIGHT (MINUTE * 60 * 24 * 20000)

#define WORKER	(&sim.nodes[PEERS - 1]) /* it never leads */
#define GATEWAY (&sim.nodes[PEERS])

#define EXPECT_LIST(text)    ck_assert_str_eq(listed(), text)
#define EXPECT_MESSAGE(part) ck_assert_ptr_nonnull(strstr(known()->of[0]->message, part))

static const Store__FunctionProblems *known(void)
{
	return jsl_store_client_problems(GATEWAY->store_client);
}

static const char *listed(void)
{
	static char text[200];
	size_t len = 0;

	text[0] = '\0';
	for (size_t i = 0; i < jsl_function_problems_count(known()) && len < sizeof(text);
	     i++)
		len += (size_t)snprintf(text + len, sizeof(text) - len, "%s%s:%s",
					i > 0 ? " " : "", known()->of[i]->function,
					jsl_function_problem_str(known()->of[i]->code));
	return text;
}

static void expect_steady_list(const char *text, uint64_t ms)
{
	for (uint64_t passed = 0; passed < ms; passed += 50) {
		PASS(50);
		EXPECT_LIST(text);
	}
}

static size_t seen_by(const char *key, const char *name)
{
	return sim_await(named(KIND(FUNCTIONS), key, name), 0)->functions[0]->n_problems;
}

/* ---- reports of workers ---- */

/* @n reports that no version can start whose name begins with @prefix. */
static void report(struct sim_node *n, const char *prefix)
{
	const Store__Endpoint *e = jsl_catalog_next(sim_catalog(GATEWAY), 0);
	struct jsl_order all = {0};

	for (; e != NULL; e = jsl_catalog_next(sim_catalog(GATEWAY), e->number)) {
		Store__FunctionProblem p = STORE__FUNCTION_PROBLEM__INIT;

		p.code = JSL_FUNCTION_PROBLEM(CANNOT_START);
		p.function = p.message = e->name;
		p.owner = e->owner;
		p.number = e->number;
		if (strncmp(e->name, prefix, strlen(prefix)) == 0)
			ck_assert_int_eq(jsl_function_problems_add(&all, 0, &p), 0);
	}
	jsl_store_set_problems(n->store, jsl_function_problems_select(
						 &all, JSL_FUNCTION_PROBLEMS_OF_WORKER));
	jsl_function_problems_clear(&all);
	sim_arm(n);
	PASS(4 * SECOND);
}

static void begin_with_broken_function(void)
{
	begin_with_keys();
	EXPECT(sim_draft_handler("owner", "f"), OK);
	report(WORKER, "f");
	EXPECT_LIST("f:function_cannot_start");
}

START_TEST(only_the_owner_and_administrators_see_a_problem)
{
	begin_with_broken_function();
	ck_assert_uint_eq(seen_by("owner", "f"), 1);
	ck_assert_uint_eq(seen_by(NULL, "f"), 1);
	ck_assert_uint_eq(seen_by("other", "f"), 0);
	sim_deinit();
}
END_TEST

START_TEST(a_problem_is_listed_once_while_any_worker_reports_it)
{
	struct sim_draft *d;

	begin_with_broken_function();
	report(sim_leader(), "f");
	d = sim_draft_handler("owner", "f");
	JSL_STORE_SET(&d->request, concurrency, 7);
	EXPECT(d, OK);
	ck_assert_uint_eq(endpoint("f")->version, 2);
	report(WORKER, "f");
	EXPECT_LIST("f:function_cannot_start");
	ck_assert_uint_eq(known()->of[0]->number, endpoint("f")->number);
	report(sim_leader(), "none");
	EXPECT_LIST("f:function_cannot_start");
	sim_crash(WORKER);
	PASS(10 * SECOND);
	EXPECT_LIST("");
	ck_assert_uint_eq(jsl_store__problems_due(sim_leader()->store), UINT64_MAX);
	sim_deinit();
}
END_TEST

START_TEST(a_problem_ends_with_its_function)
{
	begin_with_broken_function();
	EXPECT(named(KIND(DELETE_FUNCTION), "owner", "f"), OK);
	EXPECT(sim_draft_handler("owner", "f"), OK);
	PASS(SECOND);
	EXPECT_LIST("");
	sim_deinit();
}
END_TEST

START_TEST(a_problem_survives_a_new_leader_and_reaches_a_new_gateway)
{
	begin_with_broken_function();
	sim_crash(sim_leader());
	expect_steady_list("f:function_cannot_start", 30 * SECOND);
	sim_crash(GATEWAY);
	sim_start(GATEWAY);
	PASS(5 * SECOND);
	EXPECT_LIST("f:function_cannot_start");
	sim_deinit();
}
END_TEST

START_TEST(a_problem_that_ends_during_an_election_is_cleared)
{
	begin_with_broken_function();
	sim_crash(sim_leader());
	report(WORKER, "none");
	PASS(20 * SECOND);
	EXPECT_LIST("");
	sim_deinit();
}
END_TEST

START_TEST(many_problems_of_one_owner_hide_no_others)
{
	char name[16];

	begin_with_keys();
	for (int i = 0; i < JSL_FUNCTION_PROBLEMS_OF_CLUSTER; i++) {
		snprintf(name, sizeof(name), "f%03d", i);
		EXPECT(sim_draft_handler("owner", name), OK);
	}
	EXPECT(sim_draft_handler("other", "z"), OK);
	report(WORKER, "");
	ck_assert_uint_eq(known()->n_of, JSL_FUNCTION_PROBLEMS_OF_CLUSTER);
	ck_assert_uint_eq(known()->omitted, 1);
	ck_assert_str_eq(known()->of[1]->function, "z");
	ck_assert_uint_eq(seen_by("owner", name), 1); /* the omitted one */
	sim_deinit();
}
END_TEST

/* ---- schedules ---- */

static void deploy_scheduled(const char *source, const char *input)
{
	struct sim_draft *d = as(KIND(DEPLOY), sim_draft_job("owner", source, input));

	d->rpc.name = (char *)"f";
	d->request.schedule = (char *)"* * * * *";
	d->request.limits = NULL;
	EXPECT(d, OK);
}

/* Its first tick comes after five seconds. */
static void begin_with_schedule(const char *source, const char *input)
{
	begin_with_keys();
	set_hosting("owner", true);
	for (size_t i = 0; i < NODES; i++)
		sim.nodes[i].wall_ms = MIDNIGHT - 5 * SECOND - sim.now / 1000;
	deploy_scheduled(source, input);
}

START_TEST(a_schedule_fails_until_a_run_succeeds)
{
	begin_with_schedule("flaky 1 503", "8000 1 x");
	PASS(20 * SECOND);
	EXPECT_LIST("f:schedule_failing");
	EXPECT_MESSAGE("HTTP status 503");
	expect_steady_list("f:schedule_failing", 48 * SECOND);
	sim.runs[sim.n_runs - 1].failure = 404;
	PASS(10 * SECOND);
	EXPECT_LIST("");
	sim_deinit();
}
END_TEST

START_TEST(a_new_leader_recalls_a_failure_while_the_next_run_is_unfinished)
{
	begin_with_schedule("flaky 1 500", "40000 1 x");
	PASS(70 * SECOND);
	sim_crash(sim_leader());
	expect_steady_list("f:schedule_failing", 30 * SECOND);
	sim_deinit();
}
END_TEST

START_TEST(a_new_version_or_the_end_of_the_schedule_clears_a_failure)
{
	struct sim_draft *d;

	begin_with_schedule("broken", "10 1 x");
	PASS(10 * SECOND);
	EXPECT_MESSAGE("status compile_error");
	deploy_scheduled("broken", "10 1 y");
	PASS(SECOND);
	EXPECT_LIST("");
	PASS(MINUTE);
	EXPECT_LIST("f:schedule_failing");
	d = only_settings("owner", "f");
	d->request.schedule = (char *)"";
	EXPECT(d, OK);
	PASS(SECOND);
	EXPECT_LIST("");
	sim_deinit();
}
END_TEST

START_TEST(a_tick_that_stays_refused_is_a_problem)
{
	struct jsl_queue_id blocker;
	struct sim_draft *d;

	begin_with_schedule("plain", "10 1 x");
	d = sim_draft_key("owner");
	JSL_STORE_SET(&d->key, waiting, 1);
	EXPECT(d, OK);
	d = sim_draft_job("owner", "plain", "10 1 x");
	JSL_STORE_SET(&d->request, delay_ms, 10 * MINUTE);
	blocker = submit(d);
	expect_steady_list("", 15 * SECOND);
	PASS(15 * SECOND);
	EXPECT_MESSAGE("quota of the API key: 1 jobs may wait");
	sim_crash(sim_leader());
	expect_steady_list("f:schedule_refused", MINUTE);
	EXPECT(about(KIND(CANCEL), "owner", blocker), OK);
	PASS(7 * SECOND);
	EXPECT_LIST("");
	sim_deinit();
}
END_TEST

SUITE_MAIN("problems of functions", only_the_owner_and_administrators_see_a_problem,
	   a_problem_is_listed_once_while_any_worker_reports_it,
	   a_problem_ends_with_its_function,
	   a_problem_survives_a_new_leader_and_reaches_a_new_gateway,
	   a_problem_that_ends_during_an_election_is_cleared,
	   many_problems_of_one_owner_hide_no_others,
	   a_schedule_fails_until_a_run_succeeds,
	   a_new_leader_recalls_a_failure_while_the_next_run_is_unfinished,
	   a_new_version_or_the_end_of_the_schedule_clears_a_failure,
	   a_tick_that_stays_refused_is_a_problem)

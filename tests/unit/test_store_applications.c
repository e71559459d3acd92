/* SPDX-License-Identifier: BSD-2-Clause */
/* The application profile in the store (S39). The simulator also checks T21. */

#include "../sim/store/function_steps.h"

#include "app/store/model/features.h"
#include "app/store/model/settings.h"
#include "app/store/model/sizes.h"
#include "base/util.h"

static struct sim_draft *program(const char *key)
{
	return named(KIND(DEPLOY), key, "f");
}

static struct sim_draft *with_heap(uint32_t mb, struct sim_draft *d)
{
	d->limits.memory_mb = mb;
	JSL_STORE_SET(&d->limits, higher_memory_mb, true);
	return d;
}

static struct sim_draft *job_with_code(const char *key)
{
	struct sim_draft *d = sim_draft_job(key, "plain", "1 1 x");

	d->request.function = (char *)"f";
	return d;
}

static const struct sim_run *last_run(void)
{
	ck_assert_uint_gt(sim.n_runs, 0);
	return &sim.runs[sim.n_runs - 1];
}

static const struct sim_run *run_of(struct sim_draft *d)
{
	bool is_call = jsl_store_is_call(&d->rpc);
	size_t before = sim.n_runs;
	struct jsl_queue_id id = submit(d);

	if (!is_call)
		ended(id);
	ck_assert_uint_eq(sim.n_runs, before + 1);
	return last_run();
}

static void expect_refusal(struct sim_draft *d, Store__Code code, const char *words)
{
	const Store__RpcReply *reply = sim_await(d, 0);

	ck_assert_int_eq(reply->code, code);
	ck_assert_msg(strstr(reply->detail, words) != NULL, "%s", reply->detail);
}

static void begin_with_hosting(void)
{
	begin_with_keys();
	set_hosting("owner", true);
}

/* ---- who gets the profile ---- */

START_TEST(s39_only_the_code_of_the_function_gets_it)
{
	static const char *const keys[] = {"owner", "other", NULL};
	struct sim_draft *d;

	begin_with_hosting();
	EXPECT(with_network(program("owner")), OK);
	for (size_t i = 0; i < JSL_COUNT(keys); i++) {
		ck_assert(run_of(job_of(keys[i], "f"))->is_application);
		ck_assert(run_of(as(KIND(CALL), job_of(keys[i], "f")))->is_application);
	}
	ck_assert(!run_of(job_with_code("owner"))->is_application);
	d = job_with_code("owner");
	d->request.checker = d->request.sources;
	d->request.sources = NULL;
	sim_add_case(d, "1 1 checker 1", "");
	ck_assert(!run_of(d)->is_application);
	EXPECT(sim_with_option(program("owner")), OK);
	expect_refusal(job_with_code("owner"), CODE(BAD_REQUEST), "only its own code");
	expect_refusal(job_with_code("other"), CODE(FORBIDDEN), "is private");
	EXPECT(with_heap(1000, sim_draft_job("owner", "plain", "1 1 x")), BAD_REQUEST);
	sim_deinit();
}
END_TEST

START_TEST(s39_tasks_and_plain_handlers_stay_programs)
{
	begin();
	EXPECT(sim_draft_handler(NULL, "f"), OK);
	ck_assert_ptr_null(endpoint("f")->application);
	EXPECT(with_network(sim_draft_task(NULL, "f", 1)), OK);
	ck_assert_ptr_null(endpoint("f")->application);
	expect_refusal(sim_with_option(sim_draft_task(NULL, "f", 1)), CODE(BAD_REQUEST),
		       "tasks run in the program profile");
	sim_deinit();
}
END_TEST

START_TEST(s39_it_lasts_as_long_as_hosting)
{
	begin_with_hosting();
	EXPECT(with_network(program("owner")), OK);
	set_hosting("owner", false);
	ck_assert(!run_of(job_of(NULL, "f"))->is_application);
	set_hosting("owner", true);
	ck_assert(run_of(job_of(NULL, "f"))->is_application);
	sim_deinit();
}
END_TEST

START_TEST(s39_a_version_that_needs_it_never_runs_without_it)
{
	struct jsl_queue_id id;

	begin_with_hosting();
	EXPECT(with_heap(1000, sim_draft_handler("owner", "f")), OK);
	EXPECT(sim_draft_transfer("f", "other"), FORBIDDEN);
	id = submit_delayed(job_of("owner", "f"));
	set_hosting("owner", false);
	expect_refusal(job_of(NULL, "f"), CODE(FORBIDDEN), "hosting of the key owner");
	ck_assert_uint_eq(ended(id)->job->status, JSL_STATUS_CANCELLED);
	ck_assert_uint_eq(sim.n_runs, 0);
	ck_assert_int_eq(endpoint("f")->kind, STORE__ENDPOINT__KIND__PROGRAM);
	EXPECT(sim_draft_transfer("f", "@admin"), OK);
	ck_assert_int_eq(endpoint("f")->kind, STORE__ENDPOINT__KIND__HANDLER);
	sim_deinit();
}
END_TEST

START_TEST(s39_the_job_of_a_previous_owner_does_not_get_it)
{
	struct jsl_queue_id id;

	begin_with_hosting();
	EXPECT(with_network(program("owner")), OK);
	id = submit_delayed(job_of("owner", "f"));
	EXPECT(sim_draft_transfer("f", "@admin"), OK);
	ended(id);
	ck_assert(!last_run()->is_application);
	sim_deinit();
}
END_TEST

START_TEST(s39_the_checks_of_a_deployment_get_it_for_the_owner)
{
	static const Store__RpcRequest__Kind kinds[] = {KIND(FIND_HANDLER),
							KIND(TRY_HANDLER)};

	begin_with_hosting();
	EXPECT(program("owner"), OK);
	for (size_t i = 0; i < JSL_COUNT(kinds); i++) {
		struct sim_draft *d = as(kinds[i], sim_draft_handler("owner", "f"));

		JSL_STORE_SET(&d->request, concurrency, 7);
		ck_assert(run_of(sim_with_option(d))->is_application);
		ck_assert_uint_eq(last_run()->concurrency, 7 * i);
		d = as(kinds[i], sim_draft_handler("other", "f"));
		ck_assert(!run_of(with_network(d))->is_application);
		EXPECT(as(kinds[i], sim_with_option(sim_draft_handler("other", "f"))),
		       FORBIDDEN);
		EXPECT(as(kinds[i], with_heap(1000, sim_draft_handler("other", "g"))),
		       FORBIDDEN);
	}
	sim_deinit();
}
END_TEST

START_TEST(s39_a_scheduled_job_gets_it_with_its_time)
{
	struct sim_draft *d;

	begin();
	d = with_heap(1000, sim_draft_handler(NULL, "f"));
	d->request.schedule = (char *)"* * * * *";
	EXPECT(d, OK);
	PASS(65000);
	ck_assert(last_run()->is_application);
	ck_assert_uint_eq(last_run()->limits.memory_mb, 1000);
	ck_assert(last_run()->scheduled_ms != 0 && last_run()->scheduled_ms % 60000 == 0);
	ck_assert_uint_eq(run_of(job_of(NULL, "f"))->scheduled_ms, 0);
	sim_deinit();
}
END_TEST

/* ---- limits ---- */

START_TEST(s39_the_key_of_the_owner_lowers_limits_and_raises_no_default)
{
	struct sim_draft *d;

	begin_with_hosting();
	EXPECT(with_network(program("owner")), OK);
	d = sim_draft_key("owner");
	d->key.limits = &d->limits;
	d->limits.memory_mb = 1000;
	d->limits.processes = 80;
	JSL_STORE_SET(&d->limits, disk_mb, 20);
	JSL_STORE_SET(&d->limits, archive_mb, 30);
	EXPECT(d, OK);
	ck_assert_uint_eq(run_of(job_of("other", "f"))->limits.memory_mb, 300);
	ck_assert_uint_eq(last_run()->limits.processes, 80);
	ck_assert_uint_eq(last_run()->limits.disk_mb, 20);
	ck_assert_uint_eq(last_run()->archive_mb, 30);
	sim_deinit();
}
END_TEST

START_TEST(s39_a_copy_needs_it_while_it_keeps_the_higher_limit)
{
	struct sim_draft *d;

	begin();
	EXPECT(with_heap(1000, program(NULL)), OK);
	EXPECT(copy_of(NULL, "f", "f"), OK);
	ck_assert(endpoint("f")->is_private && endpoint("f")->needs != 0);
	d = copy_of(NULL, "f", "f");
	d->limits.memory_mb = 100;
	EXPECT(d, OK);
	ck_assert(endpoint("f")->application == NULL && endpoint("f")->needs == 0);
	sim_deinit();
}
END_TEST

/* ---- workers ---- */

START_TEST(sizes_are_rounded_to_the_safe_side)
{
	ck_assert_uint_eq(jsl_sizes_needed(256), 0);
	ck_assert_uint_eq(jsl_sizes_mb(jsl_sizes_needed(257)), 320);
	ck_assert_uint_eq(jsl_sizes_mb(jsl_sizes_needed(2048 + 512)), 2560);
	ck_assert_uint_eq(jsl_sizes_mb(jsl_sizes_offered(2559)), 2048);
	ck_assert_uint_eq(jsl_sizes_mb(jsl_sizes_needed(UINT32_MAX)), 65536);
	ck_assert_uint_eq(jsl_sizes_offered(65536), JSL_FEATURE_SIZES);
}
END_TEST

/* Only the peer without a vote has @features. No worker has more than 1 GB. */
static void begin_with_one_worker(uint64_t features)
{
	sim_init(1);
	for (size_t i = 0; i < PEERS; i++)
		sim.nodes[i].lacks_features =
			JSL_FEATURE_SIZES & ~jsl_sizes_offered(1024);
	for (size_t i = 0; i < VOTERS; i++)
		sim.nodes[i].lacks_features |= features;
	start();
}

static void expect_one_worker(void)
{
	run_everywhere("f");
	for (size_t i = 0; i < sim.n_runs; i++)
		ck_assert_ptr_eq(sim.runs[i].node, &sim.nodes[VOTERS]);
	ck_assert_uint_ne(endpoint("f")->needs & sim.nodes[0].lacks_features, 0);
}

START_TEST(s39_a_large_application_avoids_small_workers)
{
	begin_with_one_worker(JSL_FEATURE_SIZES);
	expect_refusal(with_heap(2000, program(NULL)), CODE(BAD_REQUEST),
		       "no worker has 2048 MB");
	EXPECT(with_heap(1024, program(NULL)), OK);
	expect_one_worker();
	sim_deinit();
}
END_TEST

START_TEST(s39_a_higher_limit_avoids_old_workers)
{
	struct sim_draft *d;

	begin_with_one_worker(JSL_FEATURE_APPLICATIONS);
	d = program(NULL);
	d->limits.processes = 800;
	JSL_STORE_SET(&d->limits, higher_processes, true);
	EXPECT(d, OK);
	expect_one_worker();
	sim_deinit();
}
END_TEST

START_TEST(w10_a_time_zone_avoids_old_workers)
{
	struct sim_draft *d;

	begin_with_one_worker(JSL_FEATURE_VARIABLES);
	d = program(NULL);
	sim_add_variable(d, "TZ", "Asia/Tokyo");
	EXPECT(d, OK);
	expect_one_worker();
	sim_deinit();
}
END_TEST

START_TEST(s17_only_new_fields_wait_for_the_voters)
{
	const Store__Limits *limits;
	struct sim_draft *d;

	sim_init(1);
	sim.format = JSL_STORE_FORMAT_0_3;
	start();
	EXPECT(sim_with_option(program(NULL)), UPGRADING);
	EXPECT(with_heap(1000, program(NULL)), UPGRADING);
	d = program(NULL);
	sim_add_variable(d, "TZ", "Asia/Tokyo");
	jsl_settings_mark_variable(&d->env, "TZ");
	expect_refusal(d, CODE(UPGRADING), "TZ needs version 0.4");
	EXPECT(with_network(program(NULL)), OK);
	limits = ended(submit(job_of(NULL, "f")))->job->limits;
	ck_assert(last_run()->is_application);
	ck_assert(!limits->has_disk_mb && !limits->has_archive_mb);
	sim_deinit();
}
END_TEST

SUITE_MAIN("applications in the store", s39_only_the_code_of_the_function_gets_it,
	   s39_tasks_and_plain_handlers_stay_programs, s39_it_lasts_as_long_as_hosting,
	   s39_a_version_that_needs_it_never_runs_without_it,
	   s39_the_job_of_a_previous_owner_does_not_get_it,
	   s39_the_checks_of_a_deployment_get_it_for_the_owner,
	   s39_a_scheduled_job_gets_it_with_its_time,
	   s39_the_key_of_the_owner_lowers_limits_and_raises_no_default,
	   s39_a_copy_needs_it_while_it_keeps_the_higher_limit,
	   sizes_are_rounded_to_the_safe_side,
	   s39_a_large_application_avoids_small_workers,
	   s39_a_higher_limit_avoids_old_workers, w10_a_time_zone_avoids_old_workers,
	   s17_only_new_fields_wait_for_the_voters)

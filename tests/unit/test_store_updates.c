/* SPDX-License-Identifier: BSD-2-Clause */
/* Updates and rollbacks, which merge a request with a stored version (S44). */

#include "../sim/store/release_steps.h"

#include "app/store/model/merge.h"

#define STORED (newest()->request)

static struct sim_draft *resetting(const char *field, struct sim_draft *d)
{
	static char *resets[1];

	resets[0] = (char *)field;
	d->rpc.resets = resets;
	d->rpc.n_resets = 1;
	return d;
}

static struct sim_draft *patch_code(const char *source)
{
	struct sim_draft *d = release(source);

	d->request.handler = NULL;
	JSL_STORE_SET(&d->rpc, merge, true);
	return d;
}

static void begin_with_server(void)
{
	struct sim_draft *d;

	begin_with_hosts();
	d = release("good 1");
	d->request.handler = NULL;
	d->request.main = (char *)"Main";
	d->request.health_path = (char *)"/health";
	JSL_STORE_SET(&d->request, server, true);
	JSL_STORE_SET(&d->request, port, 9000);
	JSL_STORE_SET(&d->request, concurrency, 7);
	JSL_STORE_SET(&d->request, access, STORE__ACCESS__ACCESS_PUBLIC);
	d->limits.wall_ms = 1234;
	d->limits.memory_mb = 1000;
	JSL_STORE_SET(&d->limits, higher_memory_mb, true);
	d->request.limits = &d->limits;
	EXPECT(d, OK);
}

static const char *merged_handler(const struct sim_draft *d)
{
	struct jsl_plan plan;

	jsl_merge(&plan, &d->request, &d->rpc, STORED);
	return plan.request.handler;
}

START_TEST(s44_new_code_keeps_the_other_fields)
{
	begin_with_server();
	EXPECT(patch_code("good 2"), OK);
	ck_assert(has_source("good 2"));
	ck_assert(STORED->server && STORED->port == 9000 && STORED->concurrency == 7);
	ck_assert_str_eq(STORED->main, "Main");
	ck_assert_str_eq(STORED->health_path, "/health");
	ck_assert(STORED->limits->wall_ms == 1234 && STORED->limits->higher_memory_mb);
	finish();
}
END_TEST

START_TEST(s44_a_reset_restores_the_default)
{
	begin_with_server();
	EXPECT(resetting("concurrency", patch()), OK);
	ck_assert_uint_eq(endpoint("f")->concurrency, 32);
	EXPECT(resetting("limits.memory_mb", patch()), OK);
	ck_assert(STORED->limits->wall_ms == 1234 && STORED->limits->memory_mb == 0 &&
		  !STORED->limits->higher_memory_mb);
	EXPECT(resetting("limits", patch()), OK);
	ck_assert_ptr_null(STORED->limits);
	EXPECT(resetting("limits.nothing", patch()), BAD_REQUEST);
	EXPECT(resetting("sources", patch()), BAD_REQUEST);
	EXPECT(resetting("main", release("good 2")), BAD_REQUEST);
	finish();
}
END_TEST

START_TEST(s44_settings_and_equal_values_add_no_version)
{
	struct sim_draft *d;

	begin_with_server();
	EXPECT(resetting("access", patch()), OK);
	ck_assert_int_eq(endpoint("f")->access, STORE__ACCESS__ACCESS_KEYS);
	ck_assert_uint_eq(sim.nodes[0].host.started, 1);
	EXPECT(with_value("1", patch()), OK);
	EXPECT(resetting("jdk", patch()), OK);
	d = patch();
	JSL_STORE_SET(&d->request, concurrency, 7);
	EXPECT(d, OK);
	ck_assert_uint_eq(endpoint("f")->version, 1);
	finish();
}
END_TEST

START_TEST(s44_another_entry_point_drops_the_fields_that_do_not_fit)
{
	struct sim_draft *d;

	begin_with_server();
	d = patch();
	d->request.handler = (char *)"Handler";
	EXPECT(d, OK);
	ck_assert(!STORED->server && !STORED->has_port && STORED->main == NULL &&
		  STORED->health_path == NULL);
	ck_assert_uint_eq(STORED->concurrency, 7);
	d = patch();
	d->request.health_path = (char *)"/health";
	EXPECT(d, BAD_REQUEST);
	d = patch();
	JSL_STORE_SET(&d->request, server, true);
	EXPECT(d, OK);
	ck_assert(STORED->server && STORED->handler == NULL);
	EXPECT(resetting("server", patch()), OK);
	ck_assert(!STORED->server && !STORED->has_concurrency);
	finish();
}
END_TEST

START_TEST(s44_the_search_follows_a_renamed_handler)
{
	const char *renamed = "class Other implements HttpHandler";

	begin_with_hosts();
	EXPECT(release("class Handler {}"), OK);
	ck_assert_pstr_eq(
		merged_handler(as(KIND(FIND_HANDLER), patch_code("class Handler{ }"))),
		"Handler");
	ck_assert_ptr_null(merged_handler(as(KIND(FIND_HANDLER), patch_code(renamed))));
	ck_assert_pstr_eq(merged_handler(patch_code(renamed)), "Handler");
	finish();
}
END_TEST

START_TEST(s44_the_search_respects_the_stored_version)
{
	struct sim_draft *d;

	begin_with_hosts();
	EXPECT(sim_draft_task("owner", "f", 2), OK);
	ck_assert_uint_eq(
		sim_await(as(KIND(FIND_HANDLER), patch()), 0)->jobs[0]->job->status,
		JSL_STATUS_OK);
	d = named(KIND(RELEASE), "owner", "f");
	d->request.main = (char *)"Main";
	EXPECT(d, OK);
	EXPECT(as(KIND(FIND_HANDLER), patch_code(SIM_HANDLER)), OK);
	EXPECT(as(KIND(FIND_HANDLER), resetting("main", patch_code(SIM_HANDLER))), OK);
	ck_assert(sim.n_runs == 2 && !sim.runs[0].finds_handler &&
		  sim.runs[1].finds_handler);
	finish();
}
END_TEST

START_TEST(s44_only_the_owner_and_administrators_merge)
{
	begin_with_hosts();
	EXPECT(patch(), NOT_FOUND);
	EXPECT(release("good 1"), OK);
	EXPECT(release("good 2"), OK);
	EXPECT(as(KIND(FIND_HANDLER), sim_draft_release("other", "f", NULL)), FORBIDDEN);
	EXPECT(sim_draft_release("other", "f", NULL), FORBIDDEN);
	EXPECT(sim_draft_release("other", "f", "good 3"), FORBIDDEN);
	EXPECT(sim_draft_rollback("other", "f", 0), FORBIDDEN);
	EXPECT(with_value("1", sim_draft_release(NULL, "f", NULL)), FORBIDDEN);
	EXPECT(as(KIND(SUBMIT), patch()), BAD_REQUEST);
	ck_assert_uint_eq(sim.nodes[0].host.started, 2);
	EXPECT(sim_draft_rollback(NULL, "f", 0), OK);
	finish();
}
END_TEST

START_TEST(s44_a_rollback_copies_a_version_and_keeps_the_variables)
{
	begin_with_hosts();
	EXPECT(release("fussy 1"), OK);
	EXPECT(rollback(0), NOT_FOUND);
	EXPECT(release("good 2"), OK);
	EXPECT(with_value("1", release("good 3")), OK);
	ck_assert_uint_eq(sim_await(rollback(0), 0)->restored, 2);
	ck_assert(has_source("good 2") && endpoint("f")->version == 4);
	ck_assert_str_eq(stored_value(), "1");
	EXPECT(rollback(9), NOT_FOUND);
	EXPECT(rollback(1), DOES_NOT_START);
	EXPECT(forced(rollback(1)), OK);
	ck_assert(has_source("fussy 1") && !STORED->has_force);
	finish();
}
END_TEST

START_TEST(s44_old_code_keeps_its_format)
{
	struct sim_draft *d;
	uint64_t number;

	sim_init(1);
	sim.format = JSL_STORE_FORMAT_0_3;
	start();
	make_key("owner", 10);
	EXPECT(as(KIND(DEPLOY), release("good 1")), OK);
	number = endpoint("f")->number;
	sim.format = JSL_STORE_FORMAT;
	sim.has_hosts = true;
	d = patch();
	JSL_STORE_SET(&d->request, concurrency, 2);
	EXPECT(d, OK);
	ck_assert(newest()->meta->format == 0 && endpoint("f")->placement == number);
	EXPECT(release("good 1"), OK);
	ck_assert_uint_eq(newest()->meta->format, JSL_STORE_FORMAT);
	EXPECT(rollback(1), OK);
	ck_assert(newest()->meta->format == 0 && endpoint("f")->version == 4);
	EXPECT(patch_code("good 2"), OK);
	ck_assert_uint_eq(newest()->meta->format, JSL_STORE_FORMAT);
	finish();
}
END_TEST

START_TEST(s44_a_previous_owners_code_gets_no_variables)
{
	begin_with_hosts();
	EXPECT(sim_draft_release("other", "f", "fussy 1"), OK);
	EXPECT(sim_draft_alias("other", "f", "prod", 1), OK);
	EXPECT(sim_draft_transfer("f", "owner"), OK);
	EXPECT(with_value("1", release("good 2")), OK);
	EXPECT(rollback(0), FORBIDDEN);
	finish();
}
END_TEST

SUITE_MAIN("updates", s44_new_code_keeps_the_other_fields,
	   s44_a_reset_restores_the_default, s44_settings_and_equal_values_add_no_version,
	   s44_another_entry_point_drops_the_fields_that_do_not_fit,
	   s44_the_search_follows_a_renamed_handler,
	   s44_the_search_respects_the_stored_version,
	   s44_only_the_owner_and_administrators_merge,
	   s44_a_rollback_copies_a_version_and_keeps_the_variables,
	   s44_old_code_keeps_its_format, s44_a_previous_owners_code_gets_no_variables)

/* SPDX-License-Identifier: BSD-2-Clause */
/* Handlers, access and privacy in the store (S24, S25, W10). */

#include "../sim/store/function_steps.h"

#include "app/store/model/plan.h"

#define ACCESS(name) STORE__ACCESS__ACCESS_##name

static struct sim_draft *with_access(struct sim_draft *d, Store__Access access)
{
	JSL_STORE_SET(&d->request, access, access);
	return d;
}

static struct sim_draft *keyless_call(const char *function)
{
	struct sim_draft *d = job_of(NULL, function);

	d->rpc.kind = KIND(CALL);
	d->rpc.name = (char *)function;
	d->rpc.has_api_key_hash = true;
	return d;
}

/* ---- settings ---- */

START_TEST(s24_settings_outlive_versions_and_restarts)
{
	struct sim_draft *d;
	const Store__RpcReply *a;

	begin();
	EXPECT(with_access(named(KIND(DEPLOY), NULL, "f"), ACCESS(OWNER)), OK);
	d = only_settings(NULL, "f");
	JSL_STORE_SET(&d->request, is_private, true);
	a = sim_await(d, 0);
	ck_assert(!a->created && a->functions[0]->version->version == 1);
	d = named(KIND(PUT_FUNCTION), NULL, "f");
	d->request.label = (char *)"second";
	ck_assert(sim_await(d, 0)->created);
	for (size_t i = 0; i < VOTERS; i++)
		while (sim.nodes[i].disk.snapshot.at.index < 5)
			run(NULL, "1 1 x");
	restart_all();
	ck_assert(endpoint("f")->version == 2 && endpoint("f")->is_private);
	ck_assert_int_eq(endpoint("f")->access, ACCESS(OWNER));
	ck_assert(jsl_catalog_find(sim_catalog(&sim.nodes[PEERS]), "f", 1)->is_private);
	sim_deinit();
}
END_TEST

START_TEST(s24_settings_end_with_their_function)
{
	begin();
	EXPECT(with_access(only_settings(NULL, "f"), ACCESS(PUBLIC)), NOT_FOUND);
	EXPECT(with_access(named(KIND(DEPLOY), NULL, "f"), ACCESS(PUBLIC)), OK);
	EXPECT(named(KIND(DELETE_FUNCTION), NULL, "f"), OK);
	EXPECT(named(KIND(PUT_FUNCTION), NULL, "f"), OK);
	ck_assert_int_eq(endpoint("f")->access, ACCESS(KEYS));
	sim_deinit();
}
END_TEST

START_TEST(s24_a_copy_is_never_more_open)
{
	begin();
	EXPECT(with_access(named(KIND(DEPLOY), NULL, "closed"), ACCESS(OWNER)), OK);
	EXPECT(with_access(named(KIND(DEPLOY), NULL, "open"), ACCESS(PUBLIC)), OK);
	EXPECT(copy_of(NULL, "closed", "a"), OK);
	EXPECT(copy_of(NULL, "open", "b"), OK);
	ck_assert_int_eq(endpoint("a")->access, ACCESS(OWNER));
	ck_assert_int_eq(endpoint("b")->access, ACCESS(KEYS));
	sim_deinit();
}
END_TEST

START_TEST(s24_only_the_owner_uses_a_closed_function)
{
	struct sim_draft *d;

	begin_with_keys();
	EXPECT(with_access(named(KIND(DEPLOY), "owner", "f"), ACCESS(OWNER)), OK);
	EXPECT(job_of("other", "f"), FORBIDDEN);
	d = job_of("other", "f");
	d->rpc.kind = KIND(CALL);
	EXPECT(d, FORBIDDEN);
	EXPECT(copy_of("other", "f", "g"), FORBIDDEN);
	EXPECT(with_access(only_settings("other", "f"), ACCESS(KEYS)), FORBIDDEN);
	EXPECT(job_of("owner", "f"), OK);
	EXPECT(job_of(NULL, "f"), OK);
	sim_deinit();
}
END_TEST

START_TEST(s24_public_and_minimums_last_as_long_as_hosting)
{
	struct sim_draft *d;

	begin_with_keys();
	EXPECT(with_access(sim_draft_handler("owner", "f"), ACCESS(PUBLIC)), FORBIDDEN);
	d = sim_draft_handler("owner", "f");
	JSL_STORE_SET(&d->request, min_instances, 2);
	EXPECT(d, FORBIDDEN);
	set_hosting("owner", true);
	d = with_access(sim_draft_handler("owner", "f"), ACCESS(PUBLIC));
	JSL_STORE_SET(&d->request, min_instances, 2);
	EXPECT(d, OK);
	for (int hosting = 0; hosting < 2; hosting++) {
		set_hosting("owner", hosting);
		ck_assert_uint_eq(endpoint("f")->min_instances, hosting ? 2 : 0);
		ck_assert_int_eq(endpoint("f")->access,
				 hosting ? ACCESS(PUBLIC) : ACCESS(KEYS));
		ck_assert_int_eq(sim_await(keyless_call("f"), 0)->code,
				 hosting ? CODE(OK) : CODE(NO_KEY));
	}
	EXPECT(named(KIND(DELETE_KEY), NULL, "owner"), OK);
	ck_assert(endpoint("f")->access == ACCESS(KEYS) &&
		  endpoint("f")->min_instances == 0);
	EXPECT(keyless_call("f"), NO_KEY);
	sim_deinit();
}
END_TEST

static struct sim_draft *server_of(const char *key, const char *name)
{
	struct sim_draft *d = sim_draft_handler(key, name);

	d->request.handler = NULL;
	JSL_STORE_SET(&d->request, server, true);
	return d;
}

START_TEST(w13_a_server_has_instances_as_long_as_hosting)
{
	begin_with_keys();
	EXPECT(server_of("owner", "f"), FORBIDDEN);
	set_hosting("owner", true);
	EXPECT(server_of("owner", "f"), OK);
	ck_assert(endpoint("f")->is_private && endpoint("f")->concurrency == 32);
	for (int hosting = 0; hosting < 2; hosting++) {
		set_hosting("owner", hosting);
		ck_assert(endpoint("f")->server);
		ck_assert_int_eq(endpoint("f")->kind,
				 hosting ? STORE__ENDPOINT__KIND__HANDLER
					 : STORE__ENDPOINT__KIND__PROGRAM);
		ck_assert_int_eq(sim_await(job_of(NULL, "f"), 0)->code,
				 hosting ? CODE(OK) : CODE(FORBIDDEN));
	}
	EXPECT(copy_of("owner", "f", "copy"), OK);
	ck_assert(endpoint("copy")->server);
	sim_deinit();
}
END_TEST

/* A gateway that has lost its link may still have an endpoint without the hash. */
START_TEST(w31_an_older_gateway_gets_no_function_with_a_password)
{
	struct sim_node *gateway = &sim.nodes[PEERS];
	struct sim_draft *d;

	begin();
	EXPECT(with_access(named(KIND(DEPLOY), NULL, "open"), ACCESS(PUBLIC)), OK);
	d = with_access(named(KIND(DEPLOY), NULL, "f"), ACCESS(PUBLIC));
	JSL_STORE_SET(&d->request, password_hash,
		      ((ProtobufCBinaryData){1, (uint8_t *)"x"}));
	EXPECT(d, OK);
	EXPECT(keyless_call("f"), OK);
	sim_crash(gateway);
	gateway->omits_format = true;
	sim_start(gateway);
	PASS(3000);
	EXPECT(keyless_call("open"), OK);
	EXPECT(keyless_call("f"), FORBIDDEN);
	ck_assert_ptr_nonnull(jsl_catalog_find(sim_catalog(gateway), "open", 0));
	ck_assert_ptr_null(jsl_catalog_find(sim_catalog(gateway), "f", 0));
	sim_deinit();
}
END_TEST

START_TEST(s24_a_caller_without_a_key_only_calls_public_functions)
{
	static const Store__RpcRequest__Kind others[] = {
		KIND(SUBMIT),	   KIND(LIST),	KIND(FUNCTIONS),
		KIND(DEPLOY),	   KIND(KEYS),	KIND(DELETE_FUNCTION),
		KIND(TRY_HANDLER), KIND(BACKUP)};
	struct sim_draft *d;

	begin_with_keys();
	set_hosting("owner", true);
	EXPECT(with_access(named(KIND(DEPLOY), "owner", "open"), ACCESS(PUBLIC)), OK);
	EXPECT(named(KIND(PUT_FUNCTION), "owner", "closed"), OK);
	EXPECT(keyless_call("open"), OK);
	ck_assert_uint_eq(
		sim_await(sim_draft(KIND(ABOUT), "owner"), 0)->keys[0]->this_minute, 1);
	EXPECT(keyless_call("closed"), NO_KEY);
	d = keyless_call("open");
	d->request.function = (char *)"closed";
	EXPECT(d, BAD_REQUEST);
	d = keyless_call("open");
	d->request.main = (char *)"Other";
	EXPECT(d, FORBIDDEN);
	for (size_t i = 0; i < sizeof(others) / sizeof(others[0]); i++) {
		d = keyless_call("open");
		d->rpc.kind = others[i];
		EXPECT(d, NO_KEY);
	}
	sim_deinit();
}
END_TEST

/* ---- privacy ---- */

START_TEST(s25_others_give_only_the_input_and_the_time)
{
	struct sim_draft *d;

	begin_with_keys();
	EXPECT(sim_draft_handler("owner", "f"), OK);
	d = job_of("other", "f");
	d->request.label = (char *)"mine";
	d->limits.queue_wait_ms = 5000;
	JSL_STORE_SET(&d->request, priority, 1);
	JSL_STORE_SET(&d->request, delay_ms, 1);
	JSL_STORE_SET(&d->request, keep_ms, 1000);
	EXPECT(d, OK);
	for (int i = 0; i < 8; i++) {
		d = sim_draft_job(i % 2 == 0 ? "other" : "owner",
				  i / 2 == 0 ? "plain" : NULL, "1 1 x");
		d->request.function = (char *)"f";
		d->request.jdk = i / 2 == 1 ? (char *)"25" : NULL;
		d->limits.memory_mb = i / 2 == 2 ? 64 : 0;
		if (i / 2 == 3)
			sim_add_case(d, "1 1 x", NULL);
		ck_assert_int_eq(sim_await(d, 0)->code,
				 i % 2 == 0 ? CODE(FORBIDDEN) : CODE(OK));
	}
	sim_deinit();
}
END_TEST

START_TEST(s25_others_get_only_the_answer)
{
	const struct jsl_result *r;

	begin_with_keys();
	EXPECT(sim_draft_handler("owner", "f"), OK);
	r = sim_result(ended(submit(job_of("owner", "f")))->whole);
	ck_assert(r->output.len > 0 && r->error_output.len > 0 && r->detail[0] != '\0');
	r = sim_result(ended(submit(job_of("other", "f")))->whole);
	ck_assert(r->output.len == 0 && r->error_output.len == 0 && r->detail[0] == '\0');
	ck_assert(r->returned.len > 0 && r->http_status == 200);
	r = sim_result(sim_await(sim_draft(KIND(LIST), "other"), 0)->jobs[0]->whole);
	ck_assert_str_eq(r->detail, "");
	sim_deinit();
}
END_TEST

START_TEST(s25_others_get_no_live_output)
{
	begin_with_keys();
	EXPECT(sim_draft_handler("owner", "f"), OK);
	for (int is_owner = 0; is_owner < 2; is_owner++) {
		const char *key = is_owner ? "owner" : "other";
		struct jsl_queue_id id = submit(job_of(key, "f"));
		const Store__RpcReply *a;
		struct sim_draft *d;
		uint64_t started;

		PASS(400);
		started = look(id, 0)->job->started;
		d = about(KIND(WATCH), key, id);
		d->cursor.started = started;
		ck_assert_int_eq(sim_await(d, 0)->output != NULL, is_owner);
		a = sim_await(about(KIND(CANCEL), key, id), 0);
		ck_assert_int_eq(sim_result(a->jobs[0]->whole)->output.len > 0, is_owner);
	}
	sim_deinit();
}
END_TEST

/* ---- handlers ---- */

START_TEST(the_handler_belongs_to_its_sources)
{
	struct sim_draft *d;

	begin();
	d = sim_draft_handler(NULL, "f");
	JSL_STORE_SET(&d->request, concurrency, 7);
	EXPECT(d, OK);
	EXPECT(copy_of(NULL, "f", "same"), OK);
	ck_assert_int_eq(endpoint("same")->kind, STORE__ENDPOINT__KIND__HANDLER);
	ck_assert_uint_eq(endpoint("same")->concurrency, 7);
	d = named(KIND(PUT_FUNCTION), NULL, "program");
	d->request.function = (char *)"f";
	EXPECT(d, OK);
	ck_assert_int_eq(endpoint("program")->kind, STORE__ENDPOINT__KIND__PROGRAM);
	sim_deinit();
}
END_TEST

START_TEST(refuses_fields_that_would_not_count)
{
	struct sim_draft *d;

	begin();
	d = named(KIND(DEPLOY), NULL, "f");
	JSL_STORE_SET(&d->request, concurrency, 2);
	EXPECT(d, BAD_REQUEST);
	d = sim_draft_handler(NULL, "f");
	JSL_STORE_SET(&d->request, min_instances, 9);
	EXPECT(d, BAD_REQUEST);
	d = sim_draft_handler(NULL, "f");
	JSL_STORE_SET(&d->request, is_private, false);
	EXPECT(d, BAD_REQUEST);
	d = sim_draft_handler(NULL, "f");
	d->rpc.kind = KIND(SUBMIT);
	EXPECT(d, BAD_REQUEST);
	sim_deinit();
}
END_TEST

START_TEST(w10_new_fields_wait_for_the_last_voter)
{
	struct sim_draft *d;

	sim_init(1);
	sim.format = JSL_STORE_FORMAT_0_2;
	start();
	EXPECT(sim_draft_handler(NULL, "f"), UPGRADING);
	EXPECT(with_access(named(KIND(DEPLOY), NULL, "f"), ACCESS(OWNER)), UPGRADING);
	d = sim_draft_key("k");
	d->rpc.kind = KIND(PUT_KEY_WITH_HOSTING);
	JSL_STORE_SET(&d->key, calls, 1);
	EXPECT(d, UPGRADING);
	EXPECT(named(KIND(PUT_FUNCTION), NULL, "f"), OK);
	ck_assert_int_eq(endpoint("f")->kind, STORE__ENDPOINT__KIND__PROGRAM);
	sim.format = JSL_STORE_FORMAT;
	EXPECT(sim_draft_handler(NULL, "f"), OK);
	sim_deinit();
}
END_TEST

/* The simulator fails if the old worker gets the run of a handler. */
START_TEST(w10_only_workers_with_the_feature_run_handlers)
{
	sim_init(1);
	sim.nodes[PEERS - 1].is_old = true;
	start();
	EXPECT(sim_draft_handler(NULL, "f"), OK);
	run_everywhere("f");
	sim_deinit();
}
END_TEST

START_TEST(w10_a_search_needs_a_worker_with_the_feature)
{
	struct sim_draft *d;

	sim_init(1);
	for (size_t i = 0; i < PEERS; i++)
		sim.nodes[i].is_old = true;
	start();
	d = sim_draft_job(NULL, SIM_HANDLER, "1 1 x");
	d->rpc.kind = KIND(FIND_HANDLER);
	EXPECT(d, UPGRADING);
	sim_deinit();
}
END_TEST

START_TEST(w10_a_gateway_of_0_2_stores_no_handler_as_a_program)
{
	begin();
	for (int is_handler = 0; is_handler < 2; is_handler++) {
		struct sim_draft *d = sim_draft_job(
			NULL, is_handler ? SIM_HANDLER : "plain HttpHandler", "1 1 x");

		d->rpc.kind = KIND(CALL);
		JSL_STORE_SET(&d->rpc, compile_only, true);
		ck_assert_int_eq(sim_await(d, 0)->code,
				 is_handler ? CODE(BAD_REQUEST) : CODE(OK));
	}
	sim_deinit();
}
END_TEST

START_TEST(w10_only_sources_that_name_the_interface_may_be_handlers)
{
	static const struct {
		const char *source;
		bool may;
	} rows[] = {
		{"class A implements HttpHandler", true},
		{"HttHttpHandler", true},
		{"\\u0048ttpHand\\uuu006Cer", true},
		{"HttpHand\\u006c\\u0065\\u0072", true},
		{"HttpHandle", false},
		{"HttpHandle\\u007", false},
		{"HttpHandle\\u0172", false},
		{"String s = \"\\u00e9\\\\\";", false},
	};

	sim_init(1);
	for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
		Store__Request *r = &sim_draft_job(NULL, rows[i].source, NULL)->request;

		ck_assert_msg(jsl_plan_may_be_handler(r) == rows[i].may, "%s",
			      rows[i].source);
		r->main = (char *)"A";
		ck_assert(!jsl_plan_may_be_handler(r));
	}
	sim_deinit();
}
END_TEST

SUITE_MAIN("functions in the store", s24_settings_outlive_versions_and_restarts,
	   s24_settings_end_with_their_function, s24_a_copy_is_never_more_open,
	   s24_only_the_owner_uses_a_closed_function,
	   s24_public_and_minimums_last_as_long_as_hosting,
	   w13_a_server_has_instances_as_long_as_hosting,
	   s24_a_caller_without_a_key_only_calls_public_functions,
	   w31_an_older_gateway_gets_no_function_with_a_password,
	   s25_others_give_only_the_input_and_the_time, s25_others_get_only_the_answer,
	   s25_others_get_no_live_output, the_handler_belongs_to_its_sources,
	   refuses_fields_that_would_not_count, w10_new_fields_wait_for_the_last_voter,
	   w10_only_workers_with_the_feature_run_handlers,
	   w10_a_search_needs_a_worker_with_the_feature,
	   w10_a_gateway_of_0_2_stores_no_handler_as_a_program,
	   w10_only_sources_that_name_the_interface_may_be_handlers)

/* SPDX-License-Identifier: BSD-2-Clause */
/* Secrets, filters, the bounds of keys and reserved names, in the cluster of sim.h. */

#include "../sim/store/steps.h"

#include "app/store/leader/store_int.h"
#include "app/store/objects/versions.h"
#include "base/util.h"

#define DAY_MS 86400000
#define MB     (1u << 20)

static struct sim_node *const first = &sim.nodes[PEERS], *const second = first + 1;

static void begin_with(uint64_t max_bytes, uint32_t format)
{
	sim_init(1);
	sim.max_bytes = max_bytes;
	sim.format = format;
	start();
	make_key("a", 10);
	make_key("b", 10);
}

static void begin_with_keys(void)
{
	begin_with(256 * MB, JSL_STORE_FORMAT);
}

/* Makes the request of @d larger by @bytes. */
static struct sim_draft *padded(struct sim_draft *d, size_t bytes)
{
	static uint8_t zeros[4 * MB];

	JSL_STORE_SET(&d->request, input, ((ProtobufCBinaryData){bytes, zeros}));
	return d;
}

static struct sim_draft *delayed(const char *key, uint32_t ms)
{
	struct sim_draft *d = sim_draft_job(key, "plain", "1 1 x");

	JSL_STORE_SET(&d->request, delay_ms, ms);
	return d;
}

static struct sim_draft *function(const char *key, const char *name, size_t bytes)
{
	return padded(named(KIND(PUT_FUNCTION), key, name), bytes);
}

static struct sim_draft *with_rooms(const char *name, uint32_t mb)
{
	struct sim_draft *d = sim_draft_key(name);

	d->rpc.kind = KIND(PUT_KEY_WITH_ROOM);
	JSL_STORE_SET(&d->key, jobs_mb, mb);
	JSL_STORE_SET(&d->key, functions_mb, mb);
	return d;
}

static const Store__RpcReply *expect_quota(struct sim_draft *d, const char *quota)
{
	const Store__RpcReply *a = sim_await(d, MS(1000));

	ck_assert_int_eq(a->code, CODE(QUOTA));
	ck_assert_str_eq(a->quota, quota);
	return a;
}

static const Store__ApiKeyView *usage(const char *key)
{
	return sim_await(sim_draft(KIND(ABOUT), key), 0)->keys[0];
}

/* The replies to RPCs that are open at the same time. */
struct tally {
	size_t codes[CODE(AMBIGUOUS) + 1];
	char quota[16];
};

static void tally(void *arg, const Store__RpcReply *a)
{
	struct tally *t = arg;

	t->codes[a->code]++;
	if (a->quota != NULL)
		snprintf(t->quota, sizeof(t->quota), "%s", a->quota);
}

static void restart_from_snapshot(void)
{
	uint64_t loads = sim.loads;

	for (int i = 0; i < 20; i++)
		ended(run(NULL, "1 1 x"));
	PASS(1000);
	restart_all();
	ck_assert_uint_gt(sim.loads, loads);
}

/* ---- secrets ---- */

static struct sim_draft *new_secret(const char *name, const char *secret)
{
	struct sim_draft *d = sim_draft_key(secret);

	d->rpc.kind = KIND(NEW_SECRET);
	d->key.name = (char *)name;
	return d;
}

static bool knows(const struct sim_node *gateway, const char *secret)
{
	return jsl_store_client_api_key(gateway->store_client,
					sim_draft_key(secret)->secret) != NULL;
}

static bool has_all_keys(const struct sim_node *gateway)
{
	return jsl_store_client_has_all_keys(gateway->store_client,
					     sim_time(gateway).now_us);
}

START_TEST(s14_a_new_secret_replaces_the_old_one_everywhere)
{
	struct tally reader = {0};
	struct jsl_queue_id id;

	begin_with_keys();
	id = submit(delayed("a", DAY_MS));
	sim_send(first, about(KIND(JOB), "a", id), MS(600000), tally, &reader);
	PASS(100);
	second->paused_until = sim.now + MS(300);
	EXPECT(new_secret("a", "new"), OK);
	ck_assert(knows(second, "new") && !knows(second, "a") && !knows(first, "a"));
	ck_assert_uint_eq(reader.codes[CODE(NO_KEY)], 1);
	restart_from_snapshot();
	EXPECT(about(KIND(JOB), "a", id), NO_KEY);
	ck_assert_int_eq(sim_await(about(KIND(JOB), "new", id), 0)->jobs[0]->job->status,
			 JSL_STORE_WAITING);
	EXPECT(new_secret("nobody", "other"), NOT_FOUND);
	sim_deinit();
}
END_TEST

/* The leader dies between the commit and the reply. */
START_TEST(s1_a_repeated_new_secret_works)
{
	struct tally admin = {0};

	begin_with_keys();
	second->paused_until = sim.now + MS(600);
	sim_send(first, new_secret("a", "new"), 0, tally, &admin);
	PASS(300);
	ck_assert(knows(first, "new") && admin.codes[CODE(OK)] == 0);
	sim_crash(sim_leader());
	PASS(8000);
	ck_assert_uint_eq(admin.codes[CODE(OK)], 1);
	ck_assert(knows(first, "new") && knows(second, "new"));
	sim_deinit();
}
END_TEST

/* The second gateway stalls. Later its probes take longer than their lease. */
START_TEST(s14_a_gateway_that_may_lack_a_key_knows_it)
{
	begin_with_keys();
	ck_assert(has_all_keys(second));
	second->paused_until = sim.now + MS(2500);
	make_key("c", 1);
	ck_assert(!knows(second, "c") && !has_all_keys(second));
	PASS(1000);
	ck_assert(knows(second, "c") && has_all_keys(second));
	sim.service_us = MS(1500);
	PASS(3000);
	for (int i = 0; i < 50; i++) {
		ck_assert(!has_all_keys(second));
		PASS(100);
	}
	sim_deinit();
}
END_TEST

START_TEST(s17_secrets_rooms_and_names_wait_for_the_last_voter)
{
	begin_with(256 * MB, JSL_STORE_FORMAT_0_2);
	EXPECT(new_secret("a", "new"), TOO_OLD);
	EXPECT(with_rooms("a", 1), TOO_OLD);
	EXPECT(function("a", "f", 0), OK);
	EXPECT(named(KIND(DELETE_FUNCTION), "a", "f"), OK);
	EXPECT(function("b", "f", 0), OK);
	sim_deinit();

	begin();
	ck_assert_uint_eq(sim_await(with_rooms("first", 3), 0)->keys[0]->key->jobs_mb, 3);
	sim_deinit();
}
END_TEST

/* ---- prefixes and filters ---- */

static const Store__RpcReply *find(const char *key, struct jsl_queue_id id,
				   uint32_t digits)
{
	struct sim_draft *d = about(KIND(FIND), key, id);

	JSL_STORE_SET(&d->rpc, digits, digits);
	return sim_await(d, 0);
}

START_TEST(s13_a_prefix_counts_among_the_jobs_of_the_caller)
{
	static const struct jsl_queue_id ids[] = {
		{{0xab, 0xcd, 0x12}}, {{0xab, 0xcd, 0x23}}, {{0xab, 0xcd, 0x14}}};

	begin_with_keys();
	for (size_t i = 0; i < JSL_COUNT(ids); i++) {
		struct sim_draft *d = delayed(i < 2 ? "a" : "b", DAY_MS);

		memcpy(d->id, &ids[i], sizeof(d->id));
		submit(d);
	}
	ck_assert_int_eq(find("a", ids[0], 3)->code, CODE(BAD_REQUEST));
	ck_assert_int_eq(find("a", ids[0], 4)->code, CODE(AMBIGUOUS));
	ck_assert_int_eq(find(NULL, ids[0], 5)->code, CODE(AMBIGUOUS));
	ck_assert_int_eq(find("a", ids[2], 6)->code, CODE(NOT_FOUND));
	ck_assert(memcmp(find("a", ids[2], 5)->id.data, &ids[0], sizeof(ids[0])) == 0);
	ck_assert(memcmp(find("b", ids[0], 4)->id.data, &ids[2], sizeof(ids[0])) == 0);
	sim_deinit();
}
END_TEST

START_TEST(s2_a_filter_cancels_a_page_of_own_jobs)
{
	struct jsl_queue_id running, foreign;
	const Store__RpcReply *a;
	struct sim_draft *d;

	begin_with_keys();
	running = run("a", "8000 8 x");
	foreign = submit(delayed("b", DAY_MS));
	for (int i = 0; i < JSL_STORE_LIST_MAX; i++)
		sim_send(first, delayed("a", DAY_MS), 0, ignore, NULL);
	PASS(3500);
	a = sim_await(d = sim_draft(KIND(CANCEL_MANY), "a"), 0);
	ck_assert(a->cancelled == JSL_STORE_LIST_MAX && a->has_next);
	JSL_STORE_SET(&d->rpc, before, a->next);
	a = sim_await(d, 0);
	ck_assert(a->cancelled == 1 && !a->has_next);
	ck_assert_uint_eq(sim_result(look(running, 0)->whole)->output.len, 6);
	ck_assert_int_eq(look(foreign, 0)->job->status, JSL_STORE_WAITING);
	sim_deinit();
}
END_TEST

/* ---- bounds ---- */

START_TEST(s14_retry_after_is_the_end_of_a_delay)
{
	struct sim_draft *d;

	begin_with_keys();
	for (uint32_t s = 100; s <= 300; s += 100)
		submit(delayed("a", s * 1000));
	d = sim_draft_key("a");
	JSL_STORE_SET(&d->key, waiting, 2);
	JSL_STORE_SET(&d->key, per_minute, 3);
	EXPECT(d, OK);
	ck_assert_uint_eq(expect_quota(delayed("a", 0), "waiting")->retry_after_s, 200);
	PASS(199000);
	expect_quota(delayed("a", 0), "waiting");
	PASS(1000);
	submit(delayed("a", 0));
	sim_deinit();
}
END_TEST

START_TEST(s22_a_key_fills_only_its_own_rooms)
{
	begin_with(MB, JSL_STORE_FORMAT);
	submit(padded(delayed("a", 200000), 60000));
	submit(padded(delayed("a", 100000), 60000));
	ck_assert_uint_eq(expect_quota(delayed("a", 0), "jobs_mb")->retry_after_s, 100);
	EXPECT(function("a", "f", 30000), OK);
	expect_quota(function("a", "g", 1000), "functions_mb");
	EXPECT(function("a", "f", 30000), OK); /* it stores nothing */
	submit(padded(delayed("b", DAY_MS), 120000));
	EXPECT(function("b", "h", 30000), OK);
	EXPECT(with_rooms("a", 1), OK);
	EXPECT(function("a", "g", 1000), OK);
	submit(padded(delayed("a", DAY_MS), 60000));
	EXPECT(with_rooms("a", 0), OK);
	ck_assert(usage("a")->functions == 2 && usage("a")->jobs == 3);
	sim_deinit();
}
END_TEST

static void fill_catalog(const char *key)
{
	char name[16];

	for (int i = 0; i < 200; i++) {
		snprintf(name, sizeof(name), "%d", i);
		if (sim_await(function(key, name, 0), 0)->code == CODE(FULL))
			return;
	}
	ck_abort_msg("the functions have no bound");
}

static void resize(uint64_t max_bytes)
{
	sim.max_bytes = max_bytes;
	restart_all();
}

START_TEST(s22_administrators_have_a_reserve)
{
	begin_with(400000, JSL_STORE_FORMAT);
	EXPECT(with_rooms("a", 1), OK);
	fill_catalog("a");
	while (sim_await(delayed("a", DAY_MS), 0)->code == CODE(OK))
		continue;
	make_key("c", 1);
	submit(padded(delayed(NULL, DAY_MS), 20000));
	sim_deinit();

	/* The key has more than the whole pool, as it may after an upgrade. */
	begin_with(400000, JSL_STORE_FORMAT);
	EXPECT(with_rooms("a", 1), OK);
	fill_catalog("a");
	resize(280000);
	make_key("c", 1);
	sim_deinit();
}
END_TEST

/* By the shares alone, b would lose its results first. */
START_TEST(s22_a_key_loses_its_own_results_first)
{
	struct jsl_queue_id modest, oldest;

	begin_with(400000, JSL_STORE_FORMAT);
	make_key("a", 1000);
	ended(modest = run("b", "1 20000 x"));
	ended(oldest = run("a", "1 20000 x"));
	for (int i = 0; i < 20; i++)
		ended(run("a", "1 20000 x"));
	EXPECT(about(KIND(JOB), NULL, oldest), NOT_FOUND);
	look(modest, 0);
	sim_deinit();
}
END_TEST

START_TEST(s22_a_deleted_function_counts_only_while_own_jobs_use_it)
{
	static const char *const users[] = {"a", "b"};
	struct jsl_queue_id ids[2];

	begin_with_keys();
	EXPECT(function("a", "f", 10000), OK);
	for (size_t i = 0; i < 2; i++) {
		struct sim_draft *d = delayed(users[i], DAY_MS);

		d->request.function = (char *)"f";
		ids[i] = submit(d);
	}
	EXPECT(named(KIND(DELETE_FUNCTION), "a", "f"), OK);
	restart_from_snapshot();
	ck_assert(usage("a")->functions == 0 && usage("a")->function_bytes > 20000);
	EXPECT(about(KIND(CANCEL), NULL, ids[0]), OK);
	ck_assert_uint_eq(usage("a")->function_bytes, jsl_state_version_cost(0));
	sim_deinit();
}
END_TEST

static struct sim_draft *large_call(const char *key)
{
	struct sim_draft *d = padded(sim_draft_job(key, "plain", NULL), 3 * MB);

	d->rpc.kind = KIND(CALL);
	return d;
}

START_TEST(s22_the_calls_of_a_key_have_a_bound)
{
	struct tally a = {0}, b = {0};

	begin_with_keys();
	occupy(ALL_SLOTS);
	for (int i = 0; i < 12; i++)
		sim_send(first, large_call("a"), 0, tally, &a);
	sim_send(first, large_call("b"), 0, tally, &b);
	PASS(1000);
	ck_assert(a.codes[CODE(QUOTA)] == 2 && b.quota[0] == '\0');
	ck_assert_str_eq(a.quota, "calls");
	sim_deinit();
}
END_TEST

START_TEST(s22_the_waiting_rpcs_of_a_key_have_a_bound)
{
	struct tally readers = {0};
	struct jsl_queue_id id;

	begin();
	EXPECT(sim_draft_key("a"), OK);
	id = submit(delayed("a", DAY_MS));
	for (int round = 1; round <= 2; round++) {
		for (int i = 0; i < 1101; i++)
			sim_send(first + i % 2, about(KIND(JOB), "a", id), MS(2000),
				 tally, &readers);
		PASS(1000);
		EXPECT(about(KIND(JOB), "a", id), OK);
		PASS(2000);
		ck_assert_uint_eq(readers.codes[CODE(QUOTA)], round);
	}
	ck_assert_str_eq(readers.quota, "open");
	sim_deinit();
}
END_TEST

START_TEST(s22_the_backlog_of_a_key_has_a_bound)
{
	struct tally a = {0};

	begin_with_keys();
	for (size_t i = 0; i < VOTERS; i++)
		sim.nodes[i].disk.idle_at = sim.now + MS(300);
	for (int i = 0; i < 7; i++)
		sim_send(first, padded(delayed("a", DAY_MS), 4 * MB), 0, tally, &a);
	submit(delayed("b", DAY_MS));
	ck_assert(a.codes[CODE(OK)] == 4 && a.codes[CODE(QUOTA)] == 3);
	ck_assert_str_eq(a.quota, "backlog");
	sim_deinit();
}
END_TEST

START_TEST(s22_owners_take_turns_in_the_window)
{
	struct jsl_queue_id id;
	struct tally a = {0};

	begin_with_keys();
	ended(id = run("a", "1 500000 x"));
	first->paused_until = sim.now + MS(100);
	for (int i = 0; i < 40; i++)
		sim_send(first, about(KIND(JOB), "a", id), 0, tally, &a);
	EXPECT(sim_draft(KIND(LIST), "b"), OK);
	ck_assert_uint_lt(a.codes[CODE(OK)], 20);
	PASS(1000);
	ck_assert_uint_eq(a.codes[CODE(OK)], 40);
	sim_deinit();
}
END_TEST

/* ---- reserved names ---- */

static const Store__Version *store_f(const char *key, size_t bytes)
{
	const Store__RpcReply *a = sim_await(function(key, "f", bytes), 0);

	ck_assert_int_eq(a->code, CODE(OK));
	return a->functions[0]->version;
}

static void delete_f(void)
{
	EXPECT(named(KIND(DELETE_FUNCTION), NULL, "f"), OK);
}

/* Lets store time pass at once. */
static void skip_ms(uint64_t ms)
{
	sim_leader()->store->outbox.zero_ms -= ms;
	sim_arm(sim_leader());
	PASS(100);
}

START_TEST(s23_a_deleted_name_stays_with_its_owner_for_seven_days)
{
	begin_with_keys();
	store_f("a", 1);
	store_f("a", 2);
	delete_f();
	restart_from_snapshot();
	EXPECT(named(KIND(FUNCTIONS), "a", "f"), NOT_FOUND);
	EXPECT(function("b", "f", 1), FORBIDDEN);
	ck_assert_uint_eq(store_f("a", 2)->version, 3);
	delete_f();
	skip_ms(JSL_STATE_RESERVED_MS - 2000);
	EXPECT(function("b", "f", 1), FORBIDDEN);
	PASS(2000);
	ck_assert_uint_eq(store_f("b", 1)->version, 1);
	ck_assert_uint_eq(usage("a")->function_bytes, 0);
	sim_deinit();
}
END_TEST

START_TEST(s23_an_administrator_takes_over_a_name_with_a_new_version)
{
	begin_with_keys();
	store_f("a", 1);
	delete_f();
	EXPECT(named(KIND(DELETE_KEY), NULL, "a"), OK);
	make_key("a", 1);
	EXPECT(function("a", "f", 1), FORBIDDEN);
	ck_assert_uint_eq(store_f(NULL, 1)->version, 2);
	ck_assert_uint_eq(store_f(NULL, 1)->owner, JSL_STATE_ADMIN);
	jsl_store_check(sim_leader()->store);
	sim_deinit();
}
END_TEST

SUITE_MAIN("keys in the store", s14_a_new_secret_replaces_the_old_one_everywhere,
	   s1_a_repeated_new_secret_works, s14_a_gateway_that_may_lack_a_key_knows_it,
	   s17_secrets_rooms_and_names_wait_for_the_last_voter,
	   s13_a_prefix_counts_among_the_jobs_of_the_caller,
	   s2_a_filter_cancels_a_page_of_own_jobs, s14_retry_after_is_the_end_of_a_delay,
	   s22_a_key_fills_only_its_own_rooms, s22_administrators_have_a_reserve,
	   s22_a_key_loses_its_own_results_first,
	   s22_a_deleted_function_counts_only_while_own_jobs_use_it,
	   s22_the_calls_of_a_key_have_a_bound,
	   s22_the_waiting_rpcs_of_a_key_have_a_bound,
	   s22_the_backlog_of_a_key_has_a_bound, s22_owners_take_turns_in_the_window,
	   s23_a_deleted_name_stays_with_its_owner_for_seven_days,
	   s23_an_administrator_takes_over_a_name_with_a_new_version)

/* SPDX-License-Identifier: BSD-2-Clause */
/* Aliases in the state, in requests and in the catalogs (S29). */

#include "../sim/store/steps.h"

#include <jsl/err.h>

#include "app/store/leader/store_int.h"
#include "app/store/objects/aliases.h"

#define GATEWAY (&sim.nodes[PEERS])
#define SECOND	(&sim.nodes[PEERS + 1]) /* the gateway that sends no RPCs */
#define STATE	(&sim_leader()->store->state)

/* Stores @n more versions of the handler @name, each with a minimum. */
static void deploy(const char *key, const char *name, unsigned n)
{
	static uint32_t idle_ms;

	while (n-- > 0) {
		struct sim_draft *d = sim_draft_handler(key, name);

		JSL_STORE_SET(&d->request, idle_ms, ++idle_ms);
		JSL_STORE_SET(&d->request, min_instances, key == NULL);
		EXPECT(d, OK);
	}
}

static struct sim_draft *set(const char *key, const char *alias, uint64_t version)
{
	return sim_draft_alias(key, "f", alias, version);
}

static struct sim_draft *with_alias(Store__RpcRequest__Kind kind, const char *alias)
{
	struct sim_draft *d = named(kind, NULL, "f");

	d->rpc.alias = (char *)alias;
	return d;
}

static struct sim_draft *job_of(const char *key, const char *alias)
{
	struct sim_draft *d = sim_draft_job(key, NULL, "1 1 hello");

	d->request.function = (char *)"f";
	d->request.alias = (char *)alias;
	return d;
}

/* The version of f@alias in the catalog of the second gateway, or 0. */
static uint64_t version_of(const char *alias)
{
	const Store__Endpoint *e = jsl_catalog_select(sim_catalog(SECOND), "f", 0, alias);

	return e != NULL ? e->version : 0;
}

static const Store__Endpoint *endpoint(uint64_t version)
{
	return jsl_catalog_find(sim_catalog(SECOND), "f", version);
}

START_TEST(s29_each_gateway_has_a_change_before_its_reply)
{
	begin();
	deploy(NULL, "f", 3);
	for (uint64_t version = 1; version <= 3; version++) {
		SECOND->paused_until = sim.now + MS(300);
		ck_assert_int_eq(sim_await(set(NULL, "prod", version), 0)->created,
				 version == 1);
		ck_assert_uint_eq(version_of("prod"), version);
	}
	SECOND->paused_until = sim.now + MS(300);
	EXPECT(with_alias(KIND(DELETE_ALIAS), "prod"), OK);
	ck_assert_uint_eq(version_of("prod"), 0);
	EXPECT(with_alias(KIND(DELETE_ALIAS), "prod"), NOT_FOUND);
	sim_deinit();
}
END_TEST

START_TEST(s29_keeps_its_version_and_the_minimum)
{
	begin();
	deploy(NULL, "f", 2);
	ck_assert_uint_eq(endpoint(1)->min_instances, 0);
	EXPECT(set(NULL, "prod", 1), OK);
	deploy(NULL, "f", JSL_STORE_VERSIONS_MAX);
	ck_assert(endpoint(1)->min_instances == 1 && endpoint(2) == NULL);

	/* The former version stays until the next one is stored. */
	EXPECT(set(NULL, "prod", 5), OK);
	ck_assert(endpoint(1)->min_instances == 0 && endpoint(5)->min_instances == 1);
	deploy(NULL, "f", 1);
	ck_assert_ptr_null(endpoint(1));
	EXPECT(set(NULL, "prod", 1), NOT_FOUND);
	sim_deinit();
}
END_TEST

/* Each alias gets a version of its own, and the newest ones have none. */
static void fill_function(void)
{
	char alias[8];

	for (unsigned i = 1; i <= JSL_STORE_ALIASES_MAX; i++) {
		snprintf(alias, sizeof(alias), "a%02u", JSL_STORE_ALIASES_MAX + 1 - i);
		deploy(NULL, "f", 1);
		EXPECT(set(NULL, alias, i), OK);
	}
	deploy(NULL, "f", JSL_STORE_VERSIONS_MAX + 1);
}

START_TEST(s29_a_full_function_is_shown_changed_and_deleted_as_a_whole)
{
	const Store__RpcReply *a;
	struct sim_draft *d;

	begin();
	fill_function();
	EXPECT(set(NULL, "more", 1), BAD_REQUEST);
	a = sim_await(with_alias(KIND(FUNCTIONS), "a16"), 0);
	ck_assert_uint_eq(a->n_functions, JSL_STORE_LISTED_MAX);
	ck_assert_uint_eq(a->functions[0]->n_aliases, JSL_STORE_ALIASES_MAX);
	ck_assert_str_eq(a->functions[0]->aliases[0]->name, "a01");
	d = sim_draft_handler(NULL, "f");
	JSL_STORE_SET(&d->request, access, STORE__ACCESS__ACCESS_OWNER);
	EXPECT(d, OK);
	ck_assert_int_eq(endpoint(1)->access, STORE__ACCESS__ACCESS_OWNER);
	EXPECT(set(NULL, "a01", 1), OK);
	EXPECT(named(KIND(DELETE_FUNCTION), NULL, "f"), OK);
	ck_assert_ptr_null(jsl_catalog_next(sim_catalog(SECOND), 0));
	deploy(NULL, "f", 1);
	EXPECT(job_of(NULL, "a01"), NOT_FOUND);
	jsl_state_check(STATE);
	sim_deinit();
}
END_TEST

START_TEST(s29_only_the_owner_changes_it)
{
	begin();
	make_key("owner", 10);
	make_key("other", 10);
	deploy("owner", "f", 2);
	EXPECT(set("other", "prod", 1), FORBIDDEN);
	EXPECT(set("owner", "prod", 1), OK);
	EXPECT(set("other", "prod", 2), FORBIDDEN);
	EXPECT(set("other", "prod", 0), FORBIDDEN);
	EXPECT(set(NULL, "prod", 2), OK);
	EXPECT(job_of("other", "prod"), OK); /* although the function is private */
	sim_deinit();
}
END_TEST

START_TEST(s29_a_malformed_rpc_becomes_no_command)
{
	struct sim_draft *d;

	begin();
	deploy(NULL, "f", 1);
	EXPECT(set(NULL, "1st", 1), BAD_REQUEST);
	EXPECT(set(NULL, NULL, 1), BAD_REQUEST);
	EXPECT(set(NULL, "", 0), BAD_REQUEST);
	EXPECT(with_alias(KIND(PUT_ALIAS), "prod"), BAD_REQUEST);
	d = set(NULL, "prod", 1);
	d->rpc.has_id = false;
	EXPECT(d, BAD_REQUEST);
	sim_deinit();
}
END_TEST

static void repeat_in_format(uint32_t format)
{
	struct sim_draft *d;
	uint8_t id[JSL_STORE_ID_LEN];

	sim_init(1);
	sim.format = format;
	start();
	deploy(NULL, "f", 2);
	d = set(NULL, "prod", 1);
	memcpy(id, d->id, sizeof(id));
	EXPECT(d, OK);
	EXPECT(set(NULL, "prod", 2), OK);
	d = set(NULL, "prod", 1);
	memcpy(d->id, id, sizeof(id));
	ck_assert(sim_await(d, 0)->created && version_of("prod") == 2);
	d = set(NULL, "absent", 0);
	JSL_STORE_SET(&d->rpc, repeated, true);
	EXPECT(d, OK);
	sim_deinit();
}

START_TEST(s29_a_repeated_rpc_has_the_same_reply)
{
	repeat_in_format(JSL_STORE_FORMAT_0_3); /* it has no receipts (S41) */
	repeat_in_format(JSL_STORE_FORMAT);
}
END_TEST

START_TEST(s29_applying_checks_the_version_again)
{
	begin();
	deploy(NULL, "f", 1);
	sim_send(GATEWAY, named(KIND(DELETE_FUNCTION), NULL, "f"), 0, ignore, NULL);
	ck_assert_str_eq(sim_await(set(NULL, "prod", 1), 0)->detail,
			 "the version has just been deleted");
	sim_deinit();
}
END_TEST

START_TEST(s29_only_a_new_alias_needs_room)
{
	const struct jsl_state_owner *owner;
	uint64_t before;

	begin();
	make_key("k", 10);
	deploy("k", "f", 2);
	owner = jsl_state_key_named(STATE, "k");
	before = owner->function_bytes;
	EXPECT(set("k", "prod", 1), OK);
	ck_assert_uint_eq(owner->function_bytes, before + JSL_STATE_ALIAS_COST);
	sim_leader()->store->opts.max_bytes = 16 * owner->function_bytes;
	EXPECT(set("k", "test", 1), QUOTA);
	EXPECT(set("k", "prod", 2), OK);
	EXPECT(set("k", "prod", 0), OK);
	ck_assert_uint_eq(owner->function_bytes, before);
	sim_deinit();
}
END_TEST

static struct sim_draft *job_once(void)
{
	struct sim_draft *d = job_of(NULL, "prod");

	JSL_STORE_SET(&d->request, delay_ms, 60000);
	sim_set_idempotency(d, 1);
	return d;
}

START_TEST(s29_a_job_keeps_the_version_of_its_submission)
{
	struct jsl_queue_id id;

	begin();
	deploy(NULL, "f", 3);
	EXPECT(set(NULL, "prod", 1), OK);
	id = submit(job_once());
	ck_assert_uint_eq(sim_await(with_alias(KIND(LIST), "prod"), 0)->n_jobs, 1);
	EXPECT(set(NULL, "prod", 2), OK);
	ck_assert_mem_eq(submit(job_once()).bytes, id.bytes, sizeof(id));
	ck_assert_uint_eq(sim_await(with_alias(KIND(LIST), "prod"), 0)->n_jobs, 0);
	ck_assert_uint_eq(sim_await(with_alias(KIND(CANCEL_MANY), "prod"), 0)->cancelled,
			  0);
	EXPECT(with_alias(KIND(CANCEL_MANY), "absent"), NOT_FOUND);
	EXPECT(set(NULL, "prod", 0), OK);
	ck_assert_uint_eq(ended(id)->job->version, 1);
	ck_assert_uint_eq(ended(id)->job->status, JSL_STATUS_OK);
	sim_deinit();
}
END_TEST

/* Loads a snapshot of the leader's state. */
static int reload(void)
{
	jsl_autounref struct jsl_blob *snapshot = jsl_state_save(STATE);
	struct jsl_state st;
	int r;

	ck_assert_int_eq(jsl_state_init(&st, 1), 0);
	r = jsl_state_load(&st, jsl_store_bytes(snapshot));
	if (r == 0) {
		jsl_state_check(&st);
		ck_assert_uint_eq(jsl_aliases_version(&st, "f", "a")->meta->version, 1);
		ck_assert_uint_eq(st.catalog_bytes, STATE->catalog_bytes);
	}
	jsl_state_deinit(&st);
	return r;
}

START_TEST(s29_a_snapshot_has_sound_aliases)
{
	Store__Alias *b;

	begin();
	deploy(NULL, "f", 2);
	EXPECT(set(NULL, "a", 1), OK);
	EXPECT(set(NULL, "b", 2), OK);
	ck_assert_int_eq(reload(), 0);
	b = jsl_aliases_version(STATE, "f", "b")->meta->aliases[0];
	for (const char *name = "a1"; *name != '\0'; name++) {
		b->name[0] = *name;
		ck_assert_int_eq(reload(), JSL_E_CORRUPT);
	}
	b->name[0] = 'b';
	b->version = 1;
	ck_assert_int_eq(reload(), JSL_E_CORRUPT);
	sim_deinit();
}
END_TEST

/* It would ignore the alias, and run, list or cancel other versions. */
START_TEST(s29_a_leader_of_0_2_gets_no_alias)
{
	begin();
	deploy(NULL, "f", 1);
	EXPECT(set(NULL, "prod", 1), OK);
	welcome_as_0_2();
	EXPECT(job_of(NULL, "prod"), UPGRADING);
	EXPECT(with_alias(KIND(CANCEL_MANY), "prod"), UPGRADING);
	EXPECT(with_alias(KIND(FUNCTIONS), "prod"), UPGRADING);
	sim_deinit();
}
END_TEST

START_TEST(s29_waits_for_the_new_format)
{
	sim_init(1);
	sim.format = JSL_STORE_FORMAT_0_2;
	start();
	EXPECT(named(KIND(PUT_FUNCTION), NULL, "f"), OK);
	EXPECT(set(NULL, "prod", 1), UPGRADING);
	sim.format = JSL_STORE_FORMAT;
	EXPECT(set(NULL, "prod", 1), OK);
	sim_deinit();
}
END_TEST

/* ---- pages ---- */

static void check_alias(const struct sim_node *n)
{
	if (jsl_catalog_select(sim_catalog(n), "f", 0, "prod") == NULL)
		sim_fail("T15: node %" PRIu64 " lacks the alias", n->id);
}

/* The old and the new version of the alias are in different pages of the pass. */
START_TEST(s29_a_pass_shows_no_half_of_a_move)
{
	char name[16];

	begin();
	deploy(NULL, "f", 1);
	EXPECT(set(NULL, "prod", 1), OK);
	for (unsigned i = 0; i < JSL_STORE_PAGE_MAX; i++) {
		snprintf(name, sizeof(name), "%u", i);
		deploy(NULL, name, 1);
	}
	sim.after_message = check_alias;
	SECOND->cut_until = sim.now + MS(10000);
	sim_disconnect(SECOND, 0);
	deploy(NULL, "f", 1);
	EXPECT(set(NULL, "prod", 2), OK);
	ck_assert_uint_eq(version_of("prod"), 1);
	PASS(30000);
	ck_assert_uint_eq(version_of("prod"), 2);
	sim_deinit();
}
END_TEST

static void take_page(Store__Page page)
{
	Store__Message m = STORE__MESSAGE__INIT;
	jsl_autounref struct jsl_blob *data = NULL;

	m.page = &page;
	data = jsl_store_pack(&m.base);
	jsl_store_client_event(SECOND->store_client, sim_time(SECOND).now_us,
			       &(struct jsl_service_event){
				       .type = JSL_SERVICE_FROM_LEADER, .data = data});
}

START_TEST(s29_the_pages_of_a_lost_leader_have_no_effect)
{
	Store__Page page = STORE__PAGE__INIT;
	uint64_t number;

	begin();
	deploy(NULL, "f", 1);
	EXPECT(set(NULL, "prod", 1), OK);
	sim_crash(sim_leader());
	number = endpoint(1)->number;
	page.gone = &number;
	page.n_gone = 1;
	take_page(page);
	ck_assert_uint_eq(version_of("prod"), 1);
	PASS(5000);
	deploy(NULL, "g", 1);
	ck_assert_uint_eq(version_of("prod"), 1);
	sim_deinit();
}
END_TEST

SUITE_MAIN("aliases", s29_each_gateway_has_a_change_before_its_reply,
	   s29_keeps_its_version_and_the_minimum,
	   s29_a_full_function_is_shown_changed_and_deleted_as_a_whole,
	   s29_only_the_owner_changes_it, s29_a_malformed_rpc_becomes_no_command,
	   s29_a_repeated_rpc_has_the_same_reply, s29_applying_checks_the_version_again,
	   s29_only_a_new_alias_needs_room, s29_a_job_keeps_the_version_of_its_submission,
	   s29_a_snapshot_has_sound_aliases, s29_a_leader_of_0_2_gets_no_alias,
	   s29_waits_for_the_new_format, s29_a_pass_shows_no_half_of_a_move,
	   s29_the_pages_of_a_lost_leader_have_no_effect)

/* SPDX-License-Identifier: BSD-2-Clause */
/* The catalogs of gateways and workers (W1). */

#include "../sim/store/steps.h"

#include "app/store/leader/store_int.h"

#define GATEWAY (&sim.nodes[PEERS])
#define SECOND	(&sim.nodes[PEERS + 1]) /* the gateway that sends no RPCs */
#define WORKER	(&sim.nodes[PEERS - 1]) /* it has no vote */

static struct {
	unsigned changes, fetches;
	bool has_code;
} seen;

static void on_change(void *arg, uint64_t number)
{
	(void)arg;
	(void)number;
	seen.changes++;
}

static void on_code(void *arg, uint64_t number, const Store__Endpoint *e,
		    struct jsl_blob *payload)
{
	struct jsl_spec *spec;

	(void)arg;
	seen.fetches++;
	seen.has_code = e != NULL;
	if (e == NULL)
		return;
	ck_assert_uint_eq(e->number, number);
	ck_assert_int_eq(
		jsl_spec_decode(&spec, jsl_blob_data(payload), jsl_blob_len(payload)), 0);
	ck_assert_str_eq(spec->handler, "Handler");
	ck_assert_uint_eq(spec->limits.memory_mb, e->limits->memory_mb);
	jsl_spec_free(spec);
}

static void observe(const struct sim_node *n)
{
	static struct jsl_catalog_observer observer = {.on_change = on_change,
						       .on_code = on_code};

	memset(&seen, 0, sizeof(seen));
	jsl_catalog_observe(sim_catalog(n), &observer);
}

static const Store__Endpoint *find(const struct sim_node *n, const char *name)
{
	return jsl_catalog_find(sim_catalog(n), name, 0);
}

static bool is_valid(const struct sim_node *n)
{
	return jsl_catalog_is_valid(sim_catalog(n), sim_time(n).now_us);
}

static bool is_complete(const struct sim_node *n)
{
	return jsl_catalog_is_complete(sim_catalog(n), sim_time(n).now_us);
}

static uint64_t deploy(const char *key, const char *name, uint32_t idle_ms)
{
	struct sim_draft *d = sim_draft_handler(key, name);
	const Store__RpcReply *a;

	JSL_STORE_SET(&d->request, idle_ms, idle_ms);
	a = sim_await(d, 0);
	ck_assert_msg(a->code == CODE(OK), "%s", a->detail);
	return a->functions[0]->version->number;
}

static void check_catalogs(void)
{
	sim_check_catalogs();
	ck_assert_msg(sim.failure[0] == '\0', "%s", sim.failure);
}

static void tell(const struct sim_node *n, struct jsl_service_event ev)
{
	if (n->store != NULL)
		jsl_store_event(n->store, sim_time(n), &ev);
	else
		jsl_store_client_event(n->store_client, sim_time(n).now_us, &ev);
}

START_TEST(w1_has_the_listed_versions)
{
	const struct jsl_catalog *c;

	begin();
	c = sim_catalog(GATEWAY);
	ck_assert(is_valid(GATEWAY) && is_complete(GATEWAY) && is_valid(WORKER));
	for (uint32_t i = 1; i <= JSL_STORE_VERSIONS_MAX + 2; i++)
		deploy(NULL, "f", i);
	ck_assert_uint_eq(find(GATEWAY, "f")->version, JSL_STORE_VERSIONS_MAX + 2);
	ck_assert_ptr_null(jsl_catalog_find(c, "f", 2));
	ck_assert(jsl_catalog_next(c, 0)->idle_ms == 3 &&
		  !jsl_catalog_next(c, 0)->newest);
	PASS(100);
	check_catalogs();
	EXPECT(named(KIND(DELETE_FUNCTION), NULL, "f"), OK);
	ck_assert(find(GATEWAY, "f") == NULL && jsl_catalog_next(c, 0) == NULL);
	sim_deinit();
}
END_TEST

START_TEST(w1_a_change_waits_for_a_slow_gateway)
{
	begin();
	SECOND->paused_until = sim.now + MS(300);
	deploy(NULL, "f", 1);
	ck_assert_ptr_nonnull(find(SECOND, "f"));
	SECOND->paused_until = sim.now + MS(300);
	EXPECT(named(KIND(DELETE_FUNCTION), NULL, "f"), OK);
	ck_assert_ptr_null(find(SECOND, "f"));

	/* A gateway that stalls holds up the reply only until it doubts its catalog. */
	SECOND->paused_until = sim.now + MS(5000);
	deploy(NULL, "g", 1);
	ck_assert(find(SECOND, "g") == NULL && !is_complete(SECOND));
	sim_deinit();
}
END_TEST

START_TEST(w1_endpoints_follow_the_key_of_their_owner)
{
	uint64_t revision = 0;

	begin();
	make_key("k", 10);
	deploy("k", "f", 1);
	ck_assert(find(SECOND, "f")->owner_instances == 8 &&
		  find(SECOND, "f")->owner_calls == 128);
	ck_assert_uint_eq(find(SECOND, "f")->owner_sleeping, 32);
	for (int i = 0; i < 2; i++) {
		struct sim_draft *d = sim_draft_key("k");

		JSL_STORE_SET(&d->key, running, 3);
		JSL_STORE_SET(&d->key, sleeping, 5);
		d->limits.memory_mb = 64;
		d->key.limits = &d->limits;
		EXPECT(d, OK);
		ck_assert_uint_eq(find(SECOND, "f")->owner_instances, 3);
		ck_assert_uint_eq(find(SECOND, "f")->owner_sleeping, 5);
		ck_assert_uint_eq(find(SECOND, "f")->limits->memory_mb, 64);
		ck_assert_int_eq(find(SECOND, "f")->revision > revision, i == 0);
		revision = find(SECOND, "f")->revision;
	}
	deploy(NULL, "g", 1);
	ck_assert_uint_eq(find(SECOND, "g")->owner_sleeping, UINT32_MAX);
	sim_deinit();
}
END_TEST

START_TEST(w1_hosting_raises_only_the_automatic_quota_of_instances)
{
	static const struct {
		uint32_t running, instances, expected;
	} rows[] = {{0, 0, 32}, {3, 0, 3}, {0, 8, 8}};

	begin();
	make_key("k", 10);
	deploy("k", "f", 1);
	for (size_t i = 0; i < JSL_COUNT(rows); i++) {
		struct sim_draft *d = sim_draft_key("k");

		JSL_STORE_SET(&d->key, hosting, true);
		JSL_STORE_SET(&d->key, running, rows[i].running);
		JSL_STORE_SET(&d->key, instances, rows[i].instances);
		EXPECT(d, OK);
		sim_run_for(MS(1000)); /* the reply does not wait for the catalogs */
		ck_assert_uint_eq(find(SECOND, "f")->owner_instances, rows[i].expected);
	}
	sim_deinit();
}
END_TEST

START_TEST(versions_do_not_count_as_further_functions_of_an_owner)
{
	uint64_t owner;

	begin();
	make_key("k", 10);
	deploy("k", "f", 1);
	deploy("k", "f", 2);
	deploy(NULL, "other", 1);
	owner = find(SECOND, "f")->owner;
	ck_assert(!jsl_catalog_owns_several(sim_catalog(SECOND), owner));
	deploy("k", "g", 1);
	ck_assert(jsl_catalog_owns_several(sim_catalog(SECOND), owner));
	ck_assert(!jsl_catalog_owns_several(sim_catalog(SECOND), 0));
	sim_deinit();
}
END_TEST

START_TEST(w1_a_new_leader_sends_nothing_to_a_current_catalog)
{
	begin();
	deploy(NULL, "f", 1);
	observe(SECOND);
	sim_crash(sim_leader());
	PASS(5000);
	ck_assert(is_complete(SECOND) && seen.changes == 0);
	sim_deinit();
}
END_TEST

START_TEST(w1_a_node_that_was_cut_off_catches_up)
{
	begin();
	deploy(NULL, "old", 1);
	SECOND->cut_until = WORKER->cut_until = sim.now + MS(10000);
	sim_disconnect(SECOND, 0);
	sim_disconnect(WORKER, 0);
	EXPECT(named(KIND(DELETE_FUNCTION), NULL, "old"), OK);
	deploy(NULL, "new", 1);
	ck_assert(find(SECOND, "old") != NULL && is_valid(SECOND) &&
		  !is_complete(SECOND));
	PASS(30000);
	check_catalogs();
	sim_deinit();
}
END_TEST

START_TEST(w1_is_valid_for_five_minutes_without_a_leader)
{
	begin();
	for (size_t i = 0; i < VOTERS; i++)
		sim_crash(&sim.nodes[i]);
	PASS(299000);
	ck_assert(is_valid(GATEWAY) && is_valid(WORKER) && !is_complete(GATEWAY));
	PASS(5000);
	ck_assert(!is_valid(GATEWAY) && !is_valid(WORKER));
	sim_deinit();
}
END_TEST

START_TEST(w1_another_history_or_an_old_leader_empties_it)
{
	Store__Welcome without_format = STORE__WELCOME__INIT;
	Store__Message m = STORE__MESSAGE__INIT;
	jsl_autounref struct jsl_blob *data = NULL;

	begin();
	deploy(NULL, "f", 1);
	tell(GATEWAY, (struct jsl_service_event){.type = JSL_SERVICE_NEW_HISTORY});
	ck_assert(find(GATEWAY, "f") == NULL && !is_valid(GATEWAY));
	m.welcome = &without_format;
	data = jsl_store_pack(&m.base);
	tell(SECOND,
	     (struct jsl_service_event){.type = JSL_SERVICE_FROM_LEADER, .data = data});
	ck_assert(find(SECOND, "f") == NULL &&
		  jsl_store_client_has_old_leader(SECOND->store_client));
	sim_deinit();
}
END_TEST

/* Each change of the key is a change of all its versions. */
static void change_key_often(size_t n_versions, size_t changes)
{
	for (size_t i = 0; i < changes / n_versions; i++)
		make_key("k", (uint32_t)i + 1);
}

START_TEST(w1_a_stalled_node_gets_few_pages_and_then_a_pass)
{
	enum { FUNCTIONS = JSL_STORE_PAGE_MAX + 44 };
	const struct jsl_store_node *stalled;
	char name[16];

	begin();
	make_key("k", 10);
	deploy(NULL, "doomed", 1);
	for (unsigned i = 0; i < FUNCTIONS; i++) {
		snprintf(name, sizeof(name), "%u", i);
		deploy("k", name, 1);
	}
	WORKER->paused_until = sim.now + MS(600);
	change_key_often(FUNCTIONS, JSL_STORE_PAGES_MAX * JSL_STORE_PAGE_MAX);
	EXPECT(named(KIND(DELETE_FUNCTION), NULL, "doomed"), OK);
	change_key_often(FUNCTIONS, JSL_STORE_CHANGES_MAX + FUNCTIONS);
	stalled = jsl_order_get(&sim_leader()->store->session.nodes.by_id, WORKER->id);
	ck_assert(sim.now < WORKER->paused_until);
	ck_assert_uint_eq(stalled->subscriber.n_pages, JSL_STORE_PAGES_MAX);
	PASS(1000);
	check_catalogs();
	sim_deinit();
}
END_TEST

START_TEST(w1_a_probe_behind_unsent_pages_proves_nothing)
{
	Store__Message m = STORE__MESSAGE__INIT;
	uint64_t later_us;

	begin();
	later_us = sim_time(GATEWAY).now_us + MS(10000);
	JSL_STORE_SET(&m, probe, later_us);
	for (int behind = 1; behind >= 0; behind--) {
		JSL_STORE_SET(&m, behind, behind);
		jsl_catalog_take(sim_catalog(GATEWAY), later_us, &m);
		ck_assert_int_eq(jsl_catalog_is_complete(sim_catalog(GATEWAY), later_us),
				 !behind);
	}
	sim_deinit();
}
END_TEST

/* ---- code ---- */

static bool fetch(const struct sim_node *n, uint64_t number)
{
	unsigned before = seen.fetches;

	ck_assert_int_eq(jsl_catalog_fetch(sim_catalog(n), number), 0);
	ck_assert_int_eq(jsl_catalog_fetch(sim_catalog(n), number), 0);
	PASS(5000);
	ck_assert_uint_eq(seen.fetches, before + 1);
	return seen.has_code;
}

START_TEST(w1_a_worker_fetches_handlers_from_any_leader)
{
	uint64_t handler, program;

	begin();
	handler = deploy(NULL, "f", 1);
	program = sim_await(named(KIND(PUT_FUNCTION), NULL, "p"), 0)
			  ->functions[0]
			  ->version->number;
	observe(WORKER);
	ck_assert(fetch(WORKER, handler) && !fetch(WORKER, program) &&
		  !fetch(WORKER, 1000));
	sim_crash(sim_leader());
	ck_assert(fetch(WORKER, handler));
	EXPECT(named(KIND(DELETE_FUNCTION), NULL, "f"), OK);
	ck_assert(!fetch(WORKER, handler));
	sim_deinit();
}
END_TEST

START_TEST(w1_a_gateway_gets_no_code)
{
	begin();
	observe(GATEWAY);
	ck_assert(!fetch(GATEWAY, deploy(NULL, "f", 1)));
	sim_deinit();
}
END_TEST

/* ---- the outbox ---- */

/* L29: a voter that has started over may lead the epoch of its old history again. */
START_TEST(s1_a_new_history_empties_the_outbox)
{
	struct sim_node *leader;
	struct jsl_store *s;
	uint64_t epoch;

	begin();
	leader = sim_leader();
	s = leader->store;
	epoch = s->outbox.epoch;
	for (size_t i = 0; i < VOTERS; i++)
		sim.nodes[i].disk.idle_at = sim.now + MS(1000);
	sim_send(GATEWAY, sim_draft_key("lost"), 0, ignore, NULL);
	PASS(50);
	ck_assert(s->outbox.bytes > 0 && s->outbox.format != 0);
	tell(leader, (struct jsl_service_event){.type = JSL_SERVICE_CLOSE});
	tell(leader, (struct jsl_service_event){.type = JSL_SERVICE_NEW_HISTORY});
	s->state.now_at = 1000000; /* the store time of the new history */
	tell(leader, (struct jsl_service_event){
			     .type = JSL_SERVICE_OPEN, .session = 9, .epoch = epoch});
	ck_assert(s->outbox.bytes == 0 && s->outbox.format == 0);
	ck_assert_uint_eq(jsl_store__now(s), s->state.now_at);
	sim_deinit();
}
END_TEST

static void keep_subscription(void *arg, struct jsl_blob *data)
{
	jsl_autorelease Store__Message *m =
		jsl_store_unpack(&store__message__descriptor, jsl_store_bytes(data));

	if (m->has_subscribe)
		*(uint64_t *)arg = m->subscribe;
}

START_TEST(w1_a_leader_of_another_release_sends_all_endpoints)
{
	static const uint32_t formats[] = {JSL_STORE_FORMAT_0_3, JSL_STORE_FORMAT_0_3,
					   JSL_STORE_FORMAT_0_4};
	uint64_t edition = 0;
	struct jsl_catalog *c = jsl_catalog_new(
		&(struct jsl_catalog_opts){.send = keep_subscription, .arg = &edition});

	for (size_t i = 0; i < JSL_COUNT(formats); i++) {
		Store__Welcome welcome = STORE__WELCOME__INIT;
		Store__Page page = STORE__PAGE__INIT;

		JSL_STORE_SET(&welcome, format, formats[i]);
		jsl_catalog_take(c, 1, &(Store__Message){.welcome = &welcome});
		ck_assert_uint_eq(edition, i == 1 ? 7 : 0);
		JSL_STORE_SET(&page, edition, 7);
		jsl_catalog_take(c, 1, &(Store__Message){.page = &page});
	}
	jsl_catalog_free(c);
}
END_TEST

SUITE_MAIN("catalogs", w1_has_the_listed_versions, w1_a_change_waits_for_a_slow_gateway,
	   w1_endpoints_follow_the_key_of_their_owner,
	   w1_hosting_raises_only_the_automatic_quota_of_instances,
	   versions_do_not_count_as_further_functions_of_an_owner,
	   w1_a_new_leader_sends_nothing_to_a_current_catalog,
	   w1_a_leader_of_another_release_sends_all_endpoints,
	   w1_a_node_that_was_cut_off_catches_up,
	   w1_is_valid_for_five_minutes_without_a_leader,
	   w1_another_history_or_an_old_leader_empties_it,
	   w1_a_stalled_node_gets_few_pages_and_then_a_pass,
	   w1_a_probe_behind_unsent_pages_proves_nothing,
	   w1_a_worker_fetches_handlers_from_any_leader, w1_a_gateway_gets_no_code,
	   s1_a_new_history_empties_the_outbox)

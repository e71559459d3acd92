/* SPDX-License-Identifier: BSD-2-Clause */
/* The RPCs about stored files, and their listings in the state, in the simulated cluster.
 */

#include <jsl/err.h>

#include "../sim/store/steps.h"
#include "../sim/store/uploads.h"
#include "app/store/leader/store_int.h"
#include "app/store/objects/listings.h"
#include "app/store/restore.h"

#define HOUR_MS 60000
#define MANY	100000

enum { ADMIN, ONE, TWO };

static void begin_files(uint64_t all_bytes)
{
	world_init(1, HOUR_MS);
	world.hooks.bounds.all_bytes = all_bytes;
	world.hooks.bounds.file_bytes = file_size(9);
	clients_begin();
}

/* The voters receive the file for the administrators, so only the leader checks a key. */
static struct sim_draft *adding(size_t owner, size_t file)
{
	for_each_peer(id, world.voters) disk_receive(id, ADMIN, file, 0, false);
	PASS(1);
	return draft_file(KIND(ADD_FILE), owner, file);
}

static const struct jsl_state *state(void)
{
	return &sim_leader()->store->state;
}

START_TEST(a_file_is_only_its_owners)
{
	const Store__RpcReply *a;

	begin_files(1 << 20);
	EXPECT(adding(ONE, 2), OK);
	EXPECT(adding(ONE, 2), OK);
	PASS(100);
	a = sim_await(draft_file(KIND(FILE_INFO), ONE, 2), 0);
	ck_assert(a->code == CODE(OK) && a->file->size == file_size(2));
	ck_assert_uint_eq(a->n_holders, VOTERS);
	EXPECT(draft_file(KIND(FILE_INFO), TWO, 2), NOT_FOUND);
	EXPECT(draft_file(KIND(FILE_INFO), ADMIN, 2), NOT_FOUND);
	EXPECT(sim_draft(KIND(FILE_INFO), "one"), BAD_REQUEST);
	ck_assert_uint_eq(state()->listings.usage.files, 1);
	sim_deinit();
}
END_TEST

START_TEST(the_leader_checks_the_bounds)
{
	struct outcome first, second;

	begin_files(4 * file_size(9));
	EXPECT(draft_file(KIND(ADD_FILE), ONE, 10), TOO_LARGE);
	EXPECT(adding(TWO, 5), OK);
	EXPECT(adding(TWO, 4), OK);
	EXPECT(adding(TWO, 4), OK); /* an upload of a listed file needs no room */
	EXPECT(adding(TWO, 1), QUOTA);
	EXPECT(adding(ADMIN, 6), OK);

	/* A FILE in the outbox counts, and so do bytes that another owner has too. */
	for_each_peer(id, world.voters) PEER(id)->disk.idle_at = sim.now + MS(200);
	add_file(ONE, 5, &first);
	add_file(ONE, 6, &second);
	PASS(1000);
	ck_assert(first.code == CODE(OK) && second.code == CODE(QUOTA));
	EXPECT(adding(ADMIN, 4), OK);
	EXPECT(adding(ADMIN, 5), OK);
	EXPECT(draft_file(KIND(ADD_FILE), ADMIN, 8), FULL);
	sim_deinit();
}
END_TEST

/* A job of @owner that waits, and so keeps the function of ONE with its file. */
static struct jsl_queue_id keep_function(size_t owner)
{
	struct sim_draft *d = sim_draft_job(key_names[owner], NULL, "1 1 x");

	d->request.function = (char *)key_names[ONE];
	JSL_STORE_SET(&d->request, delay_ms, 10 * HOUR_MS);
	return submit(d);
}

static void check_upload(size_t owner, size_t file, Store__Code code)
{
	struct jsl_keeper_facts facts = {.free_bytes = UINT64_MAX};
	struct jsl_keeper_upload u = {.owner = world.owners[owner]};
	struct jsl_keeper *k = jsl_store_keeper(PEER(1)->store);
	struct jsl_files_refusal why;

	ck_assert_int_eq(jsl_keeper_admit(k, &facts, &u, file_size(file), 0, &why),
			 code == CODE(OK) ? JSL_FILES_ADMITTED : JSL_FILES_QUOTA);
	jsl_keeper_abort(k, &u);
	ck_assert_int_eq(sim_await(adding(owner, file), 0)->code, code);
}

static uint64_t charged_after_snapshot(size_t owner)
{
	struct jsl_blob *snapshot = jsl_state_save(state());
	struct jsl_state st;
	uint64_t bytes;

	ck_assert_int_eq(jsl_state_init(&st, 1), 0);
	ck_assert_int_eq(jsl_state_load(&st, jsl_store_bytes(snapshot)), 0);
	jsl_state_check(&st);
	ck_assert_uint_eq(st.listings.evictable_usage.bytes,
			  state()->listings.evictable_usage.bytes);
	bytes = jsl_state_charged_files(jsl_order_get(&st.owners, world.owners[owner]))
			.bytes;
	jsl_state_deinit(&st);
	jsl_blob_unref(snapshot);
	return bytes;
}

START_TEST(s22_no_other_key_keeps_the_room_full)
{
	struct jsl_queue_id own, foreign;

	begin_files(4 * file_size(9));
	EXPECT(adding(ONE, 5), OK);
	EXPECT(draft_naming(KIND(DEPLOY), ONE, 5, 1), OK);
	foreign = keep_function(TWO);
	own = keep_function(ONE);
	EXPECT(named(KIND(DELETE_FUNCTION), "one", "one"), OK);
	PASS(HOUR_MS + 5000);
	check_upload(ONE, 6, CODE(QUOTA));
	ck_assert_uint_eq(charged_after_snapshot(ONE), file_size(5));
	EXPECT(about(KIND(CANCEL), "one", own), OK);
	PASS(1000);
	check_upload(ONE, 6, CODE(OK));
	ck_assert(is_listed(5));
	ck_assert_uint_eq(charged_after_snapshot(ONE), file_size(6));

	EXPECT(about(KIND(CANCEL), "two", foreign), OK);
	PASS(HOUR_MS + 5000);
	check_upload(ONE, 9, CODE(OK));
	check_upload(ONE, 1, CODE(QUOTA));
	sim_deinit();
}
END_TEST

static void begin_with_quota(uint64_t bytes, uint32_t format)
{
	world_init(1, HOUR_MS);
	world_set_quota(bytes);
	sim.format = format;
	clients_begin();
}

/* Unlike adding(), this passes the admission of the voters as ONE. */
static Store__Code upload(size_t file)
{
	Store__Code code;

	for_each_peer(id, world.voters) disk_receive(id, ONE, file, 0, false);
	PASS(1);
	code = sim_await(draft_file(KIND(ADD_FILE), ONE, file), 0)->code;
	PASS(300);
	return code;
}

static void deploy_and_drop(size_t file)
{
	ck_assert_int_eq(upload(file), CODE(OK));
	EXPECT(draft_naming(KIND(DEPLOY), ONE, file, 1), OK);
	EXPECT(named(KIND(DELETE_FUNCTION), "one", "one"), OK);
	PASS(100);
}

START_TEST(f8_evicts_only_what_an_upload_needs)
{
	begin_with_quota(file_size(9), JSL_STORE_FORMAT);
	ck_assert_int_eq(upload(1), CODE(OK));
	deploy_and_drop(3);
	deploy_and_drop(4);
	PASS(HOUR_MS / 4);
	ck_assert(is_listed(3));
	ck_assert_int_eq(upload(2), CODE(OK));
	ck_assert(is_listed(1) && !is_listed(3) && is_listed(4));
	for_each_peer(id, world.voters) ck_assert_int_eq(DISK(id)->copies[3], NO_COPY);
	ck_assert_int_eq(upload(4), CODE(OK)); /* this renews its hour */
	ck_assert_int_eq(upload(3), CODE(QUOTA));
	sim_deinit();
}
END_TEST

START_TEST(f8_spares_the_file_of_a_running_call)
{
	struct outcome call;

	begin_with_quota(file_size(9), JSL_STORE_FORMAT);
	deploy_and_drop(5);
	ck_assert_uint_eq(charged_after_snapshot(ONE), file_size(5));
	send_rpc(draft_naming(KIND(CALL), ONE, 5, 3000), &call);
	PASS(100);
	ck_assert_int_eq(upload(6), CODE(OK));
	ck_assert(is_listed(5));
	PASS(4000);
	ck_assert(call.done && call.code == CODE(OK) && !is_listed(5));
	sim_deinit();
}
END_TEST

START_TEST(f8_waits_for_a_backup_with_a_limited_excess)
{
	struct outcome backup;

	begin_with_quota(file_size(9), JSL_STORE_FORMAT);
	send_waiting(sim_draft(KIND(KEEP_FILES), NULL), &backup);
	deploy_and_drop(7);
	deploy_and_drop(8);
	ck_assert_int_eq(upload(6), CODE(QUOTA));
	ck_assert(is_listed(7) && is_listed(8));
	sim_crash(&sim.nodes[NODES - 1]);
	PASS(HOUR_MS / 2);
	ck_assert(!is_listed(7) && is_listed(8));
	sim_deinit();
}
END_TEST

START_TEST(f8_evicts_nothing_while_a_voter_runs_0_3)
{
	begin_with_quota(file_size(9), JSL_STORE_FORMAT_0_3);
	deploy_and_drop(5);
	ck_assert_int_eq(upload(6), CODE(QUOTA));
	sim_deinit();
}
END_TEST

START_TEST(a_file_that_the_voters_lack_is_refused)
{
	struct sim_draft *d;

	begin_files(1 << 20);
	EXPECT(draft_file(KIND(ADD_FILE), ONE, 1), NO_FILE);
	EXPECT(adding(ONE, 2), OK);
	d = adding(TWO, 2);
	d->rpc.file->size++;
	EXPECT(d, NO_FILE);
	DISK(1)->full_until = DISK(2)->full_until = UINT64_MAX;
	EXPECT(adding(ONE, 3), FULL);
	ck_assert_uint_eq(state()->listings.usage.files, 1);
	sim_deinit();
}
END_TEST

START_TEST(s17_files_wait_for_the_format)
{
	world_init(1, HOUR_MS);
	sim.format = JSL_STORE_FORMAT_0_2;
	clients_begin();
	EXPECT(adding(ONE, 1), UPGRADING);
	sim.format = JSL_STORE_FORMAT;
	EXPECT(adding(ONE, 1), OK);
	sim_deinit();
}
END_TEST

/* As if the voters ran 0.2, which reports no files. */
START_TEST(f3_a_cluster_without_files_waits_for_no_report)
{
	world_init(1, HOUR_MS);
	for_each_peer(id, ALL_PEERS) DISK(id)->busy_until = MS(1000000);
	clients_begin();
	change_voters(JSL_NODE_ADD_VOTER, 4);
	PASS(2000);
	ck_assert_int_eq(world.change_end, JSL_NODE_CHANGE_DONE);
	sim_deinit();
}
END_TEST

START_TEST(a_deleted_key_goes_with_its_last_file)
{
	begin_files(1 << 20);
	EXPECT(adding(ONE, 1), OK);
	EXPECT(named(KIND(DELETE_KEY), NULL, "one"), OK);
	EXPECT(adding(ONE, 1), NO_KEY);
	ck_assert_ptr_nonnull(jsl_order_get(&state()->owners, world.owners[ONE]));
	PASS(HOUR_MS + 5000);
	ck_assert_ptr_null(jsl_order_get(&state()->owners, world.owners[ONE]));
	ck_assert_ptr_null(rules_unsettled());
	ck_assert(!is_listed(1));
	sim_deinit();
}
END_TEST

/* ---- the state alone ---- */

static int apply(struct jsl_state *st, Store__Command__Kind kind, uint64_t now_at,
		 Store__Listing m)
{
	Store__Command c = STORE__COMMAND__INIT;
	struct jsl_state_effect effect;
	Store__Listing *list = &m;

	c.kind = kind;
	c.now_at = now_at;
	c.listings = &list;
	c.n_listings = 1;
	return jsl_state_apply(st, &c, &effect);
}

static Store__Listing listing(uint32_t file)
{
	static uint8_t sha256[JSL_FILES_HASH_LEN];
	Store__Listing m = STORE__LISTING__INIT;

	memcpy(sha256, &file, sizeof(file));
	m.sha256 = (ProtobufCBinaryData){sizeof(sha256), sha256};
	m.size = file;
	m.keep_until_at = file + 10;
	return m;
}

START_TEST(f8_an_unlist_spares_a_later_upload)
{
	Store__Listing first = STORE__LISTING__INIT, later;
	struct jsl_state_listing *l;
	struct jsl_state st;

	first.sha256 = jsl_files_message(file_hash(1), 0).sha256;
	first.keep_until_at = 10;
	first.dropped = true;
	later = first;
	later.keep_until_at = 20;
	ck_assert_int_eq(jsl_state_init(&st, 1), 0);
	ck_assert_int_eq(jsl_state_add_listing(&st, &later, &l), 0);
	ck_assert_int_eq(jsl_state_remove_listing(&st, &first), 0);
	ck_assert_uint_eq(st.listings.usage.files, 1);
	ck_assert_int_eq(jsl_state_remove_listing(&st, &later), 0);
	ck_assert_uint_eq(st.listings.usage.files, 0);
	jsl_state_deinit(&st);
}
END_TEST

START_TEST(many_listings_pass_a_snapshot_and_a_restore)
{
	struct jsl_restored restored;
	struct jsl_state st, copy;
	struct jsl_blob *snapshot;
	int r = jsl_state_init(&st, 1) | jsl_state_init(&copy, 2);

	for (uint32_t file = 0; file < MANY; file++)
		r |= apply(&st, STORE__COMMAND__KIND__FILE, file, listing(file));
	snapshot = jsl_state_save(&st);
	r |= jsl_store_restore(jsl_store_bytes(snapshot), 1, 3, &restored);
	r |= jsl_state_load(&copy, jsl_store_bytes(restored.snapshot));
	ck_assert_int_eq(r, 0);
	jsl_state_check(&copy);
	ck_assert_uint_eq(copy.listings.usage.bytes, st.listings.usage.bytes);
	ck_assert_uint_eq(copy.listings.last_number, MANY);
	for (uint32_t file = 0; file < MANY; file++)
		r |= apply(&copy, STORE__COMMAND__KIND__UNLIST, MANY, listing(file));
	ck_assert(r == 0 && copy.listings.files.count == 9); /* still in their hour */
	jsl_blob_unref(snapshot);
	jsl_blob_unref(restored.snapshot);
	jsl_state_deinit(&st);
	jsl_state_deinit(&copy);
}
END_TEST

START_TEST(a_malformed_listing_stops_the_voter)
{
	Store__Listing bad[] = {listing(1), listing(1), listing(1)};
	struct jsl_state st;

	bad[0].sha256.len--;
	bad[1].size = UINT64_MAX;
	bad[2].keep_until_at = UINT64_MAX;
	ck_assert_int_eq(jsl_state_init(&st, 1), 0);
	for (size_t i = 0; i < JSL_COUNT(bad); i++)
		ck_assert_int_eq(apply(&st, STORE__COMMAND__KIND__FILE, 0, bad[i]),
				 JSL_E_CORRUPT);
	ck_assert_int_eq(apply(&st, STORE__COMMAND__KIND__UNLIST, 0, bad[0]),
			 JSL_E_CORRUPT);
	jsl_state_deinit(&st);
}
END_TEST

SUITE_MAIN("files of the store", a_file_is_only_its_owners, the_leader_checks_the_bounds,
	   s22_no_other_key_keeps_the_room_full, a_file_that_the_voters_lack_is_refused,
	   f8_an_unlist_spares_a_later_upload, f8_evicts_only_what_an_upload_needs,
	   f8_spares_the_file_of_a_running_call,
	   f8_waits_for_a_backup_with_a_limited_excess,
	   f8_evicts_nothing_while_a_voter_runs_0_3, s17_files_wait_for_the_format,
	   f3_a_cluster_without_files_waits_for_no_report,
	   a_deleted_key_goes_with_its_last_file,
	   many_listings_pass_a_snapshot_and_a_restore,
	   a_malformed_listing_stops_the_voter)

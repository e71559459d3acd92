/* SPDX-License-Identifier: BSD-2-Clause */
/* Backups and restores, in the cluster of sim.h. */

#include "../lib/whole_backup.h"
#include "../sim/store/steps.h"
#include "app/store/leader/store_int.h"
#include "app/store/restore.h"

#define GATEWAY	   (&sim.nodes[PEERS])
#define LARGE_JOBS 24 /* of 500 KB: three windows */

struct reader {
	struct jsl_store_rpc *rpc; /* NULL: it has its reply */
	struct jsl_backup_writer writer;
	unsigned beginnings;
	Store__Code code;
	char detail[200];
	uint8_t *file;
	size_t len;
};

static void on_piece(void *arg, const Store__Piece *piece)
{
	struct reader *r = arg;

	r->beginnings += piece->begins != NULL;
	jsl_backup_writer_add(&r->writer, piece);
}

static void on_end(void *arg, const Store__RpcReply *a)
{
	struct reader *r = arg;

	r->rpc = NULL;
	r->code = a->code;
	snprintf(r->detail, sizeof(r->detail), "%s", a->detail != NULL ? a->detail : "");
	r->file = write_whole_backup(&r->writer, &r->len);
}

static void request_backup(struct reader *r)
{
	*r = (struct reader){0};
	r->rpc = sim_send(GATEWAY, sim_draft(KIND(BACKUP), NULL), 0, on_end, r);
	jsl_store_rpc_read_pieces(r->rpc, on_piece, r);
}

static void await_pieces(const struct reader *r, size_t bytes)
{
	while (r->rpc != NULL && r->writer.len < bytes)
		ck_assert_msg(sim_run_for(100), "%s", sim.failure);
}

static struct whole_backup await_backup(const struct reader *r)
{
	char why[JSL_BACKUP_WHY_MAX];
	struct whole_backup b;

	await_pieces(r, SIZE_MAX);
	ck_assert_msg(r->code == CODE(OK), "%s", r->detail);
	ck_assert_msg(read_whole_backup(r->file, r->len, &b, why) == 0, "%s", why);
	return b;
}

static uint64_t hash_of(struct whole_backup b)
{
	return sim_hash(b.state);
}

/* Returns the last job. */
static struct jsl_queue_id begin_large(void)
{
	struct jsl_queue_id id;

	begin();
	for (int i = 0; i < LARGE_JOBS; i++)
		ended(id = run(NULL, "1 250000 x"));
	return id;
}

START_TEST(s18_a_backup_has_the_state_of_its_beginning)
{
	struct jsl_queue_id last = begin_large();
	uint64_t before = sim_state_hash(sim_leader());
	struct reader r;

	request_backup(&r);
	await_pieces(&r, 1);
	GATEWAY->paused_until = sim.now + MS(200);
	sim_send(GATEWAY + 1, about(KIND(DELETE), NULL, last), 0, ignore, NULL);
	PASS(100);
	ck_assert(sim_state_hash(sim_leader()) != before && r.rpc != NULL);
	ck_assert_uint_eq(await_backup(&r).head.jobs, LARGE_JOBS);
	ck_assert_uint_eq(hash_of(await_backup(&r)), before);
	free(r.file);
	sim_deinit();
}
END_TEST

START_TEST(s18_other_replies_overtake_a_backup)
{
	struct reader r;

	begin_large();
	request_backup(&r);
	sim_send(GATEWAY, sim_draft(KIND(LIST), NULL), 0, ignore, NULL);
	GATEWAY->paused_until = sim.now + MS(200);
	PASS(100);
	ck_assert_uint_eq(sim_leader()->store->session.rpcs.by_number.count, 1);
	ck_assert_uint_lt(on_the_way_to(GATEWAY), JSL_STORE_WINDOW);
	await_backup(&r);
	free(r.file);
	sim_deinit();
}
END_TEST

START_TEST(s18_a_new_leader_begins_the_backup_again)
{
	struct reader r;

	begin_large();
	request_backup(&r);
	await_pieces(&r, 1);
	GATEWAY->paused_until = sim.now + MS(200);
	sim_send(GATEWAY + 1, sim_draft_job(NULL, "plain", "50000 1 x"), 0, ignore, NULL);
	PASS(100);
	sim_crash(sim_leader());
	ck_assert_uint_eq(await_backup(&r).head.jobs, LARGE_JOBS + 1);
	ck_assert_uint_eq(r.beginnings, 2);
	free(r.file);
	sim_deinit();
}
END_TEST

START_TEST(s18_a_backup_may_take_longer_than_an_rpc)
{
	uint64_t from;
	struct reader r;

	begin_large();
	sim.service_us = MS(2000);
	from = sim.now;
	request_backup(&r);
	await_backup(&r);
	ck_assert_uint_gt(sim.now - from, JSL_STORE_CLIENT_TIMEOUT_US);
	free(r.file);
	sim_deinit();
}
END_TEST

START_TEST(s18_backups_are_for_administrators_and_few_at_a_time)
{
	struct reader r[5];

	begin_large();
	make_key("a", 1);
	EXPECT(sim_draft(KIND(BACKUP), "a"), FORBIDDEN);
	for (size_t i = 0; i < 5; i++)
		request_backup(&r[i]);
	await_pieces(&r[4], 1);
	ck_assert_int_eq(r[4].code, CODE(FULL));
	jsl_store_client_forget(GATEWAY->store_client, r[0].rpc);
	jsl_backup_writer_deinit(&r[0].writer);
	request_backup(&r[4]);
	for (size_t i = 1; i < 5; i++) {
		ck_assert_uint_eq(await_backup(&r[i]).head.keys, 1);
		free(r[i].file);
	}
	ck_assert_uint_eq(sim_leader()->store->session.rpcs.n_backups, 0);
	sim_deinit();
}
END_TEST

/* ---- stored files ---- */

#define FILE_BYTES 1000
#define LONG_MS	   200000 /* an unused file is unlisted long before that */

/* Lists a file for @owner, without asking the voters. Its hour is over at once. */
static void list_file(uint64_t owner, uint8_t first_byte)
{
	Store__Listing listing = STORE__LISTING__INIT, *list = &listing;
	uint8_t sha256[JSL_FILES_HASH_LEN] = {first_byte};
	Store__Command c = STORE__COMMAND__INIT;

	listing.owner = owner;
	listing.sha256 = (ProtobufCBinaryData){sizeof(sha256), sha256};
	listing.size = FILE_BYTES;
	listing.keep_until_at = jsl_store__now(sim_leader()->store);
	c.kind = STORE__COMMAND__KIND__FILE;
	c.listings = &list;
	c.n_listings = 1;
	jsl_store__append(sim_leader()->store, &c, NULL);
	ended(run(NULL, "1 1 x"));
}

static size_t count_files(void)
{
	return sim_leader()->store->state.listings.files.count;
}

START_TEST(s18_a_backup_has_each_listed_file_once)
{
	struct whole_backup b;
	struct reader r;

	begin();
	make_key("a", 1);
	list_file(JSL_STATE_ADMIN, 1);
	list_file(JSL_STATE_ADMIN, 2);
	list_file((uint64_t)jsl_order_key(&sim_leader()->store->state.owners, 1), 2);
	ck_assert_uint_eq(sim_leader()->store->state.listings.usage.files, 3);
	request_backup(&r);
	b = await_backup(&r);
	ck_assert(b.head.files == 2 && b.file_bytes == 2 * (uint64_t)FILE_BYTES);
	ck_assert_uint_eq(hash_of(b), sim_state_hash(sim_leader()));
	free(r.file);
	sim_deinit();
}
END_TEST

static void never(void *arg, const Store__RpcReply *a)
{
	(void)arg;
	ck_abort_msg("KEEP_FILES has ended: %s", a->detail);
}

START_TEST(s18_no_file_is_unlisted_while_a_backup_reads)
{
	struct jsl_store_rpc *keep;

	begin();
	make_key("a", 1);
	EXPECT(sim_draft(KIND(KEEP_FILES), "a"), FORBIDDEN);
	list_file(JSL_STATE_ADMIN, 1);
	keep = sim_send(GATEWAY, sim_draft(KIND(KEEP_FILES), NULL), MS(10 * LONG_MS),
			never, NULL);
	PASS(LONG_MS);
	sim_disconnect(GATEWAY, 0);
	PASS(LONG_MS);
	sim_crash(sim_leader());
	PASS(LONG_MS);
	ck_assert_uint_eq(count_files(), 1);
	jsl_store_client_forget(GATEWAY->store_client, keep);
	PASS(1000); /* frequent backups must not keep files for ever */
	ck_assert_uint_eq(count_files(), 0);
	sim_deinit();
}
END_TEST

START_TEST(s18_a_backup_has_no_file_that_is_being_unlisted)
{
	struct reader r;

	begin();
	list_file(JSL_STATE_ADMIN, 1);
	sim.sync_us = MS(300);
	while (!jsl_store__is_unlisting(&sim_leader()->store->state) && count_files() > 0)
		PASS(10);
	ck_assert_uint_eq(count_files(), 1);
	request_backup(&r);
	ck_assert_uint_eq(await_backup(&r).head.files, 0);
	free(r.file);
	sim_deinit();
}
END_TEST

/* ---- restores ---- */

#define RESTORED_US UINT64_C(1800000000000000)

/* Replaces the cluster by a new one, whose voters begin with the state of its backup. */
static void restore(void)
{
	struct jsl_restored restored;
	struct whole_backup b;
	struct reader r;

	request_backup(&r);
	b = await_backup(&r);
	ck_assert_int_eq(jsl_store_restore(b.state, RESTORED_US, 1, &restored), 0);
	sim_deinit();
	sim_init(2);
	sim.max_deaths = 1;
	sim_start_all();
	for (size_t i = 0; i < VOTERS; i++)
		jsl_store_load(sim.nodes[i].store, restored.snapshot);
	jsl_blob_unref(restored.snapshot);
	free(r.file);
}

/* The old workers have higher boot numbers, so a leader would wait for them for ever. */
START_TEST(s20_unfinished_jobs_run_again_as_new_ones)
{
	struct jsl_queue_id plain, cases;
	const Store__JobView *v;
	struct sim_draft *d;

	begin();
	restart_all();
	d = sim_draft_job(NULL, "plain", "20000 1 x");
	d->limits.queue_wait_ms = 8000;
	plain = submit(d);
	PASS(10000);
	d = sim_draft_job(NULL, "plain", NULL);
	sim_add_case(d, "1 1 x", "x");
	sim_add_case(d, "5000 1 y", "y");
	cases = submit(d);
	PASS(1000);
	restore();
	v = ended(plain);
	ck_assert(v->job->status == JSL_STATUS_OK && v->whole->start->attempt == 1);
	ck_assert_int_eq(ended(cases)->job->status, JSL_STATUS_OK);
	ck_assert_uint_eq(sim.n_runs, 2);
	sim_deinit();
}
END_TEST

START_TEST(s20_end_seqs_go_on_above_those_that_readers_hold)
{
	const Store__RpcReply *a;
	struct sim_draft *d;

	begin();
	make_key("a", 1);
	ended(run("a", "1 1 x"));
	restore();
	ck_assert_uint_eq(ended(run("a", "1 1 x"))->job->end_seq, RESTORED_US + 1);
	d = sim_draft(KIND(LIST), "a");
	JSL_STORE_SET(&d->rpc, since, 50); /* of a job that ended after the backup */
	a = sim_await(d, 0);
	ck_assert(a->n_jobs == 1 && a->missed);
	d->rpc.since = a->next;
	ck_assert(!sim_await(d, 0)->missed);
	d->rpc.since = 0;
	ck_assert_uint_eq(sim_await(d, 0)->n_jobs, 2);
	sim_deinit();
}
END_TEST

START_TEST(s20_delays_and_keep_ms_go_on_where_they_were)
{
	struct jsl_queue_id id;
	struct sim_draft *d;

	begin();
	d = sim_draft_job(NULL, "plain", "1 1 x");
	JSL_STORE_SET(&d->request, delay_ms, 100000);
	JSL_STORE_SET(&d->request, keep_ms, 20000);
	id = submit(d);
	PASS(70000);
	make_key("a", 1);
	restore();
	ck_assert_int_eq(look(id, 25000)->job->status, JSL_STORE_WAITING);
	ck_assert_int_eq(look(id, 10000)->job->status, JSL_STATUS_OK);
	restore();
	PASS(15000);
	look(id, 0);
	PASS(10000);
	EXPECT(about(KIND(JOB), NULL, id), NOT_FOUND);
	sim_deinit();
}
END_TEST

START_TEST(l28_a_gateway_forgets_the_keys_of_another_history)
{
	const uint8_t hash[JSL_STORE_HASH_LEN] = "a";

	begin();
	make_key("a", 1);
	ck_assert_ptr_nonnull(jsl_store_client_api_key(GATEWAY->store_client, hash));
	jsl_store_client_event(
		GATEWAY->store_client, sim_time(GATEWAY).now_us,
		&(struct jsl_service_event){.type = JSL_SERVICE_NEW_HISTORY});
	ck_assert_ptr_null(jsl_store_client_api_key(GATEWAY->store_client, hash));
	ck_assert(!jsl_store_client_has_leader(GATEWAY->store_client));
	sim_deinit();
}
END_TEST

SUITE_MAIN("backups", s18_a_backup_has_the_state_of_its_beginning,
	   s18_other_replies_overtake_a_backup, s18_a_new_leader_begins_the_backup_again,
	   s18_a_backup_may_take_longer_than_an_rpc,
	   s18_backups_are_for_administrators_and_few_at_a_time,
	   s18_a_backup_has_each_listed_file_once,
	   s18_no_file_is_unlisted_while_a_backup_reads,
	   s18_a_backup_has_no_file_that_is_being_unlisted,
	   s20_unfinished_jobs_run_again_as_new_ones,
	   s20_end_seqs_go_on_above_those_that_readers_hold,
	   s20_delays_and_keep_ms_go_on_where_they_were,
	   l28_a_gateway_forgets_the_keys_of_another_history)

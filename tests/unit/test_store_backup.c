/* SPDX-License-Identifier: BSD-2-Clause */
/* Backups and their files, in the cluster of sim.h. */

#include <openssl/sha.h>

#include <jsl/err.h>

#include "app/store/backup/copy.h"
#include "../sim/store/steps.h"
#include "app/store/restore.h"
#include "app/store/store_int.h"

#define GATEWAY	   (&sim.nodes[PEERS])
#define LARGE_JOBS 24 /* of 500 KB: three windows */

struct reader {
	struct jsl_store_rpc *rpc; /* NULL: it has its reply */
	struct jsl_backup_copy copy;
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
	jsl_backup_copy_add(&r->copy, piece);
}

static void on_end(void *arg, const Store__RpcReply *a)
{
	struct reader *r = arg;

	r->rpc = NULL;
	r->code = a->code;
	snprintf(r->detail, sizeof(r->detail), "%s", a->detail != NULL ? a->detail : "");
	r->file = jsl_backup_copy_finish(&r->copy, &r->len);
}

static void request_backup(struct reader *r)
{
	*r = (struct reader){0};
	r->rpc = sim_send(GATEWAY, sim_draft(KIND(BACKUP), NULL), 0, on_end, r);
	jsl_store_rpc_read_pieces(r->rpc, on_piece, r);
}

static void await_pieces(const struct reader *r, size_t bytes)
{
	while (r->rpc != NULL && r->copy.len < bytes)
		ck_assert_msg(sim_run_for(100), "%s", sim.failure);
}

static struct jsl_backup await_backup(const struct reader *r)
{
	char why[JSL_BACKUP_WHY_MAX];
	struct jsl_backup b;

	await_pieces(r, SIZE_MAX);
	ck_assert_msg(r->code == CODE(OK), "%s", r->detail);
	ck_assert_msg(jsl_backup_check(r->file, r->len, &b, why) == 0, "%s", why);
	return b;
}

static uint64_t hash_of(struct jsl_backup b)
{
	return sim_hash((ProtobufCBinaryData){b.state_len, (uint8_t *)b.state});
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
	ck_assert_uint_eq(await_backup(&r).jobs, LARGE_JOBS);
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
	ck_assert_uint_eq(await_backup(&r).jobs, LARGE_JOBS + 1);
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
	jsl_backup_copy_deinit(&r[0].copy);
	request_backup(&r[4]);
	for (size_t i = 1; i < 5; i++) {
		ck_assert_uint_eq(await_backup(&r[i]).keys, 1);
		free(r[i].file);
	}
	ck_assert_uint_eq(sim_leader()->store->session.rpcs.n_backups, 0);
	sim_deinit();
}
END_TEST

/* ---- restores ---- */

#define RESTORED_US UINT64_C(1800000000000000)

/* Replaces the cluster by a new one, whose voters begin with the state of its backup. */
static void restore(void)
{
	struct jsl_restored restored;
	struct jsl_backup b;
	struct reader r;

	request_backup(&r);
	b = await_backup(&r);
	ck_assert_int_eq(
		jsl_store_restore((ProtobufCBinaryData){b.state_len, (uint8_t *)b.state},
				  RESTORED_US, 1, &restored),
		0);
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

/* ---- the file ---- */

static void refuses(const uint8_t *file, size_t len, int err, const char *reason)
{
	char why[JSL_BACKUP_WHY_MAX];
	struct jsl_backup b;

	ck_assert_int_eq(jsl_backup_check(file, len, &b, why), err);
	ck_assert_msg(strstr(why, reason) != NULL, "%s", why);
}

START_TEST(s18_each_cut_and_each_flipped_bit_is_refused)
{
	struct reader r;

	begin();
	ended(run(NULL, "1 1 x"));
	request_backup(&r);
	await_backup(&r);
	refuses(r.file, 0, JSL_E_CORRUPT, "is empty");
	for (size_t len = 1; len < r.len; len++)
		refuses(r.file, len, JSL_E_CORRUPT, "is cut");
	for (size_t i = 0; i < 8 * r.len; i++) {
		r.file[i / 8] ^= (uint8_t)(1 << i % 8);
		refuses(r.file, r.len, JSL_E_CORRUPT,
			i / 8 < 12   ? "is not a backup"
			: i / 8 < 24 ? "is "
				     : "checksum");
		r.file[i / 8] ^= (uint8_t)(1 << i % 8);
	}
	r.file[12]++;
	SHA256(r.file, r.len - JSL_BACKUP_SUM_LEN, r.file + r.len - JSL_BACKUP_SUM_LEN);
	refuses(r.file, r.len, JSL_E_VERSION, "later release");
	free(r.file);
	sim_deinit();
}
END_TEST

SUITE_MAIN("backups", s18_a_backup_has_the_state_of_its_beginning,
	   s18_other_replies_overtake_a_backup, s18_a_new_leader_begins_the_backup_again,
	   s18_a_backup_may_take_longer_than_an_rpc,
	   s18_backups_are_for_administrators_and_few_at_a_time,
	   s20_unfinished_jobs_run_again_as_new_ones,
	   s20_end_seqs_go_on_above_those_that_readers_hold,
	   s20_delays_and_keep_ms_go_on_where_they_were,
	   l28_a_gateway_forgets_the_keys_of_another_history,
	   s18_each_cut_and_each_flipped_bit_is_refused)

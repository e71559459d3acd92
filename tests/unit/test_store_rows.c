/* SPDX-License-Identifier: BSD-2-Clause */
/* The rows of private tasks (S33) and their regrades (S48). The simulator adds the
 * faults. */

#include "config.h"

#include "../sim/store/steps.h"

#include <jsl/err.h>

#include "app/store/leader/capacity.h"
#include "app/store/leader/store_int.h"
#include "app/store/objects/rows.h"
#include "app/store/restore.h"

#define TASK	"sum"
#define CASES	3
#define SMALL	(1u << 20) /* a store in which a key's rows have 8 KiB */
#define PAD_MAX (200u << 10)
#define FOREVER 50000 /* ms of a case */

static void store_task(const char *name)
{
	EXPECT(sim_draft_task("teacher", name, CASES), OK);
}

static void start_class(void)
{
	start();
	make_key("teacher", 10);
	make_key("ann", 10);
	make_key("bob", 10);
	store_task(TASK);
}

static void begin_class(uint64_t max_bytes)
{
	sim_init(1);
	sim.max_bytes = max_bytes != 0 ? max_bytes : sim.max_bytes;
	start_class();
}

/* A solution that passes @ok cases in @ms each. Its source has @pad blanks at its end. */
static struct sim_draft *padded(const char *key, const char *task, int ok, int ms,
				int pad)
{
	static char source[PAD_MAX + 32];
	struct sim_draft *d;

	snprintf(source, sizeof(source), "graded %d %d%*s", ok, ms, pad, "");
	d = sim_draft_job(key, source, NULL);
	d->request.function = (char *)task;
	d->request.limits = NULL;
	return d;
}

static struct jsl_queue_id hand_in(const char *key, int ok, int ms)
{
	return submit(padded(key, TASK, ok, ms, 0));
}

static struct jsl_queue_id graded(const char *key, int ok)
{
	struct jsl_queue_id id = hand_in(key, ok, 10);

	ended(id);
	return id;
}

static const Store__RpcReply *rows_for(const char *key)
{
	const Store__RpcReply *a = sim_await(named(KIND(ROWS), key, TASK), 0);

	ck_assert_msg(a->code == CODE(OK), "%s", a->detail);
	return a;
}

static const Store__RowView *expect_row(const char *key, uint64_t attempts, uint64_t ok,
					struct jsl_queue_id best)
{
	const Store__RpcReply *a = rows_for(key);

	ck_assert_uint_eq(a->n_rows, 1);
	ck_assert_uint_eq(a->rows[0]->attempts, attempts);
	ck_assert_uint_eq(a->rows[0]->best->ok, ok);
	ck_assert_mem_eq(a->rows[0]->best->id.data, best.bytes, sizeof(best));
	return a->rows[0];
}

static struct jsl_state *state(void)
{
	return &sim_leader()->store->state;
}

static void finish(void)
{
	jsl_state_check(state());
	sim_deinit();
}

/* Loads a snapshot of the leader's state into @st. */
static int reload(struct jsl_state *st)
{
	jsl_autounref struct jsl_blob *snapshot = jsl_state_save(state());

	ck_assert_int_eq(jsl_state_init(st, 7), 0);
	return jsl_state_load(st, jsl_store_bytes(snapshot));
}

static void delay_commits(void)
{
	sim.sync_us = MS(300);
}

static void send_now(struct sim_draft *d)
{
	sim_send(&sim.nodes[PEERS], d, 0, ignore, NULL);
}

/* ---- attempts ---- */

START_TEST(a_row_has_the_job_with_the_most_ok_cases)
{
	struct jsl_queue_id best;
	const Store__RowView *row;
	struct sim_draft *d;

	begin_class(0);
	ck_assert_uint_eq(rows_for("teacher")->n_rows, 0);
	graded("ann", 1);
	d = padded("ann", TASK, 2, 10, 0);
	d->request.label = (char *)"second";
	ended(best = submit(d));
	graded("ann", 2);
	graded("ann", 0);
	row = expect_row("ann", 4, 2, best);
	ck_assert_uint_eq(row->best->cases, CASES);
	ck_assert_uint_eq(row->best->status, JSL_STORE_WRONG_ANSWER);
	ck_assert_str_eq(row->best->label, "second");
	ck_assert_uint_eq(row->best->version, 1);
	EXPECT(sim_draft_task("teacher", TASK, CASES + 1), OK);
	expect_row("ann", 4, 2, best);
	best = graded("ann", CASES + 1);
	ck_assert_uint_eq(expect_row("ann", 5, CASES + 1, best)->best->version, 2);
	finish();
}
END_TEST

START_TEST(the_earlier_submission_wins_even_if_it_ends_later)
{
	struct jsl_queue_id slow, fast;

	begin_class(0);
	slow = submit(padded("ann", TASK, 2, 2000, 500));
	fast = graded("ann", 2);
	expect_row("ann", 1, 2, fast);
	ck_assert_uint_gt(state()->row_bytes, 1100); /* the slow job still fits */
	ended(slow);
	expect_row("ann", 2, 2, slow);
	finish();
}
END_TEST

START_TEST(a_job_counts_once_it_has_started)
{
	struct jsl_queue_id id;

	begin_class(0);
	id = hand_in("ann", CASES, FOREVER);
	PASS(100);
	ck_assert_uint_eq(rows_for("ann")->n_rows, 0);
	EXPECT(about(KIND(CANCEL), "ann", id), OK);
	ck_assert_uint_eq(expect_row("ann", 1, 0, id)->best->status,
			  JSL_STATUS_CANCELLED);
	occupy(ALL_SLOTS);
	EXPECT(about(KIND(CANCEL), "ann", hand_in("ann", CASES, 10)), OK);
	EXPECT(about(KIND(CANCEL), "bob", hand_in("bob", CASES, 10)), OK);
	expect_row("teacher", 1, 0, id);
	ck_assert_uint_eq(state()->rows.n, 1);
	finish();
}
END_TEST

START_TEST(only_students_have_rows)
{
	begin_class(0);
	graded("teacher", CASES);
	graded(NULL, CASES);
	ck_assert_uint_eq(state()->rows.n, 0);
	finish();
}
END_TEST

/* ---- the life of a row ---- */

START_TEST(a_row_outlives_its_job_and_its_key)
{
	struct jsl_queue_id old, new;
	const Store__RpcReply *a;

	begin_class(0);
	old = graded("ann", 2);
	EXPECT(about(KIND(DELETE), NULL, old), OK);
	EXPECT(named(KIND(DELETE_KEY), NULL, "ann"), OK);
	restart_all();
	ck_assert(expect_row("teacher", 1, 2, old)->key_deleted);
	make_key("ann", 10);
	ck_assert_uint_eq(rows_for("ann")->n_rows, 0);
	new = graded("ann", 1);
	ck_assert(!expect_row("ann", 1, 1, new)->key_deleted);
	a = rows_for("teacher");
	ck_assert_uint_eq(a->n_rows, 2);
	ck_assert(a->rows[0]->key_deleted);
	ck_assert_ptr_nonnull(memmem(a->rows[0]->request.data, a->rows[0]->request.len,
				     "graded 2", strlen("graded 2")));
	EXPECT(named(KIND(DELETE_FUNCTION), "teacher", TASK), OK);
	ck_assert_uint_eq(state()->row_bytes, 0);
	ck_assert_uint_eq(state()->owners.n, state()->by_key_name.n + 1);
	finish();
}
END_TEST

START_TEST(rows_end_with_their_task_only)
{
	struct jsl_queue_id id;

	begin_class(0);
	store_task("other");
	id = graded("ann", 1);
	ended(submit(padded("ann", "other", 2, 10, 0)));
	ended(submit(padded("bob", "other", 2, 10, 0)));
	EXPECT(named(KIND(DELETE_FUNCTION), "teacher", "other"), OK);
	EXPECT(named(KIND(ROWS), "teacher", "other"), NOT_FOUND);
	ck_assert_uint_eq(state()->rows.n, 1);
	for (uint32_t i = 0; i < JSL_STORE_VERSIONS_MAX; i++) {
		struct sim_draft *no_task = named(KIND(PUT_FUNCTION), "teacher", TASK);

		JSL_STORE_SET(&no_task->request, keep_ms, i);
		EXPECT(no_task, OK);
	}
	expect_row("teacher", 1, 1, id);
	finish();
}
END_TEST

START_TEST(the_job_of_a_deleted_task_counts_for_no_successor)
{
	struct jsl_queue_id old, new;
	struct jsl_state st;

	begin_class(0);
	old = hand_in("ann", CASES, 5000);
	EXPECT(named(KIND(DELETE_FUNCTION), "teacher", TASK), OK);
	store_task(TASK);
	new = graded("ann", 1);
	ck_assert_int_eq(reload(&st), 0);
	jsl_state_check(&st);
	jsl_state_deinit(&st);
	ck_assert_uint_eq(ended(old)->job->status, JSL_STATUS_OK);
	expect_row("ann", 1, 1, new);
	finish();
}
END_TEST

START_TEST(a_submission_behind_the_deletion_is_refused)
{
	begin_class(0);
	hand_in("bob", CASES, FOREVER); /* it keeps the version usable */
	delay_commits();
	send_now(named(KIND(DELETE_FUNCTION), "teacher", TASK));
	EXPECT(padded("ann", TASK, CASES, 10, 0), NOT_FOUND);
	ck_assert_uint_eq(state()->rows.n, 0);
	finish();
}
END_TEST

/* ---- reading ---- */

START_TEST(a_student_reads_only_its_own_row)
{
	struct jsl_queue_id id;
	struct sim_draft *d;

	begin_class(0);
	graded("ann", 1);
	id = graded("bob", 2);
	expect_row("bob", 1, 2, id);
	ck_assert_uint_eq(rows_for("teacher")->n_rows, 2);
	ck_assert_uint_eq(rows_for(NULL)->n_rows, 2);
	d = named(KIND(ROWS), "bob", TASK);
	d->rpc.key_name = (char *)"ann";
	EXPECT(d, FORBIDDEN);
	d = named(KIND(ROWS), "teacher", TASK);
	d->rpc.key_name = (char *)"bob";
	ck_assert_str_eq(sim_await(d, 0)->rows[0]->key_name, "bob");
	EXPECT(named(KIND(PUT_FUNCTION), "teacher", "plain"), OK);
	EXPECT(named(KIND(ROWS), "teacher", "plain"), BAD_REQUEST);
	finish();
}
END_TEST

/* Reads all pages, and returns their number. @names gets the first letter of each key. */
static int read_pages(uint32_t limit, bool with_sources, char *names)
{
	uint64_t number = 0;
	char after[8] = "";

	for (int pages = 1;; pages++) {
		struct sim_draft *d = named(KIND(ROWS), "teacher", TASK);
		const Store__RpcReply *a;

		JSL_STORE_SET(&d->rpc, limit, limit);
		JSL_STORE_SET(&d->rpc, with_sources, with_sources);
		JSL_STORE_SET(&d->rpc, after_number, number);
		d->rpc.after = pages > 1 ? after : NULL;
		a = sim_await(d, 0);
		for (size_t i = 0; i < a->n_rows; i++) {
			ck_assert_int_eq(a->rows[i]->has_request, with_sources);
			snprintf(after, sizeof(after), "%s", a->rows[i]->key_name);
			number = a->rows[i]->key_number;
			*names++ = after[0];
		}
		*names = '\0';
		if (!a->more_rows)
			return pages;
	}
}

START_TEST(pages_are_bounded_and_have_each_row_once)
{
	static const char *const keys[] = {"z", "m", "m", "c", "x", "m", "d"};
	char names[16];

	begin_class(0);
	for (size_t i = 0; i < JSL_COUNT(keys); i++) {
		make_key(keys[i], 10);
		ended(submit(padded(keys[i], TASK, 1, 10, PAD_MAX)));
		EXPECT(named(KIND(DELETE_KEY), NULL, keys[i]), OK);
	}
	ck_assert_int_eq(read_pages(1, false, names), 7);
	ck_assert_str_eq(names, "cdmmmxz");
	ck_assert_int_eq(read_pages(7, false, names), 1);
	ck_assert_int_eq(read_pages(1000, true, names), 2);
	ck_assert_str_eq(names, "cdmmmxz");
	finish();
}
END_TEST

/* ---- room ---- */

START_TEST(a_student_fills_only_its_own_room)
{
	const Store__RpcReply *a;
	struct sim_draft *d;

	begin_class(SMALL);
	store_task("other");
	for (int i = 0; i < 3; i++) /* jobs that fit into the row need no room */
		submit(padded("ann", TASK, 1, 500, 6000));
	a = sim_await(padded("ann", "other", 1, 10, 6000), 0);
	ck_assert_int_eq(a->code, CODE(QUOTA));
	ck_assert_str_eq(a->quota, "rows");
	submit(padded("bob", "other", 1, 10, 6000));
	PASS(10000);
	graded("ann", 2); /* the row shrinks to this job */
	submit(padded("ann", "other", 1, 10, 6000));
	EXPECT(padded("ann", TASK, 1, 10, 6000), QUOTA);
	d = sim_draft_key("ann");
	JSL_STORE_SET(&d->key, jobs_mb, 1);
	EXPECT(d, OK);
	submit(padded("ann", TASK, 1, 10, 6000));
	finish();
}
END_TEST

START_TEST(rows_on_their_way_to_the_disks_count)
{
	struct jsl_store *s;
	uint64_t promised;

	begin_class(SMALL);
	store_task("other");
	s = sim_leader()->store;
	delay_commits();
	send_now(padded("ann", TASK, 1, 10, 6000));
	while (s->outbox.bytes == 0)
		PASS(1);
	promised = jsl_state_bytes(&s->state) + s->outbox.reserved;
	EXPECT(padded("ann", "other", 1, 10, 6000), QUOTA);
	while (s->state.rows.n == 0)
		PASS(1);
	ck_assert_uint_le(jsl_state_bytes(&s->state), promised);
	finish();
}
END_TEST

START_TEST(all_rows_leave_room_for_functions_and_jobs)
{
	Store__Code code = CODE(OK);
	char key[8];

	begin_class(SMALL);
	for (int i = 0; i < 50 && code == CODE(OK); i++) {
		snprintf(key, sizeof(key), "%d", i);
		make_key(key, 10);
		code = sim_await(padded(key, TASK, 1, 10, 7000), 0)->code;
		PASS(200);
	}
	ck_assert_int_eq(code, CODE(FULL));
	ck_assert_uint_le(state()->row_bytes, SMALL / 4);
	ended(submit(padded("0", TASK, 2, 10, 7000)));
	ck_assert_uint_eq(rows_for("0")->rows[0]->best->ok, 2);
	store_task("other");
	ck_assert_uint_eq(ended(run("ann", "10 1 x"))->job->status, JSL_STATUS_OK);
	finish();
}
END_TEST

START_TEST(a_class_fits_the_defaults)
{
	enum { STUDENTS = 300, TASKS = 20, REQUEST = 10000 };
	const uint64_t max_bytes = UINT64_C(256) << 20;
	Store__ApiKey key = STORE__API_KEY__INIT;
	Store__Job job = STORE__JOB__INIT;
	uint64_t cost;

	job.function = (char *)"week-12-binary-search-trees";
	job.label = (char *)"my third try";
	cost = TASKS * jsl_rows_cost(&job, REQUEST);
	ck_assert_uint_le(cost, jsl_store__rows_room(&key, max_bytes));
	ck_assert_uint_le(STUDENTS * cost, max_bytes / 4);
}
END_TEST

/* ---- snapshots and backups ---- */

START_TEST(a_snapshot_has_the_rows_and_shares_their_requests)
{
	jsl_autounref struct jsl_blob *again = NULL;
	const struct jsl_state_job *stored;
	struct jsl_queue_id id;
	struct jsl_state st;

	begin_class(0);
	id = graded("ann", 2);
	submit(padded("ann", TASK, 1, FOREVER, 100));
	hand_in("bob", 1, FOREVER);
	ck_assert_int_eq(reload(&st), 0);
	jsl_state_check(&st);
	again = jsl_state_save(&st);
	ck_assert_uint_eq(sim_hash(jsl_store_bytes(again)), sim_state_hash(sim_leader()));
	ck_assert_uint_eq(jsl_state_bytes(&st), jsl_state_bytes(state()));
	stored = jsl_state_job(&st, (ProtobufCBinaryData){sizeof(id), id.bytes});
	ck_assert_ptr_eq(jsl_rows_find(&st, TASK, stored->job->owner)->kept.of[0].request,
			 stored->request);
	jsl_state_deinit(&st);
	finish();
}
END_TEST

/* Restores the leader's state with @meta and @request in place of its only row. */
static int restore_with(Store__Row meta, const char *request)
{
	struct jsl_state_row *row = jsl_order_at(&state()->rows, 0), saved = *row;
	jsl_autounref struct jsl_blob *snapshot = NULL;
	struct jsl_restored restored = {0};
	int r;

	row->packed = jsl_store_pack(&meta.base);
	row->kept.of[0].request = request != NULL
					  ? jsl_blob_new(request, strlen(request))
					  : jsl_blob_ref(saved.kept.of[0].request);
	snapshot = jsl_state_save(state());
	jsl_blob_unref(row->packed);
	jsl_blob_unref(row->kept.of[0].request);
	*row = saved;
	r = jsl_store_restore(jsl_store_bytes(snapshot), 1, 1, &restored);
	jsl_blob_unref(restored.snapshot);
	return r;
}

#define REFUSES(good, field, value)                                       \
	do {                                                              \
		Store__Row bad = *(good);                                 \
                                                                          \
		bad.field = (value);                                      \
		ck_assert_int_eq(restore_with(bad, NULL), JSL_E_CORRUPT); \
	} while (0)

START_TEST(a_restore_refuses_a_damaged_row)
{
	const struct jsl_state_row *row;
	Store__Row good;
	Store__Attempt short_id, flagged;
	uint64_t cost;

	begin_class(0);
	graded("ann", 2);
	row = jsl_order_at(&state()->rows, 0);
	good = *row->meta;
	good.best = row->kept.of[0].meta;
	cost = good.cost;
	short_id = *good.best;
	short_id.id.len--;
	flagged = *good.best;
	JSL_STORE_SET(&flagged, regrading, true);
	REFUSES(&good, best, &flagged);
	REFUSES(&good, function, (char *)"mus");
	REFUSES(&good, owner, 99);
	REFUSES(&good, first_job, 99);
	REFUSES(&good, attempts, 0);
	REFUSES(&good, best, NULL);
	REFUSES(&good, best, &short_id);
	REFUSES(&good, cost, cost + 1);
	submit(padded("ann", TASK, 1, FOREVER, 100));
	good.cost = row->meta->cost;
	REFUSES(&good, cost, cost);
	ck_assert_int_eq(restore_with(good, "\377"), JSL_E_CORRUPT);
	ck_assert_int_eq(restore_with(good, NULL), 0);
	finish();
}
END_TEST

/* ---- regrades ---- */

static void invert_task(void)
{
	EXPECT(sim_draft_inverse_task("teacher", TASK, CASES), OK);
}

static const Store__RowView *row_of(const char *key)
{
	return rows_for(key)->rows[0];
}

/* Returns the number of affected rows. */
static uint64_t start_regrade(void)
{
	const Store__RpcReply *a = sim_await(named(KIND(REGRADE), "teacher", TASK), 0);

	ck_assert_msg(a->code == CODE(OK), "%s", a->detail);
	return a->row_totals->regrading;
}

/* Starts the regrade of one slow attempt, and returns its job. */
static struct jsl_queue_id start_regrade_job(void)
{
	const struct jsl_state_job *stored;

	start_regrade();
	PASS(200);
	ck_assert_uint_eq(state()->unfinished.n, 1);
	stored = jsl_order_at(&state()->unfinished, 0);
	return jsl_store_job_id(stored->job->id.data);
}

static void await_regrade(uint64_t outdated)
{
	for (int i = 0; rows_for(NULL)->row_totals->regrading > 0; i++) {
		ck_assert_int_lt(i, 1000);
		PASS(500);
	}
	ck_assert_uint_eq(rows_for(NULL)->row_totals->outdated, outdated);
}

static void regrade(void)
{
	start_regrade();
	await_regrade(0);
}

START_TEST(a_regrade_finds_the_solution_that_a_wrong_test_rejected)
{
	const Store__RowView *row;
	struct sim_draft *d;
	uint64_t created;

	begin_class(0);
	graded("ann", CASES);
	graded("ann", 2);
	d = padded("ann", TASK, 1, 10, 0);
	d->request.label = (char *)"right";
	JSL_STORE_SET(&d->request, version, 1);
	created = ended(submit(d))->job->created;
	invert_task();
	ck_assert(row_of("ann")->outdated);
	regrade();
	row = row_of("ann");
	ck_assert_uint_eq(row->best->ok, CASES - 1);
	ck_assert_uint_eq(row->best->version, 2);
	ck_assert_uint_eq(row->best->created, created);
	ck_assert_str_eq(row->best->label, "right");
	ck_assert_uint_eq(row->attempts, 3);
	ck_assert_ptr_null(row->latest);
	finish();
}
END_TEST

START_TEST(a_wrong_correction_loses_no_submission)
{
	begin_class(0);
	graded("ann", CASES);
	graded("ann", 0);
	invert_task();
	regrade();
	graded("ann", 1);
	store_task(TASK);
	regrade();
	ck_assert_uint_eq(row_of("ann")->best->ok, CASES);
	ck_assert_uint_eq(row_of("ann")->latest->ok, 1);
	finish();
}
END_TEST

START_TEST(an_inflated_mark_displaces_no_solution_of_a_newer_version)
{
	begin_class(0);
	for (size_t i = 0; i < JSL_ATTEMPTS_MAX; i++) {
		EXPECT(sim_draft_task("teacher", TASK, CASES + i), OK);
		graded("ann", CASES);
	}
	invert_task();
	graded("ann", 1);
	graded("ann", CASES);
	regrade();
	ck_assert_uint_eq(row_of("ann")->best->ok, CASES - 1);
	finish();
}
END_TEST

START_TEST(a_full_quota_keeps_the_best_and_protects_an_outdated_row)
{
	begin_class(SMALL);
	ended(submit(padded("ann", TASK, 2, 10, 6000)));
	ended(submit(padded("ann", TASK, 1, 10, 6000)));
	ck_assert_ptr_null(row_of("ann")->latest);
	invert_task();
	EXPECT(padded("ann", TASK, 1, 10, 6000), QUOTA);
	regrade();
	ended(submit(padded("ann", TASK, 1, 10, 6000)));
	ck_assert_uint_eq(row_of("ann")->best->ok, CASES - 1);
	finish();
}
END_TEST

START_TEST(a_regrade_covers_running_jobs_of_older_versions)
{
	begin_class(0);
	ended(hand_in("ann", 1, 2000));
	start_regrade();
	hand_in("bob", 0, 2000);
	invert_task();
	ck_assert_uint_eq(start_regrade(), 2);
	await_regrade(0);
	ck_assert_uint_eq(row_of("ann")->best->ok, CASES - 1);
	ck_assert_uint_eq(row_of("bob")->best->ok, CASES);
	finish();
}
END_TEST

START_TEST(a_regrade_continues_after_a_restart_and_judges_each_attempt_once)
{
	enum { STUDENTS = 20 };
	struct sim_draft *d;
	struct jsl_state st;
	char key[16];

	begin_class(0);
	for (int i = 0; i < STUDENTS; i++) {
		snprintf(key, sizeof(key), "%d", i);
		make_key(key, 10);
		ended(hand_in(key, 1, 300));
		graded(key, 0);
	}
	EXPECT(named(KIND(DELETE_KEY), NULL, key), OK);
	invert_task();
	d = sim_draft_key("teacher");
	JSL_STORE_SET(&d->key, per_minute, 1);
	EXPECT(d, OK);
	ck_assert_uint_eq(start_regrade(), STUDENTS);
	PASS(200);
	ck_assert_uint_eq(state()->unfinished.n, 4);
	ck_assert_int_eq(reload(&st), 0);
	jsl_state_check(&st);
	ck_assert_uint_eq(jsl_rows_totals(&st, TASK).regrading, STUDENTS);
	jsl_state_deinit(&st);
	restart_all();
	await_regrade(0);
	ck_assert_uint_eq(jsl_state_key_named(state(), "teacher")->jobs.by_number.n,
			  2 * (size_t)STUDENTS);
	run("teacher", "10 1 x");
	finish();
}
END_TEST

START_TEST(only_the_teacher_cancels_a_regrade_and_the_mark_stays)
{
	struct jsl_queue_id old, id;

	begin_class(0);
	ended(old = hand_in("ann", 2, 2000));
	invert_task();
	EXPECT(named(KIND(REGRADE), "ann", TASK), FORBIDDEN);
	id = start_regrade_job();
	EXPECT(about(KIND(CANCEL), "ann", id), NOT_FOUND);
	EXPECT(about(KIND(CANCEL), "teacher", id), OK);
	await_regrade(1);
	expect_row("ann", 1, 2, old);
	ended(id = start_regrade_job());
	expect_row("ann", 1, 1, id);
	ck_assert(sim_await(about(KIND(JOB), "ann", id), 0)->jobs[0]->cases[0]->hidden);
	EXPECT(about(KIND(JOB), "bob", id), NOT_FOUND);
	EXPECT(about(KIND(DELETE), "ann", id), FORBIDDEN);
	finish();
}
END_TEST

START_TEST(a_regrade_ends_when_the_function_is_no_task_any_more)
{
	begin_class(0);
	ended(hand_in("ann", 2, 2000));
	graded("ann", 1);
	start_regrade_job();
	EXPECT(named(KIND(PUT_FUNCTION), "teacher", TASK), OK);
	await_regrade(1);
	EXPECT(named(KIND(REGRADE), "teacher", TASK), BAD_REQUEST);
	ck_assert_uint_eq(row_of("ann")->latest->ok, 1);
	finish();
}
END_TEST

START_TEST(the_regrade_of_a_deleted_task_counts_for_no_successor)
{
	struct jsl_queue_id old, new;

	begin_class(0);
	ended(hand_in("ann", CASES, 2000));
	old = start_regrade_job();
	EXPECT(named(KIND(DELETE_FUNCTION), "teacher", TASK), OK);
	store_task(TASK);
	new = graded("ann", 1);
	ended(old);
	expect_row("ann", 1, 1, new);
	finish();
}
END_TEST

START_TEST(a_regrade_waits_for_free_space)
{
	struct jsl_queue_id large;

	begin_class(SMALL);
	ended(submit(padded("ann", TASK, 1, 10, 6000)));
	invert_task();
	large = submit(padded("teacher", TASK, 1, FOREVER, 120000));
	start_regrade();
	PASS(5000);
	ck_assert(row_of("ann")->regrading);
	EXPECT(about(KIND(CANCEL), "teacher", large), OK);
	await_regrade(0);
	finish();
}
END_TEST

START_TEST(an_administrator_regrades_the_task_of_a_deleted_key)
{
	begin_class(0);
	graded("ann", 1);
	invert_task();
	EXPECT(named(KIND(DELETE_KEY), NULL, "teacher"), OK);
	EXPECT(named(KIND(REGRADE), NULL, TASK), OK);
	await_regrade(0);
	finish();
}
END_TEST

START_TEST(rows_of_format_2_keep_one_attempt_and_are_regraded_after_the_upgrade)
{
	sim_init(1);
	sim.format = JSL_STORE_FORMAT_0_3;
	start_class();
	hand_in("ann", 1, 2000);
	hand_in("ann", 0, 10);
	ended(submit(padded("ann", TASK, 0, 3000, 5000)));
	ck_assert_ptr_null(row_of("ann")->latest);
	invert_task();
	EXPECT(named(KIND(REGRADE), "teacher", TASK), UPGRADING);
	sim.format = JSL_STORE_FORMAT_0_4;
	regrade();
	ck_assert_uint_eq(row_of("ann")->best->ok, CASES - 1);
	finish();
}
END_TEST

SUITE_MAIN("store_rows", a_row_has_the_job_with_the_most_ok_cases,
	   the_earlier_submission_wins_even_if_it_ends_later,
	   a_job_counts_once_it_has_started, only_students_have_rows,
	   a_row_outlives_its_job_and_its_key, rows_end_with_their_task_only,
	   the_job_of_a_deleted_task_counts_for_no_successor,
	   a_submission_behind_the_deletion_is_refused, a_student_reads_only_its_own_row,
	   pages_are_bounded_and_have_each_row_once, a_student_fills_only_its_own_room,
	   rows_on_their_way_to_the_disks_count,
	   all_rows_leave_room_for_functions_and_jobs, a_class_fits_the_defaults,
	   a_snapshot_has_the_rows_and_shares_their_requests,
	   a_restore_refuses_a_damaged_row,
	   a_regrade_finds_the_solution_that_a_wrong_test_rejected,
	   a_wrong_correction_loses_no_submission,
	   an_inflated_mark_displaces_no_solution_of_a_newer_version,
	   a_full_quota_keeps_the_best_and_protects_an_outdated_row,
	   a_regrade_covers_running_jobs_of_older_versions,
	   a_regrade_continues_after_a_restart_and_judges_each_attempt_once,
	   only_the_teacher_cancels_a_regrade_and_the_mark_stays,
	   a_regrade_ends_when_the_function_is_no_task_any_more,
	   the_regrade_of_a_deleted_task_counts_for_no_successor,
	   a_regrade_waits_for_free_space,
	   an_administrator_regrades_the_task_of_a_deleted_key,
	   rows_of_format_2_keep_one_attempt_and_are_regraded_after_the_upgrade)

/* SPDX-License-Identifier: BSD-2-Clause */
/* The collected files of jobs (S34), in the simulated cluster. */

#include "../sim/store/steps.h"
#include "../sim/store/uploads.h"
#include "app/files/keeper_int.h"
#include "app/store/leader/store_int.h"

#define HOUR_MS 60000
#define LONG_US MS(100 * HOUR_MS)
#define ROOMY	(1 << 20)

enum { ADMIN, TEACHER, STUDENT };

static void begin_files(uint64_t all_bytes)
{
	world_init(1, HOUR_MS);
	world.hooks.bounds.all_bytes = all_bytes;
	world.hooks.bounds.file_bytes = file_size(9);
	clients_begin();
	PASS(2000);
}

static struct sim_draft *job(size_t owner)
{
	return sim_draft_job(key_names[owner], "plain", "80 1 x");
}

static struct jsl_queue_id collect(size_t owner, size_t file)
{
	return submit(collecting(job(owner), file));
}

/* The error of the only output of the first run, or "". The job is ok in any case. */
static const char *error_of(struct jsl_queue_id id)
{
	const Store__JobView *v = ended(id);
	const struct jsl_result *r = sim_result(v->n_cases > 0 ? v->cases[0] : v->whole);

	ck_assert_uint_eq(v->job->status, JSL_STATUS_OK);
	ck_assert_uint_eq(r->n_outputs, 1);
	return r->outputs[0].error;
}

#define KEPT(id)      ck_assert_pstr_eq(error_of(id), "")
#define LOST(id, why) ck_assert_ptr_nonnull(strstr(error_of(id), why))

static bool downloads(size_t owner, size_t file)
{
	struct sim_draft *d = draft_file(KIND(FILE_INFO), owner, file);

	JSL_STORE_SET(&d->rpc, collected, true);
	return sim_await(d, 0)->code == CODE(OK);
}

static void upload(size_t owner, size_t file)
{
	for_each_peer(id, world.voters) disk_receive(id, owner, file, 0, false);
	PASS(1);
	EXPECT(draft_file(KIND(ADD_FILE), owner, file), OK);
}

/* The state that a new voter, or a restore, makes of a snapshot has the same holds. */
static void check_snapshot(size_t file, size_t owner)
{
	const struct jsl_state *now = &sim_leader()->store->state;
	struct jsl_blob *snapshot = jsl_state_save(now);
	const struct jsl_state_listing *was, *is;
	struct jsl_state st;

	ck_assert_int_eq(jsl_state_init(&st, 1), 0);
	ck_assert_int_eq(jsl_state_load(&st, jsl_store_bytes(snapshot)), 0);
	jsl_state_check(&st);
	was = jsl_state_listing(now, world.owners[owner], file_hash(file));
	is = jsl_state_listing(&st, world.owners[owner], file_hash(file));
	ck_assert(is->n_holds == was->n_holds && is->n_lent == was->n_lent);
	ck_assert_uint_eq(is->owner->lent_files.bytes, was->owner->lent_files.bytes);
	jsl_state_deinit(&st);
	jsl_blob_unref(snapshot);
}

START_TEST(a_job_holds_its_outputs_until_it_is_deleted)
{
	struct jsl_queue_id id;

	begin_files(ROOMY);
	KEPT(id = collect(TEACHER, 2));
	KEPT(collect(TEACHER, 0));
	ck_assert(downloads(TEACHER, 2) && downloads(ADMIN, 2) && !downloads(STUDENT, 2));
	EXPECT(draft_file(KIND(FILE_INFO), ADMIN, 2), NOT_FOUND);
	EXPECT(draft_naming(KIND(CALL), TEACHER, 2, 1), OK);
	ck_assert_uint_eq(
		sim_result(sim_await(sim_draft(KIND(LIST), NULL), 0)->jobs[0]->whole)
			->n_outputs,
		0);
	check_snapshot(2, TEACHER);
	restart_all();
	PASS(3 * HOUR_MS);
	ck_assert(downloads(TEACHER, 2));
	EXPECT(about(KIND(DELETE), NULL, id), OK);
	ck_assert(!downloads(ADMIN, 2));
	PASS(2 * HOUR_MS);
	ck_assert(!is_listed(2) && rules_unsettled() == NULL);
	sim_deinit();
}
END_TEST

static void make_disks_busy(uint64_t us)
{
	for_each_peer(id, world.voters) DISK(id)->busy_until = sim.now + us;
}

/* Only the first voter gets the file, and the others take @us to fetch it. */
static struct jsl_queue_id collect_slowly(size_t file, uint64_t us)
{
	struct jsl_queue_id id;

	world.missed = ALL_PEERS & ~BIT(1);
	make_disks_busy(us);
	id = collect(TEACHER, file);
	ck_assert_uint_eq(look(id, 1000)->job->status, JSL_STORE_RUNNING);
	return id;
}

START_TEST(a_waiting_result_survives_its_leader_and_its_worker)
{
	struct jsl_queue_id id;

	begin_files(ROOMY);
	id = collect_slowly(2, MS(5000));
	change_voters(JSL_NODE_LEAD, sim_leader()->id % VOTERS + 1);
	KEPT(id);
	ck_assert_uint_eq(sim.n_runs, 1);
	id = collect_slowly(3, MS(5000));
	restart_all();
	KEPT(id);
	ck_assert(downloads(TEACHER, 2) && downloads(TEACHER, 3));
	sim_deinit();
}
END_TEST

START_TEST(a_waiting_result_can_be_cancelled)
{
	struct jsl_queue_id id;

	begin_files(ROOMY);
	id = collect_slowly(2, MS(20000));
	EXPECT(about(KIND(CANCEL), NULL, id), OK);
	PASS(30000);
	ck_assert_uint_eq(look(id, 0)->job->status, JSL_STATUS_CANCELLED);
	ck_assert(!is_listed(2));
	sim_deinit();
}
END_TEST

START_TEST(a_file_that_cannot_be_kept_hangs_no_job)
{
	begin_files(4 * file_size(9));
	KEPT(collect(TEACHER, 5));
	upload(ADMIN, 6); /* the voters would refuse it themselves */
	LOST(collect(TEACHER, 6), "the files of this key");
	KEPT(collect(TEACHER, 5)); /* a listed file needs no room */
	world.missed = ALL_PEERS;
	LOST(collect(TEACHER, 1), "no majority");
	LOST(collect_slowly(2, LONG_US), "no majority");
	make_disks_busy(0);
	restart_all();
	DISK(2)->full_until = DISK(3)->full_until = LONG_US;
	LOST(collect(ADMIN, 3), "disks are full");
	sim_deinit();
}
END_TEST

/* The function "f" of the teacher collects @file. With a case it is a task. */
static void deploy(size_t file, bool is_private, bool has_case)
{
	struct sim_draft *d = collecting(job(TEACHER), file);

	d->rpc.kind = KIND(DEPLOY);
	d->rpc.name = (char *)"f";
	JSL_STORE_SET(&d->request, is_private, is_private);
	if (has_case)
		sim_add_case(d, "80 1 x", NULL);
	EXPECT(d, OK);
}

static struct sim_draft *of_function(size_t owner, const char *source)
{
	struct sim_draft *d = sim_draft_job(key_names[owner], source, NULL);

	d->request.function = (char *)"f";
	return d;
}

START_TEST(calls_and_strangers_of_a_private_function_collect_nothing)
{
	uint64_t before = totals.collected;
	struct sim_draft *d;

	begin_files(ROOMY);
	deploy(2, true, false);
	d = of_function(TEACHER, NULL);
	d->rpc.kind = KIND(CALL);
	EXPECT(d, OK);
	ck_assert(!ended(submit(of_function(STUDENT, NULL)))->job->collects);
	ck_assert_uint_eq(totals.collected, before);
	KEPT(submit(of_function(TEACHER, NULL)));
	sim_deinit();
}
END_TEST

static struct jsl_queue_id hand_in(size_t file)
{
	deploy(file, true, true);
	return submit(of_function(STUDENT, "plain"));
}

static uint64_t charged(size_t owner)
{
	return jsl_state_charged_files(jsl_order_get(&sim_leader()->store->state.owners,
						     world.owners[owner]))
		.bytes;
}

START_TEST(a_student_pays_for_the_files_of_the_teacher)
{
	struct jsl_queue_id first;

	begin_files(32 * file_size(9));
	KEPT(first = hand_in(5));
	ck_assert(downloads(TEACHER, 5) && !downloads(STUDENT, 5));
	ck_assert_uint_eq(jsl_store_keeper(sim_leader()->store)->unlisted.files, 0);
	KEPT(hand_in(4));
	LOST(hand_in(1), "one student");
	ck_assert_uint_eq(charged(TEACHER) + charged(STUDENT), 0);
	check_snapshot(5, TEACHER);
	EXPECT(about(KIND(DELETE), NULL, first), OK);
	ck_assert_uint_eq(charged(TEACHER), 0);
	check_snapshot(5, TEACHER);
	upload(TEACHER, 5);
	ck_assert_uint_eq(charged(TEACHER), file_size(5));
	KEPT(hand_in(1));
	sim_deinit();
}
END_TEST

/* The refusal of a further job would name these bytes. */
START_TEST(s32_the_room_of_a_student_tells_no_size_of_a_result)
{
	const struct jsl_state_owner *student;
	struct jsl_store *s;

	begin_files(32 * file_size(9));
	hand_in(5);
	s = sim_leader()->store;
	student = jsl_order_get(&s->state.owners, world.owners[STUDENT]);
	sim.sync_us = MS(300);
	for (int ms = 0; ms < HOUR_MS && student->pending.files.files == 0; ms++)
		PASS(1);
	ck_assert_uint_eq(student->pending.files.files, 1);
	ck_assert_uint_eq(student->pending.job_cost, 0);
	ck_assert_uint_eq(student->pending.bytes, 0);
	sim_deinit();
}
END_TEST

START_TEST(refused_outputs_do_not_fill_the_voters)
{
	begin_files(32 * file_size(9));
	KEPT(hand_in(9));
	for (size_t file = 8; file > 1; file--)
		ck_assert_str_ne(error_of(hand_in(file)), "");
	ck_assert_uint_le(jsl_store_keeper(sim_leader()->store)->unlisted.bytes,
			  file_size(9));
	sim_deinit();
}
END_TEST

START_TEST(a_waiting_result_outlasts_its_task_and_its_teacher)
{
	struct jsl_queue_id id;

	begin_files(ROOMY);
	world.missed = ALL_PEERS & ~BIT(1);
	make_disks_busy(MS(20000));
	id = hand_in(2);
	ck_assert_uint_eq(look(id, 1000)->job->status, JSL_STORE_RUNNING);
	EXPECT(named(KIND(DELETE_FUNCTION), NULL, "f"), OK);
	EXPECT(named(KIND(DELETE_KEY), NULL, key_names[TEACHER]), OK);
	KEPT(id);
	check_snapshot(2, TEACHER);
	ck_assert(downloads(ADMIN, 2));
	sim_deinit();
}
END_TEST

START_TEST(s37_outputs_follow_their_task_away_from_a_deleted_key)
{
	struct jsl_queue_id id;

	begin_files(ROOMY);
	KEPT(hand_in(3));
	world.missed = ALL_PEERS & ~BIT(1);
	make_disks_busy(MS(20000));
	id = hand_in(2);
	ck_assert_uint_eq(look(id, 1000)->job->status, JSL_STORE_RUNNING);
	EXPECT(named(KIND(DELETE_KEY), NULL, key_names[TEACHER]), OK);
	EXPECT(sim_draft_transfer("f", JSL_STORE_ADMIN_NAME), OK);
	KEPT(id);
	PASS(3 * HOUR_MS);
	check_snapshot(2, ADMIN);
	check_snapshot(3, ADMIN);
	ck_assert_uint_eq(charged(ADMIN), 0);
	ck_assert_ptr_null(
		jsl_order_get(&sim_leader()->store->state.owners, world.owners[TEACHER]));
	sim_deinit();
}
END_TEST

START_TEST(s37_the_files_of_a_function_follow_it)
{
	begin_files(ROOMY);
	upload(TEACHER, 2);
	EXPECT(draft_naming(KIND(DEPLOY), TEACHER, 2, 1), OK);
	EXPECT(sim_draft_transfer(key_names[TEACHER], key_names[STUDENT]), OK);
	PASS(3 * HOUR_MS);
	ck_assert(downloads(STUDENT, 2) && !downloads(TEACHER, 2));
	ck_assert_uint_eq(charged(STUDENT), file_size(2));
	check_snapshot(2, STUDENT);
	sim_deinit();
}
END_TEST

START_TEST(students_leave_half_of_all_room)
{
	const struct jsl_files_bounds b = {
		.file_bytes = 9, .all_bytes = 640, .all_files = 64};
	const struct jsl_files_usage none = {0};
	const struct {
		uint64_t size;
		struct jsl_files_usage own, all;
		enum jsl_files_verdict verdict;
	} rows[] = {
		{9, {1, 11}, {31, 311}, JSL_FILES_ADMITTED},
		{10, none, none, JSL_FILES_TOO_LARGE},
		{9, {1, 12}, none, JSL_FILES_QUOTA},
		{1, {2, 2}, none, JSL_FILES_QUOTA},
		{9, none, {31, 312}, JSL_FILES_FULL},
		{1, none, {32, 32}, JSL_FILES_FULL},
	};
	struct jsl_files_refusal why;

	for (size_t i = 0; i < JSL_COUNT(rows); i++)
		ck_assert_int_eq(jsl_files_admit_handed_in(&b, rows[i].size, rows[i].own,
							   rows[i].all, &why),
				 rows[i].verdict);
}
END_TEST

START_TEST(s27_only_the_owner_collects_beside_an_archive)
{
	struct sim_draft *d;

	begin_files(ROOMY);
	upload(TEACHER, 1);
	d = sim_draft_job(key_names[TEACHER], NULL, "80 1 x");
	d->rpc.kind = KIND(DEPLOY);
	d->rpc.name = (char *)"f";
	JSL_STORE_SET(&d->request, archive, jsl_files_message(file_hash(1), 0).sha256);
	EXPECT(d, OK);
	EXPECT(collecting(of_function(STUDENT, NULL), 2), FORBIDDEN);
	KEPT(submit(collecting(of_function(TEACHER, NULL), 2)));
	sim_deinit();
}
END_TEST

SUITE_MAIN("store outputs", a_job_holds_its_outputs_until_it_is_deleted,
	   a_waiting_result_survives_its_leader_and_its_worker,
	   a_waiting_result_can_be_cancelled, a_file_that_cannot_be_kept_hangs_no_job,
	   calls_and_strangers_of_a_private_function_collect_nothing,
	   a_student_pays_for_the_files_of_the_teacher,
	   s32_the_room_of_a_student_tells_no_size_of_a_result,
	   refused_outputs_do_not_fill_the_voters,
	   a_waiting_result_outlasts_its_task_and_its_teacher,
	   s37_outputs_follow_their_task_away_from_a_deleted_key,
	   s37_the_files_of_a_function_follow_it, students_leave_half_of_all_room,
	   s27_only_the_owner_collects_beside_an_archive)

/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Requests that name stored files (S26, S27, W10). A file here has a letter for its hash,
 * and the code of that letter for its size. No voter has its bytes.
 */

#include "../sim/store/function_steps.h"

#include "app/store/leader/store_int.h"
#include "app/store/model/features.h"
#include "app/store/state/payload.h"
#include "base/util.h"
#include "spec/jar_pack.h"

#define GATEWAY (&sim.nodes[PEERS])
#define IDLE_MS 150000 /* after this time, a file that nothing uses is unlisted */

static ProtobufCBinaryData hash(char letter)
{
	static uint8_t hashes[128][JSL_STORE_HASH_LEN];

	memset(hashes[(int)letter], letter, JSL_STORE_HASH_LEN);
	return (ProtobufCBinaryData){JSL_STORE_HASH_LEN, hashes[(int)letter]};
}

static uint64_t number_of(const char *key)
{
	if (key == NULL)
		return JSL_STATE_ADMIN;
	return jsl_state_key_named(&sim_leader()->store->state, key)->key->number;
}

static bool has(const char *key, char letter)
{
	return jsl_state_listing(&sim_leader()->store->state, number_of(key),
				 hash(letter).data) != NULL;
}

/* Puts a FILE or an UNLIST into the leader's outbox. The hour of the file is over. */
static void append(Store__Command__Kind kind, const char *key, char letter)
{
	Store__Listing listing = STORE__LISTING__INIT, *list = &listing;
	Store__Command c = STORE__COMMAND__INIT;

	listing.owner = number_of(key);
	listing.sha256 = hash(letter);
	listing.size = (uint64_t)letter;
	c.kind = kind;
	c.listings = &list;
	c.n_listings = 1;
	jsl_store__append(sim_leader()->store, &c, NULL);
}

static void give(const char *key, const char *letters)
{
	for (; *letters != '\0'; letters++)
		append(STORE__COMMAND__KIND__FILE, key, *letters);
	PASS(1000);
}

/* Alice has the files a to e, and Bob has x. */
static void begin_with_files(void)
{
	begin();
	make_key("alice", 10);
	make_key("bob", 10);
	give("alice", "abcde");
	give("bob", "x");
}

/* A list of one file. It is valid until the next call with the same @letter. */
static Store__Files *list_of(char letter)
{
	static struct {
		Store__Files files;
		Store__File file, *of;
	} lists[128], *l;

	l = &lists[(int)letter];
	store__files__init(&l->files);
	store__file__init(&l->file);
	l->file.name = (char *)"name";
	JSL_STORE_SET(&l->file, file, hash(letter));
	l->of = &l->file;
	l->files.of = &l->of;
	l->files.n_of = 1;
	return &l->files;
}

static struct sim_draft *with_archive(struct sim_draft *d, char letter)
{
	d->request.sources = NULL;
	JSL_STORE_SET(&d->request, archive, hash(letter));
	return d;
}

static struct sim_draft *with_input(struct sim_draft *d, char letter)
{
	d->request.has_input = false;
	JSL_STORE_SET(&d->request, input_file, hash(letter));
	return d;
}

static struct sim_draft *with_jar(struct sim_draft *d, char letter)
{
	d->request.jars = list_of(letter);
	return d;
}

static struct sim_draft *with_file(struct sim_draft *d, char letter)
{
	d->request.files = list_of(letter);
	return d;
}

static struct sim_draft *with_case_input(struct sim_draft *d, char letter)
{
	sim_add_case(d, "", NULL);
	d->each[d->cases.n_of - 1].has_input = false;
	JSL_STORE_SET(&d->each[d->cases.n_of - 1], input_file, hash(letter));
	return d;
}

static struct sim_draft *with_expected(struct sim_draft *d, char letter)
{
	sim_add_case(d, "1 1 x", NULL);
	JSL_STORE_SET(&d->each[d->cases.n_of - 1], expected_file, hash(letter));
	return d;
}

static struct sim_draft *with_case_file(struct sim_draft *d, char letter)
{
	with_file(d, letter);
	sim_add_case(d, "1 1 x", NULL);
	d->each[d->cases.n_of - 1].files = d->request.files;
	d->request.files = NULL;
	return d;
}

static const struct field {
	const char *name;
	struct sim_draft *(*set)(struct sim_draft *d, char letter);
} fields[] = {
	{"archive", with_archive},
	{"stdin_file", with_input},
	{"jars[0].file", with_jar},
	{"files[0].file", with_file},
	{"cases[0].stdin_file", with_case_input},
	{"cases[0].expected_file", with_expected},
	{"cases[0].files[0].file", with_case_file},
};

static struct sim_draft *job(const char *key)
{
	return sim_draft_job(key, "plain", "1 1 x");
}

static struct sim_draft *put(const char *key, const char *name)
{
	return named(KIND(PUT_FUNCTION), key, name);
}

static struct sim_draft *using(Store__RpcRequest__Kind kind, const char *key,
			       const char *function)
{
	struct sim_draft *d = sim_draft_job(key, NULL, "1 1 x");

	d->rpc.kind = kind;
	d->request.function = (char *)function;
	return d;
}

/* The bytes of the stored files that the worker of the job @d gets. */
static uint64_t bytes_of(struct sim_draft *d)
{
	(void)ended(submit(d));
	return sim.runs[sim.n_runs - 1].file_bytes;
}

/* ---- checks ---- */

START_TEST(s26_each_field_names_only_files_of_its_caller)
{
	begin_with_files();
	for (const struct field *f = fields; f < fields + JSL_COUNT(fields); f++) {
		const Store__RpcReply *a = sim_await(f->set(job("bob"), 'a'), 0);

		ck_assert_int_eq(a->code, CODE(NO_FILE));
		ck_assert_ptr_eq(strstr(a->detail, f->name), a->detail);
		ck_assert_ptr_nonnull(strstr(a->detail, "there is no file 616161"));
		EXPECT(f->set(job(NULL), 'a'), NO_FILE);
		EXPECT(f->set(named(KIND(CALL), "bob", NULL), 'a'), NO_FILE);
		EXPECT(f->set(put("bob", "f"), 'a'), NO_FILE);
		EXPECT(f->set(put(NULL, "f"), 'a'), NO_FILE);
		ck_assert_uint_eq(bytes_of(f->set(job("alice"), 'a')), 'a');
	}
	sim_deinit();
}
END_TEST

START_TEST(s26_a_caller_without_a_key_names_no_file)
{
	struct sim_draft *d;

	begin_with_files();
	give(NULL, "z");
	d = named(KIND(DEPLOY), NULL, "f");
	JSL_STORE_SET(&d->request, access, STORE__ACCESS__ACCESS_PUBLIC);
	EXPECT(d, OK);
	d = with_input(using(KIND(CALL), NULL, "f"), 'z');
	d->rpc.name = (char *)"f";
	d->rpc.has_api_key_hash = true;
	EXPECT(d, BAD_REQUEST);
	sim_deinit();
}
END_TEST

START_TEST(s26_unsound_references_are_refused)
{
	struct sim_draft *d;

	begin_with_files();
	d = with_archive(job("alice"), 'a');
	d->request.archive.len--;
	EXPECT(d, BAD_REQUEST);
	d = with_input(job("alice"), 'a');
	d->request.has_input = true;
	EXPECT(d, BAD_REQUEST);
	d = job("alice");
	d->request.jars = d->request.sources;
	EXPECT(d, BAD_REQUEST);
	d = job("alice");
	d->request.sources = list_of('a');
	EXPECT(d, BAD_REQUEST);
	sim_deinit();
}
END_TEST

/* The leader does not know of these UNLISTs, so it appends the requests after them. */
START_TEST(s26_a_command_checks_its_files_again)
{
	begin_with_files();
	sim.sync_us = MS(200);
	append(STORE__COMMAND__KIND__UNLIST, "alice", 'a');
	EXPECT(with_archive(job("alice"), 'a'), NO_FILE);
	give("bob", "b");
	append(STORE__COMMAND__KIND__UNLIST, "alice", 'b');
	EXPECT(with_archive(put("alice", "f"), 'b'), NO_FILE);
	give(NULL, "z");
	append(STORE__COMMAND__KIND__UNLIST, NULL, 'z');
	EXPECT(with_archive(put(NULL, "f"), 'z'), NO_FILE);
	sim_deinit();
}
END_TEST

/* ---- holds ---- */

START_TEST(s26_jobs_and_versions_hold_their_files)
{
	struct jsl_queue_id id;

	begin_with_files();
	id = submit(with_input(job("alice"), 'a'));
	EXPECT(with_archive(put("alice", "f"), 'b'), OK);
	EXPECT(with_archive(put("alice", "f"), 'c'), OK);
	PASS(IDLE_MS);
	ck_assert(has("alice", 'a') && has("alice", 'b') && has("alice", 'c'));
	ck_assert(!has("alice", 'd'));
	EXPECT(about(KIND(REQUEST), "alice", id), OK);
	EXPECT(about(KIND(DELETE), "alice", id), OK);
	EXPECT(named(KIND(DELETE_FUNCTION), "alice", "f"), OK);
	PASS(IDLE_MS);
	ck_assert(!has("alice", 'a') && !has("alice", 'b') && !has("alice", 'c'));
	sim_deinit();
}
END_TEST

START_TEST(s26_a_snapshot_restores_the_holds)
{
	jsl_autounref struct jsl_blob *snapshot = NULL;
	struct jsl_state st;

	begin_with_files();
	(void)ended(submit(with_jar(with_input(job("alice"), 'a'), 'a')));
	EXPECT(with_archive(put("alice", "f"), 'a'), OK);
	snapshot = jsl_state_save(&sim_leader()->store->state);
	ck_assert_int_eq(jsl_state_init(&st, 1), 0);
	ck_assert_int_eq(jsl_state_load(&st, jsl_store_bytes(snapshot)), 0);
	ck_assert_uint_eq(
		jsl_state_listing(&st, number_of("alice"), hash('a').data)->n_holds, 3);
	jsl_state_deinit(&st);
	sim_deinit();
}
END_TEST

START_TEST(s40_a_rollout_keeps_its_files)
{
	begin_with_files();
	sim.has_hosts = true;
	EXPECT(with_file(sim_draft_release("alice", "f", "good 150000"), 'a'), OK);
	ck_assert(has("alice", 'a') && !has("alice", 'b'));
	EXPECT(sim_draft_release(NULL, "f", NULL), OK); /* an update need not own them */
	sim_deinit();
}
END_TEST

START_TEST(s26_a_deleted_function_keeps_its_files_for_a_job_and_a_call)
{
	struct sim_draft *d;
	struct jsl_queue_id id;

	begin_with_files();
	EXPECT(with_archive(put("alice", "f"), 'a'), OK);
	EXPECT(with_archive(put("alice", "g"), 'b'), OK);
	d = using(KIND(SUBMIT), "bob", "f");
	JSL_STORE_SET(&d->request, delay_ms, IDLE_MS + 10000);
	id = submit(d);
	d = with_file(using(KIND(CALL), "alice", "g"), 'c');
	d->request.input = sim_text("160000 1 x");
	d->ceiling.wall_ms = 200000;
	sim_send(GATEWAY, d, 0, ignore, NULL);
	EXPECT(named(KIND(DELETE_FUNCTION), "alice", "f"), OK);
	EXPECT(named(KIND(DELETE_FUNCTION), "alice", "g"), OK);
	PASS(IDLE_MS);
	ck_assert(has("alice", 'a') && has("alice", 'b') && has("alice", 'c'));
	ck_assert_uint_eq(ended(id)->job->status, JSL_STATUS_OK);
	PASS(IDLE_MS);
	ck_assert(!has("alice", 'a') && !has("alice", 'b') && !has("alice", 'c'));
	sim_deinit();
}
END_TEST

START_TEST(s26_the_owner_of_a_version_gets_its_files)
{
	struct sim_draft *d;

	begin_with_files();
	give(NULL, "z");
	EXPECT(with_archive(put("alice", "f"), 'a'), OK);
	d = with_jar(using(KIND(PUT_FUNCTION), NULL, "f"), 'z');
	d->rpc.name = (char *)"copy";
	EXPECT(d, OK);
	EXPECT(with_archive(put(NULL, "f"), 'z'), OK);
	EXPECT(with_archive(put("bob", "f"), 'x'), FORBIDDEN);
	PASS(IDLE_MS);
	ck_assert(has(NULL, 'a') && has("alice", 'z') && !has("alice", 'x'));
	ck_assert_uint_eq(bytes_of(using(KIND(SUBMIT), "bob", "copy")), 'a' + 'z');
	sim_deinit();
}
END_TEST

/* A program that outlasts its limit here stands for a slow fetch. */
START_TEST(q13_a_run_has_time_to_fetch_its_files)
{
	static const Store__RpcRequest__Kind kinds[] = {KIND(SUBMIT), KIND(CALL)};

	begin_with_files();
	for (size_t i = 0; i < JSL_COUNT(kinds); i++) {
		struct sim_draft *d =
			with_archive(sim_draft_job("alice", NULL, "30000 1 x"), 'a');

		d->rpc.kind = kinds[i];
		d->limits.wall_ms = 1000;
		EXPECT(d, OK);
	}
	PASS(30000);
	ck_assert_uint_eq(sim.n_runs, JSL_COUNT(kinds));
	sim_deinit();
}
END_TEST

/* ---- functions ---- */

START_TEST(s4_a_field_replaces_both_forms_of_its_function)
{
	struct sim_draft *d;

	begin_with_files();
	EXPECT(with_input(with_archive(put("alice", "f"), 'a'), 'b'), OK);
	d = using(KIND(SUBMIT), "bob", "f");
	d->request.has_input = false;
	ck_assert_uint_eq(bytes_of(d), 'a' + 'b');
	ck_assert_uint_eq(bytes_of(using(KIND(SUBMIT), "bob", "f")), 'a');
	ck_assert_uint_eq(bytes_of(with_input(using(KIND(SUBMIT), "bob", "f"), 'x')),
			  'a' + 'x');
	d = job("bob");
	d->request.function = (char *)"f";
	ck_assert_uint_eq(bytes_of(d), 0);
	EXPECT(with_input(using(KIND(SUBMIT), "bob", "f"), 'b'), NO_FILE);
	sim_deinit();
}
END_TEST

START_TEST(s25_jars_make_a_function_private)
{
	struct sim_draft *d;

	begin_with_files();
	EXPECT(with_jar(put("alice", "f"), 'a'), OK);
	for (const struct field *f = fields; f < fields + JSL_COUNT(fields); f++)
		ck_assert_int_eq(
			sim_await(f->set(using(KIND(SUBMIT), "bob", "f"), 'x'), 0)->code,
			f->set == with_input ? CODE(OK) : CODE(FORBIDDEN));
	d = job("bob");
	d->request.function = (char *)"f";
	EXPECT(d, FORBIDDEN);
	sim_deinit();
}
END_TEST

START_TEST(s27_only_the_owner_runs_code_beside_that_of_a_function)
{
	struct sim_draft *d;

	begin_with_files();
	EXPECT(put("alice", "sources"), OK);
	EXPECT(with_archive(put("alice", "archive"), 'a'), OK);
	EXPECT(with_jar(using(KIND(SUBMIT), "bob", "sources"), 'x'), FORBIDDEN);
	EXPECT(with_file(using(KIND(SUBMIT), "bob", "sources"), 'x'), OK);
	EXPECT(with_jar(using(KIND(SUBMIT), "bob", "archive"), 'x'), FORBIDDEN);
	EXPECT(with_file(using(KIND(SUBMIT), "bob", "archive"), 'x'), FORBIDDEN);
	EXPECT(with_case_file(using(KIND(SUBMIT), "bob", "archive"), 'x'), FORBIDDEN);
	d = using(KIND(CALL), "bob", "archive");
	d->request.main = (char *)"Shell";
	EXPECT(d, FORBIDDEN);
	EXPECT(with_jar(using(KIND(SUBMIT), "alice", "archive"), 'b'), OK);
	PASS(1000);
	d = with_jar(job("bob"), 'x');
	d->request.function = (char *)"archive";
	ck_assert_uint_eq(bytes_of(d), 'x');
	sim_deinit();
}
END_TEST

START_TEST(only_the_owner_sees_the_archive_and_the_size)
{
	const Store__FunctionView *view;

	begin_with_files();
	view = sim_await(with_file(with_jar(with_archive(put("alice", "f"), 'a'), 'b'),
				   'c'),
			 0)
		       ->functions[0];
	ck_assert(jsl_store_same(view->archive, hash('a')));
	ck_assert_uint_eq(view->code_bytes, 'a' + 'b');
	view = sim_await(named(KIND(FUNCTIONS), "bob", "f"), 0)->functions[0];
	ck_assert(!view->has_archive && !view->has_code_bytes);
	sim_deinit();
}
END_TEST

START_TEST(the_spec_of_a_handler_has_its_name_and_its_event)
{
	struct sim_draft *d = sim_draft_handler(NULL, "f");
	jsl_autounref struct jsl_blob *payload = NULL;
	Store__Request own = STORE__REQUEST__INIT;
	Store__Version meta = {.name = (char *)"f", .version = 7};
	struct jsl_state_version v = {.meta = &meta, .request = &d->request};
	struct jsl_spec *spec;
	struct jsl_plan plan;

	JSL_STORE_SET(&d->request, event, STORE__EVENT__EVENT_HTTP_1);
	jsl_plan_init_in(&plan, NULL, &own, &v);
	ck_assert_int_eq(
		jsl_plan_payload(&plan, NULL, &d->limits, JSL_PLAN_CUT_ERRORS, &payload),
		0);
	ck_assert_int_eq(
		jsl_spec_decode(&spec, jsl_blob_data(payload), jsl_blob_len(payload)), 0);
	ck_assert_str_eq(spec->function_name, "f");
	ck_assert(spec->function_version == 7 && spec->event == JSL_EVENT_HTTP_1_0);
	jsl_spec_free(spec);
}
END_TEST

/* ---- old nodes ---- */

START_TEST(w10_files_wait_for_the_voters_and_the_leader)
{
	sim_init(1);
	sim.format = JSL_STORE_FORMAT_0_2;
	start();
	for (const struct field *f = fields; f < fields + JSL_COUNT(fields); f++)
		EXPECT(f->set(job(NULL), 'a'), UPGRADING);
	sim_deinit();

	begin_with_files();
	give(NULL, "z");
	welcome_as_0_2();
	for (const struct field *f = fields; f < fields + JSL_COUNT(fields); f++)
		EXPECT(f->set(put(NULL, "f"), 'z'), UPGRADING);
	sim_deinit();
}
END_TEST

START_TEST(w10_an_old_worker_gets_no_file)
{
	sim_init(1);
	sim.nodes[VOTERS].is_old = true;
	start();
	make_key("alice", 10);
	give("alice", "a");
	for (int i = 0; i < 2 * ALL_SLOTS; i++)
		(void)submit(with_archive(sim_draft_job("alice", NULL, "1000 1 x"), 'a'));
	PASS(10000);
	ck_assert_uint_eq(sim.n_runs, 2 * ALL_SLOTS);
	sim_deinit();
}
END_TEST

/* The simulated worker reports the number behind "verdict" as the wrong line. */
START_TEST(s10_the_leader_takes_the_verdict_of_the_worker)
{
	static const char *const inputs[] = {"1 1 verdict 0", "1 1 verdict 7",
					     "1 1 none"};
	const Store__JobView *v;
	struct sim_draft *d;

	begin_with_files();
	d = job("alice");
	for (size_t i = 0; i < JSL_COUNT(inputs); i++)
		with_expected(d, 'a')->each[i].input = sim_text(inputs[i]);
	v = ended(submit(d));
	ck_assert_int_eq(v->cases[0]->status, JSL_STATUS_OK);
	ck_assert_int_eq(v->cases[1]->status, JSL_STORE_WRONG_ANSWER);
	ck_assert_str_eq(sim_result(v->cases[1])->message,
			 "Line 7 of the output is not as expected");
	ck_assert_int_eq(v->cases[2]->status, JSL_STATUS_INTERNAL);
	sim_deinit();
}
END_TEST

START_TEST(q13_a_run_has_two_minutes_to_fetch_its_files)
{
	for (int is_late = 0; is_late <= 1; is_late++) {
		const char *input = is_late ? "200000 1 x" : "120000 1 x";
		struct sim_draft *d;

		begin_with_files();
		sim.silent_faults = is_late; /* the run hangs on a living worker */
		d = with_jar(sim_draft_job("alice", "plain", input), 'a');
		d->ceiling.wall_ms = d->ceiling.compile_wall_ms = 1000;
		submit(d);
		PASS(140000);
		ck_assert_uint_eq(sim.n_runs, is_late ? 2 : 1);
		sim_deinit();
	}
}
END_TEST

/* The simulated workers lack JSL_FEATURE_PRODUCTS. */
START_TEST(w10_an_old_worker_gets_no_jar_pack)
{
	struct sim_draft *d;

	begin_with_files();
	EXPECT(with_jar(job("alice"), 'a'), OK);
	d = with_jar(job("alice"), 'a');
	d->request.jars->of[0]->name = (char *)JSL_JAR_PACK_NAME;
	EXPECT(d, UPGRADING);
	sim_deinit();
}
END_TEST

static struct sim_draft *extracted(void)
{
	struct sim_draft *d = with_archive(sim_draft_handler(NULL, "f"), 'a');

	JSL_STORE_SET(&d->request, extract, true);
	return d;
}

START_TEST(w10_extract_waits_for_the_voters_and_for_a_worker)
{
	static const uint32_t formats[] = {JSL_STORE_FORMAT_0_5, JSL_STORE_FORMAT};
	static const char *const details[] = {"extract needs version 0.6 on all voters",
					      "extract needs a worker of 0.6"};

	for (size_t i = 0; i < JSL_COUNT(formats); i++) {
		sim_init(1);
		sim.format = formats[i];
		start();
		make_key("alice", 10);
		give(NULL, "a");
		ck_assert_ptr_nonnull(
			strstr(sim_await(extracted(), 0)->detail, details[i]));
		sim_deinit();
	}
}
END_TEST

START_TEST(w10_an_old_worker_gets_no_extracted_version)
{
	sim_init(1);
	sim.nodes[VOTERS].more_features = JSL_FEATURE_EXTRACT;
	start();
	make_key("alice", 10);
	give(NULL, "a");
	EXPECT(extracted(), OK);
	run_everywhere("f");
	for (size_t i = 0; i < sim.n_runs; i++)
		ck_assert_ptr_eq(sim.runs[i].node, &sim.nodes[VOTERS]);
	ck_assert_uint_ne(endpoint("f")->needs & JSL_FEATURE_EXTRACT, 0);
	sim_deinit();
}
END_TEST

static bool has_class_archive(const struct sim_draft *d)
{
	jsl_autounref struct jsl_blob *payload = NULL;
	struct jsl_spec *spec;
	struct jsl_plan plan;
	bool has_archive;

	jsl_plan_init(&plan, &d->request, NULL);
	plan.application = true;
	ck_assert_int_eq(
		jsl_plan_payload(&plan, NULL, &d->limits, JSL_PLAN_CUT_ERRORS, &payload),
		0);
	ck_assert_int_eq(
		jsl_spec_decode(&spec, jsl_blob_data(payload), jsl_blob_len(payload)), 0);
	has_archive = spec->no_class_archive == 0;
	jsl_spec_free(spec);
	return has_archive;
}

START_TEST(the_class_archive_is_on_unless_the_version_turns_it_off)
{
	struct sim_draft *d = sim_draft_handler(NULL, "f");

	ck_assert(has_class_archive(d));
	JSL_STORE_SET(&d->request, class_archive, false);
	ck_assert(!has_class_archive(d));
	d->request.has_class_archive = false; /* as after a reset */
	ck_assert(has_class_archive(d));
}
END_TEST

SUITE_MAIN("named files in the store", s26_each_field_names_only_files_of_its_caller,
	   s26_a_caller_without_a_key_names_no_file, s26_unsound_references_are_refused,
	   s26_a_command_checks_its_files_again, s26_jobs_and_versions_hold_their_files,
	   s26_a_snapshot_restores_the_holds, s40_a_rollout_keeps_its_files,
	   s26_a_deleted_function_keeps_its_files_for_a_job_and_a_call,
	   s26_the_owner_of_a_version_gets_its_files,
	   q13_a_run_has_time_to_fetch_its_files,
	   s4_a_field_replaces_both_forms_of_its_function,
	   s10_the_leader_takes_the_verdict_of_the_worker,
	   s25_jars_make_a_function_private,
	   s27_only_the_owner_runs_code_beside_that_of_a_function,
	   only_the_owner_sees_the_archive_and_the_size,
	   the_spec_of_a_handler_has_its_name_and_its_event,
	   w10_files_wait_for_the_voters_and_the_leader, w10_an_old_worker_gets_no_file,
	   w10_an_old_worker_gets_no_jar_pack,
	   w10_extract_waits_for_the_voters_and_for_a_worker,
	   w10_an_old_worker_gets_no_extracted_version,
	   the_class_archive_is_on_unless_the_version_turns_it_off,
	   q13_a_run_has_two_minutes_to_fetch_its_files)

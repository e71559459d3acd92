/* SPDX-License-Identifier: BSD-2-Clause */
/* The requests of students, and the views that they and their teacher get (S32, T18). */

#include "config.h"

#include "../sim/store/function_steps.h"

#include "app/store/leader/redaction.h"
#include "app/store/model/results.h"
#include "app/store/state/assignment.h"

#define HIDDEN "hidden"

static struct sim_draft *private_function(const char *key, const char *source)
{
	struct sim_draft *d = sim_draft_job(key, source, NULL);

	d->rpc.kind = KIND(DEPLOY);
	d->rpc.name = (char *)"t";
	JSL_STORE_SET(&d->request, is_private, true);
	return d;
}

static void add_sample(struct sim_draft *d, const char *input, const char *expected)
{
	sim_add_case(d, input, expected);
	JSL_STORE_SET(d->cases.of[d->cases.n_of - 1], sample, true);
}

/* The third case ends before the second, and is wrong. */
static struct sim_draft *assignment(const char *key)
{
	struct sim_draft *d = private_function(key, "salted solution");

	add_sample(d, "80 1 open", "open");
	sim_add_case(d, "8000 1 " HIDDEN, HIDDEN);
	sim_add_case(d, "80 1 " HIDDEN, "another " HIDDEN);
	d->each[1].name = (char *)HIDDEN;
	return d;
}

static struct sim_draft *with_support(struct sim_draft *d, const char *input)
{
	d->request.support = &d->sources;
	JSL_STORE_SET(&d->request, input, sim_text(input));
	return d;
}

static struct sim_draft *attempt_with(const char *key, const char *source)
{
	struct sim_draft *d = sim_draft_job(key, source, NULL);

	d->request.function = (char *)"t";
	return d;
}

static struct sim_draft *attempt(const char *key)
{
	return attempt_with(key, "plain");
}

static void begin_with_class(void)
{
	begin();
	make_key("teacher", 10);
	make_key("ann", 10);
	make_key("bob", 10);
}

static void begin_with_assignment(void)
{
	begin_with_class();
	EXPECT(assignment("teacher"), OK);
}

static bool has_hidden(const Store__RpcReply *a)
{
	jsl_autounref struct jsl_blob *packed = jsl_store_pack(&a->base);

	return memmem(jsl_blob_data(packed), jsl_blob_len(packed), HIDDEN,
		      strlen(HIDDEN)) != NULL;
}

/* T18: the reply to a student. */
static const Store__RpcReply *redacted(struct sim_draft *d, uint64_t wait_ms)
{
	const Store__RpcReply *a = sim_await(d, MS(wait_ms));

	ck_assert_int_eq(a->code, CODE(OK));
	ck_assert(!has_hidden(a));
	return a;
}

static const Store__JobView *seen_by(const char *student, struct jsl_queue_id id)
{
	return redacted(about(KIND(JOB), student, id), 600000)->jobs[0];
}

static struct sim_draft *list_of(const char *key, const char *key_name)
{
	struct sim_draft *d = named(KIND(LIST_OF_KEY), key, "t");

	d->rpc.key_name = (char *)key_name;
	return d;
}

static size_t count(struct sim_draft *d)
{
	const Store__RpcReply *a = sim_await(d, 0);

	ck_assert_int_eq(a->code, CODE(OK));
	return a->n_jobs;
}

/* ---- the deadline ---- */

static struct sim_draft *deadline_in(uint64_t ms)
{
	struct sim_draft *d = only_settings("teacher", "t");

	JSL_STORE_SET(&d->request, deadline, sim_time(sim_leader()).wall_ms + ms);
	return d;
}

START_TEST(a_job_that_is_accepted_before_the_deadline_counts)
{
	struct jsl_queue_id id;

	begin_with_assignment();
	EXPECT(deadline_in(3000), OK);
	id = submit(attempt("ann"));
	ck_assert(
		!sim_await(named(KIND(FUNCTIONS), "bob", "t"), 0)->functions[0]->closed);
	PASS(3001);
	EXPECT(attempt("bob"), FORBIDDEN);
	EXPECT(attempt("teacher"), OK);
	ck_assert(sim_await(named(KIND(FUNCTIONS), "bob", "t"), 0)->functions[0]->closed);
	(void)seen_by("ann", id);
	ck_assert_uint_eq(sim_await(named(KIND(ROWS), "teacher", "t"), 0)->n_rows, 1);
	sim_deinit();
}
END_TEST

START_TEST(a_deadline_waits_for_the_last_voter)
{
	sim_init(1);
	sim.format = JSL_STORE_FORMAT_0_3;
	start();
	make_key("teacher", 10);
	EXPECT(assignment("teacher"), OK);
	EXPECT(deadline_in(0), UPGRADING);
	sim.format = JSL_STORE_FORMAT_0_4;
	EXPECT(deadline_in(0), OK);
	sim_deinit();
}
END_TEST

/* ---- what a student gives ---- */

START_TEST(a_student_gives_sources_and_a_label)
{
	static char large[JSL_ASSIGNMENT_SOURCES_MAX + 1];
	struct sim_draft *d;

	begin_with_assignment();
	EXPECT(attempt_with("ann", NULL), BAD_REQUEST);
	EXPECT(attempt_with("ann", " \r\n\t"), BAD_REQUEST);
	memset(large, 'p', sizeof(large) - 1);
	EXPECT(attempt_with("ann", large), TOO_LARGE);
	d = attempt("ann");
	JSL_STORE_SET(&d->request, input, sim_text("1 1 x"));
	ck_assert_mem_eq(sim_await(d, 0)->detail, "stdin: ", strlen("stdin: "));
	d = attempt("ann");
	sim_add_case(d, "1 1 x", NULL);
	EXPECT(d, FORBIDDEN);
	d = attempt("ann");
	d->limits.queue_wait_ms = 1;
	EXPECT(d, FORBIDDEN);
	ck_assert_uint_eq(sim.n_runs, 0);
	d = attempt("ann");
	d->request.label = (char *)"second try";
	ck_assert(seen_by("ann", submit(d))->job->has_teacher);
	sim_deinit();
}
END_TEST

START_TEST(a_student_calls_no_version_and_uses_only_the_newest)
{
	struct sim_draft *d;

	begin_with_class();
	set_hosting("teacher", true);
	d = private_function("teacher", "salted solution");
	JSL_STORE_SET(&d->request, access, STORE__ACCESS__ACCESS_PUBLIC);
	EXPECT(d, OK);
	EXPECT(as(KIND(CALL), job_of("ann", "t")), OK);
	EXPECT(assignment("teacher"), OK);
	ck_assert(endpoint("t")->of_assignment);
	ck_assert_int_eq(endpoint("t")->access, STORE__ACCESS__ACCESS_KEYS);
	EXPECT(as(KIND(CALL), attempt("ann")), FORBIDDEN);
	EXPECT(as(KIND(FIND_HANDLER), attempt("ann")), FORBIDDEN);
	EXPECT(copy_of("ann", "t", "mine"), FORBIDDEN);
	d = job_of("ann", "t");
	JSL_STORE_SET(&d->request, version, 1);
	EXPECT(d, FORBIDDEN);
	d = attempt("ann");
	JSL_STORE_SET(&d->request, version, 2);
	EXPECT(d, OK);
	EXPECT(as(KIND(CALL), job_of("teacher", "t")), OK);
	sim_deinit();
}
END_TEST

START_TEST(only_the_key_of_the_teacher_bounds_the_limits)
{
	static const struct {
		const char *name;
		uint32_t wall_ms;
	} keys[] = {{"teacher", 20000}, {"ann", 10}};

	begin_with_assignment();
	for (size_t i = 0; i < JSL_COUNT(keys); i++) {
		struct sim_draft *d = sim_draft_key(keys[i].name);

		d->key.limits = &d->limits;
		d->limits.wall_ms = keys[i].wall_ms;
		EXPECT(d, OK);
	}
	ended(submit(attempt("ann")));
	ck_assert_uint_eq(sim.runs[0].limits.wall_ms, 20000);
	sim_deinit();
}
END_TEST

/* ---- what a student gets ---- */

START_TEST(a_student_gets_the_samples_and_the_statuses_of_the_others)
{
	const Store__JobView *view;
	struct jsl_queue_id id;

	begin_with_assignment();
	id = submit(attempt("ann"));
	ended(id);
	restart_all();
	view = seen_by("ann", id);
	ck_assert_uint_eq(view->job->status, JSL_STORE_WRONG_ANSWER);
	ck_assert_uint_eq(view->job->output_bytes, 0);
	ck_assert_str_eq(sim_result(view->whole)->message, "2 of 3 cases are ok");
	ck_assert_uint_eq(sim_result(view->whole)->run_us, 0);
	ck_assert_mem_eq(sim_result(view->cases[0])->output.data, "open\n", 5);
	ck_assert_uint_eq(view->cases[2]->status, JSL_STORE_WRONG_ANSWER);
	for (size_t i = 1; i < view->n_cases; i++) {
		const Store__Run *c = view->cases[i];

		ck_assert(c->hidden && !c->has_result && c->order == i + 1);
		ck_assert(c->queued_ms == 0 && c->start->worker == 0);
	}
	view = redacted(sim_draft(KIND(LIST), "ann"), 0)->jobs[0];
	ck_assert_uint_eq(sim_result(view->whole)->run_us, 0);
	redacted(about(KIND(REQUEST), "ann", id), 0);
	redacted(about(KIND(CANCEL), "ann", id), 0);
	ck_assert(has_hidden(sim_await(about(KIND(JOB), "teacher", id), 0)));
	ck_assert(has_hidden(sim_await(about(KIND(JOB), NULL, id), 0)));
	EXPECT(about(KIND(JOB), "bob", id), NOT_FOUND);
	sim_deinit();
}
END_TEST

START_TEST(hidden_cases_end_with_their_job)
{
	const Store__JobView *view;
	struct jsl_queue_id id;
	struct sim_draft *d;
	uint64_t started;

	begin_with_class();
	d = assignment("teacher");
	d->cases.of[1] = &d->each[2];
	d->cases.of[2] = &d->each[1];
	EXPECT(d, OK);
	id = submit(attempt("ann"));
	PASS(2000);
	ck_assert_uint_eq(look(id, 0)->cases[1]->status, JSL_STORE_WRONG_ANSWER);
	view = redacted(about(KIND(JOB), "ann", id), 0)->jobs[0];
	ck_assert_uint_eq(view->cases[0]->status, JSL_STATUS_OK);
	ck_assert_uint_eq(view->cases[1]->status, JSL_STORE_RUNNING);
	started = view->job->started;
	d = about(KIND(WATCH), "ann", id);
	d->cursor.started = started;
	d->cursor.cases = 1;
	ck_assert_uint_ne(redacted(d, 600000)->jobs[0]->job->end_seq, 0);
	sim_deinit();
}
END_TEST

START_TEST(with_stop_no_status_depends_on_a_time)
{
	struct sim_draft *d;

	begin_with_class();
	d = private_function("teacher", NULL);
	sim_add_case(d, "8000 1 slow", "another");
	sim_add_case(d, "80 1 fast", "fast");
	JSL_STORE_SET(&d->request, stop, true);
	EXPECT(d, OK);
	ck_assert_uint_eq(seen_by("ann", submit(attempt("ann")))->cases[1]->status,
			  JSL_STORE_SKIPPED);
	sim_deinit();
}
END_TEST

struct sizes {
	uint64_t sample, key, store;
};

/* The sizes that a student sees if the first case has @input. */
static struct sizes sizes_with(const char *input)
{
	const Store__RpcReply *a;
	struct sim_draft *d;
	struct sizes sizes;

	begin_with_class();
	d = private_function("teacher", NULL);
	d->limits.output_kb = 4;
	sim_add_case(d, input, NULL);
	add_sample(d, "8000 1000 open", NULL);
	EXPECT(d, OK);
	sizes.sample =
		sim_result(seen_by("ann", submit(attempt("ann")))->cases[1])->output.len;
	a = sim_await(sim_draft(KIND(ABOUT), "ann"), 0);
	sizes.key = a->keys[0]->bytes;
	sizes.store = a->about->bytes;
	sim_deinit();
	return sizes;
}

START_TEST(no_size_depends_on_the_output_of_a_hidden_case)
{
	struct sizes little = sizes_with("80 001 " HIDDEN);
	struct sizes much = sizes_with("80 200 " HIDDEN);

	ck_assert_uint_eq(little.sample, 2048);
	ck_assert_uint_eq(much.sample, little.sample);
	ck_assert_uint_eq(much.key, little.key);
	ck_assert_uint_eq(much.store, little.store);
}
END_TEST

START_TEST(only_the_teacher_gets_live_output)
{
	struct jsl_queue_id id;
	struct sim_draft *d;
	uint64_t started;

	begin_with_class();
	d = with_support(private_function("teacher", "plain"), "8000 8 " HIDDEN);
	JSL_STORE_SET(&d->request, retries, 1);
	EXPECT(d, OK);
	id = submit(attempt("ann"));
	PASS(4000);
	ck_assert(!look(id, 0)->job->has_retries);
	started = look(id, 0)->job->started;
	d = about(KIND(WATCH), "teacher", id);
	d->cursor.started = started;
	ck_assert(has_hidden(sim_await(d, 0)));
	d = about(KIND(WATCH), "ann", id);
	d->cursor.started = started;
	redacted(d, 0);
	redacted(about(KIND(CANCEL), "ann", id), 0);
	ck_assert(has_hidden(sim_await(about(KIND(JOB), "teacher", id), 0)));
	sim_deinit();
}
END_TEST

START_TEST(a_student_sees_the_samples_of_the_version_that_it_may_use)
{
	static char large[100000];
	const Store__RpcReply *a;
	struct sim_draft *d;

	begin_with_assignment();
	a = redacted(named(KIND(FUNCTIONS), "ann", "t"), 0);
	ck_assert(a->functions[0]->is_assignment && a->samples->n_of == 1);
	ck_assert(!a->samples->of[0]->truncated);
	memset(large, 'x', sizeof(large) - 1);
	d = assignment("teacher");
	add_sample(d, large, NULL);
	EXPECT(d, OK);
	a = redacted(named(KIND(FUNCTIONS), "ann", "t"), 0);
	ck_assert(a->samples->of[1]->truncated && !a->samples->of[1]->has_expected);
	ck_assert_uint_eq(a->samples->of[1]->input.len, 65536);
	d = named(KIND(FUNCTIONS), "ann", "t");
	JSL_STORE_SET(&d->rpc, version, 1);
	ck_assert_ptr_null(redacted(d, 0)->samples);
	d = only_settings("teacher", "t");
	JSL_STORE_SET(&d->request, access, STORE__ACCESS__ACCESS_OWNER);
	EXPECT(d, OK);
	ck_assert_ptr_null(redacted(named(KIND(FUNCTIONS), "ann", "t"), 0)->samples);
	sim_deinit();
}
END_TEST

/* The view of a job whose only run has ended with @r, as @job and @run describe it. */
static const struct jsl_result *redact(Store__Job job, Store__Run run,
				       const struct jsl_result *r, Store__Run *ret_case)
{
	jsl_autounref struct jsl_blob *encoded = jsl_results_fit(*r, SIZE_MAX);
	jsl_autounref struct jsl_blob *reduced = NULL;
	Store__JobView view = STORE__JOB_VIEW__INIT;
	Store__Run whole, *runs = &run;
	Store__Job copy;

	job.end_seq = job.n_runs = run.order = 1;
	job.runs = &runs;
	job.status = run.status = r->status;
	JSL_STORE_SET(&run, result, jsl_store_bytes(encoded));
	JSL_STORE_SET(&job, summary, run.result);
	*ret_case = whole = run;
	view.job = &copy;
	view.whole = &whole;
	view.cases = &ret_case;
	view.n_cases = job.with_cases;
	ck_assert_int_eq(jsl_redact(&view, &job, &reduced), 0);
	return sim_result(&whole);
}

START_TEST(of_tests_a_student_gets_the_outcomes_and_the_samples)
{
	const struct jsl_test tests[] = {
		{"open", "T", "expected 1", 7, JSL_TEST_FAILED, true},
		{HIDDEN, HIDDEN, HIDDEN, 7, JSL_TEST_PASSED, false}};
	const struct jsl_result full = {.status = JSL_STATUS_NONZERO_EXIT,
					.entry = JSL_ENTRY_MAIN,
					.message = HIDDEN,
					.output = {HIDDEN, strlen(HIDDEN)},
					.exit_code = 9,
					.tests = tests,
					.n_tests = 2,
					.tests_found = 2,
					.tests_passed = 1};
	Store__Run run = STORE__RUN__INIT;
	Store__Job job = STORE__JOB__INIT;
	const struct jsl_result *r;

	job.junit = true;
	r = redact(job, run, &full, &run);
	ck_assert_str_eq(r->message, "1 of 2 cases are ok");
	ck_assert(r->output.len == 0 && r->exit_code == -1);
	ck_assert_str_eq(r->tests[0].message, "expected 1");
	ck_assert_int_eq(r->tests[1].outcome, JSL_TEST_PASSED);
	ck_assert(r->tests[1].name[0] == '\0' && r->tests[1].class_name[0] == '\0');
	ck_assert(r->tests[1].message[0] == '\0' && r->tests[1].run_us == 0);
}
END_TEST

START_TEST(a_student_gets_the_errors_of_only_its_own_compilation)
{
	struct jsl_result full = {.status = JSL_STATUS_COMPILE_ERROR, .detail = "line 1"};
	Store__Run run = STORE__RUN__INIT, shown;
	Store__Job job = STORE__JOB__INIT;

	job.with_cases = run.sample = true;
	ck_assert_str_eq(redact(job, run, &full, &shown)->detail, "line 1");
	full.run_us = 1;
	ck_assert_str_eq(redact(job, run, &full, &shown)->detail, "");
	full.status = JSL_STATUS_CHECKER_ERROR;
	ck_assert_str_eq(redact(job, run, &full, &shown)->detail, "");
	ck_assert(shown.hidden && !shown.has_result);
}
END_TEST

/* ---- the teacher ---- */

START_TEST(the_teacher_lists_cancels_and_deletes_the_jobs_of_students)
{
	struct jsl_queue_id id;
	struct sim_draft *d;

	begin_with_assignment();
	ck_assert_uint_eq(count(list_of("teacher", "nobody")), 0);
	id = submit(attempt("ann"));
	submit(attempt("bob"));
	submit(attempt("teacher"));
	run("ann", "1 1 x");
	ck_assert_uint_eq(count(list_of("teacher", NULL)), 3);
	ck_assert_uint_eq(count(list_of("teacher", "ann")), 1);
	ck_assert_uint_eq(count(sim_draft(KIND(LIST), "teacher")), 1);
	ck_assert_uint_eq(count(list_of("bob", NULL)), 1);
	EXPECT(list_of("bob", "ann"), FORBIDDEN);
	ck_assert_uint_eq(
		sim_await(as(KIND(CANCEL_MANY), list_of("teacher", "bob")), 0)->cancelled,
		1);
	d = list_of("teacher", "ann");
	JSL_STORE_SET(&d->rpc, since, 0);
	ck_assert_uint_eq(sim_await(d, MS(600000))->n_jobs, 1);
	d = about(KIND(FIND), "teacher", id);
	JSL_STORE_SET(&d->rpc, digits, 8);
	EXPECT(d, OK);
	EXPECT(about(KIND(DELETE), "ann", id), FORBIDDEN);
	EXPECT(about(KIND(DELETE), "teacher", id), OK);
	sim_deinit();
}
END_TEST

START_TEST(jobs_stay_with_their_teacher_when_names_change_hands)
{
	struct jsl_queue_id id;

	begin_with_assignment();
	id = submit(attempt("ann"));
	ended(submit(attempt("bob")));
	EXPECT(named(KIND(DELETE_KEY), NULL, "bob"), OK);
	EXPECT(named(KIND(DELETE_FUNCTION), "teacher", "t"), OK);
	restart_all();
	ck_assert_uint_eq(count(list_of("teacher", NULL)), 2);
	ck_assert_uint_eq(count(list_of("teacher", "bob")), 1);
	EXPECT(named(KIND(DELETE_KEY), NULL, "teacher"), OK);
	EXPECT(assignment(NULL), OK); /* it frees the name, and so the old key */
	EXPECT(named(KIND(DELETE_FUNCTION), NULL, "t"), OK);
	make_key("teacher", 10);
	EXPECT(about(KIND(JOB), "teacher", id), NOT_FOUND);
	ck_assert_uint_eq(count(list_of("teacher", NULL)), 0);
	seen_by("ann", id);
	EXPECT(about(KIND(DELETE), NULL, id), OK);
	sim_deinit();
}
END_TEST

START_TEST(other_jobs_say_what_they_have_replaced)
{
	const Store__Job *job;
	struct sim_draft *d;

	begin_with_class();
	d = assignment("teacher");
	d->request.is_private = false;
	EXPECT(d, OK);
	job = sim_await(attempt_with("ann", NULL), 0)->jobs[0]->job;
	ck_assert(job->stored_solution && !job->has_own_cases && !job->has_teacher);
	job = sim_await(attempt("ann"), 0)->jobs[0]->job;
	ck_assert(!job->has_stored_solution && !job->has_own_cases);
	d = attempt("ann");
	JSL_STORE_SET(&d->request, tolerance, 1e9);
	ck_assert(sim_await(d, 0)->jobs[0]->job->own_cases);
	EXPECT(assignment("teacher"), OK);
	job = sim_await(attempt_with("teacher", NULL), 0)->jobs[0]->job;
	ck_assert(job->stored_solution && !job->has_teacher);
	EXPECT(named(KIND(PUT_FUNCTION), "teacher", "f"), OK);
	job = sim_await(job_of("ann", "f"), 0)->jobs[0]->job;
	ck_assert(!job->has_stored_solution);
	sim_deinit();
}
END_TEST

/* ---- tries ---- */

static struct sim_draft *trying(struct sim_draft *d)
{
	JSL_STORE_SET(&d->request, is_try, true);
	return d;
}

START_TEST(a_try_runs_only_the_samples_and_is_no_attempt)
{
	const Store__JobView *view;
	struct jsl_queue_id id;
	struct sim_draft *d;

	begin_with_class();
	d = assignment("teacher");
	add_sample(d, "80 1 last", "another");
	EXPECT(d, OK);
	id = submit(trying(attempt("ann")));
	view = seen_by("ann", id);
	ck_assert(view->n_cases == 2 && sim.n_runs == 2);
	ck_assert_uint_eq(view->cases[0]->status, JSL_STATUS_OK);
	ck_assert_uint_eq(view->cases[1]->status, JSL_STORE_WRONG_ANSWER);
	ck_assert(view->job->is_try && view->job->own_cases && !view->job->has_teacher);
	ck_assert(!seen_by("teacher", id)->job->has_teacher);
	ck_assert_uint_eq(redacted(named(KIND(ROWS), "teacher", "t"), 0)->n_rows, 0);
	sim_deinit();
}
END_TEST

START_TEST(a_try_needs_a_job_for_stored_tests)
{
	struct sim_draft *d;

	begin_with_assignment();
	EXPECT(trying(sim_draft_job("ann", "plain", NULL)), BAD_REQUEST);
	EXPECT(trying(assignment("teacher")), BAD_REQUEST);
	EXPECT(named(KIND(PUT_FUNCTION), "teacher", "f"), OK);
	EXPECT(trying(job_of("ann", "f")), BAD_REQUEST);
	d = trying(attempt("teacher"));
	add_sample(d, "80 1 own", "own");
	EXPECT(d, BAD_REQUEST);
	sim_deinit();
}
END_TEST

START_TEST(s17_a_try_waits_for_the_voters)
{
	sim_init(1);
	sim.format = JSL_STORE_FORMAT_0_3;
	start();
	EXPECT(assignment(NULL), OK);
	EXPECT(trying(attempt(NULL)), UPGRADING);
	sim_deinit();
}
END_TEST

/* The simulated workers lack JSL_FEATURE_SAMPLES. */
START_TEST(w10_older_workers_get_no_try_with_junit)
{
	struct sim_draft *d;

	begin_with_class();
	d = with_support(private_function("teacher", "plain"), "80 1 " HIDDEN);
	JSL_STORE_SET(&d->request, junit, true);
	EXPECT(d, OK);
	EXPECT(trying(attempt("ann")), UPGRADING);
	EXPECT(attempt("ann"), OK);
	sim_deinit();
}
END_TEST

SUITE_MAIN("assignments in the store", a_student_gives_sources_and_a_label,
	   a_student_calls_no_version_and_uses_only_the_newest,
	   only_the_key_of_the_teacher_bounds_the_limits,
	   a_student_gets_the_samples_and_the_statuses_of_the_others,
	   a_job_that_is_accepted_before_the_deadline_counts,
	   a_deadline_waits_for_the_last_voter, hidden_cases_end_with_their_job,
	   with_stop_no_status_depends_on_a_time,
	   no_size_depends_on_the_output_of_a_hidden_case,
	   only_the_teacher_gets_live_output,
	   a_student_sees_the_samples_of_the_version_that_it_may_use,
	   of_tests_a_student_gets_the_outcomes_and_the_samples,
	   a_student_gets_the_errors_of_only_its_own_compilation,
	   the_teacher_lists_cancels_and_deletes_the_jobs_of_students,
	   jobs_stay_with_their_teacher_when_names_change_hands,
	   other_jobs_say_what_they_have_replaced,
	   a_try_runs_only_the_samples_and_is_no_attempt,
	   a_try_needs_a_job_for_stored_tests, s17_a_try_waits_for_the_voters,
	   w10_older_workers_get_no_try_with_junit)

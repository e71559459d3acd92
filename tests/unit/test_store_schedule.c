/* SPDX-License-Identifier: BSD-2-Clause */
/* Schedules in the store (S30). Times count from a midnight. */

#include "../sim/store/steps.h"

#include "../lib/tzif.h"
#include "app/store/leader/store_int.h"
#include "app/store/restore.h"

#define SECOND	 UINT64_C(1000)
#define MINUTE	 (60 * SECOND)
#define HOUR	 (60 * MINUTE)
#define DAY	 (24 * HOUR)
#define MIDNIGHT (20000 * DAY)
#define QUICK	 "10 1 x"
#define EVERY	 "* * * * *"

#define EXPECT_TICKS(minutes) ck_assert_str_eq(ticks(), minutes)

static void set_clocks(uint64_t ms)
{
	for (size_t i = 0; i < NODES; i++)
		sim.nodes[i].wall_ms = MIDNIGHT + ms - sim.now / 1000;
}

/* The clocks jump to @ms, and a request wakes the leader. */
static void visit(uint64_t ms)
{
	set_clocks(ms);
	EXPECT(sim_draft(KIND(ABOUT), NULL), OK);
	PASS(SECOND);
}

/* A new cluster, at half a minute after midnight. */
static void begin_at_midnight(void)
{
	begin();
	make_key("owner", 10);
	set_hosting("owner", true);
	set_clocks(30 * SECOND);
}

/* Without @input, it has only the schedule. */
static struct sim_draft *scheduled(const char *name, const char *schedule,
				   const char *input)
{
	struct sim_draft *d =
		sim_draft_job("owner", input != NULL ? "plain" : NULL, input);

	d->rpc.kind = KIND(DEPLOY);
	d->rpc.name = (char *)name;
	d->request.schedule = (char *)schedule;
	d->request.limits = NULL;
	return d;
}

static struct sim_draft *as_admin(struct sim_draft *d)
{
	d->rpc.has_api_key_hash = false;
	return d;
}

static struct jsl_state *state(void)
{
	return &sim_leader()->store->state;
}

static const Store__Job *job_at(size_t rank)
{
	const struct jsl_state_job *stored = jsl_order_at(&state()->jobs.by_number, rank);

	return stored->job;
}

/* The minutes of the ticks of all jobs. */
static const char *ticks(void)
{
	static char text[200];
	size_t len = 0;

	text[0] = '\0';
	for (size_t i = 0; i < state()->jobs.by_number.n && len < sizeof(text); i++)
		len += (size_t)snprintf(
			text + len, sizeof(text) - len, "%s%" PRId64, i > 0 ? " " : "",
			(int64_t)(job_at(i)->scheduled - MIDNIGHT) / (int64_t)MINUTE);
	return text;
}

static const Store__FunctionView *view(const char *key, const char *name)
{
	const Store__RpcReply *a = sim_await(named(KIND(FUNCTIONS), key, name), 0);

	ck_assert_int_eq(a->code, CODE(OK));
	return a->functions[0];
}

static void stop_all_until(uint64_t ms)
{
	for (size_t i = 0; i < NODES; i++)
		sim_cut_power(&sim.nodes[i]);
	sim_start_all();
	set_clocks(ms);
	PASS(10 * SECOND);
}

/* Applies the job of a tick of @v to the leader's state alone, as a late command. */
static bool takes_tick(const Store__Version *v, uint64_t ms)
{
	Store__Job job = *job_at(0);
	Store__Run run = *job.runs[0], *runs = &run;
	Store__Command c = STORE__COMMAND__INIT;
	struct jsl_state_effect effect;

	job.id.data = sim_draft(KIND(SUBMIT), NULL)->id;
	job.function_number = v->number;
	job.scheduled = MIDNIGHT + ms;
	job.end_seq = job.ended_at = run.order = 0;
	job.runs = &runs;
	c.kind = STORE__COMMAND__KIND__SUBMIT;
	c.job = jsl_store_copy(&job.base);
	ck_assert_int_eq(jsl_state_apply(state(), &c, &effect), 0);
	jsl_store_release(c.job);
	return effect.created;
}

START_TEST(a_tick_makes_a_job_of_the_newest_version_for_the_owner)
{
	const Store__Job *job;

	begin_at_midnight();
	sim_leader()->store->opts.limits.wall_ms = 4321;
	EXPECT(scheduled("f", "*/2 * * * *", QUICK), OK);
	ck_assert_uint_eq(view("owner", "f")->next_run, MIDNIGHT + 2 * MINUTE);
	visit(1 * MINUTE);
	visit(2 * MINUTE);
	EXPECT(scheduled("f", NULL, "10 1 y"), OK);
	PASS(2 * MINUTE);
	EXPECT_TICKS("2 4");
	job = job_at(1);
	ck_assert(job->version == 2 && job->status == JSL_STATUS_OK);
	ck_assert_uint_eq(job->owner, jsl_state_key_named(state(), "owner")->key->number);
	ck_assert_uint_le(job->created - job->scheduled, 1);
	ck_assert_uint_eq(job->limits->wall_ms, 4321);
	ck_assert_uint_eq(job->limits->queue_wait_ms, DAY);
	ck_assert_str_eq(sim.runs[1].text, "y");
	sim_deinit();
}
END_TEST

START_TEST(a_schedule_belongs_to_its_function_and_its_owner)
{
	struct sim_draft *d;

	begin_at_midnight();
	make_key("other", 10);
	EXPECT(scheduled("f", EVERY, NULL), NOT_FOUND);
	EXPECT(scheduled("f", "61 * * * *", QUICK), BAD_REQUEST);
	EXPECT(scheduled("f", "@daily", QUICK), OK);
	EXPECT(scheduled("f", EVERY, NULL), OK);
	ck_assert_uint_eq(view("owner", "f")->version->version, 1);
	ck_assert_str_eq(view(NULL, "f")->schedule, EVERY);
	ck_assert(view("other", "f")->schedule == NULL &&
		  !view("other", "f")->has_next_run);
	d = scheduled("copy", NULL, NULL);
	d->request.function = (char *)"f";
	EXPECT(d, OK);
	ck_assert_ptr_null(view("owner", "copy")->schedule);
	d = scheduled("task", EVERY, NULL);
	sim_add_case(d, QUICK, NULL);
	EXPECT(d, BAD_REQUEST);
	d = sim_draft_job("owner", "plain", QUICK);
	d->request.schedule = (char *)EVERY;
	EXPECT(d, BAD_REQUEST);
	EXPECT(named(KIND(DELETE_FUNCTION), "owner", "f"), OK);
	EXPECT(scheduled("f", NULL, QUICK), OK);
	visit(1 * MINUTE);
	EXPECT_TICKS("");
	sim_deinit();
}
END_TEST

START_TEST(a_schedule_waits_for_the_format)
{
	sim_init(1);
	sim.format = JSL_STORE_FORMAT_0_2;
	start();
	EXPECT(as_admin(scheduled("f", EVERY, QUICK)), UPGRADING);
	sim_deinit();
}
END_TEST

START_TEST(no_timer_runs_without_a_schedule)
{
	begin_at_midnight();
	EXPECT(scheduled("f", EVERY, QUICK), OK);
	ck_assert_uint_ne(jsl_store_deadline(sim_leader()->store), UINT64_MAX);
	EXPECT(scheduled("f", "", NULL), OK);
	ck_assert_ptr_null(view("owner", "f")->schedule);
	ck_assert_uint_eq(view("owner", "f")->next_run, 0);
	visit(1 * MINUTE);
	EXPECT_TICKS("");
	ck_assert_uint_eq(jsl_store_deadline(sim_leader()->store), UINT64_MAX);
	sim_deinit();
}
END_TEST

START_TEST(the_state_takes_a_tick_once)
{
	const Store__Version *v;

	begin_at_midnight();
	EXPECT(scheduled("f", EVERY, QUICK), OK);
	visit(1 * MINUTE);
	v = jsl_state_function(state(), "f", 0)->meta;
	ck_assert(!takes_tick(v, 0) && !takes_tick(v, 1 * MINUTE));
	ck_assert(takes_tick(v, 2 * MINUTE));
	ck_assert(!takes_tick(v, 3 * MINUTE)); /* that job has not ended */
	sim_deinit();
}
END_TEST

START_TEST(a_deleted_function_leaves_its_name_no_tick)
{
	const Store__Version *deleted;

	begin_at_midnight();
	EXPECT(scheduled("f", EVERY, "600000 1 x"), OK);
	visit(1 * MINUTE);
	deleted = jsl_state_function(state(), "f", 0)->meta;
	EXPECT(named(KIND(DELETE_FUNCTION), "owner", "f"), OK);
	EXPECT(scheduled("f", EVERY, QUICK), OK);
	ck_assert(!takes_tick(deleted, 2 * MINUTE));
	visit(2 * MINUTE);
	EXPECT_TICKS("1 2");
	sim_deinit();
}
END_TEST

START_TEST(ticks_are_skipped_while_the_last_job_runs)
{
	begin_at_midnight();
	EXPECT(scheduled("f", "*/2 * * * *", "8000 1 x"), OK);
	visit(2 * MINUTE);
	EXPECT(scheduled("f", "", NULL), OK);
	EXPECT(scheduled("f", "*/2 * * * *", NULL), OK);
	visit(4 * MINUTE);
	ck_assert_uint_eq(view("owner", "f")->next_run, MIDNIGHT + 6 * MINUTE);
	PASS(8 * SECOND);
	stop_all_until(5 * MINUTE);
	EXPECT_TICKS("2");
	visit(6 * MINUTE);
	EXPECT_TICKS("2 6");
	sim_deinit();
}
END_TEST

/* The leader has looked at the new minute before it applies the command. */
START_TEST(a_schedule_from_just_before_a_tick_gets_that_tick)
{
	begin_at_midnight();
	EXPECT(scheduled("other", "@daily", QUICK), OK);
	sim.sync_us = MS(500);
	set_clocks(1 * MINUTE - 50);
	EXPECT(scheduled("f", EVERY, QUICK), OK);
	PASS(10 * SECOND);
	EXPECT_TICKS("1");
	sim_deinit();
}
END_TEST

START_TEST(a_job_that_ends_just_before_a_tick_does_not_skip_it)
{
	begin_at_midnight();
	EXPECT(scheduled("f", EVERY, "8000 1 x"), OK);
	visit(1 * MINUTE);
	sim.sync_us = MS(500);
	set_clocks(2 * MINUTE - 7 * SECOND - 100);
	PASS(20 * SECOND);
	ck_assert_uint_lt(job_at(0)->ended, MIDNIGHT + 2 * MINUTE);
	EXPECT_TICKS("1 2");
	sim_deinit();
}
END_TEST

START_TEST(one_job_stands_for_the_ticks_of_an_outage)
{
	begin_at_midnight();
	EXPECT(scheduled("f", "*/10 * * * *", QUICK), OK);
	stop_all_until(5 * MINUTE);
	EXPECT_TICKS("");
	stop_all_until(3 * HOUR + 5 * MINUTE);
	EXPECT_TICKS("180");
	stop_all_until(3 * HOUR - 5 * MINUTE); /* a leader with a slower clock */
	visit(3 * HOUR);
	visit(3 * HOUR + 10 * MINUTE);
	EXPECT_TICKS("180 190");
	sim_deinit();
}
END_TEST

START_TEST(a_new_schedule_makes_up_for_no_tick)
{
	begin_at_midnight();
	EXPECT(scheduled("f", "@daily", QUICK), OK);
	visit(25 * MINUTE);
	EXPECT(scheduled("f", "*/10 * * * *", NULL), OK);
	visit(26 * MINUTE);
	visit(-3 * DAY + MINUTE); /* nor for one of the past of a wrong clock */
	EXPECT_TICKS("");
	sim_deinit();
}
END_TEST

START_TEST(a_schedule_goes_on_when_the_clock_comes_back)
{
	begin_at_midnight();
	EXPECT(scheduled("f", EVERY, QUICK), OK);
	visit(1 * MINUTE);
	visit(10 * DAY);
	visit(1 * MINUTE);
	visit(2 * MINUTE);
	ck_assert_uint_eq(view("owner", "f")->next_run, MIDNIGHT + 3 * MINUTE);
	visit(10 * DAY);
	visit(10 * DAY + MINUTE);
	EXPECT_TICKS("1 14400 2 14401");
	sim_deinit();
}
END_TEST

START_TEST(a_schedule_that_was_set_by_a_wrong_clock_goes_on)
{
	begin_at_midnight();
	set_clocks(3650 * DAY);
	EXPECT(scheduled("f", EVERY, QUICK), OK);
	for (uint64_t hours = 0; hours <= 12; hours += 3)
		visit(hours * HOUR);
	visit(3650 * DAY + MINUTE);
	EXPECT_TICKS("0 180 360 540 720 5256001");
	sim_deinit();
}
END_TEST

START_TEST(a_schedule_needs_hosting)
{
	begin_at_midnight();
	EXPECT(scheduled("f", "*/2 * * * *", QUICK), OK);
	set_hosting("owner", false);
	EXPECT(scheduled("g", EVERY, QUICK), FORBIDDEN);
	EXPECT(as_admin(scheduled("f", EVERY, NULL)), FORBIDDEN);
	ck_assert(view("owner", "f")->schedule != NULL &&
		  view("owner", "f")->next_run == 0);
	visit(2 * MINUTE);
	set_hosting("owner", true);
	visit(3 * MINUTE);
	visit(4 * MINUTE);
	EXPECT(named(KIND(DELETE_KEY), NULL, "owner"), OK);
	visit(6 * MINUTE);
	EXPECT_TICKS("4");
	sim_deinit();
}
END_TEST

START_TEST(s37_a_transfer_resumes_the_schedule_of_a_deleted_key)
{
	begin_at_midnight();
	EXPECT(scheduled("f", "*/2 * * * *", QUICK), OK);
	EXPECT(named(KIND(DELETE_KEY), NULL, "owner"), OK);
	visit(3 * MINUTE);
	make_key("owner", 10);
	EXPECT(sim_draft_transfer("f", "owner"), FORBIDDEN);
	set_hosting("owner", true);
	EXPECT(sim_draft_transfer("f", "owner"), OK);
	PASS(10 * SECOND);
	visit(4 * MINUTE);
	EXPECT_TICKS("4");
	sim_deinit();
}
END_TEST

static void let_one_job_wait(void)
{
	struct sim_draft *d = sim_draft_key("owner");

	JSL_STORE_SET(&d->key, waiting, 1);
	EXPECT(d, OK);
}

START_TEST(a_tick_over_a_quota_waits)
{
	const char *waits;

	begin_at_midnight();
	let_one_job_wait();
	EXPECT(scheduled("f", "1 * * * *", QUICK), OK);
	EXPECT(scheduled("g", "1 * * * *", QUICK), OK);
	visit(1 * MINUTE);
	EXPECT_TICKS("1");
	waits = strcmp(job_at(0)->function, "f") == 0 ? "g" : "f";
	ck_assert_uint_eq(view(NULL, waits)->next_run, MIDNIGHT + MINUTE);
	EXPECT(scheduled(waits, "1 * * * *", "10 1 y"), OK);
	PASS(5 * SECOND);
	EXPECT_TICKS("1 1");
	sim_deinit();
}
END_TEST

START_TEST(a_refused_tick_is_tried_again_within_its_minute)
{
	begin_at_midnight();
	let_one_job_wait();
	EXPECT(scheduled("f", "1 * * * *", QUICK), OK);
	EXPECT(scheduled("g", "1 * * * *", QUICK), OK);
	visit(1 * MINUTE);
	EXPECT_TICKS("1");
	PASS(5 * SECOND);
	EXPECT_TICKS("1 1");
	sim_deinit();
}
END_TEST

START_TEST(functions_take_turns_in_a_quota)
{
	begin_at_midnight();
	let_one_job_wait();
	EXPECT(scheduled("f", EVERY, QUICK), OK);
	EXPECT(scheduled("g", EVERY, QUICK), OK);
	visit(1 * MINUTE);
	visit(2 * MINUTE);
	EXPECT_TICKS("1 2");
	ck_assert_str_ne(job_at(0)->function, job_at(1)->function);
	sim_deinit();
}
END_TEST

START_TEST(each_of_many_schedules_gets_its_job)
{
	enum { MANY = 250 }; /* more than the leader submits in a step */

	begin_at_midnight();
	for (unsigned i = 0; i < MANY; i++) {
		char name[8];

		snprintf(name, sizeof(name), "f%u", i);
		sim_send(&sim.nodes[PEERS], scheduled(name, "1 * * * *", "0 1 x"), 0,
			 ignore, NULL);
	}
	PASS(2 * SECOND);
	visit(1 * MINUTE);
	ck_assert_uint_eq(state()->jobs.by_number.n, MANY);
	ck_assert_uint_le(job_at(MANY - 1)->created, MIDNIGHT + MINUTE + 10);
	sim_deinit();
}
END_TEST

START_TEST(a_restore_makes_up_for_no_tick)
{
	jsl_autounref struct jsl_blob *backup = NULL;
	struct jsl_restored restored;

	begin_at_midnight();
	EXPECT(scheduled("f", "@hourly", QUICK), OK);
	backup = jsl_state_save(state());
	ck_assert_int_eq(jsl_store_restore(jsl_store_bytes(backup),
					   MS(MIDNIGHT + 90 * MINUTE), 1, &restored),
			 0);
	sim_deinit();
	sim_init(2);
	sim_start_all();
	for (size_t i = 0; i < VOTERS; i++)
		jsl_store_load(sim.nodes[i].store, restored.snapshot);
	jsl_blob_unref(restored.snapshot);
	set_clocks(91 * MINUTE);
	PASS(3 * SECOND);
	visit(2 * HOUR);
	EXPECT_TICKS("120");
	sim_deinit();
}
END_TEST

/* The first day, 4 October, has no hour from 02:00, and the second day has it twice. */
#define SHORT_SUMMER "AAA0BBB,J277/2,J278/3"
#define FIVE_AHEAD   "AAA-5BBB,J1,J2"

static struct sim_draft *in_zone(struct sim_draft *d, const char *name,
				 const char *footer)
{
	static Store__TimeZone zone = STORE__TIME_ZONE__INIT;

	zone.name = (char *)name;
	zone.rules = tzif_of(footer);
	d->request.time_zone = &zone;
	return d;
}

START_TEST(s51_a_skipped_or_repeated_time_runs_once)
{
	begin_at_midnight();
	EXPECT(in_zone(scheduled("f", "30 2 * * *", QUICK), "Here", SHORT_SUMMER), OK);
	visit(2 * HOUR);
	visit(DAY + 90 * MINUTE);
	stop_all_until(DAY + 2 * HOUR);
	visit(DAY + 150 * MINUTE);
	EXPECT_TICKS("120 1530");
	ck_assert_uint_eq(view("owner", "f")->next_run,
			  MIDNIGHT + 2 * DAY + 150 * MINUTE);
	sim_deinit();
}
END_TEST

START_TEST(s51_new_rules_make_up_for_a_tick_but_another_zone_does_not)
{
	begin_at_midnight();
	EXPECT(in_zone(scheduled("f", "0 9 * * *", QUICK), "Here", SHORT_SUMMER), OK);
	EXPECT(in_zone(scheduled("g", "0 9 * * *", QUICK), "Here", SHORT_SUMMER), OK);
	visit(5 * HOUR);
	EXPECT(in_zone(scheduled("f", NULL, NULL), "Here", FIVE_AHEAD), OK);
	EXPECT(in_zone(scheduled("g", NULL, NULL), "There", FIVE_AHEAD), OK);
	visit(9 * HOUR);
	EXPECT_TICKS("240");
	ck_assert_str_eq(job_at(0)->function, "f");
	EXPECT(in_zone(scheduled("f", NULL, NULL), "Here", "damaged,"), BAD_REQUEST);
	sim_deinit();
}
END_TEST

START_TEST(s51_a_time_zone_waits_for_the_format)
{
	sim_init(1);
	sim.format = JSL_STORE_FORMAT_0_4;
	start();
	EXPECT(as_admin(scheduled("f", EVERY, QUICK)), OK);
	EXPECT(as_admin(in_zone(scheduled("f", NULL, NULL), "Here", FIVE_AHEAD)),
	       UPGRADING);
	sim_deinit();
}
END_TEST

SUITE_MAIN("schedules", a_tick_makes_a_job_of_the_newest_version_for_the_owner,
	   a_schedule_belongs_to_its_function_and_its_owner,
	   a_schedule_waits_for_the_format, no_timer_runs_without_a_schedule,
	   the_state_takes_a_tick_once, a_deleted_function_leaves_its_name_no_tick,
	   ticks_are_skipped_while_the_last_job_runs,
	   a_schedule_from_just_before_a_tick_gets_that_tick,
	   a_job_that_ends_just_before_a_tick_does_not_skip_it,
	   one_job_stands_for_the_ticks_of_an_outage, a_new_schedule_makes_up_for_no_tick,
	   a_schedule_goes_on_when_the_clock_comes_back,
	   a_schedule_that_was_set_by_a_wrong_clock_goes_on, a_schedule_needs_hosting,
	   s37_a_transfer_resumes_the_schedule_of_a_deleted_key,
	   a_tick_over_a_quota_waits, a_refused_tick_is_tried_again_within_its_minute,
	   functions_take_turns_in_a_quota, each_of_many_schedules_gets_its_job,
	   a_restore_makes_up_for_no_tick, s51_a_skipped_or_repeated_time_runs_once,
	   s51_new_rules_make_up_for_a_tick_but_another_zone_does_not,
	   s51_a_time_zone_waits_for_the_format)

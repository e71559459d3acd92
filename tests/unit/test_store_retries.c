/* SPDX-License-Identifier: BSD-2-Clause */
/* Further runs of stored jobs that have failed (S31). The simulator adds the faults. */

#include "../sim/store/steps.h"

#include <jsl/err.h>

#include "app/store/leader/store_int.h"
#include "app/store/model/retries.h"
#include "app/store/restore.h"

#define ALWAYS 99

/* A job of 100 ms whose first @failing runs end with @how; see sim.h. */
static struct sim_draft *flaky(const char *key, int failing, int how)
{
	static char source[32];

	snprintf(source, sizeof(source), "flaky %d %d", failing, how);
	return sim_draft_job(key, source, "100 1 x");
}

static struct sim_draft *retrying(struct sim_draft *d, uint32_t retries)
{
	JSL_STORE_SET(&d->request, retries, retries);
	return d;
}

static struct sim_draft *throwing(const char *key, uint32_t retries)
{
	return retrying(flaky(key, ALWAYS, JSL_STATUS_EXCEPTION), retries);
}

static struct sim_draft *as_function(struct sim_draft *d, const char *name)
{
	d->rpc.kind = KIND(PUT_FUNCTION);
	d->rpc.name = (char *)name;
	return d;
}

static struct sim_draft *job_of(const char *key, const char *function)
{
	struct sim_draft *d = sim_draft_job(key, NULL, NULL);

	d->request.function = (char *)function;
	return d;
}

/* As Lambda's Event. */
static struct sim_draft *event_of(const char *function)
{
	struct sim_draft *d = job_of(NULL, function);

	JSL_STORE_SET(&d->rpc, default_retries, 2);
	return d;
}

/* Returns a job in its first pause. */
static struct jsl_queue_id paused(const char *key)
{
	struct jsl_queue_id id = submit(throwing(key, 2));

	while (look(id, 0)->job->n_failures == 0)
		PASS(10);
	return id;
}

/* ---- runs ---- */

START_TEST(a_job_ends_with_its_first_success)
{
	const Store__JobView *v;

	begin();
	v = ended(submit(retrying(flaky(NULL, 2, JSL_STATUS_TIME_LIMIT), 5)));
	ck_assert_uint_eq(v->job->status, JSL_STATUS_OK);
	ck_assert_uint_eq(v->job->n_failures, 2);
	ck_assert_uint_eq(v->whole->start->attempt, 1);
	ck_assert_uint_eq(v->job->failures[1]->status, JSL_STATUS_TIME_LIMIT);
	ck_assert_str_eq(v->job->failures[1]->message, "run 1");
	ck_assert_uint_eq(v->job->failures[1]->worker, sim.runs[1].node->id);
	ck_assert_uint_eq(sim.n_runs, 3);
	ck_assert_uint_eq(jsl_store_stats(sim_leader()->store).retried, 2);
	ck_assert_uint_eq(sim.nodes[PEERS].reported + sim.nodes[PEERS + 1].reported, 1);
	sim_deinit();
}
END_TEST

START_TEST(the_pauses_grow_and_the_last_failure_is_the_result)
{
	static const uint64_t pauses_s[] = {2, 8, 32, 128, 512};
	const Store__JobView *v;

	begin();
	v = look(submit(throwing(NULL, JSL_FIELD_RETRIES_MAX)), 700000);
	ck_assert_uint_eq(v->job->status, JSL_STATUS_EXCEPTION);
	ck_assert_str_eq(sim_result(v->whole)->message, "run 5");
	ck_assert_uint_eq(sim.n_runs, 6);
	for (size_t i = 0; i < JSL_COUNT(pauses_s); i++)
		ck_assert_uint_eq((sim.runs[i + 1].began - sim.runs[i].finished) /
					  MS(1000),
				  pauses_s[i]);
	sim_deinit();
}
END_TEST

START_TEST(only_some_ends_get_a_retry)
{
	static const struct {
		int how;
		size_t retried;
	} rows[] = {
		{JSL_STATUS_OK, 0},
		{JSL_STATUS_COMPILE_ERROR, 0},
		{JSL_STATUS_QUARANTINED, 0},
		{JSL_STATUS_EXPIRED, 0},
		{JSL_STATUS_CANCELLED, 0},
		{JSL_STATUS_COMPILE_LIMIT, 1},
		{JSL_STATUS_NONZERO_EXIT, 1},
		{JSL_STATUS_MEMORY_LIMIT, 1},
		{JSL_STATUS_INTERNAL, 1},
		{JSL_STATUS_NO_SANDBOX, 1},
		{499, 0},
		{500, 1},
	};

	begin();
	for (size_t i = 0; i < JSL_COUNT(rows); i++) {
		const Store__JobView *v =
			ended(submit(retrying(flaky(NULL, ALWAYS, rows[i].how), 1)));

		ck_assert_msg(v->job->n_failures == rows[i].retried, "%d", rows[i].how);
		ck_assert_uint_eq(v->job->status,
				  rows[i].how < 499 ? rows[i].how : JSL_STATUS_OK);
	}
	ck_assert(!ended(submit(flaky(NULL, 1, JSL_STATUS_EXCEPTION)))->job->has_retries);
	sim_deinit();
}
END_TEST

START_TEST(a_dead_worker_uses_no_retry)
{
	struct sim_draft *d;
	struct jsl_queue_id id;
	const Store__JobView *v;

	begin();
	d = retrying(flaky(NULL, 1, JSL_STATUS_EXCEPTION), 1);
	d->request.input = sim_text("1000 1 x");
	id = submit(d);
	while (sim.n_runs < 2)
		PASS(10);
	sim_crash(sim.runs[1].node);
	v = ended(id);
	ck_assert_uint_eq(v->job->status, JSL_STATUS_OK);
	ck_assert_uint_eq(v->job->n_failures, 1);
	ck_assert_uint_eq(v->whole->start->attempt, 2);
	sim_deinit();
}
END_TEST

/* ---- pauses ---- */

START_TEST(a_job_in_its_pause_waits_and_takes_no_slot)
{
	const Store__ApiKeyView *usage;
	const Store__JobView *v;
	struct sim_draft *d;

	begin();
	d = sim_draft_key("one");
	JSL_STORE_SET(&d->key, waiting, 1);
	EXPECT(d, OK);
	v = look(paused("one"), 0);
	ck_assert_uint_eq(v->job->status, JSL_STORE_WAITING);
	ck_assert_uint_ge(v->delayed_until, v->job->failures[0]->ended + 2000);
	usage = sim_await(sim_draft(KIND(ABOUT), "one"), 0)->keys[0];
	ck_assert(usage->running == 0 && usage->waiting == 1);
	EXPECT(sim_draft_job("one", "plain", "1 1 x"), QUOTA);
	sim_deinit();
}
END_TEST

START_TEST(queue_wait_ms_begins_again_after_a_pause)
{
	struct jsl_queue_id id;
	struct sim_draft *d;

	begin();
	d = throwing(NULL, 2);
	d->limits.queue_wait_ms = 1000;
	id = submit(d);
	PASS(5000);
	occupy(ALL_SLOTS);
	ck_assert_uint_eq(ended(id)->job->status, JSL_STATUS_EXPIRED);
	ck_assert_uint_eq(look(id, 0)->job->n_failures, 2);
	sim_deinit();
}
END_TEST

START_TEST(a_pause_outlasts_all_nodes)
{
	struct jsl_queue_id id;

	begin();
	id = paused(NULL);
	PASS(3000);
	restart_all();
	ck_assert_uint_eq(look(id, 0)->job->status, JSL_STORE_WAITING);
	ck_assert_uint_eq(ended(id)->job->n_failures, 2);
	ck_assert_uint_eq(sim.n_runs, 3);
	sim_deinit();
}
END_TEST

/* The cancel comes before the failure, while its RETRY is in the outbox, or later. */
START_TEST(a_cancel_waits_for_no_pause)
{
	for (uint64_t after_ms = 0; after_ms < 400; after_ms += 40) {
		struct sim_draft *d;
		uint64_t asked;

		begin();
		d = throwing(NULL, 2);
		d->request.label = (char *)"many";
		d->request.input = sim_text("300 1 x");
		submit(d);
		sim.service_us = sim.sync_us = MS(100);
		PASS(after_ms);
		d = sim_draft(KIND(CANCEL_MANY), NULL);
		d->rpc.label = (char *)"many";
		asked = sim.now;
		ck_assert_uint_eq(sim_await(d, 0)->cancelled, 1);
		ck_assert_uint_lt(sim.now - asked, MS(1500));
		ck_assert_uint_eq(sim.n_runs, 1);
		sim_deinit();
	}
}
END_TEST

START_TEST(a_deleted_key_gets_no_further_run)
{
	struct jsl_queue_id id;

	begin();
	make_key("one", 10);
	id = paused("one");
	EXPECT(named(KIND(DELETE_KEY), NULL, "one"), OK);
	ck_assert_uint_eq(ended(id)->job->status, JSL_STATUS_CANCELLED);
	ck_assert_uint_eq(sim.n_runs, 1);
	sim_deinit();
}
END_TEST

static const Store__Job *watch(struct jsl_queue_id id, Store__Cursor cursor)
{
	struct sim_draft *d = about(KIND(WATCH), NULL, id);

	d->cursor = cursor;
	return sim_await(d, MS(60000))->jobs[0]->job;
}

START_TEST(a_reader_hears_of_the_failure_and_of_the_further_run)
{
	Store__Cursor cursor = STORE__CURSOR__INIT;
	struct jsl_queue_id id;

	begin();
	id = paused(NULL);
	cursor.started = look(id, 0)->job->started;
	JSL_STORE_SET(&cursor, retried, 0);
	ck_assert_uint_eq(watch(id, cursor)->status, JSL_STORE_WAITING);
	cursor.has_retried = false; /* a gateway of 0.2 */
	ck_assert_uint_gt(watch(id, cursor)->started, cursor.started);
	sim_deinit();
}
END_TEST

/* ---- requests ---- */

START_TEST(a_job_comes_before_its_function_and_that_before_the_default)
{
	struct sim_draft *d;

	begin();
	EXPECT(as_function(flaky(NULL, ALWAYS, JSL_STATUS_EXCEPTION), "unset"), OK);
	EXPECT(as_function(throwing(NULL, 0), "never"), OK);
	EXPECT(as_function(throwing(NULL, 1), "once"), OK);
	EXPECT(as_function(job_of(NULL, "once"), "copy"), OK);
	ck_assert_uint_eq(ended(submit(event_of("unset")))->job->n_failures, 2);
	ck_assert_uint_eq(ended(submit(event_of("never")))->job->n_failures, 0);
	ck_assert_uint_eq(ended(submit(event_of("copy")))->job->n_failures, 1);
	d = retrying(job_of(NULL, "once"), 0);
	ck_assert_uint_eq(ended(submit(d))->job->n_failures, 0);

	d = job_of(NULL, "once");
	d->rpc.kind = KIND(CALL);
	ck_assert(!sim_await(d, 0)->jobs[0]->job->has_retries);
	ck_assert_uint_eq(sim.n_runs, 3 + 1 + 2 + 1 + 1);
	sim_deinit();
}
END_TEST

static struct sim_draft *with_case(struct sim_draft *d)
{
	sim_add_case(d, "1 1 x", NULL);
	return d;
}

START_TEST(cases_have_no_retries)
{
	begin();
	EXPECT(with_case(throwing(NULL, 1)), BAD_REQUEST);
	EXPECT(as_function(with_case(throwing(NULL, 1)), "f"), BAD_REQUEST);
	EXPECT(as_function(with_case(throwing(NULL, 0)), "zero"), OK);
	EXPECT(retrying(job_of(NULL, "zero"), 1), BAD_REQUEST);
	EXPECT(with_case(named(KIND(PUT_FUNCTION), NULL, "task")), OK);
	ck_assert(!ended(submit(event_of("task")))->job->has_retries);
	EXPECT(as_function(throwing(NULL, 1), "once"), OK);
	ck_assert(!ended(submit(with_case(job_of(NULL, "once"))))->job->has_retries);
	sim_deinit();
}
END_TEST

START_TEST(the_leader_bounds_the_retries)
{
	struct sim_draft *d;

	begin();
	EXPECT(throwing(NULL, JSL_FIELD_RETRIES_MAX + 1), BAD_REQUEST);
	d = flaky(NULL, 0, 0);
	JSL_STORE_SET(&d->rpc, default_retries, JSL_FIELD_RETRIES_MAX + 1);
	EXPECT(d, BAD_REQUEST);
	sim_deinit();
}
END_TEST

START_TEST(s25_another_key_retries_a_private_function_without_its_messages)
{
	const Store__JobView *v;
	struct sim_draft *d;

	begin();
	make_key("other", 10);
	d = as_function(flaky(NULL, 1, JSL_STATUS_EXCEPTION), "f");
	d->rpc.kind = KIND(DEPLOY);
	JSL_STORE_SET(&d->request, is_private, true);
	EXPECT(d, OK);
	v = ended(submit(retrying(job_of("other", "f"), 1)));
	ck_assert_uint_eq(v->job->status, JSL_STATUS_OK);
	ck_assert_ptr_null(strstr(v->job->failures[0]->message, "run 0"));
	sim_deinit();
}
END_TEST

START_TEST(s4_a_retry_keeps_the_version_of_its_function)
{
	struct jsl_queue_id id;

	begin();
	EXPECT(as_function(throwing(NULL, 1), "f"), OK);
	id = submit(job_of(NULL, "f"));
	EXPECT(named(KIND(DELETE_FUNCTION), NULL, "f"), OK);
	ck_assert_str_eq(sim_result(ended(id)->whole)->message, "run 1");
	sim_deinit();
}
END_TEST

START_TEST(s30_a_tick_takes_the_retries_and_a_pause_skips_ticks)
{
	const Store__RpcReply *list;
	struct sim_draft *d;

	begin();
	d = as_function(throwing(NULL, 4), "f");
	d->rpc.kind = KIND(DEPLOY);
	d->request.schedule = (char *)"* * * * *";
	EXPECT(d, OK);
	PASS(160000); /* two ticks at least; the four pauses take 170 s */
	list = sim_await(sim_draft(KIND(LIST), NULL), 0);
	ck_assert_uint_eq(list->n_jobs, 1);
	ck_assert(list->jobs[0]->job->has_scheduled);
	ck_assert_uint_eq(list->jobs[0]->job->n_failures, 4);
	sim_deinit();
}
END_TEST

START_TEST(s17_no_node_of_0_2_ignores_retries)
{
	sim_init(1);
	sim.format = JSL_STORE_FORMAT_0_2;
	start();
	EXPECT(throwing(NULL, 1), UPGRADING);
	EXPECT(as_function(throwing(NULL, 0), "f"), UPGRADING);
	EXPECT(as_function(flaky(NULL, ALWAYS, JSL_STATUS_EXCEPTION), "f"), OK);
	ck_assert(!ended(submit(event_of("f")))->job->has_retries);
	sim_deinit();

	begin();
	welcome_as_0_2();
	EXPECT(throwing(NULL, 1), UPGRADING);
	sim_deinit();
}
END_TEST

/* ---- the state ---- */

/* Makes @st a copy of the leader's state, and returns its job @id. */
static struct jsl_state_job *copy_state(struct jsl_state *st, struct jsl_queue_id id)
{
	jsl_autounref struct jsl_blob *saved =
		jsl_state_save(&sim_leader()->store->state);

	ck_assert_int_eq(jsl_state_init(st, 1), 0);
	ck_assert_int_eq(jsl_state_load(st, jsl_store_bytes(saved)), 0);
	return jsl_state_job(st, (ProtobufCBinaryData){sizeof(id), id.bytes});
}

/* Applies a command about the run after @retried failures. */
static int apply(struct jsl_state *st, Store__Job *job, Store__Command__Kind kind,
		 uint32_t retried, const char *message)
{
	Store__Failure failure = STORE__FAILURE__INIT;
	Store__Command c = STORE__COMMAND__INIT;
	Store__Start start = STORE__START__INIT;
	Store__Run pb = STORE__RUN__INIT;
	jsl_autounref struct jsl_blob *packed = NULL;
	jsl_autorelease Store__Command *copy = NULL;
	struct jsl_state_effect effect;

	failure.message = (char *)message;
	start.worker = 1;
	pb.start = &start;
	pb.status = JSL_STATUS_OK;
	c.kind = kind;
	c.ids = &job->id;
	c.n_ids = 1;
	c.run = &pb;
	c.failure = message != NULL ? &failure : NULL;
	JSL_STORE_SET(&c, retried, retried);
	packed = jsl_store_pack(&c.base);
	copy = jsl_store_unpack(&store__command__descriptor, jsl_store_bytes(packed));
	return jsl_state_apply(st, copy, &effect);
}

#define COMMAND(name) STORE__COMMAND__KIND__##name

START_TEST(s1_the_commands_of_a_retried_run_change_nothing)
{
	struct jsl_state st;
	Store__Job *job;

	begin();
	job = copy_state(&st, paused(NULL))->job;
	ck_assert_int_eq(apply(&st, job, COMMAND(RETRY), 0, "again"), 0);
	ck_assert_uint_eq(job->n_failures, 1);
	ck_assert_int_eq(apply(&st, job, COMMAND(STARTED), 0, NULL), 0);
	ck_assert_uint_eq(job->status, JSL_STORE_WAITING);

	ck_assert_int_eq(apply(&st, job, COMMAND(END), 0, NULL), 0);
	ck_assert_int_eq(apply(&st, job, COMMAND(RETRY), 1, "late"), 0);
	ck_assert(job->status == JSL_STATUS_OK && job->n_failures == 1);
	jsl_state_check(&st);
	jsl_state_deinit(&st);
	sim_deinit();
}
END_TEST

START_TEST(s15_a_retry_needs_no_room_and_keeps_its_bounds)
{
	char longest[JSL_RETRIES_MESSAGE_MAX + 1] = "";
	struct jsl_state st;
	Store__Job *job;
	uint64_t before;

	begin();
	job = copy_state(&st, paused(NULL))->job;
	before = jsl_state_bytes(&st);
	memset(longest, 'x', sizeof(longest) - 1);
	ck_assert_int_eq(apply(&st, job, COMMAND(RETRY), 1, NULL), JSL_E_CORRUPT);
	ck_assert_int_eq(apply(&st, job, COMMAND(RETRY), 1, longest), 0);
	ck_assert_uint_eq(jsl_state_bytes(&st), before);
	ck_assert_int_eq(apply(&st, job, COMMAND(RETRY), 2, ""), JSL_E_CORRUPT);
	jsl_state_deinit(&st);
	sim_deinit();
}
END_TEST

START_TEST(s20_a_restored_job_keeps_its_failures_and_its_pause)
{
	jsl_autounref struct jsl_blob *saved = NULL;
	struct jsl_restored restored;
	struct jsl_state st;
	const Store__Job *job;

	begin();
	paused(NULL);
	saved = jsl_state_save(&sim_leader()->store->state);
	ck_assert_int_eq(jsl_store_restore(jsl_store_bytes(saved), 1, 1, &restored), 0);
	ck_assert_int_eq(jsl_state_init(&st, 1), 0);
	ck_assert_int_eq(jsl_state_load(&st, jsl_store_bytes(restored.snapshot)), 0);
	job = ((struct jsl_state_job *)jsl_order_at(&st.unfinished, 0))->job;
	ck_assert(job->retries == 2 && job->n_failures == 1);
	ck_assert_uint_ge(job->ready_at, st.now_at + 2000);
	jsl_blob_unref(restored.snapshot);
	jsl_state_deinit(&st);
	sim_deinit();
}
END_TEST

/* ---- the parts ---- */

START_TEST(the_id_of_a_run_has_its_failures)
{
	const uint8_t job[JSL_STORE_ID_LEN] = "random 14 byte";
	struct jsl_queue_id id = jsl_store_run_id(job, 0, 5);

	ck_assert_mem_eq(id.bytes, "random 14 byte\x14\x00", JSL_STORE_ID_LEN);
	ck_assert(jsl_store_retried(id.bytes) == 5 &&
		  jsl_store_case_index(id.bytes) == 0);
	ck_assert(!jsl_store_is_job_id(id.bytes));
	id = jsl_store_run_id(job, JSL_FIELD_CASES_MAX - 1, 0);
	ck_assert_uint_eq(jsl_store_retried(id.bytes), 0);
}
END_TEST

static const char *message_of(const char *message, const char *detail, const char *errors)
{
	static struct jsl_failure draft;
	struct jsl_result r = {
		.message = message,
		.detail = detail,
		.error_output = {errors, errors != NULL ? strlen(errors) : 0}};

	return jsl_failure_init(&draft, JSL_STATUS_EXCEPTION, &r)->message;
}

START_TEST(a_failure_tells_its_cause_in_whole_characters)
{
	char euros[3 * JSL_RETRIES_MESSAGE_MAX + sizeof("end")] = "";
	const char *text;

	ck_assert_str_eq(message_of(NULL, NULL, NULL), "");
	ck_assert_str_eq(message_of("m", "trace\n", "log"), "m\ntrace");
	ck_assert_str_eq(message_of("m", "", "log\nException in thread \"main\" E\n"),
			 "m\nException in thread \"main\" E");
	for (size_t i = 0; i < JSL_RETRIES_MESSAGE_MAX; i++)
		strcat(euros, "€");
	strcat(euros, "end");
	ck_assert_uint_eq(strlen(message_of(euros, "", "")), 498);
	ck_assert_uint_eq(strlen(message_of("me", euros, "")), 498);
	text = message_of("me", "", euros);
	ck_assert_mem_eq(text, "me\n€", strlen("me\n€"));
	ck_assert_str_eq(text + 495, "end");
}
END_TEST

SUITE_MAIN("retries in the store", a_job_ends_with_its_first_success,
	   the_pauses_grow_and_the_last_failure_is_the_result, only_some_ends_get_a_retry,
	   a_dead_worker_uses_no_retry, a_job_in_its_pause_waits_and_takes_no_slot,
	   queue_wait_ms_begins_again_after_a_pause, a_pause_outlasts_all_nodes,
	   a_cancel_waits_for_no_pause, a_deleted_key_gets_no_further_run,
	   a_reader_hears_of_the_failure_and_of_the_further_run,
	   a_job_comes_before_its_function_and_that_before_the_default,
	   cases_have_no_retries, the_leader_bounds_the_retries,
	   s25_another_key_retries_a_private_function_without_its_messages,
	   s4_a_retry_keeps_the_version_of_its_function,
	   s30_a_tick_takes_the_retries_and_a_pause_skips_ticks,
	   s17_no_node_of_0_2_ignores_retries,
	   s1_the_commands_of_a_retried_run_change_nothing,
	   s15_a_retry_needs_no_room_and_keeps_its_bounds,
	   s20_a_restored_job_keeps_its_failures_and_its_pause,
	   the_id_of_a_run_has_its_failures,
	   a_failure_tells_its_cause_in_whole_characters)

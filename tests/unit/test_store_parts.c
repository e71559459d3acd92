/* SPDX-License-Identifier: BSD-2-Clause */
/* The parts of the store that stand alone: orders, results and the state. */

#include <string.h>

#include <jsl/err.h>

#include "../lib/suite.h"
#include "app/store/leader/store_int.h"
#include "app/store/model/plan.h"
#include "app/store/model/results.h"
#include "app/store/store.h"
#include "base/rng.h"
#include "base/util.h"

START_TEST(an_order_knows_each_rank)
{
	struct jsl_order o = {0};
	bool in[200] = {0};
	struct jsl_rng rng;

	jsl_rng_init(&rng, 1);
	for (int step = 0; step < 5000; step++) {
		size_t k = jsl_rng_below(&rng, 200), below = 0;

		in[k] = !in[k];
		if (in[k])
			ck_assert_int_eq(jsl_order_add(&o, k / 4, &in[k]), 0);
		else
			jsl_order_remove(&o, k / 4, &in[k]);
		for (size_t i = 0; i < k / 4 * 4; i++)
			below += in[i];
		ck_assert_uint_eq(jsl_order_rank(&o, k / 4), below);
	}
	for (size_t i = 0; i < o.n; i++)
		ck_assert(*(bool *)jsl_order_at(&o, i));
	jsl_order_deinit(&o);
}
END_TEST

static struct jsl_bytes text(const char *s)
{
	return (struct jsl_bytes){s, strlen(s)};
}

static Store__Compare way_of(const Store__Request *own, const Store__Request *function)
{
	struct jsl_plan plan;

	jsl_plan_init(&plan, own, function);
	return plan.request.compare;
}

START_TEST(a_tolerance_selects_words)
{
	Store__Request plain = STORE__REQUEST__INIT, zero = plain, loose = plain,
		       exact = plain;

	JSL_STORE_SET(&zero, tolerance, 0);
	JSL_STORE_SET(&loose, tolerance, 1e-6);
	JSL_STORE_SET(&exact, compare, STORE__COMPARE__EXACT);
	ck_assert_int_eq(way_of(&zero, NULL), STORE__COMPARE__LINES);
	ck_assert_int_eq(way_of(&loose, NULL), STORE__COMPARE__WORDS);
	ck_assert_int_eq(way_of(&plain, &loose), STORE__COMPARE__WORDS);
	ck_assert_int_eq(way_of(&loose, &exact), STORE__COMPARE__WORDS);
	ck_assert_int_eq(way_of(&exact, &loose), STORE__COMPARE__EXACT);
}
END_TEST

START_TEST(s10_the_id_of_a_run_has_its_job_and_its_case)
{
	const uint8_t job[JSL_STORE_ID_LEN] = "random 14 byte";
	struct jsl_queue_id run = jsl_store_run_id(job, 0x0301, 0);

	ck_assert_mem_eq(run.bytes, "random 14 byte\x03\x01", JSL_STORE_ID_LEN);
	ck_assert_uint_eq(jsl_store_case_index(run.bytes), 0x0301);
	ck_assert(jsl_store_is_job_id(job) && !jsl_store_is_job_id(run.bytes));
	run = jsl_store_job_id(run.bytes);
	ck_assert_mem_eq(run.bytes, job, JSL_STORE_ID_LEN);
}
END_TEST

START_TEST(s15_a_result_fits_any_size)
{
	static uint32_t turns[JSL_RESULT_TURNS_MAX + 1];
	static char x[3000];
	const char *names[] = {x + 2700, x + 2700};
	struct jsl_result r = {.status = JSL_STATUS_EXCEPTION,
			       .message = x,
			       .detail = x,
			       .output = {x, 2000},
			       .error_output = {x, 2000},
			       .denied = names,
			       .n_denied = 2,
			       .turns = turns,
			       .n_turns = JSL_COUNT(turns)};

	memset(x, 'x', sizeof(x) - 1);
	memset(turns, 0xff, sizeof(turns));
	for (size_t max = JSL_STATE_RESULT_MIN; max < 12000; max += 7) {
		jsl_autounref struct jsl_blob *b = jsl_results_fit(r, max);
		struct jsl_result *back;

		ck_assert_uint_le(jsl_blob_len(b), max);
		ck_assert_int_eq(
			jsl_result_decode(&back, jsl_blob_data(b), jsl_blob_len(b)), 0);
		ck_assert(back->truncated ==
			  (back->output.len + back->error_output.len < 4000));
		ck_assert(back->n_turns > 0 || back->output.len == 0);
		jsl_result_free(back);
	}
	r = (struct jsl_result){.output = text("€€")};
	ck_assert_uint_eq(jsl_results_cut(&r, 5), 3);
}
END_TEST

/* ---- a voter that follows ---- */

static struct jsl_store *new_store(void)
{
	return jsl_store_new(&(struct jsl_store_opts){0});
}

/* Applies a command about one job. The last @missing bytes are cut off. */
static int apply(struct jsl_store *s, int kind, uint32_t status, size_t missing)
{
	static uint8_t id[JSL_STORE_ID_LEN] = {1};
	Store__Limits limits = STORE__LIMITS__INIT;
	Store__Command c = STORE__COMMAND__INIT;
	Store__Start start = STORE__START__INIT;
	Store__Run run = STORE__RUN__INIT, *runs = &run;
	Store__Job job = STORE__JOB__INIT;
	jsl_autounref struct jsl_blob *packed = NULL;
	jsl_autounref struct jsl_blob *cut = NULL;

	run.start = &start;
	run.status = status;
	job.id = (ProtobufCBinaryData){sizeof(id), id};
	job.limits = &limits;
	job.runs = &runs;
	job.n_runs = c.n_ids = 1;
	c.kind = (Store__Command__Kind)kind;
	c.ids = &job.id;
	c.job = &job;
	c.run = &run;
	packed = jsl_store_pack(&c.base);
	cut = jsl_blob_new(jsl_blob_data(packed), jsl_blob_len(packed) - missing);
	jsl_store_apply(s, (struct jsl_store_time){0},
			&(struct jsl_node_entry){.data = cut});
	return jsl_store_error(s);
}

START_TEST(s1_the_first_end_is_the_only_one)
{
	struct jsl_store *s = new_store();
	const struct jsl_state_job *stored;

	apply(s, STORE__COMMAND__KIND__SUBMIT, JSL_STORE_WAITING, 0);
	apply(s, STORE__COMMAND__KIND__DELETE, 0, 0);
	apply(s, STORE__COMMAND__KIND__END, JSL_STATUS_OK, 0);
	apply(s, STORE__COMMAND__KIND__SUBMIT, JSL_STORE_WAITING, 0);
	ck_assert_int_eq(apply(s, STORE__COMMAND__KIND__END, JSL_STATUS_SIGNAL, 0), 0);
	ck_assert_uint_eq(jsl_store_stats(s).jobs, 1);
	stored = jsl_order_at(&s->state.jobs.by_number, 0);
	ck_assert(stored->job->status == JSL_STATUS_OK && stored->job->end_seq == 1);
	jsl_store_free(s);
}
END_TEST

START_TEST(s17_half_a_command_or_an_unknown_one_stops_the_voter)
{
	struct jsl_store *a = new_store(), *b = new_store();

	ck_assert_int_eq(apply(a, STORE__COMMAND__KIND__SUBMIT, 0, 3), JSL_E_CORRUPT);
	ck_assert_int_eq(apply(b, 99, 0, 0), JSL_E_VERSION);
	ck_assert_ptr_null(jsl_store_save(b)); /* it would replace the entries */
	jsl_store_free(a);
	jsl_store_free(b);
}
END_TEST

static int load(const void *data, size_t len, struct jsl_store_stats *ret_stats)
{
	jsl_autounref struct jsl_blob *blob = jsl_blob_new(data, len);
	struct jsl_store *s = new_store();
	int r;

	jsl_store_load(s, blob);
	r = jsl_store_error(s);
	if (r == 0)
		jsl_store_check(s);
	*ret_stats = jsl_store_stats(s);
	jsl_store_free(s);
	return r;
}

START_TEST(s16_a_snapshot_has_the_state_of_its_beginning_or_is_refused)
{
	jsl_autounref struct jsl_blob *snapshot = NULL;
	struct jsl_store *s = new_store();
	struct jsl_store_stats stats;
	uint8_t *bytes;

	apply(s, STORE__COMMAND__KIND__SUBMIT, JSL_STORE_WAITING, 0);
	snapshot = jsl_store_save(s);
	ck_assert(!jsl_store_fill(s, snapshot, 1));
	apply(s, STORE__COMMAND__KIND__END, JSL_STATUS_OK, 0);
	apply(s, STORE__COMMAND__KIND__DELETE, 0, 0);
	ck_assert(jsl_store_fill(s, snapshot, SIZE_MAX));
	bytes = jsl_blob_fill(snapshot);
	ck_assert_int_eq(load(bytes, jsl_blob_len(snapshot), &stats), 0);
	ck_assert_uint_eq(stats.unfinished, 1);
	for (size_t i = 1; i < jsl_blob_len(snapshot); i++) {
		ck_assert_int_eq(load(bytes, i, &stats), JSL_E_CORRUPT);
		for (int k = 0; k < 256; k++, bytes[i]++) /* sound, or refused */
			(void)load(bytes, jsl_blob_len(snapshot), &stats);
	}
	jsl_store_free(s);
}
END_TEST

START_TEST(s17_each_kind_of_command_has_a_row_with_its_format)
{
	const ProtobufCEnumDescriptor *all = &store__command__kind__descriptor;

	for (size_t i = 0; i < all->n_values; i++) {
		Store__Command__Kind kind = all->values[i].value;
		const struct jsl_command_type *type = jsl_state_command_type(kind);

		ck_assert_msg(type != NULL, "%s has no row", all->values[i].name);
		ck_assert_int_eq(type->format == JSL_STORE_FORMAT_0_2,
				 kind <= STORE__COMMAND__KIND__DELETE_KEY);
	}
}
END_TEST

START_TEST(s17_each_kind_of_rpc_has_a_row_with_its_format)
{
	const ProtobufCEnumDescriptor *all = &store__rpc_request__kind__descriptor;

	for (size_t i = 0; i < all->n_values; i++) {
		const Store__RpcRequest rpc = {.kind = all->values[i].value};
		uint32_t format = jsl_rpc_type(&rpc)->format;

		ck_assert_msg(format != 0 || rpc.kind == JSL_STORE_RPC(FORGET),
			      "%s has no row", all->values[i].name);
		ck_assert_int_eq(format == JSL_STORE_FORMAT_0_2,
				 rpc.kind < JSL_STORE_RPC(FORGET));
	}
}
END_TEST

SUITE_MAIN("parts of the store", an_order_knows_each_rank, a_tolerance_selects_words,
	   s10_the_id_of_a_run_has_its_job_and_its_case, s15_a_result_fits_any_size,
	   s1_the_first_end_is_the_only_one,
	   s17_half_a_command_or_an_unknown_one_stops_the_voter,
	   s17_each_kind_of_command_has_a_row_with_its_format,
	   s17_each_kind_of_rpc_has_a_row_with_its_format,
	   s16_a_snapshot_has_the_state_of_its_beginning_or_is_refused)

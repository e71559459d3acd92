/* SPDX-License-Identifier: BSD-2-Clause */
/* Owners of functions (S37), submit-only keys (S38), and their store format (S17). */

#include "../sim/store/function_steps.h"

#include "app/store/leader/store_int.h"
#include "app/store/objects/versions.h"

#define ADMINS JSL_STORE_ADMIN_NAME

static struct sim_draft *program(const char *key)
{
	return named(KIND(DEPLOY), key, "f");
}

static struct sim_draft *task(const char *key)
{
	return sim_draft_task(key, "f", 2);
}

static struct sim_draft *solution(const char *key)
{
	struct sim_draft *d = sim_draft_job(key, "graded 1 10 0", NULL);

	d->request.function = (char *)"f";
	d->request.limits = NULL;
	return d;
}

static struct sim_draft *with_value(struct sim_draft *d, const char *value)
{
	sim_add_variable(d, "A", value);
	return d;
}

static struct sim_draft *restriction(const char *key, bool submit_only)
{
	struct sim_draft *d = sim_draft_key(key);

	JSL_STORE_SET(&d->key, submit_only, submit_only);
	return d;
}

static bool reads_code(const char *key)
{
	return sim_await(named(KIND(FUNCTIONS), key, "f"), 0)->has_request;
}

static const Store__ApiKeyView *usage(const char *key)
{
	return sim_await(named(KIND(KEYS), NULL, key), 0)->keys[0];
}

/* A snapshot, from which the sums are computed anew, must give the same accounts. */
static void finish(void)
{
	const struct jsl_state *now = &sim_leader()->store->state;
	jsl_autounref struct jsl_blob *snapshot = jsl_state_save(now);
	struct jsl_state st;

	jsl_state_check(now);
	ck_assert_int_eq(jsl_state_init(&st, 1), 0);
	ck_assert_int_eq(jsl_state_load(&st, jsl_store_bytes(snapshot)), 0);
	for (size_t i = 0; i < now->owners.n; i++) {
		const struct jsl_state_owner *a = jsl_order_at(&now->owners, i);
		const struct jsl_state_owner *b = jsl_order_at(&st.owners, i);

		ck_assert_uint_eq(a->function_bytes, b->function_bytes);
		ck_assert_uint_eq(a->n_functions, b->n_functions);
		ck_assert_uint_eq(a->n_versions, b->n_versions);
		ck_assert_uint_eq(a->n_taught, b->n_taught);
	}
	jsl_state_deinit(&st);
	sim_deinit();
}

/* ---- hidden material ---- */

START_TEST(s37_hidden_material_needs_a_named_owner)
{
	begin_with_keys();
	EXPECT(program("owner"), OK);
	EXPECT(task(NULL), OWNER_CONFLICT);
	ck_assert_uint_eq(endpoint("f")->version, 1);
	EXPECT(owned_by("owner", task(NULL)), OK);
	ck_assert(reads_code("owner"));
	EXPECT(task(NULL), OWNER_CONFLICT);
	EXPECT(owned_by(ADMINS, task(NULL)), OK);
	ck_assert(!reads_code("owner"));
	ck_assert_uint_eq(endpoint("f")->version, 2);
	finish();
}
END_TEST

START_TEST(s37_a_key_that_takes_the_name_first_gets_nothing)
{
	begin_with_keys();
	send_ahead(program("owner"));
	EXPECT(task(NULL), OWNER_CONFLICT);
	finish();
}
END_TEST

/* ---- transfers ---- */

START_TEST(s37_a_transfer_moves_the_costs_and_replaces_the_instances)
{
	uint64_t bytes, revision;

	begin_with_keys();
	set_hosting("owner", true);
	EXPECT(with_value(program("owner"), "1"), OK);
	EXPECT(sim_draft_handler("owner", "f"), OK);
	EXPECT(sim_draft_alias("owner", "f", "prod", 1), OK);
	bytes = usage("owner")->function_bytes;
	revision = endpoint("f")->revision;
	EXPECT(sim_draft_transfer("f", "other"), OK);
	ck_assert_uint_gt(endpoint("f")->revision, revision);
	ck_assert_uint_eq(usage("owner")->function_bytes, 0);
	ck_assert_uint_eq(usage("other")->function_bytes, bytes);
	restart_all();
	EXPECT(program("owner"), FORBIDDEN);
	EXPECT(sim_draft_alias("other", "f", "prod", 2), OK);
	finish();
}
END_TEST

START_TEST(s22_the_new_owner_does_not_pay_for_jobs_of_the_previous_one)
{
	struct sim_draft *d;

	begin_with_keys();
	EXPECT(program("owner"), OK);
	d = job_of("owner", "f");
	JSL_STORE_SET(&d->request, delay_ms, 60000);
	submit(d);
	EXPECT(sim_draft_transfer("f", "other"), OK);
	EXPECT(named(KIND(DELETE_FUNCTION), "other", "f"), OK);
	ck_assert_uint_eq(usage("other")->function_bytes, jsl_state_version_cost(0));
	finish();
}
END_TEST

START_TEST(s37_a_key_that_is_deleted_meanwhile_gets_no_function)
{
	begin_with_keys();
	EXPECT(program("owner"), OK);
	send_ahead(named(KIND(DELETE_KEY), NULL, "other"));
	EXPECT(sim_draft_transfer("f", "other"), NOT_FOUND);
	ck_assert(reads_code("owner"));
	finish();
}
END_TEST

START_TEST(s37_the_jobs_of_students_follow_their_task)
{
	struct jsl_queue_id of_deleted_task, ids[2];

	begin_with_keys();
	make_key("student", 10);
	EXPECT(task("owner"), OK);
	ended(of_deleted_task = submit(solution("student")));
	EXPECT(named(KIND(DELETE_FUNCTION), "owner", "f"), OK);
	EXPECT(task("owner"), OK);
	ended(ids[0] = submit(solution("student")));
	send_ahead(sim_draft_transfer("f", "other"));
	ended(ids[1] = submit(solution("student")));
	for (size_t i = 0; i < JSL_COUNT(ids); i++) {
		EXPECT(about(KIND(JOB), "other", ids[i]), OK);
		EXPECT(about(KIND(JOB), "owner", ids[i]), NOT_FOUND);
	}
	EXPECT(about(KIND(JOB), "other", of_deleted_task), NOT_FOUND);
	ck_assert_uint_eq(sim_await(named(KIND(ROWS), "owner", "f"), 0)->n_rows, 0);
	ck_assert_uint_eq(sim_await(named(KIND(ROWS), "other", "f"), 0)->n_rows, 1);
	finish();
}
END_TEST

static const char *variables_of(uint64_t version)
{
	struct sim_draft *d = job_of(NULL, "f");

	JSL_STORE_SET(&d->request, version, version);
	ended(submit(d));
	return sim.runs[sim.n_runs - 1].grants;
}

static struct sim_draft *labelled(const char *key, const char *label)
{
	struct sim_draft *d = program(key);

	d->request.label = (char *)label;
	return d;
}

START_TEST(s37_old_code_of_a_previous_owner_gets_no_new_value)
{
	begin_with_keys();
	EXPECT(with_value(labelled("owner", "1"), "old"), OK);
	EXPECT(labelled("owner", "2"), OK);
	EXPECT(sim_draft_transfer("f", "other"), OK);
	ck_assert_str_eq(variables_of(1), "A=old ");
	EXPECT(with_value(only_settings("other", "f"), "rotated"), OK);
	ck_assert_str_eq(variables_of(1), "");
	ck_assert_str_eq(variables_of(2), "A=rotated ");
	EXPECT(owned_by(ADMINS, with_value(labelled(NULL, "3"), "new")), OK);
	ck_assert_str_eq(variables_of(2), "");
	EXPECT(with_value(labelled(NULL, "4"), "newer"), OK);
	ck_assert_str_eq(variables_of(3), "A=newer ");
	finish();
}
END_TEST

/* ---- submit-only keys ---- */

static struct sim_draft *change(int which)
{
	if (which == 0)
		return named(KIND(PUT_FUNCTION), "owner", "g");
	if (which == 1)
		return sim_draft_alias("owner", "f", "prod", 1);
	return named(KIND(DELETE_FUNCTION), "owner", "f");
}

START_TEST(s38_a_submit_only_key_changes_no_function)
{
	begin_with_keys();
	EXPECT(program("owner"), OK);
	for (int which = 0; which < 3; which++) {
		send_ahead(restriction("owner", true));
		EXPECT(change(which), FORBIDDEN);
		set_hosting("owner", true);
		EXPECT(change(which), FORBIDDEN);
		EXPECT(named(KIND(FIND_HANDLER), "owner", NULL), FORBIDDEN);
		EXPECT(job_of("owner", "f"), OK);
		EXPECT(restriction("owner", false), OK);
		EXPECT(change(which), OK);
	}
	finish();
}
END_TEST

/* ---- the format ---- */

START_TEST(s17_new_fields_wait_for_the_last_voter)
{
	sim_init(1);
	sim.format = JSL_STORE_FORMAT_0_3;
	start();
	set_hosting("owner", true);
	EXPECT(task("owner"), OK);
	EXPECT(sim_draft_task(NULL, "g", 1), OK);
	EXPECT(task(NULL), OWNER_CONFLICT);
	EXPECT(sim_draft_transfer("f", ADMINS), UPGRADING);
	EXPECT(restriction("owner", true), UPGRADING);
	ck_assert_uint_eq(jsl_store_format(sim_leader()->store), JSL_STORE_FORMAT_0_3);
	sim.format = JSL_STORE_FORMAT_0_4;
	EXPECT(sim_draft_transfer("f", ADMINS), OK);
	EXPECT(restriction("owner", true), OK);
	finish();
}
END_TEST

START_TEST(s17_an_older_leader_gets_no_new_field)
{
	begin_with_keys();
	welcome_with_format(JSL_STORE_FORMAT_0_3);
	EXPECT(task("owner"), OK);
	EXPECT(sim_draft_transfer("f", ADMINS), UPGRADING);
	ck_assert_str_eq(sim_await(restriction("owner", true), 0)->detail,
			 "the leader runs 0.3, which does not know submit_only; upgrade "
			 "all voters");
	finish();
}
END_TEST

/* Counts the fields of @type and of its parts by the hundreds of their numbers. The
 * parts of a new field are new themselves, whatever their numbers are. */
static void count_fields(const ProtobufCMessageDescriptor *type, unsigned *counts)
{
	for (size_t i = 0; i < type->n_fields; i++) {
		ck_assert_uint_le(type->fields[i].id / 100, JSL_STORE_FORMAT);
		counts[type->fields[i].id / 100]++;
		if (type->fields[i].type == PROTOBUF_C_TYPE_MESSAGE &&
		    type->fields[i].id / 100 <= JSL_STORE_FORMAT_0_3)
			count_fields(type->fields[i].descriptor, counts);
	}
}

/* If this fails, give the new field a number of the newest format; see formats.h. */
START_TEST(s17_released_formats_get_no_further_field)
{
	unsigned counts[JSL_STORE_FORMAT + 1] = {0};

	count_fields(&store__rpc_request__descriptor, counts);
	count_fields(&store__request__descriptor, counts);
	ck_assert_uint_eq(counts[0] + counts[1] + counts[2], 169);
}
END_TEST

SUITE_MAIN("store owners", s37_hidden_material_needs_a_named_owner,
	   s37_a_key_that_takes_the_name_first_gets_nothing,
	   s37_a_transfer_moves_the_costs_and_replaces_the_instances,
	   s22_the_new_owner_does_not_pay_for_jobs_of_the_previous_one,
	   s37_a_key_that_is_deleted_meanwhile_gets_no_function,
	   s37_the_jobs_of_students_follow_their_task,
	   s37_old_code_of_a_previous_owner_gets_no_new_value,
	   s38_a_submit_only_key_changes_no_function,
	   s17_new_fields_wait_for_the_last_voter, s17_an_older_leader_gets_no_new_field,
	   s17_released_formats_get_no_further_field)

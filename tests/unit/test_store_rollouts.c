/* SPDX-License-Identifier: BSD-2-Clause */
/* The leader's side of rollouts (S40 to S43), with the workers of sim_hosts.c. */

#include "../sim/store/release_steps.h"

#define GATEWAY	 (&sim.nodes[PEERS])
#define HOST(id) (sim.nodes[(id) - 1].host)
#define PENDING	 (-1)

static void keep_code(void *arg, const Store__RpcReply *reply)
{
	*(int *)arg = (int)reply->code;
}

/* Sends @d, and gives the leader a moment. *@code gets the code of the reply. */
static struct jsl_store_rpc *launch(struct sim_draft *d, int *code)
{
	struct jsl_store_rpc *rpc = sim_send(GATEWAY, d, 0, keep_code, code);

	*code = PENDING;
	PASS(50);
	return rpc;
}

static void set_all_hosts(enum sim_host_mode mode)
{
	for (size_t id = 1; id <= PEERS; id++)
		HOST(id).mode = mode;
}

static const Store__RpcReply *watch(const char *key, uint64_t since)
{
	struct sim_draft *d = named(KIND(ROLLOUT), key, "f");

	JSL_STORE_SET(&d->rpc, since, since);
	return sim_await(d, 0);
}

static uint64_t hard_revision(void)
{
	const Store__Endpoint *e = endpoint("f");

	return e->has_hard_revision ? e->hard_revision : e->revision;
}

static void limit_key(uint32_t wall_ms)
{
	struct sim_draft *d = sim_draft_key("owner");

	d->limits.wall_ms = wall_ms;
	d->key.limits = &d->limits;
	EXPECT(d, OK);
}

static struct sim_draft *with_id(uint8_t id, struct sim_draft *d)
{
	memset(d->id, id, JSL_STORE_ID_RANDOM_LEN);
	return d;
}

START_TEST(s40_the_candidates_become_the_instances)
{
	struct sim_draft *d;
	uint64_t placement;
	int code;

	begin_with_hosts();
	EXPECT(release("good 10"), OK);
	placement = endpoint("f")->placement;
	HOST(4).busy = 3;
	d = release("good 30000");
	JSL_STORE_SET(&d->request, min_instances, 2);
	launch(d, &code);
	PASS(29000);
	ck_assert_int_eq(code, PENDING);
	ck_assert_uint_eq(endpoint("f")->version, 1);
	PASS(1100);
	ck_assert_int_eq(code, CODE(OK));
	ck_assert(placement != 0 && endpoint("f")->placement == placement);
	ck_assert(HOST(1).adopted == 2 && HOST(2).adopted == 1 && HOST(3).adopted == 0 &&
		  HOST(4).adopted == 3);
	ck_assert_uint_eq(HOST(1).started, 2);
	ck_assert_uint_eq(sim.n_runs, 0);
	finish();
}
END_TEST

START_TEST(s40_the_first_command_of_a_store_may_be_a_rollout)
{
	begin();
	sim.has_hosts = true;
	EXPECT(with_value("1", sim_draft_release(NULL, "f", "good 0")), OK);
	ck_assert_uint_eq(HOST(1).adopted, 1);
	finish();
}
END_TEST

START_TEST(s40_a_failed_start_changes_nothing)
{
	const Store__RpcReply *reply;

	begin_with_hosts();
	EXPECT(with_value("right", release("good 10")), OK);
	reply = sim_await(with_value("other", release("broken 10")), 0);
	ck_assert_int_eq(reply->code, CODE(DOES_NOT_START));
	ck_assert_str_eq(sim_result(reply->jobs[0]->whole)->message, "it has failed");
	EXPECT(with_value("wrong", patch()), DOES_NOT_START);
	ck_assert(has_source("good 10"));
	ck_assert_str_eq(stored_value(), "right");
	EXPECT(set_value("wrong"), OK);
	EXPECT(release("good 10"), DOES_NOT_START);
	finish();
}
END_TEST

START_TEST(s40_variables_are_checked_with_the_aliased_versions)
{
	const Store__RpcReply *reply;

	begin_with_hosts();
	EXPECT(release("fussy 10"), OK);
	EXPECT(move_alias(1), OK);
	EXPECT(release("good 10"), OK);
	reply = sim_await(with_value("1", patch()), 0);
	ck_assert_int_eq(reply->code, CODE(DOES_NOT_START));
	ck_assert_ptr_nonnull(strstr(reply->detail, "version 1 for the alias prod"));
	EXPECT(move_alias(2), OK);
	EXPECT(with_value("1", patch()), OK);
	ck_assert_uint_eq(endpoint("f")->version, 2);
	finish();
}
END_TEST

START_TEST(s40_an_alias_waits_only_if_its_version_has_instances)
{
	struct jsl_store_node *gateway;

	begin_with_hosts();
	EXPECT(forced(release("broken 10")), OK);
	EXPECT(forced(release("good 10")), OK);
	EXPECT(move_alias(2), OK);
	EXPECT(move_alias(1), OK);
	ck_assert_uint_eq(HOST(1).started, 0);
	HOST(3).serving = 1;
	EXPECT(move_alias(2), OK);
	ck_assert_uint_eq(HOST(1).adopted, 1);
	EXPECT(move_alias(1), DOES_NOT_START);
	EXPECT(forced(move_alias(1)), OK);
	EXPECT(move_alias(2), OK);
	gateway = jsl_order_get(&sim_leader()->store->session.nodes.by_id, GATEWAY->id);
	gateway->format = 0; /* it runs 0.3 */
	EXPECT(move_alias(1), OK);
	finish();
}
END_TEST

START_TEST(s40_a_part_passes_full_silent_and_stuck_workers)
{
	int code;

	begin_with_hosts();
	HOST(1).mode = SIM_HOST_FULL;
	HOST(2).mode = SIM_HOST_SILENT;
	HOST(3).mode = SIM_HOST_STUCK;
	launch(release("good 10"), &code);
	PASS(1070000);
	ck_assert_int_eq(code, PENDING);
	PASS(30000);
	ck_assert_int_eq(code, CODE(OK));
	ck_assert_uint_eq(HOST(4).adopted, 1);
	finish();
}
END_TEST

START_TEST(s40_without_room_a_deployment_needs_a_trial)
{
	const Store__RpcReply *reply;

	begin_with_hosts();
	EXPECT(release("good 1"), OK);
	set_all_hosts(SIM_HOST_FULL);
	EXPECT(release("good 2"), NO_ROLLOUT);
	EXPECT(with_value("1", patch()), NO_ROLLOUT);
	EXPECT(as(KIND(DEPLOY), release("good 2")), OK);
	reply = sim_await(rollback(0), 0);
	ck_assert_uint_eq(reply->n_warnings, 1);
	ck_assert_ptr_nonnull(strstr(reply->warnings[0], "no room"));
	ck_assert(has_source("good 1"));
	finish();
}
END_TEST

START_TEST(s40_needs_the_new_format)
{
	sim_init(1);
	sim.format = JSL_STORE_FORMAT_0_3;
	sim.has_hosts = true;
	start();
	make_key("owner", 10);
	EXPECT(named(KIND(RELEASE), "owner", "f"), OK);
	EXPECT(release("good 1"), NO_ROLLOUT);
	EXPECT(as(KIND(DEPLOY), with_value("1", release("good 1"))), OK);
	EXPECT(move_alias(1), OK);
	EXPECT(move_alias(2), OK);
	EXPECT(patch(), UPGRADING);
	EXPECT(rollback(0), UPGRADING);
	EXPECT(forced(release("good 2")), UPGRADING);
	ck_assert(!endpoint("f")->has_placement && !endpoint("f")->has_hard_revision);
	ck_assert_ptr_null(newest()->meta->changes);
	finish();
}
END_TEST

START_TEST(s40_a_client_that_leaves_aborts)
{
	int code;

	begin_with_hosts();
	jsl_store_client_forget(GATEWAY->store_client,
				launch(release("good 1000"), &code));
	PASS(2000);
	ck_assert_uint_eq(HOST(1).started, 1);
	ck_assert_ptr_null(newest());
	finish();
}
END_TEST

START_TEST(s40_the_next_leader_begins_again)
{
	int code;

	begin_with_hosts();
	launch(release("good 20000"), &code);
	PASS(15000);
	sim_crash(sim_leader());
	PASS(30000);
	ck_assert_int_eq(code, CODE(OK));
	ck_assert_uint_eq(endpoint("f")->version, 1);
	finish();
}
END_TEST

START_TEST(s40_a_rollout_counts_like_a_job)
{
	struct sim_draft *d;
	int first, second;

	begin_with_hosts();
	d = sim_draft_key("owner");
	JSL_STORE_SET(&d->key, waiting, 1);
	JSL_STORE_SET(&d->key, per_minute, 3);
	EXPECT(d, OK);
	launch(release("good 1000"), &first);
	launch(release("good 1"), &second);
	ck_assert_pstr_eq(sim_await(release("good 2"), 0)->quota, "waiting");
	PASS(2000);
	ck_assert(first == CODE(OK) && second == CODE(OK));
	EXPECT(release("broken 1"), DOES_NOT_START);
	ck_assert_pstr_eq(sim_await(release("good 2"), 0)->quota, "minute");
	EXPECT(move_alias(1), OK);
	EXPECT(move_alias(2), OK);
	finish();
}
END_TEST

START_TEST(s40_inherited_code_counts_like_a_call)
{
	static char source[1 << 20] = "good 50000";

	memset(source + strlen(source), ' ', sizeof(source) - strlen(source) - 1);
	begin_with_hosts();
	EXPECT(forced(release(source)), OK);
	for (size_t i = 0; i < 32; i++)
		sim_send(GATEWAY, patch(), 0, ignore, NULL);
	ck_assert_pstr_eq(sim_await(patch(), 0)->quota, "calls");
	EXPECT(forced(patch()), OK);
	finish();
}
END_TEST

START_TEST(s40_only_the_future_owner_sees_the_output)
{
	const Store__RolloutView *view;
	int code;

	begin_with_hosts();
	launch(release("noisy 1000"), &code);
	ck_assert_ptr_null(watch("other", 0)->rollout);
	view = watch("owner", 0)->rollout;
	ck_assert_int_eq(view->state, STORE__ROLLOUT_VIEW__STATE__STARTING);
	ck_assert_uint_eq(view->next, 90000);
	ck_assert_uint_le(view->output.len, JSL_STORE_CANDIDATE_OUTPUT_MAX);
	ck_assert_mem_eq(view->output.data, "starting\n", 9);
	ck_assert_uint_eq(watch("owner", 90000 - 9)->rollout->output.len, 9);
	ck_assert_uint_eq(watch("owner", UINT64_MAX)->rollout->output.len, 0);
	PASS(2000);
	ck_assert_int_eq(watch("other", 0)->code, CODE(FORBIDDEN));
	launch(owned_by("other",
			with_value("1", sim_draft_release(NULL, "f", "good 1000"))),
	       &code);
	ck_assert_ptr_null(watch("owner", 0)->rollout);
	ck_assert_ptr_nonnull(watch(NULL, 0)->rollout);
	PASS(2000);
	ck_assert_int_eq(code, CODE(OK));
	finish();
}
END_TEST

START_TEST(s40_the_trials_of_a_key_take_one_slot)
{
	int codes[ALL_SLOTS];

	begin_with_keys();
	for (size_t i = 0; i < ALL_SLOTS; i++) {
		struct sim_draft *d =
			as(KIND(TRY_HANDLER), sim_draft_handler("owner", "f"));

		JSL_STORE_SET(&d->request, input, sim_text("2000 1 slow"));
		launch(d, &codes[i]);
	}
	ck_assert_uint_eq(sim.n_runs, 1);
	PASS(ALL_SLOTS * 2100);
	for (size_t i = 0; i < ALL_SLOTS; i++)
		ck_assert_int_eq(codes[i], CODE(OK));
	finish();
}
END_TEST

START_TEST(s41_a_repeated_change_acts_once)
{
	const Store__RpcReply *reply;

	begin_with_hosts();
	EXPECT(release("good 1"), OK);
	EXPECT(with_id(1, release("good 2")), OK);
	EXPECT(move_alias(1), OK);
	EXPECT(with_id(2, rollback(0)), OK);
	EXPECT(with_id(3, move_alias(2)), OK);
	EXPECT(with_id(4, with_value("old", patch())), OK);
	EXPECT(with_value("new", release("good 4")), OK);
	EXPECT(move_alias(4), OK);
	restart_all();
	reply = sim_await(with_id(2, rollback(0)), 0);
	ck_assert(reply->created && reply->restored == 1 &&
		  reply->functions[0]->version->version == 3);
	EXPECT(with_id(3, move_alias(2)), OK);
	EXPECT(with_id(4, with_value("old", patch())), OK);
	ck_assert(has_source("good 4") && aliased_version() == 4);
	ck_assert_str_eq(stored_value(), "new");
	EXPECT(named(KIND(DELETE_FUNCTION), "owner", "f"), OK);
	EXPECT(with_id(1, release("good 2")), NOT_FOUND);
	finish();
}
END_TEST

START_TEST(s41_only_another_revision_restarts_the_candidates)
{
	int code;

	begin_with_hosts();
	EXPECT(forced(release("good 1")), OK);
	launch(release("good 1000"), &code);
	EXPECT(move_alias(1), OK);
	PASS(50);
	ck_assert_uint_eq(HOST(1).started, 1);
	EXPECT(set_value("1"), OK);
	PASS(2000);
	ck_assert_int_eq(code, CODE(OK));
	ck_assert(HOST(1).started == 2 && HOST(1).adopted == 1);
	finish();
}
END_TEST

START_TEST(s42_changes_keep_their_order)
{
	int slow, broken;

	begin_with_hosts();
	launch(release("good 15000"), &slow);
	launch(release("broken 10"), &broken);
	EXPECT(named(KIND(RELEASE), "owner", "f"), OK);
	ck_assert(slow == CODE(OK) && broken == CODE(DOES_NOT_START));
	ck_assert(has_source("plain"));
	finish();
}
END_TEST

START_TEST(s42_the_queue_is_bounded)
{
	begin_with_hosts();
	for (size_t i = 0; i < JSL_STORE_ROLLOUTS_MAX; i++)
		sim_send(GATEWAY, release("good 1000"), 0, ignore, NULL);
	EXPECT(release("good 1"), FULL);
	EXPECT(forced(release("good 1")), OK);
	finish();
}
END_TEST

START_TEST(s42_a_rollout_reserves_no_name)
{
	int code;

	begin_with_hosts();
	launch(sim_draft_release("other", "f", "good 50000"), &code);
	EXPECT(release("good 1"), OK);
	PASS(50);
	ck_assert_int_eq(code, CODE(FORBIDDEN));
	finish();
}
END_TEST

START_TEST(s42_force_and_deletion_abort)
{
	int first, second;

	begin_with_hosts();
	launch(release("good 1000"), &first);
	launch(release("good 2"), &second);
	EXPECT(forced(release("good 3")), OK);
	PASS(50);
	ck_assert(first == CODE(SUPERSEDED) && second == CODE(SUPERSEDED));
	launch(release("good 1000"), &first);
	EXPECT(named(KIND(DELETE_FUNCTION), "owner", "f"), OK);
	PASS(50);
	ck_assert_int_eq(first, CODE(SUPERSEDED));
	EXPECT(release("good 4"), OK);
	finish();
}
END_TEST

START_TEST(s42_a_rollout_does_not_undo_a_later_change)
{
	int code;

	begin_with_hosts();
	EXPECT(with_value("same", release("good 1000")), OK);
	launch(with_value("slow", patch()), &code);
	EXPECT(set_value("same"), OK);
	PASS(3000);
	ck_assert_int_eq(code, CODE(SUPERSEDED));
	ck_assert_str_eq(stored_value(), "same");
	EXPECT(release("good 1"), OK);
	EXPECT(move_alias(2), OK);
	HOST(1).serving = 1;
	launch(move_alias(1), &code);
	EXPECT(move_alias(0), OK);
	PASS(3000);
	ck_assert_int_eq(code, CODE(SUPERSEDED));
	finish();
}
END_TEST

START_TEST(s42_a_withdrawn_right_aborts)
{
	struct sim_draft *d;
	int lowered, raised, hosting, restricted, deleted;

	begin_with_hosts();
	launch(release("good 1000"), &lowered);
	limit_key(1000);
	launch(sim_draft_release("owner", "g", "good 1000"), &raised);
	limit_key(2000);
	PASS(2000);
	ck_assert(lowered == CODE(SUPERSEDED) && raised == CODE(OK));
	launch(release("good 1000"), &hosting);
	set_hosting("owner", false);
	launch(release("good 1000"), &restricted);
	d = sim_draft_key("owner");
	JSL_STORE_SET(&d->key, submit_only, true);
	EXPECT(d, OK);
	launch(sim_draft_release("other", "f", "good 1000"), &deleted);
	EXPECT(named(KIND(DELETE_KEY), NULL, "other"), OK);
	PASS(50);
	ck_assert_int_eq(hosting, CODE(SUPERSEDED));
	ck_assert_int_eq(restricted, CODE(SUPERSEDED));
	ck_assert_int_eq(deleted, CODE(NO_KEY));
	finish();
}
END_TEST

START_TEST(s43_only_variables_let_old_instances_serve)
{
	uint64_t revision;

	begin_with_hosts();
	EXPECT(release("good 1"), OK);
	limit_key(1000);
	ck_assert_uint_eq(hard_revision(), 2);
	revision = endpoint("f")->revision;
	EXPECT(set_value("1"), OK);
	EXPECT(with_value("2", patch()), OK);
	ck_assert(endpoint("f")->revision == revision + 2 && hard_revision() == 2);
	EXPECT(forced(patch()), OK);
	ck_assert(endpoint("f")->revision == revision + 3 && hard_revision() == 3);
	EXPECT(forced(set_value("3")), OK);
	set_hosting("owner", false);
	ck_assert_uint_eq(hard_revision(), 5);
	EXPECT(sim_draft_transfer("f", "other"), OK);
	ck_assert_uint_gt(hard_revision(), 5);
	ck_assert_uint_eq(endpoint("f")->version, 1);
	finish();
}
END_TEST

START_TEST(s43_a_forced_version_restarts_no_other_version)
{
	uint64_t before;

	begin_with_hosts();
	EXPECT(release("good 1"), OK);
	before = hard_revision();
	EXPECT(forced(release("good 2")), OK);
	ck_assert_uint_eq(hard_revision(), before);
	EXPECT(forced(with_value("1", release("good 3"))), OK);
	ck_assert_uint_gt(hard_revision(), before);
	finish();
}
END_TEST

SUITE_MAIN("rollouts", s43_a_forced_version_restarts_no_other_version,
	   s40_the_candidates_become_the_instances,
	   s40_the_first_command_of_a_store_may_be_a_rollout,
	   s40_a_failed_start_changes_nothing,
	   s40_variables_are_checked_with_the_aliased_versions,
	   s40_an_alias_waits_only_if_its_version_has_instances,
	   s40_a_part_passes_full_silent_and_stuck_workers,
	   s40_without_room_a_deployment_needs_a_trial, s40_needs_the_new_format,
	   s40_a_client_that_leaves_aborts, s40_the_next_leader_begins_again,
	   s40_a_rollout_counts_like_a_job, s40_inherited_code_counts_like_a_call,
	   s40_only_the_future_owner_sees_the_output,
	   s40_the_trials_of_a_key_take_one_slot, s41_a_repeated_change_acts_once,
	   s41_only_another_revision_restarts_the_candidates,
	   s42_changes_keep_their_order, s42_the_queue_is_bounded,
	   s42_a_rollout_reserves_no_name, s42_force_and_deletion_abort,
	   s42_a_rollout_does_not_undo_a_later_change, s42_a_withdrawn_right_aborts,
	   s43_only_variables_let_old_instances_serve)

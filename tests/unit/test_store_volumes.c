/* SPDX-License-Identifier: BSD-2-Clause */
/* The store's side of volumes (S49, S50). */

#include <inttypes.h>

#include "../sim/store/volume_steps.h"

/* ---- deployments ---- */

START_TEST(a_deployment_creates_the_volume_and_runs_only_there)
{
	const Store__RpcReply *reply;
	const Store__Endpoint *e;

	begin_with_disks();
	ck_assert_uint_eq(records_at(HOME)->n_of, 0);
	ck_assert_ptr_null(records_at(3));
	reply = sim_await(at("/data/", release("good 10")), 0);
	ck_assert_int_eq(reply->code, CODE(OK));
	ck_assert(reply->functions[0]->volume->is_deployed);
	ck_assert_ptr_nonnull(reply->functions[0]->volume->usage);
	e = endpoint("f");
	ck_assert(e->volume->worker == HOME && e->volume->size_mb == 1024);
	ck_assert(e->max_instances == 1 && (e->needs & JSL_FEATURE_VOLUMES) != 0);
	ck_assert_str_eq(e->volume->path, "/data");
	PASS(100);
	ck_assert(NODE(HOME)->host.adopted == 1 && NODE(1)->host.started == 0);
	ck_assert(records_at(HOME)->of[0]->was_deployed && records_at(1)->n_of == 0);
	reply = sim_await(on_volume(KIND(FUNCTIONS), "other", "f"), 0);
	ck_assert_ptr_null(reply->functions[0]->volume);
	restart_all();
	PASS(3000);
	ck_assert_uint_eq(record("f")->id, DISK(HOME)->dirs[0].id);
	finish();
}
END_TEST

START_TEST(placement_prefers_space_that_is_not_promised)
{
	begin_with_disks();
	DISK(HOME)->free_bytes = GB(5);
	PASS(100);
	UNAVAILABLE(sized(3000, mount_as("owner", "f")), "6000 MB of free");
	EXPECT(sized(2048, mount_as("owner", "f")), OK);
	EXPECT(forced(mount_as("owner", "g")), OK);
	ck_assert(record("f")->worker == HOME && record("g")->worker == 2);
	ck_assert_uint_eq(NODE(2)->host.started, 0);
	sim.has_hosts = false;
	UNAVAILABLE(mount_as("owner", "h"), "no worker that can run");
	finish();
}
END_TEST

START_TEST(a_failed_first_deployment_leaves_nothing_behind)
{
	int code;

	begin_with_disks();
	EXPECT(at("/data", release("broken 10")), DOES_NOT_START);
	DISK(HOME)->is_stuck = true;
	UNAVAILABLE(mount_as("owner", "f"), "within 30 seconds");
	DISK(HOME)->is_stuck = false;
	launch(at("/data", release("good 5000")), &code);
	sim_crash(sim_leader());
	PASS(20000);
	ck_assert_int_eq(code, CODE(OK));
	ck_assert(state()->volumes.n == 1 && DISK(HOME)->n_dirs == 1);
	finish();
}
END_TEST

START_TEST(only_a_new_path_restarts_the_function)
{
	uint64_t revision, id;

	begin_with_disks();
	EXPECT(release("good 10"), OK);
	EXPECT(sized(10, patch()), BAD_REQUEST);
	EXPECT(at("/proc", patch()), BAD_REQUEST);
	revision = endpoint("f")->revision;
	EXPECT(at("/data", patch()), OK);
	id = record("f")->id;
	EXPECT(at("db", patch()), OK);
	ck_assert(endpoint("f")->revision == revision + 2 && endpoint("f")->version == 1);
	EXPECT(sized(10, at("./db", patch())), OK);
	ck_assert_uint_eq(endpoint("f")->volume->size_mb, 10);
	EXPECT(resize("owner", 20), OK);
	ck_assert(endpoint("f")->revision == revision + 2);
	ck_assert_uint_eq(NODE(HOME)->host.started, 2);
	EXPECT(release("good 20"), OK);
	EXPECT(rollback(0), OK);
	ck_assert(endpoint("f")->volume->id == id &&
		  endpoint("f")->volume->size_mb == 20);
	ck_assert_ptr_nonnull(jsl_catalog_find(sim_catalog(GATEWAY), "f", 1)->volume);
	EXPECT(copy_of("owner", "f", "g"), OK);
	ck_assert_ptr_null(endpoint("g")->volume);
	expect_refusal(release("broken 1"), CODE(DOES_NOT_START), "put back");
	finish();
}
END_TEST

START_TEST(the_reply_waits_until_the_undo_is_cleared)
{
	int code;

	begin_with_volume();
	DISK(HOME)->is_releasing = true;
	launch(release("good 100"), &code);
	PASS(20000);
	ck_assert(code == PENDING && endpoint("f")->version == 2);
	DISK(HOME)->is_releasing = false;
	PASS(100);
	ck_assert_int_eq(code, CODE(OK));
	DISK(HOME)->is_releasing = true;
	launch(release("good 101"), &code);
	PASS(31000);
	ck_assert_int_eq(code, CODE(OK));
	finish();
}
END_TEST

START_TEST(without_the_worker_there_is_no_trial)
{
	const Store__RpcReply *reply;

	begin_with_volume();
	EXPECT(release("good 2"), OK);
	NODE(HOME)->host.mode = SIM_HOST_FULL;
	UNAVAILABLE(release("good 3"), "no room");
	UNAVAILABLE(rollback(0), "no room");
	UNAVAILABLE(as(KIND(TRY_HANDLER), release("good 3")), "only on the worker");
	sim_crash(NODE(HOME));
	PASS(10000);
	UNAVAILABLE(release("good 3"), "is down");
	reply = sim_await(on_volume(KIND(FUNCTIONS), "owner", "f"), 0);
	ck_assert_uint_eq(reply->functions[0]->n_problems, 1);
	ck_assert_int_eq(reply->functions[0]->problems[0]->code,
			 JSL_FUNCTION_PROBLEM(VOLUME_UNAVAILABLE));
	sim_start(NODE(HOME));
	PASS(5000);
	reply = sim_await(on_volume(KIND(FUNCTIONS), "owner", "f"), 0);
	ck_assert_uint_eq(reply->functions[0]->n_problems, 0);
	finish();
}
END_TEST

START_TEST(an_older_gateway_gets_no_function_with_a_volume)
{
	struct sim_node *old = &sim.nodes[PEERS + 1];

	begin_with_volume();
	sim_crash(old);
	old->omits_format = true;
	sim_start(old);
	PASS(5000);
	ck_assert_ptr_null(jsl_catalog_find(sim_catalog(old), "f", 0));
	EXPECT(mount_as("owner", "g"), UPGRADING);
	finish();
}
END_TEST

/* ---- refusals ---- */

static struct sim_draft *scheduled(const char *schedule, struct sim_draft *d)
{
	d->request.schedule = (char *)schedule;
	return d;
}

START_TEST(a_volume_rules_out_other_ways_to_run)
{
	struct sim_draft *d;

	begin_with_volume();
	CONFLICT(move_alias(1), "aliases");
	CONFLICT(scheduled("@daily", patch()), "schedule");
	CONFLICT(job_of("owner", "f"), "over HTTP");
	CONFLICT(as(KIND(CALL), job_of("owner", "f")), "over HTTP");
	CONFLICT(named(KIND(PUT_FUNCTION), "owner", "f"), "program");
	d = patch();
	JSL_STORE_SET(&d->request, max_instances, 2);
	CONFLICT(d, "max_instances");
	set_hosting("owner", false);
	ck_assert_int_eq(endpoint("f")->kind, STORE__ENDPOINT__KIND__PROGRAM);
	EXPECT(release("good 2"), FORBIDDEN);
	finish();
}
END_TEST

START_TEST(other_ways_to_run_rule_out_a_volume)
{
	struct jsl_queue_id job;
	struct sim_draft *d;

	begin_with_disks();
	d = scheduled("@daily", release("good 10"));
	JSL_STORE_SET(&d->request, min_instances, 3);
	EXPECT(d, OK);
	CONFLICT(at("/data", patch()), "schedule");
	EXPECT(move_alias(1), OK);
	CONFLICT(at("/data", scheduled("", patch())), "aliases");
	EXPECT(move_alias(0), OK);
	job = submit_delayed(job_of("owner", "f"));
	CONFLICT(at("/data", scheduled("", patch())), "jobs");
	EXPECT(about(KIND(CANCEL), "owner", job), OK);
	EXPECT(at("/data", scheduled("", patch())), OK);
	ck_assert(endpoint("f")->min_instances == 1 && endpoint("f")->max_instances == 1);
	finish();
}
END_TEST

START_TEST(the_voters_check_again)
{
	Store__Command c = STORE__COMMAND__INIT;
	int code;

	begin_with_volume();
	c.volume = (Store__Volume *)record("f");
	c.kind = STORE__COMMAND__KIND__ABANDON_VOLUME;
	ck_assert_int_eq(apply_late(&c), CODE(SUPERSEDED));
	c.kind = STORE__COMMAND__KIND__DELETE_VOLUME;
	ck_assert_int_eq(apply_late(&c), CODE(SUPERSEDED));
	EXPECT(undeploy(), OK);
	send_ahead(delete_volume("owner"));
	launch(forced(release("good 2")), &code);
	PASS(2000);
	ck_assert(code == CODE(OK) && endpoint("f")->volume == NULL);
	finish();
}
END_TEST

START_TEST(a_job_or_a_program_does_not_overtake_a_volume)
{
	int code;

	begin_with_volume();
	EXPECT(undeploy(), OK);
	EXPECT(delete_volume("owner"), OK);
	PASS(500);
	DISK(HOME)->dirs[DISK(HOME)->n_dirs++] = (struct dir){7, 8, 10, "f"};
	EXPECT(release("good 10"), OK);
	send_ahead(adopt_for("owner"));
	sim_send(GATEWAY, named(KIND(PUT_FUNCTION), "owner", "f"), 0, keep_code, &code);
	EXPECT(job_of("owner", "f"), VOLUME_CONFLICT);
	PASS(1000);
	ck_assert_int_eq(code, CODE(VOLUME_CONFLICT));
	finish();
}
END_TEST

/* ---- owners ---- */

START_TEST(the_quota_bounds_the_sum_of_the_sizes)
{
	begin_with_volume();
	set_quota("owner", 1500);
	ck_assert_pstr_eq(sim_await(mount_as("owner", "g"), 0)->quota, "volumes_mb");
	EXPECT(resize("owner", 1501), QUOTA);
	EXPECT(sized(1501, patch()), QUOTA);
	EXPECT(resize("owner", 0), BAD_REQUEST);
	set_quota("owner", 1);
	EXPECT(release("good 2"), OK);
	DISK(HOME)->used_bytes = (100 << 20) + 1;
	PASS(100);
	CONFLICT(resize("owner", 100), "holds 101 MB");
	CONFLICT(sized(100, patch()), "holds 101 MB");
	EXPECT(resize("owner", 101), OK);
	EXPECT(sim_draft_transfer("f", "other"), FORBIDDEN);
	set_hosting("other", true);
	set_quota("other", 100);
	EXPECT(sim_draft_transfer("f", "other"), QUOTA);
	set_quota("other", 101);
	EXPECT(sim_draft_transfer("f", "other"), OK);
	ck_assert(list_for("owner")->n_volumes == 0 && list_for("other")->n_volumes == 1);
	EXPECT(sized(15000, mount_as(NULL, "g")), OK);
	finish();
}
END_TEST

START_TEST(a_volume_outlives_its_function_and_its_key)
{
	char id[17];

	begin_with_volume();
	set_hosting("other", true);
	snprintf(id, sizeof(id), "%016" PRIx64, record("f")->id);
	CONFLICT(delete_volume("owner"), "delete the function");
	EXPECT(undeploy(), OK);
	EXPECT(on_volume(KIND(VOLUMES), "owner", id), OK);
	EXPECT(on_volume(KIND(VOLUMES), "other", id), NOT_FOUND);
	EXPECT(resize("other", 5), NOT_FOUND);
	EXPECT(delete_volume("other"), NOT_FOUND);
	EXPECT(resize("owner", 5), OK);
	CONFLICT(sim_draft_release(NULL, "f", "good 1"), "API key owner");
	CONFLICT(owned_by("other", sim_draft_release(NULL, "f", "good 1")),
		 "API key owner");
	EXPECT(release("good 2"), OK);
	ck_assert_uint_eq(endpoint("f")->volume->size_mb, 5);
	EXPECT(undeploy(), OK);
	EXPECT(named(KIND(DELETE_KEY), NULL, "owner"), OK);
	ck_assert(list_for(NULL)->volumes[0]->key_deleted);
	EXPECT(owned_by("@admin", sim_draft_release(NULL, "f", "good 1")), OK);
	ck_assert_uint_eq(endpoint("f")->volume->owner, JSL_STATE_ADMIN);
	finish();
}
END_TEST

/* An adopted volume has no deleted version, whose reservation would also keep the name.
 */
START_TEST(a_volume_alone_reserves_its_name)
{
	begin_with_disks();
	set_hosting("other", true);
	DISK(HOME)->dirs[DISK(HOME)->n_dirs++] = (struct dir){7, 8, 10, "f"};
	PASS(100);
	EXPECT(adopt_for("owner"), OK);
	EXPECT(sim_draft_release("other", "f", "good 1"), FORBIDDEN);
	EXPECT(named(KIND(DELETE_KEY), NULL, "owner"), OK);
	EXPECT(mount_as("other", "f"), FORBIDDEN);
	EXPECT(delete_volume(NULL), OK);
	EXPECT(mount_as("other", "f"), OK);
	ck_assert(record("f")->id != 7 && state()->owners.n == 2);
	finish();
}
END_TEST

static struct sim_draft *protect(const char *hash)
{
	struct sim_draft *d = only_settings("owner", "f");

	JSL_STORE_SET(&d->request, password_hash, sim_text(hash));
	return d;
}

START_TEST(the_password_stays_while_the_volume_reserves_the_name)
{
	begin_with_volume();
	EXPECT(protect("hash"), OK);
	EXPECT(undeploy(), OK);
	restart_all();
	PASS(5000);
	ck_assert(list_for("owner")->volumes[0]->volume->has_password_hash);
	EXPECT(release("broken 1"), DOES_NOT_START);
	EXPECT(release("good 2"), OK);
	ck_assert(jsl_store_same(endpoint("f")->password_hash, sim_text("hash")));
	EXPECT(protect(""), OK);
	EXPECT(release("good 3"), OK);
	EXPECT(undeploy(), OK);
	EXPECT(release("good 4"), OK);
	ck_assert(!endpoint("f")->has_password_hash);
	EXPECT(protect("next"), OK);
	EXPECT(undeploy(), OK);
	EXPECT(owned_by("@admin", forced(sim_draft_release(NULL, "f", "good 5"))), OK);
	ck_assert(jsl_store_same(endpoint("f")->password_hash, sim_text("next")));
	EXPECT(undeploy(), OK);
	EXPECT(delete_volume(NULL), OK);
	EXPECT(mount_as(NULL, "f"), OK);
	ck_assert(!endpoint("f")->has_password_hash);
	finish();
}
END_TEST

/* ---- disks ---- */

START_TEST(deleting_the_volume_of_a_lost_disk_frees_name_and_quota)
{
	begin_with_volume();
	set_quota("owner", 1024);
	sim_crash(NODE(HOME));
	PASS(10000);
	EXPECT(undeploy(), OK);
	EXPECT(delete_volume("owner"), OK);
	EXPECT(mount_as("owner", "f"), OK);
	ck_assert_uint_eq(state()->volumes.n, 2);
	sim_start(NODE(HOME));
	PASS(5000);
	ck_assert(state()->volumes.n == 1 && DISK(HOME)->n_dirs == 0);
	DISK(2)->id = 202; /* the directory is now on another disk */
	PASS(100);
	EXPECT(undeploy(), OK);
	EXPECT(delete_volume("owner"), OK);
	EXPECT(delete_volume("owner"), OK);
	ck_assert_uint_eq(state()->volumes.n, 1);
	EXPECT(delete_volume(NULL), OK);
	ck_assert_uint_eq(state()->volumes.n, 0);
	finish();
}
END_TEST

START_TEST(a_record_follows_its_disk_but_not_while_two_workers_have_it)
{
	uint64_t other;

	begin_with_volume();
	other = sim_leader()->id == 1 ? 2 : 1;
	*DISK(other) = *DISK(HOME);
	DISK(other)->keeps_id = true;
	PASS(5000);
	ck_assert_uint_eq(records_at(other)->duplicate, HOME);
	ck_assert_uint_eq(records_at(HOME)->duplicate, other);
	ck_assert_uint_eq(record("f")->worker, HOME);
	UNAVAILABLE(release("good 2"), "current data is on worker 4");
	sim_crash(NODE(HOME));
	PASS(10000);
	ck_assert(!records_at(other)->has_duplicate);
	ck_assert_uint_eq(endpoint("f")->volume->worker, other);
	EXPECT(release("good 2"), OK);
	finish();
}
END_TEST

START_TEST(a_new_leader_waits_for_all_reports)
{
	uint64_t other;

	begin_with_volume();
	other = sim_leader()->id == 1 ? 2 : 1;
	*DISK(other) = *DISK(HOME);
	DISK(other)->keeps_id = true;
	PASS(100);
	sim_crash(sim_leader());
	sim_crash(NODE(HOME));
	while (sim_leader() == NULL || sim_leader()->store->session.number == 0)
		PASS(100);
	PASS(1500);
	ck_assert_uint_eq(record("f")->worker, HOME);
	PASS(5000);
	ck_assert_uint_eq(record("f")->worker, other);
	finish();
}
END_TEST

/* Returns the worker with the clone. Its id is lower than that of the original. */
static uint64_t begin_with_clone(void)
{
	uint64_t other;

	begin_with_volume();
	other = sim_leader()->id == 1 ? 2 : 1;
	*DISK(other) = *DISK(HOME);
	PASS(1000);
	return other;
}

static const char *id_of_old_copy(char ret_id[17])
{
	const Store__VolumeView *view = list_for(NULL)->volumes[1];

	ck_assert(view->is_old_copy && view->current_worker == record("f")->worker);
	snprintf(ret_id, 17, "%016" PRIx64, jsl_copy_id(view->volume));
	return ret_id;
}

static struct sim_draft *adopt_instead(const char *name)
{
	struct sim_draft *d = on_volume(KIND(ADOPT_VOLUME), NULL, name);

	JSL_STORE_SET(&d->rpc, accept_loss, true);
	return d;
}

START_TEST(a_clone_that_was_seen_never_gets_the_volume)
{
	struct sim_node *clone = NODE(begin_with_clone());
	char id[17];

	sim_crash(NODE(HOME));
	for (int round = 0; round < 6; round++) {
		struct sim_node *victim = round % 2 == 0 ? clone : sim_leader();

		sim_crash(victim);
		PASS(round * 1000);
		sim_start(victim);
		PASS(10000);
		ck_assert_uint_eq(record("f")->worker, HOME);
	}
	sim_start(NODE(HOME));
	PASS(5000);
	EXPECT(release("good 2"), OK);
	expect_text(WARNING(VOLUME_OLD_COPY), "the current data is on worker 4");
	EXPECT(on_volume(KIND(DELETE_VOLUME), NULL, id_of_old_copy(id)), OK);
	PASS(1000);
	ck_assert(DISK(clone->id)->n_dirs == 0 && DISK(HOME)->n_dirs == 1);
	ck_assert_str_eq(WARNING(VOLUME_OLD_COPY), "");
	finish();
}
END_TEST

START_TEST(an_administrator_can_choose_the_old_copy_and_loses_nothing)
{
	uint64_t clone = begin_with_clone(), revision = endpoint("f")->revision;
	Store__Command c = STORE__COMMAND__INIT;
	char id[17];

	(void)id_of_old_copy(id);
	CONFLICT(adopt_for(NULL), "export FILE");
	CONFLICT(adopt_instead("f"), id);
	CONFLICT(on_volume(KIND(ADOPT_VOLUME), NULL, id), "adopt --accept-loss");
	EXPECT(adopt_instead(id), OK);
	PASS(1000);
	ck_assert(endpoint("f")->volume->worker == clone &&
		  endpoint("f")->revision > revision);
	ck_assert(records_at(HOME)->n_of == 0 && DISK(HOME)->n_dirs == 1);
	CONFLICT(adopt_instead(id), "not unclaimed");
	EXPECT(adopt_instead(id_of_old_copy(id)), OK);
	ck_assert_uint_eq(record("f")->worker, HOME);
	/* The deletion of that copy overtakes its adoption. */
	c.kind = JSL_STORE_COMMAND(ADOPT_COPY);
	c.volume = jsl_store_copy(&list_for(NULL)->volumes[1]->volume->base);
	ck_assert_int_eq(apply_late(&c), CODE(OK));
	EXPECT(on_volume(KIND(DELETE_VOLUME), NULL, id_of_old_copy(id)), OK);
	ck_assert_int_eq(apply_late(&c), CODE(SUPERSEDED));
	jsl_store_release(c.volume);
	finish();
}
END_TEST

START_TEST(one_of_two_empty_clones_keeps_the_disk)
{
	begin_with_disks();
	*DISK(2) = *DISK(1);
	PASS(1000);
	ck_assert(DISK(1)->id == 101 && DISK(2)->id != 101);
	finish();
}
END_TEST

START_TEST(a_worker_with_another_disk_is_asked_for_its_mount)
{
	begin_with_volume();
	*DISK(HOME) = (struct disk){.id = 204};
	PASS(1000);
	expect_text(WARNING(VOLUME_UNAVAILABLE), "First check that its disk is mounted");
	DISK(HOME)->dirs[DISK(HOME)->n_dirs++] = (struct dir){7, 8, 10, "f"};
	PASS(100);
	CONFLICT(adopt_for("owner"), "volume 0000000000000007 export");
	finish();
}
END_TEST

START_TEST(only_administrators_see_adopt_and_delete_unclaimed_volumes)
{
	uint64_t revision;

	begin_with_disks();
	EXPECT(release("good 10"), OK);
	revision = endpoint("f")->revision;
	DISK(HOME)->dirs[DISK(HOME)->n_dirs++] = (struct dir){7, 8, 10, "f"};
	DISK(HOME)->dirs[DISK(HOME)->n_dirs++] = (struct dir){5, 6, 10, "f"};
	PASS(100);
	ck_assert(list_for(NULL)->volumes[1]->is_unclaimed);
	ck_assert_uint_eq(list_for("owner")->n_volumes, 0);
	EXPECT(adopt_for("owner"), AMBIGUOUS);
	EXPECT(on_volume(KIND(DELETE_VOLUME), NULL, "0000000000000005"), OK);
	PASS(500);
	ck_assert(DISK(HOME)->n_dirs == 1 && state()->volumes.n == 0);
	EXPECT(on_volume(KIND(ADOPT_VOLUME), "owner", "f"), FORBIDDEN);
	CONFLICT(adopt_for(NULL), "another owner");
	EXPECT(adopt_for("nobody"), NOT_FOUND);
	EXPECT(adopt_for("owner"), OK);
	ck_assert_uint_eq(endpoint("f")->volume->generation, 8);
	ck_assert_uint_gt(endpoint("f")->revision, revision);
	CONFLICT(adopt_for("owner"), "not unclaimed");
	finish();
}
END_TEST

START_TEST(a_restore_keeps_attached_records_and_deletes_no_data)
{
	jsl_autounref struct jsl_blob *snapshot = NULL;
	struct jsl_restored restored;
	struct jsl_state st;
	int code;

	begin_with_volume();
	launch(at("/data", sim_draft_release("owner", "g", "good 1000")), &code);
	ck_assert_uint_eq(state()->volumes.n, 2);
	snapshot = jsl_state_save(state());
	ck_assert_int_eq(jsl_store_restore(jsl_store_bytes(snapshot), 1, 1, &restored),
			 0);
	ck_assert_int_eq(jsl_state_init(&st, 2), 0);
	ck_assert_int_eq(jsl_state_load(&st, jsl_store_bytes(restored.snapshot)), 0);
	jsl_state_check(&st);
	ck_assert_uint_eq(st.volumes.n, 1);
	ck_assert_uint_eq(jsl_state_volume_of(&st, "f")->generation,
			  record("f")->generation);
	jsl_state_deinit(&st);
	jsl_blob_unref(restored.snapshot);
	PASS(1000);
	jsl_catalog_event(sim_catalog(NODE(HOME)), 0, JSL_SERVICE_NEW_HISTORY);
	ck_assert_ptr_null(records_at(HOME));
	finish();
}
END_TEST

START_TEST(an_accepted_loss_leaves_a_pending_volume_for_adoption)
{
	int code;

	begin_with_disks();
	launch(at("/data", release("good 5000")), &code);
	for (size_t i = 0; i < VOTERS; i++)
		sim.nodes[i].accepts_loss = true;
	restart_all();
	PASS(5000);
	ck_assert(state()->volumes.n == 0 && list_for(NULL)->volumes[0]->is_unclaimed);
	finish();
}
END_TEST

/* ---- moves ---- */

#define SNAPSHOT "0123abcd"

static struct sim_draft *move_to(uint64_t worker)
{
	struct sim_draft *d = on_volume(KIND(MOVE_VOLUME), "owner", "f");

	JSL_STORE_SET(&d->rpc, worker, worker);
	return d;
}

static struct sim_draft *recover_as(const char *key)
{
	struct sim_draft *d = on_volume(KIND(RECOVER_VOLUME), key, "f");

	d->rpc.snapshot = (char *)SNAPSHOT;
	return d;
}

static void begin_with_repository(void)
{
	begin_with_volume();
	DISK(1)->repository = DISK(2)->repository = DISK(HOME)->repository = 7;
	PASS(100);
}

/* Moves from the home worker then go through the repository. */
static void downgrade_home(void)
{
	sim_crash(NODE(HOME));
	NODE(HOME)->omits_format = true;
	sim_start(NODE(HOME));
	PASS(10000);
}

static void begin_with_arrival(void)
{
	begin_with_repository();
	downgrade_home();
	EXPECT(move_to(2), OK);
	DISK(HOME)->move_snapshot = SNAPSHOT;
	PASS(500);
	ck_assert_uint_eq(DISK(2)->n_dirs, 1);
}

START_TEST(a_move_needs_a_usable_target_that_keeps_the_snapshots)
{
	begin_with_volume();
	DISK(1)->repository = DISK(HOME)->repository = 7;
	DISK(2)->repository = 8;
	DISK(HOME)->used_bytes = GB(2);
	PASS(100);
	CONFLICT(move_to(2), "the same volumes { repository }");
	CONFLICT(move_to(1), "has only 3072 MB free");
	CONFLICT(move_to(3), "takes no volumes");
	CONFLICT(move_to(HOME), "already on worker");
	DISK(HOME)->repository = 0;
	downgrade_home();
	CONFLICT(move_to(2), "upgrade these workers");
	ck_assert_ptr_null(record("f")->move);
	finish();
}
END_TEST

START_TEST(a_source_serves_until_the_target_has_caught_up)
{
	Store__Command c = STORE__COMMAND__INIT;
	uint64_t generation, revision;

	begin_with_volume();
	generation = record("f")->generation;
	revision = endpoint("f")->revision;
	DISK(HOME)->move_problem = "of an earlier move";
	EXPECT(move_to(2), OK);
	PASS(40000);
	ck_assert(DISK(2)->n_dirs == 1 && record("f")->generation == generation);
	ck_assert(record("f")->move != NULL && !jsl_volume_is_stopped(record("f")));
	CONFLICT(release("good 10"), "being moved");
	c.kind = STORE__COMMAND__KIND__FINISH_MOVE;
	c.volume = (Store__Volume *)record("f");
	ck_assert_int_eq(apply_late(&c), CODE(SUPERSEDED));
	DISK(2)->is_caught_up = true;
	PASS(500);
	ck_assert(jsl_volume_is_stopped(endpoint("f")->volume));
	ck_assert_uint_ne(DISK(HOME)->dirs[0].generation, generation);
	DISK(2)->has_arrived = true;
	PASS(500);
	ck_assert_uint_eq(endpoint("f")->volume->worker, 2);
	ck_assert_uint_eq(endpoint("f")->revision, revision + 1); /* V7 relies on that */
	ck_assert(DISK(HOME)->n_dirs == 0 && DISK(2)->n_dirs == 1);
	finish();
}
END_TEST

START_TEST(a_move_back_waits_until_the_former_directory_is_gone)
{
	int code;

	begin_with_volume();
	DISK(2)->is_caught_up = true;
	EXPECT(move_to(2), OK);
	PASS(500);
	DISK(HOME)->is_stuck = DISK(2)->has_arrived = true;
	PASS(500);
	ck_assert(record("f")->worker == 2 && DISK(HOME)->n_dirs == 1);
	CONFLICT(move_to(HOME), "is still deleting");
	launch(move_to(HOME), &code);
	ck_assert_int_eq(code, PENDING);
	DISK(HOME)->is_stuck = false;
	PASS(500);
	ck_assert_int_eq(code, CODE(OK));
	ck_assert_uint_eq(record("f")->move->worker, HOME);
	finish();
}
END_TEST

START_TEST(a_stream_that_fails_in_either_phase_leaves_the_source)
{
	begin_with_volume();
	EXPECT(move_to(2), OK);
	DISK(HOME)->move_id = jsl_volume_move_id(record("f"));
	DISK(HOME)->move_problem = "no room";
	PASS(500);
	ck_assert_str_eq(record("f")->move_problem, "worker 4: no room");
	DISK(2)->is_caught_up = true;
	EXPECT(move_to(2), OK);
	PASS(500);
	ck_assert(jsl_volume_is_stopped(record("f")));
	DISK(2)->move_problem = "damaged";
	PASS(500);
	ck_assert_str_eq(record("f")->move_problem, "worker 2: damaged");
	ck_assert(record("f")->worker == HOME && DISK(2)->n_dirs == 0);
	ck_assert_uint_eq(DISK(HOME)->dirs[0].generation, record("f")->generation);
	finish();
}
END_TEST

START_TEST(a_move_waits_for_the_seal_and_then_for_the_data)
{
	uint64_t revision;

	begin_with_repository();
	downgrade_home();
	revision = endpoint("f")->revision;
	DISK(HOME)->is_stuck = true;
	DISK(HOME)->move_snapshot = SNAPSHOT; /* as of an earlier move */
	EXPECT(move_to(2), OK);
	PASS(500);
	ck_assert_ptr_null(record("f")->move->snapshot);
	CONFLICT(release("good 10"), "being moved");
	DISK(HOME)->is_stuck = false;
	PASS(500);
	ck_assert_str_eq(record("f")->move->snapshot, SNAPSHOT);
	ck_assert_uint_eq(list_for(NULL)->n_volumes, 1);
	DISK(2)->has_arrived = true;
	PASS(500);
	ck_assert(endpoint("f")->volume->worker == 2 &&
		  endpoint("f")->revision > revision);
	ck_assert(DISK(HOME)->n_dirs == 0 && DISK(2)->n_dirs == 1);
	finish();
}
END_TEST

START_TEST(a_failed_move_leaves_the_source_and_refuses_its_late_commands)
{
	Store__Command c = STORE__COMMAND__INIT;
	jsl_autorelease Store__Volume *earlier = NULL;

	begin_with_arrival();
	earlier = jsl_store_copy(&record("f")->base);
	DISK(2)->move_problem = "no route";
	PASS(500);
	ck_assert_str_eq(record("f")->move_problem, "worker 2: no route");
	ck_assert(record("f")->worker == HOME && DISK(2)->n_dirs == 0);
	ck_assert_uint_eq(DISK(HOME)->dirs[0].generation, record("f")->generation);
	EXPECT(move_to(1), OK);
	PASS(500);
	c.kind = STORE__COMMAND__KIND__FINISH_MOVE;
	c.volume = earlier;
	ck_assert_int_eq(apply_late(&c), CODE(SUPERSEDED));
	finish();
}
END_TEST

START_TEST(only_a_lost_volume_is_recovered_and_its_old_copy_stays)
{
	const Store__RpcReply *list;
	char id[17];

	begin_with_repository();
	CONFLICT(recover_as(NULL), "is not lost");
	sim_crash(NODE(HOME));
	PASS(5000);
	EXPECT(recover_as("owner"), FORBIDDEN);
	DISK(2)->has_arrived = true;
	EXPECT(recover_as(NULL), OK);
	sim_start(NODE(HOME));
	PASS(5000);
	list = list_for(NULL);
	ck_assert(list->volumes[0]->volume->worker == 2 && list->volumes[1]->is_old_copy);
	snprintf(id, sizeof(id), "%016" PRIx64, list->volumes[1]->volume->generation);
	CONFLICT(move_to(HOME), "old copy");
	EXPECT(on_volume(KIND(DELETE_VOLUME), NULL, id), OK);
	PASS(500);
	ck_assert(DISK(HOME)->n_dirs == 0 && DISK(2)->n_dirs == 1);
	finish();
}
END_TEST

START_TEST(the_volumes_of_a_lost_worker_spread_over_the_others)
{
	struct sim_draft *second;

	begin_with_repository();
	EXPECT(mount_as("owner", "g"), OK);
	sim_crash(NODE(HOME));
	PASS(5000);
	EXPECT(recover_as(NULL), OK);
	second = recover_as(NULL);
	second->rpc.name = (char *)"g";
	EXPECT(second, OK);
	ck_assert(record("f")->move->worker == 2 && record("g")->move->worker == 1);
	finish();
}
END_TEST

static struct sim_draft *start_empty(void)
{
	struct sim_draft *d = on_volume(KIND(RECOVER_VOLUME), NULL, "f");

	JSL_STORE_SET(&d->rpc, empty, true);
	return d;
}

START_TEST(a_lost_volume_starts_empty_on_a_worker_that_can)
{
	struct sim_draft *d;

	begin_with_volume();
	CONFLICT(start_empty(), "is not lost");
	sim_crash(NODE(HOME));
	sim_crash(NODE(2));
	NODE(2)->omits_format = true;
	sim_start(NODE(2));
	PASS(10000);
	d = start_empty();
	JSL_STORE_SET(&d->rpc, worker, 2);
	CONFLICT(d, "needs version 0.6");
	EXPECT(start_empty(), OK);
	ck_assert_str_eq(record("f")->move->snapshot, JSL_SNAPSHOT_EMPTY);
	DISK(1)->has_arrived = true;
	PASS(500);
	ck_assert(record("f")->worker == 1 && record("f")->move == NULL);
	finish();
}
END_TEST

START_TEST(nothing_new_is_stored_while_a_voter_runs_0_5)
{
	sim_init(1);
	sim.format = JSL_STORE_FORMAT_0_5;
	start();
	make_key("owner", 10);
	set_hosting("owner", true);
	sim.has_hosts = true;
	add_disks();
	EXPECT(mount_as("owner", "f"), OK);
	EXPECT(protect("hash"), OK);
	EXPECT(undeploy(), OK);
	ck_assert(!record("f")->has_password_hash);
	CONFLICT(move_to(2), "all voters to version 0.6");
	expect_refusal(start_empty(), CODE(UPGRADING), "0.6 on all voters");
	expect_refusal(adopt_instead("f"), CODE(UPGRADING), "0.6 on all voters");
	finish();
}
END_TEST

START_TEST(workers_that_share_a_repository_compare_its_password)
{
	begin_with_repository();
	DISK(HOME)->password = DISK(1)->password = 5;
	PASS(1000);
	ck_assert_str_eq(WARNING(SNAPSHOT_PASSWORD), "");
	DISK(2)->password = 6;
	PASS(1000);
	expect_text(WARNING(SNAPSHOT_PASSWORD),
		    "Worker 2 cannot restore the snapshots that worker 4 takes");
	DISK(2)->repository = 8;
	PASS(1000);
	ck_assert_str_eq(WARNING(SNAPSHOT_PASSWORD), "");
	finish();
}
END_TEST

START_TEST(a_restore_of_the_store_ends_a_move)
{
	jsl_autounref struct jsl_blob *snapshot = NULL;
	struct jsl_restored restored;
	struct jsl_state st;

	begin_with_arrival();
	snapshot = jsl_state_save(state());
	ck_assert_int_eq(jsl_store_restore(jsl_store_bytes(snapshot), 1, 1, &restored),
			 0);
	ck_assert_int_eq(jsl_state_init(&st, 2), 0);
	ck_assert_int_eq(jsl_state_load(&st, jsl_store_bytes(restored.snapshot)), 0);
	ck_assert_ptr_null(jsl_state_volume_of(&st, "f")->move);
	jsl_state_deinit(&st);
	jsl_blob_unref(restored.snapshot);
	finish();
}
END_TEST

START_TEST(an_accepted_loss_ends_a_move_and_keeps_both_directories)
{
	begin_with_arrival();
	for (size_t i = 0; i < VOTERS; i++)
		sim.nodes[i].accepts_loss = true;
	restart_all();
	PASS(5000);
	ck_assert_ptr_null(record("f")->move);
	ck_assert(DISK(HOME)->n_dirs == 1 && DISK(2)->n_dirs == 1);
	finish();
}
END_TEST

START_TEST(only_a_volume_with_such_a_path_keeps_the_form_of_docker)
{
	begin_with_disks();
	EXPECT(release("good 10"), OK);
	expect_refusal(at("./data:/data", patch()), CODE(BAD_REQUEST), "such as /data");
	DISK(HOME)->path = "data:/data";
	DISK(HOME)->dirs[DISK(HOME)->n_dirs++] = (struct dir){7, 8, 10, "f"};
	PASS(100);
	EXPECT(adopt_for("owner"), OK);
	EXPECT(release("good 20"), OK);
	EXPECT(at("./data:/data", release("good 30")), OK);
	EXPECT(at("/data:ro", patch()), BAD_REQUEST);
	finish();
}
END_TEST

SUITE_MAIN("volumes", a_deployment_creates_the_volume_and_runs_only_there,
	   placement_prefers_space_that_is_not_promised,
	   a_failed_first_deployment_leaves_nothing_behind,
	   only_a_new_path_restarts_the_function,
	   the_reply_waits_until_the_undo_is_cleared,
	   without_the_worker_there_is_no_trial,
	   an_older_gateway_gets_no_function_with_a_volume,
	   a_volume_rules_out_other_ways_to_run, other_ways_to_run_rule_out_a_volume,
	   the_voters_check_again, a_job_or_a_program_does_not_overtake_a_volume,
	   the_quota_bounds_the_sum_of_the_sizes,
	   a_volume_outlives_its_function_and_its_key, a_volume_alone_reserves_its_name,
	   deleting_the_volume_of_a_lost_disk_frees_name_and_quota,
	   the_password_stays_while_the_volume_reserves_the_name,
	   a_record_follows_its_disk_but_not_while_two_workers_have_it,
	   a_new_leader_waits_for_all_reports,
	   a_clone_that_was_seen_never_gets_the_volume,
	   an_administrator_can_choose_the_old_copy_and_loses_nothing,
	   one_of_two_empty_clones_keeps_the_disk,
	   a_worker_with_another_disk_is_asked_for_its_mount,
	   only_administrators_see_adopt_and_delete_unclaimed_volumes,
	   a_restore_keeps_attached_records_and_deletes_no_data,
	   an_accepted_loss_leaves_a_pending_volume_for_adoption,
	   a_move_needs_a_usable_target_that_keeps_the_snapshots,
	   a_source_serves_until_the_target_has_caught_up,
	   a_move_back_waits_until_the_former_directory_is_gone,
	   a_stream_that_fails_in_either_phase_leaves_the_source,
	   a_move_waits_for_the_seal_and_then_for_the_data,
	   a_failed_move_leaves_the_source_and_refuses_its_late_commands,
	   only_a_lost_volume_is_recovered_and_its_old_copy_stays,
	   the_volumes_of_a_lost_worker_spread_over_the_others,
	   a_lost_volume_starts_empty_on_a_worker_that_can,
	   nothing_new_is_stored_while_a_voter_runs_0_5,
	   workers_that_share_a_repository_compare_its_password,
	   a_restore_of_the_store_ends_a_move,
	   an_accepted_loss_ends_a_move_and_keeps_both_directories,
	   only_a_volume_with_such_a_path_keeps_the_form_of_docker)

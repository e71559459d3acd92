/* SPDX-License-Identifier: BSD-2-Clause */
/* The store's side of machines (M1, M2 and M4 to M6). */

#include "../sim/store/volume_steps.h"
#include "app/store/model/machines.h"

#define STATE(name) JSL_MACHINE_STATE(name)

/* ---- the next change of the voters ---- */

/*
 * Each machine is a letter: v is a voter, c could be one, and w is another worker. A
 * suffix marks it as the leader (*), down (-), busy (+), drained (d), being removed (r)
 * or lost (l). The ids count from 1.
 */
static size_t parse(const char *text, struct jsl_machine_facts *facts)
{
	size_t n = 0;

	for (; *text != '\0'; text++) {
		struct jsl_machine_facts *m = &facts[n > 0 ? n - 1 : 0];

		switch (*text) {
		case ' ': break;
		case '*': m->leads = true; break;
		case '-': m->is_up = false; break;
		case '+': m->has_work = true; break;
		case 'd': m->state = STATE(DRAINED); break;
		case 'r': m->state = STATE(REMOVING); break;
		case 'l': m->state = STATE(LOST); break;
		default:
			facts[n] = (struct jsl_machine_facts){.id = n + 1,
							      .state = STATE(ACTIVE),
							      .is_managed = *text != 'w',
							      .is_up = true,
							      .votes = *text == 'v'};
			n++;
		}
	}
	return n;
}

static const struct story {
	const char *machines;
	uint32_t wanted_voters;
	struct jsl_machine_step step;
} stories[] = {
	{"v* c", 3, {JSL_MACHINE_WAIT, 0}},
	{"v* c c- cd w", 3, {JSL_MACHINE_WAIT, 0}},
	{"v* c c", 3, {JSL_MACHINE_ADD_VOTER, 3}},
	{"v c v*", 3, {JSL_MACHINE_ADD_VOTER, 2}},
	{"v v v* c", 3, {JSL_MACHINE_SETTLE, 0}},
	{"v c v*", 0, {JSL_MACHINE_WAIT, 0}},
	{"v v v*d", 0, {JSL_MACHINE_LEAD, 2}},
	{"v vd v*d", 0, {JSL_MACHINE_LEAD, 1}},
	{"v*d c", 0, {JSL_MACHINE_WAIT, 0}},
	{"vr+ v v* c", 3, {JSL_MACHINE_WAIT, 0}},
	{"vr v v* c", 3, {JSL_MACHINE_REMOVE_VOTER, 1}},
	{"vl-+ v v* c", 3, {JSL_MACHINE_REMOVE_VOTER, 1}},
	{"cr v v* c", 3, {JSL_MACHINE_ADD_VOTER, 4}},
	{"cr v v*", 3, {JSL_MACHINE_FINISH, 1}},
	{"v*r c", 3, {JSL_MACHINE_ADD_VOTER, 2}},
	{"v*r c-", 3, {JSL_MACHINE_WAIT, 0}},
};

START_TEST(the_voters_change_one_safe_step_at_a_time)
{
	for (size_t i = 0; i < JSL_COUNT(stories); i++) {
		const struct story *s = &stories[i];
		struct jsl_machine_facts facts[8];
		size_t n = parse(s->machines, facts);
		struct jsl_machine_step step =
			jsl_machines_next_step(facts, n, s->wanted_voters);

		ck_assert_msg(step.action == s->step.action && step.id == s->step.id,
			      "'%s' gives the action %d for machine %d", s->machines,
			      (int)step.action, (int)step.id);
	}
}
END_TEST

/* ---- invitations ---- */

static const Store__Machines *machines(void)
{
	return state()->machines;
}

static void report_revision(uint32_t revision)
{
	Store__MachineReport r = STORE__MACHINE_REPORT__INIT;

	r.version = r.address = (char *)"any";
	r.is_worker = true;
	JSL_STORE_SET(&r, revision, revision);
	jsl_store_set_machine(NODE(HOME)->store, &r);
	sim_arm(NODE(HOME));
	PASS(100);
}

static void listen_for_invitations(void)
{
	report_revision(UINT32_MAX);
}

static struct sim_draft *on_invitation(Store__RpcRequest__Kind kind, uint32_t id)
{
	struct sim_draft *d = sim_draft(kind, NULL);
	static Store__Invitation i = STORE__INVITATION__INIT;

	i.id = id;
	i.key = sim_text("sixteen letters.");
	d->rpc.invitation = &i;
	JSL_STORE_SET(&d->rpc, worker, HOME);
	return d;
}

static void invite(uint32_t id)
{
	EXPECT(on_invitation(KIND(INVITE), id), OK);
}

/* Returns the id that the machine @name then has, or 0. */
static uint64_t claim_as(const char *name, uint32_t invitation)
{
	Store__Claim c = STORE__CLAIM__INIT;
	const Store__Machine *m;

	c.invitation = invitation;
	c.claimant = sim_text(name);
	c.address = (char *)"10.0.0.1:8010";
	jsl_store_claim(NODE(HOME)->store, &c);
	sim_arm(NODE(HOME));
	PASS(500);
	m = jsl_machine_of_claimant(machines(), c.claimant);
	return m != NULL ? m->id : 0;
}

static void begin_with_invitation(void)
{
	begin_with_disks();
	listen_for_invitations();
	ck_assert_ptr_null(machines());
	invite(1);
}

START_TEST(an_invitation_belongs_to_the_first_claimant)
{
	uint64_t id;

	begin_with_invitation();
	ck_assert_uint_eq(jsl_catalog_machines(sim_catalog(NODE(HOME)))->n_invitations,
			  1);
	ck_assert_uint_eq(jsl_catalog_machines(sim_catalog(GATEWAY))->n_invitations, 0);
	id = claim_as("ann", 1);
	ck_assert_uint_gt(id, PEERS);
	restart_all();
	PASS(3000);
	ck_assert_uint_eq(claim_as("bob", 1), 0);
	listen_for_invitations();
	invite(2);
	invite(3);
	ck_assert_uint_eq(claim_as("ann", 2), id);
	ck_assert_uint_eq(claim_as("bob", 3), id + 1);
	finish();
}
END_TEST

START_TEST(an_invitation_is_not_replaced)
{
	struct sim_draft *d;

	begin_with_invitation();
	invite(1);
	d = on_invitation(KIND(INVITE), 1);
	d->rpc.invitation->key = sim_text("a different key.");
	expect_refusal(d, CODE(MACHINE_CONFLICT), "already exists");
	finish();
}
END_TEST

START_TEST(an_invitation_can_be_revoked_before_its_host_listens)
{
	int code;

	begin_with_disks();
	report_revision(0);
	launch(on_invitation(KIND(INVITE), 1), &code);
	ck_assert_int_eq(code, PENDING);
	EXPECT(on_invitation(KIND(REVOKE_INVITATION), 1), OK);
	PASS(500);
	ck_assert_int_eq(code, CODE(MACHINE_CONFLICT));
	ck_assert_uint_eq(machines()->n_invitations, 0);
	finish();
}
END_TEST

START_TEST(an_invitation_lasts_an_hour)
{
	struct jsl_machines_draft d;
	uint64_t now_ms;

	begin_with_invitation();
	now_ms = sim_leader()->store->time.wall_ms;
	jsl_machines_draft(&d, machines(), now_ms + 3599000);
	ck_assert_uint_eq(d.all.n_invitations, 1);
	jsl_machines_draft(&d, machines(), now_ms + 3600000);
	ck_assert_uint_eq(d.all.n_invitations, 0);
	finish();
}
END_TEST

START_TEST(an_overtaken_change_is_dropped_and_a_restore_drops_the_records)
{
	jsl_autounref struct jsl_blob *snapshot = NULL;
	Store__Machines none = STORE__MACHINES__INIT;
	struct jsl_machines_draft d;
	struct jsl_restored restored;
	struct jsl_state st;

	begin_with_invitation();
	claim_as("ann", 1);
	jsl_machines_draft(&d, &none, 0);
	jsl_store__put_machines(sim_leader()->store, &d);
	sim_arm(sim_leader());
	PASS(500);
	ck_assert_uint_eq(machines()->n_of, 1);
	snapshot = jsl_state_save(state());
	ck_assert_int_eq(jsl_store_restore(jsl_store_bytes(snapshot), 1, 1, &restored),
			 0);
	ck_assert_int_eq(jsl_state_init(&st, 2), 0);
	ck_assert_int_eq(jsl_state_load(&st, jsl_store_bytes(restored.snapshot)), 0);
	ck_assert(st.machines->n_of == 0 && st.machines->n_invitations == 0);
	ck_assert_uint_eq(st.machines->last_peer, machines()->last_peer);
	jsl_state_deinit(&st);
	jsl_blob_unref(restored.snapshot);
	finish();
}
END_TEST

/* ---- drains and removals ---- */

static struct sim_draft *on_machine(Store__RpcRequest__Kind kind, uint64_t id)
{
	struct sim_draft *d = sim_draft(kind, NULL);

	JSL_STORE_SET(&d->rpc, worker, id);
	return d;
}

static struct sim_draft *lose(uint64_t id)
{
	struct sim_draft *d = on_machine(KIND(REMOVE_MACHINE), id);

	JSL_STORE_SET(&d->rpc, accept_loss, true);
	return d;
}

/* The simulated cluster announces the voters only to a store with files. */
static void announce_voters(void)
{
	const struct jsl_service_voters voters = {.n_voters = VOTERS,
						  .voters = {1, 2, 3}};

	jsl_store__machines_set_voters(sim_leader()->store, &voters);
}

static void expect_unchanged(struct sim_draft *d, const char *text)
{
	expect_refusal(d, CODE(MACHINE_CONFLICT), text);
	ck_assert_ptr_null(machines());
}

static void set_memory(uint64_t id, uint64_t memory_mb, uint64_t needed_mb)
{
	Store__MachineLoad load = STORE__MACHINE_LOAD__INIT;

	load.memory_mb = memory_mb;
	load.needed_mb = needed_mb;
	jsl_store_set_load(NODE(id)->store, &load);
	sim_arm(NODE(id));
	PASS(1100);
}

START_TEST(a_drain_needs_memory_and_disk_space_elsewhere)
{
	begin_with_volume();
	for (uint64_t id = 1; id <= PEERS; id++)
		set_memory(id, 400, id == HOME ? 301 : 300);
	expect_unchanged(on_machine(KIND(DRAIN_MACHINE), HOME), "only 300 MB to spare");
	set_memory(1, 401, 300);
	DISK(1)->free_bytes = DISK(2)->free_bytes = GB(1);
	DISK(HOME)->used_bytes = GB(1);
	PASS(100);
	expect_unchanged(on_machine(KIND(DRAIN_MACHINE), HOME),
			 "the volume f cannot move");
	finish();
}
END_TEST

START_TEST(a_voter_stays_while_the_majority_needs_it)
{
	begin_with_disks();
	announce_voters();
	sim_crash(NODE(1));
	PASS(10000);
	expect_unchanged(on_machine(KIND(REMOVE_MACHINE), 2), "majority needs its vote");
	finish();
}
END_TEST

START_TEST(only_a_machine_that_is_down_is_lost_and_its_volume_stays)
{
	begin_with_volume();
	announce_voters();
	expect_unchanged(lose(HOME), "it is not lost");
	sim_crash(NODE(HOME));
	PASS(10000);
	expect_unchanged(on_machine(KIND(REMOVE_MACHINE), HOME), "remove --lost");
	EXPECT(lose(HOME), OK);
	PASS(1000);
	ck_assert_int_eq(jsl_machine_find(machines(), HOME)->state, STATE(REMOVED));
	sim_start(NODE(HOME));
	PASS(5000);
	ck_assert(record("f")->worker == HOME && DISK(HOME)->n_dirs == 1);
	expect_refusal(on_machine(KIND(RESUME_MACHINE), HOME), CODE(MACHINE_CONFLICT),
		       "has been removed");
	finish();
}
END_TEST

SUITE_MAIN("machines", the_voters_change_one_safe_step_at_a_time,
	   an_invitation_belongs_to_the_first_claimant, an_invitation_is_not_replaced,
	   an_invitation_can_be_revoked_before_its_host_listens,
	   an_invitation_lasts_an_hour,
	   an_overtaken_change_is_dropped_and_a_restore_drops_the_records,
	   a_drain_needs_memory_and_disk_space_elsewhere,
	   a_voter_stays_while_the_majority_needs_it,
	   only_a_machine_that_is_down_is_lost_and_its_volume_stays)

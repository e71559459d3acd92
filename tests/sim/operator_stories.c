/* SPDX-License-Identifier: BSD-2-Clause */
/* Each story is one way in which an operator could lose accepted data, or service. */

#include "base/util.h"
#include "cluster/setters.h"
#include "operator_world.h"

#define OTHERS (BIT(WORKER) | BIT(GATEWAY))
#define THREE  (BIT(0) | BIT(1) | BIT(2))

static void found(uint32_t voters)
{
	op.voters = voters;
	act_configure(ALL_MACHINES, (struct config){.voters = voters});
	remedy_all();
}

static void run_load(uint64_t us)
{
	op.load_us = MS(50);
	act_wait(us);
	op.load_us = 0;
	act_wait(SECONDS(2));
}

static void add(int machine)
{
	act_start(BIT(machine));
	if (act_change(JSL_NODE_ADD_VOTER, machine) != JSL_NODE_CHANGE_DONE)
		fail("voter %d is not added", machine + 1);
}

static void grow_from_one(void)
{
	found(BIT(0));
	add(1);
	add(2);
	remedy_all();
	run_load(SECONDS(1));
}

static void cut_journal(int machine, size_t percent)
{
	struct directory *d = &op.machines[machine].dir;
	struct file *f = &d->journals[d->n_journals - 1];

	act_stop(BIT(machine));
	f->len = op.machines[machine].disk.offset * percent / 100;
	d->harmed = true;
	d->held = 0;
}

/* ---- changes of the voters ---- */

static bool has_three_voters(struct world *w)
{
	(void)w;
	return op.voters == THREE;
}

/* Returns when the list with voter 3 is committed. That voter does not count yet. */
static void begin_to_add_third(void)
{
	found(BIT(0));
	add(1);
	act_start(BIT(2));
	act_ask(JSL_NODE_ADD_VOTER, 2);
	if (!act_wait_for(SECONDS(30), has_three_voters))
		fail("voter 3 gets no vote");
}

static bool has_answer(struct world *w)
{
	(void)w;
	return op.answer != 0;
}

static void expect_end(enum jsl_node_change_end end)
{
	if (!act_wait_for(SECONDS(70), has_answer) || op.answer != end)
		fail("L40: the change ends with %d, not %d", (int)op.answer, (int)end);
}

static void added_voter_counts_at_once(void)
{
	begin_to_add_third();
	expect_end(JSL_NODE_CHANGE_DONE);
	act_wipe(BIT(0));
	expect_service(SECONDS(30));
}

static void next_leader_waits_for_added_voter(void)
{
	begin_to_add_third();
	weather_cut_power(THREE);
	expect_end(JSL_NODE_CHANGE_DONE);
	act_wipe(BIT(0));
	expect_service(SECONDS(30));
}

static void dead_new_voter_is_no_success(void)
{
	begin_to_add_third();
	act_stop(BIT(2));
	expect_end(JSL_NODE_CHANGE_UNSETTLED);
	act_ask(JSL_NODE_REMOVE_VOTER, 2);
	expect_end(JSL_NODE_CHANGE_DONE);
}

/* The removal leaves three voters, of which one has just lost its disk. */
static void removal_waits_for_recovering_voter(void)
{
	found(THREE | BIT(3));
	(void)act_change(JSL_NODE_LEAD, 0);
	remedy_all();
	act_wipe(BIT(2));
	act_start(BIT(2));
	act_ask(JSL_NODE_REMOVE_VOTER, 3);
	expect_end(JSL_NODE_CHANGE_DONE);
	act_wipe(BIT(0));
	expect_service(SECONDS(30));
}

static void dead_voters_can_be_removed(void)
{
	found(ALL_VOTERS);
	act_stop(BIT(0) | BIT(1));
	for (int i = 0; i < 2; i++) {
		act_ask(JSL_NODE_REMOVE_VOTER, i);
		expect_end(JSL_NODE_CHANGE_DONE);
	}
}

/* ---- one history ---- */

static void restart_first_voter_empty(void)
{
	act_wipe(BIT(0));
	weather_isolate(BIT(0));
	act_start(BIT(0));
}

static void expect_second_founder_to_stop(void)
{
	restart_first_voter_empty();
	run_load(SECONDS(2));
	weather_calm();
	expect_stop(0);
	remedy_all();
}

static void second_founder_stops(void)
{
	grow_from_one();
	expect_second_founder_to_stop();
}

static void second_founder_stops_without_a_leader(void)
{
	grow_from_one();
	add(3);
	act_stop(BIT(3));
	expect_second_founder_to_stop();
}

static void forgotten_voter_stops_no_new_cluster(void)
{
	found(BIT(0));
	add(1);
	act_stop(BIT(1));
	act_wipe(BIT(0));
	act_forget_cluster(BIT(0));
	remedy_all();
	act_start(BIT(1));
	run_load(SECONDS(10));
	expect_service(SECONDS(30));
}

static void second_founder_stops_beside_a_shut_journal(void)
{
	grow_from_one();
	act_stop(THREE);
	act_lose_majority();
	cut_journal(2, 50);
	act_start(BIT(1) | BIT(2));
	expect_second_founder_to_stop();
}

/* Voter 3 is behind, and voter 2 is down. So voter 1 must not count as caught up. */
static void unused_second_founder_starts_over(void)
{
	grow_from_one();
	weather_isolate(BIT(2));
	run_load(SECONDS(3));
	act_stop(BIT(1));
	restart_first_voter_empty();
	act_wait(SECONDS(2));
	weather_calm();
	act_wait(SECONDS(15));
	run_load(SECONDS(3));
	remedy_all();
}

/* It leads the first cluster in a lower epoch than it has led the second one. */
static void second_founder_leads_again(void)
{
	grow_from_one();
	restart_first_voter_empty();
	for (int i = 0; i < 6; i++) {
		act_wait(SECONDS(2));
		act_stop(BIT(0));
		act_start(BIT(0));
	}
	act_wait(SECONDS(2));
	weather_calm();
	act_wait(SECONDS(15));
	if (act_change(JSL_NODE_LEAD, 0) != JSL_NODE_CHANGE_DONE)
		fail("voter 1 does not become the leader");
	run_load(SECONDS(3));
	remedy_all();
}

static bool has_written_once(struct world *w)
{
	const struct disk *d = &op.machines[0].disk;

	(void)w;
	return d->batch == 1 && jsl_list_empty(&d->commands);
}

/* Both histories begin with an OPEN of epoch 1. */
static void second_founder_drops_its_open(void)
{
	grow_from_one();
	restart_first_voter_empty();
	(void)node_append(0);
	if (!act_wait_for(SECONDS(5), has_written_once))
		fail("voter 1 writes no entry");
	act_stop(BIT(0));
	weather_calm();
	act_wait(SECONDS(2));
	remedy_all();
	if (op.counts.stops != 0)
		fail("L26: a voter without a committed entry has stopped");
}

/* The empty voter 3 hears both, and may be elected. */
static void leader_mixes_no_histories(void)
{
	found(THREE);
	run_load(SECONDS(3));
	act_wipe(THREE);
	act_forget_cluster(THREE);
	found(THREE);
	run_load(SECONDS(1));
	act_stop(THREE);
	act_lose_majority();
	act_take_from_shelf(0);
	act_wipe(BIT(2));
	act_start(BIT(2));
	act_wait(SECONDS(1));
	act_start(THREE);
	run_load(SECONDS(10));
	remedy_all();
}

static void no_bootstrap_founds_nothing(void)
{
	grow_from_one();
	op.machines[0].config.no_bootstrap = true;
	restart_first_voter_empty();
	run_load(SECONDS(2));
	remedy_all();
}

/* ---- accepted losses ---- */

static void lose_two_of_three(void)
{
	found(THREE);
	run_load(SECONDS(1));
	act_stop(THREE);
	act_lose_majority();
	act_wipe(BIT(1) | BIT(2));
}

static void successors_wait_for_the_survivor(void)
{
	lose_two_of_three();
	act_start(BIT(1) | BIT(2));
	leases_forget_epochs();
	act_wait(SECONDS(3));
	act_accept_loss(BIT(1) | BIT(2));
	act_start(BIT(1) | BIT(2));
	run_load(SECONDS(3));
	weather_cut_power(BIT(1) | BIT(2));
	run_load(SECONDS(5));
	remedy_all();
}

static void successors_wait_beside_a_snapshot(void)
{
	op.limits.kept = 500;
	successors_wait_for_the_survivor();
}

/* The lost disks of the voters 2 and 3 have entries that the cluster gives up. */
static void give_up_entries(void)
{
	found(THREE);
	weather_isolate(BIT(0));
	run_load(SECONDS(3));
	act_stop(THREE);
	act_lose_majority();
	act_wipe(BIT(1) | BIT(2));
	act_accept_loss(BIT(1) | BIT(2));
	remedy_all();
	run_load(SECONDS(1));
}

static void expect_stop_of_lost_disk(void)
{
	act_take_from_shelf(1);
	act_start(BIT(1));
	expect_stop(1);
	remedy_all();
}

static void lost_disk_that_comes_back_stops(void)
{
	give_up_entries();
	expect_stop_of_lost_disk();
}

static void lost_disk_that_joins_by_gossip_stops(void)
{
	give_up_entries();
	add(3);
	act_configure(BIT(1), (struct config){.no_bootstrap = true});
	expect_stop_of_lost_disk();
}

static void lost_disk_of_readded_voter_stops(void)
{
	give_up_entries();
	act_stop(THREE); /* until then, the recovered voters store every record id */
	remedy_all();
	(void)act_change(JSL_NODE_REMOVE_VOTER, 1);
	add(1);
	run_load(SECONDS(1));
	expect_stop_of_lost_disk();
}

/* Voter 4 is removed, and still gets the journal. Its snapshot has entries that the
 * accepted loss gives up. */
static void removed_voter_builds_on_no_lost_entry(void)
{
	uint64_t kept = op.limits.kept;

	op.limits.kept = 500;
	found(THREE | BIT(3));
	(void)act_change(JSL_NODE_REMOVE_VOTER, 3);
	remedy_all();
	act_stop(BIT(0));
	run_load(SECONDS(3));
	act_stop(ALL_VOTERS);
	op.limits.kept = kept; /* the next leader sends entries, and no snapshot */
	act_lose_majority();
	act_wipe(BIT(1) | BIT(2));
	act_accept_loss(BIT(1) | BIT(2));
	remedy_all();
	run_load(SECONDS(6));
	act_start(BIT(3));
	expect_stop(3);
}

static bool has_long_lease(struct world *w)
{
	return world_leader(w) >= 0 && leases_last_us() >= SECONDS(4);
}

/* The leader has a long lease from the two disks that are lost. */
static void successors_wait_for_the_lease(void)
{
	uint32_t lost;

	found(THREE);
	op.w->slow = (struct world_slowness){.trip_us = SECONDS(3), .constant = true};
	if (!act_wait_for(SECONDS(300), has_long_lease)) {
		fail("the lease does not grow");
		return;
	}
	op.w->slow.trip_us = 0;
	act_wait(SECONDS(4));
	lost = THREE & ~BIT(world_leader(op.w) >= 0 ? world_leader(op.w) : 0);
	weather_isolate(lost);
	act_lose_majority();
	act_wipe(lost);
	act_accept_loss(lost);
	act_start(lost);
	act_wait(SECONDS(10));
	remedy_all();
}

/* ---- restores and formats ---- */

static void restore_waits_for_a_forgotten_voter(void)
{
	uint64_t state;

	found(THREE);
	state = op.main->of[op.main->last].state;
	run_load(SECONDS(1));
	act_stop(THREE);
	act_wipe(BIT(1) | BIT(2));
	act_forget_cluster(THREE);
	act_restore(2, state, 1);
	act_start(THREE);
	run_load(SECONDS(10));
	remedy_all();
}

/*
 * A limit of L27: the only voter of a changed list has the newer list, so it stops a
 * restored cluster of one voter. That cluster keeps its files, and loses nothing.
 */
static void forgotten_only_voter_stops_a_restored_one(void)
{
	uint64_t state;

	found(BIT(0));
	add(1);
	act_ask(JSL_NODE_REMOVE_VOTER, 0);
	expect_end(JSL_NODE_CHANGE_DONE);
	state = op.main->of[op.main->last].state;
	act_stop(ALL_MACHINES);
	act_wipe(BIT(0));
	act_forget_cluster(BIT(0));
	act_restore(0, state, 1);
	remedy_all();
	run_load(SECONDS(1));

	op.machines[0].must_yield = true;
	act_start(BIT(1));
	expect_stop(0);
	op.machines[0].must_yield = false;
	act_wipe(BIT(1));
	act_start(BIT(0));
	remedy_all();
}

static uint64_t common_format(void)
{
	int leader = world_leader(op.w);

	return leader < 0 ? 0
			  : jsl_journal_common_format(
				    jsl_cluster_journal(cluster_of(leader)));
}

static void new_format_needs_all_voters(void)
{
	found(THREE);
	for_each_in (i, THREE) {
		if (common_format() != 0)
			fail("L34: a format is common before voter %d knows it", i + 1);
		act_stop(BIT(i));
		op.machines[i].format = 1;
		remedy_all();
	}
	if (common_format() != 1)
		fail("L34: all voters know a format, and it is not common");
	for_each_in (i, THREE)
		jsl_cluster_require_format(cluster_of(i), 1);
	act_start(BIT(3));
	if (act_change(JSL_NODE_ADD_VOTER, 3) != JSL_NODE_CHANGE_TOO_OLD)
		fail("L34: a node with an older format is not refused");
}

/* ---- damage ---- */

static void cut_journal_does_not_count(void)
{
	found(THREE);
	act_stop(BIT(0));
	run_load(SECONDS(3));
	act_stop(THREE);
	cut_journal(1, 50);
	act_start(BIT(0) | BIT(1));
	run_load(SECONDS(3));
	remedy_all();
}

static void single_voter_notices_its_cut_journal(void)
{
	found(BIT(0));
	run_load(SECONDS(1));
	cut_journal(0, 95);
	act_start(BIT(0));
	run_load(SECONDS(3));
	act_lose_majority();
	remedy_all();
}

/* ---- L42, L43: a voter that cannot catch up ---- */

/* The highest of @voters misses so much that it needs a snapshot, and voter 1 leads. */
static int leave_behind(uint32_t voters)
{
	int last = count(voters) - 1;

	op.limits.kept = 500;
	found(voters);
	if (act_change(JSL_NODE_LEAD, 0) != JSL_NODE_CHANGE_DONE)
		fail("voter 1 does not lead");
	act_stop(BIT(last));
	run_load(SECONDS(5));
	return last;
}

/* From its next start on, the voter refuses every snapshot. */
static void start_small(int machine)
{
	uint64_t state = op.limits.state;

	op.limits.state = 1;
	act_start(BIT(machine));
	op.limits.state = state;
}

static uint64_t epoch_now(void)
{
	return jsl_cluster_leader(cluster_of(GATEWAY), op.w->now).epoch;
}

static void expect_leader(int machine)
{
	expect_service(SECONDS(2));
	if (world_leader(op.w) != machine)
		fail("L42: voter %d leads instead of voter %d", world_leader(op.w) + 1,
		     machine + 1);
}

static void stuck_voter_causes_few_snapshots(void)
{
	uint64_t epoch;

	start_small(leave_behind(THREE));
	epoch = epoch_now();
	op.counts.saves = 0;
	act_wait(SECONDS(120));
	if (epoch_now() != epoch || op.counts.saves > 6)
		fail("L43: the stuck voter causes elections, or %" PRIu64 " snapshots",
		     op.counts.saves);
}

static void stuck_voter_is_not_elected(void)
{
	uint64_t epoch;

	start_small(leave_behind(ALL_VOTERS));
	act_wait(SECONDS(3));
	epoch = epoch_now();
	act_stop(BIT(0));
	expect_leader(3);
	act_wait(SECONDS(1));
	if (epoch_now() != epoch + 1)
		fail("L42: the death of the leader causes several elections");
}

static void stuck_voter_returns_a_transfer(void)
{
	start_small(leave_behind(THREE));
	act_wait(SECONDS(3));
	(void)act_change(JSL_NODE_LEAD, 2);
	act_wait(SECONDS(1));
	expect_leader(1);
}

static void leader_is_removed_beside_a_stuck_voter(void)
{
	uint64_t epoch;

	start_small(leave_behind(ALL_VOTERS));
	act_wait(SECONDS(3));
	epoch = epoch_now();
	act_ask(JSL_NODE_REMOVE_VOTER, 0);
	act_wait(SECONDS(3));
	expect_leader(3);
	if (op.voters != (ALL_VOTERS & ~BIT(0)) || epoch_now() != epoch + 1)
		fail("L42: the leader hands over to the stuck voter");
}

/* The voters 2 and 3 reach only voter 5, so no other voter can be elected. */
static void lagging_voter_is_the_last_resort(void)
{
	int last = leave_behind(ALL_VOTERS);

	act_stop(BIT(0) | BIT(3));
	conn_cut(op.w, 1, 2, true);
	conn_cut(op.w, 2, 1, true);
	act_start(BIT(last));
	expect_service(SECONDS(10));
}

/* ---- slow machines ---- */

static void slow_syncs_let_a_leader_last(void)
{
	op.voters = THREE;
	op.w->slow = (struct world_slowness){.sync_us = MS(800), .constant = true};
	act_configure(ALL_MACHINES, (struct config){.voters = THREE});
	act_start(THREE | OTHERS);
	expect_service(SECONDS(300));
}

/* The second leader that is cut off asks the third one for a longer lease. Acks of the
 * short lease are on their way then. */
static void lease_grows_within_a_leadership(void)
{
	found(THREE);
	op.w->slow = (struct world_slowness){.trip_us = MS(250), .constant = true};
	for (int i = 0; i < 2 && world_leader(op.w) >= 0; i++) {
		int leader = world_leader(op.w);

		weather_isolate(BIT(leader));
		act_wait(SECONDS(5));
		weather_return(leader, SECONDS(3));
		act_wait(SECONDS(3));
	}
	if (leases_last_us() == MS(500))
		fail("R18: the lease does not grow");
}

#define STORY(name) {#name, name}

static const struct {
	const char *name;
	void (*run)(void);
} stories[] = {
	STORY(added_voter_counts_at_once),
	STORY(next_leader_waits_for_added_voter),
	STORY(dead_new_voter_is_no_success),
	STORY(removal_waits_for_recovering_voter),
	STORY(dead_voters_can_be_removed),
	STORY(second_founder_stops),
	STORY(second_founder_stops_without_a_leader),
	STORY(second_founder_stops_beside_a_shut_journal),
	STORY(forgotten_voter_stops_no_new_cluster),
	STORY(unused_second_founder_starts_over),
	STORY(second_founder_leads_again),
	STORY(second_founder_drops_its_open),
	STORY(leader_mixes_no_histories),
	STORY(no_bootstrap_founds_nothing),
	STORY(successors_wait_for_the_survivor),
	STORY(successors_wait_beside_a_snapshot),
	STORY(lost_disk_that_comes_back_stops),
	STORY(lost_disk_that_joins_by_gossip_stops),
	STORY(lost_disk_of_readded_voter_stops),
	STORY(removed_voter_builds_on_no_lost_entry),
	STORY(successors_wait_for_the_lease),
	STORY(restore_waits_for_a_forgotten_voter),
	STORY(forgotten_only_voter_stops_a_restored_one),
	STORY(new_format_needs_all_voters),
	STORY(cut_journal_does_not_count),
	STORY(single_voter_notices_its_cut_journal),
	STORY(stuck_voter_causes_few_snapshots),
	STORY(stuck_voter_is_not_elected),
	STORY(stuck_voter_returns_a_transfer),
	STORY(leader_is_removed_beside_a_stuck_voter),
	STORY(lagging_voter_is_the_last_resort),
	STORY(slow_syncs_let_a_leader_last),
	STORY(lease_grows_within_a_leadership),
};

const char *story_name(size_t i)
{
	return i < JSL_COUNT(stories) ? stories[i].name : NULL;
}

void story_run(size_t i)
{
	stories[i].run();
}

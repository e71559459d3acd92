/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Scripted faults that seeds rarely draw; see uploads.h. In each story peer 3 leads at
 * first, and an hour lasts a minute. The invariants are checked throughout.
 */

#include <stdio.h>
#include <string.h>

#include "base/util.h"
#include "uploads.h"

#define HOUR_MS	   60000
#define LONG_US	   MS(100 * HOUR_MS)
#define CODE(name) STORE__CODE__##name

#define EXPECT(condition) expect(condition, #condition)
/* Waits for up to @ms. */
#define AWAIT(ms, condition)                                                   \
	do {                                                                   \
		uint64_t until_ = sim.now + MS(ms);                            \
		while (!(condition) && sim.now < until_ && sim_run_for(MS(1))) \
			rules_note_repairs();                                  \
		EXPECT(condition);                                             \
	} while (0)

static struct outcome added, other;

static void expect(bool ok, const char *what)
{
	if (!ok)
		sim_fail("expected %s", what);
}

static void pass(uint64_t ms)
{
	sim_run_for(MS(ms));
}

static void send_to(uint32_t peers, size_t file)
{
	for_each_peer(id, peers) disk_receive(id, 0, file, 0, false);
	pass(1);
}

static void upload(uint32_t peers, size_t file)
{
	send_to(peers, file);
	add_file(0, file, &added);
	AWAIT(10000, added.done && added.code == CODE(OK));
}

static void fill(uint32_t peers)
{
	for_each_peer(id, ALL_PEERS) DISK(id)->full_until = peers & BIT(id) ? LONG_US : 0;
}

/* No entry is committed for @ms. */
static void stall_journals(uint64_t ms)
{
	for_each_peer(id, ALL_PEERS) PEER(id)->disk.idle_at = sim.now + MS(ms);
}

static void restart(uint64_t id)
{
	sim_crash(PEER(id));
	sim_start(PEER(id));
}

static bool has(uint64_t id, size_t file)
{
	return DISK(id)->copies[file] == GOOD;
}

static struct jsl_files_health health(void)
{
	struct jsl_files_health h = {0};

	if (sim_leader() != NULL)
		(void)jsl_store_file_health(sim_leader()->store, &h);
	return h;
}

static Store__Code look_up(size_t file)
{
	send_rpc(draft_file(KIND(FILE_INFO), 0, file), &other);
	AWAIT(1000, other.done);
	return other.code;
}

/* ---- F1 ---- */

static void an_old_copy_is_checked(void)
{
	fill(BIT(3));
	send_to(BIT(1) | BIT(2), 1);
	disk_damage(1, 1, DAMAGED);
	pass(HOUR_MS / 2);
	upload(BIT(2), 1);
	EXPECT(has(1, 1));
}

static void a_late_answer_does_not_count(void)
{
	fill(BIT(3));
	send_to(BIT(1), 1);
	DISK(2)->busy_until = sim.now + MS(HOUR_MS * 2);
	add_file(0, 1, &added);
	AWAIT(HOUR_MS * 2, !has(1, 1));
	send_to(BIT(2), 1);
	AWAIT(HOUR_MS * 2, added.done && added.code == CODE(OK));
}

static void a_confirmation_ends_with_its_disk(void)
{
	fill(BIT(3));
	send_to(BIT(1), 1);
	DISK(2)->busy_until = sim.now + MS(HOUR_MS);
	add_file(0, 1, &added);
	pass(100);
	disk_lose(1);
	sim_start(PEER(1));
	DISK(1)->busy_until = sim.now + MS(HOUR_MS);
	AWAIT(8000, !DISK(1)->failed);
	send_to(BIT(2), 1);
	pass(500);
	EXPECT(!added.done);
}

/* ---- F2 ---- */

static void a_new_leader_counts_copies(void)
{
	fill(BIT(1));
	upload(BIT(2) | BIT(3), 1);
	AWAIT(1000, health().incomplete == 1 && health().endangered == 0);
	change_voters(JSL_NODE_LEAD, 2);
	pass(3000);
	EXPECT(sim_leader() == PEER(2) && health().incomplete == 1);
	sim_crash(PEER(3));
	AWAIT(3000, health().endangered == 1 && health().lost == 0);
	fill(0);
	sim_start(PEER(3));
	AWAIT(15000, rules_unsettled() == NULL);
}

static void damage_is_found_without_a_reader(void)
{
	upload(world.voters, 1);
	disk_damage(1, 1, DAMAGED);
	restart(1);
	AWAIT(10000, has(1, 1));
}

static void an_upload_heals_a_lost_file(void)
{
	upload(world.voters, 1);
	world.unbounded = true;
	for_each_peer(id, world.voters)
	{
		disk_damage(id, 1, DAMAGED);
		restart(id);
	}
	AWAIT(10000, health().lost == 1 && health().n_lost_names == 1);
	EXPECT(memcmp(health().lost_names[0], file_hash(1), JSL_FILES_HASH_LEN) == 0);
	EXPECT(look_up(1) == CODE(NOT_FOUND));
	change_voters(JSL_NODE_ADD_VOTER, 4); /* F3 does not wait for it */
	AWAIT(5000, world.change_end == JSL_NODE_CHANGE_DONE);
	upload(BIT(1), 1);
	AWAIT(15000, rules_unsettled() == NULL);
	EXPECT(look_up(1) == CODE(OK));
}

/* ---- F3 ---- */

static void a_change_waits_for_copies(void)
{
	fill(BIT(1));
	upload(BIT(2) | BIT(3), 1);
	change_voters(JSL_NODE_REMOVE_VOTER, 2);
	AWAIT(40000, world.change_end == JSL_NODE_CHANGE_HELD_BACK);
	fill(0);
	change_voters(JSL_NODE_REMOVE_VOTER, 2);
	AWAIT(20000, world.change_end == JSL_NODE_CHANGE_DONE);
}

static void a_change_waits_for_a_file_in_the_outbox(void)
{
	fill(BIT(1));
	send_to(BIT(2) | BIT(3), 1);
	stall_journals(300);
	add_file(0, 1, &added);
	pass(50);
	change_voters(JSL_NODE_REMOVE_VOTER, 2);
	pass(5000);
	EXPECT(added.code == CODE(OK) && world.change_end == 0);
}

static void a_shut_journal_is_no_lack_of_files(void)
{
	for_each_peer(id, world.voters) sim_crash(PEER(id));
	PEER(1)->disk.journal.recovering = PEER(2)->disk.journal.recovering = true;
	for_each_peer(id, world.voters) sim_start(PEER(id));
	change_voters(JSL_NODE_REMOVE_VOTER, 1);
	AWAIT(50000, world.change_end != 0);
	EXPECT(world.change_end == JSL_NODE_CHANGE_NO_MAJORITY);
}

static void the_last_copy_is_not_removed(void)
{
	fill(BIT(1));
	upload(BIT(2) | BIT(3), 1);
	world.unbounded = true;
	disk_damage(3, 1, DAMAGED);
	fill(BIT(1) | BIT(3));
	jsl_keeper_suspect(jsl_store_keeper(PEER(3)->store), 0, file_hash(1));
	AWAIT(1000, health().endangered == 1);
	sim_crash(PEER(2));
	change_voters(JSL_NODE_REMOVE_VOTER, 2);
	pass(5000);
	sim_start(PEER(2));
	pass(5000);
	EXPECT(world.change_end == 0);
	fill(0);
	AWAIT(20000, world.change_end == JSL_NODE_CHANGE_DONE && has(1, 1) && has(3, 1));
}

static void a_change_notices_vanished_copies(void)
{
	upload(world.voters, 1);
	pass(1000);
	world.unbounded = true;
	disk_damage(1, 1, VANISHED);
	disk_damage(3, 1, VANISHED);
	change_voters(JSL_NODE_REMOVE_VOTER, 2);
	AWAIT(20000, world.change_end == JSL_NODE_CHANGE_DONE);
	EXPECT(has(1, 1) && has(3, 1));
}

/* ---- F4 ---- */

/* Uploads file 1, and waits until 100 ms before its UNLIST. */
static void let_it_age(void)
{
	upload(world.voters, 1);
	pass(HOUR_MS + HOUR_MS / 60 - 100);
}

static void a_job_overtakes_the_unlisting(void)
{
	let_it_age();
	stall_journals(300);
	send_rpc(draft_naming(KIND(SUBMIT), 0, 1, 10), &other);
	pass(2000);
	EXPECT(other.done && other.code == CODE(OK) && is_listed(1));
}

static void an_upload_overtakes_the_unlisting(void)
{
	let_it_age();
	stall_journals(300);
	upload(world.voters, 1);
	pass(2000);
	EXPECT(is_listed(1));
}

static void a_call_keeps_its_file(void)
{
	let_it_age();
	send_rpc(draft_naming(KIND(CALL), 0, 1, 20000), &other);
	pass(5000);
	EXPECT(is_listed(1));
	change_voters(JSL_NODE_LEAD, 2);
	AWAIT(20000, other.done);
	EXPECT(other.code == CODE(OK) && is_listed(1));
	AWAIT(2000, !is_listed(1));
}

static void a_backup_keeps_all_files(void)
{
	let_it_age();
	send_waiting(sim_draft(KIND(KEEP_FILES), NULL), &other);
	pass(5000);
	change_voters(JSL_NODE_LEAD, 2);
	pass(HOUR_MS);
	EXPECT(!other.done && has(1, 1) && has(2, 1) && has(3, 1));
	sim_crash(&sim.nodes[NODES - 1]);
	AWAIT(HOUR_MS / 2, !has(1, 1));
}

/* Leaves file 1 unlisted on the peers 1 and 2, until @ms before its hour ends. */
static void abandon_file(uint64_t ms)
{
	fill(BIT(3));
	send_to(BIT(1) | BIT(2), 1);
	pass(HOUR_MS - ms);
}

static void a_confirmed_file_stays(void)
{
	abandon_file(200);
	PEER(2)->paused_until = sim.now + MS(100);
	DISK(2)->busy_until = sim.now + MS(3000);
	add_file(0, 1, &added);
	AWAIT(5000, added.done && added.code == CODE(OK));
	pass(1000);
}

static void a_file_waits_an_hour_for_its_commit(void)
{
	send_waiting(sim_draft(KIND(KEEP_FILES), NULL), &other); /* so it stays listed */
	send_to(BIT(3), 2); /* so the fence of another voter comes first */
	fill(BIT(3));
	pass(HOUR_MS - 1000);
	send_to(BIT(1) | BIT(2), 1);
	stall_journals(HOUR_MS + 5000);
	pass(2000);
	add_file(0, 1, &added);
	pass(HOUR_MS + 10000);
	EXPECT(is_listed(1) && !has(3, 2));
}

static void a_file_on_its_way_out_is_not_confirmed(void)
{
	abandon_file(10);
	DISK(1)->busy_until = sim.now + MS(2000);
	pass(500);
	upload(BIT(1) | BIT(2), 1);
	pass(3000);
}

static void a_removed_voter_causes_no_commands(void)
{
	uint64_t index;

	send_to(BIT(1), 1);
	change_voters(JSL_NODE_REMOVE_VOTER, 1);
	AWAIT(5000, world.change_end == JSL_NODE_CHANGE_DONE);
	index = world.index;
	pass(HOUR_MS + 5000);
	EXPECT(has(1, 1) && world.index == index);
}

static void unlisted_files_survive_an_accepted_loss(void)
{
	upload(world.voters, 1);
	send_to(BIT(1), 2);
	PEER(1)->accepts_loss = true;
	restart(1);
	AWAIT(5000, !has(1, 2));
	EXPECT(DISK(1)->is_aside[2] && has(1, 1));
	AWAIT(2 * HOUR_MS, !has(1, 1));
	EXPECT(!DISK(1)->is_aside[1]);
}

/* ---- F8 ---- */

static void await_ok(struct sim_draft *d)
{
	send_rpc(d, &other);
	AWAIT(5000, other.done && other.code == CODE(OK));
}

/* Voter 1 confirms a file for the administrators, and then evicts it for a key. Only
 * after that does a second voter confirm it. */
static void an_eviction_ends_a_confirmation(void)
{
	struct sim_draft *d;

	world_set_quota(file_size(5));
	for_each_peer(id, world.voters) restart(id);
	pass(5000);
	fill(BIT(3));
	for_each_peer(id, world.voters) disk_receive(id, 1, 4, 0, false);
	await_ok(draft_file(KIND(ADD_FILE), 1, 4));
	await_ok(draft_naming(KIND(DEPLOY), 1, 4, 1));
	d = sim_draft(KIND(DELETE_FUNCTION), key_names[1]);
	d->rpc.name = (char *)key_names[1];
	await_ok(d);
	pass(HOUR_MS / 4); /* so the voters must check their copies again */
	DISK(2)->busy_until = sim.now + MS(5000);
	add_file(0, 4, &added);
	pass(500);
	for_each_peer(id, world.voters) disk_receive(id, 1, 3, 0, false);
	await_ok(draft_file(KIND(ADD_FILE), 1, 3));
	AWAIT(1000, !is_listed(4));
	AWAIT(10000, added.done && added.code == CODE(OK));
	EXPECT(has(1, 4) && has(2, 4));
}

/* clang-format off */
#define STORY(name) {#name, name}
/* clang-format on */

static const struct story {
	const char *name;
	void (*play)(void);
} stories[] = {
	STORY(an_old_copy_is_checked),
	STORY(a_late_answer_does_not_count),
	STORY(a_confirmation_ends_with_its_disk),
	STORY(a_new_leader_counts_copies),
	STORY(damage_is_found_without_a_reader),
	STORY(an_upload_heals_a_lost_file),
	STORY(a_change_waits_for_copies),
	STORY(a_change_waits_for_a_file_in_the_outbox),
	STORY(a_shut_journal_is_no_lack_of_files),
	STORY(the_last_copy_is_not_removed),
	STORY(a_change_notices_vanished_copies),
	STORY(a_job_overtakes_the_unlisting),
	STORY(an_upload_overtakes_the_unlisting),
	STORY(a_call_keeps_its_file),
	STORY(a_backup_keeps_all_files),
	STORY(a_confirmed_file_stays),
	STORY(a_file_waits_an_hour_for_its_commit),
	STORY(a_file_on_its_way_out_is_not_confirmed),
	STORY(a_removed_voter_causes_no_commands),
	STORY(unlisted_files_survive_an_accepted_loss),
	STORY(an_eviction_ends_a_confirmation),
};

bool play_stories(const char *name, bool trace)
{
	size_t played = 0, failed = 0;

	for (const struct story *s = stories; s < stories + JSL_COUNT(stories); s++) {
		if (name != NULL && strcmp(name, s->name) != 0)
			continue;
		world_init(1, HOUR_MS);
		sim.trace = trace;
		clients_begin();
		pass(2000);
		EXPECT(sim_leader() == PEER(3));
		s->play();
		sim_deinit();
		printf("story %s: %s\n", s->name,
		       sim.failure[0] != '\0' ? sim.failure : "ok");
		played++;
		failed += sim.failure[0] != '\0';
	}
	return played > 0 && failed == 0;
}

/* SPDX-License-Identifier: BSD-2-Clause */
/* The list of problems: a table of clusters, and the problems that each has. */

#include "config.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "../lib/suite.h"
#include "app/daemon/problems.h"
#include "base/util.h"

#define NODES 5
#define TEXT  (64u << 10)

/* A voter with a slot, unless it says otherwise. Its id is its place, from 1. */
struct node {
	enum jsl_node_journal_state journal;
	uint32_t conditions;
	uint64_t history, syncing_ms;
	bool listed, down, no_vote, no_slots, unfit;
	Store__Machine__State machine; /* of its record, as a managed machine */
};

/* clang-format off */
#define NODE(...)    {.listed = true, __VA_ARGS__}
#define IS(state, ...) NODE(.journal = JSL_NODE_JOURNAL_##state, __VA_ARGS__)
#define WELL	     IS(OPEN, .history = 7)
#define OLD	     IS(NONE, )
#define DOWN	     NODE(.down = true)
#define WITH(bits)   IS(OPEN, .history = 7, .conditions = (bits))
#define SYNCS(ms)    IS(SYNCING, .history = 7, .syncing_ms = (ms))
#define EMPTY(bits)  IS(SYNCING, .conditions = JSL_NODE_LACKING | (bits), .syncing_ms = 99000)
#define OFF(state, ...) NODE(.down = true, .machine = JSL_MACHINE_STATE(state), __VA_ARGS__)
#define OTHER(id)    IS(OPEN, .history = (id), .conditions = JSL_NODE_OTHER_HISTORY)

static const struct row {
	const char *name;
	uint64_t leader;
	struct node nodes[NODES];
	const char *want; /* the status, then CODE or CODE:NODE for each problem */
	const char *says, *never;
	struct jsl_files_health files;
	const char *difference; /* a setting of the machines 1 and 2 */
	const char *disk_problem, *disk_warning; /* of the disk "safe" */
} rows[] = {
	{"all is well", 1, {WELL, WELL, WELL}, .want = "ok"},
	{"one voter", 1, {IS(UNUSED, )}, .want = "ok"},
	{"nodes of 0.2", 1, {OLD, OLD, OLD}, .want = "ok"},
	{"half upgraded", 1, {OLD, IS(OPEN, ), IS(OPEN, )}, .want = "ok"},
	{"an election", 0, {SYNCS(0), SYNCS(0), SYNCS(0)}, .want = "down no_leader",
	 .says = "An election is under way"},
	{"no majority", 0, {SYNCS(0), DOWN, DOWN},
	 .want = "down no_leader voter_down:2 voter_down:3",
	 .says = "needs 2 of 3 voters. Start voters 2 and 3. For each voter that is gone",
	 .never = "more failure"},
	{"no list", 0, {NODE(.no_vote = true)}, .want = "down no_leader",
	 .says = "knows no voters"},
	{"no worker", 1, {IS(OPEN, .no_slots = true)}, .want = "down no_worker",
	 .says = "No worker is up"},
	{"none is fit", 1, {IS(OPEN, .unfit = true), NODE(.no_vote = true, .unfit = true)},
	 .want = "down no_worker worker_unfit:1 worker_unfit:2",
	 .says = "No worker can start JVMs"},
	{"one is unfit", 1, {WELL, NODE(.no_vote = true, .unfit = true)},
	 .want = "degraded worker_unfit:2"},
	{"the disk of a worker without a vote is full", 1,
	 {WELL, NODE(.no_vote = true, .conditions = JSL_NODE_WORKER_DISK)},
	 .want = "degraded worker_disk:2", .says = "Worker 2 has a full or failing disk"},
	{"one of three is down", 1, {WELL, WELL, DOWN}, .want = "degraded voter_down:3",
	 .says = "Voter 3 is down. One more failure stops the cluster.\n"},
	{"one of four is down", 1, {WELL, WELL, WELL, DOWN},
	 .want = "degraded voter_down:4", .says = "One more failure stops"},
	{"one of five is down", 1, {WELL, WELL, WELL, WELL, DOWN},
	 .want = "degraded voter_down:5", .says = "survives 1 more failure."},
	{"a bad disk uses up the margin", 1, {WELL, WELL, WELL, IS(FAILED, ), DOWN},
	 .want = "degraded voter_down:5 disk_failed:4",
	 .says = "down. One more failure stops"},
	{"shut, and a voter is missing", 1,
	 {IS(SHUT, .history = 7), EMPTY(0), DOWN},
	 .want = "down journal_shut voter_down:3 voter_lacking:2",
	 .says = "missing at voter 2. The journal waits for voter 3. Start every voter. For "
		 "each one that is gone for good, start a successor with an empty directory. "
		 "If the journal stays shut, start voter 2 once with --accept-loss.\n"},
	{"shut, and one loss is accepted", 1,
	 {IS(SHUT, .history = 7), EMPTY(JSL_NODE_LOSS_ACCEPTED), EMPTY(0)},
	 .want = "down journal_shut voter_lacking:2 voter_lacking:3",
	 .says = "voters 2 and 3. If the journal stays shut, start voter 3 once"},
	{"shut after a restore", 1,
	 {IS(SHUT, .history = 7, .conditions = JSL_NODE_RESTORED), EMPTY(0), DOWN},
	 .want = "down journal_shut voter_down:3 voter_restored:1 voter_lacking:2",
	 .says = "backup. It waits for voter 3 to start", .never = "accept-loss"},
	{"a majority of bad disks", 1, {WELL, IS(FAILED, ), WITH(JSL_NODE_DISK_FULL)},
	 .want = "down journal_stalled disk_failed:2 disk_full:3",
	 .says = "Repair the disk at voter 2. Make room at voter 3."},
	{"a full disk and a dead voter", 1, {WELL, WITH(JSL_NODE_DISK_FULL), DOWN},
	 .want = "down journal_stalled voter_down:3 disk_full:2",
	 .says = "Make room at voter 2. Start voter 3."},
	{"the only disk has failed", 1, {IS(FAILED, )},
	 .want = "down journal_stalled disk_failed:1"},
	{"the leader's disk is full", 1, {WITH(JSL_NODE_DISK_FULL), WELL, WELL},
	 .want = "degraded disk_full:1"},
	{"a change of leader", 1, {SYNCS(9999), SYNCS(9999), SYNCS(0)}, .want = "ok"},
	{"the journal does not open", 1, {SYNCS(10000), SYNCS(10000), SYNCS(10000)},
	 .want = "down journal_stalled", .says = "still opening"},
	{"a voter stays behind", 1, {WELL, WELL, SYNCS(12000)},
	 .want = "degraded voter_behind:3", .says = "for 12 s"},
	{"a voter is lacking", 1, {WELL, WELL, EMPTY(0)},
	 .want = "degraded voter_lacking:3", .says = "One more failure stops"},
	{"a voter waits for another", 1, {WELL, WELL, WELL, EMPTY(JSL_NODE_WAITING), DOWN},
	 .want = "degraded voter_down:5 voter_waiting:4", .says = "waits for voter 5."},
	{"a majority waits", 0, {SYNCS(0), EMPTY(JSL_NODE_WAITING), EMPTY(JSL_NODE_WAITING)},
	 .want = "down no_leader voter_waiting:2 voter_waiting:3",
	 .says = "needs voters 2 and 3, which cannot vote yet. If this lasts after a loss "
		 "of data, start voters 2 and 3 once with --accept-loss."},
	{"damaged files", 1, {WELL, WITH(JSL_NODE_DAMAGE_KEPT), WELL},
	 .want = "degraded damage_kept:2"},
	{"a voter copies files", 1, {WELL, WELL, WELL}, .files = {.incomplete = 1},
	 .want = "degraded files_incomplete", .says = "lacks 1 file. The voters copy"},
	{"no room for a repair", 1, {WELL, WELL, DOWN},
	 .files = {.incomplete = 5, .endangered = 2, .no_room = {2, 9}, .n_no_room = 2},
	 .want = "degraded voter_down:3 files_incomplete files_no_room:2",
	 .says = "5 files. Of these, 2 are on no majority of the voters. Start voter 3. Make "
		 "room at voter 2."},
	{"a lost file", 1, {WELL, WELL, WELL},
	 .files = {.incomplete = 1, .endangered = 1, .lost = 1, .lost_names = {{[31] = 0xab}},
		   .n_lost_names = 1},
	 .want = "degraded files_lost", .says = "000ab. To bring a file back"},
	{"many lost files", 1, {WELL, WELL, DOWN},
	 .files = {.incomplete = 12, .endangered = 11, .lost = 11,
		   .n_lost_names = JSL_FILES_LOST_MAX},
	 .want = "degraded voter_down:3 files_lost files_incomplete",
	 .says = "000 and others. Start voter 3.", .never = "no majority"},
	{"a machine without a vote is down", 1, {WELL, OFF(ACTIVE, .no_vote = true)},
	 .want = "degraded machine_down:2", .says = "jsl-client machine 2 remove --lost"},
	{"a machine with a vote is down", 1, {WELL, WELL, OFF(ACTIVE, )},
	 .want = "degraded voter_down:3"},
	{"a drained machine is off", 1, {WELL, OFF(DRAINED, .no_vote = true)}, .want = "ok"},
	{"a setting differs", 1, {WELL, WELL}, .difference = "queue.drain-ms",
	 .want = "degraded settings_differ:2", .says = "1 and 2 differ in queue.drain-ms."},
	{"only a leader compares settings", 0, {WELL, WELL}, .difference = "queue.drain-ms",
	 .want = "down no_leader"},
	{"a disk does not serve", 1, {WELL}, .disk_problem = "No pool.",
	 .want = "degraded disk_unavailable:safe", .says = "No pool."},
	{"a disk has no standby", 1, {WELL}, .disk_warning = "Add a worker.",
	 .want = "degraded disk_at_risk:safe", .says = "Add a worker."},
	{"only a leader knows the disks", 0, {WELL}, .disk_problem = "No pool.",
	 .want = "down no_leader"},
	{"a second founder", 1, {WITH(JSL_NODE_MAY_FOUND), WELL, WELL},
	 .want = "degraded may_bootstrap:1", .says = "bootstrap = no in the section cluster"},
	{"a stray voter leads", 1, {OTHER(9), OTHER(7), OTHER(7)},
	 .want = "degraded other_history:1"},
	{"a stray voter in a cluster of 0.2", 2, {OTHER(9), OTHER(0), OTHER(0)},
	 .want = "degraded other_history:1"},
	{"a stray voter outside the list", 1, {WELL, IS(OPEN, .history = 9, .no_vote = true)},
	 .want = "degraded other_history:2"},
	{"a second founder sees the survivors", 1,
	 {OTHER(9), IS(SHUT, .history = 7, .no_vote = true),
	  IS(SYNCING, .history = 7, .no_vote = true)},
	 .want = "degraded other_history:2 other_history:3",
	 .says = "keep all directories", .never = "away"},
	{"the leader decides a tie", 2, {OTHER(9), OTHER(7), DOWN},
	 .want = "degraded voter_down:3 other_history:1"},
	{"a witness alone", 1, {OTHER(7), WELL, WELL}, .want = "degraded other_history"},
	{"a history that is just born", 1, {WELL, IS(UNUSED, ), IS(UNUSED, )}, .want = "ok"},
	{"stretched", 1, {WITH(JSL_NODE_STRETCHED), WITH(JSL_NODE_STRETCHED), WELL},
	 .want = "degraded timing_stretched",
	 .says = "4000 ms: leaderships ran out in quick succession"},
	{"stretched between leaders", 0, {WELL, WITH(JSL_NODE_STRETCHED), WELL},
	 .want = "down no_leader timing_stretched", .never = "4000"},
	{"the leader has recovered", 1, {WELL, WITH(JSL_NODE_STRETCHED), WELL}, .want = "ok"},
};
/* clang-format on */

struct seen {
	char codes[TEXT], details[TEXT];
	uint64_t problems[JSL_PROBLEM_CODES];
};

static void note(void *arg, const struct jsl_problem *p)
{
	struct seen *s = arg;
	char *end = strchr(s->codes, '\0');

	end += sprintf(end, " %s", jsl_problem_str(p->code));
	if (p->node != 0)
		sprintf(end, ":%" PRIu64, p->node);
	if (p->disk != NULL)
		sprintf(end, ":%s", p->disk);
	ck_assert_msg(p->detail[strlen(p->detail) - 1] == '.' ||
			      strstr(p->detail, "remove --lost") != NULL,
		      "cut: %s", p->detail);
	sprintf(strchr(s->details, '\0'), "%s\n", p->detail);
	s->problems[p->code]++;
}

static void add_node(struct jsl_health_facts *f, uint64_t id, const struct node *n)
{
	if (!n->no_vote)
		f->voters[f->n_voters++] = (struct jsl_health_voter){id, n->syncing_ms};
	if (!n->down)
		f->nodes[f->n_nodes++] = (struct jsl_node_info){
			.id = id,
			.slots = !n->no_slots,
			.unfit = n->unfit,
			.journal = n->journal,
			.conditions = n->conditions,
			.history = n->history,
		};
}

/* The result is valid until the next call. */
static const Store__Machines *machines_of(const struct row *row)
{
	static Store__Machine records[NODES], *of[NODES];
	static Store__SettingDifference difference = {.first = 1, .second = 2};
	static Store__SettingDifference *differences[] = {&difference};
	static Store__Machines all = {
		.n_of = NODES, .of = of, .differences = differences};

	for (size_t i = 0; i < NODES; i++) {
		records[i] = (Store__Machine){
			.id = i + 1, .state = row->nodes[i].machine, .is_managed = true};
		of[i] = &records[i];
	}
	difference.setting = (char *)row->difference;
	all.n_differences = row->difference != NULL;
	return &all;
}

/* Likewise. */
static const Store__Disks *disks_of(const struct row *row)
{
	static Store__Disk disk = {.name = (char *)"safe"};
	static Store__DiskView view = {.disk = &disk}, *of[] = {&view};
	static const Store__Disks all = {.n_of = 1, .of = of};

	view.problem = (char *)row->disk_problem;
	view.warning = (char *)row->disk_warning;
	return &all;
}

static struct jsl_health_summary check_row(const struct row *row)
{
	struct jsl_node_info infos[NODES];
	struct jsl_health_facts f = {.leader = row->leader,
				     .lease_ms = 4000,
				     .nodes = infos,
				     .files = row->files,
				     .machines = machines_of(row),
				     .disks = disks_of(row)};
	struct jsl_health_summary summary;
	char got[TEXT + 16];
	struct seen s = {0};

	for (size_t i = 0; i < NODES && row->nodes[i].listed; i++)
		add_node(&f, i + 1, &row->nodes[i]);
	summary = jsl_problems_list(&f, note, &s);
	sprintf(got, "%s%s", jsl_health_status_str(summary.status), s.codes);
	ck_assert_msg(strcmp(got, row->want) == 0, "%s: %s", row->name, got);
	ck_assert_msg(row->says == NULL || strstr(s.details, row->says) != NULL, "%s: %s",
		      row->name, s.details);
	ck_assert_msg(row->never == NULL || strstr(s.details, row->never) == NULL,
		      "%s: %s", row->name, s.details);
	ck_assert_mem_eq(s.problems, summary.problems, sizeof(s.problems));
	return summary;
}

START_TEST(each_cluster_has_its_problems)
{
	bool met[JSL_PROBLEM_CODES] = {0};

	for (size_t i = 0; i < JSL_COUNT(rows); i++) {
		struct jsl_health_summary summary = check_row(&rows[i]);

		for (int code = 0; code < JSL_PROBLEM_CODES; code++)
			met[code] |= summary.problems[code] > 0;
	}
	for (int code = 0; code < JSL_PROBLEM_CODES; code++)
		ck_assert_msg(met[code], "no row has %s", jsl_problem_str(code));
}
END_TEST

START_TEST(the_longest_lists_are_not_cut)
{
	static const struct node shut = IS(SHUT, .conditions = JSL_NODE_LACKING);
	struct jsl_node_info infos[JSL_ELECTION_VOTERS_MAX];
	struct jsl_health_facts f = {.leader = UINT64_MAX - 1, .nodes = infos};
	struct seen s = {0};

	for (uint64_t i = JSL_ELECTION_VOTERS_MAX; i > 0; i--)
		add_node(&f, UINT64_MAX - i, &shut);
	ck_assert_uint_eq(jsl_problems_list(&f, note, &s).sound_voters, 0);
	ck_assert_ptr_nonnull(strstr(s.details, "and 18446744073709551614 once with"));
}
END_TEST

SUITE_MAIN("problems", each_cluster_has_its_problems, the_longest_lists_are_not_cut)

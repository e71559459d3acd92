/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The list of problems; see problems.h. survey() sorts the voters into sets, and each
 * check turns those into sentences. A node of 0.2 reports no journal and no conditions,
 * and counts as sound.
 */

#include "config.h"

#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "app/daemon/problems.h"
#include "app/functions/model/placement.h"
#include "base/util.h"
#include "protocol/advice.h"

#define DETAIL_MAX 2048 /* bytes: some sentences, and three lists of all voters */

static const char *const code_names[JSL_PROBLEM_CODES] = {
	[JSL_PROBLEM_NO_LEADER] = "no_leader",
	[JSL_PROBLEM_NO_WORKER] = "no_worker",
	[JSL_PROBLEM_JOURNAL_SHUT] = "journal_shut",
	[JSL_PROBLEM_JOURNAL_STALLED] = "journal_stalled",
	[JSL_PROBLEM_VOTER_DOWN] = "voter_down",
	[JSL_PROBLEM_OTHER_HISTORY] = "other_history",
	[JSL_PROBLEM_DISK_FAILED] = "disk_failed",
	[JSL_PROBLEM_DISK_FULL] = "disk_full",
	[JSL_PROBLEM_VOTER_RESTORED] = "voter_restored",
	[JSL_PROBLEM_VOTER_WAITING] = "voter_waiting",
	[JSL_PROBLEM_VOTER_LACKING] = "voter_lacking",
	[JSL_PROBLEM_VOTER_BEHIND] = "voter_behind",
	[JSL_PROBLEM_DAMAGE_KEPT] = "damage_kept",
	[JSL_PROBLEM_MAY_BOOTSTRAP] = "may_bootstrap",
	[JSL_PROBLEM_FILES_LOST] = "files_lost",
	[JSL_PROBLEM_FILES_INCOMPLETE] = "files_incomplete",
	[JSL_PROBLEM_FILES_NO_ROOM] = "files_no_room",
	[JSL_PROBLEM_TIMING_STRETCHED] = "timing_stretched",
	[JSL_PROBLEM_WORKER_UNFIT] = "worker_unfit",
	[JSL_PROBLEM_WORKER_DISK] = "worker_disk",
	[JSL_PROBLEM_MACHINE_DOWN] = "machine_down",
	[JSL_PROBLEM_SETTINGS_DIFFER] = "settings_differ",
	[JSL_PROBLEM_DISK_UNAVAILABLE] = "disk_unavailable",
	[JSL_PROBLEM_DISK_AT_RISK] = "disk_at_risk",
};

const char *jsl_problem_str(enum jsl_problem_code code)
{
	return code_names[code];
}

enum jsl_health_status jsl_problem_status(enum jsl_problem_code code)
{
	return code < JSL_PROBLEM_VOTER_DOWN ? JSL_HEALTH_DOWN : JSL_HEALTH_DEGRADED;
}

const char *jsl_health_status_str(enum jsl_health_status status)
{
	static const char *const names[] = {"ok", "degraded", "down"};

	return names[status];
}

const char *jsl_health_journal_str(enum jsl_node_journal_state state)
{
	switch (state) {
	case JSL_NODE_JOURNAL_UNUSED: return "unused";
	case JSL_NODE_JOURNAL_SYNCING: return "syncing";
	case JSL_NODE_JOURNAL_OPEN: return "open";
	case JSL_NODE_JOURNAL_SHUT: return "shut";
	case JSL_NODE_JOURNAL_FAILED: return "failed";
	default: return NULL;
	}
}

const struct jsl_node_info *jsl_health_node(const struct jsl_health_facts *facts,
					    uint64_t id)
{
	for (size_t i = 0; i < facts->n_nodes; i++)
		if (facts->nodes[i].id == id)
			return &facts->nodes[i];
	return NULL;
}

/* ---- the survey ---- */

/* Bit i of a set stands for facts->voters[i]. */
struct sets {
	uint32_t all, leader, down, failed, full, stray;
	uint32_t restored, waiting, lacking, accepted, behind, damaged, may_found;
	uint32_t no_room; /* for files */
};

struct listing {
	const struct jsl_health_facts *facts;
	struct sets voters;
	uint64_t history; /* of the cluster */
	jsl_problem_fn fn;
	void *arg;
	struct jsl_health_summary summary;
	char detail[DETAIL_MAX]; /* of the next problem */
	const char *disk;	 /* likewise, or NULL */
};

static size_t size_of(uint32_t set)
{
	return (size_t)__builtin_popcount(set);
}

static size_t majority(const struct listing *l)
{
	return l->facts->n_voters / 2 + 1;
}

static bool has(const struct jsl_node_info *node, enum jsl_node_condition condition)
{
	return node != NULL && (node->conditions & condition) != 0;
}

/* The history that most voters have. In a tie, the leader's counts. */
static uint64_t common_history(const struct jsl_health_facts *f)
{
	const struct jsl_node_info *live[JSL_ELECTION_VOTERS_MAX];
	size_t n = 0, best = 0;
	uint64_t history = 0;

	for (size_t i = 0; i < f->n_voters; i++) {
		live[n] = jsl_health_node(f, f->voters[i].id);
		/* An empty voter has no history yet. */
		if (live[n] != NULL &&
		    (live[n]->history != 0 || !has(live[n], JSL_NODE_LACKING)))
			n++;
	}
	for (size_t i = 0; i < n; i++) {
		size_t weight = live[i]->id == f->leader;

		for (size_t k = 0; k < n; k++)
			weight += live[k]->history == live[i]->history ? 2 : 0;
		if (weight > best) {
			best = weight;
			history = live[i]->history;
		}
	}
	return history;
}

/*
 * The id 0 belongs to a journal of 0.2, and also to a voter that has yet to learn the id.
 * So a difference from 0 counts only if the voter itself reports another history.
 */
static bool is_stray(const struct listing *l, const struct jsl_node_info *node)
{
	if (node->journal == JSL_NODE_JOURNAL_NONE || node->history == l->history)
		return false;
	return (node->history != 0 && l->history != 0) ||
	       has(node, JSL_NODE_OTHER_HISTORY);
}

static void survey_voter(struct listing *l, size_t i)
{
	const struct jsl_health_voter *voter = &l->facts->voters[i];
	const struct jsl_node_info *node = jsl_health_node(l->facts, voter->id);
	struct sets *s = &l->voters;
	uint32_t bit = UINT32_C(1) << i;

	s->all |= bit;
	s->leader |= voter->id == l->facts->leader ? bit : 0;
	if (node == NULL) {
		s->down |= bit;
		return;
	}
	s->failed |= node->journal == JSL_NODE_JOURNAL_FAILED ? bit : 0;
	s->full |= has(node, JSL_NODE_DISK_FULL) ? bit : 0;
	s->stray |= is_stray(l, node) ? bit : 0;
	s->restored |= has(node, JSL_NODE_RESTORED) ? bit : 0;
	s->waiting |= has(node, JSL_NODE_WAITING) ? bit : 0;
	s->lacking |= has(node, JSL_NODE_LACKING) ? bit : 0;
	s->accepted |= has(node, JSL_NODE_LOSS_ACCEPTED) ? bit : 0;
	s->behind |= voter->syncing_ms >= JSL_PROBLEMS_SYNC_MS ? bit : 0;
	s->damaged |= has(node, JSL_NODE_DAMAGE_KEPT) ? bit : 0;
	s->may_found |= has(node, JSL_NODE_MAY_FOUND) ? bit : 0;
	for (size_t k = 0; k < l->facts->files.n_no_room; k++)
		s->no_room |= l->facts->files.no_room[k] == voter->id ? bit : 0;
}

static uint32_t sound(const struct sets *s)
{
	return s->all &
	       ~(s->down | s->failed | s->full | s->stray | s->waiting | s->lacking);
}

static void survey(struct listing *l)
{
	l->history = common_history(l->facts);
	for (size_t i = 0; i < l->facts->n_voters; i++)
		survey_voter(l, i);
	l->summary.voters = l->facts->n_voters;
	l->summary.sound_voters = size_of(sound(&l->voters));
}

/* ---- sentences ---- */

__attribute__((format(printf, 2, 3))) static void say(struct listing *l, const char *fmt,
						      ...)
{
	size_t len = strlen(l->detail);
	va_list ap;

	va_start(ap, fmt);
	vsnprintf(l->detail + len, sizeof(l->detail) - len, fmt, ap);
	va_end(ap);
}

/* Like "voters 1, 2 and 3", between two texts. An empty set says nothing. */
static void say_set(struct listing *l, const char *before, uint32_t set,
		    const char *after)
{
	size_t left = size_of(set);

	if (left == 0)
		return;
	say(l, "%svoter%s ", before, left > 1 ? "s" : "");
	for (size_t i = 0; i < l->facts->n_voters; i++) {
		if ((set >> i & 1) == 0)
			continue;
		say(l, "%" PRIu64, l->facts->voters[i].id);
		left--;
		say(l, "%s", left > 1 ? ", " : left == 1 ? " and " : after);
	}
}

static void say_margin(struct listing *l)
{
	size_t count = l->summary.sound_voters, needed = majority(l);

	if (count == needed)
		say(l, " One more failure stops the cluster.");
	else if (count > needed)
		say(l, " The cluster survives %zu more failure%s.", count - needed,
		    count - needed > 1 ? "s" : "");
}

/* Ends the problem that has been said. */
static void report(struct listing *l, enum jsl_problem_code code, uint64_t node)
{
	if (l->fn != NULL)
		l->fn(l->arg, &(struct jsl_problem){code, node, l->detail, l->disk});
	l->detail[0] = '\0';
	l->disk = NULL;
	l->summary.problems[code]++;
	if (jsl_problem_status(code) > l->summary.status)
		l->summary.status = jsl_problem_status(code);
}

/* ---- problems that stop the cluster ---- */

static void check_leader(struct listing *l)
{
	const struct sets *s = &l->voters;
	uint32_t up = s->all & ~s->down;

	if (l->facts->leader != 0)
		return;
	say(l, "There is no leader.");
	if (s->all == 0) {
		say(l, " This node knows no voters yet.");
	} else if (size_of(up) < majority(l)) {
		say(l, " An election needs %zu of %zu voters.", majority(l),
		    size_of(s->all));
		say_set(l, " Start ", s->down, ".");
		if (s->restored == 0)
			say(l, " For each voter that is gone for good, start a successor "
			       "with an empty directory and --accept-loss.");
	} else if (size_of(up & ~s->waiting & ~s->stray) < majority(l)) {
		say_set(l, " An election needs ", s->waiting | s->stray,
			", which cannot vote yet.");
		if (s->restored == 0)
			say_set(l, " If this lasts after a loss of data, start ",
				s->waiting & ~s->accepted, " once with --accept-loss.");
	} else {
		say(l, " An election is under way. If it lasts, read the voters' logs.");
	}
	report(l, JSL_PROBLEM_NO_LEADER, 0);
}

static void check_workers(struct listing *l)
{
	bool any = false;

	for (size_t i = 0; i < l->facts->n_nodes; i++) {
		const struct jsl_node_info *node = &l->facts->nodes[i];

		if (node->slots > 0 && !node->unfit)
			return;
		any |= node->slots > 0;
	}
	say(l, any ? "No worker can start JVMs, so no program runs. Repair one of them."
		   : "No worker is up, so no program runs. Start a peer.");
	report(l, JSL_PROBLEM_NO_WORKER, 0);
}

/* L13, L30, L33 */
static void report_shut(struct listing *l)
{
	const struct sets *s = &l->voters;

	say(l, "The journal is shut, so the store takes no writes.");
	say_set(l, " Entries may be missing at ", s->lacking & ~s->restored, ".");
	say_set(l, " The journal waits for ", s->down, ".");
	if (s->restored != 0) {
		say(l, " After a restore, start every other voter with an empty "
		       "directory.");
	} else {
		if (s->down != 0)
			say(l, " Start every voter. For each one that is gone for good, "
			       "start a successor with an empty directory.");
		say_set(l, " If the journal stays shut, start ",
			s->lacking & ~s->accepted, " once with --accept-loss.");
	}
	report(l, JSL_PROBLEM_JOURNAL_SHUT, 0);
}

static void report_stalled(struct listing *l)
{
	const struct sets *s = &l->voters;

	say(l,
	    "The store takes no writes: the leader needs the disks of %zu of %zu "
	    "voters.",
	    majority(l), size_of(s->all));
	say_set(l, " Repair the disk at ", s->failed, ".");
	say_set(l, " Make room at ", s->full & ~s->failed, ".");
	say_set(l, " Start ", s->down, ".");
	if ((s->failed | s->full | s->down) == 0)
		say(l, " It is still opening the journal. Read the voters' logs.");
	report(l, JSL_PROBLEM_JOURNAL_STALLED, 0);
}

static void check_journal(struct listing *l)
{
	const struct jsl_node_info *leader = jsl_health_node(l->facts, l->facts->leader);
	const struct sets *s = &l->voters;
	uint32_t bad = s->failed | s->full;

	if (leader == NULL)
		return;
	if (leader->journal == JSL_NODE_JOURNAL_SHUT)
		report_shut(l);
	else if ((bad != 0 && size_of(sound(s)) < majority(l)) ||
		 (s->behind & s->leader) != 0)
		report_stalled(l);
}

/* ---- problems of single voters ---- */

static void say_down(struct listing *l, uint32_t voter)
{
	(void)voter;
	say(l, "is down.");
	say_margin(l);
}

static void say_failed(struct listing *l, uint32_t voter)
{
	(void)voter;
	say(l, "has a failed disk, and stores no entries. Repair the disk, then restart "
	       "the voter.");
	say_margin(l);
}

static void say_full(struct listing *l, uint32_t voter)
{
	(void)voter;
	say(l, "has a full disk, and stores no entries until you make room.");
	say_margin(l);
}

static void say_restored(struct listing *l, uint32_t voter)
{
	uint32_t down = l->voters.down;

	say(l, "has the state of a backup.");
	say_set(l, " It waits for ", down != 0 ? down : l->voters.all & ~voter,
		" to start with an empty directory.");
}

static void say_waiting(struct listing *l, uint32_t voter)
{
	const struct sets *s = &l->voters;

	say(l, "has a new directory, and cannot vote yet.");
	if (s->down != 0)
		say_set(l, " It waits for ", s->down, ".");
	else
		say_set(l, " It waits to be admitted by ", s->all & ~voter, ".");
}

static void say_lacking(struct listing *l, uint32_t voter)
{
	say(l, "may lack entries, and counts for no majority until it has caught up.");
	if ((l->voters.accepted & voter) != 0)
		say(l, " An operator has accepted the loss.");
	say_margin(l);
}

static void say_behind(struct listing *l, uint32_t voter)
{
	say(l,
	    "has been catching up with the leader for %" PRIu64 " s. If this lasts, "
	    "check its log, its disk and its network.",
	    l->facts->voters[__builtin_ctz(voter)].syncing_ms / 1000);
}

static void say_damaged(struct listing *l, uint32_t voter)
{
	(void)voter;
	say(l, "keeps damaged files in a folder damaged-* of its directory. Check its "
	       "disk. Delete the folder when you no longer need the files.");
}

static void say_may_found(struct listing *l, uint32_t voter)
{
	(void)voter;
	say(l, "could found a second cluster after the loss of its disk. Set bootstrap = "
	       "no in the section cluster of its configuration, and restart it.");
}

/* A problem for each voter of @set. @explain completes the sentence "Voter 3 ". */
static void report_each(struct listing *l, enum jsl_problem_code code, uint32_t set,
			void (*explain)(struct listing *l, uint32_t voter))
{
	for (size_t i = 0; i < l->facts->n_voters; i++) {
		if ((set >> i & 1) == 0)
			continue;
		say(l, "Voter %" PRIu64 " ", l->facts->voters[i].id);
		explain(l, UINT32_C(1) << i);
		report(l, code, l->facts->voters[i].id);
	}
}

/* Of the reasons for which a voter is not current, the list has the first. */
static void check_voters(struct listing *l)
{
	const struct sets *s = &l->voters;
	uint32_t told = s->stray | s->failed;

	report_each(l, JSL_PROBLEM_DISK_FAILED, s->failed, say_failed);
	report_each(l, JSL_PROBLEM_DISK_FULL, s->full & ~s->failed, say_full);
	report_each(l, JSL_PROBLEM_VOTER_RESTORED, s->restored & ~told, say_restored);
	told |= s->restored;
	report_each(l, JSL_PROBLEM_VOTER_WAITING, s->waiting & ~told, say_waiting);
	told |= s->waiting;
	report_each(l, JSL_PROBLEM_VOTER_LACKING, s->lacking & ~told, say_lacking);
	told |= s->lacking | s->full;
	/* While the cluster is down, a voter has no open journal to catch up with. */
	if (l->summary.problems[JSL_PROBLEM_JOURNAL_SHUT] == 0 &&
	    l->summary.problems[JSL_PROBLEM_JOURNAL_STALLED] == 0)
		report_each(l, JSL_PROBLEM_VOTER_BEHIND, s->behind & ~told, say_behind);
	report_each(l, JSL_PROBLEM_DAMAGE_KEPT, s->damaged, say_damaged);
	report_each(l, JSL_PROBLEM_MAY_BOOTSTRAP, s->may_found, say_may_found);
}

/* ---- problems of files (F2) ---- */

static void report_lost(struct listing *l)
{
	const struct jsl_files_health *h = &l->facts->files;
	char name[2 * JSL_FILES_HASH_LEN + 1];

	say(l, "No live voter has %" PRIu64 " file%s:", h->lost, h->lost > 1 ? "s" : "");
	for (size_t i = 0; i < h->n_lost_names; i++) {
		jsl_hex(h->lost_names[i], JSL_FILES_HASH_LEN, name);
		say(l, "%s %s", i > 0 ? "," : "", name);
	}
	say(l, h->lost > h->n_lost_names ? " and others." : ".");
	say_set(l, " Start ", l->voters.down, ".");
	say(l, " To bring a file back, upload the same bytes again.");
	report(l, JSL_PROBLEM_FILES_LOST, 0);
}

static void report_incomplete(struct listing *l, uint64_t files, uint64_t endangered)
{
	say(l, "Some voter lacks %" PRIu64 " file%s.", files, files > 1 ? "s" : "");
	if (endangered > 0)
		say(l, " Of these, %" PRIu64 " %s on no majority of the voters.",
		    endangered, endangered > 1 ? "are" : "is");
	say_set(l, " Start ", l->voters.down, ".");
	say_set(l, " Make room at ", l->voters.no_room, ".");
	say(l, " The voters copy files by themselves. Replace no disk until then.");
	report(l, JSL_PROBLEM_FILES_INCOMPLETE, 0);
}

static void say_no_room(struct listing *l, uint32_t voter)
{
	(void)voter;
	say(l,
	    "takes no files until you make room. Files leave 4 x journal-mb + 64 MB of "
	    "its disk free.");
}

/* The other counts include the lost files. */
static void check_files(struct listing *l)
{
	const struct jsl_files_health *h = &l->facts->files;

	if (h->lost > 0)
		report_lost(l);
	if (h->incomplete > h->lost)
		report_incomplete(l, h->incomplete - h->lost,
				  h->endangered - jsl_min(h->lost, h->endangered));
	report_each(l, JSL_PROBLEM_FILES_NO_ROOM, l->voters.no_room, say_no_room);
}

/* ---- problems of any node ---- */

/* A stray voter may have a list of its own, and be missing from ours (L27). */
static void check_histories(struct listing *l)
{
	const struct jsl_node_info *witness = NULL;

	for (size_t i = 0; i < l->facts->n_nodes; i++) {
		const struct jsl_node_info *node = &l->facts->nodes[i];

		if (witness == NULL && has(node, JSL_NODE_OTHER_HISTORY))
			witness = node;
		if (!is_stray(l, node))
			continue;
		say(l,
		    "Voter %" PRIu64
		    " belongs to another history, and has other jobs. %s.",
		    node->id, JSL_ADVICE_TWO_HISTORIES);
		report(l, JSL_PROBLEM_OTHER_HISTORY, node->id);
	}
	if (witness == NULL || l->summary.problems[JSL_PROBLEM_OTHER_HISTORY] > 0)
		return;
	say(l, "Node %" PRIu64 " hears a voter of another history. Its log names it. %s.",
	    witness->id, JSL_ADVICE_TWO_HISTORIES);
	report(l, JSL_PROBLEM_OTHER_HISTORY, 0);
}

static void check_timing(struct listing *l)
{
	const struct jsl_health_facts *f = l->facts;
	bool stretched = false;

	/* The leader sets the lease. Between leaders, the voters remember it. */
	for (size_t i = 0; i < f->n_nodes; i++)
		if (f->leader == 0 || f->nodes[i].id == f->leader)
			stretched |= has(&f->nodes[i], JSL_NODE_STRETCHED);
	if (!stretched)
		return;
	say(l, "The timing is stretched");
	if (f->leader != 0 && f->lease_ms != 0)
		say(l, " to a lease of %" PRIu64 " ms", f->lease_ms);
	say(l, ": leaderships ran out in quick succession, because machines or the "
	       "network are slow. A failover takes longer until the timing recovers.");
	report(l, JSL_PROBLEM_TIMING_STRETCHED, 0);
}

static void check_fitness(struct listing *l)
{
	for (size_t i = 0; i < l->facts->n_nodes; i++) {
		const struct jsl_node_info *node = &l->facts->nodes[i];

		if (!jsl_placement_is_broken(node))
			continue;
		say(l, "Worker %" PRIu64 " cannot start JVMs. Its log has the reason.",
		    node->id);
		report(l, JSL_PROBLEM_WORKER_UNFIT, node->id);
	}
}

static void check_worker_disks(struct listing *l)
{
	for (size_t i = 0; i < l->facts->n_nodes; i++) {
		const struct jsl_node_info *node = &l->facts->nodes[i];

		if (!has(node, JSL_NODE_WORKER_DISK))
			continue;
		say(l,
		    "Worker %" PRIu64
		    " has a full or failing disk, so jobs and functions with files need "
		    "another worker. Free space in its data directory, or see its log.",
		    node->id);
		report(l, JSL_PROBLEM_WORKER_DISK, node->id);
	}
}

static bool is_voter(const struct jsl_health_facts *f, uint64_t id)
{
	for (size_t i = 0; i < f->n_voters; i++)
		if (f->voters[i].id == id)
			return true;
	return false;
}

static void check_machines(struct listing *l, const Store__Machines *all)
{
	for (size_t i = 0; i < all->n_of; i++) {
		const Store__Machine *m = all->of[i];

		if (m->state != JSL_MACHINE_STATE(ACTIVE) || !m->is_managed ||
		    is_voter(l->facts, m->id) || jsl_health_node(l->facts, m->id) != NULL)
			continue;
		say(l,
		    "Machine %" PRIu64 " is down. Start it, or if it is gone for good, "
		    "run: jsl-client machine %" PRIu64 " remove --lost",
		    m->id, m->id);
		report(l, JSL_PROBLEM_MACHINE_DOWN, m->id);
	}
	for (size_t i = 0; l->facts->leader != 0 && i < all->n_differences; i++) {
		const Store__SettingDifference *d = all->differences[i];

		say(l,
		    "The machines %" PRIu64 " and %" PRIu64 " differ in %.200s. On the "
		    "machine that is outdated, run jsl-setup --sync with the ID of the "
		    "other one.",
		    d->first, d->second, d->setting);
		report(l, JSL_PROBLEM_SETTINGS_DIFFER, d->second);
	}
}

/* The leader has written the @text, which may be NULL. */
static void report_disk(struct listing *l, enum jsl_problem_code code,
			const Store__Disk *d, const char *text)
{
	if (text == NULL)
		return;
	say(l, "%s", text);
	l->disk = d->name;
	report(l, code, 0);
}

static void check_disks(struct listing *l, const Store__Disks *all)
{
	for (size_t i = 0; i < all->n_of; i++) {
		const Store__DiskView *v = all->of[i];

		report_disk(l, JSL_PROBLEM_DISK_UNAVAILABLE, v->disk, v->problem);
		report_disk(l, JSL_PROBLEM_DISK_AT_RISK, v->disk, v->warning);
	}
}

struct jsl_health_summary jsl_problems_list(const struct jsl_health_facts *facts,
					    jsl_problem_fn fn, void *arg)
{
	struct listing l = {.facts = facts, .fn = fn, .arg = arg};

	survey(&l);
	check_leader(&l);
	check_workers(&l);
	check_journal(&l);
	report_each(&l, JSL_PROBLEM_VOTER_DOWN, l.voters.down, say_down);
	check_histories(&l);
	check_voters(&l);
	check_files(&l);
	check_timing(&l);
	check_fitness(&l);
	check_worker_disks(&l);
	if (facts->machines != NULL)
		check_machines(&l, facts->machines);
	if (facts->disks != NULL && facts->leader != 0)
		check_disks(&l, facts->disks);
	return l.summary;
}

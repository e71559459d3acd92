/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Single histories of three voters. Each shows what a rule is for, and what the journal
 * promises to users. Node i has the id i + 1.
 */

#include <errno.h>
#include <string.h>

#include "journal_world.h"

#include "base/util.h"

static bool demand(struct jw *w, bool holds, const char *what)
{
	return holds || jw_fail(w, what, 0, w->top);
}

static bool wait_ms(struct jw *w, uint64_t ms)
{
	return demand(w, w->now < 600000 * JW_MS, "the story ends within ten minutes") &&
	       jw_run(w, w->now + ms * JW_MS);
}

static void cut(struct jw *w, size_t node, bool off)
{
	for (size_t i = 0; i < w->n_nodes; i++) {
		w->cut[node][i] = w->cut[i][node] = off && i != node;
		if (off)
			jw_unlink(w, node, i);
	}
}

/* Appends at @node, and waits until it is answered. */
static bool append(struct jw *w, size_t node)
{
	uint64_t number = w->nodes[node].number + 1;

	jw_append(w, node, 10);
	return wait_ms(w, 100) &&
	       demand(w, w->nodes[node].answered == number, "an append is answered");
}

/* All voters run, and @leader leads. */
static bool begin(struct jw *w, size_t leader)
{
	for (size_t i = 0; i < w->n_nodes; i++)
		jw_start(w, i);
	return demand(w, jw_elect(w, leader), "a leader is elected") && wait_ms(w, 50);
}

static bool appends_from_all_voters(struct jw *w)
{
	if (!begin(w, 2) || !append(w, 0) || !append(w, 1) || !append(w, 2) ||
	    !wait_ms(w, 50))
		return false;
	for (size_t i = 0; i < 3; i++)
		if (!demand(w, w->nodes[i].state.count == 3, "all voters apply all"))
			return false;
	return true;
}

static bool nothing_is_written_before_the_first_append(struct jw *w)
{
	if (!begin(w, 2) || !wait_ms(w, 1000))
		return false;
	for (size_t i = 0; i < 3; i++)
		if (!demand(w, w->nodes[i].disk.n == 0 && !w->nodes[i].disk.record.used,
			    "nothing is written"))
			return false;
	return true;
}

/* L3: the highest id leads although it was away. */
static bool a_leader_fetches_what_it_lacks(struct jw *w)
{
	if (!begin(w, 1) || !append(w, 0))
		return false;
	jw_crash(w, 2);
	if (!append(w, 0) || !append(w, 1))
		return false;
	jw_start(w, 2);
	cut(w, 0, true);
	return demand(w, jw_elect(w, 2), "elected") && wait_ms(w, 300) && append(w, 2) &&
	       demand(w, w->nodes[2].state.count == 4, "nothing is missing") &&
	       demand(w, w->n_fetches > 0, "it fetched");
}

static bool all_are_killed_at_once(struct jw *w)
{
	if (!begin(w, 2) || !append(w, 0) || !append(w, 2))
		return false;
	for (size_t i = 0; i < 3; i++)
		jw_crash(w, i);
	return begin(w, 0) && wait_ms(w, 200) && append(w, 1) &&
	       demand(w, w->nodes[1].state.count == 3, "all is there");
}

/* L15: at ten appends a second, memory has those of a few seconds. */
static bool a_small_state_has_a_short_log(struct jw *w)
{
	if (!begin(w, 2))
		return false;
	for (int i = 0; i < 500; i++)
		if (!append(w, 0))
			return false;
	return demand(w, w->bytes_max < w->limits.kept / 10, "the log stays short");
}

/* The others have fast disks, so nobody waits for the leader's. */
static bool a_stalled_disk_costs_no_leadership(struct jw *w)
{
	uint64_t elections;

	if (!begin(w, 2) || !append(w, 0))
		return false;
	elections = w->n_elections;
	w->nodes[2].stall_until = w->now + 5000 * JW_MS;
	for (int i = 0; i < 20; i++)
		if (!append(w, (size_t)i % 3))
			return false;
	return wait_ms(w, 5000) &&
	       demand(w, w->n_elections == elections && w->nodes[2].led != 0,
		      "the leader stays");
}

/* L11 */
static bool a_leader_with_a_broken_disk_hands_over(struct jw *w)
{
	if (!begin(w, 2) || !append(w, 0))
		return false;
	jw_fail_disk(w, 2);
	return wait_ms(w, 300) && append(w, 0) &&
	       demand(w, w->n_hand_overs == 1 && w->nodes[2].led == 0,
		      "another one leads");
}

/* L13: node 1 confirms an entry and loses it without a word. The leader remembers. */
static bool a_leader_notices_lost_entries(struct jw *w)
{
	struct jw_disk *d = &w->nodes[1].disk;

	if (!begin(w, 2) || !append(w, 2))
		return false;
	cut(w, 0, true);
	if (!append(w, 2))
		return false;
	jw_crash(w, 1);
	jw_disk_cut(d, d->first + d->n - 2);
	w->n_lost++;
	jw_start(w, 1);
	/* It is told, but the leader is gone before the entry is on its disk again. */
	w->nodes[1].stall_until = w->now + 500 * JW_MS;
	if (!wait_ms(w, 100))
		return false;
	jw_crash(w, 2);
	cut(w, 0, false);
	jw_elect(w, 0);
	jw_append(w, 0, 5);
	return wait_ms(w, 1000) &&
	       demand(w,
		      w->top == w->nodes[2].disk.first + w->nodes[2].disk.n - 1 ||
			      w->nodes[1].state.index >= 3,
		      "the journal waits for the entry") &&
	       begin(w, 2) && wait_ms(w, 300) && append(w, 0);
}

/* L14: once all voters were there, one may go before the first use. */
static bool the_first_use_needs_a_majority(struct jw *w)
{
	if (!begin(w, 2))
		return false;
	cut(w, 0, true);
	return wait_ms(w, 10) && append(w, 2);
}

/* L13, L14: node 1 has lost its record, and with it the entry that only it and node 2
 * have. */
static bool a_lost_record_may_have_had_entries(struct jw *w)
{
	if (!begin(w, 2))
		return false;
	cut(w, 0, true);
	if (!append(w, 2))
		return false;
	jw_lose_disk(w, 1);
	jw_crash(w, 2);
	jw_start(w, 1);
	cut(w, 0, false);
	jw_elect(w, 0);
	jw_append(w, 0, 5);
	return wait_ms(w, 1000) && begin(w, 2) && wait_ms(w, 300) && append(w, 0);
}

/* L13: node 1 has lost its disk. It has some entries again when node 2 dies, too. */
static bool a_part_of_the_entries_is_not_enough(struct jw *w)
{
	if (!begin(w, 2) || !append(w, 2))
		return false;
	cut(w, 0, true);
	for (int i = 0; i < 50; i++) { /* fast, or a snapshot would take their place */
		jw_append(w, 2, 10);
		if (!wait_ms(w, 20))
			return false;
	}
	jw_lose_disk(w, 1);
	jw_start(w, 1);
	w->weather.delay_us = 20 * JW_MS;
	while (w->nodes[1].disk.n == 0)
		if (!wait_ms(w, 1))
			return false;
	jw_crash(w, 2);
	cut(w, 0, false);
	jw_elect(w, 0);
	jw_append(w, 0, 5);
	return wait_ms(w, 1000) && begin(w, 2) && wait_ms(w, 1000) && append(w, 0) &&
	       demand(w, w->nodes[0].state.count == 53, "all is there");
}

/* L14: node 1 joined late, and is told that it lacks nothing. So node 0 may go. */
static bool an_unused_journal_lacks_nothing(struct jw *w)
{
	jw_lose_disk(w, 1);
	if (!begin(w, 2) || !wait_ms(w, 100) ||
	    !demand(w, !w->nodes[1].disk.record.recovering, "it lacks nothing") ||
	    !demand(w, !w->nodes[1].disk.record.used, "nothing is used"))
		return false;
	cut(w, 0, true);
	return wait_ms(w, 10) && append(w, 2);
}

static void replace_disk(struct jw *w, size_t node)
{
	jw_lose_disk(w, node);
	w->nodes[node].disk.promise = (struct jsl_election_leader){0};
	w->nodes[node].disk.record.recovering = false;
	jw_start(w, node);
}

/*
 * L13: nodes 1 and 2 have new disks, so together they could begin a new cluster. But they
 * wait for node 0, which has an entry. Even then a person has to say that there were no
 * others.
 */
static bool new_disks_are_no_new_journal(struct jw *w)
{
	if (!begin(w, 2) || !append(w, 0))
		return false;
	cut(w, 0, true);
	replace_disk(w, 1);
	replace_disk(w, 2);
	jw_elect(w, 2);
	jw_append(w, 2, 5);
	if (!wait_ms(w, 1000) ||
	    !demand(w, w->nodes[2].answered == 0, "it waits for node 0"))
		return false;
	cut(w, 0, false);
	if (!begin(w, 2) || !wait_ms(w, 1000) ||
	    !demand(w, w->nodes[2].answered == 0, "it waits for a person"))
		return false;
	jw_crash(w, 1);
	w->nodes[1].disk.record.recovering = false;
	return begin(w, 2) && wait_ms(w, 1000) &&
	       demand(w, w->nodes[2].state.count == 2, "all is there");
}

/* L6: node 0 has another entry there than the sender. */
static bool entries_after_another_one_are_refused(struct jw *w)
{
	struct jsl_journal_message m = {.kind = JSL_JOURNAL_ENTRIES, .from = 3, .to = 1};
	struct jsl_journal_event ev = {.type = JSL_JOURNAL_EV_MESSAGE, .message = &m};

	if (!begin(w, 2) || !append(w, 0) || !wait_ms(w, 50))
		return false;
	m.leader = (struct jsl_election_leader){.epoch = w->nodes[2].led, .id = 3};
	m.history = jsl_journal_flags(w->nodes[2].j).history;
	m.prev = (struct jsl_journal_position){w->nodes[2].led + 1, w->top};
	return demand(w, jw_step(w, 0, ev) == -EINVAL, "they are refused");
}

/* L6: the copy ends before an entry that node 0 has acknowledged. */
static bool a_late_copy_shortens_no_log(struct jw *w)
{
	struct jsl_journal_message m = {.kind = JSL_JOURNAL_ENTRIES, .from = 3, .to = 1};
	struct jsl_journal_event ev = {.type = JSL_JOURNAL_EV_MESSAGE, .message = &m};

	if (!begin(w, 2) || !append(w, 0))
		return false;
	cut(w, 1, true);
	w->nodes[2].stall_until = w->now + 500 * JW_MS; /* nothing is committed */
	jw_append(w, 2, 10);
	jw_append(w, 2, 10);
	if (!wait_ms(w, 50))
		return false;
	m.leader = (struct jsl_election_leader){.epoch = w->nodes[2].led, .id = 3};
	m.history = jsl_journal_flags(w->nodes[2].j).history;
	m.prev = (struct jsl_journal_position){w->nodes[2].led, w->top + 1};
	return demand(w, jw_step(w, 0, ev) == 0, "the copy is taken") &&
	       demand(w, jsl_journal_last(w->nodes[0].j).index == w->top + 2,
		      "L6: acknowledged entries stay");
}

/* Runs until the log of @node has an entry of the newest epoch. */
static bool wait_for_open(struct jw *w, size_t node)
{
	uint64_t until = w->now + 1000 * JW_MS;

	while (jsl_journal_last(w->nodes[node].j).epoch < w->epoch)
		if (!demand(w, w->now < until, "OPEN arrives") || !jw_run(w, w->now + 1))
			return false;
	return true;
}

/*
 * L5: in epoch 3, an entry of epoch 1 reaches a majority. Node 1 still replaces it,
 * because its log ends with epoch 2. Source: figure 8 of the paper on Raft.
 */
static bool an_old_entry_at_a_majority_is_not_committed(struct jw *w)
{
	if (!begin(w, 2) || !append(w, 2))
		return false;
	cut(w, 2, true);
	jw_append(w, 2, (size_t)w->limits.window * 2); /* it travels alone */
	if (!jw_elect(w, 1) || !wait_for_open(w, 1))
		return false;
	cut(w, 1, true);
	if (!wait_ms(w, 200))
		return false;
	w->cut[0][2] = w->cut[2][0] = false;
	w->weather.sync_us = 0;
	if (!jw_elect(w, 2) || !wait_for_open(w, 2))
		return false;
	while (w->nodes[0].disk.n < 3)
		if (!jw_run(w, w->now + 1))
			return false;
	w->nodes[0].stall_until = w->now + 500 * JW_MS;
	if (!wait_ms(w, 50))
		return false;
	jw_crash(w, 2);
	jw_crash(w, 0);
	jw_disk_cut(&w->nodes[0].disk, 3); /* the write of OPEN is torn */
	jw_start(w, 0);
	cut(w, 1, false);
	return jw_elect(w, 1) && wait_ms(w, 300) && append(w, 1);
}

/* ---- L42, L43: node 2 needs a snapshot, and nodes 0 and 1 are current ---- */

/* Node 2 returns, and is elected before it has heard of its lag. */
static bool elect_a_voter_that_lags(struct jw *w)
{
	if (!begin(w, 0) || !append(w, 0))
		return false;
	jw_crash(w, 2);
	for (int i = 0; i < 200; i++) {
		jw_append(w, 0, (size_t)w->limits.window * 2);
		if (!wait_ms(w, 20))
			return false;
	}
	jw_start(w, 2);
	return demand(w, jw_elect(w, 2), "elected");
}

static bool node_1_serves(struct jw *w, uint64_t n_resigned)
{
	return wait_ms(w, 400) && append(w, 0) &&
	       demand(w, w->nodes[1].led != 0 && w->n_resigned == n_resigned,
		      "L42: the highest current voter leads");
}

static bool a_leader_that_needs_a_snapshot_resigns(struct jw *w)
{
	return elect_a_voter_that_lags(w) && node_1_serves(w, 1) &&
	       demand(w, w->n_fetches == 0, "L42: no state is saved for its fetch") &&
	       append(w, 2) &&
	       demand(w, !jsl_journal_lags(w->nodes[2].j), "it is current");
}

static bool it_resigns_among_older_voters(struct jw *w)
{
	w->no_bases = true;
	return elect_a_voter_that_lags(w) && node_1_serves(w, 1);
}

/* Node 2 is elected twice more: while it waits, and as a last resort after the wait. */
static bool a_failed_fetch_ends_the_lead_and_waits(struct jw *w)
{
	w->nodes[2].is_small = true;
	if (!elect_a_voter_that_lags(w) || !node_1_serves(w, 1) || !jw_elect(w, 2) ||
	    !node_1_serves(w, 2))
		return false;
	cut(w, 2, true);
	if (!wait_ms(w, 5000))
		return false;
	cut(w, 2, false);
	return jw_elect(w, 2) && node_1_serves(w, 3) &&
	       demand(w, w->n_fetches == 1, "L42: it fetches as a last resort");
}

/* The world sets no timers that are so far away. */
static bool run_to_deadline(struct jw *w, size_t node)
{
	uint64_t at = jsl_journal_deadline(w->nodes[node].j);

	return demand(w, at <= w->now + 10000 * JW_MS, "L42: a fetch has a deadline") &&
	       jw_run(w, at) &&
	       jw_step(w, node,
		       (struct jsl_journal_event){.type = JSL_JOURNAL_EV_TIMER}) == 0;
}

static bool a_stalled_fetch_ends_the_lead(struct jw *w)
{
	if (!elect_a_voter_that_lags(w))
		return false;
	w->nodes[0].cannot_save = w->nodes[1].cannot_save = true;
	return node_1_serves(w, 1) && jw_elect(w, 2) && wait_ms(w, 300) &&
	       run_to_deadline(w, 2) && node_1_serves(w, 2);
}

static const struct {
	const char *name;
	bool (*tell)(struct jw *w);
} stories[] = {
#define STORY(name) {#name, name}
	STORY(appends_from_all_voters),
	STORY(nothing_is_written_before_the_first_append),
	STORY(a_leader_fetches_what_it_lacks),
	STORY(all_are_killed_at_once),
	STORY(a_stalled_disk_costs_no_leadership),
	STORY(a_leader_with_a_broken_disk_hands_over),
	STORY(a_leader_notices_lost_entries),
	STORY(the_first_use_needs_a_majority),
	STORY(a_lost_record_may_have_had_entries),
	STORY(a_part_of_the_entries_is_not_enough),
	STORY(an_unused_journal_lacks_nothing),
	STORY(new_disks_are_no_new_journal),
	STORY(entries_after_another_one_are_refused),
	STORY(a_small_state_has_a_short_log),
	STORY(a_late_copy_shortens_no_log),
	STORY(an_old_entry_at_a_majority_is_not_committed),
	STORY(a_leader_that_needs_a_snapshot_resigns),
	STORY(it_resigns_among_older_voters),
	STORY(a_failed_fetch_ends_the_lead_and_waits),
	STORY(a_stalled_fetch_ends_the_lead),
};

static bool tell(size_t i, bool trace)
{
	static struct jw w;
	bool ok;

	jw_init(&w, i + 1, 3);
	w.trace = trace;
	w.calm = w.clocks = true;
	w.limits.kept = w.limits.uncommitted = 100000;
	jw_schedule(&w, (struct jw_event){.type = JW_READ});
	ok = stories[i].tell(&w) && w.failure[0] == '\0';
	printf("%s, 3 voters: %s\n", stories[i].name, ok ? "ok" : w.failure);
	jw_deinit(&w);
	return ok;
}

bool jw_stories(const char *name, bool trace)
{
	bool ok = true;

	for (size_t i = 0; i < JSL_COUNT(stories); i++)
		if (name == NULL || strcmp(name, stories[i].name) == 0)
			ok &= tell(i, trace);
	return ok;
}

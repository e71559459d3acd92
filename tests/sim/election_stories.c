/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The stories; see election_stories.h. Times are from the fault to the moment
 * that a new leader acts and a quorum follows it.
 */

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "election_stories.h"
#include "election_world.h"

#include "base/util.h"

#define D (500 * MS)

static bool demand(struct world *w, bool holds, const char *what)
{
	return holds || world_fail(w, what, 0, 0);
}

static bool has_role(const struct world *w, size_t i, enum jsl_election_role role)
{
	return w->nodes[i].e != NULL && w->nodes[i].role == role;
}

/* @leader leads, every other voter that runs follows, observers observe. */
static bool all_follow(const struct world *w, size_t leader)
{
	for (size_t i = 0; i < w->n_nodes; i++) {
		enum jsl_election_role role =
			i < w->n_voters ? JSL_ELECTION_FOLLOWING : JSL_ELECTION_OBSERVING;

		if (w->nodes[i].e != NULL &&
		    !has_role(w, i, i == leader ? JSL_ELECTION_LEADING : role))
			return false;
	}
	return leader < w->n_nodes && world_leader(w) == leader;
}

/* All voters but @late start within 300 ms. */
static bool elect(struct world *w, size_t late)
{
	size_t best = late == w->n_voters - 1 ? late - 1 : w->n_voters - 1;

	for (size_t i = 0; i < w->n_nodes; i++)
		if (i != late)
			world_start_at(w, i, w->now + world_between(w, 0, 300 * MS));
	return demand(w, world_run(w, w->now + 1300 * MS) && all_follow(w, best),
		      "the highest of those that started leads");
}

static bool highest_id_wins(struct world *w)
{
	uint64_t from = w->now;

	for (size_t i = 0; i < w->n_nodes; i++)
		world_start(w, i);
	return demand(w, world_run_to_leader(w, from + 5 * MS), "all heard: at once") &&
	       demand(w, world_run(w, from + 200 * MS), "safe") &&
	       demand(w, all_follow(w, w->n_voters - 1), "the highest id leads") &&
	       demand(w, w->established[1] == w->n_voters, "in the first epoch");
}

static bool highest_id_wins_when_started_by_hand(struct world *w)
{
	for (size_t i = 0; i < w->n_nodes; i++)
		world_start_at(w, i, w->now + i * 700 * MS / w->n_nodes);
	return demand(w, world_run(w, w->now + 1600 * MS), "safe") &&
	       demand(w, all_follow(w, w->n_voters - 1), "the highest id leads") &&
	       demand(w, w->established[1] == w->n_voters, "in the first epoch");
}

/* This holds for the highest id too, and for a voter without a record (R12b). */
static bool late_joiner_follows(struct world *w)
{
	size_t top = w->n_voters - 1;

	if (!elect(w, top))
		return false;
	world_start(w, top);
	if (!world_run(w, w->now + 150 * MS) ||
	    !demand(w, all_follow(w, top - 1), "the late joiner follows") ||
	    !demand(w, w->nodes[top - 1].changes == 1, "without an election"))
		return false;
	world_run(w, w->now + D);
	world_crash(w, top - 1); /* and its vote counts: */
	return demand(w, world_run_to_leader(w, w->now + D + 5 * MS),
		      "it makes a quorum") &&
	       demand(w, world_leader(w) == top, "and leads");
}

static bool rejoiner_follows(struct world *w)
{
	size_t top = w->n_voters - 1;

	if (!elect(w, w->n_nodes))
		return false;
	world_crash(w, 0);
	world_start_at(w, 0, w->now + 20 * MS);
	return world_run(w, w->now + 150 * MS) &&
	       demand(w, all_follow(w, top), "the rejoiner follows") &&
	       demand(w, w->nodes[top].changes == 1, "without an election");
}

static bool next_highest_leads_after_a_crash(struct world *w)
{
	size_t top = w->n_voters - 1;
	uint64_t from;

	if (!elect(w, w->n_nodes))
		return false;
	world_crash(w, top);
	from = w->now;
	if (!demand(w, world_run_to_leader(w, from + D + 5 * MS),
		    "D and three round trips after a crash"))
		return false;
	printf("%zu voters, leader crashed: next acts after %" PRIu64 " us\n",
	       w->n_voters, w->now - from);
	world_run(w, w->now + 200 * MS);
	if (!demand(w, all_follow(w, top - 1), "the next highest leads"))
		return false;
	world_start(w, top);
	return world_run(w, w->now + 1000 * MS) &&
	       demand(w, all_follow(w, top - 1), "a higher id that rejoins follows");
}

static bool clean_stop_hands_over_at_once(struct world *w)
{
	size_t top = w->n_voters - 1;
	uint64_t from;

	if (!elect(w, w->n_nodes))
		return false;
	from = w->now;
	world_give(w, top, JSL_ELECTION_EV_RELEASE, 0);
	world_crash(w, top);
	return demand(w, world_run_to_leader(w, from + 5 * MS),
		      "no lease is waited for") &&
	       demand(w, world_run(w, w->now + 200 * MS), "safe") &&
	       demand(w, all_follow(w, top - 1), "the next highest leads");
}

/* R13: its port refuses connects, so the others do not wait for the end of its lease. */
static bool killed_leader_is_not_waited_for(struct world *w)
{
	size_t top = w->n_voters - 1;
	uint64_t from;

	w->trusts = true;
	if (!elect(w, w->n_nodes))
		return false;
	world_crash(w, top);
	from = w->now;
	return demand(w, world_run_to_leader(w, from + 5 * MS),
		      "no lease is waited for") &&
	       demand(w, world_run(w, w->now + 200 * MS), "safe") &&
	       demand(w, all_follow(w, top - 1), "the next highest leads");
}

static bool leader_hands_over_to_whom_it_names(struct world *w)
{
	size_t top = w->n_voters - 1;
	uint64_t from;

	if (!elect(w, w->n_nodes))
		return false;
	from = w->now;
	world_give(w, top, JSL_ELECTION_EV_TRANSFER, 1);
	return demand(w, world_leader(w) == w->n_nodes, "it acts no more") &&
	       demand(w, world_run_to_leader(w, from + 5 * MS), "at once") &&
	       demand(w, world_run(w, w->now + 200 * MS), "safe") &&
	       demand(w, all_follow(w, 0), "the named one leads");
}

/* R10: a voter has promised a higher epoch to a candidate that failed. */
static bool stuck_voter_is_fetched(struct world *w, uint64_t promised_to)
{
	size_t top = w->n_voters - 1;
	uint64_t until;

	if (!elect(w, w->n_nodes))
		return false;
	world_crash(w, 0);
	w->nodes[0].record.promised_epoch = 7;
	w->nodes[0].record.promised_to = promised_to;
	w->ever[0] = 7;
	world_start(w, 0);
	for (until = w->now + 2 * D; w->now < until;)
		if (!world_run(w, w->now + MS) ||
		    !demand(w, world_leader(w) == top, "the leader acts on"))
			return false;
	return demand(w, all_follow(w, top), "it follows") &&
	       demand(w, w->nodes[top].changes == 1, "no change of role") &&
	       demand(w, w->n_raises == 1 && w->established[8] == top + 1,
		      "the same reign goes on above it");
}

static bool stuck_voter_is_fetched_without_an_outage(struct world *w)
{
	return stuck_voter_is_fetched(w, 2);
}

/* The leader itself raised its epoch, and failed, or died and restarted. */
static bool voter_stuck_on_the_leaders_promise_is_fetched(struct world *w)
{
	return stuck_voter_is_fetched(w, w->n_voters);
}

/* R12a: the PREPAREs of the first start are lost for longer than prepare-ms. The
 * candidate is no longer fresh, and the others are no quorum of fresh voters. */
static bool first_start_survives_lost_prepares(struct world *w)
{
	size_t quorum = w->n_voters / 2 + 1, top = quorum - 1;

	for (size_t i = 0; i < quorum; i++)
		world_start(w, i);
	world_run(w, w->now + w->opts.settle_us - 5 * MS);
	for (size_t i = 0; i < quorum; i++)
		w->cut[top][i] = true;
	world_run(w, w->now + w->opts.prepare_us + 65 * MS);
	if (!demand(w, w->nodes[top].record.promised_epoch == 1, "it has asked"))
		return false;
	memset(w->cut, 0, sizeof(w->cut));
	return demand(w, world_run_to_leader(w, w->now + 30 * MS), "it asks again") &&
	       demand(w, world_leader(w) == top, "and leads");
}

/* The candidate of the first start hears nothing any more, and repeats its PREPARE. */
static bool deaf_candidate_is_passed(struct world *w)
{
	size_t top = w->n_voters - 2;

	for (size_t i = 0; i <= top; i++)
		world_start(w, i);
	world_run(w, w->now + w->opts.settle_us - 5 * MS);
	for (size_t i = 0; i < top; i++)
		w->cut[i][top] = true;
	return demand(w, world_run_to_leader(w, w->now + w->opts.prepare_us + 200 * MS),
		      "it is waited for once") &&
	       demand(w, world_leader(w) == top - 1, "the next highest leads");
}

/* R12: one voter of a bare quorum has lost its record. With voters that start late, and
 * never had a record, it makes another quorum of fresh voters. */
static bool lost_record_and_late_ones_wait_for_the_lease(struct world *w)
{
	size_t quorum = w->n_voters / 2 + 1;

	for (size_t i = 0; i < quorum; i++)
		world_start(w, i);
	if (!demand(w, world_run(w, w->now + 2000 * MS) && world_leader(w) == quorum - 1,
		    "a bare quorum leads itself"))
		return false;
	world_lose_record(w, 0);
	world_start(w, 0);
	for (size_t i = quorum; i < w->n_voters; i++)
		world_start(w, i);
	return demand(w, world_run(w, w->now + 4000 * MS), "safe") &&
	       demand(w, world_leader(w) < w->n_nodes, "and one leads");
}

/* Only the link between the leader and one voter is down. That voter has no leader, and
 * must not disturb the others (R6). */
static bool one_cut_link_changes_nothing(struct world *w)
{
	size_t top = w->n_voters - 1;

	if (!elect(w, w->n_nodes))
		return false;
	w->cut[top][0] = w->cut[0][top] = true;
	if (!world_run(w, w->now + 5000 * MS) ||
	    !demand(w, world_leader(w) == top, "the leader stays") ||
	    !demand(w, w->nodes[top].changes == 1, "and was never anything else") ||
	    !demand(w, has_role(w, 0, JSL_ELECTION_LOOKING), "hearsay is not following"))
		return false;
	w->cut[top][0] = w->cut[0][top] = false;
	return world_run(w, w->now + 200 * MS) &&
	       demand(w, all_follow(w, top), "it comes back by itself");
}

static bool a_minority_has_no_leader(struct world *w)
{
	size_t quorum = w->n_voters / 2 + 1;

	if (!elect(w, w->n_nodes))
		return false;
	for (size_t i = quorum - 1; i < w->n_voters; i++)
		world_crash(w, i);
	world_run(w, w->now + D);
	for (uint64_t end = w->now + 10000 * MS; w->now < end;) {
		if (!world_run(w, w->now + 10 * MS) ||
		    !demand(w, world_leader(w) == w->n_nodes, "no quorum, no leader"))
			return false;
	}
	for (size_t i = 0; i < w->n_nodes; i++)
		if (i >= w->n_voters &&
		    !demand(w, has_role(w, i, JSL_ELECTION_LOOKING), "nobody observes"))
			return false;
	return true;
}

/* D - D_L, which are 3 ms, and three round trips */
#define SOON (5 * MS)

/* Cuts the links from @node (@mute), the links to it (@deaf), or both. */
static void cut_off(struct world *w, size_t node, bool mute, bool deaf)
{
	for (size_t i = 0; i < w->n_nodes; i++) {
		w->cut[node][i] = mute;
		w->cut[i][node] = deaf;
	}
}

/* Runs until the leader that was cut off stops leading. */
static bool run_out(struct world *w, size_t leader)
{
	while (world_leader(w) == leader)
		if (!world_run(w, w->now + MS / 10))
			return false;
	return true;
}

/* The next leader acts within @within_us after the old one has stopped, which is at most
 * D_L after the cut. The old leader returns as its follower. */
static bool next_leads(struct world *w, bool mute, bool deaf, uint64_t within_us)
{
	size_t top = w->n_voters - 1;
	uint64_t from;

	for (size_t i = 0; i < w->n_nodes; i++)
		world_start(w, i);
	if (!world_run(w, w->now + 1300 * MS + world_between(w, 0, 100 * MS)) ||
	    !demand(w, world_leader(w) == top, "the highest id leads"))
		return false;
	cut_off(w, top, mute, deaf);
	from = w->now;
	if (!run_out(w, top) ||
	    !demand(w, world_run_to_leader(w, w->now + within_us), "in time"))
		return false;
	printf("%zu voters, leader %s: next acts after %.1f ms\n", w->n_voters,
	       !deaf   ? "mute"
	       : !mute ? "deaf"
		       : "cut off",
	       (double)(w->now - from) / MS);
	if (!world_run(w, w->now + 200 * MS) ||
	    !demand(w, world_leader(w) == top - 1, "the next highest leads"))
		return false;
	cut_off(w, top, false, false);
	return world_run(w, w->now + 1000 * MS) &&
	       demand(w, world_leader(w) == top - 1, "joined, it disturbs nobody") &&
	       demand(w, w->nodes[top].role == JSL_ELECTION_FOLLOWING, "it follows");
}

/* The others wait for the end of the lease only. That end also shows them that the old
 * leader is not worth waiting for. */
static bool story_next_leads_when_the_leader_is_cut_off(struct world *w)
{
	return next_leads(w, true, true, SOON);
}

/* The old leader hears all votes, and cannot send to the others. */
static bool story_next_leads_when_the_leader_is_mute(struct world *w)
{
	return next_leads(w, true, false, SOON);
}

/* The old leader renews leases until its own has ended, and then frees them all (R9). The
 * others hear it looking and cannot reach it, so they wait for finalize-ms. */
static bool story_next_leads_when_the_leader_is_deaf(struct world *w)
{
	return next_leads(w, false, true, w->opts.finalize_us + SOON);
}

static void cut_between(struct world *w, size_t a, size_t b)
{
	w->cut[a][b] = w->cut[b][a] = true;
}

static bool all_lead_once(struct world *w)
{
	for (size_t i = 0; i < w->n_voters; i++)
		world_start(w, i);
	if (!world_run(w, w->now + 1300 * MS))
		return false;
	for (size_t i = 0; i < w->n_voters; i++)
		world_crash(w, i);
	return w->established[1] == w->n_voters;
}

/*
 * The voter with the highest id asks for epoch 2. It has all promises but one, when the
 * first voter that promised loses its record. The others have not heard of epoch 2,
 * except for the last one. They admit that voter again and elect another leader with its
 * vote. Then the last promise arrives.
 */
static bool ask(struct world *w, size_t top, size_t last)
{
	for (size_t i = last + 1; i < top; i++)
		cut_between(w, top, i);
	for (size_t i = 0; i < w->n_voters; i++)
		world_start(w, i);
	world_run(w, w->now + w->opts.settle_us - 5 * MS);
	w->links[top][last].delay_us = 1500 * MS;
	for (size_t i = 0; i < last; i++)
		for (size_t j = last; j < top; j++)
			cut_between(w, i, j);
	return world_run(w, w->now + 20 * MS) && w->nodes[0].record.promised_epoch == 2 &&
	       w->nodes[last].record.promised_epoch == 1;
}

static void begin_anew(struct world *w, size_t top, size_t last)
{
	cut_between(w, 0, top);
	for (size_t j = last; j < top; j++)
		w->cut[0][j] = w->cut[j][0] = false;
	w->cut[top - 1][last] = true;
	world_lose_record(w, 0);
	world_start(w, 0);
}

static bool story_lost_promise_is_void(struct world *w)
{
	size_t top = w->n_voters - 1, last = w->n_voters / 2 - 1;

	if (w->n_voters % 2 == 0)
		return true; /* then the others and the new vote are no quorum */
	w->opts.prepare_us = 3000 * MS;
	if (!all_lead_once(w))
		return world_fail(w, "all have promised", 1, 0);
	if (!ask(w, top, last))
		return world_fail(w, "one promise is missing", 2, 0);
	begin_anew(w, top, last);
	world_run(w, w->now + 1200 * MS);
	if (w->established[2] != top)
		return world_fail(w, "another leads with its new vote", 2, 0);
	world_run(w, w->now + 600 * MS);
	if (w->nodes[last].record.promised_to != top + 1)
		return world_fail(w, "the last promise is given", 2, 0);
	return w->failure[0] == '\0';
}

struct story {
	const char *name;
	bool (*fn)(struct world *w);
	size_t voters_min;
};

static const struct story stories[] = {
	{"highest_id_wins", highest_id_wins, 1},
	{"highest_id_wins_when_started_by_hand", highest_id_wins_when_started_by_hand, 1},
	{"late_joiner_follows", late_joiner_follows, 3},
	{"rejoiner_follows", rejoiner_follows, 3},
	{"next_highest_leads_after_a_crash", next_highest_leads_after_a_crash, 3},
	{"next_leads_when_the_leader_is_cut_off",
	 story_next_leads_when_the_leader_is_cut_off, 3},
	{"next_leads_when_the_leader_is_mute", story_next_leads_when_the_leader_is_mute,
	 3},
	{"next_leads_when_the_leader_is_deaf", story_next_leads_when_the_leader_is_deaf,
	 3},
	{"clean_stop_hands_over_at_once", clean_stop_hands_over_at_once, 3},
	{"killed_leader_is_not_waited_for", killed_leader_is_not_waited_for, 3},
	{"leader_hands_over_to_whom_it_names", leader_hands_over_to_whom_it_names, 3},
	{"stuck_voter_is_fetched_without_an_outage",
	 stuck_voter_is_fetched_without_an_outage, 3},
	{"voter_stuck_on_the_leaders_promise_is_fetched",
	 voter_stuck_on_the_leaders_promise_is_fetched, 3},
	{"first_start_survives_lost_prepares", first_start_survives_lost_prepares, 3},
	{"deaf_candidate_is_passed", deaf_candidate_is_passed, 5},
	{"lost_record_and_late_ones_wait_for_the_lease",
	 lost_record_and_late_ones_wait_for_the_lease, 3},
	{"lost_promise_is_void", story_lost_promise_is_void, 5},
	{"new_voters_give_way", story_new_voters_give_way, 5},
	{"new_voters_give_way_to_a_lone_voter", story_new_voters_give_way_to_a_lone_voter,
	 5},
	{"two_lists_that_lead_raise_an_alarm", story_two_lists_that_lead_raise_an_alarm,
	 5},
	{"epochs_go_on_in_a_new_list", story_epochs_go_on_in_a_new_list, 3},
	{"old_copy_of_a_record_is_refused", story_old_copy_of_a_record_is_refused, 3},
	{"one_cut_link_changes_nothing", one_cut_link_changes_nothing, 3},
	{"a_minority_has_no_leader", a_minority_has_no_leader, 2},
};

bool election_stories(const char *only, bool trace)
{
	bool ok = true;

	for (size_t i = 0; i < JSL_COUNT(stories); i++) {
		if (only != NULL && strcmp(only, stories[i].name) != 0)
			continue;
		for (size_t n = stories[i].voters_min; n <= WORLD_VOTERS_MAX; n++) {
			struct world *w = calloc(1, sizeof(*w));

			world_init(w, n, n, 2);
			w->trace = trace;
			if (!stories[i].fn(w)) {
				printf("%s, %zu voters: %s\n", stories[i].name, n,
				       w->failure);
				ok = false;
			}
			world_deinit(w);
			free(w);
		}
	}
	return ok;
}

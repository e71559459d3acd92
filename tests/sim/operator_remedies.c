/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The end of an episode. The faults stop, and the operator applies the remedies of
 * doc/operations/, but only those that a node asks for. Then the cluster must be well:
 * all voters have caught up and have the same state, the others follow, and a job ends.
 */

#include "operator_world.h"

#define LOOK_US	  MS(250)      /* between two looks of the operator */
#define SHUT_US	  SECONDS(5)   /* until the operator accepts a loss */
#define REMEDY_US SECONDS(180) /* a storm may have stretched the leases (R18) */

static size_t probe; /* an append */

static bool is_answered(struct world *w)
{
	(void)w;
	return op.appends[probe].answered && op.appends[probe].ledger == op.main;
}

/* ---- what is wrong? ---- */

static bool is_whole(int machine)
{
	const struct machine *m = &op.machines[machine];
	const struct record *r = &m->dir.record;

	return m->dir.ledger == op.main && !m->dir.forked && !r->journal.recovering &&
	       m->dir.held >= op.appends[probe].index &&
	       node_set_of(&r->voters) == op.voters &&
	       jsl_voter_list_number(r->voters.config_hash) == op.list;
}

static bool follows(int machine, int leader)
{
	return cluster_of(machine) != NULL &&
	       jsl_cluster_stamp(cluster_of(machine)).history == op.main->id &&
	       jsl_cluster_leader(cluster_of(machine), world_clock(op.w, machine)).id ==
		       op.w->nodes[leader].id;
}

static int main_leader(void)
{
	for_each_in (i, op.voters)
		if (cluster_of(i) != NULL &&
		    jsl_cluster_is_leader(cluster_of(i), world_clock(op.w, i), NULL) &&
		    (op.main == NULL || op.machines[i].dir.ledger == op.main ||
		     !op.machines[i].dir.old))
			return i;
	return -1;
}

/* Returns NULL if the cluster is well. */
static const char *diagnose(void)
{
	int leader = main_leader();

	if (leader < 0)
		return "there is no leader";
	if (probe == 0 || !is_answered(op.w)) {
		probe = node_append(leader);
		if (probe == 0 || !act_wait_for(LOOK_US, is_answered))
			return "the journal is shut";
	}
	for_each_in (i, op.voters)
		if (!is_whole(i) || !follows(i, leader))
			return "a voter has not caught up, or does not follow";
	if (!follows(GATEWAY, leader))
		return "the gateway does not follow";
	for_each_in (i, ALL_MACHINES)
		if (op.machines[i].enabled && !follows(i, leader))
			return "a worker does not follow";
	return history_all_answered(op.w) ? NULL : "a job does not end";
}

/* ---- remedies ---- */

/* A node that stops says: move its directory away, and start it. Without a majority, a
 * journal that lacks its record gets --accept-loss instead. */
static void replace_directory(int machine)
{
	struct machine *m = &op.machines[machine];

	if (m->reported && !m->dir.old)
		fail("R17: the directory of %d is taken for an old copy", machine + 1);
	m->config.no_bootstrap |= op.main != NULL;
	if (files_lack_record(&m->dir) && op.lost_epoch != 0)
		act_accept_loss(BIT(machine));
	else
		act_wipe(BIT(machine));
	act_start(BIT(machine) & op.voters);
}

static void accept_losses(void)
{
	for_each_in (i, op.voters) {
		const struct record *r = &op.machines[i].dir.record;

		if (r->journal.loss_accepted ||
		    (!r->journal.recovering && op.machines[i].dir.ledger != NULL))
			continue;
		act_accept_loss(BIT(i));
		act_start(BIT(i));
	}
}

/* L27: the cases in which a voter of another history stops by itself. */
static bool must_stop(int machine)
{
	const struct jsl_voter_list *own = &op.machines[machine].dir.record.voters;
	int half = (int)own->n / 2;
	uint32_t others = 0;

	for_each_in (i, op.voters)
		if (op.machines[i].dir.record.journal.bound && !ledger_is_foreign(i))
			others |= BIT(i);
	return (node_set_of(own) & BIT(machine)) != 0 &&
	       (count(others & node_set_of(own)) > half ||
		(op.lost_epoch == 0 &&
		 op.list > jsl_voter_list_number(own->config_hash) &&
		 count(others) > count(op.voters) / 2 && count(others) > half));
}

/* In the other cases only an alarm names it. */
static bool is_named(int machine)
{
	return op.machines[machine].enabled && op.machines[machine].alarming &&
	       ledger_is_foreign(machine) && !must_stop(machine);
}

void remedy_stops(void)
{
	for_each_in (i, ALL_MACHINES)
		if (op.machines[i].stopped || op.machines[i].reported || is_named(i))
			replace_directory(i);
}

static void apply_remedies(uint64_t since_us)
{
	remedy_stops();
	if (op.lost_epoch != 0 && since_us % SHUT_US < LOOK_US && since_us >= SHUT_US &&
	    !is_answered(op.w))
		accept_losses();
}

static void forget_excuses(void)
{
	op.may_split = op.accepted = false;
	op.lost_epoch = 0;
	for_each_in (i, op.voters)
		op.machines[i].dir.old = op.machines[i].dir.harmed = false;
	note("the cluster is well");
}

void remedy_all(void)
{
	const char *wrong = NULL;

	weather_calm();
	for_each_in (i, op.voters | BIT(WORKER) | BIT(GATEWAY))
		if (!op.machines[i].stopped)
			act_start(BIT(i));
	probe = 0;
	history_submit(op.w, GATEWAY);
	for (uint64_t us = 0; us < REMEDY_US && !has_failed(); us += LOOK_US) {
		act_wait(LOOK_US);
		apply_remedies(us);
		wrong = diagnose();
		if (wrong == NULL) {
			forget_excuses();
			return;
		}
	}
	fail("after the remedies %s", wrong);
}

/* ---- expectations ---- */

static uint64_t probed_life[VOTERS_MAX];
static size_t first_probe;

/* A voter keeps its append until it is applied. */
static bool serves(struct world *w)
{
	for (size_t i = first_probe; i <= op.n_appends; i++)
		if (op.appends[i].answered && op.appends[i].ledger == op.main)
			return history_all_answered(w);
	return false;
}

void expect_service(uint64_t us)
{
	uint64_t until = op.w->now + us, jobs = op.w->n_jobs;

	first_probe = op.n_appends + 1;
	for_each_in (i, ALL_VOTERS)
		probed_life[i] = 0;
	while (op.w->now < until && !has_failed()) {
		for_each_in (i, op.voters)
			if (probed_life[i] != op.w->nodes[i].life && node_append(i) != 0)
				probed_life[i] = op.w->nodes[i].life;
		if (op.w->n_jobs == jobs)
			history_submit(op.w, GATEWAY);
		if (op.w->n_jobs > jobs && serves(op.w))
			return;
		act_wait(LOOK_US);
	}
	fail("no append is answered, or no job ends, within %" PRIu64 " s", us / 1000000);
}

static int stopping;

static bool has_stopped(struct world *w)
{
	(void)w;
	return op.machines[stopping].stopped;
}

void expect_stop(int machine)
{
	stopping = machine;
	if (!act_wait_for(SECONDS(60), has_stopped))
		fail("J6: %d goes on with a directory that is not of this cluster",
		     machine + 1);
}

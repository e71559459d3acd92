/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * In each seed the operator founds a cluster, and takes it through some episodes.
 * Most episodes happen in a storm, and each ends with the remedies of the guide. The
 * operator stays within the limits of doc/internals/protocols.md, so each violation is a
 * fault.
 */

#include "operator_world.h"

#include "base/util.h"

#define OTHERS (BIT(WORKER) | BIT(GATEWAY))

static const struct config joining; /* by gossip */
static struct config site;	    /* the configuration of a new machine */

static void pass_time(void)
{
	act_wait(one_in(4) ? below(MS(200)) : below(MS(3000)));
}

static void maybe_storm(void)
{
	if (!one_in(3))
		weather_storm();
	pass_time();
}

static uint64_t draw_pause(void)
{
	return one_in(2) ? MS(100) : SECONDS(4);
}

static uint32_t draw_voters(void)
{
	static const int sizes[] = {1, 1, 1, 2, 3, 3, 3, 3, 4, 5, 5};

	return draw_some(ALL_VOTERS, sizes[below(JSL_COUNT(sizes))]);
}

/* ---- changes of the voters ---- */

/* After a change the guide asks for bootstrap = no. Not every operator reads it. */
static void edit_configurations(void)
{
	switch (below(op.no_ids ? 2
				: 4)) { /* two histories with the id 0 look the same */
	case 0:
		site = (struct config){.voters = op.voters, .no_bootstrap = true};
		act_configure(op.voters, site);
		break;
	case 1:
		site.no_bootstrap = true;
		for_each_in (i, op.voters)
			op.machines[i].config.no_bootstrap = true;
		break;
	default: break;
	}
}

static uint32_t stopped(void)
{
	uint32_t set = 0;

	for_each_in (i, ALL_VOTERS)
		if (op.machines[i].stopped)
			set |= BIT(i);
	return set;
}

/* Asks until it is done. The storm ends if it takes long. */
static void change(enum jsl_node_change what, int machine)
{
	uint32_t wanted = op.voters ^ BIT(machine);

	for (int tries = 0; op.voters != wanted && !has_failed(); tries++) {
		const struct machine *m = &op.machines[machine];

		if (tries == 1)
			weather_calm();
		if ((op.voters & ~BIT(machine) & stopped()) != 0)
			remedy_stops();
		if (tries == 8)
			fail("the voters cannot be changed");
		if (what == JSL_NODE_ADD_VOTER && tries > 0 &&
		    (m->dir.old || m->dir.forked)) {
			op.machines[machine].config.no_bootstrap = true;
			act_wipe(BIT(machine));
			act_start(BIT(machine));
		}
		if (what == JSL_NODE_ADD_VOTER)
			act_start(BIT(machine));
		if (act_change(what, machine) == JSL_NODE_CHANGE_BUSY)
			act_wait(SECONDS(10));
		act_wait(below(MS(500)));
	}
}

static void start_new_machine(int machine)
{
	struct config config = site;

	config.no_bootstrap |= (site.voters & BIT(machine)) != 0;
	if (cluster_of(machine) == NULL) {
		if (op.machines[machine].dir.ledger == NULL || one_in(2))
			act_wipe(BIT(machine));
		act_configure(BIT(machine), one_in(3) ? joining : config);
	}
	act_start(BIT(machine));
}

static void add_voter(void)
{
	int machine = draw_one(ALL_VOTERS & ~op.voters);

	start_new_machine(machine);
	change(JSL_NODE_ADD_VOTER, machine);
}

static void grow(void)
{
	maybe_storm();
	for (uint64_t n = 1 + below(3); n > 0 && op.voters != ALL_VOTERS; n--)
		add_voter();
	remedy_all();
	edit_configurations();
}

static void shrink(void)
{
	int machine = draw_one(op.voters);

	if (count(op.voters) == 1)
		return;
	maybe_storm();
	if (count(op.voters) > 2 && one_in(3))
		act_stop(BIT(machine)); /* it is dead, and never hears of it */
	change(JSL_NODE_REMOVE_VOTER, machine);
	remedy_all();
	if (one_in(2))
		act_stop(BIT(machine));
	edit_configurations();
}

/* ---- lost disks ---- */

static void storm_only(void)
{
	weather_storm();
	act_wait(SECONDS(3) + below(SECONDS(8)));
	act_copy_to_shelf(draw_one(op.voters));
	remedy_all();
}

/* Some voters fall behind, so that the disks differ. */
static void maybe_lag(void)
{
	if (count(op.voters) < 3 || one_in(2))
		return;
	weather_isolate(draw_some(op.voters, (count(op.voters) - 1) / 2));
	pass_time();
}

/* Damages or wipes the disks of @set. One record stays, because only records know the
 * voters. The configuration of a single voter that was never changed knows them too. */
static void lose_disks(uint32_t set)
{
	bool is_alone = count(op.voters) == 1 && op.list == 0;
	uint32_t records = op.voters;

	if (one_in(2))
		weather_cut_power(one_in(2) ? set : op.voters);
	act_stop(set);
	for_each_in (i, set) {
		bool is_last = records == BIT(i);

		if (one_in(8) && (!is_last || is_alone))
			act_lose_record(i);
		else if (((is_last || one_in(2)) && act_harm(i)) || is_last)
			continue;
		else
			act_wipe(BIT(i));
		records &= ~BIT(i);
	}
}

/* The successors may start before the survivors, or be cut off from them. */
static void start_after_loss(uint32_t lost)
{
	uint32_t late = op.voters & ~lost & (uint32_t)below(BIT(VOTERS_MAX));
	uint64_t load_us = op.load_us;

	if (one_in(2)) /* a second cluster then stays unused */
		op.load_us = 0;
	if (one_in(2))
		act_stop(late);
	else
		weather_isolate(late);
	act_start_slowly(lost, draw_pause());
	pass_time();
	if (one_in(3))
		weather_cut_power(lost);
	op.load_us = load_us;
	pass_time();
	act_start_slowly(op.voters, MS(500));
}

static void lose_minority(void)
{
	int most = (count(op.voters) - 1) / 2;
	uint32_t lost;

	if (most == 0)
		return;
	lost = draw_some(op.voters, 1 + (int)below((uint64_t)most));
	maybe_storm();
	maybe_lag();
	lose_disks(lost);
	start_after_loss(lost);
	remedy_all();
}

/* One disk is lost while a fourth or fifth voter is added, or the fifth is removed. */
static void lose_during_change(void)
{
	int machine =
		draw_one(op.voters == ALL_VOTERS ? op.voters : ALL_VOTERS & ~op.voters);
	enum jsl_node_change what =
		op.voters == ALL_VOTERS ? JSL_NODE_REMOVE_VOTER : JSL_NODE_ADD_VOTER;
	uint32_t lost, wanted = op.voters ^ BIT(machine);

	if (count(op.voters) < 3)
		return;
	lost = draw_some(op.voters & wanted, 1);
	/* Otherwise the gateway might make the change in a second cluster. */
	op.machines[draw_one(lost)].config.no_bootstrap = true;
	/* A limit of L27: an empty voter would take the list of a stray one for good. */
	if (op.machines[machine].dir.old)
		act_wipe(BIT(machine));
	if (what == JSL_NODE_ADD_VOTER)
		start_new_machine(machine);
	maybe_storm();
	act_ask(what, machine);
	act_wait(below(MS(100)));
	lose_disks(lost);
	start_after_loss(lost);
	if (op.voters != wanted)
		change(what, machine);
	remedy_all();
	edit_configurations();
}

/* A limit of L29: if the configured voters are all lost and still a majority, their
 * second cluster outvotes the survivors. Only bootstrap = no prevents that. */
static void forbid_bootstrap(uint32_t lost)
{
	for_each_in (i, lost) {
		struct config *config = &op.machines[i].config;

		config->no_bootstrap |=
			op.list != 0 && (config->voters & ~lost) == 0 &&
			count(config->voters & op.voters) > count(op.voters) / 2;
	}
}

static void lose_majority(void)
{
	int n = count(op.voters);
	uint32_t lost = draw_some(op.voters, n - (int)below((uint64_t)n / 2 + 1));

	maybe_storm();
	maybe_lag();
	act_lose_majority();
	lose_disks(lost);
	for_each_in (i, lost) /* a successor must know where the cluster is */
		if (op.machines[i].config.voters == 0 || op.machines[i].config.alone)
			op.machines[i].config = site;
	forbid_bootstrap(lost);
	if (one_in(3))
		leases_forget_epochs(); /* the guide: start without the option first */
	else
		act_accept_loss(lost);
	start_after_loss(lost);
	remedy_all();
}

/*
 * A voter gets a disk or a copy from the shelf. The guide forbids that, because nobody
 * may notice what it has forgotten (R17). So it happens only while the others have
 * everything, and never with a directory that is a majority of this history on its own.
 */
static void bring_back(void)
{
	int machine = draw_one(op.voters);
	const struct machine *m = &op.machines[machine];
	uint64_t load_us = op.load_us;

	if (count(op.voters) < 3 || m->shelf.ledger == NULL ||
	    (m->shelf.ledger == op.main && m->shelf.record.voters.n == 1))
		return;
	op.load_us = 0;
	act_wait(MS(500));
	if (m->shelf.ledger == op.main && !m->shelf.forked && one_in(3))
		act_take_journal_from_shelf(machine);
	else
		act_take_from_shelf(machine);
	op.load_us = load_us;
	act_start(BIT(machine));
	maybe_storm();
	remedy_all();
}

/* ---- new clusters ---- */

/* A gateway or worker runs on, unless its configuration names other voters. */
static void configure_cluster(struct config config)
{
	site = config;
	for_each_in (i, OTHERS) {
		uint32_t had = op.machines[i].config.voters;

		if (had != 0 && had != config.voters) {
			act_stop(BIT(i));
			act_configure(BIT(i), config);
		}
	}
	act_configure(config.voters, config);
	op.machines[draw_one(config.voters)].config.alone =
		count(config.voters) == 1 && one_in(2);
	act_forget_cluster(config.voters);
}

/* Stops all peers, and returns the voters of the next cluster. */
static uint32_t end_cluster(void)
{
	maybe_storm();
	act_stop(ALL_VOTERS);
	return one_in(2) ? site.voters : draw_voters();
}

static void start_anew(void)
{
	uint32_t voters;

	if (op.no_ids)
		return;
	voters = end_cluster();
	act_wipe(voters);
	configure_cluster((struct config){.voters = voters});
	act_start_slowly(voters | OTHERS, draw_pause());
	remedy_all();
}

/* The operator may forget to wipe one voter, if that is not the whole old cluster. */
static void restore(void)
{
	uint64_t state = op.main->of[op.main->last].state;
	uint64_t epoch = op.main->of[op.main->last].epoch;
	uint32_t voters, empty;

	if (op.no_ids)
		return;
	empty = voters = end_cluster();
	if (voters == op.voters && op.list == 0 && count(voters) > 1 && one_in(2))
		empty &= ~draw_some(voters, 1);
	act_wipe(empty);
	configure_cluster((struct config){.voters = voters, .no_bootstrap = one_in(2)});
	act_restore(draw_one(empty), state, epoch);
	act_start_slowly(voters | OTHERS, draw_pause());
	pass_time();
	remedy_all();
}

/* ---- a seed ---- */

static void draw_settings(void)
{
	op.w->trust = one_in(2) ? JSL_NODE_TRUST_YES : JSL_NODE_TRUST_NO;
	op.w->timer_late_us = below(2000);
	op.sync_us = one_in(3) ? MS(40) : MS(2);
	op.load_us = MS(50) + below(MS(200));
	op.lease_max_us = one_in(2) ? SECONDS(30) : 0;
	op.no_ids = one_in(10);
	op.file_bytes = one_in(2) ? 2048 : 16384;
	if (one_in(2))
		op.limits.kept = 500 + below(3000); /* for many snapshots */
}

static void found_cluster(void)
{
	struct config config = {.voters = draw_voters()};

	for_each_in (i, OTHERS)
		act_configure(BIT(i), one_in(2) ? config : joining);
	configure_cluster(config);
	op.may_split = false;
	if (one_in(3))
		weather_storm();
	act_start_slowly(op.voters | OTHERS, MS(500));
	remedy_all();
	if (count(op.voters) == 1 && !one_in(4))
		grow();
}

void episodes_run(void)
{
	static void (*const episodes[])(void) = {
		storm_only,	    grow,	   shrink,	  lose_minority,
		lose_minority,	    lose_majority, lose_majority, bring_back,
		bring_back,	    bring_back,	   start_anew,	  restore,
		lose_during_change,
	};

	draw_settings();
	found_cluster();
	for (int i = 0; i < 5 && !has_failed(); i++)
		episodes[below(JSL_COUNT(episodes))]();
}

/* With bootstrap = no, the successors found no second cluster. */
static void lose_minority_carefully(void)
{
	site.no_bootstrap = true;
	for_each_in (i, ALL_VOTERS)
		op.machines[i].config.no_bootstrap = true;
	lose_minority();
}

void episodes_run_without_loss(void)
{
	static void (*const episodes[])(void) = {storm_only, storm_only,
						 storm_only, grow,
						 shrink,     lose_minority_carefully};

	draw_settings();
	found_cluster();
	for (int i = 0; i < 5 && !has_failed(); i++)
		episodes[below(JSL_COUNT(episodes))]();
}

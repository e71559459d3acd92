/* SPDX-License-Identifier: BSD-2-Clause */
/* The single acts of an operator on machines and directories. */

#include <assert.h>
#include <string.h>

#include "cluster/recovery.h"
#include "operator_world.h"

void act_wait(uint64_t us)
{
	(void)world_run(op.w, op.w->now + us, NULL);
}

bool act_wait_for(uint64_t us, bool (*done)(struct world *w))
{
	return done(op.w) || world_run(op.w, op.w->now + us, done);
}

int draw_one(uint32_t set)
{
	assert(set != 0);
	for (uint64_t skip = below((uint64_t)count(set)); skip > 0; skip--)
		set &= set - 1;
	return __builtin_ctz(set);
}

uint32_t draw_some(uint32_t set, int n)
{
	uint32_t some = 0;

	for (; n > 0; n--)
		some |= BIT(draw_one(set & ~some));
	return some;
}

/* ---- processes ---- */

void act_configure(uint32_t set, struct config config)
{
	for_each_in (i, set)
		op.machines[i].config = config;
}

/* True if voters with empty directories could found another cluster (R12a). */
static bool could_found(struct config config)
{
	int n = 0, eager = 0;

	for_each_in (i, config.voters) {
		const struct machine *m = &op.machines[i];

		if (m->config.voters != config.voters || m->config.no_bootstrap ||
		    m->dir.record.election.promised_epoch != 0)
			continue;
		n++;
		eager += !m->accepts && !m->dir.record.journal.loss_accepted; /* L30 */
	}
	return op.main != NULL && config.voters != 0 &&
	       (eager > count(config.voters) / 2 || n == count(config.voters));
}

void act_start(uint32_t set)
{
	for_each_in (i, set) {
		const struct machine *m = &op.machines[i];

		op.may_split |= could_found(m->config) ||
				(m->dir.old && m->dir.ledger != op.main);
		op.machines[i].enabled = true;
		if (cluster_of(i) == NULL && !has_failed())
			world_start(op.w, i);
	}
}

void act_start_slowly(uint32_t set, uint64_t us)
{
	while (set != 0) {
		uint32_t next = draw_some(set, 1);

		act_start(next);
		set &= ~next;
		act_wait(below(us));
	}
}

void act_stop(uint32_t set)
{
	for_each_in (i, set) {
		op.machines[i].enabled = false;
		world_crash(op.w, i);
	}
}

/* ---- directories ---- */

static void change_directory(int machine)
{
	struct machine *m = &op.machines[machine];

	m->stopped = m->reported = m->alarming = false;
	m->ledger = NULL;
	m->applied = 0;
	leases_forget(machine);
}

void act_copy_to_shelf(int machine)
{
	struct machine *m = &op.machines[machine];

	files_copy(&m->shelf, &m->dir);
	m->shelf.old = true;
}

void act_wipe(uint32_t set)
{
	act_stop(set);
	for_each_in (i, set) {
		note("the operator wipes %d", i + 1);
		if (op.machines[i].dir.ledger != NULL)
			act_copy_to_shelf(i);
		files_clear(&op.machines[i].dir);
		change_directory(i);
	}
}

/* Returns true if a start would notice that entries are missing, or none are. */
static bool reread(struct directory *d)
{
	struct found found;
	uint64_t held = d->held;
	bool noticed;

	files_read(d, &found);
	/* Entries that a later batch had replaced may be back. */
	while (d->held > found.snapshot.at.index &&
	       jsl_journal__log_epoch(&found.scan.log, d->held) !=
		       d->ledger->of[d->held].epoch)
		d->held--;
	noticed = found.scan.damage != NULL || d->held == held;
	found_deinit(&found);
	return noticed;
}

bool act_harm(int machine)
{
	struct directory *d = &op.machines[machine].dir;
	const char *what;

	act_stop(BIT(machine));
	what = files_harm(d, &op.w->rng);
	if (what == NULL)
		return false;
	note("the journal of %d is %s", machine + 1, what);
	op.counts.damages++;
	d->harmed = true;
	if (!reread(d) && !d->record.journal.recovering)
		fail("L31: the journal of %d is %s, and looks sound", machine + 1, what);
	return true;
}

void act_lose_record(int machine)
{
	struct directory *d = &op.machines[machine].dir;

	act_stop(BIT(machine));
	note("%d loses its record, and keeps its journal", machine + 1);
	d->record = (struct record){0};
	leases_forget(machine);
}

void act_take_from_shelf(int machine)
{
	struct machine *m = &op.machines[machine];

	act_stop(BIT(machine));
	note("%d gets an old directory", machine + 1);
	files_copy(&m->dir, &m->shelf);
	change_directory(machine);
}

void act_take_journal_from_shelf(int machine)
{
	struct directory *d = &op.machines[machine].dir;
	struct record record;

	act_stop(BIT(machine));
	record = d->record;
	act_take_from_shelf(machine);
	note("but keeps its record");
	d->record = record;
	d->harmed = true;
}

/* ---- losses ---- */

void act_lose_majority(void)
{
	for_each_in (i, op.voters)
		if (op.machines[i].dir.record.election.promised_epoch > op.lost_epoch)
			op.lost_epoch = op.machines[i].dir.record.election.promised_epoch;
}

void act_accept_loss(uint32_t set)
{
	act_stop(set);
	for_each_in (i, set) {
		note("the operator accepts the loss of %d", i + 1);
		op.machines[i].accepts = true;
		op.counts.accepted++;
	}
	op.accepted = true;
}

/* ---- the voters ---- */

static uint64_t asking_life;

static bool is_answered(struct world *w)
{
	return op.answer != 0 || cluster_of(GATEWAY) == NULL ||
	       w->nodes[GATEWAY].life != asking_life;
}

static bool is_gateway_up(struct world *w)
{
	return world_is_up(w, GATEWAY);
}

void act_ask(enum jsl_node_change change, int machine)
{
	struct jsl_reconfig request = {
		.number = ++op.asked, .change = change, .id = machine + 1u};
	struct jsl_cluster_event ev = {.type = JSL_CLUSTER_EV_RECONFIG,
				       .reconfig = &request};

	op.answer = 0;
	asking_life = 0;
	if (!act_wait_for(SECONDS(10), is_gateway_up))
		return;
	note("the operator asks for change %d of %d", (int)change, machine + 1);
	if (world_step(op.w, GATEWAY, ev) == 0)
		asking_life = op.w->nodes[GATEWAY].life;
}

enum jsl_node_change_end act_change(enum jsl_node_change change, int machine)
{
	act_ask(change, machine);
	(void)act_wait_for(SECONDS(70), is_answered);
	return op.answer;
}

/* ---- new clusters ---- */

void act_forget_cluster(uint32_t voters)
{
	note("the operator begins a new cluster of %#x", voters);
	for_each_in (i, ALL_VOTERS)
		op.machines[i].dir.old =
			op.machines[i].dir.record.election.boot_count != 0;
	op.main = NULL;
	op.voters = voters;
	op.list = 0;
	op.may_split = true;
	leases_forget_epochs();
}

void act_restore(int machine, uint64_t state, uint64_t epoch)
{
	struct record *r = &op.machines[machine].dir.record;
	struct jsl_cluster_restore from = {.state = jsl_blob_new(&state, sizeof(state)),
					   .epoch = epoch,
					   .now_s = node_wall_us() / 1000000,
					   .history = node_new_history(),
					   .boot = node_wall_us()};
	struct jsl_journal_snapshot snapshot;

	note("the operator restores at %d", machine + 1);
	node_list(op.machines[machine].config, &r->voters);
	memcpy(r->election.config_hash, r->voters.config_hash,
	       sizeof(r->voters.config_hash));
	r->election.cluster_id[0] = WORLD_CLUSTER;
	jsl_cluster_restore(&from, &r->election, &r->journal, &snapshot);
	disk_create(machine, &snapshot);
	jsl_blob_unref(from.state);
	op.main = ledger_of(from.history);
	op.main->last = op.main->first_data = snapshot.at.index;
	op.main->of[snapshot.at.index].state = state;
	op.main->of[snapshot.at.index].epoch = snapshot.at.epoch;
	op.restoring = true;
	op.counts.restores++;
}

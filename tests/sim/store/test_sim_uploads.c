/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Stored files under random faults (F1 to F4, S34); see uploads.h. Three owners upload a
 *few files again and again, so that listings and deletions of one file meet. When the
 *faults end, the voters must repair and delete. When the jobs and functions are gone too,
 *the disks must be empty.
 *
 *	test_sim_uploads [--seeds N | --seed N | --stories | --story NAME] [--trace]
 */

#include <stdio.h>
#include <stdlib.h>

#include "../options.h"
#include "base/util.h"
#include "uploads.h"

#define REGRESSION_SEED 1366 /* loses a disk right after a voter is added */

#define SEEDS	  10
#define FAULTS_US MS(60000)
#define TICK_US	  MS(20)
#define KEEP_MS	  4000 /* of a job, at most */

static bool collects; /* some jobs of this seed do */

static bool one_in(uint64_t n)
{
	return sim_between(1, n) == 1;
}

/* Mostly short, and sometimes longer than an hour. */
static uint64_t some_time(void)
{
	return sim_between(0, one_in(4) ? world.hour_us * 3 / 2 : world.hour_us / 8);
}

/* ---- clients ---- */

static void on_uploaded(struct sim_node *n, const struct sim_event *ev)
{
	(void)n;
	add_file(ev->a, ev->b, NULL);
}

/* Gateways differ on the voters, give slow ones up, and may die before ADD_FILE. */
static void upload(size_t owner, size_t file)
{
	uint64_t us = sim_between(0, MS(200));
	bool cut = one_in(8);

	for_each_peer(id, world.voters | world.next) if (!one_in(5))
		disk_receive(id, owner, file, us + (one_in(8) ? some_time() : 0), cut);
	totals.uploads++;
	totals.cut += cut;
	if (!cut && !one_in(8))
		sim_later(NULL,
			  (struct sim_event){.at = us + (one_in(3) ? some_time() : 0),
					     .fn = on_uploaded,
					     .a = owner,
					     .b = file});
}

static void delete_function(size_t owner)
{
	struct sim_draft *d = draft_naming(KIND(DEPLOY), owner, 0, 0);

	d->rpc.kind = KIND(DELETE_FUNCTION);
	d->request.files = NULL;
	d->rpc.has_api_key_hash = false; /* the key may be deleted */
	send_rpc(d, NULL);
}

static void name_file(size_t owner, size_t file)
{
	static const Store__RpcRequest__Kind kinds[] = {KIND(SUBMIT), KIND(SUBMIT),
							KIND(CALL), KIND(DEPLOY)};
	struct sim_draft *d = draft_naming(kinds[sim_between(0, JSL_COUNT(kinds) - 1)],
					   owner, file, (unsigned)sim_between(0, 500));

	if (d->rpc.kind == KIND(SUBMIT))
		JSL_STORE_SET(&d->request, keep_ms, (uint32_t)sim_between(1, KEEP_MS));
	else if (d->rpc.kind == KIND(DEPLOY) && one_in(4))
		d->rpc.name = (char *)key_names[1]; /* an administrator may do that */
	send_rpc(d, NULL);
}

static void collect_file(size_t owner, size_t file)
{
	struct sim_draft *d =
		sim_draft_job(key_names[owner], "plain", one_in(4) ? "0 1 x" : "200 1 x");

	world.missed = one_in(2) ? (uint32_t)sim_between(0, ALL_PEERS) : 0;
	JSL_STORE_SET(&d->request, keep_ms, (uint32_t)sim_between(1, KEEP_MS));
	send_rpc(collecting(d, file), NULL);
}

static void delete_last_key(void)
{
	struct sim_draft *d = sim_draft(KIND(DELETE_KEY), NULL);

	d->rpc.name = (char *)key_names[OWNERS - 1];
	send_rpc(d, NULL);
}

static void act(void)
{
	size_t owner = sim_between(0, OWNERS - 1), file = sim_between(0, FILES - 1);

	if (one_in(world.hour_us / TICK_US / FILES))
		upload(owner, file);
	else if (world.listed[owner][file] && one_in(8))
		name_file(owner, file);
	else if (world.is_small && world.listed[owner][file])
		send_rpc(draft_naming(KIND(DEPLOY), owner, file, 0), NULL);
	else if (collects && one_in(25))
		collect_file(owner, file);
	else if (one_in(world.is_small ? 4 : 60))
		delete_function(owner);
	else if (one_in(20000))
		delete_last_key();
}

/* ---- faults ---- */

static void on_restart(struct sim_node *n, const struct sim_event *ev)
{
	(void)n;
	sim_start(PEER(ev->a));
}

static void restart_later(uint64_t id)
{
	sim_later(NULL, (struct sim_event){.at = some_time(), .fn = on_restart, .a = id});
}

static void kill_node(uint64_t id)
{
	if (one_in(2))
		sim_crash(PEER(id));
	else
		sim_cut_power(PEER(id));
	restart_later(id);
}

static void fail_disk(uint64_t id)
{
	if (!rules_tolerate(world.voters, BIT(id)) ||
	    !rules_tolerate(world.next, BIT(id)))
		return;
	if (one_in(2)) {
		for (size_t file = 0; file < FILES; file++)
			if (one_in(4))
				disk_damage(id, file, one_in(2) ? DAMAGED : VANISHED);
	} else if ((world.voters & BIT(id)) != 0) {
		disk_lose(id);
		restart_later(id);
	}
}

static void change(uint64_t id)
{
	uint32_t next = world.voters ^ BIT(id);

	if (world.next == 0 && rules_tolerate(next, 0) &&
	    __builtin_popcount(next) >= (one_in(3) ? 1 : 3))
		change_voters(next & BIT(id) ? JSL_NODE_ADD_VOTER : JSL_NODE_REMOVE_VOTER,
			      id);
}

static void extend(uint64_t *until, uint64_t us)
{
	*until = jsl_max(*until, sim.now + us);
}

static void fault(void)
{
	const struct sim_node *leader = sim_leader();
	uint64_t id = leader != NULL && one_in(4) ? leader->id : sim_between(1, PEERS);
	uint64_t what = sim_between(0, 19);

	totals.faults++;
	sim_note("fault %" PRIu64 " at %" PRIu64, what, id);
	if (what < 2) {
		kill_node(one_in(5) ? NODES : id);
	} else if (what == 2) {
		for_each_peer(each, one_in(3) ? ALL_PEERS : 0) kill_node(each);
	} else if (what == 3) {
		extend(&PEER(id)->paused_until, some_time());
	} else if (what == 4) {
		extend(&PEER(id)->cut_until, some_time());
		sim_disconnect(PEER(id), MS(3000));
	} else if (what < 7) {
		extend(&PEER(id)->disk.idle_at, some_time());
	} else if (what < 10) {
		extend(&DISK(id)->busy_until, some_time());
	} else if (what < 12) {
		extend(&DISK(id)->full_until, sim_between(0, 3 * world.hour_us));
	} else if (what < 15) {
		fail_disk(id);
	} else {
		change(id);
	}
}

/* ---- a seed ---- */

/* The bound allows for the daily check, which finds damage that nobody reads. */
static void settle(bool empty)
{
	uint64_t until = sim.now + 28 * world.hour_us + MS(90000);
	const char *why = "it has not begun";

	while (why != NULL && sim.now < until && sim_run_for(MS(500))) {
		for (size_t owner = 0; empty && owner < OWNERS; owner++)
			delete_function(owner);
		why = rules_unsettled();
		for (size_t file = 0; empty && file < FILES; file++)
			why = is_listed(file) ? "an unused file stays listed" : why;
	}
	if (why != NULL)
		sim_fail("U4: %s", why);
}

static void play(uint64_t seed, bool trace)
{
	uint64_t calm = seed % 3 == 0 ? 150 : 50;

	world_init(seed, seed % 2 == 0 ? 3000 : 6000);
	sim.trace = trace;
	collects = seed % 5 == 0;
	if (seed % 7 == 0)
		world_set_quota(2 * file_size(FILES));
	sim.sync_us = sim_between(100, MS(60));
	sim.service_us = seed % 4 == 0 ? sim_between(0, MS(50)) : 0;
	clients_begin();
	while (sim.now < FAULTS_US && sim_run_for(TICK_US)) {
		rules_note_repairs();
		if (one_in(calm))
			fault();
		act();
	}
	sim_run_for(3 * world.hour_us);
	settle(false);
	settle(true);
}

static bool passes(uint64_t seed, bool trace, uint64_t *events)
{
	play(seed, trace);
	*events += sim.events;
	sim_deinit();
	if (sim.failure[0] == '\0')
		return true;
	printf("seed %" PRIu64 ": %s at %" PRIu64 " us\n", seed, sim.failure, sim.now);
	return false;
}

static void print_totals(uint64_t seeds, double seconds, uint64_t events)
{
	printf("%" PRIu64 " seeds in %.1f s: %" PRIu64 " events, %" PRIu64
	       " faults (%" PRIu64 " lost disks, %" PRIu64 " damaged files), %" PRIu64
	       " changes of the voters (%" PRIu64 " more held back)\n",
	       seeds, seconds, events, totals.faults, totals.lost_disks, totals.damaged,
	       totals.changes, totals.held_back);
	printf("%" PRIu64 " uploads (%" PRIu64 " cut), %" PRIu64 " listed, %" PRIu64
	       " named, %" PRIu64 " collected, %" PRIu64 " unlisted (%" PRIu64
	       " evicted), %" PRIu64 " copies fetched, %" PRIu64 " deleted\n",
	       totals.uploads, totals.cut, totals.listed, totals.named, totals.collected,
	       totals.unlisted, totals.evicted, totals.fetched, totals.deleted);
}

int main(int argc, char **argv)
{
	uint64_t events = 0, first = 1, last;
	double began = options_seconds();
	struct options o;

	if (!options_parse(&o, argc, argv))
		return 2;
	if (o.stories || o.story != NULL)
		return play_stories(o.story, o.trace) ? EXIT_SUCCESS : EXIT_FAILURE;
	last = o.seeds != 0 ? o.seeds : SEEDS;
	if (o.seed != 0)
		first = last = o.seed;
	for (uint64_t seed = first; seed <= last; seed++) {
		if (!passes(seed, o.trace, &events))
			return EXIT_FAILURE;
	}
	print_totals(last - first + 1, options_seconds() - began, events);
	if (argc == 1 && !passes(REGRESSION_SEED, false, &events))
		return EXIT_FAILURE;
	return argc > 1 || play_stories(NULL, false) ? EXIT_SUCCESS : EXIT_FAILURE;
}

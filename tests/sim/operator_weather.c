/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The load, and the faults that a cluster survives without an operator: stops, kills,
 * power cuts, pauses, cuts of the network and stalls of a disk. They go on during the
 * operator's acts.
 */

#include "operator_world.h"

static uint32_t running(void)
{
	uint32_t set = 0;

	for_each_in (i, ALL_MACHINES)
		if (cluster_of(i) != NULL)
			set |= BIT(i);
	return set;
}

/* Each process that takes itself for a voter appends, also in a second cluster. */
static void add_load(struct world *w)
{
	uint32_t voters = 0;

	world_at(w, w->now + 1 + below(op.load_us != 0 ? 2 * op.load_us : MS(200)),
		 add_load);
	for_each_in (i, running())
		if (jsl_voter_list_has(jsl_cluster_voters(cluster_of(i)), w->nodes[i].id))
			voters |= BIT(i);
	if (op.load_us == 0 || voters == 0)
		return;
	(void)node_append(draw_one(voters));
	if (one_in(20) && w->n_jobs < WORLD_JOBS_MAX / 2)
		history_submit(w, GATEWAY);
}

void weather_cut_power(uint32_t set)
{
	for_each_in (i, set & running()) {
		note("power cut at %d", i + 1);
		op.w->nodes[i].dark = true;
		world_crash(op.w, i);
	}
}

void weather_isolate(uint32_t set)
{
	for_each_in (i, set)
		for_each_in (k, ALL_MACHINES & ~set) {
			conn_cut(op.w, i, k, true);
			conn_cut(op.w, k, i, true);
		}
}

void weather_return(int machine, uint64_t us)
{
	for_each_in (i, ALL_MACHINES & ~BIT(machine))
		conn_cut(op.w, machine, i, false);
	(void)world_run(op.w, op.w->now + us, NULL);
	weather_calm();
}

static void heal(void)
{
	for_each_in (i, ALL_MACHINES)
		for_each_in (k, ALL_MACHINES)
			if (op.w->cut[i][k])
				conn_cut(op.w, i, k, false);
}

static void strike(struct world *w, int machine)
{
	switch (below(13)) {
	case 0:
	case 1: world_crash(w, machine); break;
	case 2:
	case 3: weather_cut_power(BIT(machine)); break;
	case 4:
		weather_cut_power(one_in(2) ? ALL_VOTERS
					    : (uint32_t)below(BIT(MACHINES)));
		break;
	case 5: world_pause(w, machine, below(MS(2000))); break;
	case 6: op.machines[machine].stalled_until = w->now + below(MS(2000)); break;
	case 7: weather_isolate(BIT(machine)); break;
	case 8: conn_cut(w, machine, draw_one(ALL_MACHINES & ~BIT(machine)), true); break;
	case 9:
		if (machine != GATEWAY && world_is_up(w, machine))
			world_leave(w, machine);
		break;
	default: heal(); break;
	}
}

static void add_fault(struct world *w)
{
	int leader = world_leader(w);

	world_at(w, w->now + 1 + below(op.storm_us != 0 ? 2 * op.storm_us : MS(500)),
		 add_fault);
	if (op.storm_us != 0 && running() != 0)
		strike(w, leader >= 0 && one_in(4) ? leader : draw_one(running()));
}

void weather_begin(void)
{
	world_at(op.w, op.w->now, add_load);
	world_at(op.w, op.w->now, add_fault);
}

void weather_storm(void)
{
	struct world *w = op.w;

	note("a storm begins");
	op.storm_us = MS(100) + below(MS(900));
	w->loss_ppm = (uint32_t)below(50000);
	w->dup_ppm = (uint32_t)below(20000);
	w->late_ppm = one_in(2) ? (uint32_t)below(30000) : 0;
	w->late_us = MS(10) + below(MS(2000));
	if (op.lease_max_us != 0 && one_in(4)) /* so that the acts meet long leases */
		w->slow = (struct world_slowness){.sync_us = MS(600), .trip_us = MS(600)};
}

void weather_calm(void)
{
	note("all is calm");
	if (op.storm_us != 0)
		op.w->slow = (struct world_slowness){0};
	op.storm_us = 0;
	op.w->loss_ppm = op.w->dup_ppm = op.w->late_ppm = 0;
	heal();
}

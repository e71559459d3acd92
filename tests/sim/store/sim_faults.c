/* SPDX-License-Identifier: BSD-2-Clause */
/* Random faults of nodes, disks and links; see sim.h. */

#include "sim.h"

static void restart(struct sim_node *n, const struct sim_event *ev)
{
	(void)n;
	sim_start(&sim.nodes[ev->a]);
}

static void kill_node(struct sim_node *n)
{
	if (sim_between(0, 1) == 0)
		sim_crash(n);
	else
		sim_cut_power(n);
	sim_later(NULL, (struct sim_event){.at = sim_between(0, MS(1500)),
					   .fn = restart,
					   .a = n->id - 1});
}

void sim_fault(void)
{
	struct sim_node *n = &sim.nodes[sim_between(0, NODES - 1)];
	uint64_t what = sim_between(0, sim.silent_faults ? 15 : 9);
	uint64_t until = sim.now + sim_between(0, MS(4000));

	sim.faults++;
	if (sim_leader() != NULL && sim_between(0, 2) == 0)
		n = sim_leader();
	sim_note("fault %" PRIu64 " at %" PRIu64, what, n->id);
	if (what == 0) {
		for (size_t i = 0; i < NODES; i++)
			kill_node(&sim.nodes[i]);
	} else if (what < 7) {
		kill_node(n);
	} else if (what == 7) {
		sim_disconnect(n, MS(10));
	} else if (what < 10) {
		n->disk.idle_at = until > n->disk.idle_at ? until : n->disk.idle_at;
	} else if (what < 13) {
		n->paused_until = until > n->paused_until ? until : n->paused_until;
	} else {
		n->cut_until = until;
		sim_disconnect(n, MS(3000));
	}
}

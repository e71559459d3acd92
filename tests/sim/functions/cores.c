/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The model of a worker's cores (W3). A start needs some CPU time, and the starts that
 * compute share the cores equally. In the middle a start may wait for a database, which
 * returns for all starts at the same moment.
 */

#include <inttypes.h>

#include "base/util.h"
#include "world.h"

#define SLICE_US (10 * MS)

#define instance_of(it) jsl_container_of(it, struct instance, link)

static bool is_starting(const struct instance *i)
{
	return !i->ready && !i->stopping;
}

bool start_computes(const struct world *w, const struct instance *i)
{
	return is_starting(i) && !i->is_suspended && i->waits_until_us <= w->now_us;
}

static void compute(struct world *w, struct node *n)
{
	uint64_t passed_us = w->now_us - n->computed_us, starts = 0;
	uint32_t cores = w->pool_opts.cores;

	n->computed_us = w->now_us;
	jsl_list_foreach (it, &n->instances)
		starts += start_computes(w, instance_of(it));
	jsl_list_foreach (it, &n->instances) {
		struct instance *i = instance_of(it);
		uint64_t outage_us = i->version->function->outage_us;

		if (!start_computes(w, i))
			continue;
		i->computed_us = w->now_us;
		i->runnable_us += passed_us;
		i->cpu_us += passed_us * cores / jsl_max(starts, cores);
		if (outage_us != 0 && i->waits_until_us == 0 &&
		    i->cpu_us >= i->needed_cpu_us / 2)
			i->waits_until_us = (w->now_us / outage_us + 1) * outage_us;
	}
}

static void on_slice(struct world *w, struct node *n, void *arg)
{
	(void)arg;
	n->compute_us = NEVER;
	jsl_list_foreach_safe (it, &n->instances) {
		struct instance *i = instance_of(it);

		if (!is_starting(i))
			continue;
		cores_update(w, n);
		if (i->cpu_us >= i->needed_cpu_us)
			instance_started(w, n, i);
	}
}

void cores_update(struct world *w, struct node *n)
{
	/* The starts of a stopped worker have stood still too. */
	n->computed_us = jsl_max(n->computed_us, n->resumed_us);
	compute(w, n);
	if (n->compute_us != NEVER)
		return;
	n->compute_us = w->now_us + SLICE_US;
	after(w, SLICE_US, n, on_slice, NULL);
}

void start_set_suspended(struct world *w, struct instance *i, bool suspended)
{
	trace(w, "worker %" PRIu64 " %s a start of %" PRIu64, i->worker->id,
	      suspended ? "suspends" : "resumes", i->version->number);
	expect(w, is_starting(i) && i->is_suspended != suspended,
	       "W3: the wrong instance is suspended or resumed");
	cores_update(w, i->worker);
	i->is_suspended = suspended;
	i->computed_us = w->now_us;
	w->suspensions += suspended;
}

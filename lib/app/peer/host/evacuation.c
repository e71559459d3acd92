/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * A worker whose machine is drained (M5). It hands its instances over as for a stop
 * (W16), but then stays. Without a part, its instances end as surplus ones (W9). The
 * leader moves its volumes.
 */

#include "app/peer/host/host_int.h"
#include "app/store/model/machines.h"
#include "base/log.h"

#define HANDOVER_POLL_US UINT64_C(10000)
#define VOLUMES_POLL_US	 UINT64_C(200000)

static bool has_volumes(const struct host *h)
{
	const Store__DiskVolumes *volumes = jsl_catalog_volumes(h->catalog);

	for (size_t i = 0; volumes != NULL && i < volumes->n_of; i++)
		if (volumes->of[i]->worker == h->owner->self->id)
			return true;
	return false;
}

/* Jobs avoid unfit workers. Because calls do too, the volumes must have left. */
static void decline_jobs(struct host *h, bool declines)
{
	if (declines == h->declines_jobs)
		return;
	h->declines_jobs = declines;
	(void)jsl_node_set_fit(h->node, !declines && !h->is_unfit);
}

static void enter(struct host *h, uint64_t now_us, enum host_evacuation next)
{
	static const char *const texts[] = {
		[HOST_STAYING] = "has been resumed",
		[HOST_EVACUATING] = "is being drained",
		[HOST_EVACUATED] = "has handed its instances over",
		[HOST_REMOVED] = "has been removed from the cluster, and serves nothing",
	};

	jsl_log_write(&h->owner->log, JSL_LOG_INFO, "node", "this machine %s",
		      texts[next]);
	h->evacuation = next;
	h->phase_end_us = now_us + h->owner->daemon->conf->functions.handover_ms * 1000;
	host__free_handovers(h);
	jsl_map_init(&h->handovers, 0);
	if (next == HOST_STAYING)
		decline_jobs(h, false);
	if (next == HOST_REMOVED)
		jsl_pool_stop(h->pool, now_us);
	jsl_node_set_draining(h->node, next != HOST_STAYING);
}

uint64_t host__evacuate(struct host *h, uint64_t now_us)
{
	const Store__Machine *m =
		jsl_machine_find(jsl_catalog_machines(h->catalog), h->owner->self->id);

	if (h->phase != HOST_SERVING)
		return UINT64_MAX;
	if (jsl_machine_is_removed(m) && h->evacuation != HOST_REMOVED)
		enter(h, now_us, HOST_REMOVED);
	else if (jsl_machine_is_leaving(m) && h->evacuation == HOST_STAYING)
		enter(h, now_us, HOST_EVACUATING);
	else if (!jsl_machine_is_leaving(m) && h->evacuation != HOST_STAYING &&
		 h->evacuation != HOST_REMOVED)
		enter(h, now_us, HOST_STAYING);
	if (h->evacuation == HOST_EVACUATING && host__hand_over(h, now_us))
		return now_us + HANDOVER_POLL_US;
	if (h->evacuation == HOST_EVACUATING)
		enter(h, now_us, HOST_EVACUATED);
	if (h->evacuation == HOST_EVACUATED && has_volumes(h))
		return now_us + VOLUMES_POLL_US;
	decline_jobs(h, h->evacuation != HOST_STAYING);
	return UINT64_MAX;
}

void host__report_load(struct host *h, uint64_t now_us)
{
	struct jsl_pool_stats all = jsl_pool_stats(h->pool, 0);
	Store__MachineLoad load = STORE__MACHINE_LOAD__INIT;
	uint64_t needed_bytes = 0;

	jsl_map_foreach (it, &h->versions) {
		const Store__Endpoint *e = jsl_catalog_get(h->catalog, it->key.lo);
		struct jsl_pool_stats s = jsl_pool_stats(h->pool, it->key.lo);

		load.functions +=
			s.starting + s.busy + s.idle + s.sleeping + s.frozen > 0;
		if ((e != NULL && e->volume != NULL) ||
		    jsl_pool_in_use(h->pool, now_us, it->key.lo) > 0)
			needed_bytes += s.memory_bytes;
	}
	load.memory_mb = h->memory_bytes >> 20;
	load.used_mb = all.memory_bytes >> 20;
	load.needed_mb = needed_bytes >> 20;
	load.awake = all.starting + all.busy + all.idle + all.ending + all.waking;
	jsl_store_set_load(h->store, &load);
}

/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Gathers the facts for the diagnosis, and reports its problems to the leader (W18). Only
 * versions of the catalog are examined, so a candidate never causes a problem. A round
 * follows each run of the host's timer, which an idle host seldom needs.
 */

#include "app/functions/model/placement.h"
#include "app/peer/host/host_int.h"
#include "base/cleanup.h"
#include "base/util.h"

#define PAUSE_US UINT64_C(1000000) /* between two rounds */

/* Clients also leave for their own reasons, so a shorter wait is no sign of overload. */
#define LONG_WAIT_US UINT64_C(250000)

/* ---- incidents ---- */

static void add_incident(struct host *h, uint64_t now_us, uint64_t number,
			 enum jsl_incident incident)
{
	const Store__Endpoint *e = jsl_catalog_get(h->catalog, number);

	if (e == NULL)
		return;
	(void)jsl_incidents_add(&h->diagnosis.incidents, now_us, e, incident);
	host__schedule(h, h->diagnose_us);
}

void host__note_lost_call(struct host *h, uint64_t now_us, uint64_t number,
			  uint64_t waited_us)
{
	enum jsl_pool_rejection shortage =
		jsl_pool_version_info(h->pool, number).shortage;

	if (shortage == JSL_POOL_NO_MEMORY)
		add_incident(h, now_us, number, JSL_INCIDENT_WAITED_FOR_MEMORY);
	else if (shortage == JSL_POOL_OWNER_LIMIT)
		add_incident(h, now_us, number, JSL_INCIDENT_WAITED_FOR_QUOTA);
	else if (jsl_pool_room(h->pool, number).ready == 0)
		add_incident(h, now_us, number, JSL_INCIDENT_WAITED_FOR_START);
	else if (waited_us >= LONG_WAIT_US)
		add_incident(h, now_us, number, JSL_INCIDENT_WAITED_FOR_SLOT);
}

/* JSL_INCIDENTS stands for an ordinary end. */
static enum jsl_incident incident_of_end(const struct host_instance *i,
					 enum jsl_status status)
{
	if (i->is_out_of_memory || status == JSL_STATUS_MEMORY_LIMIT)
		return JSL_INCIDENT_OUT_OF_MEMORY;
	if (status == JSL_STATUS_TIME_LIMIT)
		return JSL_INCIDENT_TIME_LIMIT;
	if (status != JSL_STATUS_OK)
		return JSL_INCIDENT_CRASH;
	switch (i->stop) {
	case JSL_POOL_STOP_EVICTED: return JSL_INCIDENT_EVICTED_FOR_MEMORY;
	case JSL_POOL_STOP_DISPLACED: return JSL_INCIDENT_EVICTED_FOR_QUOTA;
	case JSL_POOL_STOP_NO_DISK: return JSL_INCIDENT_EVICTED_FOR_DISK;
	case JSL_POOL_STOP_SLEEPERS: return JSL_INCIDENT_EVICTED_FOR_SLEEPERS;
	default: return JSL_INCIDENTS;
	}
}

void host__note_end(const struct host_instance *i, uint64_t now_us,
		    enum jsl_status status)
{
	enum jsl_incident incident = incident_of_end(i, status);

	/* A failed start is a problem of its own, and a failed wake is the worker's. */
	if (status != JSL_STATUS_OK && (!i->ready || i->sleep.waking_since_us != 0))
		return;
	if (incident != JSL_INCIDENTS)
		add_incident(i->host, now_us, i->version->settings.number, incident);
}

/* With a concurrency of 1, a single slow call holds all slots, but delays nobody. */
static void note_blockage(struct host *h, uint64_t now_us, const Store__Endpoint *e)
{
	if (e->concurrency == 1 && jsl_pool_stats(h->pool, e->number).waiting == 0)
		return;
	if (jsl_incidents_add(&h->diagnosis.incidents, now_us, e, JSL_INCIDENT_BLOCKED))
		host__log_version(h, e->number, NULL,
				  "all slots are held by calls that use hardly any CPU, "
				  "as with long polling: raise --concurrency");
}

/* ---- rounds ---- */

static bool has_worker(const struct jsl_node_info *members, size_t n,
		       const Store__Endpoint *e)
{
	for (size_t i = 0; i < n; i++)
		if (jsl_placement_can_host(&members[i], e->jdk) &&
		    jsl_placement_has_features(members[i].features, e->needs))
			return true;
	return false;
}

/* The pool also calls an instance unhealthy that only awaits its replacement. */
static bool health_path_fails(const struct host *h, const struct host_version *v)
{
	jsl_list_foreach (it, &h->instances) {
		const struct host_instance *i = host_instance_of(it);

		if (i->version == v && i->health_path_fails &&
		    jsl_pool_instance_info(i->pooled).state == JSL_POOL_IS_UNHEALTHY)
			return true;
	}
	return false;
}

static void examine(struct host *h, uint64_t now_us, const Store__Endpoint *e,
		    bool lacks_worker)
{
	const struct host_version *v = host__version(h, e->number);
	struct diagnosis_facts facts = {.endpoint = e, .lacks_worker = lacks_worker};
	bool has_volume = e->volume != NULL && e->volume->worker == h->owner->self->id &&
			  peer_disks_use(h->disks, e->volume->disk) == PEER_DISK_OPEN;
	struct peer_volume_problem of_volume, of_snapshots;

	if (has_volume && peer_volumes_problem(h->volumes, e->volume, &of_volume))
		facts.volume = &of_volume;
	if (has_volume &&
	    peer_volumes_snapshot_problem(h->volumes, e->volume, &of_snapshots))
		facts.snapshots = &of_snapshots;
	if (v != NULL) {
		facts.pool = jsl_pool_version_info(h->pool, e->number);
		facts.status = v->status;
		facts.health_path_fails =
			facts.pool.unhealthy > 0 && health_path_fails(h, v);
	}
	if (facts.pool.blocked_on_io)
		note_blockage(h, now_us, e);
	diagnosis_examine(&h->diagnosis, now_us, &facts);
}

/* Returns the problems (given), or NULL without memory. */
static Store__FunctionProblems *find_problems(struct host *h, uint64_t now_us)
{
	size_t n = jsl_node_infos(h->node, NULL, 0);
	jsl_autofree struct jsl_node_info *members = calloc(n + 1, sizeof(*members));
	const Store__Endpoint *e = jsl_catalog_next(h->catalog, 0);

	if (members == NULL)
		return NULL;
	(void)jsl_node_infos(h->node, members, n);
	for (; e != NULL; e = jsl_catalog_next(h->catalog, e->number))
		if (e->kind == STORE__ENDPOINT__KIND__HANDLER && jsl_store_is_current(e))
			examine(h, now_us, e,
				e->min_instances > 0 && !has_worker(members, n, e));
	return diagnosis_conclude(&h->diagnosis);
}

uint64_t host__diagnose(struct host *h, uint64_t now_us)
{
	Store__FunctionProblems *problems;
	uint64_t expiry_us;

	if (now_us < h->diagnose_us)
		return h->diagnose_us;
	h->diagnose_us = now_us + PAUSE_US;
	host__report_load(h, now_us);
	problems = find_problems(h, now_us);
	if (problems == NULL)
		return h->diagnose_us;
	jsl_store_set_problems(h->store, problems);
	expiry_us = jsl_incidents_expire(&h->diagnosis.incidents, now_us);
	return diagnosis_is_provisional(&h->diagnosis) ? h->diagnose_us : expiry_us;
}

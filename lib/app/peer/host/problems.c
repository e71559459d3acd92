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

	if (v != NULL) {
		facts.pool = jsl_pool_version_info(h->pool, e->number);
		facts.status = v->status;
		facts.health_path_fails =
			facts.pool.unhealthy > 0 && health_path_fails(h, v);
	}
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

	if (now_us < h->diagnose_us)
		return h->diagnose_us;
	h->diagnose_us = now_us + PAUSE_US;
	problems = find_problems(h, now_us);
	if (problems == NULL)
		return h->diagnose_us;
	jsl_store_set_problems(h->store, problems);
	return diagnosis_is_provisional(&h->diagnosis) ? h->diagnose_us : UINT64_MAX;
}

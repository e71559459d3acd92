/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Two API keys contend for a few domains during random faults. Meanwhile an administrator
 * changes their grants, deletes them, and transfers their functions (S45). T25 is checked
 * after each change of the state, and in each catalog after each message.
 *
 *	test_sim_domains [--seeds N | --seed N [--trace]]
 */

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "../options.h"
#include "app/store/leader/store_int.h"
#include "app/store/model/domains.h"
#include "sim.h"

#define SEEDS	   30
#define FAULTS_US  MS(15000)
#define ANY(array) (array)[sim_between(0, JSL_COUNT(array) - 1)]

static const char *const keys[] = {"one", "two"};
static const char *const functions[] = {"f", "g", "h"};
static const char *const hosts[] = {"a.test", "b.test"};

static struct sim_line lines[4];
static uint64_t claims, conflicts, refusals;

/* ---- T25 ---- */

static bool has_grant(const struct jsl_state_owner *owner, const char *host)
{
	const Store__Texts *grants = owner->key->domains;

	return jsl_state_is_admin(owner) ||
	       (!jsl_state_is_revoked(owner) &&
		(jsl_domains_find(grants, host) != NULL ||
		 jsl_domains_find(grants, "*.test") != NULL));
}

static void check_holders(const struct jsl_state *st, const char *host)
{
	size_t holders = 0;

	for (size_t i = 0; i < JSL_COUNT(functions); i++) {
		const char *name = functions[i];

		if (jsl_domains_find(jsl_state_settings(st, name)->domains, host) == NULL)
			continue;
		if (++holders > 1)
			sim_fail("T25: two functions have %s", host);
		if (!has_grant(jsl_state_function(st, name, 0)->owner, host))
			sim_fail("T25: %s has %s without a grant", name, host);
	}
}

static void check_state(const struct sim_node *n, const Store__Command *c)
{
	(void)c;
	for (size_t i = 0; i < JSL_COUNT(hosts); i++)
		check_holders(&n->store->state, hosts[i]);
}

static void check_catalog(const struct sim_node *n)
{
	const struct jsl_catalog *c = sim_catalog(n);

	for (size_t i = 0; i < JSL_COUNT(hosts); i++) {
		const Store__Endpoint *found = jsl_catalog_find_domain(c, hosts[i]);

		for (const Store__Endpoint *e = jsl_catalog_next(c, 0); e != NULL;
		     e = jsl_catalog_next(c, e->number))
			if ((jsl_domains_find(e->domains, hosts[i]) != NULL) !=
			    (e == found))
				sim_fail("T25: node %" PRIu64 " misroutes %s", n->id,
					 hosts[i]);
	}
}

/* ---- the clients ---- */

static struct sim_draft *draw_claim(const char *key, const char *name)
{
	static const char *const firsts[] = {NULL, "a.test", "a.test=prod"};
	static const char *const seconds[] = {NULL, "b.test"};
	struct sim_draft *d = sim_draft_release(key, name, "fine 200");
	const char *first = ANY(firsts);

	JSL_STORE_SET(&d->request, idle_ms, (uint32_t)sim_between(1, 2));
	return sim_with_domains(d, first, ANY(seconds));
}

static struct sim_draft *deletion(Store__RpcRequest__Kind kind, const char *name)
{
	struct sim_draft *d = sim_draft(kind, NULL);

	d->rpc.name = (char *)name;
	return d;
}

static struct sim_draft *draw_request(void)
{
	static const char *const grants[] = {NULL, "a.test", "*.test", "*.test"};
	const char *key = ANY(keys), *name = ANY(functions), *grant = ANY(grants);
	uint64_t kind = sim_between(0, 23);

	if (kind == 0)
		return deletion(KIND(DELETE_KEY), key);
	if (kind == 1)
		return deletion(KIND(DELETE_FUNCTION), name);
	if (kind < 6)
		return sim_draft_transfer(name, key);
	if (kind < 12)
		return sim_with_domains(sim_draft_key(key), grant, NULL);
	return draw_claim(kind < 16 ? NULL : key, name);
}

static void on_reply(void *arg, const Store__RpcReply *a)
{
	struct sim_line *line = arg;

	line->gateway = NULL;
	claims += a->n_functions > 0 && a->functions[0]->domains != NULL;
	conflicts += a->code == STORE__CODE__DOMAIN_TAKEN;
	refusals += a->code == STORE__CODE__DOMAIN_NOT_GRANTED;
}

/* ---- a seed ---- */

static void play_seed(uint64_t seed, bool trace)
{
	sim_init(seed);
	memset(lines, 0, sizeof(lines));
	sim.trace = trace;
	sim.has_hosts = true;
	sim.silent_faults = seed % 2 == 1;
	sim.sync_us = sim_between(100, MS(60));
	sim.after_change = check_state;
	sim.after_message = check_catalog;
	sim_start_all();
	while (sim.now < FAULTS_US && sim_run_for(MS(40))) {
		struct sim_line *line = &ANY(lines);

		if (sim_between(0, 50) == 0)
			sim_fault();
		if (sim_take_line(line))
			sim_send(line->gateway, draw_request(), 0, on_reply, line);
	}
	if (sim_run_for(MS(30000)))
		sim_check_catalogs();
}

int main(int argc, char **argv)
{
	uint64_t faults = 0, seeds;
	double began = options_seconds();
	struct options o;

	if (!options_parse(&o, argc, argv))
		return 2;
	seeds = o.seed != 0 ? 1 : o.seeds != 0 ? o.seeds : SEEDS;
	for (uint64_t i = 1; i <= seeds; i++) {
		uint64_t seed = o.seed != 0 ? o.seed : i;

		play_seed(seed, o.trace);
		faults += sim.faults;
		sim_deinit();
		if (sim.failure[0] != '\0') {
			printf("seed %" PRIu64 ": %s at %" PRIu64 " us\n", seed,
			       sim.failure, sim.now);
			return EXIT_FAILURE;
		}
	}
	printf("%" PRIu64 " seeds in %.1f s: %" PRIu64 " faults, %" PRIu64
	       " claims, %" PRIu64 " conflicts, %" PRIu64 " without a grant\n",
	       seeds, options_seconds() - began, faults, claims, conflicts, refusals);
	return EXIT_SUCCESS;
}

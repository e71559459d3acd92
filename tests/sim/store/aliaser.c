/* SPDX-License-Identifier: BSD-2-Clause */
/* A client that moves aliases; see aliaser.h. */

#include <string.h>

#include "aliaser.h"
#include "base/util.h"
#include "sim.h"

#define KEY  "two"
#define NAME "aliased"

/* The first one moves so rarely that it keeps old versions. None is deleted. */
static const char *const names[] = {"stable", "prod"};

static struct aliaser {
	struct sim_line line;
	uint64_t *changes;
	uint32_t deploys;
	uint64_t newest; /* of the versions of which it knows */
	size_t alias;	 /* of the open move */
	uint64_t version;
	bool is_open;	  /* a move has no reply yet */
	bool is_doubtful; /* a move got no reply, and may be applied at any time */
	uint64_t seen_in[NODES]
			[JSL_COUNT(names)]; /* the life in which a node had an alias */
} aliaser;

static unsigned count_versions(const struct jsl_catalog *c, const char *alias)
{
	const Store__Endpoint *e = jsl_catalog_next(c, 0);
	unsigned n = 0;

	for (; e != NULL; e = jsl_catalog_next(c, e->number))
		n += jsl_alias_find(e->aliases, e->n_aliases, alias) != NULL;
	return n;
}

static void check_catalog(const struct sim_node *n)
{
	for (size_t i = 0; i < JSL_COUNT(names); i++) {
		uint64_t *seen_in = &aliaser.seen_in[n->id - 1][i];
		unsigned count = count_versions(sim_catalog(n), names[i]);

		if (count > 0)
			*seen_in = n->life;
		if (*seen_in == n->life && count != 1)
			sim_fail("T15: node %" PRIu64 " has %s at %u versions", n->id,
				 names[i], count);
	}
}

static void check_gateway(const struct sim_node *n)
{
	const struct jsl_catalog *c = sim_catalog(n);
	const Store__Endpoint *e = jsl_catalog_select(c, NAME, 0, names[aliaser.alias]);

	if (jsl_catalog_is_complete(c, sim_time(n).now_us) &&
	    (e == NULL || (e->version != aliaser.version && !aliaser.is_doubtful)))
		sim_fail("T12: gateway %" PRIu64 " lacks a move of %s", n->id,
			 names[aliaser.alias]);
}

static void on_moved(void *arg, const Store__RpcReply *a)
{
	(void)arg;
	aliaser.line.gateway = NULL;
	aliaser.is_open = a->code == STORE__CODE__NO_LEADER;
	if (a->code != STORE__CODE__OK)
		return;
	++*aliaser.changes;
	for (const struct sim_node *n = sim.nodes + PEERS; n < sim.nodes + NODES; n++)
		if (n->cluster != NULL)
			check_gateway(n);
}

static void on_deployed(void *arg, const Store__RpcReply *a)
{
	(void)arg;
	aliaser.line.gateway = NULL;
	if (a->code != STORE__CODE__OK)
		return;
	++*aliaser.changes;
	aliaser.newest = a->functions[0]->version->version;
}

static void deploy(void)
{
	struct sim_draft *d = sim_draft_handler(KEY, NAME);

	JSL_STORE_SET(&d->request, idle_ms, ++aliaser.deploys);
	sim_send(aliaser.line.gateway, d, 0, on_deployed, NULL);
}

/* Some of these versions are gone. */
static void move(void)
{
	uint64_t age =
		sim_between(0, jsl_min(aliaser.newest - 1, JSL_STORE_VERSIONS_MAX));

	aliaser.alias = sim_between(0, 7) != 0;
	aliaser.version = aliaser.newest - age;
	aliaser.is_open = true;
	sim_send(aliaser.line.gateway,
		 sim_draft_alias(KEY, NAME, names[aliaser.alias], aliaser.version), 0,
		 on_moved, NULL);
}

void aliaser_act(uint64_t *changes)
{
	if (sim_between(0, 15) != 0 || !sim_take_line(&aliaser.line))
		return;
	aliaser.changes = changes;
	aliaser.is_doubtful |= aliaser.is_open;
	if (aliaser.newest == 0 || sim_between(0, 1) == 0)
		deploy();
	else
		move();
}

void aliaser_init(void)
{
	memset(&aliaser, 0, sizeof(aliaser));
	sim.after_message = check_catalog;
}

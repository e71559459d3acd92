/* SPDX-License-Identifier: BSD-2-Clause */
/* Collects the facts about a cluster's health; see health.h. */

#include "config.h"

#include <event2/event.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include <jsl/voters.h>

#include "app/daemon/health.h"
#include "app/store/client/catalog.h"
#include "base/clock.h"

/* A claim ends with the time of its beginning, so older claims sort first. */
#define CLAIM_PREFIX "alerts "
#define CLAIM_LEN    (sizeof(CLAIM_PREFIX) - 1 + 16)

struct jsl_health {
	struct jsl_health_source source;
	struct event *timer;
	struct jsl_health_facts facts;
	size_t room; /* of facts.nodes */
	/* The voters that were syncing at the last look, and since when. */
	struct syncing {
		uint64_t ids[JSL_ELECTION_VOTERS_MAX], since_ms[JSL_ELECTION_VOTERS_MAX];
		size_t n;
	} syncing;
	char claim[CLAIM_LEN + 1];
	uint64_t claim_until_us; /* 0: this node has no claim */
};

static bool list_nodes(struct jsl_health *h)
{
	struct jsl_health_facts *f = &h->facts;
	size_t n;

	while ((n = h->source.infos(h->source.arg, f->nodes, h->room)) > h->room) {
		struct jsl_node_info *more = reallocarray(f->nodes, n, sizeof(*more));

		if (more == NULL)
			return false;
		f->nodes = more;
		h->room = n;
	}
	f->n_nodes = n;
	return true;
}

static uint64_t syncing_since(const struct syncing *s, uint64_t id, uint64_t now_ms)
{
	for (size_t i = 0; i < s->n; i++)
		if (s->ids[i] == id)
			return s->since_ms[i];
	return now_ms;
}

/* Without a leader all voters sync, so that time does not count. */
static void list_voters(struct jsl_health *h, uint64_t now_ms)
{
	struct jsl_health_facts *f = &h->facts;
	uint64_t ids[JSL_ELECTION_VOTERS_MAX];
	struct syncing now = {0};

	f->n_voters = h->source.voters(h->source.arg, ids);
	if (f->n_voters == 0)
		f->n_voters = jsl_machines_voters(f->machines, ids);
	for (size_t i = 0; i < f->n_voters; i++) {
		const struct jsl_node_info *node = jsl_health_node(f, ids[i]);

		f->voters[i] = (struct jsl_health_voter){.id = ids[i]};
		if (f->leader == 0 || node == NULL ||
		    node->journal != JSL_NODE_JOURNAL_SYNCING)
			continue;
		now.ids[now.n] = ids[i];
		now.since_ms[now.n] = syncing_since(&h->syncing, ids[i], now_ms);
		f->voters[i].syncing_ms = now_ms - now.since_ms[now.n++];
	}
	h->syncing = now;
}

const struct jsl_health_facts *jsl_health_look_at(struct jsl_health *h, uint64_t now_ms)
{
	struct jsl_election_leader leader = h->source.leader(h->source.arg);

	if (!list_nodes(h))
		return NULL;
	h->facts.leader = leader.epoch != 0 ? leader.id : 0;
	h->facts.lease_ms = h->source.lease_ms(h->source.arg);
	h->facts.files = h->facts.leader != 0 && h->source.files != NULL
				 ? *h->source.files
				 : (struct jsl_files_health){0};
	if (h->source.catalog != NULL) {
		h->facts.machines = jsl_catalog_machines(h->source.catalog);
		h->facts.disks = jsl_catalog_disks(h->source.catalog);
	}
	list_voters(h, now_ms);
	return &h->facts;
}

const struct jsl_health_facts *jsl_health_look(struct jsl_health *h)
{
	return jsl_health_look_at(h, jsl_clock_us(CLOCK_MONOTONIC) / 1000);
}

/* ---- the sender of alerts ---- */

static void set_claim(struct jsl_health *h, uint64_t until_us)
{
	bool changes = (until_us != 0) != (h->claim_until_us != 0);

	h->claim_until_us = until_us;
	if (changes && h->source.set_app_meta != NULL)
		(void)h->source.set_app_meta(h->source.arg, h->claim,
					     until_us != 0 ? CLAIM_LEN : 0);
}

/* A new claim yields to any other, whatever the clocks say. */
static bool has_rival(const struct jsl_health *h)
{
	for (size_t i = 0; i < h->facts.n_nodes; i++) {
		const struct jsl_node_info *node = &h->facts.nodes[i];

		if (node->app_meta_len == CLAIM_LEN &&
		    memcmp(node->app_meta, CLAIM_PREFIX, strlen(CLAIM_PREFIX)) == 0 &&
		    (h->claim_until_us == 0 ||
		     memcmp(node->app_meta, h->claim, CLAIM_LEN) < 0))
			return true;
	}
	return false;
}

enum jsl_health_sender jsl_health_claim(struct jsl_health *h, uint32_t seconds)
{
	if (seconds == 0)
		set_claim(h, 0);
	if (list_nodes(h) && has_rival(h)) {
		set_claim(h, 0);
		return JSL_SENDER_OTHER;
	}
	if (seconds == 0)
		return JSL_SENDER_NONE;
	if (h->claim_until_us == 0)
		snprintf(h->claim, sizeof(h->claim), CLAIM_PREFIX "%016" PRIx64,
			 jsl_wall_us());
	set_claim(h, jsl_now_us() + seconds * UINT64_C(1000000));
	return JSL_SENDER_THIS;
}

/* ---- the collector ---- */

static void on_timer(evutil_socket_t fd, short what, void *arg)
{
	struct jsl_health *h = arg;

	(void)fd;
	(void)what;
	if (jsl_now_us() >= h->claim_until_us)
		set_claim(h, 0);
	(void)jsl_health_look(h);
}

struct jsl_health *jsl_health_new(struct event_base *base,
				  struct jsl_health_source source)
{
	static const struct timeval second = {.tv_sec = 1};
	struct jsl_health *h = calloc(1, sizeof(*h));

	if (h == NULL)
		return NULL;
	h->source = source;
	h->timer = event_new(base, -1, EV_PERSIST, on_timer, h);
	if (h->timer == NULL || event_add(h->timer, &second) < 0) {
		jsl_health_free(h);
		return NULL;
	}
	return h;
}

void jsl_health_free(struct jsl_health *h)
{
	if (h == NULL)
		return;
	if (h->timer != NULL)
		event_free(h->timer);
	free(h->facts.nodes);
	free(h);
}

/* ---- a node as the source ---- */

static struct jsl_election_leader node_leader(void *arg)
{
	return jsl_node_leader(arg);
}

static size_t node_infos(void *arg, struct jsl_node_info *infos, size_t max)
{
	return jsl_node_infos(arg, infos, max);
}

static size_t node_voters(void *arg, uint64_t *ret_ids)
{
	return jsl_node_voters(arg, ret_ids);
}

static uint64_t node_lease_ms(void *arg)
{
	struct jsl_node_stats stats;

	jsl_node_stats(arg, &stats);
	return stats.lease_ms;
}

static int node_set_app_meta(void *arg, const void *meta, size_t len)
{
	return jsl_node_set_app_meta(arg, meta, len);
}

struct jsl_health_source jsl_health_source_node(struct jsl_node *node)
{
	return (struct jsl_health_source){
		.arg = node,
		.leader = node_leader,
		.infos = node_infos,
		.voters = node_voters,
		.lease_ms = node_lease_ms,
		.set_app_meta = node_set_app_meta,
	};
}

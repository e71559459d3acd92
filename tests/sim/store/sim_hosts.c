/* SPDX-License-Identifier: BSD-2-Clause */
/* The workers' side of rollouts; see sim.h. */

#include <assert.h>
#include <string.h>

#include "app/store/leader/grants.h"
#include "app/store/leader/store_int.h"
#include "app/store/state/endpoint.h"
#include "sim.h"

#define OFFERS_MAX  8192
#define LINE	    "starting\n"
#define NOISY_LINES 10000

/* A candidate at one worker. The record stays after its end, for T22. */
static struct offer {
	struct sim_node *node;
	uint64_t life, id;
	uint64_t version, owner, revision, hard_revision, placement;
	uint64_t spec_hash; /* 0: it has no code */
	uint64_t ready_at;
	uint32_t instances;
	bool replaces, fails;
	bool is_open, is_orphan, is_withdrawn;
} offers[OFFERS_MAX];
static size_t n_offers;

static bool is_open_at(const struct offer *o, const struct sim_node *n)
{
	return o->is_open && o->node == n && o->life == n->life && n->cluster != NULL;
}

static struct offer *find_offer(const struct sim_node *n, uint64_t id)
{
	for (struct offer *o = offers; o < offers + n_offers; o++)
		if (o->id == id && is_open_at(o, n))
			return o;
	return NULL;
}

static uint64_t hard_revision_of(const Store__Endpoint *e)
{
	return e->has_hard_revision ? e->hard_revision : e->revision;
}

/* ---- reports ---- */

static Store__CandidateReport__State state_of(const struct offer *o)
{
	if (o->instances == 0)
		return JSL_ROLLOUT_REPORT(UNNEEDED);
	if (o->node->host.mode == SIM_HOST_FULL)
		return JSL_ROLLOUT_REPORT(NO_ROOM);
	if (o->node->host.mode == SIM_HOST_STUCK)
		return JSL_ROLLOUT_REPORT(WAITING);
	if (o->spec_hash == 0)
		return JSL_ROLLOUT_REPORT(NEEDS_CODE);
	if (sim.now < o->ready_at)
		return JSL_ROLLOUT_REPORT(STARTING);
	return o->fails ? JSL_ROLLOUT_REPORT(FAILED) : JSL_ROLLOUT_REPORT(READY);
}

static void report(const struct offer *o, size_t lines)
{
	static uint8_t output[NOISY_LINES * (sizeof(LINE) - 1)];
	struct jsl_result failure = {.status = JSL_STATUS_EXCEPTION,
				     .message = "it has failed"};
	Store__CandidateReport r = STORE__CANDIDATE_REPORT__INIT;
	jsl_autounref struct jsl_blob *result = NULL;

	for (size_t i = 0; i < lines; i++)
		memcpy(output + i * (sizeof(LINE) - 1), LINE, sizeof(LINE) - 1);
	r.id = o->id;
	r.state = state_of(o);
	JSL_STORE_SET(&r, serving, o->replaces ? o->node->host.serving : 0);
	JSL_STORE_SET(&r, output, ((ProtobufCBinaryData){lines * strlen(LINE), output}));
	if (r.state == JSL_ROLLOUT_REPORT(READY))
		JSL_STORE_SET(&r, ready, o->instances);
	if (r.state == JSL_ROLLOUT_REPORT(NO_ROOM))
		r.message = (char *)"no room";
	if (r.state == JSL_ROLLOUT_REPORT(FAILED) &&
	    jsl_result_encode(&result, &failure) == 0)
		JSL_STORE_SET(&r, result, jsl_store_bytes(result));
	if (o->node->host.mode != SIM_HOST_SILENT)
		jsl_catalog_report(sim_catalog(o->node), &r);
}

static void on_started(struct sim_node *n, const struct sim_event *ev)
{
	const struct offer *o = find_offer(n, ev->a);

	if (o != NULL)
		report(o, 0);
}

static void start(struct offer *o, ProtobufCBinaryData encoded)
{
	struct jsl_spec *spec = NULL;
	char source[64] = "";
	uint64_t us;

	if (jsl_spec_decode(&spec, encoded.data, encoded.len) < 0)
		abort();
	if (spec->n_sources > 0)
		memcpy(source, spec->sources[0].data,
		       jsl_min(spec->sources[0].len, sizeof(source) - 1));
	o->fails = strstr(source, "broken") != NULL ||
		   (strstr(source, "fussy") != NULL && spec->n_env > 0);
	for (size_t i = 0; i < spec->n_env; i++)
		o->fails |= strcmp(spec->env[i].value, "wrong") == 0;
	jsl_spec_free(spec);
	us = MS(strtoull(source + strcspn(source, " "), NULL, 10));
	o->spec_hash = sim_hash(encoded);
	o->ready_at = sim.now + us;
	o->node->host.started += o->instances;
	sim_later(o->node, (struct sim_event){.at = us, .fn = on_started, .a = o->id});
	report(o, strstr(source, "noisy") != NULL ? NOISY_LINES : 1);
}

/* ---- events of the catalog (W14) ---- */

static struct offer *add_offer(struct sim_node *n, const Store__Candidate *c)
{
	assert(n_offers < OFFERS_MAX);
	offers[n_offers] = (struct offer){
		.node = n,
		.life = n->life,
		.id = c->id,
		.version = c->endpoint->version,
		.owner = c->endpoint->owner,
		.revision = c->endpoint->revision,
		.hard_revision = hard_revision_of(c->endpoint),
		.placement = c->endpoint->placement,
		.replaces = c->replaces != 0,
		.is_open = true,
	};
	return &offers[n_offers++];
}

static void on_candidate(void *arg, const Store__Candidate *c)
{
	struct sim_node *n = arg;
	struct offer *o = find_offer(n, c->id);

	if (c->endpoint == NULL) {
		if (o != NULL) {
			o->is_open = false;
			o->is_withdrawn = true;
		}
		return;
	}
	if (o == NULL)
		o = add_offer(n, c);
	o->is_orphan = false;
	o->instances = (uint32_t)jsl_max(c->instances, o->replaces ? n->host.busy : 0);
	if (c->has_spec)
		start(o, c->spec);
	else
		report(o, 0);
}

static void on_change(void *arg, uint64_t number)
{
	struct sim_node *n = arg;
	const Store__Endpoint *e = jsl_catalog_get(sim_catalog(n), number);
	struct offer *o = e != NULL ? find_offer(n, e->rollout) : NULL;

	if (o == NULL)
		return;
	o->is_open = false;
	if (state_of(o) == JSL_ROLLOUT_REPORT(READY))
		n->host.adopted += o->instances;
}

static void on_leader_lost(void *arg)
{
	for (struct offer *o = offers; o < offers + n_offers; o++)
		o->is_orphan |= o->node == arg;
}

static void on_complete(void *arg)
{
	for (struct offer *o = offers; o < offers + n_offers; o++)
		if (o->node == arg && o->is_orphan)
			o->is_open = false;
}

/* ---- for the simulator ---- */

void sim_hosts_init(void)
{
	n_offers = 0;
}

void sim_host_start(struct sim_node *n)
{
	n->host.observer = (struct jsl_catalog_observer){
		.on_change = on_change,
		.on_complete = on_complete,
		.on_leader_lost = on_leader_lost,
		.on_candidate = on_candidate,
		.arg = n,
	};
	jsl_catalog_observe(sim_catalog(n), &n->host.observer);
}

/* It also names the workers that are down, as gossip does for a while. */
int sim_add_hosts(void *arg, const Store__Endpoint *e, struct jsl_rollout *to)
{
	int r = 0;

	(void)arg;
	(void)e;
	for (uint64_t id = PEERS; r == 0 && id > 0 && sim.has_hosts; id--)
		r = jsl_rollout_add_worker(to, id, UINT64_MAX - id);
	return r;
}

static void check_offer(struct offer *o, const struct jsl_state *st,
			const struct jsl_state_version *v)
{
	struct jsl_endpoint draft;
	const Store__Endpoint *e = jsl_endpoint_init(&draft, st, v);
	jsl_autounref struct jsl_blob *spec =
		jsl_grant_instance_spec(st, v, jsl_state_settings(st, e->name), e);

	if (e->rollout != o->id || e->version != o->version || e->owner != o->owner ||
	    e->revision != o->revision || hard_revision_of(e) != o->hard_revision ||
	    e->placement != o->placement ||
	    (o->spec_hash != 0 && o->spec_hash != sim_hash(jsl_store_bytes(spec))))
		sim_fail("T22: a commit names the candidates of another revision");
	if (o->is_withdrawn)
		sim_fail("T22: a commit names candidates that were withdrawn");
}

void sim_check_adoptions(const struct sim_node *n, const Store__Command *c)
{
	const struct jsl_state *st = &n->store->state;

	for (size_t i = 0; i < c->n_adoptions; i++) {
		const Store__Adoption *a = c->adoptions[i];
		const struct jsl_state_version *v =
			a->number != 0 ? jsl_order_get(&st->versions, a->number)
				       : jsl_state_function(st, c->name, 0);

		for (struct offer *o = offers; o < offers + n_offers; o++)
			if (o->id == a->rollout)
				check_offer(o, st, v);
	}
}

size_t sim_count_candidates(void)
{
	size_t n = 0;

	for (const struct offer *o = offers; o < offers + n_offers; o++)
		n += is_open_at(o, o->node);
	return n;
}

/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The model of the cluster: nodes that start, stop and die, gossip, the leader, and its
 * catalog. A view reads the truth some time after each change. Gossip notices no cut
 * between a gateway and a worker, because other nodes relay its probes.
 */

#include <assert.h>
#include <inttypes.h>
#include <string.h>

#include "app/store/model/features.h"
#include "world.h"

#define NEW_FEATURES (JSL_FEATURE_RELEASES | JSL_FEATURE_STREAMS)

/* ---- the catalog ---- */

static void on_catalog(struct world *w, struct node *n, void *arg)
{
	(void)arg;
	if (w->leader == NULL)
		return;
	n->edition = w->edition;
	if (!n->is_worker)
		return;
	for (struct version *v = w->versions; v < w->versions + w->n_versions; v++)
		if (v->deleted == 0)
			rollout_adopt(w, n, v, n->edition);
	worker_survey(w, n);
	jsl_pool_abort_orphans(n->pool);
}

static void publish(struct world *w)
{
	each_node (n, w)
		after(w, between(w, MS, chance(w, 20) ? 2 * SECONDS : 20 * MS), n,
		      on_catalog, NULL);
}

static uint64_t next_edition(struct world *w)
{
	publish(w);
	return ++w->edition;
}

struct version *version_add(struct world *w, struct function *f)
{
	struct version *v = &w->versions[w->n_versions];

	if (w->n_versions == VERSIONS_MAX)
		return NULL;
	*v = (struct version){.function = f, .number = w->n_versions++};
	v->placement = v->number;
	return v;
}

void version_publish(struct world *w, struct version *v)
{
	struct function *f = v->function;

	v->older = f->newest;
	v->created = next_edition(w);
	if (v->older != NULL) {
		v->older->replaced = v->created;
		v->older->replaced_us = w->now_us;
	}
	f->newest = v;
	trace(w, "function %td has version %" PRIu64, f - w->functions, v->number);
}

void function_deploy(struct world *w, struct function *f)
{
	struct version *v = version_add(w, f);

	if (v != NULL)
		version_publish(w, v);
}

struct function *function_add(struct world *w, const struct function *settings)
{
	struct function *f = &w->functions[w->n_functions++];

	assert(w->n_functions <= FUNCTIONS_MAX);
	*f = *settings;
	function_deploy(w, f);
	each_node (n, w)
		after(w, 0, n, on_catalog, NULL);
	return f;
}

void function_revise(struct world *w, struct function *f)
{
	trace(w, "version %" PRIu64 " is revised", f->newest->number);
	if (f->newest->revised == 0)
		f->newest->revised = next_edition(w);
}

void function_revise_softly(struct world *w, struct function *f)
{
	f->newest->revised_softly |= f->newest->revised == 0;
	function_revise(w, f);
}

void version_delete(struct world *w, struct version *v)
{
	trace(w, "version %" PRIu64 " is deleted", v->number);
	if (v->deleted == 0)
		v->deleted = next_edition(w);
}

/* ---- the leader ---- */

static bool can_lead(const struct node *n)
{
	return n->up && !n->stopped && !n->left;
}

static void on_election(struct world *w, struct node *none, void *arg)
{
	struct node *candidate = &w->nodes[between(w, 0, w->n_workers - 1)];

	if (!can_lead(candidate)) {
		after(w, 200 * MS, none, on_election, arg);
		return;
	}
	w->leader = candidate;
	w->elected_us = w->now_us;
	trace(w, "node %" PRIu64 " leads", candidate->id);
	publish(w);
}

static void on_leader_lost(struct world *w, struct node *n, void *arg)
{
	(void)arg;
	jsl_pool_orphan_candidates(n->pool, w->now_us);
}

static void depose(struct world *w, const struct node *n)
{
	if (w->leader != n)
		return;
	w->leader = NULL;
	w->term++;
	each_worker (worker, w)
		after(w, 0, worker, on_leader_lost, NULL);
	after(w, between(w, 500 * MS, chance(w, 20) ? 20 * SECONDS : 2 * SECONDS), NULL,
	      on_election, NULL);
}

/* ---- gossip ---- */

size_t node_members(const struct world *w, const struct node *n,
		    struct jsl_node_info *ret)
{
	size_t count = 0;

	for (unsigned i = 0; i < w->n_workers; i++) {
		const char *jdks = w->nodes[i].has_jdk ? "17 " OTHER_JDK "=25.0.1" : "17";

		if (n->view[i].listed)
			ret[count++] = (struct jsl_node_info){
				.id = w->nodes[i].id,
				.slots = w->pool_opts.cores,
				.unfit = !n->view[i].fit,
				.app_meta = jdks,
				.app_meta_len = strlen(jdks),
				.features = JSL_FEATURE_HANDLERS |
					    (w->nodes[i].of_0_3 ? 0 : NEW_FEATURES),
				.conditions = n->view[i].draining ? JSL_NODE_DRAINING : 0,
			};
	}
	return count;
}

static struct member truth(const struct node *worker)
{
	return (struct member){can_lead(worker), !worker->leaving, worker->draining,
			       worker->boot};
}

/* The requests to a member that has left stay open, unlike those to a failed one. */
static void set_view(struct world *w, struct node *n, struct node *worker,
		     struct member m)
{
	n->view[worker->index] = m;
	if (n->is_worker) {
		worker_survey(w, n);
		return;
	}
	trace(w, "gateway %" PRIu64 " %s worker %" PRIu64, n->id,
	      m.listed ? "lists" : "unlists", worker->id);
	if (m.listed || !worker->left)
		requests_fail(w, n, worker, m.listed ? m.boot : 0);
	gateway_members_changed(w, n);
}

static void on_news(struct world *w, struct node *n, void *worker)
{
	set_view(w, n, worker, truth(worker));
}

static void spread(struct world *w, struct node *worker, uint64_t low_us,
		   uint64_t high_us)
{
	each_node (n, w)
		after(w, between(w, low_us, high_us), n, on_news, worker);
}

static void on_cleared(struct world *w, struct node *none, void *link)
{
	(void)none;
	link_heal(w, link);
}

void gateway_suspect(struct world *w, struct node *gateway, struct node *worker,
		     uint64_t us)
{
	if (!gateway->up || gateway->stopped || worker->left)
		return;
	link_strike(w, &gateway->links[worker->index]);
	set_view(w, gateway, worker, (struct member){0});
	node_act(w, gateway);
	after(w, us, gateway, on_news, worker);
	after(w, 0, NULL, on_cleared, &gateway->links[worker->index]);
}

/* ---- the lives of nodes ---- */

static void each_link(struct world *w, const struct node *n,
		      void (*fn)(struct world *w, struct link *l))
{
	each_gateway (g, w)
		if (n->is_worker)
			fn(w, &g->links[n->index]);
}

static void boot(struct world *w, struct node *n)
{
	n->boot++;
	n->up = true;
	n->draining = n->leaving = n->left = false;
	n->timer_us = NEVER;
	n->edition = 0;
	(n->is_worker ? worker_start : gateway_start)(w, n);
	after(w, 0, n, on_catalog, NULL);
}

static void meet_all(struct world *w, struct node *n)
{
	each_worker (worker, w)
		n->view[worker->index] = truth(worker);
	if (!n->is_worker)
		gateway_members_changed(w, n);
}

void cluster_start(struct world *w)
{
	each_node (n, w)
		boot(w, n);
	each_node (n, w)
		meet_all(w, n);
	w->leader = &w->nodes[0];
	after(w, 0, NULL, rules_watch, NULL);
}

void node_start(struct world *w, struct node *n)
{
	trace(w, "node %" PRIu64 " starts", n->id);
	boot(w, n);
	meet_all(w, n);
	each_link(w, n, link_heal);
	if (n->is_worker)
		spread(w, n, 10 * MS, SECONDS);
}

void node_kill(struct world *w, struct node *n)
{
	trace(w, "node %" PRIu64 " dies", n->id);
	if (n->stopped)
		node_continue(w, n);
	requests_reset(w, n);
	(n->is_worker ? worker_end : gateway_end)(w, n);
	n->up = false;
	each_link(w, n, link_strike);
	depose(w, n);
	if (n->is_worker)
		spread(w, n, SECONDS, 4 * SECONDS);
}

void node_stop(struct world *w, struct node *n)
{
	trace(w, "node %" PRIu64 " stops", n->id);
	n->stopped = true;
	n->stopped_us = w->now_us;
	each_link(w, n, link_strike);
	depose(w, n);
	if (n->is_worker)
		spread(w, n, 3 * SECONDS, 10 * SECONDS);
}

/* A stopped worker cannot end its replaced instances, so they stay in the reserve. */
static void postpone_replacements(const struct world *w, struct node *worker)
{
	jsl_list_foreach (it, &worker->instances) {
		struct instance *i = jsl_container_of(it, struct instance, link);

		if (i->relieved_us != 0)
			i->relieved_us += w->now_us - worker->stopped_us;
	}
}

void node_continue(struct world *w, struct node *n)
{
	trace(w, "node %" PRIu64 " continues", n->id);
	if (n->is_worker)
		postpone_replacements(w, n);
	node_resume(w, n);
	each_link(w, n, link_heal);
	if (n->is_worker)
		spread(w, n, 10 * MS, SECONDS);
}

void worker_announce_drain(struct world *w, struct node *worker)
{
	trace(w, "node %" PRIu64 " drains", worker->id);
	worker->draining = worker->view[worker->index].draining = true;
	spread(w, worker, MS, SECONDS);
}

void worker_say_goodbye(struct world *w, struct node *worker)
{
	trace(w, "node %" PRIu64 " has left", worker->id);
	worker->left = true;
	depose(w, worker);
	spread(w, worker, MS, 500 * MS);
}

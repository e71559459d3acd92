/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Rollouts (S40 to S44) under the faults of test_sim_store. Several clients change one
 *function at the same time, with good and broken code and variables. Some clients leave
 *before their reply, and some workers are full or silent for a while. Faults are densest
 *while a commit is on its way.
 *
 * Each commit must agree with T22 to T24. After the faults, no candidate may be left, and
 * concurrent deployments must all succeed.
 *
 *	test_sim_rollouts [--seeds N | --seed N [--trace]]
 */

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "../options.h"
#include "app/store/leader/store_int.h"
#include "sim.h"

#define SEEDS	    8
#define CLIENTS	    4
#define CHANGES_MAX 4096
#define FAULTS_US   MS(90000)
#define HEAL_US	    MS(60000)
#define KEY	    "owner"
#define NAME	    "f"

/* The id of its RPC begins with its index. */
struct change {
	uint64_t pending_in; /* an edition in which a leader has had it pending, or 0 */
	bool is_patch, is_forced, is_committed;
};

struct client {
	struct sim_line line;
	struct jsl_store_rpc *rpc;
	Store__Code code; /* of its last reply */
};

static struct scenario {
	struct change changes[CHANGES_MAX];
	uint32_t n_changes;
	struct client clients[CLIENTS];
	uint64_t aborted_in; /* the edition after the last force or deletion */
	uint64_t newest;     /* version */
} scenario;

static uint64_t commits, refusals, aborts;

static struct change *change_of(ProtobufCBinaryData id)
{
	uint32_t index;

	memcpy(&index, id.data, sizeof(index));
	return &scenario.changes[index];
}

/* ---- invariants ---- */

static ProtobufCBinaryData source_of(const struct jsl_state_version *v)
{
	return v->request->sources->of[0]->text;
}

static void check_function(const struct jsl_state *st, const struct change *change)
{
	const struct jsl_state_version *v = jsl_state_function(st, NAME, 0);
	const struct jsl_state_version *older = jsl_state_older(st, v);
	const Store__Settings *settings = jsl_state_settings(st, NAME);

	scenario.newest = v->meta->version;
	if (memcmp(source_of(v).data, "broken", strlen("broken")) == 0)
		sim_fail("T22: code that cannot start is committed");
	if (settings->n_env > 0 && strcmp(settings->env[0]->value, "wrong") == 0)
		sim_fail("T22: a variable that fails the start is committed");
	if (change->is_patch &&
	    (older == NULL || !jsl_store_same(source_of(v), source_of(older))))
		sim_fail("T24: an update has undone a deployment");
}

static void check_commit(const struct sim_node *n, const Store__Command *c)
{
	const struct jsl_state *st = &n->store->state;
	struct change *change;

	if (c->kind == JSL_STORE_COMMAND(DELETE_FUNCTION))
		scenario.aborted_in = st->edition;
	if (c->kind != JSL_STORE_COMMAND(DEPLOY) &&
	    c->kind != JSL_STORE_COMMAND(PUT_ALIAS))
		return;
	change = change_of(c->alias != NULL ? c->alias->id : c->ids[0]);
	if (change->is_committed)
		sim_fail("T23: an RPC has acted twice");
	if (change->pending_in != 0 && change->pending_in < scenario.aborted_in)
		sim_fail("T24: a rollout has outlived a forced change or a deletion");
	if (change->is_forced)
		scenario.aborted_in = st->edition;
	change->is_committed = true;
	commits++;
	check_function(st, change);
}

/* T24 covers the RPCs of gateways whose catalog was complete. */
static void note_pending(const struct sim_node *n)
{
	for (size_t i = 0; n->store != NULL && i < n->store->session.rollouts.by_name.n;
	     i++) {
		const struct jsl_store_rollout *r =
			jsl_order_at(&n->store->session.rollouts.by_name, i);
		const Store__RpcRequest *rpc = r->waiter != NULL ? r->waiter->rpc : NULL;

		if (rpc != NULL && rpc->edition != 0 &&
		    change_of(rpc->id)->pending_in == 0)
			change_of(rpc->id)->pending_in = n->store->state.edition;
	}
}

static void check_nothing_is_left(void)
{
	const struct sim_node *leader = sim_leader();
	const struct jsl_store_session *x;

	sim_check_catalogs();
	if (leader == NULL)
		return;
	x = &leader->store->session;
	if (sim_count_candidates() > 0 || x->rollouts.by_name.n > 0)
		sim_fail("T22: a candidate or a rollout is left");
	for (size_t i = 0; i < x->accounts.by_owner.n; i++) {
		const struct jsl_store_account *a =
			jsl_order_at(&x->accounts.by_owner, i);

		if (a->n_tasks + a->n_waiting + a->n_open + a->call_bytes != 0)
			sim_fail("S40: an ended rollout still counts against a quota");
	}
}

/* ---- clients ---- */

static bool one_in(uint64_t n)
{
	return sim_between(1, n) == 1;
}

/* The text is unique, and valid until the next call. */
static const char *unique_text(const char *word)
{
	static char text[64];

	snprintf(text, sizeof(text), "%s %" PRIu64 " %" PRIu32, word,
		 sim_between(0, one_in(4) ? 3000 : 200), scenario.n_changes);
	return text;
}

static struct sim_draft *draft_variable(void)
{
	struct sim_draft *d = sim_draft_release(KEY, NAME, NULL);

	d->rpc.merge = one_in(2);
	sim_add_variable(d, "A",
			 d->rpc.merge && one_in(3) ? "wrong" : unique_text("right"));
	return d;
}

static struct sim_draft *draft_limits(void)
{
	struct sim_draft *d = sim_draft_key(KEY);

	d->rpc.kind = KIND(PUT_KEY_WITH_HOSTING);
	JSL_STORE_SET(&d->key, hosting, true);
	d->limits.wall_ms = (uint32_t)sim_between(1000, 2000);
	d->key.limits = &d->limits;
	return d;
}

static struct sim_draft *draft_forcible(struct change *change)
{
	struct sim_draft *d;

	change->is_forced = one_in(6);
	change->is_patch = one_in(2);
	if (!change->is_patch) {
		d = sim_draft_rollback(KEY, NAME, 0);
		JSL_STORE_SET(&d->rpc, force, change->is_forced);
		return d;
	}
	d = sim_draft_release(KEY, NAME, NULL);
	JSL_STORE_SET(&d->request, idle_ms, scenario.n_changes + 1);
	JSL_STORE_SET(&d->request, min_instances, (uint32_t)sim_between(0, 5));
	JSL_STORE_SET(&d->request, force, change->is_forced);
	return d;
}

static struct sim_draft *draft_any(void)
{
	uint64_t what = sim_between(0, 39);
	struct sim_draft *d;

	if (what < 10)
		return sim_draft_release(KEY, NAME,
					 unique_text(one_in(4) ? "broken" : "good"));
	if (what < 22)
		return draft_forcible(&scenario.changes[scenario.n_changes]);
	if (what < 30)
		return draft_variable();
	if (what < 37)
		return sim_draft_alias(KEY, NAME, "prod",
				       jsl_max(scenario.newest, 4) - sim_between(0, 3));
	if (what < 39)
		return draft_limits();
	d = sim_draft(KIND(DELETE_FUNCTION), KEY);
	d->rpc.name = (char *)NAME;
	return d;
}

static void on_reply(void *arg, const Store__RpcReply *reply)
{
	struct client *c = arg;

	c->line.gateway = NULL;
	c->code = reply->code;
	refusals += reply->code == STORE__CODE__DOES_NOT_START;
	aborts += reply->code == STORE__CODE__SUPERSEDED;
}

static void send_change(struct client *c, struct sim_draft *d)
{
	memcpy(d->id, &scenario.n_changes, sizeof(scenario.n_changes));
	if (++scenario.n_changes == CHANGES_MAX)
		abort();
	c->code = STORE__CODE__NO_LEADER;
	c->rpc = sim_send(c->line.gateway, d, 0, on_reply, c);
}

static void act(struct client *c)
{
	struct sim_node *gateway;

	if (sim_take_line(&c->line)) {
		send_change(c, draft_any());
		return;
	}
	gateway = c->line.gateway;
	if (gateway != NULL && gateway->paused_until < sim.now && one_in(30)) {
		jsl_store_client_forget(gateway->store_client, c->rpc);
		c->line.gateway = NULL;
	}
}

/* ---- a seed ---- */

static void disturb_host(struct sim_host *h)
{
	h->mode = one_in(4)
			  ? (enum sim_host_mode)sim_between(SIM_HOST_FULL, SIM_HOST_STUCK)
			  : SIM_HOST_WORKS;
	h->serving = (uint32_t)sim_between(0, 2);
	h->busy = (uint32_t)sim_between(0, h->serving);
}

static void suffer(void)
{
	for (uint64_t until = sim.now + FAULTS_US;
	     sim.now < until && sim_run_for(MS(10));) {
		const struct sim_node *leader = sim_leader();

		if (one_in(leader != NULL && leader->store->outbox.bytes > 0 ? 40 : 600))
			sim_fault();
		if (one_in(50))
			disturb_host(&sim.nodes[sim_between(0, PEERS - 1)].host);
		if (one_in(8))
			act(&scenario.clients[sim_between(0, CLIENTS - 1)]);
	}
}

/* One worker stays full and one stays silent, so the others must take their parts. */
static void heal(void)
{
	for (size_t i = 0; i < PEERS; i++)
		sim.nodes[i].host.mode = SIM_HOST_WORKS;
	sim.nodes[0].host.mode = SIM_HOST_FULL;
	sim.nodes[1].host.mode = SIM_HOST_SILENT;
	sim.nodes[2].host.busy = sim.nodes[3].host.busy = 0;
}

static void deploy_concurrently(void)
{
	for (struct client *c = scenario.clients; c < scenario.clients + CLIENTS; c++) {
		if (sim_take_line(&c->line))
			send_change(c, sim_draft_release(KEY, NAME, unique_text("good")));
		else
			sim_fail("S40: a change has no reply");
	}
	sim_run_for(HEAL_US);
	for (size_t i = 0; i < CLIENTS; i++)
		if (scenario.clients[i].code != STORE__CODE__OK)
			sim_fail("S42: a plain deployment ends with the code %d",
				 scenario.clients[i].code);
}

static void play(void)
{
	memset(&scenario, 0, sizeof(scenario));
	sim.has_hosts = sim.silent_faults = true;
	sim.sync_us = sim_between(100, MS(100));
	sim.after_change = check_commit;
	sim.after_message = note_pending;
	sim_start_all();
	sim_run_for(MS(3000));
	sim_await(draft_limits(), 0);
	suffer();
	heal();
	if (!sim_run_for(HEAL_US))
		return;
	deploy_concurrently();
	check_nothing_is_left();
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

		sim_init(seed);
		sim.trace = o.trace;
		play();
		faults += sim.faults;
		sim_deinit();
		if (sim.failure[0] != '\0') {
			printf("seed %" PRIu64 ": %s at %" PRIu64 " us\n", seed,
			       sim.failure, sim.now);
			return EXIT_FAILURE;
		}
	}
	printf("%" PRIu64 " seeds in %.1f s: %" PRIu64 " faults, %" PRIu64
	       " commits, %" PRIu64 " failed starts, %" PRIu64 " aborts\n",
	       seeds, options_seconds() - began, faults, commits, refusals, aborts);
	return EXIT_SUCCESS;
}

/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The invariants of warm functions. They use only what the model knows, never the state
 * of a core. A failed call needs an excuse: a fault that the world has really caused.
 */

#include <inttypes.h>

#include "base/util.h"
#include "world.h"

/* The router's ticks, and the resending after a cut. */
#define MARGIN_US SECONDS
/* After this much work, a start no longer passes for a short one (W3). */
#define SHORT_START_US (3 * SECONDS)
/* Without faults, a modest call waits at most for the other keys' starts and an eviction.
 */
#define MODEST_US ((KEYS - 1) * SHORT_START_US + WALL_US + 2 * SECONDS)

/* The pool needs up to two samples to notice that a start waits. */
#define NOTICED_US (500 * MS)

/* A gateway avoids a worker for at most this time after a fault or a refusal. */
#define AVOIDED_US (10 * SECONDS)

/* A replaced instance stays for gateways that lag (W9). */
#define LAG_US (2 * SECONDS)

#define instance_of(it) jsl_container_of(it, struct instance, link)

static bool needs_jdk(const struct version *v)
{
	return v->function->settings.jdk != NULL;
}

static const struct link *link_of(const struct request *q)
{
	return &q->gateway->links[q->worker->index];
}

/* For how long the gateway has been running while it heard nothing of @q's worker. */
static uint64_t silence_us(const struct world *w, const struct request *q)
{
	uint64_t since_us = jsl_max(q->sent_us, q->gateway->resumed_us);

	if (link_of(q)->faults == 0 || q->gateway->stopped)
		return 0;
	since_us = jsl_max(since_us, jsl_max(link_of(q)->since_us, link_of(q)->heard_us));
	return w->now_us - since_us;
}

/* ---- calls ---- */

void rules_send(struct world *w, const struct call *c, const struct node *worker)
{
	expect(w, !c->ended && c->request == NULL, "W5: a call is sent out of turn");
	expect(w, !c->answered, "W5: a call is repeated after its answer");
	expect(w, c->taken == 0 || c->repeatable, "W5: a POST is sent again");
	expect(w, !c->was_read, "W5: a call is sent again without the start of its body");
	expect(w, !worker->of_0_3 || c->shape < UPLOAD,
	       "W20: a worker of 0.3 gets a stream");
	expect(w, c->taken <= 1, "W5: a call is sent for a third run");
	expect(w, c->gateway->view[worker->index].fit, "W2: an unfit worker gets a call");
	expect(w, worker->has_jdk || !needs_jdk(c->version),
	       "W2: a worker without the JDK gets a call");
	if (c->gateway->links[worker->index].faults == 0)
		return;
	jsl_list_foreach (it, &c->gateway->requests) {
		const struct request *q = jsl_container_of(it, struct request, link);

		if (q->worker == worker && q->call != NULL)
			expect(w, silence_us(w, q) < JSL_ROUTER_DOUBT_US + MARGIN_US,
			       "W5: a silent worker still gets calls");
	}
}

/* True if @n has an instance of @v without calls that was ready by @ready_us. */
static bool has_idle_instance(const struct node *n, const struct version *v,
			      uint64_t ready_us)
{
	jsl_list_foreach (it, &n->instances) {
		const struct instance *i = instance_of(it);

		if (i->version == v && instance_serves(i) && i->ready_us <= ready_us &&
		    i->n_running == 0 && !i->unhealthy)
			return true;
	}
	return false;
}

static bool has_ready_instance(const struct node *n, const struct version *v)
{
	jsl_list_foreach (it, &n->instances)
		if (instance_of(it)->version == v && instance_of(it)->ready)
			return true;
	return false;
}

static bool has_sleeper(const struct node *n, const struct version *v)
{
	jsl_list_foreach (it, &n->instances) {
		const struct instance *i = instance_of(it);

		if (i->version == v && instance_is_sleeper(i) && !i->stopping)
			return true;
	}
	return false;
}

/* After a fault or a refusal, a gateway has reasons to avoid a worker for a while. */
void rules_cold_send(struct world *w, const struct call *c, const struct node *worker)
{
	const struct version *v = c->version;
	/* A sleeper may be discarded while the search waits for other replies. */
	bool expects_wake = w->now_us < v->sleeper_us[worker->index] +
						JSL_ROUTER_DOUBT_US + MARGIN_US;

	if (!v->function->modest || has_ready_instance(worker, v))
		return;
	each_worker (n, w) {
		const struct link *l = &c->gateway->links[n->index];
		uint64_t troubled_us = jsl_max(l->healed_us, v->refused_us[n->index]);

		if (l->faults > 0 || !c->gateway->view[n->index].listed ||
		    w->now_us <=
			    jsl_max(troubled_us, c->gateway->resumed_us) + AVOIDED_US)
			continue;
		expect(w, !has_idle_instance(n, v, c->began_us - MARGIN_US),
		       "W2: a call waits for a start while an instance is idle");
		expect(w, expects_wake || n->draining || !has_sleeper(n, v),
		       "W26: a call waits for a start while an instance sleeps");
	}
}

/* Replies that were on their way, or that a stopped gateway has not read, may mislead. */
void rules_loss(struct world *w, const struct request *q)
{
	const struct link *l = link_of(q);
	const struct call *c = q->call;

	expect(w,
	       l->faults > 0 || l->healed_us + MARGIN_US >= q->sent_us ||
		       q->worker_boot != q->worker->boot,
	       "W5: a call is lost at a sound worker");
	if (c->losses > 0 && q->gateway->resumed_us < c->began_us)
		expect(w, l->struck_us + 50 * MS >= c->lost_us,
		       "W5: one fault takes both runs of a call");
}

/* True if @c has had no worker at some time, or no leader to give it the code. */
static bool was_helpless(const struct call *c)
{
	return c->gateway->helpless_us[needs_jdk(c->version)] + MARGIN_US >= c->began_us;
}

static bool may_lack_a_place(const struct call *c)
{
	return !c->version->function->modest || was_helpless(c) || c->backlogged;
}

void rules_end(struct world *w, const struct call *c, enum jsl_answer_kind kind)
{
	const struct function *f = c->version->function;
	bool calm = w->struck_us == 0;

	expect(w, !c->ended, "W5: a call ends twice");
	expect(w, kind != JSL_ANSWER_REFUSED, "W5: a refusal reaches the client");
	if (kind == JSL_ANSWER_FULL || kind == JSL_ANSWER_GONE)
		expect(w, c->runs == 0 && c->losses == 0,
		       "W5: the answer denies a run that may have happened");
	if (kind == JSL_ANSWER_GONE)
		expect(w, c->version->deleted != 0, "W9: a listed version is gone");
	if (kind == JSL_ANSWER_FAILED || kind == JSL_ANSWER_TIMEOUT)
		expect(w, f->handler != SOUND, "W9: a call of a sound handler fails");
	if (kind == JSL_ANSWER_LOST)
		expect(w, c->losses > 0, "W5: a call is lost without a loss");
	if (kind == JSL_ANSWER_LOST && c->repeatable && c->losses == 1)
		expect(w, may_lack_a_place(c) || c->version->deleted != 0,
		       "W5: a GET fails while an instance can run");
	if (kind == JSL_ANSWER_FULL)
		expect(w, may_lack_a_place(c), "W8: a modest function finds no place");
	if (f->modest && calm)
		expect(w, w->now_us - c->began_us <= MODEST_US + f->run_us,
		       "W8: other keys hold up a modest function");
}

void rules_dispatch(struct world *w, const struct instance *chosen)
{
	expect(w, chosen->candidate == NULL, "W14: a candidate gets a call");
	if (!chosen->unhealthy)
		return;
	/* Only the pool knows of an eviction before the last call has ended. */
	jsl_list_foreach (it, &chosen->worker->instances) {
		const struct instance *i = instance_of(it);

		if (i->version == chosen->version && instance_serves(i) && !i->unhealthy)
			expect(w,
			       jsl_pool_instance_info(i->pooled).state ==
				       JSL_POOL_IS_STOPPING,
			       "W15: an unhealthy instance gets a call beside a healthy "
			       "one");
	}
}

void rules_run(struct world *w, const struct instance *i, const struct request *q)
{
	const struct call *c = q->call;

	expect(w, c->runs <= (c->repeatable ? 2 : 1), "W5: a call runs too often");
	expect(w,
	       c->shape != HANDSHAKE ||
		       i->n_streams < c->version->function->settings.max_streams,
	       "W20: a handshake exceeds max_streams");
	expect(w, i->version == c->version, "W4: a call runs in another version");
	expect(w, i->revision >= c->revision || c->version->revised_softly,
	       "W9: a call runs in an old revision");
	expect(w, i->ready && !i->draining && !i->stopping && i->phase == AWAKE,
	       "W6: a call runs in an instance that takes none");
}

/* ---- instances ---- */

/* True if @i may be in the reserve, as a guest or during a replacement. */
static bool may_be_extra(const struct world *w, const struct instance *i)
{
	const struct function *f = i->version->function;
	uint64_t last_call_us = WALL_US + (f->stream_us != 0 ? REPLACED_DRAIN_US : 0);

	return f->is_service || i->candidate != NULL || (i->replaces && !i->ready) ||
	       i->unhealthy || i->has_old_jdk ||
	       (instance_is_flawed(i) && i->version->revised_softly) ||
	       w->now_us - i->relieved_us <= LAG_US + last_call_us + MARGIN_US;
}

static void check_limits(struct world *w, const struct instance *started)
{
	unsigned key = started->version->function->key;
	uint64_t most_bytes = w->pool_opts.memory_bytes, most = w->key_instances[key];
	bool is_extra = started->replaces || started->version->function->is_service;
	uint64_t bytes = 0, of_key = 0, candidates = 0;

	jsl_list_foreach (it, &started->worker->instances) {
		const struct instance *i = instance_of(it);

		if (!is_extra && may_be_extra(w, i))
			continue;
		if (is_extra || started->may_borrow || !i->may_borrow)
			bytes += i->measured_bytes;
		of_key += i->version->function->key == key && !instance_is_sleeper(i);
		candidates += i->version->function->key == key && i->candidate != NULL;
	}
	if (is_extra || started->may_borrow)
		most_bytes += w->pool_opts.reserve_bytes;
	if (is_extra)
		most = 2 * most + 1;
	expect(w, bytes <= most_bytes, "W8: a start exceeds the memory");
	/* Candidates do not keep a key from filling its own quota. */
	expect(w,
	       w->key_instances[key] == 0 || of_key <= most ||
		       (started->candidate == NULL &&
			of_key - candidates <= w->key_instances[key]),
	       "W8: a key has too many instances");
}

static unsigned count_regular(struct world *w, const struct version *v)
{
	unsigned count = 0;

	each_worker (n, w) {
		jsl_list_foreach (it, &n->instances)
			count += instance_of(it)->version == v &&
				 !instance_is_sleeper(instance_of(it)) &&
				 !may_be_extra(w, instance_of(it));
	}
	return count;
}

/* The instances of the version of @i on its worker that are sleepers, except @i. */
static unsigned count_other_sleepers(const struct instance *i)
{
	unsigned count = 0;

	jsl_list_foreach (it, &i->worker->instances) {
		const struct instance *other = instance_of(it);

		count += other != i && other->version == i->version && !other->stopping &&
			 instance_is_sleeper(other);
	}
	return count;
}

void rules_hibernate(struct world *w, const struct instance *i)
{
	expect(w,
	       i->version->function->settings.hibernate &&
		       (instance_serves(i) || (i->phase == ASLEEP && !i->is_dropped)),
	       "W25: the wrong instance hibernates");
	expect(w, jsl_list_empty(&i->running), "W25: a busy instance hibernates");
	expect(w, count_other_sleepers(i) == 0, "W25: a version has two sleepers");
}

void rules_wake(struct world *w, const struct instance *i)
{
	check_limits(w, i);
	expect(w, i->revision >= i->worker->revisions[i->version->number],
	       "W25: an outdated instance wakes");
}

void rules_start(struct world *w, const struct instance *started)
{
	const struct version *v = started->version;

	check_limits(w, started);
	if (started->candidate != NULL)
		return;
	expect(w, count_other_sleepers(started) == 0,
	       "W25: an instance starts beside a sleeper");
	expect(w, w->now_us - started->worker->failed_us[v->number] >= SECONDS,
	       "W3: no pause after a failed start");
	if (w->struck_us == 0 && !v->refused)
		expect(w, count_regular(w, v) <= v->function->settings.max_instances,
		       "W2: more instances than max_instances");
}

void rules_cut(struct world *w, const struct instance *i)
{
	const struct version *v = i->version;

	expect(w,
	       v->deleted != 0 || w->now_us >= i->called_us + DRAIN_US ||
		       (v->replaced != 0 &&
			w->now_us >= v->replaced_us + REPLACED_DRAIN_US),
	       "W20: streams are closed before their deadline");
}

/* ---- the state ---- */

static void watch_ended_candidate(struct world *w, const struct instance *i)
{
	uint64_t since_us = jsl_max(i->candidate->ended_us,
				    jsl_max(w->elected_us, i->worker->resumed_us));

	if (w->leader != NULL && !i->worker->stopped)
		expect(w, w->now_us - since_us <= LAG_US + MARGIN_US,
		       "W14: a candidate is left behind");
}

/* Only the pool knows of an eviction before the last call has ended. */
static void watch_retirement(struct world *w, struct instance *i)
{
	const struct node *n = i->worker;

	if (i->version->function->stream_us == 0 || n->stopped ||
	    jsl_pool_instance_info(i->pooled).state != JSL_POOL_IS_STOPPING)
		i->retired_us = 0;
	else if (i->retired_us == 0)
		i->retired_us = w->now_us;
	else
		expect(w, w->now_us - i->retired_us <= REPLACED_DRAIN_US + MARGIN_US,
		       "W20: streams keep an instance from stopping");
}

static void watch_sleepers(struct world *w, const struct node *n)
{
	unsigned all = 0, of_key[KEYS] = {0};
	uint64_t image_bytes = 0;

	jsl_list_foreach (it, &n->instances) {
		const struct instance *i = instance_of(it);

		if (i->stopping)
			continue;
		image_bytes += i->image_bytes;
		all += instance_is_sleeper(i);
		of_key[i->version->function->key] += instance_is_sleeper(i);
	}
	expect(w, image_bytes <= w->pool_opts.hibernation_bytes,
	       "W25: the images exceed their budget");
	expect(w, all <= w->pool_opts.max_sleeping,
	       "W25: a worker has too many sleepers");
	for (unsigned key = 0; key < KEYS; key++)
		expect(w,
		       w->key_sleeping[key] == 0 || of_key[key] <= w->key_sleeping[key],
		       "W25: a key has too many sleepers");
}

static bool is_roomy(const struct world *w, const struct function *f)
{
	return w->pool_opts.memory_bytes >= 4096 * MB && w->key_instances[f->key] == 0;
}

/* True if calls wait at @n for a first start that lacks nothing but a core. */
static bool needs_start(const struct world *w, const struct node *n)
{
	/* For jsl_pool_stats(), the number 0 means all versions. */
	for (const struct version *v = w->versions + 1; v < w->versions + w->n_versions;
	     v++)
		if (v->instances == 0 && is_roomy(w, v->function) && w->leader != NULL &&
		    jsl_pool_stats(n->pool, v->number).waiting > 0)
			return true;
	return false;
}

static void watch_cores(struct world *w, struct node *n)
{
	unsigned computing = 0, holding = 0, suspended = 0, cores = w->pool_opts.cores;

	jsl_list_foreach (it, &n->instances) {
		const struct instance *i = instance_of(it);

		computing += start_computes(w, i);
		holding += !i->ready && !i->stopping && !i->is_suspended &&
			   w->now_us - i->computed_us <= NOTICED_US;
		suspended += i->is_suspended && !i->ready && !i->stopping;
	}
	if (n->stopped || (computing <= cores &&
			   (holding >= cores || (suspended == 0 && !needs_start(w, n)))))
		n->balanced_us = w->now_us;

	expect(w, w->now_us - n->balanced_us <= MARGIN_US, "W3: %s",
	       computing > cores ? "more starts compute than there are cores"
				 : "a start waits beside a free core");
}

static void watch_worker(struct world *w, struct node *n)
{
	const char *broken = jsl_pool_check(n->pool);
	uint64_t bytes = 0;

	expect(w, broken == NULL, "pool: %s", broken != NULL ? broken : "");
	watch_sleepers(w, n);
	watch_cores(w, n);
	jsl_list_foreach (it, &n->instances) {
		const struct instance *i = instance_of(it);

		watch_retirement(w, instance_of(it));
		bytes += i->ready && !may_be_extra(w, i) ? instance_memory(i) : 0;
		if (i->candidate != NULL && i->candidate->ended_us != 0)
			watch_ended_candidate(w, i);
	}
	if (bytes <= w->pool_opts.memory_bytes || n->stopped)
		n->over_us = 0;
	else if (n->over_us == 0)
		n->over_us = w->now_us;
	else
		expect(w, w->now_us - n->over_us <= 3 * WALL_US,
		       "W8: the instances stay above the memory");
}

static bool can_serve(const struct node *g, const struct node *n)
{
	return g->links[n->index].faults == 0 && g->view[n->index].listed && !n->broken &&
	       !n->draining && !n->leaving;
}

static void watch_gateway(struct world *w, struct node *g)
{
	const char *broken = jsl_router_check(g->router);
	bool any = false, with_jdk = false;

	expect(w, broken == NULL, "router: %s", broken != NULL ? broken : "");
	each_worker (n, w) {
		any |= can_serve(g, n);
		with_jdk |= can_serve(g, n) && n->has_jdk;
	}
	if (!any || w->leader == NULL || g->stopped)
		g->helpless_us[0] = w->now_us;
	if (!with_jdk || w->leader == NULL || g->stopped)
		g->helpless_us[1] = w->now_us;
	jsl_list_foreach (it, &g->requests) {
		const struct request *q = jsl_container_of(it, struct request, link);

		if (q->call != NULL && g->view[q->worker->index].listed)
			expect(w, silence_us(w, q) < JSL_ROUTER_LOST_US + MARGIN_US,
			       "W5: a silent worker holds a call");
	}
}

void rules_watch(struct world *w, struct node *none, void *arg)
{
	each_node (n, w)
		if (n->up)
			(n->is_worker ? watch_worker : watch_gateway)(w, n);
	after(w, 100 * MS, none, rules_watch, arg);
}

/* Without room for all minimums, some may lack their instances. */
static void check_at_rest(struct world *w, const struct version *v)
{
	const struct function *f = v->function;
	bool listed = v->created != 0 && v->replaced == 0 && v->deleted == 0;

	unsigned minimum = listed ? f->settings.min_instances : 0;

	expect(w, v->instances <= minimum, "W2: version %" PRIu64 " keeps idle instances",
	       v->number);
	if (is_roomy(w, f) && f->handler != FAILS)
		expect(w, v->instances == minimum,
		       "W2: version %" PRIu64 " lacks its minimum", v->number);
}

bool rules_settle(struct world *w)
{
	w->calling = w->striking = false;
	if (!world_run(w, 150 * SECONDS))
		return false;
	each_gateway (g, w) {
		expect(w, jsl_list_empty(&g->calls), "W5: a call never ends");
		expect(w, jsl_router_deadline(g->router) == NEVER,
		       "W7: an idle router has a timer");
		expect(w, jsl_router_stats(g->router).doubted == 0,
		       "W5: a sound worker stays in doubt");
	}
	each_worker (n, w) {
		jsl_list_foreach (it, &n->instances)
			expect(w, !instance_of(it)->has_old_jdk,
			       "W34: an instance stays on the old JDK");
	}
	for (unsigned i = 0; i < w->n_versions; i++)
		check_at_rest(w, &w->versions[i]);
	return w->failure[0] == '\0';
}

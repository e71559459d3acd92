/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The worker's pool and its catalog, connected as in lib/app/peer/host. The events of the
 * catalog leave the actions of the pool to the timer, so other events can come between.
 */

#include <inttypes.h>

#include "world.h"

#define call_of(c) jsl_container_of(c, struct call, pooled)

/* ---- the timer ---- */

static void on_timer(void *unused)
{
	(void)unused;
	if (w.worker.timer_us != w.now_us)
		return;
	w.worker.timer_us = UINT64_MAX;
	host_act();
}

static void schedule(uint64_t at_us)
{
	if (at_us >= w.worker.timer_us)
		return;
	w.worker.timer_us = jsl_max(at_us, w.now_us) + between(0, MS);
	after(w.worker.timer_us - w.now_us, &w.worker_life, on_timer, NULL);
}

/* ---- the catalog ---- */

/* The last release of the version @number in @edition, or NULL. */
static const struct release *find(const struct release *edition, uint64_t number)
{
	while (edition != NULL && edition->number != number)
		edition = edition->parent;
	return edition;
}

static struct jsl_version_settings settings_of(const struct release *e, bool is_newest)
{
	struct jsl_version_settings s = w.settings;

	s.number = e->number;
	s.revision = e->revision;
	s.hard_revision = e->hard_revision;
	s.rollout = e->rollout;
	s.current = is_newest;
	s.min_here = is_newest ? s.min_instances : 0;
	s.max_here = is_newest ? s.max_instances : 0;
	return s;
}

static void introduce(uint64_t number)
{
	const struct release *newest = w.worker.edition, *e = find(newest, number);
	struct jsl_version_settings s;

	if (e == NULL)
		return;
	s = settings_of(e, e == newest);
	expect(jsl_pool_describe(w.worker.pool, w.now_us, &s) == 0, "out of memory");
	s = settings_of(newest, true);
	expect(jsl_pool_describe(w.worker.pool, w.now_us, &s) == 0, "out of memory");
}

static void adopt(const struct release *e, bool is_newest)
{
	uint64_t candidate = jsl_pool_candidate_number(e->rollout);
	struct jsl_version_settings s = settings_of(e, is_newest);

	if (!w.worker.has_candidate[e->rollout] ||
	    jsl_pool_describe(w.worker.pool, w.now_us, &s) < 0 ||
	    !jsl_pool_adopt(w.worker.pool, w.now_us, candidate, &s))
		return;
	step("host: adopts the candidate of release %" PRIu64, e->rollout);
	w.worker.code[e->number] = &w.releases[e->rollout];
	each_instance (i) {
		if (i->pooled == NULL || i->number != candidate)
			continue;
		i->number = e->number;
		if (i->has_claimed)
			jsl_arbiter_adopt(&i->claim, volume_revision(i));
	}
	volume_wake();
}

void host_welcome(void *unused)
{
	(void)unused;
	if (w.worker.history == w.leader.history)
		return;
	for (uint64_t number = 1; number < RELEASES; number++)
		jsl_pool_remove(w.worker.pool, w.now_us, number);
	w.worker.edition = NULL;
	schedule(w.now_us);
}

void host_page(void *edition)
{
	const struct release *old = w.worker.edition, *newest = edition;

	step("host: gets the page with release %" PRIu64, newest->serial);
	w.worker.edition = newest;
	for (uint64_t number = old != NULL ? old->number : 1;
	     old != newest && number <= newest->number; number++) {
		adopt(find(newest, number), number == newest->number);
		if (number == newest->number || jsl_pool_has(w.worker.pool, number))
			introduce(number);
	}
	w.worker.history = w.leader.history;
	jsl_pool_abort_orphans(w.worker.pool);
	schedule(w.now_us);
	volume_wake();
}

void host_code(uint64_t number, const struct release *edition)
{
	const struct release *e = find(edition, number);

	w.worker.wants_code[number] = false;
	if (e == NULL) {
		jsl_pool_remove(w.worker.pool, w.now_us, number);
	} else if (jsl_pool_has(w.worker.pool, number)) {
		struct jsl_version_settings s = settings_of(e, e == edition);

		step("host: gets the code of release %" PRIu64, e->serial);
		adopt(e, e == edition);
		w.worker.code[number] = e;
		expect(jsl_pool_loaded(w.worker.pool, w.now_us, &s) == 0,
		       "out of memory");
	}
	schedule(w.now_us);
}

static void take_offer(const struct release *r, uint32_t instances)
{
	struct jsl_pool_offer offer = {
		.settings = settings_of(r, true),
		.target = r->number == r->parent->number ? r->number : 0,
		.replaces = r->parent->number,
		.instances = instances,
		.has_code = true};

	offer.settings.number = jsl_pool_candidate_number(r->serial);
	expect(jsl_pool_offer(w.worker.pool, w.now_us, &offer) == 0, "out of memory");
	w.worker.has_candidate[r->serial] = true;
	schedule(w.now_us);
}

void host_offer(void *release)
{
	take_offer(release, 1);
}

void host_offer_spare(void *release)
{
	take_offer(release, 0);
}

void host_withdraw(void *release)
{
	const struct release *r = release;

	jsl_pool_abort(w.worker.pool, jsl_pool_candidate_number(r->serial));
	schedule(w.now_us);
}

void host_lose_leader(void)
{
	if (w.worker.pool == NULL)
		return;
	jsl_pool_orphan_candidates(w.worker.pool, w.now_us);
	schedule(jsl_pool_deadline(w.worker.pool));
}

/* ---- the actions of the pool ---- */

void host_call(struct call *c)
{
	c->place = AT_WORKER;
	if (!jsl_pool_has(w.worker.pool, c->pooled.number))
		introduce(c->pooled.number);
	jsl_pool_call(w.worker.pool, w.now_us, &c->pooled);
	host_act();
}

static void reject(const struct jsl_pool_action *a)
{
	if (a->rejection >= JSL_POOL_STOPPING) {
		gateway_refused(call_of(a->call));
		return;
	}
	step("host: a call of version %" PRIu64 " fails with %d", a->number,
	     a->rejection);
	gateway_failed(call_of(a->call));
}

static void order_instance(struct instance *i, const struct jsl_pool_action *a)
{
	if (a->kind == JSL_POOL_RUN) {
		i->call = call_of(a->call);
	} else if (a->kind == JSL_POOL_STOP) {
		step("host: stops instance %td for %d", i - w.instances, a->stop);
		i->is_stopping = true;
		i->is_killed |= a->discard;
	} else {
		i->is_suspended = a->kind == JSL_POOL_SUSPEND;
		i->wants_sleep = a->kind == JSL_POOL_HIBERNATE;
	}
	instance_poke(i);
}

static void carry_out(const struct jsl_pool_action *a)
{
	bool is_candidate = jsl_pool_is_candidate(a->number);
	uint64_t n = a->number & INT64_MAX;

	switch (a->kind) {
	case JSL_POOL_REJECT: reject(a); break;
	case JSL_POOL_FETCH: leader_fetch(n); break;
	case JSL_POOL_START:
		instance_start(a, is_candidate ? &w.releases[n] : w.worker.code[n]);
		break;
	case JSL_POOL_REPORT:
		w.releases[n].report = jsl_pool_report(w.worker.pool, a->number);
		leader_report(&w.releases[n]);
		break;
	case JSL_POOL_FORGET: w.worker.has_candidate[n] &= !is_candidate; break;
	default: order_instance(jsl_pool_arg(a->instance), a); break;
	}
}

void host_act(void)
{
	struct jsl_pool_action a;

	while (jsl_pool_next(w.worker.pool, w.now_us, &a))
		carry_out(&a);
	schedule(jsl_pool_deadline(w.worker.pool));
}

/* ---- starts and crashes ---- */

void host_start(void *unused)
{
	const struct jsl_pool_opts opts = {.memory_bytes = 1000 << 20,
					   .reserve_bytes = 1000 << 20,
					   .cores = w.cores,
					   .waiting_calls = 4 * CALLS,
					   .waiting_bytes = 1,
					   .drain_us = 10 * SECONDS,
					   .hibernation_bytes = 1000 << 20,
					   .max_sleeping = 10,
					   .max_sleep_us = 3600 * SECONDS};

	(void)unused;
	step("host: starts");
	w.worker.pool = jsl_pool_new(&opts);
	w.worker.timer_us = UINT64_MAX;
	volume_start();
	leader_link();
}

void host_crash(bool is_power_cut)
{
	step("host: %s", is_power_cut ? "loses its power" : "crashes");
	each_instance (i)
		if (i->pooled != NULL)
			instance_detach(i);
	w.disk.task.is_orphan = true;
	disk_kill_task();
	if (is_power_cut)
		disk_cut_power();
	for (struct call *c = w.gateway.calls; c < w.gateway.calls + CALLS; c++)
		if (c->place == AT_WORKER)
			gateway_failed(c);
	jsl_pool_free(w.worker.pool);
	w.worker = (struct worker){0};
	w.worker_life++;
	leader_unlink();
	after(between(MS, 300 * MS), &w.worker_life, host_start, NULL);
}

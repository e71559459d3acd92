/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The models of the leader and the gateway. Messages to the worker keep their order, but
 * a page may lag behind its commit, and behind the code of the new version. The gateway
 * lags too, and repeats a refused call with the version that it had at first.
 */

#include <inttypes.h>

#include "world.h"

#define WORKER	1
#define WAIT_US (30 * SECONDS)

static uint64_t lag(void)
{
	return mishap(20) ? between(0, 3 * SECONDS) : between(0, 200 * MS);
}

/* ---- the link to the worker ---- */

static void send(void (*fn)(void *arg), const void *arg)
{
	struct leader *l = &w.leader;

	l->arrival_us = jsl_max(l->arrival_us, w.now_us + between(MS, 20 * MS));
	if (l->is_linked)
		after(l->arrival_us - w.now_us, &l->link, fn, arg);
}

/* A rollout is withdrawn only after the page with its commit. */
static void send_page(void *committed)
{
	send(host_page, w.leader.edition);
	if (committed != NULL)
		send(host_withdraw, committed);
}

static void on_code(void *wants_code)
{
	host_code((uint64_t)((bool *)wants_code - w.worker.wants_code), w.leader.edition);
}

void leader_fetch(uint64_t number)
{
	w.worker.wants_code[number] = true;
	send(on_code, &w.worker.wants_code[number]);
}

void leader_link(void)
{
	if (!w.leader.is_up || w.worker.pool == NULL || w.leader.is_linked)
		return;
	w.leader.is_linked = true;
	send(host_welcome, NULL);
	send_page(NULL);
	for (uint64_t number = 1; number < RELEASES; number++)
		if (w.worker.wants_code[number])
			leader_fetch(number);
}

/* ---- releases ---- */

static void tell_gateway(void *unused)
{
	(void)unused;
	w.gateway.edition = w.leader.journal;
}

static void commit(const struct release *r)
{
	step("leader: release %" PRIu64 " is committed as %" PRIu64 ".%" PRIu64,
	     r->serial, r->number, r->revision);
	w.leader.journal = w.leader.edition = r;
	after(lag(), &w.leader.link, send_page, r);
	after(lag(), NULL, tell_gateway, NULL);
}

static void end_rollout(void)
{
	jsl_rollout_deinit(&w.leader.rollout);
	w.leader.rollout = (struct jsl_rollout){0};
	w.leader.pending = NULL;
	w.leader.is_committing = false;
}

static void on_committed(void *release)
{
	commit(release);
	end_rollout();
}

static void abort_rollout(void)
{
	step("leader: release %" PRIu64 " is aborted", w.leader.pending->serial);
	send(host_withdraw, w.leader.pending);
	end_rollout();
}

static void review_rollout(void)
{
	struct leader *l = &w.leader;
	struct jsl_rollout_offer offer;

	if (l->pending == NULL || l->is_committing)
		return;
	while (jsl_rollout_next_offer(&l->rollout, &offer))
		send(offer.instances > 0 ? host_offer : host_offer_spare, l->pending);
	if (jsl_rollout_outcome(&l->rollout) > JSL_ROLLOUT_READY) {
		abort_rollout();
	} else if (jsl_rollout_outcome(&l->rollout) == JSL_ROLLOUT_READY) {
		step("leader: release %" PRIu64 " is ready", l->pending->serial);
		l->is_committing = true;
		if (!l->is_deposed)
			after(lag(), &l->life, on_committed, l->pending);
	}
}

static void on_tick(void *release)
{
	if (w.leader.pending != release)
		return;
	after(JSL_ROLLOUT_TICK_MS * MS, &w.leader.life, on_tick, release);
	jsl_rollout_tick(&w.leader.rollout);
	review_rollout();
}

static void on_report(void *release)
{
	const struct release *r = release;
	Store__CandidateReport report = {.state = r->report.state,
					 .ready = r->report.ready,
					 .serving = r->report.serving};

	if (w.leader.pending != r)
		return;
	jsl_rollout_report(&w.leader.rollout, WORKER, &report);
	review_rollout();
}

void leader_report(struct release *r)
{
	after(between(MS, 20 * MS), &w.leader.link, on_report, r);
}

static struct release *add_release(unsigned kind, enum flaw flaw)
{
	const struct release *parent = w.leader.edition;
	struct release *r = &w.releases[++w.n_releases];

	if (parent != NULL)
		*r = *parent;
	r->serial = w.n_releases;
	r->parent = parent;
	r->flaw = flaw;
	r->number += (kind & VARIABLES) == 0;
	r->revision += (kind & VARIABLES) != 0;
	r->hard_revision += kind == (VARIABLES | FORCED);
	if (kind != (VARIABLES | FORCED))
		r->rollout = kind & FORCED ? 0 : r->serial;
	step("leader: release %" PRIu64 " of kind %u with flaw %d", r->serial, kind,
	     flaw);
	return r;
}

/* A new release takes the place of one that is not being committed yet. */
void leader_release(unsigned kind, enum flaw flaw)
{
	struct jsl_rollout_opts opts = {.instances = 1,
					.only_if_serving = kind == VARIABLES,
					.progress_ticks = 900};
	struct leader *l = &w.leader;

	if (!l->is_up || l->is_committing || w.n_releases == RELEASES - 1 ||
	    (kind & FORCED ? l->is_deposed : !l->is_linked))
		return;
	if (l->pending != NULL)
		abort_rollout();
	if (kind & FORCED) {
		commit(add_release(kind, flaw));
		return;
	}
	l->pending = add_release(kind, flaw);
	expect(jsl_rollout_add_worker(&l->rollout, WORKER, 0) == 0, "out of memory");
	jsl_rollout_begin(&l->rollout, &opts);
	on_tick(l->pending);
}

/* ---- faults of the leader ---- */

void leader_unlink(void)
{
	w.leader.link++;
	w.leader.is_linked = false;
	jsl_rollout_link(&w.leader.rollout, WORKER, false);
	review_rollout();
}

static void on_deposed(void *unused)
{
	(void)unused;
	leader_crash();
}

static void on_elected(void *unused)
{
	(void)unused;
	step("leader: elected with release %" PRIu64, w.leader.edition->serial);
	w.leader.is_up = true;
	leader_link();
	after(lag(), NULL, tell_gateway, NULL);
	if (w.leader.is_deposed)
		after(between(SECONDS, 5 * SECONDS), &w.leader.life, on_deposed, NULL);
}

void leader_crash(void)
{
	struct leader *l = &w.leader;

	step("leader: crashes");
	if (l->is_committing && !l->is_deposed && chance(50))
		commit(l->pending);
	end_rollout();
	leader_unlink();
	host_lose_leader();
	l->life++;
	l->is_up = l->is_deposed = false;
	l->edition = l->journal;
	after(mishap(10) ? 35 * SECONDS : between(100 * MS, SECONDS), &l->life,
	      on_elected, NULL);
}

/* Only a worker that has restarted can follow a deposed leader (R11). */
void leader_go_back(bool is_restore)
{
	struct leader *l = &w.leader;

	leader_crash();
	for (uint64_t n = between(0, 3); n > 0 && l->edition->parent != NULL; n--)
		l->edition = l->edition->parent;
	step("leader: %s",
	     is_restore ? "the store is restored" : "a deposed one returns");
	if (is_restore) {
		l->journal = l->edition;
		l->history++;
	} else {
		l->is_deposed = true;
		host_crash(false);
	}
}

/* ---- calls ---- */

void gateway_answered(struct call *c, const struct release *by)
{
	w.gateway.answered++;
	w.gateway.answered_by = by;
	c->place = UNUSED;
}

void gateway_failed(struct call *c)
{
	w.gateway.failed++;
	c->place = UNUSED;
}

static void send_call(void *call)
{
	struct call *c = call;

	if (w.now_us >= c->deadline_us) {
		step("gateway: a call has been refused for too long");
		gateway_failed(c);
		return;
	}
	c->pooled = (struct jsl_pool_call){
		.number = c->target->number,
		.revision = c->target->revision,
		.rollout = c->target->rollout,
		.part = 1,
		.wait_ms = (uint32_t)((c->deadline_us - w.now_us) / MS)};
	if (w.worker.edition != NULL) /* W1: it needs a catalog */
		host_call(c);
	else
		gateway_refused(c);
}

void gateway_refused(struct call *c)
{
	c->place = c->is_cancelled ? UNUSED : AT_GATEWAY;
	if (!c->is_cancelled)
		after(500 * MS, &w.gateway.life, send_call, c);
}

static void on_client(void *unused)
{
	struct call *c = w.gateway.calls;

	(void)unused;
	after(chance(5) ? 2 * SECONDS : between(MS, 300 * MS), &w.gateway.life, on_client,
	      NULL);
	while (c < w.gateway.calls + CALLS && c->place != UNUSED)
		c++;
	if (c == w.gateway.calls + CALLS)
		return;
	*c = (struct call){.target = w.gateway.edition,
			   .deadline_us = w.now_us + WAIT_US};
	send_call(c);
}

void gateway_start(void)
{
	tell_gateway(NULL);
	after(between(MS, 500 * MS), &w.gateway.life, on_client, NULL);
}

void gateway_crash(void)
{
	step("gateway: crashes");
	w.gateway.life++;
	for (struct call *c = w.gateway.calls; c < w.gateway.calls + CALLS; c++) {
		c->is_cancelled = true;
		if (c->place != AT_WORKER ||
		    jsl_pool_cancel(w.worker.pool, w.now_us, &c->pooled))
			c->place = UNUSED;
	}
	volume_cut_transfer();
	if (w.worker.pool != NULL)
		host_act();
	gateway_start();
}

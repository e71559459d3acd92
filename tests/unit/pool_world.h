/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_TESTS_POOL_WORLD_H
#define JSL_TESTS_POOL_WORLD_H

/*
 * One pool in virtual time, with a leader and JVMs that take the times that a test sets.
 * The invariants of the pool are checked after each event. Times are in milliseconds.
 * The candidates of version N have the rollout id N.
 */

#include <stdio.h>
#include <stdlib.h>

#include "app/functions/pool/pool.h"
#include "base/util.h"

#define MB		  (UINT64_C(1) << 20)
#define VERSIONS	  24
#define JVMS		  64
#define CALLS		  4096
#define END_MS		  10 /* from a STOP to the end */
#define SAVE_MS		  1000
#define WAKE_MS		  150
#define THAW_MS		  5   /* a wake without an image */
#define SAMPLE_MS	  250 /* of starts */
#define DRAIN_MS	  10000
#define REPLACED_DRAIN_MS 30000
#define NEVER		  UINT64_MAX

struct version {
	struct jsl_version_settings settings;
	uint64_t start_ms, save_ms, used_bytes;
	uint64_t waits_until; /* before this time its starts wait, and make no progress */
	bool fails, unable, exits, deleted, has_child, fails_to_wake, wakes_for_hooks;
	uint64_t code_at;
	unsigned starts, fetches, suspensions, hibernations, stops[JSL_POOL_STOP_END];
	uint64_t started_at;	       /* the last start */
	struct jsl_pool_report report; /* the last one of its candidate */
};

struct jvm {
	struct jsl_pool_instance *instance; /* NULL: unused */
	uint64_t number, revision;
	uint64_t ready_at, asleep_at, awake_at, end_at;
	uint64_t max_image_bytes;
	uint64_t computes_at;  /* since then, if suspensions are left out */
	uint64_t suspended_at; /* or 0 */
	uint64_t sample_at;
	bool is_asleep, has_image;
	unsigned calls;
};

enum outcome { WAITS = -1, RUNS = -2, ANSWERED = -3, CANCELLED = -4 };

struct call {
	struct jsl_pool_call pooled;
	int outcome; /* or an enum jsl_pool_rejection */
	uint64_t run_ms, ends_at;
	struct jvm *jvm;
	bool streams; /* a CUT ends it */
	enum jsl_pool_cut cut;
	uint64_t revision; /* that ran it */
};

static struct {
	struct jsl_pool *pool;
	uint64_t now;
	bool has_leader;
	struct version versions[VERSIONS];
	struct jvm jvms[JVMS];
	struct call calls[CALLS];
	size_t n_calls;
	uint32_t patience_ms, wait_ms; /* of new calls */
} w;

/* ck_assert() makes a system call for each success, which is too slow here. */
static void demand(bool ok, const char *what)
{
	if (!ok)
		ck_abort_msg("at %llu ms: %s", (unsigned long long)w.now, what);
}

static uint64_t now_us(void)
{
	return w.now * 1000;
}

static struct jsl_pool_opts usual_opts(void)
{
	return (struct jsl_pool_opts){.memory_bytes = 10000 * MB,
				      .cores = 2,
				      .drain_us = DRAIN_MS * UINT64_C(1000),
				      .replaced_drain_us =
					      REPLACED_DRAIN_MS * UINT64_C(1000),
				      .waiting_calls = 1000,
				      .waiting_bytes = 100 * MB};
}

/* Version N belongs to owner N. It starts in 300 ms, reserves 100 MB and uses as much. */
static void begin_with(struct jsl_pool_opts opts)
{
	jsl_pool_free(w.pool);
	memset(&w, 0, sizeof(w));
	w.pool = jsl_pool_new(&opts);
	w.now = 1000000;
	w.has_leader = true;
	w.wait_ms = 60000;
	for (uint64_t n = 1; n < VERSIONS; n++)
		w.versions[n] = (struct version){.settings = {.number = n,
							      .revision = 1,
							      .owner = n,
							      .placement = n,
							      .start_ms = 60000,
							      .concurrency = 1,
							      .max_here = 8,
							      .max_streams = 100,
							      .idle_ms = 600000,
							      .memory_bytes = 100 * MB,
							      .current = true},
						 .start_ms = 300,
						 .save_ms = SAVE_MS,
						 .used_bytes = 100 * MB,
						 .code_at = NEVER};
}

static struct version *version_of(uint64_t number)
{
	return &w.versions[number & UINT32_MAX];
}

static void start_jvm(const struct jsl_pool_action *a)
{
	struct version *v = version_of(a->number);
	uint64_t computes_at = jsl_max(w.now, v->waits_until);
	uint64_t done_at = computes_at + v->start_ms;
	struct jvm *j = w.jvms;

	while (j->instance != NULL)
		demand(++j < w.jvms + JVMS, "too many JVMs");
	*j = (struct jvm){.instance = a->instance,
			  .number = v->settings.number,
			  .revision = v->settings.revision,
			  .ready_at = v->fails ? NEVER : done_at,
			  .computes_at = computes_at,
			  .sample_at = w.now + SAMPLE_MS,
			  .asleep_at = NEVER,
			  .awake_at = NEVER,
			  .end_at = v->fails || v->exits ? done_at : NEVER};
	jsl_pool_set_arg(a->instance, j);
	v->starts++;
	v->started_at = w.now;
}

static void suspend_jvm(struct jvm *j)
{
	j->suspended_at = w.now;
	w.versions[j->number].suspensions++;
}

static void resume_jvm(struct jvm *j)
{
	uint64_t ms = w.now - jsl_min(w.now, jsl_max(j->suspended_at, j->computes_at));

	j->suspended_at = 0;
	j->sample_at = w.now + SAMPLE_MS;
	j->computes_at += ms;
	j->ready_at += j->ready_at != NEVER ? ms : 0;
	j->end_at += j->end_at != NEVER ? ms : 0;
}

static void run_call(const struct jsl_pool_action *a)
{
	struct call *c = jsl_container_of(a->call, struct call, pooled);

	demand(c->outcome == WAITS, "a call runs twice");
	c->outcome = RUNS;
	c->jvm = jsl_pool_arg(a->instance);
	c->revision = c->jvm->revision;
	c->ends_at = w.now + c->run_ms;
	c->jvm->calls++;
	demand(!c->jvm->is_asleep, "W25: a sleeper gets a call");
	demand(c->jvm->number == a->call->number, "a call runs in another version");
}

static void cut_streams(const struct jsl_pool_action *a)
{
	uint32_t left = jsl_pool_instance_info(a->instance).streams;
	uint32_t kept = a->kind == JSL_POOL_SHED ? a->streams : 0;

	for (struct call *c = w.calls; c < w.calls + w.n_calls; c++) {
		if (c->outcome == RUNS && c->streams && left > kept &&
		    c->jvm == jsl_pool_arg(a->instance)) {
			left--;
			c->cut = a->cut;
			c->ends_at = w.now;
		}
	}
}

static void hibernate_jvm(const struct jsl_pool_action *a)
{
	struct version *v = version_of(a->number);
	struct jvm *j = jsl_pool_arg(a->instance);

	v->hibernations++;
	j->is_asleep = true;
	j->max_image_bytes = a->image_bytes;
	j->asleep_at = w.now + v->save_ms;
	if (v->has_child)
		jsl_pool_cannot_hibernate(w.pool, j->instance);
}

static void wake_jvm(struct jvm *j)
{
	j->asleep_at = NEVER;
	if (w.versions[j->number].fails_to_wake)
		j->end_at = w.now + WAKE_MS;
	else
		j->awake_at = w.now + (j->has_image ? WAKE_MS : THAW_MS);
}

static void carry_out(const struct jsl_pool_action *a)
{
	struct version *v = version_of(a->number);
	struct call *c;
	struct jvm *j;

	switch (a->kind) {
	case JSL_POOL_RUN: run_call(a); break;
	case JSL_POOL_SHED:
	case JSL_POOL_CUT: cut_streams(a); break;
	case JSL_POOL_START: start_jvm(a); break;
	case JSL_POOL_REPORT: v->report = jsl_pool_report(w.pool, a->number); break;
	case JSL_POOL_HIBERNATE: hibernate_jvm(a); break;
	case JSL_POOL_WAKE: wake_jvm(jsl_pool_arg(a->instance)); break;
	case JSL_POOL_SUSPEND: suspend_jvm(jsl_pool_arg(a->instance)); break;
	case JSL_POOL_RESUME: resume_jvm(jsl_pool_arg(a->instance)); break;
	case JSL_POOL_FORGET:
		if (!jsl_pool_is_candidate(a->number))
			v->code_at = NEVER;
		break;
	case JSL_POOL_FETCH:
		v->fetches++;
		v->code_at = w.now + 1;
		break;
	case JSL_POOL_REJECT:
		c = jsl_container_of(a->call, struct call, pooled);
		demand(c->outcome == WAITS, "a call ends twice");
		c->outcome = (int)a->rejection;
		c->ends_at = w.now;
		break;
	case JSL_POOL_STOP:
		j = jsl_pool_arg(a->instance);
		demand(j->calls == 0, "W9: an instance is stopped during a call");
		demand(a->discard == (j->has_image && j->awake_at == NEVER &&
				      !v->wakes_for_hooks),
		       "W25: a stop wakes without memory, or skips the shutdown hooks");
		j->end_at = w.now + END_MS;
		j->suspended_at = 0;
		v->stops[a->stop]++;
		break;
	}
}

static void act(void)
{
	struct jsl_pool_action a;
	const char *broken;

	while (jsl_pool_next(w.pool, now_us(), &a))
		carry_out(&a);
	broken = jsl_pool_check(w.pool);
	demand(broken == NULL, broken);
	demand(jsl_pool_deadline(w.pool) > now_us(), "the deadline has passed");
}

static inline void describe(uint64_t number)
{
	demand(jsl_pool_describe(w.pool, now_us(), &w.versions[number].settings) == 0,
	       "no memory");
	act();
}

enum { HAS_STREAM = 1, HANDSHAKE = 2, NESTED = 4 };

static struct call *call_with(uint64_t number, uint64_t run_ms, unsigned flags)
{
	const struct version *v = &w.versions[number];
	struct call *c = &w.calls[w.n_calls++];

	demand(w.n_calls <= CALLS, "too many calls");
	*c = (struct call){.pooled = {.number = number,
				      .revision = v->settings.revision,
				      .part = v->settings.max_here,
				      .wait_ms = w.wait_ms,
				      .patience_ms = w.patience_ms,
				      .has_stream = flags & (HAS_STREAM | HANDSHAKE),
				      .handshake = flags & HANDSHAKE,
				      .nested = flags & NESTED,
				      .bytes = 1000},
			   .outcome = WAITS,
			   .run_ms = run_ms};
	if (!jsl_pool_has(w.pool, number) && !v->deleted)
		(void)jsl_pool_describe(w.pool, now_us(), &v->settings);
	jsl_pool_call(w.pool, now_us(), &c->pooled);
	act();
	return c;
}

static struct call *call(uint64_t number, uint64_t run_ms)
{
	return call_with(number, run_ms, 0);
}

static void put_back(struct call *c)
{
	c->outcome = WAITS;
	c->jvm->calls--;
	jsl_pool_put_back(w.pool, now_us(), &c->pooled);
}

static uint64_t memory_of(const struct jvm *j)
{
	return j->has_image ? 2 * MB : w.versions[j->number].used_bytes;
}

static void measure(void)
{
	for (struct jvm *j = w.jvms; j < w.jvms + JVMS; j++) {
		if (j->instance != NULL)
			jsl_pool_measured(w.pool, now_us(), j->instance, memory_of(j));
	}
}

static void fall_asleep(struct jvm *j)
{
	struct jsl_pool_sleep sleep = {.may_retry = true};
	uint64_t image_bytes = memory_of(j) / 2;

	j->asleep_at = NEVER;
	j->has_image = image_bytes <= j->max_image_bytes;
	sleep.image_bytes = j->has_image ? image_bytes : 0;
	sleep.bytes = memory_of(j);
	jsl_pool_asleep(w.pool, now_us(), j->instance, &sleep);
	act();
}

static void step_start(struct jvm *j)
{
	jsl_pool_sample_start(w.pool, now_us(), j->instance,
			      (w.now - jsl_min(w.now, j->computes_at)) * 1000);
	j->sample_at = w.now + SAMPLE_MS;
	if (j->ready_at <= w.now) {
		j->ready_at = j->sample_at = NEVER;
		jsl_pool_ready(w.pool, now_us(), j->instance);
	}
	measure();
	act();
}

/* The calls of a JVM that ends have not started. */
static void step_jvm(struct jvm *j)
{
	if (jsl_min(j->ready_at, j->sample_at) <= w.now)
		step_start(j);
	if (j->asleep_at <= w.now)
		fall_asleep(j);
	if (j->awake_at <= w.now) {
		j->awake_at = NEVER;
		j->is_asleep = j->has_image = false;
		jsl_pool_awake(w.pool, now_us(), j->instance);
		act();
	}
	if (j->end_at > w.now)
		return;
	jsl_pool_draining(w.pool, now_us(), j->instance);
	for (size_t i = 0; i < w.n_calls && j->calls > 0; i++) {
		if (w.calls[i].outcome == RUNS && w.calls[i].jvm == j)
			put_back(&w.calls[i]);
	}
	jsl_pool_ended(w.pool, now_us(), j->instance, w.versions[j->number].unable);
	j->instance = NULL;
	act();
}

static void send_code(struct version *v)
{
	v->code_at = NEVER;
	if (v->deleted)
		jsl_pool_remove(w.pool, now_us(), v->settings.number);
	else
		(void)jsl_pool_loaded(w.pool, now_us(), &v->settings);
	act();
}

static void step(void)
{
	for (struct version *v = w.versions + 1; v < w.versions + VERSIONS; v++) {
		if (v->code_at <= w.now && w.has_leader)
			send_code(v);
	}
	for (struct jvm *j = w.jvms; j < w.jvms + JVMS; j++) {
		if (j->instance != NULL && j->suspended_at == 0)
			step_jvm(j);
	}
	for (struct call *c = w.calls; c < w.calls + w.n_calls; c++) {
		if (c->outcome != RUNS || c->ends_at > w.now)
			continue;
		c->outcome = ANSWERED;
		c->jvm->calls--;
		jsl_pool_answered(w.pool, now_us(), &c->pooled, c->run_ms * 1000);
		act();
	}
	if (jsl_pool_deadline(w.pool) <= now_us())
		act();
}

static uint64_t next_event(void)
{
	uint64_t deadline_us = jsl_pool_deadline(w.pool);
	uint64_t at = deadline_us / 1000 + (deadline_us % 1000 != 0);

	for (size_t n = 1; n < VERSIONS && w.has_leader; n++)
		at = jsl_min(at, w.versions[n].code_at);
	for (const struct jvm *j = w.jvms; j < w.jvms + JVMS; j++) {
		if (j->instance == NULL || j->suspended_at != 0)
			continue;
		at = jsl_min(at, j->sample_at);
		at = jsl_min(at, jsl_min(j->ready_at, j->end_at));
		at = jsl_min(at, jsl_min(j->asleep_at, j->awake_at));
	}
	for (size_t i = 0; i < w.n_calls; i++) {
		if (w.calls[i].outcome == RUNS)
			at = jsl_min(at, w.calls[i].ends_at);
	}
	return jsl_max(at, w.now);
}

static void pass(uint64_t ms)
{
	uint64_t until = w.now + ms;

	for (uint64_t at; (at = next_event()) <= until; step())
		w.now = at;
	w.now = until;
}

/* Returns the outcome of @c, at the time of its end. */
static int finish(const struct call *c)
{
	uint64_t limit = w.now + 1000000;

	while (c->outcome == WAITS || c->outcome == RUNS) {
		w.now = next_event();
		demand(w.now < limit, "a call never ends");
		step();
	}
	return c->outcome;
}

/* Of all versions if @number is 0. */
static inline uint32_t instances(uint64_t number)
{
	struct jsl_pool_stats s = jsl_pool_stats(w.pool, number);

	return s.starting + s.busy + s.idle + s.ending;
}

#define SETTINGS(n) w.versions[n].settings

static inline void begin(void)
{
	begin_with(usual_opts());
}

static inline void begin_with_memory(uint64_t mb)
{
	struct jsl_pool_opts opts = usual_opts();

	opts.memory_bytes = opts.reserve_bytes = mb * MB;
	begin_with(opts);
}

/* No start can borrow, so each one needs its whole reservation, as for a known peak. */
static inline void begin_without_reserve(uint64_t mb)
{
	struct jsl_pool_opts opts = usual_opts();

	opts.memory_bytes = mb * MB;
	begin_with(opts);
}

static inline void warm(uint64_t number)
{
	ck_assert_int_eq(finish(call(number, 1)), ANSWERED);
}

/* Keep @n calls of @run_ms open for @ms. */
static inline void load(uint64_t number, size_t n, uint64_t run_ms, uint64_t ms)
{
	struct call *open[64] = {0};

	for (uint64_t until = w.now + ms; w.now < until; pass(1)) {
		for (size_t i = 0; i < n; i++) {
			if (open[i] == NULL || open[i]->outcome == ANSWERED)
				open[i] = call(number, run_ms);
		}
	}
}

#endif

/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The plan of a pool: which instances end, and which start (W2, W3).
 *
 * Owners take turns to start an instance, and so do the versions of one owner. An owner
 * first starts for calls that have no instance, then for long queues, then for minimums.
 */

#include "app/functions/pool/pool_int.h"
#include "base/rule.h"
#include "base/util.h"

/* After this time a start no longer keeps other owners from their only start. */
#define SLOW_START_US (5 * POOL_SECOND_US)

enum need { NEED_FIRST, NEED_MORE, NEED_MINIMUM, NEED_NONE };

enum attempt {
	STARTED,
	PREPARED, /* instances are leaving to make room */
	BLOCKED,
};

/* ---- ends ---- */

static uint32_t most_instances(const struct jsl_pool *p, const struct jsl_pool_version *v)
{
	return (uint32_t)jsl_max(v->part, jsl_pool__minimum(p, v));
}

static enum jsl_pool_stop idle_reason(const struct jsl_pool_instance *i)
{
	if (i->version->gone)
		return JSL_POOL_STOP_DELETED;
	return i->replaced ? JSL_POOL_STOP_REPLACED : JSL_POOL_STOP_IDLE;
}

/* The youngest instances go first, because the oldest are the hottest. */
static void shrink(struct jsl_pool *p, uint64_t now_us, struct jsl_pool_version *v)
{
	for (struct jsl_list *it = v->instances.prev; it != &v->instances;
	     it = it->prev) {
		struct jsl_pool_instance *i = pool_instance_of(it);
		enum jsl_pool_stop why = idle_reason(i);
		uint64_t end_us = UINT64_MAX;

		if (i->state != POOL_SERVING)
			continue;
		if (i->running == 0 &&
		    v->in_state[POOL_SERVING] > jsl_pool__minimum(p, v))
			end_us = jsl_pool__idle_end(i);
		if (end_us > now_us && pool_live(v) > most_instances(p, v)) {
			end_us = jsl_min(end_us, v->lowered_us + POOL_GRACE_US);
			why = JSL_POOL_STOP_SURPLUS;
		}
		if (end_us <= now_us)
			jsl_pool__retire(p, i, why);
		else
			pool_plan_at(p, end_us);
	}
}

/* ---- needs ---- */

static void sample_backlog(const struct jsl_pool *p, uint64_t now_us,
			   struct jsl_pool_version *v)
{
	uint64_t passed_us = now_us - v->sampled_us;

	v->sampled_us = now_us;
	/* Ticks come only while calls wait, so a long gap was a time without a queue. */
	if (v->waiting.calls > 0 && passed_us <= 5 * POOL_TICK_US && !p->cores_full &&
	    v->in_state[POOL_STARTING] == 0)
		v->backlog_us += passed_us;
	else
		v->backlog_us -= jsl_min(v->backlog_us, passed_us);
}

/* W3. True if a new instance is likely to be sooner, or if a short queue has lasted. */
static bool is_worth_more(uint64_t now_us, const struct jsl_pool_version *v)
{
	uint64_t places = (uint64_t)pool_live(v) * v->settings.concurrency;
	uint64_t coming = (uint64_t)v->in_state[POOL_STARTING] * v->settings.concurrency;
	uint64_t stalled_us = now_us - jsl_max(v->progress_us, pool_head(v)->since_us);

	if (v->in_state[POOL_SERVING] == 0 || v->waiting.calls <= coming)
		return false;
	return !JSL_RULE(W3_LAZY) || stalled_us > v->start_us ||
	       (v->waiting.calls - coming) * v->run_us / places > v->start_us ||
	       v->backlog_us > jsl_max(POOL_SECOND_US, 2 * v->start_us);
}

static enum need need_of(struct jsl_pool *p, uint64_t now_us,
			 const struct jsl_pool_version *v)
{
	uint32_t live = pool_live(v);
	uint32_t all = live + v->in_state[POOL_DRAINING] + v->in_state[POOL_STOPPING];
	uint64_t retry_us = jsl_max(v->failures.until_us, v->relapses.until_us);

	if (!jsl_pool__has_code(v) || (all >= most_instances(p, v) && JSL_RULE(W2_POOL)))
		return NEED_NONE;
	if (v->waiting.calls > 0 && now_us >= v->failures.until_us) {
		if (live == 0)
			return NEED_FIRST;
		if (!(p->cores_full && JSL_RULE(W3_FULL)) && is_worth_more(now_us, v))
			return NEED_MORE;
	}
	if (live >= jsl_pool__minimum(p, v))
		return NEED_NONE;
	if (now_us >= retry_us)
		return NEED_MINIMUM;
	pool_plan_at(p, retry_us);
	return NEED_NONE;
}

/* ---- starts ---- */

struct round {
	struct jsl_pool *pool;
	uint64_t now_us;
	uint32_t fresh;		 /* the starts that are not slow yet */
	uint64_t promised_bytes; /* to earlier owners that wait for evictions */
};

static enum attempt find_place(struct round *r, struct jsl_pool_version *v,
			       enum need need)
{
	const struct pool_owner *o = v->owner;

	if (need == NEED_FIRST && (o->usage.instances - o->usage.leaving < o->limit ||
				   jsl_pool__displace(r->pool, r->now_us, v)))
		return PREPARED;
	v->obstacle = JSL_POOL_OWNER_LIMIT;
	return BLOCKED;
}

static enum attempt find_memory(struct round *r, struct jsl_pool_version *v,
				enum need need, uint64_t bytes)
{
	struct jsl_pool *p = r->pool;
	uint64_t wanted =
		p->usage.bytes - p->usage.leaving_bytes + r->promised_bytes + bytes;

	if (need == NEED_MINIMUM && JSL_RULE(W8_MINIMUM))
		return BLOCKED;
	if (wanted <= p->opts.memory_bytes ||
	    jsl_pool__evict(p, r->now_us, v, bytes, wanted - p->opts.memory_bytes)) {
		r->promised_bytes += bytes;
		jsl_list_remove(&v->owner->link);
		jsl_list_push_front(&p->owners, &v->owner->link);
		return PREPARED;
	}
	v->obstacle = JSL_POOL_NO_MEMORY;
	return BLOCKED;
}

static enum attempt try_start(struct round *r, struct jsl_pool_version *v, enum need need)
{
	struct jsl_pool *p = r->pool;
	uint64_t bytes = v->peak_bytes != 0 ? v->peak_bytes : v->settings.memory_bytes;

	/* A version that may use more than all of the memory can still run alone. */
	bytes = jsl_min(bytes, p->opts.memory_bytes);
	if (v->owner->usage.instances >= v->owner->limit && JSL_RULE(W8_KEY))
		return find_place(r, v, need);
	if (p->usage.bytes + r->promised_bytes + bytes > p->opts.memory_bytes &&
	    JSL_RULE(W8_RESERVE))
		return find_memory(r, v, need, bytes);
	if (jsl_pool__start(p, r->now_us, v, bytes))
		return STARTED;
	pool_plan_at(p, r->now_us + POOL_SECOND_US);
	return BLOCKED;
}

/* Returns true if @o has started an instance. */
static bool take_turn(struct round *r, struct pool_owner *o)
{
	for (enum need need = NEED_FIRST; need < NEED_NONE; need++) {
		jsl_list_foreach (it, &o->versions) {
			struct jsl_pool_version *v =
				jsl_container_of(it, struct jsl_pool_version, link);
			enum attempt attempt;

			if (need_of(r->pool, r->now_us, v) != need)
				continue;
			attempt = try_start(r, v, need);
			if (attempt == BLOCKED)
				continue;
			jsl_list_remove(it);
			if (attempt == STARTED)
				jsl_list_push_back(&o->versions, it);
			else
				jsl_list_push_front(&o->versions, it);
			return attempt == STARTED;
		}
	}
	return false;
}

static uint32_t count_fresh_starts(struct jsl_pool *p, uint64_t now_us)
{
	uint32_t fresh = 0;

	jsl_map_foreach (node, &p->versions) {
		jsl_list_foreach (it, &pool_version_of(node)->instances) {
			const struct jsl_pool_instance *i = pool_instance_of(it);
			uint64_t slow_us = i->started_us + SLOW_START_US;

			if (i->state != POOL_STARTING || slow_us <= now_us)
				continue;
			fresh++;
			pool_plan_at(p, slow_us);
		}
	}
	return fresh;
}

/* W3. Constructors that sleep must not keep the other owners waiting for start_ms. */
static bool has_core(const struct round *r, const struct pool_owner *o)
{
	const struct jsl_pool *p = r->pool;

	return p->usage.starting < p->opts.cores || !JSL_RULE(W3_CORES) ||
	       (o->usage.starting == 0 && r->fresh < p->opts.cores);
}

/* Returns true if an instance has started. */
static bool start_one(struct jsl_pool *p, uint64_t now_us)
{
	struct round r = {p, now_us, count_fresh_starts(p, now_us), 0};

	jsl_list_foreach_safe (it, &p->owners) {
		if (!has_core(&r, pool_owner_of(it)) || !take_turn(&r, pool_owner_of(it)))
			continue;
		if (JSL_RULE(W3_TURNS)) {
			jsl_list_remove(it);
			jsl_list_push_back(&p->owners, it);
		}
		return true;
	}
	return false;
}

void jsl_pool__plan(struct jsl_pool *p, uint64_t now_us)
{
	p->plan_us = UINT64_MAX;
	jsl_map_foreach (it, &p->versions) {
		sample_backlog(p, now_us, pool_version_of(it));
		shrink(p, now_us, pool_version_of(it));
		pool_version_of(it)->obstacle = 0;
	}
	jsl_pool__count(p);
	jsl_pool__enforce(p, now_us);
	while (start_one(p, now_us))
		jsl_pool__count(p);
	jsl_map_foreach (it, &p->versions) {
		struct jsl_pool_version *v = pool_version_of(it);

		if (need_of(p, now_us, v) == NEED_NONE)
			v->obstacle = JSL_POOL_BUSY;
		jsl_pool__expire(p, now_us, v);
		jsl_pool__find_chore(p, now_us, v);
	}
}

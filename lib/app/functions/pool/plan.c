/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The plan of a pool: which instances end, and which start (W2, W3).
 *
 * Owners take turns to start an instance, and so do the versions of one owner. An owner
 * first starts for calls that have no instance (nested calls before others), then
 * candidates and successors, then for long queues, and then for minimums.
 *
 * If a version has a sleeper, its start is a wake, which needs no core (W25).
 */

#include "app/functions/pool/pool_int.h"
#include "base/rule.h"
#include "base/util.h"

/* After this time a start no longer keeps other owners from their only start. */
#define SLOW_START_US (5 * POOL_SECOND_US)
/* The starts of one owner beyond the cores, while its other starts call services. */
#define NESTED_STARTS 8

enum need {
	NEED_NESTED,
	NEED_FIRST,
	NEED_CANDIDATE,
	NEED_SUCCESSOR,
	NEED_MORE,
	NEED_MINIMUM,
	NEED_NONE
};

enum attempt {
	STARTED,
	PREPARED, /* instances are leaving to make room */
	BLOCKED,
};

/* ---- ends ---- */

static enum jsl_pool_stop idle_reason(const struct jsl_pool_instance *i)
{
	if (i->version->gone)
		return JSL_POOL_STOP_DELETED;
	return i->replaced ? JSL_POOL_STOP_REPLACED : JSL_POOL_STOP_IDLE;
}

/* The instances of @v in the states up to @last that count against its part. */
static uint32_t count_regular(const struct jsl_pool_version *v, enum pool_state last)
{
	uint32_t n = 0;

	jsl_list_foreach (it, &v->instances) {
		const struct jsl_pool_instance *i = pool_instance_of(it);

		n += i->state <= last && !pool_is_sleeper(i) &&
		     (i->role == POOL_REGULAR || i->state == POOL_SERVING);
	}
	return n;
}

/* W9. The worker that has got the part needs time to start an instance. */
static uint64_t surplus_end(const struct jsl_pool_instance *i, uint64_t now_us)
{
	const struct jsl_pool_version *v = i->version;
	uint64_t latest_us = v->lowered_us + v->settings.start_ms * UINT64_C(1000);
	uint64_t used_us = jsl_min(i->running > 0 ? now_us : i->used_us, latest_us);

	return jsl_max(v->lowered_us, JSL_RULE(W9_SURPLUS) ? used_us : 0) +
	       jsl_max(POOL_GRACE_US, 2 * v->start_us);
}

/* The youngest instances go first, because the oldest are the hottest. */
static void shrink(struct jsl_pool *p, uint64_t now_us, struct jsl_pool_version *v)
{
	for (struct jsl_list *it = v->instances.prev; it != &v->instances;
	     it = it->prev) {
		struct jsl_pool_instance *i = pool_instance_of(it);
		enum jsl_pool_stop why = idle_reason(i);
		uint64_t end_us = UINT64_MAX;

		if (i->state == POOL_STARTING && why != JSL_POOL_STOP_IDLE &&
		    v->waiting.calls == 0)
			jsl_pool__retire(p, i, why);
		if (i->state != POOL_SERVING || i->role == POOL_CANDIDATE)
			continue;
		if (i->running == 0 && (i->detached == 0 || !JSL_RULE(W20_BUSY)) &&
		    v->in_state[POOL_SERVING] > jsl_pool__minimum(p, v))
			end_us = jsl_pool__idle_end(i);
		if (end_us > now_us &&
		    count_regular(v, POOL_SERVING) > jsl_pool__maximum(p, v)) {
			end_us = jsl_min(end_us, surplus_end(i, now_us));
			why = JSL_POOL_STOP_SURPLUS;
		}
		if (end_us > now_us)
			pool_plan_at(p, end_us);
		else if (!jsl_pool__may_hibernate(p, i))
			jsl_pool__retire(p, i, why);
		else if (jsl_pool__hibernations(p, NULL) == 0)
			jsl_pool__hibernate(p, now_us, i, why);
	}
}

/* A predecessor that still serves after the lag counts against the usual limits again. */
static void end_lag(struct jsl_pool *p, uint64_t now_us, struct jsl_pool_version *v)
{
	if (now_us < v->lag_us) {
		pool_plan_at(p, v->lag_us);
		return;
	}
	jsl_list_foreach (it, &v->instances) {
		struct jsl_pool_instance *i = pool_instance_of(it);

		if (i->role == POOL_PREDECESSOR && i->state == POOL_SERVING)
			i->role = POOL_REGULAR;
	}
}

/* ---- needs ---- */

/* W3. True if a further instance would only compete with the others for the cores. */
static bool lacks_cpu(const struct jsl_pool *p, const struct jsl_pool_version *v)
{
	if (!p->cores_full)
		return false;
	jsl_list_foreach (it, &v->instances) {
		const struct jsl_pool_instance *i = pool_instance_of(it);

		if (jsl_pool__takes_calls(i) && !i->waits_for_io)
			return true;
	}
	return !JSL_RULE(W3_WAITS);
}

static void sample_backlog(const struct jsl_pool *p, uint64_t now_us,
			   struct jsl_pool_version *v)
{
	uint64_t passed_us = now_us - v->sampled_us;

	v->sampled_us = now_us;
	/* Ticks come only while calls wait, so a long gap was a time without a queue. */
	if (v->waiting.calls > 0 && passed_us <= 5 * POOL_TICK_US && !lacks_cpu(p, v) &&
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

static enum need demand_of(const struct jsl_pool *p, uint64_t now_us,
			   const struct jsl_pool_version *v)
{
	uint32_t counted =
		(uint32_t)jsl_max(count_regular(v, POOL_STOPPING), pool_live(v));
	bool may_grow = counted < jsl_pool__maximum(p, v) || v->sleeper != NULL ||
			!JSL_RULE(W2_POOL);
	bool calls_wait = v->waiting.calls > 0;

	if (pool_is_candidate(v))
		return jsl_pool__needs_candidate(p, v) ? NEED_CANDIDATE : NEED_NONE;
	if (may_grow && pool_live(v) == 0 && (calls_wait || v->wanted > 0))
		return pool_blocks_callers(v) ? NEED_NESTED : NEED_FIRST;
	if (jsl_pool__needs_successor(v) && now_us >= v->relapses.until_us)
		return NEED_SUCCESSOR;
	if (may_grow && pool_live(v) < v->wanted)
		return NEED_MORE;
	if (may_grow && calls_wait && !(lacks_cpu(p, v) && JSL_RULE(W3_FULL)) &&
	    is_worth_more(now_us, v))
		return NEED_MORE;
	if (may_grow && pool_live(v) < jsl_pool__minimum(p, v) &&
	    now_us >= v->relapses.until_us)
		return NEED_MINIMUM;
	return NEED_NONE;
}

static enum need need_of(struct jsl_pool *p, uint64_t now_us,
			 const struct jsl_pool_version *v)
{
	if (now_us < v->failures.until_us) {
		pool_plan_at(p, v->failures.until_us);
		return NEED_NONE;
	}
	if (now_us < v->relapses.until_us)
		pool_plan_at(p, v->relapses.until_us);
	return jsl_pool__has_code(v) ? demand_of(p, now_us, v) : NEED_NONE;
}

/* ---- starts ---- */

struct round {
	struct jsl_pool *pool;
	uint64_t now_us;
	uint32_t launching;	 /* the starts that need a core */
	uint32_t fresh;		 /* those that are not slow yet */
	uint32_t calling;	 /* those that may be waiting for a nested call */
	uint64_t promised_bytes; /* to earlier owners that wait for evictions */
	bool wake_waits;	 /* one of those promises is for a wake */
	uint64_t awaited_bytes;	 /* by the first owner that waits for the reserve */
	const struct pool_owner *awaiting;

	/* Of the current turn: the wakes that wait for room. */
	uint32_t pending_wakes;
	uint64_t pending_bytes;
};

static enum pool_role role_for(enum need need)
{
	if (need == NEED_CANDIDATE)
		return POOL_CANDIDATE;
	return need == NEED_SUCCESSOR ? POOL_SUCCESSOR : POOL_REGULAR;
}

static enum attempt start(struct round *r, struct jsl_pool_version *v,
			  enum pool_role role, uint64_t bytes)
{
	if (v->sleeper != NULL) {
		jsl_pool__wake(r->pool, r->now_us, v->sleeper, role, bytes);
		return STARTED;
	}
	if (jsl_pool__start(r->pool, r->now_us, v, role, bytes))
		return STARTED;
	pool_plan_at(r->pool, r->now_us + POOL_SECOND_US);
	return BLOCKED;
}

/* W8. A nested call does not count on the end of an instance that may be its caller. */
static uint32_t staying(const struct pool_usage *u, enum need need)
{
	return u->instances - u->leaving + (need == NEED_NESTED ? u->held : 0);
}

static uint64_t staying_bytes(const struct pool_usage *u, enum need need)
{
	return u->bytes - u->leaving_bytes + (need == NEED_NESTED ? u->held_bytes : 0);
}

/* What @v has to add to the memory of its sleeper to have @bytes. */
static uint64_t added_bytes(const struct jsl_pool_version *v, uint64_t bytes)
{
	if (v->sleeper == NULL)
		return bytes;
	return JSL_RULE(W25_RESERVE) ? bytes - jsl_min(bytes, v->sleeper->bytes) : 0;
}

/* A wake that is not the next of its owner interrupts no instance that is in use. */
static enum pool_harm most_harm(const struct round *r)
{
	return r->pending_wakes > 0 ? POOL_IDLE : POOL_A_MINIMUM;
}

static enum attempt find_place(struct round *r, struct jsl_pool_version *v,
			       enum need need)
{
	enum pool_harm most = need <= NEED_FIRST ? most_harm(r) : POOL_UNUSED;
	const struct pool_owner *o = v->owner;

	if (staying(&o->usage, need) < o->limit ||
	    jsl_pool__displace(r->pool, r->now_us, v, most))
		return PREPARED;
	v->obstacle = JSL_POOL_OWNER_LIMIT;
	return BLOCKED;
}

/* Returns true if @bytes will be free when the leaving instances have ended. */
static bool free_memory(const struct round *r, const struct jsl_pool_version *v,
			enum need need, uint64_t bytes)
{
	struct jsl_pool *p = r->pool;
	uint64_t overflow = jsl_pool__overflow(p, staying_bytes(&p->extra, need));
	uint64_t wanted =
		staying_bytes(&p->usage, need) + overflow + r->promised_bytes + bytes;
	enum pool_harm most = overflow > 0 ? POOL_LONG_IDLE : most_harm(r);
	uint64_t missing;

	if (need == NEED_MINIMUM && JSL_RULE(W8_MINIMUM))
		most = POOL_UNUSED;
	if (wanted <= p->opts.memory_bytes)
		return true;
	missing = jsl_pool__trim_sleeping(p, v, bytes, wanted - p->opts.memory_bytes);
	if (jsl_pool__evict(p, r->now_us, v, r->pending_bytes + bytes, missing, most))
		return true;
	return need == NEED_FIRST && overflow > 0 && jsl_pool__reclaim(p);
}

static enum attempt find_memory(struct round *r, struct jsl_pool_version *v,
				enum need need, uint64_t bytes)
{
	/* The memory of a sleeper that is being saved already counts as leaving. */
	if (v->sleeper != NULL && !pool_is_saving(v->sleeper))
		bytes = added_bytes(v, bytes);
	if (!free_memory(r, v, need, bytes)) {
		v->obstacle = JSL_POOL_NO_MEMORY;
		return BLOCKED;
	}
	if (need == NEED_MINIMUM) /* it holds no memory back from calls */
		return PREPARED;
	r->promised_bytes += bytes;
	r->pending_bytes += bytes;
	/* A hibernation takes long, so a wake neither overtakes nor is overtaken. */
	r->wake_waits |= v->sleeper != NULL;
	if (r->wake_waits && JSL_RULE(W25_PROMISE))
		return PREPARED;
	jsl_list_remove(&v->owner->link);
	jsl_list_push_front(&r->pool->owners, &v->owner->link);
	return PREPARED;
}

/* W14. Returns false if the blocked extra instance of @v should not be waited for. */
static bool await_room(struct round *r, const struct jsl_pool_version *v, uint64_t bytes)
{
	/* An instance that has started mostly uses less than it has reserved. */
	if (jsl_pool__has_extra(v))
		return v->in_state[POOL_STARTING] > 0;
	if (jsl_pool__extra_obstacle(r->pool, v, bytes) == 0)
		return true; /* it is only the turn of another owner */
	if (!jsl_pool__contest(r->pool, r->now_us, v, bytes))
		return false;
	if (v->obstacle == JSL_POOL_NO_MEMORY && r->awaiting == NULL &&
	    v->owner->extra.instances == 0) {
		r->awaiting = v->owner;
		r->awaited_bytes = bytes;
	}
	return true;
}

static enum attempt try_extra(struct round *r, struct jsl_pool_version *v, enum need need,
			      uint64_t bytes)
{
	uint64_t held_bytes =
		r->promised_bytes + (r->awaiting != v->owner ? r->awaited_bytes : 0);
	struct jsl_pool *p = r->pool;

	v->obstacle = jsl_pool__extra_obstacle(p, v, held_bytes + bytes);
	if (v->obstacle == 0)
		return start(r, v, role_for(need), bytes);
	if (await_room(r, v, bytes))
		return BLOCKED;
	if (need == NEED_CANDIDATE)
		jsl_pool__cap_candidate(p, v, v->obstacle);
	else if (jsl_pool__stop_first(p, v))
		jsl_pool__count(p);
	return BLOCKED;
}

static bool is_at_limit(const struct pool_owner *o)
{
	return o->usage.instances >= o->limit && JSL_RULE(W8_KEY);
}

static enum attempt try_regular(struct round *r, struct jsl_pool_version *v,
				enum need need, uint64_t bytes)
{
	const struct jsl_pool *p = r->pool;
	uint64_t used_bytes = p->usage.bytes + jsl_pool__overflow(p, p->extra.bytes);

	if (is_at_limit(v->owner)) {
		enum attempt attempt = find_place(r, v, need);

		/* An instance that hibernates frees its place at once. */
		if (is_at_limit(v->owner))
			return attempt;
	}
	if (used_bytes + r->promised_bytes + added_bytes(v, bytes) >
		    p->opts.memory_bytes &&
	    JSL_RULE(W8_RESERVE))
		return find_memory(r, v, need, bytes);
	return start(r, v, POOL_REGULAR, bytes);
}

static enum attempt try_start(struct round *r, struct jsl_pool_version *v, enum need need)
{
	uint64_t bytes = v->peak_bytes != 0 ? v->peak_bytes : v->settings.memory_bytes;
	enum attempt attempt;

	if (v->sleeper != NULL)
		bytes = v->sleeper->sleep.awake_bytes;
	/* A version that may use more than all of the memory can still run alone. */
	bytes = jsl_min(bytes, r->pool->opts.memory_bytes);
	if (role_for(need) != POOL_REGULAR)
		return try_extra(r, v, need, bytes);
	attempt = try_regular(r, v, need, bytes);
	if (attempt == BLOCKED && need == NEED_NESTED &&
	    jsl_pool__admits_guest(r->pool, v, bytes) && JSL_RULE(W8_GUEST))
		return start(r, v, POOL_GUEST, bytes);
	return attempt;
}

/* W3. A start that waits for a nested call uses no core meanwhile. */
static bool has_core_of_caller(const struct round *r, const struct pool_owner *o)
{
	uint32_t cores = r->pool->opts.cores;

	return r->launching - r->calling < cores &&
	       o->launching[POOL_REGULAR] < cores + NESTED_STARTS;
}

/*
 * W3. Constructors that sleep must not keep the other owners waiting for start_ms. Nor
 * must a deployment that hangs block its working version, or such a version its repair.
 */
static bool has_core(const struct round *r, const struct pool_owner *o, enum need need)
{
	uint32_t cores = r->pool->opts.cores;

	if (need == NEED_NESTED && has_core_of_caller(r, o) && JSL_RULE(W3_NESTED))
		return true;
	return r->launching < cores || !JSL_RULE(W3_CORES) ||
	       (o->launching[role_for(need)] == 0 && r->fresh < cores);
}

/*
 * Try the versions of @o that have @need. Those that wait for room keep their order at
 * the front. Only wakes follow a wake that waits, so that several hibernations can run at
 * once.
 */
static enum attempt try_versions(struct round *r, struct pool_owner *o, enum need need)
{
	bool may_start = has_core(r, o, need);
	struct jsl_list *front = &o->versions;

	jsl_list_foreach_safe (it, &o->versions) {
		struct jsl_pool_version *v =
			jsl_container_of(it, struct jsl_pool_version, link);
		bool wakes = v->sleeper != NULL && JSL_RULE(W25_PARALLEL);
		enum attempt attempt;

		if (!(may_start || wakes) || need_of(r->pool, r->now_us, v) != need)
			continue;
		if (!wakes && r->pending_wakes > 0)
			break;
		attempt = try_start(r, v, need);
		if (attempt == BLOCKED)
			continue;
		jsl_list_remove(it);
		if (attempt == STARTED) {
			jsl_list_push_back(&o->versions, it);
			return STARTED;
		}
		jsl_list_push_front(front, it);
		front = it;
		if (!wakes || ++r->pending_wakes == r->pool->opts.cores)
			return PREPARED;
	}
	return r->pending_wakes > 0 ? PREPARED : BLOCKED;
}

/* Returns true if @o has started an instance. */
static bool take_turn(struct round *r, struct pool_owner *o)
{
	enum attempt attempt = BLOCKED;

	r->pending_wakes = 0;
	r->pending_bytes = 0;
	for (enum need need = NEED_NESTED; need < NEED_NONE && attempt == BLOCKED; need++)
		attempt = try_versions(r, o, need);
	return attempt == STARTED;
}

static void count_starts(struct round *r)
{
	jsl_map_foreach (node, &r->pool->versions) {
		jsl_list_foreach (it, &pool_version_of(node)->instances) {
			const struct jsl_pool_instance *i = pool_instance_of(it);
			uint64_t slow_us = i->started_us + SLOW_START_US;

			r->launching += pool_is_launching(i);
			r->calling += pool_is_launching(i) && pool_may_be_calling(i);
			if (!pool_is_launching(i) || slow_us <= r->now_us)
				continue;
			r->fresh++;
			pool_plan_at(r->pool, slow_us);
		}
	}
}

/* Returns true if an instance has started. */
static bool start_one(struct jsl_pool *p, uint64_t now_us)
{
	struct round r = {.pool = p, .now_us = now_us};

	count_starts(&r);
	jsl_list_foreach_safe (it, &p->owners) {
		if (!take_turn(&r, pool_owner_of(it)))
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
	jsl_pool__review_sleepers(p, now_us);
	jsl_map_foreach (it, &p->versions) {
		struct jsl_pool_version *v = pool_version_of(it);

		jsl_pool__promote(p, now_us, v);
		sample_backlog(p, now_us, v);
		shrink(p, now_us, v);
		end_lag(p, now_us, v);
		v->obstacle = 0;
	}
	jsl_pool__count(p);
	jsl_pool__enforce(p, now_us);
	while (start_one(p, now_us))
		jsl_pool__count(p);
	jsl_map_foreach (it, &p->versions) {
		struct jsl_pool_version *v = pool_version_of(it);

		if (need_of(p, now_us, v) == NEED_NONE)
			v->obstacle = JSL_POOL_BUSY;
		if (pool_is_candidate(v))
			jsl_pool__review_candidate(p, now_us, v);
		jsl_pool__review_guests(p, now_us, v);
		jsl_pool__review_streams(p, now_us, v);
		jsl_pool__review_wanted(p, now_us, v);
		jsl_pool__expire(p, now_us, v);
		jsl_pool__find_chore(p, now_us, v);
	}
	jsl_pool__limit_sleepers(p);
	jsl_pool__save_ahead(p, now_us);
}

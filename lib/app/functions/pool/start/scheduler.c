/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Which instances start (W2, W3).
 *
 * Owners take turns to start an instance, and so do the versions of one owner. An owner
 * first starts for calls that have no instance (nested calls before others), then
 * candidates and successors, then for long queues, and then for minimums.
 *
 * If a version has a sleeper, its start is a wake, which needs no core (W25).
 */

#include "app/functions/pool/eviction/eviction.h"
#include "app/functions/pool/release/release.h"
#include "app/functions/pool/start/start.h"
#include "base/rule.h"
#include "base/util.h"

/* After this time a start no longer keeps other owners from their only start. */
#define SLOW_START_US (5 * POOL_SECOND_US)
/* The starts of one owner beyond the cores, while its other starts call services. */
#define NESTED_STARTS 8

enum attempt {
	STARTED,
	PREPARED, /* instances are leaving to make room */
	BLOCKED,
};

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

static enum pool_role role_for(enum pool_need need)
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
static uint32_t staying(const struct pool_usage *u, enum pool_need need)
{
	return u->instances - u->leaving + (need == NEED_NESTED ? u->held : 0);
}

static uint64_t staying_bytes(const struct pool_usage *u, enum pool_need need)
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
static enum pool_cost max_cost(const struct round *r)
{
	return r->pending_wakes > 0 ? POOL_IDLE : POOL_MINIMUM;
}

static enum attempt find_slot(struct round *r, struct jsl_pool_version *v,
			      enum pool_need need)
{
	enum pool_cost most = need <= NEED_FIRST ? max_cost(r) : POOL_UNUSED;
	const struct pool_owner *o = v->owner;

	if (staying(&o->usage, need) < o->limit ||
	    jsl_pool__displace(r->pool, r->now_us, v, most))
		return PREPARED;
	v->obstacle = JSL_POOL_OWNER_LIMIT;
	return BLOCKED;
}

/* Returns true if @bytes will be free when the leaving instances have ended. */
static bool free_memory(const struct round *r, const struct jsl_pool_version *v,
			enum pool_need need, uint64_t bytes)
{
	struct jsl_pool *p = r->pool;
	uint64_t overflow = jsl_pool__overflow(p, staying_bytes(&p->extra, need));
	uint64_t wanted =
		staying_bytes(&p->usage, need) + overflow + r->promised_bytes + bytes;
	enum pool_cost most = overflow > 0 ? POOL_LONG_IDLE : max_cost(r);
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
				enum pool_need need, uint64_t bytes)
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
		return pool_count(v, POOL_STARTING) > 0;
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

static enum attempt try_extra(struct round *r, struct jsl_pool_version *v,
			      enum pool_need need, uint64_t bytes)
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
				enum pool_need need, uint64_t bytes)
{
	const struct jsl_pool *p = r->pool;
	uint64_t used_bytes = p->usage.bytes + jsl_pool__overflow(p, p->extra.bytes);

	if (is_at_limit(v->owner)) {
		enum attempt attempt = find_slot(r, v, need);

		/* An instance that hibernates frees its slot at once. */
		if (is_at_limit(v->owner))
			return attempt;
	}
	if (used_bytes + r->promised_bytes + added_bytes(v, bytes) >
		    p->opts.memory_bytes &&
	    JSL_RULE(W8_RESERVE))
		return find_memory(r, v, need, bytes);
	return start(r, v, POOL_REGULAR, bytes);
}

static enum attempt try_start(struct round *r, struct jsl_pool_version *v,
			      enum pool_need need)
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
static bool has_core(const struct round *r, const struct pool_owner *o,
		     enum pool_need need)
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
static enum attempt try_versions(struct round *r, struct pool_owner *o,
				 enum pool_need need)
{
	bool may_start = has_core(r, o, need);
	struct jsl_list *front = &o->versions;

	jsl_list_foreach_safe (it, &o->versions) {
		struct jsl_pool_version *v =
			jsl_container_of(it, struct jsl_pool_version, link);
		bool wakes = v->sleeper != NULL && JSL_RULE(W25_PARALLEL);
		enum attempt attempt;

		if (!(may_start || wakes) ||
		    jsl_pool__need_of(r->pool, r->now_us, v) != need)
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
	for (enum pool_need need = NEED_NESTED; need < NEED_NONE && attempt == BLOCKED;
	     need++)
		attempt = try_versions(r, o, need);
	return attempt == STARTED;
}

static void count_starts(struct round *r)
{
	jsl_map_foreach (node, &r->pool->versions) {
		jsl_list_foreach (it, &pool_version_of(node)->instances) {
			const struct jsl_pool_instance *i = pool_instance_of(it);
			uint64_t slow_us = i->started_us + SLOW_START_US;

			r->launching += pool_is(i, POOL_BOOTING);
			r->calling += pool_is(i, POOL_BOOTING) && pool_may_be_calling(i);
			if (!pool_is(i, POOL_BOOTING) || slow_us <= r->now_us)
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

void jsl_pool__schedule(struct jsl_pool *p, uint64_t now_us)
{
	while (start_one(p, now_us))
		jsl_pool__count(p);
}

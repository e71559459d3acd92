/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The memory and the quota for one start or wake (W8, W14). If they are not free, this
 * asks for evictions, and keeps what these will free from the later starts of the round.
 */

#include "app/functions/pool/eviction/eviction.h"
#include "app/functions/pool/release/release.h"
#include "app/functions/pool/start/start.h"
#include "base/rule.h"
#include "base/util.h"

#define SMALL_JVM_BYTES (UINT64_C(64) << 20)

static enum pool_role role_for(enum pool_need need)
{
	if (need == NEED_CANDIDATE)
		return POOL_CANDIDATE;
	return need == NEED_SUCCESSOR ? POOL_SUCCESSOR : POOL_REGULAR;
}

static enum pool_attempt start(struct pool_round *r, struct jsl_pool_version *v,
			       enum pool_role role, uint64_t bytes)
{
	if (v->sleeper != NULL) {
		if (v->next_start.needed_us < r->now_us)
			jsl_pool__note_late_wake(r->pool, r->now_us);
		jsl_pool__wake(r->pool, r->now_us, v->sleeper, role, bytes);
		return ATTEMPT_STARTED;
	}
	if (jsl_pool__start(r->pool, r->now_us, v, role, bytes))
		return ATTEMPT_STARTED;
	pool_plan_at(r->pool, r->now_us + POOL_SECOND_US);
	return ATTEMPT_BLOCKED;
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

/* True if the size of @v is only a guess, and the reserve can hold a JVM. */
static bool should_borrow(const struct jsl_pool *p, const struct jsl_pool_version *v)
{
	return v->peak_bytes == 0 && v->sleeper == NULL &&
	       p->opts.reserve_bytes / 2 >= SMALL_JVM_BYTES && JSL_RULE(W8_BORROW);
}

/* A wake that is not the next of its owner interrupts no instance that is in use. */
static enum pool_cost max_cost(const struct jsl_pool_version *v)
{
	return v->owner->turn.pending_wakes > 0 ? POOL_IDLE : POOL_MINIMUM;
}

/* A guess evicts nothing that is in use, unless the reserve stays full for too long. */
static bool waits_to_borrow(const struct pool_round *r, const struct jsl_pool_version *v)
{
	return should_borrow(r->pool, v) &&
	       r->now_us < v->next_start.needed_us + POOL_GRACE_US;
}

static enum pool_attempt find_slot(struct pool_round *r, struct jsl_pool_version *v,
				   enum pool_need need)
{
	enum pool_cost most = need <= NEED_FIRST ? max_cost(v) : POOL_UNUSED;
	const struct pool_owner *o = v->owner;

	if (staying(&o->usage, need) < o->limit ||
	    jsl_pool__displace(r->pool, r->now_us, v, most))
		return ATTEMPT_PREPARED;
	v->obstacle = JSL_POOL_OWNER_LIMIT;
	return ATTEMPT_BLOCKED;
}

/* Returns true if @bytes will be free when the leaving instances have ended. */
static bool free_memory(const struct pool_round *r, const struct jsl_pool_version *v,
			enum pool_need need, uint64_t bytes)
{
	struct jsl_pool *p = r->pool;
	uint64_t overflow = jsl_pool__overflow(p, staying_bytes(&p->extra, need));
	uint64_t wanted =
		staying_bytes(&p->usage, need) + overflow + r->promised_bytes + bytes;
	enum pool_cost most = max_cost(v);
	uint64_t missing;

	if (overflow > 0 || waits_to_borrow(r, v))
		most = POOL_LONG_IDLE;
	if (need == NEED_MINIMUM && JSL_RULE(W8_MINIMUM))
		most = POOL_UNUSED;
	if (wanted <= p->opts.memory_bytes)
		return true;
	missing = jsl_pool__trim_sleeping(p, v, bytes, wanted - p->opts.memory_bytes);
	if (jsl_pool__evict(p, r->now_us, v, v->owner->turn.pending_bytes + bytes,
			    missing, most))
		return true;
	return need == NEED_FIRST && overflow > 0 && jsl_pool__reclaim(p);
}

static enum pool_attempt find_memory(struct pool_round *r, struct jsl_pool_version *v,
				     enum pool_need need, uint64_t bytes)
{
	/* The memory of a sleeper that is being saved already counts as leaving. */
	if (v->sleeper != NULL && !pool_is_saving(v->sleeper))
		bytes = added_bytes(v, bytes);
	if (!free_memory(r, v, need, bytes)) {
		v->obstacle = JSL_POOL_NO_MEMORY;
		return ATTEMPT_BLOCKED;
	}
	if (need == NEED_MINIMUM) /* it holds no memory back from calls */
		return ATTEMPT_PREPARED;
	r->promised_bytes += bytes;
	v->owner->turn.pending_bytes += bytes;
	return ATTEMPT_PREPARED;
}

/* W14. Returns false if the blocked extra instance of @v should not be waited for. */
static bool await_room(struct pool_round *r, const struct jsl_pool_version *v,
		       uint64_t bytes)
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

static enum pool_attempt try_extra(struct pool_round *r, struct jsl_pool_version *v,
				   enum pool_need need, uint64_t bytes)
{
	uint64_t held_bytes =
		r->promised_bytes + (r->awaiting != v->owner ? r->awaited_bytes : 0);
	struct jsl_pool *p = r->pool;

	v->obstacle = jsl_pool__extra_obstacle(p, v, held_bytes + bytes);
	if (v->obstacle == 0)
		return start(r, v, role_for(need), bytes);
	if (await_room(r, v, bytes))
		return ATTEMPT_BLOCKED;
	if (need == NEED_CANDIDATE)
		jsl_pool__cap_candidate(p, v, v->obstacle);
	else if (jsl_pool__stop_first(p, v))
		jsl_pool__count(p);
	return ATTEMPT_BLOCKED;
}

static bool is_at_limit(const struct pool_owner *o)
{
	return o->usage.instances >= o->limit && JSL_RULE(W8_KEY);
}

static enum pool_attempt try_regular(struct pool_round *r, struct jsl_pool_version *v,
				     enum pool_need need, uint64_t bytes)
{
	const struct jsl_pool *p = r->pool;
	uint64_t used_bytes = p->usage.bytes + jsl_pool__overflow(p, p->extra.bytes);
	uint64_t loan_bytes = jsl_min(bytes, p->opts.reserve_bytes / 2);
	bool fits = used_bytes + r->promised_bytes + added_bytes(v, bytes) <=
		    p->opts.memory_bytes;

	if (need == NEED_RESTORE && JSL_RULE(W28_FREE))
		return fits && !is_at_limit(v->owner) ? start(r, v, POOL_REGULAR, bytes)
						      : ATTEMPT_BLOCKED;
	if (is_at_limit(v->owner)) {
		enum pool_attempt attempt = find_slot(r, v, need);

		/* An instance that hibernates frees its slot at once. */
		if (is_at_limit(v->owner))
			return attempt;
	}
	if (should_borrow(p, v) && need != NEED_NESTED &&
	    jsl_pool__may_borrow(p, v, loan_bytes))
		return start(r, v, POOL_BORROWER, loan_bytes);
	if (!fits && JSL_RULE(W8_RESERVE))
		return find_memory(r, v, need, bytes);
	return start(r, v, POOL_REGULAR, bytes);
}

enum pool_attempt jsl_pool__try_start(struct pool_round *r, struct jsl_pool_version *v)
{
	enum pool_need need = v->next_start.need;
	uint64_t bytes = v->peak_bytes != 0 ? v->peak_bytes : v->settings.memory_bytes;
	enum pool_attempt attempt;

	if (v->sleeper != NULL)
		bytes = v->sleeper->sleep.awake_bytes;
	/* A version that may use more than all of the memory can still run alone. */
	bytes = jsl_min(bytes, r->pool->opts.memory_bytes);
	if (role_for(need) != POOL_REGULAR)
		return try_extra(r, v, need, bytes);
	attempt = try_regular(r, v, need, bytes);
	if (attempt == ATTEMPT_BLOCKED && need == NEED_NESTED &&
	    jsl_pool__may_borrow(r->pool, v, bytes) && JSL_RULE(W8_GUEST))
		return start(r, v, POOL_GUEST, bytes);
	return attempt;
}

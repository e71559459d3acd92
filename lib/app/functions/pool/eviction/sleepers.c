/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The limits of sleepers: their number, their images, and the memory that they keep
 * (W25).
 *
 * One rule serves all three. The owner that has the most of the resource for its share
 * loses its least recently used sleeper.
 */

#include "app/functions/pool/eviction/eviction.h"
#include "base/rule.h"
#include "base/util.h"

/* Sleeping instances may keep one part in this many of the memory when it is short. */
#define MEMORY_PARTS 3

enum resource { SLOTS, DISK, MEMORY };

struct claim {
	enum resource resource;
	const struct jsl_pool_version *claimant; /* or NULL */
};

static uint64_t use_of(const struct jsl_pool_instance *i, enum resource resource)
{
	if (!jsl_list_empty(&i->victim))
		return 0;
	if (resource == SLOTS)
		return pool_is(i, POOL_ASLEEP);
	if (resource == DISK)
		return i->sleep.image_bytes;
	return i->state == POOL_SLEEPING ? i->bytes : 0;
}

static uint64_t use_of_owner(const struct pool_owner *o, enum resource resource)
{
	uint64_t sum = 0;

	jsl_list_foreach (link, &o->versions) {
		const struct jsl_pool_version *v =
			jsl_container_of(link, struct jsl_pool_version, link);

		jsl_list_foreach (it, &v->instances)
			sum += use_of(pool_instance_of(it), resource);
	}
	return sum;
}

uint64_t jsl_pool__disk_bytes(const struct jsl_pool *p)
{
	uint64_t sum = 0;

	jsl_list_foreach (it, &p->owners)
		sum += use_of_owner(pool_owner_of(it), DISK);
	return sum;
}

uint64_t jsl_pool_free_disk(const struct jsl_pool *p)
{
	uint64_t budget = p->opts.hibernation_bytes;

	return budget - jsl_min(budget, jsl_pool__disk_bytes(p));
}

/* W8. This plan has given its slot away, which is right only if it hibernates. */
static bool has_just_yielded(const struct jsl_pool_instance *i)
{
	const struct pool_owner *o = i->version->owner;

	return o->usage.instances >= o->limit && JSL_RULE(W25_YIELDED) &&
	       !jsl_list_empty(&i->action);
}

/* A new image competes with the existing ones, and may lose. */
static bool may_lose(const struct claim *c, const struct jsl_pool_instance *i)
{
	if (!jsl_list_empty(&i->victim))
		return false;
	if (i->version == c->claimant)
		return c->resource == DISK;
	return c->resource == SLOTS ? !has_just_yielded(i) : i->state == POOL_SLEEPING;
}

static uint64_t last_use(const struct jsl_pool_instance *i)
{
	return i->version->waiting.calls > 0 ? UINT64_MAX : i->used_us;
}

static struct jsl_pool_instance *least_recently_used(const struct pool_owner *o,
						     const struct claim *c)
{
	struct jsl_pool_instance *oldest = NULL;

	jsl_list_foreach (it, &o->versions) {
		struct jsl_pool_instance *i =
			jsl_container_of(it, struct jsl_pool_version, link)->sleeper;

		if (i != NULL && may_lose(c, i) &&
		    (oldest == NULL || last_use(i) < last_use(oldest)))
			oldest = i;
	}
	return oldest;
}

static struct jsl_pool_instance *find_loser(const struct jsl_pool *p,
					    const struct claim *c)
{
	struct jsl_pool_instance *loser = NULL;
	double most = 0;

	jsl_list_foreach (it, &p->owners) {
		const struct pool_owner *o = pool_owner_of(it);
		struct jsl_pool_instance *i = least_recently_used(o, c);
		double use;

		if (i == NULL)
			continue;
		use = JSL_RULE(W25_SHARE)
			      ? (double)use_of_owner(o, c->resource) / o->share
			      : 0;
		if (loser == NULL || use > most ||
		    (use == most && last_use(i) < last_use(loser))) {
			loser = i;
			most = use;
		}
	}
	return loser;
}

/* Returns false if @i is NULL. */
static bool evict(struct jsl_pool *p, struct jsl_pool_instance *i, enum jsl_pool_stop why)
{
	if (i == NULL)
		return false;
	jsl_pool__retire(p, i, why);
	jsl_pool__count(p);
	return true;
}

/*
 * How much of @free_bytes the image of @i may use. The instance may have grown since its
 * last measurement. A first save still leaves space for the saves on the other cores,
 * which would otherwise evict images because of a mere reservation.
 */
static uint64_t image_limit(const struct jsl_pool *p, const struct jsl_pool_instance *i,
			    uint64_t free_bytes)
{
	uint64_t most = jsl_max(i->bytes, i->version->settings.memory_bytes);

	if (i->sleep.failed_saves == 0)
		most = jsl_min(most, jsl_max(2 * i->bytes, free_bytes / p->opts.cores));
	return jsl_min(most, free_bytes);
}

/* True if enough other images would lose against one of @bytes for @i. Evicts none. */
static bool would_fit(const struct jsl_pool *p, struct jsl_pool_instance *i,
		      uint64_t bytes)
{
	const struct claim claim = {DISK, i->version};
	struct jsl_list losers;
	bool fits = true;

	jsl_list_init(&losers);
	i->sleep.image_bytes = bytes;
	while (fits && jsl_pool__disk_bytes(p) > p->opts.hibernation_bytes) {
		struct jsl_pool_instance *loser = find_loser(p, &claim);

		fits = loser != NULL && loser != i;
		if (fits)
			jsl_list_push_back(&losers, &loser->victim);
	}
	while (jsl_list_pop_front(&losers) != NULL)
		continue;
	return fits;
}

void jsl_pool__reserve_disk(struct jsl_pool *p, struct jsl_pool_instance *i)
{
	const struct claim claim = {DISK, i->version};
	uint64_t budget = p->opts.hibernation_bytes, used;
	/* Compression usually halves an image, so a first save evicts only for that. */
	uint64_t least = i->sleep.failed_saves == 0 ? i->bytes / 2 : i->bytes;
	/* It may also gain nothing, and then the evictions must not have been in vain. */
	bool may_evict = would_fit(p, i, i->bytes) || !JSL_RULE(W25_FITS);

	i->sleep.image_bytes = jsl_min(least, budget);
	while ((used = jsl_pool__disk_bytes(p)) > budget && JSL_RULE(W25_DISK)) {
		struct jsl_pool_instance *loser = may_evict ? find_loser(p, &claim) : i;

		if (loser == i || !evict(p, loser, JSL_POOL_STOP_NO_DISK)) {
			i->sleep.image_bytes = 0;
			return;
		}
	}
	i->sleep.image_bytes = image_limit(p, i, i->sleep.image_bytes + (budget - used));
}

/* Without a @loser, the next plan finds one among those that have just yielded. */
static bool free_slot(struct jsl_pool *p, struct jsl_pool_instance *loser)
{
	if (loser == NULL)
		pool_plan_at(p, 0);
	return evict(p, loser, JSL_POOL_STOP_SLEEPERS);
}

void jsl_pool__limit_sleepers(struct jsl_pool *p)
{
	const struct claim claim = {SLOTS, NULL};

	jsl_list_foreach (it, &p->owners) {
		const struct pool_owner *o = pool_owner_of(it);

		while (o->sleepers > o->max_sleepers && JSL_RULE(W25_KEY) &&
		       free_slot(p, least_recently_used(o, &claim)))
			continue;
	}
	while (p->sleepers > p->opts.max_sleeping && JSL_RULE(W25_WORKER) &&
	       free_slot(p, find_loser(p, &claim)))
		continue;
}

bool jsl_pool__evict_sleeping(struct jsl_pool *p, const struct jsl_pool_version *claimant)
{
	const struct claim claim = {MEMORY, claimant};

	return JSL_RULE(W25_RESIDUE) &&
	       evict(p, find_loser(p, &claim), JSL_POOL_STOP_EVICTED);
}

/* The memory that the minimums keep however long a call waits. */
static uint64_t pinned_bytes(const struct jsl_pool *p)
{
	uint64_t bytes = 0;

	jsl_map_foreach (node, &p->versions) {
		uint32_t left = jsl_pool__minimum(p, pool_version_of(node));

		jsl_list_foreach (it, &pool_version_of(node)->instances) {
			if (left > 0 && pool_instance_of(it)->state == POOL_SERVING) {
				bytes += pool_instance_of(it)->bytes;
				left--;
			}
		}
	}
	return bytes;
}

uint64_t jsl_pool__trim_sleeping(struct jsl_pool *p, const struct jsl_pool_version *v,
				 uint64_t bytes, uint64_t missing)
{
	uint64_t before = p->sleeping_bytes, needed = pinned_bytes(p) + bytes;
	uint64_t spared = p->opts.memory_bytes / MEMORY_PARTS;

	if (needed <= p->opts.memory_bytes)
		spared = jsl_min(spared, p->opts.memory_bytes - needed);
	while (before - p->sleeping_bytes < missing &&
	       (p->sleeping_bytes > spared || !JSL_RULE(W25_SPARE)) &&
	       jsl_pool__evict_sleeping(p, v))
		continue;
	return missing - jsl_min(missing, before - p->sleeping_bytes);
}

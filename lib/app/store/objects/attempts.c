/* SPDX-License-Identifier: BSD-2-Clause */
/* Chooses the attempts that a row keeps; see attempts.h. */

#include <assert.h>
#include <errno.h>
#include <string.h>

#include "app/store/objects/attempts.h"
#include "base/rule.h"

#define ATTEMPT_COST 640

enum importance { NEEDLESS, SPARE, BEST_OF_VERSION, LATEST, BEST_OF_NEWEST };

/* The state has each text twice: unpacked and packed. */
uint64_t jsl_attempt_cost(const char *function, const char *label, size_t request_len)
{
	size_t texts = strlen(function) + (label != NULL ? strlen(label) : 0);

	return ATTEMPT_COST + 2 * texts + request_len;
}

uint64_t jsl_attempts_cost(const struct jsl_attempts *kept, const char *function)
{
	uint64_t cost = 0;

	for (size_t i = 0; i < kept->n; i++)
		cost += jsl_attempt_cost(function, kept->of[i].meta->label,
					 jsl_blob_len(kept->of[i].request));
	return cost;
}

/* ---- finding ---- */

const struct jsl_attempt *jsl_attempts_find(const struct jsl_attempts *kept,
					    uint64_t number)
{
	for (size_t i = 0; i < kept->n; i++)
		if (kept->of[i].meta->number == number)
			return &kept->of[i];
	return NULL;
}

const struct jsl_attempt *jsl_attempts_latest(const struct jsl_attempts *kept)
{
	const struct jsl_attempt *latest = NULL;

	for (size_t i = 0; i < kept->n; i++)
		if (latest == NULL || kept->of[i].meta->number > latest->meta->number)
			latest = &kept->of[i];
	return latest;
}

const struct jsl_attempt *jsl_attempts_next_to_regrade(const struct jsl_attempts *kept)
{
	for (size_t i = 0; i < kept->n; i++)
		if (kept->of[i].meta->regrading)
			return &kept->of[i];
	return NULL;
}

/* ---- adding and dropping ---- */

static void drop(struct jsl_attempts *kept, size_t rank)
{
	struct jsl_attempt *a = &kept->of[rank];

	jsl_store_release(a->meta);
	jsl_blob_unref(a->request);
	kept->n--;
	memmove(a, a + 1, (kept->n - rank) * sizeof(*a));
	kept->of[kept->n] = (struct jsl_attempt){0};
}

void jsl_attempts_deinit(struct jsl_attempts *kept)
{
	while (kept->n > 0)
		drop(kept, kept->n - 1);
}

static bool is_better(const Store__Attempt *a, const Store__Attempt *b)
{
	if (a->ok != b->ok)
		return a->ok > b->ok;
	return a->number < b->number && JSL_RULE(S33_EARLIEST);
}

int jsl_attempts_put(struct jsl_attempts *kept, const Store__Attempt *meta,
		     struct jsl_blob *request)
{
	const struct jsl_attempt *old = jsl_attempts_find(kept, meta->number);
	struct jsl_attempt added = {.meta = jsl_store_copy(&meta->base)};
	size_t rank;

	assert(kept->n <= JSL_ATTEMPTS_MAX);
	if (added.meta == NULL)
		return -ENOMEM;
	added.request = jsl_blob_ref(request);
	if (old != NULL)
		drop(kept, (size_t)(old - kept->of));
	rank = kept->n++;
	for (; rank > 0 && is_better(added.meta, kept->of[rank - 1].meta); rank--)
		kept->of[rank] = kept->of[rank - 1];
	kept->of[rank] = added;
	return 0;
}

static enum importance importance_of(const struct jsl_attempts *kept, size_t rank)
{
	const Store__Attempt *a = kept->of[rank].meta;
	bool has_better = false, has_later = false, has_newer_version = false;

	for (size_t i = 0; i < kept->n; i++) {
		const Store__Attempt *other = kept->of[i].meta;

		has_newer_version |= other->version > a->version;
		if (other->version != a->version && JSL_RULE(S33_VERSIONS))
			continue;
		has_better |= i < rank;
		has_later |= other->number > a->number;
	}
	if (!has_better && !has_newer_version)
		return BEST_OF_NEWEST;
	if (&kept->of[rank] == jsl_attempts_latest(kept))
		return LATEST;
	if (!has_better)
		return BEST_OF_VERSION;
	if ((a->regrading || a->regraded) && JSL_RULE(S48_KEPT))
		return SPARE;
	return has_later ? NEEDLESS : SPARE;
}

/* Never the best attempt. Among equally important ones, it is the worst. */
static size_t least_important(const struct jsl_attempts *kept)
{
	size_t least = 1;

	for (size_t i = 2; i < kept->n; i++)
		if (importance_of(kept, i) <= importance_of(kept, least))
			least = i;
	return least;
}

void jsl_attempts_trim(struct jsl_attempts *kept, const char *function, size_t max,
		       uint64_t max_cost)
{
	while (kept->n > 1) {
		size_t rank = least_important(kept);
		bool fits = jsl_attempts_cost(kept, function) <= max_cost ||
			    !JSL_RULE(S33_FITS);

		if (fits && kept->n <= max && importance_of(kept, rank) != NEEDLESS)
			return;
		drop(kept, rank);
	}
}

/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The versions that a worker starts again after a restart (W28). Such a start is only an
 * optimization. It is tried once, on a core and in memory that nothing else needs.
 */

#include <stdlib.h>

#include "app/functions/pool/start/start.h"

/* The remaining versions are given up when nothing has made progress for this time. */
#define STALLED_US (30 * POOL_SECOND_US)

size_t jsl_pool_versions(const struct jsl_pool *p)
{
	return p->versions.count;
}

static bool is_worth_restoring(const struct jsl_pool *p, const struct jsl_pool_version *v)
{
	return v->settings.current && !v->gone && !p->stopping && !pool_is_candidate(v);
}

static struct jsl_pool_memo memo_of(const struct jsl_pool *p,
				    const struct jsl_pool_version *v)
{
	struct jsl_pool_memo memo = {.number = v->settings.number,
				     .used_us = v->used_us,
				     .peak_bytes = v->peak_bytes,
				     .start_work_us = v->start_work_us,
				     .asleep = v->sleeper != NULL};

	/* Without a call since the last restart, it keeps its position and its state. */
	if (v->used_us == 0 && v->restore.turn != 0) {
		memo.used_us = p->restore_turns - v->restore.turn;
		memo.asleep |= v->restore.was_asleep;
	}
	return memo;
}

static int compare_memos(const void *left, const void *right)
{
	const struct jsl_pool_memo *a = left, *b = right;

	if (a->used_us != b->used_us)
		return a->used_us > b->used_us ? -1 : 1;
	return (a->number < b->number) - (a->number > b->number);
}

size_t jsl_pool_memos(const struct jsl_pool *p, bool with_starting,
		      struct jsl_pool_memo *ret)
{
	unsigned states =
		(POOL_LIVE | POOL_ASLEEP) & ~(with_starting ? 0u : POOL_STARTING);
	size_t n = 0;

	jsl_map_foreach (it, &p->versions) {
		const struct jsl_pool_version *v = pool_version_of(it);

		if (is_worth_restoring(p, v) &&
		    (v->restore.is_due || pool_count(v, states) > 0))
			ret[n++] = memo_of(p, v);
	}
	qsort(ret, n, sizeof(*ret), compare_memos);
	return n;
}

void jsl_pool_restore(struct jsl_pool *p, uint64_t now_us,
		      const struct jsl_pool_memo *memo)
{
	struct jsl_pool_version *v = jsl_pool__find(p, memo->number);

	if (v == NULL || !jsl_list_empty(&v->instances))
		return;
	v->restore = (struct pool_restore){
		.turn = ++p->restore_turns, .is_due = true, .was_asleep = memo->asleep};
	v->peak_bytes = memo->peak_bytes;
	v->start_work_us = memo->start_work_us;
	p->restore_end_us = now_us + STALLED_US;
	pool_plan_at(p, 0);
}

void jsl_pool__review_restores(struct jsl_pool *p, uint64_t now_us)
{
	if (p->restore_turns == 0)
		return;
	jsl_map_foreach (it, &p->versions) {
		if (pool_count(pool_version_of(it),
			       POOL_STARTING | 1 << POOL_HIBERNATING) > 0)
			p->restore_end_us = now_us + STALLED_US;
	}
	jsl_map_foreach (it, &p->versions) {
		struct jsl_pool_version *v = pool_version_of(it);

		if (now_us >= p->restore_end_us || !is_worth_restoring(p, v) ||
		    !jsl_list_empty(&v->instances))
			v->restore.is_due = false;
		if (v->restore.is_due)
			pool_plan_at(p, p->restore_end_us);
	}
}

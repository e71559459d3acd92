/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Counts the calls whose clients have left, and notes them in the function's log (W6).
 * An overloaded function can lose thousands of calls, so a version gets at most one line
 * in each pause, which sums up the calls since its previous line.
 */

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "app/peer/host/host_int.h"

#define PAUSE_US UINT64_C(10000000)

/* It exists until a whole pause has passed without such a call. */
struct tally {
	uint64_t waiting, running; /* not logged yet */
	uint64_t due_us;
};

static struct tally *find_or_add(struct host *h, uint64_t number)
{
	struct tally *t = jsl_order_get(&h->abandoned_tallies, number);

	if (t != NULL)
		return t;
	t = calloc(1, sizeof(*t));
	if (t != NULL && jsl_order_add(&h->abandoned_tallies, number, t) == 0)
		return t;
	free(t);
	return NULL;
}

void host__count_abandoned(struct host *h, uint64_t number, bool was_waiting)
{
	struct tally *t;

	h->abandoned[was_waiting ? HOST_WAS_WAITING : HOST_WAS_RUNNING]++;
	t = jsl_catalog_get(h->catalog, number) != NULL ? find_or_add(h, number) : NULL;
	if (t == NULL)
		return;
	if (was_waiting)
		t->waiting++;
	else
		t->running++;
	host__schedule(h, t->due_us);
}

static void log_tally(const struct host *h, uint64_t number, const struct tally *t)
{
	char text[192];

	snprintf(text, sizeof(text),
		 "clients have disconnected before the response; waiting calls dropped: "
		 "%" PRIu64 ", calls left running: %" PRIu64,
		 t->waiting, t->running);
	host__log_version(h, number, NULL, text);
}

uint64_t host__log_abandoned(struct host *h, uint64_t now_us)
{
	struct jsl_order *all = &h->abandoned_tallies;
	uint64_t next_us = UINT64_MAX;

	for (size_t i = all->n; i-- > 0;) {
		struct tally *t = jsl_order_at(all, i);

		if (now_us >= t->due_us && t->waiting + t->running > 0) {
			log_tally(h, jsl_order_key(all, i), t);
			*t = (struct tally){.due_us = now_us + PAUSE_US};
		}
		if (now_us < t->due_us) {
			next_us = jsl_min(next_us, t->due_us);
			continue;
		}
		jsl_order_remove(all, jsl_order_key(all, i), t);
		free(t);
	}
	return next_us;
}

void host__free_abandoned(struct host *h)
{
	for (size_t i = 0; i < h->abandoned_tallies.n; i++)
		free(jsl_order_at(&h->abandoned_tallies, i));
	jsl_order_deinit(&h->abandoned_tallies);
}

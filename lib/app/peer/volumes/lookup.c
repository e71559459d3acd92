/* SPDX-License-Identifier: BSD-2-Clause */
/* Finds a volume among those of the worker's own directory and of its open disks. */

#include "config.h"

#include "app/peer/volumes/volumes_int.h"

struct peer_volumes *volumes__next(const struct peer_volumes *all)
{
	return all->link.next != &all->own->link
		       ? jsl_container_of(all->link.next, struct peer_volumes, link)
		       : NULL;
}

struct peer_volume *volumes__get(const struct peer_volumes *own, uint64_t disk,
				 uint64_t id)
{
	for (const struct peer_volumes *all = own; all != NULL; all = volumes__next(all))
		if (all->disk.id == disk)
			return jsl_order_get(&all->by_id, id);
	return own != NULL ? jsl_order_get(&own->by_id, id) : NULL;
}

static int rank_of(const struct peer_volume *v, uint64_t generation)
{
	if (v == NULL || v->all->on_closed != NULL)
		return 0;
	if (v->record == NULL)
		return 1;
	if (volume_is_arriving(v) || v->is_doomed)
		return 2;
	if (v->record->generation == generation)
		return 5;
	return v->is_unclaimed ? 3 : 4;
}

struct peer_volume *volumes__find(const struct peer_volumes *own, uint64_t id,
				  uint64_t generation)
{
	struct peer_volume *best = NULL;

	for (const struct peer_volumes *all = own; all != NULL;
	     all = volumes__next(all)) {
		struct peer_volume *v = jsl_order_get(&all->by_id, id);

		if (rank_of(v, generation) > rank_of(best, generation))
			best = v;
	}
	return best;
}

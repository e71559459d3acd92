/* SPDX-License-Identifier: BSD-2-Clause */
/* The workers' reports about their disks; see disks.h. */

#include "app/store/leader/disks.h"
#include "app/store/leader/store_int.h"
#include "app/store/model/copies.h"

#define REPORTS_MS 3000 /* a new leader waits so long for the reports */

static bool reports(const struct jsl_store_node *n, uint64_t disk)
{
	return n->disk != NULL && n->disk->disk == disk;
}

static int compare_ids(const void *a, const void *b)
{
	const Store__VolumeUsage *x = *(Store__VolumeUsage *const *)a;
	const Store__VolumeUsage *y = *(Store__VolumeUsage *const *)b;

	return (x->id > y->id) - (x->id < y->id);
}

void jsl_store__disks_changed(struct jsl_store *s)
{
	for (size_t i = 0; i < s->session.nodes.by_id.n; i++) {
		struct jsl_store_node *n = jsl_order_at(&s->session.nodes.by_id, i);

		n->subscriber.lacks_volumes |= n->disk != NULL;
	}
}

void jsl_store__disk_changed(struct jsl_store *s, uint64_t disk)
{
	for (size_t i = 0; i < s->session.nodes.by_id.n; i++) {
		struct jsl_store_node *n = jsl_order_at(&s->session.nodes.by_id, i);

		n->subscriber.lacks_volumes |= reports(n, disk);
	}
}

/* A disk that comes or goes may begin or end a duplicate. */
void jsl_store__set_disk(struct jsl_store *s, struct jsl_store_node *n,
			 Store__DiskReport *report)
{
	jsl_autorelease Store__DiskReport *old = n->disk;

	n->disk = report;
	if (report != NULL && report->n_of > 1)
		qsort(report->of, report->n_of, sizeof(void *), compare_ids);
	if (old != NULL && reports(n, old->disk))
		return;
	if (old != NULL)
		jsl_store__disk_changed(s, old->disk);
	if (report != NULL)
		jsl_store__disk_changed(s, report->disk);
}

const struct jsl_store_node *jsl_store__disk_reporter(const struct jsl_store *s,
						      uint64_t disk,
						      const struct jsl_store_node *except)
{
	for (size_t i = 0; i < s->session.nodes.by_id.n; i++) {
		const struct jsl_store_node *n = jsl_order_at(&s->session.nodes.by_id, i);

		if (n != except && reports(n, disk))
			return n;
	}
	return NULL;
}

const struct jsl_store_node *jsl_store__disk_worker(const struct jsl_store *s,
						    uint64_t disk)
{
	const struct jsl_store_node *n = jsl_store__disk_reporter(s, disk, NULL);

	if (jsl_store__disk_reporter(s, disk, n) != NULL && JSL_RULE(S49_DUPLICATE))
		return NULL;
	return n;
}

Store__VolumeUsage *jsl_store__directory(const struct jsl_store_node *n, uint64_t id)
{
	const Store__VolumeUsage sought = {.id = id}, *key = &sought;
	Store__VolumeUsage **found;

	if (n == NULL || n->disk->n_of == 0)
		return NULL;
	found = bsearch(&key, n->disk->of, n->disk->n_of, sizeof(void *), compare_ids);
	return found != NULL ? *found : NULL;
}

/* Among duplicates, the worker of the record counts. */
Store__VolumeUsage *jsl_store__volume_usage(const struct jsl_store *s,
					    const Store__Volume *v)
{
	const struct jsl_store_node *n =
		jsl_order_get(&s->session.nodes.by_id, v->worker);
	Store__VolumeUsage *u;

	if (n == NULL || !reports(n, v->disk))
		n = jsl_store__disk_reporter(s, v->disk, NULL);
	u = jsl_store__directory(n, v->id);
	return u != NULL && jsl_copy_role_of(v, v->disk, u->generation) ==
				       JSL_COPY_CURRENT
		       ? u
		       : NULL;
}

Store__VolumeUsage *jsl_store__target_usage(const struct jsl_store *s,
					    const Store__Volume *v)
{
	const Store__VolumeCopy *target = v->move->target;
	Store__VolumeUsage *u =
		jsl_store__directory(jsl_store__disk_worker(s, target->disk), v->id);

	return u != NULL && u->generation == target->generation ? u : NULL;
}

const struct jsl_store_node *jsl_store__lister(const struct jsl_store *s,
					       const Store__Volume *v)
{
	const struct jsl_store_node *best = jsl_store__disk_worker(s, v->disk);

	if (best != NULL)
		return best;
	for (size_t i = 0; i < s->session.nodes.by_id.n; i++) {
		const struct jsl_store_node *n = jsl_order_at(&s->session.nodes.by_id, i);

		if (n->disk != NULL && n->disk->has_repository &&
		    (best == NULL ||
		     (best->disk->repository == 0 && n->disk->repository != 0)))
			best = n;
	}
	return best;
}

bool jsl_store__awaits_disks(const struct jsl_store *s)
{
	return jsl_store__now(s) <
	       s->session.opened_at + jsl_store__timeout(s, REPORTS_MS);
}

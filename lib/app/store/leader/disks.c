/* SPDX-License-Identifier: BSD-2-Clause */
/* The workers' reports about their disks; see disks.h. */

#include "app/store/leader/disks.h"
#include "app/store/leader/store_int.h"
#include "app/store/model/copies.h"

#define REPORTS_MS 3000 /* a new leader waits so long for the reports */

static struct jsl_store_node *node_of(const struct jsl_store *s, uint64_t worker)
{
	return jsl_order_get(&s->session.nodes.by_id, worker);
}

static const Store__DiskReport *report_of(const struct jsl_store *s, uint64_t worker,
					  uint64_t disk)
{
	const struct jsl_order *all = &s->session.nodes.disks;

	for (size_t i = jsl_order_rank(all, worker);
	     i < all->n && jsl_order_key(all, i) == worker; i++) {
		const Store__DiskReport *report = jsl_order_at(all, i);

		if (report->disk == disk)
			return report;
	}
	return NULL;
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
	for (size_t i = 0; i < s->session.nodes.disks.n; i++) {
		const Store__DiskReport *report =
			jsl_order_at(&s->session.nodes.disks, i);

		if (report->disk == disk)
			node_of(s, report->worker)->subscriber.lacks_volumes = true;
	}
}

bool jsl_store__owns(const struct jsl_store_node *n, const Store__Disk *d, uint64_t epoch)
{
	return d != NULL && d->owner == n->node.id && d->boot == n->node.boot &&
	       d->epoch == epoch;
}

/* Neither a former owner nor a copy in a worker's own directory is a duplicate. */
static bool may_report(const struct jsl_store *s, const struct jsl_store_node *n,
		       const Store__DiskReport *report)
{
	const Store__Disk *d = jsl_state_disk(&s->state, report->disk);

	if (!report->has_epoch)
		return d == NULL;
	return n->disk != NULL &&
	       (jsl_store__owns(n, d, report->epoch) || !JSL_RULE(S52_REPORT));
}

static void free_report(struct jsl_store *s, const Store__DiskReport *report)
{
	struct jsl_store_node *n = node_of(s, report->worker);

	if (n->disk == report)
		n->disk = NULL;
	jsl_order_remove(&s->session.nodes.disks, report->worker, report);
	jsl_store_release((void *)report);
}

/* A disk that comes or goes may begin or end a duplicate. */
void jsl_store__drop_disk(struct jsl_store *s, const Store__DiskReport *report)
{
	uint64_t disk = report->disk;

	free_report(s, report);
	jsl_store__disk_changed(s, disk);
}

bool jsl_store__set_disk(struct jsl_store *s, struct jsl_store_node *n,
			 Store__DiskReport *report)
{
	const Store__DiskReport *old =
		report->has_epoch ? report_of(s, n->node.id, report->disk) : n->disk;
	bool is_same = old != NULL && old->disk == report->disk;

	JSL_STORE_SET(report, worker, n->node.id);
	if (!may_report(s, n, report) ||
	    !jsl_store__ok(s,
			   jsl_order_add(&s->session.nodes.disks, n->node.id, report))) {
		jsl_store_release(report);
		return false;
	}
	if (report->n_of > 1)
		qsort(report->of, report->n_of, sizeof(void *), compare_ids);
	if (!report->has_epoch)
		n->disk = report;
	if (is_same) {
		free_report(s, old);
		return false;
	}
	jsl_store__disk_changed(s, report->disk);
	if (old != NULL)
		jsl_store__drop_disk(s, old);
	return old != NULL;
}

const Store__DiskReport *jsl_store__disk_reporter(const struct jsl_store *s,
						  uint64_t disk,
						  const Store__DiskReport *except)
{
	for (size_t i = 0; i < s->session.nodes.disks.n; i++) {
		const Store__DiskReport *report =
			jsl_order_at(&s->session.nodes.disks, i);

		if (report != except && report->disk == disk)
			return report;
	}
	return NULL;
}

const Store__DiskReport *jsl_store__disk_worker(const struct jsl_store *s, uint64_t disk)
{
	const Store__DiskReport *report = jsl_store__disk_reporter(s, disk, NULL);

	if (jsl_store__disk_reporter(s, disk, report) != NULL && JSL_RULE(S49_DUPLICATE))
		return NULL;
	return report;
}

const Store__DiskReport *jsl_store__own_disk(const struct jsl_store *s, uint64_t worker)
{
	const struct jsl_store_node *n = node_of(s, worker);

	return n != NULL ? n->disk : NULL;
}

Store__VolumeUsage *jsl_store__directory(const Store__DiskReport *report, uint64_t id)
{
	const Store__VolumeUsage sought = {.id = id}, *key = &sought;
	Store__VolumeUsage **found;

	if (report == NULL || report->n_of == 0)
		return NULL;
	found = bsearch(&key, report->of, report->n_of, sizeof(void *), compare_ids);
	return found != NULL ? *found : NULL;
}

/* Among duplicates, the worker of the record counts. */
Store__VolumeUsage *jsl_store__volume_usage(const struct jsl_store *s,
					    const Store__Volume *v)
{
	const Store__DiskReport *report = report_of(s, v->worker, v->disk);
	Store__VolumeUsage *u;

	if (report == NULL)
		report = jsl_store__disk_reporter(s, v->disk, NULL);
	u = jsl_store__directory(report, v->id);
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

const Store__DiskReport *jsl_store__lister(const struct jsl_store *s,
					   const Store__Volume *v)
{
	const Store__DiskReport *best = jsl_store__disk_worker(s, v->disk);

	if (best != NULL)
		return best;
	for (size_t i = 0; i < s->session.nodes.disks.n; i++) {
		const Store__DiskReport *r = jsl_order_at(&s->session.nodes.disks, i);

		if (!r->has_epoch && r->has_repository &&
		    (best == NULL || (best->repository == 0 && r->repository != 0)))
			best = r;
	}
	return best;
}

bool jsl_store__awaits_disks(const struct jsl_store *s)
{
	return jsl_store__now(s) <
	       s->session.opened_at + jsl_store__timeout(s, REPORTS_MS);
}

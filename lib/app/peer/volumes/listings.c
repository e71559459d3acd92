/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Lists the snapshots of volumes (V6). The repository has the only list, and this worker
 * need not have the volume. A listing takes no lock, so it waits for no step, but a
 * worker runs only one at a time.
 */

#include "config.h"

#include <errno.h>
#include <stdio.h>

#include "app/peer/volumes/volumes_int.h"
#include "base/cleanup.h"

#define WAITING_MAX 8 /* of one owner */

struct listing {
	struct jsl_list link;
	struct peer_volumes *all;
	uint64_t request_id, id, owner;
	struct jsl_volume_task *task;
	Store__VolumeSnapshot *snapshots[JSL_VOLUME_SNAPSHOTS_MAX];
	struct jsl_retention_entry entries[JSL_VOLUME_SNAPSHOTS_MAX];
	size_t n;
	bool lacks_memory;
};

#define listing_of(it) jsl_container_of(it, struct listing, link)

static void free_listing(struct listing *l)
{
	jsl_list_remove(&l->link);
	jsl_volume_task_free(l->task);
	for (size_t i = 0; i < l->n; i++)
		jsl_store_release(l->snapshots[i]);
	volumes__wake(l->all);
	free(l);
}

static void on_snapshot(void *arg, const struct jsl_volume_snapshot *found)
{
	Store__VolumeSnapshot snapshot;
	struct listing *l = arg;

	l->entries[l->n] = volume__read_tags(found, &snapshot);
	l->snapshots[l->n] = jsl_store_copy(&snapshot.base);
	l->lacks_memory |= l->snapshots[l->n] == NULL;
	l->n += l->snapshots[l->n] != NULL;
}

static void on_end(void *arg, const struct jsl_volume_result *result)
{
	Functions__VolumeReply reply = FUNCTIONS__VOLUME_REPLY__INIT;
	struct listing *l = arg;

	if (l->lacks_memory) {
		reply.code = VOLUME_REPLY(UNAVAILABLE);
		reply.message = (char *)"the worker is out of memory";
	} else if (result->err != 0 && result->err != -ENOENT) {
		reply.code = VOLUME_REPLY(REPOSITORY);
		reply.message = (char *)result->message;
	} else {
		struct peer_volume *v = volumes__find(l->all, l->id, 0);

		if (v != NULL) {
			jsl_planner_compare(&v->planner, volume_now_ms(), l->entries,
					    l->n);
			volumes__wake(v->all);
		}
		reply.snapshots = l->snapshots;
		reply.n_snapshots = l->n;
	}
	volumes__reply(l->all, l->request_id, &reply, NULL);
	free_listing(l);
}

void volumes__start_listing(struct peer_volumes *all)
{
	struct jsl_volume_task_opts opts = {
		.kind = JSL_VOLUME_LIST, .on_snapshot = on_snapshot, .on_end = on_end};
	struct listing *l;
	int r;

	if (jsl_list_empty(&all->listings))
		return;
	opts.arg = l = listing_of(all->listings.next);
	r = l->task == NULL ? volumes__start_restic(all, l->id, &opts, &l->task) : 0;
	if (r < 0)
		on_end(l, &(struct jsl_volume_result){
				  .err = r, .message = volume_repositories_strerror(r)});
}

void volumes__list(struct peer_volumes *all, uint64_t request_id, uint64_t id,
		   uint64_t owner)
{
	struct listing *l;
	size_t n = 0;

	jsl_list_foreach (it, &all->listings)
		n += listing_of(it)->owner == owner;
	l = n < WAITING_MAX ? calloc(1, sizeof(*l)) : NULL;
	if (l == NULL) {
		volumes__refuse(all, request_id, VOLUME_REPLY(UNAVAILABLE),
				"too many lists of snapshots are requested; try again");
		return;
	}
	l->all = all;
	l->request_id = request_id;
	l->id = id;
	l->owner = owner;
	jsl_list_push_back(&all->listings, &l->link);
	volumes__wake(all);
}

void volumes__cancel_listing(struct peer_volumes *all, uint64_t request_id)
{
	jsl_list_foreach_safe (it, &all->listings)
		if (request_id == 0 || listing_of(it)->request_id == request_id)
			free_listing(listing_of(it));
}

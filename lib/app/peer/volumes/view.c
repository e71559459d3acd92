/* SPDX-License-Identifier: BSD-2-Clause */
/* Tells the core of a volume what the catalog and the disk say about that volume. */

#include "config.h"

#include <stdio.h>

#include "app/peer/volumes/volumes_int.h"

static bool equal(const Store__Volume *a, const Store__Volume *b)
{
	jsl_autounref struct jsl_blob *x = jsl_store_pack(&a->base);
	jsl_autounref struct jsl_blob *y = jsl_store_pack(&b->base);

	return x != NULL && y != NULL &&
	       jsl_store_same(jsl_store_bytes(x), jsl_store_bytes(y));
}

/* The disk keeps a copy of the record, so that another store can adopt the volume. */
static void keep_record(struct peer_volume *v, const Store__Volume *record)
{
	Store__Volume *copy;

	if (v->record != NULL && equal(v->record, record))
		return;
	copy = jsl_store_copy(&record->base);
	if (copy == NULL)
		return;
	if (v->record != NULL && v->record->generation != record->generation) {
		if (v->job.kind >= VOLUME_JOB_DEPART)
			volume__cancel_job(v);
		v->move = (struct volume_move){0};
	}
	jsl_store_release(v->record);
	v->record = copy;
	volume__mark_dirty(v);
}

static struct jsl_arbiter_revision newest_revision(const struct peer_volume *v)
{
	const Store__Endpoint *e =
		v->record != NULL ? jsl_catalog_find(v->all->catalog, v->record->name, 0)
				  : NULL;

	if (e == NULL || e->volume == NULL || e->volume->id != v->id)
		return (struct jsl_arbiter_revision){0};
	return (struct jsl_arbiter_revision){e->number, e->revision};
}

const char *volume__explain_halt(const struct peer_volume *v,
				 char ret_text[PEER_VOLUME_TEXT_MAX])
{
	snprintf(ret_text, PEER_VOLUME_TEXT_MAX,
		 "a failed release may have changed the volume, so the service stays "
		 "stopped. Deploy a version that suits the data, or return to the copy "
		 "from before that release: `jsl-client volume %s %s",
		 v->record->name,
		 v->arbiter.view.takes_snapshots
			 ? "snapshots` lists it as the newest one of the kind release"
			 : "export FILE --data replaced` saves it for an import");
	return ret_text;
}

const char *volume__obstacle_to_job(const struct peer_volume *v,
				    const struct volume_job *job)
{
	if (v->damage == 0 &&
	    (job->kind >= VOLUME_JOB_DEPART || (job->is_of_old_copy && v->is_unclaimed)))
		return NULL;
	if (v->obstacle[0] != '\0' && !v->is_full)
		return v->obstacle;
	if (v->arbiter.view.access == JSL_ARBITER_UNKNOWN)
		return "the worker does not have the latest state of the volume; try "
		       "again";
	return NULL;
}

void volume__review_access(struct peer_volume *v, const Store__Volume *record)
{
	bool was_barred = v->obstacle[0] != '\0';
	enum jsl_copy_role role = volume__role_of(v, record);
	struct jsl_arbiter_view view = {.history = v->all->history};

	if (role == JSL_COPY_CURRENT)
		keep_record(v, record);
	v->obstacle[0] = '\0';
	v->is_full = v->is_unclaimed = false;
	view.access =
		volume__access_of(v, record, v->record != NULL ? role : JSL_COPY_UNKNOWN);
	view.takes_snapshots = volume_repositories_are_usable(&v->all->repositories) &&
			       !volume_is_arriving(v);
	view.has_room = v->state.unsaved != 0 &&
			volumes__free_bytes(v->all) / 2 > volume__used_bytes(v);
	view.newest = newest_revision(v);
	jsl_arbiter_set_view(&v->arbiter, &view);
	volume__review_move(v, view.access == JSL_ARBITER_CLOSED && !v->is_unclaimed &&
					       record->move != NULL
				       ? record
				       : NULL);
	if (was_barred && view.access == JSL_ARBITER_OPEN)
		v->all->callbacks->on_reopen(v->all->arg, view.newest.number);
}

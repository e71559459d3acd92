/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Whether a volume may be mounted (V1, V5), and the reason if not. The reasons reach the
 * function's owner and the cluster's health, so each names its remedy.
 */

#include "config.h"

#include <errno.h>
#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include <jsl/err.h>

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

__attribute__((format(printf, 3, 4))) static enum jsl_arbiter_access
bar(struct peer_volume *v, enum jsl_arbiter_access access, const char *fmt, ...)
{
	va_list args;

	va_start(args, fmt);
	vsnprintf(v->obstacle, sizeof(v->obstacle), fmt, args);
	va_end(args);
	return access;
}

/* For a volume whose record is ready and names this worker. */
static enum jsl_arbiter_access access_by_disk(struct peer_volume *v)
{
	uint64_t worker = v->all->owner->self->id;
	uint64_t used = volume__used_bytes(v), limit = volume__limit_bytes(v);

	if (v->damage != 0)
		return bar(
			v, JSL_ARBITER_CLOSED,
			"the files of the volume on worker %" PRIu64 " are %s; put its "
			"directory %016" PRIx64 " back and restart the worker, or move "
			"the rest of it away, restart, and restore a snapshot with "
			"--accept-loss",
			worker, v->damage == -ENOENT ? "incomplete" : "damaged", v->id);
	if (v->writer.err != 0)
		return bar(v, JSL_ARBITER_NO_STARTS,
			   "worker %" PRIu64 " cannot write the state of the volume: %s; "
			   "check the disk of volumes { dir }",
			   worker, jsl_strerror(v->writer.err));
	v->is_full = used > limit;
	if (v->is_full)
		return bar(v, JSL_ARBITER_CLOSED,
			   "the volume is full: it has %" PRIu64
			   " MB, and its size is %" PRIu64
			   " MB; enlarge it with `jsl-client volume %s resize MB`",
			   (used + VOLUME_MB - 1) / VOLUME_MB, limit / VOLUME_MB,
			   v->record->name);
	v->is_full = volumes__disk_is_full(v->all);
	if (v->is_full)
		return bar(v, JSL_ARBITER_NO_STARTS,
			   "the disk of worker %" PRIu64
			   " is full; free some space there",
			   worker);
	return JSL_ARBITER_OPEN;
}

static enum jsl_arbiter_access
access_of(struct peer_volume *v, const Store__Volume *record, enum jsl_copy_role role)
{
	const Store__DiskVolumes *records = jsl_catalog_volumes(v->all->catalog);
	uint64_t worker = v->all->owner->self->id;

	if (records == NULL)
		return JSL_ARBITER_UNKNOWN;
	v->is_unclaimed = role == JSL_COPY_UNKNOWN;
	if (v->is_unclaimed)
		return bar(v, JSL_ARBITER_CLOSED, "%s",
			   record == NULL ? "the cluster has no record of the volume; an "
					    "administrator can adopt or delete it"
					  : "this is an old copy of the volume; an "
					    "administrator can export or delete it");
	v->keeps_repository = role == JSL_COPY_OBSOLETE;
	if ((v->keeps_repository || record->state == STORE__VOLUME__STATE__DELETING) &&
	    !records->has_duplicate)
		return bar(v, JSL_ARBITER_DELETED, "the volume is being deleted");
	if (records->has_duplicate)
		return bar(v, JSL_ARBITER_NO_STARTS,
			   "the workers %" PRIu64 " and %" PRIu64
			   " have copies of the same "
			   "directory of volumes; stop one of them, and remove its copy",
			   worker, records->duplicate);
	if (record->move != NULL)
		return bar(v, JSL_ARBITER_CLOSED, "the volume is being moved");
	if (record->state != STORE__VOLUME__STATE__READY || record->worker != worker)
		return JSL_ARBITER_UNKNOWN;
	return access_by_disk(v);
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

/* A catalog from before the end of a move must not make its target receive again. */
static enum jsl_copy_role role_of(const struct peer_volume *v,
				  const Store__Volume *record)
{
	uint64_t disk = v->all->disk.id;
	enum jsl_copy_role role;

	if (record == NULL)
		return JSL_COPY_UNKNOWN;
	if (v->record == NULL)
		return record->disk == disk ? JSL_COPY_CURRENT : JSL_COPY_UNKNOWN;
	role = jsl_copy_role_of(record, disk, v->record->generation);
	return role == JSL_COPY_TARGET && !volume_is_arriving(v) ? JSL_COPY_UNKNOWN
								 : role;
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
	enum jsl_copy_role role = role_of(v, record);
	struct jsl_arbiter_view view = {.history = v->all->history};

	if (role == JSL_COPY_CURRENT)
		keep_record(v, record);
	v->obstacle[0] = '\0';
	v->is_full = v->is_unclaimed = false;
	view.access = access_of(v, record, v->record != NULL ? role : JSL_COPY_UNKNOWN);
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

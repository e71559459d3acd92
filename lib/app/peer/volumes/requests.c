/* SPDX-License-Identifier: BSD-2-Clause */
/* Turns the requests of gateways into jobs (V4, V6). */

#include "config.h"

#include <stdio.h>

#include "app/peer/volumes/volumes_int.h"
#include "base/cleanup.h"

#define KIND(name) FUNCTIONS__VOLUME_REQUEST__KIND__##name
#define DATA(name) FUNCTIONS__VOLUME_REQUEST__DATA__##name

/* Returns NULL, or why @v has no such @data. */
static const char *find_source(const struct peer_volume *v,
			       Functions__VolumeRequest__Data data,
			       enum jsl_arbiter_role *ret_role)
{
	if (data == DATA(DISCARDED)) {
		*ret_role = JSL_ARBITER_DISCARDED;
		return v->discarded_ms != 0 ? NULL
					    : "no failed release has left data aside";
	}
	if (data == DATA(REPLACED)) {
		*ret_role = JSL_ARBITER_REPLACED;
		return v->replaced_ms != 0 ? NULL
					   : "no import or restore has replaced any data";
	}
	*ret_role = JSL_ARBITER_LIVE;
	return NULL;
}

static enum jsl_volume_compression compression_of(const Functions__VolumeRequest *request)
{
	switch (request->compression) {
	case FUNCTIONS__VOLUME_REQUEST__COMPRESSION__GZIP: return JSL_VOLUME_GZIP;
	case FUNCTIONS__VOLUME_REQUEST__COMPRESSION__ZSTD: return JSL_VOLUME_ZSTD;
	default: return JSL_VOLUME_PLAIN;
	}
}

/* Returns false for a request that this worker does not understand. */
static bool read_job(const Functions__VolumeRequest *query, struct volume_job *job)
{
	job->compression = compression_of(query);
	job->is_periodic = query->if_changed;
	switch (query->kind) {
	case KIND(EXPORT):
		job->kind = VOLUME_JOB_EXPORT;
		job->is_of_old_copy = query->is_old_copy;
		return true;
	case KIND(IMPORT): job->kind = VOLUME_JOB_IMPORT; return true;
	case KIND(SNAPSHOT): job->kind = VOLUME_JOB_SNAPSHOT; return true;
	case KIND(RESTORE):
		if (query->snapshot == NULL || !jsl_is_snapshot_id(query->snapshot))
			return false;
		job->kind = VOLUME_JOB_RESTORE;
		snprintf(job->snapshot, sizeof(job->snapshot), "%s", query->snapshot);
		return true;
	default: return false;
	}
}

/* Returns NULL, or why @v cannot do @job. */
static const char *obstacle_of(const struct peer_volume *v,
			       const Functions__VolumeRequest *query,
			       const struct volume_job *job)
{
	if (v == NULL || v->record == NULL)
		return "the directory of the volume is missing on its worker; if it is "
		       "lost, an administrator can restore a snapshot with --accept-loss";
	if (volume__obstacle_to_job(v, job) != NULL)
		return volume__obstacle_to_job(v, job);
	if (v->record->generation != query->generation ||
	    v->record->owner != query->owner)
		return "the worker does not have the latest state of the volume; try "
		       "again";
	return NULL;
}

static void begin(struct peer_volume *v, const Functions__VolumeRequest *query,
		  struct volume_job job)
{
	const char *lack = find_source(v, query->data, &job.source);

	if (job.kind == VOLUME_JOB_IMPORT && job.archive == NULL) {
		volumes__refuse(v->all, job.request_id, VOLUME_REPLY(BAD_ARCHIVE),
				"the archive is empty");
	} else if (job.kind == VOLUME_JOB_EXPORT && lack != NULL) {
		volumes__refuse(v->all, job.request_id, VOLUME_REPLY(NOT_FOUND), lack);
	} else if (v->job.kind != VOLUME_NO_JOB) {
		volumes__refuse(
			v->all, job.request_id, VOLUME_REPLY(BUSY),
			"another export or import, snapshot or restore of the volume "
			"is running; try again when it has finished");
	} else {
		v->job = job;
		(void)jsl_stream_ref(job.archive);
		volumes__wake(v->all);
	}
}

/* Returns NULL, or why this worker cannot do @query. */
static const char *lack_of(struct peer_volumes *all,
			   const Functions__VolumeRequest *query)
{
	if (query->kind == KIND(EXPORT) || query->kind == KIND(IMPORT))
		return NULL;
	if (!all->repositories.conf->volumes.snapshots)
		return "the worker takes no snapshots, because its jsl.conf has "
		       "volumes { snapshots = no }";
	volume_repositories_find_restic(&all->repositories);
	if (all->repositories.restic == NULL)
		return "snapshots need restic; install that package on the worker";
	return NULL;
}

void peer_volumes_take(struct peer_volumes *all, const struct jsl_node_request *request,
		       struct jsl_bytes query)
{
	jsl_autorelease Functions__VolumeRequest *q =
		jsl_store_unpack(&functions__volume_request__descriptor,
				 (ProtobufCBinaryData){query.len, (uint8_t *)query.data});
	struct volume_job job = {.request_id = request->id, .archive = request->stream};
	struct peer_volume *v = q != NULL ? jsl_order_get(&all->by_id, q->id) : NULL;
	const char *obstacle;

	if (q == NULL || (q->kind != KIND(LIST) && !read_job(q, &job)))
		volumes__refuse(all, request->id, VOLUME_REPLY(UNAVAILABLE),
				"the worker cannot read the request");
	else if ((obstacle = lack_of(all, q)) != NULL)
		volumes__refuse(all, request->id, VOLUME_REPLY(REPOSITORY), obstacle);
	else if (q->kind == KIND(LIST))
		volumes__list(all, request->id, q->id, q->owner);
	else if ((obstacle = obstacle_of(v, q, &job)) != NULL)
		volumes__refuse(all, request->id, VOLUME_REPLY(UNAVAILABLE), obstacle);
	else
		begin(v, q, job);
}

void peer_volumes_cancel(struct peer_volumes *all, uint64_t id)
{
	volumes__cancel_listing(all, id);
	for (size_t i = 0; i < all->by_id.n; i++) {
		struct peer_volume *v = jsl_order_at(&all->by_id, i);

		if (v->job.request_id != id)
			continue;
		v->job.request_id = 0;
		volume__cancel_job(v);
	}
}

/* SPDX-License-Identifier: BSD-2-Clause */
/* The replies to the requests of gateways (V4, V6). */

#include "config.h"

#include <errno.h>
#include <stdio.h>

#include "app/peer/volumes/volumes_int.h"
#include "base/cleanup.h"

void volumes__reply(const struct peer_volumes *all, uint64_t id,
		    const Functions__VolumeReply *reply, struct jsl_stream *archive)
{
	jsl_autounref struct jsl_blob *data = jsl_store_pack(&reply->base);

	if (id != 0)
		(void)jsl_node_reply_stream(all->owner->node, id, data,
					    data != NULL ? archive : NULL);
}

void volumes__refuse(const struct peer_volumes *all, uint64_t id,
		     Functions__VolumeReply__Code code, const char *message)
{
	Functions__VolumeReply reply = FUNCTIONS__VOLUME_REPLY__INIT;

	reply.code = code;
	reply.message = (char *)message;
	volumes__reply(all, id, &reply, NULL);
}

void volume__send_archive(struct peer_volume *v, struct jsl_stream *archive)
{
	const Functions__VolumeReply reply = FUNCTIONS__VOLUME_REPLY__INIT;

	volumes__reply(v->all, v->job.request_id, &reply, archive);
	v->job.request_id = 0;
}

static void report_success(struct peer_volume *v)
{
	Functions__VolumeReply reply = FUNCTIONS__VOLUME_REPLY__INIT;
	Store__VolumeSnapshot snapshot = STORE__VOLUME_SNAPSHOT__INIT, *list = &snapshot;

	JSL_STORE_SET(&reply, bytes, v->task.bytes);
	JSL_STORE_SET(&reply, files, v->task.files);
	if (v->job.kind == VOLUME_JOB_SNAPSHOT) {
		snapshot.id = v->snapshots.last_id;
		snapshot.time = v->snapshots.last_ms;
		reply.snapshots = &list;
		reply.n_snapshots = snapshot.id[0] != '\0';
		JSL_STORE_SET(&reply, is_unchanged, v->task.snapshot[0] == '\0');
	}
	volumes__reply(v->all, v->job.request_id, &reply, NULL);
}

static Functions__VolumeReply__Code code_of(const struct peer_volume *v)
{
	bool ran_restic = v->step.kind >= VOLUME_STEP_RESTORE &&
			  v->task.order.kind != JSL_ARBITER_MIRROR;

	switch (v->task.err) {
	case -EDQUOT: return VOLUME_REPLY(TOO_LARGE);
	case -ENOSPC: return VOLUME_REPLY(NO_SPACE);
	case -EBADMSG:
		return ran_restic ? VOLUME_REPLY(REPOSITORY) : VOLUME_REPLY(BAD_ARCHIVE);
	default: break;
	}
	if (v->task.err == -ENOENT && v->step.kind == VOLUME_STEP_RESTORE)
		return VOLUME_REPLY(NOT_FOUND);
	return ran_restic ? VOLUME_REPLY(REPOSITORY) : VOLUME_REPLY(UNAVAILABLE);
}

static void report_failure(struct peer_volume *v)
{
	char text[2 * PEER_VOLUME_TEXT_MAX];

	if (v->step.ends_job || v->job.kind == VOLUME_JOB_SNAPSHOT)
		snprintf(text, sizeof(text), "%s", v->task.message);
	else
		snprintf(text, sizeof(text),
			 "the data that the last import or restore has replaced would be "
			 "lost, because its snapshot has failed (%s); repair the "
			 "repository, or first save that data with `jsl-client volume %s "
			 "export FILE --data replaced`",
			 v->task.message, v->record->name);
	volumes__refuse(v->all, v->job.request_id, code_of(v), text);
}

void volume__end_job(struct peer_volume *v, bool has_succeeded, const char *obstacle)
{
	if (v->job.kind < VOLUME_JOB_DEPART && has_succeeded)
		report_success(v);
	else if (v->job.kind < VOLUME_JOB_DEPART && obstacle != NULL)
		volumes__refuse(v->all, v->job.request_id, VOLUME_REPLY(UNAVAILABLE),
				obstacle);
	else if (v->job.kind < VOLUME_JOB_DEPART)
		report_failure(v);
	else if (!v->job.is_cancelled)
		volume__end_move(v, has_succeeded      ? NULL
				    : obstacle != NULL ? obstacle
						       : v->task.message);
	jsl_stream_unref(v->job.archive);
	v->job = (struct volume_job){0};
	volumes__wake(v->all);
}

/* SPDX-License-Identifier: BSD-2-Clause */
/* The requests of gateways to export or import a volume, and their replies (V4). */

#include "config.h"

#include <errno.h>
#include <inttypes.h>

#include "app/peer/volumes/volumes_int.h"
#include "base/cleanup.h"
#include "functions.pb-c.h"

#define CODE(name) FUNCTIONS__VOLUME_REPLY__CODE__##name
#define DATA(name) FUNCTIONS__VOLUME_REQUEST__DATA__##name

static void send_reply(const struct peer_volumes *all, uint64_t id,
		       const Functions__VolumeReply *reply, struct jsl_stream *archive)
{
	jsl_autounref struct jsl_blob *data = jsl_store_pack(&reply->base);

	(void)jsl_node_reply_stream(all->owner->node, id, data,
				    data != NULL ? archive : NULL);
}

static void refuse(const struct peer_volumes *all, uint64_t id,
		   Functions__VolumeReply__Code code, const char *message)
{
	Functions__VolumeReply reply = FUNCTIONS__VOLUME_REPLY__INIT;

	reply.code = code;
	reply.message = (char *)message;
	send_reply(all, id, &reply, NULL);
}

/* ---- beginnings ---- */

/* Returns NULL, or why @v cannot be transferred. A full volume can. */
static const char *obstacle_of(const struct peer_volume *v,
			       const Functions__VolumeRequest *request)
{
	if (v == NULL || v->record == NULL ||
	    v->record->generation != request->generation)
		return "the directory of the volume is missing on its worker";
	if (v->obstacle[0] != '\0' && !v->is_full)
		return v->obstacle;
	if (v->arbiter.view.access == JSL_ARBITER_UNKNOWN ||
	    v->record->owner != request->owner)
		return "the worker does not have the latest state of the volume; try "
		       "again";
	return NULL;
}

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
		return v->replaced_ms != 0 ? NULL : "no import has replaced any data";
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

static void begin(struct peer_volume *v, const struct jsl_node_request *request,
		  const Functions__VolumeRequest *query)
{
	bool imports = query->kind == FUNCTIONS__VOLUME_REQUEST__KIND__IMPORT;
	enum jsl_arbiter_role source;
	const char *lack = find_source(v, query->data, &source);

	if (imports && request->stream == NULL) {
		refuse(v->all, request->id, CODE(BAD_ARCHIVE), "the archive is empty");
	} else if (!imports && lack != NULL) {
		refuse(v->all, request->id, CODE(NOT_FOUND), lack);
	} else if (imports ? jsl_arbiter_import(&v->arbiter)
			   : jsl_arbiter_export(&v->arbiter, source)) {
		v->transfer.request_id = request->id;
		v->transfer.archive = jsl_stream_ref(request->stream);
		v->transfer.compression = compression_of(query);
		v->transfer.pause_us = 0;
		volumes__wake(v->all);
	} else {
		refuse(v->all, request->id, CODE(BUSY),
		       "another export or import of the volume is running; try again "
		       "when it has finished");
	}
}

void peer_volumes_take(struct peer_volumes *all, const struct jsl_node_request *request,
		       struct jsl_bytes query)
{
	jsl_autorelease Functions__VolumeRequest *decoded =
		jsl_store_unpack(&functions__volume_request__descriptor,
				 (ProtobufCBinaryData){query.len, (uint8_t *)query.data});
	struct peer_volume *v = NULL;
	const char *obstacle = "the worker cannot read the request";

	if (decoded != NULL &&
	    (decoded->kind == FUNCTIONS__VOLUME_REQUEST__KIND__EXPORT ||
	     decoded->kind == FUNCTIONS__VOLUME_REQUEST__KIND__IMPORT)) {
		v = jsl_order_get(&all->by_id, decoded->id);
		obstacle = obstacle_of(v, decoded);
	}
	if (obstacle != NULL)
		refuse(all, request->id, CODE(UNAVAILABLE), obstacle);
	else
		begin(v, request, decoded);
}

void peer_volumes_cancel(struct peer_volumes *all, uint64_t id)
{
	for (size_t i = 0; i < all->by_id.n; i++) {
		struct peer_volume *v = jsl_order_at(&all->by_id, i);

		if (v->transfer.request_id != id)
			continue;
		v->transfer.request_id = 0;
		jsl_arbiter_abandon_transfer(&v->arbiter);
		volumes__wake(all);
	}
}

/* ---- ends ---- */

void volume__send_archive(struct peer_volume *v, struct jsl_stream *archive)
{
	const Functions__VolumeReply reply = FUNCTIONS__VOLUME_REPLY__INIT;

	send_reply(v->all, v->transfer.request_id, &reply, archive);
	v->transfer.request_id = 0;
}

static Functions__VolumeReply__Code code_of(int err)
{
	switch (err) {
	case -EBADMSG: return CODE(BAD_ARCHIVE);
	case -EDQUOT: return CODE(TOO_LARGE);
	case -ENOSPC: return CODE(NO_SPACE);
	default: return CODE(UNAVAILABLE);
	}
}

void volume__finish_transfer(struct peer_volume *v, const struct jsl_arbiter_action *a)
{
	Functions__VolumeReply reply = FUNCTIONS__VOLUME_REPLY__INIT;
	struct volume_transfer *t = &v->transfer;

	if (a->has_succeeded) {
		JSL_STORE_SET(&reply, bytes, v->task.bytes);
		JSL_STORE_SET(&reply, files, v->task.files);
	} else if (v->arbiter.view.access == JSL_ARBITER_DELETED) {
		reply.code = CODE(UNAVAILABLE);
		reply.message = v->obstacle;
	} else {
		reply.code = code_of(v->task.err);
		reply.message = v->task.message;
	}
	if (a->has_succeeded && a->operation == JSL_ARBITER_IMPORT) {
		volume__note(v, "an import has replaced the data of the volume");
		v->all->callbacks->on_reopen(v->all->arg, v->arbiter.view.newest.number);
	}
	if (t->request_id != 0)
		send_reply(v->all, t->request_id, &reply, NULL);
	jsl_stream_unref(t->archive);
	*t = (struct volume_transfer){0};
}

/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_STORE_OBJECTS_SNAPSHOT_H
#define JSL_STORE_OBJECTS_SNAPSHOT_H

/*
 * The framing of a snapshot: a sequence of pieces, each preceded by its length.
 * proto/store.proto lists the pieces.
 *
 * S16. Requests, results, and jobs that do not run are immutable blobs. A snapshot takes
 * references to them in one step. It copies the bytes later, while the state goes on.
 */

#include "app/store/model/codec.h"
#include "app/store/model/order.h"

/* ---- writing ---- */

/* A snapshot that is being written. */
struct jsl_state_snapshot {
	struct jsl_order pieces; /* references to blobs */
	size_t next;		 /* the piece that is being written */
	size_t offset; /* the bytes of it that are written, including its length */
	size_t written, size;
};

/* These three return false without memory. A NULL @piece is empty. */
bool jsl_snapshot_put(struct jsl_state_snapshot *s, struct jsl_blob *piece);
bool jsl_snapshot_put_message(struct jsl_state_snapshot *s, const ProtobufCMessage *m);
/** Fills in the first piece, which was put as NULL. */
bool jsl_snapshot_set_head(struct jsl_state_snapshot *s, const Store__Snapshot *head);

/** Writes the next @max bytes to @to, or the rest. Returns their number. */
size_t jsl_state_snapshot_write(struct jsl_state_snapshot *s, uint8_t *to, size_t max);
void jsl_state_snapshot_deinit(struct jsl_state_snapshot *s);

/* ---- reading ---- */

/** Takes the next piece (borrowed) from @rest. Returns false if it is incomplete. */
bool jsl_snapshot_take(ProtobufCBinaryData *rest, ProtobufCBinaryData *ret_piece);
/**
 * Returns the next message (given), or NULL. With @ret_request, also takes the piece
 * after it.
 */
void *jsl_snapshot_take_message(ProtobufCBinaryData *rest,
				const ProtobufCMessageDescriptor *type,
				ProtobufCBinaryData *ret_request);
/** Frees the invalid @message, which may be NULL, and returns JSL_E_CORRUPT. */
int jsl_snapshot_reject(void *message);
/** True if the piece @packed can be unpacked as a Request. */
bool jsl_snapshot_is_request(const struct jsl_blob *packed);

#endif

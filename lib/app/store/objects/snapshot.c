/* SPDX-License-Identifier: BSD-2-Clause */
/* The framing of a snapshot; see snapshot.h. */

#include <string.h>

#include <jsl/err.h>

#include "app/store/objects/snapshot.h"
#include "base/util.h"

#define LENGTH_LEN 4

/* ---- writing ---- */

bool jsl_snapshot_put(struct jsl_state_snapshot *s, struct jsl_blob *piece)
{
	if (jsl_order_push(&s->pieces, 0, piece) < 0)
		return false;
	jsl_blob_ref(piece);
	s->size += LENGTH_LEN + jsl_blob_len(piece);
	return true;
}

bool jsl_snapshot_put_message(struct jsl_state_snapshot *s, const ProtobufCMessage *m)
{
	jsl_autounref struct jsl_blob *piece = jsl_store_pack(m);

	return piece != NULL && jsl_snapshot_put(s, piece);
}

bool jsl_snapshot_set_head(struct jsl_state_snapshot *s, const Store__Snapshot *head)
{
	struct jsl_blob *piece = jsl_store_pack(&head->base);

	s->pieces.slots[s->pieces.first].item = piece;
	s->size += jsl_blob_len(piece);
	return piece != NULL;
}

/* Writes up to @max bytes of the present piece, after its length. Returns their
 * number. */
static size_t write_piece(struct jsl_state_snapshot *s, uint8_t *to, size_t max)
{
	struct jsl_blob *piece = jsl_order_at(&s->pieces, s->next);
	const uint8_t *data = jsl_blob_data(piece);
	size_t len = jsl_blob_len(piece), left = LENGTH_LEN + len - s->offset;
	size_t n = jsl_min(left, max), i = 0;

	for (; i < n && s->offset + i < LENGTH_LEN; i++)
		to[i] = (uint8_t)(len >> 8 * (s->offset + i));
	if (i < n)
		memcpy(to + i, data + (s->offset + i - LENGTH_LEN), n - i);
	s->offset += n;
	if (n == left) {
		jsl_blob_unref(piece);
		s->next++;
		s->offset = 0;
	}
	return n;
}

size_t jsl_state_snapshot_write(struct jsl_state_snapshot *s, uint8_t *to, size_t max)
{
	size_t n = 0;

	while (n < max && s->next < s->pieces.n)
		n += write_piece(s, to + n, max - n);
	s->written += n;
	return n;
}

void jsl_state_snapshot_deinit(struct jsl_state_snapshot *s)
{
	while (s->next < s->pieces.n)
		jsl_blob_unref(jsl_order_at(&s->pieces, s->next++));
	jsl_order_deinit(&s->pieces);
	*s = (struct jsl_state_snapshot){0};
}

/* ---- reading ---- */

bool jsl_snapshot_take(ProtobufCBinaryData *rest, ProtobufCBinaryData *ret_piece)
{
	size_t len = 0;

	if (rest->len < LENGTH_LEN)
		return false;
	for (int i = 0; i < LENGTH_LEN; i++)
		len |= (size_t)rest->data[i] << 8 * i;
	if (len > rest->len - LENGTH_LEN)
		return false;
	*ret_piece = (ProtobufCBinaryData){len, rest->data + LENGTH_LEN};
	rest->data += LENGTH_LEN + len;
	rest->len -= LENGTH_LEN + len;
	return true;
}

void *jsl_snapshot_take_message(ProtobufCBinaryData *rest,
				const ProtobufCMessageDescriptor *type,
				ProtobufCBinaryData *ret_request)
{
	ProtobufCBinaryData piece;

	if (!jsl_snapshot_take(rest, &piece) ||
	    (ret_request != NULL && !jsl_snapshot_take(rest, ret_request)))
		return NULL;
	return jsl_store_unpack(type, piece);
}

int jsl_snapshot_reject(void *message)
{
	jsl_store_release(message);
	return JSL_E_CORRUPT;
}

bool jsl_snapshot_is_request(const struct jsl_blob *packed)
{
	jsl_autorelease Store__Request *request =
		jsl_store_unpack(&store__request__descriptor, jsl_store_bytes(packed));

	return request != NULL;
}

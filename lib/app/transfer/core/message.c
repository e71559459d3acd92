/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The bytes of the messages; see message.h. Numbers are big-endian, and these are the
 * sizes of the fields:
 *
 *	kind 1, head 1, flags 1, place 1, upload 8, owner 8, offset 8, size 8, sha256 32
 */

#include "config.h"

#include <errno.h>
#include <string.h>

#include "app/transfer/core/message.h"
#include "base/big_endian.h"
#include "base/util.h"

/* The offset of each field. */
enum {
	KIND = 0,
	HEAD = 1,
	FLAGS = 2,
	PLACE = 3,
	UPLOAD = 4,
	OWNER = 12,
	OFFSET = 20,
	SIZE = 28,
	HASH = 36,
};
enum { IS_LAST = 1, HAS_SHA256 = 2, TAKES_RECENT = 4 };

void jsl_transfer_put_head(uint8_t ret_head[JSL_TRANSFER_HEAD],
			   const struct jsl_transfer_message *m)
{
	ret_head[KIND] = (uint8_t)m->kind;
	ret_head[HEAD] = JSL_TRANSFER_HEAD;
	ret_head[FLAGS] = (m->is_last ? IS_LAST : 0) | (m->has_sha256 ? HAS_SHA256 : 0) |
			  (m->takes_recent ? TAKES_RECENT : 0);
	ret_head[PLACE] = m->place;
	jsl_put_be64(ret_head + UPLOAD, m->upload);
	jsl_put_be64(ret_head + OWNER, m->owner);
	jsl_put_be64(ret_head + OFFSET, m->offset);
	jsl_put_be64(ret_head + SIZE, m->size);
	memcpy(ret_head + HASH, m->sha256, JSL_SHA256_LEN);
}

struct jsl_blob *jsl_transfer_encode(const struct jsl_transfer_message *m)
{
	struct jsl_blob *blob = jsl_blob_new(NULL, JSL_TRANSFER_HEAD + m->bytes.len);
	uint8_t *p;

	if (blob == NULL)
		return NULL;
	p = jsl_blob_fill(blob);
	jsl_transfer_put_head(p, m);
	if (m->bytes.len > 0)
		memcpy(p + JSL_TRANSFER_HEAD, m->bytes.data, m->bytes.len);
	return blob;
}

static bool decode(const struct jsl_blob *blob, struct jsl_transfer_message *m)
{
	const uint8_t *p = jsl_blob_data(blob);
	size_t len = jsl_blob_len(blob);

	if (len < JSL_TRANSFER_HEAD || p[HEAD] < JSL_TRANSFER_HEAD || p[HEAD] > len)
		return false;
	*m = (struct jsl_transfer_message){
		.kind = p[KIND],
		.is_last = (p[FLAGS] & IS_LAST) != 0,
		.has_sha256 = (p[FLAGS] & HAS_SHA256) != 0,
		.takes_recent = (p[FLAGS] & TAKES_RECENT) != 0,
		.place = p[PLACE],
		.upload = jsl_get_be64(p + UPLOAD),
		.owner = jsl_get_be64(p + OWNER),
		.offset = jsl_get_be64(p + OFFSET),
		.size = jsl_get_be64(p + SIZE),
		.bytes = {p + p[HEAD], len - p[HEAD]},
	};
	memcpy(m->sha256, p + HASH, JSL_SHA256_LEN);
	if (m->bytes.len > JSL_TRANSFER_PART_BYTES || m->offset > JSL_TRANSFER_SIZE_MAX)
		return false;
	return m->size <= JSL_TRANSFER_SIZE_MAX ||
	       (m->size == JSL_TRANSFER_SIZE_UNKNOWN && m->kind == JSL_TRANSFER_UPLOAD);
}

int jsl_transfer_decode_request(const struct jsl_blob *blob,
				struct jsl_transfer_message *ret_m)
{
	struct jsl_transfer_message m;

	if (!decode(blob, &m) || m.kind < JSL_TRANSFER_UPLOAD ||
	    m.kind > JSL_TRANSFER_CHECK ||
	    (m.kind == JSL_TRANSFER_READ && m.offset >= m.size))
		return -EBADMSG;
	*ret_m = m;
	return 0;
}

void jsl_transfer_decode_reply(const struct jsl_blob *blob,
			       struct jsl_transfer_message *ret_m)
{
	static const char why[] = "its reply is malformed";

	if (!decode(blob, ret_m))
		*ret_m = (struct jsl_transfer_message){.bytes = {why, sizeof(why) - 1}};
	if (ret_m->kind < JSL_TRANSFER_OK || ret_m->kind > JSL_TRANSFER_WRONG_HASH)
		*ret_m = (struct jsl_transfer_message){.kind = JSL_TRANSFER_FAILED,
						       .bytes = ret_m->bytes};
}

const char *jsl_transfer_why(const struct jsl_transfer_message *m,
			     char ret_why[JSL_TRANSFER_WHY_MAX])
{
	size_t len = jsl_min(m->bytes.len, JSL_TRANSFER_WHY_MAX - 1);
	const uint8_t *p = m->bytes.data;

	for (size_t i = 0; i < len; i++)
		ret_why[i] = (char)(p[i] >= 0x20 && p[i] < 0x7f ? p[i] : '?');
	ret_why[len] = '\0';
	return ret_why;
}

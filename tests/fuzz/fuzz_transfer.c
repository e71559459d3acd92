/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Decodes the input as a request and as a reply of a transfer. A message that decodes
 * must be within its bounds, and stay the same when it is encoded and decoded again.
 */

#include <string.h>

#include "app/transfer/core/message.h"
#include "fuzz.h"

static void check_same(const struct jsl_transfer_message *a,
		       const struct jsl_transfer_message *b)
{
	MUST(a->kind == b->kind && a->is_last == b->is_last && a->place == b->place);
	MUST(a->upload == b->upload && a->owner == b->owner);
	MUST(a->offset == b->offset && a->size == b->size);
	MUST(a->has_sha256 == b->has_sha256 && a->takes_recent == b->takes_recent);
	MUST(memcmp(a->sha256, b->sha256, JSL_SHA256_LEN) == 0);
	MUST(a->bytes.len == b->bytes.len && a->bytes.len <= JSL_TRANSFER_PART_BYTES);
	MUST(memcmp(a->bytes.data, b->bytes.data, a->bytes.len) == 0);
}

static void check_request(const struct jsl_blob *input)
{
	struct jsl_transfer_message m, again;
	struct jsl_blob *encoded;

	if (jsl_transfer_decode_request(input, &m) < 0)
		return;
	MUST(m.kind >= JSL_TRANSFER_UPLOAD && m.kind <= JSL_TRANSFER_CHECK);
	MUST(m.kind != JSL_TRANSFER_READ ||
	     (m.offset < m.size && m.size <= JSL_TRANSFER_SIZE_MAX));
	encoded = jsl_transfer_encode(&m);
	MUST(jsl_transfer_decode_request(encoded, &again) == 0);
	check_same(&m, &again);
	jsl_blob_unref(encoded);
}

static void check_reply(const struct jsl_blob *input)
{
	struct jsl_transfer_message m, again;
	char why[JSL_TRANSFER_WHY_MAX];
	struct jsl_blob *encoded;

	jsl_transfer_decode_reply(input, &m);
	MUST(m.kind >= JSL_TRANSFER_OK && m.kind <= JSL_TRANSFER_WRONG_HASH);
	MUST(m.size <= JSL_TRANSFER_SIZE_MAX);
	for (const char *c = jsl_transfer_why(&m, why); *c != '\0'; c++)
		MUST(*c >= ' ' && *c <= '~');
	encoded = jsl_transfer_encode(&m);
	jsl_transfer_decode_reply(encoded, &again);
	check_same(&m, &again);
	jsl_blob_unref(encoded);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	struct jsl_blob *input = jsl_blob_new(data, size);

	check_request(input);
	check_reply(input);
	jsl_blob_unref(input);
	return 0;
}

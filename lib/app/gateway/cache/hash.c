/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Hashes of requests; see hash.h. A request is hashed in its packed form, so a new field
 * is part of the hash without a change here.
 */

#include "config.h"

#include <string.h>

#include "app/gateway/cache/hash.h"

/* protobuf-c packs a message into this buffer, which keeps only the digest. */
struct digest {
	ProtobufCBuffer buffer;
	EVP_MD_CTX *ctx;
	bool ok;
};

static void append(ProtobufCBuffer *buffer, size_t len, const uint8_t *data)
{
	struct digest *d = (struct digest *)buffer;

	d->ok = d->ok && EVP_DigestUpdate(d->ctx, data, len);
}

/* Each part has its length before it, so that no two lists of parts look the same. */
static void add(struct digest *d, const void *data, size_t len)
{
	append(&d->buffer, sizeof(len), (const uint8_t *)&len);
	append(&d->buffer, len, data);
}

static void add_message(struct digest *d, const ProtobufCMessage *m)
{
	size_t len = protobuf_c_message_get_packed_size(m);

	append(&d->buffer, sizeof(len), (const uint8_t *)&len);
	protobuf_c_message_pack_to_buffer(m, &d->buffer);
}

static struct digest begin(EVP_MD_CTX *ctx, const char *kind, const Store__ApiKey *client)
{
	static const Store__Limits none = STORE__LIMITS__INIT;
	/* Looking up the algorithm is slow, so the context keeps it. */
	const EVP_MD *md = EVP_MD_CTX_get0_md(ctx) == NULL ? EVP_sha256() : NULL;
	struct digest d = {{append}, ctx, EVP_DigestInit_ex(ctx, md, NULL)};

	add(&d, kind, strlen(kind));
	if (client == NULL)
		return d;
	/* After a restore, the number of a key may belong to another client. */
	add(&d, &client->number, sizeof(client->number));
	add(&d, client->hash.data, client->hash.len);
	add_message(&d, client->limits != NULL ? &client->limits->base : &none.base);
	return d;
}

bool jsl_hash_request(EVP_MD_CTX *ctx, const Store__ApiKey *client, const char *kind,
		      const Store__Request *request, struct jsl_cache_key *ret_hash)
{
	struct digest d = begin(ctx, kind, client);

	add_message(&d, &request->base);
	return d.ok && EVP_DigestFinal_ex(ctx, ret_hash->bytes, NULL);
}

bool jsl_hash_idempotency_key(EVP_MD_CTX *ctx, const Store__ApiKey *client,
			      const char *value, struct jsl_cache_key *ret_hash)
{
	struct digest d = begin(ctx, "Idempotency-Key", client);

	add(&d, value, strlen(value));
	return d.ok && EVP_DigestFinal_ex(ctx, ret_hash->bytes, NULL);
}

bool jsl_hash_call(EVP_MD_CTX *ctx, uint64_t client, struct jsl_key function,
		   const char *const *texts, struct jsl_cache_key *ret_hash)
{
	struct digest d = begin(ctx, "streamed call", NULL);

	add(&d, &client, sizeof(client));
	add(&d, &function, sizeof(function));
	for (; *texts != NULL; texts++)
		add(&d, *texts, strlen(*texts));
	return d.ok && EVP_DigestFinal_ex(ctx, ret_hash->bytes, NULL);
}

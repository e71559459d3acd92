/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * A record is compressed with LZ4, padded to whole pages, and encrypted with AES-256-GCM.
 * Each image has its own key, so the record's offset and generation can be the nonce,
 * which also ties the record to its position. Only authenticated bytes reach the
 * decompressor.
 */

#include "config.h"

#include "pager.h"

#include <assert.h>
#include <errno.h>
#include <lz4.h>
#include <openssl/evp.h>
#include <string.h>

enum {
	DATA_MAX = sizeof(struct pager_index),
	COMPRESSED_MAX = LZ4_COMPRESSBOUND(DATA_MAX),
	NONCE_BYTES = 12
};

_Static_assert(sizeof(struct pager_chunk) <= DATA_MAX, "a chunk is one record");

void pager_codec_init(struct pager_codec *codec, const uint8_t *key)
{
	*codec = (struct pager_codec){.key = key};
	codec->record = pager_allocate(COMPRESSED_MAX + PAGER_PAGE);
}

size_t pager_record_size(const struct jsl_pager_extent *extent)
{
	assert(extent->length <= COMPRESSED_MAX);
	return (size_t)(extent->length + PAGER_PAGE - 1) / PAGER_PAGE * PAGER_PAGE;
}

/** Encrypt or decrypt the record in place. Returns the context (given) for the tag. */
static EVP_CIPHER_CTX *run_cipher(struct pager_codec *codec,
				  const struct jsl_pager_extent *extent, bool encrypt)
{
	EVP_CIPHER_CTX *ctx = EVP_CIPHER_CTX_new();
	uint8_t nonce[NONCE_BYTES];
	int size = (int)pager_record_size(extent), n;

	memcpy(nonce, &extent->offset, sizeof(extent->offset));
	memcpy(nonce + sizeof(extent->offset), &extent->generation,
	       sizeof(extent->generation));
	if (ctx == NULL ||
	    EVP_CipherInit_ex(ctx, EVP_aes_256_gcm(), NULL, codec->key, nonce, encrypt) !=
		    1 ||
	    EVP_CipherUpdate(ctx, codec->record, &n, codec->record, size) != 1)
		pager_fail(-EIO, "libcrypto cannot use AES-256-GCM");
	return ctx;
}

struct jsl_pager_extent pager_encode(struct pager_codec *codec, uint64_t offset,
				     const void *data, size_t size)
{
	int n = LZ4_compress_default(data, (char *)codec->record, (int)size,
				     COMPRESSED_MAX);
	struct jsl_pager_extent extent = {
		.offset = offset, .length = (uint32_t)n, .generation = codec->generation};
	EVP_CIPHER_CTX *ctx;

	assert(size <= DATA_MAX && n > 0);
	memset(codec->record + n, 0, pager_record_size(&extent) - (size_t)n);
	ctx = run_cipher(codec, &extent, true);
	if (EVP_CipherFinal_ex(ctx, codec->record, &n) != 1 ||
	    EVP_CIPHER_CTX_ctrl(ctx, EVP_CTRL_GCM_GET_TAG, sizeof(extent.tag),
				extent.tag) != 1)
		pager_fail(-EIO, "libcrypto cannot encrypt the image");
	EVP_CIPHER_CTX_free(ctx);
	return extent;
}

void pager_decode(struct pager_codec *codec, const struct jsl_pager_extent *extent,
		  void *ret_data, size_t size)
{
	EVP_CIPHER_CTX *ctx = run_cipher(codec, extent, false);
	int n;

	if (EVP_CIPHER_CTX_ctrl(ctx, EVP_CTRL_GCM_SET_TAG, sizeof(extent->tag),
				(void *)extent->tag) != 1 ||
	    EVP_CipherFinal_ex(ctx, codec->record, &n) != 1 ||
	    LZ4_decompress_safe((char *)codec->record, ret_data, (int)extent->length,
				(int)size) <= 0)
		pager_fail(-EBADMSG, "the image is damaged");
	EVP_CIPHER_CTX_free(ctx);
}

/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Finds the pages that have not changed since the base of an image was written. A digest
 * is a GMAC, which is many times faster than compression. Its key and the digests stay
 * secret, so no function can produce a collision, and the nonce can be constant.
 *
 * The kernel's soft-dirty bits would save the reading, but not every kernel has them.
 */

#include "config.h"

#include "pager.h"

#include <errno.h>
#include <openssl/evp.h>
#include <string.h>

void pager_base_init(struct pager_base *b, struct pager_index *index,
		     struct pager_codec *codec)
{
	*b = (struct pager_base){
		.index = index, .codec = codec, .mac = EVP_CIPHER_CTX_new()};
	if (b->mac == NULL || EVP_EncryptInit_ex(b->mac, EVP_aes_256_gcm(), NULL,
						 index->digest_key, NULL) != 1)
		pager_fail(-EIO, "libcrypto cannot use AES-256-GCM");
	index->n_chunks = index->base.chunks;
	for (size_t i = 0; i < index->n_chunks; i++)
		memset(index->entries[i].is_current, 0,
		       sizeof(index->entries[i].is_current));
}

void pager_base_deinit(struct pager_base *b)
{
	EVP_CIPHER_CTX_free(b->mac);
}

static void digest_page(struct pager_base *b, const uint8_t *page, uint8_t *ret_digest)
{
	static const uint8_t nonce[EVP_MAX_IV_LENGTH];
	int n;

	if (EVP_EncryptInit_ex(b->mac, NULL, NULL, NULL, nonce) != 1 ||
	    EVP_EncryptUpdate(b->mac, NULL, &n, page, PAGER_PAGE) != 1 ||
	    EVP_EncryptFinal_ex(b->mac, ret_digest, &n) != 1 ||
	    EVP_CIPHER_CTX_ctrl(b->mac, EVP_CTRL_GCM_GET_TAG, PAGER_DIGEST_BYTES,
				ret_digest) != 1)
		pager_fail(-EIO, "libcrypto cannot compute the digest of a page");
}

void pager_base_digest(struct pager_base *b, const struct pager_chunk *chunk,
		       struct pager_digests *ret_digests)
{
	*ret_digests = (struct pager_digests){.n_pages = chunk->n_pages};
	for (size_t i = 0; i < chunk->n_pages; i++) {
		ret_digests->addresses[i] = chunk->addresses[i];
		digest_page(b, chunk->pages[i], ret_digests->digests[i]);
	}
}

/** Returns false after the last chunk. */
static bool load_next_digests(struct pager_base *b)
{
	if (b->next_chunk == b->index->base.chunks)
		return false;
	pager_load(b->codec, &b->index->entries[b->next_chunk++].digests, &b->digests,
		   sizeof(b->digests));
	b->page = 0;
	return true;
}

/** Skip the pages below @address. Returns true if the next page is at @address. */
static bool seek(struct pager_base *b, uint64_t address)
{
	for (; b->page < b->digests.n_pages || load_next_digests(b); b->page++)
		if (b->digests.addresses[b->page] >= address)
			return b->digests.addresses[b->page] == address;
	return false;
}

bool pager_base_reuse(struct pager_base *b, uint64_t address, const uint8_t *page)
{
	uint8_t digest[PAGER_DIGEST_BYTES];

	if (!seek(b, address))
		return false;
	digest_page(b, page, digest);
	if (memcmp(digest, b->digests.digests[b->page], sizeof(digest)) != 0)
		return false;
	b->index->entries[b->next_chunk - 1].is_current[b->page] = true;
	return true;
}

/* SPDX-License-Identifier: BSD-2-Clause */
/* Hashes the bytes of a file as they are written, or by reading it. */

#include "config.h"

#include <errno.h>
#include <unistd.h>

#include "app/disk/disk_int.h"

#define READ_BYTES (64u << 10)
#define TURN_BYTES (4u << 20) /* that a thread hashes before it serves other lanes */

static bool no_memory(struct jsl_disk__error *e)
{
	errno = ENOMEM;
	return jsl_disk__fail(e, "hash a file in");
}

static bool begin(struct jsl_disk__hash *h)
{
	if (h->ctx != NULL)
		return true;
	h->ctx = EVP_MD_CTX_new();
	return h->ctx != NULL && EVP_DigestInit_ex(h->ctx, EVP_sha256(), NULL) == 1;
}

bool jsl_disk__hash_add(struct jsl_disk__hash *h, const void *data, size_t len,
			struct jsl_disk__error *e)
{
	if (!begin(h) || EVP_DigestUpdate(h->ctx, data, len) != 1)
		return no_memory(e);
	h->size += len;
	return true;
}

bool jsl_disk__hash_end(struct jsl_disk__hash *h, struct jsl_disk_file *ret_file,
			struct jsl_disk__error *e)
{
	if (!begin(h) || EVP_DigestFinal_ex(h->ctx, ret_file->sha256, NULL) != 1)
		return no_memory(e);
	ret_file->size = h->size;
	return true;
}

/* With these errors a file system says that it has lost the bytes. */
static bool fail_to_read(struct jsl_disk__error *e)
{
	if (errno == EIO || errno == ENODATA || errno == EUCLEAN)
		return jsl_disk__mismatch(e);
	return jsl_disk__fail(e, "read a file in");
}

bool jsl_disk__hash_more(struct jsl_disk__hash *h, int fd, struct jsl_disk__error *e)
{
	uint8_t bytes[READ_BYTES];

	for (uint64_t end = h->size + TURN_BYTES; h->size < end;) {
		ssize_t n = pread(fd, bytes, sizeof(bytes), (off_t)h->size);

		if (n < 0)
			return fail_to_read(e);
		if (n == 0 || !jsl_disk__hash_add(h, bytes, (size_t)n, e))
			return false;
	}
	return true;
}

void jsl_disk__hash_deinit(struct jsl_disk__hash *h)
{
	EVP_MD_CTX_free(h->ctx);
	h->ctx = NULL;
}

/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The upload of one file; see upload.h. The request names the hash, so the gateway
 * refuses a file that has changed since it was hashed. Repeating an upload is harmless.
 */

#include "config.h"

#include <errno.h>
#include <openssl/evp.h>
#include <string.h>

#include "app/client/api/request.h"
#include "app/client/api/upload.h"
#include "app/client/base/print.h"
#include "base/cleanup.h"
#include "base/util.h"

#define PIECE_BYTES (256u << 10)
#define MIB	    1048576.0

struct progress {
	char *name;
	uint64_t size;
	int percent; /* on the screen; -1: nothing */
};

/* Returns 0 or -errno. */
static int hash_into(EVP_MD_CTX *hash, struct client_range range)
{
	jsl_autofree char *piece = client_alloc(PIECE_BYTES);

	for (uint64_t done = 0; done < range.size;) {
		ssize_t n = client_range_read(range, done, piece, PIECE_BYTES);

		if (n < 0)
			return (int)n;
		if (EVP_DigestUpdate(hash, piece, (size_t)n) != 1)
			return -EIO;
		done += (uint64_t)n;
	}
	return 0;
}

static int hash_of(const struct client_upload *upload, char *ret_sha256)
{
	uint8_t sum[CLIENT_SHA256_DIGITS / 2];
	EVP_MD_CTX *hash = EVP_MD_CTX_new();
	int err = -ENOMEM;

	if (hash != NULL && EVP_DigestInit_ex(hash, EVP_sha256(), NULL) == 1)
		err = hash_into(hash, upload->range);
	if (err == 0 && EVP_DigestFinal_ex(hash, sum, NULL) != 1)
		err = -EIO;
	EVP_MD_CTX_free(hash);
	if (err != 0) {
		client_complain("%s: %s", upload->name, client_range_error(err));
		return CLIENT_EXIT_USAGE;
	}
	jsl_hex(sum, sizeof(sum), ret_sha256);
	return 0;
}

/* The line is erased at the end of each attempt, before any message. */
static void show_progress(void *arg, uint64_t sent, bool has_ended)
{
	struct progress *p = arg;
	int percent = has_ended ? -1 : (int)(100 * sent / jsl_max(p->size, 1));

	if (percent == p->percent)
		return;
	p->percent = percent;
	fputs("\r\033[K", stderr);
	if (!has_ended)
		fprintf(stderr, "uploading %s: %d %% of %.1f MiB", p->name, percent,
			(double)p->size / MIB);
}

/* Any other answer than 200 leads to the upload, whose errors have a text. */
static bool is_there(const struct client *c, const char *sha256)
{
	client_autoreply struct client_reply reply = {0};
	jsl_autofree char *path = client_format("/files/%s", sha256);
	const struct client_request req = {.method = "HEAD", .path = path};

	return client_fetch(c, &req, &reply) == 0 && reply.status == 200;
}

static int post(const struct client *c, const struct client_upload *upload,
		const char *sha256)
{
	client_autoreply struct client_reply reply = {0};
	jsl_autofree char *path = client_format("/files?sha256=%s", sha256);
	jsl_autofree char *name = client_inline(basename(upload->name));
	struct progress progress = {name, upload->range.size, -1};
	struct client_retry retry = {.start_ms = upload->start_ms};
	const struct client_request req = {
		.path = path,
		.content_type = "application/octet-stream",
		.range = &upload->range,
		.progress = isatty(STDERR_FILENO) ? show_progress : NULL,
		.arg = &progress,
		.stream = true,
	};

	client_send(c, req, NULL, &retry, &reply);
	if (reply.status == 201)
		return 0;
	return client_problem_since(c, &reply, upload->name,
				    "0.3, which takes jars and large files");
}

int client_upload(const struct client *c, const struct client_upload *upload,
		  char ret_sha256[CLIENT_SHA256_DIGITS + 1])
{
	if (hash_of(upload, ret_sha256) != 0)
		return CLIENT_EXIT_USAGE;
	if (!upload->is_gone && is_there(c, ret_sha256))
		return 0;
	return post(c, upload, ret_sha256);
}

/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * A file of the web page in its two encodings; see asset.h. It is compressed once, so a
 * request costs neither a copy nor a compression.
 */

#include "config.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <openssl/sha.h>
#define ZLIB_CONST
#include <zlib.h>

#include "app/gateway/web/asset.h"
#include "base/cleanup.h"
#include "base/util.h"

#define GZIP_WINDOW_BITS (MAX_WBITS + 16) /* the 16 asks zlib for the format of gzip */
#define MEMORY_LEVEL	 8		  /* zlib's default */
#define TAG_BYTES	 16		  /* of the hash */

struct encoded {
	struct jsl_blob *body;
	char etag[2 * TAG_BYTES + sizeof("\"\"")];
};

struct jsl_asset {
	const char *type;
	struct encoded plain, gzip;
};

/* Returns the compressed @content (given), or NULL without memory. */
static struct jsl_blob *gzip(struct jsl_bytes content)
{
	z_stream z = {.next_in = content.data, .avail_in = (uInt)content.len};
	jsl_autofree Bytef *out = NULL;
	struct jsl_blob *blob = NULL;

	if (deflateInit2(&z, Z_DEFAULT_COMPRESSION, Z_DEFLATED, GZIP_WINDOW_BITS,
			 MEMORY_LEVEL, Z_DEFAULT_STRATEGY) != Z_OK)
		return NULL;
	z.avail_out = (uInt)deflateBound(&z, content.len);
	z.next_out = out = malloc(z.avail_out);
	if (out != NULL && deflate(&z, Z_FINISH) == Z_STREAM_END)
		blob = jsl_blob_new(out, z.total_out);
	deflateEnd(&z);
	return blob;
}

/* Takes @body, which may be NULL. Returns false without memory. */
static bool encoded_init(struct encoded *e, struct jsl_blob *body)
{
	uint8_t hash[SHA256_DIGEST_LENGTH];
	char digits[2 * TAG_BYTES + 1];

	e->body = body;
	if (body == NULL || SHA256(jsl_blob_data(body), jsl_blob_len(body), hash) == NULL)
		return false;
	jsl_hex(hash, TAG_BYTES, digits);
	snprintf(e->etag, sizeof(e->etag), "\"%s\"", digits);
	return true;
}

struct jsl_asset *jsl_asset_new(const char *type, struct jsl_bytes content)
{
	struct jsl_asset *a = calloc(1, sizeof(*a));

	if (a == NULL)
		return NULL;
	a->type = type;
	if (!encoded_init(&a->plain, jsl_blob_new(content.data, content.len)) ||
	    !encoded_init(&a->gzip, gzip(content))) {
		jsl_asset_free(a);
		return NULL;
	}
	return a;
}

void jsl_asset_free(struct jsl_asset *a)
{
	if (a == NULL)
		return;
	jsl_blob_unref(a->plain.body);
	jsl_blob_unref(a->gzip.body);
	free(a);
}

/* The tag has its quotes, so the search also finds it in a list and after "W/". */
static bool client_has(const struct jsl_http_req *req, const char *etag)
{
	const char *tags = jsl_http_header(req, "If-None-Match");

	return tags != NULL && (strcmp(tags, "*") == 0 || strstr(tags, etag) != NULL);
}

void jsl_asset_send(const struct jsl_asset *a, struct jsl_http_req *req)
{
	bool compressed = jsl_http_wants_gzip(req);
	const struct encoded *e = compressed ? &a->gzip : &a->plain;

	jsl_http_set(req, "Vary", "Accept-Encoding");
	jsl_http_set(req, "ETag", e->etag);
	if (client_has(req, e->etag)) {
		jsl_http_reply(req, 304, NULL, "", 0);
		return;
	}
	if (compressed)
		jsl_http_set(req, "Content-Encoding", "gzip");
	jsl_http_reply_blob(req, 200, a->type, e->body);
}

/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * POST /files, and GET and HEAD /files/SHA256. The leader decides whose a file is, and
 * gives one answer for another client's file and for a missing one.
 */

#include "config.h"

#include <openssl/crypto.h>
#include <stdio.h>
#include <string.h>

#include "app/gateway/files/download.h"
#include "app/gateway/files/files.h"
#include "app/gateway/files/upload.h"
#include "base/util.h"

#define NAME_LEN (2 * JSL_SHA256_LEN)

/* The hash that a request announces for its body, perhaps in several ways. */
struct announced {
	bool is_set;
	uint8_t sha256[JSL_SHA256_LEN];
};

static bool read_name(const char *text, uint8_t ret_sha256[JSL_SHA256_LEN])
{
	return strlen(text) == NAME_LEN &&
	       OPENSSL_hexstr2buf_ex(ret_sha256, JSL_SHA256_LEN, NULL, text, '\0') == 1;
}

static bool announce(struct jsl_reader *r, struct announced *a, const void *sha256)
{
	if (a->is_set && memcmp(a->sha256, sha256, JSL_SHA256_LEN) != 0)
		return jsl_reader_refuse(r, 400,
					 "the request announces two different hashes");
	a->is_set = true;
	memcpy(a->sha256, sha256, JSL_SHA256_LEN);
	return true;
}

static bool read_query(struct jsl_reader *r, const char *query, struct announced *a)
{
	static const char name[] = "sha256=";
	uint8_t sha256[JSL_SHA256_LEN];

	if (*query == '\0')
		return true;
	if (strncmp(query, name, strlen(name)) != 0 ||
	    !read_name(query + strlen(name), sha256))
		return jsl_reader_refuse(
			r, 400,
			"the only parameter is sha256, with 64 hexadecimal digits");
	return announce(r, a, sha256);
}

/* RFC 9530, which lets a server ignore other algorithms. */
static bool read_digest(struct jsl_exchange *x, struct jsl_reader *r, const char *header,
			struct announced *a)
{
	static const char name[] = "sha-256=:";
	const char *value = jsl_http_header(x->req, header);
	const char *start = value != NULL ? strstr(value, name) : NULL;
	struct jsl_bytes digest;

	if (start == NULL)
		return true;
	start += strlen(name);
	digest = (struct jsl_bytes){start, strcspn(start, ":")};
	snprintf(r->path, sizeof(r->path), "%s: sha-256", header);
	if (!jsl_reader_base64(r, &digest))
		return false;
	if (digest.len != JSL_SHA256_LEN)
		return jsl_reader_refuse(r, 400, "%s must have 32 bytes", r->path);
	return announce(r, a, digest.data);
}

static void on_stored(struct jsl_exchange *x, struct jsl_reader *r)
{
	const struct jsl_uploaded_file *file = jsl_upload_result(x);
	char name[NAME_LEN + 1], location[sizeof(name) + sizeof("/files/")];

	(void)r;
	jsl_hex(file->sha256, JSL_SHA256_LEN, name);
	snprintf(location, sizeof(location), "/files/%s", name);
	jsl_http_set(x->req, "Location", location);
	jsl_exchange_respond(
		x, 201,
		json_pack("{s:s,s:I}", "sha256", name, "size", (json_int_t)file->size));
}

void jsl_api_upload(struct jsl_exchange *x, struct jsl_reader *r)
{
	struct announced a = {0};
	struct jsl_bytes no_body;

	if (jsl_exchange_body(x, r, &no_body) &&
	    read_query(r, jsl_http_query(x->req), &a) &&
	    read_digest(x, r, "Content-Digest", &a) &&
	    read_digest(x, r, "Repr-Digest", &a))
		jsl_upload_body(x, a.is_set ? a.sha256 : NULL, on_stored);
}

static void on_info(struct jsl_exchange *x, const Store__RpcReply *reply)
{
	uint8_t sha256[JSL_SHA256_LEN];

	(void)read_name(x->name, sha256); /* jsl_api_download() has checked it */
	jsl_download_begin(x, sha256, reply->file->size);
}

/* A leader of 0.2 has no files. */
static void on_refusal(struct jsl_exchange *x, const Store__RpcReply *reply)
{
	if (reply->code == STORE__CODE__UPGRADING)
		jsl_exchange_problem(x, 404, "not_found", "the cluster has no files yet");
	else
		jsl_exchange_refuse(x, reply);
}

void jsl_api_download(struct jsl_exchange *x, struct jsl_reader *r)
{
	Store__RpcRequest q = STORE__RPC_REQUEST__INIT;
	Store__StoredFile file = STORE__STORED_FILE__INIT;
	uint8_t sha256[JSL_SHA256_LEN];

	if (!read_name(x->name, sha256)) {
		jsl_reader_refuse(
			r, 404,
			"the name of a file is its SHA-256, in 64 hexadecimal digits");
		return;
	}
	file.sha256 = (ProtobufCBinaryData){JSL_SHA256_LEN, sha256};
	q.kind = JSL_STORE_RPC(FILE_INFO);
	q.file = &file;
	/* HEAD tells a client whether its requests may name the file. */
	if (strcmp(jsl_http_method_name(x->req), "HEAD") != 0)
		JSL_STORE_SET(&q, collected, true);
	x->on_refusal = on_refusal;
	jsl_exchange_rpc(x, &q, 0, on_info);
}

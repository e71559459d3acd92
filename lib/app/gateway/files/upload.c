/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * An upload of an exchange; see upload.h. The body is read only after the voters have
 * admitted the file, so a client with Expect sends none of a file that they refuse.
 */

#include "config.h"

#include <assert.h>
#include <stdio.h>
#include <string.h>

#include "app/gateway/core/audit.h"
#include "app/gateway/core/auth.h"
#include "app/gateway/files/upload.h"
#include "app/store/model/features.h"
#include "app/transfer/send.h"
#include "base/cleanup.h"
#include "base/util.h"

#define CONFIRM_WAIT_S 60 /* for voters that have to fetch the file first (F1) */
#define ROOM_RETRY_S   60 /* files give up their room slowly (F4) */

/* A finished upload owns nothing, so the next upload can reuse the context. */
struct upload {
	jsl_upload_fn done;
	uint8_t expected[JSL_SHA256_LEN];
	struct jsl_blob *bytes; /* NULL: they are the streamed body */
	uint64_t taken;
	struct jsl_charge charge;
	struct jsl_send *send;
	struct jsl_store_rpc *rpc;     /* the open ADD_FILE, or NULL */
	struct jsl_uploaded_file file; /* after the last byte */
};

static void cancel_upload(struct jsl_exchange *x, void *context)
{
	struct upload *u = context;

	if (u->rpc != NULL) {
		jsl_store_client_forget(x->gateway->store_client, u->rpc);
		jsl_audit_file(x, u->file.sha256, u->file.size, false);
	}
	jsl_send_free(u->send);
	jsl_charge_release(&u->charge);
	jsl_blob_unref(u->bytes);
}

static const struct jsl_context_type upload_context = {
	.size = sizeof(struct upload),
	.cleanup = cancel_upload,
};

static struct upload *upload_of(const struct jsl_exchange *x)
{
	return jsl_exchange_context(x, &upload_context);
}

const struct jsl_uploaded_file *jsl_upload_result(const struct jsl_exchange *x)
{
	return &upload_of(x)->file;
}

static void refuse(struct jsl_exchange *x, Store__Code code, const char *detail)
{
	Store__RpcReply reply = STORE__RPC_REPLY__INIT;

	reply.code = code;
	reply.detail = (char *)detail;
	if (code == STORE__CODE__QUOTA) {
		reply.quota = (char *)"files-mb";
		reply.retry_after_s = ROOM_RETRY_S;
	}
	x->on_refusal(x, &reply);
}

static void refuse_as_empty(struct jsl_exchange *x)
{
	refuse(x, STORE__CODE__BAD_REQUEST,
	       "the file is empty: send its bytes as the body");
}

/* ---- after the last byte ---- */

/* NO_FILE would tell the client to upload a file that it has named. */
static void on_listed(void *arg, const Store__RpcReply *reply)
{
	struct jsl_exchange *x = arg;
	struct upload *u = upload_of(x);

	u->rpc = NULL;
	jsl_blob_unref(jsl_steal(&u->bytes));
	if (reply->code == STORE__CODE__OK || reply->code == STORE__CODE__NO_LEADER)
		jsl_audit_file(x, u->file.sha256, u->file.size,
			       reply->code == STORE__CODE__OK);
	if (reply->code == STORE__CODE__OK)
		jsl_exchange_resume(x, u->done);
	else if (reply->code == STORE__CODE__NO_FILE)
		jsl_exchange_unavailable(x, "no majority of the voters has confirmed the "
					    "file: send it again");
	else
		x->on_refusal(x, reply);
}

static void ask_to_list(struct jsl_exchange *x, const struct jsl_send_end *end)
{
	Store__RpcRequest q = STORE__RPC_REQUEST__INIT;
	Store__StoredFile file = STORE__STORED_FILE__INIT;
	struct upload *u = upload_of(x);

	memcpy(u->file.sha256, end->sha256, JSL_SHA256_LEN);
	u->file.size = end->size;
	jsl_send_free(jsl_steal(&u->send));
	jsl_charge_release(&u->charge);
	file.sha256 = (ProtobufCBinaryData){JSL_SHA256_LEN, u->file.sha256};
	file.size = u->file.size;
	q.kind = JSL_STORE_RPC(ADD_FILE);
	q.file = &file;
	u->rpc = jsl_exchange_send(x, &q, CONFIRM_WAIT_S, on_listed, x);
	if (u->rpc == NULL)
		jsl_exchange_unavailable(x, JSL_GATEWAY__BUSY);
}

static void refuse_hash(struct jsl_exchange *x, const uint8_t *sha256)
{
	char found[2 * JSL_SHA256_LEN + 1], expected[sizeof(found)], detail[256];

	jsl_hex(sha256, JSL_SHA256_LEN, found);
	jsl_hex(upload_of(x)->expected, JSL_SHA256_LEN, expected);
	snprintf(detail, sizeof(detail),
		 "the body has the SHA-256 %s, and the request announces %s: send it "
		 "again",
		 found, expected);
	refuse(x, STORE__CODE__BAD_REQUEST, detail);
}

static void on_sent(void *arg, const struct jsl_send_end *end)
{
	struct jsl_exchange *x = arg;

	switch (end->kind) {
	case JSL_TRANSFER_OK: ask_to_list(x, end); break;
	case JSL_TRANSFER_WRONG_HASH: refuse_hash(x, end->sha256); break;
	case JSL_TRANSFER_TOO_LARGE: refuse(x, STORE__CODE__TOO_LARGE, end->why); break;
	case JSL_TRANSFER_QUOTA: refuse(x, STORE__CODE__QUOTA, end->why); break;
	case JSL_TRANSFER_FULL: refuse(x, STORE__CODE__FULL, end->why); break;
	default: refuse(x, STORE__CODE__NO_LEADER, end->why); break;
	}
}

/* ---- the bytes ---- */

static void on_piece(void *arg, struct jsl_bytes piece)
{
	struct jsl_exchange *x = arg;
	struct upload *u = upload_of(x);

	u->taken += piece.len;
	if (u->taken == 0)
		refuse_as_empty(x);
	else if (piece.len == 0)
		jsl_send_finish(u->send);
	else if (jsl_send_write(u->send, piece))
		jsl_http_read_body(x->req, on_piece);
}

static void write_bytes(struct upload *u)
{
	const char *data = jsl_blob_data(u->bytes);
	size_t len = jsl_blob_len(u->bytes);

	while (u->taken < len) {
		struct jsl_bytes piece = {
			data + u->taken,
			jsl_min(len - u->taken, JSL_TRANSFER_PART_BYTES)};

		u->taken += piece.len;
		if (!jsl_send_write(u->send, piece))
			return;
	}
	jsl_send_finish(u->send);
}

static void on_ready(void *arg)
{
	struct jsl_exchange *x = arg;
	struct upload *u = upload_of(x);

	if (u->bytes != NULL)
		write_bytes(u);
	else
		jsl_http_read_body(x->req, on_piece);
}

/* ---- before the first byte ---- */

/* S17. The leader decides this, but only after the whole upload. */
static bool has_old_voter(struct jsl_gateway *g)
{
	uint64_t voters[JSL_ELECTION_VOTERS_MAX];
	size_t n_voters = jsl_gateway__voters(g, voters), n;
	jsl_autofree struct jsl_node_info *infos =
		jsl_gateway_cluster_members(&g->cluster, &n);

	for (size_t i = 0; i < n; i++)
		for (size_t k = 0; k < n_voters; k++)
			if (infos[i].id == voters[k] &&
			    (infos[i].features & JSL_FEATURE_FILES) == 0)
				return true;
	return false;
}

/* Returns false after a refusal. */
static bool may_begin(struct jsl_exchange *x, uint64_t size, uint64_t memory)
{
	if (size == 0)
		refuse_as_empty(x);
	else if (jsl_http_key(x->req) != NULL && jsl_auth_key(x->gateway, x->req) == NULL)
		refuse(x, STORE__CODE__NO_KEY, "the key is unknown or deleted");
	else if (has_old_voter(x->gateway))
		refuse(x, STORE__CODE__UPGRADING,
		       "files need version 0.3 on all voters: finish the upgrade");
	else
		return jsl_exchange_may_take(x, JSL_RESOURCE_UPLOADS, memory);
	return false;
}

/* @bytes is NULL for the streamed body. */
static void begin(struct jsl_exchange *x, const struct jsl_bytes *bytes,
		  const uint8_t *sha256, jsl_upload_fn done)
{
	const Store__ApiKey *key = jsl_auth_key(x->gateway, x->req);
	struct jsl_send_opts opts = {.net = &x->gateway->net,
				     .n_sends = &x->gateway->n_uploads,
				     .owner = key != NULL ? key->number : 0,
				     .size = bytes != NULL ? bytes->len
							   : jsl_http_body_len(x->req),
				     .sha256 = sha256,
				     .on_ready = on_ready,
				     .on_end = on_sent,
				     .arg = x};
	uint64_t memory = JSL_SEND_BYTES_MAX + (bytes != NULL ? bytes->len : 0);
	struct upload *u;

	if (!may_begin(x, opts.size, memory))
		return;
	u = jsl_exchange_attach(x, &upload_context);
	if (u != NULL)
		*u = (struct upload){.done = done};
	if (u != NULL && bytes != NULL)
		u->bytes = jsl_blob_new(bytes->data, bytes->len);
	if (u != NULL && (bytes == NULL || u->bytes != NULL))
		u->send = jsl_send_new(&opts);
	if (u == NULL || u->send == NULL) {
		jsl_exchange_unavailable(x, "out of memory");
		return;
	}
	if (sha256 != NULL)
		memcpy(u->expected, sha256, JSL_SHA256_LEN);
	jsl_charge_set(&u->charge, jsl_http_account(x->req), JSL_RESOURCE_UPLOADS,
		       memory);
}

void jsl_upload_body(struct jsl_exchange *x, const uint8_t *sha256, jsl_upload_fn done)
{
	static_assert(JSL_HTTP_UNKNOWN_LEN == JSL_TRANSFER_SIZE_UNKNOWN, "one value");

	begin(x, NULL, sha256, done);
}

void jsl_upload_bytes(struct jsl_exchange *x, struct jsl_bytes bytes, jsl_upload_fn done)
{
	begin(x, &bytes, NULL, done);
}

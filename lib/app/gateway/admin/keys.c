/* SPDX-License-Identifier: BSD-2-Clause */
/* The routes below /keys. */

#include "config.h"

#include <openssl/crypto.h>

#include "app/gateway/admin/keys.h"
#include "app/gateway/core/audit.h"
#include "app/gateway/core/auth.h"
#include "app/gateway/jobs/request_limits.h"
#include "app/gateway/render/store.h"

static void erase_secret(struct jsl_exchange *x, void *secret)
{
	(void)x;
	OPENSSL_cleanse(secret, JSL_AUTH_SECRET_LEN);
}

/* A new secret as a string, while the leader stores its hash. */
static const struct jsl_context_type secret_context = {
	.size = JSL_AUTH_SECRET_LEN + 1,
	.cleanup = erase_secret,
};

static bool check_name(struct jsl_exchange *x, struct jsl_reader *r)
{
	return jsl_fields_is_name(x->name) ||
	       jsl_reader_refuse(r, 400,
				 "the name of a key must be " JSL_FIELDS_NAME_RULE);
}

static void show_one(struct jsl_exchange *x, const Store__RpcReply *reply)
{
	jsl_exchange_respond(x, 200, jsl_render_key(reply->keys[0]->key, reply->keys[0]));
}

static void show_secret(struct jsl_exchange *x, int status, const Store__RpcReply *reply)
{
	json_t *o = jsl_render_key(reply->keys[0]->key, reply->keys[0]);

	jsl_json_set(&o, "secret", json_string(jsl_exchange_context(x, &secret_context)));
	jsl_exchange_respond(x, status, o);
}

static void on_put(struct jsl_exchange *x, const Store__RpcReply *reply)
{
	if (reply->created)
		show_secret(x, 201, reply);
	else
		show_one(x, reply);
}

static void on_new_secret(struct jsl_exchange *x, const Store__RpcReply *reply)
{
	show_secret(x, 200, reply);
}

static bool read_key(struct jsl_exchange *x, struct jsl_reader *r, Store__ApiKey *key)
{
	struct jsl_bytes body;

	r->of_function = true; /* the limits of a key also apply to its functions */
	if (!jsl_exchange_text(x, r, &body))
		return false;
	if (body.len > 0 && !jsl_reader_json(r, jsl_fields_key, &key->base, body))
		return false;
	return jsl_request_limits_check_key(x, r, key->limits);
}

/* Sends @key with its name and the hash of a new secret. */
static void send_key(struct jsl_exchange *x, struct jsl_reader *r,
		     Store__RpcRequest__Kind kind, Store__ApiKey key, jsl_exchange_fn fn)
{
	Store__RpcRequest q = STORE__RPC_REQUEST__INIT;
	uint8_t hash[JSL_STORE_HASH_LEN];
	char *secret = jsl_exchange_require(x, r, &secret_context);

	if (secret == NULL)
		return;
	if (!jsl_auth_generate_secret(secret, hash)) {
		jsl_reader_refuse(r, 503, "the gateway has no random numbers");
		return;
	}
	key.name = x->name;
	JSL_STORE_SET(&key, hash, ((ProtobufCBinaryData){sizeof(hash), hash}));
	q.kind = kind;
	q.key = &key;
	jsl_audit_rpc(x, &q, fn);
}

void jsl_api_put_key(struct jsl_exchange *x, struct jsl_reader *r)
{
	Store__ApiKey key = STORE__API_KEY__INIT;

	if (!check_name(x, r) || !read_key(x, r, &key))
		return;
	if (jsl_store_key_has_hosting_fields(&key))
		send_key(x, r, JSL_STORE_RPC(PUT_KEY_WITH_HOSTING), key, on_put);
	else if (key.has_jobs_mb || key.has_functions_mb)
		send_key(x, r, JSL_STORE_RPC(PUT_KEY_WITH_ROOM), key, on_put);
	else
		send_key(x, r, JSL_STORE_RPC(PUT_KEY), key, on_put);
}

void jsl_api_new_secret(struct jsl_exchange *x, struct jsl_reader *r)
{
	Store__ApiKey key = STORE__API_KEY__INIT;

	if (check_name(x, r))
		send_key(x, r, JSL_STORE_RPC(NEW_SECRET), key, on_new_secret);
}

static void get_keys(struct jsl_exchange *x, char *name, jsl_exchange_fn fn)
{
	Store__RpcRequest q = STORE__RPC_REQUEST__INIT;

	q.kind = STORE__RPC_REQUEST__KIND__KEYS;
	q.name = name;
	jsl_exchange_rpc(x, &q, 0, fn);
}

void jsl_api_key(struct jsl_exchange *x, struct jsl_reader *r)
{
	if (check_name(x, r))
		get_keys(x, x->name, show_one);
}

static void show_all(struct jsl_exchange *x, const Store__RpcReply *reply)
{
	json_t *keys = json_array();

	for (size_t i = 0; i < reply->n_keys; i++)
		jsl_json_append(&keys,
				jsl_render_key(reply->keys[i]->key, reply->keys[i]));
	jsl_exchange_respond(x, 200, json_pack("{s:o}", "keys", keys));
}

void jsl_api_keys(struct jsl_exchange *x, struct jsl_reader *r)
{
	(void)r;
	get_keys(x, NULL, show_all);
}

void jsl_api_delete_key(struct jsl_exchange *x, struct jsl_reader *r)
{
	Store__RpcRequest q = STORE__RPC_REQUEST__INIT;

	q.kind = STORE__RPC_REQUEST__KIND__DELETE_KEY;
	q.name = x->name;
	if (check_name(x, r))
		jsl_audit_rpc(x, &q, jsl_exchange_no_content);
}

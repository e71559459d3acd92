/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Sets and removes passwords; see password.h. Only the hash leaves the gateway, as a
 * change of the function's settings. No refusal quotes the password.
 */

#include "config.h"

#include <string.h>

#include "app/gateway/core/audit.h"
#include "app/gateway/core/auth.h"
#include "app/gateway/functions/named_function.h"
#include "app/gateway/functions/password.h"
#include "app/gateway/functions/release.h"
#include "app/gateway/invoke/hasher.h"
#include "base/cleanup.h"

#define HASHINGS_MAX 4 /* of one API key at a time */

struct change {
	struct jsl_hashing *hashing; /* or NULL */
};

static void abandon(struct jsl_exchange *x, void *context)
{
	struct change *change = context;

	(void)x;
	if (change->hashing != NULL)
		jsl_hasher_abandon(change->hashing);
}

static const struct jsl_context_type change_context = {
	.size = sizeof(struct change),
	.cleanup = abandon,
};

static void store(struct jsl_exchange *x, struct jsl_bytes hash, jsl_exchange_fn fn)
{
	Store__RpcRequest q = STORE__RPC_REQUEST__INIT;
	Store__Request request = STORE__REQUEST__INIT;
	jsl_autounref struct jsl_blob *packed = NULL;

	JSL_STORE_SET(&request, password_hash, jsl_reader_binary(hash));
	packed = jsl_store_pack(&request.base);
	if (packed == NULL) {
		jsl_exchange_unavailable(x, "out of memory");
		return;
	}
	q.kind = JSL_STORE_RPC(DEPLOY);
	q.name = x->name;
	JSL_STORE_SET(&q, request, jsl_store_bytes(packed));
	jsl_audit_rpc(x, &q, fn);
}

static void on_hashed(void *arg, const struct jsl_password_hash *hash)
{
	struct jsl_exchange *x = arg;
	struct change *change = jsl_exchange_context(x, &change_context);

	change->hashing = NULL;
	if (hash != NULL)
		store(x, (struct jsl_bytes){hash, sizeof(*hash)}, jsl_release_respond);
	else
		jsl_exchange_unavailable(x, "out of memory");
}

static bool read_field(struct jsl_reader *r, const char *name, void *password)
{
	if (strcmp(name, "password") != 0)
		return jsl_reader_refuse(r, 400,
					 "the body may have only the field password");
	return jsl_reader_string(r, password);
}

static bool read_password(struct jsl_exchange *x, struct jsl_reader *r,
			  struct jsl_bytes *password)
{
	struct jsl_bytes body;

	r->in_secret = true;
	if (!jsl_exchange_text(x, r, &body) ||
	    !jsl_reader_walk(r, body, read_field, password))
		return false;
	return jsl_password_is_valid(*password) ||
	       jsl_reader_refuse(r, 400, "the password must have " JSL_PASSWORD_RULE);
}

/* A hash is expensive, so only the clients that can have public functions get one. */
static bool may_hash(const struct jsl_exchange *x, struct jsl_reader *r,
		     uint64_t *ret_client)
{
	const Store__ApiKey *key = jsl_auth_key(x->gateway, x->req);
	uint64_t client = key != NULL ? key->number : 0;

	if (key != NULL && !key->hosting)
		return jsl_reader_refuse(r, 403,
					 "a password needs the field hosting of the key "
					 "%s, which an administrator can set",
					 key->name);
	if (jsl_hasher_count(x->gateway->hasher, client) >= HASHINGS_MAX)
		return jsl_reader_refuse(r, 429, "set at most %d passwords at a time",
					 HASHINGS_MAX);
	*ret_client = client;
	return true;
}

void jsl_api_put_password(struct jsl_exchange *x, struct jsl_reader *r)
{
	struct change *change = jsl_exchange_require(x, r, &change_context);
	struct jsl_hasher_order order = {.done = on_hashed, .arg = x};

	if (change == NULL || !jsl_named_function_parse(x, r, false) ||
	    !read_password(x, r, &order.password) || !may_hash(x, r, &order.client))
		return;
	change->hashing = jsl_hasher_start(x->gateway->hasher, &order);
	if (change->hashing == NULL)
		jsl_reader_refuse(r, 503, "out of memory");
}

void jsl_api_delete_password(struct jsl_exchange *x, struct jsl_reader *r)
{
	if (jsl_named_function_parse(x, r, false))
		store(x, (struct jsl_bytes){"", 0}, jsl_exchange_no_content);
}

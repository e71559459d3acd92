/* SPDX-License-Identifier: BSD-2-Clause */
/* The API keys of clients; see auth.h. */

#include "config.h"

#include <assert.h>
#include <ctype.h>
#include <openssl/rand.h>
#include <openssl/sha.h>
#include <string.h>

#include "app/gateway/core/auth.h"
#include "app/store/model/limits.h"
#include "base/clock.h"
#include "base/log.h"

#define PREFIX	   "jsl_"
#define PREFIX_LEN (sizeof(PREFIX) - 1)

static_assert(JSL_HTTP_KEY_LEN == JSL_STORE_HASH_LEN, "both are SHA-256");

bool jsl_auth_generate_secret(char secret[JSL_AUTH_SECRET_LEN],
			      uint8_t hash[JSL_STORE_HASH_LEN])
{
	static const char alphabet[] =
		"ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_";
	uint8_t *bytes = (uint8_t *)secret;

	if (RAND_priv_bytes(bytes, JSL_AUTH_SECRET_LEN) != 1)
		return false;
	memcpy(secret, PREFIX, PREFIX_LEN);
	for (size_t i = PREFIX_LEN; i < JSL_AUTH_SECRET_LEN; i++)
		secret[i] = alphabet[bytes[i] % 64];
	return SHA256(bytes, JSL_AUTH_SECRET_LEN, hash) != NULL;
}

/* @text has JSL_AUTH_SECRET_LEN bytes. */
static bool is_secret(const uint8_t *text)
{
	if (memcmp(text, PREFIX, PREFIX_LEN) != 0)
		return false;
	for (size_t i = PREFIX_LEN; i < JSL_AUTH_SECRET_LEN; i++)
		if (!isalnum(text[i]) && text[i] != '-' && text[i] != '_')
			return false;
	return true;
}

bool jsl_auth_contains_secret(struct jsl_bytes text)
{
	for (size_t i = 0; i + JSL_AUTH_SECRET_LEN <= text.len; i++)
		if (is_secret((const uint8_t *)text.data + i))
			return true;
	return false;
}

bool jsl_auth_has_key(void *arg, const uint8_t hash[JSL_HTTP_KEY_LEN])
{
	const struct jsl_gateway *g = arg;

	return jsl_store_client_api_key(g->store_client, hash) != NULL;
}

int jsl_auth_check_secret(void *arg, struct jsl_bytes bearer,
			  uint8_t ret_hash[JSL_HTTP_KEY_LEN])
{
	const struct jsl_gateway *g = arg;
	const uint8_t *text = bearer.data;

	if (bearer.len != JSL_AUTH_SECRET_LEN || !is_secret(text))
		return 0;
	if (SHA256(text, bearer.len, ret_hash) == NULL)
		return 503;
	if (jsl_auth_has_key(arg, ret_hash))
		return 200;
	return jsl_store_client_has_all_keys(g->store_client, jsl_now_us()) ? 401 : 503;
}

const Store__ApiKey *jsl_auth_key(const struct jsl_gateway *g,
				  const struct jsl_http_req *req)
{
	const uint8_t *hash = jsl_http_key(req);

	return hash != NULL ? jsl_store_client_api_key(g->store_client, hash) : NULL;
}

Store__Limits jsl_auth_limits(const struct jsl_gateway *g, const struct jsl_http_req *req)
{
	const Store__ApiKey *key = jsl_auth_key(g, req);

	return jsl_limits_bounds(&g->ceiling, key != NULL ? key->limits : NULL);
}

void jsl_auth_log_limit(void *arg, const uint8_t hash[JSL_HTTP_KEY_LEN],
			enum jsl_resource resource)
{
	struct jsl_gateway *g = arg;
	const Store__ApiKey *key = jsl_store_client_api_key(g->store_client, hash);

	if (key != NULL)
		jsl_log_write(&g->log, JSL_LOG_WARN, "gateway",
			      "the key %s is at its bound for %s, and gets 429",
			      key->name, jsl_http_bound_str(resource));
}

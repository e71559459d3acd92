/* SPDX-License-Identifier: BSD-2-Clause */
/* The Idempotency-Keys of streamed calls; see markers.h. */

#include "config.h"

#include "app/gateway/cache/hash.h"
#include "app/gateway/invoke/call.h"
#include "app/gateway/invoke/markers.h"

/* Returns false if the request has no Idempotency-Key. */
static bool identify(const struct jsl_exchange *x, struct jsl_cache_key *ret_hash)
{
	const struct jsl_call_context *c = jsl_call_of(x);
	const struct jsl_http_req *req = x->req;
	const char *key = jsl_http_header(req, "Idempotency-Key");
	const char *texts[] = {key, jsl_http_method_name(req), jsl_http_suffix(req),
			       jsl_http_query(req), NULL};

	return key != NULL && key[0] != '\0' &&
	       jsl_hash_call(x->gateway->hash, c->client, c->counts, texts, ret_hash);
}

bool jsl_marker_check(struct jsl_exchange *x)
{
	struct jsl_idempotency *keys = &x->gateway->idempotency;
	struct jsl_cache_key hash;

	if (keys->map.count == 0 || !identify(x, &hash) ||
	    jsl_idempotency_get(keys, &hash) == NULL)
		return true;
	jsl_exchange_problem(
		x, 409, "already_streamed",
		"a streamed call with this Idempotency-Key has already started, "
		"and cannot be replayed; to run it again, send a new key");
	return false;
}

void jsl_marker_set(struct jsl_exchange *x)
{
	struct jsl_cache_key hash;

	if (!identify(x, &hash))
		return;
	jsl_idempotency_mark(&x->gateway->idempotency, &hash, jsl_http_account(x->req));
	jsl_call_of(x)->has_marker = true;
}

void jsl_marker_clear(struct jsl_exchange *x)
{
	struct jsl_call_context *c = jsl_call_of(x);
	struct jsl_cache_key hash;

	if (c->has_marker && identify(x, &hash))
		jsl_idempotency_unmark(&x->gateway->idempotency, &hash);
	c->has_marker = false;
}

/* SPDX-License-Identifier: BSD-2-Clause */
/* The function and the version that an exchange names; see named_function.h. */

#include "config.h"

#include <stdio.h>

#include "app/gateway/core/auth.h"
#include "app/gateway/functions/named_function.h"
#include "app/gateway/invoke/access.h"
#include "base/clock.h"

bool jsl_named_function_parse(struct jsl_exchange *x, struct jsl_reader *r,
			      bool with_version)
{
	if (jsl_fields_function(x->name, &x->qualifier) &&
	    (with_version || jsl_qualifier_is_newest(&x->qualifier)))
		return true;
	return jsl_reader_refuse(
		r, 400, "the name of a function must be " JSL_FIELDS_NAME_RULE "; %s",
		with_version ? "@VERSION may follow" : "this method takes no @VERSION");
}

void jsl_named_function_fetch(struct jsl_exchange *x, jsl_exchange_fn fn)
{
	Store__RpcRequest q = STORE__RPC_REQUEST__INIT;

	q.kind = JSL_STORE_RPC(FUNCTIONS);
	q.name = x->name;
	q.alias = (char *)jsl_qualifier_alias(&x->qualifier);
	JSL_STORE_SET(&q, version, x->qualifier.version);
	jsl_exchange_rpc(x, &q, 0, fn);
}

static bool qualifies(const struct jsl_qualifier *q, const Store__Version *v)
{
	if (jsl_qualifier_alias(q) != NULL)
		return jsl_alias_find(v->aliases, v->n_aliases, q->alias) != NULL;
	return v->version == q->version;
}

/* The reply has all versions, the newest first. */
const Store__FunctionView *jsl_named_function_view(const struct jsl_exchange *x,
						   const Store__RpcReply *reply)
{
	size_t i = reply->n_functions - 1;

	while (i > 0 && !qualifies(&x->qualifier, reply->functions[i]->version))
		i--;
	return reply->functions[i];
}

static void refuse_unknown(struct jsl_exchange *x, const char *what)
{
	const struct jsl_store_client *client = x->gateway->store_client;
	char detail[JSL_HTTP_DETAIL_MAX];

	if (jsl_store_client_has_old_leader(client)) {
		snprintf(detail, sizeof(detail),
			 "the leader runs 0.2, whose functions have no %s", what);
		jsl_exchange_problem(x, 501, "too_old", detail);
	} else if (jsl_catalog_is_complete(jsl_store_client_catalog(client),
					   jsl_now_us())) {
		jsl_exchange_problem(x, 404, "not_found",
				     "there is no such function or version");
	} else {
		jsl_exchange_problem(x, 503, "no_leader",
				     "the function cannot be looked up without a leader");
	}
}

bool jsl_named_function_is_own(const struct jsl_exchange *x, const Store__Endpoint *e)
{
	const Store__ApiKey *key = jsl_auth_key(x->gateway, x->req);

	return jsl_http_key(x->req) == NULL || (key != NULL && key->number == e->owner);
}

const Store__Endpoint *jsl_named_function_for_owner(struct jsl_exchange *x,
						    struct jsl_reader *r,
						    const char *verb, const char *what)
{
	const Store__Endpoint *e = jsl_access_find(x->gateway, x->name, &x->qualifier);

	if (e == NULL) {
		refuse_unknown(x, what);
		return NULL;
	}
	if (!jsl_named_function_is_own(x, e)) {
		jsl_reader_refuse(r, 403, "only the owner of a function may %s its %s",
				  verb, what);
		return NULL;
	}
	return e;
}

/* SPDX-License-Identifier: BSD-2-Clause */
/* The function and the version that an exchange names; see exchange.h. */

#include "config.h"

#include "app/gateway/exchange.h"
#include "app/store/aliases.h"

bool jsl_exchange_read_function(struct jsl_exchange *x, struct jsl_reader *r,
				bool with_version)
{
	if (jsl_fields_function(x->name, &x->qualifier) &&
	    (with_version || jsl_qualifier_is_newest(&x->qualifier)))
		return true;
	return jsl_reader_refuse(
		r, 400, "the name of a function must be " JSL_FIELDS_NAME_RULE "; %s",
		with_version ? "@VERSION may follow" : "this method takes no @VERSION");
}

void jsl_exchange_get_function(struct jsl_exchange *x, jsl_exchange_fn fn)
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
const Store__FunctionView *jsl_exchange_qualified_view(const struct jsl_exchange *x,
						       const Store__RpcReply *reply)
{
	size_t i = reply->n_functions - 1;

	while (i > 0 && !qualifies(&x->qualifier, reply->functions[i]->version))
		i--;
	return reply->functions[i];
}

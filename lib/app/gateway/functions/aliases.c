/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The routes below /functions/NAME/aliases (S29). The exchange has the alias of the path
 * in its qualifier.
 */

#include "config.h"

#include <string.h>

#include "app/gateway/core/audit.h"
#include "app/gateway/functions/aliases.h"
#include "app/gateway/functions/named_function.h"
#include "app/gateway/functions/release.h"
#include "app/gateway/render/store.h"
#include "base/cleanup.h"

static bool read_alias(struct jsl_exchange *x, struct jsl_reader *r)
{
	jsl_autofree char *alias = jsl_http_last_segment(x->req);

	if (!jsl_named_function_parse(x, r, false))
		return false;
	if (alias == NULL)
		return jsl_reader_refuse(r, 503, "out of memory");
	if (!jsl_alias_is_name(alias))
		return jsl_reader_refuse(
			r, 400, "the name of an alias must be " JSL_FIELDS_ALIAS_RULE);
	strcpy(x->qualifier.alias, alias);
	return true;
}

static json_t *alias_json(const struct jsl_exchange *x, uint64_t version)
{
	return json_pack("{s:s,s:s,s:o}", "name", x->name, "alias", x->qualifier.alias,
			 "version", jsl_json_integer(version));
}

/* ---- reading ---- */

static void show_all(struct jsl_exchange *x, const Store__RpcReply *reply)
{
	jsl_exchange_respond(
		x, 200,
		json_pack("{s:o}", "aliases", jsl_render_aliases(reply->functions[0])));
}

void jsl_api_aliases(struct jsl_exchange *x, struct jsl_reader *r)
{
	if (jsl_named_function_parse(x, r, false))
		jsl_named_function_fetch(x, show_all);
}

static void show_one(struct jsl_exchange *x, const Store__RpcReply *reply)
{
	const Store__FunctionView *view = jsl_named_function_view(x, reply);

	jsl_exchange_respond(x, 200, alias_json(x, view->version->version));
}

void jsl_api_alias(struct jsl_exchange *x, struct jsl_reader *r)
{
	if (read_alias(x, r))
		jsl_named_function_fetch(x, show_one);
}

/* ---- changing ---- */

static void change(struct jsl_exchange *x, Store__RpcRequest *q, jsl_exchange_fn fn)
{
	q->name = x->name;
	q->alias = x->qualifier.alias;
	jsl_audit_rpc(x, q, fn);
}

static void on_put(struct jsl_exchange *x, const Store__RpcReply *reply)
{
	json_t *o = alias_json(x, x->qualifier.version);

	jsl_release_add_warnings(&o, reply);
	jsl_exchange_respond(x, reply->created ? 201 : 200, o);
}

void jsl_api_put_alias(struct jsl_exchange *x, struct jsl_reader *r)
{
	Store__RpcRequest q = STORE__RPC_REQUEST__INIT;
	struct jsl_bytes body;

	if (!read_alias(x, r) || !jsl_exchange_text(x, r, &body))
		return;
	if (body.len == 0) {
		jsl_reader_refuse(r, 400,
				  "the body must name a version, as in {\"version\":3}");
	} else if (jsl_reader_json(r, jsl_fields_alias, &q.base, body)) {
		x->qualifier.version = q.version;
		q.kind = JSL_STORE_RPC(PUT_ALIAS);
		q.has_force = q.force; /* false needs no newer leader */
		x->on_refusal = jsl_release_refuse;
		change(x, &q, on_put);
	}
}

void jsl_api_delete_alias(struct jsl_exchange *x, struct jsl_reader *r)
{
	Store__RpcRequest q = STORE__RPC_REQUEST__INIT;

	q.kind = JSL_STORE_RPC(DELETE_ALIAS);
	if (read_alias(x, r))
		change(x, &q, jsl_exchange_no_content);
}

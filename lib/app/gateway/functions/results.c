/* SPDX-License-Identifier: BSD-2-Clause */
/* Reads the rows of a private task (S33), and starts their regrade (S48). */

#include "config.h"

#include <inttypes.h>

#include "app/gateway/core/audit.h"
#include "app/gateway/functions/named_function.h"
#include "app/gateway/functions/results.h"
#include "app/gateway/render/store.h"

/* The place after the last row, in the form that jsl_fields_place() reads. */
static json_t *next_json(const Store__RpcReply *reply)
{
	const Store__RowView *last;

	if (!reply->more_rows || reply->n_rows == 0)
		return json_null();
	last = reply->rows[reply->n_rows - 1];
	return json_sprintf("%s~%" PRIu64, last->key_name, last->key_number);
}

static void show(struct jsl_exchange *x, const Store__RpcReply *reply)
{
	const Store__RowTotals *totals = reply->row_totals;
	json_t *rows = json_array(), *o;

	for (size_t i = 0; i < reply->n_rows; i++)
		jsl_json_append(&rows, jsl_render_row(reply->rows[i]));
	o = json_pack("{s:o,s:o}", "results", rows, "next", next_json(reply));
	if (totals != NULL) { /* a leader of 0.3 omits them */
		jsl_json_set(&o, "version", jsl_json_integer(totals->version));
		jsl_json_set(&o, "total", jsl_json_integer(totals->total));
		jsl_json_set(&o, "outdated", jsl_json_integer(totals->outdated));
		jsl_json_set(&o, "regrading", jsl_json_integer(totals->regrading));
	}
	jsl_exchange_respond(x, 200, o);
}

void jsl_api_results(struct jsl_exchange *x, struct jsl_reader *r)
{
	Store__RpcRequest q = STORE__RPC_REQUEST__INIT;
	struct jsl_place after;

	if (!jsl_named_function_parse(x, r, false) ||
	    !jsl_reader_query(r, jsl_fields_results, &q.base, jsl_http_query(x->req)))
		return;
	q.kind = JSL_STORE_RPC(ROWS);
	q.name = x->name;
	if (!q.has_limit)
		JSL_STORE_SET(&q, limit, JSL_STORE_LIST_MAX);
	if (q.after != NULL && jsl_fields_place(q.after, &after)) {
		q.after = after.name;
		JSL_STORE_SET(&q, after_number, after.number);
	}
	jsl_exchange_rpc(x, &q, 0, show);
}

static void show_regrade(struct jsl_exchange *x, const Store__RpcReply *reply)
{
	json_t *o = json_object();

	jsl_json_set(&o, "version", jsl_json_integer(reply->row_totals->version));
	jsl_json_set(&o, "regrading", jsl_json_integer(reply->row_totals->regrading));
	jsl_exchange_respond(x, 202, o);
}

/* Parameters are refused, so that nobody takes ?key=NAME for a filter. */
void jsl_api_regrade(struct jsl_exchange *x, struct jsl_reader *r)
{
	static const struct jsl_field no_fields[] = {{0}};
	Store__RpcRequest q = STORE__RPC_REQUEST__INIT;
	struct jsl_bytes body;

	if (!jsl_named_function_parse(x, r, false) || !jsl_exchange_text(x, r, &body) ||
	    (body.len > 0 && !jsl_reader_json(r, no_fields, &q.base, body)) ||
	    !jsl_reader_query(r, no_fields, &q.base, jsl_http_query(x->req)))
		return;
	q.kind = JSL_STORE_RPC(REGRADE);
	q.name = x->name;
	jsl_audit_rpc(x, &q, show_regrade);
}

/* SPDX-License-Identifier: BSD-2-Clause */
/* Pages of result rows; see rows.h. */

#include <string.h>

#include "app/store/api/rows.h"
#include "app/store/api/validation.h"
#include "app/store/leader/store_int.h"
#include "app/store/objects/rows.h"
#include "app/store/state/assignment.h"

#define PAGE_BYTES (1u << 20) /* of requests; the row that exceeds it is the last one */

/* Rows are sorted by the name of their key. A deleted key and its successor have the same
 * name, so their numbers decide. */
static int compare_place(const struct jsl_state_row *row, const char *name,
			 uint64_t number)
{
	const Store__ApiKey *key = row->owner->key;
	int r = strcmp(key->name, name);

	return r != 0 ? r : (key->number > number) - (key->number < number);
}

static int compare_rows(const void *a, const void *b)
{
	const struct jsl_state_row *const *x = a, *const *y = b;

	return compare_place(*x, (*y)->owner->key->name, (*y)->owner->key->number);
}

/* Counts @row if the query selects it. Returns true if it is also left to be read. */
static bool select_row(const Store__RpcRequest *rpc, const struct jsl_state_row *row,
		       Store__RowTotals *totals)
{
	if (rpc->key_name != NULL && strcmp(rpc->key_name, row->owner->key->name) != 0)
		return false;
	jsl_rows_count(totals, row);
	if (row->kept.n == 0)
		return false;
	return rpc->after == NULL ||
	       compare_place(row, rpc->after, rpc->after_number) > 0;
}

static size_t count_rows(const struct jsl_state *st, const char *name)
{
	size_t cursor = 0, n = 0;

	while (jsl_rows_next(st, name, &cursor) != NULL)
		n++;
	return n;
}

static Store__RowView view_of(const Store__RpcRequest *rpc,
			      const struct jsl_state_row *row, uint64_t newest)
{
	const struct jsl_attempt *best = &row->kept.of[0];
	const struct jsl_attempt *latest = jsl_attempts_latest(&row->kept);
	Store__RowView view = STORE__ROW_VIEW__INIT;

	view.key_name = row->owner->key->name;
	view.key_number = row->owner->key->number;
	view.key_deleted = jsl_state_is_revoked(row->owner);
	view.attempts = row->meta->attempts;
	JSL_STORE_SET(&view, outdated, jsl_rows_is_outdated(row, newest));
	JSL_STORE_SET(&view, regrading, jsl_rows_is_regrading(row));
	view.best = best->meta;
	view.latest = latest != best ? latest->meta : NULL;
	if (rpc->with_sources)
		JSL_STORE_SET(&view, request, jsl_store_bytes(best->request));
	if (rpc->with_sources && latest != best)
		JSL_STORE_SET(&view, latest_request, jsl_store_bytes(latest->request));
	return view;
}

/* Replies with the first of the @n sorted @rows. */
static void reply_page(struct jsl_store *s, struct jsl_store_waiter *w,
		       const struct jsl_state_row *const *rows, size_t n,
		       Store__RowTotals *totals)
{
	size_t max = jsl_min(n, jsl_min(w->rpc->limit, JSL_STORE_LIST_MAX)), bytes = 0;
	jsl_autofree Store__RowView *views = jsl_store__alloc(s, max, sizeof(*views));
	Store__RpcReply reply = STORE__RPC_REPLY__INIT;
	Store__RowView *pointers[JSL_STORE_LIST_MAX];

	if (views == NULL)
		return;
	for (size_t i = 0; i < max && bytes < PAGE_BYTES; i++) {
		views[i] = view_of(w->rpc, rows[i], totals->version);
		bytes += views[i].request.len + views[i].latest_request.len;
		pointers[reply.n_rows++] = &views[i];
	}
	reply.rows = pointers;
	reply.row_totals = totals;
	JSL_STORE_SET(&reply, more_rows, reply.n_rows < n);
	jsl_store__reply(s, w, &reply);
}

static void serve_teacher(struct jsl_store *s, struct jsl_store_waiter *w,
			  Store__RowTotals *totals)
{
	const char *name = w->rpc->name;
	jsl_autofree const struct jsl_state_row **rows =
		jsl_store__alloc(s, count_rows(&s->state, name), sizeof(void *));
	const struct jsl_state_row *row;
	size_t cursor = 0, n = 0;

	if (rows == NULL)
		return;
	while ((row = jsl_rows_next(&s->state, name, &cursor)) != NULL)
		if (select_row(w->rpc, row, totals))
			rows[n++] = row;
	qsort(rows, n, sizeof(void *), compare_rows);
	reply_page(s, w, rows, n, totals);
}

static void serve_student(struct jsl_store *s, struct jsl_store_waiter *w,
			  Store__RowTotals *totals)
{
	const Store__RpcRequest *rpc = w->rpc;
	const struct jsl_state_row *row = jsl_rows_find(&s->state, rpc->name, w->owner);

	if (rpc->key_name != NULL && strcmp(rpc->key_name, w->caller->key->name) != 0)
		jsl_store__refuse(
			s, w, STORE__CODE__FORBIDDEN,
			"key: only the owner of the task %s may name another key",
			rpc->name);
	else
		reply_page(s, w, &row, row != NULL && select_row(rpc, row, totals),
			   totals);
}

/* The rows stay readable if later versions of their function are no tasks. */
void jsl_store__serve_rows(struct jsl_store *s, struct jsl_store_waiter *w)
{
	const char *name = w->rpc->name;
	const struct jsl_state_version *v = jsl_store__find_version(s, w, name, 0, NULL);
	Store__RowTotals totals = STORE__ROW_TOTALS__INIT;
	size_t cursor = 0;

	if (v == NULL)
		return;
	totals.version = v->meta->version;
	if (!jsl_assignment_is_named(&s->state, name) &&
	    jsl_rows_next(&s->state, name, &cursor) == NULL)
		jsl_store__refuse(
			s, w, STORE__CODE__BAD_REQUEST,
			"the function %s keeps no results, because it is no "
			"private task; store it with private and cases, or with "
			"support",
			name);
	else if (jsl_state_may_read(w->caller, v->owner) || !JSL_RULE(S33_READ))
		serve_teacher(s, w, &totals);
	else
		serve_student(s, w, &totals);
}

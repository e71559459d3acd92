/* SPDX-License-Identifier: BSD-2-Clause */
/* Queries the workers on behalf of a client; see worker_query.h. */

#include "config.h"

#include <stdlib.h>

#include "app/functions/pack.h"
#include "app/gateway/cluster/fanout.h"
#include "app/gateway/functions/worker_query.h"
#include "base/cleanup.h"
#include "base/util.h"

#define TIMEOUT_MS 2000
#define BYTES_MAX  (32u << 20) /* of all replies */

static bool has_room(const struct jsl_worker_query *q, size_t len)
{
	const struct jsl_account *a = q->charge.account;

	return q->charge.amount + len <= BYTES_MAX &&
	       a->held[JSL_RESOURCE_REQUESTS] + len <=
		       jsl_account_bound(a, JSL_RESOURCE_REQUESTS);
}

static void take_reply(void *arg, uint64_t worker, struct jsl_blob *reply)
{
	struct jsl_worker_query *q = arg;
	struct jsl_worker_reply *replies =
		reallocarray(q->replies, q->n + 1, sizeof(*replies));
	size_t len = jsl_blob_len(reply);
	void *message = NULL;

	if (replies != NULL)
		q->replies = replies;
	if (replies != NULL && has_room(q, len))
		message = jsl_store_unpack(q->opts.reply_type, jsl_store_bytes(reply));
	if (message == NULL) {
		q->missing++;
		return;
	}
	replies[q->n++] = (struct jsl_worker_reply){worker, message};
	jsl_charge_set(&q->charge, q->charge.account, JSL_RESOURCE_REQUESTS,
		       q->charge.amount + len);
}

static int by_worker(const void *a, const void *b)
{
	const struct jsl_worker_reply *x = a, *y = b;

	return (x->worker > y->worker) - (x->worker < y->worker);
}

static void take_end(void *arg, size_t missing)
{
	struct jsl_worker_query *q = arg;

	q->fanout = NULL;
	q->missing += missing;
	if (q->n > 1)
		qsort(q->replies, q->n, sizeof(*q->replies), by_worker);
	q->opts.done(q->opts.arg);
}

struct jsl_worker_query *jsl_worker_query_new(struct jsl_gateway *g,
					      const struct jsl_http_req *req,
					      const struct jsl_worker_query_opts *opts)
{
	jsl_autofree struct jsl_worker_query *q = calloc(1, sizeof(*q));
	jsl_autounref struct jsl_blob *request =
		jsl_message_pack((uint8_t)opts->kind, opts->query);
	const struct jsl_fanout_opts fanout = {
		.base = g->base,
		.cluster = &g->cluster,
		.request = request,
		.timeout_ms = opts->timeout_ms != 0 ? opts->timeout_ms : TIMEOUT_MS,
		.each = take_reply,
		.done = take_end,
		.arg = q,
		.worker = opts->worker,
	};

	if (q == NULL || request == NULL || jsl_fanout_start(&fanout, &q->fanout) < 0)
		return NULL;
	q->opts = *opts;
	q->opts.query = NULL;
	jsl_charge_set(&q->charge, jsl_http_account(req), JSL_RESOURCE_REQUESTS, 0);
	return jsl_steal(&q);
}

void jsl_worker_query_free(struct jsl_worker_query *q)
{
	if (q == NULL)
		return;
	if (q->fanout != NULL)
		jsl_fanout_cancel(q->fanout);
	for (size_t i = 0; i < q->n; i++)
		jsl_store_release(q->replies[i].message);
	jsl_charge_release(&q->charge);
	free(q->replies);
	free(q);
}

/* ---- the query of an exchange ---- */

static void cancel_query(struct jsl_exchange *x, void *context)
{
	struct jsl_worker_query **q = context;

	(void)x;
	jsl_worker_query_free(*q);
}

static const struct jsl_context_type query_context = {
	.size = sizeof(struct jsl_worker_query *),
	.cleanup = cancel_query,
};

bool jsl_worker_query_attach(struct jsl_exchange *x,
			     const struct jsl_worker_query_opts *opts)
{
	struct jsl_worker_query **q = jsl_exchange_attach(x, &query_context);

	if (q == NULL)
		return false;
	*q = jsl_worker_query_new(x->gateway, x->req, opts);
	return *q != NULL;
}

const struct jsl_worker_query *jsl_worker_query_of(const struct jsl_exchange *x)
{
	struct jsl_worker_query **q = jsl_exchange_context(x, &query_context);

	return q != NULL ? *q : NULL;
}

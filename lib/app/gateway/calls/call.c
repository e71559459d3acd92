/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Calls of functions; see call.h. A warm call writes no log line (W11).
 */

#include "config.h"

#include <errno.h>
#include <string.h>

#include "app/gateway/exchange.h"
#include "base/cleanup.h"
#include "base/clock.h"
#include "base/siphash.h"
#include "base/util.h"

/* The keyed hash of a counter is cheaper than random bytes, and hides the count, too. */
void jsl_call_name(struct jsl_exchange *x)
{
	struct jsl_gateway *g = x->gateway;

	for (size_t at = 0; at < JSL_CALL_ID_LEN; at += 2 * sizeof(uint64_t)) {
		uint64_t hash =
			jsl_siphash(g->id_key, &g->id_counter, sizeof(g->id_counter));
		uint8_t bytes[sizeof(hash)];

		g->id_counter++;
		memcpy(bytes, &hash, sizeof(bytes));
		jsl_hex(bytes, sizeof(bytes), x->call.id + at);
	}
	jsl_http_set(x->req, "JSL-Request-Id", x->call.id);
}

void jsl_call_count(struct jsl_exchange *x, const Store__Endpoint *e)
{
	x->call.counts = jsl_counts_open(&x->gateway->counts, e);
	if (x->call.began_us == 0)
		x->call.began_us = jsl_now_us();
}

static void take_end(void *arg, const struct jsl_invocation_end *end)
{
	struct jsl_exchange *x = arg;

	x->call.invocation = NULL;
	x->call.cold |= end->answer.cold;
	x->call.on_end(x, end);
}

void jsl_call_handler(struct jsl_exchange *x, const Store__Endpoint *e,
		      const struct jsl_call *call, jsl_call_end_fn on_end)
{
	int r;

	x->call.number = e->number;
	x->call.version = e->version;
	x->call.on_end = on_end;
	jsl_call_count(x, e);
	r = jsl_invoker_call(x->gateway->invoker, e, call, take_end, x,
			     &x->call.invocation);
	if (r == -EMSGSIZE)
		jsl_exchange_problem(x, 413, "too_large",
				     "the request is too large for a worker");
	else if (r < 0)
		jsl_exchange_unavailable(x, "out of memory");
}

void jsl_call_end(struct jsl_exchange *x)
{
	struct jsl_exchange_call *call = &x->call;
	int status = jsl_http_status(x->req);

	if (call->invocation != NULL)
		jsl_invoker_cancel(jsl_steal(&call->invocation));
	if (call->began_us != 0 && status != 0)
		jsl_counts_add(&x->gateway->counts, call->counts, status, call->cold,
			       jsl_now_us() - call->began_us);
}

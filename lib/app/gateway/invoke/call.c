/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Calls of functions; see call.h. A warm call writes no log line (W11).
 */

#include "config.h"

#include <errno.h>
#include <string.h>

#include "app/gateway/invoke/access.h"
#include "app/gateway/invoke/call.h"
#include "app/gateway/invoke/duration.h"
#include "app/gateway/stats/refusals.h"
#include "app/http/service.h"
#include "base/cleanup.h"
#include "base/clock.h"
#include "base/util.h"

void jsl_call_name(struct jsl_exchange *x)
{
	const char *logged = jsl_http_request_id(x->req);

	if (logged[0] != '\0')
		memcpy(x->request_id, logged, sizeof(x->request_id));
	else
		jsl_exchange_new_request_id(x->gateway, x->request_id);
	jsl_http_set(x->req, "JSL-Request-Id", x->request_id);
}

void jsl_call_record(struct jsl_exchange *x, struct jsl_call_context *c)
{
	int status = jsl_http_status(x->req);

	if (c->began_us == 0)
		return;
	if (status == 0 || jsl_http_has_left(x->req))
		jsl_counts_add_event(&x->gateway->counts, c->counts, JSL_CALL_ABANDONED);
	else
		jsl_counts_add(&x->gateway->counts, c->counts, c->failed ? 502 : status,
			       c->cold, jsl_now_us() - c->began_us);
	c->began_us = 0;
}

static void finish_call(struct jsl_exchange *x, void *context)
{
	struct jsl_call_context *call = context;

	if (call->invocation != NULL)
		jsl_invoker_cancel(jsl_steal(&call->invocation));
	jsl_call_record(x, call);
}

static const struct jsl_context_type call_context = {
	.size = sizeof(struct jsl_call_context),
	.cleanup = finish_call,
};

struct jsl_call_context *jsl_call_of(const struct jsl_exchange *x)
{
	return jsl_exchange_context(x, &call_context);
}

struct jsl_call_context *jsl_call_attach(struct jsl_exchange *x, struct jsl_reader *r)
{
	return jsl_exchange_require(x, r, &call_context);
}

void jsl_call_mark_cold(struct jsl_exchange *x)
{
	jsl_call_of(x)->cold = true;
}

void jsl_call_count(struct jsl_exchange *x, const Store__Endpoint *e)
{
	struct jsl_call_context *c = jsl_call_of(x);

	c->counts = jsl_counts_open(&x->gateway->counts, e);
	if (c->began_us == 0)
		c->began_us = jsl_now_us();
}

/* V4: the worker has held the call during a release, and given it to @version. */
static void follow_release(const struct jsl_gateway *g, struct jsl_call_context *c,
			   uint64_t version)
{
	const struct jsl_catalog *catalog = jsl_store_client_catalog(g->store_client);
	const Store__Endpoint *e = jsl_catalog_get(catalog, c->number);

	if (e != NULL)
		e = jsl_catalog_find(catalog, e->name, version);
	if (e != NULL)
		c->number = e->number;
	c->version = version;
}

static void take_end(void *arg, const struct jsl_invocation_end *end)
{
	struct jsl_exchange *x = arg;
	struct jsl_call_context *c = jsl_call_of(x);

	if (end->answer.result.stream == NULL)
		c->invocation = NULL;
	if (end->answer.version != 0 && end->answer.kind != JSL_ANSWER_GONE)
		follow_release(x->gateway, c, end->answer.version);
	c->cold |= end->answer.cold;
	if (end->answer.woken)
		jsl_counts_add_event(&x->gateway->counts, c->counts, JSL_CALL_WOKEN);
	if (end->answer.kind == JSL_ANSWER_FULL && !end->no_leader && !end->no_volume)
		jsl_refusals_add(x->gateway->refusals, c->number,
				 JSL_INCIDENT_NO_INSTANCE);
	c->on_end(x, end);
}

void jsl_call_handler(struct jsl_exchange *x, const Store__Endpoint *e,
		      const struct jsl_call *call, jsl_call_end_fn on_end)
{
	struct jsl_call_context *c = jsl_call_of(x);
	bool nested = jsl_http_service_context(x->req) != NULL;
	int r;

	c->number = e->number;
	c->version = e->version;
	c->revision = e->revision;
	c->owner = e->owner;
	c->on_end = on_end;
	r = jsl_invoker_call(x->gateway->invoker, e, call, nested, take_end, x,
			     &c->invocation);
	if (r == -EMSGSIZE)
		jsl_exchange_problem(x, 413, "too_large",
				     "the request is too large for a worker");
	else if (r < 0)
		jsl_exchange_unavailable(x, "out of memory");
}

bool jsl_call_may_follow(struct jsl_exchange *x, const struct jsl_access *a)
{
	if (a->pass.status == 0 && jsl_endpoint_is_handler(a->endpoint) &&
	    (a->endpoint->number != jsl_call_of(x)->number ||
	     a->endpoint->revision < jsl_call_of(x)->revision))
		return true;
	if (jsl_access_is_superseded(a))
		jsl_exchange_problem(x, a->pass.status, a->pass.code, a->pass.detail);
	else
		jsl_exchange_problem(x, 404, "not_found",
				     "the function has been deleted");
	return false;
}

void jsl_call_set_facts(struct jsl_exchange *x, const struct jsl_message_answer *a)
{
	char lines[256], *end;

	end = jsl_decimal(jsl_call_of(x)->version, stpcpy(lines, "JSL-Version: "));
	end = stpcpy(end, a->cold ? "\r\nJSL-Cold: true" : "\r\nJSL-Cold: false");
	if (a->woken)
		end = stpcpy(end, "\r\nJSL-Woken: true");
	end = jsl_put_duration(end, "\r\nServer-Timing: queue;dur=", a->queue_us);
	end = jsl_put_duration(end, ", start;dur=", a->start_us);
	if (a->woken)
		end = jsl_put_duration(end, ", wake;dur=", a->wake_us);
	end = jsl_put_duration(end, ", run;dur=", a->result.run_us);
	end = stpcpy(end, "\r\n");
	jsl_http_set_lines(x->req, (struct jsl_bytes){lines, (size_t)(end - lines)});
}

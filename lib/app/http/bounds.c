/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Applies the bounds of ledger.h to requests, and explains them to the client. A key at
 * its bound gets 429. A key that holds nothing is not at fault, and gets 503. So do other
 * clients, which have bounds only for calls.
 */

#include "config.h"

#include <assert.h>
#include <inttypes.h>
#include <stdio.h>

#include "app/http/http_int.h"
#include "base/clock.h"

#define QUIET_US UINT64_C(60000000) /* between two reports of one key */

static const struct {
	const char *name, *unit, *remedy;
} bounds[JSL_RESOURCES_BOUNDED] = {
	[JSL_RESOURCE_CONNECTIONS] = {"connections", "open requests",
				      "send fewer at once, or raise connections in "
				      "gateway-limits"},
	[JSL_RESOURCE_UPLOADS] = {"uploads", "bytes of uploads",
				  "finish them, or send fewer at once"},
	[JSL_RESOURCE_REQUESTS] = {"requests", "bytes of waiting requests",
				   "wait for their answers, or send fewer at once"},
	[JSL_RESOURCE_ANSWERS] = {"answers", "bytes of unread answers",
				  "read them, or close their connections"},
	[JSL_RESOURCE_CALLS] =
		{"calls", "open calls",
		 "send fewer at once, or raise connections in gateway-limits"},
	[JSL_RESOURCE_NESTED_CALLS] =
		{"nested_calls", "open calls between functions",
		 "look for a loop of calls, or raise connections in gateway-limits"},
	[JSL_RESOURCE_SERVICE_CONNECTIONS] =
		{"service_connections", "connections between functions",
		 "close some, or raise streams in gateway-limits"},
	[JSL_RESOURCE_CALL_UPLOADS] = {"call_uploads", "bytes in open calls",
				       "wait for their answers, or send fewer at once"},
	[JSL_RESOURCE_CALL_ANSWERS] = {"call_answers", "bytes of unread answers to calls",
				       "read them, or close their connections"},
	[JSL_RESOURCE_STREAMS] = {"streams", "open streams",
				  "close some, or raise streams in gateway-limits"},
	[JSL_RESOURCE_DOWNLOADS] = {"downloads", "downloads of files",
				    "finish them, or start fewer at once"},
};

const char *jsl_http_bound_str(enum jsl_resource resource)
{
	assert(resource < JSL_RESOURCES_BOUNDED);
	return bounds[resource].name;
}

struct jsl_account *jsl_http_account(const struct jsl_http_req *req)
{
	return req->conn->place.account;
}

static void report(struct jsl_http *h, struct jsl_account *a, enum jsl_resource resource)
{
	uint64_t now_us = jsl_now_us();

	h->stats.over_bound[resource]++;
	if (h->on_bound == NULL || !a->is_key || now_us < a->quiet_until_us)
		return;
	a->quiet_until_us = now_us + QUIET_US;
	h->on_bound(h->rules.key_arg, a->key, resource);
}

/* The size of an answer is not the client's choice, so a single one may have any. */
static bool fits(const struct jsl_account *a, enum jsl_resource resource, uint64_t amount)
{
	uint64_t held = a->held[resource], bound = jsl_account_bound(a, resource);
	bool is_answer =
		resource == JSL_RESOURCE_ANSWERS || resource == JSL_RESOURCE_CALL_ANSWERS;

	if (is_answer && amount <= JSL_HTTP_SMALL_BYTES)
		return true;
	if (is_answer && held == 0)
		return bound > 0;
	return amount == 0 || (held <= bound && amount <= bound - held);
}

bool jsl_http_may_take(struct jsl_http_req *req, enum jsl_resource resource,
		       uint64_t amount, struct jsl_http_shortage *ret_shortage)
{
	struct jsl_account *a = jsl_http_account(req);
	struct jsl_http_shortage *s = ret_shortage;

	assert(resource < JSL_RESOURCES_BOUNDED);
	if (fits(a, resource, amount))
		return true;
	if (a->held[resource] == 0 || !a->is_key) {
		req->conn->http->stats.crowded_out++;
		*s = (struct jsl_http_shortage){.status = 503};
		snprintf(s->detail, sizeof(s->detail),
			 "other clients leave this gateway no room for more %s: try "
			 "again, "
			 "or use another gateway",
			 bounds[resource].unit);
		return false;
	}
	report(req->conn->http, a, resource);
	*s = (struct jsl_http_shortage){.status = 429, .bound = bounds[resource].name};
	snprintf(s->detail, sizeof(s->detail),
		 "the key has %" PRIu64 " %s at this gateway, and may have %" PRIu64
		 " now: %s",
		 a->held[resource], bounds[resource].unit, jsl_account_bound(a, resource),
		 bounds[resource].remedy);
	return false;
}

bool jsl_http__may_call(struct jsl_http_req *req, uint32_t calls_max,
			struct jsl_http_shortage *ret_shortage)
{
	struct jsl_account *a = jsl_http_account(req);
	struct jsl_http_shortage *s = ret_shortage;

	if (calls_max == 0 || a->held[JSL_RESOURCE_CALLS] < calls_max)
		return jsl_http_may_take(req, JSL_RESOURCE_CALLS, 1, s);
	report(req->conn->http, a, JSL_RESOURCE_CALLS);
	*s = (struct jsl_http_shortage){.status = 429,
					.bound = bounds[JSL_RESOURCE_CALLS].name};
	snprintf(s->detail, sizeof(s->detail),
		 "the %s may have %" PRIu32 " open calls at this gateway: send fewer at "
		 "once, or raise the key's field calls",
		 req->is_stranger ? "key of the function's owner" : "key", calls_max);
	return false;
}

bool jsl_http_is_congested(const struct jsl_http *h)
{
	const struct jsl_ledger *l = h->ledger;
	const enum jsl_resource answers = JSL_RESOURCE_ANSWERS;

	return l->total[answers] > l->capacity[answers] &&
	       l->admins.held[answers] > jsl_ledger_reserve(l, answers);
}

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
#include "base/util.h"

#define QUIET_US UINT64_C(60000000) /* between two reports of one key */

#define RESERVED_PART 4 /* of an owner's calls, for its functions that have few */
#define FREE_PART     4 /* of the free calls, which a function may have in that reserve */

#define BULK_BYTES  2048 /* smaller pieces, as in a chat, need no larger window */
#define WINDOW_PART 16	 /* of its client's free WINDOWS, which one stream may take */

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

static void tell_target(const struct jsl_http_req *req, enum jsl_resource resource)
{
	const struct jsl_http_target *t = &req->target;

	if (t->on_refused != NULL)
		t->on_refused(t->arg, t->version, resource);
}

static void report_crowding(const struct jsl_http_req *req, enum jsl_resource resource)
{
	tell_target(req, resource);
	req->conn->http->stats.crowded_out++;
}

static void report(const struct jsl_http_req *req, enum jsl_resource resource)
{
	struct jsl_account *a = jsl_http_account(req);
	struct jsl_http *h = req->conn->http;
	uint64_t now_us = jsl_now_us();

	tell_target(req, resource);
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

/* A 503 would invite retries, which prolong a loop of the administrators' functions. */
static bool is_at_fault(const struct jsl_account *a, enum jsl_resource resource)
{
	return a->held[resource] > 0 &&
	       (a->is_key || resource == JSL_RESOURCE_NESTED_CALLS);
}

bool jsl_http_may_take(struct jsl_http_req *req, enum jsl_resource resource,
		       uint64_t amount, struct jsl_http_shortage *ret_shortage)
{
	struct jsl_account *a = jsl_http_account(req);
	struct jsl_http_shortage *s = ret_shortage;

	assert(resource < JSL_RESOURCES_BOUNDED);
	if (fits(a, resource, amount))
		return true;
	if (!is_at_fault(a, resource)) {
		report_crowding(req, resource);
		*s = (struct jsl_http_shortage){.status = 503};
		snprintf(s->detail, sizeof(s->detail),
			 "other clients leave this gateway no room for more %s: try "
			 "again, or use another gateway%s",
			 bounds[resource].unit,
			 resource == JSL_RESOURCE_STREAMS
				 ? ". The limit is streams in gateway-limits"
				 : "");
		return false;
	}
	report(req, resource);
	*s = (struct jsl_http_shortage){.status = 429, .bound = bounds[resource].name};
	snprintf(s->detail, sizeof(s->detail),
		 "the key has %" PRIu64 " %s at this gateway, and may have %" PRIu64
		 " now: %s",
		 a->held[resource], bounds[resource].unit, jsl_account_bound(a, resource),
		 bounds[resource].remedy);
	return false;
}

static const char *remedy_of_caller(enum jsl_resource calls)
{
	return calls == JSL_RESOURCE_CALLS ? "send fewer at once"
					   : "look for a loop of calls";
}

/* True if the account of @req has at least @n open calls of the same function. */
static bool function_has(const struct jsl_http_req *req, enum jsl_resource calls,
			 uint64_t n)
{
	jsl_list_foreach (it, &jsl_http_account(req)->charges[calls]) {
		const struct jsl_http__conn *c =
			jsl_container_of(it, struct jsl_http__conn, call.list);

		if (c->req.target.function == req->target.function && --n == 0)
			return true;
	}
	return false;
}

/*
 * Within the reserve, the limit of a function shrinks with the free calls, so each
 * further function that is flooded leaves most of them. At least one call is free here.
 */
static bool crowds_siblings(const struct jsl_http_req *req, enum jsl_resource calls,
			    uint32_t calls_max)
{
	const struct jsl_account *a = jsl_http_account(req);
	uint64_t limit = jsl_account_bound(a, calls), unused;

	if (calls_max > 0)
		limit = jsl_min(limit, calls_max);
	unused = limit - a->held[calls];
	return unused <= limit / RESERVED_PART &&
	       function_has(req, calls, (unused + FREE_PART - 1) / FREE_PART);
}

static bool function_may_call(struct jsl_http_req *req, uint32_t calls_max,
			      struct jsl_http_shortage *s)
{
	enum jsl_resource calls = jsl_http__calls_of(req->conn);
	const struct jsl_account *a = jsl_http_account(req);
	bool has_quota = calls_max > 0 && calls_max <= jsl_account_bound(a, calls);

	if (!req->target.has_siblings || !crowds_siblings(req, calls, calls_max))
		return true;
	if (is_at_fault(a, calls)) {
		report(req, calls);
		*s = (struct jsl_http_shortage){.status = 429,
						.bound = bounds[calls].name};
	} else {
		report_crowding(req, calls);
		*s = (struct jsl_http_shortage){.status = 503};
	}
	snprintf(s->detail, sizeof(s->detail),
		 "the function has too many %s at this gateway, and the rest are "
		 "reserved for its owner's other functions: %s, or raise %s",
		 bounds[calls].unit, remedy_of_caller(calls),
		 has_quota ? "the key's field calls" : "connections in gateway-limits");
	return false;
}

bool jsl_http__may_call(struct jsl_http_req *req, uint32_t calls_max,
			struct jsl_http_shortage *ret_shortage)
{
	enum jsl_resource calls = jsl_http__calls_of(req->conn);
	struct jsl_account *a = jsl_http_account(req);
	struct jsl_http_shortage *s = ret_shortage;

	if (calls_max == 0 || a->held[calls] < calls_max)
		return jsl_http_may_take(req, calls, 1, s) &&
		       function_may_call(req, calls_max, s);
	report(req, calls);
	*s = (struct jsl_http_shortage){.status = 429, .bound = bounds[calls].name};
	snprintf(s->detail, sizeof(s->detail),
		 "the %s may have %" PRIu32
		 " %s at this gateway: %s, or raise the key's field calls",
		 req->is_stranger ? "key of the function's owner" : "key", calls_max,
		 bounds[calls].unit, remedy_of_caller(calls));
	return false;
}

bool jsl_http_is_congested(const struct jsl_http *h)
{
	const struct jsl_ledger *l = h->ledger;
	const enum jsl_resource answers = JSL_RESOURCE_ANSWERS;

	return l->total[answers] > l->capacity[answers] &&
	       l->admins.held[answers] > jsl_ledger_reserve(l, answers);
}

/* ---- streams ---- */

static bool is_detached(const struct jsl_http_req *req)
{
	return req->conn->place.resource == JSL_RESOURCE_STREAMS;
}

static bool is_at_stream_quota(const struct jsl_http_req *req)
{
	uint32_t max = req->streaming.streams_max;

	return max > 0 && jsl_http_account(req)->held[JSL_RESOURCE_STREAMS] >= max;
}

void jsl_http__try_detach(struct jsl_http_req *req)
{
	struct jsl_account *a = jsl_http_account(req);

	if (!req->streaming.detaches || is_detached(req) || is_at_stream_quota(req) ||
	    !fits(a, JSL_RESOURCE_STREAMS, 1))
		return;
	jsl_charge_set(&req->conn->place, a, JSL_RESOURCE_STREAMS, 1);
	jsl_charge_release(&req->conn->call);
}

/* Subscribers reconnect together after a release, and EventSource never retries a 429. */
bool jsl_http__detach_subscriber(struct jsl_http_req *req)
{
	if (req->streaming.detaches && !jsl_http__has_body(&req->head) &&
	    jsl_http_wants_events(req))
		jsl_http__try_detach(req);
	return is_detached(req);
}

bool jsl_http__detach(struct jsl_http_req *req, struct jsl_http_shortage *ret_shortage)
{
	struct jsl_http_shortage *s = ret_shortage;

	jsl_http__try_detach(req);
	if (is_detached(req))
		return true;
	if (!jsl_http_may_take(req, JSL_RESOURCE_STREAMS, 1, s))
		return false;
	report(req, JSL_RESOURCE_STREAMS);
	*s = (struct jsl_http_shortage){.status = 429,
					.bound = bounds[JSL_RESOURCE_STREAMS].name};
	snprintf(s->detail, sizeof(s->detail),
		 "the %s may have %" PRIu32 " open streams at this gateway: close some, "
		 "or raise the key's field streams",
		 req->is_stranger ? "key of the function's owner" : "key",
		 req->streaming.streams_max);
	return false;
}

/*
 * Whenever a window has been used up, it is doubled or halved at most, towards its share
 * of the free memory. A smaller window is charged only in the next round, because the
 * writer keeps the room that it has until then.
 */
void jsl_http__window_advance(struct jsl_http_req *req, struct jsl_http__window *w,
			      size_t len)
{
	struct jsl_account *a = jsl_http_account(req);
	uint64_t bound, others, size;

	w->moved += len >= BULK_BYTES ? len : 0;
	if (w->moved < w->size)
		return;
	bound = jsl_account_bound(a, JSL_RESOURCE_WINDOWS);
	others = a->held[JSL_RESOURCE_WINDOWS] - w->charge.amount;
	size = JSL_STREAM_WINDOW_MIN + (bound - jsl_min(bound, others)) / WINDOW_PART;
	size = jsl_min(size, jsl_min(2 * w->size, JSL_STREAM_WINDOW_MAX));
	size = jsl_max(size, w->size / 2);
	jsl_charge_set(&w->charge, a, JSL_RESOURCE_WINDOWS,
		       jsl_max(size, w->size) - JSL_STREAM_WINDOW_MIN);
	w->size = size;
	w->moved = 0;
}

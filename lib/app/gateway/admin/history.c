/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * GET /history and GET /functions/NAME/history. An answer has one array for each value,
 * with the oldest step first. Neither route waits for the cluster.
 */

#include "config.h"

#include "app/gateway/admin/history.h"
#include "app/gateway/functions/named_function.h"
#include "app/gateway/history/history.h"
#include "app/gateway/render/json.h"
#include "app/gateway/render/store.h"
#include "base/clock.h"

static json_t *count(uint32_t n)
{
	return n != JSL_HISTORY_UNKNOWN ? json_integer(n) : json_null();
}

static json_t *milliseconds(uint32_t us)
{
	return us != JSL_HISTORY_UNKNOWN ? json_real(us / 1000.0) : json_null();
}

/* Appends @value (taken) to the array @name. A failure frees *@o, and makes it NULL. */
static void append(json_t **o, const char *name, json_t *value)
{
	jsl_json__check(o, json_array_append_new(json_object_get(*o, name), value));
}

/* The answer without steps. NULL ends the @names of its arrays. */
static json_t *begin(const struct jsl_history_span *span, const char *const *names)
{
	uint64_t age_us = jsl_now_us() - span->end_us;
	json_t *o = json_object();

	jsl_json_set(&o, "step_ms", jsl_json_integer(JSL_HISTORY_STEP_US / 1000));
	jsl_json_set(&o, "end", jsl_render_time((jsl_wall_us() - age_us) / 1000));
	for (; *names != NULL; names++)
		jsl_json_set(&o, *names, json_array());
	return o;
}

void jsl_api_history(struct jsl_exchange *x, struct jsl_reader *r)
{
	static const char *const names[] = {"running", "waiting", "slots",
					    "calls",   "jobs",	  NULL};
	const struct jsl_history *h = x->gateway->history;
	struct jsl_history_span span = jsl_history_span(h);
	json_t *o = begin(&span, names);

	(void)r;
	for (uint64_t step = span.first; step < span.end; step++) {
		struct jsl_history_load load = jsl_history_load(h, step);

		append(&o, "running", count(load.running));
		append(&o, "waiting", count(load.waiting));
		append(&o, "slots", count(load.slots));
		append(&o, "calls", count(load.calls));
		append(&o, "jobs", count(load.jobs));
	}
	jsl_exchange_respond(x, 200, o);
}

static json_t *function_json(const struct jsl_history *h, struct jsl_key id)
{
	static const char *const names[] = {
		"calls", "errors", "cold_starts", "p50_ms", "p99_ms", "instances", NULL};
	struct jsl_history_span span = jsl_history_span(h);
	json_t *o = begin(&span, names);

	for (uint64_t step = span.first; step < span.end; step++) {
		struct jsl_history_use use = jsl_history_use(h, id, step);

		append(&o, "calls", count(use.calls));
		append(&o, "errors", count(use.errors));
		append(&o, "cold_starts", count(use.cold_starts));
		append(&o, "p50_ms", milliseconds(use.p50_us));
		append(&o, "p99_ms", milliseconds(use.p99_us));
		append(&o, "instances", count(use.instances));
	}
	return o;
}

void jsl_api_function_history(struct jsl_exchange *x, struct jsl_reader *r)
{
	struct jsl_gateway *g = x->gateway;
	const Store__Endpoint *e;
	struct jsl_key id;

	if (!jsl_named_function_parse(x, r, false))
		return;
	e = jsl_named_function_if_owner(x, r, "history");
	if (e == NULL)
		return;
	/* The counts tell the history when the function is deleted. */
	id = jsl_counts_open(&g->counts, e);
	jsl_history_watch(g->history, id);
	jsl_exchange_respond(x, 200, function_json(g->history, id));
}

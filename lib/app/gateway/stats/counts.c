/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The counts of functions; see counts.h. An id has the owner beside the hash of the name,
 * so that a key never sees the counts of a former owner.
 */

#include "config.h"

#include <event2/buffer.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "app/daemon/metrics.h"
#include "app/gateway/history/history.h"
#include "app/gateway/render/json.h"
#include "app/gateway/stats/counts.h"
#include "app/store/model/results.h"
#include "base/siphash.h"
#include "base/util.h"

#define OTHERS "_other" /* no function can have this name */

struct jsl_function_counts {
	struct jsl_map_node by_id;
	struct jsl_list list;
	size_t label;
	struct jsl_tally before, step; /* up to the open step, and in it */
	struct jsl_stream_tally streams;
	char name[];
};

/* From a warm handler to the longest call that the defaults allow. */
static const uint32_t bounds_us[JSL_COUNTS_BOUNDS] = {
	100,	250,	500,	1000,	 2500,	  5000,	   10000,    25000,    50000,
	100000, 250000, 500000, 1000000, 2500000, 5000000, 10000000, 30000000, 60000000};

/* ---- the table ---- */

struct jsl_key jsl_counts_id(const struct jsl_counts *c, uint64_t owner, const char *name)
{
	return (struct jsl_key){owner, jsl_siphash(c->seed, name, strlen(name))};
}

static struct jsl_function_counts *get(const struct jsl_counts *c, struct jsl_key id)
{
	struct jsl_map_node *n = jsl_map_get(&c->by_id, id);

	return n != NULL ? jsl_container_of(n, struct jsl_function_counts, by_id) : NULL;
}

static void drop(struct jsl_counts *c, struct jsl_function_counts *f)
{
	if (f->label < JSL_COUNTS_LABELS)
		c->labelled[f->label] = NULL;
	else
		c->other_streams.open -= f->streams.open;
	c->deleted_calls += f->step.calls;
	jsl_history_forget(c->history, f->by_id.key);
	jsl_map_remove(&c->by_id, &f->by_id);
	jsl_list_remove(&f->list);
	free(f);
}

static void on_change(void *arg, uint64_t number)
{
	struct jsl_counts *c = arg;

	if (jsl_catalog_get(c->catalog, number) != NULL)
		return;
	jsl_list_foreach_safe (it, &c->all) {
		struct jsl_function_counts *f =
			jsl_container_of(it, struct jsl_function_counts, list);
		const Store__Endpoint *e = jsl_catalog_find(c->catalog, f->name, 0);

		if (e == NULL || e->owner != f->by_id.key.hi)
			drop(c, f);
	}
}

void jsl_counts_init(struct jsl_counts *c, struct jsl_catalog *catalog,
		     struct jsl_history *history, const uint8_t seed[16])
{
	*c = (struct jsl_counts){.catalog = catalog,
				 .observer = {.on_change = on_change, .arg = c},
				 .history = history};
	memcpy(c->seed, seed, sizeof(c->seed));
	jsl_map_init(&c->by_id, 0); /* the ids are keyed hashes */
	jsl_list_init(&c->all);
	jsl_catalog_observe(catalog, &c->observer);
}

void jsl_counts_deinit(struct jsl_counts *c)
{
	if (c->catalog == NULL)
		return;
	jsl_catalog_unobserve(&c->observer);
	jsl_list_foreach_safe (it, &c->all)
		drop(c, jsl_container_of(it, struct jsl_function_counts, list));
	jsl_map_deinit(&c->by_id);
}

struct jsl_key jsl_counts_open(struct jsl_counts *c, const Store__Endpoint *e)
{
	struct jsl_key id = jsl_counts_id(c, e->owner, e->name);
	struct jsl_function_counts *f;

	if (get(c, id) != NULL)
		return id;
	f = calloc(1, sizeof(*f) + strlen(e->name) + 1);
	if (f == NULL || jsl_map_put(&c->by_id, id, &f->by_id) < 0) {
		free(f);
		return id;
	}
	strcpy(f->name, e->name);
	jsl_list_push_back(&c->all, &f->list);
	while (f->label < JSL_COUNTS_LABELS && c->labelled[f->label] != NULL)
		f->label++;
	if (f->label < JSL_COUNTS_LABELS)
		c->labelled[f->label] = f;
	return id;
}

size_t jsl_counts_label(const struct jsl_counts *c, struct jsl_key id)
{
	const struct jsl_function_counts *f = get(c, id);

	return f != NULL ? f->label : JSL_COUNTS_LABELS;
}

static void add(struct jsl_tally *t, int status, bool cold, uint64_t us)
{
	size_t i = 0;

	while (i < JSL_COUNTS_BOUNDS && us > bounds_us[i])
		i++;
	t->calls++;
	t->errors += status >= 500;
	t->cold_starts += cold;
	t->took[i]++;
	t->took_us += us;
	t->longest_us = jsl_max(t->longest_us, us);
}

void jsl_counts_add(struct jsl_counts *c, struct jsl_key id, int status, bool cold,
		    uint64_t us)
{
	struct jsl_function_counts *f = get(c, id);

	if (f != NULL)
		add(&f->step, status, cold, us);
	if (f != NULL && f->label == JSL_COUNTS_LABELS)
		add(&c->others, status, cold, us);
}

void jsl_counts_add_event(struct jsl_counts *c, struct jsl_key id,
			  enum jsl_call_event event)
{
	struct jsl_function_counts *f = get(c, id);

	if (f == NULL)
		return;
	f->step.events[event]++;
	if (f->label == JSL_COUNTS_LABELS)
		c->others.events[event]++;
}

void jsl_counts_begin_stream(struct jsl_counts *c, struct jsl_key id)
{
	struct jsl_function_counts *f = get(c, id);

	if (f == NULL)
		return;
	f->streams.open++;
	if (f->label == JSL_COUNTS_LABELS)
		c->other_streams.open++;
}

void jsl_counts_end_stream(struct jsl_counts *c, struct jsl_key id, bool failed)
{
	struct jsl_function_counts *f = get(c, id);

	/* The counts may have been dropped and made again since the stream began. */
	if (f == NULL || f->streams.open == 0)
		return;
	f->streams.open--;
	f->streams.failed += failed;
	if (f->label == JSL_COUNTS_LABELS) {
		c->other_streams.open--;
		c->other_streams.failed += failed;
	}
}

void jsl_counts_add_scheduled(struct jsl_counts *c, const struct jsl_outcome *o)
{
	const Store__Job *job = o->view->job;
	const Store__Endpoint *e = jsl_catalog_get(c->catalog, job->function_number);
	bool failed = jsl_results_is_failure(o->status, o->result.http_status);

	if (e != NULL && e->owner == job->owner && o->status != JSL_STATUS_CANCELLED)
		jsl_counts_add(c, jsl_counts_open(c, e), failed ? 500 : 200, false,
			       o->result.run_us);
}

static struct jsl_tally total(const struct jsl_function_counts *f)
{
	struct jsl_tally t = f->before;

	t.calls += f->step.calls;
	t.errors += f->step.errors;
	t.cold_starts += f->step.cold_starts;
	for (size_t i = 0; i < JSL_CALL_EVENTS; i++)
		t.events[i] += f->step.events[i];
	for (size_t i = 0; i < JSL_COUNT(t.took); i++)
		t.took[i] += f->step.took[i];
	t.took_us += f->step.took_us;
	t.longest_us = jsl_max(t.longest_us, f->step.longest_us);
	return t;
}

/* An upper bound for @percent of the calls. */
static uint64_t percentile_us(const struct jsl_tally *t, unsigned int percent)
{
	uint64_t below = 0;

	for (size_t i = 0; i < JSL_COUNTS_BOUNDS; i++) {
		below += t->took[i];
		if (below * 100 >= t->calls * percent)
			return jsl_min(bounds_us[i], t->longest_us);
	}
	return t->longest_us;
}

/* ---- the history ---- */

static void end_step(struct jsl_counts *c, struct jsl_function_counts *f)
{
	const struct jsl_history_use use = {
		.calls = jsl_history_value(f->step.calls),
		.errors = jsl_history_value(f->step.errors),
		.cold_starts = jsl_history_value(f->step.cold_starts),
		.p50_us = jsl_history_value(percentile_us(&f->step, 50)),
		.p99_us = jsl_history_value(percentile_us(&f->step, 99)),
	};

	jsl_history_set_calls(c->history, f->by_id.key, &use);
	f->before = total(f);
	f->step = (struct jsl_tally){0};
}

uint64_t jsl_counts_end_step(struct jsl_counts *c)
{
	uint64_t calls = c->deleted_calls;

	c->deleted_calls = 0;
	jsl_list_foreach (it, &c->all) {
		struct jsl_function_counts *f =
			jsl_container_of(it, struct jsl_function_counts, list);

		calls += f->step.calls;
		if (f->step.calls > 0)
			end_step(c, f);
	}
	return calls;
}

/* ---- JSON ---- */

static double ms_of(uint64_t us)
{
	return (double)us / 1000;
}

static json_t *latency_json(const struct jsl_tally *t)
{
	if (t->calls == 0)
		return json_null();
	return json_pack("{s:f,s:f,s:f,s:f}", "mean", ms_of(t->took_us / t->calls), "p50",
			 ms_of(percentile_us(t, 50)), "p90", ms_of(percentile_us(t, 90)),
			 "p99", ms_of(percentile_us(t, 99)));
}

json_t *jsl_counts_json(const struct jsl_counts *c, const Store__Endpoint *e,
			uint64_t instances)
{
	const struct jsl_function_counts *f =
		e != NULL ? get(c, jsl_counts_id(c, e->owner, e->name)) : NULL;
	const struct jsl_tally t = f != NULL ? total(f) : (struct jsl_tally){0};
	uint64_t refused = t.events[JSL_CALL_REFUSED],
		 abandoned = t.events[JSL_CALL_ABANDONED];
	json_t *o = json_pack("{s:o,s:o,s:o,s:o,s:o}", "calls", jsl_json_integer(t.calls),
			      "errors", jsl_json_integer(t.errors), "cold_starts",
			      jsl_json_integer(t.cold_starts), "latency_ms",
			      latency_json(&t), "instances", jsl_json_integer(instances));

	if (refused > 0)
		jsl_json_set(&o, "refused", jsl_json_integer(refused));
	if (abandoned > 0)
		jsl_json_set(&o, "abandoned", jsl_json_integer(abandoned));
	return o;
}

/* ---- metrics ---- */

/* The values of a label. Names of functions need no escapes. */
struct series {
	const char *function;
	struct jsl_tally tally;
	struct jsl_stream_tally streams;
	uint64_t instances;
};

static void put_number(struct evbuffer *out, const char *name, const struct series *s,
		       uint64_t n)
{
	evbuffer_add_printf(out, "jsl_%s{function=\"%s\"} %" PRIu64 "\n", name,
			    s->function, n);
}

static void put_calls(struct evbuffer *out, const char *name, const struct series *s)
{
	put_number(out, name, s, s->tally.calls);
}

static void put_errors(struct evbuffer *out, const char *name, const struct series *s)
{
	put_number(out, name, s, s->tally.errors);
}

static void put_cold_starts(struct evbuffer *out, const char *name,
			    const struct series *s)
{
	put_number(out, name, s, s->tally.cold_starts);
}

static void put_wakes(struct evbuffer *out, const char *name, const struct series *s)
{
	put_number(out, name, s, s->tally.events[JSL_CALL_WOKEN]);
}

static void put_refused(struct evbuffer *out, const char *name, const struct series *s)
{
	put_number(out, name, s, s->tally.events[JSL_CALL_REFUSED]);
}

static void put_abandoned(struct evbuffer *out, const char *name, const struct series *s)
{
	put_number(out, name, s, s->tally.events[JSL_CALL_ABANDONED]);
}

static void put_instances(struct evbuffer *out, const char *name, const struct series *s)
{
	put_number(out, name, s, s->instances);
}

static void put_open_streams(struct evbuffer *out, const char *name,
			     const struct series *s)
{
	put_number(out, name, s, s->streams.open);
}

static void put_failed_streams(struct evbuffer *out, const char *name,
			       const struct series *s)
{
	put_number(out, name, s, s->streams.failed);
}

static void put_latency(struct evbuffer *out, const char *name, const struct series *s)
{
	const struct jsl_tally *t = &s->tally;
	uint64_t below = 0;

	for (size_t i = 0; i < JSL_COUNTS_BOUNDS; i++) {
		below += t->took[i];
		evbuffer_add_printf(
			out, "jsl_%s_bucket{function=\"%s\",le=\"%g\"} %" PRIu64 "\n",
			name, s->function, bounds_us[i] / 1e6, below);
	}
	evbuffer_add_printf(out,
			    "jsl_%s_bucket{function=\"%s\",le=\"+Inf\"} %" PRIu64 "\n",
			    name, s->function, t->calls);
	evbuffer_add_printf(out, "jsl_%s_sum{function=\"%s\"} %.6f\n", name, s->function,
			    (double)t->took_us / 1e6);
	evbuffer_add_printf(out, "jsl_%s_count{function=\"%s\"} %" PRIu64 "\n", name,
			    s->function, t->calls);
}

static const struct metric {
	const char *name, *type, *help;
	void (*put)(struct evbuffer *out, const char *name, const struct series *s);
} metrics[] = {
	{"function_calls_total", "counter", "Calls at this gateway, and scheduled runs",
	 put_calls},
	{"function_errors_total", "counter",
	 "Calls with a 5xx, and failed scheduled runs", put_errors},
	{"function_cold_starts_total", "counter", "Calls that have waited for a new JVM",
	 put_cold_starts},
	{"function_wakes_total", "counter",
	 "Calls that have waited for an instance to wake", put_wakes},
	{"function_refused_total", "counter",
	 "Calls that got 429 or 503 for a limit or for lack of an instance", put_refused},
	{"function_abandoned_total", "counter",
	 "Calls whose client left before the response", put_abandoned},
	{"function_call_seconds", "histogram",
	 "From the end of a request to its response", put_latency},
	{"function_instances", "gauge", "Instances in the whole cluster", put_instances},
	{"function_streams", "gauge", "Open streamed responses and WebSockets",
	 put_open_streams},
	{"function_stream_failures_total", "counter",
	 "Streams that the function or its worker has cut off", put_failed_streams},
};

void jsl_counts_metrics(const struct jsl_counts *c, struct evbuffer *out)
{
	for (const struct metric *m = metrics; m < metrics + JSL_COUNT(metrics); m++) {
		jsl_metrics_describe(out, m->name, m->help, m->type);
		for (size_t i = 0; i < JSL_COUNTS_LABELS; i++) {
			const struct jsl_function_counts *f = c->labelled[i];

			if (f != NULL)
				m->put(out, m->name,
				       &(struct series){f->name, total(f), f->streams,
							c->instances[i]});
		}
		m->put(out, m->name,
		       &(struct series){OTHERS, c->others, c->other_streams,
					c->instances[JSL_COUNTS_LABELS]});
	}
}

/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The metrics of a gateway: its requests, its cache, and its jobs by status and duration.
 */

#include "config.h"

#include "app/daemon/metrics.h"
#include "app/gateway/core/gateway_int.h"
#include "base/log.h"

#define WRONG_ANSWER (JSL_GATEWAY__STATUSES - 1)

/* From a small program in a warm JVM to the longest that the defaults allow. */
static const uint32_t bounds_ms[JSL_GATEWAY__BOUNDS] = {
	25, 50, 100, 250, 500, 1000, 2500, 5000, 10000, 30000, 60000, 120000};

void jsl_gateway__job_ended(struct jsl_gateway *g, const struct jsl_outcome *o, int code)
{
	const struct jsl_execution *ran = &o->execution;
	uint64_t us = ran->queued_us + o->result.compile_us + o->result.run_us;
	struct jsl_gateway__ended *e = &g->ended;
	size_t i = 0;

	jsl_log_write(&g->log, JSL_LOG_VERBOSE, "gateway",
		      "job %s: %d %s, worker %llu, epoch %llu, attempts %u", o->id, code,
		      jsl_store_status_str(o->status), (unsigned long long)ran->worker,
		      (unsigned long long)ran->epoch, ran->attempts);
	if (o->status == JSL_STORE_WRONG_ANSWER)
		e->jobs[WRONG_ANSWER]++;
	else
		e->jobs[o->status < WRONG_ANSWER ? o->status : JSL_STATUS_INTERNAL]++;
	if (!jsl_outcome_has_times(o))
		return;
	while (i < JSL_GATEWAY__BOUNDS && us > bounds_ms[i] * UINT64_C(1000))
		i++;
	e->took[i]++;
	e->took_us += us;
}

static void write_ended(const struct jsl_gateway__ended *e, struct evbuffer *out)
{
	const char *names[JSL_GATEWAY__STATUSES] = {0};

	for (int i = JSL_STATUS_OK; i < WRONG_ANSWER; i++)
		names[i] = jsl_status_str((enum jsl_status)i);
	names[JSL_STATUS_NO_SANDBOX] = "no_sandbox"; /* clients see "internal" */
	names[WRONG_ANSWER] = jsl_store_status_str(JSL_STORE_WRONG_ANSWER);
	jsl_metrics_counters(out, "gateway_verdicts_total", "Jobs that ended, by status",
			     "status", names, e->jobs, JSL_GATEWAY__STATUSES);
	jsl_metrics_histogram(out, "gateway_job_seconds",
			      "Waiting, compiling and running of jobs", bounds_ms,
			      e->took, JSL_GATEWAY__BOUNDS, e->took_us);
}

static void write_bounds(const struct jsl_http_stats *http, struct evbuffer *out)
{
	const char *names[JSL_RESOURCES_BOUNDED];

	for (int i = 0; i < JSL_RESOURCES_BOUNDED; i++)
		names[i] = jsl_http_bound_str((enum jsl_resource)i);
	jsl_metrics_counters(out, "gateway_over_bound_total",
			     "Requests refused because their key was at a bound", "bound",
			     names, http->over_bound, JSL_RESOURCES_BOUNDED);
	jsl_metrics_counter(out, "gateway_crowded_out_total",
			    "Requests of keys refused because others had left no room",
			    http->crowded_out);
}

void jsl_gateway__metrics(void *arg, struct evbuffer *out)
{
	struct jsl_gateway *g = arg;
	struct jsl_http_stats http;

	jsl_http_stats(g->http, &http);
	jsl_metrics_http(out, &http);
	jsl_metrics_counter(out, "cache_hits_total", "Requests answered from the cache",
			    g->cache.hits);
	jsl_metrics_counter(out, "cache_misses_total",
			    "Requests that the cache did not know", g->cache.misses);
	jsl_metrics_counter(out, "cache_cleared_total",
			    "Times that the cache was emptied", g->cache.generation);
	jsl_metrics_gauge(out, "cache_entries", "Answers in the cache",
			  g->cache.map.count);
	jsl_metrics_gauge(out, "cache_bytes", "Bytes of the cache in use",
			  g->ledger.total[JSL_RESOURCE_CACHE]);
	jsl_metrics_counter(out, "flights_joined_total",
			    "Requests that waited for the job of an identical one",
			    g->joined);
	jsl_metrics_counter(out, "idempotency_replays_total",
			    "Requests answered as the first one with their "
			    "Idempotency-Key was",
			    g->replayed);
	jsl_metrics_gauge(out, "idempotency_keys", "Idempotency-Keys that are remembered",
			  g->idempotency.map.count);
	jsl_metrics_gauge(out, "flights", "Jobs that requests wait for", g->n_flights);
	jsl_metrics_counter(out, "gateway_jobs_total", "Jobs made from requests",
			    g->jobs);
	jsl_metrics_counter(out, "gateway_full_total",
			    "Jobs refused by a full queue, here or at the leader",
			    g->full);
	write_bounds(&http, out);
	write_ended(&g->ended, out);
	jsl_counts_metrics(&g->counts, out);
	jsl_metrics_health(out, g->health);
	if (g->cluster.metrics != NULL)
		g->cluster.metrics(g->cluster.arg, out);
}

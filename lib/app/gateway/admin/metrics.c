/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The metrics of a gateway: its requests, its cache, and its jobs by status and duration.
 */

#include "config.h"

#include "app/daemon/metrics.h"
#include "app/gateway/admin/metrics.h"
#include "app/gateway/core/gateway_int.h"
#include "app/gateway/stats/problems.h"

static void write_bounds(const struct jsl_http_stats *http, struct evbuffer *out)
{
	const char *names[JSL_RESOURCES_BOUNDED];

	for (int i = 0; i < JSL_RESOURCES_BOUNDED; i++)
		names[i] = jsl_http_bound_str((enum jsl_resource)i);
	jsl_metrics_counters(out, "gateway_over_bound_total",
			     "Requests over an API key's limit of a shared resource",
			     "bound", names, http->over_bound, JSL_RESOURCES_BOUNDED);
	jsl_metrics_counter(out, "gateway_crowded_out_total",
			    "Requests refused because a shared resource was exhausted",
			    http->crowded_out);
}

static void write_http(const struct jsl_gateway *g, const struct jsl_http_stats *http,
		       struct evbuffer *out)
{
	jsl_metrics_http(out, http);
	jsl_metrics_gauge(out, "http_service_connections",
			  "Open connections between functions",
			  g->ledger.total[JSL_RESOURCE_SERVICE_CONNECTIONS]);
	jsl_metrics_gauge(out, "http_nested_calls", "Open calls between functions",
			  g->ledger.total[JSL_RESOURCE_NESTED_CALLS]);
}

void jsl_gateway_metrics_write(void *arg, struct evbuffer *out)
{
	struct jsl_gateway *g = arg;
	struct jsl_http_stats http;

	jsl_http_stats(g->http, &http);
	write_http(g, &http, out);
	jsl_metrics_counter(out, "cache_hits_total", "Requests answered from the cache",
			    g->cache.hits);
	jsl_metrics_counter(out, "cache_misses_total",
			    "Requests that the cache did not know", g->cache.misses);
	jsl_metrics_counter(out, "cache_cleared_total",
			    "Times that the cache was emptied", g->cache.generation);
	jsl_metrics_gauge(out, "cache_entries", "Responses in the cache",
			  g->cache.map.count);
	jsl_metrics_gauge(out, "cache_bytes", "Bytes of the cache in use",
			  g->ledger.total[JSL_RESOURCE_CACHE]);
	jsl_metrics_counter(out, "flights_joined_total",
			    "Requests that waited for the job of an identical one",
			    g->joined);
	jsl_metrics_counter(out, "idempotency_replays_total",
			    "Responses repeated for an Idempotency-Key", g->replayed);
	jsl_metrics_gauge(out, "idempotency_keys", "Idempotency-Keys that are remembered",
			  g->idempotency.map.count);
	jsl_metrics_gauge(out, "flights", "Jobs that requests wait for", g->n_flights);
	jsl_metrics_counter(out, "gateway_jobs_total", "Jobs made from requests",
			    g->jobs);
	jsl_metrics_counter(out, "gateway_full_total",
			    "Jobs refused by a full queue, here or at the leader",
			    g->full);
	write_bounds(&http, out);
	jsl_job_stats_metrics(&g->ended, out);
	jsl_counts_metrics(&g->counts, out);
	jsl_function_problems_metrics(jsl_store_client_problems(g->store_client), out);
	jsl_metrics_health(out, g->health);
	if (g->cluster.metrics != NULL)
		g->cluster.metrics(g->cluster.arg, out);
}

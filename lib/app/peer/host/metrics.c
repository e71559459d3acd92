/* SPDX-License-Identifier: BSD-2-Clause */
/* The metrics of the host. They name no function, so their labels are bounded. */

#include "app/daemon/metrics.h"
#include "app/peer/host/host_int.h"
#include "base/util.h"

/* From a frozen instance to a large image on a slow disk. */
static const uint32_t wake_bounds_ms[HOST_WAKE_BOUNDS] = {10,  25,   50,   100,	 250,
							  500, 1000, 2500, 10000};

void host__count_wake(struct host *h, uint64_t wake_us)
{
	size_t i = 0;

	while (i < HOST_WAKE_BOUNDS && wake_us > wake_bounds_ms[i] * UINT64_C(1000))
		i++;
	h->wakes[i]++;
	h->wakes_us += wake_us;
}

static void put_counters(const struct host *h, struct evbuffer *out)
{
	static const char *const ends[HOST_ENDS] = {
		[JSL_POOL_STOP_IDLE] = "idle",
		[JSL_POOL_STOP_EVICTED] = "evicted",
		[JSL_POOL_STOP_DISPLACED] = "key_limit",
		[JSL_POOL_STOP_REPLACED] = "replaced",
		[JSL_POOL_STOP_DELETED] = "deleted",
		[JSL_POOL_STOP_SURPLUS] = "surplus",
		[JSL_POOL_STOP_DRAINED] = "failed",
		[JSL_POOL_STOP_WORKER] = "stopping",
		[JSL_POOL_STOP_UNHEALTHY] = "unhealthy",
		[JSL_POOL_STOP_ABORTED] = "aborted",
		[JSL_POOL_STOP_EXPIRED] = "sleep_expired",
		[JSL_POOL_STOP_NO_DISK] = "image_evicted",
		[JSL_POOL_STOP_SLEEPERS] = "sleeping_limit",
		[JSL_POOL_STOP_VOLUME] = "volume",
		[HOST_END_START_FAILED] = "start_failed",
		[HOST_END_WAKE_FAILED] = "wake_failed",
	};
	static const char *const answers[JSL_ANSWER_LOST] = {
		[JSL_ANSWER_ANSWERED] = "answered", [JSL_ANSWER_FAILED] = "failed",
		[JSL_ANSWER_TIMEOUT] = "timeout",   [JSL_ANSWER_FULL] = "full",
		[JSL_ANSWER_REFUSED] = "refused",   [JSL_ANSWER_GONE] = "gone",
	};

	jsl_metrics_counter(out, "instance_starts_total", "Starts of instances",
			    h->starts);
	jsl_metrics_counters(out, "instance_ends_total", "Ended instances, by reason",
			     "reason", ends, h->ends, JSL_COUNT(ends));
	jsl_metrics_counters(out, "instance_calls_total",
			     "Calls of handlers at this worker, by outcome", "outcome",
			     answers, h->answers, JSL_COUNT(answers));
}

static void put_abandoned(const struct host *h, struct evbuffer *out)
{
	static const char *const states[HOST_ABANDONED_STATES] = {
		[HOST_WAS_WAITING] = "waiting",
		[HOST_WAS_RUNNING] = "running",
	};

	jsl_metrics_counters(out, "instance_calls_abandoned_total",
			     "Calls whose client left before the response, by state",
			     "state", states, h->abandoned, JSL_COUNT(states));
}

static void put_streams(const struct host *h, struct evbuffer *out, uint32_t open)
{
	static const char *const ends[HOST_STREAM_ENDS] = {
		[HOST_STREAM_COMPLETE] = "complete",
		[HOST_STREAM_CANCELLED] = "cancelled",
		[HOST_STREAM_CUT] = "stopped",
		[HOST_STREAM_TIMEOUT] = "timeout",
		[HOST_STREAM_FAILED] = "failed",
	};

	jsl_metrics_gauge(out, "instance_streams", "Calls that have an open stream",
			  open);
	jsl_metrics_counters(out, "instance_stream_ends_total",
			     "Ended streamed responses and WebSockets, by reason",
			     "reason", ends, h->stream_ends, JSL_COUNT(ends));
}

static void put_sleeps(const struct host *h, struct evbuffer *out, uint64_t image_bytes)
{
	static const char *const outcomes[HOST_SLEEPS] = {
		[HOST_SLEEPING] = "sleeping",
		[HOST_FROZEN] = "frozen",
	};
	uint64_t limit_mb = h->owner->daemon->conf->functions.hibernation_mb;

	jsl_metrics_gauge(out, "instance_image_bytes",
			  "Disk space of the images of sleeping instances", image_bytes);
	jsl_metrics_gauge(out, "instance_image_limit_bytes",
			  "Disk space that all images may use", limit_mb << 20);
	jsl_metrics_counters(out, "instance_sleeps_total",
			     "Hibernations of instances, by outcome", "outcome", outcomes,
			     h->sleeps, HOST_SLEEPS);
	jsl_metrics_histogram(out, "instance_wake_seconds",
			      "Time that instances took to wake", wake_bounds_ms,
			      h->wakes, HOST_WAKE_BOUNDS, h->wakes_us);
}

static void put_logs(const struct host *h, struct evbuffer *out)
{
	struct jsl_logs_stats s = jsl_logs_stats(h->logs);

	jsl_metrics_gauge(out, "instance_log_bytes", "Memory of the logs of functions",
			  s.memory_bytes);
	jsl_metrics_gauge(out, "instance_log_file_bytes",
			  "Disk space of the logs of functions", s.file_bytes);
	jsl_metrics_counter(out, "instance_log_dropped_lines_total",
			    "Log lines that were dropped before a write",
			    s.dropped_lines);
}

void host_metrics(const struct host *h, struct evbuffer *out)
{
	static const char *const states[] = {[0] = "starting", "busy",	      "idle",
					     "ending",	       "hibernating", "sleeping",
					     "frozen",	       "waking"};
	struct jsl_pool_stats s = jsl_pool_stats(h->pool, 0);
	const uint64_t instances[] = {s.starting,    s.busy,	 s.idle,   s.ending,
				      s.hibernating, s.sleeping, s.frozen, s.waking};

	jsl_metrics_gauges(out, "instances", "Instances of handlers, by state", "state",
			   states, instances, JSL_COUNT(states));
	jsl_metrics_gauge(out, "instance_calls_running", "Calls that instances have",
			  s.running);
	jsl_metrics_gauge(out, "instance_calls_waiting",
			  "Calls that wait for an instance", s.waiting);
	jsl_metrics_gauge(out, "instance_memory_bytes",
			  "Memory that instances use, or reserve for their start",
			  s.memory_bytes);
	jsl_metrics_gauge(out, "instance_memory_limit_bytes",
			  "Memory that all instances may use", h->memory_bytes);
	put_streams(h, out, s.streams);
	put_sleeps(h, out, s.image_bytes);
	put_logs(h, out);
	put_counters(h, out);
	put_abandoned(h, out);
	if (h->volumes != NULL)
		peer_volumes_metrics(h->volumes, out);
}

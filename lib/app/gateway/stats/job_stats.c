/* SPDX-License-Identifier: BSD-2-Clause */
/* Statistics of ended jobs; see job_stats.h. */

#include "config.h"

#include "app/daemon/metrics.h"
#include "app/gateway/stats/job_stats.h"
#include "base/log.h"

#define WRONG_ANSWER (JSL_JOB_STATS_STATUSES - 1)

/* From a small program in a warm JVM to the longest that the defaults allow. */
static const uint32_t bounds_ms[JSL_JOB_STATS_BOUNDS] = {
	25, 50, 100, 250, 500, 1000, 2500, 5000, 10000, 30000, 60000, 120000};

void jsl_job_stats_record(struct jsl_job_stats *stats, const struct jsl_log *log,
			  const struct jsl_outcome *o, int code)
{
	const struct jsl_execution *ran = &o->execution;
	uint64_t us = ran->queued_us + o->result.compile_us + o->result.run_us;
	size_t i = 0;

	jsl_log_write(log, JSL_LOG_VERBOSE, "gateway",
		      "job %s: %d %s, worker %llu, epoch %llu, attempts %u", o->id, code,
		      jsl_store_status_str(o->status), (unsigned long long)ran->worker,
		      (unsigned long long)ran->epoch, ran->attempts);
	if (o->status == JSL_STORE_WRONG_ANSWER)
		stats->jobs[WRONG_ANSWER]++;
	else
		stats->jobs[o->status < WRONG_ANSWER ? o->status : JSL_STATUS_INTERNAL]++;
	if (!jsl_outcome_has_times(o))
		return;
	while (i < JSL_JOB_STATS_BOUNDS && us > bounds_ms[i] * UINT64_C(1000))
		i++;
	stats->took[i]++;
	stats->took_us += us;
}

void jsl_job_stats_metrics(const struct jsl_job_stats *stats, struct evbuffer *out)
{
	const char *names[JSL_JOB_STATS_STATUSES] = {0};

	for (int i = JSL_STATUS_OK; i < WRONG_ANSWER; i++)
		names[i] = jsl_status_str((enum jsl_status)i);
	names[JSL_STATUS_NO_SANDBOX] = "no_sandbox"; /* clients see "internal" */
	names[WRONG_ANSWER] = jsl_store_status_str(JSL_STORE_WRONG_ANSWER);
	jsl_metrics_counters(out, "gateway_verdicts_total", "Jobs that ended, by status",
			     "status", names, stats->jobs, JSL_JOB_STATS_STATUSES);
	jsl_metrics_histogram(out, "gateway_job_seconds",
			      "Waiting, compiling and running of jobs", bounds_ms,
			      stats->took, JSL_JOB_STATS_BOUNDS, stats->took_us);
}

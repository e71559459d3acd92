/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_GATEWAY_STATS_JOB_STATS_H
#define JSL_GATEWAY_STATS_JOB_STATS_H

/* Counts the jobs that have ended, from all routes, by status and by duration. */

#include <jsl/log.h>

#include "app/gateway/render/outcome.h"

#define JSL_JOB_STATS_BOUNDS 12 /* of the histogram of durations */

/* The counters of statuses. The one after those of enum jsl_status is wrong_answer. */
#define JSL_JOB_STATS_STATUSES (JSL_STATUS_CHECKER_ERROR + 2)

struct evbuffer;

struct jsl_job_stats {
	uint64_t jobs[JSL_JOB_STATS_STATUSES]; /* by their status */
	/* Jobs that ran, by the time from their submission to their end. */
	uint64_t took[JSL_JOB_STATS_BOUNDS + 1];
	uint64_t took_us; /* the sum */
};

/** Count the end of a job, and write it to @log. @code is its HTTP status. */
void jsl_job_stats_record(struct jsl_job_stats *stats, const struct jsl_log *log,
			  const struct jsl_outcome *o, int code);

/** Append the counters to @out in the format of Prometheus. */
void jsl_job_stats_metrics(const struct jsl_job_stats *stats, struct evbuffer *out);

#endif

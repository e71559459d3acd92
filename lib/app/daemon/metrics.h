/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_DAEMON_METRICS_H
#define JSL_DAEMON_METRICS_H

/*
 * The text format of Prometheus, version 0.0.4. Each metric has a HELP and a TYPE line,
 * and its name begins with jsl_. Values are numbers and labels are plain words, so no
 * escaping is needed.
 */

#include <stdbool.h>

#include <jsl/node.h>
#include <jsl/runner.h>

#include "app/daemon/health.h"
#include "app/http/http.h"
#include "app/daemon/logfile.h"

struct evbuffer;
struct jsl_store;

#define JSL_METRICS_TYPE "text/plain; version=0.0.4; charset=utf-8"

/** One metric; @name without the prefix. A counter's name ends in _total. */
void jsl_metrics_counter(struct evbuffer *out, const char *name, const char *help,
			 uint64_t value);
void jsl_metrics_gauge(struct evbuffer *out, const char *name, const char *help,
		       uint64_t value);

/** The HELP and TYPE lines of a metric whose samples the caller writes. */
void jsl_metrics_describe(struct evbuffer *out, const char *name, const char *help,
			  const char *type);

/** A counter of seconds from microseconds. */
void jsl_metrics_seconds(struct evbuffer *out, const char *name, const char *help,
			 uint64_t value_us);

/** A counter for each of the @n values of @label, except those that are NULL. */
void jsl_metrics_counters(struct evbuffer *out, const char *name, const char *help,
			  const char *label, const char *const *values,
			  const uint64_t *counts, size_t n);

/** The same for gauges. */
void jsl_metrics_gauges(struct evbuffer *out, const char *name, const char *help,
			const char *label, const char *const *values,
			const uint64_t *counts, size_t n);

/**
 * A histogram of seconds. @bounds_ms has @n upper bounds in ascending order. @counts has
 * the number of values up to each bound, and then that of larger values. @sum_us is the
 * sum.
 */
void jsl_metrics_histogram(struct evbuffer *out, const char *name, const char *help,
			   const uint32_t *bounds_ms, const uint64_t *counts, size_t n,
			   uint64_t sum_us);

void jsl_metrics_node(struct evbuffer *out, const struct jsl_node_stats *stats);
void jsl_metrics_election(struct evbuffer *out, enum jsl_election_role role,
			  struct jsl_election_leader leader, bool ready);
void jsl_metrics_health(struct evbuffer *out, struct jsl_health *health);
void jsl_metrics_runner(struct evbuffer *out, const struct jsl_runner_stats *stats);
void jsl_metrics_store(struct evbuffer *out, const struct jsl_store *store,
		       enum jsl_election_role role);
void jsl_metrics_http(struct evbuffer *out, const struct jsl_http_stats *stats);
void jsl_metrics_log(struct evbuffer *out, const struct jsl_logfile *lf);

#endif

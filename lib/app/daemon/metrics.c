/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Metrics for Prometheus; see metrics.h. jsl/node.h and jsl/runner.h define the counters.
 * The texts in this file are for operators.
 */

#include "config.h"

#include <event2/buffer.h>
#include <string.h>

#include "app/daemon/metrics.h"
#include "app/store/store.h"
#include "base/util.h"

/* A counter if its name has "_total", as Prometheus names them; else a gauge. */
struct row {
	const char *name;
	const char *help;
	uint64_t value;
};

static void put(struct evbuffer *out, const char *name, const char *help,
		const char *type, uint64_t value)
{
	evbuffer_add_printf(out, "# HELP jsl_%s %s\n# TYPE jsl_%s %s\njsl_%s %llu\n",
			    name, help, name, type, name, (unsigned long long)value);
}

void jsl_metrics_counter(struct evbuffer *out, const char *name, const char *help,
			 uint64_t value)
{
	put(out, name, help, "counter", value);
}

void jsl_metrics_gauge(struct evbuffer *out, const char *name, const char *help,
		       uint64_t value)
{
	put(out, name, help, "gauge", value);
}

static void put_seconds(struct evbuffer *out, const char *name, const char *help,
			const char *type, uint64_t value_us)
{
	evbuffer_add_printf(out, "# HELP jsl_%s %s\n# TYPE jsl_%s %s\njsl_%s %llu.%06u\n",
			    name, help, name, type, name,
			    (unsigned long long)(value_us / 1000000),
			    (unsigned int)(value_us % 1000000));
}

void jsl_metrics_seconds(struct evbuffer *out, const char *name, const char *help,
			 uint64_t value_us)
{
	put_seconds(out, name, help, "counter", value_us);
}

void jsl_metrics_describe(struct evbuffer *out, const char *name, const char *help,
			  const char *type)
{
	evbuffer_add_printf(out, "# HELP jsl_%s %s\n# TYPE jsl_%s %s\n", name, help, name,
			    type);
}

static void put_labelled(struct evbuffer *out, const char *name, const char *help,
			 const char *type, const char *label, const char *const *values,
			 const uint64_t *counts, size_t n)
{
	jsl_metrics_describe(out, name, help, type);
	for (size_t i = 0; i < n; i++)
		if (values[i] != NULL)
			evbuffer_add_printf(out, "jsl_%s{%s=\"%s\"} %llu\n", name, label,
					    values[i], (unsigned long long)counts[i]);
}

void jsl_metrics_counters(struct evbuffer *out, const char *name, const char *help,
			  const char *label, const char *const *values,
			  const uint64_t *counts, size_t n)
{
	put_labelled(out, name, help, "counter", label, values, counts, n);
}

void jsl_metrics_gauges(struct evbuffer *out, const char *name, const char *help,
			const char *label, const char *const *values,
			const uint64_t *counts, size_t n)
{
	put_labelled(out, name, help, "gauge", label, values, counts, n);
}

void jsl_metrics_histogram(struct evbuffer *out, const char *name, const char *help,
			   const uint32_t *bounds_ms, const uint64_t *counts, size_t n,
			   uint64_t sum_us)
{
	unsigned long long below = 0;

	evbuffer_add_printf(out, "# HELP jsl_%s %s\n# TYPE jsl_%s histogram\n", name,
			    help, name);
	for (size_t i = 0; i < n; i++) {
		below += counts[i];
		evbuffer_add_printf(out, "jsl_%s_bucket{le=\"%g\"} %llu\n", name,
				    bounds_ms[i] / 1000.0, below);
	}
	below += counts[n];
	evbuffer_add_printf(out,
			    "jsl_%s_bucket{le=\"+Inf\"} %llu\njsl_%s_sum %.6f\n"
			    "jsl_%s_count %llu\n",
			    name, below, name, (double)sum_us / 1000000, name, below);
}

static void put_rows(struct evbuffer *out, const struct row *rows, size_t n)
{
	for (size_t i = 0; i < n; i++)
		put(out, rows[i].name, rows[i].help,
		    strstr(rows[i].name, "_total") != NULL ? "counter" : "gauge",
		    rows[i].value);
}

#define PUT_ROWS(out, rows) put_rows(out, rows, JSL_COUNT(rows))

static void put_traffic(struct evbuffer *out, const struct jsl_node_stats *s)
{
	const struct row rows[] = {
		{"datagrams_received_total", "UDP messages received", s->datagrams_in},
		{"datagrams_sent_total", "UDP messages sent", s->datagrams_out},
		{"frames_received_total", "TCP messages received", s->frames_in},
		{"frames_sent_total", "TCP messages sent", s->frames_out},
		{"frames_malformed_total", "Malformed TCP messages", s->frames_malformed},
		{"progress_dropped_total",
		 "Progress reports dropped because a connection is slow",
		 s->progress_dropped},
		{"links", "Open TCP connections that were accepted", s->links},
		{"links_strangers", "Accepted connections from nodes not identified yet",
		 s->strangers},
		{"elections_total", "Changes of the known leader", s->elections},
		{"members_failed_total", "Members declared failed", s->members_failed},
	};

	PUT_ROWS(out, rows);
}

static void put_jobs(struct evbuffer *out, const struct jsl_node_stats *s)
{
	const struct row rows[] = {
		{"jobs_submitted_total", "Jobs submitted at this node",
		 s->jobs_submitted},
		{"jobs_done_total", "Jobs submitted at this node that ended",
		 s->jobs_done},
		{"jobs_requeued_total", "Jobs reassigned to another worker, as leader",
		 s->jobs_requeued},
		{"jobs_adopted_total", "Running jobs taken over as leader",
		 s->jobs_adopted},
		{"jobs_quarantined_total", "Jobs given up after too many workers failed",
		 s->jobs_quarantined},
		{"jobs_refused_total", "Jobs refused because the queue is full",
		 s->jobs_refused},
		{"results_duplicate_total", "Results received twice",
		 s->results_duplicate},
		{"orders_stale_total", "Refused orders of a former leader",
		 s->orders_stale},
		{"queue_waiting", "Jobs accepted and not assigned, as leader",
		 s->queue.waiting},
		{"queue_running", "Jobs assigned, as leader", s->queue.running},
		{"queue_finished", "Results not yet delivered, as leader",
		 s->queue.finished},
		{"queue_workers", "Workers that accept jobs, as leader",
		 s->queue.workers},
		{"queue_slots", "Slots of the workers that accept jobs", s->queue.slots},
		{"queue_bytes", "Bytes of payloads held, as leader", s->queue.bytes},
		{"jobs_running", "Jobs running on this node", s->running},
		{"jobs_held", "Unfinished jobs submitted at this node", s->held},
	};

	PUT_ROWS(out, rows);
}

static void put_causes(struct evbuffer *out, const char *name, const char *help,
		       const uint64_t counts[JSL_NODE_CAUSES])
{
	const char *causes[JSL_NODE_CAUSES];

	for (unsigned int i = 0; i < JSL_NODE_CAUSES; i++)
		causes[i] = jsl_node_cause_str((enum jsl_node_cause)i);
	jsl_metrics_counters(out, name, help, "cause", causes, counts, JSL_NODE_CAUSES);
}

static void put_journal(struct evbuffer *out, const struct jsl_node_stats *s)
{
	enum { STATES = JSL_NODE_JOURNAL_FAILED + 1 };
	bool lacking = (s->conditions & JSL_NODE_LACKING) != 0;
	bool usable = s->journal == JSL_NODE_JOURNAL_UNUSED ||
		      s->journal == JSL_NODE_JOURNAL_OPEN;
	const struct row rows[] = {
		{"journal_current", "1 while this voter has caught up with the journal",
		 usable && !lacking},
		{"journal_lacking", "1 while this voter may lack entries", lacking},
		{"journal_disk_full", "1 while writes of this voter wait for disk space",
		 (s->conditions & JSL_NODE_DISK_FULL) != 0},
		{"journal_last_index", "Index of the last entry", s->journal_last},
		{"journal_durable_index", "Index of the last entry on this disk",
		 s->journal_durable},
		{"journal_committed_index", "Index of the last applied entry",
		 s->journal_committed},
	};
	const char *states[STATES];
	uint64_t now[STATES];

	PUT_ROWS(out, rows);
	for (unsigned int i = 0; i < STATES; i++) {
		states[i] = jsl_health_journal_str((enum jsl_node_journal_state)i);
		now[i] = i == s->journal;
	}
	put_labelled(out, "journal_state", "1 for the state of this voter's journal",
		     "gauge", "state", states, now, STATES);
}

void jsl_metrics_node(struct evbuffer *out, const struct jsl_node_stats *stats)
{
	put_traffic(out, stats);
	put_causes(out, "datagrams_refused_total", "UDP messages refused",
		   stats->datagrams_refused);
	put_causes(out, "links_refused_total",
		   "TCP connections, or messages on them, refused", stats->links_refused);
	put_jobs(out, stats);
	put_journal(out, stats);
	put_seconds(out, "lease_seconds", "Current length of the leader's lease", "gauge",
		    stats->lease_ms * 1000);
}

/* Without a leader, the leases run out, and no disk serves. */
static void put_disks(struct evbuffer *out, const Store__Disks *all, bool has_leader)
{
	uint64_t up[JSL_DISKS_MAX], owners[JSL_DISKS_MAX], epochs[JSL_DISKS_MAX];
	uint64_t sizes[JSL_DISKS_MAX];
	size_t n = jsl_min(all->n_of, (size_t)JSL_DISKS_MAX);
	const char *names[JSL_DISKS_MAX];

	for (size_t i = 0; i < n; i++) {
		const Store__Disk *d = all->of[i]->disk;

		names[i] = d->name;
		up[i] = has_leader && all->of[i]->is_serving;
		owners[i] = d->owner;
		epochs[i] = d->epoch;
		sizes[i] = (uint64_t)d->size_gb << 30;
	}
	jsl_metrics_gauges(out, "disk_up", "1 while a worker serves the replicated disk",
			   "disk", names, up, n);
	jsl_metrics_gauges(out, "disk_owner", "Id of the disk's owner, 0 for none",
			   "disk", names, owners, n);
	jsl_metrics_gauges(out, "disk_epoch",
			   "Epoch of the disk, which grows with each new owner", "disk",
			   names, epochs, n);
	jsl_metrics_gauges(out, "disk_size_bytes", "Size of the disk's device", "disk",
			   names, sizes, n);
}

void jsl_metrics_health(struct evbuffer *out, struct jsl_health *health)
{
	const struct jsl_health_facts *facts = jsl_health_look(health);
	const char *codes[JSL_PROBLEM_CODES];
	struct jsl_health_summary s;

	if (facts == NULL)
		return;
	s = jsl_problems_list(facts, NULL, NULL);
	for (unsigned int i = 0; i < JSL_PROBLEM_CODES; i++)
		codes[i] = jsl_problem_str((enum jsl_problem_code)i);
	jsl_metrics_gauge(out, "health_status", "0 for ok, 1 for degraded, 2 for down",
			  s.status);
	put_labelled(out, "health_problems", "Problems of the cluster, by code", "gauge",
		     "code", codes, s.problems, JSL_PROBLEM_CODES);
	jsl_metrics_gauge(out, "voters", "Voters in the current list", s.voters);
	jsl_metrics_gauge(out, "voters_sound", "Voters that count for a majority",
			  s.sound_voters);
	jsl_metrics_gauge(out, "files_incomplete", "Stored files that some voter lacks",
			  facts->files.incomplete);
	jsl_metrics_gauge(out, "files_endangered", "Stored files that no majority has",
			  facts->files.endangered);
	jsl_metrics_gauge(out, "files_lost", "Stored files that no live voter has",
			  facts->files.lost);
	if (facts->disks != NULL && facts->disks->n_of > 0)
		put_disks(out, facts->disks, facts->leader != 0);
}

void jsl_metrics_election(struct evbuffer *out, enum jsl_election_role role,
			  struct jsl_election_leader leader, bool ready)
{
	const struct row rows[] = {
		{"leading", "1 while this node leads", role == JSL_ELECTION_LEADING},
		{"leader_id", "Id of the known leader, 0 for none",
		 leader.epoch != 0 ? leader.id : 0},
		{"leader_epoch", "Epoch of the known leader, 0 for none", leader.epoch},
		{"ready", "1 while there is a leader with a worker", ready},
	};

	PUT_ROWS(out, rows);
}

static void put_runner_times(struct evbuffer *out, const struct jsl_runner_stats *s)
{
	jsl_metrics_seconds(out, "runner_compiler_start_seconds_total",
			    "Time until compilers were ready", s->compiler_start_us);
	jsl_metrics_seconds(out, "runner_pool_start_seconds_total",
			    "Time until JVMs of the pool were ready", s->pool_start_us);
	jsl_metrics_seconds(out, "runner_compile_seconds_total", "Time spent compiling",
			    s->compile_us);
	jsl_metrics_seconds(out, "runner_run_seconds_total", "Time spent running",
			    s->run_us);
	jsl_metrics_seconds(out, "runner_cpu_seconds_total", "CPU time of programs",
			    s->cpu_us);
}

static void put_relay(struct evbuffer *out, const struct jsl_runner_stats *s)
{
	static const char *const outcomes[] = {
		[0] = "connected", "refused", "failed", "limit"};
	static const char *const directions[] = {[0] = "sent", "received"};
	const uint64_t connections[] = {s->relay_connected, s->relay_refused,
					s->relay_failed, s->relay_turned_away};
	const uint64_t bytes[] = {s->relay_sent_bytes, s->relay_received_bytes};

	jsl_metrics_gauge(out, "relay_open_connections",
			  "Open outbound connections of functions", s->relay_open);
	jsl_metrics_counters(out, "relay_connections_total",
			     "Outbound connections of functions, by outcome", "outcome",
			     outcomes, connections, JSL_COUNT(outcomes));
	jsl_metrics_counters(out, "relay_bytes_total",
			     "Bytes of outbound connections, by direction", "direction",
			     directions, bytes, JSL_COUNT(directions));
}

void jsl_metrics_runner(struct evbuffer *out, const struct jsl_runner_stats *s)
{
	const struct row rows[] = {
		{"runner_jobs_total", "Programs run here", s->jobs},
		{"runner_compiles_total", "Programs compiled here", s->compiles},
		{"runner_class_hits_total", "Programs whose compiled classes were cached",
		 s->class_hits},
		{"runner_class_bytes", "Bytes of cached classes", s->class_bytes},
		{"runner_compiler_starts_total", "Compilers started", s->compiler_starts},
		{"runner_compiler_recycles_total", "Compilers replaced",
		 s->compiler_recycles},
		{"runner_pool_starts_total", "JVMs started for programs", s->pool_starts},
		{"runner_starts_failed_total", "Compilers and JVMs that did not start",
		 s->starts_failed},
		{"runner_pool_hits_total", "Programs that found a waiting JVM",
		 s->pool_hits},
		{"runner_pool_misses_total", "Programs that had to wait for a JVM",
		 s->pool_misses},
		{"runner_pool_ready", "JVMs waiting for a program", s->pool_ready},
		{"runner_pool_rehearsed", "Waiting JVMs that have loaded common classes",
		 s->pool_rehearsed},
		{"runner_compilers_ready", "Warm compilers", s->compilers_ready},
		{"runner_running", "Programs running", s->running},
		{"runner_fit", "1 while JVMs can be started", s->fit},
		{"runner_disk_failures_total",
		 "Failures to store or read the files of jobs", s->disk_failures},
		{"runner_archived_starts_total",
		 "Compilers and JVMs started with a class archive", s->archived_starts},
		{"runner_archive_builds_total", "Class archives built",
		 s->archive_builds},
	};

	PUT_ROWS(out, rows);
	put_runner_times(out, s);
	put_relay(out, s);
}

void jsl_metrics_http(struct evbuffer *out, const struct jsl_http_stats *s)
{
	const struct row rows[] = {
		{"http_requests_total", "Requests that were served", s->requests},
		{"http_refused_total", "Requests that were refused", s->refused},
		{"http_malformed_total", "Refused requests that were malformed",
		 s->malformed},
		{"http_timeouts_total", "Requests that did not arrive in time",
		 s->timeouts},
		{"http_gone_total", "Clients that left before their response", s->gone},
		{"http_response_bytes_total", "Bytes sent in the bodies of responses",
		 s->bytes_out},
		{"http_accept_errors_total", "Connections that could not be accepted",
		 s->accept_errors},
		{"http_displaced_total",
		 "Idle or anonymous connections closed for new ones", s->displaced},
		{"http_connections", "Open connections", s->connections},
		{"http_streams", "Further connections with an open stream", s->streams},
	};

	PUT_ROWS(out, rows);
}

void jsl_metrics_log(struct evbuffer *out, const struct jsl_logfile *lf)
{
	jsl_metrics_counter(out, "log_lines_lost_total",
			    "Log lines that could not be written", jsl_logfile_lost(lf));
}

void jsl_metrics_store(struct evbuffer *out, const struct jsl_store *store,
		       enum jsl_election_role role)
{
	struct jsl_store_stats s = jsl_store_stats(store);

	/* A removed voter has an old state, which would keep an alert on for ever. */
	if (role == JSL_ELECTION_OBSERVING)
		s.jobs = s.unfinished = s.functions = s.keys = s.bytes = 0;
	jsl_metrics_gauge(out, "store_jobs", "Stored jobs.", s.jobs);
	jsl_metrics_gauge(out, "store_unfinished", "Stored jobs that have not ended.",
			  s.unfinished);
	jsl_metrics_gauge(out, "store_functions", "Stored versions of functions.",
			  s.functions);
	jsl_metrics_gauge(out, "store_keys", "Stored API keys.", s.keys);
	jsl_metrics_gauge(out, "store_bytes", "Size of the store.", s.bytes);
	jsl_metrics_gauge(out, "store_max_bytes", "Limit of the store, journal-mb.",
			  s.max_bytes);
	jsl_metrics_counter(out, "store_accepted_total", "Jobs accepted as the leader.",
			    s.accepted);
	jsl_metrics_counter(out, "store_retried_total",
			    "Failed runs of stored jobs that got a retry.", s.retried);
	jsl_metrics_counter(out, "store_ended_total",
			    "Stored jobs that ended under this leader.", s.ended);
	jsl_metrics_counter(out, "store_calls_total", "Calls taken as the leader.",
			    s.calls);
	jsl_metrics_counter(out, "store_evicted_total", "Jobs evicted from a full store.",
			    s.evicted);
	jsl_metrics_counter(out, "store_refused_quota_total", "Requests over a quota.",
			    s.refused_quota);
	jsl_metrics_counter(out, "store_refused_full_total",
			    "Requests refused by a full store.", s.refused_full);
}

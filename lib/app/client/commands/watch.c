/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * jsl-client deploy --watch: deploys after each change, and prints the function's log in
 * between. It polls the files, because inotify misses changes on network file systems and
 * in folders that a virtual machine shares. Each snapshot precedes its deployment, so a
 * change during a deployment causes another one.
 */

#include "config.h"

#include <poll.h>
#include <string.h>

#include "app/client/api/request.h"
#include "app/client/base/print.h"
#include "app/client/commands/commands.h"
#include "app/client/commands/deploy.h"
#include "app/client/commands/function_logs.h"
#include "app/client/commands/watch_files.h"
#include "base/clock.h"
#include "base/util.h"

#define SCAN_MS		 50
#define SCAN_MAX_MS	 2000
#define SCAN_CPU_PERCENT 3    /* large projects are scanned less often */
#define BUILD_QUIET_MS	 1500 /* a build writes its artifact in several steps */

struct watch {
	struct client client;
	const struct client_line *typed;
	struct client_snapshot seen;
	json_t *attempted; /* the files of the latest deployment */
	int outcome;	   /* its exit code */
	bool is_due;	   /* a deployment follows at @deploy_at_ms */
	bool has_asked_for_build;
	bool is_offline;
	uint64_t scan_at_ms, deploy_at_ms, poll_at_ms;
	struct client_log log;
};

static uint64_t now_ms(void)
{
	return jsl_now_us() / 1000;
}

static void watch_deinit(struct watch *w)
{
	client_snapshot_deinit(&w->seen);
	json_decref(w->attempted);
	client_log_deinit(&w->log);
}

/* ---- the log ---- */

/* A restart can fit between two polls. The history is then empty for a few seconds. */
static bool has_just_started(const struct client *c)
{
	json_auto_t *history = client_try_get(c, "/history");

	return history != NULL && json_array_size(json_object_get(history, "calls")) == 0;
}

/* jsl-gateway --dev loses its functions in a restart, but an undeploy is not undone. */
static int poll_log(struct watch *w)
{
	bool was_offline = w->is_offline, existed = w->log.status == 200;
	int r = client_log_poll(&w->log, &w->client);
	bool is_missing = w->log.status == 404;

	w->poll_at_ms = now_ms() + (w->log.has_more ? 0 : CLIENT_LOG_POLL_MS);
	w->is_offline = w->log.status == 0 || w->log.status >= 500;
	if (w->is_offline && !was_offline) {
		client_complain("%s is unavailable; waiting for it", w->client.gateway);
	} else if (!w->is_offline && was_offline) {
		client_complain("%s is available again", w->client.gateway);
		w->is_due |= is_missing || w->outcome == CLIENT_EXIT_CLUSTER;
	} else if (existed && is_missing && has_just_started(&w->client)) {
		client_complain("%s has restarted", w->client.gateway);
		w->is_due = true;
	} else if (existed && is_missing) {
		client_complain("%s was deleted; the next change deploys it again",
				w->log.name);
	}
	return r;
}

/* The name can change in jsl.json. */
static void select_log(struct watch *w, const char *name)
{
	if (w->log.name != NULL && strcmp(w->log.name, name) == 0)
		return;
	client_log_deinit(&w->log);
	w->log = (struct client_log){.name = client_format("%s", name)};
	(void)client_log_poll(&w->log, &w->client);
}

/* ---- deployments ---- */

static int try_deploy(struct watch *w)
{
	client_autoresolved struct client_resolved resolved = {0};
	const char *incomplete = client_snapshot_incomplete(&w->seen);

	if (incomplete != NULL) {
		client_complain("%s is incomplete or damaged", incomplete);
		return EXIT_FAILURE;
	}
	if (client_resolve_deploy(&resolved, w->typed) != 0)
		return CLIENT_EXIT_USAGE;
	select_log(w, resolved.line.words[1]);
	if (w->seen.build_inputs != NULL) /* an application may start slowly */
		client_complain("deploying %s; its log follows when it is ready",
				w->log.name);
	return client_deploy_once(&w->client, &resolved);
}

static void deploy(struct watch *w)
{
	json_decref(w->attempted);
	w->attempted = json_incref(w->seen.files);
	w->is_due = false;
	w->has_asked_for_build = false;
	w->outcome = try_deploy(w);
	w->poll_at_ms = 0;
	client_complain_at_interrupt("stopped watching");
}

static void redeploy(struct watch *w)
{
	const char *path = client_changed_path(w->attempted, w->seen.files);

	if (path != NULL)
		client_complain("%s has changed", path);
	deploy(w);
	if (w->outcome != 0)
		client_complain("still watching for changes");
}

/* ---- the files ---- */

static void ask_for_build(struct watch *w, const struct client_snapshot *next)
{
	const char *path = client_changed_path(w->seen.build_inputs, next->build_inputs);

	if (path == NULL || w->has_asked_for_build)
		return;
	client_complain("%s has changed; run your build, and its result will be deployed",
			path);
	w->has_asked_for_build = true;
}

/* Deploys only if two scans in a row agree, because an editor saves in several steps. */
static void scan(struct watch *w)
{
	uint64_t start_us = jsl_clock_us(CLOCK_THREAD_CPUTIME_ID);
	struct client_snapshot next = client_snapshot_take(w->typed);
	uint64_t cpu_us = jsl_clock_us(CLOCK_THREAD_CPUTIME_ID) - start_us;
	uint64_t pause_ms = jsl_min(cpu_us * 100 / SCAN_CPU_PERCENT / 1000, SCAN_MAX_MS);
	bool may_be_building = next.build_inputs != NULL || next.error != NULL;
	bool is_same =
		json_equal(next.files, w->seen.files) &&
		(next.error == w->seen.error || json_equal(next.error, w->seen.error));

	if (is_same) {
		ask_for_build(w, &next);
	} else {
		w->is_due = true;
		w->deploy_at_ms = now_ms() + (may_be_building ? BUILD_QUIET_MS : 0);
	}
	client_snapshot_deinit(&w->seen);
	w->seen = next;
	w->scan_at_ms = now_ms() + pause_ms;
	if (is_same && w->is_due && now_ms() >= w->deploy_at_ms)
		redeploy(w);
}

int client_watch(const struct client *c, const struct client_line *line)
{
	__attribute__((cleanup(watch_deinit))) struct watch w = {
		.client = *c, .typed = line, .seen = client_snapshot_take(line)};
	int r = 0;

	if (line->n_words == 2 && json_object_size(w.seen.files) == 0)
		return client_usage("--watch needs a name and files, or neither with a "
				    "jsl.json, as in: deploy tax Tax.java --watch");
	w.client.follows_log = true;
	deploy(&w);
	/* Saving a file can fix jsl.json, but not the command line. */
	if (w.outcome == CLIENT_EXIT_USAGE &&
	    json_object_get(w.seen.files, JSL_PROJECT_FILE) == NULL)
		return w.outcome;
	client_complain("watching for changes; press Ctrl-C to stop");
	while (r == 0) {
		if (w.log.name != NULL && now_ms() >= w.poll_at_ms)
			r = poll_log(&w);
		(void)poll(NULL, 0, SCAN_MS);
		if (now_ms() >= w.scan_at_ms)
			scan(&w);
	}
	return r;
}

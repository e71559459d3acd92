/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * jsl-client jobs and cancel. A list comes in pages, and each page names the next one.
 * With -f that name is a mark in the order of ends, which every gateway knows. So each
 * job is printed once, also across failures.
 */

#include "config.h"

#include <string.h>

#include "app/client/api/request.h"
#include "app/client/base/json.h"
#include "app/client/base/print.h"
#include "app/client/cli/options.h"
#include "app/client/commands/commands.h"
#include "app/client/output/result.h"
#include "app/client/output/table.h"
#include "base/cleanup.h"
#include "base/util.h"

#define DEFAULT_JOBS 50
#define PAGE_JOBS    1000

struct listing {
	const struct client *c;
	const struct client_line *line;
	bool follow;
	bool gapless;  /* the last page had missed no job */
	size_t wanted; /* more jobs */
	json_t *next;  /* NULL: the first page */
	struct client_retry retry;
	struct client_table table;
};

static const struct client_table job_table = {
	.columns = {
		{"ID", "id", CLIENT_CELL_PLAIN, 32},
		{"STATUS", "status", CLIENT_CELL_PLAIN, 13},
		{"CREATED", "created", CLIENT_CELL_DATE, 20},
		{"WALL", "timing", CLIENT_CELL_WALL_TIME, 7},
		{"KEY", "key", CLIENT_CELL_PLAIN, 0},
		{"FUNCTION", "function", CLIENT_CELL_PLAIN, 0},
		{"LABEL", "label", CLIENT_CELL_PLAIN, 0},
		{"", "", CLIENT_CELL_REMARKS, 0},
	}};

/* Returns false if @line has no filter. */
static bool add_filters(char **path, const struct client_line *line)
{
	static const char *const filters[] = {"status", "label", "function", "key"};
	size_t len = strlen(*path);

	for (size_t i = 0; i < JSL_COUNT(filters); i++)
		client_add_parameter(path, filters[i], client_option(line, filters[i]));
	return strlen(*path) > len;
}

/* The next page (given); NULL after an error message. */
static json_t *fetch_page(struct listing *l)
{
	static const struct client_header wait = {"Prefer: ", "wait=60"};
	client_autoreply struct client_reply reply = {0};
	jsl_autofree char *path =
		client_format("/jobs?limit=%zu", (size_t)jsl_min(l->wanted, PAGE_JOBS));
	/* The first answer comes at once, so the user sees that the command works. */
	struct client_request req = {.headers = &wait,
				     .n_headers = l->follow && l->table.begun,
				     .stream = true};

	(void)add_filters(&path, l->line);
	client_add_parameter(&path, l->follow ? "since" : "before", l->next);
	req.path = path;
	l->retry.failures = 0;
	client_send(l->c, req, NULL, &l->retry, &reply);
	return client_answer(l->c, &reply, "jobs", "jobs");
}

/* At first the mark 0 misses every job that was ever deleted, which is no news. */
static void warn_of_gap(struct listing *l, const json_t *page)
{
	bool missed = json_is_true(json_object_get(page, "missed"));

	if (missed && l->gapless)
		client_complain(
			"jobs are missing here: they were deleted before they were "
			"read, or lost in a restore");
	l->gapless = !missed;
}

/* A page may be empty although more follow: a request looks at a bounded number of jobs.
 */
static int print_page(struct listing *l)
{
	json_auto_t *page = fetch_page(l);
	const json_t *jobs = json_object_get(page, "jobs");
	json_t *next = json_object_get(page, "next");

	if (page == NULL)
		return CLIENT_EXIT_CLUSTER;
	warn_of_gap(l, page);
	l->wanted -= jsl_min(l->wanted, json_array_size(jobs));
	json_decref(l->next);
	l->next = json_is_null(next) ? NULL : json_incref(next);
	l->retry.forever = l->follow && client_option(l->line, "retry") == NULL;
	return client_table_print(l->c, &l->table, jobs);
}

int client_jobs(const struct client *c, const struct client_line *line)
{
	const json_t *limit = client_option(line, "limit");
	struct listing l = {
		.c = c,
		.line = line,
		.follow = client_option(line, "follow") != NULL,
		.wanted = (size_t)json_integer_value(limit),
		.table = job_table,
	};
	int r;

	if (l.wanted == 0)
		l.wanted = limit != NULL || l.follow ? SIZE_MAX : DEFAULT_JOBS;
	if (l.follow)
		l.next = json_integer(0);
	do
		r = print_page(&l);
	while (r == 0 && l.next != NULL && l.wanted > 0);
	if (r == 0 && l.next != NULL && limit == NULL)
		client_complain("these are the newest %d jobs; --limit 0 lists all",
				DEFAULT_JOBS);
	json_decref(l.next);
	return r;
}

static int cancel(const struct client *c, const char *id, struct client_retry *retry)
{
	client_autoreply struct client_reply reply = {0};
	jsl_autofree char *path = client_path("/jobs/", id, "/cancel");
	struct client_request req = {
		.path = path, .content_type = "text/plain", .body = ""};
	json_auto_t *job = NULL;
	const char *status;

	if (path == NULL)
		return CLIENT_EXIT_USAGE;
	client_send(c, req, NULL, retry, &reply);
	job = client_answer(c, &reply, id, "status");
	if (job == NULL)
		return CLIENT_EXIT_CLUSTER;
	retry->failures = 0;
	status = client_string(job, "status", "");
	if (c->json)
		client_print_json(c, job);
	else if (client_result_status(job) != JSL_STATUS_CANCELLED)
		client_complain("%s has already ended: %s", id, status);
	return client_flush();
}

/* One answer (given) for the jobs at @selection before @mark; NULL after a message. */
static json_t *cancel_page(const struct client *c, const char *selection,
			   const json_t *mark)
{
	client_autoreply struct client_reply reply = {0};
	jsl_autofree char *path = client_format("%s", selection);
	struct client_request req = {.content_type = "text/plain", .body = ""};
	struct client_retry retry = {.reached = mark != NULL};

	client_add_parameter(&path, "before", mark);
	req.path = path;
	client_send(c, req, NULL, &retry, &reply);
	/* An older gateway takes "cancel" for an id. */
	if (reply.status != 405)
		return client_answer(c, &reply, "cancel", "cancelled");
	client_complain(
		"%s: the gateway is older than 0.3, and cancels jobs only by their IDs",
		c->gateway);
	return NULL;
}

static int cancel_matching(const struct client *c, const char *selection)
{
	json_auto_t *page = NULL;
	json_auto_t *sum = NULL;
	const json_t *mark = NULL;
	size_t n = 0;

	do {
		json_t *before = page; /* it holds the mark */

		page = cancel_page(c, selection, mark);
		json_decref(before);
		n += (size_t)json_integer_value(json_object_get(page, "cancelled"));
		mark = json_object_get(page, "next");
	} while (mark != NULL && !json_is_null(mark));
	if (page == NULL && n == 0)
		return CLIENT_EXIT_CLUSTER;
	sum = json_pack("{s:I}", "cancelled", (json_int_t)n);
	if (c->json)
		client_print_json(c, sum);
	else
		client_complain("cancelled %zu job%s", n, n == 1 ? "" : "s");
	return page != NULL ? client_flush() : CLIENT_EXIT_CLUSTER;
}

int client_cancel(const struct client *c, const struct client_line *line)
{
	jsl_autofree char *selection = client_format("/jobs/cancel");
	bool has_filter = add_filters(&selection, line);
	struct client_retry retry = {0}; /* shared: a lost gateway is awaited once */
	int code = 0;

	if (has_filter == (line->n_words > 1)) {
		client_complain("cancel takes either the IDs of jobs, or --label, "
				"--function, --key and --status");
		return CLIENT_EXIT_USAGE;
	}
	if (has_filter)
		return cancel_matching(c, selection);
	for (size_t i = 1; i < line->n_words; i++) {
		int r = cancel(c, line->words[i], &retry);

		code = r > code ? r : code;
	}
	return code;
}

/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * jsl-client regrade: starts a regrade, waits until it has finished, and compares the
 * results before and after it. The cluster does the work, so the regrade continues
 * without the client, and every request is safe to repeat.
 */

#include "config.h"

#include <poll.h>
#include <string.h>

#include "app/client/api/request.h"
#include "app/client/base/json.h"
#include "app/client/base/print.h"
#include "app/client/grading/regrade.h"
#include "app/client/grading/results.h"
#include "app/client/output/table.h"
#include "base/cleanup.h"

#define POLL_MS	  500
#define CONTINUES "the regrade continues; to check it, use: jsl-client results %s"

static const struct client_table change_table = {
	.columns = {
		{"KEY", "key", CLIENT_CELL_PLAIN, 0},
		{"BEFORE", "before", CLIENT_CELL_PLAIN, 0},
		{"AFTER", "after", CLIENT_CELL_PLAIN, 0},
		{"", "remark", CLIENT_CELL_PLAIN, 0},
	}};

static long long number(const json_t *object, const char *field)
{
	return json_integer_value(json_object_get(object, field));
}

static bool has_flag(const json_t *row, const char *field)
{
	return json_is_true(json_object_get(row, field));
}

/* ---- the regrade ---- */

/* Returns the response (given), or NULL after an error message. */
static json_t *request(const struct client *c, const char *method, const char *name,
		       const char *route)
{
	client_autoreply struct client_reply reply = {0};
	jsl_autofree char *path = client_path("/functions/", name, route);
	struct client_request req = {.method = method, .path = path};
	struct client_retry retry = {.reached = true};

	client_send(c, req, NULL, &retry, &reply);
	if (!client_lacks_route(&reply))
		return client_answer(c, &reply, name, "regrading");
	client_complain("%s: the gateway is too old to regrade; upgrade the cluster",
			c->gateway);
	return NULL;
}

/* The progress is erased after the pause, because the next request may print an error. */
static void pause_with_progress(const json_t *page)
{
	bool is_terminal = isatty(STDERR_FILENO) == 1;

	if (is_terminal)
		fprintf(stderr, "regrading: %lld of %lld results remain",
			number(page, "regrading"), number(page, "total"));
	(void)poll(NULL, 0, POLL_MS);
	if (is_terminal)
		fputs("\r\033[K", stderr);
}

static int regrade_and_wait(const struct client *c, const char *name,
			    long long *ret_version)
{
	json_auto_t *started = request(c, "POST", name, "/regrade");

	if (started == NULL)
		return CLIENT_EXIT_CLUSTER;
	client_complain_at_interrupt(CONTINUES, name);
	for (;;) {
		json_auto_t *page =
			request(c, "GET", name, "/results?sources=false&limit=1");

		if (page == NULL) {
			client_complain("unless the task was deleted, " CONTINUES, name);
			return CLIENT_EXIT_CLUSTER;
		}
		if (number(page, "regrading") == 0) {
			*ret_version = number(page, "version");
			return 0;
		}
		pause_with_progress(page);
	}
}

/* ---- the changes ---- */

/*
 * Returns an object (given) that has each of @rows under a stable name. Deleted API keys
 * can share a name; their rows are adjacent, and keep their order.
 */
static json_t *index_rows(const json_t *rows)
{
	json_t *index = json_object();
	const char *previous = "";
	size_t repeats = 0;

	for (size_t i = 0; i < json_array_size(rows); i++) {
		json_t *row = json_array_get(rows, i);
		const char *key = client_string(row, "key", "");
		jsl_autofree char *id = NULL;

		repeats = strcmp(key, previous) == 0 ? repeats + 1 : 0;
		previous = key;
		id = client_format("%s@%zu", key, repeats);
		json_object_set(index, id, row);
	}
	return index;
}

/* The mark as a JSON string (given), such as "3/5 wrong_answer". */
static json_t *mark(const json_t *row)
{
	return json_sprintf("%lld/%lld %s", number(row, "ok"), number(row, "cases"),
			    client_string(row, "status", "-"));
}

static bool has_changed(const json_t *before, const json_t *after)
{
	json_auto_t *old_mark = mark(before), *new_mark = mark(after);

	return !json_equal(old_mark, new_mark);
}

static const char *remark(const json_t *row)
{
	if (has_flag(row, "outdated"))
		return "still outdated";
	return has_flag(row, "key_deleted") ? "key deleted" : "";
}

static json_t *describe_change(const struct client *c, json_t *before, json_t *after)
{
	const char *key = client_string(after, "key", "");

	if (c->json)
		return json_pack("{ss sO sO}", "key", key, "before", before, "after",
				 after);
	return json_pack("{ss so so ss}", "key", key, "before", mark(before), "after",
			 mark(after), "remark", remark(after));
}

struct comparison {
	json_t *lines; /* for the results that have changed or are still outdated */
	size_t n_changed;
	size_t n_outdated;
};

static void compare(const struct client *c, const json_t *before, const json_t *after,
		    struct comparison *result)
{
	json_auto_t *old_rows = index_rows(before), *new_rows = index_rows(after);
	const char *id;
	json_t *row;

	json_object_foreach(new_rows, id, row)
	{
		json_t *found = json_object_get(old_rows, id);
		/* A student's first submission during the regrade is not a change. */
		json_t *old_row = found != NULL ? found : row;
		bool is_changed = has_changed(old_row, row);
		bool is_outdated = has_flag(row, "outdated");

		result->n_changed += is_changed;
		result->n_outdated += is_outdated;
		if (is_changed || is_outdated)
			json_array_append_new(result->lines,
					      describe_change(c, old_row, row));
	}
}

/* The cluster does not record why it has skipped a submission. */
static void advise_on_outdated(const char *name)
{
	client_complain(
		"unless the task has changed, look for a cancelled or failed job: "
		"jsl-client jobs --function %s",
		name);
	client_complain(
		"a submission gets no job if it exceeds the owner's quota, which an "
		"administrator can raise: jsl-client key OWNER --jobs-mb N");
	client_complain("to see why a job is refused, submit that solution as the owner: "
			"jsl-client test --function %s FILE",
			name);
	client_complain("then repeat: jsl-client regrade %s", name);
}

static int report(const struct client *c, const char *name, long long version,
		  const json_t *before)
{
	json_auto_t *after = client_results_fetch(c, name), *lines = json_array();
	struct comparison result = {.lines = lines};
	struct client_table table = change_table;

	if (after == NULL)
		return CLIENT_EXIT_CLUSTER;
	compare(c, before, after, &result);
	if (json_array_size(lines) > 0 && client_table_print(c, &table, lines) != 0)
		return CLIENT_EXIT_CLUSTER;
	client_complain("%s@%lld: %zu of %zu results changed", name, version,
			result.n_changed, json_array_size(after));
	if (result.n_outdated == 0)
		return 0;
	client_complain("%zu of %zu results are still outdated", result.n_outdated,
			json_array_size(after));
	advise_on_outdated(name);
	return 1;
}

int client_regrade(const struct client *c, const struct client_line *line)
{
	const char *name = line->words[1];
	jsl_autofree char *path = client_path("/functions/", name, "");
	json_auto_t *before = NULL;
	long long version;

	if (path == NULL)
		return CLIENT_EXIT_USAGE;
	if (strchr(name, '@') != NULL)
		return client_usage("regrade uses the newest version: name the task "
				    "without a version");
	before = client_results_fetch(c, name);
	if (before == NULL || regrade_and_wait(c, name, &version) != 0)
		return CLIENT_EXIT_CLUSTER;
	return report(c, name, version, before);
}

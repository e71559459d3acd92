/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * jsl-client results: prints the rows of tasks, and saves their sources. All pages are
 * read before a table is printed, so a failure never leaves a table that lacks students.
 *
 * Students choose the names of their sources. So --save writes only into a new directory,
 * and only files that end in .java.
 */

#include "config.h"

#include <dirent.h>
#include <errno.h>
#include <string.h>

#include "app/client/api/request.h"
#include "app/client/output/saved_sources.h"
#include "app/client/base/json.h"
#include "app/client/base/print.h"
#include "app/client/grading/class_options.h"
#include "app/client/grading/csv.h"
#include "app/client/grading/grade_sheet.h"
#include "app/sheet/key_name.h"
#include "app/client/grading/results.h"
#include "app/client/output/table.h"
#include "base/cleanup.h"
#include "base/util.h"
#include "fields.gen.h"

static const struct client_table result_table = {
	.columns = {
		{"KEY", "key", CLIENT_CELL_PLAIN, 0},
		{"STATUS", "status", CLIENT_CELL_PLAIN, 0},
		{"OK", "ok", CLIENT_CELL_PLAIN, 0},
		{"CASES", "cases", CLIENT_CELL_PLAIN, 0},
		{"ATTEMPTS", "attempts", CLIENT_CELL_PLAIN, 0},
		{"SUBMITTED", "submitted", CLIENT_CELL_DATE, 0},
		{"VERSION", "version", CLIENT_CELL_PLAIN, 0},
		{"JOB", "job", CLIENT_CELL_PLAIN, 0},
		{"LABEL", "label", CLIENT_CELL_PLAIN, 0},
		{"", "remark", CLIENT_CELL_PLAIN, 0},
	}};

/* What to read of one task. */
struct query {
	const char *task;
	const json_t *key; /* NULL: all keys */
	const char *dir;   /* for the sources, or NULL */
	bool saves_latest, keeps_sources;
};

/* ---- --save ---- */

static int complain(const char *path, int err)
{
	client_complain("%s: %s", path, jsl_strerror(err));
	return CLIENT_EXIT_CLUSTER;
}

/* Sources of an earlier attempt, or a teacher's remarks, must not mix with these. */
static int check_directory(const char *path)
{
	DIR *dir = opendir(path);
	const struct dirent *entry;
	bool is_empty = true;

	if (dir == NULL && errno == ENOENT && *path != '\0')
		return 0;
	if (dir == NULL) {
		client_complain("--save '%s': %s", path, jsl_strerror(-errno));
		return CLIENT_EXIT_USAGE;
	}
	while (is_empty && (entry = readdir(dir)) != NULL)
		is_empty = strcmp(entry->d_name, ".") == 0 ||
			   strcmp(entry->d_name, "..") == 0;
	(void)closedir(dir);
	if (is_empty)
		return 0;
	client_complain("--save '%s': the directory is not empty; name a new one", path);
	return CLIENT_EXIT_USAGE;
}

/* A source without a usable name gets a number. No student can make the command fail. */
static int save_source(const char *dir, const json_t *source, size_t number)
{
	const char *name = client_string(source, "name", "");
	jsl_autofree char *path = client_format("%s/%s", dir, name);
	int err = client_is_safe_source_name(name) ? client_write_source(path, source)
						   : -EINVAL;

	if (err == -EINVAL || err == -EEXIST || err == -ENOTDIR || err == -EILSEQ) {
		free(path);
		path = client_format("%s/source@%zu.java", dir, number);
		err = client_write_source(path, source);
	}
	return err == 0 ? 0 : complain(path, err);
}

/* Deleted keys may share a name, and some file systems take anna and Anna for one. */
static char *new_directory(const char *top, const char *key, const char *mark)
{
	char *dir = client_format("%s/%s%s", top, key, mark);

	for (size_t n = 2; access(dir, F_OK) == 0; n++) {
		free(dir);
		dir = client_format("%s/%s%s@%zu", top, key, mark, n);
	}
	return dir;
}

static int save_sources(const char *dir, const json_t *submission)
{
	const json_t *sources = json_object_get(submission, "sources");

	for (size_t i = 0; i < json_array_size(sources); i++)
		if (save_source(dir, json_array_get(sources, i), i + 1) != 0)
			return CLIENT_EXIT_CLUSTER;
	return 0;
}

static int save_row(const struct query *q, const json_t *row)
{
	bool is_deleted = json_is_true(json_object_get(row, "key_deleted"));
	const char *key = client_string(row, "key", "");
	jsl_autofree char *best = NULL;
	jsl_autofree char *latest = NULL;

	if (!jsl_is_key_name(key)) {
		client_complain("the gateway has sent '%s' as the name of a key", key);
		return CLIENT_EXIT_CLUSTER;
	}
	best = new_directory(q->dir, key, is_deleted ? "@deleted" : "");
	latest = client_format("%s@latest", best);
	if (save_sources(best, row) != 0)
		return CLIENT_EXIT_CLUSTER;
	return q->saves_latest ? save_sources(latest, json_object_get(row, "latest")) : 0;
}

/* ---- the rows ---- */

/* The page (given) at @query behind the mark @after; NULL after an error message. */
static json_t *fetch_page(const struct client *c, const char *name, const char *query,
			  const json_t *after)
{
	client_autoreply struct client_reply reply = {0};
	jsl_autofree char *path = client_format("%s", query);
	struct client_retry retry = {.reached = after != NULL};

	client_add_parameter(&path, "after", after);
	client_send(c, (struct client_request){.path = path}, NULL, &retry, &reply);
	if (reply.status != 404)
		return client_answer(c, &reply, name, "results");
	(void)client_problem_since(c, &reply, name, "0.3");
	return NULL;
}

static int take_page(const struct query *q, const json_t *page, json_t *rows)
{
	const json_t *results = json_object_get(page, "results");

	for (size_t i = 0; i < json_array_size(results); i++) {
		json_t *row = json_array_get(results, i);

		if (q->dir != NULL && save_row(q, row) != 0)
			return CLIENT_EXIT_CLUSTER;
		if (!q->keeps_sources) {
			json_object_del(row, "sources");
			json_object_del(json_object_get(row, "latest"), "sources");
		}
		json_array_append(rows, row);
	}
	return 0;
}

static int fetch_rows(const struct client *c, const struct query *q, json_t *rows)
{
	bool needs_sources = q->keeps_sources || q->dir != NULL;
	jsl_autofree char *path =
		client_path("/functions/", q->task,
			    needs_sources ? "/results" : "/results?sources=false");
	json_auto_t *after = NULL;

	if (path == NULL)
		return CLIENT_EXIT_USAGE;
	client_add_parameter(&path, "key", q->key);
	for (;;) {
		json_auto_t *page = fetch_page(c, q->task, path, after);
		json_t *next = json_object_get(page, "next");

		if (page == NULL || take_page(q, page, rows) != 0)
			return CLIENT_EXIT_CLUSTER;
		if (next == NULL || json_is_null(next))
			return 0;
		json_decref(after);
		after = json_incref(next);
	}
}

json_t *client_results_fetch(const struct client *c, const char *name)
{
	json_auto_t *rows = json_array();

	return fetch_rows(c, &(struct query){.task = name}, rows) == 0 ? json_incref(rows)
								       : NULL;
}

/* ---- the table of one task ---- */

static void add_remark(json_t *row)
{
	static const struct {
		const char *field, *text;
	} flags[] = {JSL_RESULT_REMARKS};

	for (size_t i = 0; i < JSL_COUNT(flags); i++) {
		const char *before = client_string(row, "remark", "");
		const char *comma = *before != '\0' ? ", " : "";

		if (json_is_true(json_object_get(row, flags[i].field)))
			json_object_set_new(
				row, "remark",
				json_sprintf("%s%s%s", before, comma, flags[i].text));
	}
}

static int print_csv(const json_t *rows)
{
	static const char *const fields[] = {JSL_RESULT_COLUMNS, NULL};

	client_csv_print_titles(fields);
	for (size_t i = 0; i < json_array_size(rows); i++)
		client_csv_print_row(fields, json_array_get(rows, i));
	return client_flush();
}

static int print_task(const struct client *c, const json_t *rows, bool as_csv)
{
	struct client_table table = result_table;

	for (size_t i = 0; !c->json && i < json_array_size(rows); i++)
		add_remark(json_array_get(rows, i));
	return as_csv ? print_csv(rows) : client_table_print(c, &table, rows);
}

/* ---- the command ---- */

static bool has(const struct client_line *line, const char *option)
{
	return client_option(line, option) != NULL;
}

static bool wants_sheet(const struct client_line *line)
{
	return line->n_words > 2 || has(line, "from");
}

static int check_line(const struct client *c, const struct client_line *line)
{
	const char *dir = client_string(line->options, "save", NULL);

	if (has(line, "csv") && c->json)
		return client_usage("results takes either --csv or --json");
	if (has(line, "from") && has(line, "key"))
		return client_usage("results takes either --from or --key");
	if (!has(line, "from") && (has(line, "column") || has(line, "prefix")))
		return client_usage(
			"--column and --prefix need a class list: add --from FILE");
	if (has(line, "latest") && dir == NULL)
		return client_usage("--latest only selects sources: add --save DIR");
	for (size_t i = 1; i < line->n_words; i++)
		if (strchr(line->words[i], '@') != NULL)
			return client_usage(
				"results covers all versions: name the task without one");
	return dir != NULL ? check_directory(dir) : 0;
}

/* Adds the rows of @task to the object @results, unless they are there already. */
static int fetch_task(const struct client *c, const struct client_line *line,
		      const char *task, json_t *results)
{
	json_auto_t *rows = json_array();
	jsl_autofree char *own_dir = NULL;
	struct query q = {
		.task = task,
		.key = client_option(line, "key"),
		.dir = client_string(line->options, "save", NULL),
		.saves_latest = has(line, "latest"),
		.keeps_sources = c->json && !wants_sheet(line),
	};

	if (json_object_get(results, task) != NULL)
		return 0;
	if (q.dir != NULL && line->n_words > 2) {
		own_dir = client_format("%s/%s", q.dir, task);
		q.dir = own_dir;
	}
	json_object_set(results, task, rows);
	return fetch_rows(c, &q, rows);
}

int client_results(const struct client *c, const struct client_line *line)
{
	json_auto_t *results = json_object();
	jsl_auto_sheet struct jsl_sheet sheet = {0};
	int code = check_line(c, line);

	if (code == 0 && has(line, "from"))
		code = client_class_list_read(line, &sheet.list);
	for (size_t i = 1; code == 0 && i < line->n_words; i++)
		code = fetch_task(c, line, line->words[i], results);
	if (code != 0)
		return code;
	if (wants_sheet(line))
		return client_grade_sheet(c, &sheet, results, has(line, "csv"));
	return print_task(c, json_object_get(results, line->words[1]), has(line, "csv"));
}

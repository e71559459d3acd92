/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * jsl-client results: prints the rows of a task, and saves their sources. All pages are
 * read before a table is printed, so a failure never leaves a table that lacks students.
 *
 * Students choose the names of their sources. So --save writes only into a new directory,
 * and only files that end in .java.
 */

#include "config.h"

#include <dirent.h>
#include <errno.h>
#include <limits.h>
#include <string.h>

#include "app/client/api/request.h"
#include "app/client/base/file.h"
#include "app/client/base/json.h"
#include "app/client/base/print.h"
#include "app/client/grading/csv.h"
#include "app/client/grading/key_name.h"
#include "app/client/grading/results.h"
#include "app/client/output/table.h"
#include "base/cleanup.h"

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

static bool is_deleted(const json_t *row)
{
	return json_is_true(json_object_get(row, "key_deleted"));
}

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

/* Whether @name is a Java file below its directory, without blanks, quotes or globs. */
static bool is_safe(const char *name)
{
	size_t len = 0; /* of the current part */

	for (const unsigned char *at = (const unsigned char *)name; *at != '\0'; at++) {
		if ((len == 0 && strchr("./-", *at) != NULL) || *at <= ' ' ||
		    strchr("\"&'()*:;<>?@[\\]`{|}\x7f", *at) != NULL)
			return false;
		len = *at == '/' ? 0 : len + 1;
	}
	return client_ends_with(name, ".java") && strlen(name) <= NAME_MAX;
}

static int write_source(const char *path, const json_t *source)
{
	jsl_autofree char *memory = NULL;
	struct jsl_bytes text = client_get_bytes(source, "text", "text_base64", &memory);
	FILE *file = client_file_create(path, "wxe");

	if (file == NULL)
		return -errno;
	if (text.len > 0)
		fwrite(text.data, 1, text.len, file);
	return client_file_close(file);
}

/* A source without a usable name gets a number. No student can make the command fail. */
static int save_source(const char *dir, const json_t *source, size_t number)
{
	const char *name = client_string(source, "name", "");
	jsl_autofree char *path = client_format("%s/%s", dir, name);
	int err = is_safe(name) ? write_source(path, source) : -EINVAL;

	if (err == -EINVAL || err == -EEXIST || err == -ENOTDIR || err == -EILSEQ) {
		free(path);
		path = client_format("%s/source@%zu.java", dir, number);
		err = write_source(path, source);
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

static int save_row(const char *top, const json_t *row)
{
	const json_t *sources = json_object_get(row, "sources");
	const char *key = client_string(row, "key", "");
	jsl_autofree char *dir = NULL;

	if (!client_is_key_name(key)) {
		client_complain("the gateway has sent '%s' as the name of a key", key);
		return CLIENT_EXIT_CLUSTER;
	}
	dir = new_directory(top, key, is_deleted(row) ? "@deleted" : "");
	for (size_t i = 0; i < json_array_size(sources); i++)
		if (save_source(dir, json_array_get(sources, i), i + 1) != 0)
			return CLIENT_EXIT_CLUSTER;
	return 0;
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

/* Only --json prints sources, so they leave the memory after --save otherwise. */
static int take_page(const struct client *c, const json_t *page, const char *dir,
		     json_t *rows)
{
	const json_t *results = json_object_get(page, "results");

	for (size_t i = 0; i < json_array_size(results); i++) {
		json_t *row = json_array_get(results, i);

		if (dir != NULL && save_row(dir, row) != 0)
			return CLIENT_EXIT_CLUSTER;
		if (!c->json)
			json_object_del(row, "sources");
		if (!c->json && is_deleted(row))
			json_object_set_new(row, "remark", json_string("key deleted"));
		json_array_append(rows, row);
	}
	return 0;
}

static int fetch_pages(const struct client *c, const char *name, const char *query,
		       const char *dir, json_t *rows)
{
	json_auto_t *after = NULL;

	for (;;) {
		json_auto_t *page = fetch_page(c, name, query, after);
		json_t *next = json_object_get(page, "next");

		if (page == NULL || take_page(c, page, dir, rows) != 0)
			return CLIENT_EXIT_CLUSTER;
		if (next == NULL || json_is_null(next))
			return 0;
		json_decref(after);
		after = json_incref(next);
	}
}

json_t *client_results_fetch(const struct client *c, const char *name)
{
	jsl_autofree char *query =
		client_path("/functions/", name, "/results?sources=false");
	json_auto_t *rows = json_array();

	if (query == NULL || fetch_pages(c, name, query, NULL, rows) != 0)
		return NULL;
	return json_incref(rows);
}

static int fetch_rows(const struct client *c, const struct client_line *line,
		      json_t *rows)
{
	const char *name = line->words[1],
		   *dir = client_string(line->options, "save", NULL);
	jsl_autofree char *query = client_path(
		"/functions/", name,
		c->json || dir != NULL ? "/results" : "/results?sources=false");

	if (query == NULL || (dir != NULL && check_directory(dir) != 0))
		return CLIENT_EXIT_USAGE;
	client_add_parameter(&query, "key", client_option(line, "key"));
	return fetch_pages(c, name, query, dir, rows);
}

static int print_csv(const json_t *rows)
{
	const char *fields[CLIENT_COLUMNS_MAX + 1];

	for (size_t i = 0; i <= CLIENT_COLUMNS_MAX; i++)
		fields[i] = result_table.columns[i].field;
	client_csv_print_titles(fields);
	for (size_t i = 0; i < json_array_size(rows); i++)
		client_csv_print_row(fields, json_array_get(rows, i));
	return client_flush();
}

int client_results(const struct client *c, const struct client_line *line)
{
	bool as_csv = client_option(line, "csv") != NULL;
	struct client_table table = result_table;
	json_auto_t *rows = json_array();
	int code;

	if (as_csv && c->json)
		return client_usage("results takes either --csv or --json");
	if (strchr(line->words[1], '@') != NULL)
		return client_usage(
			"results covers all versions: name the task without one");
	code = fetch_rows(c, line, rows);
	if (code != 0)
		return code;
	return as_csv ? print_csv(rows) : client_table_print(c, &table, rows);
}

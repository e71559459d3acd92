/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Reads a class list and joins it with results; see sheet.h. The response depends only on
 * the request, and nothing of it is stored or logged. The work blocks the event loop, so
 * the limits are lower than those of jsl-client.
 */

#include "config.h"

#include <errno.h>
#include <string.h>

#include "app/gateway/core/auth.h"
#include "app/gateway/render/json.h"
#include "app/gateway/web/sheet.h"
#include "app/sheet/export.h"
#include "base/cleanup.h"

#define BODY_MAX  (2u << 20)
#define CELLS_MAX 200000 /* of the class list */
#define MARKS_MAX 30000	 /* of all tasks */

struct body {
	struct jsl_bytes list;
	struct jsl_class_list_opts opts;
	struct jsl_sheet *sheet;
	struct jsl_mark *marks; /* of all tasks, one task after the other */
	size_t n_marks;
};

/* ---- the request ---- */

static bool refuse_size(struct jsl_reader *r)
{
	return jsl_reader_refuse(
		r, 413,
		"a grade sheet is limited to %u MB, %d cells and %d results; "
		"use jsl-client for a larger one",
		BODY_MAX >> 20, CELLS_MAX, MARKS_MAX);
}

static bool read_flag(struct jsl_reader *r, bool *ret_flag)
{
	struct jsl_bytes text;

	if (!jsl_reader_scalar(r, &text))
		return false;
	*ret_flag = text.len == 4 && memcmp(text.data, "true", 4) == 0;
	return *ret_flag || (text.len == 5 && memcmp(text.data, "false", 5) == 0) ||
	       jsl_reader_refuse(r, 400, "%s must be true or false", r->path);
}

static bool read_count(struct jsl_reader *r, uint32_t *ret_count)
{
	double n;

	if (!jsl_reader_real(r, &n))
		return false;
	if (n < 0 || n > UINT32_MAX || n > (uint32_t)n)
		return jsl_reader_refuse(r, 400, "%s must be a number of cases", r->path);
	*ret_count = (uint32_t)n;
	return true;
}

/* Other fields are ignored, so that a client can pass the results as it got them. */
static bool read_mark_field(struct jsl_reader *r, const char *name, void *arg)
{
	struct jsl_mark *mark = arg;

	if (strcmp(name, "key") == 0)
		return jsl_reader_word(r, &mark->key);
	if (strcmp(name, "ok") == 0)
		return read_count(r, &mark->ok);
	if (strcmp(name, "key_deleted") == 0)
		return read_flag(r, &mark->key_deleted);
	if (strcmp(name, "outdated") == 0)
		return read_flag(r, &mark->outdated);
	return jsl_reader_skip(r);
}

static bool read_mark(struct jsl_reader *r, const char *name, void *arg)
{
	struct jsl_mark mark = {.key = ""};
	struct body *b = arg;

	(void)name;
	if (b->n_marks == MARKS_MAX)
		return refuse_size(r);
	r->values = 0; /* the reader's limit applies to each result separately */
	if (!jsl_reader_object(r, read_mark_field, &mark))
		return false;
	b->marks[b->n_marks++] = mark;
	return jsl_is_key_name(mark.key) ||
	       jsl_reader_refuse(r, 400, "%s.key must be " JSL_FIELDS_NAME_RULE, r->path);
}

static bool read_task_field(struct jsl_reader *r, const char *name, void *arg)
{
	struct body *b = arg;

	if (strcmp(name, "name") == 0)
		return jsl_reader_word(r, &b->sheet->tasks[b->sheet->n_tasks].name);
	if (strcmp(name, "results") == 0)
		return jsl_reader_array(r, SIZE_MAX, read_mark, b);
	return jsl_reader_refuse(r, 400, "unknown field %s", r->path);
}

static bool read_task(struct jsl_reader *r, const char *name, void *arg)
{
	struct body *b = arg;
	struct jsl_sheet_task *task = &b->sheet->tasks[b->sheet->n_tasks];
	size_t first = b->n_marks;

	(void)name;
	*task = (struct jsl_sheet_task){.name = "", .marks = b->marks + first};
	if (!jsl_reader_object(r, read_task_field, b))
		return false;
	task->n_marks = b->n_marks - first;
	b->sheet->n_tasks++;
	return jsl_fields_is_name(task->name) ||
	       jsl_reader_refuse(r, 400, "%s.name must be " JSL_FIELDS_NAME_RULE,
				 r->path);
}

static bool read_column(struct jsl_reader *r, const char *name, void *arg)
{
	struct jsl_chosen_columns *columns = arg;

	(void)name;
	return jsl_reader_word(r, &columns->words[columns->n++]);
}

/* A repeated array continues the first one. */
static bool read_field(struct jsl_reader *r, const char *name, void *arg)
{
	struct body *b = arg;

	if (strcmp(name, "list_base64") == 0)
		return jsl_reader_string(r, &b->list) && jsl_reader_base64(r, &b->list);
	if (strcmp(name, "prefix") == 0)
		return jsl_reader_word(r, &b->opts.prefix);
	if (strcmp(name, "columns") == 0)
		return jsl_reader_array(r, JSL_LAYOUT_COLUMNS_MAX - b->opts.columns.n,
					read_column, &b->opts.columns);
	if (strcmp(name, "tasks") == 0)
		return jsl_reader_array(r, JSL_SHEET_TASKS_MAX - b->sheet->n_tasks,
					read_task, b);
	return jsl_reader_refuse(r, 400, "unknown field %s", r->path);
}

static bool read_body(struct jsl_exchange *x, struct jsl_reader *r, struct body *b)
{
	const Store__ApiKey *key = jsl_auth_key(x->gateway, x->req);
	struct jsl_bytes text;

	if (key != NULL && key->submit_only)
		return jsl_reader_refuse(
			r, 403, "a submit-only API key cannot make grade sheets");
	if (!jsl_exchange_text(x, r, &text))
		return false;
	if (text.len > BODY_MAX)
		return refuse_size(r);
	b->marks = jsl_reader_alloc(r, MARKS_MAX * sizeof(*b->marks));
	if (b->marks == NULL || !jsl_reader_walk(r, text, read_field, b))
		return false;
	if (b->list.data == NULL && (b->opts.columns.n > 0 || *b->opts.prefix != '\0'))
		return jsl_reader_refuse(r, 400,
					 "a key column or a prefix needs a class list");
	return true;
}

/* ---- the response ---- */

static void add_note(void *notes, const char *text)
{
	jsl_json_append(notes, jsl_json_text(text));
}

static bool fill(struct jsl_reader *r, const struct body *b, json_t **notes)
{
	struct jsl_sheet_report report = {
		.column_setting = "the key column",
		.prefix_setting = "the prefix",
		.on_note = add_note,
		.arg = notes,
	};
	int err = 0;

	if (b->list.data != NULL)
		err = jsl_class_list_parse(&b->sheet->list, b->list, &b->opts, &report);
	if (err == 0)
		err = jsl_sheet_fill(b->sheet, &report);
	if (err == -E2BIG)
		return refuse_size(r);
	if (err == -EINVAL && report.line > 0)
		return jsl_reader_refuse(r, 400, "line %zu: %s", report.line,
					 report.error);
	if (err == -EINVAL)
		return jsl_reader_refuse(r, 400, "%s", report.error);
	return err == 0 || jsl_reader_refuse(r, 503, "out of memory");
}

static json_t *render_people(const struct jsl_class_list *list)
{
	json_t *people = json_array();

	for (size_t i = 0; i < list->n_people; i++)
		jsl_json_append(&people,
				json_pack("{s:s,s:s}", "name", list->people[i].name,
					  "key", list->people[i].key.text));
	return people;
}

void jsl_api_grade_sheet(struct jsl_exchange *x, struct jsl_reader *r)
{
	jsl_auto_sheet struct jsl_sheet sheet = {0};
	struct body b = {.sheet = &sheet, .opts = {.prefix = "", .cells_max = CELLS_MAX}};
	json_auto_t *notes = json_array();
	jsl_autofree char *csv = NULL;

	if (!read_body(x, r, &b) || !fill(r, &b, &notes))
		return;
	csv = jsl_sheet_export(&sheet);
	if (csv == NULL)
		jsl_reader_refuse(r, 503, "out of memory");
	else if (jsl_exchange_has_room(x, strlen(csv)))
		jsl_exchange_respond(x, 200,
				     json_pack("{s:o,s:O,s:s}", "people",
					       render_people(&sheet.list), "notes", notes,
					       "csv", csv));
}

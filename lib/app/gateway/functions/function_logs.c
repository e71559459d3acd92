/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * GET /functions/NAME/logs. The gateway asks the workers, so it needs no leader. The text
 * of a line comes from the function, and is never more than a string in JSON.
 */

#include "config.h"

#include "app/gateway/functions/function_logs.h"
#include "app/gateway/functions/log_merge.h"
#include "app/gateway/functions/named_function.h"
#include "app/gateway/functions/worker_query.h"
#include "app/gateway/render/store.h"
#include "base/cleanup.h"
#include "base/util.h"

/* ---- the answer ---- */

static const char *kind_of(Functions__Stream stream)
{
	static const char *const names[] = {
		[FUNCTIONS__STREAM__STDOUT] = "stdout",
		[FUNCTIONS__STREAM__STDERR] = "stderr",
		[FUNCTIONS__STREAM__START] = "start",
		[FUNCTIONS__STREAM__END] = "end",
		[FUNCTIONS__STREAM__FAILED] = "failure",
	};

	return (size_t)stream < JSL_COUNT(names) && names[stream] != NULL ? names[stream]
									  : "note";
}

static json_t *line_json(const struct jsl_log_line *l)
{
	const Functions__Line *line = l->line;
	bool has_id = line->request_id != NULL && line->request_id[0] != '\0';

	return json_pack(
		"{s:o,s:o,s:o,s:o,s:o,s:s,s:o}", "time",
		jsl_render_time(line->time_us / 1000), "version",
		jsl_json_integer(line->version), "worker", jsl_json_integer(l->worker),
		"instance", jsl_json_integer(line->instance), "request_id",
		has_id ? jsl_json_text(line->request_id) : json_null(), "kind",
		kind_of(line->stream), "text",
		jsl_json_bytes((struct jsl_bytes){line->text.data, line->text.len}));
}

static void show(void *arg)
{
	struct jsl_exchange *x = arg;
	const struct jsl_worker_query *query = jsl_worker_query_of(x);
	const Functions__LogsParameters *asked = jsl_exchange_parameters(x);
	struct jsl_log_merge merge = {.version = x->qualifier.version};
	struct jsl_log_line lines[JSL_LOG_LINES_MAX];
	size_t unreachable = 0, n_expected, n;
	json_t *array = json_array();
	char next[JSL_LOG_CURSOR_MAX];
	bool missed = false;

	if (asked->since != NULL)
		(void)jsl_log_cursor_parse(asked->since, &merge.cursor);
	n_expected = merge.cursor.n;
	for (size_t i = 0; i < query->n; i++) {
		const Functions__Logs *logs = query->replies[i].message;

		unreachable += !jsl_log_merge_add(&merge, query->replies[i].worker, logs);
		missed |= logs->missed && asked->since != NULL;
	}
	/* The query does not ask a worker that is down, but the cursor still has it. */
	unreachable += jsl_max(query->missing, n_expected - merge.n_known);
	n = jsl_log_merge_take(&merge, asked->limit, asked->since == NULL, lines);
	for (size_t i = 0; i < n; i++)
		jsl_json_append(&array, line_json(&lines[i]));
	jsl_log_cursor_format(&merge.cursor, next);
	jsl_exchange_respond(x, 200,
			     json_pack("{s:o,s:s,s:b,s:o}", "lines", array, "next", next,
				       "missed", missed, "unreachable",
				       jsl_json_integer(unreachable)));
}

/* ---- the query ---- */

static bool is_cursor(const char *text)
{
	struct jsl_log_cursor cursor;

	return jsl_log_cursor_parse(text, &cursor);
}

const struct jsl_field jsl_fields_logs[] = {
	{"since", .kind = JSL_FIELD_TEXT, .is_ok = is_cursor,
	 .rule = "the field next of an earlier answer"},
	{"limit", .kind = JSL_FIELD_NUMBER, .min = 1, .max = JSL_LOG_LINES_MAX},
	{0},
};

/* A worker without a cursor would send its last lines, so each one gets a cursor. */
static bool add_cursors(struct jsl_gateway *g, struct jsl_reader *r, const char *since,
			Functions__LogsQuery *q)
{
	size_t n;
	jsl_autofree struct jsl_node_info *infos =
		jsl_gateway_cluster_members(&g->cluster, &n);
	Functions__Cursor *items = jsl_reader_alloc(r, (n + 1) * sizeof(*items));
	struct jsl_log_cursor cursor;

	(void)jsl_log_cursor_parse(since, &cursor);
	q->cursors = jsl_reader_alloc(r, (n + 1) * sizeof(Functions__Cursor *));
	if (infos == NULL || items == NULL || q->cursors == NULL)
		return jsl_reader_refuse(r, 503, "out of memory");
	for (size_t i = 0; i < n; i++) {
		functions__cursor__init(&items[i]);
		items[i].worker = infos[i].id;
		items[i].after = jsl_log_cursor_after(&cursor, infos[i].id);
		q->cursors[q->n_cursors++] = &items[i];
	}
	return true;
}

static void ask(struct jsl_exchange *x, struct jsl_reader *r, const Store__Endpoint *e,
		const Functions__LogsParameters *asked)
{
	Functions__LogsQuery q = FUNCTIONS__LOGS_QUERY__INIT;
	const struct jsl_worker_query_opts opts = {
		.kind = JSL_MESSAGE_LOGS,
		.query = &q.base,
		.reply_type = &functions__logs__descriptor,
		.done = show,
		.arg = x,
	};

	q.name = e->name;
	q.owner = e->owner;
	if (!jsl_qualifier_is_newest(&x->qualifier))
		x->qualifier.version = e->version;
	JSL_STORE_SET(&q, max_lines,
		      x->qualifier.version == 0 ? asked->limit : JSL_LOG_LINES_MAX);
	if (asked->since != NULL && !add_cursors(x->gateway, r, asked->since, &q))
		return;
	if (jsl_exchange_keep_parameters(x, r, &asked->base) &&
	    !jsl_worker_query_attach(x, &opts))
		jsl_reader_refuse(r, 503, "out of memory");
}

void jsl_api_function_logs(struct jsl_exchange *x, struct jsl_reader *r)
{
	Functions__LogsParameters asked = FUNCTIONS__LOGS_PARAMETERS__INIT;
	const Store__Endpoint *e;

	if (!jsl_named_function_parse(x, r, true) ||
	    !jsl_reader_query(r, jsl_fields_logs, &asked.base, jsl_http_query(x->req)))
		return;
	e = jsl_named_function_if_owner(x, r, "logs");
	if (e != NULL)
		ask(x, r, e, &asked);
}

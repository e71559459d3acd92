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
#include "base/clock.h"
#include "base/util.h"
#include "text/timestamp.h"

/* The parameter `from`, resolved once because a duration depends on the time. */
static const struct jsl_context_type from_context = {.size = sizeof(uint64_t)};

/* ---- the answer ---- */

static json_t *line_json(const struct jsl_log_line *l)
{
	const Functions__Line *line = l->line;
	uint64_t worker = line->has_worker ? line->worker : l->worker;
	bool has_id = line->request_id != NULL && line->request_id[0] != '\0';

	return json_pack(
		"{s:o,s:o,s:o,s:o,s:o,s:s,s:o}", "time",
		jsl_render_time(line->time_us / 1000), "version",
		jsl_json_integer(line->version), "worker", jsl_json_integer(worker),
		"instance", jsl_json_integer(line->instance), "request_id",
		has_id ? jsl_json_text(line->request_id) : json_null(), "kind",
		jsl_logs_kind_str(line->stream), "text",
		jsl_json_bytes((struct jsl_bytes){line->text.data, line->text.len}));
}

static void show(void *arg)
{
	struct jsl_exchange *x = arg;
	const struct jsl_worker_query *query = jsl_worker_query_of(x);
	const Functions__LogsParameters *asked = jsl_exchange_parameters(x);
	const uint64_t *from_us = jsl_exchange_context(x, &from_context);
	struct jsl_log_merge merge = {.version = x->qualifier.version,
				      .from_us = *from_us};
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
			     json_pack("{s:o,s:s,s:b,s:o,s:b}", "lines", array, "next",
				       next, "missed", missed, "unreachable",
				       jsl_json_integer(unreachable), "more",
				       merge.more));
}

/* ---- the query ---- */

static bool is_cursor(const char *text)
{
	struct jsl_log_cursor cursor;

	return jsl_log_cursor_parse(text, &cursor);
}

static bool is_time(const char *text)
{
	uint64_t us;

	return jsl_timestamp_parse_past(text, 0, &us);
}

const struct jsl_field jsl_fields_logs[] = {
	{"since", .kind = JSL_FIELD_TEXT, .is_ok = is_cursor,
	 .rule = "the field next of an earlier answer"},
	{"limit", .kind = JSL_FIELD_NUMBER, .min = 1, .max = JSL_LOG_LINES_MAX},
	{"from", .kind = JSL_FIELD_TEXT, .is_ok = is_time,
	 .rule = JSL_TIMESTAMP_PAST_RULE},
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

static bool add_time(struct jsl_exchange *x, struct jsl_reader *r, const char *from,
		     Functions__LogsQuery *q)
{
	uint64_t *from_us = jsl_exchange_attach(x, &from_context);

	if (from_us == NULL)
		return jsl_reader_refuse(r, 503, "out of memory");
	if (from != NULL && jsl_timestamp_parse_past(from, jsl_wall_us(), from_us))
		JSL_STORE_SET(q, from_us, *from_us);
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
	q.has_identity = e->has_identity;
	q.identity = e->identity;
	if (!jsl_qualifier_is_newest(&x->qualifier))
		x->qualifier.version = e->version;
	JSL_STORE_SET(&q, version, x->qualifier.version);
	/* A worker of 0.3 sends the lines of all versions. */
	JSL_STORE_SET(&q, max_lines,
		      x->qualifier.version == 0 ? asked->limit : JSL_LOG_LINES_MAX);
	if (asked->since != NULL && !add_cursors(x->gateway, r, asked->since, &q))
		return;
	if (add_time(x, r, asked->from, &q) &&
	    jsl_exchange_keep_parameters(x, r, &asked->base) &&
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

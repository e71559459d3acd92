/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * jsl-client logs NAME: prints the log of a function. To follow it,
 * the client asks again with the cursor of the last answer, so each line appears once.
 */

#include "config.h"

#include <poll.h>
#include <string.h>

#include "app/client/api/request.h"
#include "app/client/base/json.h"
#include "app/client/base/print.h"
#include "app/client/cli/options.h"
#include "app/client/commands/commands.h"
#include "app/client/commands/function_logs.h"
#include "base/cleanup.h"
#include "base/clock.h"
#include "text/timestamp.h"

#define PAGE_LINES     1000 /* the most that a gateway sends */
#define POLL_TIMEOUT_S 5

struct selection {
	const char *name;
	char from[JSL_TIMESTAMP_MAX]; /* "": any time */
	json_int_t tail; /* the number of the newest lines to begin with; -1: all */
};

/* Each line of the text gets the prefix, so that no text can pose as another entry. */
static void print_entry(struct client_out *out, const json_t *entry)
{
	char version[CLIENT_ID_MAX], worker[CLIENT_ID_MAX], instance[CLIENT_ID_MAX];
	const char *text = client_string(entry, "text", "");
	const char *end = text + json_string_length(json_object_get(entry, "text"));
	jsl_autofree char *prefix = client_format(
		"%s @%s %s/%s %s %s: ", client_string(entry, "time", "-"),
		client_id_text(json_object_get(entry, "version"), version),
		client_id_text(json_object_get(entry, "worker"), worker),
		client_id_text(json_object_get(entry, "instance"), instance),
		client_string(entry, "request_id", "-"),
		client_string(entry, "kind", "-"));

	do {
		const char *newline = memchr(text, '\n', (size_t)(end - text));
		size_t len = (size_t)((newline != NULL ? newline : end) - text);

		client_out_text(out, prefix);
		client_out_write(out, text, len);
		client_out_text(out, "\n");
		text += len + (newline != NULL);
	} while (text < end);
}

static int print_page(const struct client *c, const json_t *page)
{
	const json_t *lines = json_object_get(page, "lines");
	struct client_out out;

	if (json_is_true(json_object_get(page, "missed")))
		client_complain("lines may be missing: a worker has crashed, or has "
				"dropped them for lack of space");
	client_out_init(&out, stdout, c);
	for (size_t i = 0; i < json_array_size(lines); i++)
		if (c->json)
			client_print_json(c, json_array_get(lines, i));
		else
			print_entry(&out, json_array_get(lines, i));
	(void)client_out_finish(&out);
	return client_flush();
}

/* Warns only when the number grows beyond *@known, so once for each outage. */
static void warn_of_unreachable(const json_t *page, json_int_t *known)
{
	json_int_t now = json_integer_value(json_object_get(page, "unreachable"));

	if (now > *known)
		client_complain("lines may be missing: not all workers have answered");
	*known = now;
}

/* Returns false after a message. A duration becomes a time, which all pages share. */
static bool select_lines(const struct client_line *line, struct selection *ret_s)
{
	const char *since = json_string_value(client_option(line, "since"));
	const json_t *tail = client_option(line, "tail");
	uint64_t from_us;

	*ret_s = (struct selection){.name = line->words[1],
				    .tail = since != NULL ? -1 : PAGE_LINES};
	if (tail != NULL)
		ret_s->tail = json_integer_value(tail);
	if (ret_s->tail > PAGE_LINES) {
		client_complain("-n %lld: must be at most %d; to print more lines, use "
				"only --since",
				(long long)ret_s->tail, PAGE_LINES);
		return false;
	}
	if (since == NULL)
		return true;
	if (!jsl_timestamp_parse_past(since, jsl_wall_us(), &from_us)) {
		client_complain("--since '%s': must be " JSL_TIMESTAMP_PAST_RULE, since);
		return false;
	}
	(void)jsl_timestamp_format(from_us, ret_s->from);
	return true;
}

static char *query_of(const struct selection *s, const json_t *last)
{
	bool is_tail = last == NULL && s->tail >= 0;
	jsl_autofree char *cursor = client_escape(client_string(last, "next", ""));
	int limit = is_tail ? (int)s->tail : PAGE_LINES;

	return client_format("/logs?limit=%d%s%s%s%s", limit > 0 ? limit : 1,
			     is_tail ? "" : "&since=", cursor,
			     s->from[0] != '\0' ? "&from=" : "", s->from);
}

/* The page after @last (given), or the first one for NULL. NULL after a message. */
static json_t *fetch_page(const struct client *c, const struct selection *s,
			  const json_t *last, struct client_retry *retry)
{
	jsl_autofree char *query = query_of(s, last);
	jsl_autofree char *path = client_path("/functions/", s->name, query);
	client_autoreply struct client_reply reply = {0};

	if (path == NULL)
		return NULL;
	client_send(c, (struct client_request){.path = path}, NULL, retry, &reply);
	if (reply.status != 404)
		return client_answer(c, &reply, s->name, "lines");
	(void)client_problem_since(c, &reply, s->name, "0.3");
	return NULL;
}

/* A gateway of 0.3 does not say so, but fills its pages. */
static bool has_more(const json_t *page)
{
	const json_t *more = json_object_get(page, "more");

	return more != NULL
		       ? json_is_true(more)
		       : json_array_size(json_object_get(page, "lines")) == PAGE_LINES;
}

int client_function_logs(const struct client *c, const struct client_line *line)
{
	bool follow = client_option(line, "follow") != NULL;
	struct client_retry retry = {.forever = follow &&
						client_option(line, "retry") == NULL};
	json_auto_t *page = NULL;
	json_int_t unreachable = 0;
	struct selection s;

	if (!select_lines(line, &s))
		return CLIENT_EXIT_USAGE;
	page = fetch_page(c, &s, NULL, &retry);
	if (s.tail == 0) /* only its cursor is needed */
		(void)json_array_clear(json_object_get(page, "lines"));
	while (page != NULL && print_page(c, page) == 0) {
		json_t *last = page;

		warn_of_unreachable(page, &unreachable);
		if (!follow && (s.tail >= 0 || !has_more(last)))
			return 0;
		if (!has_more(last))
			(void)poll(NULL, 0, CLIENT_LOG_POLL_MS);
		page = fetch_page(c, &s, last, &retry);
		json_decref(last);
	}
	return CLIENT_EXIT_CLUSTER;
}

/* ---- following between other work ---- */

/* A function that is created later has a new log, which is read from its start. */
static json_t *poll_page(struct client_log *log, const struct client *c)
{
	jsl_autofree char *query = query_of(&(struct selection){.tail = 0}, log->page);
	jsl_autofree char *name = client_escape(log->name);
	jsl_autofree char *path = client_format("/functions/%s%s", name, query);
	struct client_request req = {.path = path, .timeout_s = POLL_TIMEOUT_S};
	client_autoreply struct client_reply reply = {0};

	client_send(c, req, NULL, NULL, &reply);
	if (reply.status / 100 == 4 && reply.status != 404 && reply.status != log->status)
		(void)client_problem(c, &reply, "cannot follow the log");
	log->status = reply.status;
	if (reply.status == 404)
		return json_object();
	return reply.status == 200 ? client_reply_json(&reply) : NULL;
}

int client_log_poll(struct client_log *log, const struct client *c)
{
	json_t *page = poll_page(log, c);
	bool is_first = log->page == NULL;

	log->has_more = has_more(page);
	if (page == NULL)
		return 0;
	json_decref(log->page);
	log->page = page;
	warn_of_unreachable(page, &log->unreachable);
	return is_first ? 0 : print_page(c, page);
}

void client_log_deinit(struct client_log *log)
{
	free(log->name);
	json_decref(log->page);
}

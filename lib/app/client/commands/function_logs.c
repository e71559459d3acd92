/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * jsl-client logs NAME: prints the recent output of a function's instances. To follow it,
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
#include "base/cleanup.h"

#define PAGE_LINES 1000 /* the most that a gateway sends */
#define POLL_MS	   500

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
		client_complain("lines are missing: a worker keeps only the newest ones, "
				"and loses them when it restarts");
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

/* The page after @last (given), or the newest lines for NULL. NULL after a message. */
static json_t *fetch_page(const struct client *c, const char *name, const json_t *last,
			  struct client_retry *retry)
{
	jsl_autofree char *cursor = client_escape(client_string(last, "next", ""));
	jsl_autofree char *query = client_format("/logs?limit=%d%s%s", PAGE_LINES,
						 last != NULL ? "&since=" : "", cursor);
	jsl_autofree char *path = client_path("/functions/", name, query);
	client_autoreply struct client_reply reply = {0};

	if (path == NULL)
		return NULL;
	client_send(c, (struct client_request){.path = path}, NULL, retry, &reply);
	if (reply.status != 404)
		return client_answer(c, &reply, name, "lines");
	(void)client_problem_since(c, &reply, name, "0.3");
	return NULL;
}

int client_function_logs(const struct client *c, const struct client_line *line)
{
	bool follow = client_option(line, "follow") != NULL;
	struct client_retry retry = {.forever = follow &&
						client_option(line, "retry") == NULL};
	json_auto_t *page = fetch_page(c, line->words[1], NULL, &retry);
	json_int_t unreachable = 0;

	while (page != NULL && print_page(c, page) == 0) {
		json_t *last = page;

		warn_of_unreachable(page, &unreachable);
		if (!follow)
			return 0;
		if (json_array_size(json_object_get(last, "lines")) < PAGE_LINES)
			(void)poll(NULL, 0, POLL_MS);
		page = fetch_page(c, line->words[1], last, &retry);
		json_decref(last);
	}
	return CLIENT_EXIT_CLUSTER;
}

/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * jsl-client submit and test: create a job. Every request has an Idempotency-Key, so a
 * retry after a lost answer finds the same job.
 */

#include "config.h"

#include <string.h>

#include "app/client/api/request.h"
#include "app/client/base/json.h"
#include "app/client/base/print.h"
#include "app/client/cli/options.h"
#include "app/client/commands/commands.h"
#include "app/client/input/body.h"
#include "app/client/output/show.h"

#define MAY_EXIST                                                            \
	"the job may exist; to avoid a second one, repeat the command with " \
	"--idempotency-key %s"

static int choose_key(const struct client_line *line, struct client_header *header)
{
	const char *key = client_string(line->options, "idempotency-key", NULL);
	size_t len = 0;

	if (key == NULL)
		return client_random_key(header);
	while (key[len] > ' ' && key[len] <= '~')
		len++;
	if (len == 0 || len > CLIENT_HEADER_MAX || key[len] != '\0') {
		client_complain("--idempotency-key: must be 1 to %d printable ASCII "
				"characters without spaces",
				CLIENT_HEADER_MAX);
		return CLIENT_EXIT_USAGE;
	}
	memcpy(header->value, key, len + 1);
	return 0;
}

static int print_id(const struct client *c, const json_t *job)
{
	if (c->json)
		client_print_json(c, job);
	else
		client_print_inline(client_string(job, "id", ""), "\n");
	return client_flush();
}

static bool is_judged(const json_t *job)
{
	return json_array_size(json_object_get(job, "cases")) > 0 ||
	       json_is_true(json_object_get(job, "junit")) ||
	       json_is_true(json_object_get(job, "task")) ||
	       json_is_true(json_object_get(job, "try"));
}

/* A user who has left out the source by mistake must not take the result for their own.
 */
static void tell_stored_solution(const json_t *job)
{
	if (json_is_true(json_object_get(job, "stored_solution")))
		client_complain("the job has no source, so it runs the solution that is "
				"stored in %s",
				client_string(job, "function", ""));
}

static int create(const struct client *c, const struct client_line *line,
		  struct client_body *body, bool follow)
{
	client_autoreply struct client_reply reply = {0};
	struct client_header key = {.name = "Idempotency-Key: "};
	struct client_request req = {.path = "/jobs", .headers = &key, .n_headers = 1};
	struct client_retry retry = {0};
	json_auto_t *job = NULL;
	int r = choose_key(line, &key);

	if (r == 0)
		r = client_body_upload(body, c);
	if (r != 0)
		return r;
	client_complain_at_interrupt(MAY_EXIST, key.value);
	client_body_send(body, c, req, &retry, &reply);
	job = client_answer(c, &reply, line->words[0], "id");
	if (job == NULL) {
		if (retry.failures > 0)
			client_complain(MAY_EXIST, key.value);
		return CLIENT_EXIT_CLUSTER;
	}
	if (client_command_is(line, "test") && !is_judged(job)) {
		client_complain(
			"the function %s has no cases: name a directory behind --",
			client_string(job, "function", ""));
		return CLIENT_EXIT_USAGE;
	}
	if (!c->json)
		tell_stored_solution(job);
	if (follow)
		return client_follow(c, job, &body->project);
	return print_id(c, job);
}

int client_submit(const struct client *c, const struct client_line *line)
{
	client_autobody struct client_body body = {0};

	if (line->n_words == 1 && client_option(line, "function") == NULL) {
		client_complain(
			"submit needs a file or --function, as in: submit Hello.java");
		return CLIENT_EXIT_USAGE;
	}
	if (client_body_init(&body, line, 1) != 0 ||
	    client_body_add_args(&body, line) != 0)
		return CLIENT_EXIT_USAGE;
	if (client_option(line, "cases") == NULL && client_body_add_stdin(&body) != 0)
		return CLIENT_EXIT_USAGE;
	return create(c, line, &body, client_option(line, "follow") != NULL);
}

int client_test(const struct client *c, const struct client_line *line)
{
	client_autobody struct client_body body = {0};
	bool has_cases = line->n_args > 0 || client_option(line, "junit") != NULL;

	if (client_option(line, "try") != NULL && client_option(line, "function") == NULL)
		return client_usage(
			"--try runs the samples of a task: add --function NAME");
	if ((line->n_words == 1 || !has_cases) &&
	    client_option(line, "function") == NULL) {
		client_complain("test needs a file, and a directory behind --, as in: "
				"test Main.java -- tests");
		return CLIENT_EXIT_USAGE;
	}
	if (client_body_init(&body, line, 1) != 0)
		return CLIENT_EXIT_USAGE;
	return create(c, line, &body, true);
}

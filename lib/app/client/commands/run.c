/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * jsl-client run: sends the request to /compileandrun, which has a cache and works
 * without the store. The answer is JSON, which separates the output of the program from
 * the messages of the gateway.
 *
 * Every gateway reads a form, so the request is a form unless it has --main or --file.
 * With those it is JSON. Gateways before 0.3 refuse JSON on this route; they would ignore
 * the header JSL-Main, and run another class.
 */

#include "config.h"

#include <string.h>

#include "app/client/api/request.h"
#include "app/client/input/body.h"

static bool refuses_json(const struct client_reply *reply)
{
	static const char refusal[] = "Content-Type must be";

	return reply->status == 400 &&
	       strncmp(reply->data, refusal, strlen(refusal)) == 0;
}

int client_run(const struct client *c, const struct client_line *line)
{
	client_autoreply struct client_reply reply = {0};
	client_autobody struct client_body body = {.is_form = true};
	struct client_request req = {.path = "/compileandrun"};
	struct client_retry retry = {0};
	json_auto_t *result = NULL;

	if (client_body_init(&body, line, 1) != 0 ||
	    client_body_add_args(&body, line) != 0 || client_body_add_stdin(&body) != 0)
		return CLIENT_EXIT_USAGE;
	if (body.is_form)
		req.form = body.json;
	client_send(c, req, body.is_form ? NULL : body.json,
		    client_option(line, "retry") != NULL ? &retry : NULL, &reply);
	if (!body.is_form && refuses_json(&reply)) {
		client_complain("%s: run --main and --file need a gateway of 0.3 or "
				"later; with 0.2, use submit -f",
				c->gateway);
		return CLIENT_EXIT_CLUSTER;
	}
	result = client_reply_json(&reply);
	if (client_string(result, "status", NULL) == NULL)
		return client_reply_complain(c, &reply);
	return client_result_print(c, result, &body.project, 0, 0);
}

/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * jsl-client exec: runs the code of a function once, and prints its output. The request
 * is never repeated, because the command may have had effects. When the client is
 * interrupted, its connection closes, which stops the command.
 */

#include "config.h"

#include <errno.h>
#include <string.h>

#include "app/client/api/events.h"
#include "app/client/api/request.h"
#include "app/client/api/volumes.h"
#include "app/client/base/json.h"
#include "app/client/base/print.h"
#include "app/client/cli/options.h"
#include "app/client/commands/commands.h"
#include "app/client/commands/undo.h"
#include "app/client/input/body.h"
#include "app/client/output/result.h"
#include "base/cleanup.h"

struct exec {
	struct client_events events;
	struct client_out out, err;
	bool has_begun;
	json_t *result;
};

static int print_piece(struct client_out *to, const json_t *piece)
{
	jsl_autofree char *memory = NULL;
	struct jsl_bytes bytes = client_get_bytes(piece, "text", "base64", &memory);

	client_out_write(to, bytes.data, bytes.len);
	return fflush(to->file) != 0 || ferror(to->file) ? -EIO : 0;
}

static int on_event(void *arg, const char *name, const char *data, size_t len)
{
	json_auto_t *value = json_loadb(data, len, JSON_ALLOW_NUL, NULL);
	struct exec *e = arg;

	if (value == NULL)
		return -EBADMSG;
	if (strcmp(name, "stdout") == 0)
		return print_piece(&e->out, value);
	if (strcmp(name, "stderr") == 0)
		return print_piece(&e->err, value);
	if (strcmp(name, "note") == 0)
		client_complain("%s", client_string(value, "text", ""));
	else if (strcmp(name, "end") == 0 && e->result == NULL)
		e->result = json_incref(value);
	return 0;
}

static int on_piece(void *arg, const char *data, size_t len)
{
	struct exec *e = arg;

	e->has_begun = true;
	return client_events_feed(&e->events, data, len);
}

/* Returns the exit code. */
static int conclude(const struct client *c, const struct exec *e,
		    const struct client_reply *reply, const char *name)
{
	enum jsl_status status = client_result_status(e->result);

	if (client_flush() != 0)
		return CLIENT_EXIT_CLUSTER;
	if (!e->has_begun)
		return client_problem_since(c, reply, name, "0.5");
	if (e->result == NULL) {
		client_complain(
			"%s: the connection to the command was lost, so it is stopped "
			"unless it had already exited; see: jsl-client logs %s",
			name, name);
		return CLIENT_EXIT_CLUSTER;
	}
	if (status != JSL_STATUS_CANCELLED && status != JSL_STATUS_TIME_LIMIT &&
	    status != JSL_STATUS_INTERNAL)
		return client_result_print(c, e->result, NULL, 0, 0);
	client_complain("%s: the command was stopped: %s", name,
			client_string(e->result, "message", ""));
	return client_result_code(e->result);
}

int client_exec(const struct client *c, const struct client_line *line)
{
	jsl_autofree char *path = client_path("/functions/", line->words[1], "/exec");
	jsl_autofree char *name =
		client_format("%.*s", (int)strcspn(line->words[1], "@"), line->words[1]);
	json_auto_t *body = client_option_fields(line), *volume = NULL;
	client_autoreply struct client_reply reply = {0};
	struct exec e = {.events = {.on_event = on_event,
				    .arg = &e,
				    .max_bytes = CLIENT_BODY_MAX}};
	const struct client_request req = {.path = path,
					   .accept = CLIENT_EVENTS_TYPE
					   ", application/json;q=0.9",
					   .sink = on_piece,
					   .sink_type = CLIENT_EVENTS_TYPE,
					   .arg = &e,
					   .stream = true};
	int code;

	if (path == NULL ||
	    client_body_add_args(&(struct client_body){.json = body}, line) != 0)
		return CLIENT_EXIT_USAGE;
	volume = client_volume_try_get(c, name);
	client_out_init(&e.out, stdout, c);
	client_out_init(&e.err, stderr, c);
	client_send(c, req, body, NULL, &reply);
	client_events_reset(&e.events);
	(void)client_out_finish(&e.out);
	(void)client_out_finish(&e.err);
	code = conclude(c, &e, &reply, line->words[1]);
	if (e.result != NULL && json_is_true(json_object_get(volume, "deployed")))
		(void)client_print_undo(c, volume);
	json_decref(e.result);
	return code;
}

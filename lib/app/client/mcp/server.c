/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * jsl-client mcp: a Model Context Protocol server with one JSON message per line of
 * standard input and output. One loop waits for lines and for the ends of calls. The end
 * of the input cancels the remaining calls, and a cancelled call gets no response.
 */

#include "config.h"

#include <errno.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "app/client/base/buffer.h"
#include "app/client/base/print.h"
#include "app/client/mcp/mcp.h"
#include "app/client/mcp/server.h"
#include "base/clock.h"

#define LINE_BYTES (16u << 20) /* twice the largest body that a gateway accepts */
#define READ_BYTES 65536
#define CALLS_MAX  32 /* at the same time */
#define PROGRESS_S 2  /* between two notifications of a call */
#define US_PER_S   1000000
#define BATCH_MAX  100 /* messages */

struct call {
	struct mcp_run run;
	json_t *request; /* NULL after a cancellation */
	json_t *batch;	 /* collects the responses of a batch; NULL without one */
	uint64_t started_us;
	uint64_t reported_s; /* its age at the last notification */
};

struct server {
	const struct client *c;
	const struct client_line *options;
	struct mcp_session session;
	struct call calls[CALLS_MAX];
	size_t n_calls;

	struct client_buffer line;
	bool too_long; /* the rest of the line is dropped */

	bool ended;
	int exit_code;
};

/* ---- responses ---- */

/* Send @response (taken), or add it to @batch. */
static void respond(struct server *s, json_t *batch, json_t *response)
{
	if (batch != NULL) {
		json_array_append(batch, response);
	} else if (s->exit_code == 0) {
		client_print_json(s->c, response);
		s->exit_code = client_flush();
	}
	json_decref(response);
}

static void send_if_complete(struct server *s, json_t *batch)
{
	for (size_t i = 0; i < s->n_calls; i++)
		if (s->calls[i].batch == batch)
			return;
	if (json_array_size(batch) > 0)
		respond(s, NULL, json_incref(batch));
}

/* @text is taken. */
static void refuse_line(struct server *s, enum mcp_code code, char *text)
{
	respond(s, NULL, mcp_error(&s->session, NULL, code, text));
	free(text);
}

/* ---- calls ---- */

static struct call *find_call(struct server *s, const json_t *id)
{
	for (size_t i = 0; i < s->n_calls; i++)
		if (json_equal(json_object_get(s->calls[i].request, "id"), id))
			return &s->calls[i];
	return NULL;
}

/* Returns NULL, or the response if the call cannot start. */
static json_t *start_call(struct server *s, json_t *request, json_t *batch)
{
	json_auto_t *body = NULL;
	struct mcp_run run;

	if (find_call(s, json_object_get(request, "id")) != NULL)
		return mcp_error(&s->session, request, MCP_INVALID_REQUEST,
				 "a running call has this id");
	if (s->n_calls < CALLS_MAX)
		body = mcp_tool_request(s->options, mcp_param(request, "arguments"));
	else
		client_complain("%d calls are running; wait for one of them", CALLS_MAX);
	if (body == NULL || mcp_run_start(&run, s->c, body) != 0)
		return mcp_response(request, mcp_tool_failure(client_last_complaint()));
	s->calls[s->n_calls++] = (struct call){run, json_incref(request),
					       json_incref(batch), jsl_now_us(), 0};
	return NULL;
}

static void cancel_call(struct call *call)
{
	mcp_run_cancel(&call->run);
	json_decref(call->request);
	call->request = NULL;
}

/* The last call takes the place of this one. */
static void finish_call(struct server *s, struct call *call)
{
	json_auto_t *request = call->request, *batch = call->batch;
	json_auto_t *result = mcp_run_finish(&call->run);

	*call = s->calls[--s->n_calls];
	if (request != NULL)
		respond(s, batch, mcp_response(request, json_incref(result)));
	send_if_complete(s, batch);
}

/* Agents extend their timeout at each notification. */
static void report_progress(struct server *s, struct call *call)
{
	uint64_t seconds = (jsl_now_us() - call->started_us) / US_PER_S;
	json_t *notification;

	if (seconds < call->reported_s + PROGRESS_S)
		return;
	call->reported_s = seconds;
	notification = mcp_progress(call->request, seconds);
	if (notification != NULL)
		respond(s, NULL, notification);
}

/* ---- input ---- */

static void on_message(struct server *s, json_t *message, json_t *batch)
{
	struct mcp_action action = mcp_receive(&s->session, message);
	struct call *cancelled = find_call(s, action.cancel);

	if (cancelled != NULL)
		cancel_call(cancelled);
	if (action.call)
		action.response = start_call(s, message, batch);
	if (action.response != NULL)
		respond(s, batch, action.response);
}

static void on_batch(struct server *s, const json_t *messages)
{
	json_auto_t *batch = json_array();
	size_t n = json_array_size(messages);

	if (n == 0 || n > BATCH_MAX) {
		refuse_line(
			s, MCP_INVALID_REQUEST,
			client_format("a batch must have 1 to %d messages", BATCH_MAX));
		return;
	}
	for (size_t i = 0; i < n; i++)
		on_message(s, json_array_get(messages, i), batch);
	send_if_complete(s, batch);
}

static void parse_line(struct server *s)
{
	int at;
	json_auto_t *value = mcp_parse(s->line.data, s->line.len, &at);

	if (value == NULL)
		refuse_line(s, MCP_PARSE_ERROR,
			    client_format("invalid JSON or Unicode at byte %d", at));
	else if (json_is_array(value) && mcp_has_batches(&s->session))
		on_batch(s, value);
	else
		on_message(s, value, NULL);
}

static void end_line(struct server *s)
{
	if (s->line.len > 0 && s->line.data[s->line.len - 1] == '\r')
		s->line.len--;
	if (s->too_long)
		refuse_line(
			s, MCP_INVALID_REQUEST,
			client_format("a line may have %u bytes at most", LINE_BYTES));
	else if (s->line.len > 0)
		parse_line(s);
	s->line.len = 0;
	s->too_long = false;
}

static void on_errno(struct server *s, const char *subject)
{
	if (errno == EINTR || errno == EAGAIN)
		return;
	client_complain("%s: %s", subject, jsl_strerror(-errno));
	s->exit_code = CLIENT_EXIT_USAGE;
}

static void read_input(struct server *s)
{
	char data[READ_BYTES];
	ssize_t n = read(STDIN_FILENO, data, sizeof(data));

	if (n < 0)
		on_errno(s, "stdin");
	for (ssize_t i = 0; i < n; i++)
		if (data[i] == '\n')
			end_line(s);
		else if (client_buffer_add(&s->line, data + i, 1, LINE_BYTES) < 0)
			s->too_long = true;
	if (n == 0) {
		end_line(s);
		s->ended = true;
	}
}

static void step(struct server *s)
{
	struct pollfd fds[1 + CALLS_MAX] = {{.fd = STDIN_FILENO, .events = POLLIN}};

	for (size_t i = 0; i < s->n_calls; i++)
		fds[1 + i] = (struct pollfd){.fd = s->calls[i].run.fd, .events = POLLIN};
	if (poll(fds, 1 + s->n_calls, s->n_calls > 0 ? 1000 : -1) < 0) {
		on_errno(s, "poll");
		return;
	}
	for (size_t i = s->n_calls; i > 0; i--)
		if (fds[i].revents != 0)
			finish_call(s, &s->calls[i - 1]);
		else
			report_progress(s, &s->calls[i - 1]);
	if (fds[0].revents != 0)
		read_input(s);
}

int client_mcp(const struct client *c, const struct client_line *line)
{
	struct server s = {.c = c, .options = line};

	if (isatty(STDIN_FILENO) == 1)
		client_complain("waiting for the messages of an agent (see mcp --help)");
	while (!s.ended && s.exit_code == 0)
		step(&s);
	for (size_t i = 0; i < s.n_calls; i++)
		cancel_call(&s.calls[i]);
	while (s.n_calls > 0)
		finish_call(&s, &s.calls[0]);
	free(s.line.data);
	return s.exit_code;
}

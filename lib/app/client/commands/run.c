/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * jsl-client run: sends the request to /compileandrun, which works without the store. The
 * answer is a stream of events with the output and then the result. Gateways before 0.3
 * send only the result, as JSON.
 *
 * Every gateway reads a form, so the request is a form if it can be. Otherwise it is
 * JSON. Gateways before 0.3 refuse JSON on this route; they would ignore a header such as
 * JSL-Main, and run another class.
 */

#include "config.h"

#include <errno.h>
#include <string.h>

#include "app/client/api/events.h"
#include "app/client/api/request.h"
#include "app/client/base/json.h"
#include "app/client/base/print.h"
#include "app/client/cli/options.h"
#include "app/client/commands/commands.h"
#include "app/client/input/body.h"
#include "app/client/output/live.h"
#include "app/client/output/result.h"
#include "base/cleanup.h"
#include "base/util.h"

#define START_S	 3 /* the wait for a gateway that does not listen yet */
#define FINISHED 1 /* stops the parser */

/* The end of the message about a class without any method named main. */
#define NO_MAIN "has no public static void main(String[])\n"

struct run {
	const struct client *c;
	struct client_body body;
	bool cache, may_retry;
	struct client_retry retry;

	struct client_events events;
	bool heard;  /* an event came */
	int stopped; /* 0, FINISHED, or an error of the parser */
	struct client_live live;
	json_t *result;
};

static void run_deinit(struct run *r)
{
	client_body_deinit(&r->body);
	client_live_deinit(&r->live);
	json_decref(r->result);
}

/* ---- events ---- */

static int on_output(struct run *r, struct client_live_stream *stream,
		     const json_t *piece)
{
	jsl_autofree char *memory = NULL;
	struct jsl_bytes bytes = client_get_bytes(piece, "text", "base64", &memory);

	return client_live_write(&r->live, stream, bytes) == 0 ? 0 : FINISHED;
}

static int on_event(void *arg, const char *name, const char *data, size_t len)
{
	json_auto_t *value =
		json_loadb(data, len, JSON_DECODE_ANY | JSON_ALLOW_NUL, NULL);
	struct run *r = arg;

	if (value == NULL)
		return -EBADMSG;
	r->heard = true;
	if (strcmp(name, "end") == 0) {
		r->result = json_incref(value);
		return FINISHED;
	}
	if (strcmp(name, "stdout") == 0)
		return on_output(r, &r->live.out, value);
	if (strcmp(name, "stderr") == 0)
		return on_output(r, &r->live.err, value);
	if (strcmp(name, "restart") == 0)
		client_live_restart(&r->live);
	return 0;
}

static int on_piece(void *arg, const char *data, size_t len)
{
	struct run *r = arg;

	r->stopped = client_events_feed(&r->events, data, len);
	return r->stopped;
}

/* ---- requests ---- */

static void send_once(struct run *r, struct client_reply *ret_reply)
{
	static const struct client_header anew = {"Cache-Control: ", "no-cache"};
	const struct client_request req = {
		.path = "/compileandrun",
		.accept =
			r->c->json ? NULL : CLIENT_EVENTS_TYPE ", application/json;q=0.9",
		.form = r->body.is_form ? r->body.json : NULL,
		.headers = &anew,
		.n_headers = !r->cache,
		.sink = r->c->json ? NULL : on_piece,
		.sink_type = CLIENT_EVENTS_TYPE,
		.arg = r,
		.stream = true,
		/* A response in JSON is silent until its end. */
		.timeout_s = r->c->json ? CLIENT_RUN_TIMEOUT_S : CLIENT_TIMEOUT_S,
	};

	r->heard = false;
	client_live_restart(&r->live);
	client_send(r->c, req, r->body.is_form ? NULL : r->body.json, NULL, ret_reply);
	client_events_reset(&r->events);
	if (!r->heard) {
		r->result = ret_reply->status != 0 ? client_reply_json(ret_reply) : NULL;
	} else if (ret_reply->status == 200 && r->result == NULL) {
		ret_reply->status = 0;
		snprintf(ret_reply->error, sizeof(ret_reply->error),
			 "the events ended before the program");
	}
}

/* If the request should be repeated, wait for that time and return true. */
static bool again(struct run *r, struct client_reply *reply)
{
	enum jsl_status status = client_result_status(r->result);

	if (client_await_start(&r->retry, reply) ||
	    client_body_mend(&r->body, r->c, reply))
		return true;
	/* A stream is a 200 even with these results, which JSON has with 503 and 504. */
	if (status == JSL_STATUS_CANCELLED || status == JSL_STATUS_EXPIRED)
		reply->status = 503;
	else if (r->stopped != 0)
		return false;
	return r->may_retry && client_retry(r->c, &r->retry, reply);
}

static bool refuses_json(const struct run *r, const struct client_reply *reply)
{
	static const char refusal[] = "Content-Type must be";

	return !r->body.is_form && reply->status == 400 &&
	       strncmp(reply->data, refusal, strlen(refusal)) == 0;
}

/* Get the result. Returns 0, or an exit code after an error message. */
static int fetch_result(struct run *r)
{
	client_autoreply struct client_reply reply = {0};

	do {
		client_reply_free(&reply);
		json_decref(jsl_steal(&r->result));
		r->stopped = 0;
		send_once(r, &reply);
	} while (again(r, &reply));
	if (client_string(r->result, "status", NULL) != NULL)
		return 0;
	if (client_flush() != 0)
		return CLIENT_EXIT_CLUSTER;
	if (r->stopped != 0)
		client_complain("%s: cannot read an event: %s", r->c->gateway,
				jsl_strerror(r->stopped < 0 ? r->stopped : -EBADMSG));
	else if (refuses_json(r, &reply))
		client_complain("%s: run needs a gateway of 0.3 or later for resources, "
				"--main, --file and --assertions; with 0.2, submit -f "
				"takes --main and --file",
				r->c->gateway);
	else
		(void)client_reply_complain(r->c, &reply);
	return CLIENT_EXIT_CLUSTER;
}

/* ---- gateways that ignore Cache-Control ---- */

static bool is_stale(const struct run *r)
{
	return !r->cache && json_is_true(json_object_get(r->result, "cached")) &&
	       client_result_status(r->result) != JSL_STATUS_COMPILE_ERROR;
}

/*
 * Legacy of 0.1 and 0.2, whose gateways answer from their cache in any case. A further
 * source with a random comment makes the program a new one. Returns like fetch_result().
 */
static int pass_cache(struct run *r)
{
	json_t *sources = json_object_get(r->body.json, "sources");
	struct client_header random;
	int code = 0;

	if (!r->heard && json_array_size(sources) < JSL_SPEC_FILES_MAX) {
		if (client_random_key(&random) != 0)
			return CLIENT_EXIT_CLUSTER;
		json_array_append_new(sources,
				      json_pack("{s:s+}", "text", "// ", random.value));
		code = fetch_result(r);
	}
	if (code == 0 && is_stale(r))
		client_complain(
			"%s: the result is that of an earlier run; gateways before "
			"0.3 always use their cache",
			r->c->gateway);
	return code;
}

/* ---- the command ---- */

/* A guess, which only decides about a hint. */
static bool may_be_handler(const json_t *request)
{
	static const char *const signs[] = {"HttpHandler", "handleRequest"};
	const json_t *sources = json_object_get(request, "sources");

	for (size_t i = 0; i < json_array_size(sources); i++)
		for (size_t k = 0; k < JSL_COUNT(signs); k++)
			if (strstr(client_string(json_array_get(sources, i), "text", ""),
				   signs[k]) != NULL)
				return true;
	return false;
}

static int print_result(struct run *r, const struct client_line *line)
{
	const char *message = client_string(r->result, "message", "");

	client_live_end(&r->live, r->result);
	if (r->c->json || strstr(message, NO_MAIN) == NULL ||
	    !may_be_handler(r->body.json))
		return client_result_print(r->c, r->result, &r->body.project,
					   r->live.out.printed.len,
					   r->live.err.printed.len);
	client_complain("this is a handler, which has no main() to run; deploy it with: "
			"jsl-client deploy NAME %s%s",
			line->words[1], line->n_words > 2 ? " ..." : "");
	return client_result_code(r->result);
}

int client_run(const struct client *c, const struct client_line *line)
{
	unsigned start_ms = 1000 * jsl_min(c->retry_s, START_S);
	__attribute__((cleanup(run_deinit))) struct run r = {
		.c = c,
		.body = {.is_form = true, .data = {.start_ms = start_ms}},
		.cache = client_option(line, "cache") != NULL,
		.may_retry = client_option(line, "retry") != NULL,
		.retry = {.start_ms = start_ms},
		.events = {.on_event = on_event, .arg = &r, .max_bytes = CLIENT_BODY_MAX},
	};
	int code;

	client_live_init(&r.live, c);
	if (client_body_init(&r.body, line, 1) != 0 ||
	    client_body_add_args(&r.body, line) != 0 ||
	    client_body_add_stdin(&r.body) != 0)
		return CLIENT_EXIT_USAGE;
	code = client_body_upload(&r.body, c);
	if (code == 0)
		code = fetch_result(&r);
	if (code == 0 && is_stale(&r))
		code = pass_cache(&r);
	return code != 0 ? code : print_result(&r, line);
}

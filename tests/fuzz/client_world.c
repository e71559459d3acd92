/* SPDX-License-Identifier: BSD-2-Clause */
/* The surroundings of jsl-client; see client_world.h. */

#include "config.h"

#include <errno.h>
#include <string.h>
#include <sys/mman.h>

#include "app/client/api/http.h"
#include "app/client/base/json.h"
#include "app/client/base/print.h"
#include "app/client/cli/options.h"
#include "app/client/command.h"
#include "app/client/mcp/mcp.h"
#include "base/cleanup.h"
#include "client_world.h"

#define WORDS_MAX   8
#define ANSWERS_MAX 2

static struct client_world *world;
static json_t *calls; /* their bodies, by "pid" */

int isatty(int fd)
{
	return world != NULL && world->terminal && fd != STDIN_FILENO;
}

/* ---- in place of http.c ---- */

int client_fetch(const struct client *c, const struct client_request *req,
		 struct client_reply *ret_reply)
{
	struct jsl_bytes answer = world->answer;

	(void)c;
	MUST(req->path[0] == '/' && strpbrk(req->path, " \r\n") == NULL);
	*ret_reply = (struct client_reply){.data = calloc(1, answer.len + 1)};
	MUST(ret_reply->data != NULL);
	if (world->requests++ >= ANSWERS_MAX)
		return -EIO;
	ret_reply->status = world->status;
	if (req->sink != NULL && world->status == 200)
		return req->sink(req->arg, answer.data, answer.len) == 0 ? 0 : -EIO;
	memcpy(ret_reply->data, answer.data, answer.len);
	ret_reply->len = answer.len;
	return 0;
}

void client_reply_free(struct client_reply *reply)
{
	free(jsl_steal(&reply->data));
}

/* The time for retries is always over. */
time_t client_now_s(void)
{
	static time_t now;

	return now += 1000;
}

/* ---- in place of run.c ---- */

int mcp_run_start(struct mcp_run *run, const struct client *c, const json_t *body)
{
	(void)c;
	MUST(*client_string(body, "label", "") == 'm' &&
	     json_object_size(json_object_get(body, "limits")) == 1);
	MUST(json_string_length(json_object_get(body, "source")) > 0);
	/* The input is a file, so it is always readable. */
	*run = (struct mcp_run){.pid = (pid_t)json_array_size(calls), .fd = STDIN_FILENO};
	return json_array_append_new(calls, json_deep_copy(body));
}

void mcp_run_cancel(const struct mcp_run *run)
{
	MUST((size_t)run->pid < json_array_size(calls));
}

json_t *mcp_run_finish(const struct mcp_run *run)
{
	return mcp_tool_result(
		json_object_get(json_array_get(calls, (size_t)run->pid), "args"));
}

/* ---- commands ---- */

static int run_command(const char *command)
{
	jsl_autofree char *text = client_format("jsl-client %s", command);
	struct client c = {.url = "gateway", .gateway = "gateway"};
	char *argv[WORDS_MAX + 1] = {0};
	struct client_line line = {0};
	int argc = 0, code;

	for (char *rest = text; rest != NULL && argc < WORDS_MAX;)
		argv[argc++] = strsep(&rest, " ");
	optind = 0;
	MUST(client_line_parse(&line, argc, argv) == 0);
	c.json = client_option(&line, "json") != NULL;
	code = client_command(&c, &line);
	client_line_deinit(&line);
	return code;
}

int client_world_run(struct client_world *w, const char *command)
{
	jsl_autoclose int input = memfd_create("input", 0);
	FILE *out = stdout, *err = stderr, *nowhere = fopen("/dev/null", "we");
	int code;

	MUST(pwrite(input, w->input.data, w->input.len, 0) == (ssize_t)w->input.len);
	MUST(dup2(input, STDIN_FILENO) == STDIN_FILENO);
	stdout = open_memstream(&w->output, &w->len);
	MUST(stdout != NULL && nowhere != NULL);
	stderr = w->terminal ? stdout : nowhere;
	world = w;
	calls = json_array();
	code = run_command(command);
	json_decref(calls);
	world = NULL;
	MUST(fclose(stdout) == 0 && fclose(nowhere) == 0);
	stdout = out;
	stderr = err;
	return code;
}

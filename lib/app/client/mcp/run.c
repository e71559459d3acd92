/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Runs one call of the tool in a child process, which submits a job and waits for it. The
 * server stays responsive while requests and retries block. SIGTERM makes the child
 * cancel its job, and the kernel sends that signal if the server is killed.
 */

#include "config.h"

#include <errno.h>
#include <poll.h>
#include <signal.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include "app/client/api/request.h"
#include "app/client/base/file.h"
#include "app/client/base/json.h"
#include "app/client/base/print.h"
#include "app/client/mcp/mcp.h"
#include "base/cleanup.h"

#define CANCEL_S 15  /* from the signal until the child gives up */
#define PAUSE_MS 100 /* after an answer with an unfinished job */

static volatile sig_atomic_t cancelled;

/* ---- the job ---- */

static json_t *job_of(const struct client *c, const struct client_reply *reply)
{
	if (reply->status != 401 || c->token == NULL)
		return client_answer(c, reply, c->gateway, "id");
	client_complain(
		"%s: the gateway refuses the key; log in again or put a valid one into "
		"the token file or JSL_TOKEN, and restart jsl-client mcp",
		c->gateway);
	return NULL;
}

/* A cancellation lets this request finish, because it needs the job's ID. */
static json_t *submit(const struct client *c, const json_t *body)
{
	client_autoreply struct client_reply reply = {0};
	struct client_header key = {.name = "Idempotency-Key: "};
	struct client_request req = {.path = "/jobs", .headers = &key, .n_headers = 1};
	struct client_retry retry = {0};

	if (client_random_key(&key) != 0)
		return NULL;
	client_send(c, req, body, &retry, &reply);
	return job_of(c, &reply);
}

/* The ended job; NULL after a cancellation or an error message. */
static json_t *await(const struct client *c, const char *path)
{
	static const struct client_header prefer = {"Prefer: ", "wait=30"};
	const struct client_request req = {
		.path = path,
		.headers = &prefer,
		.n_headers = 1,
		.stream = true,
		.stop = &cancelled,
	};

	while (!cancelled) {
		client_autoreply struct client_reply reply = {0};
		struct client_retry retry = {.reached = true};
		json_auto_t *job = NULL;
		const char *status;

		client_send(c, req, NULL, &retry, &reply);
		if (cancelled)
			break;
		job = job_of(c, &reply);
		status = client_string(job, "status", "");
		if (strcmp(status, "waiting") != 0 && strcmp(status, "running") != 0)
			return json_incref(job);
		(void)poll(NULL, 0, PAUSE_MS);
	}
	return NULL;
}

static void cancel(const struct client *c, const char *job_path)
{
	jsl_autofree char *path = client_format("%s/cancel", job_path);
	struct client_request req = {
		.path = path, .content_type = "application/json", .body = ""};
	client_autoreply struct client_reply reply = {0};
	struct client_retry retry = {.reached = true};

	client_send(c, req, NULL, &retry, &reply);
	if (reply.status != 200)
		(void)client_problem(c, &reply, path);
}

static json_t *run_job(const struct client *c, const json_t *body)
{
	json_auto_t *job = submit(c, body), *ended = NULL;
	const char *id = client_string(job, "id", "");
	jsl_autofree char *path = job != NULL ? client_path("/jobs/", id, "") : NULL;
	jsl_autofree char *text = NULL;

	if (path == NULL)
		return mcp_tool_failure(client_last_complaint());
	ended = await(c, path);
	if (ended != NULL)
		return mcp_tool_result(ended);
	if (cancelled) {
		cancel(c, path);
		return mcp_tool_failure("a signal cancelled the call");
	}
	text = client_format("cannot read the result of the job %.32s: %s", id,
			     client_last_complaint());
	return mcp_tool_failure(text);
}

/* ---- the process ---- */

static void on_signal(int number)
{
	(void)number;
	if (!cancelled)
		alarm(CANCEL_S);
	cancelled = 1;
}

/* A signal before this point ends the child, which has no job yet. */
static void catch_signals(void)
{
	const struct sigaction action = {.sa_handler = on_signal, .sa_flags = SA_RESTART};

	sigaction(SIGTERM, &action, NULL);
	sigaction(SIGINT, &action, NULL);
	sigaction(SIGHUP, &action, NULL);
	signal(SIGPIPE, SIG_IGN);
}

static int child(const struct client *c, const json_t *body, pid_t server, int fd)
{
	json_auto_t *result = NULL;

	if (prctl(PR_SET_PDEATHSIG, SIGTERM) != 0 || getppid() != server ||
	    dup2(fd, STDOUT_FILENO) < 0)
		return CLIENT_EXIT_CLUSTER;
	catch_signals();
	result = run_job(c, body);
	client_print_json(c, result);
	return 0;
}

static int cannot_start(int err)
{
	client_complain("cannot start a process for the call: %s", jsl_strerror(-err));
	return -1;
}

int mcp_run_start(struct mcp_run *run, const struct client *c, const json_t *body)
{
	pid_t server = getpid();
	int fds[2], err;

	if (pipe(fds) != 0)
		return cannot_start(errno);
	*run = (struct mcp_run){.pid = fork(), .fd = fds[0]};
	err = errno;
	if (run->pid <= 0)
		close(fds[0]);
	if (run->pid == 0)
		exit(child(c, body, server, fds[1]));
	close(fds[1]);
	return run->pid > 0 ? 0 : cannot_start(err);
}

void mcp_run_cancel(const struct mcp_run *run)
{
	kill(run->pid, SIGTERM);
}

json_t *mcp_run_finish(const struct mcp_run *run)
{
	jsl_autofree char *text = NULL;
	json_t *result = NULL;
	size_t len;

	if (client_fd_read(run->fd, CLIENT_BODY_MAX, &text, &len) == 0)
		result = json_loadb(text, len, JSON_ALLOW_NUL, NULL);
	close(run->fd);
	waitpid(run->pid, NULL, 0);
	if (result == NULL)
		return mcp_tool_failure("the process for the call died; try again");
	return result;
}

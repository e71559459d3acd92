/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * jsl-client health --watch: polls the gateway, and passes the messages of alerts.h to a
 * program. The program gets them on standard input only, and no shell is involved.
 */

#include "config.h"

#include <errno.h>
#include <poll.h>
#include <signal.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

#include "app/client/base/json.h"
#include "app/client/base/print.h"
#include "app/client/commands/alerts.h"
#include "app/client/commands/health.h"
#include "base/cleanup.h"
#include "base/clock.h"
#include "base/file.h"
#include "base/util.h"

#define AFTER_MS     60000
#define ELECTION_MS  3000  /* gossip spreads a claim sooner */
#define PROGRAM_MS   45000 /* after which the program is killed */
#define RETRY_MAX_MS 30000
#define POLL_MAX_MS  5000
#define POLL_MIN_MS  100
#define WARNING_MAX  4096 /* bytes of its file */

struct watch {
	struct client client;
	char *token;		  /* if it has been read again */
	char **argv;		  /* NULL: messages go to stdout */
	const char *warning_file; /* or NULL */
	bool is_candidate;	  /* for the sender */
	uint64_t retry_at_ms;	  /* after a failure of the program */
	struct client_alerts alerts;
};

static uint64_t now_ms(void)
{
	return jsl_now_us() / 1000;
}

/* ---- the program ---- */

static bool can_run(const char *program)
{
	const char *path = getenv("PATH");
	jsl_autofree char *dirs = client_format("%s", path != NULL ? path : "/usr/bin");

	if (strchr(program, '/') != NULL)
		return access(program, X_OK) == 0;
	for (char *rest = dirs; rest != NULL && *program != '\0';) {
		jsl_autofree char *file =
			client_format("%s/%s", strsep(&rest, ":"), program);

		if (access(file, X_OK) == 0)
			return true;
	}
	return false;
}

/* Returns the process, which leads a group, or -1. A file never blocks, unlike a pipe. */
static pid_t start(char **argv, const char *message)
{
	jsl_autoclose int input = memfd_create("message", MFD_CLOEXEC);
	size_t len = strlen(message);
	pid_t pid;

	if (input < 0 || pwrite(input, message, len, 0) != (ssize_t)len)
		return -1;
	pid = fork();
	if (pid != 0)
		return pid;
	if (setpgid(0, 0) == 0 && dup2(input, STDIN_FILENO) >= 0)
		execvp(argv[0], argv);
	client_complain("%s: %s", argv[0], strerror(errno));
	_exit(EXIT_FAILURE);
}

static bool run(char **argv, const char *message)
{
	uint64_t deadline_ms = now_ms() + PROGRAM_MS;
	pid_t pid = start(argv, message);
	int status = -1;

	while (pid > 0 && waitpid(pid, &status, WNOHANG) == 0) {
		if (now_ms() >= deadline_ms)
			(void)kill(-pid, SIGKILL);
		(void)poll(NULL, 0, POLL_MIN_MS);
	}
	if (status != 0)
		client_complain("%s %s, so the message will be sent again", argv[0],
				now_ms() >= deadline_ms ? "took too long" : "has failed");
	return status == 0;
}

/* ---- polling ---- */

/* A rotation replaces the token in its file. */
static void reread_token(struct watch *w)
{
	const char *source = w->client.token_source;
	char *token;

	if (w->client.token == NULL || w->client.is_login ||
	    strcmp(source, "JSL_TOKEN") == 0 || client_token_read(source, &token) != 0)
		return;
	free(w->token);
	w->client.token = w->token = token;
}

/* A watcher whose program fails resigns for a while, so that another one tries. */
static char *path_of(const struct watch *w)
{
	uint64_t claim_ms = jsl_min(w->alerts.after_ms, PROGRAM_MS) + POLL_MAX_MS;

	if (!w->is_candidate)
		return client_format("/health");
	return client_format("/health?claim_s=%u",
			     now_ms() < w->retry_at_ms ? 0 : (unsigned)(claim_ms / 1000));
}

static void add_warning(json_t *health, const char *path)
{
	jsl_autofree char *text = NULL;
	json_t *warning;
	size_t len;
	int err = jsl_file_load(path, WARNING_MAX, &text, &len);

	if (err == -ENOENT)
		return;
	if (err != 0)
		text = client_format("%s: %s", path, jsl_strerror(err));
	text[strcspn(text, "\n")] = '\0';
	warning = json_pack("{s:s,s:o}", "code", "local", "detail",
			    json_string_nocheck(text));
	json_array_append_new(json_object_get(health, "warnings"), warning);
}

/* Returns the body of /health (given), or NULL. */
static json_t *observe(struct watch *w)
{
	client_autoreply struct client_reply reply = {0};
	jsl_autofree char *path = path_of(w);
	json_t *health = client_health_fetch(&w->client, path, &reply);

	if (health != NULL) {
		if (w->warning_file != NULL)
			add_warning(health, w->warning_file);
		client_alerts_observe(&w->alerts, now_ms(), health);
		return health;
	}
	client_mute_complaints(w->alerts.now_ms != 0 && !w->alerts.has_response);
	(void)client_health_complain(&w->client, &reply);
	client_alerts_observe_failure(&w->alerts, now_ms(), client_last_complaint());
	if (reply.status == 401)
		reread_token(w);
	client_mute_complaints(false);
	return NULL;
}

/* Returns 0, or an exit code. */
static int step(struct watch *w)
{
	json_auto_t *health = observe(w);
	jsl_autofree char *message = client_alerts_message(
		&w->alerts, client_string(health, "status", "unknown"));
	bool is_sent;

	if (message == NULL || now_ms() < w->retry_at_ms)
		return 0;
	fputs(message, stdout);
	if (client_flush() != 0 && w->argv == NULL)
		return CLIENT_EXIT_CLUSTER;
	is_sent = w->argv == NULL || run(w->argv, message);
	client_alerts_sent(&w->alerts, is_sent);
	if (!is_sent)
		w->retry_at_ms =
			now_ms() +
			jsl_min(jsl_max(w->alerts.after_ms, ELECTION_MS), RETRY_MAX_MS);
	return 0;
}

/* The array is given, and its words are borrowed. */
static char **argv_of(const char *program, const struct client_line *line)
{
	char **argv = client_alloc((line->n_args + 2) * sizeof(*argv));

	argv[0] = (char *)program;
	for (size_t i = 0; i < line->n_args; i++)
		argv[i + 1] = line->args[i];
	argv[line->n_args + 1] = NULL;
	return argv;
}

int client_health_watch(const struct client *c, const struct client_line *line)
{
	const char *program = client_string(line->options, "run", NULL);
	const json_t *after = client_option(line, "after");
	uint64_t after_ms =
		after != NULL ? (uint64_t)json_integer_value(after) : AFTER_MS;
	uint64_t poll_ms = jsl_min(jsl_max(after_ms / 10, POLL_MIN_MS), POLL_MAX_MS);
	struct watch w = {*c, .is_candidate = client_option(line, "elect") != NULL};
	int code;

	if (program != NULL && !can_run(program)) {
		client_complain("--run '%s': there is no such program; its arguments go "
				"behind --, as in: --run mail -- -s jsl root",
				program);
		return CLIENT_EXIT_USAGE;
	}
	w.warning_file = client_string(line->options, "warning-file", NULL);
	w.argv = program != NULL ? argv_of(program, line) : NULL;
	w.alerts.after_ms = jsl_max(after_ms, w.is_candidate ? ELECTION_MS : 0);
	while ((code = step(&w)) == 0)
		(void)poll(NULL, 0, (int)poll_ms);
	client_alerts_deinit(&w.alerts);
	free(w.argv);
	free(w.token);
	return code;
}

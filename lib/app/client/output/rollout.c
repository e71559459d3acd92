/* SPDX-License-Identifier: BSD-2-Clause */
/* The progress of a rollout; see rollout.h. */

#include "config.h"

#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "app/client/api/request.h"
#include "app/client/base/json.h"
#include "app/client/base/print.h"
#include "app/client/output/result.h"
#include "app/client/output/rollout.h"
#include "base/cleanup.h"

#define FIRST_POLL_S 5 /* even a small server needs over 2 s */
#define POLL_S	     1
#define HINT_S	     15
#define PRINTED_MAX  (256u << 10) /* more than the output of a failed start */

/* ---- while the request is open ---- */

static void remember(struct client_buffer *printed, const char *text, size_t len)
{
	(void)client_buffer_add(printed, text, len, CLIENT_BODY_MAX);
	if (printed->len <= PRINTED_MAX)
		return;
	memmove(printed->data, printed->data + printed->len - PRINTED_MAX,
		PRINTED_MAX + 1);
	printed->len = PRINTED_MAX;
}

static void print_output(struct client_rollout *r, const json_t *output)
{
	const char *text = json_string_value(output);
	size_t len = json_string_length(output);
	struct client_out err;

	if (len == 0)
		return;
	r->silent_since_s = client_now_s();
	if (r->client->follows_log)
		return;
	if (r->printed.len == 0)
		client_complain("%s is starting; its output follows", r->name);
	client_out_init(&err, stderr, r->client);
	client_out_write(&err, text, len);
	(void)client_out_finish(&err);
	remember(&r->printed, text, len);
}

static void follow(struct client_rollout *r, const json_t *rollout)
{
	json_t *id = json_object_get(rollout, "id");

	if (!json_equal(id, r->id)) {
		json_decref(r->id);
		r->id = json_incref(id);
		r->printed.len = 0;
		/* The response has skipped as much output as the previous rollout had. */
		if (r->offset != 0) {
			r->offset = 0;
			return;
		}
	}
	print_output(r, json_object_get(rollout, "output"));
	r->offset = json_integer_value(json_object_get(rollout, "next"));
}

static void explain_silence(struct client_rollout *r, const char *state)
{
	if (strcmp(state, "waiting") == 0) {
		if (!r->was_waiting)
			client_complain("still waiting for a worker to start %s",
					r->name);
		r->was_waiting = true;
	} else if (r->hint != NULL) {
		client_complain("%s", r->hint);
		r->hint = NULL;
	}
	r->silent_since_s = client_now_s();
}

static void poll_rollout(struct client_rollout *r)
{
	jsl_autofree char *rest =
		client_format("/rollout?since=%lld", (long long)r->offset);
	jsl_autofree char *path = client_path("/functions/", r->name, rest);
	json_auto_t *response = client_try_get(r->client, path);
	const json_t *rollout = json_object_get(response, "rollout");

	if (json_is_object(rollout))
		follow(r, rollout);
	if (client_now_s() - r->silent_since_s >= HINT_S)
		explain_silence(r, client_string(rollout, "state", ""));
}

static void on_wait(void *arg)
{
	struct client_rollout *r = arg;

	if (client_now_s() < r->poll_at_s)
		return;
	poll_rollout(r);
	r->poll_at_s = client_now_s() + POLL_S;
}

struct client_request client_rollout_request(struct client_rollout *r, const char *method,
					     const char *path)
{
	r->silent_since_s = client_now_s();
	r->poll_at_s = r->silent_since_s + FIRST_POLL_S;
	client_complain_at_interrupt("the change may still take effect; to check, use: "
				     "jsl-client functions %s",
				     r->name);
	return (struct client_request){.method = method,
				       .path = path,
				       .timeout_s = CLIENT_RUN_TIMEOUT_S,
				       .on_wait = on_wait,
				       .arg = r};
}

/* ---- after a failure ---- */

/*
 * How many bytes at the start of one stream of @job have been printed. Lines of the other
 * stream may have come between them, and the job may lack the start of the output.
 */
static size_t printed_len(const struct client_buffer *printed, const json_t *job,
			  const char *key, const char *key_base64)
{
	jsl_autofree char *decoded = NULL;
	struct jsl_bytes stream = client_get_bytes(job, key, key_base64, &decoded);
	size_t len = 0, searched = 0;

	while (len < stream.len && searched < printed->len) {
		const char *line = (const char *)stream.data + len;
		const char *end = memchr(line, '\n', stream.len - len);
		size_t n = end != NULL ? (size_t)(end - line) + 1 : stream.len - len;
		const char *found = memmem(printed->data + searched,
					   printed->len - searched, line, n);

		if (found == NULL)
			break;
		searched = (size_t)(found - printed->data) + n;
		len += n;
	}
	return len;
}

static bool is_stdout_also_stderr(void)
{
	struct stat out, err;

	return fstat(STDOUT_FILENO, &out) == 0 && fstat(STDERR_FILENO, &err) == 0 &&
	       out.st_dev == err.st_dev && out.st_ino == err.st_ino;
}

void client_rollout_print_failure(const struct client_rollout *r, const json_t *job,
				  const struct client_project *project)
{
	size_t err_printed = printed_len(&r->printed, job, "stderr", "stderr_base64");
	size_t out_printed = 0;

	/* What a script reads from stdout must not depend on the timing of the polls. */
	if (is_stdout_also_stderr())
		out_printed = printed_len(&r->printed, job, "stdout", "stdout_base64");
	(void)client_result_print(r->client, job, project, out_printed, err_printed);
}

void client_rollout_deinit(struct client_rollout *r)
{
	json_decref(r->id);
	free(r->printed.data);
}

/* SPDX-License-Identifier: BSD-2-Clause */
/* The description of a task; see task.h. */

#include "config.h"

#include <string.h>
#include <time.h>

#include "app/client/api/request.h"
#include "app/client/base/file.h"
#include "app/client/base/json.h"
#include "app/client/base/print.h"
#include "app/client/output/task.h"
#include "base/cleanup.h"
#include "base/timestamp.h"

/* ---- open or closed ---- */

/* The deadline in the user's time zone (given), or NULL. */
static char *local_deadline(const json_t *task)
{
	char text[80] = "";
	struct tm tm = {0};
	time_t seconds;
	uint64_t us;

	if (!jsl_timestamp_parse(client_string(task, "deadline", ""), &us))
		return NULL;
	seconds = (time_t)(us / 1000000);
	(void)localtime_r(&seconds, &tm);
	strftime(text, sizeof(text), "%a %Y-%m-%d %H:%M:%S %Z", &tm);
	return client_format("%s", text);
}

static void print_state(const json_t *task)
{
	const char *name = client_string(task, "name", "");
	jsl_autofree char *deadline = local_deadline(task);

	if (deadline != NULL && json_is_true(json_object_get(task, "closed"))) {
		client_complain("%s is closed, because its deadline was %s", name,
				deadline);
		return;
	}
	if (strcmp(client_string(task, "access", ""), "owner") == 0)
		client_complain("%s is closed until its owner sets --access keys", name);
	else
		client_complain(
			"students submit with: jsl-client test --function %s FILE", name);
	if (deadline != NULL)
		client_complain("the deadline is %s", deadline);
}

/* ---- after a change ---- */

static void print_outdated(const struct client *c, const char *name)
{
	jsl_autofree char *path =
		client_path("/functions/", name, "/results?sources=false&limit=1");
	json_auto_t *page = path != NULL ? client_try_get(c, path) : NULL;
	long long outdated = json_integer_value(json_object_get(page, "outdated"));
	long long total = json_integer_value(json_object_get(page, "total"));

	if (outdated > 0)
		client_complain("%lld of %lld results %s outdated; to grade with this "
				"version, use: jsl-client regrade %s",
				outdated, total, outdated == 1 ? "is" : "are", name);
}

void client_task_print_deployed(const struct client *c, const json_t *task)
{
	print_state(task);
	if (json_integer_value(json_object_get(task, "version")) > 1)
		print_outdated(c, client_string(task, "name", ""));
}

/* ---- for students ---- */

static void print_text(const struct client *c, const char *heading, const json_t *text)
{
	struct client_out out;

	if (json_string_length(text) == 0)
		return;
	fputs(heading, stderr);
	client_out_init(&out, stderr, c);
	client_out_write(&out, json_string_value(text), json_string_length(text));
	if (!client_ends_with(json_string_value(text), "\n"))
		client_out_text(&out, "\n");
	(void)client_out_finish(&out);
}

static void print_sample(const struct client *c, const json_t *sample, size_t number)
{
	const json_t *args = json_object_get(sample, "args");
	bool is_cut = json_is_true(json_object_get(sample, "truncated"));

	fprintf(stderr, "\nSample %zu%s\n", number,
		is_cut ? " (too large to show in full)" : "");
	for (size_t i = 0; i < json_array_size(args); i++)
		print_text(c, "Argument: ", json_array_get(args, i));
	print_text(c, "Input:\n", json_object_get(sample, "stdin"));
	print_text(c, "Expected output:\n", json_object_get(sample, "expected"));
}

void client_task_print(const struct client *c, const json_t *task)
{
	const json_t *samples = json_object_get(task, "samples");

	if (!json_is_true(json_object_get(task, "task")))
		return;
	print_text(c, "\n", json_object_get(task, "statement"));
	for (size_t i = 0; i < json_array_size(samples); i++)
		print_sample(c, json_array_get(samples, i), i + 1);
	fputc('\n', stderr);
	if (json_object_get(task, "starter") != NULL)
		client_complain(
			"save the starter files with: jsl-client functions %s --save DIR",
			client_string(task, "name", ""));
	print_state(task);
}

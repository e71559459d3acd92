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
#include "text/timestamp.h"

bool client_is_task(const json_t *function)
{
	return json_is_true(json_object_get(function, "task"));
}

bool client_task_is_student(const json_t *function)
{
	return client_is_task(function) && json_object_get(function, "request") == NULL;
}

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

static bool is_past_deadline(const json_t *task)
{
	return json_is_true(json_object_get(task, "closed"));
}

bool client_task_is_open(const json_t *task)
{
	return !is_past_deadline(task) &&
	       strcmp(client_string(task, "access", ""), "owner") != 0;
}

static void print_state(const json_t *task)
{
	const char *name = client_string(task, "name", "");
	jsl_autofree char *deadline = local_deadline(task);

	if (client_task_is_open(task))
		client_complain(
			"students submit with: jsl-client test --function %s FILE", name);
	else if (deadline != NULL && is_past_deadline(task))
		client_complain("%s is closed, because its deadline was %s", name,
				deadline);
	else
		client_complain("%s is closed until its owner sets --access keys", name);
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
	jsl_autofree char *deadline = local_deadline(task);

	print_state(task);
	if (deadline != NULL && !is_past_deadline(task))
		client_complain("the deadline is %s", deadline);
	if (json_integer_value(json_object_get(task, "version")) > 1)
		print_outdated(c, client_string(task, "name", ""));
}

/* ---- for students ---- */

static void print_text(struct client_out *out, const char *heading, const json_t *text)
{
	if (json_string_length(text) == 0)
		return;
	client_out_text(out, heading);
	client_out_write(out, json_string_value(text), json_string_length(text));
	if (!client_ends_with(json_string_value(text), "\n"))
		client_out_text(out, "\n");
	(void)client_out_finish(out);
}

static void print_sample(struct client_out *out, const json_t *sample, size_t number)
{
	const json_t *args = json_object_get(sample, "args");
	bool is_cut = json_is_true(json_object_get(sample, "truncated"));

	fprintf(out->file, "Sample %zu%s\n", number,
		is_cut ? " (too large to show in full)" : "");
	for (size_t i = 0; i < json_array_size(args); i++)
		print_text(out, "Argument: ", json_array_get(args, i));
	print_text(out, "Input:\n", json_object_get(sample, "stdin"));
	print_text(out, "Expected output:\n", json_object_get(sample, "expected"));
	fputc('\n', out->file);
}

static void print_limits(FILE *file, json_t *limits)
{
	const char *name;
	json_t *value;

	if (json_object_size(limits) == 0)
		return;
	fputs("Limits:", file);
	json_object_foreach(limits, name, value)
	{
		jsl_autofree char *label = client_inline(name);

		fprintf(file, " %s=%.0f", label, json_number_value(value));
	}
	fputc('\n', file);
}

void client_task_print(const struct client *c, const json_t *task, FILE *file)
{
	const json_t *statement = json_object_get(task, "statement");
	const json_t *samples = json_object_get(task, "samples");
	jsl_autofree char *deadline = local_deadline(task);
	struct client_out out;

	client_out_init(&out, file, c);
	out.visible = !c->raw; /* a pager may pass control characters to the terminal */
	print_text(&out, "", statement);
	if (statement != NULL)
		fputc('\n', file);
	for (size_t i = 0; i < json_array_size(samples); i++)
		print_sample(&out, json_array_get(samples, i), i + 1);
	if (client_task_is_student(task)) /* the owner finds them among the settings */
		print_limits(file, json_object_get(task, "limits"));
	if (deadline != NULL)
		fprintf(file, "The deadline %s %s.\n",
			is_past_deadline(task) ? "was" : "is", deadline);
	(void)client_out_finish(&out);
	if (json_object_get(task, "starter") != NULL)
		client_complain(
			"save the starter files with: jsl-client functions %s --save DIR",
			client_string(task, "name", ""));
	print_state(task);
}

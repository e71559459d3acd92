/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * jsl-client show: prints the events of a job, and reconnects after the last complete one
 * if the stream breaks. The last event has the whole job, and supplies everything that is
 * not printed by then.
 */

#include "config.h"

#include <errno.h>
#include <string.h>

#include "app/client/api/events.h"
#include "app/client/api/request.h"
#include "app/client/base/json.h"
#include "app/client/base/print.h"
#include "app/client/output/difference.h"
#include "app/client/output/outputs.h"
#include "app/client/output/report.h"
#include "app/client/output/result.h"
#include "app/client/output/show.h"
#include "app/client/output/table.h"
#include "base/cleanup.h"
#include "base/utf8.h"

#define EXCERPT_LINES	20
#define DIFFERENCES_MAX 5
#define FINISHED	1 /* stops the parser: the exit code is set */

/* Standard output or standard error of the current execution. */
struct output {
	size_t printed; /* bytes */
	bool held;	/* the rest comes from the ended job */
};

struct show {
	const struct client *c;
	char *id; /* the whole one, once the gateway has named it */
	const struct client_project *project; /* NULL: the sources are not known */
	struct client_events events;
	struct client_retry retry;
	bool heard;  /* an event came */
	int stopped; /* 0, FINISHED, or an error of the parser */
	int exit_code;

	bool told_delay;
	size_t failures_told;
	json_t *started; /* of the execution whose output is printed */
	struct output out, err;

	struct client_table table;
	json_t *ended_cases; /* by index: they wait for the cases before them */
	size_t cases_printed;
	bool junit; /* all cases come at once, so the table waits for their widths */
};

static const struct client_table case_table = {
	.columns = {
		{"CASE", "name", CLIENT_CELL_PLAIN, 0},
		{"STATUS", "status", CLIENT_CELL_PLAIN, 13},
		{"CPU", "timing", CLIENT_CELL_CPU_TIME, 7},
		{"JVM-MEMORY", "memory_bytes", CLIENT_CELL_MB, 0},
		{"MESSAGE", "message", CLIENT_CELL_MESSAGE, 0},
	}};

/* The tests of JUnit share one JVM. */
static const struct client_table test_table = {
	.columns = {
		{"CASE", "name", CLIENT_CELL_PLAIN, 0},
		{"STATUS", "status", CLIENT_CELL_PLAIN, 0},
		{"TIME", "timing", CLIENT_CELL_WALL_TIME, 0},
		{"MESSAGE", "message", CLIENT_CELL_MESSAGE, 0},
	}};

/* ---- output ---- */

/* A prefix of the id could become ambiguous before the next connection. */
static void set_id(struct show *s, const char *id)
{
	char *before = s->id;

	s->id = client_format("%s", id);
	free(before);
	client_complain_at_interrupt("the job goes on; use show %s, or cancel %s", s->id,
				     s->id);
}

static void tell_delay(struct show *s, const json_t *job)
{
	const char *until = client_string(job, "delayed_until", NULL);

	if (until != NULL && !s->told_delay)
		client_complain("the job is delayed until %.*sZ", CLIENT_DATE_LEN, until);
	s->told_delay |= until != NULL;
}

/* Each retry has a failed run before it, and a delay of its own. */
static void tell_failures(struct show *s, const json_t *job)
{
	const json_t *failures = json_object_get(job, "failures");

	while (s->failures_told < json_array_size(failures)) {
		const json_t *run = json_array_get(failures, s->failures_told++);
		const char *message = client_string(run, "message", "");

		client_complain("run %zu has failed (%s)%s%.*s", s->failures_told,
				client_string(run, "status", "?"),
				*message != '\0' ? ": " : "", (int)strcspn(message, "\n"),
				message);
		s->told_delay = false;
	}
}

static void on_job(struct show *s, const json_t *job)
{
	json_t *started = json_object_get(job, "started");

	if (!s->c->json) {
		tell_failures(s, job);
		tell_delay(s, job);
	}
	s->junit = json_is_true(json_object_get(job, "junit"));
	if (!s->table.begun && s->junit)
		s->table = test_table;
	if (!s->table.begun)
		client_table_fit(&s->table, json_object_get(job, "cases"));
	if (!json_is_string(started) || json_equal(started, s->started))
		return;
	if (s->out.printed > 0 || s->err.printed > 0)
		client_complain(
			"the job runs again; its output starts from the beginning");
	s->out = s->err = (struct output){0};
	json_decref(s->started);
	s->started = json_incref(started);
}

/* Events replace invalid UTF-8. Only the ended job has the bytes from there on. */
static int on_output(struct show *s, struct output *o, FILE *file, const json_t *piece)
{
	const char *text = json_string_value(piece), *replaced;
	size_t len = json_string_length(piece);
	struct client_out out;

	if (text == NULL || o->held)
		return 0;
	replaced = memmem(text, len, JSL_UTF8_REPLACEMENT, strlen(JSL_UTF8_REPLACEMENT));
	if (replaced != NULL) {
		len = (size_t)(replaced - text);
		o->held = true;
	}
	client_out_init(&out, file, s->c);
	client_out_write(&out, text, len);
	o->printed += len;
	return client_flush();
}

/* ---- cases ---- */

static int print_next_case(struct show *s, json_t *one)
{
	json_auto_t *rows = json_pack("[O]", one);

	s->cases_printed++;
	if (*client_string(one, "name", "") == '\0')
		json_object_set_new(one, "name", json_sprintf("#%zu", s->cases_printed));
	return client_table_print(s->c, &s->table, rows);
}

static int on_case(struct show *s, json_t *one)
{
	char index[CLIENT_ID_MAX];
	int r = 0;

	/* A program that does not compile gets the compiler's messages and no table. */
	if (client_result_code(one) == CLIENT_EXIT_COMPILE || s->junit)
		return 0;
	json_object_set(s->ended_cases,
			client_id_text(json_object_get(one, "index"), index), one);
	while (r == 0) {
		snprintf(index, sizeof(index), "%zu", s->cases_printed);
		one = json_object_get(s->ended_cases, index);
		if (one == NULL)
			break;
		r = print_next_case(s, one);
		json_object_del(s->ended_cases, index);
	}
	return r;
}

/* Print the first lines of a field of the case @one to stderr. */
static void print_excerpt(const struct show *s, const json_t *one, const char *field)
{
	const char *text = client_string(one, field, "");
	struct client_out err;

	if (*text == '\0')
		return;
	client_complain("%s of case %s:", field,
			client_string(one, "name", "without a name"));
	client_out_init(&err, stderr, s->c);
	for (int i = 0; i < EXCERPT_LINES && *text != '\0'; i++) {
		size_t len = strcspn(text, "\n");

		client_out_write(&err, text, len);
		client_out_write(&err, "\n", 1);
		text += len + (text[len] == '\n');
	}
	if (*text != '\0')
		client_complain("for the rest, use: show --json %s", s->id);
}

static void print_first_failure(const struct show *s, const json_t *cases)
{
	for (size_t i = 0; i < json_array_size(cases); i++) {
		const json_t *one = json_array_get(cases, i);

		if (client_result_code(one) == 0 ||
		    json_is_true(json_object_get(one, "hidden")) ||
		    strcmp(client_string(one, "status", ""), "skipped") == 0)
			continue;
		print_excerpt(s, one, "stdout");
		print_excerpt(s, one, "result");
		print_excerpt(s, one, "stderr");
		if (strchr(client_string(one, "message", ""), '\n') != NULL)
			print_excerpt(s, one, "message"); /* the table has one line */
		return;
	}
}

static void print_differences(const struct show *s, const json_t *cases)
{
	for (size_t i = 0, printed = 0; i < json_array_size(cases); i++) {
		const json_t *one = json_array_get(cases, i);
		jsl_autofree char *text = client_difference(one);

		if (text == NULL)
			continue;
		if (printed++ == DIFFERENCES_MAX) {
			client_complain("for more differences, use: show --json %s",
					s->id);
			return;
		}
		if (*client_string(one, "name", "") != '\0')
			client_complain("difference of case %s:",
					client_string(one, "name", ""));
		else
			client_complain("difference of case #%zu:", i + 1);
		fputs(text, stderr);
	}
}

static int end_cases(struct show *s, const json_t *job, const json_t *cases)
{
	const char *message = client_string(job, "message", "");
	jsl_autofree char *line =
		client_format("%.*s", (int)strcspn(message, "\n"), message);

	if (s->c->json) {
		client_print_json(s->c, job);
		return client_flush();
	}
	while (s->cases_printed < json_array_size(cases))
		if (print_next_case(s, json_array_get(cases, s->cases_printed)) != 0)
			return CLIENT_EXIT_CLUSTER;
	print_first_failure(s, cases);
	print_differences(s, cases);
	client_print_inline(line, "\n");
	return client_flush();
}

/* ---- the stream ---- */

/* Returns the exit code. */
static int on_end(struct show *s, const json_t *job)
{
	const json_t *cases = json_object_get(job, "cases");
	int code = client_result_code(job);
	bool program_chose = client_result_status(job) == JSL_STATUS_NONZERO_EXIT;
	bool passed_try = code == 0 && json_is_true(json_object_get(job, "try"));

	client_report_take(s->c->report, job);
	on_job(s, job);
	if ((json_array_size(cases) == 0 && !passed_try) ||
	    (code == CLIENT_EXIT_COMPILE && !program_chose))
		return client_result_print(s->c, job, s->project, s->out.printed,
					   s->err.printed);
	if (end_cases(s, job, cases) != 0 ||
	    (code == CLIENT_EXIT_CLUSTER && !program_chose))
		return CLIENT_EXIT_CLUSTER;
	if (passed_try && !s->c->json)
		client_complain(
			"this try does not count; to submit the solution, omit --try");
	return code == 0 ? 0 : EXIT_FAILURE;
}

static int on_event(void *arg, const char *name, const char *data, size_t len)
{
	json_auto_t *value =
		json_loadb(data, len, JSON_DECODE_ANY | JSON_ALLOW_NUL, NULL);
	struct show *s = arg;

	if (value == NULL)
		return -EBADMSG;
	s->heard = true;
	s->retry.failures = 0;
	if (strcmp(name, "end") == 0) {
		s->exit_code = on_end(s, value);
		if (client_outputs_save(s->c, value) != 0)
			s->exit_code = CLIENT_EXIT_CLUSTER;
		return FINISHED;
	}
	if (strcmp(name, "job") == 0)
		set_id(s, client_string(value, "id", s->id));
	if (s->c->json)
		return 0;
	if (strcmp(name, "job") == 0)
		on_job(s, value);
	else if (strcmp(name, "stdout") == 0)
		s->exit_code = on_output(s, &s->out, stdout, value);
	else if (strcmp(name, "stderr") == 0)
		s->exit_code = on_output(s, &s->err, stderr, value);
	else if (strcmp(name, "case") == 0)
		s->exit_code = on_case(s, value);
	return s->exit_code != 0 ? FINISHED : 0;
}

static int on_piece(void *arg, const char *data, size_t len)
{
	struct show *s = arg;

	s->stopped = client_events_feed(&s->events, data, len);
	return s->stopped;
}

/* Read the events of one connection. Returns true if another one should follow. */
static bool read_stream(struct show *s)
{
	jsl_autofree char *path = client_path("/jobs/", s->id, "");
	client_autoreply struct client_reply reply = {0};
	struct client_header last = {.name = "Last-Event-ID: "};
	const struct client_request req = {
		.path = path,
		.accept = CLIENT_EVENTS_TYPE,
		.headers = &last,
		.n_headers = s->events.last_id[0] != '\0',
		.sink = on_piece,
		.arg = s,
		.stream = true,
	};

	if (path == NULL) {
		s->exit_code = CLIENT_EXIT_USAGE;
		return false;
	}
	snprintf(last.value, sizeof(last.value), "%s", s->events.last_id);
	(void)client_fetch(s->c, &req, &reply);
	client_events_reset(&s->events);
	if (s->stopped != 0)
		return false;
	if (reply.status == 200 && s->heard) {
		reply.status = 0;
		snprintf(reply.error, sizeof(reply.error),
			 "the events ended before the job");
	}
	if (client_retry(s->c, &s->retry, &reply))
		return true;
	s->exit_code = client_problem(s->c, &reply, s->id);
	if (s->retry.failures > 0 && reply.status / 100 != 4)
		client_complain("the job is not cancelled; to see it, use: show %s",
				s->id);
	return false;
}

/* @job: as the gateway has just described it, or NULL. */
static int follow(const struct client *c, const char *id,
		  const struct client_project *project, const json_t *job)
{
	json_auto_t *ended_cases = json_object();
	struct show s = {
		.c = c,
		.project = project,
		.events = {.on_event = on_event, .arg = &s, .max_bytes = CLIENT_BODY_MAX},
		.retry = {.reached = job != NULL},
		.table = case_table,
		.ended_cases = ended_cases,
	};

	set_id(&s, id);
	on_job(&s, job);
	while (read_stream(&s))
		continue;
	json_decref(s.started);
	free(s.id);
	if (s.stopped >= 0)
		return s.exit_code;
	client_complain("%s: cannot read an event: %s", c->gateway,
			jsl_strerror(s.stopped));
	return CLIENT_EXIT_CLUSTER;
}

int client_follow(const struct client *c, const json_t *job,
		  const struct client_project *project)
{
	return follow(c, client_string(job, "id", ""), project, job);
}

int client_show(const struct client *c, const struct client_line *line)
{
	return follow(c, line->words[1], NULL, NULL);
}

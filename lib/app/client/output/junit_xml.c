/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * A job as a report of JUnit; see junit_xml.h. The job is one suite, and each case is a
 * test. The report of a failed job always has a failed test, so that no CI system shows
 * it as passed. GitLab drops tests with equal names, so each gets a name of its own.
 */

#include "config.h"

#include <string.h>

#include "app/client/base/file.h"
#include "app/client/base/json.h"
#include "app/client/base/print.h"
#include "app/client/output/difference.h"
#include "app/client/output/junit_xml.h"
#include "app/client/output/result.h"
#include "app/client/output/table.h"
#include "base/cleanup.h"
#include "base/utf8.h"

#define TEXT_MAX (256u << 10) /* bytes of one text: XML parsers refuse huge ones */

enum verdict { PASSED, FAILURE, ERROR, SKIPPED, VERDICTS };

static const char *const elements[VERDICTS] = {
	[FAILURE] = "failure", [ERROR] = "error", [SKIPPED] = "skipped"};

struct suite {
	FILE *file;
	const json_t *job;
	char *name;
	json_t *names;	      /* an object: how often each class and name has occurred */
	bool has_diagnostics; /* a test has got those of the job */
};

/* ---- text ---- */

/* XML 1.0 has no way to write most control characters, so they become visible. */
static void put_char(FILE *file, uint32_t c, bool in_attribute)
{
	char bytes[JSL_UTF8_CHAR_MAX] = "";

	if (c == '<')
		fputs("&lt;", file);
	else if (c == '>')
		fputs("&gt;", file);
	else if (c == '&')
		fputs("&amp;", file);
	else if (c == '\r' || (in_attribute && (c == '"' || c == '\n' || c == '\t')))
		fprintf(file, "&#%u;", c);
	else if ((c < ' ' && c != '\n' && c != '\t') || (c >= 0x7f && c < 0xa0))
		fprintf(file, "\\x%02x", c);
	else if (c == 0xfffe || c == 0xffff)
		fprintf(file, "\\u%04x", c);
	else
		fwrite(bytes, 1, jsl_utf8_encode(c, bytes), file);
}

static void put_bytes(FILE *file, struct jsl_bytes text, bool in_attribute)
{
	const unsigned char *data = text.data;
	size_t len = jsl_utf8_cut(text, TEXT_MAX);

	for (size_t at = 0, n; at < len; at += n > 0 ? n : 1) {
		n = jsl_utf8_char_len((struct jsl_bytes){data + at, len - at});
		if (n > 0)
			put_char(file, jsl_utf8_decode(data + at, n), in_attribute);
		else
			fprintf(file, "\\x%02x", data[at]);
	}
	if (len < text.len)
		fprintf(file, " [%zu more bytes]", text.len - len);
}

/* Writes the lines of @text, which may be NULL. */
static void put_lines(FILE *file, const char *text)
{
	if (text == NULL || *text == '\0')
		return;
	put_bytes(file, (struct jsl_bytes){text, strlen(text)}, false);
	if (!client_ends_with(text, "\n"))
		fputc('\n', file);
}

static void put_attribute(FILE *file, const char *name, const char *value, size_t len)
{
	fprintf(file, " %s=\"", name);
	put_bytes(file, (struct jsl_bytes){value, len}, true);
	fputc('"', file);
}

static void put_time(FILE *file, const json_t *result)
{
	const json_t *ms = json_object_get(json_object_get(result, "timing"), "run_ms");

	fprintf(file, " time=\"%.3f\"", json_number_value(ms) / 1000);
}

/* The String that run() returns follows stdout, as on a terminal. */
static void put_outputs(FILE *file, const char *indent, const json_t *result)
{
	jsl_autofree char *out_memory = NULL;
	jsl_autofree char *string_memory = NULL;
	jsl_autofree char *err_memory = NULL;
	struct jsl_bytes out =
		client_get_bytes(result, "stdout", "stdout_base64", &out_memory);
	struct jsl_bytes string =
		client_get_bytes(result, "result", "result_base64", &string_memory);
	struct jsl_bytes err =
		client_get_bytes(result, "stderr", "stderr_base64", &err_memory);

	if (out.len > 0 || string.len > 0) {
		fprintf(file, "%s<system-out>", indent);
		put_bytes(file, out, false);
		put_bytes(file, string, false);
		fputs("</system-out>\n", file);
	}
	if (err.len > 0) {
		fprintf(file, "%s<system-err>", indent);
		put_bytes(file, err, false);
		fputs("</system-err>\n", file);
	}
}

/* ---- one test ---- */

static enum verdict verdict_of(const json_t *result)
{
	const char *status = client_string(result, "status", "");

	if (client_result_status(result) == JSL_STATUS_OK)
		return PASSED;
	if (strcmp(status, "skipped") == 0)
		return SKIPPED;
	return strcmp(status, "wrong_answer") == 0 ? FAILURE : ERROR;
}

static void put_diagnostics(struct suite *s)
{
	const json_t *diagnostics = json_object_get(s->job, "diagnostics");

	for (size_t i = 0; !s->has_diagnostics && i < json_array_size(diagnostics); i++) {
		const json_t *d = json_array_get(diagnostics, i);
		jsl_autofree char *text =
			client_diagnostic(d, client_string(d, "file", ""));

		put_lines(s->file, text);
	}
	s->has_diagnostics = true;
}

/* GitLab shows only the content of the element, so that repeats the attributes. */
static void put_verdict(struct suite *s, const json_t *result, enum verdict verdict)
{
	const char *status = client_string(result, "status", "");
	const char *message = client_string(result, "message", "");
	jsl_autofree char *difference = client_difference(result);

	if (*message == '\0')
		message = status;
	fprintf(s->file, "      <%s", elements[verdict]);
	put_attribute(s->file, "message", message, strcspn(message, "\n"));
	if (verdict == SKIPPED) {
		fputs("/>\n", s->file);
		return;
	}
	put_attribute(s->file, "type", status, strlen(status));
	fputc('>', s->file);
	put_lines(s->file, message);
	put_lines(s->file, difference);
	/* A whole message quotes the diagnostics, but a hidden case has none. */
	if (client_result_status(result) == JSL_STATUS_COMPILE_ERROR &&
	    strchr(message, '\n') == NULL)
		put_diagnostics(s);
	fprintf(s->file, "</%s>\n", elements[verdict]);
}

/* @name (given), with a number behind it if an earlier test of @class has it. */
static char *unique_name(const struct suite *s, const char *class, const char *name)
{
	jsl_autofree char *id = client_format("%s\n%s", class, name);
	json_int_t n = json_integer_value(json_object_get(s->names, id));
	char *unique = client_format("%s", name);

	for (;;) {
		jsl_autofree char *unique_id = client_format("%s\n%s", class, unique);

		if (json_object_get(s->names, unique_id) == NULL) {
			json_object_set_new(s->names, unique_id, json_integer(1));
			json_object_set_new(s->names, id, json_integer(n > 0 ? n : 1));
			return unique;
		}
		free(unique);
		unique = client_format("%s (%lld)", name, (long long)++n);
	}
}

static void put_test(struct suite *s, const json_t *result, const char *name)
{
	const char *class = client_string(result, "class", "");
	jsl_autofree char *unique = NULL;
	enum verdict verdict = verdict_of(result);

	if (*class == '\0')
		class = s->name;
	unique = unique_name(s, class, name);
	fputs("    <testcase", s->file);
	put_attribute(s->file, "classname", class, strlen(class));
	put_attribute(s->file, "name", unique, strlen(unique));
	put_time(s->file, result);
	fputs(">\n", s->file);
	if (verdict != PASSED)
		put_verdict(s, result, verdict);
	put_outputs(s->file, "      ", result);
	fputs("    </testcase>\n", s->file);
}

/* The name of a case (given), without the class that it has as a test of JUnit. */
static char *case_name(const json_t *one, size_t number)
{
	const char *name = client_string(one, "name", "");
	const char *class = client_string(one, "class", "");
	const char *dot = strrchr(class, '.');
	const char *simple = dot != NULL ? dot + 1 : class;
	size_t len = strlen(simple);

	if (*name == '\0')
		return client_format(
			"#%zu%s", number,
			json_is_true(json_object_get(one, "hidden")) ? " (hidden)" : "");
	if (len > 0 && strncmp(name, simple, len) == 0 && name[len] == '.')
		name += len + 1;
	return client_format("%s", name);
}

/* ---- the suite ---- */

/* CI systems compare tests between builds, so this name (given) has no version. */
static char *suite_name(const json_t *job)
{
	const char *function = client_string(job, "function", "jsl");

	return client_format("%.*s", (int)strcspn(function, "@"), function);
}

static void put_totals(const struct suite *s, const size_t counts[VERDICTS])
{
	put_attribute(s->file, "name", s->name, strlen(s->name));
	fprintf(s->file, " tests=\"%zu\" failures=\"%zu\" errors=\"%zu\"",
		counts[PASSED] + counts[FAILURE] + counts[ERROR] + counts[SKIPPED],
		counts[FAILURE], counts[ERROR]);
	put_time(s->file, s->job);
}

static void put_head(const struct suite *s, const size_t counts[VERDICTS])
{
	const char *started = client_string(s->job, "started", "");
	const char *id = client_string(s->job, "id", NULL);

	fputs("<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<testsuites", s->file);
	put_totals(s, counts);
	fputs(">\n  <testsuite", s->file);
	put_totals(s, counts);
	fprintf(s->file, " skipped=\"%zu\"", counts[SKIPPED]);
	if (strlen(started) >= CLIENT_DATE_LEN)
		put_attribute(s->file, "timestamp", started, CLIENT_DATE_LEN);
	fputs(">\n", s->file);
	if (id == NULL)
		return;
	fputs("    <properties>\n      <property name=\"job\"", s->file);
	put_attribute(s->file, "value", id, strlen(id));
	fputs("/>\n    </properties>\n", s->file);
}

void client_junit_xml(FILE *file, const json_t *job)
{
	const json_t *cases = json_object_get(job, "cases");
	jsl_autofree char *name = suite_name(job);
	json_auto_t *names = json_object();
	struct suite s = {.file = file, .job = job, .name = name, .names = names};
	size_t counts[VERDICTS] = {0}, n = json_array_size(cases);
	bool job_is_test;

	for (size_t i = 0; i < n; i++)
		counts[verdict_of(json_array_get(cases, i))]++;
	job_is_test = n == 0 ||
		      (verdict_of(job) != PASSED && counts[FAILURE] + counts[ERROR] == 0);
	counts[verdict_of(job)] += job_is_test;
	put_head(&s, counts);
	for (size_t i = 0; i < n; i++) {
		jsl_autofree char *test = case_name(json_array_get(cases, i), i + 1);

		put_test(&s, json_array_get(cases, i), test);
	}
	if (job_is_test)
		put_test(&s, job, "job");
	else
		put_outputs(file, "    ", job);
	fputs("  </testsuite>\n</testsuites>\n", file);
}

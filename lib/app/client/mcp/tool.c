/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The tool run_java: its schemas, the job for its arguments, and the result for that job.
 * A result fills the context of a language model, so it has a fixed amount of room.
 * Failed cases get that room first, and a long text loses its middle.
 */

#include "config.h"

#include <string.h>

#include "app/client/base/json.h"
#include "app/client/base/print.h"
#include "app/client/cli/options.h"
#include "app/client/mcp/mcp.h"
#include "app/client/output/result.h"
#include "base/cleanup.h"
#include "base/utf8.h"
#include "base/util.h"

#define TEXT_MAX      8000  /* bytes of one output or message */
#define TEXT_MIN      200   /* bytes that a text keeps when the room is used up */
#define ROOM_BYTES    32000 /* for all texts of a result */
#define CASES_MAX     50    /* in a result */
#define QUEUE_WAIT_MS 30000 /* many agents give up a call after a minute */

/* ---- schemas ---- */

static const char description[] =
	"Compile and run a Java program in a sandbox. Returns its output, or the "
	"compiler's messages. The program has no network, its time and memory are "
	"limited, and no files or state remain between calls. With cases, it runs once "
	"for each case, and its output is compared with the expected one.";

/* The objects that have a field. */
enum { INPUT = 1, INPUT_CASE = 2, OUTPUT = 4, OUTPUT_CASE = 8 };

/* clang-format off */
static const struct field {
	unsigned objects;
	const char *name, *type, *help;
} fields[] = {
	{INPUT, "source", "string",
	 "One Java source file with public static void main(String[] args). "
	 "The class may have any name."},
	{INPUT_CASE | OUTPUT_CASE, "name", "string", "The name of the case."},
	{INPUT | INPUT_CASE, "stdin", "string", "The standard input."},
	{INPUT | INPUT_CASE, "args", "array", "The command-line arguments."},
	{INPUT_CASE, "expected", "string",
	 "The expected output. Spaces at line ends and final empty lines are ignored."},
	{INPUT, "cases", "array",
	 "Up to 1000 test cases. A case without stdin or args gets those of the call."},
	{OUTPUT, "id", "string", "The ID of the stored job."},
	{OUTPUT_CASE, "index", "integer", "The position in the call's cases, from 0."},
	{OUTPUT | OUTPUT_CASE, "status", "string",
	 "ok, or a failure such as compile_error, exception, nonzero_exit, time_limit, "
	 "memory_limit or wrong_answer."},
	{OUTPUT | OUTPUT_CASE, "message", "string",
	 "Explains the status; has the compiler's messages."},
	{OUTPUT_CASE, "difference", "object",
	 "Where a wrong answer first differs: line, column, and the expected and the "
	 "actual line. A side that has ended is null."},
	{OUTPUT | OUTPUT_CASE, "stdout", "string", "The standard output, if any."},
	{OUTPUT | OUTPUT_CASE, "stderr", "string", "The error output, if any."},
	{OUTPUT | OUTPUT_CASE, "result", "string", "The String that run() returned."},
	{OUTPUT | OUTPUT_CASE, "exit_code", "integer", "The exit code, unless it is 0."},
	{OUTPUT | OUTPUT_CASE, "run_ms", "number", "The run time in milliseconds."},
	{OUTPUT, "cases", "array", "The results of the cases, failed ones first."},
	{OUTPUT, "notes", "array", "What this result leaves out."},
};
/* clang-format on */

/* @one_case: the schema (borrowed) for the items of "cases". Other arrays have strings.
 */
static json_t *schema(unsigned object, const char *required, json_t *one_case)
{
	json_auto_t *string = json_pack("{ss}", "type", "string");
	json_t *properties = json_object();

	for (const struct field *f = fields; f < fields + JSL_COUNT(fields); f++) {
		json_t *items = NULL;

		if ((f->objects & object) == 0)
			continue;
		if (strcmp(f->type, "array") == 0)
			items = strcmp(f->name, "cases") == 0 ? one_case : string;
		json_object_set_new(properties, f->name,
				    json_pack("{ss ss sO*}", "type", f->type,
					      "description", f->help, "items", items));
	}
	return json_pack("{ss so s[s*] sb}", "type", "object", "properties", properties,
			 "required", required, "additionalProperties", false);
}

json_t *mcp_tool(void)
{
	json_auto_t *input_case = schema(INPUT_CASE, NULL, NULL);
	json_auto_t *output_case = schema(OUTPUT_CASE, "status", NULL);
	json_t *hints =
		json_pack("{sb sb}", "destructiveHint", false, "openWorldHint", false);

	return json_pack("{ss ss ss so so so}", "name", MCP_TOOL, "title",
			 "Run a Java program", "description", description, "inputSchema",
			 schema(INPUT, "source", input_case), "outputSchema",
			 schema(OUTPUT, "status", output_case), "annotations", hints);
}

/* ---- arguments ---- */

static bool is_argument(const char *name)
{
	for (size_t i = 0; i < JSL_COUNT(fields); i++)
		if ((fields[i].objects & INPUT) != 0 && strcmp(fields[i].name, name) == 0)
			return true;
	return false;
}

/* Some agents send an array as a string that holds its JSON. */
static void unwrap_array(json_t *object, const char *name)
{
	const json_t *string = json_object_get(object, name);
	json_auto_t *value = NULL;
	int at;

	if (!json_is_string(string))
		return;
	value = mcp_parse(json_string_value(string), json_string_length(string), &at);
	if (json_is_array(value))
		json_object_set(object, name, value);
}

static void unwrap_arrays(json_t *arguments)
{
	const json_t *cases;

	unwrap_array(arguments, "args");
	unwrap_array(arguments, "cases");
	cases = json_object_get(arguments, "cases");
	for (size_t i = 0; i < json_array_size(cases); i++)
		unwrap_array(json_array_get(cases, i), "args");
}

/* The gateway checks the values. Other fields would override the user's options. */
json_t *mcp_tool_request(const struct client_line *line, json_t *arguments)
{
	json_auto_t *options = client_option_fields(line);
	json_auto_t *body = json_pack("{ss s{si}}", "label", "mcp", "limits",
				      "queue_wait_ms", QUEUE_WAIT_MS);
	const char *name;
	json_t *value;

	unwrap_arrays(arguments);
	json_object_update_recursive(body, options);
	json_object_foreach(arguments, name, value)
	{
		if (!is_argument(name)) {
			client_complain("unknown argument '%s'; use source, stdin, args "
					"and cases",
					name);
			return NULL;
		}
		/* Models often send "cases":[] for none, which the gateway refuses. */
		if (!json_is_array(value) || json_array_size(value) > 0)
			json_object_set(body, name, value);
	}
	if (json_string_length(json_object_get(body, "source")) > 0)
		return json_incref(body);
	client_complain("source must be a string with the text of a Java file");
	return NULL;
}

/* ---- results ---- */

struct room {
	size_t bytes;	/* that are left */
	bool shortened; /* this result lacks a part of the job */
	bool truncated; /* the job lacks a part of the output */
};

static json_t *excerpt(struct room *room, json_t *string)
{
	const char *text = json_string_value(string);
	size_t len = json_string_length(string), head, tail;
	size_t keep = jsl_min(len, jsl_min(room->bytes + TEXT_MIN, TEXT_MAX));
	jsl_autofree char *gap = NULL;

	room->bytes -= jsl_min(keep, room->bytes);
	if (keep == len)
		return json_incref(string);
	room->shortened = true;
	head = jsl_utf8_cut((struct jsl_bytes){text, len}, keep / 2);
	tail = jsl_utf8_cut((struct jsl_bytes){text, len}, len - keep / 2);
	gap = client_format("\n[%zu bytes left out]\n", tail - head);
	return json_pack("s%++%", text, head, gap, text + tail, len - tail);
}

/* A shortened difference could lose its column, so it is whole or left out. */
static void add_difference(struct room *room, json_t *summary, json_t *difference)
{
	size_t len = json_string_length(json_object_get(difference, "expected")) +
		     json_string_length(json_object_get(difference, "actual"));

	if (len > room->bytes + TEXT_MIN) {
		room->shortened = true;
	} else if (json_is_object(difference)) {
		room->bytes -= jsl_min(len, room->bytes);
		json_object_set(summary, "difference", difference);
	}
}

/* Add the fields of @run, a job or a case, to @summary. */
static void summarise(struct room *room, json_t *summary, const json_t *run)
{
	static const char *const texts[] = {"id",     "name",	"status", "message",
					    "stdout", "stderr", "result"};
	json_t *run_ms = json_object_get(json_object_get(run, "timing"), "run_ms");
	json_t *exit_code = json_object_get(run, "exit_code");

	add_difference(room, summary, json_object_get(run, "difference"));
	for (size_t i = 0; i < JSL_COUNT(texts); i++) {
		json_t *text = json_object_get(run, texts[i]);

		if (json_string_length(text) > 0)
			json_object_set_new(summary, texts[i], excerpt(room, text));
	}
	if (json_integer_value(exit_code) != 0)
		json_object_set(summary, "exit_code", exit_code);
	if (json_is_number(run_ms))
		json_object_set(summary, "run_ms", run_ms);
	room->truncated |= json_is_true(json_object_get(run, "truncated"));
}

static void add_cases(struct room *room, json_t *list, const json_t *cases, bool failed)
{
	for (size_t i = 0;
	     i < json_array_size(cases) && json_array_size(list) < CASES_MAX; i++) {
		const json_t *one = json_array_get(cases, i);
		json_t *summary;

		if ((client_result_code(one) != 0) != failed)
			continue;
		summary = json_pack("{sI}", "index", (json_int_t)i);
		summarise(room, summary, one);
		json_array_append_new(list, summary);
	}
}

static void add_notes(const struct room *room, json_t *summary, size_t n_cases)
{
	json_auto_t *notes = json_array();

	if (n_cases > CASES_MAX)
		json_array_append_new(notes,
				      json_sprintf("Only %d of %zu cases are listed.",
						   CASES_MAX, n_cases));
	if (room->shortened)
		json_array_append_new(
			notes, json_sprintf("Long texts are shortened. Print less, or "
					    "read them with: jsl-client show --json %s",
					    client_string(summary, "id", "ID")));
	if (room->truncated)
		json_array_append_new(
			notes, json_string("The cluster cut the output at its limit."));
	if (json_array_size(notes) > 0)
		json_object_set(summary, "notes", notes);
}

static json_t *result(const char *text, json_t *structured, bool failed)
{
	size_t len = jsl_utf8_valid((struct jsl_bytes){(const void *)text, strlen(text)});

	return json_pack("{s[{ss ss%}] sO* sb}", "content", "type", "text", "text", text,
			 len, "structuredContent", structured, "isError", failed);
}

json_t *mcp_tool_result(const json_t *job)
{
	const json_t *cases = json_object_get(job, "cases");
	json_auto_t *summary = json_object(), *list = json_array();
	struct room room = {.bytes = ROOM_BYTES};
	jsl_autofree char *text = NULL;

	summarise(&room, summary, job);
	add_cases(&room, list, cases, true);
	add_cases(&room, list, cases, false);
	if (json_array_size(list) > 0)
		json_object_set(summary, "cases", list);
	add_notes(&room, summary, json_array_size(cases));
	/* The specification asks for the same JSON as text, for older clients. */
	text = json_dumps(summary, JSON_COMPACT | JSON_REAL_PRECISION(12));
	return result(text, summary, client_result_code(job) != 0);
}

json_t *mcp_tool_failure(const char *text)
{
	return result(text, NULL, true);
}

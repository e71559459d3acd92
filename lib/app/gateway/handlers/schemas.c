/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The schemas; see schemas.h. Those of requests come from the tables that read them.
 * Those of answers are listed here, and a test compares them with real answers. They
 * allow other fields, because later versions may add some.
 */

#include "config.h"

#include <ctype.h>
#include <string.h>

#include "base/run_numbers.h"
#include "app/gateway/render/json.h"
#include "app/gateway/handlers/schemas.h"
#include "base/util.h"

#define PARTS_MAX 5

struct property {
	const char *name, *type;
	enum { ALWAYS, AT_TIMES } present;
	const char *meaning;
};

static const struct property timing[] = {
	{"queue_ms", "number", ALWAYS, NULL},
	{"compile_ms", "number", ALWAYS, NULL},
	{0},
};

static const struct property diagnostic[] = {
	{"line", "integer", ALWAYS, NULL},
	{"column", "integer", ALWAYS, NULL},
	{"severity", "string", ALWAYS, "error or warning"},
	{"message", "string", ALWAYS, NULL},
	{0},
};

static const struct property outcome[] = {
	{"status", "string", ALWAYS, "Such as waiting, running, ok or wrong_answer"},
	{"message", "string", ALWAYS, NULL},
	{"truncated", "boolean", ALWAYS, "A limit cut the output"},
	{"exit_code", "?integer", ALWAYS, NULL},
	{"signal", "?integer", ALWAYS, NULL},
	{"worker", "?id", ALWAYS, NULL},
	{"timing", "Timing", ALWAYS, NULL},
	{0},
};

static const struct property outputs[] = {
	{"result", "?string", ALWAYS, "The String that run() returned"},
	{"stdout", "string", ALWAYS, NULL},
	{"stderr", "string", ALWAYS, NULL},
	{"result_base64", "string", AT_TIMES, "The exact bytes, if they are not UTF-8"},
	{"stdout_base64", "string", AT_TIMES, NULL},
	{"stderr_base64", "string", AT_TIMES, NULL},
	{0},
};

static const struct property execution[] = {
	{"id", "string", ALWAYS, NULL},
	{"diagnostics", "[]Diagnostic", ALWAYS, NULL},
	{"cached", "boolean", ALWAYS, NULL},
	{"epoch", "?id", ALWAYS, NULL},
	{"attempts", "integer", ALWAYS, NULL},
	{"isolation", "[]string", ALWAYS, "The layers of the sandbox"},
	{"denied", "[]string", ALWAYS, "System calls"},
	{0},
};

static const struct property stored[] = {
	{"label", "?string", ALWAYS, NULL},
	{"function", "?string", ALWAYS, "NAME@VERSION"},
	{"key", "?string", ALWAYS, NULL},
	{"priority", "integer", ALWAYS, NULL},
	{"created", "time", ALWAYS, NULL},
	{"started", "?time", ALWAYS, NULL},
	{"ended", "?time", ALWAYS, NULL},
	{"expires", "?time", ALWAYS, NULL},
	{"ahead", "?integer", ALWAYS, "Jobs of the same key that wait before it"},
	{0},
};

static const struct property named[] = {
	{"name", "?string", ALWAYS, NULL},
	{0},
};

static const struct property with_cases[] = {
	{"cases", "[]Case", ALWAYS, "In the order of the request"},
	{0},
};

static const struct property jobs[] = {
	{"jobs", "[]JobSummary", ALWAYS, NULL},
	{"next", "?integer", ALWAYS, "For before or since"},
	{"missed", "boolean", AT_TIMES, "With since: a job that ended later is gone"},
	{0},
};

static const struct property version[] = {
	{"name", "string", ALWAYS, NULL},
	{"version", "integer", ALWAYS, NULL},
	{"created", "time", ALWAYS, NULL},
	{"key", "?string", ALWAYS, "The owner"},
	{0},
};

static const struct property versions[] = {
	{"versions", "[]Version", ALWAYS, "The newest first"},
	{"request", "Request", AT_TIMES, "For the owner"},
	{0},
};

static const struct property functions[] = {
	{"functions", "[]Version", ALWAYS, NULL},
	{0},
};

static const struct property usage[] = {
	{"running", "integer", ALWAYS, NULL},
	{"waiting", "integer", ALWAYS, NULL},
	{"this_minute", "integer", ALWAYS, NULL},
	{"jobs", "integer", ALWAYS, "Stored jobs"},
	{"bytes", "integer", ALWAYS, NULL},
	{0},
};

static const struct property key[] = {
	{"name", "string", ALWAYS, NULL},
	{"share", "integer", ALWAYS, NULL},
	{"running", "integer", ALWAYS, "0 for all slots"},
	{"waiting", "integer", ALWAYS, NULL},
	{"per_minute", "integer", ALWAYS, NULL},
	{"limits", "Limits", ALWAYS, NULL},
	{"created", "time", ALWAYS, NULL},
	{"usage", "?Usage", ALWAYS, NULL},
	{"secret", "string", AT_TIMES, "Only in the answer that creates the key"},
	{0},
};

static const struct property keys[] = {
	{"keys", "[]Key", ALWAYS, NULL},
	{0},
};

static const struct property jdk[] = {
	{"name", "?string", ALWAYS, "null for the default"},
	{"version", "string", ALWAYS, NULL},
	{0},
};

static const struct property queue[] = {
	{"waiting", "integer", ALWAYS, NULL},
	{"running", "integer", ALWAYS, NULL},
	{"slots", "integer", ALWAYS, NULL},
	{0},
};

static const struct property store[] = {
	{"jobs", "integer", ALWAYS, NULL},
	{"bytes", "integer", ALWAYS, NULL},
	{"max_bytes", "integer", ALWAYS, NULL},
	{"keep_ms", "integer", ALWAYS, NULL},
	{0},
};

static const struct property node[] = {
	{"id", "id", ALWAYS, NULL},
	{"role", "string", ALWAYS, NULL},
	{"address", "string", ALWAYS, NULL},
	{0},
};

static const struct property worker[] = {
	{"slots", "integer", ALWAYS, NULL},
	{"unfit", "?string", ALWAYS, "Why the node cannot run programs"},
	{0},
};

static const struct property member[] = {
	{"unfit", "boolean", AT_TIMES, NULL},
	{0},
};

static const struct property about[] = {
	{"version", "string", ALWAYS, NULL},
	{"jdks", "[]Jdk", ALWAYS, NULL},
	{"jars", "[]string", ALWAYS, NULL},
	{"limits", "Limits", ALWAYS, "The highest for this client"},
	{"body_bytes", "integer", ALWAYS, "The longest body"},
	{"key", "?Key", ALWAYS, "null for an administrator"},
	{"queue", "?Queue", ALWAYS, "null without a leader"},
	{"store", "?Store", ALWAYS, "null without a leader"},
	{"leader", "?id", ALWAYS, NULL},
	{"nodes", "[]Node", ALWAYS, NULL},
	{0},
};

static const struct property cluster[] = {
	{"epoch", "id", ALWAYS, NULL},
	{"leader", "?id", ALWAYS, NULL},
	{"nodes", "[]Member", ALWAYS, NULL},
	{0},
};

static const struct property voters[] = {
	{"voters", "[]id", ALWAYS, NULL},
	{0},
};

static const struct property health[] = {
	{"status", "string", ALWAYS, "ok, degraded or down"},
	{"leader", "?id", ALWAYS, NULL},
	{"voters", "[]HealthVoter", ALWAYS, "All voters, also those that are down"},
	{"problems", "[]HealthProblem", ALWAYS, "The gravest first"},
	{0},
};

static const struct property health_voter[] = {
	{"id", "id", ALWAYS, NULL},
	{"state", "string", ALWAYS, "up or down"},
	{"journal", "?string", ALWAYS, "unused, syncing, open, shut or failed"},
	{0},
};

static const struct property health_problem[] = {
	{"code", "string", ALWAYS, "For programs, such as no_leader or voter_down"},
	{"node", "?id", ALWAYS, "null if it concerns the whole cluster"},
	{"status", "string", ALWAYS, "Its effect: degraded or down"},
	{"detail", "string", ALWAYS, "For people, with the remedy"},
	{0},
};

static const struct property problem[] = {
	{"status", "integer", ALWAYS, NULL},
	{"title", "string", ALWAYS, NULL},
	{"code", "string", ALWAYS, "For programs, such as bad_request or quota"},
	{"detail", "string", ALWAYS, "For people"},
	{"diagnostics", "[]Diagnostic", AT_TIMES, "With does_not_compile"},
	{"job", "Job", AT_TIMES, "With failed and expired"},
	{0},
};

static const struct property form[] = {
	{"source", "[]string", ALWAYS, NULL},
	{"arg", "[]string", AT_TIMES, NULL},
	{"stdin", "string", AT_TIMES, NULL},
	{0},
};

static const struct property job_form[] = {
	{"source", "[]string", AT_TIMES, NULL},
	{"arg", "[]string", AT_TIMES, NULL},
	{"stdin", "[]string", AT_TIMES, "Several parts are cases"},
	{"expected", "[]string", AT_TIMES, "Each follows its stdin"},
	{0},
};

static const struct property piston_file[] = {
	{"content", "string", ALWAYS, NULL},
	{"encoding", "string", AT_TIMES, "utf8, base64 or hex"},
	{"name", "string", AT_TIMES, "Ignored"},
	{0},
};

static const struct property piston_request[] = {
	{"language", "string", ALWAYS, "java"},
	{"version", "string", AT_TIMES, "An unknown one means the default JDK"},
	{"files", "[]PistonFile", ALWAYS, "Java sources"},
	{"stdin", "string", AT_TIMES, NULL},
	{"args", "[]string", AT_TIMES, NULL},
	{"run_timeout", "number", AT_TIMES, "In milliseconds, like the other times"},
	{"run_cpu_time", "number", AT_TIMES, NULL},
	{"compile_timeout", "number", AT_TIMES, NULL},
	{"compile_cpu_time", "number", AT_TIMES, NULL},
	{"run_memory_limit", "number", AT_TIMES, "In bytes"},
	{0},
};

static const struct property piston_run[] = {
	{"stdout", "string", ALWAYS, NULL},
	{"stderr", "string", ALWAYS, "Also the errors of the compiler"},
	{"output", "string", ALWAYS, "stdout, then stderr"},
	{"code", "?integer", ALWAYS, NULL},
	{"signal", "?string", ALWAYS, NULL},
	{"message", "?string", ALWAYS, NULL},
	{"status", "?string", ALWAYS, "RE, TO, OL or SG"},
	{"cpu_time", "integer", ALWAYS, "In milliseconds"},
	{"wall_time", "integer", ALWAYS, "In milliseconds"},
	{"memory", "integer", ALWAYS, "In bytes"},
	{0},
};

static const struct property piston_result[] = {
	{"language", "string", ALWAYS, NULL},
	{"version", "string", ALWAYS, NULL},
	{"run", "PistonRun", ALWAYS, NULL},
	{0},
};

static const struct property piston_runtime[] = {
	{"language", "string", ALWAYS, NULL},
	{"version", "string", ALWAYS, NULL},
	{"aliases", "[]string", ALWAYS, NULL},
	{0},
};

static const struct property piston_error[] = {
	{"message", "string", ALWAYS, NULL},
	{0},
};

static const struct {
	const char *name;
	const struct property *parts[PARTS_MAX];
} objects[] = {
	{"Result", {execution, outcome, outputs}},
	{"Job", {execution, outcome, outputs, stored, with_cases}},
	{"JobSummary", {execution, outcome, stored}},
	{"Case", {named, outcome, outputs}},
	{"Function", {version, versions}},
	{"Node", {node, worker}},
	{"Member", {node, member}},
	{"Timing", {timing}},
	{"Diagnostic", {diagnostic}},
	{"Jobs", {jobs}},
	{"Version", {version}},
	{"Functions", {functions}},
	{"Usage", {usage}},
	{"Key", {key}},
	{"Keys", {keys}},
	{"Jdk", {jdk}},
	{"Queue", {queue}},
	{"Store", {store}},
	{"About", {about}},
	{"Cluster", {cluster}},
	{"Voters", {voters}},
	{"Health", {health}},
	{"HealthVoter", {health_voter}},
	{"HealthProblem", {health_problem}},
	{"Problem", {problem}},
	{"Form", {form}},
	{"JobForm", {job_form}},
	{"PistonFile", {piston_file}},
	{"PistonRequest", {piston_request}},
	{"PistonRun", {piston_run}},
	{"PistonResult", {piston_result}},
	{"PistonRuntime", {piston_runtime}},
	{"PistonError", {piston_error}},
};

json_t *jsl_schemas_type(const char *type)
{
	if (type[0] == '?')
		return json_pack("{s:[o,{s:s}]}", "anyOf", jsl_schemas_type(type + 1),
				 "type", "null");
	if (type[0] == '[')
		return json_pack("{s:s,s:o}", "type", "array", "items",
				 jsl_schemas_type(type + 2));
	if (isupper((unsigned char)type[0]))
		return json_pack("{s:s+}", "$ref", "#/components/schemas/", type);
	if (strcmp(type, "time") == 0)
		return json_pack("{s:s,s:s}", "type", "string", "format", "date-time");
	if (strcmp(type, "id") == 0) /* see jsl_json_integer() */
		return json_pack("{s:[s,s]}", "type", "integer", "string");
	return json_pack("{s:s}", "type", type);
}

static json_t *new_object(void)
{
	return json_pack("{s:s,s:{},s:[]}", "type", "object", "properties", "required");
}

/* Takes @schema. */
static void add(json_t **o, const char *name, json_t *schema, bool required,
		const char *meaning)
{
	if (meaning != NULL)
		jsl_json_set(&schema, "description", json_string(meaning));
	jsl_json__check(
		o, json_object_set_new(json_object_get(*o, "properties"), name, schema));
	if (required)
		jsl_json__check(o, json_array_append_new(json_object_get(*o, "required"),
							 json_string(name)));
}

/* ---- requests ---- */

static json_t *fields_schema(const struct jsl_field *fields)
{
	json_t *o = new_object();

	for (const struct jsl_field *f = fields; f->name != NULL; f++)
		add(&o, f->name, jsl_schemas_field(f),
		    f->required && f[1].kind != JSL_FIELD_BASE64, f->meaning);
	jsl_json_set(&o, "additionalProperties", json_false());
	return o;
}

static json_t *bounded(const struct jsl_field *f, const char *type, const char *min,
		       const char *max)
{
	json_t *o = jsl_schemas_type(type);

	jsl_json_set(&o, min, jsl_json_integer(f->min));
	if (f->max > 0 && f->max < UINT32_MAX)
		jsl_json_set(&o, max, jsl_json_integer(f->max));
	if (f->of != NULL)
		jsl_json_set(&o, "items", fields_schema(f->of));
	return o;
}

json_t *jsl_schemas_field(const struct jsl_field *f)
{
	const char *const *ways = jsl_fields_compare;

	switch (f->kind) {
	case JSL_FIELD_NUMBER: return bounded(f, "integer", "minimum", "maximum");
	case JSL_FIELD_REAL: return bounded(f, "number", "minimum", "maximum");
	case JSL_FIELD_LIST: return bounded(f, "[]string", "minItems", "maxItems");
	case JSL_FIELD_BOOL: return jsl_schemas_type("boolean");
	case JSL_FIELD_OBJECT:
		return f->of == jsl_fields_limits ? jsl_schemas_type("Limits")
						  : fields_schema(f->of);
	case JSL_FIELD_COMPARE:
		return json_pack("{s:s,s:[s,s,s]}", "type", "string", "enum", ways[0],
				 ways[1], ways[2]);
	case JSL_FIELD_BASE64:
		return json_pack("{s:s,s:s}", "type", "string", "contentEncoding",
				 "base64");
	default: return json_pack("{s:s,s:s*}", "type", "string", "$comment", f->rule);
	}
}

/* ---- answers ---- */

static void add_part(json_t **o, const struct property *part)
{
#define ROW(field, name, kind, ...) {name, kind == JSL_NUMBER_TIME},
	static const struct {
		const char *name;
		bool is_time;
	} numbers[] = {JSL_RUN_NUMBERS(ROW)};
#undef ROW

	for (const struct property *p = part; p->name != NULL; p++)
		add(o, p->name, jsl_schemas_type(p->type), p->present == ALWAYS,
		    p->meaning);
	for (size_t i = 0; i < JSL_COUNT(numbers); i++)
		if (part == (numbers[i].is_time ? timing : outcome))
			add(o, numbers[i].name,
			    jsl_schemas_type(numbers[i].is_time ? "number" : "integer"),
			    true, NULL);
}

json_t *jsl_schemas_all(void)
{
	json_t *all = json_object();

	jsl_json_set(&all, "Request", fields_schema(jsl_fields_request));
	jsl_json_set(&all, "Limits", fields_schema(jsl_fields_limits));
	jsl_json_set(&all, "KeyRequest", fields_schema(jsl_fields_key));
	for (size_t i = 0; i < JSL_COUNT(objects); i++) {
		json_t *o = new_object();

		for (size_t k = 0; k < PARTS_MAX && objects[i].parts[k] != NULL; k++)
			add_part(&o, objects[i].parts[k]);
		jsl_json_set(&all, objects[i].name, o);
	}
	return all;
}

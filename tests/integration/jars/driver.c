/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * A runner for jar_runner.py. The argument is a JSON object with its options. Each line
 * of the input is an array of specs, which run at the same time. The answer is a line
 * with their results and the runner's counters. A spec with "instance" gets one call.
 */

#include "config.h"

#include <event2/event.h>
#include <jansson.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <jsl/instance.h>

enum { TASKS_MAX = 16, HEX_BASE = 16 };

struct task {
	json_t *request, *result;
	struct jsl_instance *instance;
	bool ended;
};

/** What a spec points to. */
struct parts {
	struct jsl_bytes source;
	struct jsl_file files[JSL_SPEC_FILES_MAX];
	struct jsl_stored_file stored[2 * JSL_SPEC_FILES_MAX + 3];
	size_t n_stored;
	const char *class_path[JSL_SPEC_CLASS_PATH_MAX];
};

static void need(bool ok, const char *what)
{
	if (ok)
		return;
	fprintf(stderr, "driver: %s\n", what);
	exit(EXIT_FAILURE);
}

static const char *text(const json_t *object, const char *key)
{
	return json_string_value(json_object_get(object, key));
}

static uint64_t number(const json_t *object, const char *key)
{
	return (uint64_t)json_integer_value(json_object_get(object, key));
}

static struct jsl_bytes bytes(const json_t *object, const char *key)
{
	const json_t *value = json_object_get(object, key);

	return (struct jsl_bytes){json_string_value(value), json_string_length(value)};
}

static const struct jsl_stored_file *read_stored(struct parts *p, const json_t *file)
{
	struct jsl_stored_file *f = &p->stored[p->n_stored];

	if (file == NULL)
		return NULL;
	*f = (struct jsl_stored_file){.name = text(file, "name"),
				      .size = number(file, "size")};
	for (size_t i = 0; i < JSL_SHA256_LEN; i++) {
		const char *hex = text(file, "sha256") + 2 * i;

		f->sha256[i] =
			(uint8_t)strtoul((char[]){hex[0], hex[1], '\0'}, NULL, HEX_BASE);
	}
	p->n_stored++;
	return f;
}

static const struct jsl_stored_file *read_list(struct parts *p, const json_t *list,
					       size_t *ret_n)
{
	const struct jsl_stored_file *first = &p->stored[p->n_stored];

	*ret_n = json_array_size(list);
	for (size_t i = 0; i < *ret_n; i++)
		read_stored(p, json_array_get(list, i));
	return first;
}

static void read_layout(const json_t *j, struct parts *p, struct jsl_spec *spec)
{
	const json_t *class_path = json_object_get(j, "class_path");

	spec->application = number(j, "application");
	spec->lambda_layout = number(j, "lambda_layout");
	spec->extract = number(j, "extract");
	spec->archive_mb = number(j, "archive_mb");
	spec->main_jar = text(j, "main_jar");
	spec->class_path = p->class_path;
	spec->n_class_path = json_array_size(class_path);
	for (size_t i = 0; i < spec->n_class_path; i++)
		p->class_path[i] = json_string_value(json_array_get(class_path, i));
}

static void read_spec(const json_t *j, struct parts *p, struct jsl_spec *spec)
{
	const json_t *files = json_object_get(j, "files");

	p->source = bytes(j, "source");
	p->n_stored = 0;
	*spec = (struct jsl_spec){.sources = &p->source,
				  .n_sources = p->source.data != NULL,
				  .input = bytes(j, "input"),
				  .limits.disk_mb = (uint32_t)number(j, "disk_mb"),
				  .limits.inodes = (uint32_t)number(j, "inodes"),
				  .limits.processes = (uint32_t)number(j, "processes"),
				  .jdk = text(j, "jdk"),
				  .main = text(j, "main"),
				  .files = p->files,
				  .n_files = json_array_size(files),
				  .compile_only = number(j, "compile_only"),
				  .handler = text(j, "handler"),
				  .find_handler = number(j, "find_handler"),
				  .try_start = number(j, "try_start")};
	for (size_t i = 0; i < spec->n_files; i++)
		p->files[i] = (struct jsl_file){text(json_array_get(files, i), "name"),
						bytes(json_array_get(files, i), "text")};
	spec->archive = read_stored(p, json_object_get(j, "archive"));
	spec->input_file = read_stored(p, json_object_get(j, "input_file"));
	spec->expected_file = read_stored(p, json_object_get(j, "expected_file"));
	spec->jars = read_list(p, json_object_get(j, "jars"), &spec->n_jars);
	spec->stored_files =
		read_list(p, json_object_get(j, "stored_files"), &spec->n_stored_files);
	read_layout(j, p, spec);
}

static json_t *string_of(struct jsl_bytes b)
{
	return json_stringn(b.len > 0 ? b.data : "", b.len);
}

static void on_done(void *arg, const struct jsl_result *r)
{
	struct task *t = arg;

	t->ended = true;
	if (t->result != NULL) /* of the call */
		return;
	t->result = json_pack("{ss ss ss so so so ss* sb si}", "status",
			      jsl_status_str(r->status), "message", r->message, "detail",
			      r->detail, "output", string_of(r->output), "errors",
			      string_of(r->error_output), "returned",
			      string_of(r->returned), "handler", r->handler, "matches",
			      r->compared != 0 && r->wrong_line == 0, "diagnostics",
			      (int)r->n_diagnostics);
	need(t->result != NULL, "a result is not UTF-8");
}

static void on_ready(void *arg)
{
	struct task *t = arg;
	const struct jsl_call call = {
		.method = "POST", .target = "/", .body = bytes(t->request, "input")};

	need(jsl_instance_call(t->instance, &call, NULL) == 0, "cannot call");
}

static void on_answer(void *arg, void *tag, const struct jsl_call_result *r)
{
	struct task *t = arg;

	(void)tag;
	t->result = json_pack("{ss ss ss so}", "status", jsl_status_str(r->status),
			      "message", r->message, "detail", r->detail, "returned",
			      string_of(r->body));
	jsl_instance_stop(t->instance);
}

static void start(struct jsl_runner *runner, struct task *t)
{
	struct jsl_instance_opts opts = JSL_INSTANCE_OPTS_INIT;
	struct jsl_runner_job *job;
	struct jsl_spec spec;
	struct parts parts;

	read_spec(t->request, &parts, &spec);
	opts.spec = &spec;
	opts.arg = t;
	opts.on_ready = on_ready;
	opts.on_answer = on_answer;
	opts.on_end = on_done;
	if (number(t->request, "instance") != 0)
		need(jsl_instance_new(&t->instance, runner, &opts) == 0, "no instance");
	else
		need(jsl_runner_run(runner, &spec, on_done, t, &job) == 0, "no job");
}

static void answer(struct jsl_runner *runner, json_t *results)
{
	struct jsl_runner_stats s;
	json_t *line;

	jsl_runner_stats(runner, &s);
	line = json_pack("{so si si si si si si}", "results", results, "jobs",
			 (int)s.jobs, "starts", (int)s.pool_starts, "compiler_starts",
			 (int)s.compiler_starts, "compilers", (int)s.compilers_ready,
			 "class_hits", (int)s.class_hits, "archive_builds",
			 (int)s.archive_builds);
	need(json_dumpf(line, stdout, 0) == 0 && puts("") >= 0 && fflush(stdout) == 0,
	     "cannot answer");
	json_decref(line);
}

static void run_all(struct event_base *base, struct jsl_runner *runner,
		    const json_t *specs)
{
	struct task tasks[TASKS_MAX] = {{0}};
	size_t n = json_array_size(specs);
	json_t *results = json_array();

	need(n <= TASKS_MAX, "too many specs");
	for (size_t i = 0; i < n; i++) {
		tasks[i].request = json_array_get(specs, i);
		start(runner, &tasks[i]);
	}
	for (size_t i = 0; i < n; i++) {
		while (!tasks[i].ended)
			event_base_loop(base, EVLOOP_ONCE);
		jsl_instance_free(tasks[i].instance);
		json_array_append_new(results, tasks[i].result);
	}
	event_base_loop(base, EVLOOP_NONBLOCK);
	answer(runner, results);
}

static void print_log(void *arg, enum jsl_log_level level, const char *module,
		      const char *line)
{
	(void)arg;
	(void)level;
	fprintf(stderr, "%s: %s\n", module, line);
}

static struct jsl_runner *make_runner(struct event_base *base, const json_t *o)
{
	struct jsl_runner_jdk_opts other = {"other", text(o, "other_jdk")};
	struct jsl_runner_opts opts = JSL_RUNNER_OPTS_INIT;
	struct jsl_runner *runner;
	char errmsg[256] = "";

	opts.base = base;
	opts.log = (struct jsl_log){.fn = print_log, .level = JSL_LOG_WARN};
	opts.slots = 2;
	opts.limits.compile_wall_ms = 120000;
	opts.isolation =
		number(o, "no_sandbox") ? JSL_ISOLATION_NONE : JSL_ISOLATION_SANDBOX;
	opts.java_home = text(o, "java_home");
	opts.jdks = &other;
	opts.n_jdks = other.home != NULL;
	opts.agent_jar = text(o, "agent_jar");
	opts.box = text(o, "box");
	opts.cache_dir = text(o, "cache_dir");
	opts.archive_after_ms = 1;
	opts.files_dir = text(o, "files_dir");
	opts.unpack_dir = text(o, "unpack_dir");
	opts.unpack_mb = number(o, "unpack_mb");
	opts.unpack_reserve_mb = number(o, "unpack_reserve_mb");
	opts.native = number(o, "native");
	opts.applications = number(o, "only_programs") == 0;
	opts.archive_mb = number(o, "archive_mb");
	opts.archive_mb_max = number(o, "archive_mb_max");
	need(jsl_runner_new(&runner, &opts, errmsg, sizeof(errmsg)) == 0, errmsg);
	jsl_runner_warm(runner, number(o, "warm") != 0);
	return runner;
}

int main(int argc, char **argv)
{
	json_t *opts = argc == 2 ? json_loads(argv[1], 0, NULL) : NULL, *specs;
	struct event_base *base = event_base_new();
	struct jsl_runner *runner;

	need(opts != NULL && base != NULL, "usage: driver OPTIONS");
	runner = make_runner(base, opts);
	while ((specs = json_loadf(stdin, JSON_DISABLE_EOF_CHECK, NULL)) != NULL) {
		run_all(base, runner, specs);
		json_decref(specs);
	}
	jsl_runner_free(runner);
	event_base_free(base);
	json_decref(opts);
	return EXIT_SUCCESS;
}

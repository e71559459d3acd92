/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * One job: sends its sources to a compiler and its classes to a run JVM, and makes the
 * result from both reports. The job keeps everything that a second attempt needs until
 * it is done.
 */

#include "config.h"

#include <assert.h>
#include <endian.h>
#include <errno.h>
#include <event2/buffer.h>
#include <stdlib.h>
#include <string.h>

#include <jsl/err.h>

#include "base/clock.h"
#include "base/log.h"
#include "base/spec.h"
#include "base/util.h"
#include "runner/instance/call_frame.h"
#include "runner/runner_int.h"

static uint32_t lower(uint32_t asked, uint32_t configured, uint32_t floor)
{
	uint32_t n = asked == 0 || asked > configured ? configured : asked;

	return n < floor ? floor : n;
}

/** A job can lower the configured limits, but not below the minimum of a JVM. */
static void set_limits(struct jsl_limits *l, const struct jsl_limits *asked,
		       const struct jsl_limits *configured)
{
	l->compile_wall_ms =
		lower(asked->compile_wall_ms, configured->compile_wall_ms, 1);
	l->compile_memory_mb =
		lower(asked->compile_memory_mb, configured->compile_memory_mb,
		      JSL_RUNNER__COMPILER_MB_MIN);
	l->wall_ms = lower(asked->wall_ms, configured->wall_ms, 1);
	l->cpu_ms = lower(asked->cpu_ms, configured->cpu_ms, 1);
	l->memory_mb =
		lower(asked->memory_mb, configured->memory_mb, JSL_RUNNER__RUN_MB_MIN);
	l->output_kb = lower(asked->output_kb, configured->output_kb, 1);
	l->processes = lower(asked->processes, configured->processes, 1);
	l->disk_mb = lower(asked->disk_mb, configured->disk_mb, 1);
	l->inodes = lower(asked->inodes, configured->inodes, 1);
}

uint32_t jsl_runner__start_ms(uint32_t asked_ms)
{
	enum { USUAL_MS = 60000 };

	return lower(asked_ms != 0 ? asked_ms : USUAL_MS, JSL_INSTANCE_START_MS_MAX, 1);
}

void jsl_runner__job_profile(const struct jsl_runner_job *job, enum jsl_runner__kind kind,
			     struct jsl_runner__profile *ret_profile)
{
	jsl_runner__profile_make(kind, job->jdk, &job->limits, ret_profile);
	ret_profile->bundle = job->bundle;
	ret_profile->junit = job->junit;
	if (kind != JSL_VM_RUN)
		return;
	ret_profile->stack_mb = job->stack_mb;
	ret_profile->opens = job->opens;
	ret_profile->in_task = job->in_task;
	ret_profile->files_id = job->files.id;
	ret_profile->files = &job->files;
	if (job->r->host.isolation == JSL_ISOLATION_NONE)
		return;
	ret_profile->has_sockets = jsl_runner__sockets_exist(&job->sockets);
	ret_profile->is_server = job->sockets.server;
	ret_profile->network_id = job->network_id;
	ret_profile->sockets = &job->sockets;
}

/** Rule 8: the name of a file must stay inside the working directory. */
static bool is_file_name(const char *name)
{
	if (name == NULL || strlen(name) > JSL_FILE_NAME_MAX)
		return false;
	for (;;) {
		size_t len = strcspn(name, "/");

		if (len <= 2 && strspn(name, ".") == len)
			return false;
		if (name[len] == '\0')
			return true;
		name += len + 1;
	}
}

/** Take @len bytes from @room. Returns false if they do not fit. */
static bool take_room(size_t *room, size_t len)
{
	if (len > *room)
		return false;
	*room -= len;
	return true;
}

static bool take_list(size_t *room, const struct jsl_bytes *list, size_t n)
{
	for (size_t i = 0; i < n; i++)
		if (!take_room(room, list[i].len))
			return false;
	return true;
}

static size_t text_len(const char *text)
{
	return text != NULL ? strlen(text) : 0;
}

static int check_variables(const struct jsl_spec *spec)
{
	size_t room = JSL_SPEC_VARIABLES_BYTES_MAX;

	for (size_t i = 0; i < spec->n_env; i++) {
		const struct jsl_variable *v = &spec->env[i];

		if (text_len(v->name) == 0 || strchr(v->name, '=') != NULL)
			return -EINVAL;
		if (!take_room(&room, strlen(v->name) + text_len(v->value)))
			return JSL_E_LIMIT;
	}
	return 0;
}

static int check_spec(const struct jsl_spec *spec)
{
	size_t room = JSL_SPEC_BYTES_MAX;
	int err = jsl_spec__check(spec);
	bool fits = take_room(&room, spec->input.len) &&
		    take_room(&room, text_len(spec->function_name)) &&
		    take_room(&room, text_len(spec->main)) &&
		    take_room(&room, text_len(spec->handler));

	if (err == 0)
		err = check_variables(spec);
	if (err != 0)
		return err;
	if ((spec->try_start != 0 && !jsl_runner__takes_calls(spec)) ||
	    (spec->server != 0 && jsl_runner__names_handler(spec)) ||
	    !jsl_runner__junit_fits(spec))
		return -EINVAL;
	for (size_t i = 0; i < spec->n_stored_files; i++)
		if (!is_file_name(spec->stored_files[i].name))
			return -EINVAL;
	for (size_t i = 0; i < spec->n_collect; i++)
		if (!is_file_name(spec->collect[i]))
			return -EINVAL;
	fits = fits && take_list(&room, spec->sources, spec->n_sources) &&
	       take_list(&room, spec->support, spec->n_support) &&
	       take_list(&room, spec->args, spec->n_args);
	for (size_t i = 0; fits && i < spec->n_files; i++) {
		if (!is_file_name(spec->files[i].name))
			return -EINVAL;
		fits = take_room(&room, spec->files[i].data.len);
	}
	return fits ? 0 : JSL_E_LIMIT;
}

static void add_input(struct jsl_runner_job *job, struct jsl_bytes bytes)
{
	if (bytes.len > 0)
		memcpy(job->input + job->input_len, bytes.data, bytes.len);
	job->input_len += bytes.len;
}

static int add_file(struct jsl_runner_job *job, const struct jsl_file *file)
{
	uint32_t size = htobe32((uint32_t)file->data.len);
	char field[sizeof(size) + JSL_FILE_NAME_MAX + 1];
	size_t len = strlen(file->name);

	memcpy(field, &size, sizeof(size));
	memcpy(field + sizeof(size), file->name, len + 1);
	add_input(job, file->data);
	return jsl_runner__frame_put(job->program, JSL_TAG_FILE, field,
				     sizeof(size) + len);
}

int jsl_runner__job_put_number(struct jsl_runner_job *job, uint8_t tag, uint32_t number)
{
	uint32_t be = htobe32(number);

	return jsl_runner__frame_put(job->program, tag, &be, sizeof(be));
}

/** Add the function's name and settings, for a server or a handler for Lambda. */
static int copy_deployment(struct jsl_runner_job *job, const struct jsl_spec *spec)
{
	char version[JSL_DECIMAL_MAX];
	int err = jsl_runner__job_put_number(job, JSL_TAG_EVENT, (uint32_t)spec->event);

	if (err == 0)
		err = jsl_runner__job_put_number(job, JSL_TAG_MEMORY_MB,
						 job->limits.memory_mb);
	if (err == 0)
		err = jsl_runner__job_put_number(job, JSL_TAG_WALL_MS,
						 job->limits.wall_ms);
	if (err == 0 && text_len(spec->function_name) > 0)
		err = jsl_runner__frame_put_text(job->program, JSL_TAG_FUNCTION_NAME,
						 spec->function_name);
	(void)jsl_decimal(spec->function_version, version);
	if (err == 0 && spec->function_version != 0)
		err = jsl_runner__frame_put_text(job->program, JSL_TAG_FUNCTION_VERSION,
						 version);
	return err;
}

/** Only the run JVM learns the class to start, so cached classes suit every choice. */
static int copy_class(struct jsl_runner_job *job, const struct jsl_spec *spec)
{
	if (jsl_runner__names_handler(spec))
		return jsl_runner__frame_put_text(job->program, JSL_TAG_HANDLER,
						  spec->handler);
	if (text_len(spec->main) > 0)
		return jsl_runner__frame_put_text(job->program, JSL_TAG_MAIN, spec->main);
	return 0;
}

/** Many servers have this port as their default. Without a sandbox, ports are shared. */
static uint32_t port_of(const struct jsl_runner *r)
{
	enum { USUAL_PORT = 8080, ANY_PORT = 0 };

	return r->host.isolation == JSL_ISOLATION_NONE ? ANY_PORT : USUAL_PORT;
}

static int copy_entry(struct jsl_runner_job *job, const struct jsl_spec *spec)
{
	int err = copy_class(job, spec);

	job->takes_calls = jsl_runner__takes_calls(spec);
	job->is_server = spec->server != 0;
	job->try_start = spec->try_start != 0;
	if (err == 0 && job->takes_calls)
		err = copy_deployment(job, spec);
	if (err == 0 && job->is_server)
		err = jsl_runner__job_put_number(job, JSL_TAG_PORT, port_of(job->r));
	if (err == 0 && job->try_start)
		err = jsl_runner__frame_put_text(job->program, JSL_TAG_TRY_START, "");
	if (err == 0 && spec->assertions != 0)
		err = jsl_runner__frame_put_text(job->program, JSL_TAG_ASSERTIONS, "");
	if (err == 0 && spec->find_handler != 0)
		err = jsl_runner__frame_put_text(job->sources, JSL_TAG_HANDLER,
						 spec->handler);
	return err;
}

/** The variables are only in the frame for the run JVM, so no command line has them. */
static int copy_variables(struct jsl_runner_job *job, const struct jsl_spec *spec)
{
	int err = 0;

	for (size_t i = 0; err == 0 && i < spec->n_env; i++) {
		const struct jsl_variable *v = &spec->env[i];
		char *text;

		if (asprintf(&text, "%s=%s", v->name, v->value != NULL ? v->value : "") <
		    0)
			return -ENOMEM;
		err = jsl_runner__frame_put_text(job->program, JSL_TAG_VARIABLE, text);
		free(text);
	}
	return err != 0 ? err : jsl_runner__mask_new(&job->mask, spec->env, spec->n_env);
}

static int copy_check(struct jsl_runner_job *job, const struct jsl_spec *spec)
{
	uint8_t finds = spec->find_handler != 0;
	int err =
		jsl_runner__frame_put(job->program, JSL_TAG_CHECK, &finds, sizeof(finds));

	return err != 0 ? err : copy_class(job, spec);
}

static void copy_streams(struct jsl_runner_job *job, const struct jsl_spec *spec)
{
	job->cuts = spec->cut_error_output != 0 ? JSL_CUTS_ERRORS : JSL_CUTS_NONE;
	if (spec->input_file != NULL)
		job->input_size = spec->input_file->size;
	if (!jsl_runner__compares(spec))
		return;
	job->cuts = JSL_CUTS_BOTH;
	job->verdict.size = spec->expected_file->size;
	job->verdict.rules = (struct jsl_compare_rules){
		(enum jsl_compare)spec->compare, spec->tolerance, spec->ignore_case != 0};
}

static int put_list(struct evbuffer *to, uint8_t tag, const struct jsl_bytes *list,
		    size_t n)
{
	int err = 0;

	for (size_t i = 0; err == 0 && i < n; i++)
		err = jsl_runner__frame_put(to, tag, list[i].data, list[i].len);
	return err;
}

static int copy_spec(struct jsl_runner_job *job, const struct jsl_spec *spec)
{
	int err;

	if (spec->compile_only == 0)
		copy_streams(job, spec);
	for (size_t i = 0; i < spec->n_files; i++)
		job->files_len += spec->files[i].data.len;
	job->sources = evbuffer_new();
	job->classes = evbuffer_new();
	job->program = evbuffer_new();
	job->input = malloc(job->files_len + spec->input.len + 1);
	if (job->sources == NULL || job->classes == NULL || job->program == NULL ||
	    job->input == NULL)
		return -ENOMEM;
	err = job->checks ? copy_check(job, spec) : copy_entry(job, spec);
	if (err == 0 && spec->compile_only == 0)
		err = copy_variables(job, spec);
	for (size_t i = 0; err == 0 && i < spec->n_files; i++)
		err = add_file(job, &spec->files[i]);
	add_input(job, spec->input);
	if (err == 0)
		err = put_list(job->sources, JSL_TAG_SOURCE, spec->sources,
			       spec->n_sources);
	if (err == 0)
		err = put_list(job->sources, JSL_TAG_SUPPORT, spec->support,
			       spec->n_support);
	if (err == 0)
		err = put_list(job->program, JSL_TAG_ARG, spec->args, spec->n_args);
	return err;
}

static void choose_limits(struct jsl_runner_job *job, const struct jsl_spec *spec)
{
	const struct jsl_runner *r = job->r;

	set_limits(&job->limits, &spec->limits, &r->limits);
	if (job->checks) { /* it takes the place of a compilation */
		job->limits.wall_ms = job->limits.compile_wall_ms;
		job->limits.cpu_ms = 0;
	} else if (spec->try_start != 0) { /* the bounds of an instance's start */
		job->limits.wall_ms = jsl_runner__start_ms(spec->limits.wall_ms);
		job->limits.cpu_ms = 0;
	}
	job->stack_mb = spec->stack_mb == 0	       ? 1
			: spec->stack_mb > r->stack_mb ? r->stack_mb
						       : (uint32_t)spec->stack_mb;
}

int jsl_runner__job_make(struct jsl_runner_job **ret_job, struct jsl_runner *r,
			 const struct jsl_spec *spec, const struct jsl_runner__jdk *jdk)
{
	struct jsl_runner_job *job = calloc(1, sizeof(*job));
	int err;

	if (job == NULL)
		return -ENOMEM;
	job->r = r;
	job->jdk = jdk;
	job->disk_failures_before = r->stats.disk_failures;
	job->checks = spec->compile_only != 0 && spec->archive != NULL;
	job->compile_only = spec->compile_only != 0 && !job->checks;
	job->has_sources = spec->n_sources > 0 || spec->n_support > 0;
	jsl_list_init(&job->link);
	choose_limits(job, spec);
	job->result.value.message = job->result.value.detail = "";
	job->result.value.exit_code = -1;
	err = copy_spec(job, spec);
	if (err == 0)
		err = jsl_runner__gather_files(job, spec);
	if (err == 0)
		err = jsl_runner__sockets_init(&job->sockets, spec);
	if (err == 0 && spec->compile_only == 0)
		err = jsl_runner__collection_init(&job->collection, spec->collect,
						  spec->n_collect);
	if (err != 0) {
		jsl_runner__job_free(job);
		return err;
	}
	if (job->sockets.n_to > 0)
		job->network_id = ++r->last_network_id;
	*ret_job = job;
	return 0;
}

int jsl_runner__job_new(struct jsl_runner_job **ret_job, struct jsl_runner *r,
			const struct jsl_spec *spec)
{
	struct jsl_runner__jdk *jdk = NULL;
	struct jsl_runner_job *job;
	int err = check_spec(spec);

	if (err == 0)
		err = jsl_runner__jdks_pick(r, spec->jdk, &jdk);
	if (err == 0)
		err = jsl_runner__job_make(&job, r, spec, jdk);
	if (err != 0)
		return err;
	if (jdk != NULL)
		jdk->used = true;
	err = jsl_runner__gather_bundle(job, spec);
	if (err == 0 && spec->junit != 0)
		err = jsl_runner__junit_begin(job);
	if (err == 0 && job->has_sources)
		err = jsl_runner__classes_key(&job->key, jdk != NULL ? jdk : &r->host.jdk,
					      job->sources);
	if (err != 0) {
		jsl_runner__job_free(job);
		return err;
	}
	*ret_job = job;
	return 0;
}

void jsl_runner__job_free(struct jsl_runner_job *job)
{
	jsl_list_remove(&job->link);
	if (job->vm != NULL)
		job->vm->job = NULL;
	if (job->sources != NULL)
		evbuffer_free(job->sources);
	if (job->classes != NULL)
		evbuffer_free(job->classes);
	if (job->program != NULL)
		evbuffer_free(job->program);
	free(job->input);
	jsl_runner__verdict_drop(&job->verdict);
	jsl_runner__handover_free(job->handover);
	jsl_runner__collection_deinit(&job->collection);
	jsl_runner__checker_free(&job->checker);
	jsl_runner__tests_deinit(&job->tests);
	jsl_runner__gather_deinit(job);
	jsl_runner__sockets_deinit(&job->sockets);
	jsl_runner__output_deinit(&job->output);
	jsl_runner__mask_free(job->mask);
	jsl_runner__live_deinit(&job->live);
	jsl_runner__result_deinit(&job->result);
	free(job);
}

/** True for a job of jsl_runner_run(). */
static bool is_usual(const struct jsl_runner_job *job)
{
	return job->instance == NULL && !job->opens && !job->judges;
}

bool jsl_runner__job_has_slot(const struct jsl_runner_job *job)
{
	return is_usual(job) && job->state != JSL_JOB_WAITING &&
	       job->state != JSL_JOB_DONE;
}

void jsl_runner__job_admit(struct jsl_runner_job *job)
{
	assert(job->state == JSL_JOB_WAITING);
	job->state = JSL_JOB_GATHERING;
	jsl_list_remove(&job->link);
	jsl_list_push_back(&job->r->active, &job->link);
	job->r->n_active += jsl_runner__job_has_slot(job);
	jsl_runner__job_check_sockets(job);
}

void jsl_runner__job_serves(struct jsl_runner_job *job)
{
	/* It gets no second attempt. */
	evbuffer_drain(job->sources, evbuffer_get_length(job->sources));
	evbuffer_drain(job->classes, evbuffer_get_length(job->classes));
	free(job->input);
	job->input = NULL;
	jsl_list_remove(&job->link);
	jsl_list_push_back(&job->r->serving, &job->link);
	jsl_runner__kick(job->r);
}

void jsl_runner__job_finish(struct jsl_runner_job *job, enum jsl_status status)
{
	struct jsl_runner *r = job->r;

	assert(job->state != JSL_JOB_DONE);
	if (job->vm != NULL)
		job->vm->job = NULL;
	job->vm = NULL;
	jsl_runner__verdict_drop(&job->verdict);
	jsl_runner__checker_free(&job->checker);
	job->result.value.status = status;
	jsl_runner__live_settle(job);
	if (job->handover != NULL && jsl_runner__handover_waits(job->handover)) {
		job->state = JSL_JOB_STORING;
		return;
	}
	r->n_active -= jsl_runner__job_has_slot(job);
	job->state = JSL_JOB_DONE;
	jsl_list_remove(&job->link);
	jsl_list_push_back(&r->finished, &job->link);
	jsl_runner__kick(r);
	if (!is_usual(job))
		return;
	r->stats.jobs++;
	r->stats.run_us += job->result.value.run_us;
	r->stats.cpu_us += job->result.value.cpu_us;
}

void jsl_runner__job_fail(struct jsl_runner_job *job, enum jsl_status status,
			  const char *text)
{
	int err = jsl_runner__result_set(&job->result, status, "%s", text);

	jsl_runner__job_finish(job, err == 0 ? status : JSL_STATUS_INTERNAL);
}

/** The job has its result, which a checker may change. With @err it has no message. */
static void finish(struct jsl_runner_job *job, int err)
{
	if (err != 0)
		jsl_runner__job_finish(job, JSL_STATUS_INTERNAL);
	else if (job->checker != NULL)
		jsl_runner__checker_settle(job->checker);
	else
		jsl_runner__job_finish(job, job->result.value.status);
}

int jsl_runner__job_compile(struct jsl_runner_job *job, struct jsl_runner__vm *vm)
{
	size_t len = evbuffer_get_length(job->sources);
	const void *fields = evbuffer_pullup(job->sources, -1);

	if (fields == NULL ||
	    jsl_runner__frame_begin(vm->to_vm, JSL_FRAME_COMPILE, len) != 0 ||
	    evbuffer_add(vm->to_vm, fields, len) < 0)
		return -ENOMEM;
	job->state = JSL_JOB_COMPILING;
	job->vm = vm;
	job->r->stats.compiles++;
	jsl_runner__vm_go(vm, job);
	return 0;
}

/** Give the JVM the classes, and queue the frame of @type with the input behind it. */
static int load(struct jsl_runner_job *job, struct jsl_runner__vm *vm, uint8_t type)
{
	uint32_t max_be = htobe32(job->limits.output_kb << 10);
	size_t len = evbuffer_get_length(job->program);
	const void *fields = evbuffer_pullup(job->program, -1);
	int err = jsl_runner__vm_give_classes(vm, job->classes);

	if (err != 0)
		return err;
	if (fields == NULL ||
	    jsl_runner__frame_begin(vm->to_vm, type,
				    len + JSL_RUNNER__FIELD_HEAD + sizeof(max_be)) != 0 ||
	    jsl_runner__frame_put(vm->to_vm, JSL_TAG_RETURN_MAX, &max_be,
				  sizeof(max_be)) != 0 ||
	    evbuffer_add(vm->to_vm, fields, len) < 0 ||
	    evbuffer_add(vm->to_vm, job->input, job->input_len) < 0)
		return -ENOMEM;
	/* Drop the JVM's own output during its start. */
	evbuffer_drain(vm->out.buf, evbuffer_get_length(vm->out.buf));
	evbuffer_drain(vm->err.buf, evbuffer_get_length(vm->err.buf));
	/* Even a handler whose start fails ends as a handler. */
	vm->facts.entered = job->takes_calls;
	vm->facts.entry = job->takes_calls ? JSL_ENTRY_RUN_STRING : JSL_ENTRY_NONE;
	vm->facts.runs_tests = job->junit;
	vm->facts.owes_answer = job->takes_calls && !job->try_start;
	return 0;
}

static int start_program(struct jsl_runner_job *job, struct jsl_runner__vm *vm)
{
	int err = jsl_runner__vm_give_input(vm, job->input_path, job->input_size);

	if (err == 0)
		err = jsl_runner__verdict_begin(job);
	if (err == 0)
		err = jsl_runner__collection_ask(&job->collection, vm);
	if (err != 0)
		return err;
	vm->close_stdin = true;
	jsl_runner__output_begin(&job->output, (size_t)job->limits.output_kb << 10,
				 job->cuts);
	jsl_runner__vm_go(vm, job);
	return 0;
}

int jsl_runner__job_run(struct jsl_runner_job *job, struct jsl_runner__vm *vm)
{
	int err = load(job, vm,
		       job->opens	       ? JSL_FRAME_UNPACK
		       : job->instance != NULL ? JSL_FRAME_START
					       : JSL_FRAME_RUN);

	job->state = JSL_JOB_RUNNING;
	job->vm = vm;
	if (err == 0)
		err = job->instance != NULL
			      ? jsl_runner__instance_start(job->instance, vm)
			      : start_program(job, vm);
	if (err != 0)
		jsl_runner__vm_dismiss(vm); /* it may have a part of the job */
	return err;
}

static char *text_of(const struct jsl_runner__field *f)
{
	return strndup((const char *)f->data, f->len);
}

/** Keep the text of @f, unless *@text has one. */
static int keep_text(char **text, const struct jsl_runner__field *f)
{
	if (*text == NULL)
		*text = text_of(f);
	return *text != NULL ? 0 : -ENOMEM;
}

static int take_compiled(struct jsl_runner_job *job, struct jsl_runner__reader fields,
			 uint8_t *ret_outcome)
{
	struct jsl_runner__result *res = &job->result;
	struct jsl_runner__field f;
	int err = 0;

	while (err == 0 && jsl_runner__frame_next(&fields, &f)) {
		if (f.tag == JSL_TAG_OUTCOME && f.len == 1) {
			*ret_outcome = f.data[0];
		} else if (f.tag == JSL_TAG_CLASS) {
			err = jsl_runner__frame_put(job->classes, f.tag, f.data, f.len);
		} else if (f.tag == JSL_TAG_TYPE) {
			err = jsl_runner__frame_put(job->program, f.tag, f.data, f.len);
		} else if (f.tag == JSL_TAG_DIAGNOSTIC) {
			err = jsl_runner__result_add_diagnostic(res, &f);
		} else if (f.tag == JSL_TAG_TEXT) {
			err = keep_text(&res->trace, &f);
		} else if (f.tag == JSL_TAG_MESSAGE) {
			err = keep_text(&res->cause, &f);
		} else if (f.tag == JSL_TAG_HANDLER) {
			err = keep_text(&res->handler, &f);
			res->value.handler = res->handler;
		} else if (f.tag == JSL_TAG_WORN && job->vm != NULL) {
			job->vm->served = JSL_RUNNER__COMPILER_JOBS;
		}
	}
	return err;
}

static void is_compiled(struct jsl_runner_job *job)
{
	free(job->result.trace); /* only warnings */
	job->result.trace = NULL;
	job->compiled = true;
	if (job->compile_only) {
		job->result.value.status = JSL_STATUS_OK;
		finish(job, 0);
	} else if (job->files_len > (uint64_t)job->limits.disk_mb << 20) {
		finish(job, jsl_runner__result_disk_full(&job->result, &job->limits));
	} else {
		job->state = JSL_JOB_TO_RUN;
		jsl_runner__live_note(job);
		jsl_runner__kick(job->r);
	}
}

/** True if the job's classes come from an archive, or if it needs none. */
static bool is_packed(const struct jsl_runner_job *job)
{
	return job->opens || (job->bundle != NULL && job->bundle->has_archive);
}

void jsl_runner__job_gathered(struct jsl_runner_job *job)
{
	if (job->has_sources)
		job->state = JSL_JOB_TO_COMPILE;
	else
		is_compiled(job);
}

static bool is_twin(const struct jsl_runner_job *a, const struct jsl_runner_job *b)
{
	return memcmp(&a->key, &b->key, sizeof(a->key)) == 0;
}

/** True if an earlier job will put the classes of @job into the cache. */
static bool can_follow(const struct jsl_runner_job *job)
{
	if (job->followed || job->r->classes.max_bytes == 0)
		return false;
	jsl_list_foreach (it, &job->r->active) {
		const struct jsl_runner_job *other =
			jsl_container_of(it, struct jsl_runner_job, link);

		if (other == job)
			break;
		if (other->state >= JSL_JOB_TO_COMPILE &&
		    other->state <= JSL_JOB_COMPILING && is_twin(job, other))
			return true;
	}
	return false;
}

/**
 * The compilation of @job has ended. If it left no classes, its followers compile side by
 * side: in a row, they could take the compiler's time limit many times.
 */
static void release_followers(const struct jsl_runner_job *job)
{
	jsl_list_foreach (it, &job->r->active) {
		struct jsl_runner_job *other =
			jsl_container_of(it, struct jsl_runner_job, link);

		if (is_twin(job, other))
			other->followed = true;
	}
}

void jsl_runner__job_recall(struct jsl_runner_job *job)
{
	struct jsl_bytes compiled;
	uint8_t outcome;
	int err;

	assert(job->state == JSL_JOB_TO_COMPILE && job->vm == NULL);
	if (!jsl_runner__classes_get(&job->r->classes, &job->key, &compiled)) {
		job->follows = can_follow(job);
		return;
	}
	job->r->stats.class_hits++;
	err = take_compiled(job,
			    (struct jsl_runner__reader){compiled.data,
							(const uint8_t *)compiled.data +
								compiled.len},
			    &outcome);
	if (err == 0)
		is_compiled(job);
	else
		finish(job, err);
}

/** The compiler has answered and is free again. */
static void on_compiled(struct jsl_runner_job *job, struct jsl_runner__reader fields)
{
	const struct jsl_bytes whole = {fields.at, (size_t)(fields.end - fields.at)};
	struct jsl_runner__vm *vm = job->vm;
	uint64_t took = jsl_now_us() - vm->busy_us;
	uint8_t outcome = JSL_COMPILE_FAILED;
	int err = take_compiled(job, fields, &outcome);

	release_followers(job);
	jsl_runner__vm_rest(vm);
	job->vm = NULL;
	job->result.value.compile_us = took;
	job->r->stats.compile_us += took;
	if (err == 0 && outcome == JSL_COMPILE_OK) {
		jsl_runner__classes_put(&job->r->classes, &job->key, whole);
		is_compiled(job);
		return;
	}
	if (err == 0)
		err = jsl_runner__result_compiled(&job->result, outcome);
	if (err == 0 && job->junit)
		err = jsl_runner__junit_advise(job);
	finish(job, err);
}

static void keep_returned(struct jsl_runner_job *job, const struct jsl_runner__field *f)
{
	struct jsl_runner__result *res = &job->result;

	if (res->returned != NULL || f->len > job->limits.output_kb << 10)
		return;
	res->returned = malloc(f->len > 0 ? f->len : 1);
	if (res->returned == NULL)
		return;
	memcpy(res->returned, f->data, f->len);
	res->value.returned = (struct jsl_bytes){res->returned, f->len};
	res->value.has_returned = true;
}

/** A field of a report of the agent that is no fact about its JVM. */
static void keep_reported(struct jsl_runner_job *job, const struct jsl_runner__field *f)
{
	struct jsl_runner__result *res = &job->result;

	if (f->tag == JSL_TAG_TEXT) {
		(void)keep_text(&res->trace, f);
	} else if (f->tag == JSL_TAG_MESSAGE &&
		   (job->takes_calls || job->junit || is_packed(job))) {
		(void)keep_text(&res->cause, f);
	} else if (job->opens) {
		jsl_runner__bundle_note(job->bundle, f);
	} else if (f->tag == JSL_TAG_HANDLER && job->checks) {
		(void)keep_text(&res->handler, f);
		res->value.handler = res->handler;
	} else if (f->tag == JSL_TAG_NAME) {
		(void)keep_text(&res->type_name, f);
	} else if (f->tag == JSL_TAG_CODE && job->takes_calls) {
		res->value.http_status = jsl_runner__http_status(f);
	} else if (f->tag == JSL_TAG_RETURNED) {
		keep_returned(job, f);
	}
}

/** A frame from the agent in the run JVM. Only the first report of each fact counts. */
static void on_run_frame(struct jsl_runner_job *job, uint8_t type,
			 struct jsl_runner__reader fields)
{
	struct jsl_runner__facts *facts = &job->vm->facts;
	struct jsl_runner__field f;

	if (facts->ended || (type != JSL_FRAME_ENTERED && type != JSL_FRAME_ENDED))
		return;
	if (type == JSL_FRAME_ENDED)
		facts->ended = true;
	while (jsl_runner__frame_next(&fields, &f)) {
		if (f.tag == JSL_TAG_ENTRY && f.len == 1 && !facts->entered &&
		    f.data[0] <= JSL_ENTRY_RUN_VOID) {
			facts->entered = true;
			facts->entry = (enum jsl_entry)f.data[0];
		} else if (f.tag == JSL_TAG_OUTCOME && f.len == 1 &&
			   f.data[0] <= JSL_RUN_REFUSED) {
			facts->outcome = (enum jsl_runner__run_outcome)f.data[0];
		} else if (f.tag == JSL_TAG_THREW) {
			facts->threw = true;
		} else {
			keep_reported(job, &f);
		}
	}
}

void jsl_runner__job_frame(struct jsl_runner_job *job, uint8_t type,
			   struct jsl_runner__reader fields)
{
	if (job->state == JSL_JOB_RUNNING && type == JSL_FRAME_THREAD_THREW)
		jsl_runner__result_thread_threw(&job->result, fields);
	else if (job->state == JSL_JOB_RUNNING && type == JSL_FRAME_AWAITS &&
		 job->is_server)
		jsl_runner__facts_awaits(&job->vm->facts, fields);
	else if (job->state == JSL_JOB_RUNNING && type == JSL_FRAME_TEST && job->junit)
		jsl_runner__tests_take(&job->tests, fields);
	else if (job->state == JSL_JOB_RUNNING)
		on_run_frame(job, type, fields);
	else if (job->state == JSL_JOB_COMPILING && type == JSL_FRAME_COMPILED)
		on_compiled(job, fields);
}

static int take_output(struct evbuffer *buf, void **ret_copy, struct jsl_bytes *ret_bytes)
{
	size_t len = evbuffer_get_length(buf);
	void *copy = malloc(len > 0 ? len : 1);

	if (copy == NULL)
		return -ENOMEM;
	evbuffer_copyout(buf, copy, len);
	*ret_copy = copy;
	*ret_bytes = (struct jsl_bytes){copy, len};
	return 0;
}

/** The JVM or its box was lost, and the job is not the cause: try again in a new one. */
static void try_again(struct jsl_runner_job *job, bool compiling)
{
	struct jsl_runner__result *res = &job->result;

	if (++job->tries >= JSL_RUNNER__TRIES_MAX) {
		int err = jsl_runner__result_set(
			res, compiling ? JSL_STATUS_COMPILE_LIMIT : JSL_STATUS_INTERNAL,
			compiling ? "The compiler died twice" : "The sandbox died twice");

		job->blames_worker = true;
		finish(job, err);
		return;
	}
	jsl_log_write(&job->r->log, JSL_LOG_WARN, "runner",
		      "lost the %s of a job; trying again",
		      compiling ? "compiler" : "sandbox");
	jsl_runner__verdict_drop(&job->verdict);
	jsl_runner__checker_reset(job->checker);
	jsl_runner__tests_deinit(&job->tests);
	free(res->trace);
	free(res->type_name);
	free(res->returned);
	free(res->thread_exception);
	res->value.thread_exception = res->thread_exception = NULL;
	free(res->cause);
	res->trace = res->type_name = res->cause = NULL;
	res->value.http_status = 0;
	res->returned = NULL;
	res->value.has_returned = false;
	res->value.returned = (struct jsl_bytes){NULL, 0};
	job->state = compiling ? JSL_JOB_TO_COMPILE : JSL_JOB_TO_RUN;
	job->r->lost = true;
	jsl_runner__kick(job->r);
}

void jsl_runner__job_vm_ended(struct jsl_runner_job *job, struct jsl_runner__vm *vm)
{
	struct jsl_runner__result *res = &job->result;
	int rc;

	job->vm = NULL;
	if (job->state == JSL_JOB_COMPILING) {
		release_followers(job);
		res->value.compile_us = vm->facts.wall_us;
		rc = jsl_runner__result_compiler_ended(res, &vm->facts, &job->limits);
	} else if (job->instance != NULL) {
		rc = jsl_runner__instance_vm_ended(job->instance, vm);
	} else {
		assert(job->state == JSL_JOB_RUNNING);
		rc = jsl_runner__result_ran(res, &vm->facts, &job->limits);
		if (rc == 0)
			rc = take_output(vm->out.buf, &res->output, &res->value.output);
		if (rc == 0)
			rc = take_output(vm->err.buf, &res->error_output,
					 &res->value.error_output);
		if (rc == 0)
			rc = jsl_runner__result_printed(res, &job->output);
		if (rc == 0 && job->junit)
			rc = jsl_runner__tests_judge(&job->tests, res);
	}
	if (rc > 0)
		try_again(job, job->state == JSL_JOB_COMPILING);
	else if (rc == 0 && job->verdict.run != NULL)
		jsl_runner__verdict_settle(job);
	else
		finish(job, rc);
}

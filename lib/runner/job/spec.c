/* SPDX-License-Identifier: BSD-2-Clause */
/* Creates a job from its spec; see spec.h. */

#include "config.h"

#include <endian.h>
#include <errno.h>
#include <event2/buffer.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <jsl/err.h>
#include <jsl/instance.h>

#include "base/util.h"
#include "runner/job/application.h"
#include "runner/job/junit.h"
#include "runner/job/layout.h"
#include "runner/job/spec.h"
#include "spec/spec.h"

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

/** The sizes of an application have defaults below their maxima. */
static void set_application_limits(struct jsl_limits *l, struct jsl_limits asked,
				   const struct jsl_runner__applications *offer)
{
	if (asked.memory_mb == 0)
		asked.memory_mb = offer->defaults.memory_mb;
	if (asked.processes == 0)
		asked.processes = offer->defaults.processes;
	if (asked.disk_mb == 0)
		asked.disk_mb = offer->defaults.disk_mb;
	if (asked.inodes == 0)
		asked.inodes = offer->defaults.inodes;
	set_limits(l, &asked, &offer->maxima);
}

uint32_t jsl_runner__start_ms(uint32_t asked_ms)
{
	enum { USUAL_MS = 60000 };

	return lower(asked_ms != 0 ? asked_ms : USUAL_MS, JSL_INSTANCE_START_MS_MAX, 1);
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

/** True if @spec has no junit, or only fields that can be combined with it. */
static bool junit_fits(const struct jsl_spec *spec)
{
	return spec->junit == 0 ||
	       (spec->archive == NULL && !jsl_runner__takes_calls(spec) &&
		(spec->main == NULL || spec->main[0] == '\0') &&
		spec->expected_file == NULL && spec->n_checker == 0);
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
	    (spec->server != 0 && jsl_runner__names_handler(spec)) || !junit_fits(spec))
		return -EINVAL;
	for (size_t i = 0; i < spec->n_stored_files; i++)
		if (!is_file_name(spec->stored_files[i].name))
			return -EINVAL;
	for (size_t i = 0; i < spec->n_collect; i++)
		if (!is_file_name(spec->collect[i]))
			return -EINVAL;
	for (size_t i = 0; i < spec->n_jvm_options; i++)
		if (spec->jvm_options[i] == NULL)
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
	uint64_t scheduled = htobe64(spec->scheduled_ms);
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
	if (err == 0 && spec->scheduled_ms != 0)
		err = jsl_runner__frame_put(job->program, JSL_TAG_SCHEDULED_MS,
					    &scheduled, sizeof(scheduled));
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
static uint32_t port_of(const struct jsl_runner__host *host, const struct jsl_spec *spec)
{
	enum { USUAL_PORT = 8080, ANY_PORT = 0 };

	if (spec->port != 0)
		return (uint32_t)spec->port;
	return host->isolation == JSL_ISOLATION_NONE ? ANY_PORT : USUAL_PORT;
}

/** Returns the text (given), or NULL without memory. */
static char *describe_health_path(const struct jsl_spec *spec)
{
	char *text;

	if (spec->health_port == 0)
		return strdup(spec->health_path);
	if (asprintf(&text, "%s on port %u", spec->health_path,
		     (unsigned int)spec->health_port) < 0)
		return NULL;
	return text;
}

static int copy_server(struct jsl_runner_job *job, const struct jsl_spec *spec)
{
	/* The call of a job waits for the server just as OPTIONS * would. */
	bool has_call = job->type->frame == JSL_FRAME_RUN && !job->try_start;
	const char *target = spec->http_probe != 0 && !has_call ? "*" : NULL;
	int err;

	job->may_exit = has_call && spec->may_exit != 0;
	if (jsl_spec__has_health_path(spec)) {
		target = spec->health_path;
		job->health_path = describe_health_path(spec);
		if (job->health_path == NULL)
			return -ENOMEM;
	}
	err = jsl_runner__job_put_number(job, JSL_TAG_PORT, port_of(job->host, spec));
	if (err == 0 && target != NULL)
		err = jsl_runner__frame_put_text(job->program, JSL_TAG_PROBE_TARGET,
						 target);
	if (err == 0)
		err = jsl_runner__job_put_number(job, JSL_TAG_HEALTH_PORT,
						 (uint32_t)spec->health_port);
	if (err == 0 && spec->loopback_clients == 0 &&
	    job->host->isolation != JSL_ISOLATION_NONE)
		err = jsl_runner__frame_put_text(job->program, JSL_TAG_REMOTE_CLIENTS,
						 "");
	return err;
}

int jsl_runner__job_limit_start(struct jsl_runner_job *job, uint32_t start_ms)
{
	job->start_ms = start_ms;
	return jsl_runner__job_put_number(job, JSL_TAG_START_MS, start_ms);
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
		err = copy_server(job, spec);
	if (err == 0 && job->try_start)
		err = jsl_runner__frame_put_text(job->program, JSL_TAG_TRY_START, "");
	if (err == 0 && job->try_start)
		err = jsl_runner__job_limit_start(job, job->limits.wall_ms);
	if (err == 0 && spec->assertions != 0)
		err = jsl_runner__frame_put_text(job->program, JSL_TAG_ASSERTIONS, "");
	if (err == 0 && spec->find_handler != 0)
		err = jsl_runner__frame_put_text(job->sources, JSL_TAG_HANDLER,
						 spec->handler);
	return err;
}

static int mask_secrets(struct jsl_runner_job *job, const struct jsl_spec *spec)
{
	struct jsl_variable secrets[JSL_SPEC_VARIABLES_MAX] = {0};
	size_t n = 0;

	_Static_assert(JSL_SPEC_VARIABLES_MAX <= 64, "each has a bit in plain_env");
	for (size_t i = 0; i < spec->n_env; i++)
		if ((spec->plain_env >> i & 1) == 0)
			secrets[n++] = spec->env[i];
	return jsl_runner__mask_new(&job->mask, secrets, n);
}

/** The variables are in the frame for the run JVM, so no command line has them. */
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
	return err != 0 ? err : mask_secrets(job, spec);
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

static void choose_steps(struct jsl_runner_job *job, const struct jsl_spec *spec)
{
	job->checks = spec->compile_only != 0 && spec->archive != NULL;
	job->compile_only = spec->compile_only != 0 && !job->checks;
	job->has_sources = spec->n_sources > 0 || spec->n_support > 0;
}

static void choose_limits(struct jsl_runner_job *job, const struct jsl_spec *spec)
{
	const struct jsl_runner__host *host = job->host;

	if (jsl_runner__is_application(host, spec))
		set_application_limits(&job->limits, spec->limits, &host->applications);
	else
		set_limits(&job->limits, &spec->limits, &host->limits);
	if (job->checks) { /* it takes the place of a compilation */
		job->limits.wall_ms = job->limits.compile_wall_ms;
		job->limits.cpu_ms = 0;
	} else if (spec->try_start != 0) { /* the bounds of an instance's start */
		job->limits.wall_ms = jsl_runner__start_ms(spec->limits.wall_ms);
		job->limits.cpu_ms = 0;
		job->concurrency = (uint32_t)jsl_min(spec->concurrency,
						     JSL_INSTANCE_CONCURRENCY_MAX);
	}
	job->stack_mb = spec->stack_mb == 0		  ? 1
			: spec->stack_mb > host->stack_mb ? host->stack_mb
							  : (uint32_t)spec->stack_mb;
}

static int add_stored_files(struct jsl_runner_job *job, const struct jsl_spec *spec)
{
	/* In the directory layout they are part of the bundle. */
	size_t n_shown = jsl_spec__is_directory(spec) ? 0 : spec->n_stored_files;
	int err = 0;

	if (spec->compile_only != 0)
		return 0;
	for (size_t i = 0; err == 0 && i < n_shown; i++)
		err = jsl_runner__files_add(&job->files, job->jobs->source,
					    &spec->stored_files[i], true);
	job->has_input_file = spec->input_file != NULL;
	if (err == 0 && spec->input_file != NULL)
		err = jsl_runner__files_add(&job->files, job->jobs->source,
					    spec->input_file, false);
	if (err == 0 && jsl_runner__compares(spec))
		err = jsl_runner__files_add(&job->files, job->jobs->source,
					    spec->expected_file, false);
	return err;
}

static int add_sockets(struct jsl_runner_job *job, const struct jsl_spec *spec)
{
	int err = jsl_runner__sockets_init(&job->sockets, spec);

	if (job->sockets.n_to > 0)
		job->network_id = ++job->jobs->last_network_id;
	return err;
}

int jsl_runner__job_make(struct jsl_runner_job **ret_job, struct jsl_runner__jobs *jobs,
			 const struct jsl_runner__job_type *type,
			 const struct jsl_spec *spec, const struct jsl_runner__jdk *jdk)
{
	struct jsl_runner_job *job = calloc(1, sizeof(*job));
	int err;

	if (job == NULL)
		return -ENOMEM;
	job->jobs = jobs;
	job->host = jobs->host;
	job->type = type;
	job->jdk = jdk;
	job->owner = spec->owner;
	job->share = spec->share;
	job->disk_failures_before = jobs->host->stats.disk_failures;
	choose_steps(job, spec);
	jsl_list_init(&job->link);
	choose_limits(job, spec);
	job->result.value.message = job->result.value.detail = "";
	job->result.value.exit_code = -1;
	err = copy_spec(job, spec);
	if (err == 0)
		err = add_stored_files(job, spec);
	if (err == 0)
		err = add_sockets(job, spec);
	if (err == 0)
		err = jsl_runner__application_init(job, spec);
	if (err == 0 && spec->compile_only == 0)
		err = jsl_runner__collection_init(&job->collection, spec->collect,
						  spec->n_collect);
	if (err != 0) {
		jsl_runner__job_free(job);
		return err;
	}
	*ret_job = job;
	return 0;
}

int jsl_runner__job_new(struct jsl_runner_job **ret_job, struct jsl_runner__jobs *jobs,
			const struct jsl_runner__job_type *type,
			const struct jsl_spec *spec)
{
	struct jsl_runner__jdk *jdk = NULL;
	struct jsl_runner_job *job;
	int err = check_spec(spec);

	if (err == 0)
		err = jsl_runner__jdks_pick(jobs->host, spec->jdk, &jdk);
	if (err == 0)
		err = jsl_runner__job_make(&job, jobs, type, spec, jdk);
	if (err != 0)
		return err;
	if (jdk != NULL)
		jdk->used = true;
	err = jsl_runner__layout_apply(job, spec);
	if (err == 0 && spec->junit != 0)
		err = jsl_runner__junit_begin(job, spec->only_samples != 0);
	if (err == 0 && job->has_sources)
		err = jsl_runner__classes_key(
			&job->key, jdk != NULL ? jdk : &jobs->host->jdk, job->sources);
	if (err != 0) {
		jsl_runner__job_free(job);
		return err;
	}
	*ret_job = job;
	return 0;
}

/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Encodes and decodes specs and results. A decoded one is a single allocation: the
 * struct, then the arena to which its pointers lead.
 */

#include <assert.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include <jsl/job.h>

#include "base/cleanup.h"
#include "base/sized.h"
#include "job.pb-c.h"
#include "legacy/spec.h"
#include "spec/output_file.h"
#include "spec/run_numbers.h"
#include "spec/spec.h"
#include "wire/wire_int.h"

/* The memory for a decoded spec, beside its bytes. */
#define SPEC_SLACK	  (79u << 10)
#define APPLICATION_SLACK (80u << 10) /* more for the lists of an application */
#define APPLICATION_FIELD 46	      /* of Spec */
#define SERVICES_SLACK	  (4u << 10)  /* more for its services */
#define SERVICES_FIELD	  61

struct spec_box {
	struct jsl_spec spec; /* must be first: jsl_spec_free() frees the whole */
	struct jsl_wire__arena arena;
	max_align_t mem[];
};

static ProtobufCBinaryData bytes_fill(struct jsl_bytes b)
{
	return (ProtobufCBinaryData){.len = b.len, .data = (uint8_t *)b.data};
}

static char *text_fill(const char *text)
{
	return (char *)(text != NULL ? text : "");
}

static struct jsl_bytes bytes_read(ProtobufCBinaryData b)
{
	return (struct jsl_bytes){.data = b.data, .len = b.len};
}

static void limits_fill(Jsl__Pb__Limits *pb, const struct jsl_limits *l)
{
	jsl__pb__limits__init(pb);
	pb->compile_wall_ms = l->compile_wall_ms;
	pb->compile_memory_mb = l->compile_memory_mb;
	pb->wall_ms = l->wall_ms;
	pb->cpu_ms = l->cpu_ms;
	pb->memory_mb = l->memory_mb;
	pb->output_kb = l->output_kb;
	pb->processes = l->processes;
	pb->disk_mb = l->disk_mb;
	pb->inodes = l->inodes;
}

static struct jsl_limits limits_read(const Jsl__Pb__Limits *pb)
{
	if (pb == NULL)
		return (struct jsl_limits){0};
	return (struct jsl_limits){
		.compile_wall_ms = pb->compile_wall_ms,
		.compile_memory_mb = pb->compile_memory_mb,
		.wall_ms = pb->wall_ms,
		.cpu_ms = pb->cpu_ms,
		.memory_mb = pb->memory_mb,
		.output_kb = pb->output_kb,
		.processes = pb->processes,
		.disk_mb = pb->disk_mb,
		.inodes = pb->inodes,
	};
}

struct files {
	Jsl__Pb__File of[JSL_SPEC_FILES_MAX];
	Jsl__Pb__File *ptrs[JSL_SPEC_FILES_MAX];
};

static void files_fill(Jsl__Pb__Spec *pb, struct files *files,
		       const struct jsl_spec *spec)
{
	for (size_t i = 0; i < spec->n_files; i++) {
		files->ptrs[i] = &files->of[i];
		jsl__pb__file__init(&files->of[i]);
		files->of[i].name = text_fill(spec->files[i].name);
		files->of[i].data = bytes_fill(spec->files[i].data);
	}
	pb->files = files->ptrs;
	pb->n_files = spec->n_files;
}

static char **texts_fill(char **room, const char *const *texts, size_t n)
{
	for (size_t i = 0; i < n; i++)
		room[i] = text_fill(texts[i]);
	return room;
}

/* Room for the stored files of a spec: two lists and three single ones. */
struct stored_files {
	Jsl__Pb__StoredFile of[2 * JSL_SPEC_FILES_MAX + 3];
	Jsl__Pb__StoredFile *ptrs[2 * JSL_SPEC_FILES_MAX + 3];
	size_t n;
};

static Jsl__Pb__StoredFile **
stored_list_fill(struct stored_files *room, const struct jsl_stored_file *files, size_t n)
{
	Jsl__Pb__StoredFile **list = &room->ptrs[room->n];

	for (size_t i = 0; i < n; i++) {
		list[i] = &room->of[room->n++];
		jsl__pb__stored_file__init(list[i]);
		list[i]->name = text_fill(files[i].name);
		list[i]->sha256 =
			bytes_fill((struct jsl_bytes){files[i].sha256, JSL_SHA256_LEN});
		list[i]->size = files[i].size;
	}
	return list;
}

static Jsl__Pb__StoredFile *stored_fill(struct stored_files *room,
					const struct jsl_stored_file *file)
{
	return file != NULL ? *stored_list_fill(room, file, 1) : NULL;
}

static void stored_files_fill(Jsl__Pb__Spec *pb, struct stored_files *room,
			      const struct jsl_spec *spec)
{
	room->n = 0;
	pb->archive = stored_fill(room, spec->archive);
	pb->jars = stored_list_fill(room, spec->jars, spec->n_jars);
	pb->n_jars = spec->n_jars;
	pb->stored_files =
		stored_list_fill(room, spec->stored_files, spec->n_stored_files);
	pb->n_stored_files = spec->n_stored_files;
	pb->input_file = stored_fill(room, spec->input_file);
	pb->expected_file = stored_fill(room, spec->expected_file);
}

struct world {
	Jsl__Pb__Variable variables[JSL_SPEC_VARIABLES_MAX];
	Jsl__Pb__Variable *ptrs[JSL_SPEC_VARIABLES_MAX];
	char *network[JSL_SPEC_DESTINATIONS_MAX];
	Jsl__Pb__SpecService services[JSL_SPEC_SERVICES_MAX];
	Jsl__Pb__SpecService *service_ptrs[JSL_SPEC_SERVICES_MAX];
};

static void services_fill(Jsl__Pb__Spec *pb, struct world *room,
			  const struct jsl_spec *spec)
{
	for (size_t i = 0; i < spec->n_services; i++) {
		Jsl__Pb__SpecService *service = &room->services[i];

		jsl__pb__spec_service__init(service);
		service->destination = text_fill(spec->services[i].destination);
		service->ticket = bytes_fill(spec->services[i].ticket);
		room->service_ptrs[i] = service;
	}
	pb->services = room->service_ptrs;
	pb->n_services = spec->n_services;
}

/* The variables and the sockets of the run. */
static void world_fill(Jsl__Pb__Spec *pb, struct world *room, const struct jsl_spec *spec)
{
	for (size_t i = 0; i < spec->n_env; i++) {
		room->ptrs[i] = &room->variables[i];
		jsl__pb__variable__init(room->ptrs[i]);
		room->ptrs[i]->name = text_fill(spec->env[i].name);
		room->ptrs[i]->value = text_fill(spec->env[i].value);
	}
	pb->env = room->ptrs;
	pb->n_env = spec->n_env;
	pb->plain_env = spec->plain_env;
	pb->network = texts_fill(room->network, spec->network, spec->n_network);
	pb->n_network = spec->n_network;
	pb->loopback = spec->loopback != 0;
	pb->server = spec->server != 0;
	services_fill(pb, room, spec);
}

static ProtobufCBinaryData *list_fill(ProtobufCBinaryData *room,
				      const struct jsl_bytes *list, size_t n)
{
	for (size_t i = 0; i < n; i++)
		room[i] = bytes_fill(list[i]);
	return room;
}

struct grading {
	ProtobufCBinaryData support[JSL_SPEC_FILES_MAX], checker[JSL_SPEC_FILES_MAX];
	char *collect[JSL_SPEC_COLLECT_MAX];
};

static void grading_fill(Jsl__Pb__Spec *pb, struct grading *room,
			 const struct jsl_spec *spec)
{
	pb->ignore_case = spec->ignore_case != 0;
	pb->support = list_fill(room->support, spec->support, spec->n_support);
	pb->n_support = spec->n_support;
	pb->junit = spec->junit != 0;
	pb->only_samples = spec->only_samples != 0;
	pb->checker = list_fill(room->checker, spec->checker, spec->n_checker);
	pb->n_checker = spec->n_checker;
	pb->expected = bytes_fill(spec->expected);
	pb->collect = texts_fill(room->collect, spec->collect, spec->n_collect);
	pb->n_collect = spec->n_collect;
	pb->owner = spec->owner;
	pb->share = spec->share;
	pb->collect_owner = spec->collect_owner;
}

struct application {
	char *jvm_options[JSL_SPEC_JVM_OPTIONS_MAX], *class_path[JSL_SPEC_CLASS_PATH_MAX];
};

static void application_fill(Jsl__Pb__Spec *pb, struct application *room,
			     const struct jsl_spec *spec)
{
	pb->application = spec->application != 0;
	pb->jvm_options =
		texts_fill(room->jvm_options, spec->jvm_options, spec->n_jvm_options);
	pb->n_jvm_options = spec->n_jvm_options;
	pb->native = spec->native != 0;
	pb->port = (uint32_t)spec->port;
	pb->main_jar = text_fill(spec->main_jar);
	pb->class_path =
		texts_fill(room->class_path, spec->class_path, spec->n_class_path);
	pb->n_class_path = spec->n_class_path;
	pb->archive_mb = spec->archive_mb;
	pb->lambda_layout = spec->lambda_layout != 0;
	pb->extract = spec->extract != 0;
	pb->no_class_archive = spec->no_class_archive != 0;
}

/* The fields that say how the compiled classes run. */
static void choices_fill(Jsl__Pb__Spec *pb, const struct jsl_spec *spec)
{
	pb->main = text_fill(spec->main);
	pb->compile_only = spec->compile_only != 0;
	pb->cut_error_output = spec->cut_error_output != 0;
	pb->assertions = spec->assertions != 0;
	pb->handler = text_fill(spec->handler);
	pb->find_handler = spec->find_handler != 0;
	pb->try_start = spec->try_start != 0;
	pb->compare = (uint32_t)spec->compare;
	pb->tolerance = spec->tolerance;
	pb->event = (uint32_t)spec->event;
	pb->function_name = text_fill(spec->function_name);
	pb->function_version = spec->function_version;
	pb->concurrency = spec->concurrency;
	pb->scheduled_ms = spec->scheduled_ms;
	pb->http_probe = spec->http_probe != 0;
	pb->health_path = text_fill(spec->health_path);
	pb->health_port = (uint32_t)spec->health_port;
	pb->loopback_clients = spec->loopback_clients != 0;
	pb->may_exit = spec->may_exit != 0;
	pb->shutdown_ms = (uint32_t)spec->shutdown_ms;
}

int jsl_spec_encode_sized(struct jsl_blob **ret_payload, const struct jsl_spec *given,
			  size_t size)
{
	ProtobufCBinaryData sources[JSL_SPEC_FILES_MAX], args[JSL_SPEC_ARGS_MAX];
	Jsl__Pb__Spec pb = JSL__PB__SPEC__INIT;
	struct jsl_spec own, *spec = &own;
	Jsl__Pb__Limits limits;
	struct files files;
	struct stored_files stored;
	struct world world;
	struct grading grading;
	struct application application;
	int r = jsl_sized_in(spec, given, size, jsl_spec);

	if (r == 0)
		r = jsl_spec__check(spec);
	if (r < 0)
		return r;
	limits_fill(&limits, &spec->limits);
	pb.sources = list_fill(sources, spec->sources, spec->n_sources);
	pb.n_sources = spec->n_sources;
	pb.args = list_fill(args, spec->args, spec->n_args);
	pb.n_args = spec->n_args;
	pb.input = bytes_fill(spec->input);
	pb.limits = &limits;
	if (spec->jdk != NULL)
		pb.jdk = (char *)spec->jdk;
	pb.stack_mb = spec->stack_mb;
	choices_fill(&pb, spec);
	files_fill(&pb, &files, spec);
	stored_files_fill(&pb, &stored, spec);
	world_fill(&pb, &world, spec);
	grading_fill(&pb, &grading, spec);
	application_fill(&pb, &application, spec);
	jsl_legacy_guard_spec(&pb);
	return jsl_wire__pack_blob(&pb.base, JSL_SPEC_BYTES_MAX, ret_payload);
}

/* Converts the list in its own memory, so @pb is void afterwards. */
static const struct jsl_bytes *list_take(ProtobufCBinaryData *pb, size_t n)
{
	static_assert(sizeof(struct jsl_bytes) == sizeof(*pb), "an item keeps its place");

	for (size_t i = 0; i < n; i++) {
		struct jsl_bytes item = bytes_read(pb[i]);

		memcpy(&pb[i], &item, sizeof(item));
	}
	return (const void *)pb;
}

/* Returns NULL when the arena is full. */
static struct jsl_file *files_read(struct jsl_wire__arena *a, const Jsl__Pb__Spec *pb)
{
	struct jsl_file *files = jsl_wire__arena_alloc(a, pb->n_files * sizeof(*files));

	for (size_t i = 0; files != NULL && i < pb->n_files; i++)
		files[i] = (struct jsl_file){pb->files[i]->name,
					     bytes_read(pb->files[i]->data)};
	return files;
}

/* Does nothing after an error in *@err. Returns NULL for an empty list. */
static const struct jsl_stored_file *stored_list_read(struct jsl_wire__arena *a,
						      Jsl__Pb__StoredFile *const *pb,
						      size_t n, int *err)
{
	struct jsl_stored_file *files;

	if (*err < 0 || n == 0)
		return NULL;
	files = jsl_wire__arena_alloc(a, n * sizeof(*files));
	if (files == NULL) {
		*err = JSL_E_LIMIT;
		return NULL;
	}
	for (size_t i = 0; i < n; i++) {
		if (pb[i]->sha256.len != JSL_SHA256_LEN) {
			*err = JSL_E_MALFORMED;
			return NULL;
		}
		files[i].name = pb[i]->name;
		memcpy(files[i].sha256, pb[i]->sha256.data, JSL_SHA256_LEN);
		files[i].size = pb[i]->size;
	}
	return files;
}

static const struct jsl_stored_file *stored_read(struct jsl_wire__arena *a,
						 Jsl__Pb__StoredFile *pb, int *err)
{
	return stored_list_read(a, &pb, pb != NULL, err);
}

static int stored_files_read(struct spec_box *box, const Jsl__Pb__Spec *pb)
{
	struct jsl_wire__arena *a = &box->arena;
	struct jsl_spec *spec = &box->spec;
	int err = 0;

	spec->archive = stored_read(a, pb->archive, &err);
	spec->jars = stored_list_read(a, pb->jars, pb->n_jars, &err);
	spec->n_jars = pb->n_jars;
	spec->stored_files =
		stored_list_read(a, pb->stored_files, pb->n_stored_files, &err);
	spec->n_stored_files = pb->n_stored_files;
	spec->input_file = stored_read(a, pb->input_file, &err);
	spec->expected_file = stored_read(a, pb->expected_file, &err);
	return err;
}

static int services_read(struct spec_box *box, const Jsl__Pb__Spec *pb)
{
	struct jsl_spec_service *services =
		jsl_wire__arena_alloc(&box->arena, pb->n_services * sizeof(*services));

	if (services == NULL)
		return JSL_E_LIMIT;
	for (size_t i = 0; i < pb->n_services; i++) {
		services[i].destination = pb->services[i]->destination;
		services[i].ticket = bytes_read(pb->services[i]->ticket);
	}
	box->spec.services = services;
	box->spec.n_services = pb->n_services;
	return 0;
}

static int world_read(struct spec_box *box, const Jsl__Pb__Spec *pb)
{
	struct jsl_variable *env =
		jsl_wire__arena_alloc(&box->arena, pb->n_env * sizeof(*env));
	struct jsl_spec *spec = &box->spec;

	if (env == NULL)
		return JSL_E_LIMIT;
	for (size_t i = 0; i < pb->n_env; i++)
		env[i] = (struct jsl_variable){pb->env[i]->name, pb->env[i]->value};
	spec->env = env;
	spec->n_env = pb->n_env;
	spec->plain_env = pb->plain_env;
	spec->network = (const char *const *)pb->network;
	spec->n_network = pb->n_network;
	spec->loopback = pb->loopback;
	spec->server = pb->server;
	return services_read(box, pb);
}

static void grading_read(Jsl__Pb__Spec *pb, struct jsl_spec *spec)
{
	spec->ignore_case = pb->ignore_case;
	spec->support = list_take(pb->support, pb->n_support);
	spec->n_support = pb->n_support;
	spec->junit = pb->junit;
	spec->only_samples = pb->only_samples;
	spec->checker = list_take(pb->checker, pb->n_checker);
	spec->n_checker = pb->n_checker;
	spec->expected = bytes_read(pb->expected);
	spec->collect = (const char *const *)pb->collect;
	spec->n_collect = pb->n_collect;
	spec->owner = pb->owner;
	spec->share = pb->share;
	spec->collect_owner = pb->collect_owner;
}

static void application_read(const Jsl__Pb__Spec *pb, struct jsl_spec *spec)
{
	spec->application = pb->application;
	spec->jvm_options = (const char *const *)pb->jvm_options;
	spec->n_jvm_options = pb->n_jvm_options;
	spec->native = pb->native;
	spec->port = pb->port;
	spec->main_jar = pb->main_jar;
	spec->class_path = (const char *const *)pb->class_path;
	spec->n_class_path = pb->n_class_path;
	spec->archive_mb = pb->archive_mb;
	spec->lambda_layout = pb->lambda_layout;
	spec->extract = pb->extract;
	spec->no_class_archive = pb->no_class_archive;
}

static void choices_read(const Jsl__Pb__Spec *pb, struct jsl_spec *spec)
{
	spec->main = pb->main;
	spec->compile_only = pb->compile_only;
	spec->cut_error_output = pb->cut_error_output;
	spec->assertions = pb->assertions;
	spec->handler = pb->handler;
	spec->find_handler = pb->find_handler;
	spec->try_start = pb->try_start;
	spec->compare = pb->compare;
	spec->tolerance = pb->tolerance;
	spec->event = pb->event;
	spec->function_name = pb->function_name;
	spec->function_version = pb->function_version;
	spec->concurrency = pb->concurrency;
	spec->scheduled_ms = pb->scheduled_ms;
	spec->http_probe = pb->http_probe;
	spec->health_path = pb->health_path;
	spec->health_port = pb->health_port;
	spec->loopback_clients = pb->loopback_clients;
	spec->may_exit = pb->may_exit;
	spec->shutdown_ms = pb->shutdown_ms;
}

static int spec_read(struct spec_box *box, Jsl__Pb__Spec *pb)
{
	int r;

	if (jsl_legacy_unguard_spec(pb) < 0)
		return JSL_E_MALFORMED;
	box->spec = (struct jsl_spec){
		.sources = list_take(pb->sources, pb->n_sources),
		.n_sources = pb->n_sources,
		.args = list_take(pb->args, pb->n_args),
		.n_args = pb->n_args,
		.input = bytes_read(pb->input),
		.limits = limits_read(pb->limits),
		.jdk = pb->jdk,
		.stack_mb = pb->stack_mb,
		.files = files_read(&box->arena, pb),
		.n_files = pb->n_files,
	};
	if (box->spec.files == NULL)
		return JSL_E_LIMIT;
	choices_read(pb, &box->spec);
	grading_read(pb, &box->spec);
	application_read(pb, &box->spec);
	r = stored_files_read(box, pb);
	if (r == 0 && !jsl_spec__has_code(&box->spec))
		r = JSL_E_MALFORMED;
	if (r == 0)
		r = world_read(box, pb);
	if (r == 0)
		r = jsl_spec__check(&box->spec);
	return r == -EINVAL ? JSL_E_MALFORMED : r;
}

int jsl_spec_decode(struct jsl_spec **ret_spec, const void *data, size_t len)
{
	jsl_autofree struct spec_box *box = NULL;
	size_t size = len + SPEC_SLACK;
	ProtobufCMessage *msg;
	int r;

	if (len > JSL_SPEC_BYTES_MAX)
		return JSL_E_LIMIT;
	if (jsl_wire__count(data, len, APPLICATION_FIELD) > 0)
		size += APPLICATION_SLACK;
	if (jsl_wire__count(data, len, SERVICES_FIELD) > 0)
		size += SERVICES_SLACK;
	box = malloc(sizeof(*box) + size);
	if (box == NULL)
		return -ENOMEM;
	jsl_wire__arena_init(&box->arena, box->mem, size);
	r = jsl_wire__unpack(&box->arena, &jsl__pb__spec__descriptor, data, len, &msg);
	if (r < 0)
		return r;
	r = spec_read(box, (Jsl__Pb__Spec *)msg);
	if (r < 0)
		return r;
	*ret_spec = &jsl_steal(&box)->spec;
	return 0;
}

void jsl_spec_free(struct jsl_spec *spec)
{
	free(spec);
}

/* The memory for a decoded result, beside its bytes. */
#define RESULT_SLACK ((64u << 10) + JSL_RESULT_TURNS_MAX * sizeof(uint32_t))
#define TEST_SLACK   288 /* more for each test */
#define TESTS_FIELD  40	 /* of Result */

struct result_box {
	struct jsl_result result; /* must be first: jsl_result_free() frees the whole */
	struct jsl_difference difference;
	struct jsl_wire__arena arena;
	max_align_t mem[];
};

static Jsl__Pb__Excerpt *excerpt_fill(Jsl__Pb__Excerpt *pb, const struct jsl_excerpt *e)
{
	jsl__pb__excerpt__init(pb);
	pb->line = e->line;
	pb->column = e->column;
	pb->ended = e->ended;
	pb->text = bytes_fill(e->text);
	return pb;
}

static struct jsl_excerpt excerpt_read(const Jsl__Pb__Excerpt *pb)
{
	return (struct jsl_excerpt){pb->line, pb->column, pb->ended,
				    bytes_read(pb->text)};
}

static void diagnostic_fill(Jsl__Pb__Diagnostic *pb, const struct jsl_diagnostic *d)
{
	jsl__pb__diagnostic__init(pb);
	pb->line = d->line;
	pb->column = d->column;
	pb->warning = d->warning;
	pb->file = text_fill(d->file);
	pb->message = text_fill(d->message);
}

static void diagnostic_read(const Jsl__Pb__Diagnostic *pb, struct jsl_diagnostic *d)
{
	*d = (struct jsl_diagnostic){
		.line = pb->line,
		.column = pb->column,
		.warning = pb->warning,
		.file = pb->file,
		.message = pb->message,
	};
}

/* Returns the memory of the list in @pb (given), or NULL without memory. */
static void *tests_fill(Jsl__Pb__Result *pb, const struct jsl_result *r)
{
	Jsl__Pb__Test *tests = malloc(r->n_tests * (sizeof(*tests) + sizeof(*pb->tests)));

	if (tests == NULL)
		return NULL;
	pb->tests = (void *)&tests[r->n_tests];
	pb->n_tests = r->n_tests;
	for (size_t i = 0; i < r->n_tests; i++) {
		pb->tests[i] = &tests[i];
		jsl__pb__test__init(&tests[i]);
		tests[i].name = text_fill(r->tests[i].name);
		tests[i].class_name = text_fill(r->tests[i].class_name);
		tests[i].message = text_fill(r->tests[i].message);
		tests[i].run_us = r->tests[i].run_us;
		tests[i].outcome = r->tests[i].outcome;
		tests[i].sample = r->tests[i].sample;
	}
	return tests;
}

static int tests_read(struct result_box *box, const Jsl__Pb__Result *pb)
{
	struct jsl_test *tests =
		jsl_wire__arena_alloc(&box->arena, pb->n_tests * sizeof(*tests));

	if (tests == NULL || pb->n_tests > JSL_RESULT_TESTS_MAX)
		return JSL_E_LIMIT;
	for (size_t i = 0; i < pb->n_tests; i++) {
		const Jsl__Pb__Test *t = pb->tests[i];

		if (t->outcome > JSL_TEST_SKIPPED)
			return JSL_E_MALFORMED;
		tests[i] = (struct jsl_test){
			.name = t->name,
			.class_name = t->class_name,
			.message = t->message,
			.run_us = t->run_us,
			.outcome = t->outcome,
			.sample = t->sample,
		};
	}
	box->result.tests = tests;
	box->result.n_tests = pb->n_tests;
	return 0;
}

struct outputs {
	Jsl__Pb__OutputFile each[JSL_SPEC_COLLECT_MAX], *list[JSL_SPEC_COLLECT_MAX];
};

static void outputs_fill(Jsl__Pb__Result *pb, struct outputs *room,
			 const struct jsl_result *r)
{
	for (size_t i = 0; i < r->n_outputs; i++) {
		const struct jsl_output_file *f = &r->outputs[i];
		Jsl__Pb__OutputFile *to = room->list[i] = &room->each[i];

		jsl__pb__output_file__init(to);
		to->name = text_fill(f->name);
		to->size = f->size;
		to->error = text_fill(f->error);
		if (jsl_output_is_stored(f))
			to->sha256 =
				bytes_fill((struct jsl_bytes){f->sha256, JSL_SHA256_LEN});
	}
	pb->outputs = room->list;
	pb->n_outputs = r->n_outputs;
}

static int outputs_read(struct result_box *box, const Jsl__Pb__Result *pb)
{
	struct jsl_output_file *all;

	if (pb->n_outputs > JSL_SPEC_COLLECT_MAX)
		return JSL_E_LIMIT;
	all = jsl_wire__arena_alloc(&box->arena, pb->n_outputs * sizeof(*all));
	if (all == NULL)
		return JSL_E_LIMIT;
	for (size_t i = 0; i < pb->n_outputs; i++) {
		const Jsl__Pb__OutputFile *f = pb->outputs[i];

		all[i] = (struct jsl_output_file){
			.name = f->name, .size = f->size, .error = f->error};
		if (f->sha256.len != (jsl_output_is_stored(&all[i]) ? JSL_SHA256_LEN : 0))
			return JSL_E_MALFORMED;
		if (f->sha256.len > 0)
			memcpy(all[i].sha256, f->sha256.data, JSL_SHA256_LEN);
	}
	box->result.outputs = all;
	box->result.n_outputs = pb->n_outputs;
	return 0;
}

static void result_fill(Jsl__Pb__Result *pb, const struct jsl_result *r)
{
	jsl__pb__result__init(pb);
	pb->status = r->status;
	pb->entry = r->entry;
	pb->message = text_fill(r->message);
	pb->detail = text_fill(r->detail);
	pb->has_returned = r->has_returned;
	pb->returned = bytes_fill(r->returned);
	pb->output = bytes_fill(r->output);
	pb->error_output = bytes_fill(r->error_output);
	pb->truncated = r->truncated;
	pb->exit_code = r->exit_code;
	pb->signal = r->signal;
	pb->compile_us = r->compile_us;
#define FILL(member, ...) pb->member = r->member;
	JSL_RUN_NUMBERS(FILL)
#undef FILL
	pb->isolation = (char **)r->isolation;
	pb->n_isolation = r->n_isolation;
	pb->denied = (char **)r->denied;
	pb->n_denied = r->n_denied;
	pb->turns = (uint32_t *)r->turns;
	pb->n_turns = r->n_turns;
	pb->run_threw = r->run_threw != 0;
	pb->thread_exception = text_fill(r->thread_exception);
	pb->handler = text_fill(r->handler);
	pb->http_status = r->http_status;
	pb->verdict = (uint32_t)r->verdict;
	pb->compared = r->compared != 0;
	pb->wrong_line = r->wrong_line;
	pb->tests_found = r->tests_found;
	pb->tests_passed = r->tests_passed;
	pb->assertion_failed = r->assertion_failed != 0;
}

int jsl_result_encode_sized(struct jsl_blob **ret_payload, const struct jsl_result *given,
			    size_t size)
{
	Jsl__Pb__Diagnostic diags[JSL_RESULT_DIAGS_MAX];
	Jsl__Pb__Diagnostic *ptrs[JSL_RESULT_DIAGS_MAX];
	Jsl__Pb__Excerpt actual, expected;
	struct jsl_result own, *result = &own;
	jsl_autofree void *tests = NULL;
	struct outputs outputs;
	Jsl__Pb__Result pb;
	int r = jsl_sized_in(result, given, size, jsl_result);

	if (r < 0)
		return r;
	if (result->n_diagnostics > JSL_RESULT_DIAGS_MAX ||
	    result->n_outputs > JSL_SPEC_COLLECT_MAX ||
	    result->n_isolation > JSL_RESULT_NAMES_MAX ||
	    result->n_denied > JSL_RESULT_NAMES_MAX ||
	    result->n_turns > JSL_RESULT_TURNS_MAX ||
	    result->n_tests > JSL_RESULT_TESTS_MAX)
		return JSL_E_LIMIT;
	result_fill(&pb, result);
	if (result->n_tests > 0) {
		tests = tests_fill(&pb, result);
		if (tests == NULL)
			return -ENOMEM;
	}
	outputs_fill(&pb, &outputs, result);
	for (size_t i = 0; i < result->n_diagnostics; i++) {
		ptrs[i] = &diags[i];
		diagnostic_fill(ptrs[i], &result->diagnostics[i]);
	}
	pb.diagnostics = ptrs;
	pb.n_diagnostics = result->n_diagnostics;
	if (result->difference != NULL) {
		pb.actual = excerpt_fill(&actual, &result->difference->actual);
		pb.expected = excerpt_fill(&expected, &result->difference->expected);
	}
	return jsl_wire__pack_blob(&pb.base, JSL_RESULT_BYTES_MAX, ret_payload);
}

static int result_check(const Jsl__Pb__Result *pb)
{
	if (pb->status < JSL_STATUS_OK || pb->status > JSL_STATUS_CHECKER_ERROR ||
	    pb->entry > JSL_ENTRY_RUN_VOID || pb->verdict > JSL_VERDICT_REJECTED ||
	    (pb->actual == NULL) != (pb->expected == NULL))
		return JSL_E_MALFORMED;
	if (pb->n_diagnostics > JSL_RESULT_DIAGS_MAX ||
	    pb->n_isolation > JSL_RESULT_NAMES_MAX ||
	    pb->n_denied > JSL_RESULT_NAMES_MAX || pb->n_turns > JSL_RESULT_TURNS_MAX)
		return JSL_E_LIMIT;
	return 0;
}

static void result_read(const Jsl__Pb__Result *pb, struct jsl_result *r)
{
	*r = (struct jsl_result){
		.status = pb->status,
		.entry = pb->entry,
		.message = pb->message,
		.detail = pb->detail,
		.has_returned = pb->has_returned,
		.returned = bytes_read(pb->returned),
		.output = bytes_read(pb->output),
		.error_output = bytes_read(pb->error_output),
		.truncated = pb->truncated,
		.exit_code = pb->exit_code,
		.signal = pb->signal,
		.compile_us = pb->compile_us,
		.isolation = (const char *const *)pb->isolation,
		.n_isolation = pb->n_isolation,
		.denied = (const char *const *)pb->denied,
		.n_denied = pb->n_denied,
		.turns = pb->turns,
		.n_turns = pb->n_turns,
		.run_threw = pb->run_threw,
		.thread_exception = pb->thread_exception,
		.handler = pb->handler,
		.http_status = pb->http_status,
		.verdict = pb->verdict,
		.compared = pb->compared,
		.wrong_line = pb->wrong_line,
		.tests_found = pb->tests_found,
		.tests_passed = pb->tests_passed,
		.assertion_failed = pb->assertion_failed,
	};
#define READ(member, ...) r->member = pb->member;
	JSL_RUN_NUMBERS(READ)
#undef READ
}

static int result_box_read(struct result_box *box, const Jsl__Pb__Result *pb)
{
	struct jsl_diagnostic *diags;
	int r = result_check(pb);

	if (r < 0)
		return r;
	diags = jsl_wire__arena_alloc(&box->arena, pb->n_diagnostics * sizeof(*diags));
	if (diags == NULL)
		return JSL_E_LIMIT;
	for (size_t i = 0; i < pb->n_diagnostics; i++)
		diagnostic_read(pb->diagnostics[i], &diags[i]);
	result_read(pb, &box->result);
	box->result.diagnostics = diags;
	box->result.n_diagnostics = pb->n_diagnostics;
	if (pb->actual != NULL) {
		box->difference.actual = excerpt_read(pb->actual);
		box->difference.expected = excerpt_read(pb->expected);
		box->result.difference = &box->difference;
	}
	return tests_read(box, pb);
}

int jsl_result_decode(struct jsl_result **ret_result, const void *data, size_t len)
{
	jsl_autofree struct result_box *box = NULL;
	ProtobufCMessage *msg;
	size_t tests, size;
	int r;

	if (len > JSL_RESULT_BYTES_MAX)
		return JSL_E_LIMIT;
	tests = jsl_wire__count(data, len, TESTS_FIELD);
	if (tests > JSL_RESULT_TESTS_MAX)
		return JSL_E_LIMIT;
	size = len + RESULT_SLACK + tests * TEST_SLACK;
	box = malloc(sizeof(*box) + size);
	if (box == NULL)
		return -ENOMEM;
	jsl_wire__arena_init(&box->arena, box->mem, size);
	r = jsl_wire__unpack(&box->arena, &jsl__pb__result__descriptor, data, len, &msg);
	if (r < 0)
		return r;
	r = result_box_read(box, (const Jsl__Pb__Result *)msg);
	if (r == 0)
		r = outputs_read(box, (const Jsl__Pb__Result *)msg);
	if (r < 0)
		return r;
	*ret_result = &jsl_steal(&box)->result;
	return 0;
}

void jsl_result_free(struct jsl_result *result)
{
	free(result);
}

/* SPDX-License-Identifier: BSD-2-Clause */
/* The payload of a run; see payload.h. */

#include <assert.h>
#include <errno.h>
#include <string.h>

#include <jsl/err.h>

#include "app/store/model/features.h"
#include "app/store/model/fields.h"
#include "app/store/model/limits.h"
#include "app/store/model/references.h"
#include "app/store/model/settings.h"
#include "app/store/state/payload.h"
#include "app/store/state/services.h"
#include "base/rule.h"
#include "spec/jar_pack.h"
#include "spec/spec.h"

/* Generous, because they only delay the rescue of a run that hangs. */
#define FETCH_MS	   120000
#define FETCH_BYTES_PER_MS 1000

static_assert((int)STORE__COMPARE__WORDS == (int)JSL_COMPARE_WORDS &&
		      (int)STORE__EVENT__EVENT_HTTP_2 == (int)JSL_EVENT_HTTP_2_0,
	      "a spec takes the numbers of a request");

void jsl_plan_init_in(struct jsl_plan *p, const struct jsl_state *st,
		      const Store__Request *own, const struct jsl_state_version *v)
{
	jsl_plan_init(p, own, v != NULL ? v->request : NULL);
	p->state = st;
	if (v == NULL)
		return;
	p->name = v->meta->name;
	p->version = v->meta->version;
	p->format = v->meta->format;
}

void jsl_plan_collect(struct jsl_plan *p, const Store__Job *job)
{
	p->collect = job->collects ? p->request.collect : NULL;
	p->collect_owner = jsl_collected_account(job);
}

/* ---- the spec ---- */

/* A spec with its lists. It points into itself and into a plan. */
struct draft {
	struct jsl_spec spec;
	const struct jsl_plan *plan;
	struct jsl_bytes sources[JSL_SPEC_FILES_MAX], args[JSL_SPEC_ARGS_MAX];
	struct jsl_bytes support[JSL_SPEC_FILES_MAX], checker[JSL_SPEC_FILES_MAX];
	struct jsl_file files[JSL_SPEC_FILES_MAX];
	struct jsl_stored_file jars[JSL_SPEC_FILES_MAX], stored_files[JSL_SPEC_FILES_MAX];
	struct jsl_stored_file archive, input_file, expected_file;
	struct jsl_variable env[JSL_SPEC_VARIABLES_MAX];
	struct jsl_services_draft services;
	bool lacks_file;
};

static struct jsl_bytes bytes_of(ProtobufCBinaryData b)
{
	return (struct jsl_bytes){b.data, b.len};
}

/* Fills and returns @to. The job, its function or the call holds the file (S26). */
static const struct jsl_stored_file *name_file(struct draft *d, const char *name,
					       ProtobufCBinaryData sha256,
					       struct jsl_stored_file *to)
{
	const struct jsl_state_file *file = jsl_state_file(d->plan->state, sha256.data);

	d->lacks_file |= file == NULL;
	to->name = name;
	memcpy(to->sha256, sha256.data, sizeof(to->sha256));
	to->size = file != NULL ? file->size : 0;
	return to;
}

/* Fills @to with the texts of @sources, which may be NULL. Returns their number. */
static size_t take_texts(struct jsl_bytes *to, const Store__Files *sources)
{
	size_t n = sources != NULL ? sources->n_of : 0;

	for (size_t i = 0; i < n; i++)
		to[i] = bytes_of(sources->of[i]->text);
	return n;
}

static void add_code(struct draft *d, const Store__Request *r)
{
	struct jsl_spec *spec = &d->spec;

	spec->sources = d->sources;
	spec->n_sources = take_texts(d->sources, r->sources);
	spec->support = d->support;
	spec->n_support = take_texts(d->support, r->support);
	spec->jars = d->jars;
	if (r->has_archive)
		spec->archive = name_file(d, NULL, r->archive, &d->archive);
	for (size_t i = 0; r->jars != NULL && i < r->jars->n_of; i++)
		name_file(d, r->jars->of[i]->name, r->jars->of[i]->file,
			  &d->jars[spec->n_jars++]);
}

static void add_files(struct draft *d, const Store__Files *files)
{
	struct jsl_spec *spec = &d->spec;

	spec->files = d->files;
	spec->stored_files = d->stored_files;
	for (size_t i = 0; files != NULL && i < files->n_of; i++) {
		const Store__File *f = files->of[i];

		if (f->has_file)
			name_file(d, f->name, f->file,
				  &d->stored_files[spec->n_stored_files++]);
		else
			d->files[spec->n_files++] =
				(struct jsl_file){f->name, bytes_of(f->text)};
	}
}

static void add_input(struct draft *d, ProtobufCBinaryData text, ProtobufCBinaryData file)
{
	d->spec.input = bytes_of(text);
	if (file.len > 0)
		d->spec.input_file = name_file(d, NULL, file, &d->input_file);
}

static void add_case(struct draft *d, const Store__Request *r, const Store__Case *c)
{
	const Store__Args *args = c->args != NULL ? c->args : r->args;
	struct jsl_spec *spec = &d->spec;

	spec->args = d->args;
	for (size_t i = 0; args != NULL && i < args->n_of; i++)
		d->args[spec->n_args++] = bytes_of(args->of[i]);
	add_files(d, c->files != NULL ? c->files : r->files);
	if (c->has_input || c->has_input_file)
		add_input(d, c->input, c->input_file);
	else
		add_input(d, r->input, r->input_file);
	if (!c->has_expected_file)
		return;
	spec->expected_file = name_file(d, NULL, c->expected_file, &d->expected_file);
	spec->compare = r->compare;
	spec->tolerance = r->tolerance;
	spec->ignore_case = r->ignore_case;
}

static uint32_t concurrency_of(const Store__Request *r)
{
	Store__Endpoint effective = STORE__ENDPOINT__INIT;

	jsl_fields_fill_endpoint(&effective, r, false);
	return effective.concurrency;
}

/* A program gets none of these fields, so that a worker of 0.2 can run it. */
static void add_handler(struct jsl_spec *spec, const struct jsl_plan *p)
{
	if (!jsl_plan_has_instances(&p->request))
		return;
	spec->handler = p->request.handler;
	spec->server = p->request.server && spec->compile_only == 0;
	spec->event = p->request.event;
	spec->function_name = p->name;
	spec->function_version = p->version;
	spec->scheduled_ms = p->scheduled_ms;
	if (spec->try_start != 0)
		spec->concurrency = concurrency_of(&p->request);
}

static bool only_compiles(enum jsl_plan_mode mode)
{
	return mode == JSL_PLAN_COMPILE_ONLY || mode == JSL_PLAN_FIND_HANDLER;
}

enum jsl_plan_mode jsl_plan_job_mode(const struct jsl_plan *p)
{
	return jsl_plan_has_nothing_to_try(p) ? JSL_PLAN_COMPILE_ONLY
					      : JSL_PLAN_CUT_ERRORS;
}

/* A call has no cases, so it only runs the program. A try that only compiles must not get
 * the diagnostics of the checker. */
static bool uses_checker(const Store__Request *r, enum jsl_plan_mode mode)
{
	return jsl_plan_has_checker(r) &&
	       (only_compiles(mode) ? !r->is_try : r->cases != NULL);
}

static void add_checker(struct draft *d, const Store__Files *checker,
			const Store__Case *c)
{
	d->spec.checker = d->checker;
	d->spec.n_checker = take_texts(d->checker, checker);
	if (c != NULL)
		d->spec.expected = bytes_of(c->expected);
}

bool jsl_plan_is_plain(const Store__Request *r, const char *name)
{
	for (size_t i = 0; r->plain_env != NULL && i < r->plain_env->n_of; i++)
		if (strcmp(r->plain_env->of[i], name) == 0)
			return true;
	return false;
}

static void add_grants(struct draft *d, const struct jsl_plan *p)
{
	d->spec.env = d->env;
	d->spec.n_env = p->n_env;
	for (size_t i = 0; i < p->n_env; i++) {
		d->env[i] = (struct jsl_variable){p->env[i]->name, p->env[i]->value};
		if (jsl_plan_is_plain(&p->request, p->env[i]->name))
			d->spec.plain_env |= UINT64_C(1) << i;
	}
	if (p->services != NULL)
		jsl_services_add(&d->spec, &d->services, p);
	if (p->network == NULL)
		return;
	d->spec.network = (const char *const *)p->network->of;
	d->spec.n_network = p->network->n_of;
}

/* W13: a version of 0.3 keeps the port test. */
static void add_life_cycle(struct jsl_spec *spec, const struct jsl_plan *p)
{
	const Store__Request *r = &p->request;

	if (r->has_shutdown_ms)
		spec->shutdown_ms = r->shutdown_ms;
	if (!r->server)
		return;
	spec->loopback_clients = r->loopback_clients || p->is_owners_job;
	spec->may_exit = p->has_own_args;
	spec->health_port = r->health_port;
	if (r->health_path == NULL)
		spec->http_probe = p->format >= JSL_STORE_FORMAT_0_4;
	else if (jsl_plan_has_health_path(r))
		spec->health_path = r->health_path;
}

static void add_application(struct jsl_spec *spec, const struct jsl_plan *p,
			    const Store__Limits *limits)
{
	const Store__Request *r = &p->request;

	if (!p->application)
		return;
	spec->application = true;
	spec->lambda_layout = p->format >= JSL_STORE_FORMAT_0_4;
	spec->archive_mb = limits->archive_mb;
	spec->native = r->native;
	spec->port = r->port;
	spec->main_jar = r->main_jar;
	spec->extract = r->extract;
	spec->no_class_archive = r->has_class_archive && !r->class_archive;
	if (r->jvm_options != NULL) {
		spec->jvm_options = (const char *const *)r->jvm_options->of;
		spec->n_jvm_options = r->jvm_options->n_of;
	}
	if (r->class_path != NULL) {
		spec->class_path = (const char *const *)r->class_path->of;
		spec->n_class_path = r->class_path->n_of;
	}
}

static void add_accounts(struct jsl_spec *spec, const struct jsl_plan *p)
{
	spec->owner = p->owner;
	spec->share = p->share;
	/* The runner also charges the file watchers of an application to this owner. */
	if (p->collect != NULL || p->application)
		spec->collect_owner = p->collect_owner;
}

static void add_collect(struct jsl_spec *spec, const struct jsl_plan *p)
{
	if (p->collect == NULL)
		return;
	spec->collect = (const char *const *)p->collect->of;
	spec->n_collect = p->collect->n_of;
}

int jsl_plan_payload(const struct jsl_plan *p, const Store__Case *c,
		     const Store__Limits *limits, enum jsl_plan_mode mode,
		     struct jsl_blob **ret_payload)
{
	static const Store__Case plain = STORE__CASE__INIT;
	const Store__Request *r = &p->request;
	struct draft d; /* its lists are too large to be zeroed for each run */

	if (!jsl_plan_is_bounded(p))
		return JSL_E_LIMIT;
	d.plan = p;
	d.lacks_file = false;
	d.spec = (struct jsl_spec){
		.limits = jsl_limits_for_runner(limits),
		.jdk = r->jdk,
		.stack_mb = limits->stack_mb,
		.main = r->main,
		.assertions = r->assertions,
		.junit = r->junit,
		.only_samples = r->junit && r->is_try,
		.loopback = r->loopback && !only_compiles(mode),
		.compile_only = only_compiles(mode),
		.find_handler =
			mode == JSL_PLAN_FIND_HANDLER && !r->server && !r->background,
		.try_start = mode == JSL_PLAN_TRY_HANDLER,
		.cut_error_output =
			mode == JSL_PLAN_CUT_ERRORS || mode == JSL_PLAN_TRY_HANDLER,
	};
	add_code(&d, r);
	add_case(&d, r, c != NULL ? c : &plain);
	add_handler(&d.spec, p);
	add_application(&d.spec, p, limits);
	add_accounts(&d.spec, p);
	add_collect(&d.spec, p);
	if (uses_checker(r, mode))
		add_checker(&d, r->checker, c);
	if (!only_compiles(mode)) {
		add_grants(&d, p);
		add_life_cycle(&d.spec, p);
	}
	return d.lacks_file ? -ENOENT : jsl_spec_encode(ret_payload, &d.spec);
}

uint64_t jsl_plan_jar_needs(const Store__Request *r)
{
	for (size_t i = 0; r->jars != NULL && i < r->jars->n_of; i++) {
		const char *name = r->jars->of[i]->name;

		if (name != NULL && strcmp(name, JSL_JAR_PACK_NAME) == 0)
			return JSL_FEATURE_PRODUCTS;
	}
	return 0;
}

uint64_t jsl_plan_needs(const struct jsl_plan *p, const Store__Limits *limits,
			enum jsl_plan_mode mode)
{
	uint64_t needs = jsl_references_exist(&p->request) ? JSL_FEATURE_FILES : 0;

	needs |= jsl_plan_jar_needs(&p->request);
	if (p->request.handler != NULL || mode == JSL_PLAN_FIND_HANDLER)
		needs |= JSL_FEATURE_HANDLERS;
	if ((p->n_env > 0 || p->network != NULL || p->request.server) &&
	    !only_compiles(mode))
		needs |= JSL_FEATURE_WORLD;
	if (!only_compiles(mode))
		needs |= jsl_fields_features(&p->request) |
			 jsl_plan_network_needs(p->network) |
			 jsl_settings_variables_need(p->env, p->n_env);
	if (p->application)
		needs |= jsl_plan_application_needs(&p->request, limits);
	if (p->request.ignore_case || p->request.junit ||
	    jsl_plan_has_support(&p->request) || p->collect != NULL ||
	    uses_checker(&p->request, mode))
		needs |= JSL_FEATURE_GRADING;
	if (p->request.junit && p->request.is_try)
		needs |= JSL_FEATURE_SAMPLES;
	return JSL_RULE(W10_NEEDS) ? needs : 0;
}

static uint64_t fetch_ms(const struct jsl_plan *p, const Store__Case *c)
{
	Store__Cases one = {.n_of = c != NULL, .of = (Store__Case **)&c};
	Store__Request run = p->request;

	run.cases = &one;
	if (c != NULL && c->files != NULL)
		run.files = NULL;
	if (!jsl_references_exist(&run))
		return 0;
	return FETCH_MS + jsl_state_sum_file_sizes(p->state, &run) / FETCH_BYTES_PER_MS;
}

uint64_t jsl_plan_extra_ms(const struct jsl_plan *p, const Store__Case *c)
{
	uint64_t ms = fetch_ms(p, c);

	if (jsl_plan_has_checker(&p->request))
		ms += JSL_SPEC__CHECKER_COMPILE_MS_MAX + JSL_SPEC__CHECKER_RUN_MS_MAX;
	return ms;
}

/* SPDX-License-Identifier: BSD-2-Clause */
/* What a request means; see plan.h. */

#include <assert.h>
#include <errno.h>
#include <string.h>

#include <jsl/err.h>

#include "app/store/model/features.h"
#include "app/store/model/limits.h"
#include "app/store/model/plan.h"
#include "app/store/model/references.h"
#include "app/store/model/settings.h"
#include "app/store/state/collected.h"
#include "app/store/state/schedule.h"
#include "base/rule.h"
#include "base/spec.h"

/* Generous, because they only delay the rescue of a run that hangs. */
#define FETCH_MS	   120000
#define FETCH_BYTES_PER_MS 1000

/* clang-format off */
#define POINTERS(X)                                                            \
	X(main) X(support) X(jars) X(args) X(files) X(cases) X(checker) X(jdk) \
	X(label) X(collect) X(network)
#define VALUES(X) \
	X(assertions) X(junit) X(loopback) X(stop) X(priority) X(delay_ms) X(keep_ms)
/* clang-format on */
#define COMPARISON_VALUES(X) X(compare) X(tolerance) X(ignore_case)
#define HANDLER_VALUES(X) \
	X(event)          \
	X(concurrency) X(max_instances) X(min_instances) X(idle_ms) X(start_ms) X(repeat)

static_assert((int)STORE__COMPARE__WORDS == (int)JSL_COMPARE_WORDS &&
		      (int)STORE__EVENT__EVENT_HTTP_2 == (int)JSL_EVENT_HTTP_2_0,
	      "a spec takes the numbers of a request");

#define TAKE_POINTER(field)   \
	if (r->field == NULL) \
		r->field = function->field;
#define TAKE_VALUE(field)                             \
	if (!r->has_##field && function->has_##field) \
		JSL_STORE_SET(r, field, function->field);

/* Only words can be numbers, so a tolerance without a way to compare selects them. */
static void imply_words(Store__Request *r)
{
	if (!r->has_compare && r->tolerance > 0)
		JSL_STORE_SET(r, compare, STORE__COMPARE__WORDS);
}

static void take_code(Store__Request *r, const Store__Request *own,
		      const Store__Request *function)
{
	if (!jsl_plan_has_code(own)) {
		TAKE_POINTER(sources)
		TAKE_VALUE(archive)
	}
	if (!jsl_plan_has_code(own) && own->main == NULL && !jsl_plan_takes_calls(own)) {
		TAKE_POINTER(handler)
		TAKE_VALUE(server)
	}
	if (r->handler != NULL)
		r->main = own->main;
	if (!jsl_plan_takes_calls(r))
		return;
	HANDLER_VALUES(TAKE_VALUE)
}

void jsl_plan_init(struct jsl_plan *p, const Store__Request *own,
		   const Store__Request *function)
{
	Store__Request *r = &p->request;

	*p = (struct jsl_plan){.request = *own};
	imply_words(r);
	p->function_limits = function != NULL ? function->limits : NULL;
	if (function == NULL)
		return;
	POINTERS(TAKE_POINTER)
	VALUES(TAKE_VALUE)
	if (!jsl_plan_has_checker(own)) {
		COMPARISON_VALUES(TAKE_VALUE)
	}
	if (r->cases == NULL) {
		TAKE_VALUE(retries)
	}
	if (!own->has_input && !own->has_input_file) {
		TAKE_VALUE(input)
		TAKE_VALUE(input_file)
	}
	take_code(r, own, function);
	imply_words(r);
}

void jsl_plan_init_in(struct jsl_plan *p, const struct jsl_state *st,
		      const Store__Request *own, const struct jsl_state_version *v)
{
	jsl_plan_init(p, own, v != NULL ? v->request : NULL);
	p->state = st;
	if (v == NULL)
		return;
	p->name = v->meta->name;
	p->version = v->meta->version;
}

void jsl_plan_collect(struct jsl_plan *p, const Store__Job *job)
{
	p->collect = job->collects ? p->request.collect : NULL;
	p->collect_owner = jsl_collected_account(job);
}

static bool is_short(const char *text)
{
	return text == NULL || strlen(text) <= JSL_STORE_TEXT_MAX;
}

static bool are_few(const Store__Args *args)
{
	return args == NULL || args->n_of <= JSL_SPEC_ARGS_MAX;
}

static bool are_few_files(const Store__Files *files)
{
	return files == NULL || files->n_of <= JSL_SPEC_FILES_MAX;
}

static bool has_sound_function_fields(const Store__Request *r)
{
	if (r->handler != NULL &&
	    (r->handler[0] == '\0' || !is_short(r->handler) || r->server))
		return false;
	if (r->network != NULL && r->network->n_of > JSL_SPEC_DESTINATIONS_MAX)
		return false;
	if (!jsl_schedule_is_text(r->schedule))
		return false;
	return r->concurrency > 0 && r->concurrency <= JSL_STORE_CONCURRENCY_MAX &&
	       r->max_instances > 0 && r->max_instances <= JSL_STORE_INSTANCES_MAX &&
	       r->start_ms > 0 && r->start_ms <= JSL_STORE_START_MS_MAX &&
	       r->idle_ms > 0 && (unsigned)r->access <= STORE__ACCESS__ACCESS_PUBLIC &&
	       (unsigned)r->event <= STORE__EVENT__EVENT_HTTP_2;
}

bool jsl_plan_is_bounded(const struct jsl_plan *p)
{
	const Store__Request *r = &p->request;
	const Store__Case *c;

	if (r->cases != NULL &&
	    (r->cases->n_of == 0 || r->cases->n_of > JSL_STORE_CASES_MAX))
		return false;
	if (r->collect != NULL && r->collect->n_of > JSL_SPEC_COLLECT_MAX)
		return false;
	for (size_t i = 0; (c = jsl_plan_case(p, i)) != NULL; i++)
		if (!is_short(c->name) || !are_few(c->args) || !are_few_files(c->files))
			return false;
	return are_few_files(r->sources) && are_few_files(r->support) &&
	       are_few_files(r->checker) && are_few_files(r->jars) &&
	       are_few_files(r->files) && jsl_references_are_sound(r) &&
	       are_few(r->args) && is_short(r->label) && has_sound_function_fields(r) &&
	       r->retries <= JSL_STORE_RETRIES_MAX &&
	       r->priority <= JSL_STORE_PRIORITY_MAX;
}

Store__Limits jsl_plan_limits(const struct jsl_plan *p, const Store__Limits *ceiling,
			      const Store__Limits *api_key)
{
	return jsl_limits_resolve(p->request.limits, p->function_limits, ceiling,
				  api_key);
}

Store__Limits jsl_plan_case_limits(const struct jsl_plan *p, const Store__Case *c,
				   const Store__Limits *ceiling,
				   const Store__Limits *api_key)
{
	Store__Limits of_job = jsl_plan_limits(p, ceiling, api_key);

	return jsl_limits_resolve(c->limits, &of_job, ceiling, api_key);
}

const Store__Case *jsl_plan_case(const struct jsl_plan *p, size_t index)
{
	const Store__Cases *cases = p->request.cases;

	return cases != NULL && index < cases->n_of ? cases->of[index] : NULL;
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

/* A program gets none of these fields, so that a worker of 0.2 can run it. */
static void add_handler(struct jsl_spec *spec, const struct jsl_plan *p)
{
	if (!jsl_plan_takes_calls(&p->request))
		return;
	spec->handler = p->request.handler;
	spec->server = p->request.server && spec->compile_only == 0;
	spec->event = p->request.event;
	spec->function_name = p->name;
	spec->function_version = p->version;
}

static bool only_compiles(enum jsl_plan_mode mode)
{
	return mode == JSL_PLAN_COMPILE_ONLY || mode == JSL_PLAN_FIND_HANDLER;
}

/* A call has no cases, so it only runs the program. */
static bool uses_checker(const Store__Request *r, enum jsl_plan_mode mode)
{
	return jsl_plan_has_checker(r) && (r->cases != NULL || only_compiles(mode));
}

static void add_checker(struct draft *d, const Store__Files *checker,
			const Store__Case *c)
{
	d->spec.checker = d->checker;
	d->spec.n_checker = take_texts(d->checker, checker);
	if (c != NULL)
		d->spec.expected = bytes_of(c->expected);
}

static void add_grants(struct draft *d, const struct jsl_plan *p)
{
	d->spec.env = d->env;
	d->spec.n_env = p->n_env;
	for (size_t i = 0; i < p->n_env; i++)
		d->env[i] = (struct jsl_variable){p->env[i]->name, p->env[i]->value};
	if (p->network == NULL)
		return;
	d->spec.network = (const char *const *)p->network->of;
	d->spec.n_network = p->network->n_of;
}

static void add_collect(struct jsl_spec *spec, const struct jsl_plan *p)
{
	if (p->collect == NULL)
		return;
	spec->collect = (const char *const *)p->collect->of;
	spec->n_collect = p->collect->n_of;
	spec->collect_owner = p->collect_owner;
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
		.loopback = r->loopback && !only_compiles(mode),
		.compile_only = only_compiles(mode),
		.find_handler = mode == JSL_PLAN_FIND_HANDLER && !r->server,
		.try_start = mode == JSL_PLAN_TRY_HANDLER,
		.cut_error_output =
			mode == JSL_PLAN_CUT_ERRORS || mode == JSL_PLAN_TRY_HANDLER,
	};
	add_code(&d, r);
	add_case(&d, r, c != NULL ? c : &plain);
	add_handler(&d.spec, p);
	add_collect(&d.spec, p);
	if (uses_checker(r, mode))
		add_checker(&d, r->checker, c);
	if (!only_compiles(mode))
		add_grants(&d, p);
	return d.lacks_file ? -ENOENT : jsl_spec_encode(ret_payload, &d.spec);
}

uint64_t jsl_plan_needs(const struct jsl_plan *p, enum jsl_plan_mode mode)
{
	uint64_t needs = jsl_references_exist(&p->request) ? JSL_FEATURE_FILES : 0;

	if (p->request.handler != NULL || mode == JSL_PLAN_FIND_HANDLER)
		needs |= JSL_FEATURE_HANDLERS;
	if ((p->n_env > 0 || p->network != NULL || p->request.server) &&
	    !only_compiles(mode))
		needs |= JSL_FEATURE_WORLD;
	if (p->request.loopback && !only_compiles(mode))
		needs |= JSL_FEATURE_LOOPBACK;
	if (p->request.ignore_case || p->request.junit ||
	    jsl_plan_has_support(&p->request) || p->collect != NULL ||
	    uses_checker(&p->request, mode))
		needs |= JSL_FEATURE_GRADING;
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
	return FETCH_MS + jsl_holds_sum_sizes(p->state, &run) / FETCH_BYTES_PER_MS;
}

uint64_t jsl_plan_extra_ms(const struct jsl_plan *p, const Store__Case *c)
{
	uint64_t ms = fetch_ms(p, c);

	if (jsl_plan_has_checker(&p->request))
		ms += JSL_SPEC__CHECKER_COMPILE_MS_MAX + JSL_SPEC__CHECKER_RUN_MS_MAX;
	return ms;
}

/* ---- the fields of a request ---- */

bool jsl_plan_has_code(const Store__Request *r)
{
	return r->sources != NULL || r->has_archive;
}

bool jsl_plan_has_jars(const Store__Request *r)
{
	return r->jars != NULL && r->jars->n_of > 0;
}

bool jsl_plan_has_support(const Store__Request *r)
{
	return r->support != NULL && r->support->n_of > 0;
}

bool jsl_plan_has_hidden_code(const Store__Request *r)
{
	return jsl_plan_has_support(r) || jsl_plan_has_checker(r);
}

bool jsl_plan_has_checker(const Store__Request *r)
{
	return r->checker != NULL && r->checker->n_of > 0;
}

const char *jsl_plan_comparison_field(const Store__Request *r)
{
	return r->tolerance > 0 ? "tolerance"
	       : r->has_compare ? "compare"
	       : r->ignore_case ? "ignore_case"
				: NULL;
}

bool jsl_plan_has_network(const Store__Request *r)
{
	return r->network != NULL && r->network->n_of > 0;
}

bool jsl_plan_collects(const Store__Request *r)
{
	return r->collect != NULL && r->collect->n_of > 0;
}

bool jsl_plan_takes_calls(const Store__Request *r)
{
	return r->handler != NULL || r->server;
}

bool jsl_plan_is_private(const Store__Request *r)
{
	return jsl_plan_takes_calls(r) || jsl_plan_has_jars(r) ||
	       jsl_plan_has_network(r) || jsl_plan_has_hidden_code(r);
}

/* The name that clients know for the field @d of a request. */
static const char *name_in_http(const ProtobufCFieldDescriptor *d)
{
	if (strcmp(d->name, "input") == 0)
		return "stdin";
	return strcmp(d->name, "input_file") == 0 ? "stdin_file" : d->name;
}

/* The name of the first field that @r has, or NULL. All its fields are optional. */
static const char *first_field(const Store__Request *r)
{
	const ProtobufCMessageDescriptor *type = r->base.descriptor;

	for (size_t i = 0; i < type->n_fields; i++)
		if (jsl_store_count_values(&r->base, &type->fields[i]) > 0)
			return name_in_http(&type->fields[i]);
	return r->base.n_unknown_fields > 0 ? "a field of a later release" : NULL;
}

/* This removes the permitted fields, so that a new field belongs to the owner. */
const char *jsl_plan_owners_field(const Store__Request *r)
{
	Store__Limits limits = STORE__LIMITS__INIT;
	Store__Request rest = *r;

	rest.function = rest.alias = rest.label = NULL;
	rest.has_version = rest.has_input = rest.has_input_file = false;
	rest.has_priority = rest.has_delay_ms = rest.has_keep_ms = false;
	rest.has_retries = false;
	if (r->limits != NULL)
		limits = *r->limits;
	limits.queue_wait_ms = 0;
	if (jsl_limits_equal(&limits, NULL))
		rest.limits = NULL;
	return first_field(&rest);
}

const char *jsl_plan_teachers_field(const Store__Request *r)
{
	Store__Request rest = *r;

	rest.function = rest.alias = rest.label = NULL;
	rest.has_version = false;
	rest.sources = NULL;
	if (jsl_limits_equal(r->limits, NULL))
		rest.limits = NULL;
	return first_field(&rest);
}

static bool has_files(const Store__Files *files)
{
	return files != NULL && files->n_of > 0;
}

static bool gives_files(const Store__Request *r)
{
	for (size_t i = 0; r->cases != NULL && i < r->cases->n_of; i++)
		if (has_files(r->cases->of[i]->files))
			return true;
	return has_files(r->files);
}

/* The libraries in an archive may have a `main` that runs any code, such as a shell. They
 * may also load classes that a resource names, or unpack code that `collect` could take.
 */
const char *jsl_plan_intruding_field(const Store__Request *own,
				     const Store__Request *function)
{
	if (jsl_plan_has_code(own) || !jsl_plan_has_code(function))
		return NULL;
	if (jsl_plan_has_jars(own))
		return "jars";
	if (jsl_plan_has_support(own))
		return "support";
	if (!function->has_archive)
		return NULL;
	if (own->main != NULL)
		return "main";
	if (jsl_plan_collects(own))
		return "collect";
	return gives_files(own) ? "files" : NULL;
}

#define RETURN_NAME(field)  \
	if (r->has_##field) \
		return #field;

const char *jsl_plan_handlers_field(const Store__Request *r)
{
	HANDLER_VALUES(RETURN_NAME)
	return NULL;
}

bool jsl_plan_has_function_fields(const Store__Request *r)
{
	return r->handler != NULL || r->has_server ||
	       jsl_plan_handlers_field(r) != NULL || r->network != NULL ||
	       r->owner != NULL || jsl_settings_are_named(r);
}

const char *jsl_plan_grading_field(const Store__Request *r)
{
	for (size_t i = 0; r->cases != NULL && i < r->cases->n_of; i++) {
		const Store__Case *c = r->cases->of[i];

		if (c->limits != NULL || c->files != NULL || c->sample)
			return "a case with limits, files or sample";
	}
	return r->ignore_case	    ? "ignore_case"
	       : r->checker != NULL ? "checker"
	       : r->support != NULL ? "support"
	       : r->junit	    ? "junit"
	       : r->collect != NULL ? "collect"
				    : NULL;
}

const char *jsl_plan_junit_conflict(const Store__Request *r)
{
	return !r->junit	    ? NULL
	       : r->cases != NULL   ? "cases"
	       : r->checker != NULL ? "checker"
	       : r->stop	    ? "stop"
	       : r->main != NULL    ? "main"
	       : r->handler != NULL ? "handler"
	       : r->server	    ? "server"
	       : r->has_archive	    ? "archive"
				    : NULL;
}

bool jsl_plan_is_only_settings(const Store__Request *r)
{
	Store__Settings settings = STORE__SETTINGS__INIT;
	Store__Request rest = *r;

	rest.owner = NULL;
	return (jsl_settings_take(&settings, &rest) || r->owner != NULL) &&
	       first_field(&rest) == NULL;
}

/* The length of @letter at the start of @text, also as a Unicode escape of Java; or 0. */
static size_t letter_len(const uint8_t *text, size_t len, uint8_t letter)
{
	static const uint8_t digits[] = "0123456789abcdef";
	size_t n = 1;

	if (len == 0 || text[0] != '\\')
		return len > 0 && text[0] == letter;
	while (n < len && text[n] == 'u')
		n++;
	if (n == 1 || len - n < 4 || text[n] != '0' || text[n + 1] != '0' ||
	    text[n + 2] != digits[letter >> 4] ||
	    (text[n + 3] | 0x20) != digits[letter & 15])
		return 0;
	return n + 4;
}

static bool has_word(ProtobufCBinaryData text, const char *word)
{
	for (size_t start = 0; start < text.len; start++) {
		const char *letter = word;
		size_t at = start, n;

		while (*letter != '\0' && (n = letter_len(text.data + at, text.len - at,
							  (uint8_t)*letter)) > 0) {
			at += n;
			letter++;
		}
		if (*letter == '\0')
			return true;
	}
	return false;
}

/* The JDK exports no class that implements such an interface, so some source must name
 * it. Lambda's interfaces have common names, but their package does not. */
static bool names_interface(const Store__Files *sources)
{
	for (size_t i = 0; sources != NULL && i < sources->n_of; i++)
		if (has_word(sources->of[i]->text, "HttpHandler") ||
		    has_word(sources->of[i]->text, "amazonaws"))
			return true;
	return false;
}

bool jsl_plan_may_be_handler(const Store__Request *r)
{
	if (r->handler != NULL || r->main != NULL || r->junit)
		return r->handler != NULL;
	return r->has_archive || jsl_plan_has_jars(r) || names_interface(r->sources) ||
	       names_interface(r->support);
}

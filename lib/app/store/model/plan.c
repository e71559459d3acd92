/* SPDX-License-Identifier: BSD-2-Clause */
/* What a request means; see plan.h. */

#include <string.h>

#include "app/store/model/crontab.h"
#include "app/store/model/limits.h"
#include "app/store/model/plan.h"
#include "app/store/model/references.h"
#include "app/store/model/settings.h"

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
	if (r->schedule != NULL && r->schedule[0] != '\0' &&
	    !jsl_crontab_is_valid(r->schedule))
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

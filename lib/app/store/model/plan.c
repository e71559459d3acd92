/* SPDX-License-Identifier: BSD-2-Clause */
/* What a request means; see plan.h. */

#include <string.h>

#include "app/store/model/crontab.h"
#include "app/store/model/domains.h"
#include "app/store/model/features.h"
#include "app/store/model/fields.h"
#include "app/store/model/formats.h"
#include "app/store/model/limits.h"
#include "app/store/model/plan.h"
#include "app/store/model/references.h"
#include "app/store/model/settings.h"
#include "app/store/model/sizes.h"
#include "base/rule.h"
#include "spec/volume_path.h"

/* Only words can be numbers, so a tolerance without a way to compare selects them. */
static void imply_words(Store__Request *r)
{
	if (!r->has_compare && r->tolerance > 0)
		JSL_STORE_SET(r, compare, STORE__COMPARE__WORDS);
}

unsigned jsl_plan_inherited_groups(const Store__Request *own,
				   const Store__Request *function)
{
	unsigned groups = JSL_INHERIT_ALWAYS;

	if (!jsl_plan_has_checker(own))
		groups |= JSL_INHERIT_COMPARISON;
	if (own->cases == NULL && function->cases == NULL)
		groups |= JSL_INHERIT_RETRIES;
	if (!own->has_input && !own->has_input_file)
		groups |= JSL_INHERIT_INPUT;
	if (!jsl_plan_has_code(own))
		groups |= JSL_INHERIT_CODE;
	if (!jsl_plan_has_code(own) && own->main == NULL && !jsl_plan_has_instances(own))
		groups |= JSL_INHERIT_ENTRY;
	return groups;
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
	jsl_fields_inherit(r, function, jsl_plan_inherited_groups(own, function));
	if (r->handler != NULL)
		r->main = own->main;
	if (jsl_plan_has_instances(r))
		jsl_fields_inherit(r, function, JSL_INHERIT_INSTANCE);
	imply_words(r);
}

static bool is_short(const char *text)
{
	return text == NULL || strlen(text) <= JSL_STORE_TEXT_MAX;
}

static bool has_sound_function_fields(const Store__Request *r)
{
	if (r->handler != NULL && (r->handler[0] == '\0' || !is_short(r->handler) ||
				   r->server || r->background))
		return false;
	if (r->volume != NULL && jsl_volume_path_check(r->volume) != NULL)
		return false;
	if (!jsl_domains_are_valid(r->domains))
		return false;
	if (r->time_zone != NULL && r->time_zone->name[0] != '\0' &&
	    !jsl_zone_is_valid(r->time_zone))
		return false;
	return r->schedule == NULL || r->schedule[0] == '\0' ||
	       jsl_crontab_is_valid(r->schedule);
}

bool jsl_plan_is_bounded(const struct jsl_plan *p)
{
	const Store__Request *r = &p->request;

	if (!jsl_fields_in_range(r) || (r->cases != NULL && r->cases->n_of == 0))
		return false;
	for (size_t i = 0; r->cases != NULL && i < r->cases->n_of; i++) {
		const Store__Case *c = r->cases->of[i];

		if (!is_short(c->name) || !jsl_fields_case_in_range(c))
			return false;
	}
	return jsl_references_are_sound(r) && is_short(r->label) &&
	       has_sound_function_fields(r);
}

Store__Limits jsl_plan_limits(const struct jsl_plan *p, const Store__Case *c)
{
	Store__Limits of_job = jsl_limits_merge(p->request.limits, p->function_limits);

	return c != NULL ? jsl_limits_merge(c->limits, &of_job) : of_job;
}

const Store__Case *jsl_plan_case(const struct jsl_plan *p, size_t index)
{
	const Store__Cases *cases = p->request.cases;

	if (cases == NULL || index >= cases->n_of)
		return NULL;
	if (!p->request.is_try)
		return cases->of[index];
	for (size_t i = 0; i < cases->n_of; i++)
		if (cases->of[i]->sample && index-- == 0)
			return cases->of[i];
	return NULL;
}

size_t jsl_plan_count_cases(const struct jsl_plan *p)
{
	const Store__Cases *cases = p->request.cases;
	size_t n = 0;

	for (size_t i = 0; cases != NULL && i < cases->n_of; i++)
		n += !p->request.is_try || cases->of[i]->sample;
	return n;
}

bool jsl_plan_has_nothing_to_try(const struct jsl_plan *p)
{
	return p->request.is_try && !p->request.junit && jsl_plan_case(p, 0) == NULL;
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

uint64_t jsl_plan_network_needs(const Store__Texts *network)
{
	return network != NULL && network->any_host ? JSL_FEATURE_ANY_HOST : 0;
}

bool jsl_plan_has_services(const Store__Request *r)
{
	return r->services != NULL && r->services->n_of > 0;
}

bool jsl_plan_has_health_path(const Store__Request *r)
{
	return r->health_path != NULL && strcmp(r->health_path, "none") != 0;
}

bool jsl_plan_collects(const Store__Request *r)
{
	return r->collect != NULL && r->collect->n_of > 0;
}

bool jsl_plan_has_instances(const Store__Request *r)
{
	return r->handler != NULL || r->server || r->background;
}

bool jsl_plan_has_tests(const Store__Request *r)
{
	return r->cases != NULL || r->junit || jsl_plan_has_hidden_code(r);
}

bool jsl_plan_is_application(const Store__Request *r)
{
	if (jsl_plan_has_tests(r) && JSL_RULE(S39_TASK))
		return false;
	return r->has_archive || jsl_plan_has_jars(r) || r->server || r->background ||
	       jsl_plan_has_network(r) || jsl_plan_has_services(r) ||
	       jsl_plan_application_field(r) != NULL;
}

const char *jsl_plan_application_field(const Store__Request *r)
{
	const char *field = jsl_fields_of_application(r);

	return field != NULL ? field : jsl_limits_of_application(r->limits);
}

/* The temporary disk is in memory too. Any worker takes the default limits. */
uint64_t jsl_plan_application_needs(const Store__Request *r, const Store__Limits *limits)
{
	uint64_t needs =
		jsl_fields_features(r) &
		(JSL_FEATURE_APPLICATIONS | JSL_FEATURE_NATIVE | JSL_FEATURE_EXTRACT);
	uint64_t heap_mb = limits->higher_memory_mb ? limits->memory_mb : 0;

	if (jsl_limits_of_application(limits) != NULL && JSL_RULE(S39_WORKERS))
		needs |= JSL_FEATURE_APPLICATIONS |
			 jsl_sizes_needed(heap_mb + limits->disk_mb);
	return needs;
}

bool jsl_plan_is_private(const Store__Request *r)
{
	return jsl_plan_has_instances(r) || jsl_plan_has_jars(r) ||
	       jsl_plan_has_network(r) || jsl_plan_has_services(r) ||
	       jsl_plan_has_hidden_code(r) || jsl_plan_application_field(r) != NULL;
}

/* The name of the first field that @r has, or NULL. All its fields are optional. */
static const char *first_field(const Store__Request *r)
{
	const ProtobufCMessageDescriptor *type = r->base.descriptor;

	for (size_t i = 0; i < type->n_fields; i++)
		if (jsl_store_count_values(&r->base, &type->fields[i]) > 0)
			return jsl_formats_field_name(&type->fields[i]);
	return r->base.n_unknown_fields > 0 ? "a field of a later release" : NULL;
}

/* This removes the permitted fields, so that an unknown field belongs to the owner. */
static const char *forbidden_field(const Store__Request *r,
				   void (*clear_permitted)(Store__Request *))
{
	Store__Limits limits = STORE__LIMITS__INIT;
	Store__Request rest = *r;

	if (r->limits != NULL)
		limits = *r->limits;
	rest.limits = &limits;
	clear_permitted(&rest);
	rest.alias = NULL; /* these two are parts of the field `function` */
	rest.has_version = false;
	if (jsl_limits_equal(&limits, NULL))
		rest.limits = NULL;
	return first_field(&rest);
}

const char *jsl_plan_owners_field(const Store__Request *r)
{
	return forbidden_field(r, jsl_fields_clear_for_caller);
}

const char *jsl_plan_teachers_field(const Store__Request *r)
{
	return forbidden_field(r, jsl_fields_clear_for_student);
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

bool jsl_plan_has_function_fields(const Store__Request *r)
{
	return jsl_fields_of_function(r) != NULL ||
	       jsl_limits_of_application(r->limits) != NULL;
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
	       : r->background	    ? "background"
	       : r->has_archive	    ? "archive"
				    : NULL;
}

bool jsl_plan_is_only_settings(const Store__Request *r)
{
	Store__Settings settings = STORE__SETTINGS__INIT;
	Store__Request rest = *r;

	rest.owner = NULL;
	rest.has_force = false;
	return (jsl_settings_take(&settings, &rest) || r->owner != NULL || r->force) &&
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
	if (r->handler != NULL || r->main != NULL || r->junit || r->background)
		return r->handler != NULL;
	return r->has_archive || jsl_plan_has_jars(r) || names_interface(r->sources) ||
	       names_interface(r->support);
}

/* SPDX-License-Identifier: BSD-2-Clause */
/* What a request means; see plan.h. */

#include <string.h>

#include <jsl/err.h>

#include "app/store/features.h"
#include "app/store/limits.h"
#include "app/store/plan.h"
#include "base/rule.h"

#define POINTERS(X) X(sources) X(main) X(args) X(files) X(cases) X(jdk) X(label)
#define VALUES(X) \
	X(input)  \
	X(assertions) X(compare) X(tolerance) X(stop) X(priority) X(delay_ms) X(keep_ms)
#define HANDLER_VALUES(X) \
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

static void take_handler(Store__Request *r, const Store__Request *own,
			 const Store__Request *function)
{
	if (own->sources == NULL && own->main == NULL) {
		TAKE_POINTER(handler)
	}
	if (r->handler == NULL)
		return;
	r->main = own->main;
	HANDLER_VALUES(TAKE_VALUE)
}

void jsl_plan_init(struct jsl_plan *p, const Store__Request *own,
		   const Store__Request *function)
{
	Store__Request *r = &p->request;

	*r = *own;
	imply_words(r);
	p->function_limits = function != NULL ? function->limits : NULL;
	if (function == NULL)
		return;
	POINTERS(TAKE_POINTER)
	VALUES(TAKE_VALUE)
	take_handler(r, own, function);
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

static bool has_sound_function_fields(const Store__Request *r)
{
	if (r->handler != NULL && (r->handler[0] == '\0' || !is_short(r->handler)))
		return false;
	return r->concurrency > 0 && r->concurrency <= JSL_STORE_CONCURRENCY_MAX &&
	       r->max_instances > 0 && r->max_instances <= JSL_STORE_INSTANCES_MAX &&
	       r->start_ms > 0 && r->start_ms <= JSL_STORE_START_MS_MAX &&
	       r->idle_ms > 0 && (unsigned)r->access <= STORE__ACCESS__ACCESS_PUBLIC;
}

bool jsl_plan_is_bounded(const struct jsl_plan *p)
{
	const Store__Request *r = &p->request;
	const Store__Case *c;

	if (r->cases != NULL &&
	    (r->cases->n_of == 0 || r->cases->n_of > JSL_STORE_CASES_MAX))
		return false;
	for (size_t i = 0; (c = jsl_plan_case(p, i)) != NULL; i++)
		if (!is_short(c->name) || !are_few(c->args))
			return false;
	return (r->sources == NULL || r->sources->n_of <= JSL_SPEC_FILES_MAX) &&
	       (r->files == NULL || r->files->n_of <= JSL_SPEC_FILES_MAX) &&
	       are_few(r->args) && is_short(r->label) && has_sound_function_fields(r) &&
	       r->priority <= JSL_STORE_PRIORITY_MAX;
}

Store__Limits jsl_plan_limits(const struct jsl_plan *p, const Store__Limits *ceiling,
			      const Store__Limits *api_key)
{
	return jsl_limits_resolve(p->request.limits, p->function_limits, ceiling,
				  api_key);
}

const Store__Case *jsl_plan_case(const struct jsl_plan *p, size_t index)
{
	const Store__Cases *cases = p->request.cases;

	return cases != NULL && index < cases->n_of ? cases->of[index] : NULL;
}

static struct jsl_bytes bytes_of(ProtobufCBinaryData b)
{
	return (struct jsl_bytes){b.data, b.len};
}

int jsl_plan_payload(const struct jsl_plan *p, const Store__Case *c,
		     const Store__Limits *limits, enum jsl_plan_mode mode,
		     struct jsl_blob **ret_payload)
{
	const Store__Request *r = &p->request;
	const Store__Args *given = c != NULL && c->args != NULL ? c->args : r->args;
	struct jsl_bytes sources[JSL_SPEC_FILES_MAX], args[JSL_SPEC_ARGS_MAX];
	struct jsl_file files[JSL_SPEC_FILES_MAX];
	struct jsl_spec spec = {
		.sources = sources,
		.args = args,
		.input = bytes_of(c != NULL && c->has_input ? c->input : r->input),
		.limits = jsl_limits_for_runner(limits),
		.jdk = r->jdk,
		.stack_mb = limits->stack_mb,
		.main = r->main,
		.assertions = r->assertions,
		.files = files,
		.handler = r->handler,
		.compile_only =
			mode == JSL_PLAN_COMPILE_ONLY || mode == JSL_PLAN_FIND_HANDLER,
		.find_handler = mode == JSL_PLAN_FIND_HANDLER,
		.try_start = mode == JSL_PLAN_TRY_HANDLER,
		.cut_error_output =
			mode == JSL_PLAN_CUT_ERRORS || mode == JSL_PLAN_TRY_HANDLER,
	};

	if (r->sources == NULL || !jsl_plan_is_bounded(p))
		return JSL_E_LIMIT;
	for (size_t i = 0; i < r->sources->n_of; i++)
		sources[spec.n_sources++] = bytes_of(r->sources->of[i]->text);
	for (size_t i = 0; given != NULL && i < given->n_of; i++)
		args[spec.n_args++] = bytes_of(given->of[i]);
	for (size_t i = 0; r->files != NULL && i < r->files->n_of; i++)
		files[spec.n_files++] = (struct jsl_file){
			r->files->of[i]->name, bytes_of(r->files->of[i]->text)};
	return jsl_spec_encode(ret_payload, &spec);
}

uint64_t jsl_plan_needs(const struct jsl_plan *p, enum jsl_plan_mode mode)
{
	bool for_handler = p->request.handler != NULL || mode == JSL_PLAN_FIND_HANDLER;

	return for_handler && JSL_RULE(W10_NEEDS) ? JSL_FEATURE_HANDLERS : 0;
}

/* ---- the fields of a request ---- */

bool jsl_plan_is_private(const Store__Request *r)
{
	return r->handler != NULL;
}

/* The name of the first field that @r has, or NULL. All its fields are optional. */
static const char *first_field(const Store__Request *r)
{
	const ProtobufCMessageDescriptor *type = r->base.descriptor;
	const char *at = (const char *)r;

	for (const ProtobufCFieldDescriptor *d = type->fields;
	     d < type->fields + type->n_fields; d++) {
		protobuf_c_boolean has = false;
		void *pointer = NULL;

		if (d->quantifier_offset != 0)
			memcpy(&has, at + d->quantifier_offset, sizeof(has));
		else
			memcpy(&pointer, at + d->offset, sizeof(pointer));
		if (has || pointer != NULL)
			return d->name;
	}
	return r->base.n_unknown_fields > 0 ? "a field of a later release" : NULL;
}

/* This removes the permitted fields, so that a new field belongs to the owner. */
const char *jsl_plan_owners_field(const Store__Request *r)
{
	Store__Limits limits = STORE__LIMITS__INIT;
	Store__Request rest = *r;

	rest.function = rest.label = NULL;
	rest.has_version = rest.has_input = false;
	rest.has_priority = rest.has_delay_ms = rest.has_keep_ms = false;
	if (r->limits != NULL)
		limits = *r->limits;
	limits.queue_wait_ms = 0;
	if (jsl_limits_equal(&limits, NULL))
		rest.limits = NULL;
	return first_field(&rest);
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
	return r->handler != NULL || jsl_plan_handlers_field(r) != NULL ||
	       r->has_access || r->has_is_private;
}

bool jsl_plan_is_only_settings(const Store__Request *r)
{
	Store__Request rest = *r;

	rest.has_access = rest.has_is_private = false;
	return (r->has_access || r->has_is_private) && first_field(&rest) == NULL;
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

/* The JDK exports no class that implements the interface, so some source must name it. */
bool jsl_plan_may_be_handler(const Store__Request *r)
{
	for (size_t i = 0; r->sources != NULL && r->main == NULL && i < r->sources->n_of;
	     i++)
		if (has_word(r->sources->of[i]->text, "HttpHandler"))
			return true;
	return r->handler != NULL;
}

/* SPDX-License-Identifier: BSD-2-Clause */
/* What a request means; see plan.h. */

#include <string.h>

#include <jsl/err.h>

#include "app/store/limits.h"
#include "app/store/plan.h"

#define POINTERS(X) X(sources) X(main) X(args) X(files) X(cases) X(jdk) X(label)
#define VALUES(X) \
	X(input)  \
	X(assertions) X(compare) X(tolerance) X(stop) X(priority) X(delay_ms) X(keep_ms)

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
	       are_few(r->args) && is_short(r->label) &&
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
		.compile_only = mode == JSL_PLAN_COMPILE_ONLY,
		.cut_error_output = mode == JSL_PLAN_CUT_ERRORS,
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

/* SPDX-License-Identifier: BSD-2-Clause */
/* What a request means; see plan.h. */

#include <string.h>

#include <jsl/err.h>

#include "app/store/plan.h"

#define LIMITS(X)          \
	X(compile_wall_ms) \
	X(wall_ms)         \
	X(cpu_ms) X(memory_mb) X(stack_mb) X(output_kb) X(processes) X(queue_wait_ms)
#define POINTERS(X) X(sources) X(main) X(args) X(files) X(cases) X(jdk) X(label)
#define VALUES(X) \
	X(input) X(compare) X(tolerance) X(stop) X(priority) X(delay_ms) X(keep_ms)

static uint32_t either(uint32_t first, uint32_t second)
{
	return first != 0 ? first : second;
}

static uint32_t at_most(uint32_t value, uint32_t bound)
{
	return bound != 0 && value > bound ? bound : value;
}

static void complete_limits(Store__Limits *l, const Store__Limits *by)
{
	if (by == NULL)
		return;
#define COMPLETE(field) l->field = either(l->field, by->field);
	LIMITS(COMPLETE)
}

static void bound_limits(Store__Limits *l, const Store__Limits *by)
{
	if (by == NULL)
		return;
#define BOUND(field) l->field = at_most(l->field, by->field);
	LIMITS(BOUND)
}

#define TAKE_POINTER(field)   \
	if (r->field == NULL) \
		r->field = function->field;
#define TAKE_VALUE(field)                             \
	if (!r->has_##field && function->has_##field) \
		JSL_STORE_SET(r, field, function->field);

void jsl_plan_init(struct jsl_plan *p, const Store__Request *own,
		   const Store__Request *function)
{
	Store__Request *r = &p->request;

	*r = *own;
	store__limits__init(&p->limits);
	complete_limits(&p->limits, own->limits);
	r->limits = &p->limits;
	if (function == NULL)
		return;
	complete_limits(&p->limits, function->limits);
	POINTERS(TAKE_POINTER)
	VALUES(TAKE_VALUE)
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
			      const Store__Limits *key)
{
	Store__Limits l = p->limits, defaults = *ceiling, bounds = *ceiling;

	defaults.stack_mb = 0;
	bounds.queue_wait_ms = 0;
	complete_limits(&l, &defaults);
	bound_limits(&l, &bounds);
	bound_limits(&l, key);
	return l;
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

static struct jsl_limits runner_limits(const Store__Limits *l)
{
	return (struct jsl_limits){.compile_wall_ms = l->compile_wall_ms,
				   .wall_ms = l->wall_ms,
				   .cpu_ms = l->cpu_ms,
				   .memory_mb = l->memory_mb,
				   .output_kb = l->output_kb,
				   .processes = l->processes};
}

int jsl_plan_payload(const struct jsl_plan *p, const Store__Case *c,
		     const Store__Limits *limits, bool compile_only,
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
		.limits = runner_limits(limits),
		.jdk = r->jdk,
		.stack_mb = limits->stack_mb,
		.main = r->main,
		.files = files,
		.compile_only = compile_only,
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

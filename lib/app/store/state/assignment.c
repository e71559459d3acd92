/* SPDX-License-Identifier: BSD-2-Clause */
/* Assignments and the jobs of their students; see assignment.h. */

#include "app/store/state/assignment.h"
#include "base/rule.h"

bool jsl_assignment_is(const struct jsl_state *st, const struct jsl_state_version *v)
{
	return jsl_assignment_is_with(v->request, jsl_state_settings(st, v->meta->name));
}

bool jsl_assignment_is_with(const Store__Request *code, const Store__Settings *settings)
{
	return (code->cases != NULL || jsl_plan_has_support(code)) &&
	       (jsl_plan_is_private(code) || settings->is_private || settings->n_env > 0);
}

bool jsl_assignment_is_named(const struct jsl_state *st, const char *name)
{
	const struct jsl_state_version *v = jsl_state_function(st, name, 0);

	while (v != NULL && !jsl_assignment_is(st, v))
		v = jsl_state_older(st, v);
	return v != NULL;
}

bool jsl_assignment_is_closed(const struct jsl_state *st, const char *name,
			      uint64_t wall_ms)
{
	uint64_t deadline_ms = jsl_state_settings(st, name)->deadline;

	return deadline_ms != 0 && wall_ms > deadline_ms;
}

static bool is_blank(ProtobufCBinaryData text)
{
	for (size_t i = 0; i < text.len; i++)
		if (text.data[i] > ' ')
			return false;
	return true;
}

bool jsl_assignment_has_solution(const Store__Request *r)
{
	for (size_t i = 0; r->sources != NULL && i < r->sources->n_of; i++)
		if (!is_blank(r->sources->of[i]->text))
			return true;
	return false;
}

/* Tests that are among the sources of @function go when @own brings other code. */
static bool replaces_judging(const Store__Request *own, const Store__Request *function)
{
	return own->cases != NULL || own->has_compare || own->has_tolerance ||
	       own->has_ignore_case || own->checker != NULL || own->support != NULL ||
	       own->has_junit ||
	       (function->junit && !jsl_plan_has_support(function) &&
		jsl_plan_has_code(own));
}

void jsl_assignment_mark(Store__Job *job, const struct jsl_state *st,
			 const Store__Request *own, const struct jsl_state_version *v)
{
	bool by_student = job->owner != v->meta->owner && job->owner != JSL_STATE_ADMIN;
	const Store__Request *function = v->request;

	if ((by_student || job->regrades != NULL) && jsl_assignment_is(st, v)) {
		JSL_STORE_SET(job, teacher, v->meta->owner);
	} else if (function->cases != NULL || jsl_plan_has_support(function) ||
		   function->junit) {
		job->has_stored_solution = job->stored_solution = !jsl_plan_has_code(own);
		job->has_own_cases = job->own_cases = replaces_judging(own, function);
	}
	if (own->is_try) {
		JSL_STORE_SET(job, is_try, true);
		JSL_STORE_SET(job, own_cases, true);
	}
}

bool jsl_assignment_is_attempt(const Store__Job *job)
{
	return job->has_teacher && !job->is_try;
}

bool jsl_assignment_runs_in_turn(const struct jsl_state_job *stored)
{
	return stored->job->has_teacher && stored->function != NULL &&
	       stored->function->request->stop && JSL_RULE(S32_STOP);
}

/* The samples share one half of @limit. A hidden case keeps output only while all cases
 * together stay within the other half. */
uint64_t jsl_assignment_output_room(const Store__Job *job, uint32_t index, uint64_t limit,
				    uint64_t used)
{
	size_t n_samples = 0;

	for (size_t i = 0; job->has_teacher && i < job->n_runs; i++)
		n_samples += job->runs[i]->sample;
	if (n_samples > 0 && JSL_RULE(S32_OUTPUT)) {
		limit /= 2;
		if (job->runs[index]->sample)
			return limit / n_samples;
	}
	return limit > used ? limit - used : 0;
}

/* SPDX-License-Identifier: BSD-2-Clause */
/* The runs of jobs in the logs of functions; see job_log.h. */

#include "app/store/leader/job_log.h"
#include "app/store/model/plan.h"

static bool is_logged(const Store__Job *job, const Store__Request *own,
		      const struct jsl_state_version *v)
{
	/* S32: grading prints the work of students, and hidden cases. */
	if (job->has_teacher || job->with_cases || job->junit || job->is_try)
		return false;
	if (jsl_plan_has_code(own) || own->main != NULL)
		return false;
	if (job->owner == v->meta->owner)
		return true;
	/* The output of a program is the result of its caller. */
	return jsl_plan_has_instances(v->request) && jsl_plan_owners_field(own) == NULL;
}

/* S28: the stdout of a program is not masked, and a run may outlast its variables. */
static bool has_safe_stdout(const struct jsl_state *st, const struct jsl_state_version *v)
{
	return jsl_plan_has_instances(v->request) ||
	       !jsl_state_settings(st, v->meta->name)->has_env_since;
}

void jsl_store__log_run(const struct jsl_store *s, const struct jsl_store_run *run,
			const struct jsl_result *result)
{
	const struct jsl_store_task *t = run->task;
	const struct jsl_state_version *v = t->stored->function;
	struct jsl_store_logged_run logged = {
		.job = t->job, .worker = run->last.node.id, .result = result};

	if (s->opts.io->log_run == NULL || v == NULL || !v->meta->listed ||
	    !is_logged(t->job, t->request, v))
		return;
	logged.version = v->meta;
	logged.with_stdout = has_safe_stdout(&s->state, v);
	s->opts.io->log_run(s->opts.arg, &logged);
}

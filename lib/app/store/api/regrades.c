/* SPDX-License-Identifier: BSD-2-Clause */
/* Starts regrades, and submits their jobs; see regrades.h. */

#include <inttypes.h>

#include "app/store/api/commands.h"
#include "app/store/api/jobs.h"
#include "app/store/api/regrades.h"
#include "app/store/api/validation.h"
#include "app/store/leader/store_int.h"
#include "app/store/model/limits.h"
#include "app/store/objects/rows.h"
#include "app/store/state/assignment.h"

#define JOBS_MAX	  4    /* unfinished jobs for one task */
#define AGAIN_MS	  1000 /* after a temporary refusal */
#define RETRY_AFTER_MAX_S 30   /* of a refusal that counts as temporary */

void jsl_store__serve_regrade(struct jsl_store *s, struct jsl_store_waiter *w)
{
	const char *name = w->rpc->name;
	const struct jsl_state_version *v = jsl_store__find_version(s, w, name, 0, NULL);
	Store__Limits ceiling = jsl_limits_merge(w->rpc->ceiling, NULL);
	Store__Regrade regrade = STORE__REGRADE__INIT;
	Store__Command c = STORE__COMMAND__INIT;

	if (v == NULL)
		return;
	regrade.ceiling = &ceiling;
	c.kind = JSL_STORE_COMMAND(REGRADE);
	c.regrade = &regrade;
	if (!jsl_state_may_read(w->caller, v->owner))
		jsl_store__refuse(s, w, STORE__CODE__FORBIDDEN,
				  "only the owner of the task %s may regrade it", name);
	else if (!jsl_assignment_is(&s->state, v))
		jsl_store__refuse(s, w, STORE__CODE__BAD_REQUEST,
				  "%s cannot be regraded, because its newest version "
				  "(%" PRIu64 ") is not a private task; deploy it as "
				  "private, with test cases or a test harness",
				  name, v->meta->version);
	else
		jsl_store__append_for(s, w, &c, 0);
}

/* ---- jobs ---- */

/* The student's request may name a version, so only its sources and label are used.
 * Returns false if the job is refused. */
static bool submit(struct jsl_store *s, struct jsl_store_waiter *w,
		   const struct jsl_state_row *row, const struct jsl_attempt *a)
{
	jsl_autorelease Store__Request *original = jsl_store_unpack(
		&store__request__descriptor, jsl_store_bytes(a->request));
	Store__Request request = STORE__REQUEST__INIT;

	if (original == NULL || !jsl_assignment_has_solution(original))
		return false;
	request.function = row->meta->function;
	request.sources = original->sources;
	request.label = original->label;
	jsl_store__submit_as(s, w, &request, *row->meta->regrade->ceiling,
			     a->meta->number);
	return !w->replied;
}

/* Appends a job that judges @a with @v, or skips @a if no such job is possible. Returns
 * false if the job has to wait for free space. */
static bool serve_attempt(struct jsl_store *s, const struct jsl_state_version *v,
			  const struct jsl_state_row *row, const struct jsl_attempt *a)
{
	Store__Submission submission = STORE__SUBMISSION__INIT;
	struct jsl_store_waiter w = {.caller = v->owner, .regrades = &submission};
	Store__Command skip = STORE__COMMAND__INIT;

	submission.student = row->meta->owner;
	submission.number = a->meta->number;
	if (jsl_state_is_revoked(v->owner))
		w.caller = jsl_order_get(&s->state.owners, JSL_STATE_ADMIN);
	if (jsl_assignment_is(&s->state, v) && submit(s, &w, row, a))
		return true;
	if (w.retry_after_s > 0 && w.retry_after_s <= RETRY_AFTER_MAX_S)
		return false;
	skip.kind = JSL_STORE_COMMAND(SKIP_REGRADE);
	skip.name = row->meta->function;
	skip.submission = &submission;
	jsl_store__append(s, &skip, NULL);
	return true;
}

static size_t count_jobs(const struct jsl_state *st, const char *name)
{
	const struct jsl_state_row *row;
	size_t cursor = 0, n = 0;

	while ((row = jsl_rows_next(st, name, &cursor)) != NULL)
		n += row->has_regrade_job;
	return n;
}

static void serve_task(struct jsl_store *s, const struct jsl_state_version *v)
{
	struct jsl_store_regrades *regrades = &s->session.regrades;
	size_t cursor = 0, n = count_jobs(&s->state, v->meta->name);
	const struct jsl_state_row *row;

	while (s->error == 0 && n < JOBS_MAX &&
	       (row = jsl_rows_next(&s->state, v->meta->name, &cursor)) != NULL) {
		const struct jsl_attempt *a = jsl_attempts_next_to_regrade(&row->kept);

		if (a == NULL || row->has_regrade_job)
			continue;
		if (!serve_attempt(s, v, row, a)) {
			regrades->due_at =
				jsl_min(regrades->due_at, jsl_store__now(s) + AGAIN_MS);
			return;
		}
		*regrades = (struct jsl_store_regrades){.ticket = s->outbox.last_ticket};
		n++;
	}
}

uint64_t jsl_store__regrades_due(const struct jsl_store *s)
{
	const struct jsl_store_regrades *regrades = &s->session.regrades;

	return regrades->ticket > s->outbox.done_ticket ? UINT64_MAX : regrades->due_at;
}

void jsl_store__regrades_advance(struct jsl_store *s)
{
	if (jsl_store__regrades_due(s) > jsl_store__now(s))
		return;
	s->session.regrades.due_at = UINT64_MAX;
	for (size_t i = 0; i < s->state.listed.n; i++) {
		const struct jsl_state_version *v = jsl_order_at(&s->state.listed, i);

		if (v == jsl_state_function(&s->state, v->meta->name, 0))
			serve_task(s, v);
	}
}

void jsl_store__regrades_applied(struct jsl_store *s, const struct jsl_state_effect *e)
{
	const Store__Job *job = e->stored != NULL ? e->stored->job : NULL;
	const struct jsl_state_row *row = NULL;

	if (job != NULL && jsl_state_job_ended(job))
		row = jsl_rows_of_job(&s->state, job);
	if (e->regraded != NULL ||
	    (row != NULL && (job->regrades != NULL || jsl_rows_is_regrading(row))))
		s->session.regrades.due_at = 0;
}

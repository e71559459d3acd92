/* SPDX-License-Identifier: BSD-2-Clause */
/* The students of a private task, and their teacher; see students.h. */

#include <stdio.h>
#include <string.h>

#include "base/util.h"
#include "sim.h"
#include "students.h"

#define NAME "homework"

enum { JOBS = 12, CASES = 3, FIRST_IDEMPOTENCY = 1000 };

static const char *const keys[] = {"one", "two"};

static struct job {
	struct sim_line line;
	const char *key;
	char source[32];
	unsigned passes; /* cases of the first version */
	uint64_t from;
	bool cancels, deletes;
	enum { NEW, ACCEPTED, ENDED } stage;
	uint8_t id[JSL_STORE_ID_LEN];
	/* Once it has ended: */
	uint64_t number, end_seq, ok;
	bool started;
} jobs[JOBS];

static struct {
	struct sim_line line;
	bool has_task, regrades;
	enum { CORRECTING, REQUESTING, POLLING, REGRADED } stage;
} teacher;

/* ---- jobs ---- */

static void take_end(struct job *j, const Store__JobView *v)
{
	j->stage = ENDED;
	j->number = v->job->number;
	j->end_seq = v->job->end_seq;
	for (size_t i = 0; i < v->n_cases; i++) {
		j->ok += v->cases[i]->status == JSL_STATUS_OK;
		j->started |= v->cases[i]->start->worker != 0;
	}
}

static void on_job(void *arg, const Store__RpcReply *a)
{
	struct job *j = arg;

	j->line.gateway = NULL;
	if (a->code != STORE__CODE__OK || j->stage == ENDED)
		return;
	if (j->stage == NEW) {
		j->stage = ACCEPTED;
		memcpy(j->id, a->jobs[0]->job->id.data, sizeof(j->id));
	} else if (a->jobs[0]->job->end_seq != 0) {
		take_end(j, a->jobs[0]);
	}
}

static struct sim_draft *draft_for(struct job *j)
{
	struct sim_draft *d;

	if (j->stage == NEW) {
		d = sim_draft_job(j->key, j->source, NULL);
		d->request.function = (char *)NAME;
		d->request.limits = NULL;
		sim_set_idempotency(d, FIRST_IDEMPOTENCY + (uint64_t)(j - jobs));
		return d;
	}
	if (j->stage == ENDED) {
		d = sim_draft(KIND(DELETE), NULL);
		j->deletes = false;
	} else {
		d = sim_draft(j->cancels ? KIND(CANCEL) : KIND(JOB), NULL);
	}
	memcpy(d->id, j->id, sizeof(j->id));
	return d;
}

/* ---- the task ---- */

static void draw_jobs(void)
{
	/* A regrade should begin while there are still faults. */
	uint64_t from = sim.now, pause_max = teacher.regrades ? MS(1000) : MS(10000);

	for (size_t i = 0; i < JOBS; i++) {
		struct job *j = &jobs[i];

		from += sim_between(0, 2) == 0 ? sim_between(0, pause_max) : 0;
		*j = (struct job){.key = keys[i % JSL_COUNT(keys)],
				  .from = from,
				  .cancels = sim_between(0, 3) == 0,
				  .deletes = sim_between(0, 1) == 0};
		j->passes = (unsigned)sim_between(0, CASES);
		snprintf(j->source, sizeof(j->source), "graded %u %u %zu", j->passes,
			 (unsigned)sim_between(0, 800), i);
	}
}

static void on_stored(void *arg, const Store__RpcReply *a)
{
	(void)arg;
	teacher.line.gateway = NULL;
	teacher.has_task = a->code == STORE__CODE__OK;
	teacher.regrades = sim.format >= JSL_STORE_FORMAT_0_4 && sim_between(0, 1) == 0;
	if (teacher.has_task)
		draw_jobs();
}

static void store_task(void)
{
	if (sim_between(0, 15) == 0 && sim_take_line(&teacher.line))
		sim_send(teacher.line.gateway, sim_draft_task(NULL, NAME, CASES), 0,
			 on_stored, NULL);
}

static void on_transferred(void *arg, const Store__RpcReply *a)
{
	(void)arg;
	(void)a;
	teacher.line.gateway = NULL;
}

/* S37: the rows must not notice. */
static void transfer_task(void)
{
	const char *owner = sim_between(0, 1) == 0 ? "flood" : JSL_STORE_ADMIN_NAME;

	if (sim_between(0, 60) == 0 && sim_take_line(&teacher.line))
		sim_send(teacher.line.gateway, sim_draft_transfer(NAME, owner), 0,
			 on_transferred, NULL);
}

static void on_regrade_step(void *arg, const Store__RpcReply *a)
{
	(void)arg;
	teacher.line.gateway = NULL;
	if (a->code == STORE__CODE__OK &&
	    (teacher.stage != POLLING || a->row_totals->regrading == 0))
		teacher.stage++;
}

/* Returns true when the regrade has ended. */
static bool regrade(void)
{
	struct sim_draft *d;

	if (teacher.stage == REGRADED || !sim_take_line(&teacher.line))
		return teacher.stage == REGRADED;
	if (teacher.stage == CORRECTING) {
		d = sim_draft_inverse_task(NULL, NAME, CASES);
		d->request.owner = (char *)JSL_STORE_ADMIN_NAME;
	} else {
		d = sim_draft(teacher.stage == REQUESTING ? KIND(REGRADE) : KIND(ROWS),
			      NULL);
		d->rpc.name = (char *)NAME;
	}
	sim_send(teacher.line.gateway, d, 0, on_regrade_step, NULL);
	return false;
}

bool students_act(uint64_t listed)
{
	bool done = true;

	if (!teacher.has_task) {
		store_task();
		return false;
	}
	for (struct job *j = jobs; j < jobs + JOBS; j++) {
		bool acts = j->stage == ENDED ? j->deletes && j->end_seq <= listed
					      : j->from <= sim.now;

		done &= j->stage == ENDED;
		if (acts && sim_take_line(&j->line))
			sim_send(j->line.gateway, draft_for(j),
				 j->stage == ACCEPTED ? MS(2000) : 0, on_job, j);
	}
	if (!done || teacher.stage == POLLING)
		transfer_task();
	return done && (!teacher.regrades || regrade());
}

/* ---- the rows ---- */

static bool is_of(const Store__RowView *row, const struct job *j)
{
	jsl_autorelease Store__Request *request =
		jsl_store_unpack(&store__request__descriptor, row->request);

	if (!jsl_store_same(request->sources->of[0]->text, sim_text(j->source)))
		return false;
	if (teacher.regrades)
		return !row->outdated && row->best->ok == CASES - j->passes;
	return row->best->ok == j->ok &&
	       memcmp(row->best->id.data, j->id, sizeof(j->id)) == 0;
}

static void check_row(const char *key)
{
	struct sim_draft *d = sim_draft(KIND(ROWS), key);
	const struct job *best = NULL, *latest = NULL;
	const Store__RpcReply *a;
	uint64_t attempts = 0;

	for (const struct job *j = jobs; j < jobs + JOBS; j++) {
		if (j->key != key || !j->started)
			continue;
		attempts++;
		if (best == NULL || j->ok > best->ok ||
		    (j->ok == best->ok && j->number < best->number))
			best = j;
		if (latest == NULL || j->number > latest->number)
			latest = j;
	}
	if (teacher.regrades && best != NULL && latest->passes < best->passes)
		best = latest;
	d->rpc.name = (char *)NAME;
	a = sim_await(d, 0);
	if (a->code != STORE__CODE__OK || a->n_rows != (best != NULL))
		sim_fail("T19: %s gets %zu rows", key, a->n_rows);
	else if (best != NULL && a->rows[0]->attempts != attempts)
		sim_fail("T19: the row of %s counts %" PRIu64 " of %" PRIu64 " attempts",
			 key, a->rows[0]->attempts, attempts);
	else if (best != NULL && !is_of(a->rows[0], best))
		sim_fail("T19: the row of %s lacks its best job, %s", key, best->source);
}

void students_check(void)
{
	for (size_t i = 0; i < JSL_COUNT(keys) && sim.failure[0] == '\0'; i++)
		check_row(keys[i]);
}

void students_init(void)
{
	memset(&teacher, 0, sizeof(teacher));
}

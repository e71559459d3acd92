/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The rows of private tasks; see rows.h. The key of a row in st->rows has a hash of its
 * function's name in the high half, and its owner's number in the low half. That hash has
 * no seed, so all voters have the same order for their snapshots.
 */

#include <assert.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include <jsl/err.h>

#include "app/store/model/results.h"
#include "app/store/objects/api_keys.h"
#include "app/store/objects/rows.h"
#include "app/store/state/assignment.h"
#include "base/cleanup.h"
#include "base/rule.h"
#include "base/util.h"

#define LOW_HALF UINT64_C(0xffffffff)

/* ---- finding ---- */

static uint64_t row_key(const char *name, uint64_t number)
{
	return jsl_store_hash(0, name, strlen(name)) << 33 >> 1 | (number & LOW_HALF);
}

struct jsl_state_row *jsl_rows_find(const struct jsl_state *st, const char *name,
				    uint64_t number)
{
	const struct jsl_order *o = &st->rows;
	uint64_t key = row_key(name, number);

	for (size_t i = jsl_order_rank(o, key); jsl_order_key(o, i) == key; i++) {
		struct jsl_state_row *row = jsl_order_at(o, i);

		if (row->meta->owner == number && strcmp(row->meta->function, name) == 0)
			return row;
	}
	return NULL;
}

struct jsl_state_row *jsl_rows_next(const struct jsl_state *st, const char *name,
				    size_t *cursor)
{
	const struct jsl_order *o = &st->rows;
	uint64_t first = row_key(name, 0);

	if (*cursor == 0)
		*cursor = jsl_order_rank(o, first);
	while (jsl_order_key(o, *cursor) <= first + LOW_HALF) {
		struct jsl_state_row *row = jsl_order_at(o, (*cursor)++);

		if (strcmp(row->meta->function, name) == 0)
			return row;
	}
	return NULL;
}

struct jsl_state_row *jsl_rows_of_job(const struct jsl_state *st, const Store__Job *job)
{
	uint64_t student = job->regrades != NULL ? job->regrades->student : job->owner;
	struct jsl_state_row *row = NULL;

	if (jsl_assignment_is_attempt(job))
		row = jsl_rows_find(st, job->function, student);
	if (row != NULL && job->number < row->meta->first_job && JSL_RULE(S33_OLD_JOB))
		return NULL;
	return row;
}

/* ---- counting ---- */

bool jsl_rows_is_outdated(const struct jsl_state_row *row, uint64_t newest)
{
	for (size_t i = 0; i < row->kept.n; i++)
		if (row->kept.of[i].meta->version < newest)
			return true;
	return false;
}

/* True if the last regrade has asked for a newer version than @job uses. */
static bool is_overtaken(const struct jsl_state_row *row, const Store__Job *job)
{
	return row->meta->regrade != NULL && job->version < row->meta->regrade->version &&
	       JSL_RULE(S48_LATE);
}

bool jsl_rows_is_regrading(const struct jsl_state_row *row)
{
	for (size_t i = 0; i < row->unfinished.n; i++) {
		const struct jsl_state_job *stored = jsl_order_at(&row->unfinished, i);

		if (is_overtaken(row, stored->job))
			return true;
	}
	return jsl_attempts_next_to_regrade(&row->kept) != NULL;
}

void jsl_rows_count(Store__RowTotals *totals, const struct jsl_state_row *row)
{
	totals->total += row->kept.n > 0;
	totals->outdated += jsl_rows_is_outdated(row, totals->version);
	totals->regrading += jsl_rows_is_regrading(row);
}

Store__RowTotals jsl_rows_totals(const struct jsl_state *st, const char *name)
{
	Store__RowTotals totals = STORE__ROW_TOTALS__INIT;
	const struct jsl_state_row *row;
	size_t cursor = 0;

	totals.version = jsl_state_function(st, name, 0)->meta->version;
	while ((row = jsl_rows_next(st, name, &cursor)) != NULL)
		jsl_rows_count(&totals, row);
	return totals;
}

/* ---- costs ---- */

uint64_t jsl_rows_cost(const Store__Job *job, size_t request_len)
{
	return jsl_attempt_cost(job->function, job->label, request_len);
}

static uint64_t job_needs(const struct jsl_state_job *stored)
{
	return jsl_rows_cost(stored->job, jsl_blob_len(stored->request));
}

static uint64_t kept_needs(const struct jsl_state_row *row)
{
	return jsl_attempts_cost(&row->kept, row->meta->function);
}

/* The cost of @row after one of its jobs has ended. */
static uint64_t reduced_cost(const struct jsl_state *st, const struct jsl_state_row *row)
{
	uint64_t cost = kept_needs(row);

	if (row->unfinished.n > 0 && st->format < JSL_STORE_FORMAT_0_4)
		return row->meta->cost;
	for (size_t i = 0; i < row->unfinished.n && JSL_RULE(S33_RESERVED); i++)
		cost += job_needs(jsl_order_at(&row->unfinished, i));
	return jsl_min(cost, row->meta->cost);
}

static void set_cost(struct jsl_state *st, struct jsl_state_row *row, uint64_t cost)
{
	st->row_bytes += cost - row->meta->cost;
	row->owner->row_bytes += cost - row->meta->cost;
	row->meta->cost = cost;
}

/* Each change of a row ends with this. */
static int changed(struct jsl_state *st, struct jsl_state_row *row, uint64_t cost)
{
	Store__Attempt *others[JSL_ATTEMPTS_MAX];
	Store__Row whole;

	set_cost(st, row, cost);
	whole = *row->meta;
	whole.best = row->kept.of[0].meta;
	whole.others = others;
	for (size_t i = 1; i < row->kept.n; i++)
		others[whole.n_others++] = row->kept.of[i].meta;
	jsl_blob_unref(row->packed);
	row->packed = jsl_store_pack(&whole.base);
	return row->packed != NULL ? 0 : -ENOMEM;
}

/* ---- adding and removing ---- */

/* Takes @meta. The new row has no cost yet. NULL: no memory. */
static struct jsl_state_row *add_row(struct jsl_state *st, Store__Row *meta)
{
	struct jsl_state_row *row = calloc(1, sizeof(*row));

	if (row == NULL || meta == NULL ||
	    jsl_order_add(&st->rows, row_key(meta->function, meta->owner), row) < 0) {
		jsl_store_release(meta);
		free(row);
		return NULL;
	}
	meta->cost = 0;
	row->meta = meta;
	row->owner = jsl_order_get(&st->owners, meta->owner);
	return row;
}

static void free_row(struct jsl_state_row *row)
{
	jsl_store_release(row->meta);
	jsl_blob_unref(row->packed);
	jsl_attempts_deinit(&row->kept);
	jsl_order_deinit(&row->unfinished);
	free(row);
}

static void remove_row(struct jsl_state *st, struct jsl_state_row *row)
{
	set_cost(st, row, 0);
	jsl_order_remove(&st->rows, row_key(row->meta->function, row->meta->owner), row);
	jsl_state_collect_owner(st, row->owner);
	free_row(row);
}

void jsl_rows_drop(struct jsl_state *st, const char *name)
{
	struct jsl_state_row *row;

	/* A removal moves the later rows one rank down. */
	for (size_t cursor = 0; (row = jsl_rows_next(st, name, &cursor)) != NULL;
	     cursor--)
		remove_row(st, row);
}

/* ---- jobs ---- */

bool jsl_rows_awaits(const struct jsl_state *st, const Store__Job *job)
{
	const struct jsl_state_row *row = NULL;
	const struct jsl_attempt *a = NULL;

	if (job->has_teacher && job->function != NULL)
		row = jsl_rows_find(st, job->function, job->regrades->student);
	if (row != NULL && !row->has_regrade_job)
		a = jsl_attempts_find(&row->kept, job->regrades->number);
	return a != NULL && a->meta->regrading;
}

static int link_job(struct jsl_state_row *row, struct jsl_state_job *stored)
{
	if (stored->job->regrades == NULL)
		return jsl_order_add(&row->unfinished, stored->job->number, stored);
	if (row->has_regrade_job)
		return JSL_E_CORRUPT;
	row->has_regrade_job = true;
	return 0;
}

int jsl_rows_job_added(struct jsl_state *st, struct jsl_state_job *stored)
{
	const Store__Job *job = stored->job;
	struct jsl_state_row *row = jsl_rows_of_job(st, job);
	Store__Row empty = STORE__ROW__INIT;
	int r;

	if (!jsl_assignment_is_attempt(job))
		return 0;
	empty.function = job->function;
	empty.owner = job->owner;
	empty.first_job = job->number;
	if (row == NULL && (row = add_row(st, jsl_store_copy(&empty.base))) == NULL)
		return -ENOMEM;
	r = link_job(row, stored);
	if (r < 0 || job->regrades != NULL)
		return r;
	if (job->extends_row)
		return changed(st, row, row->meta->cost + job_needs(stored));
	return changed(st, row, jsl_max(row->meta->cost, job_needs(stored)));
}

static int describe(const Store__Job *job, Store__Attempt *ret_attempt)
{
	struct jsl_results_score score;
	int r = jsl_results_score(job, &score);

	if (r < 0)
		return r;
	/* A task with only a driver has no cases, so its exit code decides. */
	if (score.cases == 0 && job->status == JSL_STATUS_OK)
		score.ok = score.cases = 1;
	store__attempt__init(ret_attempt);
	ret_attempt->id = job->id;
	ret_attempt->number = job->number;
	ret_attempt->status = job->status;
	ret_attempt->ok = score.ok;
	ret_attempt->cases = score.cases;
	ret_attempt->label = job->label;
	ret_attempt->version = job->version;
	ret_attempt->created = job->created;
	return 0;
}

static void set_regrading(Store__Attempt *a, bool regrading)
{
	a->has_regrading = a->regrading = regrading;
}

/* S17: before format 3, a row keeps only its best attempt. */
static int count_attempt(const struct jsl_state *st, struct jsl_state_row *row,
			 const struct jsl_state_job *stored)
{
	size_t max = st->format >= JSL_STORE_FORMAT_0_4 ? JSL_ATTEMPTS_MAX : 1;
	Store__Attempt attempt;
	int r = describe(stored->job, &attempt);

	if (r < 0)
		return r;
	row->meta->attempts++;
	set_regrading(&attempt, is_overtaken(row, stored->job));
	r = jsl_attempts_put(&row->kept, &attempt, stored->request);
	jsl_attempts_trim(&row->kept, row->meta->function, max, row->meta->cost);
	return r;
}

/* False if a run has ended for a reason that says nothing about the solution. */
static bool has_verdict(const Store__Job *job)
{
	for (size_t i = 0; i < job->n_runs; i++) {
		switch (job->runs[i]->status) {
		case JSL_STATUS_QUARANTINED:
		case JSL_STATUS_EXPIRED:
		case JSL_STATUS_CANCELLED:
		case JSL_STATUS_INTERNAL:
		case JSL_STATUS_NO_SANDBOX: return false;
		default: break;
		}
	}
	return true;
}

/* New submissions may have displaced the attempt while @job ran. */
static int take_regrade(struct jsl_state *st, struct jsl_state_row *row,
			const Store__Job *job)
{
	const struct jsl_attempt *old =
		jsl_attempts_find(&row->kept, job->regrades->number);
	Store__Attempt attempt;
	int r = 0;

	row->has_regrade_job = false;
	if (old == NULL)
		return 0;
	attempt = *old->meta;
	if (has_verdict(job) || !JSL_RULE(S48_VERDICT))
		r = describe(job, &attempt);
	if (r < 0)
		return r;
	attempt.number = old->meta->number;
	attempt.label = old->meta->label;
	attempt.created = old->meta->created;
	JSL_STORE_SET(&attempt, regraded, true);
	set_regrading(&attempt, is_overtaken(row, job));
	r = jsl_attempts_put(&row->kept, &attempt, old->request);
	return r < 0 ? r : changed(st, row, row->meta->cost);
}

int jsl_rows_job_ended(struct jsl_state *st, const struct jsl_state_job *stored)
{
	struct jsl_state_row *row = jsl_rows_of_job(st, stored->job);
	int r = 0;

	if (row == NULL)
		return 0;
	if (stored->job->regrades != NULL)
		return take_regrade(st, row, stored->job);
	jsl_order_remove(&row->unfinished, stored->job->number, stored);
	if (stored->job->started != 0 || !JSL_RULE(S33_STARTED))
		r = count_attempt(st, row, stored);
	if (r < 0)
		return r;
	if (row->unfinished.n > 0 || row->kept.n > 0)
		return changed(st, row, reduced_cost(st, row));
	remove_row(st, row);
	return 0;
}

/* ---- commands ---- */

static int flag_row(struct jsl_state *st, struct jsl_state_row *row,
		    const Store__Regrade *regrade)
{
	jsl_store_release(row->meta->regrade);
	row->meta->regrade = jsl_store_copy(&regrade->base);
	if (row->meta->regrade == NULL)
		return -ENOMEM;
	for (size_t i = 0; i < row->kept.n; i++)
		set_regrading(row->kept.of[i].meta, true);
	return changed(st, row, row->meta->cost);
}

static int begin_regrade(struct jsl_state *st, Store__Command *c,
			 struct jsl_state_effect *e)
{
	const struct jsl_state_version *v;
	struct jsl_state_row *row;
	size_t cursor = 0;
	int r = 0;

	if (c->name == NULL || c->regrade == NULL)
		return JSL_E_CORRUPT;
	v = jsl_state_function(st, c->name, 0);
	if (!jsl_state_may_act(st, c->owner))
		return jsl_command_refuse(e, STORE__CODE__NO_KEY);
	if (v == NULL)
		return jsl_command_refuse(e, STORE__CODE__NOT_FOUND);
	if (jsl_state_is_foreign(v, c->owner))
		return jsl_command_refuse(e, STORE__CODE__FORBIDDEN);
	c->regrade->version = v->meta->version;
	e->regraded = v->meta->name;
	while (r == 0 && (row = jsl_rows_next(st, c->name, &cursor)) != NULL)
		r = flag_row(st, row, c->regrade);
	return r;
}

static int skip_regrade(struct jsl_state *st, Store__Command *c,
			struct jsl_state_effect *e)
{
	const struct jsl_attempt *a = NULL;
	struct jsl_state_row *row;

	(void)e;
	if (c->name == NULL || c->submission == NULL)
		return JSL_E_CORRUPT;
	row = jsl_rows_find(st, c->name, c->submission->student);
	if (row != NULL)
		a = jsl_attempts_find(&row->kept, c->submission->number);
	if (a == NULL)
		return 0;
	set_regrading(a->meta, false);
	return changed(st, row, row->meta->cost);
}

/* ---- snapshots ---- */

static bool save(const struct jsl_state *st, Store__Snapshot *head,
		 struct jsl_state_snapshot *s)
{
	bool ok = true;

	head->has_rows = st->rows.n != 0;
	head->rows = st->rows.n;
	for (size_t i = 0; ok && i < st->rows.n; i++) {
		const struct jsl_state_row *row = jsl_order_at(&st->rows, i);

		ok = jsl_snapshot_put(s, row->packed) &&
		     jsl_snapshot_put(s, row->kept.of[0].request);
		for (size_t k = 1; ok && k < row->kept.n; k++)
			ok = jsl_snapshot_put(s, row->kept.of[k].request);
	}
	return ok;
}

static bool is_sound(const struct jsl_state *st, const Store__Row *m)
{
	const struct jsl_state_version *v = jsl_state_function(st, m->function, 0);

	if (v == NULL || (m->regrade != NULL && m->regrade->version > v->meta->version))
		return false;
	if (m->n_others >= JSL_ATTEMPTS_MAX || (m->n_others > 0 && m->best == NULL))
		return false;
	return (m->best != NULL) == (m->attempts > 0) &&
	       m->attempts <= st->last_end_seq && m->first_job <= st->last_number &&
	       m->cost <= UINT32_MAX && jsl_order_get(&st->owners, m->owner) != NULL &&
	       jsl_rows_find(st, m->function, m->owner) == NULL;
}

/* Returns a blob with @request (given), if possible that of the job of @a. */
static struct jsl_blob *share(const struct jsl_state *st, const Store__Attempt *a,
			      ProtobufCBinaryData request)
{
	const struct jsl_state_job *stored = jsl_state_job(st, a->id);

	if (stored != NULL && jsl_store_same(jsl_store_bytes(stored->request), request))
		return jsl_blob_ref(stored->request);
	return jsl_blob_new(request.data, request.len);
}

static int load_attempt(const struct jsl_state *st, struct jsl_state_row *row,
			const Store__Attempt *a, ProtobufCBinaryData request)
{
	jsl_autounref struct jsl_blob *blob = NULL;

	if (a->id.len != JSL_STORE_ID_LEN || a->number > st->last_number ||
	    (a->regrading && row->meta->regrade == NULL) ||
	    jsl_attempts_find(&row->kept, a->number) != NULL)
		return JSL_E_CORRUPT;
	blob = share(st, a, request);
	return blob != NULL ? jsl_attempts_put(&row->kept, a, blob) : -ENOMEM;
}

static int load_row(struct jsl_state *st, ProtobufCBinaryData *rest)
{
	ProtobufCBinaryData request = {0};
	jsl_autorelease Store__Row *whole =
		jsl_snapshot_take_message(rest, &store__row__descriptor, &request);
	struct jsl_state_row *row;
	Store__Row meta;
	int r = 0;

	if (whole == NULL || !is_sound(st, whole))
		return JSL_E_CORRUPT;
	meta = *whole;
	meta.best = NULL;
	meta.n_others = 0;
	row = add_row(st, jsl_store_copy(&meta.base));
	if (row == NULL)
		return -ENOMEM;
	if (whole->best != NULL)
		r = load_attempt(st, row, whole->best, request);
	for (size_t i = 0; r == 0 && i < whole->n_others; i++) {
		if (!jsl_snapshot_take(rest, &request))
			return JSL_E_CORRUPT;
		r = load_attempt(st, row, whole->others[i], request);
	}
	return r < 0 ? r : changed(st, row, whole->cost);
}

static bool has_right_cost(const struct jsl_state_row *row)
{
	for (size_t i = 0; i < row->unfinished.n; i++)
		if (row->meta->cost < job_needs(jsl_order_at(&row->unfinished, i)))
			return false;
	if (row->unfinished.n > 0)
		return row->meta->cost >= kept_needs(row);
	return row->kept.n > 0 && row->meta->cost == kept_needs(row);
}

static int load(struct jsl_state *st, const Store__Snapshot *head,
		ProtobufCBinaryData *rest)
{
	int r = 0;

	for (uint64_t i = 0; r == 0 && i < head->rows; i++)
		r = load_row(st, rest);
	for (size_t i = 0; r == 0 && i < st->unfinished.n; i++) {
		struct jsl_state_job *stored = jsl_order_at(&st->unfinished, i);
		struct jsl_state_row *row = jsl_rows_of_job(st, stored->job);

		if (row != NULL)
			r = link_job(row, stored);
	}
	for (size_t i = 0; r == 0 && i < st->rows.n; i++)
		if (!has_right_cost(jsl_order_at(&st->rows, i)))
			r = JSL_E_CORRUPT;
	return r;
}

static int restore(struct jsl_state *st, uint64_t wall_us)
{
	(void)wall_us;
	for (size_t i = 0; i < st->rows.n; i++) {
		const struct jsl_state_row *row = jsl_order_at(&st->rows, i);

		for (size_t k = 0; k < row->kept.n; k++)
			if (!jsl_snapshot_is_request(row->kept.of[k].request))
				return JSL_E_CORRUPT;
	}
	return 0;
}

/* ---- the table ---- */

static void deinit(struct jsl_state *st)
{
	for (size_t i = 0; i < st->rows.n; i++)
		free_row(jsl_order_at(&st->rows, i));
	jsl_order_deinit(&st->rows);
}

static uint64_t total_cost(const struct jsl_state *st)
{
	uint64_t bytes = 0;

	for (size_t i = 0; i < st->rows.n; i++) {
		const struct jsl_state_row *row = jsl_order_at(&st->rows, i);

		bytes += row->meta->cost;
	}
	return bytes;
}

static void check(const struct jsl_state *st)
{
	uint64_t bytes = total_cost(st), charges = 0, unfinished = 0;

	for (size_t i = 0; i < st->rows.n; i++) {
		const struct jsl_state_row *row = jsl_order_at(&st->rows, i);

		assert(jsl_state_function(st, row->meta->function, 0) != NULL);
		assert(has_right_cost(row));
		unfinished += row->unfinished.n + row->has_regrade_job;
	}
	for (size_t i = 0; i < st->unfinished.n; i++) {
		const struct jsl_state_job *stored = jsl_order_at(&st->unfinished, i);

		unfinished -= jsl_rows_of_job(st, stored->job) != NULL;
	}
	for (size_t i = 0; i < st->owners.n; i++) {
		const struct jsl_state_owner *owner = jsl_order_at(&st->owners, i);

		charges += owner->row_bytes;
	}
	assert(bytes == st->row_bytes && bytes == charges && unfinished == 0);
}

static const struct jsl_command_type commands[] = {
	{JSL_STORE_COMMAND(REGRADE), JSL_STORE_FORMAT_0_4, begin_regrade},
	{JSL_STORE_COMMAND(SKIP_REGRADE), JSL_STORE_FORMAT_0_4, skip_regrade},
};

const struct jsl_object_kind jsl_row_kind = {
	.commands = commands,
	.n_commands = JSL_COUNT(commands),
	.deinit = deinit,
	.save = save,
	.load = load,
	.restore = restore,
	.cost = total_cost,
	.check = check,
};

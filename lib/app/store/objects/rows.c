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
#include "base/rule.h"
#include "base/util.h"

#define ROW_COST 640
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
	struct jsl_state_row *row = NULL;

	if (jsl_assignment_is_attempt(job))
		row = jsl_rows_find(st, job->function, job->owner);
	if (row != NULL && job->number < row->meta->first_job && JSL_RULE(S33_OLD_JOB))
		return NULL;
	return row;
}

/* ---- costs ---- */

/* The state has each text twice: unpacked and packed. */
static uint64_t cost_of(const char *function, const char *label, size_t request_len)
{
	size_t texts = strlen(function) + (label != NULL ? strlen(label) : 0);

	return ROW_COST + 2 * texts + request_len;
}

uint64_t jsl_rows_cost(const Store__Job *job, size_t request_len)
{
	return cost_of(job->function, job->label, request_len);
}

static uint64_t job_needs(const struct jsl_state_job *stored)
{
	return jsl_rows_cost(stored->job, jsl_blob_len(stored->request));
}

static uint64_t best_needs(const struct jsl_state_row *row)
{
	const Store__Row *m = row->meta;

	return cost_of(m->function, m->best != NULL ? m->best->label : NULL,
		       jsl_blob_len(row->request));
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
	set_cost(st, row, cost);
	jsl_blob_unref(row->packed);
	row->packed = jsl_store_pack(&row->meta->base);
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
	jsl_blob_unref(row->request);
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

int jsl_rows_job_added(struct jsl_state *st, const struct jsl_state_job *stored)
{
	const Store__Job *job = stored->job;
	struct jsl_state_row *row = jsl_rows_of_job(st, job);
	Store__Row empty = STORE__ROW__INIT;

	if (!jsl_assignment_is_attempt(job))
		return 0;
	empty.function = job->function;
	empty.owner = job->owner;
	empty.first_job = job->number;
	if (row == NULL && (row = add_row(st, jsl_store_copy(&empty.base))) == NULL)
		return -ENOMEM;
	row->n_unfinished++;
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

static bool is_better(const Store__Attempt *a, const Store__Attempt *best)
{
	if (best == NULL)
		return true;
	if (a->ok != best->ok)
		return a->ok > best->ok;
	return a->number < best->number && JSL_RULE(S33_EARLIEST);
}

static int count_attempt(struct jsl_state_row *row, const struct jsl_state_job *stored)
{
	Store__Attempt attempt;
	int r = describe(stored->job, &attempt);

	row->meta->attempts++;
	if (r < 0 || !is_better(&attempt, row->meta->best))
		return r;
	jsl_store_release(row->meta->best);
	jsl_blob_unref(row->request);
	row->meta->best = jsl_store_copy(&attempt.base);
	row->request = jsl_blob_ref(stored->request);
	return row->meta->best != NULL ? 0 : -ENOMEM;
}

int jsl_rows_job_ended(struct jsl_state *st, const struct jsl_state_job *stored)
{
	struct jsl_state_row *row = jsl_rows_of_job(st, stored->job);
	int r = 0;

	if (row == NULL)
		return 0;
	row->n_unfinished--;
	if (stored->job->started != 0 || !JSL_RULE(S33_STARTED))
		r = count_attempt(row, stored);
	if (r < 0)
		return r;
	if (row->n_unfinished > 0 && JSL_RULE(S33_RESERVED))
		return changed(st, row, row->meta->cost);
	if (row->meta->best != NULL)
		return changed(st, row, best_needs(row));
	remove_row(st, row);
	return 0;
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
		     jsl_snapshot_put(s, row->request);
	}
	return ok;
}

static bool is_sound(const struct jsl_state *st, const Store__Row *m)
{
	if (m->best != NULL &&
	    (m->best->id.len != JSL_STORE_ID_LEN || m->best->number > st->last_number))
		return false;
	return (m->best != NULL) == (m->attempts > 0) &&
	       m->attempts <= st->last_end_seq && m->first_job <= st->last_number &&
	       m->cost <= UINT32_MAX && jsl_order_get(&st->owners, m->owner) != NULL &&
	       jsl_state_function(st, m->function, 0) != NULL &&
	       jsl_rows_find(st, m->function, m->owner) == NULL;
}

/* Returns a blob with @request (given), if possible that of the job @best. */
static struct jsl_blob *share(const struct jsl_state *st, const Store__Attempt *best,
			      ProtobufCBinaryData request)
{
	const struct jsl_state_job *stored = jsl_state_job(st, best->id);

	if (stored != NULL && jsl_store_same(jsl_store_bytes(stored->request), request))
		return jsl_blob_ref(stored->request);
	return jsl_blob_new(request.data, request.len);
}

/* Takes @meta, also on an error, and copies @request. */
static int load_row(struct jsl_state *st, Store__Row *meta, ProtobufCBinaryData request)
{
	uint64_t cost = meta->cost;
	struct jsl_state_row *row;

	if (!is_sound(st, meta)) {
		jsl_store_release(meta);
		return JSL_E_CORRUPT;
	}
	row = add_row(st, meta);
	if (row == NULL)
		return -ENOMEM;
	if (meta->best != NULL && (row->request = share(st, meta->best, request)) == NULL)
		return -ENOMEM;
	return changed(st, row, cost);
}

static bool has_right_cost(const struct jsl_state_row *row)
{
	if (row->n_unfinished > 0)
		return row->meta->cost >= best_needs(row);
	return row->meta->best != NULL && row->meta->cost == best_needs(row);
}

static int finish_load(struct jsl_state *st)
{
	for (size_t i = 0; i < st->unfinished.n; i++) {
		const struct jsl_state_job *stored = jsl_order_at(&st->unfinished, i);
		struct jsl_state_row *row = jsl_rows_of_job(st, stored->job);

		if (row == NULL)
			continue;
		if (row->meta->cost < job_needs(stored))
			return JSL_E_CORRUPT;
		row->n_unfinished++;
	}
	for (size_t i = 0; i < st->rows.n; i++)
		if (!has_right_cost(jsl_order_at(&st->rows, i)))
			return JSL_E_CORRUPT;
	return 0;
}

static int load(struct jsl_state *st, const Store__Snapshot *head,
		ProtobufCBinaryData *rest)
{
	int r = 0;

	for (uint64_t i = 0; r == 0 && i < head->rows; i++) {
		ProtobufCBinaryData request = {0};
		Store__Row *row = jsl_snapshot_take_message(rest, &store__row__descriptor,
							    &request);

		r = row != NULL ? load_row(st, row, request) : JSL_E_CORRUPT;
	}
	return r < 0 ? r : finish_load(st);
}

static int restore(struct jsl_state *st, uint64_t wall_us)
{
	(void)wall_us;
	for (size_t i = 0; i < st->rows.n; i++) {
		const struct jsl_state_row *row = jsl_order_at(&st->rows, i);

		if (!jsl_snapshot_is_request(row->request))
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
		unfinished += row->n_unfinished;
	}
	for (size_t i = 0; i < st->unfinished.n; i++) {
		const struct jsl_state_job *stored = jsl_order_at(&st->unfinished, i);
		const struct jsl_state_row *row = jsl_rows_of_job(st, stored->job);

		assert(row == NULL || row->meta->cost >= job_needs(stored));
		unfinished -= row != NULL;
	}
	for (size_t i = 0; i < st->owners.n; i++) {
		const struct jsl_state_owner *owner = jsl_order_at(&st->owners, i);

		charges += owner->row_bytes;
	}
	assert(bytes == st->row_bytes && bytes == charges && unfinished == 0);
}

const struct jsl_object_kind jsl_row_kind = {
	.deinit = deinit,
	.save = save,
	.load = load,
	.restore = restore,
	.cost = total_cost,
	.check = check,
};

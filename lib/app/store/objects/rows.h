/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_STORE_OBJECTS_ROWS_H
#define JSL_STORE_OBJECTS_ROWS_H

/*
 * The rows of a private task: for each student, the number of attempts and the attempts
 * that are kept (attempts.h).
 *
 * S33. A student's first SUBMIT makes the row, and the END of each job updates it. A job
 * is an attempt if it has started. A row is large enough for each of its unfinished jobs,
 * so an END never needs room. It outlives its jobs and its key, and ends with its
 * function.
 *
 * S48. REGRADE flags the kept attempts. The leader submits a job for each flagged attempt
 * (api/regrades.h), whose END replaces the attempt's score and clears the flag.
 */

#include "app/store/objects/attempts.h"
#include "app/store/objects/kind.h"

extern const struct jsl_object_kind jsl_row_kind;

struct jsl_state_row {
	Store__Row *meta; /* without `best` and `others` */
	struct jsl_attempts kept;
	struct jsl_blob *packed; /* the whole Row (S16) */
	struct jsl_state_owner *owner;
	struct jsl_order unfinished; /* the student's jobs, by number */
	bool has_regrade_job;	     /* an unfinished one */
};

/** The cost of keeping @job in a row. */
uint64_t jsl_rows_cost(const Store__Job *job, size_t request_len);

/** The row of the owner with @number at the function @name, or NULL. */
struct jsl_state_row *jsl_rows_find(const struct jsl_state *st, const char *name,
				    uint64_t number);

/** The next row of the function @name, or NULL. *@cursor is 0 at first. */
struct jsl_state_row *jsl_rows_next(const struct jsl_state *st, const char *name,
				    size_t *cursor);

/** True if a kept attempt was judged by an older version than @newest. */
bool jsl_rows_is_outdated(const struct jsl_state_row *row, uint64_t newest);
/** True if the last regrade has not finished with @row. */
bool jsl_rows_is_regrading(const struct jsl_state_row *row);

/** Adds @row to @totals, whose version is set. */
void jsl_rows_count(Store__RowTotals *totals, const struct jsl_state_row *row);
/** Counts all rows of the function @name, which exists. */
Store__RowTotals jsl_rows_totals(const struct jsl_state *st, const char *name);

/** True if the regrade @job, which is not stored yet, is still needed. */
bool jsl_rows_awaits(const struct jsl_state *st, const Store__Job *job);

/* Call these for each new job, and for each job that has ended. They return 0 or
 * -ENOMEM. */
int jsl_rows_job_added(struct jsl_state *st, struct jsl_state_job *stored);
int jsl_rows_job_ended(struct jsl_state *st, const struct jsl_state_job *stored);

/** Deletes the rows of the function @name. */
void jsl_rows_drop(struct jsl_state *st, const char *name);

/**
 * The row for which @job counts, or NULL. The job of a deleted task does not count for a
 * new task with the same name.
 */
struct jsl_state_row *jsl_rows_of_job(const struct jsl_state *st, const Store__Job *job);

#endif

/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_STORE_OBJECTS_ROWS_H
#define JSL_STORE_OBJECTS_ROWS_H

/*
 * The rows of a private task: for each student, the number of attempts and the best job.
 *
 * S33. A student's first SUBMIT makes the row, and the END of each job updates it. A job
 * is an attempt if it has started. The best job is the one with the most ok cases, and
 * among those the one with the lowest number. So the order of the ends does not matter.
 *
 * A row is large enough for each of its unfinished jobs, so an END never needs room. It
 * outlives its jobs and its key, and ends with its function.
 */

#include "app/store/objects/kind.h"

extern const struct jsl_object_kind jsl_row_kind;

struct jsl_state_row {
	Store__Row *meta;
	struct jsl_blob *packed;  /* the same, packed (S16) */
	struct jsl_blob *request; /* of the best job, which shares it; or NULL */
	struct jsl_state_owner *owner;
	size_t n_unfinished; /* jobs */
};

/** The cost of a row whose best job is @job. */
uint64_t jsl_rows_cost(const Store__Job *job, size_t request_len);

/** The row of the owner with @number at the function @name, or NULL. */
struct jsl_state_row *jsl_rows_find(const struct jsl_state *st, const char *name,
				    uint64_t number);

/** The next row of the function @name, or NULL. *@cursor is 0 at first. */
struct jsl_state_row *jsl_rows_next(const struct jsl_state *st, const char *name,
				    size_t *cursor);

/* Call these for each new job, and for each job that has ended. They return 0 or
 * -ENOMEM. */
int jsl_rows_job_added(struct jsl_state *st, const struct jsl_state_job *stored);
int jsl_rows_job_ended(struct jsl_state *st, const struct jsl_state_job *stored);

/** Deletes the rows of the function @name. */
void jsl_rows_drop(struct jsl_state *st, const char *name);

/**
 * The row for which @job counts, or NULL. The job of a deleted task does not count for a
 * new task with the same name.
 */
struct jsl_state_row *jsl_rows_of_job(const struct jsl_state *st, const Store__Job *job);

#endif

/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_STORE_API_JOBS_H
#define JSL_STORE_API_JOBS_H

/*
 * The RPCs that submit a job or a call, and those about one job.
 *
 * S4. A job or call takes the fields that it lacks from a version of its function. The
 * leader fixes that version, the limits and the times in the job. So applying a command
 * needs no configuration and no clock.
 *
 * S14. An API key sees only its own jobs, and those of its students (S32).
 */

#include "app/store/leader/rpc.h"

/** SUBMIT, and the kinds of calls. */
void jsl_store__serve_new(struct jsl_store *s, struct jsl_store_waiter *w);
void jsl_store__serve_watch_call(struct jsl_store *s, struct jsl_store_waiter *w);

/**
 * Submits a job that no gateway has sent, in the name of w->caller. Sets w->replied if
 * the job is refused. @subject is the number of the stored object that needs the job, and
 * keeps the ids of one step distinct.
 */
void jsl_store__submit_as(struct jsl_store *s, struct jsl_store_waiter *w,
			  const Store__Request *request, Store__Limits ceiling,
			  uint64_t subject);

/* The RPCs about one stored job. */
void jsl_store__serve_job(struct jsl_store *s, struct jsl_store_waiter *w);
void jsl_store__serve_watch(struct jsl_store *s, struct jsl_store_waiter *w);
void jsl_store__serve_cancel(struct jsl_store *s, struct jsl_store_waiter *w);
void jsl_store__serve_delete(struct jsl_store *s, struct jsl_store_waiter *w);
void jsl_store__serve_request(struct jsl_store *s, struct jsl_store_waiter *w);
void jsl_store__serve_find(struct jsl_store *s, struct jsl_store_waiter *w);

#endif
